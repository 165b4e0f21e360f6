# The last one must not win.
broker:
  uri: amqps://rabbit-1
  tls: {verify: full}
  tls: {verify: none}
consumers:
  orders:
    queue: orders
    queue: billing
    handler: sql
    options:
      statement: SELECT 1
      "statement": SELECT 2
broker: {}
