# SPDX-License-Identifier: MIT
"""Stands in for a node until it ends: see sharing.py.  It runs as a script, and avoids imports to save memory."""
import os
import sys

signal, socket = __import__("_signal"), __import__("_socket")


def exit_like(status: int) -> None:
    if os.WIFSIGNALED(status):
        if os.WTERMSIG(status) != signal.SIGKILL:
            signal.signal(os.WTERMSIG(status), signal.SIG_DFL)
        os.kill(os.getpid(), os.WTERMSIG(status))
    os._exit(os.WEXITSTATUS(status))


def forward(connection: int) -> None:
    sys.path.append(os.path.dirname(__file__))
    __import__("forwarding").forward(__import__("socket").socket(fileno=connection))
    sys.path.pop()


def stand_for(node: int, descriptor: int) -> None:
    """The template sends connections to forward, and at last the node's status."""
    def pass_on(number: int, _: object) -> None:
        try:
            os.kill(node, number)
        except ProcessLookupError:
            pass

    for number in signal.SIGTERM, signal.SIGINT, signal.SIGQUIT, signal.SIGUSR1:
        signal.signal(number, pass_on)
    link, status = socket.socket(fileno=descriptor), signal.SIGKILL
    while True:
        text, attached, _, _ = link.recvmsg(64, socket.CMSG_LEN(4))
        if attached:
            forward(int.from_bytes(attached[0][2], sys.byteorder))
        elif text:
            status = int(text)
        else:
            exit_like(status)


if __name__ == "__main__":
    stand_for(int(sys.argv[1]), int(sys.argv[2]))
