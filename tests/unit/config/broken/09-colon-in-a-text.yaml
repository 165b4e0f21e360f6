# A text with a colon and a blank in it needs quotes; the line must not show the password.
broker:
  uri: amqp://localhost
  password: sesame: open
consumers:
  orders: {queue: orders, handler: sql}
