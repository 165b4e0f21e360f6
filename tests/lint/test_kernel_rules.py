# SPDX-License-Identifier: MIT
"""`make check-lint`: lint-kernel finds each kind of breach, and check-mutants each kind of place for a defect."""
import tempfile
import unittest
from pathlib import Path

import kernel_rules  # It puts the next two on the path.
import defects
import kernel

CODE = 'void f(void)\n{\n\tFAULT("here");\n\tjob->outcome = 1;\n}\n'
GOOD = {"tests/kernel/files.txt": "src/a.c f", "tests/kernel/tests.txt": "room/a", "src/a.c": CODE,
        "tests/crashes/faults/points.c": '{.point = "here"}', "tests/generated/model/a.pml": "BUG_A",
        "docs/internals.md": "| 1. It holds. | `f` | `BUG_A` | [a](../tests/a.c) |", "tests/a.c": '"room/a"'}


class Kernel(unittest.TestCase):
    def tree(self, files):
        root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        for path, text in files.items():
            (root / path).parent.mkdir(parents=True, exist_ok=True)
            (root / path).write_text(text)
        return root

    def test_each_breach_is_found(self):
        self.assertEqual(kernel_rules.findings(self.tree(GOOD)), [])
        for path, text, found in (
                ("tests/kernel/files.txt", "src/a.c f g", "has no function g"),
                ("src/a.c", CODE + CODE.replace(" f(", " g("), "lacks this part of src/a.c"),
                ("sql/functions/base/b.sql", "DELETE FROM @schema@.inbox", "lacks this part of sql"),
                ("src/b.c", 'FAULT(a ? "here" : "there");', "there is not in"),
                ("tests/crashes/faults/b.c", '{.point = "gone"}', "gone, but the source"),
                ("docs/internals.md", "| 1 | `g` | | |", "g is not a function"),
                ("docs/internals.md", "| 1 | | `BUG_B` | |", "BUG_B is not a switch"),
                ("tests/a.c", '"room/b"', "a.c is not a test")):
            with self.subTest(text=text):
                finding, = kernel_rules.findings(self.tree(GOOD | {path: text}))
                self.assertIn(found, finding)

    def defects(self, path, text):
        source = kernel.Source(self.tree({path: text}), path)
        return {name.partition(": ")[2] for name in defects.defects_of(source, [])}

    def test_defects_of_c_are_statements_and_the_conditions_in_its_strings(self):
        text = ('void f(void)\n{\n\tint n = 0; /* a AND b */\n\tif (n)\n\t\tn++;\n\tfree(p);\n'
                '\treturn g("DELETE FROM t WHERE a = 1 AND b "\n\t\t"= 2");\n}\n')
        self.assertEqual(self.defects("a.c", text), {
            "drop n++", "negate a = 1", "always a = 1", 'negate b " "= 2', 'always b " "= 2'})

    def test_defects_of_sql_are_statements_locks_and_conditions(self):
        text = """CREATE OR REPLACE FUNCTION @schema@.f() RETURNS void AS $$
            BEGIN -- c AND d
              IF a BETWEEN 1 AND 2 OR CASE b WHEN 'x AND y' THEN c END THEN
                PERFORM FROM t FOR UPDATE;
              END IF;
            END $$;"""
        self.assertEqual(self.defects("a.sql", text), {
            "drop PERFORM FROM t FOR UPDATE", "drop FOR UPDATE", *(
                f"{kind} {condition}" for kind in ("negate", "never")
                for condition in ("a BETWEEN 1 AND 2", "CASE b WHEN 'x AND y' THEN c END"))})
