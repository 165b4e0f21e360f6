#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""Prints the type errors that phpy finds in one file below src/.

phpy analyzes all files together, so its output is kept until one of them changes.
"""
import fcntl
import hashlib
import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
CACHES = "/var/cache" if os.getuid() == 0 else os.environ.get("XDG_CACHE_HOME", Path.home() / ".cache")
CACHE = Path(os.environ.get("INBOXD_TEST_CACHE") or Path(CACHES, "inboxd-test"))
LIBRARIES = Path("/usr/share/php")
IGNORED = re.compile("|".join([
    "to allow compiler optimization", "its value is never used",
    # phpy does not know the extension amqp, and Symfony 5.4 lacks the last two classes.
    r"unknown class: 'AMQP(BasicProperties|Envelope|Exception|Timestamp)'", "constant 'AMQP_(MANDATORY|NOPARAM)'",
    r"unknown class: '.*\\(DeduplicateStamp|WorkerRateLimitedEvent)'",
]))
# phpy always exits with 0, so a known error shows that the analysis has run.
CONTROL = "<?php function control(): int { return []; }"


def digest(paths):
    return hashlib.sha256(b"".join(bytes(path) + path.read_bytes() for path in paths)).hexdigest()[:16]


def libraries_of(sources):
    """Returns the files of the classes that the sources name, and of their ancestors.  All files would take minutes."""
    names = [name for path in sources for name in re.findall(r"(?:[A-Z]\w+\\)+\w+", path.read_text())]
    found = set()
    while names:
        name = names.pop()
        path = LIBRARIES / (name.replace("\\", "/").lstrip("/") + ".php")
        if path in found or not path.is_file():
            continue
        found.add(path)
        text = path.read_text()
        imports = re.findall(r"^use ([\w\\]+?(\w+))(?: as (\w+))?;", text, re.M)
        imported = {alias or short: full for full, short, alias in imports}
        heads = re.findall(r"^(?:(?:\w+ )*(?:class|interface)|    use) ([^{;]*)", text, re.M)
        namespace = name.rpartition("\\")[0]
        names += [imported.get(word, f"{namespace}\\{word}") for word in re.findall(r"[\w\\]+", " ".join(heads))]
    return sorted(found)


def analyze(tools, files):
    if not (tools / "installed").exists():
        for name in "package.json", "package-lock.json":
            shutil.copy(HERE / name, tools)
        # The lock file has only the program for x86-64, and `npm ci` demands those of all platforms.
        subprocess.run(["npm", "install", "--no-audit", "--no-fund"], cwd=tools, check=True)
        (tools / "installed").touch()
    with tempfile.TemporaryDirectory() as root:
        for number, path in enumerate(files):
            shutil.copy(path, Path(root, f"{number}.php"))
        Path(root, "control.php").write_text(CONTROL)
        output = subprocess.run([tools / "node_modules/.bin/phpy", "--check", "--root", root], check=True, timeout=600,
                                stdout=subprocess.PIPE, text=True).stdout
    if "/control.php(" not in output:
        sys.exit(f"phpy has missed a known error:\n{output}")
    return output


def main(path):
    sources = sorted(Path("src").rglob("*.php"))
    files = sorted({*sources, path}) + libraries_of(sources)
    tools = CACHE / f"phpy-{hashlib.sha256((HERE / 'package-lock.json').read_bytes()).hexdigest()[:16]}"
    tools.mkdir(parents=True, exist_ok=True)
    kept = tools / f"output-{digest(files)}"
    with open(tools / "lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not kept.exists():
            kept.write_text(analyze(tools, files))
    findings = re.findall(rf"/{files.index(path)}\.php(\(.*)", kept.read_text())
    return "\n".join(f"{path}{each}" for each in findings if not IGNORED.search(each)) or 0


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1])))
