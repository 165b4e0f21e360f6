# SPDX-License-Identifier: MIT
"""The public names of a build, as lines `kind name`.

As a program, `names.py SOURCE-DIR OUT-DIR` writes names.txt and configs/ for the build in SOURCE-DIR.
"""
import sys
from pathlib import Path

import configs
import names_commands
import names_installed
import names_log
import names_options
import names_running
import names_sql
from release import Build


def collect(build):
    """The set of all names.  Each of the modules describes its kinds."""
    options = set(names_options.collect(build))
    commands = set(names_commands.collect(build))
    return {*options, *commands, *names_sql.collect(build, commands), *names_log.collect(build),
            *names_installed.collect(build), *names_running.collect(build, options | commands)}


def read(folder):
    """The names that are recorded in the folder of a release."""
    return set((folder / "names.txt").read_text().splitlines())


def main(source, out):
    build, out = Build.of(source), Path(out).resolve()
    names = collect(build)
    (out / "names.txt").write_text("".join(f"{name}\n" for name in sorted(names)))
    configs.record(build, names, out)


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(f"usage: {sys.argv[0]} SOURCE-DIR OUT-DIR")
    main(*sys.argv[1:])
