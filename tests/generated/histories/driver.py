# SPDX-License-Identifier: MIT
"""Runs the steps of a history against real daemons, and records what can be seen from outside."""
import base64
import contextlib
import functools
import json
import math
import os
import re
import secrets
import signal
import struct
import time
from dataclasses import replace

import model
import stalls
import states
from configuration import CONSUMER, HANDLER_TIMEOUT_S, consumer_of, message_of
from director import Director
from endpoint import Endpoint
from harness import DEADLINE_S, ROOT, Daemon, Process, Site, connect, query
from record import Arrival, Booking, Change, Command, Erasure, Notice, Period, Record, Replay, Reply, Row, Snapshot
from steps import BREAKING_AMOUNT, BURST, RESENT, WAIT_LIMIT_S, WITHOUT_BODY, Content, Settings, Step, content_of, step

SOON_S = 3
NOTICE_S = 2.5  # a daemon looks for the changes of operators every two seconds
LEASE_S = HANDLER_TIMEOUT_S + 4
LONGEST_LEASE_S = 3 * HANDLER_TIMEOUT_S + 31  # a retry whose worker was killed stays leased this long
ROWS = """SELECT id, p.properties, v.state, v.reason, date_part('epoch', v.next_at), date_part('epoch', v.changed_at),
            v.phase, v.effect, date_part('epoch', v.committed_at), v.waits_for, v.attempts
          FROM messaging.parked_view v JOIN messaging.parked p USING (id)
          WHERE p.replay IS NULL ORDER BY id"""
OUTBOX = "messaging.outbox_view WHERE routing_key IS DISTINCT FROM 'ticks'"
HANDLED = """SELECT btrim(search ->> 'content', '<>')::integer FROM messaging.timeline_view
             WHERE state = 'done' AND replay IS NULL ORDER BY id"""
REPLAYS = """SELECT state, done, date_part('epoch', started_at),
               ARRAY(SELECT content FROM replayed WHERE replay = v.id ORDER BY at) FROM messaging.replay_view v"""
BOOKINGS = "SELECT content, kind, date_part('epoch', at), things, last_waiter, xact FROM booking ORDER BY at"
CHANGES = """SELECT min(content), (array_agg(old ORDER BY n))[1], (array_agg(new ORDER BY n DESC))[1],
               (array_agg(reason ORDER BY n DESC))[1], bool_or(has_run), bool_or(is_replay), bool_or(by_daemon), xact
             FROM change GROUP BY id, xact ORDER BY min(n)"""


def new_site() -> Site:
    """Creates a site on which histories run one after the other."""
    site = Site("histories")
    site.configure({"consumers": {CONSUMER: consumer_of(Settings(), "none", "")}})
    site.ctl("migrate")
    site.sql((ROOT / "tests/generated/histories/schema.sql").read_text())
    site.sql(f"PREPARE parked_rows AS {ROWS}")
    site.declare("ticks", "replies")
    site.bind("dead", "dead", kind="fanout")
    site.channel.exchange_declare("shop", "fanout")
    return site


