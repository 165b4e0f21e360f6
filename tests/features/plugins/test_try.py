# SPDX-License-Identifier: MIT
"""A test of `inboxctl try` passes only if all that it says is true."""
import os
import shutil
import tempfile
from pathlib import Path

from author import Author, documents, plugin, probe
from harness import run

PUBLISH = {"properties": {"message_id": "m"}, "body": {"do": "publish", "v": 1}}
REJECT = {"properties": {"message_id": "m"}, "body": {"do": "reject"}}
OUT = {"routing_key": "out", "body": {"v": 1}}
HOLDS, FAILS, REFUSED = 0, 1, os.EX_DATAERR
TESTS = [
    (HOLDS, {"sent": [OUT | {"exchange": "", "properties": {"content_type": "application/json"}}]}),
    (HOLDS, {"setup": ["INSERT INTO seen VALUES (5); INSERT INTO seen VALUES (6)"],
             "queries": {"SELECT sum(n) FROM seen": 12}}),
    (HOLDS, {"message": REJECT, "expect": "reject", "reason": "no 1", "sent": [], "name": "n", "comment": "c"}),
    *((HOLDS, {"message": {"properties": {"message_id": "m"}, "body": {"do": "publish", "v": 1200}},
               "sent": [{"body": {"v": 1200.0}}], "queries": {f"SELECT '{number}'": 1200}})
      for number in ("1200.00", "1.2E3", "120000e-2", "0.12e+4")),
    *((FAILS, {"queries": {f"SELECT '{number}'": expected}}) for number, expected in (
        ("12", 1200), ("-1", 1), ("0.01", 0.1), ("9007199254740993", 2**53), ("1x", 1), ('"1"', 1), ("1.0", "1"))),
    (HOLDS, {"queries": {"SELECT -0.0::float8": 0, "SELECT 0.050": 0.05}}),
    (HOLDS, {"queries": {"""SELECT '{"b": [1.0, null], "a": "x"}'::jsonb""": {"a": "x", "b": [1, None]},
                         "SELECT to_jsonb(ARRAY[1, 2])": [1, 2]}}),
    *((FAILS, {"queries": {f"SELECT '{found}'": {"a": [1, 2]}}})
      for found in ('{"a": [2, 1]}', '{"a": [1, 2], "b": 1}', "{1,2}", "[1, 2]")),
    (FAILS, {"sent": []}), (FAILS, {"sent": [OUT, OUT]}), (FAILS, {"sent": [{"body": {"v": 2}}]}),
    (FAILS, {"sent": [{"body": {}}]}), (FAILS, {"sent": [{"routing_key": "in"}]}),
    (FAILS, {"sent": [{"headers": {"h": 1}}]}), (FAILS, {"reason": "no"}),
    (FAILS, {"setup": "INSERT INTO seen VALUES (0)"}), (FAILS, {"setup": "INSERT INTO seen VALUES (9); COMMIT"}),
    (FAILS, {"message": REJECT, "expect": "reject", "reason": "no 2"}),
    (FAILS, {"message": REJECT, "expect": "reject", "sent": [OUT]}),
    *((REFUSED, {name: {"SELECT 1": 2}}) for name in ("query", "Queries", "expected", "querys", "fixtures", "send")),
    (REFUSED, {"sent": [{"routingkey": "in"}]}), (REFUSED, {"sent": OUT}), (REFUSED, {"reason": 1}),
    (REFUSED, {"queries": ["SELECT 1"]}), (REFUSED, {"setup": [1]}),
    (REFUSED, {"message": PUBLISH | {"queries": {"SELECT 1": 2}}}), (REFUSED, {"message": PUBLISH | {"expect": "x"}}),
]


class Tests(Author):
    def setUp(self):
        super().setUp()
        shutil.copy(probe("c"), self.handlers / "p.so")
        self.configure(outbox=True)

    def test_hold_fail_or_are_refused(self):
        for status, test in TESTS:
            with self.subTest(test):
                self.site.ctl("try", "c", self.message({"message": PUBLISH} | test), status=status)
        self.assertEqual((self.site.count("seen"), self.site.count("messaging.outbox")), (1, 0))

    def test_may_be_what_parked_show_prints(self):
        self.start()
        parked = self.parked(self.send({"do": "reject"}))
        self.site.ctl("try", "c", self.message(parked | {"expect": "reject"}), "--id", "another")

    def test_need_no_configuration_and_no_root(self):
        with tempfile.TemporaryDirectory() as name:
            home = Path(name)
            for file in self.site.build.inboxctl, self.handlers / "p.so":
                shutil.copy(file, home)
            (home / "schema.sql").write_text("\ufeffCREATE TABLE seen (n integer);\r\n")
            (home / "test.json").write_text('{"body": {"do": "option", "v": "limit"}}')
            user = {"user": "nobody", "extra_groups": []} if os.getuid() == 0 else {}
            if user:
                shutil.chown(home, "nobody")
            done = run(["./inboxctl", "try", "--handler", "p.so", "--setup", "schema.sql", "--options", "{limit: 5}",
                        "--json", "test.json"], cwd=home, env={"PATH": os.environ["PATH"], "TMPDIR": name}, **user)
            self.assertEqual(documents(done.stdout)[0]["stored"], "[5]")
            self.assertEqual(list(home.glob("inboxd-try-*")), [])


class Cost(Author):
    def test_of_an_order_grows_with_its_lines(self):
        """callgrind counts the instructions of the callback."""
        self.compile(plugin("""
            int64_t sum = 0;
            INBOXD_EACH (line, inboxd_member(inboxd_body(in), "lines"))
                sum += inboxd_int(line, "n") * inboxd_int(line, "cents") + inboxd_string(line, "sku")[0];
            inboxd_set_result(in, sum);"""), "-O0")

        def instructions(n):
            out = self.site.directory / f"{n}.%p.out"
            self.attempt({"lines": [{"sku": "a", "n": 1, "cents": 100}] * n},
                         front=["valgrind", "--tool=callgrind", "--toggle-collect=handle",
                                f"--callgrind-out-file={out}"])
            return sum(int(line.split()[1]) for path in self.site.directory.glob(f"{n}.*.out")
                       for line in path.read_text().splitlines() if line.startswith("totals:"))
        self.assertAlmostEqual(instructions(4000) / instructions(400), 10, delta=0.5)
