# The page, traces, the outbox, order, streams, and the ways to find duplicates.
handlers: {directory: "${HANDLERS}"}
web: {listen: 9419, database: default, token_file: web-tokens, write: true}
traces: {endpoint: "https://collector.invalid:4318", enabled: true, sample: 10%, service: shop,
         headers_file: traces-headers, ca: ca.pem}
broker: {uri: "amqp://broker.invalid", management: "http://broker.invalid:15672"}
database: {conninfo: host=database.invalid, outbox: true}
consumers:
  ordered:
    queue: ordered
    handler: sql
    dedup: inbox
    order: {entity: json:/id, version: header:version}
    reply: true
    outbox: true
    max_result_bytes: 512MiB
    retry: {sqlstates: {23505: done}}
    options:
      statement: SELECT $1
      result: true
      publish:
        - {exchange: shop, routing_key: order.done, body: json:/id, content_type: text/plain, type: done}
        - {routing_key: audit}
  own:
    queue: own
    handler: sql
    dedup: own_key
    max_result_bytes: 1KiB
    options:
      statement: INSERT INTO orders VALUES ($1) ON CONFLICT DO NOTHING
      compare: {statement: SELECT true FROM orders WHERE id = $1, parameters: [json:/id]}
  stream: {queue: stream, handler: sql, dedup: none, stream: true, topology: {type: stream},
           options: {statement: SELECT $1}}
  shadow: {queue: shadow, handler: sql, dedup: shadow, outbox: false, options: {statement: SELECT $1}}
