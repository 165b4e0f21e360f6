# SPDX-License-Identifier: MIT
"""Tests the library for plain consumers with Sequelize, and the package itself."""
import datetime
import glob
import json
import os
import shutil

from stage import PREFIX

from .application import ADAPTER, HERE, LAUNCHER, Application, consumer, project, tsc
from .common import Case


class Library(Case):
    def test_a_handler_writes_publishes_and_returns_a_result(self):
        stage = self.stage
        stage.deploy(consumer("dist/cases/plain.js", options="  result: true\nworkers: 1\n"))
        headers = {"n": 7, "bytes": b"\xff", "at": datetime.datetime(2026, 1, 2), "table": {"$type": "a", "b": [True]}}
        large = "ä€".encode() * 60000
        self.send(b"\xff\x00", type="echo", message_id="echo", headers=headers)
        self.send(large, type="echo", message_id="large")
        self.send('{"a": 1}', type="delay")
        self.send("the commit", type="hook")
        stage.start()
        (first, body), (_, other) = sorted([self.receive(), self.receive()], key=lambda each: len(each[1]))
        self.assertEqual((body, first.priority, other), (b"\xff\x00", 2, large))
        self.assertEqual({name: first.headers[name] for name in headers}, headers)
        stage.wait_for(lambda: self.column("SELECT id FROM orders") == ["after the commit"])
        self.assertEqual(json.loads(stage.sql("SELECT messaging.result('app', 'echo')")[0][0]),
                         {"attempt": 1, "hasKey": True})
        self.assertEqual(stage.sql("SELECT due_at > now() + '50 min', properties ->> 'content_type' "
                                   "FROM messaging.outbox_delayed"), [(True, "application/json")])
        self.send("", type="late")
        stage.wait_for(lambda: "too late" in stage.log())
        self.send("")
        stage.wait_for(lambda: "publish was called after its message was done" in stage.log())
        self.assertEqual(stage.parked(), [])

    def test_a_failure_is_rolled_back_and_has_a_reason(self):
        stage = self.stage
        stage.deploy(consumer("dist/cases/plain.js", options="workers: 1\nretry: {delays: [10m]}\n"))
        for kind in "retry", "reject", "throw", "delay":
            self.send("no JSON", type=kind)
        stage.start()
        stage.wait_for(lambda: len([row for row in stage.parked() if row[2]]) == 4)
        self.assertEqual(sorted((state, detail) for state, _, detail in stage.parked()), [
            ("failed", "never"), ("failed", "the body is not JSON"), ("waiting", "TypeError: two lines"),
            ("waiting", "not yet")])
        self.assertEqual(stage.sql("SELECT detail FROM messaging.parked_view WHERE next_at > now() + '1 hour'"),
                         [("not yet",)])
        self.assertEqual(stage.count("mails"), 0)
        self.assertRegex(stage.log(), r"at .*plain\.js:\d+")

    def test_a_message_knows_whether_its_failure_is_final(self):
        self.stage.deploy(consumer("dist/cases/plain.js", options="workers: 1\nbatch: {max: 20, time: 10s}\n"))
        for n in range(15):
            self.send("", type="reject" if n == 10 else "echo")
        self.stage.start()
        self.stage.wait_for(lambda: "rejects alone" in self.stage.log())
        self.assertRegex(self.stage.log(), "(?s)rejects in a batch.*rejects alone")

    def test_another_connection_is_refused(self):
        self.stage.deploy(consumer("dist/cases/plain.js", "DIRECT_URL"))
        self.assert_refused("does not lead through inboxd: connect to DATABASE_URL")

    def test_outside_inboxd_one_line_says_how_to_run_it(self):
        for command in ["dist/cases/plain.js"], [LAUNCHER, "dist/shop/main.js"]:
            done = self.stage.run("node", *command, cwd=project(), check=False)
            self.assertEqual(done.returncode, 78)
            self.assertRegex(done.stdout, r"\Ainboxd: .*long_running: true.*\n\Z")


class Package(Case):
    def test_the_types_are_right(self):
        directory = f"{project()}/adapter"
        shutil.copytree(ADAPTER, directory)
        # tsc would skip a script that has declarations beside it, unless it is named.
        files = [path for pattern in ("*.js", "*.d.ts", "*/*.js") for path in glob.glob(f"{directory}/{pattern}")]
        tsc(directory, "--strict", "--allowJs", "--checkJs", "--noEmit", "--noUnusedLocals", "--skipLibCheck",
            "--module", "nodenext", "--target", "es2022", "--types", "node", *files)

    def test_it_has_the_version_of_inboxd(self):
        with open(f"{ADAPTER}/package.json", encoding="utf-8") as file:
            self.assertIn(json.load(file)["version"], self.stage.run(f"{PREFIX}/sbin/inboxd", "--version").stdout)

    def test_the_shop_runs_from_the_packed_file(self):
        stage = self.stage
        stage.run("make", "-C", f"{HERE}/../../..", "node-adapter-package", f"ADAPTER_PACKAGES={stage.directory}")
        directory = f"{project()}/../packed"
        shutil.copytree(f"{project()}/dist", f"{directory}/dist")
        stage.run("npm", "install", "--offline", "--no-audit", "--prefix", ".", *glob.glob(f"{stage.directory}/*.tgz"),
                  cwd=directory)
        stage.deploy(consumer("node_modules/.bin/inboxd-nestjs", "dist/shop/main.js", options="workers: 1\n",
                              directory=os.path.abspath(directory)))
        stage.start()
        Application(stage).publish(["a"])
        stage.wait_for(lambda: stage.count("mails") == 1)
