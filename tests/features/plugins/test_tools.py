# SPDX-License-Identifier: MIT
"""Debuggers, profilers and sanitizers see a plugin, under `inboxctl try` and in the daemon."""
import os
import re
import resource
import subprocess
from pathlib import Path

from author import BUILD_S, Author, line_of, plugin
from harness import run

SOURCE = plugin(r"""
const char *what = inboxd_string(inboxd_body(in), "do");
static const char *kept;
static void *volatile lost;
volatile int largest = 0x7fffffff, size = 8;
char *volatile room = malloc(size);
inboxd_exec(in, "INSERT INTO booked VALUES ($1)", what);
if (!strcmp(what, "overflow")) room[size] = 1; // at: overflow
if (!strcmp(what, "signed")) size = largest + size; // at: signed
for (int i = 0; !strcmp(what, "leak") && i < 9; i++) lost = malloc(1 << 20); // at: leak
if (!strcmp(what, "keep")) kept = inboxd_format(in, "%d", size);
if (!strcmp(what, "use")) size = *kept; // at: use
if (!strcmp(what, "fault")) *(volatile int *)inboxd_state(in) = 1; // at: fault
if (!strcmp(what, "burn")) burn();
free(room); // at: end
""", """#include <string.h>
__attribute__((noinline)) static void burn(void) { for (volatile long i = 0; i < 300000000; i++) {} }
""")
VALGRIND = "valgrind", "-q"


def place(mark):
    return f"p.c:{line_of(SOURCE, mark)}"


def gdb(*arguments):
    return run(["gdb", "-q", "-batch", "-nx", "-iex", "set debuginfod enabled off", *arguments], None,
               stderr=subprocess.STDOUT).stdout


class Debugger(Author):
    def setUp(self):
        super().setUp()
        self.compile(SOURCE, "-O0")

    def debug(self, *arguments, commands):
        return self.site.ctl("try", "--gdb", *arguments, input=commands, stderr=subprocess.STDOUT, status=None).stdout

    def test_opens_a_parked_message(self):
        self.configure(handler_timeout="1s")
        self.start()
        number = self.parked(self.send({"do": "fault"}))["id"]
        output = self.debug("--parked", number, commands="bt\nprint what\nkill\nquit\n")
        self.assertRegex(output, rf"#0 .*handle .*\s+at \S*{place('fault')}")
        self.assertRegex(output, r'\$1 = \S+ "fault"')
        self.assertEqual((self.site.count("booked"), self.site.count("messaging.parked")), (0, 1))

    def test_has_no_time_limit_and_rolls_back(self):
        self.configure(handler_timeout="1s")
        file = self.message({"properties": {"message_id": "m"}, "body": {"do": "nothing"}})
        output = self.debug("c", file, commands=f"break {place('end')}\nrun\nshell sleep 3\ncontinue\nquit\n")
        self.assertIn("Breakpoint 1, handle", output)
        self.assertEqual(re.findall(r"outcome +(\w+)", output), ["done", "done"])
        self.assertEqual(self.site.count("booked"), 0)

    def test_attaches_to_a_worker(self):
        self.start()
        self.send({"do": "nothing"})
        self.assertRegex(gdb("-p", self.daemon.pids("worker")[0], "-ex", "info line burn"), r'Line \d+ of ".*p\.c"')

    def test_reads_a_core_file(self):
        pattern = Path("/proc/sys/kernel/core_pattern").read_text()
        if "|" in pattern or "/" in pattern or resource.getrlimit(resource.RLIMIT_CORE)[1] == 0:
            self.skipTest("this kernel puts no core file into the working directory")
        cores = self.site.directory / "cores"
        cores.mkdir()
        self.daemon = self.site.spawn("sh", "-c", 'ulimit -c hard; exec "$@"'.replace("hard", '"$(ulimit -Hc)"'), "-",
                                      self.site.build.inboxd, "-c", self.site.config, cwd=cores)
        self.parked(self.send({"do": "fault"}))
        self.daemon.stop()
        core = next(cores.iterdir())
        self.assertRegex(gdb("-ex", "bt", self.site.build.inboxd, core), rf"#0 .*handle .*\s+at \S*{place('fault')}")
        for core in cores.iterdir():
            core.unlink()


