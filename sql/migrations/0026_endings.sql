-- SPDX-License-Identifier: MIT
-- Records what a message waits for, its deadline, and how it has ended for its caller.

ALTER TABLE @schema@.parked
  ADD COLUMN is_asleep boolean NOT NULL DEFAULT false, ADD COLUMN waits_since timestamptz, ADD COLUMN not_after timestamptz,
  ADD COLUMN on_failure_at timestamptz;
COMMENT ON COLUMN @schema@.parked.is_asleep IS
  'its handler has answered "wait", so it holds back no message of its entity until it is roused';
COMMENT ON COLUMN @schema@.parked.waits_since IS 'when its handler first answered "wait"; wait.limit counts from then';
COMMENT ON COLUMN @schema@.parked.not_after IS 'its deadline; infinity: it runs whatever its deadline is';
COMMENT ON COLUMN @schema@.parked.on_failure_at IS
  'it has failed, and the statement on_failure is still to run, from this time on; infinity: that has run';
-- The count of delayed messages reads only this index.
DROP INDEX @schema@.parked_delayed;
CREATE INDEX parked_delayed ON @schema@.parked (consumer) INCLUDE (not_before, is_released, is_asleep)
  WHERE state = 'waiting' AND lane NOT IN ('urgent', 'retry');
CREATE INDEX parked_asleep ON @schema@.parked (consumer, entity, place) WHERE is_asleep AND entity IS NOT NULL;
CREATE INDEX parked_roused ON @schema@.parked (consumer, entity, place)
  WHERE waits_since IS NOT NULL AND NOT is_asleep AND entity IS NOT NULL AND state <> 'discarded';
CREATE INDEX parked_behind ON @schema@.parked (consumer) WHERE state = 'waiting' AND next_at IS NULL;
CREATE INDEX parked_on_failure ON @schema@.parked (consumer, on_failure_at) WHERE on_failure_at IS NOT NULL;

CREATE TABLE @schema@.parked_wait (
  consumer integer NOT NULL,
  parked   bigint NOT NULL,
  name     bytea NOT NULL,
  PRIMARY KEY (consumer, parked)
) WITH (vacuum_truncate = false, toast.vacuum_truncate = false);
CREATE INDEX parked_wait_name ON @schema@.parked_wait (name);
COMMENT ON TABLE @schema@.parked_wait IS 'the names that parked messages wait for; a row stays while its message runs again';
COMMENT ON COLUMN @schema@.parked_wait.name IS 'see hash_of_name';

-- It has no key: a sequence would change lastval() for the callers of wake.
CREATE TABLE @schema@.wakeup (
  after  integer NOT NULL,
  name   bytea,
  parked bigint,
  CHECK ((name IS NULL) <> (parked IS NULL))
) WITH (vacuum_truncate = false, toast.vacuum_truncate = false);
ALTER TABLE @schema@.wakeup REPLICA IDENTITY FULL;
CREATE INDEX wakeup_after ON @schema@.wakeup (after);
COMMENT ON TABLE @schema@.wakeup IS 'requests to rouse a parked message, or all that wait for a name';
COMMENT ON COLUMN @schema@.wakeup.after IS 'when it takes effect: see pass_wakeups';

CREATE FUNCTION @schema@.end_wait() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END';
CREATE TRIGGER parked_wait_ended AFTER DELETE OR UPDATE OF state, waits_since ON @schema@.parked
  FOR EACH ROW WHEN (OLD.waits_since IS NOT NULL) EXECUTE FUNCTION @schema@.end_wait();
CREATE TRIGGER parked_asleep AFTER UPDATE OF is_asleep ON @schema@.parked
  FOR EACH ROW WHEN (OLD.entity IS NOT NULL AND NEW.is_asleep AND NOT OLD.is_asleep) EXECUTE FUNCTION @schema@.wake_next();

ALTER TABLE @schema@.result ADD COLUMN error text;
COMMENT ON COLUMN @schema@.result.error IS 'the key is committed without work: expired, rejected or failed';

-- This function gets further parameters.
SET LOCAL client_min_messages = warning;
DROP FUNCTION IF EXISTS @schema@.write_answer;
