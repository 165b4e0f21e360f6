# Statements that say that they have no parameters.
handlers: {directory: "${HANDLERS}"}
consumers:
  list: {queue: list, handler: sql, options: {statement: SELECT 1, parameters: []}}
  nothing: {queue: nothing, handler: sql, options: {parameters: ~, statement: SELECT 1}}
  several:
    queue: several
    handler: sql
    options:
      parameters: [json:/id]
      statements: [SELECT $1, {statement: SELECT 1, parameters: [], on_no_rows: retry}]
