# SPDX-License-Identifier: MIT
"""The program of the handler exec: program.py URL COMMIT script|service

For each message it asks director.py what to do, and reports its progress there.
"""
import json
import os
import signal
import socket
import sys
import threading
import time
from urllib.parse import urlsplit

import psycopg2

URL, COMMIT, HANDLER = sys.argv[1:]
EXIT_CODES = {"ok": 0, "hold": 0, "fail": 1, "reject": 65, "retry": 75}
ANSWERS = {0: "ok", 1: '{"outcome": "retry", "unexpected": true}', 65: '{"outcome": "reject"}',
           75: '{"outcome": "retry"}'}
connections: dict[int, psycopg2.extensions.connection] = {}


def execute(index: int, statement: str, *parameters: object) -> None:
    """Commits a statement.  Connection 0 uses BEGIN and COMMIT, and connection 1 does not."""
    if index not in connections:
        connections[index] = psycopg2.connect("")
        connections[index].autocommit = index == 1
    connections[index].cursor().execute(statement, parameters)
    connections[index].commit()


def handle(content: str, kind: str) -> int:
    with socket.create_connection(("127.0.0.1", urlsplit(URL).port)) as director, director.makefile() as replies:
        def report(line: str) -> str:
            director.sendall(f"{line}\n".encode())
            return replies.readline()

        number, commits, ending = report(f"{content.strip('<>')} {kind} {COMMIT}").split()
        execute(0, "SELECT count(*) FROM work")
        for index in range(int(commits)):
            execute((int(number) + index) % 2, "INSERT INTO work VALUES (%s)", int(number))
            report("committed")
        if ending == "orphan":
            threading.Thread(target=execute, args=(1, "SELECT work_slowly(%s)", int(number))).start()
            time.sleep(0.1)
        if ending in ("kill", "orphan"):
            os.kill(os.getpid(), signal.SIGKILL)
        report("ends")
        return EXIT_CODES[ending]


def main() -> int:
    if HANDLER == "script":
        return handle(os.environ["INBOXD_HEADER_CONTENT"], os.environ["INBOXD_ROUTING_KEY"])
    for line in sys.stdin:
        message = json.loads(line)["message"]
        print(ANSWERS[handle(message["headers"]["content"], message["routing_key"])], flush=True)
    return 0


if __name__ == "__main__":
    sys.exit(main())
