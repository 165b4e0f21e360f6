# SPDX-License-Identifier: MIT
"""`make check-runners` tests the scripts that run the tests, with the real make and small Makefiles."""
import os
import re
import shutil
import signal
import subprocess
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from harness import ROOT, present, run, wait_for

ENV = {name: value for name, value in os.environ.items() if name not in (
    "MAKEFLAGS", "MAKELEVEL", "PART", "VARIANT", "INBOXD_TEST_SHARE", "INBOXD_TEST_TURN", "INBOXD_TEST_REPEAT")}
OTHERS = ["lint", "demo", "fuzz", "coverage", "bench-programs"]
# Like the servers of the tests, this server runs in a session of its own.  It also ignores SIGTERM.
SERVER = "setsid sh -c 'trap \"\" TERM; echo $$$$ >pid.new; mv pid.new pid; exec sleep 300' >/dev/null 2>&1 &"


def is_running(pid):
    try:
        return Path(f"/proc/{pid}/stat").read_text().rpartition(") ")[2][0] != "Z"
    except (FileNotFoundError, ProcessLookupError):
        return False


def help_text(target="help-all"):
    return run(["make", "--no-print-directory", "-C", ROOT, target], env=ENV).stdout


def targets_in(text):
    return set(" ".join(re.findall(r"^  ([a-z][a-z-]*(?: check-[a-z-]+)*) ", text, re.M)).split())


def joined_targets():
    """Maps each target that only runs other targets to these."""
    kinds = re.findall(r"^PARTS_(\w+) := (.*)", (ROOT / "tests/tests.mk").read_text(), re.M)
    return {"check-packages": ["check-deb", "check-image"]} | {
        f"check-{kind}": [part if part in ("demo", "fuzz") else f"check-{part}" for part in parts.split()]
        for kind, parts in kinds}


class Scratch(unittest.TestCase):
    def setUp(self):
        self.tree = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.tree / ".ci").mkdir()
        shutil.copy(ROOT / ".ci/run", self.tree / ".ci")

    def start(self, makefile, *command):
        """Targets without a rule only write down their name."""
        (self.tree / "Makefile").write_text(makefile + "\n.DEFAULT: ; @echo $@ >>ran\n")
        return subprocess.Popen(command, cwd=self.tree, env=ENV, text=True, stdout=subprocess.PIPE,
                                stderr=subprocess.STDOUT)

    def finish(self, process):
        self.said = process.communicate(timeout=120)[0]
        return process.returncode

    def ran(self):
        return (self.tree / "ran").read_text().splitlines()


class CheckAll(Scratch):
    def check_all(self, makefile, make="make"):
        return self.finish(self.start(makefile, ROOT / "tests/harness/check-all.sh", make))

    def test_a_new_target_runs_with_its_own_variables_also_after_a_failure(self):
        code = self.check_all("check: SIZE := small\ncheck check-new: shared\n"
                              "shared: ; @echo $(or $(SIZE),full) >>ran\ncheck-broken: ; @false\n")
        self.assertEqual(code, 1, self.said)
        self.assertEqual(self.ran(), ["small", "full", *OTHERS, "small"])
        self.assertRegex(self.said, r"passed +check .*\nFAILED +check-broken .*\npassed +check-new ")

    def test_the_parts_have_each_target_once(self):
        for part in "1/2", "2/2":
            with mock.patch.dict(ENV, PART=part):
                self.assertEqual(self.check_all("check: ; @echo $@ >>ran\n"), 0, self.said)
        self.assertCountEqual(self.ran(), ["check", *OTHERS, "check"])

    def test_it_passes_if_all_pass(self):
        self.assertEqual(self.check_all("check: ; @true\n"), 0, self.said)

    def test_each_check_of_the_projects_help_is_run_or_is_part_of_another(self):
        make = self.tree / "make"  # this make names the project's targets, and runs none
        make.write_text(f'#!/bin/sh\ncase $1 in --print-data-base) exec make -C "{ROOT}" "$@" ;; esac\n')
        make.chmod(0o755)
        self.assertEqual(self.check_all("", make), 0, self.said)
        targets = targets_in(help_text())
        listed = set(re.findall(r"^(?:passed|skipped) +([a-z-]+) \(", self.said, re.M))
        self.assertEqual(listed - targets, set())
        self.assertEqual({name for name in targets if name.startswith("check")} - listed,
                         {"check-all", "check-programs", *joined_targets()})


class Order(unittest.TestCase):
    FOLDERS = [path for path in (ROOT / "tests").iterdir() if path.is_dir() and path.name != "__pycache__"]

    def test_the_first_screen_of_the_help_has_a_target_for_each_folder(self):
        screen = help_text("help").splitlines()
        self.assertLessEqual(len(screen), 24)
        self.assertEqual([line for line in screen if len(line) > 100], [])
        self.assertEqual({f"check-{folder.name}" for folder in self.FOLDERS} - targets_in("\n".join(screen)), set())

    def test_the_target_of_a_folder_runs_each_of_its_parts(self):
        joined = joined_targets()
        for folder in self.FOLDERS:
            parts = {path.name for path in folder.iterdir() if path.is_dir()}
            parts -= {"__pycache__", "bench", "handlers", "packages", "width"}  # deb and image share packages/
            if targets := joined.get(f"check-{folder.name}"):
                self.assertEqual(parts - {target.removeprefix("check-") for target in targets}, set())


