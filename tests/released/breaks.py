# SPDX-License-Identifier: MIT
"""Reads breaks.txt: what works in the last release, and is broken on purpose.  docs/testing.md has its format."""
import fnmatch
import hashlib
import re
import shutil
from pathlib import Path

from harness import ROOT, made_once, shared
from release import HERE, extract, last

FILE = HERE / "breaks.txt"


def paragraphs():
    """Returns the lines of each paragraph as (kind, text), without comments."""
    found = [[tuple(line.split(" ", 1)) for line in paragraph.splitlines() if not line.startswith("#")]
             for paragraph in FILE.read_text().split("\n\n")]
    return [lines for lines in found if lines]


def of_kind(kind):
    return [text for lines in paragraphs() for each, text in lines if each == kind]


def edits():
    """Returns the pattern of files, the old text and the new text of each line `edit`."""
    return [re.fullmatch(r"(\S+) `(.+)` -> `(.*)`", text).groups() for text in of_kind("edit")]


def apply_edits(directory):
    """Takes the upgrade steps in these files of the last release.  Returns the edits that have changed a file."""
    used = set()
    for file in filter(Path.is_file, directory.rglob("*")):
        for edit in edits():
            pattern, old, new = edit
            if fnmatch.fnmatchcase(str(file.relative_to(directory)), pattern) and old in file.read_text():
                file.write_text(file.read_text().replace(old, new))
                used.add(edit)
    return used


def copy_recording(directory):
    for part in "configs", "examples", "plugins":
        shutil.copytree(last() / part, directory / part)


def recording():
    """Returns a directory with the configurations, examples and plugins of the last release, after the edits."""
    def make(directory):
        copy_recording(directory)
        apply_edits(directory)
    return shared("recording", make)


def source():
    """Returns a directory with the files of the last release's commit, after the edits."""
    def make(directory):
        extract(last().name, directory)
        apply_edits(directory)
    digest = hashlib.sha256(repr(edits()).encode()).hexdigest()[:8]
    return made_once(ROOT / "build/released" / f"{last().name}-source-{digest}", make)
