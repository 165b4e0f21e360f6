# Several servers, defaults, variables, and a second file.
handlers: {directory: "${HANDLERS}"}
runtime_directory: run
log: {level: warning, format: json}
stop_timeout: "${EMPTY:-40s}"
brokers:
  default: {uri: "amqp://u%40x:secret@a.invalid/%2F"}
  certificate: {uri: "amqps://b.invalid", auth: external, tls: {cert: client.pem, key: client.pem, verify: peer}}
  unchecked: {uri: "amqps://c.invalid", tls: {verify: none}}
databases:
  default: {conninfo: "postgresql://shop@a.invalid/shop", synchronous_commit: on}
  billing: {conninfo: host=b.invalid, schema: inboxd, synchronous_commit: remote_write}
defaults:
  handler: sql
  workers: ${WORKERS}
  key: [header:tenant, message_id]
  batch: {max: 50, time: 50ms}
  retry: {delays: [1s, 2s], sqlstates: {P0001: reject}}
  dead_letter: {exchange: dead, routing_key: all}
  retention: {keep: forever}
  options: {statement: "SELECT $1, '$${not a variable}'", parameters: [json:/id], on_no_rows: retry}
consumers:
  inherits: {queue: inherits}
  merges:
    queue: merges
    broker: certificate
    database: billing
    key: message_id
    batch: {max: 20}
    retry: {delays: [], sqlstates: {22: retry}}
    dead_letter: {exchange: other}
    options: {parameters: [routing_key]}
  silent: {queue: silent, dead_letter: {}, batch: ~}
