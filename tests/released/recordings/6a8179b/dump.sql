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

CREATE SCHEMA inboxd;

CREATE FUNCTION inboxd.accept_consumer(p_identity text, p_entry text, p_vhost text, p_queue text, p_key_rule text, p_fingerprint_rule text) RETURNS void
    LANGUAGE plpgsql
    AS $$
DECLARE
  c integer;
BEGIN
  INSERT INTO "inboxd".consumer (identity, key_rule, fingerprint_rule)
  VALUES (p_identity, p_key_rule, p_fingerprint_rule)
  ON CONFLICT (identity) DO UPDATE
    SET key_rule = excluded.key_rule, fingerprint_rule = excluded.fingerprint_rule,
        accepted_at = clock_timestamp()
  RETURNING id INTO c;
  INSERT INTO "inboxd".consumer_entry (consumer, entry, vhost, queue)
  VALUES (c, p_entry, p_vhost, p_queue)
  ON CONFLICT (consumer, entry) DO UPDATE SET vhost = excluded.vhost, queue = excluded.queue;
END $$;

CREATE FUNCTION inboxd.adopt_key(p_parked bigint, p_token bigint, p_key bytea, p_fingerprint bytea) RETURNS text
    LANGUAGE plpgsql
    AS $$
DECLARE
  r       "inboxd".parked;
  v_other bigint;
  v_taken boolean;
BEGIN
  SELECT * INTO r FROM "inboxd".parked x
  WHERE x.id = p_parked AND x.state = 'waiting' AND x.token = p_token FOR UPDATE;
  IF NOT FOUND THEN
    RETURN 'dropped';
  ELSIF NOT pg_try_advisory_xact_lock("inboxd".key_lock(r.consumer, p_key)) THEN
    RETURN 'busy';
  END IF;
  v_taken := "inboxd".is_key_taken(r.consumer, p_key, p_fingerprint);
  SELECT x.id INTO v_other FROM "inboxd".parked x
  WHERE x.consumer = r.consumer AND x.key = p_key AND x.fingerprint = p_fingerprint;
  IF FOUND THEN
    DELETE FROM "inboxd".parked x WHERE x.id = p_parked;
    UPDATE "inboxd".parked x
    SET state = 'mismatch', reason = 'mismatch', detail = 'the key is known with other content',
        token = nextval('"inboxd".parked_token'), changed_at = clock_timestamp()
    WHERE x.id = v_other AND x.state = 'discarded' AND v_taken;
    IF FOUND THEN
      RETURN 'mismatch';
    END IF;
    UPDATE "inboxd".parked x
    SET state = 'waiting', attempts = 0, crashes = 0, next_at = clock_timestamp(),
        token = nextval('"inboxd".parked_token'), changed_at = clock_timestamp()
    WHERE x.id = v_other AND x.state IN ('failed', 'discarded');
    RETURN 'present';
  ELSIF v_taken THEN
    UPDATE "inboxd".parked x
    SET state = 'mismatch', reason = 'mismatch', detail = 'the key is known with other content',
        next_at = NULL, key = p_key, fingerprint = p_fingerprint,
        token = nextval('"inboxd".parked_token'), changed_at = clock_timestamp()
    WHERE x.id = p_parked;
    RETURN 'mismatch';
  END IF;
  UPDATE "inboxd".parked x SET key = p_key, fingerprint = p_fingerprint WHERE x.id = p_parked;
  RETURN 'adopted';
END $$;

CREATE FUNCTION inboxd.catch_up() RETURNS void
    LANGUAGE plpgsql
    AS $$
BEGIN
  IF current_setting('synchronous_standby_names') <> '' THEN
    PERFORM pg_logical_emit_message(true, 'inboxd', '');
  END IF;
END $$;

CREATE FUNCTION inboxd.count_crash(p_parked bigint, p_token bigint, p_reason text, p_detail text, p_attempts_max integer, p_crashes_max integer, p_delay_ms bigint) RETURNS text
    LANGUAGE plpgsql
    AS $$
DECLARE
  r        "inboxd".parked;
  v_failed boolean;
BEGIN
  SELECT * INTO r FROM "inboxd".parked x WHERE x.id = p_parked;
  IF NOT FOUND THEN
    RETURN 'dropped';
  END IF;
  IF NOT pg_try_advisory_xact_lock(
    "inboxd".key_lock(r.consumer, coalesce(r.key, r.fingerprint))) THEN
    RETURN 'busy';
  END IF;
  -- Without a key nothing but the row itself is held: by the dead session, or by an operator.
  SELECT * INTO r FROM "inboxd".parked x
  WHERE x.id = p_parked AND x.state = 'waiting' AND x.token = p_token FOR UPDATE SKIP LOCKED;
  IF NOT FOUND THEN
    RETURN CASE WHEN EXISTS (
      SELECT FROM "inboxd".parked x
      WHERE x.id = p_parked AND x.state = 'waiting' AND x.token = p_token)
      THEN 'busy' ELSE 'dropped' END;
  END IF;
  v_failed := r.crashes + 1 >= p_crashes_max OR r.attempts >= p_attempts_max;
  UPDATE "inboxd".parked x
  SET state = CASE WHEN v_failed THEN 'failed' ELSE 'waiting' END,
      next_at = CASE WHEN NOT v_failed
        THEN clock_timestamp() + p_delay_ms * interval '1 millisecond' END,
      crashes = r.crashes + 1, losses = 0, reason = p_reason, detail = p_detail,
      token = nextval('"inboxd".parked_token'), changed_at = clock_timestamp()
  WHERE x.id = p_parked;
  RETURN CASE WHEN v_failed THEN 'failed' ELSE 'waiting' END;
END $$;

CREATE FUNCTION inboxd.fingerprints_differ(a bytea, b bytea) RETURNS boolean
    LANGUAGE sql IMMUTABLE
    AS $$
  SELECT a <> b AND length(a) = length(b) AND length(a) > 1 AND
    CASE get_byte(a, 0)
      WHEN 1 THEN get_byte(b, 0) = 1 AND length(a) = 17
      WHEN 2 THEN substr(a, 1, 3) = substr(b, 1, 3) AND length(a) = 19
      ELSE false
    END
$$;

CREATE FUNCTION inboxd.forget_old(p_identity text, p_keep interval, p_from timestamp with time zone DEFAULT '-infinity'::timestamp with time zone, p_most integer DEFAULT 500, OUT forgotten bigint, OUT next_from timestamp with time zone) RETURNS record
    LANGUAGE plpgsql
    AS $$
DECLARE
  v_consumer integer;
  v_before   timestamptz := now() - p_keep;
  v_keys     bytea[];
BEGIN
  IF NOT pg_try_advisory_xact_lock(
    hashtext('inboxd.forget_old'), '"inboxd".inbox'::regclass::integer) THEN
    RETURN;
  END IF;
  -- What a crash of the server takes back is simply done again.
  PERFORM set_config('synchronous_commit', 'off', true);
  SELECT x.id INTO v_consumer FROM "inboxd".consumer x WHERE x.identity = p_identity;
  SELECT array_agg(o.key), CASE WHEN count(*) = p_most THEN max(o.at) END INTO v_keys, next_from
  FROM (
    SELECT x.key, x.at FROM "inboxd".inbox x
    WHERE x.consumer = v_consumer AND x.at >= p_from AND x.at < v_before AND NOT EXISTS (
      SELECT FROM "inboxd".parked p WHERE p.consumer = x.consumer AND p.key = x.key)
    ORDER BY x.at LIMIT p_most FOR UPDATE OF x SKIP LOCKED) o;
  -- Their locks first, and then another look, younger than these: a copy may have been parked meanwhile.
  v_keys := ARRAY(
    SELECT k.key FROM unnest(v_keys) AS k (key)
    WHERE pg_try_advisory_xact_lock("inboxd".key_lock(v_consumer, k.key)));
  DELETE FROM "inboxd".inbox x
  WHERE x.consumer = v_consumer AND x.key = ANY (v_keys) AND NOT EXISTS (
    SELECT FROM "inboxd".parked p WHERE p.consumer = x.consumer AND p.key = x.key);
  GET DIAGNOSTICS forgotten = ROW_COUNT;
  IF forgotten = 0 THEN
    next_from := NULL;
  END IF;
END $$;

CREATE FUNCTION inboxd.give_back(p_parked bigint, p_token bigint, p_delay_ms bigint, p_lost boolean) RETURNS void
    LANGUAGE sql
    AS $$
  UPDATE "inboxd".parked
  SET attempts = greatest(attempts - 1, 0), losses = losses + p_lost::integer,
      next_at = clock_timestamp() + p_delay_ms * interval '1 millisecond',
      token = nextval('"inboxd".parked_token'), changed_at = clock_timestamp()
  WHERE id = p_parked AND state = 'waiting' AND token = p_token
$$;

CREATE FUNCTION inboxd.guard_check() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
  IF current_setting('inboxd.commit', true) IS DISTINCT FROM NEW.tx THEN
    RAISE EXCEPTION 'only inboxd ends this transaction'
      USING ERRCODE = 'invalid_transaction_termination',
            HINT = 'return from the handler instead of calling COMMIT';
  END IF;
  RETURN NULL;
END $$;

CREATE FUNCTION inboxd.is_key_taken(p_consumer integer, p_key bytea, p_fingerprint bytea) RETURNS boolean
    LANGUAGE sql STABLE
    AS $$
  SELECT EXISTS (
    SELECT FROM "inboxd".inbox x
    WHERE x.consumer = p_consumer AND x.key = p_key
      AND "inboxd".fingerprints_differ(x.fingerprint, p_fingerprint)
  ) OR EXISTS (
    SELECT FROM "inboxd".parked x
    WHERE x.consumer = p_consumer AND x.key = p_key AND x.fingerprint <> p_fingerprint
      AND x.state <> 'discarded')
$$;

CREATE FUNCTION inboxd.key_lock(p_consumer integer, p_key bytea) RETURNS bigint
    LANGUAGE sql IMMUTABLE
    AS $$
  SELECT ('x' || encode(substr(sha256(int4send(p_consumer) || p_key), 1, 8), 'hex'))::bit(64)::bigint
$$;

CREATE FUNCTION inboxd.key_text(p_key bytea) RETURNS text
    LANGUAGE plpgsql IMMUTABLE STRICT
    AS $_$
DECLARE
  v_kind  integer := CASE WHEN length(p_key) > 1 THEN get_byte(p_key, 0) ELSE 0 END;
  v_rest  bytea := substr(p_key, 2);
  v_parts bytea[] := '{}';
  v_texts text[] := '{}';
  v_none  text := '?' || regexp_replace(encode(p_key, 'hex'), '..', '\\x\&', 'g');
  v_utf8  boolean := current_setting('server_encoding') = 'UTF8';
  v_part  bytea;
  v_text  text;
  v_at    integer := 0;
  v_size  integer;
  v_long  integer;
  v_code  integer;
BEGIN
  IF v_kind IN (3, 5, 6) AND length(v_rest) = 32 THEN
    RETURN CASE v_kind WHEN 5 THEN 'list-' WHEN 6 THEN 'body-' ELSE '' END ||
      'sha256:' || encode(v_rest, 'hex');
  ELSIF v_kind = 2 AND length(v_rest) = 16 THEN
    RETURN encode(v_rest, 'hex')::uuid::text;
  ELSIF v_kind = 1 THEN
    v_parts := ARRAY[v_rest];
  ELSIF v_kind = 4 THEN
    WHILE v_at < length(v_rest) LOOP
      IF v_at + 2 > length(v_rest) THEN
        RETURN v_none;
      END IF;
      v_size := get_byte(v_rest, v_at) * 256 + get_byte(v_rest, v_at + 1);
      IF v_at + 2 + v_size > length(v_rest) THEN
        RETURN v_none;
      END IF;
      v_parts := v_parts || substr(v_rest, v_at + 3, v_size);
      v_at := v_at + 2 + v_size;
    END LOOP;
    IF cardinality(v_parts) < 2 THEN
      RETURN v_none;
    END IF;
  ELSE
    RETURN v_none;
  END IF;

  FOREACH v_part IN ARRAY v_parts LOOP
    v_text := encode(v_part, 'escape');
    IF v_text !~ '^([!-+\--[\]-~]([ -+\--[\]-~]*[!-+\--[\]-~])?)?$' THEN
      -- Not plain ASCII without comma, backslash and outer spaces: character by character.
      v_text := '';
      v_at := 0;
      WHILE v_at < length(v_part) LOOP
        v_code := get_byte(v_part, v_at);
        v_long := CASE WHEN v_code < 128 THEN 1 WHEN v_code BETWEEN 194 AND 223 THEN 2
          WHEN v_code BETWEEN 224 AND 239 THEN 3 WHEN v_code BETWEEN 240 AND 244 THEN 4 ELSE 0 END;
        v_code := CASE v_long WHEN 2 THEN v_code & 31 WHEN 3 THEN v_code & 15 WHEN 4 THEN v_code & 7
          ELSE v_code END;
        FOR i IN 1 .. v_long - 1 LOOP
          IF v_at + i >= length(v_part) OR (get_byte(v_part, v_at + i) & 192) <> 128 THEN
            v_long := 0;
            EXIT;
          END IF;
          v_code := v_code * 64 + (get_byte(v_part, v_at + i) & 63);
        END LOOP;
        IF v_long = 0 OR (v_long > 1 AND NOT v_utf8)
          OR v_code < (CASE v_long WHEN 3 THEN 2048 WHEN 4 THEN 65536 ELSE 0 END)
          OR v_code > 1114111 OR v_code BETWEEN 55296 AND 57343 THEN
          v_long := 1;
          v_code := -1;
        END IF;
        IF v_code < 0 OR (v_code = 32 AND (v_at = 0 OR v_at + 1 = length(v_part)))
          -- What nobody sees, or what moves its neighbours.
          OR v_code < 32 OR v_code BETWEEN 127 AND 160 OR v_code IN (173, 847, 1564, 1757, 1807, 5760)
          OR v_code BETWEEN 1536 AND 1541 OR v_code BETWEEN 4447 AND 4448
          OR v_code BETWEEN 6068 AND 6069 OR v_code BETWEEN 6155 AND 6159
          OR v_code BETWEEN 8192 AND 8207 OR v_code BETWEEN 8232 AND 8239
          OR v_code BETWEEN 8287 AND 8303 OR v_code IN (12288, 12644, 65279, 65440)
          OR v_code BETWEEN 57344 AND 63743 OR v_code BETWEEN 64976 AND 65007
          OR v_code BETWEEN 65024 AND 65039 OR v_code BETWEEN 65520 AND 65531
          OR v_code BETWEEN 65534 AND 65535 OR v_code >= 917504 THEN
          v_text := v_text || regexp_replace(
            encode(substr(v_part, v_at + 1, v_long), 'hex'), '..', '\\x\&', 'g');
        ELSE
          v_text := v_text || CASE WHEN v_code IN (44, 92) THEN '\' ELSE '' END || chr(v_code);
        END IF;
        v_at := v_at + v_long;
      END LOOP;
    END IF;
    v_texts := v_texts || v_text;
  END LOOP;
  IF v_kind = 1 AND v_texts[1] ~ '^([?]|(list-|body-)?sha256:)' THEN
    RETURN '\x' || to_hex(get_byte(v_rest, 0)) || substr(v_texts[1], 2);
  END IF;
  RETURN array_to_string(v_texts, ', ');
END $_$;

CREATE FUNCTION inboxd.outgoing_postponed(p_id bigint, p_token bigint, p_delay_ms bigint, p_error text) RETURNS void
    LANGUAGE sql
    AS $$
  UPDATE "inboxd".outgoing
  SET token = nextval('"inboxd".parked_token'), error = p_error,
      attempts = CASE WHEN p_delay_ms = 0 THEN greatest(attempts - 1, 0) ELSE attempts END,
      next_at = clock_timestamp() + p_delay_ms * interval '1 millisecond'
  WHERE id = p_id AND token = p_token
$$;

CREATE FUNCTION inboxd.outgoing_sent(p_id bigint, p_token bigint) RETURNS void
    LANGUAGE sql
    AS $$
  DELETE FROM "inboxd".outgoing WHERE id = p_id AND token = p_token
$$;

CREATE FUNCTION inboxd.park(p_consumer integer, p_entry text, p_key bytea, p_fingerprint bytea, p_lock bigint, p_state text, p_reason text, p_detail text, p_sqlstate text, p_attempts integer, p_crashes integer, p_delay_ms bigint, p_parked bigint, p_token bigint, p_queue text, p_exchange bytea, p_routing_key bytea, p_redelivered boolean, p_properties bytea, p_body bytea, p_body_size bigint, OUT outcome text, OUT id bigint) RETURNS record
    LANGUAGE plpgsql
    AS $$
DECLARE
  v_state  text := p_state;
  v_reason text := p_reason;
  v_detail text := p_detail;
  v_marker bytea;
  v_row    "inboxd".parked;
BEGIN
  IF NOT pg_try_advisory_xact_lock(p_lock) THEN
    outcome := 'busy';
    RETURN;
  END IF;

  IF p_parked IS NOT NULL THEN
    SELECT * INTO v_row FROM "inboxd".parked x
    WHERE x.id = p_parked AND x.state = 'waiting' AND x.token = p_token FOR UPDATE;
    IF NOT FOUND THEN
      outcome := 'dropped';
      RETURN;
    END IF;
  END IF;

  IF p_key IS NULL THEN
    -- One that waits without a key is to be processed whatever looks like it, and of what cannot be
    -- decoded too little is known to take one for another.
    IF p_parked IS NULL AND p_redelivered AND p_state <> 'waiting' AND p_reason <> 'undecodable' THEN
      SELECT * INTO v_row FROM "inboxd".parked x
      WHERE x.consumer = p_consumer AND x.key IS NULL AND x.fingerprint = p_fingerprint LIMIT 1;
      IF FOUND THEN
        PERFORM "inboxd".catch_up();
        outcome := 'present';
        RETURN;
      END IF;
    END IF;
  ELSE
    -- The insert decides, as in a claim; what it inserted is taken back.
    INSERT INTO "inboxd".inbox (consumer, key, fingerprint)
    VALUES (p_consumer, p_key, p_fingerprint) ON CONFLICT DO NOTHING;
    IF FOUND THEN
      DELETE FROM "inboxd".inbox x WHERE x.consumer = p_consumer AND x.key = p_key;
    ELSE
      SELECT x.fingerprint INTO STRICT v_marker FROM "inboxd".inbox x
      WHERE x.consumer = p_consumer AND x.key = p_key;
    END IF;

    IF v_marker IS NOT NULL AND NOT "inboxd".fingerprints_differ(v_marker, p_fingerprint) THEN
      DELETE FROM "inboxd".parked x WHERE x.id = p_parked;
      PERFORM "inboxd".catch_up();
      outcome := 'duplicate';
      RETURN;
    END IF;

    IF p_parked IS NULL THEN
      SELECT * INTO v_row FROM "inboxd".parked x
      WHERE x.consumer = p_consumer AND x.key = p_key AND x.fingerprint = p_fingerprint;
      IF FOUND THEN
        IF p_state IS NULL AND NOT p_redelivered AND v_row.state = 'discarded'
          AND "inboxd".is_key_taken(p_consumer, p_key, p_fingerprint) THEN
          UPDATE "inboxd".parked x
          SET state = 'mismatch', reason = 'mismatch', detail = 'the key is known with other content',
              token = nextval('"inboxd".parked_token'), changed_at = clock_timestamp()
          WHERE x.id = v_row.id;
          outcome := 'mismatch';
        ELSIF p_state IS NULL AND v_marker IS NULL AND NOT p_redelivered
          AND v_row.state IN ('failed', 'discarded') THEN
          -- Somebody sent it again on purpose: it gets a fresh budget.
          UPDATE "inboxd".parked x
          SET state = 'waiting', attempts = 0, crashes = 0, next_at = clock_timestamp(),
              token = nextval('"inboxd".parked_token'), changed_at = clock_timestamp()
          WHERE x.id = v_row.id;
          outcome := 'revived';
        ELSE
          PERFORM "inboxd".catch_up();
          outcome := 'present';
        END IF;
        id := v_row.id;
        RETURN;
      END IF;
      IF "inboxd".is_key_taken(p_consumer, p_key, p_fingerprint) THEN
        v_state := 'mismatch';
      END IF;
    ELSIF v_marker IS NOT NULL THEN
      v_state := 'mismatch';
    END IF;
  END IF;

  IF v_state IS NULL THEN
    outcome := 'again';
    RETURN;
  END IF;
  IF v_state = 'mismatch' THEN
    v_reason := 'mismatch';
    v_detail := 'the key is known with other content';
  END IF;

  IF p_parked IS NULL THEN
    INSERT INTO "inboxd".parked (consumer, entry, state, reason, detail, sqlstate, attempts, crashes,
      next_at, key, fingerprint, queue, exchange, routing_key, redelivered, properties, body,
      body_size)
    VALUES (p_consumer, p_entry, v_state, v_reason, v_detail, p_sqlstate, p_attempts, p_crashes,
      CASE WHEN v_state = 'waiting'
        THEN clock_timestamp() + p_delay_ms * interval '1 millisecond' END,
      p_key, p_fingerprint, p_queue, p_exchange, p_routing_key, p_redelivered, p_properties,
      p_body, p_body_size)
    RETURNING parked.id INTO id;
  ELSE
    UPDATE "inboxd".parked x
    SET state = v_state, reason = v_reason, detail = v_detail, sqlstate = p_sqlstate,
        attempts = p_attempts, crashes = p_crashes, losses = 0,
        next_at = CASE WHEN v_state = 'waiting'
          THEN clock_timestamp() + p_delay_ms * interval '1 millisecond' END,
        token = nextval('"inboxd".parked_token'), changed_at = clock_timestamp()
    WHERE x.id = p_parked;
    id := p_parked;
  END IF;
  outcome := CASE WHEN v_state = 'mismatch' THEN 'mismatch' ELSE 'parked' END;
