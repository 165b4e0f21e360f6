# SPDX-License-Identifier: MIT
"""Gives the tests what the author of a plugin has: compilers, a database, and a daemon with a directory."""
import json
import os
import re
import shutil
import unittest
from pathlib import Path

from harness import ROOT, Site, present, run, shared

HERE = Path(__file__).parent
SOURCES = {"c": ("{}.c", "{}.c"), "c++": ("{}.cc", "{}.cc"), "rust": ("{}.rs", "src/lib.rs"),
           "go": ("{}.go", "main.go")}
BUILD_S = 600
DEBIANS_CRATES = 'source.crates-io.replace-with = "debian"\nsource.debian.directory = "/usr/share/cargo/registry"\n'


def environment():
    """Returns the variables with which the Makefile of a new project finds this inboxd."""
    def fill(directory):
        text = (ROOT / "conf/inboxd.pc.in").read_text().replace("@INCLUDEDIR@", str(ROOT / "src/include"))
        (directory / "inboxd.pc").write_text(text.replace("@VERSION@", "0").replace("@HANDLERDIR@", ""))
        (directory / "config.toml").write_text(DEBIANS_CRATES)
    inherited = {name: value for name, value in os.environ.items() if not name.startswith(("MAKE", "MFLAGS"))}
    return inherited | {"PKG_CONFIG_PATH": str(shared("pkg-config", fill)),
                        "CARGO_HOME": str(shared("pkg-config", fill)),
                        "PATH": f"{present().directory}:{os.environ['PATH']}"}


def source_of(name, language):
    """Returns the source of the plugin in the folder `name`, and its place in a project."""
    source, place = SOURCES[language]
    return HERE / name / source.format(name), place.format(name)


def built(name, language, *variables):
    """Returns NAME.so, as a new project of the language builds it."""
    def build(directory):
        source, place = source_of(name, language)
        run([present().inboxctl, "init", language, directory / name])
        shutil.copy(source, directory / name / place)
        (directory / name / "main_test.go").unlink(missing_ok=True)
        if language == "rust" and "serde" not in source.read_text():
            package = directory / name / "Cargo.toml"
            package.write_text(package.read_text().replace('default = ["serde"]', ""))
        run(["make", "-C", directory / name, *variables], env=environment(), timeout=BUILD_S)
    return shared(re.sub(r"[^\w+]", "_", f"{name} {language} {variables}"), build) / name / f"{name}.so"


def probe(language, *variables):
    return built("probe", language, *variables)


def line_of(text, mark):
    return next(n for n, line in enumerate(text.splitlines(), 1) if re.search(rf"at: {mark}\b", line))


def plugin(body, front="", more=""):
    """Returns a source in C whose callback has this body."""
    return (f"#include <inboxd/plugin.h>\n#include <assert.h>\n#include <stdio.h>\n#include <stdlib.h>\n"
            f"#include <unistd.h>\n{front}\nstatic int handle(inboxd_context *in)\n{{\n{body}\n"
            f"return INBOXD_DONE;\n}}\nINBOXD_PLUGIN(.handle = handle, {more})\n")


def booking(value, version, front="", more=""):
    """Returns a source that writes a value into the table `booked`."""
    return plugin(f'inboxd_queue(in, "INSERT INTO booked VALUES ($1, $2)", inboxd_get(in, "message_id"), {value});',
                  front, f'.version = "{version}", {more}')


def documents(text):
    """Returns the JSON values that follow each other in a text."""
    decoder, found = json.JSONDecoder(), []
    while text := text.lstrip():
        value, end = decoder.raw_decode(text)
        found.append(value)
        text = text[end:]
    return found


class Author(unittest.TestCase):
    def setUp(self):
        self.site = self.enterContext(Site("plugins"))
        self.handlers = self.site.directory / "handlers"
        self.handlers.mkdir(mode=0o755)
        for name in "tmp", "state":
            (self.site.directory / name).mkdir()
        self.site.environment["TMPDIR"] = str(self.site.directory / "tmp")
        self.site.sql("CREATE TABLE seen (n integer PRIMARY KEY CHECK (n > 0)); INSERT INTO seen VALUES (1); "
                      "CREATE TABLE booked (id text, value bigint)")
        self.configure()
        self.site.ctl("migrate")
        self.sent = 0

    def configure(self, more=None, **options):
        """The consumer c runs p.so.  `more` has further consumers."""
        consumer = {"queue": "c", "handler": "p", "retry": {"immediate": 0, "delays": []}, "crash_limit": 1,
                    "history": {"keep": "1d"}} | options
        self.site.declare("c", *(more or {}))
        self.site.configure({"handlers": {"directory": [self.handlers, self.site.build.handlers]},
                             "state_directory": self.site.directory / "state",
                             "consumers": {"c": consumer} | (more or {})})

    def compile(self, text, *flags, name="p", compiler="cc"):
        """Replaces NAME.so in the directory of handlers, and returns its path."""
        source, new = self.site.directory / f"{name}.c", self.site.directory / f"{name}.so"
        source.write_text(text)
        run([compiler, "-g", "-O1", "-shared", "-fPIC", "-I", ROOT / "src/include", "-o", new, source, *flags])
        return new.replace(self.handlers / new.name)

    def message(self, content):
        path = self.site.directory / "test.json"
        path.write_text(content if isinstance(content, str) else json.dumps(content))
        return path

    def attempt(self, body, *arguments, status=0, front=(), **options):
        """Runs `inboxctl try` on one message.  Returns its report, with the standard error as "stderr"."""
        file = self.message({"properties": {"message_id": "m"}, "body": body})
        done = run([*front, self.site.build.inboxctl, "-c", self.site.config, "try", "--json", *arguments, "c", file],
                   status, **{"env": self.site.environment, "timeout": BUILD_S} | options)
        reports = documents(done.stdout)
        return {name: value for report in reports for name, value in report.items()} | {"stderr": done.stderr}

    def start(self, **variables):
        self.daemon = self.site.start(**variables).wait_until_ready()

    def send(self, body="{}", count=1, queue="c"):
        """Sends messages, waits for their acknowledgement, and returns the id of the last one."""
        for _ in range(count):
            self.sent += 1
            self.site.publish(queue, body, message_id=f"m{self.sent}")
        self.site.settle(self.daemon, queue)
        return f"m{self.sent}"

    def booked(self, queue="c"):
        return self.site.value("SELECT value FROM booked WHERE id = %s", self.send(queue=queue))

    def json(self, *arguments, **options):
        return json.loads(self.site.ctl(*arguments, "--json", **options).stdout)

    def parked(self, key):
        """Waits until the message is parked for good, and returns what `parked show` knows."""
        found = self.daemon.wait_for(lambda: self.site.sql(
            "SELECT id FROM messaging.parked_view WHERE key = %s AND state <> 'retry'", key), "a parked message")
        return self.json("parked", "show", found[0][0])

    def events(self, name):
        return [line for line in self.daemon.log().splitlines() if f"event={name} " in line]
