# SPDX-License-Identifier: MIT
"""Lists what `make install` of a build puts on a host.

    file /usr/sbin/inboxd
    setting inboxd.pc handlerdir                   a variable of pkg-config
    setting inboxd.service User=inboxd             what operators and their drop-ins rely on
"""
import os
import re
import tempfile
from pathlib import Path

from harness import run

UNIT_SETTINGS = r"^(?:Type|User|Group|ExecStart|RuntimeDirectory|LoadCredential|SyslogIdentifier|WantedBy)=.*"


def collect(build):
    with tempfile.TemporaryDirectory() as directory:
        # make writes into its build directory, and would compile again for another PREFIX.
        links, root = Path(directory) / "build", Path(directory) / "root"
        links.mkdir()
        for path in (build.inboxd, build.inboxctl, build.handlers):
            (links / path.name).symlink_to(path)
        kept = [f"--old-file={links / path.relative_to(build.directory)}" for path in build.handlers.iterdir()]
        run(["make", "-C", build.source, "--old-file=all", *kept, "install", f"B={links}", f"DESTDIR={root}",
             "PREFIX=/usr"], env={"PATH": os.environ["PATH"]})
        for path in root.rglob("*"):
            if not path.is_dir():
                yield f"file /{path.relative_to(root)}"
            pattern = {".pc": r"^\w+(?==)", ".service": UNIT_SETTINGS}.get(path.suffix)
            for setting in re.findall(pattern, path.read_text(), re.M) if pattern else ():
                yield f"setting {path.name} {setting}"
