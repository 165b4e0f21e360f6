-- SPDX-License-Identifier: MIT
-- Written by this release for tests/released/record.py: every kind of row.

SET statement_timeout = 0;
SET lock_timeout = 0;
SET idle_in_transaction_session_timeout = 0;
SET client_encoding = 'UTF8';
SET standard_conforming_strings = on;
SELECT pg_catalog.set_config('search_path', '', false);
SET check_function_bodies = false;
SET xmloption = content;
SET client_min_messages = warning;
SET row_security = off;

CREATE SCHEMA messaging;

CREATE FUNCTION messaging.accept_consumer(p_name text, p_cluster text, p_places text[], p_vhost text, p_queue text, p_key_rule text, p_fingerprint_rule text, p_keep_s bigint) RETURNS void
    LANGUAGE sql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  UPDATE "messaging".consumer
  SET cluster = CASE WHEN p_places IS NULL THEN cluster ELSE p_cluster END,
      places = "messaging".all_places(places, p_places), vhost = p_vhost, queue = p_queue,
      key_rule = p_key_rule, fingerprint_rule = p_fingerprint_rule, keep_s = p_keep_s,
      accepted_at = clock_timestamp()
  WHERE name = p_name;
  SELECT "messaging".record_action('accept', id, p_detail => format('vhost %s, queue %s, key %s, fingerprint %s, keep %s s',
    vhost, queue, key_rule, fingerprint_rule, keep_s))
  FROM "messaging".consumer WHERE name = p_name
$$;

CREATE FUNCTION messaging.adopt_key(p_parked bigint, p_token bigint, p_key bytea, p_fingerprint bytea) RETURNS text
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  r       "messaging".parked;
  v_other bigint;
BEGIN
  SELECT * INTO r FROM "messaging".parked x
  WHERE x.id = p_parked AND x.state = 'waiting' AND x.token = p_token FOR UPDATE;
  IF NOT FOUND THEN
    RETURN 'dropped';
  ELSIF NOT pg_try_advisory_xact_lock("messaging".key_lock(r.consumer, p_key)) THEN
    RETURN 'busy';
  END IF;
  -- An edit may leave key and fingerprint as they were.  Then the copy stands for this message, not the original.
  UPDATE "messaging".parked x SET key = NULL
  WHERE r.original IS NOT NULL AND x.state = 'discarded' AND x.consumer = r.consumer AND x.key = p_key AND
    x.fingerprint = p_fingerprint;
  SELECT x.id INTO v_other FROM "messaging".parked x
  WHERE x.consumer = r.consumer AND x.key = p_key AND x.fingerprint = p_fingerprint;
  IF FOUND THEN
    UPDATE "messaging".parked x SET place = r.place WHERE x.id = v_other AND x.entity = r.entity AND x.place > r.place;
    DELETE FROM "messaging".parked x WHERE x.id = p_parked;
    PERFORM "messaging".make_due(x.id) FROM "messaging".parked x
    WHERE x.id = v_other AND x.state IN ('failed', 'discarded');
    RETURN 'present';
  END IF;
  UPDATE "messaging".parked x SET key = p_key, fingerprint = p_fingerprint WHERE x.id = p_parked;
  RETURN 'parked';
END $$;

CREATE FUNCTION messaging.all_places(p_places text[], q_places text[]) RETURNS text[]
    LANGUAGE sql IMMUTABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  SELECT array_agg(DISTINCT x ORDER BY x) FROM unnest(p_places || q_places) x
$$;

CREATE FUNCTION messaging.begin_forgetting(p_consumers bigint[]) RETURNS boolean
    LANGUAGE sql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  SELECT set_config('synchronous_commit', 'off', true) IS NOT NULL AND
    pg_try_advisory_xact_lock(hashtext(p_consumers::text), '"messaging".inbox'::regclass::integer)
$$;

CREATE FUNCTION messaging.caused_properties(p_cause jsonb, p_which text, p_own jsonb) RETURNS jsonb
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  v_hash text := left(encode(sha256(convert_to((p_cause ->> 'seed') || p_which, 'UTF8')), 'hex'), 32);
  v_id   uuid := overlay(overlay(v_hash PLACING '8' FROM 13) PLACING '8' FROM 17);
BEGIN
  RETURN jsonb_build_object('message_id', coalesce(v_id, gen_random_uuid()), 'delivery_mode', 2) || p_own ||
    jsonb_build_object('headers', coalesce(p_cause -> 'headers', '{}') || coalesce(p_own -> 'headers', '{}'));
END $$;

CREATE FUNCTION messaging.claim(consumer text, key text, fingerprint text DEFAULT NULL::text) RETURNS boolean
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
DECLARE
  v_key         bytea := "messaging".key_of(nullif(key, ''));
  v_fingerprint bytea := coalesce(
    substr(sha256('body'), 1, 2) || substr(sha256(convert_to(fingerprint, 'UTF8')), 1, 15), '');
  v_consumer    integer;
  v_queue       text;
  v_known       bytea;
BEGIN
  IF v_key IS NULL THEN
    RAISE EXCEPTION 'the key must not be NULL or empty' USING ERRCODE = 'invalid_parameter_value';
  END IF;
  LOOP
    SELECT c.id, c.queue INTO v_consumer, v_queue FROM "messaging".consumer c WHERE c.name = claim.consumer;
    EXIT WHEN FOUND;
    IF (consumer COLLATE "C" ~ '^[A-Za-z0-9_.-]{1,63}$') IS NOT TRUE THEN
      RAISE EXCEPTION 'the name of a consumer has 1 to 63 letters, digits, "_", "." and "-"'
        USING ERRCODE = 'invalid_parameter_value';
    END IF;
    INSERT INTO "messaging".consumer (name, vhost, queue, key_rule, fingerprint_rule, keep_s)
    VALUES (consumer, '', '', 'claim()', 'body', 0) ON CONFLICT DO NOTHING;
  END LOOP;
  -- A daemon must find the key busy, and not wait for it.  Others need no lock: a load may claim more keys than the
  -- server has locks.
  IF v_queue <> '' THEN
    PERFORM pg_advisory_xact_lock("messaging".key_lock(v_consumer, v_key));
    IF EXISTS (SELECT FROM "messaging".in_progress i WHERE i.consumer = v_consumer AND i.key = v_key) THEN
      RAISE EXCEPTION 'consumer "%" has the key "%" in progress', consumer, "messaging".key_text(v_key)
        USING ERRCODE = 'object_in_use', HINT = 'its effect may have happened; try again later';
    END IF;
  END IF;
  LOOP
    INSERT INTO "messaging".inbox (consumer, key, fingerprint)
    VALUES (v_consumer, v_key, v_fingerprint) ON CONFLICT DO NOTHING;
    IF FOUND THEN
      RETURN true;
    END IF;
    SELECT i.fingerprint INTO v_known FROM "messaging".inbox i WHERE i.consumer = v_consumer AND i.key = v_key;
    EXIT WHEN FOUND; -- otherwise it was old, and has just been deleted
  END LOOP;
  IF "messaging".fingerprints_differ(v_known, v_fingerprint) THEN
    RAISE EXCEPTION 'consumer "%" knows the key "%" with other content', consumer, "messaging".key_text(v_key)
      USING ERRCODE = 'integrity_constraint_violation', HINT = 'other content needs a key of its own';
  END IF;
  -- The earlier commit may not be on the disk or on the standbys yet.  Now the caller's COMMIT waits for both.
  PERFORM pg_logical_emit_message(true, 'inboxd', '');
  RETURN false;
END $_$;

CREATE FUNCTION messaging.count_crash(p_parked bigint, p_token bigint, p_reason text, p_detail text, p_attempts_max integer, p_crashes_max integer, p_delay_ms bigint) RETURNS text
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  r        "messaging".parked;
  v_failed boolean;
BEGIN
  SELECT * INTO r FROM "messaging".parked x WHERE x.id = p_parked AND x.state = 'waiting' AND x.token = p_token;
  IF NOT FOUND THEN
    RETURN 'dropped';
  ELSIF NOT pg_try_advisory_xact_lock("messaging".key_lock(r.consumer, r.key)) THEN
    RETURN 'busy';
  END IF;
  -- Without a key only the row is locked: by that session, or by an operator.
  SELECT * INTO r FROM "messaging".parked x WHERE x.id = p_parked AND x.token = p_token FOR UPDATE SKIP LOCKED;
  IF NOT FOUND THEN
    RETURN 'busy';
  END IF;
  -- Now the message is blamed for the sessions that were lost before, too.
  r.crashes := r.crashes + r.losses + 1;
  v_failed := r.crashes >= p_crashes_max OR r.attempts >= p_attempts_max;
  UPDATE "messaging".parked x
  SET state = CASE WHEN v_failed THEN 'failed' ELSE 'waiting' END,
      next_at = CASE WHEN NOT v_failed
        THEN clock_timestamp() + p_delay_ms * interval '1 millisecond' END,
      crashes = r.crashes, losses = 0, reason = p_reason, detail = p_detail, sqlstate = '',
      token = nextval('"messaging".parked_token'), changed_at = clock_timestamp()
  WHERE x.id = p_parked
  RETURNING x.state INTO r.state;
  RETURN CASE WHEN v_failed THEN r.state ELSE 'parked' END;
END $$;

CREATE FUNCTION messaging.end_lease(p_consumer integer, p_key bytea, p_token bigint, p_effect text, p_result bytea, p_content_type text) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  DELETE FROM "messaging".in_progress x
  WHERE x.consumer = p_consumer AND x.key = p_key AND x.token = p_token AND coalesce(p_effect, x.effect) = 'none';
  UPDATE "messaging".in_progress x
  SET until = clock_timestamp(), effect = coalesce(p_effect, x.effect), result = coalesce(p_result, x.result),
      content_type = coalesce(p_content_type, x.content_type)
  WHERE x.consumer = p_consumer AND x.key = p_key AND x.token = p_token;
END $$;

CREATE FUNCTION messaging.end_outbox(p_ids bigint[]) RETURNS void
    LANGUAGE sql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  WITH published AS (DELETE FROM "messaging".outbox o WHERE o.id = ANY (p_ids) RETURNING o.*)
  UPDATE "messaging".outbox o SET next_at = now()
  WHERE o.id = ANY (ARRAY(
    SELECT (
      SELECT n.id FROM "messaging".outbox n
      WHERE n.broker = p.broker AND n.order_key = p.order_key AND n.id > p.id ORDER BY n.id LIMIT 1)
    FROM published p WHERE p.order_key IS NOT NULL))
$$;

CREATE FUNCTION messaging.end_runs(p_consumer integer, p_keys bytea[], p_fingerprints bytea[]) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    AS $$
BEGIN
  DELETE FROM "messaging".started x WHERE x.ctid = ANY (ARRAY(
    SELECT (
      SELECT s.ctid FROM "messaging".started s
      WHERE s.consumer = p_consumer AND s.key = t.k AND s.fingerprint = t.f)
    FROM unnest(p_keys, p_fingerprints) AS t (k, f)));
END $$;

CREATE FUNCTION messaging.error_pattern(p_detail text) RETURNS text
    LANGUAGE plpgsql IMMUTABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  v_text text := left(p_detail, 300);
BEGIN
  v_text := regexp_replace(v_text, '(Failing row contains |\)=)\(.*', '\1(...)');
  v_text := regexp_replace(v_text, '(: |value )"[^"]*"?', '\1"..."');
  v_text := regexp_replace(v_text, '[0-9a-fA-F]{8}(?:-[0-9a-fA-F]{4}){4}[0-9a-fA-F]{8}|0x[0-9a-fA-F]+', 'N', 'g');
  -- Every match gets an N, and codes lose it again.
  v_text := regexp_replace(v_text, '((?:status|code|SQLSTATE) [0-9][0-9A-Z]*)|[0-9]+', '\1N', 'g');
  RETURN regexp_replace(v_text, '((?:status|code|SQLSTATE) [0-9][0-9A-Z]*)N', '\1', 'g');
END $$;

CREATE FUNCTION messaging.fingerprints_differ(a bytea, b bytea) RETURNS boolean
    LANGUAGE sql IMMUTABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  SELECT a <> b AND length(a) = 17 AND length(b) = 17 AND substr(a, 1, 2) = substr(b, 1, 2)
$$;

CREATE FUNCTION messaging.forget_keys(p_consumers bigint[], p_page bigint DEFAULT 0, p_pages bigint DEFAULT 256, p_most integer DEFAULT 500) RETURNS TABLE(forgotten bigint, next_page bigint)
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  v_from   tid := format('(%s,0)', p_page);
  v_to     tid := format('(%s,0)', p_page + p_pages);
  v_before timestamptz[];
  v_rows   tid[];
BEGIN
  IF NOT "messaging".begin_forgetting(p_consumers) THEN
    RETURN;
  END IF;
  v_before := ARRAY(
    SELECT (SELECT now() - nullif(c.keep_s, 0) * interval '1 second' FROM "messaging".consumer c WHERE c.id = t.id)
    FROM unnest(p_consumers) WITH ORDINALITY AS t (id, n) ORDER BY t.n);
  -- The look into parked is no join, so that the rows stay in the order of their pages.
  WITH found AS MATERIALIZED (
    SELECT x.ctid AS place, x.consumer, x.key,
      (SELECT length(r.data) FROM "messaging".result r WHERE r.consumer = x.consumer AND r.key = x.key) AS size
    FROM "messaging".inbox x
    WHERE x.ctid >= v_from AND x.ctid < v_to AND x.at < v_before[array_position(p_consumers, x.consumer)] AND
      (SELECT true FROM "messaging".parked p WHERE p.consumer = x.consumer AND p.key = x.key LIMIT 1) IS NULL
    LIMIT p_most FOR UPDATE OF x SKIP LOCKED),
  locked AS (
    SELECT f.place, sum(f.size) OVER (ORDER BY f.place) - coalesce(f.size, 0) > 16777216 AS is_left
    FROM found f WHERE pg_try_advisory_xact_lock("messaging".key_lock(f.consumer, f.key)))
  SELECT array_agg(l.place) FILTER (WHERE l.is_left IS NOT TRUE), (coalesce(min(l.place) FILTER (WHERE l.is_left),
    (SELECT max(f.place) FROM found f HAVING count(*) = p_most), v_to)::text::point)[0]
  INTO v_rows, next_page FROM locked l;
  IF v_rows IS NULL THEN -- all are locked: they must not hold up the rest of the table
    next_page := greatest(next_page, p_page + 1);
  END IF;
  -- A copy may have been parked before its key was locked.  This statement has a younger snapshot, and looks again.
  RETURN QUERY WITH deleted AS (
    DELETE FROM "messaging".inbox x WHERE x.ctid = ANY (v_rows) AND
      (SELECT true FROM "messaging".parked p WHERE p.consumer = x.consumer AND p.key = x.key LIMIT 1) IS NULL
    RETURNING x.consumer)
  SELECT (SELECT count(*) FROM deleted d WHERE d.consumer = t.id), next_page
  FROM unnest(p_consumers) WITH ORDINALITY AS t (id, n) ORDER BY t.n;
END $$;

CREATE FUNCTION messaging.forget_messages(p_consumer bigint, OUT discarded bigint, OUT has_more boolean) RETURNS record
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  v_consumer integer := p_consumer;
  v_before   timestamptz;
  v_bytes    bigint := 0;
  v_message  record;
BEGIN
  discarded := 0;
  IF NOT "messaging".begin_forgetting(ARRAY[p_consumer]) THEN
    RETURN;
  END IF;
  SELECT now() - nullif(x.keep_s, 0) * interval '1 second' INTO v_before FROM "messaging".consumer x WHERE x.id = v_consumer;
  DELETE FROM "messaging".started x WHERE x.consumer = v_consumer AND x.at < v_before;
  DELETE FROM "messaging".in_progress x WHERE x.consumer = v_consumer AND x.until < v_before AND NOT EXISTS (
    SELECT FROM "messaging".parked p WHERE p.consumer = x.consumer AND p.key = x.key);
  FOR v_message IN
    SELECT x.id, x.body_size, x.key FROM "messaging".parked x
    WHERE x.consumer = v_consumer AND x.state = 'discarded' AND x.changed_at < v_before
    ORDER BY x.changed_at LIMIT 500 FOR UPDATE SKIP LOCKED
  LOOP
    CONTINUE WHEN NOT pg_try_advisory_xact_lock("messaging".key_lock(v_consumer, v_message.key));
    DELETE FROM "messaging".parked x WHERE x.id = v_message.id;
    discarded := discarded + 1;
    v_bytes := v_bytes + v_message.body_size;
    -- To delete a large body takes long, so one of them is enough for a call.
    has_more := discarded = 500 OR v_bytes > 16777216;
    EXIT WHEN has_more;
  END LOOP;
END $$;

CREATE FUNCTION messaging.give_back(p_parked bigint, p_token bigint, p_delay_ms bigint, p_lost boolean) RETURNS void
    LANGUAGE sql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  UPDATE "messaging".parked
  SET attempts = greatest(attempts - 1, 0), losses = losses + p_lost::integer,
      next_at = clock_timestamp() + p_delay_ms * interval '1 millisecond',
      token = nextval('"messaging".parked_token'), changed_at = clock_timestamp()
  WHERE id = p_parked AND state = 'waiting' AND token = p_token
$$;

CREATE FUNCTION messaging.is_other_broker(p_cluster text, p_places text[], q_cluster text, q_places text[]) RETURNS boolean
    LANGUAGE sql IMMUTABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  SELECT coalesce(p_cluster <> q_cluster, NOT p_places && q_places)
$$;

CREATE FUNCTION messaging.joined_rows(p_table oid, p_name text, p_values text, p_types oid[], OUT one text, OUT many text) RETURNS record
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
DECLARE
  v_version   text := "messaging".table_version(p_table);
  v_domains   oid[] := ARRAY(
    SELECT y.oid FROM pg_attribute a JOIN pg_type y ON y.oid = a.atttypid WHERE a.attrelid = p_table AND y.typtype = 'd');
  -- The change of a domain discards no plan.  With a subquery as its argument, the function runs at each execution.
  v_condition text := format(
    ' WHERE 1 / (pg_catalog.to_regclass(%L)::pg_catalog.oid = %s(%s, %L))::integer = 1 ',
    p_name, '"messaging".table_if_unchanged',
    format(CASE WHEN v_domains = '{}' THEN '%L' ELSE '(SELECT %L::pg_catalog.oid)' END, p_table), v_version);
BEGIN
  IF v_version IS NULL OR NOT "messaging".table_is_plain(p_table, v_domains) THEN
    RETURN;
  END IF;
  SELECT
    ' SELECT ' || string_agg(format('$%s::%s', p.number, format_type(y.oid, -1)), ', ' ORDER BY p.i) || v_condition,
    ' SELECT * FROM ROWS FROM (' ||
      string_agg(format('pg_catalog.unnest($%s::%s)', p.number, format_type(y.typarray, -1)), ', ' ORDER BY p.i) ||
      ') AS u' || v_condition
  INTO one, many
  FROM unnest(string_to_array(regexp_replace(p_values, '[^0-9,]', '', 'g'), ',')::integer[]) WITH ORDINALITY AS p (number, i)
  JOIN pg_type y ON y.oid = p_types[p.number]
  WHERE y.typarray <> 0 AND y.typdelim = ',' AND has_schema_privilege(y.typnamespace, 'USAGE') AND
    (y.typtype IN ('b', 'e', 'd') OR (y.typtype = 'r' AND y.typnamespace = 'pg_catalog'::regnamespace))
  HAVING count(*) = cardinality(p_types) AND count(DISTINCT p.number) = cardinality(p_types);
  IF v_domains <> '{}' OR current_setting('plan_cache_mode') = 'force_custom_plan' THEN
    one := NULL;
  END IF;
END $_$;

CREATE FUNCTION messaging.keep_keys(consumer text, keep interval) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  IF keep NOT BETWEEN '1 minute' AND '100 years' THEN
    RAISE EXCEPTION 'keys are kept from 1 minute to 100 years, or with NULL for ever'
      USING ERRCODE = 'invalid_parameter_value';
  END IF;
  UPDATE "messaging".consumer c SET keep_s = coalesce(extract(epoch FROM keep), 0)
  WHERE c.name = keep_keys.consumer AND c.queue = '';
  IF NOT FOUND THEN
    RAISE EXCEPTION 'there is no consumer "%" without a queue', consumer USING ERRCODE = 'undefined_object',
      HINT = 'its first claim registers it; a consumer of a daemon has the option retention.keep';
  END IF;
  PERFORM "messaging".record_action('keep_keys', c.id, p_detail => coalesce(keep::text, 'forever'))
  FROM "messaging".consumer c WHERE c.name = keep_keys.consumer;
END $$;

CREATE FUNCTION messaging.key_from_text(p_text text) RETURNS bytea
    LANGUAGE plpgsql IMMUTABLE STRICT
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
DECLARE
  v_hash  text[] := regexp_match(p_text COLLATE "C", '^(|list-|body-)sha256:([0-9a-f]{64})$');
  v_list  bytea := '';
  v_value bytea := '';
  v_piece text;
BEGIN
  IF v_hash IS NOT NULL THEN
    RETURN decode(CASE v_hash[1] WHEN '' THEN '03' WHEN 'list-' THEN '05' ELSE '06' END || v_hash[2], 'hex');
  ELSIF p_text !~ '\\|, ' THEN
    RETURN "messaging".key_of(nullif(p_text, ''));
  END IF;
  FOR v_piece IN SELECT m[1] FROM regexp_matches(p_text COLLATE "C", '\\x[0-9a-f]{2}|\\[\\,]|, |.', 'g') m LOOP
    IF v_piece = ', ' THEN
      v_list := v_list || int4send(length(v_value)) || v_value;
      v_value := '';
    ELSIF length(v_piece) = 4 THEN
      v_value := v_value || decode(right(v_piece, 2), 'hex');
    ELSE
      v_value := v_value || convert_to(right(v_piece, 1), 'UTF8');
    END IF;
  END LOOP;
  IF v_list = '' THEN
    RETURN CASE WHEN length(v_value) > 255 THEN '\x03' || sha256(v_value) ELSE '\x01' || v_value END;
  END IF;
  v_list := v_list || int4send(length(v_value)) || v_value;
  RETURN CASE WHEN length(v_list) > 255 THEN '\x05' || sha256(v_list) ELSE '\x04' || v_list END;
END $_$;

CREATE FUNCTION messaging.key_lock(p_consumer integer, p_key bytea) RETURNS bigint
    LANGUAGE sql STABLE
    RETURN ((('x'::text || encode(substr(sha256((((convert_to(TRIM(BOTH '"'::text FROM '"messaging"'::text), 'UTF8'::name) || '\x00'::bytea) || int4send(p_consumer)) || p_key)), 1, 8), 'hex'::text)))::bit(64))::bigint;

CREATE FUNCTION messaging.key_of(p_text text) RETURNS bytea
    LANGUAGE plpgsql IMMUTABLE STRICT
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
DECLARE
  v_bytes bytea := convert_to(p_text, 'UTF8');
BEGIN
  IF p_text COLLATE "C" ~ '^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$' THEN
    RETURN '\x02' || uuid_send(p_text::uuid);
  END IF;
  RETURN CASE WHEN length(v_bytes) > 255 THEN '\x03' || sha256(v_bytes) ELSE '\x01' || v_bytes END;
END $_$;

CREATE FUNCTION messaging.key_text(p_key bytea) RETURNS text
    LANGUAGE plpgsql IMMUTABLE STRICT
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  v_kind   integer := CASE WHEN length(p_key) > 1 THEN get_byte(p_key, 0) ELSE 0 END;
  v_rest   bytea := substr(p_key, 2);
  v_values text[] := '{}';
  v_size   bigint;
BEGIN
  IF v_kind IN (3, 5, 6) AND length(v_rest) = 32 THEN
    RETURN CASE v_kind WHEN 5 THEN 'list-' WHEN 6 THEN 'body-' ELSE '' END ||
      'sha256:' || encode(v_rest, 'hex');
  ELSIF v_kind = 2 AND length(v_rest) = 16 THEN
    RETURN encode(v_rest, 'hex')::uuid::text;
  ELSIF v_kind = 1 AND encode(v_rest, 'escape') ~ '^([?]|(list-|body-)?sha256:)' THEN
    RETURN '\x' || encode(substr(v_rest, 1, 1), 'hex') || substr("messaging".value_text(v_rest), 2);
  ELSIF v_kind = 1 THEN
    RETURN "messaging".value_text(v_rest);
  ELSIF v_kind = 4 THEN
    WHILE length(v_rest) > 3 LOOP
      v_size := ('x' || encode(substr(v_rest, 1, 4), 'hex'))::bit(32)::bigint;
      EXIT WHEN length(v_rest) < 4 + v_size;
      v_values := v_values || "messaging".value_text(substr(v_rest, 5, v_size::integer));
      v_rest := substr(v_rest, 5 + v_size::integer);
    END LOOP;
    IF v_rest = '' AND cardinality(v_values) > 1 THEN
      RETURN array_to_string(v_values, ', ');
    END IF;
  END IF;
  RETURN '?' || regexp_replace(encode(p_key, 'hex'), '..', '\\x\&', 'g');
END $$;

CREATE FUNCTION messaging.lock_entities(p_consumer integer, p_entities bytea[], p_locks bigint[], p_rule text, p_parked bigint) RETURNS TABLE(state integer, version bigint)
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  v_locked boolean[] := ARRAY(SELECT pg_try_advisory_xact_lock(l) FROM unnest(p_locks) l);
  v_place  bigint := 9223372036854775807;
BEGIN
  IF p_parked IS NOT NULL THEN
    SELECT p.place INTO v_place FROM "messaging".parked p WHERE p.id = p_parked;
  END IF;
  RETURN QUERY
  SELECT
    CASE WHEN NOT t.is_locked THEN 1 ELSE coalesce((
      SELECT CASE WHEN p_parked IS NULL AND (p.next_at <= clock_timestamp() OR p.token = p.run_token) THEN 1 ELSE 2 END
      FROM "messaging".parked p
      WHERE p.consumer = p_consumer AND p.entity = t.entity AND p.state NOT IN ('mismatch', 'discarded') AND
        p.place < v_place
      ORDER BY p.place LIMIT 1), 0) END,
    (SELECT e.version FROM "messaging".entity e WHERE e.consumer = p_consumer AND e.entity = t.entity AND e.rule = p_rule)
  FROM unnest(p_entities, v_locked) WITH ORDINALITY t (entity, is_locked, n) ORDER BY t.n;
END $$;

CREATE FUNCTION messaging.lock_message(p_name text, p_key text, OUT refused text, OUT consumer integer, OUT key bytea) RETURNS record
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  consumer := (SELECT c.id FROM "messaging".consumer c WHERE c.name = p_name);
  key := "messaging".key_from_text(p_key);
  IF consumer IS NULL THEN
    refused := format('there is no consumer "%s"', p_name);
  ELSIF key IS NULL THEN
    refused := 'the key is empty';
  ELSIF NOT pg_try_advisory_xact_lock("messaging".key_lock(consumer, key)) THEN
    refused := 'a worker runs it at this moment: try again';
  END IF;
END $$;

CREATE FUNCTION messaging.make_due(p_id bigint) RETURNS void
    LANGUAGE sql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  UPDATE "messaging".parked
  SET state = 'waiting', next_at = clock_timestamp(),
      attempts = CASE state WHEN 'waiting' THEN attempts ELSE 0 END,
      crashes = CASE state WHEN 'waiting' THEN crashes ELSE 0 END,
      token = nextval('"messaging".parked_token'), changed_at = clock_timestamp()
  WHERE id = p_id
$$;

CREATE FUNCTION messaging.mark_unresolved() RETURNS trigger
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  IF EXISTS (
    SELECT FROM "messaging".in_progress x
    WHERE x.consumer = NEW.consumer AND x.key = NEW.key AND x.effect <> 'done' AND
      NOT "messaging".fingerprints_differ(x.fingerprint, NEW.fingerprint)) THEN
    NEW.state := 'unresolved';
    NEW.reason := CASE WHEN NEW.reason IN ('rejected', 'retry') THEN 'unknown' ELSE NEW.reason END;
  END IF;
  RETURN NEW;
END $$;

CREATE FUNCTION messaging.message_forget(p_name text, p_key text, p_reason text DEFAULT NULL::text) RETURNS text
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  m record := "messaging".lock_message(p_name, p_key);
BEGIN
  IF m.refused IS NOT NULL THEN
    RETURN m.refused;
  END IF;
  DELETE FROM "messaging".inbox x WHERE x.consumer = m.consumer AND x.key = m.key;
  IF NOT FOUND THEN
    RETURN 'the key is not known as done';
  END IF;
  PERFORM "messaging".record_action('forget', m.consumer, m.key, NULL, p_reason);
  RETURN NULL;
