# Tags and a second document are not read, and an alias needs its anchor.
broker: &main
  uri: amqp://localhost
database: *other
consumers:
  orders:
    <<: *main
    queue: !!str orders
    handler: !custom sql
    workers: !!int "1"
---
consumers: {}
