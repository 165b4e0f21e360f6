# What each consumer has for itself cannot stand in defaults.
defaults:
  queue: orders
  topology: {}
  handler: sql
consumers:
  orders: {queue: orders}
