# Variables that are not set or not closed.
broker:
  uri: amqp://inboxd:${INBOXD_NO_SUCH_VARIABLE}@localhost
  password_file: "${INBOXD_NO_SUCH_VARIABLE"
  vhost: ${INBOXD_NO_SUCH_VARIABLE:-${OTHER}}
consumers:
  orders:
    queue: ${1}
    handler: ${INBOXD_NO_SUCH_VARIABLE:-orders.so}
    options: {statement: "SELECT $1, '$${INBOXD_NO_SUCH_VARIABLE}'"}
