-- SPDX-License-Identifier: MIT
-- These functions run handled messages again.
--
-- A replay lists its messages in replay_item.  feed_replay moves some of them to parked, in one commit, and daemons run
-- them like any due message.  So a message is in exactly one of these tables until the commit of its work.  It is parked
-- under a key of its own, which leaves the inbox row of the original alone.  See tests/generated/model/replay.pml.

CREATE OR REPLACE FUNCTION @schema@.replay_key(p_replay integer, p_history bigint) RETURNS bytea
LANGUAGE sql STABLE
RETURN '\x01' || convert_to(format('(replay %s of history %s)', p_replay, p_history), 'UTF8');

-- Returns the parked messages of a replay that are to run next, in their order.  A message that has failed, or that is
-- behind an older one of its entity, holds back no other.  A message whose worker was killed does.
CREATE OR REPLACE FUNCTION @schema@.replay_queue(p_replay integer)
RETURNS TABLE (replay_of bigint, token bigint, next_at timestamptz, parked_at timestamptz, body_size bigint)
LANGUAGE sql STABLE BEGIN ATOMIC
  SELECT p.replay_of, p.token, p.next_at, p.parked_at, p.body_size FROM @schema@.parked p
  WHERE p.replay = p_replay AND p.next_at IS NOT NULL AND (p.last_outcome = 'none' OR p.crashes > 0) ORDER BY p.replay_of;
END;

-- For lock_due: returns the last replay_of in the queue of the consumer's replay that may be taken now.  So the messages run
-- in their order, in one worker at a time.
CREATE OR REPLACE FUNCTION @schema@.replay_limit(p_consumer integer, OUT replay integer, OUT last bigint)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @NO_JIT@ SET enable_sort = off AS $$
BEGIN
  SELECT r.id INTO replay FROM @schema@.replay r
  WHERE r.consumer = p_consumer AND r.stopped_at IS NULL AND (SELECT true FROM @schema@.replay_queue(r.id) LIMIT 1);
  IF FOUND AND pg_try_advisory_xact_lock('@schema@.replay'::regclass::integer, replay) THEN
    SELECT CASE WHEN q.token = ANY (@schema@.tokens_in_batches(p_consumer)) THEN 0
      WHEN q.next_at = q.parked_at THEN 9223372036854775807 ELSE q.replay_of END
    INTO last FROM @schema@.replay_queue(replay_limit.replay) q LIMIT 1;
  END IF;
END $$;

-- Returns the first runs among a selection.  is_caused: another of them has sent the message to its own consumer, as a
-- framework does for a retry.
CREATE OR REPLACE FUNCTION @schema@.select_replayable(p_selection jsonb)
RETURNS TABLE (id bigint, at timestamptz, consumer integer, rules integer, route text, has_omitted boolean, is_erased boolean,
  is_caused boolean)
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  RETURN QUERY WITH runs AS (
    SELECT * FROM @schema@.select_history(p_selection, NULL) x WHERE x.outcome = 'done' AND x.replay IS NULL),
  own AS MATERIALIZED (
    SELECT c.id, ARRAY(SELECT @schema@.term(':from', unnest(@schema@.names_of(c.name)))) AS terms FROM @schema@.consumer c)
  SELECT h.id, h.at, h.consumer, h.rules, h.route, h.has_omitted, h.erased_at IS NOT NULL,
    h.terms && o.terms AND ((h.consumer, @schema@.term_value(h.terms, ':cause')) IN (
      SELECT x.consumer, @schema@.term_value(x.terms, ':key') FROM runs x WHERE x.erased_at IS NULL)) IS TRUE
  FROM runs h JOIN own o ON o.id = h.consumer;
END $$;

-- Counts what a selection would replay, by consumer and route.  `effect` names a handler that acts outside the database.
CREATE OR REPLACE FUNCTION @schema@.plan_replay(p_selection jsonb, p_skips_caused boolean)
RETURNS TABLE (consumer text, route text, messages bigint, oldest timestamptz, newest timestamptz, incomplete bigint,
  erased bigint, caused bigint, effect text, has_versions boolean, last_id bigint)
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  RETURN QUERY SELECT c.name, g.route, g.n - g.erased, g.oldest, g.newest, g.incomplete, g.erased, g.caused,
    r.traits -> coalesce(g.route, '') ->> 'effect', r.definition ? 'version', max(g.last_id) OVER ()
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

