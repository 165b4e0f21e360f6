-- SPDX-License-Identifier: MIT
-- Stores facts of a parked message that its reason or its place used to imply, where a replay stands, and what
-- migrate has left.

ALTER TABLE @schema@.parked
  ADD COLUMN admission text,
  ADD COLUMN own_place bigint,
  ADD COLUMN copy_uid bigint;
COMMENT ON COLUMN @schema@.parked.reason IS
  'why it is parked, for people: no_key, unusable_key, no_route, mismatch, too_large, undecodable, rejected, sql_error, retry, '
  'broken, crashed, timed_out, interrupted, daemon_crashed, behind, superseded, unknown, group, debounce, not_before, held_back, '
  'replay, locked, edited, sent_again, redelivered, recovered';
COMMENT ON COLUMN @schema@.parked.admission IS 'see admission_of; NULL: the reason tells, because nothing has changed it yet';
COMMENT ON COLUMN @schema@.parked.own_place IS
  'its place by its arrival; NULL unless it has taken the place of an older row with its key';
COMMENT ON COLUMN @schema@.parked.copy_uid IS 'the uid of the copy that an operator has made of it by an edit';
CREATE INDEX parked_edited ON @schema@.parked (copy_uid) WHERE copy_uid IS NOT NULL;

ALTER TABLE @schema@.replay
  ADD COLUMN scan_from bigint NOT NULL DEFAULT 0,
  ADD COLUMN left_behind bigint[] NOT NULL DEFAULT '{}';
COMMENT ON COLUMN @schema@.replay.scan_from IS
  'the row of history at which scans for its messages begin, so that they pass no deleted rows under an old snapshot';
COMMENT ON COLUMN @schema@.replay.left_behind IS 'the earlier rows of history that may still be parked for it, in their order';
COMMENT ON COLUMN @schema@.replay_count.backend IS
  'each server process has rows of its own, so workers do not wait for each other: see record_handled';

ALTER TABLE @schema@.migration ADD COLUMN definitions text, ADD COLUMN privileges text;
COMMENT ON COLUMN @schema@.migration.definitions IS 'of version 0: a hash of the functions and views that migrate has left';
COMMENT ON COLUMN @schema@.migration.privileges IS 'of version 0: a hash of the privileges that it has left, and of its options';