class Driver(contextlib.ExitStack):
    """Runs one history.  The method do_VERB runs a step."""

    def __init__(self, site: Site):
        super().__init__()
        self.site, self.record = site, Record()
        self.name, self.queue = CONSUMER, f"payments-{secrets.token_hex(4)}"
        # The file has the written settings, the database the accepted ones, and the first daemon the loaded ones.
        self.written = self.accepted = self.loaded = Settings()
        self.standby: Daemon | None = None
        self.replaying: Process | None = None
        self.logs: list = []
        self.is_paused = self.is_stuck = False
        self.soon, self.rushed = 0.0, 0
        self.retried: list[int] = []
        self.resent_headers: dict[Content, dict] = {}
        self.last_deadline, self.published = 0, 0
        self.asleep_since: dict[int, float] = {}  # by the ids of rows
        self.is_in_transaction = False

    def run(self, each: Step) -> None:
        self.record.steps.append(each)
        self.do(each)
        if self.rushed:
            self.rushed -= 1
            self.await_parking()
            return
        if self.is_stuck and each.verb in ("send", "copy", "answer", "change"):
            patience_s = 0.3
        else:
            patience_s = NOTICE_S if self.accepted != self.loaded or self.loaded.limit != "none" else LEASE_S
        self.is_stuck = not self.settle(patience_s)

    def do(self, each: Step) -> None:
        self.note(str(each))
        getattr(self, f"do_{each.verb}")(*each.arguments, **each.fields)

    def note(self, text: str) -> None:
        self.record.notes.append((time.time(), text))

    # ---- observation

    def look(self) -> Snapshot:
        log = "".join(file.read() for file in self.logs)
        begun = time.time()
        pending = [arrival for arrival in self.record.arrivals if arrival.ended == math.inf]
        is_resending = any(arrival.is_resent for arrival in pending)
        queued = self.site.count(f"{OUTBOX} AND parked IS NULL") if is_resending else 0
        queued += self.queued() if pending else 0
        for arrival in pending if queued == 0 else ():
            arrival.ended = time.time()
        rows = [Row(id, self.record.contents[int(re.search(rb"<(\d+)>", properties)[1])], *rest)
                for id, properties, *rest in self.site.sql("EXECUTE parked_rows")]
        ended = time.time()
        self.record.snapshots.append(Snapshot(begun, ended, log, queued + self.note_resends(), rows))
        self.asleep_since = {row.id: self.asleep_since.get(row.id, ended) for row in rows if row.is_asleep}
        for thing, in self.site.sql("SELECT n FROM thing") if self.written.waits != "no" else ():
            self.record.provided_at.setdefault(thing, time.time())
        return self.record.snapshots[-1]

    def queued(self) -> int:
        if self.written.stream == "no":
            return self.site.queued(self.queue)
        return self.published - self.site.value("SELECT coalesce(max(next_offset), 0) FROM messaging.stream")

    def note_resends(self) -> int:
        """Records the resends that were committed since the end of the last snapshot, and returns their number."""
        published = self.site.sql("DELETE FROM published RETURNING headers") if self.written.outbox == "yes" else []
        for headers, in published:
            content = self.record.contents[int(headers["content"].strip("<>"))]
            self.resent_headers[content] = headers
            self.record.arrivals.append(Arrival(content, self.record.snapshots[-1].ended, is_resent=True))
        return len(published)

    def settle(self, patience_s: float, horizon_s: float = LEASE_S) -> bool:
        """Waits until the daemons have nothing to do.  Returns False if nothing changes for too long.

        Between two steps this only makes a history repeatable: no rule of the model relies on it.
        """
        seen, changed_at, deadline = None, 0.0, time.time() + 3 * patience_s
        stalled_since: dict[tuple[str, Content], float] = {}
        while True:
            now = self.look()
            if self.endpoint.held or self.is_paused:
                return True
            stalled_since = self.watch_stalls(stalled_since)
            if not stalled_since and not now.queued and not any(self.is_busy(row, now, horizon_s) for row in now.rows):
                return True
            if (now.queued, now.rows) != seen:
                seen, changed_at = (now.queued, now.rows), now.ended
            if not stalled_since and now.ended > min(changed_at + patience_s, deadline):
                return False
            time.sleep(min(0.03 + (now.ended - changed_at) / 2, 0.25))

    def is_busy(self, row: Row, now: Snapshot, horizon_s: float) -> bool:
        if not row.next_at:
            return False
        if row.is_asleep:
            may_run = row.content.needs in (0, *self.record.provided_at)
            return row.next_at < now.ended or (may_run and stalls.may_be_leased(self.record, row))
        return row.next_at < now.ended + (0 if row.awaits_its_time else horizon_s) or self.is_taken(row)

    def watch_stalls(self, known: dict[tuple[str, Content], float]) -> dict[tuple[str, Content], float]:
        """Records the stalls that have lasted too long.  Returns when each of the others was first seen."""
        if self.standby or self.loaded != self.accepted:
            return {}
        now = self.record.snapshots[-1].ended
        found = stalls.find(self.site, self.record, self.loaded, self.asleep_since)
        since = {each: known.get(each, now) for each in found if each not in self.record.stalls}
        self.record.stalls += [each for each, begun in since.items() if begun < now - stalls.STALL_S]
        return since

    def await_parking(self) -> None:
        """Waits a moment for what was sent to be parked or done."""
        with contextlib.suppress(AssertionError):
            self.site.wait_for(lambda: self.is_paused or not self.look().queued, seconds=1, every_s=0.03)
        time.sleep(0.1)
        self.look()

    def is_taken(self, row: Row) -> bool:
        """While a row runs, next_at is the end of its lease."""
        return self.soon + 0.5 < row.next_at < time.time() + LONGEST_LEASE_S

    def status(self, daemon: Daemon) -> dict:
        output = daemon.ctl("status", "--json", status=None).stdout
        return next(iter(json.loads(output)["consumers"]), {}) if output else {}

    def skipped(self) -> int:
        status = self.status(self.daemon)
        return sum(status.get(name) or 0 for name in ("duplicates", "stale", "ignored", "superseded")) + (
            self.metric(r'inboxd_\w+\{\S*outcome="expired"') if self.written.not_after != "no" else 0)

    def metric(self, pattern: str) -> int:
        return sum(map(int, re.findall(rf"^{pattern}\S* (\d+)", self.daemon.ctl("metrics").stdout, re.M)))

    def interrupted(self) -> int:
        return self.metric("inboxd_interrupted_total")

    def read_work(self) -> None:
        for number, times in self.site.sql("SELECT run, array_agg(date_part('epoch', at)) FROM work GROUP BY run"):
            run = self.record.calls[number]
            run.commits, run.is_booked = sorted(times), True

    def listed_as_late(self) -> set[int]:
        return {int(id) for id in re.findall(r'"id": *(\d+)', self.ctl("parked", "--state", "late", "--json").stdout)}

    def check_lateness(self) -> None:
        """Makes the messages that are due during a pause an hour late.  Status, metrics and list must show that."""
        self.site.sql("UPDATE messaging.parked SET next_at = next_at - interval '1 hour' WHERE next_at < now()")
        deadline = time.time() + DEADLINE_S
        while late := [row for row in self.look().rows if row.next_at and row.next_at < time.time() - 3600]:
            status = self.status(self.daemon)
            if ((status.get("late_s") or 0) >= 3600 and
                    re.search(r"^inboxd_late_seconds\S* \d{4}", self.daemon.ctl("metrics").stdout, re.M) and
                    self.listed_as_late() == {row.id for row in late if row.phase != "calling"}):
                return
            if time.time() > deadline:
                self.record.hidden_late += late
                return
            time.sleep(1)

    # ---- daemons

    def do_start(self, **fields) -> None:
        self.written = self.accepted = Settings(**fields)
        self.record.transitions = states.table(self.site)
        self.has_schedule = self.written.schedule == "yes"
        self.site.sql("SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity "
                      "WHERE usename = current_user AND pid <> pg_backend_pid(); CALL empty_tables()")
        for queue in "dead", "ticks", "replies":
            self.site.channel.queue_purge(queue)
        self.site.declare(self.queue, **{"x-queue-type": "stream"} if self.written.stream == "yes" else
                          {"x-single-active-consumer": True, "x-dead-letter-exchange": "dead"})
        self.callback(self.site.channel.queue_delete, self.queue)
        self.site.channel.queue_bind(self.queue, "shop")
        self.endpoint = self.enter_context(Director(self.record) if self.written.has_program else
                                           Endpoint(self.record, self.written.handler == "idempotent"))
        self.do_answer(200)
        self.start_first()
        if self.has_schedule:
            self.daemon.wait_for(lambda: self.site.count("messaging.schedule"), "the schedule")
            self.first_tick = math.ceil(time.time())

    def configure(self, settings: Settings, name: str):
        consumer = consumer_of(settings, self.queue, self.endpoint.url + "/")
        schedule = {"cron": "* * * * * *", "missed": "all", "routing_key": "ticks"}
        more = {"schedules": {"tick": schedule}} if self.has_schedule else {}
        return self.site.configure({"consumers": {self.name: consumer}, **more}, name=name)

    def start_daemon(self, settings: Settings, name: str) -> Daemon:
        variables = {}
        if settings.clock == "ahead":
            (self.site.directory / "clock").write_bytes(struct.pack("q", 3600))
            variables = {"INBOXD_FAULT_CLOCK": str(self.site.directory / "clock"),
                         "LD_PRELOAD": str(self.site.build.directory / "tests/handlers/preload_clock.so"),
                         "ASAN_OPTIONS": "verify_asan_link_order=0"}
        self.record.periods.append(Period(settings, time.time(), is_standby=name == "standby"))
        daemon = self.site.start(config=self.configure(settings, name), **variables)
        self.callback(daemon.kill)
        self.logs.append(self.enter_context(daemon.log_file.open(errors="replace")))
        self.wait_for_consumer(daemon, 0)
        return daemon

    def wait_for_consumer(self, daemon: Daemon, known: int) -> None:
        """Waits until the daemon consumes, or logs why it does not."""
        daemon.wait_for(lambda: re.search(r"event=(consuming|\w*paus)|level=error", daemon.log()[known:]), "a consumer")

    def start_first(self) -> None:
        self.daemon = self.start_daemon(self.written, "inboxd")
        self.end_periods()

    def end_periods(self) -> None:
        """Records that the first daemon now has no other settings than those of its file."""
        self.loaded = self.written
        for period in self.record.periods[:-1]:
            if not period.is_standby:
                period.ended = min(period.ended, time.time())

    def stop(self, daemon: Daemon) -> None:
        self.do_release()
        daemon.stop()

    def do_change(self, **fields) -> None:
        self.written = replace(self.written, **fields)
        self.configure(self.written, "inboxd")

    def do_accept(self) -> None:
        self.ctl("consumers", "accept", self.name)
        self.accepted = self.written

    def do_reload(self) -> None:
        if consumer_of(self.written, "", "") == consumer_of(self.loaded, "", ""):
            return
        old, known = {*self.daemon.pids("worker")}, len(self.daemon.log())
        self.record.periods.append(Period(self.written, time.time()))
        if self.written.handshake == "yes":  # on a loaded machine, the program of the check may not be ready in time
            self.daemon.wait_for(self.daemon.reload, "a reload")
        else:
            assert self.daemon.reload(), self.daemon.explain()
        self.daemon.wait_for(lambda: self.do_release() or not old & {*self.daemon.pids("worker")}, "new workers")
        self.wait_for_consumer(self.daemon, known)
        self.end_periods()

    def do_leave(self) -> None:
        if self.standby or self.written != self.loaded or self.loaded != self.accepted or self.loaded.has_program:
            return
        self.do_release()
        old, known = {*self.daemon.pids("worker")}, len(self.daemon.log())
        self.site.declare("other")
        self.site.configure({"consumers": {"other": consumer_of(Settings(), "other", "")}})
        assert self.daemon.reload(), self.daemon.explain()
        self.daemon.wait_for(lambda: not old & {*self.daemon.pids("worker")}, "the end of the workers")
        if waiting := [row for row in self.look().rows if row.state in ("waiting", "delayed")]:
            try:
                self.site.wait_for(lambda: re.search(f"level=warning.*{self.name}.*wait", self.daemon.log()[known:]))
                assert re.search(f"{self.name}.*wait", self.site.ctl("doctor", status=None).stdout)
            except AssertionError:
                self.record.hidden_backlog += waiting
        self.configure(self.written, "inboxd")
        known = len(self.daemon.log())
        assert self.daemon.reload(), self.daemon.explain()
        self.wait_for_consumer(self.daemon, known)

    def do_standby(self, **fields) -> None:
        self.standby = self.standby or self.start_daemon(replace(self.loaded, **fields), "standby")

    def do_dump(self) -> None:
        self.callback(self.site.hold_snapshot().close)

    def do_kill(self, what: str) -> None:
        self.record.kills.append(time.time())
        if what == "daemon":
            self.daemon.kill()
            self.start_first()
            return
        for pid in self.daemon.pids("worker"):
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)

    # ---- publishers, the endpoint, time

    def define(self, number: int, **fields) -> Content:
        content = self.record.contents[number] = content_of(number, **fields)
        if content.at == "soon" and self.soon < time.time() + 1:
            self.soon = round(time.time() + SOON_S, 3)
        self.record.due_at[content] = {"none": 0, "past": 0, "soon": self.soon}.get(content.at, math.inf)
        self.record.deadlines[content] = self.deadline_of(content)
        if self.written.waits != "no":
            self.site.sql("INSERT INTO plan VALUES (%s, %s, %s, %s)", f"<{number}>", content.account, content.needs,
                          content.gives)
        self.define_resends(content)
        return content

    def deadline_of(self, content: Content) -> float:
        """The contents of a message share their deadline."""
        for other, deadline in self.record.deadlines.items():
            if (other.message, other.until) == (content.message, content.until):
                return deadline
        now = math.ceil(time.time())
        if content.until == "soon" and self.last_deadline < now + 1:
            self.last_deadline = now + SOON_S - 1
        return {"none": math.inf, "past": now - 60, "soon": self.last_deadline, "far": now + 3000}[content.until]

    def message_of(self, content: Content) -> tuple[bytes, dict, dict]:
        return message_of(content, self.record.due_at[content], self.record.deadlines.get(content, math.inf))

    def define_resends(self, content: Content) -> None:
        if content.resends:
            resend, due_at = content.resend, self.record.due_at[content]
            self.record.contents[resend.number], self.record.due_at[resend] = resend, due_at
            body, properties, headers = message_of(resend, due_at)
            self.site.sql("INSERT INTO resend VALUES (%s, %s)", f"<{content.number}>", json.dumps({
                "exchange": "shop", "routing_key": resend.kind, "properties": properties | {"headers": headers},
                "body_base64": base64.b64encode(body).decode()}))
            self.define_resends(resend)

    def publish(self, content: Content, **more) -> None:
        body, properties, headers = self.message_of(content)
        self.published += 1
        headers = self.resent_headers.get(content, headers)
        self.site.publish(content.kind, body, exchange="shop", headers=headers, **properties | more)

    def do_copy(self, number: int) -> None:
        if (content := self.record.contents.get(number)) and (not content.generation or content in self.resent_headers):
            self.record.arrivals.append(Arrival(content, time.time()))
            self.publish(content)

    def do_send(self, number: int, **fields) -> None:
        self.define(number, **fields)
        self.do_copy(number)

    def do_rush(self, steps: int) -> None:
        self.rushed = steps + 1

    def do_burst(self, first: int, **fields) -> None:
        for number in range(first, first + BURST):
            self.do_send(number, **fields)

    def do_strand(self, number: int, **fields) -> None:
        if self.standby or self.look().queued:
            return
        self.stop(self.daemon)
        self.site.wait_for(lambda: not self.site.channel.queue_declare(self.queue, passive=True).method.consumer_count)
        known = self.site.queued("dead")
        self.publish(self.define(number, **fields), expiration="0")
        self.site.wait_for(lambda: self.site.queued("dead") > known, "a dead letter")
        self.start_first()

    def do_move(self) -> None:
        with contextlib.suppress(AssertionError):  # a dead letter that is not published yet stays for the next move
            self.site.wait_for(lambda: not self.site.count(OUTBOX), seconds=LEASE_S, every_s=0.2)
        for _, properties, body in self.site.take("dead"):
            content = self.record.contents[int(properties.headers["content"].strip("<>"))]
            if not body and not content.lacks_body:
                content = self.define(content.number + WITHOUT_BODY, message=content.message)
                properties.headers["content"] = f"<{content.number}>"
            self.note(f"    content {content.number} is moved")
            self.record.arrivals.append(Arrival(content, time.time(), is_ours="inboxd-queue" in properties.headers))
            self.site.channel.basic_publish("", self.queue, body, properties, mandatory=True)

    def do_answer(self, *answers) -> None:
        with self.endpoint.lock:
            self.endpoint.answers = list(answers)
        if "crash" in answers:
            self.record.kills.append(time.time())
        if self.written.handler == "sql":
            self.site.sql("DELETE FROM script; INSERT INTO script VALUES (%s); SELECT setval('attempt', 1, false)",
                          list(map(str, answers)))

    def do_release(self) -> None:
        self.endpoint.release()

    def last_time(self) -> float:
        """Returns the time for which the step `wait` waits."""
        limits = [since + WAIT_LIMIT_S for since in self.asleep_since.values() if self.written.patience == "short"]
        return max(self.soon, self.last_deadline, *limits)

    def do_wait(self) -> None:
        time.sleep(max(self.last_time() + 0.1 - time.time(), 0))
        if self.is_paused and self.loaded == self.accepted and not model.has_groups(self.record):
            self.check_lateness()

    def do_age(self) -> None:
        self.stop(self.daemon)
        before = self.look()
        self.site.sql("UPDATE messaging.inbox SET at = at - interval '8 days'")
        self.site.sql("UPDATE messaging.parked SET changed_at = changed_at - interval '8 days' "
                      "WHERE state = 'discarded'")
        self.start_first()  # the janitor of a new daemon begins at once
        self.record.commands.append(Command("age", "all", before, self.look(), list(self.record.contents.values())))

    # ---- the application

    @functools.cached_property
    def application(self):
        return self.enter_context(contextlib.closing(connect(self.site.conninfo())))

    def do_provide(self, thing: int) -> None:
        query(self.application, "INSERT INTO thing VALUES (%s)", thing)

    def do_withdraw(self, thing: int) -> None:
        query(self.application, "DELETE FROM thing WHERE n = %s", thing)

    def do_wake(self, thing: int) -> None:
        query(self.application, "SELECT messaging.wake(%s)", f"thing {thing}")

    def do_begin(self, level: str = "") -> None:
        if not self.is_in_transaction:
            query(self.application, f"BEGIN {'ISOLATION LEVEL REPEATABLE READ' if level else ''}; SELECT")
        self.is_in_transaction = True

    def do_commit(self, statement: str = "COMMIT") -> None:
        if self.is_in_transaction:
            query(self.application, statement)
        self.is_in_transaction = False

    def do_rollback(self) -> None:
        self.do_commit("ROLLBACK")

    # ---- operators

    def ctl(self, *arguments, **options):
        done = self.site.ctl(*arguments, status=None, **options)
        text = (f"inboxctl {' '.join(map(str, arguments))}: exit code {done.returncode}: " +
                " ".join((done.stdout + done.stderr).split())[:300])
        self.note(f"    {text}")
        assert done.returncode in (0, 1, 65, 69, 75, 78), text
        return done

    def act(self, verb: str, target: int | str, option: str = "") -> None:
        """Runs a command of `inboxctl parked` on a content, a state, or "all", or on the value of an option."""
        before = self.look()
        if isinstance(target, int):
            rows = [row for row in before.rows if row.content.number == target]
            rows = rows[-1:] if verb == "pass" else rows
            selection = [row.id for row in rows]
        else:
            rows = [row for row in before.rows if model.is_selected(verb, target, row, before) or
                    (option, target, row.is_open) == ("--reason", row.reason, True)]
            option = option or ("--all" if target == "all" else "--state")
            selection = [option, "--yes"] if target == "all" else [option, target, "--yes"]
        if not selection:
            return
        words = ["resolve", verb] if verb in ("done", "again") else [verb]
        result = json.loads(self.ctl("parked", *words, *selection, "--json").stdout or "{}")
        self.asleep_since.clear()  # a retry starts wait.limit again
        refusals = {each["id"]: each["reason"] for each in result.get("refused", ())}
        after = self.look()
        # A discard also changes other contents, and rows may have come and gone since the snapshot `before`.
        if verb == "discard":
            known = {row.id for row in before.rows if row.state == "discarded"}
            rows = rows if isinstance(target, int) else []
            rows += [row for row in after.rows if row.state == "discarded" and row.id not in known]
        contents = [row.content for row in rows if result.get("done") and row.id not in refusals]
        self.record.commands.append(Command(verb, target, before, after, contents, refusals, option))

    def do_retry(self, target: int | str, by: str = "id") -> None:
        self.act("retry", target, "--reason" if by == "reason" else "")

    def do_discard(self, target: int | str, by: str = "id") -> None:
        if by != "key":
            self.act("discard", target, "--reason" if by == "reason" else "")
        elif (content := self.record.contents.get(target)) and (key := model.key_of(content, self.loaded)):
            self.act("discard", key, "--key")

    def do_pass(self, target: int) -> None:
        self.act("pass", target)

    def do_restore(self, target: int | str) -> None:
        self.act("restore", target)

    def do_resolve(self, target: int | str) -> None:
        now = self.look()
        self.read_work()
        booked = {call.content.message for call in self.record.calls
                  if call.is_booked and (not model.is_partial(call) or len(call.commits) > 1)}
        truth = {row.content.number: "done" if row.content.message in booked else "again" for row in now.rows
                 if row.content.number == target or (target, row.state) == ("all", "unresolved")}
        # --all must not meet a message that becomes unresolved meanwhile.
        if target == "all" and len({*truth.values()}) == 1 and not (now.queued or any(r.next_at for r in now.rows)):
            truth = {"all": truth.popitem()[1]}
        if target == "late":  # a late message is not unresolved, so the command must refuse it
            truth = {"late": "done"}
        for each, verb in truth.items():
            self.act(verb, each)

    def do_edit(self, old: int, number: int, **fields) -> None:
        before = self.look()
        for row in [row for row in before.rows if row.content.number == old][-1:]:
            content = self.define(number, **fields)
            body, properties, headers = self.message_of(content)
            file = self.site.directory / "edited.json"
            file.write_text(json.dumps({"message": {
                "exchange": "shop", "routing_key": content.kind, "properties": properties, "headers": headers,
                "body_base64": base64.b64encode(body).decode()}}))
            if self.ctl("parked", "edit", row.id, file).returncode == 0:
                self.record.arrivals.append(Arrival(content, before.ended, time.time(), row.content))
                self.record.commands.append(Command("edit", old, before, self.look(), [row.content]))

    def change_key(self, verb: str, number: int) -> None:
        content, before = self.record.contents.get(number), self.look()
        if content and (key := model.key_of(content, self.loaded)):
            if self.ctl("message", verb, self.name, key, "--yes").returncode == 0:
                self.record.commands.append(Command(verb, key, before, self.look(), [content]))

    def do_mark(self, number: int) -> None:
        self.change_key("mark", number)

    def do_forget(self, number: int) -> None:
        self.change_key("forget", number)

    def do_erase(self, number: int, by: str = "value") -> None:
        content, before = self.record.contents.get(number), self.look()
        if not content or not (key := by == "value" or model.key_of(content, self.loaded)):
            return
        selection = [f"content=<{number}>"] if by == "value" else ["--key", key, "--outcome", "discarded"]
        found = {row["id"] for row in json.loads(self.ctl("find", *selection, "--json").stdout or "[]")
                 if row["kind"] == "parked"}
        last = self.site.value("SELECT coalesce(max(id), 0) FROM messaging.action")
        done = self.ctl("erase", *selection, "--yes")
        erased = {id for id, in self.site.sql(
            "SELECT parked FROM messaging.action WHERE action = 'erase' AND parked IS NOT NULL AND id > %s", last)}
        if by == "value":  # its resends may still be in the outbox
            contents = [each for each in self.record.contents.values()
                        if each.number % RESENT == number % RESENT and each.number >= number]
        else:
            contents = [row.content for row in before.rows if row.state == "discarded" and row.id in found]
        self.record.commands.append(Erasure(
            "erase", number, before, self.look(), contents, {0: done.stdout} if done.returncode else {},
            "" if by == "value" else "--outcome", found, erased, self.timeouts()))

    def timeouts(self) -> set[str]:
        return {name for name, in self.site.sql("SELECT name FROM messaging.timeout_view")}

    def do_expire(self) -> None:
        self.site.sql("DELETE FROM messaging.history")

    def do_drop(self) -> None:
        self.site.sql("DELETE FROM messaging.outbox_delayed")

    def do_replay(self, is_new: bool = True, rate: int = 5) -> None:
        if self.replaying:
            self.replaying.kill()
        before = self.look()
        last = self.site.sql("SELECT id, state FROM messaging.replay_view ORDER BY id DESC LIMIT 1")
        again = [f"--again={id}" for id, state in last if state == "finished" and is_new]
        self.replaying = self.site.spawn(self.site.build.inboxctl, "-c", self.site.config, "replay", "--since", "1d",
                                         *[f"--rate={rate}/s"] * bool(rate), "--caused", "run", "--yes", *again)
        self.callback(self.replaying.kill)
        self.site.wait_for(lambda: "] " in self.replaying.log() or self.replaying.poll() is not None, "a replay")
        self.record.commands.append(Command("replay", "all", before, self.look(), []))

    def do_halt(self) -> None:
        for id, in self.site.sql("SELECT id FROM messaging.replay_view WHERE state = 'running'"):
            self.ctl("replay", "--stop", id)

    def do_abandon(self) -> None:
        """Kills the command of a replay.  A replay that still runs must then have a parked message now and then."""
        if not self.replaying or self.is_paused or self.loaded != self.accepted or self.loaded.limit != "none":
            return
        self.replaying.kill()
        is_idle = ("SELECT state = 'running' AND NOT EXISTS (SELECT FROM messaging.parked WHERE replay = v.id), done "
                   "FROM messaging.replay_view v ORDER BY id DESC LIMIT 1")
        self.settle(LEASE_S)
        if (first := self.site.sql(is_idle)) and first[0][0]:
            try:
                self.site.wait_for(lambda: self.site.sql(is_idle) != first)
            except AssertionError:
                self.record.is_replay_stuck = True

    def finish_replay(self) -> None:
        """Waits until a replay has passed on all its messages, and discards those that cannot run."""
        if self.replaying:
            self.do_replay(is_new=False)
            self.daemon.wait_for(lambda: self.replaying.poll() is not None and not self.site.sql(
                "SELECT CASE WHEN next_at IS NULL THEN messaging.parked_discard(id) END FROM messaging.parked "
                "WHERE replay IS NOT NULL AND (state = 'failed' OR next_at IS NOT NULL)"), "the end of the replay")

    def do_pause(self) -> None:
        self.ctl("pause", self.name)
        self.is_paused = True
        if not self.endpoint.held:
            with contextlib.suppress(AssertionError):  # the status may show another reason not to work
                self.site.wait_for(lambda: "paus" in self.status(self.daemon).get("state", ""), seconds=5, every_s=0.7)

    def do_resume(self) -> None:
        self.ctl("resume", self.name)
        self.is_paused = False

    def do_restart(self) -> None:
        self.do_release()
        if self.loaded == self.accepted:
            self.ctl("restart", self.name)

    def do_migrate(self) -> None:
        self.do_release()
        self.ctl("migrate")

    def do_remove(self) -> None:
        assert self.ctl("consumers", "remove", self.name, "--yes").returncode, "a consumer that runs was removed"

    def do_rename(self) -> None:
        if not self.standby:
            self.stop(self.daemon)
            may_lose = self.written.outbox == "yes" and self.look().queued  # a resend on its way needs the old name
            if not may_lose and self.ctl("consumers", "rename", self.name, f"{self.name}2").returncode == 0:
                self.name += "2"
            self.start_first()

    # ---- the end

    def finish(self) -> None:
        """Repairs everything, and lets an operator deal with all that is still parked."""
        self.note("-- the end of every history")
        self.rushed = 0
        self.do(step("answer", 200))
        self.endpoint.may_hold = False  # A program that has its orders may reach its hold only now.
        self.do_release()
        self.check_broken_statement()
        self.do_commit()
        for thing in sorted({each.needs for each in self.record.contents.values()} - {0} -
                            {thing for thing, in self.site.sql("SELECT n FROM thing")}):
            self.do(step("provide", thing))
        if self.is_paused:
            self.do(step("resume"))
        if self.standby:
            self.stop(self.standby)
            next(period for period in self.record.periods if period.is_standby).ended = time.time()
        self.do_change(limit="none")
        if {self.accepted, *self.record.settings()} != {self.written}:
            self.do(step("accept"))
            self.do(step("reload"))
        # Unless the standby seems silent for long, the first daemon waits a minute before it takes over its rows.
        if self.standby:
            self.site.sql("UPDATE messaging.rules SET asked_at = now() - interval '1 hour'")
        if any(row.is_open for row in self.look().rows) or self.record.snapshots[-1].queued:
            self.do(step("wait"))
        for _ in range(2 * len(self.record.contents) + 4):
            self.finish_replay()
            if not self.settle(DEADLINE_S, LONGEST_LEASE_S):
                break
            # Snapshots lack the rows of a replay, so messages behind one of those seem to be at rest.
            if not (steps := self.repairs()) and not (
                    self.replaying and any(row.is_behind for row in self.record.snapshots[-1].rows)):
                break
            for each in steps:
                self.do(each)
        self.finish_replay()
        self.collect()

    def check_broken_statement(self) -> None:
        """While a message is failed whose on_failure has had an error, the status of that daemon must say so."""
        if self.written.on_failure == "yes" and len(self.logs) == 1 and not self.record.kills and any(
                row.state == "failed" and row.reason != "superseded" and row.content.amount == BREAKING_AMOUNT and
                row.content.body == "json" and not self.record.commands for row in self.look().rows):
            try:
                self.site.wait_for(lambda: "on_failure" in self.daemon.ctl("status", status=None).stdout,
                                   seconds=LONGEST_LEASE_S, every_s=0.5)
            except AssertionError:
                self.record.is_error_hidden = True

    def repairs(self) -> list[Step]:
        # The lease of a killed call outlasts its worker, and commands are refused until it is over.
        self.daemon.wait_for(lambda: all(row.phase != "calling" for row in self.look().rows), "the end of leases")
        if model.never_asks(*self.record.settings()):
            self.daemon.wait_for(lambda: all(row.state != "unresolved" for row in self.look().rows), "a review")
        rows = [row for row in self.look().rows if row.is_open]
        if any(row.state == "unresolved" for row in rows):
            return [step("resolve", "all")]
        if hopeless := [row for row in rows if not model.is_usable(row.content, self.written)]:
            return [step("discard", hopeless[0].content.number)]
        if any(row.is_asleep for row in rows):  # nothing but its timer wakes a wait without a name
            return [step("retry", "wait", by="reason")]
        # An older content may fail again, as long as a newer one is delayed.
        failed = [row.id for row in rows if row.state == "failed" or (row.state == "waiting" and row.next_at)]
        is_delayed = any(row.state == "delayed" and row.next_at for row in rows)
        if failed and (failed != self.retried or not is_delayed):
            self.retried = failed
            return [step("retry", "all")]
        return [step("retry", "delayed"), step("retry", "not_before", by="reason")] if is_delayed else []

    def collect_ticks(self) -> None:
        def has_all() -> bool:
            self.record.ticks += [properties.timestamp for _, properties, _ in self.site.take("ticks")]
            return set(self.record.ticks_due) <= set(self.record.ticks)
        self.record.ticks_due = range(self.first_tick, math.floor(time.time()))
        with contextlib.suppress(AssertionError):
            self.site.wait_for(has_all, every_s=0.3)

    def collect_endings(self) -> None:
        record, contents = self.record, self.record.contents
        record.leftovers = [contents[int(name.strip("<>"))] for name, in self.site.sql("TABLE leftover")]
        record.expired = [key for key, in self.site.sql(
            "SELECT key FROM messaging.history_view WHERE outcome = 'expired'")]
        record.changes = [Change(contents[number], *rest) for number, *rest in self.site.sql(CHANGES)]
        record.notices = [Notice(contents.get(number), *rest) for number, *rest in self.site.sql("TABLE notice")]
        if self.written.replies == "yes":
            self.daemon.wait_for(lambda: not self.site.count(OUTBOX), "an empty outbox")
            record.replies = [Reply(contents[int(properties.correlation_id.strip("<>"))],
                                    (properties.headers or {}).get("inboxd-error"), body)
                              for _, properties, body in self.site.take("replies")]
            record.dead_letters = [contents[int(properties.headers["content"].strip("<>"))]
                                   for _, properties, _ in self.site.take("dead")]

    def collect(self) -> None:
        if self.has_schedule:
            self.collect_ticks()
        for number, kind, at, *rest in self.site.sql(BOOKINGS):
            self.record.calls.append(Booking(self.record.contents[number], kind, 200, at, at, True, *rest))
        self.collect_endings()
        self.record.keys = [key for key, in self.site.sql(
            "SELECT key FROM messaging.inbox_view WHERE key !~ '^.replay'")]
        if self.written.outbox == "yes":
            self.record.timeout_calls = self.site.sql("SELECT name, sets, answer FROM timeout_call ORDER BY n")
            self.record.timeouts = self.timeouts()
        if self.written.history == "yes":
            self.record.handled = [self.record.contents.get(number) for number, in self.site.sql(HANDLED)]
            self.record.falsely_sent = self.site.count(
                "messaging.timeline_view WHERE state = 'sent' AND routing_key = 'never'")
            self.record.replays = [Replay(*row, [self.record.contents[number] for number in numbers])
                                   for *row, numbers in self.site.sql(REPLAYS)]
        # The counters of a daemon end with it.
        if (wanted := len(model.skipped_contents(self.record))) and len(self.logs) == 1 and not self.record.kills:
            with contextlib.suppress(AssertionError):  # a count follows its commit
                self.site.wait_for(lambda: self.skipped() >= wanted, every_s=1)
            self.record.skipped = self.skipped()
        self.read_work()
        if (wanted := len(model.interruptions(self.record))) and len(self.logs) == 1:
            with contextlib.suppress(AssertionError):
                self.site.wait_for(lambda: self.interrupted() >= wanted, every_s=1, seconds=LEASE_S)
            self.record.interrupted = self.interrupted()
        self.daemon.stop()
        self.look()
