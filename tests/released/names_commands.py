# SPDX-License-Identifier: MIT
"""Finds the command lines of a build without any server.

    command inboxctl parked show
    flag inboxctl parked --limit ARGUMENT
    flag inboxctl parked list --limit       the verb takes the flag
    word inboxctl parked --reason no_key
    word header-type int16
"""
import json
import re
import tempfile
from pathlib import Path

from harness import run

# These flags say where the servers are, so they are never given to a command that might go on.
LOGIN_FLAGS = ("--config", "--conninfo", "--database", "--schema")
ARGUMENTS = {"--state": "failed", "--reason": "retry"}


def collect(build):
    with tempfile.TemporaryDirectory() as directory:
        config = Path(directory) / "inboxd.yaml"

        def ask(program, *arguments, **options):
            return run([build.directory / program, "-c", config, *arguments], status=None, **options)

        # Without a configuration every command ends after it has read its command line.
        yield from of_inboxd(build, ask)
        yield from of_command(ask)
        for command in re.findall(r"^  (\w+) ", ask("inboxctl", "--help").stdout, re.M):
            yield from of_command(ask, command)
        for flag, example in (("--state", "mismatch"), ("--reason", "no_key")):
            for word in neighbours(build, example):
                if ask("inboxctl", "parked", flag, word, "--help").returncode == 0:
                    yield f"word inboxctl parked {flag} {word}"

        config.write_text("consumers: {a: {queue: a, handler: sql}}")
        for word in neighbours(build, "int16") | neighbours(build, "base64"):
            message = json.dumps({"headers": {"a": {"$type": word}}, "a wrong member ends the command": 1})
            if "is no type" not in ask("inboxctl", "try", "a", "-", input=message, cwd=directory).stderr:
                yield f"word header-type {word}"


def neighbours(build, word):
    """Returns the texts of the source tables that contain this word, as candidates for a list that nothing prints."""
    tables = [table for file in (build.source / "src").rglob("*.[ch]")
              for table in re.findall(r"\] = \{.*?\};|#define \w+\(X\) .*?[^\\]\n", file.read_text(), re.S)
              if f'"{word}"' in table]
    assert tables, f'no table in src/ has "{word}"'
    return {text for table in tables for text in re.findall(r'"([a-z][a-z0-9_-]*)"', table)}


def of_inboxd(build, ask):
    # The manual of the first two releases is in mdoc.
    manual = next(path for path in (build.source / "docs/inboxd.8.md", build.source / "conf/man/inboxd.8")
                  if path.exists()).read_text()
    candidates = {f"-{name}" for name in re.findall(r"(?:\bFl |`-)(-?\w[\w-]*)", manual)}
    candidates |= set(re.findall(r"--[\w-]+", ask("inboxd", "--help").stdout))
    flags = [flag for flag in candidates if ask("inboxd", flag, "--help", "--help").returncode == 0]
    yield "command inboxd"
    yield from (f"flag inboxd {flag}" for flag in flags)


def of_command(ask, *command):
    words = ["inboxctl", *command]
    name = " ".join(words)
    usage = ask(*words, "--help").stdout
    flags = {}
    yield f"command {name}"
    for letter, flag, argument in re.findall(r"^  (?:(-\w),|   ) (--[\w-]+)( \S)?", usage, re.M):
        flags[flag] = bool(argument)
        yield from (f"flag {name} {form}{' ARGUMENT' if argument else ''}" for form in (letter, flag) if form)

    operands = usage.splitlines()[0].partition("[OPTION…]")[2]
    if "|" not in operands:
        return
    for verb in set(re.findall(r"\b[a-z]+\b", operands) + re.findall(r'"([a-z]+)[ "]', usage)):
        if re.search(f'(no command|not) "{verb}"', ask(*words, verb).stderr):
            continue
        yield f"command {name} {verb}"
        for flag, has_argument in flags.items():
            given = [flag, ARGUMENTS.get(flag, "1")] if has_argument else [flag]
            if flag not in (*LOGIN_FLAGS, "--help") and "is not for" not in ask(*words, verb, *given).stderr:
                yield f"flag {name} {verb} {flag}"
