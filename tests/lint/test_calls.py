#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""`make check-lint`: tests/lint/calls.py with the real compiler and nm, on small trees."""
import os
import shlex
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

HERE = Path(__file__).resolve().parent


class Calls(unittest.TestCase):
    def setUp(self):
        self.tree = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def compile(self, files):
        """`files` has for each source its functions, and for each function what it calls.  One header declares all."""
        names = {name for functions in files.values() for pair in functions.items() for name in " ".join(pair).split()}
        (self.tree / "src").mkdir(exist_ok=True)
        (self.tree / "src/shared.h").write_text("".join(f"void {name}(void);\n" for name in names))
        return [self.compile_text(source, '#include "shared.h"\n' + "".join(
            f"void {name}(void) {{ {''.join(f'{other}();' for other in calls.split())} }}\n"
            for name, calls in functions.items())) for source, functions in files.items()]

    def compile_text(self, source, text):
        made = f"build/obj/src/{source[:-1]}o"
        for path in (f"src/{source}", made):
            (self.tree / path).parent.mkdir(parents=True, exist_ok=True)
        (self.tree / "src" / source).write_text(text)
        subprocess.run([*shlex.split(os.environ.get("CC") or "cc"), "-Isrc", "-c", "-o", made, f"src/{source}"],
                       cwd=self.tree, check=True)
        return made

    def circles(self, objects):
        done = subprocess.run([HERE / "calls.py", "build", *objects], cwd=self.tree, capture_output=True, text=True)
        self.said = done.stdout + done.stderr
        found = [line.removeprefix("circle: ") for line in self.said.splitlines() if line.startswith("circle: ")]
        self.assertEqual(done.returncode, 1 if found else 0, self.said)
        return found

    def test_a_circle_behind_a_shared_header_is_found_with_its_symbols(self):
        objects = self.compile({"a/one.c": {"top": "middle", "bottom": ""}, "a/two.c": {"middle": "bottom"}})
        (self.tree / "tests/lint").mkdir(parents=True)
        subprocess.run([shutil.copy(HERE / "includes.sh", self.tree / "tests/lint")], check=True, capture_output=True)
        self.assertEqual(self.circles(objects), ["src/a/one.c -> src/a/two.c -> src/a/one.c"])
        self.assertIn("  src/a/one.c uses of src/a/two.c: middle\n  src/a/two.c uses of src/a/one.c: bottom\n",
                      self.said)

    def test_calls_in_one_direction_and_within_a_file_pass(self):
        self.assertEqual(self.circles(self.compile({
            "main.c": {"top": "left right"}, "a/left.c": {"left": "again bottom", "again": "left"},
            "a/deep/right.c": {"right": "bottom of_a_library"}, "b/bottom.c": {"bottom": ""}})), [])
        self.assertIn("no circle in 4 uses", self.said)

    def test_each_circle_is_found_also_a_long_one_in_a_folder_below_another(self):
        self.assertEqual(self.circles(self.compile({
            "a/b/1.c": {"f1": "f2"}, "a/b/2.c": {"f2": "f3"}, "a/b/3.c": {"f3": "f1 f4"}, "a/b/4.c": {"f4": "f3"}})),
            ["src/a/b/3.c -> src/a/b/4.c -> src/a/b/3.c", "src/a/b/1.c -> src/a/b/2.c -> src/a/b/3.c -> src/a/b/1.c"])

    def test_a_variable_closes_a_circle(self):
        self.assertEqual(len(self.circles([
            self.compile_text("a/one.c", "int count; int get(void); int top(void) { return get(); }\n"),
            self.compile_text("a/two.c", "extern int count; int get(void) { return count; }\n")])), 1)

    def test_folders_are_in_a_circle_although_their_files_are_not(self):
        for middle in ("b", "a/deep"):
            with self.subTest(middle):
                self.assertEqual(self.circles(self.compile({
                    "a/top.c": {"top": "middle"}, f"{middle}/middle.c": {"middle": "low"}, "a/low.c": {"low": ""}})),
                    [f"src/a/ -> src/{middle}/ -> src/a/"])

    def test_a_folder_counts_with_the_folders_below_it(self):
        self.assertEqual(self.circles(self.compile({
            "a/top.c": {"top": "middle"}, "b/middle.c": {"middle": "low"}, "a/deep/low.c": {"low": ""}})),
            ["src/a/ -> src/b/ -> src/a/"])

    def test_a_name_is_looked_up_in_its_own_program(self):
        top, low, other = self.compile({"a/top.c": {"top": "low", "same": ""}, "b/low.c": {"low": "same"},
                                        "c/other.c": {"same": ""}})
        self.assertEqual(self.circles([low, other, "--", top]), [])
        self.assertNotEqual(self.circles([other, "--", top, low]), [])

    def test_a_folder_may_use_only_folders_that_the_page_does_not_list_above_it(self):
        objects = self.compile({"main.c": {"top": "middle"}, "a/x/one.c": {"middle": "low"}, "a/y/two.c": {"low": ""}})
        for rows, error in [(["`a/x/`", "`a/y/`"], ""), (["`a/y/` `a/x/`"], ""),
                            (["`a/y/`", "`a/x/`"], "upwards: src/a/x/one.c uses of src/a/y/two.c: low"),
                            (["`a/`", "`a/x/`"], "unlisted: src/a/y/ has no row under Folders in page")]:
            with self.subTest(rows):
                (self.tree / "page").write_text("## Folders\n" + "".join(f"| {row} | `a/y/` |\n" for row in rows))
                done = subprocess.run([HERE / "calls.py", "--layers", "page", "build", *objects], cwd=self.tree,
                                      capture_output=True, text=True)
                self.assertEqual((done.returncode, done.stderr.split("\n")[0]), (1 if error else 0, error))

    def test_a_file_counts_for_the_folder_in_whose_row_it_stands(self):
        objects = self.compile({"a/top.c": {"top": "middle"}, "a/x/one.c": {"middle": "low"}, "a/low.c": {"low": ""}})
        for rows, error in [(["`a/`", "`a/x/`", "`a/y/` `a/low.c`"], ""),
                            (["`a/`", "`a/x/`", "`a/y/`"], "upwards: src/a/x/one.c uses of src/a/low.c: low"),
                            (["`a/`", "`a/x/`", "`a/y/` `a/low.c` `a/top.c`"],
                             "upwards: src/a/top.c uses of src/a/x/one.c: middle")]:
            with self.subTest(rows):
                (self.tree / "page").write_text("## Folders\n" + "".join(f"| {row} | |\n" for row in rows))
                done = subprocess.run([HERE / "calls.py", "--layers", "page", "build", *objects], cwd=self.tree,
                                      capture_output=True, text=True)
                self.assertEqual((done.returncode, done.stderr.split("\n")[0]), (1 if error else 0, error))

    def test_an_object_that_cannot_be_read_is_a_failure(self):
        done = subprocess.run([HERE / "calls.py", "build", "build/obj/src/none.o"], cwd=self.tree, capture_output=True)
        self.assertNotEqual(done.returncode, 0)


if __name__ == "__main__":
    unittest.main()
