-- SPDX-License-Identifier: MIT
-- These functions select handled messages for a replay, and begin or resume it.  See scheduling/replay.sql for how it runs.

-- Returns the first runs among a selection, but none whose key was forgotten afterwards.  is_caused: another of them has
-- sent the message to its own consumer, as a framework does for a retry.
CREATE OR REPLACE FUNCTION @schema@.select_replayable(p_selection jsonb)
RETURNS TABLE (id bigint, at timestamptz, consumer integer, rules integer, route text, has_omitted boolean, is_erased boolean,
  is_caused boolean)
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  RETURN QUERY WITH runs AS (
    SELECT * FROM @schema@.select_history(p_selection, NULL) x
    WHERE x.outcome = 'done' AND x.replay IS NULL AND x.is_withdrawn IS NOT TRUE),
  earlier AS MATERIALIZED (
    SELECT r.consumer, coalesce(r.period, tstzrange(NULL, r.started_at)) AS period, r.last_id
    FROM jsonb_array_elements(p_selection -> 'unreplayed') q
    JOIN @schema@.replay r ON r.request = sha256(convert_to(q::text, 'UTF8'))),
  own AS MATERIALIZED ( -- The names are computed once for each consumer, and not for each run.
    SELECT c.id, ARRAY(SELECT @schema@.term(':from', unnest(@schema@.names_of(c.name)))) AS terms FROM @schema@.consumer c)
  SELECT h.id, h.at, h.consumer, h.rules, h.route, h.has_omitted, h.erased_at IS NOT NULL, h.terms && o.terms AND (
    (h.consumer, coalesce(@schema@.term_value(h.terms, ':of'), ':' || @schema@.term_value(h.terms, ':cause'))) IN (
      SELECT x.consumer, coalesce(to_hex(x.uid), ':' || @schema@.term_value(x.terms, ':key')) FROM runs x
      WHERE x.erased_at IS NULL)) IS TRUE
  FROM runs h JOIN own o ON o.id = h.consumer
  WHERE NOT EXISTS (
    SELECT FROM earlier e WHERE e.consumer = h.consumer AND h.at <@ e.period AND h.id <= coalesce(e.last_id, h.id));
END $$;

-- Counts what a selection would replay, by consumer and route.  `effect` names a handler that acts outside the database.
CREATE OR REPLACE FUNCTION @schema@.plan_replay(p_selection jsonb, p_skips_caused boolean)
RETURNS TABLE (consumer text, route text, messages bigint, oldest timestamptz, newest timestamptz, incomplete bigint,
  erased bigint, caused bigint, effect text, has_versions boolean, last_id bigint, has_order boolean)
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  RETURN QUERY SELECT c.name, g.route, g.n - g.erased, g.oldest, g.newest, g.incomplete, g.erased, g.caused,
    r.traits -> coalesce(g.route, '') ->> 'effect', r.definition ? 'version', max(g.last_id) OVER (), r.definition ? 'entity'
  FROM (
    SELECT h.consumer, u.entry, h.route, count(*) AS n, min(h.at) AS oldest, max(h.at) AS newest, max(h.id) AS last_id,
      count(*) FILTER (WHERE h.is_erased) AS erased, count(*) FILTER (WHERE h.is_caused AND NOT h.is_erased) AS caused,
      count(*) FILTER (WHERE h.has_omitted AND NOT h.is_erased) AS incomplete
    FROM @schema@.select_replayable(p_selection) h JOIN @schema@.rules u ON u.id = h.rules
    WHERE NOT (p_skips_caused AND h.is_caused) GROUP BY 1, 2, 3) g
  JOIN @schema@.consumer c ON c.id = g.consumer,
    LATERAL (SELECT * FROM @schema@.rules x WHERE x.consumer = c.id AND x.entry = g.entry ORDER BY x.since DESC LIMIT 1) r
  ORDER BY 1, 2;
END $$;

-- Raises an error if another replay of the consumer than p_replay is unfinished.  The lock lets only one begin.
CREATE OR REPLACE FUNCTION @schema@.refuse_second_replay(p_consumer integer, p_replay integer) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  v_other integer;
BEGIN
  PERFORM pg_advisory_xact_lock('@schema@.replay_item'::regclass::integer, 0);
  SELECT v.id INTO v_other FROM @schema@.replay r JOIN @schema@.replay_view v USING (id)
  WHERE r.consumer = p_consumer AND r.id <> p_replay AND v.state = 'running';
  IF FOUND THEN
    RAISE EXCEPTION 'replay % of this consumer is not finished: resume or stop it first', v_other
      USING ERRCODE = 'object_in_use';
  END IF;
END $$;

