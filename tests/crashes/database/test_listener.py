# SPDX-License-Identifier: MIT
"""Tests that what a listener has heard survives a crash of PostgreSQL."""
import contextlib
import select
import signal
import unittest

import psycopg2

from harness import connect, query
from shop import Shop, send

INVOICES = "CREATE TABLE invoice (number serial, sale integer)"
ISSUE = """WITH new AS (INSERT INTO invoice (sale) VALUES ($1) RETURNING number, sale)
SELECT pg_notify('invoice', number || ' ' || sale), pg_sleep(0.001) FROM new"""
CRASHES, BETWEEN = 4, 250


class Listener(unittest.TestCase):
    def test_each_announced_invoice_exists_after_crashes_in_a_backlog(self):
        shop = Shop(self, ["history"], settings={"wal_writer_delay": "10s"})
        shop.sql(INVOICES)
        shop.consumers = {"c": {"queue": "c", "handler": "sql",
                                "options": {"statement": ISSUE, "parameters": ["json:/id"]}}}
        shop.write_configuration()
        shop.declare("c")
        heard, sent, daemon = set(), 0, shop.start().wait_until_ready()
        for _ in range(CRASHES):
            with contextlib.closing(connect(shop.conninfo())) as listener:
                query(listener, "LISTEN invoice")
                with contextlib.closing(connect(shop.conninfo())) as holder:
                    query(holder, "BEGIN; LOCK invoice")
                    for sent in range(sent + 1, sent + 2 * BETWEEN + 1):
                        send(shop.channel, sent, "", "c")
                while len(listener.notifies) < BETWEEN:
                    self.assertTrue(select.select([listener], [], [], 60)[0], "no invoice was announced")
                    listener.poll()
                shop.server.stop(signal.SIGQUIT)
                with contextlib.suppress(psycopg2.Error):  # The last announcements come before the end of the session.
                    while select.select([listener], [], [], 10)[0]:
                        listener.poll()
                heard |= {tuple(map(int, each.payload.split())) for each in listener.notifies}
            shop.server.start()
            shop.settle(daemon, "c")
        invoices = shop.sql("SELECT number, sale FROM invoice ORDER BY sale")
        self.assertEqual(heard - set(invoices), set())
        self.assertEqual([sale for _, sale in invoices], list(range(1, sent + 1)))
