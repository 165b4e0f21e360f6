-- SPDX-License-Identifier: MIT
-- 0005: routes; messages that wait for their time, in both directions; where a stream begins.

ALTER TABLE @schema@.parked ADD COLUMN route text;
COMMENT ON COLUMN @schema@.parked.route IS
  'its route when it was parked last; with the reason no_route, the value for which there is none';

ALTER TABLE @schema@.consumer ADD COLUMN routes bytea;
COMMENT ON COLUMN @schema@.consumer.routes IS
  'the routes that have handled messages, with their key rules: see src/config/route_keys.h; NULL: it runs without';

-- What counts for parked.max, and what does not.
CREATE INDEX parked_counted ON @schema@.parked (consumer, state)
  WHERE state <> 'discarded' AND (state <> 'waiting' OR reason <> 'not_before');
CREATE INDEX parked_delayed ON @schema@.parked (consumer) WHERE state = 'waiting' AND reason = 'not_before';

ALTER TABLE @schema@.stream ADD COLUMN start_at timestamptz;
COMMENT ON COLUMN @schema@.stream.start_at IS 'by the option stream_start; it counts until a message is committed';

CREATE TABLE @schema@.outbox_delayed (
  id          bigint GENERATED ALWAYS AS IDENTITY,
  broker      text NOT NULL,
  due_at      timestamptz NOT NULL,
  order_key   text,
  exchange    text NOT NULL,
  routing_key text NOT NULL,
  properties  jsonb NOT NULL,
  body        bytea NOT NULL,
  PRIMARY KEY (broker, due_at, id)
) WITH (autovacuum_vacuum_scale_factor = 0.02);
COMMENT ON TABLE @schema@.outbox_delayed IS 'messages that were published with a delay; they move to outbox when they are due';
