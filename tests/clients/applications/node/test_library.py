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
    def test_a_timestamp_stays_and_a_late_publish_causes_a_warning(self):
        stage = self.stage
        stage.deploy(consumer("dist/cases/plain.js"))
        at = datetime.datetime(2026, 1, 2)
        self.send("", type="echo", headers={"at": at})
        stage.start()
        self.assertEqual(self.receive()[0].headers["at"], at)
        self.send("", type="late")
        stage.wait_for(lambda: "too late" in stage.log())
        self.send("")
        stage.wait_for(lambda: "publish was called after its message was done" in stage.log())
        self.assertEqual(stage.parked(), [])

    def test_no_message_is_done_before_its_work_has_run(self):
        stage = self.stage
        stage.deploy(consumer("dist/cases/plain.js"))
        self.send("", type="dropped")
        stage.start()
        stage.wait_for(lambda: stage.count("mails") != 0)
        self.assertEqual(stage.count("mails"), 3)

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
        tsc(directory, "--ignoreConfig", "--strict", "--allowJs", "--checkJs", "--noEmit", "--noUnusedLocals",
            "--skipLibCheck", "--module", "nodenext", "--target", "es2025", "--types", "node", *files)

    def test_it_has_the_version_of_inboxd(self):
        with open(f"{ADAPTER}/package.json", encoding="utf-8") as file:
            self.assertIn(json.load(file)["version"], self.stage.run(f"{PREFIX}/sbin/inboxd", "--version").stdout)

    def test_the_shop_runs_from_the_packed_file(self):
        stage = self.stage
        stage.run("make", "-C", f"{HERE}/../../../..", "node-adapter-package", f"ADAPTER_PACKAGES={stage.directory}")
        directory = f"{project()}/../packed"
        shutil.copytree(f"{project()}/dist", f"{directory}/dist")
        stage.run("npm", "install", "--offline", "--no-audit", "--prefix", ".", *glob.glob(f"{stage.directory}/*.tgz"),
                  cwd=directory)
        stage.deploy(consumer("node_modules/.bin/inboxd-nestjs", "dist/shop/main.js", options="workers: 1\n",
                              directory=os.path.abspath(directory)))
        stage.start()
        Application(stage).publish(["a"])
        stage.wait_for(lambda: stage.count("mails") == 1)
