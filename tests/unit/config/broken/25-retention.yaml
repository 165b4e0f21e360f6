# A copy must find its key for as long as it may come in the ordinary way.
broker:
  consumer_timeout: 1h
defaults:
  retention: {keep: never}
consumers:
  orders:
    queue: orders
    handler: sql
    retention: {keep: 30m}
  invoices:
    queue: invoices
    handler: sql
    handler_timeout: 1m
    retry: {immediate: 1, delays: [5d, 5d], jitter: 10%}
    retention: {keep: 11d}
  ledger:
    queue: ledger
    handler: sql
    retention: {keep: 0}
  forgetful:
    queue: forgetful
    handler: sql
    retention: {kept: 9d}
