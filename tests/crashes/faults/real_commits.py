# SPDX-License-Identifier: MIT
"""The program of test_real_commits.c: real_commits.py SCHEMA

The body of a message lists what the program does.  An error of the database ends it without an answer.
"""
import json
import os
import signal
import sys

import psycopg2


def handle(connection: psycopg2.extensions.connection, key: str, body: str) -> str:
    table, cursor = f"{sys.argv[1]}.effect", connection.cursor()
    cursor.execute(f"SELECT FROM {table} WHERE key = %s", (key,))
    is_repetition = cursor.rowcount > 0
    connection.commit()
    for step, word in enumerate(body.split()):
        if word == "commit":
            cursor.execute(f"INSERT INTO {table} (key, size) VALUES (%s, %s)", (key, step))
            connection.commit()
        elif word == "die" and not is_repetition:
            os.kill(os.getpid(), signal.SIGKILL)
        elif word == "reject":
            return '{"outcome": "reject"}'
    return "ok"


def main() -> None:
    connection = psycopg2.connect("")
    for line in map(json.loads, sys.stdin):
        print(handle(connection, line["key"], line["message"]["body"]), flush=True)


if __name__ == "__main__":
    main()
