# accepted: 56a802303f3b9e27b2397aaffc4f8eeee1f0df135416a65ef6121fd93ecac58a
handlers:
  directory: /HANDLERS
runtime_directory: /run/inboxd
state_directory: /run/inboxd
log:
  level: info
  format: logfmt
web:
  listen: "127.0.0.1:9419"
  database: default
  token_file: /CONFIG/web-tokens
  write: true
traces:
  endpoint: https://collector.invalid:4318
  enabled: true
  sample: 10%
  service: shop
  headers_file: /CONFIG/traces-headers
  ca: /CONFIG/ca.pem
stop_timeout: 25s
broker:
  uri: amqp://broker.invalid
  auth: plain
  heartbeat: 15s
  consumer_timeout: 30m
  connect_timeout: 10s
  management: http://broker.invalid:15672
database:
  conninfo: host=database.invalid
  synchronous_commit: "on"
  prepared_statements: true
  connect_timeout: 10s
  outbox: true
consumers:
  ordered:
    queue: ordered
    handler: sql
    broker: default
    database: default
    key: message_id
    on_missing_key: park
    fingerprint: body
    dedup: inbox
    order:
      entity: json:/id
      version: header:version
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
    max_result_bytes: 512MiB
    reply: true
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
      sqlstates:
        "23505": done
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
    identity: ordered
    options:
      statement: "SELECT $1"
      result: "true"
      publish:
        -
          exchange: shop
          routing_key: order.done
          body: json:/id
          content_type: text/plain
          type: done
        -
          routing_key: audit
  own:
    queue: own
    handler: sql
    broker: default
    database: default
    key: message_id
    on_missing_key: process
    fingerprint: body
    dedup: own_key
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
    max_result_bytes: 1KiB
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
    identity: own
    options:
      statement: "INSERT INTO orders VALUES ($1) ON CONFLICT DO NOTHING"
      compare:
        statement: "SELECT true FROM orders WHERE id = $1"
        parameters:
          - json:/id
  shadow:
    queue: shadow
    handler: sql
    broker: default
    database: default
    key: message_id
    on_missing_key: process
    fingerprint: body
    dedup: shadow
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
    identity: shadow
    options:
      statement: "SELECT $1"
  stream:
    queue: stream
    handler: sql
    broker: default
    database: default
    key: message_id
    on_missing_key: process
    fingerprint: body
    dedup: none
    stream: true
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
    identity: stream
    topology:
      type: stream
      durable: true
    options:
      statement: "SELECT $1"