END $$;

CREATE FUNCTION inboxd.parked_absent(p_id bigint) RETURNS text
    LANGUAGE sql STABLE
    AS $$
  SELECT CASE WHEN EXISTS (SELECT FROM "inboxd".parked x WHERE x.id = p_id)
    THEN 'it is in a worker''s hand at this moment: try again'
    ELSE 'no such message is parked' END
$$;

CREATE FUNCTION inboxd.parked_body(p_parked bigint) RETURNS bytea
    LANGUAGE sql
    AS $$
  SELECT coalesce(x.body,
    (SELECT string_agg(c.data, ''::bytea ORDER BY c.seq)
     FROM "inboxd".parked_chunk c WHERE c.parked = x.id), ''::bytea)
  FROM "inboxd".parked x WHERE x.id = p_parked
$$;

CREATE FUNCTION inboxd.parked_discard(p_id bigint) RETURNS text
    LANGUAGE plpgsql
    AS $$
BEGIN
  PERFORM FROM "inboxd".parked x WHERE x.id = p_id FOR UPDATE SKIP LOCKED;
  IF NOT FOUND THEN
    RETURN "inboxd".parked_absent(p_id);
  END IF;
  UPDATE "inboxd".parked x
  SET state = 'discarded', next_at = NULL, token = nextval('"inboxd".parked_token'),
      changed_at = clock_timestamp()
  WHERE x.id = p_id AND x.state <> 'discarded';
  RETURN CASE WHEN NOT FOUND THEN 'it is discarded already' END;
END $$;

CREATE FUNCTION inboxd.parked_restore(p_id bigint) RETURNS text
    LANGUAGE plpgsql
    AS $$
DECLARE
  r "inboxd".parked;
BEGIN
  SELECT * INTO r FROM "inboxd".parked x WHERE x.id = p_id FOR UPDATE SKIP LOCKED;
  IF NOT FOUND OR NOT pg_try_advisory_xact_lock("inboxd".key_lock(r.consumer, r.key)) THEN
    RETURN "inboxd".parked_absent(p_id);
  ELSIF r.state <> 'discarded' THEN
    RETURN 'it is not discarded';
  ELSIF "inboxd".is_key_taken(r.consumer, r.key, r.fingerprint) THEN
    UPDATE "inboxd".parked x
    SET state = 'mismatch', reason = 'mismatch', detail = 'the key is known with other content',
        token = nextval('"inboxd".parked_token'), changed_at = clock_timestamp()
    WHERE x.id = p_id;
  ELSE
    UPDATE "inboxd".parked x
    SET state = 'failed', token = nextval('"inboxd".parked_token'), changed_at = clock_timestamp()
    WHERE x.id = p_id;
  END IF;
  RETURN NULL;
END $$;

CREATE FUNCTION inboxd.parked_retry(p_id bigint) RETURNS text
    LANGUAGE plpgsql
    AS $$
DECLARE
  r "inboxd".parked;
BEGIN
  SELECT * INTO r FROM "inboxd".parked x WHERE x.id = p_id FOR UPDATE SKIP LOCKED;
  IF NOT FOUND THEN
    RETURN "inboxd".parked_absent(p_id);
  ELSIF r.state = 'mismatch' THEN
    RETURN 'its key is taken by other content: discard it, or have it sent under a key of its own';
  ELSIF r.state = 'discarded' THEN
    RETURN 'it is discarded: restore it first';
  ELSIF r.state NOT IN ('failed', 'waiting') THEN
    RETURN format('it is %s', r.state);
  ELSIF r.reason = 'undecodable' THEN
    RETURN 'its content is not here: it was never readable';
  END IF;
  UPDATE "inboxd".parked x
  SET state = 'waiting', next_at = clock_timestamp(),
      attempts = CASE r.state WHEN 'failed' THEN 0 ELSE r.attempts END,
      crashes = CASE r.state WHEN 'failed' THEN 0 ELSE r.crashes END,
      token = nextval('"inboxd".parked_token'), changed_at = clock_timestamp()
  WHERE x.id = p_id;
  RETURN NULL;
END $$;

CREATE FUNCTION inboxd.register(p_identity text, p_entry text, p_vhost text, p_queue text, p_key_rule text, p_fingerprint_rule text, p_dead_letter_exchange text DEFAULT NULL::text, p_dead_letter_routing_key text DEFAULT NULL::text, OUT consumer integer, OUT refused text) RETURNS record
    LANGUAGE plpgsql
    AS $$
DECLARE
  c "inboxd".consumer;
  e "inboxd".consumer_entry;
BEGIN
  SELECT * INTO c FROM "inboxd".consumer x WHERE x.identity = p_identity;
  IF NOT FOUND THEN
    INSERT INTO "inboxd".consumer (identity, key_rule, fingerprint_rule)
    VALUES (p_identity, p_key_rule, p_fingerprint_rule) ON CONFLICT DO NOTHING;
    SELECT * INTO STRICT c FROM "inboxd".consumer x WHERE x.identity = p_identity;
  END IF;
  consumer := c.id;
  IF c.key_rule <> p_key_rule THEN
    refused := format('its keys were made by %L and would now be made by %L',
      c.key_rule, p_key_rule);
    RETURN;
  ELSIF c.fingerprint_rule <> p_fingerprint_rule THEN
    refused := format('its fingerprints were made by %L and would now be made by %L',
      c.fingerprint_rule, p_fingerprint_rule);
    RETURN;
  END IF;
  SELECT * INTO e FROM "inboxd".consumer_entry x WHERE x.consumer = c.id AND x.entry = p_entry;
  IF NOT FOUND THEN
    INSERT INTO "inboxd".consumer_entry (consumer, entry, vhost, queue)
    VALUES (c.id, p_entry, p_vhost, p_queue) ON CONFLICT DO NOTHING;
    SELECT * INTO STRICT e FROM "inboxd".consumer_entry x
    WHERE x.consumer = c.id AND x.entry = p_entry;
  END IF;
  IF (e.vhost, e.queue) <> (p_vhost, p_queue) THEN
    refused := format('it consumed queue %L of vhost %L and would now consume queue %L of vhost %L',
      e.queue, e.vhost, p_queue, p_vhost);
  ELSIF (e.dead_letter_exchange, e.dead_letter_routing_key)
    IS DISTINCT FROM (p_dead_letter_exchange, p_dead_letter_routing_key) THEN
    UPDATE "inboxd".consumer_entry x
    SET dead_letter_exchange = p_dead_letter_exchange,
        dead_letter_routing_key = p_dead_letter_routing_key
    WHERE x.consumer = c.id AND x.entry = p_entry;
  END IF;
END $$;

CREATE FUNCTION inboxd.schema_serves(p_version integer) RETURNS boolean
    LANGUAGE sql IMMUTABLE
    AS $$ SELECT p_version >= 1 $$;

CREATE SEQUENCE inboxd.parked_token
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;


SET default_tablespace = '';

SET default_table_access_method = heap;

CREATE TABLE inboxd.parked (
    id bigint NOT NULL,
    consumer integer NOT NULL,
    entry text NOT NULL,
    state text NOT NULL,
    reason text NOT NULL,
    detail text DEFAULT ''::text NOT NULL,
    sqlstate text DEFAULT ''::text NOT NULL,
    attempts integer DEFAULT 0 NOT NULL,
    crashes integer DEFAULT 0 NOT NULL,
    losses integer DEFAULT 0 NOT NULL,
    next_at timestamp with time zone,
    token bigint DEFAULT nextval('inboxd.parked_token'::regclass) NOT NULL,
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
    CONSTRAINT parked_check CHECK (((state = 'waiting'::text) = (next_at IS NOT NULL))),
    CONSTRAINT parked_state_check CHECK ((state = ANY (ARRAY['waiting'::text, 'failed'::text, 'mismatch'::text, 'unresolved'::text, 'discarded'::text])))
);

COMMENT ON COLUMN inboxd.parked.reason IS 'mismatch, no_key, unusable_key, too_large, undecodable, rejected, sql_error, retry, broken, crashed, timed_out, redelivered';

COMMENT ON COLUMN inboxd.parked.losses IS 'sessions that were lost while it ran, since a run was counted last: too many of them are a crash';

COMMENT ON COLUMN inboxd.parked.token IS 'changes whenever the row is taken or changed: work begun under an older one is void';

COMMENT ON COLUMN inboxd.parked.run_token IS 'the token under which it was last taken; as long as it is the token, nobody has said how that run ended';

COMMENT ON COLUMN inboxd.parked.key IS 'as in inbox; NULL where the message had none that could be used';

COMMENT ON COLUMN inboxd.parked.fingerprint IS 'as in inbox; without a key: SHA-256 over exchange, routing key, properties (but for headers in which a broker counts deliveries) and body';

COMMENT ON COLUMN inboxd.parked.properties IS 'property flags and list in the wire form of AMQP 0-9-1: every type and byte as published';

COMMENT ON COLUMN inboxd.parked.body IS 'NULL: in parked_chunk, piece by piece';

CREATE FUNCTION inboxd.take_due(p_consumer integer, p_entry text, p_attempts_max integer, p_crashes_max integer, p_lease_ms bigint, p_body_max bigint) RETURNS SETOF inboxd.parked
    LANGUAGE plpgsql
    AS $$
DECLARE
  r        "inboxd".parked;
  v_marker bytea;
  v_silent boolean;
  v_token  bigint;
BEGIN
  FOR r IN
    SELECT * FROM "inboxd".parked x
    WHERE x.consumer = p_consumer AND x.state = 'waiting' AND x.next_at <= clock_timestamp()
    ORDER BY x.next_at LIMIT 20 FOR UPDATE SKIP LOCKED
  LOOP
    CONTINUE WHEN NOT pg_try_advisory_xact_lock(
      "inboxd".key_lock(p_consumer, coalesce(r.key, r.fingerprint)));
    v_marker := NULL;
    IF r.key IS NOT NULL THEN
      SELECT x.fingerprint INTO v_marker FROM "inboxd".inbox x
      WHERE x.consumer = p_consumer AND x.key = r.key;
    END IF;
    IF v_marker IS NOT NULL AND NOT "inboxd".fingerprints_differ(v_marker, r.fingerprint) THEN
      DELETE FROM "inboxd".parked x WHERE x.id = r.id;
    ELSIF v_marker IS NOT NULL THEN
      RETURN QUERY
      UPDATE "inboxd".parked x
      SET state = 'mismatch', reason = 'mismatch', detail = 'the key is known with other content',
          next_at = NULL, token = nextval('"inboxd".parked_token'), changed_at = clock_timestamp()
      WHERE x.id = r.id
      RETURNING x.*;
    ELSIF r.attempts >= p_attempts_max OR r.crashes >= p_crashes_max THEN
      -- Taken and not answered: the last run ended with everybody who could tell.  Else it waited under a
      -- configuration that gave it more.
      v_silent := r.run_token IS NOT DISTINCT FROM r.token;
      RETURN QUERY
      UPDATE "inboxd".parked x
      SET state = 'failed', entry = p_entry,
          reason = CASE WHEN v_silent THEN 'crashed' ELSE r.reason END,
          detail = CASE WHEN v_silent
            THEN 'the last run ended without a word: its process, or the whole daemon, was gone'
            ELSE format('it has no runs left (runs %s of %s, crashes %s of %s); before: %s',
              r.attempts, p_attempts_max, r.crashes, p_crashes_max, r.detail) END,
          next_at = NULL, token = nextval('"inboxd".parked_token'), changed_at = clock_timestamp()
      WHERE x.id = r.id
      RETURNING x.*;
    ELSIF r.body_size > p_body_max THEN
      RETURN QUERY
      UPDATE "inboxd".parked x
      SET state = 'failed', entry = p_entry, reason = 'too_large',
          detail = format('body of %s bytes is over max_message_bytes = %s', r.body_size, p_body_max),
          next_at = NULL, token = nextval('"inboxd".parked_token'), changed_at = clock_timestamp()
      WHERE x.id = r.id
      RETURNING x.*;
    ELSE
      v_token := nextval('"inboxd".parked_token');
      RETURN QUERY
      UPDATE "inboxd".parked x
      SET attempts = x.attempts + 1, entry = p_entry, token = v_token, run_token = v_token,
          next_at = clock_timestamp() + p_lease_ms * interval '1 millisecond',
          changed_at = clock_timestamp()
      WHERE x.id = r.id
      RETURNING x.*;
      RETURN;
    END IF;
  END LOOP;
END $$;

CREATE FUNCTION inboxd.take_outgoing(p_consumer integer, p_entry text, p_most integer, p_bytes bigint, p_lease_ms bigint, p_body_max bigint, OUT id bigint, OUT token bigint, OUT attempts integer, OUT exchange bytea, OUT routing_key bytea, OUT message inboxd.parked) RETURNS SETOF record
    LANGUAGE plpgsql
    AS $$
DECLARE
  r      record;
  v_left bigint := p_bytes;
BEGIN
  UPDATE "inboxd".outgoing o SET entry = p_entry
  WHERE o.id IN (
      SELECT l.id FROM "inboxd".outgoing l
      WHERE l.consumer = p_consumer AND l.next_at <= clock_timestamp() - interval '1 hour'
        AND l.entry <> p_entry
      ORDER BY l.next_at LIMIT p_most FOR UPDATE SKIP LOCKED)
    AND EXISTS (
      SELECT FROM "inboxd".consumer_entry e
      WHERE e.consumer = p_consumer AND e.entry = p_entry AND e.dead_letter_exchange IS NOT NULL);
  -- Without the messages themselves: the loop fetches, and a plan may sort, more rows than are taken.
  FOR r IN
    SELECT o.id, o.parked, convert_to(e.dead_letter_exchange, 'UTF8') AS exchange,
           coalesce(convert_to(e.dead_letter_routing_key, 'UTF8'), p.routing_key) AS routing_key
    FROM "inboxd".outgoing o
    JOIN "inboxd".consumer_entry e USING (consumer, entry)
    JOIN "inboxd".parked p ON p.id = o.parked
    WHERE o.consumer = p_consumer AND o.entry = p_entry AND o.next_at <= clock_timestamp()
      AND e.dead_letter_exchange IS NOT NULL
    ORDER BY o.next_at LIMIT p_most FOR UPDATE OF o SKIP LOCKED
  LOOP
    EXIT WHEN v_left <= 0;
    SELECT * INTO message FROM "inboxd".parked p WHERE p.id = r.parked;
    CONTINUE WHEN NOT FOUND;
    IF message.body_size > p_body_max THEN
      message.body := NULL;
    END IF;
    v_left := v_left - length(message.properties) - coalesce(length(message.body), 0);
    UPDATE "inboxd".outgoing o
    SET token = nextval('"inboxd".parked_token'), attempts = o.attempts + 1,
        next_at = clock_timestamp() + p_lease_ms * interval '1 millisecond'
    WHERE o.id = r.id
    RETURNING o.id, o.token, o.attempts INTO id, token, attempts;
    exchange := r.exchange;
    routing_key := r.routing_key;
    RETURN NEXT;
  END LOOP;
END $$;

CREATE FUNCTION inboxd.tell_failed() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
  IF NEW.state = 'failed' THEN
    INSERT INTO "inboxd".outgoing (consumer, entry, kind, parked)
    SELECT e.consumer, e.entry, 'dead_letter', NEW.id FROM "inboxd".consumer_entry e
    WHERE e.consumer = NEW.consumer AND e.entry = NEW.entry AND e.dead_letter_exchange IS NOT NULL;
  ELSE
    DELETE FROM "inboxd".outgoing o WHERE o.parked = NEW.id;
  END IF;
  RETURN NULL;
END $$;

CREATE TABLE inboxd.consumer (
    id integer NOT NULL,
    identity text NOT NULL,
    key_rule text NOT NULL,
    fingerprint_rule text NOT NULL,
    registered_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    accepted_at timestamp with time zone
);

COMMENT ON TABLE inboxd.consumer IS 'identities that keys belong to, with the rules their keys and fingerprints are made by';

CREATE TABLE inboxd.consumer_entry (
    consumer integer NOT NULL,
    entry text NOT NULL,
    vhost text NOT NULL,
    queue text NOT NULL,
    dead_letter_exchange text,
    dead_letter_routing_key text
);

COMMENT ON COLUMN inboxd.consumer_entry.dead_letter_exchange IS 'where a message goes that becomes failed, as configured when the entry was last started; NULL: nowhere';

COMMENT ON COLUMN inboxd.consumer_entry.dead_letter_routing_key IS 'NULL: the message''s own';

ALTER TABLE inboxd.consumer ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME inboxd.consumer_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE VIEW inboxd.consumer_view AS
 SELECT c.identity AS consumer,
    e.entry,
    e.vhost,
    e.queue,
    c.key_rule,
    c.fingerprint_rule,
    c.registered_at,
    c.accepted_at,
    e.dead_letter_exchange,
    e.dead_letter_routing_key
   FROM (inboxd.consumer c
     LEFT JOIN inboxd.consumer_entry e ON ((e.consumer = c.id)));

CREATE UNLOGGED TABLE inboxd.guard (
    backend integer NOT NULL,
    tx text NOT NULL
);

CREATE TABLE inboxd.inbox (
    at timestamp with time zone DEFAULT now() NOT NULL,
    consumer integer NOT NULL,
    key bytea NOT NULL,
    fingerprint bytea NOT NULL
)
WITH (autovacuum_vacuum_insert_scale_factor='0.05', autovacuum_vacuum_scale_factor='0.02');

COMMENT ON TABLE inboxd.inbox IS 'one row for each key whose work is committed';

COMMENT ON COLUMN inboxd.inbox.at IS 'when that work''s transaction began, by this server''s clock';

COMMENT ON COLUMN inboxd.inbox.key IS 'kind byte (1 as given, 2 UUID, 3 SHA-256 of a longer one, 4 list, 5 SHA-256 of a longer list, 6 SHA-256 of the body), then the key';

COMMENT ON COLUMN inboxd.inbox.fingerprint IS 'empty, or kind byte (1 body, 2 fields and two bytes of the rule), then 16 bytes of a SHA-256';

CREATE VIEW inboxd.inbox_view AS
 SELECT c.identity AS consumer,
    inboxd.key_text(i.key) AS key,
    i.at,
    encode(i.fingerprint, 'hex'::text) AS fingerprint
   FROM (inboxd.inbox i
     JOIN inboxd.consumer c ON ((c.id = i.consumer)));

CREATE TABLE inboxd.migration (
    version integer NOT NULL,
    name text NOT NULL,
    sha256 bytea NOT NULL,
    program text NOT NULL,
    applied_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    applied_by text DEFAULT CURRENT_USER NOT NULL
);

COMMENT ON TABLE inboxd.migration IS 'versions of the schema that were applied, and by which program';

CREATE TABLE inboxd.outgoing (
    id bigint NOT NULL,
    consumer integer NOT NULL,
    entry text NOT NULL,
    kind text NOT NULL,
    parked bigint NOT NULL,
    token bigint DEFAULT nextval('inboxd.parked_token'::regclass) NOT NULL,
    next_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    attempts integer DEFAULT 0 NOT NULL,
    error text DEFAULT ''::text NOT NULL,
    created_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    CONSTRAINT outgoing_kind_check CHECK ((kind = 'dead_letter'::text))
);

COMMENT ON TABLE inboxd.outgoing IS 'messages to be published by the daemons of their entry';

COMMENT ON COLUMN inboxd.outgoing.parked IS 'the message that a dead letter tells of: its body, its properties and its entry''s dead_letter_exchange are read when it is taken';

COMMENT ON COLUMN inboxd.outgoing.token IS 'changes whenever the row is taken: an outcome told under an older one is void';

COMMENT ON COLUMN inboxd.outgoing.error IS 'why the last attempt failed';

ALTER TABLE inboxd.outgoing ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME inboxd.outgoing_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE VIEW inboxd.outgoing_view AS
 SELECT o.id,
    c.identity AS consumer,
    o.entry,
    o.kind,
    o.parked,
    e.dead_letter_exchange AS exchange,
    COALESCE(e.dead_letter_routing_key, encode(p.routing_key, 'escape'::text)) AS routing_key,
    o.attempts,
    o.next_at,
    o.error,
    o.created_at
   FROM (((inboxd.outgoing o
     JOIN inboxd.consumer c ON ((c.id = o.consumer)))
     JOIN inboxd.consumer_entry e ON (((e.consumer = o.consumer) AND (e.entry = o.entry))))
     JOIN inboxd.parked p ON ((p.id = o.parked)));

CREATE TABLE inboxd.parked_chunk (
    parked bigint NOT NULL,
    seq integer NOT NULL,
    data bytea NOT NULL
);
ALTER TABLE ONLY inboxd.parked_chunk ALTER COLUMN data SET STORAGE EXTERNAL;

