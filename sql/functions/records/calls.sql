-- SPDX-License-Identifier: MIT
-- These functions describe outside calls for people, in the table outside_call.  Only the leases decide about a call.
--
-- A row is committed with the lease, so it survives any crash.  A plugin names its step only during the call.  So a worker
-- reports steps afterwards, in lines "IDEMPOTENCY_KEY HEXADECIMAL_STEP", also from the crash report of another worker.

-- Returns what key_idempotency in src/message/key.c hashes in front of the step, for the call of this lease.
CREATE OR REPLACE FUNCTION @schema@.call_seed(l @schema@.in_progress, p_parked bigint) RETURNS bytea
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
DECLARE
  c_name CONSTANT bytea := (SELECT convert_to(c.name, 'UTF8') FROM @schema@.consumer c WHERE c.id = l.consumer);
  r      record;
  v_key  bytea;
BEGIN
  SELECT x.replay, x.original_key INTO r FROM @schema@.parked x WHERE x.id = p_parked;
  l.revision := l.revision - coalesce(r.replay, 0);
  v_key := CASE l.revision WHEN 0 THEN '' ELSE '\x00' || int8send(l.revision) END ||
    coalesce(r.original_key, l.called_key, l.key);
  RETURN int4send(length(c_name)) || c_name || int4send(length(v_key)) || v_key;
END $$;

-- Returns the idempotency key, as key_idempotency does.
CREATE OR REPLACE FUNCTION @schema@.key_of_step(p_seed bytea, p_step bytea) RETURNS text
LANGUAGE sql IMMUTABLE
RETURN translate(encode(sha256(p_seed || int4send(length(p_step)) || p_step), 'base64'), '+/=', '-_');

-- Adds the steps of a worker's report to p_steps.  The report may have lines of other messages.
CREATE OR REPLACE FUNCTION @schema@.add_steps(p_steps bytea[], p_seed bytea, p_report text) RETURNS bytea[]
LANGUAGE plpgsql IMMUTABLE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  c_most CONSTANT integer := 32;
  v_line text[];
  v_step bytea;
BEGIN
  FOR v_line IN SELECT regexp_matches(p_report, '^([-_0-9A-Za-z]{43}) ((?:[0-9a-f]{2})*)$', 'gn') LOOP
    v_step := decode(v_line[2], 'hex');
    IF v_step <> ALL (p_steps) AND @schema@.key_of_step(p_seed, v_step) = v_line[1] THEN
      p_steps := p_steps || v_step;
    END IF;
  END LOOP;
  RETURN p_steps[:c_most];
END $$;

-- After open_leases: counts a call for each key whose lease has p_token and allows one.  p_parked is as there.  p_name_steps
-- has 1 for a handler that may name steps.  A lease that has found an earlier call without a row counts that one.
CREATE OR REPLACE FUNCTION @schema@.begin_calls(
  p_consumer integer, p_keys bytea[], p_parked bigint[], p_token bigint, p_endpoints bytea[], p_name_steps bigint[])
RETURNS void LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @NO_BITMAP@ @PLAN_ONCE@ AS $$
DECLARE
  l @schema@.in_progress;
BEGIN
  FOR i IN 1 .. cardinality(p_keys) LOOP
    SELECT * INTO l FROM @schema@.in_progress x WHERE x.consumer = p_consumer AND x.key = p_keys[i] AND x.token = p_token;
    CONTINUE WHEN NOT FOUND;
    INSERT INTO @schema@.outside_call AS c (consumer, key, revision, seed, steps, endpoint, calls)
    VALUES (l.consumer, l.key, l.revision, @schema@.call_seed(l, p_parked[i]),
      CASE p_name_steps[i] WHEN 0 THEN ARRAY[''::bytea] ELSE '{}' END, convert_from(p_endpoints[i], 'UTF8'), 1)
    ON CONFLICT (consumer, key, revision) DO UPDATE
    SET seed = excluded.seed, endpoint = excluded.endpoint, calls = c.calls + 1, at = excluded.at WHERE l.effect = 'none';
  END LOOP;
END $$;

-- Before end_lease: takes back the count of a call that has not begun.
CREATE OR REPLACE FUNCTION @schema@.cancel_call(p_consumer integer, p_key bytea, p_token bigint) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @NO_BITMAP@ AS $$
BEGIN
  UPDATE @schema@.outside_call c SET calls = c.calls - 1
  WHERE c.consumer = p_consumer AND c.key = p_key AND c.calls > 0 AND c.revision = (
    SELECT l.revision FROM @schema@.in_progress l
    WHERE l.consumer = p_consumer AND l.key = p_key AND l.token = p_token AND l.effect = 'none');
END $$;

