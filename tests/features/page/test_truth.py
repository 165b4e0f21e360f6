# SPDX-License-Identifier: MIT
"""The web UI says what `inboxctl status` says, does what `inboxctl parked` does, and keeps content from strangers."""
import json

import yaml

from harness import HttpServer, run
from shop import DIRECTORY, TOKEN, Case, wait_for, write_secret

HISTORY = {"keep": "1d", "search": {"order": "json:/order", "customer": "json:/customer"}}
LONG_NAME = "orders_" * 9
# The next response to an action is lost, after the daemon has done it.
LOSE_RESPONSE = """const real = window.fetch;
window.fetch = async (url, options) => {
  const response = await real(url, options);
  if (!url.includes('resolve')) return response;
  window.fetch = real;
  throw new TypeError('lost');
};"""


class Truth(Case):
    def picture(self, name):
        """Saves a picture of the whole page, which must fit into the window."""
        width, needed, height = self.browser.execute_script(
            "const e = document.documentElement; return [innerWidth, e.scrollWidth, e.scrollHeight]")
        self.browser.device(width, min(height, 2000), scale=1)
        self.browser.save_screenshot(f"{DIRECTORY}/truth-{name}.png")
        self.browser.device(width)
        self.assertEqual(needed, width, name)

    def act(self, verb, notice, **fields):
        self.browser.click(verb, "main")
        for name, value in fields.items():
            self.browser.fill(name, value)
        self.browser.click(verb, "dialog")
        self.browser.shows(notice, "#notice")

    def status(self):
        return json.loads(self.shop.ctl("status", "--json", status=None).stdout)

    def reconfigure(self, change):
        """Lets `change` edit the configuration, and stops the daemon."""
        config = yaml.safe_load(self.shop.config.read_text())
        change(config)
        self.shop.process.stop()
        self.shop.config.write_text(yaml.safe_dump(config))

    def test_a_stalled_consumer_is_red_and_has_its_reason(self):
        shop, b = self.begin()
        with shop.connect().cursor() as other:
            other.execute("BEGIN; LOCK orders")
            for key in "abcde":
                shop.send(key)
            shop.wait_for(lambda: self.status()["consumers"][0]["stalled_s"], "a stall")
            wait_for(lambda: b.texts(".state.bad"), ["consuming, stalled"])
            b.shows(self.status()["consumers"][0]["next"], ".next")
            self.picture("stalled")
            other.execute("ROLLBACK")
        wait_for(lambda: b.texts(".state.good"), ["consuming"])

    def test_order_reasons_and_next_steps_are_those_of_status(self):
        shop, b = self.begin({"a-paused": {}, "b-well": {"outbox": True}, LONG_NAME: {}, "z-broken": {
            "breaker": {"failures": 2}, "retry": {"immediate": 0, "delays": ["1h"]}, "handler": "exec",
            "options": {"command": ["/bin/sh", "-c", "exit 75"]}}})
        b.device(1000)
        shop.ctl("pause", "a-paused")
        shop.send("a" * 100, '{"total": "x"}', LONG_NAME)
        for key in "abc":
            shop.send(key, consumer="z-broken")
        shop.sql("SELECT messaging.publish('missing', 'key', 'body')")
        order = ["z-broken", LONG_NAME, "a-paused", "b-well"]
        wait_for(lambda: b.texts("#consumers .state"), ["breaker open", "consuming", "paused by operator", "consuming"])
        wait_for(lambda: self.column("Consumer"), order)
        self.assertEqual([line.split()[0] for line in shop.ctl("status", status=1).stdout.splitlines()[1:5]], order)
        wait_for(lambda: b.texts("#outbox .state.warn"), ["running, messages refused"])
        status = self.status()
        for each in status["consumers"] + status["publishers"]:
            b.shows(each["next"] or "", "main")
        b.shows(next(c["reason"] for c in status["consumers"] if c["consumer"] == "a-paused"), "#notes")
        self.picture("overview")
        b.click("z-broken")
        self.act("Resume", "tries its waiting messages")
        self.picture("breaker")
        for link, text in (("Parked", "First seen"), ("All these", "Attempts"), ("#1", "Body"), ("Actions", "Role"),
                           ("Search", "Find"), ("Find", "Timeline"), ("Running", "Running messages"),
                           ("Charts", "history"), ("Replays", "No replay")):
            b.click(link)
            b.shows(text, "main")
            self.picture(link.strip("#").split()[0])

    def test_a_call_is_repeated_once_and_then_resolved_with_its_result(self):
        keys = []
        endpoint = self.enterContext(HttpServer(lambda request: keys.append(request.headers["Idempotency-Key"]) or 500))
        shop, b = self.begin({"orders": {"handler": "http", "handler_timeout": "1s", "history": HISTORY,
                                         "options": {"url": endpoint.url + "/charges"}}})
        shop.send("a", '{"order": 17}')
        shop.wait_for_parked(1, "'unresolved'")
        b.get(f"{shop.url}#message?id=1")
        b.shows(keys[0], "#call")
        b.shows("inboxctl parked resolve", ".next")
        self.assertNotIn("inboxctl try", b.texts("main")[0])
        self.assertEqual(b.texts("main button"), ["Resolve as done", "Call again", "Discard"])
        b.execute_script(LOSE_RESPONSE)
        b.click("Call again", "main")
        b.click("Call again", "dialog")
        b.shows("not responding", "dialog")
        b.shows("is unresolved now", "#relapse")
        b.click("Call again", "dialog")
        b.shows("Nothing was changed. Refused 1:\n#1: on-call (page) has acted on it meanwhile", "#notice")
        self.picture("unresolved")
        self.act("Resolve as done", "Resolved 1 message.", result="declined")
        b.shows("It has been processed.", "main")
        self.picture("gone")
        b.click("Show it in the history")
        wait_for(lambda: b.texts("#result"), ["declined"])
        self.assertEqual((self.column("Action"), len(self.column("Error")), len(keys)),
                         (["resolve again", "resolve done"], 2, 2))
        self.picture("handled")

    def test_reconcile_is_asked_again(self):
        answers = {"GET": 500, "POST": 500}
        endpoint = self.enterContext(HttpServer(lambda request: answers[request.method], ("GET", "POST")))
        shop, b = self.begin({"orders": {
            "handler": "http", "handler_timeout": "1s", "retry": {"immediate": 0, "delays": []},
            "options": {"url": endpoint.url, "reconcile": {"url": endpoint.url + "/{key}"}}}})
        shop.send("a")
        shop.wait_for_parked(1, "'unresolved'")
        answers["GET"] = 200
        b.get(f"{shop.url}#message?id=1")
        self.act("Ask again", "Requested another check of 1 message.")
        b.shows("Its key has been done since", "main")

    def test_filters_select_and_a_message_passes(self):
        shop, b = self.begin({"orders": {"order": {"entity": "json:/order"}}})
        shop.send("a", '{"order": 1, "total": "x"}')
        shop.wait_for_parked(1)
        shop.send("b", '{"order": 1, "total": 1}')
        shop.send(None, '{"order": 2}')
        shop.wait_for_parked(2)
        for field, value, groups in ("reason", "no_key", 1), ("since", "1h", 3), ("until", "1h", 0), ("route", "r", 0):
            b.get(f"{shop.url}#parked")
            wait_for(lambda: len(self.column("Messages")), 3)
            b.fill(field, value + "\n")
            wait_for(lambda: "?" in b.current_url and b.texts("h1") and len(self.column("Messages")) + 1, groups + 1)
        b.get(f"{shop.url}#parked?state=behind")
        b.click("behind")
        b.click("#2")
        b.shows("an older message of its entity", "dd")
        self.act("Let it pass", "Moved ahead 1 message.")
        wait_for(lambda: shop.sql("SELECT id FROM orders"), [("b",)])
        b.click("Parked")
        b.click("All these messages")
        self.act("Discard", "Discarded 2 messages.")

    def test_messages_of_another_database_are_said_to_be_there(self):
        shop, b = self.begin({"orders": {}, "far": {}})

        def move(config):
            config["databases"]["second"] = {"conninfo": shop.conninfo(dbname=shop.create_database("_second"))}
            config["consumers"]["far"] |= {"database": "second", "options": {"statement": "SELECT 1"}}
        self.reconfigure(move)
        shop.sql("DELETE FROM messaging.consumer WHERE name = 'far'")
        shop.ctl("migrate", "--database", "second")
        shop.process = shop.start()
        shop.send(None, consumer="far")
        b.shows("Parked there: 1.", "main")
        b.click("Parked")
        b.shows("inboxctl parked --database second --consumer far", "main")
        self.assertIn("no_key", shop.ctl("parked", "--database", "second", "--consumer", "far").stdout)
        self.picture("elsewhere")

    def test_a_search_says_what_it_has_looked_for(self):
        shop, b = self.begin({"orders": {"history": HISTORY}})
        for key, order in ("17", 17), ("17", 17), ("x", 170):
            shop.send(key, json.dumps({"order": order, "total": 1}))
        wait_for(lambda: shop.count("messaging.history"), 2)
        b.click("Search")
        for typed, meant, found in (("17", "key 17", ["17"]), ("order=170", "order=170", ["x"]),
                                    ("order 17", "order=17", ["17"]), ("order=1", "order=1", [])):
            b.fill("values", typed + "\n")
            wait_for(lambda: (b.texts("#searched code"), self.column("Message")), ([meant], found))
        b.shows("Duplicates are only counted", "#timeline")
        self.assertNotIn("history.keep", b.texts("#timeline")[0])

    def test_a_lost_token_leaves_no_content(self):
        shop, b = self.begin()
        shop.send(None, "private")
        for tokens in "", "on-call:\n", f"other:{TOKEN[::-1]}\n":
            b.get(f"{shop.url}#message?id=1")
            b.click("Edit")
            b.shows("private", "dialog")
            write_secret(shop.directory / "tokens", tokens)
            wait_for(lambda: b.texts("h1, h2"), ["Sign in"])
            self.assertNotIn("private", b.page_source)
            check = run([shop.build.inboxd, "--check", "--connect", "-c", shop.config], None)
            self.assertEqual(check.returncode == 0, tokens != "on-call:\n", check.stderr)
            write_secret(shop.directory / "tokens", f"blank:\non-call:{TOKEN}\n")
            b.fill("token", TOKEN + "\n")
            b.shows("on-call", "header")
