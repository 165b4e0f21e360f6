# SPDX-License-Identifier: MIT
"""Operators can finish an outside call, and the history says what has happened.  The plugin is that of the guide."""
import collections
import json
import os
import re
import shlex
import signal
import threading

import yaml

from harness import ROOT, HttpServer, run
from harness.http_server import Answer
from manual.docs.pages import blocks
from shop import HISTORY, Shop

GUIDE = [block[:2] for block in blocks(ROOT / "docs/outside.md", "A payment from charge to verdict") if block.language]
NO_RETRIES = {"immediate": 0, "delays": []}


def blocks(language):
    """Returns the guide's blocks of one language."""
    return [text for kind, text in GUIDE if kind == language]


class Provider(HttpServer):
    """Answers as the card says.  `keys` has the idempotency keys of the requests for each card."""

    def __init__(self):
        super().__init__(self.respond, ("GET", "POST"))
        self.keys = collections.defaultdict(list)
        self.verdicts, self.receipts = {}, []
        self.release = threading.Event()

    def respond(self, request):
        key = request.headers["Idempotency-Key"]
        if request.method == "GET":
            return self.verdicts.get(key, 404)
        body = json.loads(request.body)
        if request.path == "/receipts":
            self.receipts.append(body["order"])
            return 200
        card = body["card"]
        self.keys[card].append(key)
        if card == "tok_late" and len(self.keys[card]) == 1:
            return None
        self.verdicts[key] = {"tok_empty": 402, "tok_lost": 200, "tok_good": 200, "tok_late": 200}.get(card, 500)
        if card.startswith("tok_hang"):
            self.release.wait()
        status = {"tok_good": 201, "tok_late": 201, "tok_empty": 402, "tok_invalid": 422}.get(card, 500)
        return Answer(status, f"about {card}".encode())


