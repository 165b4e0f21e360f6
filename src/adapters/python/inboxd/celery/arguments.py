# SPDX-License-Identifier: MIT
"""Separates the adapter's own arguments from those of `celery worker`."""
from __future__ import annotations

import argparse


def read(arguments: list[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="python3 -m inboxd.celery", allow_abbrev=False,
        description="Runs Celery's tasks under inboxd.  It also takes the arguments of `celery worker`.")
    parser.add_argument("-A", "--app", help="the application, as for celery")
    parser.add_argument("--workdir", help="the directory to change to first")
    parser.add_argument("--database", metavar="USER@HOST:PORT/NAME",
                        help="redirect the application's connections with this address through inboxd")
    parser.add_argument("--without", action="append", default=[], help="turn this feature off; may be repeated",
                        choices=["rate_limit", "Request", "bootsteps", "events", "sharing"])
    parser.add_argument("--commit-failures", action="store_true",
                        help="keep what a failed task has committed, and do not park it")
    parser.set_defaults(is_init=False)
    options, rest = parser.parse_known_args(arguments)
    options.celery = (["-A", options.app] if options.app else []) + ([] if "worker" in rest else ["worker"]) + rest
    return options
