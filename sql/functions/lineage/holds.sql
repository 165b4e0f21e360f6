-- SPDX-License-Identifier: MIT
-- These functions hold what a gap may have changed, and let it go on.
--
-- There is one rule.  Whatever can act outside, or may have been changed, stopped or erased in a gap, is held until that is known
-- or an operator has decided.  What was stored after the gap is not concerned.

-- Lists all tables, with what a gap and `adopt --copy` do to their rows.  A test fails if a table is missing.
--
-- in_gap   held      rows from before the gap wait, if the gap may have changed them
--          doubted   work outside that may have happened is not repeated without an operator
--          repeated  rows come back with the messages that have written them
--          listed    only operators change rows, and `inboxctl actions` lists the lost commands
--          harmless  older rows change no result
--          own       the table describes the database or its gaps
-- in_copy  kept, emptied, or reset by make_copy
CREATE OR REPLACE FUNCTION @schema@.stored_states() RETURNS TABLE (name text, in_gap text, in_copy text)
LANGUAGE sql IMMUTABLE SET search_path = pg_catalog, pg_temp AS $$
  VALUES
    ('parked',         'held',     'reset'),   -- Calls and programs among them are doubted, too.
    ('parked_chunk',   'held',     'kept'),
    ('parked_wait',    'held',     'kept'),
    ('outbox',         'held',     'emptied'),
    ('outbox_delayed', 'held',     'emptied'),
    ('schedule',       'held',     'emptied'), -- pass_tick holds the ticks of the gap.
    ('replay',         'held',     'reset'),   -- It stops.
    ('stream',         'held',     'emptied'), -- Its consumer is paused, if it acts outside.
    ('replay_item',    'doubted',  'emptied'),
    ('in_progress',    'doubted',  'emptied'), -- So is a redelivery whose row may be lost.
    ('commit_mark',    'doubted',  'emptied'),
    ('sent_id',        'doubted',  'emptied'),
    ('inbox',          'repeated', 'kept'),
    ('result',         'repeated', 'kept'),
    ('entity',         'repeated', 'kept'),
    ('history',        'repeated', 'kept'),
    ('history_count',  'repeated', 'kept'),
    ('history_cursor', 'repeated', 'kept'),
    ('history_gap',    'repeated', 'kept'),
    ('replay_count',   'repeated', 'kept'),
    ('action',         'listed',   'kept'),
    ('consumer',       'listed',   'reset'),   -- A lost pause is restored.
    ('consumer_entry', 'listed',   'reset'),
    ('outbox_broker',  'listed',   'reset'),
    ('due_batch',      'harmless', 'emptied'),
    ('group_limit',    'harmless', 'kept'),
    ('group_turn',     'harmless', 'emptied'),
    ('keyless_run',    'harmless', 'emptied'),
    ('order_lock',     'harmless', 'kept'),
    ('outside_call',   'harmless', 'emptied'),
    ('outbox_lease',   'harmless', 'emptied'),
    ('queue_lease',    'harmless', 'emptied'),
    ('room',           'harmless', 'kept'),
    ('rules',          'harmless', 'reset'),
    ('started',        'harmless', 'emptied'),
    ('wakeup',         'harmless', 'kept'),
    ('daemon',         'own',      'emptied'),
    ('gap',            'own',      'reset'),
    ('gap_key',        'own',      'emptied'),
    ('lineage',        'own',      'reset'),
    ('migration',      'own',      'kept'),
    ('original_queue', 'own',      'reset'),
    ('recovery_step',  'own',      'emptied'),
    ('witness',        'own',      'emptied')
$$;

-- Notes the last rows that an earlier incarnation may have written.  Their times would not do, because clocks differ.
CREATE OR REPLACE FUNCTION @schema@.note_old_rows() RETURNS void
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
  UPDATE @schema@.lineage SET entered_at = clock_timestamp(),
    last_parked = coalesce(pg_sequence_last_value(pg_get_serial_sequence('@schema@.parked', 'id')::regclass), 0),
    last_outbox = coalesce(pg_sequence_last_value(pg_get_serial_sequence('@schema@.outbox', 'id')::regclass), 0),
    last_delayed = coalesce(pg_sequence_last_value(pg_get_serial_sequence('@schema@.outbox_delayed', 'id')::regclass), 0)
$$;

-- ---- holding

-- Holds the timeouts from before the gap for an operator, and returns their number.  An application may have cancelled them,
-- which no journal shows.
CREATE OR REPLACE FUNCTION @schema@.hold_timeouts() RETURNS bigint
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
  WITH held AS (
    UPDATE @schema@.outbox_delayed d
    SET held_due_at = coalesce(d.held_due_at, d.due_at), due_at = 'infinity', awaits_recovery = false
    WHERE d.name IS NOT NULL AND (d.held_due_at IS NULL OR d.awaits_recovery) AND
      (d.id > (SELECT l.last_delayed FROM @schema@.lineage l)) IS NOT TRUE RETURNING 1)
  SELECT count(*) FROM held
$$;

-- Holds the other delayed messages from before the gap that are due by p_until, and the outbox of that time.
CREATE OR REPLACE FUNCTION @schema@.hold_outgoing(p_until timestamptz) RETURNS void
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
  UPDATE @schema@.outbox_delayed d SET held_due_at = d.due_at, due_at = 'infinity', awaits_recovery = true
  WHERE d.held_due_at IS NULL AND d.due_at <= p_until AND (d.id > (SELECT l.last_delayed FROM @schema@.lineage l)) IS NOT TRUE;
  UPDATE @schema@.outbox o SET next_at = 'infinity'
  WHERE o.next_at < 'infinity' AND (o.id > (SELECT l.last_outbox FROM @schema@.lineage l)) IS NOT TRUE
$$;

