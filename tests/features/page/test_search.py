# SPDX-License-Identifier: MIT
"""Tests search, handled messages, chains and replays in Chromium."""
import json

from selenium.webdriver.support.select import Select

from orders import CONSUMERS, consumer, place_order, wait_for_handled
from shop import DIRECTORY, HOSTILE, TOKEN, Case, wait_for


class Search(Case):
    def find(self, **fields: str) -> None:
        b = self.browser
        b.click("Search", "header")
        wait_for(lambda: b.texts("h1, h2, main .bad, #trouble:not(:empty)"), ["Search messages"])
        for name, value in fields.items():
            if name in ("consumer", "outcome"):
                Select(b.find_element("name", name)).select_by_visible_text(value)
            else:
                b.fill(name, value)
        b.click("Find")

    def lists(self, *messages: str) -> None:
        wait_for(lambda: self.column("Message"), list(messages))

    def open_key(self, key: str) -> None:
        row = wait_for(lambda: self.shop.sql("SELECT id FROM messaging.history_view WHERE key = %s", key))[0][0]
        self.browser.get(f"{self.shop.url}#handled?id={row}")
        self.browser.shows(key, ".node[aria-current]")

    def edges(self) -> set[str]:
        return set(self.browser.execute_script("""return [...document.querySelectorAll('li li > .node')].map((n) =>
            [n.closest('ul').parentNode.querySelector('b'), n.querySelector('b'), n.querySelector('.state')]
                .map((e) => e.textContent).join(' > '))"""))

    def test_an_order_has_one_timeline_and_one_chain_across_consumers(self) -> None:
        shop, b = self.begin(CONSUMERS)
        place_order(shop)
        self.find(values="17")  # the only name may be left out
        expected = [(m["consumer"], m["state"]) for m in json.loads(shop.ctl("find", "order=17", "--json").stdout)]
        self.assertEqual(len(expected), 9)
        wait_for(lambda: list(zip(self.column("Consumer"), self.column("Outcome"))), expected)
        b.click("order-17-placed")
        b.shows('"total": 84.5', "#body")
        b.shows("application/json", "#head")
        to_shipping = {"orders > payments > done", "payments > shipping > failed"}
        wait_for(self.edges, to_shipping | {"payments > invoices > done", "invoices > mail > done",
                                            "invoices > to shop / review.requested > outbox"})
        b.click("to shop")
        b.shows("but not its content")
        b.click("payments")
        b.click("shipping")
        b.shows("postcode", "#error")
        wait_for(self.edges, to_shipping)

    def test_a_timeout_without_a_date_is_shown(self) -> None:
        shop, b = self.begin(CONSUMERS)
        place_order(shop)
        shop.sql("UPDATE messaging.outbox_delayed SET due_at = 'infinity'")
        self.find(values="order=17")
        b.shows("infinity")

    def test_the_views_of_the_history_fit_a_phone(self) -> None:
        shop, b = self.begin(CONSUMERS)
        place_order(shop)
        shop.ctl("replay", "order=17", "--consumer", "mail", "--yes")
        for width, scheme in (360, "dark"), (1200, "light"):
            b.device(width, 1300, scheme)
            self.find(values="order=17")
            for link, text in ("Find", "Timeline"), ("order-17", "Chain"), ("Replays", "Progress"):
                b.click(link)
                b.shows(text)
                b.save_screenshot(f"{DIRECTORY}/{scheme}-{text}.png")
                self.assertEqual(b.execute_script("return document.documentElement.scrollWidth"), width)

    def test_each_field_narrows_the_search_and_mistakes_are_explained(self) -> None:
        shop, b = self.begin({"orders": consumer(), "mail": consumer()})
        for key, name in ("a", "orders"), ("b", "orders"), ("c", "mail"):
            shop.send(key, json.dumps({"order": f"no {key}"}), name)
        shop.send(None)
        shop.wait_for_parked(1)
        wait_for_handled(shop, 3)
        shop.sql("UPDATE messaging.history SET at = '2020-01-01 12:00Z', route = 'r' WHERE key = messaging.key_of('a')")
        for fields, key in (({"values": 'order="no b"'}, "b"), ({"key": "a"}, "a"), ({"consumer": "mail"}, "c"),
                            ({"route": "r"}, "a"), ({"outcome": "failed"}, "no key"),
                            ({"until": "2020-01-01 12:01"}, "a"),
                            ({"text": "no ", "since": "1h", "consumer": "orders"}, "b")):
            self.find(**fields)
            self.lists(key)
        for fields, text in (({"text": "x"}, "needs a time range"), ({"values": "order=17 18"}, "Write values as"),
                             ({"since": "2026-02-30"}, "Write a time"), ({"values": "oder=1"}, "Known names: order.")):
            self.find(**fields)
            b.shows(text, "main p")

    def test_pages_have_each_message_once_and_no_address_has_the_value(self) -> None:
        shop, b = self.begin({"orders": consumer()})
        keys = [f"k{n}" for n in range(120)]
        for key in keys:
            shop.send(key, '{"order": "SECRET"}')
        wait_for_handled(shop, 120)
        shop.sql("UPDATE messaging.history SET at = now()")
        self.find(values="order=SECRET")
        for page, button in (keys[70:], "Older"), (keys[20:70], "Older"), (keys[:20], "Newer"), (keys[20:70], "k20"):
            self.lists(*page)
            b.click(button)
        b.shows("SECRET", "#body")
        b.back()
        self.lists(*keys[20:70])
        stored = b.execute_script("return JSON.stringify([history.state, localStorage, sessionStorage,"
                                  "performance.getEntries(), [...document.links].map(String)])")
        self.assertNotIn("SECRET", f"{stored} {b.execute_cdp_cmd('Page.getNavigationHistory', {})} {shop.log()}")
        b.click("Sign out")
        b.fill("token", TOKEN + "\n")
        b.shows("Enter your search again", "#notice")

    def test_a_slow_search_is_cancelled_with_advice(self) -> None:
        shop, b = self.begin({"orders": consumer()})
        with shop.connect().cursor() as other:
            other.execute("BEGIN; LOCK messaging.history")
            self.find(text="SECRET", since="7d")
            b.shows("time limit of 5 s: choose a shorter time range", "#trouble")
            other.execute("ROLLBACK")
        b.click("Find")
        b.shows("No message matches")
        self.assertNotIn("SECRET", shop.log())

    def test_handled_content_stays_text_until_it_is_erased(self) -> None:
        shop, b = self.begin({"orders": consumer()})
        body = json.dumps({"order": HOSTILE + ' "a", \\\u202e'})
        shop.send(HOSTILE, body, headers={"inboxd-key": HOSTILE, "inboxd-consumer": HOSTILE})
        self.open_key(HOSTILE)
        b.shows("The message is not in the history.", "#chain")
        self.assertEqual(b.texts("#body, main img, body script"), [body])
        b.click("order=")
        self.lists(HOSTILE)
        b.back()
        shop.ctl("erase", "--key", HOSTILE, "--yes")
        b.shows("has erased the content")
        self.assertEqual(b.texts("#body, #head"), [])
        b.get(f"{shop.url}#handled?id=99")
        b.shows("Message #99 is not in the history")

    def test_a_chain_says_where_it_is_cut(self) -> None:
        shop, b = self.begin({"orders": consumer()})
        causes = {"ping": "pong", "pong": "ping", "wide": "none", "large": "none"}
        causes |= {f"deep{n}": f"deep{n - 1}" for n in range(30)} | {f"wide{n}": "wide" for n in range(200)}
        causes |= {f"large{n}": "large" if n < 15 else f"large{n % 15}" for n in range(200)}
        for key, cause in (*causes.items(), (None, "wide")):
            shop.send(key, headers={"inboxd-key": cause, "inboxd-consumer": "orders"})
        wait_for_handled(shop, len(causes))
        shop.wait_for_parked(1)
        b.device(360)
        for key, nodes, texts in (("ping", 5, ["cycle", "more than once"]), ("deep15", 21, ["Earlier", "Further"]),
                                  ("large", 101, ["Further"]), ("wide", 22, ["more follow-ups", "failed"])):
            self.open_key(key)
            self.assertEqual(len(b.texts(".node")), nodes)
            for text in texts:
                b.shows(text, "#chain")
            self.assertEqual(b.execute_script("return document.documentElement.scrollWidth"), 360)

    def test_a_replay_shows_its_progress(self) -> None:
        shop, b = self.begin({"orders": consumer()})
        for key in "abc":
            shop.send(key, '{"order": 1}')
        wait_for_handled(shop, 3)
        b.click("Replays")
        b.shows("No replay is recorded")
        shop.spawn(shop.build.inboxctl, "replay", "order=1", "--yes", "--rate", "1/h", "--conninfo", shop.conninfo())
        wait_for(lambda: self.column("State") + self.column("Progress"), ["running", "1 of 3"])
        shop.ctl("replay", "--stop", "1")
        wait_for(lambda: self.column("State"), ["stopped"])
        self.assertEqual(b.texts("main button"), [])
