#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""`make lint-kernel`: compares the kernel's list, its page and the grid of faults with the source."""
import re
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests/kernel"))
import kernel  # noqa: E402

# A function that matches decides on an acknowledgement, or deletes what inboxd remembers.
DECISIVE = re.compile(r"job\w*(\[\w+\])?->outcome\s*=[^=]|\b(connection_ack|outbox_record)\([^;{]*;|"
                      r"(INSERT INTO|DELETE FROM) @(schema@)?\.(inbox|parked)\b")
ON_PRIVATE_DATABASES = {"src/ctl/try/service.c"}  # These never see a database that is kept.
NAME = re.compile(r"(?:`|\(\.\./)([\w./]+)[`)]")  # It stands in backquotes, or is the target of a link.


def texts(root, pattern):
    return "\n".join(path.read_text() for path in sorted(root.glob(pattern)))


def of_list(root, sources):
    for source in sources.values():
        yield from (f"files.txt: {source.path} has no function {name}" for name in source.chosen
                    if name not in source.functions)
    files = *root.glob("src/**/*.c"), *root.glob("sql/functions/*/*")
    for path in sorted({str(file.relative_to(root)) for file in files} - ON_PRIVATE_DATABASES):
        for found in DECISIVE.finditer((root / path).read_text()):
            if path not in sources or not sources[path].is_kernel(found.start()):
                yield f"files.txt lacks this part of {path}: {found[0]}"


def of_grid(root):
    points = set(re.findall(r'"([a-z-]+)"', " ".join(re.findall(r"\bFAULT\(.*", texts(root, "src/**/*.c")))))
    tested = set(re.findall(r'\.point = "([a-z-]+)"', texts(root, "tests/crashes/faults/*.c")))
    yield from (f"the fault point {point} is not in tests/crashes/faults/points.c" for point in sorted(points - tested))
    yield from (f"the grid has the point {point}, but the source has not" for point in sorted(tested - points))


def is_test(root, path):
    text = texts(root, path)
    return text and (path.startswith("tests/kernel/scripts/") or
                     any(f'"{name.partition(":")[0]}"' in text for name in kernel.read_list(root, "tests.txt")))


def of_page(root, sources):
    """Each row of an invariant has its text, functions, mistakes of models, and tests."""
    functions = {name for source in sources.values() for name in source.chosen or source.functions}
    mistakes = texts(root, "tests/generated/model/checks") + texts(root, "tests/generated/model/*.pml")
    rules = (("a function of the kernel", functions.__contains__),
             ("a switch of a model", lambda name: re.search(rf"\b{name}\b", mistakes)),
             ("a test of the kernel", lambda path: is_test(root, path)))
    for row in re.findall(r"(?m)^\| \d.*", texts(root, "docs/internals.md")):
        for cell, (kind, exists) in zip(row.split("|")[2:5], rules, strict=True):
            yield from (f"docs/internals.md: {name} is not {kind}" for name in NAME.findall(cell) if not exists(name))


def findings(root):
    sources = kernel.sources(root)
    return [*of_list(root, sources), *of_grid(root), *of_page(root, sources)]


if __name__ == "__main__":
    if found := findings(ROOT):
        sys.exit("\n".join([*found, f"lint-kernel: {len(found)} found"]))
    print(f"the kernel has {sum(source.count_lines() for source in kernel.sources(ROOT).values())} lines, "
          "and each fault point is in the grid")
