# accepted: 97f1f0952927489b51345983680964bf0c98cffd526bc7552c12f2712bc6c52e
handlers:
  directory: /HANDLERS
runtime_directory: /run/inboxd
state_directory: /run/inboxd
log:
  level: info
  format: logfmt
stop_timeout: 25s
broker:
  uri: amqp://localhost
  auth: plain
  heartbeat: 15s
  consumer_timeout: 30m
  connect_timeout: 10s
database:
  conninfo: ""
  synchronous_commit: "on"
  prepared_statements: true
  connect_timeout: 10s
  outbox: false
consumers:
  calls:
    queue: calls
    handler: http
    broker: default
    database: default
    key: message_id
    on_missing_key: park
    fingerprint: body
    dedup: inbox
    stream: false
    workers: 1
    concurrency: 50
    prefetch: 400
    prefetch_bytes: 256MiB
    consumer_priority: 0
    batch:
      max: auto
      bytes: 4MiB
      time: 100ms
      share_flush: true
    max_message_bytes: 16MiB
    body:
      decode: false
    max_result_bytes: 1MiB
    reply: false
    outbox: false
    unprotected: warn
    handler_timeout: 30s
    retry:
      immediate: 2
      delays:
        - 10s
        - 1m
        - 10m
      jitter: 20%
    crash_limit: 3
    delivery_limit: auto
    breaker:
      failures: auto
      pause: 30s
    parked:
      max: 10000
    retention:
      keep: 7d
    worker:
      memory_max: 512MiB
      recycle_after: 0
    identity: calls
    options:
      url: http://shop.invalid/
      idempotent: "true"
      statuses:
        "420": busy
      unfit_values: fail
  events:
    queue: events
    handler: sql
    broker: default
    database: default
    key: message_id
    on_missing_key: park
    fingerprint: body
    dedup: inbox
    order:
      entity: json:/id
      version: json:/version
      same_version: run
    stream: true
    stream_start: "2026-01-31T12:00:00Z"
    workers: 1
    concurrency: 1
    prefetch: 400
    prefetch_bytes: 256MiB
    consumer_priority: 0
    batch:
      max: auto
      bytes: 4MiB
      time: 100ms
      share_flush: true
    max_message_bytes: 16MiB
    body:
      decode: false
    max_result_bytes: 1MiB
    reply: false
    outbox: true
    unprotected: warn
    handler_timeout: 30s
    retry:
      immediate: 2
      delays:
        - 10s
        - 1m
        - 10m
      jitter: 20%
    crash_limit: 3
    delivery_limit: auto
    breaker:
      failures: auto
      pause: 30s
    parked:
      max: 10000
    retention:
      keep: 7d
    worker:
      memory_max: 512MiB
      recycle_after: 0
    identity: events
    options:
      statement: "SELECT 1"
      publish:
        exchange: reminders
        routing_key: due
        delay: "10m"
  lenient:
    queue: lenient
    handler: exec
    broker: default
    database: default
    key: message_id
    on_missing_key: park
    fingerprint: body
    dedup: inbox
    stream: false
    workers: 1
    concurrency: 1
    prefetch: 400
    prefetch_bytes: 256MiB
    consumer_priority: 0
    batch:
      max: auto
      bytes: 4MiB
      time: 100ms
      share_flush: true
    max_message_bytes: 16MiB
    body:
      decode: false
    max_result_bytes: 1MiB
    reply: false
    outbox: false
    unprotected: allow
    handler_timeout: 30s
    retry:
      immediate: 2
      delays:
        - 10s
        - 1m
        - 10m
      jitter: 20%
    crash_limit: 3
    delivery_limit: auto
    breaker:
      failures: auto
      pause: 30s
    parked:
      max: 10000
    retention:
      keep: 7d
    worker:
      memory_max: 512MiB
      recycle_after: 0
    identity: lenient
    options:
      command: /bin/true
      outside: "true"
      idempotent: "true"
      unfit_values: "********"
  lenient-calls:
    queue: lenient-calls
    handler: http
    broker: default
    database: default
    key: message_id
    on_missing_key: park
    fingerprint: body
    dedup: inbox
    stream: false
    workers: 1
    concurrency: 1
    prefetch: 400
    prefetch_bytes: 256MiB
    consumer_priority: 0
    batch:
      max: auto
      bytes: 4MiB
      time: 100ms
      share_flush: true
    max_message_bytes: 16MiB
    body:
      decode: false
    max_result_bytes: 1MiB
    reply: false
    outbox: false
    unprotected: warn
    handler_timeout: 30s
    retry:
      immediate: 2
      delays:
        - 10s
        - 1m
        - 10m
      jitter: 20%
    crash_limit: 3
    delivery_limit: auto
    breaker:
      failures: auto
      pause: 30s
    parked:
      max: 10000
    retention:
      keep: 7d
    worker:
      memory_max: 512MiB
      recycle_after: 0
    identity: lenient-calls
    options:
      url: http://shop.invalid/
      unfit_values: "********"
  shop:
    queue: shop
    handler: sql
    route: routing_key
    broker: default
    database: default
    key: message_id
    on_missing_key: park
    fingerprint: body
    dedup: inbox
    not_before: header:eta
    stream: false
    rate: "100/m"
    workers: 1
    concurrency: 1
    prefetch: 10
    prefetch_bytes: 256MiB
    consumer_priority: 0
    batch:
      max: auto
      bytes: 4MiB
      time: 100ms
      share_flush: true
    max_message_bytes: 16MiB
    body:
      encoding: gzip
      decode: true
    max_result_bytes: 1MiB
    reply: false
    outbox: false
    unprotected: warn
    handler_timeout: 30s
    retry:
      immediate: 2
      delays:
        - 10s
        - 1m
        - 10m
      jitter: 20%
    crash_limit: 3
    delivery_limit: auto
    breaker:
      failures: auto
      pause: 30s
    parked:
      max: 10000
    retention:
      keep: 7d
    worker:
      memory_max: 512MiB
      recycle_after: 0
    identity: shop
    options:
      statement: "SELECT 1"
    routes:
      order.placed:
        handler: exec
        key: json:/id
        on_missing_key: park
        fingerprint:
          - json:/total
        not_before: json:/at
        batch:
          max: 5
        body:
          decode: false
        retry:
          immediate: 1
          delays:
            - 1m
            - 1h
          jitter: 5%
          sqlstates:
            "23503": retry
        options:
          command: /bin/true
      "order.*":
        on_missing_key: body
        options:
          statement: "SELECT 1"
      "mail.#":
        on_missing_key: process
        options:
          statement: "SELECT 1"
      "#": ignore
  strict:
    queue: strict
    handler: exec
    broker: default
    database: default
    key: message_id
    on_missing_key: park
    fingerprint: body
    dedup: inbox
    order:
      entity: json:/id
      version: json:/version
      same_version: skip
    stream: false
    workers: 1
    concurrency: 1
    prefetch: 400
    prefetch_bytes: 256MiB
    consumer_priority: 0
    batch:
      max: auto
      bytes: 4MiB
      time: 100ms
      share_flush: true
    max_message_bytes: 16MiB
    body:
      decode: false
    max_result_bytes: 1MiB
    reply: false
    outbox: false
    unprotected: fail
    handler_timeout: 30s
    retry:
      immediate: 2
      delays:
        - 10s
        - 1m
        - 10m
      jitter: 20%
    crash_limit: 3
    delivery_limit: auto
    breaker:
      failures: auto
      pause: 30s
    parked:
      max: 10000
    retention:
      keep: 7d
    worker:
      memory_max: 512MiB
      recycle_after: 0
    identity: strict
    options:
      command: /bin/true
      tcp: "true"
      unfit_values: fail
  usual:
    queue: usual
    handler: exec
    broker: default
    database: default
    key: message_id
    on_missing_key: park
    fingerprint: body
    dedup: inbox
    stream: false
    workers: 1
    concurrency: 1
    prefetch: 400
    prefetch_bytes: 256MiB
    consumer_priority: 0
    batch:
      max: auto
      bytes: 4MiB
      time: 100ms
      share_flush: true
    max_message_bytes: 16MiB
    body:
      decode: false
    max_result_bytes: 1MiB
    reply: false
    outbox: false
    unprotected: warn
    handler_timeout: 30s
    retry:
      immediate: 2
      delays:
        - 10s
        - 1m
        - 10m
      jitter: 20%
    crash_limit: 3
    delivery_limit: auto
    breaker:
      failures: auto
      pause: 30s
    parked:
      max: 10000
    retention:
      keep: 7d
    worker:
      memory_max: 512MiB
      recycle_after: 0
    identity: usual
    options:
      command: /bin/true
      unfit_values: warn
  usual-calls:
    queue: usual-calls
    handler: http
    broker: default
    database: default
    key: message_id
    on_missing_key: park
    fingerprint: body
    dedup: inbox
    stream: false
    workers: 1
    concurrency: 1
    prefetch: 400
    prefetch_bytes: 256MiB
    consumer_priority: 0
    batch:
      max: auto
      bytes: 4MiB
      time: 100ms
      share_flush: true
    max_message_bytes: 16MiB
    body:
      decode: false
    max_result_bytes: 1MiB
    reply: false
    outbox: false
    unprotected: warn
    handler_timeout: 30s
    retry:
      immediate: 2
      delays:
        - 10s
        - 1m
        - 10m
      jitter: 20%
    crash_limit: 3
    delivery_limit: auto
    breaker:
      failures: auto
      pause: 30s
    parked:
      max: 10000
    retention:
      keep: 7d
    worker:
      memory_max: 512MiB
      recycle_after: 0
    identity: usual-calls
    options:
      url: http://shop.invalid/
      unfit_values: warn
