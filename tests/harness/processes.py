# SPDX-License-Identifier: MIT
"""Runs programs, and waits for conditions."""
import contextlib
import os
import signal
import subprocess
import time
from pathlib import Path

DEADLINE_S = int(os.environ.get("INBOXD_TEST_DEADLINE", "90"))


def run(command, status=0, timeout=DEADLINE_S, **options):
    """Runs a program to its end, and keeps its output.  Fails unless it exits with `status`; None accepts any."""
    defaults = {"text": True, "stdout": subprocess.PIPE, "stderr": subprocess.PIPE}
    if "input" not in options:
        defaults["stdin"] = subprocess.DEVNULL
    done = subprocess.run(list(map(str, command)), timeout=timeout, **defaults | options)
    if status is not None and done.returncode != status:
        raise AssertionError(f"{' '.join(map(str, command))[:500]}: exit code {done.returncode}, not {status}\n"
                             f"{(done.stdout or '')[-4000:]}{(done.stderr or '')[-4000:]}")
    return done


def wait_for(condition, what="a condition", explain=str, seconds=DEADLINE_S, every_s=0.05):
    """Returns the first true value of condition().  After `seconds` it fails, and shows `what` and explain()."""
    deadline = time.monotonic() + seconds
    while not (value := condition()):
        if time.monotonic() > deadline:
            raise AssertionError(f"waited {seconds} s for {what}\n{explain()}")
        time.sleep(every_s)
    return value


def children(pid):
    with contextlib.suppress(FileNotFoundError, ProcessLookupError):
        return [int(child) for child in Path(f"/proc/{pid}/task/{pid}/children").read_text().split()]
    return []


def proportional_mib(pid):
    """Returns the memory of a process and its descendants, some of which may just have ended."""
    with contextlib.suppress(FileNotFoundError, ProcessLookupError, IndexError):
        own = Path(f"/proc/{pid}/smaps_rollup").read_text().partition("\nPss:")[2].split()[0]
        return int(own) / 1024 + sum(map(proportional_mib, children(pid)))
    return 0


class Process(subprocess.Popen):
    """Runs a program in a session of its own, with its output in a file.  It dies with the thread that started it."""

    def __init__(self, command, log_file, **options):
        self.name, self.log_file = Path(command[0]).name, Path(log_file)
        with open(log_file, "ab") as log:
            super().__init__(["setpriv", "--pdeathsig", "KILL", *map(str, command)], start_new_session=True,
                             **{"stdin": subprocess.DEVNULL, "stdout": log, "stderr": log, **options})

    def log(self):
        return self.log_file.read_text(errors="replace")

    def explain(self):
        return f"{self.log_file} ends with\n{self.log()[-3000:]}"

    def wait_for(self, condition, what="a condition", **options):
        """Waits for a condition.  Fails at once if the process ends, and shows the end of its log."""
        def checked():
            code, value = self.poll(), condition()
            if not value and code is not None:
                raise AssertionError(f"{self.name} ended with {code} before {what}\n{self.explain()}")
            return value
        return wait_for(checked, what, self.explain, **options)

    def stop(self):
        """Sends SIGTERM, and returns the exit code."""
        self.terminate()
        return self.wait(DEADLINE_S)

    def kill(self):
        """Sends SIGKILL to the whole process group, and waits until the process has ended."""
        if self.poll() is None:
            os.killpg(self.pid, signal.SIGKILL)
            self.wait()
