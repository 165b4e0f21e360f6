# SPDX-License-Identifier: MIT
"""Tests in Chromium that the builds of plugins are shown."""
import hashlib

import yaml

from harness import ROOT, run
from shop import Case, wait_for

SOURCE = """#include <inboxd/plugin.h>
static int handle(inboxd_context *in) { return INBOXD_DONE; }
INBOXD_PLUGIN(.handle = handle, .version = "<b>7")
"""


class Builds(Case):
    def test_a_consumer_and_its_messages_have_their_build(self) -> None:
        shop, b = self.begin()
        plugin = shop.directory / "p.so"
        run(["cc", "-shared", "-fPIC", "-I", ROOT / "src/include", "-o", plugin, "-x", "c", "-"], input=SOURCE)
        build = hashlib.sha256(plugin.read_bytes()).hexdigest()[:12]
        config = yaml.safe_load(shop.config.read_text())
        config["handlers"]["directory"] = str(shop.directory)
        config["consumers"]["orders"] |= {"handler": "p", "options": {}, "history": {"keep": "1d"}}
        shop.config.write_text(yaml.safe_dump(config))
        self.assertTrue(shop.process.reload())
        b.shows(f"Plugin p, build {build} (<b>7)")
        shop.send("a")
        wait_for(lambda: shop.count("messaging.history"), 1)
        plugin.touch()
        b.shows("outdated: its file or a library has changed")
        b.click("Search")
        for wanted, shown in ("other", "No message matches"), (build, f"build {build} (<b>7)"):
            b.fill("build", wanted)
            b.click("Find")
            b.shows(shown, "#timeline")
