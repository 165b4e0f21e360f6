# SPDX-License-Identifier: MIT
"""Tells program.py what to do in each attempt, and records how far it gets.

An answer has the form COMMITS-ENDING, as in 2-kill; 200 means 1-ok.  The program reads, commits so many rows on
different connections, and then ends in one of these ways:

ok, reject, retry  it reports this outcome
fail               it exits with 1, or reports an unexpected failure
hold               as ok, but only after release()
kill               it gets SIGKILL
orphan             as kill, during one more statement that would commit 3 s later, even if it is cancelled
wait               it answers wait, although it lacks nothing
busy               it answers busy, which needs the handshake

With the handshake, a further part as in 1-fail-spare adds "breaker": false.  A resend belongs to the first commit.
So does the thing that a content gives, if the ending is ok or hold.  A content that lacks a thing never gets here.
"""
import contextlib
import select
import socketserver
import time

from endpoint import Endpoint
from record import Record, Run


class Attempt(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        if words := self.rfile.readline().decode().split():
            run = self.server.begin(*words)
            with contextlib.suppress(OSError):
                self.follow(run)
            run.ended = min(run.ended, time.time())

    def follow(self, run: Run) -> None:
        ending = run.plan.split("-")[1]
        self.wfile.write(f"{run.number}-{run.plan}\n".encode())
        for line in self.rfile:
            if line == b"committed\n":
                run.confirmed += 1
            else:
                self.end(run, ending)
            self.wfile.write(b"\n")

    def end(self, run: Run, ending: str) -> None:
        if ending == "hold":
            with self.server.lock:
                self.server.hold(self)
        if not self.is_abandoned():
            run.answer, run.ended = 200 if ending in ("ok", "hold") else ending, time.time()

    def is_abandoned(self) -> bool:
        return bool(select.select([self.connection], [], [], 0)[0])


class Director(Endpoint):
    def __init__(self, record: Record):
        super().__init__(record, is_idempotent=False)
        self.RequestHandlerClass = Attempt

    def begin(self, content: str, kind: str, commit: str) -> Run:
        with self.lock:
            answer = self.next_answer()
            run = Run(self.record.contents[int(content)], kind, "killed", time.time(), number=len(self.record.calls),
                      plan="1-ok" if answer == 200 else answer, is_real=commit == "real")
            self.record.calls.append(run)
            return run
