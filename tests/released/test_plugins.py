# SPDX-License-Identifier: MIT
"""The plugins of the last release work as binaries and as source, and so do the builds that its daemon has kept."""
import itertools
import json
import os
import re
import shutil
import unittest

import breaks
import release
from harness import ROOT, Site, present, run
from record_plugins import KEPT, LANGUAGES, Shop

BUILD_S = 600


class Project:
    """A binary is built with the headers and bindings of the release, and a source with the present ones."""
    language = form = None

    def setUp(self):
        self.site = self.enterContext(Site("plugins"))
        self.project = shutil.copytree(breaks.recording() / "plugins" / self.language, self.site.directory / "orders")
        include = release.last() / "include"
        if self.form == "source":
            include, new = ROOT / "src/include", self.site.directory / "new"
            run([present().inboxctl, "init", self.language, new])
            for binding in new.glob("*/inboxd.*"):
                shutil.copy(binding, self.project / binding.relative_to(new))
        # Go's cache does not notice a changed header, but it notices another path.
        include = shutil.copytree(include, self.site.directory / "include")
        (self.project / "inboxd.pc").write_text(f"Name: inboxd\nDescription:\nVersion: 0\nCflags: -I{include}\n")

    def make(self, *targets):
        env = {name: value for name, value in os.environ.items() if not name.startswith(("MAKE", "MFLAGS"))}
        env |= {"PKG_CONFIG_PATH": str(self.project), "PATH": f"{present().directory}:{env['PATH']}"}
        return run(["make", "-C", self.project, *targets], env=env, timeout=BUILD_S).stdout

    def test_the_project_passes_its_own_tests(self):
        self.assertEqual(re.findall(r"(?m)^outcome +(\w+)", self.make("test")),
                         ["done", "duplicate", "reject", "reject", "done"])

    def test_the_daemon_gets_the_same_answers_from_the_probe(self):
        site, (probe, source) = self.site, LANGUAGES[self.language]
        shutil.copy(breaks.recording() / "plugins/probe" / probe, self.project / source)
        self.make()
        site.sql("CREATE TABLE seen (n integer PRIMARY KEY CHECK (n > 0)); INSERT INTO seen VALUES (1)")
        (site.directory / "token").touch(0o600)
        (site.directory / "token").write_text("sesame\n")
        site.declare("probe", "out")
        site.configure({"handlers": {"directory": self.project}, "consumers": {"probe": {
            "queue": "probe", "handler": "orders", "outbox": True, "options": {"token": "token"},
            "retry": {"immediate": 0, "delays": []}, "breaker": {"failures": 1000}}}})
        site.ctl("migrate")
        daemon = site.start()
        cases = json.loads((breaks.recording() / "plugins/cases.json").read_text())
        for number, (what, value, _) in enumerate([*cases, ("publish", [1], None)]):
            site.publish("probe", {"do": what, "v": value}, message_id=str(number), headers={"h": "x"})
        site.settle(daemon, "probe")
        for number, (what, value, expected) in enumerate(cases):
            with self.subTest(f"{what} {value}"[:60]):
                if isinstance(expected, list):
                    self.assertEqual(site.value("SELECT messaging.result('probe', %s::text)::json", number), expected)
                else:
                    self.assertRegex(site.value("SELECT detail FROM messaging.parked_view WHERE key = %s::text",
                                                number), expected)
        self.assertEqual(json.loads(daemon.wait_for(lambda: site.take("out"), "its message")[0][2]), {"v": [1]})
        self.assertIn("inboxd_plugin_things_total", site.ctl("metrics").stdout)


class Kept(unittest.TestCase):
    folder = release.last() / "plugins"

    def setUp(self):
        if not (self.folder / KEPT).exists():
            self.skipTest("the builds were recorded on another architecture")
        self.shop = self.enterContext(Shop())
        run(["tar", "-xf", self.folder / KEPT, "-C", self.shop.directory])

    def test_a_rollback_holds_and_the_build_before_it_runs_with_its_library(self):
        shop = self.shop
        daemon = shop.start().wait_until_ready()
        self.assertEqual(shop.price(daemon), 2)
        recorded = json.loads((self.folder / "kept.json").read_text())
        shown = json.loads(shop.builds())
        self.assertEqual([{name: row[name] for name in recorded[0]} for row in shown], recorded)
        shop.ctl("rollback", "shop")
        self.assertEqual(shop.price(daemon), 1)

    def test_a_kept_build_runs_instead_of_a_refused_file(self):
        (self.shop.handlers / "shop.so").write_text("not an object")
        self.assertEqual(self.shop.price(self.shop.start()), 2)


def load_tests(loader, suite, _pattern):
    """In a quick run, the languages take turns."""
    for (number, language), form in itertools.product(enumerate(LANGUAGES), ("binary", "source")):
        if release.has_turn(number):
            suite.addTests(loader.loadTestsFromTestCase(type(
                f"Project_{language.replace('+', 'x')}_{form}", (Project, unittest.TestCase),
                {"__module__": __name__, "language": language, "form": form})))
    return suite