CREATE VIEW inboxd.parked_group_view AS
 SELECT c.identity AS consumer,
    p.state,
    p.reason,
    p.sqlstate,
    regexp_replace("left"(p.detail, 200), '[0-9]+'::text, 'N'::text, 'g'::text) AS detail,
    count(*) AS messages,
    min(p.parked_at) AS oldest,
    max(p.changed_at) AS newest,
    min(p.id) AS example
   FROM (inboxd.parked p
     JOIN inboxd.consumer c ON ((c.id = p.consumer)))
  GROUP BY c.identity, p.state, p.reason, p.sqlstate, (regexp_replace("left"(p.detail, 200), '[0-9]+'::text, 'N'::text, 'g'::text));

ALTER TABLE inboxd.parked ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME inboxd.parked_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE VIEW inboxd.parked_view AS
 SELECT p.id,
    c.identity AS consumer,
    p.entry,
    inboxd.key_text(p.key) AS key,
    p.state,
    p.reason,
    p.detail,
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
   FROM (inboxd.parked p
     JOIN inboxd.consumer c ON ((c.id = p.consumer)));

CREATE TABLE inboxd.result (
    consumer integer NOT NULL,
    key bytea NOT NULL,
    at timestamp with time zone DEFAULT now() NOT NULL,
    content_type text DEFAULT ''::text NOT NULL,
    data bytea NOT NULL
);

COPY inboxd.consumer (id, identity, key_rule, fingerprint_rule, registered_at, accepted_at) FROM stdin;
1	single_body	header:a	body	2026-12-26 11:38:00.873695+00	\N
2	single_fields	header:a	header:amount,header:absent	2026-12-26 11:38:00.930101+00	\N
3	single_none	header:a	none	2026-12-26 11:38:00.98241+00	\N
4	list_body	header:a,header:b	body	2026-12-26 11:38:06.26492+00	\N
5	list_fields	header:a,header:b	header:amount,header:absent	2026-12-26 11:38:06.333711+00	\N
6	list_none	header:a,header:b	none	2026-12-26 11:38:06.378473+00	\N
7	event_body	cloudevents	body	2026-12-26 11:38:12.350257+00	\N
8	event_fields	cloudevents	header:amount,header:absent	2026-12-26 11:38:12.385346+00	\N
9	event_none	cloudevents	none	2026-12-26 11:38:12.415418+00	\N
10	mixed_fields	header:a,header:b,body	header:amount,header:absent	2026-12-26 11:38:15.021271+00	\N
11	mixed_body	header:a,header:b,body	body	2026-12-26 11:38:15.110322+00	\N
12	mixed_none	header:a,header:b,body	none	2026-12-26 11:38:15.120751+00	\N
13	body_body	body	body	2026-12-26 11:38:19.241876+00	\N
14	body_fields	body	header:amount,header:absent	2026-12-26 11:38:19.277401+00	\N
15	body_none	body	none	2026-12-26 11:38:19.309595+00	\N
16	missing_body	header:a|missing=body	body	2026-12-26 11:38:21.20971+00	\N
17	missing_fields	header:a|missing=body	header:amount,header:absent	2026-12-26 11:38:21.273746+00	\N
18	missing_none	header:a|missing=body	none	2026-12-26 11:38:21.287196+00	\N
19	states	message_id	body	2026-12-26 11:38:23.302238+00	\N
20	hasty	message_id	body	2026-12-26 11:38:26.484653+00	\N
21	unkeyed	header:a	body	2026-12-26 11:38:28.38392+00	\N
22	keyless	header:a	body	2026-12-26 11:38:28.387395+00	\N
23	rivals	message_id	body	2026-12-26 11:38:29.12807+00	\N
24	keep_forever	message_id	body	2026-12-26 11:38:30.183603+00	\N
25	keep_1d	message_id	body	2026-12-26 11:38:30.229575+00	\N
26	keep_30d	message_id	body	2026-12-26 11:38:30.271944+00	\N
27	dead_own	message_id	body	2026-12-26 11:38:31.487236+00	\N
28	dead	message_id	body	2026-12-26 11:38:31.50602+00	\N
29	old_name	message_id	body	2026-12-26 11:38:32.744862+00	\N
30	shared	message_id	body	2026-12-26 11:38:33.819945+00	\N
32	ended	message_id	body	2026-12-26 11:38:35.1796+00	\N
\.

COPY inboxd.consumer_entry (consumer, entry, vhost, queue, dead_letter_exchange, dead_letter_routing_key) FROM stdin;
1	single_body	recorded_site	single_body	\N	\N
2	single_fields	recorded_site	single_fields	\N	\N
3	single_none	recorded_site	single_none	\N	\N
4	list_body	recorded_site	list_body	\N	\N
5	list_fields	recorded_site	list_fields	\N	\N
6	list_none	recorded_site	list_none	\N	\N
7	event_body	recorded_site	event_body	\N	\N
8	event_fields	recorded_site	event_fields	\N	\N
9	event_none	recorded_site	event_none	\N	\N
10	mixed_fields	recorded_site	mixed_fields	\N	\N
11	mixed_body	recorded_site	mixed_body	\N	\N
12	mixed_none	recorded_site	mixed_none	\N	\N
13	body_body	recorded_site	body_body	\N	\N
14	body_fields	recorded_site	body_fields	\N	\N
15	body_none	recorded_site	body_none	\N	\N
16	missing_body	recorded_site	missing_body	\N	\N
17	missing_fields	recorded_site	missing_fields	\N	\N
18	missing_none	recorded_site	missing_none	\N	\N
19	states	recorded_site	states	\N	\N
20	hasty	recorded_site	hasty	\N	\N
21	unkeyed	recorded_site	unkeyed	\N	\N
22	keyless	recorded_site	keyless	\N	\N
23	rivals	recorded_site	rivals	\N	\N
24	keep_forever	recorded_site	keep_forever	\N	\N
25	keep_1d	recorded_site	keep_1d	\N	\N
26	keep_30d	recorded_site	keep_30d	\N	\N
27	dead_own	recorded_site	dead_own	dead_own_letters	\N
28	dead	recorded_site	dead	dead_letters	fixed
29	old_name	recorded_site	renamed	renamed_letters	\N
30	left	recorded_site	left	left_letters	\N
29	new_name	recorded_site	renamed	renamed_letters	\N
30	right	recorded_site	right	right_letters	\N
32	ended	recorded_site	ended	\N	\N
\.

COPY inboxd.guard (backend, tx) FROM stdin;
\.

COPY inboxd.inbox (at, consumer, key, fingerprint) FROM stdin;
2026-12-26 11:38:00.955053+00	1	\\x016b2d3131	\\x017cbe564bc08fc53e53f8f98e498cb777
2026-12-26 11:38:01.255843+00	1	\\x020f8fad5bd9cb469fa165708677289501	\\x0156bbe2193b669e9d0d6a5aafb30f7a32
2026-12-26 11:38:01.439605+00	1	\\x01787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831	\\x01b4457919f2c8b447236f65237f2a3ab3
2026-12-26 11:38:01.628533+00	1	\\x03750e154db0ba5f2ab03552fe694e8a1c234b54467f44675708e74e8a26dc53a5	\\x01a2ea73d16553ec18204e13020db498d8
2026-12-26 11:38:01.802911+00	1	\\x0130463846414435422d443943422d343639462d413136352d373038363737323839353031	\\x0132243375aa795cabcb6ebb88a0068e1d
2026-12-26 11:38:01.97551+00	1	\\x01ff00c331	\\x011c3100b9152eaa6c395b0c5b0d58d226
2026-12-26 11:38:02.127458+00	1	\\x0120612c205c20c3a431	\\x0180bac2f6cf3d7ffbfb4ed1ad1ec0b4c8
2026-12-26 11:38:02.315401+00	1	\\x017368613235363a303031	\\x0173123c43650f47cde617ce3caafe8bf1
2026-12-26 11:38:02.48587+00	2	\\x016b2d3131	\\x027918cbc3684541dff2f5b20353569aaa2358
2026-12-26 11:38:02.73617+00	2	\\x020f8fad5bd9cb469fa165708677289501	\\x027918cbc3684541dff2f5b20353569aaa2358
2026-12-26 11:38:02.866822+00	2	\\x01787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831	\\x027918cbc3684541dff2f5b20353569aaa2358
2026-12-26 11:38:03.032392+00	2	\\x03750e154db0ba5f2ab03552fe694e8a1c234b54467f44675708e74e8a26dc53a5	\\x027918cbc3684541dff2f5b20353569aaa2358
2026-12-26 11:38:03.223038+00	2	\\x0130463846414435422d443943422d343639462d413136352d373038363737323839353031	\\x027918cbc3684541dff2f5b20353569aaa2358
2026-12-26 11:38:03.402928+00	2	\\x01ff00c331	\\x027918cbc3684541dff2f5b20353569aaa2358
2026-12-26 11:38:03.595345+00	2	\\x0120612c205c20c3a431	\\x027918cbc3684541dff2f5b20353569aaa2358
2026-12-26 11:38:03.783781+00	2	\\x017368613235363a303031	\\x027918cbc3684541dff2f5b20353569aaa2358
2026-12-26 11:38:03.977713+00	3	\\x016b2d3131	\\x
2026-12-26 11:38:04.146667+00	3	\\x020f8fad5bd9cb469fa165708677289501	\\x
2026-12-26 11:38:04.316454+00	3	\\x01787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831	\\x
2026-12-26 11:38:04.485707+00	3	\\x03750e154db0ba5f2ab03552fe694e8a1c234b54467f44675708e74e8a26dc53a5	\\x
2026-12-26 11:38:04.63704+00	3	\\x0130463846414435422d443943422d343639462d413136352d373038363737323839353031	\\x
2026-12-26 11:38:04.816794+00	3	\\x01ff00c331	\\x
2026-12-26 11:38:05.011262+00	3	\\x0120612c205c20c3a431	\\x
2026-12-26 11:38:05.17753+00	3	\\x017368613235363a303031	\\x
2026-12-26 11:38:06.326213+00	4	\\x0400046b2d3131000473686f70	\\x01b326a120be9be4c781c6009e4499740b
2026-12-26 11:38:06.532386+00	4	\\x040003ff00310005612c20625c	\\x01802de0c6e882a958ce24c20a8dc8ebe1
2026-12-26 11:38:06.715231+00	4	\\x05f8c83058d34c286eb17895d38ad72b88c701613bd02dc37aeaee53a26ee67fa8	\\x0164bc66a83a0971ae8a2f1ca21e367f01
2026-12-26 11:38:06.921288+00	4	\\x0400030000310003000161	\\x01c4676836c9e29e4736b65739d4672eea
2026-12-26 11:38:07.090614+00	4	\\x040064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878310093797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	\\x01920fc913e360a856f3960da2d6a289e1
2026-12-26 11:38:07.271993+00	4	\\x04006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831009479797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	\\x0176bede2a1a77e723c0aed7df78ff42c0
2026-12-26 11:38:07.489003+00	4	\\x04006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831009779797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	\\x01b4288bcc6c849da3dd061172c310437b
2026-12-26 11:38:07.678887+00	4	\\x058dc3938f478ee6cf0e037f08b755cbb5adb03ab976a4f8ba5400e10bc2e8884d	\\x01e06150aaa15d23c1356a70d8efae9069
2026-12-26 11:38:07.883017+00	4	\\x0581822eeb6dd21d5271e819b593a3263faa264b1532fb952b91f5100cdbc2a661	\\x01691bfd4a4581ca53cb4fbd8a9616207f
2026-12-26 11:38:07.968945+00	4	\\x0519c9f3586cc5fe24ce3ab094d54dfa1774b5623463a6fceef8693d2e57d7a92c	\\x012bfb145ce7f0c569231021627b88ae36
2026-12-26 11:38:08.049071+00	4	\\x0513d8e991c2b046951a2d687acbe37c2c65ef0f3bc9bf59eb23808ad600e48d87	\\x01488f90a7efdbff759e58a13166db4a53
2026-12-26 11:38:08.075374+00	5	\\x0400046b2d3131000473686f70	\\x027918cbc3684541dff2f5b20353569aaa2358
2026-12-26 11:38:08.372007+00	5	\\x040003ff00310005612c20625c	\\x027918cbc3684541dff2f5b20353569aaa2358
2026-12-26 11:38:08.548079+00	5	\\x05f8c83058d34c286eb17895d38ad72b88c701613bd02dc37aeaee53a26ee67fa8	\\x027918cbc3684541dff2f5b20353569aaa2358
2026-12-26 11:38:08.724335+00	5	\\x0400030000310003000161	\\x027918cbc3684541dff2f5b20353569aaa2358
2026-12-26 11:38:08.906693+00	5	\\x040064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878310093797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	\\x027918cbc3684541dff2f5b20353569aaa2358
2026-12-26 11:38:09.084533+00	5	\\x04006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831009479797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	\\x027918cbc3684541dff2f5b20353569aaa2358
2026-12-26 11:38:09.280753+00	5	\\x04006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831009779797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	\\x027918cbc3684541dff2f5b20353569aaa2358
2026-12-26 11:38:09.476398+00	5	\\x058dc3938f478ee6cf0e037f08b755cbb5adb03ab976a4f8ba5400e10bc2e8884d	\\x027918cbc3684541dff2f5b20353569aaa2358
2026-12-26 11:38:09.665356+00	5	\\x0581822eeb6dd21d5271e819b593a3263faa264b1532fb952b91f5100cdbc2a661	\\x027918cbc3684541dff2f5b20353569aaa2358
2026-12-26 11:38:09.749845+00	5	\\x0519c9f3586cc5fe24ce3ab094d54dfa1774b5623463a6fceef8693d2e57d7a92c	\\x027918cbc3684541dff2f5b20353569aaa2358
2026-12-26 11:38:09.851035+00	5	\\x0513d8e991c2b046951a2d687acbe37c2c65ef0f3bc9bf59eb23808ad600e48d87	\\x027918cbc3684541dff2f5b20353569aaa2358
2026-12-26 11:38:09.944246+00	6	\\x0400046b2d3131000473686f70	\\x
2026-12-26 11:38:10.104999+00	6	\\x040003ff00310005612c20625c	\\x
2026-12-26 11:38:10.276336+00	6	\\x05f8c83058d34c286eb17895d38ad72b88c701613bd02dc37aeaee53a26ee67fa8	\\x
2026-12-26 11:38:10.45305+00	6	\\x0400030000310003000161	\\x
2026-12-26 11:38:10.636615+00	6	\\x040064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878310093797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	\\x
2026-12-26 11:38:10.783786+00	6	\\x04006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831009479797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	\\x
2026-12-26 11:38:10.962335+00	6	\\x04006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831009779797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	\\x
2026-12-26 11:38:11.155764+00	6	\\x058dc3938f478ee6cf0e037f08b755cbb5adb03ab976a4f8ba5400e10bc2e8884d	\\x
2026-12-26 11:38:11.331122+00	6	\\x0581822eeb6dd21d5271e819b593a3263faa264b1532fb952b91f5100cdbc2a661	\\x
2026-12-26 11:38:11.418774+00	6	\\x0519c9f3586cc5fe24ce3ab094d54dfa1774b5623463a6fceef8693d2e57d7a92c	\\x
2026-12-26 11:38:11.506462+00	6	\\x0513d8e991c2b046951a2d687acbe37c2c65ef0f3bc9bf59eb23808ad600e48d87	\\x
2026-12-26 11:38:12.396552+00	7	\\x0400052f73686f7000046b2d3131	\\x019fcadab5049da680ff4ab51d47cbee56
2026-12-26 11:38:12.606142+00	7	\\x0400647979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797900957878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831	\\x018d2b632b0544c9617f33932a07ee1587
2026-12-26 11:38:12.881511+00	7	\\x053b2350b5205f377cb8b0b44f0530def76edbd56a5c41f90246f3ea6cf85c36dd	\\x0164d8fb2b7e530895b5d7dde314112dd9
2026-12-26 11:38:13.129424+00	8	\\x0400052f73686f7000046b2d3131	\\x027918cbc3684541dff2f5b20353569aaa2358
2026-12-26 11:38:13.467206+00	8	\\x0400647979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797900957878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831	\\x027918cbc3684541dff2f5b20353569aaa2358
2026-12-26 11:38:13.659293+00	8	\\x053b2350b5205f377cb8b0b44f0530def76edbd56a5c41f90246f3ea6cf85c36dd	\\x027918cbc3684541dff2f5b20353569aaa2358
2026-12-26 11:38:13.842839+00	9	\\x0400052f73686f7000046b2d3131	\\x
2026-12-26 11:38:14.108862+00	9	\\x0400647979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797900957878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831	\\x
2026-12-26 11:38:14.317253+00	9	\\x053b2350b5205f377cb8b0b44f0530def76edbd56a5c41f90246f3ea6cf85c36dd	\\x
2026-12-26 11:38:15.150756+00	11	\\x0400046b2d3131000473686f700020352e81287dcfdfd8ba494b592aec8e09f2078b1d01d16b450dcdf8d57a7b01ed	\\x01352e81287dcfdfd8ba494b592aec8e09
2026-12-26 11:38:15.323751+00	11	\\x04006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831006f79797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797900204997c6b3b5082c28d75599fe9354bb48ada1dde788941a7728251ead9f043a70	\\x014997c6b3b5082c28d75599fe9354bb48
2026-12-26 11:38:15.521722+00	11	\\x040064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878310070797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979790020457535f38ec403a7d6fee3245f75bfd0ff3f66ec022546dee93f620b1a8e9893	\\x01457535f38ec403a7d6fee3245f75bfd0
2026-12-26 11:38:15.68288+00	11	\\x04006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831007579797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797900206383fff8ddcb0405d413111fcb05c58547e0f30cba39f1f311e48c02e02ae3e9	\\x016383fff8ddcb0405d413111fcb05c585
2026-12-26 11:38:15.871527+00	11	\\x05bb0a687e0b43f8e36e820fde16006bf36caf6bf47ca8e6d655936a2e006d213d	\\x017282382f3a58822ae2d1c5bbe0f2108d
2026-12-26 11:38:16.069278+00	10	\\x0400046b2d3131000473686f7000209cb2a1a89ede7f8566d7988b9739b20aef52ec8c980b7c98d958f487b89e6f0c	\\x027918cbc3684541dff2f5b20353569aaa2358
2026-12-26 11:38:16.35694+00	10	\\x04006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831006f7979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979790020a563db35bae374c08469bc93fcf3e30c97d5fc42bec271e1efc02bafdcabce52	\\x027918cbc3684541dff2f5b20353569aaa2358
2026-12-26 11:38:16.543918+00	10	\\x04006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831007079797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979002084560d893301c2ec34b6bef746fe715324932b4c0651af3b4242934b86f98877	\\x027918cbc3684541dff2f5b20353569aaa2358
2026-12-26 11:38:16.724087+00	10	\\x0400647878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783100757979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979790020b94c67563be8700fc1a55ba2abcdee20d7a59cba12cd1889f93eba38095145a7	\\x027918cbc3684541dff2f5b20353569aaa2358
2026-12-26 11:38:16.908961+00	10	\\x0535199f424d5fc01c3b4337e47f1bda5c679e7a984b902f6917cf6c3fa676a70b	\\x027918cbc3684541dff2f5b20353569aaa2358
2026-12-26 11:38:17.092742+00	12	\\x0400046b2d3131000473686f700020e8484e49abf31b6621d38b846cf551e5f82d1397c2637ac8d6f51ab3eb517879	\\x
2026-12-26 11:38:17.328042+00	12	\\x04006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831006f79797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797900204b0ef9ef76bc48abf971bfd436335ad04a646b13fecbbe9e38d96c25610d7b1d	\\x
2026-12-26 11:38:17.539041+00	12	\\x040064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878310070797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979790020f5ae9e21b71a5a1425536bda4b99b34c93247b686e93a9161c8eff8ed0b85d75	\\x
2026-12-26 11:38:17.768642+00	12	\\x04006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831007579797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797900204887a7f0922a0f3ef380075753de03e2d161fb66186f544f50807be97cb135e3	\\x
2026-12-26 11:38:17.973886+00	12	\\x050679b365dfe31d4ef1ec969845a2e25c08ce3b8c955f546224e5288b7e8b4de5	\\x
2026-12-26 11:38:19.292943+00	13	\\x06c68ee8543da2c19d0bde3e3e2813b6f6c15405a34e83c14a60247ce76e2be857	\\x01c68ee8543da2c19d0bde3e3e2813b6f6
2026-12-26 11:38:19.513558+00	14	\\x0609c85a9dbea37c918d0e212bc24571f437e3f7ef43cb35206d2e8e99aa94b054	\\x027918cbc3684541dff2f5b20353569aaa2358
2026-12-26 11:38:19.920944+00	15	\\x062112d2eed2831a1594c22df386ad818286b25444a1e8d8bcc5c36074e64a1fb5	\\x
2026-12-26 11:38:21.249161+00	16	\\x016b2d3131	\\x01fb85d56c9fb79913e91e28a1746de85f
2026-12-26 11:38:21.460047+00	16	\\x06e16d89043846d26ac1d0fb097a7130a7343d1e45fd3bc198df5e8b03c2a7e94c	\\x01e16d89043846d26ac1d0fb097a7130a7
2026-12-26 11:38:21.63921+00	17	\\x016b2d3131	\\x027918cbc3684541dff2f5b20353569aaa2358
2026-12-26 11:38:21.980938+00	17	\\x06eaca3a11a0262c627b49e9d12d09c363737161e86fefe53c7f9291e4003d412c	\\x027918cbc3684541dff2f5b20353569aaa2358
2026-12-26 11:38:22.235873+00	18	\\x016b2d3131	\\x
2026-12-26 11:38:22.44712+00	18	\\x06c0a8356af517cb9282ca52e4dcb1f6a1768a10d14df85bf2d1ae5f48a1a89000	\\x
2026-12-26 11:38:23.322244+00	19	\\x017374617465732e646f6e65	\\x01e0a590d86dea22ece399de271dcbff2b
2026-12-26 11:38:30.250776+00	25	\\x016b6565705f31642e646f6e65	\\x01e0a590d86dea22ece399de271dcbff2b
2026-12-26 11:38:30.364635+00	26	\\x016b6565705f3330642e646f6e65	\\x01e0a590d86dea22ece399de271dcbff2b
2026-12-26 11:38:30.487064+00	24	\\x016b6565705f666f72657665722e646f6e65	\\x01e0a590d86dea22ece399de271dcbff2b
2026-12-26 11:38:31.573736+00	28	\\x01646561642e646f6e65	\\x01e0a590d86dea22ece399de271dcbff2b
2026-12-26 11:38:31.888839+00	27	\\x01646561645f6f776e2e646f6e65	\\x01e0a590d86dea22ece399de271dcbff2b
2026-12-26 11:38:32.793478+00	29	\\x0172656e616d65642e646f6e65	\\x01e0a590d86dea22ece399de271dcbff2b
2026-12-26 11:38:33.934648+00	29	\\x0172656e616d65642e6c61746572	\\x01e0a590d86dea22ece399de271dcbff2b
2026-12-26 11:38:34.028638+00	30	\\x016c6566742e646f6e65	\\x01e0a590d86dea22ece399de271dcbff2b
2026-12-26 11:38:34.334789+00	30	\\x0172696768742e646f6e65	\\x01e0a590d86dea22ece399de271dcbff2b
\.

