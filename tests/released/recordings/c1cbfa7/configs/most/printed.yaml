# accepted: 811c1436e9c4a6894af5a4aaad97473e812d5dd8143b3a6213cf6beca68d6231
handlers:
  directory:
    - /HANDLERS
    - /CONFIG/.
runtime_directory: /run/inboxd-most
state_directory: /run/inboxd-most
log:
  level: debug
  format: journal
stop_timeout: 1h
broker:
  uri:
    - amqps://a.invalid:5671/shop
    - amqps://b.invalid/shop
  auth: plain
  password_file: /CONFIG/broker-password
  heartbeat: 1h
  consumer_timeout: 30d
  connect_timeout: 10m
  tls:
    ca: /CONFIG/ca.pem
    verify: full
database:
  conninfo: "host=a.invalid,b.invalid dbname=shop"
  password_file: /etc/inboxd/database-password
  schema: S23456789012345678901234567890123456789012345678901234567890123
  synchronous_commit: remote_apply
  prepared_statements: true
  connect_timeout: 10m
  outbox: false
consumers:
  A.b-c_789012345678901234567890123456789012345678901234567890123:
    queue: "a queue"
    handler: sql
    broker: default
    database: default
    key: message_id
    on_missing_key: process
    fingerprint: body
    dedup: inbox
    stream: false
    workers: 64
    concurrency: 1
    prefetch: 65535
    prefetch_bytes: 64GiB
    consumer_priority: 0
    batch:
      max: 1000
      bytes: 512MiB
      time: 10m
      share_flush: true
    max_message_bytes: 512MiB
    body:
      decode: false
    max_result_bytes: 1MiB
    reply: false
    outbox: false
    unprotected: warn
    handler_timeout: 1d
    retry:
      immediate: 100
      delays:
        - 30d
        - 30d
      jitter: 100%
      sqlstates:
        P0001: reject
        "23": retry
    crash_limit: 1000
    delivery_limit: 1000000
    breaker:
      failures: 1000000
      pause: 1h
    parked:
      max: 100000000
    retention:
      keep: 36500d
    worker:
      memory_max: 1024GiB
      recycle_after: 4294967295
    identity: A.b-c_789012345678901234567890123456789012345678901234567890123
    options:
      statement: "SELECT $1"
      parameters: body
      on_no_rows: reject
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
    workers: 64
    concurrency: 1
    prefetch: 65535
    prefetch_bytes: 256MiB
    consumer_priority: 0
    batch:
      max: 1000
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
      keep: 30d
    worker:
      memory_max: 512MiB
      recycle_after: 0
    identity: computed
    options:
      statement: "SELECT 1"