-- Stores the steps of an attempt that has not committed.  It waits for no lock.
CREATE OR REPLACE FUNCTION @schema@.note_steps(p_consumer integer, p_key bytea, p_report text) RETURNS void
LANGUAGE plpgsql STRICT SET search_path = pg_catalog, pg_temp @BY_INDEX@ @NO_BITMAP@ AS $$
DECLARE
  r record;
BEGIN
  FOR r IN
    SELECT c.revision, c.steps, @schema@.add_steps(c.steps, c.seed, p_report) AS all_steps FROM @schema@.outside_call c
    WHERE c.consumer = p_consumer AND c.key = p_key FOR UPDATE SKIP LOCKED
  LOOP
    CONTINUE WHEN r.all_steps = r.steps;
    UPDATE @schema@.outside_call c SET steps = r.all_steps
    WHERE c.consumer = p_consumer AND c.key = p_key AND c.revision = r.revision;
  END LOOP;
END $$;

-- Returns bytes as they are if they are UTF-8, and otherwise with octal escapes.  The text is cut after p_most characters.
CREATE OR REPLACE FUNCTION @schema@.readable(p_bytes bytea, p_most integer) RETURNS text
LANGUAGE plpgsql STABLE STRICT SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  v_text text;
BEGIN
  BEGIN
    v_text := convert_from(p_bytes, 'UTF8');
  EXCEPTION WHEN character_not_in_repertoire OR untranslatable_character THEN
    v_text := encode(substr(p_bytes, 1, p_most + 1), 'escape');
  END;
  RETURN CASE WHEN length(v_text) > p_most THEN left(v_text, p_most) || '...' ELSE v_text END;
END $$;

-- Describes a call, or returns NULL if none has begun.  Without a known step, `keys` has the idempotency key for no step, and
-- has_steps is false.  p_omits leaves out the names of steps, which may quote the message.
CREATE OR REPLACE FUNCTION @schema@.describe_call(c @schema@.outside_call, p_omits boolean) RETURNS jsonb
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  IF c.seed IS NULL OR c.calls = 0 THEN
    RETURN NULL;
  END IF;
  RETURN jsonb_build_object('endpoint', c.endpoint, 'calls', c.calls, 'has_steps', c.steps <> '{}', 'keys', (
    SELECT jsonb_agg(jsonb_build_object('idempotency_key', @schema@.key_of_step(c.seed, s.step),
      'step', CASE WHEN s.step <> '' AND NOT p_omits THEN @schema@.readable(s.step, 200) END) ORDER BY s.n)
    FROM unnest(CASE c.steps WHEN '{}' THEN ARRAY[''::bytea] ELSE c.steps END) WITH ORDINALITY s (step, n)));
END $$;

-- Returns what the history keeps of a parked row.  The worker carries it there, because its claim deletes the row.
CREATE OR REPLACE FUNCTION @schema@.parked_past(p_earlier_attempts integer, p_last_attempts jsonb, p_original bigint)
RETURNS jsonb LANGUAGE plpgsql IMMUTABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  RETURN jsonb_strip_nulls(jsonb_build_object('earlier_attempts', nullif(p_earlier_attempts, 0), 'original', p_original,
    'errors', (
      SELECT jsonb_agg(jsonb_build_object('at', a.attempt -> 'at', 'reason', a.attempt -> 'reason',
        'detail', a.attempt -> 'detail') ORDER BY a.n DESC)
      FROM jsonb_array_elements(p_last_attempts) WITH ORDINALITY a (attempt, n))));
END $$;

-- Returns history.past of a handled message, or NULL.  add_past in src/worker/features/history.c makes p_given.  With p_omits,
-- no text is kept that may quote the message.
CREATE OR REPLACE FUNCTION @schema@.handled_past(p_consumer integer, p_given jsonb, p_omits boolean) RETURNS jsonb
LANGUAGE plpgsql STABLE STRICT SET search_path = pg_catalog, pg_temp @BY_INDEX@ @NO_BITMAP@ @PLAN_ONCE@ AS $$
DECLARE
  c      @schema@.outside_call;
  v_past jsonb := coalesce(p_given -> 'row', '{}') - 'earlier_attempts';
BEGIN
  IF p_omits AND v_past ? 'errors' THEN
    v_past['errors'] := (SELECT jsonb_agg(e - 'detail') FROM jsonb_array_elements(v_past -> 'errors') e);
  END IF;
  IF p_given ? 'key' THEN
    SELECT * INTO c FROM @schema@.outside_call x
    WHERE x.consumer = p_consumer AND x.key = decode(p_given ->> 'key', 'hex') AND x.revision = (p_given ->> 'revision')::bigint;
    c.steps := @schema@.add_steps(c.steps, c.seed, p_given ->> 'steps');
    v_past := jsonb_strip_nulls(v_past || jsonb_build_object('call', @schema@.describe_call(c, p_omits)));
  END IF;
  RETURN nullif(v_past, '{}');
END $$;
