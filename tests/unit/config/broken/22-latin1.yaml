# Latin-1.
consumers:
  orders: {queue: orders, handler: sql, key: "header:Straße"}
