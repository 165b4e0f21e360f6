# SPDX-License-Identifier: MIT
# Uses schedules, journals, commands for passwords, and a state directory.
broker: {uri: "amqp://shop@localhost", password_command: echo secret}
database: {conninfo: dbname=shop, password_command: echo secret}
handlers: {directory: "${HANDLERS}"}
state_directory: /var/lib/inboxd-shop
consumers:
  orders: {queue: orders, handler: sql, journal: 3d, key: "protobuf:2.1:int64", options: {statement: SELECT 1}}
  clicks: {queue: clicks, handler: sql, journal: off, key: "msgpack:/id", options: {statement: SELECT 1}}
schedules:
  invoices:
    cron: "30 2 * * mon-fri"
    time_zone: Europe/Berlin
    missed: all
    broker: default
    database: default
    exchange: shop
    routing_key: invoices
    body: "{name} {date} {time}"
    content_type: text/plain
    type: invoice
    headers: {id: "{id}", retries: 0, urgent: true}
  monthly: {cron: "*/20 0 9 * * mon#1", missed: last, routing_key: reports}
  daily: {cron: "@daily", missed: skip, routing_key: reports}
