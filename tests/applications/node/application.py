# SPDX-License-Identifier: MIT
"""The shop in NestJS with TypeORM."""
import atexit
import functools
import os
import shutil
import subprocess
import tempfile

from stage import PREFIX

HERE = os.path.dirname(os.path.abspath(__file__))
ADAPTER = f"{PREFIX}/share/nodejs/inboxd"
LAUNCHER = f"{ADAPTER}/bin/nestjs.js"


@functools.cache
def packages():
    return subprocess.run([f"{HERE}/../../npm.sh", HERE], check=True, text=True, stdout=subprocess.PIPE).stdout.strip()


def tsc(directory, *arguments):
    done = subprocess.run(["node", f"{packages()}/typescript/bin/tsc", *arguments], cwd=directory, text=True,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    assert done.returncode == 0, done.stdout


@functools.cache
def project():
    """A folder outside the checkout with the compiled applications, and with its own copy of the adapter."""
    root = tempfile.mkdtemp(prefix="inboxd-node.")
    atexit.register(shutil.rmtree, root)
    os.symlink(packages(), f"{root}/node_modules")
    directory = f"{root}/project"
    shutil.copytree(HERE, directory)
    shutil.copytree(ADAPTER, f"{directory}/node_modules/inboxd")
    tsc(directory)
    return directory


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
        return self.stage.start("node", "dist/shop/main.js", cwd=self.directory)

    def consumer(self):
        return consumer(LAUNCHER, "dist/shop/main.js")
