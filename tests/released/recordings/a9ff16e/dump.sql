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

CREATE FUNCTION messaging.accept_consumer(p_identity text, p_entry text, p_vhost text, p_queue text, p_key_rule text, p_fingerprint_rule text) RETURNS void
    LANGUAGE sql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  SELECT "messaging".accept_entry(p_entry, p_identity, NULL, NULL, p_vhost, p_queue, p_key_rule, p_fingerprint_rule, NULL)
$$;

CREATE FUNCTION messaging.accept_consumer(p_name text, p_cluster text, p_places text[], p_vhost text, p_queue text, p_key_rule text, p_fingerprint_rule text, p_keep_s bigint) RETURNS void
    LANGUAGE sql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
  SELECT "messaging".accept_entry($1, $1, $2, $3, $4, $5, $6, $7, $8)
$_$;

CREATE FUNCTION messaging.accept_entry(p_entry text, p_name text, p_cluster text, p_places text[], p_vhost text, p_queue text, p_key_rule text, p_fingerprint_rule text, p_keep_s bigint) RETURNS void
    LANGUAGE sql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  -- A consumer of the function claim has no entry yet.  With a queue, claim knows that a daemon runs it.
  UPDATE "messaging".consumer SET vhost = p_vhost, queue = p_queue, has_own_entry = p_entry = p_name
  WHERE name = p_name AND queue = '';
  UPDATE "messaging".consumer
  SET key_rule = p_key_rule, fingerprint_rule = p_fingerprint_rule, keep_s = coalesce(p_keep_s, keep_s),
      accepted_at = clock_timestamp(),
      rekeyed_at = CASE WHEN (key_rule, fingerprint_rule) = (p_key_rule, p_fingerprint_rule) THEN rekeyed_at
        ELSE clock_timestamp() END
  WHERE name = p_name;
  UPDATE "messaging".consumer
  SET cluster = CASE WHEN p_places IS NULL THEN cluster ELSE p_cluster END,
      places = "messaging".all_places(places, p_places), vhost = p_vhost, queue = p_queue
  WHERE name = p_name AND name = p_entry AND has_own_entry;
  UPDATE "messaging".consumer_entry e
  SET cluster = CASE WHEN p_places IS NULL THEN e.cluster ELSE p_cluster END,
      places = "messaging".all_places(e.places, p_places), vhost = p_vhost, queue = p_queue
  FROM "messaging".consumer c WHERE c.name = p_name AND e.consumer = c.id AND e.entry = p_entry;
  SELECT "messaging".record_action('accept', id, p_detail => format('vhost %s, queue %s, key %s, fingerprint %s, keep %s s',
    p_vhost, p_queue, key_rule, fingerprint_rule, keep_s))
  FROM "messaging".consumer WHERE name = p_name
$$;

CREATE FUNCTION messaging.accept_old_name(p_name text, p_vhost text, p_queue text) RETURNS text
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  v_consumer integer := "messaging".renamed_to(p_name, p_vhost, p_queue);
BEGIN
  IF v_consumer IS NOT NULL THEN
    PERFORM "messaging".record_action('accept', v_consumer, p_detail => 'a new consumer may be ' || p_name);
  END IF;
  RETURN (SELECT c.name FROM "messaging".consumer c WHERE c.id = v_consumer);
END $$;

CREATE FUNCTION messaging.accept_routes(p_name text, p_routes bytea) RETURNS void
    LANGUAGE sql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  UPDATE "messaging".consumer SET routes = p_routes, rekeyed_at = clock_timestamp() WHERE name = p_name
$$;

CREATE FUNCTION messaging.add_history_counts(p_ids int8multirange) RETURNS int8multirange
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  v_counted int8multirange;
BEGIN
  WITH minutes AS (
    SELECT h.consumer, date_bin('1 min', h.at, 'epoch') AS at, max(h.expires_at) AS expires_at,
      count(*) FILTER (WHERE h.outcome = 'done') AS done,
      count(*) FILTER (WHERE h.outcome IN ('stale', 'superseded')) AS skipped,
      count(*) FILTER (WHERE h.outcome = 'done' AND h.attempts > 1) AS retried,
      count(*) FILTER (WHERE h.outcome IN ('sent', 'cancelled')) AS sent,
      coalesce(sum(h.finished_at - h.at) FILTER (WHERE h.outcome = 'done'), '0') AS took,
      range_agg(int8range(h.id, h.id + 1)) AS ids
    FROM unnest(p_ids) r, LATERAL (
      SELECT x.id, x.consumer, x.at, x.finished_at, x.expires_at, x.outcome, x.attempts FROM "messaging".history x
      WHERE x.id >= lower(r) AND x.id < upper(r) OFFSET 0) h
    GROUP BY 1, 2),
  added AS (
    INSERT INTO "messaging".history_count AS c (step_s, consumer, at, expires_at, done, skipped, retried, sent, took)
    SELECT l.step_s, m.consumer, b.at, max(least(m.expires_at, b.at + l.keep)), sum(m.done), sum(m.skipped), sum(m.retried),
      sum(m.sent), sum(m.took)
    FROM minutes m, (VALUES (60, interval '2 days'), (3600, '46 days'), (86400, NULL)) l (step_s, keep),
      date_bin(l.step_s * interval '1 s', m.at, 'epoch') b (at)
    GROUP BY 1, 2, 3
    ON CONFLICT (step_s, at, consumer) DO UPDATE SET expires_at = greatest(c.expires_at, excluded.expires_at),
      done = c.done + excluded.done, skipped = c.skipped + excluded.skipped, retried = c.retried + excluded.retried,
      sent = c.sent + excluded.sent, took = c.took + excluded.took)
  SELECT range_agg(r) INTO v_counted FROM minutes m, unnest(m.ids) r;
  RETURN coalesce(v_counted, '{}');
END $$;

CREATE FUNCTION messaging.adopt_key(p_parked bigint, p_token bigint, p_key bytea, p_fingerprint bytea) RETURNS text
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  v_consumer integer;
BEGIN
  SELECT x.consumer INTO v_consumer FROM "messaging".parked x
  WHERE x.id = p_parked AND x.state || '' = 'waiting' AND x.token = p_token FOR UPDATE;
  IF NOT FOUND THEN
    RETURN 'dropped';
  ELSIF NOT pg_try_advisory_xact_lock("messaging".key_lock(v_consumer, p_key)) THEN
    RETURN 'busy';
  END IF;
  RETURN replace("messaging".change_key(p_parked, p_key, p_fingerprint), 'kept', 'busy');
END $$;

CREATE FUNCTION messaging.adopt_rate(p_consumer integer, p_rules integer, p_interval interval) RETURNS void
    LANGUAGE sql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET jit TO 'off'
    AS $$
  WITH changed AS (
    UPDATE "messaging".group_limit x SET free_at = clock_timestamp() + p_interval WHERE x.ctid = ANY (ARRAY(
      SELECT g.ctid FROM "messaging".group_limit g
      WHERE g.consumer = p_consumer AND g.begun IS DISTINCT FROM 0 AND g.free_at > clock_timestamp() + p_interval
      FOR UPDATE SKIP LOCKED))
    RETURNING x.name, x.free_at)
  INSERT INTO "messaging".group_turn (at, rules, name) SELECT c.free_at, p_rules, c.name FROM changed c
$$;

CREATE FUNCTION messaging.all_places(p_places text[], q_places text[]) RETURNS text[]
    LANGUAGE sql IMMUTABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  SELECT array_agg(DISTINCT x ORDER BY x) FROM unnest(p_places || q_places) x
$$;

CREATE FUNCTION messaging.allow_repetition(p_consumer integer, p_key bytea) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
BEGIN
  IF EXISTS (SELECT FROM "messaging".in_progress x WHERE x.consumer = p_consumer AND x.key = p_key AND x.effect = 'failed') THEN
    UPDATE "messaging".in_progress x SET effect = 'denied' WHERE x.consumer = p_consumer AND x.key = p_key AND x.effect = 'failed';
    PERFORM "messaging".remark('its program has committed work, and runs again from its beginning');
  END IF;
END $$;

CREATE FUNCTION messaging.are_comparable(a bytea, b bytea) RETURNS boolean
    LANGUAGE plpgsql IMMUTABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  RETURN a = b OR
    (nullif(("messaging".fingerprint_parts(a)).rule, '\x0000') = nullif(("messaging".fingerprint_parts(b)).rule, '\x0000'))
      IS NOT FALSE;
END $$;

CREATE FUNCTION messaging.are_rules_in_use(p_rules integer, p_patience_ms bigint) RETURNS boolean
    LANGUAGE sql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  UPDATE "messaging".rules SET asked_at = clock_timestamp() WHERE id = (
    SELECT r.id FROM "messaging".rules r WHERE r.id = p_rules AND r.daemons <> '{}' AND r.asked_at IS NULL
    FOR UPDATE SKIP LOCKED);
  SELECT r.daemons <> '{}' AND (r.asked_at < clock_timestamp() - p_patience_ms * interval '1 ms') IS NOT TRUE
  FROM "messaging".rules r WHERE r.id = p_rules
$$;

CREATE FUNCTION messaging.begin_attempts(p_consumer integer, p_keys bytea[], p_fingerprints bytea[], p_locks bigint[], p_entity bytea, p_token bigint, p_lease_ms bigint, p_backend integer, p_is_retry boolean, p_by_inbox boolean, p_repeats boolean) RETURNS TABLE(verdict text, is_interrupted boolean, committed_at text, result bytea, content_type text, n bigint)
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  c_locked  CONSTANT boolean[] := ARRAY(SELECT pg_try_advisory_xact_lock(l) FROM unnest(p_locks) l);
  c_until   CONSTANT timestamptz := clock_timestamp() + p_lease_ms * interval '1 ms';
  c_backend CONSTANT integer := CASE p_backend WHEN pg_backend_pid() THEN p_backend ELSE 0 END;
  c_entity  CONSTANT bytea := "messaging".entity_lease_key(p_entity);
  v_others  bigint[];
BEGIN
  PERFORM set_config('idle_session_timeout', '0', false) WHERE c_backend <> 0; -- The idle session is a sign of life.
  WITH opened AS (
    INSERT INTO "messaging".in_progress AS x (consumer, key, fingerprint, token, until, effect, began_at, backend, entity_key)
    SELECT p_consumer, t.key, t.fingerprint, p_token + t.o - 1, c_until, 'none', now(), c_backend, c_entity
    FROM unnest(p_keys, p_fingerprints, c_locked) WITH ORDINALITY t (key, fingerprint, is_locked, o)
    WHERE t.is_locked AND
      (SELECT true FROM "messaging".inbox i WHERE i.consumer = p_consumer AND i.key = t.key) IS NULL AND
      (SELECT true FROM "messaging".parked p WHERE p.consumer = p_consumer AND p.key = t.key LIMIT 1) IS NULL
    ON CONFLICT DO NOTHING RETURNING x.token - p_token + 1 AS o)
  SELECT ARRAY(SELECT generate_subscripts(p_keys, 1) EXCEPT SELECT k.o FROM opened k) INTO v_others;
  FOREACH n IN ARRAY v_others LOOP
    SELECT * INTO verdict, is_interrupted, committed_at
    FROM "messaging".review_attempt(p_consumer, p_keys[n], p_fingerprints[n], p_repeats) WHERE c_locked[n];
    IF NOT c_locked[n] OR
      p_by_inbox AND EXISTS (SELECT FROM "messaging".inbox x WHERE x.consumer = p_consumer AND x.key = p_keys[n]) OR
      NOT p_is_retry AND EXISTS (
        SELECT FROM "messaging".parked x WHERE x.consumer = p_consumer AND x.key = p_keys[n] AND x.fingerprint = p_fingerprints[n])
    THEN
      verdict := 'busy';
    ELSIF verdict = 'free' THEN
      INSERT INTO "messaging".in_progress (consumer, key, fingerprint, token, until, effect, began_at, backend, entity_key)
      VALUES (p_consumer, p_keys[n], p_fingerprints[n], p_token + n - 1, c_until, 'none', now(), c_backend, c_entity)
      ON CONFLICT (consumer, key) DO UPDATE
      SET fingerprint = excluded.fingerprint, token = excluded.token, until = c_until, effect = 'none', began_at = now(),
          backend = c_backend, entity_key = c_entity;
    END IF;
    RETURN NEXT;
  END LOOP;
END $$;

CREATE FUNCTION messaging.begin_command(p_command text, p_id bigint) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  v_this CONSTANT text := concat(p_command, ' ', statement_timestamp());
BEGIN
  PERFORM set_config('inboxd.remark', '', true);
  IF current_setting('inboxd.command', true) IS DISTINCT FROM v_this THEN
    PERFORM set_config('inboxd.command', v_this, true),
      set_config('inboxd.first_token', nextval('"messaging".parked_token')::text, true);
  END IF;
  RETURN EXISTS (
    SELECT FROM "messaging".parked x
    WHERE x.id = p_id AND x.token > current_setting('inboxd.first_token')::bigint AND x.xmin = pg_current_xact_id()::xid AND
      (x.state || '' = 'discarded') = (p_command = 'discard'));
END $$;

CREATE FUNCTION messaging.begin_forgetting(p_consumers bigint[]) RETURNS boolean
    LANGUAGE sql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  SELECT set_config('synchronous_commit', 'off', true) IS NOT NULL AND
    pg_try_advisory_xact_lock(hashtext(p_consumers::text), '"messaging".inbox'::regclass::integer)
$$;

CREATE FUNCTION messaging.begin_job(p_name text, p_key text, p_fingerprint text, p_token bigint, p_lease_ms bigint, p_backend integer) RETURNS text
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  j    record := "messaging".find_job(p_name, p_key);
  v_at timestamptz := (SELECT x.committed_at FROM "messaging".in_progress x WHERE x.consumer = j.consumer AND x.key = j.key);
BEGIN
  IF NOT "messaging".claim(p_name, p_key, p_fingerprint) THEN
    RETURN NULL;
  END IF;
  PERFORM set_config('idle_session_timeout', '0', false) WHERE p_backend <> 0;
  j := "messaging".find_job(p_name, p_key);
  WITH claimed AS (DELETE FROM "messaging".inbox x WHERE x.consumer = j.consumer AND x.key = j.key RETURNING x.fingerprint)
  INSERT INTO "messaging".in_progress (consumer, key, fingerprint, token, effect, began_at, backend, committed_at, until)
  SELECT j.consumer, j.key, c.fingerprint, p_token, 'none', now(), p_backend, v_at,
    clock_timestamp() + CASE p_backend WHEN 0 THEN p_lease_ms * interval '1 ms' ELSE interval '1 year' END
  FROM claimed c;
  RETURN concat_ws(':', j.consumer, p_token, encode(j.key, 'hex'));
END $$;

CREATE FUNCTION messaging.begin_stream(p_consumer integer, p_queue text, p_start_s bigint, OUT start_s bigint, OUT is_new boolean) RETURNS record
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  IF to_timestamp(p_start_s) > clock_timestamp() AND
    NOT EXISTS (SELECT FROM "messaging".stream s WHERE s.consumer = p_consumer AND s.queue = p_queue) THEN
    RETURN;
  END IF;
  INSERT INTO "messaging".stream (consumer, queue, next_offset, start_at)
  VALUES (p_consumer, p_queue, 0, coalesce(to_timestamp(p_start_s), clock_timestamp())) ON CONFLICT DO NOTHING;
  is_new := FOUND;
  SELECT floor(extract(epoch FROM s.start_at)) INTO start_s FROM "messaging".stream s
  WHERE s.consumer = p_consumer AND s.queue = p_queue AND s.next_offset = 0 AND s.marked_at IS NULL;
END $$;


SET default_tablespace = '';

SET default_table_access_method = heap;

CREATE TABLE messaging.group_turn (
    at timestamp with time zone NOT NULL,
    rules integer NOT NULL,
    name bytea NOT NULL
);

ALTER TABLE ONLY messaging.group_turn REPLICA IDENTITY FULL;

COMMENT ON TABLE messaging.group_turn IS 'when to look at a group again; the earliest row of a group counts';

CREATE FUNCTION messaging.begin_turns(p_consumer integer, p_rules integer, p_most integer) RETURNS messaging.group_turn[]
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  c_now   CONSTANT timestamptz := clock_timestamp();
  t       "messaging".group_turn;
  v_turns "messaging".group_turn[] := '{}';
  v_seen  bytea[] := '{}';
BEGIN
  FOR t IN SELECT * FROM "messaging".group_turn x WHERE x.rules = p_rules AND x.at <= c_now ORDER BY x.at LOOP
    CONTINUE WHEN t.name = ANY (v_seen);
    v_seen := v_seen || t.name;
    CONTINUE WHEN NOT pg_try_advisory_xact_lock("messaging".group_lock(p_consumer, t.name));
    v_turns := v_turns || t;
    EXIT WHEN cardinality(v_turns) = p_most;
  END LOOP;
  DELETE FROM "messaging".group_turn x WHERE x.name = ANY (ARRAY(SELECT u.name FROM unnest(v_turns) u)) AND x.rules + 0 = p_rules;
  RETURN v_turns;
END $$;

CREATE FUNCTION messaging.cancel_timeout(name text) RETURNS boolean
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  v_row     tid;
  v_history bigint;
BEGIN
  IF (octet_length(name) <= 255 AND name <> '') IS NOT TRUE THEN
    RAISE EXCEPTION 'the name of a timeout must have 1 to 255 bytes' USING ERRCODE = 'invalid_parameter_value';
  ELSIF "messaging".current_cause() ? 'withholds' THEN -- A replay without follow-ups leaves timeouts as they are.
    RETURN EXISTS (SELECT FROM "messaging".outbox_delayed d WHERE d.name = cancel_timeout.name COLLATE "C");
  END IF;
  LOOP
    DELETE FROM "messaging".outbox_delayed d WHERE d.name = cancel_timeout.name COLLATE "C" RETURNING d.history INTO v_history;
    IF FOUND THEN
      IF v_history IS NOT NULL THEN
        UPDATE "messaging".history h SET outcome = 'cancelled', finished_at = clock_timestamp() WHERE h.id = v_history;
      END IF;
      RETURN true;
    END IF;
    -- The delete misses a row that is newer than its snapshot, but an insert conflicts with that row.  Above READ
    -- COMMITTED the conflict is a serialization failure.
    INSERT INTO "messaging".outbox_delayed (name, broker, due_at, exchange, routing_key, properties, body)
    VALUES (name, '', 'infinity', '', '', '{}', '') ON CONFLICT DO NOTHING RETURNING ctid INTO v_row;
    IF FOUND THEN
      DELETE FROM "messaging".outbox_delayed d WHERE d.ctid = v_row;
      RETURN false;
    END IF;
  END LOOP;
END $$;

CREATE FUNCTION messaging.catalog_facts(p_functions text, OUT has_cached_sequences boolean, OUT has_deferrable boolean, OUT has_deferred boolean, OUT is_ambiguous boolean, OUT immediate_names text, OUT catching integer, OUT functions text) RETURNS record
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET jit TO 'off'
    AS $$
DECLARE
  -- This pattern leads from WHEN to one of its conditions.  Only a comment between them may have a semicolon.
  v_when CONSTANT text := '\mwhen\M(?:[^;]|--[^\n]*\n|/\*(?:[^*]|\*+[^*/])*\*+/)*\m';
BEGIN
  has_cached_sequences := EXISTS (SELECT FROM pg_catalog.pg_sequence WHERE seqcache > 1);

  -- SET CONSTRAINTS takes all constraints of a schema that have the name, and needs the right to use that schema.
  SELECT count(*) > 0, coalesce(bool_or(k.is_any_deferred), false),
    coalesce(bool_or(k.is_any_deferred OR NOT has_schema_privilege(k.schema, 'USAGE')) FILTER (WHERE k.is_any_immediate), false),
    string_agg(format('%s.%I', k.schema::regnamespace, k.name), ', ' ORDER BY k.schema, k.name) FILTER (WHERE k.is_any_immediate)
  INTO has_deferrable, has_deferred, is_ambiguous, immediate_names
  FROM (SELECT connamespace, conname, pg_catalog.bool_or(condeferred) AS is_any_deferred, pg_catalog.bool_or(NOT condeferred) AS is_any_immediate, pg_catalog.bool_or(condeferred AND contype = 't') AS is_deferred_trigger FROM pg_catalog.pg_constraint WHERE condeferrable AND NOT pg_catalog.pg_is_other_temp_schema(connamespace) GROUP BY 1, 2) k (schema, name);
  is_ambiguous := is_ambiguous AND has_deferred;

  SELECT count(*) || ' ' || pg_catalog.sum(pg_catalog.hashtid(ctid)::bigint + xmin::text::bigint) INTO functions
  FROM pg_proc p WHERE p.oid >= 16384;
  IF functions = p_functions THEN
    RETURN;
  END IF;

  -- A function in SQL may contain a DO.  In other languages, whatever catches errors may catch all of them.
  SELECT coalesce(max(CASE
      WHEN l.lanname NOT IN ('plpgsql', 'sql') THEN CASE WHEN f.source ~ '\m(except|catch|eval|try|x?pcall|rescue)\M' THEN 2 END
      WHEN strpos(f.source, 'exception') = 0 OR strpos(f.source, 'when') = 0 THEN 0
      WHEN f.source ~ (v_when || '(query_canceled|operator_intervention|57014|57000)\M') THEN 2
      WHEN f.source ~ (v_when || '(others|lock_not_available|object_not_in_prerequisite_state|55p03|55000)\M') THEN 1
    END), 0)
  INTO catching
  FROM (
    SELECT p.prolang, lower(p.prosrc COLLATE "C") AS source FROM pg_proc p
    WHERE p.oid >= 16384 AND p.proname <> 'catalog_facts' AND
      (p.proname NOT IN ('create_partitions', 'forget_history') OR -- No handler calls these functions of inboxd.
        strpos(p.prosrc, '.partition_name(') = 0) OFFSET 0) f
  JOIN pg_language l ON l.oid = f.prolang AND (l.lanispl OR l.lanname = 'sql');
END $$;

CREATE FUNCTION messaging.cause_of_attempt(p_cause jsonb) RETURNS jsonb
    LANGUAGE plpgsql STRICT
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  c_token  CONSTANT bigint := p_cause ->> 'token';
  c_last   CONSTANT text[] := string_to_array(current_setting('inboxd.last_number', true), ' ');
  v_number bigint := CASE WHEN c_last[1] = c_token::text THEN c_last[2]::bigint ELSE 0 END;
BEGIN
  WHILE p_cause ? 'seed' LOOP
    v_number := v_number - 1;
    BEGIN
      CONTINUE WHEN NOT pg_try_advisory_xact_lock(hashint8extended(c_token, v_number));
      INSERT INTO "messaging".commit_mark (token, number, at) VALUES (c_token, v_number, clock_timestamp());
      PERFORM set_config('inboxd.last_number', c_token || ' ' || v_number, false);
      RETURN p_cause || jsonb_build_object('seed', (p_cause ->> 'seed') || v_number);
    EXCEPTION WHEN unique_violation THEN
    END;
  END LOOP;
  RETURN p_cause;
END $$;

CREATE FUNCTION messaging.caused_properties(p_cause jsonb, p_which text, p_own jsonb) RETURNS jsonb
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  v_hash text := left(encode(sha256(convert_to((p_cause ->> 'seed') || p_which, 'UTF8')), 'hex'), 32);
  v_id   uuid := overlay(overlay(v_hash PLACING '8' FROM 13) PLACING '8' FROM 17);
BEGIN
  RETURN jsonb_build_object('message_id', coalesce(v_id, gen_random_uuid()), 'delivery_mode', 2) || p_own ||
    jsonb_build_object('headers', coalesce(p_cause -> 'headers', '{}') || coalesce(p_own -> 'headers', '{}') ||
      coalesce(p_cause -> 'resend', '{}'));
END $$;

CREATE FUNCTION messaging.chain_cause(p_consumer text, p_key text, p_at timestamp with time zone) RETURNS jsonb
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET jit TO 'off'
    AS $$
DECLARE
  c_selection CONSTANT jsonb := jsonb_build_object('key', p_key, 'consumer', coalesce(
    (SELECT c.name FROM "messaging".consumer c WHERE c.name = p_consumer),
    (SELECT min(c.name) FROM "messaging".consumer c WHERE p_consumer = ANY ("messaging".names_of(c.name))), p_consumer));
BEGIN
  RETURN coalesce((
    SELECT to_jsonb(m) FROM "messaging".select_messages(c_selection, 20, 0) m
    ORDER BY m.at > p_at, m.state <> 'done', m.replay IS NOT NULL, m.at DESC LIMIT 1), c_selection || '{"state": "unknown"}');
END $$;

CREATE FUNCTION messaging.chain_effects(p_consumer text, p_key text, p_most integer) RETURNS jsonb[]
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  c_cause CONSTANT text[] := ARRAY["messaging".term(':cause', p_key)];
  c_from  CONSTANT text[] := ARRAY(SELECT "messaging".term(':from', n) FROM unnest("messaging".names_of(p_consumer)) n);
BEGIN
  RETURN ARRAY(
    WITH caused AS MATERIALIZED (
      SELECT 'parked' AS kind, p.id, p.terms, p.attempts, p.properties, NULL AS message_id FROM "messaging".parked p
      WHERE p.terms @> c_cause UNION ALL
      SELECT 'history', h.id, h.terms, h.attempts, h.properties, h.message_id FROM "messaging".history h
      WHERE h.terms @> c_cause LIMIT 10000),
    received AS MATERIALIZED (SELECT * FROM caused c WHERE c.terms && c_from AND c.attempts IS NOT NULL LIMIT p_most)
    SELECT (SELECT to_jsonb(v) FROM "messaging".timeline_row(m.kind, m.id) v) FROM (
      SELECT r.kind, r.id FROM received r UNION ALL
      SELECT s.kind, s.id FROM caused s, convert_to(s.message_id, 'UTF8') i
      WHERE s.terms && c_from AND s.attempts IS NULL AND NOT EXISTS ( -- AMQP puts a byte with the length before an id.
        SELECT FROM received r WHERE position(set_byte('\x00', 0, length(i)) || i IN r.properties) > 0)
      LIMIT p_most) m);
END $$;

CREATE FUNCTION messaging.change_key(p_parked bigint, p_key bytea, p_fingerprint bytea) RETURNS text
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  r        "messaging".parked;
  v_other  "messaging".parked;
  v_lease  "messaging".in_progress;
  v_called "messaging".parked;
  v_stored bytea;
BEGIN
  SELECT * INTO r FROM "messaging".parked x WHERE x.id = p_parked;
  v_called := r;
  WHILE v_called.key IS NULL AND v_called.original IS NOT NULL LOOP
    SELECT * INTO v_called FROM "messaging".parked x WHERE x.id = v_called.original;
  END LOOP;
  SELECT * INTO v_lease FROM "messaging".in_progress x
  WHERE x.consumer = r.consumer AND x.key = v_called.key AND "messaging".are_comparable(x.fingerprint, v_called.fingerprint) AND
    NOT "messaging".fingerprints_differ(x.fingerprint, v_called.fingerprint);
  IF FOUND AND p_key = r.key THEN
    UPDATE "messaging".in_progress x SET fingerprint = p_fingerprint WHERE x.consumer = r.consumer AND x.key = r.key;
  ELSIF FOUND THEN
    v_lease.called_key := coalesce(v_lease.called_key, v_called.key);
    IF r.key IS NOT NULL AND (
      EXISTS (SELECT FROM "messaging".inbox x WHERE x.consumer = r.consumer AND x.key = p_key) OR
      EXISTS (SELECT FROM "messaging".in_progress x
        WHERE x.consumer = r.consumer AND x.key = p_key AND coalesce(x.called_key, x.key) <> v_lease.called_key)) THEN
      RETURN 'kept';
    END IF;
    v_lease.key := p_key;
    v_lease.fingerprint := p_fingerprint;
    INSERT INTO "messaging".in_progress SELECT v_lease.* ON CONFLICT DO NOTHING;
    DELETE FROM "messaging".in_progress x WHERE x.consumer = r.consumer AND x.key = r.key AND
      NOT EXISTS (SELECT FROM "messaging".copies_of(r.id) c WHERE c.id <> r.id);
  END IF;

  v_stored := "messaging".stored_fingerprint(
    r.consumer, p_key, p_fingerprint, r.exchange, r.routing_key, r.properties, "messaging".parked_body(r.id), r.id);
  SELECT * INTO v_other FROM "messaging".parked x
  WHERE x.consumer = r.consumer AND x.key = p_key AND x.fingerprint = v_stored AND x.id <> r.id;
  IF FOUND AND r.state = 'discarded' THEN
    p_key := NULL;
  ELSIF v_other.state = 'discarded' OR v_other.id < r.id AND r.original IS NOT NULL THEN -- An edit replaces older rows.
    UPDATE "messaging".parked x SET key = NULL, state = 'discarded', next_at = NULL WHERE x.id = v_other.id;
  ELSIF FOUND THEN
    UPDATE "messaging".parked x SET place = r.place WHERE x.id = v_other.id AND x.entity = r.entity AND x.place > r.place;
    UPDATE "messaging".parked x SET key = NULL WHERE x.id = r.id; -- Else wake_next would treat the old key as done.
    DELETE FROM "messaging".parked x WHERE x.id = r.id;
    PERFORM "messaging".make_due(v_other.id) WHERE r.state = 'waiting' AND v_other.state = 'failed';
    RETURN 'present';
  END IF;
  UPDATE "messaging".parked x SET key = p_key, fingerprint = v_stored WHERE x.id = r.id;
  RETURN 'parked';
END $$;

CREATE FUNCTION messaging.choose_outbox(p_broker text, p_token bigint, p_lease_ms bigint, p_held bigint[], p_most integer, p_are_failing boolean, OUT ids bigint[], OUT has_more boolean, OUT waits_for bigint) RETURNS record
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  c_followers CONSTANT integer := 1000;
  c_lease     CONSTANT interval := p_lease_ms * interval '1 millisecond';
  c_first     CONSTANT bigint := (
    SELECT o.id FROM "messaging".outbox o WHERE o.broker = p_broker AND o.next_at <= now() ORDER BY o.next_at, o.id LIMIT 1);
  c_is_delayed_due CONSTANT boolean := "messaging".is_delayed_due(p_broker);
  v_followers bigint[] := '{}';
  v_id        bigint;
  v_head      bigint;
BEGIN
  ids := '{}';
  has_more := false;
  IF p_lease_ms = 0 OR (c_first IS NULL AND NOT c_is_delayed_due) THEN
    DELETE FROM "messaging".outbox_lease l WHERE l.broker = p_broker AND l.token = p_token;
    RETURN;
  END IF;
  -- A lease that ends much later than a new one was given before the clock was set back.
  INSERT INTO "messaging".outbox_lease AS l (broker, token, until) VALUES (p_broker, p_token, clock_timestamp() + c_lease)
  ON CONFLICT (broker) DO UPDATE SET token = excluded.token, until = excluded.until
    WHERE l.token = excluded.token OR l.until NOT BETWEEN clock_timestamp() AND clock_timestamp() + c_lease + '1 minute';
  IF NOT FOUND THEN
    waits_for := c_first;
    RETURN;
  ELSIF c_is_delayed_due THEN
    PERFORM "messaging".release_delayed(p_broker, p_most);
  END IF;
  FOR v_id, v_head IN
    SELECT o.id, CASE WHEN o.order_key IS NOT NULL THEN (
      SELECT e.id FROM "messaging".outbox e WHERE e.broker = p_broker AND e.order_key BETWEEN o.order_key AND o.order_key
      ORDER BY e.order_key, e.id LIMIT 1) END
    FROM "messaging".outbox o
    WHERE o.broker = p_broker AND o.next_at <= now() AND o.id NOT IN (SELECT unnest(p_held))
    ORDER BY o.next_at, o.id LIMIT p_most + c_followers
  LOOP
    EXIT WHEN cardinality(ids) = p_most OR cardinality(v_followers) = c_followers;
    IF v_id <> v_head THEN
      v_followers := v_followers || v_id;
    ELSE
      ids := ids || v_id;
    END IF;
  END LOOP;
  -- If release_delayed has skipped all that is due, the caller must not ask again at once.
  has_more := c_is_delayed_due AND ids <> '{}';
  IF v_followers <> '{}' THEN
    UPDATE "messaging".outbox o SET next_at = now() + interval '5 minutes'
    WHERE o.id = ANY (ARRAY(SELECT x.id FROM "messaging".outbox x WHERE x.id = ANY (v_followers) FOR UPDATE SKIP LOCKED));
    has_more := has_more OR (FOUND AND (c_is_delayed_due OR cardinality(v_followers) = c_followers));
  END IF;
  IF cardinality(v_followers) = c_followers OR (p_are_failing AND cardinality(ids) = p_most AND p_most > 0) THEN
    ids := ARRAY(
      SELECT t.id FROM unnest(
        ("messaging".newest_outbox(p_broker, p_held))[:p_most / 2] ||
        "messaging".overtake_outbox(p_broker, p_held, (p_most + 1) / 2) || ids) WITH ORDINALITY t (id, n)
      GROUP BY t.id ORDER BY min(t.n) LIMIT p_most);
  END IF;
END $$;

CREATE FUNCTION messaging.claim(consumer text, key text, fingerprint text DEFAULT NULL::text) RETURNS boolean
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
DECLARE
  v_key         bytea := "messaging".key_of(nullif(key, ''));
  v_hash        bytea := sha256(convert_to(fingerprint, 'UTF8'));
  v_fingerprint bytea;
  v_consumer    integer;
  v_queue       text;
  v_known       bytea;
  v_command     cid;
BEGIN
  IF v_key IS NULL THEN
    RAISE EXCEPTION 'the key must not be NULL or empty' USING ERRCODE = 'invalid_parameter_value';
  END IF;
  LOOP
    SELECT c.id, c.queue, coalesce(CASE c.key_form WHEN 1 THEN '\x01' || substr(v_hash, 1, 16)
      ELSE substr(sha256('body'), 1, 2) || substr(v_hash, 1, 15) END, '')
    INTO v_consumer, v_queue, v_fingerprint FROM "messaging".consumer c WHERE c.name = claim.consumer;
    EXIT WHEN FOUND;
    IF (consumer COLLATE "C" ~ '^[A-Za-z0-9_.-]{1,63}$') IS NOT TRUE THEN
      RAISE EXCEPTION 'the name of a consumer has 1 to 63 letters, digits, "_", "." and "-"'
        USING ERRCODE = 'invalid_parameter_value';
    END IF;
    INSERT INTO "messaging".consumer (name, vhost, queue, key_rule, fingerprint_rule, keep_s)
    VALUES (consumer, '', '', 'claim()', 'body', 0) ON CONFLICT DO NOTHING;
  END LOOP;
  -- A daemon should find the key busy, and not wait for it.  But a load may claim more keys than the server has locks.
  -- The insert decides in any case.
  IF v_queue <> '' AND NOT "messaging".has_many_locks() THEN
    PERFORM pg_advisory_xact_lock("messaging".key_lock(v_consumer, v_key));
  END IF;
  LOOP
    INSERT INTO "messaging".inbox (consumer, key, fingerprint)
    VALUES (v_consumer, v_key, v_fingerprint) ON CONFLICT DO NOTHING RETURNING cmin INTO v_command;
    EXIT WHEN FOUND;
    SELECT i.fingerprint INTO v_known FROM "messaging".inbox i WHERE i.consumer = v_consumer AND i.key = v_key;
    EXIT WHEN FOUND; -- otherwise it was old, and has just been deleted
  END LOOP;
  IF v_queue <> '' THEN
    PERFORM "messaging".count_lock(v_command);
  END IF;
  -- A daemon commits that row, then inserts the inbox row, and then calls.  So no call begins after our insert.
  IF EXISTS (SELECT FROM "messaging".in_progress i WHERE i.consumer = v_consumer AND i.key = v_key) THEN
    DELETE FROM "messaging".in_progress i -- A job with real commits may run again.
    WHERE i.consumer = v_consumer AND i.key = v_key AND i.began_at IS NOT NULL AND i.backend IS NULL AND i.effect = 'denied';
    IF NOT FOUND THEN
      RAISE EXCEPTION 'consumer "%" has the key "%" in progress', consumer, "messaging".key_text(v_key)
        USING ERRCODE = 'object_in_use', HINT = 'its effect may have happened; try again later';
    END IF;
  END IF;
  IF v_command IS NOT NULL THEN
    RETURN true;
  END IF;
  IF "messaging".fingerprints_differ(v_known, v_fingerprint) THEN
    RAISE EXCEPTION 'consumer "%" knows the key "%" with other content', consumer, "messaging".key_text(v_key)
      USING ERRCODE = 'integrity_constraint_violation', HINT = 'other content needs a key of its own';
  END IF;
  -- The earlier commit may not be on the disk or on the standbys yet.  Now the caller's COMMIT waits for both.
  PERFORM pg_logical_emit_message(true, 'inboxd', '');
  RETURN false;
END $_$;

CREATE FUNCTION messaging.claim_entities(p_consumer integer, p_entities bytea[], p_locks bigint[], p_rule text, p_parked bigint[], p_last bigint[]) RETURNS TABLE(state integer, version bigint)
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  v_locked boolean[] := ARRAY(SELECT pg_try_advisory_xact_lock(l) FROM unnest(p_locks) l);
BEGIN
  RETURN QUERY
  SELECT
    CASE WHEN NOT t.is_locked THEN 1 ELSE coalesce((
      SELECT CASE WHEN t.last IS NULL AND clock_timestamp() - CASE p.token WHEN p.run_token THEN p.changed_at ELSE p.next_at END
        BETWEEN '0' AND '500 ms' THEN 3 ELSE 2 END
      FROM "messaging".parked p
      WHERE p.consumer = p_consumer AND p.entity = t.entity AND p.state NOT IN ('mismatch', 'discarded') AND
        p.id <> ALL (p_parked) AND p.place < CASE WHEN t.last IS NULL THEN 9223372036854775807
          ELSE (SELECT x.place FROM "messaging".parked x WHERE x.id = t.last) END
      ORDER BY p.place LIMIT 1), 0) END,
    (SELECT e.version FROM "messaging".entity e WHERE e.consumer = p_consumer AND e.entity = t.entity AND e.rule = p_rule)
  FROM unnest(p_entities, v_locked, p_last) WITH ORDINALITY t (entity, is_locked, last, n) ORDER BY t.n;
END $$;

CREATE FUNCTION messaging.claim_parked(p_ids bigint[], p_tokens bigint[]) RETURNS SETOF bigint
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
BEGIN
  RETURN QUERY SELECT t.n FROM unnest(p_ids, p_tokens) WITH ORDINALITY t (id, token, n) WHERE (
    SELECT (SELECT true FROM "messaging".parked o WHERE o.consumer = p.consumer AND o.key = p.key AND o.id <> p.id LIMIT 1) IS NULL
    FROM "messaging".parked p WHERE p.id = t.id AND p.token = t.token AND p.state || '' = 'waiting'
    FOR UPDATE SKIP LOCKED) IS NOT TRUE;
END $$;

CREATE FUNCTION messaging.close_attempt(p_consumer integer, p_key bytea, p_token bigint, p_effect text) RETURNS boolean
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  r    "messaging".in_progress;
  v_at timestamptz;
BEGIN
  SELECT * INTO r FROM "messaging".in_progress x
  WHERE x.consumer = p_consumer AND x.key = p_key AND x.token = p_token AND x.backend IS NOT NULL FOR UPDATE;
  IF NOT FOUND THEN
    UPDATE "messaging".in_progress x SET effect = p_effect, is_undecided = false
    WHERE x.consumer = p_consumer AND x.key = p_key AND x.token = p_token AND x.is_undecided AND x.effect = 'unknown' AND
      x.began_at IS NOT NULL AND p_effect IN ('unknown', 'denied');
    RETURN false;
  END IF;
  WITH gone AS (DELETE FROM "messaging".commit_mark m WHERE m.token = p_token RETURNING m.number, m.at)
  SELECT min(g.at) INTO v_at FROM gone g WHERE g.number > 0;
  DELETE FROM "messaging".in_progress x WHERE x.consumer = p_consumer AND x.key = r.entity_key AND x.token = p_token;
  IF coalesce(r.committed_at, v_at) IS NULL AND r.effect <> 'done' AND NOT r.was_unknown THEN
    DELETE FROM "messaging".in_progress x WHERE x.consumer = p_consumer AND x.key = p_key;
  ELSE
    UPDATE "messaging".in_progress x
    SET backend = NULL, until = clock_timestamp(), committed_at = coalesce(x.committed_at, v_at),
        effect = CASE WHEN x.effect <> 'none' THEN x.effect WHEN v_at IS NULL THEN 'denied' ELSE coalesce(p_effect, 'unknown') END,
        is_undecided = p_effect IS NULL
    WHERE x.consumer = p_consumer AND x.key = p_key;
  END IF;
  RETURN v_at IS NOT NULL AND r.effect = 'none';
END $$;

CREATE FUNCTION messaging.close_guard() RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  v_guard refcursor := 'inboxd_guard';
BEGIN
  CLOSE v_guard;
EXCEPTION WHEN invalid_cursor_name THEN
  RETURN;
END $$;

CREATE FUNCTION messaging.compare_rules(p_rules integer, p_other integer, OUT keys_differ boolean, OUT orders_differ boolean) RETURNS record
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  SELECT (a.since > c.rekeyed_at) <> (coalesce(b.since, '-infinity') > c.rekeyed_at) IS TRUE,
    b.id IS NOT NULL AND (a.definition -> 'entity', a.definition ? 'version') IS DISTINCT FROM
      (b.definition -> 'entity', b.definition ? 'version')
  INTO keys_differ, orders_differ
  FROM "messaging".rules a JOIN "messaging".consumer c ON c.id = a.consumer LEFT JOIN "messaging".rules b ON b.id = p_other
  WHERE a.id = p_rules;
END $$;

CREATE FUNCTION messaging.complete_attempts(p_consumer integer, p_keys bytea[]) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  v_tokens   bigint[];
  v_entities bytea[];
BEGIN
  WITH gone AS (
    DELETE FROM "messaging".in_progress x WHERE x.consumer = p_consumer AND x.key = ANY (p_keys) RETURNING x.token, x.entity_key)
  SELECT array_agg(g.token), array_agg(g.entity_key) INTO v_tokens, v_entities FROM gone g;
  DELETE FROM "messaging".commit_mark m WHERE m.token = ANY (v_tokens);
  DELETE FROM "messaging".in_progress x WHERE x.consumer = p_consumer AND x.key = ANY (v_entities) AND x.token = ANY (v_tokens);
END $$;

CREATE FUNCTION messaging.complete_leases(p_consumer integer, p_keys bytea[], p_entities bytea[]) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
BEGIN
  DELETE FROM "messaging".in_progress x WHERE x.consumer = p_consumer AND x.key = ANY (p_keys);
  FOR i IN 1 .. cardinality(p_entities) LOOP
    DELETE FROM "messaging".in_progress x
    WHERE x.consumer = p_consumer AND x.key = "messaging".entity_lease_key(p_entities[i]) AND x.fingerprint = p_keys[i];
  END LOOP;
END $$;

CREATE FUNCTION messaging.contents_up_to(p_id bigint) RETURNS TABLE(id bigint)
    LANGUAGE plpgsql ROWS 2
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  r        record;
  v_copies CONSTANT bigint[] :=
    ARRAY(SELECT c.id FROM "messaging".copies_of(p_id) c WHERE c.state <> 'discarded' ORDER BY 1 DESC);
BEGIN
  SELECT x.consumer, x.key, x.state <> 'mismatch' AND "messaging".is_by_inbox(x.rules) AS has_older INTO r
  FROM "messaging".parked x WHERE x.id = p_id;
  RETURN QUERY SELECT unnest(v_copies) UNION
  SELECT x.id FROM "messaging".parked x
  WHERE r.has_older AND x.consumer = r.consumer AND x.key = r.key AND x.id + 0 < v_copies[1] AND
    x.state || '' = 'waiting';
END $$;

CREATE FUNCTION messaging.copies_of(p_id bigint) RETURNS TABLE(id bigint, state text, changed_at timestamp with time zone)
    LANGUAGE plpgsql ROWS 2
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  r record;
BEGIN
  SELECT x.consumer, x.key, "messaging".plain_fingerprint(x.fingerprint) AS fingerprint, x.state, x.changed_at INTO r
  FROM "messaging".parked x WHERE x.id = p_id;
  RETURN QUERY VALUES (p_id, r.state, r.changed_at) UNION ALL
  SELECT x.id, x.state, x.changed_at FROM "messaging".parked x
  WHERE x.consumer = r.consumer AND x.key = r.key AND x.id <> p_id AND
    x.fingerprint BETWEEN r.fingerprint AND r.fingerprint || decode(repeat('ff', 32), 'hex') AND
    "messaging".plain_fingerprint(x.fingerprint) = r.fingerprint;
END $$;

CREATE FUNCTION messaging.count_crash(p_parked bigint, p_token bigint, p_reason text, p_detail text, p_attempts_max integer, p_crashes_max integer, p_delay_ms bigint) RETURNS text
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  r        "messaging".parked;
  v_failed boolean;
BEGIN
  SELECT * INTO r FROM "messaging".parked x WHERE x.id = p_parked AND x.state || '' = 'waiting' AND x.token = p_token;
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
      lane = 'retry', last_outcome = 'failed', token = nextval('"messaging".parked_token'), changed_at = clock_timestamp()
  WHERE x.id = p_parked
  RETURNING x.state INTO r.state;
  RETURN CASE WHEN v_failed THEN r.state ELSE 'parked' END;
END $$;

CREATE FUNCTION messaging.count_history(p_most bigint) RETURNS boolean
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  v_after bigint;
  v_first bigint;
  v_last  bigint;
  v_ids   int8multirange;
  v_more  boolean := false;
BEGIN
  IF NOT pg_try_advisory_xact_lock('"messaging".history_cursor'::regclass::integer, 0) THEN
    RETURN false;
  END IF;
  v_after := coalesce((SELECT c.id FROM "messaging".history_cursor c), 0);
  v_first := (SELECT h.id FROM "messaging".history h WHERE h.id > v_after ORDER BY h.id LIMIT 1);
  IF v_first IS NOT NULL THEN
    v_ids := "messaging".add_history_counts(int8multirange(int8range(v_first, v_first + p_most)));
    v_last := coalesce(upper(v_ids) - 1, v_first);
    v_ids := int8multirange(int8range(v_after, v_last, '(]')) - v_ids;
    INSERT INTO "messaging".history_gap SELECT v_after, v_ids, "messaging".history_writers() WHERE NOT isempty(v_ids);
    INSERT INTO "messaging".history_cursor (id) VALUES (v_last) ON CONFLICT (is_only) DO UPDATE SET id = excluded.id;
    v_more := (SELECT h.id FROM "messaging".history h ORDER BY h.id DESC LIMIT 1) >= v_first + p_most;
  END IF;

  DELETE FROM "messaging".history_gap g WHERE g.after = (
    SELECT x.after FROM "messaging".history_gap x WHERE NOT x.writers && (SELECT "messaging".history_writers())
    ORDER BY x.after LIMIT 1)
  RETURNING g.ids INTO v_ids;
  IF FOUND THEN
    PERFORM "messaging".add_history_counts(v_ids);
    -- Under load each step leaves a gap, so only older gaps are a reason for another step.
    v_more := v_more OR EXISTS (SELECT FROM "messaging".history_gap g WHERE g.after < v_after);
  END IF;

  DELETE FROM "messaging".history_count c WHERE c.ctid = ANY (ARRAY(
    SELECT x.ctid FROM "messaging".history_count x WHERE x.expires_at < now() ORDER BY x.expires_at LIMIT p_most));
  RETURN v_more IS TRUE OR FOUND;
END $$;

CREATE FUNCTION messaging.count_lock(p_command cid) RETURNS text
    LANGUAGE sql
    RETURN set_config('inboxd.locks'::text, ((GREATEST((NULLIF(current_setting('inboxd.locks'::text, true), ''::text))::bigint, ((p_command)::text)::bigint, (0)::bigint) + 1))::text, true);

CREATE FUNCTION messaging.count_parked(p_consumer integer, p_most bigint) RETURNS bigint
    LANGUAGE plpgsql STABLE STRICT
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
BEGIN
  RETURN (SELECT count(*) FROM (
    SELECT FROM "messaging".parked x
    WHERE x.consumer = p_consumer AND x.state <> 'discarded' AND
      (x.state <> 'waiting' OR x.lane NOT IN ('delayed', 'awaited'))
    ORDER BY x.state LIMIT p_most) p);
END $$;

CREATE FUNCTION messaging.count_together(p_rows tid[], p_attempts_max integer, p_body_max bigint, p_bytes bigint, p_may_follow boolean) RETURNS integer
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  r       record;
  v_older record;
  v_count integer := 0;
BEGIN
  FOR r IN
    SELECT x.* FROM unnest(p_rows) t (at), LATERAL (
      SELECT p.id, p.consumer, p.entity, p.place, p.body_size,
        p.key IS NULL OR p.runs_alone OR p.token = p.run_token OR p.crashes + p.losses + p.unanswered > 0 OR
        p.last_outcome = 'harmful' OR p.attempts >= p_attempts_max OR p.body_size > p_body_max OR p.place = 0 OR
        p.not_before > clock_timestamp() AND NOT p.is_released OR
        (SELECT true FROM "messaging".parked o WHERE o.consumer = p.consumer AND o.key = p.key AND o.id <> p.id LIMIT 1) OR
        p.debounce_until IS NOT NULL AND (
          SELECT true FROM "messaging".parked o
          WHERE o.rules = p.rules AND o.entity = p.entity AND o.debounce_until IS NOT NULL AND
            o.state IN ('waiting', 'failed') AND o.id <> p.id LIMIT 1) AS is_special
      FROM "messaging".parked p WHERE p.ctid = t.at OFFSET 0) x
  LOOP
    p_bytes := p_bytes - r.body_size;
    EXIT WHEN r.is_special OR p_bytes < 0;
    IF r.entity IS NOT NULL THEN
      SELECT p.ctid AS at, p.token INTO v_older FROM "messaging".parked p
      WHERE p.consumer = r.consumer AND p.entity = r.entity AND p.state NOT IN ('mismatch', 'discarded') AND
        p.place <= r.place AND p.id <> r.id
      ORDER BY p.place DESC LIMIT 1;
      IF FOUND AND NOT (p_may_follow AND v_older.at = ANY (p_rows[:v_count])) THEN
        RETURN CASE WHEN v_count > 0 OR NOT EXISTS (
          SELECT FROM "messaging".due_batch b
          WHERE b.consumer = r.consumer AND v_older.token = ANY (b.tokens) AND b.taken_at > now() - interval '500 ms')
          THEN v_count END;
      END IF;
    END IF;
    v_count := v_count + 1;
  END LOOP;
  RETURN v_count;
END $$;

CREATE FUNCTION messaging.create_partitions() RETURNS void
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET lock_timeout TO '200 ms'
    AS $_$
DECLARE
  v_name text;
BEGIN
  FOR v_name IN
    SELECT DISTINCT "messaging".partition_name("messaging".history_expiry(k.keep_s, now() + a.ahead_s * interval '1 s'))
    FROM "messaging".rules r, jsonb_each(r.traits) t, CAST(t.value ->> 'keep' AS bigint) k (keep_s),
      unnest(ARRAY[0, least(greatest(k.keep_s / 8, 30), 3600)]) a (ahead_s)
    WHERE r.daemons <> '{}' AND k.keep_s > 0
  LOOP
    CONTINUE WHEN to_regclass('"messaging".' || v_name) IS NOT NULL;
    LOCK TABLE ONLY "messaging".history IN SHARE UPDATE EXCLUSIVE MODE;
    CONTINUE WHEN to_regclass('"messaging".' || v_name) IS NOT NULL;
    EXECUTE format('CREATE TABLE "messaging".%1$I (LIKE "messaging".history INCLUDING ALL EXCLUDING COMMENTS); '
      'ALTER TABLE "messaging".%1$I INHERIT "messaging".history', v_name);
  END LOOP;
EXCEPTION WHEN lock_not_available THEN
END $_$;

CREATE FUNCTION messaging.current_cause() RETURNS jsonb
    LANGUAGE sql STABLE
    RETURN (COALESCE(NULLIF(current_setting('inboxd.cause'::text, true), ''::text), convert_from(decode(NULLIF(current_setting('inboxd.attempt'::text, true), ''::text), 'base64'::text), 'UTF8'::name), '{}'::text))::jsonb;

CREATE FUNCTION messaging.debounce(p_id bigint, p_outcome text, p_max_wait_ms bigint, p_version bigint) RETURNS SETOF bytea
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  r record;
BEGIN
  UPDATE "messaging".parked x SET debounce_until = clock_timestamp() + p_max_wait_ms * interval '1 ms', version = p_version
  WHERE x.id = p_id AND p_outcome = 'parked' RETURNING x.rules, x.entity, x.route INTO r;
  IF FOUND THEN
    RETURN QUERY SELECT coalesce(s.key, '') FROM "messaging".supersede(r.rules, r.entity, r.route) s;
  END IF;
END $$;

CREATE FUNCTION messaging.discard_message(p_id bigint) RETURNS text
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  v_others  CONSTANT bigint[] := ARRAY(SELECT c.id FROM "messaging".contents_up_to(p_id) c WHERE c.id <> p_id ORDER BY 1);
  v_now     CONSTANT timestamptz := clock_timestamp(); -- parked_restore finds the rows by this shared time.
  v_refused text;
  v_id      bigint;
BEGIN
  FOREACH v_id IN ARRAY v_others LOOP
    v_refused := "messaging".lock_for('discard', v_id);
    IF v_refused IS NOT NULL THEN
      RETURN format('message %s belongs to it, and %s', v_id, v_refused);
    END IF;
  END LOOP;
  UPDATE "messaging".parked x
  SET state = 'discarded', next_at = NULL, is_released = false, token = nextval('"messaging".parked_token'), changed_at = v_now,
      not_before = coalesce(x.not_before, CASE WHEN x.lane IN ('delayed', 'awaited') THEN x.next_at END)
  WHERE x.id = ANY (p_id || v_others);
  IF v_others <> '{}' THEN
    PERFORM "messaging".record_action('discard', x.consumer, x.key, x.id, 'with ' || p_id)
    FROM "messaging".parked x WHERE x.id = ANY (v_others);
    PERFORM "messaging".remark('discarded with it, as the same message: ' || array_to_string(v_others, ', '));
  END IF;
  RETURN NULL;
END $$;

CREATE FUNCTION messaging.end_attempt(p_consumer integer, p_key bytea, p_token bigint, p_how text) RETURNS void
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
BEGIN
  IF p_how = 'interrupted' THEN
    DELETE FROM "messaging".commit_mark m WHERE m.token = p_token AND m.number = 0;
  ELSE
    PERFORM "messaging".close_attempt(p_consumer, p_key, p_token, CASE p_how WHEN 'again' THEN 'denied' ELSE 'failed' END);
  END IF;
  UPDATE "messaging".in_progress x
  SET until = clock_timestamp(),
      effect = CASE WHEN p_how = 'rejected' AND x.effect = 'denied' AND x.committed_at IS NOT NULL THEN 'failed' ELSE x.effect END
  WHERE x.consumer = p_consumer AND x.key = p_key AND x.token = p_token;
END $$;

CREATE FUNCTION messaging.end_batch(p_consumer integer, p_batch bigint, p_alone bigint[]) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  b "messaging".due_batch;
BEGIN
  SELECT * INTO b FROM "messaging".due_batch x WHERE x.consumer = p_consumer AND x.id = p_batch FOR UPDATE SKIP LOCKED;
  IF NOT FOUND THEN
    RETURN;
  ELSIF b.spacing IS NOT NULL AND p_alone IS NOT NULL THEN
    -- A group whose message has had no attempt gets its rate back, unless it has used more or was refused since.
    UPDATE "messaging".group_limit x SET free_at = x.free_at - b.spacing WHERE x.ctid = ANY (ARRAY(
      SELECT g.at FROM "messaging".parked p, LATERAL (
        SELECT l.ctid AS at FROM "messaging".group_limit l
        WHERE l.consumer = p_consumer AND l.name = p.group_name AND l.begun IS DISTINCT FROM 0 AND
          l.free_at < b.taken_at + 1.5 * b.spacing FOR UPDATE SKIP LOCKED) g
      WHERE p.id = ANY (b.parked) AND p.token = ANY (b.tokens)));
  END IF;
  IF p_alone IS DISTINCT FROM '{}' THEN
    UPDATE "messaging".parked x SET runs_alone = true, token = nextval('"messaging".parked_token'), changed_at = clock_timestamp()
    WHERE x.id = ANY (ARRAY(
      SELECT p.id FROM "messaging".parked p WHERE p.id = ANY (coalesce(p_alone, b.parked)) AND p.token = ANY (b.tokens)
      FOR UPDATE SKIP LOCKED));
    IF p_alone IS NULL AND EXISTS (SELECT FROM "messaging".parked p WHERE p.id = ANY (b.parked) AND p.token = ANY (b.tokens)) THEN
      UPDATE "messaging".due_batch x SET until = least(x.until, now()) WHERE x.consumer = p_consumer AND x.id = p_batch;
      RETURN;
    END IF;
  END IF;
  DELETE FROM "messaging".due_batch x WHERE x.consumer = b.consumer AND x.id = b.id;
  IF b.groups IS NOT NULL THEN
    INSERT INTO "messaging".group_turn (at, rules, name) SELECT now(), b.rules, g FROM unnest(b.groups) g
    WHERE (SELECT true FROM "messaging".parked p WHERE p.rules = b.rules AND p.group_name = g AND p.state = 'waiting' LIMIT 1);
  END IF;
END $$;

CREATE FUNCTION messaging.end_lease(p_consumer integer, p_key bytea, p_token bigint, p_effect text, p_result bytea, p_content_type text) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  DELETE FROM "messaging".in_progress x
  WHERE x.consumer = p_consumer AND x.key = p_key AND x.token = p_token AND coalesce(p_effect, x.effect) = 'none' AND
    x.effect <> 'unknown' AND NOT x.was_unknown;
  UPDATE "messaging".in_progress x
  SET until = clock_timestamp(), effect = coalesce(nullif(coalesce(p_effect, x.effect), 'none'), 'denied'),
      was_unknown = x.was_unknown OR coalesce(p_effect, x.effect) = 'none', result = coalesce(p_result, x.result),
      content_type = coalesce(p_content_type, x.content_type), backend = NULL
  WHERE x.consumer = p_consumer AND x.key = p_key AND x.token = p_token AND (x.began_at IS NULL OR x.effect = 'none');
END $$;

CREATE FUNCTION messaging.end_outbox(p_ids bigint[]) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
BEGIN
  WITH published AS (DELETE FROM "messaging".outbox o WHERE o.id = ANY (p_ids) RETURNING o.id, o.broker, o.order_key)
  UPDATE "messaging".outbox o SET next_at = now()
  WHERE o.id = ANY (ARRAY(
    SELECT (
      SELECT n.id FROM "messaging".outbox n
      WHERE n.broker = p.broker AND n.order_key BETWEEN p.order_key AND p.order_key AND n.id > p.id
      ORDER BY n.order_key, n.id LIMIT 1)
    FROM published p WHERE p.order_key IS NOT NULL));
END $$;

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

CREATE FUNCTION messaging.end_turns(p_consumer integer, p_turns messaging.group_turn[], p_found bytea[], p_taken integer, p_is_served boolean, p_interval interval) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  c_now    CONSTANT timestamptz := clock_timestamp();
  c_taken  CONSTANT bigint[] := "messaging".tokens_in_batches(p_consumer);
  c_served CONSTANT bytea[] := p_found[:greatest(p_taken, p_is_served::integer)];
  c_last   CONSTANT bigint := (SELECT max(t.ordinality) FROM unnest(p_turns) WITH ORDINALITY t WHERE t.name = ANY (c_served));
BEGIN
  INSERT INTO "messaging".group_limit (consumer, name, free_at, begun)
  SELECT p_consumer, t.name, "messaging".rate_begins(g.free_at, c_now) + t.n * coalesce(p_interval, '0'), g.begun + t.n
  FROM (SELECT u.name, count(*) AS n FROM unnest(p_found[:p_taken]) u (name) GROUP BY 1) t
  LEFT JOIN LATERAL (SELECT * FROM "messaging".group_limit x WHERE x.consumer = p_consumer AND x.name = t.name OFFSET 0) g ON true
  WHERE p_interval IS NOT NULL OR g.begun IS NOT NULL
  ON CONFLICT (name, consumer) DO UPDATE SET free_at = excluded.free_at, begun = excluded.begun;

  -- A group that has no room is woken when a message ends.  It also looks again by itself, since that may be a message of
  -- other rules, or a call that was left behind.
  INSERT INTO "messaging".group_turn (at, rules, name)
  SELECT greatest(d.next_at, CASE WHEN t.name = ANY (c_served) THEN c_now
      WHEN t.name = ANY (p_found) OR t.ordinality > c_last THEN t.at
      WHEN d.next_at <= now() THEN c_now + interval '500 ms' END), t.rules, t.name
  FROM unnest(p_turns) WITH ORDINALITY t, LATERAL (
    SELECT greatest(min(x.next_at),
      (SELECT g.free_at FROM "messaging".group_limit g WHERE g.consumer = p_consumer AND g.name = t.name)) AS next_at
    FROM unnest('{urgent, retry, awaited, delayed}'::text[]) l (lane), LATERAL (
      SELECT p.next_at FROM "messaging".parked p
      WHERE p.rules = t.rules AND p.group_name = t.name AND p.state = 'waiting' AND p.lane = l.lane AND
        p.next_at IS NOT NULL AND p.token NOT IN (SELECT unnest(c_taken))
      ORDER BY p.next_at LIMIT 1) x
    HAVING count(*) > 0) d;
END $$;

CREATE FUNCTION messaging.entity_lease_key(p_entity bytea) RETURNS bytea
    LANGUAGE sql IMMUTABLE STRICT
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$ SELECT '\xff'::bytea || sha256(p_entity) $$;

CREATE FUNCTION messaging.erase(p_selection jsonb, p_is_dry boolean, p_reason text DEFAULT NULL::text, OUT history bigint, OUT parked bigint, OUT unhandled bigint, OUT results bigint, OUT outbox bigint, OUT refused text, OUT next jsonb) RETURNS record
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET jit TO 'off'
    SET enable_seqscan TO 'off'
    AS $$
DECLARE
  c_step    CONSTANT integer := 200;
  c_all     CONSTANT boolean := NOT p_selection ? 'in_history';
  v_rows    "messaging".timeline_view[];
  v_history bigint[];
  v_results tid[];
  v_refused text;
  r         record;
BEGIN
  PERFORM FROM "messaging".replay x WHERE NOT p_is_dry ORDER BY x.id FOR NO KEY UPDATE; -- feed_replay copies content.
  v_rows := ARRAY(SELECT m FROM "messaging".select_messages(p_selection || '{"erased": false}', c_step, NULL) m);
  SELECT p_selection || jsonb_build_object('before', jsonb_build_array(m.at, m.id)) INTO next
  FROM unnest(v_rows) m WHERE m.is_match ORDER BY m.at DESC, m.id DESC OFFSET c_step - 1;
  -- Whatever has selected a message, its replays and the records of what it has sent go with it.
  v_rows := ARRAY(
    SELECT DISTINCT ON (x.kind, x.id, x.consumer) x::"messaging".timeline_view FROM (
      SELECT * FROM unnest(v_rows) UNION ALL
      SELECT f.* FROM unnest(v_rows) m, "messaging".follow_ups(m, NULL) f WHERE f.attempts IS NULL UNION ALL
      SELECT f.* FROM unnest(v_rows) m, "messaging".other_runs(m.kind, m.id) f WHERE EXISTS (SELECT FROM "messaging".replay)) x);
  v_history := ARRAY(SELECT m.id FROM unnest(v_rows) m WHERE m.kind = 'history');
  SELECT count(*), 0, 0, 0, 0 INTO history, parked, unhandled, results, outbox
  FROM unnest(v_rows) m WHERE m.kind = 'history' AND m.attempts IS NOT NULL AND m.erased_at IS NULL;

  FOR r IN
    SELECT v.* FROM (SELECT DISTINCT "messaging".rows_to_erase(m.id) AS id FROM unnest(v_rows) m WHERE m.kind = 'parked') p,
      "messaging".timeline_row('parked', p.id) v WHERE c_all ORDER BY v.id
  LOOP
    v_refused := CASE WHEN NOT p_is_dry THEN "messaging".erase_parked(r.id) END;
    refused := nullif(concat_ws(E'\n', refused,
      format('parked message %s of %s with the key %s: ', r.id, r.consumer, r.key) || v_refused), '');
    parked := parked + (v_refused IS NULL)::integer;
    unhandled := unhandled + (v_refused IS NULL AND r.state <> 'discarded')::integer;
  END LOOP;

  IF refused IS NOT NULL THEN -- A follow-up is found again only while its cause has its values.
    refused := concat_ws(E'\n', refused, nullif(history, 0) || ' in the history, until that is done');
    history := 0;
    RETURN;
  ELSIF c_all THEN
    v_results := ARRAY(
      SELECT DISTINCT x.at FROM (
        SELECT h.consumer, CASE WHEN h.replay IS NULL THEN h.key ELSE "messaging".replay_key(h.replay, h.replay_of) END
        FROM "messaging".history h WHERE h.id = ANY (v_history) UNION ALL
        SELECT c.id, "messaging".key_in_form(m.key, c.key_form)
        FROM unnest(v_rows) m JOIN "messaging".consumer c ON c.name = m.consumer WHERE m.kind = 'inbox') k (consumer, key),
        LATERAL (SELECT s.ctid AS at FROM "messaging".result s WHERE s.consumer = k.consumer AND s.key = k.key OFFSET 0) x);
    results := cardinality(v_results);
    outbox := "messaging".erase_sent(v_history,
      ARRAY(SELECT unnest("messaging".names_of(m.consumer)) || ' ' || m.key FROM unnest(v_rows) m
        WHERE m.key IS NOT NULL AND m.state NOT IN ('mismatch', 'discarded')),
      EXISTS (SELECT FROM unnest(v_rows) m WHERE m.kind <> 'history'), p_is_dry);
  END IF;
  IF p_is_dry OR parked + results + outbox = 0 AND
    NOT EXISTS (SELECT FROM unnest(v_rows) m WHERE m.kind = 'history' AND m.erased_at IS NULL) THEN
    RETURN;
  END IF;

  DELETE FROM "messaging".result s WHERE s.ctid = ANY (v_results);
  UPDATE "messaging".history h
  SET erased_at = clock_timestamp(), message_id = NULL, entity = NULL, group_name = NULL, routing_key = NULL,
    properties = NULL, body = NULL, terms = ARRAY(SELECT t FROM unnest(h.terms) t WHERE starts_with(t, ':'))
  WHERE h.id = ANY (v_history) AND h.erased_at IS NULL;
  PERFORM "messaging".record_action('erase', coalesce(c.id, 0), p_detail => concat_ws('; ', 'rows of the timeline: ' || count(*), p_reason))
  FROM unnest(v_rows) m LEFT JOIN "messaging".consumer c ON c.name = m.consumer GROUP BY c.id;
END $$;

CREATE FUNCTION messaging.erase_outbox(p_selection jsonb, p_reason text DEFAULT NULL::text) RETURNS bigint
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET jit TO 'off'
    AS $$
DECLARE
  v_rows bigint[];
BEGIN
  WITH found AS (SELECT * FROM "messaging".select_outbox(p_selection, NULL, '{}')),
  due AS (DELETE FROM "messaging".outbox o USING found f WHERE f.kind = 'outbox' AND f.id = o.id RETURNING o.history),
  delayed AS (DELETE FROM "messaging".outbox_delayed o USING found f WHERE f.kind <> 'outbox' AND f.id = o.id RETURNING o.history)
  SELECT ARRAY(TABLE due UNION ALL TABLE delayed) INTO v_rows;
  UPDATE "messaging".history h SET outcome = 'cancelled', erased_at = clock_timestamp(), message_id = NULL, routing_key = NULL
  WHERE h.id = ANY (v_rows);
  PERFORM "messaging".record_action('erase', 0, p_detail => concat_ws('; ', 'outbox messages: ' || cardinality(v_rows), p_reason))
  WHERE v_rows <> '{}';
  RETURN cardinality(v_rows);
END $$;

CREATE FUNCTION messaging.erase_parked(p_id bigint) RETURNS text
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  r record;
BEGIN
  SELECT x.consumer, x.key, x.rules, x.state, x.replay INTO r FROM "messaging".parked x WHERE x.id = p_id FOR UPDATE SKIP LOCKED;
  IF NOT FOUND OR NOT pg_try_advisory_xact_lock("messaging".key_lock(r.consumer, r.key)) OR EXISTS (
    SELECT FROM "messaging".in_progress i
    WHERE i.consumer = r.consumer AND i.key = coalesce(r.key, '\xfd' || int8send(p_id)) AND
      (i.until > clock_timestamp() OR i.backend IS NOT NULL)) THEN
    RETURN 'it is running: repeat the command';
  END IF;
  DELETE FROM "messaging".parked x WHERE x.id = p_id;
  UPDATE "messaging".replay x SET skipped = x.skipped + 1 WHERE x.id = r.replay;
  IF r.key IS NOT NULL AND "messaging".newest_of_key(r.consumer, r.key) IS NULL THEN
    DELETE FROM "messaging".in_progress i WHERE i.consumer = r.consumer AND i.key = r.key;
    INSERT INTO "messaging".inbox (consumer, key, fingerprint)
    SELECT r.consumer, r.key, '' WHERE r.rules = 0 OR "messaging".is_by_inbox(r.rules)
    ON CONFLICT (consumer, key) DO UPDATE SET fingerprint = '';
  END IF;
  PERFORM "messaging".record_action('erase', r.consumer, r.key, p_id, 'it was ' || r.state);
  RETURN NULL;
END $$;

CREATE FUNCTION messaging.erase_sent(p_history bigint[], p_causes text[], p_reads_all boolean, p_is_dry boolean) RETURNS bigint
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_custom_plan'
    AS $_$
DECLARE
  v_table text;
  v_rows  bigint[];
  v_count bigint := 0;
BEGIN
  FOREACH v_table IN ARRAY '{outbox_delayed, outbox}'::text[] LOOP -- Messages move in this direction.
    EXECUTE format($sql$
      WITH o AS (%s FROM "messaging".%I x WHERE x.history = ANY ($1) OR $3 AND x.history IS NULL AND
        (x.properties #>> '{headers, inboxd-consumer}') || ' ' || (x.properties #>> '{headers, inboxd-key}') = ANY ($2) %s)
      SELECT ARRAY(SELECT o.history FROM o) $sql$,
      CASE WHEN p_is_dry THEN 'SELECT x.history' ELSE 'DELETE' END, v_table, CASE WHEN NOT p_is_dry THEN 'RETURNING x.history' END)
    INTO v_rows USING p_history, p_causes, p_causes <> '{}' AND (p_reads_all OR v_table = 'outbox');
    UPDATE "messaging".history h SET outcome = 'cancelled' WHERE h.id = ANY (v_rows) AND NOT p_is_dry;
    v_count := v_count + cardinality(v_rows);
  END LOOP;
  RETURN v_count;
END $_$;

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
  v_text := regexp_replace(v_text, '^(work was committed), first at [^;]*', '\1');
  -- Every match gets an N, and codes lose it again.
  v_text := regexp_replace(v_text, '((?:status|code|HTTP|SQLSTATE) [0-9][0-9A-Z]*)|[0-9]+', '\1N', 'g');
  RETURN regexp_replace(v_text, '((?:status|code|HTTP|SQLSTATE) [0-9][0-9A-Z]*)N', '\1', 'g');
END $$;

CREATE FUNCTION messaging.extend_job(p_token bigint, p_lease_ms bigint) RETURNS void
    LANGUAGE sql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  INSERT INTO "messaging".commit_mark (token, number, at) VALUES (p_token, 0, clock_timestamp() + p_lease_ms * interval '1 ms')
  ON CONFLICT (token, number) DO UPDATE SET at = excluded.at
$$;

CREATE FUNCTION messaging.fail_outbox(p_ids bigint[], p_errors bytea[]) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  v_id    bigint;
  v_error text;
  r       record;
BEGIN
  FOR v_id, v_error IN SELECT t.id, convert_from(t.error, 'UTF8') FROM unnest(p_ids, p_errors) t (id, error) LOOP
    UPDATE "messaging".outbox o
    SET attempts = o.attempts + 1, error = v_error,
        next_at = clock_timestamp() +
          least(300, 2 ^ least(o.attempts, 9)) * (0.8 + 0.4 * random()) * interval '1 second'
    WHERE o.id = v_id RETURNING o.broker, o.routing_key INTO r;
    IF v_error LIKE '541 %' AND r.routing_key LIKE 'amq.rabbitmq.reply-to.%' THEN
      DELETE FROM "messaging".outbox o WHERE o.is_answer AND o.routing_key = r.routing_key AND o.id = ANY (v_id || ARRAY(
        SELECT x.id FROM (
          SELECT o.id, "messaging".outbox_lane(o.exchange, o.is_answer, o.routing_key, o.order_key) AS lane
          FROM "messaging".outbox o WHERE o.broker = r.broker AND o.attempts = 0) x
        WHERE x.lane BETWEEN "messaging".outbox_lane('', true, r.routing_key, NULL)
          AND "messaging".outbox_lane('', true, r.routing_key, NULL)
        ORDER BY x.lane, x.id LIMIT 1000));
    END IF;
  END LOOP;
END $$;

CREATE FUNCTION messaging.feed_replay(p_replay integer) RETURNS void
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  c_ahead   CONSTANT interval := '3 s';
  c_rows    CONSTANT integer := 5000;
  c_bytes   CONSTANT bigint := 64 * 1024 * 1024;
  r         "messaging".replay;
  v_room    integer;
  v_bytes   bigint;
  v_ids     bigint[];
  v_parked  bigint;
BEGIN
  SELECT * INTO r FROM "messaging".replay x WHERE x.id = p_replay AND x.stopped_at IS NULL FOR NO KEY UPDATE;
  r.next_at := greatest(r.next_at, clock_timestamp());
  SELECT least(ceil(date_part('epoch', c_ahead) / date_part('epoch', r.spacing)), c_rows) - count(*),
    c_bytes - coalesce(sum(q.body_size), 0)
  INTO v_room, v_bytes FROM "messaging".replay_queue(p_replay) q;
  IF r.id IS NULL OR v_room <= 0 OR r.next_at > clock_timestamp() + c_ahead THEN
    RETURN;
  END IF;
  v_ids := ARRAY(
    SELECT n.id FROM (
      SELECT i.history AS id, sum((SELECT length(h.body) FROM "messaging".history h WHERE h.id = i.history))
        OVER (ORDER BY i.history ROWS BETWEEN UNBOUNDED PRECEDING AND 1 PRECEDING) AS before
      FROM (SELECT x.history FROM "messaging".replay_item x WHERE x.replay = p_replay ORDER BY 1 LIMIT v_room) i) n
    WHERE coalesce(n.before, 0) < v_bytes);
  DELETE FROM "messaging".replay_item i WHERE i.replay = p_replay AND i.history = ANY (v_ids);
  INSERT INTO "messaging".parked (consumer, state, reason, lane, next_at, parked_at, key, fingerprint, queue, exchange,
    routing_key, redelivered, properties, body, body_size, entity, entry, route, rules, group_name, terms, replay, replay_of,
    original_key)
  SELECT h.consumer, 'waiting', 'replay', 'delayed', h.due_at, h.due_at, "messaging".replay_key(p_replay, h.id), '', c.queue,
    h.exchange, h.routing_key, false, h.properties, h.body, length(h.body), h.entity, nullif(u.entry, c.name), h.route,
    h.rules, CASE WHEN u.definition ? 'group' THEN coalesce(h.group_name, '') END, h.terms, p_replay, h.id, h.key
  FROM (
    SELECT x.*, r.next_at + (row_number() OVER (ORDER BY x.id) - 1) * r.spacing AS due_at FROM "messaging".history x
    WHERE x.id = ANY (v_ids) AND x.erased_at IS NULL) h
  JOIN "messaging".rules u ON u.id = h.rules JOIN "messaging".consumer c ON c.id = h.consumer ORDER BY h.id;
  GET DIAGNOSTICS v_parked = ROW_COUNT;
  UPDATE "messaging".replay x SET next_at = r.next_at + v_parked * r.spacing, skipped = x.skipped + cardinality(v_ids) - v_parked,
    unparked = x.unparked - cardinality(v_ids)
  WHERE x.id = p_replay AND v_ids <> '{}';
END $$;

CREATE FUNCTION messaging.find_job(p_name text, p_key text, OUT consumer integer, OUT key bytea, OUT is_outside_call boolean) RETURNS record
    LANGUAGE plpgsql STABLE SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
BEGIN
  SELECT c.id, "messaging".key_of(p_key) INTO consumer, key FROM "messaging".consumer c WHERE c.name = p_name;
  is_outside_call := EXISTS (
    SELECT FROM "messaging".in_progress x WHERE x.consumer = find_job.consumer AND x.key = find_job.key AND x.began_at IS NULL);
END $$;

CREATE FUNCTION messaging.fingerprint_parts(p_stored bytea, OUT rule bytea, OUT hash bytea, OUT content bytea, OUT is_decoded boolean, OUT kind bytea) RETURNS record
    LANGUAGE plpgsql IMMUTABLE STRICT
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  c_whole CONSTANT integer := length(p_stored) % 32; -- see plain_fingerprint
  c_size  CONSTANT integer := 17 + (c_whole - 17) % 4;
BEGIN
  IF c_whole < 17 OR c_whole % 2 = 0 THEN
    RETURN;
  END IF;
  rule := substr(p_stored, 1, CASE WHEN c_size = 19 THEN 3 WHEN get_byte(p_stored, 0) = 1 THEN 1 ELSE 2 END);
  hash := substr(p_stored, length(rule) + 1, c_size - length(rule));
  is_decoded := c_whole - c_size >= 8;
  content := CASE WHEN is_decoded THEN substr(p_stored, c_size + 1, 8) ELSE substr(hash, 1, 8) END;
  kind := CASE WHEN (c_whole - c_size) % 8 = 4 THEN substr(p_stored, c_whole - 3, 4) END;
END $$;

CREATE FUNCTION messaging.fingerprint_rules(p_consumer integer) RETURNS SETOF text
    LANGUAGE sql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  SELECT DISTINCT route.value ->> 'fingerprint'
  FROM "messaging".consumer c JOIN "messaging".rules r ON r.consumer = c.id, jsonb_each(r.definition -> 'routes') route
  WHERE c.id = p_consumer AND c.rekeyed_at IS NOT NULL
$$;

CREATE FUNCTION messaging.fingerprints_differ(a bytea, b bytea) RETURNS boolean
    LANGUAGE sql IMMUTABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  SELECT CASE WHEN a = b THEN false WHEN a <> b THEN (
    SELECT (substr(x.kind, 1, 1) = substr(y.kind, 1, 1) AND x.kind <> y.kind OR
      x.rule = y.rule AND x.hash <> y.hash AND NOT ((x.is_decoded OR y.is_decoded) AND x.content = y.content)) IS TRUE
    FROM "messaging".fingerprint_parts(a) x, "messaging".fingerprint_parts(b) y) END
$$;

CREATE FUNCTION messaging.finish_claimed(p_ids bigint[]) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
BEGIN
  DELETE FROM "messaging".parked x WHERE x.id = ANY (p_ids);
END $$;

CREATE FUNCTION messaging.finish_job(p_consumer integer, p_key bytea, p_token bigint, p_is_done boolean) RETURNS boolean
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  r "messaging".in_progress;
BEGIN
  SELECT * INTO r FROM "messaging".in_progress x
  WHERE x.consumer = p_consumer AND x.key = p_key AND x.began_at IS NOT NULL AND CASE
    WHEN p_token IS NOT NULL THEN x.token = p_token AND x.effect = 'none'
    ELSE x.backend IS NULL AND NOT EXISTS (SELECT FROM "messaging".parked p WHERE p.consumer = p_consumer AND p.key = p_key) END
  FOR UPDATE;
  IF NOT FOUND THEN
    RETURN false;
  END IF;
  INSERT INTO "messaging".inbox (consumer, key, fingerprint) SELECT p_consumer, p_key, r.fingerprint WHERE p_is_done
  ON CONFLICT DO NOTHING;
  PERFORM "messaging".complete_attempts(p_consumer, ARRAY[p_key]);
  PERFORM "messaging".record_action('resolve', p_consumer, p_key, NULL, CASE WHEN p_is_done THEN 'done' ELSE 'again' END)
  WHERE p_token IS NULL;
  RETURN true;
END $$;

CREATE FUNCTION messaging.finish_parked(p_id bigint, p_token bigint) RETURNS SETOF bigint
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  r record;
BEGIN
  DELETE FROM "messaging".parked x WHERE x.id = p_id AND x.state || '' = 'waiting' AND x.token = p_token AND
    pg_try_advisory_xact_lock("messaging".key_lock(x.consumer, x.key)) IS NOT FALSE
  RETURNING x.consumer, x.key, "messaging".plain_fingerprint(x.fingerprint) AS fingerprint, x.rules INTO r;
  IF FOUND THEN
    RETURN NEXT p_id;
    RETURN QUERY DELETE FROM "messaging".parked x
    WHERE x.consumer = r.consumer AND x.key = r.key AND x.state || '' <> 'discarded' AND
      "messaging".plain_fingerprint(x.fingerprint) = r.fingerprint AND
      (nullif(x.rules, 0) = r.rules OR NOT "messaging".has_old_key(x.consumer, x.key, x.parked_at))
    RETURNING x.id;
    -- Other contents are mismatches now.  They become due, because a delay would hide that and block their entity.
    UPDATE "messaging".parked x SET next_at = clock_timestamp()
    WHERE x.consumer = r.consumer AND x.key = r.key AND x.state || '' = 'waiting' AND x.next_at > clock_timestamp() AND
      x.rules + 0 = r.rules AND "messaging".is_by_inbox(x.rules);
  END IF;
END $$;

CREATE FUNCTION messaging.key_text(p_key bytea) RETURNS text
    LANGUAGE plpgsql IMMUTABLE STRICT
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  v_kind   integer := CASE WHEN length(p_key) > 1 THEN get_byte(p_key, 0) ELSE 0 END;
  v_rest   bytea := substr(p_key, 2);
  v_values text[] := '{}';
  v_size   bigint;
  v_width  integer; -- of the lengths in a list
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
    v_width := CASE substr(v_rest, 1, 2) WHEN '\x0000' THEN 4 ELSE 2 END;
    WHILE length(v_rest) >= v_width LOOP
      v_size := ('x' || lpad(encode(substr(v_rest, 1, v_width), 'hex'), 8, '0'))::bit(32)::bigint;
      EXIT WHEN length(v_rest) < v_width + v_size;
      v_values := v_values || "messaging".value_text(substr(v_rest, v_width + 1, v_size::integer));
      v_rest := substr(v_rest, v_width + 1 + v_size::integer);
    END LOOP;
    IF v_rest = '' AND cardinality(v_values) > 1 THEN
      RETURN array_to_string(v_values, ', ');
    END IF;
  END IF;
  RETURN '?' || regexp_replace(encode(p_key, 'hex'), '..', '\\x\&', 'g');
END $$;

CREATE FUNCTION messaging.term_value(p_terms text[], p_name text) RETURNS text
    LANGUAGE plpgsql STABLE STRICT
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  v_term  text;
  v_value bytea;
BEGIN
  FOREACH v_term IN ARRAY p_terms LOOP
    CONTINUE WHEN NOT starts_with(v_term, p_name || '=');
    v_value := decode(substr(v_term, length(p_name) + 2), 'escape');
    RETURN CASE WHEN starts_with(p_name, ':') THEN convert_from(v_value, 'UTF8') ELSE "messaging".value_text(v_value) END;
  END LOOP;
  RETURN NULL;
END $$;

CREATE FUNCTION messaging.term_values(p_terms text[]) RETURNS jsonb
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  RETURN (SELECT coalesce(jsonb_object_agg(n, "messaging".term_value(ARRAY[t], n)), '{}')
    FROM unnest(p_terms) t, split_part(t, '=', 1) n WHERE NOT starts_with(t, ':'));
END $$;

CREATE TABLE messaging.consumer (
    id integer NOT NULL,
    name text NOT NULL,
    cluster text,
    places text[],
    vhost text NOT NULL,
    queue text NOT NULL,
    key_rule text NOT NULL,
    fingerprint_rule text NOT NULL,
    keep_s bigint,
    dead_letter_broker text,
    dead_letter_exchange text,
    dead_letter_routing_key text,
    registered_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    accepted_at timestamp with time zone,
    paused_at timestamp with time zone,
    paused_by text,
    pause_reason text,
    key_form smallint DEFAULT 2 NOT NULL,
    has_own_entry boolean DEFAULT true NOT NULL,
    rekeyed_at timestamp with time zone,
    routes bytea
);

COMMENT ON TABLE messaging.consumer IS 'consumers, with the properties that an operator must accept when they change';

COMMENT ON COLUMN messaging.consumer.cluster IS 'name of the broker''s cluster, if it has been given one';

COMMENT ON COLUMN messaging.consumer.places IS 'nodes of the broker, and its configured addresses; NULL: it was never reached';

COMMENT ON COLUMN messaging.consumer.queue IS 'empty: the function claim has registered it, and no daemon runs it';

COMMENT ON COLUMN messaging.consumer.keep_s IS 'retention.keep, the longest of all daemons; 0: forever; NULL: no daemon has said it yet, and nothing is deleted';

COMMENT ON COLUMN messaging.consumer.dead_letter_exchange IS 'where dead letters go, as configured at the last start; NULL: there are none';

COMMENT ON COLUMN messaging.consumer.dead_letter_routing_key IS 'NULL: the message''s own';

COMMENT ON COLUMN messaging.consumer.paused_at IS 'NULL: not paused; otherwise no daemon runs messages of this consumer';

COMMENT ON COLUMN messaging.consumer.key_form IS '1: lists in keys have lengths of two bytes, and fingerprints begin with a kind byte; 2: as the columns of inbox say';

COMMENT ON COLUMN messaging.consumer.has_own_entry IS 'whether broker, queue and dead letters in this row are those of an entry with this name; see consumer_entry';

COMMENT ON COLUMN messaging.consumer.rekeyed_at IS 'when an operator last accepted other rules for keys or fingerprints';

COMMENT ON COLUMN messaging.consumer.routes IS 'the routes that have handled messages, with their key rules: see src/config/route_keys.h; NULL: it runs without';

CREATE TABLE messaging.history (
    id bigint NOT NULL,
    at timestamp with time zone NOT NULL,
    finished_at timestamp with time zone NOT NULL,
    expires_at timestamp with time zone NOT NULL,
    parked_at timestamp with time zone,
    erased_at timestamp with time zone,
    replay_of bigint,
    replay integer,
    consumer integer NOT NULL,
    rules integer,
    attempts integer,
    has_omitted boolean DEFAULT false NOT NULL,
    outcome text NOT NULL,
    route text,
    host text,
    message_id text,
    key bytea,
    entity bytea,
    group_name bytea,
    terms text[] NOT NULL COLLATE pg_catalog."C",
    exchange bytea,
    routing_key bytea,
    properties bytea,
    body bytea
);

COMMENT ON TABLE messaging.history IS 'handled messages and those that they sent, written in the commit of the work';

COMMENT ON COLUMN messaging.history.at IS 'when the last attempt began';

COMMENT ON COLUMN messaging.history.has_omitted IS 'the option history.omit has removed a part';

COMMENT ON COLUMN messaging.history.outcome IS 'of a handled message: done, stale, superseded; of one that it published: sent, cancelled, withheld';

COMMENT ON COLUMN messaging.history.message_id IS 'of a published message, whose properties and body are not kept';

COMMENT ON COLUMN messaging.history.terms IS 'what the message is found by: see the function term';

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
    writer xid8,
    history bigint,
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

COMMENT ON COLUMN messaging.outbox.writer IS 'of a message with an order_key: the transaction that wrote it';

CREATE TABLE messaging.outbox_delayed (
    id bigint NOT NULL,
    broker text NOT NULL,
    due_at timestamp with time zone NOT NULL,
    order_key text,
    exchange text NOT NULL,
    routing_key text NOT NULL,
    properties jsonb NOT NULL,
    body bytea NOT NULL,
    name text COLLATE pg_catalog."C",
    history bigint
)
WITH (autovacuum_vacuum_scale_factor='0.02');

COMMENT ON TABLE messaging.outbox_delayed IS 'messages that were published with a delay; they move to outbox when they are due';

COMMENT ON COLUMN messaging.outbox_delayed.name IS 'the name of a timeout; NULL for a message of the function publish';

CREATE SEQUENCE messaging.parked_token
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;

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
    entry text,
    revision bigint,
    was_unknown boolean DEFAULT false NOT NULL,
    route text,
    last_attempts jsonb,
    rules integer DEFAULT 0 NOT NULL,
    not_before timestamp with time zone,
    is_released boolean DEFAULT false NOT NULL,
    is_replaced boolean DEFAULT false NOT NULL,
    lane text DEFAULT 'retry'::text NOT NULL,
    last_outcome text DEFAULT 'none'::text NOT NULL,
    runs_alone boolean DEFAULT false NOT NULL,
    group_name bytea,
    debounce_until timestamp with time zone,
    version bigint,
    terms text[] COLLATE pg_catalog."C",
    replay integer,
    replay_of bigint,
    original_key bytea,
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

COMMENT ON COLUMN messaging.parked.exchange IS 'with routing_key: the first ones, also if the message was moved';

COMMENT ON COLUMN messaging.parked.properties IS 'property flags and list in the wire form of AMQP 0-9-1: every type and byte as published';

COMMENT ON COLUMN messaging.parked.body IS 'NULL: in parked_chunk, piece by piece';

COMMENT ON COLUMN messaging.parked.entity IS 'messages of this entity with a later place wait behind it, without next_at';

COMMENT ON COLUMN messaging.parked.original IS 'an operator made this message by editing that one';

COMMENT ON COLUMN messaging.parked.entry IS 'the entry that parked it or ran it last; NULL: that with the consumer''s name';

COMMENT ON COLUMN messaging.parked.revision IS 'part of its idempotency key: 0, or the id of the refused message that it corrects; NULL: not decided yet';

COMMENT ON COLUMN messaging.parked.was_unknown IS 'one of its calls has ended without an outcome';

COMMENT ON COLUMN messaging.parked.route IS 'its route when it was parked last; with the reason no_route, the value for which there is none';

COMMENT ON COLUMN messaging.parked.last_attempts IS 'its last attempts, the newest first: see note_attempt.  They may quote the message: for operators only';

COMMENT ON COLUMN messaging.parked.rules IS 'those that made key, fingerprint, entity and not_before; 0: not known, so a daemon reads the message again';

COMMENT ON COLUMN messaging.parked.not_before IS 'the time that its publisher has named; next_at is that of the next attempt';

COMMENT ON COLUMN messaging.parked.is_released IS 'an operator has ended its wait for not_before';

COMMENT ON COLUMN messaging.parked.is_replaced IS 'another content has taken its place in the order, so it has no entity';

COMMENT ON COLUMN messaging.parked.lane IS 'urgent (by an operator), retry, delayed (for its first attempt), awaited (the same, and others wait for it)';

COMMENT ON COLUMN messaging.parked.last_outcome IS 'of its last attempt: see outcome_of';

COMMENT ON COLUMN messaging.parked.runs_alone IS 'a batch with this message has failed, so it joins no other batch';

COMMENT ON COLUMN messaging.parked.group_name IS 'in the form of a key; empty: it names no group; NULL: its rules have none';

COMMENT ON COLUMN messaging.parked.debounce_until IS 'the end of its longest wait; NULL: it is not debounced';

COMMENT ON COLUMN messaging.parked.version IS 'of a debounced message, by order.version';

COMMENT ON COLUMN messaging.parked.replay_of IS 'the row of history that this message replays';

COMMENT ON COLUMN messaging.parked.original_key IS 'of a replayed message: the key that its handler sees';

CREATE VIEW messaging.timeline_view AS
 SELECT m.at,
    m.kind,
    m.id,
    ( SELECT c.name
           FROM messaging.consumer c
          WHERE (c.id = m.consumer)) AS consumer,
    m.route,
    messaging.key_text(m.key) AS key,
    m.state,
    m.attempts,
    m.detail,
    messaging.term_values(m.terms) AS search,
    (messaging.term_value(m.terms, ':from'::text) COLLATE "default") AS cause_consumer,
    (messaging.term_value(m.terms, ':cause'::text) COLLATE "default") AS cause_key,
    encode(m.exchange, 'escape'::text) AS exchange,
    encode(m.routing_key, 'escape'::text) AS routing_key,
    m.host,
    m.finished_at,
    m.next_at,
    m.replay,
    m.erased_at,
    true AS is_match
   FROM ( SELECT h.at,
            'history'::text AS kind,
            h.id,
            h.consumer,
            h.route,
            h.key,
                CASE
                    WHEN (o.next_at IS NULL) THEN h.outcome
                    ELSE 'outbox'::text
                END AS state,
            h.attempts,
            NULLIF(o.error, ''::text) AS detail,
            h.terms,
            h.exchange,
            h.routing_key,
            h.host,
            h.finished_at,
            o.next_at,
            h.replay,
            h.erased_at
           FROM (messaging.history h
             LEFT JOIN LATERAL ( SELECT x.next_at,
                    x.error
                   FROM messaging.outbox x
                  WHERE (x.history = h.id)
                UNION ALL
                 SELECT x.due_at,
                    ''::text
                   FROM messaging.outbox_delayed x
                  WHERE (x.history = h.id)
         LIMIT 1) o ON (true))
        UNION ALL
         SELECT p.parked_at,
            'parked'::text,
            p.id,
            p.consumer,
            p.route,
            COALESCE(p.original_key, p.key) AS "coalesce",
                CASE
                    WHEN ((p.state = 'waiting'::text) AND (p.lane = ANY (ARRAY['delayed'::text, 'awaited'::text]))) THEN 'delayed'::text
                    ELSE p.state
                END AS state,
            p.attempts,
            concat_ws(': '::text, p.reason, NULLIF(p.detail, ''::text)) AS concat_ws,
            p.terms,
            p.exchange,
            p.routing_key,
            (p.last_attempts #>> '{0,host}'::text[]),
            NULL::timestamp with time zone,
            p.next_at,
            p.replay,
            NULL::timestamp with time zone
           FROM messaging.parked p) m;

CREATE FUNCTION messaging.follow_ups(p_cause messaging.timeline_view, p_most bigint) RETURNS SETOF messaging.timeline_view
    LANGUAGE plpgsql STABLE ROWS 3
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  c_cause CONSTANT text[] := ARRAY["messaging".term(':cause', p_cause.key)];
  c_key   CONSTANT text[] := ARRAY["messaging".term(':key', p_cause.key)];
BEGIN
  IF p_cause.key IS NULL OR p_cause.state IN ('mismatch', 'discarded') THEN
    RETURN;
  END IF;
  RETURN QUERY SELECT v.* FROM (
    SELECT 'history' AS kind, h.id, h.at, h.terms FROM "messaging".history h WHERE h.terms @> c_cause UNION ALL
    SELECT 'parked', p.id, p.parked_at, p.terms FROM "messaging".parked p WHERE p.terms @> c_cause OFFSET 0) m,
    "messaging".timeline_row(m.kind, m.id) v
  WHERE "messaging".term_value(m.terms, ':from') = ANY ((SELECT "messaging".names_of(p_cause.consumer))::text[]) AND m.at <@ (
    SELECT tstzrange(max(o.finished_at) FILTER (WHERE o.finished_at < p_cause.at),
      min(o.at) FILTER (WHERE o.at > p_cause.finished_at))
    FROM (SELECT * FROM "messaging".history x WHERE x.terms @> c_key OFFSET 0) o
    WHERE o.replay IS NULL AND o.consumer = (SELECT c.id FROM "messaging".consumer c WHERE c.name = p_cause.consumer))
  LIMIT p_most;
END $$;

CREATE FUNCTION messaging.forget_groups() RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  c_idle   CONSTANT interval := '10 minutes';
  v_pages  record := "messaging".some_pages('"messaging".group_limit');
  v_limits bigint;
  v_turns  bigint;
BEGIN
  DELETE FROM "messaging".group_limit x WHERE x.ctid = ANY (ARRAY(
    SELECT g.ctid FROM "messaging".group_limit g
    WHERE g.ctid >= v_pages.first AND g.ctid < v_pages.next AND g.free_at + c_idle < now() FOR UPDATE SKIP LOCKED));
  GET DIAGNOSTICS v_limits = ROW_COUNT;
  v_pages := "messaging".some_pages('"messaging".group_turn');
  DELETE FROM "messaging".group_turn x WHERE x.ctid = ANY (ARRAY(
    SELECT t.ctid FROM "messaging".group_turn t
    WHERE t.ctid >= v_pages.first AND t.ctid < v_pages.next AND t.at + c_idle < now() AND (
      SELECT true FROM "messaging".parked p WHERE p.rules = t.rules AND p.group_name = t.name AND p.state = 'waiting' LIMIT 1)
      IS NULL
    FOR UPDATE OF t SKIP LOCKED));
  GET DIAGNOSTICS v_turns = ROW_COUNT;
  RETURN v_limits + v_turns >= 500;
END $$;

CREATE FUNCTION messaging.forget_history(OUT dropped text, OUT has_more boolean) RETURNS record
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET lock_timeout TO '200 ms'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  c_pages CONSTANT record := "messaging".some_pages('"messaging".history');
BEGIN
  SELECT min(c.relname::text) INTO dropped FROM pg_inherits i JOIN pg_class c ON c.oid = i.inhrelid
  WHERE i.inhparent = '"messaging".history'::regclass AND c.relname BETWEEN 'history_until_' AND "messaging".partition_name(now());
  IF dropped IS NOT NULL THEN
    EXECUTE format('DROP TABLE "messaging".%I', dropped);
  ELSE
    DELETE FROM ONLY "messaging".history h WHERE h.ctid >= c_pages.first AND h.ctid < c_pages.next AND h.expires_at < now();
  END IF;
  has_more := FOUND;
EXCEPTION WHEN lock_not_available OR undefined_table THEN -- A dump reads it, or another daemon has dropped it.
  dropped := NULL;
  has_more := false;
END $$;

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
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  v_consumer integer := p_consumer;
  v_before   timestamptz;
  v_bytes    bigint := 0;
  v_message  record;
  v_pages    record;
  v_deleted  bigint;
  v_has_more boolean;
BEGIN
  discarded := 0;
  IF NOT "messaging".begin_forgetting(ARRAY[p_consumer]) THEN
    RETURN;
  END IF;
  SELECT now() - nullif(x.keep_s, 0) * interval '1 second' INTO v_before FROM "messaging".consumer x WHERE x.id = v_consumer;
  -- With the consumer as a bigint expression, the planner has no index to prefer to the pages.
  v_pages := "messaging".some_pages('"messaging".started');
  DELETE FROM "messaging".started x WHERE x.ctid = ANY (ARRAY(
    SELECT s.ctid FROM "messaging".started s
    WHERE s.ctid >= v_pages.first AND s.ctid < v_pages.next AND s.consumer::bigint = p_consumer AND s.at < v_before
    FOR UPDATE SKIP LOCKED));
  GET DIAGNOSTICS v_deleted = ROW_COUNT;
  v_has_more := v_deleted >= 500;
  v_pages := "messaging".some_pages('"messaging".in_progress');
  DELETE FROM "messaging".in_progress x WHERE x.ctid = ANY (ARRAY(
    SELECT i.ctid FROM "messaging".in_progress i
    WHERE i.ctid >= v_pages.first AND i.ctid < v_pages.next AND i.consumer::bigint = p_consumer AND i.until < v_before AND
      (SELECT true FROM "messaging".parked p WHERE p.consumer = i.consumer AND p.key = i.key LIMIT 1) IS NULL
    FOR UPDATE OF i SKIP LOCKED));
  GET DIAGNOSTICS v_deleted = ROW_COUNT;
  v_has_more := v_has_more OR v_deleted >= 500;
  v_pages := "messaging".some_pages('"messaging".commit_mark');
  DELETE FROM "messaging".commit_mark x WHERE x.ctid = ANY (ARRAY(
    SELECT m.ctid FROM "messaging".commit_mark m
    WHERE m.ctid >= v_pages.first AND m.ctid < v_pages.next AND CASE WHEN m.at < now() - interval '2 days' THEN
      m.token NOT IN (SELECT i.token FROM "messaging".in_progress i WHERE i.backend IS NOT NULL) END
    FOR UPDATE OF m SKIP LOCKED));
  v_has_more := "messaging".forget_groups() OR v_has_more;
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
  has_more := has_more OR v_has_more;
END $$;

CREATE FUNCTION messaging.give_back(p_parked bigint, p_token bigint, p_delay_ms bigint, p_lost boolean) RETURNS void
    LANGUAGE sql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
  UPDATE "messaging".parked
  SET attempts = greatest(attempts - 1, 0), losses = losses + p_lost::integer,
      next_at = clock_timestamp() + p_delay_ms * interval '1 millisecond',
      token = nextval('"messaging".parked_token'), changed_at = clock_timestamp()
  WHERE id = p_parked AND state || '' = 'waiting' AND token = p_token
$$;

CREATE FUNCTION messaging.group_lock(p_consumer integer, p_name bytea) RETURNS bigint
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  RETURN "messaging".key_lock(p_consumer, '\xfe'::bytea || p_name);
END $$;

CREATE FUNCTION messaging.has_many_locks() RETURNS boolean
    LANGUAGE sql STABLE
    RETURN (COALESCE((NULLIF(current_setting('inboxd.locks'::text, true), ''::text))::bigint, (0)::bigint) >= 500);

CREATE FUNCTION messaging.has_old_key(p_consumer integer, p_key bytea, p_parked_at timestamp with time zone) RETURNS boolean
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
BEGIN
  RETURN EXISTS (SELECT FROM "messaging".consumer c WHERE c.id = p_consumer AND c.rekeyed_at > p_parked_at) AND
    NOT EXISTS (SELECT FROM "messaging".in_progress x WHERE x.consumer = p_consumer AND x.key = p_key);
END $$;

CREATE FUNCTION messaging.has_value(p_source text, p_value text, p_routing_key text, p_properties jsonb, p_body bytea) RETURNS boolean
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  c_argument CONSTANT text := substr(p_source, strpos(p_source, ':') + 1);
BEGIN
  RETURN p_value = CASE split_part(p_source, ':', 1)
    WHEN 'json' THEN convert_from(p_body, 'UTF8')::json #>> (string_to_array(c_argument, '/'))[2:]
    WHEN 'header' THEN p_properties -> 'headers' ->> c_argument
    WHEN 'routing_key' THEN p_routing_key
    ELSE p_properties ->> c_argument END;
EXCEPTION WHEN data_exception OR statement_too_complex THEN
  RETURN false;
END $$;

CREATE FUNCTION messaging.history_chart(p_range_s integer) RETURNS json
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  c_steps   CONSTANT integer := 180;
  c_range_s CONSTANT bigint := greatest(3600, coalesce(p_range_s,
    ceil(extract(epoch FROM now() - (SELECT h.at FROM "messaging".history h ORDER BY h.at LIMIT 1)))));
  c_step_s  CONSTANT integer := coalesce(
    (SELECT min(s) FROM unnest('{60, 300, 900, 3600, 21600}'::integer[]) s WHERE s * c_steps >= c_range_s),
    86400 * ceil(c_range_s / 86400.0 / c_steps));
  c_read_s  CONSTANT integer := CASE WHEN c_step_s < 3600 THEN 60 WHEN c_step_s < 86400 THEN 3600 ELSE 86400 END;
  c_since   CONSTANT timestamptz := date_bin(c_step_s * interval '1 s', now() - c_range_s * interval '1 s', 'epoch');
  c_after   CONSTANT bigint := coalesce((SELECT c.id FROM "messaging".history_cursor c), 0);
BEGIN
  RETURN json_build_object('since', c_since, 'step_s', c_step_s,
    'steps', floor(extract(epoch FROM now() - c_since) / c_step_s) + 1,
    'uncounted_since', (
      SELECT CASE WHEN h.finished_at < now() - interval '1 min' THEN h.finished_at END FROM "messaging".history h
      WHERE h.id > c_after ORDER BY h.id LIMIT 1),
    'consumers', ARRAY(
      WITH point AS (
        SELECT n.consumer, floor(date_part('epoch', n.at - c_since) / c_step_s) AS step, sum(n.done) AS done,
          sum(n.skipped) AS skipped, sum(n.retried) AS retried, sum(n.sent) AS sent, extract(epoch FROM sum(n.took)) AS took_s
        FROM "messaging".history_count n WHERE n.step_s = c_read_s AND n.at BETWEEN c_since AND now() GROUP BY 1, 2),
      line AS (
        SELECT p.consumer, json_agg(json_build_array(p.step, p.done, p.skipped, p.retried, p.sent,
          round(1000 * p.took_s / nullif(p.done, 0), 2)) ORDER BY p.step) AS points
        FROM point p GROUP BY 1)
      SELECT json_build_object('consumer', c.name, 'points', l.points)
      FROM line l JOIN "messaging".consumer c ON c.id = l.consumer ORDER BY c.name));
END $$;

CREATE FUNCTION messaging.history_expiry(p_keep_s bigint, p_at timestamp with time zone) RETURNS timestamp with time zone
    LANGUAGE sql STABLE
    RETURN to_timestamp((ceil(((date_part('epoch'::text, p_at) + (p_keep_s)::double precision) / (GREATEST((p_keep_s / 8), (30)::bigint))::double precision)) * (GREATEST((p_keep_s / 8), (30)::bigint))::double precision));

CREATE FUNCTION messaging.partition_name(p_expires_at timestamp with time zone) RETURNS text
    LANGUAGE sql STABLE
    RETURN ('history_until_'::text || to_char((p_expires_at AT TIME ZONE 'UTC'::text), 'YYYYMMDD_HH24MISS'::text));

CREATE FUNCTION messaging.history_table(p_expires_at timestamp with time zone) RETURNS regclass
    LANGUAGE sql STABLE
    RETURN COALESCE(to_regclass(('"messaging".'::text || messaging.partition_name(p_expires_at))), 'messaging.history'::regclass);

CREATE FUNCTION messaging.history_writers() RETURNS text[]
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  RETURN ARRAY(
    SELECT l.virtualtransaction FROM pg_locks l
    WHERE l.relation = '"messaging".history_id'::regclass AND l.mode = 'RowExclusiveLock' AND
      l.database = (SELECT d.oid FROM pg_database d WHERE d.datname = current_database()));
END $$;

CREATE FUNCTION messaging.hold_group(p_consumer integer, p_name bytea, p_least_ms bigint, p_cap_ms bigint) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  g "messaging".group_limit;
BEGIN
  PERFORM pg_advisory_xact_lock("messaging".group_lock(p_consumer, p_name));
  SELECT * INTO g FROM "messaging".group_limit x WHERE x.consumer = p_consumer AND x.name = p_name;
  g.hold_ms := least(p_cap_ms, CASE g.begun WHEN 0 THEN g.hold_ms WHEN 1 THEN 2 * g.hold_ms ELSE 1000 END);
  INSERT INTO "messaging".group_limit (consumer, name, free_at, hold_ms, begun)
  VALUES (p_consumer, p_name, greatest(g.free_at, clock_timestamp() + greatest(p_least_ms, g.hold_ms) * interval '1 ms'),
    g.hold_ms, 0)
  ON CONFLICT (name, consumer) DO UPDATE SET free_at = excluded.free_at, hold_ms = excluded.hold_ms, begun = 0;
  RETURN g.begun IS NULL OR g.begun > 1;
END $$;

CREATE FUNCTION messaging.identity_of(p_name text) RETURNS text
    LANGUAGE plpgsql STABLE STRICT
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  RETURN coalesce((
    SELECT min(v.consumer) FROM "messaging".consumer_view v WHERE p_name IN (v.consumer, v.entry)
    HAVING count(DISTINCT v.consumer) = 1), p_name);
END $$;

CREATE FUNCTION messaging.is_by_inbox(p_rules integer) RETURNS boolean
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  RETURN EXISTS (SELECT FROM "messaging".rules r WHERE r.id = p_rules AND r.definition -> 'by_inbox' = 'true');
END $$;

CREATE FUNCTION messaging.is_delayed_due(p_broker text) RETURNS boolean
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
BEGIN
  RETURN (SELECT d.due_at <= now() FROM "messaging".outbox_delayed d WHERE d.broker = p_broker ORDER BY d.due_at LIMIT 1) IS TRUE;
END $$;

CREATE FUNCTION messaging.is_key_taken(p_consumer integer, p_key bytea, p_fingerprint bytea) RETURNS boolean
    LANGUAGE sql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
  SELECT EXISTS (
    SELECT FROM "messaging".inbox x
    WHERE x.consumer = p_consumer AND x.key = p_key AND "messaging".fingerprints_differ(x.fingerprint, p_fingerprint)
  ) OR EXISTS (
    SELECT FROM "messaging".parked x
    WHERE x.consumer = p_consumer AND x.key = p_key AND x.fingerprint <> p_fingerprint AND x.state || '' <> 'discarded')
$$;

CREATE FUNCTION messaging.is_mismatch(p_consumer integer, p_key bytea, p_fingerprint bytea, p_former bytea[], p_rules integer) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  i "messaging".inbox;
BEGIN
  SELECT * INTO STRICT i FROM "messaging".inbox x WHERE x.consumer = p_consumer AND x.key = p_key;
  RETURN "messaging".fingerprints_differ(i.fingerprint, p_fingerprint) OR
    NOT "messaging".are_comparable(i.fingerprint, p_fingerprint) AND coalesce(
      (SELECT bool_and("messaging".fingerprints_differ(i.fingerprint, f)) FROM unnest(p_former) f
       WHERE "messaging".are_comparable(i.fingerprint, f)),
      (SELECT i.at > r.since FROM "messaging".rules r WHERE r.id = p_rules), false);
END $$;

CREATE FUNCTION messaging.is_other_broker(p_cluster text, p_places text[], q_cluster text, q_places text[]) RETURNS boolean
    LANGUAGE sql IMMUTABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  SELECT coalesce(p_cluster <> q_cluster, NOT p_places && q_places)
$$;

CREATE FUNCTION messaging.is_outbox_due(p_broker text) RETURNS boolean
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
BEGIN
  RETURN (SELECT o.next_at <= now() FROM "messaging".outbox o WHERE o.broker = p_broker ORDER BY o.next_at LIMIT 1) IS TRUE OR
    "messaging".is_delayed_due(p_broker);
END $$;

CREATE FUNCTION messaging.is_valid_property(p_key text, p_value jsonb) RETURNS boolean
    LANGUAGE sql IMMUTABLE
    RETURN CASE WHEN (p_key = ANY (ARRAY['content_type'::text, 'content_encoding'::text, 'correlation_id'::text, 'reply_to'::text, 'expiration'::text, 'message_id'::text, 'type'::text, 'user_id'::text, 'app_id'::text])) THEN ((jsonb_typeof(p_value) = 'string'::text) AND (octet_length((p_value #>> '{}'::text[])) <= 255)) WHEN (p_key = ANY (ARRAY['delivery_mode'::text, 'priority'::text])) THEN ((p_value)::text ~ '^([0-9]|[1-9][0-9]|1[0-9][0-9]|2[0-4][0-9]|25[0-5])$'::text) WHEN (p_key = 'timestamp'::text) THEN ((p_value)::text ~ '^[0-9]{1,18}$'::text) WHEN (p_key = 'headers'::text) THEN (jsonb_typeof(p_value) = 'object'::text) WHEN (p_key = 'mandatory'::text) THEN (jsonb_typeof(p_value) = 'boolean'::text) ELSE false END;

CREATE FUNCTION messaging.join_footprint(p_table oid, OUT changes oid[], OUT reads oid[]) RETURNS record
    LANGUAGE sql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET jit TO 'off'
    AS $$
  WITH defaults (oid, text) AS (
    SELECT d.oid, pg_get_expr(d.adbin, d.adrelid) FROM pg_attrdef d WHERE d.adrelid = p_table
    UNION ALL SELECT y.oid, y.typdefault FROM pg_attribute a JOIN pg_type y ON y.oid = a.atttypid
    WHERE a.attrelid = p_table AND y.typdefault IS NOT NULL)
  SELECT
    ARRAY(
      SELECT p_table
      UNION SELECT d.refobjid FROM defaults JOIN pg_depend d ON d.objid = defaults.oid
      WHERE d.classid IN ('pg_attrdef'::regclass, 'pg_type'::regclass) AND d.refclassid = 'pg_class'::regclass
      UNION SELECT d.objid FROM pg_depend d
      WHERE d.refclassid = 'pg_class'::regclass AND d.refobjid = p_table AND d.classid = 'pg_class'::regclass AND d.deptype = 'i'
      UNION SELECT 0 FROM defaults WHERE defaults.text ~ 'clock_timestamp|timeofday|uuidv7'
      UNION SELECT s.seqrelid FROM defaults, pg_sequence s WHERE defaults.text ~ 'nextval\((?!'')'),
    ARRAY(SELECT k.confrelid FROM pg_constraint k WHERE k.conrelid = p_table AND k.contype = 'f')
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

CREATE FUNCTION messaging.keeps_its_turn(p_id bigint) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  r record;
BEGIN
  SELECT x.state, x.lane, x.rules, x.group_name INTO r FROM "messaging".parked x WHERE x.id = p_id;
  RETURN (r.state = 'waiting' AND r.lane IN ('delayed', 'awaited') AND (
    SELECT true FROM "messaging".parked x
    WHERE x.rules = r.rules AND x.group_name = r.group_name AND x.state = 'waiting' AND x.lane = 'urgent'
    ORDER BY x.next_at LIMIT 1)) IS TRUE;
END $$;

CREATE FUNCTION messaging.key_from_text(p_text text) RETURNS bytea
    LANGUAGE sql IMMUTABLE STRICT
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$ SELECT "messaging".key_in_form(p_text, 2) $$;

CREATE FUNCTION messaging.key_in_form(p_text text, p_form integer) RETURNS bytea
    LANGUAGE plpgsql IMMUTABLE STRICT
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
DECLARE
  v_hash  text[] := regexp_match(p_text COLLATE "C", '^(|list-|body-)sha256:([0-9a-f]{64})$');
  v_all   bytea[] := '{}';
  v_list  bytea;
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
      v_all := v_all || v_value;
      v_value := '';
    ELSIF length(v_piece) = 4 THEN
      v_value := v_value || decode(right(v_piece, 2), 'hex');
    ELSE
      v_value := v_value || convert_to(right(v_piece, 1), 'UTF8');
    END IF;
  END LOOP;
  IF v_all = '{}' THEN
    RETURN CASE WHEN length(v_value) > 255 THEN '\x03' || sha256(v_value) ELSE '\x01' || v_value END;
  END IF;
  SELECT string_agg(CASE WHEN p_form <> 1 THEN int4send(length(v))
      WHEN length(v) < 65535 THEN substr(int4send(length(v)), 3)
      ELSE '\xffff' || int8send(length(v)) END || v, '' ORDER BY n)
  INTO v_list FROM unnest(v_all || v_value) WITH ORDINALITY t (v, n);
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

CREATE FUNCTION messaging.key_texts(p_text text) RETURNS text[]
    LANGUAGE plpgsql IMMUTABLE STRICT
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  RETURN ARRAY(SELECT "messaging".key_text("messaging".key_in_form(p_text, form)) FROM generate_series(1, 2) form);
END $$;

CREATE FUNCTION messaging.lease_entities(p_consumer integer, p_keys bytea[], p_entities bytea[], p_locks bigint[], p_token bigint) RETURNS SETOF bigint
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  v_locked boolean[] := ARRAY(SELECT pg_try_advisory_xact_lock(l) FROM unnest(p_locks) l);
BEGIN
  RETURN QUERY
  WITH wanted AS MATERIALIZED (
    SELECT "messaging".entity_lease_key(t.entity) AS name, t.key, t.o, (
      SELECT i.until FROM "messaging".in_progress i WHERE i.consumer = p_consumer AND i.key = t.key AND i.token = p_token)
    FROM unnest(p_keys, p_entities, v_locked) WITH ORDINALITY t (key, entity, is_locked, o) WHERE t.is_locked),
  taken AS (
    INSERT INTO "messaging".in_progress AS x (consumer, key, fingerprint, token, until, effect)
    SELECT p_consumer, w.name, w.key, p_token, w.until, 'none' FROM wanted w
    WHERE w.until IS NOT NULL AND (
      SELECT i.until > clock_timestamp() AND i.fingerprint <> w.key FROM "messaging".in_progress i
      WHERE i.consumer = p_consumer AND i.key = w.name) IS NOT TRUE
    ON CONFLICT (consumer, key) DO UPDATE
    SET fingerprint = excluded.fingerprint, token = excluded.token, until = excluded.until
    RETURNING x.key)
  SELECT w.o FROM wanted w WHERE w.name IN (SELECT k.key FROM taken k);
END $$;

CREATE FUNCTION messaging.lease_keys(p_consumer integer, p_keys bytea[], p_fingerprints bytea[], p_locks bigint[], p_parked bigint[], p_token bigint, p_lease_ms bigint) RETURNS TABLE(outcome text, wait_ms bigint, effect text, result bytea, content_type text, revision bigint, n bigint)
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  v_locked boolean[] := ARRAY(SELECT pg_try_advisory_xact_lock(l) FROM unnest(p_locks) l);
  v_until  timestamptz := clock_timestamp() + p_lease_ms * interval '1 ms';
  v_others bigint[];
BEGIN
  WITH taken AS (
    INSERT INTO "messaging".in_progress AS x (consumer, key, fingerprint, token, until, effect)
    SELECT p_consumer, t.key, t.fingerprint, p_token, v_until, 'none'
    FROM unnest(p_keys, p_fingerprints, v_locked, p_parked) t (key, fingerprint, is_locked, parked)
    WHERE t.is_locked AND
      (SELECT true FROM "messaging".inbox i WHERE i.consumer = p_consumer AND i.key = t.key) IS NULL AND
      (SELECT true FROM "messaging".parked p WHERE p.consumer = p_consumer AND p.key = t.key AND
        (p.id = t.parked AND p.revision IS NULL AND p.original IS NULL) IS NOT TRUE LIMIT 1) IS NULL
    ON CONFLICT DO NOTHING RETURNING x.key)
  SELECT ARRAY(SELECT t.o FROM unnest(p_keys) WITH ORDINALITY t (key, o) WHERE t.key NOT IN (SELECT k.key FROM taken k))
  INTO v_others;
  FOREACH n IN ARRAY v_others LOOP
    SELECT * INTO outcome, wait_ms, effect, result, content_type
    FROM "messaging".take_lease(p_consumer, p_keys[n], p_fingerprints[n], p_parked <> '{}', p_token, p_lease_ms);
    revision := "messaging".revise_lease(p_consumer, p_keys[n], coalesce(p_parked[n], 0), effect);
    RETURN NEXT;
  END LOOP;
END $$;

CREATE TABLE messaging.in_progress (
    consumer integer NOT NULL,
    key bytea NOT NULL,
    fingerprint bytea NOT NULL,
    token bigint NOT NULL,
    until timestamp with time zone NOT NULL,
    effect text NOT NULL,
    result bytea,
    content_type text,
    revision bigint DEFAULT 0 NOT NULL,
    was_unknown boolean DEFAULT false NOT NULL,
    called_key bytea,
    began_at timestamp with time zone,
    backend integer,
    entity_key bytea,
    committed_at timestamp with time zone,
    is_undecided boolean DEFAULT false NOT NULL,
    CONSTRAINT in_progress_effect_check CHECK ((effect = ANY (ARRAY['none'::text, 'unknown'::text, 'done'::text, 'denied'::text, 'failed'::text])))
);

COMMENT ON TABLE messaging.in_progress IS 'leases of keys whose effect lies outside the transaction';

COMMENT ON COLUMN messaging.in_progress.until IS 'until then only the attempt with this token may call or ask';

COMMENT ON COLUMN messaging.in_progress.effect IS 'what was known when that attempt began, or what it has reported; denied: it had no effect, but an earlier one may have';

COMMENT ON COLUMN messaging.in_progress.revision IS 'as in parked';

COMMENT ON COLUMN messaging.in_progress.was_unknown IS 'effect has been denied, and becomes that again in place of none';

COMMENT ON COLUMN messaging.in_progress.called_key IS 'the key that the other side knows, if the rules have changed since';

COMMENT ON COLUMN messaging.in_progress.began_at IS 'the start of the last attempt with real commits; NULL for an outside call';

COMMENT ON COLUMN messaging.in_progress.backend IS 'the server process of the worker of that attempt; 0 behind a pooler; NULL when its program can commit no more';

COMMENT ON COLUMN messaging.in_progress.entity_key IS 'the key of the row by which that attempt has leased its entity';

COMMENT ON COLUMN messaging.in_progress.committed_at IS 'the first commit of an earlier attempt';

COMMENT ON COLUMN messaging.in_progress.is_undecided IS 'with the effect unknown: the option `interrupted` is still to be applied, when the message comes back';

CREATE FUNCTION messaging.lock_attempt(p_consumer integer, p_key bytea, OUT attempt messaging.in_progress, OUT is_locked boolean, OUT backends integer[], OUT marked_at timestamp with time zone) RETURNS record
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
BEGIN
  SELECT * INTO attempt FROM "messaging".in_progress x WHERE x.consumer = p_consumer AND x.key = p_key FOR UPDATE SKIP LOCKED;
  is_locked := FOUND OR NOT EXISTS (SELECT FROM "messaging".in_progress x WHERE x.consumer = p_consumer AND x.key = p_key);
  SELECT array_agg(m.backend) FILTER (WHERE m.number > 0), max(m.at) FILTER (WHERE m.number > 0),
    greatest(attempt.until, max(m.at) FILTER (WHERE m.number = 0))
  INTO backends, marked_at, attempt.until FROM "messaging".commit_mark m WHERE m.token = attempt.token;
END $$;

CREATE FUNCTION messaging.lock_due(p_consumer integer, p_rules integer, p_lanes text[], p_most integer) RETURNS tid[]
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  c_now   CONSTANT timestamptz := clock_timestamp();
  c_taken CONSTANT bigint[] := "messaging".tokens_in_batches(p_consumer);
  c_limit CONSTANT record := "messaging".replay_limit(p_consumer);
  l       record;
  v_rows  tid[] := '{}';
BEGIN
  FOR l IN
    SELECT * FROM "messaging".parked_lanes(p_consumer) x
    WHERE x.rules <> p_rules OR x.next_at <= c_now AND (p_rules IS NULL OR x.lane = ANY (p_lanes))
    ORDER BY x.rules = p_rules, x.lane <> 'urgent', x.next_at
  LOOP
    IF l.rules <> p_rules THEN -- Another daemon may have renamed a part of an entity's messages just now.
      EXIT WHEN ("messaging".compare_rules(p_rules, l.rules)).orders_differ;
      CONTINUE;
    END IF;
    v_rows := ARRAY(
      SELECT x.ctid FROM "messaging".parked x
      WHERE x.rules >= 0 AND x.consumer = p_consumer AND x.rules = l.rules AND x.lane = l.lane AND
        x.next_at BETWEEN l.next_at AND c_now AND x.token NOT IN (SELECT unnest(c_taken)) AND (p_rules > 0 OR
          coalesce(x.entry, (SELECT c.name FROM "messaging".consumer c WHERE c.id = p_consumer))
            <> ALL ("messaging".other_entries())) AND
        ((x.replay = c_limit.replay AND x.last_outcome = 'none') IS NOT TRUE OR x.replay_of <= c_limit.last)
      ORDER BY x.next_at LIMIT p_most FOR UPDATE SKIP LOCKED);
    EXIT WHEN v_rows <> '{}';
  END LOOP;
  RETURN v_rows;
END $$;

CREATE FUNCTION messaging.lock_due_of_groups(p_consumer integer, p_turns messaging.group_turn[], p_lanes text[], p_most integer, p_interval interval, p_concurrency integer, p_are_calls boolean, p_lease_ms bigint, OUT places tid[], OUT names bytea[]) RETURNS record
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  c_now     CONSTANT timestamptz := clock_timestamp();
  c_rules   CONSTANT integer := (p_turns[1]).rules;
  c_share   CONSTANT integer := ceil(p_most::numeric / greatest(cardinality(p_turns), 1));
  c_taken   CONSTANT bigint[] := "messaging".tokens_in_batches(p_consumer);
  c_batched CONSTANT bytea[] := ARRAY(SELECT unnest(b.groups) FROM "messaging".due_batch b WHERE b.consumer = p_consumer);
BEGIN
  -- Another daemon may have renamed a part of an entity's messages just now.
  SELECT CASE WHEN bool_or(l.rules <> c_rules AND ("messaging".compare_rules(c_rules, l.rules)).orders_differ) THEN NULL
    ELSE array_agg(l.lane) FILTER (WHERE l.rules = c_rules AND l.lane = ANY (p_lanes) AND l.next_at <= c_now) END
  INTO p_lanes FROM "messaging".parked_lanes(p_consumer) l;
  SELECT coalesce(array_agg(d.at), '{}'), coalesce(array_agg(d.name), '{}') INTO places, names FROM (
    SELECT m.at, t.name FROM unnest(p_turns) t
    LEFT JOIN LATERAL (SELECT * FROM "messaging".group_limit x WHERE x.consumer = p_consumer AND x.name = t.name OFFSET 0) g ON true,
    LATERAL (
      SELECT count(*) + cardinality(array_positions(c_batched, t.name)) AS n FROM "messaging".parked p
      WHERE (p_concurrency > 0 OR g.begun IS NOT NULL) AND p.group_name = t.name AND p.consumer = p_consumer AND
        p.changed_at > c_now - p_lease_ms * interval '1 ms' AND
        (p.token = p.run_token OR p.runs_alone OR p.crashes > 0 OR p.last_outcome = 'unanswered') AND
        (p.token = p.run_token AND p.next_at > c_now OR
          (SELECT i.until > c_now FROM "messaging".in_progress i WHERE i.consumer = p_consumer AND i.key = p.key))) running,
    LATERAL (
      SELECT greatest(0, least(c_share, 1 + g.begun - 2 * running.n,
        CASE WHEN p_concurrency > 0 AND (p_are_calls OR running.n >= p_concurrency) THEN p_concurrency - running.n END,
        CASE WHEN g.free_at > c_now THEN 0 ELSE 1 + floor(
          extract(epoch FROM c_now - "messaging".rate_begins(g.free_at, c_now)) / extract(epoch FROM p_interval))
        END))::bigint AS n OFFSET 0) room,
    LATERAL (
      SELECT x.at FROM unnest(p_lanes) l (lane), LATERAL (
        SELECT p.ctid AS at, p.next_at, p.id FROM "messaging".parked p
        WHERE p.rules = c_rules AND p.group_name = t.name AND p.state = 'waiting' AND p.lane = l.lane AND
          p.next_at <= c_now AND p.token NOT IN (SELECT unnest(c_taken))
        ORDER BY p.next_at LIMIT room.n FOR UPDATE SKIP LOCKED) x
      ORDER BY l.lane <> 'urgent', l.lane <> 'retry', x.next_at, x.id LIMIT room.n) m
    LIMIT p_most) d;
END $$;

CREATE FUNCTION messaging.lock_entities(p_consumer integer, p_entities bytea[], p_locks bigint[], p_rule text, p_parked bigint) RETURNS TABLE(state integer, version bigint)
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
BEGIN
  RETURN QUERY SELECT CASE e.state WHEN 3 THEN 1 ELSE e.state END, e.version
  FROM "messaging".claim_entities($1, $2, $3, $4, '{}', array_fill(p_parked, ARRAY[cardinality(p_entities)])) e;
END $_$;

CREATE FUNCTION messaging.lock_for(p_command text, p_id bigint) RETURNS text
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  v_phase text;
BEGIN
  PERFORM FROM "messaging".parked x WHERE x.id = p_id FOR UPDATE SKIP LOCKED;
  IF NOT FOUND THEN
    BEGIN
      PERFORM pg_advisory_xact_lock('"messaging".rules'::regclass::integer, 0);
      RAISE 'this releases the lock';
    EXCEPTION WHEN raise_exception THEN
    END;
    PERFORM FROM "messaging".parked x WHERE x.id = p_id FOR UPDATE SKIP LOCKED;
  END IF;
  IF NOT FOUND THEN
    RETURN "messaging".parked_absent(p_id);
  END IF;
  v_phase := "messaging".phase_of(p_id);
  IF EXISTS (SELECT FROM "messaging".transitions() t WHERE t.state = v_phase AND t.event = p_command) THEN
    RETURN NULL;
  ELSIF p_command = 'resolve' AND v_phase = 'failed' THEN
    RETURN CASE WHEN NOT EXISTS (
      SELECT FROM "messaging".parked x, LATERAL (
        SELECT FROM "messaging".in_progress i
        WHERE i.consumer = x.consumer AND i.key = x.key AND i.began_at IS NOT NULL AND i.committed_at IS NOT NULL AND
          NOT "messaging".fingerprints_differ(i.fingerprint, x.fingerprint) OFFSET 0) i
      WHERE x.id = p_id) THEN 'it is failed, not unresolved: retry or discard it' END;
  END IF;
  RETURN CASE
    WHEN p_command = 'restore' THEN 'it is not discarded'
    WHEN p_command = 'resolve' THEN format('it is %s, not unresolved', v_phase)
    WHEN v_phase = 'calling' THEN 'its call is running, and may have an effect: try again when its lease is over'
    WHEN v_phase = 'behind' THEN 'it waits behind an older message of its entity, and runs when that is done or discarded'
    WHEN v_phase = 'unresolved' THEN
      'its effect outside the database may have happened with the old content: resolve or retry it'
    WHEN p_command = 'discard' THEN 'it is discarded already'
    WHEN p_command = 'edit' THEN 'it is discarded, or was edited already: restore it first'
    ELSE 'it is discarded: restore it first' END;
END $$;

CREATE FUNCTION messaging.lock_message(p_name text, p_key text, OUT refused text, OUT consumer integer, OUT key bytea) RETURNS record
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  SELECT c.id, "messaging".key_in_form(p_key, c.key_form) INTO consumer, key
  FROM "messaging".consumer c WHERE c.name = "messaging".identity_of(p_name);
  IF consumer IS NULL THEN
    refused := format('there is no consumer "%s"', p_name);
  ELSIF key IS NULL THEN
    refused := 'the key is empty';
  ELSIF NOT pg_try_advisory_xact_lock("messaging".key_lock(consumer, key)) THEN
    refused := 'a worker runs it at this moment: try again';
  END IF;
END $$;

CREATE FUNCTION messaging.lock_order_key(p_broker text, p_key text) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  c_keys     CONSTANT integer := '"messaging".outbox'::regclass;
  c_rows     CONSTANT integer := '"messaging".order_lock'::regclass;
  c_name     CONSTANT text := p_broker || ' ' || p_key;
  c_has_many CONSTANT boolean := "messaging".has_many_locks();
  v_row      tid;
BEGIN
  IF c_has_many THEN
    PERFORM pg_advisory_xact_lock_shared(c_rows, 0);
  END IF;
  BEGIN
    PERFORM pg_advisory_xact_lock(c_keys, hashtext(c_name));
    -- One expression, so that no cancel comes between the lock and its release.
    IF NOT c_has_many AND (CASE WHEN pg_try_advisory_lock(c_rows, 0) THEN pg_advisory_unlock(c_rows, 0) END) THEN
      RETURN;
    END IF;
    RAISE SQLSTATE 'IB001';
  EXCEPTION WHEN SQLSTATE 'IB001' THEN
  END;
  -- It must not wait for the row of a key that it holds, and each further row would have to pass all earlier ones.
  IF pg_current_xact_id() = (
    SELECT o.writer FROM "messaging".outbox o WHERE o.broker = p_broker AND o.order_key BETWEEN p_key AND p_key
    ORDER BY o.order_key DESC, o.id DESC LIMIT 1) THEN
    RETURN;
  END IF;
  INSERT INTO "messaging".order_lock VALUES (hashtextextended(c_name, 0)) RETURNING ctid INTO v_row;
  DELETE FROM "messaging".order_lock l WHERE l.ctid = v_row;
  IF NOT c_has_many THEN
    PERFORM pg_advisory_xact_lock(c_keys, hashtext(c_name));
  END IF;
END $$;

CREATE FUNCTION messaging.make_due(p_id bigint) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
BEGIN
  UPDATE "messaging".parked
  SET state = 'waiting', next_at = clock_timestamp(), lane = 'retry',
      attempts = CASE state WHEN 'waiting' THEN attempts ELSE 0 END,
      crashes = CASE state WHEN 'waiting' THEN crashes ELSE 0 END,
      token = nextval('"messaging".parked_token'), changed_at = clock_timestamp()
  WHERE id = p_id;
  UPDATE "messaging".parked
  SET next_at = not_before, lane = CASE WHEN entity IS NULL THEN 'delayed' ELSE 'awaited' END, reason = 'not_before',
      detail = 'its time has not come', sqlstate = ''
  WHERE id = p_id AND not_before > next_at AND NOT is_released;
END $$;

CREATE FUNCTION messaging.make_urgent(p_id bigint) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
BEGIN
  PERFORM "messaging".make_due(p_id);
  UPDATE "messaging".parked x SET lane = 'urgent' WHERE x.id = p_id AND x.lane || '' = 'retry';
  IF NOT FOUND THEN
    PERFORM "messaging".remark('its time has not come, so it is delayed');
  END IF;
END $$;

CREATE FUNCTION messaging.mark_commit(p_attempt text, p_is_forced boolean, p_may_decline boolean, p_backend integer) RETURNS boolean
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
BEGIN
  IF NOT p_is_forced AND pg_current_xact_id_if_assigned() IS NULL THEN
    RETURN false;
  ELSIF p_may_decline AND current_setting('transaction_read_only') = 'on' THEN
    RETURN NULL;
  END IF;
  INSERT INTO "messaging".commit_mark (token, number, backend, at)
  SELECT x.token, pg_current_xact_id()::text::bigint, coalesce(p_backend, pg_backend_pid()), clock_timestamp()
  FROM "messaging".in_progress x
  WHERE x.consumer = split_part(p_attempt, ':', 1)::integer AND x.token = split_part(p_attempt, ':', 2)::bigint AND
    x.key = decode(split_part(p_attempt, ':', 3), 'hex') AND x.effect = 'none' AND x.backend IS NOT NULL
  FOR SHARE;
  IF FOUND OR p_may_decline THEN -- A snapshot that is older than the attempt does not show its row.
    RETURN nullif(FOUND, false);
  END IF;
  RAISE 'inboxd has given up this attempt, so it must not commit' USING ERRCODE = 'object_not_in_prerequisite_state';
END $$;

CREATE FUNCTION messaging.mark_first_commit(p_attempt text) RETURNS boolean
    LANGUAGE sql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    AS $$
  INSERT INTO "messaging".commit_mark (token, number, backend, at)
  SELECT x.token, pg_current_xact_id()::text::bigint, pg_backend_pid(), clock_timestamp() FROM "messaging".in_progress x
  WHERE x.consumer = split_part(p_attempt, ':', 1)::integer AND x.token = split_part(p_attempt, ':', 2)::bigint AND
    x.key = decode(split_part(p_attempt, ':', 3), 'hex') AND x.effect = 'none' AND x.backend IS NOT NULL
  FOR SHARE RETURNING true
$$;

CREATE FUNCTION messaging.mark_unresolved() RETURNS trigger
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  IF EXISTS (
    SELECT FROM "messaging".in_progress x
    WHERE x.consumer = NEW.consumer AND x.key = NEW.key AND x.backend IS NOT NULL AND
      NOT "messaging".fingerprints_differ(x.fingerprint, NEW.fingerprint)) THEN
    PERFORM "messaging".close_attempt(NEW.consumer, NEW.key, (l.attempt).token, NULL)
    FROM "messaging".lock_attempt(NEW.consumer, NEW.key) l WHERE l.is_locked AND l.backends IS NULL;
  END IF;
  IF OLD.state IS DISTINCT FROM 'failed' AND EXISTS (
    SELECT FROM "messaging".in_progress x
    WHERE x.consumer = NEW.consumer AND x.key = NEW.key AND x.effect IN ('none', 'unknown') AND
      NOT "messaging".fingerprints_differ(x.fingerprint, NEW.fingerprint)) THEN
    NEW.state := 'unresolved';
    NEW.was_unknown := true;
    NEW.reason := CASE WHEN NEW.reason IN ('rejected', 'retry') THEN 'unknown' ELSE NEW.reason END;
  END IF;
  RETURN NEW;
END $$;

CREATE FUNCTION messaging.message_chain(p_kind text, p_id bigint) RETURNS jsonb
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET jit TO 'off'
    AS $$
DECLARE
  c_depth   CONSTANT integer := 10;
  c_width   CONSTANT integer := 20;
  c_size    CONSTANT integer := 100;
  m         jsonb := (SELECT to_jsonb(v) || '{"depth": 0}' FROM "messaging".timeline_row(p_kind, p_id) v);
  v_nodes   jsonb[] := ARRAY[m];
  v_causes  jsonb[] := '{}';
  v_name    jsonb := jsonb_build_array(m -> 'consumer', m -> 'key');
  v_seen    jsonb[] := ARRAY[v_name];
  v_effects jsonb[];
  v_room    integer;
BEGIN
  IF m IS NULL THEN
    RETURN NULL;
  END IF;
  WHILE m ->> 'cause_key' IS NOT NULL AND m ->> 'cause_consumer' IS NOT NULL AND NOT m ? 'cut' LOOP
    m := "messaging".chain_cause(m ->> 'cause_consumer', m ->> 'cause_key', (m ->> 'at')::timestamptz);
    v_name := jsonb_build_array(m -> 'consumer', m -> 'key');
    IF v_name = ANY (v_seen) THEN
      m := m || '{"cut": "repeated"}';
    ELSIF cardinality(v_causes) + 1 = c_depth AND m ->> 'cause_key' IS NOT NULL THEN
      m := m || '{"cut": "depth"}';
    END IF;
    v_seen := v_seen || v_name;
    v_causes := m || v_causes;
  END LOOP;

  v_seen := '{}';
  FOR i IN 1 .. c_size LOOP
    m := v_nodes[i];
    CONTINUE WHEN m ->> 'key' IS NULL OR m ->> 'consumer' IS NULL;
    v_name := jsonb_build_array(m -> 'consumer', m -> 'key');
    v_room := CASE WHEN v_name = ANY (v_seen) OR (m -> 'depth')::integer = c_depth THEN 0
      ELSE least(c_width, c_size - cardinality(v_nodes)) END;
    v_effects := "messaging".chain_effects(m ->> 'consumer', m ->> 'key', v_room + 1);
    IF cardinality(v_effects) > v_room THEN
      v_nodes[i] := m || jsonb_build_object('cut',
        CASE WHEN v_name = ANY (v_seen) THEN 'repeated' WHEN v_room = 0 THEN 'depth' ELSE 'width' END);
    END IF;
    v_seen := v_seen || v_name;
    v_nodes := v_nodes || ARRAY(
      SELECT e || jsonb_build_object('parent', i - 1, 'depth', (m -> 'depth')::integer + 1)
      FROM unnest(v_effects[:v_room]) e ORDER BY (e ->> 'at')::timestamptz, e -> 'id');
  END LOOP;
  RETURN jsonb_build_object('causes', v_causes, 'nodes', v_nodes);
END $$;

CREATE FUNCTION messaging.message_digest(p_exchange bytea, p_routing_key bytea, p_properties bytea, p_body bytea) RETURNS bytea
    LANGUAGE plpgsql IMMUTABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
BEGIN
  RETURN sha256(sha256(p_body) || convert_to((
    SELECT jsonb_object_agg(x.name, encode(x.value, 'hex') ORDER BY x.n)::text -- The last value of a name wins.
    FROM (
      VALUES ('inboxd-exchange', p_exchange, -1::bigint), ('inboxd-routing-key', p_routing_key, 0)
      UNION ALL
      SELECT regexp_replace(p.name, '^inboxd-(?=B?CC$|x-)', ''), p.value, p.ordinality
      FROM "messaging".read_properties(p_properties) WITH ORDINALITY p) x (name, value, n)
    WHERE x.name !~ '^x-(delivery-count|acquired-count|stream-offset|death|(first|last)-death-.*|received-from|shovelled.*)$'
      AND x.name NOT IN ('x-routed-by', 'x-opt-rabbitmq-received-time', 'timestamp_in_ms')
      AND x.name !~ '^inboxd-(delivery-mode|consumer|parked-id|reason|detail|attempts|queue|headers-dropped)$'), 'UTF8'));
END $_$;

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
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  m record := "messaging".lock_message(p_name, p_key);
  l record;
  p record;
BEGIN
  IF m.refused IS NOT NULL THEN
    RETURN m.refused;
  END IF;
  l := "messaging".lock_attempt(m.consumer, m.key);
  SELECT x.id, x.state, x.entity INTO p FROM "messaging".parked x
  WHERE x.consumer = m.consumer AND x.key = m.key AND x.state || '' <> 'mismatch'
  ORDER BY x.state <> 'failed' LIMIT 1;
  IF NOT l.is_locked OR (l.attempt).effect NOT IN ('denied', 'failed') THEN
    IF p.id IS NOT NULL THEN
      RETURN 'a call for this key is in progress or unresolved: see inboxctl parked resolve';
    ELSIF NOT l.is_locked OR (l.attempt).until > clock_timestamp() THEN
      RETURN 'a call for this key is in progress: try again when its lease is over; for a job, see inboxctl once --resolve';
    END IF;
  ELSIF p.state = 'failed' AND p.entity IS NOT NULL AND "messaging".lock_for('resolve', p.id) IS NULL THEN
    RETURN format('its program has committed work for an entity, and a mark records no version: '
      'use inboxctl parked resolve done %s', p.id);
  END IF;
  INSERT INTO "messaging".inbox (consumer, key, fingerprint) VALUES (m.consumer, m.key, '') ON CONFLICT DO NOTHING;
  IF NOT FOUND THEN
    RETURN 'the key is known as done already';
  END IF;
  DELETE FROM "messaging".in_progress x WHERE x.consumer = m.consumer AND x.key = m.key;
  PERFORM "messaging".record_action('mark', m.consumer, m.key, NULL, p_reason);
  PERFORM "messaging".parked_discard(x.id) FROM "messaging".parked x WHERE x.consumer = m.consumer AND x.key = m.key;
  RETURN NULL;
END $$;

CREATE FUNCTION messaging.names_of(p_consumer text) RETURNS text[]
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  RETURN p_consumer || ARRAY(
    SELECT substr(a.detail, length('it was ') + 1) FROM "messaging".action a JOIN "messaging".consumer c ON c.id = a.consumer
    WHERE a.action = 'rename' AND c.name = p_consumer);
END $$;

CREATE FUNCTION messaging.need_to_readmit(p_rules integer, p_other integer, p_patience_ms bigint) RETURNS integer
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  own     "messaging".rules;
  d       CONSTANT record := "messaging".compare_rules(p_rules, p_other);
  c_leave CONSTANT integer := CASE WHEN d.keys_differ OR d.orders_differ THEN 2 ELSE 0 END;
  v_newer integer;
  v_lacks_routes boolean;
BEGIN
  SELECT * INTO own FROM "messaging".rules r WHERE r.id = p_rules;
  IF NOT FOUND THEN
    RETURN 0;
  END IF;
  FOR v_newer IN
    SELECT r.id FROM "messaging".rules r
    WHERE r.consumer = own.consumer AND r.since > own.since AND r.entry <> ALL ("messaging".other_entries())
  LOOP
    IF "messaging".are_rules_in_use(v_newer, p_patience_ms) THEN
      RETURN c_leave;
    END IF;
  END LOOP;
  IF d.keys_differ THEN -- Only rules that an operator has accepted may make keys.
    RETURN (SELECT CASE WHEN c.rekeyed_at < own.since THEN 4 ELSE c_leave END
      FROM "messaging".consumer c WHERE c.id = own.consumer);
  END IF;
  v_lacks_routes := NOT own.definition -> 'routes' ?&
    ARRAY(SELECT jsonb_object_keys(r.definition -> 'routes') FROM "messaging".rules r WHERE r.id = p_other);
  IF (v_lacks_routes OR d.orders_differ) AND "messaging".are_rules_in_use(p_other, p_patience_ms) THEN
    RETURN CASE WHEN v_lacks_routes THEN c_leave ELSE 3 END;
  END IF;
  RETURN CASE WHEN d.orders_differ THEN 4 ELSE 1 END;
END $$;

CREATE FUNCTION messaging.newer_content(p_id bigint) RETURNS bigint
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  r        record;
  v_id     bigint;
  v_effect text;
BEGIN
  SELECT x.consumer, x.key, x.fingerprint, x.rules INTO r FROM "messaging".parked x WHERE x.id = p_id;
  v_id := "messaging".newest_of_key(r.consumer, r.key);
  IF v_id IS NULL OR v_id <= p_id THEN
    RETURN NULL;
  END IF;
  SELECT nullif(x.effect, 'denied') INTO v_effect FROM "messaging".in_progress x
  WHERE x.consumer = r.consumer AND x.key = r.key AND NOT "messaging".fingerprints_differ(x.fingerprint, r.fingerprint);
  IF v_effect = 'done' THEN
    RETURN NULL;
  ELSIF v_effect IS NULL AND "messaging".is_by_inbox(r.rules) THEN
    RETURN v_id;
  END IF;
  RETURN (SELECT max(c.id) FROM "messaging".copies_of(p_id) c WHERE c.id > p_id AND c.state NOT IN ('mismatch', 'discarded'));
END $$;

CREATE FUNCTION messaging.newest_of_key(p_consumer integer, p_key bytea) RETURNS bigint
    LANGUAGE plpgsql STRICT
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
BEGIN
  RETURN (
    SELECT x.id FROM "messaging".parked x
    WHERE x.consumer = p_consumer AND x.key BETWEEN p_key AND p_key AND x.state NOT IN ('mismatch', 'discarded')
    ORDER BY x.key DESC, x.id DESC LIMIT 1);
END $$;

CREATE FUNCTION messaging.newest_outbox(p_broker text, p_held bigint[]) RETURNS bigint[]
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  c_lane CONSTANT bigint := (
    SELECT "messaging".outbox_lane(o.exchange, o.is_answer, o.routing_key, NULL) FROM "messaging".outbox o
    WHERE o.broker = p_broker AND o.attempts > 0 ORDER BY o.created_at LIMIT 1);
BEGIN
  RETURN ARRAY(
    SELECT x.id FROM (
      SELECT x.id, x.next_at FROM (
        SELECT o.*, "messaging".outbox_lane(o.exchange, o.is_answer, o.routing_key, o.order_key) AS lane
        FROM "messaging".outbox o WHERE o.broker = p_broker AND o.attempts = 0) x
      WHERE x.lane BETWEEN c_lane AND c_lane ORDER BY x.lane DESC, x.id DESC LIMIT 4) x
    WHERE x.next_at <= now() AND x.id NOT IN (SELECT unnest(p_held)));
END $$;

CREATE FUNCTION messaging.next_due(p_consumer integer, p_others text, p_identity text) RETURNS timestamp with time zone
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
BEGIN
  RETURN (
    SELECT min((
      SELECT x.next_at FROM "messaging".parked x
      WHERE x.rules >= 0 AND x.consumer = p_consumer AND x.rules = l.rules AND x.lane = l.lane AND x.next_at IS NOT NULL AND
        (p_others IS NULL OR coalesce(x.entry, p_identity) <> ALL (string_to_array(p_others, ' ')))
      ORDER BY x.next_at LIMIT 1))
    FROM "messaging".parked_lanes(p_consumer) l);
END $$;

CREATE FUNCTION messaging.next_turn(p_consumer integer, p_rules integer) RETURNS timestamp with time zone
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
BEGIN
  RETURN least((SELECT t.at FROM "messaging".group_turn t WHERE t.rules = p_rules ORDER BY t.at LIMIT 1),
    (SELECT min(b.until) FROM "messaging".due_batch b WHERE b.consumer = p_consumer));
END $$;

CREATE FUNCTION messaging.note_attempt(p_parked bigint, p_outcome text, p_host text, p_output text, p_statement text, p_error text) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  c_attempts_kept CONSTANT integer := 5;
BEGIN
  IF p_outcome IN ('parked', 'failed', 'mismatch', 'unresolved') THEN
    UPDATE "messaging".parked x
    SET last_attempts = jsonb_build_array(jsonb_build_object(
        'attempt', x.attempts, 'at', to_char(x.changed_at AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"'),
        'host', p_host, 'reason', x.reason, 'detail', x.detail,
        'output', p_output, 'statement', p_statement, 'error', p_error)) ||
      (coalesce(x.last_attempts, '[]') - (c_attempts_kept - 1))
    WHERE x.id = p_parked;
  END IF;
END $$;

CREATE FUNCTION messaging.offset_in_stream(p_properties bytea) RETURNS bytea
    LANGUAGE plpgsql IMMUTABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  RETURN (SELECT p.value FROM "messaging".read_properties(p_properties) WITH ORDINALITY p
    WHERE p.name = 'x-stream-offset' ORDER BY p.ordinality DESC LIMIT 1);
END $$;

CREATE FUNCTION messaging.other_entries() RETURNS text[]
    LANGUAGE sql STABLE
    RETURN string_to_array(COALESCE(current_setting('inboxd.other_entries'::text, true), ''::text), ' '::text);

CREATE FUNCTION messaging.other_runs(p_kind text, p_id bigint) RETURNS SETOF messaging.timeline_view
    LANGUAGE plpgsql STABLE ROWS 1
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  c_first CONSTANT bigint := CASE p_kind
    WHEN 'history' THEN (SELECT coalesce(h.replay_of, h.id) FROM "messaging".history h WHERE h.id = p_id)
    WHEN 'parked' THEN (SELECT p.replay_of FROM "messaging".parked p WHERE p.id = p_id) END;
BEGIN
  RETURN QUERY SELECT v.* FROM (
    SELECT 'history', c_first UNION ALL
    SELECT 'history', h.id FROM "messaging".history h WHERE h.terms @> ARRAY[':replays=' || c_first] UNION ALL
    SELECT 'parked', p.id FROM "messaging".parked p
    WHERE p.replay = ANY (ARRAY(SELECT r.id FROM "messaging".replay r)) AND p.replay_of = c_first) m (kind, id),
    "messaging".timeline_row(m.kind, m.id) v;
END $$;

CREATE FUNCTION messaging.outbox_lane(p_exchange text, p_is_answer boolean, p_routing_key text, p_order_key text) RETURNS bigint
    LANGUAGE sql IMMUTABLE
    RETURN ((((((hashtext(p_exchange) # (p_is_answer)::integer) & 1048575))::bigint << 40) + (((COALESCE(hashtext(p_routing_key), 0) & 1048575))::bigint << 20)) + (COALESCE((hashtext(p_order_key) | 1), 0) & 1048575));

CREATE FUNCTION messaging.outcome_of(p_reason text) RETURNS text
    LANGUAGE sql IMMUTABLE
    RETURN CASE WHEN (p_reason = 'rejected'::text) THEN 'refused'::text WHEN (p_reason = ANY (ARRAY['held_back'::text, 'unknown'::text])) THEN 'unanswered'::text WHEN (p_reason = ANY (ARRAY['broken'::text, 'daemon_crashed'::text])) THEN 'harmful'::text WHEN (p_reason = 'undecodable'::text) THEN 'unreadable'::text WHEN (p_reason = ANY (ARRAY['retry'::text, 'sql_error'::text, 'crashed'::text, 'timed_out'::text, 'interrupted'::text])) THEN 'failed'::text ELSE NULL::text END;

CREATE FUNCTION messaging.overtake_outbox(p_broker text, p_held bigint[], p_most integer) RETURNS bigint[]
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
BEGIN
  RETURN ARRAY(
    WITH lanes AS (
      SELECT "messaging".outbox_lane(o.exchange, o.is_answer, o.routing_key, o.order_key) AS lane, p_most / 32 + 1 AS most,
        -o.id AS turn
      FROM (SELECT * FROM "messaging".outbox o ORDER BY o.id DESC LIMIT 32) o WHERE o.broker = p_broker AND o.attempts = 0
      UNION ALL
      SELECT * FROM "messaging".share_outbox(p_broker, p_most) WITH ORDINALITY)
    SELECT m.id
    FROM (SELECT l.lane, max(l.most) AS most, min(l.turn) AS turn FROM lanes l GROUP BY l.lane) l, LATERAL (
      SELECT x.*, row_number() OVER () AS n FROM (
        SELECT x.id, x.next_at, x.order_key FROM (
          SELECT o.*, "messaging".outbox_lane(o.exchange, o.is_answer, o.routing_key, o.order_key) AS lane
          FROM "messaging".outbox o WHERE o.broker = p_broker AND o.attempts = 0) x
        WHERE x.lane BETWEEN l.lane AND l.lane AND x.id NOT IN (SELECT unnest(p_held))
        ORDER BY x.lane, x.id LIMIT CASE l.lane % 2 WHEN 1 THEN 1 ELSE l.most END) x) m
    WHERE m.next_at <= now() AND (m.order_key IS NULL OR m.id = (
      SELECT e.id FROM "messaging".outbox e WHERE e.broker = p_broker AND e.order_key BETWEEN m.order_key AND m.order_key
      ORDER BY e.order_key, e.id LIMIT 1))
    ORDER BY m.n, l.turn LIMIT p_most);
END $$;

CREATE FUNCTION messaging.park(p_consumer integer, p_key bytea, p_fingerprint bytea, p_state text, p_reason text, p_detail text, p_sqlstate text, p_attempts integer, p_crashes integer, p_delay_ms bigint, p_parked bigint, p_token bigint, p_queue text, p_exchange bytea, p_routing_key bytea, p_redelivered boolean, p_properties bytea, p_body bytea, p_body_size bigint, p_by_inbox boolean DEFAULT true, p_entity bytea DEFAULT NULL::bytea, OUT outcome text, OUT id bigint) RETURNS record
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
BEGIN
  SELECT p.outcome, p.id INTO outcome, id FROM "messaging".park_message(
    $1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14, $15, $16, $17, $18, $19, $20, $21, 0,
    nullif(current_setting('inboxd.route', true), ''),
    CASE p_reason WHEN 'not_before' THEN clock_timestamp() + p_delay_ms * interval '1 ms' END,
    nullif(current_setting('inboxd.revision', true), '')::bigint, NULL, NULL) p;
END $_$;

CREATE FUNCTION messaging.park_message(p_consumer integer, p_key bytea, p_fingerprint bytea, p_state text, p_reason text, p_detail text, p_sqlstate text, p_attempts integer, p_crashes integer, p_delay_ms bigint, p_parked bigint, p_token bigint, p_queue text, p_exchange bytea, p_routing_key bytea, p_redelivered boolean, p_properties bytea, p_body bytea, p_body_size bigint, p_by_inbox boolean, p_entity bytea, p_rules integer, p_route text, p_not_before timestamp with time zone, p_revision bigint, p_preliminary bytea, p_former bytea[], p_group bytea DEFAULT NULL::bytea, p_terms bytea DEFAULT NULL::bytea, OUT outcome text, OUT id bigint, OUT copies bigint) RETURNS record
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  v_state     text := p_state;
  v_row       "messaging".parked;
  v_outcome   text := "messaging".outcome_of(p_reason);
  v_lane      text := 'retry';
  v_newer     bigint;
  v_next_at   timestamptz;
  v_place     bigint;
  v_stored    bytea := p_fingerprint;
  c_is_untried CONSTANT boolean := p_reason IN ('not_before', 'group', 'debounce');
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
    WHERE x.id = p_parked AND x.state || '' = 'waiting' AND x.token = p_token FOR UPDATE;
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
      IF NOT "messaging".is_mismatch(p_consumer, p_key, p_fingerprint, p_former, p_rules) THEN
        SELECT count(*) INTO copies FROM "messaging".finish_parked(p_parked, p_token) f WHERE f <> p_parked;
        PERFORM pg_logical_emit_message(true, 'inboxd', '');
        outcome := 'duplicate';
        RETURN;
      END IF;
      v_state := 'mismatch';
    END IF;
  END IF;

  IF p_key IS NOT NULL AND p_parked IS NULL THEN
    v_stored := "messaging".stored_fingerprint(
      p_consumer, p_key, p_fingerprint, p_exchange, p_routing_key, p_properties, p_body, NULL);
    SELECT * INTO v_row FROM "messaging".parked x
    WHERE x.consumer = p_consumer AND x.key = p_key AND x.fingerprint = v_stored;
    IF FOUND THEN
      id := v_row.id;
      -- Any message of a stream may have been read before, but not one that lies behind those that the row has seen.
      IF p_redelivered AND p_properties <> v_row.properties AND "messaging".offset_in_stream(p_properties) >
        coalesce(CASE v_row.queue WHEN p_queue THEN "messaging".offset_in_stream(v_row.properties) END, '') THEN
        p_redelivered := false;
        UPDATE "messaging".parked x SET queue = p_queue, exchange = p_exchange, routing_key = p_routing_key,
          properties = p_properties
        WHERE x.id = (SELECT y.id FROM "messaging".parked y WHERE y.id = v_row.id FOR UPDATE SKIP LOCKED);
      END IF;
      -- The publisher may have sent this copy, so the message gets all its attempts again.  But a redelivered copy
      -- does not revive a message that was discarded, that ended its transaction, or that ended the daemon.  Nor does
      -- its own dead letter undo a discard.  No copy repeats the real commits of a program that has failed.
      IF (p_state IS NULL OR p_reason = 'redelivered' OR c_is_untried) AND v_row.state IN ('failed', 'discarded') AND
        NOT (p_redelivered AND (v_row.state = 'discarded' OR v_row.last_outcome = 'harmful')) AND
        NOT EXISTS (SELECT FROM "messaging".in_progress i WHERE i.consumer = p_consumer AND i.key = p_key AND i.effect = 'failed') AND
        NOT (v_row.state = 'discarded' AND
          EXISTS (SELECT FROM "messaging".read_properties(p_properties) h WHERE h.name = 'inboxd-parked-id')) THEN
        PERFORM "messaging".make_due(max(c.id)) FROM "messaging".copies_of(v_row.id) c
        WHERE v_row.state = 'discarded' AND c.id > v_row.id AND c.changed_at = v_row.changed_at HAVING count(*) > 0;
        v_newer := "messaging".newer_content(v_row.id);
        PERFORM "messaging".make_due(x.id) FROM "messaging".parked x
        WHERE x.id = v_newer AND x.state || '' = 'failed' AND NOT (p_redelivered AND x.last_outcome = 'harmful');
        UPDATE "messaging".parked x SET not_before = p_not_before
        WHERE x.id = v_row.id AND x.not_before IS NULL AND p_not_before IS NOT NULL;
        PERFORM "messaging".make_due(v_row.id);
        outcome := CASE p_reason WHEN 'not_before' THEN 'parked' ELSE 'revived' END;
      ELSE
        PERFORM pg_logical_emit_message(true, 'inboxd', '');
        outcome := CASE WHEN v_row.state = 'discarded' AND NOT p_redelivered AND p_rules <> 0
          THEN 'discarded' ELSE 'present' END;
      END IF;
      RETURN;
    END IF;
  END IF;

  IF v_state IS NULL AND v_stored <> p_fingerprint THEN
    v_state := 'waiting';
    p_reason := 'sent_again';
    p_detail := 'it differs from a parked message with the same key and fingerprint';
    p_delay_ms := 0;
  ELSIF v_state IS NULL THEN
    outcome := 'again';
    RETURN;
  END IF;

  -- All contents of a key share one place in the order, so a correction runs where its original failed.  Without the
  -- inbox, other content may be the next message of the key, which must not pass one that only waits.
  IF p_entity IS NOT NULL THEN
    SELECT min(x.place) INTO v_place FROM "messaging".parked x
    WHERE x.consumer = p_consumer AND x.key IN (p_key, p_preliminary) AND x.entity = p_entity AND
      x.state || '' <> 'discarded' AND
      (p_by_inbox OR x.state <> 'waiting' OR "messaging".plain_fingerprint(x.fingerprint) = p_fingerprint);
  END IF;
  v_place := coalesce(v_row.place, v_place, nextval('"messaging".parked_token'));

  IF v_state = 'mismatch' THEN
    p_reason := 'mismatch';
    p_detail := 'the key is known with other content';
    p_sqlstate := '';
  ELSIF p_reason IN ('group', 'debounce') OR p_reason = 'held_back' AND p_group IS NOT NULL THEN
    v_lane := CASE WHEN p_parked IS NOT NULL AND p_entity IS NOT NULL THEN 'awaited' ELSE 'delayed' END;
    v_next_at := clock_timestamp() + p_delay_ms * interval '1 millisecond';
  ELSIF p_reason = 'not_before' OR v_state = 'waiting' AND p_parked IS NULL AND p_not_before > clock_timestamp() THEN
    v_lane := 'delayed';
    v_next_at := p_not_before;
  ELSIF p_reason = 'behind' AND "messaging".will_be_woken(p_consumer, p_entity, v_place) THEN
    v_next_at := NULL;
  ELSIF v_state = 'waiting' THEN
    v_next_at := clock_timestamp() + p_delay_ms * interval '1 millisecond';
  END IF;

  IF p_parked IS NULL THEN
    INSERT INTO "messaging".parked (consumer, state, reason, detail, sqlstate, attempts, crashes,
      next_at, key, fingerprint, queue, exchange, routing_key, redelivered, properties, body,
      body_size, entity, place, entry, revision, route, rules, not_before, lane, last_outcome, group_name, terms)
    VALUES (p_consumer, v_state, p_reason, p_detail, p_sqlstate, p_attempts, p_crashes, v_next_at,
      p_key, v_stored, p_queue, p_exchange, p_routing_key, p_redelivered, p_properties,
      p_body, p_body_size, p_entity, v_place, nullif(current_setting('inboxd.entry', true), ''),
      p_revision, p_route, p_rules, p_not_before, v_lane, coalesce(v_outcome, 'none'), p_group, "messaging".split_terms(p_terms))
    RETURNING parked.id, parked.state INTO id, v_state;
  ELSE
    UPDATE "messaging".parked x
    SET state = v_state, reason = p_reason, detail = p_detail, sqlstate = p_sqlstate,
        attempts = p_attempts, crashes = p_crashes, losses = 0, next_at = v_next_at, entity = p_entity,
        route = p_route, rules = p_rules, last_outcome = coalesce(v_outcome, x.last_outcome),
        -- The backlog of a replay must not reach parked.max, which would pause deliveries.
        lane = CASE WHEN p_reason = 'behind' AND x.replay IS NOT NULL THEN 'awaited' ELSE v_lane END,
        group_name = p_group, revision = coalesce(x.revision, p_revision),
        token = nextval('"messaging".parked_token'), changed_at = clock_timestamp()
    WHERE x.id = p_parked
    RETURNING x.id, x.state INTO id, v_state;
  END IF;
  outcome := CASE WHEN v_state IN ('mismatch', 'unresolved') THEN v_state
    WHEN p_state IS NULL THEN 'revived' ELSE 'parked' END;
END $$;

CREATE FUNCTION messaging.park_untried(p_consumer integer, p_rules integer, p_queue text, p_has_groups boolean, p_in_order boolean, p_keys bytea[], p_preliminaries bytea[], p_fingerprints bytea[], p_reasons bytea[], p_details bytea[], p_exchanges bytea[], p_routing_keys bytea[], p_properties bytea[], p_bodies bytea[], p_entities bytea[], p_routes bytea[], p_groups bytea[], p_terms bytea[], p_locks bigint[], p_delays bigint[], p_not_befores bigint[], p_max_waits bigint[], p_versions bigint[]) RETURNS TABLE(n bigint, superseded bytea)
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  v_are_new boolean[] := ARRAY(SELECT pg_try_advisory_xact_lock(l) FROM unnest(p_locks) l);
BEGIN
  v_are_new := ARRAY(
    SELECT t.is_locked AND t.key <> '' AND
      (SELECT true FROM "messaging".inbox i WHERE i.consumer = p_consumer AND i.key = t.key) IS NULL AND
      (SELECT true FROM "messaging".parked p WHERE p.consumer = p_consumer AND p.key = t.key LIMIT 1) IS NULL AND
      (t.other = '' OR (SELECT true FROM "messaging".parked p WHERE p.consumer = p_consumer AND p.key = t.other LIMIT 1) IS NULL)
    FROM unnest(p_keys, p_preliminaries, v_are_new) t (key, other, is_locked));
  IF p_in_order AND false = ANY (v_are_new) THEN
    v_are_new := v_are_new[:array_position(v_are_new, false)];
  END IF;
  INSERT INTO "messaging".parked (consumer, state, reason, detail, next_at, key, fingerprint, queue, exchange, routing_key,
    redelivered, properties, body, body_size, entity, entry, route, rules, not_before, lane, group_name, debounce_until, version,
    terms)
  SELECT p_consumer, 'waiting', convert_from(t.reason, 'UTF8'), convert_from(t.detail, 'UTF8'),
    CASE t.reason WHEN 'not_before' THEN x.not_before ELSE clock_timestamp() + t.delay * interval '1 ms' END,
    t.key, t.fingerprint, p_queue, t.exchange, t.routing_key, false, t.properties, t.body, length(t.body), nullif(t.entity, ''),
    nullif(current_setting('inboxd.entry', true), ''), convert_from(nullif(t.route, ''), 'UTF8'), p_rules, x.not_before, 'delayed',
    CASE WHEN p_has_groups THEN t.name END, clock_timestamp() + nullif(t.max_wait, 0) * interval '1 ms',
    CASE WHEN t.max_wait <> 0 THEN t.version END, "messaging".split_terms(nullif(t.terms, ''))
  FROM unnest(v_are_new, p_keys, p_fingerprints, p_reasons, p_details, p_exchanges, p_routing_keys, p_properties, p_bodies,
      p_entities, p_routes, p_groups, p_terms, p_delays, p_not_befores, p_max_waits, p_versions)
    t (is_new, key, fingerprint, reason, detail, exchange, routing_key, properties, body,
      entity, route, name, terms, delay, not_before, max_wait, version),
    LATERAL (SELECT 'epoch'::timestamptz + nullif(t.not_before, 0) * interval '1 ms' AS not_before) x
  WHERE t.is_new;
  RETURN QUERY SELECT unnest(array_positions(v_are_new, true))::bigint, NULL::bytea;
  RETURN QUERY SELECT d.last, coalesce(s.key, '') FROM (
      SELECT max(t.o) AS last, t.entity, t.route
      FROM unnest(v_are_new, p_entities, p_routes, p_max_waits) WITH ORDINALITY t (is_new, entity, route, max_wait, o)
      WHERE t.is_new AND t.max_wait <> 0 GROUP BY 2, 3) d,
    "messaging".supersede(p_rules, d.entity, convert_from(nullif(d.route, ''), 'UTF8')) s;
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
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  v_was_waiting CONSTANT boolean := (SELECT x.state = 'waiting' FROM "messaging".parked x WHERE x.id = p_id);
  v_refused     text;
BEGIN
  IF "messaging".begin_command('discard', p_id) THEN
    RETURN NULL;
  END IF;
  v_refused := coalesce("messaging".lock_for('discard', p_id), "messaging".discard_message(p_id));
  IF v_refused IS NULL THEN
    PERFORM "messaging".record_action('discard', x.consumer, x.key, p_id),
      "messaging".remark('message ' || "messaging".newest_of_key(x.consumer, x.key) ||
        ' has its key, and is discarded only if it is selected, too'),
      "messaging".remark((SELECT 'work for its key is committed already' FROM "messaging".inbox i
        WHERE v_was_waiting AND i.consumer = x.consumer AND i.key = x.key))
    FROM "messaging".parked x WHERE x.id = p_id;
    PERFORM "messaging".remark(CASE v.effect WHEN 'none' THEN NULL
      WHEN 'committed' THEN 'the work that its program has committed stays'
      WHEN 'done' THEN 'its effect outside the database has happened'
        ELSE 'its effect outside the database may have happened' END)
    FROM "messaging".parked_view v WHERE v.id = p_id;
  END IF;
  RETURN v_refused;
END $$;

CREATE FUNCTION messaging.parked_edit(p_id bigint, p_body bytea, p_properties bytea DEFAULT NULL::bytea, p_exchange bytea DEFAULT NULL::bytea, p_routing_key bytea DEFAULT NULL::bytea, OUT refused text, OUT copy bigint) RETURNS record
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  r "messaging".parked;
BEGIN
  PERFORM "messaging".begin_command('edit', p_id);
  refused := "messaging".lock_for('edit', p_id);
  SELECT * INTO r FROM "messaging".parked x WHERE x.id = p_id;
  IF refused IS NOT NULL OR NOT pg_try_advisory_xact_lock("messaging".key_lock(r.consumer, r.key)) THEN
    refused := coalesce(refused, "messaging".parked_absent(p_id));
  ELSIF r.state <> 'mismatch' AND EXISTS (
    SELECT FROM "messaging".in_progress x
    WHERE x.consumer = r.consumer AND x.key = r.key AND x.effect NOT IN ('denied', 'failed')) THEN
    refused := 'its effect outside the database may have happened with the old content: resolve or retry it';
  ELSIF r.replay IS NOT NULL THEN
    refused := 'a replayed message cannot be edited: retry or discard it';
  ELSIF length(p_exchange) > 255 OR length(p_routing_key) > 255 THEN
    refused := 'exchange and routing key have at most 255 bytes';
  ELSE
    refused := "messaging".discard_message(p_id);
  END IF;
  IF refused IS NOT NULL THEN
    RETURN;
  END IF;
  PERFORM "messaging".allow_repetition(r.consumer, r.key) WHERE r.state <> 'mismatch';
  p_body := coalesce(p_body, "messaging".parked_body(p_id));
  INSERT INTO "messaging".parked (consumer, state, reason, detail, next_at, fingerprint, queue, exchange, routing_key,
    redelivered, properties, body, body_size, entity, place, original, entry, rules, lane, group_name, terms)
  VALUES (r.consumer, 'waiting', 'edited', '', clock_timestamp(), '', r.queue, coalesce(p_exchange, r.exchange),
    coalesce(p_routing_key, r.routing_key), false, coalesce(p_properties, r.properties), p_body, length(p_body),
    r.entity, r.place, p_id, r.entry, r.rules, 'urgent', r.group_name, r.terms)
  RETURNING id INTO copy;
  PERFORM "messaging".remark('a call with the old content may have had an effect, so the copy keeps its idempotency key')
  FROM "messaging".parked_view v WHERE v.id = p_id AND v.effect = 'unknown';
  PERFORM "messaging".record_action('edit', r.consumer, r.key, p_id,
    format('the copy is %s; SHA-256 of its body: %s', copy, encode(sha256(p_body), 'hex')));
END $$;

CREATE FUNCTION messaging.parked_lanes(p_consumer integer) RETURNS TABLE(rules integer, lane text, next_at timestamp with time zone)
    LANGUAGE plpgsql STABLE ROWS 4
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  v_rules integer := -1;
BEGIN
  LOOP
    SELECT x.rules, x.lane, x.next_at INTO rules, lane, next_at FROM "messaging".parked x
    WHERE x.rules >= 0 AND x.consumer = p_consumer AND x.rules > v_rules ORDER BY x.rules, x.lane, x.next_at LIMIT 1;
    EXIT WHEN NOT FOUND;
    v_rules := rules;
    WHILE FOUND LOOP
      RETURN NEXT;
      SELECT x.lane, x.next_at INTO lane, next_at FROM "messaging".parked x
      WHERE x.rules >= 0 AND x.consumer = p_consumer AND x.rules = v_rules AND x.lane > parked_lanes.lane
      ORDER BY x.lane, x.next_at LIMIT 1;
    END LOOP;
  END LOOP;
END $$;

CREATE FUNCTION messaging.parked_resolve(p_id bigint, p_is_done boolean) RETURNS text
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  r         "messaging".parked;
  v_refused text;
  v_until   timestamptz;
  v_id      bigint;
BEGIN
  IF "messaging".begin_command(concat('resolve ', p_is_done), p_id) THEN
    RETURN NULL;
  END IF;
  v_refused := "messaging".lock_for('resolve', p_id);
  SELECT * INTO r FROM "messaging".parked x WHERE x.id = p_id;
  IF v_refused IS NOT NULL OR NOT pg_try_advisory_xact_lock("messaging".key_lock(r.consumer, r.key)) THEN
    RETURN coalesce(v_refused, "messaging".parked_absent(p_id));
  ELSIF p_is_done IS NULL THEN
    RETURN 'p_is_done must be true or false';
  ELSIF EXISTS (SELECT FROM "messaging".in_progress x WHERE x.consumer = r.consumer AND x.key = r.key AND x.began_at IS NOT NULL)
  THEN -- The token stays, so that the next attempt finds the program's sessions.
    UPDATE "messaging".in_progress x SET effect = CASE WHEN p_is_done THEN 'done' ELSE 'denied' END
    WHERE x.consumer = r.consumer AND x.key = r.key AND x.effect <> 'done';
  ELSIF p_is_done THEN
    INSERT INTO "messaging".in_progress (consumer, key, fingerprint, token, until, effect)
    VALUES (r.consumer, r.key, r.fingerprint, 0, clock_timestamp(), 'done')
    ON CONFLICT (consumer, key) DO UPDATE SET token = 0, until = excluded.until, effect = 'done';
  ELSE
    DELETE FROM "messaging".in_progress x WHERE x.consumer = r.consumer AND x.key = r.key AND x.effect <> 'done'
    RETURNING x.until INTO v_until;
  END IF;
  FOR v_id IN SELECT c.id FROM "messaging".copies_of(p_id) c WHERE c.state IN ('unresolved', 'failed') ORDER BY 1 DESC LOOP
    PERFORM "messaging".make_urgent(v_id);
    UPDATE "messaging".parked x SET next_at = greatest(x.next_at, v_until) WHERE x.id = v_id;
    PERFORM "messaging".record_action('resolve', r.consumer, r.key, v_id, CASE WHEN p_is_done THEN 'done' ELSE 'again' END);
  END LOOP;
  RETURN NULL;
END $$;

CREATE FUNCTION messaging.parked_restore(p_id bigint) RETURNS text
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  r         "messaging".parked;
  v_refused text;
  v_ids     bigint[];
BEGIN
  IF "messaging".begin_command('restore', p_id) THEN
    RETURN NULL;
  END IF;
  v_refused := "messaging".lock_for('restore', p_id);
  SELECT * INTO r FROM "messaging".parked x WHERE x.id = p_id;
  IF v_refused IS NOT NULL OR NOT pg_try_advisory_xact_lock("messaging".key_lock(r.consumer, r.key)) THEN
    RETURN coalesce(v_refused, "messaging".parked_absent(p_id));
  END IF;
  v_ids := ARRAY(SELECT c.id FROM "messaging".copies_of(p_id) c WHERE c.state = 'discarded' AND c.changed_at = r.changed_at);
  FOR r IN SELECT * FROM "messaging".parked x WHERE x.id = ANY ((SELECT v_ids)::bigint[]) LOOP
    r.state := CASE WHEN r.lane IN ('delayed', 'awaited') AND r.not_before > clock_timestamp()
      THEN 'waiting' ELSE 'failed' END;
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
        next_at = CASE r.state WHEN 'waiting' THEN r.not_before END,
        token = nextval('"messaging".parked_token'), changed_at = clock_timestamp()
    WHERE x.id = r.id;
    PERFORM "messaging".record_action('restore', r.consumer, r.key, r.id);
  END LOOP;
  PERFORM "messaging".remark(coalesce('its newest content runs in its place: message ' || "messaging".newer_content(p_id),
    CASE WHEN x.state = 'failed' AND x.last_outcome = 'none' THEN 'it is failed now: retry it to let it run' END))
  FROM "messaging".parked x WHERE x.id = p_id;
  RETURN NULL;
END $$;

CREATE FUNCTION messaging.parked_retry(p_id bigint) RETURNS text
    LANGUAGE sql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$ SELECT "messaging".retry_message(p_id, true) $$;

CREATE FUNCTION messaging.parked_under(p_consumer integer, p_rules integer, p_most integer) RETURNS TABLE(id bigint, next_at timestamp with time zone, body_size bigint)
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  v_identity CONSTANT text := (SELECT c.name FROM "messaging".consumer c WHERE c.id = p_consumer);
  v_lane     text;
BEGIN
  FOR v_lane IN SELECT l.lane FROM "messaging".parked_lanes(p_consumer) l WHERE l.rules = p_rules LOOP
    RETURN QUERY SELECT x.id, x.next_at, x.body_size FROM "messaging".parked x
    WHERE x.rules >= 0 AND x.consumer = p_consumer AND x.rules = p_rules AND x.lane = v_lane AND
      (p_rules <> 0 OR coalesce(x.entry, v_identity) <> ALL ("messaging".other_entries()))
    ORDER BY x.next_at LIMIT p_most;
  END LOOP;
END $$;

CREATE FUNCTION messaging.pause_consumer(p_name text, p_reason text DEFAULT NULL::text) RETURNS boolean
    LANGUAGE sql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  WITH changed AS (
    UPDATE "messaging".consumer
    SET paused_at = clock_timestamp(), pause_reason = nullif(p_reason, ''),
        paused_by = coalesce(nullif(current_setting('inboxd.user', true), '') || ' as ', '') || 'role ' || session_user
    WHERE name = "messaging".identity_of(p_name) AND paused_at IS NULL
    RETURNING "messaging".record_action('pause', id, p_detail => pause_reason))
  SELECT EXISTS (SELECT FROM changed) FROM "messaging".consumer WHERE name = "messaging".identity_of(p_name)
$$;

CREATE FUNCTION messaging.phase_of(p_id bigint) RETURNS text
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
BEGIN
  RETURN (SELECT v.phase FROM "messaging".parked_view v WHERE v.id = p_id);
END $$;

CREATE FUNCTION messaging.plain_fingerprint(p_stored bytea) RETURNS bytea
    LANGUAGE sql IMMUTABLE
    RETURN substr(p_stored, 1, (length(p_stored) % 32));

CREATE FUNCTION messaging.plan_replay(p_selection jsonb, p_skips_caused boolean) RETURNS TABLE(consumer text, route text, messages bigint, oldest timestamp with time zone, newest timestamp with time zone, incomplete bigint, erased bigint, caused bigint, effect text, has_versions boolean, last_id bigint)
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  RETURN QUERY SELECT c.name, g.route, g.n - g.erased, g.oldest, g.newest, g.incomplete, g.erased, g.caused,
    r.traits -> coalesce(g.route, '') ->> 'effect', r.definition ? 'version', max(g.last_id) OVER ()
  FROM (
    SELECT h.consumer, u.entry, h.route, count(*) AS n, min(h.at) AS oldest, max(h.at) AS newest, max(h.id) AS last_id,
      count(*) FILTER (WHERE h.is_erased) AS erased, count(*) FILTER (WHERE h.is_caused AND NOT h.is_erased) AS caused,
      count(*) FILTER (WHERE h.has_omitted AND NOT h.is_erased) AS incomplete
    FROM "messaging".select_replayable(p_selection) h JOIN "messaging".rules u ON u.id = h.rules
    WHERE NOT (p_skips_caused AND h.is_caused) GROUP BY 1, 2, 3) g
  JOIN "messaging".consumer c ON c.id = g.consumer,
    LATERAL (SELECT * FROM "messaging".rules x WHERE x.consumer = c.id AND x.entry = g.entry ORDER BY x.since DESC LIMIT 1) r
  ORDER BY 1, 2;
END $$;

CREATE FUNCTION messaging.postpone_outbox(p_id bigint, p_error text, p_is_exchange boolean) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  v_ids bigint[] := ARRAY[p_id];
BEGIN
  IF p_is_exchange THEN
    v_ids := v_ids || ARRAY(
      SELECT y.id FROM "messaging".outbox x, LATERAL (
        SELECT o.id, o.exchange FROM "messaging".outbox o WHERE o.broker = x.broker AND o.next_at <= now()
        ORDER BY o.next_at, o.id LIMIT 3000) y
      WHERE x.id = p_id AND y.exchange = x.exchange AND y.id <> p_id);
  END IF;
  PERFORM "messaging".fail_outbox(v_ids, array_fill(convert_to(p_error, 'UTF8'), ARRAY[cardinality(v_ids)]));
END $$;

CREATE FUNCTION messaging.publish(exchange text, routing_key text, body bytea, properties jsonb DEFAULT '{}'::jsonb, broker text DEFAULT NULL::text, order_key text DEFAULT NULL::text) RETURNS void
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
DECLARE
  v_cause   jsonb := nullif(current_setting('inboxd.cause', true), '');
  v_ordinal bigint;
  v_wrong   text;
  v_command cid;
  v_delay   interval;
  v_answer  boolean := false;
  v_history bigint;
BEGIN
  IF v_cause IS NULL AND current_setting('inboxd.attempt', true) <> '' THEN
    v_cause := "messaging".cause_of_attempt(convert_from(decode(current_setting('inboxd.attempt'), 'base64'), 'UTF8')::jsonb);
  END IF;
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
      WHEN p.key = 'delay' THEN p.value::text ~ '^".*[a-zA-Z:].*"$'
      WHEN p.key = 'answer' THEN p.value = 'true' AND exchange = '' AND NOT properties ? 'delay'
      ELSE "messaging".is_valid_property(p.key, p.value)
    END LIMIT 1;
    IF FOUND THEN
      RAISE EXCEPTION 'properties: % is no property of AMQP, or not of its type and size', v_wrong
        USING ERRCODE = 'invalid_parameter_value',
              HINT = 'texts have at most 255 bytes; headers is an object; delivery_mode, priority and timestamp are numbers; '
                'delay is an interval with its unit, such as "10 minutes"; answer is true, for the default exchange; '
                'mandatory is true or false';
    END IF;
    v_delay := properties ->> 'delay';
    v_answer := properties ? 'answer';
    properties := properties - 'delay' - 'answer';
  END IF;
  IF order_key IS NOT NULL AND (v_delay > '0') IS NOT TRUE THEN
    PERFORM "messaging".lock_order_key(broker, order_key);
  END IF;
  IF v_cause IS NULL THEN
    properties := jsonb_build_object('message_id', gen_random_uuid(), 'delivery_mode', 2) || properties;
  ELSE
    v_ordinal := coalesce((v_cause ->> 'published')::bigint, 0) + 1;
    PERFORM set_config('inboxd.cause', (v_cause || jsonb_build_object('published', v_ordinal))::text, true);
    properties := "messaging".caused_properties(
      v_cause, jsonb_build_array(v_ordinal, exchange, routing_key)::text, properties);
    IF v_answer AND v_cause ? 'replay' THEN
      v_cause := v_cause || '{"withholds": true}';
    END IF;
    IF v_cause ? 'history' THEN
      v_history := "messaging".record_sent(v_cause, exchange, routing_key, properties);
    END IF;
    IF v_cause ? 'withholds' THEN
      RETURN;
    END IF;
  END IF;
  IF v_delay > '0' THEN
    INSERT INTO "messaging".outbox_delayed (broker, due_at, order_key, exchange, routing_key, properties, body, history)
    VALUES (broker, clock_timestamp() + v_delay, order_key, exchange, routing_key, properties, body, v_history);
    RETURN;
  END IF;
  INSERT INTO "messaging".outbox (broker, order_key, exchange, routing_key, properties, body, writer, is_answer, correlation_id,
    history)
  VALUES (broker, order_key, exchange,
    CASE WHEN v_answer THEN encode(convert_to(routing_key, 'UTF8'), 'escape') ELSE routing_key END, properties, body,
    CASE WHEN order_key IS NOT NULL THEN pg_current_xact_id() END, v_answer,
    CASE WHEN v_answer THEN convert_to(properties ->> 'correlation_id', 'UTF8') END, v_history)
  RETURNING cmin INTO v_command;
  IF order_key IS NOT NULL THEN
    PERFORM "messaging".count_lock(v_command);
  END IF;
END $_$;

CREATE FUNCTION messaging.publish(exchange text, routing_key text, body text, properties jsonb DEFAULT '{}'::jsonb, broker text DEFAULT NULL::text, order_key text DEFAULT NULL::text) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  PERFORM "messaging".publish(exchange, routing_key, convert_to(body, 'UTF8'), properties, broker, order_key);
END $$;

CREATE FUNCTION messaging.publish_for_program(p_cause bytea, p_number bigint, p_message bytea, p_body bytea) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  c_before  CONSTANT text := current_setting('inboxd.cause', true);
  c_cause   CONSTANT jsonb := convert_from(p_cause, 'UTF8');
  c_message CONSTANT jsonb := convert_from(p_message, 'UTF8');
BEGIN
  PERFORM set_config('inboxd.cause', (c_cause || jsonb_build_object('published', p_number))::text, true);
  PERFORM "messaging".publish(c_message ->> 'exchange', c_message ->> 'routing_key', p_body, c_message -> 'properties', NULL,
    c_message ->> 'order_key');
  PERFORM set_config('inboxd.cause', coalesce(c_before, ''), true);
  RETURN true;
END $$;

CREATE FUNCTION messaging.rate_begins(p_free_at timestamp with time zone, p_now timestamp with time zone) RETURNS timestamp with time zone
    LANGUAGE sql STABLE
    RETURN GREATEST(p_free_at, (p_now - '00:00:00.02'::interval));

CREATE FUNCTION messaging.read_outbox(p_ids bigint[], p_bytes bigint, p_commit text) RETURNS TABLE(id bigint, exchange text, routing_key bytea, properties text, body bytea, consumer text, parked bigint, attempts integer, reason text, detail text, queue text, parked_exchange bytea, parked_routing_key bytea, parked_properties bytea, body_size bigint, error text, is_answer boolean, correlation_id bytea)
    LANGUAGE sql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  SELECT o.id, o.exchange, o.routing_key, o.properties, o.body, o.consumer, o.parked, o.attempts, o.reason,
         o.detail, o.queue, o.parked_exchange, o.parked_routing_key, o.parked_properties, o.body_size, o.error,
         o.is_answer, o.correlation_id
  FROM "messaging".read_outbox_messages(p_ids, p_bytes, p_commit) o
$$;

CREATE FUNCTION messaging.read_outbox_messages(p_ids bigint[], p_bytes bigint, p_commit text) RETURNS TABLE(id bigint, exchange text, routing_key bytea, properties text, body bytea, consumer text, parked bigint, attempts integer, reason text, detail text, queue text, parked_exchange bytea, parked_routing_key bytea, parked_properties bytea, body_size bigint, error text, is_answer boolean, correlation_id bytea, is_mandatory boolean)
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
#variable_conflict use_column
BEGIN
  RETURN QUERY
  SELECT o.id, o.exchange, o.routing_key, o.properties, o.body, o.consumer, o.parked, o.attempts, o.reason,
         o.detail, o.queue, o.parked_exchange, o.parked_routing_key, o.parked_properties, o.body_size, o.error,
         o.is_answer, o.correlation_id, o.is_mandatory
  FROM (
    SELECT o.id, o.exchange, coalesce(o.body, p.body) AS body, o.is_answer, o.correlation_id,
           (CASE WHEN o.properties -> 'mandatory' IS NULL THEN o.properties ELSE o.properties - 'mandatory' END)::text
             AS properties,
           o.properties -> 'mandatory' <> 'false' AS is_mandatory,
           CASE WHEN o.is_answer THEN decode(o.routing_key, 'escape')
             ELSE convert_to(o.routing_key, 'UTF8') END AS routing_key,
           p.consumer_name AS consumer, o.parked, p.attempts, p.reason, p.detail, p.queue, p.exchange AS parked_exchange,
           p.routing_key AS parked_routing_key, p.properties AS parked_properties, p.body_size, o.error,
           sum(octet_length(coalesce(o.body, p.body, ''))) OVER (
             ROWS BETWEEN UNBOUNDED PRECEDING AND 1 PRECEDING) AS before
    FROM unnest(p_ids) t (id)
    CROSS JOIN LATERAL (SELECT * FROM "messaging".outbox o WHERE o.id = t.id OFFSET 0) o
    LEFT JOIN LATERAL (
      SELECT p.*, (SELECT c.name FROM "messaging".consumer c WHERE c.id = p.consumer) AS consumer_name
      FROM "messaging".parked p WHERE p.id = o.parked OFFSET 0) p ON true) o
  WHERE coalesce(o.before, 0) < p_bytes;
  IF FOUND THEN
    PERFORM set_config('synchronous_commit', p_commit, true);
  END IF;
END $$;

CREATE FUNCTION messaging.read_properties(p_raw bytea) RETURNS TABLE(name text, value bytea)
    LANGUAGE plpgsql IMMUTABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  c_names CONSTANT text[] := '{content-type, content-encoding, headers, delivery-mode, priority, correlation-id, reply-to,
    expiration, message-id, timestamp, type, user-id, app-id, cluster-id}';
  c_raw   CONSTANT bytea := p_raw || decode(repeat('00', 300), 'hex'); -- The padding keeps all reads in bounds.
  c_flags CONSTANT integer := get_byte(c_raw, 0) * 256 + get_byte(c_raw, 1);
  v_at    bigint := 2;
  v_table bigint;
  v_end   bigint := 0;
  v_size  bigint;
  v_type  text;
BEGIN
  FOR i IN 1 .. 14 LOOP
    CONTINUE WHEN c_flags & (1 << (16 - i)) = 0 OR v_at > length(p_raw);
    name := 'inboxd-' || c_names[i];
    IF c_names[i] = 'headers' THEN
      v_table := v_at + 4;
      v_at := v_table + ('x' || encode(substr(c_raw, v_at::integer + 1, 4), 'hex'))::bit(32)::bigint;
      v_end := least(v_at, length(p_raw));
    ELSE
      v_size := CASE i WHEN 4 THEN 1 WHEN 5 THEN 1 WHEN 10 THEN 8 ELSE 1 + get_byte(c_raw, v_at::integer) END;
      value := substr(c_raw, v_at::integer + CASE WHEN i IN (4, 5, 10) THEN 1 ELSE 2 END,
        v_size::integer - CASE WHEN i IN (4, 5, 10) THEN 0 ELSE 1 END);
      v_at := v_at + v_size;
      RETURN NEXT;
    END IF;
  END LOOP;
  WHILE v_table < v_end LOOP
    v_size := get_byte(c_raw, v_table::integer);
    name := encode(substr(c_raw, v_table::integer + 2, v_size::integer), 'escape');
    v_table := v_table + 1 + v_size;
    v_type := encode(substr(c_raw, v_table::integer + 1, 1), 'escape');
    v_size := CASE WHEN v_type = 'V' THEN 0 WHEN strpos('tbB', v_type) > 0 THEN 1 WHEN strpos('su', v_type) > 0 THEN 2
      WHEN strpos('Iif', v_type) > 0 THEN 4 WHEN v_type = 'D' THEN 5 WHEN strpos('lLdT', v_type) > 0 THEN 8
      WHEN strpos('SxAF', v_type) > 0 THEN 4 + ('x' || encode(substr(c_raw, v_table::integer + 2, 4), 'hex'))::bit(32)::bigint
      END;
    EXIT WHEN v_size IS NULL OR v_table + 1 + v_size > v_end;
    value := CASE v_type WHEN 'S' THEN substr(c_raw, v_table::integer + 6, v_size::integer - 4)
      ELSE substr(c_raw, v_table::integer + 1, v_size::integer + 1) END;
    v_table := v_table + 1 + v_size;
    RETURN NEXT;
  END LOOP;
  IF v_at <> length(p_raw) OR v_table <> v_end THEN
    RETURN QUERY SELECT '', p_raw;
  END IF;
END $$;

CREATE FUNCTION messaging.read_selection(p_selection jsonb, OUT terms text[], OUT key_terms text[], OUT consumer integer, OUT route text, OUT outcome text, OUT since timestamp with time zone, OUT until timestamp with time zone, OUT text bytea, OUT id bigint, OUT before_at timestamp with time zone, OUT before_id bigint, OUT entry text) RETURNS record
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  c_members CONSTANT text[] := '{values, key, consumer, route, outcome, since, until, text, id, before, in_history, erased}';
BEGIN
  IF jsonb_typeof(p_selection) IS DISTINCT FROM 'object' OR p_selection - c_members <> '{}' OR
    p_selection <> jsonb_strip_nulls(p_selection) THEN
    RAISE EXCEPTION 'a selection is a JSON object without nulls, and may have the members %', array_to_string(c_members, ', ')
      USING ERRCODE = 'invalid_parameter_value';
  ELSIF p_selection ? 'text' AND NOT p_selection ? 'since' THEN
    RAISE EXCEPTION 'a search in the text of bodies needs a time range: add since' USING ERRCODE = 'invalid_parameter_value';
  END IF;
  terms := "messaging".terms_of(p_selection);
  key_terms := (SELECT array_agg(DISTINCT "messaging".term(':key', k)) FROM unnest("messaging".key_texts(p_selection ->> 'key')) k);
  consumer := CASE WHEN p_selection ? 'consumer' THEN coalesce(
    (SELECT c.id FROM "messaging".consumer c WHERE c.name = "messaging".identity_of(p_selection ->> 'consumer')), -1) END;
  entry := nullif(p_selection ->> 'consumer', "messaging".identity_of(p_selection ->> 'consumer'));
  route := p_selection ->> 'route';
  outcome := p_selection ->> 'outcome';
  since := coalesce(p_selection ->> 'since', '-infinity');
  until := coalesce(p_selection ->> 'until', 'infinity');
  text := convert_to(p_selection ->> 'text', 'UTF8');
  id := p_selection ->> 'id';
  before_at := coalesce(p_selection #>> '{before, 0}', 'infinity');
  before_id := coalesce(p_selection #>> '{before, 1}', '0');
END $$;

CREATE FUNCTION messaging.readmit(p_parked bigint, p_token bigint, p_rules integer, p_is_taken boolean, p_key bytea, p_fingerprint bytea, p_route text, p_entity bytea, p_not_before timestamp with time zone, p_group bytea DEFAULT NULL::bytea, p_terms bytea DEFAULT NULL::bytea) RETURNS text
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  r         "messaging".parked;
  v_outcome text := 'parked';
  v_has_version CONSTANT boolean := EXISTS (SELECT FROM "messaging".rules u WHERE u.id = p_rules AND u.definition ? 'version');
BEGIN
  -- lock_for takes this lock exclusively, to wait until this transaction ends.
  IF NOT p_is_taken AND NOT pg_try_advisory_xact_lock_shared('"messaging".rules'::regclass::integer, 0) THEN
    RETURN 'busy';
  END IF;
  SELECT * INTO r FROM "messaging".parked x WHERE x.id = p_parked FOR UPDATE SKIP LOCKED;
  IF NOT FOUND THEN
    RETURN 'busy';
  ELSIF r.token <> p_token THEN
    RETURN 'dropped';
  END IF;

  IF p_key IS NOT NULL AND (p_key, p_fingerprint) IS DISTINCT FROM (r.key, "messaging".plain_fingerprint(r.fingerprint)) THEN
    IF NOT pg_try_advisory_xact_lock("messaging".key_lock(r.consumer, r.key)) OR
      NOT pg_try_advisory_xact_lock("messaging".key_lock(r.consumer, p_key)) OR
      NOT p_is_taken AND r.token = ANY (r.run_token || "messaging".tokens_in_batches(r.consumer)) AND
        "messaging".phase_of(r.id) = 'calling' THEN
      RETURN 'busy';
    END IF;
    v_outcome := CASE "messaging".change_key(r.id, p_key, p_fingerprint)
      WHEN 'parked' THEN 'again' WHEN 'kept' THEN 'parked' ELSE 'present' END;
    IF v_outcome = 'present' THEN
      RETURN v_outcome;
    ELSIF p_key <> r.key AND r.state IN ('waiting', 'failed') AND "messaging".is_by_inbox(p_rules) AND EXISTS (
      SELECT FROM "messaging".inbox i, "messaging".rules u
      WHERE i.consumer = r.consumer AND i.key = r.key AND u.id = p_rules AND i.at BETWEEN r.parked_at AND u.since) THEN
      v_outcome := 'mismatch';
      r.state := 'mismatch';
      r.reason := 'mismatch';
      r.detail := 'other content was committed under the key that it had before the rules changed';
      r.sqlstate := '';
      r.next_at := NULL;
    END IF;
  END IF;

  -- Earlier releases did not store is_replaced, and a correction that runs as a delivery does not set it.
  r.is_replaced := r.is_replaced OR p_entity IS NOT NULL AND r.entity IS NULL AND r.key IS NOT NULL AND CASE
    WHEN "messaging".is_by_inbox(p_rules) THEN
      EXISTS (SELECT FROM "messaging".inbox i WHERE i.consumer = r.consumer AND i.key = r.key)
    ELSE r.rules = 0 AND r.state = 'failed' END;
  IF p_entity IS NOT NULL AND p_entity IS DISTINCT FROM r.entity AND (r.entity IS NOT NULL OR NOT r.is_replaced) THEN
    IF r.entity IS NULL AND v_has_version THEN -- Later messages may already have taken effect.
      r.place := nextval('"messaging".parked_token');
    END IF;
    r.entity := p_entity;
    r.next_at := coalesce(r.next_at, CASE r.state WHEN 'waiting' THEN clock_timestamp() END);
  END IF;

  IF r.state = 'waiting' AND NOT r.is_released AND p_not_before > clock_timestamp() AND
    p_not_before IS DISTINCT FROM r.not_before THEN
    v_outcome := 'again';
    r.entity := CASE WHEN NOT v_has_version OR r.last_outcome <> 'none' THEN r.entity END;
    r.lane := CASE WHEN r.entity IS NOT NULL AND r.lane <> 'delayed' THEN 'awaited' ELSE 'delayed' END;
    r.reason := 'not_before';
    r.detail := 'its time has not come';
    r.sqlstate := '';
    r.next_at := p_not_before;
  ELSIF r.token = r.run_token AND v_outcome = 'again' THEN
    r.next_at := clock_timestamp();
  ELSIF r.state = 'waiting' AND r.lane IN ('delayed', 'awaited') AND r.token IS DISTINCT FROM r.run_token AND
    coalesce(p_not_before, r.not_before) < r.next_at THEN
    r.next_at := least(r.next_at, greatest(coalesce(p_not_before, r.not_before), clock_timestamp()));
  END IF;

  UPDATE "messaging".parked x
  SET rules = p_rules, entry = nullif(current_setting('inboxd.entry', true), ''),
      route = CASE r.state WHEN 'waiting' THEN coalesce(p_route, x.route) ELSE x.route END,
      entity = r.entity, place = r.place, is_replaced = r.is_replaced, group_name = p_group,
      terms = coalesce("messaging".split_terms(p_terms), x.terms),
      debounce_until = CASE WHEN x.debounce_until IS NULL OR x.rules = p_rules OR
        (x.entity, x.route) IS NOT DISTINCT FROM (p_entity, p_route) AND (
          SELECT count(DISTINCT (u.definition -> 'entity', u.definition -> 'version')) = 1 AND count(*) = 2
          FROM "messaging".rules u WHERE u.id IN (x.rules, p_rules)) THEN x.debounce_until END,
      not_before = coalesce(p_not_before, x.not_before), lane = r.lane,
      reason = r.reason, detail = r.detail, sqlstate = r.sqlstate, next_at = r.next_at, state = r.state,
      attempts = CASE WHEN v_outcome <> 'parked' AND x.token = x.run_token THEN greatest(x.attempts - 1, 0)
        ELSE x.attempts END,
      token = CASE v_outcome WHEN 'parked' THEN x.token ELSE nextval('"messaging".parked_token') END
  WHERE x.id = r.id;
  RETURN v_outcome;
END $$;

CREATE FUNCTION messaging.record_action(p_action text, p_consumer integer, p_key bytea DEFAULT NULL::bytea, p_parked bigint DEFAULT NULL::bigint, p_detail text DEFAULT NULL::text) RETURNS void
    LANGUAGE sql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  INSERT INTO "messaging".action (person, action, consumer, key, parked, detail)
  VALUES (nullif(current_setting('inboxd.user', true), ''), p_action, p_consumer, p_key, p_parked, p_detail)
$$;

CREATE FUNCTION messaging.record_handled(p_consumer integer, p_rules integer, p_host text, p_keys bytea[], p_terms bytea[], p_routes bytea[], p_entities bytea[], p_groups bytea[], p_exchanges bytea[], p_routing_keys bytea[], p_properties bytea[], p_bodies bytea[], p_keeps bigint[], p_flags bigint[], p_retries bigint[], p_took_us bigint[], p_parked_ms bigint[], p_replays bigint[], p_replays_of bigint[]) RETURNS void
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$
DECLARE
  c_now     CONSTANT timestamptz := clock_timestamp();
  v_rows    "messaging".history[];
  v_expires timestamptz;
  v_written timestamptz[] := '{}';
BEGIN
  -- This statement keeps its plan.  The one that names a partition is planned each time, and is therefore short.
  v_rows := ARRAY(
    SELECT (nextval('"messaging".history_id'), least(now(), c_now - took * interval '1 us'), c_now,
      "messaging".history_expiry(keep, c_now), to_timestamp(nullif(parked, 0)::float8 / 1000), NULL, nullif(replay_of, 0),
      nullif(replay, 0), p_consumer, p_rules, coalesce(retries, 0) + 1, flags & 1 = 1 IS TRUE,
      CASE flags & 2 WHEN 2 THEN 'stale' ELSE 'done' END, convert_from(route, 'UTF8'), p_host, NULL, nullif(key, ''),
      nullif(entity, ''), name, coalesce("messaging".split_terms(terms), '{}'), coalesce(exchange, ''),
      coalesce(routing_key, ''), properties, coalesce(body, ''))::"messaging".history
    FROM (
      SELECT unnest(p_keys) AS key, unnest(p_terms) terms, unnest(p_routes) route, unnest(p_entities) entity,
        unnest(p_groups) AS name, unnest(p_exchanges) exchange, unnest(p_routing_keys) routing_key,
        unnest(p_properties) properties, unnest(p_bodies) body, unnest(p_keeps) keep, unnest(p_flags) flags,
        unnest(p_retries) retries, unnest(p_took_us) took, unnest(p_parked_ms) parked, unnest(p_replays) replay,
        unnest(p_replays_of) replay_of) t);
  WHILE p_keeps <> '{}' LOOP
    v_expires := "messaging".history_expiry(p_keeps[1], c_now);
    p_keeps := array_remove(p_keeps, p_keeps[1]);
    CONTINUE WHEN v_expires = ANY (v_written);
    EXECUTE 'INSERT INTO ' || "messaging".history_table(v_expires) || ' SELECT * FROM unnest($1) WHERE expires_at = $2'
    USING v_rows, v_expires;
    v_written := v_written || v_expires;
  END LOOP;
END $_$;

CREATE FUNCTION messaging.record_row(h messaging.history, p_keep_s bigint) RETURNS bigint
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
BEGIN
  h.id := nextval('"messaging".history_id');
  h.at := clock_timestamp();
  h.finished_at := h.at;
  h.expires_at := "messaging".history_expiry(p_keep_s, h.at);
  EXECUTE 'INSERT INTO ' || "messaging".history_table(h.expires_at) || ' SELECT * FROM unnest($1)' USING ARRAY[h];
  RETURN h.id;
END $_$;

CREATE FUNCTION messaging.record_sent(p_cause jsonb, p_exchange text, p_routing_key text, p_properties jsonb) RETURNS bigint
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  c_from CONSTANT text := p_cause #>> '{headers, inboxd-consumer}';
  h      "messaging".history;
BEGIN
  h.consumer := coalesce((SELECT c.id FROM "messaging".consumer c WHERE c.name = c_from), 0);
  h.replay := p_cause -> 'replay';
  h.has_omitted := false;
  h.outcome := CASE WHEN p_cause ? 'withholds' THEN 'withheld' ELSE 'sent' END;
  h.message_id := p_properties ->> 'message_id';
  h.terms := array_remove(
    ARRAY["messaging".term(':cause', p_cause #>> '{headers, inboxd-key}'), "messaging".term(':from', c_from)], NULL);
  h.exchange := convert_to(p_exchange, 'UTF8');
  h.routing_key := convert_to(p_routing_key, 'UTF8');
  RETURN "messaging".record_row(h, (p_cause -> 'history')::bigint);
END $$;

CREATE FUNCTION messaging.record_superseded(p messaging.parked) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  c_traits CONSTANT jsonb := (SELECT r.traits -> coalesce(p.route, '') FROM "messaging".rules r WHERE r.id = p.rules);
  h        "messaging".history;
BEGIN
  IF (c_traits -> 'keep')::bigint > 0 THEN
    SELECT p.parked_at, p.consumer, p.rules, p.attempts, 'superseded', p.route, p.key, p.terms, p.exchange, p.routing_key
    INTO h.parked_at, h.consumer, h.rules, h.attempts, h.outcome, h.route, h.key, h.terms, h.exchange, h.routing_key;
    h.has_omitted := c_traits -> 'omits';
    h.properties := CASE WHEN h.has_omitted THEN '\x0000' ELSE p.properties END;
    h.body := CASE WHEN h.has_omitted THEN '' ELSE p.body END;
    PERFORM "messaging".record_row(h, (c_traits -> 'keep')::bigint);
  END IF;
END $$;

CREATE FUNCTION messaging.refuse_commit() RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  RAISE EXCEPTION 'only inboxd ends this transaction'
    USING ERRCODE = 'invalid_transaction_termination',
          HINT = 'return from the handler instead of calling COMMIT';
END $$;

CREATE FUNCTION messaging.refuse_second_replay(p_consumer integer, p_replay integer) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  v_other integer;
BEGIN
  PERFORM pg_advisory_xact_lock('"messaging".replay_item'::regclass::integer, 0);
  SELECT v.id INTO v_other FROM "messaging".replay r JOIN "messaging".replay_view v USING (id)
  WHERE r.consumer = p_consumer AND r.id <> p_replay AND v.state = 'running';
  IF FOUND THEN
    RAISE EXCEPTION 'replay % of this consumer is not finished: resume or stop it first', v_other
      USING ERRCODE = 'object_in_use';
  END IF;
END $$;

CREATE FUNCTION messaging.refused_outbox(p_broker text, OUT messages bigint, OUT error text) RETURNS record
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
BEGIN
  SELECT count(*), (array_agg(x.error))[1] INTO messages, error FROM (
    SELECT o.error FROM "messaging".outbox o WHERE o.broker = p_broker AND o.attempts > 0 ORDER BY o.created_at LIMIT 1000) x;
END $$;

CREATE FUNCTION messaging.register(p_name text, p_cluster text, p_places text[], p_vhost text, p_queue text, p_key_rule text, p_fingerprint_rule text, p_keep_s bigint, p_dead_letter_exchange text DEFAULT NULL::text, p_dead_letter_routing_key text DEFAULT NULL::text, p_dead_letter_broker text DEFAULT NULL::text, OUT consumer integer, OUT refused text) RETURNS record
    LANGUAGE sql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
  SELECT r.consumer, r.refused FROM "messaging".register_entry($1, $1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11) r
$_$;

CREATE FUNCTION messaging.register_entry(p_entry text, p_name text, p_cluster text, p_places text[], p_vhost text, p_queue text, p_key_rule text, p_fingerprint_rule text, p_keep_s bigint, p_dead_letter_exchange text, p_dead_letter_routing_key text, p_dead_letter_broker text, OUT consumer integer, OUT refused text, OUT key_form smallint) RETURNS record
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  c "messaging".consumer;
  e record; -- the entry as it is stored; all NULL: it is new
  n record; -- as it is to be
BEGIN
  LOOP
    SELECT * INTO c FROM "messaging".consumer x WHERE x.name = p_name FOR NO KEY UPDATE;
    EXIT WHEN FOUND;
    SELECT format('it was renamed to %L, which has its keys: change the name in the configuration', x.name) INTO refused
    FROM "messaging".consumer x WHERE x.id = (SELECT "messaging".renamed_to(p_name, p_vhost, p_queue));
    IF refused IS NOT NULL THEN
      RETURN;
    END IF;
    INSERT INTO "messaging".consumer (name, vhost, queue, key_rule, fingerprint_rule, keep_s, has_own_entry)
    VALUES (p_name, p_vhost, p_queue, p_key_rule, p_fingerprint_rule, p_keep_s, p_entry = p_name) ON CONFLICT DO NOTHING;
  END LOOP;
  SELECT * INTO e FROM "messaging".entry_view x WHERE x.consumer = c.id AND x.entry = p_entry;
  consumer := c.id;
  key_form := c.key_form;
  refused := CASE
    WHEN c.key_rule <> p_key_rule THEN
      format('its keys were made by %L and would now be made by %L', c.key_rule, p_key_rule)
    WHEN c.fingerprint_rule <> p_fingerprint_rule THEN
      format('its fingerprints were made by %L and would now be made by %L',
        c.fingerprint_rule, p_fingerprint_rule)
    WHEN (e.vhost, e.queue) <> (p_vhost, p_queue) THEN
      format('it consumed queue %L of vhost %L and would now consume queue %L of vhost %L',
        e.queue, e.vhost, p_queue, p_vhost)
    WHEN "messaging".is_other_broker(e.cluster, e.places, p_cluster, p_places) THEN
      format('it consumed from the broker %s and would now consume from %s',
        coalesce(e.cluster, array_to_string(e.places, ' ')),
        coalesce(p_cluster, array_to_string(p_places, ' ')))
    WHEN p_keep_s <> 0 AND (c.keep_s = 0 OR c.keep_s > p_keep_s) THEN
      format('its keys were known %s and would now be known for %s',
        coalesce('for ' || justify_hours(nullif(c.keep_s, 0) * interval '1 second'), 'forever'),
        justify_hours(p_keep_s * interval '1 second'))
  END;
  IF refused IS NOT NULL THEN
    RETURN;
  END IF;
  n := e;
  n.entry := p_entry;
  n.cluster := coalesce(p_cluster, e.cluster);
  n.places := "messaging".all_places(e.places, p_places);
  n.dead_letter_broker := p_dead_letter_broker;
  n.dead_letter_exchange := p_dead_letter_exchange;
  n.dead_letter_routing_key := p_dead_letter_routing_key;
  UPDATE "messaging".consumer x SET keep_s = p_keep_s WHERE x.id = c.id AND x.keep_s IS DISTINCT FROM p_keep_s;
  IF n IS NOT DISTINCT FROM e THEN
    RETURN;
  ELSIF c.has_own_entry AND p_entry = p_name THEN
    UPDATE "messaging".consumer x
    SET cluster = n.cluster, places = n.places, dead_letter_broker = n.dead_letter_broker,
        dead_letter_exchange = n.dead_letter_exchange, dead_letter_routing_key = n.dead_letter_routing_key
    WHERE x.id = c.id;
  ELSE
    INSERT INTO "messaging".consumer_entry (consumer, entry, vhost, queue) VALUES (c.id, p_entry, p_vhost, p_queue)
    ON CONFLICT DO NOTHING;
    UPDATE "messaging".consumer_entry x
    SET cluster = n.cluster, places = n.places, dead_letter_broker = n.dead_letter_broker,
        dead_letter_exchange = n.dead_letter_exchange, dead_letter_routing_key = n.dead_letter_routing_key
    WHERE x.consumer = c.id AND x.entry = p_entry;
  END IF;
  IF (n.dead_letter_broker, n.dead_letter_exchange, n.dead_letter_routing_key) IS NOT DISTINCT FROM
    (e.dead_letter_broker, e.dead_letter_exchange, e.dead_letter_routing_key) THEN
    RETURN;
  END IF;
  -- Dead letters that wait go to the new place.
  UPDATE "messaging".outbox o
  SET broker = n.dead_letter_broker, exchange = n.dead_letter_exchange,
      routing_key = n.dead_letter_routing_key, next_at = clock_timestamp()
  WHERE o.parked IS NOT NULL AND (
    SELECT p.consumer = c.id AND coalesce(p.entry, p_name) = p_entry FROM "messaging".parked p WHERE p.id = o.parked);
  -- So do those of other entries that have no broker, an hour after they were due.  But an entry of the same
  -- configuration (see functions_parked.sql) is about to give them its own.
  UPDATE "messaging".outbox o
  SET broker = n.dead_letter_broker, exchange = n.dead_letter_exchange,
      routing_key = n.dead_letter_routing_key, next_at = o.next_at + interval '1 hour'
  WHERE o.broker IS NULL AND n.dead_letter_broker IS NOT NULL AND (
    SELECT p.consumer = c.id AND (o.exchange IS NOT NULL AND
      coalesce(p.entry, p_name) = ANY (string_to_array(current_setting('inboxd.other_entries', true), ' '))) IS NOT TRUE
    FROM "messaging".parked p WHERE p.id = o.parked);
END $$;

CREATE FUNCTION messaging.register_rules(p_consumer integer, p_entry text, p_daemon text, p_definition jsonb) RETURNS integer
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  c_daemons_kept CONSTANT integer := 100; -- The list is limited, because containers keep getting new names.
  v_rekeyed_at  timestamptz;
  v_id          integer;
  v_has_changed boolean;
BEGIN
  SELECT c.rekeyed_at INTO v_rekeyed_at FROM "messaging".consumer c WHERE c.id = p_consumer FOR NO KEY UPDATE;
  SELECT r.id INTO v_id FROM "messaging".rules r
  WHERE r.consumer = p_consumer AND r.entry = p_entry AND r.definition = p_definition;
  IF NOT FOUND THEN
    INSERT INTO "messaging".rules (consumer, entry, definition) VALUES (p_consumer, p_entry, p_definition)
    RETURNING id INTO v_id;
  END IF;
  UPDATE "messaging".rules r SET daemons = array_remove(r.daemons, p_daemon)
  WHERE r.consumer = p_consumer AND r.id <> v_id AND p_daemon = ANY (r.daemons) AND
    r.entry <> ALL ("messaging".other_entries());
  v_has_changed := FOUND;
  UPDATE "messaging".rules r
  SET daemons = (p_daemon || array_remove(r.daemons, p_daemon))[:c_daemons_kept],
      since = CASE WHEN v_has_changed OR r.since < v_rekeyed_at THEN clock_timestamp() ELSE r.since END
  WHERE r.id = v_id AND (p_daemon <> ALL (r.daemons) OR r.since < v_rekeyed_at);
  RETURN v_id;
END $$;

CREATE FUNCTION messaging.rehearsal_body(p_body bytea) RETURNS jsonb
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  RETURN convert_from(p_body, 'UTF8')::jsonb;
EXCEPTION WHEN data_exception OR program_limit_exceeded OR feature_not_supported THEN
  RETURN to_jsonb(encode(p_body, 'escape'));
END $$;

CREATE FUNCTION messaging.rehearsal_counts() RETURNS jsonb
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET jit TO 'off'
    AS $$
BEGIN
  IF NOT current_setting('track_counts')::boolean THEN
    RAISE EXCEPTION 'PostgreSQL does not count written rows: turn track_counts on';
  END IF;
  RETURN (SELECT coalesce(jsonb_object_agg(t.oid, t.counts), '{}') FROM (
    SELECT c.oid, ARRAY[pg_stat_get_xact_tuples_inserted(c.oid), pg_stat_get_xact_tuples_updated(c.oid),
      pg_stat_get_xact_tuples_deleted(c.oid)] AS counts
    FROM pg_class c WHERE c.relkind = 'r' AND c.relpersistence <> 't' AND c.relnamespace <> 'pg_catalog'::regnamespace) t
    WHERE t.counts <> '{0, 0, 0}');
END $$;

CREATE FUNCTION messaging.rehearsal_facts(p_before jsonb, p_after jsonb, p_transactions xid8[], p_is_rolled_back boolean, p_parameters bytea, p_body bytea, p_scan_bytes bigint, p_ignored text[]) RETURNS TABLE(subject text, name text, value text, number bigint, may_vary boolean)
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET jit TO 'off'
    SET max_parallel_workers_per_gather TO '0'
    SET "TimeZone" TO 'UTC'
    SET bytea_output TO 'hex'
    SET "IntervalStyle" TO 'postgres'
    SET extra_float_digits TO '1'
    AS $$
DECLARE
  -- The snapshot is older than this test, so it has no rows of other transactions that pass the test.
  c_ids    CONSTANT xid[] := ARRAY(SELECT x::xid FROM unnest(p_transactions) x
    WHERE pg_xact_status(x) = CASE WHEN p_is_rolled_back THEN 'aborted' ELSE 'in progress' END);
  c_values CONSTANT text[] := ARRAY(
    SELECT l.value #>> '{}' FROM unnest(ARRAY[p_parameters, p_body]) WITH ORDINALITY b (data, i),
      "messaging".rehearsal_leaves("messaging".rehearsal_body(b.data)) l
    WHERE length(l.value #>> '{}') <= 255 GROUP BY 1 ORDER BY min(b.i), 1 LIMIT 64);
  t        record;
  r        record;
BEGIN
  FOR t IN
    SELECT c.oid, c.oid::regclass::text AS name, n.counts, c.xmin = ANY (c_ids) AS is_altered,
      c.oid IN ('"messaging".outbox'::regclass, '"messaging".outbox_delayed'::regclass) AS is_outbox,
      ARRAY(SELECT unnest(ARRAY[x.relname::text, x.oid::regclass::text]) FROM pg_class x
        WHERE x.oid IN (c.oid, pg_partition_root(c.oid))) AS names,
      ARRAY(SELECT a.attname::text FROM pg_attribute a WHERE a.attrelid = c.oid AND EXISTS (
        SELECT FROM pg_constraint k
        WHERE k.conrelid = c.oid AND k.contype IN ('p', 'f', 'u') AND a.attnum = ANY (k.conkey))) AS keys
    FROM pg_class c, LATERAL (SELECT ARRAY(
      SELECT coalesce(p_after -> c.oid::text ->> i, '0')::bigint - coalesce(p_before -> c.oid::text ->> i, '0')::bigint
      FROM generate_series(0, 2) i)) n (counts)
    WHERE (p_after ? c.oid::text OR c.xmin = ANY (c_ids) AND c.relkind = 'r' AND c.relpersistence <> 't') AND
      c.oid NOT IN ('"messaging".history'::regclass, '"messaging".order_lock'::regclass) AND
      c.oid NOT IN (SELECT i.inhrelid FROM pg_inherits i WHERE i.inhparent = '"messaging".history'::regclass)
  LOOP
    RETURN QUERY SELECT t.name, c.name, c.n::text, 0::bigint, false
    FROM unnest('{inserted, updated, deleted, truncated or altered}'::text[],
      t.counts || t.is_altered::integer::bigint) c (name, n)
    WHERE c.n > 0 AND NOT p_is_rolled_back;
    CONTINUE WHEN t.names && p_ignored OR
      CASE WHEN p_is_rolled_back THEN t.counts[3] ELSE t.counts[1] + t.counts[2] END <= 0;
    r := "messaging".rehearsal_rows(t.oid, CASE WHEN p_is_rolled_back THEN 'xmax' ELSE 'xmin' END, c_ids,
      t.counts[2] + t.counts[CASE WHEN p_is_rolled_back THEN 3 ELSE 1 END], c_values, p_scan_bytes);
    RETURN QUERY SELECT t.name, '', r.obstacle, 0::bigint, false WHERE r.obstacle IS NOT NULL;
    RETURN QUERY SELECT
      t.name || CASE WHEN p_is_rolled_back THEN ' (removed)'
        WHEN t.is_outbox THEN format(' (to %s/%s)', d.document ->> 'exchange', d.document ->> 'routing_key') ELSE '' END, p,
      CASE WHEN length(l.value::text) <= 200 THEN l.value::text ELSE format('%s... (hash %s)', left(l.value::text, 200),
        to_hex(hashtextextended(l.value::text, 0))) END, d.i,
      -- A number that varies in an updated row is probably a sum that another session changes.
      t.counts[2] = 0 OR jsonb_typeof(l.value) <> 'number' OR l.path[1] = ANY (t.keys)
    FROM unnest(r.documents) WITH ORDINALITY d (document, i), "messaging".rehearsal_leaves(CASE
      WHEN NOT t.is_outbox THEN d.document
      WHEN p_is_rolled_back THEN jsonb_build_object('timeout', d.document -> 'name')
      ELSE "messaging".rehearsal_message(d.document) END) l, array_to_string(l.path, '/') p
    WHERE NOT EXISTS (SELECT FROM unnest(t.names) n, unnest(p_ignored) g WHERE starts_with(n || '.' || p || '/', g || '/'));
  END LOOP;
END $$;

CREATE FUNCTION messaging.rehearsal_leaves(p_document jsonb) RETURNS TABLE(path text[], value jsonb)
    LANGUAGE sql IMMUTABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  WITH RECURSIVE node (path, value) AS (
    SELECT '{}'::text[], p_document
    UNION ALL
    SELECT n.path || m.key, m.value FROM node n, LATERAL (
      SELECT * FROM jsonb_each(CASE jsonb_typeof(n.value) WHEN 'object' THEN n.value END) UNION ALL
      SELECT (e.i - 1)::text, e.v
      FROM jsonb_array_elements(CASE jsonb_typeof(n.value) WHEN 'array' THEN n.value END) WITH ORDINALITY e (v, i)) m)
  SELECT * FROM node n WHERE jsonb_typeof(n.value) NOT IN ('object', 'array') OR n.value IN ('{}', '[]')
$$;

CREATE FUNCTION messaging.rehearsal_message(p_row jsonb) RETURNS jsonb
    LANGUAGE sql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  SELECT jsonb_build_object('body', "messaging".rehearsal_body((p_row ->> 'body')::bytea),
      'properties', p_row -> 'properties') ||
    jsonb_strip_nulls(jsonb_build_object('broker', p_row -> 'broker', 'order_key', p_row -> 'order_key',
      'timeout', p_row -> 'name',
      'delay', greatest(ceil(date_part('epoch', (p_row ->> 'due_at')::timestamptz - statement_timestamp())), 0)))
$$;

CREATE FUNCTION messaging.rehearsal_rows(p_table regclass, p_column text, p_ids xid[], p_count bigint, p_values text[], p_scan_bytes bigint, OUT documents jsonb[], OUT obstacle text) RETURNS record
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    AS $_$
DECLARE
  c_most   CONSTANT integer := 1000;
  -- Rights are often granted on a partitioned table only.
  c_source CONSTANT regclass :=
    CASE WHEN has_table_privilege(p_table, 'SELECT') THEN p_table ELSE coalesce(pg_partition_root(p_table), p_table) END;
  c_from   CONSTANT text := format('%s %s t WHERE tableoid = %s', CASE c_source WHEN p_table THEN 'ONLY' END, c_source,
    p_table::oid);
  v_rows   tid[] := '{}';
  s        record;
BEGIN
  IF p_count > c_most THEN
    obstacle := format('more than %s rows were written: use --ignore', c_most);
    RETURN;
  END IF;
  FOR s IN SELECT * FROM "messaging".rehearsal_searches(p_table, p_values, p_scan_bytes) LOOP
    BEGIN
      EXECUTE format('SELECT ARRAY(SELECT unnest($1) UNION SELECT ctid FROM (SELECT ctid, %I AS id FROM %s AND %s) r '
        'WHERE id = ANY ($2))', p_column, c_from, s.condition) INTO v_rows USING v_rows, p_ids;
    EXCEPTION WHEN data_exception THEN -- The value does not have the type of the column.
    END;
    IF cardinality(v_rows) >= p_count OR s.is_whole AND NOT row_security_active(c_source) THEN
      EXECUTE format('SELECT ARRAY(SELECT to_jsonb(t.*) FROM %s AND ctid = ANY ($1))', c_from) INTO documents USING v_rows;
      RETURN;
    END IF;
  END LOOP;
  obstacle := CASE WHEN row_security_active(c_source) THEN 'row security may hide written rows: use --ignore'
    ELSE format('not all written rows were found in its %s: raise --scan, or use --ignore',
      pg_size_pretty(pg_relation_size(p_table))) END;
EXCEPTION WHEN insufficient_privilege THEN
  obstacle := format('the role %s may not read it: grant SELECT, or use --ignore', current_user);
END $_$;

CREATE FUNCTION messaging.rehearsal_searches(p_table regclass, p_values text[], p_scan_bytes bigint) RETURNS TABLE(condition text, is_whole boolean)
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  c_page  CONSTANT bigint := current_setting('block_size');
  c_pages CONSTANT bigint := pg_relation_size(p_table) / c_page;
  c_tail  CONSTANT bigint := greatest(c_pages - 64, 0);
  c_first CONSTANT bigint := greatest(c_pages - p_scan_bytes / c_page, 0);
BEGIN
  RETURN QUERY SELECT format('ctid >= ''(%s,0)''', c_tail), c_tail = 0;
  IF c_tail = 0 THEN
    RETURN;
  END IF;
  RETURN QUERY SELECT format('%I = %L LIMIT 1000', a.attname, v), false FROM pg_attribute a, unnest(p_values) v
  WHERE a.attrelid = p_table AND a.atttypid = ANY ('{int2, int4, int8, numeric, text, varchar, bpchar, uuid}'::regtype[]) AND
    EXISTS (
      SELECT FROM pg_index i JOIN pg_class c ON c.oid = i.indexrelid JOIN pg_am m ON m.oid = c.relam
      WHERE i.indrelid = p_table AND i.indkey[0] = a.attnum AND i.indcollation[0] = a.attcollation AND i.indisvalid AND
        i.indpred IS NULL AND m.amname = 'btree');
  RETURN QUERY SELECT format('ctid >= ''(%s,0)''', c_first), c_first = 0;
END $$;

CREATE FUNCTION messaging.rehearsal_transactions() RETURNS xid8[]
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  v_id  xid8 := pg_current_xact_id_if_assigned();
  v_all xid8[] := '{}';
BEGIN
  WHILE v_id IS NOT NULL LOOP
    IF pg_xact_status(v_id) = 'in progress' THEN
      v_all := v_all || v_id;
    END IF;
    v_id := (v_id::text::bigint + 1)::text;
  END LOOP;
  RETURN v_all;
EXCEPTION WHEN invalid_parameter_value THEN -- No transaction has this id yet.
  RETURN v_all;
END $$;

CREATE FUNCTION messaging.release_delayed(p_broker text, p_most integer) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  r       record;
  v_bytes bigint := 0;
BEGIN
  FOR r IN
    SELECT d.due_at, d.id, octet_length(d.body) AS size FROM "messaging".outbox_delayed d
    WHERE d.broker = p_broker AND d.due_at <= now() AND (d.name IS NULL OR (
      SELECT true FROM "messaging".outbox_delayed l WHERE l.ctid = d.ctid FOR UPDATE SKIP LOCKED))
    ORDER BY d.due_at, d.id LIMIT p_most
  LOOP
    WITH due AS (
      DELETE FROM "messaging".outbox_delayed d WHERE d.broker = p_broker AND d.due_at = r.due_at AND d.id = r.id RETURNING d.*)
    INSERT INTO "messaging".outbox (broker, next_at, order_key, exchange, routing_key, properties, body, history)
    SELECT d.broker, now(), d.order_key, d.exchange, d.routing_key, d.properties, d.body, d.history FROM due d;
    v_bytes := v_bytes + r.size;
    EXIT WHEN v_bytes >= 16777216;
  END LOOP;
END $$;

CREATE FUNCTION messaging.remark(p_text text) RETURNS text
    LANGUAGE plpgsql STRICT
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  RETURN set_config('inboxd.remark', concat_ws('; ', nullif(current_setting('inboxd.remark', true), ''), p_text), true);
END $$;

CREATE FUNCTION messaging.remove_consumer(p_name text, INOUT from_key bytea DEFAULT NULL::bytea, INOUT from_entity bytea DEFAULT NULL::bytea, OUT refused text, OUT keys bigint, OUT is_done boolean) RETURNS record
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  v_most     CONSTANT integer := 2000;
  v_reason   CONSTANT text := 'it is being removed; inboxctl consumers remove completes that';
  c          "messaging".consumer;
  v_is_first boolean;
  v_keys     bytea[];
  v_entities bytea[];
  v_inbox    tid[];
  v_entity   tid[];
  v_parked   bigint[];
BEGIN
  keys := 0;
  is_done := false;
  SELECT * INTO c FROM "messaging".consumer x WHERE x.name = p_name FOR UPDATE;
  IF NOT FOUND THEN
    refused := format('no consumer "%s" is registered in this database', p_name);
    RETURN;
  ELSIF EXISTS (SELECT FROM "messaging".parked x WHERE x.consumer = c.id AND x.state <> 'discarded') THEN
    refused := format('it has parked messages, which would be lost: see `inboxctl parked --consumer %s`, '
      'and let them run or discard them', p_name);
    RETURN;
  END IF;
  v_is_first := from_key IS NULL OR from_entity IS NULL;
  IF v_is_first THEN
    from_key := '';
    from_entity := '';
  ELSIF c.pause_reason IS DISTINCT FROM v_reason THEN
    refused := 'somebody has resumed it meanwhile';
    RETURN;
  END IF;
  SELECT array_agg(t.ctid), array_agg(t.key) INTO v_inbox, v_keys FROM (
    SELECT x.ctid, x.key FROM "messaging".inbox x WHERE x.consumer = c.id AND x.key >= from_key
    ORDER BY x.key LIMIT v_most) t;
  SELECT array_agg(t.ctid), array_agg(t.entity) INTO v_entity, v_entities FROM (
    SELECT x.ctid, x.entity FROM "messaging".entity x WHERE x.consumer = c.id AND x.entity >= from_entity
    ORDER BY x.entity LIMIT v_most) t;
  v_parked := ARRAY(SELECT x.id FROM "messaging".parked x WHERE x.consumer = c.id AND x.state = 'discarded' LIMIT v_most);
  is_done := greatest(cardinality(v_inbox), cardinality(v_entity), cardinality(v_parked)) < v_most;
  IF v_is_first OR is_done THEN
    refused := "messaging".why_running(c.id);
  END IF;
  IF refused IS NOT NULL THEN
    is_done := false;
    RETURN;
  ELSIF c.pause_reason IS DISTINCT FROM v_reason THEN
    UPDATE "messaging".consumer x SET paused_at = clock_timestamp(), paused_by = 'role ' || session_user, pause_reason = v_reason
    WHERE x.id = c.id;
    PERFORM "messaging".record_action('remove', c.id, p_detail => 'it was ' || p_name);
  END IF;
  DELETE FROM "messaging".parked x WHERE x.id = ANY ((SELECT v_parked)::bigint[]) AND x.state || '' = 'discarded';
  -- A vacuum may have given a place to another row meanwhile.  "+ 0" keeps the planner from the consumer's whole index.
  DELETE FROM "messaging".entity x WHERE x.ctid = ANY (v_entity) AND x.consumer + 0 = c.id;
  DELETE FROM "messaging".inbox x WHERE x.ctid = ANY (v_inbox) AND x.consumer + 0 = c.id;
  GET DIAGNOSTICS keys = ROW_COUNT;
  from_key := coalesce(v_keys[cardinality(v_keys)], from_key);
  from_entity := coalesce(v_entities[cardinality(v_entities)], from_entity);
  IF NOT is_done THEN
    RETURN;
  END IF;
  -- The function claim knows no pause, and may have added keys behind the steps.
  DELETE FROM "messaging".inbox x WHERE x.consumer = c.id;
  DELETE FROM "messaging".started x WHERE x.consumer = c.id;
  DELETE FROM "messaging".in_progress x WHERE x.consumer = c.id;
  DELETE FROM "messaging".stream x WHERE x.consumer = c.id;
  DELETE FROM "messaging".due_batch x WHERE x.consumer = c.id;
  DELETE FROM "messaging".consumer_entry x WHERE x.consumer = c.id;
  DELETE FROM "messaging".consumer x WHERE x.id = c.id;
END $$;

CREATE FUNCTION messaging.rename_consumer(p_old text, p_new text) RETURNS text
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  v_consumer integer;
  v_refused  text;
BEGIN
  SELECT x.id INTO v_consumer FROM "messaging".consumer x WHERE x.name = p_old FOR UPDATE;
  IF NOT FOUND THEN
    RETURN format('no consumer "%s" is registered in this database', p_old);
  ELSIF EXISTS (SELECT FROM "messaging".consumer x WHERE x.name = p_new) THEN
    RETURN format('there is a consumer "%s" already: choose a name that none has', p_new);
  END IF;
  v_refused := "messaging".why_running(v_consumer);
  IF v_refused IS NOT NULL THEN
    RETURN v_refused;
  ELSIF EXISTS (SELECT FROM "messaging".in_progress i WHERE i.consumer = v_consumer AND i.key < '\xff'::bytea) THEN
    RETURN 'calls of this consumer are in progress or unresolved, and their idempotency keys would change: '
      'let them end first, or see the column effect of parked_view';
  END IF;
  -- Each of the two conditions on the state has an index.
  UPDATE "messaging".parked p SET entry = NULL
  WHERE p.consumer = v_consumer AND p.entry = p_old AND (p.state = 'discarded' OR p.state <> 'discarded') AND
    (SELECT x.has_own_entry FROM "messaging".consumer x WHERE x.id = v_consumer);
  -- If the new name is that of one of its entries, that entry takes the place of its own.
  UPDATE "messaging".consumer x SET name = p_new, has_own_entry = x.has_own_entry AND NOT EXISTS (
    SELECT FROM "messaging".consumer_entry e WHERE e.consumer = x.id AND e.entry = p_new)
  WHERE x.name = p_old;
  PERFORM "messaging".record_action('rename', x.id, p_detail => 'it was ' || p_old) FROM "messaging".consumer x WHERE x.name = p_new;
  RETURN NULL;
END $$;

CREATE FUNCTION messaging.renamed_to(p_name text, p_vhost text, p_queue text) RETURNS integer
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  IF NOT has_table_privilege('"messaging".action'::regclass, 'SELECT') THEN -- a role with single grants
    RETURN NULL;
  END IF;
  RETURN (
    SELECT a.consumer FROM (
      SELECT x.consumer, x.action FROM "messaging".action x
      WHERE (x.action, x.detail) IN (('rename', 'it was ' || p_name), ('accept', 'a new consumer may be ' || p_name))
      ORDER BY x.id DESC LIMIT 1) a
    WHERE a.action = 'rename' AND EXISTS (
      SELECT FROM "messaging".entry_view e WHERE e.consumer = a.consumer AND e.vhost = p_vhost AND e.queue = p_queue));
END $$;

CREATE FUNCTION messaging.replay_key(p_replay integer, p_history bigint) RETURNS bytea
    LANGUAGE sql STABLE
    RETURN ('\x01'::bytea || convert_to(format('(replay %s of history %s)'::text, p_replay, p_history), 'UTF8'::name));

CREATE FUNCTION messaging.replay_limit(p_consumer integer, OUT replay integer, OUT last bigint) RETURNS record
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
BEGIN
  SELECT r.id INTO replay FROM "messaging".replay r
  WHERE r.consumer = p_consumer AND r.stopped_at IS NULL AND (SELECT true FROM "messaging".replay_queue(r.id) LIMIT 1);
  IF FOUND AND pg_try_advisory_xact_lock('"messaging".replay'::regclass::integer, replay) THEN
    SELECT CASE WHEN q.token = ANY ("messaging".tokens_in_batches(p_consumer)) THEN 0
      WHEN q.next_at = q.parked_at THEN 9223372036854775807 ELSE q.replay_of END
    INTO last FROM "messaging".replay_queue(replay_limit.replay) q LIMIT 1;
  END IF;
END $$;

CREATE FUNCTION messaging.replay_queue(p_replay integer) RETURNS TABLE(replay_of bigint, token bigint, next_at timestamp with time zone, parked_at timestamp with time zone, body_size bigint)
    LANGUAGE sql STABLE
    BEGIN ATOMIC
 SELECT p.replay_of,
     p.token,
     p.next_at,
     p.parked_at,
     p.body_size
    FROM messaging.parked p
   WHERE ((p.replay = replay_queue.p_replay) AND (p.next_at IS NOT NULL) AND ((p.last_outcome = 'none'::text) OR (p.crashes > 0)))
   ORDER BY p.replay_of;
END;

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
    WHERE name = "messaging".identity_of(p_name) AND paused_at IS NOT NULL RETURNING "messaging".record_action('resume', id))
  SELECT EXISTS (SELECT FROM changed) FROM "messaging".consumer WHERE name = "messaging".identity_of(p_name)
$$;

CREATE FUNCTION messaging.resume_replay(p_replay integer, p_effects text[], p_spacing interval) RETURNS void
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  v_consumer integer;
BEGIN
  UPDATE "messaging".replay r SET spacing = p_spacing, next_at = least(r.next_at, clock_timestamp() + p_spacing + '6 s')
  WHERE r.id = p_replay AND r.spacing <> p_spacing;
  UPDATE "messaging".replay r SET stopped_at = NULL, effects = r.effects || p_effects
  WHERE r.id = p_replay AND (r.stopped_at IS NOT NULL OR NOT r.effects @> p_effects) RETURNING r.consumer INTO v_consumer;
  IF FOUND THEN
    PERFORM "messaging".refuse_second_replay(v_consumer, p_replay);
    PERFORM "messaging".record_action('replay', v_consumer, p_detail => concat_ws('; ', format('replay %s: resumed', p_replay),
      'with the effects of ' || nullif(array_to_string(p_effects, ', '), '')));
  END IF;
END $$;

CREATE FUNCTION messaging.retry_message(p_id bigint, p_may_be_early boolean) RETURNS text
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  r         "messaging".parked;
  v_refused text;
  v_newest  bigint;
  v_id      bigint;
BEGIN
  IF "messaging".begin_command('retry', p_id) THEN
    RETURN NULL;
  END IF;
  v_refused := "messaging".lock_for('retry', p_id);
  SELECT * INTO r FROM "messaging".parked x WHERE x.id = p_id;
  IF v_refused IS NOT NULL THEN
    RETURN v_refused;
  ELSIF r.last_outcome = 'unreadable' THEN
    RETURN 'the message was never readable, so its content is not stored';
  ELSIF r.state = 'mismatch' AND
    NOT EXISTS (SELECT FROM "messaging".consumer c WHERE c.id = r.consumer AND c.accepted_at > r.changed_at) AND (
      NOT "messaging".is_by_inbox(r.rules) OR
      EXISTS (SELECT FROM "messaging".inbox x WHERE x.consumer = r.consumer AND x.key = r.key) OR
      EXISTS (SELECT FROM "messaging".in_progress x WHERE x.consumer = r.consumer AND x.key = r.key AND x.effect <> 'denied'))
  THEN
    RETURN 'its key is taken by other content: discard it, or edit it to give it a new key';
  ELSIF r.state = 'unresolved' AND EXISTS (
    SELECT FROM "messaging".in_progress x
    WHERE x.consumer = r.consumer AND x.key = r.key AND x.began_at IS NOT NULL AND x.effect = 'unknown')
  THEN
    RETURN 'its program was interrupted after a commit: use resolve again or resolve done';
  END IF;
  IF r.group_name IS NOT NULL THEN
    UPDATE "messaging".group_limit g SET free_at = clock_timestamp()
    WHERE g.consumer = r.consumer AND g.name = r.group_name AND g.begun = 0 AND g.free_at > clock_timestamp();
    IF FOUND THEN
      INSERT INTO "messaging".group_turn (at, rules, name) VALUES (clock_timestamp(), r.rules, r.group_name);
      PERFORM "messaging".remark('its group is no longer held back');
    END IF;
  END IF;
  IF r.state = 'failed' THEN
    PERFORM "messaging".allow_repetition(r.consumer, r.key);
  END IF;
  v_newest := "messaging".newer_content(p_id);
  PERFORM "messaging".remark('its newest content runs in its place: message ' || v_newest ||
    CASE WHEN v_newest IS NOT NULL AND "messaging".phase_of(v_newest) = 'behind'
      THEN ', which waits behind an older one' ELSE '' END);
  FOREACH v_id IN ARRAY ARRAY[v_newest, p_id] LOOP
    CONTINUE WHEN v_id IS NULL OR v_id <> p_id AND (
      (SELECT x.state = 'waiting' AND x.lane = 'urgent' FROM "messaging".parked x WHERE x.id = v_id) OR
      "messaging".lock_for('retry', v_id) IS NOT NULL);
    IF p_may_be_early AND r.state = 'waiting' AND r.lane IN ('delayed', 'awaited') THEN
      UPDATE "messaging".parked x SET is_released = true WHERE x.id = v_id;
    END IF;
    IF "messaging".keeps_its_turn(v_id) THEN
      UPDATE "messaging".parked x SET next_at = clock_timestamp(), token = nextval('"messaging".parked_token')
      WHERE x.id = v_id AND x.is_released AND x.next_at > clock_timestamp();
      PERFORM "messaging".remark('it waits for its turn, because another retried message of its group goes first');
    ELSE
      PERFORM "messaging".make_urgent(v_id);
    END IF;
    PERFORM "messaging".record_action('retry', r.consumer, r.key, v_id);
  END LOOP;
  RETURN NULL;
END $$;

CREATE FUNCTION messaging.review_attempt(p_consumer integer, p_key bytea, p_fingerprint bytea, p_repeats boolean, OUT verdict text, OUT is_interrupted boolean, OUT committed_at text, OUT result bytea, OUT content_type text) RETURNS record
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  l record := "messaging".lock_attempt(p_consumer, p_key);
  r "messaging".in_progress := l.attempt;
BEGIN
  is_interrupted := false;
  IF current_setting('transaction_isolation') = 'read committed' AND -- It needs the last marks.
    (CASE WHEN r.backend IS NULL THEN r.is_undecided ELSE "messaging".stop_sessions(r, l.backends, l.marked_at) END) THEN
    is_interrupted := "messaging".close_attempt(p_consumer, p_key, r.token,
      CASE p_repeats WHEN true THEN 'denied' WHEN false THEN 'unknown' END);
    r := ("messaging".lock_attempt(p_consumer, p_key)).attempt;
  END IF;
  verdict := CASE
    WHEN NOT l.is_locked OR r.backend IS NOT NULL OR r.until > clock_timestamp() THEN 'busy'
    WHEN r.effect IS NULL OR r.effect = 'denied' THEN 'free'
    WHEN "messaging".fingerprints_differ(r.fingerprint, p_fingerprint) THEN 'mismatch'
    WHEN r.effect = 'none' THEN 'unknown' -- An outside call has vanished.
    ELSE r.effect END;
  committed_at := to_char(r.committed_at AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"');
  result := r.result;
  content_type := r.content_type;
END $$;

CREATE FUNCTION messaging.review_attempts(p_consumer integer, p_keys bytea[], p_fingerprints bytea[], p_entities bytea[], p_repeats boolean, p_has_real_commits boolean) RETURNS TABLE(verdict text, is_interrupted boolean, committed_at text, result bytea, content_type text, n bigint)
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
BEGIN
  FOR i IN 1 .. cardinality(p_keys) LOOP
    IF EXISTS (
      SELECT FROM "messaging".in_progress x
      WHERE x.consumer = p_consumer AND x.key = "messaging".entity_lease_key(p_entities[i]) AND x.fingerprint <> p_keys[i] AND
        x.until > clock_timestamp()) THEN
      RETURN QUERY SELECT 'busy', false, NULL, NULL::bytea, NULL, i::bigint;
    ELSIF EXISTS (
      SELECT FROM "messaging".in_progress x
      WHERE x.consumer = p_consumer AND x.key = p_keys[i] AND (p_has_real_commits OR x.began_at IS NOT NULL)) AND
      pg_try_advisory_xact_lock("messaging".key_lock(p_consumer, p_keys[i])) THEN
      RETURN QUERY SELECT *, i::bigint FROM "messaging".review_attempt(p_consumer, p_keys[i], p_fingerprints[i], p_repeats);
    END IF;
  END LOOP;
END $$;

CREATE FUNCTION messaging.review_parked(p_consumer integer, p_repeating bytea[]) RETURNS TABLE(key bytea, committed_at text)
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  c_soon CONSTANT timestamptz := clock_timestamp() + interval '3 seconds'; -- A daemon counts its worker's crash first.
  r      record;
  v      record;
BEGIN
  FOR r IN
    WITH session AS MATERIALIZED (
      SELECT a.pid, coalesce(a.backend_start, pg_postmaster_start_time()) AS since FROM pg_stat_get_activity(NULL) a
      WHERE a.pid <> pg_backend_pid()),
    lost AS MATERIALIZED (
      SELECT i.key, i.fingerprint, i.token, i.began_at, i.backend, i.until FROM "messaging".in_progress i
      WHERE i.consumer = p_consumer AND i.began_at IS NOT NULL AND CASE
        WHEN i.backend IS NULL THEN i.is_undecided AND i.effect = 'unknown'
        ELSE i.until <= now() OR
          i.backend <> 0 AND NOT EXISTS (SELECT FROM session s WHERE s.pid = i.backend AND s.since <= i.began_at) END),
    working AS MATERIALIZED (
      SELECT i.backend FROM lost i WHERE (
        SELECT true FROM "messaging".commit_mark m JOIN session s ON s.pid = m.backend AND s.since <= m.at
        WHERE m.token = i.token LIMIT 1))
    SELECT i.key, i.fingerprint, i.began_at, p.repeats, p.tokens FROM lost i, LATERAL (
      SELECT count(*) > 0 AS is_parked, array_agg(x.token) FILTER (WHERE "messaging".is_by_inbox(x.rules)) AS tokens,
        bool_or(x.token = ANY (x.run_token || "messaging".tokens_in_batches(p_consumer))) AS is_taken,
        bool_and(convert_to(coalesce(x.route, ''), 'UTF8') = ANY (p_repeating))
          FILTER (WHERE x.state IN ('unresolved', 'discarded')) AS repeats
      FROM "messaging".parked x WHERE x.consumer = p_consumer AND x.key = i.key) p
    WHERE p.repeats IS NOT NULL OR i.backend IS NOT NULL AND (i.until <= now() OR i.key >= '\xfd' OR
      p.is_parked AND (p.is_taken AND i.backend IN (SELECT w.backend FROM working w)) IS NOT TRUE)
    ORDER BY random() LIMIT 50 -- Attempts that cannot be closed yet must not hide the others.
  LOOP
    EXIT WHEN clock_timestamp() > c_soon - interval '2 seconds';
    CONTINUE WHEN NOT pg_try_advisory_xact_lock("messaging".key_lock(p_consumer, r.key));
    v := "messaging".review_attempt(p_consumer, r.key, r.fingerprint, r.repeats);
    CONTINUE WHEN v.verdict = 'busy';
    -- The message that the worker had taken, singly or in a batch, need not wait for the end of that lease either.
    UPDATE "messaging".parked x SET next_at = c_soon WHERE x.id = ANY (ARRAY(
      SELECT p.id FROM "messaging".parked p
      WHERE p.consumer = p_consumer AND p.key = r.key AND p.token = ANY (r.tokens) AND p.token = p.run_token AND
        p.changed_at <= r.began_at AND p.next_at > c_soon FOR UPDATE SKIP LOCKED));
    UPDATE "messaging".due_batch x SET until = c_soon WHERE x.consumer = p_consumer AND x.id = ANY (ARRAY(
      SELECT b.id FROM "messaging".due_batch b
      WHERE b.consumer = p_consumer AND b.tokens && r.tokens AND b.taken_at <= r.began_at AND b.until > c_soon
      FOR UPDATE SKIP LOCKED));
    UPDATE "messaging".parked x SET state = 'failed', token = nextval('"messaging".parked_token'), changed_at = clock_timestamp()
    WHERE v.verdict = 'free' AND x.consumer = p_consumer AND x.key = r.key AND x.state || '' = 'unresolved';
    RETURN QUERY SELECT r.key, v.committed_at WHERE v.is_interrupted;
  END LOOP;
END $$;

CREATE FUNCTION messaging.revise_lease(p_consumer integer, p_key bytea, p_parked bigint, p_effect text) RETURNS bigint
    LANGUAGE plpgsql STRICT
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  v_revision    bigint;
  v_was_unknown boolean;
BEGIN
  SELECT x.revision, x.was_unknown OR p_effect = 'unknown' INTO v_revision, v_was_unknown
  FROM "messaging".in_progress x WHERE x.consumer = p_consumer AND x.key = p_key;
  IF p_effect = 'none' AND NOT v_was_unknown THEN
    v_revision := "messaging".revision_of(p_consumer, p_key, p_parked);
    IF v_revision <> 0 THEN
      UPDATE "messaging".in_progress x SET revision = v_revision WHERE x.consumer = p_consumer AND x.key = p_key;
    END IF;
  END IF;
  IF p_parked <> 0 THEN
    UPDATE "messaging".parked x SET revision = v_revision, was_unknown = x.was_unknown OR v_was_unknown
    WHERE x.id = p_parked AND (x.revision IS DISTINCT FROM v_revision OR v_was_unknown AND NOT x.was_unknown);
  END IF;
  RETURN v_revision;
END $$;

CREATE FUNCTION messaging.revision_of(p_consumer integer, p_key bytea, p_parked bigint) RETURNS bigint
    LANGUAGE plpgsql STRICT
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  r          record;
  v_ids      bigint[] := '{}';
  v_original bigint;
  v_revision bigint;
BEGIN
  SELECT x.revision, x.original INTO v_revision, v_original FROM "messaging".parked x WHERE x.id = p_parked;
  IF v_revision IS NOT NULL THEN
    RETURN v_revision;
  END IF;
  -- An original may have given its key to its edited copy.
  WHILE v_original IS NOT NULL LOOP
    v_ids := v_ids || v_original;
    SELECT x.original INTO v_original FROM "messaging".parked x WHERE x.id = v_original;
  END LOOP;
  v_revision := 0;
  FOR r IN
    SELECT x.id, x.last_outcome, x.was_unknown FROM "messaging".parked x WHERE x.consumer = p_consumer AND x.key = p_key
    UNION ALL
    SELECT x.id, x.last_outcome, x.was_unknown FROM "messaging".parked x
    WHERE x.id = ANY ((SELECT v_ids)::bigint[]) AND x.key IS NULL
    ORDER BY 1
  LOOP
    EXIT WHEN p_parked <> 0 AND r.id >= p_parked;
    CONTINUE WHEN r.last_outcome = 'none' AND NOT r.was_unknown;
    IF r.last_outcome <> 'refused' OR r.was_unknown THEN
      RETURN coalesce((SELECT x.revision FROM "messaging".parked x WHERE x.id = r.id), v_revision);
    END IF;
    v_revision := r.id;
  END LOOP;
  RETURN v_revision;
END $$;

CREATE FUNCTION messaging.rows_to_erase(p_id bigint) RETURNS SETOF bigint
    LANGUAGE plpgsql STABLE ROWS 2
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  r record;
BEGIN
  SELECT x.consumer, x.key, x.state, x.rules, x.original INTO r FROM "messaging".parked x WHERE x.id = p_id;
  IF FOUND THEN
    RETURN QUERY SELECT p_id UNION ALL SELECT * FROM "messaging".rows_to_erase(r.original) UNION ALL
    SELECT x.id FROM "messaging".parked x
    WHERE r.state NOT IN ('mismatch', 'discarded') AND "messaging".is_by_inbox(r.rules) AND
      x.consumer = r.consumer AND x.key = r.key AND x.state || '' <> 'mismatch';
  END IF;
END $$;

CREATE FUNCTION messaging.schema_serves(p_version integer) RETURNS boolean
    LANGUAGE sql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  SELECT p_version >= CASE WHEN EXISTS (SELECT FROM "messaging".migration m WHERE m.name = '0001_inboxd') THEN 2 ELSE 1 END
$$;

CREATE FUNCTION messaging.select_history(p_selection jsonb, p_most bigint) RETURNS TABLE(id bigint, at timestamp with time zone, consumer integer, route text, outcome text, replay integer, has_omitted boolean, erased_at timestamp with time zone, rules integer, terms text[])
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET max_parallel_workers_per_gather TO '0'
    AS $_$
DECLARE
  s CONSTANT record := "messaging".read_selection(p_selection);
BEGIN
  RETURN QUERY EXECUTE format($sql$
    SELECT h.id, h.at, h.consumer, h.route, h.outcome, h.replay, h.has_omitted, h.erased_at, h.rules, h.terms
    FROM (
      SELECT * FROM "messaging".history x
      WHERE ($1 IS NULL OR x.terms @> $1) AND ($2 IS NULL OR x.terms && $2) AND ($9 IS NULL OR x.id = $9) AND
        ($5 IS DISTINCT FROM 'outbox' OR x.id = ANY (ARRAY(
          SELECT o.history FROM "messaging".outbox o WHERE o.history IS NOT NULL UNION ALL
          SELECT o.history FROM "messaging".outbox_delayed o WHERE o.history IS NOT NULL))) %s) h
    WHERE ($3 IS NULL OR h.consumer = $3) AND ($4 IS NULL OR h.route = $4) AND
      ($5 IS NULL OR $5 = 'outbox' OR h.outcome = $5 AND $5 IN ('done', 'stale', 'superseded', 'sent', 'cancelled', 'withheld'))
      AND h.at >= $6 AND h.at < $7 AND ($8 IS NULL OR position($8 IN h.body) > 0) AND (h.at, h.id) < ($10, $11) AND
      ($12 OR h.erased_at IS NULL) AND
      ($14 IS NULL OR h.rules = ANY (ARRAY(SELECT r.id FROM "messaging".rules r WHERE r.consumer = $3 AND r.entry = $14))) AND
      ($5 IS DISTINCT FROM 'sent' OR NOT EXISTS (SELECT FROM "messaging".outbox o WHERE o.history = h.id) AND
        NOT EXISTS (SELECT FROM "messaging".outbox_delayed o WHERE o.history = h.id))
    ORDER BY h.at DESC, h.id DESC LIMIT $13 $sql$,
    CASE WHEN p_selection ?| '{key, id}' OR s.terms IS NOT NULL OR s.outcome = 'outbox' THEN 'OFFSET 0' END)
  USING s.terms, s.key_terms, s.consumer, s.route, s.outcome, s.since, s.until, s.text, s.id, s.before_at, s.before_id,
    NOT p_selection @> '{"erased": false}', p_most, s.entry;
END $_$;

CREATE FUNCTION messaging.select_matches(p_selection jsonb, p_most bigint) RETURNS SETOF messaging.timeline_view
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET jit TO 'off'
    AS $$
BEGIN
  RETURN QUERY SELECT v.* FROM (
    SELECT 'history' AS kind, h.id, h.at FROM "messaging".select_history(p_selection, p_most) h UNION ALL
    SELECT 'parked', p.id, p.at FROM "messaging".select_parked(p_selection, p_most) p WHERE NOT p_selection ?| '{id, in_history}'
    ORDER BY 3 DESC, 2 DESC LIMIT p_most) m, "messaging".timeline_row(m.kind, m.id) v;
END $$;

CREATE FUNCTION messaging.select_messages(p_selection jsonb, p_most bigint, p_most_related bigint) RETURNS SETOF messaging.timeline_view
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET jit TO 'off'
    AS $$
DECLARE
  s         CONSTANT record := "messaging".read_selection(p_selection);
  c_names   CONSTANT text[] := ARRAY(SELECT jsonb_object_keys(p_selection -> 'values'));
  c_all     CONSTANT boolean := NOT p_selection ?| '{id, in_history}';
  c_follows CONSTANT boolean := p_selection ?| '{values, key}';
  -- The same key of another consumer is another message.  An erased message has kept its key, and no value.
  c_wider   CONSTANT jsonb := p_selection - '{route, outcome, since}'::text[] -
    CASE WHEN p_selection ? 'key' THEN 'erased' ELSE 'consumer' END;
  c_causes  CONSTANT integer := 1000;
  v_rows    "messaging".timeline_view[] := ARRAY(SELECT m FROM "messaging".select_matches(p_selection, p_most) m);
  v_hidden  "messaging".timeline_view[];
  r         "messaging".timeline_view;
BEGIN
  RETURN QUERY SELECT * FROM unnest(v_rows);
  IF c_follows AND c_wider <> p_selection AND NOT p_selection ?| '{before, text}' THEN
    v_hidden := ARRAY(
      SELECT m FROM "messaging".select_matches(c_wider, c_causes) m
      WHERE m.kind = 'parked' OR m.id NOT IN (SELECT h.id FROM "messaging".select_history(p_selection, c_causes) h));
  END IF;
  FOR r IN
    WITH RECURSIVE related AS (
      SELECT f.* FROM unnest(v_rows || v_hidden) m, "messaging".follow_ups(m, p_most_related) f
      WHERE c_follows AND NOT f.search ?| c_names
      UNION
      SELECT f.* FROM related m, "messaging".follow_ups(m, p_most_related) f WHERE NOT f.search ?| c_names)
    SELECT * FROM related f
    WHERE f.at >= s.since AND f.at < s.until AND (c_all OR f.kind = 'history') AND
      (s.route IS NULL OR f.route = s.route) AND (s.outcome IS NULL OR f.state = s.outcome) AND
      (s.consumer IS NULL OR f.consumer = (SELECT c.name FROM "messaging".consumer c WHERE c.id = s.consumer)) AND
      (f.erased_at IS NULL OR f.state = 'outbox' OR NOT p_selection @> '{"erased": false}') AND
      (f.kind, f.id) NOT IN (SELECT m.kind, m.id FROM unnest(v_rows) m)
    LIMIT p_most_related
  LOOP
    r.is_match := false;
    RETURN NEXT r;
  END LOOP;

  r := NULL; -- The inbox knows a key that is done without a history.
  FOR r.at, r.kind, r.consumer, r.key, r.state, r.search, r.is_match IN
    SELECT i.at, 'inbox', c.name, "messaging".key_text(k), 'done', '{}', false
    FROM "messaging".consumer c, "messaging".key_in_form(p_selection ->> 'key', c.key_form) k,
      LATERAL (SELECT x.at FROM "messaging".inbox x WHERE x.consumer = c.id AND x.key = k OFFSET 0) i
    WHERE c_all AND NOT p_selection ?| '{values, route, text, before}' AND coalesce(s.outcome, 'done') = 'done' AND
      c.id = coalesce(s.consumer, c.id) AND i.at >= s.since AND i.at < s.until AND NOT EXISTS (
        SELECT FROM "messaging".select_history(p_selection - '{since, until, outcome}'::text[] ||
          jsonb_build_object('consumer', c.name), 1))
  LOOP
    RETURN NEXT r;
  END LOOP;
END $$;

CREATE FUNCTION messaging.select_outbox(p_selection jsonb, p_most bigint, p_known bigint[]) RETURNS SETOF messaging.timeline_view
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_custom_plan'
    AS $$
DECLARE
  s       CONSTANT record := "messaging".read_selection(p_selection);
  -- JSON may escape other characters than these.
  c_plain CONSTANT text := (
    SELECT max(substring(v.value COLLATE "C" FROM '[0-9A-Za-z_.-]*')) FROM jsonb_each_text(p_selection -> 'values') v);
  r       "messaging".timeline_view;
BEGIN
  IF p_selection ?| '{key, id, consumer, route, in_history}' OR s.outcome <> 'outbox' THEN
    RETURN;
  END IF;
  SELECT 'outbox', coalesce(p_selection -> 'values', '{}'), false INTO r.state, r.search, r.is_match;
  FOR r.at, r.kind, r.id, r.detail, r.exchange, r.routing_key, r.next_at IN
    WITH sources AS MATERIALIZED (SELECT DISTINCT x.name, x.source FROM "messaging".search_view x)
    SELECT o.at, o.kind, o.id, nullif(o.error, ''), o.exchange, o.routing_key, o.next_at FROM (
      (SELECT x.created_at, 'outbox', x.id, x.error, x.exchange, x.routing_key, x.next_at, x.properties, x.body, x.history
       FROM "messaging".outbox x LIMIT p_most)
      UNION ALL
      (SELECT x.due_at, 'outbox_delayed', x.id, '', x.exchange, x.routing_key, x.due_at, x.properties, x.body, x.history
       FROM "messaging".outbox_delayed x LIMIT p_most)
    ) o (at, kind, id, error, exchange, routing_key, next_at, properties, body, history)
    WHERE o.body IS NOT NULL AND -- A dead letter has the body of its parked message.
      o.at >= s.since AND o.at < s.until AND (s.text IS NULL OR position(s.text IN o.body) > 0) AND
      (o.history IS NULL OR p_selection ?| '{values, text}' AND o.history <> ALL (p_known)) AND
      CASE WHEN c_plain IS NULL THEN true
        WHEN position(c_plain::bytea IN o.body) + strpos(o.routing_key || o.properties::text, c_plain) > 0 THEN (
          SELECT count(DISTINCT x.name) = cardinality(s.terms) FROM sources x
          WHERE r.search ? x.name AND "messaging".has_value(x.source, r.search ->> x.name, o.routing_key, o.properties, o.body))
      END
  LOOP
    RETURN NEXT r;
  END LOOP;
END $$;

CREATE FUNCTION messaging.select_parked(p_selection jsonb, p_most bigint) RETURNS TABLE(id bigint, at timestamp with time zone)
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET jit TO 'off'
    SET max_parallel_workers_per_gather TO '0'
    SET enable_seqscan TO 'off'
    SET plan_cache_mode TO 'force_custom_plan'
    AS $$
DECLARE
  s        CONSTANT record := "messaging".read_selection(p_selection);
  c_of_key CONSTANT bigint[] := ARRAY(
    SELECT p.id FROM "messaging".consumer c, "messaging".key_in_form(p_selection ->> 'key', c.key_form) k,
      LATERAL (SELECT x.id FROM "messaging".parked x WHERE x.consumer = c.id AND x.key = k OFFSET 0) p);
BEGIN
  RETURN QUERY SELECT p.id, p.parked_at FROM (
    SELECT * FROM "messaging".parked x
    WHERE (s.terms IS NULL OR x.terms @> s.terms) AND (s.key_terms IS NULL OR x.terms && s.key_terms OR x.id = ANY (c_of_key))
    OFFSET 0) p
  WHERE (s.consumer IS NULL OR p.consumer = s.consumer) AND (s.route IS NULL OR p.route = s.route) AND
    (s.entry IS NULL OR p.entry = s.entry) AND
    (s.outcome IS NULL OR
      s.outcome = CASE WHEN p.state = 'waiting' AND p.lane IN ('delayed', 'awaited') THEN 'delayed' ELSE p.state END) AND
    p.parked_at >= s.since AND p.parked_at < s.until AND (p.parked_at, p.id) < (s.before_at, s.before_id) AND
    (s.text IS NULL OR position(s.text IN p.body) > 0 OR p.body IS NULL AND
      (SELECT true FROM "messaging".parked_chunk c WHERE c.parked = p.id AND position(s.text IN c.data) > 0 LIMIT 1))
  ORDER BY p.parked_at DESC, p.id DESC LIMIT p_most;
END $$;

CREATE FUNCTION messaging.select_replayable(p_selection jsonb) RETURNS TABLE(id bigint, at timestamp with time zone, consumer integer, rules integer, route text, has_omitted boolean, is_erased boolean, is_caused boolean)
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  RETURN QUERY WITH runs AS (
    SELECT * FROM "messaging".select_history(p_selection, NULL) x WHERE x.outcome = 'done' AND x.replay IS NULL),
  own AS MATERIALIZED (
    SELECT c.id, ARRAY(SELECT "messaging".term(':from', unnest("messaging".names_of(c.name)))) AS terms FROM "messaging".consumer c)
  SELECT h.id, h.at, h.consumer, h.rules, h.route, h.has_omitted, h.erased_at IS NOT NULL,
    h.terms && o.terms AND ((h.consumer, "messaging".term_value(h.terms, ':cause')) IN (
      SELECT x.consumer, "messaging".term_value(x.terms, ':key') FROM runs x WHERE x.erased_at IS NULL)) IS TRUE
  FROM runs h JOIN own o ON o.id = h.consumer;
END $$;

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

CREATE FUNCTION messaging.set_timeout(name text, delay interval, exchange text, routing_key text, body bytea, properties jsonb DEFAULT '{}'::jsonb, broker text DEFAULT NULL::text, order_key text DEFAULT NULL::text) RETURNS boolean
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  c_cause       CONSTANT jsonb := "messaging".current_cause();
  v_history     bigint;
  v_wrong       text;
  v_was_waiting boolean;
BEGIN
  IF num_nulls(delay, exchange, routing_key, body) > 0 THEN
    RAISE EXCEPTION 'delay, exchange, routing_key and body must not be NULL' USING ERRCODE = 'null_value_not_allowed';
  ELSIF greatest(octet_length(exchange), octet_length(routing_key), octet_length(order_key)) > 255 THEN
    RAISE EXCEPTION 'exchange, routing_key and order_key have at most 255 bytes'
      USING ERRCODE = 'string_data_right_truncation';
  ELSIF jsonb_typeof(properties) IS DISTINCT FROM 'object' THEN
    RAISE EXCEPTION 'properties must be a JSON object' USING ERRCODE = 'invalid_parameter_value';
  END IF;
  SELECT p.key INTO v_wrong FROM jsonb_each(properties) p
  WHERE p.key = 'message_id' OR NOT "messaging".is_valid_property(p.key, p.value) LIMIT 1;
  IF FOUND THEN
    RAISE EXCEPTION 'properties: % is not a property of a timeout, or has the wrong type or size', v_wrong
      USING ERRCODE = 'invalid_parameter_value',
            HINT = 'a timeout has the properties of publish, except message_id, delay and answer';
  END IF;
  v_was_waiting := "messaging".cancel_timeout(name);
  properties := "messaging".caused_properties(c_cause - 'seed', '', properties);
  -- A timeout is a new event, so debounce must not take it for a retry: see src/message/resend.h.
  properties := jsonb_set_lax(properties, '{headers,inboxd-entity}',
    to_jsonb(split_part(properties #>> '{headers,inboxd-entity}', ' ', 1)), false, 'return_target');
  IF c_cause ? 'history' THEN
    v_history := "messaging".record_sent(c_cause, exchange, routing_key, properties);
  END IF;
  INSERT INTO "messaging".outbox_delayed (name, broker, due_at, order_key, exchange, routing_key, properties, body, history)
  SELECT name, coalesce(broker, c_cause ->> 'broker', nullif(current_setting('inboxd.broker', true), ''), 'default'),
    clock_timestamp() + greatest(delay, '0'), order_key, exchange, routing_key, properties, body, v_history
  WHERE NOT c_cause ? 'withholds';
  RETURN v_was_waiting;
END $$;

CREATE FUNCTION messaging.set_timeout(name text, delay interval, exchange text, routing_key text, body text, properties jsonb DEFAULT '{}'::jsonb, broker text DEFAULT NULL::text, order_key text DEFAULT NULL::text) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  RETURN "messaging".set_timeout(name, delay, exchange, routing_key, convert_to(body, 'UTF8'), properties, broker, order_key);
END $$;

CREATE FUNCTION messaging.share_outbox(p_broker text, p_most integer, p_first bigint DEFAULT 0, p_size bigint DEFAULT ((1)::bigint << 60)) RETURNS TABLE(lane bigint, most integer)
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  c_step  CONSTANT bigint := p_size >> 20;
  c_start CONSTANT bigint := p_first + floor(random() * 1048576)::bigint * c_step;
  v_from  bigint := c_start;
  v_to    bigint := p_first + p_size;
  v_parts bigint[] := '{}';
BEGIN
  WHILE cardinality(v_parts) < least(p_most, 64) LOOP
    SELECT x.lane / c_step * c_step INTO lane FROM (
      SELECT "messaging".outbox_lane(o.exchange, o.is_answer, o.routing_key, o.order_key) AS lane
      FROM "messaging".outbox o WHERE o.broker = p_broker AND o.attempts = 0) x
    WHERE x.lane >= v_from AND x.lane < v_to ORDER BY x.lane LIMIT 1;
    IF FOUND THEN
      v_parts := v_parts || lane;
      v_from := lane + c_step;
    ELSE
      EXIT WHEN v_to = c_start;
      v_from := p_first;
      v_to := c_start;
    END IF;
  END LOOP;
  FOREACH lane IN ARRAY v_parts LOOP
    most := p_most / cardinality(v_parts);
    IF c_step = 1 THEN
      RETURN NEXT;
    ELSE
      RETURN QUERY SELECT * FROM "messaging".share_outbox(p_broker, most, lane, c_step);
    END IF;
  END LOOP;
END $$;

CREATE FUNCTION messaging.some_pages(p_table regclass, OUT first tid, OUT next tid) RETURNS record
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  c_pages CONSTANT bigint := pg_relation_size(p_table) / current_setting('block_size')::bigint;
  c_first CONSTANT bigint := greatest(least(floor(random() * (c_pages + 15))::bigint - 15, c_pages - 16), 0);
BEGIN
  first := format('(%s,0)', c_first);
  next := format('(%s,0)', c_first + 16);
END $$;

CREATE FUNCTION messaging.split_terms(p_terms bytea) RETURNS text[]
    LANGUAGE sql STABLE
    RETURN string_to_array((convert_from(p_terms, 'SQL_ASCII'::name) COLLATE "C"), chr(10));

CREATE FUNCTION messaging.start_replay(p_consumer text, p_selection jsonb, p_last_id bigint, p_request bytea, p_after integer, p_sends boolean, p_effects text[], p_reason text, p_skips_caused boolean) RETURNS integer
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  c_consumer CONSTANT integer := (SELECT c.id FROM "messaging".consumer c WHERE c.name = p_consumer);
  v_id       integer;
  v_messages bigint;
BEGIN
  PERFORM pg_advisory_xact_lock('"messaging".replay_item'::regclass::integer, 0);
  v_id := (SELECT max(r.id) FROM "messaging".replay r WHERE r.request = p_request AND r.id > p_after);
  IF v_id IS NOT NULL THEN
    RETURN v_id;
  END IF;
  PERFORM "messaging".refuse_second_replay(c_consumer, 0);
  INSERT INTO "messaging".replay (consumer, request, sends, effects) VALUES (c_consumer, p_request, p_sends, p_effects)
  RETURNING id INTO v_id;
  INSERT INTO "messaging".replay_item (replay, history) SELECT v_id, h.id FROM "messaging".select_replayable(p_selection) h
  WHERE h.consumer = c_consumer AND NOT h.is_erased AND NOT (p_skips_caused AND h.is_caused) AND h.id <= p_last_id;
  GET DIAGNOSTICS v_messages = ROW_COUNT;
  UPDATE "messaging".replay r SET messages = v_messages, unparked = v_messages WHERE r.id = v_id;
  PERFORM "messaging".record_action('replay', c_consumer, p_detail => concat_ws('; ',
    format('replay %s: %s messages', v_id, v_messages), CASE WHEN p_sends THEN 'with follow-ups' END,
    'with the effects of ' || nullif(array_to_string(p_effects, ', '), ''), p_reason));
  RETURN v_id;
END $$;

CREATE FUNCTION messaging.stop_replay(p_replay integer) RETURNS boolean
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET jit TO 'off'
    AS $$
DECLARE
  v_consumer integer;
  v_rows     bigint[];
BEGIN
  UPDATE "messaging".replay r SET stopped_at = clock_timestamp()
  WHERE r.id = p_replay AND r.stopped_at IS NULL AND
    (SELECT v.remaining + v.parked FROM "messaging".replay_view v WHERE v.id = p_replay) > 0
  RETURNING r.consumer INTO v_consumer;
  IF NOT FOUND THEN
    RETURN false;
  END IF;
  PERFORM pg_advisory_xact_lock('"messaging".replay'::regclass::integer, p_replay); -- No worker is taking any now.
  v_rows := ARRAY(
    SELECT p.id FROM "messaging".parked p
    WHERE p.replay = p_replay AND p.state || '' = 'waiting' AND p.attempts = 0 AND p.last_outcome = 'none'
    FOR UPDATE SKIP LOCKED);
  WITH taken AS (
    DELETE FROM "messaging".parked p WHERE p.id = ANY ((SELECT v_rows)::bigint[]) AND
      (SELECT true FROM "messaging".in_progress i WHERE i.consumer = p.consumer AND i.key = p.key) IS NULL
    RETURNING p.replay, p.replay_of),
  listed AS (INSERT INTO "messaging".replay_item SELECT * FROM taken)
  UPDATE "messaging".replay r SET unparked = r.unparked + (SELECT count(*) FROM taken) WHERE r.id = p_replay;
  PERFORM "messaging".record_action('stop', v_consumer, p_detail => 'replay ' || p_replay);
  RETURN true;
END $$;

CREATE FUNCTION messaging.stop_sessions(p messaging.in_progress, p_backends integer[], p_marked_at timestamp with time zone) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET role TO 'none'
    SET client_min_messages TO 'error'
    AS $$
BEGIN
  PERFORM pg_stat_clear_snapshot();
  IF p.until > clock_timestamp() AND (p.backend = 0 OR p.backend <> pg_backend_pid() AND EXISTS (
    SELECT FROM pg_stat_get_activity(p.backend) a WHERE coalesce(a.backend_start, pg_postmaster_start_time()) <= p.began_at))
  THEN
    RETURN false;
  ELSIF p_backends IS NULL THEN
    RETURN true;
  ELSIF p.backend = 0 THEN
    RETURN NOT EXISTS (
      SELECT FROM pg_stat_activity a
      WHERE a.usename = session_user AND a.pid <> pg_backend_pid() AND (a.state = 'active' OR a.backend_xid IS NOT NULL) AND
        a.query_start >= p.began_at AND least(a.xact_start, a.query_start) <= p.until);
  END IF;
  PERFORM pg_terminate_backend(a.pid, 500) FROM pg_stat_activity a
  WHERE a.pid = ANY (p_backends) AND a.backend_start <= p_marked_at AND a.usename = session_user;
  PERFORM pg_stat_clear_snapshot();
  RETURN NOT EXISTS (
    SELECT FROM pg_stat_activity a
    WHERE a.pid = ANY (p_backends) AND coalesce(a.backend_start, pg_postmaster_start_time()) <= p_marked_at);
END $$;

CREATE FUNCTION messaging.stored_fingerprint(p_consumer integer, p_key bytea, p_fingerprint bytea, p_exchange bytea, p_routing_key bytea, p_properties bytea, p_body bytea, p_except bigint) RETURNS bytea
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  r        "messaging".parked;
  v_digest bytea;
BEGIN
  IF NOT EXISTS (SELECT FROM "messaging".parked x WHERE x.consumer = p_consumer AND x.key = p_key) THEN
    RETURN p_fingerprint;
  END IF;
  v_digest := "messaging".message_digest(p_exchange, p_routing_key, p_properties, p_body);
  SELECT * INTO r FROM "messaging".parked x
  WHERE x.consumer = p_consumer AND x.key = p_key AND x.fingerprint = p_fingerprint || v_digest;
  IF NOT FOUND THEN
    SELECT * INTO r FROM "messaging".parked x
    WHERE x.consumer = p_consumer AND x.key = p_key AND x.fingerprint = p_fingerprint;
  END IF;
  IF r.fingerprint = p_fingerprint AND r.id IS DISTINCT FROM p_except AND
    "messaging".message_digest(r.exchange, r.routing_key, r.properties, "messaging".parked_body(r.id)) <> v_digest THEN
    RETURN p_fingerprint || v_digest;
  END IF;
  RETURN coalesce(r.fingerprint, p_fingerprint);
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

CREATE FUNCTION messaging.supersede(p_rules integer, p_entity bytea, p_route text) RETURNS SETOF messaging.parked
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  r        "messaging".parked;
  v_newest bigint;
  v_key    bytea;
  v_until  timestamptz;
BEGIN
  FOR r IN
    SELECT * FROM "messaging".parked x
    WHERE x.rules = p_rules AND x.entity = p_entity AND x.debounce_until IS NOT NULL AND x.state IN ('waiting', 'failed') AND
      x.route IS NOT DISTINCT FROM p_route
    ORDER BY x.version DESC, x.place DESC, x.id DESC LIMIT 200 FOR UPDATE SKIP LOCKED
  LOOP
    CONTINUE WHEN r.key = v_key OR "messaging".newer_content(r.id) IS NOT NULL OR
      EXISTS (SELECT FROM "messaging".inbox i WHERE i.consumer = r.consumer AND i.key = r.key);
    IF v_newest IS NULL THEN
      SELECT r.id, r.key INTO v_newest, v_key WHERE r.state = 'waiting';
      CONTINUE;
    END IF;
    CONTINUE WHEN r.token = r.run_token AND r.next_at > clock_timestamp() OR
      r.token = ANY ("messaging".tokens_in_batches(r.consumer)) OR
      NOT pg_try_advisory_xact_lock("messaging".key_lock(r.consumer, r.key));
    CONTINUE WHEN EXISTS (SELECT FROM "messaging".in_progress i WHERE i.consumer = r.consumer AND i.key = r.key);
    INSERT INTO "messaging".inbox (consumer, key, fingerprint)
    SELECT r.consumer, r.key, "messaging".plain_fingerprint(r.fingerprint) WHERE r.key IS NOT NULL ON CONFLICT DO NOTHING;
    IF r.state = 'failed' THEN -- finish_parked takes only waiting rows.
      UPDATE "messaging".parked x SET state = 'waiting', next_at = clock_timestamp() WHERE x.id = r.id;
    ELSIF r.last_outcome = 'none' THEN
      v_until := least(v_until, r.debounce_until);
    END IF;
    PERFORM "messaging".record_superseded(r) WHERE r.terms IS NOT NULL;
    r.state := 'debounced';
    r.body := NULL;
    FOR r.id IN SELECT "messaging".finish_parked(r.id, r.token) LOOP
      RETURN NEXT r;
    END LOOP;
  END LOOP;
  UPDATE "messaging".parked x SET debounce_until = v_until, next_at = least(x.next_at, greatest(v_until, x.not_before))
  WHERE x.id = v_newest AND x.debounce_until > v_until AND x.run_token IS NULL AND x.last_outcome = 'none';
END $$;

CREATE FUNCTION messaging.survey_parked(p_consumer integer, p_rules integer, p_patience_ms bigint, OUT next_at timestamp with time zone, OUT other_at timestamp with time zone, OUT readmit integer, OUT need integer) RETURNS record
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  l      record;
  v_need integer;
BEGIN
  IF (SELECT r.asked_at FROM "messaging".rules r WHERE r.id = p_rules) < clock_timestamp() - interval '1 second' THEN
    UPDATE "messaging".rules SET asked_at = NULL
    WHERE id = (SELECT r.id FROM "messaging".rules r WHERE r.id = p_rules FOR UPDATE SKIP LOCKED);
  END IF;
  need := 0;
  FOR l IN SELECT * FROM "messaging".parked_lanes(p_consumer) LOOP
    IF l.rules = p_rules THEN
      next_at := least(next_at, l.next_at);
    ELSIF NOT EXISTS (SELECT FROM "messaging".rules r WHERE r.id = l.rules AND r.entry = ANY ("messaging".other_entries())) AND
      EXISTS (SELECT FROM "messaging".parked_under(p_consumer, l.rules, 1)) THEN
      other_at := least(other_at, l.next_at);
      v_need := "messaging".need_to_readmit(p_rules, l.rules, p_patience_ms);
      IF v_need > need THEN
        need := v_need;
        readmit := l.rules;
      END IF;
    END IF;
  END LOOP;
  IF next_at IS NOT NULL THEN -- A message that waits for its group is not due.
    SELECT CASE WHEN r.definition ? 'group' THEN "messaging".next_turn(p_consumer, p_rules) ELSE next_at END INTO next_at
    FROM (SELECT) one LEFT JOIN "messaging".rules r ON r.id = p_rules;
  END IF;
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

CREATE FUNCTION messaging.table_uses_sequences(p_table oid) RETURNS boolean
    LANGUAGE sql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET jit TO 'off'
    AS $$
  SELECT EXISTS (SELECT FROM pg_attribute a WHERE a.attrelid = p_table AND (a.attidentity <> '' OR a.atttypid >= 16384))
    OR EXISTS (
      SELECT FROM (
        SELECT d.adbin::text FROM pg_attrdef d WHERE d.adrelid = p_table
        UNION ALL SELECT k.conbin::text FROM pg_constraint k WHERE k.conrelid = p_table) parts (tree)
      WHERE strpos(parts.tree, format(':funcid %s ', 'nextval'::regproc::oid)) > 0)
$$;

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
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  v_consumer integer := (SELECT x.id FROM "messaging".consumer x WHERE x.name = p_name);
  v_rows     tid[];
BEGIN
  IF p_keys IS NULL THEN
    p_keys := ARRAY(SELECT x.key FROM "messaging".started x WHERE x.consumer = v_consumer AND x.life = p_life);
  END IF;
  v_rows := ARRAY(
    SELECT own.ctid FROM unnest(p_keys) AS t (k), LATERAL (
      SELECT x.ctid FROM "messaging".started x WHERE x.consumer = v_consumer AND x.key = t.k AND x.life = p_life
      FOR UPDATE SKIP LOCKED) own);
  DELETE FROM "messaging".started x WHERE x.ctid = ANY (v_rows) AND x.count = 1;
  UPDATE "messaging".started x SET count = x.count - 1, life = 0 WHERE x.ctid = ANY (v_rows);
END $$;

CREATE FUNCTION messaging.take_due(p_consumer integer, p_attempts_max integer, p_crashes_max integer, p_lease_ms bigint, p_body_max bigint, p_alone boolean, p_by_inbox boolean DEFAULT true) RETURNS SETOF messaging.parked
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
BEGIN
  RETURN QUERY SELECT * FROM "messaging".take_next($1, $2, $3, $4, $5, $6, $7, NULL, NULL) t WHERE t.state <> 'duplicate';
END $_$;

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
  ELSIF "messaging".fingerprints_differ(r.fingerprint, p_fingerprint) AND
    (r.effect <> 'denied' OR r.called_key IS NOT NULL AND NOT p_is_retry) THEN
    outcome := 'mismatch';
  ELSE
    outcome := 'taken';
    INSERT INTO "messaging".in_progress AS x (consumer, key, fingerprint, token, until, effect)
    VALUES (p_consumer, p_key, p_fingerprint, p_token, clock_timestamp() + p_lease_ms * interval '1 ms', 'none')
    ON CONFLICT (consumer, key) DO UPDATE
    SET token = excluded.token, until = excluded.until, began_at = NULL, backend = NULL,
        fingerprint = CASE x.effect WHEN 'denied' THEN excluded.fingerprint ELSE x.fingerprint END,
        effect = CASE x.effect WHEN 'done' THEN 'done' WHEN 'denied' THEN 'none' ELSE 'unknown' END
    RETURNING x.effect, x.result, x.content_type INTO effect, result, content_type;
  END IF;
END $$;

CREATE FUNCTION messaging.take_leases(p_consumer integer, p_keys bytea[], p_fingerprints bytea[], p_locks bigint[], p_parked bigint, p_token bigint, p_lease_ms bigint) RETURNS TABLE(outcome text, wait_ms bigint, effect text, result bytea, content_type text, revision bigint, n bigint)
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
BEGIN
  RETURN QUERY SELECT * FROM "messaging".lease_keys($1, $2, $3, $4, array_remove(ARRAY[p_parked], 0::bigint), $6, $7);
END $_$;

CREATE FUNCTION messaging.take_messages(p_consumer integer, p_attempts_max integer, p_crashes_max integer, p_lease_ms bigint, p_body_max bigint, p_alone boolean, p_by_inbox boolean, p_rules integer, p_lanes text[], p_most integer, p_bytes bigint, p_batch bigint, p_interval interval, p_concurrency integer) RETURNS SETOF messaging.parked
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  r            "messaging".parked;
  v_turns      "messaging".group_turn[];
  v_rows       tid[];
  v_names      bytea[]; -- These are the groups of v_rows.
  v_taken      integer;
  v_is_over    boolean;
  v_groups     integer := p_most;
  v_locks_left integer := 100;
BEGIN
  PERFORM "messaging".end_batch(p_consumer, b.id, NULL) FROM "messaging".due_batch b
  WHERE b.consumer = p_consumer AND b.until <= now();
  WHILE v_locks_left > 0 LOOP
    IF p_concurrency IS NULL THEN
      v_rows := "messaging".lock_due(p_consumer, p_rules, p_lanes, p_most);
      v_is_over := v_rows = '{}';
    ELSE
      v_turns := "messaging".begin_turns(p_consumer, p_rules, v_groups);
      SELECT * INTO v_rows, v_names FROM "messaging".lock_due_of_groups(
        p_consumer, v_turns, p_lanes, p_most, p_interval, p_concurrency, p_batch IS NULL, p_lease_ms);
      v_is_over := v_turns = '{}';
    END IF;
    IF v_is_over THEN
      RETURN;
    END IF;

    v_taken := 0;
    IF v_rows <> '{}' AND (p_most > 1 OR "messaging".tokens_in_batches(p_consumer) <> '{}') THEN
      v_taken := "messaging".count_together(v_rows, p_attempts_max, p_body_max, p_bytes,
        p_batch IS NOT NULL AND (SELECT u.definition ? 'entity' FROM "messaging".rules u WHERE u.id = p_rules));
    END IF;
    v_is_over := v_taken IS NULL OR v_taken > 1;
    IF v_taken > 1 THEN
      RETURN QUERY SELECT * FROM "messaging".take_together(v_rows[:v_taken], p_batch, p_lease_ms);
      IF p_batch IS NOT NULL AND p_concurrency IS NULL THEN -- Such a batch counts nothing that a crash could undo.
        PERFORM set_config('inboxd.commit', 'off', true);
      ELSIF p_interval > '50 ms' THEN
        UPDATE "messaging".due_batch b SET spacing = p_interval WHERE b.consumer = p_consumer AND b.id = p_batch;
      END IF;
    ELSIF v_rows <> '{}' AND NOT v_is_over THEN
      r := NULL;
      FOR r IN SELECT * FROM "messaging".take_row(
        v_rows[1], p_attempts_max, p_crashes_max, p_lease_ms, p_body_max, p_alone, p_by_inbox, p_rules)
      LOOP
        RETURN NEXT r;
      END LOOP;
      v_is_over := r.state IS NOT DISTINCT FROM 'waiting';
      v_taken := (v_is_over AND r.changed_at >= now())::integer;
    END IF;

    IF p_concurrency IS NOT NULL THEN
      -- A group whose message has only been finished or postponed has had its turn, too.
      PERFORM "messaging".end_turns(p_consumer, v_turns, v_names, coalesce(v_taken, 0), NOT v_is_over, p_interval);
      v_groups := CASE WHEN v_rows = '{}' THEN least(2 * v_groups, 100) ELSE 1 END;
    END IF;
    IF v_is_over THEN
      RETURN;
    END IF;
    p_most := CASE WHEN v_rows = '{}' THEN p_most ELSE 1 END;
    v_locks_left := v_locks_left - coalesce(cardinality(v_turns), 1);
  END LOOP;
  IF 'delayed' = ANY (p_lanes) THEN
    RETURN NEXT NULL::"messaging".parked;
  END IF;
END $$;

CREATE FUNCTION messaging.take_next(p_consumer integer, p_attempts_max integer, p_crashes_max integer, p_lease_ms bigint, p_body_max bigint, p_alone boolean, p_by_inbox boolean, p_rules integer, p_lanes text[]) RETURNS SETOF messaging.parked
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
BEGIN
  RETURN QUERY SELECT * FROM "messaging".take_messages($1, $2, $3, $4, $5, $6, $7, $8, $9, 1, 0, NULL, NULL, NULL) t
  WHERE t.id IS NOT NULL;
END $_$;

CREATE FUNCTION messaging.take_outbox(p_broker text, p_token bigint, p_lease_ms bigint, p_held bigint[], p_most integer, p_bytes bigint, p_commit text) RETURNS TABLE(id bigint, exchange text, routing_key bytea, properties text, body bytea, consumer text, parked bigint, attempts integer, reason text, detail text, queue text, parked_exchange bytea, parked_routing_key bytea, parked_properties bytea, body_size bigint, has_closed boolean, is_answer boolean, correlation_id bytea)
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  RETURN QUERY
  SELECT o.id, o.exchange, o.routing_key, o.properties, o.body, o.consumer, o.parked, o.attempts, o.reason,
         o.detail, o.queue, o.parked_exchange, o.parked_routing_key, o.parked_properties, o.body_size,
         o.error ~ '^[0-9]', o.is_answer, o.correlation_id
  FROM "messaging".choose_outbox(p_broker, p_token, p_lease_ms, p_held, p_most, false) c,
    "messaging".read_outbox(c.ids, p_bytes, p_commit) o;
END $$;

CREATE FUNCTION messaging.take_row(p_row tid, p_attempts_max integer, p_crashes_max integer, p_lease_ms bigint, p_body_max bigint, p_alone boolean, p_by_inbox boolean, p_rules integer) RETURNS SETOF messaging.parked
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  r            "messaging".parked;
  v_committed  bytea;
  v_newer      bigint;
  v_unanswered boolean;
  v_token      bigint;
  v_is_old     boolean;
  v_entry      text := nullif(current_setting('inboxd.entry', true), '');
BEGIN
  SELECT * INTO STRICT r FROM "messaging".parked x WHERE x.ctid = p_row;
  IF NOT pg_try_advisory_xact_lock("messaging".key_lock(r.consumer, r.key)) THEN
    UPDATE "messaging".parked x SET next_at = clock_timestamp() + interval '500 ms' WHERE x.id = r.id;
    RETURN;
  ELSIF r.debounce_until IS NOT NULL AND p_rules IS NOT NULL THEN
    RETURN QUERY SELECT * FROM "messaging".supersede(r.rules, r.entity, r.route);
    IF FOUND THEN -- The row is gone, or is still due.
      RETURN;
    END IF;
  END IF;
  v_unanswered := r.run_token IS NOT DISTINCT FROM r.token;
  v_is_old := p_rules IS NULL AND "messaging".has_old_key(r.consumer, r.key, r.parked_at);
  SELECT x.fingerprint INTO v_committed FROM "messaging".inbox x
  WHERE p_by_inbox AND NOT v_is_old AND x.consumer = r.consumer AND x.key = r.key AND
    "messaging".are_comparable(x.fingerprint, r.fingerprint); -- Otherwise the attempt ends in park_message.
  IF v_committed IS NULL THEN
    v_newer := "messaging".newer_content(r.id);
    IF v_newer IS NOT NULL AND "messaging".wait_for_newer(r.id, v_newer) THEN
      RETURN;
    END IF;
    -- The claim looks at the entity only if the consumer still has an order, and only after a group has used its rate.
    IF r.entity IS NOT NULL THEN
      IF (r.group_name IS NOT NULL OR r.debounce_until IS NOT NULL OR
          EXISTS (SELECT FROM "messaging".rules u WHERE u.id = p_rules AND NOT u.definition ? 'entity')) AND
        "messaging".wait_behind(r.id) THEN
        RETURN;
      END IF;
    END IF;
  ELSIF NOT "messaging".fingerprints_differ(v_committed, r.fingerprint) THEN
    r.state := 'duplicate';
    r.body := NULL;
    FOR r.id IN SELECT "messaging".finish_parked(r.id, r.token) LOOP
      RETURN NEXT r;
    END LOOP;
    RETURN;
  END IF;
  v_token := nextval('"messaging".parked_token');
  r.state := 'failed';
  IF v_committed IS NOT NULL THEN
    r.state := 'mismatch';
    r.reason := 'mismatch';
    r.detail := 'the key is known with other content';
    r.sqlstate := '';
  ELSIF v_newer IS NOT NULL THEN
    r.reason := 'superseded';
    r.detail := format('parked message %s is its newer content', v_newer);
    r.sqlstate := '';
  ELSIF v_unanswered AND r.unanswered > p_crashes_max THEN
    r.last_outcome := 'harmful';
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
    UPDATE "messaging".parked x
    SET attempts = x.attempts + (NOT v_unanswered)::integer,
        unanswered = CASE WHEN v_unanswered THEN x.unanswered + 1 ELSE 0 END,
        token = v_token, run_token = v_token, entry = v_entry,
        is_released = x.is_released OR (x.not_before > clock_timestamp()) IS TRUE, -- Somebody has changed next_at.
        -- Messages of the first schema have no place.  Theirs are before all others, in the order of their ids.
        place = CASE x.place WHEN 0 THEN coalesce(x.original, x.id) - 9223372036854775807 ELSE x.place END,
        next_at = clock_timestamp() + p_lease_ms * interval '1 millisecond',
        changed_at = clock_timestamp()
    WHERE x.id = r.id
    RETURNING x.* INTO r;
    r.key := CASE WHEN NOT v_is_old THEN r.key END;
    r.fingerprint := "messaging".plain_fingerprint(r.fingerprint);
    RETURN NEXT r;
    RETURN;
  END IF;
  RETURN QUERY
  UPDATE "messaging".parked x
  SET state = r.state, reason = r.reason, detail = r.detail, sqlstate = r.sqlstate, next_at = NULL,
      last_outcome = r.last_outcome, token = v_token, entry = v_entry, changed_at = clock_timestamp()
  WHERE x.id = r.id
  RETURNING x.*;
END $$;

CREATE FUNCTION messaging.take_together(p_rows tid[], p_batch bigint, p_lease_ms bigint) RETURNS SETOF messaging.parked
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  c_now   CONSTANT timestamptz := clock_timestamp();
  c_until CONSTANT timestamptz := c_now + p_lease_ms * interval '1 ms';
BEGIN
  IF p_batch IS NULL THEN
    RETURN QUERY UPDATE "messaging".parked x
    SET attempts = x.attempts + 1, next_at = c_until, changed_at = c_now,
        (token, run_token) = (SELECT t, t FROM (SELECT nextval('"messaging".parked_token') t, x.id OFFSET 0) n)
    WHERE x.ctid = ANY (p_rows) RETURNING x.*;
    RETURN;
  END IF;
  INSERT INTO "messaging".due_batch (consumer, id, rules, taken_at, until, parked, tokens, groups)
  SELECT min(x.consumer), p_batch, min(x.rules), c_now, c_until, array_agg(x.id), array_agg(x.token),
    array_agg(DISTINCT x.group_name) FILTER (WHERE x.group_name IS NOT NULL)
  FROM "messaging".parked x WHERE x.ctid = ANY (p_rows);
  RETURN QUERY SELECT x.* FROM unnest(p_rows) t (at), LATERAL (SELECT * FROM "messaging".parked p WHERE p.ctid = t.at OFFSET 0) x;
END $$;

CREATE FUNCTION messaging.term(p_name text, p_value text) RETURNS text
    LANGUAGE sql STABLE
    RETURN ((p_name || '='::text) || CASE WHEN (length(convert_to(p_value, 'UTF8'::name)) > 255) THEN ('sha256:'::text || encode(sha256(convert_to(p_value, 'UTF8'::name)), 'hex'::text)) ELSE replace(encode(convert_to(p_value, 'UTF8'::name), 'escape'::text), chr(10), (chr(92) || '012'::text)) END);

CREATE FUNCTION messaging.terms_of(p_selection jsonb) RETURNS text[]
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  RETURN (SELECT array_agg("messaging".term(v.key, v.value)) FROM jsonb_each_text(p_selection -> 'values') v);
END $$;

CREATE FUNCTION messaging.timeline(selection jsonb, most bigint DEFAULT 100) RETURNS SETOF messaging.timeline_view
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET jit TO 'off'
    AS $$
DECLARE
  c_outbox_rows CONSTANT integer := 5000;
BEGIN
  RETURN QUERY WITH found AS (SELECT * FROM "messaging".select_messages(selection, most, 10 * most))
  SELECT * FROM found UNION ALL (
    SELECT * FROM "messaging".select_outbox(selection, c_outbox_rows, ARRAY(SELECT f.id FROM found f WHERE f.kind = 'history'))
    WHERE NOT selection ? 'before' LIMIT most)
  ORDER BY 1, 3;
END $$;

CREATE FUNCTION messaging.timeline_row(p_kind text, p_id bigint) RETURNS SETOF messaging.timeline_view
    LANGUAGE plpgsql STABLE ROWS 1
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
BEGIN
  RETURN QUERY SELECT * FROM "messaging".timeline_view v WHERE v.kind = p_kind AND v.id = p_id;
END $$;

CREATE FUNCTION messaging.tokens_in_batches(p_consumer integer) RETURNS bigint[]
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    AS $$
BEGIN
  RETURN ARRAY(SELECT unnest(b.tokens) FROM "messaging".due_batch b WHERE b.consumer = p_consumer AND b.until > now());
END $$;

CREATE FUNCTION messaging.transitions() RETURNS TABLE(state text, event text, next text[])
    LANGUAGE plpgsql IMMUTABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  RETURN QUERY SELECT t.state, e.event, string_to_array(e.next, ' ') FROM (VALUES
    ('delayed',    'waiting delayed', 'discarded', NULL, NULL, 'discarded',
      'late waiting behind calling failed mismatch unresolved gone'),
    ('waiting',    'waiting',         'discarded', NULL, NULL, 'discarded',
      'delayed late behind calling failed mismatch unresolved gone'),
    ('late',       'waiting',         'discarded', NULL, NULL, 'discarded',
      'delayed waiting behind calling failed mismatch unresolved gone'),
    ('behind',     NULL,              'discarded', NULL, NULL, 'discarded', 'delayed waiting mismatch gone'),
    ('calling',    NULL,              NULL,        NULL, NULL, NULL,
      'delayed waiting behind failed mismatch unresolved gone'),
    ('failed',     'waiting delayed', 'discarded', NULL, NULL, 'discarded', 'delayed waiting mismatch gone'),
    ('mismatch',   'waiting delayed', 'discarded', NULL, NULL, 'discarded', 'gone'),
    ('unresolved', 'waiting calling delayed', 'discarded', NULL, 'waiting delayed', NULL, 'failed gone'),
    ('discarded',  NULL, NULL, 'delayed failed mismatch unresolved', NULL, NULL, 'delayed waiting calling gone')
  ) t (state, retry, discard, restore, resolve, edit, daemon),
  unnest('{daemon, retry, discard, restore, resolve, edit}'::text[],
    ARRAY[t.daemon, t.retry, t.discard, t.restore, t.resolve, t.edit]) e (event, next)
  WHERE e.next IS NOT NULL;
END $$;

CREATE FUNCTION messaging.unmatched_sources(p_entry text) RETURNS TABLE(option text, records bigint)
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  c_rows CONSTANT integer := 5000;
BEGIN
  RETURN QUERY SELECT o.option, count(*)
  FROM (SELECT * FROM "messaging".rules x WHERE x.entry = p_entry ORDER BY x.since DESC LIMIT 1) r,
    (SELECT * FROM "messaging".history x ORDER BY x.id DESC LIMIT c_rows) h, LATERAL (
      SELECT 'history.omit', h.has_omitted WHERE r.traits -> coalesce(h.route, '') -> 'omits' = 'true' UNION ALL
      SELECT 'history.search.' || n, "messaging".term_value(h.terms, n) IS NOT NULL
      FROM jsonb_object_keys(r.definition -> 'routes' -> coalesce(h.route, '#') -> 'search') n) o (option, has_matched)
  WHERE h.rules = r.id AND h.outcome = 'done' AND h.erased_at IS NULL GROUP BY 1 HAVING NOT bool_or(o.has_matched) ORDER BY 1;
END $$;

CREATE FUNCTION messaging.unserved_outbox() RETURNS SETOF text
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  r       record;
  v_found text[] := '{}';
BEGIN
  SELECT o.broker, o.next_at INTO r FROM "messaging".outbox o ORDER BY o.broker, o.next_at LIMIT 1;
  FOR i IN 1 .. 100 LOOP
    EXIT WHEN r.broker IS NULL;
    v_found := v_found || CASE WHEN r.next_at < now() - interval '15 seconds' THEN r.broker END;
    SELECT o.broker, o.next_at INTO r FROM "messaging".outbox o WHERE o.broker > r.broker ORDER BY o.broker, o.next_at LIMIT 1;
  END LOOP;
  SELECT d.broker, d.due_at AS next_at INTO r FROM "messaging".outbox_delayed d ORDER BY d.broker, d.due_at LIMIT 1;
  FOR i IN 1 .. 100 LOOP
    EXIT WHEN r.broker IS NULL;
    v_found := v_found || CASE WHEN r.next_at < now() - interval '15 seconds' THEN r.broker END;
    SELECT d.broker, d.due_at AS next_at INTO r FROM "messaging".outbox_delayed d
    WHERE d.broker > r.broker ORDER BY d.broker, d.due_at LIMIT 1;
  END LOOP;
  RETURN QUERY SELECT DISTINCT b.name FROM unnest(v_found) b (name)
  WHERE b.name IS NOT NULL AND NOT EXISTS (SELECT FROM "messaging".outbox_lease l WHERE l.broker = b.name AND l.until > now())
  ORDER BY 1;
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

CREATE FUNCTION messaging.wait_behind(p_id bigint) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  r             record;
  v_looks_again boolean;
BEGIN
  SELECT x.consumer, x.entity, x.place, x.debounce_until, x.route INTO r FROM "messaging".parked x WHERE x.id = p_id;
  SELECT r.debounce_until IS NOT NULL AND p.debounce_until IS NOT NULL AND p.state = 'waiting' AND
    p.route IS NOT DISTINCT FROM r.route INTO v_looks_again
  FROM "messaging".parked p
  WHERE p.consumer = r.consumer AND p.entity = r.entity AND p.state NOT IN ('mismatch', 'discarded') AND p.place < r.place
  ORDER BY p.place LIMIT 1;
  IF NOT FOUND THEN
    RETURN false;
  END IF;
  UPDATE "messaging".parked x
  SET reason = 'behind', detail = '', sqlstate = '', token = nextval('"messaging".parked_token'),
      lane = CASE WHEN x.replay IS NOT NULL THEN 'awaited'
        WHEN x.group_name IS NULL AND x.debounce_until IS NULL OR x.lane = 'urgent' THEN 'retry' ELSE x.lane END,
      next_at = CASE WHEN NOT "messaging".will_be_woken(r.consumer, r.entity, r.place) OR v_looks_again
        THEN clock_timestamp() + interval '500 ms' END
  WHERE x.id = p_id;
  RETURN true;
END $$;

CREATE FUNCTION messaging.wait_for_newer(p_id bigint, p_newer bigint) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  r "messaging".parked;
  n "messaging".parked; -- All fields are NULL if the newer row is locked.
BEGIN
  SELECT * INTO r FROM "messaging".parked x WHERE x.id = p_id;
  SELECT * INTO n FROM "messaging".parked x WHERE x.id = p_newer FOR NO KEY UPDATE SKIP LOCKED;
  IF n.state = 'failed' AND r.lane = 'urgent' AND n.changed_at < r.changed_at THEN -- parked_retry missed the newer row.
    PERFORM "messaging".make_urgent(n.id);
    SELECT * INTO n FROM "messaging".parked x WHERE x.id = p_newer;
  END IF;
  IF n.entity <> r.entity THEN
    UPDATE "messaging".parked x SET entity = NULL, is_replaced = true WHERE x.id = r.id;
  ELSIF n.entity = r.entity AND n.place > r.place THEN
    UPDATE "messaging".parked x
    SET place = r.place, next_at = coalesce(x.next_at, CASE x.state WHEN 'waiting' THEN clock_timestamp() END)
    WHERE x.id = n.id RETURNING x.next_at INTO n.next_at;
  END IF;
  IF n.lane = 'delayed' AND r.lane <> 'delayed' THEN
    UPDATE "messaging".parked x SET lane = 'awaited' WHERE x.id = n.id;
  END IF;
  IF n.id IS NOT NULL AND n.next_at IS NULL THEN
    RETURN n.state = 'waiting' AND "messaging".wait_behind(r.id);
  END IF;
  UPDATE "messaging".parked x
  SET next_at = interval '500 ms' +
    greatest(clock_timestamp(), CASE WHEN n.token IS DISTINCT FROM n.run_token THEN n.next_at END),
      lane = CASE WHEN n.lane IN ('delayed', 'awaited') AND x.lane <> 'delayed' THEN 'awaited'
        WHEN x.lane = 'urgent' THEN 'retry' ELSE x.lane END,
      token = nextval('"messaging".parked_token')
  WHERE x.id = r.id;
  RETURN true;
END $$;

CREATE FUNCTION messaging.wake_group() RETURNS trigger
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  IF TG_ARGV[0] = 'due' THEN
    INSERT INTO "messaging".group_turn (at, rules, name)
    VALUES (greatest(NEW.next_at, clock_timestamp()), NEW.rules, NEW.group_name);
  ELSE
    INSERT INTO "messaging".group_turn (at, rules, name) VALUES (clock_timestamp(), OLD.rules, OLD.group_name);
  END IF;
  RETURN NULL;
END $$;

CREATE FUNCTION messaging.wake_next() RETURNS trigger
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  v_place bigint;
  v_id    bigint;
BEGIN
  IF TG_OP = 'DELETE' AND OLD.state = 'waiting' THEN -- its key is done, so older contents of it will never run
    UPDATE "messaging".parked p
    SET entity = NULL, is_replaced = true,
        next_at = CASE p.state WHEN 'waiting' THEN greatest(clock_timestamp(), p.not_before) END
    WHERE p.consumer = OLD.consumer AND p.key = OLD.key AND p.place = OLD.place AND
      (p.id + 0 < OLD.id OR p.state || '' <> 'waiting');
  END IF;
  SELECT p.place INTO v_place FROM "messaging".parked p
  WHERE p.consumer = OLD.consumer AND p.entity = OLD.entity AND p.state NOT IN ('mismatch', 'discarded') AND
    p.place >= OLD.place
  ORDER BY p.place LIMIT 1 FOR NO KEY UPDATE;
  FOR v_id IN
    SELECT p.id FROM "messaging".parked p
    WHERE p.consumer = OLD.consumer AND p.entity = OLD.entity AND p.state NOT IN ('mismatch', 'discarded') AND
      p.place BETWEEN v_place AND v_place
    ORDER BY p.place, p.id FOR NO KEY UPDATE
  LOOP
    UPDATE "messaging".parked p SET next_at = CASE WHEN p.group_name IS NULL THEN clock_timestamp() ELSE p.parked_at END
    WHERE p.id = v_id AND p.state || '' = 'waiting' AND p.next_at IS NULL;
  END LOOP;
  RETURN NULL;
END $$;

CREATE FUNCTION messaging.why_running(p_consumer integer) RETURNS text
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  v_class    CONSTANT regclass := '"messaging".consumer';
  v_database CONSTANT oid := (SELECT d.oid FROM pg_database d WHERE d.datname = current_database());
  v_begun    CONSTANT timestamptz := clock_timestamp();
  v_until    timestamptz := v_begun + interval '4 seconds';
  v_writers  text[]; -- transactions that may be the consumer's
  v_pid      integer;
  v_is_seen  boolean := NOT pg_try_advisory_xact_lock(v_class::integer, p_consumer) OR EXISTS (
    SELECT FROM pg_stat_activity a, "messaging".entry_view e
    WHERE a.datid = v_database AND e.consumer = p_consumer AND a.application_name = left('inboxd ' || e.entry, 63));
BEGIN
  WHILE NOT v_is_seen AND clock_timestamp() < v_until LOOP
    PERFORM pg_sleep(0.05);
    -- After three seconds the consumer begins no transaction without a summary.
    SELECT bool_or(l.locktype = 'advisory'), array_agg(l.virtualtransaction) FILTER (WHERE l.locktype = 'relation'),
      coalesce(min(l.pid) FILTER (WHERE l.locktype = 'relation'), 0)
    INTO v_is_seen, v_writers, v_pid FROM pg_locks l
    WHERE l.database = v_database AND l.pid IS DISTINCT FROM pg_backend_pid() AND (
      (l.locktype, l.classid, l.objid, l.objsubid) = ('advisory', v_class::oid, p_consumer::oid, 2) OR
      l.relation = '"messaging".inbox'::regclass AND l.mode = 'RowExclusiveLock' AND
        (clock_timestamp() < v_begun + interval '3 seconds' OR l.virtualtransaction = ANY (v_writers)));
    v_is_seen := coalesce(v_is_seen, false);
    IF v_writers IS NOT NULL AND clock_timestamp() > v_begun + interval '1 minute' THEN
      RETURN format('server process %s has been writing to the inbox for a minute, perhaps for this consumer: '
        'try again when it has ended', v_pid);
    ELSIF v_writers IS NOT NULL THEN
      v_until := greatest(v_until, clock_timestamp() + interval '1 second');
    END IF;
  END LOOP;
  RETURN (SELECT format('a daemon runs consumer "%s" at this moment: stop it first', c.name)
    FROM "messaging".consumer c WHERE c.id = p_consumer AND v_is_seen);
END $$;

CREATE FUNCTION messaging.will_be_woken(p_consumer integer, p_entity bytea, p_place bigint) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
BEGIN
  UPDATE "messaging".parked x SET lane = CASE x.lane WHEN 'delayed' THEN 'awaited' ELSE x.lane END WHERE x.id = (
    SELECT p.id FROM "messaging".parked p
    WHERE p.consumer = p_consumer AND p.entity = p_entity AND p.state NOT IN ('mismatch', 'discarded') AND
      p.place < p_place
    ORDER BY p.place DESC LIMIT 1 FOR NO KEY UPDATE SKIP LOCKED);
  RETURN FOUND;
END $$;

CREATE FUNCTION messaging.write_answer(p_consumer integer, p_key bytea, p_fingerprint bytea, p_cause jsonb, p_reply_to bytea, p_correlation_id bytea, p_result bytea, p_content_type text) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
DECLARE
  v_label text[];
BEGIN
  IF p_result IS NULL THEN
    SELECT coalesce(r.data, ''), r.content_type INTO p_result, p_content_type
    FROM "messaging".inbox i LEFT JOIN "messaging".result r USING (consumer, key)
    WHERE i.consumer = p_consumer AND i.key = p_key AND NOT "messaging".fingerprints_differ(i.fingerprint, p_fingerprint);
    IF NOT FOUND THEN
      RETURN;
    END IF;
  END IF;
  v_label := regexp_match(p_content_type, '^(.*); content-encoding="([^"]+)"$');
  INSERT INTO "messaging".outbox (broker, exchange, routing_key, properties, body, is_answer, correlation_id, history)
  VALUES (p_cause ->> 'broker', '', encode(p_reply_to, 'escape'),
    "messaging".caused_properties(p_cause, '', jsonb_strip_nulls(jsonb_build_object(
      'content_type', nullif(coalesce(v_label[1], p_content_type), ''), 'content_encoding', v_label[2]))),
    p_result, true, p_correlation_id,
    CASE WHEN p_cause ? 'history' THEN "messaging".record_sent(p_cause, '', encode(p_reply_to, 'escape'), '{}') END);
END $_$;

CREATE FUNCTION messaging.write_dead_letter() RETURNS trigger
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  IF NEW.state IN ('failed', 'mismatch') THEN
    INSERT INTO "messaging".outbox (broker, exchange, routing_key, parked)
    SELECT e.dead_letter_broker, e.dead_letter_exchange, e.dead_letter_routing_key, NEW.id
    FROM "messaging".consumer c JOIN "messaging".entry_view e ON e.consumer = c.id AND e.entry = coalesce(NEW.entry, c.name)
    WHERE c.id = NEW.consumer AND e.dead_letter_exchange IS NOT NULL AND NEW.replay IS NULL; -- The original is done.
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

CREATE TABLE messaging.commit_mark (
    token bigint NOT NULL,
    number bigint NOT NULL,
    backend integer,
    at timestamp with time zone NOT NULL
);

COMMENT ON TABLE messaging.commit_mark IS 'what the attempt with this token of in_progress has committed';

COMMENT ON COLUMN messaging.commit_mark.number IS 'a mark has the id of its transaction; -1, -2 and so on count transactions that publish; 0 extends the lease until "at"';

COMMENT ON COLUMN messaging.commit_mark.backend IS 'the server process that may go on committing after a mark';

CREATE TABLE messaging.consumer_entry (
    consumer integer NOT NULL,
    entry text NOT NULL,
    cluster text,
    places text[],
    vhost text NOT NULL,
    queue text NOT NULL,
    dead_letter_broker text,
    dead_letter_exchange text,
    dead_letter_routing_key text
);

COMMENT ON TABLE messaging.consumer_entry IS 'further entries of a consumer; the columns are as in consumer';

ALTER TABLE messaging.consumer ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME messaging.consumer_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE VIEW messaging.entry_view AS
 SELECT c.id AS consumer,
    c.name AS entry,
    c.cluster,
    c.places,
    c.vhost,
    c.queue,
    c.dead_letter_broker,
    c.dead_letter_exchange,
    c.dead_letter_routing_key
   FROM messaging.consumer c
  WHERE c.has_own_entry
UNION ALL
 SELECT e.consumer,
    e.entry,
    e.cluster,
    e.places,
    e.vhost,
    e.queue,
    e.dead_letter_broker,
    e.dead_letter_exchange,
    e.dead_letter_routing_key
   FROM messaging.consumer_entry e;

CREATE VIEW messaging.consumer_view AS
 SELECT c.name AS consumer,
    COALESCE(e.cluster, array_to_string(e.places, ' '::text)) AS broker,
    e.vhost,
    e.queue,
    c.key_rule,
    c.fingerprint_rule,
    c.keep_s,
    c.registered_at,
    c.accepted_at,
    e.dead_letter_exchange,
    e.dead_letter_routing_key,
    c.id,
    c.paused_at,
    (((COALESCE(c.paused_by, 'somebody'::text) || ' paused it at '::text) || to_char((c.paused_at AT TIME ZONE 'UTC'::text), 'YYYY-MM-DD"T"HH24:MI:SS"Z"'::text)) || COALESCE((': '::text || c.pause_reason), ''::text)) AS pause,
    e.entry
   FROM (messaging.consumer c
     LEFT JOIN messaging.entry_view e ON ((e.consumer = c.id)));

CREATE TABLE messaging.due_batch (
    consumer integer NOT NULL,
    id bigint NOT NULL,
    rules integer NOT NULL,
    taken_at timestamp with time zone NOT NULL,
    until timestamp with time zone NOT NULL,
    parked bigint[] NOT NULL,
    tokens bigint[] NOT NULL,
    groups bytea[],
    spacing interval
)
WITH (toast_tuple_target='8160');

COMMENT ON TABLE messaging.due_batch IS 'parked messages that a worker has taken together, while they have these tokens';

COMMENT ON COLUMN messaging.due_batch.spacing IS 'what each group has paid of a low rate for its one message';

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

CREATE TABLE messaging.group_limit (
    consumer integer NOT NULL,
    name bytea NOT NULL,
    free_at timestamp with time zone NOT NULL,
    hold_ms bigint,
    begun bigint
)
WITH (fillfactor='80');

COMMENT ON TABLE messaging.group_limit IS 'groups that have used their rate, or that an endpoint has refused';

COMMENT ON COLUMN messaging.group_limit.free_at IS 'no message of the group begins earlier';

COMMENT ON COLUMN messaging.group_limit.hold_ms IS 'the backoff after the last refusal; NULL: there was none';

COMMENT ON COLUMN messaging.group_limit.begun IS 'the messages that have begun since that refusal';

CREATE TABLE messaging.rules (
    id integer NOT NULL,
    consumer integer NOT NULL,
    entry text NOT NULL,
    definition jsonb NOT NULL,
    since timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    daemons text[] DEFAULT '{}'::text[] NOT NULL,
    asked_at timestamp with time zone,
    traits jsonb DEFAULT '{}'::jsonb NOT NULL
);

COMMENT ON TABLE messaging.rules IS 'the options by which daemons read key, fingerprint, route, entity and time of a message';

COMMENT ON COLUMN messaging.rules.definition IS 'see src/inbox/rules.c';

COMMENT ON COLUMN messaging.rules.since IS 'when a daemon last changed to these rules; the latest ones are the newest';

COMMENT ON COLUMN messaging.rules.daemons IS 'those that had these rules at their last start or reload';

COMMENT ON COLUMN messaging.rules.asked_at IS 'since then a daemon with other rules waits for a sign of life from them';

COMMENT ON COLUMN messaging.rules.traits IS 'what else the last daemon has said of each route: see src/inbox/history.c';

CREATE VIEW messaging.group_view AS
 SELECT c.name AS consumer,
    COALESCE(messaging.key_text(NULLIF(g.name, '\x'::bytea)), ''::text) AS group_name,
    g.waiting,
    g.since,
    ( SELECT l.free_at
           FROM messaging.group_limit l
          WHERE ((l.consumer = c.id) AND (l.name = g.name) AND (l.begun = 0) AND (l.free_at > statement_timestamp()))) AS held_until
   FROM messaging.consumer c,
    LATERAL ( SELECT p.group_name AS name,
            count(*) AS waiting,
            min(COALESCE(p.next_at, p.parked_at)) AS since
           FROM messaging.parked p
          WHERE ((p.rules = ANY (ARRAY( SELECT r.id
                   FROM messaging.rules r
                  WHERE (r.consumer = c.id)))) AND (p.group_name IS NOT NULL) AND (p.state = 'waiting'::text) AND ((p.next_at > statement_timestamp()) IS NOT TRUE))
          GROUP BY p.group_name) g;

CREATE TABLE messaging.history_count (
    step_s integer NOT NULL,
    consumer integer NOT NULL,
    at timestamp with time zone NOT NULL,
    expires_at timestamp with time zone NOT NULL,
    done bigint NOT NULL,
    skipped bigint NOT NULL,
    retried bigint NOT NULL,
    sent bigint NOT NULL,
    took interval NOT NULL
);

COMMENT ON TABLE messaging.history_count IS 'the rows of history, counted by minute, by hour and by day';

COMMENT ON COLUMN messaging.history_count.skipped IS 'stale or superseded messages';

COMMENT ON COLUMN messaging.history_count.retried IS 'done messages that needed more than one attempt';

COMMENT ON COLUMN messaging.history_count.took IS 'the total duration of the last attempts of the done messages';

CREATE TABLE messaging.history_cursor (
    is_only boolean DEFAULT true NOT NULL,
    id bigint NOT NULL,
    CONSTRAINT history_cursor_is_only_check CHECK (is_only)
);

COMMENT ON TABLE messaging.history_cursor IS 'the rows of history up to this id are counted, except those in history_gap';

CREATE TABLE messaging.history_gap (
    after bigint NOT NULL,
    ids int8multirange NOT NULL,
    writers text[] NOT NULL
);

COMMENT ON TABLE messaging.history_gap IS 'ids of history that had no committed row when the cursor passed them';

COMMENT ON COLUMN messaging.history_gap.writers IS 'the virtual ids of the transactions that may still commit these rows';

CREATE SEQUENCE messaging.history_id
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;

ALTER SEQUENCE messaging.history_id OWNED BY messaging.history.id;

CREATE TABLE messaging.history_until_20261231_033000 (
    id bigint,
    at timestamp with time zone,
    finished_at timestamp with time zone,
    expires_at timestamp with time zone,
    parked_at timestamp with time zone,
    erased_at timestamp with time zone,
    replay_of bigint,
    replay integer,
    consumer integer,
    rules integer,
    attempts integer,
    has_omitted boolean DEFAULT false,
    outcome text,
    route text,
    host text,
    message_id text,
    key bytea,
    entity bytea,
    group_name bytea,
    terms text[] COLLATE pg_catalog."C",
    exchange bytea,
    routing_key bytea,
    properties bytea,
    body bytea
)
INHERITS (messaging.history);

CREATE TABLE messaging.history_until_20261231_033730 (
    id bigint,
    at timestamp with time zone,
    finished_at timestamp with time zone,
    expires_at timestamp with time zone,
    parked_at timestamp with time zone,
    erased_at timestamp with time zone,
    replay_of bigint,
    replay integer,
    consumer integer,
    rules integer,
    attempts integer,
    has_omitted boolean DEFAULT false,
    outcome text,
    route text,
    host text,
    message_id text,
    key bytea,
    entity bytea,
    group_name bytea,
    terms text[] COLLATE pg_catalog."C",
    exchange bytea,
    routing_key bytea,
    properties bytea,
    body bytea
)
INHERITS (messaging.history);

CREATE TABLE messaging.history_until_20270201_000000 (
    id bigint,
    at timestamp with time zone,
    finished_at timestamp with time zone,
    expires_at timestamp with time zone,
    parked_at timestamp with time zone,
    erased_at timestamp with time zone,
    replay_of bigint,
    replay integer,
    consumer integer,
    rules integer,
    attempts integer,
    has_omitted boolean DEFAULT false,
    outcome text,
    route text,
    host text,
    message_id text,
    key bytea,
    entity bytea,
    group_name bytea,
    terms text[] COLLATE pg_catalog."C",
    exchange bytea,
    routing_key bytea,
    properties bytea,
    body bytea
)
INHERITS (messaging.history);

CREATE VIEW messaging.history_view AS
 SELECT h.id,
    c.name AS consumer,
    h.route,
    messaging.key_text(h.key) AS key,
    h.outcome,
    h.attempts,
    h.parked_at,
    h.at,
    h.finished_at,
    h.host,
    length(h.body) AS body_size,
    h.has_omitted,
    h.replay,
    h.replay_of,
    h.erased_at,
    h.expires_at
   FROM (messaging.history h
     LEFT JOIN messaging.consumer c ON ((c.id = h.consumer)))
  WHERE (h.attempts IS NOT NULL);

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

CREATE UNLOGGED TABLE messaging.order_lock (
    hash bigint NOT NULL
);

COMMENT ON TABLE messaging.order_lock IS 'always empty: the function lock_order_key deletes each row that it inserts';

ALTER TABLE messaging.outbox_delayed ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME messaging.outbox_delayed_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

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
            WHEN ((o.error = ''::text) OR (o.error ~ '^(40[34] |returned by exchange |refused: |no confirm within )'::text)) THEN o.error
            ELSE COALESCE("substring"(o.error, '^(?:[0-9]{3} [A-Z_]+|properties)'::text), 'invalid'::text)
        END AS error,
    o.created_at
   FROM ((messaging.outbox o
     LEFT JOIN LATERAL ( SELECT x.consumer,
            x.routing_key
           FROM messaging.parked x
          WHERE (x.id = o.parked)
         OFFSET 0) p ON (true))
     LEFT JOIN messaging.consumer c ON ((c.id = p.consumer)));

CREATE VIEW messaging.outgoing_view AS
 SELECT o.id,
    o.consumer,
    COALESCE(( SELECT p.entry
           FROM messaging.parked p
          WHERE (p.id = o.parked)), o.consumer) AS entry,
    'dead_letter'::text AS kind,
    o.parked,
    o.exchange,
    o.routing_key,
    o.attempts,
    o.next_at,
    o.error,
    o.created_at
   FROM messaging.outbox_view o
  WHERE (o.parked IS NOT NULL);

CREATE TABLE messaging.parked_chunk (
    parked bigint NOT NULL,
    seq integer NOT NULL,
    data bytea NOT NULL
);
ALTER TABLE ONLY messaging.parked_chunk ALTER COLUMN data SET STORAGE EXTERNAL;

CREATE VIEW messaging.work_view AS
 SELECT c.name AS consumer,
    (COALESCE(sum(d.due), (0)::numeric))::bigint AS due,
    min(d.since) AS due_since
   FROM messaging.consumer c,
    LATERAL ( SELECT r_1.id
           FROM messaging.rules r_1
          WHERE (r_1.consumer = c.id)
        UNION ALL
         SELECT 0) r,
    unnest('{urgent,retry,awaited,delayed}'::text[]) l(lane),
    LATERAL ( SELECT count(*) AS due,
            min(p.next_at) AS since
           FROM messaging.parked p
          WHERE ((p.rules >= 0) AND (p.consumer = c.id) AND (p.rules = r.id) AND (p.lane = l.lane) AND (p.next_at <= statement_timestamp()) AND ((p.group_name IS NULL) OR (( SELECT ((g.begun = 0) AND (g.free_at > statement_timestamp()))
                   FROM messaging.group_limit g
                  WHERE ((g.consumer = c.id) AND (g.name = p.group_name))) IS NOT TRUE)))) d
  GROUP BY c.name;

CREATE VIEW messaging.parked_count_view AS
 SELECT c.name AS consumer,
    n.waiting,
    n.failed,
    n.mismatch,
    n.unresolved,
    ( SELECT count(*) AS count
           FROM messaging.parked p
          WHERE ((p.consumer = c.id) AND (p.state = 'waiting'::text) AND (p.lane = ANY (ARRAY['delayed'::text, 'awaited'::text])))) AS delayed,
    ( SELECT w.due
           FROM messaging.work_view w
          WHERE (w.consumer = c.name)) AS due
   FROM messaging.consumer c,
    LATERAL ( SELECT count(*) FILTER (WHERE (p.state = 'waiting'::text)) AS waiting,
            count(*) FILTER (WHERE (p.state = 'failed'::text)) AS failed,
            count(*) FILTER (WHERE (p.state = 'mismatch'::text)) AS mismatch,
            count(*) FILTER (WHERE (p.state = 'unresolved'::text)) AS unresolved
           FROM messaging.parked p
          WHERE ((p.consumer = c.id) AND (p.state <> 'discarded'::text) AND ((p.state <> 'waiting'::text) OR (p.lane <> ALL (ARRAY['delayed'::text, 'awaited'::text]))))) n;

CREATE VIEW messaging.parked_view AS
 SELECT p.id,
    c.name AS consumer,
    messaging.key_text(p.key) AS key,
        CASE
            WHEN ((p.state = 'waiting'::text) AND (p.lane = ANY (ARRAY['delayed'::text, 'awaited'::text]))) THEN 'delayed'::text
            ELSE p.state
        END AS state,
    p.reason,
        CASE
            WHEN (p.reason = 'behind'::text) THEN COALESCE(( SELECT ('it waits for parked message '::text || f.id)
               FROM messaging.parked f
              WHERE ((f.consumer = p.consumer) AND (f.entity = p.entity) AND (f.state <> ALL (ARRAY['mismatch'::text, 'discarded'::text])) AND (f.place < p.place))
              ORDER BY f.place
             LIMIT 1), ''::text)
            WHEN ((p.reason = 'not_before'::text) AND (p.not_before < statement_timestamp())) THEN 'its time has come'::text
            WHEN ( SELECT has_table_privilege(('messaging.parked'::regclass)::oid, 'SELECT'::text) AS has_table_privilege) THEN p.detail
            WHEN (p.sqlstate <> ''::text) THEN ('SQLSTATE '::text || p.sqlstate)
            ELSE COALESCE("substring"(p.detail, '^(?:its time has not come|the key is known with other content|it has no runs left|handler over its time limit|(?:the endpoint answered with status|worker killed by signal|the program was ended by signal|(?:the program|worker) exited with code) [0-9]{1,3})'::text), ''::text)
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
    p.body_size,
    COALESCE(p.entry, c.name) AS entry,
        CASE
            WHEN (( SELECT has_table_privilege(('messaging.parked'::regclass)::oid, 'SELECT'::text) AS has_table_privilege) OR ((p.reason <> 'no_route'::text) AND (EXISTS ( SELECT
               FROM messaging.rules r
              WHERE ((r.consumer = p.consumer) AND ((r.definition -> 'routes'::text) ? p.route)))))) THEN p.route
            ELSE NULL::text
        END AS route,
        CASE
            WHEN (p.state <> 'waiting'::text) THEN p.state
            WHEN ( SELECT ((i.until > statement_timestamp()) AND (POSITION((substr(i.fingerprint, 1, 17)) IN (p.fingerprint)) = 1))
               FROM messaging.in_progress i
              WHERE ((i.consumer = p.consumer) AND (i.key = COALESCE(p.key, ('\xfd'::bytea || int8send(p.id)))))) THEN 'calling'::text
            WHEN (p.next_at IS NULL) THEN 'behind'::text
            WHEN ((p.next_at < (statement_timestamp() - '00:01:00'::interval)) AND (p.group_name IS NULL)) THEN 'late'::text
            WHEN (p.lane = ANY (ARRAY['delayed'::text, 'awaited'::text])) THEN 'delayed'::text
            ELSE 'waiting'::text
        END AS phase,
    p.not_before,
    COALESCE(( SELECT
                CASE
                    WHEN (i.effect = 'done'::text) THEN 'done'::text
                    WHEN ((i.until > statement_timestamp()) AND ((i.began_at IS NULL) OR (p.state = 'waiting'::text))) THEN 'running'::text
                    WHEN ((i.committed_at IS NOT NULL) OR ( SELECT true
                       FROM messaging.commit_mark m
                      WHERE ((m.token = i.token) AND (m.number > 0))
                     LIMIT 1)) THEN 'committed'::text
                    WHEN ((i.began_at IS NOT NULL) AND (NOT i.was_unknown)) THEN 'none'::text
                    ELSE 'unknown'::text
                END AS "case"
           FROM messaging.in_progress i
          WHERE ((i.consumer = p.consumer) AND (i.key = COALESCE(p.key, ('\xfd'::bytea || int8send(p.id)))) AND (i.was_unknown OR ((i.committed_at IS NOT NULL) AND (p.state <> 'mismatch'::text)) OR (POSITION((substr(i.fingerprint, 1, 17)) IN (p.fingerprint)) = 1)))), 'none'::text) AS effect,
    ( SELECT COALESCE(i.committed_at, ( SELECT min(m.at) AS min
                   FROM messaging.commit_mark m
                  WHERE ((m.token = i.token) AND (m.number > 0)))) AS "coalesce"
           FROM messaging.in_progress i
          WHERE ((i.consumer = p.consumer) AND (i.key = p.key))) AS committed_at,
    messaging.key_text(NULLIF(p.group_name, '\x'::bytea)) AS group_name,
    ( SELECT g.free_at
           FROM messaging.group_limit g
          WHERE ((p.state = 'waiting'::text) AND (g.consumer = p.consumer) AND (g.name = p.group_name) AND (g.begun = 0) AND (g.free_at > statement_timestamp()))) AS held_until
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
    min(p.id) AS example,
    p.route
   FROM messaging.parked_view p
  WHERE (p.state <> 'delayed'::text)
  GROUP BY p.consumer, p.state, p.reason, p.sqlstate, (messaging.error_pattern(p.detail)), p.route;

ALTER TABLE messaging.parked ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME messaging.parked_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE messaging.replay (
    id integer NOT NULL,
    consumer integer NOT NULL,
    request bytea NOT NULL,
    sends boolean NOT NULL,
    effects text[] NOT NULL,
    messages bigint DEFAULT 0 NOT NULL,
    unparked bigint DEFAULT 0 NOT NULL,
    spacing interval DEFAULT '00:00:00.000001'::interval NOT NULL,
    skipped bigint DEFAULT 0 NOT NULL,
    started_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    next_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    stopped_at timestamp with time zone
);

COMMENT ON COLUMN messaging.replay.request IS 'a hash of the selection, by which a repeated command finds its replay';

COMMENT ON COLUMN messaging.replay.sends IS 'whether the handlers may publish';

COMMENT ON COLUMN messaging.replay.effects IS 'the routes or handlers that may have effects outside the database';

COMMENT ON COLUMN messaging.replay.unparked IS 'the number of its rows in replay_item';

COMMENT ON COLUMN messaging.replay.spacing IS 'the time between two messages';

COMMENT ON COLUMN messaging.replay.skipped IS 'messages that were erased or had expired before their turn';

COMMENT ON COLUMN messaging.replay.next_at IS 'the earliest time of the next message, by the rate';

ALTER TABLE messaging.replay ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME messaging.replay_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE messaging.replay_item (
    replay integer NOT NULL,
    history bigint NOT NULL
);

COMMENT ON TABLE messaging.replay_item IS 'the messages of a replay that are not parked for it yet';

CREATE VIEW messaging.replay_view AS
 SELECT r.id,
    c.name AS consumer,
        CASE
            WHEN ((r.unparked + n.queued) = 0) THEN 'finished'::text
            WHEN (r.stopped_at IS NULL) THEN 'running'::text
            ELSE 'stopped'::text
        END AS state,
    r.messages,
    (((r.messages - r.skipped) - r.unparked) - n.stored) AS done,
    (r.unparked + n.queued) AS remaining,
    ((n.stored - n.queued) - n.discarded) AS parked,
    (r.skipped + n.discarded) AS skipped,
    r.sends AS follow_ups,
    r.effects,
    r.started_at,
    n.failed
   FROM (messaging.replay r
     JOIN messaging.consumer c ON ((c.id = r.consumer))),
    LATERAL ( SELECT count(*) AS stored,
            count(*) FILTER (WHERE ((p.next_at IS NOT NULL) AND ((p.last_outcome = 'none'::text) OR (p.crashes > 0)))) AS queued,
            count(*) FILTER (WHERE (p.state = 'discarded'::text)) AS discarded,
            count(*) FILTER (WHERE ((p.state <> 'discarded'::text) AND ((p.state <> 'waiting'::text) OR (p.last_outcome <> 'none'::text)))) AS failed
           FROM messaging.parked p
          WHERE (p.replay = r.id)) n;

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

CREATE VIEW messaging.routes_view AS
 SELECT c.name AS consumer,
    c.routes,
    (COALESCE(( SELECT x.key
           FROM messaging.inbox x
          WHERE (x.consumer = c.id)
          ORDER BY x.key
         LIMIT 1), ( SELECT x.key
           FROM messaging.parked x
          WHERE ((x.consumer = c.id) AND (x.key IS NOT NULL))
          ORDER BY x.key
         LIMIT 1)) IS NOT NULL) AS has_keys
   FROM messaging.consumer c;

ALTER TABLE messaging.rules ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME messaging.rules_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE VIEW messaging.search_view AS
 SELECT DISTINCT c.name AS consumer,
    s.key AS name,
    s.value AS source
   FROM (messaging.consumer c
     JOIN messaging.rules r ON ((r.consumer = c.id))),
    LATERAL jsonb_each((r.definition -> 'routes'::text)) t(key, value),
    LATERAL jsonb_each_text((t.value -> 'search'::text)) s(key, value);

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
    start_at timestamp with time zone,
    CONSTRAINT stream_next_offset_check CHECK ((next_offset >= 0))
);

COMMENT ON TABLE messaging.stream IS 'where streams go on: each message before next_offset is done or parked';

COMMENT ON COLUMN messaging.stream.mark IS 'hash of the message before marked_at; void if next_offset is another one';

COMMENT ON COLUMN messaging.stream.start_at IS 'by the option stream_start; it counts until a message is committed';

CREATE VIEW messaging.timeout_view AS
 SELECT d.name,
    d.due_at,
    d.broker,
    d.exchange,
    d.routing_key,
    d.order_key
   FROM messaging.outbox_delayed d
  WHERE (d.name IS NOT NULL);

COPY messaging.action (id, at, role, person, action, consumer, key, parked, detail) FROM stdin;
1	2026-12-31 02:23:03.721698+00	recorded_site	ann	retry	9	\\x01747279696e672e31	14	\N
2	2026-12-31 02:23:22.747458+00	recorded_site	ann	retry	15	\\x0172656c65617365642e6661696c6564	71	\N
3	2026-12-31 02:23:24.800952+00	recorded_site	ann	retry	15	\\x0172656c65617365642e647565	72	\N
4	2026-12-31 02:23:27.655243+00	recorded_site	ann	retry	16	\\x017265706c616365642e31	74	\N
5	2026-12-31 02:23:30.622168+00	recorded_site	ann	retry	17	\\x01756e616e7377657265642e31	75	\N
6	2026-12-31 02:23:35.447023+00	recorded_site	ann	accept	18	\N	\N	vhost recorded_site, queue called, key header:a, fingerprint body, keep 604800 s
7	2026-12-31 02:23:39.891841+00	recorded_site	ann	erase	20	\N	\N	rows of the timeline: 1
8	2026-12-31 02:23:41.536838+00	recorded_site	ann	replay	21	\N	\N	replay 1: 1 messages
9	2026-12-31 02:23:44.593531+00	recorded_site	root	replay	22	\N	\N	replay 2: 6 messages
10	2026-12-31 02:23:47.64511+00	recorded_site	root	replay	23	\N	\N	replay 3: 6 messages; with follow-ups; with the effects of exec
11	2026-12-31 02:23:47.931373+00	recorded_site	ann	stop	23	\N	\N	replay 3
12	2026-12-31 02:23:48.369945+00	recorded_site	ann	erase	23	\N	\N	rows of the timeline: 1
13	2026-12-31 02:23:48.640771+00	recorded_site	root	replay	23	\N	\N	replay 3: resumed
14	2026-12-31 02:23:48.804462+00	recorded_site	ann	stop	23	\N	\N	replay 3
15	2026-12-31 02:23:49.650991+00	recorded_site	ann	replay	24	\N	\N	replay 4: 1 messages
16	2026-12-31 02:24:30.028628+00	recorded_site	ann	discard	43	\\x017374617465732e646973636172646564	191	\N
17	2026-12-31 02:24:50.943205+00	recorded_site	ann	pause	64	\N	\N	a table is changed
18	2026-12-31 02:24:51.05783+00	recorded_site	ann	mark	63	\\x016f706572617465642e6d61726b6564	\N	by hand
19	2026-12-31 02:24:51.170184+00	recorded_site	ann	edit	63	\\x016f706572617465642e656469746564	217	the copy is 218; SHA-256 of its body: 1fb9f4097256db2d7b1e13aff79cee44339891a31c556b9cf6093885773b3618
20	2026-12-31 02:24:51.259696+00	recorded_site	\N	keep_keys	65	\N	\N	30 days
21	2026-12-31 02:24:53.390311+00	recorded_site	ann	discard	67	\\x01646973636172646564	223	\N
22	2026-12-31 02:24:56.781344+00	recorded_site	ann	retry	72	\\x017477696365	236	\N
23	2026-12-31 02:24:58.47892+00	recorded_site	ann	resolve	72	\\x01756e6b6e6f776e	238	again
24	2026-12-31 02:25:00.737091+00	recorded_site	ann	accept	73	\N	\N	vhost recorded_site, queue rekeyed, key header:a, fingerprint body, keep 604800 s
25	2026-12-31 02:25:12.686925+00	recorded_site	ann	rename	77	\N	\N	it was former
26	2026-12-31 02:25:17.569939+00	recorded_site	ann	rename	78	\N	\N	it was freed
27	2026-12-31 02:25:17.778409+00	recorded_site	ann	accept	78	\N	\N	a new consumer may be freed
\.

COPY messaging.commit_mark (token, number, backend, at) FROM stdin;
4317192128541783663	28315	21250	2026-12-31 02:22:52.753402+00
5349508800168062573	28343	21551	2026-12-31 02:22:58.732626+00
\.

COPY messaging.consumer (id, name, cluster, places, vhost, queue, key_rule, fingerprint_rule, keep_s, dead_letter_broker, dead_letter_exchange, dead_letter_routing_key, registered_at, accepted_at, paused_at, paused_by, pause_reason, key_form, has_own_entry, rekeyed_at, routes) FROM stdin;
1	real_again	\N	{recorded_node,recorded_address}	recorded_site	real_again	message_id	body	604800	\N	\N	\N	2026-12-31 02:22:46.839369+00	\N	\N	\N	\N	2	t	\N	\N
2	real	\N	{recorded_node,recorded_address}	recorded_site	real	message_id	body	604800	\N	\N	\N	2026-12-31 02:22:46.886249+00	\N	\N	\N	\N	2	t	\N	\N
3	marked	\N	{recorded_node,recorded_address}	recorded_site	marked	message_id	body	604800	\N	\N	\N	2026-12-31 02:22:52.01602+00	\N	\N	\N	\N	2	t	\N	\N
4	unmarked	\N	{recorded_node,recorded_address}	recorded_site	unmarked	message_id	body	604800	\N	\N	\N	2026-12-31 02:22:53.439483+00	\N	\N	\N	\N	2	t	\N	\N
5	undecided	\N	{recorded_node,recorded_address}	recorded_site	undecided	message_id	body	604800	\N	\N	\N	2026-12-31 02:22:55.025884+00	\N	\N	\N	\N	2	t	\N	\N
6	jobs	\N	\N			claim()	body	0	\N	\N	\N	2026-12-31 02:22:57.035559+00	\N	\N	\N	\N	2	t	\N	\N
7	limited	\N	{recorded_node,recorded_address}	recorded_site	limited	message_id	body	604800	\N	\N	\N	2026-12-31 02:22:59.761472+00	\N	\N	\N	\N	2	t	\N	\N
8	held	\N	{recorded_node,recorded_address}	recorded_site	held	message_id	body	604800	\N	\N	\N	2026-12-31 02:23:01.281641+00	\N	\N	\N	\N	2	t	\N	\N
9	trying	\N	{recorded_node,recorded_address}	recorded_site	trying	message_id	body	604800	\N	\N	\N	2026-12-31 02:23:02.770587+00	\N	\N	\N	\N	2	t	\N	\N
10	alone	\N	{recorded_node,recorded_address}	recorded_site	alone	message_id	body	604800	\N	\N	\N	2026-12-31 02:23:05.711501+00	\N	\N	\N	\N	2	t	\N	\N
11	batched	\N	{recorded_node,recorded_address}	recorded_site	batched	message_id	body	604800	\N	\N	\N	2026-12-31 02:23:11.685988+00	\N	\N	\N	\N	2	t	\N	\N
12	turns	\N	{recorded_node,recorded_address}	recorded_site	turns	message_id	body	604800	\N	\N	\N	2026-12-31 02:23:15.83087+00	\N	\N	\N	\N	2	t	\N	\N
13	quiet	\N	{recorded_node,recorded_address}	recorded_site	quiet	message_id	body	604800	\N	\N	\N	2026-12-31 02:23:21.137784+00	\N	\N	\N	\N	2	t	\N	\N
14	quiet_versions	\N	{recorded_node,recorded_address}	recorded_site	quiet_versions	message_id	body	604800	\N	\N	\N	2026-12-31 02:23:21.223123+00	\N	\N	\N	\N	2	t	\N	\N
15	released	\N	{recorded_node,recorded_address}	recorded_site	released	message_id	body	604800	\N	\N	\N	2026-12-31 02:23:22.294542+00	\N	\N	\N	\N	2	t	\N	\N
16	replaced	\N	{recorded_node,recorded_address}	recorded_site	replaced	message_id	body	604800	\N	\N	\N	2026-12-31 02:23:25.366457+00	\N	\N	\N	\N	2	t	\N	\N
17	unanswered	\N	{recorded_node,recorded_address}	recorded_site	unanswered	message_id	body	604800	\N	\N	\N	2026-12-31 02:23:30.14367+00	\N	\N	\N	\N	2	t	\N	\N
25	single_none	\N	{recorded_node,recorded_address}	recorded_site	single_none	header:a	none	604800	\N	\N	\N	2026-12-31 02:23:52.529063+00	\N	\N	\N	\N	2	t	\N	\N
18	called	\N	{recorded_node,recorded_address}	recorded_site	called	header:a	body	604800	\N	\N	\N	2026-12-31 02:23:34.845329+00	2026-12-31 02:23:35.445651+00	\N	\N	\N	2	t	2026-12-31 02:23:35.445651+00	\N
19	rollout	\N	{recorded_node,recorded_address}	recorded_site	rollout	message_id	body	604800	\N	\N	\N	2026-12-31 02:23:36.711812+00	\N	\N	\N	\N	2	t	\N	\N
20	kept	\N	{recorded_node,recorded_address}	recorded_site	kept	message_id	body	604800	\N	\N	\N	2026-12-31 02:23:37.790854+00	\N	\N	\N	\N	2	t	\N	\\x6865616465723a6b696e640062726965660063006d6573736167655f696400626f6479006865616465723a6b696e6400706c61696e0063006d6573736167655f696400626f6479006865616465723a6b696e6400707269766174650063006d6573736167655f696400626f647900
21	sender	\N	{recorded_node,recorded_address}	recorded_site	sender	message_id	body	604800	\N	\N	\N	2026-12-31 02:23:40.741981+00	\N	\N	\N	\N	2	t	\N	\N
22	replayed	\N	{recorded_node,recorded_address}	recorded_site	replayed	message_id	body	604800	\N	\N	\N	2026-12-31 02:23:43.732538+00	\N	\N	\N	\N	2	t	\N	\N
23	stopped	\N	{recorded_node,recorded_address}	recorded_site	stopped	message_id	body	604800	\N	\N	\N	2026-12-31 02:23:45.152538+00	\N	\N	\N	\N	2	t	\N	\N
24	rejected	\N	{recorded_node,recorded_address}	recorded_site	rejected	message_id	body	604800	\N	\N	\N	2026-12-31 02:23:49.202352+00	\N	\N	\N	\N	2	t	\N	\N
26	single_fields	\N	{recorded_node,recorded_address}	recorded_site	single_fields	header:a	header:amount,header:absent	604800	\N	\N	\N	2026-12-31 02:23:52.552017+00	\N	\N	\N	\N	2	t	\N	\N
27	single_body	\N	{recorded_node,recorded_address}	recorded_site	single_body	header:a	body	604800	\N	\N	\N	2026-12-31 02:23:52.561456+00	\N	\N	\N	\N	2	t	\N	\N
28	list_body	\N	{recorded_node,recorded_address}	recorded_site	list_body	header:a,header:b	body	604800	\N	\N	\N	2026-12-31 02:23:58.770259+00	\N	\N	\N	\N	2	t	\N	\N
29	list_fields	\N	{recorded_node,recorded_address}	recorded_site	list_fields	header:a,header:b	header:amount,header:absent	604800	\N	\N	\N	2026-12-31 02:23:58.814875+00	\N	\N	\N	\N	2	t	\N	\N
30	list_none	\N	{recorded_node,recorded_address}	recorded_site	list_none	header:a,header:b	none	604800	\N	\N	\N	2026-12-31 02:23:58.842381+00	\N	\N	\N	\N	2	t	\N	\N
31	event_none	\N	{recorded_node,recorded_address}	recorded_site	event_none	cloudevents	none	604800	\N	\N	\N	2026-12-31 02:24:08.938508+00	\N	\N	\N	\N	2	t	\N	\N
32	event_fields	\N	{recorded_node,recorded_address}	recorded_site	event_fields	cloudevents	header:amount,header:absent	604800	\N	\N	\N	2026-12-31 02:24:09.035539+00	\N	\N	\N	\N	2	t	\N	\N
33	event_body	\N	{recorded_node,recorded_address}	recorded_site	event_body	cloudevents	body	604800	\N	\N	\N	2026-12-31 02:24:09.065888+00	\N	\N	\N	\N	2	t	\N	\N
34	mixed_body	\N	{recorded_node,recorded_address}	recorded_site	mixed_body	header:a,header:b,body	body	604800	\N	\N	\N	2026-12-31 02:24:14.470242+00	\N	\N	\N	\N	2	t	\N	\N
35	mixed_none	\N	{recorded_node,recorded_address}	recorded_site	mixed_none	header:a,header:b,body	none	604800	\N	\N	\N	2026-12-31 02:24:14.516694+00	\N	\N	\N	\N	2	t	\N	\N
36	mixed_fields	\N	{recorded_node,recorded_address}	recorded_site	mixed_fields	header:a,header:b,body	header:amount,header:absent	604800	\N	\N	\N	2026-12-31 02:24:14.534079+00	\N	\N	\N	\N	2	t	\N	\N
37	body_body	\N	{recorded_node,recorded_address}	recorded_site	body_body	body	body	604800	\N	\N	\N	2026-12-31 02:24:21.135396+00	\N	\N	\N	\N	2	t	\N	\N
38	body_fields	\N	{recorded_node,recorded_address}	recorded_site	body_fields	body	header:amount,header:absent	604800	\N	\N	\N	2026-12-31 02:24:21.233229+00	\N	\N	\N	\N	2	t	\N	\N
39	body_none	\N	{recorded_node,recorded_address}	recorded_site	body_none	body	none	604800	\N	\N	\N	2026-12-31 02:24:21.238795+00	\N	\N	\N	\N	2	t	\N	\N
40	missing_none	\N	{recorded_node,recorded_address}	recorded_site	missing_none	header:a|missing=body	none	604800	\N	\N	\N	2026-12-31 02:24:23.794613+00	\N	\N	\N	\N	2	t	\N	\N
41	missing_body	\N	{recorded_node,recorded_address}	recorded_site	missing_body	header:a|missing=body	body	604800	\N	\N	\N	2026-12-31 02:24:23.858334+00	\N	\N	\N	\N	2	t	\N	\N
42	missing_fields	\N	{recorded_node,recorded_address}	recorded_site	missing_fields	header:a|missing=body	header:amount,header:absent	604800	\N	\N	\N	2026-12-31 02:24:23.912111+00	\N	\N	\N	\N	2	t	\N	\N
43	states	\N	{recorded_node,recorded_address}	recorded_site	states	message_id	body	604800	\N	\N	\N	2026-12-31 02:24:27.162282+00	\N	\N	\N	\N	2	t	\N	\N
44	hasty	\N	{recorded_node,recorded_address}	recorded_site	hasty	message_id	body	604800	\N	\N	\N	2026-12-31 02:24:30.519065+00	\N	\N	\N	\N	2	t	\N	\N
45	unkeyed	\N	{recorded_node,recorded_address}	recorded_site	unkeyed	header:a	body	604800	\N	\N	\N	2026-12-31 02:24:32.591482+00	\N	\N	\N	\N	2	t	\N	\N
46	keyless	\N	{recorded_node,recorded_address}	recorded_site	keyless	header:a	body	604800	\N	\N	\N	2026-12-31 02:24:32.645246+00	\N	\N	\N	\N	2	t	\N	\N
47	rivals	\N	{recorded_node,recorded_address}	recorded_site	rivals	message_id	body	604800	\N	\N	\N	2026-12-31 02:24:33.650461+00	\N	\N	\N	\N	2	t	\N	\N
48	keep_1d	\N	{recorded_node,recorded_address}	recorded_site	keep_1d	message_id	body	86400	\N	\N	\N	2026-12-31 02:24:34.907971+00	\N	\N	\N	\N	2	t	\N	\N
50	keep_30d	\N	{recorded_node,recorded_address}	recorded_site	keep_30d	message_id	body	2592000	\N	\N	\N	2026-12-31 02:24:34.964894+00	\N	\N	\N	\N	2	t	\N	\N
49	keep_forever	\N	{recorded_node,recorded_address}	recorded_site	keep_forever	message_id	body	0	\N	\N	\N	2026-12-31 02:24:34.963637+00	\N	\N	\N	\N	2	t	\N	\N
51	dead	\N	{recorded_node,recorded_address}	recorded_site	dead	message_id	body	604800	default	dead_letters	fixed	2026-12-31 02:24:36.141714+00	\N	\N	\N	\N	2	t	\N	\N
52	dead_own	\N	{recorded_node,recorded_address}	recorded_site	dead_own	message_id	body	604800	default	dead_own_letters	\N	2026-12-31 02:24:36.180607+00	\N	\N	\N	\N	2	t	\N	\N
53	old_name	\N	{recorded_node,recorded_address}	recorded_site	renamed	message_id	body	604800	default	renamed_letters	fixed	2026-12-31 02:24:37.667553+00	\N	\N	\N	\N	2	t	\N	\N
54	shared	\N	\N	recorded_site	left	message_id	body	604800	\N	\N	\N	2026-12-31 02:24:39.138478+00	\N	\N	\N	\N	2	f	\N	\N
55	ended	\N	{recorded_node,recorded_address}	recorded_site	ended	message_id	body	604800	\N	\N	\N	2026-12-31 02:24:40.926827+00	\N	\N	\N	\N	2	t	\N	\N
56	ended_often	\N	{recorded_node,recorded_address}	recorded_site	ended_often	message_id	body	604800	\N	\N	\N	2026-12-31 02:24:42.977839+00	\N	\N	\N	\N	2	t	\N	\N
57	performed	\N	{recorded_node,recorded_address}	recorded_site	performed	message_id	body	604800	\N	\N	\N	2026-12-31 02:24:45.101079+00	\N	\N	\N	\N	2	t	\N	\N
58	outside	\N	{recorded_node,recorded_address}	recorded_site	outside	message_id	body	604800	\N	\N	\N	2026-12-31 02:24:45.153469+00	\N	\N	\N	\N	2	t	\N	\N
59	expired	\N	{recorded_node,recorded_address}	recorded_site	expired	message_id	body	604800	\N	\N	\N	2026-12-31 02:24:46.348518+00	\N	\N	\N	\N	2	t	\N	\N
60	bookings	\N	{recorded_node,recorded_address}	recorded_site	bookings	message_id	body	604800	\N	\N	\N	2026-12-31 02:24:47.417449+00	\N	\N	\N	\N	2	t	\N	\N
61	versions	\N	{recorded_node,recorded_address}	recorded_site	versions	message_id	body	604800	\N	\N	\N	2026-12-31 02:24:47.514913+00	\N	\N	\N	\N	2	t	\N	\N
62	stream	\N	{recorded_node,recorded_address}	recorded_site	stream	message_id	body	604800	\N	\N	\N	2026-12-31 02:24:48.706541+00	\N	\N	\N	\N	2	t	\N	\N
63	operated	\N	{recorded_node,recorded_address}	recorded_site	operated	message_id	body	604800	\N	\N	\N	2026-12-31 02:24:50.288577+00	\N	\N	\N	\N	2	t	\N	\N
68	unrouted	\N	{recorded_node,recorded_address}	recorded_site	unrouted	message_id	body	604800	\N	\N	\N	2026-12-31 02:24:53.673069+00	\N	\N	\N	\N	2	t	\N	\\x6865616465723a6b696e64006e6f6973650069006d6573736167655f696400626f6479006865616465723a6b696e64006f776e006f006865616465723a6e616d6500626f6479006865616465723a6b696e64007368617265640063006d6573736167655f696400626f647900
64	paused	\N	{recorded_node,recorded_address}	recorded_site	paused	message_id	body	604800	\N	\N	\N	2026-12-31 02:24:50.424206+00	\N	2026-12-31 02:24:50.942759+00	ann as role recorded_site	a table is changed	2	t	\N	\N
65	job	\N	\N			claim()	body	2592000	\N	\N	\N	2026-12-31 02:24:51.24162+00	\N	\N	\N	\N	2	t	\N	\N
66	asked	\N	{recorded_node,recorded_address}	recorded_site	asked	message_id	body	604800	\N	\N	\N	2026-12-31 02:24:51.551268+00	\N	\N	\N	\N	2	t	\N	\N
67	delayed	\N	{recorded_node,recorded_address}	recorded_site	delayed	message_id	body	604800	\N	\N	\N	2026-12-31 02:24:52.814318+00	\N	\N	\N	\N	2	t	\N	\N
75	idempotent	\N	{recorded_node,recorded_address}	recorded_site	idempotent	message_id	body	604800	\N	\N	\N	2026-12-31 02:25:00.991787+00	\N	\N	\N	\N	2	t	\N	\N
69	routed	\N	{recorded_node,recorded_address}	recorded_site	routed	message_id	body	604800	\N	\N	\N	2026-12-31 02:24:53.717012+00	\N	\N	\N	\N	2	t	\N	\\x6865616465723a6b696e64006e6f6973650069006d6573736167655f696400626f6479006865616465723a6b696e64006f776e006f006865616465723a6e616d6500626f6479006865616465723a6b696e64007368617265640063006d6573736167655f696400626f647900
70	copies	\N	{recorded_node,recorded_address}	recorded_site	copies	message_id	header:amount	604800	\N	\N	\N	2026-12-31 02:24:54.75493+00	\N	\N	\N	\N	2	t	\N	\N
71	sent_again	\N	{recorded_node,recorded_address}	recorded_site	sent_again	message_id	body	604800	\N	\N	\N	2026-12-31 02:24:55.337547+00	\N	\N	\N	\N	2	t	\N	\N
72	revised	\N	{recorded_node,recorded_address}	recorded_site	revised	message_id	body	604800	\N	\N	\N	2026-12-31 02:24:56.095079+00	\N	\N	\N	\N	2	t	\N	\N
76	repeated	\N	{recorded_node,recorded_address}	recorded_site	repeated	message_id	body	604800	\N	\N	\N	2026-12-31 02:25:05.729496+00	\N	\N	\N	\N	2	t	\N	\N
73	rekeyed	\N	{recorded_node,recorded_address}	recorded_site	rekeyed	header:a	body	604800	\N	\N	\N	2026-12-31 02:25:00.488083+00	2026-12-31 02:25:00.735408+00	\N	\N	\N	2	t	2026-12-31 02:25:00.735408+00	\N
74	calls	\N	{recorded_node,recorded_address}	recorded_site	calls	message_id	body	604800	\N	\N	\N	2026-12-31 02:25:00.959875+00	\N	\N	\N	\N	2	t	\N	\N
78	was_freed	\N	{recorded_node,recorded_address}	recorded_site	freed	message_id	body	604800	\N	\N	\N	2026-12-31 02:25:13.151608+00	\N	\N	\N	\N	2	t	\N	\N
77	was_former	\N	{recorded_node,recorded_address}	recorded_site	former	message_id	body	604800	\N	\N	\N	2026-12-31 02:25:08.371677+00	\N	\N	\N	\N	2	t	\N	\N
80	from_time	\N	{recorded_node,recorded_address}	recorded_site	from_time	message_id	body	604800	\N	\N	\N	2026-12-31 02:25:19.574116+00	\N	\N	\N	\N	2	t	\N	\N
79	attempts	\N	{recorded_node,recorded_address}	recorded_site	attempts	message_id	body	604800	\N	\N	\N	2026-12-31 02:25:18.521952+00	\N	\N	\N	\N	2	t	\N	\N
81	from_end	\N	{recorded_node,recorded_address}	recorded_site	from_end	message_id	body	604800	\N	\N	\N	2026-12-31 02:25:19.665508+00	\N	\N	\N	\N	2	t	\N	\N
\.

COPY messaging.consumer_entry (consumer, entry, cluster, places, vhost, queue, dead_letter_broker, dead_letter_exchange, dead_letter_routing_key) FROM stdin;
54	left	\N	{recorded_node,recorded_address}	recorded_site	left	default	left_letters	\N
53	new_name	\N	{recorded_node,recorded_address}	recorded_site	renamed	default	renamed_letters	fixed
54	right	\N	{recorded_node,recorded_address}	recorded_site	right	default	right_letters	\N
\.

COPY messaging.due_batch (consumer, id, rules, taken_at, until, parked, tokens, groups, spacing) FROM stdin;
11	4352562938929969467	10	2026-12-31 02:23:15.154833+00	2026-12-31 02:33:55.154833+00	{38,39,40,41}	{104,106,108,110}	\N	\N
12	6610380522374437469	11	2026-12-31 02:23:20.18054+00	2026-12-31 02:34:00.18054+00	{54,55,56,57}	{138,140,142,144}	{"\\\\x013130","\\\\x0137","\\\\x0138","\\\\x0139"}	00:00:01
\.

COPY messaging.entity (version, consumer, entity, rule) FROM stdin;
5	20	\\x01756e706172746974696f6e6564	header:entity header:version
5	20	\\x0162726965665f756e706172746974696f6e6564	header:entity header:version
5	20	\\x01646f6e65	header:entity header:version
5	20	\\x0172657472696564	header:entity header:version
5	20	\\x0170726976617465	header:entity header:version
5	20	\\x016272696566	header:entity header:version
5	20	\\x01657261736564	header:entity header:version
5	61	\\x0165	header:entity header:version
1	20	\\x016c617374	header:entity header:version
\.

COPY messaging.group_limit (consumer, name, free_at, hold_ms, begun) FROM stdin;
7	\\x0161	2026-12-31 03:23:00.076922+00	\N	\N
7	\\x	2026-12-31 03:23:00.348037+00	\N	\N
8	\\x0161	2026-12-31 03:23:01.757633+00	1000	0
9	\\x0161	2026-12-31 02:23:04.783941+00	1000	1
12	\\x0130	2026-12-31 02:23:21.023525+00	\N	\N
12	\\x0131	2026-12-31 02:23:21.082098+00	\N	\N
12	\\x0133	2026-12-31 02:23:21.106636+00	\N	\N
12	\\x0132	2026-12-31 02:23:21.106636+00	\N	\N
12	\\x0135	2026-12-31 02:23:21.141243+00	\N	\N
12	\\x0136	2026-12-31 02:23:21.141243+00	\N	\N
12	\\x0134	2026-12-31 02:23:21.141243+00	\N	\N
12	\\x0139	2026-12-31 02:23:21.160838+00	\N	\N
12	\\x0138	2026-12-31 02:23:21.160838+00	\N	\N
12	\\x013130	2026-12-31 02:23:21.160838+00	\N	\N
12	\\x0137	2026-12-31 02:23:21.160838+00	\N	\N
\.

COPY messaging.group_turn (at, rules, name) FROM stdin;
2026-12-31 03:23:00.076922+00	6	\\x0161
2026-12-31 03:23:00.348037+00	6	\\x
2026-12-31 03:23:01.757633+00	7	\\x0161
2026-12-31 02:23:20+00	11	\\x013131
2026-12-31 02:23:20+00	11	\\x013132
2026-12-31 02:23:20+00	11	\\x013133
2026-12-31 02:23:20+00	11	\\x013134
2026-12-31 02:23:20+00	11	\\x013135
2026-12-31 02:34:00.03914+00	11	\\x0130
2026-12-31 02:34:00.03914+00	11	\\x0130
2026-12-31 02:23:20.069651+00	11	\\x0130
2026-12-31 02:34:00.101702+00	11	\\x0131
2026-12-31 02:34:00.101702+00	11	\\x0131
2026-12-31 02:23:20.105439+00	11	\\x0131
\.

COPY messaging.history (id, at, finished_at, expires_at, parked_at, erased_at, replay_of, replay, consumer, rules, attempts, has_omitted, outcome, route, host, message_id, key, entity, group_name, terms, exchange, routing_key, properties, body) FROM stdin;
7	2026-12-31 02:23:38.234754+00	2026-12-31 02:23:38.239755+00	2026-12-31 03:30:00+00	2026-12-31 02:23:38.218+00	\N	\N	\N	20	21	1	f	done	brief	recorded_host	\N	\\x016b6570742e62726965665f756e706172746974696f6e6564	\N	\\x0167	{:key=kept.brief_unpartitioned,order=17,customer=ann}	\\x	\\x6b657074	\\xa8c00a746578742f706c61696e00000179046e616d6553000000186b6570742e62726965665f756e706172746974696f6e6564046b696e645300000005627269656606656e74697479530000001362726965665f756e706172746974696f6e65640776657273696f6e5300000001350567726f7570530000000167056f7264657253000000023137067365637265745300000004343731310774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e6572620704186b6570742e62726965665f756e706172746974696f6e6564000000005f5e1000	\\x7b22637573746f6d6572223a2022616e6e222c202263617264223a20227365637265742034373131227d
\.

COPY messaging.history_count (step_s, consumer, at, expires_at, done, skipped, retried, sent, took) FROM stdin;
86400	14	2026-12-31 00:00:00+00	2027-02-01 00:00:00+00	0	4	0	0	00:00:00
60	14	2026-12-31 02:23:00+00	2027-01-02 02:23:00+00	0	4	0	0	00:00:00
60	13	2026-12-31 02:23:00+00	2027-01-02 02:23:00+00	0	1	0	0	00:00:00
86400	13	2026-12-31 00:00:00+00	2027-02-01 00:00:00+00	0	1	0	0	00:00:00
3600	13	2026-12-31 02:00:00+00	2027-02-01 00:00:00+00	0	1	0	0	00:00:00
3600	14	2026-12-31 02:00:00+00	2027-02-01 00:00:00+00	0	4	0	0	00:00:00
60	20	2026-12-31 02:23:00+00	2027-01-02 02:23:00+00	7	1	1	0	00:00:00.092037
86400	21	2026-12-31 00:00:00+00	2027-02-01 00:00:00+00	3	0	0	4	00:00:00.121412
60	21	2026-12-31 02:23:00+00	2027-01-02 02:23:00+00	3	0	0	4	00:00:00.121412
3600	22	2026-12-31 02:00:00+00	2027-02-01 00:00:00+00	6	0	0	0	00:00:00.069365
86400	22	2026-12-31 00:00:00+00	2027-02-01 00:00:00+00	6	0	0	0	00:00:00.069365
3600	21	2026-12-31 02:00:00+00	2027-02-01 00:00:00+00	3	0	0	4	00:00:00.121412
60	22	2026-12-31 02:23:00+00	2027-01-02 02:23:00+00	6	0	0	0	00:00:00.069365
86400	24	2026-12-31 00:00:00+00	2027-02-01 00:00:00+00	1	0	0	0	00:00:00.010612
86400	23	2026-12-31 00:00:00+00	2027-02-01 00:00:00+00	6	0	0	0	00:00:01.804598
3600	24	2026-12-31 02:00:00+00	2027-02-01 00:00:00+00	1	0	0	0	00:00:00.010612
60	24	2026-12-31 02:23:00+00	2027-01-02 02:23:00+00	1	0	0	0	00:00:00.010612
60	23	2026-12-31 02:23:00+00	2027-01-02 02:23:00+00	6	0	0	0	00:00:01.804598
3600	23	2026-12-31 02:00:00+00	2027-02-01 00:00:00+00	6	0	0	0	00:00:01.804598
60	20	2026-12-31 02:25:00+00	2027-01-02 02:25:00+00	1	0	0	0	00:00:00.01809
3600	20	2026-12-31 02:00:00+00	2027-02-01 00:00:00+00	8	1	1	0	00:00:00.110127
86400	20	2026-12-31 00:00:00+00	2027-02-01 00:00:00+00	8	1	1	0	00:00:00.110127
\.

COPY messaging.history_cursor (is_only, id) FROM stdin;
t	37
\.

COPY messaging.history_gap (after, ids, writers) FROM stdin;
35	{[36,37)}	{4/7020}
\.

COPY messaging.history_until_20261231_033000 (id, at, finished_at, expires_at, parked_at, erased_at, replay_of, replay, consumer, rules, attempts, has_omitted, outcome, route, host, message_id, key, entity, group_name, terms, exchange, routing_key, properties, body) FROM stdin;
12	2026-12-31 02:23:39.432333+00	2026-12-31 02:23:39.441664+00	2026-12-31 03:30:00+00	2026-12-31 02:23:39.421+00	\N	\N	\N	20	21	1	f	done	brief	recorded_host	\N	\\x016b6570742e6272696566	\N	\\x0167	{:key=kept.brief,order=17,customer=ann}	\\x	\\x6b657074	\\xa8c00a746578742f706c61696e0000015d046e616d65530000000a6b6570742e6272696566046b696e645300000005627269656606656e74697479530000000562726965660776657273696f6e5300000001350567726f7570530000000167056f7264657253000000023137067365637265745300000004343731310774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040a6b6570742e6272696566000000005f5e1000	\\x7b22637573746f6d6572223a2022616e6e222c202263617264223a20227365637265742034373131227d
\.

COPY messaging.history_until_20261231_033730 (id, at, finished_at, expires_at, parked_at, erased_at, replay_of, replay, consumer, rules, attempts, has_omitted, outcome, route, host, message_id, key, entity, group_name, terms, exchange, routing_key, properties, body) FROM stdin;
\.

COPY messaging.history_until_20270201_000000 (id, at, finished_at, expires_at, parked_at, erased_at, replay_of, replay, consumer, rules, attempts, has_omitted, outcome, route, host, message_id, key, entity, group_name, terms, exchange, routing_key, properties, body) FROM stdin;
1	2026-12-31 02:23:21.525167+00	2026-12-31 02:23:21.525167+00	2027-02-01 00:00:00+00	2026-12-31 02:23:21.389611+00	\N	\N	\N	13	12	0	f	superseded	\N	\N	\N	\\x0171756965742e31	\N	\N	{:key=quiet.1}	\\x	\\x7175696574	\\x20800000001e046e616d65530000000771756965742e3106656e746974795300000001610771756965742e31	\\x626f64792000ff
2	2026-12-31 02:23:21.601966+00	2026-12-31 02:23:21.601966+00	2027-02-01 00:00:00+00	2026-12-31 02:23:21.589187+00	\N	\N	\N	14	13	0	f	superseded	\N	\N	\N	\\x01612e3230	\N	\N	{:key=a.20}	\\x	\\x71756965745f76657273696f6e73	\\x20800000002a046e616d655300000004612e323006656e746974795300000001610776657273696f6e5300000002323004612e3230	\\x626f64792000ff
3	2026-12-31 02:23:21.629636+00	2026-12-31 02:23:21.629636+00	2027-02-01 00:00:00+00	2026-12-31 02:23:21.5173+00	\N	\N	\N	14	13	0	f	superseded	\N	\N	\N	\\x01612e3130	\N	\N	{:key=a.10}	\\x	\\x71756965745f76657273696f6e73	\\x20800000002a046e616d655300000004612e313006656e746974795300000001610776657273696f6e5300000002313004612e3130	\\x626f64792000ff
4	2026-12-31 02:23:21.631518+00	2026-12-31 02:23:21.631518+00	2027-02-01 00:00:00+00	2026-12-31 02:23:21.589261+00	\N	\N	\N	14	13	0	f	superseded	\N	\N	\N	\\x01622e3230	\N	\N	{:key=b.20}	\\x	\\x71756965745f76657273696f6e73	\\x20800000002a046e616d655300000004622e323006656e746974795300000001620776657273696f6e5300000002323004622e3230	\\x626f64792000ff
5	2026-12-31 02:23:21.641199+00	2026-12-31 02:23:21.641199+00	2027-02-01 00:00:00+00	2026-12-31 02:23:21.589217+00	\N	\N	\N	14	13	0	f	superseded	\N	\N	\N	\\x01622e3130	\N	\N	{:key=b.10}	\\x	\\x71756965745f76657273696f6e73	\\x20800000002a046e616d655300000004622e313006656e746974795300000001620776657273696f6e5300000002313004622e3130	\\x626f64792000ff
14	2026-12-31 02:23:40.960104+00	2026-12-31 02:23:40.960104+00	2027-02-01 00:00:00+00	\N	\N	\N	\N	21	\N	\N	f	sent	\N	\N	fbd67fcb-f6dd-8147-8b3a-2c9495b285bf	\N	\N	\N	{:cause=sender.sent,:from=sender}	\\x64656c697665726564	\\x6e657874	\N	\N
17	2026-12-31 02:23:41.060823+00	2026-12-31 02:23:41.060823+00	2027-02-01 00:00:00+00	\N	\N	\N	\N	21	\N	\N	f	sent	\N	\N	74a17ae9-a16e-8682-837e-803b4cb29f27	\N	\N	\N	{:cause=sender.waits,:from=sender}	\\x666f6c6c6f775f757073	\\x6e657874	\N	\N
18	2026-12-31 02:23:41.075403+00	2026-12-31 02:23:41.075403+00	2027-02-01 00:00:00+00	\N	\N	\N	\N	21	\N	\N	f	sent	\N	\N	64c04dec-8272-458a-9d87-599cfb5ddd7d	\N	\N	\N	{:cause=sender.waits,:from=sender}	\\x666f6c6c6f775f757073	\\x6c617465	\N	\N
15	2026-12-31 02:23:40.989802+00	2026-12-31 02:23:41.191019+00	2027-02-01 00:00:00+00	\N	\N	\N	\N	21	\N	\N	f	cancelled	\N	\N	dc6670f5-7d28-4c84-aadc-42134185adef	\N	\N	\N	{:cause=sender.sent,:from=sender}	\\x666f6c6c6f775f757073	\\x6c617465	\N	\N
20	2026-12-31 02:23:43.020742+00	2026-12-31 02:23:43.020742+00	2027-02-01 00:00:00+00	\N	\N	\N	1	21	\N	\N	f	withheld	\N	\N	0a23c131-8546-8773-8f51-c935f2f9d87f	\N	\N	\N	{:cause=sender.sent,:from=sender}	\\x64656c697665726564	\\x6e657874	\N	\N
21	2026-12-31 02:23:43.02246+00	2026-12-31 02:23:43.02246+00	2027-02-01 00:00:00+00	\N	\N	\N	1	21	\N	\N	f	withheld	\N	\N	4ca9867d-a144-4bcc-a9f8-b01c1c8098b6	\N	\N	\N	{:cause=sender.sent,:from=sender}	\\x666f6c6c6f775f757073	\\x6c617465	\N	\N
6	2026-12-31 02:23:38.156077+00	2026-12-31 02:23:38.18006+00	2027-02-01 00:00:00+00	2026-12-31 02:23:38.088+00	\N	\N	\N	20	21	1	f	done	plain	recorded_host	\N	\\x016b6570742e756e706172746974696f6e6564	\N	\\x0167	{:key=kept.unpartitioned,order=17,customer=ann}	\\x	\\x6b657074	\\xa8c00a746578742f706c61696e0000016d046e616d6553000000126b6570742e756e706172746974696f6e6564046b696e645300000005706c61696e06656e74697479530000000d756e706172746974696f6e65640776657273696f6e5300000001350567726f7570530000000167056f7264657253000000023137067365637265745300000004343731310774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e6572620704126b6570742e756e706172746974696f6e6564000000005f5e1000	\\x7b22637573746f6d6572223a2022616e6e222c202263617264223a20227365637265742034373131227d
13	2026-12-31 02:23:39.4915+00	2026-12-31 02:23:39.497964+00	2027-02-01 00:00:00+00	2026-12-31 02:23:39.484+00	2026-12-31 02:23:39.891044+00	\N	\N	20	21	1	f	done	plain	recorded_host	\N	\\x016b6570742e657261736564	\N	\N	{:key=kept.erased}	\\x	\N	\N	\N
36	2026-12-31 02:25:19.80389+00	2026-12-31 02:25:19.80389+00	2027-02-01 00:00:00+00	\N	\N	\N	\N	21	\N	\N	f	sent	\N	\N	1c3f32e2-94c0-4e5a-a3de-d5f9c7db292e	\N	\N	\N	{:cause=late,:from=sender}	\\x64656c697665726564	\\x6c617465	\N	\N
8	2026-12-31 02:23:39.098928+00	2026-12-31 02:23:39.127015+00	2027-02-01 00:00:00+00	2026-12-31 02:23:39.011+00	\N	\N	\N	20	21	1	f	done	plain	recorded_host	\N	\\x016b6570742e646f6e65	\N	\\x0167	{:key=kept.done,order=17,customer=ann}	\\x	\\x6b657074	\\xa8c00a746578742f706c61696e0000015b046e616d6553000000096b6570742e646f6e65046b696e645300000005706c61696e06656e746974795300000004646f6e650776657273696f6e5300000001350567726f7570530000000167056f7264657253000000023137067365637265745300000004343731310774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e6572620704096b6570742e646f6e65000000005f5e1000	\\x7b22637573746f6d6572223a2022616e6e222c202263617264223a20227365637265742034373131227d
9	2026-12-31 02:23:39.177803+00	2026-12-31 02:23:39.184345+00	2027-02-01 00:00:00+00	2026-12-31 02:23:39.165+00	\N	\N	\N	20	21	1	f	stale	plain	recorded_host	\N	\\x016b6570742e7374616c65	\N	\\x0167	{:key=kept.stale,order=17,customer=ann}	\\x	\\x6b657074	\\xa8c00a746578742f706c61696e0000015c046e616d65530000000a6b6570742e7374616c65046b696e645300000005706c61696e06656e746974795300000004646f6e650776657273696f6e5300000001340567726f7570530000000167056f7264657253000000023137067365637265745300000004343731310774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040a6b6570742e7374616c65000000005f5e1000	\\x7b22637573746f6d6572223a2022616e6e222c202263617264223a20227365637265742034373131227d
10	2026-12-31 02:23:39.29916+00	2026-12-31 02:23:39.304508+00	2027-02-01 00:00:00+00	2026-12-31 02:23:39.227+00	\N	\N	\N	20	21	2	f	done	plain	recorded_host	\N	\\x016b6570742e72657472696564	\N	\\x0167	{:key=kept.retried,order=17,customer=ann}	\\x	\\x6b657074	\\xa8c00a746578742f706c61696e00000170046e616d65530000000c6b6570742e72657472696564046b696e645300000005706c61696e06656e746974795300000007726574726965640776657273696f6e5300000001350567726f7570530000000167056f726465725300000002313706736563726574530000000434373131056661756c7453000000046f6e63650774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040c6b6570742e72657472696564000000005f5e1000	\\x7b22637573746f6d6572223a2022616e6e222c202263617264223a20227365637265742034373131227d
11	2026-12-31 02:23:39.367159+00	2026-12-31 02:23:39.380982+00	2027-02-01 00:00:00+00	2026-12-31 02:23:39.353+00	\N	\N	\N	20	21	1	t	done	private	recorded_host	\N	\\x016b6570742e70726976617465	\N	\\x0167	{:key=kept.private,order=17,customer=ann}	\\x	\\x6b657074	\\xa8c00a746578742f706c61696e00000153046e616d65530000000c6b6570742e70726976617465046b696e6453000000077072697661746506656e746974795300000007707269766174650776657273696f6e5300000001350567726f7570530000000167056f72646572530000000231370774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040c6b6570742e70726976617465000000005f5e1000	\\x7b22637573746f6d6572223a2022616e6e222c202263617264223a206e756c6c7d
16	2026-12-31 02:23:40.932421+00	2026-12-31 02:23:41.00127+00	2027-02-01 00:00:00+00	\N	\N	\N	\N	21	22	1	f	done	\N	recorded_host	\N	\\x0173656e6465722e73656e74	\N	\N	{:key=sender.sent,order=17}	\\x	\\x73656e646572	\\x208000000033046e616d65530000000b73656e6465722e73656e7402746f530000000964656c697665726564056f72646572530000000231370b73656e6465722e73656e74	\\x626f64792000ff
19	2026-12-31 02:23:41.056965+00	2026-12-31 02:23:41.07605+00	2027-02-01 00:00:00+00	\N	\N	\N	\N	21	22	1	f	done	\N	recorded_host	\N	\\x0173656e6465722e7761697473	\N	\N	{:key=sender.waits,order=18}	\\x	\\x73656e646572	\\x208000000035046e616d65530000000c73656e6465722e776169747302746f530000000a666f6c6c6f775f757073056f72646572530000000231380c73656e6465722e7761697473	\\x626f64792000ff
22	2026-12-31 02:23:42.989731+00	2026-12-31 02:23:43.023209+00	2027-02-01 00:00:00+00	2026-12-31 02:23:41.549+00	\N	16	1	21	22	1	f	done	\N	recorded_host	\N	\\x0173656e6465722e73656e74	\N	\N	{:key=sender.sent,:replays=16,order=17}	\\x	\\x73656e646572	\\x208000000033046e616d65530000000b73656e6465722e73656e7402746f530000000964656c697665726564056f72646572530000000231370b73656e6465722e73656e74	\\x626f64792000ff
23	2026-12-31 02:23:43.859887+00	2026-12-31 02:23:43.885644+00	2027-02-01 00:00:00+00	\N	\N	\N	\N	22	23	1	f	done	\N	recorded_host	\N	\\x017265706c617965642e30	\\x0130	\N	{:key=replayed.0,order=replayed.0}	\\x	\\x7265706c61796564	\\x208000000036046e616d65530000000a7265706c617965642e30056f72646572530000000a7265706c617965642e3006656e746974795300000001300a7265706c617965642e30	\\x626f64792000ff
24	2026-12-31 02:23:43.933757+00	2026-12-31 02:23:43.948638+00	2027-02-01 00:00:00+00	\N	\N	\N	\N	22	23	1	f	done	\N	recorded_host	\N	\\x017265706c617965642e31	\\x0131	\N	{:key=replayed.1,order=replayed.1}	\\x	\\x7265706c61796564	\\x208000000036046e616d65530000000a7265706c617965642e31056f72646572530000000a7265706c617965642e3106656e746974795300000001310a7265706c617965642e31	\\x626f64792000ff
25	2026-12-31 02:23:44.005072+00	2026-12-31 02:23:44.012117+00	2027-02-01 00:00:00+00	\N	\N	\N	\N	22	23	1	f	done	\N	recorded_host	\N	\\x017265706c617965642e32	\\x0130	\N	{:key=replayed.2,order=replayed.2}	\\x	\\x7265706c61796564	\\x208000000036046e616d65530000000a7265706c617965642e32056f72646572530000000a7265706c617965642e3206656e746974795300000001300a7265706c617965642e32	\\x626f64792000ff
26	2026-12-31 02:23:44.073785+00	2026-12-31 02:23:44.083838+00	2027-02-01 00:00:00+00	\N	\N	\N	\N	22	23	1	f	done	\N	recorded_host	\N	\\x017265706c617965642e33	\\x0131	\N	{:key=replayed.3,order=replayed.3}	\\x	\\x7265706c61796564	\\x208000000036046e616d65530000000a7265706c617965642e33056f72646572530000000a7265706c617965642e3306656e746974795300000001310a7265706c617965642e33	\\x626f64792000ff
27	2026-12-31 02:23:44.133197+00	2026-12-31 02:23:44.138979+00	2027-02-01 00:00:00+00	\N	\N	\N	\N	22	23	1	f	done	\N	recorded_host	\N	\\x017265706c617965642e34	\\x0130	\N	{:key=replayed.4,order=replayed.4}	\\x	\\x7265706c61796564	\\x208000000036046e616d65530000000a7265706c617965642e34056f72646572530000000a7265706c617965642e3406656e746974795300000001300a7265706c617965642e34	\\x626f64792000ff
28	2026-12-31 02:23:44.195998+00	2026-12-31 02:23:44.201845+00	2027-02-01 00:00:00+00	\N	\N	\N	\N	22	23	1	f	done	\N	recorded_host	\N	\\x017265706c617965642e35	\\x0131	\N	{:key=replayed.5,order=replayed.5}	\\x	\\x7265706c61796564	\\x208000000036046e616d65530000000a7265706c617965642e35056f72646572530000000a7265706c617965642e3506656e746974795300000001310a7265706c617965642e35	\\x626f64792000ff
30	2026-12-31 02:23:45.645367+00	2026-12-31 02:23:45.891364+00	2027-02-01 00:00:00+00	\N	\N	\N	\N	23	24	1	f	done	\N	recorded_host	\N	\\x0173746f707065642e31	\N	\N	{:key=stopped.1,order=stopped.1}	\\x	\\x73746f70706564	\\x208000000034046e616d65530000000973746f707065642e31056f72646572530000000973746f707065642e3106656e746974795300000001310973746f707065642e31	\\x626f64792000ff
31	2026-12-31 02:23:45.92705+00	2026-12-31 02:23:46.209957+00	2027-02-01 00:00:00+00	\N	\N	\N	\N	23	24	1	f	done	\N	recorded_host	\N	\\x0173746f707065642e32	\N	\N	{:key=stopped.2,order=stopped.2}	\\x	\\x73746f70706564	\\x208000000034046e616d65530000000973746f707065642e32056f72646572530000000973746f707065642e3206656e746974795300000001300973746f707065642e32	\\x626f64792000ff
32	2026-12-31 02:23:46.266813+00	2026-12-31 02:23:46.588625+00	2027-02-01 00:00:00+00	\N	\N	\N	\N	23	24	1	f	done	\N	recorded_host	\N	\\x0173746f707065642e33	\N	\N	{:key=stopped.3,order=stopped.3}	\\x	\\x73746f70706564	\\x208000000034046e616d65530000000973746f707065642e33056f72646572530000000973746f707065642e3306656e746974795300000001310973746f707065642e33	\\x626f64792000ff
33	2026-12-31 02:23:46.606572+00	2026-12-31 02:23:46.943774+00	2027-02-01 00:00:00+00	\N	\N	\N	\N	23	24	1	f	done	\N	recorded_host	\N	\\x0173746f707065642e34	\N	\N	{:key=stopped.4,order=stopped.4}	\\x	\\x73746f70706564	\\x208000000034046e616d65530000000973746f707065642e34056f72646572530000000973746f707065642e3406656e746974795300000001300973746f707065642e34	\\x626f64792000ff
34	2026-12-31 02:23:46.995334+00	2026-12-31 02:23:47.261566+00	2027-02-01 00:00:00+00	\N	\N	\N	\N	23	24	1	f	done	\N	recorded_host	\N	\\x0173746f707065642e35	\N	\N	{:key=stopped.5,order=stopped.5}	\\x	\\x73746f70706564	\\x208000000034046e616d65530000000973746f707065642e35056f72646572530000000973746f707065642e3506656e746974795300000001310973746f707065642e35	\\x626f64792000ff
29	2026-12-31 02:23:45.264705+00	2026-12-31 02:23:45.615153+00	2027-02-01 00:00:00+00	\N	2026-12-31 02:23:48.361973+00	\N	\N	23	24	1	f	done	\N	recorded_host	\N	\\x0173746f707065642e30	\N	\N	{:key=stopped.0}	\\x	\N	\N	\N
35	2026-12-31 02:23:49.328996+00	2026-12-31 02:23:49.339608+00	2027-02-01 00:00:00+00	\N	\N	\N	\N	24	25	1	f	done	\N	recorded_host	\N	\\x0172656a65637465642e31	\N	\N	{:key=rejected.1}	\\x	\\x72656a6563746564	\\x208000000025046e616d65530000000a72656a65637465642e31056661756c74530000000672656a6563740a72656a65637465642e31	\\x626f64792000ff
37	2026-12-31 02:25:20.214861+00	2026-12-31 02:25:20.232951+00	2027-02-01 00:00:00+00	2026-12-31 02:25:20.171+00	\N	\N	\N	20	21	1	f	done	plain	recorded_host	\N	\\x016b6570742e6c617374	\N	\N	{:key=kept.last}	\\x	\\x6b657074	\\x208000000040046e616d6553000000096b6570742e6c617374046b696e645300000005706c61696e06656e7469747953000000046c6173740776657273696f6e530000000131096b6570742e6c617374	\\x626f64792000ff
\.

COPY messaging.in_progress (consumer, key, fingerprint, token, until, effect, result, content_type, revision, was_unknown, called_key, began_at, backend, entity_key, committed_at, is_undecided) FROM stdin;
2	\\x017265616c2e6661696c6564	\\x230de0a590d86dea22ece399de271dcbff	2542810844908770703	2026-12-31 02:22:48.505455+00	failed	\N	\N	0	f	\N	2026-12-31 02:22:47.804854+00	\N	\N	2026-12-31 02:22:48.402792+00	f
2	\\x017265616c2e7265747279	\\x230de0a590d86dea22ece399de271dcbff	2544497537835924381	2026-12-31 02:22:49.348001+00	denied	\N	\N	0	f	\N	2026-12-31 02:22:48.638308+00	\N	\N	2026-12-31 02:22:49.219045+00	f
2	\\x017265616c2e636f6d706c657465	\\x230de0a590d86dea22ece399de271dcbff	2915330781001484997	2026-12-31 02:22:50.039557+00	unknown	\N	\N	0	f	\N	2026-12-31 02:22:49.452996+00	\N	\N	2026-12-31 02:22:49.997725+00	f
72	\\x01756e6b6e6f776e	\\x230d34627e3242f2ca21f540951cb53766	3328199974081419131	2026-12-31 02:35:03.211197+00	none	\N	\N	237	f	\N	\N	\N	\N	\N	f
2	\\x017265616c2e696e636f6d706c657465	\\x230de0a590d86dea22ece399de271dcbff	2469204025843655079	2026-12-31 02:22:50.590126+00	unknown	\N	\N	0	f	\N	2026-12-31 02:22:50.145877+00	\N	\N	2026-12-31 02:22:50.558372+00	f
74	\\x0163616c6c732e64656c697665726564	\\x230de0a590d86dea22ece399de271dcbff	2488325874781782065	2026-12-31 02:35:08.067644+00	none	\N	\N	0	f	\N	\N	\N	\N	\N	f
1	\\x017265616c5f616761696e2e6b696c6c6564	\\x230de0a590d86dea22ece399de271dcbff	1841477246144248711	2026-12-31 02:22:51.079422+00	denied	\N	\N	0	f	\N	2026-12-31 02:22:50.683213+00	\N	\N	2026-12-31 02:22:51.043057+00	f
3	\\x016d61726b65642e31	\\x230de0a590d86dea22ece399de271dcbff	4317192128541783663	2026-12-31 02:32:59.275456+00	none	\N	\N	0	f	\N	2026-12-31 02:22:52.174527+00	21210	\\xff880e2c3def5df90779dd841ec2eff2df5c750ed39766c62fd5d3e1b303503db9	\N	f
3	\\xff880e2c3def5df90779dd841ec2eff2df5c750ed39766c62fd5d3e1b303503db9	\\x016d61726b65642e31	4317192128541783663	2026-12-31 02:32:59.275456+00	none	\N	\N	0	f	\N	\N	\N	\N	\N	f
4	\\x01756e6d61726b65642e31	\\x230de0a590d86dea22ece399de271dcbff	1648441994056249511	2026-12-31 02:33:00.712733+00	none	\N	\N	0	f	\N	2026-12-31 02:22:53.607539+00	21279	\\xff880e2c3def5df90779dd841ec2eff2df5c750ed39766c62fd5d3e1b303503db9	\N	f
4	\\xff880e2c3def5df90779dd841ec2eff2df5c750ed39766c62fd5d3e1b303503db9	\\x01756e6d61726b65642e31	1648441994056249511	2026-12-31 02:33:00.712733+00	none	\N	\N	0	f	\N	\N	\N	\N	\N	f
74	\\xff17b2642d60b67e21088c7c160fb7eefd54ffa8fff6adfd724ff22e0bb2557579	\\x0163616c6c732e64656c697665726564	2488325874781782065	2026-12-31 02:35:08.067644+00	none	\N	\N	0	f	\N	\N	\N	\N	\N	f
75	\\x016964656d706f74656e742e64656c697665726564	\\x230de0a590d86dea22ece399de271dcbff	1877349460504042893	2026-12-31 02:35:08.086209+00	none	\N	\N	0	f	\N	\N	\N	\N	\N	f
5	\\x01756e646563696465642e31	\\x230de0a590d86dea22ece399de271dcbff	1709216284050405565	2026-12-31 02:22:56.817019+00	unknown	\N	\N	0	f	\N	2026-12-31 02:22:55.227032+00	\N	\\xff880e2c3def5df90779dd841ec2eff2df5c750ed39766c62fd5d3e1b303503db9	2026-12-31 02:22:55.858974+00	t
75	\\xff17b2642d60b67e21088c7c160fb7eefd54ffa8fff6adfd724ff22e0bb2557579	\\x016964656d706f74656e742e64656c697665726564	1877349460504042893	2026-12-31 02:35:08.086209+00	none	\N	\N	0	f	\N	\N	\N	\N	\N	f
6	\\x016661696c	\\x230ded7002b439e9ac845f22357d822bac	750623324974632953	2026-12-31 02:22:57.816657+00	failed	\N	\N	0	f	\N	2026-12-31 02:22:57.503292+00	\N	\N	2026-12-31 02:22:57.756839+00	f
75	\\x016964656d706f74656e742e7061726b6564	\\x230de0a590d86dea22ece399de271dcbff	3270074974945532999	2026-12-31 02:35:12.045351+00	none	\N	\N	0	f	\N	\N	\N	\N	\N	f
6	\\x016b696c6c	\\x230ded7002b439e9ac845f22357d822bac	2527645103057625001	2026-12-31 02:22:58.337158+00	unknown	\N	\N	0	f	\N	2026-12-31 02:22:57.965127+00	\N	\N	2026-12-31 02:22:58.297118+00	f
6	\\x0168616e67	\\x230ded7002b439e9ac845f22357d822bac	5349508800168062573	2027-12-31 02:22:58.451976+00	none	\N	\N	0	f	\N	2026-12-31 02:22:58.443889+00	21540	\N	\N	f
6	\\x016561726c79	\\x230ded7002b439e9ac845f22357d822bac	8201236564819981811	2027-12-31 02:22:58.976472+00	none	\N	\N	0	f	\N	2026-12-31 02:22:58.954728+00	21560	\N	\N	f
18	\\x016e65772d6b6579	\\x230de0a590d86dea22ece399de271dcbff	2437879307441587013	2026-12-31 02:33:38.04389+00	none	\N	\N	0	f	\\x0163616c6c65642e31	\N	\N	\N	\N	f
58	\\x016f7574736964652e68617070656e6564	\\x230de0a590d86dea22ece399de271dcbff	2137704188472184873	2026-12-31 02:34:48.345375+00	none	\N	\N	0	f	\N	\N	\N	\N	\N	f
58	\\x016f7574736964652e6c6f7374	\\x230de0a590d86dea22ece399de271dcbff	4201439771477488197	2026-12-31 02:34:48.464076+00	none	\N	\N	0	f	\N	\N	\N	\N	\N	f
57	\\x01706572666f726d65642e31	\\x230de0a590d86dea22ece399de271dcbff	3495541714737979515	2026-12-31 02:24:45.636607+00	done	\\x706572666f726d6564	text/plain	0	f	\N	\N	\N	\N	\N	f
58	\\x016f7574736964652e6c6561736564	\\x230de0a590d86dea22ece399de271dcbff	247785605629244137	2026-12-31 02:34:48.724653+00	none	\N	\N	0	f	\N	\N	\N	\N	\N	f
75	\\xff6fce7f349521a12736bae57e0972c4284277f7c757346afe7bfc07ad7e8716e4	\\x016964656d706f74656e742e7061726b6564	3270074974945532999	2026-12-31 02:35:12.045351+00	none	\N	\N	0	f	\N	\N	\N	\N	\N	f
74	\\x0163616c6c732e7061726b6564	\\x230de0a590d86dea22ece399de271dcbff	160939785877910113	2026-12-31 02:35:12.048409+00	none	\N	\N	0	f	\N	\N	\N	\N	\N	f
59	\\x01657870697265642e31	\\x230de0a590d86dea22ece399de271dcbff	3444291652937442345	2026-12-31 02:24:46.850011+00	unknown	\N	\N	0	f	\N	\N	\N	\N	\N	f
74	\\xff6fce7f349521a12736bae57e0972c4284277f7c757346afe7bfc07ad7e8716e4	\\x0163616c6c732e7061726b6564	160939785877910113	2026-12-31 02:35:12.048409+00	none	\N	\N	0	f	\N	\N	\N	\N	\N	f
76	\\x0172657065617465642e756e6b6e6f776e	\\x230de0a590d86dea22ece399de271dcbff	4367908515027900117	2026-12-31 02:35:14.950227+00	none	\N	\N	0	t	\N	\N	\N	\N	\N	f
\.

COPY messaging.inbox (at, consumer, key, fingerprint) FROM stdin;
2026-12-31 02:22:47.708491+00	2	\\x017265616c2e646f6e65	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:23:49.328996+00	24	\\x0172656a65637465642e31	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:23:52.774631+00	27	\\x016b2d3131	\\x230d7cbe564bc08fc53e53f8f98e498cb7
2026-12-31 02:23:52.96283+00	27	\\x020f8fad5bd9cb469fa165708677289501	\\x230d56bbe2193b669e9d0d6a5aafb30f7a
2026-12-31 02:22:57.373136+00	6	\\x01646f6e65	\\x230ded7002b439e9ac845f22357d822bac
2026-12-31 02:23:53.055956+00	27	\\x01787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831	\\x230db4457919f2c8b447236f65237f2a3a
2026-12-31 02:23:53.164991+00	27	\\x03750e154db0ba5f2ab03552fe694e8a1c234b54467f44675708e74e8a26dc53a5	\\x230da2ea73d16553ec18204e13020db498
2026-12-31 02:23:00.117274+00	7	\\x01612e31	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:23:53.308302+00	27	\\x0130463846414435422d443943422d343639462d413136352d373038363737323839353031	\\x230d32243375aa795cabcb6ebb88a0068e
2026-12-31 02:23:00.3839+00	7	\\x016e6f6e652e31	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:23:53.460755+00	27	\\x01ff00c331	\\x230d1c3100b9152eaa6c395b0c5b0d58d2
2026-12-31 02:23:53.614429+00	27	\\x0120612c205c20c3a431	\\x230d80bac2f6cf3d7ffbfb4ed1ad1ec0b4
2026-12-31 02:23:53.75748+00	27	\\x017368613235363a303031	\\x230d73123c43650f47cde617ce3caafe8b
2026-12-31 02:23:04.886042+00	9	\\x01747279696e672e31	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:23:53.937594+00	26	\\x016b2d3131	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-31 02:23:10.081748+00	10	\\x01616c6f6e652e30	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:23:10.145319+00	10	\\x01616c6f6e652e31	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:23:10.217273+00	10	\\x01616c6f6e652e32	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:23:10.217273+00	10	\\x01616c6f6e652e33	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:23:10.279436+00	10	\\x01616c6f6e652e34	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:23:10.279436+00	10	\\x01616c6f6e652e35	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:23:10.279436+00	10	\\x01616c6f6e652e36	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:23:54.152794+00	26	\\x020f8fad5bd9cb469fa165708677289501	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-31 02:23:10.332868+00	10	\\x01616c6f6e652e37	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:23:54.333032+00	26	\\x01787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-31 02:23:54.551827+00	26	\\x03750e154db0ba5f2ab03552fe694e8a1c234b54467f44675708e74e8a26dc53a5	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-31 02:23:54.781277+00	26	\\x0130463846414435422d443943422d343639462d413136352d373038363737323839353031	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-31 02:23:54.958711+00	26	\\x01ff00c331	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-31 02:23:55.165239+00	26	\\x0120612c205c20c3a431	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-31 02:23:55.403886+00	26	\\x017368613235363a303031	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-31 02:23:15.032741+00	11	\\x01626174636865642e30	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:23:15.068301+00	11	\\x01626174636865642e31	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:23:15.111676+00	11	\\x01626174636865642e32	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:23:15.111676+00	11	\\x01626174636865642e33	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:23:15.141244+00	11	\\x01626174636865642e34	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:23:15.141244+00	11	\\x01626174636865642e35	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:23:15.141244+00	11	\\x01626174636865642e36	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:23:55.6562+00	25	\\x016b2d3131	\\x
2026-12-31 02:23:55.823949+00	25	\\x020f8fad5bd9cb469fa165708677289501	\\x
2026-12-31 02:23:20.06006+00	12	\\x017475726e732e30	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:23:20.104034+00	12	\\x017475726e732e31	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:23:20.130506+00	12	\\x017475726e732e32	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:23:20.130506+00	12	\\x017475726e732e33	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:23:20.164892+00	12	\\x017475726e732e34	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:23:20.164892+00	12	\\x017475726e732e35	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:23:20.164892+00	12	\\x017475726e732e36	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:23:56.029619+00	25	\\x01787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831	\\x
2026-12-31 02:23:56.240189+00	25	\\x03750e154db0ba5f2ab03552fe694e8a1c234b54467f44675708e74e8a26dc53a5	\\x
2026-12-31 02:23:21.487021+00	13	\\x0171756965742e31	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:23:21.576472+00	14	\\x01612e3230	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:23:21.576472+00	14	\\x01612e3130	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:23:21.576472+00	14	\\x01622e3230	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:23:21.576472+00	14	\\x01622e3130	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:23:56.479924+00	25	\\x0130463846414435422d443943422d343639462d413136352d373038363737323839353031	\\x
2026-12-31 02:23:56.76515+00	25	\\x01ff00c331	\\x
2026-12-31 02:23:57.027449+00	25	\\x0120612c205c20c3a431	\\x
2026-12-31 02:23:29.528177+00	16	\\x017265706c616365642e31	\\x230d3def73f15b56a47bba6777da129db9
2026-12-31 02:23:57.282132+00	25	\\x017368613235363a303031	\\x
2026-12-31 02:23:59.01637+00	28	\\x04000000046b2d31310000000473686f70	\\x230db326a120be9be4c781c6009e449974
2026-12-31 02:23:59.229746+00	28	\\x0400000003ff003100000005612c20625c	\\x230d802de0c6e882a958ce24c20a8dc8eb
2026-12-31 02:23:38.156077+00	20	\\x016b6570742e756e706172746974696f6e6564	\\x230d8b5009f4a5a217040cb2bfac5998d4b5be3fb4
2026-12-31 02:23:59.432545+00	28	\\x0580a3bcd15e215e0cdbb9d062895f2d4014d1396158f925f38e8613cfafe20174	\\x230d64bc66a83a0971ae8a2f1ca21e367f
2026-12-31 02:23:38.234754+00	20	\\x016b6570742e62726965665f756e706172746974696f6e6564	\\x230d8b5009f4a5a217040cb2bfac5998d4b5c9f97e
2026-12-31 02:23:39.098928+00	20	\\x016b6570742e646f6e65	\\x230d8b5009f4a5a217040cb2bfac5998d4b5be3fb4
2026-12-31 02:23:39.177803+00	20	\\x016b6570742e7374616c65	\\x230d8b5009f4a5a217040cb2bfac5998d4b5be3fb4
2026-12-31 02:23:59.630848+00	28	\\x040000000300003100000003000161	\\x230dc4676836c9e29e4736b65739d4672e
2026-12-31 02:23:39.29916+00	20	\\x016b6570742e72657472696564	\\x230d8b5009f4a5a217040cb2bfac5998d4b5be3fb4
2026-12-31 02:23:59.812647+00	28	\\x04000000647878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783100000093797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	\\x230d920fc913e360a856f3960da2d6a289
2026-12-31 02:23:39.367159+00	20	\\x016b6570742e70726976617465	\\x230d8b5009f4a5a217040cb2bfac5998d4b5cb0d6e
2026-12-31 02:23:39.432333+00	20	\\x016b6570742e6272696566	\\x230d8b5009f4a5a217040cb2bfac5998d4b5c9f97e
2026-12-31 02:24:01.087909+00	29	\\x04000000046b2d31310000000473686f70	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-31 02:23:39.4915+00	20	\\x016b6570742e657261736564	\\x230d8b5009f4a5a217040cb2bfac5998d4b5be3fb4
2026-12-31 02:24:01.49018+00	29	\\x0400000003ff003100000005612c20625c	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-31 02:23:40.932421+00	21	\\x0173656e6465722e73656e74	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:23:41.056965+00	21	\\x0173656e6465722e7761697473	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:23:42.989731+00	21	\\x01287265706c61792031206f6620686973746f727920313629	\\x
2026-12-31 02:23:43.859887+00	22	\\x017265706c617965642e30	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:23:43.933757+00	22	\\x017265706c617965642e31	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:23:44.005072+00	22	\\x017265706c617965642e32	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:23:44.073785+00	22	\\x017265706c617965642e33	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:23:44.133197+00	22	\\x017265706c617965642e34	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:23:44.195998+00	22	\\x017265706c617965642e35	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:23:45.264705+00	23	\\x0173746f707065642e30	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:23:45.645367+00	23	\\x0173746f707065642e31	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:23:45.92705+00	23	\\x0173746f707065642e32	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:23:46.266813+00	23	\\x0173746f707065642e33	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:23:46.606572+00	23	\\x0173746f707065642e34	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:23:46.995334+00	23	\\x0173746f707065642e35	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:24:01.819564+00	29	\\x0580a3bcd15e215e0cdbb9d062895f2d4014d1396158f925f38e8613cfafe20174	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-31 02:24:02.127555+00	29	\\x040000000300003100000003000161	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-31 02:24:04.218297+00	30	\\x04000000046b2d31310000000473686f70	\\x
2026-12-31 02:24:04.677756+00	30	\\x0400000003ff003100000005612c20625c	\\x
2026-12-31 02:24:05.073796+00	30	\\x0580a3bcd15e215e0cdbb9d062895f2d4014d1396158f925f38e8613cfafe20174	\\x
2026-12-31 02:24:50.526594+00	64	\\x017061757365642e646f6e65	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:24:00.05896+00	28	\\x0550f950179927d898bdcfc7deb68901f2270f47a65cbb06987d354de7aa6a843b	\\x230d76bede2a1a77e723c0aed7df78ff42
2026-12-31 02:24:51.240344+00	65	\\x016b2d31	\\x230ded7002b439e9ac845f22357d822bac
2026-12-31 02:24:51.250547+00	65	\\x020f8fad5bd9cb469fa16570867728950e	\\x230ded7002b439e9ac845f22357d822bac
2026-12-31 02:24:00.279128+00	28	\\x05e56802e5ae68b828d15336ada84d8dad3c900d7acfb62260e69bb281f2c58a99	\\x230db4288bcc6c849da3dd061172c31043
2026-12-31 02:24:51.255857+00	65	\\x0385e62acd750c4eb56b7b6a1d66dca5bfaac5f062608a1a893410d0288936c09a	\\x230ded7002b439e9ac845f22357d822bac
2026-12-31 02:24:51.257104+00	65	\\x016772c3bc6e2c205c	\\x230ded7002b439e9ac845f22357d822bac
2026-12-31 02:24:00.512852+00	28	\\x05cd63f0a160c434810c1bd61b5fb88cd8c95a27520d8fcd2e89c66ae6c51cabfd	\\x230de06150aaa15d23c1356a70d8efae90
2026-12-31 02:24:53.763276+00	69	\\x01726f757465642e7368617265642e646f6e65	\\x230de0a590d86dea22ece399de271dcbffb5f84470
2026-12-31 02:24:00.723923+00	28	\\x05c11f1f51062ab13b69509f080df23292b704039184e519b20b1c68cf03f85037	\\x230d691bfd4a4581ca53cb4fbd8a961620
2026-12-31 02:24:00.828614+00	28	\\x050c73079fa62cd120a1f648c2c6861937edfc70432566ee47f61ba5f7ad6e0d9e	\\x230d2bfb145ce7f0c569231021627b88ae
2026-12-31 02:24:00.942018+00	28	\\x05343f297da9e884a42987a24f4945780d37c9b63e0d3a1bb59e3ccdc165ead73c	\\x230d488f90a7efdbff759e58a13166db4a
2026-12-31 02:24:54.048205+00	69	\\x04000000036f776e0000000f726f757465642e6f776e2e646f6e65	\\x230de0a590d86dea22ece399de271dcbffb515af1a
2026-12-31 02:25:08.4391+00	77	\\x01666f726d65722e646f6e65	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:25:20.214861+00	20	\\x016b6570742e6c617374	\\x230de0a590d86dea22ece399de271dcbffb5be3fb4
2026-12-31 02:24:02.434069+00	29	\\x04000000647878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783100000093797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-31 02:24:02.77944+00	29	\\x0550f950179927d898bdcfc7deb68901f2270f47a65cbb06987d354de7aa6a843b	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-31 02:24:51.602732+00	66	\\x0161736b65642e646f6e65	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:24:03.106084+00	29	\\x05e56802e5ae68b828d15336ada84d8dad3c900d7acfb62260e69bb281f2c58a99	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-31 02:24:03.421791+00	29	\\x05cd63f0a160c434810c1bd61b5fb88cd8c95a27520d8fcd2e89c66ae6c51cabfd	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-31 02:24:03.719983+00	29	\\x05c11f1f51062ab13b69509f080df23292b704039184e519b20b1c68cf03f85037	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-31 02:24:03.860802+00	29	\\x050c73079fa62cd120a1f648c2c6861937edfc70432566ee47f61ba5f7ad6e0d9e	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-31 02:24:04.034774+00	29	\\x05343f297da9e884a42987a24f4945780d37c9b63e0d3a1bb59e3ccdc165ead73c	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-31 02:25:13.288294+00	78	\\x0166726565642e646f6e65	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:24:51.053336+00	63	\\x016f706572617465642e6d61726b6564	\\x
2026-12-31 02:24:05.454074+00	30	\\x040000000300003100000003000161	\\x
2026-12-31 02:24:05.813386+00	30	\\x04000000647878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783100000093797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	\\x
2026-12-31 02:24:06.211185+00	30	\\x0550f950179927d898bdcfc7deb68901f2270f47a65cbb06987d354de7aa6a843b	\\x
2026-12-31 02:24:06.516463+00	30	\\x05e56802e5ae68b828d15336ada84d8dad3c900d7acfb62260e69bb281f2c58a99	\\x
2026-12-31 02:24:06.832119+00	30	\\x05cd63f0a160c434810c1bd61b5fb88cd8c95a27520d8fcd2e89c66ae6c51cabfd	\\x
2026-12-31 02:24:07.191764+00	30	\\x05c11f1f51062ab13b69509f080df23292b704039184e519b20b1c68cf03f85037	\\x
2026-12-31 02:24:07.35999+00	30	\\x050c73079fa62cd120a1f648c2c6861937edfc70432566ee47f61ba5f7ad6e0d9e	\\x
2026-12-31 02:24:07.541062+00	30	\\x05343f297da9e884a42987a24f4945780d37c9b63e0d3a1bb59e3ccdc165ead73c	\\x
2026-12-31 02:24:09.295284+00	33	\\x04000000052f73686f70000000046b2d3131	\\x230d9fcadab5049da680ff4ab51d47cbee
2026-12-31 02:24:09.759348+00	33	\\x05e4fb2f6e0fef9dd27a97666bcf6603ccda38bcc3f075cb0898b99d062328061b	\\x230d8d2b632b0544c9617f33932a07ee15
2026-12-31 02:24:10.048223+00	33	\\x05306f55f3bf509562055159dc8cc03a7bbedbe12d95e59baeacf6c910a2061cc6	\\x230d64d8fb2b7e530895b5d7dde314112d
2026-12-31 02:24:10.476653+00	32	\\x04000000052f73686f70000000046b2d3131	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-31 02:24:11.051266+00	32	\\x05e4fb2f6e0fef9dd27a97666bcf6603ccda38bcc3f075cb0898b99d062328061b	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-31 02:24:11.511329+00	32	\\x05306f55f3bf509562055159dc8cc03a7bbedbe12d95e59baeacf6c910a2061cc6	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-31 02:24:11.978477+00	31	\\x04000000052f73686f70000000046b2d3131	\\x
2026-12-31 02:24:12.438663+00	31	\\x05e4fb2f6e0fef9dd27a97666bcf6603ccda38bcc3f075cb0898b99d062328061b	\\x
2026-12-31 02:24:12.835471+00	31	\\x05306f55f3bf509562055159dc8cc03a7bbedbe12d95e59baeacf6c910a2061cc6	\\x
2026-12-31 02:24:14.625709+00	34	\\x04000000046b2d31310000000473686f7000000020352e81287dcfdfd8ba494b592aec8e09f2078b1d01d16b450dcdf8d57a7b01ed	\\x230d352e81287dcfdfd8ba494b592aec8e
2026-12-31 02:24:15.017278+00	34	\\x0400000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878310000006f797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979000000204997c6b3b5082c28d75599fe9354bb48ada1dde788941a7728251ead9f043a70	\\x230d4997c6b3b5082c28d75599fe9354bb
2026-12-31 02:24:15.316613+00	34	\\x05145c0b55563a590f9657e7dbaa728cf82eb0001275200ff166122cd3a766162f	\\x230d457535f38ec403a7d6fee3245f75bf
2026-12-31 02:24:15.70579+00	34	\\x053bb6d4b8d1d7fdff60be2145649e6fa3ee48630b9d15df2af79c4140490dc6df	\\x230d6383fff8ddcb0405d413111fcb05c5
2026-12-31 02:24:16.051532+00	34	\\x0510767af4fd4229fc0f77c358084430d6607f7ab1461a63611f926b0a9eceef09	\\x230d7282382f3a58822ae2d1c5bbe0f210
2026-12-31 02:24:16.460189+00	36	\\x04000000046b2d31310000000473686f70000000209cb2a1a89ede7f8566d7988b9739b20aef52ec8c980b7c98d958f487b89e6f0c	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-31 02:24:16.970564+00	36	\\x0400000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878310000006f79797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797900000020a563db35bae374c08469bc93fcf3e30c97d5fc42bec271e1efc02bafdcabce52	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-31 02:24:17.33065+00	36	\\x052287c46e6cef5afad651e5121be9b76fb89a5cfe9199b7cc425edf3973636d59	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-31 02:24:17.729722+00	36	\\x0549d86237cead3174a1a35e4dc5ec81b44e4295329da6d509be7f8c4a5c47185c	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-31 02:24:18.106497+00	36	\\x0545a275c606c25f97d7407cc20c80d2efbb569929e6c5e4a5217f0cac4dcccc14	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-31 02:24:18.612762+00	35	\\x04000000046b2d31310000000473686f7000000020e8484e49abf31b6621d38b846cf551e5f82d1397c2637ac8d6f51ab3eb517879	\\x
2026-12-31 02:24:18.928776+00	35	\\x0400000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878310000006f797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979000000204b0ef9ef76bc48abf971bfd436335ad04a646b13fecbbe9e38d96c25610d7b1d	\\x
2026-12-31 02:24:19.217521+00	35	\\x05a49df62fd134e7d69b3e1246fc36ba3b92f5f7a5cd64786a7012c0339d9fe7bb	\\x
2026-12-31 02:24:19.507429+00	35	\\x051918f64e9181db2d0aa8529a1797c1d4150735cc95cd4f2b92588068ad99050d	\\x
2026-12-31 02:24:19.842113+00	35	\\x055bf315e37f1f634d3a727b824f53ae5429496c834b41d4a99be0f667bc64db7a	\\x
2026-12-31 02:24:21.328947+00	37	\\x06c68ee8543da2c19d0bde3e3e2813b6f6c15405a34e83c14a60247ce76e2be857	\\x230dc68ee8543da2c19d0bde3e3e2813b6
2026-12-31 02:24:21.805645+00	38	\\x0609c85a9dbea37c918d0e212bc24571f437e3f7ef43cb35206d2e8e99aa94b054	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-31 02:24:22.486775+00	39	\\x062112d2eed2831a1594c22df386ad818286b25444a1e8d8bcc5c36074e64a1fb5	\\x
2026-12-31 02:24:23.985669+00	41	\\x016b2d3131	\\x230dfb85d56c9fb79913e91e28a1746de8
2026-12-31 02:24:24.450951+00	41	\\x06e16d89043846d26ac1d0fb097a7130a7343d1e45fd3bc198df5e8b03c2a7e94c	\\x230de16d89043846d26ac1d0fb097a7130
2026-12-31 02:24:24.980426+00	42	\\x016b2d3131	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-31 02:24:25.473415+00	42	\\x06eaca3a11a0262c627b49e9d12d09c363737161e86fefe53c7f9291e4003d412c	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-31 02:24:25.806946+00	40	\\x016b2d3131	\\x
2026-12-31 02:24:26.213948+00	40	\\x06c0a8356af517cb9282ca52e4dcb1f6a1768a10d14df85bf2d1ae5f48a1a89000	\\x
2026-12-31 02:24:27.312793+00	43	\\x017374617465732e646f6e65	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:24:35.062421+00	48	\\x016b6565705f31642e646f6e65	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:24:35.19865+00	50	\\x016b6565705f3330642e646f6e65	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:24:35.338544+00	49	\\x016b6565705f666f72657665722e646f6e65	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:24:36.247928+00	51	\\x01646561642e646f6e65	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:24:36.654479+00	52	\\x01646561645f6f776e2e646f6e65	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:24:37.808824+00	53	\\x0172656e616d65642e646f6e65	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:24:39.372934+00	53	\\x0172656e616d65642e6c61746572	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:24:39.501959+00	54	\\x016c6566742e646f6e65	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:24:39.998262+00	54	\\x0172696768742e646f6e65	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:24:45.231861+00	58	\\x016f7574736964652e646f6e65	\\x230de0a590d86dea22ece399de271dcbff
2026-12-31 02:24:47.568068+00	61	\\x0176657273696f6e732e35	\\x230de0a590d86dea22ece399de271dcbff
\.

COPY messaging.migration (version, name, sha256, program, applied_at, applied_by) FROM stdin;
1	0001_tables	\\xf9086c3bc3f92f15533321b3a6810ae72ce4cd0b499c58fbea495cf4cb76a632	0.3.0	2026-12-31 02:22:44.210881+00	recorded_site
2	0002_entries	\\x8c672d7584998d6e1379c4d345afb9c91fc27061ef8c02209edef56314119186	0.3.0	2026-12-31 02:22:44.238417+00	recorded_site
3	0003_revisions	\\x6e9d0a4cb542ee2aba35bdd8dbafb48f6d26ea085b7ba5a96cc4ee8e0b9ae559	0.3.0	2026-12-31 02:22:44.242678+00	recorded_site
4	0004_outbox	\\xca29c1d20c50d1086b9767c31e265072b8e4f4365d2ca9b630ae57442814bd35	0.3.0	2026-12-31 02:22:44.273409+00	recorded_site
5	0005_routes	\\x37b29bbd416bb6b559f56d6879ced536bfef8e30a83cc46442dbc5d1cc76d7f8	0.3.0	2026-12-31 02:22:44.311864+00	recorded_site
6	0006_attempts	\\xe179b24554ca547b03eb00abe7d7eb7b001af171d19315c0cc72008d59e312bd	0.3.0	2026-12-31 02:22:44.319208+00	recorded_site
7	0007_facts	\\x9f7b01181205b25b7329ed1a25038fc0ce5a92e82f166539d3c1709ba4729136	0.3.0	2026-12-31 02:22:44.421806+00	recorded_site
8	0008_real_commits	\\x4f0249992ecab5430084a3c3f553bec6beebc88c012190d600ba4010034254e5	0.3.0	2026-12-31 02:22:44.446959+00	recorded_site
9	0009_scheduling	\\x8425cd53e18d7f997b8cdfed312561cead700ac4c44e8756df94871012353031	0.3.0	2026-12-31 02:22:44.522673+00	recorded_site
10	0010_timeouts	\\xa71d3b20d3d0ff629f539b074e18b743976d85be66d3bf49895ba1aa78e07fa3	0.3.0	2026-12-31 02:22:44.532541+00	recorded_site
11	0011_history	\\x3e110980f7df220b0c25d86163926619eb3e2ea7f442159b254114e2bebd7260	0.3.0	2026-12-31 02:22:44.630035+00	recorded_site
12	0012_history_counts	\\x652128fc072d95a2843cccbd6315443a5bb4c6cc3aa86772221b4e24ebf8ab1c	0.3.0	2026-12-31 02:22:44.659251+00	recorded_site
0	functions and views	\\x94c928e102584e698c677f877eea8c583598b3e9359eda4657ac8c19eb02f4f8	0.3.0	2026-12-31 02:22:45.502758+00	recorded_site
\.

COPY messaging.order_lock (hash) FROM stdin;
\.

COPY messaging.outbox (id, broker, next_at, attempts, created_at, order_key, exchange, routing_key, properties, body, parked, error, is_answer, correlation_id, writer, history) FROM stdin;
6	default	2026-12-31 02:24:53.36242+00	2	2026-12-31 02:24:39.663821+00	\N	left_letters	\N	\N	\N	205	404 NOT_FOUND - no exchange 'left_letters' in vhost 'recorded_site'	f	\N	\N	\N
7	default	2026-12-31 02:24:53.424281+00	2	2026-12-31 02:24:40.165284+00	\N	right_letters	\N	\N	\N	207	404 NOT_FOUND - no exchange 'right_letters' in vhost 'recorded_site'	f	\N	\N	\N
5	default	2026-12-31 02:24:55.424305+00	3	2026-12-31 02:24:37.969315+00	\N	renamed_letters	fixed	\N	\N	203	404 NOT_FOUND - no exchange 'renamed_letters' in vhost 'recorded_site'	f	\N	\N	\N
3	default	2026-12-31 02:25:00.498652+00	4	2026-12-31 02:24:36.383262+00	\N	dead_letters	fixed	\N	\N	199	404 NOT_FOUND - no exchange 'dead_letters' in vhost 'recorded_site'	f	\N	\N	\N
4	default	2026-12-31 02:24:59.949119+00	4	2026-12-31 02:24:36.769737+00	\N	dead_own_letters	\N	\N	\N	201	404 NOT_FOUND - no exchange 'dead_own_letters' in vhost 'recorded_site'	f	\N	\N	\N
2	default	2026-12-31 02:25:04.924608+00	5	2026-12-31 02:23:41.061425+00	\N	follow_ups	next	{"headers": {"inboxd-key": "sender.waits", "inboxd-resend": "aEhUOYWZuIgLPfDTuz1irb 1", "inboxd-consumer": "sender"}, "message_id": "74a17ae9-a16e-8682-837e-803b4cb29f27", "delivery_mode": 2}	\\x73656e6465722e7761697473	\N	404 NOT_FOUND - no exchange 'follow_ups' in vhost 'recorded_site'	f	\N	\N	17
8	default	2026-12-31 02:24:52.542786+00	1	2026-12-31 02:24:51.610373+00	\N		answers	{"headers": {"inboxd-key": "asked.done", "inboxd-consumer": "asked"}, "message_id": "c2917672-e63f-87a8-8d4d-a15d519d3135", "content_type": "text/x-name", "delivery_mode": 2}	\\x61736b65642e646f6e65	\N	refused: a queue is full, or has failed	t	\\x61736b65642e646f6e65	\N	\N
11	default	2026-12-31 02:29:52.518708+00	0	2026-12-31 02:24:51.723259+00	e	events	key.2	{"headers": {"number": 2}, "message_id": "sent-2", "delivery_mode": 2}	\\x00ff32	\N		f	\N	29260	\N
12	default	2026-12-31 02:29:52.518708+00	0	2026-12-31 02:24:51.726813+00	e	events	key.3	{"headers": {"number": 3}, "message_id": "sent-3", "delivery_mode": 2}	\\x00ff33	\N		f	\N	29261	\N
9	default	2026-12-31 02:24:53.38671+00	1	2026-12-31 02:24:51.710598+00	\N	events	key.0	{"headers": {"number": 0}, "message_id": "sent-0", "delivery_mode": 2}	\\x00ff30	\N	404 NOT_FOUND - no exchange 'events' in vhost 'recorded_site'	f	\N	\N	\N
10	default	2026-12-31 02:24:53.672188+00	1	2026-12-31 02:24:51.720871+00	e	events	key.1	{"headers": {"number": 1}, "message_id": "sent-1", "delivery_mode": 2}	\\x00ff31	\N	404 NOT_FOUND - no exchange 'events' in vhost 'recorded_site'	f	\N	29259	\N
13	default	2026-12-31 02:25:19.810263+00	0	2026-12-31 02:25:19.810264+00	\N	delivered	late	{"headers": {"inboxd-key": "late", "inboxd-consumer": "sender"}, "message_id": "1c3f32e2-94c0-4e5a-a3de-d5f9c7db292e", "delivery_mode": 2}	\\x	\N		f	\N	\N	36
\.

COPY messaging.outbox_delayed (id, broker, due_at, order_key, exchange, routing_key, properties, body, name, history) FROM stdin;
2	default	2026-12-31 03:23:21.786035+00	o	reminders	due	{"type": "reminder", "headers": {"number": 1}, "message_id": "14c42c55-26bc-4ed7-a141-1a5ab5bae688", "delivery_mode": 2}	\\x00ff	due	\N
4	default	2026-12-31 03:23:21.79064+00	o	reminders	cancelled	{"type": "reminder", "headers": {"number": 1}, "message_id": "e62cdad2-968b-4f19-9ef6-5f125df6605f", "delivery_mode": 2}	\\x00ff	cancelled	\N
6	default	2026-12-31 03:23:21.796616+00	o	reminders	moved	{"type": "reminder", "headers": {"number": 1}, "message_id": "084d2747-9ff6-4f88-98f7-4a056bcc5cab", "delivery_mode": 2}	\\x00ff	moved	\N
8	default	2027-01-30 02:23:21.805248+00	o	reminders	far	{"type": "reminder", "headers": {"number": 1}, "message_id": "d2c4d2db-ab96-4cb3-87be-cda584aae7e3", "delivery_mode": 2}	\\x00ff	far	\N
12	default	2026-12-31 03:23:41.075831+00	\N	follow_ups	late	{"headers": {"inboxd-key": "sender.waits", "inboxd-resend": "aEhUOYWZuIgLPfDTuz1irb 1", "inboxd-consumer": "sender"}, "message_id": "64c04dec-8272-458a-9d87-599cfb5ddd7d", "delivery_mode": 2}	\\x73656e6465722e7761697473	sender.waits	18
13	default	2026-12-31 03:25:19.070979+00	later	later	key	{"message_id": "1 hour", "delivery_mode": 2}	\\x00ff	\N	\N
14	default	2026-12-31 03:55:19.073512+00	later	later	key	{"message_id": "90 minutes", "delivery_mode": 2}	\\x00ff	\N	\N
15	default	2027-01-30 02:25:19.074319+00	\N	later	key	{"message_id": "30 days", "delivery_mode": 2}	\\x00ff	\N	\N
\.

COPY messaging.outbox_lease (broker, token, until) FROM stdin;
\.

COPY messaging.parked (id, consumer, state, reason, detail, sqlstate, attempts, crashes, losses, unanswered, next_at, token, run_token, parked_at, changed_at, key, fingerprint, queue, exchange, routing_key, redelivered, properties, body, body_size, entity, place, original, entry, revision, was_unknown, route, last_attempts, rules, not_before, is_released, is_replaced, lane, last_outcome, runs_alone, group_name, debounce_until, version, terms, replay, replay_of, original_key) FROM stdin;
1	2	failed	rejected	work was committed, first at 2026-12-31T02:22:48Z; the program exited with code 1 (it wrote nothing to standard error)		1	0	0	0	\N	2	\N	2026-12-31 02:22:48.560797+00	2026-12-31 02:22:48.560798+00	\\x017265616c2e6661696c6564	\\x230de0a590d86dea22ece399de271dcbff	real	\\x	\\x7265616c	f	\\x208000000024046e616d65530000000b7265616c2e6661696c6564056661756c7453000000046661696c0b7265616c2e6661696c6564	\\x626f64792000ff	7	\N	1	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:22:48Z", "host": "recorded_host", "error": null, "detail": "work was committed, first at 2026-12-31T02:22:48Z; the program exited with code 1 (it wrote nothing to standard error)", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	2	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
2	2	waiting	retry	work was committed, first at 2026-12-31T02:22:49Z; the program exited with code 75 (it wrote nothing to standard error)		1	0	0	0	2026-12-31 03:22:49.370639+00	4	\N	2026-12-31 02:22:49.37086+00	2026-12-31 02:22:49.37086+00	\\x017265616c2e7265747279	\\x230de0a590d86dea22ece399de271dcbff	real	\\x	\\x7265616c	f	\\x208000000024046e616d65530000000a7265616c2e7265747279056661756c74530000000572657472790a7265616c2e7265747279	\\x626f64792000ff	7	\N	3	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:22:49Z", "host": "recorded_host", "error": null, "detail": "work was committed, first at 2026-12-31T02:22:49Z; the program exited with code 75 (it wrote nothing to standard error)", "output": null, "reason": "retry", "attempt": 1, "statement": null}]	2	\N	f	f	retry	failed	f	\N	\N	\N	\N	\N	\N	\N
3	2	unresolved	interrupted	work was committed, first at 2026-12-31T02:22:49Z; the program was ended by signal 9 (SIGKILL)		1	0	0	0	\N	6	\N	2026-12-31 02:22:50.059479+00	2026-12-31 02:22:50.059479+00	\\x017265616c2e636f6d706c657465	\\x230de0a590d86dea22ece399de271dcbff	real	\\x	\\x7265616c	f	\\x208000000026046e616d65530000000d7265616c2e636f6d706c657465056661756c7453000000046b696c6c0d7265616c2e636f6d706c657465	\\x626f64792000ff	7	\N	5	\N	\N	\N	t	\N	[{"at": "2026-12-31T02:22:50Z", "host": "recorded_host", "error": null, "detail": "work was committed, first at 2026-12-31T02:22:49Z; the program was ended by signal 9 (SIGKILL)", "output": null, "reason": "interrupted", "attempt": 1, "statement": null}]	2	\N	f	f	retry	failed	f	\N	\N	\N	\N	\N	\N	\N
4	2	unresolved	interrupted	work was committed, first at 2026-12-31T02:22:50Z; the program was ended by signal 9 (SIGKILL)		1	0	0	0	\N	8	\N	2026-12-31 02:22:50.598508+00	2026-12-31 02:22:50.598508+00	\\x017265616c2e696e636f6d706c657465	\\x230de0a590d86dea22ece399de271dcbff	real	\\x	\\x7265616c	f	\\x208000000028046e616d65530000000f7265616c2e696e636f6d706c657465056661756c7453000000046b696c6c0f7265616c2e696e636f6d706c657465	\\x626f64792000ff	7	\N	7	\N	\N	\N	t	\N	[{"at": "2026-12-31T02:22:50Z", "host": "recorded_host", "error": null, "detail": "work was committed, first at 2026-12-31T02:22:50Z; the program was ended by signal 9 (SIGKILL)", "output": null, "reason": "interrupted", "attempt": 1, "statement": null}]	2	\N	f	f	retry	failed	f	\N	\N	\N	\N	\N	\N	\N
5	1	waiting	retry	work was committed, first at 2026-12-31T02:22:51Z; the program was ended by signal 9 (SIGKILL)		1	0	0	0	2026-12-31 03:22:51.094286+00	10	\N	2026-12-31 02:22:51.094819+00	2026-12-31 02:22:51.094819+00	\\x017265616c5f616761696e2e6b696c6c6564	\\x230de0a590d86dea22ece399de271dcbff	real_again	\\x	\\x7265616c5f616761696e	f	\\x20800000002a046e616d6553000000117265616c5f616761696e2e6b696c6c6564056661756c7453000000046b696c6c117265616c5f616761696e2e6b696c6c6564	\\x626f64792000ff	7	\N	9	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:22:51Z", "host": "recorded_host", "error": null, "detail": "work was committed, first at 2026-12-31T02:22:51Z; the program was ended by signal 9 (SIGKILL)", "output": null, "reason": "retry", "attempt": 1, "statement": null}]	1	\N	f	f	retry	failed	f	\N	\N	\N	\N	\N	\N	\N
7	7	waiting	group	it waits for the turn of its group		0	0	0	0	2026-12-31 02:23:00.197793+00	15	\N	2026-12-31 02:23:00.198071+00	2026-12-31 02:23:00.198071+00	\\x01612e32	\\x230de0a590d86dea22ece399de271dcbff	limited	\\x	\\x6c696d69746564	f	\\x208000000019046e616d655300000003612e320567726f757053000000016103612e32	\\x626f64792000ff	7	\N	14	\N	\N	\N	f	\N	\N	6	\N	f	f	delayed	none	f	\\x0161	\N	\N	\N	\N	\N	\N
8	7	waiting	group	it waits for the turn of its group		0	0	0	0	2026-12-31 02:23:00.275448+00	17	\N	2026-12-31 02:23:00.281131+00	2026-12-31 02:23:00.281131+00	\\x01612e33	\\x230de0a590d86dea22ece399de271dcbff	limited	\\x	\\x6c696d69746564	f	\\x208000000019046e616d655300000003612e330567726f757053000000016103612e33	\\x626f64792000ff	7	\N	16	\N	\N	\N	f	\N	\N	6	\N	f	f	delayed	none	f	\\x0161	\N	\N	\N	\N	\N	\N
96	24	failed	rejected	3yeSJI9sGDUY7inzVdOKAHvlgcWI8pfTngtNqWNmg40		1	0	0	0	\N	257	256	2026-12-31 02:23:49.662556+00	2026-12-31 02:23:51.356024+00	\\x01287265706c61792034206f6620686973746f727920333529	\\x	rejected	\\x	\\x72656a6563746564	f	\\x208000000025046e616d65530000000a72656a65637465642e31056661756c74530000000672656a6563740a72656a65637465642e31	\\x626f64792000ff	7	\N	255	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:23:51Z", "host": "recorded_host", "error": null, "detail": "3yeSJI9sGDUY7inzVdOKAHvlgcWI8pfTngtNqWNmg40", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	25	\N	f	f	retry	refused	f	\N	\N	\N	{:key=rejected.1}	4	35	\\x0172656a65637465642e31
10	7	waiting	group	it waits for the turn of its group		0	0	0	0	2026-12-31 02:23:00.424753+00	22	\N	2026-12-31 02:23:00.424962+00	2026-12-31 02:23:00.424962+00	\\x016e6f6e652e32	\\x230de0a590d86dea22ece399de271dcbff	limited	\\x	\\x6c696d69746564	f	\\x208000000010046e616d6553000000066e6f6e652e32066e6f6e652e32	\\x626f64792000ff	7	\N	21	\N	\N	\N	f	\N	\N	6	\N	f	f	delayed	none	f	\\x	\N	\N	\N	\N	\N	\N
11	7	waiting	group	it waits for the turn of its group		0	0	0	0	2026-12-31 02:23:00.502584+00	24	\N	2026-12-31 02:23:00.502828+00	2026-12-31 02:23:00.502829+00	\\x016e6f6e652e33	\\x230de0a590d86dea22ece399de271dcbff	limited	\\x	\\x6c696d69746564	f	\\x208000000010046e616d6553000000066e6f6e652e33066e6f6e652e33	\\x626f64792000ff	7	\N	23	\N	\N	\N	f	\N	\N	6	\N	f	f	delayed	none	f	\\x	\N	\N	\N	\N	\N	\N
104	27	failed	rejected	-2Ydg0cmfd2-WLwNPT5VdzAouiUQCrvQTSUYkvdoI8U		1	0	0	0	\N	273	\N	2026-12-31 02:23:53.851481+00	2026-12-31 02:23:53.851481+00	\\x017368613235363a303032	\\x230d1dd302721eac187c81a6041efb9b2f	single_body	\\x	\\x73696e676c655f626f6479	f	\\x208000000052046e616d65530000001973696e676c655f626f64792e6c696b652d612d686173682e32056661756c74530000000672656a6563740161530000000a7368613235363a30303206616d6f756e745300000001311973696e676c655f626f64792e6c696b652d612d686173682e32	\\x73696e676c655f626f64792e6c696b652d612d686173682e32	25	\N	272	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:23:53Z", "host": "recorded_host", "error": null, "detail": "-2Ydg0cmfd2-WLwNPT5VdzAouiUQCrvQTSUYkvdoI8U", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	27	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
12	8	waiting	held_back	the program says busy		0	0	0	0	2026-12-31 02:23:01.770078+00	28	27	2026-12-31 02:23:01.60975+00	2026-12-31 02:23:01.770685+00	\\x0168656c642e31	\\x230de0a590d86dea22ece399de271dcbff	held	\\x	\\x68656c64	f	\\x20800000002d046e616d65530000000668656c642e310567726f7570530000000161076f7574636f6d655300000004627573790668656c642e31	\\x626f64792000ff	7	\N	25	\N	\N	0	f	\N	[{"at": "2026-12-31T02:23:01Z", "host": "recorded_host", "error": null, "detail": "the program says busy", "output": null, "reason": "held_back", "attempt": 0, "statement": null}]	7	\N	f	f	delayed	unanswered	f	\\x0161	\N	\N	\N	\N	\N	\N
13	8	waiting	group	it waits for the turn of its group		0	0	0	0	2026-12-31 02:23:01.83454+00	30	\N	2026-12-31 02:23:01.834762+00	2026-12-31 02:23:01.834762+00	\\x0168656c642e32	\\x230de0a590d86dea22ece399de271dcbff	held	\\x	\\x68656c64	f	\\x20800000001c046e616d65530000000668656c642e320567726f75705300000001610668656c642e32	\\x626f64792000ff	7	\N	29	\N	\N	\N	f	\N	\N	7	\N	f	f	delayed	none	f	\\x0161	\N	\N	\N	\N	\N	\N
107	26	failed	rejected	ZywegJzHeZ7DaAX7l1-qCYeN89sG8_vCH1H3TpLDgRk		1	0	0	0	\N	279	\N	2026-12-31 02:23:54.252439+00	2026-12-31 02:23:54.25244+00	\\x020f8fad5bd9cb469fa165708677289502	\\x7918cbc3684541dff2f5b20353569aaa23	single_fields	\\x	\\x73696e676c655f6669656c6473	f	\\x208000000067046e616d65530000001473696e676c655f6669656c64732e757569642e32056661756c74530000000672656a6563740161530000002430663866616435622d643963622d343639662d613136352d37303836373732383935303206616d6f756e745300000001311473696e676c655f6669656c64732e757569642e32	\\x73696e676c655f6669656c64732e757569642e32	20	\N	278	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:23:54Z", "host": "recorded_host", "error": null, "detail": "ZywegJzHeZ7DaAX7l1-qCYeN89sG8_vCH1H3TpLDgRk", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	28	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
97	27	failed	rejected	6Z21uMUmnEdEkk8NOwhfAkn6dJI6cBR6ljzMhQFQ3_s		1	0	0	0	\N	259	\N	2026-12-31 02:23:52.908478+00	2026-12-31 02:23:52.908478+00	\\x016b2d3132	\\x230d95a40035254d020da9c2f45342a4f3	single_body	\\x	\\x73696e676c655f626f6479	f	\\x208000000046046e616d65530000001373696e676c655f626f64792e676976656e2e32056661756c74530000000672656a656374016153000000046b2d313206616d6f756e745300000001311373696e676c655f626f64792e676976656e2e32	\\x73696e676c655f626f64792e676976656e2e32	19	\N	258	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:23:52Z", "host": "recorded_host", "error": null, "detail": "6Z21uMUmnEdEkk8NOwhfAkn6dJI6cBR6ljzMhQFQ3_s", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	27	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
98	27	failed	rejected	5fJF5LfKHmRSuC_4WkVh-DFmqp5xL9v8O0EOBRhuRyA		1	0	0	0	\N	261	\N	2026-12-31 02:23:52.990468+00	2026-12-31 02:23:52.990468+00	\\x020f8fad5bd9cb469fa165708677289502	\\x230d3a7c1185d35e536a2b4801d31b5257	single_body	\\x	\\x73696e676c655f626f6479	f	\\x208000000065046e616d65530000001273696e676c655f626f64792e757569642e32056661756c74530000000672656a6563740161530000002430663866616435622d643963622d343639662d613136352d37303836373732383935303206616d6f756e745300000001311273696e676c655f626f64792e757569642e32	\\x73696e676c655f626f64792e757569642e32	18	\N	260	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:23:52Z", "host": "recorded_host", "error": null, "detail": "5fJF5LfKHmRSuC_4WkVh-DFmqp5xL9v8O0EOBRhuRyA", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	27	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
99	27	failed	rejected	qoHtGqFsu-7EV52WfBpzA4CkjjFqjGgDpJkZuO0Y50o		1	0	0	0	\N	263	\N	2026-12-31 02:23:53.087489+00	2026-12-31 02:23:53.087489+00	\\x01787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832	\\x230db77c2b4ef37c8e1611faa5d7bdcd33	single_body	\\x	\\x73696e676c655f626f6479	f	\\x20800000013f046e616d65530000001173696e676c655f626f64792e3235352e32056661756c74530000000672656a656374016153000000ff78787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783206616d6f756e745300000001311173696e676c655f626f64792e3235352e32	\\x73696e676c655f626f64792e3235352e32	17	\N	262	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:23:53Z", "host": "recorded_host", "error": null, "detail": "qoHtGqFsu-7EV52WfBpzA4CkjjFqjGgDpJkZuO0Y50o", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	27	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
105	26	failed	rejected	LVsWgpKvMGEzwMIGerLSqX5ObJE8p_iVp1xEcuKF3Wk		1	0	0	0	\N	275	\N	2026-12-31 02:23:54.021435+00	2026-12-31 02:23:54.021435+00	\\x016b2d3132	\\x7918cbc3684541dff2f5b20353569aaa23	single_fields	\\x	\\x73696e676c655f6669656c6473	f	\\x208000000048046e616d65530000001573696e676c655f6669656c64732e676976656e2e32056661756c74530000000672656a656374016153000000046b2d313206616d6f756e745300000001311573696e676c655f6669656c64732e676976656e2e32	\\x73696e676c655f6669656c64732e676976656e2e32	21	\N	274	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:23:54Z", "host": "recorded_host", "error": null, "detail": "LVsWgpKvMGEzwMIGerLSqX5ObJE8p_iVp1xEcuKF3Wk", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	28	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
106	26	mismatch	mismatch	the key is known with other content		0	0	0	0	\N	277	\N	2026-12-31 02:23:54.088109+00	2026-12-31 02:23:54.088109+00	\\x016b2d3131	\\x7918c4d7414c2ad2536de4391dc25d2c25	single_fields	\\x	\\x73696e676c655f6669656c6473	f	\\x208000000038046e616d65530000001673696e676c655f6669656c64732e6d69736d61746368016153000000046b2d313106616d6f756e745300000001321673696e676c655f6669656c64732e6d69736d61746368	\\x73696e676c655f6669656c64732e676976656e2e31	21	\N	276	\N	\N	\N	f	\N	\N	28	\N	f	f	retry	none	f	\N	\N	\N	\N	\N	\N	\N
25	10	waiting	retry	RdfydQ1K3ai794YnEp-cByn3JjhkLAkPXMp3pxOgW-8		1	0	0	0	2026-12-31 03:23:10.412343+00	75	74	2026-12-31 02:23:05.982052+00	2026-12-31 02:23:10.417975+00	\\x01616c6f6e652e3130	\\x230de0a590d86dea22ece399de271dcbff	alone	\\x	\\x616c6f6e65	f	\\x208000000041046e616d655300000008616c6f6e652e31300567726f757053000000023130026174530000000a31373938363833373930056661756c745300000005726574727908616c6f6e652e3130	\\x626f64792000ff	7	\N	59	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:23:10Z", "host": "recorded_host", "error": null, "detail": "RdfydQ1K3ai794YnEp-cByn3JjhkLAkPXMp3pxOgW-8", "output": null, "reason": "retry", "attempt": 1, "statement": null}]	9	2026-12-31 02:23:10+00	f	f	retry	failed	f	\N	\N	\N	\N	\N	\N	\N
26	10	waiting	retry	Ggvzo6SFk4mAzmV9iiDwfB-mp0HUak4o6hzwYu7AXIM		1	0	0	0	2026-12-31 03:23:10.460307+00	77	76	2026-12-31 02:23:05.982391+00	2026-12-31 02:23:10.460664+00	\\x01616c6f6e652e3131	\\x230de0a590d86dea22ece399de271dcbff	alone	\\x	\\x616c6f6e65	f	\\x208000000041046e616d655300000008616c6f6e652e31310567726f757053000000023131026174530000000a31373938363833373930056661756c745300000005726574727908616c6f6e652e3131	\\x626f64792000ff	7	\N	61	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:23:10Z", "host": "recorded_host", "error": null, "detail": "Ggvzo6SFk4mAzmV9iiDwfB-mp0HUak4o6hzwYu7AXIM", "output": null, "reason": "retry", "attempt": 1, "statement": null}]	9	2026-12-31 02:23:10+00	f	f	retry	failed	f	\N	\N	\N	\N	\N	\N	\N
27	10	waiting	retry	cUAubxPpkqve0fOW-ngWR_ftcwQxGHILeGDGfl0GueE		1	0	0	0	2026-12-31 03:23:10.501836+00	79	78	2026-12-31 02:23:05.982445+00	2026-12-31 02:23:10.502147+00	\\x01616c6f6e652e3132	\\x230de0a590d86dea22ece399de271dcbff	alone	\\x	\\x616c6f6e65	f	\\x208000000041046e616d655300000008616c6f6e652e31320567726f757053000000023132026174530000000a31373938363833373930056661756c745300000005726574727908616c6f6e652e3132	\\x626f64792000ff	7	\N	63	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:23:10Z", "host": "recorded_host", "error": null, "detail": "cUAubxPpkqve0fOW-ngWR_ftcwQxGHILeGDGfl0GueE", "output": null, "reason": "retry", "attempt": 1, "statement": null}]	9	2026-12-31 02:23:10+00	f	f	retry	failed	f	\N	\N	\N	\N	\N	\N	\N
28	10	waiting	retry	hr1czBKYIpvE1gc6VpWuusYCRlpS6cvpmkXM__FjtHc		1	0	0	0	2026-12-31 03:23:10.533355+00	81	80	2026-12-31 02:23:05.982484+00	2026-12-31 02:23:10.533702+00	\\x01616c6f6e652e3133	\\x230de0a590d86dea22ece399de271dcbff	alone	\\x	\\x616c6f6e65	f	\\x208000000041046e616d655300000008616c6f6e652e31330567726f757053000000023133026174530000000a31373938363833373930056661756c745300000005726574727908616c6f6e652e3133	\\x626f64792000ff	7	\N	65	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:23:10Z", "host": "recorded_host", "error": null, "detail": "hr1czBKYIpvE1gc6VpWuusYCRlpS6cvpmkXM__FjtHc", "output": null, "reason": "retry", "attempt": 1, "statement": null}]	9	2026-12-31 02:23:10+00	f	f	retry	failed	f	\N	\N	\N	\N	\N	\N	\N
29	10	waiting	retry	bJpCQmjAmPnWjB5-ls99BRY6DaHYZw9WamgyXN96EP0		1	0	0	0	2026-12-31 03:23:10.553724+00	83	82	2026-12-31 02:23:05.982517+00	2026-12-31 02:23:10.554131+00	\\x01616c6f6e652e3134	\\x230de0a590d86dea22ece399de271dcbff	alone	\\x	\\x616c6f6e65	f	\\x208000000041046e616d655300000008616c6f6e652e31340567726f757053000000023134026174530000000a31373938363833373930056661756c745300000005726574727908616c6f6e652e3134	\\x626f64792000ff	7	\N	67	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:23:10Z", "host": "recorded_host", "error": null, "detail": "bJpCQmjAmPnWjB5-ls99BRY6DaHYZw9WamgyXN96EP0", "output": null, "reason": "retry", "attempt": 1, "statement": null}]	9	2026-12-31 02:23:10+00	f	f	retry	failed	f	\N	\N	\N	\N	\N	\N	\N
30	10	waiting	retry	Q26JcFkddcEBC9H6-O29w80Lgi31YSzEZmQRDZWCdQ8		1	0	0	0	2026-12-31 03:23:10.595617+00	85	84	2026-12-31 02:23:05.982551+00	2026-12-31 02:23:10.595869+00	\\x01616c6f6e652e3135	\\x230de0a590d86dea22ece399de271dcbff	alone	\\x	\\x616c6f6e65	f	\\x208000000041046e616d655300000008616c6f6e652e31350567726f757053000000023135026174530000000a31373938363833373930056661756c745300000005726574727908616c6f6e652e3135	\\x626f64792000ff	7	\N	69	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:23:10Z", "host": "recorded_host", "error": null, "detail": "Q26JcFkddcEBC9H6-O29w80Lgi31YSzEZmQRDZWCdQ8", "output": null, "reason": "retry", "attempt": 1, "statement": null}]	9	2026-12-31 02:23:10+00	f	f	retry	failed	f	\N	\N	\N	\N	\N	\N	\N
23	10	waiting	retry	QM-uiqb_jaT4eJAwODTG2Jpn1H_P4uu2nDp6NEAnr6E		1	0	0	0	2026-12-31 03:23:10.635811+00	87	86	2026-12-31 02:23:05.974691+00	2026-12-31 02:23:10.635918+00	\\x01616c6f6e652e38	\\x230de0a590d86dea22ece399de271dcbff	alone	\\x	\\x616c6f6e65	f	\\x20800000003f046e616d655300000007616c6f6e652e380567726f7570530000000138026174530000000a31373938363833373930056661756c745300000005726574727907616c6f6e652e38	\\x626f64792000ff	7	\N	55	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:23:10Z", "host": "recorded_host", "error": null, "detail": "QM-uiqb_jaT4eJAwODTG2Jpn1H_P4uu2nDp6NEAnr6E", "output": null, "reason": "retry", "attempt": 1, "statement": null}]	9	2026-12-31 02:23:10+00	f	f	retry	failed	t	\N	\N	\N	\N	\N	\N	\N
24	10	waiting	retry	59D-4c02uEO0U2nK1BVNDzUXSw9mdNVwJpruRFUGL_4		1	0	0	0	2026-12-31 03:23:10.673622+00	89	88	2026-12-31 02:23:05.974748+00	2026-12-31 02:23:10.673685+00	\\x01616c6f6e652e39	\\x230de0a590d86dea22ece399de271dcbff	alone	\\x	\\x616c6f6e65	f	\\x20800000003f046e616d655300000007616c6f6e652e390567726f7570530000000139026174530000000a31373938363833373930056661756c745300000005726574727907616c6f6e652e39	\\x626f64792000ff	7	\N	57	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:23:10Z", "host": "recorded_host", "error": null, "detail": "59D-4c02uEO0U2nK1BVNDzUXSw9mdNVwJpruRFUGL_4", "output": null, "reason": "retry", "attempt": 1, "statement": null}]	9	2026-12-31 02:23:10+00	f	f	retry	failed	t	\N	\N	\N	\N	\N	\N	\N
100	27	failed	rejected	QKgQf3NPIsNwmHTTpga1CYZGJlfhAAPoxnESyfBGpqs		1	0	0	0	\N	265	\N	2026-12-31 02:23:53.243212+00	2026-12-31 02:23:53.243213+00	\\x0378580951e6524c2575c8d0e1249213c9de20dce8accbb7e9040ad3918b405f5f	\\x230d8e8b369040b2d0d10b099d6695bf7f	single_body	\\x	\\x73696e676c655f626f6479	f	\\x208000000140046e616d65530000001173696e676c655f626f64792e3235362e32056661756c74530000000672656a656374016153000001007878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783206616d6f756e745300000001311173696e676c655f626f64792e3235362e32	\\x73696e676c655f626f64792e3235362e32	17	\N	264	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:23:53Z", "host": "recorded_host", "error": null, "detail": "QKgQf3NPIsNwmHTTpga1CYZGJlfhAAPoxnESyfBGpqs", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	27	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
38	11	waiting	not_before	its time has not come		0	0	0	0	2026-12-31 02:23:15+00	104	\N	2026-12-31 02:23:11.989623+00	2026-12-31 02:23:11.989623+00	\\x01626174636865642e37	\\x230de0a590d86dea22ece399de271dcbff	batched	\\x	\\x62617463686564	f	\\x208000000031046e616d655300000009626174636865642e370567726f7570530000000137026174530000000a3137393836383337393509626174636865642e37	\\x626f64792000ff	7	\N	105	\N	\N	\N	f	\N	\N	10	2026-12-31 02:23:15+00	f	f	delayed	none	f	\N	\N	\N	\N	\N	\N	\N
39	11	waiting	not_before	its time has not come		0	0	0	0	2026-12-31 02:23:15+00	106	\N	2026-12-31 02:23:11.989668+00	2026-12-31 02:23:11.989669+00	\\x01626174636865642e38	\\x230de0a590d86dea22ece399de271dcbff	batched	\\x	\\x62617463686564	f	\\x208000000040046e616d655300000009626174636865642e380567726f7570530000000138026174530000000a31373938363833373935056661756c74530000000468616e6709626174636865642e38	\\x626f64792000ff	7	\N	107	\N	\N	\N	f	\N	\N	10	2026-12-31 02:23:15+00	f	f	delayed	none	f	\N	\N	\N	\N	\N	\N	\N
40	11	waiting	not_before	its time has not come		0	0	0	0	2026-12-31 02:23:15+00	108	\N	2026-12-31 02:23:11.989708+00	2026-12-31 02:23:11.989708+00	\\x01626174636865642e39	\\x230de0a590d86dea22ece399de271dcbff	batched	\\x	\\x62617463686564	f	\\x208000000040046e616d655300000009626174636865642e390567726f7570530000000139026174530000000a31373938363833373935056661756c74530000000468616e6709626174636865642e39	\\x626f64792000ff	7	\N	109	\N	\N	\N	f	\N	\N	10	2026-12-31 02:23:15+00	f	f	delayed	none	f	\N	\N	\N	\N	\N	\N	\N
41	11	waiting	not_before	its time has not come		0	0	0	0	2026-12-31 02:23:15+00	110	\N	2026-12-31 02:23:12.001273+00	2026-12-31 02:23:12.001273+00	\\x01626174636865642e3130	\\x230de0a590d86dea22ece399de271dcbff	batched	\\x	\\x62617463686564	f	\\x208000000042046e616d65530000000a626174636865642e31300567726f757053000000023130026174530000000a31373938363833373935056661756c74530000000468616e670a626174636865642e3130	\\x626f64792000ff	7	\N	111	\N	\N	\N	f	\N	\N	10	2026-12-31 02:23:15+00	f	f	delayed	none	f	\N	\N	\N	\N	\N	\N	\N
42	11	waiting	not_before	its time has not come		0	0	0	0	2026-12-31 02:23:15+00	112	\N	2026-12-31 02:23:12.00159+00	2026-12-31 02:23:12.00159+00	\\x01626174636865642e3131	\\x230de0a590d86dea22ece399de271dcbff	batched	\\x	\\x62617463686564	f	\\x208000000042046e616d65530000000a626174636865642e31310567726f757053000000023131026174530000000a31373938363833373935056661756c74530000000468616e670a626174636865642e3131	\\x626f64792000ff	7	\N	113	\N	\N	\N	f	\N	\N	10	2026-12-31 02:23:15+00	f	f	delayed	none	f	\N	\N	\N	\N	\N	\N	\N
43	11	waiting	not_before	its time has not come		0	0	0	0	2026-12-31 02:23:15+00	114	\N	2026-12-31 02:23:12.001635+00	2026-12-31 02:23:12.001635+00	\\x01626174636865642e3132	\\x230de0a590d86dea22ece399de271dcbff	batched	\\x	\\x62617463686564	f	\\x208000000042046e616d65530000000a626174636865642e31320567726f757053000000023132026174530000000a31373938363833373935056661756c74530000000468616e670a626174636865642e3132	\\x626f64792000ff	7	\N	115	\N	\N	\N	f	\N	\N	10	2026-12-31 02:23:15+00	f	f	delayed	none	f	\N	\N	\N	\N	\N	\N	\N
44	11	waiting	not_before	its time has not come		0	0	0	0	2026-12-31 02:23:15+00	116	\N	2026-12-31 02:23:12.001675+00	2026-12-31 02:23:12.001675+00	\\x01626174636865642e3133	\\x230de0a590d86dea22ece399de271dcbff	batched	\\x	\\x62617463686564	f	\\x208000000042046e616d65530000000a626174636865642e31330567726f757053000000023133026174530000000a31373938363833373935056661756c74530000000468616e670a626174636865642e3133	\\x626f64792000ff	7	\N	117	\N	\N	\N	f	\N	\N	10	2026-12-31 02:23:15+00	f	f	delayed	none	f	\N	\N	\N	\N	\N	\N	\N
45	11	waiting	not_before	its time has not come		0	0	0	0	2026-12-31 02:23:15+00	118	\N	2026-12-31 02:23:12.00171+00	2026-12-31 02:23:12.00171+00	\\x01626174636865642e3134	\\x230de0a590d86dea22ece399de271dcbff	batched	\\x	\\x62617463686564	f	\\x208000000042046e616d65530000000a626174636865642e31340567726f757053000000023134026174530000000a31373938363833373935056661756c74530000000468616e670a626174636865642e3134	\\x626f64792000ff	7	\N	119	\N	\N	\N	f	\N	\N	10	2026-12-31 02:23:15+00	f	f	delayed	none	f	\N	\N	\N	\N	\N	\N	\N
46	11	waiting	not_before	its time has not come		0	0	0	0	2026-12-31 02:23:15+00	120	\N	2026-12-31 02:23:12.00177+00	2026-12-31 02:23:12.00177+00	\\x01626174636865642e3135	\\x230de0a590d86dea22ece399de271dcbff	batched	\\x	\\x62617463686564	f	\\x208000000042046e616d65530000000a626174636865642e31350567726f757053000000023135026174530000000a31373938363833373935056661756c74530000000468616e670a626174636865642e3135	\\x626f64792000ff	7	\N	121	\N	\N	\N	f	\N	\N	10	2026-12-31 02:23:15+00	f	f	delayed	none	f	\N	\N	\N	\N	\N	\N	\N
101	27	failed	rejected	7X_HIOfLabmzQhVsrRM_RUg9kYMvSJ9LjkVHvUYqDlw		1	0	0	0	\N	267	\N	2026-12-31 02:23:53.385826+00	2026-12-31 02:23:53.385826+00	\\x0130463846414435422d443943422d343639462d413136352d373038363737323839353032	\\x230da3b37adcc5b2a26ca2c7b4553717e3	single_body	\\x	\\x73696e676c655f626f6479	f	\\x20800000006b046e616d65530000001873696e676c655f626f64792e75707065722d757569642e32056661756c74530000000672656a6563740161530000002430463846414435422d443943422d343639462d413136352d37303836373732383935303206616d6f756e745300000001311873696e676c655f626f64792e75707065722d757569642e32	\\x73696e676c655f626f64792e75707065722d757569642e32	24	\N	266	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:23:53Z", "host": "recorded_host", "error": null, "detail": "7X_HIOfLabmzQhVsrRM_RUg9kYMvSJ9LjkVHvUYqDlw", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	27	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
102	27	failed	rejected	w4D7kd35fXwY0kX2cDOJkykxuPSOxLIVANuEZd5JHTE		1	0	0	0	\N	269	\N	2026-12-31 02:23:53.545697+00	2026-12-31 02:23:53.545697+00	\\x01ff00c332	\\x230dabee3f6807f8dcf5e76cf8e3edb19f	single_body	\\x	\\x73696e676c655f626f6479	f	\\x208000000046046e616d65530000001373696e676c655f626f64792e62797465732e32056661756c74530000000672656a65637401615300000004ff00c33206616d6f756e745300000001311373696e676c655f626f64792e62797465732e32	\\x73696e676c655f626f64792e62797465732e32	19	\N	268	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:23:53Z", "host": "recorded_host", "error": null, "detail": "w4D7kd35fXwY0kX2cDOJkykxuPSOxLIVANuEZd5JHTE", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	27	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
54	12	waiting	not_before	its time has not come		0	0	0	0	2026-12-31 02:23:20+00	138	\N	2026-12-31 02:23:15.938005+00	2026-12-31 02:23:15.938005+00	\\x017475726e732e37	\\x230de0a590d86dea22ece399de271dcbff	turns	\\x	\\x7475726e73	f	\\x20800000002f046e616d6553000000077475726e732e370567726f7570530000000137026174530000000a31373938363833383030077475726e732e37	\\x626f64792000ff	7	\N	139	\N	\N	\N	f	\N	\N	11	2026-12-31 02:23:20+00	f	f	delayed	none	f	\\x0137	\N	\N	\N	\N	\N	\N
55	12	waiting	not_before	its time has not come		0	0	0	0	2026-12-31 02:23:20+00	140	\N	2026-12-31 02:23:15.938021+00	2026-12-31 02:23:15.938021+00	\\x017475726e732e38	\\x230de0a590d86dea22ece399de271dcbff	turns	\\x	\\x7475726e73	f	\\x20800000003e046e616d6553000000077475726e732e380567726f7570530000000138026174530000000a31373938363833383030056661756c74530000000468616e67077475726e732e38	\\x626f64792000ff	7	\N	141	\N	\N	\N	f	\N	\N	11	2026-12-31 02:23:20+00	f	f	delayed	none	f	\\x0138	\N	\N	\N	\N	\N	\N
56	12	waiting	not_before	its time has not come		0	0	0	0	2026-12-31 02:23:20+00	142	\N	2026-12-31 02:23:15.938036+00	2026-12-31 02:23:15.938036+00	\\x017475726e732e39	\\x230de0a590d86dea22ece399de271dcbff	turns	\\x	\\x7475726e73	f	\\x20800000003e046e616d6553000000077475726e732e390567726f7570530000000139026174530000000a31373938363833383030056661756c74530000000468616e67077475726e732e39	\\x626f64792000ff	7	\N	143	\N	\N	\N	f	\N	\N	11	2026-12-31 02:23:20+00	f	f	delayed	none	f	\\x0139	\N	\N	\N	\N	\N	\N
57	12	waiting	not_before	its time has not come		0	0	0	0	2026-12-31 02:23:20+00	144	\N	2026-12-31 02:23:15.938052+00	2026-12-31 02:23:15.938052+00	\\x017475726e732e3130	\\x230de0a590d86dea22ece399de271dcbff	turns	\\x	\\x7475726e73	f	\\x208000000040046e616d6553000000087475726e732e31300567726f757053000000023130026174530000000a31373938363833383030056661756c74530000000468616e67087475726e732e3130	\\x626f64792000ff	7	\N	145	\N	\N	\N	f	\N	\N	11	2026-12-31 02:23:20+00	f	f	delayed	none	f	\\x013130	\N	\N	\N	\N	\N	\N
58	12	waiting	not_before	its time has not come		0	0	0	0	2026-12-31 02:23:20+00	146	\N	2026-12-31 02:23:15.938068+00	2026-12-31 02:23:15.938068+00	\\x017475726e732e3131	\\x230de0a590d86dea22ece399de271dcbff	turns	\\x	\\x7475726e73	f	\\x208000000040046e616d6553000000087475726e732e31310567726f757053000000023131026174530000000a31373938363833383030056661756c74530000000468616e67087475726e732e3131	\\x626f64792000ff	7	\N	147	\N	\N	\N	f	\N	\N	11	2026-12-31 02:23:20+00	f	f	delayed	none	f	\\x013131	\N	\N	\N	\N	\N	\N
59	12	waiting	not_before	its time has not come		0	0	0	0	2026-12-31 02:23:20+00	148	\N	2026-12-31 02:23:15.938084+00	2026-12-31 02:23:15.938084+00	\\x017475726e732e3132	\\x230de0a590d86dea22ece399de271dcbff	turns	\\x	\\x7475726e73	f	\\x208000000040046e616d6553000000087475726e732e31320567726f757053000000023132026174530000000a31373938363833383030056661756c74530000000468616e67087475726e732e3132	\\x626f64792000ff	7	\N	149	\N	\N	\N	f	\N	\N	11	2026-12-31 02:23:20+00	f	f	delayed	none	f	\\x013132	\N	\N	\N	\N	\N	\N
60	12	waiting	not_before	its time has not come		0	0	0	0	2026-12-31 02:23:20+00	150	\N	2026-12-31 02:23:15.938099+00	2026-12-31 02:23:15.938099+00	\\x017475726e732e3133	\\x230de0a590d86dea22ece399de271dcbff	turns	\\x	\\x7475726e73	f	\\x208000000040046e616d6553000000087475726e732e31330567726f757053000000023133026174530000000a31373938363833383030056661756c74530000000468616e67087475726e732e3133	\\x626f64792000ff	7	\N	151	\N	\N	\N	f	\N	\N	11	2026-12-31 02:23:20+00	f	f	delayed	none	f	\\x013133	\N	\N	\N	\N	\N	\N
61	12	waiting	not_before	its time has not come		0	0	0	0	2026-12-31 02:23:20+00	152	\N	2026-12-31 02:23:15.938115+00	2026-12-31 02:23:15.938115+00	\\x017475726e732e3134	\\x230de0a590d86dea22ece399de271dcbff	turns	\\x	\\x7475726e73	f	\\x208000000040046e616d6553000000087475726e732e31340567726f757053000000023134026174530000000a31373938363833383030056661756c74530000000468616e67087475726e732e3134	\\x626f64792000ff	7	\N	153	\N	\N	\N	f	\N	\N	11	2026-12-31 02:23:20+00	f	f	delayed	none	f	\\x013134	\N	\N	\N	\N	\N	\N
62	12	waiting	not_before	its time has not come		0	0	0	0	2026-12-31 02:23:20+00	154	\N	2026-12-31 02:23:15.938131+00	2026-12-31 02:23:15.938131+00	\\x017475726e732e3135	\\x230de0a590d86dea22ece399de271dcbff	turns	\\x	\\x7475726e73	f	\\x208000000040046e616d6553000000087475726e732e31350567726f757053000000023135026174530000000a31373938363833383030056661756c74530000000468616e67087475726e732e3135	\\x626f64792000ff	7	\N	155	\N	\N	\N	f	\N	\N	11	2026-12-31 02:23:20+00	f	f	delayed	none	f	\\x013135	\N	\N	\N	\N	\N	\N
103	27	failed	rejected	jwZKKYIg54TMDtZcK40iprC4XZRS_xFiOIzWc39aX5M		1	0	0	0	\N	271	\N	2026-12-31 02:23:53.69329+00	2026-12-31 02:23:53.69329+00	\\x0120612c205c20c3a432	\\x230d4ea729183738d1deb56759861e710d	single_body	\\x	\\x73696e676c655f626f6479	f	\\x20800000004d046e616d65530000001573696e676c655f626f64792e657363617065642e32056661756c74530000000672656a6563740161530000000920612c205c20c3a43206616d6f756e745300000001311573696e676c655f626f64792e657363617065642e32	\\x73696e676c655f626f64792e657363617065642e32	21	\N	270	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:23:53Z", "host": "recorded_host", "error": null, "detail": "jwZKKYIg54TMDtZcK40iprC4XZRS_xFiOIzWc39aX5M", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	27	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
64	13	waiting	debounce	it waits until its entity is quiet		0	0	0	0	2026-12-31 03:23:21.390741+00	161	\N	2026-12-31 02:23:21.500199+00	2026-12-31 02:23:21.500199+00	\\x0171756965742e32	\\x230de0a590d86dea22ece399de271dcbff	quiet	\\x	\\x7175696574	f	\\x20800000001e046e616d65530000000771756965742e3206656e746974795300000001610771756965742e32	\\x626f64792000ff	7	\\x0161	160	\N	\N	\N	f	\N	\N	12	\N	f	f	delayed	none	f	\N	2026-12-31 03:23:21.390741+00	-9223372036854775807	{:key=quiet.2}	\N	\N	\N
66	14	waiting	debounce	it waits until its entity is quiet		0	0	0	0	2026-12-31 03:23:21.526906+00	164	\N	2026-12-31 02:23:21.588886+00	2026-12-31 02:23:21.588886+00	\\x01612e3330	\\x230de0a590d86dea22ece399de271dcbff	quiet_versions	\\x	\\x71756965745f76657273696f6e73	f	\\x20800000002a046e616d655300000004612e333006656e746974795300000001610776657273696f6e5300000002333004612e3330	\\x626f64792000ff	7	\\x0161	165	\N	\N	\N	f	\N	\N	13	\N	f	f	delayed	none	f	\N	2026-12-31 03:23:21.526906+00	30	{:key=a.30}	\N	\N	\N
69	14	waiting	debounce	it waits until its entity is quiet		0	0	0	0	2026-12-31 03:23:21.589214+00	170	\N	2026-12-31 02:23:21.58924+00	2026-12-31 02:23:21.58924+00	\\x01622e3330	\\x230de0a590d86dea22ece399de271dcbff	quiet_versions	\\x	\\x71756965745f76657273696f6e73	f	\\x20800000002a046e616d655300000004622e333006656e746974795300000001620776657273696f6e5300000002333004622e3330	\\x626f64792000ff	7	\\x0162	171	\N	\N	\N	f	\N	\N	13	\N	f	f	delayed	none	f	\N	2026-12-31 03:23:21.589214+00	30	{:key=b.30}	\N	\N	\N
71	15	failed	rejected	LkaE-B4ngegG0Rl4rWXqWMY-W6h6t0MzeDUu2Jf5N-Q		1	0	0	0	\N	181	180	2026-12-31 02:23:22.400066+00	2026-12-31 02:23:24.473323+00	\\x0172656c65617365642e6661696c6564	\\x230de0a590d86dea22ece399de271dcbff	released	\\x	\\x72656c6561736564	f	\\x208000000046046e616d65530000000f72656c65617365642e6661696c65640261745300000014323132302d30312d30315430303a30303a30305a056661756c74530000000672656a6563740f72656c65617365642e6661696c6564	\\x626f64792000ff	7	\N	174	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:23:24Z", "host": "recorded_host", "error": null, "detail": "LkaE-B4ngegG0Rl4rWXqWMY-W6h6t0MzeDUu2Jf5N-Q", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	14	2120-01-01 00:00:00+00	t	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
192	44	failed	retry	H7fRgG_jgUZB5laCb9yxGC6TuUHuk4jiFMSZRp4gL9M		1	0	0	0	\N	451	\N	2026-12-31 02:24:30.655935+00	2026-12-31 02:24:30.655935+00	\\x0168617374792e7265747279	\\x230de0a590d86dea22ece399de271dcbff	hasty	\\x	\\x6861737479	f	\\x208000000025046e616d65530000000b68617374792e7265747279056661756c74530000000572657472790b68617374792e7265747279	\\x626f64792000ff	7	\N	450	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:30Z", "host": "recorded_host", "error": null, "detail": "H7fRgG_jgUZB5laCb9yxGC6TuUHuk4jiFMSZRp4gL9M", "output": null, "reason": "retry", "attempt": 1, "statement": null}]	45	\N	f	f	retry	failed	f	\N	\N	\N	\N	\N	\N	\N
72	15	waiting	not_before	its time has not come		0	0	0	0	2026-12-31 02:23:24.79275+00	183	\N	2026-12-31 02:23:22.48009+00	2026-12-31 02:23:24.792756+00	\\x0172656c65617365642e647565	\\x230de0a590d86dea22ece399de271dcbff	released	\\x	\\x72656c6561736564	f	\\x208000000032046e616d65530000000c72656c65617365642e6475650261745300000014323132302d30312d30315430303a30303a30305a0c72656c65617365642e647565	\\x626f64792000ff	7	\N	176	\N	\N	\N	f	\N	\N	14	2120-01-01 00:00:00+00	t	f	urgent	none	f	\N	\N	\N	\N	\N	\N	\N
73	16	failed	rejected	p6cNROoeBWAm24qVX2PbpB9ZvvbRZZoKefABrV06l1s		1	0	0	0	\N	185	\N	2026-12-31 02:23:25.503561+00	2026-12-31 02:23:25.503561+00	\\x017265706c616365642e31	\\x230de0a590d86dea22ece399de271dcbff	replaced	\\x	\\x7265706c61636564	f	\\x208000000032046e616d65530000000a7265706c616365642e3106656e74697479530000000165056661756c74530000000672656a6563740a7265706c616365642e31	\\x626f64792000ff	7	\N	184	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:23:25Z", "host": "recorded_host", "error": null, "detail": "p6cNROoeBWAm24qVX2PbpB9ZvvbRZZoKefABrV06l1s", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	15	\N	f	t	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
75	17	waiting	not_before	its time has not come		1	0	1	1	2026-12-31 02:34:03.531649+00	199	199	2026-12-31 02:23:30.317269+00	2026-12-31 02:23:33.43165+00	\\x01756e616e7377657265642e31	\\x230de0a590d86dea22ece399de271dcbff	unanswered	\\x	\\x756e616e737765726564	f	\\x208000000041046e616d65530000000c756e616e7377657265642e310261745300000014323132302d30312d30315430303a30303a30305a056661756c74530000000468616e670c756e616e7377657265642e31	\\x626f64792000ff	7	\N	192	\N	\N	\N	f	\N	\N	16	2120-01-01 00:00:00+00	t	f	urgent	none	f	\N	\N	\N	\N	\N	\N	\N
76	18	unresolved	unknown	cjDtKksuDswB8ht-nCcw2HFX_73x0nCc1fjIgV865fU		1	0	0	0	\N	202	\N	2026-12-31 02:23:35.09765+00	2026-12-31 02:23:35.09765+00	\\x016e65772d6b6579	\\x230de0a590d86dea22ece399de271dcbff	called	\\x	\\x63616c6c6564	f	\\x208000000032046e616d65530000000863616c6c65642e31016153000000076e65772d6b6579056661756c745300000007756e6b6e6f776e0863616c6c65642e31	\\x626f64792000ff	7	\N	200	\N	\N	0	t	\N	[{"at": "2026-12-31T02:23:35Z", "host": "recorded_host", "error": null, "detail": "cjDtKksuDswB8ht-nCcw2HFX_73x0nCc1fjIgV865fU", "output": null, "reason": "unknown", "attempt": 1, "statement": null}]	18	\N	f	f	retry	unanswered	f	\N	\N	\N	\N	\N	\N	\N
77	19	failed	rejected	Vg7KJwtreJ8tcYkya9AHLClVl8zQv8nVqZPP_CW8N9U		1	0	0	0	\N	204	\N	2026-12-31 02:23:36.86264+00	2026-12-31 02:23:36.86264+00	\\x01726f6c6c6f75742e31	\\x230de0a590d86dea22ece399de271dcbff	rollout	\\x	\\x726f6c6c6f7574	f	\\x20800000003f046e616d655300000009726f6c6c6f75742e3106656e74697479530000000165076163636f756e74530000000161056661756c74530000000672656a65637409726f6c6c6f75742e31	\\x626f64792000ff	7	\\x0165	203	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:23:36Z", "host": "recorded_host", "error": null, "detail": "Vg7KJwtreJ8tcYkya9AHLClVl8zQv8nVqZPP_CW8N9U", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	19	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
86	20	failed	rejected	gO83qLgVqDDrhV_yOL1EGPO3jNXQ8tHIU4raLBnUWEM		1	0	0	0	\N	234	233	2026-12-31 02:23:39.541785+00	2026-12-31 02:23:39.566087+00	\\x016b6570742e6661696c6564	\\x230d8b5009f4a5a217040cb2bfac5998d4b5be3fb4	kept	\\x	\\x6b657074	f	\\xa8c00a746578742f706c61696e00000170046e616d65530000000b6b6570742e6661696c6564046b696e645300000005706c61696e06656e7469747953000000066661696c65640776657273696f6e5300000001350567726f7570530000000167056f726465725300000002313706736563726574530000000434373131056661756c74530000000672656a6563740774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040b6b6570742e6661696c6564000000005f5e1000	\\x7b22637573746f6d6572223a2022616e6e222c202263617264223a20227365637265742034373131227d	42	\N	231	\N	\N	\N	f	plain	[{"at": "2026-12-31T02:23:39Z", "host": "recorded_host", "error": null, "detail": "gO83qLgVqDDrhV_yOL1EGPO3jNXQ8tHIU4raLBnUWEM", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	21	\N	f	f	retry	refused	f	\\x0167	\N	\N	{:key=kept.failed,order=17,customer=ann}	\N	\N	\N
88	22	waiting	replay			0	0	0	0	2026-12-31 02:23:44.610416+00	238	\N	2026-12-31 02:23:44.610416+00	2026-12-31 02:23:44.623663+00	\\x01287265706c61792032206f6620686973746f727920323329	\\x	replayed	\\x	\\x7265706c61796564	f	\\x208000000036046e616d65530000000a7265706c617965642e30056f72646572530000000a7265706c617965642e3006656e746974795300000001300a7265706c617965642e30	\\x626f64792000ff	7	\\x0130	239	\N	\N	\N	f	\N	\N	23	\N	f	f	delayed	none	f	\N	\N	\N	{:key=replayed.0,order=replayed.0}	2	23	\\x017265706c617965642e30
89	22	waiting	replay			0	0	0	0	2026-12-31 02:23:45.610416+00	240	\N	2026-12-31 02:23:45.610416+00	2026-12-31 02:23:44.623999+00	\\x01287265706c61792032206f6620686973746f727920323429	\\x	replayed	\\x	\\x7265706c61796564	f	\\x208000000036046e616d65530000000a7265706c617965642e31056f72646572530000000a7265706c617965642e3106656e746974795300000001310a7265706c617965642e31	\\x626f64792000ff	7	\\x0131	241	\N	\N	\N	f	\N	\N	23	\N	f	f	delayed	none	f	\N	\N	\N	{:key=replayed.1,order=replayed.1}	2	24	\\x017265706c617965642e31
90	22	waiting	replay			0	0	0	0	2026-12-31 02:23:46.610416+00	242	\N	2026-12-31 02:23:46.610416+00	2026-12-31 02:23:44.624034+00	\\x01287265706c61792032206f6620686973746f727920323529	\\x	replayed	\\x	\\x7265706c61796564	f	\\x208000000036046e616d65530000000a7265706c617965642e32056f72646572530000000a7265706c617965642e3206656e746974795300000001300a7265706c617965642e32	\\x626f64792000ff	7	\\x0130	243	\N	\N	\N	f	\N	\N	23	\N	f	f	delayed	none	f	\N	\N	\N	{:key=replayed.2,order=replayed.2}	2	25	\\x017265706c617965642e32
108	26	failed	rejected	IKLExJ168hg0hXKUvisVyEfvNSJlQyosoGm5pq2XA0E		1	0	0	0	\N	281	\N	2026-12-31 02:23:54.437211+00	2026-12-31 02:23:54.437211+00	\\x01787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832	\\x7918cbc3684541dff2f5b20353569aaa23	single_fields	\\x	\\x73696e676c655f6669656c6473	f	\\x208000000141046e616d65530000001373696e676c655f6669656c64732e3235352e32056661756c74530000000672656a656374016153000000ff78787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783206616d6f756e745300000001311373696e676c655f6669656c64732e3235352e32	\\x73696e676c655f6669656c64732e3235352e32	19	\N	280	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:23:54Z", "host": "recorded_host", "error": null, "detail": "IKLExJ168hg0hXKUvisVyEfvNSJlQyosoGm5pq2XA0E", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	28	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
109	26	failed	rejected	sC3k3BQGeONu_HZxMezEaMMfnb3IsZJ016sPmbWni5o		1	0	0	0	\N	283	\N	2026-12-31 02:23:54.689033+00	2026-12-31 02:23:54.689033+00	\\x0378580951e6524c2575c8d0e1249213c9de20dce8accbb7e9040ad3918b405f5f	\\x7918cbc3684541dff2f5b20353569aaa23	single_fields	\\x	\\x73696e676c655f6669656c6473	f	\\x208000000142046e616d65530000001373696e676c655f6669656c64732e3235362e32056661756c74530000000672656a656374016153000001007878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783206616d6f756e745300000001311373696e676c655f6669656c64732e3235362e32	\\x73696e676c655f6669656c64732e3235362e32	19	\N	282	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:23:54Z", "host": "recorded_host", "error": null, "detail": "sC3k3BQGeONu_HZxMezEaMMfnb3IsZJ016sPmbWni5o", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	28	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
110	26	failed	rejected	tnCOVkt-GZaS16qjkGNHs1EJXng_Lxcoe2E2L78-B74		1	0	0	0	\N	285	\N	2026-12-31 02:23:54.871201+00	2026-12-31 02:23:54.871201+00	\\x0130463846414435422d443943422d343639462d413136352d373038363737323839353032	\\x7918cbc3684541dff2f5b20353569aaa23	single_fields	\\x	\\x73696e676c655f6669656c6473	f	\\x20800000006d046e616d65530000001a73696e676c655f6669656c64732e75707065722d757569642e32056661756c74530000000672656a6563740161530000002430463846414435422d443943422d343639462d413136352d37303836373732383935303206616d6f756e745300000001311a73696e676c655f6669656c64732e75707065722d757569642e32	\\x73696e676c655f6669656c64732e75707065722d757569642e32	26	\N	284	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:23:54Z", "host": "recorded_host", "error": null, "detail": "tnCOVkt-GZaS16qjkGNHs1EJXng_Lxcoe2E2L78-B74", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	28	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
111	26	failed	rejected	xvLg1W9yDnIC03W245iPan7278tMuXFOJR1vhQQACC0		1	0	0	0	\N	287	\N	2026-12-31 02:23:55.041741+00	2026-12-31 02:23:55.041741+00	\\x01ff00c332	\\x7918cbc3684541dff2f5b20353569aaa23	single_fields	\\x	\\x73696e676c655f6669656c6473	f	\\x208000000048046e616d65530000001573696e676c655f6669656c64732e62797465732e32056661756c74530000000672656a65637401615300000004ff00c33206616d6f756e745300000001311573696e676c655f6669656c64732e62797465732e32	\\x73696e676c655f6669656c64732e62797465732e32	21	\N	286	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:23:55Z", "host": "recorded_host", "error": null, "detail": "xvLg1W9yDnIC03W245iPan7278tMuXFOJR1vhQQACC0", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	28	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
112	26	failed	rejected	ehnVNlVK3XWlFqa5oH9dnxon6w7EyjIghP4Qvl2ap5o		1	0	0	0	\N	289	\N	2026-12-31 02:23:55.268916+00	2026-12-31 02:23:55.268916+00	\\x0120612c205c20c3a432	\\x7918cbc3684541dff2f5b20353569aaa23	single_fields	\\x	\\x73696e676c655f6669656c6473	f	\\x20800000004f046e616d65530000001773696e676c655f6669656c64732e657363617065642e32056661756c74530000000672656a6563740161530000000920612c205c20c3a43206616d6f756e745300000001311773696e676c655f6669656c64732e657363617065642e32	\\x73696e676c655f6669656c64732e657363617065642e32	23	\N	288	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:23:55Z", "host": "recorded_host", "error": null, "detail": "ehnVNlVK3XWlFqa5oH9dnxon6w7EyjIghP4Qvl2ap5o", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	28	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
113	26	failed	rejected	3aZdrf-YK3wTf7nRvaWOVD4W9bIdET7HEvJssHwFBcc		1	0	0	0	\N	291	\N	2026-12-31 02:23:55.518338+00	2026-12-31 02:23:55.518338+00	\\x017368613235363a303032	\\x7918cbc3684541dff2f5b20353569aaa23	single_fields	\\x	\\x73696e676c655f6669656c6473	f	\\x208000000054046e616d65530000001b73696e676c655f6669656c64732e6c696b652d612d686173682e32056661756c74530000000672656a6563740161530000000a7368613235363a30303206616d6f756e745300000001311b73696e676c655f6669656c64732e6c696b652d612d686173682e32	\\x73696e676c655f6669656c64732e6c696b652d612d686173682e32	27	\N	290	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:23:55Z", "host": "recorded_host", "error": null, "detail": "3aZdrf-YK3wTf7nRvaWOVD4W9bIdET7HEvJssHwFBcc", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	28	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
114	25	failed	rejected	3FpxCTmBFOgdek8-x3wDNt2Kd5wMDuoGINg40n6zmyg		1	0	0	0	\N	293	\N	2026-12-31 02:23:55.747601+00	2026-12-31 02:23:55.747601+00	\\x016b2d3132	\\x	single_none	\\x	\\x73696e676c655f6e6f6e65	f	\\x208000000046046e616d65530000001373696e676c655f6e6f6e652e676976656e2e32056661756c74530000000672656a656374016153000000046b2d313206616d6f756e745300000001311373696e676c655f6e6f6e652e676976656e2e32	\\x73696e676c655f6e6f6e652e676976656e2e32	19	\N	292	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:23:55Z", "host": "recorded_host", "error": null, "detail": "3FpxCTmBFOgdek8-x3wDNt2Kd5wMDuoGINg40n6zmyg", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	26	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
115	25	failed	rejected	VoCYOpfCluMcLuYcbqYaSLN7nuO2Awbxz5kN0ACYxm4		1	0	0	0	\N	295	\N	2026-12-31 02:23:55.932527+00	2026-12-31 02:23:55.932527+00	\\x020f8fad5bd9cb469fa165708677289502	\\x	single_none	\\x	\\x73696e676c655f6e6f6e65	f	\\x208000000065046e616d65530000001273696e676c655f6e6f6e652e757569642e32056661756c74530000000672656a6563740161530000002430663866616435622d643963622d343639662d613136352d37303836373732383935303206616d6f756e745300000001311273696e676c655f6e6f6e652e757569642e32	\\x73696e676c655f6e6f6e652e757569642e32	18	\N	294	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:23:55Z", "host": "recorded_host", "error": null, "detail": "VoCYOpfCluMcLuYcbqYaSLN7nuO2Awbxz5kN0ACYxm4", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	26	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
116	25	failed	rejected	9Y-NpZJhXbDo6sQjwcYocbGpT0nYI5W9zkKJ5rnpiXY		1	0	0	0	\N	297	\N	2026-12-31 02:23:56.14613+00	2026-12-31 02:23:56.14613+00	\\x01787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832	\\x	single_none	\\x	\\x73696e676c655f6e6f6e65	f	\\x20800000013f046e616d65530000001173696e676c655f6e6f6e652e3235352e32056661756c74530000000672656a656374016153000000ff78787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783206616d6f756e745300000001311173696e676c655f6e6f6e652e3235352e32	\\x73696e676c655f6e6f6e652e3235352e32	17	\N	296	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:23:56Z", "host": "recorded_host", "error": null, "detail": "9Y-NpZJhXbDo6sQjwcYocbGpT0nYI5W9zkKJ5rnpiXY", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	26	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
117	25	failed	rejected	oQFRoV4h50yR8Shf79J033ZZpbpsWcM2m2OhdKcw8wg		1	0	0	0	\N	299	\N	2026-12-31 02:23:56.37443+00	2026-12-31 02:23:56.37443+00	\\x0378580951e6524c2575c8d0e1249213c9de20dce8accbb7e9040ad3918b405f5f	\\x	single_none	\\x	\\x73696e676c655f6e6f6e65	f	\\x208000000140046e616d65530000001173696e676c655f6e6f6e652e3235362e32056661756c74530000000672656a656374016153000001007878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783206616d6f756e745300000001311173696e676c655f6e6f6e652e3235362e32	\\x73696e676c655f6e6f6e652e3235362e32	17	\N	298	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:23:56Z", "host": "recorded_host", "error": null, "detail": "oQFRoV4h50yR8Shf79J033ZZpbpsWcM2m2OhdKcw8wg", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	26	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
118	25	failed	rejected	9mxV5u9JBdy7k5VFzZH43DVlZ9NoQBvsqzt6LM1yT84		1	0	0	0	\N	301	\N	2026-12-31 02:23:56.625949+00	2026-12-31 02:23:56.625949+00	\\x0130463846414435422d443943422d343639462d413136352d373038363737323839353032	\\x	single_none	\\x	\\x73696e676c655f6e6f6e65	f	\\x20800000006b046e616d65530000001873696e676c655f6e6f6e652e75707065722d757569642e32056661756c74530000000672656a6563740161530000002430463846414435422d443943422d343639462d413136352d37303836373732383935303206616d6f756e745300000001311873696e676c655f6e6f6e652e75707065722d757569642e32	\\x73696e676c655f6e6f6e652e75707065722d757569642e32	24	\N	300	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:23:56Z", "host": "recorded_host", "error": null, "detail": "9mxV5u9JBdy7k5VFzZH43DVlZ9NoQBvsqzt6LM1yT84", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	26	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
119	25	failed	rejected	OWA9twAZD2vunTElyPxvypv7gDJJ7NG_ritpzYMC5cc		1	0	0	0	\N	303	\N	2026-12-31 02:23:56.906392+00	2026-12-31 02:23:56.906393+00	\\x01ff00c332	\\x	single_none	\\x	\\x73696e676c655f6e6f6e65	f	\\x208000000046046e616d65530000001373696e676c655f6e6f6e652e62797465732e32056661756c74530000000672656a65637401615300000004ff00c33206616d6f756e745300000001311373696e676c655f6e6f6e652e62797465732e32	\\x73696e676c655f6e6f6e652e62797465732e32	19	\N	302	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:23:56Z", "host": "recorded_host", "error": null, "detail": "OWA9twAZD2vunTElyPxvypv7gDJJ7NG_ritpzYMC5cc", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	26	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
120	25	failed	rejected	Z9xrBBr9NOHTbBUS9vpft7scWimmM6c3orz-mv8Ggzc		1	0	0	0	\N	305	\N	2026-12-31 02:23:57.168367+00	2026-12-31 02:23:57.168367+00	\\x0120612c205c20c3a432	\\x	single_none	\\x	\\x73696e676c655f6e6f6e65	f	\\x20800000004d046e616d65530000001573696e676c655f6e6f6e652e657363617065642e32056661756c74530000000672656a6563740161530000000920612c205c20c3a43206616d6f756e745300000001311573696e676c655f6e6f6e652e657363617065642e32	\\x73696e676c655f6e6f6e652e657363617065642e32	21	\N	304	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:23:57Z", "host": "recorded_host", "error": null, "detail": "Z9xrBBr9NOHTbBUS9vpft7scWimmM6c3orz-mv8Ggzc", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	26	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
121	25	failed	rejected	lDy0YRB1225cPNa52uC3lBZcrefGlaihv6ZwxcY5wH4		1	0	0	0	\N	307	\N	2026-12-31 02:23:57.451869+00	2026-12-31 02:23:57.451869+00	\\x017368613235363a303032	\\x	single_none	\\x	\\x73696e676c655f6e6f6e65	f	\\x208000000052046e616d65530000001973696e676c655f6e6f6e652e6c696b652d612d686173682e32056661756c74530000000672656a6563740161530000000a7368613235363a30303206616d6f756e745300000001311973696e676c655f6e6f6e652e6c696b652d612d686173682e32	\\x73696e676c655f6e6f6e652e6c696b652d612d686173682e32	25	\N	306	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:23:57Z", "host": "recorded_host", "error": null, "detail": "lDy0YRB1225cPNa52uC3lBZcrefGlaihv6ZwxcY5wH4", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	26	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
122	28	failed	rejected	XQnfuvJ1MeECnuc7J5Xm2yBJECh2UtGE5vGypLu9sSc		1	0	0	0	\N	309	\N	2026-12-31 02:23:59.131398+00	2026-12-31 02:23:59.131398+00	\\x04000000046b2d31320000000473686f70	\\x230da9a62d0eb7ddf4d91afe940cf7e1f9	list_body	\\x	\\x6c6973745f626f6479	f	\\x20800000004f046e616d6553000000116c6973745f626f64792e73686f72742e32056661756c74530000000672656a656374016153000000046b2d31320162530000000473686f7006616d6f756e74530000000131116c6973745f626f64792e73686f72742e32	\\x6c6973745f626f64792e73686f72742e32	17	\N	308	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:23:59Z", "host": "recorded_host", "error": null, "detail": "XQnfuvJ1MeECnuc7J5Xm2yBJECh2UtGE5vGypLu9sSc", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	29	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
123	28	failed	rejected	5GHi9zvCOB2rzMOQjjyLT0V3WDrNygmbHneUpN0GagI		1	0	0	0	\N	311	\N	2026-12-31 02:23:59.333543+00	2026-12-31 02:23:59.333543+00	\\x0400000003ff003200000005612c20625c	\\x230d71aee3d6293c59ffa050c12c49825f	list_body	\\x	\\x6c6973745f626f6479	f	\\x20800000004f046e616d6553000000116c6973745f626f64792e62797465732e32056661756c74530000000672656a65637401615300000003ff003201625300000005612c20625c06616d6f756e74530000000131116c6973745f626f64792e62797465732e32	\\x6c6973745f626f64792e62797465732e32	17	\N	310	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:23:59Z", "host": "recorded_host", "error": null, "detail": "5GHi9zvCOB2rzMOQjjyLT0V3WDrNygmbHneUpN0GagI", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	29	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
124	28	failed	rejected	XQLDhE73w_arWjnnLf-hM5OJFmC3ZJUTKPr84sJe6D8		1	0	0	0	\N	313	\N	2026-12-31 02:23:59.527418+00	2026-12-31 02:23:59.527418+00	\\x05a549f17e4cd427583f68132f5023ca185d2600bb97181b0005aca6dde9652f09	\\x230d59cc88e2724125dade30ebd16b756a	list_body	\\x	\\x6c6973745f626f6479	f	\\x2080000002a0046e616d6553000000106c6973745f626f64792e6c6f6e672e32056661756c74530000000672656a6563740161530000025978787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000017906616d6f756e74530000000131106c6973745f626f64792e6c6f6e672e32	\\x6c6973745f626f64792e6c6f6e672e32	16	\N	312	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:23:59Z", "host": "recorded_host", "error": null, "detail": "XQLDhE73w_arWjnnLf-hM5OJFmC3ZJUTKPr84sJe6D8", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	29	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
125	28	failed	rejected	jnUHBNIas8VgPXD9fPyzcsLEWxzAB5ljTR2Gv3icOtc		1	0	0	0	\N	315	\N	2026-12-31 02:23:59.69391+00	2026-12-31 02:23:59.69391+00	\\x040000000300003200000003000161	\\x230d5e09008b938e2039dc607ebcd652bc	list_body	\\x	\\x6c6973745f626f6479	f	\\x208000000054046e616d6553000000186c6973745f626f64792e6c696b652d6c656e677468732e32056661756c74530000000672656a656374016153000000030000320162530000000300016106616d6f756e74530000000131186c6973745f626f64792e6c696b652d6c656e677468732e32	\\x6c6973745f626f64792e6c696b652d6c656e677468732e32	24	\N	314	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:23:59Z", "host": "recorded_host", "error": null, "detail": "jnUHBNIas8VgPXD9fPyzcsLEWxzAB5ljTR2Gv3icOtc", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	29	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
126	28	failed	rejected	fbyHWDp5p0id78QR7qsfQqrpA8_41l9A-UwKGoqCcjM		1	0	0	0	\N	317	\N	2026-12-31 02:23:59.942381+00	2026-12-31 02:23:59.942381+00	\\x04000000647878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783200000093797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	\\x230d0366925357043e58e5eb79b05379aa	list_body	\\x	\\x6c6973745f626f6479	f	\\x20800000013c046e616d65530000000f6c6973745f626f64792e3234372e32056661756c74530000000672656a65637401615300000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320162530000009379797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e745300000001310f6c6973745f626f64792e3234372e32	\\x6c6973745f626f64792e3234372e32	15	\N	316	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:23:59Z", "host": "recorded_host", "error": null, "detail": "fbyHWDp5p0id78QR7qsfQqrpA8_41l9A-UwKGoqCcjM", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	29	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
127	28	failed	rejected	cBE5rurPdpiGh-0Wqhu-fDp5ErkfxqW0gWalkj7xDTE		1	0	0	0	\N	319	\N	2026-12-31 02:24:00.186559+00	2026-12-31 02:24:00.186559+00	\\x055aa78372b80b2bbaa03600f581bdde571fbb2de3fec531540aa824fb15806bbc	\\x230d4e3330bb73b786c33821982f81fc14	list_body	\\x	\\x6c6973745f626f6479	f	\\x20800000013d046e616d65530000000f6c6973745f626f64792e3234382e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000947979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e745300000001310f6c6973745f626f64792e3234382e32	\\x6c6973745f626f64792e3234382e32	15	\N	318	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:00Z", "host": "recorded_host", "error": null, "detail": "cBE5rurPdpiGh-0Wqhu-fDp5ErkfxqW0gWalkj7xDTE", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	29	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
128	28	failed	rejected	VZWKR3a5xbl6WrH01CFhmp0QMznIxc95KjPIpQ1mIDo		1	0	0	0	\N	321	\N	2026-12-31 02:24:00.397415+00	2026-12-31 02:24:00.397415+00	\\x05bea4935ae9bf91ecb7ff6c0c17b30db2852f95312d27e5fe195aafab11c8718e	\\x230d1485cb1fc4d9e113cda5aea0e8d8dd	list_body	\\x	\\x6c6973745f626f6479	f	\\x208000000140046e616d65530000000f6c6973745f626f64792e3235312e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000977979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e745300000001310f6c6973745f626f64792e3235312e32	\\x6c6973745f626f64792e3235312e32	15	\N	320	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:00Z", "host": "recorded_host", "error": null, "detail": "VZWKR3a5xbl6WrH01CFhmp0QMznIxc95KjPIpQ1mIDo", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	29	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
129	28	failed	rejected	ARO-fdnT7I_HAZHDpRIOLMERTOf9OwwgbMuAWyjAf6E		1	0	0	0	\N	323	\N	2026-12-31 02:24:00.61447+00	2026-12-31 02:24:00.61447+00	\\x05569bced117a7382dbcfeea69a5bfd0c26d888f415454be0d56dd174e151d8a5a	\\x230d73e5e467d91970510aede211d8d337	list_body	\\x	\\x6c6973745f626f6479	f	\\x208000000141046e616d65530000000f6c6973745f626f64792e3235322e32056661756c74530000000672656a656374016153000000647878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783201625300000098797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e745300000001310f6c6973745f626f64792e3235322e32	\\x6c6973745f626f64792e3235322e32	15	\N	322	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:00Z", "host": "recorded_host", "error": null, "detail": "ARO-fdnT7I_HAZHDpRIOLMERTOf9OwwgbMuAWyjAf6E", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	29	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
130	29	failed	rejected	Ixcvy0bucAhF2T1UyCbj1UsbaohXK1LD_xjEjQJeUtc		1	0	0	0	\N	325	\N	2026-12-31 02:24:01.226178+00	2026-12-31 02:24:01.226178+00	\\x04000000046b2d31320000000473686f70	\\x7918cbc3684541dff2f5b20353569aaa23	list_fields	\\x	\\x6c6973745f6669656c6473	f	\\x208000000051046e616d6553000000136c6973745f6669656c64732e73686f72742e32056661756c74530000000672656a656374016153000000046b2d31320162530000000473686f7006616d6f756e74530000000131136c6973745f6669656c64732e73686f72742e32	\\x6c6973745f6669656c64732e73686f72742e32	19	\N	324	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:01Z", "host": "recorded_host", "error": null, "detail": "Ixcvy0bucAhF2T1UyCbj1UsbaohXK1LD_xjEjQJeUtc", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	30	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
131	29	mismatch	mismatch	the key is known with other content		0	0	0	0	\N	327	\N	2026-12-31 02:24:01.348321+00	2026-12-31 02:24:01.348321+00	\\x04000000046b2d31310000000473686f70	\\x7918c4d7414c2ad2536de4391dc25d2c25	list_fields	\\x	\\x6c6973745f6669656c6473	f	\\x208000000041046e616d6553000000146c6973745f6669656c64732e6d69736d61746368016153000000046b2d31310162530000000473686f7006616d6f756e74530000000132146c6973745f6669656c64732e6d69736d61746368	\\x6c6973745f6669656c64732e73686f72742e31	19	\N	326	\N	\N	\N	f	\N	\N	30	\N	f	f	retry	none	f	\N	\N	\N	\N	\N	\N	\N
132	29	failed	rejected	tTRChW8OW8d3cTmLWKux8XBlvQ_7plLdzkG9UpbNdDY		1	0	0	0	\N	329	\N	2026-12-31 02:24:01.651096+00	2026-12-31 02:24:01.651096+00	\\x0400000003ff003200000005612c20625c	\\x7918cbc3684541dff2f5b20353569aaa23	list_fields	\\x	\\x6c6973745f6669656c6473	f	\\x208000000051046e616d6553000000136c6973745f6669656c64732e62797465732e32056661756c74530000000672656a65637401615300000003ff003201625300000005612c20625c06616d6f756e74530000000131136c6973745f6669656c64732e62797465732e32	\\x6c6973745f6669656c64732e62797465732e32	19	\N	328	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:01Z", "host": "recorded_host", "error": null, "detail": "tTRChW8OW8d3cTmLWKux8XBlvQ_7plLdzkG9UpbNdDY", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	30	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
133	29	failed	rejected	D0ig8jcNWrYgvmGwU2fjkk_77Gdqa3d9c8olr3-gGho		1	0	0	0	\N	331	\N	2026-12-31 02:24:01.979467+00	2026-12-31 02:24:01.979467+00	\\x05a549f17e4cd427583f68132f5023ca185d2600bb97181b0005aca6dde9652f09	\\x7918cbc3684541dff2f5b20353569aaa23	list_fields	\\x	\\x6c6973745f6669656c6473	f	\\x2080000002a2046e616d6553000000126c6973745f6669656c64732e6c6f6e672e32056661756c74530000000672656a6563740161530000025978787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000017906616d6f756e74530000000131126c6973745f6669656c64732e6c6f6e672e32	\\x6c6973745f6669656c64732e6c6f6e672e32	18	\N	330	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:01Z", "host": "recorded_host", "error": null, "detail": "D0ig8jcNWrYgvmGwU2fjkk_77Gdqa3d9c8olr3-gGho", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	30	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
134	29	failed	rejected	tvK-DBByAvzdfetkZmgm_R8IGYpsAB3c3NOhZOT0DMc		1	0	0	0	\N	333	\N	2026-12-31 02:24:02.291538+00	2026-12-31 02:24:02.291539+00	\\x040000000300003200000003000161	\\x7918cbc3684541dff2f5b20353569aaa23	list_fields	\\x	\\x6c6973745f6669656c6473	f	\\x208000000056046e616d65530000001a6c6973745f6669656c64732e6c696b652d6c656e677468732e32056661756c74530000000672656a656374016153000000030000320162530000000300016106616d6f756e745300000001311a6c6973745f6669656c64732e6c696b652d6c656e677468732e32	\\x6c6973745f6669656c64732e6c696b652d6c656e677468732e32	26	\N	332	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:02Z", "host": "recorded_host", "error": null, "detail": "tvK-DBByAvzdfetkZmgm_R8IGYpsAB3c3NOhZOT0DMc", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	30	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
135	29	failed	rejected	4YqZMl8NqhjHC4dWLe3gHChIVlaBeg1O8V4gJ08MbIw		1	0	0	0	\N	335	\N	2026-12-31 02:24:02.621209+00	2026-12-31 02:24:02.621209+00	\\x04000000647878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783200000093797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	\\x7918cbc3684541dff2f5b20353569aaa23	list_fields	\\x	\\x6c6973745f6669656c6473	f	\\x20800000013e046e616d6553000000116c6973745f6669656c64732e3234372e32056661756c74530000000672656a65637401615300000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320162530000009379797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131116c6973745f6669656c64732e3234372e32	\\x6c6973745f6669656c64732e3234372e32	17	\N	334	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:02Z", "host": "recorded_host", "error": null, "detail": "4YqZMl8NqhjHC4dWLe3gHChIVlaBeg1O8V4gJ08MbIw", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	30	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
136	29	failed	rejected	hD0zVGXEvgsC9cSj4mo9j1N2YhyU-oW0z4gUl8-JNaM		1	0	0	0	\N	337	\N	2026-12-31 02:24:02.943287+00	2026-12-31 02:24:02.943287+00	\\x055aa78372b80b2bbaa03600f581bdde571fbb2de3fec531540aa824fb15806bbc	\\x7918cbc3684541dff2f5b20353569aaa23	list_fields	\\x	\\x6c6973745f6669656c6473	f	\\x20800000013f046e616d6553000000116c6973745f6669656c64732e3234382e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000947979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131116c6973745f6669656c64732e3234382e32	\\x6c6973745f6669656c64732e3234382e32	17	\N	336	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:02Z", "host": "recorded_host", "error": null, "detail": "hD0zVGXEvgsC9cSj4mo9j1N2YhyU-oW0z4gUl8-JNaM", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	30	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
137	29	failed	rejected	WyrwwJG3Zhtp-CPzitFgbLpA1sybloFYBS3ValBsFlE		1	0	0	0	\N	339	\N	2026-12-31 02:24:03.291259+00	2026-12-31 02:24:03.291259+00	\\x05bea4935ae9bf91ecb7ff6c0c17b30db2852f95312d27e5fe195aafab11c8718e	\\x7918cbc3684541dff2f5b20353569aaa23	list_fields	\\x	\\x6c6973745f6669656c6473	f	\\x208000000142046e616d6553000000116c6973745f6669656c64732e3235312e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000977979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131116c6973745f6669656c64732e3235312e32	\\x6c6973745f6669656c64732e3235312e32	17	\N	338	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:03Z", "host": "recorded_host", "error": null, "detail": "WyrwwJG3Zhtp-CPzitFgbLpA1sybloFYBS3ValBsFlE", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	30	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
138	29	failed	rejected	CgE_boDKeQgjzr3N8d76ySW8apOwhprny7fcMxxFRrw		1	0	0	0	\N	341	\N	2026-12-31 02:24:03.578461+00	2026-12-31 02:24:03.578461+00	\\x05569bced117a7382dbcfeea69a5bfd0c26d888f415454be0d56dd174e151d8a5a	\\x7918cbc3684541dff2f5b20353569aaa23	list_fields	\\x	\\x6c6973745f6669656c6473	f	\\x208000000143046e616d6553000000116c6973745f6669656c64732e3235322e32056661756c74530000000672656a656374016153000000647878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783201625300000098797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131116c6973745f6669656c64732e3235322e32	\\x6c6973745f6669656c64732e3235322e32	17	\N	340	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:03Z", "host": "recorded_host", "error": null, "detail": "CgE_boDKeQgjzr3N8d76ySW8apOwhprny7fcMxxFRrw", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	30	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
139	30	failed	rejected	GphcPz7HvMYjpo-JhZSWIbGxQ9BpkoF6nx4M4E5EL5M		1	0	0	0	\N	343	\N	2026-12-31 02:24:04.471782+00	2026-12-31 02:24:04.471782+00	\\x04000000046b2d31320000000473686f70	\\x	list_none	\\x	\\x6c6973745f6e6f6e65	f	\\x20800000004f046e616d6553000000116c6973745f6e6f6e652e73686f72742e32056661756c74530000000672656a656374016153000000046b2d31320162530000000473686f7006616d6f756e74530000000131116c6973745f6e6f6e652e73686f72742e32	\\x6c6973745f6e6f6e652e73686f72742e32	17	\N	342	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:04Z", "host": "recorded_host", "error": null, "detail": "GphcPz7HvMYjpo-JhZSWIbGxQ9BpkoF6nx4M4E5EL5M", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	31	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
140	30	failed	rejected	JdzlP98h4ig0HUGhhtzOg_E6PovxZmKYPdEjNtj7hQw		1	0	0	0	\N	345	\N	2026-12-31 02:24:04.87595+00	2026-12-31 02:24:04.87595+00	\\x0400000003ff003200000005612c20625c	\\x	list_none	\\x	\\x6c6973745f6e6f6e65	f	\\x20800000004f046e616d6553000000116c6973745f6e6f6e652e62797465732e32056661756c74530000000672656a65637401615300000003ff003201625300000005612c20625c06616d6f756e74530000000131116c6973745f6e6f6e652e62797465732e32	\\x6c6973745f6e6f6e652e62797465732e32	17	\N	344	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:04Z", "host": "recorded_host", "error": null, "detail": "JdzlP98h4ig0HUGhhtzOg_E6PovxZmKYPdEjNtj7hQw", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	31	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
141	30	failed	rejected	_-jvj7qCaKVZTSyfe5Ckjpdee24BPSAmSPuFzvXgNjQ		1	0	0	0	\N	347	\N	2026-12-31 02:24:05.272989+00	2026-12-31 02:24:05.272989+00	\\x05a549f17e4cd427583f68132f5023ca185d2600bb97181b0005aca6dde9652f09	\\x	list_none	\\x	\\x6c6973745f6e6f6e65	f	\\x2080000002a0046e616d6553000000106c6973745f6e6f6e652e6c6f6e672e32056661756c74530000000672656a6563740161530000025978787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000017906616d6f756e74530000000131106c6973745f6e6f6e652e6c6f6e672e32	\\x6c6973745f6e6f6e652e6c6f6e672e32	16	\N	346	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:05Z", "host": "recorded_host", "error": null, "detail": "_-jvj7qCaKVZTSyfe5Ckjpdee24BPSAmSPuFzvXgNjQ", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	31	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
142	30	failed	rejected	FeiLT11V0x0Kb6b1QRAMoKy-FuJtGAOCjzxQpgVJun4		1	0	0	0	\N	349	\N	2026-12-31 02:24:05.641968+00	2026-12-31 02:24:05.641968+00	\\x040000000300003200000003000161	\\x	list_none	\\x	\\x6c6973745f6e6f6e65	f	\\x208000000054046e616d6553000000186c6973745f6e6f6e652e6c696b652d6c656e677468732e32056661756c74530000000672656a656374016153000000030000320162530000000300016106616d6f756e74530000000131186c6973745f6e6f6e652e6c696b652d6c656e677468732e32	\\x6c6973745f6e6f6e652e6c696b652d6c656e677468732e32	24	\N	348	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:05Z", "host": "recorded_host", "error": null, "detail": "FeiLT11V0x0Kb6b1QRAMoKy-FuJtGAOCjzxQpgVJun4", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	31	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
143	30	failed	rejected	7xK1SgFoRDCZgVGaATe0DS8ZAO5gAFnTV4L2X5iadVI		1	0	0	0	\N	351	\N	2026-12-31 02:24:06.030805+00	2026-12-31 02:24:06.030805+00	\\x04000000647878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783200000093797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	\\x	list_none	\\x	\\x6c6973745f6e6f6e65	f	\\x20800000013c046e616d65530000000f6c6973745f6e6f6e652e3234372e32056661756c74530000000672656a65637401615300000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320162530000009379797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e745300000001310f6c6973745f6e6f6e652e3234372e32	\\x6c6973745f6e6f6e652e3234372e32	15	\N	350	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:06Z", "host": "recorded_host", "error": null, "detail": "7xK1SgFoRDCZgVGaATe0DS8ZAO5gAFnTV4L2X5iadVI", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	31	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
144	30	failed	rejected	ObjtRLMA9zqJ9g0NLpnMMEEqy0Jo-nTgfFBIkwjo_WE		1	0	0	0	\N	353	\N	2026-12-31 02:24:06.397204+00	2026-12-31 02:24:06.397204+00	\\x055aa78372b80b2bbaa03600f581bdde571fbb2de3fec531540aa824fb15806bbc	\\x	list_none	\\x	\\x6c6973745f6e6f6e65	f	\\x20800000013d046e616d65530000000f6c6973745f6e6f6e652e3234382e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000947979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e745300000001310f6c6973745f6e6f6e652e3234382e32	\\x6c6973745f6e6f6e652e3234382e32	15	\N	352	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:06Z", "host": "recorded_host", "error": null, "detail": "ObjtRLMA9zqJ9g0NLpnMMEEqy0Jo-nTgfFBIkwjo_WE", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	31	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
145	30	failed	rejected	LENRQawCerXvl3GyPxQLYiDt7EqPP0Opg0U_5nU0UL8		1	0	0	0	\N	355	\N	2026-12-31 02:24:06.686624+00	2026-12-31 02:24:06.686624+00	\\x05bea4935ae9bf91ecb7ff6c0c17b30db2852f95312d27e5fe195aafab11c8718e	\\x	list_none	\\x	\\x6c6973745f6e6f6e65	f	\\x208000000140046e616d65530000000f6c6973745f6e6f6e652e3235312e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000977979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e745300000001310f6c6973745f6e6f6e652e3235312e32	\\x6c6973745f6e6f6e652e3235312e32	15	\N	354	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:06Z", "host": "recorded_host", "error": null, "detail": "LENRQawCerXvl3GyPxQLYiDt7EqPP0Opg0U_5nU0UL8", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	31	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
146	30	failed	rejected	NwG-hxa9AbNFY8bnBlo9U1i7UrpC2rZmPg7XqqYMs58		1	0	0	0	\N	357	\N	2026-12-31 02:24:07.030356+00	2026-12-31 02:24:07.030356+00	\\x05569bced117a7382dbcfeea69a5bfd0c26d888f415454be0d56dd174e151d8a5a	\\x	list_none	\\x	\\x6c6973745f6e6f6e65	f	\\x208000000141046e616d65530000000f6c6973745f6e6f6e652e3235322e32056661756c74530000000672656a656374016153000000647878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783201625300000098797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e745300000001310f6c6973745f6e6f6e652e3235322e32	\\x6c6973745f6e6f6e652e3235322e32	15	\N	356	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:07Z", "host": "recorded_host", "error": null, "detail": "NwG-hxa9AbNFY8bnBlo9U1i7UrpC2rZmPg7XqqYMs58", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	31	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
147	33	failed	rejected	0VioAB5UX9C0UD6mZBXdVzwiVaADTaB-fVVVC80T3W4		1	0	0	0	\N	359	\N	2026-12-31 02:24:09.547861+00	2026-12-31 02:24:09.547861+00	\\x04000000052f73686f70000000046b2d3132	\\x230d065e63bddafe06d3275a65c4f40342	event_body	\\x	\\x6576656e745f626f6479	f	\\x20800000005d046e616d6553000000126576656e745f626f64792e73686f72742e32056661756c74530000000672656a6563740563652d696453000000046b2d31320963652d736f7572636553000000052f73686f7006616d6f756e74530000000131126576656e745f626f64792e73686f72742e32	\\x6576656e745f626f64792e73686f72742e32	18	\N	358	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:09Z", "host": "recorded_host", "error": null, "detail": "0VioAB5UX9C0UD6mZBXdVzwiVaADTaB-fVVVC80T3W4", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	34	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
148	33	failed	rejected	DYd4saE2tDGip50WHFa5XdlrCuR1pkqIq8yK5pZZtCE		1	0	0	0	\N	361	\N	2026-12-31 02:24:09.902208+00	2026-12-31 02:24:09.902208+00	\\x05e1fd69ad6d71c5f3d141162b74bd692a851ee3b5d499e709b23b691e1f85dda9	\\x230d08e32179cedc3035c30a371631830b	event_body	\\x	\\x6576656e745f626f6479	f	\\x20800000014b046e616d6553000000106576656e745f626f64792e3234392e32056661756c74530000000672656a6563740563652d6964530000009578787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320963652d736f7572636553000000647979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131106576656e745f626f64792e3234392e32	\\x6576656e745f626f64792e3234392e32	16	\N	360	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:09Z", "host": "recorded_host", "error": null, "detail": "DYd4saE2tDGip50WHFa5XdlrCuR1pkqIq8yK5pZZtCE", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	34	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
149	33	failed	rejected	0-zeJIcyf_7dJ6_f0WfD60eiP2TzBMJOtrJal_nmDbw		1	0	0	0	\N	363	\N	2026-12-31 02:24:10.258613+00	2026-12-31 02:24:10.258613+00	\\x05bb5e550dfd418ea29ea633e376ccdd1e62d60457e440879b58ca54bef4b019fe	\\x230d3dbf02bc7b3247e3eb9ceed425befa	event_body	\\x	\\x6576656e745f626f6479	f	\\x2080000002b1046e616d6553000000116576656e745f626f64792e6c6f6e672e32056661756c74530000000672656a6563740563652d69645300000259787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320963652d736f7572636553000000052f73686f7006616d6f756e74530000000131116576656e745f626f64792e6c6f6e672e32	\\x6576656e745f626f64792e6c6f6e672e32	17	\N	362	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:10Z", "host": "recorded_host", "error": null, "detail": "0-zeJIcyf_7dJ6_f0WfD60eiP2TzBMJOtrJal_nmDbw", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	34	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
150	32	failed	rejected	pRWav9a9YM7SmiNCf5dgaGsj2V0ux6Tv5SDgHz3oVzg		1	0	0	0	\N	365	\N	2026-12-31 02:24:10.719475+00	2026-12-31 02:24:10.719475+00	\\x04000000052f73686f70000000046b2d3132	\\x7918cbc3684541dff2f5b20353569aaa23	event_fields	\\x	\\x6576656e745f6669656c6473	f	\\x20800000005f046e616d6553000000146576656e745f6669656c64732e73686f72742e32056661756c74530000000672656a6563740563652d696453000000046b2d31320963652d736f7572636553000000052f73686f7006616d6f756e74530000000131146576656e745f6669656c64732e73686f72742e32	\\x6576656e745f6669656c64732e73686f72742e32	20	\N	364	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:10Z", "host": "recorded_host", "error": null, "detail": "pRWav9a9YM7SmiNCf5dgaGsj2V0ux6Tv5SDgHz3oVzg", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	33	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
151	32	mismatch	mismatch	the key is known with other content		0	0	0	0	\N	367	\N	2026-12-31 02:24:10.890355+00	2026-12-31 02:24:10.890355+00	\\x04000000052f73686f70000000046b2d3131	\\x7918c4d7414c2ad2536de4391dc25d2c25	event_fields	\\x	\\x6576656e745f6669656c6473	f	\\x20800000004f046e616d6553000000156576656e745f6669656c64732e6d69736d617463680563652d696453000000046b2d31310963652d736f7572636553000000052f73686f7006616d6f756e74530000000132156576656e745f6669656c64732e6d69736d61746368	\\x6576656e745f6669656c64732e73686f72742e31	20	\N	366	\N	\N	\N	f	\N	\N	33	\N	f	f	retry	none	f	\N	\N	\N	\N	\N	\N	\N
152	32	failed	rejected	9ARTsw-4J76cLamA9fjPCY5FoZzYPVSjX-MVBe1NRT8		1	0	0	0	\N	369	\N	2026-12-31 02:24:11.306711+00	2026-12-31 02:24:11.306711+00	\\x05e1fd69ad6d71c5f3d141162b74bd692a851ee3b5d499e709b23b691e1f85dda9	\\x7918cbc3684541dff2f5b20353569aaa23	event_fields	\\x	\\x6576656e745f6669656c6473	f	\\x20800000014d046e616d6553000000126576656e745f6669656c64732e3234392e32056661756c74530000000672656a6563740563652d6964530000009578787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320963652d736f7572636553000000647979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131126576656e745f6669656c64732e3234392e32	\\x6576656e745f6669656c64732e3234392e32	18	\N	368	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:11Z", "host": "recorded_host", "error": null, "detail": "9ARTsw-4J76cLamA9fjPCY5FoZzYPVSjX-MVBe1NRT8", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	33	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
153	32	failed	rejected	3hXRoY0tKr_dCute5NQ1zS13ImAfyLKAAMp1jUOCQWo		1	0	0	0	\N	371	\N	2026-12-31 02:24:11.736629+00	2026-12-31 02:24:11.736629+00	\\x05bb5e550dfd418ea29ea633e376ccdd1e62d60457e440879b58ca54bef4b019fe	\\x7918cbc3684541dff2f5b20353569aaa23	event_fields	\\x	\\x6576656e745f6669656c6473	f	\\x2080000002b3046e616d6553000000136576656e745f6669656c64732e6c6f6e672e32056661756c74530000000672656a6563740563652d69645300000259787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320963652d736f7572636553000000052f73686f7006616d6f756e74530000000131136576656e745f6669656c64732e6c6f6e672e32	\\x6576656e745f6669656c64732e6c6f6e672e32	19	\N	370	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:11Z", "host": "recorded_host", "error": null, "detail": "3hXRoY0tKr_dCute5NQ1zS13ImAfyLKAAMp1jUOCQWo", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	33	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
154	31	failed	rejected	hEX33cpGCwc5vEtkk4Gn1rELlU9pg8K44Yvu3bq5cro		1	0	0	0	\N	373	\N	2026-12-31 02:24:12.228286+00	2026-12-31 02:24:12.228286+00	\\x04000000052f73686f70000000046b2d3132	\\x	event_none	\\x	\\x6576656e745f6e6f6e65	f	\\x20800000005d046e616d6553000000126576656e745f6e6f6e652e73686f72742e32056661756c74530000000672656a6563740563652d696453000000046b2d31320963652d736f7572636553000000052f73686f7006616d6f756e74530000000131126576656e745f6e6f6e652e73686f72742e32	\\x6576656e745f6e6f6e652e73686f72742e32	18	\N	372	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:12Z", "host": "recorded_host", "error": null, "detail": "hEX33cpGCwc5vEtkk4Gn1rELlU9pg8K44Yvu3bq5cro", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	32	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
155	31	failed	rejected	q2Lki0zRyrVtHXrI7b3rqV_SVXIUUyQw_bBDq-gmYEw		1	0	0	0	\N	375	\N	2026-12-31 02:24:12.654105+00	2026-12-31 02:24:12.654105+00	\\x05e1fd69ad6d71c5f3d141162b74bd692a851ee3b5d499e709b23b691e1f85dda9	\\x	event_none	\\x	\\x6576656e745f6e6f6e65	f	\\x20800000014b046e616d6553000000106576656e745f6e6f6e652e3234392e32056661756c74530000000672656a6563740563652d6964530000009578787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320963652d736f7572636553000000647979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131106576656e745f6e6f6e652e3234392e32	\\x6576656e745f6e6f6e652e3234392e32	16	\N	374	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:12Z", "host": "recorded_host", "error": null, "detail": "q2Lki0zRyrVtHXrI7b3rqV_SVXIUUyQw_bBDq-gmYEw", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	32	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
156	31	failed	rejected	_GJ_XQGDXKl5Mma4Ia8_cwxeenOd1lYISLY4kAOZo-Y		1	0	0	0	\N	377	\N	2026-12-31 02:24:13.045183+00	2026-12-31 02:24:13.045183+00	\\x05bb5e550dfd418ea29ea633e376ccdd1e62d60457e440879b58ca54bef4b019fe	\\x	event_none	\\x	\\x6576656e745f6e6f6e65	f	\\x2080000002b1046e616d6553000000116576656e745f6e6f6e652e6c6f6e672e32056661756c74530000000672656a6563740563652d69645300000259787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320963652d736f7572636553000000052f73686f7006616d6f756e74530000000131116576656e745f6e6f6e652e6c6f6e672e32	\\x6576656e745f6e6f6e652e6c6f6e672e32	17	\N	376	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:13Z", "host": "recorded_host", "error": null, "detail": "_GJ_XQGDXKl5Mma4Ia8_cwxeenOd1lYISLY4kAOZo-Y", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	32	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
157	34	failed	rejected	hg66WKuLeJ-ZSspAsuadSlun62Y1UpYhA6tmfj1f-Mc		1	0	0	0	\N	379	\N	2026-12-31 02:24:14.855315+00	2026-12-31 02:24:14.855315+00	\\x04000000046b2d31320000000473686f700000002071f4a22dcca66c11608e7160bcf33e635c7fe20eaf5012c54c9671bd1246ef36	\\x230d71f4a22dcca66c11608e7160bcf33e	mixed_body	\\x	\\x6d697865645f626f6479	f	\\x208000000050046e616d6553000000126d697865645f626f64792e73686f72742e32056661756c74530000000672656a656374016153000000046b2d31320162530000000473686f7006616d6f756e74530000000131126d697865645f626f64792e73686f72742e32	\\x6d697865645f626f64792e73686f72742e32	18	\N	378	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:14Z", "host": "recorded_host", "error": null, "detail": "hg66WKuLeJ-ZSspAsuadSlun62Y1UpYhA6tmfj1f-Mc", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	35	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
158	34	failed	rejected	GeKU-GwOIdHoVZG17ig8GAH3UwGK33XRGoBOizmpV4w		1	0	0	0	\N	381	\N	2026-12-31 02:24:15.183502+00	2026-12-31 02:24:15.183502+00	\\x0400000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320000006f79797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797900000020527fc9141011ade0a99b19bb421210da01dcfad5b8c74d922e316454f67b9bb2	\\x230d527fc9141011ade0a99b19bb421210	mixed_body	\\x	\\x6d697865645f626f6479	f	\\x208000000119046e616d6553000000106d697865645f626f64792e3234332e32056661756c74530000000672656a65637401615300000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320162530000006f79797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131106d697865645f626f64792e3234332e32	\\x6d697865645f626f64792e3234332e32	16	\N	380	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:15Z", "host": "recorded_host", "error": null, "detail": "GeKU-GwOIdHoVZG17ig8GAH3UwGK33XRGoBOizmpV4w", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	35	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
159	34	failed	rejected	TegqYZjNH8QjT47vCDD52XvtU2IuDcSHJan1ls3n8SE		1	0	0	0	\N	383	\N	2026-12-31 02:24:15.533879+00	2026-12-31 02:24:15.533879+00	\\x05899108611fac23e9d7a4d8935ffcc1eaa12c7dab2b098bcecc2eb090911be0c6	\\x230daa751cd3f908978334ae2f46e79971	mixed_body	\\x	\\x6d697865645f626f6479	f	\\x20800000011a046e616d6553000000106d697865645f626f64792e3234342e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000707979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131106d697865645f626f64792e3234342e32	\\x6d697865645f626f64792e3234342e32	16	\N	382	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:15Z", "host": "recorded_host", "error": null, "detail": "TegqYZjNH8QjT47vCDD52XvtU2IuDcSHJan1ls3n8SE", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	35	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
160	34	failed	rejected	6VSqv-SJ2cxVUUUa6P-ZalPA6HgTLUXxqO1YCg_wT2w		1	0	0	0	\N	385	\N	2026-12-31 02:24:15.898999+00	2026-12-31 02:24:15.899+00	\\x054014bdabe7b7d67543b90dda5077a0e3e301ba51ce8b50a16e7c6e873d0b7863	\\x230d04aa360980642d618a00c90bc6cb5f	mixed_body	\\x	\\x6d697865645f626f6479	f	\\x20800000011f046e616d6553000000106d697865645f626f64792e3234392e32056661756c74530000000672656a65637401615300000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320162530000007579797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131106d697865645f626f64792e3234392e32	\\x6d697865645f626f64792e3234392e32	16	\N	384	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:15Z", "host": "recorded_host", "error": null, "detail": "6VSqv-SJ2cxVUUUa6P-ZalPA6HgTLUXxqO1YCg_wT2w", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	35	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
161	34	failed	rejected	29adjpIm8d-00Ub1HoQ4sPLypipABvC_nMbW2cEV9l0		1	0	0	0	\N	387	\N	2026-12-31 02:24:16.253152+00	2026-12-31 02:24:16.253152+00	\\x05efc32ca39ebf4dc79a071520b9e1f5e1a46deba0d0cefd20932317873312a783	\\x230dfca3e4d0bc02aa6a0cdec1be1a53af	mixed_body	\\x	\\x6d697865645f626f6479	f	\\x208000000120046e616d6553000000106d697865645f626f64792e3235302e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000767979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131106d697865645f626f64792e3235302e32	\\x6d697865645f626f64792e3235302e32	16	\N	386	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:16Z", "host": "recorded_host", "error": null, "detail": "29adjpIm8d-00Ub1HoQ4sPLypipABvC_nMbW2cEV9l0", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	35	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
162	36	failed	rejected	r9SKOQnvhlPwTmbAcciYa60hv2ow3_MQDtsHVGZf8hc		1	0	0	0	\N	389	\N	2026-12-31 02:24:16.62307+00	2026-12-31 02:24:16.62307+00	\\x04000000046b2d31320000000473686f700000002080e1f05fdb8cc218efa9c8492d9026ecc9c2db4ce03a3ff1b9ece2800bc90bfc	\\x7918cbc3684541dff2f5b20353569aaa23	mixed_fields	\\x	\\x6d697865645f6669656c6473	f	\\x208000000052046e616d6553000000146d697865645f6669656c64732e73686f72742e32056661756c74530000000672656a656374016153000000046b2d31320162530000000473686f7006616d6f756e74530000000131146d697865645f6669656c64732e73686f72742e32	\\x6d697865645f6669656c64732e73686f72742e32	20	\N	388	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:16Z", "host": "recorded_host", "error": null, "detail": "r9SKOQnvhlPwTmbAcciYa60hv2ow3_MQDtsHVGZf8hc", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	37	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
163	36	mismatch	mismatch	the key is known with other content		0	0	0	0	\N	391	\N	2026-12-31 02:24:16.798519+00	2026-12-31 02:24:16.798519+00	\\x04000000046b2d31310000000473686f70000000209cb2a1a89ede7f8566d7988b9739b20aef52ec8c980b7c98d958f487b89e6f0c	\\x7918c4d7414c2ad2536de4391dc25d2c25	mixed_fields	\\x	\\x6d697865645f6669656c6473	f	\\x208000000042046e616d6553000000156d697865645f6669656c64732e6d69736d61746368016153000000046b2d31310162530000000473686f7006616d6f756e74530000000132156d697865645f6669656c64732e6d69736d61746368	\\x6d697865645f6669656c64732e73686f72742e31	20	\N	390	\N	\N	\N	f	\N	\N	37	\N	f	f	retry	none	f	\N	\N	\N	\N	\N	\N	\N
218	63	waiting	edited			0	0	0	0	2026-12-31 02:24:51.167998+00	504	\N	2026-12-31 02:24:51.168001+00	2026-12-31 02:24:51.168001+00	\N	\\x	operated	\\x	\\x6f70657261746564	f	\\x20800000002a046e616d65530000000f6f706572617465642e656469746564056661756c74530000000672656a6563740f6f706572617465642e656469746564	\\x656469746564	6	\N	500	217	\N	\N	f	\N	\N	66	\N	f	f	urgent	none	f	\N	\N	\N	\N	\N	\N	\N
164	36	failed	rejected	MH0nabUhxesg1hpZyFNCXHDvqKR3tCWD2KH1eCFJ8Nc		1	0	0	0	\N	393	\N	2026-12-31 02:24:17.149342+00	2026-12-31 02:24:17.149342+00	\\x0400000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320000006f79797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797900000020d30e3715fa6b26db4d51bf4b54dd995a2a4fccb65b4019e2cdcc2e8b57f4bb1d	\\x7918cbc3684541dff2f5b20353569aaa23	mixed_fields	\\x	\\x6d697865645f6669656c6473	f	\\x20800000011b046e616d6553000000126d697865645f6669656c64732e3234332e32056661756c74530000000672656a65637401615300000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320162530000006f79797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131126d697865645f6669656c64732e3234332e32	\\x6d697865645f6669656c64732e3234332e32	18	\N	392	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:17Z", "host": "recorded_host", "error": null, "detail": "MH0nabUhxesg1hpZyFNCXHDvqKR3tCWD2KH1eCFJ8Nc", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	37	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
165	36	failed	rejected	QX-huq26w05LNukx2dhQUMiIx_y1w5QwUBD7GhPNQ6k		1	0	0	0	\N	395	\N	2026-12-31 02:24:17.542811+00	2026-12-31 02:24:17.542811+00	\\x053de18b903923775bac72c46f03dab721236320db9f14476a936d187c37eb60d1	\\x7918cbc3684541dff2f5b20353569aaa23	mixed_fields	\\x	\\x6d697865645f6669656c6473	f	\\x20800000011c046e616d6553000000126d697865645f6669656c64732e3234342e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000707979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131126d697865645f6669656c64732e3234342e32	\\x6d697865645f6669656c64732e3234342e32	18	\N	394	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:17Z", "host": "recorded_host", "error": null, "detail": "QX-huq26w05LNukx2dhQUMiIx_y1w5QwUBD7GhPNQ6k", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	37	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
166	36	failed	rejected	sb0eajxdp7OKR73SsWSdzWWmM8eFw2TtGjGJzrJmQ9A		1	0	0	0	\N	397	\N	2026-12-31 02:24:17.926602+00	2026-12-31 02:24:17.926603+00	\\x05e4c18c1e3feef7a2929778d625f9dd876da1ef0fcd94f17f764cda65be9e68fc	\\x7918cbc3684541dff2f5b20353569aaa23	mixed_fields	\\x	\\x6d697865645f6669656c6473	f	\\x208000000121046e616d6553000000126d697865645f6669656c64732e3234392e32056661756c74530000000672656a65637401615300000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320162530000007579797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131126d697865645f6669656c64732e3234392e32	\\x6d697865645f6669656c64732e3234392e32	18	\N	396	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:17Z", "host": "recorded_host", "error": null, "detail": "sb0eajxdp7OKR73SsWSdzWWmM8eFw2TtGjGJzrJmQ9A", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	37	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
167	36	failed	rejected	ecKNNOriI7OTuEkbAxrlmo2Nx0nEwNLnDoq9T-7SDm4		1	0	0	0	\N	399	\N	2026-12-31 02:24:18.348932+00	2026-12-31 02:24:18.348932+00	\\x0527ffab3278dff293349dd1a9d1f227224be88f9b2795cd4e08c0ef2118e8ab3e	\\x7918cbc3684541dff2f5b20353569aaa23	mixed_fields	\\x	\\x6d697865645f6669656c6473	f	\\x208000000122046e616d6553000000126d697865645f6669656c64732e3235302e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000767979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131126d697865645f6669656c64732e3235302e32	\\x6d697865645f6669656c64732e3235302e32	18	\N	398	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:18Z", "host": "recorded_host", "error": null, "detail": "ecKNNOriI7OTuEkbAxrlmo2Nx0nEwNLnDoq9T-7SDm4", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	37	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
168	35	failed	rejected	p2VzLbNDBHRRaDYVteYg2dvLX4HJO3NNfo0SAx2DcDw		1	0	0	0	\N	401	\N	2026-12-31 02:24:18.815281+00	2026-12-31 02:24:18.815281+00	\\x04000000046b2d31320000000473686f70000000203aff60d86d081eef1032863e4f2b8f4d4f6518b8734bb71964fcc202a44422de	\\x	mixed_none	\\x	\\x6d697865645f6e6f6e65	f	\\x208000000050046e616d6553000000126d697865645f6e6f6e652e73686f72742e32056661756c74530000000672656a656374016153000000046b2d31320162530000000473686f7006616d6f756e74530000000131126d697865645f6e6f6e652e73686f72742e32	\\x6d697865645f6e6f6e652e73686f72742e32	18	\N	400	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:18Z", "host": "recorded_host", "error": null, "detail": "p2VzLbNDBHRRaDYVteYg2dvLX4HJO3NNfo0SAx2DcDw", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	36	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
169	35	failed	rejected	IRqo9hr1-OFy0ig7_61GlJ7qtI0XC9097GTSqtBB8a0		1	0	0	0	\N	403	\N	2026-12-31 02:24:19.089595+00	2026-12-31 02:24:19.089595+00	\\x0400000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320000006f79797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797900000020dd0f43d9194f94cfedb28305c55d1fe618d8c316f7348e4ae654b96c9ac7056e	\\x	mixed_none	\\x	\\x6d697865645f6e6f6e65	f	\\x208000000119046e616d6553000000106d697865645f6e6f6e652e3234332e32056661756c74530000000672656a65637401615300000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320162530000006f79797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131106d697865645f6e6f6e652e3234332e32	\\x6d697865645f6e6f6e652e3234332e32	16	\N	402	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:19Z", "host": "recorded_host", "error": null, "detail": "IRqo9hr1-OFy0ig7_61GlJ7qtI0XC9097GTSqtBB8a0", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	36	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
170	35	failed	rejected	A_N97beddatuARdRlzIyYHCNnHRahPKE4rHr-DKx2io		1	0	0	0	\N	405	\N	2026-12-31 02:24:19.368318+00	2026-12-31 02:24:19.368318+00	\\x059c9e7a49fd17de0616d8a8fcee449b8b6e99c35fd08c44954b3b7be9b69f0ddf	\\x	mixed_none	\\x	\\x6d697865645f6e6f6e65	f	\\x20800000011a046e616d6553000000106d697865645f6e6f6e652e3234342e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000707979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131106d697865645f6e6f6e652e3234342e32	\\x6d697865645f6e6f6e652e3234342e32	16	\N	404	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:19Z", "host": "recorded_host", "error": null, "detail": "A_N97beddatuARdRlzIyYHCNnHRahPKE4rHr-DKx2io", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	36	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
171	35	failed	rejected	45GYJZA9ouIbcKJtpxQbD-rcmIcwbfoGf9qBlnsd9GM		1	0	0	0	\N	407	\N	2026-12-31 02:24:19.709375+00	2026-12-31 02:24:19.709375+00	\\x0599063b67fdc6001527875241c8438ed20d09c687ae11be2769cca8d3bc4350e1	\\x	mixed_none	\\x	\\x6d697865645f6e6f6e65	f	\\x20800000011f046e616d6553000000106d697865645f6e6f6e652e3234392e32056661756c74530000000672656a65637401615300000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320162530000007579797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131106d697865645f6e6f6e652e3234392e32	\\x6d697865645f6e6f6e652e3234392e32	16	\N	406	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:19Z", "host": "recorded_host", "error": null, "detail": "45GYJZA9ouIbcKJtpxQbD-rcmIcwbfoGf9qBlnsd9GM", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	36	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
172	35	failed	rejected	yvHKC-Hu9Idg1x9WPQOl9-WC1kL4Gvkmj2a5840DLxc		1	0	0	0	\N	409	\N	2026-12-31 02:24:20.008894+00	2026-12-31 02:24:20.008894+00	\\x05a385045df60064cf5b0bd3d856c01b593db493465f2e497be56a253b868180b3	\\x	mixed_none	\\x	\\x6d697865645f6e6f6e65	f	\\x208000000120046e616d6553000000106d697865645f6e6f6e652e3235302e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000767979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131106d697865645f6e6f6e652e3235302e32	\\x6d697865645f6e6f6e652e3235302e32	16	\N	408	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:20Z", "host": "recorded_host", "error": null, "detail": "yvHKC-Hu9Idg1x9WPQOl9-WC1kL4Gvkmj2a5840DLxc", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	36	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
173	37	failed	rejected	_IIUsgjkxSMmFdlC_bk29eWfnj2orZZJKVbPaQPSDAk		1	0	0	0	\N	411	\N	2026-12-31 02:24:21.560631+00	2026-12-31 02:24:21.560631+00	\\x06d7292983f29a518b7c65d8326643a52590afde0bf9069e693c340f55d390ba3e	\\x230dd7292983f29a518b7c65d8326643a5	body_body	\\x	\\x626f64795f626f6479	f	\\x208000000038046e616d655300000010626f64795f626f64792e626f64792e32056661756c74530000000672656a65637406616d6f756e7453000000013110626f64795f626f64792e626f64792e32	\\x626f64795f626f64792e626f64792e32	16	\N	410	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:21Z", "host": "recorded_host", "error": null, "detail": "_IIUsgjkxSMmFdlC_bk29eWfnj2orZZJKVbPaQPSDAk", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	38	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
174	38	failed	rejected	ATOVPBZu4bhGLLBKDWgUyMDqJqd3HqWMITbXgVh-NXk		1	0	0	0	\N	413	\N	2026-12-31 02:24:21.990989+00	2026-12-31 02:24:21.990989+00	\\x06e283eb967c161d61c44e4aac6c0c7e945d9fd32b98213501d9e6e2872dff43e7	\\x7918cbc3684541dff2f5b20353569aaa23	body_fields	\\x	\\x626f64795f6669656c6473	f	\\x20800000003a046e616d655300000012626f64795f6669656c64732e626f64792e32056661756c74530000000672656a65637406616d6f756e7453000000013112626f64795f6669656c64732e626f64792e32	\\x626f64795f6669656c64732e626f64792e32	18	\N	412	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:21Z", "host": "recorded_host", "error": null, "detail": "ATOVPBZu4bhGLLBKDWgUyMDqJqd3HqWMITbXgVh-NXk", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	39	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
175	38	mismatch	mismatch	the key is known with other content		0	0	0	0	\N	415	\N	2026-12-31 02:24:22.172262+00	2026-12-31 02:24:22.172262+00	\\x0609c85a9dbea37c918d0e212bc24571f437e3f7ef43cb35206d2e8e99aa94b054	\\x7918c4d7414c2ad2536de4391dc25d2c25	body_fields	\\x	\\x626f64795f6669656c6473	f	\\x20800000002b046e616d655300000014626f64795f6669656c64732e6d69736d6174636806616d6f756e7453000000013214626f64795f6669656c64732e6d69736d61746368	\\x626f64795f6669656c64732e626f64792e31	18	\N	414	\N	\N	\N	f	\N	\N	39	\N	f	f	retry	none	f	\N	\N	\N	\N	\N	\N	\N
176	39	failed	rejected	kVDVBf4-Fk0x1VwXDiZf5CP3Jlp43tQ3QgxsZ_ELIx0		1	0	0	0	\N	417	\N	2026-12-31 02:24:22.735268+00	2026-12-31 02:24:22.735269+00	\\x06795918b80b38745a787fc12738aa9cc452fc2a81cef62395f88d3bf7b203465f	\\x	body_none	\\x	\\x626f64795f6e6f6e65	f	\\x208000000038046e616d655300000010626f64795f6e6f6e652e626f64792e32056661756c74530000000672656a65637406616d6f756e7453000000013110626f64795f6e6f6e652e626f64792e32	\\x626f64795f6e6f6e652e626f64792e32	16	\N	416	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:22Z", "host": "recorded_host", "error": null, "detail": "kVDVBf4-Fk0x1VwXDiZf5CP3Jlp43tQ3QgxsZ_ELIx0", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	40	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
177	41	failed	rejected	QNoHvFWwr4Xru0EplTx0SzJgo6SckzYJDAO-qFj0qbM		1	0	0	0	\N	419	\N	2026-12-31 02:24:24.245515+00	2026-12-31 02:24:24.245515+00	\\x016b2d3132	\\x230d393e9c8bbde51c49cbe659fe3faa79	missing_body	\\x	\\x6d697373696e675f626f6479	f	\\x208000000047046e616d6553000000146d697373696e675f626f64792e676976656e2e32056661756c74530000000672656a656374016153000000046b2d313206616d6f756e74530000000131146d697373696e675f626f64792e676976656e2e32	\\x6d697373696e675f626f64792e676976656e2e32	20	\N	418	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:24Z", "host": "recorded_host", "error": null, "detail": "QNoHvFWwr4Xru0EplTx0SzJgo6SckzYJDAO-qFj0qbM", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	42	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
178	41	failed	rejected	yTlx-LCbQ5EzSEC10lOc5fEN66wIPVBIx0MovmZh47s		1	0	0	0	\N	421	\N	2026-12-31 02:24:24.693941+00	2026-12-31 02:24:24.693942+00	\\x06fc8da20de6e90bb7851c2b4770b7d0c5ab1efd4008815bcaef4d5f697f0feaa5	\\x230dfc8da20de6e90bb7851c2b4770b7d0	missing_body	\\x	\\x6d697373696e675f626f6479	f	\\x20800000003b046e616d6553000000136d697373696e675f626f64792e626f64792e32056661756c74530000000672656a65637406616d6f756e74530000000131136d697373696e675f626f64792e626f64792e32	\\x6d697373696e675f626f64792e626f64792e32	19	\N	420	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:24Z", "host": "recorded_host", "error": null, "detail": "yTlx-LCbQ5EzSEC10lOc5fEN66wIPVBIx0MovmZh47s", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	42	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
179	42	failed	rejected	rQx1OIwoCJ4dJ6WqnRbN65c0QbcaKWlOmRAHAxjDGbc		1	0	0	0	\N	423	\N	2026-12-31 02:24:25.180069+00	2026-12-31 02:24:25.180069+00	\\x016b2d3132	\\x7918cbc3684541dff2f5b20353569aaa23	missing_fields	\\x	\\x6d697373696e675f6669656c6473	f	\\x208000000049046e616d6553000000166d697373696e675f6669656c64732e676976656e2e32056661756c74530000000672656a656374016153000000046b2d313206616d6f756e74530000000131166d697373696e675f6669656c64732e676976656e2e32	\\x6d697373696e675f6669656c64732e676976656e2e32	22	\N	422	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:25Z", "host": "recorded_host", "error": null, "detail": "rQx1OIwoCJ4dJ6WqnRbN65c0QbcaKWlOmRAHAxjDGbc", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	43	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
180	42	mismatch	mismatch	the key is known with other content		0	0	0	0	\N	425	\N	2026-12-31 02:24:25.32104+00	2026-12-31 02:24:25.32104+00	\\x016b2d3131	\\x7918c4d7414c2ad2536de4391dc25d2c25	missing_fields	\\x	\\x6d697373696e675f6669656c6473	f	\\x208000000039046e616d6553000000176d697373696e675f6669656c64732e6d69736d61746368016153000000046b2d313106616d6f756e74530000000132176d697373696e675f6669656c64732e6d69736d61746368	\\x6d697373696e675f6669656c64732e676976656e2e31	22	\N	424	\N	\N	\N	f	\N	\N	43	\N	f	f	retry	none	f	\N	\N	\N	\N	\N	\N	\N
181	42	failed	rejected	Ri9uj6NT5Uqv7D0Jzrx-lmiQy-PBOtPaazIu0UGb3MQ		1	0	0	0	\N	427	\N	2026-12-31 02:24:25.63228+00	2026-12-31 02:24:25.63228+00	\\x068c44a8b50054f4bcfff8e532f13179a8a64ed47eaa8960f9f93b935b5e0c730c	\\x7918cbc3684541dff2f5b20353569aaa23	missing_fields	\\x	\\x6d697373696e675f6669656c6473	f	\\x20800000003d046e616d6553000000156d697373696e675f6669656c64732e626f64792e32056661756c74530000000672656a65637406616d6f756e74530000000131156d697373696e675f6669656c64732e626f64792e32	\\x6d697373696e675f6669656c64732e626f64792e32	21	\N	426	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:25Z", "host": "recorded_host", "error": null, "detail": "Ri9uj6NT5Uqv7D0Jzrx-lmiQy-PBOtPaazIu0UGb3MQ", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	43	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
182	40	failed	rejected	xV_SANFAY51mTWq6LVusWZLH0tFMBDo9Cfzmu-NABWk		1	0	0	0	\N	429	\N	2026-12-31 02:24:26.012336+00	2026-12-31 02:24:26.012336+00	\\x016b2d3132	\\x	missing_none	\\x	\\x6d697373696e675f6e6f6e65	f	\\x208000000047046e616d6553000000146d697373696e675f6e6f6e652e676976656e2e32056661756c74530000000672656a656374016153000000046b2d313206616d6f756e74530000000131146d697373696e675f6e6f6e652e676976656e2e32	\\x6d697373696e675f6e6f6e652e676976656e2e32	20	\N	428	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:26Z", "host": "recorded_host", "error": null, "detail": "xV_SANFAY51mTWq6LVusWZLH0tFMBDo9Cfzmu-NABWk", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	41	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
183	40	failed	rejected	TlLCZ0BFO9PWfwveqDMw_bTac6JNPufY3hAO2TRdX9s		1	0	0	0	\N	431	\N	2026-12-31 02:24:26.409003+00	2026-12-31 02:24:26.409003+00	\\x06a93ecb9e0ca5c933031dcd2e23814560175cdbd185f29ca1aeff5b8f933b4619	\\x	missing_none	\\x	\\x6d697373696e675f6e6f6e65	f	\\x20800000003b046e616d6553000000136d697373696e675f6e6f6e652e626f64792e32056661756c74530000000672656a65637406616d6f756e74530000000131136d697373696e675f6e6f6e652e626f64792e32	\\x6d697373696e675f6e6f6e652e626f64792e32	19	\N	430	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:26Z", "host": "recorded_host", "error": null, "detail": "TlLCZ0BFO9PWfwveqDMw_bTac6JNPufY3hAO2TRdX9s", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	41	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
184	43	failed	rejected	_x_K-JpfEP9KZJGUq9tbuPyfwoHkGEY8HX8Dz1UbDzc		1	0	0	0	\N	433	\N	2026-12-31 02:24:27.457275+00	2026-12-31 02:24:27.457275+00	\\x017374617465732e6661696c6564	\\x230de0a590d86dea22ece399de271dcbff	states	\\x	\\x737461746573	f	\\xa8c00a746578742f706c61696e0000011a046e616d65530000000d7374617465732e6661696c6564056661756c74530000000672656a6563740774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040d7374617465732e6661696c6564000000005f5e1000	\\x626f64792000ff	7	\N	432	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:27Z", "host": "recorded_host", "error": null, "detail": "_x_K-JpfEP9KZJGUq9tbuPyfwoHkGEY8HX8Dz1UbDzc", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	44	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
185	43	waiting	retry	GRzF5VIGZlypSfqn5nsr4ApsdgdlEWAorFRcifnikbs		1	0	0	0	2026-12-31 03:24:27.581236+00	435	\N	2026-12-31 02:24:27.581365+00	2026-12-31 02:24:27.581365+00	\\x017374617465732e77616974696e67	\\x230de0a590d86dea22ece399de271dcbff	states	\\x	\\x737461746573	f	\\xa8c00a746578742f706c61696e0000011a046e616d65530000000e7374617465732e77616974696e67056661756c74530000000572657472790774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040e7374617465732e77616974696e67000000005f5e1000	\\x626f64792000ff	7	\N	434	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:27Z", "host": "recorded_host", "error": null, "detail": "GRzF5VIGZlypSfqn5nsr4ApsdgdlEWAorFRcifnikbs", "output": null, "reason": "retry", "attempt": 1, "statement": null}]	44	\N	f	f	retry	failed	f	\N	\N	\N	\N	\N	\N	\N
186	43	mismatch	mismatch	the key is known with other content		0	0	0	0	\N	437	\N	2026-12-31 02:24:27.7627+00	2026-12-31 02:24:27.762701+00	\\x017374617465732e646f6e65	\\x230dd9298a10d1b0735837dc4bd85dac64	states	\\x	\\x737461746573	f	\\xa8c00a746578742f706c61696e00000107046e616d65530000000b7374617465732e646f6e650774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040b7374617465732e646f6e65000000005f5e1000	\\x6f74686572	5	\N	436	\N	\N	\N	f	\N	\N	44	\N	f	f	retry	none	f	\N	\N	\N	\N	\N	\N	\N
187	43	failed	too_large	body of 1202 bytes is over max_message_bytes = 1024		0	0	0	0	\N	439	\N	2026-12-31 02:24:27.932441+00	2026-12-31 02:24:27.932441+00	\N	\\x	states	\\x	\\x737461746573	f	\\xa8c00a746578742f706c61696e00000108046e616d65530000000c7374617465732e6c617267650774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040c7374617465732e6c61726765000000005f5e1000	\N	1202	\N	438	\N	\N	\N	f	\N	\N	44	\N	f	f	retry	none	f	\N	\N	\N	\N	\N	\N	\N
188	43	failed	sql_error	division_by_zero (SQLSTATE 22012)	22012	1	0	0	0	\N	441	\N	2026-12-31 02:24:28.621459+00	2026-12-31 02:24:28.621459+00	\\x017374617465732e73716c5f6572726f72	\\x230de0a590d86dea22ece399de271dcbff	states	\\x	\\x737461746573	f	\\xa8c00a746578742f706c61696e00000120046e616d6553000000107374617465732e73716c5f6572726f72056661756c74530000000973716c5f6572726f720774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e6572620704107374617465732e73716c5f6572726f72000000005f5e1000	\\x626f64792000ff	7	\N	440	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:28Z", "host": "recorded_host", "error": "division_by_zero (SQLSTATE 22012)", "detail": "division_by_zero (SQLSTATE 22012)", "output": null, "reason": "sql_error", "attempt": 1, "statement": "SELECT public.witness($1, $2, $3, $4, $5)"}]	44	\N	f	f	retry	failed	f	\N	\N	\N	\N	\N	\N	\N
189	43	failed	broken	the handler returned 42, which is not a valid result		1	0	0	0	\N	443	\N	2026-12-31 02:24:28.747192+00	2026-12-31 02:24:28.747192+00	\\x017374617465732e62726f6b656e	\\x230de0a590d86dea22ece399de271dcbff	states	\\x	\\x737461746573	f	\\xa8c00a746578742f706c61696e0000011a046e616d65530000000d7374617465732e62726f6b656e056661756c74530000000662726f6b656e0774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040d7374617465732e62726f6b656e000000005f5e1000	\\x626f64792000ff	7	\N	442	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:28Z", "host": "recorded_host", "error": null, "detail": "the handler returned 42, which is not a valid result", "output": null, "reason": "broken", "attempt": 1, "statement": null}]	44	\N	f	f	retry	harmful	f	\N	\N	\N	\N	\N	\N	\N
190	43	failed	crashed	worker exited with code 1		1	1	0	0	\N	445	\N	2026-12-31 02:24:29.403278+00	2026-12-31 02:24:29.403279+00	\\x017374617465732e6372617368	\\x230de0a590d86dea22ece399de271dcbff	states	\\x	\\x737461746573	f	\\xa8c00a746578742f706c61696e00000118046e616d65530000000c7374617465732e6372617368056661756c74530000000563726173680774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040c7374617465732e6372617368000000005f5e1000	\\x626f64792000ff	7	\N	444	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:29Z", "host": "recorded_host", "error": null, "detail": "worker exited with code 1", "output": null, "reason": "crashed", "attempt": 1, "statement": null}]	44	\N	f	f	retry	failed	f	\N	\N	\N	\N	\N	\N	\N
191	43	discarded	rejected	QBNy4OMgJSy9Xvll9MQPXhA5Sn6nD1q1LE2Sn2YnjHg		1	0	0	0	\N	449	\N	2026-12-31 02:24:29.710145+00	2026-12-31 02:24:30.017935+00	\\x017374617465732e646973636172646564	\\x230de0a590d86dea22ece399de271dcbff	states	\\x	\\x737461746573	f	\\x20800000002b046e616d6553000000107374617465732e646973636172646564056661756c74530000000672656a656374107374617465732e646973636172646564	\\x626f64792000ff	7	\N	446	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:29Z", "host": "recorded_host", "error": null, "detail": "QBNy4OMgJSy9Xvll9MQPXhA5Sn6nD1q1LE2Sn2YnjHg", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	44	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
193	44	failed	timed_out	canceling statement due to statement timeout (SQLSTATE 57014)	57014	1	0	0	0	\N	453	\N	2026-12-31 02:24:31.78987+00	2026-12-31 02:24:31.78987+00	\\x0168617374792e68616e67	\\x230de0a590d86dea22ece399de271dcbff	hasty	\\x	\\x6861737479	f	\\x208000000023046e616d65530000000a68617374792e68616e67056661756c74530000000468616e670a68617374792e68616e67	\\x626f64792000ff	7	\N	452	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:31Z", "host": "recorded_host", "error": "canceling statement due to statement timeout (SQLSTATE 57014)", "detail": "canceling statement due to statement timeout (SQLSTATE 57014)", "output": null, "reason": "timed_out", "attempt": 1, "statement": "SELECT public.witness($1, $2, $3, $4, $5)"}]	45	\N	f	f	retry	failed	f	\N	\N	\N	\N	\N	\N	\N
194	46	failed	no_key	header:a is missing or empty		0	0	0	0	\N	455	\N	2026-12-31 02:24:32.762574+00	2026-12-31 02:24:32.762575+00	\N	\\x	keyless	\\x	\\x6b65796c657373	f	\\xa8c00a746578742f706c61696e0000010b046e616d65530000000f6b65796c6573732e6d697373696e670774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040f6b65796c6573732e6d697373696e67000000005f5e1000	\\x626f64792000ff	7	\N	454	\N	\N	\N	f	\N	\N	47	\N	f	f	retry	none	f	\N	\N	\N	\N	\N	\N	\N
195	46	failed	unusable_key	header:a is a table, not a single value		0	0	0	0	\N	457	\N	2026-12-31 02:24:32.875634+00	2026-12-31 02:24:32.875635+00	\N	\\x	keyless	\\x	\\x6b65796c657373	f	\\x20800000001e046e616d65530000000d6b65796c6573732e7461626c65016146000000000d6b65796c6573732e7461626c65	\\x626f64792000ff	7	\N	456	\N	\N	\N	f	\N	\N	47	\N	f	f	retry	none	f	\N	\N	\N	\N	\N	\N	\N
196	45	waiting	retry	the handler gave no reason		1	0	0	0	2026-12-31 03:24:33.040688+00	459	\N	2026-12-31 02:24:33.041166+00	2026-12-31 02:24:33.041166+00	\N	\\x	unkeyed	\\x	\\x756e6b65796564	f	\\x208000000029046e616d65530000000f756e6b657965642e77616974696e67056661756c74530000000572657472790f756e6b657965642e77616974696e67	\\x626f64792000ff	7	\N	458	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:33Z", "host": "recorded_host", "error": null, "detail": "the handler gave no reason", "output": null, "reason": "retry", "attempt": 1, "statement": null}]	46	\N	f	f	retry	failed	f	\N	\N	\N	\N	\N	\N	\N
197	47	failed	rejected	_Wgg5GJGmaqelzAKzhG_4geyS4AKxR_sqdrF9iKQxmg		1	0	0	0	\N	461	\N	2026-12-31 02:24:33.759032+00	2026-12-31 02:24:33.759032+00	\\x01726976616c732e31	\\x230de0a590d86dea22ece399de271dcbff	rivals	\\x	\\x726976616c73	f	\\x208000000023046e616d655300000008726976616c732e31056661756c74530000000672656a65637408726976616c732e31	\\x626f64792000ff	7	\N	460	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:33Z", "host": "recorded_host", "error": null, "detail": "_Wgg5GJGmaqelzAKzhG_4geyS4AKxR_sqdrF9iKQxmg", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	48	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
198	47	failed	rejected	_Wgg5GJGmaqelzAKzhG_4geyS4AKxR_sqdrF9iKQxmg		1	0	0	0	\N	463	\N	2026-12-31 02:24:33.912385+00	2026-12-31 02:24:33.912385+00	\\x01726976616c732e31	\\x230dd9298a10d1b0735837dc4bd85dac64	rivals	\\x	\\x726976616c73	f	\\x208000000023046e616d655300000008726976616c732e31056661756c74530000000672656a65637408726976616c732e31	\\x6f74686572	5	\N	462	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:33Z", "host": "recorded_host", "error": null, "detail": "_Wgg5GJGmaqelzAKzhG_4geyS4AKxR_sqdrF9iKQxmg", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	48	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
199	51	failed	rejected	HvVWt6hM_p1My01mW5OQTcC_fsq4P58tIB1lBKa_WSE		1	0	0	0	\N	465	\N	2026-12-31 02:24:36.381283+00	2026-12-31 02:24:36.381283+00	\\x01646561642e6661696c6564	\\x230de0a590d86dea22ece399de271dcbff	dead	\\x	\\x64656164	f	\\xa8c00a746578742f706c61696e00000118046e616d65530000000b646561642e6661696c6564056661756c74530000000672656a6563740774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040b646561642e6661696c6564000000005f5e1000	\\x626f64792000ff	7	\N	464	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:36Z", "host": "recorded_host", "error": null, "detail": "HvVWt6hM_p1My01mW5OQTcC_fsq4P58tIB1lBKa_WSE", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	52	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
200	51	waiting	retry	lOQYNZ2-uAaHUCwyBHbvlLTPvv_des3wBekgwjAGusY		1	0	0	0	2026-12-31 03:24:36.504443+00	467	\N	2026-12-31 02:24:36.504582+00	2026-12-31 02:24:36.504582+00	\\x01646561642e77616974696e67	\\x230de0a590d86dea22ece399de271dcbff	dead	\\x	\\x64656164	f	\\xa8c00a746578742f706c61696e00000118046e616d65530000000c646561642e77616974696e67056661756c74530000000572657472790774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040c646561642e77616974696e67000000005f5e1000	\\x626f64792000ff	7	\N	466	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:36Z", "host": "recorded_host", "error": null, "detail": "lOQYNZ2-uAaHUCwyBHbvlLTPvv_des3wBekgwjAGusY", "output": null, "reason": "retry", "attempt": 1, "statement": null}]	52	\N	f	f	retry	failed	f	\N	\N	\N	\N	\N	\N	\N
201	52	failed	rejected	g2UJZm5BSGJxZdpQue1aYCBKjZ0M0p_khc4m8M1kWSU		1	0	0	0	\N	469	\N	2026-12-31 02:24:36.76655+00	2026-12-31 02:24:36.76655+00	\\x01646561645f6f776e2e6661696c6564	\\x230de0a590d86dea22ece399de271dcbff	dead_own	\\x	\\x646561645f6f776e	f	\\xa8c00a746578742f706c61696e0000011c046e616d65530000000f646561645f6f776e2e6661696c6564056661756c74530000000672656a6563740774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040f646561645f6f776e2e6661696c6564000000005f5e1000	\\x626f64792000ff	7	\N	468	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:36Z", "host": "recorded_host", "error": null, "detail": "g2UJZm5BSGJxZdpQue1aYCBKjZ0M0p_khc4m8M1kWSU", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	53	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
202	52	waiting	retry	WFFqTzCrsg2vEJDXXo5NZunZvntf0GX-kQsAKhHT2PY		1	0	0	0	2026-12-31 03:24:36.905682+00	471	\N	2026-12-31 02:24:36.905917+00	2026-12-31 02:24:36.905917+00	\\x01646561645f6f776e2e77616974696e67	\\x230de0a590d86dea22ece399de271dcbff	dead_own	\\x	\\x646561645f6f776e	f	\\xa8c00a746578742f706c61696e0000011c046e616d655300000010646561645f6f776e2e77616974696e67056661756c74530000000572657472790774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e657262070410646561645f6f776e2e77616974696e67000000005f5e1000	\\x626f64792000ff	7	\N	470	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:36Z", "host": "recorded_host", "error": null, "detail": "WFFqTzCrsg2vEJDXXo5NZunZvntf0GX-kQsAKhHT2PY", "output": null, "reason": "retry", "attempt": 1, "statement": null}]	53	\N	f	f	retry	failed	f	\N	\N	\N	\N	\N	\N	\N
203	53	failed	rejected	dz6iMz52xlfJsFcQoWnEUzecuh_7A8JW3nzp_KYFH8o		1	0	0	0	\N	473	\N	2026-12-31 02:24:37.961552+00	2026-12-31 02:24:37.961553+00	\\x0172656e616d65642e6661696c6564	\\x230de0a590d86dea22ece399de271dcbff	renamed	\\x	\\x72656e616d6564	f	\\xa8c00a746578742f706c61696e0000011b046e616d65530000000e72656e616d65642e6661696c6564056661756c74530000000672656a6563740774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040e72656e616d65642e6661696c6564000000005f5e1000	\\x626f64792000ff	7	\N	472	\N	new_name	\N	f	\N	[{"at": "2026-12-31T02:24:37Z", "host": "recorded_host", "error": null, "detail": "dz6iMz52xlfJsFcQoWnEUzecuh_7A8JW3nzp_KYFH8o", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	57	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
217	63	discarded	rejected	BvNfNcw8U6qtrHhZej141N2Xpn0tLzj9DRnc566udi0		1	0	0	0	\N	503	\N	2026-12-31 02:24:50.700638+00	2026-12-31 02:24:51.162345+00	\\x016f706572617465642e656469746564	\\x230de0a590d86dea22ece399de271dcbff	operated	\\x	\\x6f70657261746564	f	\\x20800000002a046e616d65530000000f6f706572617465642e656469746564056661756c74530000000672656a6563740f6f706572617465642e656469746564	\\x626f64792000ff	7	\N	500	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:50Z", "host": "recorded_host", "error": null, "detail": "BvNfNcw8U6qtrHhZej141N2Xpn0tLzj9DRnc566udi0", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	66	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
219	67	waiting	not_before	its time has not come		0	0	0	0	2026-12-31 02:25:12+00	506	\N	2026-12-31 02:24:52.851549+00	2026-12-31 02:24:52.851549+00	\\x01647565	\\x230de0a590d86dea22ece399de271dcbff	delayed	\\x	\\x64656c61796564	f	\\xa8c00a746578742f706c61696e0000011e046e616d65530000000364756506656e74697479530000000161026174530000000a313739383638333931320774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e657262070403647565000000005f5e1000	\\x626f64792000ff	7	\\x0161	505	\N	\N	\N	f	\N	\N	69	2026-12-31 02:25:12+00	f	f	delayed	none	f	\N	\N	\N	\N	\N	\N	\N
204	53	waiting	retry	CXp2Fmyujga0hWbFCp8o9nUippYF7DHveF8geWfwaBk		1	0	0	0	2026-12-31 03:24:38.092196+00	475	\N	2026-12-31 02:24:38.092336+00	2026-12-31 02:24:38.092336+00	\\x0172656e616d65642e77616974696e67	\\x230de0a590d86dea22ece399de271dcbff	renamed	\\x	\\x72656e616d6564	f	\\xa8c00a746578742f706c61696e0000011b046e616d65530000000f72656e616d65642e77616974696e67056661756c74530000000572657472790774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040f72656e616d65642e77616974696e67000000005f5e1000	\\x626f64792000ff	7	\N	474	\N	new_name	\N	f	\N	[{"at": "2026-12-31T02:24:38Z", "host": "recorded_host", "error": null, "detail": "CXp2Fmyujga0hWbFCp8o9nUippYF7DHveF8geWfwaBk", "output": null, "reason": "retry", "attempt": 1, "statement": null}]	57	\N	f	f	retry	failed	f	\N	\N	\N	\N	\N	\N	\N
205	54	failed	rejected	K6nRt12FMoI8rCXZnhX7lvSpzyMKB6mPNlRkMBeMTTY		1	0	0	0	\N	477	\N	2026-12-31 02:24:39.648768+00	2026-12-31 02:24:39.648768+00	\\x016c6566742e6661696c6564	\\x230de0a590d86dea22ece399de271dcbff	left	\\x	\\x6c656674	f	\\xa8c00a746578742f706c61696e00000118046e616d65530000000b6c6566742e6661696c6564056661756c74530000000672656a6563740774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040b6c6566742e6661696c6564000000005f5e1000	\\x626f64792000ff	7	\N	476	\N	left	\N	f	\N	[{"at": "2026-12-31T02:24:39Z", "host": "recorded_host", "error": null, "detail": "K6nRt12FMoI8rCXZnhX7lvSpzyMKB6mPNlRkMBeMTTY", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	55	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
206	54	waiting	retry	X1awbRPBSsOgfpUYkvvTzUlw8XSwNw2UQXmceNuvseo		1	0	0	0	2026-12-31 03:24:39.832069+00	479	\N	2026-12-31 02:24:39.832233+00	2026-12-31 02:24:39.832233+00	\\x016c6566742e77616974696e67	\\x230de0a590d86dea22ece399de271dcbff	left	\\x	\\x6c656674	f	\\xa8c00a746578742f706c61696e00000118046e616d65530000000c6c6566742e77616974696e67056661756c74530000000572657472790774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040c6c6566742e77616974696e67000000005f5e1000	\\x626f64792000ff	7	\N	478	\N	left	\N	f	\N	[{"at": "2026-12-31T02:24:39Z", "host": "recorded_host", "error": null, "detail": "X1awbRPBSsOgfpUYkvvTzUlw8XSwNw2UQXmceNuvseo", "output": null, "reason": "retry", "attempt": 1, "statement": null}]	55	\N	f	f	retry	failed	f	\N	\N	\N	\N	\N	\N	\N
207	54	failed	rejected	P_O2x111ZqIPOAvHjzMWNfe3Bz-GgPe0FHyFFwjYaBo		1	0	0	0	\N	481	\N	2026-12-31 02:24:40.155133+00	2026-12-31 02:24:40.155133+00	\\x0172696768742e6661696c6564	\\x230de0a590d86dea22ece399de271dcbff	right	\\x	\\x7269676874	f	\\xa8c00a746578742f706c61696e00000119046e616d65530000000c72696768742e6661696c6564056661756c74530000000672656a6563740774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040c72696768742e6661696c6564000000005f5e1000	\\x626f64792000ff	7	\N	480	\N	right	\N	f	\N	[{"at": "2026-12-31T02:24:40Z", "host": "recorded_host", "error": null, "detail": "P_O2x111ZqIPOAvHjzMWNfe3Bz-GgPe0FHyFFwjYaBo", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	56	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
208	54	waiting	retry	suR8H9RGvPEGtmFjWeazFlz0UETnncVFTBNpl-5vswg		1	0	0	0	2026-12-31 03:24:40.28534+00	483	\N	2026-12-31 02:24:40.285558+00	2026-12-31 02:24:40.285558+00	\\x0172696768742e77616974696e67	\\x230de0a590d86dea22ece399de271dcbff	right	\\x	\\x7269676874	f	\\xa8c00a746578742f706c61696e00000119046e616d65530000000d72696768742e77616974696e67056661756c74530000000572657472790774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040d72696768742e77616974696e67000000005f5e1000	\\x626f64792000ff	7	\N	482	\N	right	\N	f	\N	[{"at": "2026-12-31T02:24:40Z", "host": "recorded_host", "error": null, "detail": "suR8H9RGvPEGtmFjWeazFlz0UETnncVFTBNpl-5vswg", "output": null, "reason": "retry", "attempt": 1, "statement": null}]	56	\N	f	f	retry	failed	f	\N	\N	\N	\N	\N	\N	\N
209	56	failed	daemon_crashed	the daemon, or its consumer process, ended each of the last 3 times that it ran		3	0	0	0	\N	485	\N	2026-12-31 02:24:44.646737+00	2026-12-31 02:24:44.646737+00	\\x01656e6465645f6f6674656e2e68616e67	\\x230de0a590d86dea22ece399de271dcbff	ended_often	\\x	\\x656e6465645f6f6674656e	t	\\x208000000029046e616d655300000010656e6465645f6f6674656e2e68616e67056661756c74530000000468616e6710656e6465645f6f6674656e2e68616e67	\\x626f64792000ff	7	\N	484	\N	\N	\N	f	\N	\N	59	\N	f	f	retry	harmful	f	\N	\N	\N	\N	\N	\N	\N
210	58	unresolved	unknown	Z15RlLT8h8qzTLNb0dIKJvDmPfnSmepJFjusZAnPXRM		1	0	0	0	\N	487	\N	2026-12-31 02:24:45.363992+00	2026-12-31 02:24:45.363992+00	\\x016f7574736964652e68617070656e6564	\\x230de0a590d86dea22ece399de271dcbff	outside	\\x	\\x6f757473696465	f	\\x20800000002c046e616d6553000000106f7574736964652e68617070656e6564056661756c745300000007756e6b6e6f776e106f7574736964652e68617070656e6564	\\x626f64792000ff	7	\N	486	\N	\N	0	t	\N	[{"at": "2026-12-31T02:24:45Z", "host": "recorded_host", "error": null, "detail": "Z15RlLT8h8qzTLNb0dIKJvDmPfnSmepJFjusZAnPXRM", "output": null, "reason": "unknown", "attempt": 1, "statement": null}]	61	\N	f	f	retry	unanswered	f	\N	\N	\N	\N	\N	\N	\N
211	58	unresolved	unknown	YQkgtxnmh9n4_67uKhrCqlSYeo3AmcPx0pImV-RK4Jg		1	0	0	0	\N	489	\N	2026-12-31 02:24:45.477015+00	2026-12-31 02:24:45.477015+00	\\x016f7574736964652e6c6f7374	\\x230de0a590d86dea22ece399de271dcbff	outside	\\x	\\x6f757473696465	f	\\x208000000028046e616d65530000000c6f7574736964652e6c6f7374056661756c745300000007756e6b6e6f776e0c6f7574736964652e6c6f7374	\\x626f64792000ff	7	\N	488	\N	\N	0	t	\N	[{"at": "2026-12-31T02:24:45Z", "host": "recorded_host", "error": null, "detail": "YQkgtxnmh9n4_67uKhrCqlSYeo3AmcPx0pImV-RK4Jg", "output": null, "reason": "unknown", "attempt": 1, "statement": null}]	61	\N	f	f	retry	unanswered	f	\N	\N	\N	\N	\N	\N	\N
212	57	waiting	retry	the first attempt fails after its effect		1	0	0	0	2026-12-31 03:24:45.642517+00	491	\N	2026-12-31 02:24:45.643407+00	2026-12-31 02:24:45.643407+00	\\x01706572666f726d65642e31	\\x230de0a590d86dea22ece399de271dcbff	performed	\\x	\\x706572666f726d6564	f	\\x208000000029046e616d65530000000b706572666f726d65642e310b6661696c735f616674657253000000037965730b706572666f726d65642e31	\\x626f64792000ff	7	\N	490	\N	\N	0	f	\N	[{"at": "2026-12-31T02:24:45Z", "host": "recorded_host", "error": null, "detail": "the first attempt fails after its effect", "output": null, "reason": "retry", "attempt": 1, "statement": null}]	60	\N	f	f	retry	failed	f	\N	\N	\N	\N	\N	\N	\N
213	59	unresolved	unknown	an earlier attempt ended without an outcome, and the handler has no reconcile		1	0	0	0	\N	493	\N	2026-12-31 02:24:46.860108+00	2026-12-31 02:24:46.860108+00	\\x01657870697265642e31	\\x230de0a590d86dea22ece399de271dcbff	expired	\\x	\\x65787069726564	t	\\x208000000022046e616d655300000009657870697265642e31056661756c74530000000468616e6709657870697265642e31	\\x626f64792000ff	7	\N	492	\N	\N	0	t	\N	[{"at": "2026-12-31T02:24:46Z", "host": "recorded_host", "error": null, "detail": "an earlier attempt ended without an outcome, and the handler has no reconcile", "output": null, "reason": "unknown", "attempt": 1, "statement": null}]	62	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
215	60	waiting	behind			0	0	0	0	\N	497	\N	2026-12-31 02:24:47.751218+00	2026-12-31 02:24:47.751218+00	\\x01626f6f6b696e67732e32	\\x230de0a590d86dea22ece399de271dcbff	bookings	\\x	\\x626f6f6b696e6773	f	\\x208000000021046e616d65530000000a626f6f6b696e67732e3206656e746974795300000001650a626f6f6b696e67732e32	\\x626f64792000ff	7	\\x0165	496	\N	\N	\N	f	\N	\N	63	\N	f	f	retry	none	f	\N	\N	\N	\N	\N	\N	\N
214	60	failed	rejected	WXQbzibxKebmz-a5pZt2bzUjbrwtyr3zO5WW59C-Bus		1	0	0	0	\N	495	\N	2026-12-31 02:24:47.677981+00	2026-12-31 02:24:47.677981+00	\\x01626f6f6b696e67732e31	\\x230de0a590d86dea22ece399de271dcbff	bookings	\\x	\\x626f6f6b696e6773	f	\\x208000000032046e616d65530000000a626f6f6b696e67732e3106656e74697479530000000165056661756c74530000000672656a6563740a626f6f6b696e67732e31	\\x626f64792000ff	7	\\x0165	494	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:47Z", "host": "recorded_host", "error": null, "detail": "WXQbzibxKebmz-a5pZt2bzUjbrwtyr3zO5WW59C-Bus", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	63	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
216	60	waiting	behind			0	0	0	0	\N	499	\N	2026-12-31 02:24:47.8463+00	2026-12-31 02:24:47.8463+00	\\x01626f6f6b696e67732e33	\\x230de0a590d86dea22ece399de271dcbff	bookings	\\x	\\x626f6f6b696e6773	f	\\x208000000021046e616d65530000000a626f6f6b696e67732e3306656e746974795300000001650a626f6f6b696e67732e33	\\x626f64792000ff	7	\\x0165	498	\N	\N	\N	f	\N	\N	63	\N	f	f	retry	none	f	\N	\N	\N	\N	\N	\N	\N
220	67	waiting	not_before	its time has not come		0	0	0	0	2026-12-31 02:25:12+00	507	\N	2026-12-31 02:24:52.938166+00	2026-12-31 02:24:52.938166+00	\\x01647565	\\x230de0a590d86dea22ece399de271dcbff5f6c591922a63688d41e90598f432c7843c9e3cf364ba22212d9d937348b54c6	delayed	\\x	\\x64656c61796564	f	\\xa8c00a746578742f706c61696e0000012d046e616d65530000000364756506656e74697479530000000161026174530000000a313739383638333931320473656e745300000005616761696e0774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e657262070403647565000000005f5e1000	\\x626f64792000ff	7	\\x0161	505	\N	\N	\N	f	\N	\N	69	2026-12-31 02:25:12+00	f	f	awaited	none	f	\N	\N	\N	\N	\N	\N	\N
221	67	waiting	behind			0	0	0	0	\N	509	\N	2026-12-31 02:24:53.040019+00	2026-12-31 02:24:53.04002+00	\\x01666f6c6c6f776572	\\x230de0a590d86dea22ece399de271dcbff	delayed	\\x	\\x64656c61796564	f	\\x20800000001f046e616d655300000008666f6c6c6f77657206656e7469747953000000016108666f6c6c6f776572	\\x626f64792000ff	7	\\x0161	508	\N	\N	\N	f	\N	\N	69	\N	f	f	retry	none	f	\N	\N	\N	\N	\N	\N	\N
222	67	waiting	not_before	its time has not come		0	0	0	0	2099-01-01 00:00:00+00	511	\N	2026-12-31 02:24:53.132062+00	2026-12-31 02:24:53.132062+00	\\x01666172	\\x230de0a590d86dea22ece399de271dcbff	delayed	\\x	\\x64656c61796564	f	\\x208000000036046e616d65530000000366617206656e746974795300000001620261745300000014323039392d30312d30315430303a30303a30305a03666172	\\x626f64792000ff	7	\\x0162	510	\N	\N	\N	f	\N	\N	69	2099-01-01 00:00:00+00	f	f	delayed	none	f	\N	\N	\N	\N	\N	\N	\N
223	67	discarded	not_before	its time has not come		0	0	0	0	\N	515	\N	2026-12-31 02:24:53.237057+00	2026-12-31 02:24:53.384268+00	\\x01646973636172646564	\\x230de0a590d86dea22ece399de271dcbff	delayed	\\x	\\x64656c61796564	f	\\x208000000032046e616d65530000000964697363617264656406656e74697479530000000163026174530000000a3137393836383339313209646973636172646564	\\x626f64792000ff	7	\\x0163	512	\N	\N	\N	f	\N	\N	69	2026-12-31 02:25:12+00	f	f	delayed	none	f	\N	\N	\N	\N	\N	\N	\N
224	69	failed	rejected	NnBIXy8SsYk_XhiCscf5r3HcYhWJ00Ktoy7HX1kTKjQ		1	0	0	0	\N	517	\N	2026-12-31 02:24:53.825703+00	2026-12-31 02:24:53.825703+00	\\x01726f757465642e7368617265642e6661696c6564	\\x230de0a590d86dea22ece399de271dcbffb5f84470	routed	\\x	\\x726f75746564	f	\\xa8c00a746578742f706c61696e00000131046e616d655300000014726f757465642e7368617265642e6661696c6564046b696e645300000006736861726564056661756c74530000000672656a6563740774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e657262070414726f757465642e7368617265642e6661696c6564000000005f5e1000	\\x626f64792000ff	7	\N	516	\N	\N	\N	f	shared	[{"at": "2026-12-31T02:24:53Z", "host": "recorded_host", "error": null, "detail": "NnBIXy8SsYk_XhiCscf5r3HcYhWJ00Ktoy7HX1kTKjQ", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	71	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
225	69	waiting	retry	y7nIlpnJAWQIVMOeYVnufmFo3_H74hIJ0F9yUGR263w		1	0	0	0	2026-12-31 03:24:53.929948+00	519	\N	2026-12-31 02:24:53.930074+00	2026-12-31 02:24:53.930074+00	\\x01726f757465642e7368617265642e77616974696e67	\\x230de0a590d86dea22ece399de271dcbffb5f84470	routed	\\x	\\x726f75746564	f	\\xa8c00a746578742f706c61696e00000131046e616d655300000015726f757465642e7368617265642e77616974696e67046b696e645300000006736861726564056661756c74530000000572657472790774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e657262070415726f757465642e7368617265642e77616974696e67000000005f5e1000	\\x626f64792000ff	7	\N	518	\N	\N	\N	f	shared	[{"at": "2026-12-31T02:24:53Z", "host": "recorded_host", "error": null, "detail": "y7nIlpnJAWQIVMOeYVnufmFo3_H74hIJ0F9yUGR263w", "output": null, "reason": "retry", "attempt": 1, "statement": null}]	71	\N	f	f	retry	failed	f	\N	\N	\N	\N	\N	\N	\N
226	69	failed	rejected	hM495jQ4SfDBrU55O9XyUg1E2W5mqDCYCvu-P2O0sJI		1	0	0	0	\N	521	\N	2026-12-31 02:24:54.156557+00	2026-12-31 02:24:54.156557+00	\\x04000000036f776e00000011726f757465642e6f776e2e6661696c6564	\\x230de0a590d86dea22ece399de271dcbffb515af1a	routed	\\x	\\x726f75746564	f	\\xa8c00a746578742f706c61696e0000012b046e616d655300000011726f757465642e6f776e2e6661696c6564046b696e6453000000036f776e056661756c74530000000672656a6563740774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e657262070411726f757465642e6f776e2e6661696c6564000000005f5e1000	\\x626f64792000ff	7	\N	520	\N	\N	\N	f	own	[{"at": "2026-12-31T02:24:54Z", "host": "recorded_host", "error": null, "detail": "hM495jQ4SfDBrU55O9XyUg1E2W5mqDCYCvu-P2O0sJI", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	71	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
227	69	waiting	retry	lQL8AbdKFoCIpo2vraUxE2rtO0QoghyMkjawpY6gsjM		1	0	0	0	2026-12-31 03:24:54.263261+00	523	\N	2026-12-31 02:24:54.263422+00	2026-12-31 02:24:54.263422+00	\\x04000000036f776e00000012726f757465642e6f776e2e77616974696e67	\\x230de0a590d86dea22ece399de271dcbffb515af1a	routed	\\x	\\x726f75746564	f	\\xa8c00a746578742f706c61696e0000012b046e616d655300000012726f757465642e6f776e2e77616974696e67046b696e6453000000036f776e056661756c74530000000572657472790774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e657262070412726f757465642e6f776e2e77616974696e67000000005f5e1000	\\x626f64792000ff	7	\N	522	\N	\N	\N	f	own	[{"at": "2026-12-31T02:24:54Z", "host": "recorded_host", "error": null, "detail": "lQL8AbdKFoCIpo2vraUxE2rtO0QoghyMkjawpY6gsjM", "output": null, "reason": "retry", "attempt": 1, "statement": null}]	71	\N	f	f	retry	failed	f	\N	\N	\N	\N	\N	\N	\N
228	68	failed	no_route	there is no route for its header:kind		0	0	0	0	\N	525	\N	2026-12-31 02:24:54.379504+00	2026-12-31 02:24:54.379504+00	\\x01286e6f20726f7574652920756e726f757465642e6e6577	\\x230de0a590d86dea22ece399de271dcbffb5999639	unrouted	\\x	\\x756e726f75746564	f	\\x208000000023046e616d65530000000c756e726f757465642e6e6577046b696e6453000000036e65770c756e726f757465642e6e6577	\\x626f64792000ff	7	\N	524	\N	\N	\N	f	new	\N	70	\N	f	f	retry	none	f	\N	\N	\N	\N	\N	\N	\N
229	70	failed	rejected	rLHLS422aDAQINesA1PFllEWHp_ZxJrJr5T2EtvgYQs		1	0	0	0	\N	527	\N	2026-12-31 02:24:54.830252+00	2026-12-31 02:24:54.830253+00	\\x01636f706965732e31	\\x2e03ad38179201a53985a304e35e00b4b3	copies	\\x	\\x636f70696573	f	\\x208000000030046e616d655300000008636f706965732e3106616d6f756e74530000000131056661756c74530000000672656a65637408636f706965732e31	\\x77726f6e67	5	\N	526	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:54Z", "host": "recorded_host", "error": null, "detail": "rLHLS422aDAQINesA1PFllEWHp_ZxJrJr5T2EtvgYQs", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	72	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
230	70	failed	rejected	rLHLS422aDAQINesA1PFllEWHp_ZxJrJr5T2EtvgYQs		1	0	0	0	\N	531	530	2026-12-31 02:24:54.943331+00	2026-12-31 02:24:54.96743+00	\\x01636f706965732e31	\\x2e03ad38179201a53985a304e35e00b4b38de954cab7a11faa82a65c17e938e274739d95b1ee015b74527c55998fdf6da2	copies	\\x	\\x636f70696573	f	\\x208000000030046e616d655300000008636f706965732e3106616d6f756e74530000000131056661756c74530000000672656a65637408636f706965732e31	\\x7269676874	5	\N	528	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:54Z", "host": "recorded_host", "error": null, "detail": "rLHLS422aDAQINesA1PFllEWHp_ZxJrJr5T2EtvgYQs", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	72	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
231	71	failed	rejected	Rjhohr3Ty1vVkAckliL7ODxl_TPa0R612pNiaB3voow		1	0	0	0	\N	533	\N	2026-12-31 02:24:55.424392+00	2026-12-31 02:24:55.424392+00	\\x0173656e745f616761696e2e31	\\x230de0a590d86dea22ece399de271dcbff	sent_again	\\x	\\x73656e745f616761696e	f	\\x208000000027046e616d65530000000c73656e745f616761696e2e31056661756c74530000000672656a6563740c73656e745f616761696e2e31	\\x626f64792000ff	7	\N	532	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:24:55Z", "host": "recorded_host", "error": null, "detail": "Rjhohr3Ty1vVkAckliL7ODxl_TPa0R612pNiaB3voow", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	73	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
232	71	waiting	sent_again	it differs from a parked message with the same key and fingerprint		1	0	0	0	2026-12-31 02:35:25.683865+00	536	536	2026-12-31 02:24:55.573889+00	2026-12-31 02:24:55.583867+00	\\x0173656e745f616761696e2e31	\\x230de0a590d86dea22ece399de271dcbff448a31d31ea71b8c851d55835d4a81dbe5693895c579c210e2db637ca87deed0	sent_again	\\x	\\x73656e745f616761696e	f	\\x208000000025046e616d65530000000c73656e745f616761696e2e31056661756c74530000000468616e670c73656e745f616761696e2e31	\\x626f64792000ff	7	\N	534	\N	\N	\N	f	\N	\N	73	\N	f	f	retry	none	f	\N	\N	\N	\N	\N	\N	\N
233	72	failed	rejected	2c8t72LRWHSjJdaJDgzHgABnIR14zMJ2-BBZ2oj-S8w		1	0	0	0	\N	538	\N	2026-12-31 02:24:56.209677+00	2026-12-31 02:24:56.209678+00	\\x016f6e6365	\\x230d0682c5f2076f099c34cfdd15a9e063	revised	\\x	\\x72657669736564	f	\\x20800000001f046e616d6553000000046f6e6365056661756c74530000000672656a656374046f6e6365	\\x6f726967696e616c	8	\N	537	\N	\N	0	f	\N	[{"at": "2026-12-31T02:24:56Z", "host": "recorded_host", "error": null, "detail": "2c8t72LRWHSjJdaJDgzHgABnIR14zMJ2-BBZ2oj-S8w", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	74	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
234	72	failed	rejected	YZ4DRI-oDXSAFgDCytrM5srRd1Rg6YiunzmXZVnONUg		1	0	0	0	\N	540	\N	2026-12-31 02:24:56.357703+00	2026-12-31 02:24:56.357703+00	\\x016f6e6365	\\x230d34627e3242f2ca21f540951cb53766	revised	\\x	\\x72657669736564	f	\\x20800000001f046e616d6553000000046f6e6365056661756c74530000000672656a656374046f6e6365	\\x636f7272656374696f6e	10	\N	539	\N	\N	233	f	\N	[{"at": "2026-12-31T02:24:56Z", "host": "recorded_host", "error": null, "detail": "YZ4DRI-oDXSAFgDCytrM5srRd1Rg6YiunzmXZVnONUg", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	74	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
235	72	failed	rejected	K-95u1MY0TJP2Y8ocNdhpBKYnKAKS9x2sYq54zR-ea0		1	0	0	0	\N	542	\N	2026-12-31 02:24:56.461124+00	2026-12-31 02:24:56.461124+00	\\x017477696365	\\x230d0682c5f2076f099c34cfdd15a9e063	revised	\\x	\\x72657669736564	f	\\x208000000020046e616d6553000000057477696365056661756c74530000000672656a656374057477696365	\\x6f726967696e616c	8	\N	541	\N	\N	0	f	\N	[{"at": "2026-12-31T02:24:56Z", "host": "recorded_host", "error": null, "detail": "K-95u1MY0TJP2Y8ocNdhpBKYnKAKS9x2sYq54zR-ea0", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	74	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
236	72	failed	rejected	l_5Z6XHiD0cgh9tkqRLjDkEL7SI2telL29xTeBdsIpM		1	0	0	0	\N	548	547	2026-12-31 02:24:56.550227+00	2026-12-31 02:24:58.188687+00	\\x017477696365	\\x230d34627e3242f2ca21f540951cb53766	revised	\\x	\\x72657669736564	f	\\x208000000020046e616d6553000000057477696365056661756c74530000000672656a656374057477696365	\\x636f7272656374696f6e	10	\N	543	\N	\N	235	f	\N	[{"at": "2026-12-31T02:24:58Z", "host": "recorded_host", "error": null, "detail": "l_5Z6XHiD0cgh9tkqRLjDkEL7SI2telL29xTeBdsIpM", "output": null, "reason": "rejected", "attempt": 1, "statement": null}, {"at": "2026-12-31T02:24:56Z", "host": "recorded_host", "error": null, "detail": "l_5Z6XHiD0cgh9tkqRLjDkEL7SI2telL29xTeBdsIpM", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	74	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
237	72	failed	rejected	Ka0S0w9ezLusPfJLdGydhzYtzGimvxWINuY1V19C6FU		1	0	0	0	\N	550	\N	2026-12-31 02:24:58.230132+00	2026-12-31 02:24:58.230133+00	\\x01756e6b6e6f776e	\\x230d0682c5f2076f099c34cfdd15a9e063	revised	\\x	\\x72657669736564	f	\\x208000000022046e616d655300000007756e6b6e6f776e056661756c74530000000672656a65637407756e6b6e6f776e	\\x6f726967696e616c	8	\N	549	\N	\N	0	f	\N	[{"at": "2026-12-31T02:24:58Z", "host": "recorded_host", "error": null, "detail": "Ka0S0w9ezLusPfJLdGydhzYtzGimvxWINuY1V19C6FU", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	74	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
238	72	unresolved	unknown	MZfoGWbg7Hnwf-k_85u5GNCSX7eXYI52H4-c6lLRPKc		1	0	0	0	\N	556	555	2026-12-31 02:24:58.335125+00	2026-12-31 02:25:00.215411+00	\\x01756e6b6e6f776e	\\x230d34627e3242f2ca21f540951cb53766	revised	\\x	\\x72657669736564	f	\\x208000000023046e616d655300000007756e6b6e6f776e056661756c745300000007756e6b6e6f776e07756e6b6e6f776e	\\x636f7272656374696f6e	10	\N	551	\N	\N	237	t	\N	[{"at": "2026-12-31T02:25:00Z", "host": "recorded_host", "error": null, "detail": "MZfoGWbg7Hnwf-k_85u5GNCSX7eXYI52H4-c6lLRPKc", "output": null, "reason": "unknown", "attempt": 1, "statement": null}, {"at": "2026-12-31T02:24:58Z", "host": "recorded_host", "error": null, "detail": "MZfoGWbg7Hnwf-k_85u5GNCSX7eXYI52H4-c6lLRPKc", "output": null, "reason": "unknown", "attempt": 1, "statement": null}]	74	\N	f	f	retry	unanswered	f	\N	\N	\N	\N	\N	\N	\N
239	73	failed	rejected	6a_13_KoXYQTVvTPUN6pkL4QCkE2T23_2_gCihD32X0		1	0	0	0	\N	558	\N	2026-12-31 02:25:00.549727+00	2026-12-31 02:25:00.549727+00	\\x0172656b657965642e31	\\x230de0a590d86dea22ece399de271dcbff	rekeyed	\\x	\\x72656b65796564	f	\\x208000000032046e616d65530000000972656b657965642e31016153000000076e65772d6b6579056661756c74530000000672656a6563740972656b657965642e31	\\x626f64792000ff	7	\N	557	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:25:00Z", "host": "recorded_host", "error": null, "detail": "6a_13_KoXYQTVvTPUN6pkL4QCkE2T23_2_gCihD32X0", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]	75	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N
240	74	waiting	not_before	its time has not come		1	0	0	0	2026-12-31 02:55:35.032844+00	564	564	2026-12-31 02:25:01.059984+00	2026-12-31 02:25:05.032845+00	\\x0163616c6c732e7061726b6564	\\x230de0a590d86dea22ece399de271dcbff	calls	\\x	\\x63616c6c73	f	\\x20800000003a046e616d65530000000c63616c6c732e7061726b656406656e7469747953000000067061726b6564026174530000000a313739383638333930350c63616c6c732e7061726b6564	\\x626f64792000ff	7	\\x017061726b6564	559	\N	\N	\N	f	\N	\N	76	2026-12-31 02:25:05+00	f	f	delayed	none	f	\N	\N	\N	\N	\N	\N	\N
241	75	waiting	not_before	its time has not come		1	0	0	0	2026-12-31 02:55:35.034853+00	563	563	2026-12-31 02:25:01.085031+00	2026-12-31 02:25:05.034854+00	\\x016964656d706f74656e742e7061726b6564	\\x230de0a590d86dea22ece399de271dcbff	idempotent	\\x	\\x6964656d706f74656e74	f	\\x20800000003f046e616d6553000000116964656d706f74656e742e7061726b656406656e7469747953000000067061726b6564026174530000000a31373938363833393035116964656d706f74656e742e7061726b6564	\\x626f64792000ff	7	\\x017061726b6564	561	\N	\N	\N	f	\N	\N	77	2026-12-31 02:25:05+00	f	f	delayed	none	f	\N	\N	\N	\N	\N	\N	\N
242	76	waiting	unknown	the program gave no reason		2	0	0	0	2026-12-31 03:25:07.953274+00	568	567	2026-12-31 02:25:05.937101+00	2026-12-31 02:25:07.953515+00	\\x0172657065617465642e756e6b6e6f776e	\\x230de0a590d86dea22ece399de271dcbff	repeated	\\x	\\x7265706561746564	f	\\x20800000002e046e616d65530000001072657065617465642e756e6b6e6f776e076f7574636f6d655300000007756e6b6e6f776e1072657065617465642e756e6b6e6f776e	\\x626f64792000ff	7	\N	565	\N	\N	0	t	\N	[{"at": "2026-12-31T02:25:07Z", "host": "recorded_host", "error": null, "detail": "the program gave no reason", "output": null, "reason": "unknown", "attempt": 2, "statement": null}, {"at": "2026-12-31T02:25:05Z", "host": "recorded_host", "error": null, "detail": "the program gave no reason", "output": null, "reason": "unknown", "attempt": 1, "statement": null}]	78	\N	f	f	retry	unanswered	f	\N	\N	\N	\N	\N	\N	\N
243	76	waiting	held_back	the program says busy		0	0	0	0	2026-12-31 03:25:07.989059+00	570	\N	2026-12-31 02:25:07.989187+00	2026-12-31 02:25:07.989187+00	\\x0172657065617465642e62757379	\\x230de0a590d86dea22ece399de271dcbff	repeated	\\x	\\x7265706561746564	f	\\x208000000028046e616d65530000000d72657065617465642e62757379076f7574636f6d655300000004627573790d72657065617465642e62757379	\\x626f64792000ff	7	\N	569	\N	\N	0	f	\N	[{"at": "2026-12-31T02:25:07Z", "host": "recorded_host", "error": null, "detail": "the program says busy", "output": null, "reason": "held_back", "attempt": 0, "statement": null}]	78	\N	f	f	retry	unanswered	f	\N	\N	\N	\N	\N	\N	\N
244	79	failed	retry	the program exited with code 1: a stack trace		3	0	0	0	\N	576	575	2026-12-31 02:25:18.779269+00	2026-12-31 02:25:18.911568+00	\\x01617474656d7074732e31	\\x230de0a590d86dea22ece399de271dcbff	attempts	\\x	\\x617474656d707473	f	\\x208000000014046e616d65530000000a617474656d7074732e310a617474656d7074732e31	\\x626f64792000ff	7	\N	571	\N	\N	\N	f	\N	[{"at": "2026-12-31T02:25:18Z", "host": "recorded_host", "error": null, "detail": "the program exited with code 1: a stack trace", "output": "a stack trace", "reason": "retry", "attempt": 3, "statement": null}, {"at": "2026-12-31T02:25:18Z", "host": "recorded_host", "error": null, "detail": "the program exited with code 1: a stack trace", "output": "a stack trace", "reason": "retry", "attempt": 2, "statement": null}, {"at": "2026-12-31T02:25:18Z", "host": "recorded_host", "error": null, "detail": "the program exited with code 1: a stack trace", "output": "a stack trace", "reason": "retry", "attempt": 1, "statement": null}]	81	\N	f	f	retry	failed	f	\N	\N	\N	\N	\N	\N	\N
\.

COPY messaging.parked_chunk (parked, seq, data) FROM stdin;
187	0	\\x00ff787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878
\.

COPY messaging.replay (id, consumer, request, sends, effects, messages, unparked, spacing, skipped, started_at, next_at, stopped_at) FROM stdin;
1	21	\\x9ab48b8cb593423c8168493183d837d99478d0e2e8732294d20280b2ba7958d2	f	{}	1	0	00:00:00.000001	0	2026-12-31 02:23:41.519021+00	2026-12-31 02:23:41.549949+00	\N
2	22	\\x6ff552a55ad4a2a93ddaceff64fe4072bb6a1893cb331b9ebafd6b7d309420c5	f	{}	6	3	00:00:01	0	2026-12-31 02:23:44.566848+00	2026-12-31 02:23:47.610416+00	\N
3	23	\\xb872779a7ad7453a35f74c2839c38c327acb9d52c200b9a7fbc1c077a1cc4cda	t	{exec}	6	5	00:00:01	1	2026-12-31 02:23:47.607398+00	2026-12-31 02:23:52.665024+00	2026-12-31 02:23:48.778849+00
4	24	\\x3d82cda6acfbbb91f11234515ec2a83f03b8b9bd5076ef1cd502f0584034bcb5	f	{}	1	0	00:00:00.000001	0	2026-12-31 02:23:49.636776+00	2026-12-31 02:23:49.662557+00	\N
\.

COPY messaging.replay_item (replay, history) FROM stdin;
2	26
2	27
2	28
3	32
3	33
3	34
3	30
3	31
\.

COPY messaging.result (consumer, key, at, content_type, data) FROM stdin;
7	\\x01612e31	2026-12-31 02:23:00.117274+00	text/x-name	\\x612e31
7	\\x016e6f6e652e31	2026-12-31 02:23:00.3839+00	text/x-name	\\x6e6f6e652e31
10	\\x01616c6f6e652e30	2026-12-31 02:23:10.081748+00	text/x-name	\\x616c6f6e652e30
10	\\x01616c6f6e652e31	2026-12-31 02:23:10.145319+00	text/x-name	\\x616c6f6e652e31
10	\\x01616c6f6e652e32	2026-12-31 02:23:10.217273+00	text/x-name	\\x616c6f6e652e32
10	\\x01616c6f6e652e33	2026-12-31 02:23:10.217273+00	text/x-name	\\x616c6f6e652e33
10	\\x01616c6f6e652e34	2026-12-31 02:23:10.279436+00	text/x-name	\\x616c6f6e652e34
10	\\x01616c6f6e652e35	2026-12-31 02:23:10.279436+00	text/x-name	\\x616c6f6e652e35
10	\\x01616c6f6e652e36	2026-12-31 02:23:10.279436+00	text/x-name	\\x616c6f6e652e36
10	\\x01616c6f6e652e37	2026-12-31 02:23:10.332868+00	text/x-name	\\x616c6f6e652e37
11	\\x01626174636865642e30	2026-12-31 02:23:15.032741+00	text/x-name	\\x626174636865642e30
11	\\x01626174636865642e31	2026-12-31 02:23:15.068301+00	text/x-name	\\x626174636865642e31
11	\\x01626174636865642e32	2026-12-31 02:23:15.111676+00	text/x-name	\\x626174636865642e32
11	\\x01626174636865642e33	2026-12-31 02:23:15.111676+00	text/x-name	\\x626174636865642e33
11	\\x01626174636865642e34	2026-12-31 02:23:15.141244+00	text/x-name	\\x626174636865642e34
11	\\x01626174636865642e35	2026-12-31 02:23:15.141244+00	text/x-name	\\x626174636865642e35
11	\\x01626174636865642e36	2026-12-31 02:23:15.141244+00	text/x-name	\\x626174636865642e36
12	\\x017475726e732e30	2026-12-31 02:23:20.06006+00	text/x-name	\\x7475726e732e30
12	\\x017475726e732e31	2026-12-31 02:23:20.104034+00	text/x-name	\\x7475726e732e31
12	\\x017475726e732e32	2026-12-31 02:23:20.130506+00	text/x-name	\\x7475726e732e32
12	\\x017475726e732e33	2026-12-31 02:23:20.130506+00	text/x-name	\\x7475726e732e33
12	\\x017475726e732e34	2026-12-31 02:23:20.164892+00	text/x-name	\\x7475726e732e34
12	\\x017475726e732e35	2026-12-31 02:23:20.164892+00	text/x-name	\\x7475726e732e35
12	\\x017475726e732e36	2026-12-31 02:23:20.164892+00	text/x-name	\\x7475726e732e36
16	\\x017265706c616365642e31	2026-12-31 02:23:29.528177+00	text/x-name	\\x7265706c616365642e31
20	\\x016b6570742e756e706172746974696f6e6564	2026-12-31 02:23:38.156077+00	text/x-name	\\x6b6570742e756e706172746974696f6e6564
20	\\x016b6570742e62726965665f756e706172746974696f6e6564	2026-12-31 02:23:38.234754+00	text/x-name	\\x6b6570742e62726965665f756e706172746974696f6e6564
20	\\x016b6570742e646f6e65	2026-12-31 02:23:39.098928+00	text/x-name	\\x6b6570742e646f6e65
20	\\x016b6570742e72657472696564	2026-12-31 02:23:39.29916+00	text/x-name	\\x6b6570742e72657472696564
20	\\x016b6570742e70726976617465	2026-12-31 02:23:39.367159+00	text/x-name	\\x6b6570742e70726976617465
20	\\x016b6570742e6272696566	2026-12-31 02:23:39.432333+00	text/x-name	\\x6b6570742e6272696566
22	\\x017265706c617965642e30	2026-12-31 02:23:43.859887+00	text/x-name	\\x7265706c617965642e30
22	\\x017265706c617965642e31	2026-12-31 02:23:43.933757+00	text/x-name	\\x7265706c617965642e31
22	\\x017265706c617965642e32	2026-12-31 02:23:44.005072+00	text/x-name	\\x7265706c617965642e32
22	\\x017265706c617965642e33	2026-12-31 02:23:44.073785+00	text/x-name	\\x7265706c617965642e33
22	\\x017265706c617965642e34	2026-12-31 02:23:44.133197+00	text/x-name	\\x7265706c617965642e34
22	\\x017265706c617965642e35	2026-12-31 02:23:44.195998+00	text/x-name	\\x7265706c617965642e35
24	\\x0172656a65637465642e31	2026-12-31 02:23:49.328996+00	text/x-name	\\x72656a65637465642e31
27	\\x016b2d3131	2026-12-31 02:23:52.774631+00	text/x-name	\\x73696e676c655f626f64792e676976656e2e31
27	\\x020f8fad5bd9cb469fa165708677289501	2026-12-31 02:23:52.96283+00	text/x-name	\\x73696e676c655f626f64792e757569642e31
27	\\x01787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831	2026-12-31 02:23:53.055956+00	text/x-name	\\x73696e676c655f626f64792e3235352e31
27	\\x03750e154db0ba5f2ab03552fe694e8a1c234b54467f44675708e74e8a26dc53a5	2026-12-31 02:23:53.164991+00	text/x-name	\\x73696e676c655f626f64792e3235362e31
27	\\x0130463846414435422d443943422d343639462d413136352d373038363737323839353031	2026-12-31 02:23:53.308302+00	text/x-name	\\x73696e676c655f626f64792e75707065722d757569642e31
27	\\x01ff00c331	2026-12-31 02:23:53.460755+00	text/x-name	\\x73696e676c655f626f64792e62797465732e31
27	\\x0120612c205c20c3a431	2026-12-31 02:23:53.614429+00	text/x-name	\\x73696e676c655f626f64792e657363617065642e31
27	\\x017368613235363a303031	2026-12-31 02:23:53.75748+00	text/x-name	\\x73696e676c655f626f64792e6c696b652d612d686173682e31
26	\\x016b2d3131	2026-12-31 02:23:53.937594+00	text/x-name	\\x73696e676c655f6669656c64732e676976656e2e31
26	\\x020f8fad5bd9cb469fa165708677289501	2026-12-31 02:23:54.152794+00	text/x-name	\\x73696e676c655f6669656c64732e757569642e31
26	\\x01787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831	2026-12-31 02:23:54.333032+00	text/x-name	\\x73696e676c655f6669656c64732e3235352e31
26	\\x03750e154db0ba5f2ab03552fe694e8a1c234b54467f44675708e74e8a26dc53a5	2026-12-31 02:23:54.551827+00	text/x-name	\\x73696e676c655f6669656c64732e3235362e31
26	\\x0130463846414435422d443943422d343639462d413136352d373038363737323839353031	2026-12-31 02:23:54.781277+00	text/x-name	\\x73696e676c655f6669656c64732e75707065722d757569642e31
26	\\x01ff00c331	2026-12-31 02:23:54.958711+00	text/x-name	\\x73696e676c655f6669656c64732e62797465732e31
26	\\x0120612c205c20c3a431	2026-12-31 02:23:55.165239+00	text/x-name	\\x73696e676c655f6669656c64732e657363617065642e31
26	\\x017368613235363a303031	2026-12-31 02:23:55.403886+00	text/x-name	\\x73696e676c655f6669656c64732e6c696b652d612d686173682e31
25	\\x016b2d3131	2026-12-31 02:23:55.6562+00	text/x-name	\\x73696e676c655f6e6f6e652e676976656e2e31
25	\\x020f8fad5bd9cb469fa165708677289501	2026-12-31 02:23:55.823949+00	text/x-name	\\x73696e676c655f6e6f6e652e757569642e31
25	\\x01787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831	2026-12-31 02:23:56.029619+00	text/x-name	\\x73696e676c655f6e6f6e652e3235352e31
25	\\x03750e154db0ba5f2ab03552fe694e8a1c234b54467f44675708e74e8a26dc53a5	2026-12-31 02:23:56.240189+00	text/x-name	\\x73696e676c655f6e6f6e652e3235362e31
25	\\x0130463846414435422d443943422d343639462d413136352d373038363737323839353031	2026-12-31 02:23:56.479924+00	text/x-name	\\x73696e676c655f6e6f6e652e75707065722d757569642e31
25	\\x01ff00c331	2026-12-31 02:23:56.76515+00	text/x-name	\\x73696e676c655f6e6f6e652e62797465732e31
25	\\x0120612c205c20c3a431	2026-12-31 02:23:57.027449+00	text/x-name	\\x73696e676c655f6e6f6e652e657363617065642e31
25	\\x017368613235363a303031	2026-12-31 02:23:57.282132+00	text/x-name	\\x73696e676c655f6e6f6e652e6c696b652d612d686173682e31
28	\\x04000000046b2d31310000000473686f70	2026-12-31 02:23:59.01637+00	text/x-name	\\x6c6973745f626f64792e73686f72742e31
28	\\x0400000003ff003100000005612c20625c	2026-12-31 02:23:59.229746+00	text/x-name	\\x6c6973745f626f64792e62797465732e31
28	\\x0580a3bcd15e215e0cdbb9d062895f2d4014d1396158f925f38e8613cfafe20174	2026-12-31 02:23:59.432545+00	text/x-name	\\x6c6973745f626f64792e6c6f6e672e31
28	\\x040000000300003100000003000161	2026-12-31 02:23:59.630848+00	text/x-name	\\x6c6973745f626f64792e6c696b652d6c656e677468732e31
28	\\x04000000647878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783100000093797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	2026-12-31 02:23:59.812647+00	text/x-name	\\x6c6973745f626f64792e3234372e31
28	\\x0550f950179927d898bdcfc7deb68901f2270f47a65cbb06987d354de7aa6a843b	2026-12-31 02:24:00.05896+00	text/x-name	\\x6c6973745f626f64792e3234382e31
28	\\x05e56802e5ae68b828d15336ada84d8dad3c900d7acfb62260e69bb281f2c58a99	2026-12-31 02:24:00.279128+00	text/x-name	\\x6c6973745f626f64792e3235312e31
28	\\x05cd63f0a160c434810c1bd61b5fb88cd8c95a27520d8fcd2e89c66ae6c51cabfd	2026-12-31 02:24:00.512852+00	text/x-name	\\x6c6973745f626f64792e3235322e31
28	\\x05c11f1f51062ab13b69509f080df23292b704039184e519b20b1c68cf03f85037	2026-12-31 02:24:00.723923+00	text/x-name	\\x6c6973745f626f64792e36353533342e31
28	\\x050c73079fa62cd120a1f648c2c6861937edfc70432566ee47f61ba5f7ad6e0d9e	2026-12-31 02:24:00.828614+00	text/x-name	\\x6c6973745f626f64792e36353533352e31
28	\\x05343f297da9e884a42987a24f4945780d37c9b63e0d3a1bb59e3ccdc165ead73c	2026-12-31 02:24:00.942018+00	text/x-name	\\x6c6973745f626f64792e37303030302e31
29	\\x04000000046b2d31310000000473686f70	2026-12-31 02:24:01.087909+00	text/x-name	\\x6c6973745f6669656c64732e73686f72742e31
29	\\x0400000003ff003100000005612c20625c	2026-12-31 02:24:01.49018+00	text/x-name	\\x6c6973745f6669656c64732e62797465732e31
29	\\x0580a3bcd15e215e0cdbb9d062895f2d4014d1396158f925f38e8613cfafe20174	2026-12-31 02:24:01.819564+00	text/x-name	\\x6c6973745f6669656c64732e6c6f6e672e31
29	\\x040000000300003100000003000161	2026-12-31 02:24:02.127555+00	text/x-name	\\x6c6973745f6669656c64732e6c696b652d6c656e677468732e31
69	\\x01726f757465642e7368617265642e646f6e65	2026-12-31 02:24:53.763276+00	text/x-name	\\x726f757465642e7368617265642e646f6e65
69	\\x04000000036f776e0000000f726f757465642e6f776e2e646f6e65	2026-12-31 02:24:54.048205+00	text/x-name	\\x726f757465642e6f776e2e646f6e65
77	\\x01666f726d65722e646f6e65	2026-12-31 02:25:08.4391+00	text/x-name	\\x666f726d65722e646f6e65
78	\\x0166726565642e646f6e65	2026-12-31 02:25:13.288294+00	text/x-name	\\x66726565642e646f6e65
29	\\x04000000647878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783100000093797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	2026-12-31 02:24:02.434069+00	text/x-name	\\x6c6973745f6669656c64732e3234372e31
29	\\x0550f950179927d898bdcfc7deb68901f2270f47a65cbb06987d354de7aa6a843b	2026-12-31 02:24:02.77944+00	text/x-name	\\x6c6973745f6669656c64732e3234382e31
29	\\x05e56802e5ae68b828d15336ada84d8dad3c900d7acfb62260e69bb281f2c58a99	2026-12-31 02:24:03.106084+00	text/x-name	\\x6c6973745f6669656c64732e3235312e31
29	\\x05cd63f0a160c434810c1bd61b5fb88cd8c95a27520d8fcd2e89c66ae6c51cabfd	2026-12-31 02:24:03.421791+00	text/x-name	\\x6c6973745f6669656c64732e3235322e31
29	\\x05c11f1f51062ab13b69509f080df23292b704039184e519b20b1c68cf03f85037	2026-12-31 02:24:03.719983+00	text/x-name	\\x6c6973745f6669656c64732e36353533342e31
29	\\x050c73079fa62cd120a1f648c2c6861937edfc70432566ee47f61ba5f7ad6e0d9e	2026-12-31 02:24:03.860802+00	text/x-name	\\x6c6973745f6669656c64732e36353533352e31
29	\\x05343f297da9e884a42987a24f4945780d37c9b63e0d3a1bb59e3ccdc165ead73c	2026-12-31 02:24:04.034774+00	text/x-name	\\x6c6973745f6669656c64732e37303030302e31
30	\\x04000000046b2d31310000000473686f70	2026-12-31 02:24:04.218297+00	text/x-name	\\x6c6973745f6e6f6e652e73686f72742e31
30	\\x0400000003ff003100000005612c20625c	2026-12-31 02:24:04.677756+00	text/x-name	\\x6c6973745f6e6f6e652e62797465732e31
30	\\x0580a3bcd15e215e0cdbb9d062895f2d4014d1396158f925f38e8613cfafe20174	2026-12-31 02:24:05.073796+00	text/x-name	\\x6c6973745f6e6f6e652e6c6f6e672e31
30	\\x040000000300003100000003000161	2026-12-31 02:24:05.454074+00	text/x-name	\\x6c6973745f6e6f6e652e6c696b652d6c656e677468732e31
30	\\x04000000647878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783100000093797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	2026-12-31 02:24:05.813386+00	text/x-name	\\x6c6973745f6e6f6e652e3234372e31
30	\\x0550f950179927d898bdcfc7deb68901f2270f47a65cbb06987d354de7aa6a843b	2026-12-31 02:24:06.211185+00	text/x-name	\\x6c6973745f6e6f6e652e3234382e31
30	\\x05e56802e5ae68b828d15336ada84d8dad3c900d7acfb62260e69bb281f2c58a99	2026-12-31 02:24:06.516463+00	text/x-name	\\x6c6973745f6e6f6e652e3235312e31
30	\\x05cd63f0a160c434810c1bd61b5fb88cd8c95a27520d8fcd2e89c66ae6c51cabfd	2026-12-31 02:24:06.832119+00	text/x-name	\\x6c6973745f6e6f6e652e3235322e31
30	\\x05c11f1f51062ab13b69509f080df23292b704039184e519b20b1c68cf03f85037	2026-12-31 02:24:07.191764+00	text/x-name	\\x6c6973745f6e6f6e652e36353533342e31
30	\\x050c73079fa62cd120a1f648c2c6861937edfc70432566ee47f61ba5f7ad6e0d9e	2026-12-31 02:24:07.35999+00	text/x-name	\\x6c6973745f6e6f6e652e36353533352e31
30	\\x05343f297da9e884a42987a24f4945780d37c9b63e0d3a1bb59e3ccdc165ead73c	2026-12-31 02:24:07.541062+00	text/x-name	\\x6c6973745f6e6f6e652e37303030302e31
33	\\x04000000052f73686f70000000046b2d3131	2026-12-31 02:24:09.295284+00	text/x-name	\\x6576656e745f626f64792e73686f72742e31
33	\\x05e4fb2f6e0fef9dd27a97666bcf6603ccda38bcc3f075cb0898b99d062328061b	2026-12-31 02:24:09.759348+00	text/x-name	\\x6576656e745f626f64792e3234392e31
33	\\x05306f55f3bf509562055159dc8cc03a7bbedbe12d95e59baeacf6c910a2061cc6	2026-12-31 02:24:10.048223+00	text/x-name	\\x6576656e745f626f64792e6c6f6e672e31
32	\\x04000000052f73686f70000000046b2d3131	2026-12-31 02:24:10.476653+00	text/x-name	\\x6576656e745f6669656c64732e73686f72742e31
32	\\x05e4fb2f6e0fef9dd27a97666bcf6603ccda38bcc3f075cb0898b99d062328061b	2026-12-31 02:24:11.051266+00	text/x-name	\\x6576656e745f6669656c64732e3234392e31
32	\\x05306f55f3bf509562055159dc8cc03a7bbedbe12d95e59baeacf6c910a2061cc6	2026-12-31 02:24:11.511329+00	text/x-name	\\x6576656e745f6669656c64732e6c6f6e672e31
31	\\x04000000052f73686f70000000046b2d3131	2026-12-31 02:24:11.978477+00	text/x-name	\\x6576656e745f6e6f6e652e73686f72742e31
31	\\x05e4fb2f6e0fef9dd27a97666bcf6603ccda38bcc3f075cb0898b99d062328061b	2026-12-31 02:24:12.438663+00	text/x-name	\\x6576656e745f6e6f6e652e3234392e31
31	\\x05306f55f3bf509562055159dc8cc03a7bbedbe12d95e59baeacf6c910a2061cc6	2026-12-31 02:24:12.835471+00	text/x-name	\\x6576656e745f6e6f6e652e6c6f6e672e31
34	\\x04000000046b2d31310000000473686f7000000020352e81287dcfdfd8ba494b592aec8e09f2078b1d01d16b450dcdf8d57a7b01ed	2026-12-31 02:24:14.625709+00	text/x-name	\\x6d697865645f626f64792e73686f72742e31
34	\\x0400000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878310000006f797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979000000204997c6b3b5082c28d75599fe9354bb48ada1dde788941a7728251ead9f043a70	2026-12-31 02:24:15.017278+00	text/x-name	\\x6d697865645f626f64792e3234332e31
34	\\x05145c0b55563a590f9657e7dbaa728cf82eb0001275200ff166122cd3a766162f	2026-12-31 02:24:15.316613+00	text/x-name	\\x6d697865645f626f64792e3234342e31
34	\\x053bb6d4b8d1d7fdff60be2145649e6fa3ee48630b9d15df2af79c4140490dc6df	2026-12-31 02:24:15.70579+00	text/x-name	\\x6d697865645f626f64792e3234392e31
34	\\x0510767af4fd4229fc0f77c358084430d6607f7ab1461a63611f926b0a9eceef09	2026-12-31 02:24:16.051532+00	text/x-name	\\x6d697865645f626f64792e3235302e31
36	\\x04000000046b2d31310000000473686f70000000209cb2a1a89ede7f8566d7988b9739b20aef52ec8c980b7c98d958f487b89e6f0c	2026-12-31 02:24:16.460189+00	text/x-name	\\x6d697865645f6669656c64732e73686f72742e31
36	\\x0400000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878310000006f79797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797900000020a563db35bae374c08469bc93fcf3e30c97d5fc42bec271e1efc02bafdcabce52	2026-12-31 02:24:16.970564+00	text/x-name	\\x6d697865645f6669656c64732e3234332e31
36	\\x052287c46e6cef5afad651e5121be9b76fb89a5cfe9199b7cc425edf3973636d59	2026-12-31 02:24:17.33065+00	text/x-name	\\x6d697865645f6669656c64732e3234342e31
36	\\x0549d86237cead3174a1a35e4dc5ec81b44e4295329da6d509be7f8c4a5c47185c	2026-12-31 02:24:17.729722+00	text/x-name	\\x6d697865645f6669656c64732e3234392e31
36	\\x0545a275c606c25f97d7407cc20c80d2efbb569929e6c5e4a5217f0cac4dcccc14	2026-12-31 02:24:18.106497+00	text/x-name	\\x6d697865645f6669656c64732e3235302e31
35	\\x04000000046b2d31310000000473686f7000000020e8484e49abf31b6621d38b846cf551e5f82d1397c2637ac8d6f51ab3eb517879	2026-12-31 02:24:18.612762+00	text/x-name	\\x6d697865645f6e6f6e652e73686f72742e31
35	\\x0400000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878310000006f797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979000000204b0ef9ef76bc48abf971bfd436335ad04a646b13fecbbe9e38d96c25610d7b1d	2026-12-31 02:24:18.928776+00	text/x-name	\\x6d697865645f6e6f6e652e3234332e31
35	\\x05a49df62fd134e7d69b3e1246fc36ba3b92f5f7a5cd64786a7012c0339d9fe7bb	2026-12-31 02:24:19.217521+00	text/x-name	\\x6d697865645f6e6f6e652e3234342e31
35	\\x051918f64e9181db2d0aa8529a1797c1d4150735cc95cd4f2b92588068ad99050d	2026-12-31 02:24:19.507429+00	text/x-name	\\x6d697865645f6e6f6e652e3234392e31
35	\\x055bf315e37f1f634d3a727b824f53ae5429496c834b41d4a99be0f667bc64db7a	2026-12-31 02:24:19.842113+00	text/x-name	\\x6d697865645f6e6f6e652e3235302e31
37	\\x06c68ee8543da2c19d0bde3e3e2813b6f6c15405a34e83c14a60247ce76e2be857	2026-12-31 02:24:21.328947+00	text/x-name	\\x626f64795f626f64792e626f64792e31
38	\\x0609c85a9dbea37c918d0e212bc24571f437e3f7ef43cb35206d2e8e99aa94b054	2026-12-31 02:24:21.805645+00	text/x-name	\\x626f64795f6669656c64732e626f64792e31
39	\\x062112d2eed2831a1594c22df386ad818286b25444a1e8d8bcc5c36074e64a1fb5	2026-12-31 02:24:22.486775+00	text/x-name	\\x626f64795f6e6f6e652e626f64792e31
41	\\x016b2d3131	2026-12-31 02:24:23.985669+00	text/x-name	\\x6d697373696e675f626f64792e676976656e2e31
41	\\x06e16d89043846d26ac1d0fb097a7130a7343d1e45fd3bc198df5e8b03c2a7e94c	2026-12-31 02:24:24.450951+00	text/x-name	\\x6d697373696e675f626f64792e626f64792e31
42	\\x016b2d3131	2026-12-31 02:24:24.980426+00	text/x-name	\\x6d697373696e675f6669656c64732e676976656e2e31
42	\\x06eaca3a11a0262c627b49e9d12d09c363737161e86fefe53c7f9291e4003d412c	2026-12-31 02:24:25.473415+00	text/x-name	\\x6d697373696e675f6669656c64732e626f64792e31
40	\\x016b2d3131	2026-12-31 02:24:25.806946+00	text/x-name	\\x6d697373696e675f6e6f6e652e676976656e2e31
40	\\x06c0a8356af517cb9282ca52e4dcb1f6a1768a10d14df85bf2d1ae5f48a1a89000	2026-12-31 02:24:26.213948+00	text/x-name	\\x6d697373696e675f6e6f6e652e626f64792e31
43	\\x017374617465732e646f6e65	2026-12-31 02:24:27.312793+00	text/x-name	\\x7374617465732e646f6e65
48	\\x016b6565705f31642e646f6e65	2026-12-31 02:24:35.062421+00	text/x-name	\\x6b6565705f31642e646f6e65
50	\\x016b6565705f3330642e646f6e65	2026-12-31 02:24:35.19865+00	text/x-name	\\x6b6565705f3330642e646f6e65
49	\\x016b6565705f666f72657665722e646f6e65	2026-12-31 02:24:35.338544+00	text/x-name	\\x6b6565705f666f72657665722e646f6e65
51	\\x01646561642e646f6e65	2026-12-31 02:24:36.247928+00	text/x-name	\\x646561642e646f6e65
52	\\x01646561645f6f776e2e646f6e65	2026-12-31 02:24:36.654479+00	text/x-name	\\x646561645f6f776e2e646f6e65
53	\\x0172656e616d65642e646f6e65	2026-12-31 02:24:37.808824+00	text/x-name	\\x72656e616d65642e646f6e65
53	\\x0172656e616d65642e6c61746572	2026-12-31 02:24:39.372934+00	text/x-name	\\x72656e616d65642e6c61746572
54	\\x016c6566742e646f6e65	2026-12-31 02:24:39.501959+00	text/x-name	\\x6c6566742e646f6e65
54	\\x0172696768742e646f6e65	2026-12-31 02:24:39.998262+00	text/x-name	\\x72696768742e646f6e65
58	\\x016f7574736964652e646f6e65	2026-12-31 02:24:45.231861+00	text/x-name	\\x6f7574736964652e646f6e65
61	\\x0176657273696f6e732e35	2026-12-31 02:24:47.568068+00	text/x-name	\\x76657273696f6e732e35
64	\\x017061757365642e646f6e65	2026-12-31 02:24:50.526594+00	text/x-name	\\x7061757365642e646f6e65
65	\\x016b2d31	2026-12-31 02:24:51.240344+00		\\x6b2d31
65	\\x020f8fad5bd9cb469fa16570867728950e	2026-12-31 02:24:51.250547+00		\\x30663866616435622d643963622d343639662d613136352d373038363737323839353065
65	\\x0385e62acd750c4eb56b7b6a1d66dca5bfaac5f062608a1a893410d0288936c09a	2026-12-31 02:24:51.255857+00		\\x78787878787878787878787878787878787878787878787878787878787878787878787878787878
65	\\x016772c3bc6e2c205c	2026-12-31 02:24:51.257104+00		\\x6772c3bc6e2c205c
66	\\x0161736b65642e646f6e65	2026-12-31 02:24:51.602732+00	text/x-name	\\x61736b65642e646f6e65
20	\\x016b6570742e6c617374	2026-12-31 02:25:20.214861+00	text/x-name	\\x6b6570742e6c617374
\.

COPY messaging.room (filler) FROM stdin;
\.

COPY messaging.rules (id, consumer, entry, definition, since, daemons, asked_at, traits) FROM stdin;
14	15	released	{"routes": {"#": {"key": "message_id", "not_before": "header:at", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:23:22.31419+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false}}
1	1	real_again	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:22:46.88198+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "effect": "exec"}}
8	9	trying	{"group": "header:group", "routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:23:02.950953+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "effect": "exec"}}
2	2	real	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:22:46.918429+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "effect": "exec"}}
3	3	marked	{"entity": "header:entity", "routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:22:52.064453+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "effect": "exec"}}
12	13	quiet	{"entity": "header:entity", "routes": {"#": {"key": "message_id", "search": {}, "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:23:21.189819+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 2592000, "omits": false}}
4	4	unmarked	{"entity": "header:entity", "routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:22:53.489826+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "effect": "exec"}}
9	10	alone	{"routes": {"#": {"key": "message_id", "not_before": "header:at", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:23:05.736128+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false}}
5	5	undecided	{"entity": "header:entity", "routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:22:55.081627+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "effect": "exec"}}
6	7	limited	{"group": "header:group", "routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:22:59.806482+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false}}
7	8	held	{"group": "header:group", "routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:23:01.453499+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "effect": "exec"}}
10	11	batched	{"routes": {"#": {"key": "message_id", "not_before": "header:at", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:23:11.742665+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false}}
11	12	turns	{"group": "header:group", "routes": {"#": {"key": "message_id", "not_before": "header:at", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:23:15.855002+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false}}
13	14	quiet_versions	{"entity": "header:entity", "routes": {"#": {"key": "message_id", "search": {}, "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "version": "header:version", "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:23:21.273173+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 2592000, "omits": false}}
16	17	unanswered	{"routes": {"#": {"key": "message_id", "not_before": "header:at", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:23:30.182918+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false}}
15	16	replaced	{"entity": "header:entity", "routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:23:25.381728+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false}}
18	18	called	{"routes": {"#": {"key": "header:a", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:23:36.060449+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "effect": "outside"}}
17	18	called	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:23:34.886731+00	{}	\N	{"": {"keep": 0, "omits": false, "effect": "outside"}}
19	19	rollout	{"entity": "header:entity", "routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:23:36.733686+00	{recorded_daemon/other.yaml}	2026-12-31 02:23:37.340206+00	{"": {"keep": 0, "omits": false}}
20	19	rollout	{"entity": "header:account", "routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:23:37.301803+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false}}
25	24	rejected	{"routes": {"#": {"key": "message_id", "search": {"order": "header:order", "customer": "json:/customer"}, "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:23:49.220083+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 2592000, "omits": false}}
21	20	kept	{"group": "header:group", "route": "header:kind", "entity": "header:entity", "routes": {"brief": {"key": "message_id", "search": {"order": "header:order", "customer": "json:/customer"}, "fingerprint": "body", "has_own_key": false}, "plain": {"key": "message_id", "search": {"order": "header:order", "customer": "json:/customer"}, "fingerprint": "body", "has_own_key": false}, "private": {"key": "message_id", "search": {"order": "header:order", "customer": "json:/customer"}, "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "version": "header:version", "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:23:37.807401+00	{recorded_daemon/inboxd.yaml}	\N	{"brief": {"keep": 3600, "omits": false}, "plain": {"keep": 2592000, "omits": false}, "private": {"keep": 2592000, "omits": true}}
22	21	sender	{"routes": {"#": {"key": "message_id", "search": {"order": "header:order", "customer": "json:/customer"}, "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:23:40.773667+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 2592000, "omits": false}}
23	22	replayed	{"entity": "header:entity", "routes": {"#": {"key": "message_id", "search": {"order": "header:order", "customer": "json:/customer"}, "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:23:43.751214+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 2592000, "omits": false}}
26	25	single_none	{"routes": {"#": {"key": "header:a", "fingerprint": "none", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:23:52.565027+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false}}
24	23	stopped	{"routes": {"#": {"key": "message_id", "search": {"order": "header:order", "customer": "json:/customer"}, "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:23:45.200828+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 2592000, "omits": false, "effect": "exec"}}
30	29	list_fields	{"routes": {"#": {"key": "header:a,header:b", "fingerprint": "header:amount,header:absent", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:23:58.873527+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false}}
27	27	single_body	{"routes": {"#": {"key": "header:a", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:23:52.602562+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false}}
28	26	single_fields	{"routes": {"#": {"key": "header:a", "fingerprint": "header:amount,header:absent", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:23:52.607462+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false}}
29	28	list_body	{"routes": {"#": {"key": "header:a,header:b", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:23:58.815356+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false}}
33	32	event_fields	{"routes": {"#": {"key": "cloudevents", "fingerprint": "header:amount,header:absent", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:24:09.097572+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false}}
31	30	list_none	{"routes": {"#": {"key": "header:a,header:b", "fingerprint": "none", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:23:58.895606+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false}}
32	31	event_none	{"routes": {"#": {"key": "cloudevents", "fingerprint": "none", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:24:08.992779+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false}}
34	33	event_body	{"routes": {"#": {"key": "cloudevents", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:24:09.116444+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false}}
35	34	mixed_body	{"routes": {"#": {"key": "header:a,header:b,body", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:24:14.512268+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false}}
36	35	mixed_none	{"routes": {"#": {"key": "header:a,header:b,body", "fingerprint": "none", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:24:14.556647+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false}}
37	36	mixed_fields	{"routes": {"#": {"key": "header:a,header:b,body", "fingerprint": "header:amount,header:absent", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:24:14.56981+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false}}
44	43	states	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 1024}	2026-12-31 02:24:27.19945+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false}}
38	37	body_body	{"routes": {"#": {"key": "body", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:24:21.187749+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false}}
39	38	body_fields	{"routes": {"#": {"key": "body", "fingerprint": "header:amount,header:absent", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:24:21.249373+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false}}
40	39	body_none	{"routes": {"#": {"key": "body", "fingerprint": "none", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:24:21.299353+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false}}
45	44	hasty	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:24:30.552787+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false}}
41	40	missing_none	{"routes": {"#": {"key": "header:a|missing=body", "fingerprint": "none", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:24:23.83395+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false}}
42	41	missing_body	{"routes": {"#": {"key": "header:a|missing=body", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:24:23.884725+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false}}
49	48	keep_1d	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:24:34.943952+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false}}
43	42	missing_fields	{"routes": {"#": {"key": "header:a|missing=body", "fingerprint": "header:amount,header:absent", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:24:23.946657+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false}}
46	45	unkeyed	{"routes": {"#": {"key": "header:a", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:24:32.613806+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false}}
53	52	dead_own	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:24:36.225733+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false}}
47	46	keyless	{"routes": {"#": {"key": "header:a", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:24:32.685277+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false}}
50	50	keep_30d	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:24:34.989795+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false}}
48	47	rivals	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:24:33.670207+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false}}
51	49	keep_forever	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:24:35.001148+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false}}
52	51	dead	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:24:36.170828+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false}}
55	54	left	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:24:39.216721+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false}}
54	53	old_name	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:24:37.721271+00	{}	\N	{"": {"keep": 0, "omits": false}}
57	53	new_name	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:24:39.229434+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false}}
56	54	right	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:24:39.223747+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false}}
58	55	ended	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:24:40.935062+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false}}
59	56	ended_often	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:24:43.008613+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false}}
65	62	stream	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": false, "max_bytes": 16777216}	2026-12-31 02:24:48.810915+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false}}
60	57	performed	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:24:45.120768+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "effect": "outside"}}
61	58	outside	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:24:45.185104+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "effect": "outside"}}
62	59	expired	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:24:46.363832+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "effect": "outside"}}
66	63	operated	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:24:50.30473+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false}}
63	60	bookings	{"entity": "header:entity", "routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:24:47.432744+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false}}
69	67	delayed	{"entity": "header:entity", "routes": {"#": {"key": "message_id", "not_before": "header:at", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:24:52.82246+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false}}
64	61	versions	{"entity": "header:entity", "routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "version": "header:version", "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:24:47.526391+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false}}
67	64	paused	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:24:50.440382+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false}}
71	69	routed	{"route": "header:kind", "routes": {"own": {"key": "header:name", "fingerprint": "body", "has_own_key": true}, "shared": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {"noise": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:24:53.731078+00	{recorded_daemon/inboxd.yaml}	\N	{"own": {"keep": 0, "omits": false}, "shared": {"keep": 0, "omits": false}}
68	66	asked	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:24:51.562508+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false}}
70	68	unrouted	{"route": "header:kind", "routes": {"own": {"key": "header:name", "fingerprint": "body", "has_own_key": true}, "shared": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {"noise": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:24:53.683158+00	{recorded_daemon/inboxd.yaml}	\N	{"own": {"keep": 0, "omits": false}, "shared": {"keep": 0, "omits": false}}
72	70	copies	{"routes": {"#": {"key": "message_id", "fingerprint": "header:amount", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:24:54.76806+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false}}
73	71	sent_again	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:24:55.356267+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false}}
74	72	revised	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:24:56.11248+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "effect": "outside"}}
75	73	rekeyed	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:25:00.497941+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false}}
76	74	calls	{"entity": "header:entity", "routes": {"#": {"key": "message_id", "not_before": "header:at", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:25:01.030497+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "effect": "exec"}}
77	75	idempotent	{"entity": "header:entity", "routes": {"#": {"key": "message_id", "not_before": "header:at", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:25:01.053971+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "effect": "exec"}}
83	81	from_end	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:25:19.686052+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false}}
78	76	repeated	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:25:05.855057+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "effect": "exec"}}
79	77	former	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:25:08.381487+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false}}
80	78	freed	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:25:13.187477+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false}}
81	79	attempts	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:25:18.614256+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "effect": "exec"}}
82	80	from_time	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2026-12-31 02:25:19.596636+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false}}
\.

COPY messaging.started (consumer, key, fingerprint, count, life, at) FROM stdin;
55	\\x01656e6465642e68616e67	\\x230de0a590d86dea22ece399de271dcbff	3	1393666265864488377	2026-12-31 02:24:42.196189+00
\.

COPY messaging.stream (consumer, queue, next_offset, mark, marked_at, start_at) FROM stdin;
62	stream	3	-1674245436310150420	3	1970-01-01 00:00:00+00
80	from_time	0	\N	\N	2020-01-01 00:00:00+00
81	from_end	0	\N	\N	2026-12-31 02:25:19.681735+00
\.

SELECT pg_catalog.setval('messaging.action_id_seq', 27, true);

SELECT pg_catalog.setval('messaging.consumer_id_seq', 81, true);

SELECT pg_catalog.setval('messaging.history_id', 37, true);

SELECT pg_catalog.setval('messaging.outbox_delayed_id_seq', 15, true);

SELECT pg_catalog.setval('messaging.outbox_id_seq', 13, true);

SELECT pg_catalog.setval('messaging.parked_id_seq', 245, true);

SELECT pg_catalog.setval('messaging.parked_token', 579, true);

SELECT pg_catalog.setval('messaging.replay_id_seq', 4, true);

SELECT pg_catalog.setval('messaging.rules_id_seq', 83, true);

ALTER TABLE ONLY messaging.action
    ADD CONSTRAINT action_pkey PRIMARY KEY (id);

ALTER TABLE ONLY messaging.commit_mark
    ADD CONSTRAINT commit_mark_pkey PRIMARY KEY (token, number);

ALTER TABLE ONLY messaging.consumer_entry
    ADD CONSTRAINT consumer_entry_pkey PRIMARY KEY (consumer, entry);

ALTER TABLE ONLY messaging.consumer
    ADD CONSTRAINT consumer_name_key UNIQUE (name);

ALTER TABLE ONLY messaging.consumer
    ADD CONSTRAINT consumer_pkey PRIMARY KEY (id);

ALTER TABLE ONLY messaging.due_batch
    ADD CONSTRAINT due_batch_pkey PRIMARY KEY (consumer, id);

ALTER TABLE ONLY messaging.entity
    ADD CONSTRAINT entity_pkey PRIMARY KEY (consumer, entity);

ALTER TABLE ONLY messaging.group_limit
    ADD CONSTRAINT group_limit_pkey PRIMARY KEY (name, consumer);

ALTER TABLE ONLY messaging.history_count
    ADD CONSTRAINT history_count_pkey PRIMARY KEY (step_s, at, consumer);

ALTER TABLE ONLY messaging.history_cursor
    ADD CONSTRAINT history_cursor_pkey PRIMARY KEY (is_only);

ALTER TABLE ONLY messaging.history_gap
    ADD CONSTRAINT history_gap_pkey PRIMARY KEY (after);

ALTER TABLE ONLY messaging.history
    ADD CONSTRAINT history_pkey PRIMARY KEY (id);

ALTER TABLE ONLY messaging.history_until_20261231_033000
    ADD CONSTRAINT history_until_20261231_033000_pkey PRIMARY KEY (id);

ALTER TABLE ONLY messaging.history_until_20261231_033730
    ADD CONSTRAINT history_until_20261231_033730_pkey PRIMARY KEY (id);

ALTER TABLE ONLY messaging.history_until_20270201_000000
    ADD CONSTRAINT history_until_20270201_000000_pkey PRIMARY KEY (id);

ALTER TABLE ONLY messaging.in_progress
    ADD CONSTRAINT in_progress_pkey PRIMARY KEY (consumer, key);

ALTER TABLE ONLY messaging.inbox
    ADD CONSTRAINT inbox_pkey PRIMARY KEY (consumer, key);

ALTER TABLE ONLY messaging.migration
    ADD CONSTRAINT migration_pkey PRIMARY KEY (version);

ALTER TABLE ONLY messaging.order_lock
    ADD CONSTRAINT order_lock_pkey PRIMARY KEY (hash);

ALTER TABLE ONLY messaging.outbox_delayed
    ADD CONSTRAINT outbox_delayed_pkey PRIMARY KEY (broker, due_at, id);

ALTER TABLE ONLY messaging.outbox_lease
    ADD CONSTRAINT outbox_lease_pkey PRIMARY KEY (broker);

ALTER TABLE ONLY messaging.outbox
    ADD CONSTRAINT outbox_pkey PRIMARY KEY (id);

ALTER TABLE ONLY messaging.parked_chunk
    ADD CONSTRAINT parked_chunk_pkey PRIMARY KEY (parked, seq);

ALTER TABLE ONLY messaging.parked
    ADD CONSTRAINT parked_pkey PRIMARY KEY (id);

ALTER TABLE ONLY messaging.replay_item
    ADD CONSTRAINT replay_item_pkey PRIMARY KEY (replay, history);

ALTER TABLE ONLY messaging.replay
    ADD CONSTRAINT replay_pkey PRIMARY KEY (id);

ALTER TABLE ONLY messaging.result
    ADD CONSTRAINT result_pkey PRIMARY KEY (consumer, key);

ALTER TABLE ONLY messaging.rules
    ADD CONSTRAINT rules_pkey PRIMARY KEY (id);

ALTER TABLE ONLY messaging.started
    ADD CONSTRAINT started_pkey PRIMARY KEY (consumer, key, fingerprint);

ALTER TABLE ONLY messaging.stream
    ADD CONSTRAINT stream_pkey PRIMARY KEY (consumer, queue);

CREATE INDEX action_names ON messaging.action USING btree (id) WHERE (action = ANY (ARRAY['rename'::text, 'accept'::text]));

CREATE INDEX group_turn_due ON messaging.group_turn USING btree (rules, at);

CREATE INDEX group_turn_name ON messaging.group_turn USING btree (name, rules);

CREATE INDEX history_at ON messaging.history USING btree (at);

CREATE INDEX history_count_expiry ON messaging.history_count USING btree (expires_at);

CREATE INDEX history_terms ON messaging.history USING gin (terms) WITH (gin_pending_list_limit='64');

CREATE INDEX history_until_20261231_033000_at_idx ON messaging.history_until_20261231_033000 USING btree (at);

CREATE INDEX history_until_20261231_033000_terms_idx ON messaging.history_until_20261231_033000 USING gin (terms) WITH (gin_pending_list_limit='64');

CREATE INDEX history_until_20261231_033730_at_idx ON messaging.history_until_20261231_033730 USING btree (at);

CREATE INDEX history_until_20261231_033730_terms_idx ON messaging.history_until_20261231_033730 USING gin (terms) WITH (gin_pending_list_limit='64');

CREATE INDEX history_until_20270201_000000_at_idx ON messaging.history_until_20270201_000000 USING btree (at);

CREATE INDEX history_until_20270201_000000_terms_idx ON messaging.history_until_20270201_000000 USING gin (terms) WITH (gin_pending_list_limit='64');

CREATE INDEX outbox_delayed_history ON messaging.outbox_delayed USING btree (history) WHERE (history IS NOT NULL);

CREATE UNIQUE INDEX outbox_delayed_name_key ON messaging.outbox_delayed USING btree (name) WHERE (name IS NOT NULL);

CREATE INDEX outbox_due ON messaging.outbox USING btree (broker, next_at, id);

CREATE INDEX outbox_history ON messaging.outbox USING btree (history) WHERE (history IS NOT NULL);

CREATE INDEX outbox_order ON messaging.outbox USING btree (broker, order_key, id) WHERE (order_key IS NOT NULL);

CREATE UNIQUE INDEX outbox_parked ON messaging.outbox USING btree (parked) WHERE (parked IS NOT NULL);

CREATE INDEX outbox_refused ON messaging.outbox USING btree (broker, created_at) WHERE (attempts > 0);

CREATE INDEX outbox_untried ON messaging.outbox USING btree (broker, (((((((hashtext(exchange) # (is_answer)::integer) & 1048575))::bigint << 40) + (((COALESCE(hashtext(routing_key), 0) & 1048575))::bigint << 20)) + (COALESCE((hashtext(order_key) | 1), 0) & 1048575))), id) WHERE (attempts = 0);

CREATE INDEX parked_contents ON messaging.parked USING btree (consumer, key, id) WHERE ((key IS NOT NULL) AND (state <> ALL (ARRAY['mismatch'::text, 'discarded'::text])));

CREATE INDEX parked_counted ON messaging.parked USING btree (consumer, state) WHERE ((state <> 'discarded'::text) AND ((state <> 'waiting'::text) OR (lane <> ALL (ARRAY['delayed'::text, 'awaited'::text]))));

CREATE INDEX parked_debounced ON messaging.parked USING btree (rules, entity) WHERE ((debounce_until IS NOT NULL) AND (state = ANY (ARRAY['waiting'::text, 'failed'::text])));

CREATE INDEX parked_delayed ON messaging.parked USING btree (consumer) WHERE ((state = 'waiting'::text) AND (lane = ANY (ARRAY['delayed'::text, 'awaited'::text])));

CREATE INDEX parked_discarded ON messaging.parked USING btree (consumer, changed_at) WHERE (state = 'discarded'::text);

CREATE INDEX parked_due ON messaging.parked USING btree (consumer, rules, lane, next_at) WHERE (rules >= 0);

CREATE INDEX parked_entity ON messaging.parked USING btree (consumer, entity, place) WHERE ((entity IS NOT NULL) AND (state <> ALL (ARRAY['mismatch'::text, 'discarded'::text])));

CREATE INDEX parked_group ON messaging.parked USING btree (rules, group_name, lane, next_at) WHERE ((group_name IS NOT NULL) AND (state = 'waiting'::text));

CREATE INDEX parked_group_running ON messaging.parked USING btree (group_name, consumer, changed_at) WHERE ((group_name IS NOT NULL) AND ((token = run_token) OR runs_alone OR (crashes > 0) OR (last_outcome = 'unanswered'::text)));

CREATE INDEX parked_held ON messaging.parked USING btree (consumer) WHERE (state <> 'discarded'::text);

CREATE UNIQUE INDEX parked_key ON messaging.parked USING btree (consumer, key, fingerprint) WHERE (key IS NOT NULL);

CREATE INDEX parked_never_run ON messaging.parked USING btree (consumer, next_at) WHERE ((state = 'waiting'::text) AND (reason = 'redelivered'::text) AND (attempts = 0));

CREATE INDEX parked_replay ON messaging.parked USING btree (replay, replay_of) WHERE (replay IS NOT NULL);

CREATE INDEX parked_terms ON messaging.parked USING gin (terms) WITH (gin_pending_list_limit='64') WHERE (terms IS NOT NULL);

CREATE INDEX rules_consumer ON messaging.rules USING btree (consumer);

CREATE TRIGGER parked_done AFTER DELETE ON messaging.parked FOR EACH ROW WHEN ((old.entity IS NOT NULL)) EXECUTE FUNCTION messaging.wake_next();

CREATE TRIGGER parked_failed AFTER INSERT ON messaging.parked FOR EACH ROW WHEN ((new.state = ANY (ARRAY['failed'::text, 'mismatch'::text]))) EXECUTE FUNCTION messaging.write_dead_letter();

CREATE TRIGGER parked_group_due AFTER INSERT OR UPDATE OF next_at, rules, group_name ON messaging.parked FOR EACH ROW WHEN (((new.group_name IS NOT NULL) AND (new.next_at IS NOT NULL))) EXECUTE FUNCTION messaging.wake_group('due');

CREATE TRIGGER parked_group_ended AFTER DELETE OR UPDATE OF token ON messaging.parked FOR EACH ROW WHEN (((old.group_name IS NOT NULL) AND (old.token = old.run_token))) EXECUTE FUNCTION messaging.wake_group('ended');

CREATE TRIGGER parked_settled AFTER UPDATE OF state, entity ON messaging.parked FOR EACH ROW WHEN (((old.entity IS NOT NULL) AND ((new.state = ANY (ARRAY['mismatch'::text, 'discarded'::text])) OR (new.entity IS DISTINCT FROM old.entity)))) EXECUTE FUNCTION messaging.wake_next();

CREATE TRIGGER parked_state AFTER UPDATE OF state ON messaging.parked FOR EACH ROW WHEN ((((old.state = ANY (ARRAY['failed'::text, 'mismatch'::text])) <> (new.state = ANY (ARRAY['failed'::text, 'mismatch'::text]))) AND (old.state <> 'discarded'::text))) EXECUTE FUNCTION messaging.write_dead_letter();

CREATE TRIGGER parked_unresolved BEFORE INSERT OR UPDATE OF state ON messaging.parked FOR EACH ROW WHEN ((new.state = 'failed'::text)) EXECUTE FUNCTION messaging.mark_unresolved();

ALTER TABLE ONLY messaging.consumer_entry
    ADD CONSTRAINT consumer_entry_consumer_fkey FOREIGN KEY (consumer) REFERENCES messaging.consumer(id);

ALTER TABLE ONLY messaging.outbox
    ADD CONSTRAINT outbox_parked_fkey FOREIGN KEY (parked) REFERENCES messaging.parked(id) ON DELETE CASCADE;

ALTER TABLE ONLY messaging.parked_chunk
    ADD CONSTRAINT parked_chunk_parked_fkey FOREIGN KEY (parked) REFERENCES messaging.parked(id) ON DELETE CASCADE;

ALTER TABLE ONLY messaging.parked
    ADD CONSTRAINT parked_consumer_fkey FOREIGN KEY (consumer) REFERENCES messaging.consumer(id);

ALTER TABLE ONLY messaging.replay
    ADD CONSTRAINT replay_consumer_fkey FOREIGN KEY (consumer) REFERENCES messaging.consumer(id) ON DELETE CASCADE;

ALTER TABLE ONLY messaging.replay_item
    ADD CONSTRAINT replay_item_replay_fkey FOREIGN KEY (replay) REFERENCES messaging.replay(id) ON DELETE CASCADE;

ALTER TABLE ONLY messaging.result
    ADD CONSTRAINT result_consumer_key_fkey FOREIGN KEY (consumer, key) REFERENCES messaging.inbox(consumer, key) ON DELETE CASCADE;

ALTER TABLE ONLY messaging.rules
    ADD CONSTRAINT rules_consumer_fkey FOREIGN KEY (consumer) REFERENCES messaging.consumer(id) ON DELETE CASCADE;

