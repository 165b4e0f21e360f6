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
