# The quote of the statement is never closed.
broker:
  uri: amqp://inboxd:sesame@localhost
consumers:
  orders:
    queue: orders
    handler: sql
    options:
      statement: "INSERT INTO orders VALUES ($1)
      parameters: [json:/id]
