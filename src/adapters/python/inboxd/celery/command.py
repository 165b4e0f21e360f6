# SPDX-License-Identifier: MIT
# mypy: disable-error-code="import"
"""Reads the command line of `celery worker` with Celery's own parser, and loads the application."""
from __future__ import annotations

import argparse
import os
import sys
import traceback
from importlib import import_module
from typing import Any, Callable

import click

# inboxd manages the process, and a restart must not purge the queues.
IGNORED = {"detach": False, "uid": None, "gid": None, "pidfile": None, "purge": False}
REMEDIES = {False: "let that user run inboxd, as by User= of its service", True: "run celery purge where you need it"}


def run(options: argparse.Namespace, start: Callable[[Any, dict[str, Any]], int]) -> None:
    """Calls `start` with the application's Worker class and its arguments, and exits with the result."""
    os.chdir(options.workdir or ".")
    sys.path.insert(0, os.getcwd())
    celery = import_module("celery.bin.celery").celery
    worker = celery.commands["worker"]
    usual = worker.callback

    def intercept(**given: Any) -> None:
        if options.is_init and (unfit := [name for name in ("uid", "gid", "purge") if given.get(name)]):
            sys.exit(f"inboxd cannot copy --{unfit[0]}: remove it, and {REMEDIES[unfit[0] == 'purge']}")
        if os.geteuid() == 0 and given.get("uid") not in (None, "0", "root"):
            sys.exit(f"tasks would run as root: remove --uid, and {REMEDIES[False]}")
        app = click.get_current_context().obj.app
        kind = app.Worker
        setattr(import_module("celery.apps.worker"), "check_privileges", lambda _: None)  # inboxd has chosen the user.
        app.Worker = lambda **arguments: sys.exit(start(kind, {**arguments, "quiet": True}))
        usual(**{**given, **IGNORED})

    worker.callback = intercept
    try:
        try:
            celery.main(options.celery, "celery", standalone_mode=False, auto_envvar_prefix="CELERY")
        except click.ClickException as error:
            if error.__context__ is None or "Unable to load" not in error.message:
                sys.exit(error.format_message())
            raise error.__context__ from None
        except AttributeError as error:
            if "'Settings' object" in str(error):  # Celery hides a KeyError of the settings, so they are read again.
                import_module("celery").current_app._load_config()
            raise
        finally:
            sys.stdout, sys.stderr = sys.__stdout__, sys.__stderr__
    except KeyError as error:
        if [*traceback.walk_tb(error.__traceback__)][-1][0].f_locals.get("self") is not os.environ:
            raise
        traceback.print_exc()
        sys.exit(f"the application needs the variable {error.args[0]}: under inboxd, set it in options.environment")
    except SyntaxError as error:  # inboxd reports the last line, and Python's last line does not name the file.
        traceback.print_exc()
        sys.exit(f"{error.filename}, line {error.lineno}: {type(error).__name__}: {error.msg}")
