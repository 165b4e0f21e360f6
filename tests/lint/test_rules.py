# SPDX-License-Identifier: MIT
"""`make check-lint`: tests/lint/rules.py finds each kind of breach."""
import contextlib
import tempfile
import unittest
from pathlib import Path

import rules

LICENCE = "/* SPDX-License-Identifier: MIT */\n"
HEAD = LICENCE + "/* Does a job. */\n"


class Rules(unittest.TestCase):
    def test_each_rule_holds_with_its_exceptions(self):
        self.enterContext(contextlib.chdir(self.enterContext(tempfile.TemporaryDirectory())))
        for path, text, is_older, found in (
                ("src/worker/a.c", HEAD + "PQexec(c, q);", False, "calls libpq"),
                ("src/worker/a.c", HEAD + "/* as PQexec(c, q) does */", False, None),
                ("src/db/a.c", HEAD + "PQexec(c, q);", False, None),
                ("src/worker/a.h", HEAD + "#include <amqp.h>", False, "includes rabbitmq-c"),
                ("src/worker/a.c", HEAD + '#include "mq/conn.h"', False, "includes mq/"),
                ("src/worker/a.c", HEAD + "jobs[i]->outcome =\n v;", False, "assigns the outcome of a job"),
                ("src/worker/a.c", HEAD + "job->claim->is_handled = true;", False, "lets a commit keep a key"),
                ("src/worker/batch/a.c", HEAD + '#include "worker/features/stages.h"', False,
                 "names a stage or a runner"),
                ("src/worker/a.c", HEAD + "job->run->outcome = job->outcome == v;", False, None),
                ("src/worker/state/parking.c", HEAD + "job->outcome = v;", False, None),
                ("src/inbox/a.c", HEAD + "notes_add_transaction(x, tx);", False, "reports a commit of work"),
                ("src/consumer/a.c", HEAD + '#include "db/conn.h"', False, "includes db/"),
                ("src/base/a.c", LICENCE + '#include "base/a.h"', False, "does not begin with a comment on its job"),
                ("src/base/a.c", LICENCE + '#include "base/a.h"', True, None),
                ("src/base/a.c", LICENCE + "int a;", True, "does not begin with a comment on its job")):
            with self.subTest(path=path, text=text):
                Path(path).parent.mkdir(parents=True, exist_ok=True)
                Path(path).write_text(text)
                self.assertEqual(list(rules.findings([path], {path} if is_older else set())),
                                 [f"{path} {found}"] if found else [])

    def test_sql_assigns_by_name_and_names_its_tricks(self):
        self.enterContext(contextlib.chdir(self.enterContext(tempfile.TemporaryDirectory())))
        path = Path("sql/functions/base/a.sql")
        path.parent.mkdir(parents=True)
        fields, variables, trick = (what for what, _, _ in rules.SQL_USES)
        for code, is_older, found in (
                ("SELECT 1, 2 INTO r.a, r.b;", True, fields),
                ("SELECT 1, 2 INTO STRICT v_a,\n r.b;", False, fields),
                ("UPDATE t SET a = 1 RETURNING a, b INTO r.a, v_b;", False, fields),
                ("FOR r.a, r.b IN SELECT 1, 2 LOOP", False, fields),
                ("SELECT 1, 2, 3 INTO a, b, c;", False, variables),
                ("SELECT 1, 2, 3 INTO a, b, c;", True, None),
                ("SELECT 1, 2 INTO a, b FROM t, u;", False, None),
                ("SELECT 1 INTO r.a FROM t, u;", False, None),
                ("INSERT INTO @schema@.t (a, b, c) SELECT a, b, c FROM t FOR UPDATE OF t, u;", False, None),
                ("NULL; -- SELECT 1, 2 INTO r.a, r.b OFFSET 0", False, None),
                ("(SELECT * FROM t OFFSET 0)", False, trick),
                ("(SELECT * FROM t OFFSET 0)", True, None),
                ("x.state || '' = 'waiting'", False, trick),
                ("x.id + 0 < 5", False, trick),
                ("x.a + 0.5, b || ''''", False, None),
                ("(SELECT true FROM t LIMIT 1)", False, trick),
                ("x.rules >= 0", False, trick),
                ("SET enable_sort = off", False, trick)):
            with self.subTest(code):
                path.write_text(f"-- SPDX-License-Identifier: MIT\n-- Does a job.\n{code}\n")
                self.assertEqual(list(rules.findings([str(path)], {str(path)} if is_older else set())),
                                 [f"{path} {found}"] if found else [])
