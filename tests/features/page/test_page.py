# SPDX-License-Identifier: MIT
"""`make check-page`: the page in Chromium.  tests/integration/service/test_web.c tests what needs no browser."""
import re

from selenium.webdriver import ActionChains, Keys

from harness import administer
from shop import DIRECTORY, HOSTILE, TOKEN, Case, wait_for, write_secret


class Page(Case):
    def open(self, *links):
        for text in ("Parked", *links):
            self.browser.click(text)

    def confirm(self, verb, notice):
        self.browser.click(verb, "dialog")
        self.browser.shows(notice, "#notice")
        wait_for(lambda: self.browser.texts("dialog[open]"), [])

    def act(self, verb, notice):
        self.browser.click(verb, "main")
        self.confirm(verb, notice)

    def edit(self, field, old, new):
        self.browser.click("Edit")
        self.browser.fill(field, self.browser.texts(f"[name={field}]")[0].replace(old, new))
        self.confirm("Run the copy", "runs within seconds")

    def park_ten(self):
        self.shop.sql("ALTER TABLE orders ADD CONSTRAINT credit_limit CHECK (total < 1000)")
        for n in range(4):
            self.shop.send(f"large-{n}", '{"total": 5000}')
        for n in range(3):
            self.shop.send(f"comma-{n}", f'{{"total": "1{n},50"}}', headers={"tenant": "north", "version": 2})
            self.shop.send(None)
        self.shop.wait_for_parked(10)

    def test_a_gap_is_shown_above_each_view_until_it_is_resolved(self):
        shop, b = self.begin()
        shop.sql("SELECT messaging.open_gap(now(), now())")
        for view in ("Parked", "Consumers"):
            b.click(view)
            b.shows("are lost", "#gaps")
        b.save_screenshot(f"{DIRECTORY}/gap.png")
        shop.ctl("database", "resolve")
        wait_for(lambda: b.texts("#gaps"), [""])

    def test_numbers_and_charts_equal_the_metrics(self):
        shop, b = self.begin()
        wait_for(lambda: b.texts("figcaption b")[:1], ["0 /s"])
        for n in range(1500):
            shop.send(str(n % 1200))
        self.park_ten()
        wait_for(lambda: shop.metric("inboxd_messages_total"), 1510)
        wait_for(lambda: shop.metric("inboxd_parked"), 10)
        totals = [shop.metric("inboxd_messages_total", "processed"), shop.metric("inboxd_duplicates_total")]
        self.assertEqual(totals, [1200, 300])
        wait_for(lambda: dict(zip(b.texts("dt"), b.texts("dd"))), {
            "Processed": "1,200", "Duplicates": "300", "Parked": "10", "Queued": "0", "In flight": "0",
            "Workers": "1 of 1", "Connections": "1"})

        def area(n):
            """Under the line of a chart, as it is drawn: a rate times seconds."""
            label, line = b.execute_script(f"const svg = document.querySelectorAll('svg')[{n}];"
                                           "return [svg.ariaLabel, svg.lastChild.getAttribute('d')]")
            peak = float(re.search(r"peak (\S+)", label)[1].replace(",", ""))
            return sum(2 * peak * (98 - float(y)) / 94 for y in re.findall(r",([\d.]+)", line))
        wait_for(lambda: [round(area(n) / total, 1) for n, total in enumerate(totals)], [1, 1])
        self.assertGreater(area(2), 0)
        wait_for(lambda: round(area(3)), 10)

    def test_forty_consumers_fit_in_one_table_and_those_in_trouble_come_first(self):
        shop, b = self.begin({f"shop-{n:02}": {} for n in range(40)})
        b.device(1920, 1080)
        wait_for(lambda: b.texts(".state.good"), ["consuming"] * 40)
        wait_for(lambda: set(self.column("Failures/s")), {"0"})
        shop.send("a", '{"total": "x"}', "shop-03")
        wait_for(lambda: b.texts("#consumers .state.warn"), ["consuming"])
        shop.sql("SELECT messaging.pause_consumer('shop-05')")
        b.shows("paused by operator")
        for n in range(7):
            shop.send(str(n), consumer="shop-05")
        wait_for(lambda: self.column("Backlog")[1], "7")
        self.assertEqual(self.column("Consumer")[:3], ["shop-03", "shop-05", "shop-00"])
        self.assertEqual(set(self.column("Connections")), {"1"})
        b.save_screenshot(f"{DIRECTORY}/forty.png")
        self.assertLessEqual(b.execute_script("return document.querySelector('table').getBoundingClientRect().bottom"), 1080)
        b.device(360, 800)
        self.assertEqual(b.execute_script("return document.documentElement.scrollWidth"), 360)
        b.click("shop-05")
        wait_for(lambda: b.texts("figcaption")[4:], ["Backlog7 messages"])
        b.click("All consumers")

    def test_a_consumer_shows_its_routes(self):
        new = {"handler": "sql", "options": {"statement": "INSERT INTO orders (total) VALUES ($1)",
                                             "parameters": ["json:/total"]}}
        shop, b = self.begin({"orders": {"handler": None, "options": None, "route": "property:type",
                                         "routes": {"new": new, "old": "ignore"}}})
        shop.send("a", type="new")
        shop.send("b", '{"total": "x"}', type="new")
        wait_for(lambda: [self.column(name) for name in ("Route", "Processed", "Failed")],
                 [["new", "old"], ["1", "0"], ["1", "0"]])
        b.save_screenshot(f"{DIRECTORY}/routes.png")

    def test_the_attempts_of_a_message_are_shown_as_text(self):
        shop, b = self.begin({"orders": {"handler": "exec", "options": {"command": ["/bin/sh"]},
                                         "retry": {"immediate": 1, "delays": []}}})
        shop.send("a", f"psql -c 'SELECT 1/0 AS \"<img src=x>\"'\ncat >&2 <<'END'\n{HOSTILE}\nEND\nexit 75")
        shop.wait_for_parked(1)
        b.get(f"{shop.url}#message?id=1")
        wait_for(lambda: b.texts("h3"), ["Attempt 2", "Attempt 1"])
        self.assertEqual(b.texts("#attempts pre"), ['SELECT 1/0 AS "<img src=x>"', "division by zero (SQLSTATE 22012)",
                                                    f"ERROR:  division by zero\n{HOSTILE}"] * 2)
        self.assertEqual(b.texts("main img, body script"), [])
        b.save_screenshot(f"{DIRECTORY}/attempts.png")

    def test_groups_equal_the_database(self):
        shop, b = self.begin()
        self.park_ten()
        self.open()
        utc = "to_char({} AT TIME ZONE 'UTC', 'YYYY-MM-DD HH24:MI:SS \"UTC\"')".format
        groups = shop.sql(f"SELECT messages::text, reason || ': ' || detail, {utc('oldest')}, {utc('newest')} "
                          "FROM messaging.parked_group_view")
        self.assertEqual(len(groups), 3)
        wait_for(lambda: set(zip(*map(self.column, ("Messages", "Error", "First seen", "Last seen")))), set(groups))
        b.fill("key", "comma-1\n")
        wait_for(lambda: self.column("Messages"), ["1"])
        b.click("sql_error")
        wait_for(lambda: self.column("Key"), ["comma-1"])
        self.assertNotIn("comma", str(b.execute_cdp_cmd("Page.getNavigationHistory", {})))

    def test_ten_parked_messages_of_three_kinds_are_mended_by_the_page_alone(self):
        shop, b = self.begin()
        self.park_ten()
        shop.sql("ALTER TABLE orders DROP CONSTRAINT credit_limit")
        self.open("sql_error")
        self.act("Retry", "Retried 4 messages.")
        shop.wait_for_parked(0, "'waiting'")
        for n in range(3):
            self.open("sql_error", "#")
            self.edit("body", ",", ".")
            self.open("no_key", "#")
            self.edit("head", '"properties": {', f'"properties": {{"message_id": "found-{n}"')
        self.open()
        b.shows("No parked message matches.")
        self.assertEqual(shop.sql("SELECT count(*), count(DISTINCT id), sum(total) FROM orders"), [(10, 10, 20037.5)])
        b.click("Actions")
        wait_for(lambda: self.column("Action"), ["edit"] * 6 + ["retry"] * 4)
        self.assertEqual(set(zip(self.column("Who"), self.column("Role"))), {("on-call (page)", shop.operator)})

    def test_a_large_group_is_discarded_and_restored_but_not_what_came_later(self):
        shop, b = self.begin()
        for _ in range(230):
            shop.send(None)
        shop.wait_for_parked(230)
        self.open("no_key", "Next messages")
        wait_for(lambda: self.column("Message"), [f"#{n}" for n in range(51, 101)])
        b.click("Discard")
        shop.send(None)
        b.shows("231 messages", "h1")
        shop.sql("SELECT messaging.parked_discard(7)")
        self.confirm("Discard", f"Discarded 229 messages. Refused 1:\n#7: {shop.name} has acted on it meanwhile: discard")
        shop.wait_for_parked(1)
        b.get(shop.url + "#parked?state=discarded")
        b.click("no_key")
        self.act("Restore", "Restored 230 messages.")
        shop.wait_for_parked(231)

    def test_unresolved_calls_are_resolved(self):
        calls = f"{DIRECTORY}/calls"
        write_secret(calls, "")
        shop, b = self.begin({"orders": {"handler": "exec", "handler_timeout": "3s", "options": {
            "outside": True, "command": ["/bin/sh", "-c", f"cat >>{calls}; test $(wc -c <{calls}) -gt 2 || kill -9 $$"]}}})
        for key in "ab":
            shop.send(key, key)
        shop.wait_for_parked(2, "'unresolved'")
        for n, verb, notice in (1, "Resolve as done", "Resolved 1"), (2, "Call again", "Requested another call for 1"):
            b.get(f"{shop.url}#message?id={n}")
            self.act(verb, notice)
            b.shows(f"Message #{n} is not parked")
        with open(calls, encoding="ascii") as f:
            self.assertEqual(f.read(), "abb")

    def test_the_keyboard_alone_pauses_resumes_and_discards(self):
        shop, b = self.begin()

        def press(*keys):
            ActionChains(b).send_keys(*keys).perform()

        def choose(text):
            wait_for(lambda: press(Keys.TAB) or b.switch_to.active_element.text.startswith(text))
            press(Keys.ENTER)
        choose("Pause")
        press("new index", Keys.ENTER)
        wait_for(lambda: shop.metric("inboxd_consumer_paused"), 1)
        b.shows("new index", "main")
        # The focus has stayed, although the page was drawn again.
        self.assertEqual(b.switch_to.active_element.text, "Resume")
        press(Keys.ENTER, Keys.TAB, Keys.ENTER)
        shop.send(None)
        for text in "Parked", "no_key", "#1", "Discard":
            choose(text)
        press(Keys.ESCAPE)
        self.assertEqual(shop.sql("SELECT state FROM messaging.parked"), [("failed",)])
        press(Keys.ENTER, Keys.TAB, Keys.ENTER)
        shop.wait_for_parked(1, "'discarded'")

    def test_hostile_content_stays_text(self):
        shop, b = self.begin()
        body = f'{{"total": "{HOSTILE}"}}'
        shop.send(HOSTILE, body, headers={HOSTILE: HOSTILE}, content_type="text/html")
        shop.wait_for_parked(1)
        shop.sql("UPDATE messaging.parked SET detail = translate(detail, '\"', '')")  # a group hides what is quoted
        for link, place in ("Parked", "td"), ("sql_error", "td"), ("#1", "#head"), ("Edit", "textarea"):
            b.click(link)
            b.shows(HOSTILE[:30], place)
            self.assertEqual(b.texts("main img, dialog img, body script"), [])
        self.assertEqual(b.texts("#body, [name=body]"), [body, body])
        for n, (raw, text) in enumerate((("a\u202eb\0\r\n", "a\\u{202e}b\\u{0}\\u{d}\n"), (b"\xff<b>\\", r"\xff<b>\x5c")), 2):
            shop.send(None, raw)
            b.get(f"{shop.url}#message?id={n}")
            wait_for(lambda: b.texts("#body"), [text])
        # Even a mistake in our script could not make markup.
        self.assertIn("TrustedHTML", b.execute_script("try { document.body.innerHTML = '<b>' } catch (e) { return e.message }"))
        self.assertEqual(len([line for line in b.get_log("browser") if line["source"] != "network"
                              and line["level"] == "SEVERE"]), 1)

    def test_an_edit_changes_no_other_byte(self):
        shop, b = self.begin({"orders": {"max_message_bytes": "300KiB"}})
        for n, (key, body, field, old, new, same) in enumerate((
                ("crlf", b"\r\n\xff", "head", "old", "new", "messaging.parked_body(id)"),
                ("large", "é" * 400000, "head", "old", "new", "messaging.parked_body(id)"),
                (b"\xff", "\nold é\n", "body", "old", "new", "properties")), 1):
            shop.send(key, body, headers={"word": "old", "long": 2 ** 63 - 1})
            b.get(f"{shop.url}#message?id={2 * n - 1}")
            b.shows("failed", ".state")
            self.edit(field, old, new)
            shop.wait_for_parked(n)
            self.assertEqual(shop.sql(f"SELECT count(*) FROM messaging.parked WHERE id > {2 * n - 2} GROUP BY {same}"), [(2,)])
            b.shows(f"Message #{2 * n}", "h1")
            b.shows("new", f"#{field}")
            b.shows(str(2 ** 63 - 1), "#head")
        self.assertEqual(b.texts("#body"), ["\nnew é\n"])

    def test_a_wrong_edit_is_explained_and_its_input_stays(self):
        shop, b = self.begin()
        shop.send(None)
        self.open("no_key", "#1", "Edit")
        b.fill("head", '{"properties": {"mesage_id": "a"}}')
        b.click("Run the copy")
        b.shows('did you mean "message_id"?', "dialog[open]")
        self.assertIn("mesage_id", b.find_element("name", "head").get_property("value"))

    def test_every_view_fits_a_phone_and_is_dark_or_light(self):
        shop, b = self.begin()
        self.park_ten()
        shop.send("k" * 200, f'{{"total": "{"w" * 500}"}}')
        shop.wait_for_parked(11)
        shop.sql("UPDATE messaging.parked SET detail = repeat('w', 500) WHERE id = 11")
        shop.sql("SELECT messaging.parked_discard(1)")
        for width, scheme, background in (360, "dark", "rgb(17, 20, 25)"), (1200, "light", "rgb(244, 245, 247)"):
            b.device(width, 800, scheme)
            for n, (link, text) in enumerate((("Consumers", "Pause"), ("Actions", "Role"), ("Parked", "www"),
                                              ("sql_error", "Attempts"), ("#", "Body"), ("Edit", "Cancel"))):
                b.click(link)
                b.shows(text)
                b.save_screenshot(f"{DIRECTORY}/{scheme}-{n}.png")
                self.assertEqual(b.execute_script("return [document.documentElement.scrollWidth,"
                                                  "getComputedStyle(document.body).backgroundColor]"), [width, background])
            b.click("Cancel")
        loaded = b.execute_script("return performance.getEntriesByType('resource').map(e => e.name)")
        self.assertEqual({url[:len(shop.url)] for url in loaded}, {shop.url})

    def test_without_a_database_there_are_counters_only(self):
        _, b = self.begin(database=None, token_file=None, write=None)
        b.shows("consuming")
        self.assertEqual(b.texts("a, button"), [])

    def test_a_read_only_page_has_no_actions(self):
        shop, b = self.begin(write=None)
        shop.send(None)
        self.open("no_key", "#1")
        b.shows("total", "#body")
        self.assertEqual(b.texts("button"), ["Sign out"])

    def test_a_token_that_is_removed_ends_the_visit(self):
        _, b = self.begin()
        write_secret(f"{self.shop.directory}/tokens", f"other:{TOKEN[::-1]}\n")
        b.shows("the token is wrong", "#trouble")
        self.assertEqual(b.texts("h1, h2"), ["Sign in"])

    def test_outages_are_shown_and_counters_go_on(self):
        shop, b = self.begin()
        administer(f"ALTER ROLE {shop.operator} NOLOGIN")
        administer(f"SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = '{shop.operator}'")
        b.shows("not permitted to log in", "#trouble")
        shop.send("a")
        wait_for(lambda: b.texts("dd")[0], "1")
        administer(f"ALTER ROLE {shop.operator} LOGIN")
        wait_for(lambda: b.texts("#trouble"), [""])
        shop.process.terminate()
        b.shows("inboxd is not responding", "#trouble")
