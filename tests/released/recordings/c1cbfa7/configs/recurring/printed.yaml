# accepted: 432b797cf09bfdad7479bc2a1f77abe1c286ee111a8335577be688f814f1a6de
handlers:
  directory: /HANDLERS
runtime_directory: /run/inboxd
state_directory: /var/lib/inboxd-shop
log:
  level: info
  format: logfmt
stop_timeout: 25s
broker:
  uri: amqp://shop@localhost
  auth: plain
  password_command: "********"
  heartbeat: 15s
  consumer_timeout: 30m
  connect_timeout: 10s
database:
  conninfo: dbname=shop
  password_command: "********"
  synchronous_commit: "on"
  prepared_statements: true
  connect_timeout: 10s
  outbox: false
consumers:
  clicks:
    queue: clicks
    handler: sql
    broker: default
    database: default
    key: msgpack:/id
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
    journal: off
    worker:
      memory_max: 512MiB
      recycle_after: 0
    identity: clicks
    options:
      statement: "SELECT 1"
  orders:
    queue: orders
    handler: sql
    broker: default
    database: default
    key: protobuf:2.1:int64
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
    journal: 3d
    worker:
      memory_max: 512MiB
      recycle_after: 0
    identity: orders
    options:
      statement: "SELECT 1"
schedules:
  daily:
    cron: "@daily"
    time_zone: UTC
    missed: skip
    exchange: ""
    routing_key: reports
    body: "{\"id\": \"{id}\", \"time\": \"{time}\"}"
    content_type: application/json
    broker: default
    database: default
  invoices:
    cron: "30 2 * * mon-fri"
    time_zone: Europe/Berlin
    missed: all
    exchange: shop
    routing_key: invoices
    body: "{name} {date} {time}"
    content_type: text/plain
    type: invoice
    headers:
      id: "{id}"
      retries: 0
      urgent: "********"
    broker: default
    database: default
  monthly:
    cron: "*/20 0 9 * * mon#1"
    time_zone: UTC
    missed: last
    exchange: ""
    routing_key: reports
    body: "{\"id\": \"{id}\", \"time\": \"{time}\"}"
    content_type: application/json
    broker: default
    database: default