-- Begins a replay of the messages up to p_last_id that plan_replay has counted, and returns its id.  If the request has a
-- later replay than p_after, it returns that one instead, so that a repeated command repeats no message.
CREATE OR REPLACE FUNCTION @schema@.start_replay(
  p_consumer text, p_selection jsonb, p_last_id bigint, p_request bytea, p_after integer, p_sends boolean, p_effects text[],
  p_reason text, p_skips_caused boolean) RETURNS integer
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
  INSERT INTO @schema@.replay (consumer, request, sends, effects) VALUES (c_consumer, p_request, p_sends, p_effects)
  RETURNING id INTO v_id;
  INSERT INTO @schema@.replay_item (replay, history) SELECT v_id, h.id FROM @schema@.select_replayable(p_selection) h
  WHERE h.consumer = c_consumer AND NOT h.is_erased AND NOT (p_skips_caused AND h.is_caused) AND h.id <= p_last_id;
  GET DIAGNOSTICS v_messages = ROW_COUNT;
  UPDATE @schema@.replay r SET messages = v_messages, unparked = v_messages WHERE r.id = v_id;
  PERFORM @schema@.record_action('replay', c_consumer, p_detail => concat_ws('; ',
    format('replay %s: %s messages', v_id, v_messages), CASE WHEN p_sends THEN 'with follow-ups' END,
    'with the effects of ' || nullif(array_to_string(p_effects, ', '), ''), p_reason));
  RETURN v_id;
END $$;

-- Parks the next messages of a replay.  It looks as far ahead as a daemon may take to notice them.
CREATE OR REPLACE FUNCTION @schema@.feed_replay(p_replay integer) RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ AS $$
DECLARE
  c_ahead   CONSTANT interval := '3 s';
  c_rows    CONSTANT integer := 5000;
  c_bytes   CONSTANT bigint := 64 * 1024 * 1024;
  r         @schema@.replay;
  v_room    integer;
  v_bytes   bigint;
  v_ids     bigint[];
  v_parked  bigint;
BEGIN
  SELECT * INTO r FROM @schema@.replay x WHERE x.id = p_replay AND x.stopped_at IS NULL FOR NO KEY UPDATE;
  r.next_at := greatest(r.next_at, clock_timestamp());
  SELECT least(ceil(date_part('epoch', c_ahead) / date_part('epoch', r.spacing)), c_rows) - count(*),
    c_bytes - coalesce(sum(q.body_size), 0)
  INTO v_room, v_bytes FROM @schema@.replay_queue(p_replay) q;
  IF r.id IS NULL OR v_room <= 0 OR r.next_at > clock_timestamp() + c_ahead THEN
    RETURN;
  END IF;
  v_ids := ARRAY(
    SELECT n.id FROM (
      SELECT i.history AS id, sum((SELECT length(h.body) FROM @schema@.history h WHERE h.id = i.history))
        OVER (ORDER BY i.history ROWS BETWEEN UNBOUNDED PRECEDING AND 1 PRECEDING) AS before
      FROM (SELECT x.history FROM @schema@.replay_item x WHERE x.replay = p_replay ORDER BY 1 LIMIT v_room) i) n
    WHERE coalesce(n.before, 0) < v_bytes);
  DELETE FROM @schema@.replay_item i WHERE i.replay = p_replay AND i.history = ANY (v_ids);
  INSERT INTO @schema@.parked (consumer, state, reason, lane, next_at, parked_at, key, fingerprint, queue, exchange,
    routing_key, redelivered, properties, body, body_size, entity, entry, route, rules, group_name, terms, replay, replay_of,
    original_key)
  SELECT h.consumer, 'waiting', 'replay', 'delayed', h.due_at, h.due_at, @schema@.replay_key(p_replay, h.id), '', c.queue,
    h.exchange, h.routing_key, false, h.properties, h.body, length(h.body), h.entity, nullif(u.entry, c.name), h.route,
    h.rules, CASE WHEN u.definition ? 'group' THEN coalesce(h.group_name, '') END,
    ARRAY(SELECT t FROM unnest(h.terms) t WHERE split_part(t, '=', 1) NOT IN (':build', ':version')), p_replay, h.id, h.key
  FROM (
    SELECT x.*, r.next_at + (row_number() OVER (ORDER BY x.id) - 1) * r.spacing AS due_at FROM @schema@.history x
    WHERE x.id = ANY (v_ids) AND x.erased_at IS NULL) h
  JOIN @schema@.rules u ON u.id = h.rules JOIN @schema@.consumer c ON c.id = h.consumer ORDER BY h.id;
  GET DIAGNOSTICS v_parked = ROW_COUNT;
  UPDATE @schema@.replay x SET next_at = r.next_at + v_parked * r.spacing, skipped = x.skipped + cardinality(v_ids) - v_parked,
    unparked = x.unparked - cardinality(v_ids)
  WHERE x.id = p_replay AND v_ids <> '{}';
