-- SPDX-License-Identifier: MIT
-- Lets due messages run in batches, in groups that take turns, and debounced.

ALTER TABLE @schema@.parked
  ADD COLUMN runs_alone     boolean NOT NULL DEFAULT false,
  ADD COLUMN group_name     bytea,
  ADD COLUMN debounce_until timestamptz,
  ADD COLUMN version        bigint;
COMMENT ON COLUMN @schema@.parked.runs_alone IS 'a batch with this message has failed, so it joins no other batch';
COMMENT ON COLUMN @schema@.parked.group_name IS 'in the form of a key; empty: it names no group; NULL: its rules have none';
COMMENT ON COLUMN @schema@.parked.debounce_until IS 'the end of its longest wait; NULL: it is not debounced';
COMMENT ON COLUMN @schema@.parked.version IS 'of a debounced message, by order.version';

CREATE INDEX parked_group ON @schema@.parked (rules, group_name, lane, next_at)
  WHERE group_name IS NOT NULL AND state = 'waiting';
-- These messages run, or may have left a call behind that still runs.
CREATE INDEX parked_group_running ON @schema@.parked (group_name, consumer, changed_at)
  WHERE group_name IS NOT NULL AND (token = run_token OR runs_alone OR crashes > 0 OR last_outcome = 'unanswered');
CREATE INDEX parked_debounced ON @schema@.parked (rules, entity)
  WHERE debounce_until IS NOT NULL AND state IN ('waiting', 'failed');

CREATE TABLE @schema@.due_batch (
  consumer integer NOT NULL,
  id       bigint NOT NULL,
  rules    integer NOT NULL,
  taken_at timestamptz NOT NULL,
  until    timestamptz NOT NULL,
  parked   bigint[] NOT NULL,
  tokens   bigint[] NOT NULL,
  groups   bytea[],
  spacing  interval,
  PRIMARY KEY (consumer, id)
) WITH (toast_tuple_target = 8160);
COMMENT ON TABLE @schema@.due_batch IS 'parked messages that a worker has taken together, while they have these tokens';
COMMENT ON COLUMN @schema@.due_batch.spacing IS 'what each group has paid of a low rate for its one message';

-- Whoever changes a message only inserts here, so transactions never wait for each other because of a group.
CREATE TABLE @schema@.group_turn (
  at    timestamptz NOT NULL,
  rules integer NOT NULL,
  name  bytea NOT NULL
);
CREATE INDEX group_turn_due ON @schema@.group_turn (rules, at);
CREATE INDEX group_turn_name ON @schema@.group_turn (name, rules);
-- Without a key or this setting, a publication FOR ALL TABLES would forbid to delete rows.
ALTER TABLE @schema@.group_turn REPLICA IDENTITY FULL;
COMMENT ON TABLE @schema@.group_turn IS 'when to look at a group again; the earliest row of a group counts';

CREATE TABLE @schema@.group_limit (
  consumer integer NOT NULL,
  name     bytea NOT NULL,
  free_at  timestamptz NOT NULL,
  hold_ms  bigint,
  begun    bigint,
  PRIMARY KEY (name, consumer)
) WITH (fillfactor = 80);
COMMENT ON TABLE @schema@.group_limit IS 'groups that have used their rate, or that an endpoint has refused';
COMMENT ON COLUMN @schema@.group_limit.free_at IS 'no message of the group begins earlier';
COMMENT ON COLUMN @schema@.group_limit.hold_ms IS 'the backoff after the last refusal; NULL: there was none';
COMMENT ON COLUMN @schema@.group_limit.begun IS 'the messages that have begun since that refusal';

CREATE FUNCTION @schema@.wake_group() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN END';
CREATE TRIGGER parked_group_due AFTER INSERT OR UPDATE OF next_at, rules, group_name ON @schema@.parked
  FOR EACH ROW WHEN (NEW.group_name IS NOT NULL AND NEW.next_at IS NOT NULL) EXECUTE FUNCTION @schema@.wake_group('due');
CREATE TRIGGER parked_group_ended AFTER DELETE OR UPDATE OF token ON @schema@.parked
  FOR EACH ROW WHEN (OLD.group_name IS NOT NULL AND OLD.token = OLD.run_token) EXECUTE FUNCTION @schema@.wake_group('ended');

-- These functions get another parameter, with a default.
SET LOCAL client_min_messages = warning;
DROP FUNCTION IF EXISTS @schema@.park_message, @schema@.readmit;
