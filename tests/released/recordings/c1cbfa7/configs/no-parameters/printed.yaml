# accepted: 903ffeb6ebea49f455824dc8a2004c51c3024a80c2a11224b23b40962f8a02e2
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
  list:
    queue: list
    handler: sql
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
    identity: list
    options:
      statement: "SELECT 1"
  nothing:
    queue: nothing
    handler: sql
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
    identity: nothing
    options:
      statement: "SELECT 1"
  several:
    queue: several
    handler: sql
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
    identity: several
    options:
      parameters:
        - json:/id
      statements:
        - "SELECT $1"
        -
          statement: "SELECT 1"
          on_no_rows: retry
