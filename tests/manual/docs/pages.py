# SPDX-License-Identifier: MIT
"""Reads the Markdown pages of the repository: their blocks of code, their prose and their anchors."""
import re
from pathlib import Path
from typing import NamedTuple

ROOT = Path(__file__).resolve().parents[3]
PAGES = sorted([*ROOT.glob("*.md"), *ROOT.glob("docs/*.md"), ROOT / "src/README.md"])
FENCE = re.compile(r"^ *```(\w*)\n(.*?)^ *```$", re.M | re.S)


class Block(NamedTuple):
    language: str
    text: str
    place: str
    section: str  # the heading of the second level above it


def blocks(page, section=None):
    text, result = page.read_text(), []
    for found in FENCE.finditer(text):
        above = text[:found.end(1)]
        heading = re.findall(r"^##? (.*)", FENCE.sub("", above), re.M)[-1]
        result.append(Block(found[1], found[2], f"{page.relative_to(ROOT)}:{len(above.splitlines())}", heading))
    return [block for block in result if section in (None, block.section)]


def prose(page):
    return FENCE.sub("", page.read_text())


def headings(page):
    return re.findall(r"^#+ (.*)", prose(page), re.M)


def anchors(page):
    """Returns a page's anchors as GitHub and GitLab make them: the second heading with the same name gets "-1"."""
    names = [re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-") for heading in headings(page)]
    return {f"{name}-{names[:i].count(name)}" if name in names[:i] else name for i, name in enumerate(names)}
