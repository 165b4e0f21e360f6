# SPDX-License-Identifier: MIT
"""Serves `inboxctl init celery`: finds the interpreter of a worker's command line, and runs proposal.py in it."""
from __future__ import annotations

import json
import os
import re
import shlex
import shutil
import sys

ADAPTER = os.path.dirname(os.path.dirname(os.path.dirname(os.path.realpath(__file__))))
USAGE = "give the command line of one worker, such as: celery -A shop worker -Q celery,mail"
# A manager only selects an environment, but a tracer stays in the consumer's command.
MANAGERS = {"poetry", "pipenv", "uv", "pdm", "hatch", "rye", "pixi", "conda", "mamba", "micromamba"}
TRACERS = {"ddtrace-run", "newrelic-admin", "opentelemetry-instrument", "nice"}


def find(program: str) -> str:
    return os.path.abspath(shutil.which(program) or sys.exit(
        f"{program} is not found: activate the application's virtual environment, or give the whole path"))


def interpreter_of(script: str) -> str:
    with open(script, errors="replace") as file:
        words = file.readline().removeprefix("#!").split()
    named = [word for word in words if os.path.basename(word).startswith(("python", "pypy"))]
    return find(named[0] if named else os.path.join(os.path.dirname(os.path.realpath(script)), "python"))


def main(words: list[str]) -> None:
    if len(words) == 1 or (len(words) == 3 and words[1] == "-c"):
        words = shlex.split(os.path.expandvars(words[-1]))
    while words and (os.path.basename(words[0]) in ("env", "exec") or re.match(r"\w+=", words[0])):
        name, is_variable, value = words.pop(0).partition("=")
        if is_variable:
            os.environ[name] = value
    names = [os.path.basename(word) for word in words]
    if "celery" not in names or "worker" not in words or {"&&", ";", "&", "multi"} & set(words):
        sys.exit(USAGE)
    at = names.index("celery")
    start = next((n for n in range(at) if re.fullmatch(r"(python|pypy)[\d.]*", names[n])), at)
    tracer = [find(words[0]), *words[1:start]] if names[0] in TRACERS else []
    if names[0] in MANAGERS:
        python = [find(words[0]), *words[1:start], "python"]
    elif start == 0 or tracer or names[0] == "watchmedo":
        python = [find(words[start]) if start < at else interpreter_of(find(words[at]))]
    else:
        sys.exit(f"init cannot tell what {words[0]} starts: name its Celery application with -A, and {USAGE}")
    paths = [os.path.abspath(each) for each in os.environ.get("PYTHONPATH", "").split(":") if each]
    os.environ["PYTHONPATH"] = ":".join(dict.fromkeys([ADAPTER, *paths]))
    os.execv(python[0], [*python, "-m", "inboxd.celery.proposal", json.dumps(tracer), *words[at + 1:]])


if __name__ == "__main__":
    main(sys.argv[1:])
