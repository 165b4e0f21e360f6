#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""`make lint-calls`: finds files and folders of src/ that use each other in a circle, or use a folder above them.

    tests/lint/calls.py [--layers PAGE] BUILD OBJECT... [-- OBJECT...]...

Each group of objects is one program or handler; two of them may define the same name.  The object of src/a/b.c is
BUILD/KIND/src/a/b.o.  The symbols of the objects decide, since a shared header hides a circle from the includes.
The table under "## Folders" in PAGE has the folders from top to bottom.  A file that a row names after a folder counts
as a file of that folder.
NM in the environment names another program than nm.
"""
import itertools
import os
import re
import shlex
import subprocess
import sys
from collections import defaultdict, deque
from collections.abc import Callable, Iterator
from pathlib import Path

# A graph maps each file or folder to the others that it uses, and to the symbols that it uses there.
Graph = dict[str, dict[str, set[str]]]

SYMBOLS_SHOWN = 6


def new_graph() -> Graph:
    return defaultdict(lambda: defaultdict(set))


def source_of(build: str, path: str) -> str:
    _, source = os.path.relpath(path, build).split("/", 1)
    return source.removesuffix(".o") + ".c"


def add_program(graph: Graph, build: str, objects: list[str]) -> None:
    """Adds the uses between the objects that are linked together."""
    command = [*shlex.split(os.environ.get("NM") or "nm"), "--print-file-name", "--portability", "--extern-only"]
    listing = subprocess.run(command + objects, check=True, stdout=subprocess.PIPE, text=True).stdout
    sources = {path: source_of(build, path) for path in objects}
    defined_in, uses = {}, []
    for line in listing.splitlines():
        path, rest = line.rsplit(": ", 1)
        symbol, kind = rest.split()[:2]
        if kind in "Uvw":
            uses.append((sources[path], symbol))
        else:
            defined_in[symbol] = sources[path]
    for user, symbol in uses:
        if symbol in defined_in:
            graph[user][defined_in[symbol]].add(symbol)


def grouped(files: Graph, group_of: Callable[[str], str]) -> Graph:
    """Returns the graph of the uses between groups of files."""
    graph = new_graph()
    for user, used in files.items():
        for other, symbols in used.items():
            if group_of(user) != group_of(other):
                graph[group_of(user)][group_of(other)] |= symbols
    return graph


def folder_of(source: str) -> str:
    return os.path.dirname(source) + "/"


def top_folder_of(source: str) -> str:
    return "/".join(os.path.dirname(source).split("/")[:2]) + "/"


def shortest_circle_through(graph: Graph, start: str) -> list[str]:
    """Returns the members of the shortest circle, beginning with `start`, or [] if there is no circle."""
    paths, seen = deque([[start]]), {start}
    while paths:
        path = paths.popleft()
        for other in sorted(graph.get(path[-1], ())):
            if other == start:
                return path
            if other not in seen:
                seen.add(other)
                paths.append([*path, other])
    return []


def circles(graph: Graph) -> Iterator[str]:
    """Describes circles, the shortest first.  Removes from each the use with the fewest symbols."""
    members = sorted(graph)
    while found := [circle for member in members if (circle := shortest_circle_through(graph, member))]:
        members = [circle[0] for circle in found]
        circle = min(found, key=len)
        steps = list(zip(circle, circle[1:] + circle[:1]))
        lines = ["circle: " + " -> ".join([*circle, circle[0]])]
        for user, other in steps:
            symbols = sorted(graph[user][other])
            more = f" and {len(symbols) - SYMBOLS_SHOWN} more" if len(symbols) > SYMBOLS_SHOWN else ""
            lines.append(f"  {user} uses of {other}: {' '.join(symbols[:SYMBOLS_SHOWN])}{more}")
        yield "\n".join(lines)
        user, other = min(steps, key=lambda step: len(graph[step[0]][step[1]]))
        del graph[user][other]


def read_rows(page: str) -> list[list[str]]:
    """Returns the folders and files that each row of the table names."""
    section = Path(page).read_text(encoding="utf-8").split("## Folders\n")[1].split("\n#")[0]
    rows = re.findall(r"^\| (`.*?) \|", section, re.MULTILINE)
    return [["src/" + name for name in re.findall(r"`(\S+)`", row)] for row in rows]


def folder_by(rows: list[list[str]]) -> Callable[[str], str]:
    """Returns a function like folder_of that knows the files that the rows give to another folder."""
    given = {name: row[0] for row in rows for name in row[1:] if not name.endswith("/")}
    return lambda source: given.get(source) or folder_of(source)


def upward_uses(files: Graph, rows: list[list[str]], page: str) -> Iterator[str]:
    """The files directly in src/ are above all folders."""
    layers = {"src/": -1} | {name: n for n, row in enumerate(rows) for name in row}
    folder = folder_by(rows)
    for user, used in sorted(files.items()):
        for other, symbols in sorted(used.items()):
            if unlisted := {folder(user), folder(other)} - layers.keys():
                yield f"unlisted: {min(unlisted)} has no row under Folders in {page}"
            elif layers[folder(other)] < layers[folder(user)]:
                yield f"upwards: {user} uses of {other}: {' '.join(sorted(symbols)[:SYMBOLS_SHOWN])}"


def main(build: str, arguments: list[str], page: str | None = None) -> int:
    files = new_graph()
    for is_separator, objects in itertools.groupby(arguments, "--".__eq__):
        if not is_separator:
            add_program(files, build, list(objects))
    n_uses = sum(len(used) for used in files.values())
    rows = read_rows(page) if page else []
    graphs = [files, grouped(files, folder_by(rows)), grouped(files, top_folder_of)]
    found = list(dict.fromkeys(upward_uses(files, rows, page))) if page else []
    found += dict.fromkeys(circle for graph in graphs for circle in circles(graph))
    if found:
        print(*found, f"lint-calls: {len(found)} found; move what both sides need into a file below them",
              sep="\n", file=sys.stderr)
        return 1
    print(f"no circle in {n_uses} uses of one file by another" + (", and none goes upwards" if page else ""))
    return 0


if __name__ == "__main__":
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    if sys.argv[1] == "--layers":
        sys.exit(main(sys.argv[3], sys.argv[4:], sys.argv[2]))
    sys.exit(main(sys.argv[1], sys.argv[2:]))
