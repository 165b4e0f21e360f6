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

CREATE FUNCTION messaging.adopt_key(p_parked bigint, p_token bigint, p_key bytea, p_fingerprint bytea) RETURNS text
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  r        "messaging".parked;
  v_other  "messaging".parked;
  v_stored bytea;
BEGIN
  SELECT * INTO r FROM "messaging".parked x
  WHERE x.id = p_parked AND x.state || '' = 'waiting' AND x.token = p_token FOR UPDATE;
  IF NOT FOUND THEN
    RETURN 'dropped';
  ELSIF NOT pg_try_advisory_xact_lock("messaging".key_lock(r.consumer, p_key)) THEN
    RETURN 'busy';
  END IF;
  v_stored := "messaging".stored_fingerprint(
    r.consumer, p_key, p_fingerprint, r.exchange, r.routing_key, r.properties, "messaging".parked_body(r.id), r.id);
  SELECT * INTO v_other FROM "messaging".parked x
  WHERE x.consumer = r.consumer AND x.key = p_key AND x.fingerprint = v_stored AND x.id <> r.id;
  IF v_other.state = 'discarded' AND r.original IS NOT NULL THEN -- an edit has changed nothing, and its copy counts
    UPDATE "messaging".parked x SET key = NULL WHERE x.id = v_other.id;
  ELSIF FOUND THEN
    UPDATE "messaging".parked x SET place = r.place WHERE x.id = v_other.id AND x.entity = r.entity AND x.place > r.place;
    DELETE FROM "messaging".parked x WHERE x.id = p_parked;
    PERFORM "messaging".make_due(v_other.id) WHERE v_other.state IN ('failed', 'discarded');
    RETURN 'present';
  END IF;
  UPDATE "messaging".parked x SET key = p_key, fingerprint = v_stored WHERE x.id = p_parked;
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

CREATE FUNCTION messaging.catalog_facts(p_functions text, OUT has_cached_sequences boolean, OUT has_deferrable boolean, OUT has_deferred boolean, OUT is_ambiguous boolean, OUT immediate_names text, OUT catching integer, OUT functions text) RETURNS record
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET jit TO 'off'
    AS $$
BEGIN
  has_cached_sequences := EXISTS (SELECT FROM pg_sequence s WHERE s.seqcache > 1);

  -- SET CONSTRAINTS takes all constraints of a schema that have the name, and needs the right to use that schema.
  SELECT count(*) > 0, coalesce(bool_or(k.is_any_deferred), false),
    coalesce(bool_or(k.is_any_deferred OR NOT has_schema_privilege(k.schema, 'USAGE')) FILTER (WHERE k.is_any_immediate), false),
    string_agg(format('%s.%I', k.schema::regnamespace, k.name), ', ' ORDER BY k.schema, k.name) FILTER (WHERE k.is_any_immediate)
  INTO has_deferrable, has_deferred, is_ambiguous, immediate_names
  FROM (
    SELECT c.connamespace AS schema, c.conname AS name, bool_or(c.condeferred) AS is_any_deferred,
      bool_or(NOT c.condeferred) AS is_any_immediate
    FROM pg_constraint c WHERE c.condeferrable AND NOT pg_is_other_temp_schema(c.connamespace) GROUP BY 1, 2) k;
  is_ambiguous := is_ambiguous AND has_deferred;

  SELECT count(*) || ' ' || sum(hashtid(p.ctid)::bigint + p.xmin::text::bigint) INTO functions
  FROM pg_proc p WHERE p.oid >= 16384;
  IF functions = p_functions THEN
    RETURN;
  END IF;

  -- A function in SQL may contain a DO.  In other languages, whatever catches errors may catch all of them.
  SELECT coalesce(max(CASE
      WHEN l.lanname NOT IN ('plpgsql', 'sql') THEN CASE WHEN f.source ~ '\m(except|catch|eval|try|x?pcall|rescue)\M' THEN 2 END
      WHEN strpos(f.source, 'exception') = 0 OR strpos(f.source, 'when') = 0 THEN 0
      WHEN f.source ~ '\mwhen\M[^;]*\m(query_canceled|operator_intervention|57014|57000)\M' THEN 2
      WHEN f.source ~ '\mwhen\M[^;]*\m(others|lock_not_available|object_not_in_prerequisite_state|55p03|55000)\M' THEN 1
    END), 0)
  INTO catching
  FROM (
    SELECT p.prolang, lower(p.prosrc COLLATE "C") AS source FROM pg_proc p
    WHERE p.oid >= 16384 AND p.proname <> 'catalog_facts' OFFSET 0) f
  JOIN pg_language l ON l.oid = f.prolang AND (l.lanispl OR l.lanname = 'sql');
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
    jsonb_build_object('headers', coalesce(p_cause -> 'headers', '{}') || coalesce(p_own -> 'headers', '{}'));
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
    has_more := p_most > 0;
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
  IF v_followers <> '{}' THEN
    UPDATE "messaging".outbox o SET next_at = now() + interval '5 minutes'
    WHERE o.id = ANY (ARRAY(SELECT x.id FROM "messaging".outbox x WHERE x.id = ANY (v_followers) FOR UPDATE SKIP LOCKED));
    has_more := has_more OR (FOUND AND cardinality(v_followers) = c_followers);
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
    -- A daemon commits that row, then inserts the inbox row, and then calls.  So no call begins after our insert.
    IF EXISTS (SELECT FROM "messaging".in_progress i WHERE i.consumer = v_consumer AND i.key = v_key) THEN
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
      token = nextval('"messaging".parked_token'), changed_at = clock_timestamp()
  WHERE x.id = p_parked
  RETURNING x.state INTO r.state;
  RETURN CASE WHEN v_failed THEN r.state ELSE 'parked' END;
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
    WHERE x.consumer = p_consumer AND x.state <> 'discarded' AND (x.state <> 'waiting' OR x.reason <> 'not_before')
    ORDER BY x.state LIMIT p_most) p);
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

CREATE FUNCTION messaging.entity_lease_key(p_entity bytea) RETURNS bytea
    LANGUAGE sql IMMUTABLE STRICT
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$ SELECT '\xff'::bytea || sha256(p_entity) $$;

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
  v_text := regexp_replace(v_text, '((?:status|code|HTTP|SQLSTATE) [0-9][0-9A-Z]*)|[0-9]+', '\1N', 'g');
  RETURN regexp_replace(v_text, '((?:status|code|HTTP|SQLSTATE) [0-9][0-9A-Z]*)N', '\1', 'g');
END $$;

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

CREATE FUNCTION messaging.fingerprints_differ(a bytea, b bytea) RETURNS boolean
    LANGUAGE sql IMMUTABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  SELECT CASE WHEN a = b THEN false WHEN a <> b THEN (
    SELECT (substr(x.kind, 1, 1) = substr(y.kind, 1, 1) AND x.kind <> y.kind OR
      x.rule = y.rule AND x.hash <> y.hash AND NOT ((x.is_decoded OR y.is_decoded) AND x.content = y.content)) IS TRUE
    FROM "messaging".fingerprint_parts(a) x, "messaging".fingerprint_parts(b) y) END
$$;

CREATE FUNCTION messaging.finish_parked(p_id bigint, p_token bigint) RETURNS SETOF bigint
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  r record;
BEGIN
  DELETE FROM "messaging".parked x WHERE x.id = p_id AND x.state || '' = 'waiting' AND x.token = p_token
  RETURNING x.consumer, x.key, "messaging".plain_fingerprint(x.fingerprint) AS fingerprint INTO r;
  IF FOUND THEN
    RETURN NEXT p_id;
    DELETE FROM "messaging".parked WHERE id = ANY (ARRAY(
      SELECT x.id FROM "messaging".parked x
      WHERE x.consumer = r.consumer AND x.key = r.key AND x.state || '' <> 'discarded' AND
        "messaging".plain_fingerprint(x.fingerprint) = r.fingerprint AND NOT "messaging".has_old_key(x.consumer, x.key, x.parked_at)
      FOR UPDATE SKIP LOCKED));
  END IF;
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

CREATE FUNCTION messaging.identity_of(p_name text) RETURNS text
    LANGUAGE plpgsql STABLE STRICT
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  RETURN coalesce((
    SELECT min(v.consumer) FROM "messaging".consumer_view v WHERE p_name IN (v.consumer, v.entry)
    HAVING count(DISTINCT v.consumer) = 1), p_name);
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

CREATE FUNCTION messaging.message_digest(p_exchange bytea, p_routing_key bytea, p_properties bytea, p_body bytea) RETURNS bytea
    LANGUAGE plpgsql IMMUTABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
