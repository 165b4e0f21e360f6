# A list where one value is asked for, and the other way round.
log: verbose
stop_timeout: [25s]
database:
  conninfo: {host: db1}
  prepared_statements: n
  synchronous_commit:
consumers:
  orders:
    queue: [a, b]
    handler: ~
    retry: {delays: 10s, sqlstates: {23505: ignore}}
    batch: 100
    topology: {bindings: {exchange: pay}, arguments: [1]}
    options: statement
  billing: billing
