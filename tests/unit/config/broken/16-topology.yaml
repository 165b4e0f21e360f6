# Arguments go to the broker with the type that their form says, so their form must be plain.
consumers:
  orders:
    queue: orders
    handler: sql
    topology:
      type: qorum
      durable: "y"
      arguments:
        x-max-length: 1e5
        x-single-active-consumer: yes
        x-message-ttl: 060000
        x-queue-type: quorum
        x-dead-letter-exchange: {name: dlx}
        x-max-priority: ~
      bindings:
        - exchange: pay
          routing_key: capture.#
        - routing_key: "refund.*"
        - exchange: ""
        - pay
  billing:
    queue: billing
    handler: sql
    topology: {type: quorum, durable: false}
