# accepted: 8b9232e497ce770cb770de1ab8fb74a2e920d28276019e0bd5ee0cb58f0d7d71
handlers:
  directory: /HANDLERS
runtime_directory: /CONFIG/run
state_directory: /CONFIG/run
log:
  level: warning
  format: json
stop_timeout: 40s
brokers:
  certificate:
    uri: amqps://b.invalid
    auth: external
    heartbeat: 15s
    consumer_timeout: 30m
    connect_timeout: 10s
    tls:
      cert: /CONFIG/client.pem
      key: /CONFIG/client.pem
      verify: peer
  default:
    uri: "amqp://u%40x:********@a.invalid/%2F"
    auth: plain
    heartbeat: 15s
    consumer_timeout: 30m
    connect_timeout: 10s
  unchecked:
    uri: amqps://c.invalid
    auth: plain
    heartbeat: 15s
    consumer_timeout: 30m
    connect_timeout: 10s
    tls:
      verify: none
databases:
  billing:
    conninfo: host=b.invalid
    schema: inboxd
    synchronous_commit: remote_write
    prepared_statements: true
    connect_timeout: 10s
    outbox: false
  default:
    conninfo: postgresql://shop@a.invalid/shop
    synchronous_commit: "on"
    prepared_statements: true
    connect_timeout: 10s
    outbox: false
consumers:
  declares:
    queue: declares
    handler: sql
    broker: default
    database: default
    key:
      - header:tenant
      - message_id
    on_missing_key: park
    fingerprint: body
    dedup: inbox
    stream: false
    workers: 3
    concurrency: 1
    prefetch: 600
    prefetch_bytes: 256MiB
    consumer_priority: 0
    batch:
      max: 50
      bytes: 4MiB
      time: 50ms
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
        - 1s
        - 2s
      jitter: 20%
      sqlstates:
        P0001: reject
    crash_limit: 3
    delivery_limit: auto
    breaker:
      failures: auto
      pause: 30s
    parked:
      max: 10000
    retention:
      keep: forever
    dead_letter:
      exchange: ""
      routing_key: dead
    worker:
      memory_max: 512MiB
      recycle_after: 0
    identity: declares
    topology:
      type: quorum
      durable: true
      arguments:
        x-delivery-limit: 7
        x-single-active-consumer: true
        x-overflow: reject-publish
        x-text: "12"
      bindings:
        -
          exchange: shop
          routing_key: "order.#"
        -
          exchange: all
    options:
      statement: "SELECT $1, '$${not a variable}'"
      parameters:
        - json:/id
      on_no_rows: retry
  inherits:
    queue: inherits
    handler: sql
    broker: default
    database: default
    key:
      - header:tenant
      - message_id
    on_missing_key: park
    fingerprint: body
    dedup: inbox
    stream: false
    workers: 3
    concurrency: 1
    prefetch: 600
    prefetch_bytes: 256MiB
    consumer_priority: 0
    batch:
      max: 50
      bytes: 4MiB
      time: 50ms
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
        - 1s
        - 2s
      jitter: 20%
      sqlstates:
        P0001: reject
    crash_limit: 3
    delivery_limit: auto
    breaker:
      failures: auto
      pause: 30s
    parked:
      max: 10000
    retention:
      keep: forever
    dead_letter:
      exchange: dead
      routing_key: all
    worker:
      memory_max: 512MiB
      recycle_after: 0
    identity: inherits
    options:
      statement: "SELECT $1, '$${not a variable}'"
      parameters:
        - json:/id
      on_no_rows: retry
  merges:
    queue: merges
    handler: sql
    broker: certificate
    database: billing
    key: message_id
    on_missing_key: park
    fingerprint: body
    dedup: inbox
    stream: false
    workers: 3
    concurrency: 1
    prefetch: 240
    prefetch_bytes: 256MiB
    consumer_priority: 0
    batch:
      max: 20
      bytes: 4MiB
      time: 50ms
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
      delays: []
      jitter: 20%
      sqlstates:
        "22": retry
    crash_limit: 3
    delivery_limit: auto
    breaker:
      failures: auto
      pause: 30s
    parked:
      max: 10000
    retention:
      keep: forever
    dead_letter:
      exchange: other
    worker:
      memory_max: 512MiB
      recycle_after: 0
    identity: merges
    options:
      parameters:
        - routing_key
      statement: "SELECT $1, '$${not a variable}'"
      on_no_rows: retry
  silent:
    queue: silent
    handler: sql
    broker: unchecked
    database: default
    key:
      - header:tenant
      - message_id
    on_missing_key: park
    fingerprint: body
    dedup: inbox
    stream: false
    workers: 3
    concurrency: 1
    prefetch: 600
    prefetch_bytes: 256MiB
    consumer_priority: 0
    batch:
      max: 50
      bytes: 4MiB
      time: 50ms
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
        - 1s
        - 2s
      jitter: 20%
      sqlstates:
        P0001: reject
    crash_limit: 3
    delivery_limit: auto
    breaker:
      failures: auto
      pause: 30s
    parked:
      max: 10000
    retention:
      keep: forever
    worker:
      memory_max: 512MiB
      recycle_after: 0
    identity: silent
    options:
      statement: "SELECT $1, '$${not a variable}'"
      parameters:
        - json:/id
      on_no_rows: retry
