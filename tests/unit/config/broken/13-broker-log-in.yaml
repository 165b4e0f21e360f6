# Ways to log in that exclude or need each other.
brokers:
  a: {uri: amqp://a, password: sesame, password_file: pw}
  b: {uri: amqp://b, auth: external, user: inboxd, password: sesame}
  c: {uri: amqps://c, auth: external}
  d: {uri: amqps://d, tls: {cert: c.pem}}
  e: {uri: amqp://e, tls: {ca: ca.pem}}
  f: {uri: [amqps://f-1, amqp://f-2], tls: {key: c.key}}
  g: {uri: amqps://g, auth: certificate, tls: {verify: of course}}
consumers:
  orders: {queue: orders, handler: sql, broker: h}
  billing: {queue: billing, handler: sql}
