# accepted: 903ffeb6ebea49f455824dc8a2004c51c3024a80c2a11224b23b40962f8a02e2
handlers:
  directory: /HANDLERS
runtime_directory: /run/inboxd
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
  schema: inboxd
  synchronous_commit: "on"
  prepared_statements: true
  connect_timeout: 10s
consumers:
  list:
    queue: list
    handler: sql
    identity: list
    broker: default
    database: default
    key: message_id
    on_missing_key: park
    fingerprint: body
    workers: 1
    prefetch: 400
    prefetch_bytes: 256MiB
    batch:
      max: 100
      bytes: 4MiB
      time: 100ms
    max_message_bytes: 16MiB
    handler_timeout: 30s
    retry:
      immediate: 2
      delays: [10s, 1m, 10m]
      jitter: 20%
    crash_limit: 3
    delivery_limit: 20
    breaker:
      failures: 10
      pause: 30s
    parked:
      max: 10000
    retention:
      keep: 7d
    worker:
      memory_max: 512MiB
      recycle_after: 0
    options:
      statement: "SELECT 1"
      parameters: []
  nothing:
    queue: nothing
    handler: sql
    identity: nothing
    broker: default
    database: default
    key: message_id
    on_missing_key: park
    fingerprint: body
    workers: 1
    prefetch: 400
    prefetch_bytes: 256MiB
    batch:
      max: 100
      bytes: 4MiB
      time: 100ms
    max_message_bytes: 16MiB
    handler_timeout: 30s
    retry:
      immediate: 2
      delays: [10s, 1m, 10m]
      jitter: 20%
    crash_limit: 3
    delivery_limit: 20
    breaker:
      failures: 10
      pause: 30s
    parked:
      max: 10000
    retention:
      keep: 7d
    worker:
      memory_max: 512MiB
      recycle_after: 0
    options:
      parameters: null
      statement: "SELECT 1"
  several:
    queue: several
    handler: sql
    identity: several
    broker: default
    database: default
    key: message_id
    on_missing_key: park
    fingerprint: body
    workers: 1
    prefetch: 400
    prefetch_bytes: 256MiB
    batch:
      max: 100
      bytes: 4MiB
      time: 100ms
    max_message_bytes: 16MiB
    handler_timeout: 30s
    retry:
      immediate: 2
      delays: [10s, 1m, 10m]
      jitter: 20%
    crash_limit: 3
    delivery_limit: 20
    breaker:
      failures: 10
      pause: 30s
    parked:
      max: 10000
    retention:
      keep: 7d
    worker:
      memory_max: 512MiB
      recycle_after: 0
    options:
      parameters:
        - json:/id
      statements:
        - "SELECT $1"
        -
          statement: "SELECT 1"
          parameters: []
          on_no_rows: retry
