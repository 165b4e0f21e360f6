# SPDX-License-Identifier: MIT
"""Reads the table of states and transitions, as docs/retries.md and the schema have it."""
import re

from harness import ROOT, Site

Table = dict[tuple[str, str], set[str]]  # maps a state and an event to the next states; a refused event is absent


def of_manual() -> Table:
    page = (ROOT / "docs/retries.md").read_text()
    lines = re.search(r"^\| state \|.*retry.*(\n\|.*)+", page, re.M)[0].splitlines()
    header, _, *rows = ([re.findall(r"\w+", cell) for cell in line.strip("|").split("|")] for line in lines)
    return {(row[0][0], event[0]): set(cell) for row in rows for event, cell in zip(header[1:], row[1:]) if cell}


def table(site: Site) -> Table:
    """Returns the table of transitions.  Fails if manual and schema differ."""
    manual, rows = of_manual(), site.sql("SELECT state, event, next FROM messaging.transitions()")
    schema = {(state, event): set(states) for state, event, states in rows}
    differing = [cell for cell in manual | schema if manual.get(cell) != schema.get(cell)]
    assert not differing, f"docs/retries.md and transitions() differ in {differing}"
    return schema


def reachable(transitions: Table, states: set[str]) -> set[str]:
    """Returns the states to which daemons can take a row from these states, in any number of transitions."""
    more = states.union(*(transitions.get((state, "daemon"), ()) for state in states))
    return states if more == states else reachable(transitions, more)
