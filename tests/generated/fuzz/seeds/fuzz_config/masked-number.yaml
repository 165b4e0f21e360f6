x-n: &n 12
broker: {password: *n}
consumers:
  a: {queue: q, handler: h, prefetch: *n, options: {x: &t 1m}, handler_timeout: *t}
