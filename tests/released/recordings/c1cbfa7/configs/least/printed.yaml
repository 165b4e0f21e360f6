# accepted: 0b6c27cda4f4ec4ad26a5c64835a40994ba6f647c0dfc2f4d64e3634feae5ac5
handlers:
  directory: /HANDLERS
runtime_directory: /run/inboxd
state_directory: /run/inboxd
log:
  level: error
  format: logfmt
stop_timeout: 100ms
broker:
  uri: amqp://broker.invalid
  auth: plain
  user: u
  password: "********"
  vhost: ""
  heartbeat: 1s
  consumer_timeout: 1s
  connect_timeout: 100ms
database:
  conninfo: ""
  schema: _
  synchronous_commit: local
  prepared_statements: false
  connect_timeout: 100ms
  outbox: false
consumers:
  a:
    queue: q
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
    prefetch: 1
    prefetch_bytes: 1KiB
    consumer_priority: 0
    batch:
      max: 1
      bytes: 1KiB
      time: 1ms
      share_flush: true
    max_message_bytes: 1KiB
    body:
      decode: false
    max_result_bytes: 1MiB
    reply: false
    outbox: false
    unprotected: warn
    handler_timeout: 10ms
    retry:
      immediate: 0
      delays:
        - 1ms
      jitter: 0%
      sqlstates: {}
    crash_limit: 1
    delivery_limit: 1
    breaker:
      failures: 1
      pause: 100ms
    parked:
      max: 1
    retention:
      keep: 1m
    dead_letter:
      exchange: e
      routing_key: ""
    worker:
      memory_max: 32MiB
      recycle_after: 0
    identity: a
    topology:
      type: classic
      durable: false
      arguments: {}
      bindings: []
    options:
      statement: "SELECT 1"
      on_no_rows: done
  computed:
    queue: c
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
    prefetch: 64
    prefetch_bytes: 256MiB
    consumer_priority: 0
    batch:
      max: 1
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
    handler_timeout: 500ms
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
    identity: computed
    options:
      statement: "SELECT 1"