-- Stops a consumer's unfinished replay, and tells the operator once.
CREATE OR REPLACE FUNCTION @schema@.hold_replay(p_consumer integer, p_gap integer) RETURNS void
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
  WITH stopped AS (
    UPDATE @schema@.replay r SET stopped_at = clock_timestamp(), scan_from = 0, left_behind = '{}' FROM @schema@.gap g
    WHERE g.id = p_gap AND r.consumer = p_consumer AND r.stopped_at IS NULL AND r.unparked > 0 AND r.started_at < g.found_at AND
      NOT EXISTS (
        SELECT FROM @schema@.action a WHERE a.action = 'doubt' AND a.at >= g.found_at AND a.detail LIKE 'replay ' || r.id || ' %')
    RETURNING r.id)
  INSERT INTO @schema@.action (person, action, consumer, detail)
  SELECT 'inboxd', 'doubt', p_consumer, format('replay %s may have gone on or been stopped in the gap: resume it if it is still '
    'wanted', s.id) FROM stopped s
$$;

-- Holds all that the gap g may have changed, because the notes of the daemons do not tell.
CREATE OR REPLACE FUNCTION @schema@.hold_unknown(g @schema@.gap) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @NO_JIT@ AS $$
BEGIN
  PERFORM @schema@.hold_parked(ARRAY(
    SELECT p.id FROM @schema@.parked p JOIN @schema@.consumer c ON c.id = p.consumer
    WHERE p.state = 'waiting' AND c.name <> ALL (g.recovered) AND (p.lane <> 'urgent' OR p.changed_at < g.found_at) AND
      (p.id > (SELECT l.last_parked FROM @schema@.lineage l)) IS NOT TRUE));
  PERFORM @schema@.hold_outgoing('infinity');
  PERFORM @schema@.hold_replay(c.id, g.id) FROM @schema@.consumer c;
END $$;

-- Returns which work of a consumer depends on messages that are lost, or may be.
--
-- 0  none
-- 1  its parked messages, until the daemons have reported
-- 2  all, because the lost messages come first in its order, or because it has lost a change of the shards
-- 3  some parked messages, which are held
CREATE OR REPLACE FUNCTION @schema@.held_by_gap(p_name text, p_has_journal boolean, p_has_order boolean) RETURNS integer
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ AS $$
DECLARE
  c_consumer CONSTANT integer := (SELECT c.id FROM @schema@.consumer c WHERE c.name = p_name);
  g          record;
BEGIN
  SELECT bool_or(NOT x.is_settled) OR @schema@.awaits_reports() AS is_unsettled, min(x.found_at) AS found_at, bool_or(
    NOT x.has_all_keys OR (@LOOKUP@ FROM @schema@.gap_key k WHERE k.gap = x.id AND k.consumer = p_name ORDER BY k.key LIMIT 1))
    AS may_have_lost
  INTO g FROM @schema@.gap x WHERE x.resolved_at IS NULL AND p_name <> ALL (x.recovered);
  IF p_has_journal AND p_has_order AND (g.is_unsettled OR g.may_have_lost) OR EXISTS (
    SELECT FROM @schema@.gap x WHERE x.resolved_at IS NULL AND x.resharded && ARRAY[0, c_consumer]) THEN
    RETURN 2;
  ELSIF g.is_unsettled AND EXISTS (
    SELECT FROM @schema@.parked p
    WHERE p.consumer = c_consumer AND p.@IN_DUE_INDEX@ AND p.state @UNINDEXED@ = 'waiting' AND
      p.parked_at < coalesce(g.found_at, 'infinity')) THEN
    RETURN 1;
  END IF;
  RETURN coalesce((
    SELECT 3 FROM @schema@.parked p WHERE p.consumer = c_consumer AND p.held_next_at IS NOT NULL ORDER BY p.id LIMIT 1), 0);
END $$;

-- Counts what is held, except timeouts.
CREATE OR REPLACE FUNCTION @schema@.count_held() RETURNS bigint
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp @NO_JIT@ AS $$
  SELECT (SELECT count(*) FROM @schema@.parked p WHERE p.held_next_at IS NOT NULL) +
    (SELECT count(*) FROM @schema@.outbox_delayed d WHERE d.held_due_at IS NOT NULL AND d.name IS NULL) +
    (SELECT count(*) FROM @schema@.outbox o WHERE o.next_at = 'infinity')
  WHERE EXISTS (SELECT FROM @schema@.gap g WHERE g.resolved_at IS NULL)
$$;

-- ---- letting go

-- Lets the held outbox go on, and the held delayed messages: all of them, or those that only wait for the recovery.
CREATE OR REPLACE FUNCTION @schema@.release_outgoing(p_all boolean) RETURNS void
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
  UPDATE @schema@.outbox o SET next_at = now() WHERE o.next_at = 'infinity';
  UPDATE @schema@.outbox_delayed d SET due_at = d.held_due_at, held_due_at = NULL, awaits_recovery = false
  WHERE d.held_due_at IS NOT NULL AND (p_all OR d.awaits_recovery)
$$;

-- Resolves all gaps, and lets all go on that is held.
CREATE OR REPLACE FUNCTION @schema@.close_gaps() RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @NO_JIT@ AS $$
BEGIN
  UPDATE @schema@.gap g SET resolved_at = clock_timestamp() WHERE g.resolved_at IS NULL;
  DELETE FROM @schema@.recovery_step;
  PERFORM @schema@.release_parked(ARRAY(
    SELECT p.id FROM @schema@.parked p WHERE p.held_next_at IS NOT NULL ORDER BY p.held_next_at, p.id));
  PERFORM @schema@.release_outgoing(true);
END $$;

REVOKE ALL ON FUNCTION @schema@.held_by_gap, @schema@.count_held FROM PUBLIC;
