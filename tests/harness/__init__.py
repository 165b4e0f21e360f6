# SPDX-License-Identifier: MIT
"""This package is the harness of the tests in Python.  tests/run.py starts them; docs/testing.md has an example."""
from .builds import ROOT, Build, installed, made_once, present, shared
from .http_server import Answer, HttpServer
from .processes import DEADLINE_S, Process, children, run, wait_for
from .seeds import seeds
from .servers import Servers, administer, connect, console, postgres_program, query
from .sites import Daemon, Site

__all__ = ["DEADLINE_S", "ROOT", "Answer", "Build", "Daemon", "HttpServer", "Process", "Servers", "Site", "administer",
           "children", "connect", "console", "installed", "made_once", "postgres_program", "present", "query", "run",
           "seeds", "shared", "wait_for"]
