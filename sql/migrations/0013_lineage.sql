-- SPDX-License-Identifier: MIT
-- Stores which database this is, how far it has the commits of each daemon, and what it has lost.

CREATE TABLE @schema@.lineage (
  is_only       boolean PRIMARY KEY DEFAULT true CHECK (is_only),
  id            bigint NOT NULL,
  since         timestamptz NOT NULL,
  system        bigint,
  timeline      bigint,
  port          integer NOT NULL,
  database      oid NOT NULL,
  database_name text NOT NULL,
  relation      oid NOT NULL,
  swept_at      timestamptz,
  pruned        bigint NOT NULL DEFAULT 0,
  misdated      tstzrange,
  misdated_at   timestamptz,
  is_mended     boolean NOT NULL DEFAULT true,
  drop_after    xid,
  drop_asked_at timestamptz
);
COMMENT ON TABLE @schema@.lineage IS 'the database in which daemons work; without a row, none has used the schema';
COMMENT ON COLUMN @schema@.lineage.id IS 'it stays through failovers, restores and moves; an adopted copy gets another one';
COMMENT ON COLUMN @schema@.lineage.since IS 'when this database took the place of its predecessor';
COMMENT ON COLUMN @schema@.lineage.system IS 'from here to "relation": as server_identity returns them';
COMMENT ON COLUMN @schema@.lineage.swept_at IS 'no janitor has deleted a key after this time';
COMMENT ON COLUMN @schema@.lineage.pruned IS 'the traces in "witness" below this tick were deleted';
COMMENT ON COLUMN @schema@.lineage.misdated IS 'what the server''s clock showed while it disagreed with that of a daemon';
COMMENT ON COLUMN @schema@.lineage.misdated_at IS 'when that was seen last, by the daemon''s clock';
COMMENT ON COLUMN @schema@.lineage.is_mended IS 'mend_times has run since';
COMMENT ON COLUMN @schema@.lineage.drop_after IS 'a partition is dropped when the snapshots of all standbys are younger';

CREATE TABLE @schema@.daemon (
  id          bigint PRIMARY KEY,
  host        text NOT NULL,
  incarnation bigint NOT NULL,
  tick        bigint NOT NULL,
  pruned      bigint NOT NULL,
  seen_at     timestamptz NOT NULL
);
COMMENT ON TABLE @schema@.daemon IS 'the daemons that have worked here, by the id in the file of their state_directory';
COMMENT ON COLUMN @schema@.daemon.incarnation IS
  'the last start or restore of the server after which the daemon has looked for lost commits';
COMMENT ON COLUMN @schema@.daemon.tick IS 'a daemon numbers its commits by ticks; those below this one are checked';
COMMENT ON COLUMN @schema@.daemon.pruned IS 'its rows in "witness" below this tick were deleted';

CREATE TABLE @schema@.witness (
  daemon bigint NOT NULL,
  tick   bigint NOT NULL,
  PRIMARY KEY (daemon, tick)
) WITH (autovacuum_vacuum_scale_factor = 0.02);
COMMENT ON TABLE @schema@.witness IS 'a row for each recent commit that matters and leaves no key in the inbox';
COMMENT ON COLUMN @schema@.witness.daemon IS '0 for a trace, which an application or an operator has left: see leave_trace';

CREATE TABLE @schema@.gap (
  id            integer PRIMARY KEY,
  incarnation   bigint NOT NULL,
  since         timestamptz NOT NULL,
  until         timestamptz NOT NULL,
  found_at      timestamptz NOT NULL DEFAULT clock_timestamp(),
  messages      bigint NOT NULL DEFAULT 0,
  timeouts      bigint NOT NULL DEFAULT 0,
  has_all_keys  boolean NOT NULL DEFAULT true,
  has_all_calls boolean NOT NULL DEFAULT true,
  has_early_run boolean NOT NULL DEFAULT false,
  is_settled    boolean NOT NULL DEFAULT false,
  first_place   bigint NOT NULL,
  places        bigint NOT NULL DEFAULT 0,
  resolved_at   timestamptz
);
COMMENT ON TABLE @schema@.gap IS 'times whose commits the database has lost, by a failover or a restore';
COMMENT ON COLUMN @schema@.gap.since IS 'the database has all commits up to this time';
COMMENT ON COLUMN @schema@.gap.until IS 'the last commit that is known to be lost';
COMMENT ON COLUMN @schema@.gap.messages IS 'the acknowledged messages that are known to be lost';
COMMENT ON COLUMN @schema@.gap.timeouts IS 'the timeouts that were held';
COMMENT ON COLUMN @schema@.gap.has_all_keys IS 'gap_key names every lost message';
COMMENT ON COLUMN @schema@.gap.has_all_calls IS 'it names every key whose outside call or program has run in the gap';
COMMENT ON COLUMN @schema@.gap.has_early_run IS 'a parked message may have run before its time in the gap';
COMMENT ON COLUMN @schema@.gap.is_settled IS 'settle_gap has seen the reports of the daemons';
COMMENT ON COLUMN @schema@.gap.first_place IS 'from here on, values of parked.place are reserved for recovered messages';
COMMENT ON COLUMN @schema@.gap.places IS 'how many of them are used';

CREATE TABLE @schema@.gap_key (
  gap             integer NOT NULL,
  consumer        text NOT NULL,
  key             bytea NOT NULL,
  at              timestamptz NOT NULL,
  is_acknowledged boolean NOT NULL,
  outside         text CHECK (outside IN ('call', 'program')),
  PRIMARY KEY (gap, consumer, key)
);
COMMENT ON TABLE @schema@.gap_key IS 'the keys of lost commits';
COMMENT ON COLUMN @schema@.gap_key.consumer IS
  'its name, because its row may be lost, too; empty for the name of a timeout that was cancelled after the gap';
COMMENT ON COLUMN @schema@.gap_key.outside IS 'what has run for the key, and may have had an effect outside the database';

CREATE TABLE @schema@.original_queue (
  consumer integer NOT NULL,
  entry    text NOT NULL,
  cluster  text,
  places   text[] NOT NULL,
  vhost    text NOT NULL,
  queue    text NOT NULL,
  PRIMARY KEY (consumer, entry)
);
COMMENT ON TABLE @schema@.original_queue IS 'in an adopted copy: the queues of the original, which no daemon may consume here';

ALTER TABLE @schema@.outbox_delayed ADD COLUMN held_due_at timestamptz;
COMMENT ON COLUMN @schema@.outbox_delayed.held_due_at IS 'due_at of a timeout that is held after a gap; that is infinite then';

COMMENT ON TABLE @schema@.parked IS 'messages that are acknowledged but not done: they wait, have failed, or need an operator';
COMMENT ON TABLE @schema@.replay IS 'the requests to run handled messages again';

-- Truncating a table takes an exclusive lock, and its replay cancels queries and dumps on a standby.
DO $$
DECLARE
  v_table regclass;
BEGIN
  FOR v_table IN
    SELECT c.oid FROM pg_class c WHERE c.relnamespace = '@schema@'::regnamespace AND c.relname = ANY ('{
      commit_mark, due_batch, gap_key, group_limit, group_turn, history, history_count, history_gap, in_progress, inbox,
      order_lock, outbox, outbox_delayed, outbox_lease, parked, parked_chunk, replay_item, result, room, started, witness}')
  LOOP
    EXECUTE format('ALTER TABLE %s SET (vacuum_truncate = false, toast.vacuum_truncate = false)', v_table);
  END LOOP;
END $$;

-- This function gets more parameters.
SET LOCAL client_min_messages = warning;
DROP FUNCTION IF EXISTS @schema@.note_attempt;
