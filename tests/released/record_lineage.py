# SPDX-License-Identifier: MIT
"""Records a database that loses commits, for test_stored_lineage.py.  It writes these folders in lineage/:

lost/       the database after the loss, which no daemon has seen yet; it also has schedules
gap/        the same when the release has reported the gap
recovered/  the same after `inboxctl recover`
copy/       the same as an adopted copy

Each has the witness file of that moment.  The pages of the journals are beside them.
"""
import contextlib
import gzip
import json

import lineage_files
import witness
from record_commits import REAL
from recorder import Recorder
from witness import Message

SCHEDULES = {missed: {"cron": "0 * * * *", "time_zone": "Europe/Berlin", "missed": missed, "routing_key": "ticks"}
             for missed in ("all", "last")}


class Loss(Recorder):
    def work_before_the_backup(self):
        self.site.declare("ticks")
        self.add("orders", journal="3d")
        self.add("calls", journal="3d", handler="outside")
        self.add("real", journal="3d", **REAL)
        self.options["schedules"] = self.facts["schedules"] = SCHEDULES
        with self.running(*self.consumers):
            self.deliver(Message("orders", "orders.kept"), "done")
            self.deliver(Message("orders", "orders.discarded", {"fault": "retry"}), "waiting")
            self.sql("SELECT @.set_timeout('held', '1 hour', 'reminders', '', '')")
            self.daemon.wait_for(lambda: len(self.sql("TABLE @.schedule")) == len(SCHEDULES), "the schedules")
        del self.options["schedules"]

    def work_after_the_backup(self):
        kept, discarded = self.messages
        with self.apart("lost"), self.running(*self.consumers):
            self.site.send(kept)
            self.deliver(Message("orders", "orders.typed", is_typed=True), "done")
            self.deliver(Message("orders", "orders.pieces", body="\x00x{1200000}\xff"), "done")
            self.deliver(Message("orders", "orders.failed", {"fault": "reject"}), "failed")
            self.deliver(Message("calls", "calls.1"), "done")
            self.deliver(Message("real", "real.1"), "done")
            self.ctl("parked", "discard", str(discarded.parked))
            self.daemon.wait_for(lambda: b"discard\0" in self.witness_file(), "the note of the action", every_s=0.3)
        self.facts["seen"] = self.site.value("SELECT seen FROM effect WHERE name = 'orders.typed'").decode("latin-1")

    def witness_file(self):
        return (self.options["state_directory"] / lineage_files.WITNESS).read_bytes()

    def pages(self, stream):
        self.site.publish(stream, "end")
        with self.site.broker() as connection:
            channel = connection.channel()
            channel.basic_qos(prefetch_count=1000)
            for _, properties, body in channel.consume(stream, arguments={"x-stream-offset": "first"}):
                if body == b"end":
                    return
                yield properties.content_type, body.hex()

    def write_state(self, out):
        out.mkdir(parents=True)
        self.write(out)
        (out / "witness.gz").write_bytes(gzip.compress(lineage_files.without_machine(self.witness_file()), mtime=0))

    def lose_commits(self):
        self.options["state_directory"] = self.site.directory / "state"
        self.options["state_directory"].mkdir()
        self.work_before_the_backup()
        (backup := self.site.directory / "backup.sql").write_text(self.site.dump("--schema", self.schema), "utf-8")
        self.work_after_the_backup()
        self.sql("DROP SCHEMA @ CASCADE")
        self.site.load(backup)
        self.site.become_original(self.schema)

    @contextlib.contextmanager
    def reporting(self):
        """Runs a daemon that has found the gap."""
        with self.running(*self.consumers):
            self.daemon.wait_for(lambda: self.sql("SELECT FROM @.gap WHERE is_settled"), "the gap")
            yield

    def record(self, out):
        self.lose_commits()
        self.write_state(out / "lost")
        with self.reporting():
            self.daemon.wait_for(lambda: "event=commits_lost" in self.daemon.log(), "the report")
        self.write_state(out / "gap")
        journals = {f"{queue}.journal": list(self.pages(f"{queue}.journal")) for queue in self.consumers}
        (out / "journals.json.gz").write_bytes(gzip.compress(json.dumps(journals).encode(), mtime=0))

        with self.running(*self.consumers):
            self.ctl("recover", "--yes")
        self.write_state(out / "recovered")
        self.ctl("database", "adopt", "--copy", "--force", "--yes")
        self.write_state(out / "copy")


def record(build, out):
    with witness.Site("lineage") as site:
        Loss(build, site).record(out / "lineage")
