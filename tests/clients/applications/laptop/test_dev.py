# SPDX-License-Identifier: MIT
"""Tests `inboxd --dev` as a user other than root."""
import os
import re
import shutil
import signal
import tempfile
import unittest
from pathlib import Path

from harness import Site, run

USER = {"user": 65534, "group": 65534, "extra_groups": []} if os.getuid() == 0 else {}
PROGRAM = """
import json, sys, time
print('{"inboxd": "hello", "protocol": 2}')
import shop
print('{"inboxd": "ready"}')
for line in sys.stdin:
    key = json.loads(line).get("key")
    print(f'  "{key}" runs version {shop.VERSION}', file=sys.stderr)
    if key == "slow":
        time.sleep(600)
    if key == "fatal":
        sys.exit(1)
    print(json.dumps({"outcome": "reject", "reason": "no such customer"} if key == "bad" else {"outcome": "done"}))
"""


class Dev(unittest.TestCase):
    def setUp(self):
        self.site = self.enterContext(Site("dev"))
        self.home = Path(self.enterContext(tempfile.TemporaryDirectory(dir="/tmp")))
        self.site.environment = {"PATH": "/usr/bin:/bin", "PYTHONDONTWRITEBYTECODE": "1"}
        self.site.declare("orders", "mail")
        self.place("build/inboxd", "build/inboxctl", "build/handlers")
        self.save("app/main.py", PROGRAM)
        self.save("app/shop.py", "VERSION = 1")
        self.configure(orders=self.consumer("orders", "app"))
        self.home.chmod(0o755)
        (self.home / "app").chmod(0o777)
        self.read = 0

    def place(self, inboxd, inboxctl, handlers):
        """Copies the build to where the user can read it."""
        build = self.site.build
        self.inboxd, self.inboxctl = self.home / inboxd, self.home / inboxctl
        for source, copy in [(build.inboxd, self.inboxd), (build.inboxctl, self.inboxctl),
                             (build.handlers / "exec.so", self.home / handlers / "exec.so")]:
            copy.parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(source, copy)

    def save(self, name, text=""):
        """Saves a file by a rename, as many editors do."""
        path = self.home / name
        path.parent.mkdir(parents=True, exist_ok=True)
        Path(f"{path}~").write_text(text)
        Path(f"{path}~").rename(path)

    def consumer(self, queue, directory):
        return {"queue": queue, "handler": "exec", "workers": 1, "unprotected": "allow", "commit": "real",
                "handler_timeout": "5m",
                "options": {"command": ["python3", "main.py"], "directory": self.home / directory,
                            "long_running": True}}

    def configure(self, top=(), **consumers):
        options = {"handlers": None, "runtime_directory": None, "consumers": consumers, **dict(top)}
        self.save("app/inboxd.yaml", self.site.configure(options).read_text())

    def start(self, until="orders +consuming"):
        self.daemon = self.site.spawn(self.inboxd, "--dev", "-c", "inboxd.yaml", cwd=self.home / "app", **USER)
        self.addCleanup(self.daemon.stop)
        return self.expect(until)

    def command(self, program, *arguments, **options):
        return run([program, "-c", "app/inboxd.yaml", *arguments], cwd=self.home, env=self.site.environment,
                   **USER, **options)

    def expect(self, pattern):
        """Waits for a pattern in the unread part of the log, and returns the text up to there."""
        found = self.daemon.wait_for(lambda: re.search(pattern, self.daemon.log()[self.read:], re.M), pattern)
        self.read += found.end()
        return found.string[:found.end()]

    def expect_version(self, version, queue="orders"):
        self.site.publish(queue, "", message_id=f"m{self.read}")
        self.assertTrue(self.expect(r"runs version \d+").endswith(f"version {version}"), self.daemon.log())

    def test_it_migrates_checks_and_tells_what_happens_to_each_message(self):
        self.assertRegex(self.start(), "(?s)migrated.*chmod o=.*schema and handler are ready")
        self.site.publish("orders", "", message_id="17")
        self.expect(r'^\d\d:\d\d:\d\d orders +\|   "17" runs version 1$')
        self.expect("message 17: done$")
        self.site.publish("orders", "", message_id="17")
        self.expect("message 17: duplicate$")
        self.site.publish("orders", "", message_id="bad")
        self.expect("warning: message bad: parked: rejected: no such customer$")
        self.assertIn("consuming", self.command(self.inboxctl, "status", status=None).stdout)
        self.command(self.inboxctl, "restart", "orders")
        self.assertIn("already running", self.command(self.inboxd, "--dev", status=75).stderr)

    def test_done_names_the_kind_of_message_and_a_missing_key(self):
        self.configure(orders=self.consumer("orders", "app") |
                       {"route": "json:/pattern", "routes": {"#": {}}, "on_missing_key": "process"})
        self.start()
        self.site.publish("orders", {"pattern": "placed"}, message_id="17")
        self.assertIn("message 17: done: placed\n", self.expect("done.*\n"))
        self.site.publish("orders", {"pattern": "paid"})
        self.assertIn("message without a key: done: paid\n", self.expect("done.*\n"))

    def test_an_installation_takes_the_configuration_of_production(self):
        self.place("local/sbin/inboxd", "local/bin/inboxctl", "local/lib/inboxd/handlers")
        role = self.site.role("_run")
        self.site.ctl("migrate", "--grant-run", role)
        self.configure({"runtime_directory": "/run/inboxd-shop", "log": {"format": "json", "level": "error"},
                        "database": {"conninfo": self.site.conninfo(role)}}, orders=self.consumer("orders", "app"))
        self.assertNotIn("migrat", self.start())
        self.command(self.inboxctl, "restart", "orders")
        self.expect_version(1)

    def test_a_database_that_is_down_ends_the_start(self):
        self.configure({"database": {"conninfo": self.site.conninfo(port=self.site.reserve_port())}},
                       orders=self.consumer("orders", "app"))
        self.assertRegex(self.command(self.inboxd, "--dev", status=69).stderr, "migration failed.*refused")

    def test_the_end_of_a_program_does_not_read_like_a_retry_of_its_message(self):
        self.start()
        self.site.publish("orders", "", message_id="fatal")
        self.assertIn("ended during the last message; the worker takes no messages until it recovers",
                      self.expect("worker down.*\n"))

    def test_a_save_recovers_from_a_syntax_error(self):
        self.save("app/shop.py", "VERSION = = 1")
        self.assertIn("SyntaxError", self.start(until="worker down"))
        self.save("app/shop.py", "VERSION = 2")
        self.expect("restarted")
        self.expect_version(2)
        self.save("app/shop.py", "VERSION = = 3")
        self.assertIn("|     VERSION = = 3\n", self.expect("restart failed"))
        self.expect_version(2)
        self.save("app/shop.py", "VERSION = 4")
        self.expect("restarted")
        self.expect_version(4)

    def test_a_save_replaces_all_workers_at_once(self):
        self.configure(orders=self.consumer("orders", "app") | {"workers": 3})
        self.start()
        self.command(self.inboxctl, "restart", "orders")  # This waits until all workers are ready.
        self.expect("restarted")
        # The probe starts alone.  Each later program waits until all three have begun.
        self.save("app/shop.py", "import glob, os, time; VERSION = 2; open(f'{os.getpid()}.pid', 'w')\n"
                  "while 1 < len(glob.glob('*.pid')) < 4: time.sleep(0.02)")
        self.expect("restarted")
        self.expect_version(2)
        self.assertEqual(len(list(self.home.glob("app/*.pid"))), 4)
        self.assertNotIn("warning", self.daemon.log().partition("source changed")[2])

    def test_saves_in_quick_succession_are_not_taken_for_a_loop(self):
        self.start()
        for version in range(2, 8):
            self.save("app/shop.py", f"VERSION = {version}")
            self.expect("restarted")
            self.expect_version(version)

    def test_only_source_files_restart_and_only_their_consumer(self):
        shutil.copytree(self.home / "app", self.home / "other")
        self.save("app/env/pyvenv.cfg")
        self.configure(orders=self.consumer("orders", "app"), mail=self.consumer("mail", "other"))
        self.start()
        for name in ["__pycache__/shop.pyc", "var/cache/dev/Container.php", "logs/a.yaml", "debug.log", "state.json",
                     "node_modules/a/a.js", "vendor/a.php", "env/lib/a.py", ".git/hooks/a.sh", ".#shop.py"]:
            self.save(f"app/{name}")
        for number in range(50):
            self.save(f"other/dist/cache/{number}.js")
        self.assertNotRegex(self.expect("mail +restarted"), "orders +source changed")
        (self.home / "other/dist/cache/0.js").unlink()
        self.expect("mail +source changed$")
        self.assertLess(self.daemon.log().count("source changed"), 5)

    def test_a_program_that_writes_a_source_file_does_not_restart_for_ever(self):
        self.start()
        self.save("app/shop.py", "import os; VERSION = 2; open(f'made{os.getpid()}.py', 'w')")
        self.expect(r"change ignored \(file .*/made\d+.py")
        self.expect_version(2)

    def test_the_configuration_is_reloaded_when_it_and_its_programs_are_right(self):
        self.start()
        self.save("app/conf.d/more.yaml", "no_such_option: 1")
        self.assertRegex(self.expect("reload refused"), "(?s)inboxd +reloading.*no_such_option")
        self.save("app/conf.d/more.yaml", "stop_timeout: 20s")
        self.assertNotIn("source changed", self.expect("reloaded"))
        self.save("app/shop.py", "VERSION = = 2")
        self.configure(orders=self.consumer("orders", "app"), mail=self.consumer("mail", "app"))
        self.expect("reload refused")
        self.save("app/shop.py", "VERSION = 3")
        self.expect("mail +consuming")
        self.expect_version(3, "mail")

    def test_a_slow_batch_is_explained(self):
        self.start()
        self.site.publish("orders", "", message_id="slow")
        self.assertIn("or its program is still starting", self.expect("slow batch.*\n"))

    def test_ctrl_c_does_not_wait_for_a_long_message(self):
        self.save("app/shop.py", "import os; VERSION = os.environ['RUNTIME_DIRECTORY']")
        self.start()
        self.site.publish("orders", "", message_id="slow")
        runtime = Path(self.expect("runs version .*\n").split()[-1])
        self.assertTrue(runtime.exists())
        self.daemon.send_signal(signal.SIGINT)
        self.assertEqual(self.daemon.wait(20), 0)
        self.assertFalse(runtime.exists())
