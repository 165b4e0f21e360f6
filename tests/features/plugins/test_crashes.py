# SPDX-License-Identifier: MIT
"""Each way in which a plugin ends its process leaves a report with the message."""
import os
import shutil

from author import Author, line_of, plugin, probe
from harness import run

SOURCE = plugin(r"""
const char *what = inboxd_string(inboxd_body(in), "do");
fprintf(stderr, "about to %s\n", what);
printf("without an end of line");
if (!strcmp(what, "overflow")) return deep(1);
outer(what, inboxd_state(in));
""", r"""
#include <signal.h>
#include <string.h>
static int deep(volatile int n) { volatile char room[256] = {0}; return deep(n + 1) + room[n % 256]; } // at: overflow
static inline __attribute__((always_inline)) void inner(const char *what, void *null)
{
volatile int zero = 0, one = 1;
if (!strcmp(what, "write")) *(volatile int *)null = 1; // at: write
if (!strcmp(what, "call")) ((void (*)(void))null)(); // at: call
if (!strcmp(what, "libc")) one = strlen(null); // at: libc
if (!strcmp(what, "divide")) { one = 7 / zero; raise(SIGFPE); } // at: divide
assert(strcmp(what, "assert")); // at: assert
if (!strcmp(what, "exit")) exit(3); // at: exit
if (!strcmp(what, "sleep")) sleep(600); // at: sleep
while (!strcmp(what, "flood") && !zero) { puts("flood"); if (++one == 50000) abort(); } // at: flood
}
__attribute__((noinline)) static void outer(const char *what, void *null) { inner(what, null); }
""", '.version = "7"')
ENDS = "write", "call", "libc", "divide", "assert", "exit", "sleep", "overflow", "flood"


class Reports(Author):
    def setUp(self):
        super().setUp()
        self.compile(SOURCE, "-fno-optimize-sibling-calls")
        self.configure(handler_timeout="3s")

    def assert_place(self, end, backtrace):
        function = "deep" if end == "overflow" else "inner"
        self.assertRegex(backtrace, rf"(?m)^#\d+ +{function} at \S*/p\.c:{line_of(SOURCE, end)} \(p\.so\+0x", end)
        if end != "overflow":
            self.assertRegex(backtrace, r"\n#\d+ +outer at .*\n#\d+ +handle at [^\n]*$")

    def test_of_try(self):
        for end in ENDS:
            report = self.attempt({"do": end}, status=1)
            self.assertEqual(report["outcome"], "timed_out" if end == "sleep" else "crashed")
            self.assert_place(end, report["backtrace"])
            self.assertIn("flood\nflood" if end == "flood" else f"about to {end}", report["output"])
            self.assertRegex(report["build"], "^[0-9a-f]{12}")

    def test_of_the_daemon(self):
        self.start()
        build = self.daemon.wait_for(lambda: self.json("builds"), "a stored build")[0]["build"]
        for end in ENDS:
            self.send({"do": "nothing"})
            parked = self.parked(self.send({"do": end, "name": "Ann"}))
            last = parked["last_attempts"][0]
            self.assert_place(end, last["backtrace"])
            self.assertEqual((last["build"], last["version"]), (build, "7"))
            self.assertIn("flood\nflood" if end == "flood" else f"about to {end}", last["output"])
            self.assertNotIn("nothing", last["output"])
            self.assertIn(f"p.c:{line_of(SOURCE, end)}", self.events("process_died")[-1])
            self.assertIn(f"p.c:{line_of(SOURCE, end)} ", self.site.ctl("parked", "show", parked["id"]).stdout)
        self.assertNotIn("Ann", self.daemon.log())
        self.assertRegex(self.daemon.log(), "level=warning event=handler_says .*Assertion")
        self.assertLess(len(self.events("handler_says")), 50000)

    def test_beside_a_plugin_in_go(self):
        """Go's runtime puts its own signal handlers in front of inboxd's."""
        shutil.copy(probe("go"), self.handlers / "g.so")
        self.configure(handler_timeout="3s", outbox=True, route="json:/in", routes={"c": {}, "go": {"handler": "g"}})
        self.start()
        for end in ENDS:
            with self.subTest(end):
                last = self.parked(self.send({"in": "go", "do": "fault", "v": 0}))["last_attempts"][0]
                self.assertIn("nil pointer", last["error"])
                last = self.parked(self.send({"in": "c", "do": end}))["last_attempts"][0]
                self.assert_place(end, last["backtrace"] or "")

    def test_of_a_file_without_debugging_information(self):
        self.compile(SOURCE, "-s")
        self.assertRegex(self.attempt({"do": "write"}, status=1)["backtrace"], r"^#0 +\?\? \(p\.so\+0x[0-9a-f]+\)")

    def test_of_a_file_whose_debugging_information_is_apart(self):
        self.start()
        for n, place in enumerate(["p.debug", ".debug/p.so"]):
            with self.subTest(place):
                stripped = self.compile(SOURCE, "-fno-optimize-sibling-calls", f"-DBUILD={n}", "-g3")
                apart = self.handlers / place
                apart.parent.mkdir(exist_ok=True)
                run(["objcopy", "--only-keep-debug", stripped, apart])
                run(["objcopy", "--strip-all", f"--add-gnu-debuglink={apart}", stripped])
                self.assert_place("write", self.attempt({"do": "write"}, status=1)["backtrace"])
                self.assertTrue(self.daemon.reload())
                self.daemon.wait_for(lambda: len(self.events("handler_loaded")) == n + 2)
                apart.write_bytes(apart.read_bytes() + b"of another build")
                self.assert_place("write", self.parked(self.send({"do": "write"}))["last_attempts"][0]["backtrace"])

    def test_of_the_check(self):
        source = plugin("", "static int check(inboxd_context *in)\n{\n"
                            "return *(int *)inboxd_state(in); // at: check\n}", ".check = check")
        self.compile(source)
        done = run([self.site.build.inboxd, "-c", self.site.config, "--check"], os.EX_CONFIG, env=self.site.environment)
        self.assertIn(f"p.c:{line_of(source, 'check')}", done.stderr)

    def test_of_one_message_in_a_backlog(self):
        for n in range(60):
            self.site.publish("c", {"do": "write" if n == 31 else "nothing"}, message_id=f"n{n}")
        self.start()
        self.assert_place("write", self.parked("n31")["last_attempts"][0]["backtrace"])
        self.daemon.wait_for(lambda: self.site.count("messaging.inbox") == 59)
        self.assertEqual(self.site.count("messaging.parked"), 1)