class Ci(Scratch):
    def server(self):
        wait_for((self.tree / "pid").exists)
        return int((self.tree / "pid").read_text())

    def test_a_finding_of_the_linters_ends_the_run(self):
        self.assertEqual(self.finish(self.start("lint-new: ; @echo $@ >>ran; false\n", ".ci/run")), 1)
        self.assertEqual(self.ran(), ["lint-new"])

    TARGETS = re.findall(r"[a-z-]+", re.search(r"(?s)\nTARGETS=\((.*?)\)", (ROOT / ".ci/run").read_text())[1])

    def test_the_help_has_each_target(self):
        self.assertLessEqual({"check", "check-plugins", "check-database", "check-released"}, set(self.TARGETS))
        self.assertEqual({name for name in self.TARGETS if name.startswith("check")} - targets_in(help_text()), set())

    def test_the_others_run_after_a_failure(self):
        self.assertEqual(self.finish(self.start("check: ; @echo $@ >>ran; false\n", ".ci/run")), 1)
        self.assertEqual(self.ran(), ["lint-new", *self.TARGETS])

    def test_the_end_repeats_what_failed(self):
        self.finish(self.start("check: ; @echo the cause >&2; false\ncheck-slow: ; @echo all is well\n", ".ci/run"))
        progress, _, end = self.said.partition(f"=== make {self.TARGETS[-1]}: passed")
        self.assertRegex(progress, r"(?s)the cause\n.*=== make check: FAILED.*all is well")
        self.assertIn("the cause", end)
        self.assertNotIn("all is well", end)

    def test_each_commit_has_the_next_turn(self):
        git = ["git", "-C", self.tree, "-c", "user.name=test", "-c", "user.email=test@example.com"]
        run([*git, "init"])
        for turn in 1, 2:
            run([*git, "commit", "--allow-empty", "-m", "next"])
            (self.tree / "ran").write_text("")
            self.finish(self.start("check-slow: ; @echo $$INBOXD_TEST_TURN/$$INBOXD_TEST_SHARE >>ran\n", ".ci/run"))
            self.assertEqual(self.ran()[1:], [name.replace("check-slow", f"{turn}/11") for name in self.TARGETS])

    def test_nothing_is_left_after_the_end(self):
        ci = self.start(f"check:\n\t@{SERVER} until test -e pid; do sleep 0.05; done\n", ".ci/run")
        self.assertEqual(self.finish(ci), 0, self.said)
        self.assertFalse(is_running(self.server()))

    def test_nothing_is_left_after_sigterm(self):
        ci = self.start(f"check:\n\t@{SERVER} sleep 300; true\n", ".ci/run")
        server = self.server()
        self.assertTrue(is_running(server))
        ci.terminate()
        # The output of the run ends only when the other sleep has ended, too.
        self.assertEqual(self.finish(ci), 143, self.said)
        self.assertFalse(is_running(server))
        self.assertEqual(self.ran(), ["lint-new"])


class Sanitized(Scratch):
    def test_a_report_fails_the_run_although_the_command_succeeds(self):
        flags = run(["make", "-s", "VARIANT=asan", f"B={self.tree}", "--eval=flags: ; @echo $(OUR_LDFLAGS)", "flags"],
                    env=ENV, cwd=ROOT).stdout.split()
        for statement, code in ("", 0), ("p[n + 3] = 1;", 1), ("n += 2147483647;", 1):
            with self.subTest(statement):
                text = f"#include <stdlib.h>\nint main(int n) {{ char *p = malloc(4); {statement} free(p); exit(!n); }}"
                run(["cc", *flags, "-O0", "-x", "c", "-", "-o", self.tree / "program"], input=text)
                process = self.start("", ROOT / "tests/harness/sanitized.sh", "sh", "-c", "./program 2>&-; true")
                self.assertEqual(self.finish(process), code, self.said)


class Shares(unittest.TestCase):
    def test_the_shares_of_the_tests_in_c_have_each_test_once(self):
        def ran(**variables):
            with tempfile.TemporaryDirectory() as results:
                run([present().directory / "tests/unit", "db/classify"], cwd=ROOT,
                    env=ENV | variables | {"INBOXD_TEST_RESULTS": results, "INBOXD_TEST_ONLY": ""})
                return os.listdir(results)
        shares = [ran(INBOXD_TEST_SHARE="3", INBOXD_TEST_TURN=turn) for turn in "567"]
        self.assertTrue(all(shares))
        self.assertCountEqual(sum(shares, []), ran())


