brokers:
  a: {uri: "amqp://u:p@host//?heartbeat=30&connection_timeout=5000"}
  b:
    uri:
      - &u amqps://h1/pay?cacertfile=/ca.pem&certfile=/c.pem&keyfile=/k%20.pem
      - amqps://h2/pay?heartbeat=10
  c: {uri: *u}
consumers:
  a: {queue: q, handler: h, broker: a}
