# SPDX-License-Identifier: MIT
"""Runs the examples of the guides and man pages on the host that the tutorial has left.

The language of a block decides how:

    sh, sql             is executed, and must not fail
    yaml                is completed to a configuration for `inboxd --check`; SQL handlers also run on an order
    c, js, php, python  is a handler, and must book an order under `inboxctl try`
    json                is a test for `inboxctl try`
    text, or none       is output, a synopsis or a picture

A block of any other kind fails the test, unless it is listed in ELSEWHERE or NOT_RUN.
"""
import json
import os
import re
import subprocess
import sys
import unittest
from pathlib import Path

import yaml

from pages import PAGES, ROOT, blocks
from test_commands import DEADLINE_S, HOST, README_FRAGMENTS, placed

sys.path.append(str(ROOT / "tests"))
from harness import HttpServer  # noqa: E402

# Each entry has a page or a section of one, a pattern for the beginning of its blocks, and the test that reads them.
ELSEWHERE = [
    ("README.md", f"(?!{README_FRAGMENTS})", "test_commands.py"),
    ("tutorial.md", "", "test_commands.py"),
    ("history.md", "(?!SELECT)", "test_commands.py"),
    ("plugins.md", "", "test_commands.py"),
    ("outbox.md#Split and join", "", "test_recipes.py"),
    ("switching.md", "", "test_recipes.py"),
    ("install.md", "apiVersion", "test_recipes.py"),
    ("outside.md#A payment from charge to verdict", "", "make check-timeline"),
    ("processes.md", "", "make check-plugins"),
    ("speed.md#Shards", "", "make check-cluster"),
    ("inboxd-claim.7.md", "echo|for file|import", "tests/integration/inbox/test_claim.c"),
    ("testing.md", "import unittest", "make check-runners"),
]
NOT_RUN = [
    ("CONTRIBUTING.md", "make", "runs the tests themselves"),
    ("install.md", "make|apt-get", "changes the host"),
    ("applications.md", "install", "needs the reader's application"),
    ("celery.md", "inboxctl init", "needs the reader's application"),
    ("nestjs.md", "inboxctl init|import|node", "needs the reader's application"),
    ("symfony.md", "mkdir|Inboxd|inboxctl init|use", "needs the reader's application"),
    ("keys.md", "debezium", "configures another product"),
    ("protocol.md", '{"inboxd"', "is a single line of the protocol"),
]

SHOP, INSTALLED = Path(HOST, "srv/shop"), Path(HOST, "usr/local")
CONFIG = Path(HOST, "etc/inboxd/example.yaml")
TABLES = """
DROP TABLE orders;
CREATE TABLE orders (id integer PRIMARY KEY, total numeric, paid boolean);
CREATE TABLE stock AS SELECT 'pen' AS article, 5 AS units;
CREATE TABLE journal (body jsonb);
GRANT ALL ON orders, stock, journal TO inboxd;
"""
ORDER = json.dumps({"id": 17, "total": 12.5, "article": "pen", "quantity": 1})
IS_BOOKED = ("--query", "SELECT id, total FROM orders", "--value", "17|12.5")
SQL_HANDLER = {"handler": "sql", "options": {"statement": "INSERT INTO orders VALUES ($1)", "parameters": "json:/id"}}
EXEC_HANDLER = {"handler": "exec", "options": {"command": ["/bin/true"]}}
TOP_LEVEL = {"broker", "database", "databases", "consumers", "schedules", "web", "traces"}
INTERPRETERS = {"python": "/usr/bin/python3", "js": "node", "php": "php"}
LIBRARIES = {"PYTHONPATH": f"{INSTALLED}/share/inboxd/python",
             "NODE_PATH": f"{INSTALLED}/share/nodejs:{os.environ.get('NODE_PATH')}"}
# These programs surround the fragments of the section Timeouts, and fail unless the timeout was cancelled.
AROUND_TIMEOUTS = {
    "python": "import inboxd, psycopg2\ndb, in_time = psycopg2.connect(''), None\n%s\n"
              "assert in_time or in_time is None and inboxd.Timeouts(db).cancel('remind 17')",
    "js": "const { Timeouts } = require('inboxd'), client = new (require('pg').Pool)();\n"
          "(async () => { %s process.exit(inTime ? 0 : 1); })();",
    "php": "<?php require 'vendor/autoload.php'; $pdo = new PDO('pgsql:'); %s exit($inTime ? 0 : 1);",
}


def run(*command, stdin="", **variables):
    done = subprocess.run(command, input=stdin, env=os.environ | LIBRARIES | variables, cwd=SHOP, text=True,
                          capture_output=True, timeout=DEADLINE_S)
    assert done.returncode == 0, f"{command}\n{done.stdout}{done.stderr}"
    return done.stdout


def write(path, text, mode=0o644):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
    path.chmod(mode)
    return str(path)


