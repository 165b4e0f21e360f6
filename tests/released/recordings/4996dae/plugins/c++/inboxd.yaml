# `inboxd --dev -c inboxd.yaml` runs the plugin against your own servers, and loads each new build.
broker: {uri: "amqp://localhost"}
database: {conninfo: dbname=shop}
handlers: {directory: .}
consumers:
  orders:
    queue: orders
    handler: orders
    key: json:/id              # deliveries with the same id are one message
    outbox: true               # the plugin publishes
    options: {max_lines: 100}
