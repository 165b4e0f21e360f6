# SPDX-License-Identifier: MIT
"""Checks that the tests use the HTTP server and the waits of the harness, and none of their own."""
import re
import unittest

from harness import ROOT

HTTP_SERVER = re.compile(r"\bhttp\.server\b|\bfrom http import .*\bserver\b|\b(?:BaseHTTPRequestHandler|wsgiref)\b")
MAY_SERVE_HTTP = (
    "tests/harness/http_server.py",
    "tests/harness/runners/test_conventions.py",
)
COMMENT_OR_LITERAL = re.compile(r"""(?s)/\*.*?\*/|//[^\n]*|"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'""")
SLEEP = re.compile(r"\b(?:sleep_ms|u?sleep|(?:clock_)?nanosleep)\s*\(|\bp?poll\s*\(\s*NULL\b")
SLEEP_IN_SQL = re.compile(r'\bsql\(&?w,\s*"SELECT pg_sleep\(')


def code_of(text):
    """Returns C without comments and literals, which hold the programs of slow handlers.  Lines keep their numbers."""
    return COMMENT_OR_LITERAL.sub(lambda found: "\n" * found[0].count("\n"), text)


def lines_with(pattern, text):
    return [text.count("\n", 0, found.start()) + 1 for found in pattern.finditer(text)]


def sleeps_in(text):
    return lines_with(SLEEP, code_of(text)) + lines_with(SLEEP_IN_SQL, text)


class Conventions(unittest.TestCase):
    def files(self, pattern):
        texts = {str(path.relative_to(ROOT)): path.read_text() for path in sorted(ROOT.glob(pattern))}
        self.assertTrue(texts, pattern)
        return texts.items()

    def test_there_is_one_http_server_in_python(self):
        found = [f"{name}:{line}" for name, text in self.files("tests/**/*.py") if not name.startswith(MAY_SERVE_HTTP)
                 for line in lines_with(HTTP_SERVER, text)]
        self.assertEqual(found, [], "use HttpServer of tests/harness/http_server.py")

    def test_integration_tests_do_not_sleep_without_a_reason(self):
        found = [f"{name}:{line}" for name, text in self.files("tests/integration/**/*.[ch]")
                 for line in sleeps_in(text)]
        self.assertEqual(found, [], "use WAIT_FOR, or a sleep of tests/harness/harness.h that names its reason")

    def test_a_sleep_is_found_in_code_only(self):
        text = r"""/* sleep(1), isn't
            it */ f('"', "\" time.sleep(1)"); sleep_past_time_limit(1);
            sleep_ms(1); (void)usleep (1);
            nanosleep(&t, NULL); sleep(1);
            sql(&w, "SELECT pg_sleep(1)");"""
        self.assertEqual(sleeps_in(text), [3, 3, 4, 4, 5])
