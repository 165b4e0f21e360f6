# `make run` starts these servers.  For your own, change the next two lines, and run `inboxd --dev -c inboxd.yaml`.
broker: {uri: "amqp://localhost:${AMQP_PORT:-5673}"}
database: {conninfo: "host=/tmp port=${PG_PORT:-5439} dbname=shop user=inboxd"}
web: {listen: "${WEB_PORT:-9419}", database: default, token_file: web-tokens}   # keep that file private
handlers: {directory: [., "@HANDLERS@"]}   # this plugin; sql, exec and http
consumers:
  orders:
    queue: orders
    topology:                        # declare the queue; leave this out if it exists
      type: quorum
      arguments: {x-delivery-limit: 1000000}
    workers: auto
    order: {entity: json:/customer}  # the messages of one customer run one after the other
    outbox: true                     # the plugin publishes
    history: {keep: 7d}              # to find and replay what a bad build has handled
    handler: orders
    options: {max_lines: 100, follow_ups: orders, provider: https://payments.invalid}
    route: json:/type
    routes:                          # the plugin has a function for each
      order.placed: {key: json:/id}  # deliveries with the same id are one message
      order.booked: {key: json:/id}
