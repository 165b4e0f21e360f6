# The upper end of each range.
handlers: {directory: ["${HANDLERS}", .]}
runtime_directory: /run/inboxd-most
log: {level: debug, format: journal}
stop_timeout: 1h
broker:
  uri: [amqps://a.invalid:5671/shop, "amqps://b.invalid/shop"]
  password_file: broker-password
  heartbeat: 1h
  consumer_timeout: 30d
  connect_timeout: 10m
  tls: {ca: ca.pem, verify: full}
database:
  conninfo: host=a.invalid,b.invalid dbname=shop
  password_file: /etc/inboxd/database-password
  schema: S23456789012345678901234567890123456789012345678901234567890123
  synchronous_commit: remote_apply
  prepared_statements: true
  connect_timeout: 10m
consumers:
  A.b-c_789012345678901234567890123456789012345678901234567890123:
    queue: a queue
    handler: sql
    options: {statement: SELECT $1, parameters: body, on_no_rows: reject}
    on_missing_key: process
    workers: 64
    prefetch: 65535
    prefetch_bytes: 64GiB
    batch: {max: 1000, bytes: 512MiB, time: 10m}
    max_message_bytes: 512MiB
    handler_timeout: 1d
    retry: {immediate: 100, delays: [30d, 30d], jitter: 100%, sqlstates: {P0001: reject, 23: retry}}
    crash_limit: 1000
    delivery_limit: 1000000
    breaker: {failures: 1000000, pause: 1h}
    parked: {max: 100000000}
    retention: {keep: 36500d}
    worker: {memory_max: 1024GiB, recycle_after: 4294967295}
  computed: {queue: c, handler: sql, options: {statement: SELECT 1}, workers: 64, batch: {max: 1000},
             retention: {keep: 30d}}
