# SPDX-License-Identifier: MIT
"""Runs `make run` of a new project as a user without privileges.  Nothing may warn."""
import json
import os
import re
import shutil
import signal
import socket
import subprocess
import tempfile
import time
import unittest
import urllib.request
from pathlib import Path

from pages import ROOT

DEADLINE_S = 240
LANGUAGE = os.environ.get("PROJECT_LANGUAGE", "c")
USER = {"user": "nobody", "group": "nogroup", "extra_groups": []} if os.geteuid() == 0 else {}


def free_ports(count):
    """Returns the first of some consecutive ports, below those that the kernel gives to clients."""
    for first in range(20000 + os.getpid() % 500 * 20, 32000, count):
        try:
            for port in range(first, first + count):
                socket.create_server(("127.0.0.1", port)).close()
            return first
        except OSError:
            continue
    raise AssertionError("no ports are free")


class Project(unittest.TestCase):
    def setUp(self):
        self.home = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="inboxd-project.", dir="/tmp")))
        self.home.chmod(0o755)
        build, prefix, port = (ROOT / os.environ["INBOXD_TEST_BUILD"]), self.home / "prefix", free_ports(5)
        for source, place in [("inboxctl", "bin"), ("inboxd", "sbin"),
                              *((f"handlers/{name}.so", "lib/inboxd/handlers") for name in ("sql", "exec", "http"))]:
            (prefix / place).mkdir(parents=True, exist_ok=True)
            shutil.copy(build / source, prefix / place)
        shutil.copytree(ROOT / "src/include", prefix / "include")
        (prefix / "lib/pkgconfig").mkdir()
        (prefix / "lib/pkgconfig/inboxd.pc").write_text(
            f"Name: inboxd\nDescription:\nVersion: 0\nCflags: -I{prefix}/include\n")
        if USER:
            shutil.chown(self.home, USER["user"])
        self.options = {"cwd": self.home, "text": True, "stdin": subprocess.DEVNULL, **USER, "env": {
            "PATH": f"{prefix}/bin:{os.environ['PATH']}", "HOME": str(self.home), "LANG": "C.UTF-8",
            "AMQP_PORT": str(port), "PG_PORT": str(port + 3), "WEB_PORT": str(port + 4)}}

    def execute(self, *command, check=True):
        done = subprocess.run(command, capture_output=True, timeout=DEADLINE_S, **self.options)
        self.assertTrue(done.returncode == 0 or not check, f"{command}\n{done.stdout}{done.stderr}")
        return done.stdout + done.stderr

    def stop(self, service):
        os.killpg(service.pid, signal.SIGINT)
        service.wait(DEADLINE_S)
        deadline = time.monotonic() + DEADLINE_S
        while subprocess.run(["pgrep", "-s", str(service.pid), "-r", "RSD"], capture_output=True).returncode == 0:
            self.assertLess(time.monotonic(), deadline, "Ctrl-C leaves processes behind")
            time.sleep(0.1)

    def test_the_first_message_has_its_follow_up_and_nothing_warns(self):
        self.execute("inboxctl", "init", LANGUAGE, "shop")
        self.options["cwd"] = self.home / "shop"
        log = self.home / "log"
        with log.open("w") as output:
            service = subprocess.Popen(["make", "test", "run"], stdout=output, stderr=output, start_new_session=True,
                                       **self.options)
        self.addCleanup(self.stop, service)
        deadline = time.monotonic() + DEADLINE_S
        while not re.search("order.booked.*: done", log.read_text().partition("tests passed")[2]):
            self.assertTrue(service.poll() is None and time.monotonic() < deadline, log.read_text()[-3000:])
            time.sleep(0.2)
        self.assertIn("would charge 120 cents", log.read_text())
        said = [self.execute("inboxctl", "-c", "inboxd.yaml", "status"),
                self.execute("inboxctl", "-c", "inboxd.yaml", "doctor"),
                self.execute(self.home / "prefix/sbin/inboxd", "-c", "inboxd.yaml", "--check", "--connect"),
                log.read_text()]
        for text in said:
            self.assertNotRegex(text, r"(?im)^(warning|error)|(warning|error):")
        self.assertEqual(json.loads(self.execute("inboxctl", "-c", "inboxd.yaml", "parked", "--json")), [])
        with urllib.request.urlopen(f"http://127.0.0.1:{self.options['env']['WEB_PORT']}/") as page:
            self.assertIn(b"<html", page.read())
