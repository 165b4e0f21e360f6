#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""proton_publish.py QUEUE COUNT sends COUNT messages by AMQP 1.0 through Qpid Proton, each twice.  The ids are strings,
UUIDs and binary in turn, and the bodies are strings and data."""
import json
import os
import sys
import uuid

from proton import Message
from proton.utils import BlockingConnection

queue, count = sys.argv[1], int(sys.argv[2])
connection = BlockingConnection("127.0.0.1:" + os.environ["INBOXD_TEST_AMQP_PORT"], timeout=30, user="inboxd",
                                password=os.environ["INBOXD_TEST_AMQP_PASSWORD"], allowed_mechs="PLAIN",
                                allow_insecure_mechs=True)
sender = connection.create_sender("/amq/queue/" + queue)
for i in range(count):
    name = f"proton-{i}"
    ids = [name, uuid.uuid4(), b"\xff\0" + name.encode()]
    text = json.dumps({"id": name, "type": "order.placed"})
    body = {"body": text} if i % 2 == 0 else {"body": text.encode(), "inferred": True}
    for _ in range(2):
        sender.send(Message(id=ids[i % len(ids)], durable=True, **body))
connection.close()