COPY inboxd.migration (version, name, sha256, program, applied_at, applied_by) FROM stdin;
1	0001_inboxd	\\xbe729e1647cfc2cad3189b3b8d4b473175f2137de3197265356b55720942c51a	0.1.0	2026-12-26 11:37:59.491719+00	recorded_site
\.

COPY inboxd.outgoing (id, consumer, entry, kind, parked, token, next_at, attempts, error, created_at) FROM stdin;
1	28	dead	dead_letter	103	108	2026-12-26 11:38:32.963912+00	1	404 NOT_FOUND - no exchange 'dead_letters' in vhost 'recorded_site'	2026-12-26 11:38:31.695192+00
2	27	dead_own	dead_letter	105	113	2026-12-26 11:38:33.070954+00	1	404 NOT_FOUND - no exchange 'dead_own_letters' in vhost 'recorded_site'	2026-12-26 11:38:31.997689+00
3	29	old_name	dead_letter	107	117	2026-12-26 11:38:34.128049+00	1	404 NOT_FOUND - no exchange 'renamed_letters' in vhost 'recorded_site'	2026-12-26 11:38:32.917254+00
4	30	left	dead_letter	109	122	2026-12-26 11:38:35.131062+00	1	404 NOT_FOUND - no exchange 'left_letters' in vhost 'recorded_site'	2026-12-26 11:38:34.150438+00
5	30	right	dead_letter	111	127	2026-12-26 11:38:35.409367+00	1	404 NOT_FOUND - no exchange 'right_letters' in vhost 'recorded_site'	2026-12-26 11:38:34.445283+00
\.

