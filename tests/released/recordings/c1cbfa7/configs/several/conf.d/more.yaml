consumers:
  silent: {broker: unchecked}
  declares:
    queue: declares
    dead_letter: {exchange: "", routing_key: dead}
    topology:
      type: quorum
      durable: true
      arguments: {x-delivery-limit: 7, x-single-active-consumer: true, x-overflow: reject-publish, x-text: "12"}
      bindings: [{exchange: shop, routing_key: "order.#"}, {exchange: all}]
