# A page that strangers could read, or write with.
web:
  listen: 0.0.0.0:9419
  database: default
  write: true
consumers:
  orders: {queue: orders, handler: sql}