-- Raises an error if another replay has parked some of the remaining messages of p_replay, and these would still run, or
-- hold back their entities.  A failed message would be retried to let p_replay go on, and so run twice.
CREATE OR REPLACE FUNCTION @schema@.refuse_overlap(p_consumer integer, p_replay integer) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  v_other record;
BEGIN
  SELECT r.id, count(*) AS messages INTO v_other FROM @schema@.replay r, LATERAL (
    SELECT p.replay_of FROM @schema@.parked p
    WHERE p.replay = r.id AND
      (p.state @UNINDEXED@ = 'waiting' OR p.entity IS NOT NULL AND p.state @UNINDEXED@ <> 'discarded') @FENCE@) p
  WHERE r.consumer = p_consumer AND r.id <> p_replay AND
    (@LOOKUP@ FROM @schema@.replay_item i WHERE i.replay = p_replay AND i.history = p.replay_of)
  GROUP BY r.id ORDER BY r.id LIMIT 1;
  IF FOUND THEN
    RAISE EXCEPTION 'replay % still has % of these messages parked: retry or discard them first; inboxctl parked list shows them',
      v_other.id, v_other.messages USING ERRCODE = 'object_in_use';
  END IF;
END $$;

-- Begins a replay of the messages up to p_last_id that plan_replay has counted, and returns its id.  If the request has a
-- later replay than p_after, it returns that one instead, so that a repeated command repeats no message.
CREATE OR REPLACE FUNCTION @schema@.start_replay(
  p_consumer text, p_selection jsonb, p_last_id bigint, p_request bytea, p_after integer, p_sends boolean, p_effects text[],
  p_reason text, p_skips_caused boolean, p_spacing interval DEFAULT NULL, p_runs_stale boolean DEFAULT false) RETURNS integer
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  c_consumer CONSTANT integer := (SELECT c.id FROM @schema@.consumer c WHERE c.name = p_consumer);
  v_id       integer;
  v_messages bigint;
BEGIN
  PERFORM pg_advisory_xact_lock('@schema@.replay_item'::regclass::integer, 0);
  v_id := (SELECT max(r.id) FROM @schema@.replay r WHERE r.request = p_request AND r.id > p_after);
  IF v_id IS NOT NULL THEN
    RETURN v_id;
  END IF;
  PERFORM @schema@.refuse_second_replay(c_consumer, 0);
  INSERT INTO @schema@.replay (consumer, request, sends, effects, spacing, runs_stale, period)
  VALUES (c_consumer, p_request, p_sends, p_effects, coalesce(p_spacing, '1 us'), p_runs_stale, 'empty') RETURNING id INTO v_id;
  INSERT INTO @schema@.replay_item (replay, history) SELECT v_id, h.id FROM @schema@.select_replayable(p_selection) h
  WHERE h.consumer = c_consumer AND NOT h.is_erased AND NOT (p_skips_caused AND h.is_caused) AND h.id <= p_last_id;
  GET DIAGNOSTICS v_messages = ROW_COUNT;
  PERFORM @schema@.refuse_overlap(c_consumer, v_id);
  UPDATE @schema@.replay r SET messages = v_messages, unparked = v_messages, last_id = p_last_id,
    period = tstzrange(s.since, greatest(s.since, s.until)) FROM @schema@.read_selection(p_selection) s WHERE r.id = v_id;
  PERFORM @schema@.record_action('replay', c_consumer, p_detail => concat_ws('; ',
    format('replay %s: %s messages', v_id, v_messages), CASE WHEN p_sends THEN 'with follow-ups' END,
    'with the effects of ' || nullif(array_to_string(p_effects, ', '), ''), p_reason));
  RETURN v_id;
END $$;

-- Lets a stopped replay go on.  p_effects are allowed in addition to the earlier ones.  p_spacing NULL keeps the rate.
CREATE OR REPLACE FUNCTION @schema@.resume_replay(p_replay integer, p_effects text[], p_spacing interval) RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  v_consumer integer;
BEGIN
  UPDATE @schema@.replay r SET spacing = p_spacing, next_at = least(r.next_at, clock_timestamp() + p_spacing + '6 s')
  WHERE r.id = p_replay AND r.spacing <> p_spacing;
  UPDATE @schema@.replay r SET stopped_at = NULL, effects = r.effects || p_effects,
    known_failures = (SELECT v.failed FROM @schema@.replay_view v WHERE v.id = p_replay)
  WHERE r.id = p_replay AND (r.stopped_at IS NOT NULL OR NOT r.effects @> p_effects) RETURNING r.consumer INTO v_consumer;
  IF FOUND THEN
    PERFORM @schema@.refuse_second_replay(v_consumer, p_replay), @schema@.refuse_overlap(v_consumer, p_replay);
    PERFORM @schema@.record_action('replay', v_consumer, p_detail => concat_ws('; ', format('replay %s: resumed', p_replay),
      'with the effects of ' || nullif(array_to_string(p_effects, ', '), '')));
  END IF;
END $$;

REVOKE ALL ON FUNCTION @schema@.start_replay, @schema@.resume_replay FROM PUBLIC;
