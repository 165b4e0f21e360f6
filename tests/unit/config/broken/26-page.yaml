# A page that strangers could read, or write with.
web:
  listen: 127.0.0.1:9419
  database: default
  write: true
consumers:
  orders: {queue: orders, handler: sql}