END $$;

-- Stops a replay, and takes back the parked messages that have had no attempt.  Returns false if nothing is to stop.
CREATE OR REPLACE FUNCTION @schema@.stop_replay(p_replay integer) RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp @NO_JIT@ AS $$
DECLARE
  v_consumer integer;
  v_rows     bigint[];
BEGIN
  UPDATE @schema@.replay r SET stopped_at = clock_timestamp()
  WHERE r.id = p_replay AND r.stopped_at IS NULL AND
    (SELECT v.remaining + v.parked FROM @schema@.replay_view v WHERE v.id = p_replay) > 0
  RETURNING r.consumer INTO v_consumer;
  IF NOT FOUND THEN
    RETURN false;
  END IF;
  PERFORM pg_advisory_xact_lock('@schema@.replay'::regclass::integer, p_replay); -- No worker is taking any now.
  v_rows := ARRAY(
    SELECT p.id FROM @schema@.parked p
    WHERE p.replay = p_replay AND p.state || '' = 'waiting' AND p.attempts = 0 AND p.last_outcome = 'none'
    FOR UPDATE SKIP LOCKED);
  WITH taken AS (
    DELETE FROM @schema@.parked p WHERE p.id = ANY ((SELECT v_rows)::bigint[]) AND
      (SELECT true FROM @schema@.in_progress i WHERE i.consumer = p.consumer AND i.key = p.key) IS NULL
    RETURNING p.replay, p.replay_of),
  listed AS (INSERT INTO @schema@.replay_item SELECT * FROM taken)
  UPDATE @schema@.replay r SET unparked = r.unparked + (SELECT count(*) FROM taken) WHERE r.id = p_replay;
  PERFORM @schema@.record_action('stop', v_consumer, p_detail => 'replay ' || p_replay);
  RETURN true;
END $$;

-- Lets a stopped replay go on.  p_effects are allowed in addition to the earlier ones.  p_spacing NULL keeps the rate.
CREATE OR REPLACE FUNCTION @schema@.resume_replay(p_replay integer, p_effects text[], p_spacing interval) RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  v_consumer integer;
BEGIN
  UPDATE @schema@.replay r SET spacing = p_spacing, next_at = least(r.next_at, clock_timestamp() + p_spacing + '6 s')
  WHERE r.id = p_replay AND r.spacing <> p_spacing;
  UPDATE @schema@.replay r SET stopped_at = NULL, effects = r.effects || p_effects
  WHERE r.id = p_replay AND (r.stopped_at IS NOT NULL OR NOT r.effects @> p_effects) RETURNING r.consumer INTO v_consumer;
  IF FOUND THEN
    PERFORM @schema@.refuse_second_replay(v_consumer, p_replay);
    PERFORM @schema@.record_action('replay', v_consumer, p_detail => concat_ws('; ', format('replay %s: resumed', p_replay),
      'with the effects of ' || nullif(array_to_string(p_effects, ', '), '')));
  END IF;
END $$;

REVOKE ALL ON FUNCTION @schema@.start_replay, @schema@.feed_replay, @schema@.stop_replay, @schema@.resume_replay FROM PUBLIC;
