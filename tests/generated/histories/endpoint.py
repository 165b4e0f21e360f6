# SPDX-License-Identifier: MIT
"""Imitates a payment service on the loopback address.  Its answers are:

200            it books
402            it rejects the payment, unless it has booked this idempotency key
429, 500, 502  it does nothing
lost           it books, and closes the connection
hold           as 200, but only after release()
"""
import threading
import time

from harness.http_server import HttpServer, Request
from record import Call, Record


class Endpoint(HttpServer):
    def __init__(self, record: Record, is_idempotent: bool):
        super().__init__(self.decide, ("GET", "POST"))
        self.record, self.is_idempotent = record, is_idempotent
        self.answers: list[int | str] = [200]
        self.held: list[Request] = []
        self.may_hold = True
        self.booked_keys: set[str] = set()
        self.lock = threading.Condition()

    def release(self) -> None:
        with self.lock:
            self.held.clear()
            self.lock.notify_all()

    def hold(self, request: Request) -> None:
        if self.may_hold:
            self.held.append(request)
        while request in self.held:
            if request.is_abandoned():
                self.held.remove(request)
            else:
                self.lock.wait(0.1)

    def next_answer(self) -> int | str:
        return self.answers.pop(0) if len(self.answers) > 1 else self.answers[0]

    def decide(self, request: Request) -> int | None:
        """Returns the status, or None for no answer."""
        if request.method == "GET":  # A real service would list its payments.
            return 200
        with self.lock:
            answer = self.next_answer()
            content = self.record.contents[int(request.headers["X-Content"].strip("<>"))]
            call = Call(content, request.headers["X-Kind"], answer, time.time())
            self.record.calls.append(call)
            if answer == "hold":
                self.hold(request)
            key = request.headers["Idempotency-Key"]
            is_known = self.is_idempotent and key in self.booked_keys
            call.ended = time.time()
            # The manual requires that an endpoint drops a call before its lease is over.
            if request.is_abandoned():
                call.answer = "dropped"
            elif answer == "hold" or (answer == 402 and is_known):
                call.answer = 200
            if call.answer in (200, "lost"):
                call.is_booked = not is_known
                self.booked_keys.add(key)
            return call.answer if isinstance(call.answer, int) else None
