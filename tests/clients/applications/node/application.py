# SPDX-License-Identifier: MIT
"""Drives the shop in NestJS with TypeORM."""
import functools
import os
import shutil

from harness import run, shared
from stage import PREFIX

HERE = os.path.dirname(os.path.abspath(__file__))
ADAPTER = f"{PREFIX}/share/nodejs/inboxd"
LAUNCHER = f"{ADAPTER}/bin/nestjs.js"


@functools.cache
def packages():
    return run([f"{HERE}/../../../harness/npm.sh", HERE], timeout=None).stdout.strip()


def tsc(directory, *arguments):
    run(["node", f"{packages()}/typescript/bin/tsc", *arguments], timeout=None, cwd=directory)


def project():
    """Returns a folder outside the checkout with the compiled applications, and with its own copy of the adapter."""
    def make(root):
        os.symlink(packages(), root / "node_modules")
        shutil.copytree(HERE, root / "project")
        shutil.copytree(ADAPTER, root / "project/node_modules/inboxd")
        tsc(root / "project")
    return str(shared("node", make) / "project")


def consumer(*command, options="", directory=None):
    return ("handler: exec\noutbox: true\noptions:\n  long_running: true\n"
            f"  command: [node, {', '.join(command)}]\n  directory: {directory or project()}\n{options}")


class Application:
    name = "NestJS"

    def __init__(self, stage):
        self.stage = stage
        self.directory = project()

    def publish(self, ids):
        path = os.path.join(self.stage.directory, "ids")
        with open(path, "w", encoding="utf-8") as file:
            file.writelines(f"{each}\n" for each in ids)
        self.stage.run("node", "dist/shop/publish.js", path, cwd=self.directory)

    def worker(self):
        return self.stage.spawn("node", "dist/shop/main.js", cwd=self.directory)

    def consumer(self):
        return consumer(LAUNCHER, "dist/shop/main.js")
