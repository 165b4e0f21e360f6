# Ranges of workers, the budget of connections, and the time limit of a route.
handlers: {directory: "${HANDLERS}"}
database: {max_connections: 40}
defaults: {handler: sql, options: {statement: SELECT $1, typed: true}}
consumers:
  automatic: {queue: automatic, workers: auto}
  ranged:
    queue: ranged
    workers: 2..8
    batch: {share_flush: true}
    route: header:kind
    routes:
      slow: {handler_timeout: 5m}
