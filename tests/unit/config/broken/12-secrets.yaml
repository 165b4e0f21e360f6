# Errors beside passwords: none of them may show.
broker:
  uri: [amqp://inboxd:ses%ame@rabbit-1, "http://inboxd:sesame@rabbit-2"]
  password: {sesame: open}
  heartbeat: never
  vhost: [pay]
database: {conninfo: "host=db1 password=sesame", conninfo: "password = 'ses ame'", connect_timout: 1s}
consumers:
  orders: {queue: orders, handler: sql, options: {api_token: sesame, api_token: sesame2}}
