# SPDX-License-Identifier: MIT
"""What is normal draws no warning, and what is wrong fails `inboxctl try`."""
from author import Author, plugin
from harness import run

LIBPQ = run(["pkg-config", "--cflags", "--libs", "libpq"]).stdout.split()
MESSAGE = {"properties": {"message_id": "m"}, "body": {}}
HANDLER = """#include <inboxd/handler.h>
#include <libpq-fe.h>
static int32_t good(const struct inboxd_host *host, struct inboxd_call *call) { return INBOXD_DONE; }
static int32_t own(const struct inboxd_host *host, struct inboxd_call *call) { %s; return INBOXD_DONE; }
static const struct inboxd_option options[] = {{"limit", INBOXD_NUMBER, .def = "5", .help = ""}, {0}};
INBOXD_HANDLER(.options = options, %s)
"""


class Alarms(Author):
    def test_only_a_plugin_with_a_connection_of_its_own_may_bypass_inboxd(self):
        for body, members, warns in [
                ("", ".handle = own", False),
                ('PQclear(PQexec(host->conn(call), "SELECT 1"))', ".handle = own, .flags = INBOXD_USES_CONN", False),
                ("if (!call) PQfinish(host->conn(call))", ".handle = own, .flags = INBOXD_USES_CONN", False),
                ('if (!call) PQfinish(PQconnectdb(""))', ".handle = own", True)]:
            with self.subTest(body):
                self.compile(HANDLER % (body, members), "-Wl,--as-needed", *LIBPQ)
                said = self.site.ctl("try", "c", self.message(MESSAGE)).stdout
                self.assertEqual(("was not rolled back" in said, "all of it was rolled back" in said),
                                 (warns, not warns))
                self.start()
                self.send(count=3)
                status = self.site.ctl("status", status=None).stdout
                self.assertEqual(("done twice" in status, bool(self.events("unprotected"))), (warns, warns))
                self.daemon.stop()

    def test_unprotected_fail_still_demands_a_statement(self):
        self.compile(plugin(""))
        self.configure(unprotected="fail")
        self.assertIn("without a statement", self.attempt({}, status=1)["reason"])

    def test_a_misspelt_option_fails_its_callback(self):
        for call in 'option(call, "%s")', 'option_number(call, "%s")', 'option_count(call, "%s")':
            for members in ".handle = own", ".handle = good, .open = own", ".handle = good, .check = own":
                for name, status in ("limit", 0), ("limt", 1):
                    with self.subTest(call % name, members=members):
                        self.compile(HANDLER % ("host->" + call % name, members), *LIBPQ[:1])
                        report = self.attempt({}, status=None if status else 0)
                        self.assertEqual('has no "limt"' in report.get("reason", report["stderr"]), status, report)
                        self.assertEqual(report.get("outcome") != "done", status)

    def test_the_last_line_says_whether_the_tests_have_passed(self):
        self.compile(plugin('if (inboxd_int(inboxd_body(in), "n") == 2) abort();'))
        good, bad, crash = ({"message": {"properties": {"message_id": str(n)}, "body": {"n": n}}} for n in (1, "x", 2))
        for tests, status, last, has_backtrace in [
                ([good, bad | {"expect": "reject"}], 0, "2 of 2 tests passed", False),
                (good | {"expect": "done"}, 0, "1 of 1 tests passed", False),
                ([good, bad | {"expect": "retry"}], 1, "1 of 2 tests failed: 2", True),
                ([good, crash, bad], 1, "test 2 of 3 failed, and no later one has run", True)]:
            with self.subTest(last):
                said = self.site.ctl("try", "c", self.message(tests), status=status).stdout
                self.assertEqual((said.splitlines()[-1], "\nbacktrace" in said), (last, has_backtrace))

    def test_no_control_character_reaches_the_terminal(self):
        text = r'"\033[2J\r\a\xc2\x9b\x7f"'
        options = 'static const struct inboxd_option o[] = {{"o", .help = %s}, {0}};' % text
        self.configure(outbox=True, options={"o": "x"})
        for body, more in [(f'printf("é\\t%s\\n", {text}); fputs({text}, stderr);', ""),
                           (f"puts({text}); abort();", ""), (f'inboxd_reject(in, "%s", {text});', ""),
                           (f'inboxd_queue(in, "SELECT $1::int", {text});', ""), ("", f".version = {text}"),
                           (r'inboxd_publish(in, "", "\033", "[\"\xc2\x9b\x7f\"]");', ""),
                           ("", ".check = refuse"), ("", ".open = refuse")]:
            front = f'{options} static int refuse(inboxd_context *in) {{ return inboxd_reject(in, "%s", {text}); }}'
            self.compile(plugin(body, front, f".options = o, {more}"))
            for form in [], ["--json"]:
                with self.subTest(body + more, form=form):
                    done = self.site.ctl("try", *form, "c", self.message(MESSAGE), status=None)
                    self.assertNotRegex(done.stdout + done.stderr, "[\0-\x08\x0b-\x1f\x7f-\x9f]")
                    self.assertEqual("é\t\\x1b[2J" in done.stderr, "é" in body)
