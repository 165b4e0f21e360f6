# SPDX-License-Identifier: MIT
"""Drives the Celery shops for the contest and the tests."""
import json
import os

from stage import PREFIX

HERE = os.path.dirname(os.path.abspath(__file__))
ADAPTER = f"{PREFIX}/share/inboxd/python"
TMPDIR = os.environ["INBOXD_TEST_SHARED"]
# Another interpreter brings other versions of the frameworks.
PYTHON = os.environ.get("INBOXD_TEST_PYTHON", "/usr/bin/python3")
FOR_CELERY = "key: ['first:header:inboxd-id|header:id', header:retries]\nnot_before: header:eta\noutbox: true\n"


def program(*command, options=""):
    return (f"handler: exec\noptions:\n  command: {json.dumps([PYTHON, *map(str, command)])}\n  long_running: true\n"
            f"  directory: {HERE}\n  environment: {{PYTHONPATH: {ADAPTER}, TMPDIR: {TMPDIR}}}\n{options}")


class Application:
    name, module = "Celery, Django", "shop"

    def __init__(self, stage):
        self.stage = stage

    def call(self, code):
        """Runs code as a part of the application that has `app`.  Returns what it prints."""
        return self.stage.run(PYTHON, "-c", "from celery.app.utils import find_app\n"
                              f"app = find_app({self.module!r})\napp.loader.import_default_modules()\n{code}",
                              cwd=HERE).stdout

    def send(self, task, *arguments, **options):
        self.call(f"app.send_task({task!r}, {arguments!r}, **{options!r})")

    def publish(self, ids):
        path = os.path.join(self.stage.directory, "ids.json")
        with open(path, "w", encoding="utf-8") as file:
            json.dump(list(ids), file)
        self.call("import json\napp.conf.broker_transport_options = {}\nwith app.producer_or_acquire() as producer:\n"
                  f"  for each in json.load(open({path!r})):\n"
                  "    app.send_task('shop.tasks.book', (each, '12.50'), task_id=each, producer=producer)\n"
                  "  producer.channel.queue_declare(app.conf.task_default_queue, passive=True)")

    def worker(self, pool="--concurrency=1"):
        return self.stage.spawn(PYTHON, "-m", "celery", "-A", self.module, "worker", pool, "--without-gossip",
                                "--without-mingle", "--without-heartbeat", cwd=HERE, variables={"C_FORCE_ROOT": "1"})

    def consumer(self, *arguments):
        return FOR_CELERY + program("-m", "inboxd.celery", "-A", self.module, *arguments)


class Alchemy(Application):
    name, module = "Celery, SQLAlchemy", "alchemy"
