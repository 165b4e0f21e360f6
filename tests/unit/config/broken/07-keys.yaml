# Sources that are none, or that change from delivery to delivery.
consumers:
  orders:
    queue: orders
    handler: sql
    key: [header:merchant, delivery_tag, mesage_id]
    fingerprint: [json:/amount, json:total]
  billing:
    queue: billing
    handler: sql
    key: property:timestamp
    on_missing_key: drop
    fingerprint: []
