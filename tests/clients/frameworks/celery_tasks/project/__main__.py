# SPDX-License-Identifier: MIT
"""Offers the name of each scenario of a profile, runs it if the answer is true, and prints its observation."""
import json
import os
import traceback
import uuid

from .app import SCRATCH, app
from .client import lines, rows, wait_for
from .scenarios import SCENARIOS


def settle():
    """Waits until the worker has run the tasks that it has sent itself."""
    app.send_task("project.tasks.quiet", (word := str(uuid.uuid4()), 2), ignore_result=True)
    wait_for(lambda: word in lines("quiet"))


def take_effects():
    calls = sorted(lines("calls"))
    os.truncate(f"{SCRATCH}/calls", 0)
    return {"calls": calls, "rows": rows("DELETE FROM mails RETURNING *")}


def main():
    app.loader.import_default_modules()
    has_begun = False
    for run, profiles in SCENARIOS:
        if os.environ["PROFILE"] in profiles and json.loads(input(f"{run.__name__}\n")):
            try:
                if not has_begun:
                    settle()
                    has_begun = True
                if run.__name__ != "start":
                    take_effects()
                seen = {"seen": run()}
                settle()
            except Exception:
                seen = {"error": traceback.format_exc().splitlines()}
            print(json.dumps({**seen, **take_effects()}), flush=True)


main()
