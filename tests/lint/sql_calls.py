#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""`make lint-calls`: finds circles and upward calls among the files of sql/, and writers that bypass a table's owner.

    tests/lint/sql_calls.py FOLDER

A file uses another one if it calls one of its functions or reads one of its views.  The script also finds
functions that a role needs and is not granted.
"""
import re
import sys
from collections.abc import Iterator
from pathlib import Path

from calls import Graph, circles, new_graph

# From bottom to top.
LAYERS = ["functions/base", "views.sql", "functions/parked", "functions/lineage", "functions/records",
          "functions/scheduling", "functions/commands"]
OWNERS = {"inbox": ("functions/base/keys.sql", "src/inbox/dedup.c"), "parked": ("functions/parked/owner.sql",),
          "history": ("functions/records/history.sql",)}
# These two store a whole row of parked as their caller has composed it.  Only named transitions may call them, and
# readmit, which may change nearly any column.
STORES_ROW = re.compile(r"@schema@\.(?:settle|amend)_parked\(")
COMPOSERS = ("functions/parked/owner.sql", "functions/parked/transitions.sql", "readmit")
FUNCTION = re.compile(r"(?s)CREATE OR REPLACE FUNCTION @schema@\.(\w+)(.*?)(?=\n(?:CREATE|REVOKE|GRANT) |\Z)")
WRITE = r"\b(?:INSERT\s+INTO|UPDATE|DELETE\s+FROM|MERGE\s+INTO|TRUNCATE)\s+(?:ONLY\s+)?@(?:schema@)?\.%s\b"


def read(folder: Path) -> dict[str, str]:
    """Returns the text of each file without its comments."""
    paths = [*folder.glob("functions/**/*.sql"), *folder.glob("views.sql")]
    return {str(path.relative_to(folder)): re.sub(r"(?m)(^|\s)-- .*", "", path.read_text(encoding="utf-8"))
            for path in sorted(paths)}


def graph_of(files: dict[str, str]) -> Graph:
    homes: dict[str, set[str]] = {}
    for file, text in files.items():
        for name in re.findall(r"CREATE (?:OR REPLACE )?(?:FUNCTION|VIEW) @schema@\.(\w+)", text):
            homes.setdefault(name, set()).add(file)
    graph = new_graph()
    for file, text in files.items():
        for name in re.findall(r"@schema@\.(\w+(?=\()|\w+_view\b)", text):
            if name in homes and file not in homes[name]:
                graph[file][min(homes[name], key=layer_of)].add(name)
    return graph


def layer_of(file: str) -> int:
    return next((n for n, layer in enumerate(LAYERS) if f"{file}/".startswith(layer + "/")), len(LAYERS))


def findings(files: dict[str, str], programs: dict[str, str]) -> Iterator[str]:
    graph = graph_of(files)
    yield from (f"unlisted: {file} is in no folder of LAYERS" for file in files if layer_of(file) == len(LAYERS))
    for user, used in sorted(graph.items()):
        for other, names in sorted(used.items()):
            if layer_of(other) > layer_of(user):
                yield f"upwards: {user} uses of {other}: {' '.join(sorted(names))}"
    yield from circles(graph)
    for table, owners in OWNERS.items():
        for file, text in (files | programs).items():
            if not file.endswith(owners) and re.search(WRITE % table, text, re.IGNORECASE):
                yield f"writer: {file} writes {table}: call a function of {owners[0]}"
    for file, text in files.items():
        for name, body in FUNCTION.findall(text):
            if file not in COMPOSERS and name not in COMPOSERS and STORES_ROW.search(body):
                yield f"composer: {name} in {file} composes a row of parked: call a function of {COMPOSERS[1]}"


def lacking_grants(files: dict[str, str], role: str, grants: str) -> Iterator[str]:
    """A function that runs with its caller's rights may only call functions that the role may execute, too."""
    functions = [function for text in files.values() for function in FUNCTION.findall(text)]
    granted = set(re.findall(r"@schema@\.(\w+)", "".join(re.findall(r"(?s)GRANT EXECUTE.*?;", grants))))
    others = {name for name, _ in functions} - granted
    for name, body in functions:
        if name in granted and "SECURITY DEFINER" not in body:
            for called in sorted(others.intersection(re.findall(r"@schema@\.(\w+)\(", body))):
                yield f"grant: {role} lacks {called}, which {name} calls"


def main(folder: Path) -> int:
    files = read(folder)
    # The C joins the parts of a statement.
    programs = {str(path): re.sub(r'"\s*"', "", path.read_text(encoding="utf-8"))
                for path in sorted(folder.parent.glob("src/**/*.[ch]"))}
    found = list(findings(files, programs))
    for role in "grants/operator.sql", "grants/read.sql", "grants/client.sql":
        found += lacking_grants(files, role, (folder / role).read_text(encoding="utf-8"))
    if found:
        print(*found, f"lint-calls: {len(found)} found in {folder}", sep="\n", file=sys.stderr)
        return 1
    print(f"no circle in {len(files)} files of SQL, and only their owners write {', '.join(OWNERS)}")
    return 0


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1])) if len(sys.argv) == 2 else __doc__)
