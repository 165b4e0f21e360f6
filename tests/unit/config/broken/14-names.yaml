# Names that cannot be names.
database: {schema: my-schema}
databases: {"": {}, my db: {}}
handlers: {directory: [/a, /b, /a, "~/c"]}
consumers:
  orders/eu: {queue: "", handler: ../orders}
  .: {queue: orders, handler: orders.so, broker: "a b"}
  aaaaaaaaaabbbbbbbbbbccccccccccddddddddddeeeeeeeeeeffffffffffgggg: {queue: orders, handler: .hidden}
