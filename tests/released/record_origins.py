# SPDX-License-Identifier: MIT
"""Stores how a message came to be parked, and where a replay stands, for test_stored_origins.py."""
import dataclasses

import witness
from record_history import HISTORY, History
from witness import Message


class Origins(History):
    def store_a_delay_that_was_asked_for(self):
        options = {"command": witness.CALLER, "long_running": True, "outside": True, "idempotent": True}
        queue = self.add("postponed", handler="exec", concurrency=4, options=options)
        with self.apart("asked"), self.running(queue):
            self.deliver(Message(queue, "postponed.1", {"outcome": "retry"}), "waiting")
            self.ctl("resume", queue, status=None)

    def store_a_refused_message(self):
        with self.apart("refused"), self.running(self.add("refused", key="header:a")):
            self.deliver(Message("refused", "refused.1"), "no_key")

    def store_a_correction_in_the_place_of_its_original(self):
        queue = self.add("corrected", order={"entity": "header:entity"}, fingerprint="none")
        with self.apart("corrected"), self.running(queue):
            self.deliver(Message(queue, "corrected.1", {"entity": "e", "fault": "reject"}), "failed")
            self.deliver(Message(queue, "corrected.2", {"entity": "e"}), "behind")
            self.deliver(Message(queue, "corrected.1", {"entity": "e", "fault": "retry"}, "correction"), "waiting")

    def store_an_edited_message(self):
        with self.apart("edited"):
            with self.running(self.add("edited", history=HISTORY)):
                original = self.deliver(Message("edited", "edited.1", {"fault": "reject"}), "failed")
            with self.noting(dataclasses.replace(original, body="edited")):
                self.ctl("parked", "edit", str(original.parked), "-", "--body", input="edited")

    def store_a_replay_that_has_left_a_message_behind(self):
        queue = self.add("passed", history=HISTORY)
        messages = [Message(queue, f"passed.{i}", {} if i else {"fault": "retry"}) for i in range(12)]
        self.facts[queue] = [dataclasses.asdict(message) for message in messages]
        with self.running(queue):
            self.site.mend()
            self.handle(*messages)
            self.sql("UPDATE public.cause SET is_mended = false")
            command = self.site.spawn(self.build.inboxctl, "-c", self.site.config, "replay", "--consumer", queue,
                                      "--rate", "1/s", "--yes")
            command.wait_for(lambda: self.sql("SELECT FROM @.replay WHERE left_behind <> '{}'"), "the replay")
            command.kill()
        self.facts["passed_already"] = self.site.effects()[-self.site.effects()[::-1].index("passed.11"):]
