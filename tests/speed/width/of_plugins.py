# SPDX-License-Identifier: MIT
"""Has a row for each kind of call of the plugin API in each language.  The size is the number of elements of a body."""
import functools
import os
import shutil

from harness import ROOT, present, run, shared
from meters import peak_mib
from rows import row
from stage import Stage

PLACES = {"c": ("c", "items.c"), "c++": ("cc", "items.cc"), "rust": ("rs", "src/lib.rs"), "go": ("go", "main.go")}
MESSAGES = 20


def built(language):
    """Returns the directory in which a new project of the language has built items.so."""
    def build(directory):
        suffix, place = PLACES[language]
        ours = Stage.chosen or present()
        text = (ROOT / "conf/inboxd.pc.in").read_text().replace("@INCLUDEDIR@", str(ours.source / "src/include"))
        (directory / "inboxd.pc").write_text(text.replace("@VERSION@", "0"))
        run([ours.inboxctl, "init", language, directory / "items"])
        shutil.copy(ROOT / f"tests/speed/width/items/items.{suffix}", directory / "items" / place)
        inherited = {name: value for name, value in os.environ.items() if not name.startswith(("MAKE", "MFLAGS"))}
        run(["make", "-C", directory / "items"], env=inherited | {"PKG_CONFIG_PATH": str(directory)}, timeout=600)
    return shared("items_" + PLACES[language][0], build) / "items"


@functools.cache
def cost_of(language, action, count):
    """Only "read" and "unmarshal" get their elements in the body."""
    items = [{"id": f"item {n}", "name": "a pen", "unit": "box"} for n in range(count)]
    body = {"do": action, "count": count, "items": items if action in ("read", "unmarshal") else []}
    with Stage() as stage:
        stage.run({"handlers": {"directory": built(language)}}, handler="items", options=None,
                  max_result_bytes="64MiB", worker={"memory_max": "4GiB"})
        cost = stage.backlog([body] * MESSAGES)
        assert stage.count("messaging.inbox") == MESSAGES, stage.ctl("parked", "list").stdout
        cost.memory = peak_mib(*stage.daemon.pids("worker"))
        return cost


def beside(language, action, name, size, unit="processor", limit=10, yardstick=("C", "c", None)):
    title, other, other_action = yardstick
    row(f"{language}: {name}", title, unit, size, limit)(
        lambda count: (cost_of(language, action, count), cost_of(other, other_action or action, count)))


for each in "c++", "rust", "go":
    beside(each, "read", "read three members of each element", 5000)
    beside(each, "build", "build JSON from small objects", 12000)
    beside(each, "build", "build JSON, memory", 12000, "memory", 1.5 if each == "c++" else 10)
    beside(each, "query", "read rows", 5000)
    beside(each, "queue", "queue statements", 100)
beside("go", "read", "read, beside encoding/json", 5000, limit=1, yardstick=("encoding/json", "go", "unmarshal"))
beside("c", "queue", "queue statements", 100, yardstick=("one statement for all rows", "c", "insert"))
