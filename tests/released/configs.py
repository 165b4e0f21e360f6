# SPDX-License-Identifier: MIT
"""Reads and records the configurations of a release, in its folder configs/.

Each is NAME/inboxd.yaml with the files beside it.  NAME/printed.yaml is what the release's --print-config made of it.
It is written only if the release's --check accepts the configuration, and begins with the hash of what was accepted.
${HANDLERS} is the directory of the build's handlers, and ${CONFIG} that of the configuration.  No server is asked.
"""
import hashlib
import shutil
import sys

import yaml

from names_options import SECTIONS, SHIPPED_HANDLERS
from harness import run
from release import HERE, last


def of(folder):
    """Returns the directories of the configurations in a release's folder."""
    return sorted(path.parent for path in folder.glob("configs/*/inboxd.yaml"))


def files(config):
    return [config / "inboxd.yaml", *sorted(config.glob("conf.d/*.yaml"))]


def load(text):
    """Parses YAML, and keeps all scalars as texts, as inboxd does."""
    return yaml.load(text, yaml.BaseLoader)


def first_line(config):
    """Returns the first line of printed.yaml."""
    return f"# accepted: {hashlib.sha256(b''.join(file.read_bytes() for file in files(config))).hexdigest()}\n"


def printed(build, config):
    """Returns a configuration as a build prints it, without the paths of either.  Fails if --check refuses it."""
    inboxd = [build.inboxd, "-c", config / "inboxd.yaml"]
    env = {"HANDLERS": str(build.handlers), "CONFIG": str(config), "WORKERS": "3", "EMPTY": ""}
    run([*inboxd, "--check"], env=env)
    text = run([*inboxd, "--print-config"], env=env).stdout
    return text.replace(str(build.handlers), "/HANDLERS").replace(str(config), "/CONFIG")


def used(config):
    """Lists the lines `option` and `word` that a configuration uses, and some lines that are not public names."""
    def walk(value, path):
        if isinstance(value, str):
            yield f"word {path} {value}"
        for inner in value if isinstance(value, list) else ():
            yield from walk(inner, path)
        for name, inner in value.items() if isinstance(value, dict) else ():
            inner_path = f"{path}.{name}".lstrip(".")
            yield f"option {inner_path}"
            if inner_path in SECTIONS:
                is_map = name in ("brokers", "databases", "consumers")
                yield from walk(list(inner.values()) if is_map else inner, SECTIONS[name])
            elif inner_path in ("consumer.routes", "schedules"):
                yield from walk(list(inner.values()), inner_path)
            elif inner_path == "consumer.options" and value.get("handler") in SHIPPED_HANDLERS:
                yield from walk(inner, value["handler"])
            else:
                yield from walk(inner, inner_path)
            if isinstance(inner, str):  # the option is a map of words, such as exit_codes
                yield f"word {path} {inner}"

    return {line for file in files(config) for line in walk(load(file.read_text()), "")}


def unused(folder, names):
    """Returns the options among names, and their words, that no configuration in the folder uses."""
    options = {name for name in names if name.startswith("option ")}
    words = {name for name in names if name.startswith("word ") and f"option {name.split()[1]}" in options}
    return sorted((options | words).difference(*map(used, of(folder))))


def record(build, names, out):
    """Writes out/configs/ from the configurations of the last release, and from new-configs/ beside this file."""
    new = HERE / "new-configs"
    for source in last() / "configs", new:
        if source.is_dir():
            shutil.copytree(source, out / "configs", dirs_exist_ok=True)
    if missing := unused(out, names):
        sys.exit("No configuration uses these:\n  " + "\n  ".join(missing) +
                 f"\nUse them in {new}/NAME/inboxd.yaml, and run this again.  Then remove that directory.")
    for config in of(out):
        (config / "printed.yaml").write_text(first_line(config) + printed(build, config))
