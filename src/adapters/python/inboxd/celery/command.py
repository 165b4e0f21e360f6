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


def read_options(arguments: list[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="python3 -m inboxd.celery", allow_abbrev=False,
        description="Runs Celery's tasks under inboxd.  It also takes the arguments of `celery worker`.")
    parser.add_argument("-A", "--app", help="the application, as for celery")
    parser.add_argument("--workdir", help="the directory to change to first")
    parser.add_argument("--database", metavar="USER@HOST:PORT/NAME",
                        help="redirect the application's connections with this address through inboxd")
    parser.add_argument("--without", action="append", default=[], help="turn this feature off; may be repeated",
                        choices=["rate_limit", "Request", "bootsteps", "events"])
    parser.add_argument("--commit-failures", action="store_true",
                        help="keep what a failed task has committed, and do not park it")
    options, rest = parser.parse_known_args(arguments)
    options.celery = (["-A", options.app] if options.app else []) + ([] if "worker" in rest else ["worker"]) + rest
    return options


def run(options: argparse.Namespace, start: Callable[[Any, dict[str, Any]], int]) -> None:
    """Calls `start` with the application's Worker class and its arguments, and exits with the result."""
    os.chdir(options.workdir or ".")
    sys.path.insert(0, os.getcwd())
    setattr(import_module("celery.apps.worker"), "check_privileges", lambda _: None)  # inboxd has chosen the user.
    celery = import_module("celery.bin.celery").celery
    worker = celery.commands["worker"]
    usual = worker.callback

    def intercept(**given: Any) -> None:
        app = click.get_current_context().obj.app
        kind = app.Worker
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
