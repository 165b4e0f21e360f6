# SPDX-License-Identifier: MIT
"""One table of cases holds for the bindings of all languages."""
import json
import os
import re
import shutil

from author import BUILD_S, Author, built, documents, environment, line_of, probe, source_of
from harness import ROOT, run

LARGEST = 2**63 - 1
NESTED = {"a": [1, 2.5, None, True, "ä\n\"\\\x01\U0001f600"], "b": {}, "c": []}

# A list is what the plugin answers.  A text is a pattern for the reason with which the message is rejected.
CASES = [
    ("string", "ä\t", ["ä\t"]), ("string", "", [""]), ("string", None, "/v of the body is null"),
    ("string", 1, "/v of the body is a number"),
    ("int", LARGEST, [LARGEST]), ("int", -LARGEST - 1, [-LARGEST - 1]), ("int", 3.0, [3]),
    ("int", LARGEST + 1, "whole number"), ("int", 1.5, "whole number"), ("int", "1", "is a string"),
    ("int", 1e17, [10**17]), ("int", 1e19, "whole number"), ("int", 1e-7, "whole number"),
    ("scaled", 12.3, [1230]), ("scaled", "-12.30", [-1230]), ("scaled", 1e16, [10**18]), ("scaled", 1e17, "64 bits"),
    ("scaled", 1.005, "at most 2 decimal places"), ("scaled", "12,30", "a decimal"), ("scaled", None, "is null"),
    ("decimal", 1230, [12.3, {"t": "12.30"}]), ("decimal", -5, [-0.05, {"t": "-0.05"}]),
    ("any", [3, 1.0], [{"a": True, "b": True}]), ("any", [], [{"a": False, "b": True}]),
    ("any", [[1], 2], r"\$1: the inner arrays"), ("any", [[]], r"\$1: the inner arrays"), ("any", [1.5], "integer"),
    ("twice", 0, [{"a": 3, "b": 2}]), ("columns", 0, ["b c", [7]]),
    ("as_text", ["z"], ['{a,"b c"}', {"n": [7]}, {"j": [1], "y": "\\x41", "e": "z"}]),
    ("misled", 0, "division by zero"),
    ("double", 0.1, [0.1]), ("double", 2, [2]), ("double", True, "/v of the body"),
    ("bool", False, [False]), ("bool", "false", "is a string"), ("bool", 0, "is a number"),
    ("scalar", 1.25, ["1.25"]), ("scalar", True, ["true"]), ("scalar", [], "is an array"),
    ("member", {"n": None}, [None]), ("member", {"N": 1}, '/v of the body has no member "n"'),
    ("member", [1], "is an array"),
    ("has", {"n": 0}, [True]), ("has", {"n": None}, [False]), ("has", {}, [False]), ("has", [], [False]),
    ("has", None, [False]), ("has", "n", "is a string"),
    ("item", [0, 1, "two"], ["two"]), ("item", [0, 1], "2"), ("item", {"2": 1}, "is an object"),
    ("names", {"b": 1, "a/~": None}, ["b", "a/~"]), ("names", [1], "is an array"),
    ("sum", [], [0]), ("sum", [{"n": n} for n in range(4000)], [7998000]),
    ("sum", [{"n": 1}, {"n": None}, {"n": 3}], "/v/1/n of the body is null"),
    ("sum", [{"n": 1}, None], "/v/1 of the body is null"), ("sum", {"n": 1}, "is an object"),
    ("echo", NESTED, [NESTED]),
    ("types", {"k": [1]}, ["ä'\"", -LARGEST - 1, 0.1, True, False, 3, True, '{"k": [1]}']),
    ("catch", 2, [False]), ("catch", 1, [True]), ("catch", 0, "seen_n_check"),
    ("catch_queued", 3, [False]), ("catch_queued", 1, [True]), ("catch_queued", 0, "seen_n_check"),
    ("ignore", 0, "seen_n_check"),
    ("too_few", 0, "2.* 1|1.* 2"), ("too_many", 0, "2.* 1|1.* 2"),
    ("column", 0, '"b"'),
    ("row", 0, [None]), ("row", 1, [{"a": 1}]), ("row", 2, "2 rows"),
    ("get", "header:h", ["x"]), ("get", "header:other", [None]), ("get", "haeder:h", "haeder:h"),
    ("option", "limit", [7]), ("option", "token", ["sesame"]),
    ("option", "limmit", 'the map of options has no member "limmit"'),
    ("count", "things", ["things"]), ("count", "thinks", "thinks"),
    ("reject", 0, "^no 1$"),
]


