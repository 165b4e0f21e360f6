# All sources, and all ways to give statements and their parameters.
handlers: {directory: "${HANDLERS}"}
log: {level: info}
consumers:
  sources:
    queue: sources
    handler: sql
    key: [message_id, header:tenant, json:/a~1b/0, property:type, routing_key]
    on_missing_key: body
    fingerprint: [json:/total, header:currency, property:app_id]
    options:
      statement: SELECT $1, $2, $3, $4, $5, $6, $7
      parameters: [message_id, header:x-death, "json:", property:timestamp, property:correlation_id, routing_key, body]
  events: {queue: events, handler: sql, key: cloudevents, fingerprint: none, options: {statement: SELECT 1;}}
  bodies: {queue: bodies, handler: sql, key: body, fingerprint: body, options: {statement: CALL p($1)}}
  statements:
    queue: statements
    handler: sql
    options:
      parameters: [json:/id, json:/total]
      statements:
        - SELECT $1
        - {statement: "SELECT $1, $2", on_no_rows: done}
        - {statement: SELECT $1, parameters: [body], on_no_rows: retry}
        - {statement: SELECT $1, parameters: message_id, on_no_rows: reject}
