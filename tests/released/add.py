# SPDX-License-Identifier: MIT
"""`make release-record`: add.py COMMIT [PART...].  Builds a commit, and lets that build write recordings/COMMIT/.

With names of PARTS, it writes only these parts of a folder that exists.
"""
import os
import shutil
import sys
from pathlib import Path

import configs
import names
import names_sql
import record
import record_extremes
import record_lineage
import record_plugins
from release import RECORDINGS, built, git, pack, unpacked


def copy_handlers(source, out):
    """Copies the public headers and the example handlers, unchanged, for test_handlers.py."""
    shutil.copytree(source / "src/include/inboxd", out / "include/inboxd")
    (out / "examples").mkdir()
    for file in source.glob("src/handlers/examples/*"):
        shutil.copy(file, out / "examples")


PARTS = {
    "names": lambda build, out: names.write(names_sql.promised(build, names.collect(build)), out),
    "configs": lambda build, out: configs.record(build, names.read(out), out),
    "rows": record.record,
    "extremes": record_extremes.record,
    "lineage": record_lineage.record,
    "plugins": record_plugins.record,
    "handlers": lambda build, out: copy_handlers(build.source, out),
}
STORED = "rows", "extremes", "lineage"  # These parts go into the archive.


def main(name, *parts):
    commit = git("rev-parse", "--short=7", "--verify", "--quiet", name + "^{commit}", status=None).stdout.strip()
    if not commit:
        sys.exit(f"the history has no commit {name}; name one that `git log` shows")
    if parts and not ({*parts} <= PARTS.keys() and (RECORDINGS / commit).is_dir()):
        sys.exit(f"only a recorded release has parts, and they are: {' '.join(PARTS)}")
    build, out = built(commit), Path(os.environ["INBOXD_TEST_DIR"], commit)
    data = out.with_name("stored")
    out.mkdir()
    data.mkdir()
    if "configs" in parts:
        shutil.copy(RECORDINGS / commit / "names.txt", out)
    (out / "position").write_text(git("rev-list", "--count", commit).stdout)
    for part in parts or PARTS:
        PARTS[part](build, data if part in STORED else out)
    whole = out.with_name("whole")
    if parts:
        shutil.copytree(unpacked(RECORDINGS / commit), whole, ignore=shutil.ignore_patterns(".whole"))
    shutil.copytree(data, whole, dirs_exist_ok=True)
    pack(whole, out)
    # A folder is a release, so it appears only when it is whole.
    shutil.copytree(out, RECORDINGS / commit, dirs_exist_ok=True)
    print(f"wrote tests/released/recordings/{commit}/; run make check-released, and commit the folder")


main(*sys.argv[1:])
