# Every option has its default.
handlers: {directory: "${HANDLERS}"}
consumers:
  orders: {queue: orders, handler: sql, options: {statement: SELECT $1}}
  declared: {queue: declared, handler: sql, options: {statement: SELECT $1}, topology: {}}
