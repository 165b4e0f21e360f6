# accepted: e8301f1e919d57a3ea3e54f0d731d94af664a2279739661620ddaaddfda41f0e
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
  not_mandatory:
    - events
    - audit
database:
  conninfo: ""
  synchronous_commit: "on"
  prepared_statements: true
  connect_timeout: 10s
  outbox: false
consumers:
  plain:
    queue: plain
    handler: sql
    broker: default
    database: default
    key: message_id
    on_missing_key: park
    fingerprint: body
    dedup: inbox
    debounce:
      quiet: off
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
    history:
      keep: off
    worker:
      memory_max: 512MiB
      recycle_after: 0
    identity: plain
    options:
      statement: "SELECT 1"
  products:
    queue: products
    handler: sql
    route: routing_key
    broker: default
    database: default
    key: message_id
    on_missing_key: park
    fingerprint: body
    dedup: inbox
    order:
      entity: json:/id
    debounce:
      quiet: 5s
      max_wait: 1m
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
    history:
      keep: 30d
      search:
        product: json:/id
        customer: header:customer
      omit:
        - "json:/items/*/iban"
        - header:authorization
        - property:user_id
    worker:
      memory_max: 512MiB
      recycle_after: 0
    identity: products
    options:
      statement: "SELECT 1"
      publish:
        exchange: events
        routing_key: indexed
        mandatory: "false"
    routes:
      deleted:
        debounce:
          quiet: off
        history:
          keep: off
        options:
          statement: "SELECT 1"
          publish:
            exchange: events
            routing_key: indexed
            mandatory: "false"
      price:
        debounce:
          quiet: 100ms
          max_wait: 30d
        history:
          keep: 1h
          search:
            sku: json:/sku
          omit: body
        options:
          statement: "SELECT 1"
          publish:
            exchange: events
            routing_key: indexed
            mandatory: "false"
  repeatable:
    queue: repeatable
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
    commit: real
    interrupted: retry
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
    identity: repeatable
    options:
      command: /bin/true
  tasks:
    queue: tasks
    handler: exec
    route: property:type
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
    consumer_priority: 10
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
    commit: real
    interrupted: ask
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
    identity: tasks
    options:
      command: /bin/true
    routes:
      payment:
        commit: at_end
        options:
          command: /bin/true
      reindex:
        commit: real
        interrupted: retry
        options:
          command: /bin/true
      "#":
        interrupted: ask
        options:
          command: /bin/true
  webhooks:
    queue: webhooks
    handler: exec
    broker: default
    database: default
    key: message_id
    on_missing_key: park
    fingerprint: body
    dedup: inbox
    group:
      by: required:json:/tenant
      rate: "10/s"
      concurrency: 2
      max_waiting: 5000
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
    commit: at_end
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
    identity: webhooks
    options:
      command: /bin/true
