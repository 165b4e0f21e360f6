# `inboxd --dev -c inboxd.yaml` runs the plugin against your own servers, and loads each new build.
broker: {uri: "amqp://localhost"}
database: {conninfo: dbname=shop}
handlers: {directory: .}
consumers:
  orders:
    queue: orders
    topology: {}               # declare the queue; leave this out if it exists
    handler: orders
    key: json:/id              # deliveries with the same id are one message
    outbox: true               # the plugin publishes
    history: {keep: 7d}        # to find and replay what a bad build has handled
    options: {max_lines: 100}
