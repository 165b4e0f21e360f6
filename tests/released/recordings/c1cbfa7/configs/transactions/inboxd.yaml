# The shared flush, and the options that may be `auto`.
handlers: {directory: "${HANDLERS}"}
defaults: {handler: sql, options: {statement: SELECT $1}}
consumers:
  usual: {queue: usual}
  chosen:
    queue: chosen
    batch: {max: auto, share_flush: false}
    breaker: {failures: auto}
    delivery_limit: auto
    route: header:kind
    routes:
      single: {batch: {max: auto}}
      joined: {batch: {max: 20}}