def configure(options):
    """Adds what a fragment leaves out: the tutorial's servers, a consumer and a handler."""
    config = yaml.safe_load(CONFIG.with_name("inboxd.yaml").read_text())
    if "databases" in options:
        del config["database"]
    if not options.keys() <= TOP_LEVEL:
        options = {"consumers": {"example": {"queue": "orders"} | EXEC_HANDLER | options}}
    write(CONFIG, yaml.safe_dump(config | options))


def try_handler(options, *arguments):
    configure(options)
    run("inboxctl", "-c", CONFIG, "try", "example", "-", "--body", "--id", "17", *arguments, stdin=ORDER)


def run_sh(text):
    # The doctor rightly warns that the test's server runs without fsync.
    run("bash", "-euo", "pipefail", "-c", text.replace("inboxctl doctor", "{ inboxctl doctor || :; } | grep fsync"))


def run_sql(text):
    run("psql", "-v", "ON_ERROR_STOP=1", "-U", "postgres", "-d", "shop", stdin=text)


def run_yaml(text):
    for program in re.findall(rf"(?:command|reconcile): \[({re.escape(HOST)}[^],]*)", text):
        write(Path(program), "#!/bin/sh\n", 0o755)
    options = yaml.safe_load(text)
    configure(options)
    run("inboxd", "-c", CONFIG, "--check")
    if options.get("handler") == "sql":
        try_handler(options, *(("--expect", "wait") if "on_no_rows: wait" in text else ()))


def run_json(text):
    configure(SQL_HANDLER)
    run("inboxctl", "-c", CONFIG, "try", "example", "-", stdin=text)


def run_c(text):
    """A fragment is the body of a function, and is only compiled."""
    if "#include" not in text:
        head = "#include <inboxd/plugin.h>\nint work(inboxd_context *in, inboxd_node line, int count)\n"
        run("cc", "-fsyntax-only", "-Wall", "-Werror", f"-I{INSTALLED}/include",
            write(SHOP / "example.c", f"{head}{{\n{text}}}\n"))
        return
    run("cc", "-shared", "-fPIC", "-Wall", "-Werror", f"-I{INSTALLED}/include", "-o",
        INSTALLED / "lib/inboxd/handlers/example.so", write(SHOP / "example.c", text))
    try_handler({"handler": "example", "options": {}}, *IS_BOOKED)


def call_partner(command):
    def respond(request):
        is_first = len(server.requests) == 1
        return 201 if is_first and request.body.decode() == ORDER and request.headers["Idempotency-Key"] else 400

    with HttpServer(respond, keeps_requests=True) as server:
        options = {"command": command, "long_running": True, "outside": True,
                   "environment": {"PARTNER": server.url + "/"}}
        try_handler({"concurrency": 2, "options": options}, "--outside")


def run_program(page, block):
    is_fragment = block.section == "Timeouts"
    text = AROUND_TIMEOUTS[block.language] % block.text if is_fragment else block.text
    command = [INTERPRETERS[block.language], write(SHOP / f"example.{block.language}", text)]
    if is_fragment:
        run(*command, PGUSER="inboxd", PGDATABASE="shop")
    elif "PARTNER" in text:
        call_partner(command)
    else:
        is_long_running = page.name != "README.md" and (page.name, block.section) != ("programs.md", "Example")
        options = {"command": command, "long_running": is_long_running, "environment": LIBRARIES}
        try_handler({"outbox": True, "unprotected": "fail", "options": options}, *IS_BOOKED)


RUNNERS = {"sh": run_sh, "sql": run_sql, "yaml": run_yaml, "json": run_json, "c": run_c}


def is_named(page, block, place, start):
    return place in (page.name, f"{page.name}#{block.section}") and re.match(start, block.text.lstrip())


def is_exception(page, block):
    return any(is_named(page, block, place, start) for place, start, _ in ELSEWHERE + NOT_RUN)


class Examples(unittest.TestCase):
    def follow(self, *languages):
        examples = [(page, block) for page in PAGES for block in blocks(page)
                    if block.language in languages and not is_exception(page, block)]
        self.assertEqual(set(languages), {block.language for _, block in examples})
        for page, block in examples:
            with self.subTest(block.place):
                if block.language in INTERPRETERS:
                    run_program(page, block)
                else:
                    RUNNERS[block.language](placed(block.text))

    def test_each_example_works(self):
        self.follow("sh")
        run("systemctl", "stop", "inboxd")
        run_sql(TABLES)
        write(SHOP / "vendor/autoload.php", f"<?php require '{INSTALLED}/share/php/Inboxd/autoload.php';")
        write(CONFIG.with_name("token"), "Bearer example", 0o600)
        self.follow("sql", "yaml", "json", "c", *INTERPRETERS)

    def test_no_example_has_an_unknown_language(self):
        known = {"", "text", *RUNNERS, *INTERPRETERS}
        self.assertEqual([], [block.place for page in PAGES for block in blocks(page)
                              if block.language not in known and not is_exception(page, block)])

    def test_each_exception_is_still_needed(self):
        examples = [(page, block) for page in PAGES for block in blocks(page)]
        for place, start, _ in ELSEWHERE + NOT_RUN:
            self.assertTrue(any(is_named(page, block, place, start) for page, block in examples), place)
