-- SPDX-License-Identifier: MIT
-- Records what proves that a database is the original, what a gap holds, and the order of a recovery.

ALTER TABLE @schema@.lineage
  ADD COLUMN proven bigint, ADD COLUMN doubted bigint, ADD COLUMN adopted bigint, ADD COLUMN entered_at timestamptz,
  ADD COLUMN last_parked bigint, ADD COLUMN last_outbox bigint, ADD COLUMN last_delayed bigint;
COMMENT ON COLUMN @schema@.lineage.proven IS 'the last incarnation that has met a recorded broker, or was adopted';
COMMENT ON COLUMN @schema@.lineage.doubted IS 'the last incarnation that was refused for an address or a broker';
COMMENT ON COLUMN @schema@.lineage.adopted IS 'the last incarnation that an operator has adopted';
COMMENT ON COLUMN @schema@.lineage.entered_at IS 'the first login in the last incarnation';
COMMENT ON COLUMN @schema@.lineage.last_parked IS 'the last id of parked at entered_at; no gap can concern later rows';
COMMENT ON COLUMN @schema@.lineage.last_outbox IS 'the same for outbox';
COMMENT ON COLUMN @schema@.lineage.last_delayed IS 'the same for outbox_delayed';

ALTER TABLE @schema@.daemon DROP COLUMN is_synchronous;

CREATE TABLE @schema@.outbox_broker (
  broker  text PRIMARY KEY,
  cluster text,
  places  text[] NOT NULL,
  vhost   text NOT NULL
);
COMMENT ON TABLE @schema@.outbox_broker IS 'where the outbox is published; the columns are as in consumer';
COMMENT ON TABLE @schema@.original_queue IS 'in an adopted copy: the virtual hosts of the original, which no daemon may use here';

ALTER TABLE @schema@.parked ADD COLUMN held_next_at timestamptz;
COMMENT ON COLUMN @schema@.parked.held_next_at IS 'next_at of a message that a gap holds: see keep_held';
CREATE INDEX parked_held ON @schema@.parked (consumer, id) WHERE held_next_at IS NOT NULL;
CREATE FUNCTION @schema@.keep_held() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END';
CREATE TRIGGER parked_holding BEFORE UPDATE ON @schema@.parked
  FOR EACH ROW WHEN (NEW.held_next_at IS NOT NULL) EXECUTE FUNCTION @schema@.keep_held();

ALTER TABLE @schema@.outbox_delayed ADD COLUMN awaits_recovery boolean NOT NULL DEFAULT false;
COMMENT ON COLUMN @schema@.outbox_delayed.held_due_at IS 'due_at of a message that a gap holds; that is infinite then';
COMMENT ON COLUMN @schema@.outbox_delayed.awaits_recovery IS 'a complete recovery ends the hold, so no operator must decide';
CREATE INDEX outbox_delayed_held ON @schema@.outbox_delayed ((properties ->> 'message_id')) WHERE held_due_at IS NOT NULL;

UPDATE @schema@.parked p
SET held_next_at = coalesce(p.next_at, p.parked_at), next_at = CASE WHEN p.next_at IS NOT NULL THEN '9000-01-01Z'::timestamptz END
FROM @schema@.gap g, @schema@.consumer c
WHERE g.resolved_at IS NULL AND c.name <> ALL (g.recovered) AND p.consumer = c.id AND p.state = 'waiting' AND
  p.parked_at < g.found_at AND (c.name = ANY (g.corrected) OR c.journal_s IS NOT NULL AND NOT g.has_all_keys);
ALTER TABLE @schema@.gap DROP COLUMN corrected, ADD COLUMN is_recovered boolean NOT NULL DEFAULT false,
  ADD COLUMN advanced_at timestamptz, ADD COLUMN has_lost_trace boolean NOT NULL DEFAULT true,
  ADD COLUMN resharded integer[] NOT NULL DEFAULT '{}';
ALTER TABLE @schema@.gap ALTER COLUMN has_lost_trace SET DEFAULT false;
COMMENT ON COLUMN @schema@.gap.is_recovered IS 'the lost messages of all consumers have had their turns';
COMMENT ON COLUMN @schema@.gap.advanced_at IS 'the last sign of life from inboxctl recover';
COMMENT ON COLUMN @schema@.gap.has_lost_trace IS 'an application or an operator may have cancelled timeouts in it';
COMMENT ON COLUMN @schema@.gap.resharded IS 'the consumers whose run of copy-keys.sh is lost; 0 stands for any';

ALTER TABLE @schema@.gap_key ADD COLUMN ran_at timestamptz;
COMMENT ON COLUMN @schema@.gap_key.ran_at IS 'when its work was committed in the gap, or may have been';
COMMENT ON COLUMN @schema@.gap_key.consumer IS
  'its name, because its row may be lost, too; empty for the name of a timeout: see note_timeout';
UPDATE @schema@.gap_key k SET ran_at = coalesce(k.last_at, k.at) WHERE k.is_done;

CREATE TABLE @schema@.recovery_step (
  consumer    integer NOT NULL,
  key         bytea NOT NULL,
  at          timestamptz NOT NULL,
  place       bigint NOT NULL,
  is_serial   boolean NOT NULL,
  is_sent     boolean NOT NULL DEFAULT false,
  is_awaited  boolean NOT NULL DEFAULT false,
  is_stopped  boolean NOT NULL DEFAULT false,
  message_id  text,
  exchange    bytea,
  routing_key bytea,
  begun_at    timestamptz,
  attempts    integer,
  PRIMARY KEY (consumer, key)
) WITH (vacuum_truncate = false, toast.vacuum_truncate = false);
CREATE INDEX recovery_step_order ON @schema@.recovery_step (at, place);
CREATE INDEX recovery_step_id ON @schema@.recovery_step (message_id) WHERE message_id IS NOT NULL;
COMMENT ON TABLE @schema@.recovery_step IS 'the messages of a recovery that wait for their turn, or have it';
COMMENT ON COLUMN @schema@.recovery_step.at IS 'when it had run; place orders equal times';
COMMENT ON COLUMN @schema@.recovery_step.is_serial IS 'its consumer keeps the order of messages that are due together';
COMMENT ON COLUMN @schema@.recovery_step.is_sent IS 'it is not parked, because its cause sends it again';
COMMENT ON COLUMN @schema@.recovery_step.is_awaited IS 'that has happened, so it is on its way';
COMMENT ON COLUMN @schema@.recovery_step.is_stopped IS 'it had failed or was discarded, so what its cause sends is dropped';
COMMENT ON COLUMN @schema@.recovery_step.attempts IS 'those of the parked message at begun_at; -1: it had not run in the gap';

-- These functions get other parameters.
SET LOCAL client_min_messages = warning;
DROP FUNCTION IF EXISTS @schema@.enter_database, @schema@.recover_messages, @schema@.end_recovery, @schema@.recovery_facts;