COPY inboxd.parked (id, consumer, entry, state, reason, detail, sqlstate, attempts, crashes, losses, next_at, token, run_token, parked_at, changed_at, key, fingerprint, queue, exchange, routing_key, redelivered, properties, body, body_size) FROM stdin;
1	1	single_body	failed	rejected	6Z21uMUmnEdEkk8NOwhfAkn6dJI6cBR6ljzMhQFQ3_s		1	0	0	\N	1	\N	2026-12-26 11:38:01.129329+00	2026-12-26 11:38:01.129329+00	\\x016b2d3132	\\x0195a40035254d020da9c2f45342a4f313	single_body	\\x	\\x73696e676c655f626f6479	f	\\x208000000046046e616d65530000001373696e676c655f626f64792e676976656e2e32056661756c74530000000672656a656374016153000000046b2d313206616d6f756e745300000001311373696e676c655f626f64792e676976656e2e32	\\x73696e676c655f626f64792e676976656e2e32	19
2	1	single_body	failed	rejected	5fJF5LfKHmRSuC_4WkVh-DFmqp5xL9v8O0EOBRhuRyA		1	0	0	\N	2	\N	2026-12-26 11:38:01.368248+00	2026-12-26 11:38:01.368249+00	\\x020f8fad5bd9cb469fa165708677289502	\\x013a7c1185d35e536a2b4801d31b52579b	single_body	\\x	\\x73696e676c655f626f6479	f	\\x208000000065046e616d65530000001273696e676c655f626f64792e757569642e32056661756c74530000000672656a6563740161530000002430663866616435622d643963622d343639662d613136352d37303836373732383935303206616d6f756e745300000001311273696e676c655f626f64792e757569642e32	\\x73696e676c655f626f64792e757569642e32	18
3	1	single_body	failed	rejected	qoHtGqFsu-7EV52WfBpzA4CkjjFqjGgDpJkZuO0Y50o		1	0	0	\N	3	\N	2026-12-26 11:38:01.557153+00	2026-12-26 11:38:01.557153+00	\\x01787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832	\\x01b77c2b4ef37c8e1611faa5d7bdcd336d	single_body	\\x	\\x73696e676c655f626f6479	f	\\x20800000013f046e616d65530000001173696e676c655f626f64792e3235352e32056661756c74530000000672656a656374016153000000ff78787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783206616d6f756e745300000001311173696e676c655f626f64792e3235352e32	\\x73696e676c655f626f64792e3235352e32	17
4	1	single_body	failed	rejected	QKgQf3NPIsNwmHTTpga1CYZGJlfhAAPoxnESyfBGpqs		1	0	0	\N	4	\N	2026-12-26 11:38:01.719749+00	2026-12-26 11:38:01.719749+00	\\x0378580951e6524c2575c8d0e1249213c9de20dce8accbb7e9040ad3918b405f5f	\\x018e8b369040b2d0d10b099d6695bf7f53	single_body	\\x	\\x73696e676c655f626f6479	f	\\x208000000140046e616d65530000001173696e676c655f626f64792e3235362e32056661756c74530000000672656a656374016153000001007878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783206616d6f756e745300000001311173696e676c655f626f64792e3235362e32	\\x73696e676c655f626f64792e3235362e32	17
5	1	single_body	failed	rejected	7X_HIOfLabmzQhVsrRM_RUg9kYMvSJ9LjkVHvUYqDlw		1	0	0	\N	5	\N	2026-12-26 11:38:01.863698+00	2026-12-26 11:38:01.863698+00	\\x0130463846414435422d443943422d343639462d413136352d373038363737323839353032	\\x01a3b37adcc5b2a26ca2c7b4553717e33b	single_body	\\x	\\x73696e676c655f626f6479	f	\\x20800000006b046e616d65530000001873696e676c655f626f64792e75707065722d757569642e32056661756c74530000000672656a6563740161530000002430463846414435422d443943422d343639462d413136352d37303836373732383935303206616d6f756e745300000001311873696e676c655f626f64792e75707065722d757569642e32	\\x73696e676c655f626f64792e75707065722d757569642e32	24
6	1	single_body	failed	rejected	w4D7kd35fXwY0kX2cDOJkykxuPSOxLIVANuEZd5JHTE		1	0	0	\N	6	\N	2026-12-26 11:38:02.060176+00	2026-12-26 11:38:02.060176+00	\\x01ff00c332	\\x01abee3f6807f8dcf5e76cf8e3edb19f79	single_body	\\x	\\x73696e676c655f626f6479	f	\\x208000000046046e616d65530000001373696e676c655f626f64792e62797465732e32056661756c74530000000672656a65637401615300000004ff00c33206616d6f756e745300000001311373696e676c655f626f64792e62797465732e32	\\x73696e676c655f626f64792e62797465732e32	19
7	1	single_body	failed	rejected	jwZKKYIg54TMDtZcK40iprC4XZRS_xFiOIzWc39aX5M		1	0	0	\N	7	\N	2026-12-26 11:38:02.243564+00	2026-12-26 11:38:02.243564+00	\\x0120612c205c20c3a432	\\x014ea729183738d1deb56759861e710dcb	single_body	\\x	\\x73696e676c655f626f6479	f	\\x20800000004d046e616d65530000001573696e676c655f626f64792e657363617065642e32056661756c74530000000672656a6563740161530000000920612c205c20c3a43206616d6f756e745300000001311573696e676c655f626f64792e657363617065642e32	\\x73696e676c655f626f64792e657363617065642e32	21
8	1	single_body	failed	rejected	-2Ydg0cmfd2-WLwNPT5VdzAouiUQCrvQTSUYkvdoI8U		1	0	0	\N	8	\N	2026-12-26 11:38:02.413936+00	2026-12-26 11:38:02.413936+00	\\x017368613235363a303032	\\x011dd302721eac187c81a6041efb9b2fe7	single_body	\\x	\\x73696e676c655f626f6479	f	\\x208000000052046e616d65530000001973696e676c655f626f64792e6c696b652d612d686173682e32056661756c74530000000672656a6563740161530000000a7368613235363a30303206616d6f756e745300000001311973696e676c655f626f64792e6c696b652d612d686173682e32	\\x73696e676c655f626f64792e6c696b652d612d686173682e32	25
9	2	single_fields	failed	rejected	LVsWgpKvMGEzwMIGerLSqX5ObJE8p_iVp1xEcuKF3Wk		1	0	0	\N	9	\N	2026-12-26 11:38:02.569993+00	2026-12-26 11:38:02.569993+00	\\x016b2d3132	\\x027918cbc3684541dff2f5b20353569aaa2358	single_fields	\\x	\\x73696e676c655f6669656c6473	f	\\x208000000048046e616d65530000001573696e676c655f6669656c64732e676976656e2e32056661756c74530000000672656a656374016153000000046b2d313206616d6f756e745300000001311573696e676c655f6669656c64732e676976656e2e32	\\x73696e676c655f6669656c64732e676976656e2e32	21
10	2	single_fields	mismatch	mismatch	the key is known with other content		0	0	0	\N	10	\N	2026-12-26 11:38:02.647448+00	2026-12-26 11:38:02.647448+00	\\x016b2d3131	\\x027918c4d7414c2ad2536de4391dc25d2c2539	single_fields	\\x	\\x73696e676c655f6669656c6473	f	\\x208000000038046e616d65530000001673696e676c655f6669656c64732e6d69736d61746368016153000000046b2d313106616d6f756e745300000001321673696e676c655f6669656c64732e6d69736d61746368	\\x73696e676c655f6669656c64732e676976656e2e31	21
11	2	single_fields	failed	rejected	ZywegJzHeZ7DaAX7l1-qCYeN89sG8_vCH1H3TpLDgRk		1	0	0	\N	11	\N	2026-12-26 11:38:02.788243+00	2026-12-26 11:38:02.788243+00	\\x020f8fad5bd9cb469fa165708677289502	\\x027918cbc3684541dff2f5b20353569aaa2358	single_fields	\\x	\\x73696e676c655f6669656c6473	f	\\x208000000067046e616d65530000001473696e676c655f6669656c64732e757569642e32056661756c74530000000672656a6563740161530000002430663866616435622d643963622d343639662d613136352d37303836373732383935303206616d6f756e745300000001311473696e676c655f6669656c64732e757569642e32	\\x73696e676c655f6669656c64732e757569642e32	20
12	2	single_fields	failed	rejected	IKLExJ168hg0hXKUvisVyEfvNSJlQyosoGm5pq2XA0E		1	0	0	\N	12	\N	2026-12-26 11:38:02.962182+00	2026-12-26 11:38:02.962182+00	\\x01787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832	\\x027918cbc3684541dff2f5b20353569aaa2358	single_fields	\\x	\\x73696e676c655f6669656c6473	f	\\x208000000141046e616d65530000001373696e676c655f6669656c64732e3235352e32056661756c74530000000672656a656374016153000000ff78787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783206616d6f756e745300000001311373696e676c655f6669656c64732e3235352e32	\\x73696e676c655f6669656c64732e3235352e32	19
13	2	single_fields	failed	rejected	sC3k3BQGeONu_HZxMezEaMMfnb3IsZJ016sPmbWni5o		1	0	0	\N	13	\N	2026-12-26 11:38:03.135567+00	2026-12-26 11:38:03.135567+00	\\x0378580951e6524c2575c8d0e1249213c9de20dce8accbb7e9040ad3918b405f5f	\\x027918cbc3684541dff2f5b20353569aaa2358	single_fields	\\x	\\x73696e676c655f6669656c6473	f	\\x208000000142046e616d65530000001373696e676c655f6669656c64732e3235362e32056661756c74530000000672656a656374016153000001007878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783206616d6f756e745300000001311373696e676c655f6669656c64732e3235362e32	\\x73696e676c655f6669656c64732e3235362e32	19
14	2	single_fields	failed	rejected	tnCOVkt-GZaS16qjkGNHs1EJXng_Lxcoe2E2L78-B74		1	0	0	\N	14	\N	2026-12-26 11:38:03.330397+00	2026-12-26 11:38:03.330398+00	\\x0130463846414435422d443943422d343639462d413136352d373038363737323839353032	\\x027918cbc3684541dff2f5b20353569aaa2358	single_fields	\\x	\\x73696e676c655f6669656c6473	f	\\x20800000006d046e616d65530000001a73696e676c655f6669656c64732e75707065722d757569642e32056661756c74530000000672656a6563740161530000002430463846414435422d443943422d343639462d413136352d37303836373732383935303206616d6f756e745300000001311a73696e676c655f6669656c64732e75707065722d757569642e32	\\x73696e676c655f6669656c64732e75707065722d757569642e32	26
15	2	single_fields	failed	rejected	xvLg1W9yDnIC03W245iPan7278tMuXFOJR1vhQQACC0		1	0	0	\N	15	\N	2026-12-26 11:38:03.516974+00	2026-12-26 11:38:03.516974+00	\\x01ff00c332	\\x027918cbc3684541dff2f5b20353569aaa2358	single_fields	\\x	\\x73696e676c655f6669656c6473	f	\\x208000000048046e616d65530000001573696e676c655f6669656c64732e62797465732e32056661756c74530000000672656a65637401615300000004ff00c33206616d6f756e745300000001311573696e676c655f6669656c64732e62797465732e32	\\x73696e676c655f6669656c64732e62797465732e32	21
16	2	single_fields	failed	rejected	ehnVNlVK3XWlFqa5oH9dnxon6w7EyjIghP4Qvl2ap5o		1	0	0	\N	16	\N	2026-12-26 11:38:03.711555+00	2026-12-26 11:38:03.711555+00	\\x0120612c205c20c3a432	\\x027918cbc3684541dff2f5b20353569aaa2358	single_fields	\\x	\\x73696e676c655f6669656c6473	f	\\x20800000004f046e616d65530000001773696e676c655f6669656c64732e657363617065642e32056661756c74530000000672656a6563740161530000000920612c205c20c3a43206616d6f756e745300000001311773696e676c655f6669656c64732e657363617065642e32	\\x73696e676c655f6669656c64732e657363617065642e32	23
17	2	single_fields	failed	rejected	3aZdrf-YK3wTf7nRvaWOVD4W9bIdET7HEvJssHwFBcc		1	0	0	\N	17	\N	2026-12-26 11:38:03.874592+00	2026-12-26 11:38:03.874592+00	\\x017368613235363a303032	\\x027918cbc3684541dff2f5b20353569aaa2358	single_fields	\\x	\\x73696e676c655f6669656c6473	f	\\x208000000054046e616d65530000001b73696e676c655f6669656c64732e6c696b652d612d686173682e32056661756c74530000000672656a6563740161530000000a7368613235363a30303206616d6f756e745300000001311b73696e676c655f6669656c64732e6c696b652d612d686173682e32	\\x73696e676c655f6669656c64732e6c696b652d612d686173682e32	27
18	3	single_none	failed	rejected	3FpxCTmBFOgdek8-x3wDNt2Kd5wMDuoGINg40n6zmyg		1	0	0	\N	18	\N	2026-12-26 11:38:04.076006+00	2026-12-26 11:38:04.076006+00	\\x016b2d3132	\\x	single_none	\\x	\\x73696e676c655f6e6f6e65	f	\\x208000000046046e616d65530000001373696e676c655f6e6f6e652e676976656e2e32056661756c74530000000672656a656374016153000000046b2d313206616d6f756e745300000001311373696e676c655f6e6f6e652e676976656e2e32	\\x73696e676c655f6e6f6e652e676976656e2e32	19
19	3	single_none	failed	rejected	VoCYOpfCluMcLuYcbqYaSLN7nuO2Awbxz5kN0ACYxm4		1	0	0	\N	19	\N	2026-12-26 11:38:04.236942+00	2026-12-26 11:38:04.236942+00	\\x020f8fad5bd9cb469fa165708677289502	\\x	single_none	\\x	\\x73696e676c655f6e6f6e65	f	\\x208000000065046e616d65530000001273696e676c655f6e6f6e652e757569642e32056661756c74530000000672656a6563740161530000002430663866616435622d643963622d343639662d613136352d37303836373732383935303206616d6f756e745300000001311273696e676c655f6e6f6e652e757569642e32	\\x73696e676c655f6e6f6e652e757569642e32	18
20	3	single_none	failed	rejected	9Y-NpZJhXbDo6sQjwcYocbGpT0nYI5W9zkKJ5rnpiXY		1	0	0	\N	20	\N	2026-12-26 11:38:04.410299+00	2026-12-26 11:38:04.410299+00	\\x01787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832	\\x	single_none	\\x	\\x73696e676c655f6e6f6e65	f	\\x20800000013f046e616d65530000001173696e676c655f6e6f6e652e3235352e32056661756c74530000000672656a656374016153000000ff78787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783206616d6f756e745300000001311173696e676c655f6e6f6e652e3235352e32	\\x73696e676c655f6e6f6e652e3235352e32	17
21	3	single_none	failed	rejected	oQFRoV4h50yR8Shf79J033ZZpbpsWcM2m2OhdKcw8wg		1	0	0	\N	21	\N	2026-12-26 11:38:04.567+00	2026-12-26 11:38:04.567+00	\\x0378580951e6524c2575c8d0e1249213c9de20dce8accbb7e9040ad3918b405f5f	\\x	single_none	\\x	\\x73696e676c655f6e6f6e65	f	\\x208000000140046e616d65530000001173696e676c655f6e6f6e652e3235362e32056661756c74530000000672656a656374016153000001007878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783206616d6f756e745300000001311173696e676c655f6e6f6e652e3235362e32	\\x73696e676c655f6e6f6e652e3235362e32	17
22	3	single_none	failed	rejected	9mxV5u9JBdy7k5VFzZH43DVlZ9NoQBvsqzt6LM1yT84		1	0	0	\N	22	\N	2026-12-26 11:38:04.735734+00	2026-12-26 11:38:04.735734+00	\\x0130463846414435422d443943422d343639462d413136352d373038363737323839353032	\\x	single_none	\\x	\\x73696e676c655f6e6f6e65	f	\\x20800000006b046e616d65530000001873696e676c655f6e6f6e652e75707065722d757569642e32056661756c74530000000672656a6563740161530000002430463846414435422d443943422d343639462d413136352d37303836373732383935303206616d6f756e745300000001311873696e676c655f6e6f6e652e75707065722d757569642e32	\\x73696e676c655f6e6f6e652e75707065722d757569642e32	24
23	3	single_none	failed	rejected	OWA9twAZD2vunTElyPxvypv7gDJJ7NG_ritpzYMC5cc		1	0	0	\N	23	\N	2026-12-26 11:38:04.914421+00	2026-12-26 11:38:04.914421+00	\\x01ff00c332	\\x	single_none	\\x	\\x73696e676c655f6e6f6e65	f	\\x208000000046046e616d65530000001373696e676c655f6e6f6e652e62797465732e32056661756c74530000000672656a65637401615300000004ff00c33206616d6f756e745300000001311373696e676c655f6e6f6e652e62797465732e32	\\x73696e676c655f6e6f6e652e62797465732e32	19
24	3	single_none	failed	rejected	Z9xrBBr9NOHTbBUS9vpft7scWimmM6c3orz-mv8Ggzc		1	0	0	\N	24	\N	2026-12-26 11:38:05.090088+00	2026-12-26 11:38:05.090088+00	\\x0120612c205c20c3a432	\\x	single_none	\\x	\\x73696e676c655f6e6f6e65	f	\\x20800000004d046e616d65530000001573696e676c655f6e6f6e652e657363617065642e32056661756c74530000000672656a6563740161530000000920612c205c20c3a43206616d6f756e745300000001311573696e676c655f6e6f6e652e657363617065642e32	\\x73696e676c655f6e6f6e652e657363617065642e32	21
25	3	single_none	failed	rejected	lDy0YRB1225cPNa52uC3lBZcrefGlaihv6ZwxcY5wH4		1	0	0	\N	25	\N	2026-12-26 11:38:05.269005+00	2026-12-26 11:38:05.269005+00	\\x017368613235363a303032	\\x	single_none	\\x	\\x73696e676c655f6e6f6e65	f	\\x208000000052046e616d65530000001973696e676c655f6e6f6e652e6c696b652d612d686173682e32056661756c74530000000672656a6563740161530000000a7368613235363a30303206616d6f756e745300000001311973696e676c655f6e6f6e652e6c696b652d612d686173682e32	\\x73696e676c655f6e6f6e652e6c696b652d612d686173682e32	25
26	4	list_body	failed	rejected	EiGMpxRkXX-J6dRormvY55Z_VjZc5w6tQjKF76xjG6c		1	0	0	\N	26	\N	2026-12-26 11:38:06.447137+00	2026-12-26 11:38:06.447137+00	\\x0400046b2d3132000473686f70	\\x01a9a62d0eb7ddf4d91afe940cf7e1f9bb	list_body	\\x	\\x6c6973745f626f6479	f	\\x20800000004f046e616d6553000000116c6973745f626f64792e73686f72742e32056661756c74530000000672656a656374016153000000046b2d31320162530000000473686f7006616d6f756e74530000000131116c6973745f626f64792e73686f72742e32	\\x6c6973745f626f64792e73686f72742e32	17
27	4	list_body	failed	rejected	l3tnMhutYfWWRv103KelFfu451ybRGvzgqGIemeWLqI		1	0	0	\N	27	\N	2026-12-26 11:38:06.659655+00	2026-12-26 11:38:06.659655+00	\\x040003ff00320005612c20625c	\\x0171aee3d6293c59ffa050c12c49825f7d	list_body	\\x	\\x6c6973745f626f6479	f	\\x20800000004f046e616d6553000000116c6973745f626f64792e62797465732e32056661756c74530000000672656a65637401615300000003ff003201625300000005612c20625c06616d6f756e74530000000131116c6973745f626f64792e62797465732e32	\\x6c6973745f626f64792e62797465732e32	17
28	4	list_body	failed	rejected	UdwixTzYI5jxfeAajx8mqjamq28p3URIh2eKueJTJQo		1	0	0	\N	28	\N	2026-12-26 11:38:06.813592+00	2026-12-26 11:38:06.813592+00	\\x05fd72167c55dcceb95a82d2e57d4a86979e91d15057dfed362c4ee1c389d529a1	\\x0159cc88e2724125dade30ebd16b756a7c	list_body	\\x	\\x6c6973745f626f6479	f	\\x2080000002a0046e616d6553000000106c6973745f626f64792e6c6f6e672e32056661756c74530000000672656a6563740161530000025978787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000017906616d6f756e74530000000131106c6973745f626f64792e6c6f6e672e32	\\x6c6973745f626f64792e6c6f6e672e32	16
29	4	list_body	failed	rejected	GWr76FzCEtapcQmN_w9UmmPWK07RKB4R5-R0rogu7Gc		1	0	0	\N	29	\N	2026-12-26 11:38:07.005235+00	2026-12-26 11:38:07.005235+00	\\x0400030000320003000161	\\x015e09008b938e2039dc607ebcd652bcdb	list_body	\\x	\\x6c6973745f626f6479	f	\\x208000000054046e616d6553000000186c6973745f626f64792e6c696b652d6c656e677468732e32056661756c74530000000672656a656374016153000000030000320162530000000300016106616d6f756e74530000000131186c6973745f626f64792e6c696b652d6c656e677468732e32	\\x6c6973745f626f64792e6c696b652d6c656e677468732e32	24
30	4	list_body	failed	rejected	EYB74y6CytplkQIVEgsEg2EfI9HRSmM_sc6pE_V2pLM		1	0	0	\N	30	\N	2026-12-26 11:38:07.185848+00	2026-12-26 11:38:07.185848+00	\\x040064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320093797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	\\x010366925357043e58e5eb79b05379aa90	list_body	\\x	\\x6c6973745f626f6479	f	\\x20800000013c046e616d65530000000f6c6973745f626f64792e3234372e32056661756c74530000000672656a65637401615300000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320162530000009379797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e745300000001310f6c6973745f626f64792e3234372e32	\\x6c6973745f626f64792e3234372e32	15
31	4	list_body	failed	rejected	TaIMD2TGow8Z8Ox08gAYavYDQajZJMaMfd9qgBhL_Js		1	0	0	\N	31	\N	2026-12-26 11:38:07.393876+00	2026-12-26 11:38:07.393876+00	\\x04006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832009479797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	\\x014e3330bb73b786c33821982f81fc148a	list_body	\\x	\\x6c6973745f626f6479	f	\\x20800000013d046e616d65530000000f6c6973745f626f64792e3234382e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000947979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e745300000001310f6c6973745f626f64792e3234382e32	\\x6c6973745f626f64792e3234382e32	15
32	4	list_body	failed	rejected	zezCHbMp3cHmyPXygRCQ50WOfMfC9jQ9Y8jaIvYiCLU		1	0	0	\N	32	\N	2026-12-26 11:38:07.570473+00	2026-12-26 11:38:07.570473+00	\\x04006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832009779797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	\\x011485cb1fc4d9e113cda5aea0e8d8dd18	list_body	\\x	\\x6c6973745f626f6479	f	\\x208000000140046e616d65530000000f6c6973745f626f64792e3235312e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000977979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e745300000001310f6c6973745f626f64792e3235312e32	\\x6c6973745f626f64792e3235312e32	15
87	18	missing_none	failed	rejected	TlLCZ0BFO9PWfwveqDMw_bTac6JNPufY3hAO2TRdX9s		1	0	0	\N	87	\N	2026-12-26 11:38:22.566193+00	2026-12-26 11:38:22.566193+00	\\x06a93ecb9e0ca5c933031dcd2e23814560175cdbd185f29ca1aeff5b8f933b4619	\\x	missing_none	\\x	\\x6d697373696e675f6e6f6e65	f	\\x20800000003b046e616d6553000000136d697373696e675f6e6f6e652e626f64792e32056661756c74530000000672656a65637406616d6f756e74530000000131136d697373696e675f6e6f6e652e626f64792e32	\\x6d697373696e675f6e6f6e652e626f64792e32	19
33	4	list_body	failed	rejected	ByPiNU_ip_-Yk4-N99aADQeyOD7yv77jxJ9Xia5FLhc		1	0	0	\N	33	\N	2026-12-26 11:38:07.770057+00	2026-12-26 11:38:07.770057+00	\\x05d825e598eb927908a8cb2293f7042667252bd7b2c407d9a35e1f1a55f1f90ac6	\\x0173e5e467d91970510aede211d8d337da	list_body	\\x	\\x6c6973745f626f6479	f	\\x208000000141046e616d65530000000f6c6973745f626f64792e3235322e32056661756c74530000000672656a656374016153000000647878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783201625300000098797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e745300000001310f6c6973745f626f64792e3235322e32	\\x6c6973745f626f64792e3235322e32	15
34	5	list_fields	failed	rejected	bRbacGA6I20-ac_GzbGXan3oCJZNWYCc8eJDijrBWQo		1	0	0	\N	34	\N	2026-12-26 11:38:08.216478+00	2026-12-26 11:38:08.216478+00	\\x0400046b2d3132000473686f70	\\x027918cbc3684541dff2f5b20353569aaa2358	list_fields	\\x	\\x6c6973745f6669656c6473	f	\\x208000000051046e616d6553000000136c6973745f6669656c64732e73686f72742e32056661756c74530000000672656a656374016153000000046b2d31320162530000000473686f7006616d6f756e74530000000131136c6973745f6669656c64732e73686f72742e32	\\x6c6973745f6669656c64732e73686f72742e32	19
35	5	list_fields	mismatch	mismatch	the key is known with other content		0	0	0	\N	35	\N	2026-12-26 11:38:08.282002+00	2026-12-26 11:38:08.282002+00	\\x0400046b2d3131000473686f70	\\x027918c4d7414c2ad2536de4391dc25d2c2539	list_fields	\\x	\\x6c6973745f6669656c6473	f	\\x208000000041046e616d6553000000146c6973745f6669656c64732e6d69736d61746368016153000000046b2d31310162530000000473686f7006616d6f756e74530000000132146c6973745f6669656c64732e6d69736d61746368	\\x6c6973745f6669656c64732e73686f72742e31	19
36	5	list_fields	failed	rejected	3xlm-J3H8rZWpdo1Gs_3id3s3z1lNrP25cC16eLpQTE		1	0	0	\N	36	\N	2026-12-26 11:38:08.467733+00	2026-12-26 11:38:08.467733+00	\\x040003ff00320005612c20625c	\\x027918cbc3684541dff2f5b20353569aaa2358	list_fields	\\x	\\x6c6973745f6669656c6473	f	\\x208000000051046e616d6553000000136c6973745f6669656c64732e62797465732e32056661756c74530000000672656a65637401615300000003ff003201625300000005612c20625c06616d6f756e74530000000131136c6973745f6669656c64732e62797465732e32	\\x6c6973745f6669656c64732e62797465732e32	19
37	5	list_fields	failed	rejected	lY-ncmb2wbzCSmlq584UKvPxNUTOLt3b8PveSP5fQWM		1	0	0	\N	37	\N	2026-12-26 11:38:08.644924+00	2026-12-26 11:38:08.644924+00	\\x05fd72167c55dcceb95a82d2e57d4a86979e91d15057dfed362c4ee1c389d529a1	\\x027918cbc3684541dff2f5b20353569aaa2358	list_fields	\\x	\\x6c6973745f6669656c6473	f	\\x2080000002a2046e616d6553000000126c6973745f6669656c64732e6c6f6e672e32056661756c74530000000672656a6563740161530000025978787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000017906616d6f756e74530000000131126c6973745f6669656c64732e6c6f6e672e32	\\x6c6973745f6669656c64732e6c6f6e672e32	18
38	5	list_fields	failed	rejected	8Nzq8_XOPEeVyDR2ChJaA5f71PecO-C6gpddnLPrN2A		1	0	0	\N	38	\N	2026-12-26 11:38:08.82046+00	2026-12-26 11:38:08.82046+00	\\x0400030000320003000161	\\x027918cbc3684541dff2f5b20353569aaa2358	list_fields	\\x	\\x6c6973745f6669656c6473	f	\\x208000000056046e616d65530000001a6c6973745f6669656c64732e6c696b652d6c656e677468732e32056661756c74530000000672656a656374016153000000030000320162530000000300016106616d6f756e745300000001311a6c6973745f6669656c64732e6c696b652d6c656e677468732e32	\\x6c6973745f6669656c64732e6c696b652d6c656e677468732e32	26
39	5	list_fields	failed	rejected	Fnl4pDWwE8h4PL640TT0muyzyzKR9aFsEg2NeS6voOw		1	0	0	\N	39	\N	2026-12-26 11:38:08.991423+00	2026-12-26 11:38:08.991423+00	\\x040064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320093797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	\\x027918cbc3684541dff2f5b20353569aaa2358	list_fields	\\x	\\x6c6973745f6669656c6473	f	\\x20800000013e046e616d6553000000116c6973745f6669656c64732e3234372e32056661756c74530000000672656a65637401615300000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320162530000009379797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131116c6973745f6669656c64732e3234372e32	\\x6c6973745f6669656c64732e3234372e32	17
40	5	list_fields	failed	rejected	Mgxso54Sxb0Tx878FPC1ehR68UgT-6a9COZ9arsS0FE		1	0	0	\N	40	\N	2026-12-26 11:38:09.178344+00	2026-12-26 11:38:09.178344+00	\\x04006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832009479797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	\\x027918cbc3684541dff2f5b20353569aaa2358	list_fields	\\x	\\x6c6973745f6669656c6473	f	\\x20800000013f046e616d6553000000116c6973745f6669656c64732e3234382e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000947979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131116c6973745f6669656c64732e3234382e32	\\x6c6973745f6669656c64732e3234382e32	17
41	5	list_fields	failed	rejected	d-1GpQ1CFAZR6yXgkgBmmtux8WA7eIcF7c3UoFHIPTI		1	0	0	\N	41	\N	2026-12-26 11:38:09.372535+00	2026-12-26 11:38:09.372535+00	\\x04006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832009779797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	\\x027918cbc3684541dff2f5b20353569aaa2358	list_fields	\\x	\\x6c6973745f6669656c6473	f	\\x208000000142046e616d6553000000116c6973745f6669656c64732e3235312e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000977979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131116c6973745f6669656c64732e3235312e32	\\x6c6973745f6669656c64732e3235312e32	17
42	5	list_fields	failed	rejected	86TMULzI5ANXD1LNlLv-4fqbNPYOzuUIVLbr_UUxEZs		1	0	0	\N	42	\N	2026-12-26 11:38:09.581802+00	2026-12-26 11:38:09.581802+00	\\x05d825e598eb927908a8cb2293f7042667252bd7b2c407d9a35e1f1a55f1f90ac6	\\x027918cbc3684541dff2f5b20353569aaa2358	list_fields	\\x	\\x6c6973745f6669656c6473	f	\\x208000000143046e616d6553000000116c6973745f6669656c64732e3235322e32056661756c74530000000672656a656374016153000000647878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783201625300000098797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131116c6973745f6669656c64732e3235322e32	\\x6c6973745f6669656c64732e3235322e32	17
43	6	list_none	failed	rejected	65QIZcpwUvaiClMyQjKoD-1tdHlP47aqU5e-T7Xn2pg		1	0	0	\N	43	\N	2026-12-26 11:38:10.033713+00	2026-12-26 11:38:10.033713+00	\\x0400046b2d3132000473686f70	\\x	list_none	\\x	\\x6c6973745f6e6f6e65	f	\\x20800000004f046e616d6553000000116c6973745f6e6f6e652e73686f72742e32056661756c74530000000672656a656374016153000000046b2d31320162530000000473686f7006616d6f756e74530000000131116c6973745f6e6f6e652e73686f72742e32	\\x6c6973745f6e6f6e652e73686f72742e32	17
44	6	list_none	failed	rejected	G_n8ODG6v80fgLMQzkFMX9lEukNLsxsJxxy39nCiIyE		1	0	0	\N	44	\N	2026-12-26 11:38:10.209121+00	2026-12-26 11:38:10.209121+00	\\x040003ff00320005612c20625c	\\x	list_none	\\x	\\x6c6973745f6e6f6e65	f	\\x20800000004f046e616d6553000000116c6973745f6e6f6e652e62797465732e32056661756c74530000000672656a65637401615300000003ff003201625300000005612c20625c06616d6f756e74530000000131116c6973745f6e6f6e652e62797465732e32	\\x6c6973745f6e6f6e652e62797465732e32	17
45	6	list_none	failed	rejected	DXWT7YhfvMrRlZ4dcocz7TQ1mzOl1195Cn1y_fUzINs		1	0	0	\N	45	\N	2026-12-26 11:38:10.362339+00	2026-12-26 11:38:10.362339+00	\\x05fd72167c55dcceb95a82d2e57d4a86979e91d15057dfed362c4ee1c389d529a1	\\x	list_none	\\x	\\x6c6973745f6e6f6e65	f	\\x2080000002a0046e616d6553000000106c6973745f6e6f6e652e6c6f6e672e32056661756c74530000000672656a6563740161530000025978787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000017906616d6f756e74530000000131106c6973745f6e6f6e652e6c6f6e672e32	\\x6c6973745f6e6f6e652e6c6f6e672e32	16
46	6	list_none	failed	rejected	wRj3C4MTIAaEwCa5VtD9EwL4wZJysztmnEbGF0-Qt1U		1	0	0	\N	46	\N	2026-12-26 11:38:10.543863+00	2026-12-26 11:38:10.543863+00	\\x0400030000320003000161	\\x	list_none	\\x	\\x6c6973745f6e6f6e65	f	\\x208000000054046e616d6553000000186c6973745f6e6f6e652e6c696b652d6c656e677468732e32056661756c74530000000672656a656374016153000000030000320162530000000300016106616d6f756e74530000000131186c6973745f6e6f6e652e6c696b652d6c656e677468732e32	\\x6c6973745f6e6f6e652e6c696b652d6c656e677468732e32	24
47	6	list_none	failed	rejected	wc2-QE7qGGMXECzzU_yvlZ3CJS_D21ATfieEq4Dkh1U		1	0	0	\N	47	\N	2026-12-26 11:38:10.712661+00	2026-12-26 11:38:10.712661+00	\\x040064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320093797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	\\x	list_none	\\x	\\x6c6973745f6e6f6e65	f	\\x20800000013c046e616d65530000000f6c6973745f6e6f6e652e3234372e32056661756c74530000000672656a65637401615300000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320162530000009379797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e745300000001310f6c6973745f6e6f6e652e3234372e32	\\x6c6973745f6e6f6e652e3234372e32	15
48	6	list_none	failed	rejected	-T0EKjsd51Bl_GUJT0sQ5Pgxyd56dLaL78PX0ysRWeg		1	0	0	\N	48	\N	2026-12-26 11:38:10.877628+00	2026-12-26 11:38:10.877629+00	\\x04006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832009479797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	\\x	list_none	\\x	\\x6c6973745f6e6f6e65	f	\\x20800000013d046e616d65530000000f6c6973745f6e6f6e652e3234382e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000947979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e745300000001310f6c6973745f6e6f6e652e3234382e32	\\x6c6973745f6e6f6e652e3234382e32	15
49	6	list_none	failed	rejected	ghdN0lHeHDu17Xa_TJ9s4WwLu6M8q6Xc7f20KjXwVwQ		1	0	0	\N	49	\N	2026-12-26 11:38:11.073478+00	2026-12-26 11:38:11.073478+00	\\x04006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832009779797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	\\x	list_none	\\x	\\x6c6973745f6e6f6e65	f	\\x208000000140046e616d65530000000f6c6973745f6e6f6e652e3235312e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000977979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e745300000001310f6c6973745f6e6f6e652e3235312e32	\\x6c6973745f6e6f6e652e3235312e32	15
50	6	list_none	failed	rejected	zB2NXQycdpEuXjccnaLbMBSpfHttvelBagxE_0a192M		1	0	0	\N	50	\N	2026-12-26 11:38:11.245929+00	2026-12-26 11:38:11.245929+00	\\x05d825e598eb927908a8cb2293f7042667252bd7b2c407d9a35e1f1a55f1f90ac6	\\x	list_none	\\x	\\x6c6973745f6e6f6e65	f	\\x208000000141046e616d65530000000f6c6973745f6e6f6e652e3235322e32056661756c74530000000672656a656374016153000000647878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783201625300000098797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e745300000001310f6c6973745f6e6f6e652e3235322e32	\\x6c6973745f6e6f6e652e3235322e32	15
51	7	event_body	failed	rejected	rxvb_6hjQyFqpa3OUP7Q8va1RDeVjs9iUdNvsARgqcI		1	0	0	\N	51	\N	2026-12-26 11:38:12.540852+00	2026-12-26 11:38:12.540852+00	\\x0400052f73686f7000046b2d3132	\\x01065e63bddafe06d3275a65c4f4034266	event_body	\\x	\\x6576656e745f626f6479	f	\\x20800000005d046e616d6553000000126576656e745f626f64792e73686f72742e32056661756c74530000000672656a6563740563652d696453000000046b2d31320963652d736f7572636553000000052f73686f7006616d6f756e74530000000131126576656e745f626f64792e73686f72742e32	\\x6576656e745f626f64792e73686f72742e32	18
52	7	event_body	failed	rejected	PkbTx_ZqOBdvUUpCPrwsCWR4oW9JH6oa_MMXaqzvp7w		1	0	0	\N	52	\N	2026-12-26 11:38:12.746316+00	2026-12-26 11:38:12.746316+00	\\x0400647979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797900957878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832	\\x0108e32179cedc3035c30a371631830be0	event_body	\\x	\\x6576656e745f626f6479	f	\\x20800000014b046e616d6553000000106576656e745f626f64792e3234392e32056661756c74530000000672656a6563740563652d6964530000009578787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320963652d736f7572636553000000647979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131106576656e745f626f64792e3234392e32	\\x6576656e745f626f64792e3234392e32	16
53	7	event_body	failed	rejected	ki1pNkPjZ5crIP0TC7HE8zLOqBJDeIRs_SnkS49pifs		1	0	0	\N	53	\N	2026-12-26 11:38:12.996942+00	2026-12-26 11:38:12.996942+00	\\x0580443b58651a1dded571212d52b929b48d679fe432b03029c7c391d303bfc23a	\\x013dbf02bc7b3247e3eb9ceed425befac1	event_body	\\x	\\x6576656e745f626f6479	f	\\x2080000002b1046e616d6553000000116576656e745f626f64792e6c6f6e672e32056661756c74530000000672656a6563740563652d69645300000259787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320963652d736f7572636553000000052f73686f7006616d6f756e74530000000131116576656e745f626f64792e6c6f6e672e32	\\x6576656e745f626f64792e6c6f6e672e32	17
54	8	event_fields	failed	rejected	nhaEWMW3Mqc3holxzTkHm-_aw0k7MS3rU1I3AiExuH4		1	0	0	\N	54	\N	2026-12-26 11:38:13.276227+00	2026-12-26 11:38:13.276227+00	\\x0400052f73686f7000046b2d3132	\\x027918cbc3684541dff2f5b20353569aaa2358	event_fields	\\x	\\x6576656e745f6669656c6473	f	\\x20800000005f046e616d6553000000146576656e745f6669656c64732e73686f72742e32056661756c74530000000672656a6563740563652d696453000000046b2d31320963652d736f7572636553000000052f73686f7006616d6f756e74530000000131146576656e745f6669656c64732e73686f72742e32	\\x6576656e745f6669656c64732e73686f72742e32	20
55	8	event_fields	mismatch	mismatch	the key is known with other content		0	0	0	\N	55	\N	2026-12-26 11:38:13.376736+00	2026-12-26 11:38:13.376736+00	\\x0400052f73686f7000046b2d3131	\\x027918c4d7414c2ad2536de4391dc25d2c2539	event_fields	\\x	\\x6576656e745f6669656c6473	f	\\x20800000004f046e616d6553000000156576656e745f6669656c64732e6d69736d617463680563652d696453000000046b2d31310963652d736f7572636553000000052f73686f7006616d6f756e74530000000132156576656e745f6669656c64732e6d69736d61746368	\\x6576656e745f6669656c64732e73686f72742e31	20
56	8	event_fields	failed	rejected	zE1xCFr4GAL2a1O0fjBijc5MOHntPQ8AbKh1oEQlOtM		1	0	0	\N	56	\N	2026-12-26 11:38:13.579593+00	2026-12-26 11:38:13.579593+00	\\x0400647979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797900957878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832	\\x027918cbc3684541dff2f5b20353569aaa2358	event_fields	\\x	\\x6576656e745f6669656c6473	f	\\x20800000014d046e616d6553000000126576656e745f6669656c64732e3234392e32056661756c74530000000672656a6563740563652d6964530000009578787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320963652d736f7572636553000000647979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131126576656e745f6669656c64732e3234392e32	\\x6576656e745f6669656c64732e3234392e32	18
57	8	event_fields	failed	rejected	nu1KP4c1Kqr3HjZDR5wZSYCdMyDG87W8dQ-JFrAQrec		1	0	0	\N	57	\N	2026-12-26 11:38:13.737181+00	2026-12-26 11:38:13.737181+00	\\x0580443b58651a1dded571212d52b929b48d679fe432b03029c7c391d303bfc23a	\\x027918cbc3684541dff2f5b20353569aaa2358	event_fields	\\x	\\x6576656e745f6669656c6473	f	\\x2080000002b3046e616d6553000000136576656e745f6669656c64732e6c6f6e672e32056661756c74530000000672656a6563740563652d69645300000259787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320963652d736f7572636553000000052f73686f7006616d6f756e74530000000131136576656e745f6669656c64732e6c6f6e672e32	\\x6576656e745f6669656c64732e6c6f6e672e32	19
58	9	event_none	failed	rejected	JkfofGctgk-M_5bxqat6m_dOggzFbekDIwqApfUkomI		1	0	0	\N	58	\N	2026-12-26 11:38:13.982096+00	2026-12-26 11:38:13.982096+00	\\x0400052f73686f7000046b2d3132	\\x	event_none	\\x	\\x6576656e745f6e6f6e65	f	\\x20800000005d046e616d6553000000126576656e745f6e6f6e652e73686f72742e32056661756c74530000000672656a6563740563652d696453000000046b2d31320963652d736f7572636553000000052f73686f7006616d6f756e74530000000131126576656e745f6e6f6e652e73686f72742e32	\\x6576656e745f6e6f6e652e73686f72742e32	18
59	9	event_none	failed	rejected	4p2cCeiKBfVmCL1etVftqMgHqu3tJWmOrM_6nSWLZ30		1	0	0	\N	59	\N	2026-12-26 11:38:14.233506+00	2026-12-26 11:38:14.233506+00	\\x0400647979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797900957878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832	\\x	event_none	\\x	\\x6576656e745f6e6f6e65	f	\\x20800000014b046e616d6553000000106576656e745f6e6f6e652e3234392e32056661756c74530000000672656a6563740563652d6964530000009578787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320963652d736f7572636553000000647979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131106576656e745f6e6f6e652e3234392e32	\\x6576656e745f6e6f6e652e3234392e32	16
60	9	event_none	failed	rejected	L8Wyb44DvWAKu5jjDZjHF1Zs0lPHNT5itZgen2Xd7YE		1	0	0	\N	60	\N	2026-12-26 11:38:14.427776+00	2026-12-26 11:38:14.427776+00	\\x0580443b58651a1dded571212d52b929b48d679fe432b03029c7c391d303bfc23a	\\x	event_none	\\x	\\x6576656e745f6e6f6e65	f	\\x2080000002b1046e616d6553000000116576656e745f6e6f6e652e6c6f6e672e32056661756c74530000000672656a6563740563652d69645300000259787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320963652d736f7572636553000000052f73686f7006616d6f756e74530000000131116576656e745f6e6f6e652e6c6f6e672e32	\\x6576656e745f6e6f6e652e6c6f6e672e32	17
61	11	mixed_body	failed	rejected	-pbmyQmF3-kSruEa-QHXBZtuUb6yQtk4pxTgmpKj8d0		1	0	0	\N	61	\N	2026-12-26 11:38:15.255699+00	2026-12-26 11:38:15.255699+00	\\x0400046b2d3132000473686f70002071f4a22dcca66c11608e7160bcf33e635c7fe20eaf5012c54c9671bd1246ef36	\\x0171f4a22dcca66c11608e7160bcf33e63	mixed_body	\\x	\\x6d697865645f626f6479	f	\\x208000000050046e616d6553000000126d697865645f626f64792e73686f72742e32056661756c74530000000672656a656374016153000000046b2d31320162530000000473686f7006616d6f756e74530000000131126d697865645f626f64792e73686f72742e32	\\x6d697865645f626f64792e73686f72742e32	18
62	11	mixed_body	failed	rejected	4tVuonyyyDfiYDEgWS0mqegtv4HFIkuKUOBt8c082hw		1	0	0	\N	62	\N	2026-12-26 11:38:15.433139+00	2026-12-26 11:38:15.433139+00	\\x04006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832006f7979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979790020527fc9141011ade0a99b19bb421210da01dcfad5b8c74d922e316454f67b9bb2	\\x01527fc9141011ade0a99b19bb421210da	mixed_body	\\x	\\x6d697865645f626f6479	f	\\x208000000119046e616d6553000000106d697865645f626f64792e3234332e32056661756c74530000000672656a65637401615300000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320162530000006f79797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131106d697865645f626f64792e3234332e32	\\x6d697865645f626f64792e3234332e32	16
63	11	mixed_body	failed	rejected	6vbUMFq7H_70TlOppUuyOV73_ezBTFDdkQS_XQseUUY		1	0	0	\N	63	\N	2026-12-26 11:38:15.577919+00	2026-12-26 11:38:15.577919+00	\\x040064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320070797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979790020aa751cd3f908978334ae2f46e79971371b1f9e1c4ebbfa52d4fbd01be03b442c	\\x01aa751cd3f908978334ae2f46e7997137	mixed_body	\\x	\\x6d697865645f626f6479	f	\\x20800000011a046e616d6553000000106d697865645f626f64792e3234342e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000707979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131106d697865645f626f64792e3234342e32	\\x6d697865645f626f64792e3234342e32	16
64	11	mixed_body	failed	rejected	6QSJhxyOid8jv8QUYLrQqwV3rHPG-ubdb4CCETI59u0		1	0	0	\N	64	\N	2026-12-26 11:38:15.785053+00	2026-12-26 11:38:15.785053+00	\\x040064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320075797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979002004aa360980642d618a00c90bc6cb5fa909b547c70ef260533bd6880297cfa740	\\x0104aa360980642d618a00c90bc6cb5fa9	mixed_body	\\x	\\x6d697865645f626f6479	f	\\x20800000011f046e616d6553000000106d697865645f626f64792e3234392e32056661756c74530000000672656a65637401615300000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320162530000007579797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131106d697865645f626f64792e3234392e32	\\x6d697865645f626f64792e3234392e32	16
65	11	mixed_body	failed	rejected	429d7HNt6B4GmkxLmcjQFPBkPZWxFCluZL_ShlVVYwo		1	0	0	\N	65	\N	2026-12-26 11:38:15.961955+00	2026-12-26 11:38:15.961955+00	\\x0528c0fa187c86fddb955cb6483f9f1f4287d99c10ef4080d66095e28e32362fc7	\\x01fca3e4d0bc02aa6a0cdec1be1a53afba	mixed_body	\\x	\\x6d697865645f626f6479	f	\\x208000000120046e616d6553000000106d697865645f626f64792e3235302e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000767979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131106d697865645f626f64792e3235302e32	\\x6d697865645f626f64792e3235302e32	16
66	10	mixed_fields	failed	rejected	Gqk21Vsj8jjv1898YAl6_UrxCw5UOSBri2RJsM-u5cE		1	0	0	\N	66	\N	2026-12-26 11:38:16.170499+00	2026-12-26 11:38:16.170499+00	\\x0400046b2d3132000473686f70002080e1f05fdb8cc218efa9c8492d9026ecc9c2db4ce03a3ff1b9ece2800bc90bfc	\\x027918cbc3684541dff2f5b20353569aaa2358	mixed_fields	\\x	\\x6d697865645f6669656c6473	f	\\x208000000052046e616d6553000000146d697865645f6669656c64732e73686f72742e32056661756c74530000000672656a656374016153000000046b2d31320162530000000473686f7006616d6f756e74530000000131146d697865645f6669656c64732e73686f72742e32	\\x6d697865645f6669656c64732e73686f72742e32	20
67	10	mixed_fields	mismatch	mismatch	the key is known with other content		0	0	0	\N	67	\N	2026-12-26 11:38:16.2672+00	2026-12-26 11:38:16.2672+00	\\x0400046b2d3131000473686f7000209cb2a1a89ede7f8566d7988b9739b20aef52ec8c980b7c98d958f487b89e6f0c	\\x027918c4d7414c2ad2536de4391dc25d2c2539	mixed_fields	\\x	\\x6d697865645f6669656c6473	f	\\x208000000042046e616d6553000000156d697865645f6669656c64732e6d69736d61746368016153000000046b2d31310162530000000473686f7006616d6f756e74530000000132156d697865645f6669656c64732e6d69736d61746368	\\x6d697865645f6669656c64732e73686f72742e31	20
68	10	mixed_fields	failed	rejected	iTIjg6_ls_DhohWt4954AE9szysrzu9e6qJY-9xqXWc		1	0	0	\N	68	\N	2026-12-26 11:38:16.447313+00	2026-12-26 11:38:16.447313+00	\\x04006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832006f7979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979790020d30e3715fa6b26db4d51bf4b54dd995a2a4fccb65b4019e2cdcc2e8b57f4bb1d	\\x027918cbc3684541dff2f5b20353569aaa2358	mixed_fields	\\x	\\x6d697865645f6669656c6473	f	\\x20800000011b046e616d6553000000126d697865645f6669656c64732e3234332e32056661756c74530000000672656a65637401615300000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320162530000006f79797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131126d697865645f6669656c64732e3234332e32	\\x6d697865645f6669656c64732e3234332e32	18
69	10	mixed_fields	failed	rejected	gjHdKk9zi4Z3_hbw1REzCNc6np6RS4nECHa6tsxnc-o		1	0	0	\N	69	\N	2026-12-26 11:38:16.64049+00	2026-12-26 11:38:16.64049+00	\\x04006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832007079797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979002098ea1ac9d07ff13ca0b6b77c3da83a4857582d3db73fb813258846f2b769af44	\\x027918cbc3684541dff2f5b20353569aaa2358	mixed_fields	\\x	\\x6d697865645f6669656c6473	f	\\x20800000011c046e616d6553000000126d697865645f6669656c64732e3234342e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000707979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131126d697865645f6669656c64732e3234342e32	\\x6d697865645f6669656c64732e3234342e32	18
88	19	states	failed	rejected	_x_K-JpfEP9KZJGUq9tbuPyfwoHkGEY8HX8Dz1UbDzc		1	0	0	\N	88	\N	2026-12-26 11:38:23.491772+00	2026-12-26 11:38:23.491772+00	\\x017374617465732e6661696c6564	\\x01e0a590d86dea22ece399de271dcbff2b	states	\\x	\\x737461746573	f	\\xa8c00a746578742f706c61696e0000011a046e616d65530000000d7374617465732e6661696c6564056661756c74530000000672656a6563740774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040d7374617465732e6661696c6564000000005f5e1000	\\x626f64792000ff	7
70	10	mixed_fields	failed	rejected	oNkrSMTd5FmEMtrgl9RG--J83zDqYeEYRqwDzm1dULg		1	0	0	\N	70	\N	2026-12-26 11:38:16.816935+00	2026-12-26 11:38:16.816935+00	\\x04006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832007579797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797900203e0e8fa7be599f2a958d4ddfceef7a95ebecba559dd34c1d189780a76b60ac95	\\x027918cbc3684541dff2f5b20353569aaa2358	mixed_fields	\\x	\\x6d697865645f6669656c6473	f	\\x208000000121046e616d6553000000126d697865645f6669656c64732e3234392e32056661756c74530000000672656a65637401615300000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320162530000007579797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131126d697865645f6669656c64732e3234392e32	\\x6d697865645f6669656c64732e3234392e32	18
71	10	mixed_fields	failed	rejected	mPdpcPIchhCchE-BotZr7qv94tU-31qEiFbPCDz6HcA		1	0	0	\N	71	\N	2026-12-26 11:38:17.009636+00	2026-12-26 11:38:17.009636+00	\\x05759ab8271d8ecab7b4007b11331146f1c29d86c200b3f4cf6c28923ed8d601b5	\\x027918cbc3684541dff2f5b20353569aaa2358	mixed_fields	\\x	\\x6d697865645f6669656c6473	f	\\x208000000122046e616d6553000000126d697865645f6669656c64732e3235302e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000767979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131126d697865645f6669656c64732e3235302e32	\\x6d697865645f6669656c64732e3235302e32	18
72	12	mixed_none	failed	rejected	1i7pj_38mQ7rYRM2Zb-gwCdd4znzI02T5yrsi0hyrRY		1	0	0	\N	72	\N	2026-12-26 11:38:17.232927+00	2026-12-26 11:38:17.232927+00	\\x0400046b2d3132000473686f7000203aff60d86d081eef1032863e4f2b8f4d4f6518b8734bb71964fcc202a44422de	\\x	mixed_none	\\x	\\x6d697865645f6e6f6e65	f	\\x208000000050046e616d6553000000126d697865645f6e6f6e652e73686f72742e32056661756c74530000000672656a656374016153000000046b2d31320162530000000473686f7006616d6f756e74530000000131126d697865645f6e6f6e652e73686f72742e32	\\x6d697865645f6e6f6e652e73686f72742e32	18
73	12	mixed_none	failed	rejected	hUsJMFhO-9piAVWEM_pdFtth5OrfgaAqvdzmSOguFeA		1	0	0	\N	73	\N	2026-12-26 11:38:17.462983+00	2026-12-26 11:38:17.462984+00	\\x04006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832006f7979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979790020dd0f43d9194f94cfedb28305c55d1fe618d8c316f7348e4ae654b96c9ac7056e	\\x	mixed_none	\\x	\\x6d697865645f6e6f6e65	f	\\x208000000119046e616d6553000000106d697865645f6e6f6e652e3234332e32056661756c74530000000672656a65637401615300000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320162530000006f79797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131106d697865645f6e6f6e652e3234332e32	\\x6d697865645f6e6f6e652e3234332e32	16
74	12	mixed_none	failed	rejected	c3QpVqQ_XZaoDWqjo7IgoRFQ-pkDp-r-xQ3DUUYhTlk		1	0	0	\N	74	\N	2026-12-26 11:38:17.686913+00	2026-12-26 11:38:17.686913+00	\\x040064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320070797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979790020f4945a71fb7331fab5e968286130bc151335205519bf90348697ed701487ae85	\\x	mixed_none	\\x	\\x6d697865645f6e6f6e65	f	\\x20800000011a046e616d6553000000106d697865645f6e6f6e652e3234342e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000707979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131106d697865645f6e6f6e652e3234342e32	\\x6d697865645f6e6f6e652e3234342e32	16
75	12	mixed_none	failed	rejected	IJJdgaPbN-TcKO32pTcbr702nd_2Zc3oKN8oH7crLwo		1	0	0	\N	75	\N	2026-12-26 11:38:17.879908+00	2026-12-26 11:38:17.879908+00	\\x04006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832007579797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797900209035c14d0ba5a25d511a54b5c6f7349a1658fa2425d68f4b30822ec3117b3f9e	\\x	mixed_none	\\x	\\x6d697865645f6e6f6e65	f	\\x20800000011f046e616d6553000000106d697865645f6e6f6e652e3234392e32056661756c74530000000672656a65637401615300000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320162530000007579797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131106d697865645f6e6f6e652e3234392e32	\\x6d697865645f6e6f6e652e3234392e32	16
76	12	mixed_none	failed	rejected	5wrN76Wgx1ozOh8NFVU5pULUONj5fy7u77vFtP4r7x0		1	0	0	\N	76	\N	2026-12-26 11:38:18.092682+00	2026-12-26 11:38:18.092682+00	\\x05a3fac41c17496a933f33ba1c15b154d1221e341c0fce7387f49b3e46b99d69f0	\\x	mixed_none	\\x	\\x6d697865645f6e6f6e65	f	\\x208000000120046e616d6553000000106d697865645f6e6f6e652e3235302e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000767979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131106d697865645f6e6f6e652e3235302e32	\\x6d697865645f6e6f6e652e3235302e32	16
77	13	body_body	failed	rejected	_IIUsgjkxSMmFdlC_bk29eWfnj2orZZJKVbPaQPSDAk		1	0	0	\N	77	\N	2026-12-26 11:38:19.393676+00	2026-12-26 11:38:19.393676+00	\\x06d7292983f29a518b7c65d8326643a52590afde0bf9069e693c340f55d390ba3e	\\x01d7292983f29a518b7c65d8326643a525	body_body	\\x	\\x626f64795f626f6479	f	\\x208000000038046e616d655300000010626f64795f626f64792e626f64792e32056661756c74530000000672656a65637406616d6f756e7453000000013110626f64795f626f64792e626f64792e32	\\x626f64795f626f64792e626f64792e32	16
78	14	body_fields	failed	rejected	ATOVPBZu4bhGLLBKDWgUyMDqJqd3HqWMITbXgVh-NXk		1	0	0	\N	78	\N	2026-12-26 11:38:19.681575+00	2026-12-26 11:38:19.681575+00	\\x06e283eb967c161d61c44e4aac6c0c7e945d9fd32b98213501d9e6e2872dff43e7	\\x027918cbc3684541dff2f5b20353569aaa2358	body_fields	\\x	\\x626f64795f6669656c6473	f	\\x20800000003a046e616d655300000012626f64795f6669656c64732e626f64792e32056661756c74530000000672656a65637406616d6f756e7453000000013112626f64795f6669656c64732e626f64792e32	\\x626f64795f6669656c64732e626f64792e32	18
79	14	body_fields	mismatch	mismatch	the key is known with other content		0	0	0	\N	79	\N	2026-12-26 11:38:19.835875+00	2026-12-26 11:38:19.835875+00	\\x0609c85a9dbea37c918d0e212bc24571f437e3f7ef43cb35206d2e8e99aa94b054	\\x027918c4d7414c2ad2536de4391dc25d2c2539	body_fields	\\x	\\x626f64795f6669656c6473	f	\\x20800000002b046e616d655300000014626f64795f6669656c64732e6d69736d6174636806616d6f756e7453000000013214626f64795f6669656c64732e6d69736d61746368	\\x626f64795f6669656c64732e626f64792e31	18
80	15	body_none	failed	rejected	kVDVBf4-Fk0x1VwXDiZf5CP3Jlp43tQ3QgxsZ_ELIx0		1	0	0	\N	80	\N	2026-12-26 11:38:20.052039+00	2026-12-26 11:38:20.052039+00	\\x06795918b80b38745a787fc12738aa9cc452fc2a81cef62395f88d3bf7b203465f	\\x	body_none	\\x	\\x626f64795f6e6f6e65	f	\\x208000000038046e616d655300000010626f64795f6e6f6e652e626f64792e32056661756c74530000000672656a65637406616d6f756e7453000000013110626f64795f6e6f6e652e626f64792e32	\\x626f64795f6e6f6e652e626f64792e32	16
81	16	missing_body	failed	rejected	QNoHvFWwr4Xru0EplTx0SzJgo6SckzYJDAO-qFj0qbM		1	0	0	\N	81	\N	2026-12-26 11:38:21.342717+00	2026-12-26 11:38:21.342717+00	\\x016b2d3132	\\x01393e9c8bbde51c49cbe659fe3faa79c7	missing_body	\\x	\\x6d697373696e675f626f6479	f	\\x208000000047046e616d6553000000146d697373696e675f626f64792e676976656e2e32056661756c74530000000672656a656374016153000000046b2d313206616d6f756e74530000000131146d697373696e675f626f64792e676976656e2e32	\\x6d697373696e675f626f64792e676976656e2e32	20
82	16	missing_body	failed	rejected	yTlx-LCbQ5EzSEC10lOc5fEN66wIPVBIx0MovmZh47s		1	0	0	\N	82	\N	2026-12-26 11:38:21.565937+00	2026-12-26 11:38:21.565938+00	\\x06fc8da20de6e90bb7851c2b4770b7d0c5ab1efd4008815bcaef4d5f697f0feaa5	\\x01fc8da20de6e90bb7851c2b4770b7d0c5	missing_body	\\x	\\x6d697373696e675f626f6479	f	\\x20800000003b046e616d6553000000136d697373696e675f626f64792e626f64792e32056661756c74530000000672656a65637406616d6f756e74530000000131136d697373696e675f626f64792e626f64792e32	\\x6d697373696e675f626f64792e626f64792e32	19
83	17	missing_fields	failed	rejected	rQx1OIwoCJ4dJ6WqnRbN65c0QbcaKWlOmRAHAxjDGbc		1	0	0	\N	83	\N	2026-12-26 11:38:21.766277+00	2026-12-26 11:38:21.766277+00	\\x016b2d3132	\\x027918cbc3684541dff2f5b20353569aaa2358	missing_fields	\\x	\\x6d697373696e675f6669656c6473	f	\\x208000000049046e616d6553000000166d697373696e675f6669656c64732e676976656e2e32056661756c74530000000672656a656374016153000000046b2d313206616d6f756e74530000000131166d697373696e675f6669656c64732e676976656e2e32	\\x6d697373696e675f6669656c64732e676976656e2e32	22
84	17	missing_fields	mismatch	mismatch	the key is known with other content		0	0	0	\N	84	\N	2026-12-26 11:38:21.896466+00	2026-12-26 11:38:21.896466+00	\\x016b2d3131	\\x027918c4d7414c2ad2536de4391dc25d2c2539	missing_fields	\\x	\\x6d697373696e675f6669656c6473	f	\\x208000000039046e616d6553000000176d697373696e675f6669656c64732e6d69736d61746368016153000000046b2d313106616d6f756e74530000000132176d697373696e675f6669656c64732e6d69736d61746368	\\x6d697373696e675f6669656c64732e676976656e2e31	22
85	17	missing_fields	failed	rejected	Ri9uj6NT5Uqv7D0Jzrx-lmiQy-PBOtPaazIu0UGb3MQ		1	0	0	\N	85	\N	2026-12-26 11:38:22.120143+00	2026-12-26 11:38:22.120143+00	\\x068c44a8b50054f4bcfff8e532f13179a8a64ed47eaa8960f9f93b935b5e0c730c	\\x027918cbc3684541dff2f5b20353569aaa2358	missing_fields	\\x	\\x6d697373696e675f6669656c6473	f	\\x20800000003d046e616d6553000000156d697373696e675f6669656c64732e626f64792e32056661756c74530000000672656a65637406616d6f756e74530000000131156d697373696e675f6669656c64732e626f64792e32	\\x6d697373696e675f6669656c64732e626f64792e32	21
86	18	missing_none	failed	rejected	xV_SANFAY51mTWq6LVusWZLH0tFMBDo9Cfzmu-NABWk		1	0	0	\N	86	\N	2026-12-26 11:38:22.350008+00	2026-12-26 11:38:22.350008+00	\\x016b2d3132	\\x	missing_none	\\x	\\x6d697373696e675f6e6f6e65	f	\\x208000000047046e616d6553000000146d697373696e675f6e6f6e652e676976656e2e32056661756c74530000000672656a656374016153000000046b2d313206616d6f756e74530000000131146d697373696e675f6e6f6e652e676976656e2e32	\\x6d697373696e675f6e6f6e652e676976656e2e32	20
89	19	states	waiting	retry	GRzF5VIGZlypSfqn5nsr4ApsdgdlEWAorFRcifnikbs		1	0	0	2026-12-26 12:38:23.616632+00	89	\N	2026-12-26 11:38:23.616637+00	2026-12-26 11:38:23.616637+00	\\x017374617465732e77616974696e67	\\x01e0a590d86dea22ece399de271dcbff2b	states	\\x	\\x737461746573	f	\\xa8c00a746578742f706c61696e0000011a046e616d65530000000e7374617465732e77616974696e67056661756c74530000000572657472790774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040e7374617465732e77616974696e67000000005f5e1000	\\x626f64792000ff	7
90	19	states	mismatch	mismatch	the key is known with other content		0	0	0	\N	90	\N	2026-12-26 11:38:23.716492+00	2026-12-26 11:38:23.716492+00	\\x017374617465732e646f6e65	\\x01d9298a10d1b0735837dc4bd85dac641b	states	\\x	\\x737461746573	f	\\xa8c00a746578742f706c61696e00000107046e616d65530000000b7374617465732e646f6e650774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040b7374617465732e646f6e65000000005f5e1000	\\x6f74686572	5
91	19	states	failed	too_large	body of 1202 bytes is over max_message_bytes = 1024		0	0	0	\N	91	\N	2026-12-26 11:38:23.808894+00	2026-12-26 11:38:23.808894+00	\N	\\x1a609e350e2ff4ebc3eb86df5df800408a4b39011e6cbe8d9e5255aa844864c0	states	\\x	\\x737461746573	f	\\xa8c00a746578742f706c61696e00000108046e616d65530000000c7374617465732e6c617267650774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040c7374617465732e6c61726765000000005f5e1000	\N	1202
92	19	states	failed	sql_error	division_by_zero (SQLSTATE 22012)	22012	1	0	0	\N	92	\N	2026-12-26 11:38:25.347923+00	2026-12-26 11:38:25.347923+00	\\x017374617465732e73716c5f6572726f72	\\x01e0a590d86dea22ece399de271dcbff2b	states	\\x	\\x737461746573	f	\\xa8c00a746578742f706c61696e00000120046e616d6553000000107374617465732e73716c5f6572726f72056661756c74530000000973716c5f6572726f720774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e6572620704107374617465732e73716c5f6572726f72000000005f5e1000	\\x626f64792000ff	7
93	19	states	failed	broken	the handler returned 42, which is no result		1	0	0	\N	93	\N	2026-12-26 11:38:25.429516+00	2026-12-26 11:38:25.429516+00	\\x017374617465732e62726f6b656e	\\x01e0a590d86dea22ece399de271dcbff2b	states	\\x	\\x737461746573	f	\\xa8c00a746578742f706c61696e0000011a046e616d65530000000d7374617465732e62726f6b656e056661756c74530000000662726f6b656e0774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040d7374617465732e62726f6b656e000000005f5e1000	\\x626f64792000ff	7
94	19	states	failed	crashed	worker exited with code 1		1	1	0	\N	94	\N	2026-12-26 11:38:25.789554+00	2026-12-26 11:38:25.789555+00	\\x017374617465732e6372617368	\\x01e0a590d86dea22ece399de271dcbff2b	states	\\x	\\x737461746573	f	\\xa8c00a746578742f706c61696e00000118046e616d65530000000c7374617465732e6372617368056661756c74530000000563726173680774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040c7374617465732e6372617368000000005f5e1000	\\x626f64792000ff	7
95	19	states	discarded	rejected	QBNy4OMgJSy9Xvll9MQPXhA5Sn6nD1q1LE2Sn2YnjHg		1	0	0	\N	96	\N	2026-12-26 11:38:25.866375+00	2026-12-26 11:38:25.995818+00	\\x017374617465732e646973636172646564	\\x01e0a590d86dea22ece399de271dcbff2b	states	\\x	\\x737461746573	f	\\x20800000002b046e616d6553000000107374617465732e646973636172646564056661756c74530000000672656a656374107374617465732e646973636172646564	\\x626f64792000ff	7
96	20	hasty	failed	retry	H7fRgG_jgUZB5laCb9yxGC6TuUHuk4jiFMSZRp4gL9M		1	0	0	\N	97	\N	2026-12-26 11:38:26.526139+00	2026-12-26 11:38:26.526139+00	\\x0168617374792e7265747279	\\x01e0a590d86dea22ece399de271dcbff2b	hasty	\\x	\\x6861737479	f	\\x208000000025046e616d65530000000b68617374792e7265747279056661756c74530000000572657472790b68617374792e7265747279	\\x626f64792000ff	7
97	20	hasty	failed	timed_out	canceling statement due to statement timeout (SQLSTATE 57014)	57014	1	0	0	\N	98	\N	2026-12-26 11:38:27.600786+00	2026-12-26 11:38:27.600786+00	\\x0168617374792e68616e67	\\x01e0a590d86dea22ece399de271dcbff2b	hasty	\\x	\\x6861737479	f	\\x208000000023046e616d65530000000a68617374792e68616e67056661756c74530000000468616e670a68617374792e68616e67	\\x626f64792000ff	7
98	22	keyless	failed	no_key	header:a is missing or empty		0	0	0	\N	99	\N	2026-12-26 11:38:28.424803+00	2026-12-26 11:38:28.424803+00	\N	\\x22cdaa559d597cf1c678d3f38f8781491de7ddae872913f98a38ea2fe16e5114	keyless	\\x	\\x6b65796c657373	f	\\xa8c00a746578742f706c61696e0000010b046e616d65530000000f6b65796c6573732e6d697373696e670774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040f6b65796c6573732e6d697373696e67000000005f5e1000	\\x626f64792000ff	7
99	22	keyless	failed	unusable_key	header:a is a table, not a single value		0	0	0	\N	100	\N	2026-12-26 11:38:28.505271+00	2026-12-26 11:38:28.505271+00	\N	\\x1ec86b1a718c6d73379c249c4bd6cf8c9514ec114cd7329db0789391cdc5270b	keyless	\\x	\\x6b65796c657373	f	\\x20800000001e046e616d65530000000d6b65796c6573732e7461626c65016146000000000d6b65796c6573732e7461626c65	\\x626f64792000ff	7
100	21	unkeyed	waiting	retry	the handler gave no reason		1	0	0	2026-12-26 12:38:28.597775+00	101	\N	2026-12-26 11:38:28.597791+00	2026-12-26 11:38:28.597791+00	\N	\\x5ead4aaea84f79fff49af91052cbdaee6bdf629b899aa028c748affdd7c4c9f7	unkeyed	\\x	\\x756e6b65796564	f	\\x208000000029046e616d65530000000f756e6b657965642e77616974696e67056661756c74530000000572657472790f756e6b657965642e77616974696e67	\\x626f64792000ff	7
101	23	rivals	failed	rejected	_Wgg5GJGmaqelzAKzhG_4geyS4AKxR_sqdrF9iKQxmg		1	0	0	\N	102	\N	2026-12-26 11:38:29.173671+00	2026-12-26 11:38:29.173671+00	\\x01726976616c732e31	\\x01e0a590d86dea22ece399de271dcbff2b	rivals	\\x	\\x726976616c73	f	\\x208000000023046e616d655300000008726976616c732e31056661756c74530000000672656a65637408726976616c732e31	\\x626f64792000ff	7
102	23	rivals	mismatch	mismatch	the key is known with other content		0	0	0	\N	103	\N	2026-12-26 11:38:29.25909+00	2026-12-26 11:38:29.25909+00	\\x01726976616c732e31	\\x01d9298a10d1b0735837dc4bd85dac641b	rivals	\\x	\\x726976616c73	f	\\x208000000023046e616d655300000008726976616c732e31056661756c74530000000672656a65637408726976616c732e31	\\x6f74686572	5
103	28	dead	failed	rejected	HvVWt6hM_p1My01mW5OQTcC_fsq4P58tIB1lBKa_WSE		1	0	0	\N	104	\N	2026-12-26 11:38:31.689656+00	2026-12-26 11:38:31.689656+00	\\x01646561642e6661696c6564	\\x01e0a590d86dea22ece399de271dcbff2b	dead	\\x	\\x64656164	f	\\xa8c00a746578742f706c61696e00000118046e616d65530000000b646561642e6661696c6564056661756c74530000000672656a6563740774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040b646561642e6661696c6564000000005f5e1000	\\x626f64792000ff	7
104	28	dead	waiting	retry	lOQYNZ2-uAaHUCwyBHbvlLTPvv_des3wBekgwjAGusY		1	0	0	2026-12-26 12:38:31.773115+00	107	\N	2026-12-26 11:38:31.77312+00	2026-12-26 11:38:31.77312+00	\\x01646561642e77616974696e67	\\x01e0a590d86dea22ece399de271dcbff2b	dead	\\x	\\x64656164	f	\\xa8c00a746578742f706c61696e00000118046e616d65530000000c646561642e77616974696e67056661756c74530000000572657472790774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040c646561642e77616974696e67000000005f5e1000	\\x626f64792000ff	7
105	27	dead_own	failed	rejected	g2UJZm5BSGJxZdpQue1aYCBKjZ0M0p_khc4m8M1kWSU		1	0	0	\N	109	\N	2026-12-26 11:38:31.996924+00	2026-12-26 11:38:31.996925+00	\\x01646561645f6f776e2e6661696c6564	\\x01e0a590d86dea22ece399de271dcbff2b	dead_own	\\x	\\x646561645f6f776e	f	\\xa8c00a746578742f706c61696e0000011c046e616d65530000000f646561645f6f776e2e6661696c6564056661756c74530000000672656a6563740774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040f646561645f6f776e2e6661696c6564000000005f5e1000	\\x626f64792000ff	7
106	27	dead_own	waiting	retry	WFFqTzCrsg2vEJDXXo5NZunZvntf0GX-kQsAKhHT2PY		1	0	0	2026-12-26 12:38:32.115917+00	112	\N	2026-12-26 11:38:32.115922+00	2026-12-26 11:38:32.115922+00	\\x01646561645f6f776e2e77616974696e67	\\x01e0a590d86dea22ece399de271dcbff2b	dead_own	\\x	\\x646561645f6f776e	f	\\xa8c00a746578742f706c61696e0000011c046e616d655300000010646561645f6f776e2e77616974696e67056661756c74530000000572657472790774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e657262070410646561645f6f776e2e77616974696e67000000005f5e1000	\\x626f64792000ff	7
107	29	old_name	failed	rejected	dz6iMz52xlfJsFcQoWnEUzecuh_7A8JW3nzp_KYFH8o		1	0	0	\N	114	\N	2026-12-26 11:38:32.916192+00	2026-12-26 11:38:32.916192+00	\\x0172656e616d65642e6661696c6564	\\x01e0a590d86dea22ece399de271dcbff2b	renamed	\\x	\\x72656e616d6564	f	\\xa8c00a746578742f706c61696e0000011b046e616d65530000000e72656e616d65642e6661696c6564056661756c74530000000672656a6563740774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040e72656e616d65642e6661696c6564000000005f5e1000	\\x626f64792000ff	7
108	29	old_name	waiting	retry	CXp2Fmyujga0hWbFCp8o9nUippYF7DHveF8geWfwaBk		1	0	0	2026-12-26 12:38:33.05215+00	118	\N	2026-12-26 11:38:33.052155+00	2026-12-26 11:38:33.052155+00	\\x0172656e616d65642e77616974696e67	\\x01e0a590d86dea22ece399de271dcbff2b	renamed	\\x	\\x72656e616d6564	f	\\xa8c00a746578742f706c61696e0000011b046e616d65530000000f72656e616d65642e77616974696e67056661756c74530000000572657472790774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040f72656e616d65642e77616974696e67000000005f5e1000	\\x626f64792000ff	7
109	30	left	failed	rejected	K6nRt12FMoI8rCXZnhX7lvSpzyMKB6mPNlRkMBeMTTY		1	0	0	\N	119	\N	2026-12-26 11:38:34.149827+00	2026-12-26 11:38:34.149827+00	\\x016c6566742e6661696c6564	\\x01e0a590d86dea22ece399de271dcbff2b	left	\\x	\\x6c656674	f	\\xa8c00a746578742f706c61696e00000118046e616d65530000000b6c6566742e6661696c6564056661756c74530000000672656a6563740774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040b6c6566742e6661696c6564000000005f5e1000	\\x626f64792000ff	7
110	30	left	waiting	retry	X1awbRPBSsOgfpUYkvvTzUlw8XSwNw2UQXmceNuvseo		1	0	0	2026-12-26 12:38:34.241467+00	123	\N	2026-12-26 11:38:34.241471+00	2026-12-26 11:38:34.241471+00	\\x016c6566742e77616974696e67	\\x01e0a590d86dea22ece399de271dcbff2b	left	\\x	\\x6c656674	f	\\xa8c00a746578742f706c61696e00000118046e616d65530000000c6c6566742e77616974696e67056661756c74530000000572657472790774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040c6c6566742e77616974696e67000000005f5e1000	\\x626f64792000ff	7
111	30	right	failed	rejected	P_O2x111ZqIPOAvHjzMWNfe3Bz-GgPe0FHyFFwjYaBo		1	0	0	\N	124	\N	2026-12-26 11:38:34.434225+00	2026-12-26 11:38:34.434225+00	\\x0172696768742e6661696c6564	\\x01e0a590d86dea22ece399de271dcbff2b	right	\\x	\\x7269676874	f	\\xa8c00a746578742f706c61696e00000119046e616d65530000000c72696768742e6661696c6564056661756c74530000000672656a6563740774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040c72696768742e6661696c6564000000005f5e1000	\\x626f64792000ff	7
112	30	right	waiting	retry	suR8H9RGvPEGtmFjWeazFlz0UETnncVFTBNpl-5vswg		1	0	0	2026-12-26 12:38:34.523824+00	128	\N	2026-12-26 11:38:34.523829+00	2026-12-26 11:38:34.523829+00	\\x0172696768742e77616974696e67	\\x01e0a590d86dea22ece399de271dcbff2b	right	\\x	\\x7269676874	f	\\xa8c00a746578742f706c61696e00000119046e616d65530000000d72696768742e77616974696e67056661756c74530000000572657472790774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040d72696768742e77616974696e67000000005f5e1000	\\x626f64792000ff	7
113	32	ended	waiting	redelivered	given out by the broker before, and not known to be done		1	0	0	2026-12-26 11:49:05.705942+00	130	130	2026-12-26 11:38:35.239527+00	2026-12-26 11:38:35.705943+00	\\x01656e6465642e68616e67	\\x01e0a590d86dea22ece399de271dcbff2b	ended	\\x	\\x656e646564	t	\\x208000000023046e616d65530000000a656e6465642e68616e67056661756c74530000000468616e670a656e6465642e68616e67	\\x626f64792000ff	7
\.