class Calls(Shop):
    def setUp(self):
        super().setUp()
        self.provider = self.enterContext(Provider())
        self.addCleanup(self.provider.release.set)

    def build_plugin(self):
        """Builds the guide's plugin and table, and returns the option `handlers`."""
        directory = self.site.directory
        (directory / "charge.c").write_text(blocks("c")[0])
        run([*shlex.split(blocks("sh")[0]), "-I", ROOT / "src/include", "-Wall", "-Werror"], cwd=directory)
        (directory / "charge.so").chmod(0o755)
        self.site.sql(blocks("sql")[0] + "GRANT ALL ON payment TO PUBLIC")
        return {"directory": [self.site.build.handlers, directory]}

    def start_plugin(self, **options):
        consumer = {"queue": "q", "key": "json:/order", "handler": "charge", "outbox": True, "retry": NO_RETRIES,
                    "options": {"url": self.provider.url + "/charges"}, "history": HISTORY, **options}
        config = self.site.configure({"handlers": self.build_plugin(), "consumers": {"c": consumer}}, role=self.role)
        self.daemon = self.site.start(config=config).wait_until_ready()

    def start_http(self, **options):
        url = self.provider.url.replace("//", "//ann:hunter2@") + "/charges?token=hunter2"
        self.start(handler="http", key="json:/order", options={"url": url}, **options)

    def charge(self, order, card, **more):
        self.site.publish("q", {"order": order, "card": card, "cents": 1, "tenant": "a", **more})

    def wait_for_state(self, state, count=1):
        self.until(f"(SELECT count(*) FROM messaging.parked WHERE state = '{state}') = {count}")

    def end_leases(self):
        self.site.sql("UPDATE messaging.in_progress SET until = now()")
        self.site.sql("UPDATE messaging.parked SET next_at = now() WHERE next_at > now() AND "
                      "token IS DISTINCT FROM run_token")

    def hurry_until(self, condition):
        self.daemon.wait_for(lambda: self.end_leases() or self.site.value("SELECT " + condition), condition)

    def keys_of(self, *arguments):
        return [(key["idempotency_key"], key.get("step")) for key in self.json(*arguments)["call"]["keys"]]

    def test_the_guide_runs(self):
        text = re.sub(r"https://\w+\.example", self.provider.url, blocks("yaml")[0])
        consumers = yaml.safe_load(text)["consumers"]
        consumers["charges"] |= {"retry": {"immediate": 0, "delays": ["1s"]}, "handler_timeout": "2s"}
        config = self.site.configure({"handlers": self.build_plugin(), "consumers": consumers}, role=self.role)
        self.daemon = self.site.start(config=config).wait_until_ready()
        conditions = ["(SELECT count(*) FROM messaging.history_view) = 3", "true",
                      "EXISTS (SELECT FROM messaging.parked WHERE state = 'unresolved')", "true",
                      "NOT EXISTS (SELECT FROM messaging.parked)", "true", "true"]
        said = []
        for block, condition in zip(blocks("sh")[1:], conditions, strict=True):
            said.append("".join(self.site.ctl(*shlex.split(line)[1:]).stdout for line in block.splitlines()))
            self.until(condition)
        key, = self.provider.keys["tok_unlucky"]
        self.assertIn("result declined", said[1])
        self.assertIn(f"endpoint     {self.provider.url}/charges\nidempotency_key {key} for the step charge\n"
                      "calls        1\n", said[3])
        self.assertIn("retry it, so that its handler asks again", said[3])
        self.assertRegex(said[5], f"(?s)charge has ended with status 500.*question has ended.*{key}.*"
                                  "result       declined\naction .* resolve done by ")
        self.assertEqual(re.findall(r"(charges|receipts) +done", said[6]), ["charges", "receipts"])
        for order, card in ("o-4", "tok_lost"), ("o-5", "tok_late"):
            self.site.publish("charges", {"order": order, "card": card, "cents": 1})
        self.daemon.wait_for(lambda: sorted(self.provider.receipts) == ["o-1", "o-4", "o-5"], "the receipts")
        self.assertEqual([row[0] for row in self.site.sql("SELECT verdict FROM payment ORDER BY order_id")],
                         ["paid", "declined", "declined", "paid", "paid"])
        for order, card in ("o-4", "tok_lost"), ("o-5", "tok_late"):
            self.assertEqual(self.json("message", "show", "charges", order)[0]["call"]["calls"],
                             len(self.provider.keys[card]))
        self.until("NOT EXISTS (SELECT FROM messaging.outside_call)")

    def test_a_refused_result_can_be_corrected(self):
        self.start_plugin()
        self.charge("o", "tok_unlucky")
        self.wait_for_state("unresolved")
        for wrong in ("again", "1"), ("done", "--all"), ("done", "1", "2"):
            self.assertIn("belongs to one call", self.ctl("parked", "resolve", *wrong, "--result=x", status=64).stderr)
        self.assertIn("64 KiB", self.ctl("parked", "resolve", "done", "1", "--result", "x" * 70000, status=1).stderr)
        for result in (), ("--result", "déclinée"):
            self.ctl("parked", "resolve", "done", "1", *result)
            self.wait_for_state("failed")
            self.assertIn("--result TEXT", self.ctl("parked", "show", "1").stdout)
        self.assertEqual(self.json("parked", "show", "1")["result"], "déclinée")
        self.ctl("parked", "resolve", "done", "1", "--result", "declined")
        self.drained()
        self.assertEqual(self.site.sql("SELECT verdict FROM payment"), [("declined",)])
        self.assertEqual(self.site.sql("SELECT detail FROM messaging.action_view WHERE parked = 1"), [("done",)] * 3)
        told = self.json("history", "1")
        self.assertEqual((told["attempts"], told["call"]["calls"], [a["role"] for a in told["actions"]]),
                         (4, 1, [self.operator] * 3))

    def test_the_answer_of_the_provider_is_not_replaced(self):
        self.start_plugin()
        self.site.sql("ALTER TABLE payment ADD CHECK (cents > 1)")
        self.charge("o", "tok_good")
        self.wait_for_state("failed")
        refused = self.ctl("parked", "resolve", "done", "1", "--result=declined", status=1)
        self.assertIn("not unresolved", refused.stderr)
        self.assertEqual(self.json("parked", "show", "1")["result"], "paid")

    def test_the_key_of_a_step_survives_a_crash_of_the_worker(self):
        self.start_plugin()
        self.charge("o", "tok_hang")
        self.daemon.wait_for(lambda: self.provider.keys["tok_hang"], "the call")
        os.kill(self.daemon.pids("worker")[0], signal.SIGKILL)
        self.wait_for_state("unresolved")
        self.assertEqual(self.keys_of("parked", "show", "1"), [(self.provider.keys["tok_hang"][0], "charge")])

    def test_after_a_crash_of_the_daemon_the_operator_names_the_step(self):
        self.start_plugin()
        self.charge("o", "tok_hang")
        self.daemon.wait_for(lambda: self.provider.keys["tok_hang"], "the call")
        self.daemon.kill()
        self.site.sql("INSERT INTO messaging.parked (consumer, state, reason, key, fingerprint, queue, exchange, "
                      "routing_key, redelivered, properties, body, body_size) SELECT consumer, 'failed', 'crashed', "
                      "key, fingerprint, 'q', '', '', true, '\\x0000', '', 0 FROM messaging.in_progress")
        for statement in "SELECT", "DELETE FROM messaging.outside_call":  # A lease of an older daemon has no such row.
            self.site.sql(statement)
            self.assertIn("see parked show --step", self.ctl("parked", "show", "1").stdout)
            self.assertEqual(self.keys_of("parked", "show", "1", "--step", "charge"),
                             [(self.provider.keys["tok_hang"][0], "charge")])

    def test_a_correction_and_its_original_have_their_own_keys(self):
        self.start_http(concurrency=4)
        self.charge("o", "tok_invalid")
        self.wait_for_state("failed")
        self.charge("o", "tok_unlucky")
        self.wait_for_state("unresolved")
        for parked, card in ("1", "tok_invalid"), ("2", "tok_unlucky"):
            self.assertEqual(self.keys_of("parked", "show", parked), [(self.provider.keys[card][0], None)])
        self.assertNotEqual(self.provider.keys["tok_invalid"], self.provider.keys["tok_unlucky"])
        self.assertIn("/charges", self.json("parked", "show", "2")["call"]["endpoint"])
        self.assertFalse(self.is_stored("hunter2"))
        self.ctl("parked", "resolve", "again", "2")
        self.hurry_until("(SELECT state = 'unresolved' FROM messaging.parked WHERE id = 2)")
        self.ctl("parked", "resolve", "done", "2", "--result", "by hand")
        self.drained()
        told = self.json("history", "1")
        self.assertEqual((told["attempts"], told["call"]["calls"], told["result"]), (3, 2, "by hand"))
        self.assertEqual([action["detail"] for action in told["actions"]], ["again", "done"])
        self.assertEqual(self.keys_of("history", "1"), [(self.provider.keys["tok_unlucky"][1], None)])

    def test_a_replay_shows_its_own_key(self):
        self.start_http()
        self.charge("o", "tok_good")
        self.drained()
        self.ctl("replay", "tenant=a", "--effects", "http", "--yes")
        self.assertEqual([self.keys_of("history", n)[0][0] for n in "12"], self.provider.keys["tok_good"])

    def test_the_history_has_all_attempts_and_keeps_no_text_after_omit_or_erase(self):
        self.site.sql("CREATE FUNCTION fail() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN "
                      "RAISE 'no room for %', NEW.tenant || '!' USING ERRCODE = '53400'; END $$")
        for n, history in enumerate((HISTORY, HISTORY | {"omit": ["json:/secret"]}), 1):
            self.start(history=history, retry={"immediate": 2, "delays": [], "sqlstates": {"53400": "retry"}})
            self.site.sql("CREATE TRIGGER fail BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION fail()")
            self.handle([f"t{n}"], secret=1)
            self.ctl("parked", "retry", str(n))
            self.drained()
            self.site.sql("DROP TRIGGER fail ON t")
            self.ctl("parked", "retry", str(n))
            self.drained()
            told = self.json("history", str(n))
            self.assertEqual((told["attempts"], len(told["errors"]), len(told["actions"])), (7, 5, 2))
            self.assertEqual(self.is_stored(f"no room for t{n}!"), "omit" not in history)
            self.daemon.stop()
        self.ctl("erase", "tenant=t1", "--yes")
        self.assertFalse(self.is_stored("no room for t1!"))

    def test_erase_removes_an_unfinished_call_and_readers_never_see_it(self):
        self.start_plugin()
        self.charge("o", "tok_unlucky")
        self.wait_for_state("unresolved")
        reader = self.site.role("_reader")
        self.site.ctl("migrate", "--grant-read", reader, "--conninfo", self.site.conninfo())
        for command in ("parked", "show", "1"), ("message", "show", "c", "o"):
            done = self.site.ctl(*command, "--conninfo", self.site.conninfo(reader), status=None)
            self.assertEqual((done.returncode != 0, done.stdout), (True, ""))
        self.end_leases()
        self.ctl("erase", "tenant=a", "--yes")
        self.assertEqual(self.site.count("messaging.outside_call"), 0)

    def test_retry_all_takes_the_mismatches_that_a_new_key_rule_has_freed(self):
        self.start(key="json:/tenant")
        self.handle("a", range(11))
        self.wait_for_state("mismatch", 10)
        self.assertIn("there is none", self.ctl("parked", "retry", "--all", "--yes").stdout)
        self.assertIn("discard it", self.ctl("parked", "show", "1").stdout)
        self.daemon.stop()
        self.configure(key="json:/id")
        self.ctl("consumers", "accept", "c")
        self.start(key="json:/id")
        self.assertIn("may be free now", self.ctl("parked", "show", "1").stdout)
        self.assertIn("retried 10", self.ctl("parked", "retry", "--all", "--yes").stdout)
        self.drained()
        self.assert_once(11)