BEGIN
  RETURN sha256(sha256(p_body) || convert_to((
    SELECT jsonb_object_agg(x.name, encode(x.value, 'hex') ORDER BY x.n)::text -- the last one of a name counts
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
    SELECT x.next_at FROM "messaging".parked x
    WHERE x.consumer = p_consumer AND x.state = 'waiting' AND x.next_at IS NOT NULL AND
      (p_others IS NULL OR coalesce(x.entry, p_identity) <> ALL (string_to_array(p_others, ' ')))
    ORDER BY x.next_at LIMIT 1);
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

CREATE FUNCTION messaging.outbox_lane(p_exchange text, p_is_answer boolean, p_routing_key text, p_order_key text) RETURNS bigint
    LANGUAGE sql IMMUTABLE
    RETURN ((((((hashtext(p_exchange) # (p_is_answer)::integer) & 1048575))::bigint << 40) + (((COALESCE(hashtext(p_routing_key), 0) & 1048575))::bigint << 20)) + (COALESCE((hashtext(p_order_key) | 1), 0) & 1048575));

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
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  v_state     text := p_state;
  v_row       "messaging".parked;
  v_committed bytea;
  v_next_at   timestamptz;
  v_place     bigint;
  v_stored    bytea := p_fingerprint;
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
      SELECT x.fingerprint INTO STRICT v_committed FROM "messaging".inbox x
      WHERE x.consumer = p_consumer AND x.key = p_key;
      IF NOT "messaging".fingerprints_differ(v_committed, p_fingerprint) THEN
        PERFORM "messaging".finish_parked(p_parked, p_token);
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
      -- does not revive a message that was discarded, that ended its transaction, or that ended the daemon.
      IF (p_state IS NULL OR p_reason IN ('redelivered', 'not_before')) AND v_row.state IN ('failed', 'discarded') AND
        NOT (p_redelivered AND (v_row.state = 'discarded' OR v_row.reason IN ('broken', 'daemon_crashed'))) THEN
        PERFORM "messaging".make_due(v_row.id);
        outcome := 'revived';
        IF p_reason = 'not_before' THEN
          UPDATE "messaging".parked x
          SET reason = p_reason, detail = p_detail, sqlstate = '', next_at = x.next_at + p_delay_ms * interval '1 millisecond'
          WHERE x.id = v_row.id;
          outcome := 'parked';
        END IF;
      ELSE
        PERFORM pg_logical_emit_message(true, 'inboxd', '');
        outcome := 'present';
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
    WHERE x.consumer = p_consumer AND x.key = p_key AND x.entity = p_entity AND x.state || '' <> 'discarded' AND
      (p_by_inbox OR x.state <> 'waiting' OR "messaging".plain_fingerprint(x.fingerprint) = p_fingerprint);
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
      body_size, entity, place, entry, revision, route)
    VALUES (p_consumer, v_state, p_reason, p_detail, p_sqlstate, p_attempts, p_crashes, v_next_at,
      p_key, v_stored, p_queue, p_exchange, p_routing_key, p_redelivered, p_properties,
      p_body, p_body_size, p_entity, v_place, nullif(current_setting('inboxd.entry', true), ''),
      nullif(current_setting('inboxd.revision', true), '')::bigint, nullif(current_setting('inboxd.route', true), ''))
    RETURNING parked.id, parked.state INTO id, v_state;
  ELSE
    UPDATE "messaging".parked x
    SET state = v_state, reason = p_reason, detail = p_detail, sqlstate = p_sqlstate,
        attempts = p_attempts, crashes = p_crashes, losses = 0, next_at = v_next_at, entity = p_entity,
        route = nullif(current_setting('inboxd.route', true), ''),
        token = nextval('"messaging".parked_token'), changed_at = clock_timestamp()
    WHERE x.id = p_parked
    RETURNING x.id, x.state INTO id, v_state;
  END IF;
  outcome := CASE WHEN v_state IN ('mismatch', 'unresolved') THEN v_state
    WHEN p_state IS NULL THEN 'revived' ELSE 'parked' END;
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
    AS $$
BEGIN
  PERFORM FROM "messaging".parked x WHERE x.id = p_id FOR UPDATE SKIP LOCKED;
  IF NOT FOUND THEN
    RETURN "messaging".parked_absent(p_id);
  END IF;
  UPDATE "messaging".parked x
  SET state = 'discarded', next_at = NULL, token = nextval('"messaging".parked_token'),
      changed_at = clock_timestamp()
  WHERE x.id = p_id AND x.state || '' <> 'discarded';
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
    redelivered, properties, body, body_size, entity, place, original, entry)
  VALUES (r.consumer, 'waiting', 'edited', '', clock_timestamp(), '', r.queue, coalesce(p_exchange, r.exchange),
    coalesce(p_routing_key, r.routing_key), false, coalesce(p_properties, r.properties), p_body, length(p_body),
    r.entity, r.place, p_id, r.entry)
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
  ELSIF r.state = 'mismatch' AND
    NOT EXISTS (SELECT FROM "messaging".consumer c WHERE c.id = r.consumer AND c.accepted_at > r.changed_at) THEN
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
    WHERE name = "messaging".identity_of(p_name) AND paused_at IS NULL
    RETURNING "messaging".record_action('pause', id, p_detail => pause_reason))
  SELECT EXISTS (SELECT FROM changed) FROM "messaging".consumer WHERE name = "messaging".identity_of(p_name)
$$;

CREATE FUNCTION messaging.plain_fingerprint(p_stored bytea) RETURNS bytea
    LANGUAGE sql IMMUTABLE
    RETURN substr(p_stored, 1, (length(p_stored) % 32));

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
      WHEN p.key = 'delay' THEN p.value::text ~ '^".*[a-zA-Z:].*"$'
      WHEN p.key = 'answer' THEN p.value = 'true' AND exchange = '' AND NOT properties ? 'delay'
      ELSE false
    END LIMIT 1;
    IF FOUND THEN
      RAISE EXCEPTION 'properties: % is no property of AMQP, or not of its type and size', v_wrong
        USING ERRCODE = 'invalid_parameter_value',
              HINT = 'texts have at most 255 bytes; headers is an object; delivery_mode, priority and timestamp are numbers; '
                'delay is an interval with its unit, such as "10 minutes"; answer is true, for the default exchange';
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
  END IF;
  IF v_delay > '0' THEN
    INSERT INTO "messaging".outbox_delayed (broker, due_at, order_key, exchange, routing_key, properties, body)
    VALUES (broker, clock_timestamp() + v_delay, order_key, exchange, routing_key, properties, body);
    RETURN;
  END IF;
  INSERT INTO "messaging".outbox (broker, order_key, exchange, routing_key, properties, body, writer, is_answer, correlation_id)
  VALUES (broker, order_key, exchange,
    CASE WHEN v_answer THEN encode(convert_to(routing_key, 'UTF8'), 'escape') ELSE routing_key END, properties, body,
    CASE WHEN order_key IS NOT NULL THEN pg_current_xact_id() END, v_answer,
    CASE WHEN v_answer THEN convert_to(properties ->> 'correlation_id', 'UTF8') END)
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

CREATE FUNCTION messaging.read_outbox(p_ids bigint[], p_bytes bigint, p_commit text) RETURNS TABLE(id bigint, exchange text, routing_key bytea, properties text, body bytea, consumer text, parked bigint, attempts integer, reason text, detail text, queue text, parked_exchange bytea, parked_routing_key bytea, parked_properties bytea, body_size bigint, error text, is_answer boolean, correlation_id bytea)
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
         o.is_answer, o.correlation_id
  FROM (
    SELECT o.id, o.exchange, o.properties::text, coalesce(o.body, p.body) AS body, o.is_answer, o.correlation_id,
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
  c_raw   CONSTANT bytea := p_raw || decode(repeat('00', 300), 'hex'); -- so that no length lies outside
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
    WHERE d.broker = p_broker AND d.due_at <= now() ORDER BY d.due_at, d.id LIMIT p_most
  LOOP
    WITH due AS (
      DELETE FROM "messaging".outbox_delayed d WHERE d.broker = p_broker AND d.due_at = r.due_at AND d.id = r.id RETURNING d.*)
    INSERT INTO "messaging".outbox (broker, next_at, order_key, exchange, routing_key, properties, body)
    SELECT d.broker, now(), d.order_key, d.exchange, d.routing_key, d.properties, d.body FROM due d;
    v_bytes := v_bytes + r.size;
    EXIT WHEN v_bytes >= 16777216;
  END LOOP;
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
  DELETE FROM "messaging".parked x WHERE x.id = ANY (v_parked) AND x.state || '' = 'discarded';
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
      'let them end first';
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

CREATE FUNCTION messaging.revise_lease(p_consumer integer, p_key bytea, p_parked bigint, p_effect text) RETURNS bigint
    LANGUAGE plpgsql STRICT
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  v_revision bigint;
BEGIN
  IF p_effect = 'none' THEN
    v_revision := "messaging".revision_of(p_consumer, p_key, p_parked);
    IF v_revision <> 0 THEN
      UPDATE "messaging".in_progress x SET revision = v_revision WHERE x.consumer = p_consumer AND x.key = p_key;
    END IF;
  ELSE
    SELECT x.revision INTO v_revision FROM "messaging".in_progress x WHERE x.consumer = p_consumer AND x.key = p_key;
  END IF;
  IF p_parked <> 0 THEN
    UPDATE "messaging".parked x SET revision = v_revision, was_unknown = x.was_unknown OR 'unknown' IN (p_effect, x.reason)
    WHERE x.id = p_parked AND (
      x.revision IS DISTINCT FROM v_revision OR 'unknown' IN (p_effect, x.reason) AND NOT x.was_unknown);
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
    SELECT x.id, x.reason, x.was_unknown FROM "messaging".parked x WHERE x.consumer = p_consumer AND x.key = p_key
    UNION ALL
    SELECT x.id, x.reason, x.was_unknown FROM "messaging".parked x WHERE x.id = ANY (v_ids) AND x.key IS NULL
    ORDER BY 1
  LOOP
    EXIT WHEN p_parked <> 0 AND r.id >= p_parked;
    CONTINUE WHEN r.reason IN ('edited', 'behind', 'mismatch', 'no_key', 'unusable_key', 'too_large') AND NOT r.was_unknown;
    IF r.reason <> 'rejected' OR r.was_unknown THEN
      RETURN coalesce((SELECT x.revision FROM "messaging".parked x WHERE x.id = r.id), v_revision);
    END IF;
    v_revision := r.id;
  END LOOP;
  RETURN v_revision;
END $$;

CREATE FUNCTION messaging.schema_serves(p_version integer) RETURNS boolean
    LANGUAGE sql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  SELECT p_version >= CASE WHEN EXISTS (SELECT FROM "messaging".migration m WHERE m.name = '0001_inboxd') THEN 2 ELSE 1 END
$$;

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
    entry text,
    revision bigint,
    was_unknown boolean DEFAULT false NOT NULL,
    route text,
    last_attempts jsonb,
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

COMMENT ON COLUMN messaging.parked.entry IS 'the entry that parked it or ran it last; NULL: that with the consumer''s name';

COMMENT ON COLUMN messaging.parked.revision IS 'part of its idempotency key: 0, or the id of the refused message that it corrects; NULL: not decided yet';

COMMENT ON COLUMN messaging.parked.was_unknown IS 'one of its calls has ended without an outcome';

COMMENT ON COLUMN messaging.parked.route IS 'its route when it was parked last; with the reason no_route, the value for which there is none';

COMMENT ON COLUMN messaging.parked.last_attempts IS 'its last attempts, the newest first: see note_attempt.  They may quote the message: for operators only';

CREATE FUNCTION messaging.take_due(p_consumer integer, p_attempts_max integer, p_crashes_max integer, p_lease_ms bigint, p_body_max bigint, p_alone boolean, p_by_inbox boolean DEFAULT true) RETURNS SETOF messaging.parked
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  r            "messaging".parked;
  v_committed  bytea;
  v_unanswered boolean;
  v_now        timestamptz := clock_timestamp();
  v_busy       boolean;
  v_token      bigint;
  v_is_old     boolean;
  v_entry      text := nullif(current_setting('inboxd.entry', true), '');
  v_others     text[] := string_to_array(nullif(current_setting('inboxd.other_entries', true), ''), ' ');
BEGIN
  LOOP
    v_busy := false;
    FOR r IN
      SELECT * FROM "messaging".parked x
      WHERE x.consumer = p_consumer AND x.state = 'waiting' AND x.next_at <= v_now AND (v_others IS NULL OR
        coalesce(x.entry, (SELECT c.name FROM "messaging".consumer c WHERE c.id = p_consumer)) <> ALL (v_others))
      ORDER BY x.next_at LIMIT 20 FOR UPDATE SKIP LOCKED
    LOOP
      IF NOT pg_try_advisory_xact_lock("messaging".key_lock(p_consumer, r.key)) THEN
        v_busy := true;
        UPDATE "messaging".parked x SET next_at = clock_timestamp() + interval '500 ms' WHERE x.id = r.id;
        CONTINUE;
      END IF;
      v_unanswered := r.run_token IS NOT DISTINCT FROM r.token;
      v_is_old := "messaging".has_old_key(p_consumer, r.key, r.parked_at);
      SELECT x.fingerprint INTO v_committed FROM "messaging".inbox x
      WHERE p_by_inbox AND NOT v_is_old AND x.consumer = p_consumer AND x.key = r.key;
      IF v_committed IS NOT NULL AND NOT "messaging".fingerprints_differ(v_committed, r.fingerprint) THEN
        PERFORM "messaging".finish_parked(r.id, r.token);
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
        UPDATE "messaging".parked x
        SET attempts = x.attempts + (NOT v_unanswered)::integer,
            unanswered = CASE WHEN v_unanswered THEN x.unanswered + 1 ELSE 0 END,
            token = v_token, run_token = v_token, entry = v_entry,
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
          token = v_token, entry = v_entry, changed_at = clock_timestamp()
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

CREATE FUNCTION messaging.take_leases(p_consumer integer, p_keys bytea[], p_fingerprints bytea[], p_locks bigint[], p_parked bigint, p_token bigint, p_lease_ms bigint) RETURNS TABLE(outcome text, wait_ms bigint, effect text, result bytea, content_type text, revision bigint, n bigint)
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
    FROM unnest(p_keys, p_fingerprints, v_locked) t (key, fingerprint, is_locked)
    WHERE t.is_locked AND p_parked = 0 AND
      (SELECT true FROM "messaging".inbox i WHERE i.consumer = p_consumer AND i.key = t.key) IS NULL AND
      (SELECT true FROM "messaging".parked p WHERE p.consumer = p_consumer AND p.key = t.key LIMIT 1) IS NULL
    ON CONFLICT DO NOTHING RETURNING x.key)
  SELECT ARRAY(SELECT t.o FROM unnest(p_keys) WITH ORDINALITY t (key, o) WHERE t.key NOT IN (SELECT k.key FROM taken k))
  INTO v_others;
  FOREACH n IN ARRAY v_others LOOP
    SELECT * INTO outcome, wait_ms, effect, result, content_type
    FROM "messaging".take_lease(p_consumer, p_keys[n], p_fingerprints[n], p_parked <> 0, p_token, p_lease_ms);
    revision := "messaging".revise_lease(p_consumer, p_keys[n], p_parked, effect);
    RETURN NEXT;
  END LOOP;
END $$;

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
      p.place BETWEEN v_place AND v_place
    ORDER BY p.place, p.id FOR NO KEY UPDATE
  LOOP
    UPDATE "messaging".parked p SET next_at = clock_timestamp()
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
  UPDATE "messaging".parked x SET losses = x.losses WHERE x.id = (
    SELECT p.id FROM "messaging".parked p
    WHERE p.consumer = p_consumer AND p.entity = p_entity AND p.state NOT IN ('mismatch', 'discarded') AND
      p.place < p_place
    ORDER BY p.place DESC LIMIT 1 FOR NO KEY UPDATE SKIP LOCKED);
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
    SELECT e.dead_letter_broker, e.dead_letter_exchange, e.dead_letter_routing_key, NEW.id
    FROM "messaging".consumer c JOIN "messaging".entry_view e ON e.consumer = c.id AND e.entry = coalesce(NEW.entry, c.name)
    WHERE c.id = NEW.consumer AND e.dead_letter_exchange IS NOT NULL;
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
    revision bigint DEFAULT 0 NOT NULL,
    CONSTRAINT in_progress_effect_check CHECK ((effect = ANY (ARRAY['none'::text, 'unknown'::text, 'done'::text])))
);

COMMENT ON TABLE messaging.in_progress IS 'leases of keys whose effect lies outside the transaction';

COMMENT ON COLUMN messaging.in_progress.until IS 'until then only the attempt with this token may call or ask';

COMMENT ON COLUMN messaging.in_progress.effect IS 'what was known when that attempt began, or what it has reported; so "none" may have become wrong';

COMMENT ON COLUMN messaging.in_progress.revision IS 'as in parked';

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
    body bytea NOT NULL
)
WITH (autovacuum_vacuum_scale_factor='0.02');

COMMENT ON TABLE messaging.outbox_delayed IS 'messages that were published with a delay; they move to outbox when they are due';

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
            ELSE regexp_replace(o.error, '^(406 [A-Z_]+|properties).*'::text, '\1'::text)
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

CREATE VIEW messaging.parked_count_view AS
 SELECT c.name AS consumer,
    n.waiting,
    n.failed,
    n.mismatch,
    n.unresolved,
    ( SELECT count(*) AS count
           FROM messaging.parked p
          WHERE ((p.consumer = c.id) AND (p.state = 'waiting'::text) AND (p.reason = 'not_before'::text))) AS delayed
   FROM messaging.consumer c,
    LATERAL ( SELECT count(*) FILTER (WHERE (p.state = 'waiting'::text)) AS waiting,
            count(*) FILTER (WHERE (p.state = 'failed'::text)) AS failed,
            count(*) FILTER (WHERE (p.state = 'mismatch'::text)) AS mismatch,
            count(*) FILTER (WHERE (p.state = 'unresolved'::text)) AS unresolved
           FROM messaging.parked p
          WHERE ((p.consumer = c.id) AND (p.state <> 'discarded'::text) AND ((p.state <> 'waiting'::text) OR (p.reason <> 'not_before'::text)))) n;

CREATE VIEW messaging.parked_view AS
 SELECT p.id,
    c.name AS consumer,
    messaging.key_text(p.key) AS key,
        CASE
            WHEN ((p.state = 'waiting'::text) AND (p.reason = 'not_before'::text)) THEN 'delayed'::text
            ELSE p.state
        END AS state,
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
    p.body_size,
    COALESCE(p.entry, c.name) AS entry,
        CASE
            WHEN ((p.reason <> 'no_route'::text) OR ( SELECT has_table_privilege(('messaging.parked'::regclass)::oid, 'SELECT'::text) AS has_table_privilege)) THEN p.route
            ELSE NULL::text
        END AS route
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

COPY messaging.action (id, at, role, person, action, consumer, key, parked, detail) FROM stdin;
1	2026-12-29 02:01:06.57407+00	recorded_site	ann	discard	19	\\x017374617465732e646973636172646564	95	\N
2	2026-12-29 02:01:12.986169+00	recorded_site	ann	pause	39	\N	\N	a table is changed
3	2026-12-29 02:01:13.02424+00	recorded_site	ann	mark	40	\\x016f706572617465642e6d61726b6564	\N	by hand
4	2026-12-29 02:01:13.060371+00	recorded_site	ann	edit	40	\\x016f706572617465642e656469746564	121	the copy is 122; SHA-256 of its body: 1fb9f4097256db2d7b1e13aff79cee44339891a31c556b9cf6093885773b3618
5	2026-12-29 02:01:13.072835+00	recorded_site	\N	keep_keys	41	\N	\N	30 days
6	2026-12-29 02:01:14.527382+00	recorded_site	ann	discard	43	\\x01646973636172646564	127	\N
7	2026-12-29 02:01:15.958959+00	recorded_site	ann	retry	48	\\x017477696365	140	\N
8	2026-12-29 02:01:17.87937+00	recorded_site	ann	resolve	48	\\x01756e6b6e6f776e	142	again
9	2026-12-29 02:01:19.899252+00	recorded_site	ann	accept	49	\N	\N	vhost recorded_site, queue rekeyed, key header:a, fingerprint body, keep 604800 s
10	2026-12-29 02:01:30.536817+00	recorded_site	ann	rename	53	\N	\N	it was former
11	2026-12-29 02:01:34.755522+00	recorded_site	ann	rename	54	\N	\N	it was freed
12	2026-12-29 02:01:34.818557+00	recorded_site	ann	accept	54	\N	\N	a new consumer may be freed
\.

COPY messaging.consumer (id, name, cluster, places, vhost, queue, key_rule, fingerprint_rule, keep_s, dead_letter_broker, dead_letter_exchange, dead_letter_routing_key, registered_at, accepted_at, paused_at, paused_by, pause_reason, key_form, has_own_entry, rekeyed_at, routes) FROM stdin;
1	single_body	\N	{recorded_node,recorded_address}	recorded_site	single_body	header:a	body	604800	\N	\N	\N	2026-12-29 02:00:53.330522+00	\N	\N	\N	\N	2	t	\N	\N
2	single_fields	\N	{recorded_node,recorded_address}	recorded_site	single_fields	header:a	header:amount,header:absent	604800	\N	\N	\N	2026-12-29 02:00:53.339979+00	\N	\N	\N	\N	2	t	\N	\N
3	single_none	\N	{recorded_node,recorded_address}	recorded_site	single_none	header:a	none	604800	\N	\N	\N	2026-12-29 02:00:53.343201+00	\N	\N	\N	\N	2	t	\N	\N
4	list_fields	\N	{recorded_node,recorded_address}	recorded_site	list_fields	header:a,header:b	header:amount,header:absent	604800	\N	\N	\N	2026-12-29 02:00:56.287375+00	\N	\N	\N	\N	2	t	\N	\N
6	list_none	\N	{recorded_node,recorded_address}	recorded_site	list_none	header:a,header:b	none	604800	\N	\N	\N	2026-12-29 02:00:56.302521+00	\N	\N	\N	\N	2	t	\N	\N
5	list_body	\N	{recorded_node,recorded_address}	recorded_site	list_body	header:a,header:b	body	604800	\N	\N	\N	2026-12-29 02:00:56.297944+00	\N	\N	\N	\N	2	t	\N	\N
7	event_fields	\N	{recorded_node,recorded_address}	recorded_site	event_fields	cloudevents	header:amount,header:absent	604800	\N	\N	\N	2026-12-29 02:00:59.948984+00	\N	\N	\N	\N	2	t	\N	\N
8	event_none	\N	{recorded_node,recorded_address}	recorded_site	event_none	cloudevents	none	604800	\N	\N	\N	2026-12-29 02:00:59.975431+00	\N	\N	\N	\N	2	t	\N	\N
9	event_body	\N	{recorded_node,recorded_address}	recorded_site	event_body	cloudevents	body	604800	\N	\N	\N	2026-12-29 02:00:59.982335+00	\N	\N	\N	\N	2	t	\N	\N
10	mixed_none	\N	{recorded_node,recorded_address}	recorded_site	mixed_none	header:a,header:b,body	none	604800	\N	\N	\N	2026-12-29 02:01:01.314325+00	\N	\N	\N	\N	2	t	\N	\N
11	mixed_fields	\N	{recorded_node,recorded_address}	recorded_site	mixed_fields	header:a,header:b,body	header:amount,header:absent	604800	\N	\N	\N	2026-12-29 02:01:01.318897+00	\N	\N	\N	\N	2	t	\N	\N
12	mixed_body	\N	{recorded_node,recorded_address}	recorded_site	mixed_body	header:a,header:b,body	body	604800	\N	\N	\N	2026-12-29 02:01:01.325857+00	\N	\N	\N	\N	2	t	\N	\N
13	body_fields	\N	{recorded_node,recorded_address}	recorded_site	body_fields	body	header:amount,header:absent	604800	\N	\N	\N	2026-12-29 02:01:03.361017+00	\N	\N	\N	\N	2	t	\N	\N
14	body_body	\N	{recorded_node,recorded_address}	recorded_site	body_body	body	body	604800	\N	\N	\N	2026-12-29 02:01:03.368615+00	\N	\N	\N	\N	2	t	\N	\N
15	body_none	\N	{recorded_node,recorded_address}	recorded_site	body_none	body	none	604800	\N	\N	\N	2026-12-29 02:01:03.371854+00	\N	\N	\N	\N	2	t	\N	\N
16	missing_body	\N	{recorded_node,recorded_address}	recorded_site	missing_body	header:a|missing=body	body	604800	\N	\N	\N	2026-12-29 02:01:03.941347+00	\N	\N	\N	\N	2	t	\N	\N
17	missing_fields	\N	{recorded_node,recorded_address}	recorded_site	missing_fields	header:a|missing=body	header:amount,header:absent	604800	\N	\N	\N	2026-12-29 02:01:03.956451+00	\N	\N	\N	\N	2	t	\N	\N
18	missing_none	\N	{recorded_node,recorded_address}	recorded_site	missing_none	header:a|missing=body	none	604800	\N	\N	\N	2026-12-29 02:01:03.98316+00	\N	\N	\N	\N	2	t	\N	\N
19	states	\N	{recorded_node,recorded_address}	recorded_site	states	message_id	body	604800	\N	\N	\N	2026-12-29 02:01:04.858491+00	\N	\N	\N	\N	2	t	\N	\N
20	hasty	\N	{recorded_node,recorded_address}	recorded_site	hasty	message_id	body	604800	\N	\N	\N	2026-12-29 02:01:06.668377+00	\N	\N	\N	\N	2	t	\N	\N
21	keyless	\N	{recorded_node,recorded_address}	recorded_site	keyless	header:a	body	604800	\N	\N	\N	2026-12-29 02:01:07.860382+00	\N	\N	\N	\N	2	t	\N	\N
22	unkeyed	\N	{recorded_node,recorded_address}	recorded_site	unkeyed	header:a	body	604800	\N	\N	\N	2026-12-29 02:01:07.863226+00	\N	\N	\N	\N	2	t	\N	\N
23	rivals	\N	{recorded_node,recorded_address}	recorded_site	rivals	message_id	body	604800	\N	\N	\N	2026-12-29 02:01:08.103306+00	\N	\N	\N	\N	2	t	\N	\N
24	keep_forever	\N	{recorded_node,recorded_address}	recorded_site	keep_forever	message_id	body	0	\N	\N	\N	2026-12-29 02:01:08.346927+00	\N	\N	\N	\N	2	t	\N	\N
25	keep_1d	\N	{recorded_node,recorded_address}	recorded_site	keep_1d	message_id	body	86400	\N	\N	\N	2026-12-29 02:01:08.357489+00	\N	\N	\N	\N	2	t	\N	\N
26	keep_30d	\N	{recorded_node,recorded_address}	recorded_site	keep_30d	message_id	body	2592000	\N	\N	\N	2026-12-29 02:01:08.357489+00	\N	\N	\N	\N	2	t	\N	\N
27	dead	\N	{recorded_node,recorded_address}	recorded_site	dead	message_id	body	604800	default	dead_letters	fixed	2026-12-29 02:01:08.638878+00	\N	\N	\N	\N	2	t	\N	\N
28	dead_own	\N	{recorded_node,recorded_address}	recorded_site	dead_own	message_id	body	604800	default	dead_own_letters	\N	2026-12-29 02:01:08.658022+00	\N	\N	\N	\N	2	t	\N	\N
29	old_name	\N	{recorded_node,recorded_address}	recorded_site	renamed	message_id	body	604800	default	renamed_letters	fixed	2026-12-29 02:01:09.100184+00	\N	\N	\N	\N	2	t	\N	\N
30	shared	\N	\N	recorded_site	right	message_id	body	604800	\N	\N	\N	2026-12-29 02:01:09.400003+00	\N	\N	\N	\N	2	f	\N	\N
31	ended	\N	{recorded_node,recorded_address}	recorded_site	ended	message_id	body	604800	\N	\N	\N	2026-12-29 02:01:09.952184+00	\N	\N	\N	\N	2	t	\N	\N
32	ended_often	\N	{recorded_node,recorded_address}	recorded_site	ended_often	message_id	body	604800	\N	\N	\N	2026-12-29 02:01:10.593495+00	\N	\N	\N	\N	2	t	\N	\N
33	outside	\N	{recorded_node,recorded_address}	recorded_site	outside	message_id	body	604800	\N	\N	\N	2026-12-29 02:01:11.436948+00	\N	\N	\N	\N	2	t	\N	\N
34	performed	\N	{recorded_node,recorded_address}	recorded_site	performed	message_id	body	604800	\N	\N	\N	2026-12-29 02:01:11.437773+00	\N	\N	\N	\N	2	t	\N	\N
35	expired	\N	{recorded_node,recorded_address}	recorded_site	expired	message_id	body	604800	\N	\N	\N	2026-12-29 02:01:11.909314+00	\N	\N	\N	\N	2	t	\N	\N
36	bookings	\N	{recorded_node,recorded_address}	recorded_site	bookings	message_id	body	604800	\N	\N	\N	2026-12-29 02:01:12.305947+00	\N	\N	\N	\N	2	t	\N	\N
37	versions	\N	{recorded_node,recorded_address}	recorded_site	versions	message_id	body	604800	\N	\N	\N	2026-12-29 02:01:12.309192+00	\N	\N	\N	\N	2	t	\N	\N
38	stream	\N	{recorded_node,recorded_address}	recorded_site	stream	message_id	body	604800	\N	\N	\N	2026-12-29 02:01:12.683835+00	\N	\N	\N	\N	2	t	\N	\N
40	operated	\N	{recorded_node,recorded_address}	recorded_site	operated	message_id	body	604800	\N	\N	\N	2026-12-29 02:01:12.837144+00	\N	\N	\N	\N	2	t	\N	\N
39	paused	\N	{recorded_node,recorded_address}	recorded_site	paused	message_id	body	604800	\N	\N	\N	2026-12-29 02:01:12.836167+00	\N	2026-12-29 02:01:12.985901+00	ann as role recorded_site	a table is changed	2	t	\N	\N
41	job	\N	\N			claim()	body	2592000	\N	\N	\N	2026-12-29 02:01:13.068781+00	\N	\N	\N	\N	2	t	\N	\N
42	asked	\N	{recorded_node,recorded_address}	recorded_site	asked	message_id	body	604800	\N	\N	\N	2026-12-29 02:01:13.141052+00	\N	\N	\N	\N	2	t	\N	\N
43	delayed	\N	{recorded_node,recorded_address}	recorded_site	delayed	message_id	body	604800	\N	\N	\N	2026-12-29 02:01:14.185134+00	\N	\N	\N	\N	2	t	\N	\N
45	routed	\N	{recorded_node,recorded_address}	recorded_site	routed	message_id	body	604800	\N	\N	\N	2026-12-29 02:01:14.660311+00	\N	\N	\N	\N	2	t	\N	\\x6865616465723a6b696e64006e6f6973650069006d6573736167655f696400626f6479006865616465723a6b696e64006f776e006f006865616465723a6e616d6500626f6479006865616465723a6b696e64007368617265640063006d6573736167655f696400626f647900
44	unrouted	\N	{recorded_node,recorded_address}	recorded_site	unrouted	message_id	body	604800	\N	\N	\N	2026-12-29 02:01:14.655572+00	\N	\N	\N	\N	2	t	\N	\\x6865616465723a6b696e64006e6f6973650069006d6573736167655f696400626f6479006865616465723a6b696e64006f776e006f006865616465723a6e616d6500626f6479006865616465723a6b696e64007368617265640063006d6573736167655f696400626f647900
46	copies	\N	{recorded_node,recorded_address}	recorded_site	copies	message_id	header:amount	604800	\N	\N	\N	2026-12-29 02:01:15.168054+00	\N	\N	\N	\N	2	t	\N	\N
47	sent_again	\N	{recorded_node,recorded_address}	recorded_site	sent_again	message_id	body	604800	\N	\N	\N	2026-12-29 02:01:15.366249+00	\N	\N	\N	\N	2	t	\N	\N
48	revised	\N	{recorded_node,recorded_address}	recorded_site	revised	message_id	body	604800	\N	\N	\N	2026-12-29 02:01:15.664546+00	\N	\N	\N	\N	2	t	\N	\N
49	rekeyed	\N	{recorded_node,recorded_address}	recorded_site	rekeyed	header:a	body	604800	\N	\N	\N	2026-12-29 02:01:19.803912+00	2026-12-29 02:01:19.898592+00	\N	\N	\N	2	t	2026-12-29 02:01:19.898592+00	\N
50	idempotent	\N	{recorded_node,recorded_address}	recorded_site	idempotent	message_id	body	604800	\N	\N	\N	2026-12-29 02:01:20.014117+00	\N	\N	\N	\N	2	t	\N	\N
51	calls	\N	{recorded_node,recorded_address}	recorded_site	calls	message_id	body	604800	\N	\N	\N	2026-12-29 02:01:20.020751+00	\N	\N	\N	\N	2	t	\N	\N
52	repeated	\N	{recorded_node,recorded_address}	recorded_site	repeated	message_id	body	604800	\N	\N	\N	2026-12-29 02:01:24.147218+00	\N	\N	\N	\N	2	t	\N	\N
53	was_former	\N	{recorded_node,recorded_address}	recorded_site	former	message_id	body	604800	\N	\N	\N	2026-12-29 02:01:26.405015+00	\N	\N	\N	\N	2	t	\N	\N
54	was_freed	\N	{recorded_node,recorded_address}	recorded_site	freed	message_id	body	604800	\N	\N	\N	2026-12-29 02:01:30.614589+00	\N	\N	\N	\N	2	t	\N	\N
55	attempts	\N	{recorded_node,recorded_address}	recorded_site	attempts	message_id	body	604800	\N	\N	\N	2026-12-29 02:01:34.896654+00	\N	\N	\N	\N	2	t	\N	\N
56	from_end	\N	{recorded_node,recorded_address}	recorded_site	from_end	message_id	body	604800	\N	\N	\N	2026-12-29 02:01:35.683627+00	\N	\N	\N	\N	2	t	\N	\N
57	from_time	\N	{recorded_node,recorded_address}	recorded_site	from_time	message_id	body	604800	\N	\N	\N	2026-12-29 02:01:35.688936+00	\N	\N	\N	\N	2	t	\N	\N
\.

COPY messaging.consumer_entry (consumer, entry, cluster, places, vhost, queue, dead_letter_broker, dead_letter_exchange, dead_letter_routing_key) FROM stdin;
30	right	\N	{recorded_node,recorded_address}	recorded_site	right	default	right_letters	\N
30	left	\N	{recorded_node,recorded_address}	recorded_site	left	default	left_letters	\N
29	new_name	\N	{recorded_node,recorded_address}	recorded_site	renamed	default	renamed_letters	fixed
\.

COPY messaging.entity (version, consumer, entity, rule) FROM stdin;
5	37	\\x0165	header:entity header:version
\.

COPY messaging.in_progress (consumer, key, fingerprint, token, until, effect, result, content_type, revision) FROM stdin;
33	\\x016f7574736964652e68617070656e6564	\\x230de0a590d86dea22ece399de271dcbff	7200998554432467201	2026-12-29 02:11:14.482117+00	none	\N	\N	0
33	\\x016f7574736964652e6c6f7374	\\x230de0a590d86dea22ece399de271dcbff	-2989581946318720419	2026-12-29 02:11:14.545765+00	none	\N	\N	0
34	\\x01706572666f726d65642e31	\\x230de0a590d86dea22ece399de271dcbff	3356171922923221355	2026-12-29 02:01:11.618654+00	done	\\x706572666f726d6564	text/plain	0
33	\\x016f7574736964652e6c6561736564	\\x230de0a590d86dea22ece399de271dcbff	6949605234532828861	2026-12-29 02:11:14.673199+00	none	\N	\N	0
35	\\x01657870697265642e31	\\x230de0a590d86dea22ece399de271dcbff	4263586348724125543	2026-12-29 02:01:12.148687+00	unknown	\N	\N	0
48	\\x01756e6b6e6f776e	\\x230d34627e3242f2ca21f540951cb53766	1006757224459728319	2026-12-29 02:11:22.69974+00	none	\N	\N	141
50	\\x016964656d706f74656e742e64656c697665726564	\\x230de0a590d86dea22ece399de271dcbff	-2195853113820693177	2026-12-29 02:11:27.049187+00	none	\N	\N	0
50	\\xff17b2642d60b67e21088c7c160fb7eefd54ffa8fff6adfd724ff22e0bb2557579	\\x016964656d706f74656e742e64656c697665726564	-2195853113820693177	2026-12-29 02:11:27.049187+00	none	\N	\N	0
51	\\x0163616c6c732e64656c697665726564	\\x230de0a590d86dea22ece399de271dcbff	-2577382099894086783	2026-12-29 02:11:27.056014+00	none	\N	\N	0
51	\\xff17b2642d60b67e21088c7c160fb7eefd54ffa8fff6adfd724ff22e0bb2557579	\\x0163616c6c732e64656c697665726564	-2577382099894086783	2026-12-29 02:11:27.056014+00	none	\N	\N	0
50	\\x016964656d706f74656e742e7061726b6564	\\x230de0a590d86dea22ece399de271dcbff	-5171188810705737817	2026-12-29 02:11:31.012551+00	none	\N	\N	0
51	\\x0163616c6c732e7061726b6564	\\x230de0a590d86dea22ece399de271dcbff	2931718864797598743	2026-12-29 02:11:31.013293+00	none	\N	\N	0
50	\\xff6fce7f349521a12736bae57e0972c4284277f7c757346afe7bfc07ad7e8716e4	\\x016964656d706f74656e742e7061726b6564	-5171188810705737817	2026-12-29 02:11:31.012551+00	none	\N	\N	0
51	\\xff6fce7f349521a12736bae57e0972c4284277f7c757346afe7bfc07ad7e8716e4	\\x0163616c6c732e7061726b6564	2931718864797598743	2026-12-29 02:11:31.013293+00	none	\N	\N	0
52	\\x0172657065617465642e756e6b6e6f776e	\\x230de0a590d86dea22ece399de271dcbff	362216209513806473	2026-12-29 02:11:33.196478+00	none	\N	\N	0
\.

COPY messaging.inbox (at, consumer, key, fingerprint) FROM stdin;
2026-12-29 02:00:53.353422+00	1	\\x016b2d3131	\\x230d7cbe564bc08fc53e53f8f98e498cb7
2026-12-29 02:00:53.443324+00	1	\\x020f8fad5bd9cb469fa165708677289501	\\x230d56bbe2193b669e9d0d6a5aafb30f7a
2026-12-29 02:00:53.554408+00	1	\\x01787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831	\\x230db4457919f2c8b447236f65237f2a3a
2026-12-29 02:00:53.665848+00	1	\\x03750e154db0ba5f2ab03552fe694e8a1c234b54467f44675708e74e8a26dc53a5	\\x230da2ea73d16553ec18204e13020db498
2026-12-29 02:00:53.777051+00	1	\\x0130463846414435422d443943422d343639462d413136352d373038363737323839353031	\\x230d32243375aa795cabcb6ebb88a0068e
2026-12-29 02:00:53.888873+00	1	\\x01ff00c331	\\x230d1c3100b9152eaa6c395b0c5b0d58d2
2026-12-29 02:00:54.001265+00	1	\\x0120612c205c20c3a431	\\x230d80bac2f6cf3d7ffbfb4ed1ad1ec0b4
2026-12-29 02:00:54.112972+00	1	\\x017368613235363a303031	\\x230d73123c43650f47cde617ce3caafe8b
2026-12-29 02:00:54.230399+00	2	\\x016b2d3131	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-29 02:00:54.40361+00	2	\\x020f8fad5bd9cb469fa165708677289501	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-29 02:00:54.518897+00	2	\\x01787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-29 02:00:54.633409+00	2	\\x03750e154db0ba5f2ab03552fe694e8a1c234b54467f44675708e74e8a26dc53a5	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-29 02:00:54.747042+00	2	\\x0130463846414435422d443943422d343639462d413136352d373038363737323839353031	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-29 02:00:54.862136+00	2	\\x01ff00c331	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-29 02:00:54.976798+00	2	\\x0120612c205c20c3a431	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-29 02:00:55.093631+00	2	\\x017368613235363a303031	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-29 02:00:55.212423+00	3	\\x016b2d3131	\\x
2026-12-29 02:00:55.325884+00	3	\\x020f8fad5bd9cb469fa165708677289501	\\x
2026-12-29 02:00:55.443447+00	3	\\x01787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831	\\x
2026-12-29 02:00:55.559454+00	3	\\x03750e154db0ba5f2ab03552fe694e8a1c234b54467f44675708e74e8a26dc53a5	\\x
2026-12-29 02:00:55.67611+00	3	\\x0130463846414435422d443943422d343639462d413136352d373038363737323839353031	\\x
2026-12-29 02:00:55.792885+00	3	\\x01ff00c331	\\x
2026-12-29 02:00:55.910957+00	3	\\x0120612c205c20c3a431	\\x
2026-12-29 02:00:56.031277+00	3	\\x017368613235363a303031	\\x
2026-12-29 02:00:56.320254+00	5	\\x04000000046b2d31310000000473686f70	\\x230db326a120be9be4c781c6009e449974
2026-12-29 02:00:56.408509+00	5	\\x0400000003ff003100000005612c20625c	\\x230d802de0c6e882a958ce24c20a8dc8eb
2026-12-29 02:00:56.5315+00	5	\\x0580a3bcd15e215e0cdbb9d062895f2d4014d1396158f925f38e8613cfafe20174	\\x230d64bc66a83a0971ae8a2f1ca21e367f
2026-12-29 02:00:56.651907+00	5	\\x040000000300003100000003000161	\\x230dc4676836c9e29e4736b65739d4672e
2026-12-29 02:00:56.771164+00	5	\\x04000000647878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783100000093797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	\\x230d920fc913e360a856f3960da2d6a289
2026-12-29 02:00:56.889212+00	5	\\x0550f950179927d898bdcfc7deb68901f2270f47a65cbb06987d354de7aa6a843b	\\x230d76bede2a1a77e723c0aed7df78ff42
2026-12-29 02:00:57.007041+00	5	\\x05e56802e5ae68b828d15336ada84d8dad3c900d7acfb62260e69bb281f2c58a99	\\x230db4288bcc6c849da3dd061172c31043
2026-12-29 02:00:57.124513+00	5	\\x05cd63f0a160c434810c1bd61b5fb88cd8c95a27520d8fcd2e89c66ae6c51cabfd	\\x230de06150aaa15d23c1356a70d8efae90
2026-12-29 02:00:57.243939+00	5	\\x05c11f1f51062ab13b69509f080df23292b704039184e519b20b1c68cf03f85037	\\x230d691bfd4a4581ca53cb4fbd8a961620
2026-12-29 02:00:57.302548+00	5	\\x050c73079fa62cd120a1f648c2c6861937edfc70432566ee47f61ba5f7ad6e0d9e	\\x230d2bfb145ce7f0c569231021627b88ae
2026-12-29 02:00:57.36309+00	5	\\x05343f297da9e884a42987a24f4945780d37c9b63e0d3a1bb59e3ccdc165ead73c	\\x230d488f90a7efdbff759e58a13166db4a
2026-12-29 02:00:57.426763+00	4	\\x04000000046b2d31310000000473686f70	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-29 02:00:57.613114+00	4	\\x0400000003ff003100000005612c20625c	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-29 02:00:57.738549+00	4	\\x0580a3bcd15e215e0cdbb9d062895f2d4014d1396158f925f38e8613cfafe20174	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-29 02:00:57.862977+00	4	\\x040000000300003100000003000161	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-29 02:00:57.988401+00	4	\\x04000000647878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783100000093797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-29 02:00:58.10855+00	4	\\x0550f950179927d898bdcfc7deb68901f2270f47a65cbb06987d354de7aa6a843b	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-29 02:00:58.22772+00	4	\\x05e56802e5ae68b828d15336ada84d8dad3c900d7acfb62260e69bb281f2c58a99	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-29 02:00:58.346997+00	4	\\x05cd63f0a160c434810c1bd61b5fb88cd8c95a27520d8fcd2e89c66ae6c51cabfd	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-29 02:00:58.470047+00	4	\\x05c11f1f51062ab13b69509f080df23292b704039184e519b20b1c68cf03f85037	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-29 02:00:58.531516+00	4	\\x050c73079fa62cd120a1f648c2c6861937edfc70432566ee47f61ba5f7ad6e0d9e	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-29 02:00:58.59391+00	4	\\x05343f297da9e884a42987a24f4945780d37c9b63e0d3a1bb59e3ccdc165ead73c	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-29 02:00:58.661091+00	6	\\x04000000046b2d31310000000473686f70	\\x
2026-12-29 02:00:58.783561+00	6	\\x0400000003ff003100000005612c20625c	\\x
2026-12-29 02:00:58.908848+00	6	\\x0580a3bcd15e215e0cdbb9d062895f2d4014d1396158f925f38e8613cfafe20174	\\x
2026-12-29 02:00:59.034315+00	6	\\x040000000300003100000003000161	\\x
2026-12-29 02:00:59.15948+00	6	\\x04000000647878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783100000093797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	\\x
2026-12-29 02:00:59.285339+00	6	\\x0550f950179927d898bdcfc7deb68901f2270f47a65cbb06987d354de7aa6a843b	\\x
2026-12-29 02:00:59.407679+00	6	\\x05e56802e5ae68b828d15336ada84d8dad3c900d7acfb62260e69bb281f2c58a99	\\x
2026-12-29 02:00:59.532923+00	6	\\x05cd63f0a160c434810c1bd61b5fb88cd8c95a27520d8fcd2e89c66ae6c51cabfd	\\x
2026-12-29 02:00:59.65381+00	6	\\x05c11f1f51062ab13b69509f080df23292b704039184e519b20b1c68cf03f85037	\\x
2026-12-29 02:00:59.714761+00	6	\\x050c73079fa62cd120a1f648c2c6861937edfc70432566ee47f61ba5f7ad6e0d9e	\\x
2026-12-29 02:00:59.775073+00	6	\\x05343f297da9e884a42987a24f4945780d37c9b63e0d3a1bb59e3ccdc165ead73c	\\x
2026-12-29 02:00:59.999343+00	9	\\x04000000052f73686f70000000046b2d3131	\\x230d9fcadab5049da680ff4ab51d47cbee
2026-12-29 02:01:00.093456+00	9	\\x05e4fb2f6e0fef9dd27a97666bcf6603ccda38bcc3f075cb0898b99d062328061b	\\x230d8d2b632b0544c9617f33932a07ee15
2026-12-29 02:01:00.220872+00	9	\\x05306f55f3bf509562055159dc8cc03a7bbedbe12d95e59baeacf6c910a2061cc6	\\x230d64d8fb2b7e530895b5d7dde314112d
2026-12-29 02:01:00.355482+00	7	\\x04000000052f73686f70000000046b2d3131	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-29 02:01:00.539843+00	7	\\x05e4fb2f6e0fef9dd27a97666bcf6603ccda38bcc3f075cb0898b99d062328061b	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-29 02:01:00.670239+00	7	\\x05306f55f3bf509562055159dc8cc03a7bbedbe12d95e59baeacf6c910a2061cc6	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-29 02:01:00.800418+00	8	\\x04000000052f73686f70000000046b2d3131	\\x
2026-12-29 02:01:00.920357+00	8	\\x05e4fb2f6e0fef9dd27a97666bcf6603ccda38bcc3f075cb0898b99d062328061b	\\x
2026-12-29 02:01:01.047318+00	8	\\x05306f55f3bf509562055159dc8cc03a7bbedbe12d95e59baeacf6c910a2061cc6	\\x
2026-12-29 02:01:01.339523+00	12	\\x04000000046b2d31310000000473686f7000000020352e81287dcfdfd8ba494b592aec8e09f2078b1d01d16b450dcdf8d57a7b01ed	\\x230d352e81287dcfdfd8ba494b592aec8e
2026-12-29 02:01:01.427775+00	12	\\x0400000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878310000006f797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979000000204997c6b3b5082c28d75599fe9354bb48ada1dde788941a7728251ead9f043a70	\\x230d4997c6b3b5082c28d75599fe9354bb
2026-12-29 02:01:01.552172+00	12	\\x05145c0b55563a590f9657e7dbaa728cf82eb0001275200ff166122cd3a766162f	\\x230d457535f38ec403a7d6fee3245f75bf
2026-12-29 02:01:01.674656+00	12	\\x053bb6d4b8d1d7fdff60be2145649e6fa3ee48630b9d15df2af79c4140490dc6df	\\x230d6383fff8ddcb0405d413111fcb05c5
2026-12-29 02:01:01.797137+00	12	\\x0510767af4fd4229fc0f77c358084430d6607f7ab1461a63611f926b0a9eceef09	\\x230d7282382f3a58822ae2d1c5bbe0f210
2026-12-29 02:01:01.92334+00	11	\\x04000000046b2d31310000000473686f70000000209cb2a1a89ede7f8566d7988b9739b20aef52ec8c980b7c98d958f487b89e6f0c	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-29 02:01:02.105626+00	11	\\x0400000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878310000006f79797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797900000020a563db35bae374c08469bc93fcf3e30c97d5fc42bec271e1efc02bafdcabce52	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-29 02:01:02.228611+00	11	\\x052287c46e6cef5afad651e5121be9b76fb89a5cfe9199b7cc425edf3973636d59	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-29 02:01:02.352155+00	11	\\x0549d86237cead3174a1a35e4dc5ec81b44e4295329da6d509be7f8c4a5c47185c	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-29 02:01:02.476412+00	11	\\x0545a275c606c25f97d7407cc20c80d2efbb569929e6c5e4a5217f0cac4dcccc14	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-29 02:01:02.604766+00	10	\\x04000000046b2d31310000000473686f7000000020e8484e49abf31b6621d38b846cf551e5f82d1397c2637ac8d6f51ab3eb517879	\\x
2026-12-29 02:01:02.725917+00	10	\\x0400000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878310000006f797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979000000204b0ef9ef76bc48abf971bfd436335ad04a646b13fecbbe9e38d96c25610d7b1d	\\x
2026-12-29 02:01:02.852295+00	10	\\x05a49df62fd134e7d69b3e1246fc36ba3b92f5f7a5cd64786a7012c0339d9fe7bb	\\x
2026-12-29 02:01:02.979229+00	10	\\x051918f64e9181db2d0aa8529a1797c1d4150735cc95cd4f2b92588068ad99050d	\\x
2026-12-29 02:01:03.104881+00	10	\\x055bf315e37f1f634d3a727b824f53ae5429496c834b41d4a99be0f667bc64db7a	\\x
2026-12-29 02:01:03.384656+00	14	\\x06c68ee8543da2c19d0bde3e3e2813b6f6c15405a34e83c14a60247ce76e2be857	\\x230dc68ee8543da2c19d0bde3e3e2813b6
2026-12-29 02:01:03.502096+00	13	\\x0609c85a9dbea37c918d0e212bc24571f437e3f7ef43cb35206d2e8e99aa94b054	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-29 02:01:03.691496+00	15	\\x062112d2eed2831a1594c22df386ad818286b25444a1e8d8bcc5c36074e64a1fb5	\\x
2026-12-29 02:01:03.957386+00	16	\\x016b2d3131	\\x230dfb85d56c9fb79913e91e28a1746de8
2026-12-29 02:01:04.082288+00	16	\\x06e16d89043846d26ac1d0fb097a7130a7343d1e45fd3bc198df5e8b03c2a7e94c	\\x230de16d89043846d26ac1d0fb097a7130
2026-12-29 02:01:04.213738+00	17	\\x016b2d3131	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-29 02:01:04.405017+00	17	\\x06eaca3a11a0262c627b49e9d12d09c363737161e86fefe53c7f9291e4003d412c	\\x7918cbc3684541dff2f5b20353569aaa23
2026-12-29 02:01:04.535585+00	18	\\x016b2d3131	\\x
2026-12-29 02:01:04.660122+00	18	\\x06c0a8356af517cb9282ca52e4dcb1f6a1768a10d14df85bf2d1ae5f48a1a89000	\\x
2026-12-29 02:01:04.870727+00	19	\\x017374617465732e646f6e65	\\x230de0a590d86dea22ece399de271dcbff
2026-12-29 02:01:08.372069+00	25	\\x016b6565705f31642e646f6e65	\\x230de0a590d86dea22ece399de271dcbff
2026-12-29 02:01:08.428329+00	26	\\x016b6565705f3330642e646f6e65	\\x230de0a590d86dea22ece399de271dcbff
2026-12-29 02:01:08.490769+00	24	\\x016b6565705f666f72657665722e646f6e65	\\x230de0a590d86dea22ece399de271dcbff
2026-12-29 02:01:08.659434+00	27	\\x01646561642e646f6e65	\\x230de0a590d86dea22ece399de271dcbff
2026-12-29 02:01:08.818218+00	28	\\x01646561645f6f776e2e646f6e65	\\x230de0a590d86dea22ece399de271dcbff
2026-12-29 02:01:09.113184+00	29	\\x0172656e616d65642e646f6e65	\\x230de0a590d86dea22ece399de271dcbff
2026-12-29 02:01:09.439856+00	29	\\x0172656e616d65642e6c61746572	\\x230de0a590d86dea22ece399de271dcbff
2026-12-29 02:01:09.488894+00	30	\\x016c6566742e646f6e65	\\x230de0a590d86dea22ece399de271dcbff
2026-12-29 02:01:09.679682+00	30	\\x0172696768742e646f6e65	\\x230de0a590d86dea22ece399de271dcbff
2026-12-29 02:01:11.450518+00	33	\\x016f7574736964652e646f6e65	\\x230de0a590d86dea22ece399de271dcbff
2026-12-29 02:01:12.325853+00	37	\\x0176657273696f6e732e35	\\x230de0a590d86dea22ece399de271dcbff
2026-12-29 02:01:12.853512+00	39	\\x017061757365642e646f6e65	\\x230de0a590d86dea22ece399de271dcbff
2026-12-29 02:01:13.022194+00	40	\\x016f706572617465642e6d61726b6564	\\x
2026-12-29 02:01:13.068007+00	41	\\x016b2d31	\\x230ded7002b439e9ac845f22357d822bac
2026-12-29 02:01:13.070203+00	41	\\x020f8fad5bd9cb469fa16570867728950e	\\x230ded7002b439e9ac845f22357d822bac
2026-12-29 02:01:13.070985+00	41	\\x0385e62acd750c4eb56b7b6a1d66dca5bfaac5f062608a1a893410d0288936c09a	\\x230ded7002b439e9ac845f22357d822bac
2026-12-29 02:01:13.071614+00	41	\\x016772c3bc6e2c205c	\\x230ded7002b439e9ac845f22357d822bac
2026-12-29 02:01:13.153473+00	42	\\x0161736b65642e646f6e65	\\x230de0a590d86dea22ece399de271dcbff
2026-12-29 02:01:14.677285+00	45	\\x01726f757465642e7368617265642e646f6e65	\\x230de0a590d86dea22ece399de271dcbffb5f84470
2026-12-29 02:01:14.821748+00	45	\\x04000000036f776e0000000f726f757465642e6f776e2e646f6e65	\\x230de0a590d86dea22ece399de271dcbffb515af1a
2026-12-29 02:01:26.419987+00	53	\\x01666f726d65722e646f6e65	\\x230de0a590d86dea22ece399de271dcbff
2026-12-29 02:01:30.627838+00	54	\\x0166726565642e646f6e65	\\x230de0a590d86dea22ece399de271dcbff
\.

COPY messaging.migration (version, name, sha256, program, applied_at, applied_by) FROM stdin;
1	0001_tables	\\xf9086c3bc3f92f15533321b3a6810ae72ce4cd0b499c58fbea495cf4cb76a632	0.2.0	2026-12-29 02:00:53.118153+00	recorded_site
2	0002_entries	\\x8c672d7584998d6e1379c4d345afb9c91fc27061ef8c02209edef56314119186	0.2.0	2026-12-29 02:00:53.122819+00	recorded_site
3	0003_revisions	\\x6e9d0a4cb542ee2aba35bdd8dbafb48f6d26ea085b7ba5a96cc4ee8e0b9ae559	0.2.0	2026-12-29 02:00:53.124186+00	recorded_site
4	0004_outbox	\\xca29c1d20c50d1086b9767c31e265072b8e4f4365d2ca9b630ae57442814bd35	0.2.0	2026-12-29 02:00:53.132073+00	recorded_site
5	0005_routes	\\x37b29bbd416bb6b559f56d6879ced536bfef8e30a83cc46442dbc5d1cc76d7f8	0.2.0	2026-12-29 02:00:53.139183+00	recorded_site
6	0006_attempts	\\xe179b24554ca547b03eb00abe7d7eb7b001af171d19315c0cc72008d59e312bd	0.2.0	2026-12-29 02:00:53.139694+00	recorded_site
0	functions and views	\\x730d9d63f2b8dbf81e6d21f7215ecdbcbfa6843f3459ffc1ba5a1915c730b907	0.2.0	2026-12-29 02:00:53.172695+00	recorded_site
\.

COPY messaging.order_lock (hash) FROM stdin;
\.

COPY messaging.outbox (id, broker, next_at, attempts, created_at, order_key, exchange, routing_key, properties, body, parked, error, is_answer, correlation_id, writer) FROM stdin;
2	default	2026-12-29 02:01:15.057655+00	2	2026-12-29 02:01:08.883106+00	\N	dead_own_letters	\N	\N	\N	105	404 NOT_FOUND - no exchange 'dead_own_letters' in vhost 'recorded_site'	f	\N	\N
3	default	2026-12-29 02:01:15.302228+00	2	2026-12-29 02:01:09.170151+00	\N	renamed_letters	fixed	\N	\N	107	404 NOT_FOUND - no exchange 'renamed_letters' in vhost 'recorded_site'	f	\N	\N
5	default	2026-12-29 02:01:15.284383+00	2	2026-12-29 02:01:09.746654+00	\N	right_letters	\N	\N	\N	111	404 NOT_FOUND - no exchange 'right_letters' in vhost 'recorded_site'	f	\N	\N
4	default	2026-12-29 02:01:15.525245+00	2	2026-12-29 02:01:09.552051+00	\N	left_letters	\N	\N	\N	109	404 NOT_FOUND - no exchange 'left_letters' in vhost 'recorded_site'	f	\N	\N
1	default	2026-12-29 02:01:17.737276+00	3	2026-12-29 02:01:08.691125+00	\N	dead_letters	fixed	\N	\N	103	404 NOT_FOUND - no exchange 'dead_letters' in vhost 'recorded_site'	f	\N	\N
6	default	2026-12-29 02:01:14.20929+00	1	2026-12-29 02:01:13.158248+00	\N		answers	{"headers": {"inboxd-key": "asked.done", "inboxd-consumer": "asked"}, "message_id": "c2917672-e63f-87a8-8d4d-a15d519d3135", "content_type": "text/x-name", "delivery_mode": 2}	\\x61736b65642e646f6e65	\N	refused: a queue is full, or has failed	t	\\x61736b65642e646f6e65	\N
9	default	2026-12-29 02:06:14.065611+00	0	2026-12-29 02:01:13.211405+00	e	events	key.2	{"headers": {"number": 2}, "message_id": "sent-2", "delivery_mode": 2}	\\x00ff32	\N		f	\N	1339
10	default	2026-12-29 02:06:14.065611+00	0	2026-12-29 02:01:13.212137+00	e	events	key.3	{"headers": {"number": 3}, "message_id": "sent-3", "delivery_mode": 2}	\\x00ff33	\N		f	\N	1340
7	default	2026-12-29 02:01:15.222862+00	1	2026-12-29 02:01:13.208135+00	\N	events	key.0	{"headers": {"number": 0}, "message_id": "sent-0", "delivery_mode": 2}	\\x00ff30	\N	404 NOT_FOUND - no exchange 'events' in vhost 'recorded_site'	f	\N	\N
8	default	2026-12-29 02:01:15.250148+00	1	2026-12-29 02:01:13.210111+00	e	events	key.1	{"headers": {"number": 1}, "message_id": "sent-1", "delivery_mode": 2}	\\x00ff31	\N	404 NOT_FOUND - no exchange 'events' in vhost 'recorded_site'	f	\N	1338
\.

COPY messaging.outbox_delayed (id, broker, due_at, order_key, exchange, routing_key, properties, body) FROM stdin;
1	default	2026-12-29 03:01:35.567279+00	later	later	key	{"message_id": "1 hour", "delivery_mode": 2}	\\x00ff
2	default	2026-12-29 03:31:35.56861+00	later	later	key	{"message_id": "90 minutes", "delivery_mode": 2}	\\x00ff
3	default	2027-01-28 02:01:35.569148+00	\N	later	key	{"message_id": "30 days", "delivery_mode": 2}	\\x00ff
\.

COPY messaging.outbox_lease (broker, token, until) FROM stdin;
\.

COPY messaging.parked (id, consumer, state, reason, detail, sqlstate, attempts, crashes, losses, unanswered, next_at, token, run_token, parked_at, changed_at, key, fingerprint, queue, exchange, routing_key, redelivered, properties, body, body_size, entity, place, original, entry, revision, was_unknown, route, last_attempts) FROM stdin;
1	1	failed	rejected	6Z21uMUmnEdEkk8NOwhfAkn6dJI6cBR6ljzMhQFQ3_s		1	0	0	0	\N	2	\N	2026-12-29 02:00:53.390074+00	2026-12-29 02:00:53.390074+00	\\x016b2d3132	\\x230d95a40035254d020da9c2f45342a4f3	single_body	\\x	\\x73696e676c655f626f6479	f	\\x208000000046046e616d65530000001373696e676c655f626f64792e676976656e2e32056661756c74530000000672656a656374016153000000046b2d313206616d6f756e745300000001311373696e676c655f626f64792e676976656e2e32	\\x73696e676c655f626f64792e676976656e2e32	19	\N	1	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:00:53Z", "host": "recorded_host", "error": null, "detail": "6Z21uMUmnEdEkk8NOwhfAkn6dJI6cBR6ljzMhQFQ3_s", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
2	1	failed	rejected	5fJF5LfKHmRSuC_4WkVh-DFmqp5xL9v8O0EOBRhuRyA		1	0	0	0	\N	4	\N	2026-12-29 02:00:53.500622+00	2026-12-29 02:00:53.500622+00	\\x020f8fad5bd9cb469fa165708677289502	\\x230d3a7c1185d35e536a2b4801d31b5257	single_body	\\x	\\x73696e676c655f626f6479	f	\\x208000000065046e616d65530000001273696e676c655f626f64792e757569642e32056661756c74530000000672656a6563740161530000002430663866616435622d643963622d343639662d613136352d37303836373732383935303206616d6f756e745300000001311273696e676c655f626f64792e757569642e32	\\x73696e676c655f626f64792e757569642e32	18	\N	3	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:00:53Z", "host": "recorded_host", "error": null, "detail": "5fJF5LfKHmRSuC_4WkVh-DFmqp5xL9v8O0EOBRhuRyA", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
3	1	failed	rejected	qoHtGqFsu-7EV52WfBpzA4CkjjFqjGgDpJkZuO0Y50o		1	0	0	0	\N	6	\N	2026-12-29 02:00:53.612018+00	2026-12-29 02:00:53.612018+00	\\x01787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832	\\x230db77c2b4ef37c8e1611faa5d7bdcd33	single_body	\\x	\\x73696e676c655f626f6479	f	\\x20800000013f046e616d65530000001173696e676c655f626f64792e3235352e32056661756c74530000000672656a656374016153000000ff78787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783206616d6f756e745300000001311173696e676c655f626f64792e3235352e32	\\x73696e676c655f626f64792e3235352e32	17	\N	5	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:00:53Z", "host": "recorded_host", "error": null, "detail": "qoHtGqFsu-7EV52WfBpzA4CkjjFqjGgDpJkZuO0Y50o", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
4	1	failed	rejected	QKgQf3NPIsNwmHTTpga1CYZGJlfhAAPoxnESyfBGpqs		1	0	0	0	\N	8	\N	2026-12-29 02:00:53.723189+00	2026-12-29 02:00:53.723189+00	\\x0378580951e6524c2575c8d0e1249213c9de20dce8accbb7e9040ad3918b405f5f	\\x230d8e8b369040b2d0d10b099d6695bf7f	single_body	\\x	\\x73696e676c655f626f6479	f	\\x208000000140046e616d65530000001173696e676c655f626f64792e3235362e32056661756c74530000000672656a656374016153000001007878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783206616d6f756e745300000001311173696e676c655f626f64792e3235362e32	\\x73696e676c655f626f64792e3235362e32	17	\N	7	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:00:53Z", "host": "recorded_host", "error": null, "detail": "QKgQf3NPIsNwmHTTpga1CYZGJlfhAAPoxnESyfBGpqs", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
5	1	failed	rejected	7X_HIOfLabmzQhVsrRM_RUg9kYMvSJ9LjkVHvUYqDlw		1	0	0	0	\N	10	\N	2026-12-29 02:00:53.834285+00	2026-12-29 02:00:53.834285+00	\\x0130463846414435422d443943422d343639462d413136352d373038363737323839353032	\\x230da3b37adcc5b2a26ca2c7b4553717e3	single_body	\\x	\\x73696e676c655f626f6479	f	\\x20800000006b046e616d65530000001873696e676c655f626f64792e75707065722d757569642e32056661756c74530000000672656a6563740161530000002430463846414435422d443943422d343639462d413136352d37303836373732383935303206616d6f756e745300000001311873696e676c655f626f64792e75707065722d757569642e32	\\x73696e676c655f626f64792e75707065722d757569642e32	24	\N	9	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:00:53Z", "host": "recorded_host", "error": null, "detail": "7X_HIOfLabmzQhVsrRM_RUg9kYMvSJ9LjkVHvUYqDlw", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
6	1	failed	rejected	w4D7kd35fXwY0kX2cDOJkykxuPSOxLIVANuEZd5JHTE		1	0	0	0	\N	12	\N	2026-12-29 02:00:53.946516+00	2026-12-29 02:00:53.946516+00	\\x01ff00c332	\\x230dabee3f6807f8dcf5e76cf8e3edb19f	single_body	\\x	\\x73696e676c655f626f6479	f	\\x208000000046046e616d65530000001373696e676c655f626f64792e62797465732e32056661756c74530000000672656a65637401615300000004ff00c33206616d6f756e745300000001311373696e676c655f626f64792e62797465732e32	\\x73696e676c655f626f64792e62797465732e32	19	\N	11	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:00:53Z", "host": "recorded_host", "error": null, "detail": "w4D7kd35fXwY0kX2cDOJkykxuPSOxLIVANuEZd5JHTE", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
7	1	failed	rejected	jwZKKYIg54TMDtZcK40iprC4XZRS_xFiOIzWc39aX5M		1	0	0	0	\N	14	\N	2026-12-29 02:00:54.058061+00	2026-12-29 02:00:54.058061+00	\\x0120612c205c20c3a432	\\x230d4ea729183738d1deb56759861e710d	single_body	\\x	\\x73696e676c655f626f6479	f	\\x20800000004d046e616d65530000001573696e676c655f626f64792e657363617065642e32056661756c74530000000672656a6563740161530000000920612c205c20c3a43206616d6f756e745300000001311573696e676c655f626f64792e657363617065642e32	\\x73696e676c655f626f64792e657363617065642e32	21	\N	13	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:00:54Z", "host": "recorded_host", "error": null, "detail": "jwZKKYIg54TMDtZcK40iprC4XZRS_xFiOIzWc39aX5M", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
8	1	failed	rejected	-2Ydg0cmfd2-WLwNPT5VdzAouiUQCrvQTSUYkvdoI8U		1	0	0	0	\N	16	\N	2026-12-29 02:00:54.171187+00	2026-12-29 02:00:54.171187+00	\\x017368613235363a303032	\\x230d1dd302721eac187c81a6041efb9b2f	single_body	\\x	\\x73696e676c655f626f6479	f	\\x208000000052046e616d65530000001973696e676c655f626f64792e6c696b652d612d686173682e32056661756c74530000000672656a6563740161530000000a7368613235363a30303206616d6f756e745300000001311973696e676c655f626f64792e6c696b652d612d686173682e32	\\x73696e676c655f626f64792e6c696b652d612d686173682e32	25	\N	15	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:00:54Z", "host": "recorded_host", "error": null, "detail": "-2Ydg0cmfd2-WLwNPT5VdzAouiUQCrvQTSUYkvdoI8U", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
9	2	failed	rejected	LVsWgpKvMGEzwMIGerLSqX5ObJE8p_iVp1xEcuKF3Wk		1	0	0	0	\N	18	\N	2026-12-29 02:00:54.292131+00	2026-12-29 02:00:54.292131+00	\\x016b2d3132	\\x7918cbc3684541dff2f5b20353569aaa23	single_fields	\\x	\\x73696e676c655f6669656c6473	f	\\x208000000048046e616d65530000001573696e676c655f6669656c64732e676976656e2e32056661756c74530000000672656a656374016153000000046b2d313206616d6f756e745300000001311573696e676c655f6669656c64732e676976656e2e32	\\x73696e676c655f6669656c64732e676976656e2e32	21	\N	17	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:00:54Z", "host": "recorded_host", "error": null, "detail": "LVsWgpKvMGEzwMIGerLSqX5ObJE8p_iVp1xEcuKF3Wk", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
10	2	mismatch	mismatch	the key is known with other content		0	0	0	0	\N	20	\N	2026-12-29 02:00:54.349146+00	2026-12-29 02:00:54.349146+00	\\x016b2d3131	\\x7918c4d7414c2ad2536de4391dc25d2c25	single_fields	\\x	\\x73696e676c655f6669656c6473	f	\\x208000000038046e616d65530000001673696e676c655f6669656c64732e6d69736d61746368016153000000046b2d313106616d6f756e745300000001321673696e676c655f6669656c64732e6d69736d61746368	\\x73696e676c655f6669656c64732e676976656e2e31	21	\N	19	\N	\N	\N	f	\N	\N
11	2	failed	rejected	ZywegJzHeZ7DaAX7l1-qCYeN89sG8_vCH1H3TpLDgRk		1	0	0	0	\N	22	\N	2026-12-29 02:00:54.463246+00	2026-12-29 02:00:54.463246+00	\\x020f8fad5bd9cb469fa165708677289502	\\x7918cbc3684541dff2f5b20353569aaa23	single_fields	\\x	\\x73696e676c655f6669656c6473	f	\\x208000000067046e616d65530000001473696e676c655f6669656c64732e757569642e32056661756c74530000000672656a6563740161530000002430663866616435622d643963622d343639662d613136352d37303836373732383935303206616d6f756e745300000001311473696e676c655f6669656c64732e757569642e32	\\x73696e676c655f6669656c64732e757569642e32	20	\N	21	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:00:54Z", "host": "recorded_host", "error": null, "detail": "ZywegJzHeZ7DaAX7l1-qCYeN89sG8_vCH1H3TpLDgRk", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
12	2	failed	rejected	IKLExJ168hg0hXKUvisVyEfvNSJlQyosoGm5pq2XA0E		1	0	0	0	\N	24	\N	2026-12-29 02:00:54.577891+00	2026-12-29 02:00:54.577891+00	\\x01787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832	\\x7918cbc3684541dff2f5b20353569aaa23	single_fields	\\x	\\x73696e676c655f6669656c6473	f	\\x208000000141046e616d65530000001373696e676c655f6669656c64732e3235352e32056661756c74530000000672656a656374016153000000ff78787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783206616d6f756e745300000001311373696e676c655f6669656c64732e3235352e32	\\x73696e676c655f6669656c64732e3235352e32	19	\N	23	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:00:54Z", "host": "recorded_host", "error": null, "detail": "IKLExJ168hg0hXKUvisVyEfvNSJlQyosoGm5pq2XA0E", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
13	2	failed	rejected	sC3k3BQGeONu_HZxMezEaMMfnb3IsZJ016sPmbWni5o		1	0	0	0	\N	26	\N	2026-12-29 02:00:54.691484+00	2026-12-29 02:00:54.691484+00	\\x0378580951e6524c2575c8d0e1249213c9de20dce8accbb7e9040ad3918b405f5f	\\x7918cbc3684541dff2f5b20353569aaa23	single_fields	\\x	\\x73696e676c655f6669656c6473	f	\\x208000000142046e616d65530000001373696e676c655f6669656c64732e3235362e32056661756c74530000000672656a656374016153000001007878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783206616d6f756e745300000001311373696e676c655f6669656c64732e3235362e32	\\x73696e676c655f6669656c64732e3235362e32	19	\N	25	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:00:54Z", "host": "recorded_host", "error": null, "detail": "sC3k3BQGeONu_HZxMezEaMMfnb3IsZJ016sPmbWni5o", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
14	2	failed	rejected	tnCOVkt-GZaS16qjkGNHs1EJXng_Lxcoe2E2L78-B74		1	0	0	0	\N	28	\N	2026-12-29 02:00:54.806707+00	2026-12-29 02:00:54.806707+00	\\x0130463846414435422d443943422d343639462d413136352d373038363737323839353032	\\x7918cbc3684541dff2f5b20353569aaa23	single_fields	\\x	\\x73696e676c655f6669656c6473	f	\\x20800000006d046e616d65530000001a73696e676c655f6669656c64732e75707065722d757569642e32056661756c74530000000672656a6563740161530000002430463846414435422d443943422d343639462d413136352d37303836373732383935303206616d6f756e745300000001311a73696e676c655f6669656c64732e75707065722d757569642e32	\\x73696e676c655f6669656c64732e75707065722d757569642e32	26	\N	27	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:00:54Z", "host": "recorded_host", "error": null, "detail": "tnCOVkt-GZaS16qjkGNHs1EJXng_Lxcoe2E2L78-B74", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
15	2	failed	rejected	xvLg1W9yDnIC03W245iPan7278tMuXFOJR1vhQQACC0		1	0	0	0	\N	30	\N	2026-12-29 02:00:54.921252+00	2026-12-29 02:00:54.921252+00	\\x01ff00c332	\\x7918cbc3684541dff2f5b20353569aaa23	single_fields	\\x	\\x73696e676c655f6669656c6473	f	\\x208000000048046e616d65530000001573696e676c655f6669656c64732e62797465732e32056661756c74530000000672656a65637401615300000004ff00c33206616d6f756e745300000001311573696e676c655f6669656c64732e62797465732e32	\\x73696e676c655f6669656c64732e62797465732e32	21	\N	29	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:00:54Z", "host": "recorded_host", "error": null, "detail": "xvLg1W9yDnIC03W245iPan7278tMuXFOJR1vhQQACC0", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
16	2	failed	rejected	ehnVNlVK3XWlFqa5oH9dnxon6w7EyjIghP4Qvl2ap5o		1	0	0	0	\N	32	\N	2026-12-29 02:00:55.037896+00	2026-12-29 02:00:55.037896+00	\\x0120612c205c20c3a432	\\x7918cbc3684541dff2f5b20353569aaa23	single_fields	\\x	\\x73696e676c655f6669656c6473	f	\\x20800000004f046e616d65530000001773696e676c655f6669656c64732e657363617065642e32056661756c74530000000672656a6563740161530000000920612c205c20c3a43206616d6f756e745300000001311773696e676c655f6669656c64732e657363617065642e32	\\x73696e676c655f6669656c64732e657363617065642e32	23	\N	31	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:00:55Z", "host": "recorded_host", "error": null, "detail": "ehnVNlVK3XWlFqa5oH9dnxon6w7EyjIghP4Qvl2ap5o", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
17	2	failed	rejected	3aZdrf-YK3wTf7nRvaWOVD4W9bIdET7HEvJssHwFBcc		1	0	0	0	\N	34	\N	2026-12-29 02:00:55.152242+00	2026-12-29 02:00:55.152242+00	\\x017368613235363a303032	\\x7918cbc3684541dff2f5b20353569aaa23	single_fields	\\x	\\x73696e676c655f6669656c6473	f	\\x208000000054046e616d65530000001b73696e676c655f6669656c64732e6c696b652d612d686173682e32056661756c74530000000672656a6563740161530000000a7368613235363a30303206616d6f756e745300000001311b73696e676c655f6669656c64732e6c696b652d612d686173682e32	\\x73696e676c655f6669656c64732e6c696b652d612d686173682e32	27	\N	33	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:00:55Z", "host": "recorded_host", "error": null, "detail": "3aZdrf-YK3wTf7nRvaWOVD4W9bIdET7HEvJssHwFBcc", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
18	3	failed	rejected	3FpxCTmBFOgdek8-x3wDNt2Kd5wMDuoGINg40n6zmyg		1	0	0	0	\N	36	\N	2026-12-29 02:00:55.269628+00	2026-12-29 02:00:55.269628+00	\\x016b2d3132	\\x	single_none	\\x	\\x73696e676c655f6e6f6e65	f	\\x208000000046046e616d65530000001373696e676c655f6e6f6e652e676976656e2e32056661756c74530000000672656a656374016153000000046b2d313206616d6f756e745300000001311373696e676c655f6e6f6e652e676976656e2e32	\\x73696e676c655f6e6f6e652e676976656e2e32	19	\N	35	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:00:55Z", "host": "recorded_host", "error": null, "detail": "3FpxCTmBFOgdek8-x3wDNt2Kd5wMDuoGINg40n6zmyg", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
19	3	failed	rejected	VoCYOpfCluMcLuYcbqYaSLN7nuO2Awbxz5kN0ACYxm4		1	0	0	0	\N	38	\N	2026-12-29 02:00:55.387797+00	2026-12-29 02:00:55.387797+00	\\x020f8fad5bd9cb469fa165708677289502	\\x	single_none	\\x	\\x73696e676c655f6e6f6e65	f	\\x208000000065046e616d65530000001273696e676c655f6e6f6e652e757569642e32056661756c74530000000672656a6563740161530000002430663866616435622d643963622d343639662d613136352d37303836373732383935303206616d6f756e745300000001311273696e676c655f6e6f6e652e757569642e32	\\x73696e676c655f6e6f6e652e757569642e32	18	\N	37	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:00:55Z", "host": "recorded_host", "error": null, "detail": "VoCYOpfCluMcLuYcbqYaSLN7nuO2Awbxz5kN0ACYxm4", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
20	3	failed	rejected	9Y-NpZJhXbDo6sQjwcYocbGpT0nYI5W9zkKJ5rnpiXY		1	0	0	0	\N	40	\N	2026-12-29 02:00:55.50283+00	2026-12-29 02:00:55.50283+00	\\x01787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832	\\x	single_none	\\x	\\x73696e676c655f6e6f6e65	f	\\x20800000013f046e616d65530000001173696e676c655f6e6f6e652e3235352e32056661756c74530000000672656a656374016153000000ff78787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783206616d6f756e745300000001311173696e676c655f6e6f6e652e3235352e32	\\x73696e676c655f6e6f6e652e3235352e32	17	\N	39	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:00:55Z", "host": "recorded_host", "error": null, "detail": "9Y-NpZJhXbDo6sQjwcYocbGpT0nYI5W9zkKJ5rnpiXY", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
21	3	failed	rejected	oQFRoV4h50yR8Shf79J033ZZpbpsWcM2m2OhdKcw8wg		1	0	0	0	\N	42	\N	2026-12-29 02:00:55.619067+00	2026-12-29 02:00:55.619067+00	\\x0378580951e6524c2575c8d0e1249213c9de20dce8accbb7e9040ad3918b405f5f	\\x	single_none	\\x	\\x73696e676c655f6e6f6e65	f	\\x208000000140046e616d65530000001173696e676c655f6e6f6e652e3235362e32056661756c74530000000672656a656374016153000001007878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783206616d6f756e745300000001311173696e676c655f6e6f6e652e3235362e32	\\x73696e676c655f6e6f6e652e3235362e32	17	\N	41	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:00:55Z", "host": "recorded_host", "error": null, "detail": "oQFRoV4h50yR8Shf79J033ZZpbpsWcM2m2OhdKcw8wg", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
22	3	failed	rejected	9mxV5u9JBdy7k5VFzZH43DVlZ9NoQBvsqzt6LM1yT84		1	0	0	0	\N	44	\N	2026-12-29 02:00:55.735934+00	2026-12-29 02:00:55.735934+00	\\x0130463846414435422d443943422d343639462d413136352d373038363737323839353032	\\x	single_none	\\x	\\x73696e676c655f6e6f6e65	f	\\x20800000006b046e616d65530000001873696e676c655f6e6f6e652e75707065722d757569642e32056661756c74530000000672656a6563740161530000002430463846414435422d443943422d343639462d413136352d37303836373732383935303206616d6f756e745300000001311873696e676c655f6e6f6e652e75707065722d757569642e32	\\x73696e676c655f6e6f6e652e75707065722d757569642e32	24	\N	43	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:00:55Z", "host": "recorded_host", "error": null, "detail": "9mxV5u9JBdy7k5VFzZH43DVlZ9NoQBvsqzt6LM1yT84", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
23	3	failed	rejected	OWA9twAZD2vunTElyPxvypv7gDJJ7NG_ritpzYMC5cc		1	0	0	0	\N	46	\N	2026-12-29 02:00:55.853898+00	2026-12-29 02:00:55.853898+00	\\x01ff00c332	\\x	single_none	\\x	\\x73696e676c655f6e6f6e65	f	\\x208000000046046e616d65530000001373696e676c655f6e6f6e652e62797465732e32056661756c74530000000672656a65637401615300000004ff00c33206616d6f756e745300000001311373696e676c655f6e6f6e652e62797465732e32	\\x73696e676c655f6e6f6e652e62797465732e32	19	\N	45	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:00:55Z", "host": "recorded_host", "error": null, "detail": "OWA9twAZD2vunTElyPxvypv7gDJJ7NG_ritpzYMC5cc", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
24	3	failed	rejected	Z9xrBBr9NOHTbBUS9vpft7scWimmM6c3orz-mv8Ggzc		1	0	0	0	\N	48	\N	2026-12-29 02:00:55.972838+00	2026-12-29 02:00:55.972838+00	\\x0120612c205c20c3a432	\\x	single_none	\\x	\\x73696e676c655f6e6f6e65	f	\\x20800000004d046e616d65530000001573696e676c655f6e6f6e652e657363617065642e32056661756c74530000000672656a6563740161530000000920612c205c20c3a43206616d6f756e745300000001311573696e676c655f6e6f6e652e657363617065642e32	\\x73696e676c655f6e6f6e652e657363617065642e32	21	\N	47	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:00:55Z", "host": "recorded_host", "error": null, "detail": "Z9xrBBr9NOHTbBUS9vpft7scWimmM6c3orz-mv8Ggzc", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
25	3	failed	rejected	lDy0YRB1225cPNa52uC3lBZcrefGlaihv6ZwxcY5wH4		1	0	0	0	\N	50	\N	2026-12-29 02:00:56.092212+00	2026-12-29 02:00:56.092212+00	\\x017368613235363a303032	\\x	single_none	\\x	\\x73696e676c655f6e6f6e65	f	\\x208000000052046e616d65530000001973696e676c655f6e6f6e652e6c696b652d612d686173682e32056661756c74530000000672656a6563740161530000000a7368613235363a30303206616d6f756e745300000001311973696e676c655f6e6f6e652e6c696b652d612d686173682e32	\\x73696e676c655f6e6f6e652e6c696b652d612d686173682e32	25	\N	49	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:00:56Z", "host": "recorded_host", "error": null, "detail": "lDy0YRB1225cPNa52uC3lBZcrefGlaihv6ZwxcY5wH4", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
26	5	failed	rejected	XQnfuvJ1MeECnuc7J5Xm2yBJECh2UtGE5vGypLu9sSc		1	0	0	0	\N	52	\N	2026-12-29 02:00:56.353858+00	2026-12-29 02:00:56.353858+00	\\x04000000046b2d31320000000473686f70	\\x230da9a62d0eb7ddf4d91afe940cf7e1f9	list_body	\\x	\\x6c6973745f626f6479	f	\\x20800000004f046e616d6553000000116c6973745f626f64792e73686f72742e32056661756c74530000000672656a656374016153000000046b2d31320162530000000473686f7006616d6f756e74530000000131116c6973745f626f64792e73686f72742e32	\\x6c6973745f626f64792e73686f72742e32	17	\N	51	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:00:56Z", "host": "recorded_host", "error": null, "detail": "XQnfuvJ1MeECnuc7J5Xm2yBJECh2UtGE5vGypLu9sSc", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
27	5	failed	rejected	5GHi9zvCOB2rzMOQjjyLT0V3WDrNygmbHneUpN0GagI		1	0	0	0	\N	54	\N	2026-12-29 02:00:56.471853+00	2026-12-29 02:00:56.471853+00	\\x0400000003ff003200000005612c20625c	\\x230d71aee3d6293c59ffa050c12c49825f	list_body	\\x	\\x6c6973745f626f6479	f	\\x20800000004f046e616d6553000000116c6973745f626f64792e62797465732e32056661756c74530000000672656a65637401615300000003ff003201625300000005612c20625c06616d6f756e74530000000131116c6973745f626f64792e62797465732e32	\\x6c6973745f626f64792e62797465732e32	17	\N	53	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:00:56Z", "host": "recorded_host", "error": null, "detail": "5GHi9zvCOB2rzMOQjjyLT0V3WDrNygmbHneUpN0GagI", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
28	5	failed	rejected	XQLDhE73w_arWjnnLf-hM5OJFmC3ZJUTKPr84sJe6D8		1	0	0	0	\N	56	\N	2026-12-29 02:00:56.594881+00	2026-12-29 02:00:56.594881+00	\\x05a549f17e4cd427583f68132f5023ca185d2600bb97181b0005aca6dde9652f09	\\x230d59cc88e2724125dade30ebd16b756a	list_body	\\x	\\x6c6973745f626f6479	f	\\x2080000002a0046e616d6553000000106c6973745f626f64792e6c6f6e672e32056661756c74530000000672656a6563740161530000025978787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000017906616d6f756e74530000000131106c6973745f626f64792e6c6f6e672e32	\\x6c6973745f626f64792e6c6f6e672e32	16	\N	55	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:00:56Z", "host": "recorded_host", "error": null, "detail": "XQLDhE73w_arWjnnLf-hM5OJFmC3ZJUTKPr84sJe6D8", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
29	5	failed	rejected	jnUHBNIas8VgPXD9fPyzcsLEWxzAB5ljTR2Gv3icOtc		1	0	0	0	\N	58	\N	2026-12-29 02:00:56.713662+00	2026-12-29 02:00:56.713662+00	\\x040000000300003200000003000161	\\x230d5e09008b938e2039dc607ebcd652bc	list_body	\\x	\\x6c6973745f626f6479	f	\\x208000000054046e616d6553000000186c6973745f626f64792e6c696b652d6c656e677468732e32056661756c74530000000672656a656374016153000000030000320162530000000300016106616d6f756e74530000000131186c6973745f626f64792e6c696b652d6c656e677468732e32	\\x6c6973745f626f64792e6c696b652d6c656e677468732e32	24	\N	57	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:00:56Z", "host": "recorded_host", "error": null, "detail": "jnUHBNIas8VgPXD9fPyzcsLEWxzAB5ljTR2Gv3icOtc", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
30	5	failed	rejected	fbyHWDp5p0id78QR7qsfQqrpA8_41l9A-UwKGoqCcjM		1	0	0	0	\N	60	\N	2026-12-29 02:00:56.831986+00	2026-12-29 02:00:56.831987+00	\\x04000000647878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783200000093797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	\\x230d0366925357043e58e5eb79b05379aa	list_body	\\x	\\x6c6973745f626f6479	f	\\x20800000013c046e616d65530000000f6c6973745f626f64792e3234372e32056661756c74530000000672656a65637401615300000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320162530000009379797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e745300000001310f6c6973745f626f64792e3234372e32	\\x6c6973745f626f64792e3234372e32	15	\N	59	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:00:56Z", "host": "recorded_host", "error": null, "detail": "fbyHWDp5p0id78QR7qsfQqrpA8_41l9A-UwKGoqCcjM", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
31	5	failed	rejected	cBE5rurPdpiGh-0Wqhu-fDp5ErkfxqW0gWalkj7xDTE		1	0	0	0	\N	62	\N	2026-12-29 02:00:56.950561+00	2026-12-29 02:00:56.950561+00	\\x055aa78372b80b2bbaa03600f581bdde571fbb2de3fec531540aa824fb15806bbc	\\x230d4e3330bb73b786c33821982f81fc14	list_body	\\x	\\x6c6973745f626f6479	f	\\x20800000013d046e616d65530000000f6c6973745f626f64792e3234382e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000947979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e745300000001310f6c6973745f626f64792e3234382e32	\\x6c6973745f626f64792e3234382e32	15	\N	61	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:00:56Z", "host": "recorded_host", "error": null, "detail": "cBE5rurPdpiGh-0Wqhu-fDp5ErkfxqW0gWalkj7xDTE", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
32	5	failed	rejected	VZWKR3a5xbl6WrH01CFhmp0QMznIxc95KjPIpQ1mIDo		1	0	0	0	\N	64	\N	2026-12-29 02:00:57.067211+00	2026-12-29 02:00:57.067211+00	\\x05bea4935ae9bf91ecb7ff6c0c17b30db2852f95312d27e5fe195aafab11c8718e	\\x230d1485cb1fc4d9e113cda5aea0e8d8dd	list_body	\\x	\\x6c6973745f626f6479	f	\\x208000000140046e616d65530000000f6c6973745f626f64792e3235312e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000977979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e745300000001310f6c6973745f626f64792e3235312e32	\\x6c6973745f626f64792e3235312e32	15	\N	63	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:00:57Z", "host": "recorded_host", "error": null, "detail": "VZWKR3a5xbl6WrH01CFhmp0QMznIxc95KjPIpQ1mIDo", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
33	5	failed	rejected	ARO-fdnT7I_HAZHDpRIOLMERTOf9OwwgbMuAWyjAf6E		1	0	0	0	\N	66	\N	2026-12-29 02:00:57.185378+00	2026-12-29 02:00:57.185378+00	\\x05569bced117a7382dbcfeea69a5bfd0c26d888f415454be0d56dd174e151d8a5a	\\x230d73e5e467d91970510aede211d8d337	list_body	\\x	\\x6c6973745f626f6479	f	\\x208000000141046e616d65530000000f6c6973745f626f64792e3235322e32056661756c74530000000672656a656374016153000000647878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783201625300000098797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e745300000001310f6c6973745f626f64792e3235322e32	\\x6c6973745f626f64792e3235322e32	15	\N	65	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:00:57Z", "host": "recorded_host", "error": null, "detail": "ARO-fdnT7I_HAZHDpRIOLMERTOf9OwwgbMuAWyjAf6E", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
34	4	failed	rejected	Ixcvy0bucAhF2T1UyCbj1UsbaohXK1LD_xjEjQJeUtc		1	0	0	0	\N	68	\N	2026-12-29 02:00:57.494032+00	2026-12-29 02:00:57.494032+00	\\x04000000046b2d31320000000473686f70	\\x7918cbc3684541dff2f5b20353569aaa23	list_fields	\\x	\\x6c6973745f6669656c6473	f	\\x208000000051046e616d6553000000136c6973745f6669656c64732e73686f72742e32056661756c74530000000672656a656374016153000000046b2d31320162530000000473686f7006616d6f756e74530000000131136c6973745f6669656c64732e73686f72742e32	\\x6c6973745f6669656c64732e73686f72742e32	19	\N	67	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:00:57Z", "host": "recorded_host", "error": null, "detail": "Ixcvy0bucAhF2T1UyCbj1UsbaohXK1LD_xjEjQJeUtc", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
35	4	mismatch	mismatch	the key is known with other content		0	0	0	0	\N	70	\N	2026-12-29 02:00:57.555141+00	2026-12-29 02:00:57.555141+00	\\x04000000046b2d31310000000473686f70	\\x7918c4d7414c2ad2536de4391dc25d2c25	list_fields	\\x	\\x6c6973745f6669656c6473	f	\\x208000000041046e616d6553000000146c6973745f6669656c64732e6d69736d61746368016153000000046b2d31310162530000000473686f7006616d6f756e74530000000132146c6973745f6669656c64732e6d69736d61746368	\\x6c6973745f6669656c64732e73686f72742e31	19	\N	69	\N	\N	\N	f	\N	\N
36	4	failed	rejected	tTRChW8OW8d3cTmLWKux8XBlvQ_7plLdzkG9UpbNdDY		1	0	0	0	\N	72	\N	2026-12-29 02:00:57.677706+00	2026-12-29 02:00:57.677706+00	\\x0400000003ff003200000005612c20625c	\\x7918cbc3684541dff2f5b20353569aaa23	list_fields	\\x	\\x6c6973745f6669656c6473	f	\\x208000000051046e616d6553000000136c6973745f6669656c64732e62797465732e32056661756c74530000000672656a65637401615300000003ff003201625300000005612c20625c06616d6f756e74530000000131136c6973745f6669656c64732e62797465732e32	\\x6c6973745f6669656c64732e62797465732e32	19	\N	71	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:00:57Z", "host": "recorded_host", "error": null, "detail": "tTRChW8OW8d3cTmLWKux8XBlvQ_7plLdzkG9UpbNdDY", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
37	4	failed	rejected	D0ig8jcNWrYgvmGwU2fjkk_77Gdqa3d9c8olr3-gGho		1	0	0	0	\N	74	\N	2026-12-29 02:00:57.802448+00	2026-12-29 02:00:57.802448+00	\\x05a549f17e4cd427583f68132f5023ca185d2600bb97181b0005aca6dde9652f09	\\x7918cbc3684541dff2f5b20353569aaa23	list_fields	\\x	\\x6c6973745f6669656c6473	f	\\x2080000002a2046e616d6553000000126c6973745f6669656c64732e6c6f6e672e32056661756c74530000000672656a6563740161530000025978787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000017906616d6f756e74530000000131126c6973745f6669656c64732e6c6f6e672e32	\\x6c6973745f6669656c64732e6c6f6e672e32	18	\N	73	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:00:57Z", "host": "recorded_host", "error": null, "detail": "D0ig8jcNWrYgvmGwU2fjkk_77Gdqa3d9c8olr3-gGho", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
38	4	failed	rejected	tvK-DBByAvzdfetkZmgm_R8IGYpsAB3c3NOhZOT0DMc		1	0	0	0	\N	76	\N	2026-12-29 02:00:57.927643+00	2026-12-29 02:00:57.927643+00	\\x040000000300003200000003000161	\\x7918cbc3684541dff2f5b20353569aaa23	list_fields	\\x	\\x6c6973745f6669656c6473	f	\\x208000000056046e616d65530000001a6c6973745f6669656c64732e6c696b652d6c656e677468732e32056661756c74530000000672656a656374016153000000030000320162530000000300016106616d6f756e745300000001311a6c6973745f6669656c64732e6c696b652d6c656e677468732e32	\\x6c6973745f6669656c64732e6c696b652d6c656e677468732e32	26	\N	75	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:00:57Z", "host": "recorded_host", "error": null, "detail": "tvK-DBByAvzdfetkZmgm_R8IGYpsAB3c3NOhZOT0DMc", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
39	4	failed	rejected	4YqZMl8NqhjHC4dWLe3gHChIVlaBeg1O8V4gJ08MbIw		1	0	0	0	\N	78	\N	2026-12-29 02:00:58.050965+00	2026-12-29 02:00:58.050965+00	\\x04000000647878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783200000093797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	\\x7918cbc3684541dff2f5b20353569aaa23	list_fields	\\x	\\x6c6973745f6669656c6473	f	\\x20800000013e046e616d6553000000116c6973745f6669656c64732e3234372e32056661756c74530000000672656a65637401615300000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320162530000009379797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131116c6973745f6669656c64732e3234372e32	\\x6c6973745f6669656c64732e3234372e32	17	\N	77	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:00:58Z", "host": "recorded_host", "error": null, "detail": "4YqZMl8NqhjHC4dWLe3gHChIVlaBeg1O8V4gJ08MbIw", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
40	4	failed	rejected	hD0zVGXEvgsC9cSj4mo9j1N2YhyU-oW0z4gUl8-JNaM		1	0	0	0	\N	80	\N	2026-12-29 02:00:58.170273+00	2026-12-29 02:00:58.170273+00	\\x055aa78372b80b2bbaa03600f581bdde571fbb2de3fec531540aa824fb15806bbc	\\x7918cbc3684541dff2f5b20353569aaa23	list_fields	\\x	\\x6c6973745f6669656c6473	f	\\x20800000013f046e616d6553000000116c6973745f6669656c64732e3234382e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000947979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131116c6973745f6669656c64732e3234382e32	\\x6c6973745f6669656c64732e3234382e32	17	\N	79	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:00:58Z", "host": "recorded_host", "error": null, "detail": "hD0zVGXEvgsC9cSj4mo9j1N2YhyU-oW0z4gUl8-JNaM", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
77	14	failed	rejected	_IIUsgjkxSMmFdlC_bk29eWfnj2orZZJKVbPaQPSDAk		1	0	0	0	\N	154	\N	2026-12-29 02:01:03.432202+00	2026-12-29 02:01:03.432202+00	\\x06d7292983f29a518b7c65d8326643a52590afde0bf9069e693c340f55d390ba3e	\\x230dd7292983f29a518b7c65d8326643a5	body_body	\\x	\\x626f64795f626f6479	f	\\x208000000038046e616d655300000010626f64795f626f64792e626f64792e32056661756c74530000000672656a65637406616d6f756e7453000000013110626f64795f626f64792e626f64792e32	\\x626f64795f626f64792e626f64792e32	16	\N	153	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:03Z", "host": "recorded_host", "error": null, "detail": "_IIUsgjkxSMmFdlC_bk29eWfnj2orZZJKVbPaQPSDAk", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
78	13	failed	rejected	ATOVPBZu4bhGLLBKDWgUyMDqJqd3HqWMITbXgVh-NXk		1	0	0	0	\N	156	\N	2026-12-29 02:01:03.565029+00	2026-12-29 02:01:03.565029+00	\\x06e283eb967c161d61c44e4aac6c0c7e945d9fd32b98213501d9e6e2872dff43e7	\\x7918cbc3684541dff2f5b20353569aaa23	body_fields	\\x	\\x626f64795f6669656c6473	f	\\x20800000003a046e616d655300000012626f64795f6669656c64732e626f64792e32056661756c74530000000672656a65637406616d6f756e7453000000013112626f64795f6669656c64732e626f64792e32	\\x626f64795f6669656c64732e626f64792e32	18	\N	155	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:03Z", "host": "recorded_host", "error": null, "detail": "ATOVPBZu4bhGLLBKDWgUyMDqJqd3HqWMITbXgVh-NXk", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
41	4	failed	rejected	WyrwwJG3Zhtp-CPzitFgbLpA1sybloFYBS3ValBsFlE		1	0	0	0	\N	82	\N	2026-12-29 02:00:58.288836+00	2026-12-29 02:00:58.288836+00	\\x05bea4935ae9bf91ecb7ff6c0c17b30db2852f95312d27e5fe195aafab11c8718e	\\x7918cbc3684541dff2f5b20353569aaa23	list_fields	\\x	\\x6c6973745f6669656c6473	f	\\x208000000142046e616d6553000000116c6973745f6669656c64732e3235312e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000977979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131116c6973745f6669656c64732e3235312e32	\\x6c6973745f6669656c64732e3235312e32	17	\N	81	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:00:58Z", "host": "recorded_host", "error": null, "detail": "WyrwwJG3Zhtp-CPzitFgbLpA1sybloFYBS3ValBsFlE", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
42	4	failed	rejected	CgE_boDKeQgjzr3N8d76ySW8apOwhprny7fcMxxFRrw		1	0	0	0	\N	84	\N	2026-12-29 02:00:58.408908+00	2026-12-29 02:00:58.408908+00	\\x05569bced117a7382dbcfeea69a5bfd0c26d888f415454be0d56dd174e151d8a5a	\\x7918cbc3684541dff2f5b20353569aaa23	list_fields	\\x	\\x6c6973745f6669656c6473	f	\\x208000000143046e616d6553000000116c6973745f6669656c64732e3235322e32056661756c74530000000672656a656374016153000000647878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783201625300000098797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131116c6973745f6669656c64732e3235322e32	\\x6c6973745f6669656c64732e3235322e32	17	\N	83	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:00:58Z", "host": "recorded_host", "error": null, "detail": "CgE_boDKeQgjzr3N8d76ySW8apOwhprny7fcMxxFRrw", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
43	6	failed	rejected	GphcPz7HvMYjpo-JhZSWIbGxQ9BpkoF6nx4M4E5EL5M		1	0	0	0	\N	86	\N	2026-12-29 02:00:58.72534+00	2026-12-29 02:00:58.72534+00	\\x04000000046b2d31320000000473686f70	\\x	list_none	\\x	\\x6c6973745f6e6f6e65	f	\\x20800000004f046e616d6553000000116c6973745f6e6f6e652e73686f72742e32056661756c74530000000672656a656374016153000000046b2d31320162530000000473686f7006616d6f756e74530000000131116c6973745f6e6f6e652e73686f72742e32	\\x6c6973745f6e6f6e652e73686f72742e32	17	\N	85	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:00:58Z", "host": "recorded_host", "error": null, "detail": "GphcPz7HvMYjpo-JhZSWIbGxQ9BpkoF6nx4M4E5EL5M", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
44	6	failed	rejected	JdzlP98h4ig0HUGhhtzOg_E6PovxZmKYPdEjNtj7hQw		1	0	0	0	\N	88	\N	2026-12-29 02:00:58.847701+00	2026-12-29 02:00:58.847701+00	\\x0400000003ff003200000005612c20625c	\\x	list_none	\\x	\\x6c6973745f6e6f6e65	f	\\x20800000004f046e616d6553000000116c6973745f6e6f6e652e62797465732e32056661756c74530000000672656a65637401615300000003ff003201625300000005612c20625c06616d6f756e74530000000131116c6973745f6e6f6e652e62797465732e32	\\x6c6973745f6e6f6e652e62797465732e32	17	\N	87	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:00:58Z", "host": "recorded_host", "error": null, "detail": "JdzlP98h4ig0HUGhhtzOg_E6PovxZmKYPdEjNtj7hQw", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
45	6	failed	rejected	_-jvj7qCaKVZTSyfe5Ckjpdee24BPSAmSPuFzvXgNjQ		1	0	0	0	\N	90	\N	2026-12-29 02:00:58.973428+00	2026-12-29 02:00:58.973428+00	\\x05a549f17e4cd427583f68132f5023ca185d2600bb97181b0005aca6dde9652f09	\\x	list_none	\\x	\\x6c6973745f6e6f6e65	f	\\x2080000002a0046e616d6553000000106c6973745f6e6f6e652e6c6f6e672e32056661756c74530000000672656a6563740161530000025978787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000017906616d6f756e74530000000131106c6973745f6e6f6e652e6c6f6e672e32	\\x6c6973745f6e6f6e652e6c6f6e672e32	16	\N	89	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:00:58Z", "host": "recorded_host", "error": null, "detail": "_-jvj7qCaKVZTSyfe5Ckjpdee24BPSAmSPuFzvXgNjQ", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
46	6	failed	rejected	FeiLT11V0x0Kb6b1QRAMoKy-FuJtGAOCjzxQpgVJun4		1	0	0	0	\N	92	\N	2026-12-29 02:00:59.098834+00	2026-12-29 02:00:59.098835+00	\\x040000000300003200000003000161	\\x	list_none	\\x	\\x6c6973745f6e6f6e65	f	\\x208000000054046e616d6553000000186c6973745f6e6f6e652e6c696b652d6c656e677468732e32056661756c74530000000672656a656374016153000000030000320162530000000300016106616d6f756e74530000000131186c6973745f6e6f6e652e6c696b652d6c656e677468732e32	\\x6c6973745f6e6f6e652e6c696b652d6c656e677468732e32	24	\N	91	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:00:59Z", "host": "recorded_host", "error": null, "detail": "FeiLT11V0x0Kb6b1QRAMoKy-FuJtGAOCjzxQpgVJun4", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
47	6	failed	rejected	7xK1SgFoRDCZgVGaATe0DS8ZAO5gAFnTV4L2X5iadVI		1	0	0	0	\N	94	\N	2026-12-29 02:00:59.223531+00	2026-12-29 02:00:59.223531+00	\\x04000000647878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783200000093797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	\\x	list_none	\\x	\\x6c6973745f6e6f6e65	f	\\x20800000013c046e616d65530000000f6c6973745f6e6f6e652e3234372e32056661756c74530000000672656a65637401615300000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320162530000009379797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e745300000001310f6c6973745f6e6f6e652e3234372e32	\\x6c6973745f6e6f6e652e3234372e32	15	\N	93	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:00:59Z", "host": "recorded_host", "error": null, "detail": "7xK1SgFoRDCZgVGaATe0DS8ZAO5gAFnTV4L2X5iadVI", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
48	6	failed	rejected	ObjtRLMA9zqJ9g0NLpnMMEEqy0Jo-nTgfFBIkwjo_WE		1	0	0	0	\N	96	\N	2026-12-29 02:00:59.350449+00	2026-12-29 02:00:59.350449+00	\\x055aa78372b80b2bbaa03600f581bdde571fbb2de3fec531540aa824fb15806bbc	\\x	list_none	\\x	\\x6c6973745f6e6f6e65	f	\\x20800000013d046e616d65530000000f6c6973745f6e6f6e652e3234382e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000947979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e745300000001310f6c6973745f6e6f6e652e3234382e32	\\x6c6973745f6e6f6e652e3234382e32	15	\N	95	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:00:59Z", "host": "recorded_host", "error": null, "detail": "ObjtRLMA9zqJ9g0NLpnMMEEqy0Jo-nTgfFBIkwjo_WE", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
49	6	failed	rejected	LENRQawCerXvl3GyPxQLYiDt7EqPP0Opg0U_5nU0UL8		1	0	0	0	\N	98	\N	2026-12-29 02:00:59.472064+00	2026-12-29 02:00:59.472064+00	\\x05bea4935ae9bf91ecb7ff6c0c17b30db2852f95312d27e5fe195aafab11c8718e	\\x	list_none	\\x	\\x6c6973745f6e6f6e65	f	\\x208000000140046e616d65530000000f6c6973745f6e6f6e652e3235312e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000977979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e745300000001310f6c6973745f6e6f6e652e3235312e32	\\x6c6973745f6e6f6e652e3235312e32	15	\N	97	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:00:59Z", "host": "recorded_host", "error": null, "detail": "LENRQawCerXvl3GyPxQLYiDt7EqPP0Opg0U_5nU0UL8", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
50	6	failed	rejected	NwG-hxa9AbNFY8bnBlo9U1i7UrpC2rZmPg7XqqYMs58		1	0	0	0	\N	100	\N	2026-12-29 02:00:59.594736+00	2026-12-29 02:00:59.594736+00	\\x05569bced117a7382dbcfeea69a5bfd0c26d888f415454be0d56dd174e151d8a5a	\\x	list_none	\\x	\\x6c6973745f6e6f6e65	f	\\x208000000141046e616d65530000000f6c6973745f6e6f6e652e3235322e32056661756c74530000000672656a656374016153000000647878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783201625300000098797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e745300000001310f6c6973745f6e6f6e652e3235322e32	\\x6c6973745f6e6f6e652e3235322e32	15	\N	99	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:00:59Z", "host": "recorded_host", "error": null, "detail": "NwG-hxa9AbNFY8bnBlo9U1i7UrpC2rZmPg7XqqYMs58", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
51	9	failed	rejected	0VioAB5UX9C0UD6mZBXdVzwiVaADTaB-fVVVC80T3W4		1	0	0	0	\N	102	\N	2026-12-29 02:01:00.036875+00	2026-12-29 02:01:00.036875+00	\\x04000000052f73686f70000000046b2d3132	\\x230d065e63bddafe06d3275a65c4f40342	event_body	\\x	\\x6576656e745f626f6479	f	\\x20800000005d046e616d6553000000126576656e745f626f64792e73686f72742e32056661756c74530000000672656a6563740563652d696453000000046b2d31320963652d736f7572636553000000052f73686f7006616d6f756e74530000000131126576656e745f626f64792e73686f72742e32	\\x6576656e745f626f64792e73686f72742e32	18	\N	101	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:00Z", "host": "recorded_host", "error": null, "detail": "0VioAB5UX9C0UD6mZBXdVzwiVaADTaB-fVVVC80T3W4", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
52	9	failed	rejected	DYd4saE2tDGip50WHFa5XdlrCuR1pkqIq8yK5pZZtCE		1	0	0	0	\N	104	\N	2026-12-29 02:01:00.159088+00	2026-12-29 02:01:00.159088+00	\\x05e1fd69ad6d71c5f3d141162b74bd692a851ee3b5d499e709b23b691e1f85dda9	\\x230d08e32179cedc3035c30a371631830b	event_body	\\x	\\x6576656e745f626f6479	f	\\x20800000014b046e616d6553000000106576656e745f626f64792e3234392e32056661756c74530000000672656a6563740563652d6964530000009578787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320963652d736f7572636553000000647979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131106576656e745f626f64792e3234392e32	\\x6576656e745f626f64792e3234392e32	16	\N	103	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:00Z", "host": "recorded_host", "error": null, "detail": "DYd4saE2tDGip50WHFa5XdlrCuR1pkqIq8yK5pZZtCE", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
53	9	failed	rejected	0-zeJIcyf_7dJ6_f0WfD60eiP2TzBMJOtrJal_nmDbw		1	0	0	0	\N	106	\N	2026-12-29 02:01:00.287813+00	2026-12-29 02:01:00.287813+00	\\x05bb5e550dfd418ea29ea633e376ccdd1e62d60457e440879b58ca54bef4b019fe	\\x230d3dbf02bc7b3247e3eb9ceed425befa	event_body	\\x	\\x6576656e745f626f6479	f	\\x2080000002b1046e616d6553000000116576656e745f626f64792e6c6f6e672e32056661756c74530000000672656a6563740563652d69645300000259787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320963652d736f7572636553000000052f73686f7006616d6f756e74530000000131116576656e745f626f64792e6c6f6e672e32	\\x6576656e745f626f64792e6c6f6e672e32	17	\N	105	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:00Z", "host": "recorded_host", "error": null, "detail": "0-zeJIcyf_7dJ6_f0WfD60eiP2TzBMJOtrJal_nmDbw", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
54	7	failed	rejected	pRWav9a9YM7SmiNCf5dgaGsj2V0ux6Tv5SDgHz3oVzg		1	0	0	0	\N	108	\N	2026-12-29 02:01:00.415901+00	2026-12-29 02:01:00.415901+00	\\x04000000052f73686f70000000046b2d3132	\\x7918cbc3684541dff2f5b20353569aaa23	event_fields	\\x	\\x6576656e745f6669656c6473	f	\\x20800000005f046e616d6553000000146576656e745f6669656c64732e73686f72742e32056661756c74530000000672656a6563740563652d696453000000046b2d31320963652d736f7572636553000000052f73686f7006616d6f756e74530000000131146576656e745f6669656c64732e73686f72742e32	\\x6576656e745f6669656c64732e73686f72742e32	20	\N	107	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:00Z", "host": "recorded_host", "error": null, "detail": "pRWav9a9YM7SmiNCf5dgaGsj2V0ux6Tv5SDgHz3oVzg", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
55	7	mismatch	mismatch	the key is known with other content		0	0	0	0	\N	110	\N	2026-12-29 02:01:00.479591+00	2026-12-29 02:01:00.479591+00	\\x04000000052f73686f70000000046b2d3131	\\x7918c4d7414c2ad2536de4391dc25d2c25	event_fields	\\x	\\x6576656e745f6669656c6473	f	\\x20800000004f046e616d6553000000156576656e745f6669656c64732e6d69736d617463680563652d696453000000046b2d31310963652d736f7572636553000000052f73686f7006616d6f756e74530000000132156576656e745f6669656c64732e6d69736d61746368	\\x6576656e745f6669656c64732e73686f72742e31	20	\N	109	\N	\N	\N	f	\N	\N
56	7	failed	rejected	9ARTsw-4J76cLamA9fjPCY5FoZzYPVSjX-MVBe1NRT8		1	0	0	0	\N	112	\N	2026-12-29 02:01:00.607976+00	2026-12-29 02:01:00.607976+00	\\x05e1fd69ad6d71c5f3d141162b74bd692a851ee3b5d499e709b23b691e1f85dda9	\\x7918cbc3684541dff2f5b20353569aaa23	event_fields	\\x	\\x6576656e745f6669656c6473	f	\\x20800000014d046e616d6553000000126576656e745f6669656c64732e3234392e32056661756c74530000000672656a6563740563652d6964530000009578787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320963652d736f7572636553000000647979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131126576656e745f6669656c64732e3234392e32	\\x6576656e745f6669656c64732e3234392e32	18	\N	111	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:00Z", "host": "recorded_host", "error": null, "detail": "9ARTsw-4J76cLamA9fjPCY5FoZzYPVSjX-MVBe1NRT8", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
57	7	failed	rejected	3hXRoY0tKr_dCute5NQ1zS13ImAfyLKAAMp1jUOCQWo		1	0	0	0	\N	114	\N	2026-12-29 02:01:00.736021+00	2026-12-29 02:01:00.736021+00	\\x05bb5e550dfd418ea29ea633e376ccdd1e62d60457e440879b58ca54bef4b019fe	\\x7918cbc3684541dff2f5b20353569aaa23	event_fields	\\x	\\x6576656e745f6669656c6473	f	\\x2080000002b3046e616d6553000000136576656e745f6669656c64732e6c6f6e672e32056661756c74530000000672656a6563740563652d69645300000259787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320963652d736f7572636553000000052f73686f7006616d6f756e74530000000131136576656e745f6669656c64732e6c6f6e672e32	\\x6576656e745f6669656c64732e6c6f6e672e32	19	\N	113	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:00Z", "host": "recorded_host", "error": null, "detail": "3hXRoY0tKr_dCute5NQ1zS13ImAfyLKAAMp1jUOCQWo", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
58	8	failed	rejected	hEX33cpGCwc5vEtkk4Gn1rELlU9pg8K44Yvu3bq5cro		1	0	0	0	\N	116	\N	2026-12-29 02:01:00.86506+00	2026-12-29 02:01:00.86506+00	\\x04000000052f73686f70000000046b2d3132	\\x	event_none	\\x	\\x6576656e745f6e6f6e65	f	\\x20800000005d046e616d6553000000126576656e745f6e6f6e652e73686f72742e32056661756c74530000000672656a6563740563652d696453000000046b2d31320963652d736f7572636553000000052f73686f7006616d6f756e74530000000131126576656e745f6e6f6e652e73686f72742e32	\\x6576656e745f6e6f6e652e73686f72742e32	18	\N	115	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:00Z", "host": "recorded_host", "error": null, "detail": "hEX33cpGCwc5vEtkk4Gn1rELlU9pg8K44Yvu3bq5cro", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
79	13	mismatch	mismatch	the key is known with other content		0	0	0	0	\N	158	\N	2026-12-29 02:01:03.62772+00	2026-12-29 02:01:03.62772+00	\\x0609c85a9dbea37c918d0e212bc24571f437e3f7ef43cb35206d2e8e99aa94b054	\\x7918c4d7414c2ad2536de4391dc25d2c25	body_fields	\\x	\\x626f64795f6669656c6473	f	\\x20800000002b046e616d655300000014626f64795f6669656c64732e6d69736d6174636806616d6f756e7453000000013214626f64795f6669656c64732e6d69736d61746368	\\x626f64795f6669656c64732e626f64792e31	18	\N	157	\N	\N	\N	f	\N	\N
59	8	failed	rejected	q2Lki0zRyrVtHXrI7b3rqV_SVXIUUyQw_bBDq-gmYEw		1	0	0	0	\N	118	\N	2026-12-29 02:01:00.986774+00	2026-12-29 02:01:00.986774+00	\\x05e1fd69ad6d71c5f3d141162b74bd692a851ee3b5d499e709b23b691e1f85dda9	\\x	event_none	\\x	\\x6576656e745f6e6f6e65	f	\\x20800000014b046e616d6553000000106576656e745f6e6f6e652e3234392e32056661756c74530000000672656a6563740563652d6964530000009578787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320963652d736f7572636553000000647979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131106576656e745f6e6f6e652e3234392e32	\\x6576656e745f6e6f6e652e3234392e32	16	\N	117	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:00Z", "host": "recorded_host", "error": null, "detail": "q2Lki0zRyrVtHXrI7b3rqV_SVXIUUyQw_bBDq-gmYEw", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
60	8	failed	rejected	_GJ_XQGDXKl5Mma4Ia8_cwxeenOd1lYISLY4kAOZo-Y		1	0	0	0	\N	120	\N	2026-12-29 02:01:01.113731+00	2026-12-29 02:01:01.113731+00	\\x05bb5e550dfd418ea29ea633e376ccdd1e62d60457e440879b58ca54bef4b019fe	\\x	event_none	\\x	\\x6576656e745f6e6f6e65	f	\\x2080000002b1046e616d6553000000116576656e745f6e6f6e652e6c6f6e672e32056661756c74530000000672656a6563740563652d69645300000259787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320963652d736f7572636553000000052f73686f7006616d6f756e74530000000131116576656e745f6e6f6e652e6c6f6e672e32	\\x6576656e745f6e6f6e652e6c6f6e672e32	17	\N	119	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:01Z", "host": "recorded_host", "error": null, "detail": "_GJ_XQGDXKl5Mma4Ia8_cwxeenOd1lYISLY4kAOZo-Y", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
61	12	failed	rejected	hg66WKuLeJ-ZSspAsuadSlun62Y1UpYhA6tmfj1f-Mc		1	0	0	0	\N	122	\N	2026-12-29 02:01:01.371382+00	2026-12-29 02:01:01.371382+00	\\x04000000046b2d31320000000473686f700000002071f4a22dcca66c11608e7160bcf33e635c7fe20eaf5012c54c9671bd1246ef36	\\x230d71f4a22dcca66c11608e7160bcf33e	mixed_body	\\x	\\x6d697865645f626f6479	f	\\x208000000050046e616d6553000000126d697865645f626f64792e73686f72742e32056661756c74530000000672656a656374016153000000046b2d31320162530000000473686f7006616d6f756e74530000000131126d697865645f626f64792e73686f72742e32	\\x6d697865645f626f64792e73686f72742e32	18	\N	121	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:01Z", "host": "recorded_host", "error": null, "detail": "hg66WKuLeJ-ZSspAsuadSlun62Y1UpYhA6tmfj1f-Mc", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
62	12	failed	rejected	GeKU-GwOIdHoVZG17ig8GAH3UwGK33XRGoBOizmpV4w		1	0	0	0	\N	124	\N	2026-12-29 02:01:01.492493+00	2026-12-29 02:01:01.492493+00	\\x0400000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320000006f79797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797900000020527fc9141011ade0a99b19bb421210da01dcfad5b8c74d922e316454f67b9bb2	\\x230d527fc9141011ade0a99b19bb421210	mixed_body	\\x	\\x6d697865645f626f6479	f	\\x208000000119046e616d6553000000106d697865645f626f64792e3234332e32056661756c74530000000672656a65637401615300000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320162530000006f79797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131106d697865645f626f64792e3234332e32	\\x6d697865645f626f64792e3234332e32	16	\N	123	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:01Z", "host": "recorded_host", "error": null, "detail": "GeKU-GwOIdHoVZG17ig8GAH3UwGK33XRGoBOizmpV4w", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
63	12	failed	rejected	TegqYZjNH8QjT47vCDD52XvtU2IuDcSHJan1ls3n8SE		1	0	0	0	\N	126	\N	2026-12-29 02:01:01.616272+00	2026-12-29 02:01:01.616272+00	\\x05899108611fac23e9d7a4d8935ffcc1eaa12c7dab2b098bcecc2eb090911be0c6	\\x230daa751cd3f908978334ae2f46e79971	mixed_body	\\x	\\x6d697865645f626f6479	f	\\x20800000011a046e616d6553000000106d697865645f626f64792e3234342e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000707979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131106d697865645f626f64792e3234342e32	\\x6d697865645f626f64792e3234342e32	16	\N	125	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:01Z", "host": "recorded_host", "error": null, "detail": "TegqYZjNH8QjT47vCDD52XvtU2IuDcSHJan1ls3n8SE", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
64	12	failed	rejected	6VSqv-SJ2cxVUUUa6P-ZalPA6HgTLUXxqO1YCg_wT2w		1	0	0	0	\N	128	\N	2026-12-29 02:01:01.73817+00	2026-12-29 02:01:01.73817+00	\\x054014bdabe7b7d67543b90dda5077a0e3e301ba51ce8b50a16e7c6e873d0b7863	\\x230d04aa360980642d618a00c90bc6cb5f	mixed_body	\\x	\\x6d697865645f626f6479	f	\\x20800000011f046e616d6553000000106d697865645f626f64792e3234392e32056661756c74530000000672656a65637401615300000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320162530000007579797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131106d697865645f626f64792e3234392e32	\\x6d697865645f626f64792e3234392e32	16	\N	127	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:01Z", "host": "recorded_host", "error": null, "detail": "6VSqv-SJ2cxVUUUa6P-ZalPA6HgTLUXxqO1YCg_wT2w", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
65	12	failed	rejected	29adjpIm8d-00Ub1HoQ4sPLypipABvC_nMbW2cEV9l0		1	0	0	0	\N	130	\N	2026-12-29 02:01:01.860322+00	2026-12-29 02:01:01.860322+00	\\x05efc32ca39ebf4dc79a071520b9e1f5e1a46deba0d0cefd20932317873312a783	\\x230dfca3e4d0bc02aa6a0cdec1be1a53af	mixed_body	\\x	\\x6d697865645f626f6479	f	\\x208000000120046e616d6553000000106d697865645f626f64792e3235302e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000767979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131106d697865645f626f64792e3235302e32	\\x6d697865645f626f64792e3235302e32	16	\N	129	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:01Z", "host": "recorded_host", "error": null, "detail": "29adjpIm8d-00Ub1HoQ4sPLypipABvC_nMbW2cEV9l0", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
66	11	failed	rejected	r9SKOQnvhlPwTmbAcciYa60hv2ow3_MQDtsHVGZf8hc		1	0	0	0	\N	132	\N	2026-12-29 02:01:01.985709+00	2026-12-29 02:01:01.985709+00	\\x04000000046b2d31320000000473686f700000002080e1f05fdb8cc218efa9c8492d9026ecc9c2db4ce03a3ff1b9ece2800bc90bfc	\\x7918cbc3684541dff2f5b20353569aaa23	mixed_fields	\\x	\\x6d697865645f6669656c6473	f	\\x208000000052046e616d6553000000146d697865645f6669656c64732e73686f72742e32056661756c74530000000672656a656374016153000000046b2d31320162530000000473686f7006616d6f756e74530000000131146d697865645f6669656c64732e73686f72742e32	\\x6d697865645f6669656c64732e73686f72742e32	20	\N	131	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:01Z", "host": "recorded_host", "error": null, "detail": "r9SKOQnvhlPwTmbAcciYa60hv2ow3_MQDtsHVGZf8hc", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
67	11	mismatch	mismatch	the key is known with other content		0	0	0	0	\N	134	\N	2026-12-29 02:01:02.047715+00	2026-12-29 02:01:02.047715+00	\\x04000000046b2d31310000000473686f70000000209cb2a1a89ede7f8566d7988b9739b20aef52ec8c980b7c98d958f487b89e6f0c	\\x7918c4d7414c2ad2536de4391dc25d2c25	mixed_fields	\\x	\\x6d697865645f6669656c6473	f	\\x208000000042046e616d6553000000156d697865645f6669656c64732e6d69736d61746368016153000000046b2d31310162530000000473686f7006616d6f756e74530000000132156d697865645f6669656c64732e6d69736d61746368	\\x6d697865645f6669656c64732e73686f72742e31	20	\N	133	\N	\N	\N	f	\N	\N
68	11	failed	rejected	MH0nabUhxesg1hpZyFNCXHDvqKR3tCWD2KH1eCFJ8Nc		1	0	0	0	\N	136	\N	2026-12-29 02:01:02.16891+00	2026-12-29 02:01:02.16891+00	\\x0400000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320000006f79797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797900000020d30e3715fa6b26db4d51bf4b54dd995a2a4fccb65b4019e2cdcc2e8b57f4bb1d	\\x7918cbc3684541dff2f5b20353569aaa23	mixed_fields	\\x	\\x6d697865645f6669656c6473	f	\\x20800000011b046e616d6553000000126d697865645f6669656c64732e3234332e32056661756c74530000000672656a65637401615300000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320162530000006f79797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131126d697865645f6669656c64732e3234332e32	\\x6d697865645f6669656c64732e3234332e32	18	\N	135	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:02Z", "host": "recorded_host", "error": null, "detail": "MH0nabUhxesg1hpZyFNCXHDvqKR3tCWD2KH1eCFJ8Nc", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
69	11	failed	rejected	QX-huq26w05LNukx2dhQUMiIx_y1w5QwUBD7GhPNQ6k		1	0	0	0	\N	138	\N	2026-12-29 02:01:02.292046+00	2026-12-29 02:01:02.292047+00	\\x053de18b903923775bac72c46f03dab721236320db9f14476a936d187c37eb60d1	\\x7918cbc3684541dff2f5b20353569aaa23	mixed_fields	\\x	\\x6d697865645f6669656c6473	f	\\x20800000011c046e616d6553000000126d697865645f6669656c64732e3234342e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000707979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131126d697865645f6669656c64732e3234342e32	\\x6d697865645f6669656c64732e3234342e32	18	\N	137	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:02Z", "host": "recorded_host", "error": null, "detail": "QX-huq26w05LNukx2dhQUMiIx_y1w5QwUBD7GhPNQ6k", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
70	11	failed	rejected	sb0eajxdp7OKR73SsWSdzWWmM8eFw2TtGjGJzrJmQ9A		1	0	0	0	\N	140	\N	2026-12-29 02:01:02.416306+00	2026-12-29 02:01:02.416306+00	\\x05e4c18c1e3feef7a2929778d625f9dd876da1ef0fcd94f17f764cda65be9e68fc	\\x7918cbc3684541dff2f5b20353569aaa23	mixed_fields	\\x	\\x6d697865645f6669656c6473	f	\\x208000000121046e616d6553000000126d697865645f6669656c64732e3234392e32056661756c74530000000672656a65637401615300000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320162530000007579797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131126d697865645f6669656c64732e3234392e32	\\x6d697865645f6669656c64732e3234392e32	18	\N	139	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:02Z", "host": "recorded_host", "error": null, "detail": "sb0eajxdp7OKR73SsWSdzWWmM8eFw2TtGjGJzrJmQ9A", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
71	11	failed	rejected	ecKNNOriI7OTuEkbAxrlmo2Nx0nEwNLnDoq9T-7SDm4		1	0	0	0	\N	142	\N	2026-12-29 02:01:02.539785+00	2026-12-29 02:01:02.539785+00	\\x0527ffab3278dff293349dd1a9d1f227224be88f9b2795cd4e08c0ef2118e8ab3e	\\x7918cbc3684541dff2f5b20353569aaa23	mixed_fields	\\x	\\x6d697865645f6669656c6473	f	\\x208000000122046e616d6553000000126d697865645f6669656c64732e3235302e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000767979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131126d697865645f6669656c64732e3235302e32	\\x6d697865645f6669656c64732e3235302e32	18	\N	141	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:02Z", "host": "recorded_host", "error": null, "detail": "ecKNNOriI7OTuEkbAxrlmo2Nx0nEwNLnDoq9T-7SDm4", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
72	10	failed	rejected	p2VzLbNDBHRRaDYVteYg2dvLX4HJO3NNfo0SAx2DcDw		1	0	0	0	\N	144	\N	2026-12-29 02:01:02.666612+00	2026-12-29 02:01:02.666612+00	\\x04000000046b2d31320000000473686f70000000203aff60d86d081eef1032863e4f2b8f4d4f6518b8734bb71964fcc202a44422de	\\x	mixed_none	\\x	\\x6d697865645f6e6f6e65	f	\\x208000000050046e616d6553000000126d697865645f6e6f6e652e73686f72742e32056661756c74530000000672656a656374016153000000046b2d31320162530000000473686f7006616d6f756e74530000000131126d697865645f6e6f6e652e73686f72742e32	\\x6d697865645f6e6f6e652e73686f72742e32	18	\N	143	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:02Z", "host": "recorded_host", "error": null, "detail": "p2VzLbNDBHRRaDYVteYg2dvLX4HJO3NNfo0SAx2DcDw", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
73	10	failed	rejected	IRqo9hr1-OFy0ig7_61GlJ7qtI0XC9097GTSqtBB8a0		1	0	0	0	\N	146	\N	2026-12-29 02:01:02.790965+00	2026-12-29 02:01:02.790965+00	\\x0400000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320000006f79797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797900000020dd0f43d9194f94cfedb28305c55d1fe618d8c316f7348e4ae654b96c9ac7056e	\\x	mixed_none	\\x	\\x6d697865645f6e6f6e65	f	\\x208000000119046e616d6553000000106d697865645f6e6f6e652e3234332e32056661756c74530000000672656a65637401615300000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320162530000006f79797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131106d697865645f6e6f6e652e3234332e32	\\x6d697865645f6e6f6e652e3234332e32	16	\N	145	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:02Z", "host": "recorded_host", "error": null, "detail": "IRqo9hr1-OFy0ig7_61GlJ7qtI0XC9097GTSqtBB8a0", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
74	10	failed	rejected	A_N97beddatuARdRlzIyYHCNnHRahPKE4rHr-DKx2io		1	0	0	0	\N	148	\N	2026-12-29 02:01:02.917832+00	2026-12-29 02:01:02.917832+00	\\x059c9e7a49fd17de0616d8a8fcee449b8b6e99c35fd08c44954b3b7be9b69f0ddf	\\x	mixed_none	\\x	\\x6d697865645f6e6f6e65	f	\\x20800000011a046e616d6553000000106d697865645f6e6f6e652e3234342e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000707979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131106d697865645f6e6f6e652e3234342e32	\\x6d697865645f6e6f6e652e3234342e32	16	\N	147	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:02Z", "host": "recorded_host", "error": null, "detail": "A_N97beddatuARdRlzIyYHCNnHRahPKE4rHr-DKx2io", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
75	10	failed	rejected	45GYJZA9ouIbcKJtpxQbD-rcmIcwbfoGf9qBlnsd9GM		1	0	0	0	\N	150	\N	2026-12-29 02:01:03.044402+00	2026-12-29 02:01:03.044402+00	\\x0599063b67fdc6001527875241c8438ed20d09c687ae11be2769cca8d3bc4350e1	\\x	mixed_none	\\x	\\x6d697865645f6e6f6e65	f	\\x20800000011f046e616d6553000000106d697865645f6e6f6e652e3234392e32056661756c74530000000672656a65637401615300000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320162530000007579797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131106d697865645f6e6f6e652e3234392e32	\\x6d697865645f6e6f6e652e3234392e32	16	\N	149	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:03Z", "host": "recorded_host", "error": null, "detail": "45GYJZA9ouIbcKJtpxQbD-rcmIcwbfoGf9qBlnsd9GM", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
76	10	failed	rejected	yvHKC-Hu9Idg1x9WPQOl9-WC1kL4Gvkmj2a5840DLxc		1	0	0	0	\N	152	\N	2026-12-29 02:01:03.170301+00	2026-12-29 02:01:03.170301+00	\\x05a385045df60064cf5b0bd3d856c01b593db493465f2e497be56a253b868180b3	\\x	mixed_none	\\x	\\x6d697865645f6e6f6e65	f	\\x208000000120046e616d6553000000106d697865645f6e6f6e652e3235302e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000767979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131106d697865645f6e6f6e652e3235302e32	\\x6d697865645f6e6f6e652e3235302e32	16	\N	151	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:03Z", "host": "recorded_host", "error": null, "detail": "yvHKC-Hu9Idg1x9WPQOl9-WC1kL4Gvkmj2a5840DLxc", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
80	15	failed	rejected	kVDVBf4-Fk0x1VwXDiZf5CP3Jlp43tQ3QgxsZ_ELIx0		1	0	0	0	\N	160	\N	2026-12-29 02:01:03.754681+00	2026-12-29 02:01:03.754681+00	\\x06795918b80b38745a787fc12738aa9cc452fc2a81cef62395f88d3bf7b203465f	\\x	body_none	\\x	\\x626f64795f6e6f6e65	f	\\x208000000038046e616d655300000010626f64795f6e6f6e652e626f64792e32056661756c74530000000672656a65637406616d6f756e7453000000013110626f64795f6e6f6e652e626f64792e32	\\x626f64795f6e6f6e652e626f64792e32	16	\N	159	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:03Z", "host": "recorded_host", "error": null, "detail": "kVDVBf4-Fk0x1VwXDiZf5CP3Jlp43tQ3QgxsZ_ELIx0", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
81	16	failed	rejected	QNoHvFWwr4Xru0EplTx0SzJgo6SckzYJDAO-qFj0qbM		1	0	0	0	\N	162	\N	2026-12-29 02:01:04.022875+00	2026-12-29 02:01:04.022875+00	\\x016b2d3132	\\x230d393e9c8bbde51c49cbe659fe3faa79	missing_body	\\x	\\x6d697373696e675f626f6479	f	\\x208000000047046e616d6553000000146d697373696e675f626f64792e676976656e2e32056661756c74530000000672656a656374016153000000046b2d313206616d6f756e74530000000131146d697373696e675f626f64792e676976656e2e32	\\x6d697373696e675f626f64792e676976656e2e32	20	\N	161	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:04Z", "host": "recorded_host", "error": null, "detail": "QNoHvFWwr4Xru0EplTx0SzJgo6SckzYJDAO-qFj0qbM", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
82	16	failed	rejected	yTlx-LCbQ5EzSEC10lOc5fEN66wIPVBIx0MovmZh47s		1	0	0	0	\N	164	\N	2026-12-29 02:01:04.147483+00	2026-12-29 02:01:04.147483+00	\\x06fc8da20de6e90bb7851c2b4770b7d0c5ab1efd4008815bcaef4d5f697f0feaa5	\\x230dfc8da20de6e90bb7851c2b4770b7d0	missing_body	\\x	\\x6d697373696e675f626f6479	f	\\x20800000003b046e616d6553000000136d697373696e675f626f64792e626f64792e32056661756c74530000000672656a65637406616d6f756e74530000000131136d697373696e675f626f64792e626f64792e32	\\x6d697373696e675f626f64792e626f64792e32	19	\N	163	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:04Z", "host": "recorded_host", "error": null, "detail": "yTlx-LCbQ5EzSEC10lOc5fEN66wIPVBIx0MovmZh47s", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
83	17	failed	rejected	rQx1OIwoCJ4dJ6WqnRbN65c0QbcaKWlOmRAHAxjDGbc		1	0	0	0	\N	166	\N	2026-12-29 02:01:04.280113+00	2026-12-29 02:01:04.280114+00	\\x016b2d3132	\\x7918cbc3684541dff2f5b20353569aaa23	missing_fields	\\x	\\x6d697373696e675f6669656c6473	f	\\x208000000049046e616d6553000000166d697373696e675f6669656c64732e676976656e2e32056661756c74530000000672656a656374016153000000046b2d313206616d6f756e74530000000131166d697373696e675f6669656c64732e676976656e2e32	\\x6d697373696e675f6669656c64732e676976656e2e32	22	\N	165	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:04Z", "host": "recorded_host", "error": null, "detail": "rQx1OIwoCJ4dJ6WqnRbN65c0QbcaKWlOmRAHAxjDGbc", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
84	17	mismatch	mismatch	the key is known with other content		0	0	0	0	\N	168	\N	2026-12-29 02:01:04.343166+00	2026-12-29 02:01:04.343166+00	\\x016b2d3131	\\x7918c4d7414c2ad2536de4391dc25d2c25	missing_fields	\\x	\\x6d697373696e675f6669656c6473	f	\\x208000000039046e616d6553000000176d697373696e675f6669656c64732e6d69736d61746368016153000000046b2d313106616d6f756e74530000000132176d697373696e675f6669656c64732e6d69736d61746368	\\x6d697373696e675f6669656c64732e676976656e2e31	22	\N	167	\N	\N	\N	f	\N	\N
85	17	failed	rejected	Ri9uj6NT5Uqv7D0Jzrx-lmiQy-PBOtPaazIu0UGb3MQ		1	0	0	0	\N	170	\N	2026-12-29 02:01:04.469785+00	2026-12-29 02:01:04.469785+00	\\x068c44a8b50054f4bcfff8e532f13179a8a64ed47eaa8960f9f93b935b5e0c730c	\\x7918cbc3684541dff2f5b20353569aaa23	missing_fields	\\x	\\x6d697373696e675f6669656c6473	f	\\x20800000003d046e616d6553000000156d697373696e675f6669656c64732e626f64792e32056661756c74530000000672656a65637406616d6f756e74530000000131156d697373696e675f6669656c64732e626f64792e32	\\x6d697373696e675f6669656c64732e626f64792e32	21	\N	169	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:04Z", "host": "recorded_host", "error": null, "detail": "Ri9uj6NT5Uqv7D0Jzrx-lmiQy-PBOtPaazIu0UGb3MQ", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
86	18	failed	rejected	xV_SANFAY51mTWq6LVusWZLH0tFMBDo9Cfzmu-NABWk		1	0	0	0	\N	172	\N	2026-12-29 02:01:04.600904+00	2026-12-29 02:01:04.600904+00	\\x016b2d3132	\\x	missing_none	\\x	\\x6d697373696e675f6e6f6e65	f	\\x208000000047046e616d6553000000146d697373696e675f6e6f6e652e676976656e2e32056661756c74530000000672656a656374016153000000046b2d313206616d6f756e74530000000131146d697373696e675f6e6f6e652e676976656e2e32	\\x6d697373696e675f6e6f6e652e676976656e2e32	20	\N	171	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:04Z", "host": "recorded_host", "error": null, "detail": "xV_SANFAY51mTWq6LVusWZLH0tFMBDo9Cfzmu-NABWk", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
87	18	failed	rejected	TlLCZ0BFO9PWfwveqDMw_bTac6JNPufY3hAO2TRdX9s		1	0	0	0	\N	174	\N	2026-12-29 02:01:04.724694+00	2026-12-29 02:01:04.724694+00	\\x06a93ecb9e0ca5c933031dcd2e23814560175cdbd185f29ca1aeff5b8f933b4619	\\x	missing_none	\\x	\\x6d697373696e675f6e6f6e65	f	\\x20800000003b046e616d6553000000136d697373696e675f6e6f6e652e626f64792e32056661756c74530000000672656a65637406616d6f756e74530000000131136d697373696e675f6e6f6e652e626f64792e32	\\x6d697373696e675f6e6f6e652e626f64792e32	19	\N	173	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:04Z", "host": "recorded_host", "error": null, "detail": "TlLCZ0BFO9PWfwveqDMw_bTac6JNPufY3hAO2TRdX9s", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
88	19	failed	rejected	_x_K-JpfEP9KZJGUq9tbuPyfwoHkGEY8HX8Dz1UbDzc		1	0	0	0	\N	176	\N	2026-12-29 02:01:04.926553+00	2026-12-29 02:01:04.926553+00	\\x017374617465732e6661696c6564	\\x230de0a590d86dea22ece399de271dcbff	states	\\x	\\x737461746573	f	\\xa8c00a746578742f706c61696e0000011a046e616d65530000000d7374617465732e6661696c6564056661756c74530000000672656a6563740774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040d7374617465732e6661696c6564000000005f5e1000	\\x626f64792000ff	7	\N	175	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:04Z", "host": "recorded_host", "error": null, "detail": "_x_K-JpfEP9KZJGUq9tbuPyfwoHkGEY8HX8Dz1UbDzc", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
89	19	waiting	retry	GRzF5VIGZlypSfqn5nsr4ApsdgdlEWAorFRcifnikbs		1	0	0	0	2026-12-29 03:01:04.990114+00	178	\N	2026-12-29 02:01:04.990168+00	2026-12-29 02:01:04.990168+00	\\x017374617465732e77616974696e67	\\x230de0a590d86dea22ece399de271dcbff	states	\\x	\\x737461746573	f	\\xa8c00a746578742f706c61696e0000011a046e616d65530000000e7374617465732e77616974696e67056661756c74530000000572657472790774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040e7374617465732e77616974696e67000000005f5e1000	\\x626f64792000ff	7	\N	177	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:04Z", "host": "recorded_host", "error": null, "detail": "GRzF5VIGZlypSfqn5nsr4ApsdgdlEWAorFRcifnikbs", "output": null, "reason": "retry", "attempt": 1, "statement": null}]
90	19	mismatch	mismatch	the key is known with other content		0	0	0	0	\N	180	\N	2026-12-29 02:01:05.055726+00	2026-12-29 02:01:05.055727+00	\\x017374617465732e646f6e65	\\x230dd9298a10d1b0735837dc4bd85dac64	states	\\x	\\x737461746573	f	\\xa8c00a746578742f706c61696e00000107046e616d65530000000b7374617465732e646f6e650774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040b7374617465732e646f6e65000000005f5e1000	\\x6f74686572	5	\N	179	\N	\N	\N	f	\N	\N
91	19	failed	too_large	body of 1202 bytes is over max_message_bytes = 1024		0	0	0	0	\N	182	\N	2026-12-29 02:01:05.116563+00	2026-12-29 02:01:05.116563+00	\N	\\x	states	\\x	\\x737461746573	f	\\xa8c00a746578742f706c61696e00000108046e616d65530000000c7374617465732e6c617267650774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040c7374617465732e6c61726765000000005f5e1000	\N	1202	\N	181	\N	\N	\N	f	\N	\N
114	33	unresolved	unknown	Z15RlLT8h8qzTLNb0dIKJvDmPfnSmepJFjusZAnPXRM		1	0	0	0	\N	229	\N	2026-12-29 02:01:11.486383+00	2026-12-29 02:01:11.486383+00	\\x016f7574736964652e68617070656e6564	\\x230de0a590d86dea22ece399de271dcbff	outside	\\x	\\x6f757473696465	f	\\x20800000002c046e616d6553000000106f7574736964652e68617070656e6564056661756c745300000007756e6b6e6f776e106f7574736964652e68617070656e6564	\\x626f64792000ff	7	\N	228	\N	\N	0	f	\N	[{"at": "2026-12-29T02:01:11Z", "host": "recorded_host", "error": null, "detail": "Z15RlLT8h8qzTLNb0dIKJvDmPfnSmepJFjusZAnPXRM", "output": null, "reason": "unknown", "attempt": 1, "statement": null}]
92	19	failed	sql_error	division_by_zero (SQLSTATE 22012)	22012	1	0	0	0	\N	184	\N	2026-12-29 02:01:06.18481+00	2026-12-29 02:01:06.18481+00	\\x017374617465732e73716c5f6572726f72	\\x230de0a590d86dea22ece399de271dcbff	states	\\x	\\x737461746573	f	\\xa8c00a746578742f706c61696e00000120046e616d6553000000107374617465732e73716c5f6572726f72056661756c74530000000973716c5f6572726f720774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e6572620704107374617465732e73716c5f6572726f72000000005f5e1000	\\x626f64792000ff	7	\N	183	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:06Z", "host": "recorded_host", "error": "division_by_zero (SQLSTATE 22012)", "detail": "division_by_zero (SQLSTATE 22012)", "output": null, "reason": "sql_error", "attempt": 1, "statement": "SELECT public.witness($1, $2, $3, $4, $5)"}]
93	19	failed	broken	the handler returned 42, which is no result		1	0	0	0	\N	186	\N	2026-12-29 02:01:06.252434+00	2026-12-29 02:01:06.252434+00	\\x017374617465732e62726f6b656e	\\x230de0a590d86dea22ece399de271dcbff	states	\\x	\\x737461746573	f	\\xa8c00a746578742f706c61696e0000011a046e616d65530000000d7374617465732e62726f6b656e056661756c74530000000662726f6b656e0774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040d7374617465732e62726f6b656e000000005f5e1000	\\x626f64792000ff	7	\N	185	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:06Z", "host": "recorded_host", "error": null, "detail": "the handler returned 42, which is no result", "output": null, "reason": "broken", "attempt": 1, "statement": null}]
94	19	failed	crashed	worker exited with code 1		1	1	0	0	\N	188	\N	2026-12-29 02:01:06.451592+00	2026-12-29 02:01:06.451592+00	\\x017374617465732e6372617368	\\x230de0a590d86dea22ece399de271dcbff	states	\\x	\\x737461746573	f	\\xa8c00a746578742f706c61696e00000118046e616d65530000000c7374617465732e6372617368056661756c74530000000563726173680774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040c7374617465732e6372617368000000005f5e1000	\\x626f64792000ff	7	\N	187	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:06Z", "host": "recorded_host", "error": null, "detail": "worker exited with code 1", "output": null, "reason": "crashed", "attempt": 1, "statement": null}]
100	22	waiting	retry	the handler gave no reason		1	0	0	0	2026-12-29 03:01:07.972175+00	201	\N	2026-12-29 02:01:07.97253+00	2026-12-29 02:01:07.97253+00	\N	\\x	unkeyed	\\x	\\x756e6b65796564	f	\\x208000000029046e616d65530000000f756e6b657965642e77616974696e67056661756c74530000000572657472790f756e6b657965642e77616974696e67	\\x626f64792000ff	7	\N	200	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:07Z", "host": "recorded_host", "error": null, "detail": "the handler gave no reason", "output": null, "reason": "retry", "attempt": 1, "statement": null}]
95	19	discarded	rejected	QBNy4OMgJSy9Xvll9MQPXhA5Sn6nD1q1LE2Sn2YnjHg		1	0	0	0	\N	191	\N	2026-12-29 02:01:06.486158+00	2026-12-29 02:01:06.571998+00	\\x017374617465732e646973636172646564	\\x230de0a590d86dea22ece399de271dcbff	states	\\x	\\x737461746573	f	\\x20800000002b046e616d6553000000107374617465732e646973636172646564056661756c74530000000672656a656374107374617465732e646973636172646564	\\x626f64792000ff	7	\N	189	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:06Z", "host": "recorded_host", "error": null, "detail": "QBNy4OMgJSy9Xvll9MQPXhA5Sn6nD1q1LE2Sn2YnjHg", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
96	20	failed	retry	H7fRgG_jgUZB5laCb9yxGC6TuUHuk4jiFMSZRp4gL9M		1	0	0	0	\N	193	\N	2026-12-29 02:01:06.684026+00	2026-12-29 02:01:06.684027+00	\\x0168617374792e7265747279	\\x230de0a590d86dea22ece399de271dcbff	hasty	\\x	\\x6861737479	f	\\x208000000025046e616d65530000000b68617374792e7265747279056661756c74530000000572657472790b68617374792e7265747279	\\x626f64792000ff	7	\N	192	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:06Z", "host": "recorded_host", "error": null, "detail": "H7fRgG_jgUZB5laCb9yxGC6TuUHuk4jiFMSZRp4gL9M", "output": null, "reason": "retry", "attempt": 1, "statement": null}]
97	20	failed	timed_out	canceling statement due to statement timeout (SQLSTATE 57014)	57014	1	0	0	0	\N	195	\N	2026-12-29 02:01:07.730655+00	2026-12-29 02:01:07.730655+00	\\x0168617374792e68616e67	\\x230de0a590d86dea22ece399de271dcbff	hasty	\\x	\\x6861737479	f	\\x208000000023046e616d65530000000a68617374792e68616e67056661756c74530000000468616e670a68617374792e68616e67	\\x626f64792000ff	7	\N	194	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:07Z", "host": "recorded_host", "error": "canceling statement due to statement timeout (SQLSTATE 57014)", "detail": "canceling statement due to statement timeout (SQLSTATE 57014)", "output": null, "reason": "timed_out", "attempt": 1, "statement": "SELECT public.witness($1, $2, $3, $4, $5)"}]
98	21	failed	no_key	header:a is missing or empty		0	0	0	0	\N	197	\N	2026-12-29 02:01:07.870105+00	2026-12-29 02:01:07.870105+00	\N	\\x	keyless	\\x	\\x6b65796c657373	f	\\xa8c00a746578742f706c61696e0000010b046e616d65530000000f6b65796c6573732e6d697373696e670774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040f6b65796c6573732e6d697373696e67000000005f5e1000	\\x626f64792000ff	7	\N	196	\N	\N	\N	f	\N	\N
99	21	failed	unusable_key	header:a is a table, not a single value		0	0	0	0	\N	199	\N	2026-12-29 02:01:07.901357+00	2026-12-29 02:01:07.901357+00	\N	\\x	keyless	\\x	\\x6b65796c657373	f	\\x20800000001e046e616d65530000000d6b65796c6573732e7461626c65016146000000000d6b65796c6573732e7461626c65	\\x626f64792000ff	7	\N	198	\N	\N	\N	f	\N	\N
101	23	failed	rejected	_Wgg5GJGmaqelzAKzhG_4geyS4AKxR_sqdrF9iKQxmg		1	0	0	0	\N	203	\N	2026-12-29 02:01:08.119013+00	2026-12-29 02:01:08.119013+00	\\x01726976616c732e31	\\x230de0a590d86dea22ece399de271dcbff	rivals	\\x	\\x726976616c73	f	\\x208000000023046e616d655300000008726976616c732e31056661756c74530000000672656a65637408726976616c732e31	\\x626f64792000ff	7	\N	202	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:08Z", "host": "recorded_host", "error": null, "detail": "_Wgg5GJGmaqelzAKzhG_4geyS4AKxR_sqdrF9iKQxmg", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
102	23	failed	rejected	_Wgg5GJGmaqelzAKzhG_4geyS4AKxR_sqdrF9iKQxmg		1	0	0	0	\N	205	\N	2026-12-29 02:01:08.171958+00	2026-12-29 02:01:08.171958+00	\\x01726976616c732e31	\\x230dd9298a10d1b0735837dc4bd85dac64	rivals	\\x	\\x726976616c73	f	\\x208000000023046e616d655300000008726976616c732e31056661756c74530000000672656a65637408726976616c732e31	\\x6f74686572	5	\N	204	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:08Z", "host": "recorded_host", "error": null, "detail": "_Wgg5GJGmaqelzAKzhG_4geyS4AKxR_sqdrF9iKQxmg", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
103	27	failed	rejected	HvVWt6hM_p1My01mW5OQTcC_fsq4P58tIB1lBKa_WSE		1	0	0	0	\N	207	\N	2026-12-29 02:01:08.689984+00	2026-12-29 02:01:08.689984+00	\\x01646561642e6661696c6564	\\x230de0a590d86dea22ece399de271dcbff	dead	\\x	\\x64656164	f	\\xa8c00a746578742f706c61696e00000118046e616d65530000000b646561642e6661696c6564056661756c74530000000672656a6563740774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040b646561642e6661696c6564000000005f5e1000	\\x626f64792000ff	7	\N	206	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:08Z", "host": "recorded_host", "error": null, "detail": "HvVWt6hM_p1My01mW5OQTcC_fsq4P58tIB1lBKa_WSE", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
115	33	unresolved	unknown	YQkgtxnmh9n4_67uKhrCqlSYeo3AmcPx0pImV-RK4Jg		1	0	0	0	\N	231	\N	2026-12-29 02:01:11.548416+00	2026-12-29 02:01:11.548416+00	\\x016f7574736964652e6c6f7374	\\x230de0a590d86dea22ece399de271dcbff	outside	\\x	\\x6f757473696465	f	\\x208000000028046e616d65530000000c6f7574736964652e6c6f7374056661756c745300000007756e6b6e6f776e0c6f7574736964652e6c6f7374	\\x626f64792000ff	7	\N	230	\N	\N	0	f	\N	[{"at": "2026-12-29T02:01:11Z", "host": "recorded_host", "error": null, "detail": "YQkgtxnmh9n4_67uKhrCqlSYeo3AmcPx0pImV-RK4Jg", "output": null, "reason": "unknown", "attempt": 1, "statement": null}]
116	34	waiting	retry	the first attempt fails after its effect		1	0	0	0	2026-12-29 03:01:11.622062+00	233	\N	2026-12-29 02:01:11.622472+00	2026-12-29 02:01:11.622473+00	\\x01706572666f726d65642e31	\\x230de0a590d86dea22ece399de271dcbff	performed	\\x	\\x706572666f726d6564	f	\\x208000000029046e616d65530000000b706572666f726d65642e310b6661696c735f616674657253000000037965730b706572666f726d65642e31	\\x626f64792000ff	7	\N	232	\N	\N	0	f	\N	[{"at": "2026-12-29T02:01:11Z", "host": "recorded_host", "error": null, "detail": "the first attempt fails after its effect", "output": null, "reason": "retry", "attempt": 1, "statement": null}]
104	27	waiting	retry	lOQYNZ2-uAaHUCwyBHbvlLTPvv_des3wBekgwjAGusY		1	0	0	0	2026-12-29 03:01:08.752294+00	209	\N	2026-12-29 02:01:08.752368+00	2026-12-29 02:01:08.752368+00	\\x01646561642e77616974696e67	\\x230de0a590d86dea22ece399de271dcbff	dead	\\x	\\x64656164	f	\\xa8c00a746578742f706c61696e00000118046e616d65530000000c646561642e77616974696e67056661756c74530000000572657472790774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040c646561642e77616974696e67000000005f5e1000	\\x626f64792000ff	7	\N	208	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:08Z", "host": "recorded_host", "error": null, "detail": "lOQYNZ2-uAaHUCwyBHbvlLTPvv_des3wBekgwjAGusY", "output": null, "reason": "retry", "attempt": 1, "statement": null}]
105	28	failed	rejected	g2UJZm5BSGJxZdpQue1aYCBKjZ0M0p_khc4m8M1kWSU		1	0	0	0	\N	211	\N	2026-12-29 02:01:08.881936+00	2026-12-29 02:01:08.881936+00	\\x01646561645f6f776e2e6661696c6564	\\x230de0a590d86dea22ece399de271dcbff	dead_own	\\x	\\x646561645f6f776e	f	\\xa8c00a746578742f706c61696e0000011c046e616d65530000000f646561645f6f776e2e6661696c6564056661756c74530000000672656a6563740774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040f646561645f6f776e2e6661696c6564000000005f5e1000	\\x626f64792000ff	7	\N	210	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:08Z", "host": "recorded_host", "error": null, "detail": "g2UJZm5BSGJxZdpQue1aYCBKjZ0M0p_khc4m8M1kWSU", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
106	28	waiting	retry	WFFqTzCrsg2vEJDXXo5NZunZvntf0GX-kQsAKhHT2PY		1	0	0	0	2026-12-29 03:01:08.942869+00	213	\N	2026-12-29 02:01:08.94292+00	2026-12-29 02:01:08.942921+00	\\x01646561645f6f776e2e77616974696e67	\\x230de0a590d86dea22ece399de271dcbff	dead_own	\\x	\\x646561645f6f776e	f	\\xa8c00a746578742f706c61696e0000011c046e616d655300000010646561645f6f776e2e77616974696e67056661756c74530000000572657472790774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e657262070410646561645f6f776e2e77616974696e67000000005f5e1000	\\x626f64792000ff	7	\N	212	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:08Z", "host": "recorded_host", "error": null, "detail": "WFFqTzCrsg2vEJDXXo5NZunZvntf0GX-kQsAKhHT2PY", "output": null, "reason": "retry", "attempt": 1, "statement": null}]
107	29	failed	rejected	dz6iMz52xlfJsFcQoWnEUzecuh_7A8JW3nzp_KYFH8o		1	0	0	0	\N	215	\N	2026-12-29 02:01:09.169025+00	2026-12-29 02:01:09.169025+00	\\x0172656e616d65642e6661696c6564	\\x230de0a590d86dea22ece399de271dcbff	renamed	\\x	\\x72656e616d6564	f	\\xa8c00a746578742f706c61696e0000011b046e616d65530000000e72656e616d65642e6661696c6564056661756c74530000000672656a6563740774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040e72656e616d65642e6661696c6564000000005f5e1000	\\x626f64792000ff	7	\N	214	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:09Z", "host": "recorded_host", "error": null, "detail": "dz6iMz52xlfJsFcQoWnEUzecuh_7A8JW3nzp_KYFH8o", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
108	29	waiting	retry	CXp2Fmyujga0hWbFCp8o9nUippYF7DHveF8geWfwaBk		1	0	0	0	2026-12-29 03:01:09.229579+00	217	\N	2026-12-29 02:01:09.229644+00	2026-12-29 02:01:09.229645+00	\\x0172656e616d65642e77616974696e67	\\x230de0a590d86dea22ece399de271dcbff	renamed	\\x	\\x72656e616d6564	f	\\xa8c00a746578742f706c61696e0000011b046e616d65530000000f72656e616d65642e77616974696e67056661756c74530000000572657472790774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040f72656e616d65642e77616974696e67000000005f5e1000	\\x626f64792000ff	7	\N	216	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:09Z", "host": "recorded_host", "error": null, "detail": "CXp2Fmyujga0hWbFCp8o9nUippYF7DHveF8geWfwaBk", "output": null, "reason": "retry", "attempt": 1, "statement": null}]
109	30	failed	rejected	K6nRt12FMoI8rCXZnhX7lvSpzyMKB6mPNlRkMBeMTTY		1	0	0	0	\N	219	\N	2026-12-29 02:01:09.550914+00	2026-12-29 02:01:09.550914+00	\\x016c6566742e6661696c6564	\\x230de0a590d86dea22ece399de271dcbff	left	\\x	\\x6c656674	f	\\xa8c00a746578742f706c61696e00000118046e616d65530000000b6c6566742e6661696c6564056661756c74530000000672656a6563740774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040b6c6566742e6661696c6564000000005f5e1000	\\x626f64792000ff	7	\N	218	\N	left	\N	f	\N	[{"at": "2026-12-29T02:01:09Z", "host": "recorded_host", "error": null, "detail": "K6nRt12FMoI8rCXZnhX7lvSpzyMKB6mPNlRkMBeMTTY", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
110	30	waiting	retry	X1awbRPBSsOgfpUYkvvTzUlw8XSwNw2UQXmceNuvseo		1	0	0	0	2026-12-29 03:01:09.613159+00	221	\N	2026-12-29 02:01:09.613219+00	2026-12-29 02:01:09.613219+00	\\x016c6566742e77616974696e67	\\x230de0a590d86dea22ece399de271dcbff	left	\\x	\\x6c656674	f	\\xa8c00a746578742f706c61696e00000118046e616d65530000000c6c6566742e77616974696e67056661756c74530000000572657472790774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040c6c6566742e77616974696e67000000005f5e1000	\\x626f64792000ff	7	\N	220	\N	left	\N	f	\N	[{"at": "2026-12-29T02:01:09Z", "host": "recorded_host", "error": null, "detail": "X1awbRPBSsOgfpUYkvvTzUlw8XSwNw2UQXmceNuvseo", "output": null, "reason": "retry", "attempt": 1, "statement": null}]
111	30	failed	rejected	P_O2x111ZqIPOAvHjzMWNfe3Bz-GgPe0FHyFFwjYaBo		1	0	0	0	\N	223	\N	2026-12-29 02:01:09.745436+00	2026-12-29 02:01:09.745436+00	\\x0172696768742e6661696c6564	\\x230de0a590d86dea22ece399de271dcbff	right	\\x	\\x7269676874	f	\\xa8c00a746578742f706c61696e00000119046e616d65530000000c72696768742e6661696c6564056661756c74530000000672656a6563740774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040c72696768742e6661696c6564000000005f5e1000	\\x626f64792000ff	7	\N	222	\N	right	\N	f	\N	[{"at": "2026-12-29T02:01:09Z", "host": "recorded_host", "error": null, "detail": "P_O2x111ZqIPOAvHjzMWNfe3Bz-GgPe0FHyFFwjYaBo", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
112	30	waiting	retry	suR8H9RGvPEGtmFjWeazFlz0UETnncVFTBNpl-5vswg		1	0	0	0	2026-12-29 03:01:09.808145+00	225	\N	2026-12-29 02:01:09.808205+00	2026-12-29 02:01:09.808205+00	\\x0172696768742e77616974696e67	\\x230de0a590d86dea22ece399de271dcbff	right	\\x	\\x7269676874	f	\\xa8c00a746578742f706c61696e00000119046e616d65530000000d72696768742e77616974696e67056661756c74530000000572657472790774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040d72696768742e77616974696e67000000005f5e1000	\\x626f64792000ff	7	\N	224	\N	right	\N	f	\N	[{"at": "2026-12-29T02:01:09Z", "host": "recorded_host", "error": null, "detail": "suR8H9RGvPEGtmFjWeazFlz0UETnncVFTBNpl-5vswg", "output": null, "reason": "retry", "attempt": 1, "statement": null}]
113	32	failed	daemon_crashed	the daemon, or its consumer process, ended each of the last 3 times that it ran		3	0	0	0	\N	227	\N	2026-12-29 02:01:11.249612+00	2026-12-29 02:01:11.249612+00	\\x01656e6465645f6f6674656e2e68616e67	\\x230de0a590d86dea22ece399de271dcbff	ended_often	\\x	\\x656e6465645f6f6674656e	t	\\x208000000029046e616d655300000010656e6465645f6f6674656e2e68616e67056661756c74530000000468616e6710656e6465645f6f6674656e2e68616e67	\\x626f64792000ff	7	\N	226	\N	\N	\N	f	\N	\N
145	51	waiting	not_before	its time has not come		1	0	0	0	2026-12-29 02:31:54.009258+00	302	302	2026-12-29 02:01:20.05484+00	2026-12-29 02:01:24.009258+00	\\x0163616c6c732e7061726b6564	\\x230de0a590d86dea22ece399de271dcbff	calls	\\x	\\x63616c6c73	f	\\x20800000003a046e616d65530000000c63616c6c732e7061726b656406656e7469747953000000067061726b6564026174530000000a313739383530393638340c63616c6c732e7061726b6564	\\x626f64792000ff	7	\\x017061726b6564	299	\N	\N	0	f	\N	\N
117	35	unresolved	unknown	an earlier attempt ended without an outcome, and the handler has no reconcile		1	0	0	0	\N	235	\N	2026-12-29 02:01:12.152808+00	2026-12-29 02:01:12.152808+00	\\x01657870697265642e31	\\x230de0a590d86dea22ece399de271dcbff	expired	\\x	\\x65787069726564	t	\\x208000000022046e616d655300000009657870697265642e31056661756c74530000000468616e6709657870697265642e31	\\x626f64792000ff	7	\N	234	\N	\N	0	f	\N	[{"at": "2026-12-29T02:01:12Z", "host": "recorded_host", "error": null, "detail": "an earlier attempt ended without an outcome, and the handler has no reconcile", "output": null, "reason": "unknown", "attempt": 1, "statement": null}]
128	45	failed	rejected	NnBIXy8SsYk_XhiCscf5r3HcYhWJ00Ktoy7HX1kTKjQ		1	0	0	0	\N	257	\N	2026-12-29 02:01:14.69817+00	2026-12-29 02:01:14.69817+00	\\x01726f757465642e7368617265642e6661696c6564	\\x230de0a590d86dea22ece399de271dcbffb5f84470	routed	\\x	\\x726f75746564	f	\\xa8c00a746578742f706c61696e00000131046e616d655300000014726f757465642e7368617265642e6661696c6564046b696e645300000006736861726564056661756c74530000000672656a6563740774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e657262070414726f757465642e7368617265642e6661696c6564000000005f5e1000	\\x626f64792000ff	7	\N	256	\N	\N	\N	f	shared	[{"at": "2026-12-29T02:01:14Z", "host": "recorded_host", "error": null, "detail": "NnBIXy8SsYk_XhiCscf5r3HcYhWJ00Ktoy7HX1kTKjQ", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
118	36	failed	rejected	WXQbzibxKebmz-a5pZt2bzUjbrwtyr3zO5WW59C-Bus		1	0	0	0	\N	237	\N	2026-12-29 02:01:12.396733+00	2026-12-29 02:01:12.396733+00	\\x01626f6f6b696e67732e31	\\x230de0a590d86dea22ece399de271dcbff	bookings	\\x	\\x626f6f6b696e6773	f	\\x208000000032046e616d65530000000a626f6f6b696e67732e3106656e74697479530000000165056661756c74530000000672656a6563740a626f6f6b696e67732e31	\\x626f64792000ff	7	\\x0165	236	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:12Z", "host": "recorded_host", "error": null, "detail": "WXQbzibxKebmz-a5pZt2bzUjbrwtyr3zO5WW59C-Bus", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
119	36	waiting	behind			0	0	0	0	\N	239	\N	2026-12-29 02:01:12.45477+00	2026-12-29 02:01:12.45477+00	\\x01626f6f6b696e67732e32	\\x230de0a590d86dea22ece399de271dcbff	bookings	\\x	\\x626f6f6b696e6773	f	\\x208000000021046e616d65530000000a626f6f6b696e67732e3206656e746974795300000001650a626f6f6b696e67732e32	\\x626f64792000ff	7	\\x0165	238	\N	\N	\N	f	\N	\N
120	36	waiting	behind			0	0	0	0	\N	241	\N	2026-12-29 02:01:12.519018+00	2026-12-29 02:01:12.519018+00	\\x01626f6f6b696e67732e33	\\x230de0a590d86dea22ece399de271dcbff	bookings	\\x	\\x626f6f6b696e6773	f	\\x208000000021046e616d65530000000a626f6f6b696e67732e3306656e746974795300000001650a626f6f6b696e67732e33	\\x626f64792000ff	7	\\x0165	240	\N	\N	\N	f	\N	\N
122	40	waiting	edited			0	0	0	0	2026-12-29 02:01:13.058711+00	244	\N	2026-12-29 02:01:13.058723+00	2026-12-29 02:01:13.058723+00	\N	\\x	operated	\\x	\\x6f70657261746564	f	\\x20800000002a046e616d65530000000f6f706572617465642e656469746564056661756c74530000000672656a6563740f6f706572617465642e656469746564	\\x656469746564	6	\N	242	121	\N	\N	f	\N	\N
121	40	discarded	rejected	BvNfNcw8U6qtrHhZej141N2Xpn0tLzj9DRnc566udi0		1	0	0	0	\N	245	\N	2026-12-29 02:01:12.895974+00	2026-12-29 02:01:13.059365+00	\\x016f706572617465642e656469746564	\\x230de0a590d86dea22ece399de271dcbff	operated	\\x	\\x6f70657261746564	f	\\x20800000002a046e616d65530000000f6f706572617465642e656469746564056661756c74530000000672656a6563740f6f706572617465642e656469746564	\\x626f64792000ff	7	\N	242	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:12Z", "host": "recorded_host", "error": null, "detail": "BvNfNcw8U6qtrHhZej141N2Xpn0tLzj9DRnc566udi0", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
123	43	waiting	not_before	its time has not come		0	0	0	0	2026-12-29 02:01:34.004524+00	247	\N	2026-12-29 02:01:14.201848+00	2026-12-29 02:01:14.201848+00	\\x01647565	\\x230de0a590d86dea22ece399de271dcbff	delayed	\\x	\\x64656c61796564	f	\\xa8c00a746578742f706c61696e0000011e046e616d65530000000364756506656e74697479530000000161026174530000000a313739383530393639340774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e657262070403647565000000005f5e1000	\\x626f64792000ff	7	\\x0161	246	\N	\N	\N	f	\N	\N
124	43	waiting	not_before	its time has not come		0	0	0	0	2026-12-29 02:01:34.00568+00	248	\N	2026-12-29 02:01:14.245741+00	2026-12-29 02:01:14.245741+00	\\x01647565	\\x230de0a590d86dea22ece399de271dcbff984bfe56dc9c012336df808c78fa7dcac45f3453ac470ea5d8b64081b05191ff	delayed	\\x	\\x64656c61796564	f	\\xa8c00a746578742f706c61696e0000012d046e616d65530000000364756506656e74697479530000000161026174530000000a313739383530393639340473656e745300000005616761696e0774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e657262070403647565000000005f5e1000	\\x626f64792000ff	7	\\x0161	246	\N	\N	\N	f	\N	\N
125	43	waiting	behind			0	0	0	0	\N	250	\N	2026-12-29 02:01:14.309572+00	2026-12-29 02:01:14.309572+00	\\x01666f6c6c6f776572	\\x230de0a590d86dea22ece399de271dcbff	delayed	\\x	\\x64656c61796564	f	\\x20800000001f046e616d655300000008666f6c6c6f77657206656e7469747953000000016108666f6c6c6f776572	\\x626f64792000ff	7	\\x0161	249	\N	\N	\N	f	\N	\N
126	43	waiting	not_before	its time has not come		0	0	0	0	2099-01-01 00:00:00.001664+00	252	\N	2026-12-29 02:01:14.37272+00	2026-12-29 02:01:14.37272+00	\\x01666172	\\x230de0a590d86dea22ece399de271dcbff	delayed	\\x	\\x64656c61796564	f	\\x208000000036046e616d65530000000366617206656e746974795300000001620261745300000014323039392d30312d30315430303a30303a30305a03666172	\\x626f64792000ff	7	\\x0162	251	\N	\N	\N	f	\N	\N
127	43	discarded	not_before	its time has not come		0	0	0	0	\N	255	\N	2026-12-29 02:01:14.436624+00	2026-12-29 02:01:14.526022+00	\\x01646973636172646564	\\x230de0a590d86dea22ece399de271dcbff	delayed	\\x	\\x64656c61796564	f	\\x208000000032046e616d65530000000964697363617264656406656e74697479530000000163026174530000000a3137393835303936393409646973636172646564	\\x626f64792000ff	7	\\x0163	253	\N	\N	\N	f	\N	\N
129	45	waiting	retry	y7nIlpnJAWQIVMOeYVnufmFo3_H74hIJ0F9yUGR263w		1	0	0	0	2026-12-29 03:01:14.759575+00	259	\N	2026-12-29 02:01:14.75967+00	2026-12-29 02:01:14.75967+00	\\x01726f757465642e7368617265642e77616974696e67	\\x230de0a590d86dea22ece399de271dcbffb5f84470	routed	\\x	\\x726f75746564	f	\\xa8c00a746578742f706c61696e00000131046e616d655300000015726f757465642e7368617265642e77616974696e67046b696e645300000006736861726564056661756c74530000000572657472790774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e657262070415726f757465642e7368617265642e77616974696e67000000005f5e1000	\\x626f64792000ff	7	\N	258	\N	\N	\N	f	shared	[{"at": "2026-12-29T02:01:14Z", "host": "recorded_host", "error": null, "detail": "y7nIlpnJAWQIVMOeYVnufmFo3_H74hIJ0F9yUGR263w", "output": null, "reason": "retry", "attempt": 1, "statement": null}]
130	45	failed	rejected	hM495jQ4SfDBrU55O9XyUg1E2W5mqDCYCvu-P2O0sJI		1	0	0	0	\N	261	\N	2026-12-29 02:01:14.887809+00	2026-12-29 02:01:14.887809+00	\\x04000000036f776e00000011726f757465642e6f776e2e6661696c6564	\\x230de0a590d86dea22ece399de271dcbffb515af1a	routed	\\x	\\x726f75746564	f	\\xa8c00a746578742f706c61696e0000012b046e616d655300000011726f757465642e6f776e2e6661696c6564046b696e6453000000036f776e056661756c74530000000672656a6563740774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e657262070411726f757465642e6f776e2e6661696c6564000000005f5e1000	\\x626f64792000ff	7	\N	260	\N	\N	\N	f	own	[{"at": "2026-12-29T02:01:14Z", "host": "recorded_host", "error": null, "detail": "hM495jQ4SfDBrU55O9XyUg1E2W5mqDCYCvu-P2O0sJI", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
131	45	waiting	retry	lQL8AbdKFoCIpo2vraUxE2rtO0QoghyMkjawpY6gsjM		1	0	0	0	2026-12-29 03:01:14.952232+00	263	\N	2026-12-29 02:01:14.95229+00	2026-12-29 02:01:14.95229+00	\\x04000000036f776e00000012726f757465642e6f776e2e77616974696e67	\\x230de0a590d86dea22ece399de271dcbffb515af1a	routed	\\x	\\x726f75746564	f	\\xa8c00a746578742f706c61696e0000012b046e616d655300000012726f757465642e6f776e2e77616974696e67046b696e6453000000036f776e056661756c74530000000572657472790774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e657262070412726f757465642e6f776e2e77616974696e67000000005f5e1000	\\x626f64792000ff	7	\N	262	\N	\N	\N	f	own	[{"at": "2026-12-29T02:01:14Z", "host": "recorded_host", "error": null, "detail": "lQL8AbdKFoCIpo2vraUxE2rtO0QoghyMkjawpY6gsjM", "output": null, "reason": "retry", "attempt": 1, "statement": null}]
132	44	failed	no_route	there is no route for its header:kind		0	0	0	0	\N	265	\N	2026-12-29 02:01:15.019518+00	2026-12-29 02:01:15.019518+00	\\x01286e6f20726f7574652920756e726f757465642e6e6577	\\x230de0a590d86dea22ece399de271dcbffb5999639	unrouted	\\x	\\x756e726f75746564	f	\\x208000000023046e616d65530000000c756e726f757465642e6e6577046b696e6453000000036e65770c756e726f757465642e6e6577	\\x626f64792000ff	7	\N	264	\N	\N	\N	f	new	\N
133	46	failed	rejected	rLHLS422aDAQINesA1PFllEWHp_ZxJrJr5T2EtvgYQs		1	0	0	0	\N	267	\N	2026-12-29 02:01:15.183754+00	2026-12-29 02:01:15.183754+00	\\x01636f706965732e31	\\x2e03ad38179201a53985a304e35e00b4b3	copies	\\x	\\x636f70696573	f	\\x208000000030046e616d655300000008636f706965732e3106616d6f756e74530000000131056661756c74530000000672656a65637408636f706965732e31	\\x77726f6e67	5	\N	266	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:15Z", "host": "recorded_host", "error": null, "detail": "rLHLS422aDAQINesA1PFllEWHp_ZxJrJr5T2EtvgYQs", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
134	46	failed	rejected	rLHLS422aDAQINesA1PFllEWHp_ZxJrJr5T2EtvgYQs		1	0	0	0	\N	271	270	2026-12-29 02:01:15.22307+00	2026-12-29 02:01:15.227921+00	\\x01636f706965732e31	\\x2e03ad38179201a53985a304e35e00b4b38de954cab7a11faa82a65c17e938e274739d95b1ee015b74527c55998fdf6da2	copies	\\x	\\x636f70696573	f	\\x208000000030046e616d655300000008636f706965732e3106616d6f756e74530000000131056661756c74530000000672656a65637408636f706965732e31	\\x7269676874	5	\N	268	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:15Z", "host": "recorded_host", "error": null, "detail": "rLHLS422aDAQINesA1PFllEWHp_ZxJrJr5T2EtvgYQs", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
135	47	failed	rejected	Rjhohr3Ty1vVkAckliL7ODxl_TPa0R612pNiaB3voow		1	0	0	0	\N	273	\N	2026-12-29 02:01:15.388749+00	2026-12-29 02:01:15.388749+00	\\x0173656e745f616761696e2e31	\\x230de0a590d86dea22ece399de271dcbff	sent_again	\\x	\\x73656e745f616761696e	f	\\x208000000027046e616d65530000000c73656e745f616761696e2e31056661756c74530000000672656a6563740c73656e745f616761696e2e31	\\x626f64792000ff	7	\N	272	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:15Z", "host": "recorded_host", "error": null, "detail": "Rjhohr3Ty1vVkAckliL7ODxl_TPa0R612pNiaB3voow", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
136	47	waiting	sent_again	it differs from a parked message with the same key and fingerprint		1	0	0	0	2026-12-29 02:11:45.43042+00	276	276	2026-12-29 02:01:15.427335+00	2026-12-29 02:01:15.430421+00	\\x0173656e745f616761696e2e31	\\x230de0a590d86dea22ece399de271dcbff448a31d31ea71b8c851d55835d4a81dbe5693895c579c210e2db637ca87deed0	sent_again	\\x	\\x73656e745f616761696e	f	\\x208000000025046e616d65530000000c73656e745f616761696e2e31056661756c74530000000468616e670c73656e745f616761696e2e31	\\x626f64792000ff	7	\N	274	\N	\N	\N	f	\N	\N
137	48	failed	rejected	2c8t72LRWHSjJdaJDgzHgABnIR14zMJ2-BBZ2oj-S8w		1	0	0	0	\N	278	\N	2026-12-29 02:01:15.684862+00	2026-12-29 02:01:15.684862+00	\\x016f6e6365	\\x230d0682c5f2076f099c34cfdd15a9e063	revised	\\x	\\x72657669736564	f	\\x20800000001f046e616d6553000000046f6e6365056661756c74530000000672656a656374046f6e6365	\\x6f726967696e616c	8	\N	277	\N	\N	0	f	\N	[{"at": "2026-12-29T02:01:15Z", "host": "recorded_host", "error": null, "detail": "2c8t72LRWHSjJdaJDgzHgABnIR14zMJ2-BBZ2oj-S8w", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
138	48	failed	rejected	eZDaBSjeUnsYQY7EmYkkIMTg0WaQEjKXWSt2WQCtEcc		1	0	0	0	\N	280	\N	2026-12-29 02:01:15.733174+00	2026-12-29 02:01:15.733174+00	\\x016f6e6365	\\x230d34627e3242f2ca21f540951cb53766	revised	\\x	\\x72657669736564	f	\\x20800000001f046e616d6553000000046f6e6365056661756c74530000000672656a656374046f6e6365	\\x636f7272656374696f6e	10	\N	279	\N	\N	137	f	\N	[{"at": "2026-12-29T02:01:15Z", "host": "recorded_host", "error": null, "detail": "eZDaBSjeUnsYQY7EmYkkIMTg0WaQEjKXWSt2WQCtEcc", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
139	48	failed	rejected	K-95u1MY0TJP2Y8ocNdhpBKYnKAKS9x2sYq54zR-ea0		1	0	0	0	\N	282	\N	2026-12-29 02:01:15.799652+00	2026-12-29 02:01:15.799652+00	\\x017477696365	\\x230d0682c5f2076f099c34cfdd15a9e063	revised	\\x	\\x72657669736564	f	\\x208000000020046e616d6553000000057477696365056661756c74530000000672656a656374057477696365	\\x6f726967696e616c	8	\N	281	\N	\N	0	f	\N	[{"at": "2026-12-29T02:01:15Z", "host": "recorded_host", "error": null, "detail": "K-95u1MY0TJP2Y8ocNdhpBKYnKAKS9x2sYq54zR-ea0", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
140	48	failed	rejected	GdkpJxLxY5eNLaQy5L7bRDM-K1O4IPrcx7k5kv9e7Xk		1	0	0	0	\N	287	286	2026-12-29 02:01:15.870094+00	2026-12-29 02:01:17.687516+00	\\x017477696365	\\x230d34627e3242f2ca21f540951cb53766	revised	\\x	\\x72657669736564	f	\\x208000000020046e616d6553000000057477696365056661756c74530000000672656a656374057477696365	\\x636f7272656374696f6e	10	\N	283	\N	\N	139	f	\N	[{"at": "2026-12-29T02:01:17Z", "host": "recorded_host", "error": null, "detail": "GdkpJxLxY5eNLaQy5L7bRDM-K1O4IPrcx7k5kv9e7Xk", "output": null, "reason": "rejected", "attempt": 1, "statement": null}, {"at": "2026-12-29T02:01:15Z", "host": "recorded_host", "error": null, "detail": "GdkpJxLxY5eNLaQy5L7bRDM-K1O4IPrcx7k5kv9e7Xk", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
141	48	failed	rejected	Ka0S0w9ezLusPfJLdGydhzYtzGimvxWINuY1V19C6FU		1	0	0	0	\N	289	\N	2026-12-29 02:01:17.717915+00	2026-12-29 02:01:17.717915+00	\\x01756e6b6e6f776e	\\x230d0682c5f2076f099c34cfdd15a9e063	revised	\\x	\\x72657669736564	f	\\x208000000022046e616d655300000007756e6b6e6f776e056661756c74530000000672656a65637407756e6b6e6f776e	\\x6f726967696e616c	8	\N	288	\N	\N	0	f	\N	[{"at": "2026-12-29T02:01:17Z", "host": "recorded_host", "error": null, "detail": "Ka0S0w9ezLusPfJLdGydhzYtzGimvxWINuY1V19C6FU", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
142	48	unresolved	unknown	d9MbhT3rfSftM2oV7dBZ3KqvJKDj3t-20EUeHI5Lfn4		1	0	0	0	\N	294	293	2026-12-29 02:01:17.79059+00	2026-12-29 02:01:19.702888+00	\\x01756e6b6e6f776e	\\x230d34627e3242f2ca21f540951cb53766	revised	\\x	\\x72657669736564	f	\\x208000000023046e616d655300000007756e6b6e6f776e056661756c745300000007756e6b6e6f776e07756e6b6e6f776e	\\x636f7272656374696f6e	10	\N	290	\N	\N	141	t	\N	[{"at": "2026-12-29T02:01:19Z", "host": "recorded_host", "error": null, "detail": "d9MbhT3rfSftM2oV7dBZ3KqvJKDj3t-20EUeHI5Lfn4", "output": null, "reason": "unknown", "attempt": 1, "statement": null}, {"at": "2026-12-29T02:01:17Z", "host": "recorded_host", "error": null, "detail": "d9MbhT3rfSftM2oV7dBZ3KqvJKDj3t-20EUeHI5Lfn4", "output": null, "reason": "unknown", "attempt": 1, "statement": null}]
143	49	failed	rejected	6a_13_KoXYQTVvTPUN6pkL4QCkE2T23_2_gCihD32X0		1	0	0	0	\N	296	\N	2026-12-29 02:01:19.819542+00	2026-12-29 02:01:19.819542+00	\\x0172656b657965642e31	\\x230de0a590d86dea22ece399de271dcbff	rekeyed	\\x	\\x72656b65796564	f	\\x208000000032046e616d65530000000972656b657965642e31016153000000076e65772d6b6579056661756c74530000000672656a6563740972656b657965642e31	\\x626f64792000ff	7	\N	295	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:19Z", "host": "recorded_host", "error": null, "detail": "6a_13_KoXYQTVvTPUN6pkL4QCkE2T23_2_gCihD32X0", "output": null, "reason": "rejected", "attempt": 1, "statement": null}]
144	50	waiting	not_before	its time has not come		1	0	0	0	2026-12-29 02:31:54.007174+00	301	301	2026-12-29 02:01:20.047881+00	2026-12-29 02:01:24.007174+00	\\x016964656d706f74656e742e7061726b6564	\\x230de0a590d86dea22ece399de271dcbff	idempotent	\\x	\\x6964656d706f74656e74	f	\\x20800000003f046e616d6553000000116964656d706f74656e742e7061726b656406656e7469747953000000067061726b6564026174530000000a31373938353039363834116964656d706f74656e742e7061726b6564	\\x626f64792000ff	7	\\x017061726b6564	297	\N	\N	0	f	\N	\N
146	52	waiting	unknown	the program gave no reason		2	0	0	0	2026-12-29 03:01:26.199152+00	306	305	2026-12-29 02:01:24.185822+00	2026-12-29 02:01:26.199326+00	\\x0172657065617465642e756e6b6e6f776e	\\x230de0a590d86dea22ece399de271dcbff	repeated	\\x	\\x7265706561746564	f	\\x20800000002e046e616d65530000001072657065617465642e756e6b6e6f776e076f7574636f6d655300000007756e6b6e6f776e1072657065617465642e756e6b6e6f776e	\\x626f64792000ff	7	\N	303	\N	\N	0	t	\N	[{"at": "2026-12-29T02:01:26Z", "host": "recorded_host", "error": null, "detail": "the program gave no reason", "output": null, "reason": "unknown", "attempt": 2, "statement": null}, {"at": "2026-12-29T02:01:24Z", "host": "recorded_host", "error": null, "detail": "the program gave no reason", "output": null, "reason": "unknown", "attempt": 1, "statement": null}]
147	52	waiting	held_back	the program says busy		0	0	0	0	2026-12-29 03:01:26.245395+00	308	\N	2026-12-29 02:01:26.245535+00	2026-12-29 02:01:26.245535+00	\\x0172657065617465642e62757379	\\x230de0a590d86dea22ece399de271dcbff	repeated	\\x	\\x7265706561746564	f	\\x208000000028046e616d65530000000d72657065617465642e62757379076f7574636f6d655300000004627573790d72657065617465642e62757379	\\x626f64792000ff	7	\N	307	\N	\N	0	f	\N	[{"at": "2026-12-29T02:01:26Z", "host": "recorded_host", "error": null, "detail": "the program says busy", "output": null, "reason": "held_back", "attempt": 0, "statement": null}]
148	55	failed	retry	the program exited with code 1: a stack trace		3	0	0	0	\N	314	313	2026-12-29 02:01:34.935788+00	2026-12-29 02:01:35.469115+00	\\x01617474656d7074732e31	\\x230de0a590d86dea22ece399de271dcbff	attempts	\\x	\\x617474656d707473	f	\\x208000000014046e616d65530000000a617474656d7074732e310a617474656d7074732e31	\\x626f64792000ff	7	\N	309	\N	\N	\N	f	\N	[{"at": "2026-12-29T02:01:35Z", "host": "recorded_host", "error": null, "detail": "the program exited with code 1: a stack trace", "output": "a stack trace", "reason": "retry", "attempt": 3, "statement": null}, {"at": "2026-12-29T02:01:34Z", "host": "recorded_host", "error": null, "detail": "the program exited with code 1: a stack trace", "output": "a stack trace", "reason": "retry", "attempt": 2, "statement": null}, {"at": "2026-12-29T02:01:34Z", "host": "recorded_host", "error": null, "detail": "the program exited with code 1: a stack trace", "output": "a stack trace", "reason": "retry", "attempt": 1, "statement": null}]
\.

COPY messaging.parked_chunk (parked, seq, data) FROM stdin;
91	0	\\x00ff787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878
\.

COPY messaging.result (consumer, key, at, content_type, data) FROM stdin;
1	\\x016b2d3131	2026-12-29 02:00:53.353422+00	text/x-name	\\x73696e676c655f626f64792e676976656e2e31
1	\\x020f8fad5bd9cb469fa165708677289501	2026-12-29 02:00:53.443324+00	text/x-name	\\x73696e676c655f626f64792e757569642e31
1	\\x01787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831	2026-12-29 02:00:53.554408+00	text/x-name	\\x73696e676c655f626f64792e3235352e31
1	\\x03750e154db0ba5f2ab03552fe694e8a1c234b54467f44675708e74e8a26dc53a5	2026-12-29 02:00:53.665848+00	text/x-name	\\x73696e676c655f626f64792e3235362e31
1	\\x0130463846414435422d443943422d343639462d413136352d373038363737323839353031	2026-12-29 02:00:53.777051+00	text/x-name	\\x73696e676c655f626f64792e75707065722d757569642e31
1	\\x01ff00c331	2026-12-29 02:00:53.888873+00	text/x-name	\\x73696e676c655f626f64792e62797465732e31
1	\\x0120612c205c20c3a431	2026-12-29 02:00:54.001265+00	text/x-name	\\x73696e676c655f626f64792e657363617065642e31
1	\\x017368613235363a303031	2026-12-29 02:00:54.112972+00	text/x-name	\\x73696e676c655f626f64792e6c696b652d612d686173682e31
2	\\x016b2d3131	2026-12-29 02:00:54.230399+00	text/x-name	\\x73696e676c655f6669656c64732e676976656e2e31
2	\\x020f8fad5bd9cb469fa165708677289501	2026-12-29 02:00:54.40361+00	text/x-name	\\x73696e676c655f6669656c64732e757569642e31
2	\\x01787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831	2026-12-29 02:00:54.518897+00	text/x-name	\\x73696e676c655f6669656c64732e3235352e31
2	\\x03750e154db0ba5f2ab03552fe694e8a1c234b54467f44675708e74e8a26dc53a5	2026-12-29 02:00:54.633409+00	text/x-name	\\x73696e676c655f6669656c64732e3235362e31
2	\\x0130463846414435422d443943422d343639462d413136352d373038363737323839353031	2026-12-29 02:00:54.747042+00	text/x-name	\\x73696e676c655f6669656c64732e75707065722d757569642e31
2	\\x01ff00c331	2026-12-29 02:00:54.862136+00	text/x-name	\\x73696e676c655f6669656c64732e62797465732e31
2	\\x0120612c205c20c3a431	2026-12-29 02:00:54.976798+00	text/x-name	\\x73696e676c655f6669656c64732e657363617065642e31
2	\\x017368613235363a303031	2026-12-29 02:00:55.093631+00	text/x-name	\\x73696e676c655f6669656c64732e6c696b652d612d686173682e31
3	\\x016b2d3131	2026-12-29 02:00:55.212423+00	text/x-name	\\x73696e676c655f6e6f6e652e676976656e2e31
3	\\x020f8fad5bd9cb469fa165708677289501	2026-12-29 02:00:55.325884+00	text/x-name	\\x73696e676c655f6e6f6e652e757569642e31
3	\\x01787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831	2026-12-29 02:00:55.443447+00	text/x-name	\\x73696e676c655f6e6f6e652e3235352e31
3	\\x03750e154db0ba5f2ab03552fe694e8a1c234b54467f44675708e74e8a26dc53a5	2026-12-29 02:00:55.559454+00	text/x-name	\\x73696e676c655f6e6f6e652e3235362e31
3	\\x0130463846414435422d443943422d343639462d413136352d373038363737323839353031	2026-12-29 02:00:55.67611+00	text/x-name	\\x73696e676c655f6e6f6e652e75707065722d757569642e31
3	\\x01ff00c331	2026-12-29 02:00:55.792885+00	text/x-name	\\x73696e676c655f6e6f6e652e62797465732e31
3	\\x0120612c205c20c3a431	2026-12-29 02:00:55.910957+00	text/x-name	\\x73696e676c655f6e6f6e652e657363617065642e31
3	\\x017368613235363a303031	2026-12-29 02:00:56.031277+00	text/x-name	\\x73696e676c655f6e6f6e652e6c696b652d612d686173682e31
5	\\x04000000046b2d31310000000473686f70	2026-12-29 02:00:56.320254+00	text/x-name	\\x6c6973745f626f64792e73686f72742e31
5	\\x0400000003ff003100000005612c20625c	2026-12-29 02:00:56.408509+00	text/x-name	\\x6c6973745f626f64792e62797465732e31
5	\\x0580a3bcd15e215e0cdbb9d062895f2d4014d1396158f925f38e8613cfafe20174	2026-12-29 02:00:56.5315+00	text/x-name	\\x6c6973745f626f64792e6c6f6e672e31
5	\\x040000000300003100000003000161	2026-12-29 02:00:56.651907+00	text/x-name	\\x6c6973745f626f64792e6c696b652d6c656e677468732e31
5	\\x04000000647878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783100000093797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	2026-12-29 02:00:56.771164+00	text/x-name	\\x6c6973745f626f64792e3234372e31
5	\\x0550f950179927d898bdcfc7deb68901f2270f47a65cbb06987d354de7aa6a843b	2026-12-29 02:00:56.889212+00	text/x-name	\\x6c6973745f626f64792e3234382e31
5	\\x05e56802e5ae68b828d15336ada84d8dad3c900d7acfb62260e69bb281f2c58a99	2026-12-29 02:00:57.007041+00	text/x-name	\\x6c6973745f626f64792e3235312e31
5	\\x05cd63f0a160c434810c1bd61b5fb88cd8c95a27520d8fcd2e89c66ae6c51cabfd	2026-12-29 02:00:57.124513+00	text/x-name	\\x6c6973745f626f64792e3235322e31
5	\\x05c11f1f51062ab13b69509f080df23292b704039184e519b20b1c68cf03f85037	2026-12-29 02:00:57.243939+00	text/x-name	\\x6c6973745f626f64792e36353533342e31
5	\\x050c73079fa62cd120a1f648c2c6861937edfc70432566ee47f61ba5f7ad6e0d9e	2026-12-29 02:00:57.302548+00	text/x-name	\\x6c6973745f626f64792e36353533352e31
5	\\x05343f297da9e884a42987a24f4945780d37c9b63e0d3a1bb59e3ccdc165ead73c	2026-12-29 02:00:57.36309+00	text/x-name	\\x6c6973745f626f64792e37303030302e31
4	\\x04000000046b2d31310000000473686f70	2026-12-29 02:00:57.426763+00	text/x-name	\\x6c6973745f6669656c64732e73686f72742e31
4	\\x0400000003ff003100000005612c20625c	2026-12-29 02:00:57.613114+00	text/x-name	\\x6c6973745f6669656c64732e62797465732e31
4	\\x0580a3bcd15e215e0cdbb9d062895f2d4014d1396158f925f38e8613cfafe20174	2026-12-29 02:00:57.738549+00	text/x-name	\\x6c6973745f6669656c64732e6c6f6e672e31
4	\\x040000000300003100000003000161	2026-12-29 02:00:57.862977+00	text/x-name	\\x6c6973745f6669656c64732e6c696b652d6c656e677468732e31
4	\\x04000000647878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783100000093797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	2026-12-29 02:00:57.988401+00	text/x-name	\\x6c6973745f6669656c64732e3234372e31
4	\\x0550f950179927d898bdcfc7deb68901f2270f47a65cbb06987d354de7aa6a843b	2026-12-29 02:00:58.10855+00	text/x-name	\\x6c6973745f6669656c64732e3234382e31
4	\\x05e56802e5ae68b828d15336ada84d8dad3c900d7acfb62260e69bb281f2c58a99	2026-12-29 02:00:58.22772+00	text/x-name	\\x6c6973745f6669656c64732e3235312e31
4	\\x05cd63f0a160c434810c1bd61b5fb88cd8c95a27520d8fcd2e89c66ae6c51cabfd	2026-12-29 02:00:58.346997+00	text/x-name	\\x6c6973745f6669656c64732e3235322e31
4	\\x05c11f1f51062ab13b69509f080df23292b704039184e519b20b1c68cf03f85037	2026-12-29 02:00:58.470047+00	text/x-name	\\x6c6973745f6669656c64732e36353533342e31
4	\\x050c73079fa62cd120a1f648c2c6861937edfc70432566ee47f61ba5f7ad6e0d9e	2026-12-29 02:00:58.531516+00	text/x-name	\\x6c6973745f6669656c64732e36353533352e31
4	\\x05343f297da9e884a42987a24f4945780d37c9b63e0d3a1bb59e3ccdc165ead73c	2026-12-29 02:00:58.59391+00	text/x-name	\\x6c6973745f6669656c64732e37303030302e31
6	\\x04000000046b2d31310000000473686f70	2026-12-29 02:00:58.661091+00	text/x-name	\\x6c6973745f6e6f6e652e73686f72742e31
6	\\x0400000003ff003100000005612c20625c	2026-12-29 02:00:58.783561+00	text/x-name	\\x6c6973745f6e6f6e652e62797465732e31
6	\\x0580a3bcd15e215e0cdbb9d062895f2d4014d1396158f925f38e8613cfafe20174	2026-12-29 02:00:58.908848+00	text/x-name	\\x6c6973745f6e6f6e652e6c6f6e672e31
6	\\x040000000300003100000003000161	2026-12-29 02:00:59.034315+00	text/x-name	\\x6c6973745f6e6f6e652e6c696b652d6c656e677468732e31
6	\\x04000000647878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783100000093797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	2026-12-29 02:00:59.15948+00	text/x-name	\\x6c6973745f6e6f6e652e3234372e31
6	\\x0550f950179927d898bdcfc7deb68901f2270f47a65cbb06987d354de7aa6a843b	2026-12-29 02:00:59.285339+00	text/x-name	\\x6c6973745f6e6f6e652e3234382e31
6	\\x05e56802e5ae68b828d15336ada84d8dad3c900d7acfb62260e69bb281f2c58a99	2026-12-29 02:00:59.407679+00	text/x-name	\\x6c6973745f6e6f6e652e3235312e31
6	\\x05cd63f0a160c434810c1bd61b5fb88cd8c95a27520d8fcd2e89c66ae6c51cabfd	2026-12-29 02:00:59.532923+00	text/x-name	\\x6c6973745f6e6f6e652e3235322e31
6	\\x05c11f1f51062ab13b69509f080df23292b704039184e519b20b1c68cf03f85037	2026-12-29 02:00:59.65381+00	text/x-name	\\x6c6973745f6e6f6e652e36353533342e31
6	\\x050c73079fa62cd120a1f648c2c6861937edfc70432566ee47f61ba5f7ad6e0d9e	2026-12-29 02:00:59.714761+00	text/x-name	\\x6c6973745f6e6f6e652e36353533352e31
6	\\x05343f297da9e884a42987a24f4945780d37c9b63e0d3a1bb59e3ccdc165ead73c	2026-12-29 02:00:59.775073+00	text/x-name	\\x6c6973745f6e6f6e652e37303030302e31
9	\\x04000000052f73686f70000000046b2d3131	2026-12-29 02:00:59.999343+00	text/x-name	\\x6576656e745f626f64792e73686f72742e31
9	\\x05e4fb2f6e0fef9dd27a97666bcf6603ccda38bcc3f075cb0898b99d062328061b	2026-12-29 02:01:00.093456+00	text/x-name	\\x6576656e745f626f64792e3234392e31
9	\\x05306f55f3bf509562055159dc8cc03a7bbedbe12d95e59baeacf6c910a2061cc6	2026-12-29 02:01:00.220872+00	text/x-name	\\x6576656e745f626f64792e6c6f6e672e31
7	\\x04000000052f73686f70000000046b2d3131	2026-12-29 02:01:00.355482+00	text/x-name	\\x6576656e745f6669656c64732e73686f72742e31
7	\\x05e4fb2f6e0fef9dd27a97666bcf6603ccda38bcc3f075cb0898b99d062328061b	2026-12-29 02:01:00.539843+00	text/x-name	\\x6576656e745f6669656c64732e3234392e31
7	\\x05306f55f3bf509562055159dc8cc03a7bbedbe12d95e59baeacf6c910a2061cc6	2026-12-29 02:01:00.670239+00	text/x-name	\\x6576656e745f6669656c64732e6c6f6e672e31
8	\\x04000000052f73686f70000000046b2d3131	2026-12-29 02:01:00.800418+00	text/x-name	\\x6576656e745f6e6f6e652e73686f72742e31
8	\\x05e4fb2f6e0fef9dd27a97666bcf6603ccda38bcc3f075cb0898b99d062328061b	2026-12-29 02:01:00.920357+00	text/x-name	\\x6576656e745f6e6f6e652e3234392e31
8	\\x05306f55f3bf509562055159dc8cc03a7bbedbe12d95e59baeacf6c910a2061cc6	2026-12-29 02:01:01.047318+00	text/x-name	\\x6576656e745f6e6f6e652e6c6f6e672e31
12	\\x04000000046b2d31310000000473686f7000000020352e81287dcfdfd8ba494b592aec8e09f2078b1d01d16b450dcdf8d57a7b01ed	2026-12-29 02:01:01.339523+00	text/x-name	\\x6d697865645f626f64792e73686f72742e31
12	\\x0400000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878310000006f797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979000000204997c6b3b5082c28d75599fe9354bb48ada1dde788941a7728251ead9f043a70	2026-12-29 02:01:01.427775+00	text/x-name	\\x6d697865645f626f64792e3234332e31
12	\\x05145c0b55563a590f9657e7dbaa728cf82eb0001275200ff166122cd3a766162f	2026-12-29 02:01:01.552172+00	text/x-name	\\x6d697865645f626f64792e3234342e31
12	\\x053bb6d4b8d1d7fdff60be2145649e6fa3ee48630b9d15df2af79c4140490dc6df	2026-12-29 02:01:01.674656+00	text/x-name	\\x6d697865645f626f64792e3234392e31
12	\\x0510767af4fd4229fc0f77c358084430d6607f7ab1461a63611f926b0a9eceef09	2026-12-29 02:01:01.797137+00	text/x-name	\\x6d697865645f626f64792e3235302e31
11	\\x04000000046b2d31310000000473686f70000000209cb2a1a89ede7f8566d7988b9739b20aef52ec8c980b7c98d958f487b89e6f0c	2026-12-29 02:01:01.92334+00	text/x-name	\\x6d697865645f6669656c64732e73686f72742e31
11	\\x0400000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878310000006f79797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797900000020a563db35bae374c08469bc93fcf3e30c97d5fc42bec271e1efc02bafdcabce52	2026-12-29 02:01:02.105626+00	text/x-name	\\x6d697865645f6669656c64732e3234332e31
11	\\x052287c46e6cef5afad651e5121be9b76fb89a5cfe9199b7cc425edf3973636d59	2026-12-29 02:01:02.228611+00	text/x-name	\\x6d697865645f6669656c64732e3234342e31
11	\\x0549d86237cead3174a1a35e4dc5ec81b44e4295329da6d509be7f8c4a5c47185c	2026-12-29 02:01:02.352155+00	text/x-name	\\x6d697865645f6669656c64732e3234392e31
11	\\x0545a275c606c25f97d7407cc20c80d2efbb569929e6c5e4a5217f0cac4dcccc14	2026-12-29 02:01:02.476412+00	text/x-name	\\x6d697865645f6669656c64732e3235302e31
10	\\x04000000046b2d31310000000473686f7000000020e8484e49abf31b6621d38b846cf551e5f82d1397c2637ac8d6f51ab3eb517879	2026-12-29 02:01:02.604766+00	text/x-name	\\x6d697865645f6e6f6e652e73686f72742e31
10	\\x0400000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878310000006f797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979000000204b0ef9ef76bc48abf971bfd436335ad04a646b13fecbbe9e38d96c25610d7b1d	2026-12-29 02:01:02.725917+00	text/x-name	\\x6d697865645f6e6f6e652e3234332e31
10	\\x05a49df62fd134e7d69b3e1246fc36ba3b92f5f7a5cd64786a7012c0339d9fe7bb	2026-12-29 02:01:02.852295+00	text/x-name	\\x6d697865645f6e6f6e652e3234342e31
10	\\x051918f64e9181db2d0aa8529a1797c1d4150735cc95cd4f2b92588068ad99050d	2026-12-29 02:01:02.979229+00	text/x-name	\\x6d697865645f6e6f6e652e3234392e31
10	\\x055bf315e37f1f634d3a727b824f53ae5429496c834b41d4a99be0f667bc64db7a	2026-12-29 02:01:03.104881+00	text/x-name	\\x6d697865645f6e6f6e652e3235302e31
14	\\x06c68ee8543da2c19d0bde3e3e2813b6f6c15405a34e83c14a60247ce76e2be857	2026-12-29 02:01:03.384656+00	text/x-name	\\x626f64795f626f64792e626f64792e31
13	\\x0609c85a9dbea37c918d0e212bc24571f437e3f7ef43cb35206d2e8e99aa94b054	2026-12-29 02:01:03.502096+00	text/x-name	\\x626f64795f6669656c64732e626f64792e31
15	\\x062112d2eed2831a1594c22df386ad818286b25444a1e8d8bcc5c36074e64a1fb5	2026-12-29 02:01:03.691496+00	text/x-name	\\x626f64795f6e6f6e652e626f64792e31
16	\\x016b2d3131	2026-12-29 02:01:03.957386+00	text/x-name	\\x6d697373696e675f626f64792e676976656e2e31
16	\\x06e16d89043846d26ac1d0fb097a7130a7343d1e45fd3bc198df5e8b03c2a7e94c	2026-12-29 02:01:04.082288+00	text/x-name	\\x6d697373696e675f626f64792e626f64792e31
17	\\x016b2d3131	2026-12-29 02:01:04.213738+00	text/x-name	\\x6d697373696e675f6669656c64732e676976656e2e31
17	\\x06eaca3a11a0262c627b49e9d12d09c363737161e86fefe53c7f9291e4003d412c	2026-12-29 02:01:04.405017+00	text/x-name	\\x6d697373696e675f6669656c64732e626f64792e31
18	\\x016b2d3131	2026-12-29 02:01:04.535585+00	text/x-name	\\x6d697373696e675f6e6f6e652e676976656e2e31
18	\\x06c0a8356af517cb9282ca52e4dcb1f6a1768a10d14df85bf2d1ae5f48a1a89000	2026-12-29 02:01:04.660122+00	text/x-name	\\x6d697373696e675f6e6f6e652e626f64792e31
19	\\x017374617465732e646f6e65	2026-12-29 02:01:04.870727+00	text/x-name	\\x7374617465732e646f6e65
25	\\x016b6565705f31642e646f6e65	2026-12-29 02:01:08.372069+00	text/x-name	\\x6b6565705f31642e646f6e65
26	\\x016b6565705f3330642e646f6e65	2026-12-29 02:01:08.428329+00	text/x-name	\\x6b6565705f3330642e646f6e65
24	\\x016b6565705f666f72657665722e646f6e65	2026-12-29 02:01:08.490769+00	text/x-name	\\x6b6565705f666f72657665722e646f6e65
27	\\x01646561642e646f6e65	2026-12-29 02:01:08.659434+00	text/x-name	\\x646561642e646f6e65
28	\\x01646561645f6f776e2e646f6e65	2026-12-29 02:01:08.818218+00	text/x-name	\\x646561645f6f776e2e646f6e65
29	\\x0172656e616d65642e646f6e65	2026-12-29 02:01:09.113184+00	text/x-name	\\x72656e616d65642e646f6e65
29	\\x0172656e616d65642e6c61746572	2026-12-29 02:01:09.439856+00	text/x-name	\\x72656e616d65642e6c61746572
30	\\x016c6566742e646f6e65	2026-12-29 02:01:09.488894+00	text/x-name	\\x6c6566742e646f6e65
30	\\x0172696768742e646f6e65	2026-12-29 02:01:09.679682+00	text/x-name	\\x72696768742e646f6e65
33	\\x016f7574736964652e646f6e65	2026-12-29 02:01:11.450518+00	text/x-name	\\x6f7574736964652e646f6e65
37	\\x0176657273696f6e732e35	2026-12-29 02:01:12.325853+00	text/x-name	\\x76657273696f6e732e35
39	\\x017061757365642e646f6e65	2026-12-29 02:01:12.853512+00	text/x-name	\\x7061757365642e646f6e65
41	\\x016b2d31	2026-12-29 02:01:13.068007+00		\\x6b2d31
41	\\x020f8fad5bd9cb469fa16570867728950e	2026-12-29 02:01:13.070203+00		\\x30663866616435622d643963622d343639662d613136352d373038363737323839353065
41	\\x0385e62acd750c4eb56b7b6a1d66dca5bfaac5f062608a1a893410d0288936c09a	2026-12-29 02:01:13.070985+00		\\x78787878787878787878787878787878787878787878787878787878787878787878787878787878
41	\\x016772c3bc6e2c205c	2026-12-29 02:01:13.071614+00		\\x6772c3bc6e2c205c
42	\\x0161736b65642e646f6e65	2026-12-29 02:01:13.153473+00	text/x-name	\\x61736b65642e646f6e65
45	\\x01726f757465642e7368617265642e646f6e65	2026-12-29 02:01:14.677285+00	text/x-name	\\x726f757465642e7368617265642e646f6e65
45	\\x04000000036f776e0000000f726f757465642e6f776e2e646f6e65	2026-12-29 02:01:14.821748+00	text/x-name	\\x726f757465642e6f776e2e646f6e65
53	\\x01666f726d65722e646f6e65	2026-12-29 02:01:26.419987+00	text/x-name	\\x666f726d65722e646f6e65
54	\\x0166726565642e646f6e65	2026-12-29 02:01:30.627838+00	text/x-name	\\x66726565642e646f6e65
\.

COPY messaging.room (filler) FROM stdin;
\.

COPY messaging.started (consumer, key, fingerprint, count, life, at) FROM stdin;
31	\\x01656e6465642e68616e67	\\x230de0a590d86dea22ece399de271dcbff	3	1052828324517477737	2026-12-29 02:01:10.378847+00
\.

COPY messaging.stream (consumer, queue, next_offset, mark, marked_at, start_at) FROM stdin;
38	stream	3	-1674245436310150420	3	1970-01-01 00:00:00+00
56	from_end	0	\N	\N	2026-12-29 02:01:35.686789+00
57	from_time	0	\N	\N	2020-01-01 00:00:00+00
\.

SELECT pg_catalog.setval('messaging.action_id_seq', 12, true);

SELECT pg_catalog.setval('messaging.consumer_id_seq', 57, true);

SELECT pg_catalog.setval('messaging.outbox_delayed_id_seq', 3, true);

SELECT pg_catalog.setval('messaging.outbox_id_seq', 10, true);

SELECT pg_catalog.setval('messaging.parked_id_seq', 148, true);

SELECT pg_catalog.setval('messaging.parked_token', 314, true);

ALTER TABLE ONLY messaging.action
    ADD CONSTRAINT action_pkey PRIMARY KEY (id);

ALTER TABLE ONLY messaging.consumer_entry
    ADD CONSTRAINT consumer_entry_pkey PRIMARY KEY (consumer, entry);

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

ALTER TABLE ONLY messaging.result
    ADD CONSTRAINT result_pkey PRIMARY KEY (consumer, key);

ALTER TABLE ONLY messaging.started
    ADD CONSTRAINT started_pkey PRIMARY KEY (consumer, key, fingerprint);

ALTER TABLE ONLY messaging.stream
    ADD CONSTRAINT stream_pkey PRIMARY KEY (consumer, queue);

CREATE INDEX action_names ON messaging.action USING btree (id) WHERE (action = ANY (ARRAY['rename'::text, 'accept'::text]));

CREATE INDEX outbox_due ON messaging.outbox USING btree (broker, next_at, id);

CREATE INDEX outbox_order ON messaging.outbox USING btree (broker, order_key, id) WHERE (order_key IS NOT NULL);

CREATE UNIQUE INDEX outbox_parked ON messaging.outbox USING btree (parked) WHERE (parked IS NOT NULL);

CREATE INDEX outbox_refused ON messaging.outbox USING btree (broker, created_at) WHERE (attempts > 0);

CREATE INDEX outbox_untried ON messaging.outbox USING btree (broker, (((((((hashtext(exchange) # (is_answer)::integer) & 1048575))::bigint << 40) + (((COALESCE(hashtext(routing_key), 0) & 1048575))::bigint << 20)) + (COALESCE((hashtext(order_key) | 1), 0) & 1048575))), id) WHERE (attempts = 0);

CREATE INDEX parked_counted ON messaging.parked USING btree (consumer, state) WHERE ((state <> 'discarded'::text) AND ((state <> 'waiting'::text) OR (reason <> 'not_before'::text)));

CREATE INDEX parked_delayed ON messaging.parked USING btree (consumer) WHERE ((state = 'waiting'::text) AND (reason = 'not_before'::text));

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

ALTER TABLE ONLY messaging.consumer_entry
    ADD CONSTRAINT consumer_entry_consumer_fkey FOREIGN KEY (consumer) REFERENCES messaging.consumer(id);

ALTER TABLE ONLY messaging.outbox
    ADD CONSTRAINT outbox_parked_fkey FOREIGN KEY (parked) REFERENCES messaging.parked(id) ON DELETE CASCADE;

ALTER TABLE ONLY messaging.parked_chunk
    ADD CONSTRAINT parked_chunk_parked_fkey FOREIGN KEY (parked) REFERENCES messaging.parked(id) ON DELETE CASCADE;

ALTER TABLE ONLY messaging.parked
    ADD CONSTRAINT parked_consumer_fkey FOREIGN KEY (consumer) REFERENCES messaging.consumer(id);

ALTER TABLE ONLY messaging.result
    ADD CONSTRAINT result_consumer_key_fkey FOREIGN KEY (consumer, key) REFERENCES messaging.inbox(consumer, key) ON DELETE CASCADE;

