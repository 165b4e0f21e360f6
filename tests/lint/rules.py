#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""`make lint-rules`: checks what src/README.md and docs/internals.md say of all files in src/ and sql/."""
import os
import re
import sys
from pathlib import Path

import older

# Each rule has what a C file may not contain, the files that it is about, and the exceptions among them.
USES = [
    ("calls libpq", r"\bPQ[a-z]\w*\(", "src/",
     ("src/db/", "src/handlers/", "src/relay/", "src/ctl/cmd_once.c", "src/ctl/init/")),
    ("includes rabbitmq-c", r"#include <(rabbitmq-c/|amqp)", "src/", ("src/mq/",)),
    ("includes db/", r'#include "db/', "src/consumer/", ()),
    ("includes mq/", r'#include "mq/', "src/worker/", ()),
    ("assigns the outcome of a job", r"(?<!\brun)(?<!items\[0\])(->|\.)outcome\s*=[^=]", "src/worker/",
     ("src/worker/batch/assign_outcomes.c", "src/worker/state/parking.c", "src/worker/state/job.c")),
    ("lets a commit keep a key", r"->is_handled\s*=[^=]", "src/worker/",
     ("src/worker/batch/transact.c", "src/worker/state/job.c")),
    ("names a stage or a runner", r'#include "worker/(features/stages|runners/runners)\.h"',
     ("src/worker/batch/", "src/worker/commands/", "src/worker/state/"), ()),
    ("reports a commit of work", r"\b(notes_add_transaction|conclude)\(", ("src/worker/", "src/inbox/"),
     ("src/inbox/claim.c", "src/inbox/notes.c", "src/inbox/part.h", "src/worker/batch/batch.",
      "src/worker/batch/assign_outcomes.c")),
]
# Each rule has what a function in SQL may not contain, and whether it holds for older files, too.
INTO, NAME = r"\b(?:INTO(?:\s+STRICT)?|FOR)\s+", r"[a-z_]\w*"
SQL_USES = [
    ("assigns fields by position: write one assignment for each",
     rf"{INTO}(?:{NAME}\.\w+\s*,|(?:{NAME}\s*,\s*)+{NAME}\.)", True),
    ("assigns more than two variables by position: select into a record", rf"{INTO}(?:{NAME}\s*,\s*){{2}}", False),
    ("has a trick for the planner without its name: see src/db/plans.h",
     r"\bOFFSET 0\b|\|\| ''(?!')|\w \+ 0\b(?![.]| \*)|\bSELECT true FROM|\brules >= 0|\bSET enable_", False),
]
SOURCES = (".c", ".h", ".py", ".js", ".php", ".sql")
# Before its first comment, a file of PHP has some declarations.
JOB = re.compile(r'SPDX-License-Identifier.*\n(?:\s*(?:declare\(|namespace |use ).*\n)*\s*(?:/\*|//|--|"""|# )')


def findings(files, older_files):
    for path in files:
        if not path.startswith(("src/", "sql/")) or not path.endswith(SOURCES) or "/bindings/project/" in path:
            continue
        text = Path(path).read_text()
        code = re.sub(r"(?s)/\*.*?\*/", "", text) if path.endswith((".c", ".h")) else ""
        for what, pattern, folder, exceptions in USES:
            if path.startswith(folder) and not path.startswith(exceptions) and re.search(pattern, code):
                yield f"{path} {what}"
        code = re.sub(r"(?m)(^|\s)-- .*", "", text) if path.startswith("sql/functions/") else ""
        for what, pattern, is_for_older in SQL_USES:
            if (is_for_older or path not in older_files) and re.search(pattern, code):
                yield f"{path} {what}"
        if not JOB.search(text) and not (path in older_files and re.search(r'SPDX.*\n#include "', text)):
            yield f"{path} does not begin with a comment on its job"


def main():
    os.chdir(Path(__file__).resolve().parents[2])
    new_files, older_files, _ = older.split()
    found = list(findings(new_files + older_files, set(older_files)))
    print(*found, f"lint-rules: {len(found)} found; see src/README.md, and The SQL in docs/internals.md", sep="\n")
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
