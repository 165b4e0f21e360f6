-- SPDX-License-Identifier: MIT
-- Remembers how far each schedule of recurring messages has come.

CREATE TABLE @schema@.schedule (
  name        text NOT NULL,
  destination text[] NOT NULL,
  rule        text NOT NULL,
  done_until  timestamptz NOT NULL,
  PRIMARY KEY (name, destination)
);
COMMENT ON TABLE @schema@.schedule IS 'the schedules of recurring messages';
COMMENT ON COLUMN @schema@.schedule.destination IS 'the broker, the exchange and the routing key';
COMMENT ON COLUMN @schema@.schedule.rule IS 'the time zone, and the compiled cron expression';
COMMENT ON COLUMN @schema@.schedule.done_until IS 'each tick up to this time was written to the outbox, or skipped';
