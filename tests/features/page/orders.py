# SPDX-License-Identifier: MIT
"""Configures consumers with a history, which pass an order on to each other."""
from typing import Any

from shop import Shop, wait_for

HISTORY = {"keep": "30d", "search": {"order": "json:/order"}}


def consumer(statement: str = "SELECT $1::text", **options: Any) -> dict[str, Any]:
    """The statement gets the body as $1."""
    return {"history": HISTORY, "outbox": True, "options": {"statement": statement, "parameters": ["json:"]}, **options}


def publishing(*routing_keys: str) -> str:
    return "SELECT " + ", ".join(f"messaging.publish('shop', '{key}', $1::text)" for key in routing_keys)


CONSUMERS = {
    "orders": consumer(publishing("order.accepted")),
    "payments": consumer(publishing("payment.captured") + ", pg_sleep(0.12)"),
    "invoices": consumer(publishing("invoice.created")
                         + ", messaging.set_timeout(md5($1), '14 days', 'shop', 'review.requested', $1::text)"),
    "shipping": consumer("INSERT INTO shipments VALUES ($1::json ->> 'postcode')"),
    "mail": consumer(),
}


def wait_for_handled(shop: Shop, count: int) -> None:
    wait_for(lambda: shop.count("messaging.history_view"), count)


def place_order(shop: Shop) -> None:
    """Order 17 is paid and invoiced, but its shipment fails."""
    for queue, key in {"orders": "order.placed", "payments": "order.accepted", "invoices": "payment.captured",
                       "shipping": "payment.captured", "mail": "invoice.created"}.items():
        shop.bind(queue, "shop", key)
    shop.publish("order.placed", '{"order": 17, "total": 84.5}', "shop", message_id="order-17-placed",
                 content_type="application/json")
    shop.wait_for_parked(1)
    wait_for_handled(shop, 4)
    wait_for(lambda: shop.count("messaging.outbox"), 0)
