# The handlers exec and http.
handlers: {directory: "${HANDLERS}"}
consumers:
  program:
    queue: program
    handler: exec
    options:
      command: [/bin/true, --flag]
      exit_codes: {1: done, 2: retry, 3: reject, 4: duplicate, 255: mismatch}
      result: true
      outside: true
      reconcile: /bin/false
      environment: {SHOP: eu}
      directory: /
  lines: {queue: lines, handler: exec, options: {command: /bin/cat, long_running: true}}
  post:
    queue: post
    handler: http
    options:
      url: "https://shop.invalid/orders/{json:/id}"
      method: POST
      headers: {X-Tenant: "{header:tenant}", X-Key: "{key}"}
      header_files: [{file: "${CONFIG}/any-file", name: X-Token}]
      timeout: 5s
      tls: {ca: "${CONFIG}/any-file", cert: "${CONFIG}/any-file", key: "${CONFIG}/any-file"}
      proxy: http://proxy.invalid:3128
      statuses: {200: done, 404: retry, 400: reject, 409: duplicate, 422: mismatch, 599: unknown}
      result: true
      idempotent: false
      reconcile: {url: "https://shop.invalid/done/{idempotency_key}"}
  put: {queue: put, handler: http, options: {url: "http://shop.invalid/", method: PUT, idempotent: true}}
  patch: {queue: patch, handler: http, options: {url: "http://shop.invalid/", method: PATCH}}
  delete: {queue: delete, handler: http, options: {url: "http://shop.invalid/", method: DELETE}}
