-- SPDX-License-Identifier: MIT
-- These functions tell operators what has happened to a message, and let them enter the result of its outside call.
--
-- A story is a JSON object, which inboxctl and the web UI show.  It may quote the message.  Any member may be null:
--
-- call          see describe_call
-- result        the beginning of the handler's result, as text
-- all_attempts  also those before a retry by an operator
-- errors        of the last failed attempts, the oldest first
-- actions       of operators, the oldest first

CREATE OR REPLACE FUNCTION @schema@.actions_on(p_ids bigint[]) RETURNS jsonb
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
BEGIN
  RETURN (
    SELECT jsonb_agg(jsonb_build_object('at', to_char(a.at AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"'),
      'person', a.person, 'role', a.role, 'action', a.action, 'detail', a.detail) ORDER BY a.id)
    FROM unnest(p_ids) i (id), LATERAL (SELECT * FROM @schema@.action x WHERE x.parked = i.id @FENCE@) a);
END $$;

-- Describes the call for a key, with the idempotency key of p_step if that is given.  A lease may lack its row in outside_call:
-- after a gap, for example.  Its idempotency key is known all the same.
CREATE OR REPLACE FUNCTION @schema@.call_of(p_consumer integer, p_key bytea, p_revision bigint, p_parked bigint, p_step text)
RETURNS jsonb LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  c @schema@.outside_call;
BEGIN
  SELECT * INTO c FROM @schema@.outside_call x WHERE x.consumer = p_consumer AND x.key = p_key AND x.revision = p_revision;
  IF NOT FOUND THEN
    c.steps := '{}';
    c.seed := (
      SELECT @schema@.call_seed(l, p_parked) FROM @schema@.in_progress l
      WHERE l.consumer = p_consumer AND l.key = p_key AND l.revision = p_revision AND l.kind = 'call');
  END IF;
  IF convert_to(p_step, 'UTF8') <> ALL (c.steps) AND p_step IS NOT NULL THEN
    c.steps := c.steps || convert_to(p_step, 'UTF8');
  END IF;
  RETURN @schema@.describe_call(c, false);
END $$;

-- Returns the story of a parked message.  Its member `facts` has what parked_next_step in src/inbox/next_step.c needs.
CREATE OR REPLACE FUNCTION @schema@.parked_story(p_id bigint, p_step text) RETURNS jsonb
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  r        record;
  l        @schema@.in_progress;
  v_effect CONSTANT text := (SELECT v.effect FROM @schema@.parked_view v WHERE v.id = p_id);
BEGIN
  SELECT x.consumer, x.key, x.state, x.reason, x.rules, x.route, x.revision, x.was_unknown, x.original, x.last_attempts,
    x.attempts + x.earlier_attempts AS attempts
  INTO r FROM @schema@.parked x WHERE x.id = p_id;
  SELECT * INTO l FROM @schema@.in_progress x WHERE x.consumer = r.consumer AND x.key = r.key AND v_effect <> 'none';
  -- A crash in the first call leaves the revision only in the lease, which `resolve again` deletes.
  r.revision := coalesce(r.revision, l.revision, (
    SELECT max(c.revision) FROM @schema@.outside_call c WHERE r.was_unknown AND c.consumer = r.consumer AND c.key = r.key));
  RETURN jsonb_build_object(
    'call', @schema@.call_of(r.consumer, r.key, r.revision, p_id, p_step),
    'result', @schema@.readable(l.result, 4096),
    'all_attempts', r.attempts,
    'errors', @schema@.parked_past(0, r.last_attempts, NULL) -> 'errors',
    'actions', @schema@.actions_on(ARRAY[p_id, r.original]),
    'facts', jsonb_build_object('state', r.state, 'reason', r.reason, 'effect', v_effect,
      'is_freed', r.state = 'mismatch' AND NOT @schema@.stays_mismatch(p_id),
      'takes_result', @schema@.takes_other_result(p_id),
      'can_ask', l.kind = 'call' AND (
        SELECT u.traits -> coalesce(r.route, '') ->> 'outside' = 'reconciled' FROM @schema@.rules u WHERE u.id = r.rules)));
END $$;

-- Returns the result of a handled message for as long as its key is kept.  A later run of the key may have stored another one.
CREATE OR REPLACE FUNCTION @schema@.handled_result(p_id bigint, p_most integer) RETURNS text
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
DECLARE
  h record;
BEGIN
  SELECT x.consumer, x.at, x.finished_at,
    CASE WHEN x.replay IS NULL THEN x.key ELSE @schema@.replay_key(x.replay, x.replay_of) END AS key
  INTO h FROM @schema@.history x WHERE x.id = p_id AND x.outcome = 'done' AND x.erased_at IS NULL;
  RETURN (
    SELECT @schema@.readable(r.data, p_most) FROM @schema@.result r
    WHERE r.consumer = h.consumer AND r.key = h.key AND r.at BETWEEN h.at AND h.finished_at);
END $$;

CREATE OR REPLACE FUNCTION @schema@.handled_story(p_id bigint) RETURNS jsonb
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
BEGIN
  RETURN (
    SELECT jsonb_build_object('call', h.past -> 'call', 'result', @schema@.handled_result(p_id, 4096),
      'all_attempts', h.attempts, 'errors', h.past -> 'errors', 'actions', @schema@.actions_on(
        ARRAY[@schema@.term_value(h.terms, ':parked')::bigint, (h.past ->> 'original')::bigint]))
    FROM @schema@.history h WHERE h.id = p_id);
END $$;

-- Returns the row of the history that a parked message has become, or NULL.
CREATE OR REPLACE FUNCTION @schema@.handled_as(p_parked bigint) RETURNS bigint
LANGUAGE plpgsql STABLE STRICT SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
BEGIN
  RETURN (SELECT min(h.id) FROM (SELECT x.id FROM @schema@.history x WHERE x.terms @> ARRAY[':parked=' || p_parked] @FENCE@) h);
END $$;

-- Returns the story of a key: of its committed work, or else of its newest parked message, or of its running call.
CREATE OR REPLACE FUNCTION @schema@.key_story(p_consumer integer, p_key bytea) RETURNS jsonb
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  v_id bigint;
BEGIN
  IF EXISTS (SELECT FROM @schema@.inbox i WHERE i.consumer = p_consumer AND i.key = p_key) THEN
    SELECT max(h.id) INTO v_id FROM (
      SELECT * FROM @schema@.history x WHERE x.terms @> ARRAY[@schema@.term(':key', @schema@.key_text(p_key))] @FENCE@) h
    WHERE h.consumer = p_consumer AND h.key = p_key AND h.replay IS NULL AND h.is_withdrawn IS NOT TRUE;
    RETURN coalesce(@schema@.handled_story(v_id), '{}') || jsonb_build_object('result', (
      SELECT @schema@.readable(r.data, 4096) FROM @schema@.result r WHERE r.consumer = p_consumer AND r.key = p_key));
  END IF;
  SELECT max(p.id) INTO v_id FROM (
    SELECT x.id, x.state FROM @schema@.parked x WHERE x.consumer = p_consumer AND x.key = p_key @FENCE@) p
  WHERE p.state <> 'mismatch';
  RETURN CASE WHEN v_id IS NOT NULL THEN @schema@.parked_story(v_id, NULL) ELSE jsonb_build_object('call', (
    SELECT @schema@.call_of(p_consumer, p_key, l.revision, NULL, NULL) FROM @schema@.in_progress l
    WHERE l.consumer = p_consumer AND l.key = p_key)) END;
END $$;

-- ---- a result from an operator

-- Returns whether a message has failed although its call is done, and the result is missing or comes from an operator.  What the
-- other system has answered is never replaced.
CREATE OR REPLACE FUNCTION @schema@.takes_other_result(p_id bigint) RETURNS boolean
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
BEGIN
  RETURN (
    SELECT v.state = 'failed' AND v.effect = 'done' AND (
      SELECT l.kind = 'call' AND (l.result IS NULL OR
        @schema@.actions_on(ARRAY[p_id]) @> '[{"action": "resolve", "detail": "done"}]')
      FROM @schema@.in_progress l WHERE l.consumer = x.consumer AND l.key = x.key)
    FROM @schema@.parked x, @schema@.parked_view v WHERE x.id = p_id AND v.id = p_id) IS TRUE;
END $$;

-- Does parked_resolve, and lets the handler have p_result as the result of the call.  It also corrects such a result, after
-- the handler has refused it.  The record of the action has no result, because readers may see it.
CREATE OR REPLACE FUNCTION @schema@.parked_resolve(p_id bigint, p_is_done boolean, p_result text) RETURNS text
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  r         record;
  v_refused text;
BEGIN
  IF p_result IS NULL THEN
    RETURN @schema@.parked_resolve(p_id, p_is_done);
  ELSIF p_is_done IS NOT TRUE THEN
    RETURN 'only a call that is done has a result';
  ELSIF octet_length(p_result) > 65536 THEN
    RETURN 'the result is larger than 64 KiB';
  END IF;
  SELECT x.consumer, x.key INTO r FROM @schema@.parked x WHERE x.id = p_id FOR UPDATE SKIP LOCKED;
  IF NOT FOUND OR NOT @schema@.takes_other_result(p_id) THEN
    v_refused := @schema@.parked_resolve(p_id, true);
  ELSIF NOT pg_try_advisory_xact_lock(@schema@.key_lock(r.consumer, r.key)) THEN
    v_refused := @schema@.parked_absent(p_id);
  ELSE
    PERFORM @schema@.begin_command('resolve t', p_id), @schema@.revive(p_id, true),
      @schema@.record_action('resolve', r.consumer, r.key, p_id, 'done');
  END IF;
  UPDATE @schema@.in_progress x SET result = convert_to(p_result, 'UTF8'), content_type = ''
  WHERE v_refused IS NULL AND (x.consumer, x.key) = (SELECT p.consumer, p.key FROM @schema@.parked p WHERE p.id = p_id);
  RETURN v_refused;
END $$;
