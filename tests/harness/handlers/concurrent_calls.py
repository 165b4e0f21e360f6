# SPDX-License-Identifier: MIT
"""Tests `concurrency`.  The program answers when it has as many calls as its argument says, the youngest first.

A body is its answer; "exit" ends the program then, and "never" gets no answer.  Of a body with several lines, each
call of the message takes the next.
"""
import collections
import json
import sys

print('{"inboxd": "hello", "protocol": 2, "concurrent": true}\n{"inboxd": "ready"}', flush=True)
calls, seen = [], collections.Counter()
for line in sys.stdin:
    calls.append(json.loads(line))
    while len(calls) >= int(sys.argv[1]):
        for call in reversed(calls):
            body = call["message"]["body"].split("\n")[:seen[call["key"]] + 1][-1]
            seen[call["key"]] += 1
            if body == "exit":
                sys.exit(3)
            if body != "never" and call["time_left_ms"] > 0:
                print(json.dumps({"call": call["call"], "result": call["key"], **json.loads(body)}), flush=True)
        calls = []
