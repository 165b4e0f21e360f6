x-n: &n 4
x-common: &common
  handler: sql
  workers: *n
  retry: &retry {delays: [1s, 1h30m]}
  options: &options {statement: &s SELECT 1, parameters: [message_id]}
x-more: &more {reply: True, prefetch_bytes: 512MB}
defaults: {retry: *retry}
consumers:
  a: {<<: *common, queue: a}
  b: {<<: [*more, *common], queue: b, options: {<<: *options, note: *s}}