COPY inboxd.parked_chunk (parked, seq, data) FROM stdin;
91	0	\\x00ff787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878
\.

COPY inboxd.result (consumer, key, at, content_type, data) FROM stdin;
1	\\x016b2d3131	2026-12-26 11:38:00.955053+00	text/x-name	\\x73696e676c655f626f64792e676976656e2e31
1	\\x020f8fad5bd9cb469fa165708677289501	2026-12-26 11:38:01.255843+00	text/x-name	\\x73696e676c655f626f64792e757569642e31
1	\\x01787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831	2026-12-26 11:38:01.439605+00	text/x-name	\\x73696e676c655f626f64792e3235352e31
1	\\x03750e154db0ba5f2ab03552fe694e8a1c234b54467f44675708e74e8a26dc53a5	2026-12-26 11:38:01.628533+00	text/x-name	\\x73696e676c655f626f64792e3235362e31
1	\\x0130463846414435422d443943422d343639462d413136352d373038363737323839353031	2026-12-26 11:38:01.802911+00	text/x-name	\\x73696e676c655f626f64792e75707065722d757569642e31
1	\\x01ff00c331	2026-12-26 11:38:01.97551+00	text/x-name	\\x73696e676c655f626f64792e62797465732e31
1	\\x0120612c205c20c3a431	2026-12-26 11:38:02.127458+00	text/x-name	\\x73696e676c655f626f64792e657363617065642e31
1	\\x017368613235363a303031	2026-12-26 11:38:02.315401+00	text/x-name	\\x73696e676c655f626f64792e6c696b652d612d686173682e31
2	\\x016b2d3131	2026-12-26 11:38:02.48587+00	text/x-name	\\x73696e676c655f6669656c64732e676976656e2e31
2	\\x020f8fad5bd9cb469fa165708677289501	2026-12-26 11:38:02.73617+00	text/x-name	\\x73696e676c655f6669656c64732e757569642e31
2	\\x01787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831	2026-12-26 11:38:02.866822+00	text/x-name	\\x73696e676c655f6669656c64732e3235352e31
2	\\x03750e154db0ba5f2ab03552fe694e8a1c234b54467f44675708e74e8a26dc53a5	2026-12-26 11:38:03.032392+00	text/x-name	\\x73696e676c655f6669656c64732e3235362e31
2	\\x0130463846414435422d443943422d343639462d413136352d373038363737323839353031	2026-12-26 11:38:03.223038+00	text/x-name	\\x73696e676c655f6669656c64732e75707065722d757569642e31
2	\\x01ff00c331	2026-12-26 11:38:03.402928+00	text/x-name	\\x73696e676c655f6669656c64732e62797465732e31
2	\\x0120612c205c20c3a431	2026-12-26 11:38:03.595345+00	text/x-name	\\x73696e676c655f6669656c64732e657363617065642e31
2	\\x017368613235363a303031	2026-12-26 11:38:03.783781+00	text/x-name	\\x73696e676c655f6669656c64732e6c696b652d612d686173682e31
3	\\x016b2d3131	2026-12-26 11:38:03.977713+00	text/x-name	\\x73696e676c655f6e6f6e652e676976656e2e31
3	\\x020f8fad5bd9cb469fa165708677289501	2026-12-26 11:38:04.146667+00	text/x-name	\\x73696e676c655f6e6f6e652e757569642e31
3	\\x01787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831	2026-12-26 11:38:04.316454+00	text/x-name	\\x73696e676c655f6e6f6e652e3235352e31
3	\\x03750e154db0ba5f2ab03552fe694e8a1c234b54467f44675708e74e8a26dc53a5	2026-12-26 11:38:04.485707+00	text/x-name	\\x73696e676c655f6e6f6e652e3235362e31
3	\\x0130463846414435422d443943422d343639462d413136352d373038363737323839353031	2026-12-26 11:38:04.63704+00	text/x-name	\\x73696e676c655f6e6f6e652e75707065722d757569642e31
3	\\x01ff00c331	2026-12-26 11:38:04.816794+00	text/x-name	\\x73696e676c655f6e6f6e652e62797465732e31
3	\\x0120612c205c20c3a431	2026-12-26 11:38:05.011262+00	text/x-name	\\x73696e676c655f6e6f6e652e657363617065642e31
3	\\x017368613235363a303031	2026-12-26 11:38:05.17753+00	text/x-name	\\x73696e676c655f6e6f6e652e6c696b652d612d686173682e31
4	\\x0400046b2d3131000473686f70	2026-12-26 11:38:06.326213+00	text/x-name	\\x6c6973745f626f64792e73686f72742e31
4	\\x040003ff00310005612c20625c	2026-12-26 11:38:06.532386+00	text/x-name	\\x6c6973745f626f64792e62797465732e31
4	\\x05f8c83058d34c286eb17895d38ad72b88c701613bd02dc37aeaee53a26ee67fa8	2026-12-26 11:38:06.715231+00	text/x-name	\\x6c6973745f626f64792e6c6f6e672e31
4	\\x0400030000310003000161	2026-12-26 11:38:06.921288+00	text/x-name	\\x6c6973745f626f64792e6c696b652d6c656e677468732e31
4	\\x040064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878310093797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	2026-12-26 11:38:07.090614+00	text/x-name	\\x6c6973745f626f64792e3234372e31
4	\\x04006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831009479797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	2026-12-26 11:38:07.271993+00	text/x-name	\\x6c6973745f626f64792e3234382e31
4	\\x04006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831009779797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	2026-12-26 11:38:07.489003+00	text/x-name	\\x6c6973745f626f64792e3235312e31
4	\\x058dc3938f478ee6cf0e037f08b755cbb5adb03ab976a4f8ba5400e10bc2e8884d	2026-12-26 11:38:07.678887+00	text/x-name	\\x6c6973745f626f64792e3235322e31
4	\\x0581822eeb6dd21d5271e819b593a3263faa264b1532fb952b91f5100cdbc2a661	2026-12-26 11:38:07.883017+00	text/x-name	\\x6c6973745f626f64792e36353533342e31
4	\\x0519c9f3586cc5fe24ce3ab094d54dfa1774b5623463a6fceef8693d2e57d7a92c	2026-12-26 11:38:07.968945+00	text/x-name	\\x6c6973745f626f64792e36353533352e31
4	\\x0513d8e991c2b046951a2d687acbe37c2c65ef0f3bc9bf59eb23808ad600e48d87	2026-12-26 11:38:08.049071+00	text/x-name	\\x6c6973745f626f64792e37303030302e31
5	\\x0400046b2d3131000473686f70	2026-12-26 11:38:08.075374+00	text/x-name	\\x6c6973745f6669656c64732e73686f72742e31
5	\\x040003ff00310005612c20625c	2026-12-26 11:38:08.372007+00	text/x-name	\\x6c6973745f6669656c64732e62797465732e31
5	\\x05f8c83058d34c286eb17895d38ad72b88c701613bd02dc37aeaee53a26ee67fa8	2026-12-26 11:38:08.548079+00	text/x-name	\\x6c6973745f6669656c64732e6c6f6e672e31
5	\\x0400030000310003000161	2026-12-26 11:38:08.724335+00	text/x-name	\\x6c6973745f6669656c64732e6c696b652d6c656e677468732e31
5	\\x040064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878310093797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	2026-12-26 11:38:08.906693+00	text/x-name	\\x6c6973745f6669656c64732e3234372e31
5	\\x04006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831009479797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	2026-12-26 11:38:09.084533+00	text/x-name	\\x6c6973745f6669656c64732e3234382e31
5	\\x04006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831009779797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	2026-12-26 11:38:09.280753+00	text/x-name	\\x6c6973745f6669656c64732e3235312e31
5	\\x058dc3938f478ee6cf0e037f08b755cbb5adb03ab976a4f8ba5400e10bc2e8884d	2026-12-26 11:38:09.476398+00	text/x-name	\\x6c6973745f6669656c64732e3235322e31
5	\\x0581822eeb6dd21d5271e819b593a3263faa264b1532fb952b91f5100cdbc2a661	2026-12-26 11:38:09.665356+00	text/x-name	\\x6c6973745f6669656c64732e36353533342e31
5	\\x0519c9f3586cc5fe24ce3ab094d54dfa1774b5623463a6fceef8693d2e57d7a92c	2026-12-26 11:38:09.749845+00	text/x-name	\\x6c6973745f6669656c64732e36353533352e31
5	\\x0513d8e991c2b046951a2d687acbe37c2c65ef0f3bc9bf59eb23808ad600e48d87	2026-12-26 11:38:09.851035+00	text/x-name	\\x6c6973745f6669656c64732e37303030302e31
6	\\x0400046b2d3131000473686f70	2026-12-26 11:38:09.944246+00	text/x-name	\\x6c6973745f6e6f6e652e73686f72742e31
6	\\x040003ff00310005612c20625c	2026-12-26 11:38:10.104999+00	text/x-name	\\x6c6973745f6e6f6e652e62797465732e31
6	\\x05f8c83058d34c286eb17895d38ad72b88c701613bd02dc37aeaee53a26ee67fa8	2026-12-26 11:38:10.276336+00	text/x-name	\\x6c6973745f6e6f6e652e6c6f6e672e31
6	\\x0400030000310003000161	2026-12-26 11:38:10.45305+00	text/x-name	\\x6c6973745f6e6f6e652e6c696b652d6c656e677468732e31
6	\\x040064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878310093797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	2026-12-26 11:38:10.636615+00	text/x-name	\\x6c6973745f6e6f6e652e3234372e31
6	\\x04006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831009479797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	2026-12-26 11:38:10.783786+00	text/x-name	\\x6c6973745f6e6f6e652e3234382e31
6	\\x04006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831009779797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	2026-12-26 11:38:10.962335+00	text/x-name	\\x6c6973745f6e6f6e652e3235312e31
6	\\x058dc3938f478ee6cf0e037f08b755cbb5adb03ab976a4f8ba5400e10bc2e8884d	2026-12-26 11:38:11.155764+00	text/x-name	\\x6c6973745f6e6f6e652e3235322e31
6	\\x0581822eeb6dd21d5271e819b593a3263faa264b1532fb952b91f5100cdbc2a661	2026-12-26 11:38:11.331122+00	text/x-name	\\x6c6973745f6e6f6e652e36353533342e31
6	\\x0519c9f3586cc5fe24ce3ab094d54dfa1774b5623463a6fceef8693d2e57d7a92c	2026-12-26 11:38:11.418774+00	text/x-name	\\x6c6973745f6e6f6e652e36353533352e31
6	\\x0513d8e991c2b046951a2d687acbe37c2c65ef0f3bc9bf59eb23808ad600e48d87	2026-12-26 11:38:11.506462+00	text/x-name	\\x6c6973745f6e6f6e652e37303030302e31
7	\\x0400052f73686f7000046b2d3131	2026-12-26 11:38:12.396552+00	text/x-name	\\x6576656e745f626f64792e73686f72742e31
7	\\x0400647979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797900957878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831	2026-12-26 11:38:12.606142+00	text/x-name	\\x6576656e745f626f64792e3234392e31
7	\\x053b2350b5205f377cb8b0b44f0530def76edbd56a5c41f90246f3ea6cf85c36dd	2026-12-26 11:38:12.881511+00	text/x-name	\\x6576656e745f626f64792e6c6f6e672e31
8	\\x0400052f73686f7000046b2d3131	2026-12-26 11:38:13.129424+00	text/x-name	\\x6576656e745f6669656c64732e73686f72742e31
8	\\x0400647979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797900957878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831	2026-12-26 11:38:13.467206+00	text/x-name	\\x6576656e745f6669656c64732e3234392e31
8	\\x053b2350b5205f377cb8b0b44f0530def76edbd56a5c41f90246f3ea6cf85c36dd	2026-12-26 11:38:13.659293+00	text/x-name	\\x6576656e745f6669656c64732e6c6f6e672e31
9	\\x0400052f73686f7000046b2d3131	2026-12-26 11:38:13.842839+00	text/x-name	\\x6576656e745f6e6f6e652e73686f72742e31
9	\\x0400647979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797900957878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831	2026-12-26 11:38:14.108862+00	text/x-name	\\x6576656e745f6e6f6e652e3234392e31
9	\\x053b2350b5205f377cb8b0b44f0530def76edbd56a5c41f90246f3ea6cf85c36dd	2026-12-26 11:38:14.317253+00	text/x-name	\\x6576656e745f6e6f6e652e6c6f6e672e31
11	\\x0400046b2d3131000473686f700020352e81287dcfdfd8ba494b592aec8e09f2078b1d01d16b450dcdf8d57a7b01ed	2026-12-26 11:38:15.150756+00	text/x-name	\\x6d697865645f626f64792e73686f72742e31
11	\\x04006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831006f79797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797900204997c6b3b5082c28d75599fe9354bb48ada1dde788941a7728251ead9f043a70	2026-12-26 11:38:15.323751+00	text/x-name	\\x6d697865645f626f64792e3234332e31
11	\\x040064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878310070797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979790020457535f38ec403a7d6fee3245f75bfd0ff3f66ec022546dee93f620b1a8e9893	2026-12-26 11:38:15.521722+00	text/x-name	\\x6d697865645f626f64792e3234342e31
11	\\x04006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831007579797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797900206383fff8ddcb0405d413111fcb05c58547e0f30cba39f1f311e48c02e02ae3e9	2026-12-26 11:38:15.68288+00	text/x-name	\\x6d697865645f626f64792e3234392e31
11	\\x05bb0a687e0b43f8e36e820fde16006bf36caf6bf47ca8e6d655936a2e006d213d	2026-12-26 11:38:15.871527+00	text/x-name	\\x6d697865645f626f64792e3235302e31
10	\\x0400046b2d3131000473686f7000209cb2a1a89ede7f8566d7988b9739b20aef52ec8c980b7c98d958f487b89e6f0c	2026-12-26 11:38:16.069278+00	text/x-name	\\x6d697865645f6669656c64732e73686f72742e31
10	\\x04006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831006f7979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979790020a563db35bae374c08469bc93fcf3e30c97d5fc42bec271e1efc02bafdcabce52	2026-12-26 11:38:16.35694+00	text/x-name	\\x6d697865645f6669656c64732e3234332e31
10	\\x04006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831007079797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979002084560d893301c2ec34b6bef746fe715324932b4c0651af3b4242934b86f98877	2026-12-26 11:38:16.543918+00	text/x-name	\\x6d697865645f6669656c64732e3234342e31
10	\\x0400647878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783100757979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979790020b94c67563be8700fc1a55ba2abcdee20d7a59cba12cd1889f93eba38095145a7	2026-12-26 11:38:16.724087+00	text/x-name	\\x6d697865645f6669656c64732e3234392e31
10	\\x0535199f424d5fc01c3b4337e47f1bda5c679e7a984b902f6917cf6c3fa676a70b	2026-12-26 11:38:16.908961+00	text/x-name	\\x6d697865645f6669656c64732e3235302e31
12	\\x0400046b2d3131000473686f700020e8484e49abf31b6621d38b846cf551e5f82d1397c2637ac8d6f51ab3eb517879	2026-12-26 11:38:17.092742+00	text/x-name	\\x6d697865645f6e6f6e652e73686f72742e31
12	\\x04006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831006f79797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797900204b0ef9ef76bc48abf971bfd436335ad04a646b13fecbbe9e38d96c25610d7b1d	2026-12-26 11:38:17.328042+00	text/x-name	\\x6d697865645f6e6f6e652e3234332e31
12	\\x040064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878310070797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979790020f5ae9e21b71a5a1425536bda4b99b34c93247b686e93a9161c8eff8ed0b85d75	2026-12-26 11:38:17.539041+00	text/x-name	\\x6d697865645f6e6f6e652e3234342e31
12	\\x04006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831007579797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797900204887a7f0922a0f3ef380075753de03e2d161fb66186f544f50807be97cb135e3	2026-12-26 11:38:17.768642+00	text/x-name	\\x6d697865645f6e6f6e652e3234392e31
12	\\x050679b365dfe31d4ef1ec969845a2e25c08ce3b8c955f546224e5288b7e8b4de5	2026-12-26 11:38:17.973886+00	text/x-name	\\x6d697865645f6e6f6e652e3235302e31
13	\\x06c68ee8543da2c19d0bde3e3e2813b6f6c15405a34e83c14a60247ce76e2be857	2026-12-26 11:38:19.292943+00	text/x-name	\\x626f64795f626f64792e626f64792e31
14	\\x0609c85a9dbea37c918d0e212bc24571f437e3f7ef43cb35206d2e8e99aa94b054	2026-12-26 11:38:19.513558+00	text/x-name	\\x626f64795f6669656c64732e626f64792e31
15	\\x062112d2eed2831a1594c22df386ad818286b25444a1e8d8bcc5c36074e64a1fb5	2026-12-26 11:38:19.920944+00	text/x-name	\\x626f64795f6e6f6e652e626f64792e31
16	\\x016b2d3131	2026-12-26 11:38:21.249161+00	text/x-name	\\x6d697373696e675f626f64792e676976656e2e31
16	\\x06e16d89043846d26ac1d0fb097a7130a7343d1e45fd3bc198df5e8b03c2a7e94c	2026-12-26 11:38:21.460047+00	text/x-name	\\x6d697373696e675f626f64792e626f64792e31
17	\\x016b2d3131	2026-12-26 11:38:21.63921+00	text/x-name	\\x6d697373696e675f6669656c64732e676976656e2e31
17	\\x06eaca3a11a0262c627b49e9d12d09c363737161e86fefe53c7f9291e4003d412c	2026-12-26 11:38:21.980938+00	text/x-name	\\x6d697373696e675f6669656c64732e626f64792e31
18	\\x016b2d3131	2026-12-26 11:38:22.235873+00	text/x-name	\\x6d697373696e675f6e6f6e652e676976656e2e31
18	\\x06c0a8356af517cb9282ca52e4dcb1f6a1768a10d14df85bf2d1ae5f48a1a89000	2026-12-26 11:38:22.44712+00	text/x-name	\\x6d697373696e675f6e6f6e652e626f64792e31
19	\\x017374617465732e646f6e65	2026-12-26 11:38:23.322244+00	text/x-name	\\x7374617465732e646f6e65
25	\\x016b6565705f31642e646f6e65	2026-12-26 11:38:30.250776+00	text/x-name	\\x6b6565705f31642e646f6e65
26	\\x016b6565705f3330642e646f6e65	2026-12-26 11:38:30.364635+00	text/x-name	\\x6b6565705f3330642e646f6e65
24	\\x016b6565705f666f72657665722e646f6e65	2026-12-26 11:38:30.487064+00	text/x-name	\\x6b6565705f666f72657665722e646f6e65
28	\\x01646561642e646f6e65	2026-12-26 11:38:31.573736+00	text/x-name	\\x646561642e646f6e65
27	\\x01646561645f6f776e2e646f6e65	2026-12-26 11:38:31.888839+00	text/x-name	\\x646561645f6f776e2e646f6e65
29	\\x0172656e616d65642e646f6e65	2026-12-26 11:38:32.793478+00	text/x-name	\\x72656e616d65642e646f6e65
29	\\x0172656e616d65642e6c61746572	2026-12-26 11:38:33.934648+00	text/x-name	\\x72656e616d65642e6c61746572
30	\\x016c6566742e646f6e65	2026-12-26 11:38:34.028638+00	text/x-name	\\x6c6566742e646f6e65
30	\\x0172696768742e646f6e65	2026-12-26 11:38:34.334789+00	text/x-name	\\x72696768742e646f6e65
\.

