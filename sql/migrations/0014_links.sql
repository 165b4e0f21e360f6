-- SPDX-License-Identifier: MIT
-- Stores the identity of each message and its links to others, gives replays a lane and counts, and forbids impossible rows.

SET LOCAL client_min_messages = warning;

ALTER TABLE @schema@.parked
  ADD COLUMN uid bigint,
  ADD COLUMN replaced_by bigint,
  ADD COLUMN replaces integer NOT NULL DEFAULT 0,
  ADD COLUMN is_unread boolean NOT NULL DEFAULT false,
  ADD COLUMN stands_alone boolean NOT NULL DEFAULT false,
  DROP CONSTRAINT parked_check;
UPDATE @schema@.parked SET lane = 'replay' WHERE replay IS NOT NULL AND lane IN ('delayed', 'awaited');
ALTER TABLE @schema@.parked
  ADD CONSTRAINT parked_check CHECK (CASE
    WHEN replaced_by IS NOT NULL THEN next_at IS NULL AND state IN ('waiting', 'failed') AND replaced_by <> id
    WHEN next_at IS NULL THEN state <> 'waiting' OR entity IS NOT NULL ELSE state = 'waiting' END),
  ADD CONSTRAINT parked_check1 CHECK (
    (replay IS NULL) = (replay_of IS NULL) AND (lane <> 'replay' OR replay IS NOT NULL) AND
      (original IS NOT NULL OR NOT is_unread)),
  ADD CONSTRAINT parked_lane_check CHECK (lane IN ('urgent', 'retry', 'awaited', 'delayed', 'replay')),
  ADD CONSTRAINT parked_last_outcome_check
    CHECK (last_outcome IN ('none', 'refused', 'unanswered', 'harmful', 'unreadable', 'failed'));
COMMENT ON COLUMN @schema@.parked.uid IS 'names this content, here and in the history; NULL: stored before schema 14';
COMMENT ON COLUMN @schema@.parked.replaced_by IS 'the row that runs in its place: a newer variant, or the winner of a debounce';
COMMENT ON COLUMN @schema@.parked.replaces IS 'at most so many rows lead here by replaced_by';
COMMENT ON COLUMN @schema@.parked.is_unread IS
  'an edited copy, which has the key and the facts of its original until a daemon reads it';
COMMENT ON COLUMN @schema@.parked.stands_alone IS
  'the consumer does not deduplicate, so this is no variant of the rows with its key';
COMMENT ON COLUMN @schema@.parked.lane IS
  'urgent (by an operator) or retry; before the first attempt: delayed, awaited (the same, and others wait for it) or replay';
COMMENT ON COLUMN @schema@.parked.version IS 'of a debounced message: see compare_versions';

DROP INDEX @schema@.parked_counted, @schema@.parked_delayed, @schema@.parked_debounced, @schema@.parked_entity;
CREATE INDEX parked_counted ON @schema@.parked (consumer, state)
  WHERE state <> 'discarded' AND (state <> 'waiting' OR lane IN ('urgent', 'retry'));
CREATE INDEX parked_delayed ON @schema@.parked (consumer) INCLUDE (not_before, is_released)
  WHERE state = 'waiting' AND lane NOT IN ('urgent', 'retry');
CREATE INDEX parked_entity ON @schema@.parked (consumer, entity, place)
  WHERE entity IS NOT NULL AND state NOT IN ('mismatch', 'discarded') AND replaced_by IS NULL;
CREATE INDEX parked_winners ON @schema@.parked (consumer, entity, place) WHERE replaces > 0;
CREATE INDEX parked_unread ON @schema@.parked (original) WHERE is_unread;
CREATE INDEX parked_replaced ON @schema@.parked (replaced_by) WHERE replaced_by IS NOT NULL;

CREATE FUNCTION @schema@.release_replaced() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN END';
CREATE TRIGGER parked_dependents AFTER DELETE OR UPDATE OF state, entity ON @schema@.parked
  FOR EACH ROW WHEN (OLD.replaces > 0) EXECUTE FUNCTION @schema@.release_replaced();
DROP TRIGGER parked_done ON @schema@.parked;
CREATE TRIGGER parked_done AFTER DELETE ON @schema@.parked
  FOR EACH ROW WHEN (OLD.entity IS NOT NULL AND OLD.replaced_by IS NULL) EXECUTE FUNCTION @schema@.wake_next();

