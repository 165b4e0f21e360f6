# SPDX-License-Identifier: MIT
"""Follows the tutorial, and then the example of the README, on the host that run.sh has prepared.

Each block of code is one of these:

    sh                       commands, of which none may fail
    text                     what the commands of the block before it print
    "# /PATH" as first line  the content of that file; in C the line is "// /PATH"
    no language              a picture

Without INBOXD_TEST_HOST the commands change this host, as they are written; `make check-deb` does that in a
container.
"""
import json
import os
import re
import subprocess
import time
import unittest
from pathlib import Path
from types import SimpleNamespace

from pages import ROOT, blocks

HOST = os.environ.get("INBOXD_TEST_HOST", "")
DEADLINE_S = 60
README_FRAGMENTS = "handler:|import"  # These blocks are no files, so test_examples.py runs them.
# The service works by itself, so commands that only look at its work are repeated until they print what the page shows.
LOOKS = re.compile(r"(?:(?:inboxctl (?:status|parked list|find .*)|.* psql .* -c .SELECT .*)\n)+")
# Times, durations, rates and the ids of builds differ from run to run.
VARIES = re.compile(r"\d{4}-\d\d-\d\dT[\d:.]+Z|(\d+[ms] ?)+ ago|[\d.]+(/s| ms)|\b[0-9a-f]{12}\b")


def placed(text):
    if not HOST:
        return text
    text = re.sub(r"(?<![\w/])/(etc|srv)/", rf"{HOST}/\1/", text)
    return text.replace("@localhost", f"@127.0.0.1:{os.environ.get('INBOXD_TEST_AMQP_PORT')}")


def words(output):
    return [line.split() for line in VARIES.sub("?", output).splitlines() if line.strip()]


class Commands(unittest.TestCase):
    def execute(self, block, codes=(0,), directory=ROOT):
        done = subprocess.run(["bash", "-euo", "pipefail", "-c", placed(block.text)], cwd=directory, text=True,
                              stdin=subprocess.DEVNULL, capture_output=True)
        self.assertIn(done.returncode, codes, f"{block.place}\n{done.stdout}{done.stderr}")
        return done.stdout

    def expect(self, block, shown):
        deadline = time.monotonic() + (DEADLINE_S if LOOKS.fullmatch(block.text) else 0)
        codes = (0, 1) if re.search("^inboxctl (find|rehearse)", block.text, re.M) else (0,)
        while words(output := self.execute(block, codes)) != words(shown.text):
            self.assertLess(time.monotonic(), deadline, f"{shown.place} differs from\n{output}")
            time.sleep(0.1)

    def follow(self, steps):
        while steps:
            block = steps.pop(0)
            if block.language == "sh" and steps and steps[0].language == "text":
                self.expect(block, steps.pop(0))
            elif block.language == "sh":
                self.execute(block)
            elif block.language:
                path = re.match(r"(?:#|//) (/\S+)\n", block.text)
                self.assertTrue(path, f"{block.place} is neither a command, nor its output, nor a file")
                Path(placed(path[1])).write_text(placed(block.text))

    def test_the_tutorial_and_then_the_example_of_the_readme(self):
        self.follow(blocks(ROOT / "docs/tutorial.md"))
        self.follow([block for block in blocks(ROOT / "README.md")
                     if not re.match(f"make |{README_FRAGMENTS}", block.text)])
        self.follow([block for block in blocks(ROOT / "docs/history.md") if block.language != "sql"])

    def test_a_new_plugin_is_tested_deployed_and_rolled_back(self):
        """It needs the host that the tutorial has left.  Version 2 books a cent too much, and crashes for bob."""
        home = Path(placed("/srv/shop"))
        start, deploy, dump, roll_back = (block for block in blocks(ROOT / "docs/plugins.md") if block.language == "sh")

        def shell(text):
            return self.execute(SimpleNamespace(text=text, place=text), directory=home)

        def sql(statement):
            return shell(f'runuser -u postgres -- psql -At -d shop -c "{statement}"').strip()

        def await_value(statement, value):
            deadline = time.monotonic() + DEADLINE_S
            while (found := sql(statement)) != value:
                self.assertLess(time.monotonic(), deadline, f"{statement}: {found}")
                time.sleep(0.1)

        def order(name, customer):
            lines = [{"article": name, "cents": 100}]
            body = {"type": "order.placed", "id": name, "customer": customer, "lines": lines}
            shell(f"inboxctl publish purchases -m '{json.dumps(body)}'")

        tested = shell(start.text)
        self.assertRegex(tested, r"(?s)(\d+) of \1 tests passed\n.*(\d+) of \2 steps passed\n\Z")
        self.assertNotIn("backtrace", tested)
        shell(deploy.text)
        self.assertRegex(shell(dump.text + "make -C purchases test"), r"steps passed\n\Z")
        self.assertIn("CREATE SCHEMA messaging", (home / "purchases/schema.sql").read_text())
        sql("INSERT INTO customer VALUES ('ann', 1000), ('bob', 1000)")
        order("good", "ann")
        await_value("SELECT count(*) FROM purchase", "1")

        source = home / "purchases/purchases.c"
        bad = source.read_text().replace('.version = "1"', '.version = "2"').replace('"cents");', '"cents") + 1;')
        source.write_text(bad.replace("inboxd_count(", "if (name[0] == 'b') __builtin_trap(); inboxd_count("))
        shell("make -C purchases install; systemctl reload inboxd")
        order("wrong", "ann")
        order("crashes", "bob")
        await_value("SELECT state FROM messaging.parked_view WHERE key = 'order.placed, crashes'", "failed")
        await_value("SELECT cents FROM purchase_line WHERE article = 'wrong'", "101")
        sql("DELETE FROM purchase_line WHERE article = 'wrong'; DELETE FROM purchase WHERE id = 'wrong'")
        self.assertRegex(shell(roll_back.text), r"purchases +done +history \d+ +order.placed, wrong")
        await_value("SELECT count(*), sum(cents) FROM purchase_line", "3|300")
        shell("inboxctl status; rm /etc/inboxd/conf.d/purchases.yaml")

    def test_the_two_commands_of_the_readme(self):
        [block] = [block for block in blocks(ROOT / "README.md") if block.text.startswith("make ")]
        self.assertEqual(["demo", "check"], re.findall(r"^make (\S+)", block.text, re.M))
        said = self.execute(block)
        self.assertIn("every cent is there once", said)
        self.assertIn("  ledger: {queue: ledger, topology: {}, handler: ledger}\n", said)  # default settings
        self.assertRegex(said, r"\nledger .* agrees\n")
