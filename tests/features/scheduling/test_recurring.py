# SPDX-License-Identifier: MIT
"""Tests recurring messages.  tests/unit/base/test_cron.c has the rules of daylight saving time."""
import contextlib
import datetime
import json
import os
import random
import re
import unittest
import zoneinfo

from harness import Site, query, run

CONSUMER = {"queue": "q", "handler": "sql",
            "options": {"statement": "INSERT INTO ticks VALUES ($1, $2)", "parameters": ["message_id", "json:/time"]}}
EACH_SECOND = {"cron": "* * * * * *", "routing_key": "q"}


class Recurring(unittest.TestCase):
    def setUp(self):
        site = self.site = self.enterContext(Site("recurring"))
        site.sql("CREATE TABLE ticks (id text, at timestamptz); GRANT ALL ON ticks TO PUBLIC")
        site.declare("q", "out")
        site.configure({"consumers": {"c": CONSUMER}})
        self.role = site.role("_run")
        site.ctl("migrate", "--grant-run", self.role)

    def configure(self, name="inboxd", consumers={"c": CONSUMER}, **schedules):
        return self.site.configure({"consumers": consumers, "schedules": schedules}, name=name, role=self.role)

    def next_times(self, daemon):
        status = json.loads(daemon.ctl("status", "--json", status=None).stdout or "{}")
        return {each["schedule"]: each["next_at"] for each in status.get("schedules", ()) if each["state"] == "waiting"}

    def test_three_daemons_under_kills_give_each_tick_once(self):
        site, rng = self.site, random.Random(1)
        schedules = {f"s{n}": EACH_SECOND for n in range(10)}
        configs = [self.configure(f"host{n}", **schedules) for n in range(3)]
        daemons = [site.start(config=each) for each in configs]
        for _ in range(12):
            count = site.count("ticks")
            site.wait_for(lambda: site.count("ticks") > count, every_s=0.005)
            for n in rng.sample(range(3), rng.randint(1, 3)):
                if rng.random() < 0.4:
                    with contextlib.suppress(IndexError, ProcessLookupError):
                        os.kill(daemons[n].pids("publisher")[0], 9)
                else:
                    daemons[n].kill()
                    daemons[n] = site.start(config=configs[n])
        end = site.value("SELECT date_trunc('second', now())")
        series = ("SELECT count(*), count(DISTINCT at), extract(epoch FROM %s - min(at))::int + 1 FROM ticks "
                  "WHERE at <= %s GROUP BY split_part(id, '@', 1)")
        site.wait_for(lambda: sum(different == due for _, different, due in site.sql(series, end, end)) == 10)
        self.assertEqual([each for each in site.sql(series, end, end) if len(set(each)) != 1], [])
        self.assertEqual(site.count("messaging.parked"), 0)

    def test_each_rule_for_missed_ticks(self):
        site = self.site
        hourly = {"cron": f"{(datetime.datetime.now(datetime.UTC).minute + 30) % 60} * * * *", "routing_key": "out"}
        schedules = {rule: {**hourly, "missed": rule} for rule in ("last", "all", "skip")}
        daemon = site.start(config=self.configure(**schedules, changed={**hourly, "cron": "0 0 29 2 *"}))
        daemon.wait_for(lambda: len(self.next_times(daemon)) == 4)
        daemon.stop()
        site.sql("UPDATE messaging.schedule SET done_until = now() - interval '120 hours'")
        schedules["all"]["cron"] = "0  " + hourly["cron"]  # This means the same.
        daemon = site.start(config=self.configure(**schedules, changed=hourly, new=hourly))
        now = f"{datetime.datetime.now(datetime.UTC):%FT%TZ}"
        daemon.wait_for(lambda: sum(each > now for each in self.next_times(daemon).values()) == 5)
        daemon.wait_for(lambda: not site.count("messaging.outbox"))
        sent = [(properties.type, properties.timestamp) for _, properties, _ in site.take("out")]
        last = max(at for _, at in sent)
        self.assertCountEqual(sent, [("last", last), *(("all", last - 3600 * n) for n in range(120))])
        self.assertEqual(daemon.log().count("event=ticks_skipped"), 2)
        self.assertEqual(daemon.log().count("event=schedule_changed"), 1)

    def test_a_daemon_without_consumers_fills_in_the_message(self):
        zone = "Pacific/Kiritimati"
        self.site.bind("out", "events")
        daemon = self.site.start(config=self.configure(consumers=None, report={
            **EACH_SECOND, "time_zone": zone, "exchange": "events", "body": "{name} {date} {other} ü'",
            "content_type": "text/plain", "headers": {"id": "{id}", "retries": 0}}))
        _, properties, body = daemon.wait_for(lambda: self.site.take("out"))[0]
        at = datetime.datetime.fromtimestamp(properties.timestamp, datetime.UTC)
        self.assertEqual(properties.message_id, f"report@{at:%FT%TZ}")
        self.assertEqual(properties.headers, {"id": properties.message_id, "retries": 0})
        self.assertEqual(body.decode(), f"report {at.astimezone(zoneinfo.ZoneInfo(zone)):%F} {{other}} ü'")

    def test_a_reload_adds_and_removes_schedules_and_status_shows_the_next_time(self):
        daemon = self.site.start().wait_until_ready()
        self.configure(night={**EACH_SECOND, "cron": "@daily", "time_zone": "Asia/Kolkata"})
        self.assertTrue(daemon.reload())
        self.assertRegex(daemon.wait_for(lambda: self.next_times(daemon))["night"], "T18:30:00Z$")
        self.assertRegex(daemon.ctl("status", status=None).stdout, "night .*T18:30:00Z")
        self.configure(often=EACH_SECOND)
        self.assertTrue(daemon.reload())
        daemon.wait_for(lambda: self.site.count("ticks") and list(self.next_times(daemon)) == ["often"])

    def test_a_locked_schedule_holds_back_neither_a_namesake_nor_the_outbox(self):
        site = self.site
        daemon = site.start(config=self.configure(s=EACH_SECOND))
        daemon.wait_for(lambda: site.count("ticks"))
        query(site.connect(), "BEGIN; UPDATE messaging.schedule SET rule = rule")
        site.start(config=self.configure("other", s={**EACH_SECOND, "routing_key": "out"}))
        daemon.wait_for(lambda: site.queued("out") >= 3)
        self.assertLessEqual(set(re.findall(r"level=warning event=(\w+)", site.log())), {"schedule_changed"})

    def test_another_destination_warns_of_ticks_that_it_lacks_or_repeats(self):
        for queue, said in ("q", []), ("out", ["left out"]), ("q", ["another destination"]):
            daemon = self.site.start(config=self.configure(s=EACH_SECOND | {"routing_key": queue}))
            until = self.site.value("SELECT now() + '1 s'")
            daemon.wait_for(lambda: self.site.value("SELECT max(done_until) > %s FROM messaging.schedule", until))
            daemon.stop()
            self.assertEqual(re.findall("left out|another destination", daemon.log()), said)

    def test_a_tick_waits_for_its_queue(self):
        daemon = self.site.start(config=self.configure(early={**EACH_SECOND, "routing_key": "later"}))
        daemon.wait_for(lambda: self.site.count("messaging.outbox WHERE attempts > 0"))
        first = bytes(self.site.value("SELECT body FROM messaging.outbox ORDER BY id LIMIT 1"))
        self.site.declare("later")
        daemon.wait_for(lambda: first in [body for _, _, body in self.site.take("later")])

    def test_the_check_looks_for_each_destination_and_server(self):
        def check(config, status=0):
            return run([self.site.build.inboxd, "--check", "--connect", "-c", config], status).stderr
        said = check(self.configure(a=EACH_SECOND | {"routing_key": "uot"}, b=EACH_SECOND | {"exchange": "evnets"},
                                    c=EACH_SECOND | {"routing_key": "out"}, d=EACH_SECOND | {"exchange": "amq.topic"}))
        self.assertEqual(re.findall(r"schedule .(\w).* (\w+ \S+) does not exist", said),
                         [("a", 'queue "uot"'), ("b", 'exchange "evnets"')], said)
        for server, wrong in ("broker", {"password": "wrong"}), ("database", {"schema": "absent"}):
            said = check(self.site.configure({server: wrong, "schedules": {"a": EACH_SECOND, "b": EACH_SECOND}}), 78)
            self.assertEqual(said.count('schedule "'), 1, said)

    def test_the_check_warns_of_unknown_placeholders_and_of_a_key_that_never_changes(self):
        celery = ["first:header:inboxd-id|header:id", "header:retries"]
        for key, change, said in [
                ("message_id", {"body": '"{datetime}"'}, ["{datetime}"]), ("message_id", {"body": "{}"}, []),
                (celery, {"headers": {"id": "{ID}"}}, ["{ID}", "same key"]), (celery, {"headers": {"id": "{id}"}}, []),
                ("body", {"body": '"{date}"'}, ["same key"]), ("body", {"body": '"{date}"', "cron": "@daily"}, []),
                (celery, {}, ["same key"]), ("json:/id", {}, []), ("body", {"body": '"{name}"'}, ["same key"])]:
            with self.subTest(key=key, change=change):
                config = self.configure(consumers={"c": CONSUMER | {"key": key}}, s=EACH_SECOND | change)
                errors = run([self.site.build.inboxd, "--check", "-c", config]).stderr
                self.assertEqual(re.findall(r"{datetime}|{ID}|same key", errors), said)

    def test_weekdays_that_quartz_would_count_otherwise_get_a_warning(self):
        for cron, warns in [("0 0 9 ? * mon-fri", False), ("0 9 * * 2-6", False), ("0 0 9 ? * fri#3", False),
                            ("0 0 9 1 * ?", False), ("0 0 9 ? * */2", False), ("0 9 * * 6#3", True),
                            ("0 9 ? * sun,7", True), ("0 0 9 ? * 2-6", True)]:
            config = self.configure(s=EACH_SECOND | {"cron": cron})
            self.assertEqual("Quartz" in run([self.site.build.inboxd, "--check", "-c", config]).stderr, warns, cron)
        daemon = self.site.start(config=config)
        daemon.wait_for(lambda: "event=schedule_ambiguous" in daemon.log())

    def test_a_schedule_that_fails_holds_back_no_other_one_and_loses_no_tick(self):
        site = self.site
        site.sql("ALTER TABLE messaging.outbox ADD CONSTRAINT bad CHECK (routing_key <> 'out')")
        daemon = site.start(config=self.configure(a=EACH_SECOND | {"routing_key": "out", "missed": "all"},
                                                  b=EACH_SECOND))
        daemon.wait_for(lambda: site.count("ticks") >= 3 and "event=schedule_failed" in daemon.log())
        site.sql("ALTER TABLE messaging.outbox DROP CONSTRAINT bad")
        _, first, _ = daemon.wait_for(lambda: site.take("out"))[0]
        self.assertLessEqual(first.timestamp, site.value("SELECT min(at) FROM ticks").timestamp())

    def test_a_restored_database_does_not_repeat_the_ticks_of_its_gap(self):
        site, config = self.site, self.configure(s=EACH_SECOND | {"missed": "all"})
        daemon = site.start(config=config)
        daemon.wait_for(lambda: site.count("ticks"))
        daemon.stop()
        site.sql("UPDATE messaging.schedule SET done_until = now() - interval '10 minutes'")
        said = site.ctl("database", "adopt", "--restored", "--force", "--yes", "--conninfo", site.conninfo()).stderr
        adopted_at = site.value("SELECT now()")
        site.start(config=config).wait_for(lambda: site.value("SELECT max(at) FROM ticks") > adopted_at)
        self.assertEqual(site.count("ticks WHERE at < now() - interval '5 minutes'"), 0)
        self.assertIn("ticks", said)

    def test_a_bad_schedule_gets_one_error_with_its_place(self):
        for change, said in [({"cron": "0 25 * * *"}, 'the hour "25"'), ({"cron": "0 0 31 4 *"}, "such a day"),
                             ({"time_zone": "Europe/Berln"}, "tzdata"), ({"time_zone": "+02:00"}, "Europe/Berlin"),
                             ({"timezone": "UTC"}, "time_zone"), ({"routing_key": ""}, "name of the queue"),
                             ({"body": '{"day": {date}}'}, "is not JSON"), ({"headers": {"id": {}}}, "quotes"),
                             ({"body": {"a": 1}}, "single quotes"), ({"broker": "other"}, "other")]:
            with self.subTest(change):
                errors = run([self.site.build.inboxd, "--check", "-c", self.configure(s=EACH_SECOND | change)], 78)
                self.assertIn(said, errors.stderr)
                self.assertEqual(errors.stderr.count("inboxd.yaml:"), 1, errors.stderr)
