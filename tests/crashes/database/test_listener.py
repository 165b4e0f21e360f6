# SPDX-License-Identifier: MIT
"""Tests that what a listener has heard survives a crash of PostgreSQL."""
import contextlib
import select
import signal
import unittest

from harness import connect, query
from shop import Shop, booking, send

INVOICES = """CREATE TABLE counter AS SELECT 0 AS last; CREATE TABLE invoice (number integer, sale integer)"""
ISSUE = """WITH next AS (UPDATE counter SET last = last + 1 RETURNING last),
  new AS (INSERT INTO invoice SELECT last, $1 FROM next RETURNING number, sale)
SELECT pg_notify('invoice', number || ' ' || sale) FROM new"""
CRASHES, BETWEEN = 4, 250


class Listener(unittest.TestCase):
    def test_each_announced_invoice_exists_after_crashes_in_a_backlog(self):
        shop = Shop(self, ["history"])
        shop.sql(INVOICES)
        shop.consumers = {"c": {"queue": "c", **booking("invoice", ISSUE)}}
        shop.write_configuration()
        shop.declare("c")
        heard, sent, daemon = set(), 0, shop.start().wait_until_ready()
        for _ in range(CRASHES):
            with contextlib.closing(connect(shop.conninfo())) as listener:
                query(listener, "LISTEN invoice")
                with contextlib.closing(connect(shop.conninfo())) as holder:
                    query(holder, "BEGIN; LOCK counter")
                    for sent in range(sent + 1, sent + 2 * BETWEEN + 1):
                        send(shop.channel, sent, "", "c")
                while len(listener.notifies) < BETWEEN:
                    self.assertTrue(select.select([listener], [], [], 60)[0], "no invoice was announced")
                    listener.poll()
                shop.server.stop(signal.SIGQUIT)
                heard |= {tuple(map(int, each.payload.split())) for each in listener.notifies}
            shop.server.start()
            shop.settle(daemon, "c")
        invoices = shop.sql("SELECT number, sale FROM invoice ORDER BY number")
        self.assertEqual(heard - set(invoices), set())
        self.assertEqual([number for number, _ in invoices], list(range(1, sent + 1)))
