brokers:
  a: {uri: "amqp://u:p@host//?heartbeat=30&connection_timeout=5000"}
  b:
    uri:
      - &u amqps://h1/pay?cacertfile=/ca.p@em&certfile=/c.pem&keyfile=/k%20.p
