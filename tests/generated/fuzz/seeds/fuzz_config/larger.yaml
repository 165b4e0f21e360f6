broker:
  uri: [amqps://inboxd@rabbit-1/pay, amqps://inboxd@rabbit-2/pay]
  auth: external
  tls: {ca: ca.pem, verify: full}
database:
  conninfo: host=db1,db2 dbname=pay
  password_file: database-password
log: {level: info, format: logfmt}
defaults:
  retry: {immediate: 2, delays: [10s, 1m]}
consumers:
  captures:
    queue: captures
    handler: captures
    key: [header:merchant, message_id]
    fingerprint: [json:/amount, "json:/currency"]
    workers: 4
    batch: {max: 100, bytes: 4MiB, time: 100ms}
    handler_timeout: 30s
    topology:
      type: quorum
      arguments: {x-max-length: 10, x-overflow: 'reject-publish'}
      bindings: [{exchange: pay, routing_key: "capture.#"}]
    options:
      list:
        - ${HOME:-x}
        - |
          two
          lines
