# SPDX-License-Identifier: MIT
# mypy: disable-error-code="import"
"""Hooks that an application runs after its commit, which under inboxd is not yet the real one.

A hook that sends a task belongs into the transaction, or a crash could lose that task.  A hook that sends a mail must
wait for the real commit.  Only running a hook tells which it is.  So it begins at its usual time, in a thread for which
the task waits, and is halted before its first call that may act on the world.  It goes on after the real commit.
"""
from __future__ import annotations

import contextvars
import functools
import queue
import sys
import threading
from types import FrameType, FunctionType, MethodType, ModuleType
from typing import Any, Callable

from celery import Celery, Task, _state

from . import running

# Python acts only through code in C.  That of these modules and functions stays within the process.
HARMLESS = frozenset("""
    builtins sys _abc _bisect _blake2 _codecs _collections _contextvars _datetime datetime _decimal decimal
    collections _functools functools _hashlib _heapq _json _operator operator _pickle _random _sre re _string _struct
    _uuid _warnings _weakref weakref _zoneinfo zoneinfo binascii itertools math unicodedata zlib _typing typing types
    posix.fspath posix.getpid posix.urandom _thread.get_ident _thread.allocate_lock _thread._local _thread.RLock
    _asyncio._get_running_loop _asyncio.get_running_loop _asyncio.current_task
    time.time time.time_ns time.monotonic time.perf_counter time.gmtime time.localtime time.strftime""".split())
ACTING = frozenset({"builtins.print", "builtins.input"})
# What is called below these goes into the transaction, or is no effect of the hook.
SENDING = frozenset({("celery.canvas", "apply_async"), ("kombu.messaging", "publish")})
TRUSTED = ("importlib.", "logging.", "django.db.backends.", "django.db.models.sql.compiler.")
# A hook must not be halted within a transaction.
BEGINNING = ("django.db.transaction", "__enter__")
HEAP_TYPE = 1 << 9
MOST_HALTED = 200

_halted: list[_Hook] = []
_idle: list[_Runner] = []


class _Abandoned(BaseException):
    """Ends a hook whose commit does not come."""


def _may_act(function: Any) -> bool:
    owner, name = getattr(function, "__self__", None), function.__name__
    if owner is None or isinstance(owner, ModuleType):
        module = function.__module__ or "builtins"
        return f"{module}.{name}" in ACTING or not {module, f"{module}.{name}"} & HARMLESS
    for kind in (owner.__mro__ if isinstance(owner, type) else ()) + type(owner).__mro__:
        if name in vars(kind) and not isinstance(vars(kind)[name], (FunctionType, classmethod, staticmethod)):
            is_foreign = kind.__module__ == "builtins" and kind.__flags__ & HEAP_TYPE != 0  # it names no module
            return is_foreign or not {kind.__module__, f"{kind.__module__}.{kind.__name__}"} & HARMLESS
    return True


def _is_python(function: object) -> bool:
    while isinstance(function, (functools.partial, MethodType)):
        function = function.func if isinstance(function, functools.partial) else function.__func__
    return isinstance(function, FunctionType) or isinstance(getattr(type(function), "__call__", None), FunctionType)


class _Runner(threading.Thread):
    """It is used again, because Celery makes a result backend for each thread."""

    def __init__(self) -> None:
        super().__init__(daemon=True)
        self.hooks: queue.SimpleQueue[_Hook] = queue.SimpleQueue()
        self.start()

    def run(self) -> None:
        while True:
            hook = self.hooks.get()
            try:
                hook.variables.run(hook.run)
            except BaseException as error:
                hook.error = error
            _idle.append(self)
            hook.has_ended.put(True)


class _Hook:
    def __init__(self, function: Callable[[], object], prepare: Callable[[], None]) -> None:
        self.function, self.prepare = function, prepare
        self.variables = contextvars.copy_context()
        self.task = _state.get_current_task()
        self.request = self.task.request if self.task is not None else None
        self.trusted: FrameType | None = None
        self.error: BaseException | None = None
        self.has_ended: queue.SimpleQueue[bool] = queue.SimpleQueue()
        self.is_committed: queue.SimpleQueue[bool] = queue.SimpleQueue()

    def run(self) -> None:
        self.prepare()
        if self.task is not None:
            _state.push_current_task(self.task)
            self.task.request_stack.push(self.request)
        try:
            if _is_python(self.function):
                sys.setprofile(self.watch)
            else:
                self.halt()
            self.function()
        finally:
            sys.setprofile(None)
            if self.task is not None:
                self.task.request_stack.pop()
                _state.pop_current_task()

    def watch(self, frame: FrameType, event: str, argument: Any) -> None:
        if self.trusted is not None:
            if event == "return" and frame is self.trusted:
                self.trusted = None
        elif event == "call":
            module = str(frame.f_globals.get("__name__"))
            if (module, frame.f_code.co_name) == BEGINNING:
                self.halt()
            elif (module, frame.f_code.co_name) in SENDING or f"{module}.".startswith(TRUSTED):
                self.trusted = frame
        elif event == "c_call" and _may_act(argument):
            self.halt()

    def halt(self) -> None:
        sys.setprofile(None)
        self.has_ended.put(False)
        if not self.is_committed.get():
            raise _Abandoned

    def wait(self) -> bool:
        """Whether it has ended; its exception is raised here."""
        has_ended = self.has_ended.get()
        if self.error is not None and not isinstance(self.error, _Abandoned):
            raise self.error
        return has_ended

    def resume(self, is_committed: bool = True) -> None:
        _halted.remove(self)
        self.is_committed.put(is_committed)
        self.wait()


def _unwatched(send: Callable[..., object]) -> Callable[..., object]:
    @functools.wraps(send)
    def send_unwatched(*arguments: Any, **options: Any) -> object:
        watch = sys.getprofile()
        if not isinstance(getattr(watch, "__self__", None), _Hook):
            return send(*arguments, **options)
        sys.setprofile(None)
        try:
            return send(*arguments, **options)
        finally:
            sys.setprofile(watch)

    return send_unwatched


def install() -> None:
    """The usual ways to send are trusted, too.  To watch them would take several times as long as to run them."""
    Task.apply_async = _unwatched(Task.apply_async)
    Celery.send_task = _unwatched(Celery.send_task)


def run(function: Callable[[], object], prepare: Callable[[], None] = lambda: None) -> None:
    """Runs a hook as far as it may go now.  `prepare` is called in its thread."""
    message = running.uncommitted()
    if message is None or isinstance(threading.current_thread(), _Runner):
        function()
    elif len(_halted) >= MOST_HALTED:
        message.after_commit(function)
        message.warning = f"more than {MOST_HALTED} hooks wait for the commit, so later ones begin only after it"
    else:
        hook = _Hook(function, prepare)
        (_idle.pop() if _idle else _Runner()).hooks.put(hook)
        if not hook.wait():
            _halted.append(hook)
            message.after_commit(hook.resume)


def abandon() -> None:
    """The message is rolled back."""
    while _halted:
        _halted[0].resume(is_committed=False)
