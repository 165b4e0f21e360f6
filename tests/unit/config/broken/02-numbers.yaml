# Numbers that two readers could understand in two ways, or that are out of range.
consumers:
  orders:
    queue: orders
    handler: sql
    workers: 65
    prefetch: 0
    batch: {max: 1e3, bytes: 0.1MB, time: -1s}
    crash_limit: 0x10
    retry:
      immediate: 0123
      delays: [10s, 60, 99999999999999999999d, 1M]
      jitter: 20
    prefetch_bytes: 256 Mbit
    max_message_bytes: 1GiB
    handler_timeout: 30