END $$;

CREATE FUNCTION messaging.message_mark(p_name text, p_key text, p_reason text DEFAULT NULL::text) RETURNS text
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  m record := "messaging".lock_message(p_name, p_key);
BEGIN
  IF m.refused IS NOT NULL THEN
    RETURN m.refused;
  ELSIF EXISTS (SELECT FROM "messaging".in_progress x WHERE x.consumer = m.consumer AND x.key = m.key) THEN
    RETURN 'a call for this key is in progress or unresolved: see inboxctl parked resolve';
  END IF;
  INSERT INTO "messaging".inbox (consumer, key, fingerprint) VALUES (m.consumer, m.key, '') ON CONFLICT DO NOTHING;
  IF NOT FOUND THEN
    RETURN 'the key is known as done already';
  END IF;
  PERFORM "messaging".record_action('mark', m.consumer, m.key, NULL, p_reason);
  PERFORM "messaging".parked_discard(x.id) FROM "messaging".parked x WHERE x.consumer = m.consumer AND x.key = m.key;
  RETURN NULL;
END $$;

CREATE FUNCTION messaging.park(p_consumer integer, p_key bytea, p_fingerprint bytea, p_state text, p_reason text, p_detail text, p_sqlstate text, p_attempts integer, p_crashes integer, p_delay_ms bigint, p_parked bigint, p_token bigint, p_queue text, p_exchange bytea, p_routing_key bytea, p_redelivered boolean, p_properties bytea, p_body bytea, p_body_size bigint, p_by_inbox boolean DEFAULT true, p_entity bytea DEFAULT NULL::bytea, OUT outcome text, OUT id bigint) RETURNS record
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  v_state     text := p_state;
  v_row       "messaging".parked;
  v_committed bytea;
  v_next_at   timestamptz;
  v_place     bigint;
BEGIN
  IF NOT pg_try_advisory_xact_lock("messaging".key_lock(p_consumer, p_key)) THEN
    outcome := 'busy';
    RETURN;
  END IF;
  DELETE FROM "messaging".started x
  WHERE x.consumer = p_consumer AND x.key = coalesce(p_key, '\x06' || sha256(p_body)) AND
    x.fingerprint = p_fingerprint;

  IF p_parked IS NOT NULL THEN
    SELECT * INTO v_row FROM "messaging".parked x
    WHERE x.id = p_parked AND x.state = 'waiting' AND x.token = p_token FOR UPDATE;
    IF NOT FOUND AND p_reason = 'broken' AND NOT EXISTS (SELECT FROM "messaging".parked x WHERE x.id = p_parked) THEN
      p_parked := NULL; -- the handler has committed the transaction that deleted it
    ELSIF NOT FOUND THEN
      outcome := 'dropped';
      RETURN;
    END IF;
  END IF;

  IF p_key IS NOT NULL AND p_by_inbox THEN
    -- The insert decides, as in a claim.  Then the row is deleted again.
    INSERT INTO "messaging".inbox (consumer, key, fingerprint)
    VALUES (p_consumer, p_key, p_fingerprint) ON CONFLICT DO NOTHING;
    IF FOUND THEN
      DELETE FROM "messaging".inbox x WHERE x.consumer = p_consumer AND x.key = p_key;
    ELSIF p_reason IS DISTINCT FROM 'broken' THEN -- then the handler may have committed the row without the work
      SELECT x.fingerprint INTO STRICT v_committed FROM "messaging".inbox x
      WHERE x.consumer = p_consumer AND x.key = p_key;
      IF NOT "messaging".fingerprints_differ(v_committed, p_fingerprint) THEN
        DELETE FROM "messaging".parked x WHERE x.id = p_parked;
        PERFORM pg_logical_emit_message(true, 'inboxd', '');
        outcome := 'duplicate';
        RETURN;
      END IF;
      v_state := 'mismatch';
    END IF;
  END IF;

  IF p_key IS NOT NULL AND p_parked IS NULL THEN
    SELECT * INTO v_row FROM "messaging".parked x
    WHERE x.consumer = p_consumer AND x.key = p_key AND x.fingerprint = p_fingerprint;
    IF FOUND THEN
      id := v_row.id;
      -- The publisher may have sent this copy, so the message gets all its attempts again.  But a redelivered copy
      -- does not revive a message that was discarded, that ended its transaction, or that ended the daemon.
      IF p_state IS NULL AND v_row.state IN ('failed', 'discarded') AND NOT (p_redelivered AND (
        v_row.state = 'discarded' OR v_row.reason IN ('broken', 'daemon_crashed'))) THEN
        PERFORM "messaging".make_due(v_row.id);
        outcome := 'revived';
      ELSE
        PERFORM pg_logical_emit_message(true, 'inboxd', '');
        outcome := 'present';
      END IF;
      RETURN;
    END IF;
  END IF;

  IF v_state IS NULL THEN
    outcome := 'again';
    RETURN;
  END IF;

  -- All contents of a key share one place in the order, so a correction runs where its original failed.
  IF p_entity IS NOT NULL AND p_by_inbox THEN
    SELECT min(x.place) INTO v_place FROM "messaging".parked x
    WHERE x.consumer = p_consumer AND x.key = p_key AND x.entity = p_entity AND x.state <> 'discarded';
  END IF;
  v_place := coalesce(v_row.place, v_place, nextval('"messaging".parked_token'));

  IF v_state = 'mismatch' THEN
    p_reason := 'mismatch';
    p_detail := 'the key is known with other content';
    p_sqlstate := '';
  ELSIF p_reason = 'behind' AND "messaging".will_be_woken(p_consumer, p_entity, v_place) THEN
    v_next_at := NULL;
  ELSIF v_state = 'waiting' THEN
    v_next_at := clock_timestamp() + p_delay_ms * interval '1 millisecond';
  END IF;

  IF p_parked IS NULL THEN
    INSERT INTO "messaging".parked (consumer, state, reason, detail, sqlstate, attempts, crashes,
      next_at, key, fingerprint, queue, exchange, routing_key, redelivered, properties, body,
      body_size, entity, place)
    VALUES (p_consumer, v_state, p_reason, p_detail, p_sqlstate, p_attempts, p_crashes, v_next_at,
      p_key, p_fingerprint, p_queue, p_exchange, p_routing_key, p_redelivered, p_properties,
      p_body, p_body_size, p_entity, v_place)
    RETURNING parked.id, parked.state INTO id, v_state;
  ELSE
    UPDATE "messaging".parked x
    SET state = v_state, reason = p_reason, detail = p_detail, sqlstate = p_sqlstate,
        attempts = p_attempts, crashes = p_crashes, losses = 0, next_at = v_next_at, entity = p_entity,
        token = nextval('"messaging".parked_token'), changed_at = clock_timestamp()
    WHERE x.id = p_parked
    RETURNING x.id, x.state INTO id, v_state;
  END IF;
  outcome := CASE WHEN v_state IN ('mismatch', 'unresolved') THEN v_state ELSE 'parked' END;
END $$;

CREATE FUNCTION messaging.parked_absent(p_id bigint) RETURNS text
    LANGUAGE sql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  SELECT CASE WHEN EXISTS (SELECT FROM "messaging".parked x WHERE x.id = p_id)
    THEN 'a worker runs it at this moment: try again'
    ELSE 'no such message is parked' END
$$;

CREATE FUNCTION messaging.parked_body(p_parked bigint) RETURNS bytea
    LANGUAGE sql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  SELECT coalesce(x.body,
    (SELECT string_agg(c.data, ''::bytea ORDER BY c.seq)
     FROM "messaging".parked_chunk c WHERE c.parked = x.id), ''::bytea)
  FROM "messaging".parked x WHERE x.id = p_parked
$$;

CREATE FUNCTION messaging.parked_discard(p_id bigint) RETURNS text
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  PERFORM FROM "messaging".parked x WHERE x.id = p_id FOR UPDATE SKIP LOCKED;
  IF NOT FOUND THEN
    RETURN "messaging".parked_absent(p_id);
  END IF;
  UPDATE "messaging".parked x
  SET state = 'discarded', next_at = NULL, token = nextval('"messaging".parked_token'),
      changed_at = clock_timestamp()
  WHERE x.id = p_id AND x.state <> 'discarded';
  IF NOT FOUND THEN
    RETURN 'it is discarded already';
  END IF;
  PERFORM "messaging".record_action('discard', x.consumer, x.key, p_id) FROM "messaging".parked x WHERE x.id = p_id;
  RETURN NULL;
END $$;

CREATE FUNCTION messaging.parked_edit(p_id bigint, p_body bytea, p_properties bytea DEFAULT NULL::bytea, p_exchange bytea DEFAULT NULL::bytea, p_routing_key bytea DEFAULT NULL::bytea, OUT refused text, OUT copy bigint) RETURNS record
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  r "messaging".parked;
BEGIN
  SELECT * INTO r FROM "messaging".parked x WHERE x.id = p_id FOR UPDATE SKIP LOCKED;
  IF NOT FOUND OR NOT pg_try_advisory_xact_lock("messaging".key_lock(r.consumer, r.key)) THEN
    refused := "messaging".parked_absent(p_id);
  ELSIF r.state = 'discarded' THEN
    refused := 'it is discarded, or was edited already: restore it first';
  ELSIF r.state <> 'mismatch' AND EXISTS (
    SELECT FROM "messaging".in_progress x WHERE x.consumer = r.consumer AND x.key = r.key) THEN
    refused := 'its effect outside the database may have happened with the old content: resolve or retry it';
  ELSIF length(p_exchange) > 255 OR length(p_routing_key) > 255 THEN
    refused := 'exchange and routing key have at most 255 bytes';
  END IF;
  IF refused IS NOT NULL THEN
    RETURN;
  END IF;
  p_body := coalesce(p_body, "messaging".parked_body(p_id));
  INSERT INTO "messaging".parked (consumer, state, reason, detail, next_at, fingerprint, queue, exchange, routing_key,
    redelivered, properties, body, body_size, entity, place, original)
  VALUES (r.consumer, 'waiting', 'edited', '', clock_timestamp(), '', r.queue, coalesce(p_exchange, r.exchange),
    coalesce(p_routing_key, r.routing_key), false, coalesce(p_properties, r.properties), p_body, length(p_body),
    r.entity, r.place, p_id)
  RETURNING id INTO copy;
  UPDATE "messaging".parked x
  SET state = 'discarded', next_at = NULL, token = nextval('"messaging".parked_token'), changed_at = clock_timestamp()
  WHERE x.id = p_id;
  PERFORM "messaging".record_action('edit', r.consumer, r.key, p_id,
    format('the copy is %s; SHA-256 of its body: %s', copy, encode(sha256(p_body), 'hex')));
END $$;

CREATE FUNCTION messaging.parked_resolve(p_id bigint, p_is_done boolean) RETURNS text
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  r       "messaging".parked;
  v_until timestamptz;
BEGIN
  SELECT * INTO r FROM "messaging".parked x WHERE x.id = p_id FOR UPDATE SKIP LOCKED;
  IF NOT FOUND OR NOT pg_try_advisory_xact_lock("messaging".key_lock(r.consumer, r.key)) THEN
    RETURN "messaging".parked_absent(p_id);
  ELSIF r.state <> 'unresolved' THEN
    RETURN format('it is %s, not unresolved', r.state);
  ELSIF p_is_done IS NULL THEN
    RETURN 'say whether it is done';
  ELSIF p_is_done THEN
    INSERT INTO "messaging".in_progress (consumer, key, fingerprint, token, until, effect)
    VALUES (r.consumer, r.key, r.fingerprint, 0, clock_timestamp(), 'done')
    ON CONFLICT (consumer, key) DO UPDATE SET token = 0, until = excluded.until, effect = 'done';
  ELSE
    DELETE FROM "messaging".in_progress x WHERE x.consumer = r.consumer AND x.key = r.key AND x.effect <> 'done'
    RETURNING x.until INTO v_until;
  END IF;
  PERFORM "messaging".make_due(p_id);
  UPDATE "messaging".parked x SET next_at = greatest(x.next_at, v_until) WHERE x.id = p_id;
  PERFORM "messaging".record_action('resolve', r.consumer, r.key, p_id, CASE WHEN p_is_done THEN 'done' ELSE 'again' END);
  RETURN NULL;
END $$;

CREATE FUNCTION messaging.parked_restore(p_id bigint) RETURNS text
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  r "messaging".parked;
BEGIN
  SELECT * INTO r FROM "messaging".parked x WHERE x.id = p_id FOR UPDATE SKIP LOCKED;
  IF NOT FOUND OR NOT pg_try_advisory_xact_lock("messaging".key_lock(r.consumer, r.key)) THEN
    RETURN "messaging".parked_absent(p_id);
  ELSIF r.state <> 'discarded' THEN
    RETURN 'it is not discarded';
  END IF;
  r.state := 'failed';
  IF EXISTS (
    SELECT FROM "messaging".inbox x WHERE x.consumer = r.consumer AND x.key = r.key
      AND "messaging".fingerprints_differ(x.fingerprint, r.fingerprint)) THEN
    r.state := 'mismatch';
    r.reason := 'mismatch';
    r.detail := 'the key is known with other content';
    r.sqlstate := '';
  END IF;
  UPDATE "messaging".parked x
  SET state = r.state, reason = r.reason, detail = r.detail, sqlstate = r.sqlstate,
      token = nextval('"messaging".parked_token'), changed_at = clock_timestamp()
  WHERE x.id = p_id;
  PERFORM "messaging".record_action('restore', r.consumer, r.key, p_id);
  RETURN NULL;
END $$;

CREATE FUNCTION messaging.parked_retry(p_id bigint) RETURNS text
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  r "messaging".parked;
BEGIN
  SELECT * INTO r FROM "messaging".parked x WHERE x.id = p_id FOR UPDATE SKIP LOCKED;
  IF NOT FOUND THEN
    RETURN "messaging".parked_absent(p_id);
  ELSIF r.state = 'mismatch' THEN
    RETURN 'its key is taken by other content: discard it, or give it a key of its own by an edit';
  ELSIF r.state = 'discarded' THEN
    RETURN 'it is discarded: restore it first';
  ELSIF r.reason = 'undecodable' THEN
    RETURN 'its content is not here: it was never readable';
  END IF;
  PERFORM "messaging".make_due(p_id);
  PERFORM "messaging".record_action('retry', r.consumer, r.key, p_id);
  RETURN NULL;
END $$;

CREATE FUNCTION messaging.pause_consumer(p_name text, p_reason text DEFAULT NULL::text) RETURNS boolean
    LANGUAGE sql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  WITH changed AS (
    UPDATE "messaging".consumer
    SET paused_at = clock_timestamp(), pause_reason = nullif(p_reason, ''),
        paused_by = coalesce(nullif(current_setting('inboxd.user', true), '') || ' as ', '') || 'role ' || session_user
    WHERE name = p_name AND paused_at IS NULL RETURNING "messaging".record_action('pause', id, p_detail => pause_reason))
  SELECT EXISTS (SELECT FROM changed) FROM "messaging".consumer WHERE name = p_name
$$;

CREATE FUNCTION messaging.postpone_outbox(p_id bigint, p_error text, p_is_exchange boolean) RETURNS void
    LANGUAGE sql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  DELETE FROM "messaging".outbox o USING "messaging".outbox x
  WHERE p_error LIKE '541 %' AND x.id = p_id AND x.routing_key LIKE 'amq.rabbitmq.reply-to.%'
    AND o.is_answer AND o.routing_key = x.routing_key;
  UPDATE "messaging".outbox o
  SET attempts = o.attempts + 1, error = p_error,
      next_at = clock_timestamp() +
        least(300, 2 ^ least(o.attempts, 9)) * (0.8 + 0.4 * random()) * interval '1 second'
  WHERE o.id = ANY (CASE WHEN p_is_exchange THEN ARRAY(
      SELECT y.id FROM "messaging".outbox x JOIN "messaging".outbox y USING (broker, exchange)
      WHERE x.id = p_id AND y.next_at <= now())
    ELSE ARRAY[p_id] END)
$$;

CREATE FUNCTION messaging.publish(exchange text, routing_key text, body bytea, properties jsonb DEFAULT '{}'::jsonb, broker text DEFAULT NULL::text, order_key text DEFAULT NULL::text) RETURNS void
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
DECLARE
  v_cause   jsonb := nullif(current_setting('inboxd.cause', true), '');
  v_ordinal bigint;
  v_wrong   text;