def unique(members):
    return dict(members) if len(dict(members)) == len(members) else members


class Language:
    variables = own_cases = ()
    catches_faults = False

    def setUp(self):
        super().setUp()
        shutil.copy(probe(self.language, *self.variables), self.handlers / "p.so")
        self.token = self.site.directory / "token"
        self.token.write_text("sesame\n")
        self.token.chmod(0o600)
        self.site.declare("out")
        self.configure(outbox=True, options={"token": "token"})

    def assert_at(self, mark, backtrace):
        source, place = source_of("probe", self.language)
        line = line_of(source.read_text(), mark)
        self.assertRegex(backtrace, rf"(?m)^#\d+ +\S.* at \S*{re.escape(place)}:{line}\b")

    def test_each_value_is_read_and_written_or_refused(self):
        headers = {"h": "x", "deep": {"list": [1, None, True, 0.5]}}
        cases = [("facts", 0, ["m0", 1, True, headers, 42]), *CASES, *self.own_cases]
        tests = [{"message": {"properties": {"message_id": f"m{i}"}, "headers": headers, "body": {"do": what, "v": v}},
                  "expect": "done" if isinstance(expected, list) else "reject"}
                 for i, (what, v, expected) in enumerate(cases)]
        reports = documents(self.site.ctl("try", "--json", "c", self.message(tests), status=None).stdout)
        self.assertEqual(len(reports), len(cases), reports[-1:])
        wrong = []
        for (what, v, expected), report in zip(cases, reports):
            if isinstance(expected, list):
                is_right = (report["outcome"] == "done" and
                            json.loads(report["stored"], object_pairs_hook=unique) == expected)
            else:
                is_right = report["outcome"] == "reject" and re.search(expected, report["reason"])
            if not is_right:
                wrong.append(f"{what} {str(v)[:60]}: {[report.get(n) for n in ('outcome', 'reason', 'stored')]}")
        self.assertFalse(wrong, "\n" + "\n".join(wrong))

    def test_a_refusal_has_its_line(self):
        self.assert_at("string", self.attempt({"do": "string", "v": 1}, "--expect", "reject")["backtrace"])

    def test_a_fault_has_its_line(self):
        report = self.attempt({"do": "fault", "v": 0}, "--expect", "reject" if self.catches_faults else "crashed")
        self.assert_at("fault", report["backtrace"])
        self.assertIn("first line\nsecond line\n", report["stderr"])

    def test_a_timeout_has_its_line(self):
        self.configure(outbox=True, handler_timeout="2s")
        for _ in range(5):
            backtrace = self.attempt({"do": "spin", "v": 0}, "--expect", "timed_out")["backtrace"]
            # Go's scheduler has a stack of its own, from which the frame pointers may not lead back.
            if not re.match(r"#0 +runtime\.(?!asyncPreempt)", backtrace):
                break
        self.assert_at("spin", backtrace)

    def test_options_statements_and_the_outbox_are_checked(self):
        def check(**options):
            self.configure(**options)
            return run([self.site.build.inboxd, "-c", self.site.config, "--check", "--connect"], os.EX_CONFIG).stderr
        self.assertIn("outbox", check())
        self.assertIn("100", check(outbox=True, options={"limit": 101}))
        self.assertIn("did you mean", check(outbox=True, options={"limmit": 1}))
        self.assertIn("nowhere", check(outbox=True, options={"token": "/nowhere"}))
        self.site.sql("DROP TABLE seen")
        self.assertIn('"seen"', check(outbox=True))

    def test_in_the_daemon(self):
        self.start()
        self.send({"do": "count", "v": "things"}, 3)
        printed = self.send({"do": "print", "v": 0})
        self.send({"do": "publish", "v": NESTED})
        (_, properties, body), = self.daemon.wait_for(lambda: self.site.take("out"))
        self.assertEqual((properties.content_type, json.loads(body)), ("application/json", {"v": NESTED}))
        metrics = self.site.ctl("metrics").stdout
        self.assertIn('inboxd_plugin_things_total{consumer="c"} 6\n', metrics)
        self.assertRegex(metrics, r'inboxd_handler_info\{.*version="1.2"')
        self.assertEqual([line.split("text=")[1] for line in self.events("handler_says")],
                         [f'"{nth} line" handler=p key={printed}' for nth in ("first", "second")])

        self.assertEqual(self.parked(self.send({"do": "retry", "v": 0}))["last_attempts"][0]["detail"], "not yet 2")
        workers = self.daemon.pids("worker")
        last = self.parked(self.send({"do": "throw", "v": "Ann's address"}))["last_attempts"][0]
        self.assert_at("throw", last["backtrace"])
        self.assertEqual(last["version"], "1.2")
        if self.language != "c":
            self.assertEqual((last["error"], self.daemon.pids("worker")), ("Ann's address", workers))
        self.assertNotIn("address", self.daemon.log())
        self.assertNotIn("sesame", self.daemon.log())

    def test_the_other_outcomes(self):
        self.configure(outbox=True, dedup="own_key", retry={"immediate": 0, "delays": ["1s"]})
        self.start()
        for what in "duplicate", "mismatch", "retry_in", "wait", "hold_back":
            self.send({"do": what, "v": 0})
        self.assertEqual(self.site.sql("SELECT state, attempts, detail, next_at > now() + interval '50 min' "
                                       "FROM messaging.parked WHERE state = 'waiting' AND waits_since IS NULL "
                                       "ORDER BY id"),
                         [("waiting", 1, "in an hour", True), ("waiting", 0, "busy", True)])
        self.assertEqual(self.site.sql("SELECT detail FROM messaging.parked WHERE reason = 'wait'"),
                         [('it waits for "order 17"',)])
        self.assertEqual(self.site.sql("SELECT key FROM messaging.parked_view WHERE state = 'mismatch'"), [("m2",)])
        self.assertRegex(self.site.ctl("metrics").stdout, r'(?m)^inboxd_duplicates_total\{.*\} 1$')

    def test_calls_are_concurrent(self):
        """Each call waits for a file, which appears when all of them have begun."""
        shutil.copy(built("calls", self.language, *self.variables), self.handlers / "p.so")
        gate = self.site.directory / "gate"
        self.configure(concurrency=20, workers=1)
        self.start()
        for n, end in enumerate(["done"] * 10 + ["reject", "unknown"]):
            self.site.publish("c", {"gate": str(gate), "end": end, "n": n}, message_id=str(n))
        self.daemon.wait_for(lambda: len(list(self.site.directory.glob("gate.*"))) == 12, "all calls in flight")
        gate.touch()
        self.site.settle(self.daemon, "c")
        self.assertEqual(self.site.sql("SELECT * FROM booked ORDER BY value"), [(str(n), n) for n in range(10)])
        self.assertEqual(self.site.sql("SELECT key, state, detail FROM messaging.parked_view ORDER BY key"),
                         [("10", "failed", "refused"), ("11", "unresolved", "no answer")])
        self.assertEqual(self.attempt({"gate": str(gate), "end": "done", "n": 5}, "--outside")["stored"], "5")

    def test_a_new_project_passes_its_tests_and_can_fail_them(self):
        project = self.site.directory / "shop"
        run([self.site.build.inboxctl, "init", self.language, project])
        options = {"env": environment() | {"TMPDIR": self.site.environment["TMPDIR"]}, "timeout": BUILD_S}
        done = run(["make", "-C", project, "test", *self.variables], **options)
        self.assertNotIn("warning", done.stderr)
        self.assertEqual(bool(re.search(r"(?m)^ok\s|^test result: ok. 1 ", done.stdout)),
                         self.language in ("rust", "go"))
        self.assertEqual(re.findall(r"(?m)^outcome +(\w+)", done.stdout),
                         ["done", "duplicate", "reject", "reject", "done"])
        unknown = {"body": {"type": "order.placed", "id": "o-9", "customer": "zoe", "lines": []}}
        tests = json.loads((project / "test.json").read_text())
        (project / "test.json").write_text(json.dumps([*tests, {"message": unknown, "expect": "retry"}, {
            "message": {"body": unknown["body"] | {"id": "o-10"}}, "expect": "behind", "reason": "earlier test"}]))
        run(["make", "-C", project, "test", *self.variables], **options)
        (project / "schema.sql").write_text((project / "schema.sql").read_text().replace("cents > 0", "cents > 200"))
        self.assertIn("tests failed: 1", run(["make", "-C", project, "test", *self.variables], 2, **options).stdout)


