# yaml-language-server: $schema=file://@PREFIX@/share/doc/inboxd/inboxd.schema.json
# SPDX-License-Identifier: MIT
# The configuration of inboxd; inboxd.yaml(5) describes every option.  Files in conf.d/ beside this
# one are read as if they stood here.  After an edit:
#
#     inboxd --check --connect      reads it, loads the handlers, tries broker and database
#     systemctl reload inboxd       touches only the consumers that changed
#
# Secrets stay out of this file: put them into /etc/credstore/inboxd.broker-password and
# /etc/credstore/inboxd.database-password, readable by root alone, and restart.
#
# A line with no space after its # is an option with its default, or with an example if it has no
# default.  Remove the # to change it.

broker:
  uri: amqp://inboxd@localhost
  # Several are tried in turn:
  # uri: [amqps://inboxd@rabbit-1/pay, amqps://inboxd@rabbit-2/pay]
  #password_file: broker-password
  #heartbeat: 15s
  #connect_timeout: 10s
  # For amqps:// only:
  # tls: {ca: /etc/ssl/rabbitmq/ca.pem, verify: full}

database:
  conninfo: dbname=inboxd
  #password_file: database-password
  # The schema of inboxd's tables:
  #schema: messaging
  # on, remote_apply, remote_write or local:
  #synchronous_commit: on
  # A pooler needs no setting.  With false, no statement stays prepared:
  #prepared_statements: true
  # session, if a pooler has that mode:
  #pool_mode: transaction
  #connect_timeout: 10s
  # Further workers leave a tenth of the connections free.  A lower budget:
  # max_connections: 50

# A consumer runs a handler for each message of a queue, in the transaction that records its key.
consumers:
  # Keys are remembered under this name; to change it, see `inboxctl consumers rename`.
  orders:
    queue: orders

    # The handler is usually your plugin; `inboxctl init c` starts one.  Install orders.so in
    # /usr/lib/inboxd/handlers, and replace `handler` and `options` below with this line:
    # handler: orders
    #
    # Three handlers come with inboxd: sql runs statements, exec a program, and http a request.
    handler: sql
    options:
      statement: INSERT INTO orders (id, total) VALUES ($1, $2)
      parameters: [json:/id, json:/total]

    # What makes two deliveries the same message: message_id, header:NAME, json:/pointer,
    # property:NAME, routing_key, body, cloudevents, or a list of them.
    #key: message_id
    # What becomes of a message without one: park, body (its content is its key), process.
    #on_missing_key: park
    # What may never change between deliveries of one key: auto (body, type and routing key), none,
    # or a list of sources.
    #fingerprint: auto
    # What finds duplicates: inbox, own_key (a unique key of your table), none, shadow (only counts them).
    #dedup: inbox
    # A message whose work did not go through inboxd: pause, fail, warn, allow.
    #unprotected: pause

    #stream: false
    # Several workers lose the order of the queue.  `order: {entity: json:/id}` keeps it for each entity.
    # With `auto`, their number follows the load.
    #workers: 1
    # So many workers run at once, in all consumers with this option.
    #shared_limit: 4
    #prefetch: 400
    #prefetch_bytes: 256MiB
    #batch:
      # With auto, each message has its own transaction.  A number lets so many messages share one.
      #max: auto
      #bytes: 4MiB
      #time: 100ms
      #share_flush: false
    #max_message_bytes: 16MiB
    #body: {decode: false}

    # Whether the handler publishes messages, and whether its result is sent to a message's reply_to:
    #outbox: false
    #reply: false
    #max_result_bytes: 1MiB

    # Without this nothing is declared at the broker:
    #topology:
      #type: quorum
      #bindings:
        #- exchange: shop
          #routing_key: order.placed

#log:
  # error, warning, info or debug:
  #level: info
  # logfmt, json or journal:
  #format: logfmt

# The web UI, metrics for Prometheus and health checks; see MONITORING in inboxd(8):
# web: {listen: "127.0.0.1:9419"}

# Traces for OpenTelemetry, by OTLP/HTTP; see TRACES in inboxd(8):
# traces: {endpoint: "http://localhost:4318"}

# How long running messages may take when the service stops; TimeoutStopSec must be longer:
#stop_timeout: 25s

# What every consumer has unless it says otherwise:
#defaults:
  #handler_timeout: 30s
  #retry:
    #immediate: 2
    #delays: [10s, 1m, 10m]
    #jitter: 20%
  #crash_limit: 3
  # After ten transient failures in a row, one message is tried at a time:
  #breaker: {failures: auto, pause: 30s}
  #parked: {max: 10000}
  # How long a key is known, at least; a copy that comes later is new:
  #retention: {keep: 7d}
  # How long RabbitMQ keeps messages for `inboxctl recover`, after a restore of the database:
  #journal: off
  # Where a copy of each message goes that has failed for good; nowhere by default:
  #dead_letter: {exchange: shop.dlx, routing_key: orders}
