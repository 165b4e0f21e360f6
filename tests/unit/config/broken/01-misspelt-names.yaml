# Names that are nearly right, right elsewhere, or nothing at all.
broker:
  uri: amqp://localhost
  hearbeat: 10s
  Password_File: /run/pw
brokers_: {}
consumers:
  orders:
    queue: orders
    handler: sql
    workres: 2
    max: 10
    heartbeat: 10s
    retires: {immediate: 1}
    zzz: 1
