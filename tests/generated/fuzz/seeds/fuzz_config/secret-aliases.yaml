x-p: &p sesame
x-n: &n 30
x-q: &q orders
broker: {user: *p, password: *p}
database: {conninfo: &c "host=db password=sesame"}
consumers:
  a:
    queue: *q
    handler: http
    prefetch: &m 12
    options: {headers: &h {A: *p}, own: *h, url: *c, n: *n}
