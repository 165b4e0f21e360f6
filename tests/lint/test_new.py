#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""`make check-lint`: tests/lint/new.py with the real linters, in scratch repositories."""
import ast
import os
import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

import languages

ROOT = Path(__file__).resolve().parents[2]
TOOLS = [".clang-format", ".clang-tidy", ".gitignore", "tests/deps.sh", "tests/lint/new.py", "tests/lint/older.py",
         "tests/lint/languages.py"]

C = "int first(const int *p)\n{\n\treturn *p;\n}\n"
C_UNFORMATTED = "int first(const int *p) { return *p; }\n"
C_CLONED = "int first(int a)\n{\n\tif (a)\n\t\treturn 1;\n\telse\n\t\treturn 1;\n}\n"
C_BEYOND = "int first(void)\n{\n\tint a[2] = {0};\n\treturn a[2];\n}\n"
SHELL, SHELL_UNQUOTED = '#!/bin/sh\nls "$1"\n', "#!/bin/sh\nls $1\n"
PYTHON, PYTHON_UNTYPED = "def same(a: int) -> int:\n    return a\n", "def same(a):\n    return a\n"

# Each sample has a file's name, the linter, a text that all linters pass, and one that this linter refuses.
CASES = [
    *((f"src/{linter}{suffix}", linter, C, wrong) for suffix in (".c", ".h", ".cc")
      for linter, wrong in (("clang-format", C_UNFORMATTED), ("clang-tidy", C_CLONED), ("cppcheck", C_BEYOND))),
    ("tests/a.sh", "shellcheck", SHELL, SHELL_UNQUOTED),
    (".ci/shell", "shellcheck", SHELL, SHELL_UNQUOTED),
    ("tests/python", "flake8", "#!/usr/bin/env python3\n", "#!/usr/bin/env python3\nimport os\n"),
    ("tests/a.py", "flake8", PYTHON_UNTYPED + f"\n\na = '{'x' * 114}'\n", f"a = '{'x' * 115}'\n"),
    ("src/a.py", "mypy", PYTHON, PYTHON_UNTYPED),
    ("src/a.js", "node --check", "export const a = globalThis.b?.c ?? 1;\n", "const a = 1;\nconst a = 2;\n"),
    ("tests/a.go", "gofmt", "package main\n\nfunc main() {}\n", "package main\n\nfunc  main() {}\n"),
    ("tests/A.java", "javac", "class A {}\n", "class A { java.util.List b; }\n"),
    ("src/a.rs", "rustfmt", "mod b;\n\nfn main() {}\n", "fn  main() {}\n"),
    ("tests/a.php", "php -l", "<?php\necho 1;\n", "<?php\necho (1;\n"),
    ("tests/a.rb", "ruby -w", "puts 1\n", "def a\n  unused = 1\nend\n"),
    ("tests/a.pl", "perlcritic", "use strict;\nprint 1;\n", "print 1;\n"),
    ("conf/a.yaml", "yamllint", "a: 1\n", "a: 1\na: 2\n"),
]
ODD_NAMES = ["a b", "-a", "a\nb", "a\tb", "a'b", 'a"b', "a\\b", "a*[b]", "$(a)", ":a", "@a", "a,b", "größe"]


def script(word, edited=0):
    """Returns a script with an error, and with unique lines by which git recognises it after a rename."""
    return SHELL_UNQUOTED + "".join(f"echo {('edited' if i < edited else word) * 9} {i}\n" for i in range(20))


