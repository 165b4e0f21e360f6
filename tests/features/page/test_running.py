# SPDX-License-Identifier: MIT
"""Tests the list of running messages in Chromium."""
import json
import os
import signal
from pathlib import Path

from harness import administer
from harness.consumers import Endpoint
from shop import DIRECTORY, Case, wait_for

HOLDING = """
    CREATE TABLE held (id) AS VALUES ('SECRET'), ('k0');
    CREATE FUNCTION hold() RETURNS trigger LANGUAGE plpgsql AS
      'BEGIN WHILE NEW.id IN (TABLE held) LOOP PERFORM pg_sleep(0.05); END LOOP; RETURN NEW; END';
    CREATE TRIGGER hold BEFORE INSERT ON orders FOR EACH ROW EXECUTE FUNCTION hold()"""


class Running(Case):
    def rows(self, *columns: str) -> set[tuple[str, ...]]:
        return set(zip(*map(self.column, columns)))

    def test_a_delivery_and_a_batch_are_listed_while_they_run(self) -> None:
        shop, b = self.begin({"orders": {"route": "property:type", "routes": {"placed": {}},
                                         "batch": {"max": 100, "time": "10m"}}})
        shop.process.stop()
        shop.sql(HOLDING)
        # A batch that hangs is split after a fifth of this time.
        administer(f"ALTER DATABASE {shop.value('SELECT current_database()')} SET deadlock_timeout = '10 min'")
        for n in range(500):  # Batches grow only in a backlog of quick messages.
            shop.send(str(n), type="placed")
        shop.process = shop.start()
        b.click("Running")
        wait_for(lambda: shop.count("orders"), 500)
        shop.send("SECRET", type="placed")
        wait_for(lambda: self.rows("Consumer", "Worker", "Key", "Route", "Runs as"),
                 {("orders", f"1 (pid {shop.process.pids('worker')[0]})", "SECRET", "placed", "single message")})
        self.assertNotIn(b"SECRET", (shop.directory / "inboxd.run" / "stats").read_bytes())
        for n in range(8):
            shop.send(f"k{n}", type="placed")
        wait_for(lambda: shop.metric("inboxd_in_flight"), 9)
        shop.sql("DELETE FROM held WHERE id = 'SECRET'")
        wait_for(lambda: self.rows("Key", "Runs as"), {(f"k{n}", "batch of 8") for n in range(5)})
        b.shows("Only the first 5")
        b.save_screenshot(f"{DIRECTORY}/running.png")
        shop.sql("DELETE FROM held")
        b.shows("No message is running")

    def test_calls_in_flight_are_listed_oldest_first(self) -> None:
        endpoint = self.enterContext(Endpoint())
        endpoint.is_open.clear()
        shop, b = self.begin({"orders": endpoint.options | {"concurrency": 450}})
        self.addCleanup(endpoint.is_open.set)
        b.device(360)
        b.click("Running")
        keys = [f"{n:0100}" for n in range(420)]
        for key in keys:
            shop.send(key, json.dumps({"id": key, "tenant": "a", "sleep": 0}))
        b.shows("Showing 200 of 420 messages")
        self.assertEqual((self.column("Key"), self.rows("Runs as")), (keys[:200], {("call in flight",)}))
        self.assertEqual(b.execute_script("return document.documentElement.scrollWidth"), 360)
        endpoint.is_open.set()
        b.shows("No message is running")

    def test_the_list_of_a_killed_worker_is_gone(self) -> None:
        shop, b = self.begin({"orders": {"handler": "exec", "commit": "real", "options": {"command": ["/bin/sh"]}}})
        b.click("Running")
        shop.send("quick", "true")
        shop.send("slow", f"if mkdir {shop.directory}/ran; then sleep 60; fi")
        wait_for(lambda: (shop.directory / "ran").exists() and self.column("Key"), ["slow"])
        worker = shop.process.pids("worker")[0]

        def modes() -> list[str]:
            segments = map(str.split, Path("/proc/sysvipc/shm").read_text().splitlines())
            return [segment[2][-3:] for segment in segments if segment[4] == str(worker)]
        self.assertEqual(modes(), ["600"])
        shop.expected_deaths = 1
        os.kill(worker, signal.SIGKILL)
        b.shows("No message is running")
        wait_for(modes, [])

    def test_keys_are_not_shown_with_counters_only(self) -> None:
        shop, b = self.begin(database=None, token_file=None, write=None)
        b.get(f"{shop.url}#running")
        b.shows("set web.database", "#trouble")
