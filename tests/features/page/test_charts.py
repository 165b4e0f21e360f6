# SPDX-License-Identifier: MIT
"""Tests the charts of the history, and the counts that they are drawn from."""
import random
from concurrent.futures import ThreadPoolExecutor

from orders import consumer, wait_for_handled
from shop import DIRECTORY, Case, wait_for

INSERT = """
    INSERT INTO messaging.history (id, at, finished_at, expires_at, consumer, attempts, outcome, terms)
    SELECT nextval('messaging.history_id'), at, at + '20 ms', now() + '1 day', 1, 1 + (n %% 10 = 0)::int, 'done', '{}'
    FROM generate_series(1, %s) n, LATERAL (SELECT now() - %s::interval * (1 + n %% 97 / 97.0)) t (at)"""


class Charts(Case):
    def counted(self) -> list[int]:
        """Returns the totals of minutes, hours and days, after counting all that can be counted."""
        wait_for(lambda: self.shop.value("SELECT messaging.count_history(1000)"), False)
        return [n for n, in self.shop.sql("SELECT sum(done) FROM messaging.history_count GROUP BY step_s")]

    def test_each_range_has_its_messages_after_a_restart(self) -> None:
        shop, b = self.begin({"orders": consumer()})
        for key in "abc":
            shop.send(key)
        wait_for_handled(shop, 3)
        shop.process.stop()
        for count, age in (20, "2 hours"), (400, "3 days"), (12000, "100 days"):
            shop.sql(INSERT, count, age)
        shop.process = shop.start()
        b.click("Charts")
        wait_for(lambda: b.texts("figcaption b")[::3], ["12,423", "1,242"])
        for name, total, step in (("1 hour", "3", "1 min"), ("6 hours", "23", "5 min"), ("24 hours", "23", "15 min"),
                                  ("30 days", "423", "6 h"), ("7 days", "423", "1 h")):
            b.click(name)
            b.shows(f"in steps of {step}")
            self.assertEqual(b.texts("figcaption b")[0], total)
        for width, scheme in (360, "dark"), (1200, "light"):
            b.device(width, 800, scheme)
            b.save_screenshot(f"{DIRECTORY}/{scheme}-charts.png")
            self.assertEqual(b.execute_script("return document.documentElement.scrollWidth"), width)

    def test_a_late_commit_is_counted_once_and_delays_no_other(self) -> None:
        shop, _ = self.begin()
        shop.process.stop()
        with shop.connect().cursor() as late:
            for end, before, after in ("COMMIT", 10, 15), ("ROLLBACK", 25, 25):
                late.execute("BEGIN;" + INSERT, (5, "1 hour"))
                shop.sql(INSERT, 10, "0")
                self.assertEqual(self.counted(), [before] * 3)
                late.execute(end)
                self.assertEqual(self.counted(), [after] * 3)
        self.assertEqual(shop.count("messaging.history_gap"), 0)
        shop.sql("UPDATE messaging.history_count SET expires_at = now()")
        self.assertEqual(self.counted(), [])

    def test_concurrent_writers_and_janitors_count_each_row_once(self) -> None:
        shop, _ = self.begin()
        shop.process.stop()
        sessions = [shop.connect().cursor() for _ in range(6)]

        def work(seed: int) -> None:
            chance, session = random.Random(seed), sessions[seed]
            for _ in range(100):
                session.execute("BEGIN;" + INSERT, (chance.randrange(20), "1 min"))
                session.execute(chance.choice(["COMMIT", "COMMIT", "ROLLBACK"]))
                session.execute("SELECT messaging.count_history(200)")
        with ThreadPoolExecutor(len(sessions)) as pool:
            list(pool.map(work, range(len(sessions))))
        wait_for(self.counted, [shop.count("messaging.history")] * 3)
