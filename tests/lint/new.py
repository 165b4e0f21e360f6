#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""`make lint-new`: runs the linters on each new file, committed or not, and reports all that they find.

    tests/lint/new.py COMPILER-FLAG...

CLANG_FORMAT, CLANG_TIDY, CPPCHECK and SHELLCHECK in the environment name other programs.
"""
import contextlib
import os
import shlex
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor

import languages
import older

PROGRAMS = {"CLANG_FORMAT": "clang-format-22", "CLANG_TIDY": "clang-tidy-22", "CPPCHECK": "cppcheck",
            "SHELLCHECK": "shellcheck"}


def words_for(flags, older_files):
    """Returns the words that replace each {NAME} in the commands of the linters."""
    words = {f"{{{name}}}": shlex.split(os.environ.get(name) or program) for name, program in PROGRAMS.items()}
    words["{FLAGS}"] = flags
    # cppcheck is faster and better without the headers of the system.
    words["{OWN_FLAGS}"] = [flag for flag in flags if flag.startswith(("-I", "-D")) and not flag.startswith("-I/")]
    words["{OLDER_HEADERS}"] = [f"--suppress=*:{path}" for path in older_files if path.endswith(".h")]
    return words


def lint(path, linter, words):
    """Returns the linter's findings for the file, or None."""
    if not set(path) & set(linter.cannot_read):
        return run("./" + path, linter, words)  # Without "./", a file name could be read as an option.
    with tempfile.TemporaryDirectory() as directory:
        link = os.path.join(directory, "file" + os.path.splitext(path)[1])
        os.symlink(os.path.abspath(path), link)
        return run(link, linter, {**words, "{FLAGS}": [*words["{FLAGS}"], f"-iquote./{os.path.dirname(path)}"]})


def run(path, linter, words):
    template = linter.command + ([] if linter.reads_input or "{FILE}" in linter.command else ["{FILE}"])
    words = {**words, "{FILE}": [path]}
    command = [word for item in template for word in words.get(item, [item])]
    try:
        with open(path if linter.reads_input else os.devnull, "rb") as source:
            done = subprocess.run(command, stdin=source, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    except OSError as error:
        return str(error)
    if done.returncode != 0 or (linter.fails_by_output and done.stdout):
        return done.stdout.decode(errors="replace").rstrip() or f"exit code {done.returncode}"
    return None


def passed_together(jobs, linter):
    """Returns the jobs of a linter if it finds nothing in one run over all their files."""
    own = [job for job in jobs if job[1] is linter]
    with contextlib.suppress(OSError):
        command = [*linter.command, *(f"./{path}" for path, _ in own)]
        if own and subprocess.run(command, capture_output=True).returncode == 0:
            return own
    return []


def main():
    os.chdir(os.path.join(os.path.dirname(os.path.abspath(__file__)), "../.."))
    sys.stdout.reconfigure(errors="backslashreplace", line_buffering=True)
    new_files, older_files, note = older.split()
    if note:
        print("note:", note)

    jobs, purposes, failures = [], set(), []
    for path in new_files:
        try:
            name = languages.language_of(path)
        except languages.NoLinter as error:
            failures.append((path, "no linter", str(error)))
            continue
        if name is not None:
            language = languages.LANGUAGES[name]
            purposes.add(language.purpose)
            jobs += [(path, linter) for linter in language.linters if languages.is_for(linter, path)]
    if purposes and subprocess.run(["tests/deps.sh", *sorted(purposes)]).returncode != 0:
        failures.append(("tests/deps.sh", "packages", "The packages above are missing."))

    words = words_for(sys.argv[1:], older_files)
    with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        slow = [linter for each in languages.LANGUAGES.values() for linter in each.linters if linter.starts_slowly]
        passed = sum(pool.map(lambda linter: passed_together(jobs, linter), slow), [])
        findings = list(pool.map(lambda job: None if job in passed else lint(*job, words), jobs))
    failures += [(path, linter.name, text) for (path, linter), text in zip(jobs, findings) if text is not None]

    for path, what, text in failures:
        print(f"--- {path!r}: {what}\n{text}\n")
    for path, what, _ in failures:
        print(f"failed: {path!r}: {what}")
    print(f"lint-new: {len(new_files)} new files, {len(jobs)} runs of linters, {len(failures)} failed")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