class Scratch(unittest.TestCase):
    def setUp(self):
        self.outside = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.tree = self.outside / "the tree"
        self.env = {name: value for name, value in os.environ.items() if not name.startswith("GIT_")}
        self.env.update(GIT_CONFIG_GLOBAL=os.devnull, GIT_CONFIG_NOSYSTEM="1")
        for name in TOOLS:
            (self.tree / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(ROOT / name, self.tree / name)
        self.git("init", "--quiet")

    def git(self, *arguments):
        return subprocess.run(["git", "-c", "user.name=test", "-c", "user.email=test@example.org", *arguments],
                              cwd=self.tree, env=self.env, check=True, stdout=subprocess.PIPE, text=True).stdout

    def write(self, files):
        for name, text in files.items():
            (self.tree / name).parent.mkdir(parents=True, exist_ok=True)
            (self.tree / name).write_text(text)

    def move(self, old, new):
        (self.tree / old).rename(self.tree / new)

    def commit(self):
        self.git("add", "--all")
        self.git("commit", "--quiet", "--message=step")

    def begin_with(self, files):
        """Commits `files`, and lists them in older.txt as the older files."""
        self.write(files)
        self.commit()
        self.write({"tests/lint/older.txt": "commit " + self.git("rev-parse", "HEAD")
                    + self.git("ls-tree", "-r", "--abbrev=16", "--format=%(objectname) %(path)", "HEAD")})
        self.commit()

    def failures(self):
        """Runs new.py, and returns the pairs of file and linter that failed."""
        done = subprocess.run([self.tree / "tests/lint/new.py", "-Isrc"], env=self.env, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.said = done.stdout
        self.assertRegex(self.said, r"lint-new: \d+ new files")
        failed = {(ast.literal_eval(path), what) for path, what in re.findall(r"^failed: (.*): (.*)$", self.said, re.M)}
        self.assertEqual(done.returncode, 1 if failed else 0, self.said)
        return failed

    def assert_failing(self, *files):
        self.assertEqual({path for path, _ in self.failures()}, set(files), self.said)


class Linters(Scratch):
    def test_each_linter_of_the_table_has_a_case(self):
        self.write({name: right for name, _, right, _ in CASES})
        self.assertEqual({(languages.language_of(str(self.tree / name)), linter) for name, linter, _, _ in CASES},
                         {(name, linter.name) for name, language in languages.LANGUAGES.items()
                          for linter in language.linters})

    def test_new_files_pass_without_an_error_and_all_fail_in_one_run_with_one(self):
        self.begin_with({})
        self.write({name: right for name, _, right, _ in CASES})
        self.assert_failing()
        self.commit()
        self.write({name: wrong for name, _, _, wrong in CASES})
        self.assertEqual({(name, linter) for name, linter, _, _ in CASES} - self.failures(), set(), self.said)

    def test_older_files_pass_with_the_same_errors_also_when_moved(self):
        self.begin_with({name: wrong for name, _, _, wrong in CASES})
        self.assert_failing()
        for name, _, _, _ in CASES:
            self.move(name, Path(name).with_name("moved_" + Path(name).name))
        self.assert_failing()

    def test_an_older_header_does_not_fail_the_new_file_that_includes_it(self):
        self.begin_with({"src/older.h": C_CLONED + C_BEYOND.replace("first", "second")})
        self.write({"src/new.c": '#include "older.h"\n'})
        self.assert_failing()

    def test_a_header_that_only_refuses_is_not_compiled(self):
        self.begin_with({})
        self.write({"src/only.h": '/* Why. */\n#error "gone"\n', "src/more.h": '#error "gone"\nint a;\n'})
        self.assert_failing("src/more.h")

    def test_a_function_with_many_branches_passes(self):
        self.begin_with({})
        branches = "".join(f"\tif (p[{i}] != 0)\n\t\tn += p[{i}];\n" for i in range(12))
        self.write({"src/a.c": "int sum(const int *p)\n{\n\tint n = 0;\n" + branches + "\treturn n;\n}\n"})
        self.assert_failing()

    def test_cppcheck_looks_into_tests_of_check(self):
        self.begin_with({})
        self.write({"tests/a.c": "#include <check.h>\n\nSTART_TEST(a)\n{\n\tint b[2];\n\tb[2] = 0;\n}\nEND_TEST\n"})
        self.assertIn(("tests/a.c", "cppcheck"), self.failures())
        self.assertIn("arrayIndexOutOfBounds", self.said)

    def test_odd_names_pass_and_fail_like_others(self):
        self.begin_with({})
        texts = {".c": (C, C_BEYOND), ".sh": (SHELL, SHELL_UNQUOTED), ".py": (PYTHON, "import os\n")}
        files = {name + suffix: pair for name in ODD_NAMES for suffix, pair in texts.items()}
        files[os.fsdecode(b"latin\xe4.sh")] = texts[".sh"]
        self.write({name: right for name, (right, _) in files.items()})
        self.assert_failing()
        self.write({name: wrong for name, (_, wrong) in files.items()})
        self.assert_failing(*files)

    def test_a_language_without_a_linter_fails_and_says_where_to_add_one(self):
        self.begin_with({})
        self.write({"a.zig": "fn main() {}\n", "b": "#!/usr/bin/env lua\n", "c.md": "text\n", "d": "text\n"})
        self.assertEqual(self.failures(), {("a.zig", "no linter"), ("b", "no linter")})
        self.assertIn("tests/lint/languages.py", self.said)

    def test_a_linter_that_cannot_be_run_is_a_failure(self):
        self.begin_with({})
        self.write({"a.sh": SHELL})
        self.env["SHELLCHECK"] = "/nonexistent"
        self.assert_failing("a.sh")


class WhatIsNew(Scratch):
    def setUp(self):
        super().setUp()
        self.begin_with({"a.sh": script("alpha"), "b.sh": script("beta")})

    def test_untracked_staged_and_committed_files_are_new_and_ignored_ones_are_not(self):
        self.write({"committed.sh": script("one"), "deleted.sh": script("two")})
        self.commit()
        self.write({"staged.sh": script("three"), "untracked.sh": script("four"), "build/made.sh": script("five")})
        self.git("add", "staged.sh")
        (self.tree / "deleted.sh").unlink()
        before = self.git("status", "--porcelain"), self.git("count-objects")
        self.assert_failing("committed.sh", "staged.sh", "untracked.sh")
        self.assertEqual((self.git("status", "--porcelain"), self.git("count-objects")), before)

    def test_a_copy_of_an_older_file_is_new(self):
        self.write({"copy.sh": script("alpha")})
        self.assert_failing("copy.sh")

    def test_a_moved_file_stays_older_however_it_is_edited_later(self):
        self.move("a.sh", "odd\nname.sh")
        self.write({"odd\nname.sh": script("alpha", edited=2)})
        self.assert_failing()
        self.commit()
        self.write({"odd\nname.sh": script("alpha", edited=20)})
        self.commit()
        self.move("odd\nname.sh", "again.sh")
        self.assert_failing()
        self.commit()
        self.assert_failing()

    def test_a_new_file_stays_new_when_it_is_moved(self):
        self.write({"new.sh": script("one")})
        self.commit()
        self.move("new.sh", "moved.sh")
        self.commit()
        self.assert_failing("moved.sh")

    def test_copies_of_released_files_are_skipped_and_hide_no_move(self):
        (self.tree / "a.sh").unlink()
        self.write({"tests/released/recordings/0123abc/a.sh": script("alpha"), "moved.sh": script("alpha", edited=2),
                    "tests/released/run.sh": script("one")})
        self.commit()
        self.assert_failing("tests/released/run.sh")

    def test_without_history_the_list_decides_and_says_so(self):
        self.move("a.sh", "moved.sh")
        self.write({"new.sh": script("one"), "copy.sh": script("beta")})
        self.commit()
        self.git("clone", "--quiet", "--depth=1", self.tree.as_uri(), str(self.outside / "shallow"))
        self.tree = self.outside / "shallow"
        self.write({"build/made.sh": script("two")})
        self.assert_failing("new.sh", "copy.sh")
        self.assertIn("alone decides", self.said)
        shutil.rmtree(self.tree / ".git")
        self.assert_failing("new.sh", "copy.sh")
        self.assertIn("alone decides", self.said)

    def test_the_projects_list_is_what_its_commit_has(self):
        self.tree = ROOT
        first, *rest = [line for line in (ROOT / "tests/lint/older.txt").read_text().splitlines() if line[0] != "#"]
        commit = first.split()[1]
        if subprocess.run(["git", "cat-file", "-e", commit], cwd=ROOT, env=self.env, capture_output=True).returncode:
            self.skipTest("git does not have the commit")
        self.assertEqual(rest, self.git("ls-tree", "-r", "--abbrev=16", "--format=%(objectname) %(path)",
                                        commit).splitlines())


if __name__ == "__main__":
    unittest.main()
