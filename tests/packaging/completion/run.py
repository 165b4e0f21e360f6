#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""`make check-completion`: run.py BUILD

Types command lines with a tab into a real bash and a real zsh, and compares what the shell has made of them.
"""
import os
import pty
import re
import select
import shutil
import signal
import sys
import tempfile

SCRIPTS = os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../../conf/completion")
DEADLINE_S = 30
SHELLS = [
    (["bash", "--norc", "-i"], f". {SCRIPTS}/inboxctl.bash"),
    (["zsh", "-f", "-i"], "bindkey -e; fpath=($PWD/functions $fpath); autoload compinit; compinit -u -D"),
]
# What stands behind "|" is to be added by the shell.
LINES = [
    "inboxctl sta|tus",
    "inboxctl status --w|atch",
    "inboxctl parked di|scard",
    "inboxctl parked list --state fa|iled",
    "inboxctl parked list --state=mi|smatch",
    "inboxctl parked list --l|imit",
    "inboxctl parked retry --l|",
    "inboxctl -c sh|op.yaml",
    "inboxctl -c shop.yaml pause o|rders",
    "inboxctl --config=shop.yaml parked list --consumer b|ills",
    "inboxctl -c shop.yaml try orders sh|op.yaml",
    "inboxctl -c shop.yaml resume sh|",
    "inboxctl -c absent.yaml pause o|",
    "inboxd --print-s|chema",
    "inboxd -c sh|op.yaml",
]


def typed(terminal, keys):
    """Presses the keys, and lets the shell print the line instead of running it."""
    os.write(terminal, f"{keys}\x01echo LINE$((1 + 1)) \n".encode())
    shown = ""
    while not (found := re.search(r"LINE2 (.*?)\r\n.*READY2", shown, re.S)):
        if not select.select([terminal], [], [], DEADLINE_S)[0]:
            sys.exit(f"no answer to {keys!r}: {shown!r}")
        shown += os.read(terminal, 4096).decode(errors="replace")
    return found[1]


def count_failures(command, setup):
    pid, terminal = pty.fork()
    if pid == 0:
        os.execvp(command[0], command)
    try:
        os.write(terminal, f"{setup}; PS1=READY$((1 + 1))\n".encode())
        typed(terminal, "begin")
        failed = 0
        for line in LINES:
            made = typed(terminal, line.split("|")[0] + "\t")
            if made != line.replace("|", ""):
                print(f"{command[0]}: {line} became {made}")
                failed += 1
        return failed
    finally:
        os.kill(pid, signal.SIGKILL)
        os.waitpid(pid, 0)


def main():
    os.environ.update(PATH=f"{os.path.abspath(sys.argv[1])}:{os.environ['PATH']}", TERM="xterm")
    with tempfile.TemporaryDirectory() as directory:
        os.chdir(directory)
        os.mkdir("functions")
        shutil.copy(f"{SCRIPTS}/inboxctl.zsh", "functions/_inboxctl")
        with open("shop.yaml", "w", encoding="ascii") as f:
            f.write("consumers: {orders: {queue: a, handler: sql}, bills: {queue: b, handler: sql}}\n")
        failed = sum(count_failures(*shell) for shell in SHELLS)
    print(f"{len(SHELLS) * len(LINES) - failed} passed, {failed} failed")
    sys.exit(failed != 0)


main()
