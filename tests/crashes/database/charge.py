#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""An outside program: it posts its message to the URL in its argument, and then publishes a confirmation."""
import sys
import urllib.request

import psycopg2

body = sys.stdin.read()
urllib.request.urlopen(sys.argv[1], body.encode()).close()
db = psycopg2.connect("")
db.cursor().execute("SELECT messaging.publish('', 'confirmations', %s::text)", (body,))
db.commit()
