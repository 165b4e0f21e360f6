# The lower end of each range.
handlers: {directory: "${HANDLERS}"}
log: {level: error, format: logfmt}
stop_timeout: 100ms
broker: {uri: "amqp://broker.invalid", auth: plain, user: u, password: "", vhost: "", heartbeat: 1s,
         consumer_timeout: 1s, connect_timeout: 100ms}
database: {conninfo: "", schema: _, synchronous_commit: local, prepared_statements: false, connect_timeout: 100ms}
consumers:
  a:
    queue: q
    handler: sql
    options: {statement: SELECT 1, on_no_rows: done}
    on_missing_key: park
    workers: 1
    prefetch: 1
    prefetch_bytes: 1KiB
    batch: {max: 1, bytes: 1024, time: 1ms}
    max_message_bytes: 1024B
    handler_timeout: 10ms
    retry: {immediate: 0, delays: [1ms], jitter: 0%, sqlstates: {}}
    crash_limit: 1
    delivery_limit: 1
    breaker: {failures: 1, pause: 100ms}
    parked: {max: 1}
    retention: {keep: 1m}
    dead_letter: {exchange: e, routing_key: ""}
    worker: {memory_max: 32MiB, recycle_after: 0}
    topology: {type: classic, durable: false, arguments: {}, bindings: []}
  computed: {queue: c, handler: sql, options: {statement: SELECT 1}, handler_timeout: 500ms, batch: {max: 1}}
