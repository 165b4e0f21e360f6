# SPDX-License-Identifier: MIT
# mypy: disable-error-code="import"
"""Runs the after-commit hooks of an application, whose COMMIT under inboxd is not yet the real commit.

A hook that sends a task belongs in the transaction, or a crash could lose that task.  A hook that sends a mail must
wait for the real commit.  So a hook is tried at its usual time, for as long as it only reads and sends.  Before
anything else it is stopped, which leaves no trace, and it runs from its beginning after the real commit.
"""
from __future__ import annotations

import contextvars
import dis
import functools
import sys
from types import CellType, CodeType, FrameType, FunctionType, MethodType, ModuleType
from typing import Any, Callable

from celery import Celery, Task, _state
from celery.canvas import Signature

from . import running

# PURE lists the modules, types and functions that are written in C and have no side effects.
PURE = frozenset("""
    builtins.str builtins.bytes builtins.int builtins.float builtins.tuple builtins.frozenset builtins.dict.get
    builtins.dict.items builtins.dict.keys builtins.dict.values builtins.dict.copy builtins.abs builtins.all
    builtins.any builtins.format builtins.getattr builtins.hasattr builtins.isinstance builtins.issubclass builtins.len
    builtins.max builtins.min builtins.repr builtins.round builtins.sorted builtins.sum datetime decimal math time.time
    """.split())
# The profiler ignores the packages, modules and functions in TRUSTED, because running them twice is harmless.
TRUSTED = tuple(f"{name}." for name in """
    importlib logging json uuid enum datetime celery.canvas celery.local.__getattr__ celery.local._get_current_object
    celery.app.task.s celery.app.task.si celery.app.task.signature celery.app.task.delay celery.app.task.apply_async
    django.utils.timezone django.utils.translation django.db.models.query django.db.models.query_utils
    django.db.models.fields django.db.models.manager.__get__ django.db.models.manager.get_queryset
    django.db.models.base._get_pk_val sqlalchemy.orm.attributes.__get__""".split()) + (f"{__name__}.send_unwatched.",)
WRITING = frozenset("""
    __set__ apply create acreate update delete bulk_create bulk_update get_or_create update_or_create add
    remove set clear save open raw select_for_update""".split())
# A hook with an opcode in IMPURE changes objects, or could catch the exception that stops it.
IMPURE = frozenset("""
    STORE_ATTR STORE_SUBSCR STORE_SLICE STORE_GLOBAL DELETE_ATTR DELETE_SUBSCR DELETE_GLOBAL PUSH_EXC_INFO SETUP_FINALLY
    SETUP_WITH""".split())


class _Stop(BaseException):
    pass


def _is_pure_builtin(function: Any) -> bool:
    owner = getattr(function, "__self__", None)
    if owner is None or isinstance(owner, ModuleType):
        places = [str(function.__module__)]
    else:
        kinds = (owner.__mro__ if isinstance(owner, type) else ()) + type(owner).__mro__
        places = [name for kind in kinds if function.__name__ in vars(kind)
                  for name in (f"{kind.__module__}.{kind.__name__}", kind.__module__)]
    return any(place in PURE or f"{place}.{function.__name__}" in PURE for place in places)


@functools.lru_cache(maxsize=1000)
def _is_pure_code(code: CodeType) -> bool:
    """Code that uses map and the like counts as impure, because the profiler does not see what these call."""
    return not {"map", "starmap", "reduce", "partial"} & set(code.co_names) and not any(
        each.opname in IMPURE or (each.opname == "STORE_DEREF" and each.argval in code.co_freevars)
        for each in dis.get_instructions(code))


def _is_python(function: object) -> bool:
    while isinstance(function, (functools.partial, MethodType)):
        function = function.func if isinstance(function, functools.partial) else function.__func__
    return isinstance(function, FunctionType) or isinstance(getattr(type(function), "__call__", None), FunctionType)


def _calls_c_unseen(frame: FrameType) -> bool:
    values = [*frame.f_locals.values(), *map(frame.f_globals.get, frame.f_code.co_names)]
    return any(type(value) is functools.partial and not _is_python(value) for value in values)


class _Watch:
    def __init__(self) -> None:
        self.trusted: FrameType | None = None

    def __call__(self, frame: FrameType, event: str, argument: Any) -> None:
        if self.trusted is not None:
            if event == "return" and frame is self.trusted:
                self.trusted = None
        elif event == "call":
            name = frame.f_code.co_name
            if name in WRITING:
                raise _Stop
            # To call a chain or a group sends it, but to call a signature runs its task.
            runs_task = name == "__call__" and type(frame.f_locals.get("self")) is Signature
            if not runs_task and f"{frame.f_globals.get('__name__')}.{name}.".startswith(TRUSTED):
                self.trusted = frame
            elif not _is_pure_code(frame.f_code) or _calls_c_unseen(frame):
                raise _Stop
        elif event == "c_call" and argument is not sys.setprofile and not _is_pure_builtin(argument):
            raise _Stop


def _unwatched(send: Callable[..., object]) -> Callable[..., object]:
    @functools.wraps(send)
    def send_unwatched(*arguments: Any, **options: Any) -> object:
        watch = sys.getprofile()
        if not isinstance(watch, _Watch):
            return send(*arguments, **options)
        sys.setprofile(None)
        try:
            return send(*arguments, **options)
        finally:
            sys.setprofile(watch)

    return send_unwatched


def install() -> None:
    """Turns the profiler off while a task is sent, because it would make sending several times slower."""
    Task.apply_async = _unwatched(Task.apply_async)
    Celery.send_task = _unwatched(Celery.send_task)


def _only_sends(hook: Callable[[], object]) -> bool:
    """Runs the hook while it only reads and sends.  Returns False if the hook had to be stopped."""
    before = sys.getprofile()
    sys.setprofile(_Watch())
    try:
        hook()
    except _Stop:
        return False
    finally:
        sys.setprofile(before)
    return True


def _as_of_now(hook: Callable[[], object]) -> Callable[[], object]:
    """Copies the closure of a hook, because a loop may change its variables before the hook runs."""
    if not isinstance(hook, FunctionType) or hook.__closure__ is None:
        return hook
    try:
        cells = tuple(CellType(cell.cell_contents) for cell in hook.__closure__)
    except ValueError:  # A variable of the closure has no value yet.
        return hook
    copy = FunctionType(hook.__code__, hook.__globals__, hook.__name__, hook.__defaults__, cells)
    copy.__kwdefaults__ = hook.__kwdefaults__
    return copy


def _run_late(hook: Callable[[], object], task: Any, request: Any) -> None:
    message = running.latest
    assert message is not None
    n_sent = len(message.outgoing)
    _state.push_current_task(task)
    task.request_stack.push(request)
    try:
        hook()
    finally:
        task.request_stack.pop()
        _state.pop_current_task()
    if len(message.outgoing) > n_sent:
        message.warning = (f"a hook of {task.name} sends tasks and also does other work, so a crash right after the "
                           "commit would lose the tasks: send them from a separate hook")


def run(hook: Callable[[], object]) -> None:
    message, task = running.uncommitted(), _state.get_current_task() or running.task
    if message is None or task is None:
        hook()
        return
    n_sent = len(message.outgoing)
    if _is_python(hook) and _only_sends(hook):
        return
    del message.outgoing[n_sent:]
    if not message.hooks:
        running.sent_before_hooks = n_sent
    message.after_commit(functools.partial(
        contextvars.copy_context().run, _run_late, _as_of_now(hook), task, task.request))
