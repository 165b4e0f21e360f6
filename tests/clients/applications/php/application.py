# SPDX-License-Identifier: MIT
"""Drives the Symfony shop for the contest and the tests."""
import json
import os

from stage import PREFIX

HERE = os.path.dirname(os.path.abspath(__file__))
CONSOLE = os.path.join(HERE, "shop", "bin", "console")
ADAPTER = f"{PREFIX}/share/php/Inboxd"


class Application:
    name = "Symfony"

    def __init__(self, stage):
        self.stage = stage
        stage.environment.setdefault("ADAPTER", f"{ADAPTER}/autoload.php")
        stage.environment.setdefault("APP_CACHE_DIR", os.path.join(stage.directory, "cache"))

    def publish(self, ids):
        path = os.path.join(self.stage.directory, "ids.json")
        with open(path, "w", encoding="utf-8") as file:
            json.dump(list(ids), file)
        self.stage.run("php", CONSOLE, "shop:place", path)

    def worker(self):
        """Symfony's own worker waits for the broker's confirm of what it sends."""
        return self.stage.spawn("php", CONSOLE, "messenger:consume", "async", "--sleep=0.05",
                                variables={"AMQP_OPTIONS": "confirm_timeout=30"})

    def consumer(self, *arguments):
        command = ["php", CONSOLE, "inboxd:consume", *(arguments or ["async"])]
        return f"handler: exec\noutbox: true\noptions: {{command: {json.dumps(command)}, long_running: true}}\n"