BEGIN
  broker := coalesce(broker, v_cause ->> 'broker', nullif(current_setting('inboxd.broker', true), ''), 'default');
  IF exchange IS NULL OR routing_key IS NULL OR body IS NULL THEN
    RAISE EXCEPTION 'exchange, routing_key and body must not be NULL'
      USING ERRCODE = 'null_value_not_allowed';
  ELSIF greatest(octet_length(exchange), octet_length(routing_key)) > 255 THEN
    RAISE EXCEPTION 'exchange and routing_key have at most 255 bytes'
      USING ERRCODE = 'string_data_right_truncation';
  ELSIF jsonb_typeof(properties) IS DISTINCT FROM 'object' THEN
    RAISE EXCEPTION 'properties must be a JSON object' USING ERRCODE = 'invalid_parameter_value';
  ELSIF properties <> '{}' THEN
    SELECT p.key INTO v_wrong FROM jsonb_each(properties) p
    WHERE NOT CASE
      WHEN p.key IN ('content_type', 'content_encoding', 'correlation_id', 'reply_to', 'expiration',
        'message_id', 'type', 'user_id', 'app_id')
        THEN jsonb_typeof(p.value) = 'string' AND octet_length(p.value #>> '{}') <= 255
      WHEN p.key IN ('delivery_mode', 'priority')
        THEN p.value::text ~ '^([0-9]|[1-9][0-9]|1[0-9][0-9]|2[0-4][0-9]|25[0-5])$'
      WHEN p.key = 'timestamp' THEN p.value::text ~ '^[0-9]{1,18}$'
      WHEN p.key = 'headers' THEN jsonb_typeof(p.value) = 'object'
      ELSE false
    END LIMIT 1;
    IF FOUND THEN
      RAISE EXCEPTION 'properties: % is no property of AMQP, or not of its type and size', v_wrong
        USING ERRCODE = 'invalid_parameter_value',
              HINT = 'texts have at most 255 bytes; headers is an object; delivery_mode, priority and timestamp are numbers';
    END IF;
  END IF;
  IF order_key IS NOT NULL THEN
    PERFORM pg_advisory_xact_lock(
      '"messaging".outbox'::regclass::integer, hashtext(broker || ' ' || order_key));
  END IF;
  IF v_cause IS NULL THEN
    properties := jsonb_build_object('message_id', gen_random_uuid(), 'delivery_mode', 2) || properties;
  ELSE
    v_ordinal := coalesce((v_cause ->> 'published')::bigint, 0) + 1;
    PERFORM set_config('inboxd.cause', (v_cause || jsonb_build_object('published', v_ordinal))::text, true);
    properties := "messaging".caused_properties(
      v_cause, jsonb_build_array(v_ordinal, exchange, routing_key)::text, properties);
  END IF;
  INSERT INTO "messaging".outbox (broker, order_key, exchange, routing_key, properties, body)
  VALUES (broker, order_key, exchange, routing_key, properties, body);
END $_$;

CREATE FUNCTION messaging.publish(exchange text, routing_key text, body text, properties jsonb DEFAULT '{}'::jsonb, broker text DEFAULT NULL::text, order_key text DEFAULT NULL::text) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  PERFORM "messaging".publish(exchange, routing_key, convert_to(body, 'UTF8'), properties, broker, order_key);
END $$;

CREATE FUNCTION messaging.record_action(p_action text, p_consumer integer, p_key bytea DEFAULT NULL::bytea, p_parked bigint DEFAULT NULL::bigint, p_detail text DEFAULT NULL::text) RETURNS void
    LANGUAGE sql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  INSERT INTO "messaging".action (person, action, consumer, key, parked, detail)
  VALUES (nullif(current_setting('inboxd.user', true), ''), p_action, p_consumer, p_key, p_parked, p_detail)
$$;

CREATE FUNCTION messaging.refuse_commit() RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  RAISE EXCEPTION 'only inboxd ends this transaction'
    USING ERRCODE = 'invalid_transaction_termination',
          HINT = 'return from the handler instead of calling COMMIT';
END $$;

CREATE FUNCTION messaging.register(p_name text, p_cluster text, p_places text[], p_vhost text, p_queue text, p_key_rule text, p_fingerprint_rule text, p_keep_s bigint, p_dead_letter_exchange text DEFAULT NULL::text, p_dead_letter_routing_key text DEFAULT NULL::text, p_dead_letter_broker text DEFAULT NULL::text, OUT consumer integer, OUT refused text) RETURNS record
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  c "messaging".consumer;
  n "messaging".consumer;
BEGIN
  LOOP
    SELECT * INTO c FROM "messaging".consumer x WHERE x.name = p_name FOR NO KEY UPDATE;
    EXIT WHEN FOUND;
    INSERT INTO "messaging".consumer (name, vhost, queue, key_rule, fingerprint_rule, keep_s)
    VALUES (p_name, p_vhost, p_queue, p_key_rule, p_fingerprint_rule, p_keep_s) ON CONFLICT DO NOTHING;
  END LOOP;
  consumer := c.id;
  refused := CASE
    WHEN c.key_rule <> p_key_rule THEN
      format('its keys were made by %L and would now be made by %L', c.key_rule, p_key_rule)
    WHEN c.fingerprint_rule <> p_fingerprint_rule THEN
      format('its fingerprints were made by %L and would now be made by %L',
        c.fingerprint_rule, p_fingerprint_rule)
    WHEN (c.vhost, c.queue) <> (p_vhost, p_queue) THEN
      format('it consumed queue %L of vhost %L and would now consume queue %L of vhost %L',
        c.queue, c.vhost, p_queue, p_vhost)
    WHEN "messaging".is_other_broker(c.cluster, c.places, p_cluster, p_places) THEN
      format('it consumed from the broker %s and would now consume from %s',
        coalesce(c.cluster, array_to_string(c.places, ' ')),
        coalesce(p_cluster, array_to_string(p_places, ' ')))
    WHEN p_keep_s <> 0 AND (c.keep_s = 0 OR c.keep_s > p_keep_s) THEN
      format('its keys were known %s and would now be known for %s',
        coalesce('for ' || justify_hours(nullif(c.keep_s, 0) * interval '1 second'), 'forever'),
        justify_hours(p_keep_s * interval '1 second'))
  END;
  n := c;
  n.cluster := coalesce(p_cluster, c.cluster);
  n.places := "messaging".all_places(c.places, p_places);
  n.keep_s := p_keep_s;
  n.dead_letter_broker := p_dead_letter_broker;
  n.dead_letter_exchange := p_dead_letter_exchange;
  n.dead_letter_routing_key := p_dead_letter_routing_key;
  IF refused IS NULL AND n IS DISTINCT FROM c THEN
    UPDATE "messaging".consumer x
    SET cluster = n.cluster, places = n.places, keep_s = n.keep_s,
        dead_letter_broker = n.dead_letter_broker, dead_letter_exchange = n.dead_letter_exchange,
        dead_letter_routing_key = n.dead_letter_routing_key
    WHERE x.id = c.id;
    -- Dead letters that wait go to the new place.
    UPDATE "messaging".outbox o
    SET broker = n.dead_letter_broker, exchange = n.dead_letter_exchange,
        routing_key = n.dead_letter_routing_key, next_at = clock_timestamp()
    FROM "messaging".parked p
    WHERE p.id = o.parked AND p.consumer = c.id
      AND (o.broker, o.exchange, o.routing_key) IS DISTINCT FROM
        (n.dead_letter_broker, n.dead_letter_exchange, n.dead_letter_routing_key);
  END IF;
END $$;

CREATE FUNCTION messaging.rename_consumer(p_old text, p_new text) RETURNS text
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  PERFORM FROM "messaging".consumer x WHERE x.name = p_old FOR UPDATE;
  IF NOT FOUND THEN
    RETURN format('no consumer "%s" is registered in this database', p_old);
  ELSIF EXISTS (SELECT FROM "messaging".consumer x WHERE x.name = p_new) THEN
    RETURN format('there is a consumer "%s" already: choose a name that none has', p_new);
  ELSIF EXISTS (
    SELECT FROM pg_stat_activity a WHERE a.datname = current_database()
      AND a.application_name = left('inboxd ' || p_old, 63)) THEN
    RETURN format('a daemon runs consumer "%s" at this moment: stop it first', p_old);
  ELSIF EXISTS (
    SELECT FROM "messaging".in_progress i JOIN "messaging".consumer x ON x.id = i.consumer WHERE x.name = p_old) THEN
    RETURN 'calls of this consumer are in progress or unresolved, and their idempotency keys would change: '
      'let them end first';
  END IF;
  UPDATE "messaging".consumer x SET name = p_new WHERE x.name = p_old;
  PERFORM "messaging".record_action('rename', x.id, p_detail => 'it was ' || p_old) FROM "messaging".consumer x WHERE x.name = p_new;
  RETURN NULL;
END $$;

CREATE FUNCTION messaging.result(consumer text, key text) RETURNS text
    LANGUAGE sql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
  SELECT convert_from(r.data, 'UTF8') FROM "messaging".consumer c JOIN "messaging".result r ON r.consumer = c.id
  WHERE c.name = $1 AND r.key = "messaging".key_of($2)
$_$;

CREATE FUNCTION messaging.resume_consumer(p_name text) RETURNS boolean
    LANGUAGE sql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  WITH changed AS (
    UPDATE "messaging".consumer SET paused_at = NULL, paused_by = NULL, pause_reason = NULL
    WHERE name = p_name AND paused_at IS NOT NULL RETURNING "messaging".record_action('resume', id))
  SELECT EXISTS (SELECT FROM changed) FROM "messaging".consumer WHERE name = p_name
$$;

CREATE FUNCTION messaging.schema_serves(p_version integer) RETURNS boolean
    LANGUAGE sql IMMUTABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$ SELECT p_version >= 1 $$;

CREATE FUNCTION messaging.set_result(consumer text, key text, result text, content_type text DEFAULT ''::text) RETURNS void
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  IF (octet_length(result) <= 1048576 AND octet_length(content_type) <= 127) IS NOT TRUE THEN
    RAISE EXCEPTION 'a result has at most 1 MiB, its content type at most 127 bytes, and neither is NULL'
      USING ERRCODE = 'invalid_parameter_value';
  END IF;
  INSERT INTO "messaging".result (consumer, key, content_type, data)
  SELECT i.consumer, i.key, set_result.content_type, convert_to(set_result.result, 'UTF8')
  FROM "messaging".consumer c JOIN "messaging".inbox i ON i.consumer = c.id
  WHERE c.name = set_result.consumer AND i.key = "messaging".key_of(set_result.key) AND i.at = now()
  ON CONFLICT ON CONSTRAINT result_pkey DO UPDATE SET content_type = excluded.content_type, data = excluded.data;
  IF NOT FOUND THEN
    RAISE EXCEPTION 'this transaction has not claimed that key of consumer "%"', consumer
      USING ERRCODE = 'object_not_in_prerequisite_state', HINT = 'call claim first, in the same transaction';
  END IF;
END $$;

CREATE FUNCTION messaging.stream_position(p_consumer integer, p_queue text, OUT next bigint, OUT mark bigint) RETURNS record
    LANGUAGE plpgsql STRICT
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  LOOP
    SELECT s.next_offset, CASE s.marked_at WHEN s.next_offset THEN s.mark END INTO next, mark
    FROM "messaging".stream s WHERE s.consumer = p_consumer AND s.queue = p_queue;
    EXIT WHEN FOUND;
    INSERT INTO "messaging".stream (consumer, queue, next_offset) VALUES (p_consumer, p_queue, 0) ON CONFLICT DO NOTHING;
  END LOOP;
END $$;

CREATE FUNCTION messaging.table_if_unchanged(p_table oid, p_version text) RETURNS oid
    LANGUAGE plpgsql IMMUTABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  RETURN CASE WHEN "messaging".table_version(p_table) = p_version THEN p_table ELSE 0 END;
END $$;

CREATE FUNCTION messaging.table_is_plain(p_table oid, p_domains oid[]) RETURNS boolean
    LANGUAGE sql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET jit TO 'off'
    AS $_$
  WITH parts (oid, tree) AS (
    SELECT p_table, NULL::text
    UNION ALL SELECT y.oid, y.typdefaultbin::text FROM pg_type y WHERE y.oid = ANY (p_domains)
    UNION ALL SELECT i.indexrelid, NULL FROM pg_index i WHERE i.indrelid = p_table
    UNION ALL SELECT d.oid, d.adbin::text FROM pg_attrdef d WHERE d.adrelid = p_table
    UNION ALL SELECT k.oid, k.conbin::text FROM pg_constraint k WHERE k.conrelid = p_table AND k.contype IN ('c', 'x')
    UNION ALL SELECT k.oid, k.conbin::text FROM pg_constraint k WHERE k.contypid = ANY (p_domains))
  SELECT NOT EXISTS (SELECT FROM pg_constraint k WHERE k.conrelid = p_table AND k.confrelid = p_table)
    AND NOT EXISTS (
      SELECT FROM parts JOIN pg_depend d ON d.objid = parts.oid
      WHERE d.refclassid IN ('pg_proc'::regclass, 'pg_operator'::regclass) OR
        (d.refobjid <> ALL (p_domains) AND
          (SELECT y.typtype NOT IN ('b', 'e') OR y.typarray = 0 FROM pg_type y WHERE y.oid = d.refobjid)))
    AND NOT EXISTS (
      SELECT FROM parts, regexp_matches(parts.tree, ':funcid (\d+)', 'g') AS m JOIN pg_proc f ON f.oid = m[1]::oid
      WHERE f.proname ~ '_to_xml|statement_timestamp' OR
        (f.provolatile = 'v' AND f.proname !~ '^(nextval|clock_timestamp|timeofday|uuidv.)$|random'))
    AND NOT EXISTS (
      SELECT FROM pg_type y JOIN pg_type b ON b.oid = y.typbasetype
      WHERE y.oid = ANY (p_domains) AND (b.typtype NOT IN ('b', 'e') OR b.typarray = 0))
$_$;

CREATE FUNCTION messaging.table_version(p_table oid) RETURNS text
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  RETURN (
    SELECT concat(c.xmin,
      ARRAY(
        SELECT concat(a.xmin, CASE WHEN a.atttypid >= 16384 THEN (
          SELECT concat(' ', y.xmin, ARRAY(SELECT k.oid FROM pg_constraint k WHERE k.contypid = y.oid ORDER BY 1))
          FROM pg_type y WHERE y.oid = a.atttypid) END)
        FROM pg_attribute a WHERE a.attrelid = c.oid AND a.attnum > 0 ORDER BY a.attnum),
      ARRAY(
        SELECT k.oid FROM pg_constraint k WHERE k.conrelid = c.oid
        UNION ALL SELECT i.indexrelid FROM pg_index i WHERE i.indrelid = c.oid ORDER BY 1))
    FROM pg_class c
    WHERE c.oid = p_table AND c.relkind = 'r' AND NOT c.relispartition AND NOT c.relhasrules AND NOT c.relrowsecurity AND
      NOT EXISTS (SELECT FROM pg_trigger t WHERE t.tgrelid = c.oid AND NOT t.tgisinternal));
END $$;

CREATE FUNCTION messaging.take_back(p_name text, p_life bigint, p_keys bytea[]) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  v_consumer integer := (SELECT x.id FROM "messaging".consumer x WHERE x.name = p_name);
BEGIN
  WITH own AS MATERIALIZED (
    SELECT x.key, x.fingerprint FROM "messaging".started x
    WHERE x.consumer = v_consumer AND x.life = p_life AND (p_keys IS NULL OR x.key = ANY (p_keys))
    FOR UPDATE SKIP LOCKED)
  UPDATE "messaging".started x SET count = x.count - 1, life = 0 FROM own
  WHERE x.consumer = v_consumer AND x.key = own.key AND x.fingerprint = own.fingerprint;
  DELETE FROM "messaging".started x WHERE x.consumer = v_consumer AND x.count = 0;
END $$;

CREATE SEQUENCE messaging.parked_token
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;


SET default_tablespace = '';

SET default_table_access_method = heap;

CREATE TABLE messaging.parked (
    id bigint NOT NULL,
    consumer integer NOT NULL,
    state text NOT NULL,
    reason text NOT NULL,
    detail text DEFAULT ''::text NOT NULL,
    sqlstate text DEFAULT ''::text NOT NULL,
    attempts integer DEFAULT 0 NOT NULL,
    crashes integer DEFAULT 0 NOT NULL,
    losses integer DEFAULT 0 NOT NULL,
    unanswered integer DEFAULT 0 NOT NULL,
    next_at timestamp with time zone,
    token bigint DEFAULT nextval('messaging.parked_token'::regclass) NOT NULL,
    run_token bigint,
    parked_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    changed_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    key bytea,
    fingerprint bytea NOT NULL,
    queue text NOT NULL,
    exchange bytea NOT NULL,
    routing_key bytea NOT NULL,
    redelivered boolean NOT NULL,
    properties bytea NOT NULL,
    body bytea,
    body_size bigint NOT NULL,
    entity bytea,
    place bigint DEFAULT nextval('messaging.parked_token'::regclass) NOT NULL,
    original bigint,
    CONSTRAINT parked_check CHECK (
CASE
    WHEN (next_at IS NULL) THEN ((state <> 'waiting'::text) OR (entity IS NOT NULL))
    ELSE (state = 'waiting'::text)
END),
    CONSTRAINT parked_state_check CHECK ((state = ANY (ARRAY['waiting'::text, 'failed'::text, 'mismatch'::text, 'unresolved'::text, 'discarded'::text])))
);

COMMENT ON COLUMN messaging.parked.reason IS 'mismatch, no_key, unusable_key, too_large, undecodable, rejected, sql_error, retry, broken, crashed, timed_out, daemon_crashed, redelivered, unknown, behind, edited';

COMMENT ON COLUMN messaging.parked.detail IS 'with an sqlstate it is the server''s text, which may quote the message: for operators only';

COMMENT ON COLUMN messaging.parked.losses IS 'sessions that were lost while it ran, since its last attempt counted; too many of them are a crash';

COMMENT ON COLUMN messaging.parked.unanswered IS 'attempts in a row, before the present one, during which the daemon ended';

COMMENT ON COLUMN messaging.parked.token IS 'changes whenever the row is taken or changed, so that work with an older one is void';

COMMENT ON COLUMN messaging.parked.run_token IS 'token of the last attempt; while it equals token, that attempt has not ended';

COMMENT ON COLUMN messaging.parked.key IS 'as in inbox; NULL: the message has no usable key, so each copy has a row';

COMMENT ON COLUMN messaging.parked.properties IS 'property flags and list in the wire form of AMQP 0-9-1: every type and byte as published';

COMMENT ON COLUMN messaging.parked.body IS 'NULL: in parked_chunk, piece by piece';

COMMENT ON COLUMN messaging.parked.entity IS 'messages of this entity with a later place wait behind it, without next_at';

COMMENT ON COLUMN messaging.parked.original IS 'an operator made this message by editing that one';

CREATE FUNCTION messaging.take_due(p_consumer integer, p_attempts_max integer, p_crashes_max integer, p_lease_ms bigint, p_body_max bigint, p_alone boolean, p_by_inbox boolean DEFAULT true) RETURNS SETOF messaging.parked
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  r            "messaging".parked;
  v_committed  bytea;
  v_unanswered boolean;
  v_now        timestamptz := clock_timestamp();
  v_busy       boolean;
  v_token      bigint;
BEGIN
  LOOP
    v_busy := false;
    FOR r IN
      SELECT * FROM "messaging".parked x
      WHERE x.consumer = p_consumer AND x.state = 'waiting' AND x.next_at <= v_now
      ORDER BY x.next_at LIMIT 20 FOR UPDATE SKIP LOCKED
    LOOP
      IF NOT pg_try_advisory_xact_lock("messaging".key_lock(p_consumer, r.key)) THEN
        v_busy := true;
        UPDATE "messaging".parked x SET next_at = clock_timestamp() + interval '500 ms' WHERE x.id = r.id;
        CONTINUE;
      END IF;
      v_unanswered := r.run_token IS NOT DISTINCT FROM r.token;
      SELECT x.fingerprint INTO v_committed FROM "messaging".inbox x
      WHERE p_by_inbox AND x.consumer = p_consumer AND x.key = r.key;
      IF v_committed IS NOT NULL AND NOT "messaging".fingerprints_differ(v_committed, r.fingerprint) THEN
        DELETE FROM "messaging".parked x WHERE x.id = r.id;
        CONTINUE;
      END IF;
      v_token := nextval('"messaging".parked_token');
      r.state := 'failed';
      IF v_committed IS NOT NULL THEN
        r.state := 'mismatch';
        r.reason := 'mismatch';
        r.detail := 'the key is known with other content';
        r.sqlstate := '';
      ELSIF v_unanswered AND r.unanswered > p_crashes_max THEN
        r.reason := 'daemon_crashed';
        r.detail := format('the whole daemon ended each of the last %s times that it ran', r.unanswered + 1);
        r.sqlstate := '';
      ELSIF NOT v_unanswered AND (r.attempts >= p_attempts_max OR r.crashes >= p_crashes_max) THEN
        -- It had more attempts when it was parked, with another configuration.
        r.detail := format('it has no runs left (runs %s of %s, crashes %s of %s); before: %s',
          r.attempts, p_attempts_max, r.crashes, p_crashes_max, r.detail);
      ELSIF r.body_size > p_body_max THEN
        r.reason := 'too_large';
        r.detail := format('body of %s bytes is over max_message_bytes = %s', r.body_size, p_body_max);
        r.sqlstate := '';
      ELSIF v_unanswered AND r.unanswered > 0 AND NOT p_alone THEN
        RETURN QUERY SELECT * FROM "messaging".parked x WHERE x.id = r.id;
        RETURN;
      ELSE
        RETURN QUERY
        UPDATE "messaging".parked x
        SET attempts = x.attempts + (NOT v_unanswered)::integer,
            unanswered = CASE WHEN v_unanswered THEN x.unanswered + 1 ELSE 0 END,
            token = v_token, run_token = v_token,
            next_at = clock_timestamp() + p_lease_ms * interval '1 millisecond',
            changed_at = clock_timestamp()
        WHERE x.id = r.id
        RETURNING x.*;
        RETURN;
      END IF;
      RETURN QUERY
      UPDATE "messaging".parked x
      SET state = r.state, reason = r.reason, detail = r.detail, sqlstate = r.sqlstate, next_at = NULL,
          token = v_token, changed_at = clock_timestamp()
      WHERE x.id = r.id
      RETURNING x.*;
    END LOOP;
    EXIT WHEN NOT v_busy;
  END LOOP;
END $$;

CREATE FUNCTION messaging.take_lease(p_consumer integer, p_key bytea, p_fingerprint bytea, p_is_retry boolean, p_token bigint, p_lease_ms bigint, OUT outcome text, OUT wait_ms bigint, OUT effect text, OUT result bytea, OUT content_type text) RETURNS record
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  r "messaging".in_progress;
BEGIN
  IF NOT pg_try_advisory_xact_lock("messaging".key_lock(p_consumer, p_key)) THEN
    outcome := 'busy';
    RETURN;
  END IF;
  SELECT * INTO r FROM "messaging".in_progress x WHERE x.consumer = p_consumer AND x.key = p_key FOR UPDATE;
  IF EXISTS (SELECT FROM "messaging".inbox x WHERE x.consumer = p_consumer AND x.key = p_key) OR
    NOT p_is_retry AND EXISTS (
      SELECT FROM "messaging".parked x WHERE x.consumer = p_consumer AND x.key = p_key AND x.fingerprint = p_fingerprint)
  THEN
    outcome := 'known';
  ELSIF r.until > clock_timestamp() THEN
    outcome := 'busy';
    wait_ms := greatest(ceil(extract(epoch FROM r.until - clock_timestamp()) * 1000), 1);
  ELSIF "messaging".fingerprints_differ(r.fingerprint, p_fingerprint) THEN
    outcome := 'mismatch';
  ELSE
    outcome := 'taken';
    INSERT INTO "messaging".in_progress AS x (consumer, key, fingerprint, token, until, effect)
    VALUES (p_consumer, p_key, p_fingerprint, p_token, clock_timestamp() + p_lease_ms * interval '1 ms', 'none')
    ON CONFLICT (consumer, key) DO UPDATE
    SET token = excluded.token, until = excluded.until,
        effect = CASE x.effect WHEN 'done' THEN 'done' ELSE 'unknown' END
    RETURNING x.effect, x.result, x.content_type INTO effect, result, content_type;
  END IF;
END $$;

CREATE FUNCTION messaging.take_outbox(p_broker text, p_token bigint, p_lease_ms bigint, p_held bigint[], p_most integer, p_bytes bigint, p_commit text) RETURNS TABLE(id bigint, exchange text, routing_key bytea, properties text, body bytea, consumer text, parked bigint, attempts integer, reason text, detail text, queue text, parked_exchange bytea, parked_routing_key bytea, parked_properties bytea, body_size bigint, has_closed boolean, is_answer boolean, correlation_id bytea)
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    AS $$
#variable_conflict use_column
DECLARE
  c_looked_at CONSTANT integer := p_most + cardinality(p_held) + 1000;
BEGIN
  IF p_lease_ms = 0 OR NOT EXISTS (
    SELECT FROM "messaging".outbox o WHERE o.broker = p_broker AND o.next_at <= now()) THEN
    DELETE FROM "messaging".outbox_lease l WHERE l.broker = p_broker AND l.token = p_token;
    RETURN;
  END IF;
  INSERT INTO "messaging".outbox_lease AS l (broker, token, until)
  VALUES (p_broker, p_token, clock_timestamp() + p_lease_ms * interval '1 millisecond')
  ON CONFLICT (broker) DO UPDATE SET token = excluded.token, until = excluded.until
    WHERE l.token = excluded.token OR l.until < clock_timestamp();
  IF NOT FOUND THEN
    RETURN;
  END IF;
  FOR i IN 1 .. 10 LOOP
    EXIT WHEN NOT EXISTS (SELECT FROM "messaging".outbox o WHERE o.broker = p_broker AND o.order_key IS NOT NULL);
    UPDATE "messaging".outbox o SET next_at = now() + interval '5 minutes'
    WHERE o.id = ANY (ARRAY(
      SELECT x.id FROM (
        SELECT * FROM "messaging".outbox x
        WHERE x.broker = p_broker AND x.next_at <= now() ORDER BY x.next_at, x.id LIMIT c_looked_at) x
      WHERE x.order_key IS NOT NULL AND EXISTS (
        SELECT FROM "messaging".outbox e
        WHERE e.broker = x.broker AND e.order_key = x.order_key AND e.id < x.id)));
    EXIT WHEN NOT FOUND;
  END LOOP;
  RETURN QUERY
  SELECT o.id, o.exchange, o.routing_key, o.properties, o.body, o.consumer, o.parked, o.attempts, o.reason,
         o.detail, o.queue, o.parked_exchange, o.parked_routing_key, o.parked_properties, o.body_size, o.has_closed,
         o.is_answer, o.correlation_id
  FROM (
    SELECT o.id, o.exchange, o.properties::text, coalesce(o.body, p.body) AS body, o.is_answer, o.correlation_id,
           CASE WHEN o.is_answer THEN decode(o.routing_key, 'escape')
             ELSE convert_to(o.routing_key, 'UTF8') END AS routing_key,
           p.consumer_name AS consumer, o.parked, p.attempts, p.reason, p.detail, p.queue, p.exchange AS parked_exchange,
           p.routing_key AS parked_routing_key, p.properties AS parked_properties, p.body_size,
           o.error ~ '^[0-9]' AS has_closed,
           sum(octet_length(coalesce(o.body, p.body, ''))) OVER (
             ROWS BETWEEN UNBOUNDED PRECEDING AND 1 PRECEDING) AS before
    FROM (
      SELECT * FROM (
        SELECT * FROM "messaging".outbox x
        WHERE x.broker = p_broker AND x.next_at <= now() ORDER BY x.next_at, x.id LIMIT c_looked_at) x
      WHERE x.id NOT IN (SELECT unnest(p_held)) AND (
        x.order_key IS NULL OR NOT EXISTS (
          SELECT FROM "messaging".outbox e
          WHERE e.broker = x.broker AND e.order_key = x.order_key AND e.id < x.id))
      LIMIT p_most) o
    LEFT JOIN LATERAL (
      SELECT p.*, c.name AS consumer_name FROM "messaging".parked p JOIN "messaging".consumer c ON c.id = p.consumer
      WHERE p.id = o.parked OFFSET 0) p ON true) o
  WHERE coalesce(o.before, 0) < p_bytes;
  IF FOUND THEN
    PERFORM set_config('synchronous_commit', p_commit, true);
  END IF;
END $$;

CREATE FUNCTION messaging.value_text(p_value bytea) RETURNS text
    LANGUAGE sql IMMUTABLE STRICT
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
  SELECT CASE WHEN encode(p_value, 'escape') ~ '^([!-+\--[\]-~]([ -+\--[\]-~]*[!-+\--[\]-~])?)?$'
    THEN encode(p_value, 'escape') -- plain ASCII without comma, backslash and outer spaces
    ELSE (
      SELECT regexp_replace(regexp_replace(string_agg(CASE
          WHEN (length(c.m[1]) = 2 AND c.m[1] COLLATE "C" > '7e') OR EXISTS (
            SELECT FROM (VALUES
              ('00', '1f'), ('7f', 'c2a0'), ('c2ad', 'c2ad'), ('cd8f', 'cd8f'), ('d880', 'd885'),
              ('d89c', 'd89c'), ('db9d', 'db9d'), ('dc8f', 'dc8f'), ('e1859f', 'e185a0'), ('e19a80', 'e19a80'),
              ('e19eb4', 'e19eb5'), ('e1a08b', 'e1a08f'), ('e28080', 'e2808f'), ('e280a8', 'e280af'),
              ('e2819f', 'e281af'), ('e38080', 'e38080'), ('e385a4', 'e385a4'), ('ee8080', 'efa3bf'),
              ('efb790', 'efb7af'), ('efb880', 'efb88f'), ('efbbbf', 'efbbbf'), ('efbea0', 'efbea0'),
              ('efbfb0', 'efbfbb'), ('efbfbe', 'efbfbf'), ('f3a08080', 'f48fbfbf')
            ) hidden (first, last) WHERE c.m[1] COLLATE "C" BETWEEN first AND last)
            THEN regexp_replace(c.m[1], '..', '\\x\&', 'g')
          WHEN c.m[1] IN ('2c', '5c') THEN '\' || convert_from(decode(c.m[1], 'hex'), 'UTF8')
          ELSE convert_from(decode(c.m[1], 'hex'), 'UTF8')
        END, '' ORDER BY c.n), '^ ', '\\x20'), ' $', '\\x20')
      FROM regexp_matches(encode(p_value, 'hex'), '(?:(?:c[2-9a-f]|d.|e0[ab].|e[1-9abcef][89ab].|ed[89].|'
        'f0[9ab].[89ab].|f[1-3][89ab].[89ab].|f48.[89ab].)[89ab].|..)', 'g') WITH ORDINALITY c (m, n))
  END
$_$;

CREATE FUNCTION messaging.wake_next() RETURNS trigger
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  v_place bigint;
  v_id    bigint;
BEGIN
  IF TG_OP = 'DELETE' AND OLD.state = 'waiting' THEN -- its key is done, so other contents of it will never run
    UPDATE "messaging".parked p SET entity = NULL, next_at = CASE p.state WHEN 'waiting' THEN clock_timestamp() END
    WHERE p.consumer = OLD.consumer AND p.key = OLD.key AND p.place = OLD.place;
  END IF;
  SELECT p.place INTO v_place FROM "messaging".parked p
  WHERE p.consumer = OLD.consumer AND p.entity = OLD.entity AND p.state NOT IN ('mismatch', 'discarded') AND
    p.place >= OLD.place
  ORDER BY p.place LIMIT 1 FOR NO KEY UPDATE;
  FOR v_id IN
    SELECT p.id FROM "messaging".parked p
    WHERE p.consumer = OLD.consumer AND p.entity = OLD.entity AND p.state NOT IN ('mismatch', 'discarded') AND
      p.place = v_place
    ORDER BY p.id FOR NO KEY UPDATE
  LOOP
    UPDATE "messaging".parked p SET next_at = clock_timestamp() WHERE p.id = v_id AND p.state = 'waiting' AND p.next_at IS NULL;
  END LOOP;
  RETURN NULL;
END $$;

CREATE FUNCTION messaging.will_be_woken(p_consumer integer, p_entity bytea, p_place bigint) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  PERFORM FROM "messaging".parked p
  WHERE p.consumer = p_consumer AND p.entity = p_entity AND p.state NOT IN ('mismatch', 'discarded') AND
    p.place < p_place
  ORDER BY p.place DESC LIMIT 1 FOR SHARE SKIP LOCKED;
  RETURN FOUND;
END $$;

CREATE FUNCTION messaging.write_answer(p_consumer integer, p_key bytea, p_fingerprint bytea, p_cause jsonb, p_reply_to bytea, p_correlation_id bytea, p_result bytea, p_content_type text) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  IF p_result IS NULL THEN
    SELECT coalesce(r.data, ''), r.content_type INTO p_result, p_content_type
    FROM "messaging".inbox i LEFT JOIN "messaging".result r USING (consumer, key)
    WHERE i.consumer = p_consumer AND i.key = p_key AND NOT "messaging".fingerprints_differ(i.fingerprint, p_fingerprint);
    IF NOT FOUND THEN
      RETURN;
    END IF;
  END IF;
  INSERT INTO "messaging".outbox (broker, exchange, routing_key, properties, body, is_answer, correlation_id)
  VALUES (p_cause ->> 'broker', '', encode(p_reply_to, 'escape'),
    "messaging".caused_properties(
      p_cause, '', jsonb_strip_nulls(jsonb_build_object('content_type', nullif(p_content_type, '')))),
    p_result, true, p_correlation_id);
END $$;

CREATE FUNCTION messaging.write_dead_letter() RETURNS trigger
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  IF NEW.state IN ('failed', 'mismatch') THEN
    INSERT INTO "messaging".outbox (broker, exchange, routing_key, parked)
    SELECT c.dead_letter_broker, c.dead_letter_exchange, c.dead_letter_routing_key, NEW.id
    FROM "messaging".consumer c
    WHERE c.id = NEW.consumer AND c.dead_letter_exchange IS NOT NULL;
  ELSE
    DELETE FROM "messaging".outbox o WHERE o.parked = NEW.id;
  END IF;
  RETURN NULL;
END $$;

CREATE TABLE messaging.action (
    id bigint NOT NULL,
    at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    role text DEFAULT SESSION_USER NOT NULL,
    person text,
    action text NOT NULL,
    consumer integer NOT NULL,
    key bytea,
    parked bigint,
    detail text
);

COMMENT ON TABLE messaging.action IS 'what operators have done; never deleted by inboxd';

COMMENT ON COLUMN messaging.action.person IS 'as the client says';

ALTER TABLE messaging.action ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME messaging.action_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE messaging.consumer (
    id integer NOT NULL,
    name text NOT NULL,
    cluster text,
    places text[],
    vhost text NOT NULL,
    queue text NOT NULL,
    key_rule text NOT NULL,
    fingerprint_rule text NOT NULL,
    keep_s bigint NOT NULL,
    dead_letter_broker text,
    dead_letter_exchange text,
    dead_letter_routing_key text,
    registered_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    accepted_at timestamp with time zone,
    paused_at timestamp with time zone,
    paused_by text,
    pause_reason text
);

COMMENT ON TABLE messaging.consumer IS 'consumers, with the properties that an operator must accept when they change';

COMMENT ON COLUMN messaging.consumer.cluster IS 'name of the broker''s cluster, if it has been given one';

COMMENT ON COLUMN messaging.consumer.places IS 'nodes of the broker, and its configured addresses; NULL: it was never reached';

COMMENT ON COLUMN messaging.consumer.queue IS 'empty: the function claim has registered it, and no daemon runs it';

COMMENT ON COLUMN messaging.consumer.keep_s IS 'retention.keep, the longest of all daemons; 0: forever';

COMMENT ON COLUMN messaging.consumer.dead_letter_exchange IS 'where dead letters go, as configured at the last start; NULL: there are none';

COMMENT ON COLUMN messaging.consumer.dead_letter_routing_key IS 'NULL: the message''s own';

COMMENT ON COLUMN messaging.consumer.paused_at IS 'NULL: not paused; otherwise no daemon runs messages of this consumer';

CREATE VIEW messaging.action_view AS
 SELECT a.id,
    a.at,
    a.person,
    a.role,
    a.action,
    c.name AS consumer,
    messaging.key_text(a.key) AS key,
    a.parked,
    a.detail
   FROM (messaging.action a
     LEFT JOIN messaging.consumer c ON ((c.id = a.consumer)));

ALTER TABLE messaging.consumer ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME messaging.consumer_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE VIEW messaging.consumer_view AS
 SELECT c.name AS consumer,
    COALESCE(c.cluster, array_to_string(c.places, ' '::text)) AS broker,
    c.vhost,
    c.queue,
    c.key_rule,
    c.fingerprint_rule,
    c.keep_s,
    c.registered_at,
    c.accepted_at,
    c.dead_letter_exchange,
    c.dead_letter_routing_key,
    c.id,
    c.paused_at,
    (((COALESCE(c.paused_by, 'somebody'::text) || ' paused it at '::text) || to_char((c.paused_at AT TIME ZONE 'UTC'::text), 'YYYY-MM-DD"T"HH24:MI:SS"Z"'::text)) || COALESCE((': '::text || c.pause_reason), ''::text)) AS pause
   FROM messaging.consumer c;

CREATE TABLE messaging.entity (
    version bigint NOT NULL,
    consumer integer NOT NULL,
    entity bytea NOT NULL,
    rule text NOT NULL
)
WITH (fillfactor='80');

COMMENT ON TABLE messaging.entity IS 'the last committed version of each entity; never deleted by inboxd';

COMMENT ON COLUMN messaging.entity.entity IS 'in the form of a key';

COMMENT ON COLUMN messaging.entity.rule IS 'the sources of entity and version; a version by other sources proves nothing';

CREATE TABLE messaging.in_progress (
    consumer integer NOT NULL,
    key bytea NOT NULL,
    fingerprint bytea NOT NULL,
    token bigint NOT NULL,
    until timestamp with time zone NOT NULL,
    effect text NOT NULL,
    result bytea,
    content_type text,
    CONSTRAINT in_progress_effect_check CHECK ((effect = ANY (ARRAY['none'::text, 'unknown'::text, 'done'::text])))
);

COMMENT ON TABLE messaging.in_progress IS 'leases of keys whose effect lies outside the transaction';

COMMENT ON COLUMN messaging.in_progress.until IS 'until then only the attempt with this token may call or ask';

COMMENT ON COLUMN messaging.in_progress.effect IS 'what was known when that attempt began, or what it has reported; so "none" may have become wrong';

CREATE TABLE messaging.inbox (
    at timestamp with time zone DEFAULT now() NOT NULL,
    consumer integer NOT NULL,
    key bytea NOT NULL,
    fingerprint bytea NOT NULL
)
WITH (autovacuum_vacuum_insert_scale_factor='0.05', autovacuum_vacuum_scale_factor='0.02');

COMMENT ON TABLE messaging.inbox IS 'one row for each key whose work is committed';

COMMENT ON COLUMN messaging.inbox.at IS 'when the transaction began, by this server''s clock';

COMMENT ON COLUMN messaging.inbox.key IS 'kind byte (1 as given, 2 UUID, 3 SHA-256 of a longer one, 4 list, 5 SHA-256 of a longer list, 6 SHA-256 of the body), then the key';

COMMENT ON COLUMN messaging.inbox.fingerprint IS 'empty, or two bytes of the SHA-256 of the rule, then 15 bytes of the SHA-256 of the content';

CREATE VIEW messaging.inbox_view AS
 SELECT c.name AS consumer,
    messaging.key_text(i.key) AS key,
    i.at,
    encode(i.fingerprint, 'hex'::text) AS fingerprint
   FROM (messaging.inbox i
     JOIN messaging.consumer c ON ((c.id = i.consumer)));

CREATE TABLE messaging.migration (
    version integer NOT NULL,
    name text NOT NULL,
    sha256 bytea NOT NULL,
    program text NOT NULL,
    applied_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    applied_by text DEFAULT CURRENT_USER NOT NULL
);

COMMENT ON TABLE messaging.migration IS 'versions of the schema that were applied, and by which program; 0: functions and views, as last created';

CREATE TABLE messaging.outbox (
    id bigint NOT NULL,
    broker text,
    next_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    attempts integer DEFAULT 0 NOT NULL,
    created_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    order_key text,
    exchange text,
    routing_key text,
    properties jsonb,
    body bytea,
    parked bigint,
    error text DEFAULT ''::text NOT NULL,
    is_answer boolean DEFAULT false NOT NULL,
    correlation_id bytea,
    CONSTRAINT outbox_check CHECK (((parked IS NOT NULL) OR ((broker IS NOT NULL) AND (exchange IS NOT NULL) AND (routing_key IS NOT NULL) AND (body IS NOT NULL))))
)
WITH (autovacuum_vacuum_scale_factor='0.02');

COMMENT ON TABLE messaging.outbox IS 'messages to be published, by the publisher of their broker';

COMMENT ON COLUMN messaging.outbox.broker IS 'its name in the configuration; NULL: a dead letter whose consumer has no dead_letter now';

COMMENT ON COLUMN messaging.outbox.routing_key IS 'NULL: that of the parked message';

COMMENT ON COLUMN messaging.outbox.parked IS 'of a dead letter: the failed message, whose body and properties are read when it is published';

COMMENT ON COLUMN messaging.outbox.error IS 'why the last attempt failed';

COMMENT ON COLUMN messaging.outbox.is_answer IS 'routing_key is a reply_to, in the escape format of bytea; if that queue is gone, the answer is dropped';

COMMENT ON COLUMN messaging.outbox.correlation_id IS 'of an answer; it may be any bytes, which properties cannot hold';

ALTER TABLE messaging.outbox ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME messaging.outbox_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE messaging.outbox_lease (
    broker text NOT NULL,
    token bigint NOT NULL,
    until timestamp with time zone NOT NULL
);

COMMENT ON TABLE messaging.outbox_lease IS 'which publisher works for a broker now, and until when';

CREATE VIEW messaging.outbox_view AS
 SELECT o.id,
    o.broker,
    o.exchange,
    COALESCE(o.routing_key, encode(p.routing_key, 'escape'::text)) AS routing_key,
    c.name AS consumer,
    o.parked,
    o.order_key,
    o.attempts,
    o.next_at,
        CASE
            WHEN ( SELECT has_table_privilege(('messaging.outbox'::regclass)::oid, 'SELECT'::text) AS has_table_privilege) THEN o.error
            ELSE regexp_replace(o.error, '^(406 [A-Z_]+|properties).*'::text, '\1'::text)
        END AS error,
    o.created_at
   FROM ((messaging.outbox o
     LEFT JOIN messaging.parked p ON ((p.id = o.parked)))
     LEFT JOIN messaging.consumer c ON ((c.id = p.consumer)));

CREATE TABLE messaging.parked_chunk (
    parked bigint NOT NULL,
    seq integer NOT NULL,
    data bytea NOT NULL
);
ALTER TABLE ONLY messaging.parked_chunk ALTER COLUMN data SET STORAGE EXTERNAL;

CREATE VIEW messaging.parked_count_view AS
 SELECT c.name AS consumer,
    count(*) FILTER (WHERE (p.state = 'waiting'::text)) AS waiting,
    count(*) FILTER (WHERE (p.state = 'failed'::text)) AS failed,
    count(*) FILTER (WHERE (p.state = 'mismatch'::text)) AS mismatch,
    count(*) FILTER (WHERE (p.state = 'unresolved'::text)) AS unresolved
   FROM (messaging.consumer c
     LEFT JOIN messaging.parked p ON (((p.consumer = c.id) AND (p.state <> 'discarded'::text))))
  GROUP BY c.name;

CREATE VIEW messaging.parked_view AS
 SELECT p.id,
    c.name AS consumer,
    messaging.key_text(p.key) AS key,
    p.state,
    p.reason,
        CASE
            WHEN (p.reason = 'behind'::text) THEN COALESCE(( SELECT ('it waits for parked message '::text || f.id)
               FROM messaging.parked f
              WHERE ((f.consumer = p.consumer) AND (f.entity = p.entity) AND (f.state <> ALL (ARRAY['mismatch'::text, 'discarded'::text])) AND (f.place < p.place))
              ORDER BY f.place
             LIMIT 1), ''::text)
            WHEN ((p.sqlstate = ''::text) OR ( SELECT has_table_privilege(('messaging.parked'::regclass)::oid, 'SELECT'::text) AS has_table_privilege)) THEN p.detail
            ELSE ('SQLSTATE '::text || p.sqlstate)
        END AS detail,
    p.sqlstate,
    p.attempts,
    p.crashes,
    p.next_at,
    p.parked_at,
    p.changed_at,
    p.queue,
    encode(p.exchange, 'escape'::text) AS exchange,
    encode(p.routing_key, 'escape'::text) AS routing_key,
    p.redelivered,
    p.body_size
   FROM (messaging.parked p
     JOIN messaging.consumer c ON ((c.id = p.consumer)));

CREATE VIEW messaging.parked_group_view AS
 SELECT p.consumer,
    p.state,
    p.reason,
    p.sqlstate,
    messaging.error_pattern(p.detail) AS detail,
    count(*) AS messages,
    min(p.parked_at) AS oldest,
    max(p.changed_at) AS newest,
    min(p.id) AS example
   FROM messaging.parked_view p
  GROUP BY p.consumer, p.state, p.reason, p.sqlstate, (messaging.error_pattern(p.detail));

ALTER TABLE messaging.parked ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME messaging.parked_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE messaging.result (
    consumer integer NOT NULL,
    key bytea NOT NULL,
    at timestamp with time zone DEFAULT now() NOT NULL,
    content_type text DEFAULT ''::text NOT NULL,
    data bytea NOT NULL
);

CREATE UNLOGGED TABLE messaging.room (
    filler text NOT NULL
);

CREATE VIEW messaging.size_view AS
 SELECT (GREATEST(i.reltuples, (0)::real))::bigint AS inbox_rows,
    pg_total_relation_size((i.oid)::regclass) AS inbox_bytes,
        CASE
            WHEN (n.counted < 10000) THEN n.counted
            ELSE GREATEST((o.reltuples)::bigint, n.counted)
        END AS outbox_rows,
    (COALESCE(( SELECT EXTRACT(epoch FROM x.created_at) AS "extract"
           FROM messaging.outbox x
          ORDER BY x.id
         LIMIT 1), (0)::numeric))::bigint AS outbox_since
   FROM pg_class i,
    pg_class o,
    ( SELECT count(*) AS counted
           FROM ( SELECT
                   FROM messaging.outbox
                 LIMIT 10000) x) n
  WHERE ((i.oid = ('messaging.inbox'::regclass)::oid) AND (o.oid = ('messaging.outbox'::regclass)::oid));

CREATE TABLE messaging.started (
    consumer integer NOT NULL,
    key bytea NOT NULL,
    fingerprint bytea NOT NULL,
    count integer NOT NULL,
    life bigint NOT NULL,
    at timestamp with time zone DEFAULT now() NOT NULL
)
WITH (autovacuum_vacuum_scale_factor='0.02');

COMMENT ON TABLE messaging.started IS 'redelivered messages that run, or were running when a daemon ended';

COMMENT ON COLUMN messaging.started.key IS 'as in inbox; of a message without key: made from its body';

COMMENT ON COLUMN messaging.started.count IS 'lives of a consumer''s process in which it ran';

COMMENT ON COLUMN messaging.started.life IS 'the last of them; 0: it has taken its count back';

CREATE TABLE messaging.stream (
    consumer integer NOT NULL,
    queue text NOT NULL,
    next_offset bigint NOT NULL,
    mark bigint,
    marked_at bigint,
    CONSTRAINT stream_next_offset_check CHECK ((next_offset >= 0))
);

COMMENT ON TABLE messaging.stream IS 'where streams go on: each message before next_offset is done or parked';

COMMENT ON COLUMN messaging.stream.mark IS 'hash of the message before marked_at; void if next_offset is another one';

COPY messaging.action (id, at, role, person, action, consumer, key, parked, detail) FROM stdin;
1	2026-12-26 11:39:11.379571+00	recorded_site	ann	discard	19	\\x017374617465732e646973636172646564	95	\N
2	2026-12-26 11:39:26.772975+00	recorded_site	ann	pause	36	\N	\N	a table is changed
3	2026-12-26 11:39:26.996113+00	recorded_site	ann	mark	35	\\x016f706572617465642e6d61726b6564	\N	by hand
4	2026-12-26 11:39:27.284567+00	recorded_site	ann	edit	35	\\x016f706572617465642e656469746564	113	the copy is 114; SHA-256 of its body: 1fb9f4097256db2d7b1e13aff79cee44339891a31c556b9cf6093885773b3618
5	2026-12-26 11:39:27.475086+00	recorded_site	\N	keep_keys	37	\N	\N	30 days
\.

COPY messaging.consumer (id, name, cluster, places, vhost, queue, key_rule, fingerprint_rule, keep_s, dead_letter_broker, dead_letter_exchange, dead_letter_routing_key, registered_at, accepted_at, paused_at, paused_by, pause_reason) FROM stdin;
2	single_fields	\N	{recorded_node,recorded_address}	recorded_site	single_fields	header:a	header:amount,header:absent	604800	\N	\N	\N	2026-12-26 11:38:41.780225+00	\N	\N	\N	\N
1	single_body	\N	{recorded_node,recorded_address}	recorded_site	single_body	header:a	body	604800	\N	\N	\N	2026-12-26 11:38:41.773547+00	\N	\N	\N	\N
3	single_none	\N	{recorded_node,recorded_address}	recorded_site	single_none	header:a	none	604800	\N	\N	\N	2026-12-26 11:38:41.852386+00	\N	\N	\N	\N
4	list_body	\N	{recorded_node,recorded_address}	recorded_site	list_body	header:a,header:b	body	604800	\N	\N	\N	2026-12-26 11:38:47.852066+00	\N	\N	\N	\N
5	list_none	\N	{recorded_node,recorded_address}	recorded_site	list_none	header:a,header:b	none	604800	\N	\N	\N	2026-12-26 11:38:47.963659+00	\N	\N	\N	\N
6	list_fields	\N	{recorded_node,recorded_address}	recorded_site	list_fields	header:a,header:b	header:amount,header:absent	604800	\N	\N	\N	2026-12-26 11:38:47.995315+00	\N	\N	\N	\N
7	event_fields	\N	{recorded_node,recorded_address}	recorded_site	event_fields	cloudevents	header:amount,header:absent	604800	\N	\N	\N	2026-12-26 11:38:55.542393+00	\N	\N	\N	\N
8	event_none	\N	{recorded_node,recorded_address}	recorded_site	event_none	cloudevents	none	604800	\N	\N	\N	2026-12-26 11:38:55.575823+00	\N	\N	\N	\N
9	event_body	\N	{recorded_node,recorded_address}	recorded_site	event_body	cloudevents	body	604800	\N	\N	\N	2026-12-26 11:38:55.603815+00	\N	\N	\N	\N
10	mixed_body	\N	{recorded_node,recorded_address}	recorded_site	mixed_body	header:a,header:b,body	body	604800	\N	\N	\N	2026-12-26 11:38:58.805605+00	\N	\N	\N	\N
11	mixed_fields	\N	{recorded_node,recorded_address}	recorded_site	mixed_fields	header:a,header:b,body	header:amount,header:absent	604800	\N	\N	\N	2026-12-26 11:38:58.844948+00	\N	\N	\N	\N
12	mixed_none	\N	{recorded_node,recorded_address}	recorded_site	mixed_none	header:a,header:b,body	none	604800	\N	\N	\N	2026-12-26 11:38:58.898788+00	\N	\N	\N	\N
13	body_body	\N	{recorded_node,recorded_address}	recorded_site	body_body	body	body	604800	\N	\N	\N	2026-12-26 11:39:03.973306+00	\N	\N	\N	\N
14	body_none	\N	{recorded_node,recorded_address}	recorded_site	body_none	body	none	604800	\N	\N	\N	2026-12-26 11:39:04.097181+00	\N	\N	\N	\N
15	body_fields	\N	{recorded_node,recorded_address}	recorded_site	body_fields	body	header:amount,header:absent	604800	\N	\N	\N	2026-12-26 11:39:04.105795+00	\N	\N	\N	\N
16	missing_fields	\N	{recorded_node,recorded_address}	recorded_site	missing_fields	header:a|missing=body	header:amount,header:absent	604800	\N	\N	\N	2026-12-26 11:39:05.893984+00	\N	\N	\N	\N
17	missing_body	\N	{recorded_node,recorded_address}	recorded_site	missing_body	header:a|missing=body	body	604800	\N	\N	\N	2026-12-26 11:39:05.901548+00	\N	\N	\N	\N
18	missing_none	\N	{recorded_node,recorded_address}	recorded_site	missing_none	header:a|missing=body	none	604800	\N	\N	\N	2026-12-26 11:39:05.913323+00	\N	\N	\N	\N
19	states	\N	{recorded_node,recorded_address}	recorded_site	states	message_id	body	604800	\N	\N	\N	2026-12-26 11:39:08.161482+00	\N	\N	\N	\N
20	hasty	\N	{recorded_node,recorded_address}	recorded_site	hasty	message_id	body	604800	\N	\N	\N	2026-12-26 11:39:12.307452+00	\N	\N	\N	\N
21	keyless	\N	{recorded_node,recorded_address}	recorded_site	keyless	header:a	body	604800	\N	\N	\N	2026-12-26 11:39:14.47919+00	\N	\N	\N	\N
22	unkeyed	\N	{recorded_node,recorded_address}	recorded_site	unkeyed	header:a	body	604800	\N	\N	\N	2026-12-26 11:39:14.529066+00	\N	\N	\N	\N
23	rivals	\N	{recorded_node,recorded_address}	recorded_site	rivals	message_id	body	604800	\N	\N	\N	2026-12-26 11:39:15.173409+00	\N	\N	\N	\N
24	keep_1d	\N	{recorded_node,recorded_address}	recorded_site	keep_1d	message_id	body	86400	\N	\N	\N	2026-12-26 11:39:16.149015+00	\N	\N	\N	\N
26	keep_forever	\N	{recorded_node,recorded_address}	recorded_site	keep_forever	message_id	body	0	\N	\N	\N	2026-12-26 11:39:16.191433+00	\N	\N	\N	\N
25	keep_30d	\N	{recorded_node,recorded_address}	recorded_site	keep_30d	message_id	body	2592000	\N	\N	\N	2026-12-26 11:39:16.180939+00	\N	\N	\N	\N
27	dead_own	\N	{recorded_node,recorded_address}	recorded_site	dead_own	message_id	body	604800	default	dead_own_letters	\N	2026-12-26 11:39:17.395177+00	\N	\N	\N	\N
28	dead	\N	{recorded_node,recorded_address}	recorded_site	dead	message_id	body	604800	default	dead_letters	fixed	2026-12-26 11:39:17.41295+00	\N	\N	\N	\N
29	ended	\N	{recorded_node,recorded_address}	recorded_site	ended	message_id	body	604800	\N	\N	\N	2026-12-26 11:39:18.935718+00	\N	\N	\N	\N
30	ended_often	\N	{recorded_node,recorded_address}	recorded_site	ended_often	message_id	body	604800	\N	\N	\N	2026-12-26 11:39:20.821675+00	\N	\N	\N	\N
31	outside	\N	{recorded_node,recorded_address}	recorded_site	outside	message_id	body	604800	\N	\N	\N	2026-12-26 11:39:23.338242+00	\N	\N	\N	\N
32	versions	\N	{recorded_node,recorded_address}	recorded_site	versions	message_id	body	604800	\N	\N	\N	2026-12-26 11:39:24.507757+00	\N	\N	\N	\N
33	bookings	\N	{recorded_node,recorded_address}	recorded_site	bookings	message_id	body	604800	\N	\N	\N	2026-12-26 11:39:24.547621+00	\N	\N	\N	\N
34	stream	\N	{recorded_node,recorded_address}	recorded_site	stream	message_id	body	604800	\N	\N	\N	2026-12-26 11:39:25.499454+00	\N	\N	\N	\N
35	operated	\N	{recorded_node,recorded_address}	recorded_site	operated	message_id	body	604800	\N	\N	\N	2026-12-26 11:39:26.344109+00	\N	\N	\N	\N
36	paused	\N	{recorded_node,recorded_address}	recorded_site	paused	message_id	body	604800	\N	\N	\N	2026-12-26 11:39:26.34489+00	\N	2026-12-26 11:39:26.772607+00	ann as role recorded_site	a table is changed
37	job	\N	\N			claim()	body	2592000	\N	\N	\N	2026-12-26 11:39:27.372072+00	\N	\N	\N	\N
38	asked	\N	{recorded_node,recorded_address}	recorded_site	asked	message_id	body	604800	\N	\N	\N	2026-12-26 11:39:28.151169+00	\N	\N	\N	\N
\.

COPY messaging.entity (version, consumer, entity, rule) FROM stdin;
5	32	\\x0165	header:entity header:version
\.

COPY messaging.in_progress (consumer, key, fingerprint, token, until, effect, result, content_type) FROM stdin;
31	\\x016f7574736964652e68617070656e6564	\\x230de0a590d86dea22ece399de271dcbff	-5249701793851337743	2026-12-26 11:49:26.53275+00	none	\N	\N
31	\\x016f7574736964652e6c6f7374	\\x230de0a590d86dea22ece399de271dcbff	2392076931932562095	2026-12-26 11:49:26.629399+00	none	\N	\N
31	\\x016f7574736964652e6c6561736564	\\x230de0a590d86dea22ece399de271dcbff	-277004178955816579	2026-12-26 11:49:26.709417+00	none	\N	\N
\.

COPY messaging.inbox (at, consumer, key, fingerprint) FROM stdin;
2026-12-26 11:38:41.841713+00	1	\\x016b2d3131	\\x230d7cbe564bc08fc53e53f8f98e498cb7
2026-12-26 11:38:42.063063+00	1	\\x020f8fad5bd9cb469fa165708677289501	\\x230d56bbe2193b669e9d0d6a5aafb30f7a
2026-12-26 11:38:42.22578+00	1	\\x01787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831	\\x230db4457919f2c8b447236f65237f2a3a
2026-12-26 11:38:42.416894+00	1	\\x03750e154db0ba5f2ab03552fe694e8a1c234b54467f44675708e74e8a26dc53a5	\\x230da2ea73d16553ec18204e13020db498
2026-12-26 11:38:42.592284+00	1	\\x0130463846414435422d443943422d343639462d413136352d373038363737323839353031	\\x230d32243375aa795cabcb6ebb88a0068e
2026-12-26 11:38:42.782009+00	1	\\x01ff00c331	\\x230d1c3100b9152eaa6c395b0c5b0d58d2
2026-12-26 11:38:42.960356+00	1	\\x0120612c205c20c3a431	\\x230d80bac2f6cf3d7ffbfb4ed1ad1ec0b4
2026-12-26 11:38:43.153995+00	1	\\x017368613235363a303031	\\x230d73123c43650f47cde617ce3caafe8b
2026-12-26 11:38:43.369828+00	2	\\x016b2d3131	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-26 11:38:43.673375+00	2	\\x020f8fad5bd9cb469fa165708677289501	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-26 11:38:43.8481+00	2	\\x01787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-26 11:38:44.068158+00	2	\\x03750e154db0ba5f2ab03552fe694e8a1c234b54467f44675708e74e8a26dc53a5	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-26 11:38:44.280068+00	2	\\x0130463846414435422d443943422d343639462d413136352d373038363737323839353031	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-26 11:38:44.507704+00	2	\\x01ff00c331	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-26 11:38:44.73831+00	2	\\x0120612c205c20c3a431	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-26 11:38:44.970311+00	2	\\x017368613235363a303031	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-26 11:38:45.241309+00	3	\\x016b2d3131	\\x
2026-12-26 11:38:45.455306+00	3	\\x020f8fad5bd9cb469fa165708677289501	\\x
2026-12-26 11:38:45.688884+00	3	\\x01787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831	\\x
2026-12-26 11:38:45.887825+00	3	\\x03750e154db0ba5f2ab03552fe694e8a1c234b54467f44675708e74e8a26dc53a5	\\x
2026-12-26 11:38:46.129332+00	3	\\x0130463846414435422d443943422d343639462d413136352d373038363737323839353031	\\x
2026-12-26 11:38:46.364122+00	3	\\x01ff00c331	\\x
2026-12-26 11:38:46.563246+00	3	\\x0120612c205c20c3a431	\\x
2026-12-26 11:38:46.77429+00	3	\\x017368613235363a303031	\\x
2026-12-26 11:38:47.928631+00	4	\\x04000000046b2d31310000000473686f70	\\x230db326a120be9be4c781c6009e449974
2026-12-26 11:38:48.163341+00	4	\\x0400000003ff003100000005612c20625c	\\x230d802de0c6e882a958ce24c20a8dc8eb
2026-12-26 11:38:48.417008+00	4	\\x0580a3bcd15e215e0cdbb9d062895f2d4014d1396158f925f38e8613cfafe20174	\\x230d64bc66a83a0971ae8a2f1ca21e367f
2026-12-26 11:38:48.686943+00	4	\\x040000000300003100000003000161	\\x230dc4676836c9e29e4736b65739d4672e
2026-12-26 11:38:48.906676+00	4	\\x04000000647878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783100000093797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	\\x230d920fc913e360a856f3960da2d6a289
2026-12-26 11:38:49.140879+00	4	\\x0550f950179927d898bdcfc7deb68901f2270f47a65cbb06987d354de7aa6a843b	\\x230d76bede2a1a77e723c0aed7df78ff42
2026-12-26 11:38:49.399136+00	4	\\x05e56802e5ae68b828d15336ada84d8dad3c900d7acfb62260e69bb281f2c58a99	\\x230db4288bcc6c849da3dd061172c31043
2026-12-26 11:38:49.651084+00	4	\\x05cd63f0a160c434810c1bd61b5fb88cd8c95a27520d8fcd2e89c66ae6c51cabfd	\\x230de06150aaa15d23c1356a70d8efae90
2026-12-26 11:38:49.843965+00	4	\\x05c11f1f51062ab13b69509f080df23292b704039184e519b20b1c68cf03f85037	\\x230d691bfd4a4581ca53cb4fbd8a961620
2026-12-26 11:38:49.935586+00	4	\\x050c73079fa62cd120a1f648c2c6861937edfc70432566ee47f61ba5f7ad6e0d9e	\\x230d2bfb145ce7f0c569231021627b88ae
2026-12-26 11:38:50.015741+00	4	\\x05343f297da9e884a42987a24f4945780d37c9b63e0d3a1bb59e3ccdc165ead73c	\\x230d488f90a7efdbff759e58a13166db4a
2026-12-26 11:38:50.119578+00	6	\\x04000000046b2d31310000000473686f70	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-26 11:38:50.42909+00	6	\\x0400000003ff003100000005612c20625c	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-26 11:38:50.663508+00	6	\\x0580a3bcd15e215e0cdbb9d062895f2d4014d1396158f925f38e8613cfafe20174	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-26 11:38:50.878079+00	6	\\x040000000300003100000003000161	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-26 11:38:51.080891+00	6	\\x04000000647878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783100000093797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-26 11:38:51.288022+00	6	\\x0550f950179927d898bdcfc7deb68901f2270f47a65cbb06987d354de7aa6a843b	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-26 11:38:51.449064+00	6	\\x05e56802e5ae68b828d15336ada84d8dad3c900d7acfb62260e69bb281f2c58a99	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-26 11:38:51.631173+00	6	\\x05cd63f0a160c434810c1bd61b5fb88cd8c95a27520d8fcd2e89c66ae6c51cabfd	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-26 11:38:51.778798+00	6	\\x05c11f1f51062ab13b69509f080df23292b704039184e519b20b1c68cf03f85037	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-26 11:38:51.908642+00	6	\\x050c73079fa62cd120a1f648c2c6861937edfc70432566ee47f61ba5f7ad6e0d9e	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-26 11:38:52.024443+00	6	\\x05343f297da9e884a42987a24f4945780d37c9b63e0d3a1bb59e3ccdc165ead73c	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-26 11:38:52.116103+00	5	\\x04000000046b2d31310000000473686f70	\\x
2026-12-26 11:38:52.346618+00	5	\\x0400000003ff003100000005612c20625c	\\x
2026-12-26 11:38:52.541607+00	5	\\x0580a3bcd15e215e0cdbb9d062895f2d4014d1396158f925f38e8613cfafe20174	\\x
2026-12-26 11:38:52.768054+00	5	\\x040000000300003100000003000161	\\x
2026-12-26 11:38:53.05492+00	5	\\x04000000647878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783100000093797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	\\x
2026-12-26 11:38:53.301016+00	5	\\x0550f950179927d898bdcfc7deb68901f2270f47a65cbb06987d354de7aa6a843b	\\x
2026-12-26 11:38:53.498977+00	5	\\x05e56802e5ae68b828d15336ada84d8dad3c900d7acfb62260e69bb281f2c58a99	\\x
2026-12-26 11:38:53.729261+00	5	\\x05cd63f0a160c434810c1bd61b5fb88cd8c95a27520d8fcd2e89c66ae6c51cabfd	\\x
2026-12-26 11:38:53.998427+00	5	\\x05c11f1f51062ab13b69509f080df23292b704039184e519b20b1c68cf03f85037	\\x
2026-12-26 11:38:54.111884+00	5	\\x050c73079fa62cd120a1f648c2c6861937edfc70432566ee47f61ba5f7ad6e0d9e	\\x
2026-12-26 11:38:54.22468+00	5	\\x05343f297da9e884a42987a24f4945780d37c9b63e0d3a1bb59e3ccdc165ead73c	\\x
2026-12-26 11:38:55.662227+00	9	\\x04000000052f73686f70000000046b2d3131	\\x230d9fcadab5049da680ff4ab51d47cbee
2026-12-26 11:38:55.892749+00	9	\\x05e4fb2f6e0fef9dd27a97666bcf6603ccda38bcc3f075cb0898b99d062328061b	\\x230d8d2b632b0544c9617f33932a07ee15
2026-12-26 11:38:56.129358+00	9	\\x05306f55f3bf509562055159dc8cc03a7bbedbe12d95e59baeacf6c910a2061cc6	\\x230d64d8fb2b7e530895b5d7dde314112d
2026-12-26 11:38:56.376694+00	7	\\x04000000052f73686f70000000046b2d3131	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-26 11:38:56.722596+00	7	\\x05e4fb2f6e0fef9dd27a97666bcf6603ccda38bcc3f075cb0898b99d062328061b	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-26 11:38:56.923532+00	7	\\x05306f55f3bf509562055159dc8cc03a7bbedbe12d95e59baeacf6c910a2061cc6	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-26 11:38:57.158443+00	8	\\x04000000052f73686f70000000046b2d3131	\\x
2026-12-26 11:38:57.340327+00	8	\\x05e4fb2f6e0fef9dd27a97666bcf6603ccda38bcc3f075cb0898b99d062328061b	\\x
2026-12-26 11:38:57.563165+00	8	\\x05306f55f3bf509562055159dc8cc03a7bbedbe12d95e59baeacf6c910a2061cc6	\\x
2026-12-26 11:38:58.904196+00	10	\\x04000000046b2d31310000000473686f7000000020352e81287dcfdfd8ba494b592aec8e09f2078b1d01d16b450dcdf8d57a7b01ed	\\x230d352e81287dcfdfd8ba494b592aec8e
2026-12-26 11:38:59.151155+00	10	\\x0400000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878310000006f797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979000000204997c6b3b5082c28d75599fe9354bb48ada1dde788941a7728251ead9f043a70	\\x230d4997c6b3b5082c28d75599fe9354bb
2026-12-26 11:38:59.36507+00	10	\\x05145c0b55563a590f9657e7dbaa728cf82eb0001275200ff166122cd3a766162f	\\x230d457535f38ec403a7d6fee3245f75bf
2026-12-26 11:38:59.568295+00	10	\\x053bb6d4b8d1d7fdff60be2145649e6fa3ee48630b9d15df2af79c4140490dc6df	\\x230d6383fff8ddcb0405d413111fcb05c5
2026-12-26 11:38:59.818478+00	10	\\x0510767af4fd4229fc0f77c358084430d6607f7ab1461a63611f926b0a9eceef09	\\x230d7282382f3a58822ae2d1c5bbe0f210
2026-12-26 11:39:00.053247+00	11	\\x04000000046b2d31310000000473686f70000000209cb2a1a89ede7f8566d7988b9739b20aef52ec8c980b7c98d958f487b89e6f0c	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-26 11:39:00.414094+00	11	\\x0400000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878310000006f79797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797900000020a563db35bae374c08469bc93fcf3e30c97d5fc42bec271e1efc02bafdcabce52	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-26 11:39:00.645515+00	11	\\x052287c46e6cef5afad651e5121be9b76fb89a5cfe9199b7cc425edf3973636d59	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-26 11:39:00.872284+00	11	\\x0549d86237cead3174a1a35e4dc5ec81b44e4295329da6d509be7f8c4a5c47185c	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-26 11:39:01.180094+00	11	\\x0545a275c606c25f97d7407cc20c80d2efbb569929e6c5e4a5217f0cac4dcccc14	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-26 11:39:01.444278+00	12	\\x04000000046b2d31310000000473686f7000000020e8484e49abf31b6621d38b846cf551e5f82d1397c2637ac8d6f51ab3eb517879	\\x
2026-12-26 11:39:01.684454+00	12	\\x0400000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878310000006f797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979000000204b0ef9ef76bc48abf971bfd436335ad04a646b13fecbbe9e38d96c25610d7b1d	\\x
2026-12-26 11:39:01.967309+00	12	\\x05a49df62fd134e7d69b3e1246fc36ba3b92f5f7a5cd64786a7012c0339d9fe7bb	\\x
2026-12-26 11:39:02.31473+00	12	\\x051918f64e9181db2d0aa8529a1797c1d4150735cc95cd4f2b92588068ad99050d	\\x
2026-12-26 11:39:02.571457+00	12	\\x055bf315e37f1f634d3a727b824f53ae5429496c834b41d4a99be0f667bc64db7a	\\x
2026-12-26 11:39:04.052813+00	13	\\x06c68ee8543da2c19d0bde3e3e2813b6f6c15405a34e83c14a60247ce76e2be857	\\x230dc68ee8543da2c19d0bde3e3e2813b6
2026-12-26 11:39:04.311602+00	15	\\x0609c85a9dbea37c918d0e212bc24571f437e3f7ef43cb35206d2e8e99aa94b054	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-26 11:39:04.729233+00	14	\\x062112d2eed2831a1594c22df386ad818286b25444a1e8d8bcc5c36074e64a1fb5	\\x
2026-12-26 11:39:05.959528+00	17	\\x016b2d3131	\\x230dfb85d56c9fb79913e91e28a1746de8
2026-12-26 11:39:06.169423+00	17	\\x06e16d89043846d26ac1d0fb097a7130a7343d1e45fd3bc198df5e8b03c2a7e94c	\\x230de16d89043846d26ac1d0fb097a7130
2026-12-26 11:39:06.408431+00	16	\\x016b2d3131	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-26 11:39:06.715044+00	16	\\x06eaca3a11a0262c627b49e9d12d09c363737161e86fefe53c7f9291e4003d412c	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-26 11:39:06.91313+00	18	\\x016b2d3131	\\x
2026-12-26 11:39:07.170319+00	18	\\x06c0a8356af517cb9282ca52e4dcb1f6a1768a10d14df85bf2d1ae5f48a1a89000	\\x
2026-12-26 11:39:08.236385+00	19	\\x017374617465732e646f6e65	\\x230de0a590d86dea22ece399de271dcbff
2026-12-26 11:39:16.198834+00	24	\\x016b6565705f31642e646f6e65	\\x230de0a590d86dea22ece399de271dcbff
2026-12-26 11:39:16.330709+00	25	\\x016b6565705f3330642e646f6e65	\\x230de0a590d86dea22ece399de271dcbff
2026-12-26 11:39:16.49441+00	26	\\x016b6565705f666f72657665722e646f6e65	\\x230de0a590d86dea22ece399de271dcbff
2026-12-26 11:39:17.470276+00	28	\\x01646561642e646f6e65	\\x230de0a590d86dea22ece399de271dcbff
2026-12-26 11:39:17.827979+00	27	\\x01646561645f6f776e2e646f6e65	\\x230de0a590d86dea22ece399de271dcbff
2026-12-26 11:39:23.408072+00	31	\\x016f7574736964652e646f6e65	\\x230de0a590d86dea22ece399de271dcbff
2026-12-26 11:39:24.550776+00	32	\\x0176657273696f6e732e35	\\x230de0a590d86dea22ece399de271dcbff
2026-12-26 11:39:26.382911+00	36	\\x017061757365642e646f6e65	\\x230de0a590d86dea22ece399de271dcbff
2026-12-26 11:39:26.994577+00	35	\\x016f706572617465642e6d61726b6564	\\x
2026-12-26 11:39:27.370684+00	37	\\x016b2d31	\\x230ded7002b439e9ac845f22357d822bac
2026-12-26 11:39:27.414736+00	37	\\x020f8fad5bd9cb469fa16570867728950e	\\x230ded7002b439e9ac845f22357d822bac
2026-12-26 11:39:27.44553+00	37	\\x0385e62acd750c4eb56b7b6a1d66dca5bfaac5f062608a1a893410d0288936c09a	\\x230ded7002b439e9ac845f22357d822bac
2026-12-26 11:39:27.464044+00	37	\\x016772c3bc6e2c205c	\\x230ded7002b439e9ac845f22357d822bac
2026-12-26 11:39:28.201866+00	38	\\x0161736b65642e646f6e65	\\x230de0a590d86dea22ece399de271dcbff
\.

COPY messaging.migration (version, name, sha256, program, applied_at, applied_by) FROM stdin;
1	0001_tables	\\xf9086c3bc3f92f15533321b3a6810ae72ce4cd0b499c58fbea495cf4cb76a632	0.1.0	2026-12-26 11:38:40.697188+00	recorded_site
0	functions and views	\\x20de218255dd327fc25f44e314c087986c1b18da7a024aa4ddf2466c4db7a014	0.1.0	2026-12-26 11:38:40.816248+00	recorded_site
\.

COPY messaging.outbox (id, broker, next_at, attempts, created_at, order_key, exchange, routing_key, properties, body, parked, error, is_answer, correlation_id) FROM stdin;
1	default	2026-12-26 11:39:30.176496+00	2	2026-12-26 11:39:17.618392+00	\N	dead_letters	fixed	\N	\N	103	404 NOT_FOUND - no exchange 'dead_letters' in vhost 'recorded_site'	f	\N
2	default	2026-12-26 11:39:29.79205+00	2	2026-12-26 11:39:17.988586+00	\N	dead_own_letters	\N	\N	\N	105	404 NOT_FOUND - no exchange 'dead_own_letters' in vhost 'recorded_site'	f	\N
3	default	2026-12-26 11:39:29.464881+00	1	2026-12-26 11:39:28.21607+00	\N		answers	{"headers": {"inboxd-key": "asked.done", "inboxd-consumer": "asked"}, "message_id": "c2917672-e63f-87a8-8d4d-a15d519d3135", "content_type": "text/x-name", "delivery_mode": 2}	\\x61736b65642e646f6e65	\N	refused: a queue is full, or has failed	t	\\x61736b65642e646f6e65
6	default	2026-12-26 11:44:29.169172+00	0	2026-12-26 11:39:28.356011+00	e	events	key.2	{"headers": {"number": 2}, "message_id": "sent-2", "delivery_mode": 2}	\\x00ff32	\N		f	\N
7	default	2026-12-26 11:44:29.169172+00	0	2026-12-26 11:39:28.363622+00	e	events	key.3	{"headers": {"number": 3}, "message_id": "sent-3", "delivery_mode": 2}	\\x00ff33	\N		f	\N
4	default	2026-12-26 11:39:30.389954+00	1	2026-12-26 11:39:28.329623+00	\N	events	key.0	{"headers": {"number": 0}, "message_id": "sent-0", "delivery_mode": 2}	\\x00ff30	\N	404 NOT_FOUND - no exchange 'events' in vhost 'recorded_site'	f	\N
5	default	2026-12-26 11:39:30.063566+00	1	2026-12-26 11:39:28.343845+00	e	events	key.1	{"headers": {"number": 1}, "message_id": "sent-1", "delivery_mode": 2}	\\x00ff31	\N	404 NOT_FOUND - no exchange 'events' in vhost 'recorded_site'	f	\N
\.

COPY messaging.outbox_lease (broker, token, until) FROM stdin;
\.

COPY messaging.parked (id, consumer, state, reason, detail, sqlstate, attempts, crashes, losses, unanswered, next_at, token, run_token, parked_at, changed_at, key, fingerprint, queue, exchange, routing_key, redelivered, properties, body, body_size, entity, place, original) FROM stdin;
1	1	failed	rejected	6Z21uMUmnEdEkk8NOwhfAkn6dJI6cBR6ljzMhQFQ3_s		1	0	0	0	\N	2	\N	2026-12-26 11:38:41.988879+00	2026-12-26 11:38:41.988879+00	\\x016b2d3132	\\x230d95a40035254d020da9c2f45342a4f3	single_body	\\x	\\x73696e676c655f626f6479	f	\\x208000000046046e616d65530000001373696e676c655f626f64792e676976656e2e32056661756c74530000000672656a656374016153000000046b2d313206616d6f756e745300000001311373696e676c655f626f64792e676976656e2e32	\\x73696e676c655f626f64792e676976656e2e32	19	\N	1	\N
2	1	failed	rejected	5fJF5LfKHmRSuC_4WkVh-DFmqp5xL9v8O0EOBRhuRyA		1	0	0	0	\N	4	\N	2026-12-26 11:38:42.168582+00	2026-12-26 11:38:42.168583+00	\\x020f8fad5bd9cb469fa165708677289502	\\x230d3a7c1185d35e536a2b4801d31b5257	single_body	\\x	\\x73696e676c655f626f6479	f	\\x208000000065046e616d65530000001273696e676c655f626f64792e757569642e32056661756c74530000000672656a6563740161530000002430663866616435622d643963622d343639662d613136352d37303836373732383935303206616d6f756e745300000001311273696e676c655f626f64792e757569642e32	\\x73696e676c655f626f64792e757569642e32	18	\N	3	\N
3	1	failed	rejected	qoHtGqFsu-7EV52WfBpzA4CkjjFqjGgDpJkZuO0Y50o		1	0	0	0	\N	6	\N	2026-12-26 11:38:42.305014+00	2026-12-26 11:38:42.305015+00	\\x01787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832	\\x230db77c2b4ef37c8e1611faa5d7bdcd33	single_body	\\x	\\x73696e676c655f626f6479	f	\\x20800000013f046e616d65530000001173696e676c655f626f64792e3235352e32056661756c74530000000672656a656374016153000000ff78787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783206616d6f756e745300000001311173696e676c655f626f64792e3235352e32	\\x73696e676c655f626f64792e3235352e32	17	\N	5	\N
4	1	failed	rejected	QKgQf3NPIsNwmHTTpga1CYZGJlfhAAPoxnESyfBGpqs		1	0	0	0	\N	8	\N	2026-12-26 11:38:42.52576+00	2026-12-26 11:38:42.525761+00	\\x0378580951e6524c2575c8d0e1249213c9de20dce8accbb7e9040ad3918b405f5f	\\x230d8e8b369040b2d0d10b099d6695bf7f	single_body	\\x	\\x73696e676c655f626f6479	f	\\x208000000140046e616d65530000001173696e676c655f626f64792e3235362e32056661756c74530000000672656a656374016153000001007878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783206616d6f756e745300000001311173696e676c655f626f64792e3235362e32	\\x73696e676c655f626f64792e3235362e32	17	\N	7	\N
5	1	failed	rejected	7X_HIOfLabmzQhVsrRM_RUg9kYMvSJ9LjkVHvUYqDlw		1	0	0	0	\N	10	\N	2026-12-26 11:38:42.701608+00	2026-12-26 11:38:42.701608+00	\\x0130463846414435422d443943422d343639462d413136352d373038363737323839353032	\\x230da3b37adcc5b2a26ca2c7b4553717e3	single_body	\\x	\\x73696e676c655f626f6479	f	\\x20800000006b046e616d65530000001873696e676c655f626f64792e75707065722d757569642e32056661756c74530000000672656a6563740161530000002430463846414435422d443943422d343639462d413136352d37303836373732383935303206616d6f756e745300000001311873696e676c655f626f64792e75707065722d757569642e32	\\x73696e676c655f626f64792e75707065722d757569642e32	24	\N	9	\N
6	1	failed	rejected	w4D7kd35fXwY0kX2cDOJkykxuPSOxLIVANuEZd5JHTE		1	0	0	0	\N	12	\N	2026-12-26 11:38:42.880479+00	2026-12-26 11:38:42.880479+00	\\x01ff00c332	\\x230dabee3f6807f8dcf5e76cf8e3edb19f	single_body	\\x	\\x73696e676c655f626f6479	f	\\x208000000046046e616d65530000001373696e676c655f626f64792e62797465732e32056661756c74530000000672656a65637401615300000004ff00c33206616d6f756e745300000001311373696e676c655f626f64792e62797465732e32	\\x73696e676c655f626f64792e62797465732e32	19	\N	11	\N
7	1	failed	rejected	jwZKKYIg54TMDtZcK40iprC4XZRS_xFiOIzWc39aX5M		1	0	0	0	\N	14	\N	2026-12-26 11:38:43.05869+00	2026-12-26 11:38:43.05869+00	\\x0120612c205c20c3a432	\\x230d4ea729183738d1deb56759861e710d	single_body	\\x	\\x73696e676c655f626f6479	f	\\x20800000004d046e616d65530000001573696e676c655f626f64792e657363617065642e32056661756c74530000000672656a6563740161530000000920612c205c20c3a43206616d6f756e745300000001311573696e676c655f626f64792e657363617065642e32	\\x73696e676c655f626f64792e657363617065642e32	21	\N	13	\N
8	1	failed	rejected	-2Ydg0cmfd2-WLwNPT5VdzAouiUQCrvQTSUYkvdoI8U		1	0	0	0	\N	16	\N	2026-12-26 11:38:43.27528+00	2026-12-26 11:38:43.27528+00	\\x017368613235363a303032	\\x230d1dd302721eac187c81a6041efb9b2f	single_body	\\x	\\x73696e676c655f626f6479	f	\\x208000000052046e616d65530000001973696e676c655f626f64792e6c696b652d612d686173682e32056661756c74530000000672656a6563740161530000000a7368613235363a30303206616d6f756e745300000001311973696e676c655f626f64792e6c696b652d612d686173682e32	\\x73696e676c655f626f64792e6c696b652d612d686173682e32	25	\N	15	\N
9	2	failed	rejected	LVsWgpKvMGEzwMIGerLSqX5ObJE8p_iVp1xEcuKF3Wk		1	0	0	0	\N	18	\N	2026-12-26 11:38:43.488708+00	2026-12-26 11:38:43.488708+00	\\x016b2d3132	\\x7918cbc3684541dff2f5b20353569aaa23	single_fields	\\x	\\x73696e676c655f6669656c6473	f	\\x208000000048046e616d65530000001573696e676c655f6669656c64732e676976656e2e32056661756c74530000000672656a656374016153000000046b2d313206616d6f756e745300000001311573696e676c655f6669656c64732e676976656e2e32	\\x73696e676c655f6669656c64732e676976656e2e32	21	\N	17	\N
10	2	mismatch	mismatch	the key is known with other content		0	0	0	0	\N	20	\N	2026-12-26 11:38:43.596704+00	2026-12-26 11:38:43.596705+00	\\x016b2d3131	\\x7918c4d7414c2ad2536de4391dc25d2c25	single_fields	\\x	\\x73696e676c655f6669656c6473	f	\\x208000000038046e616d65530000001673696e676c655f6669656c64732e6d69736d61746368016153000000046b2d313106616d6f756e745300000001321673696e676c655f6669656c64732e6d69736d61746368	\\x73696e676c655f6669656c64732e676976656e2e31	21	\N	19	\N
11	2	failed	rejected	ZywegJzHeZ7DaAX7l1-qCYeN89sG8_vCH1H3TpLDgRk		1	0	0	0	\N	22	\N	2026-12-26 11:38:43.75+00	2026-12-26 11:38:43.75+00	\\x020f8fad5bd9cb469fa165708677289502	\\x7918cbc3684541dff2f5b20353569aaa23	single_fields	\\x	\\x73696e676c655f6669656c6473	f	\\x208000000067046e616d65530000001473696e676c655f6669656c64732e757569642e32056661756c74530000000672656a6563740161530000002430663866616435622d643963622d343639662d613136352d37303836373732383935303206616d6f756e745300000001311473696e676c655f6669656c64732e757569642e32	\\x73696e676c655f6669656c64732e757569642e32	20	\N	21	\N
12	2	failed	rejected	IKLExJ168hg0hXKUvisVyEfvNSJlQyosoGm5pq2XA0E		1	0	0	0	\N	24	\N	2026-12-26 11:38:43.961171+00	2026-12-26 11:38:43.961171+00	\\x01787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832	\\x7918cbc3684541dff2f5b20353569aaa23	single_fields	\\x	\\x73696e676c655f6669656c6473	f	\\x208000000141046e616d65530000001373696e676c655f6669656c64732e3235352e32056661756c74530000000672656a656374016153000000ff78787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783206616d6f756e745300000001311373696e676c655f6669656c64732e3235352e32	\\x73696e676c655f6669656c64732e3235352e32	19	\N	23	\N
13	2	failed	rejected	sC3k3BQGeONu_HZxMezEaMMfnb3IsZJ016sPmbWni5o		1	0	0	0	\N	26	\N	2026-12-26 11:38:44.177084+00	2026-12-26 11:38:44.177084+00	\\x0378580951e6524c2575c8d0e1249213c9de20dce8accbb7e9040ad3918b405f5f	\\x7918cbc3684541dff2f5b20353569aaa23	single_fields	\\x	\\x73696e676c655f6669656c6473	f	\\x208000000142046e616d65530000001373696e676c655f6669656c64732e3235362e32056661756c74530000000672656a656374016153000001007878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783206616d6f756e745300000001311373696e676c655f6669656c64732e3235362e32	\\x73696e676c655f6669656c64732e3235362e32	19	\N	25	\N
14	2	failed	rejected	tnCOVkt-GZaS16qjkGNHs1EJXng_Lxcoe2E2L78-B74		1	0	0	0	\N	28	\N	2026-12-26 11:38:44.4263+00	2026-12-26 11:38:44.4263+00	\\x0130463846414435422d443943422d343639462d413136352d373038363737323839353032	\\x7918cbc3684541dff2f5b20353569aaa23	single_fields	\\x	\\x73696e676c655f6669656c6473	f	\\x20800000006d046e616d65530000001a73696e676c655f6669656c64732e75707065722d757569642e32056661756c74530000000672656a6563740161530000002430463846414435422d443943422d343639462d413136352d37303836373732383935303206616d6f756e745300000001311a73696e676c655f6669656c64732e75707065722d757569642e32	\\x73696e676c655f6669656c64732e75707065722d757569642e32	26	\N	27	\N
15	2	failed	rejected	xvLg1W9yDnIC03W245iPan7278tMuXFOJR1vhQQACC0		1	0	0	0	\N	30	\N	2026-12-26 11:38:44.634471+00	2026-12-26 11:38:44.634471+00	\\x01ff00c332	\\x7918cbc3684541dff2f5b20353569aaa23	single_fields	\\x	\\x73696e676c655f6669656c6473	f	\\x208000000048046e616d65530000001573696e676c655f6669656c64732e62797465732e32056661756c74530000000672656a65637401615300000004ff00c33206616d6f756e745300000001311573696e676c655f6669656c64732e62797465732e32	\\x73696e676c655f6669656c64732e62797465732e32	21	\N	29	\N
16	2	failed	rejected	ehnVNlVK3XWlFqa5oH9dnxon6w7EyjIghP4Qvl2ap5o		1	0	0	0	\N	32	\N	2026-12-26 11:38:44.874071+00	2026-12-26 11:38:44.874071+00	\\x0120612c205c20c3a432	\\x7918cbc3684541dff2f5b20353569aaa23	single_fields	\\x	\\x73696e676c655f6669656c6473	f	\\x20800000004f046e616d65530000001773696e676c655f6669656c64732e657363617065642e32056661756c74530000000672656a6563740161530000000920612c205c20c3a43206616d6f756e745300000001311773696e676c655f6669656c64732e657363617065642e32	\\x73696e676c655f6669656c64732e657363617065642e32	23	\N	31	\N
17	2	failed	rejected	3aZdrf-YK3wTf7nRvaWOVD4W9bIdET7HEvJssHwFBcc		1	0	0	0	\N	34	\N	2026-12-26 11:38:45.122993+00	2026-12-26 11:38:45.122993+00	\\x017368613235363a303032	\\x7918cbc3684541dff2f5b20353569aaa23	single_fields	\\x	\\x73696e676c655f6669656c6473	f	\\x208000000054046e616d65530000001b73696e676c655f6669656c64732e6c696b652d612d686173682e32056661756c74530000000672656a6563740161530000000a7368613235363a30303206616d6f756e745300000001311b73696e676c655f6669656c64732e6c696b652d612d686173682e32	\\x73696e676c655f6669656c64732e6c696b652d612d686173682e32	27	\N	33	\N
18	3	failed	rejected	3FpxCTmBFOgdek8-x3wDNt2Kd5wMDuoGINg40n6zmyg		1	0	0	0	\N	36	\N	2026-12-26 11:38:45.395308+00	2026-12-26 11:38:45.395308+00	\\x016b2d3132	\\x	single_none	\\x	\\x73696e676c655f6e6f6e65	f	\\x208000000046046e616d65530000001373696e676c655f6e6f6e652e676976656e2e32056661756c74530000000672656a656374016153000000046b2d313206616d6f756e745300000001311373696e676c655f6e6f6e652e676976656e2e32	\\x73696e676c655f6e6f6e652e676976656e2e32	19	\N	35	\N
19	3	failed	rejected	VoCYOpfCluMcLuYcbqYaSLN7nuO2Awbxz5kN0ACYxm4		1	0	0	0	\N	38	\N	2026-12-26 11:38:45.581433+00	2026-12-26 11:38:45.581433+00	\\x020f8fad5bd9cb469fa165708677289502	\\x	single_none	\\x	\\x73696e676c655f6e6f6e65	f	\\x208000000065046e616d65530000001273696e676c655f6e6f6e652e757569642e32056661756c74530000000672656a6563740161530000002430663866616435622d643963622d343639662d613136352d37303836373732383935303206616d6f756e745300000001311273696e676c655f6e6f6e652e757569642e32	\\x73696e676c655f6e6f6e652e757569642e32	18	\N	37	\N
20	3	failed	rejected	9Y-NpZJhXbDo6sQjwcYocbGpT0nYI5W9zkKJ5rnpiXY		1	0	0	0	\N	40	\N	2026-12-26 11:38:45.791446+00	2026-12-26 11:38:45.791446+00	\\x01787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832	\\x	single_none	\\x	\\x73696e676c655f6e6f6e65	f	\\x20800000013f046e616d65530000001173696e676c655f6e6f6e652e3235352e32056661756c74530000000672656a656374016153000000ff78787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783206616d6f756e745300000001311173696e676c655f6e6f6e652e3235352e32	\\x73696e676c655f6e6f6e652e3235352e32	17	\N	39	\N
21	3	failed	rejected	oQFRoV4h50yR8Shf79J033ZZpbpsWcM2m2OhdKcw8wg		1	0	0	0	\N	42	\N	2026-12-26 11:38:46.018329+00	2026-12-26 11:38:46.018329+00	\\x0378580951e6524c2575c8d0e1249213c9de20dce8accbb7e9040ad3918b405f5f	\\x	single_none	\\x	\\x73696e676c655f6e6f6e65	f	\\x208000000140046e616d65530000001173696e676c655f6e6f6e652e3235362e32056661756c74530000000672656a656374016153000001007878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783206616d6f756e745300000001311173696e676c655f6e6f6e652e3235362e32	\\x73696e676c655f6e6f6e652e3235362e32	17	\N	41	\N
22	3	failed	rejected	9mxV5u9JBdy7k5VFzZH43DVlZ9NoQBvsqzt6LM1yT84		1	0	0	0	\N	44	\N	2026-12-26 11:38:46.280162+00	2026-12-26 11:38:46.280162+00	\\x0130463846414435422d443943422d343639462d413136352d373038363737323839353032	\\x	single_none	\\x	\\x73696e676c655f6e6f6e65	f	\\x20800000006b046e616d65530000001873696e676c655f6e6f6e652e75707065722d757569642e32056661756c74530000000672656a6563740161530000002430463846414435422d443943422d343639462d413136352d37303836373732383935303206616d6f756e745300000001311873696e676c655f6e6f6e652e75707065722d757569642e32	\\x73696e676c655f6e6f6e652e75707065722d757569642e32	24	\N	43	\N
23	3	failed	rejected	OWA9twAZD2vunTElyPxvypv7gDJJ7NG_ritpzYMC5cc		1	0	0	0	\N	46	\N	2026-12-26 11:38:46.484426+00	2026-12-26 11:38:46.484426+00	\\x01ff00c332	\\x	single_none	\\x	\\x73696e676c655f6e6f6e65	f	\\x208000000046046e616d65530000001373696e676c655f6e6f6e652e62797465732e32056661756c74530000000672656a65637401615300000004ff00c33206616d6f756e745300000001311373696e676c655f6e6f6e652e62797465732e32	\\x73696e676c655f6e6f6e652e62797465732e32	19	\N	45	\N
24	3	failed	rejected	Z9xrBBr9NOHTbBUS9vpft7scWimmM6c3orz-mv8Ggzc		1	0	0	0	\N	48	\N	2026-12-26 11:38:46.665283+00	2026-12-26 11:38:46.665283+00	\\x0120612c205c20c3a432	\\x	single_none	\\x	\\x73696e676c655f6e6f6e65	f	\\x20800000004d046e616d65530000001573696e676c655f6e6f6e652e657363617065642e32056661756c74530000000672656a6563740161530000000920612c205c20c3a43206616d6f756e745300000001311573696e676c655f6e6f6e652e657363617065642e32	\\x73696e676c655f6e6f6e652e657363617065642e32	21	\N	47	\N
25	3	failed	rejected	lDy0YRB1225cPNa52uC3lBZcrefGlaihv6ZwxcY5wH4		1	0	0	0	\N	50	\N	2026-12-26 11:38:46.865232+00	2026-12-26 11:38:46.865232+00	\\x017368613235363a303032	\\x	single_none	\\x	\\x73696e676c655f6e6f6e65	f	\\x208000000052046e616d65530000001973696e676c655f6e6f6e652e6c696b652d612d686173682e32056661756c74530000000672656a6563740161530000000a7368613235363a30303206616d6f756e745300000001311973696e676c655f6e6f6e652e6c696b652d612d686173682e32	\\x73696e676c655f6e6f6e652e6c696b652d612d686173682e32	25	\N	49	\N
26	4	failed	rejected	XQnfuvJ1MeECnuc7J5Xm2yBJECh2UtGE5vGypLu9sSc		1	0	0	0	\N	52	\N	2026-12-26 11:38:48.056362+00	2026-12-26 11:38:48.056362+00	\\x04000000046b2d31320000000473686f70	\\x230da9a62d0eb7ddf4d91afe940cf7e1f9	list_body	\\x	\\x6c6973745f626f6479	f	\\x20800000004f046e616d6553000000116c6973745f626f64792e73686f72742e32056661756c74530000000672656a656374016153000000046b2d31320162530000000473686f7006616d6f756e74530000000131116c6973745f626f64792e73686f72742e32	\\x6c6973745f626f64792e73686f72742e32	17	\N	51	\N
27	4	failed	rejected	5GHi9zvCOB2rzMOQjjyLT0V3WDrNygmbHneUpN0GagI		1	0	0	0	\N	54	\N	2026-12-26 11:38:48.294721+00	2026-12-26 11:38:48.294721+00	\\x0400000003ff003200000005612c20625c	\\x230d71aee3d6293c59ffa050c12c49825f	list_body	\\x	\\x6c6973745f626f6479	f	\\x20800000004f046e616d6553000000116c6973745f626f64792e62797465732e32056661756c74530000000672656a65637401615300000003ff003201625300000005612c20625c06616d6f756e74530000000131116c6973745f626f64792e62797465732e32	\\x6c6973745f626f64792e62797465732e32	17	\N	53	\N
28	4	failed	rejected	XQLDhE73w_arWjnnLf-hM5OJFmC3ZJUTKPr84sJe6D8		1	0	0	0	\N	56	\N	2026-12-26 11:38:48.553209+00	2026-12-26 11:38:48.553209+00	\\x05a549f17e4cd427583f68132f5023ca185d2600bb97181b0005aca6dde9652f09	\\x230d59cc88e2724125dade30ebd16b756a	list_body	\\x	\\x6c6973745f626f6479	f	\\x2080000002a0046e616d6553000000106c6973745f626f64792e6c6f6e672e32056661756c74530000000672656a6563740161530000025978787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000017906616d6f756e74530000000131106c6973745f626f64792e6c6f6e672e32	\\x6c6973745f626f64792e6c6f6e672e32	16	\N	55	\N
29	4	failed	rejected	jnUHBNIas8VgPXD9fPyzcsLEWxzAB5ljTR2Gv3icOtc		1	0	0	0	\N	58	\N	2026-12-26 11:38:48.79819+00	2026-12-26 11:38:48.79819+00	\\x040000000300003200000003000161	\\x230d5e09008b938e2039dc607ebcd652bc	list_body	\\x	\\x6c6973745f626f6479	f	\\x208000000054046e616d6553000000186c6973745f626f64792e6c696b652d6c656e677468732e32056661756c74530000000672656a656374016153000000030000320162530000000300016106616d6f756e74530000000131186c6973745f626f64792e6c696b652d6c656e677468732e32	\\x6c6973745f626f64792e6c696b652d6c656e677468732e32	24	\N	57	\N
30	4	failed	rejected	fbyHWDp5p0id78QR7qsfQqrpA8_41l9A-UwKGoqCcjM		1	0	0	0	\N	60	\N	2026-12-26 11:38:49.029895+00	2026-12-26 11:38:49.029895+00	\\x04000000647878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783200000093797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	\\x230d0366925357043e58e5eb79b05379aa	list_body	\\x	\\x6c6973745f626f6479	f	\\x20800000013c046e616d65530000000f6c6973745f626f64792e3234372e32056661756c74530000000672656a65637401615300000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320162530000009379797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e745300000001310f6c6973745f626f64792e3234372e32	\\x6c6973745f626f64792e3234372e32	15	\N	59	\N
31	4	failed	rejected	cBE5rurPdpiGh-0Wqhu-fDp5ErkfxqW0gWalkj7xDTE		1	0	0	0	\N	62	\N	2026-12-26 11:38:49.275528+00	2026-12-26 11:38:49.275528+00	\\x055aa78372b80b2bbaa03600f581bdde571fbb2de3fec531540aa824fb15806bbc	\\x230d4e3330bb73b786c33821982f81fc14	list_body	\\x	\\x6c6973745f626f6479	f	\\x20800000013d046e616d65530000000f6c6973745f626f64792e3234382e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000947979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e745300000001310f6c6973745f626f64792e3234382e32	\\x6c6973745f626f64792e3234382e32	15	\N	61	\N
32	4	failed	rejected	VZWKR3a5xbl6WrH01CFhmp0QMznIxc95KjPIpQ1mIDo		1	0	0	0	\N	64	\N	2026-12-26 11:38:49.526779+00	2026-12-26 11:38:49.526779+00	\\x05bea4935ae9bf91ecb7ff6c0c17b30db2852f95312d27e5fe195aafab11c8718e	\\x230d1485cb1fc4d9e113cda5aea0e8d8dd	list_body	\\x	\\x6c6973745f626f6479	f	\\x208000000140046e616d65530000000f6c6973745f626f64792e3235312e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000977979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e745300000001310f6c6973745f626f64792e3235312e32	\\x6c6973745f626f64792e3235312e32	15	\N	63	\N
33	4	failed	rejected	ARO-fdnT7I_HAZHDpRIOLMERTOf9OwwgbMuAWyjAf6E		1	0	0	0	\N	66	\N	2026-12-26 11:38:49.751288+00	2026-12-26 11:38:49.751288+00	\\x05569bced117a7382dbcfeea69a5bfd0c26d888f415454be0d56dd174e151d8a5a	\\x230d73e5e467d91970510aede211d8d337	list_body	\\x	\\x6c6973745f626f6479	f	\\x208000000141046e616d65530000000f6c6973745f626f64792e3235322e32056661756c74530000000672656a656374016153000000647878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783201625300000098797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e745300000001310f6c6973745f626f64792e3235322e32	\\x6c6973745f626f64792e3235322e32	15	\N	65	\N
34	6	failed	rejected	Ixcvy0bucAhF2T1UyCbj1UsbaohXK1LD_xjEjQJeUtc		1	0	0	0	\N	68	\N	2026-12-26 11:38:50.235084+00	2026-12-26 11:38:50.235085+00	\\x04000000046b2d31320000000473686f70	\\x7918cbc3684541dff2f5b20353569aaa23	list_fields	\\x	\\x6c6973745f6669656c6473	f	\\x208000000051046e616d6553000000136c6973745f6669656c64732e73686f72742e32056661756c74530000000672656a656374016153000000046b2d31320162530000000473686f7006616d6f756e74530000000131136c6973745f6669656c64732e73686f72742e32	\\x6c6973745f6669656c64732e73686f72742e32	19	\N	67	\N
35	6	mismatch	mismatch	the key is known with other content		0	0	0	0	\N	70	\N	2026-12-26 11:38:50.32878+00	2026-12-26 11:38:50.32878+00	\\x04000000046b2d31310000000473686f70	\\x7918c4d7414c2ad2536de4391dc25d2c25	list_fields	\\x	\\x6c6973745f6669656c6473	f	\\x208000000041046e616d6553000000146c6973745f6669656c64732e6d69736d61746368016153000000046b2d31310162530000000473686f7006616d6f756e74530000000132146c6973745f6669656c64732e6d69736d61746368	\\x6c6973745f6669656c64732e73686f72742e31	19	\N	69	\N
36	6	failed	rejected	tTRChW8OW8d3cTmLWKux8XBlvQ_7plLdzkG9UpbNdDY		1	0	0	0	\N	72	\N	2026-12-26 11:38:50.565933+00	2026-12-26 11:38:50.565933+00	\\x0400000003ff003200000005612c20625c	\\x7918cbc3684541dff2f5b20353569aaa23	list_fields	\\x	\\x6c6973745f6669656c6473	f	\\x208000000051046e616d6553000000136c6973745f6669656c64732e62797465732e32056661756c74530000000672656a65637401615300000003ff003201625300000005612c20625c06616d6f756e74530000000131136c6973745f6669656c64732e62797465732e32	\\x6c6973745f6669656c64732e62797465732e32	19	\N	71	\N
37	6	failed	rejected	D0ig8jcNWrYgvmGwU2fjkk_77Gdqa3d9c8olr3-gGho		1	0	0	0	\N	74	\N	2026-12-26 11:38:50.788859+00	2026-12-26 11:38:50.788859+00	\\x05a549f17e4cd427583f68132f5023ca185d2600bb97181b0005aca6dde9652f09	\\x7918cbc3684541dff2f5b20353569aaa23	list_fields	\\x	\\x6c6973745f6669656c6473	f	\\x2080000002a2046e616d6553000000126c6973745f6669656c64732e6c6f6e672e32056661756c74530000000672656a6563740161530000025978787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000017906616d6f756e74530000000131126c6973745f6669656c64732e6c6f6e672e32	\\x6c6973745f6669656c64732e6c6f6e672e32	18	\N	73	\N
38	6	failed	rejected	tvK-DBByAvzdfetkZmgm_R8IGYpsAB3c3NOhZOT0DMc		1	0	0	0	\N	76	\N	2026-12-26 11:38:50.983865+00	2026-12-26 11:38:50.983865+00	\\x040000000300003200000003000161	\\x7918cbc3684541dff2f5b20353569aaa23	list_fields	\\x	\\x6c6973745f6669656c6473	f	\\x208000000056046e616d65530000001a6c6973745f6669656c64732e6c696b652d6c656e677468732e32056661756c74530000000672656a656374016153000000030000320162530000000300016106616d6f756e745300000001311a6c6973745f6669656c64732e6c696b652d6c656e677468732e32	\\x6c6973745f6669656c64732e6c696b652d6c656e677468732e32	26	\N	75	\N
39	6	failed	rejected	4YqZMl8NqhjHC4dWLe3gHChIVlaBeg1O8V4gJ08MbIw		1	0	0	0	\N	78	\N	2026-12-26 11:38:51.195997+00	2026-12-26 11:38:51.195997+00	\\x04000000647878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783200000093797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	\\x7918cbc3684541dff2f5b20353569aaa23	list_fields	\\x	\\x6c6973745f6669656c6473	f	\\x20800000013e046e616d6553000000116c6973745f6669656c64732e3234372e32056661756c74530000000672656a65637401615300000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320162530000009379797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131116c6973745f6669656c64732e3234372e32	\\x6c6973745f6669656c64732e3234372e32	17	\N	77	\N
40	6	failed	rejected	hD0zVGXEvgsC9cSj4mo9j1N2YhyU-oW0z4gUl8-JNaM		1	0	0	0	\N	80	\N	2026-12-26 11:38:51.373731+00	2026-12-26 11:38:51.373731+00	\\x055aa78372b80b2bbaa03600f581bdde571fbb2de3fec531540aa824fb15806bbc	\\x7918cbc3684541dff2f5b20353569aaa23	list_fields	\\x	\\x6c6973745f6669656c6473	f	\\x20800000013f046e616d6553000000116c6973745f6669656c64732e3234382e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000947979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131116c6973745f6669656c64732e3234382e32	\\x6c6973745f6669656c64732e3234382e32	17	\N	79	\N
41	6	failed	rejected	WyrwwJG3Zhtp-CPzitFgbLpA1sybloFYBS3ValBsFlE		1	0	0	0	\N	82	\N	2026-12-26 11:38:51.546716+00	2026-12-26 11:38:51.546716+00	\\x05bea4935ae9bf91ecb7ff6c0c17b30db2852f95312d27e5fe195aafab11c8718e	\\x7918cbc3684541dff2f5b20353569aaa23	list_fields	\\x	\\x6c6973745f6669656c6473	f	\\x208000000142046e616d6553000000116c6973745f6669656c64732e3235312e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000977979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131116c6973745f6669656c64732e3235312e32	\\x6c6973745f6669656c64732e3235312e32	17	\N	81	\N
42	6	failed	rejected	CgE_boDKeQgjzr3N8d76ySW8apOwhprny7fcMxxFRrw		1	0	0	0	\N	84	\N	2026-12-26 11:38:51.713855+00	2026-12-26 11:38:51.713855+00	\\x05569bced117a7382dbcfeea69a5bfd0c26d888f415454be0d56dd174e151d8a5a	\\x7918cbc3684541dff2f5b20353569aaa23	list_fields	\\x	\\x6c6973745f6669656c6473	f	\\x208000000143046e616d6553000000116c6973745f6669656c64732e3235322e32056661756c74530000000672656a656374016153000000647878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783201625300000098797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131116c6973745f6669656c64732e3235322e32	\\x6c6973745f6669656c64732e3235322e32	17	\N	83	\N
43	5	failed	rejected	GphcPz7HvMYjpo-JhZSWIbGxQ9BpkoF6nx4M4E5EL5M		1	0	0	0	\N	86	\N	2026-12-26 11:38:52.248943+00	2026-12-26 11:38:52.248943+00	\\x04000000046b2d31320000000473686f70	\\x	list_none	\\x	\\x6c6973745f6e6f6e65	f	\\x20800000004f046e616d6553000000116c6973745f6e6f6e652e73686f72742e32056661756c74530000000672656a656374016153000000046b2d31320162530000000473686f7006616d6f756e74530000000131116c6973745f6e6f6e652e73686f72742e32	\\x6c6973745f6e6f6e652e73686f72742e32	17	\N	85	\N
44	5	failed	rejected	JdzlP98h4ig0HUGhhtzOg_E6PovxZmKYPdEjNtj7hQw		1	0	0	0	\N	88	\N	2026-12-26 11:38:52.431131+00	2026-12-26 11:38:52.431131+00	\\x0400000003ff003200000005612c20625c	\\x	list_none	\\x	\\x6c6973745f6e6f6e65	f	\\x20800000004f046e616d6553000000116c6973745f6e6f6e652e62797465732e32056661756c74530000000672656a65637401615300000003ff003201625300000005612c20625c06616d6f756e74530000000131116c6973745f6e6f6e652e62797465732e32	\\x6c6973745f6e6f6e652e62797465732e32	17	\N	87	\N
45	5	failed	rejected	_-jvj7qCaKVZTSyfe5Ckjpdee24BPSAmSPuFzvXgNjQ		1	0	0	0	\N	90	\N	2026-12-26 11:38:52.661391+00	2026-12-26 11:38:52.661391+00	\\x05a549f17e4cd427583f68132f5023ca185d2600bb97181b0005aca6dde9652f09	\\x	list_none	\\x	\\x6c6973745f6e6f6e65	f	\\x2080000002a0046e616d6553000000106c6973745f6e6f6e652e6c6f6e672e32056661756c74530000000672656a6563740161530000025978787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000017906616d6f756e74530000000131106c6973745f6e6f6e652e6c6f6e672e32	\\x6c6973745f6e6f6e652e6c6f6e672e32	16	\N	89	\N
46	5	failed	rejected	FeiLT11V0x0Kb6b1QRAMoKy-FuJtGAOCjzxQpgVJun4		1	0	0	0	\N	92	\N	2026-12-26 11:38:52.925293+00	2026-12-26 11:38:52.925293+00	\\x040000000300003200000003000161	\\x	list_none	\\x	\\x6c6973745f6e6f6e65	f	\\x208000000054046e616d6553000000186c6973745f6e6f6e652e6c696b652d6c656e677468732e32056661756c74530000000672656a656374016153000000030000320162530000000300016106616d6f756e74530000000131186c6973745f6e6f6e652e6c696b652d6c656e677468732e32	\\x6c6973745f6e6f6e652e6c696b652d6c656e677468732e32	24	\N	91	\N
47	5	failed	rejected	7xK1SgFoRDCZgVGaATe0DS8ZAO5gAFnTV4L2X5iadVI		1	0	0	0	\N	94	\N	2026-12-26 11:38:53.187678+00	2026-12-26 11:38:53.187678+00	\\x04000000647878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783200000093797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	\\x	list_none	\\x	\\x6c6973745f6e6f6e65	f	\\x20800000013c046e616d65530000000f6c6973745f6e6f6e652e3234372e32056661756c74530000000672656a65637401615300000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320162530000009379797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e745300000001310f6c6973745f6e6f6e652e3234372e32	\\x6c6973745f6e6f6e652e3234372e32	15	\N	93	\N
48	5	failed	rejected	ObjtRLMA9zqJ9g0NLpnMMEEqy0Jo-nTgfFBIkwjo_WE		1	0	0	0	\N	96	\N	2026-12-26 11:38:53.404867+00	2026-12-26 11:38:53.404867+00	\\x055aa78372b80b2bbaa03600f581bdde571fbb2de3fec531540aa824fb15806bbc	\\x	list_none	\\x	\\x6c6973745f6e6f6e65	f	\\x20800000013d046e616d65530000000f6c6973745f6e6f6e652e3234382e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000947979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e745300000001310f6c6973745f6e6f6e652e3234382e32	\\x6c6973745f6e6f6e652e3234382e32	15	\N	95	\N
49	5	failed	rejected	LENRQawCerXvl3GyPxQLYiDt7EqPP0Opg0U_5nU0UL8		1	0	0	0	\N	98	\N	2026-12-26 11:38:53.612948+00	2026-12-26 11:38:53.612948+00	\\x05bea4935ae9bf91ecb7ff6c0c17b30db2852f95312d27e5fe195aafab11c8718e	\\x	list_none	\\x	\\x6c6973745f6e6f6e65	f	\\x208000000140046e616d65530000000f6c6973745f6e6f6e652e3235312e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000977979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e745300000001310f6c6973745f6e6f6e652e3235312e32	\\x6c6973745f6e6f6e652e3235312e32	15	\N	97	\N
50	5	failed	rejected	NwG-hxa9AbNFY8bnBlo9U1i7UrpC2rZmPg7XqqYMs58		1	0	0	0	\N	100	\N	2026-12-26 11:38:53.857126+00	2026-12-26 11:38:53.857126+00	\\x05569bced117a7382dbcfeea69a5bfd0c26d888f415454be0d56dd174e151d8a5a	\\x	list_none	\\x	\\x6c6973745f6e6f6e65	f	\\x208000000141046e616d65530000000f6c6973745f6e6f6e652e3235322e32056661756c74530000000672656a656374016153000000647878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783201625300000098797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e745300000001310f6c6973745f6e6f6e652e3235322e32	\\x6c6973745f6e6f6e652e3235322e32	15	\N	99	\N
51	9	failed	rejected	0VioAB5UX9C0UD6mZBXdVzwiVaADTaB-fVVVC80T3W4		1	0	0	0	\N	102	\N	2026-12-26 11:38:55.804208+00	2026-12-26 11:38:55.804208+00	\\x04000000052f73686f70000000046b2d3132	\\x230d065e63bddafe06d3275a65c4f40342	event_body	\\x	\\x6576656e745f626f6479	f	\\x20800000005d046e616d6553000000126576656e745f626f64792e73686f72742e32056661756c74530000000672656a6563740563652d696453000000046b2d31320963652d736f7572636553000000052f73686f7006616d6f756e74530000000131126576656e745f626f64792e73686f72742e32	\\x6576656e745f626f64792e73686f72742e32	18	\N	101	\N
52	9	failed	rejected	DYd4saE2tDGip50WHFa5XdlrCuR1pkqIq8yK5pZZtCE		1	0	0	0	\N	104	\N	2026-12-26 11:38:56.003241+00	2026-12-26 11:38:56.003242+00	\\x05e1fd69ad6d71c5f3d141162b74bd692a851ee3b5d499e709b23b691e1f85dda9	\\x230d08e32179cedc3035c30a371631830b	event_body	\\x	\\x6576656e745f626f6479	f	\\x20800000014b046e616d6553000000106576656e745f626f64792e3234392e32056661756c74530000000672656a6563740563652d6964530000009578787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320963652d736f7572636553000000647979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131106576656e745f626f64792e3234392e32	\\x6576656e745f626f64792e3234392e32	16	\N	103	\N
53	9	failed	rejected	0-zeJIcyf_7dJ6_f0WfD60eiP2TzBMJOtrJal_nmDbw		1	0	0	0	\N	106	\N	2026-12-26 11:38:56.242265+00	2026-12-26 11:38:56.242265+00	\\x05bb5e550dfd418ea29ea633e376ccdd1e62d60457e440879b58ca54bef4b019fe	\\x230d3dbf02bc7b3247e3eb9ceed425befa	event_body	\\x	\\x6576656e745f626f6479	f	\\x2080000002b1046e616d6553000000116576656e745f626f64792e6c6f6e672e32056661756c74530000000672656a6563740563652d69645300000259787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320963652d736f7572636553000000052f73686f7006616d6f756e74530000000131116576656e745f626f64792e6c6f6e672e32	\\x6576656e745f626f64792e6c6f6e672e32	17	\N	105	\N
54	7	failed	rejected	pRWav9a9YM7SmiNCf5dgaGsj2V0ux6Tv5SDgHz3oVzg		1	0	0	0	\N	108	\N	2026-12-26 11:38:56.508039+00	2026-12-26 11:38:56.508039+00	\\x04000000052f73686f70000000046b2d3132	\\x7918cbc3684541dff2f5b20353569aaa23	event_fields	\\x	\\x6576656e745f6669656c6473	f	\\x20800000005f046e616d6553000000146576656e745f6669656c64732e73686f72742e32056661756c74530000000672656a6563740563652d696453000000046b2d31320963652d736f7572636553000000052f73686f7006616d6f756e74530000000131146576656e745f6669656c64732e73686f72742e32	\\x6576656e745f6669656c64732e73686f72742e32	20	\N	107	\N
55	7	mismatch	mismatch	the key is known with other content		0	0	0	0	\N	110	\N	2026-12-26 11:38:56.653514+00	2026-12-26 11:38:56.653514+00	\\x04000000052f73686f70000000046b2d3131	\\x7918c4d7414c2ad2536de4391dc25d2c25	event_fields	\\x	\\x6576656e745f6669656c6473	f	\\x20800000004f046e616d6553000000156576656e745f6669656c64732e6d69736d617463680563652d696453000000046b2d31310963652d736f7572636553000000052f73686f7006616d6f756e74530000000132156576656e745f6669656c64732e6d69736d61746368	\\x6576656e745f6669656c64732e73686f72742e31	20	\N	109	\N
56	7	failed	rejected	9ARTsw-4J76cLamA9fjPCY5FoZzYPVSjX-MVBe1NRT8		1	0	0	0	\N	112	\N	2026-12-26 11:38:56.829049+00	2026-12-26 11:38:56.82905+00	\\x05e1fd69ad6d71c5f3d141162b74bd692a851ee3b5d499e709b23b691e1f85dda9	\\x7918cbc3684541dff2f5b20353569aaa23	event_fields	\\x	\\x6576656e745f6669656c6473	f	\\x20800000014d046e616d6553000000126576656e745f6669656c64732e3234392e32056661756c74530000000672656a6563740563652d6964530000009578787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320963652d736f7572636553000000647979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131126576656e745f6669656c64732e3234392e32	\\x6576656e745f6669656c64732e3234392e32	18	\N	111	\N
57	7	failed	rejected	3hXRoY0tKr_dCute5NQ1zS13ImAfyLKAAMp1jUOCQWo		1	0	0	0	\N	114	\N	2026-12-26 11:38:57.047183+00	2026-12-26 11:38:57.047183+00	\\x05bb5e550dfd418ea29ea633e376ccdd1e62d60457e440879b58ca54bef4b019fe	\\x7918cbc3684541dff2f5b20353569aaa23	event_fields	\\x	\\x6576656e745f6669656c6473	f	\\x2080000002b3046e616d6553000000136576656e745f6669656c64732e6c6f6e672e32056661756c74530000000672656a6563740563652d69645300000259787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320963652d736f7572636553000000052f73686f7006616d6f756e74530000000131136576656e745f6669656c64732e6c6f6e672e32	\\x6576656e745f6669656c64732e6c6f6e672e32	19	\N	113	\N
58	8	failed	rejected	hEX33cpGCwc5vEtkk4Gn1rELlU9pg8K44Yvu3bq5cro		1	0	0	0	\N	116	\N	2026-12-26 11:38:57.268166+00	2026-12-26 11:38:57.268166+00	\\x04000000052f73686f70000000046b2d3132	\\x	event_none	\\x	\\x6576656e745f6e6f6e65	f	\\x20800000005d046e616d6553000000126576656e745f6e6f6e652e73686f72742e32056661756c74530000000672656a6563740563652d696453000000046b2d31320963652d736f7572636553000000052f73686f7006616d6f756e74530000000131126576656e745f6e6f6e652e73686f72742e32	\\x6576656e745f6e6f6e652e73686f72742e32	18	\N	115	\N
59	8	failed	rejected	q2Lki0zRyrVtHXrI7b3rqV_SVXIUUyQw_bBDq-gmYEw		1	0	0	0	\N	118	\N	2026-12-26 11:38:57.463631+00	2026-12-26 11:38:57.463631+00	\\x05e1fd69ad6d71c5f3d141162b74bd692a851ee3b5d499e709b23b691e1f85dda9	\\x	event_none	\\x	\\x6576656e745f6e6f6e65	f	\\x20800000014b046e616d6553000000106576656e745f6e6f6e652e3234392e32056661756c74530000000672656a6563740563652d6964530000009578787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320963652d736f7572636553000000647979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131106576656e745f6e6f6e652e3234392e32	\\x6576656e745f6e6f6e652e3234392e32	16	\N	117	\N
60	8	failed	rejected	_GJ_XQGDXKl5Mma4Ia8_cwxeenOd1lYISLY4kAOZo-Y		1	0	0	0	\N	120	\N	2026-12-26 11:38:57.657802+00	2026-12-26 11:38:57.657802+00	\\x05bb5e550dfd418ea29ea633e376ccdd1e62d60457e440879b58ca54bef4b019fe	\\x	event_none	\\x	\\x6576656e745f6e6f6e65	f	\\x2080000002b1046e616d6553000000116576656e745f6e6f6e652e6c6f6e672e32056661756c74530000000672656a6563740563652d69645300000259787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320963652d736f7572636553000000052f73686f7006616d6f756e74530000000131116576656e745f6e6f6e652e6c6f6e672e32	\\x6576656e745f6e6f6e652e6c6f6e672e32	17	\N	119	\N
61	10	failed	rejected	hg66WKuLeJ-ZSspAsuadSlun62Y1UpYhA6tmfj1f-Mc		1	0	0	0	\N	122	\N	2026-12-26 11:38:59.075992+00	2026-12-26 11:38:59.075992+00	\\x04000000046b2d31320000000473686f700000002071f4a22dcca66c11608e7160bcf33e635c7fe20eaf5012c54c9671bd1246ef36	\\x230d71f4a22dcca66c11608e7160bcf33e	mixed_body	\\x	\\x6d697865645f626f6479	f	\\x208000000050046e616d6553000000126d697865645f626f64792e73686f72742e32056661756c74530000000672656a656374016153000000046b2d31320162530000000473686f7006616d6f756e74530000000131126d697865645f626f64792e73686f72742e32	\\x6d697865645f626f64792e73686f72742e32	18	\N	121	\N
62	10	failed	rejected	GeKU-GwOIdHoVZG17ig8GAH3UwGK33XRGoBOizmpV4w		1	0	0	0	\N	124	\N	2026-12-26 11:38:59.273475+00	2026-12-26 11:38:59.273475+00	\\x0400000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320000006f79797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797900000020527fc9141011ade0a99b19bb421210da01dcfad5b8c74d922e316454f67b9bb2	\\x230d527fc9141011ade0a99b19bb421210	mixed_body	\\x	\\x6d697865645f626f6479	f	\\x208000000119046e616d6553000000106d697865645f626f64792e3234332e32056661756c74530000000672656a65637401615300000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320162530000006f79797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131106d697865645f626f64792e3234332e32	\\x6d697865645f626f64792e3234332e32	16	\N	123	\N
63	10	failed	rejected	TegqYZjNH8QjT47vCDD52XvtU2IuDcSHJan1ls3n8SE		1	0	0	0	\N	126	\N	2026-12-26 11:38:59.478829+00	2026-12-26 11:38:59.478829+00	\\x05899108611fac23e9d7a4d8935ffcc1eaa12c7dab2b098bcecc2eb090911be0c6	\\x230daa751cd3f908978334ae2f46e79971	mixed_body	\\x	\\x6d697865645f626f6479	f	\\x20800000011a046e616d6553000000106d697865645f626f64792e3234342e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000707979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131106d697865645f626f64792e3234342e32	\\x6d697865645f626f64792e3234342e32	16	\N	125	\N
64	10	failed	rejected	6VSqv-SJ2cxVUUUa6P-ZalPA6HgTLUXxqO1YCg_wT2w		1	0	0	0	\N	128	\N	2026-12-26 11:38:59.693078+00	2026-12-26 11:38:59.693078+00	\\x054014bdabe7b7d67543b90dda5077a0e3e301ba51ce8b50a16e7c6e873d0b7863	\\x230d04aa360980642d618a00c90bc6cb5f	mixed_body	\\x	\\x6d697865645f626f6479	f	\\x20800000011f046e616d6553000000106d697865645f626f64792e3234392e32056661756c74530000000672656a65637401615300000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320162530000007579797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131106d697865645f626f64792e3234392e32	\\x6d697865645f626f64792e3234392e32	16	\N	127	\N
65	10	failed	rejected	29adjpIm8d-00Ub1HoQ4sPLypipABvC_nMbW2cEV9l0		1	0	0	0	\N	130	\N	2026-12-26 11:38:59.954252+00	2026-12-26 11:38:59.954252+00	\\x05efc32ca39ebf4dc79a071520b9e1f5e1a46deba0d0cefd20932317873312a783	\\x230dfca3e4d0bc02aa6a0cdec1be1a53af	mixed_body	\\x	\\x6d697865645f626f6479	f	\\x208000000120046e616d6553000000106d697865645f626f64792e3235302e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000767979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131106d697865645f626f64792e3235302e32	\\x6d697865645f626f64792e3235302e32	16	\N	129	\N
66	11	failed	rejected	r9SKOQnvhlPwTmbAcciYa60hv2ow3_MQDtsHVGZf8hc		1	0	0	0	\N	132	\N	2026-12-26 11:39:00.201719+00	2026-12-26 11:39:00.201719+00	\\x04000000046b2d31320000000473686f700000002080e1f05fdb8cc218efa9c8492d9026ecc9c2db4ce03a3ff1b9ece2800bc90bfc	\\x7918cbc3684541dff2f5b20353569aaa23	mixed_fields	\\x	\\x6d697865645f6669656c6473	f	\\x208000000052046e616d6553000000146d697865645f6669656c64732e73686f72742e32056661756c74530000000672656a656374016153000000046b2d31320162530000000473686f7006616d6f756e74530000000131146d697865645f6669656c64732e73686f72742e32	\\x6d697865645f6669656c64732e73686f72742e32	20	\N	131	\N
67	11	mismatch	mismatch	the key is known with other content		0	0	0	0	\N	134	\N	2026-12-26 11:39:00.325865+00	2026-12-26 11:39:00.325865+00	\\x04000000046b2d31310000000473686f70000000209cb2a1a89ede7f8566d7988b9739b20aef52ec8c980b7c98d958f487b89e6f0c	\\x7918c4d7414c2ad2536de4391dc25d2c25	mixed_fields	\\x	\\x6d697865645f6669656c6473	f	\\x208000000042046e616d6553000000156d697865645f6669656c64732e6d69736d61746368016153000000046b2d31310162530000000473686f7006616d6f756e74530000000132156d697865645f6669656c64732e6d69736d61746368	\\x6d697865645f6669656c64732e73686f72742e31	20	\N	133	\N
68	11	failed	rejected	MH0nabUhxesg1hpZyFNCXHDvqKR3tCWD2KH1eCFJ8Nc		1	0	0	0	\N	136	\N	2026-12-26 11:39:00.523214+00	2026-12-26 11:39:00.523214+00	\\x0400000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320000006f79797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797900000020d30e3715fa6b26db4d51bf4b54dd995a2a4fccb65b4019e2cdcc2e8b57f4bb1d	\\x7918cbc3684541dff2f5b20353569aaa23	mixed_fields	\\x	\\x6d697865645f6669656c6473	f	\\x20800000011b046e616d6553000000126d697865645f6669656c64732e3234332e32056661756c74530000000672656a65637401615300000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320162530000006f79797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131126d697865645f6669656c64732e3234332e32	\\x6d697865645f6669656c64732e3234332e32	18	\N	135	\N
69	11	failed	rejected	QX-huq26w05LNukx2dhQUMiIx_y1w5QwUBD7GhPNQ6k		1	0	0	0	\N	138	\N	2026-12-26 11:39:00.773877+00	2026-12-26 11:39:00.773877+00	\\x053de18b903923775bac72c46f03dab721236320db9f14476a936d187c37eb60d1	\\x7918cbc3684541dff2f5b20353569aaa23	mixed_fields	\\x	\\x6d697865645f6669656c6473	f	\\x20800000011c046e616d6553000000126d697865645f6669656c64732e3234342e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000707979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131126d697865645f6669656c64732e3234342e32	\\x6d697865645f6669656c64732e3234342e32	18	\N	137	\N
70	11	failed	rejected	sb0eajxdp7OKR73SsWSdzWWmM8eFw2TtGjGJzrJmQ9A		1	0	0	0	\N	140	\N	2026-12-26 11:39:01.057512+00	2026-12-26 11:39:01.057512+00	\\x05e4c18c1e3feef7a2929778d625f9dd876da1ef0fcd94f17f764cda65be9e68fc	\\x7918cbc3684541dff2f5b20353569aaa23	mixed_fields	\\x	\\x6d697865645f6669656c6473	f	\\x208000000121046e616d6553000000126d697865645f6669656c64732e3234392e32056661756c74530000000672656a65637401615300000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320162530000007579797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131126d697865645f6669656c64732e3234392e32	\\x6d697865645f6669656c64732e3234392e32	18	\N	139	\N
71	11	failed	rejected	ecKNNOriI7OTuEkbAxrlmo2Nx0nEwNLnDoq9T-7SDm4		1	0	0	0	\N	142	\N	2026-12-26 11:39:01.300408+00	2026-12-26 11:39:01.300409+00	\\x0527ffab3278dff293349dd1a9d1f227224be88f9b2795cd4e08c0ef2118e8ab3e	\\x7918cbc3684541dff2f5b20353569aaa23	mixed_fields	\\x	\\x6d697865645f6669656c6473	f	\\x208000000122046e616d6553000000126d697865645f6669656c64732e3235302e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000767979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131126d697865645f6669656c64732e3235302e32	\\x6d697865645f6669656c64732e3235302e32	18	\N	141	\N
72	12	failed	rejected	p2VzLbNDBHRRaDYVteYg2dvLX4HJO3NNfo0SAx2DcDw		1	0	0	0	\N	144	\N	2026-12-26 11:39:01.605983+00	2026-12-26 11:39:01.605983+00	\\x04000000046b2d31320000000473686f70000000203aff60d86d081eef1032863e4f2b8f4d4f6518b8734bb71964fcc202a44422de	\\x	mixed_none	\\x	\\x6d697865645f6e6f6e65	f	\\x208000000050046e616d6553000000126d697865645f6e6f6e652e73686f72742e32056661756c74530000000672656a656374016153000000046b2d31320162530000000473686f7006616d6f756e74530000000131126d697865645f6e6f6e652e73686f72742e32	\\x6d697865645f6e6f6e652e73686f72742e32	18	\N	143	\N
73	12	failed	rejected	IRqo9hr1-OFy0ig7_61GlJ7qtI0XC9097GTSqtBB8a0		1	0	0	0	\N	146	\N	2026-12-26 11:39:01.838922+00	2026-12-26 11:39:01.838922+00	\\x0400000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320000006f79797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797900000020dd0f43d9194f94cfedb28305c55d1fe618d8c316f7348e4ae654b96c9ac7056e	\\x	mixed_none	\\x	\\x6d697865645f6e6f6e65	f	\\x208000000119046e616d6553000000106d697865645f6e6f6e652e3234332e32056661756c74530000000672656a65637401615300000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320162530000006f79797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131106d697865645f6e6f6e652e3234332e32	\\x6d697865645f6e6f6e652e3234332e32	16	\N	145	\N
74	12	failed	rejected	A_N97beddatuARdRlzIyYHCNnHRahPKE4rHr-DKx2io		1	0	0	0	\N	148	\N	2026-12-26 11:39:02.15234+00	2026-12-26 11:39:02.15234+00	\\x059c9e7a49fd17de0616d8a8fcee449b8b6e99c35fd08c44954b3b7be9b69f0ddf	\\x	mixed_none	\\x	\\x6d697865645f6e6f6e65	f	\\x20800000011a046e616d6553000000106d697865645f6e6f6e652e3234342e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000707979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131106d697865645f6e6f6e652e3234342e32	\\x6d697865645f6e6f6e652e3234342e32	16	\N	147	\N
75	12	failed	rejected	45GYJZA9ouIbcKJtpxQbD-rcmIcwbfoGf9qBlnsd9GM		1	0	0	0	\N	150	\N	2026-12-26 11:39:02.441594+00	2026-12-26 11:39:02.441594+00	\\x0599063b67fdc6001527875241c8438ed20d09c687ae11be2769cca8d3bc4350e1	\\x	mixed_none	\\x	\\x6d697865645f6e6f6e65	f	\\x20800000011f046e616d6553000000106d697865645f6e6f6e652e3234392e32056661756c74530000000672656a65637401615300000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320162530000007579797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131106d697865645f6e6f6e652e3234392e32	\\x6d697865645f6e6f6e652e3234392e32	16	\N	149	\N
76	12	failed	rejected	yvHKC-Hu9Idg1x9WPQOl9-WC1kL4Gvkmj2a5840DLxc		1	0	0	0	\N	152	\N	2026-12-26 11:39:02.713389+00	2026-12-26 11:39:02.713389+00	\\x05a385045df60064cf5b0bd3d856c01b593db493465f2e497be56a253b868180b3	\\x	mixed_none	\\x	\\x6d697865645f6e6f6e65	f	\\x208000000120046e616d6553000000106d697865645f6e6f6e652e3235302e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000767979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131106d697865645f6e6f6e652e3235302e32	\\x6d697865645f6e6f6e652e3235302e32	16	\N	151	\N
77	13	failed	rejected	_IIUsgjkxSMmFdlC_bk29eWfnj2orZZJKVbPaQPSDAk		1	0	0	0	\N	154	\N	2026-12-26 11:39:04.20942+00	2026-12-26 11:39:04.20942+00	\\x06d7292983f29a518b7c65d8326643a52590afde0bf9069e693c340f55d390ba3e	\\x230dd7292983f29a518b7c65d8326643a5	body_body	\\x	\\x626f64795f626f6479	f	\\x208000000038046e616d655300000010626f64795f626f64792e626f64792e32056661756c74530000000672656a65637406616d6f756e7453000000013110626f64795f626f64792e626f64792e32	\\x626f64795f626f64792e626f64792e32	16	\N	153	\N
78	15	failed	rejected	ATOVPBZu4bhGLLBKDWgUyMDqJqd3HqWMITbXgVh-NXk		1	0	0	0	\N	156	\N	2026-12-26 11:39:04.469193+00	2026-12-26 11:39:04.469193+00	\\x06e283eb967c161d61c44e4aac6c0c7e945d9fd32b98213501d9e6e2872dff43e7	\\x7918cbc3684541dff2f5b20353569aaa23	body_fields	\\x	\\x626f64795f6669656c6473	f	\\x20800000003a046e616d655300000012626f64795f6669656c64732e626f64792e32056661756c74530000000672656a65637406616d6f756e7453000000013112626f64795f6669656c64732e626f64792e32	\\x626f64795f6669656c64732e626f64792e32	18	\N	155	\N
79	15	mismatch	mismatch	the key is known with other content		0	0	0	0	\N	158	\N	2026-12-26 11:39:04.596829+00	2026-12-26 11:39:04.596829+00	\\x0609c85a9dbea37c918d0e212bc24571f437e3f7ef43cb35206d2e8e99aa94b054	\\x7918c4d7414c2ad2536de4391dc25d2c25	body_fields	\\x	\\x626f64795f6669656c6473	f	\\x20800000002b046e616d655300000014626f64795f6669656c64732e6d69736d6174636806616d6f756e7453000000013214626f64795f6669656c64732e6d69736d61746368	\\x626f64795f6669656c64732e626f64792e31	18	\N	157	\N
80	14	failed	rejected	kVDVBf4-Fk0x1VwXDiZf5CP3Jlp43tQ3QgxsZ_ELIx0		1	0	0	0	\N	160	\N	2026-12-26 11:39:04.834491+00	2026-12-26 11:39:04.834491+00	\\x06795918b80b38745a787fc12738aa9cc452fc2a81cef62395f88d3bf7b203465f	\\x	body_none	\\x	\\x626f64795f6e6f6e65	f	\\x208000000038046e616d655300000010626f64795f6e6f6e652e626f64792e32056661756c74530000000672656a65637406616d6f756e7453000000013110626f64795f6e6f6e652e626f64792e32	\\x626f64795f6e6f6e652e626f64792e32	16	\N	159	\N
81	17	failed	rejected	QNoHvFWwr4Xru0EplTx0SzJgo6SckzYJDAO-qFj0qbM		1	0	0	0	\N	162	\N	2026-12-26 11:39:06.069615+00	2026-12-26 11:39:06.069615+00	\\x016b2d3132	\\x230d393e9c8bbde51c49cbe659fe3faa79	missing_body	\\x	\\x6d697373696e675f626f6479	f	\\x208000000047046e616d6553000000146d697373696e675f626f64792e676976656e2e32056661756c74530000000672656a656374016153000000046b2d313206616d6f756e74530000000131146d697373696e675f626f64792e676976656e2e32	\\x6d697373696e675f626f64792e676976656e2e32	20	\N	161	\N
82	17	failed	rejected	yTlx-LCbQ5EzSEC10lOc5fEN66wIPVBIx0MovmZh47s		1	0	0	0	\N	164	\N	2026-12-26 11:39:06.305949+00	2026-12-26 11:39:06.305949+00	\\x06fc8da20de6e90bb7851c2b4770b7d0c5ab1efd4008815bcaef4d5f697f0feaa5	\\x230dfc8da20de6e90bb7851c2b4770b7d0	missing_body	\\x	\\x6d697373696e675f626f6479	f	\\x20800000003b046e616d6553000000136d697373696e675f626f64792e626f64792e32056661756c74530000000672656a65637406616d6f756e74530000000131136d697373696e675f626f64792e626f64792e32	\\x6d697373696e675f626f64792e626f64792e32	19	\N	163	\N
83	16	failed	rejected	rQx1OIwoCJ4dJ6WqnRbN65c0QbcaKWlOmRAHAxjDGbc		1	0	0	0	\N	166	\N	2026-12-26 11:39:06.51783+00	2026-12-26 11:39:06.51783+00	\\x016b2d3132	\\x7918cbc3684541dff2f5b20353569aaa23	missing_fields	\\x	\\x6d697373696e675f6669656c6473	f	\\x208000000049046e616d6553000000166d697373696e675f6669656c64732e676976656e2e32056661756c74530000000672656a656374016153000000046b2d313206616d6f756e74530000000131166d697373696e675f6669656c64732e676976656e2e32	\\x6d697373696e675f6669656c64732e676976656e2e32	22	\N	165	\N
84	16	mismatch	mismatch	the key is known with other content		0	0	0	0	\N	168	\N	2026-12-26 11:39:06.637559+00	2026-12-26 11:39:06.637559+00	\\x016b2d3131	\\x7918c4d7414c2ad2536de4391dc25d2c25	missing_fields	\\x	\\x6d697373696e675f6669656c6473	f	\\x208000000039046e616d6553000000176d697373696e675f6669656c64732e6d69736d61746368016153000000046b2d313106616d6f756e74530000000132176d697373696e675f6669656c64732e6d69736d61746368	\\x6d697373696e675f6669656c64732e676976656e2e31	22	\N	167	\N
85	16	failed	rejected	Ri9uj6NT5Uqv7D0Jzrx-lmiQy-PBOtPaazIu0UGb3MQ		1	0	0	0	\N	170	\N	2026-12-26 11:39:06.828961+00	2026-12-26 11:39:06.828961+00	\\x068c44a8b50054f4bcfff8e532f13179a8a64ed47eaa8960f9f93b935b5e0c730c	\\x7918cbc3684541dff2f5b20353569aaa23	missing_fields	\\x	\\x6d697373696e675f6669656c6473	f	\\x20800000003d046e616d6553000000156d697373696e675f6669656c64732e626f64792e32056661756c74530000000672656a65637406616d6f756e74530000000131156d697373696e675f6669656c64732e626f64792e32	\\x6d697373696e675f6669656c64732e626f64792e32	21	\N	169	\N
86	18	failed	rejected	xV_SANFAY51mTWq6LVusWZLH0tFMBDo9Cfzmu-NABWk		1	0	0	0	\N	172	\N	2026-12-26 11:39:07.057398+00	2026-12-26 11:39:07.057398+00	\\x016b2d3132	\\x	missing_none	\\x	\\x6d697373696e675f6e6f6e65	f	\\x208000000047046e616d6553000000146d697373696e675f6e6f6e652e676976656e2e32056661756c74530000000672656a656374016153000000046b2d313206616d6f756e74530000000131146d697373696e675f6e6f6e652e676976656e2e32	\\x6d697373696e675f6e6f6e652e676976656e2e32	20	\N	171	\N
87	18	failed	rejected	TlLCZ0BFO9PWfwveqDMw_bTac6JNPufY3hAO2TRdX9s		1	0	0	0	\N	174	\N	2026-12-26 11:39:07.324264+00	2026-12-26 11:39:07.324265+00	\\x06a93ecb9e0ca5c933031dcd2e23814560175cdbd185f29ca1aeff5b8f933b4619	\\x	missing_none	\\x	\\x6d697373696e675f6e6f6e65	f	\\x20800000003b046e616d6553000000136d697373696e675f6e6f6e652e626f64792e32056661756c74530000000672656a65637406616d6f756e74530000000131136d697373696e675f6e6f6e652e626f64792e32	\\x6d697373696e675f6e6f6e652e626f64792e32	19	\N	173	\N
88	19	failed	rejected	_x_K-JpfEP9KZJGUq9tbuPyfwoHkGEY8HX8Dz1UbDzc		1	0	0	0	\N	176	\N	2026-12-26 11:39:08.35692+00	2026-12-26 11:39:08.35692+00	\\x017374617465732e6661696c6564	\\x230de0a590d86dea22ece399de271dcbff	states	\\x	\\x737461746573	f	\\xa8c00a746578742f706c61696e0000011a046e616d65530000000d7374617465732e6661696c6564056661756c74530000000672656a6563740774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040d7374617465732e6661696c6564000000005f5e1000	\\x626f64792000ff	7	\N	175	\N
89	19	waiting	retry	GRzF5VIGZlypSfqn5nsr4ApsdgdlEWAorFRcifnikbs		1	0	0	0	2026-12-26 12:39:08.495006+00	178	\N	2026-12-26 11:39:08.495046+00	2026-12-26 11:39:08.495046+00	\\x017374617465732e77616974696e67	\\x230de0a590d86dea22ece399de271dcbff	states	\\x	\\x737461746573	f	\\xa8c00a746578742f706c61696e0000011a046e616d65530000000e7374617465732e77616974696e67056661756c74530000000572657472790774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040e7374617465732e77616974696e67000000005f5e1000	\\x626f64792000ff	7	\N	177	\N
90	19	mismatch	mismatch	the key is known with other content		0	0	0	0	\N	180	\N	2026-12-26 11:39:08.645951+00	2026-12-26 11:39:08.645951+00	\\x017374617465732e646f6e65	\\x230dd9298a10d1b0735837dc4bd85dac64	states	\\x	\\x737461746573	f	\\xa8c00a746578742f706c61696e00000107046e616d65530000000b7374617465732e646f6e650774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040b7374617465732e646f6e65000000005f5e1000	\\x6f74686572	5	\N	179	\N
91	19	failed	too_large	body of 1202 bytes is over max_message_bytes = 1024		0	0	0	0	\N	182	\N	2026-12-26 11:39:08.770362+00	2026-12-26 11:39:08.770362+00	\N	\\x	states	\\x	\\x737461746573	f	\\xa8c00a746578742f706c61696e00000108046e616d65530000000c7374617465732e6c617267650774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040c7374617465732e6c61726765000000005f5e1000	\N	1202	\N	181	\N
92	19	failed	sql_error	division_by_zero (SQLSTATE 22012)	22012	1	0	0	0	\N	184	\N	2026-12-26 11:39:10.083139+00	2026-12-26 11:39:10.083139+00	\\x017374617465732e73716c5f6572726f72	\\x230de0a590d86dea22ece399de271dcbff	states	\\x	\\x737461746573	f	\\xa8c00a746578742f706c61696e00000120046e616d6553000000107374617465732e73716c5f6572726f72056661756c74530000000973716c5f6572726f720774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e6572620704107374617465732e73716c5f6572726f72000000005f5e1000	\\x626f64792000ff	7	\N	183	\N
113	35	discarded	rejected	BvNfNcw8U6qtrHhZej141N2Xpn0tLzj9DRnc566udi0		1	0	0	0	\N	229	\N	2026-12-26 11:39:26.51335+00	2026-12-26 11:39:27.277325+00	\\x016f706572617465642e656469746564	\\x230de0a590d86dea22ece399de271dcbff	operated	\\x	\\x6f70657261746564	f	\\x20800000002a046e616d65530000000f6f706572617465642e656469746564056661756c74530000000672656a6563740f6f706572617465642e656469746564	\\x626f64792000ff	7	\N	226	\N
93	19	failed	broken	the handler returned 42, which is no result		1	0	0	0	\N	186	\N	2026-12-26 11:39:10.2673+00	2026-12-26 11:39:10.2673+00	\\x017374617465732e62726f6b656e	\\x230de0a590d86dea22ece399de271dcbff	states	\\x	\\x737461746573	f	\\xa8c00a746578742f706c61696e0000011a046e616d65530000000d7374617465732e62726f6b656e056661756c74530000000662726f6b656e0774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040d7374617465732e62726f6b656e000000005f5e1000	\\x626f64792000ff	7	\N	185	\N
94	19	failed	crashed	worker exited with code 1		1	1	0	0	\N	188	\N	2026-12-26 11:39:10.861681+00	2026-12-26 11:39:10.861681+00	\\x017374617465732e6372617368	\\x230de0a590d86dea22ece399de271dcbff	states	\\x	\\x737461746573	f	\\xa8c00a746578742f706c61696e00000118046e616d65530000000c7374617465732e6372617368056661756c74530000000563726173680774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040c7374617465732e6372617368000000005f5e1000	\\x626f64792000ff	7	\N	187	\N
95	19	discarded	rejected	QBNy4OMgJSy9Xvll9MQPXhA5Sn6nD1q1LE2Sn2YnjHg		1	0	0	0	\N	191	\N	2026-12-26 11:39:11.095316+00	2026-12-26 11:39:11.367809+00	\\x017374617465732e646973636172646564	\\x230de0a590d86dea22ece399de271dcbff	states	\\x	\\x737461746573	f	\\x20800000002b046e616d6553000000107374617465732e646973636172646564056661756c74530000000672656a656374107374617465732e646973636172646564	\\x626f64792000ff	7	\N	189	\N
96	20	failed	retry	H7fRgG_jgUZB5laCb9yxGC6TuUHuk4jiFMSZRp4gL9M		1	0	0	0	\N	193	\N	2026-12-26 11:39:12.392065+00	2026-12-26 11:39:12.392066+00	\\x0168617374792e7265747279	\\x230de0a590d86dea22ece399de271dcbff	hasty	\\x	\\x6861737479	f	\\x208000000025046e616d65530000000b68617374792e7265747279056661756c74530000000572657472790b68617374792e7265747279	\\x626f64792000ff	7	\N	192	\N
97	20	failed	timed_out	canceling statement due to statement timeout (SQLSTATE 57014)	57014	1	0	0	0	\N	195	\N	2026-12-26 11:39:13.598029+00	2026-12-26 11:39:13.598029+00	\\x0168617374792e68616e67	\\x230de0a590d86dea22ece399de271dcbff	hasty	\\x	\\x6861737479	f	\\x208000000023046e616d65530000000a68617374792e68616e67056661756c74530000000468616e670a68617374792e68616e67	\\x626f64792000ff	7	\N	194	\N
98	21	failed	no_key	header:a is missing or empty		0	0	0	0	\N	197	\N	2026-12-26 11:39:14.553068+00	2026-12-26 11:39:14.553068+00	\N	\\x	keyless	\\x	\\x6b65796c657373	f	\\xa8c00a746578742f706c61696e0000010b046e616d65530000000f6b65796c6573732e6d697373696e670774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040f6b65796c6573732e6d697373696e67000000005f5e1000	\\x626f64792000ff	7	\N	196	\N
99	21	failed	unusable_key	header:a is a table, not a single value		0	0	0	0	\N	199	\N	2026-12-26 11:39:14.63287+00	2026-12-26 11:39:14.63287+00	\N	\\x	keyless	\\x	\\x6b65796c657373	f	\\x20800000001e046e616d65530000000d6b65796c6573732e7461626c65016146000000000d6b65796c6573732e7461626c65	\\x626f64792000ff	7	\N	198	\N
100	22	waiting	retry	the handler gave no reason		1	0	0	0	2026-12-26 12:39:14.752374+00	201	\N	2026-12-26 11:39:14.752548+00	2026-12-26 11:39:14.752548+00	\N	\\x	unkeyed	\\x	\\x756e6b65796564	f	\\x208000000029046e616d65530000000f756e6b657965642e77616974696e67056661756c74530000000572657472790f756e6b657965642e77616974696e67	\\x626f64792000ff	7	\N	200	\N
101	23	failed	rejected	_Wgg5GJGmaqelzAKzhG_4geyS4AKxR_sqdrF9iKQxmg		1	0	0	0	\N	203	\N	2026-12-26 11:39:15.232971+00	2026-12-26 11:39:15.232971+00	\\x01726976616c732e31	\\x230de0a590d86dea22ece399de271dcbff	rivals	\\x	\\x726976616c73	f	\\x208000000023046e616d655300000008726976616c732e31056661756c74530000000672656a65637408726976616c732e31	\\x626f64792000ff	7	\N	202	\N
102	23	failed	rejected	_Wgg5GJGmaqelzAKzhG_4geyS4AKxR_sqdrF9iKQxmg		1	0	0	0	\N	205	\N	2026-12-26 11:39:15.359876+00	2026-12-26 11:39:15.359876+00	\\x01726976616c732e31	\\x230dd9298a10d1b0735837dc4bd85dac64	rivals	\\x	\\x726976616c73	f	\\x208000000023046e616d655300000008726976616c732e31056661756c74530000000672656a65637408726976616c732e31	\\x6f74686572	5	\N	204	\N
103	28	failed	rejected	HvVWt6hM_p1My01mW5OQTcC_fsq4P58tIB1lBKa_WSE		1	0	0	0	\N	207	\N	2026-12-26 11:39:17.605599+00	2026-12-26 11:39:17.605599+00	\\x01646561642e6661696c6564	\\x230de0a590d86dea22ece399de271dcbff	dead	\\x	\\x64656164	f	\\xa8c00a746578742f706c61696e00000118046e616d65530000000b646561642e6661696c6564056661756c74530000000672656a6563740774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040b646561642e6661696c6564000000005f5e1000	\\x626f64792000ff	7	\N	206	\N
104	28	waiting	retry	lOQYNZ2-uAaHUCwyBHbvlLTPvv_des3wBekgwjAGusY		1	0	0	0	2026-12-26 12:39:17.740816+00	209	\N	2026-12-26 11:39:17.740924+00	2026-12-26 11:39:17.740924+00	\\x01646561642e77616974696e67	\\x230de0a590d86dea22ece399de271dcbff	dead	\\x	\\x64656164	f	\\xa8c00a746578742f706c61696e00000118046e616d65530000000c646561642e77616974696e67056661756c74530000000572657472790774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040c646561642e77616974696e67000000005f5e1000	\\x626f64792000ff	7	\N	208	\N
105	27	failed	rejected	g2UJZm5BSGJxZdpQue1aYCBKjZ0M0p_khc4m8M1kWSU		1	0	0	0	\N	211	\N	2026-12-26 11:39:17.987627+00	2026-12-26 11:39:17.987627+00	\\x01646561645f6f776e2e6661696c6564	\\x230de0a590d86dea22ece399de271dcbff	dead_own	\\x	\\x646561645f6f776e	f	\\xa8c00a746578742f706c61696e0000011c046e616d65530000000f646561645f6f776e2e6661696c6564056661756c74530000000672656a6563740774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040f646561645f6f776e2e6661696c6564000000005f5e1000	\\x626f64792000ff	7	\N	210	\N
106	27	waiting	retry	WFFqTzCrsg2vEJDXXo5NZunZvntf0GX-kQsAKhHT2PY		1	0	0	0	2026-12-26 12:39:18.078164+00	213	\N	2026-12-26 11:39:18.078208+00	2026-12-26 11:39:18.078208+00	\\x01646561645f6f776e2e77616974696e67	\\x230de0a590d86dea22ece399de271dcbff	dead_own	\\x	\\x646561645f6f776e	f	\\xa8c00a746578742f706c61696e0000011c046e616d655300000010646561645f6f776e2e77616974696e67056661756c74530000000572657472790774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e657262070410646561645f6f776e2e77616974696e67000000005f5e1000	\\x626f64792000ff	7	\N	212	\N
107	30	failed	daemon_crashed	the daemon, or its consumer process, ended each of the last 3 times that it ran		3	0	0	0	\N	215	\N	2026-12-26 11:39:22.573469+00	2026-12-26 11:39:22.573469+00	\\x01656e6465645f6f6674656e2e68616e67	\\x230de0a590d86dea22ece399de271dcbff	ended_often	\\x	\\x656e6465645f6f6674656e	t	\\x208000000029046e616d655300000010656e6465645f6f6674656e2e68616e67056661756c74530000000468616e6710656e6465645f6f6674656e2e68616e67	\\x626f64792000ff	7	\N	214	\N
108	31	unresolved	unknown	Z15RlLT8h8qzTLNb0dIKJvDmPfnSmepJFjusZAnPXRM		1	0	0	0	\N	217	\N	2026-12-26 11:39:23.565199+00	2026-12-26 11:39:23.565199+00	\\x016f7574736964652e68617070656e6564	\\x230de0a590d86dea22ece399de271dcbff	outside	\\x	\\x6f757473696465	f	\\x20800000002c046e616d6553000000106f7574736964652e68617070656e6564056661756c745300000007756e6b6e6f776e106f7574736964652e68617070656e6564	\\x626f64792000ff	7	\N	216	\N
109	31	unresolved	unknown	YQkgtxnmh9n4_67uKhrCqlSYeo3AmcPx0pImV-RK4Jg		1	0	0	0	\N	219	\N	2026-12-26 11:39:23.635757+00	2026-12-26 11:39:23.635757+00	\\x016f7574736964652e6c6f7374	\\x230de0a590d86dea22ece399de271dcbff	outside	\\x	\\x6f757473696465	f	\\x208000000028046e616d65530000000c6f7574736964652e6c6f7374056661756c745300000007756e6b6e6f776e0c6f7574736964652e6c6f7374	\\x626f64792000ff	7	\N	218	\N
110	33	failed	rejected	WXQbzibxKebmz-a5pZt2bzUjbrwtyr3zO5WW59C-Bus		1	0	0	0	\N	221	\N	2026-12-26 11:39:24.704568+00	2026-12-26 11:39:24.704568+00	\\x01626f6f6b696e67732e31	\\x230de0a590d86dea22ece399de271dcbff	bookings	\\x	\\x626f6f6b696e6773	f	\\x208000000032046e616d65530000000a626f6f6b696e67732e3106656e74697479530000000165056661756c74530000000672656a6563740a626f6f6b696e67732e31	\\x626f64792000ff	7	\\x0165	220	\N
111	33	waiting	behind			0	0	0	0	\N	223	\N	2026-12-26 11:39:24.831848+00	2026-12-26 11:39:24.831848+00	\\x01626f6f6b696e67732e32	\\x230de0a590d86dea22ece399de271dcbff	bookings	\\x	\\x626f6f6b696e6773	f	\\x208000000021046e616d65530000000a626f6f6b696e67732e3206656e746974795300000001650a626f6f6b696e67732e32	\\x626f64792000ff	7	\\x0165	222	\N
112	33	waiting	behind			0	0	0	0	\N	225	\N	2026-12-26 11:39:24.960551+00	2026-12-26 11:39:24.960551+00	\\x01626f6f6b696e67732e33	\\x230de0a590d86dea22ece399de271dcbff	bookings	\\x	\\x626f6f6b696e6773	f	\\x208000000021046e616d65530000000a626f6f6b696e67732e3306656e746974795300000001650a626f6f6b696e67732e33	\\x626f64792000ff	7	\\x0165	224	\N
114	35	waiting	edited			0	0	0	0	2026-12-26 11:39:27.276288+00	228	\N	2026-12-26 11:39:27.276309+00	2026-12-26 11:39:27.276309+00	\N	\\x	operated	\\x	\\x6f70657261746564	f	\\x20800000002a046e616d65530000000f6f706572617465642e656469746564056661756c74530000000672656a6563740f6f706572617465642e656469746564	\\x656469746564	6	\N	226	113
\.

COPY messaging.parked_chunk (parked, seq, data) FROM stdin;
91	0	\\x00ff787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878
\.

COPY messaging.result (consumer, key, at, content_type, data) FROM stdin;
1	\\x016b2d3131	2026-12-26 11:38:41.841713+00	text/x-name	\\x73696e676c655f626f64792e676976656e2e31
1	\\x020f8fad5bd9cb469fa165708677289501	2026-12-26 11:38:42.063063+00	text/x-name	\\x73696e676c655f626f64792e757569642e31
1	\\x01787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831	2026-12-26 11:38:42.22578+00	text/x-name	\\x73696e676c655f626f64792e3235352e31
1	\\x03750e154db0ba5f2ab03552fe694e8a1c234b54467f44675708e74e8a26dc53a5	2026-12-26 11:38:42.416894+00	text/x-name	\\x73696e676c655f626f64792e3235362e31
1	\\x0130463846414435422d443943422d343639462d413136352d373038363737323839353031	2026-12-26 11:38:42.592284+00	text/x-name	\\x73696e676c655f626f64792e75707065722d757569642e31
1	\\x01ff00c331	2026-12-26 11:38:42.782009+00	text/x-name	\\x73696e676c655f626f64792e62797465732e31
1	\\x0120612c205c20c3a431	2026-12-26 11:38:42.960356+00	text/x-name	\\x73696e676c655f626f64792e657363617065642e31
1	\\x017368613235363a303031	2026-12-26 11:38:43.153995+00	text/x-name	\\x73696e676c655f626f64792e6c696b652d612d686173682e31
2	\\x016b2d3131	2026-12-26 11:38:43.369828+00	text/x-name	\\x73696e676c655f6669656c64732e676976656e2e31
2	\\x020f8fad5bd9cb469fa165708677289501	2026-12-26 11:38:43.673375+00	text/x-name	\\x73696e676c655f6669656c64732e757569642e31
2	\\x01787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831	2026-12-26 11:38:43.8481+00	text/x-name	\\x73696e676c655f6669656c64732e3235352e31
2	\\x03750e154db0ba5f2ab03552fe694e8a1c234b54467f44675708e74e8a26dc53a5	2026-12-26 11:38:44.068158+00	text/x-name	\\x73696e676c655f6669656c64732e3235362e31
2	\\x0130463846414435422d443943422d343639462d413136352d373038363737323839353031	2026-12-26 11:38:44.280068+00	text/x-name	\\x73696e676c655f6669656c64732e75707065722d757569642e31
2	\\x01ff00c331	2026-12-26 11:38:44.507704+00	text/x-name	\\x73696e676c655f6669656c64732e62797465732e31
2	\\x0120612c205c20c3a431	2026-12-26 11:38:44.73831+00	text/x-name	\\x73696e676c655f6669656c64732e657363617065642e31
2	\\x017368613235363a303031	2026-12-26 11:38:44.970311+00	text/x-name	\\x73696e676c655f6669656c64732e6c696b652d612d686173682e31
3	\\x016b2d3131	2026-12-26 11:38:45.241309+00	text/x-name	\\x73696e676c655f6e6f6e652e676976656e2e31
3	\\x020f8fad5bd9cb469fa165708677289501	2026-12-26 11:38:45.455306+00	text/x-name	\\x73696e676c655f6e6f6e652e757569642e31
3	\\x01787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831	2026-12-26 11:38:45.688884+00	text/x-name	\\x73696e676c655f6e6f6e652e3235352e31
3	\\x03750e154db0ba5f2ab03552fe694e8a1c234b54467f44675708e74e8a26dc53a5	2026-12-26 11:38:45.887825+00	text/x-name	\\x73696e676c655f6e6f6e652e3235362e31
3	\\x0130463846414435422d443943422d343639462d413136352d373038363737323839353031	2026-12-26 11:38:46.129332+00	text/x-name	\\x73696e676c655f6e6f6e652e75707065722d757569642e31
3	\\x01ff00c331	2026-12-26 11:38:46.364122+00	text/x-name	\\x73696e676c655f6e6f6e652e62797465732e31
3	\\x0120612c205c20c3a431	2026-12-26 11:38:46.563246+00	text/x-name	\\x73696e676c655f6e6f6e652e657363617065642e31
3	\\x017368613235363a303031	2026-12-26 11:38:46.77429+00	text/x-name	\\x73696e676c655f6e6f6e652e6c696b652d612d686173682e31
4	\\x04000000046b2d31310000000473686f70	2026-12-26 11:38:47.928631+00	text/x-name	\\x6c6973745f626f64792e73686f72742e31
4	\\x0400000003ff003100000005612c20625c	2026-12-26 11:38:48.163341+00	text/x-name	\\x6c6973745f626f64792e62797465732e31
4	\\x0580a3bcd15e215e0cdbb9d062895f2d4014d1396158f925f38e8613cfafe20174	2026-12-26 11:38:48.417008+00	text/x-name	\\x6c6973745f626f64792e6c6f6e672e31
4	\\x040000000300003100000003000161	2026-12-26 11:38:48.686943+00	text/x-name	\\x6c6973745f626f64792e6c696b652d6c656e677468732e31
4	\\x04000000647878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783100000093797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	2026-12-26 11:38:48.906676+00	text/x-name	\\x6c6973745f626f64792e3234372e31
4	\\x0550f950179927d898bdcfc7deb68901f2270f47a65cbb06987d354de7aa6a843b	2026-12-26 11:38:49.140879+00	text/x-name	\\x6c6973745f626f64792e3234382e31
4	\\x05e56802e5ae68b828d15336ada84d8dad3c900d7acfb62260e69bb281f2c58a99	2026-12-26 11:38:49.399136+00	text/x-name	\\x6c6973745f626f64792e3235312e31
4	\\x05cd63f0a160c434810c1bd61b5fb88cd8c95a27520d8fcd2e89c66ae6c51cabfd	2026-12-26 11:38:49.651084+00	text/x-name	\\x6c6973745f626f64792e3235322e31
4	\\x05c11f1f51062ab13b69509f080df23292b704039184e519b20b1c68cf03f85037	2026-12-26 11:38:49.843965+00	text/x-name	\\x6c6973745f626f64792e36353533342e31
4	\\x050c73079fa62cd120a1f648c2c6861937edfc70432566ee47f61ba5f7ad6e0d9e	2026-12-26 11:38:49.935586+00	text/x-name	\\x6c6973745f626f64792e36353533352e31
4	\\x05343f297da9e884a42987a24f4945780d37c9b63e0d3a1bb59e3ccdc165ead73c	2026-12-26 11:38:50.015741+00	text/x-name	\\x6c6973745f626f64792e37303030302e31
6	\\x04000000046b2d31310000000473686f70	2026-12-26 11:38:50.119578+00	text/x-name	\\x6c6973745f6669656c64732e73686f72742e31
6	\\x0400000003ff003100000005612c20625c	2026-12-26 11:38:50.42909+00	text/x-name	\\x6c6973745f6669656c64732e62797465732e31
6	\\x0580a3bcd15e215e0cdbb9d062895f2d4014d1396158f925f38e8613cfafe20174	2026-12-26 11:38:50.663508+00	text/x-name	\\x6c6973745f6669656c64732e6c6f6e672e31
6	\\x040000000300003100000003000161	2026-12-26 11:38:50.878079+00	text/x-name	\\x6c6973745f6669656c64732e6c696b652d6c656e677468732e31
6	\\x04000000647878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783100000093797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	2026-12-26 11:38:51.080891+00	text/x-name	\\x6c6973745f6669656c64732e3234372e31
6	\\x0550f950179927d898bdcfc7deb68901f2270f47a65cbb06987d354de7aa6a843b	2026-12-26 11:38:51.288022+00	text/x-name	\\x6c6973745f6669656c64732e3234382e31
6	\\x05e56802e5ae68b828d15336ada84d8dad3c900d7acfb62260e69bb281f2c58a99	2026-12-26 11:38:51.449064+00	text/x-name	\\x6c6973745f6669656c64732e3235312e31
6	\\x05cd63f0a160c434810c1bd61b5fb88cd8c95a27520d8fcd2e89c66ae6c51cabfd	2026-12-26 11:38:51.631173+00	text/x-name	\\x6c6973745f6669656c64732e3235322e31
6	\\x05c11f1f51062ab13b69509f080df23292b704039184e519b20b1c68cf03f85037	2026-12-26 11:38:51.778798+00	text/x-name	\\x6c6973745f6669656c64732e36353533342e31
6	\\x050c73079fa62cd120a1f648c2c6861937edfc70432566ee47f61ba5f7ad6e0d9e	2026-12-26 11:38:51.908642+00	text/x-name	\\x6c6973745f6669656c64732e36353533352e31
6	\\x05343f297da9e884a42987a24f4945780d37c9b63e0d3a1bb59e3ccdc165ead73c	2026-12-26 11:38:52.024443+00	text/x-name	\\x6c6973745f6669656c64732e37303030302e31
5	\\x04000000046b2d31310000000473686f70	2026-12-26 11:38:52.116103+00	text/x-name	\\x6c6973745f6e6f6e652e73686f72742e31
5	\\x0400000003ff003100000005612c20625c	2026-12-26 11:38:52.346618+00	text/x-name	\\x6c6973745f6e6f6e652e62797465732e31
5	\\x0580a3bcd15e215e0cdbb9d062895f2d4014d1396158f925f38e8613cfafe20174	2026-12-26 11:38:52.541607+00	text/x-name	\\x6c6973745f6e6f6e652e6c6f6e672e31
5	\\x040000000300003100000003000161	2026-12-26 11:38:52.768054+00	text/x-name	\\x6c6973745f6e6f6e652e6c696b652d6c656e677468732e31
5	\\x04000000647878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783100000093797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	2026-12-26 11:38:53.05492+00	text/x-name	\\x6c6973745f6e6f6e652e3234372e31
5	\\x0550f950179927d898bdcfc7deb68901f2270f47a65cbb06987d354de7aa6a843b	2026-12-26 11:38:53.301016+00	text/x-name	\\x6c6973745f6e6f6e652e3234382e31
5	\\x05e56802e5ae68b828d15336ada84d8dad3c900d7acfb62260e69bb281f2c58a99	2026-12-26 11:38:53.498977+00	text/x-name	\\x6c6973745f6e6f6e652e3235312e31
5	\\x05cd63f0a160c434810c1bd61b5fb88cd8c95a27520d8fcd2e89c66ae6c51cabfd	2026-12-26 11:38:53.729261+00	text/x-name	\\x6c6973745f6e6f6e652e3235322e31
5	\\x05c11f1f51062ab13b69509f080df23292b704039184e519b20b1c68cf03f85037	2026-12-26 11:38:53.998427+00	text/x-name	\\x6c6973745f6e6f6e652e36353533342e31
5	\\x050c73079fa62cd120a1f648c2c6861937edfc70432566ee47f61ba5f7ad6e0d9e	2026-12-26 11:38:54.111884+00	text/x-name	\\x6c6973745f6e6f6e652e36353533352e31
5	\\x05343f297da9e884a42987a24f4945780d37c9b63e0d3a1bb59e3ccdc165ead73c	2026-12-26 11:38:54.22468+00	text/x-name	\\x6c6973745f6e6f6e652e37303030302e31
9	\\x04000000052f73686f70000000046b2d3131	2026-12-26 11:38:55.662227+00	text/x-name	\\x6576656e745f626f64792e73686f72742e31
9	\\x05e4fb2f6e0fef9dd27a97666bcf6603ccda38bcc3f075cb0898b99d062328061b	2026-12-26 11:38:55.892749+00	text/x-name	\\x6576656e745f626f64792e3234392e31
9	\\x05306f55f3bf509562055159dc8cc03a7bbedbe12d95e59baeacf6c910a2061cc6	2026-12-26 11:38:56.129358+00	text/x-name	\\x6576656e745f626f64792e6c6f6e672e31
7	\\x04000000052f73686f70000000046b2d3131	2026-12-26 11:38:56.376694+00	text/x-name	\\x6576656e745f6669656c64732e73686f72742e31
7	\\x05e4fb2f6e0fef9dd27a97666bcf6603ccda38bcc3f075cb0898b99d062328061b	2026-12-26 11:38:56.722596+00	text/x-name	\\x6576656e745f6669656c64732e3234392e31
7	\\x05306f55f3bf509562055159dc8cc03a7bbedbe12d95e59baeacf6c910a2061cc6	2026-12-26 11:38:56.923532+00	text/x-name	\\x6576656e745f6669656c64732e6c6f6e672e31
8	\\x04000000052f73686f70000000046b2d3131	2026-12-26 11:38:57.158443+00	text/x-name	\\x6576656e745f6e6f6e652e73686f72742e31
8	\\x05e4fb2f6e0fef9dd27a97666bcf6603ccda38bcc3f075cb0898b99d062328061b	2026-12-26 11:38:57.340327+00	text/x-name	\\x6576656e745f6e6f6e652e3234392e31
8	\\x05306f55f3bf509562055159dc8cc03a7bbedbe12d95e59baeacf6c910a2061cc6	2026-12-26 11:38:57.563165+00	text/x-name	\\x6576656e745f6e6f6e652e6c6f6e672e31
10	\\x04000000046b2d31310000000473686f7000000020352e81287dcfdfd8ba494b592aec8e09f2078b1d01d16b450dcdf8d57a7b01ed	2026-12-26 11:38:58.904196+00	text/x-name	\\x6d697865645f626f64792e73686f72742e31
10	\\x0400000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878310000006f797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979000000204997c6b3b5082c28d75599fe9354bb48ada1dde788941a7728251ead9f043a70	2026-12-26 11:38:59.151155+00	text/x-name	\\x6d697865645f626f64792e3234332e31
10	\\x05145c0b55563a590f9657e7dbaa728cf82eb0001275200ff166122cd3a766162f	2026-12-26 11:38:59.36507+00	text/x-name	\\x6d697865645f626f64792e3234342e31
10	\\x053bb6d4b8d1d7fdff60be2145649e6fa3ee48630b9d15df2af79c4140490dc6df	2026-12-26 11:38:59.568295+00	text/x-name	\\x6d697865645f626f64792e3234392e31
10	\\x0510767af4fd4229fc0f77c358084430d6607f7ab1461a63611f926b0a9eceef09	2026-12-26 11:38:59.818478+00	text/x-name	\\x6d697865645f626f64792e3235302e31
11	\\x04000000046b2d31310000000473686f70000000209cb2a1a89ede7f8566d7988b9739b20aef52ec8c980b7c98d958f487b89e6f0c	2026-12-26 11:39:00.053247+00	text/x-name	\\x6d697865645f6669656c64732e73686f72742e31
11	\\x0400000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878310000006f79797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797900000020a563db35bae374c08469bc93fcf3e30c97d5fc42bec271e1efc02bafdcabce52	2026-12-26 11:39:00.414094+00	text/x-name	\\x6d697865645f6669656c64732e3234332e31
11	\\x052287c46e6cef5afad651e5121be9b76fb89a5cfe9199b7cc425edf3973636d59	2026-12-26 11:39:00.645515+00	text/x-name	\\x6d697865645f6669656c64732e3234342e31
11	\\x0549d86237cead3174a1a35e4dc5ec81b44e4295329da6d509be7f8c4a5c47185c	2026-12-26 11:39:00.872284+00	text/x-name	\\x6d697865645f6669656c64732e3234392e31
11	\\x0545a275c606c25f97d7407cc20c80d2efbb569929e6c5e4a5217f0cac4dcccc14	2026-12-26 11:39:01.180094+00	text/x-name	\\x6d697865645f6669656c64732e3235302e31
12	\\x04000000046b2d31310000000473686f7000000020e8484e49abf31b6621d38b846cf551e5f82d1397c2637ac8d6f51ab3eb517879	2026-12-26 11:39:01.444278+00	text/x-name	\\x6d697865645f6e6f6e652e73686f72742e31
12	\\x0400000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878310000006f797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979000000204b0ef9ef76bc48abf971bfd436335ad04a646b13fecbbe9e38d96c25610d7b1d	2026-12-26 11:39:01.684454+00	text/x-name	\\x6d697865645f6e6f6e652e3234332e31
12	\\x05a49df62fd134e7d69b3e1246fc36ba3b92f5f7a5cd64786a7012c0339d9fe7bb	2026-12-26 11:39:01.967309+00	text/x-name	\\x6d697865645f6e6f6e652e3234342e31
12	\\x051918f64e9181db2d0aa8529a1797c1d4150735cc95cd4f2b92588068ad99050d	2026-12-26 11:39:02.31473+00	text/x-name	\\x6d697865645f6e6f6e652e3234392e31
12	\\x055bf315e37f1f634d3a727b824f53ae5429496c834b41d4a99be0f667bc64db7a	2026-12-26 11:39:02.571457+00	text/x-name	\\x6d697865645f6e6f6e652e3235302e31
13	\\x06c68ee8543da2c19d0bde3e3e2813b6f6c15405a34e83c14a60247ce76e2be857	2026-12-26 11:39:04.052813+00	text/x-name	\\x626f64795f626f64792e626f64792e31
15	\\x0609c85a9dbea37c918d0e212bc24571f437e3f7ef43cb35206d2e8e99aa94b054	2026-12-26 11:39:04.311602+00	text/x-name	\\x626f64795f6669656c64732e626f64792e31
14	\\x062112d2eed2831a1594c22df386ad818286b25444a1e8d8bcc5c36074e64a1fb5	2026-12-26 11:39:04.729233+00	text/x-name	\\x626f64795f6e6f6e652e626f64792e31
17	\\x016b2d3131	2026-12-26 11:39:05.959528+00	text/x-name	\\x6d697373696e675f626f64792e676976656e2e31
17	\\x06e16d89043846d26ac1d0fb097a7130a7343d1e45fd3bc198df5e8b03c2a7e94c	2026-12-26 11:39:06.169423+00	text/x-name	\\x6d697373696e675f626f64792e626f64792e31
16	\\x016b2d3131	2026-12-26 11:39:06.408431+00	text/x-name	\\x6d697373696e675f6669656c64732e676976656e2e31
16	\\x06eaca3a11a0262c627b49e9d12d09c363737161e86fefe53c7f9291e4003d412c	2026-12-26 11:39:06.715044+00	text/x-name	\\x6d697373696e675f6669656c64732e626f64792e31
18	\\x016b2d3131	2026-12-26 11:39:06.91313+00	text/x-name	\\x6d697373696e675f6e6f6e652e676976656e2e31
18	\\x06c0a8356af517cb9282ca52e4dcb1f6a1768a10d14df85bf2d1ae5f48a1a89000	2026-12-26 11:39:07.170319+00	text/x-name	\\x6d697373696e675f6e6f6e652e626f64792e31
19	\\x017374617465732e646f6e65	2026-12-26 11:39:08.236385+00	text/x-name	\\x7374617465732e646f6e65
24	\\x016b6565705f31642e646f6e65	2026-12-26 11:39:16.198834+00	text/x-name	\\x6b6565705f31642e646f6e65
25	\\x016b6565705f3330642e646f6e65	2026-12-26 11:39:16.330709+00	text/x-name	\\x6b6565705f3330642e646f6e65
26	\\x016b6565705f666f72657665722e646f6e65	2026-12-26 11:39:16.49441+00	text/x-name	\\x6b6565705f666f72657665722e646f6e65
28	\\x01646561642e646f6e65	2026-12-26 11:39:17.470276+00	text/x-name	\\x646561642e646f6e65
27	\\x01646561645f6f776e2e646f6e65	2026-12-26 11:39:17.827979+00	text/x-name	\\x646561645f6f776e2e646f6e65
31	\\x016f7574736964652e646f6e65	2026-12-26 11:39:23.408072+00	text/x-name	\\x6f7574736964652e646f6e65
32	\\x0176657273696f6e732e35	2026-12-26 11:39:24.550776+00	text/x-name	\\x76657273696f6e732e35
36	\\x017061757365642e646f6e65	2026-12-26 11:39:26.382911+00	text/x-name	\\x7061757365642e646f6e65
37	\\x016b2d31	2026-12-26 11:39:27.370684+00		\\x6b2d31
37	\\x020f8fad5bd9cb469fa16570867728950e	2026-12-26 11:39:27.414736+00		\\x30663866616435622d643963622d343639662d613136352d373038363737323839353065
37	\\x0385e62acd750c4eb56b7b6a1d66dca5bfaac5f062608a1a893410d0288936c09a	2026-12-26 11:39:27.44553+00		\\x78787878787878787878787878787878787878787878787878787878787878787878787878787878
37	\\x016772c3bc6e2c205c	2026-12-26 11:39:27.464044+00		\\x6772c3bc6e2c205c
38	\\x0161736b65642e646f6e65	2026-12-26 11:39:28.201866+00	text/x-name	\\x61736b65642e646f6e65
\.

COPY messaging.room (filler) FROM stdin;
\.

COPY messaging.started (consumer, key, fingerprint, count, life, at) FROM stdin;
29	\\x01656e6465642e68616e67	\\x230de0a590d86dea22ece399de271dcbff	3	8635832716661827898	2026-12-26 11:39:20.261753+00
\.

COPY messaging.stream (consumer, queue, next_offset, mark, marked_at) FROM stdin;
34	stream	3	-1674245436310150420	3
\.

SELECT pg_catalog.setval('messaging.action_id_seq', 5, true);

SELECT pg_catalog.setval('messaging.consumer_id_seq', 38, true);

SELECT pg_catalog.setval('messaging.outbox_id_seq', 7, true);

SELECT pg_catalog.setval('messaging.parked_id_seq', 114, true);

SELECT pg_catalog.setval('messaging.parked_token', 229, true);

ALTER TABLE ONLY messaging.action
    ADD CONSTRAINT action_pkey PRIMARY KEY (id);

ALTER TABLE ONLY messaging.consumer
    ADD CONSTRAINT consumer_name_key UNIQUE (name);

ALTER TABLE ONLY messaging.consumer
    ADD CONSTRAINT consumer_pkey PRIMARY KEY (id);

ALTER TABLE ONLY messaging.entity
    ADD CONSTRAINT entity_pkey PRIMARY KEY (consumer, entity);

ALTER TABLE ONLY messaging.in_progress
    ADD CONSTRAINT in_progress_pkey PRIMARY KEY (consumer, key);

ALTER TABLE ONLY messaging.inbox
    ADD CONSTRAINT inbox_pkey PRIMARY KEY (consumer, key);

ALTER TABLE ONLY messaging.migration
    ADD CONSTRAINT migration_pkey PRIMARY KEY (version);

ALTER TABLE ONLY messaging.outbox_lease
    ADD CONSTRAINT outbox_lease_pkey PRIMARY KEY (broker);

ALTER TABLE ONLY messaging.outbox
    ADD CONSTRAINT outbox_pkey PRIMARY KEY (id);

ALTER TABLE ONLY messaging.parked_chunk
    ADD CONSTRAINT parked_chunk_pkey PRIMARY KEY (parked, seq);

ALTER TABLE ONLY messaging.parked
    ADD CONSTRAINT parked_pkey PRIMARY KEY (id);

ALTER TABLE ONLY messaging.result
    ADD CONSTRAINT result_pkey PRIMARY KEY (consumer, key);

ALTER TABLE ONLY messaging.started
    ADD CONSTRAINT started_pkey PRIMARY KEY (consumer, key, fingerprint);

ALTER TABLE ONLY messaging.stream
    ADD CONSTRAINT stream_pkey PRIMARY KEY (consumer, queue);

CREATE INDEX outbox_due ON messaging.outbox USING btree (broker, next_at, id);

CREATE INDEX outbox_order ON messaging.outbox USING btree (broker, order_key, id) WHERE (order_key IS NOT NULL);

CREATE UNIQUE INDEX outbox_parked ON messaging.outbox USING btree (parked) WHERE (parked IS NOT NULL);

CREATE INDEX parked_discarded ON messaging.parked USING btree (consumer, changed_at) WHERE (state = 'discarded'::text);

CREATE INDEX parked_due ON messaging.parked USING btree (consumer, next_at) WHERE (state = 'waiting'::text);

CREATE INDEX parked_entity ON messaging.parked USING btree (consumer, entity, place) WHERE ((entity IS NOT NULL) AND (state <> ALL (ARRAY['mismatch'::text, 'discarded'::text])));

CREATE INDEX parked_held ON messaging.parked USING btree (consumer) WHERE (state <> 'discarded'::text);

CREATE UNIQUE INDEX parked_key ON messaging.parked USING btree (consumer, key, fingerprint) WHERE (key IS NOT NULL);

CREATE INDEX parked_never_run ON messaging.parked USING btree (consumer, next_at) WHERE ((state = 'waiting'::text) AND (reason = 'redelivered'::text) AND (attempts = 0));

CREATE TRIGGER parked_done AFTER DELETE ON messaging.parked FOR EACH ROW WHEN ((old.entity IS NOT NULL)) EXECUTE FUNCTION messaging.wake_next();

CREATE TRIGGER parked_failed AFTER INSERT ON messaging.parked FOR EACH ROW WHEN ((new.state = ANY (ARRAY['failed'::text, 'mismatch'::text]))) EXECUTE FUNCTION messaging.write_dead_letter();

CREATE TRIGGER parked_settled AFTER UPDATE OF state, entity ON messaging.parked FOR EACH ROW WHEN (((old.entity IS NOT NULL) AND ((new.state = ANY (ARRAY['mismatch'::text, 'discarded'::text])) OR (new.entity IS DISTINCT FROM old.entity)))) EXECUTE FUNCTION messaging.wake_next();

CREATE TRIGGER parked_state AFTER UPDATE OF state ON messaging.parked FOR EACH ROW WHEN ((((old.state = ANY (ARRAY['failed'::text, 'mismatch'::text])) <> (new.state = ANY (ARRAY['failed'::text, 'mismatch'::text]))) AND (old.state <> 'discarded'::text))) EXECUTE FUNCTION messaging.write_dead_letter();

CREATE TRIGGER parked_unresolved BEFORE INSERT OR UPDATE OF state ON messaging.parked FOR EACH ROW WHEN ((new.state = 'failed'::text)) EXECUTE FUNCTION messaging.mark_unresolved();

ALTER TABLE ONLY messaging.outbox
    ADD CONSTRAINT outbox_parked_fkey FOREIGN KEY (parked) REFERENCES messaging.parked(id) ON DELETE CASCADE;

ALTER TABLE ONLY messaging.parked_chunk
    ADD CONSTRAINT parked_chunk_parked_fkey FOREIGN KEY (parked) REFERENCES messaging.parked(id) ON DELETE CASCADE;

ALTER TABLE ONLY messaging.parked
    ADD CONSTRAINT parked_consumer_fkey FOREIGN KEY (consumer) REFERENCES messaging.consumer(id);

ALTER TABLE ONLY messaging.result
    ADD CONSTRAINT result_consumer_key_fkey FOREIGN KEY (consumer, key) REFERENCES messaging.inbox(consumer, key) ON DELETE CASCADE;

