# SPDX-License-Identifier: MIT
"""What an operator sees of an incident, and can do about it."""
import resource
import unittest

from bank import Bank
from harness import Answer, HttpServer, administer, query
from incidents import trigger

LONG = {"retry": {"delays": ["1h"]}, "breaker": {"pause": "10m"}}
ORDER = {"order": {"entity": "json:/account"}}


def await_status(bank, text):
    bank.wait_for(lambda: text in bank.status().text, f"{text} in status", seconds=30, every_s=0.5)


class Breaker(unittest.TestCase):
    def break_route(self):
        bank = Bank(self, **LONG).open()
        bank.sql("UPDATE world SET act = 'retry'")
        for _ in range(30):
            bank.send()
        await_status(bank, "breaker open")
        bank.wait_for(lambda: bank.count("messaging.parked WHERE next_at > now() + '5 min'") == 30, "all retries")
        bank.sql("UPDATE world SET act = ''")
        return bank

    def test_resume_tries_at_once(self):
        bank = self.break_route()
        bank.ctl("resume", "bank")
        bank.wait_for(lambda: bank.count("entry") == 30, "all messages", seconds=30)

    def test_neither_a_success_nor_a_reload_shortens_a_delay(self):
        bank = self.break_route()
        bank.daemon.reload()
        bank.send()
        bank.wait_for(lambda: "event=breaker_closed" in bank.log(), "the closing")
        bank.send()
        bank.wait_for(lambda: bank.count("entry") == 2, "both new messages")
        self.assertEqual(bank.count("messaging.parked WHERE next_at > now() + '5 min'"), 30)

    def test_a_violated_policy_is_no_missing_privilege(self):
        bank = Bank(self, retry={"delays": ["100ms"]}).open()
        bank.sql("ALTER TABLE entry ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY")
        bank.send()
        bank.wait_for(lambda: bank.parked() == {"m0": "failed"}, "the last attempt", seconds=30)

    def test_what_opens_it(self):
        def endpoint(status):
            server = self.enterContext(HttpServer(lambda _: Answer(status)))
            return {"handler": "http", "options": {"url": server.url + "/"}}
        for settings, state, parked in (({}, "failing: the last 30 messages", 30),
                                        ({"breaker": {"failures": 10}}, "breaker open", 10),
                                        (endpoint(422), "failing: the last 30 messages", 30),
                                        (endpoint(401), "breaker open", 30)):
            with self.subTest(settings):
                bank = Bank(self, **settings).open()
                for _ in range(30):
                    bank.send(act="reject")
                await_status(bank, state)
                bank.wait_for(lambda bank=bank, parked=parked: bank.count("messaging.parked") >= parked)
                bank.wait_for(lambda bank=bank: bank.status().code == 1, "the exit code 1", seconds=30, every_s=0.5)