class Packages(Scratch):
    def test_each_target_asks_for_what_it_compiles_before_it_compiles(self):
        """make only prints the commands."""
        targets = {name for name in targets_in(help_text()) - joined_targets().keys()
                   if name.startswith(("check", "bench", "demo", "fuzz", "coverage", "screenshot"))}
        self.assertIn("check-faults", targets)
        for target in sorted(targets - {"check-all", "check-programs", "bench-programs"}):
            with self.subTest(target):
                commands = run(["make", "-rn", target, f"B={self.tree}"], env=ENV, cwd=ROOT).stdout
                first = commands.split("\n")[0].split()
                self.assertEqual(first[0], "tests/deps.sh")
                packages = run([first[0], "list", *first[1:]], cwd=ROOT).stdout.split()
                for word, package in (("src/base/buf.c", "libpq-dev"), ("tests/unit/unit.c", "check"),
                                      ("tests/run.py", "python3-yaml"), ("tests/run.py", "rabbitmq-server")):
                    if word in commands:
                        self.assertIn(package, packages)


class PythonTests(Scratch):
    def start_tests(self, *lines):
        (self.tree / "test_it.py").write_text("\n    ".join([
            "import harness, os, unittest\nclass It(unittest.TestCase):", "def test_good(self): pass", *lines]))
        return self.start("", "env", "INBOXD_TEST_ONLY=", f"TMPDIR={self.tree}", ROOT / "tests/run.py",
                          "--no-servers", ".", "test_it.py")

    def test_a_repeated_test_has_a_result_for_each_run(self):
        with mock.patch.dict(ENV, INBOXD_TEST_REPEAT="3"):
            self.assertEqual(self.finish(self.start_tests("def test_x(self): os.mkdir('once')")), 1)
        self.assertIn("4 passed, 2 failed", self.said)

    def test_no_kind_of_failure_is_hidden(self):
        for lines, last in (([], "1 passed, 0 failed"),
                            (["def test_x(self): self.skipTest('why')"], "1 passed, 0 failed, 1 skipped"),
                            (["def test_x(self): self.fail()"], "1 passed, 1 failed"),
                            (["def test_x(self):", " with self.subTest(): 1 / 0"], "1 passed, 1 failed"),
                            (["def test_x(self): os._exit(0)"], "1 passed, 1 failed"),
                            (["def setUpClass(): raise unittest.SkipTest()"], "0 passed, 0 failed, 1 skipped"),
                            (["def tearDownClass(): raise SystemExit(1)"], "1 passed, 1 failed"),
                            (["def setUpClass(): 1 / 0"], "0 passed, 2 failed"),
                            (["def tearDownClass(): 1 / 0"], "1 passed, 1 failed"),
                            (["import missing"], "ModuleNotFoundError: No module named 'missing'")):
            with self.subTest(lines):
                self.assertEqual(self.finish(self.start_tests(*lines)), 0 if "0 failed" in last else 1, self.said)
                self.assertEqual(self.said.strip().split("\n")[-1], last)

    def test_a_share_has_one_test_in_so_many(self):
        self.enterContext(mock.patch.dict(ENV, INBOXD_TEST_SHARE="2", INBOXD_TEST_TURN="3"))
        self.assertEqual(self.finish(self.start_tests("def test_x(self): pass", "def test_y(self): pass")), 0)
        self.assertEqual(re.findall(r"\] passed .*\.(\w+)", self.said), ["test_x"])

    def test_a_program_of_a_test_ends_with_the_run(self):
        for end in subprocess.Popen.terminate, subprocess.Popen.kill:
            log = self.tree / "log"
            log.write_text("")
            tests = self.start_tests("def test_x(_): os.system('setsid sleep 300 >&- 2>&- & echo $! >log; wait')")
            pid = int(wait_for(log.read_text))
            end(tests)
            self.assertNotEqual(self.finish(tests), 0)
            wait_for(lambda: not is_running(pid))
            self.assertEqual(list(self.tree.glob("inboxd-shared.*")), [])

    def test_servers_that_are_starting_end_with_the_run(self):
        (self.tree / "script.py").write_text("import time; time.sleep(300)")
        servers = self.tree / "logs" / f"{self.tree.name}-servers"
        for number in signal.SIGINT, signal.SIGKILL:
            tests = self.start("", "setsid", "env", "--default-signal", "INBOXD_TEST_ENV=", f"MARK={self.tree}",
                               ROOT / "tests/run.py", ".", "script.py")
            wait_for(lambda: (servers / "rabbitmq.pid").exists())
            places = (servers / "places").read_text().split()
            os.killpg(tests.pid, number)
            self.finish(tests)
            self.assertNotIn("servers.sh: line", self.said)
            wait_for(lambda: not run(["sh", "-c", f"grep -lsF MARK={self.tree} /proc/*/environ"], None).stdout)
            self.assertEqual(list(filter(os.path.exists, places)), [])