ALTER TABLE @schema@.history ADD COLUMN uid bigint, ADD COLUMN is_withdrawn boolean;
COMMENT ON COLUMN @schema@.history.uid IS 'as in parked; the messages that it has sent have it in the term ":of"';
COMMENT ON COLUMN @schema@.history.is_withdrawn IS 'an operator has forgotten its key, so it is not replayed';
COMMENT ON COLUMN @schema@.history.outcome IS
  'of a handled message: done, stale, superseded; of one that it published: outbox, sent, unconfirmed, cancelled, withheld';
UPDATE @schema@.history h SET is_withdrawn = true FROM @schema@.action a
WHERE a.action = 'forget' AND (h.consumer, h.key) = (a.consumer, a.key) AND h.at < a.at AND h.replay IS NULL;

ALTER TABLE @schema@.outbox ADD COLUMN cause_terms text[] COLLATE "C";
ALTER TABLE @schema@.outbox_delayed ADD COLUMN cause_terms text[] COLLATE "C";
COMMENT ON COLUMN @schema@.outbox.cause_terms IS 'the search values of the message that has sent it: see hash_term';
COMMENT ON COLUMN @schema@.outbox_delayed.cause_terms IS 'as in outbox';

ALTER TABLE @schema@.consumer ADD COLUMN salt uuid, ALTER COLUMN salt SET DEFAULT gen_random_uuid();
UPDATE @schema@.consumer SET salt = DEFAULT;
COMMENT ON COLUMN @schema@.consumer.salt IS 'hides its search values in the header inboxd-about: see salt_term';

ALTER TABLE @schema@.replay
  ADD COLUMN runs_stale boolean NOT NULL DEFAULT false,
  ADD COLUMN fed_at timestamptz,
  ADD COLUMN known_failures bigint NOT NULL DEFAULT 0;
COMMENT ON COLUMN @schema@.replay.runs_stale IS 'messages run although their entity has a newer version';
COMMENT ON COLUMN @schema@.replay.fed_at IS 'when a daemon has last looked for its next messages';
COMMENT ON COLUMN @schema@.replay.known_failures IS 'so many messages had failed when it was last resumed';

CREATE TABLE @schema@.replay_count (
  replay     integer NOT NULL REFERENCES @schema@.replay ON DELETE CASCADE,
  backend    integer NOT NULL,
  done       bigint NOT NULL,
  stale      bigint NOT NULL,
  duplicates bigint NOT NULL,
  PRIMARY KEY (replay, backend)
) WITH (fillfactor = 50, vacuum_truncate = false);
COMMENT ON TABLE @schema@.replay_count IS 'the outcomes of replayed messages, written in the commit of their work';
COMMENT ON COLUMN @schema@.replay_count.backend IS
  'each server process has a row of its own, so workers do not wait for each other';
INSERT INTO @schema@.replay_count
SELECT r.id, 0, r.messages - r.skipped - r.unparked - (SELECT count(*) FROM @schema@.parked p WHERE p.replay = r.id), 0, 0
FROM @schema@.replay r;
COMMENT ON COLUMN @schema@.replay.skipped IS 'is not used any more';

-- Both tables have rows only for work that is under way or unresolved.
ALTER TABLE @schema@.in_progress ADD COLUMN kind text NOT NULL GENERATED ALWAYS AS (
  CASE WHEN key >= '\xff' THEN 'entity' WHEN key >= '\xfd' THEN 'row' WHEN began_at IS NULL THEN 'call'
    ELSE 'program' END) STORED;
COMMENT ON COLUMN @schema@.in_progress.kind IS
  'call or program: the lease of a key; row: of a parked message without a key; entity: of the entity of either';
ALTER TABLE @schema@.commit_mark ADD COLUMN kind text NOT NULL GENERATED ALWAYS AS (
  CASE WHEN number > 0 THEN 'commit' WHEN number = 0 THEN 'extension' ELSE 'publishing' END) STORED;
COMMENT ON COLUMN @schema@.commit_mark.kind IS 'commit, publishing or extension: see number';

-- These internal functions are gone, or get other parameters.
DROP FUNCTION IF EXISTS @schema@.supersede, @schema@.wait_for_newer, @schema@.take_together, @schema@.make_urgent,
  @schema@.record_row, @schema@.record_superseded, @schema@.record_handled, @schema@.replay_limit, @schema@.replay_queue,
  @schema@.start_replay, @schema@.rows_to_erase, @schema@.other_runs, @schema@.erase_sent, @schema@.erase,
  @schema@.erase_parked, @schema@.select_history, @schema@.read_selection,
  @schema@.chain_cause, @schema@.chain_effects, @schema@.wait_behind, @schema@.rehearsal_rows;