SELECT pg_catalog.setval('inboxd.consumer_id_seq', 32, true);

SELECT pg_catalog.setval('inboxd.outgoing_id_seq', 5, true);

SELECT pg_catalog.setval('inboxd.parked_id_seq', 113, true);

SELECT pg_catalog.setval('inboxd.parked_token', 130, true);

ALTER TABLE ONLY inboxd.consumer_entry
    ADD CONSTRAINT consumer_entry_pkey PRIMARY KEY (consumer, entry);

ALTER TABLE ONLY inboxd.consumer
    ADD CONSTRAINT consumer_identity_key UNIQUE (identity);

ALTER TABLE ONLY inboxd.consumer
    ADD CONSTRAINT consumer_pkey PRIMARY KEY (id);

ALTER TABLE ONLY inboxd.inbox
    ADD CONSTRAINT inbox_pkey PRIMARY KEY (consumer, key);

ALTER TABLE ONLY inboxd.migration
    ADD CONSTRAINT migration_pkey PRIMARY KEY (version);

ALTER TABLE ONLY inboxd.outgoing
    ADD CONSTRAINT outgoing_pkey PRIMARY KEY (id);

ALTER TABLE ONLY inboxd.parked_chunk
    ADD CONSTRAINT parked_chunk_pkey PRIMARY KEY (parked, seq);