class Findings(Author):
    def two(self, first, second, front=()):
        tests = [{"properties": {"message_id": what}, "body": {"do": what}} for what in (first, second)]
        return run([*front, self.site.build.inboxctl, "-c", self.site.config, "try", "c", self.message(tests)], None,
                   env=self.site.environment, timeout=BUILD_S)

    def assert_finds(self, marks, front=()):
        clean = self.two("keep", "nothing", front)
        self.assertEqual((clean.returncode, clean.stderr), (0, ""))
        for mark in marks:
            done = self.two("keep", mark, front)
            self.assertEqual(done.returncode, 1, f"{mark}: {done.stdout}{done.stderr}")
            self.assertIn(place(mark), done.stderr)

    def test_of_the_sanitizers_fail_try(self):
        self.compile(SOURCE, "-fsanitize=address,undefined")
        self.assert_finds(["overflow", "signed", "leak", "use"])

    def test_of_ubsan_alone_fail_try(self):
        self.compile(SOURCE, "-fsanitize=undefined")
        self.assert_finds(["signed"])

    def test_of_valgrind_fail_try(self):
        self.compile(SOURCE)
        self.assert_finds(["overflow", "use"], VALGRIND)

    def test_of_the_sanitizers_park_a_message(self):
        self.compile(SOURCE, "-fsanitize=address,undefined")
        self.start()
        for mark in "overflow", "signed":
            self.assertIn(place(mark), self.parked(self.send({"do": mark}))["last_attempts"][0]["output"])
        self.send({"do": "leak"})
        self.assertEqual(self.site.sql("SELECT id FROM booked"), [("leak",)])
        self.daemon.stop()
        self.assertIn(place("leak"), self.daemon.log())

    def test_of_valgrind_are_in_the_log_of_the_daemon(self):
        self.compile(SOURCE)
        self.daemon = self.site.spawn(*VALGRIND, "--trace-children=yes", "--trace-children-skip-by-arg=--check",
                                      self.site.build.inboxd, "-c", self.site.config)
        self.send({"do": "overflow"})
        self.assertIn(place("overflow"), self.daemon.log())


class Measures(Author):
    def runs_of_the_end(self):
        report = run(["gcov", "--stdout", *self.site.directory.glob("*.gcda")], cwd=self.site.directory).stdout
        return re.search(rf"(\d+)\*?: +{line_of(SOURCE, 'end')}:free", report)[1]

    def test_of_coverage(self):
        self.compile(SOURCE, "-O0", "--coverage")
        self.attempt({"do": "nothing"})
        self.assertEqual(self.runs_of_the_end(), "1")
        self.start()
        self.send({"do": "nothing"}, 3)
        self.daemon.stop()
        self.assertEqual(self.runs_of_the_end(), "4")

    def test_of_perf(self):
        self.compile(SOURCE)
        data = self.site.directory / "perf.data"
        record = "perf", "record", "-q", "--no-buildid-cache", "-e", "cpu-clock:u", "-o", data
        if run([*record, "true"], None).returncode != 0:
            self.skipTest("perf may not measure here")

        def assert_named():
            self.assertRegex(run(["perf", "report", "--stdio", "-i", data]).stdout, r"p\.so +\[\.\] burn")
            os.unlink(data)
        self.attempt({"do": "burn"}, front=record)
        assert_named()
        self.daemon = self.site.spawn(*record, self.site.build.inboxd, "-c", self.site.config)
        self.send({"do": "burn"})
        self.daemon.stop()
        assert_named()
