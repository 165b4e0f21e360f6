defaults: {stream_start: end, rate: 100/1m30s, order: {same_version: run}}
consumers:
  a: {queue: a, handler: h, stream: true, stream_start: 2026-01-31 12:00, not_before: header:at}
  b: {queue: b, handler: h, rate: 5/s, order: {entity: "first:json:/a~/id|json:/b", version: json:/v}}