class C(Language, Author):
    language = "c"


class CByClang(C):
    variables = ("CC=clang-22",)


class Cxx(Language, Author):
    language = "c++"


class CxxByClang(Cxx):
    variables = ("CXX=clang++-22",)


class Go(Language, Author):
    language = "go"
    catches_faults = True
    own_cases = [("usual", 0, [{"a": "00:01:30", "b": 90 * 10**9, "c": "Ann", "d": None, "e": "192.0.2.1",
                                "f": {"a": 1}, "g": ["\\x00ff"], "h": 7}]), ("not_utf8", 0, "cannot hold"),
                 ("struct", 0, "the type struct .* inboxd.JSON")]

    def test_a_timeout_has_its_line_when_the_worker_waits_for_a_processor(self):
        """Go's signal for preemption and the signal of the timeout then tend to arrive together."""
        self.configure(outbox=True, handler_timeout="300ms")
        on_one = "taskset", "-c", str(min(os.sched_getaffinity(0)))
        self.site.spawn(*on_one, "sh", "-c", "while :; do :; done")
        n_found, line = 0, line_of(source_of("probe", "go")[0].read_text(), "spin")
        for _ in range(12):  # On a loaded machine, the time of some is over before the loop.
            report = self.attempt({"do": "spin", "v": 0}, "--expect", "timed_out", front=on_one)
            if "asyncPreempt" in (report.get("backtrace") or ""):
                self.assert_at("spin", report["backtrace"])
            n_found += f"main.go:{line}" in (report.get("backtrace") or "")
        self.assertGreater(n_found, 0)

    def test_go_vet_finds_nothing(self):
        run(["go", "vet", "./..."], cwd=probe("go").parent, env=environment(), timeout=BUILD_S)


