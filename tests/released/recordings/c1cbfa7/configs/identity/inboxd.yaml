# Consumers that share their keys, and one whose keys have another name.
handlers: {directory: "${HANDLERS}"}
defaults: {handler: sql, options: {statement: SELECT $1}}
consumers:
  orders: {queue: orders}
  orders-eu: {queue: orders-eu, identity: orders}
  billing: {queue: billing, identity: invoices}
