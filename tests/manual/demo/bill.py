#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""The program of the demo's third queue: started for each message, and unaware of inboxd."""
import json
import sys

import psycopg2

bill = json.load(sys.stdin)
db = psycopg2.connect("")
db.cursor().execute("INSERT INTO bills VALUES (%s, %s)", (bill["id"], bill["total"]))
db.commit()
