# accepted: b49de0ba4fd6afad05905c93d5270758c53eb94e36837a101db44a817f7f0853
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
  delete:
    queue: delete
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
    identity: delete
    options:
      url: http://shop.invalid/
      method: DELETE
  lines:
    queue: lines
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
    identity: lines
    options:
      command: /bin/cat
      long_running: "true"
  patch:
    queue: patch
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
    identity: patch
    options:
      url: http://shop.invalid/
      method: PATCH
  post:
    queue: post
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
    identity: post
    options:
      url: "https://shop.invalid/orders/{json:/id}"
      method: POST
      headers:
        X-Tenant: "{header:tenant}"
        X-Key: "{key}"
      header_files:
        -
          file: /CONFIG/any-file
          name: X-Token
      timeout: "5s"
      tls:
        ca: /CONFIG/any-file
        cert: /CONFIG/any-file
        key: /CONFIG/any-file
      proxy: http://proxy.invalid:3128
      statuses:
        "200": done
        "404": retry
        "400": reject
        "409": duplicate
        "422": mismatch
        "599": unknown
      result: "true"
      idempotent: "false"
      reconcile:
        url: "https://shop.invalid/done/{idempotency_key}"
  program:
    queue: program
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
    identity: program
    options:
      command:
        - /bin/true
        - "--flag"
      exit_codes:
        "1": done
        "2": retry
        "3": reject
        "4": duplicate
        "255": mismatch
      result: "true"
      outside: "true"
      reconcile: /bin/false
      environment:
        SHOP: eu
      directory: /
  put:
    queue: put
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
    identity: put
    options:
      url: http://shop.invalid/
      method: PUT
      idempotent: "true"