class Locks(unittest.TestCase):
    def others_pass(self, bank, table):
        holder = bank.open().connect()
        query(holder, f"BEGIN; SELECT FROM {table} WHERE id = 3 FOR UPDATE")
        for _ in range(20):
            bank.send(account=3)
        bank.send()
        bank.wait_for(lambda: bank.count("entry") == 1, "the message of another account", seconds=45)
        query(holder, "COMMIT")
        bank.wait_for(lambda: bank.count("entry") == 21, "all messages")

    def test_others_pass_messages_that_do_not_wait(self):
        bank = Bank(self, workers=2, prefetch=10, **ORDER)
        bank.sql("CREATE TABLE card AS SELECT 3 AS id; " +
                 trigger("PERFORM FROM card WHERE id = new.account FOR UPDATE NOWAIT"))
        self.others_pass(bank, "card")

    def test_others_pass_if_the_login_has_another_role(self):
        bank = Bank(self, workers=2, handler_timeout="30s", **ORDER)
        login = bank.role("_login")
        administer(f"GRANT {bank.name} TO {login}; ALTER ROLE {login} SET role = {bank.name}")
        bank.configure({**bank.servers, "database": {"conninfo": bank.conninfo(login)},
                        "consumers": {"bank": bank.consumer}})
        self.others_pass(bank, "account")

    def test_status_fails_while_a_lock_parks_every_message(self):
        bank = Bank(self, workers=2, handler_timeout="30s", **ORDER).open()
        holder = bank.connect(application_name="an index")
        query(holder, "BEGIN; LOCK entry")
        for _ in range(30):
            bank.send()
        bank.wait_for(lambda: bank.count("messaging.parked") == 30, "all messages")
        bank.wait_for(lambda: bank.status().code == 1, "the exit code 1", seconds=30, every_s=0.5)
        self.assertIn("an index", bank.status().text)
        query(holder, "COMMIT")
        bank.wait_for(lambda: bank.count("entry") == 30 and bank.status().code == 0, "the end of the incident")

    def test_status_fails_while_a_lock_stops_the_messages_that_wait_on_purpose(self):
        for options in ({"group": {"by": "json:/account"}},
                        {"order": {"entity": "json:/account"}, "debounce": {"quiet": "10ms"}}):
            with self.subTest(options):
                bank = Bank(self, handler_timeout="30s", **options).open()
                holder = bank.connect(application_name="an index")
                query(holder, "BEGIN; LOCK entry")

                def is_named(bank=bank):
                    bank.send()
                    status = bank.status()
                    return status.code == 1 and "an index" in status.text
                bank.wait_for(is_named, "the exit code 1", seconds=60, every_s=0.5)
                query(holder, "COMMIT")
                bank.wait_for(lambda bank=bank: bank.count("entry") > 0 and bank.status().code == 0, "the end")

    def test_a_locked_table_is_no_wrong_configuration(self):
        bank = Bank(self, handler="sql", options={"statement": "INSERT INTO entry DEFAULT VALUES"},
                    handler_timeout="4s")
        holder = bank.connect()
        query(holder, "BEGIN; LOCK entry")
        bank.daemon = bank.start()
        await_status(bank, "another session locks a table")
        report = bank.ctl("doctor", status=None).stdout
        self.assertIn("another session locks a table", report)
        self.assertNotIn("[configuration]", report)
        query(holder, "COMMIT")
        bank.daemon.wait_until_ready()


class Status(unittest.TestCase):
    def test_it_shows_a_state_directory_that_takes_nothing(self):
        bank = Bank(self)
        (bank.directory / "state").write_text("no directory")
        bank.configure({**bank.servers, "state_directory": bank.directory / "state",
                        "consumers": {"bank": bank.consumer}})
        await_status(bank.open(), "supervisor: warning: state_not_stored")

    def test_it_shows_a_refused_reload_until_the_next_one(self):
        bank = Bank(self).open()
        for handler, count in ("missing", 1), ("bank", 0):
            bank.configure({**bank.servers, "consumers": {"bank": {**bank.consumer, "handler": handler}}})
            bank.daemon.reload()
            self.assertEqual(bank.status().text.count("warning: reload_refused"), count)
            self.assertIn(f"inboxd_warnings {count}\n", bank.ctl("metrics").stdout)

    def test_it_blames_crashes_for_a_backlog(self):
        bank = Bank(self).open()

        def is_named():
            for _ in range(20):
                bank.send(act="crash")
                bank.send()
            return "messages crash their workers" in bank.status().text
        bank.wait_for(is_named, "the cause", every_s=0.5)

    def test_it_names_a_lack_of_descriptors(self):
        bank = Bank(self).open()
        resource.prlimit(*bank.daemon.pids("consumer"), resource.RLIMIT_NOFILE, (3, 3))
        bank.to_broker.cut()
        await_status(bank, "Too many open files")
        self.assertNotIn("signal", bank.status().text)
        bank.send()
        bank.settle(bank.daemon, "q")

    def test_a_program_that_lacks_descriptors_runs_later(self):
        bank = Bank(self, handler="exec", options={"command": ["true"], "outside": True}).open()
        worker, = bank.daemon.pids("worker")
        limits = resource.prlimit(worker, resource.RLIMIT_NOFILE)
        resource.prlimit(worker, resource.RLIMIT_NOFILE, (8, limits[1]))
        bank.send()
        bank.wait_for(lambda: "Too many open files" in bank.log(), "the cause")
        resource.prlimit(worker, resource.RLIMIT_NOFILE, limits)
        bank.wait_for(lambda: bank.count("messaging.inbox") == 1, "the message")
        self.assertNotIn("process_died", bank.log())
