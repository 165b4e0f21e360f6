# SPDX-License-Identifier: MIT
"""Lists the public names of a build, as lines `kind name`."""
import names_commands
import names_installed
import names_log
import names_options
import names_running
import names_sql


def collect(build):
    """Returns the set of all names.  Each module names_*.py describes its kinds of names."""
    options = set(names_options.collect(build))
    commands = set(names_commands.collect(build))
    return {*options, *commands, *names_sql.collect(build, commands), *names_log.collect(build),
            *names_installed.collect(build), *names_running.collect(build, options | commands)}


def read(folder):
    """Returns the names that are recorded in the folder of a release."""
    return set((folder / "names.txt").read_text().splitlines())


def write(names, folder):
    (folder / "names.txt").write_text("".join(f"{name}\n" for name in sorted(names)))