class Rust(Language, Author):
    language = "rust"
    own_cases = [("usual", "ä", ["ä", "ä", "ä", "ä", [1, 2], -1, 1])]

    def test_clippy_finds_nothing(self):
        run(["cargo", "clippy", "--target-dir", self.site.directory / "target", "--", "-D", "warnings"],
            cwd=built("routed", "rust").parent, env=environment(), timeout=BUILD_S)

    def test_its_tables_are_those_of_the_header(self):
        """The other languages include the header."""
        binding = (ROOT / "src/bindings/rust/inboxd.rs").read_text()
        module = re.search(r"(?ms)^pub mod abi \{.*?^\}", binding)[0]
        in_c, in_rust = [], []
        for name, fields in re.findall(r"(?s)pub struct (\w+) \{(.*?)\}", module):
            struct = "struct inboxd_" + {"Opt": "option", "RouteEntry": "route_entry"}.get(name, name.lower())
            in_c.append(f'printf("{name} %zu\\n", sizeof({struct}));')
            in_rust.append(f'println!("{name} {{}}", std::mem::size_of::<abi::{name}>());')
            for field in re.findall(r"pub ([\w#]+):", fields):
                member = field.removeprefix("r#")
                in_c.append(f'printf("{member} %zu\\n", offsetof({struct}, {member}));')
                in_rust.append(f'{{ let s = std::mem::MaybeUninit::<abi::{name}>::uninit(); println!("{member} {{}}", '
                               f"unsafe {{ std::ptr::addr_of!((*s.as_ptr()).{field}) as usize }} - "
                               "s.as_ptr() as usize); }")
        work = self.site.directory
        (work / "c.c").write_text(f"#include <inboxd/handler.h>\n#include <stdio.h>\nint main() {{{''.join(in_c)}}}")
        (work / "r.rs").write_text(f"{module}\nfn main() {{{''.join(in_rust)}}}")
        run(["cc", "-I", ROOT / "src/include", "-o", work / "c", work / "c.c"])
        run(["rustc", "--edition=2021", "-o", work / "r", work / "r.rs"], timeout=BUILD_S)
        self.assertGreater(len(in_c), 60)
        self.assertEqual(run([work / "r"]).stdout.splitlines(), run([work / "c"]).stdout.splitlines())
