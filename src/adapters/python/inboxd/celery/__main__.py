# SPDX-License-Identifier: MIT
"""Runs `python3 -m inboxd.celery`.  It imports little, because a worker that shares the application needs no more."""
import sys
from importlib import import_module

from . import arguments, sharing

options = arguments.read(sys.argv[1:])
template = None if "sharing" in options.without else sharing.join()
import_module("inboxd.celery.worker").main(options, template)
