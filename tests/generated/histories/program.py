# SPDX-License-Identifier: MIT
"""The program of the handler exec: program.py URL COMMIT script|service|handshake WAITS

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

URL, COMMIT, HANDLER, WAITS = sys.argv[1:]
MAY_REPEAT = (HANDLER, COMMIT) == ("handshake", "real") and "repeatable" in json.loads(os.environ["INBOXD_CONSUMER"])
EXIT_CODES = {"ok": 0, "hold": 0, "fail": 1, "reject": 65, "retry": 75, "wait": 76}
ANSWERS = {"hold": {"outcome": "ok"}, "fail": {"outcome": "retry", "unexpected": True}}
connections: dict[int, psycopg2.extensions.connection] = {}


def say(line: dict) -> None:
    print(json.dumps(line), flush=True)


def execute(index: int, statement: str, *parameters: object) -> list:
    """Connection 0 uses BEGIN and COMMIT, and connection 1 does not."""
    if index not in connections:
        connections[index] = psycopg2.connect("")
        connections[index].autocommit = index == 1
    with connections[index].cursor() as cursor:
        cursor.execute(statement, parameters)
        return [value for value, in cursor]


def work(index: int, run: int, resends: list[dict], giver: str | None) -> list[dict]:
    """Commits a row together with the resends.  Returns those that are left for the answer."""
    by_protocol = HANDLER == "handshake" and index == 0
    execute(index, "INSERT INTO work SELECT %s FROM give(%s) "
            "RETURNING (SELECT count(send(m)) FROM jsonb_array_elements(%s) m)",
            run, giver, json.dumps([] if by_protocol else resends))
    if by_protocol and COMMIT == "real" and resends:
        say({"inboxd": "publish", "publish": resends})
    connections[index].commit()
    return resends if by_protocol and COMMIT != "real" else []


def note_progress(run: int) -> None:
    say({"inboxd": "repeatable", "on": True})
    execute(run % 2, "INSERT INTO progress VALUES (%s) RETURNING run", run)
    connections[run % 2].commit()
    say({"inboxd": "repeatable", "on": False})


def handle(content: str, kind: str) -> tuple[str, dict]:
    """Returns the ending, and further members of the answer."""
    if WAITS != "no":
        missing, = execute(0, "SELECT missing(%s)", content)
        connections[0].commit()
        if missing:
            return "wait", {"name": f"thing {missing}"} if WAITS == "named" else {}
    with socket.create_connection(("127.0.0.1", urlsplit(URL).port)) as director, director.makefile() as replies:
        def report(line: str) -> str:
            director.sendall(f"{line}\n".encode())
            return replies.readline()

        number, commits, ending, *spare = report(f"{content.strip('<>')} {kind} {COMMIT}").strip().split("-")
        members: dict = {"breaker": False} if spare else {}
        resends = execute(0, "SELECT message FROM resend WHERE content = %s", content)
        connections[0].commit()
        if MAY_REPEAT and int(number) % 3 != 2:
            note_progress(int(number))
        for index in range(int(commits)):
            giver = content if ending in ("ok", "hold") and not index else None
            if left := work((int(number) + index) % 2, int(number), [] if index else resends, giver):
                members["publish"] = left
            report("committed")
        if ending == "orphan":
            threading.Thread(target=execute, args=(1, "SELECT work_slowly(%s)", int(number))).start()
            time.sleep(0.1)
        if ending in ("kill", "orphan"):
            os.kill(os.getpid(), signal.SIGKILL)
        report("ends")
        return ending, members


def main() -> int:
    if HANDLER == "script":
        return EXIT_CODES[handle(os.environ["INBOXD_HEADER_CONTENT"], os.environ["INBOXD_ROUTING_KEY"])[0]]
    if HANDLER == "handshake":
        say({"inboxd": "hello", "protocol": 2})
        say({"inboxd": "ready"})
    for line in sys.stdin:
        message = json.loads(line)["message"]
        ending, members = handle(message["headers"]["content"], message["routing_key"])
        say(ANSWERS.get(ending, {"outcome": ending}) | members)
    return 0


if __name__ == "__main__":
    sys.exit(main())