ALTER TABLE ONLY inboxd.parked
    ADD CONSTRAINT parked_pkey PRIMARY KEY (id);

ALTER TABLE ONLY inboxd.result
    ADD CONSTRAINT result_pkey PRIMARY KEY (consumer, key);

CREATE INDEX inbox_age ON inboxd.inbox USING btree (consumer, at);

CREATE INDEX outgoing_due ON inboxd.outgoing USING btree (consumer, entry, next_at);

CREATE INDEX outgoing_left ON inboxd.outgoing USING btree (consumer, next_at);

CREATE UNIQUE INDEX outgoing_parked ON inboxd.outgoing USING btree (parked);

CREATE INDEX parked_due ON inboxd.parked USING btree (consumer, next_at) WHERE (state = 'waiting'::text);

CREATE INDEX parked_held ON inboxd.parked USING btree (consumer) WHERE (state <> 'discarded'::text);

CREATE INDEX parked_kept ON inboxd.parked USING btree (consumer, next_at) WHERE ((state = 'waiting'::text) AND (reason = 'redelivered'::text) AND (attempts = 0));

CREATE UNIQUE INDEX parked_key ON inboxd.parked USING btree (consumer, key, fingerprint) WHERE (key IS NOT NULL);

CREATE INDEX parked_keyless ON inboxd.parked USING btree (consumer, fingerprint) WHERE (key IS NULL);

CREATE CONSTRAINT TRIGGER guard_check AFTER INSERT ON inboxd.guard DEFERRABLE INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION inboxd.guard_check();

CREATE TRIGGER parked_failed AFTER INSERT ON inboxd.parked FOR EACH ROW WHEN ((new.state = 'failed'::text)) EXECUTE FUNCTION inboxd.tell_failed();

CREATE TRIGGER parked_state AFTER UPDATE OF state ON inboxd.parked FOR EACH ROW WHEN ((((old.state = 'failed'::text) <> (new.state = 'failed'::text)) AND (old.state <> 'discarded'::text))) EXECUTE FUNCTION inboxd.tell_failed();

ALTER TABLE ONLY inboxd.consumer_entry
    ADD CONSTRAINT consumer_entry_consumer_fkey FOREIGN KEY (consumer) REFERENCES inboxd.consumer(id);

ALTER TABLE ONLY inboxd.outgoing
    ADD CONSTRAINT outgoing_consumer_fkey FOREIGN KEY (consumer) REFERENCES inboxd.consumer(id);

ALTER TABLE ONLY inboxd.outgoing
    ADD CONSTRAINT outgoing_parked_fkey FOREIGN KEY (parked) REFERENCES inboxd.parked(id) ON DELETE CASCADE;

ALTER TABLE ONLY inboxd.parked_chunk
    ADD CONSTRAINT parked_chunk_parked_fkey FOREIGN KEY (parked) REFERENCES inboxd.parked(id) ON DELETE CASCADE;

ALTER TABLE ONLY inboxd.parked
    ADD CONSTRAINT parked_consumer_fkey FOREIGN KEY (consumer) REFERENCES inboxd.consumer(id);

ALTER TABLE ONLY inboxd.result
    ADD CONSTRAINT result_consumer_key_fkey FOREIGN KEY (consumer, key) REFERENCES inboxd.inbox(consumer, key) ON DELETE CASCADE;

