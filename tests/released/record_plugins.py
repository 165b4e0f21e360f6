# SPDX-License-Identifier: MIT
"""Records the plugins of a release, for test_plugins.py.  It writes these files in plugins/:

LANGUAGE/            the project that `inboxctl init` makes, with the release's binding
probe/, cases.json   the plugins that use the whole binding, and what the release's tests expect of them
kept-MACHINE.tar.gz  the handler directory and the kept builds of a daemon, after a rollback from version 3 to 2
"""
import os
import platform
import shutil
import sys

from harness import Site, run

# Each language has the name of its probe, and the source in a project that the probe replaces.
LANGUAGES = {"c": ("probe.c", "orders.c"), "c++": ("probe.cc", "orders.cc"), "rust": ("probe.rs", "src/lib.rs"),
             "go": ("probe.go", "main.go")}
KEPT = f"kept-{platform.machine()}.tar.gz"
# The price comes from a shared library, which is part of the build.
PLUGIN = """#include <inboxd/plugin.h>
long price(void);
static int handle(inboxd_context *in)
{
        inboxd_queue(in, "INSERT INTO booked VALUES ($1, $2)", inboxd_get(in, "message_id"), price());
        return INBOXD_DONE;
}
INBOXD_PLUGIN(.handle = handle, .version = VERSION)
"""


class Shop(Site):
    """Runs a plugin that books its version as the price."""

    def __init__(self, build=None):
        super().__init__("builds", build)
        self.handlers = self.directory / "handlers"
        for directory in self.handlers, self.directory / "state":
            directory.mkdir(mode=0o755)
        self.sql("CREATE TABLE booked (id text, price bigint)")
        self.declare("shop")
        self.configure({"handlers": {"directory": self.handlers}, "state_directory": self.directory / "state",
                        "consumers": {"shop": {"queue": "shop", "handler": "shop"}}})
        self.ctl("migrate")

    def install(self, version):
        compiler = ["cc", "-Os", "-s", "-shared", "-fPIC", "-x", "c", "-", "-o"]
        run([*compiler, self.handlers / "libprice.so", "-Wl,-soname,libprice.so"],
            input=f"long price(void) {{ return {version}; }}")
        run([*compiler, self.handlers / "shop.so", f'-DVERSION="{version}"', "-I", self.build.source / "src/include",
             f"-ffile-prefix-map={self.build.source}=.", "-L", self.handlers, "-lprice", "-Wl,-rpath,$ORIGIN"],
            input=PLUGIN)

    def builds(self):
        return self.ctl("--json", "builds").stdout.replace(f"{self.directory}/", "")

    def price(self, daemon):
        id = str(self.count("booked"))
        self.publish("shop", "{}", message_id=id)
        self.settle(daemon, "shop")
        return self.value("SELECT price FROM booked WHERE id = %s", id)


def record_builds(build, out):
    with Shop(build) as shop:
        for version in 1, 2, 3:
            shop.install(version)
            daemon = shop.start().wait_until_ready()
            assert shop.price(daemon) == version
            daemon.wait_for(lambda: f'"{version}"' in shop.builds(), "an accepted build")
            if version == 3:
                shop.ctl("rollback", "shop")
                (out / "kept.json").write_text(shop.builds())
            assert daemon.stop() == 0
        run(["tar", "-czf", out / KEPT, "--owner=0", "--group=0", "-C", shop.directory, "handlers", "state/builds"])


def record(build, out):
    tests, out = build.source / "tests/features/plugins", out / "plugins"
    shutil.copytree(tests / "probe", out / "probe")
    for language in LANGUAGES:
        run([build.inboxctl, "init", language, out / "orders"])
        config = (out / "orders").rename(out / language) / "inboxd.yaml"
        config.with_name("web-tokens").unlink(missing_ok=True)
        config.write_text(config.read_text().replace(str(build.handlers), "/usr/lib/inboxd/handlers"))
    cases = run([sys.executable, "-Bc", "import json, test_languages as t; [print(json.dumps(c)) for c in t.CASES]"],
                cwd=tests, env=os.environ | {"PYTHONPATH": str(build.source / "tests")}).stdout
    (out / "cases.json").write_text("[" + ",\n".join(cases.splitlines()) + "]\n")
    record_builds(build, out)
