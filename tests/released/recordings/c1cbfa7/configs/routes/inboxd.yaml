# Routes, times, rates, decoded bodies and many calls at once.
handlers: {directory: "${HANDLERS}"}
consumers:
  shop:
    queue: shop
    handler: sql
    options: {statement: SELECT 1}
    rate: 100/m
    not_before: header:eta
    body: {decode: true, encoding: gzip}
    route: routing_key
    routes:
      order.placed:
        handler: exec
        options: {command: /bin/true}
        key: json:/id
        on_missing_key: park
        fingerprint: [json:/total]
        not_before: json:/at
        batch: {max: 5}
        body: {decode: false}
        retry: {immediate: 1, delays: [1m, 1h], jitter: 5%, sqlstates: {23503: retry}}
      order.*: {on_missing_key: body}
      mail.#: {on_missing_key: process}
      "#": ignore
  events:
    queue: events
    stream: true
    stream_start: 2026-01-31T12:00:00Z
    order: {entity: json:/id, version: json:/version, same_version: run}
    outbox: true
    handler: sql
    options: {statement: SELECT 1, publish: {exchange: reminders, routing_key: due, delay: 10m}}
  strict:
    queue: strict
    order: {entity: json:/id, version: json:/version, same_version: skip}
    unprotected: fail
    handler: exec
    options: {command: /bin/true, tcp: true, unfit_values: fail}
  usual: {queue: usual, unprotected: warn, handler: exec, options: {command: /bin/true, unfit_values: warn}}
  lenient:
    queue: lenient
    unprotected: allow
    handler: exec
    options: {command: /bin/true, outside: true, idempotent: true, unfit_values: allow}
  calls:
    queue: calls
    concurrency: 50
    handler: http
    options: {url: "http://shop.invalid/", idempotent: true, statuses: {420: busy}, unfit_values: fail}
  usual-calls: {queue: usual-calls, handler: http, options: {url: "http://shop.invalid/", unfit_values: warn}}
  lenient-calls: {queue: lenient-calls, handler: http, options: {url: "http://shop.invalid/", unfit_values: allow}}
