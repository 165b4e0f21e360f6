#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""A long-running program that books each message.  With a second argument, it calls that URL after its commit."""
import json
import sys
import urllib.request

import psycopg2

db = None
for line in sys.stdin:
    body = json.loads(line)["message"]["body"]
    try:
        db = db or psycopg2.connect("")
        db.cursor().execute("INSERT INTO effects (work, number) VALUES (%s, %s)", (sys.argv[1], json.loads(body)["id"]))
        db.commit()
    except psycopg2.Error as error:
        if db is not None:
            db.close()
        db = None
        print(json.dumps({"outcome": "retry", "reason": str(error)}), flush=True)
        continue
    if len(sys.argv) > 2:
        urllib.request.urlopen(sys.argv[2], body.encode()).close()
    print('{"outcome": "done"}', flush=True)
