# Values that are possible, but that would break a promise.
broker:
  heartbeat: 0
database:
  synchronous_commit: off
  schema: pg_inbox
consumers:
  orders:
    queue: orders
    handler: sql
    prefetch: 0
    batch: {max: 0}
