# A bracket that is never closed.
consumers:
  orders:
    queue: orders
    handler: sql
    options: {statement: "SELECT 1", parameters: [json:/id, json:/total}
