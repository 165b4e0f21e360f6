# Real commits, groups, debounce, the history, and events without a subscriber.
handlers: {directory: "${HANDLERS}"}
broker: {not_mandatory: [events, audit]}
consumers:
  tasks:
    queue: tasks
    handler: exec
    options: {command: /bin/true}
    commit: real
    interrupted: ask
    consumer_priority: 10
    route: property:type
    routes:
      payment: {commit: at_end}
      reindex: {commit: real, interrupted: retry}
      "#": {interrupted: ask}
  repeatable: {queue: repeatable, handler: exec, options: {command: /bin/true}, commit: real, interrupted: retry}
  webhooks:
    queue: webhooks
    handler: exec
    options: {command: /bin/true}
    commit: at_end
    group: {by: "required:json:/tenant", rate: 10/s, concurrency: 2, max_waiting: 5000}
  products:
    queue: products
    handler: sql
    outbox: true
    options: {statement: SELECT 1, publish: {exchange: events, routing_key: indexed, mandatory: false}}
    order: {entity: json:/id}
    debounce: {quiet: 5s, max_wait: 1m}
    history:
      keep: 30d
      search: {product: json:/id, customer: header:customer}
      omit: [json:/items/*/iban, header:authorization, property:user_id]
    route: routing_key
    routes:
      price: {debounce: {quiet: 100ms, max_wait: 30d}, history: {keep: 1h, search: {sku: json:/sku}, omit: body}}
      deleted: {debounce: {quiet: off}, history: {keep: off}}
  plain: {queue: plain, handler: sql, options: {statement: SELECT 1}, debounce: {quiet: off}, history: {keep: off}}
