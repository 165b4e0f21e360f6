# SPDX-License-Identifier: MIT
"""The program of real_commits.py.  It only reads for a total that is divisible by 3, and otherwise commits twice."""
import json
import sys
import time

import psycopg2

PAUSE_S = 0.002  # The pauses let kills happen before, between and after the commits.


def main() -> None:
    first, second = psycopg2.connect(""), psycopg2.connect("")
    second.autocommit = True
    for line in sys.stdin:
        order = json.loads(json.loads(line)["message"]["body"])
        first.cursor().execute("SELECT FROM orders LIMIT 1")
        first.commit()
        if order["total"] % 3:
            first.cursor().execute("INSERT INTO orders VALUES (%(id)s, %(total)s)", order)
            time.sleep(PAUSE_S)
            first.commit()
            second.cursor().execute("INSERT INTO totals SELECT %s, %s FROM pg_sleep(%s)",
                                    (order["id"], order["total"], PAUSE_S))
        time.sleep(PAUSE_S)
        print("ok", flush=True)


if __name__ == "__main__":
    main()
