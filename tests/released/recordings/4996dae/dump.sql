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

COMMENT ON FUNCTION messaging.accept_consumer(p_identity text, p_entry text, p_vhost text, p_queue text, p_key_rule text, p_fingerprint_rule text) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.accept_consumer(p_name text, p_cluster text, p_places text[], p_vhost text, p_queue text, p_key_rule text, p_fingerprint_rule text, p_keep_s bigint) RETURNS void
    LANGUAGE sql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
  SELECT "messaging".accept_entry($1, $1, $2, $3, $4, $5, $6, $7, $8)
$_$;

COMMENT ON FUNCTION messaging.accept_consumer(p_name text, p_cluster text, p_places text[], p_vhost text, p_queue text, p_key_rule text, p_fingerprint_rule text, p_keep_s bigint) IS 'for inboxd''s own programs; it keeps its name and parameters';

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

COMMENT ON FUNCTION messaging.accept_entry(p_entry text, p_name text, p_cluster text, p_places text[], p_vhost text, p_queue text, p_key_rule text, p_fingerprint_rule text, p_keep_s bigint) IS 'for inboxd''s own programs; it keeps its name and parameters';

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

COMMENT ON FUNCTION messaging.accept_old_name(p_name text, p_vhost text, p_queue text) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.accept_routes(p_name text, p_routes bytea) RETURNS void
    LANGUAGE sql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  UPDATE "messaging".consumer SET routes = p_routes, rekeyed_at = clock_timestamp() WHERE name = p_name
$$;

COMMENT ON FUNCTION messaging.accept_routes(p_name text, p_routes bytea) IS 'for inboxd''s own programs; it keeps its name and parameters';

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
      count(*) FILTER (WHERE h.outcome IN ('outbox', 'sent', 'unconfirmed', 'cancelled')) AS sent,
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

COMMENT ON FUNCTION messaging.add_history_counts(p_ids int8multirange) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.adopt_database(p_how text) RETURNS text
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  d record;
BEGIN
  PERFORM "messaging".lock_lineage();
  d := "messaging".describe_database();
  IF d.refused IS NOT NULL THEN
    RETURN d.refused;
  END IF;
  PERFORM "messaging".take_over(NULL);
  IF p_how = 'copy' THEN
    PERFORM "messaging".make_copy();
  ELSIF d.kinship = 'same' THEN -- A copy that was moved or restored is still a copy.
    DELETE FROM "messaging".original_queue;
  END IF;
  IF p_how = 'restored' THEN
    PERFORM "messaging".open_gap(coalesce(d.last_work_at, d.since, now()), now());
    UPDATE "messaging".schedule s SET done_until = greatest(s.done_until, now()); -- Each tick of the gap may have had its effect.
    PERFORM "messaging".end_report(false, false, false);
    PERFORM "messaging".settle_gap("messaging".current_gap());
  END IF;
  PERFORM "messaging".record_action('adopt', 0, p_detail => p_how);
  RETURN NULL;
END $$;

COMMENT ON FUNCTION messaging.adopt_database(p_how text) IS 'internal: it may change or disappear in any release';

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

COMMENT ON FUNCTION messaging.adopt_key(p_parked bigint, p_token bigint, p_key bytea, p_fingerprint bytea) IS 'for inboxd''s own programs; it keeps its name and parameters';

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

COMMENT ON FUNCTION messaging.adopt_rate(p_consumer integer, p_rules integer, p_interval interval) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.advance_sequences() RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  PERFORM setval(t.name::regclass, t.used) FROM (VALUES
    (pg_get_serial_sequence('"messaging".action', 'id'), (SELECT max(x.id) FROM "messaging".action x)),
    (pg_get_serial_sequence('"messaging".consumer', 'id'),
      greatest((SELECT max(x.id) FROM "messaging".consumer x), (SELECT max(x.consumer) FROM "messaging".action x))),
    (pg_get_serial_sequence('"messaging".outbox', 'id'), (SELECT max(x.id) FROM "messaging".outbox x)),
    (pg_get_serial_sequence('"messaging".outbox_delayed', 'id'), (SELECT max(x.id) FROM "messaging".outbox_delayed x)),
    (pg_get_serial_sequence('"messaging".parked', 'id'),
      greatest((SELECT max(x.id) FROM "messaging".parked x), (SELECT max(x.parked) FROM "messaging".action x))),
    (pg_get_serial_sequence('"messaging".replay', 'id'), (SELECT max(x.id) FROM "messaging".replay x)),
    (pg_get_serial_sequence('"messaging".rules', 'id'), (SELECT max(x.id) FROM "messaging".rules x)),
    ('"messaging".history_id',
      greatest((SELECT max(x.id) FROM "messaging".history x), (SELECT x.id FROM "messaging".history_cursor x))),
    ('"messaging".parked_token', (SELECT max(greatest(x.token, x.run_token, x.place)) FROM "messaging".parked x))
  ) t (name, used) WHERE t.used > coalesce(pg_sequence_last_value(t.name::regclass), 0);
END $$;

COMMENT ON FUNCTION messaging.advance_sequences() IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.all_places(p_places text[], q_places text[]) RETURNS text[]
    LANGUAGE sql IMMUTABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  SELECT array_agg(DISTINCT x ORDER BY x) FROM unnest(p_places || q_places) x
$$;

COMMENT ON FUNCTION messaging.all_places(p_places text[], q_places text[]) IS 'for inboxd''s own programs; it keeps its name and parameters';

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

COMMENT ON FUNCTION messaging.allow_repetition(p_consumer integer, p_key bytea) IS 'internal: it may change or disappear in any release';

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
    uid bigint,
    replaced_by bigint,
    replaces integer DEFAULT 0 NOT NULL,
    is_unread boolean DEFAULT false NOT NULL,
    stands_alone boolean DEFAULT false NOT NULL,
    CONSTRAINT parked_check CHECK (
CASE
    WHEN (replaced_by IS NOT NULL) THEN ((next_at IS NULL) AND (state = ANY (ARRAY['waiting'::text, 'failed'::text])) AND (replaced_by <> id))
    WHEN (next_at IS NULL) THEN ((state <> 'waiting'::text) OR (entity IS NOT NULL))
    ELSE (state = 'waiting'::text)
END),
    CONSTRAINT parked_check1 CHECK ((((replay IS NULL) = (replay_of IS NULL)) AND ((lane <> 'replay'::text) OR (replay IS NOT NULL)) AND ((original IS NOT NULL) OR (NOT is_unread)))),
    CONSTRAINT parked_lane_check CHECK ((lane = ANY (ARRAY['urgent'::text, 'retry'::text, 'awaited'::text, 'delayed'::text, 'replay'::text]))),
    CONSTRAINT parked_last_outcome_check CHECK ((last_outcome = ANY (ARRAY['none'::text, 'refused'::text, 'unanswered'::text, 'harmful'::text, 'unreadable'::text, 'failed'::text]))),
    CONSTRAINT parked_state_check CHECK ((state = ANY (ARRAY['waiting'::text, 'failed'::text, 'mismatch'::text, 'unresolved'::text, 'discarded'::text])))
)
WITH (vacuum_truncate='false', toast.vacuum_truncate='false');

COMMENT ON TABLE messaging.parked IS 'messages that are acknowledged but not done: they wait, have failed, or need an operator';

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

COMMENT ON COLUMN messaging.parked.lane IS 'urgent (by an operator) or retry; before the first attempt: delayed, awaited (the same, and others wait for it) or replay';

COMMENT ON COLUMN messaging.parked.last_outcome IS 'of its last attempt: see outcome_of';

COMMENT ON COLUMN messaging.parked.runs_alone IS 'a batch with this message has failed, so it joins no other batch';

COMMENT ON COLUMN messaging.parked.group_name IS 'in the form of a key; empty: it names no group; NULL: its rules have none';

COMMENT ON COLUMN messaging.parked.debounce_until IS 'the end of its longest wait; NULL: it is not debounced';

COMMENT ON COLUMN messaging.parked.version IS 'of a debounced message: see compare_versions';

COMMENT ON COLUMN messaging.parked.replay_of IS 'the row of history that this message replays';

COMMENT ON COLUMN messaging.parked.original_key IS 'of a replayed message: the key that its handler sees';

COMMENT ON COLUMN messaging.parked.uid IS 'names this content, here and in the history; NULL: stored before schema 14';

COMMENT ON COLUMN messaging.parked.replaced_by IS 'the row that runs in its place: a newer variant, or the winner of a debounce';

COMMENT ON COLUMN messaging.parked.replaces IS 'at most so many rows lead here by replaced_by';

COMMENT ON COLUMN messaging.parked.is_unread IS 'an edited copy, which has the key and the facts of its original until a daemon reads it';

COMMENT ON COLUMN messaging.parked.stands_alone IS 'the consumer does not deduplicate, so this is no variant of the rows with its key';

CREATE FUNCTION messaging.amend_parked(r messaging.parked) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
BEGIN
  UPDATE "messaging".parked x
  SET uid = r.uid, entry = r.entry, rules = r.rules, queue = r.queue, exchange = r.exchange, routing_key = r.routing_key,
      properties = r.properties, key = r.key, fingerprint = r.fingerprint, route = r.route, entity = r.entity, place = r.place,
      is_replaced = r.is_replaced, group_name = r.group_name, not_before = r.not_before, debounce_until = r.debounce_until,
      version = r.version, terms = r.terms, revision = r.revision, was_unknown = r.was_unknown, is_unread = r.is_unread,
      parked_at = r.parked_at
  WHERE x.id = r.id;
END $$;

COMMENT ON FUNCTION messaging.amend_parked(r messaging.parked) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.among(p_selection jsonb, p_table text) RETURNS bigint[]
    LANGUAGE sql STABLE
    RETURN (((p_selection -> 'among'::text) ->> p_table))::bigint[];

COMMENT ON FUNCTION messaging.among(p_selection jsonb, p_table text) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.are_comparable(a bytea, b bytea) RETURNS boolean
    LANGUAGE plpgsql IMMUTABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  RETURN a = b OR
    (nullif(("messaging".fingerprint_parts(a)).rule, '\x0000') = nullif(("messaging".fingerprint_parts(b)).rule, '\x0000'))
      IS NOT FALSE;
END $$;

COMMENT ON FUNCTION messaging.are_comparable(a bytea, b bytea) IS 'internal: it may change or disappear in any release';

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

COMMENT ON FUNCTION messaging.are_rules_in_use(p_rules integer, p_patience_ms bigint) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.scan_floor() RETURNS timestamp with time zone
    LANGUAGE sql STABLE
    RETURN to_timestamp(((COALESCE(NULLIF(NULLIF(current_setting('inboxd.floor'::text, true), ''::text), '0'::text), '-infinity'::text))::double precision / (1000)::double precision));

COMMENT ON FUNCTION messaging.scan_floor() IS 'internal: it may change or disappear in any release';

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
WITH (toast_tuple_target='8160', vacuum_truncate='false', toast.vacuum_truncate='false');

COMMENT ON TABLE messaging.due_batch IS 'parked messages that a worker has taken together, while they have these tokens';

COMMENT ON COLUMN messaging.due_batch.spacing IS 'what each group has paid of a low rate for its one message';

CREATE FUNCTION messaging.batches_of(p_consumer integer) RETURNS SETOF messaging.due_batch
    LANGUAGE sql STABLE
    BEGIN ATOMIC
 SELECT b.consumer,
     b.id,
     b.rules,
     b.taken_at,
     b.until,
     b.parked,
     b.tokens,
     b.groups,
     b.spacing
    FROM messaging.due_batch b
   WHERE (((b.consumer + 0) = batches_of.p_consumer) AND (b.taken_at >= messaging.scan_floor()));
END;

COMMENT ON FUNCTION messaging.batches_of(p_consumer integer) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.begin_attempts(p_consumer integer, p_keys bytea[], p_fingerprints bytea[], p_locks bigint[], p_entity bytea, p_token bigint, p_lease_ms bigint, p_backend integer, p_is_retry boolean, p_by_inbox boolean, p_repeats boolean) RETURNS TABLE(verdict text, is_interrupted boolean, committed_at text, result bytea, content_type text, n bigint)
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
BEGIN
  RETURN QUERY SELECT l.verdict, l.is_interrupted, l.committed_at, l.result, l.content_type, l.n
  FROM "messaging".open_leases($1, $2, $3, $4, CASE WHEN p_is_retry THEN '{0}'::bigint[] ELSE '{}' END, $6, $7, $8, $5, $10, $11) l;
END $_$;

COMMENT ON FUNCTION messaging.begin_attempts(p_consumer integer, p_keys bytea[], p_fingerprints bytea[], p_locks bigint[], p_entity bytea, p_token bigint, p_lease_ms bigint, p_backend integer, p_is_retry boolean, p_by_inbox boolean, p_repeats boolean) IS 'internal: it may change or disappear in any release';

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

COMMENT ON FUNCTION messaging.begin_command(p_command text, p_id bigint) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.begin_forgetting(p_consumers bigint[]) RETURNS boolean
    LANGUAGE sql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  SELECT set_config('synchronous_commit', 'off', true) IS NOT NULL AND
    pg_try_advisory_xact_lock(hashtext(p_consumers::text), '"messaging".inbox'::regclass::integer)
$$;

COMMENT ON FUNCTION messaging.begin_forgetting(p_consumers bigint[]) IS 'for inboxd''s own programs; it keeps its name and parameters';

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

COMMENT ON FUNCTION messaging.begin_job(p_name text, p_key text, p_fingerprint text, p_token bigint, p_lease_ms bigint, p_backend integer) IS 'for inboxd''s own programs; it keeps its name and parameters';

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

COMMENT ON FUNCTION messaging.begin_stream(p_consumer integer, p_queue text, p_start_s bigint, OUT start_s bigint, OUT is_new boolean) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE TABLE messaging.group_turn (
    at timestamp with time zone NOT NULL,
    rules integer NOT NULL,
    name bytea NOT NULL,
    since timestamp with time zone
)
WITH (vacuum_truncate='false', toast.vacuum_truncate='false');

ALTER TABLE ONLY messaging.group_turn REPLICA IDENTITY FULL;

COMMENT ON TABLE messaging.group_turn IS 'when to look at a group again; the earliest row of a group counts';

COMMENT ON COLUMN messaging.group_turn.since IS 'the earliest next_at of the messages that rely on this turn; NULL: none does';

CREATE FUNCTION messaging.begin_turns(p_consumer integer, p_rules integer, p_most integer) RETURNS messaging.group_turn[]
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_sort TO 'off'
    SET enable_bitmapscan TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  c_now   CONSTANT timestamptz := clock_timestamp();
  t       "messaging".group_turn;
  v_turns "messaging".group_turn[] := '{}';
  v_seen  bytea[] := '{}';
  v_since timestamptz;
BEGIN
  FOR t IN
    SELECT * FROM "messaging".group_turn x
    WHERE x.rules >= 0 AND x.rules = p_rules AND x.at BETWEEN "messaging".scan_floor() AND c_now ORDER BY x.at
  LOOP
    CONTINUE WHEN t.name = ANY (v_seen);
    v_seen := v_seen || t.name;
    CONTINUE WHEN NOT pg_try_advisory_xact_lock("messaging".group_lock(p_consumer, t.name));
    v_turns := v_turns || t;
    EXIT WHEN cardinality(v_turns) = p_most;
  END LOOP;
  WITH ended AS (
    DELETE FROM "messaging".group_turn x
    WHERE x.name = ANY (ARRAY(SELECT u.name FROM unnest(v_turns) u)) AND x.at >= "messaging".scan_floor() AND x.rules + 0 = p_rules
    RETURNING x.since)
  SELECT min(e.since) INTO v_since FROM ended e;
  IF v_since < "messaging".scan_floor() THEN
    PERFORM set_config('inboxd.floor', "messaging".floor_at(v_since)::text, true);
  END IF;
  RETURN v_turns;
END $$;

COMMENT ON FUNCTION messaging.begin_turns(p_consumer integer, p_rules integer, p_most integer) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.cancel_timeout(name text) RETURNS boolean
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  c_was_waiting CONSTANT boolean := "messaging".delete_timeout(name);
BEGIN
  INSERT INTO "messaging".gap_key (gap, consumer, key, at, is_acknowledged)
  SELECT g.id, '', convert_to(name, 'UTF8'), now(), false FROM "messaging".gap g
  WHERE g.resolved_at IS NULL AND NOT "messaging".current_cause() ? 'withholds' ON CONFLICT (gap, consumer, key) DO NOTHING;
  RETURN c_was_waiting;
END $$;

COMMENT ON FUNCTION messaging.cancel_timeout(name text) IS 'cancels a timeout; returns whether one was waiting';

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
      (p.proname NOT IN ('create_partitions', 'forget_history', 'server_identity') OR -- No handler calls these of inboxd.
        p.prosrc !~ '\.partition_name\(|pg_walfile_name\(') OFFSET 0) f
  JOIN pg_language l ON l.oid = f.prolang AND (l.lanispl OR l.lanname = 'sql');
END $$;

COMMENT ON FUNCTION messaging.catalog_facts(p_functions text, OUT has_cached_sequences boolean, OUT has_deferrable boolean, OUT has_deferred boolean, OUT is_ambiguous boolean, OUT immediate_names text, OUT catching integer, OUT functions text) IS 'for inboxd''s own programs; it keeps its name and parameters';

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

COMMENT ON FUNCTION messaging.cause_of_attempt(p_cause jsonb) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.cause_terms(p_cause jsonb) RETURNS text[]
    LANGUAGE sql IMMUTABLE
    RETURN string_to_array((p_cause ->> 'terms'::text), ' '::text);

COMMENT ON FUNCTION messaging.cause_terms(p_cause jsonb) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.caused_properties(p_cause jsonb, p_which text, p_own jsonb) RETURNS jsonb
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  v_hash text := left(encode(sha256(convert_to((p_cause ->> 'seed') || p_which, 'UTF8')), 'hex'), 32);
  v_id   uuid := overlay(overlay(v_hash PLACING '8' FROM 13) PLACING '8' FROM 17);
BEGIN
  IF p_cause ? 'terms' THEN
    p_own := p_own || jsonb_build_object('headers', coalesce(p_own -> 'headers', '{}') || jsonb_build_object('inboxd-about',
      array_to_string(ARRAY(
        SELECT "messaging".salt_term(t, c.salt) FROM "messaging".consumer c, unnest("messaging".cause_terms(p_cause)) t
        WHERE c.name = p_cause #>> '{headers, inboxd-consumer}' UNION ALL
        SELECT t FROM string_to_table(p_cause #>> '{headers, inboxd-about}', ' ') t
        WHERE strpos(' ' || (p_cause ->> 'terms'), ' ' || split_part(t, '=', 1) || '=') = 0), ' ')));
  END IF;
  RETURN jsonb_build_object('message_id', coalesce(v_id, gen_random_uuid()), 'delivery_mode', 2) || p_own ||
    jsonb_build_object('headers', coalesce(p_cause -> 'headers', '{}') || coalesce(p_own -> 'headers', '{}') ||
      coalesce(p_cause -> 'resend', '{}'));
END $$;

COMMENT ON FUNCTION messaging.caused_properties(p_cause jsonb, p_which text, p_own jsonb) IS 'for inboxd''s own programs; it keeps its name and parameters';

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

COMMENT ON FUNCTION messaging.key_text(p_key bytea) IS 'returns a stored key as the views show it';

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

COMMENT ON FUNCTION messaging.term_value(p_terms text[], p_name text) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.term_values(p_terms text[]) RETURNS jsonb
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  RETURN (SELECT coalesce(jsonb_object_agg(n, "messaging".term_value(ARRAY[t], n)), '{}')
    FROM unnest(p_terms) t, split_part(t, '=', 1) n WHERE NOT starts_with(t, ':'));
END $$;

COMMENT ON FUNCTION messaging.term_values(p_terms text[]) IS 'internal: it may change or disappear in any release';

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
    routes bytea,
    salt uuid DEFAULT gen_random_uuid()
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

COMMENT ON COLUMN messaging.consumer.salt IS 'hides its search values in the header inboxd-about: see salt_term';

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
    body bytea,
    uid bigint,
    is_withdrawn boolean
)
WITH (vacuum_truncate='false', toast.vacuum_truncate='false');

COMMENT ON TABLE messaging.history IS 'handled messages and those that they sent, written in the commit of the work';

COMMENT ON COLUMN messaging.history.at IS 'when the last attempt began';

COMMENT ON COLUMN messaging.history.has_omitted IS 'the option history.omit has removed a part';

COMMENT ON COLUMN messaging.history.outcome IS 'of a handled message: done, stale, superseded; of one that it published: outbox, sent, unconfirmed, cancelled, withheld';

COMMENT ON COLUMN messaging.history.message_id IS 'of a published message, whose properties and body are not kept';

COMMENT ON COLUMN messaging.history.terms IS 'what the message is found by: see the function term';

COMMENT ON COLUMN messaging.history.uid IS 'as in parked; the messages that it has sent have it in the term ":of"';

COMMENT ON COLUMN messaging.history.is_withdrawn IS 'an operator has forgotten its key, so it is not replayed';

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
    cause_terms text[] COLLATE pg_catalog."C",
    CONSTRAINT outbox_check CHECK (((parked IS NOT NULL) OR ((broker IS NOT NULL) AND (exchange IS NOT NULL) AND (routing_key IS NOT NULL) AND (body IS NOT NULL))))
)
WITH (autovacuum_vacuum_scale_factor='0.02', vacuum_truncate='false', toast.vacuum_truncate='false');

COMMENT ON TABLE messaging.outbox IS 'messages to be published, by the publisher of their broker';

COMMENT ON COLUMN messaging.outbox.broker IS 'its name in the configuration; NULL: a dead letter whose consumer has no dead_letter now';

COMMENT ON COLUMN messaging.outbox.routing_key IS 'NULL: that of the parked message';

COMMENT ON COLUMN messaging.outbox.parked IS 'of a dead letter: the failed message, whose body and properties are read when it is published';

COMMENT ON COLUMN messaging.outbox.error IS 'why the last attempt failed';

COMMENT ON COLUMN messaging.outbox.is_answer IS 'routing_key is a reply_to, in the escape format of bytea; if that queue is gone, the answer is dropped';

COMMENT ON COLUMN messaging.outbox.correlation_id IS 'of an answer; it may be any bytes, which properties cannot hold';

COMMENT ON COLUMN messaging.outbox.writer IS 'of a message with an order_key: the transaction that wrote it';

COMMENT ON COLUMN messaging.outbox.cause_terms IS 'the search values of the message that has sent it: see hash_term';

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
    history bigint,
    held_due_at timestamp with time zone,
    cause_terms text[] COLLATE pg_catalog."C"
)
WITH (autovacuum_vacuum_scale_factor='0.02', vacuum_truncate='false', toast.vacuum_truncate='false');

COMMENT ON TABLE messaging.outbox_delayed IS 'messages that were published with a delay; they move to outbox when they are due';

COMMENT ON COLUMN messaging.outbox_delayed.name IS 'the name of a timeout; NULL for a message of the function publish';

COMMENT ON COLUMN messaging.outbox_delayed.held_due_at IS 'due_at of a timeout that is held after a gap; that is infinite then';

COMMENT ON COLUMN messaging.outbox_delayed.cause_terms IS 'as in outbox';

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
    true AS is_match,
    (m.build COLLATE "default") AS build,
    (m.version COLLATE "default") AS version,
    to_hex(m.uid) AS uid,
    (messaging.term_value(m.terms, ':of'::text) COLLATE "default") AS cause_uid
   FROM ( SELECT h.at,
            'history'::text AS kind,
            h.id,
            h.consumer,
            h.route,
            h.key,
                CASE
                    WHEN (o.next_at IS NOT NULL) THEN 'outbox'::text
                    WHEN (h.outcome = 'outbox'::text) THEN 'cancelled'::text
                    ELSE h.outcome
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
            h.erased_at,
            messaging.term_value(h.terms, ':build'::text) AS build,
            messaging.term_value(h.terms, ':version'::text) AS version,
            h.uid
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
                    WHEN ((p.state = 'waiting'::text) AND (p.lane <> ALL (ARRAY['urgent'::text, 'retry'::text]))) THEN 'delayed'::text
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
            NULL::timestamp with time zone,
            (p.last_attempts #>> '{0,build}'::text[]),
            (p.last_attempts #>> '{0,version}'::text[]),
            p.uid
           FROM messaging.parked p) m;

COMMENT ON VIEW messaging.timeline_view IS 'handled and parked messages in one form, with their search values';

CREATE FUNCTION messaging.chain_cause(m messaging.timeline_view) RETURNS jsonb
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET jit TO 'off'
    AS $$
DECLARE
  c_selection CONSTANT jsonb := jsonb_build_object('key', m.cause_key, 'consumer', coalesce(
    (SELECT c.name FROM "messaging".consumer c WHERE c.name = m.cause_consumer),
    (SELECT min(c.name) FROM "messaging".consumer c WHERE m.cause_consumer = ANY ("messaging".names_of(c.name))), m.cause_consumer));
BEGIN
  RETURN coalesce((
    SELECT to_jsonb(c) FROM "messaging".select_messages(c_selection, 100, 0) c WHERE (c.uid <> m.cause_uid) IS NOT TRUE
    ORDER BY c.uid IS DISTINCT FROM m.cause_uid, c.at > m.at, c.state <> 'done', c.replay IS NOT NULL, c.at DESC LIMIT 1),
    c_selection || '{"state": "unknown"}');
END $$;

COMMENT ON FUNCTION messaging.chain_cause(m messaging.timeline_view) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.chain_effects(m messaging.timeline_view, p_most integer) RETURNS jsonb[]
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
BEGIN
  RETURN ARRAY(
    WITH caused AS MATERIALIZED (
      SELECT to_jsonb(f) AS json, f.attempts, convert_to(h.message_id, 'UTF8') AS message_id, coalesce(h.properties,
        (SELECT p.properties FROM "messaging".parked p WHERE f.kind = 'parked' AND p.id = f.id)) AS properties
      FROM "messaging".follow_ups(m, 50 * p_most) f
      LEFT JOIN LATERAL (SELECT * FROM "messaging".history x WHERE f.kind = 'history' AND x.id = f.id OFFSET 0) h ON true)
    SELECT r.json FROM caused r WHERE r.attempts IS NOT NULL UNION ALL
    SELECT s.json FROM caused s WHERE s.attempts IS NULL AND NOT EXISTS ( -- AMQP puts a byte with the length before an id.
      SELECT FROM caused r WHERE position(set_byte('\x00', 0, length(s.message_id)) || s.message_id IN r.properties) > 0)
    LIMIT p_most);
END $$;

COMMENT ON FUNCTION messaging.chain_effects(m messaging.timeline_view, p_most integer) IS 'internal: it may change or disappear in any release';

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
  v_own    bytea;
BEGIN
  SELECT * INTO r FROM "messaging".parked x WHERE x.id = p_parked;
  v_own := CASE WHEN NOT r.is_unread THEN r.key END;
  v_called := r;
  WHILE v_called.key IS NULL AND v_called.original IS NOT NULL LOOP -- Release 0.3.0 has stored edited copies without a key.
    SELECT * INTO v_called FROM "messaging".parked x WHERE x.id = v_called.original;
  END LOOP;
  SELECT * INTO v_lease FROM "messaging".in_progress x
  WHERE x.consumer = r.consumer AND x.key = v_called.key AND "messaging".are_comparable(x.fingerprint, v_called.fingerprint) AND
    NOT "messaging".fingerprints_differ(x.fingerprint, v_called.fingerprint);
  IF FOUND AND p_key = v_own THEN
    UPDATE "messaging".in_progress x SET fingerprint = p_fingerprint WHERE x.consumer = r.consumer AND x.key = r.key;
  ELSIF FOUND THEN
    v_lease.called_key := coalesce(v_lease.called_key, v_called.key);
    IF v_own IS NOT NULL AND (
      EXISTS (SELECT FROM "messaging".inbox x WHERE x.consumer = r.consumer AND x.key = p_key) OR
      EXISTS (SELECT FROM "messaging".in_progress x
        WHERE x.consumer = r.consumer AND x.key = p_key AND coalesce(x.called_key, x.key) <> v_lease.called_key)) THEN
      RETURN 'kept';
    END IF;
    INSERT INTO "messaging".in_progress (consumer, key, fingerprint, token, until, effect, result, content_type, revision,
      was_unknown, called_key, began_at, backend, entity_key, committed_at, is_undecided)
    SELECT l.consumer, p_key, p_fingerprint, l.token, l.until, l.effect, l.result, l.content_type, l.revision, l.was_unknown,
      l.called_key, l.began_at, l.backend, l.entity_key, l.committed_at, l.is_undecided
    FROM (SELECT v_lease.*) l ON CONFLICT (consumer, key) DO NOTHING;
    DELETE FROM "messaging".in_progress x WHERE x.consumer = r.consumer AND x.key = v_own AND
      NOT EXISTS (SELECT FROM "messaging".copies_of(r.id) c WHERE c.id <> r.id);
  END IF;

  IF p_key <> v_own AND (r.replaces > 0 OR r.replaced_by IS NOT NULL) THEN -- What debounce has decided stays.
    PERFORM "messaging".separate_parked(array_agg(x.id)) FROM "messaging".parked x
    WHERE x.consumer = r.consumer AND x.key = r.key AND x.debounce_until IS NULL;
  END IF;
  r.fingerprint := CASE WHEN r.stands_alone THEN "messaging".unique_fingerprint(p_fingerprint) ELSE "messaging".stored_fingerprint(
    r.consumer, p_key, p_fingerprint, r.exchange, r.routing_key, r.properties, "messaging".parked_body(r.id), r.id) END;
  SELECT * INTO v_other FROM "messaging".parked x
  WHERE x.consumer = r.consumer AND x.key = p_key AND x.fingerprint = r.fingerprint AND x.id <> r.id FOR NO KEY UPDATE;
  IF FOUND AND r.state = 'discarded' THEN
    r.fingerprint := "messaging".unique_fingerprint(p_fingerprint);
  ELSIF v_other.state = 'discarded' OR v_other.id < r.id AND r.original IS NOT NULL THEN -- An edit replaces older rows.
    v_other.fingerprint := "messaging".unique_fingerprint(p_fingerprint);
    PERFORM "messaging".amend_parked(v_other);
    PERFORM "messaging".stop_parked(ARRAY[v_other.id], 'discarded') WHERE v_other.state <> 'discarded';
  ELSIF FOUND THEN
    v_other.place := least(v_other.place, CASE WHEN v_other.entity = r.entity THEN r.place END);
    PERFORM "messaging".amend_parked(v_other);
    PERFORM "messaging".stop_parked(ARRAY[r.id], 'discarded'); -- Else wake_next would treat the old key as done.
    PERFORM "messaging".delete_parked(ARRAY[r.id]);
    PERFORM "messaging".revive(v_other.id, false) WHERE r.state = 'waiting' AND v_other.state = 'failed';
    RETURN 'present';
  END IF;
  SELECT p_key, false INTO r.key, r.is_unread;
  PERFORM "messaging".amend_parked(r);
  RETURN 'parked';
END $$;

COMMENT ON FUNCTION messaging.change_key(p_parked bigint, p_key bytea, p_fingerprint bytea) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.check_notes(p_daemon bigint, p_kinds bigint[], p_consumers bigint[], p_names bytea[], p_keys bytea[], p_rows bigint[], p_ats bigint[], p_untils bigint[]) RETURNS bigint
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  l        "messaging".lineage;
  c_pruned CONSTANT bigint := coalesce((SELECT d.pruned FROM "messaging".daemon d WHERE d.id = p_daemon), 0);
  v_lost   bigint[];
  v_first  timestamptz;
  v_last   timestamptz;
  v_gap    integer;
BEGIN
  SELECT * INTO l FROM "messaging".lineage;
  WITH unproven AS MATERIALIZED (
    SELECT n.* FROM "messaging".read_notes(p_kinds, p_consumers, p_names, p_keys, p_rows, p_ats, p_untils) n
    WHERE n.at > now() - interval '30 days' AND CASE n.kind
      WHEN 1 THEN (SELECT true FROM "messaging".inbox i WHERE i.consumer = n.consumer AND i.key = n.key) IS NULL AND
        (n.at < l.swept_at - nullif(n.keep_s, 0) * interval '1 second') IS NOT TRUE
      WHEN 5 THEN n.proof >= l.pruned AND (SELECT true FROM "messaging".witness w WHERE w.daemon = 0 AND w.tick = n.proof) IS NULL
      ELSE n.proof >= c_pruned AND (SELECT true FROM "messaging".witness w WHERE w.daemon = p_daemon AND w.tick = n.proof) IS NULL
    END),
  deleted AS MATERIALIZED (
    SELECT a.consumer, a.key, a.at FROM "messaging".action a
    WHERE a.action IN ('forget', 'remove') AND a.at >= (SELECT min(u.at) FROM unproven u))
  SELECT array_agg(u.n), min(u.at), max(u.at) INTO v_lost, v_first, v_last FROM unproven u
  WHERE u.kind <> 1 OR NOT EXISTS (
    SELECT FROM deleted d WHERE d.consumer = p_consumers[u.n] AND d.at >= u.at AND (d.key IS NULL OR d.key = u.key));
  IF v_lost IS NULL THEN
    RETURN 0;
  END IF;
  v_gap := "messaging".open_gap(v_first, v_last);
  WITH lost AS MATERIALIZED (
    SELECT n.* FROM "messaging".read_notes(p_kinds, p_consumers, p_names, p_keys, p_rows, p_ats, p_untils) n
    WHERE n.n IN (SELECT unnest(v_lost))),
  named AS (
    INSERT INTO "messaging".gap_key AS k (gap, consumer, key, at, is_acknowledged, outside)
    SELECT v_gap, x.name, x.key, min(x.at), bool_or(x.kind <> 4), min('call') FILTER (WHERE x.kind = 4)
    FROM lost x WHERE x.key <> '' GROUP BY x.name, x.key
    ON CONFLICT (gap, consumer, key) DO UPDATE
    SET is_acknowledged = k.is_acknowledged OR excluded.is_acknowledged, outside = coalesce(k.outside, excluded.outside))
  UPDATE "messaging".gap g
  SET messages = g.messages + (
      SELECT count(DISTINCT (x.name, x.key)) FILTER (WHERE x.key <> '') + count(*) FILTER (WHERE x.key = '') FROM lost x
      WHERE x.kind <= 2 AND (
        SELECT k.is_acknowledged FROM "messaging".gap_key k
        WHERE k.gap = v_gap AND k.consumer = x.name AND k.key = x.key) IS NOT TRUE),
    has_all_keys = g.has_all_keys AND NOT EXISTS (SELECT FROM lost x WHERE x.kind <= 2 AND x.key = '')
  WHERE g.id = v_gap;
  PERFORM "messaging".doubt_key(n.consumer, n.key, 'call', n.at, n.until, true)
  FROM "messaging".read_notes(p_kinds, p_consumers, p_names, p_keys, p_rows, p_ats, p_untils) n
  WHERE n.kind = 4 AND n.n IN (SELECT unnest(v_lost));
  RETURN cardinality(v_lost);
END $$;

COMMENT ON FUNCTION messaging.check_notes(p_daemon bigint, p_kinds bigint[], p_consumers bigint[], p_names bytea[], p_keys bytea[], p_rows bigint[], p_ats bigint[], p_untils bigint[]) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.check_programs(p_daemon bigint, p_kinds bigint[], p_consumers bigint[], p_names bytea[], p_keys bytea[], p_rows bigint[], p_ats bigint[], p_untils bigint[]) RETURNS bigint
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  c_gap CONSTANT integer := "messaging".current_gap();
  r     record;
BEGIN
  FOR r IN
    SELECT n.* FROM "messaging".read_notes(p_kinds, p_consumers, p_names, p_keys, p_rows, p_ats, p_untils) n
    WHERE (n.kind = 6 AND c_gap IS NOT NULL OR n.kind = 7) AND n.at > now() - interval '30 days' AND
      (SELECT true FROM "messaging".inbox i WHERE i.consumer = n.consumer AND i.key = n.key) IS NULL AND (
        SELECT true FROM "messaging".parked p
        WHERE n.kind = 6 AND p.consumer = n.consumer AND p.key = n.key AND p.changed_at > n.at AND
          p.changed_at < (SELECT g.until FROM "messaging".gap g WHERE g.id = c_gap) LIMIT 1) IS NULL
  LOOP
    PERFORM "messaging".doubt_key(r.consumer, r.key, 'program', r.at, r.at, c_gap IS NOT NULL);
    INSERT INTO "messaging".gap_key (gap, consumer, key, at, is_acknowledged, outside)
    SELECT c_gap, r.name, r.key, r.at, false, 'program' WHERE c_gap IS NOT NULL
    ON CONFLICT (gap, consumer, key) DO UPDATE SET outside = 'program';
  END LOOP;
  PERFORM "messaging".report_actions(array_agg(n.consumer), array_agg(n.key), array_agg(n.proof), array_agg(n.at))
  FROM "messaging".read_notes(p_kinds, p_consumers, p_names, p_keys, p_rows, p_ats, p_untils) n
  WHERE n.kind = 8 AND c_gap IS NOT NULL HAVING count(*) > 0;
  RETURN 0;
END $$;

COMMENT ON FUNCTION messaging.check_programs(p_daemon bigint, p_kinds bigint[], p_consumers bigint[], p_names bytea[], p_keys bytea[], p_rows bigint[], p_ats bigint[], p_untils bigint[]) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.choose_outbox(p_broker text, p_token bigint, p_lease_ms bigint, p_held bigint[], p_most integer, p_are_failing boolean, OUT ids bigint[], OUT has_more boolean, OUT waits_for bigint) RETURNS record
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_sort TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  c_followers CONSTANT integer := 1000;
  c_lease     CONSTANT interval := p_lease_ms * interval '1 millisecond';
  c_floor     CONSTANT timestamptz := "messaging".scan_floor();
  c_spare     CONSTANT interval := isfinite(c_floor)::integer * interval '1 second';
  c_first     CONSTANT bigint := (
    SELECT o.id FROM "messaging".outbox o WHERE o.broker = p_broker AND o.next_at BETWEEN c_floor AND now()
    ORDER BY o.next_at, o.id LIMIT 1);
  c_is_delayed_due CONSTANT boolean := "messaging".is_delayed_due(p_broker);
  v_followers bigint[] := '{}';
  v_id        bigint;
  v_head      bigint;
  v_has_lease boolean := false;
BEGIN
  ids := '{}';
  has_more := false;
  IF c_spare > '0' AND p_lease_ms > 0 THEN
    v_has_lease := EXISTS (
      SELECT FROM "messaging".outbox_lease l
      WHERE l.broker = p_broker AND l.token = p_token AND l.until - clock_timestamp() BETWEEN c_lease AND c_lease + c_spare);
  END IF;
  IF p_lease_ms = 0 OR (c_first IS NULL AND NOT c_is_delayed_due) THEN
    DELETE FROM "messaging".outbox_lease l WHERE l.broker = p_broker AND l.token = p_token AND NOT v_has_lease;
    RETURN;
  END IF;
  -- A lease that ends much later than a new one was given before the clock was set back.
  INSERT INTO "messaging".outbox_lease AS l (broker, token, until)
  SELECT p_broker, p_token, clock_timestamp() + c_lease + c_spare WHERE NOT v_has_lease
  ON CONFLICT (broker) DO UPDATE SET token = excluded.token, until = excluded.until
    WHERE l.token = excluded.token OR l.until NOT BETWEEN clock_timestamp() AND clock_timestamp() + c_lease + '1 minute';
  IF NOT FOUND AND NOT v_has_lease THEN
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
    WHERE o.broker = p_broker AND o.next_at BETWEEN c_floor AND now() AND o.id NOT IN (SELECT unnest(p_held))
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

COMMENT ON FUNCTION messaging.choose_outbox(p_broker text, p_token bigint, p_lease_ms bigint, p_held bigint[], p_most integer, p_are_failing boolean, OUT ids bigint[], OUT has_more boolean, OUT waits_for bigint) IS 'for inboxd''s own programs; it keeps its name and parameters';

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
    VALUES (consumer, '', '', 'claim()', 'body', 0) ON CONFLICT (name) DO NOTHING;
  END LOOP;
  -- A daemon should find the key busy, and not wait for it.  But a load may claim more keys than the server has locks.
  -- The insert decides in any case.
  IF v_queue <> '' AND NOT "messaging".has_many_locks() THEN
    PERFORM pg_advisory_xact_lock("messaging".key_lock(v_consumer, v_key));
  END IF;
  LOOP
    INSERT INTO "messaging".inbox (consumer, key, fingerprint)
    VALUES (v_consumer, v_key, v_fingerprint) ON CONFLICT ON CONSTRAINT inbox_pkey DO NOTHING RETURNING cmin INTO v_command;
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
    WHERE i.consumer = v_consumer AND i.key = v_key AND i.kind <> 'call' AND i.backend IS NULL AND i.effect = 'denied';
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

COMMENT ON FUNCTION messaging.claim(consumer text, key text, fingerprint text) IS 'takes a key in the caller''s transaction; returns whether it is new';

CREATE FUNCTION messaging.claim_entities(p_consumer integer, p_entities bytea[], p_locks bigint[], p_rule text, p_parked bigint[], p_last bigint[]) RETURNS TABLE(state integer, version bigint)
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_sort TO 'off'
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
      WHERE p.consumer = p_consumer AND p.entity = t.entity AND p.state NOT IN ('mismatch', 'discarded') AND p.replaced_by IS NULL AND
        p.id <> ALL (p_parked) AND p.place < CASE WHEN t.last IS NULL THEN 9223372036854775807
          ELSE (SELECT x.place FROM "messaging".parked x WHERE x.id = t.last) END
      ORDER BY p.place LIMIT 1), 0) END,
    (SELECT e.version FROM "messaging".entity e WHERE e.consumer = p_consumer AND e.entity = t.entity AND e.rule = p_rule)
  FROM unnest(p_entities, v_locked, p_last) WITH ORDINALITY t (entity, is_locked, last, n) ORDER BY t.n;
END $$;

COMMENT ON FUNCTION messaging.claim_entities(p_consumer integer, p_entities bytea[], p_locks bigint[], p_rule text, p_parked bigint[], p_last bigint[]) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.claim_parked(p_ids bigint[], p_tokens bigint[]) RETURNS SETOF bigint
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_bitmapscan TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
BEGIN
  RETURN QUERY SELECT t.n FROM unnest(p_ids, p_tokens) WITH ORDINALITY t (id, token, n) WHERE (
    SELECT (SELECT true FROM "messaging".parked o WHERE o.consumer = p.consumer AND o.key = p.key AND o.id <> p.id LIMIT 1) IS NULL
    FROM "messaging".parked p WHERE p.id = t.id AND p.token = t.token AND p.state || '' = 'waiting' AND p.replaces = 0
    FOR UPDATE SKIP LOCKED) IS NOT TRUE;
END $$;

COMMENT ON FUNCTION messaging.claim_parked(p_ids bigint[], p_tokens bigint[]) IS 'internal: it may change or disappear in any release';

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
      x.kind <> 'call' AND p_effect IN ('unknown', 'denied');
    RETURN false;
  END IF;
  WITH gone AS (DELETE FROM "messaging".commit_mark m WHERE m.token = p_token RETURNING m.kind, m.at)
  SELECT min(g.at) INTO v_at FROM gone g WHERE g.kind = 'commit';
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

COMMENT ON FUNCTION messaging.close_attempt(p_consumer integer, p_key bytea, p_token bigint, p_effect text) IS 'for inboxd''s own programs; it keeps its name and parameters';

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

COMMENT ON FUNCTION messaging.close_guard() IS 'for inboxd''s own programs; it keeps its name and parameters';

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

COMMENT ON FUNCTION messaging.compare_rules(p_rules integer, p_other integer, OUT keys_differ boolean, OUT orders_differ boolean) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.compare_versions(a bigint, b bigint) RETURNS integer
    LANGUAGE plpgsql IMMUTABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  x numeric;
  y numeric;
BEGIN
  FOR i IN 0 .. CASE WHEN least(a, b) >= 1e9 THEN 3 ELSE -1 END LOOP
    x := CASE WHEN a >= 1e9 * 1000 ^ i::numeric AND a < 4.2e9 * 1000 ^ i::numeric THEN a * 1000 ^ (3 - i)::numeric ELSE x END;
    y := CASE WHEN b >= 1e9 * 1000 ^ i::numeric AND b < 4.2e9 * 1000 ^ i::numeric THEN b * 1000 ^ (3 - i)::numeric ELSE y END;
  END LOOP;
  RETURN sign(coalesce(CASE WHEN x = a OR y = b OR abs(x - y) < 10 * 31556952e9 THEN x - y END, a::numeric - b));
END $$;

COMMENT ON FUNCTION messaging.compare_versions(a bigint, b bigint) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.complete_attempts(p_consumer integer, p_keys bytea[]) RETURNS void
    LANGUAGE sql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$ SELECT "messaging".complete_leases($1, $2, '{}') $_$;

COMMENT ON FUNCTION messaging.complete_attempts(p_consumer integer, p_keys bytea[]) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.complete_leases(p_consumer integer, p_keys bytea[], p_entities bytea[]) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_bitmapscan TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  v_tokens   bigint[];
  v_entities bytea[];
BEGIN
  WITH gone AS (
    DELETE FROM "messaging".in_progress x WHERE x.consumer = p_consumer AND x.key = ANY (p_keys)
    RETURNING x.kind, x.token, x.entity_key)
  SELECT array_agg(g.token), array_agg(g.entity_key) INTO v_tokens, v_entities FROM gone g WHERE g.kind <> 'call';
  IF v_tokens IS NOT NULL THEN
    DELETE FROM "messaging".commit_mark m WHERE m.token = ANY (v_tokens);
    DELETE FROM "messaging".in_progress x WHERE x.consumer = p_consumer AND x.key = ANY (v_entities) AND x.token = ANY (v_tokens);
  END IF;
  FOR i IN 1 .. cardinality(p_entities) LOOP
    DELETE FROM "messaging".in_progress x
    WHERE x.consumer = p_consumer AND x.key = "messaging".entity_lease_key(p_entities[i]) AND x.fingerprint = p_keys[i];
  END LOOP;
END $$;

COMMENT ON FUNCTION messaging.complete_leases(p_consumer integer, p_keys bytea[], p_entities bytea[]) IS 'for inboxd''s own programs; it keeps its name and parameters';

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

COMMENT ON FUNCTION messaging.contents_up_to(p_id bigint) IS 'internal: it may change or disappear in any release';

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
  SELECT x.consumer, x.key, "messaging".plain_fingerprint(x.fingerprint) AS fingerprint, x.state, x.changed_at, x.stands_alone
  INTO r FROM "messaging".parked x WHERE x.id = p_id;
  RETURN QUERY VALUES (p_id, r.state, r.changed_at) UNION ALL
  SELECT x.id, x.state, x.changed_at FROM "messaging".parked x
  WHERE x.consumer = r.consumer AND x.key = r.key AND x.id <> p_id AND NOT (r.stands_alone OR x.stands_alone) AND
    x.fingerprint BETWEEN r.fingerprint AND r.fingerprint || decode(repeat('ff', 32), 'hex') AND
    "messaging".plain_fingerprint(x.fingerprint) = r.fingerprint;
END $$;

COMMENT ON FUNCTION messaging.copies_of(p_id bigint) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.corrected_by(p_id bigint) RETURNS TABLE(id bigint)
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
BEGIN
  RETURN QUERY SELECT x.id FROM "messaging".parked r, LATERAL (
    SELECT * FROM "messaging".parked p WHERE p.consumer = r.consumer AND p.key = r.key OFFSET 0) x
  WHERE r.id = p_id AND x.state = 'waiting' AND NOT x.stands_alone AND "messaging".newer_content(x.id) = p_id;
END $$;

COMMENT ON FUNCTION messaging.corrected_by(p_id bigint) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.count_crash(p_parked bigint, p_token bigint, p_reason text, p_detail text, p_attempts_max integer, p_crashes_max integer, p_delay_ms bigint) RETURNS text
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  r "messaging".parked;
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
  SELECT CASE WHEN r.crashes >= p_crashes_max OR r.attempts >= p_attempts_max THEN 'failed' ELSE 'waiting' END,
    clock_timestamp() + p_delay_ms * interval '1 ms', 0, p_reason, p_detail, '', 'retry', 'failed'
  INTO r.state, r.next_at, r.losses, r.reason, r.detail, r.sqlstate, r.lane, r.last_outcome;
  RETURN replace("messaging".settle_parked(r), 'waiting', 'parked');
END $$;

COMMENT ON FUNCTION messaging.count_crash(p_parked bigint, p_token bigint, p_reason text, p_detail text, p_attempts_max integer, p_crashes_max integer, p_delay_ms bigint) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.count_history(p_most bigint) RETURNS boolean
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_sort TO 'off'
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

COMMENT ON FUNCTION messaging.count_history(p_most bigint) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.count_lock(p_command cid) RETURNS text
    LANGUAGE sql
    RETURN set_config('inboxd.locks'::text, ((GREATEST((NULLIF(current_setting('inboxd.locks'::text, true), ''::text))::bigint, ((p_command)::text)::bigint, (0)::bigint) + 1))::text, true);

COMMENT ON FUNCTION messaging.count_lock(p_command cid) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.count_parked(p_consumer integer, p_most bigint) RETURNS bigint
    LANGUAGE plpgsql STABLE STRICT
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_sort TO 'off'
    AS $$
BEGIN
  RETURN (SELECT count(*) FROM (
    SELECT FROM "messaging".parked x
    WHERE x.consumer = p_consumer AND x.state <> 'discarded' AND
      (x.state <> 'waiting' OR x.lane IN ('urgent', 'retry'))
    ORDER BY x.state LIMIT p_most) p);
END $$;

COMMENT ON FUNCTION messaging.count_parked(p_consumer integer, p_most bigint) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.count_together(p_rows tid[], p_attempts_max integer, p_body_max bigint, p_bytes bigint, p_may_follow boolean) RETURNS integer
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_sort TO 'off'
    SET enable_bitmapscan TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  r       record;
  v_older record;
  v_count integer := 0;
BEGIN
  FOR r IN
    SELECT x.* FROM unnest(p_rows) t (at), LATERAL (
      SELECT p.id, p.consumer, p.entity, p.place, p.body_size, p.debounce_until,
        p.key IS NULL OR p.is_unread OR p.replaces > 0 OR p.runs_alone OR
        p.replay IS NOT NULL AND p.entity = "messaging".replay_key(p.replay, 0) OR -- Its entity is not known: see feed_replay.
        p.token = p.run_token OR p.crashes + p.losses + p.unanswered > 0 OR
        p.last_outcome = 'harmful' OR p.attempts >= p_attempts_max OR p.body_size > p_body_max OR p.place = 0 OR
        p.not_before > clock_timestamp() AND NOT p.is_released OR
        p.entity IS NOT NULL AND (
          SELECT true FROM "messaging".parked w
          WHERE w.consumer = p.consumer AND w.entity = p.entity AND w.place > p.place AND w.replaces > 0 AND
            (w.debounce_until IS NOT NULL OR w.original IS NOT NULL) ORDER BY w.place LIMIT 1) OR
        (SELECT true FROM "messaging".parked o WHERE o.consumer = p.consumer AND o.key = p.key AND o.id <> p.id LIMIT 1)
          AS is_special
      FROM "messaging".parked p WHERE p.ctid = t.at OFFSET 0) x
  LOOP
    p_bytes := p_bytes - r.body_size;
    EXIT WHEN r.is_special OR p_bytes < 0;
    IF r.entity IS NOT NULL THEN -- A debounced message may also be replaced by a later one.
      SELECT p.ctid AS at, p.token INTO v_older FROM "messaging".parked p
      WHERE p.consumer = r.consumer AND p.entity = r.entity AND p.state NOT IN ('mismatch', 'discarded') AND p.replaced_by IS NULL AND p.id <> r.id AND
        p.place <= CASE WHEN r.debounce_until IS NULL THEN r.place ELSE 9223372036854775807 END
      ORDER BY p.place DESC LIMIT 1;
      IF FOUND AND NOT (p_may_follow AND r.debounce_until IS NULL AND v_older.at = ANY (p_rows[:v_count])) THEN
        RETURN CASE WHEN v_count > 0 OR NOT EXISTS (
          SELECT FROM "messaging".batches_of(r.consumer) b
          WHERE v_older.token = ANY (b.tokens) AND b.taken_at > now() - interval '500 ms')
          THEN v_count END;
      END IF;
    END IF;
    v_count := v_count + 1;
  END LOOP;
  RETURN v_count;
END $$;

COMMENT ON FUNCTION messaging.count_together(p_rows tid[], p_attempts_max integer, p_body_max bigint, p_bytes bigint, p_may_follow boolean) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.create_partitions() RETURNS void
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET lock_timeout TO '200 ms'
    AS $_$
DECLARE
  v_name text;
  v_role regrole;
BEGIN
  FOR v_name IN
    SELECT DISTINCT "messaging".partition_name("messaging".history_expiry(k.keep_s, now() + a.ahead_s * interval '1 s'))
    FROM "messaging".rules r, jsonb_each(r.traits) t, CAST(t.value ->> 'keep' AS bigint) k (keep_s),
      unnest(ARRAY[0, least(greatest(k.keep_s / 8, 30), 3600)]) a (ahead_s)
    WHERE r.daemons <> '{}' AND k.keep_s > 0
  LOOP
    CONTINUE WHEN to_regclass('"messaging".' || v_name) IS NOT NULL;
    EXIT WHEN "messaging".is_history_published();
    LOCK TABLE ONLY "messaging".history IN SHARE UPDATE EXCLUSIVE MODE;
    CONTINUE WHEN to_regclass('"messaging".' || v_name) IS NOT NULL;
    EXECUTE format('CREATE TABLE "messaging".%1$I (LIKE "messaging".history INCLUDING ALL EXCLUDING COMMENTS) '
      'WITH (vacuum_truncate = false, toast.vacuum_truncate = false); ALTER TABLE "messaging".%1$I INHERIT "messaging".history',
        v_name);
    FOR v_role IN
      SELECT a.grantee FROM pg_class c, aclexplode(c.relacl) a
      WHERE c.oid = '"messaging".history'::regclass AND a.privilege_type = 'SELECT' AND a.grantee NOT IN (0, c.relowner)
    LOOP
      EXECUTE format('GRANT SELECT ON "messaging".%I TO %s', v_name, v_role);
    END LOOP;
  END LOOP;
EXCEPTION WHEN lock_not_available THEN
END $_$;

COMMENT ON FUNCTION messaging.create_partitions() IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.current_cause() RETURNS jsonb
    LANGUAGE sql STABLE
    RETURN (COALESCE(NULLIF(current_setting('inboxd.cause'::text, true), ''::text), convert_from(decode(NULLIF(current_setting('inboxd.attempt'::text, true), ''::text), 'base64'::text), 'UTF8'::name), '{}'::text))::jsonb;

COMMENT ON FUNCTION messaging.current_cause() IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.current_gap() RETURNS integer
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  RETURN (SELECT max(g.id) FROM "messaging".gap g WHERE g.incarnation = (SELECT "messaging".incarnation()) AND g.resolved_at IS NULL);
END $$;

COMMENT ON FUNCTION messaging.current_gap() IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.debounce(p_id bigint, p_outcome text, p_max_wait_ms bigint, p_version bigint) RETURNS SETOF bytea
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  r "messaging".parked;
BEGIN
  SELECT * INTO r FROM "messaging".parked x WHERE x.id = p_id AND p_outcome = 'parked';
  SELECT clock_timestamp() + p_max_wait_ms * interval '1 ms', p_version INTO r.debounce_until, r.version;
  PERFORM "messaging".amend_parked(r);
END $$;

COMMENT ON FUNCTION messaging.debounce(p_id bigint, p_outcome text, p_max_wait_ms bigint, p_version bigint) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.delete_parked(p_ids bigint[], p_token bigint DEFAULT NULL::bigint) RETURNS SETOF bigint
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
BEGIN
  RETURN QUERY DELETE FROM "messaging".parked x WHERE x.id = ANY (p_ids) AND x.token = coalesce(p_token, x.token) RETURNING x.id;
END $$;

COMMENT ON FUNCTION messaging.delete_parked(p_ids bigint[], p_token bigint) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.delete_timeout(name text) RETURNS boolean
    LANGUAGE plpgsql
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
    RETURN EXISTS (SELECT FROM "messaging".outbox_delayed d WHERE d.name = delete_timeout.name COLLATE "C");
  END IF;
  LOOP
    DELETE FROM "messaging".outbox_delayed d WHERE d.name = delete_timeout.name COLLATE "C" RETURNING d.history INTO v_history;
    IF FOUND THEN
      PERFORM "messaging".end_sending(ARRAY[v_history], 'cancelled') WHERE v_history IS NOT NULL;
      PERFORM "messaging".leave_trace();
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

COMMENT ON FUNCTION messaging.delete_timeout(name text) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.describe_database(OUT kinship text, OUT refused text, OUT has_identity boolean, OUT since timestamp with time zone, OUT last_work_at timestamp with time zone, OUT original text, OUT is_copy boolean) RETURNS record
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  SELECT "messaging".kinship(), s.system IS NOT NULL, l.since, (SELECT max(d.seen_at) FROM "messaging".daemon d),
    "messaging".living_original(), EXISTS (SELECT FROM "messaging".original_queue)
  INTO kinship, has_identity, since, last_work_at, original, is_copy
  FROM "messaging".server_identity() s LEFT JOIN "messaging".lineage l ON true;
  refused := coalesce('the database is not complete: ' || "messaging".why_incomplete(kinship = 'logical'), "messaging".why_read_only());
END $$;

COMMENT ON FUNCTION messaging.describe_database(OUT kinship text, OUT refused text, OUT has_identity boolean, OUT since timestamp with time zone, OUT last_work_at timestamp with time zone, OUT original text, OUT is_copy boolean) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.discard_message(p_id bigint) RETURNS text
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  v_others  CONSTANT bigint[] := ARRAY(SELECT c.id FROM "messaging".contents_up_to(p_id) c WHERE c.id <> p_id ORDER BY 1);
  v_refused text;
  v_id      bigint;
BEGIN
  FOREACH v_id IN ARRAY v_others LOOP
    v_refused := "messaging".lock_for('discard', v_id);
    IF v_refused IS NOT NULL THEN
      RETURN format('message %s belongs to it, and %s', v_id, v_refused);
    END IF;
  END LOOP;
  PERFORM "messaging".stop_parked(p_id || v_others, 'discarded'); -- parked_restore finds the rows by their shared time.
  IF v_others <> '{}' THEN
    PERFORM "messaging".record_action('discard', x.consumer, x.key, x.id, 'with ' || p_id)
    FROM "messaging".parked x WHERE x.id = ANY (v_others);
    PERFORM "messaging".remark('discarded with it, as the same message: ' || array_to_string(v_others, ', '));
  END IF;
  RETURN NULL;
END $$;

COMMENT ON FUNCTION messaging.discard_message(p_id bigint) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.doubt_key(p_consumer integer, p_key bytea, p_outside text, p_at timestamp with time zone, p_until timestamp with time zone, p_is_certain boolean) RETURNS void
    LANGUAGE plpgsql STRICT
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  c_began_at CONSTANT timestamptz := CASE p_outside WHEN 'program' THEN p_at END;
BEGIN
  INSERT INTO "messaging".in_progress AS x (consumer, key, fingerprint, token, until, effect, began_at, committed_at, is_undecided)
  SELECT p_consumer, p_key, '', 0, CASE WHEN c_began_at IS NULL THEN p_until ELSE now() END, 'unknown', c_began_at, c_began_at,
    NOT p_is_certain
  WHERE NOT EXISTS (SELECT FROM "messaging".inbox i WHERE i.consumer = p_consumer AND i.key = p_key)
  ON CONFLICT (consumer, key) DO UPDATE
  SET effect = 'unknown', backend = NULL, token = CASE WHEN c_began_at IS NULL THEN 0 ELSE x.token END,
      until = CASE WHEN c_began_at IS NULL THEN greatest(x.until, excluded.until) ELSE excluded.until END,
      began_at = excluded.began_at, committed_at = coalesce(x.committed_at, c_began_at), is_undecided = excluded.is_undecided
  WHERE x.effect <> 'done' AND (x.backend IS NOT NULL AND x.began_at > p_until) IS NOT TRUE;
  IF FOUND AND p_is_certain THEN
    PERFORM "messaging".stop_parked(array_agg(p.id), 'unresolved', 'unknown',
      'it may have run while the database has lost its commits: see inboxctl database') FROM "messaging".parked p
    WHERE p.consumer = p_consumer AND p.key = p_key AND p.state || '' IN ('waiting', 'failed') AND
      "messaging".outside_of(p.consumer, p.route) IN ('call', 'program');
  END IF;
END $$;

COMMENT ON FUNCTION messaging.doubt_key(p_consumer integer, p_key bytea, p_outside text, p_at timestamp with time zone, p_until timestamp with time zone, p_is_certain boolean) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.doubt_parked(p_id bigint) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  r record;
BEGIN
  SELECT p.consumer, p.key, p.rules, "messaging".outside_of(p.consumer, p.route) AS outside INTO r
  FROM "messaging".parked p WHERE p.id = p_id;
  IF r.key IS NOT NULL AND (r.rules = 0 OR "messaging".is_by_inbox(r.rules)) THEN
    PERFORM "messaging".doubt_key(r.consumer, r.key, r.outside, now(), now(), true);
  ELSIF r.outside IN ('call', 'program') THEN
    PERFORM "messaging".stop_parked(ARRAY[p.id], 'failed', 'unknown',
      'it may have run while the database has lost its commits: see inboxctl database') FROM "messaging".parked p
    WHERE p.id = p_id AND p.state || '' = 'waiting';
  END IF;
END $$;

COMMENT ON FUNCTION messaging.doubt_parked(p_id bigint) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.due_lanes(p_consumer integer, p_rules integer) RETURNS TABLE(rules integer, lane text, next_at timestamp with time zone)
    LANGUAGE plpgsql STABLE ROWS 4
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_sort TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  c_floor CONSTANT timestamptz := "messaging".scan_floor();
BEGIN
  IF isfinite(c_floor) THEN
    IF NOT EXISTS (
      (SELECT FROM "messaging".parked x WHERE x.rules >= 0 AND x.consumer = p_consumer AND x.rules < p_rules
       ORDER BY x.rules, x.lane LIMIT 1) UNION ALL
      (SELECT FROM "messaging".parked x WHERE x.rules >= 0 AND x.consumer = p_consumer AND x.rules > p_rules
       ORDER BY x.rules, x.lane LIMIT 1))
    THEN
      RETURN QUERY SELECT p_rules, l.name, d.next_at FROM unnest('{urgent, retry, awaited, delayed, replay}'::text[]) l (name),
        LATERAL (
          SELECT x.next_at FROM "messaging".parked x
          WHERE x.rules >= 0 AND x.consumer = p_consumer AND x.rules = p_rules AND x.lane = l.name AND x.next_at >= c_floor
          ORDER BY x.next_at LIMIT 1) d;
      RETURN;
    END IF;
  END IF;
  RETURN QUERY SELECT * FROM "messaging".parked_lanes(p_consumer);
END $$;

COMMENT ON FUNCTION messaging.due_lanes(p_consumer integer, p_rules integer) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.end_attempt(p_consumer integer, p_key bytea, p_token bigint, p_how text) RETURNS void
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
BEGIN
  IF p_how = 'interrupted' THEN
    DELETE FROM "messaging".commit_mark m WHERE m.token = p_token AND m.kind = 'extension';
  ELSE
    PERFORM "messaging".close_attempt(p_consumer, p_key, p_token, CASE p_how WHEN 'again' THEN 'denied' ELSE 'failed' END);
  END IF;
  UPDATE "messaging".in_progress x
  SET until = clock_timestamp(),
      effect = CASE WHEN p_how = 'rejected' AND x.effect = 'denied' AND x.committed_at IS NOT NULL THEN 'failed' ELSE x.effect END
  WHERE x.consumer = p_consumer AND x.key = p_key AND x.token = p_token;
END $$;

COMMENT ON FUNCTION messaging.end_attempt(p_consumer integer, p_key bytea, p_token bigint, p_how text) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.end_batch(p_consumer integer, p_batch bigint, p_alone bigint[]) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_bitmapscan TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  b "messaging".due_batch;
  r "messaging".parked;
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
    FOR r IN
      SELECT * FROM "messaging".parked p WHERE p.id = ANY (coalesce(p_alone, b.parked)) AND p.token = ANY (b.tokens)
      FOR UPDATE SKIP LOCKED
    LOOP
      r.runs_alone := true;
      PERFORM "messaging".settle_parked(r);
    END LOOP;
    IF p_alone IS NULL AND EXISTS (SELECT FROM "messaging".parked p WHERE p.id = ANY (b.parked) AND p.token = ANY (b.tokens)) THEN
      UPDATE "messaging".due_batch x SET until = least(x.until, now()) WHERE x.consumer = p_consumer AND x.id = p_batch;
      RETURN;
    END IF;
  END IF;
  DELETE FROM "messaging".due_batch x WHERE x.consumer = b.consumer AND x.id = b.id;
  IF b.groups IS NOT NULL THEN -- A group with other messages has got a turn since, and may be waiting for room.
    INSERT INTO "messaging".group_turn (at, rules, name, since) SELECT now(), b.rules, g.name, min(g.since) FROM (
      SELECT p.group_name, p.next_at FROM "messaging".parked p WHERE p.id = ANY (b.parked) UNION ALL
      SELECT n, NULL FROM unnest(b.groups) n
      WHERE (SELECT true FROM "messaging".group_turn t WHERE t.name = n AND t.at >= b.taken_at LIMIT 1)) g (name, since)
    WHERE g.name IS NOT NULL GROUP BY g.name;
  END IF;
END $$;

COMMENT ON FUNCTION messaging.end_batch(p_consumer integer, p_batch bigint, p_alone bigint[]) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.end_entry(p_daemon bigint, p_host text, p_tick bigint, OUT must_wait boolean, OUT has_timeouts boolean) RETURNS record
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
BEGIN
  IF p_tick IS NOT NULL THEN
    INSERT INTO "messaging".daemon AS d (id, host, incarnation, tick, pruned, seen_at)
    VALUES (p_daemon, p_host, "messaging".incarnation(), p_tick, 0, clock_timestamp())
    ON CONFLICT (id) DO UPDATE
    SET host = excluded.host, incarnation = excluded.incarnation, tick = excluded.tick, pruned = d.tick,
        seen_at = excluded.seen_at;
    DELETE FROM "messaging".witness w
    WHERE w.daemon = p_daemon AND w.tick < (SELECT d.pruned FROM "messaging".daemon d WHERE d.id = p_daemon);
  END IF;
  must_wait := NOT "messaging".have_all_reported() AND clock_timestamp() - greatest((SELECT l.since FROM "messaging".lineage l),
    (SELECT max(g.found_at) FROM "messaging".gap g WHERE NOT g.is_settled)) BETWEEN '-1 minute' AND '15 seconds';
  has_timeouts := must_wait AND EXISTS (SELECT FROM "messaging".outbox_delayed d WHERE d.name IS NOT NULL);
  PERFORM "messaging".settle_gap(g.id) FROM "messaging".gap g WHERE NOT g.is_settled AND NOT must_wait;
END $$;

COMMENT ON FUNCTION messaging.end_entry(p_daemon bigint, p_host text, p_tick bigint, OUT must_wait boolean, OUT has_timeouts boolean) IS 'internal: it may change or disappear in any release';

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
  WHERE x.consumer = p_consumer AND x.key = p_key AND x.token = p_token AND (x.kind = 'call' OR x.effect = 'none');
END $$;

COMMENT ON FUNCTION messaging.end_lease(p_consumer integer, p_key bytea, p_token bigint, p_effect text, p_result bytea, p_content_type text) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.end_outbox(p_ids bigint[]) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_sort TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  v_records bigint[];
BEGIN
  WITH published AS (DELETE FROM "messaging".outbox o WHERE o.id = ANY (p_ids) RETURNING o.id, o.broker, o.order_key, o.history),
  woken AS (
    UPDATE "messaging".outbox o SET next_at = now()
    WHERE o.id = ANY (ARRAY(
      SELECT (
        SELECT n.id FROM "messaging".outbox n
        WHERE n.broker = p.broker AND n.order_key BETWEEN p.order_key AND p.order_key AND n.id > p.id
        ORDER BY n.order_key, n.id LIMIT 1)
      FROM published p WHERE p.order_key IS NOT NULL)))
  SELECT array_agg(p.history) INTO v_records FROM published p WHERE p.history IS NOT NULL;
  IF v_records IS NOT NULL THEN
    PERFORM "messaging".end_sending(v_records, 'sent');
  END IF;
END $$;

COMMENT ON FUNCTION messaging.end_outbox(p_ids bigint[]) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.end_report(p_has_all_keys boolean, p_has_all_calls boolean, p_has_early_run boolean) RETURNS void
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  UPDATE "messaging".gap g
  SET has_all_keys = g.has_all_keys AND p_has_all_keys, has_all_calls = g.has_all_calls AND p_has_all_calls,
      has_early_run = g.has_early_run OR p_has_early_run, is_settled = false
  WHERE g.id = "messaging".current_gap();
END $$;

COMMENT ON FUNCTION messaging.end_report(p_has_all_keys boolean, p_has_all_calls boolean, p_has_early_run boolean) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.end_runs(p_consumer integer, p_keys bytea[], p_fingerprints bytea[]) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
BEGIN
  DELETE FROM "messaging".started x WHERE x.ctid = ANY (ARRAY(
    SELECT (
      SELECT s.ctid FROM "messaging".started s
      WHERE s.consumer = p_consumer AND s.key = t.k AND s.fingerprint = t.f)
    FROM unnest(p_keys, p_fingerprints) AS t (k, f)));
END $$;

COMMENT ON FUNCTION messaging.end_runs(p_consumer integer, p_keys bytea[], p_fingerprints bytea[]) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.end_sending(p_ids bigint[], p_outcome text) RETURNS void
    LANGUAGE plpgsql STRICT SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
BEGIN
  UPDATE "messaging".history h SET outcome = p_outcome, finished_at = clock_timestamp()
  WHERE h.id = ANY (p_ids) AND h.attempts IS NULL;
END $$;

COMMENT ON FUNCTION messaging.end_sending(p_ids bigint[], p_outcome text) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.end_turns(p_consumer integer, p_turns messaging.group_turn[], p_found bytea[], p_taken integer, p_is_served boolean, p_interval interval) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_sort TO 'off'
    SET enable_bitmapscan TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  c_now    CONSTANT timestamptz := clock_timestamp();
  c_floor  CONSTANT timestamptz := "messaging".scan_floor();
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
  INSERT INTO "messaging".group_turn (at, rules, name, since)
  SELECT greatest(d.next_at, CASE WHEN t.name = ANY (c_served) THEN c_now
      WHEN t.name = ANY (p_found) OR t.ordinality > c_last THEN t.at
      WHEN d.next_at <= now() THEN c_now + interval '500 ms' END), t.rules, t.name, d.since
  FROM unnest(p_turns) WITH ORDINALITY t, LATERAL (
    SELECT min(x.next_at) AS since, greatest(min(x.next_at),
      (SELECT g.free_at FROM "messaging".group_limit g WHERE g.consumer = p_consumer AND g.name = t.name)) AS next_at
    FROM unnest('{urgent, retry, awaited, delayed, replay}'::text[]) l (lane), LATERAL (
      SELECT p.next_at FROM "messaging".parked p
      WHERE p.rules = t.rules AND p.group_name = t.name AND p.state = 'waiting' AND p.lane = l.lane AND
        p.next_at >= c_floor AND p.token NOT IN (SELECT unnest(c_taken))
      ORDER BY p.next_at LIMIT 1) x
    HAVING count(*) > 0) d;
END $$;

COMMENT ON FUNCTION messaging.end_turns(p_consumer integer, p_turns messaging.group_turn[], p_found bytea[], p_taken integer, p_is_served boolean, p_interval interval) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.enter_lineage(p_since timestamp with time zone, p_contact timestamp with time zone, OUT refused text, OUT kinship text, OUT must_be_whole boolean, OUT since timestamp with time zone) RETURNS record
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  l "messaging".lineage;
  s CONSTANT record := "messaging".server_identity();
BEGIN
  SELECT * INTO l FROM "messaging".lineage;
  kinship := "messaging".kinship();
  must_be_whole := kinship = 'logical';
  refused := CASE
    WHEN kinship = 'unused' OR s.system IS NULL THEN NULL
    WHEN kinship <> 'physical' AND l.since < p_since THEN 'another database has taken the place of this one'
    WHEN kinship = 'same' THEN NULL
    WHEN p_since IS NULL THEN 'the database is a copy, or was moved, and this daemon has not worked in the original'
    WHEN kinship = 'physical' THEN NULL
    WHEN EXISTS (SELECT FROM "messaging".daemon d WHERE d.seen_at > p_contact + interval '1 hour')
      THEN 'the database is a copy, or was moved, and this daemon has not worked in the original recently'
    ELSE 'the database is a copy of "' || "messaging".living_original() || '", which still takes writes' END;
  IF refused IS NULL AND kinship <> 'same' THEN
    PERFORM "messaging".take_over(p_since);
  ELSIF refused IS NULL AND (l.database_name <> s.database_name OR l.system IS NULL AND s.system IS NOT NULL) THEN
    UPDATE "messaging".lineage x SET (system, timeline, port, database, database_name, relation) =
      (s.system, s.timeline, s.port, s.database, s.database_name, s.relation);
  END IF;
  since := (SELECT x.since FROM "messaging".lineage x);
END $$;

COMMENT ON FUNCTION messaging.enter_lineage(p_since timestamp with time zone, p_contact timestamp with time zone, OUT refused text, OUT kinship text, OUT must_be_whole boolean, OUT since timestamp with time zone) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.entity_lease_key(p_entity bytea) RETURNS bytea
    LANGUAGE sql IMMUTABLE STRICT
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$ SELECT '\xff'::bytea || sha256(p_entity) $$;

COMMENT ON FUNCTION messaging.entity_lease_key(p_entity bytea) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.erase(p_selection jsonb, p_is_dry boolean, p_reason text DEFAULT NULL::text, OUT history bigint, OUT parked bigint, OUT unhandled bigint, OUT results bigint, OUT outbox bigint, OUT refused text, OUT next jsonb, OUT unconfirmed bigint, OUT failed text, OUT counted text) RETURNS record
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  c_step    CONSTANT integer := 200;
  v_rows    "messaging".timeline_view[];
  v_history bigint[];
  v_results tid[];
  v_refused text;
  v_failed  text;
  v_delayed jsonb; -- Has the record of each delayed message that was found without it.
  r         record;
BEGIN
  PERFORM FROM "messaging".replay x WHERE NOT p_is_dry ORDER BY x.id FOR NO KEY UPDATE; -- feed_replay copies content.
  v_rows := ARRAY(SELECT m FROM "messaging".select_messages(p_selection || '{"erased": false, "outbox_rows": 0}', c_step, NULL) m);
  SELECT p_selection || jsonb_build_object('before', jsonb_build_array(m.at, m.id)) INTO next
  FROM unnest(v_rows) m WHERE m.is_match ORDER BY m.at DESC, m.id DESC OFFSET c_step - 1;
  -- The record of a sent message has no content, but its routing key may have a part of it.
  v_history := ARRAY(SELECT m.id FROM unnest(v_rows) m WHERE m.kind = 'history' AND m.erased_at IS NULL UNION
    SELECT f.id FROM unnest(v_rows) m, "messaging".follow_ups(m, NULL) f WHERE f.attempts IS NULL AND f.erased_at IS NULL);
  SELECT count(*), 0, 0, 0, 0, 0 INTO history, parked, unhandled, results, outbox, unconfirmed
  FROM unnest(v_rows) m WHERE m.kind = 'history' AND m.attempts IS NOT NULL AND m.erased_at IS NULL;

  FOR r IN SELECT * FROM unnest(v_rows) m WHERE m.kind = 'parked' ORDER BY m.id LOOP
    SELECT string_agg(format('parked message %s of %s with the key %s', x.id, r.consumer, r.key), E'\n' ORDER BY x.id)
    INTO v_failed FROM "messaging".corrected_by(r.id) x
    WHERE x.id NOT IN (SELECT m.id FROM unnest(v_rows) m WHERE m.kind = 'parked') AND
      x.id NOT IN (SELECT p.id FROM "messaging".select_parked(jsonb_build_object('key', r.key) || (p_selection - 'among'), NULL) p);
    v_refused := CASE WHEN NOT p_is_dry THEN "messaging".erase_parked(r.id, p_selection ? 'values') END;
    refused := nullif(concat_ws(E'\n', refused,
      format('parked message %s of %s with the key %s: ', r.id, r.consumer, r.key) || v_refused), '');
    failed := nullif(concat_ws(E'\n', failed, CASE WHEN v_refused IS NULL THEN v_failed END), '');
    parked := parked + (v_refused IS NULL)::integer;
    unhandled := unhandled + (v_refused IS NULL AND r.state <> 'discarded')::integer;
  END LOOP;

  IF NOT p_selection ? 'in_history' THEN
    SELECT * INTO outbox, unconfirmed FROM "messaging".erase_unsent(v_rows, p_is_dry);
  END IF;
  IF refused IS NOT NULL THEN -- A follow-up is found again only while its cause has its values.
    refused := concat_ws(E'\n', refused, nullif(history, 0) || ' in the history, until that is done');
    history := 0;
    RETURN;
  ELSIF NOT p_selection ? 'in_history' THEN
    v_results := ARRAY(
      SELECT DISTINCT x.at FROM (
        SELECT h.consumer, CASE WHEN h.replay IS NULL THEN h.key ELSE "messaging".replay_key(h.replay, h.replay_of) END
        FROM "messaging".history h WHERE h.id = ANY (v_history) UNION ALL
        SELECT c.id, "messaging".key_in_form(m.key, c.key_form)
        FROM unnest(v_rows) m JOIN "messaging".consumer c ON c.name = m.consumer WHERE m.kind = 'inbox') k (consumer, key),
        LATERAL (SELECT s.ctid AS at FROM "messaging".result s WHERE s.consumer = k.consumer AND s.key = k.key OFFSET 0) x);
    results := cardinality(v_results);
  END IF;
  SELECT jsonb_object_agg(o.id, o.history) INTO v_delayed FROM "messaging".outbox_delayed o
  WHERE p_is_dry AND EXISTS (SELECT FROM unnest(v_rows) m WHERE m.kind = 'outbox_delayed') AND o.history IS NOT NULL AND
    (o.id IN (SELECT m.id FROM unnest(v_rows) m WHERE m.kind = 'outbox_delayed')) IS TRUE;
  SELECT string_agg(w.word, ' ') INTO counted FROM (
    SELECT concat(c.n - 1, coalesce('history' || CASE m.kind
      WHEN 'outbox' THEN (SELECT o.history FROM "messaging".outbox o WHERE o.id = m.id)
      WHEN 'outbox_delayed' THEN (v_delayed ->> m.id::text)::bigint END, m.kind || m.id))
    FROM unnest(v_rows) m, unnest(ARRAY[
      m.kind = 'history' AND m.attempts IS NOT NULL AND m.erased_at IS NULL, m.kind = 'parked',
      m.kind = 'parked' AND m.state <> 'discarded', false, m.state = 'outbox' AND outbox > 0]) WITH ORDINALITY c (counts, n)
    WHERE c.counts UNION ALL SELECT concat(3, t) FROM unnest(v_results) t) w (word) WHERE p_is_dry;
  IF p_is_dry OR parked + results + outbox = 0 AND v_history = '{}' THEN
    RETURN;
  END IF;

  DELETE FROM "messaging".result s WHERE s.ctid = ANY (v_results);
  PERFORM "messaging".erase_records(v_history);
  PERFORM "messaging".record_action('erase', coalesce(c.id, 0),
    p_detail => concat_ws('; ', 'rows of the timeline: ' || count(*), p_reason))
  FROM unnest(v_rows) m LEFT JOIN "messaging".consumer c ON c.name = m.consumer GROUP BY c.id;
END $$;

COMMENT ON FUNCTION messaging.erase(p_selection jsonb, p_is_dry boolean, p_reason text, OUT history bigint, OUT parked bigint, OUT unhandled bigint, OUT results bigint, OUT outbox bigint, OUT refused text, OUT next jsonb, OUT unconfirmed bigint, OUT failed text, OUT counted text) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.erase_outbox(p_selection jsonb, p_reason text DEFAULT NULL::text) RETURNS bigint
    LANGUAGE sql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$ SELECT ("messaging".erase_unrelated($1, $2)).messages $_$;

COMMENT ON FUNCTION messaging.erase_outbox(p_selection jsonb, p_reason text) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.erase_parked(p_id bigint, p_is_by_value boolean) RETURNS text
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  r        record;
  v_folded bigint[];
BEGIN
  SELECT x.consumer, x.key, x.fingerprint, x.rules, x.state, x.is_unread, x.replaces INTO r
  FROM "messaging".parked x WHERE x.id = p_id FOR UPDATE SKIP LOCKED;
  IF NOT FOUND OR NOT pg_try_advisory_xact_lock("messaging".key_lock(r.consumer, r.key)) OR EXISTS (
    SELECT FROM unnest(ARRAY[r.key, '\xfd' || int8send(p_id)]) k WHERE (
      SELECT i.until > clock_timestamp() OR i.backend IS NOT NULL FROM "messaging".in_progress i
      WHERE i.consumer = r.consumer AND i.key = k)) THEN
    RETURN 'it is running: repeat the command';
  ELSIF r.is_unread AND r.state = 'waiting' AND p_is_by_value THEN
    RETURN 'it was edited, and may have other values now: repeat the command when a daemon has read it, or discard it first';
  END IF;
  v_folded := CASE WHEN r.replaces > 0 THEN "messaging".folded_into(p_id) END;
  PERFORM "messaging".stop_parked(array_agg(x.id), 'failed', 'superseded', 'its newer content was erased')
  FROM "messaging".corrected_by(p_id) x;
  PERFORM "messaging".stop_parked(ARRAY[p_id], 'discarded'); -- Else its variants would be treated as done.
  PERFORM "messaging".delete_parked(ARRAY[p_id]);
  PERFORM "messaging".postpone_parked(ARRAY[x.id], greatest(x.next_at, clock_timestamp() + (100 + r.replaces) * interval '50 ms'))
  FROM "messaging".parked x WHERE x.id = ANY (v_folded);
  IF r.key IS NOT NULL AND r.state <> 'mismatch' AND "messaging".newest_of_key(r.consumer, r.key) IS NULL THEN
    DELETE FROM "messaging".in_progress i WHERE i.consumer = r.consumer AND i.key = r.key;
    INSERT INTO "messaging".inbox (consumer, key, fingerprint)
    SELECT r.consumer, r.key, "messaging".plain_fingerprint(r.fingerprint) WHERE r.rules = 0 OR "messaging".is_by_inbox(r.rules)
    ON CONFLICT (consumer, key) DO NOTHING;
  END IF;
  PERFORM "messaging".record_action('erase', r.consumer, r.key, p_id, 'it was ' || r.state);
  RETURN NULL;
END $$;

COMMENT ON FUNCTION messaging.erase_parked(p_id bigint, p_is_by_value boolean) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.erase_records(p_ids bigint[]) RETURNS void
    LANGUAGE sql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
  UPDATE "messaging".history h
  SET erased_at = clock_timestamp(), message_id = NULL, entity = NULL, group_name = NULL, routing_key = NULL,
    properties = NULL, body = NULL, terms = ARRAY(SELECT t FROM unnest(h.terms) t WHERE starts_with(t, ':'))
  WHERE h.id = ANY (p_ids) AND h.erased_at IS NULL
$$;

COMMENT ON FUNCTION messaging.erase_records(p_ids bigint[]) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.erase_steps(p_selection jsonb) RETURNS SETOF jsonb
    LANGUAGE sql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET jit TO 'off'
    AS $$
  SELECT p_selection || jsonb_build_object('among', jsonb_build_object(
    'history', coalesce(array_agg(n.id) FILTER (WHERE NOT n.is_parked), '{}')::text,
    'parked', coalesce(array_agg(n.id) FILTER (WHERE n.is_parked), '{}')::text))
  FROM (
    SELECT m.*, (row_number() OVER (ORDER BY m.at DESC, m.id DESC) - 1) / 200 AS step FROM (
      SELECT h.id, h.at, false AS is_parked FROM "messaging".select_history(p_selection || '{"erased": false}', NULL) h UNION ALL
      SELECT p.id, p.at, true FROM "messaging".select_parked(p_selection, NULL) p WHERE NOT p_selection ?| '{id, in_history}') m) n
  GROUP BY n.step ORDER BY n.step
$$;

COMMENT ON FUNCTION messaging.erase_steps(p_selection jsonb) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.erase_unrelated(p_selection jsonb, p_reason text, OUT messages bigint, OUT unconfirmed bigint) RETURNS record
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET jit TO 'off'
    AS $$
BEGIN
  SELECT * INTO messages, unconfirmed
  FROM "messaging".erase_unsent(ARRAY(SELECT o FROM "messaging".select_outbox(p_selection, NULL, '{}') o), false);
  PERFORM "messaging".record_action('erase', 0, p_detail => concat_ws('; ', 'outbox messages: ' || messages, p_reason))
  WHERE messages > 0;
END $$;

COMMENT ON FUNCTION messaging.erase_unrelated(p_selection jsonb, p_reason text, OUT messages bigint, OUT unconfirmed bigint) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.erase_unsent(p_rows messaging.timeline_view[], p_is_dry boolean, OUT messages bigint, OUT unconfirmed bigint) RETURNS record
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $_$
DECLARE
  c_records CONSTANT bigint[] := ARRAY(SELECT m.id FROM unnest(p_rows) m WHERE m.kind = 'history' AND m.state = 'outbox');
  v_table   text;
  r         record;
BEGIN
  SELECT 0, 0 INTO messages, unconfirmed;
  FOREACH v_table IN ARRAY '{outbox_delayed, outbox}'::text[] LOOP -- Messages move in this direction.
    FOR r IN EXECUTE format($sql$
      WITH o AS (%s FROM "messaging".%I x WHERE x.history = ANY ($1) OR x.id = ANY ($2) %s)
      SELECT $3 AND (EXISTS (SELECT FROM "messaging".outbox_lease l WHERE l.broker = o.broker) OR
        to_jsonb(o) ->> 'error' LIKE 'no confirm%%') AS may_be_sent, count(*), array_agg(o.history) AS records
      FROM o GROUP BY 1 $sql$,
      CASE WHEN p_is_dry THEN 'SELECT *' ELSE 'DELETE' END, v_table, CASE WHEN NOT p_is_dry THEN 'RETURNING *' END)
      USING c_records, ARRAY(SELECT m.id FROM unnest(p_rows) m WHERE m.kind = v_table), v_table = 'outbox'
    LOOP
      messages := messages + r.count;
      unconfirmed := unconfirmed + r.count * r.may_be_sent::integer;
      PERFORM "messaging".end_sending(r.records, CASE WHEN r.may_be_sent THEN 'unconfirmed' ELSE 'cancelled' END),
        "messaging".erase_records(r.records) WHERE NOT p_is_dry;
    END LOOP;
  END LOOP;
END $_$;

COMMENT ON FUNCTION messaging.erase_unsent(p_rows messaging.timeline_view[], p_is_dry boolean, OUT messages bigint, OUT unconfirmed bigint) IS 'internal: it may change or disappear in any release';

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

COMMENT ON FUNCTION messaging.error_pattern(p_detail text) IS 'returns an error text without the values that differ between messages';

CREATE FUNCTION messaging.escaped_pattern(p_text text) RETURNS text
    LANGUAGE sql STABLE STRICT
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  SELECT string_agg(format('(?:%s|%s%s)', regexp_replace(encode(u.bytes, 'escape'), '[^0-9A-Za-z]', '\\\&', 'g'),
    (SELECT string_agg('\\+u' || format('(?:%s|%s)', x, upper(x)), '')
     FROM unnest(CASE WHEN u.code < 65536 THEN ARRAY[u.code] ELSE ARRAY[55232 + (u.code >> 10), 56320 + (u.code & 1023)] END) n,
       lpad(to_hex(n), 4, '0') x),
    '|\\+' || substr('"/\btnfr', nullif(strpos(E'"/\\\b\t\n\f\r', c.c), 0), 1) || CASE c.c WHEN '\' THEN '\' ELSE '' END), ''
    ORDER BY c.n)
  FROM regexp_split_to_table(p_text, '') WITH ORDINALITY c (c, n), LATERAL (
    SELECT b AS bytes, CASE length(b) WHEN 1 THEN get_byte(b, 0) ELSE (
      SELECT sum((get_byte(b, i) & CASE i WHEN 0 THEN 127 >> length(b) ELSE 63 END) << 6 * (length(b) - 1 - i))::integer
      FROM generate_series(0, length(b) - 1) i) END AS code
    FROM convert_to(c.c, 'UTF8') b) u
$$;

COMMENT ON FUNCTION messaging.escaped_pattern(p_text text) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.extend_job(p_token bigint, p_lease_ms bigint) RETURNS void
    LANGUAGE sql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  INSERT INTO "messaging".commit_mark (token, number, at) VALUES (p_token, 0, clock_timestamp() + p_lease_ms * interval '1 ms')
  ON CONFLICT (token, number) DO UPDATE SET at = excluded.at
$$;

COMMENT ON FUNCTION messaging.extend_job(p_token bigint, p_lease_ms bigint) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.fail_outbox(p_ids bigint[], p_errors bytea[]) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_sort TO 'off'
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

COMMENT ON FUNCTION messaging.fail_outbox(p_ids bigint[], p_errors bytea[]) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.feed_replay(p_replay integer) RETURNS void
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_sort TO 'off'
    AS $$
DECLARE
  c_ahead    CONSTANT interval := '3 s';
  c_rows     CONSTANT integer := 5000;
  c_bytes    CONSTANT bigint := 64 * 1024 * 1024;
  c_failures CONSTANT integer := 100;
  c_unknown  CONSTANT bytea := "messaging".replay_key(p_replay, 0);
  r          "messaging".replay;
  m          "messaging".parked;
  v_rows     "messaging".parked[] := '{}';
  v_room     integer;
  v_bytes    bigint;
  v_ids      bigint[];
  v_shared   bytea;
BEGIN
  SELECT * INTO r FROM "messaging".replay x WHERE x.id = p_replay AND x.stopped_at IS NULL AND
    (clock_timestamp() - x.fed_at BETWEEN '0' AND '200 ms') IS NOT TRUE FOR NO KEY UPDATE SKIP LOCKED;
  SELECT v.failed, v.remaining INTO v_room, v_bytes FROM "messaging".replay_view v WHERE v.id = r.id;
  IF NOT FOUND OR v_bytes = 0 THEN
    RETURN;
  ELSIF v_room >= r.known_failures + c_failures THEN
    PERFORM "messaging".stop_replay(p_replay);
    RETURN;
  END IF;
  r.next_at := greatest(r.next_at, clock_timestamp());
  SELECT CASE WHEN r.next_at > clock_timestamp() + c_ahead THEN 0
      ELSE least(ceil(date_part('epoch', c_ahead) / date_part('epoch', r.spacing)), c_rows) - count(*) END,
    c_bytes - coalesce(sum(q.body_size), 0)
  INTO v_room, v_bytes FROM "messaging".replay_queue(p_replay) q;
  v_ids := ARRAY(
    SELECT n.id FROM (
      SELECT i.history AS id, sum((SELECT length(h.body) FROM "messaging".history h WHERE h.id = i.history))
        OVER (ORDER BY i.history ROWS BETWEEN UNBOUNDED PRECEDING AND 1 PRECEDING) AS before
      FROM (SELECT x.history FROM "messaging".replay_item x WHERE x.replay = p_replay ORDER BY 1 LIMIT greatest(v_room, 0)) i) n
    WHERE coalesce(n.before, 0) < v_bytes);
  DELETE FROM "messaging".replay_item i WHERE i.replay = p_replay AND i.history = ANY (v_ids);
  SELECT r.consumer, 'replay', 'replay', '', p_replay INTO m.consumer, m.reason, m.lane, m.fingerprint, m.replay;
  SELECT p.entity INTO v_shared FROM "messaging".parked p
  WHERE p.consumer = r.consumer AND p.entity = c_unknown AND p.state NOT IN ('mismatch', 'discarded') AND p.replaced_by IS NULL ORDER BY p.place LIMIT 1;
  FOR m.queue, m.exchange, m.routing_key, m.properties, m.body, m.entity, m.entry, m.route, m.rules, m.group_name, m.terms,
    m.replay_of, m.original_key IN
    WITH rules AS MATERIALIZED (
      SELECT u.id, c.queue, nullif(u.entry, c.name) AS entry, u.definition ? 'group' AS has_groups,
        u.definition ? 'version' AS has_versions, (
        SELECT CASE WHEN n.definition - '{routes, max_bytes}'::text[] = u.definition - '{routes, max_bytes}'::text[] AND
          n.definition -> 'routes' ?& ARRAY(SELECT jsonb_object_keys(u.definition -> 'routes')) THEN n.id ELSE u.id END
        FROM "messaging".rules n WHERE n.consumer = u.consumer AND n.entry = u.entry ORDER BY n.since DESC LIMIT 1) AS newest
      FROM "messaging".rules u JOIN "messaging".consumer c ON c.id = u.consumer WHERE c.id = r.consumer)
    SELECT u.queue, h.exchange, h.routing_key, h.properties, h.body,
      CASE WHEN NOT u.has_versions THEN h.entity
        WHEN r.runs_stale THEN coalesce(h.entity, CASE WHEN u.has_groups THEN c_unknown END) END,
      u.entry, h.route, u.newest, CASE WHEN u.has_groups THEN coalesce(h.group_name, '') END,
      ARRAY(SELECT t FROM unnest(h.terms) t WHERE split_part(t, '=', 1) NOT IN (':build', ':version')), h.id, h.key
    FROM (
      SELECT * FROM "messaging".history x
      WHERE x.id = ANY (v_ids) AND x.erased_at IS NULL AND x.is_withdrawn IS NOT TRUE ORDER BY x.id) h,
      LATERAL (SELECT * FROM rules x WHERE x.id = h.rules OFFSET 0) u
  LOOP
    m.entity := coalesce(v_shared, m.entity);
    v_shared := CASE m.entity WHEN c_unknown THEN c_unknown END;
    m.key := "messaging".replay_key(p_replay, m.replay_of);
    m.next_at := r.next_at;
    m.parked_at := r.next_at;
    r.next_at := r.next_at + r.spacing;
    v_rows := v_rows || m;
  END LOOP;
  PERFORM "messaging".insert_parked(v_rows);
  UPDATE "messaging".replay x SET next_at = r.next_at, fed_at = clock_timestamp(), unparked = x.unparked - cardinality(v_ids)
  WHERE x.id = p_replay;
END $$;

COMMENT ON FUNCTION messaging.feed_replay(p_replay integer) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.find_job(p_name text, p_key text, OUT consumer integer, OUT key bytea, OUT is_outside_call boolean) RETURNS record
    LANGUAGE plpgsql STABLE SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
BEGIN
  SELECT c.id, "messaging".key_of(p_key) INTO consumer, key FROM "messaging".consumer c WHERE c.name = p_name;
  is_outside_call := EXISTS (
    SELECT FROM "messaging".in_progress x WHERE x.consumer = find_job.consumer AND x.key = find_job.key AND x.kind = 'call');
END $$;

COMMENT ON FUNCTION messaging.find_job(p_name text, p_key text, OUT consumer integer, OUT key bytea, OUT is_outside_call boolean) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.find_lacking(p_name text, p_keys bytea[], p_fingerprints bytea[], p_routes bytea[], p_properties bytea[], p_sizes bigint[], p_ats bigint[], p_are_duplicates bigint[], p_exchanges bytea[], p_routing_keys bytea[], p_bodies bytea[]) RETURNS TABLE(n bigint, verdict text)
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  c_consumer  CONSTANT integer := (SELECT c.id FROM "messaging".consumer c WHERE c.name = p_name);
  c_gaps      CONSTANT integer[] := ARRAY(SELECT g.id FROM "messaging".gap g WHERE g.resolved_at IS NULL);
  c_knows_all CONSTANT boolean := (
    SELECT bool_and(g.is_settled AND g.has_all_calls) FROM "messaging".gap g WHERE g.id = ANY (c_gaps));
BEGIN
  RETURN QUERY WITH lacking AS MATERIALIZED (
    SELECT t.o, t.key, t.route, t.is_duplicate, 'epoch'::timestamptz + t.at_us * interval '1 us' AS at
    FROM unnest(p_keys, p_fingerprints, p_routes, p_properties, p_sizes, p_ats, p_are_duplicates, p_exchanges, p_routing_keys,
        p_bodies)
      WITH ORDINALITY t (key, fingerprint, route, properties, size, at_us, is_duplicate, exchange, routing_key, body, o)
    WHERE CASE WHEN t.key = '' THEN NOT EXISTS (
        SELECT FROM "messaging".parked p
        WHERE p.consumer = c_consumer AND p.rules >= 0 AND p.key IS NULL AND
          p.properties = t.properties AND p.body_size = t.size AND
          p.parked_at - ('epoch'::timestamptz + t.at_us * interval '1 us') BETWEEN '-1 second' AND '0')
      ELSE (SELECT "messaging".fingerprints_differ(i.fingerprint, t.fingerprint) FROM "messaging".inbox i
          WHERE i.consumer = c_consumer AND i.key = t.key) IS NOT FALSE AND (
        SELECT true FROM "messaging".parked p
        WHERE p.consumer = c_consumer AND p.key = t.key AND NOT "messaging".fingerprints_differ(p.fingerprint, t.fingerprint) AND (
          p.parked_at > 'epoch'::timestamptz + t.at_us * interval '1 us' OR
          "messaging".message_digest(p.exchange, p.routing_key, p.properties, "messaging".parked_body(p.id)) =
            "messaging".message_digest(t.exchange, t.routing_key, t.properties, t.body))
        LIMIT 1) IS NULL END),
  forgotten AS MATERIALIZED (
    SELECT a.key, a.at FROM "messaging".action a
    WHERE a.action = 'forget' AND a.consumer = c_consumer AND a.at > (SELECT min(l.at) FROM lacking l)),
  prevented AS MATERIALIZED (
    SELECT a.key FROM "messaging".action a
    WHERE a.action = 'lost' AND a.consumer = c_consumer AND a.key IS NOT NULL AND a.at > (SELECT min(l.at) FROM lacking l) AND
      "messaging".is_preventive(split_part(a.detail, ' ', 1)))
  SELECT l.o, CASE
    WHEN l.key = '' OR l.key IN (SELECT x.key FROM prevented x) OR l.is_duplicate = 1 AND (
      SELECT true FROM "messaging".gap_key k WHERE k.gap = ANY (c_gaps) AND k.consumer = p_name AND k.key = l.key LIMIT 1) IS NULL
      THEN 'failed'
    WHEN "messaging".outside_of(c_consumer, convert_from(l.route, 'UTF8')) IN ('call', 'program') AND (c_knows_all IS NOT TRUE OR (
      SELECT i.effect = 'unknown' FROM "messaging".in_progress i WHERE i.consumer = c_consumer AND i.key = l.key))
      THEN 'unresolved'
    ELSE 'run' END
  FROM lacking l WHERE NOT EXISTS (SELECT FROM forgotten f WHERE f.key = l.key AND f.at > l.at) ORDER BY l.o;
END $$;

COMMENT ON FUNCTION messaging.find_lacking(p_name text, p_keys bytea[], p_fingerprints bytea[], p_routes bytea[], p_properties bytea[], p_sizes bigint[], p_ats bigint[], p_are_duplicates bigint[], p_exchanges bytea[], p_routing_keys bytea[], p_bodies bytea[]) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.find_lineage(p_daemon bigint, OUT refused text, OUT id bigint, OUT incarnation bigint, OUT covered bigint, OUT is_known boolean) RETURNS record
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  IF NOT pg_try_advisory_xact_lock('"messaging".lineage'::regclass::integer, 0) THEN
    RETURN;
  END IF;
  PERFORM set_config('idle_in_transaction_session_timeout', '10s', true); -- All logins wait for this one.
  refused := coalesce('the database is not complete: ' || "messaging".why_incomplete("messaging".kinship() = 'logical') ||
    '; unless a restore is running, see inboxctl doctor', "messaging".why_read_only());
  id := "messaging".lineage_id();
  incarnation := "messaging".incarnation();
  SELECT d.tick, d.incarnation = find_lineage.incarnation AND d.seen_at > now() - interval '1 day' INTO covered, is_known
  FROM "messaging".daemon d WHERE d.id = p_daemon;
END $$;

COMMENT ON FUNCTION messaging.find_lineage(p_daemon bigint, OUT refused text, OUT id bigint, OUT incarnation bigint, OUT covered bigint, OUT is_known boolean) IS 'internal: it may change or disappear in any release';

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

COMMENT ON FUNCTION messaging.fingerprint_parts(p_stored bytea, OUT rule bytea, OUT hash bytea, OUT content bytea, OUT is_decoded boolean, OUT kind bytea) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.fingerprint_rules(p_consumer integer) RETURNS SETOF text
    LANGUAGE sql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  SELECT DISTINCT route.value ->> 'fingerprint'
  FROM "messaging".consumer c JOIN "messaging".rules r ON r.consumer = c.id, jsonb_each(r.definition -> 'routes') route
  WHERE c.id = p_consumer AND c.rekeyed_at IS NOT NULL
$$;

COMMENT ON FUNCTION messaging.fingerprint_rules(p_consumer integer) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.fingerprints_differ(a bytea, b bytea) RETURNS boolean
    LANGUAGE sql IMMUTABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  SELECT CASE WHEN a = b THEN false WHEN a <> b THEN (
    SELECT (substr(x.kind, 1, 1) = substr(y.kind, 1, 1) AND x.kind <> y.kind OR
      x.rule = y.rule AND x.hash <> y.hash AND NOT ((x.is_decoded OR y.is_decoded) AND x.content = y.content)) IS TRUE
    FROM "messaging".fingerprint_parts(a) x, "messaging".fingerprint_parts(b) y) END
$$;

COMMENT ON FUNCTION messaging.fingerprints_differ(a bytea, b bytea) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.finish_claimed(p_ids bigint[]) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  PERFORM "messaging".delete_parked(p_ids);
END $$;

COMMENT ON FUNCTION messaging.finish_claimed(p_ids bigint[]) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.finish_delivery(p_consumer integer, p_key bytea, p_token bigint, p_lock bigint) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
BEGIN
  IF NOT pg_try_advisory_xact_lock(p_lock) THEN
    RETURN false;
  ELSIF EXISTS (SELECT FROM "messaging".inbox x WHERE x.consumer = p_consumer AND x.key = p_key) OR
    EXISTS (SELECT FROM "messaging".parked x WHERE x.consumer = p_consumer AND x.key = p_key) THEN
    RETURN false;
  END IF;
  RETURN "messaging".finish_job(p_consumer, p_key, p_token, true);
END $$;

COMMENT ON FUNCTION messaging.finish_delivery(p_consumer integer, p_key bytea, p_token bigint, p_lock bigint) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.finish_folded(p_ids bigint[], p_key bytea, p_traits jsonb) RETURNS SETOF bytea
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_bitmapscan TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$
DECLARE
  v_ids bigint[];
BEGIN
  WITH RECURSIVE tree AS (
    SELECT unnest(p_ids) AS id, 1 AS replaces UNION ALL
    SELECT p.id, p.replaces FROM tree t, LATERAL (
      SELECT x.id, x.replaces FROM "messaging".parked x WHERE x.replaced_by = t.id FOR UPDATE) p WHERE t.replaces > 0),
  folded AS MATERIALIZED (
    SELECT p.* FROM tree t, LATERAL (
      SELECT x.id, x.consumer, x.key, x.fingerprint FROM "messaging".parked x
      WHERE x.id = t.id AND x.debounce_until IS NOT NULL AND (x.key = p_key) IS NOT TRUE OFFSET 0) p WHERE t.id <> ALL (p_ids)),
  committed AS (
    INSERT INTO "messaging".inbox (consumer, key, fingerprint)
    SELECT DISTINCT ON (f.key) f.consumer, f.key, "messaging".plain_fingerprint(f.fingerprint) FROM folded f
    WHERE f.key IS NOT NULL ORDER BY f.key, f.id DESC ON CONFLICT (consumer, key) DO NOTHING RETURNING key, fingerprint)
  SELECT array_agg(f.id ORDER BY f.id) INTO v_ids FROM folded f
  WHERE f.key IS NULL OR (f.key, "messaging".plain_fingerprint(f.fingerprint)) IN (TABLE committed);
  PERFORM "messaging".record_superseded(v_ids, p_traits) WHERE p_traits @? '$.*.keep ? (@ > 0)';
  RETURN QUERY SELECT coalesce((SELECT x.key FROM "messaging".parked x WHERE x.id = t.id), '') FROM unnest(v_ids) t (id);
  PERFORM "messaging".delete_parked(v_ids);
END $_$;

COMMENT ON FUNCTION messaging.finish_folded(p_ids bigint[], p_key bytea, p_traits jsonb) IS 'internal: it may change or disappear in any release';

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
  WHERE x.consumer = p_consumer AND x.key = p_key AND x.kind <> 'call' AND CASE
    WHEN p_token IS NOT NULL THEN x.token = p_token AND x.effect = 'none'
    ELSE x.backend IS NULL AND NOT EXISTS (SELECT FROM "messaging".parked p WHERE p.consumer = p_consumer AND p.key = p_key) END
  FOR UPDATE;
  IF NOT FOUND THEN
    RETURN false;
  END IF;
  INSERT INTO "messaging".inbox (consumer, key, fingerprint) SELECT p_consumer, p_key, r.fingerprint WHERE p_is_done
  ON CONFLICT (consumer, key) DO NOTHING;
  PERFORM "messaging".complete_leases(p_consumer, ARRAY[p_key], '{}');
  PERFORM "messaging".record_action('resolve', p_consumer, p_key, NULL, CASE WHEN p_is_done THEN 'done' ELSE 'again' END)
  WHERE p_token IS NULL;
  RETURN true;
END $$;

COMMENT ON FUNCTION messaging.finish_job(p_consumer integer, p_key bytea, p_token bigint, p_is_done boolean) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.finish_parked(p_id bigint, p_token bigint) RETURNS SETOF bigint
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  RETURN QUERY SELECT f.id FROM "messaging".finish_row(p_id, p_token, NULL) f WHERE f.id IS NOT NULL;
END $$;

COMMENT ON FUNCTION messaging.finish_parked(p_id bigint, p_token bigint) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.finish_row(p_id bigint, p_token bigint, p_traits jsonb) RETURNS TABLE(id bigint, superseded bytea)
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  r record;
  v record;
BEGIN
  SELECT x.consumer, CASE WHEN NOT (x.is_unread OR x.stands_alone) THEN x.key END AS key, x.fingerprint, x.rules, x.replaces
  INTO r FROM "messaging".parked x WHERE x.id = p_id AND x.state || '' = 'waiting' AND x.token = p_token AND
    pg_try_advisory_xact_lock("messaging".key_lock(x.consumer, x.key)) IS NOT FALSE;
  IF NOT FOUND THEN
    RETURN;
  END IF;
  SELECT array_agg(x.id) AS ids, bool_or(x.replaces > 0) AS replaces,
    array_agg(x.id) FILTER (WHERE "messaging".plain_fingerprint(x.fingerprint) = "messaging".plain_fingerprint(r.fingerprint) AND
      (nullif(x.rules, 0) = r.rules OR NOT "messaging".has_old_key(x.consumer, x.key, x.parked_at))) AS copies
  INTO v FROM "messaging".parked x WHERE x.consumer = r.consumer AND x.key = r.key AND x.id <> p_id AND
    x.state || '' <> 'discarded' AND NOT (x.is_unread OR x.stands_alone);
  IF r.replaces > 0 OR v.replaces THEN
    PERFORM FROM "messaging".parked x WHERE x.id = p_id AND x.token = p_token FOR UPDATE;
    RETURN QUERY SELECT NULL::bigint, f FROM "messaging".finish_folded(p_id || v.ids, r.key,
      coalesce(p_traits, (SELECT u.traits FROM "messaging".rules u WHERE u.id = r.rules))) f WHERE FOUND;
  END IF;
  RETURN QUERY SELECT d, NULL::bytea FROM "messaging".delete_parked(ARRAY[p_id], p_token) d;
  IF FOUND AND v.ids IS NOT NULL THEN
    RETURN QUERY SELECT d, NULL::bytea FROM "messaging".delete_parked(ARRAY(
      SELECT x.id FROM "messaging".parked x WHERE x.id = ANY (v.copies) AND x.state || '' <> 'discarded' FOR UPDATE)) d;
    -- Other variants are mismatches now.  They become due, because a delay would hide that and block their entity.
    PERFORM "messaging".postpone_parked(array_agg(x.id), clock_timestamp()) FROM "messaging".parked x
    WHERE x.id = ANY (v.ids) AND x.next_at > clock_timestamp() AND x.rules + 0 = r.rules AND "messaging".is_by_inbox(x.rules);
  END IF;
END $$;

COMMENT ON FUNCTION messaging.finish_row(p_id bigint, p_token bigint, p_traits jsonb) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.floor_at(p_at timestamp with time zone) RETURNS bigint
    LANGUAGE sql STABLE
    RETURN CASE WHEN (p_at > '2000-01-01 00:00:00+00'::timestamp with time zone) THEN (floor((EXTRACT(epoch FROM p_at) * (1000)::numeric)) - (1)::numeric) ELSE (1)::numeric END;

COMMENT ON FUNCTION messaging.floor_at(p_at timestamp with time zone) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.fold_entity(r messaging.parked) RETURNS bigint
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_sort TO 'off'
    SET enable_bitmapscan TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  c_most  CONSTANT integer := 10000;
  c_now   CONSTANT timestamptz := clock_timestamp();
  c_taken CONSTANT bigint[] := "messaging".tokens_in_batches(r.consumer);
  c_most_ties  CONSTANT integer := 100; -- Each of them reads the others again.
  c_first_wins CONSTANT boolean := (
    SELECT u.definition -> 'routes' -> coalesce(r.route, '#') ->> 'debounce' = 'first' FROM "messaging".rules u
    WHERE u.id = r.rules);
  n       record;
  w       record;
  v_ids   bigint[] := '{}';
  v_ties  bigint[] := '{}';
  v_older bigint[] := '{}'; -- These rows have the newer variants v_newer.  They never win, and join the series only with those.
  v_newer bigint[] := '{}';
  v_count integer := 0;
  v_is_full boolean := false;
  v_quiet timestamptz;
  v_until timestamptz;
BEGIN
  FOR n IN
    SELECT p.id, p.place, p.version, p.replaces, p.next_at, p.debounce_until,
      p.run_token IS NULL AND p.last_outcome = 'none' AS is_new,
      CASE WHEN NOT p.is_released THEN p.not_before END AS not_before, (
        SELECT "messaging".newer_content(p.id) FROM "messaging".parked o
        WHERE o.consumer = p.consumer AND o.key = p.key AND o.id + 0 > p.id
        LIMIT 1) AS newer,
      CASE WHEN p.debounce_until IS NOT NULL AND p.state <> 'unresolved' AND p.rules = r.rules AND
        p.route IS NOT DISTINCT FROM r.route AND (p.token = p.run_token AND p.next_at > c_now) IS NOT TRUE AND
        p.token <> ALL (c_taken) AND
        (SELECT true FROM "messaging".in_progress i WHERE i.consumer = p.consumer AND i.key = p.key) IS NULL AND
        (SELECT true FROM "messaging".inbox i WHERE i.consumer = p.consumer AND i.key = p.key) IS NULL
      THEN (SELECT true FROM "messaging".parked l WHERE l.ctid = p.ctid FOR UPDATE SKIP LOCKED) IS NOT NULL END AS is_locked
    FROM "messaging".parked p WHERE p.consumer = r.consumer AND p.entity = r.entity AND p.state NOT IN ('mismatch', 'discarded') AND p.replaced_by IS NULL ORDER BY p.place
  LOOP
    EXIT WHEN n.is_locked IS NOT TRUE OR v_is_full;
    v_count := v_count + 1 + n.replaces;
    v_is_full := v_count >= c_most AND n.is_new; -- A failed message can always be superseded.
    IF c_first_wins AND v_ids <> '{}' AND n.newer IS NULL THEN
      IF w.is_new AND "messaging".compare_versions(n.version, w.version) = 0 THEN
        v_ties := v_ties || n.id;
        EXIT WHEN cardinality(v_ties) = c_most_ties;
        CONTINUE;
      END IF;
    END IF;
    IF n.is_new THEN
      v_quiet := greatest(v_quiet, nullif(n.next_at, n.not_before));
      v_until := least(v_until, n.debounce_until);
    END IF;
    IF n.newer IS NOT NULL THEN
      v_older := v_older || n.id;
      v_newer := v_newer || n.newer;
      CONTINUE;
    ELSIF v_ids = '{}' THEN
      w := n;
    ELSIF ("messaging".compare_versions(n.version, w.version), n.place, n.id) > (0, w.place, w.id) THEN
      w := n;
      IF v_ties <> '{}' THEN
        SELECT v_ids || v_ties, '{}' INTO v_ids, v_ties;
      END IF;
    END IF;
    v_ids := v_ids || n.id;
  END LOOP;
  v_ids := v_ids || ARRAY(SELECT t.id FROM unnest(v_older, v_newer) t (id, newer) WHERE t.newer IN (SELECT unnest(v_ids)));
  IF r.id <> ALL (v_ids) THEN
    RETURN NULL;
  END IF;
  v_quiet := CASE WHEN v_count >= c_most OR r.lane = 'urgent' THEN r.next_at
    ELSE least(greatest(v_quiet, r.next_at), v_until) END;
  PERFORM "messaging".replace_parked(array_remove(v_ids, w.id), w.id, CASE WHEN w.is_new THEN greatest(v_quiet, w.not_before) END);
  IF NOT n.is_locked THEN -- Another worker looks at a newer message just now.
    PERFORM "messaging".postpone_parked(ARRAY[w.id], greatest(p.next_at, c_now + random() * interval '50 ms' + '10 ms'))
    FROM "messaging".parked p WHERE p.id = w.id AND p.next_at IS NOT NULL;
  END IF;
  RETURN w.id;
END $$;

COMMENT ON FUNCTION messaging.fold_entity(r messaging.parked) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.folded_into(p_id bigint) RETURNS bigint[]
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
BEGIN
  RETURN ARRAY(
    SELECT x.id FROM "messaging".parked w, "messaging".contents_up_to(p_id) c, LATERAL (
      SELECT l.id, l.key FROM "messaging".parked l WHERE l.replaced_by = c.id OFFSET 0) x
    WHERE w.id = p_id AND w.replaces > 0 AND (x.key = w.key) IS NOT TRUE);
END $$;

COMMENT ON FUNCTION messaging.folded_into(p_id bigint) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.follow_ups(p_cause messaging.timeline_view, p_most bigint) RETURNS SETOF messaging.timeline_view
    LANGUAGE plpgsql STABLE ROWS 3
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  c_own   CONSTANT text := "messaging".term(':of', p_cause.uid);
  c_terms CONSTANT text[] := array_remove(ARRAY[c_own, "messaging".term(':cause', p_cause.key)], NULL);
BEGIN
  RETURN QUERY SELECT v.* FROM (
    SELECT 'parked' AS kind, p.id, p.parked_at AS at, p.terms FROM "messaging".parked p WHERE p.terms && c_terms UNION ALL
    SELECT 'history', h.id, h.at, h.terms FROM "messaging".history h WHERE h.terms && c_terms OFFSET 0) m,
    "messaging".timeline_row(m.kind, m.id) v
  WHERE c_terms <> '{}' AND (c_own = ANY (m.terms) OR
    "messaging".term_value(m.terms, ':from') = ANY ((SELECT "messaging".names_of(p_cause.consumer))::text[]) AND (p_cause.id IS NULL OR
      "messaging".term_value(m.terms, ':of') IS NULL AND p_cause.state NOT IN ('mismatch', 'discarded') AND m.at <@ (
        SELECT tstzrange(max(o.finished_at) FILTER (WHERE o.finished_at < p_cause.at),
          min(o.at) FILTER (WHERE o.at > p_cause.finished_at))
        FROM (SELECT * FROM "messaging".history x WHERE x.terms @> ARRAY["messaging".term(':key', p_cause.key)] OFFSET 0) o
        WHERE o.replay IS NULL AND o.consumer = (SELECT c.id FROM "messaging".consumer c WHERE c.name = p_cause.consumer))))
  LIMIT p_most;
END $$;

COMMENT ON FUNCTION messaging.follow_ups(p_cause messaging.timeline_view, p_most bigint) IS 'internal: it may change or disappear in any release';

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

COMMENT ON FUNCTION messaging.forget_groups() IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.forget_history(OUT dropped text, OUT has_more boolean) RETURNS record
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET lock_timeout TO '200 ms'
    AS $_$
DECLARE
  c_misdated  CONSTANT tstzrange := coalesce("messaging".misdated_within('100 years'), 'empty');
  c_is_spared CONSTANT text :=
    'h.at >= lower($1) AND h.at < upper($1) AND "messaging".misdated_within(h.expires_at - h.at) IS NOT NULL';
  v_name      text;
  v_is_spared boolean;
  v_page      bigint;
  v_rows      bigint;
BEGIN
  FOR v_name IN
    SELECT c.relname FROM pg_inherits i JOIN pg_class c ON c.oid = i.inhrelid
    WHERE i.inhparent = '"messaging".history'::regclass AND c.relname BETWEEN 'history_until_' AND "messaging".partition_name(now())
    ORDER BY 1
  LOOP
    EXECUTE format('SELECT EXISTS (SELECT FROM "messaging".%I h WHERE %s)', v_name, c_is_spared) INTO v_is_spared USING c_misdated;
    CONTINUE WHEN v_is_spared;
    IF "messaging".may_drop_partition() THEN
      EXECUTE format('LOCK TABLE "messaging".%1$I NOWAIT; DROP TABLE "messaging".%1$I', v_name);
      SELECT v_name, true INTO dropped, has_more;
      RETURN;
    ELSIF v_name <= "messaging".partition_name(now() - interval '1 hour') OR "messaging".is_history_published() THEN
      EXECUTE format('DELETE FROM "messaging".%1$I WHERE id IN (SELECT id FROM "messaging".%1$I ORDER BY id LIMIT 500)', v_name);
      GET DIAGNOSTICS v_rows = ROW_COUNT;
      has_more := v_rows > 0;
      EXIT WHEN has_more;
    END IF;
  END LOOP;
  IF has_more IS NOT TRUE THEN
    v_page := coalesce(nullif(current_setting('inboxd.history_page', true), '')::bigint,
      (("messaging".some_pages('"messaging".history')).first::text::point)[0]::bigint);
    EXECUTE format('DELETE FROM ONLY "messaging".history h WHERE h.ctid >= $2 AND h.ctid < $3 AND h.expires_at < now() AND '
      '(%s) IS NOT TRUE', c_is_spared) USING c_misdated, format('(%s,0)', v_page)::tid, format('(%s,0)', v_page + 16)::tid;
    GET DIAGNOSTICS v_rows = ROW_COUNT;
    has_more := v_rows > 0;
    PERFORM set_config('inboxd.history_page', CASE WHEN has_more THEN (v_page + 16)::text ELSE '' END, false);
  END IF;
EXCEPTION WHEN lock_not_available OR undefined_table THEN -- Somebody reads it, or another daemon has dropped it.
  dropped := NULL;
  has_more := false;
END $_$;

COMMENT ON FUNCTION messaging.forget_history(OUT dropped text, OUT has_more boolean) IS 'internal: it may change or disappear in any release';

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
  v_spared tstzrange[];
  v_after  timestamptz[];
  v_rows   tid[];
BEGIN
  IF NOT "messaging".begin_forgetting(p_consumers) THEN
    RETURN;
  END IF;
  SELECT array_agg(now() - k.keep ORDER BY t.n), array_agg("messaging".misdated_within(k.keep) ORDER BY t.n),
    array_agg(coalesce("messaging".keys_needed_until(t.id::integer), '-infinity') ORDER BY t.n) INTO v_before, v_spared, v_after
  FROM unnest(p_consumers) WITH ORDINALITY AS t (id, n), LATERAL (
    SELECT (SELECT nullif(c.keep_s, 0) * interval '1 second' FROM "messaging".consumer c WHERE c.id = t.id) AS keep) k;
  -- The look into parked is no join, so that the rows stay in the order of their pages.
  WITH found AS MATERIALIZED (
    SELECT x.ctid AS place, x.consumer, x.key,
      (SELECT length(r.data) FROM "messaging".result r WHERE r.consumer = x.consumer AND r.key = x.key) AS size
    FROM "messaging".inbox x
    WHERE x.ctid >= v_from AND x.ctid < v_to AND x.at < v_before[array_position(p_consumers, x.consumer)] AND
      x.at > v_after[array_position(p_consumers, x.consumer)] AND
      (x.at <@ v_spared[array_position(p_consumers, x.consumer)]) IS NOT TRUE AND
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
  ELSE
    PERFORM "messaging".note_sweep();
  END IF;
  -- A copy may have been parked before its key was locked.  This statement has a younger snapshot, and looks again.
  RETURN QUERY WITH deleted AS (
    DELETE FROM "messaging".inbox x WHERE x.ctid = ANY (v_rows) AND
      (SELECT true FROM "messaging".parked p WHERE p.consumer = x.consumer AND p.key = x.key LIMIT 1) IS NULL
    RETURNING x.consumer)
  SELECT (SELECT count(*) FROM deleted d WHERE d.consumer = t.id), next_page
  FROM unnest(p_consumers) WITH ORDINALITY AS t (id, n) ORDER BY t.n;
END $$;

COMMENT ON FUNCTION messaging.forget_keys(p_consumers bigint[], p_page bigint, p_pages bigint, p_most integer) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.forget_messages(p_consumer bigint, OUT discarded bigint, OUT has_more boolean) RETURNS record
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_sort TO 'off'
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
    PERFORM "messaging".delete_parked(ARRAY[v_message.id]);
    discarded := discarded + 1;
    v_bytes := v_bytes + v_message.body_size;
    -- To delete a large body takes long, so one of them is enough for a call.
    has_more := discarded = 500 OR v_bytes > 16777216;
    EXIT WHEN has_more;
  END LOOP;
  has_more := has_more OR v_has_more;
END $$;

COMMENT ON FUNCTION messaging.forget_messages(p_consumer bigint, OUT discarded bigint, OUT has_more boolean) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.forget_witnesses(OUT has_more boolean) RETURNS boolean
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  c_most   CONSTANT integer := 5000;
  c_before CONSTANT bigint := (extract(epoch FROM now() - interval '1 hour') * 1000000)::bigint * 1024;
  v_tick   bigint;
  v_rows   bigint;
BEGIN
  WITH gone AS (
    DELETE FROM "messaging".witness w WHERE w.daemon = 0 AND w.tick = ANY (ARRAY(
      SELECT x.tick FROM "messaging".witness x WHERE x.daemon = 0 AND x.tick < c_before ORDER BY x.tick LIMIT c_most))
    RETURNING w.tick)
  SELECT max(g.tick), count(*) = c_most INTO v_tick, has_more FROM gone g;
  UPDATE "messaging".lineage l SET pruned = v_tick + 1 WHERE l.pruned <= v_tick;
  WITH gone AS (DELETE FROM "messaging".daemon d WHERE d.seen_at < now() - interval '31 days' RETURNING d.id)
  DELETE FROM "messaging".witness w WHERE w.daemon = ANY (ARRAY(SELECT g.id FROM gone g));
  DELETE FROM "messaging".gap_key x WHERE x.ctid = ANY (ARRAY(
    SELECT k.ctid FROM "messaging".gap_key k
    WHERE k.gap = ANY (ARRAY(SELECT g.id FROM "messaging".gap g WHERE g.resolved_at < now() - interval '31 days')) LIMIT c_most));
  GET DIAGNOSTICS v_rows = ROW_COUNT;
  has_more := has_more OR v_rows = c_most;
END $$;

COMMENT ON FUNCTION messaging.forget_witnesses(OUT has_more boolean) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.former_name(p_vhost text, p_queue text, p_consumer integer) RETURNS text
    LANGUAGE sql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  SELECT min(c.name) FROM "messaging".consumer c
  WHERE (c.vhost, c.queue) = (p_vhost, p_queue) AND c.queue <> '' AND (c.id < p_consumer) IS NOT FALSE AND
    NOT EXISTS (SELECT FROM "messaging".stream s WHERE s.consumer = c.id)
$$;

COMMENT ON FUNCTION messaging.former_name(p_vhost text, p_queue text, p_consumer integer) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.give_back(p_parked bigint, p_token bigint, p_delay_ms bigint, p_lost boolean) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  r "messaging".parked;
BEGIN
  SELECT * INTO r FROM "messaging".parked x WHERE x.id = p_parked AND x.state || '' = 'waiting' AND x.token = p_token
  FOR NO KEY UPDATE;
  SELECT greatest(r.attempts - 1, 0), r.losses + (p_lost IS TRUE)::integer, r.runs_alone OR p_lost IS NULL,
    clock_timestamp() + p_delay_ms * interval '1 ms' INTO r.attempts, r.losses, r.runs_alone, r.next_at;
  PERFORM "messaging".settle_parked(r);
END $$;

COMMENT ON FUNCTION messaging.give_back(p_parked bigint, p_token bigint, p_delay_ms bigint, p_lost boolean) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.group_lock(p_consumer integer, p_name bytea) RETURNS bigint
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  RETURN "messaging".key_lock(p_consumer, '\xfe'::bytea || p_name);
END $$;

COMMENT ON FUNCTION messaging.group_lock(p_consumer integer, p_name bytea) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.has_many_locks() RETURNS boolean
    LANGUAGE sql STABLE
    RETURN (COALESCE((NULLIF(current_setting('inboxd.locks'::text, true), ''::text))::bigint, (0)::bigint) >= 500);

COMMENT ON FUNCTION messaging.has_many_locks() IS 'for inboxd''s own programs; it keeps its name and parameters';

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

COMMENT ON FUNCTION messaging.has_old_key(p_consumer integer, p_key bytea, p_parked_at timestamp with time zone) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.has_text(p_body bytea, p_text bytea, p_pattern text) RETURNS boolean
    LANGUAGE sql IMMUTABLE
    RETURN ((POSITION((p_text) IN (p_body)) > 0) OR ((POSITION(('\x5c'::bytea) IN (p_body)) > 0) AND ((encode(p_body, 'escape'::text) COLLATE "C") ~ p_pattern)));

COMMENT ON FUNCTION messaging.has_text(p_body bytea, p_text bytea, p_pattern text) IS 'internal: it may change or disappear in any release';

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

COMMENT ON FUNCTION messaging.has_value(p_source text, p_value text, p_routing_key text, p_properties jsonb, p_body bytea) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.hash_term(p_term text) RETURNS text
    LANGUAGE sql STABLE
    RETURN ((split_part(p_term, '='::text, 1) || '='::text) || "left"(encode(sha256(convert_to(p_term, 'UTF8'::name)), 'hex'::text), 32));

COMMENT ON FUNCTION messaging.hash_term(p_term text) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.have_all_reported() RETURNS boolean
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  RETURN NOT EXISTS (SELECT FROM "messaging".daemon d WHERE d.incarnation <> (SELECT "messaging".incarnation()));
END $$;

COMMENT ON FUNCTION messaging.have_all_reported() IS 'internal: it may change or disappear in any release';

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

COMMENT ON FUNCTION messaging.history_chart(p_range_s integer) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.history_expiry(p_keep_s bigint, p_at timestamp with time zone) RETURNS timestamp with time zone
    LANGUAGE sql STABLE
    RETURN to_timestamp((ceil(((date_part('epoch'::text, p_at) + (p_keep_s)::double precision) / (GREATEST((p_keep_s / 8), (30)::bigint))::double precision)) * (GREATEST((p_keep_s / 8), (30)::bigint))::double precision));

COMMENT ON FUNCTION messaging.history_expiry(p_keep_s bigint, p_at timestamp with time zone) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.partition_name(p_expires_at timestamp with time zone) RETURNS text
    LANGUAGE sql STABLE
    RETURN ('history_until_'::text || to_char((p_expires_at AT TIME ZONE 'UTC'::text), 'YYYYMMDD_HH24MISS'::text));

COMMENT ON FUNCTION messaging.partition_name(p_expires_at timestamp with time zone) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.history_table(p_expires_at timestamp with time zone) RETURNS regclass
    LANGUAGE sql STABLE
    RETURN COALESCE(to_regclass(('"messaging".'::text || messaging.partition_name(p_expires_at))), 'messaging.history'::regclass);

COMMENT ON FUNCTION messaging.history_table(p_expires_at timestamp with time zone) IS 'internal: it may change or disappear in any release';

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

COMMENT ON FUNCTION messaging.history_writers() IS 'internal: it may change or disappear in any release';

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

COMMENT ON FUNCTION messaging.hold_group(p_consumer integer, p_name bytea, p_least_ms bigint, p_cap_ms bigint) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.identity_of(p_name text) RETURNS text
    LANGUAGE plpgsql STABLE STRICT
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  RETURN coalesce((
    SELECT min(v.consumer) FROM "messaging".consumer_view v WHERE p_name IN (v.consumer, v.entry)
    HAVING count(DISTINCT v.consumer) = 1), p_name);
END $$;

COMMENT ON FUNCTION messaging.identity_of(p_name text) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.incarnation() RETURNS bigint
    LANGUAGE sql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  SELECT hashtextextended(
    concat_ws(' ', extract(epoch FROM pg_postmaster_start_time()), d.oid, pg_relation_filenode('"messaging".lineage')), 0)
  FROM pg_database d WHERE d.datname = current_database()
$$;

COMMENT ON FUNCTION messaging.incarnation() IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.insert_parked(p_rows messaging.parked[]) RETURNS TABLE(id bigint, state text)
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
BEGIN
  RETURN QUERY INSERT INTO "messaging".parked AS x (uid, consumer, entry, rules, queue, exchange, routing_key, redelivered,
    properties, body, body_size, key, fingerprint, route, entity, place, group_name, not_before, debounce_until, version, terms,
    revision, original, is_unread, stands_alone, replay, replay_of, original_key, state, reason, detail, sqlstate, attempts,
    crashes, next_at, lane, last_outcome, parked_at)
  SELECT coalesce(r.uid, (1 + random() * 9e18)::bigint), r.consumer, r.entry, r.rules, r.queue, r.exchange, r.routing_key,
    r.redelivered IS TRUE, r.properties, r.body, coalesce(r.body_size, length(r.body)), r.key, r.fingerprint, r.route, r.entity,
    coalesce(r.place, nextval('"messaging".parked_token')), r.group_name, r.not_before, r.debounce_until, r.version, r.terms,
    r.revision, r.original, r.is_unread IS TRUE, r.stands_alone IS TRUE, r.replay, r.replay_of, r.original_key,
    coalesce(r.state, 'waiting'), r.reason, coalesce(r.detail, ''), coalesce(r.sqlstate, ''), coalesce(r.attempts, 0),
    coalesce(r.crashes, 0), CASE WHEN coalesce(r.state, 'waiting') = 'waiting' THEN r.next_at END, r.lane,
    coalesce(r.last_outcome, 'none'), coalesce(r.parked_at, clock_timestamp())
  FROM unnest(p_rows) r RETURNING x.id, x.state;
END $$;

COMMENT ON FUNCTION messaging.insert_parked(p_rows messaging.parked[]) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.is_by_inbox(p_rules integer) RETURNS boolean
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  RETURN EXISTS (SELECT FROM "messaging".rules r WHERE r.id = p_rules AND r.definition -> 'by_inbox' = 'true');
END $$;

COMMENT ON FUNCTION messaging.is_by_inbox(p_rules integer) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.is_delayed_due(p_broker text) RETURNS boolean
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_sort TO 'off'
    AS $$
BEGIN
  RETURN (
    SELECT true FROM "messaging".outbox_delayed d WHERE d.broker = p_broker AND d.due_at BETWEEN "messaging".scan_floor() AND now()
    ORDER BY d.due_at LIMIT 1) IS TRUE;
END $$;

COMMENT ON FUNCTION messaging.is_delayed_due(p_broker text) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.is_history_published() RETURNS boolean
    LANGUAGE sql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  SELECT EXISTS (SELECT FROM pg_publication) AND EXISTS (
    SELECT FROM pg_publication_tables p WHERE p.tablename = 'history' AND p.schemaname = trim('"messaging"', '"'))
$$;

COMMENT ON FUNCTION messaging.is_history_published() IS 'internal: it may change or disappear in any release';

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

COMMENT ON FUNCTION messaging.is_key_taken(p_consumer integer, p_key bytea, p_fingerprint bytea) IS 'for inboxd''s own programs; it keeps its name and parameters';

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

COMMENT ON FUNCTION messaging.is_mismatch(p_consumer integer, p_key bytea, p_fingerprint bytea, p_former bytea[], p_rules integer) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.is_originals_vhost(p_cluster text, p_places text, p_vhost text) RETURNS boolean
    LANGUAGE sql STABLE SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  SELECT EXISTS (
    SELECT FROM "messaging".original_queue o
    WHERE o.vhost = p_vhost AND NOT "messaging".is_other_broker(o.cluster, o.places, nullif(p_cluster, ''),
      string_to_array(p_places, ' ')))
$$;

COMMENT ON FUNCTION messaging.is_originals_vhost(p_cluster text, p_places text, p_vhost text) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.is_other_broker(p_cluster text, p_places text[], q_cluster text, q_places text[]) RETURNS boolean
    LANGUAGE sql IMMUTABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  SELECT coalesce(p_cluster <> q_cluster, NOT p_places && q_places)
$$;

COMMENT ON FUNCTION messaging.is_other_broker(p_cluster text, p_places text[], q_cluster text, q_places text[]) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.is_outbox_due(p_broker text) RETURNS boolean
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_sort TO 'off'
    AS $$
BEGIN
  RETURN (SELECT o.next_at <= now() FROM "messaging".outbox o WHERE o.broker = p_broker ORDER BY o.next_at LIMIT 1) IS TRUE OR
    "messaging".is_delayed_due(p_broker);
END $$;

COMMENT ON FUNCTION messaging.is_outbox_due(p_broker text) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.is_preventive(p_action text) RETURNS boolean
    LANGUAGE sql IMMUTABLE
    RETURN (p_action = ANY (ARRAY['discard'::text, 'edit'::text, 'erase'::text, 'mark'::text]));

COMMENT ON FUNCTION messaging.is_preventive(p_action text) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.is_read_only(p_database oid) RETURNS boolean
    LANGUAGE sql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  SELECT (
    SELECT v.is_on FROM pg_db_role_setting s, unnest(s.setconfig) c (setting),
      LATERAL (SELECT CASE WHEN c.setting LIKE 'default\_transaction\_read\_only=%'
        THEN split_part(c.setting, '=', 2)::boolean END) v (is_on)
    WHERE s.setdatabase IN (0, p_database) AND CASE s.setrole WHEN 0 THEN v.is_on IS NOT NULL
      ELSE NOT v.is_on AND pg_get_userbyid(s.setrole) = session_user END
    ORDER BY s.setrole DESC, s.setdatabase DESC LIMIT 1) IS TRUE
$$;

COMMENT ON FUNCTION messaging.is_read_only(p_database oid) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.is_valid_property(p_key text, p_value jsonb) RETURNS boolean
    LANGUAGE sql IMMUTABLE
    RETURN CASE WHEN (p_key = ANY (ARRAY['content_type'::text, 'content_encoding'::text, 'correlation_id'::text, 'reply_to'::text, 'expiration'::text, 'message_id'::text, 'type'::text, 'user_id'::text, 'app_id'::text])) THEN ((jsonb_typeof(p_value) = 'string'::text) AND (octet_length((p_value #>> '{}'::text[])) <= 255)) WHEN (p_key = ANY (ARRAY['delivery_mode'::text, 'priority'::text])) THEN ((p_value)::text ~ '^([0-9]|[1-9][0-9]|1[0-9][0-9]|2[0-4][0-9]|25[0-5])$'::text) WHEN (p_key = 'timestamp'::text) THEN ((p_value)::text ~ '^[0-9]{1,18}$'::text) WHEN (p_key = 'headers'::text) THEN (jsonb_typeof(p_value) = 'object'::text) WHEN (p_key = 'mandatory'::text) THEN (jsonb_typeof(p_value) = 'boolean'::text) ELSE false END;

COMMENT ON FUNCTION messaging.is_valid_property(p_key text, p_value jsonb) IS 'internal: it may change or disappear in any release';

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

COMMENT ON FUNCTION messaging.join_footprint(p_table oid, OUT changes oid[], OUT reads oid[]) IS 'for inboxd''s own programs; it keeps its name and parameters';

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

COMMENT ON FUNCTION messaging.joined_rows(p_table oid, p_name text, p_values text, p_types oid[], OUT one text, OUT many text) IS 'for inboxd''s own programs; it keeps its name and parameters';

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

COMMENT ON FUNCTION messaging.keep_keys(consumer text, keep interval) IS 'sets the retention of a consumer without a queue';

CREATE FUNCTION messaging.keeps_its_turn(p_id bigint) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_sort TO 'off'
    SET enable_bitmapscan TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  r record;
BEGIN
  SELECT x.state, x.lane, x.rules, x.group_name INTO r FROM "messaging".parked x WHERE x.id = p_id;
  RETURN (r.state = 'waiting' AND r.lane NOT IN ('urgent', 'retry') AND (
    SELECT true FROM "messaging".parked x
    WHERE x.rules = r.rules AND x.group_name = r.group_name AND x.state = 'waiting' AND x.lane = 'urgent'
    ORDER BY x.next_at LIMIT 1)) IS TRUE;
END $$;

COMMENT ON FUNCTION messaging.keeps_its_turn(p_id bigint) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.key_from_text(p_text text) RETURNS bytea
    LANGUAGE sql IMMUTABLE STRICT
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$ SELECT "messaging".key_in_form(p_text, 2) $$;

COMMENT ON FUNCTION messaging.key_from_text(p_text text) IS 'returns the stored form of a key that is written as the views show it';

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

COMMENT ON FUNCTION messaging.key_in_form(p_text text, p_form integer) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.key_lock(p_consumer integer, p_key bytea) RETURNS bigint
    LANGUAGE sql STABLE
    RETURN ((('x'::text || encode(substr(sha256((((convert_to(TRIM(BOTH '"'::text FROM '"messaging"'::text), 'UTF8'::name) || '\x00'::bytea) || int4send(p_consumer)) || p_key)), 1, 8), 'hex'::text)))::bit(64))::bigint;

COMMENT ON FUNCTION messaging.key_lock(p_consumer integer, p_key bytea) IS 'for inboxd''s own programs; it keeps its name and parameters';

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

COMMENT ON FUNCTION messaging.key_of(p_text text) IS 'returns the stored form of a key that is a single value';

CREATE FUNCTION messaging.key_texts(p_text text) RETURNS text[]
    LANGUAGE plpgsql IMMUTABLE STRICT
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  RETURN ARRAY(SELECT "messaging".key_text("messaging".key_in_form(p_text, form)) FROM generate_series(1, 2) form);
END $$;

COMMENT ON FUNCTION messaging.key_texts(p_text text) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.keys_needed_until(p_consumer integer) RETURNS timestamp with time zone
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  c_narrow CONSTANT integer[] := ARRAY(
    SELECT r.id FROM "messaging".rules r JOIN "messaging".rules o ON o.consumer = r.consumer
    WHERE r.consumer = p_consumer AND (r.definition -> 'max_bytes' < o.definition -> 'max_bytes' OR
      NOT r.definition -> 'routes' ?& ARRAY(SELECT jsonb_object_keys(o.definition -> 'routes'))));
BEGIN
  RETURN CASE WHEN c_narrow <> '{}' THEN (
    SELECT max(p.parked_at) FROM "messaging".parked p
    WHERE p.consumer = p_consumer AND p.state = 'failed' AND p.last_outcome = 'none' AND
      (p.key IS NULL OR substr(p.key, 1, 12) = '\x01'::bytea || '(no route) ')) END;
END $$;

COMMENT ON FUNCTION messaging.keys_needed_until(p_consumer integer) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.kinship() RETURNS text
    LANGUAGE sql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  SELECT CASE WHEN l.id IS NULL THEN 'unused'
    WHEN s.system IS NULL OR l.system IS NULL THEN 'same'
    WHEN (s.system, s.database, s.relation) <> (l.system, l.database, l.relation) THEN 'logical'
    WHEN s.timeline <> l.timeline OR s.port <> l.port THEN 'physical'
    ELSE 'same' END
  FROM "messaging".server_identity() s LEFT JOIN "messaging".lineage l ON true
$$;

COMMENT ON FUNCTION messaging.kinship() IS 'internal: it may change or disappear in any release';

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

COMMENT ON FUNCTION messaging.lease_entities(p_consumer integer, p_keys bytea[], p_entities bytea[], p_locks bigint[], p_token bigint) IS 'for inboxd''s own programs; it keeps its name and parameters';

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
    kind text GENERATED ALWAYS AS (
CASE
    WHEN (key >= '\xff'::bytea) THEN 'entity'::text
    WHEN (key >= '\xfd'::bytea) THEN 'row'::text
    WHEN (began_at IS NULL) THEN 'call'::text
    ELSE 'program'::text
END) STORED NOT NULL,
    CONSTRAINT in_progress_effect_check CHECK ((effect = ANY (ARRAY['none'::text, 'unknown'::text, 'done'::text, 'denied'::text, 'failed'::text])))
)
WITH (vacuum_truncate='false', toast.vacuum_truncate='false');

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

COMMENT ON COLUMN messaging.in_progress.kind IS 'call or program: the lease of a key; row: of a parked message without a key; entity: of the entity of either';

CREATE FUNCTION messaging.lease_key(l messaging.in_progress, p_is_retry boolean, p_by_inbox boolean, p_repeats boolean, OUT verdict text, OUT is_interrupted boolean, OUT committed_at text, OUT result bytea, OUT content_type text, OUT wait_ms bigint, OUT effect text) RETURNS record
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  r "messaging".in_progress;
BEGIN
  IF NOT pg_try_advisory_xact_lock("messaging".key_lock(l.consumer, l.key)) THEN
    verdict := 'busy';
    RETURN;
  ELSIF l.backend IS NOT NULL THEN
    SELECT * INTO verdict, is_interrupted, committed_at FROM "messaging".review_attempt(l.consumer, l.key, l.fingerprint, p_repeats);
  ELSE
    SELECT * INTO r FROM "messaging".in_progress x WHERE x.consumer = l.consumer AND x.key = l.key FOR UPDATE;
    wait_ms := CASE WHEN r.until > clock_timestamp()
      THEN greatest(ceil(extract(epoch FROM r.until - clock_timestamp()) * 1000), 1) END;
    verdict := CASE WHEN wait_ms > 0 THEN 'busy'
      WHEN "messaging".fingerprints_differ(r.fingerprint, l.fingerprint) AND
        (r.effect <> 'denied' OR r.was_unknown OR r.called_key IS NOT NULL AND NOT p_is_retry) THEN 'mismatch' ELSE 'free' END;
  END IF;
  IF p_by_inbox AND EXISTS (SELECT FROM "messaging".inbox x WHERE x.consumer = l.consumer AND x.key = l.key) OR NOT p_is_retry AND
    EXISTS (SELECT FROM "messaging".parked x WHERE x.consumer = l.consumer AND x.key = l.key AND x.fingerprint = l.fingerprint) THEN
    SELECT 'known', NULL INTO verdict, wait_ms;
  ELSIF verdict = 'free' THEN
    INSERT INTO "messaging".in_progress AS x (consumer, key, fingerprint, token, until, effect, began_at, backend, entity_key)
    VALUES (l.consumer, l.key, l.fingerprint, l.token, l.until, 'none', l.began_at, l.backend, l.entity_key)
    ON CONFLICT (consumer, key) DO UPDATE
    SET token = l.token, until = l.until, began_at = l.began_at, backend = l.backend, entity_key = l.entity_key,
        fingerprint = CASE x.effect WHEN 'denied' THEN l.fingerprint ELSE x.fingerprint END,
        effect = CASE x.effect WHEN 'done' THEN 'done' WHEN 'denied' THEN 'none' ELSE 'unknown' END
    RETURNING x.effect, x.result, x.content_type INTO effect, result, content_type;
  END IF;
END $$;

COMMENT ON FUNCTION messaging.lease_key(l messaging.in_progress, p_is_retry boolean, p_by_inbox boolean, p_repeats boolean, OUT verdict text, OUT is_interrupted boolean, OUT committed_at text, OUT result bytea, OUT content_type text, OUT wait_ms bigint, OUT effect text) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.lease_keys(p_consumer integer, p_keys bytea[], p_fingerprints bytea[], p_locks bigint[], p_parked bigint[], p_token bigint, p_lease_ms bigint) RETURNS TABLE(outcome text, wait_ms bigint, effect text, result bytea, content_type text, revision bigint, n bigint)
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
BEGIN
  RETURN QUERY SELECT replace(l.verdict, 'free', 'taken'), l.wait_ms, l.effect, l.result, l.content_type, l.revision, l.n
  FROM "messaging".open_leases($1, $2, $3, $4, $5, $6, $7, NULL, NULL, true, NULL) l;
END $_$;

COMMENT ON FUNCTION messaging.lease_keys(p_consumer integer, p_keys bytea[], p_fingerprints bytea[], p_locks bigint[], p_parked bigint[], p_token bigint, p_lease_ms bigint) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.leave_trace() RETURNS void
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  IF current_setting('inboxd.traced', true) IS DISTINCT FROM 'on' THEN
    INSERT INTO "messaging".witness (daemon, tick)
    SELECT 0, (extract(epoch FROM clock_timestamp()) * 1000000)::bigint * 1024 + pg_backend_pid() % 1024
    WHERE EXISTS (SELECT FROM "messaging".daemon) ON CONFLICT (daemon, tick) DO NOTHING;
    PERFORM set_config('inboxd.traced', 'on', true);
  END IF;
END $$;

COMMENT ON FUNCTION messaging.leave_trace() IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.lineage_id() RETURNS bigint
    LANGUAGE sql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  SELECT coalesce((SELECT l.id FROM "messaging".lineage l), (
    SELECT hashtextextended(concat_ws(' ', s.system, s.database, s.relation, pg_relation_filenode('"messaging".lineage'),
      extract(epoch FROM m.applied_at)), 0)
    FROM "messaging".server_identity() s, "messaging".migration m WHERE m.version = 1))
$$;

COMMENT ON FUNCTION messaging.lineage_id() IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.living_original() RETURNS text
    LANGUAGE sql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  SELECT l.database_name FROM "messaging".lineage l, "messaging".server_identity() s, pg_database d
  WHERE l.system = s.system AND l.database <> s.database AND d.oid = l.database AND d.datname = l.database_name AND
    d.datallowconn AND d.datconnlimit <> 0 AND NOT "messaging".is_read_only(d.oid)
$$;

COMMENT ON FUNCTION messaging.living_original() IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.lock_attempt(p_consumer integer, p_key bytea, OUT attempt messaging.in_progress, OUT is_locked boolean, OUT backends integer[], OUT marked_at timestamp with time zone) RETURNS record
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
BEGIN
  SELECT * INTO attempt FROM "messaging".in_progress x WHERE x.consumer = p_consumer AND x.key = p_key FOR UPDATE SKIP LOCKED;
  is_locked := FOUND OR NOT EXISTS (SELECT FROM "messaging".in_progress x WHERE x.consumer = p_consumer AND x.key = p_key);
  SELECT array_agg(m.backend) FILTER (WHERE m.kind = 'commit'), max(m.at) FILTER (WHERE m.kind = 'commit'),
    greatest(attempt.until, max(m.at) FILTER (WHERE m.kind = 'extension'))
  INTO backends, marked_at, attempt.until FROM "messaging".commit_mark m WHERE m.token = attempt.token;
END $$;

COMMENT ON FUNCTION messaging.lock_attempt(p_consumer integer, p_key bytea, OUT attempt messaging.in_progress, OUT is_locked boolean, OUT backends integer[], OUT marked_at timestamp with time zone) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.lock_due(p_consumer integer, p_rules integer, p_lanes text[], p_most integer) RETURNS tid[]
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_sort TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  c_now   CONSTANT timestamptz := clock_timestamp();
  c_taken CONSTANT bigint[] := "messaging".tokens_in_batches(p_consumer);
  c_limit CONSTANT record := "messaging".replay_limit(p_consumer, p_most);
  c_coin  CONSTANT boolean := random() < 0.5;
  l       record;
  v_rows  tid[] := '{}';
BEGIN
  FOR l IN
    SELECT * FROM "messaging".due_lanes(p_consumer, p_rules) x
    WHERE x.rules <> p_rules OR x.next_at <= c_now AND (p_rules IS NULL OR x.lane = ANY (p_lanes))
    ORDER BY x.rules = p_rules, x.lane <> 'urgent', (x.lane = 'replay') = c_coin, x.next_at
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

COMMENT ON FUNCTION messaging.lock_due(p_consumer integer, p_rules integer, p_lanes text[], p_most integer) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.lock_due_of_groups(p_consumer integer, p_turns messaging.group_turn[], p_lanes text[], p_most integer, p_interval interval, p_concurrency integer, p_are_calls boolean, p_lease_ms bigint, OUT places tid[], OUT names bytea[]) RETURNS record
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_sort TO 'off'
    SET enable_bitmapscan TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  c_now     CONSTANT timestamptz := clock_timestamp();
  c_floor   CONSTANT timestamptz := "messaging".scan_floor();
  c_rules   CONSTANT integer := (p_turns[1]).rules;
  c_coin    CONSTANT boolean := random() < 0.5;
  c_share   CONSTANT integer := ceil(p_most::numeric / greatest(cardinality(p_turns), 1));
  c_taken   CONSTANT bigint[] := "messaging".tokens_in_batches(p_consumer);
  c_batched CONSTANT bytea[] := ARRAY(SELECT unnest(b.groups) FROM "messaging".batches_of(p_consumer) b);
BEGIN
  -- Another daemon may have renamed a part of an entity's messages just now.
  SELECT CASE WHEN bool_or(l.rules <> c_rules AND ("messaging".compare_rules(c_rules, l.rules)).orders_differ) THEN NULL
    ELSE array_agg(l.lane) FILTER (WHERE l.rules = c_rules AND l.lane = ANY (p_lanes) AND l.next_at <= c_now) END
  INTO p_lanes FROM "messaging".due_lanes(p_consumer, c_rules) l;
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
          p.next_at BETWEEN c_floor AND c_now AND p.token NOT IN (SELECT unnest(c_taken))
        ORDER BY p.next_at LIMIT room.n FOR UPDATE SKIP LOCKED) x
      ORDER BY l.lane <> 'urgent', l.lane <> 'retry', (l.lane = 'replay') = c_coin, x.next_at, x.id LIMIT room.n) m
    LIMIT p_most) d;
END $$;

COMMENT ON FUNCTION messaging.lock_due_of_groups(p_consumer integer, p_turns messaging.group_turn[], p_lanes text[], p_most integer, p_interval interval, p_concurrency integer, p_are_calls boolean, p_lease_ms bigint, OUT places tid[], OUT names bytea[]) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.lock_entities(p_consumer integer, p_entities bytea[], p_locks bigint[], p_rule text, p_parked bigint) RETURNS TABLE(state integer, version bigint)
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
BEGIN
  RETURN QUERY SELECT CASE e.state WHEN 3 THEN 1 ELSE e.state END, e.version
  FROM "messaging".claim_entities($1, $2, $3, $4, '{}', array_fill(p_parked, ARRAY[cardinality(p_entities)])) e;
END $_$;

COMMENT ON FUNCTION messaging.lock_entities(p_consumer integer, p_entities bytea[], p_locks bigint[], p_rule text, p_parked bigint) IS 'for inboxd''s own programs; it keeps its name and parameters';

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
        WHERE i.consumer = x.consumer AND i.key = x.key AND (i.committed_at IS NOT NULL OR i.was_unknown) AND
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

COMMENT ON FUNCTION messaging.lock_for(p_command text, p_id bigint) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.lock_lineage() RETURNS void
    LANGUAGE sql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  SELECT pg_advisory_xact_lock('"messaging".lineage'::regclass::integer, 0)
$$;

COMMENT ON FUNCTION messaging.lock_lineage() IS 'internal: it may change or disappear in any release';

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

COMMENT ON FUNCTION messaging.lock_message(p_name text, p_key text, OUT refused text, OUT consumer integer, OUT key bytea) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.lock_order_key(p_broker text, p_key text) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_sort TO 'off'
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

COMMENT ON FUNCTION messaging.lock_order_key(p_broker text, p_key text) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.make_copy() RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET jit TO 'off'
    AS $$
BEGIN
  UPDATE "messaging".lineage SET id = hashtextextended(gen_random_uuid()::text, 0);
  INSERT INTO "messaging".original_queue (consumer, entry, cluster, places, vhost, queue)
  SELECT e.consumer, e.entry, e.cluster, e.places, e.vhost, e.queue FROM "messaging".entry_view e WHERE e.places IS NOT NULL
  ON CONFLICT (consumer, entry) DO NOTHING;
  UPDATE "messaging".consumer SET cluster = NULL, places = NULL;
  UPDATE "messaging".consumer_entry SET cluster = NULL, places = NULL;
  PERFORM "messaging".stop_parked(array_agg(p.id), 'discarded') FROM "messaging".parked p WHERE p.state <> 'discarded';
  UPDATE "messaging".replay r SET unparked = 0 WHERE r.unparked > 0;
  UPDATE "messaging".gap g SET resolved_at = clock_timestamp(), is_settled = true WHERE g.resolved_at IS NULL;
  UPDATE "messaging".rules SET daemons = '{}', asked_at = NULL;
  DELETE FROM "messaging".replay_item;
  DELETE FROM "messaging".outbox;
  DELETE FROM "messaging".outbox_delayed;
  DELETE FROM "messaging".outbox_lease;
  DELETE FROM "messaging".in_progress;
  DELETE FROM "messaging".commit_mark;
  DELETE FROM "messaging".due_batch;
  DELETE FROM "messaging".group_turn;
  DELETE FROM "messaging".schedule;
  DELETE FROM "messaging".started;
  DELETE FROM "messaging".stream;
  DELETE FROM "messaging".witness;
  DELETE FROM "messaging".daemon;
END $$;

COMMENT ON FUNCTION messaging.make_copy() IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.make_due(p_id bigint) RETURNS void
    LANGUAGE sql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$ SELECT "messaging".revive(p_id, false) $$;

COMMENT ON FUNCTION messaging.make_due(p_id bigint) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.mark_commit(p_attempt text, p_is_forced boolean, p_may_decline boolean, p_backend integer) RETURNS boolean
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
BEGIN
  IF NOT p_is_forced AND pg_current_xact_id_if_assigned() IS NULL THEN
    -- A change of a foreign table gets no transaction id, but leaves a lock.
    IF NOT EXISTS (SELECT FROM pg_foreign_table) OR NOT EXISTS (
      SELECT FROM pg_lock_status() l JOIN pg_foreign_table f ON f.ftrelid = l.relation
      WHERE l.pid = pg_backend_pid() AND l.mode = 'RowExclusiveLock')
    THEN
      RETURN false;
    END IF;
  END IF;
  IF p_may_decline AND current_setting('transaction_read_only') = 'on' THEN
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

COMMENT ON FUNCTION messaging.mark_commit(p_attempt text, p_is_forced boolean, p_may_decline boolean, p_backend integer) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.mark_first_commit(p_attempt text) RETURNS boolean
    LANGUAGE sql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
  INSERT INTO "messaging".commit_mark (token, number, backend, at)
  SELECT x.token, pg_current_xact_id()::text::bigint, pg_backend_pid(), clock_timestamp() FROM "messaging".in_progress x
  WHERE x.consumer = split_part(p_attempt, ':', 1)::integer AND x.token = split_part(p_attempt, ':', 2)::bigint AND
    x.key = decode(split_part(p_attempt, ':', 3), 'hex') AND x.effect = 'none' AND x.backend IS NOT NULL
  FOR SHARE RETURNING true
$$;

COMMENT ON FUNCTION messaging.mark_first_commit(p_attempt text) IS 'for inboxd''s own programs; it keeps its name and parameters';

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

COMMENT ON FUNCTION messaging.mark_unresolved() IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.may_drop_partition() RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  c_age CONSTANT integer := (
    SELECT max(age(coalesce(s.xmin, a.backend_xmin)))
      FROM pg_stat_activity a LEFT JOIN pg_replication_slots s ON s.active_pid = a.pid
    WHERE a.datid IS NULL AND a.usesysid IS NOT NULL);
BEGIN
  IF "messaging".is_history_published() OR
    EXISTS (SELECT FROM pg_stat_activity a WHERE a.datname = current_database() AND a.application_name = 'pg_dump') THEN
    RETURN false;
  END IF;
  UPDATE "messaging".lineage l SET drop_after = pg_current_xact_id()::xid, drop_asked_at = now()
  WHERE c_age IS NOT NULL AND (now() - l.drop_asked_at BETWEEN '0' AND '1 minute') IS NOT TRUE;
  RETURN NOT FOUND AND (SELECT c_age >= age(l.drop_after) FROM "messaging".lineage l) IS NOT TRUE;
END $$;

COMMENT ON FUNCTION messaging.may_drop_partition() IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.meet_copy(m messaging.parked, r messaging.parked) RETURNS text
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
BEGIN
  -- Any message of a stream may have been read before, but not one that lies behind those that the row has seen.
  IF m.redelivered AND m.properties <> r.properties AND "messaging".offset_in_stream(m.properties) >
    coalesce(CASE r.queue WHEN m.queue THEN "messaging".offset_in_stream(r.properties) END, '') THEN
    SELECT false, m.queue, m.exchange, m.routing_key, m.properties
    INTO m.redelivered, r.queue, r.exchange, r.routing_key, r.properties;
    PERFORM "messaging".amend_parked(r) WHERE EXISTS (
      SELECT FROM "messaging".parked x WHERE x.id = r.id AND x.token = r.token FOR UPDATE SKIP LOCKED);
  END IF;
  IF (m.state IS NULL OR m.reason IN ('redelivered', 'not_before', 'group', 'debounce')) AND
    r.state IN ('failed', 'discarded') AND
    NOT (m.redelivered AND (r.state = 'discarded' OR r.last_outcome = 'harmful')) AND
    NOT EXISTS (SELECT FROM "messaging".in_progress i WHERE i.consumer = r.consumer AND i.key = r.key AND i.effect = 'failed') AND
    NOT (r.state = 'discarded' AND EXISTS (
      SELECT FROM "messaging".read_properties(m.properties) h WHERE h.name = 'inboxd-parked-id'))
  THEN
    PERFORM "messaging".revive(x.id, false) FROM "messaging".parked x
    WHERE x.id = (SELECT "messaging".newer_content(r.id)) AND x.state || '' = 'failed' AND
      NOT (m.redelivered AND x.last_outcome = 'harmful');
    IF r.not_before IS NULL AND m.not_before IS NOT NULL THEN
      r.not_before := m.not_before;
      PERFORM "messaging".amend_parked(r);
    END IF;
    PERFORM "messaging".revive(r.id, false);
    RETURN CASE m.reason WHEN 'not_before' THEN 'parked' ELSE 'revived' END;
  END IF;
  PERFORM pg_logical_emit_message(true, 'inboxd', '');
  RETURN CASE WHEN r.state = 'discarded' AND m.rules <> 0 THEN 'discarded' ELSE 'present' END;
END $$;

COMMENT ON FUNCTION messaging.meet_copy(m messaging.parked, r messaging.parked) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.mend_times() RETURNS void
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET jit TO 'off'
    AS $$
DECLARE
  c_soon CONSTANT timestamptz := clock_timestamp() + interval '1 minute';
  v_ahead tstzrange;
BEGIN
  UPDATE "messaging".lineage l SET is_mended = true WHERE NOT l.is_mended RETURNING l.misdated * tstzrange(c_soon, NULL)
    INTO v_ahead;
  IF NOT isempty(v_ahead) THEN
    UPDATE "messaging".outbox o SET next_at = now(), created_at = least(o.created_at, now()) WHERE o.next_at > c_soon;
    PERFORM "messaging".postpone_parked(ARRAY[p.id], greatest(p.next_at - (greatest(p.changed_at, lower(v_ahead)) - now()),
      CASE WHEN NOT p.is_released THEN p.not_before END)) FROM "messaging".parked p
    WHERE p.next_at > c_soon AND (p.changed_at > c_soon OR p.next_at <@ v_ahead AND p.next_at IS DISTINCT FROM p.not_before);
    UPDATE "messaging".in_progress i SET until = c_soon WHERE i.until <@ v_ahead;
    UPDATE "messaging".due_batch b SET until = c_soon WHERE b.taken_at > c_soon;
    UPDATE "messaging".group_turn t SET at = now() WHERE t.at <@ v_ahead;
    UPDATE "messaging".group_limit g SET free_at = now() WHERE g.free_at <@ v_ahead;
    UPDATE "messaging".daemon d SET seen_at = now() WHERE d.seen_at > c_soon;
    DELETE FROM "messaging".witness w WHERE w.daemon = 0 AND w.tick > (extract(epoch FROM c_soon) * 1000000)::bigint * 1024;
  END IF;
END $$;

COMMENT ON FUNCTION messaging.mend_times() IS 'internal: it may change or disappear in any release';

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
  v_name    jsonb := jsonb_build_array(m -> 'consumer', m -> 'key', m ->> 'uid');
  v_seen    jsonb[] := ARRAY[v_name];
  v_effects jsonb[];
  v_room    integer;
BEGIN
  IF m IS NULL THEN
    RETURN NULL;
  END IF;
  WHILE m ->> 'cause_key' IS NOT NULL AND m ->> 'cause_consumer' IS NOT NULL AND NOT m ? 'cut' LOOP
    m := "messaging".chain_cause(jsonb_populate_record(NULL::"messaging".timeline_view, m));
    v_name := jsonb_build_array(m -> 'consumer', m -> 'key', m ->> 'uid');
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
    CONTINUE WHEN coalesce(m ->> 'uid', m ->> 'key') IS NULL OR m ->> 'consumer' IS NULL;
    v_name := jsonb_build_array(m -> 'consumer', m -> 'key', m ->> 'uid');
    v_room := CASE WHEN v_name = ANY (v_seen) OR (m -> 'depth')::integer = c_depth THEN 0
      ELSE least(c_width, c_size - cardinality(v_nodes)) END;
    v_effects := "messaging".chain_effects(jsonb_populate_record(NULL::"messaging".timeline_view, m), v_room + 1);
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

COMMENT ON FUNCTION messaging.message_chain(p_kind text, p_id bigint) IS 'internal: it may change or disappear in any release';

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

COMMENT ON FUNCTION messaging.message_digest(p_exchange bytea, p_routing_key bytea, p_properties bytea, p_body bytea) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.message_forget(p_name text, p_key text, p_reason text DEFAULT NULL::text) RETURNS text
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  m      record := "messaging".lock_message(p_name, p_key);
  v_rows bigint[];
BEGIN
  IF m.refused IS NOT NULL THEN
    RETURN m.refused;
  END IF;
  PERFORM FROM "messaging".replay x WHERE x.consumer = m.consumer ORDER BY x.id FOR NO KEY UPDATE; -- This waits for feed_replay.
  v_rows := ARRAY(
    SELECT p.id FROM (
      SELECT * FROM "messaging".parked x WHERE x.terms @> ARRAY["messaging".term(':key', "messaging".key_text(m.key))] OFFSET 0) p
    WHERE p.consumer = m.consumer AND p.replay IS NOT NULL AND p.state <> 'discarded');
  IF EXISTS (SELECT FROM unnest(v_rows) t (id) WHERE "messaging".lock_for('discard', t.id) IS NOT NULL) THEN
    RETURN 'a replay runs it at this moment: try again';
  END IF;
  DELETE FROM "messaging".inbox x WHERE x.consumer = m.consumer AND x.key = m.key;
  IF NOT FOUND THEN
    RETURN 'the key is not known as done';
  END IF;
  PERFORM "messaging".withdraw_runs(m.consumer, m.key);
  PERFORM "messaging".parked_discard(t.id) FROM unnest(v_rows) t (id);
  PERFORM "messaging".record_action('forget', m.consumer, m.key, NULL, p_reason);
  RETURN NULL;
END $$;

COMMENT ON FUNCTION messaging.message_forget(p_name text, p_key text, p_reason text) IS 'for inboxd''s own programs; it keeps its name and parameters';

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
  v_newest bigint;
  v_older  bigint[];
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
  v_newest := "messaging".newest_of_key(m.consumer, m.key);
  v_older := "messaging".older_in_series(v_newest);
  IF v_older <> '{}' AND
    EXISTS (SELECT FROM unnest(v_older || v_newest) t (id) WHERE "messaging".lock_for('discard', t.id) IS NOT NULL) THEN
    RETURN 'a worker runs a message of its entity at this moment: try again';
  END IF;
  INSERT INTO "messaging".inbox (consumer, key, fingerprint) VALUES (m.consumer, m.key, '') ON CONFLICT (consumer, key) DO NOTHING;
  IF NOT FOUND THEN
    RETURN 'the key is known as done already';
  END IF;
  DELETE FROM "messaging".in_progress x WHERE x.consumer = m.consumer AND x.key = m.key;
  PERFORM "messaging".record_action('mark', m.consumer, m.key, NULL, p_reason);
  PERFORM "messaging".replace_parked(v_older, v_newest, NULL) WHERE v_older <> '{}';
  PERFORM "messaging".parked_discard(x.id) FROM "messaging".parked x WHERE x.consumer = m.consumer AND x.key = m.key;
  RETURN NULL;
END $$;

COMMENT ON FUNCTION messaging.message_mark(p_name text, p_key text, p_reason text) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.misdated_within(p_keep interval) RETURNS tstzrange
    LANGUAGE sql STABLE SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  SELECT l.misdated FROM "messaging".lineage l WHERE l.misdated_at > now() - p_keep AND
    lower(l.misdated) < l.misdated_at - '5 minutes'::interval
$$;

COMMENT ON FUNCTION messaging.misdated_within(p_keep interval) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.names_of(p_consumer text) RETURNS text[]
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  RETURN p_consumer || ARRAY(
    SELECT substr(a.detail, length('it was ') + 1) FROM "messaging".action a JOIN "messaging".consumer c ON c.id = a.consumer
    WHERE a.action = 'rename' AND c.name = p_consumer);
END $$;

COMMENT ON FUNCTION messaging.names_of(p_consumer text) IS 'internal: it may change or disappear in any release';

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

COMMENT ON FUNCTION messaging.need_to_readmit(p_rules integer, p_other integer, p_patience_ms bigint) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.newer_content(p_id bigint) RETURNS bigint
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_sort TO 'off'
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
  SELECT CASE WHEN x.effect <> 'denied' OR x.was_unknown THEN x.effect END INTO v_effect FROM "messaging".in_progress x
  WHERE x.consumer = r.consumer AND x.key = r.key AND NOT "messaging".fingerprints_differ(x.fingerprint, r.fingerprint);
  IF v_effect = 'done' THEN
    RETURN NULL;
  ELSIF v_effect IS NULL AND "messaging".is_by_inbox(r.rules) THEN
    RETURN v_id;
  END IF;
  RETURN (SELECT max(c.id) FROM "messaging".copies_of(p_id) c WHERE c.id > p_id AND c.state NOT IN ('mismatch', 'discarded'));
END $$;

COMMENT ON FUNCTION messaging.newer_content(p_id bigint) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.newest_of_key(p_consumer integer, p_key bytea) RETURNS bigint
    LANGUAGE plpgsql STRICT
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_sort TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
BEGIN
  RETURN (
    SELECT x.id FROM "messaging".parked x
    WHERE x.consumer = p_consumer AND x.key BETWEEN p_key AND p_key AND x.state NOT IN ('mismatch', 'discarded')
    ORDER BY x.key DESC, x.id DESC LIMIT 1);
END $$;

COMMENT ON FUNCTION messaging.newest_of_key(p_consumer integer, p_key bytea) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.newest_outbox(p_broker text, p_held bigint[]) RETURNS bigint[]
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_sort TO 'off'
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

COMMENT ON FUNCTION messaging.newest_outbox(p_broker text, p_held bigint[]) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.next_due(p_consumer integer, p_others text, p_identity text) RETURNS timestamp with time zone
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_sort TO 'off'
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

COMMENT ON FUNCTION messaging.next_due(p_consumer integer, p_others text, p_identity text) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.next_turn(p_consumer integer, p_rules integer) RETURNS timestamp with time zone
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_sort TO 'off'
    SET enable_bitmapscan TO 'off'
    AS $$
BEGIN
  RETURN least(
    (SELECT t.at FROM "messaging".group_turn t
     WHERE t.rules >= 0 AND t.rules = p_rules AND t.at >= "messaging".scan_floor() ORDER BY t.at LIMIT 1),
    (SELECT min(b.until) FROM "messaging".batches_of(p_consumer) b));
END $$;

COMMENT ON FUNCTION messaging.next_turn(p_consumer integer, p_rules integer) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.note_attempt(p_parked bigint, p_outcome text, p_host text, p_output text, p_statement text, p_error text, p_backtrace text DEFAULT NULL::text, p_build text DEFAULT NULL::text, p_version text DEFAULT NULL::text) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  c_attempts_kept CONSTANT integer := 5;
BEGIN
  UPDATE "messaging".parked x
  SET last_attempts = jsonb_build_array(jsonb_build_object(
      'attempt', x.attempts, 'at', to_char(x.changed_at AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"'),
      'host', p_host, 'reason', x.reason, 'detail', x.detail,
      'output', p_output, 'statement', p_statement, 'error', p_error,
      'backtrace', p_backtrace, 'build', p_build, 'version', p_version)) ||
    (coalesce(x.last_attempts, '[]') - (c_attempts_kept - 1))
  WHERE x.id = p_parked AND p_outcome IN ('parked', 'failed', 'mismatch', 'unresolved');
END $$;

COMMENT ON FUNCTION messaging.note_attempt(p_parked bigint, p_outcome text, p_host text, p_output text, p_statement text, p_error text, p_backtrace text, p_build text, p_version text) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.note_misdated(p_shown timestamp with time zone, p_own timestamp with time zone) RETURNS void
    LANGUAGE sql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  UPDATE "messaging".lineage l
  SET misdated = range_merge(CASE WHEN l.misdated_at > p_own - interval '31 days' THEN l.misdated ELSE 'empty' END,
        tstzrange(p_shown - interval '1 minute', p_shown + interval '2 minutes')),
      misdated_at = p_own + interval '2 minutes', is_mended = false
  WHERE (l.misdated @> tstzrange(p_shown, p_shown + interval '1 minute') AND l.misdated_at > p_own AND
    NOT l.is_mended) IS NOT TRUE
$$;

COMMENT ON FUNCTION messaging.note_misdated(p_shown timestamp with time zone, p_own timestamp with time zone) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.note_sweep() RETURNS void
    LANGUAGE sql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  UPDATE "messaging".lineage SET swept_at = now() + interval '1 second' WHERE (swept_at >= now()) IS NOT TRUE
$$;

COMMENT ON FUNCTION messaging.note_sweep() IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.offset_in_stream(p_properties bytea) RETURNS bytea
    LANGUAGE plpgsql IMMUTABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  RETURN (SELECT p.value FROM "messaging".read_properties(p_properties) WITH ORDINALITY p
    WHERE p.name = 'x-stream-offset' ORDER BY p.ordinality DESC LIMIT 1);
END $$;

COMMENT ON FUNCTION messaging.offset_in_stream(p_properties bytea) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.old_snapshot() RETURNS TABLE(description text, transactions integer)
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET jit TO 'off'
    AS $$
DECLARE
  c_dead CONSTANT bigint := (
    SELECT sum(pg_stat_get_dead_tuples(to_regclass('"messaging".' || t)))
    FROM unnest('{parked, outbox, outbox_delayed, in_progress, stream}'::text[]) t);
  h      record;
BEGIN
  IF c_dead < 1000 THEN
    RETURN;
  END IF;
  SELECT * INTO h FROM "messaging".snapshot_holders() x
  WHERE age(x.oldest) >= 20 AND (x.since > now() - interval '10 seconds') IS NOT TRUE
  ORDER BY age(x.oldest) DESC, x.since LIMIT 1;
  PERFORM pg_sleep(2), pg_stat_clear_snapshot() WHERE h.holder IS NOT NULL AND h.since IS NULL;
  RETURN QUERY SELECT format('%s holds a snapshot that is %s transactions old, so VACUUM cannot clean inboxd''s tables',
    x.holder, age(x.oldest)), age(x.oldest)
  FROM "messaging".snapshot_holders() x WHERE x.holder = h.holder AND x.oldest = h.oldest;
END $$;

COMMENT ON FUNCTION messaging.old_snapshot() IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.older_in_series(p_id bigint) RETURNS bigint[]
    LANGUAGE plpgsql STRICT
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_sort TO 'off'
    AS $$
DECLARE
  r     "messaging".parked;
  n     record;
  v_ids bigint[] := '{}';
BEGIN
  SELECT * INTO r FROM "messaging".parked x WHERE x.id = p_id AND x.debounce_until IS NOT NULL AND x.replaced_by + 0 IS NULL;
  FOR n IN
    SELECT p.id, p.place, p.version, p.debounce_until IS NOT NULL AND p.route IS NOT DISTINCT FROM r.route AND
      (SELECT true FROM "messaging".in_progress i WHERE i.consumer = p.consumer AND i.key = p.key) IS NULL AS may_fold
    FROM "messaging".parked p WHERE p.consumer = r.consumer AND p.entity = r.entity AND p.state NOT IN ('mismatch', 'discarded') AND p.replaced_by IS NULL AND p.place <> r.place
    ORDER BY p.place
  LOOP
    IF NOT n.may_fold THEN
      EXIT WHEN n.place > r.place;
      v_ids := '{}';
    ELSIF ("messaging".compare_versions(n.version, r.version), n.place) < (0, r.place) THEN
      v_ids := v_ids || n.id;
    END IF;
  END LOOP;
  RETURN v_ids;
END $$;

COMMENT ON FUNCTION messaging.older_in_series(p_id bigint) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.open_gap(p_first timestamp with time zone, p_last timestamp with time zone) RETURNS integer
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  c_places CONSTANT bigint := 1000000000000;
  c_since  CONSTANT timestamptz := least(p_first, coalesce(
    (SELECT max(d.seen_at) FROM "messaging".daemon d WHERE d.seen_at <= p_first),
    (SELECT max(m.applied_at) FROM "messaging".migration m)));
  v_gap    integer := "messaging".current_gap();
  v_held   bigint;
BEGIN
  IF v_gap IS NOT NULL THEN
    UPDATE "messaging".gap g
    SET since = CASE WHEN p_first < g.since THEN c_since ELSE g.since END, until = greatest(g.until, p_last), is_settled = false
    WHERE g.id = v_gap;
    RETURN v_gap;
  END IF;
  UPDATE "messaging".outbox_delayed d SET held_due_at = d.due_at, due_at = 'infinity'
  WHERE d.name IS NOT NULL AND d.held_due_at IS NULL;
  GET DIAGNOSTICS v_held = ROW_COUNT;
  PERFORM "messaging".doubt_key(i.consumer, i.key, 'program', i.began_at, p_last, true)
  FROM "messaging".in_progress i WHERE i.backend IS NOT NULL AND i.key < '\xfd';
  INSERT INTO "messaging".gap (id, incarnation, since, until, timeouts, first_place)
  SELECT coalesce(max(g.id), 0) + 1, "messaging".incarnation(), c_since, p_last, v_held,
    setval('"messaging".parked_token', nextval('"messaging".parked_token') + c_places) - c_places
  FROM "messaging".gap g RETURNING id INTO v_gap;
  RETURN v_gap;
END $$;

COMMENT ON FUNCTION messaging.open_gap(p_first timestamp with time zone, p_last timestamp with time zone) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.open_leases(p_consumer integer, p_keys bytea[], p_fingerprints bytea[], p_locks bigint[], p_parked bigint[], p_token bigint, p_lease_ms bigint, p_backend integer, p_entity bytea, p_by_inbox boolean, p_repeats boolean) RETURNS TABLE(verdict text, is_interrupted boolean, committed_at text, result bytea, content_type text, n bigint, wait_ms bigint, effect text, revision bigint)
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_bitmapscan TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  c_locked CONSTANT boolean[] := ARRAY(SELECT pg_try_advisory_xact_lock(x) FROM unnest(p_locks) x);
  c_step   CONSTANT integer := (p_backend IS NOT NULL)::integer;
  l        "messaging".in_progress;
  v_others bigint[];
BEGIN
  l.consumer := p_consumer;
  l.until := clock_timestamp() + p_lease_ms * interval '1 ms';
  IF p_backend IS NOT NULL THEN
    SELECT now(), CASE p_backend WHEN pg_backend_pid() THEN p_backend ELSE 0 END, "messaging".entity_lease_key(p_entity)
    INTO l.began_at, l.backend, l.entity_key;
    PERFORM set_config('idle_session_timeout', '0', false) WHERE l.backend <> 0; -- The idle session is a sign of life.
  END IF;
  WITH taken AS (
    INSERT INTO "messaging".in_progress AS x (consumer, key, fingerprint, token, until, effect, began_at, backend, entity_key)
    SELECT p_consumer, t.key, t.fingerprint, p_token + c_step * (t.o - 1), l.until, 'none', l.began_at, l.backend, l.entity_key
    FROM unnest(p_keys, p_fingerprints, c_locked, p_parked) WITH ORDINALITY t (key, fingerprint, is_locked, parked, o)
    WHERE t.is_locked AND
      (SELECT true FROM "messaging".inbox i WHERE i.consumer = p_consumer AND i.key = t.key) IS NULL AND
      (SELECT true FROM "messaging".parked p WHERE p.consumer = p_consumer AND p.key = t.key AND
        (p.id = t.parked AND p.revision IS NULL AND p.original IS NULL) IS NOT TRUE LIMIT 1) IS NULL
    ON CONFLICT (consumer, key) DO NOTHING RETURNING x.key)
  SELECT ARRAY(SELECT t.o FROM unnest(p_keys) WITH ORDINALITY t (key, o) WHERE t.key NOT IN (SELECT k.key FROM taken k))
  INTO v_others;
  FOREACH n IN ARRAY v_others LOOP
    SELECT p_keys[n], p_fingerprints[n], p_token + c_step * (n - 1) INTO l.key, l.fingerprint, l.token;
    SELECT * INTO verdict, is_interrupted, committed_at, result, content_type, wait_ms, effect
    FROM "messaging".lease_key(l, p_parked <> '{}', p_by_inbox, p_repeats);
    revision := CASE WHEN p_backend IS NULL THEN "messaging".revise_lease(p_consumer, l.key, coalesce(p_parked[n], 0), effect) END;
    RETURN NEXT;
  END LOOP;
END $$;

COMMENT ON FUNCTION messaging.open_leases(p_consumer integer, p_keys bytea[], p_fingerprints bytea[], p_locks bigint[], p_parked bigint[], p_token bigint, p_lease_ms bigint, p_backend integer, p_entity bytea, p_by_inbox boolean, p_repeats boolean) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.open_schedule(p_name text, p_destination text[], p_rule text, OUT done_s bigint, OUT is_changed boolean, OUT elsewhere_s bigint) RETURNS record
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  SELECT floor(extract(epoch FROM max(s.done_until))), false INTO elsewhere_s, is_changed FROM "messaging".schedule s
  WHERE s.name = p_name AND s.destination <> p_destination;
  IF NOT EXISTS (SELECT FROM "messaging".schedule s WHERE s.name = p_name AND s.destination = p_destination) THEN
    INSERT INTO "messaging".schedule (name, destination, rule, done_until) VALUES (p_name, p_destination, p_rule, now())
    ON CONFLICT DO NOTHING;
    is_changed := FOUND AND elsewhere_s IS NOT NULL;
  END IF;
  PERFORM FROM "messaging".schedule s
  WHERE s.name = p_name AND s.destination = p_destination AND s.rule <> p_rule FOR UPDATE SKIP LOCKED;
  IF FOUND THEN
    is_changed := true;
    UPDATE "messaging".schedule s
    SET rule = p_rule, done_until = greatest(s.done_until, now() - interval '1 minute')
    WHERE s.name = p_name AND s.destination = p_destination;
  END IF;
  SELECT floor(extract(epoch FROM s.done_until)) INTO STRICT done_s FROM "messaging".schedule s
  WHERE s.name = p_name AND s.destination = p_destination;
END $$;

COMMENT ON FUNCTION messaging.open_schedule(p_name text, p_destination text[], p_rule text, OUT done_s bigint, OUT is_changed boolean, OUT elsewhere_s bigint) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.other_entries() RETURNS text[]
    LANGUAGE sql STABLE
    RETURN string_to_array(COALESCE(current_setting('inboxd.other_entries'::text, true), ''::text), ' '::text);

COMMENT ON FUNCTION messaging.other_entries() IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.outbox_floor(p_broker text, OUT at bigint, OUT visited bigint) RETURNS record
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_sort TO 'off'
    AS $$
BEGIN
  visited := "messaging".visited_in_outbox();
  SELECT "messaging".floor_at(t.at) INTO at FROM (SELECT least(now(),
    (SELECT o.next_at FROM "messaging".outbox o WHERE o.broker = p_broker AND o.next_at <= now() ORDER BY 1 LIMIT 1),
    (SELECT d.due_at FROM "messaging".outbox_delayed d WHERE d.broker = p_broker AND d.due_at <= now() ORDER BY 1 LIMIT 1))
    OFFSET 0) t (at);
  visited := "messaging".visited_in_outbox() - visited;
END $$;

COMMENT ON FUNCTION messaging.outbox_floor(p_broker text, OUT at bigint, OUT visited bigint) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.outbox_lane(p_exchange text, p_is_answer boolean, p_routing_key text, p_order_key text) RETURNS bigint
    LANGUAGE sql IMMUTABLE
    RETURN ((((((hashtext(p_exchange) # (p_is_answer)::integer) & 1048575))::bigint << 40) + (((COALESCE(hashtext(p_routing_key), 0) & 1048575))::bigint << 20)) + (COALESCE((hashtext(p_order_key) | 1), 0) & 1048575));

COMMENT ON FUNCTION messaging.outbox_lane(p_exchange text, p_is_answer boolean, p_routing_key text, p_order_key text) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.outbox_rows(p_most bigint) RETURNS TABLE(at timestamp with time zone, kind text, id bigint, error text, exchange text, routing_key text, next_at timestamp with time zone, properties jsonb, body bytea, history bigint, cause_terms text[])
    LANGUAGE sql STABLE
    BEGIN ATOMIC
( SELECT x.created_at,
     'outbox'::text,
     x.id,
     NULLIF(x.error, ''::text) AS "nullif",
     x.exchange,
     x.routing_key,
     x.next_at,
     x.properties,
     x.body,
     x.history,
     x.cause_terms
    FROM messaging.outbox x
   WHERE (x.body IS NOT NULL)
  LIMIT outbox_rows.p_most)
 UNION ALL
 ( SELECT x.due_at,
     'outbox_delayed'::text,
     x.id,
     NULL::text,
     x.exchange,
     x.routing_key,
     x.due_at,
     x.properties,
     x.body,
     x.history,
     x.cause_terms
    FROM messaging.outbox_delayed x
  LIMIT outbox_rows.p_most);
END;

COMMENT ON FUNCTION messaging.outbox_rows(p_most bigint) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.outcome_of(p_reason text) RETURNS text
    LANGUAGE sql IMMUTABLE
    RETURN CASE WHEN (p_reason = 'rejected'::text) THEN 'refused'::text WHEN (p_reason = ANY (ARRAY['held_back'::text, 'unknown'::text])) THEN 'unanswered'::text WHEN (p_reason = ANY (ARRAY['broken'::text, 'daemon_crashed'::text])) THEN 'harmful'::text WHEN (p_reason = 'undecodable'::text) THEN 'unreadable'::text WHEN (p_reason = ANY (ARRAY['retry'::text, 'sql_error'::text, 'crashed'::text, 'timed_out'::text, 'interrupted'::text])) THEN 'failed'::text ELSE NULL::text END;

COMMENT ON FUNCTION messaging.outcome_of(p_reason text) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.outside_of(p_consumer integer, p_route text) RETURNS text
    LANGUAGE sql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  SELECT t.outside FROM "messaging".rules r, jsonb_each(r.traits) e, LATERAL (
    SELECT nullif(coalesce(e.value ->> 'outside', CASE WHEN e.value ? 'effect' THEN 'call' END), 'none') AS outside) t
  WHERE r.consumer = p_consumer ORDER BY e.key = coalesce(p_route, '') DESC, r.since DESC, t.outside LIMIT 1
$$;

COMMENT ON FUNCTION messaging.outside_of(p_consumer integer, p_route text) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.overtake_outbox(p_broker text, p_held bigint[], p_most integer) RETURNS bigint[]
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_sort TO 'off'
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

COMMENT ON FUNCTION messaging.overtake_outbox(p_broker text, p_held bigint[], p_most integer) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.own_entry() RETURNS text
    LANGUAGE sql STABLE
    RETURN NULLIF(current_setting('inboxd.entry'::text, true), ''::text);

COMMENT ON FUNCTION messaging.own_entry() IS 'internal: it may change or disappear in any release';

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

COMMENT ON FUNCTION messaging.park(p_consumer integer, p_key bytea, p_fingerprint bytea, p_state text, p_reason text, p_detail text, p_sqlstate text, p_attempts integer, p_crashes integer, p_delay_ms bigint, p_parked bigint, p_token bigint, p_queue text, p_exchange bytea, p_routing_key bytea, p_redelivered boolean, p_properties bytea, p_body bytea, p_body_size bigint, p_by_inbox boolean, p_entity bytea, OUT outcome text, OUT id bigint) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.park_message(p_consumer integer, p_key bytea, p_fingerprint bytea, p_state text, p_reason text, p_detail text, p_sqlstate text, p_attempts integer, p_crashes integer, p_delay_ms bigint, p_parked bigint, p_token bigint, p_queue text, p_exchange bytea, p_routing_key bytea, p_redelivered boolean, p_properties bytea, p_body bytea, p_body_size bigint, p_by_inbox boolean, p_entity bytea, p_rules integer, p_route text, p_not_before timestamp with time zone, p_revision bigint, p_preliminary bytea, p_former bytea[], p_group bytea DEFAULT NULL::bytea, p_terms bytea DEFAULT NULL::bytea, OUT outcome text, OUT id bigint, OUT copies bigint) RETURNS record
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
DECLARE
  m "messaging".parked;
BEGIN
  SELECT $1, $2, $3, $4, $5, $6, $7, $8, $9, $11, $12, $13, $14, $15, $16, $17, $19, $21, $22, $23, $24, $25, $28,
    "messaging".split_terms(p_terms)
  INTO m.consumer, m.key, m.fingerprint, m.state, m.reason, m.detail, m.sqlstate, m.attempts, m.crashes, m.id, m.token, m.queue,
    m.exchange, m.routing_key, m.redelivered, m.properties, m.body_size, m.entity, m.rules, m.route, m.not_before, m.revision,
    m.group_name, m.terms;
  SELECT * INTO outcome, id, copies FROM "messaging".park_row(m, p_body, p_delay_ms, 0, p_by_inbox, p_preliminary, p_former);
END $_$;

COMMENT ON FUNCTION messaging.park_message(p_consumer integer, p_key bytea, p_fingerprint bytea, p_state text, p_reason text, p_detail text, p_sqlstate text, p_attempts integer, p_crashes integer, p_delay_ms bigint, p_parked bigint, p_token bigint, p_queue text, p_exchange bytea, p_routing_key bytea, p_redelivered boolean, p_properties bytea, p_body bytea, p_body_size bigint, p_by_inbox boolean, p_entity bytea, p_rules integer, p_route text, p_not_before timestamp with time zone, p_revision bigint, p_preliminary bytea, p_former bytea[], p_group bytea, p_terms bytea, OUT outcome text, OUT id bigint, OUT copies bigint) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.park_row(m messaging.parked, p_body bytea, p_delay_ms bigint, p_max_wait_ms bigint, p_by_inbox boolean, p_preliminary bytea, p_former bytea[], OUT outcome text, OUT id bigint, OUT copies bigint) RETURNS record
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  c_plain   CONSTANT bytea := m.fingerprint;
  c_looks   CONSTANT boolean := m.state IS NULL;
  r         "messaging".parked;
  v_state   text := m.state;
  v_outcome text := "messaging".outcome_of(m.reason);
BEGIN
  -- A worker that commits the key of a replaced message has locked its row, and not its key.
  IF NOT pg_try_advisory_xact_lock("messaging".key_lock(m.consumer, m.key)) OR (
    SELECT x.replaced_by IS NOT NULL AND
      (SELECT true FROM "messaging".parked l WHERE l.ctid = x.ctid FOR KEY SHARE SKIP LOCKED) IS NULL
    FROM "messaging".parked x WHERE x.consumer = m.consumer AND x.key = m.key LIMIT 1) THEN
    outcome := 'busy';
    RETURN;
  END IF;
  DELETE FROM "messaging".started x
  WHERE x.consumer = m.consumer AND x.key = coalesce(m.key, '\x06' || sha256(p_body)) AND x.fingerprint = c_plain;

  IF m.id IS NOT NULL THEN
    SELECT * INTO r FROM "messaging".parked x WHERE x.id = m.id AND x.state || '' = 'waiting' AND x.token = m.token FOR UPDATE;
    IF NOT FOUND AND (m.reason IS DISTINCT FROM 'broken' OR EXISTS (SELECT FROM "messaging".parked x WHERE x.id = m.id)) THEN
      outcome := 'dropped'; -- But a broken handler may have committed the transaction that deleted the row.
      RETURN;
    END IF;
  END IF;

  IF m.key IS NOT NULL AND p_by_inbox THEN
    -- The insert decides, as in a claim.  Then the row is deleted again.
    INSERT INTO "messaging".inbox (consumer, key, fingerprint) VALUES (m.consumer, m.key, c_plain)
    ON CONFLICT (consumer, key) DO NOTHING;
    IF FOUND THEN
      DELETE FROM "messaging".inbox x WHERE x.consumer = m.consumer AND x.key = m.key;
    ELSIF m.reason IS DISTINCT FROM 'broken' THEN -- then the handler may have committed the row without the work
      IF NOT "messaging".is_mismatch(m.consumer, m.key, c_plain, p_former, m.rules) THEN
        SELECT 'duplicate', count(*) INTO outcome, copies FROM "messaging".finish_row(r.id, m.token, NULL) f WHERE f.id <> r.id;
        PERFORM pg_logical_emit_message(true, 'inboxd', '');
        RETURN;
      END IF;
      v_state := 'mismatch';
    END IF;
  END IF;

  IF m.key IS NOT NULL AND r.id IS NULL THEN
    -- Without the inbox, each delivery runs.  Waiting for a turn must not change that, nor may "on, off, on" end as "off".
    m.stands_alone := NOT p_by_inbox AND EXISTS (
      SELECT FROM "messaging".parked x WHERE x.consumer = m.consumer AND x.key = m.key AND x.state || '' = 'waiting' AND
        (m.reason = 'group' OR c_looks AND NOT m.redelivered AND x.next_at IS NULL AND x.entity = m.entity AND
          x.id < "messaging".newest_of_key(m.consumer, m.key)) AND
        x.last_outcome = 'none' AND x.not_before IS NULL AND "messaging".plain_fingerprint(x.fingerprint) = c_plain);
    m.fingerprint := CASE WHEN m.stands_alone THEN "messaging".unique_fingerprint(c_plain) ELSE
      "messaging".stored_fingerprint(m.consumer, m.key, c_plain, m.exchange, m.routing_key, m.properties, p_body, NULL) END;
    SELECT * INTO r FROM "messaging".parked x WHERE x.consumer = m.consumer AND x.key = m.key AND x.fingerprint = m.fingerprint;
    IF FOUND THEN
      SELECT "messaging".meet_copy(m, r), r.id INTO outcome, id;
      RETURN;
    END IF;
  END IF;

  IF v_state IS NULL AND m.fingerprint = c_plain THEN
    outcome := 'again';
    RETURN;
  ELSIF v_state IS NULL THEN
    SELECT 'waiting', 'sent_again', 'it differs from a parked message with the same key and fingerprint', 0
    INTO v_state, m.reason, m.detail, p_delay_ms;
  END IF;

  -- All variants of a key share one place in the order, so a correction runs where its original failed.  Without the
  -- inbox, other content may be the next message of the key, which must not pass one that only waits.
  IF m.entity IS NOT NULL AND m.stands_alone IS NOT TRUE THEN
    SELECT min(x.place) INTO m.place FROM unnest(ARRAY[m.key, p_preliminary]) k (key), LATERAL (
      SELECT p.entity, p.state, p.fingerprint, p.place FROM "messaging".parked p
      WHERE p.consumer = m.consumer AND p.key = k.key OFFSET 0) x
    WHERE x.entity = m.entity AND x.state <> 'discarded' AND
      (p_by_inbox OR x.state <> 'waiting' OR "messaging".plain_fingerprint(x.fingerprint) = c_plain);
  END IF;
  m.place := coalesce(r.place, m.place, nextval('"messaging".parked_token'));

  m.lane := CASE WHEN m.reason = 'behind' AND r.replay IS NOT NULL THEN 'replay' ELSE 'retry' END;
  m.next_at := clock_timestamp() + p_delay_ms * interval '1 ms';
  IF v_state = 'mismatch' THEN
    SELECT 'mismatch', 'the key is known with other content', '' INTO m.reason, m.detail, m.sqlstate;
  ELSIF m.reason IN ('group', 'debounce') OR m.reason = 'held_back' AND m.group_name IS NOT NULL THEN
    m.lane := CASE WHEN r.id IS NOT NULL AND m.entity IS NOT NULL THEN 'awaited' ELSE 'delayed' END;
  ELSIF m.reason = 'not_before' OR v_state = 'waiting' AND r.id IS NULL AND m.not_before > clock_timestamp() THEN
    SELECT 'delayed', m.not_before INTO m.lane, m.next_at;
  ELSIF m.reason = 'behind' AND "messaging".will_be_woken(m.consumer, m.entity, m.place) THEN
    m.next_at := NULL;
  END IF;

  IF r.id IS NULL THEN
    PERFORM "messaging".unfold(x) FROM "messaging".parked x
    WHERE m.entity IS NOT NULL AND x.consumer = m.consumer AND x.key = m.key AND (x.replaces > 0 OR x.replaced_by + 0 > 0) AND
      ((x.entity, x.route) IS DISTINCT FROM (m.entity, m.route) OR "messaging".compare_versions(m.version, x.version) < 0);
    SELECT v_state, v_outcome, p_body, "messaging".own_entry(), clock_timestamp() + nullif(p_max_wait_ms, 0) * interval '1 ms'
    INTO m.state, m.last_outcome, m.body, m.entry, m.debounce_until;
    SELECT i.id, i.state INTO id, v_state FROM "messaging".insert_parked(ARRAY[m]) i;
  ELSE
    IF (r.entity, r.route, r.rules, r.group_name, r.revision, r.uid) IS DISTINCT FROM
      (m.entity, m.route, m.rules, m.group_name, coalesce(r.revision, m.revision), coalesce(r.uid, m.uid)) THEN
      SELECT m.entity, m.route, m.rules, m.group_name, coalesce(r.revision, m.revision), coalesce(r.uid, m.uid)
      INTO r.entity, r.route, r.rules, r.group_name, r.revision, r.uid;
      PERFORM "messaging".amend_parked(r);
    END IF;
    SELECT v_state, m.reason, m.detail, m.sqlstate, m.attempts, m.crashes, 0, m.next_at, m.lane,
      coalesce(v_outcome, r.last_outcome)
    INTO r.state, r.reason, r.detail, r.sqlstate, r.attempts, r.crashes, r.losses, r.next_at, r.lane, r.last_outcome;
    SELECT r.id, "messaging".settle_parked(r) INTO id, v_state;
  END IF;
  outcome := CASE WHEN v_state IN ('mismatch', 'unresolved') THEN v_state WHEN c_looks THEN 'revived' ELSE 'parked' END;
END $$;

COMMENT ON FUNCTION messaging.park_row(m messaging.parked, p_body bytea, p_delay_ms bigint, p_max_wait_ms bigint, p_by_inbox boolean, p_preliminary bytea, p_former bytea[], OUT outcome text, OUT id bigint, OUT copies bigint) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.park_untried(p_consumer integer, p_rules integer, p_queue text, p_has_groups boolean, p_in_order boolean, p_keys bytea[], p_preliminaries bytea[], p_fingerprints bytea[], p_reasons bytea[], p_details bytea[], p_exchanges bytea[], p_routing_keys bytea[], p_properties bytea[], p_bodies bytea[], p_entities bytea[], p_routes bytea[], p_groups bytea[], p_terms bytea[], p_locks bigint[], p_delays bigint[], p_not_befores bigint[], p_max_waits bigint[], p_versions bigint[]) RETURNS TABLE(n bigint, superseded bytea)
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_bitmapscan TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  v_are_new boolean[] := ARRAY(SELECT pg_try_advisory_xact_lock(l) FROM unnest(p_locks) l);
  v_rows    "messaging".parked[] := '{}';
  m         "messaging".parked;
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
  SELECT p_consumer, p_rules, p_queue, "messaging".own_entry(), 'delayed' INTO m.consumer, m.rules, m.queue, m.entry, m.lane;
  FOR m.reason, m.detail, m.next_at, m.key, m.fingerprint, m.exchange, m.routing_key, m.properties, m.body, m.entity, m.route,
    m.not_before, m.group_name, m.debounce_until, m.version, m.terms IN
    SELECT convert_from(t.reason, 'UTF8'), convert_from(t.detail, 'UTF8'),
      CASE t.reason WHEN 'not_before' THEN x.not_before ELSE clock_timestamp() + t.delay * interval '1 ms' END,
      t.key, t.fingerprint, t.exchange, t.routing_key, t.properties, t.body, nullif(t.entity, ''),
      convert_from(nullif(t.route, ''), 'UTF8'), x.not_before, CASE WHEN p_has_groups THEN t.name END,
      clock_timestamp() + nullif(t.max_wait, 0) * interval '1 ms', CASE WHEN t.max_wait <> 0 THEN t.version END,
      "messaging".split_terms(nullif(t.terms, ''))
    FROM unnest(v_are_new, p_keys, p_fingerprints, p_reasons, p_details, p_exchanges, p_routing_keys, p_properties, p_bodies,
        p_entities, p_routes, p_groups, p_terms, p_delays, p_not_befores, p_max_waits, p_versions)
      t (is_new, key, fingerprint, reason, detail, exchange, routing_key, properties, body,
        entity, route, name, terms, delay, not_before, max_wait, version),
      LATERAL (SELECT 'epoch'::timestamptz + nullif(t.not_before, 0) * interval '1 ms' AS not_before) x
    WHERE t.is_new
  LOOP
    v_rows := v_rows || m;
  END LOOP;
  PERFORM "messaging".insert_parked(v_rows);
  RETURN QUERY SELECT unnest(array_positions(v_are_new, true))::bigint, NULL::bytea;
END $$;

COMMENT ON FUNCTION messaging.park_untried(p_consumer integer, p_rules integer, p_queue text, p_has_groups boolean, p_in_order boolean, p_keys bytea[], p_preliminaries bytea[], p_fingerprints bytea[], p_reasons bytea[], p_details bytea[], p_exchanges bytea[], p_routing_keys bytea[], p_properties bytea[], p_bodies bytea[], p_entities bytea[], p_routes bytea[], p_groups bytea[], p_terms bytea[], p_locks bigint[], p_delays bigint[], p_not_befores bigint[], p_max_waits bigint[], p_versions bigint[]) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.parked_absent(p_id bigint) RETURNS text
    LANGUAGE sql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  SELECT CASE WHEN EXISTS (SELECT FROM "messaging".parked x WHERE x.id = p_id)
    THEN 'a worker runs it at this moment: try again'
    ELSE 'no such message is parked' END
$$;

COMMENT ON FUNCTION messaging.parked_absent(p_id bigint) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.parked_body(p_parked bigint) RETURNS bytea
    LANGUAGE sql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  SELECT coalesce(x.body,
    (SELECT string_agg(c.data, ''::bytea ORDER BY c.seq)
     FROM "messaging".parked_chunk c WHERE c.parked = x.id), ''::bytea)
  FROM "messaging".parked x WHERE x.id = p_parked
$$;

COMMENT ON FUNCTION messaging.parked_body(p_parked bigint) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.parked_discard(p_id bigint) RETURNS text
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  v_was_waiting CONSTANT boolean := (SELECT x.state = 'waiting' FROM "messaging".parked x WHERE x.id = p_id);
  v_folded      CONSTANT bigint[] := "messaging".folded_into(p_id);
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
    PERFORM "messaging".remark(CASE
      WHEN bool_or(x.next_at IS NOT NULL)
        THEN 'the newest of the messages that it has replaced runs now, unless it is selected, too'
      WHEN bool_and(x.state = 'discarded') THEN 'the messages that it has replaced are discarded, too' END)
    FROM "messaging".parked x WHERE x.id = ANY (v_folded);
    PERFORM "messaging".remark(CASE v.effect WHEN 'none' THEN NULL
      WHEN 'committed' THEN 'the work that its program has committed stays'
      WHEN 'done' THEN 'its effect outside the database has happened'
        ELSE 'its effect outside the database may have happened' END)
    FROM "messaging".parked_view v WHERE v.id = p_id;
  END IF;
  RETURN v_refused;
END $$;

COMMENT ON FUNCTION messaging.parked_discard(p_id bigint) IS 'discards a parked message';

CREATE FUNCTION messaging.parked_edit(p_id bigint, p_body bytea, p_properties bytea DEFAULT NULL::bytea, p_exchange bytea DEFAULT NULL::bytea, p_routing_key bytea DEFAULT NULL::bytea, OUT refused text, OUT copy bigint) RETURNS record
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_sort TO 'off'
    AS $$
DECLARE
  v_folded CONSTANT bigint[] := "messaging".folded_into(p_id);
  r        "messaging".parked;
  m        "messaging".parked;
BEGIN
  PERFORM "messaging".begin_command('edit', p_id);
  refused := "messaging".lock_for('edit', p_id);
  SELECT * INTO r FROM "messaging".parked x WHERE x.id = p_id;
  IF refused IS NOT NULL OR NOT pg_try_advisory_xact_lock("messaging".key_lock(r.consumer, r.key)) THEN
    refused := coalesce(refused, "messaging".parked_absent(p_id));
  ELSIF r.state <> 'mismatch' AND EXISTS (
    SELECT FROM "messaging".in_progress x
    WHERE x.consumer = r.consumer AND x.key = r.key AND (x.effect NOT IN ('denied', 'failed') OR x.was_unknown)) THEN
    refused := 'its effect outside the database may have happened with the old content: resolve or retry it';
  ELSIF r.replaced_by IS NOT NULL AND
    (SELECT x.key = r.key FROM "messaging".parked x WHERE x.id = "messaging".winner_of(p_id)) IS NOT TRUE
  THEN
    refused := format('the newer message %s runs in its place: edit that', "messaging".winner_of(p_id));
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
  SELECT r.consumer, r.entry, r.rules, r.queue, r.key, r.entity, r.place, r.group_name, r.version, r.terms, r.stands_alone
  INTO m.consumer, m.entry, m.rules, m.queue, m.key, m.entity, m.place, m.group_name, m.version, m.terms, m.stands_alone;
  m.route := r.route;
  m.original := p_id;
  m.is_unread := true;
  m.fingerprint := "messaging".unique_fingerprint(r.fingerprint);
  m.exchange := coalesce(p_exchange, r.exchange);
  m.routing_key := coalesce(p_routing_key, r.routing_key);
  m.properties := coalesce(p_properties, r.properties);
  m.body := p_body;
  m.reason := 'edited';
  m.lane := 'urgent';
  m.next_at := clock_timestamp();
  SELECT i.id INTO copy FROM "messaging".insert_parked(ARRAY[m]) i;
  -- The copy stands for what the original has replaced, unless it may have a lower version.  readmit checks the other facts.
  PERFORM "messaging".replace_parked(ARRAY(
    SELECT x.id FROM "messaging".parked x WHERE x.id = ANY (v_folded) AND x.state || '' <> 'discarded'), copy, NULL)
  WHERE NOT EXISTS (SELECT FROM "messaging".rules u WHERE u.id = r.rules AND u.definition ? 'version');
  PERFORM "messaging".remark('the copy waits for older messages of its entity') WHERE r.place > (
    SELECT p.place FROM "messaging".parked p WHERE p.consumer = r.consumer AND p.entity = r.entity AND p.state NOT IN ('mismatch', 'discarded') AND p.replaced_by IS NULL
    ORDER BY p.place LIMIT 1);
  PERFORM "messaging".record_action('edit', r.consumer, r.key, p_id,
    format('the copy is %s; SHA-256 of its body: %s', copy, encode(sha256(p_body), 'hex')));
END $$;

COMMENT ON FUNCTION messaging.parked_edit(p_id bigint, p_body bytea, p_properties bytea, p_exchange bytea, p_routing_key bytea, OUT refused text, OUT copy bigint) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.parked_floor(p_consumer integer, p_rules integer, OUT at bigint, OUT visited bigint) RETURNS record
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  visited := "messaging".visited('parked_due');
  SELECT "messaging".floor_at(least(now(), min(l.next_at), CASE WHEN count(l.next_at) > 0 THEN
    "messaging".next_turn(p_consumer, p_rules) END)) INTO at FROM "messaging".parked_lanes(p_consumer) l;
  visited := "messaging".visited('parked_due') - visited;
END $$;

COMMENT ON FUNCTION messaging.parked_floor(p_consumer integer, p_rules integer, OUT at bigint, OUT visited bigint) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.parked_lanes(p_consumer integer) RETURNS TABLE(rules integer, lane text, next_at timestamp with time zone)
    LANGUAGE plpgsql STABLE ROWS 4
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_sort TO 'off'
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

COMMENT ON FUNCTION messaging.parked_lanes(p_consumer integer) IS 'internal: it may change or disappear in any release';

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
  ELSIF EXISTS (SELECT FROM "messaging".in_progress x WHERE x.consumer = r.consumer AND x.key = r.key AND x.kind <> 'call')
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
    PERFORM "messaging".remark('its time has not come, so it is delayed') WHERE NOT "messaging".revive(v_id, true);
    PERFORM "messaging".postpone_parked(ARRAY[v_id], v_until) FROM "messaging".parked x WHERE x.id = v_id AND x.next_at < v_until;
    PERFORM "messaging".record_action('resolve', r.consumer, r.key, v_id, CASE WHEN p_is_done THEN 'done' ELSE 'again' END);
  END LOOP;
  RETURN NULL;
END $$;

COMMENT ON FUNCTION messaging.parked_resolve(p_id bigint, p_is_done boolean) IS 'says whether an outside effect has happened';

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
    IF NOT r.is_unread AND EXISTS (
      SELECT FROM "messaging".inbox x WHERE x.consumer = r.consumer AND x.key = r.key
        AND "messaging".fingerprints_differ(x.fingerprint, r.fingerprint)) THEN
      SELECT 'mismatch', 'mismatch', 'the key is known with other content', '' INTO r.state, r.reason, r.detail, r.sqlstate;
    END IF;
    r.next_at := r.not_before;
    PERFORM "messaging".settle_parked(r);
    PERFORM "messaging".record_action('restore', r.consumer, r.key, r.id);
  END LOOP;
  PERFORM "messaging".remark(coalesce('its newest content runs in its place: message ' || "messaging".newer_content(p_id),
    CASE WHEN x.state = 'failed' AND x.last_outcome = 'none' THEN 'it is failed now: retry it to let it run' END))
  FROM "messaging".parked x WHERE x.id = p_id;
  RETURN NULL;
END $$;

COMMENT ON FUNCTION messaging.parked_restore(p_id bigint) IS 'undoes a discard';

CREATE FUNCTION messaging.parked_retry(p_id bigint) RETURNS text
    LANGUAGE sql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$ SELECT "messaging".retry_message(p_id, true) $$;

COMMENT ON FUNCTION messaging.parked_retry(p_id bigint) IS 'lets a parked message run again';

CREATE FUNCTION messaging.parked_under(p_consumer integer, p_rules integer, p_most integer) RETURNS TABLE(id bigint, next_at timestamp with time zone, body_size bigint)
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_sort TO 'off'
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

COMMENT ON FUNCTION messaging.parked_under(p_consumer integer, p_rules integer, p_most integer) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.pass_tick(p_name text, p_destination text[], p_after bigint, p_tick bigint, p_body bytea, p_properties jsonb) RETURNS boolean
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  PERFORM FROM "messaging".schedule s
  WHERE s.name = p_name AND s.destination = p_destination AND floor(extract(epoch FROM s.done_until)) = p_after
  FOR UPDATE SKIP LOCKED;
  IF NOT FOUND THEN
    RETURN false;
  END IF;
  UPDATE "messaging".schedule s SET done_until = to_timestamp(p_tick) WHERE s.name = p_name AND s.destination = p_destination;
  IF p_body IS NOT NULL THEN
    PERFORM "messaging".publish(p_destination[2], p_destination[3], p_body, p_properties, p_destination[1]);
  END IF;
  RETURN true;
END $$;

COMMENT ON FUNCTION messaging.pass_tick(p_name text, p_destination text[], p_after bigint, p_tick bigint, p_body bytea, p_properties jsonb) IS 'internal: it may change or disappear in any release';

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

COMMENT ON FUNCTION messaging.pause_consumer(p_name text, p_reason text) IS 'pauses a consumer in all daemons';

CREATE FUNCTION messaging.pending_work() RETURNS TABLE(what text, name text, count bigint)
    LANGUAGE sql STABLE SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET jit TO 'off'
    AS $$
  SELECT 'parked messages', c.name, count(*) FROM "messaging".parked p JOIN "messaging".consumer c ON c.id = p.consumer
  WHERE p.state <> 'discarded' GROUP BY 2
  UNION ALL SELECT 'messages of replays', c.name, sum(r.unparked)
  FROM "messaging".replay r JOIN "messaging".consumer c ON c.id = r.consumer WHERE r.unparked > 0 GROUP BY 2
  UNION ALL SELECT 'offsets of streams', c.name, count(*)
  FROM "messaging".stream s JOIN "messaging".consumer c ON c.id = s.consumer GROUP BY 2
  UNION ALL SELECT 'messages of the outbox', o.broker, count(*) FROM "messaging".outbox o GROUP BY 2
  UNION ALL SELECT CASE WHEN d.name IS NULL THEN 'delayed messages' ELSE 'timeouts' END, d.broker, count(*)
  FROM "messaging".outbox_delayed d GROUP BY 1, 2
  ORDER BY 1, 2
$$;

COMMENT ON FUNCTION messaging.pending_work() IS 'internal: it may change or disappear in any release';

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

COMMENT ON FUNCTION messaging.phase_of(p_id bigint) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.plain_fingerprint(p_stored bytea) RETURNS bytea
    LANGUAGE sql IMMUTABLE
    RETURN substr(p_stored, 1, (length(p_stored) % 32));

COMMENT ON FUNCTION messaging.plain_fingerprint(p_stored bytea) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.plan_replay(p_selection jsonb, p_skips_caused boolean) RETURNS TABLE(consumer text, route text, messages bigint, oldest timestamp with time zone, newest timestamp with time zone, incomplete bigint, erased bigint, caused bigint, effect text, has_versions boolean, last_id bigint, has_order boolean)
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  RETURN QUERY SELECT c.name, g.route, g.n - g.erased, g.oldest, g.newest, g.incomplete, g.erased, g.caused,
    r.traits -> coalesce(g.route, '') ->> 'effect', r.definition ? 'version', max(g.last_id) OVER (), r.definition ? 'entity'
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

COMMENT ON FUNCTION messaging.plan_replay(p_selection jsonb, p_skips_caused boolean) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.postpone_outbox(p_id bigint, p_error text, p_is_exchange boolean) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_sort TO 'off'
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

COMMENT ON FUNCTION messaging.postpone_outbox(p_id bigint, p_error text, p_is_exchange boolean) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.postpone_parked(p_ids bigint[], p_at timestamp with time zone) RETURNS void
    LANGUAGE plpgsql STRICT
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
BEGIN
  UPDATE "messaging".parked x SET next_at = p_at, changed_at = least(x.changed_at, clock_timestamp())
  WHERE x.id = ANY (p_ids) AND x.state || '' = 'waiting' AND x.replaced_by IS NULL;
END $$;

COMMENT ON FUNCTION messaging.postpone_parked(p_ids bigint[], p_at timestamp with time zone) IS 'internal: it may change or disappear in any release';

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
    INSERT INTO "messaging".outbox_delayed (broker, due_at, order_key, exchange, routing_key, properties, body, history, cause_terms)
    VALUES (broker, clock_timestamp() + v_delay, order_key, exchange, routing_key, properties, body, v_history,
      "messaging".cause_terms(v_cause));
    RETURN;
  END IF;
  INSERT INTO "messaging".outbox (broker, order_key, exchange, routing_key, properties, body, writer, is_answer, correlation_id,
    history, cause_terms)
  VALUES (broker, order_key, exchange,
    CASE WHEN v_answer THEN encode(convert_to(routing_key, 'UTF8'), 'escape') ELSE routing_key END, properties, body,
    CASE WHEN order_key IS NOT NULL THEN pg_current_xact_id() END, v_answer,
    CASE WHEN v_answer THEN convert_to(properties ->> 'correlation_id', 'UTF8') END, v_history, "messaging".cause_terms(v_cause))
  RETURNING cmin INTO v_command;
  IF order_key IS NOT NULL THEN
    PERFORM "messaging".count_lock(v_command);
  END IF;
END $_$;

COMMENT ON FUNCTION messaging.publish(exchange text, routing_key text, body bytea, properties jsonb, broker text, order_key text) IS 'publishes a message after the commit';

CREATE FUNCTION messaging.publish(exchange text, routing_key text, body text, properties jsonb DEFAULT '{}'::jsonb, broker text DEFAULT NULL::text, order_key text DEFAULT NULL::text) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  PERFORM "messaging".publish(exchange, routing_key, convert_to(body, 'UTF8'), properties, broker, order_key);
END $$;

COMMENT ON FUNCTION messaging.publish(exchange text, routing_key text, body text, properties jsonb, broker text, order_key text) IS 'publishes a message after the commit';

CREATE FUNCTION messaging.publish_all(p_messages jsonb, p_broker text) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  m         jsonb;
  v_ignored text; -- An assignment costs less than PERFORM.
BEGIN
  FOR m IN SELECT jsonb_array_elements(p_messages) LOOP
    v_ignored := set_config('inboxd.cause', m ->> 0, true);
    v_ignored := "messaging".publish(m ->> 1, m ->> 2, decode(m ->> 4, 'base64'), (m ->> 3)::jsonb, p_broker);
  END LOOP;
END $$;

COMMENT ON FUNCTION messaging.publish_all(p_messages jsonb, p_broker text) IS 'internal: it may change or disappear in any release';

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

COMMENT ON FUNCTION messaging.publish_for_program(p_cause bytea, p_number bigint, p_message bytea, p_body bytea) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.ran_in_gap(p_name text, p_key bytea) RETURNS boolean
    LANGUAGE sql STABLE SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
  SELECT EXISTS (
    SELECT FROM "messaging".gap_key k
    WHERE k.gap = ANY (ARRAY(SELECT g.id FROM "messaging".gap g)) AND k.consumer = p_name AND k.key = p_key AND
      k.outside IS NOT NULL)
$$;

COMMENT ON FUNCTION messaging.ran_in_gap(p_name text, p_key bytea) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.rate_begins(p_free_at timestamp with time zone, p_now timestamp with time zone) RETURNS timestamp with time zone
    LANGUAGE sql STABLE
    RETURN GREATEST(p_free_at, (p_now - '00:00:00.02'::interval));

COMMENT ON FUNCTION messaging.rate_begins(p_free_at timestamp with time zone, p_now timestamp with time zone) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.read_notes(p_kinds bigint[], p_consumers bigint[], p_names bytea[], p_keys bytea[], p_rows bigint[], p_ats bigint[], p_untils bigint[]) RETURNS TABLE(n bigint, kind bigint, consumer integer, keep_s bigint, name text, key bytea, proof bigint, at timestamp with time zone, until timestamp with time zone)
    LANGUAGE sql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET jit TO 'off'
    AS $$
  SELECT t.n, t.kind, c.id, c.keep_s, coalesce(c.name, x.name), t.key, t.proof, x.at, x.until
  FROM unnest(p_kinds, p_consumers, p_names, p_keys, p_rows, p_ats, p_untils)
      WITH ORDINALITY t (kind, consumer, name, key, proof, at, until, n),
    LATERAL (SELECT convert_from(t.name, 'UTF8') AS name, '2000-01-01Z'::timestamptz + t.at * interval '1 us' AS at,
      '2000-01-01Z'::timestamptz + t.until * interval '1 us' AS until) x
  LEFT JOIN LATERAL (
    SELECT * FROM "messaging".consumer k WHERE k.id = t.consumer AND k.registered_at <= x.at OR k.name = x.name
    ORDER BY k.id = t.consumer AND k.registered_at <= x.at DESC LIMIT 1) c ON true
$$;

COMMENT ON FUNCTION messaging.read_notes(p_kinds bigint[], p_consumers bigint[], p_names bytea[], p_keys bytea[], p_rows bigint[], p_ats bigint[], p_untils bigint[]) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.read_outbox(p_ids bigint[], p_bytes bigint, p_commit text) RETURNS TABLE(id bigint, exchange text, routing_key bytea, properties text, body bytea, consumer text, parked bigint, attempts integer, reason text, detail text, queue text, parked_exchange bytea, parked_routing_key bytea, parked_properties bytea, body_size bigint, error text, is_answer boolean, correlation_id bytea)
    LANGUAGE sql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  SELECT o.id, o.exchange, o.routing_key, o.properties, o.body, o.consumer, o.parked, o.attempts, o.reason,
         o.detail, o.queue, o.parked_exchange, o.parked_routing_key, o.parked_properties, o.body_size, o.error,
         o.is_answer, o.correlation_id
  FROM "messaging".read_outbox_messages(p_ids, p_bytes, p_commit) o
$$;

COMMENT ON FUNCTION messaging.read_outbox(p_ids bigint[], p_bytes bigint, p_commit text) IS 'for inboxd''s own programs; it keeps its name and parameters';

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

COMMENT ON FUNCTION messaging.read_outbox_messages(p_ids bigint[], p_bytes bigint, p_commit text) IS 'internal: it may change or disappear in any release';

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

COMMENT ON FUNCTION messaging.read_properties(p_raw bytea) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.read_selection(p_selection jsonb, OUT terms text[], OUT key_terms text[], OUT consumer integer, OUT route text, OUT outcome text, OUT since timestamp with time zone, OUT until timestamp with time zone, OUT text bytea, OUT id bigint, OUT before_at timestamp with time zone, OUT before_id bigint, OUT entry text, OUT pattern text, OUT outbox_rows bigint) RETURNS record
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  c_members CONSTANT text[] :=
    '{values, key, consumer, route, outcome, build, since, until, text, id, before, in_history, erased, outbox_rows, among}';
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
  pattern := "messaging".escaped_pattern(p_selection ->> 'text');
  outbox_rows := nullif(coalesce(p_selection ->> 'outbox_rows', '5000')::bigint, 0);
  id := p_selection ->> 'id';
  before_at := coalesce(p_selection #>> '{before, 0}', 'infinity');
  before_id := coalesce(p_selection #>> '{before, 1}', '0');
END $$;

COMMENT ON FUNCTION messaging.read_selection(p_selection jsonb, OUT terms text[], OUT key_terms text[], OUT consumer integer, OUT route text, OUT outcome text, OUT since timestamp with time zone, OUT until timestamp with time zone, OUT text bytea, OUT id bigint, OUT before_at timestamp with time zone, OUT before_id bigint, OUT entry text, OUT pattern text, OUT outbox_rows bigint) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.readmit(p_parked bigint, p_token bigint, p_rules integer, p_is_taken boolean, p_key bytea, p_fingerprint bytea, p_route text, p_entity bytea, p_not_before timestamp with time zone, p_group bytea DEFAULT NULL::bytea, p_terms bytea DEFAULT NULL::bytea) RETURNS text
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  r         "messaging".parked;
  v_was     "messaging".parked;
  v_outcome text := 'parked';
  v_has_moved   boolean;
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

  v_was := r;
  v_has_moved := (r.debounce_until IS NOT NULL AND r.rules <> p_rules OR r.is_unread AND r.replaces > 0) AND (
    (r.entity, r.route) IS DISTINCT FROM (p_entity, p_route) OR r.rules <> p_rules AND (
      SELECT count(DISTINCT (u.definition -> 'entity', u.definition -> 'version')) > 1 OR count(*) < 2 OR
        bool_and((u.definition -> 'routes' -> coalesce(r.route, '#') ? 'debounce') = (u.id = r.rules)) AND (
          SELECT (SELECT true FROM "messaging".in_progress i WHERE i.consumer = w.consumer AND i.key = w.key)
          FROM "messaging".parked w WHERE w.id = (SELECT "messaging".root_of(r.replaced_by))) IS NULL -- It could undo that effect.
      FROM "messaging".rules u WHERE u.id IN (r.rules, p_rules)));
  IF p_key IS NOT NULL AND
    (r.is_unread OR (p_key, p_fingerprint) IS DISTINCT FROM (r.key, "messaging".plain_fingerprint(r.fingerprint))) THEN
    IF NOT pg_try_advisory_xact_lock("messaging".key_lock(r.consumer, r.key)) OR
      NOT pg_try_advisory_xact_lock("messaging".key_lock(r.consumer, p_key)) OR
      NOT p_is_taken AND r.token = ANY (r.run_token || "messaging".tokens_in_batches(r.consumer)) AND
        (SELECT v.phase FROM "messaging".parked_view v WHERE v.id = r.id) = 'calling' THEN
      RETURN 'busy';
    END IF;
    v_outcome := CASE "messaging".change_key(r.id, p_key, p_fingerprint)
      WHEN 'parked' THEN 'again' WHEN 'kept' THEN 'parked' ELSE 'present' END;
    SELECT * INTO r FROM "messaging".parked x WHERE x.id = p_parked;
    IF v_outcome = 'present' THEN
      RETURN v_outcome;
    ELSIF p_key <> v_was.key AND NOT v_was.is_unread AND r.state IN ('waiting', 'failed') AND "messaging".is_by_inbox(p_rules) AND
      EXISTS (
        SELECT FROM "messaging".inbox i, "messaging".rules u
        WHERE i.consumer = r.consumer AND i.key = v_was.key AND u.id = p_rules AND i.at BETWEEN r.parked_at AND u.since) THEN
      SELECT 'mismatch', 'mismatch', 'mismatch',
        'other content was committed under the key that it had before the rules changed', ''
      INTO v_outcome, r.state, r.reason, r.detail, r.sqlstate;
    END IF;
  END IF;

  IF v_has_moved THEN
    PERFORM "messaging".unfold(r);
    SELECT x.replaced_by, x.next_at, NULL INTO r.replaced_by, r.next_at, r.debounce_until FROM "messaging".parked x WHERE x.id = r.id;
  END IF;

  -- Earlier releases did not store is_replaced, and a correction that runs as a delivery does not set it.
  r.is_replaced := r.is_replaced OR p_entity IS NOT NULL AND r.entity IS NULL AND v_was.key IS NOT NULL AND
    NOT v_was.is_unread AND
    CASE WHEN "messaging".is_by_inbox(p_rules) THEN
      EXISTS (SELECT FROM "messaging".inbox i WHERE i.consumer = r.consumer AND i.key = v_was.key)
    ELSE r.rules = 0 AND r.state = 'failed' END;
  IF p_entity IS NOT NULL AND p_entity IS DISTINCT FROM r.entity AND (r.entity IS NOT NULL OR NOT r.is_replaced) THEN
    IF r.entity IS NULL AND v_has_version AND r.replay IS NULL THEN -- Later messages may already have taken effect.
      r.place := nextval('"messaging".parked_token');
    END IF;
    r.entity := p_entity;
    r.next_at := coalesce(r.next_at, clock_timestamp());
  END IF;

  IF r.state = 'waiting' AND NOT r.is_released AND p_not_before > clock_timestamp() AND
    p_not_before IS DISTINCT FROM r.not_before THEN
    r.entity := CASE WHEN NOT v_has_version OR r.last_outcome <> 'none' OR r.debounce_until IS NOT NULL THEN r.entity END;
    SELECT 'again', CASE WHEN r.entity IS NOT NULL AND r.lane <> 'delayed' THEN 'awaited' ELSE 'delayed' END, 'not_before',
      'its time has not come', '', p_not_before INTO v_outcome, r.lane, r.reason, r.detail, r.sqlstate, r.next_at;
  ELSIF r.token = r.run_token AND v_outcome = 'again' THEN
    r.next_at := clock_timestamp();
  ELSIF r.state = 'waiting' AND r.lane IN ('delayed', 'awaited') AND r.token IS DISTINCT FROM r.run_token AND
    coalesce(p_not_before, r.not_before) < r.next_at THEN
    r.next_at := least(r.next_at, greatest(coalesce(p_not_before, r.not_before), clock_timestamp()));
  END IF;

  SELECT p_rules, "messaging".own_entry(), CASE r.state WHEN 'waiting' THEN coalesce(p_route, r.route) ELSE r.route END, p_group,
    coalesce("messaging".split_terms(p_terms), r.terms), coalesce(p_not_before, r.not_before),
    CASE WHEN v_outcome <> 'parked' AND r.token = r.run_token THEN greatest(r.attempts - 1, 0) ELSE r.attempts END
  INTO r.rules, r.entry, r.route, r.group_name, r.terms, r.not_before, r.attempts;
  IF v_outcome = 'mismatch' OR v_outcome = 'again' AND r.state = 'waiting' THEN
    PERFORM "messaging".settle_parked(r);
  ELSIF r.next_at IS DISTINCT FROM v_was.next_at THEN
    PERFORM "messaging".postpone_parked(ARRAY[r.id], r.next_at);
  END IF;
  PERFORM "messaging".amend_parked(r);
  RETURN v_outcome;
END $$;

COMMENT ON FUNCTION messaging.readmit(p_parked bigint, p_token bigint, p_rules integer, p_is_taken boolean, p_key bytea, p_fingerprint bytea, p_route text, p_entity bytea, p_not_before timestamp with time zone, p_group bytea, p_terms bytea) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.recent_actions(p_after bigint) RETURNS TABLE(id bigint, at timestamp with time zone, consumer integer, name text, what bytea)
    LANGUAGE sql STABLE SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_sort TO 'off'
    AS $$
  SELECT a.id, a.at, a.consumer, coalesce((SELECT c.name FROM "messaging".consumer c WHERE c.id = a.consumer), ''),
    convert_to(left(a.action, 20), 'UTF8') || '\x00'::bytea || substr(coalesce(a.key, ''), 1, 300)
  FROM (
    SELECT * FROM "messaging".action x WHERE x.id > p_after ORDER BY x.id DESC LIMIT CASE p_after WHEN 0 THEN 1000 ELSE 20000 END) a
  WHERE a.at > now() - interval '1 hour' AND a.action NOT IN ('lost', 'recover', 'adopt', 'resolve gap') ORDER BY a.id
$$;

COMMENT ON FUNCTION messaging.recent_actions(p_after bigint) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.record_action(p_action text, p_consumer integer, p_key bytea DEFAULT NULL::bytea, p_parked bigint DEFAULT NULL::bigint, p_detail text DEFAULT NULL::text) RETURNS void
    LANGUAGE sql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  INSERT INTO "messaging".action (person, action, consumer, key, parked, detail)
  VALUES (nullif(current_setting('inboxd.user', true), ''), p_action, p_consumer, p_key, p_parked, p_detail);
  SELECT "messaging".leave_trace()
$$;

COMMENT ON FUNCTION messaging.record_action(p_action text, p_consumer integer, p_key bytea, p_parked bigint, p_detail text) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.record_handled(p_consumer integer, p_rules integer, p_host text, p_keys bytea[], p_terms bytea[], p_routes bytea[], p_entities bytea[], p_groups bytea[], p_exchanges bytea[], p_routing_keys bytea[], p_properties bytea[], p_bodies bytea[], p_keeps bigint[], p_flags bigint[], p_retries bigint[], p_took_us bigint[], p_parked_ms bigint[], p_replays bigint[], p_replays_of bigint[], p_uids bigint[] DEFAULT NULL::bigint[]) RETURNS void
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  c_now CONSTANT timestamptz := clock_timestamp();
BEGIN
  PERFORM "messaging".write_history(ARRAY(
    SELECT (nextval('"messaging".history_id'), least(now(), c_now - took * interval '1 us'), c_now,
      "messaging".history_expiry(keep, c_now), to_timestamp(nullif(parked, 0)::float8 / 1000), NULL, nullif(replay_of, 0),
      nullif(replay, 0), p_consumer, p_rules, coalesce(retries, 0) + 1, flags & 1 = 1 IS TRUE,
      CASE flags & 2 WHEN 2 THEN 'stale' ELSE 'done' END, convert_from(route, 'UTF8'), p_host, NULL, nullif(key, ''),
      nullif(entity, ''), name, coalesce("messaging".split_terms(terms), '{}'), coalesce(exchange, ''),
      coalesce(routing_key, ''), properties, coalesce(body, ''), nullif(uid, 0), NULL)::"messaging".history
    FROM (
      SELECT unnest(p_keys) AS key, unnest(p_terms) terms, unnest(p_routes) route, unnest(p_entities) entity,
        unnest(p_groups) AS name, unnest(p_exchanges) exchange, unnest(p_routing_keys) routing_key,
        unnest(p_properties) properties, unnest(p_bodies) body, unnest(p_keeps) keep, unnest(p_flags) flags,
        unnest(p_retries) retries, unnest(p_took_us) took, unnest(p_parked_ms) parked, unnest(p_replays) replay,
        unnest(p_replays_of) replay_of, unnest(p_uids) uid) t
    WHERE keep > 0));
  IF p_replays IS NOT NULL THEN
    INSERT INTO "messaging".replay_count AS c
    SELECT t.replay, pg_backend_pid(), count(*) FILTER (WHERE coalesce(t.flags, 0) & 6 = 0),
      count(*) FILTER (WHERE t.flags & 2 = 2), count(*) FILTER (WHERE t.flags & 4 = 4)
    FROM unnest(p_replays, p_flags) t (replay, flags) WHERE t.replay <> 0 GROUP BY 1
    ON CONFLICT (replay, backend) DO UPDATE
    SET done = c.done + excluded.done, stale = c.stale + excluded.stale, duplicates = c.duplicates + excluded.duplicates;
  END IF;
END $$;

COMMENT ON FUNCTION messaging.record_handled(p_consumer integer, p_rules integer, p_host text, p_keys bytea[], p_terms bytea[], p_routes bytea[], p_entities bytea[], p_groups bytea[], p_exchanges bytea[], p_routing_keys bytea[], p_properties bytea[], p_bodies bytea[], p_keeps bigint[], p_flags bigint[], p_retries bigint[], p_took_us bigint[], p_parked_ms bigint[], p_replays bigint[], p_replays_of bigint[], p_uids bigint[]) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.record_sent(p_cause jsonb, p_exchange text, p_routing_key text, p_properties jsonb) RETURNS bigint
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  c_from CONSTANT text := p_cause #>> '{headers, inboxd-consumer}';
  h      "messaging".history;
BEGIN
  h.consumer := coalesce((SELECT c.id FROM "messaging".consumer c WHERE c.name = c_from), 0);
  h.replay := p_cause -> 'replay';
  h.has_omitted := false;
  h.outcome := CASE WHEN p_cause ? 'withholds' THEN 'withheld' ELSE 'outbox' END;
  h.message_id := p_properties ->> 'message_id';
  h.terms := array_remove(ARRAY["messaging".term(':cause', p_cause #>> '{headers, inboxd-key}'), "messaging".term(':from', c_from),
    "messaging".term(':of', p_cause #>> '{headers, inboxd-cause}')], NULL);
  h.exchange := convert_to(p_exchange, 'UTF8');
  h.routing_key := convert_to(p_routing_key, 'UTF8');
  SELECT nextval('"messaging".history_id'), t, t, "messaging".history_expiry((p_cause -> 'history')::bigint, t)
  INTO h.id, h.at, h.finished_at, h.expires_at FROM clock_timestamp() t;
  PERFORM "messaging".write_history(ARRAY[h]);
  RETURN h.id;
END $$;

COMMENT ON FUNCTION messaging.record_sent(p_cause jsonb, p_exchange text, p_routing_key text, p_properties jsonb) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.record_superseded(p_ids bigint[], p_traits jsonb) RETURNS void
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  c_now  CONSTANT timestamptz := clock_timestamp();
  h      "messaging".history;
  v_rows "messaging".history[] := '{}';
BEGIN
  SELECT c_now, c_now, 'superseded' INTO h.at, h.finished_at, h.outcome;
  FOR h.id, h.expires_at, h.uid, h.parked_at, h.consumer, h.rules, h.attempts, h.route, h.key, h.terms, h.exchange, h.routing_key,
    h.has_omitted, h.properties, h.body IN
    SELECT nextval('"messaging".history_id'), "messaging".history_expiry(t.keep, c_now), p.uid, p.parked_at, p.consumer, p.rules,
      p.attempts, p.route, p.key, coalesce(p.terms, '{}'), p.exchange, p.routing_key, t.omits,
      CASE WHEN t.omits THEN '\x0000' ELSE p.properties END, CASE WHEN t.omits THEN '' ELSE p.body END
    FROM unnest(p_ids) i (id), LATERAL (SELECT * FROM "messaging".parked x WHERE x.id = i.id OFFSET 0) p,
      jsonb_to_record(p_traits -> coalesce(p.route, '')) t (keep bigint, omits boolean)
    WHERE t.keep > 0
  LOOP
    v_rows := v_rows || h;
    CONTINUE WHEN length(h.body) < 100000 AND cardinality(v_rows) < 500; -- The array must fit into memory.
    PERFORM "messaging".write_history(v_rows);
    v_rows := '{}';
  END LOOP;
  PERFORM "messaging".write_history(v_rows);
END $$;

COMMENT ON FUNCTION messaging.record_superseded(p_ids bigint[], p_traits jsonb) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.recover_messages(p_name text, p_entry text, p_queue text, p_keys bytea[], p_fingerprints bytea[], p_routes bytea[], p_properties bytea[], p_sizes bigint[], p_ats bigint[], p_verdicts bytea[], p_reasons bytea[], p_details bytea[], p_entities bytea[], p_exchanges bytea[], p_routing_keys bytea[], p_bodies bytea[]) RETURNS integer
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  c_consumer CONSTANT integer := (SELECT c.id FROM "messaging".consumer c WHERE c.name = p_name);
  c_piece    CONSTANT integer := 1048576;
  g          "messaging".gap;
  m          record;
  r          "messaging".parked;
  v_parked   record;
  v_done     integer := 0;
BEGIN
  SELECT * INTO g FROM "messaging".gap x WHERE x.resolved_at IS NULL ORDER BY x.id LIMIT 1 FOR NO KEY UPDATE;
  PERFORM set_config('inboxd.entry', coalesce(nullif(p_entry, p_name), ''), true);
  FOR m IN
    SELECT nullif(t.key, '') AS key, t.fingerprint, nullif(convert_from(t.route, 'UTF8'), '') AS route, t.properties, t.size,
      'epoch'::timestamptz + t.at_us * interval '1 us' AS at, t.verdict, nullif(convert_from(t.reason, 'UTF8'), '') AS reason,
      convert_from(t.detail, 'UTF8') AS detail, nullif(t.entity, '') AS entity, t.exchange, t.routing_key, t.body
    FROM unnest(p_keys, p_fingerprints, p_routes, p_properties, p_sizes, p_ats, p_verdicts, p_reasons, p_details, p_entities,
        p_exchanges, p_routing_keys, p_bodies)
      t (key, fingerprint, route, properties, size, at_us, verdict, reason, detail, entity, exchange, routing_key, body)
  LOOP
    r := NULL;
    SELECT c_consumer, 0, p_queue, m.exchange, m.routing_key, false, m.properties, m.size, m.key, m.fingerprint, m.route,
      m.entity, CASE m.verdict WHEN 'failed' THEN 'failed' ELSE 'waiting' END,
      CASE WHEN m.key IS NULL AND m.reason IS NOT NULL THEN m.reason ELSE 'recovered' END, CASE
        WHEN m.verdict <> 'failed' THEN 'the database had lost it'
        WHEN m.key IS NOT NULL THEN 'it was a duplicate of a key that is not known any more, or an operator had stopped it: '
          'see inboxctl actions, and retry it if its work is missing'
        WHEN m.reason IS NULL THEN 'it has no key, so nobody knows whether its work is lost: retry it if it is'
        ELSE m.detail END
    INTO r.consumer, r.rules, r.queue, r.exchange, r.routing_key, r.redelivered, r.properties, r.body_size, r.key, r.fingerprint,
      r.route, r.entity, r.state, r.reason, r.detail;
    v_parked := "messaging".park_row(r, CASE WHEN m.reason IS DISTINCT FROM 'too_large' OR m.key IS NOT NULL THEN m.body END,
      0, 0, true, NULL, NULL);
    EXIT WHEN v_parked.outcome = 'busy';
    v_done := v_done + 1;
    CONTINUE WHEN v_parked.outcome NOT IN ('parked', 'unresolved');
    SELECT * INTO r FROM "messaging".parked p WHERE p.id = v_parked.id;
    r.place := CASE WHEN r.place > g.first_place + g.places THEN g.first_place + g.places + v_done ELSE r.place END;
    r.parked_at := m.at;
    PERFORM "messaging".amend_parked(r);
    INSERT INTO "messaging".parked_chunk (parked, seq, data)
    SELECT v_parked.id, i, substr(m.body, i * c_piece + 1, c_piece) FROM generate_series(0, (length(m.body) - 1) / c_piece) i
    WHERE m.reason = 'too_large' AND m.key IS NULL;
    PERFORM "messaging".doubt_parked(v_parked.id)
    WHERE m.verdict = 'unresolved' OR m.verdict = 'run' AND (g.is_settled AND g.has_all_calls) IS NOT TRUE;
    PERFORM "messaging".wait_behind(p) FROM "messaging".parked p
    WHERE m.entity IS NOT NULL AND m.reason IS NULL AND p.id = v_parked.id AND p.state || '' = 'waiting';
  END LOOP;
  UPDATE "messaging".gap x SET places = x.places + v_done WHERE x.id = g.id;
  PERFORM "messaging".record_action('recover', c_consumer, p_detail => v_done || ' messages') WHERE v_done > 0;
  RETURN v_done;
END $$;

COMMENT ON FUNCTION messaging.recover_messages(p_name text, p_entry text, p_queue text, p_keys bytea[], p_fingerprints bytea[], p_routes bytea[], p_properties bytea[], p_sizes bigint[], p_ats bigint[], p_verdicts bytea[], p_reasons bytea[], p_details bytea[], p_entities bytea[], p_exchanges bytea[], p_routing_keys bytea[], p_bodies bytea[]) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.recovery_facts(p_name text, OUT key_form smallint, OUT key_rule text, OUT fingerprint_rule text, OUT gap_s bigint, OUT found_s bigint, OUT kept_s bigint, OUT rekeyed_s bigint, OUT waiting bigint, OUT is_ready boolean) RETURNS record
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
BEGIN
  SELECT c.key_form, c.key_rule, c.fingerprint_rule, floor(extract(epoch FROM g.since)), ceil(extract(epoch FROM g.found_at)),
    ceil(extract(epoch FROM now())) - nullif(c.keep_s, 0), ceil(extract(epoch FROM greatest(c.rekeyed_at,
      CASE WHEN "messaging".former_name(c.vhost, c.queue, c.id) IS NOT NULL THEN c.registered_at END))), (
      SELECT CASE WHEN bool_or(p.next_at IS NOT NULL) THEN count(*) ELSE 0 END FROM "messaging".parked p
      WHERE p.consumer = c.id AND p.state = 'waiting' AND p.lane IN ('urgent', 'retry') AND
        (p.attempts = 0 OR p.attempts = 1 AND p.token = p.run_token)),
    "messaging".kinship() = 'same' AND "messaging".why_read_only() IS NULL AND NOT EXISTS (SELECT FROM "messaging".original_queue)
  INTO key_form, key_rule, fingerprint_rule, gap_s, found_s, kept_s, rekeyed_s, waiting, is_ready
  FROM (SELECT min(x.since) AS since, max(x.found_at) AS found_at FROM "messaging".gap x WHERE x.resolved_at IS NULL) g
  LEFT JOIN "messaging".consumer c ON c.name = p_name;
END $$;

COMMENT ON FUNCTION messaging.recovery_facts(p_name text, OUT key_form smallint, OUT key_rule text, OUT fingerprint_rule text, OUT gap_s bigint, OUT found_s bigint, OUT kept_s bigint, OUT rekeyed_s bigint, OUT waiting bigint, OUT is_ready boolean) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.refuse_commit() RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  RAISE EXCEPTION 'only inboxd ends this transaction'
    USING ERRCODE = 'invalid_transaction_termination',
          HINT = 'return from the handler instead of calling COMMIT';
END $$;

COMMENT ON FUNCTION messaging.refuse_commit() IS 'for inboxd''s own programs; it keeps its name and parameters';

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

COMMENT ON FUNCTION messaging.refuse_second_replay(p_consumer integer, p_replay integer) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.refused_outbox(p_broker text, OUT messages bigint, OUT error text) RETURNS record
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_sort TO 'off'
    AS $$
BEGIN
  SELECT count(*), (array_agg(x.error))[1] INTO messages, error FROM (
    SELECT o.error FROM "messaging".outbox o WHERE o.broker = p_broker AND o.attempts > 0 ORDER BY o.created_at LIMIT 1000) x;
END $$;

COMMENT ON FUNCTION messaging.refused_outbox(p_broker text, OUT messages bigint, OUT error text) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.register(p_name text, p_cluster text, p_places text[], p_vhost text, p_queue text, p_key_rule text, p_fingerprint_rule text, p_keep_s bigint, p_dead_letter_exchange text DEFAULT NULL::text, p_dead_letter_routing_key text DEFAULT NULL::text, p_dead_letter_broker text DEFAULT NULL::text, OUT consumer integer, OUT refused text) RETURNS record
    LANGUAGE sql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
  SELECT r.consumer, r.refused FROM "messaging".register_entry($1, $1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11) r
$_$;

COMMENT ON FUNCTION messaging.register(p_name text, p_cluster text, p_places text[], p_vhost text, p_queue text, p_key_rule text, p_fingerprint_rule text, p_keep_s bigint, p_dead_letter_exchange text, p_dead_letter_routing_key text, p_dead_letter_broker text, OUT consumer integer, OUT refused text) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.register_entry(p_entry text, p_name text, p_cluster text, p_places text[], p_vhost text, p_queue text, p_key_rule text, p_fingerprint_rule text, p_keep_s bigint, p_dead_letter_exchange text, p_dead_letter_routing_key text, p_dead_letter_broker text, OUT consumer integer, OUT refused text, OUT key_form smallint) RETURNS record
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $_$
DECLARE
  c "messaging".consumer;
  e record; -- the entry as it is stored; all NULL: it is new
  n record; -- as it is to be
BEGIN
  IF EXISTS (
    SELECT FROM "messaging".original_queue o
    WHERE (o.vhost, o.queue) = (p_vhost, p_queue) AND NOT "messaging".is_other_broker(o.cluster, o.places, p_cluster, p_places))
  THEN
    consumer := 0;
    refused := 'this database is a copy, and the queue is that of the original; give it another broker or virtual host; '
      'if the original is gone for good, run `inboxctl database adopt --moved --force`';
    RETURN;
  END IF;
  LOOP
    SELECT * INTO c FROM "messaging".consumer x WHERE x.name = p_name FOR NO KEY UPDATE;
    EXIT WHEN FOUND;
    SELECT format('it was renamed to %L, which has its keys: change the name in the configuration', x.name) INTO refused
    FROM "messaging".consumer x WHERE x.id = (SELECT "messaging".renamed_to(p_name, p_vhost, p_queue));
    IF refused IS NOT NULL THEN
      RETURN;
    END IF;
    SELECT format('the database may have lost a rename, and has the keys of this queue under the name %1$L: '
      'set `identity: %1$s`; if this is another consumer, resolve the gap first', x.name) INTO refused
    FROM "messaging".former_name(p_vhost, p_queue, NULL) x (name), "messaging".watch_lineage() w
    WHERE x.name <> p_name AND w.gap_since IS NOT NULL;
    IF refused IS NOT NULL THEN
      consumer := 0;
      RETURN;
    END IF;
    INSERT INTO "messaging".consumer (name, vhost, queue, key_rule, fingerprint_rule, keep_s, has_own_entry)
    VALUES (p_name, p_vhost, p_queue, p_key_rule, p_fingerprint_rule, p_keep_s, p_entry = p_name)
    ON CONFLICT (name) DO NOTHING RETURNING id INTO c.id;
    PERFORM "messaging".restore_doubts(c.id) WHERE FOUND;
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
  -- configuration is about to give them its own.
  UPDATE "messaging".outbox o
  SET broker = n.dead_letter_broker, exchange = n.dead_letter_exchange,
      routing_key = n.dead_letter_routing_key, next_at = o.next_at + interval '1 hour'
  WHERE o.parked IS NOT NULL AND o.broker IS NULL AND n.dead_letter_broker IS NOT NULL AND (
    SELECT p.consumer = c.id AND (o.exchange IS NOT NULL AND
      coalesce(p.entry, p_name) = ANY (string_to_array(current_setting('inboxd.other_entries', true), ' '))) IS NOT TRUE
    FROM "messaging".parked p WHERE p.id = o.parked);
END $_$;

COMMENT ON FUNCTION messaging.register_entry(p_entry text, p_name text, p_cluster text, p_places text[], p_vhost text, p_queue text, p_key_rule text, p_fingerprint_rule text, p_keep_s bigint, p_dead_letter_exchange text, p_dead_letter_routing_key text, p_dead_letter_broker text, OUT consumer integer, OUT refused text, OUT key_form smallint) IS 'for inboxd''s own programs; it keeps its name and parameters';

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

COMMENT ON FUNCTION messaging.register_rules(p_consumer integer, p_entry text, p_daemon text, p_definition jsonb) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.rehearsal_body(p_body bytea) RETURNS jsonb
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  RETURN convert_from(p_body, 'UTF8')::jsonb;
EXCEPTION WHEN data_exception OR program_limit_exceeded OR feature_not_supported THEN
  RETURN to_jsonb(encode(p_body, 'escape'));
END $$;

COMMENT ON FUNCTION messaging.rehearsal_body(p_body bytea) IS 'internal: it may change or disappear in any release';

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

COMMENT ON FUNCTION messaging.rehearsal_counts() IS 'internal: it may change or disappear in any release';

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
  -- A statement that writes locks its table so, and so does a foreign key that passes on a delete.
  RETURN QUERY SELECT c.oid::regclass::text, '', 'a statement has found no row to write, perhaps because the message is done '
    'already: use --copy with a database from before, or use --ignore', 0::bigint, false
  FROM pg_locks l JOIN pg_class c ON c.oid = l.relation
  WHERE l.pid = pg_backend_pid() AND l.mode = 'RowExclusiveLock' AND c.relkind IN ('r', 'p') AND c.relpersistence <> 't' AND
    c.relnamespace NOT IN ('"messaging"'::regnamespace, 'pg_catalog'::regnamespace) AND NOT p_is_rolled_back AND
    NOT ARRAY[c.relname::text, c.oid::regclass::text] && p_ignored AND
    NOT EXISTS (SELECT FROM pg_inherits i WHERE i.inhrelid = c.oid) AND NOT EXISTS (
      SELECT FROM jsonb_each(p_after) w WHERE w.value IS DISTINCT FROM p_before -> w.key AND (
        c.oid IN (w.key::oid, pg_partition_root(w.key::oid)) OR
        EXISTS (SELECT FROM pg_inherits i WHERE (i.inhrelid, i.inhparent) = (w.key::oid, c.oid)) OR w.value -> 2 <> '0' AND
        EXISTS (SELECT FROM pg_constraint k WHERE (k.conrelid, k.confrelid) = (c.oid, w.key::oid))));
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
      c.oid NOT IN ('"messaging".history'::regclass, '"messaging".order_lock'::regclass, '"messaging".witness'::regclass) AND
      c.oid NOT IN (SELECT i.inhrelid FROM pg_inherits i WHERE i.inhparent = '"messaging".history'::regclass)
  LOOP
    RETURN QUERY SELECT t.name, c.name, c.n::text, 0::bigint, false
    FROM unnest('{inserted, updated, deleted, truncated or altered}'::text[],
      t.counts || t.is_altered::integer::bigint) c (name, n)
    WHERE c.n > 0 AND NOT p_is_rolled_back;
    CONTINUE WHEN t.names && p_ignored OR
      CASE WHEN p_is_rolled_back THEN t.counts[3] ELSE t.counts[1] + t.counts[2] END <= 0;
    r := "messaging".rehearsal_rows(t.oid, CASE WHEN p_is_rolled_back THEN 'xmax' ELSE 'xmin' END, c_ids,
      t.counts[2] + t.counts[CASE WHEN p_is_rolled_back THEN 3 ELSE 1 END],
      CASE WHEN p_is_rolled_back THEN t.counts[2] + t.counts[3] - t.counts[1] ELSE t.counts[1] - t.counts[3] END,
      c_values, p_scan_bytes);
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

COMMENT ON FUNCTION messaging.rehearsal_facts(p_before jsonb, p_after jsonb, p_transactions xid8[], p_is_rolled_back boolean, p_parameters bytea, p_body bytea, p_scan_bytes bigint, p_ignored text[]) IS 'internal: it may change or disappear in any release';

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

COMMENT ON FUNCTION messaging.rehearsal_leaves(p_document jsonb) IS 'internal: it may change or disappear in any release';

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

COMMENT ON FUNCTION messaging.rehearsal_message(p_row jsonb) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.rehearsal_rows(p_table regclass, p_column text, p_ids xid[], p_count bigint, p_least bigint, p_values text[], p_scan_bytes bigint, OUT documents jsonb[], OUT obstacle text) RETURNS record
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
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
    IF cardinality(v_rows) >= p_count OR s.is_whole AND cardinality(v_rows) >= p_least AND NOT row_security_active(c_source) THEN
      EXECUTE format('SELECT ARRAY(SELECT to_jsonb(t.*) FROM %s AND ctid = ANY ($1))', c_from) INTO documents USING v_rows;
      RETURN;
    END IF;
  END LOOP;
  obstacle := CASE WHEN row_security_active(c_source) THEN 'row security may hide written rows: use --ignore'
    WHEN s.is_whole THEN 'more rows were written than are found, perhaps behind a savepoint: use --ignore'
    ELSE format('not all written rows were found in its %s: raise --scan, or use --ignore',
      pg_size_pretty(pg_relation_size(p_table))) END;
EXCEPTION WHEN insufficient_privilege THEN
  obstacle := format('the role %s may not read it: grant SELECT, or use --ignore', current_user);
END $_$;

COMMENT ON FUNCTION messaging.rehearsal_rows(p_table regclass, p_column text, p_ids xid[], p_count bigint, p_least bigint, p_values text[], p_scan_bytes bigint, OUT documents jsonb[], OUT obstacle text) IS 'internal: it may change or disappear in any release';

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

COMMENT ON FUNCTION messaging.rehearsal_searches(p_table regclass, p_values text[], p_scan_bytes bigint) IS 'internal: it may change or disappear in any release';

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

COMMENT ON FUNCTION messaging.rehearsal_transactions() IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.release_delayed(p_broker text, p_most integer) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_sort TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  r       record;
  v_bytes bigint := 0;
  v_floor timestamptz := "messaging".scan_floor();
BEGIN
  IF isfinite(v_floor) AND (
    SELECT count(d.order_key) > 0 FROM (
      SELECT x.order_key FROM "messaging".outbox_delayed x WHERE x.broker = p_broker AND x.due_at BETWEEN v_floor AND now()
      ORDER BY x.due_at, x.id LIMIT p_most) d)
  THEN
    v_floor := '-infinity'; -- An earlier message of the same order key may be below the floor.
  END IF;
  FOR r IN
    SELECT d.due_at, d.id, octet_length(d.body) AS size, d.order_key FROM "messaging".outbox_delayed d
    WHERE d.broker = p_broker AND d.due_at BETWEEN v_floor AND now() AND (d.name IS NULL OR (
      SELECT true FROM "messaging".outbox_delayed l WHERE l.ctid = d.ctid FOR UPDATE SKIP LOCKED))
    ORDER BY d.due_at, d.id LIMIT p_most
  LOOP
    EXIT WHEN r.order_key IS NOT NULL AND isfinite(v_floor);
    WITH due AS (
      DELETE FROM "messaging".outbox_delayed d WHERE d.broker = p_broker AND d.due_at = r.due_at AND d.id = r.id RETURNING d.*)
    INSERT INTO "messaging".outbox (broker, next_at, order_key, exchange, routing_key, properties, body, history, cause_terms)
    SELECT d.broker, now(), d.order_key, d.exchange, d.routing_key, d.properties, d.body, d.history, d.cause_terms FROM due d;
    v_bytes := v_bytes + r.size;
    EXIT WHEN v_bytes >= 16777216;
  END LOOP;
END $$;

COMMENT ON FUNCTION messaging.release_delayed(p_broker text, p_most integer) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.release_replaced() RETURNS trigger
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  c_is_out CONSTANT boolean :=
    TG_OP = 'DELETE' OR NEW.state IN ('mismatch', 'discarded') OR NEW.entity IS NULL AND OLD.entity IS NOT NULL;
  c_heir   CONSTANT bigint := (
    SELECT p.id FROM "messaging".parked p WHERE p.id = OLD.replaced_by AND p.state || '' NOT IN ('mismatch', 'discarded'));
BEGIN
  IF NEW.state = 'discarded' AND c_heir IS NULL AND
    EXISTS (SELECT FROM "messaging".in_progress i WHERE i.consumer = OLD.consumer AND i.key = OLD.key UNION ALL
      SELECT FROM "messaging".inbox i WHERE i.consumer = OLD.consumer AND i.key = OLD.key) THEN
    PERFORM "messaging".stop_parked(ARRAY(
      WITH RECURSIVE tree (id) AS (
        SELECT OLD.id UNION ALL
        SELECT p.id FROM tree t, LATERAL (SELECT x.id FROM "messaging".parked x WHERE x.replaced_by = t.id OFFSET 0) p)
      SELECT t.id FROM tree t WHERE t.id <> OLD.id),
      'discarded', 'superseded', format('the newer message %s may have had its effect', OLD.id));
  END IF;
  UPDATE "messaging".parked p
  SET replaced_by = c_heir, next_at = CASE WHEN c_heir IS NULL AND p.state = 'waiting'
    THEN greatest(clock_timestamp(), CASE WHEN NOT p.is_released THEN p.not_before END) END
  WHERE p.replaced_by = OLD.id AND (c_is_out OR NEW.state <> 'waiting' AND p.key = OLD.key AND p.replaces = 0);
  RETURN NULL;
END $$;

COMMENT ON FUNCTION messaging.release_replaced() IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.remark(p_text text) RETURNS text
    LANGUAGE plpgsql STRICT
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  RETURN set_config('inboxd.remark', concat_ws('; ', nullif(current_setting('inboxd.remark', true), ''), p_text), true);
END $$;

COMMENT ON FUNCTION messaging.remark(p_text text) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.remove_consumer(p_name text, INOUT from_key bytea DEFAULT NULL::bytea, INOUT from_entity bytea DEFAULT NULL::bytea, OUT refused text, OUT keys bigint, OUT is_done boolean) RETURNS record
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_sort TO 'off'
    SET enable_bitmapscan TO 'off'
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
  ELSIF EXISTS (SELECT FROM "messaging".parked x WHERE x.consumer = c.id AND x.state <> 'discarded' AND
      (x.state <> 'waiting' OR x.lane IN ('urgent', 'retry')) UNION ALL -- Each half has an index.
    SELECT FROM "messaging".parked x WHERE x.consumer = c.id AND x.state = 'waiting' AND x.lane NOT IN ('urgent', 'retry')) THEN
    refused := format('it has parked messages, which would be lost: see `inboxctl parked --consumer %s`, '
      'also with --state delayed, and let them run or discard them', p_name);
    RETURN;
  END IF;
  SELECT format('its replay is not finished: let it run, or end it with `inboxctl replay --stop %s`', r.id) INTO refused
  FROM "messaging".replay r WHERE r.consumer = c.id AND r.stopped_at IS NULL AND r.unparked > 0;
  IF FOUND THEN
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
  PERFORM "messaging".delete_parked(ARRAY(
    SELECT x.id FROM "messaging".parked x WHERE x.id = ANY ((SELECT v_parked)::bigint[]) AND x.state || '' = 'discarded'
    FOR UPDATE));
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

COMMENT ON FUNCTION messaging.remove_consumer(p_name text, INOUT from_key bytea, INOUT from_entity bytea, OUT refused text, OUT keys bigint, OUT is_done boolean) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.rename_consumer(p_old text, p_new text) RETURNS text
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  r          "messaging".parked;
  v_consumer integer;
  v_refused  text;
BEGIN
  SELECT x.id INTO v_consumer FROM "messaging".consumer x WHERE x.name = p_old FOR UPDATE;
  IF NOT FOUND THEN
    RETURN format('no consumer "%s" is registered in this database', p_old);
  ELSIF EXISTS (SELECT FROM "messaging".consumer x WHERE x.name = p_new) THEN
    RETURN format('there is a consumer "%s" already: choose a name that none has', p_new);
  ELSIF EXISTS (SELECT FROM "messaging".gap_view g WHERE g.resolved_at IS NULL) THEN
    RETURN 'the database has lost commits, which are known by the present names: see inboxctl database, and resolve that first';
  END IF;
  v_refused := "messaging".why_running(v_consumer);
  IF v_refused IS NOT NULL THEN
    RETURN v_refused;
  ELSIF EXISTS (SELECT FROM "messaging".in_progress i WHERE i.consumer = v_consumer AND i.key < '\xff'::bytea) THEN
    RETURN 'calls of this consumer are in progress or unresolved, and their idempotency keys would change: '
      'let them end first, or see the column effect of parked_view';
  END IF;
  -- Each of the two conditions on the state has an index.
  FOR r IN
    SELECT * FROM "messaging".parked p
    WHERE p.consumer = v_consumer AND p.entry = p_old AND p.rules >= 0 AND
      (SELECT x.has_own_entry FROM "messaging".consumer x WHERE x.id = v_consumer) FOR NO KEY UPDATE
  LOOP
    r.entry := NULL;
    PERFORM "messaging".amend_parked(r);
  END LOOP;
  -- If the new name is that of one of its entries, that entry takes the place of its own.
  UPDATE "messaging".consumer x SET name = p_new, has_own_entry = x.has_own_entry AND NOT EXISTS (
    SELECT FROM "messaging".consumer_entry e WHERE e.consumer = x.id AND e.entry = p_new)
  WHERE x.name = p_old;
  PERFORM "messaging".record_action('rename', x.id, p_detail => 'it was ' || p_old) FROM "messaging".consumer x WHERE x.name = p_new;
  RETURN NULL;
END $$;

COMMENT ON FUNCTION messaging.rename_consumer(p_old text, p_new text) IS 'for inboxd''s own programs; it keeps its name and parameters';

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

COMMENT ON FUNCTION messaging.renamed_to(p_name text, p_vhost text, p_queue text) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.replace_parked(p_ids bigint[], p_winner bigint, p_at timestamp with time zone) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
BEGIN
  PERFORM "messaging".separate_parked(ARRAY[p_winner]) WHERE "messaging".root_of(p_winner) = ANY (p_ids);
  WITH lost AS (
    UPDATE "messaging".parked x SET replaced_by = p_winner, next_at = NULL, token = nextval('"messaging".parked_token')
    WHERE x.id = ANY (p_ids) RETURNING x.key, x.entity, x.place, x.replaces, x.debounce_until, x.lane, x.last_outcome)
  UPDATE "messaging".parked w SET (replaces, entity, place, debounce_until, lane, next_at) = (
    SELECT w.replaces + sum(l.replaces + 1), coalesce(w.entity, (array_agg(l.entity))[1]),
      least(w.place, min(l.place) FILTER (WHERE l.entity IS NOT NULL AND l.key = w.key)),
      CASE WHEN w.debounce_until IS NOT NULL
        THEN least(w.debounce_until, min(l.debounce_until) FILTER (WHERE l.last_outcome = 'none')) END,
      CASE WHEN w.lane = 'delayed' AND bool_or(l.lane <> 'delayed') THEN 'awaited' ELSE w.lane END,
      CASE WHEN w.state = 'waiting' AND w.replaced_by IS NULL THEN coalesce(p_at, w.next_at, clock_timestamp()) END
    FROM lost l)
  WHERE w.id = p_winner AND p_ids <> '{}';
END $$;

COMMENT ON FUNCTION messaging.replace_parked(p_ids bigint[], p_winner bigint, p_at timestamp with time zone) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.replay_key(p_replay integer, p_history bigint) RETURNS bytea
    LANGUAGE sql STABLE
    RETURN ('\x01'::bytea || convert_to(format('(replay %s of history %s)'::text, p_replay, p_history), 'UTF8'::name));

COMMENT ON FUNCTION messaging.replay_key(p_replay integer, p_history bigint) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.replay_limit(p_consumer integer, p_most integer, OUT replay integer, OUT last bigint) RETURNS record
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET jit TO 'off'
    SET enable_sort TO 'off'
    AS $$
DECLARE
  q       record;
  v_rules integer;
BEGIN
  SELECT r.id INTO replay FROM "messaging".replay r
  WHERE r.consumer = p_consumer AND r.stopped_at IS NULL AND (SELECT true FROM "messaging".replay_queue(r.id) LIMIT 1);
  IF FOUND AND pg_try_advisory_xact_lock('"messaging".replay'::regclass::integer, replay) THEN
    FOR q IN SELECT * FROM "messaging".replay_queue(replay_limit.replay) LIMIT p_most LOOP
      EXIT WHEN CASE WHEN last IS NULL THEN q.token = ANY ("messaging".tokens_in_batches(p_consumer)) ELSE q.rules <> v_rules END;
      last := q.replay_of;
      v_rules := q.rules;
      EXIT WHEN NOT q.is_untouched;
    END LOOP;
  END IF;
END $$;

COMMENT ON FUNCTION messaging.replay_limit(p_consumer integer, p_most integer, OUT replay integer, OUT last bigint) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.replay_queue(p_replay integer) RETURNS TABLE(replay_of bigint, token bigint, rules integer, is_untouched boolean, body_size bigint)
    LANGUAGE sql STABLE
    BEGIN ATOMIC
 SELECT p.replay_of,
     p.token,
     p.rules,
     (p.next_at = p.parked_at),
     p.body_size
    FROM messaging.parked p
   WHERE ((p.replay = replay_queue.p_replay) AND (p.next_at IS NOT NULL) AND ((p.last_outcome = 'none'::text) OR (p.crashes > 0)))
   ORDER BY p.replay_of;
END;

COMMENT ON FUNCTION messaging.replay_queue(p_replay integer) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.report_actions(p_consumers integer[], p_whats bytea[], p_ids bigint[], p_ats timestamp with time zone[]) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET "TimeZone" TO 'UTC'
    SET jit TO 'off'
    AS $$
DECLARE
  r record;
BEGIN
  FOR r IN
    WITH noted AS (
      SELECT DISTINCT coalesce(t.consumer, 0) AS consumer, nullif(substr(t.what, x.n + 1), '') AS key, t.at,
        convert_from(substr(t.what, 1, x.n - 1), 'UTF8') || to_char(t.at, '" at "YYYY-MM-DD"T"HH24:MI:SS.US"Z"') AS detail
      FROM unnest(p_consumers, p_whats, p_ids, p_ats) t (consumer, what, id, at),
        LATERAL (SELECT position('\x00' IN t.what)) x (n)
      WHERE NOT EXISTS (SELECT FROM "messaging".action a WHERE a.id = t.id AND a.at = t.at)),
    recorded AS (
      INSERT INTO "messaging".action AS a (person, action, consumer, key, detail)
      SELECT 'inboxd', 'lost', n.consumer, n.key, n.detail FROM noted n
      WHERE NOT EXISTS (SELECT FROM "messaging".action x WHERE x.action = 'lost' AND x.detail = n.detail) ORDER BY n.at
      RETURNING a.id, a.consumer, a.key, split_part(a.detail, ' ', 1) AS action)
    SELECT x.*, lead(x.action) OVER (PARTITION BY x.consumer, x.action IN ('pause', 'resume') ORDER BY x.id) AS next
    FROM recorded x
  LOOP
    UPDATE "messaging".consumer c
    SET paused_at = clock_timestamp(), paused_by = 'inboxd', pause_reason = 'the database had lost an operator''s pause'
    WHERE r.action = 'pause' AND r.next IS NULL AND c.id = r.consumer AND c.paused_at IS NULL;
    CONTINUE WHEN r.key IS NULL OR NOT "messaging".is_preventive(r.action);
    PERFORM "messaging".stop_parked(array_agg(p.id), 'failed', 'unknown',
      format('the database has lost an operator''s %s of it: repeat that', r.action)) FROM "messaging".parked p
    WHERE p.consumer = r.consumer AND p.key = r.key AND p.state || '' = 'waiting';
    PERFORM "messaging".doubt_key(r.consumer, r.key, "messaging".outside_of(r.consumer, NULL), now(), now(), true)
      WHERE r.action = 'mark';
  END LOOP;
END $$;

COMMENT ON FUNCTION messaging.report_actions(p_consumers integer[], p_whats bytea[], p_ids bigint[], p_ats timestamp with time zone[]) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.reset_session(p_sequences boolean) RETURNS void
    LANGUAGE plpgsql
    AS $$
BEGIN
  RESET SESSION AUTHORIZATION;
  RESET ALL;
  EXECUTE 'CLOSE ALL';
  DISCARD TEMP;
  IF p_sequences THEN
    DISCARD SEQUENCES;
  END IF;
END $$;

COMMENT ON FUNCTION messaging.reset_session(p_sequences boolean) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.resolve_gaps(p_timeouts text) RETURNS text
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  v_held bigint;
BEGIN
  PERFORM "messaging".lock_lineage();
  PERFORM FROM "messaging".gap g WHERE g.resolved_at IS NULL FOR UPDATE; -- This waits for set_timeout.
  v_held := (SELECT count(*) FROM "messaging".outbox_delayed d WHERE d.held_due_at IS NOT NULL);
  IF NOT EXISTS (SELECT FROM "messaging".gap g WHERE g.resolved_at IS NULL) THEN
    RETURN 'the database has no unresolved gap';
  ELSIF v_held > 0 AND (p_timeouts IN ('send', 'cancel')) IS NOT TRUE THEN
    RETURN format('%s timeouts are held, because they may have been cancelled in the gap: see the view timeout_view, '
      'and give --timeouts send or --timeouts cancel', v_held);
  END IF;
  PERFORM "messaging".settle_gap(g.id) FROM "messaging".gap g WHERE NOT g.is_settled;
  UPDATE "messaging".outbox_delayed d SET due_at = d.held_due_at, held_due_at = NULL
  WHERE d.held_due_at IS NOT NULL AND p_timeouts = 'send';
  PERFORM "messaging".delete_timeout(d.name) FROM "messaging".outbox_delayed d WHERE d.held_due_at IS NOT NULL;
  UPDATE "messaging".gap g SET resolved_at = clock_timestamp() WHERE g.resolved_at IS NULL;
  PERFORM "messaging".record_action('resolve gap', 0,
    p_detail => CASE WHEN v_held > 0 THEN p_timeouts || ' ' || v_held || ' timeouts' END);
  RETURN NULL;
END $$;

COMMENT ON FUNCTION messaging.resolve_gaps(p_timeouts text) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.restore_doubts(p_consumer integer) RETURNS void
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  PERFORM "messaging".doubt_key(c.id, k.key, k.outside, k.at, k.at, true)
  FROM "messaging".consumer c JOIN "messaging".gap_key k ON k.consumer = c.name WHERE c.id = p_consumer AND k.outside IS NOT NULL;
END $$;

COMMENT ON FUNCTION messaging.restore_doubts(p_consumer integer) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.result(consumer text, key text) RETURNS text
    LANGUAGE sql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
  SELECT convert_from(r.data, 'UTF8') FROM "messaging".consumer c JOIN "messaging".result r ON r.consumer = c.id
  WHERE c.name = $1 AND r.key = "messaging".key_of($2)
$_$;

COMMENT ON FUNCTION messaging.result(consumer text, key text) IS 'returns the stored result';

CREATE FUNCTION messaging.resume_consumer(p_name text) RETURNS boolean
    LANGUAGE sql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  WITH changed AS (
    UPDATE "messaging".consumer SET paused_at = NULL, paused_by = NULL, pause_reason = NULL
    WHERE name = "messaging".identity_of(p_name) AND paused_at IS NOT NULL RETURNING "messaging".record_action('resume', id))
  SELECT EXISTS (SELECT FROM changed) FROM "messaging".consumer WHERE name = "messaging".identity_of(p_name)
$$;

COMMENT ON FUNCTION messaging.resume_consumer(p_name text) IS 'ends a pause';

CREATE FUNCTION messaging.resume_replay(p_replay integer, p_effects text[], p_spacing interval) RETURNS void
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  v_consumer integer;
BEGIN
  UPDATE "messaging".replay r SET spacing = p_spacing, next_at = least(r.next_at, clock_timestamp() + p_spacing + '6 s')
  WHERE r.id = p_replay AND r.spacing <> p_spacing;
  UPDATE "messaging".replay r SET stopped_at = NULL, effects = r.effects || p_effects,
    known_failures = (SELECT v.failed FROM "messaging".replay_view v WHERE v.id = p_replay)
  WHERE r.id = p_replay AND (r.stopped_at IS NOT NULL OR NOT r.effects @> p_effects) RETURNING r.consumer INTO v_consumer;
  IF FOUND THEN
    PERFORM "messaging".refuse_second_replay(v_consumer, p_replay);
    PERFORM "messaging".record_action('replay', v_consumer, p_detail => concat_ws('; ', format('replay %s: resumed', p_replay),
      'with the effects of ' || nullif(array_to_string(p_effects, ', '), '')));
  END IF;
END $$;

COMMENT ON FUNCTION messaging.resume_replay(p_replay integer, p_effects text[], p_spacing interval) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.retry_message(p_id bigint, p_may_be_early boolean) RETURNS text
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  r         "messaging".parked;
  n         "messaging".parked;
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
    WHERE x.consumer = r.consumer AND x.key = r.key AND x.kind <> 'call' AND x.effect = 'unknown')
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
  v_newest := "messaging".winner_of(p_id);
  PERFORM "messaging".remark('its newest content runs in its place: message ' || v_newest ||
    CASE WHEN v_newest IS NOT NULL AND "messaging".phase_of(v_newest) = 'behind'
      THEN ', which waits behind an older one' ELSE '' END);
  -- A newer message of another key keeps its own time.
  p_may_be_early := p_may_be_early AND r.state = 'waiting' AND r.lane IN ('delayed', 'awaited') AND
    (SELECT x.key = r.key FROM "messaging".parked x WHERE x.id = v_newest) IS NOT FALSE;
  FOREACH v_id IN ARRAY ARRAY[v_newest, p_id] LOOP
    CONTINUE WHEN v_id IS NULL OR v_id <> p_id AND (
      (SELECT x.state = 'waiting' AND x.lane = 'urgent' FROM "messaging".parked x WHERE x.id = v_id) OR
      "messaging".lock_for('retry', v_id) IS NOT NULL);
    IF v_id = p_id AND r.replaced_by IS NOT NULL AND r.state = 'waiting' THEN
      NULL; -- It sleeps on, and keeps its lane, so that it does not count for parked.max.
    ELSIF "messaging".keeps_its_turn(v_id) THEN
      SELECT * INTO n FROM "messaging".parked x WHERE x.id = v_id;
      n.is_released := n.is_released OR p_may_be_early;
      n.next_at := least(n.next_at, greatest(clock_timestamp(), CASE WHEN NOT n.is_released THEN n.not_before END));
      PERFORM "messaging".settle_parked(n),
        "messaging".remark('it waits for its turn, because another retried message of its group goes first');
    ELSIF NOT "messaging".revive(v_id, true, p_may_be_early) THEN
      PERFORM "messaging".remark('its time has not come, so it is delayed');
    END IF;
    PERFORM "messaging".record_action('retry', r.consumer, r.key, v_id);
  END LOOP;
  RETURN NULL;
END $$;

COMMENT ON FUNCTION messaging.retry_message(p_id bigint, p_may_be_early boolean) IS 'internal: it may change or disappear in any release';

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

COMMENT ON FUNCTION messaging.review_attempt(p_consumer integer, p_key bytea, p_fingerprint bytea, p_repeats boolean, OUT verdict text, OUT is_interrupted boolean, OUT committed_at text, OUT result bytea, OUT content_type text) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.review_attempts(p_consumer integer, p_keys bytea[], p_fingerprints bytea[], p_entities bytea[], p_repeats boolean, p_has_real_commits boolean) RETURNS TABLE(verdict text, is_interrupted boolean, committed_at text, result bytea, content_type text, n bigint)
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_bitmapscan TO 'off'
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
      WHERE x.consumer = p_consumer AND x.key = p_keys[i] AND (p_has_real_commits OR x.kind <> 'call')) AND
      pg_try_advisory_xact_lock("messaging".key_lock(p_consumer, p_keys[i])) THEN
      RETURN QUERY SELECT *, i::bigint FROM "messaging".review_attempt(p_consumer, p_keys[i], p_fingerprints[i], p_repeats);
    END IF;
  END LOOP;
END $$;

COMMENT ON FUNCTION messaging.review_attempts(p_consumer integer, p_keys bytea[], p_fingerprints bytea[], p_entities bytea[], p_repeats boolean, p_has_real_commits boolean) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.review_parked(p_consumer integer, p_repeating bytea[]) RETURNS TABLE(key bytea, committed_at text)
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_bitmapscan TO 'off'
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
      SELECT i.key, i.fingerprint, i.token, i.began_at, i.backend, i.until, i.kind FROM "messaging".in_progress i
      WHERE i.consumer = p_consumer AND i.kind IN ('program', 'row') AND CASE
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
    WHERE p.repeats IS NOT NULL OR i.backend IS NOT NULL AND (i.until <= now() OR i.kind = 'row' OR
      p.is_parked AND (p.is_taken AND i.backend IN (SELECT w.backend FROM working w)) IS NOT TRUE)
    ORDER BY random() LIMIT 50 -- Attempts that cannot be closed yet must not hide the others.
  LOOP
    EXIT WHEN clock_timestamp() > c_soon - interval '2 seconds';
    CONTINUE WHEN NOT pg_try_advisory_xact_lock("messaging".key_lock(p_consumer, r.key));
    v := "messaging".review_attempt(p_consumer, r.key, r.fingerprint, r.repeats);
    CONTINUE WHEN v.verdict = 'busy';
    -- The message that the worker had taken, singly or in a batch, need not wait for the end of that lease either.
    PERFORM "messaging".postpone_parked(ARRAY(
      SELECT p.id FROM "messaging".parked p
      WHERE p.consumer = p_consumer AND p.key = r.key AND p.token = ANY (r.tokens) AND p.token = p.run_token AND
        p.changed_at <= r.began_at AND p.next_at > c_soon FOR UPDATE SKIP LOCKED), c_soon);
    UPDATE "messaging".due_batch x SET until = c_soon WHERE x.consumer = p_consumer AND x.id = ANY (ARRAY(
      SELECT b.id FROM "messaging".due_batch b
      WHERE b.consumer = p_consumer AND b.tokens && r.tokens AND b.taken_at <= r.began_at AND b.until > c_soon
      FOR UPDATE SKIP LOCKED));
    PERFORM "messaging".stop_parked(array_agg(x.id), 'failed') FROM "messaging".parked x
    WHERE v.verdict = 'free' AND x.consumer = p_consumer AND x.key = r.key AND x.state || '' = 'unresolved';
    RETURN QUERY SELECT r.key, v.committed_at WHERE v.is_interrupted;
  END LOOP;
END $$;

COMMENT ON FUNCTION messaging.review_parked(p_consumer integer, p_repeating bytea[]) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.revise_lease(p_consumer integer, p_key bytea, p_parked bigint, p_effect text) RETURNS bigint
    LANGUAGE plpgsql STRICT
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  v_revision    bigint;
  v_was_unknown boolean;
  r             "messaging".parked;
BEGIN
  SELECT x.revision, x.was_unknown OR p_effect = 'unknown' INTO v_revision, v_was_unknown
  FROM "messaging".in_progress x WHERE x.consumer = p_consumer AND x.key = p_key;
  IF p_effect = 'none' AND NOT v_was_unknown THEN
    v_revision := "messaging".revision_of(p_consumer, p_key, p_parked);
    IF v_revision <> 0 THEN
      UPDATE "messaging".in_progress x SET revision = v_revision WHERE x.consumer = p_consumer AND x.key = p_key;
    END IF;
  END IF;
  FOR r IN
    SELECT * FROM "messaging".parked x
    WHERE x.id = p_parked AND (x.revision IS DISTINCT FROM v_revision OR v_was_unknown AND NOT x.was_unknown) FOR NO KEY UPDATE
  LOOP
    SELECT v_revision, r.was_unknown OR v_was_unknown INTO r.revision, r.was_unknown;
    PERFORM "messaging".amend_parked(r);
  END LOOP;
  RETURN v_revision;
END $$;

COMMENT ON FUNCTION messaging.revise_lease(p_consumer integer, p_key bytea, p_parked bigint, p_effect text) IS 'for inboxd''s own programs; it keeps its name and parameters';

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

COMMENT ON FUNCTION messaging.revision_of(p_consumer integer, p_key bytea, p_parked bigint) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.revive(p_id bigint, p_is_urgent boolean, p_is_released boolean DEFAULT false) RETURNS boolean
    LANGUAGE plpgsql STRICT
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  r "messaging".parked;
BEGIN
  SELECT * INTO r FROM "messaging".parked x WHERE x.id = p_id FOR NO KEY UPDATE;
  IF r.state <> 'waiting' THEN
    SELECT 'waiting', 0, 0 INTO r.state, r.attempts, r.crashes;
  END IF;
  r.is_released := r.is_released OR p_is_released;
  r.next_at := clock_timestamp();
  r.lane := CASE WHEN p_is_urgent THEN 'urgent' ELSE 'retry' END;
  IF r.not_before > r.next_at AND NOT r.is_released THEN
    SELECT r.not_before, CASE WHEN r.entity IS NULL THEN 'delayed' ELSE 'awaited' END, 'not_before', 'its time has not come', ''
    INTO r.next_at, r.lane, r.reason, r.detail, r.sqlstate;
  END IF;
  PERFORM "messaging".settle_parked(r);
  RETURN r.lane IN ('urgent', 'retry');
END $$;

COMMENT ON FUNCTION messaging.revive(p_id bigint, p_is_urgent boolean, p_is_released boolean) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.root_of(p_id bigint) RETURNS bigint
    LANGUAGE plpgsql STRICT
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  v_next bigint;
BEGIN
  LOOP
    v_next := (SELECT x.replaced_by FROM "messaging".parked x WHERE x.id = p_id);
    EXIT WHEN v_next IS NULL;
    p_id := v_next;
  END LOOP;
  RETURN p_id;
END $$;

COMMENT ON FUNCTION messaging.root_of(p_id bigint) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.salt_term(p_hashed text, p_salt uuid) RETURNS text
    LANGUAGE sql STABLE
    RETURN messaging.hash_term((p_hashed || (p_salt)::text));

COMMENT ON FUNCTION messaging.salt_term(p_hashed text, p_salt uuid) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.same_content(p_kind text, p_id bigint) RETURNS SETOF messaging.timeline_view
    LANGUAGE plpgsql STABLE ROWS 1
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  c_first CONSTANT bigint := CASE WHEN NOT EXISTS (SELECT FROM "messaging".replay) THEN NULL
    WHEN p_kind = 'history' THEN (SELECT coalesce(h.replay_of, h.id) FROM "messaging".history h WHERE h.id = p_id)
    WHEN p_kind = 'parked' THEN (SELECT p.replay_of FROM "messaging".parked p WHERE p.id = p_id) END;
BEGIN
  RETURN QUERY SELECT v.* FROM (
    SELECT 'history', c_first UNION ALL
    SELECT 'history', h.id FROM "messaging".history h
    WHERE c_first IS NOT NULL AND h.terms @> ARRAY[':replays=' || c_first] UNION ALL
    SELECT 'parked', p.id FROM "messaging".parked p
    WHERE p.replay = ANY (ARRAY(SELECT r.id FROM "messaging".replay r)) AND p.replay_of = c_first UNION ALL
    SELECT 'parked', p.original FROM "messaging".parked p WHERE p_kind = 'parked' AND p.id = p_id OFFSET 0) m (kind, id),
    "messaging".timeline_row(m.kind, m.id) v
  WHERE m.id IS NOT NULL AND (m.kind, m.id) <> (p_kind, p_id);
END $$;

COMMENT ON FUNCTION messaging.same_content(p_kind text, p_id bigint) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.schema_serves(p_version integer) RETURNS boolean
    LANGUAGE sql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  SELECT p_version >= CASE WHEN EXISTS (SELECT FROM "messaging".migration m WHERE m.name = '0001_inboxd') THEN 2 ELSE 1 END
$$;

COMMENT ON FUNCTION messaging.schema_serves(p_version integer) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.select_history(p_selection jsonb, p_most bigint) RETURNS TABLE(id bigint, at timestamp with time zone, consumer integer, route text, outcome text, replay integer, has_omitted boolean, erased_at timestamp with time zone, rules integer, terms text[], uid bigint, is_withdrawn boolean)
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
    SELECT h.id, h.at, h.consumer, h.route, h.outcome, h.replay, h.has_omitted, h.erased_at, h.rules, h.terms, h.uid,
      h.is_withdrawn
    FROM (
      SELECT * FROM %s x
      WHERE ($1 IS NULL OR x.terms @> $1) AND ($2 IS NULL OR x.terms && $2) AND ($9 IS NULL OR x.id = $9) AND
        ($15 IS NULL OR x.attempts > 0 AND x.terms && ARRAY["messaging".term(':build', $15), "messaging".term(':version', $15)]) AND
        ($5 IS DISTINCT FROM 'outbox' OR x.id = ANY (ARRAY(
          SELECT o.history FROM "messaging".outbox o WHERE o.history IS NOT NULL UNION ALL
          SELECT o.history FROM "messaging".outbox_delayed o WHERE o.history IS NOT NULL))) %s) h
    WHERE ($3 IS NULL OR h.consumer = $3) AND ($4 IS NULL OR h.route = $4) AND
      ($5 IS NULL OR $5 = 'outbox' OR CASE h.outcome WHEN 'outbox' THEN 'cancelled' ELSE h.outcome END = $5 AND
        $5 IN ('done', 'stale', 'superseded', 'sent', 'unconfirmed', 'cancelled', 'withheld')) AND
      h.at >= $6 AND h.at < $7 AND ($8 IS NULL OR "messaging".has_text(h.body, $8, $16)) AND (h.at, h.id) < ($10, $11) AND
      ($12 OR h.erased_at IS NULL) AND
      ($14 IS NULL OR h.rules = ANY (ARRAY(SELECT r.id FROM "messaging".rules r WHERE r.consumer = $3 AND r.entry = $14))) AND
      (($5 IN ('sent', 'cancelled')) IS NOT TRUE OR NOT EXISTS (SELECT FROM "messaging".outbox o WHERE o.history = h.id) AND
        NOT EXISTS (SELECT FROM "messaging".outbox_delayed o WHERE o.history = h.id))
    ORDER BY h.at DESC, h.id DESC LIMIT $13 $sql$,
    CASE WHEN p_selection ? 'among' THEN '(SELECT * FROM "messaging".history WHERE id = ANY ($17) OFFSET 0)'
      ELSE '"messaging".history' END,
    CASE WHEN p_selection ?| '{key, id}' OR s.terms IS NOT NULL OR s.outcome = 'outbox' THEN 'OFFSET 0' END)
  USING s.terms, s.key_terms, s.consumer, s.route, s.outcome, s.since, s.until, s.text, s.id, s.before_at, s.before_id,
    NOT p_selection @> '{"erased": false}', p_most, s.entry, p_selection ->> 'build', s.pattern,
    "messaging".among(p_selection, 'history');
END $_$;

COMMENT ON FUNCTION messaging.select_history(p_selection jsonb, p_most bigint) IS 'internal: it may change or disappear in any release';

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

COMMENT ON FUNCTION messaging.select_matches(p_selection jsonb, p_most bigint) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.select_messages(p_selection jsonb, p_most bigint, p_most_related bigint) RETURNS SETOF messaging.timeline_view
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET jit TO 'off'
    AS $$
DECLARE
  s         CONSTANT record := "messaging".read_selection(p_selection);
  c_names   CONSTANT text[] := ARRAY(SELECT jsonb_object_keys(p_selection -> 'values'));
  c_all     CONSTANT boolean := NOT p_selection ? 'in_history';
  c_follows CONSTANT boolean := p_selection ?| '{values, key}';
  c_is_wide CONSTANT boolean := c_follows AND NOT p_selection ?| '{before, text, id}';
  -- The same key of another consumer is another message.  An erased message has kept its key, and no value.
  c_wider   CONSTANT jsonb := p_selection - '{route, outcome, build, since}'::text[] -
    CASE WHEN p_selection ? 'key' THEN 'erased' ELSE 'consumer' END;
  c_causes  CONSTANT integer := 1000;
  v_rows    "messaging".timeline_view[] := ARRAY(SELECT m FROM "messaging".select_matches(p_selection, p_most) m);
  v_causes  "messaging".timeline_view[] := '{}';
  v_related "messaging".timeline_view[];
  r         "messaging".timeline_view;
BEGIN
  RETURN QUERY SELECT * FROM unnest(v_rows);
  FOR r.at, r.consumer, r.key, r.is_match IN
    SELECT (SELECT x.at FROM "messaging".inbox x WHERE x.consumer = c.id AND x.key = k), c.name, "messaging".key_text(k), false
    FROM "messaging".consumer c, "messaging".key_in_form(p_selection ->> 'key', c.key_form) k
    WHERE c_is_wide AND k IS NOT NULL AND s.terms IS NULL AND c.id = coalesce(s.consumer, c.id)
  LOOP
    SELECT 'inbox', 'done', '{}' INTO r.kind, r.state, r.search;
    v_causes := v_causes || r;
    IF c_all AND NOT p_selection ?| '{route, build}' AND coalesce(s.outcome, 'done') = 'done' AND r.at >= s.since AND
      r.at < s.until AND NOT EXISTS (SELECT FROM "messaging".select_history(
        p_selection - '{since, until, outcome}'::text[] || jsonb_build_object('consumer', r.consumer), 1)) THEN
      RETURN NEXT r; -- The inbox knows a key that is done without a history.
    END IF;
  END LOOP;
  IF c_is_wide AND s.terms IS NOT NULL AND c_wider <> p_selection THEN
    v_causes := ARRAY(SELECT m FROM "messaging".select_matches(c_wider, c_causes) m);
  END IF;

  v_related := ARRAY(
    WITH RECURSIVE related AS (
      SELECT f.* FROM unnest(v_rows || v_causes) m, "messaging".follow_ups(m, p_most_related) f
      WHERE c_follows AND NOT f.search ?| c_names
      UNION
      SELECT f.* FROM related m, "messaging".follow_ups(m, p_most_related) f WHERE NOT f.search ?| c_names)
    SELECT f::"messaging".timeline_view FROM related f
    WHERE f.at >= s.since AND f.at < s.until AND (s.route IS NULL OR f.route = s.route) AND
      (s.outcome IS NULL OR f.state = s.outcome) AND
      (NOT p_selection ? 'build' OR p_selection ->> 'build' IN (f.build, f.version)) AND
      (s.consumer IS NULL OR f.consumer = (SELECT c.name FROM "messaging".consumer c WHERE c.id = s.consumer))
    LIMIT p_most_related);
  v_related := v_related || ARRAY(
    WITH RECURSIVE same AS (
      SELECT f.* FROM unnest(v_rows || v_related) m, "messaging".same_content(m.kind, m.id) f
      WHERE NOT f.search ?| c_names OR f.replay > 0 OR m.replay > 0
      UNION
      SELECT f.* FROM same m, "messaging".same_content(m.kind, m.id) f
      WHERE m.kind = 'parked' AND m.replay IS NULL AND NOT f.search ?| c_names)
    SELECT f::"messaging".timeline_view FROM same f LIMIT p_most_related);
  IF c_all AND p_most_related IS DISTINCT FROM 0 THEN
    v_related := v_related || ARRAY(
      SELECT f FROM unnest(v_rows || v_related) m, "messaging".follow_ups(m, NULL) f WHERE f.state = 'outbox' LIMIT p_most_related);
    v_related := v_related || ARRAY(
      SELECT o FROM "messaging".unsent_of(
        ARRAY(SELECT m FROM unnest(v_rows || v_related || v_causes) m
          WHERE m.kind = 'parked' AND m.attempts > 0 OR m.kind = 'inbox' AND coalesce(s.outcome, 'outbox') IN ('outbox', 'done')),
        CASE WHEN c_is_wide AND NOT p_selection ?| '{key, route, build, until}' AND
          coalesce(s.outcome, 'outbox') = 'outbox' THEN s.terms END,
        s.outbox_rows, ARRAY(SELECT m.id FROM unnest(v_rows || v_related) m WHERE m.kind = 'history')) o
      WHERE s.consumer IS NULL OR
        o.cause_consumer IN (SELECT unnest("messaging".names_of(c.name)) FROM "messaging".consumer c WHERE c.id = s.consumer)
      LIMIT p_most_related);
  END IF;
  FOR r IN
    SELECT DISTINCT ON (f.kind, f.id) * FROM unnest(v_related) f
    WHERE (c_all OR f.kind = 'history') AND
      (f.erased_at IS NULL OR f.state = 'outbox' OR NOT p_selection @> '{"erased": false}') AND
      (f.kind, f.id) NOT IN (SELECT m.kind, m.id FROM unnest(v_rows) m)
    LIMIT p_most_related
  LOOP
    r.is_match := false;
    RETURN NEXT r;
  END LOOP;
END $$;

COMMENT ON FUNCTION messaging.select_messages(p_selection jsonb, p_most bigint, p_most_related bigint) IS 'internal: it may change or disappear in any release';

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
  IF p_selection ?| '{key, id, consumer, route, build, in_history}' OR s.outcome <> 'outbox' THEN
    RETURN;
  END IF;
  SELECT 'outbox', coalesce(p_selection -> 'values', '{}'), false INTO r.state, r.search, r.is_match;
  FOR r.at, r.kind, r.id, r.detail, r.exchange, r.routing_key, r.next_at IN
    WITH sources AS MATERIALIZED (SELECT DISTINCT x.name, x.source FROM "messaging".search_view x)
    SELECT o.at, o.kind, o.id, o.error, o.exchange, o.routing_key, o.next_at FROM "messaging".outbox_rows(p_most) o
    WHERE o.at >= s.since AND o.at < s.until AND (s.text IS NULL OR "messaging".has_text(o.body, s.text, s.pattern)) AND
      CASE WHEN p_selection ?| '{values, text}' THEN (o.history = ANY (p_known)) IS NOT TRUE
        ELSE (SELECT true FROM "messaging".history h WHERE h.id = o.history) IS NULL END AND
      CASE WHEN c_plain IS NULL THEN true
        WHEN position(c_plain::bytea IN o.body) + strpos(o.routing_key || o.properties::text, c_plain) > 0 THEN (
          SELECT count(DISTINCT x.name) = cardinality(s.terms) FROM sources x
          WHERE r.search ? x.name AND "messaging".has_value(x.source, r.search ->> x.name, o.routing_key, o.properties, o.body))
      END
  LOOP
    RETURN NEXT r;
  END LOOP;
END $$;

COMMENT ON FUNCTION messaging.select_outbox(p_selection jsonb, p_most bigint, p_known bigint[]) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.select_parked(p_selection jsonb, p_most bigint) RETURNS TABLE(id bigint, at timestamp with time zone)
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET max_parallel_workers_per_gather TO '0'
    SET plan_cache_mode TO 'force_custom_plan'
    AS $$
DECLARE
  s        CONSTANT record := "messaging".read_selection(p_selection);
  c_among  CONSTANT bigint[] := "messaging".among(p_selection, 'parked');
  c_of_key CONSTANT bigint[] := ARRAY(
    SELECT p.id FROM "messaging".consumer c, "messaging".key_in_form(p_selection ->> 'key', c.key_form) k,
      LATERAL (SELECT x.id FROM "messaging".parked x WHERE x.consumer = c.id AND x.key = k OFFSET 0) p);
  c_edited CONSTANT bigint[] := ARRAY( -- These still have the terms of their originals.
    SELECT p.id FROM "messaging".parked p WHERE p.is_unread AND s.terms IS NOT NULL AND cardinality(s.terms) = (
      SELECT count(DISTINCT x.name) FROM "messaging".search_view x
      WHERE "messaging".has_value(x.source, p_selection -> 'values' ->> x.name, encode(p.routing_key, 'escape'), '{}', p.body)));
BEGIN
  RETURN QUERY SELECT p.id, p.parked_at FROM (
    SELECT * FROM (
      SELECT * FROM "messaging".parked a WHERE c_among IS NULL UNION ALL
      (SELECT * FROM "messaging".parked a WHERE a.id = ANY (c_among) OFFSET 0)) x
    WHERE (s.terms IS NULL OR x.terms @> s.terms OR x.id = ANY (c_edited)) AND
      (s.key_terms IS NULL OR x.terms && s.key_terms OR x.id = ANY (c_of_key))
    OFFSET 0) p
  WHERE (s.consumer IS NULL OR p.consumer = s.consumer) AND (s.route IS NULL OR p.route = s.route) AND
    (s.entry IS NULL OR p.entry = s.entry) AND
    (NOT p_selection ? 'build' OR
      p_selection ->> 'build' IN (p.last_attempts #>> '{0, build}', p.last_attempts #>> '{0, version}')) AND
    (s.outcome IS NULL OR
      s.outcome = CASE WHEN p.state = 'waiting' AND p.lane NOT IN ('urgent', 'retry') THEN 'delayed' ELSE p.state END) AND
    p.parked_at >= s.since AND p.parked_at < s.until AND (p.parked_at, p.id) < (s.before_at, s.before_id) AND
    (s.text IS NULL OR "messaging".has_text(p.body, s.text, s.pattern) OR p.body IS NULL AND (
      SELECT true FROM "messaging".parked_chunk c WHERE c.parked = p.id AND "messaging".has_text(c.data || coalesce(
        (SELECT substr(n.data, 1, 12 * length(s.text)) FROM "messaging".parked_chunk n
          WHERE n.parked = p.id AND n.seq = c.seq + 1), ''),
        s.text, s.pattern) LIMIT 1))
  ORDER BY p.parked_at DESC, p.id DESC LIMIT p_most;
END $$;

COMMENT ON FUNCTION messaging.select_parked(p_selection jsonb, p_most bigint) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.select_replayable(p_selection jsonb) RETURNS TABLE(id bigint, at timestamp with time zone, consumer integer, rules integer, route text, has_omitted boolean, is_erased boolean, is_caused boolean)
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  RETURN QUERY WITH runs AS (
    SELECT * FROM "messaging".select_history(p_selection, NULL) x
    WHERE x.outcome = 'done' AND x.replay IS NULL AND x.is_withdrawn IS NOT TRUE),
  own AS MATERIALIZED (
    SELECT c.id, ARRAY(SELECT "messaging".term(':from', unnest("messaging".names_of(c.name)))) AS terms FROM "messaging".consumer c)
  SELECT h.id, h.at, h.consumer, h.rules, h.route, h.has_omitted, h.erased_at IS NOT NULL, h.terms && o.terms AND (
    (h.consumer, coalesce("messaging".term_value(h.terms, ':of'), ':' || "messaging".term_value(h.terms, ':cause'))) IN (
      SELECT x.consumer, coalesce(to_hex(x.uid), ':' || "messaging".term_value(x.terms, ':key')) FROM runs x
      WHERE x.erased_at IS NULL)) IS TRUE
  FROM runs h JOIN own o ON o.id = h.consumer;
END $$;

COMMENT ON FUNCTION messaging.select_replayable(p_selection jsonb) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.select_unrelated(p_selection jsonb, p_found messaging.timeline_view[]) RETURNS SETOF messaging.timeline_view
    LANGUAGE sql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET jit TO 'off'
    AS $$
  SELECT * FROM "messaging".select_outbox(p_selection, ("messaging".read_selection(p_selection)).outbox_rows,
    ARRAY(SELECT f.id FROM unnest(p_found) f WHERE f.kind = 'history')) o
  WHERE (o.kind, o.id) NOT IN (SELECT f.kind, f.id FROM unnest(p_found) f WHERE f.id IS NOT NULL)
$$;

COMMENT ON FUNCTION messaging.select_unrelated(p_selection jsonb, p_found messaging.timeline_view[]) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.separate_parked(p_ids bigint[]) RETURNS void
    LANGUAGE plpgsql STRICT
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
BEGIN
  UPDATE "messaging".parked x SET replaced_by = NULL,
    next_at = CASE x.state WHEN 'waiting' THEN greatest(clock_timestamp(), CASE WHEN NOT x.is_released THEN x.not_before END) END
  WHERE x.id = ANY (p_ids) AND x.replaced_by + 0 IS NOT NULL;
END $$;

COMMENT ON FUNCTION messaging.separate_parked(p_ids bigint[]) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.server_identity(OUT system bigint, OUT timeline bigint, OUT port integer, OUT database oid, OUT database_name text, OUT relation oid) RETURNS record
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  SELECT current_setting('port'), d.oid, d.datname, '"messaging".inbox'::regclass INTO port, database, database_name, relation
  FROM pg_database d WHERE d.datname = current_database();
  BEGIN
    system := (pg_control_system()).system_identifier;
    timeline := ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::bigint;
  EXCEPTION WHEN OTHERS THEN
  END;
END $$;

COMMENT ON FUNCTION messaging.server_identity(OUT system bigint, OUT timeline bigint, OUT port integer, OUT database oid, OUT database_name text, OUT relation oid) IS 'internal: it may change or disappear in any release';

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

COMMENT ON FUNCTION messaging.set_result(consumer text, key text, result text, content_type text) IS 'stores the result of a claimed key';

CREATE FUNCTION messaging.set_timeout(name text, delay interval, exchange text, routing_key text, body bytea, properties jsonb DEFAULT '{}'::jsonb, broker text DEFAULT NULL::text, order_key text DEFAULT NULL::text) RETURNS boolean
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  c_cause       CONSTANT jsonb := "messaging".current_cause();
  v_history     bigint;
  v_wrong       text;
  v_was_waiting boolean;
  v_is_held     boolean;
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
  v_was_waiting := "messaging".delete_timeout(name);
  PERFORM FROM "messaging".gap g
  WHERE g.resolved_at IS NULL AND (
    SELECT true FROM "messaging".gap_key k WHERE (k.gap, k.consumer, k.key) = (g.id, '', convert_to(name, 'UTF8'))) FOR KEY SHARE;
  v_is_held := FOUND;
  properties := "messaging".caused_properties(c_cause - 'seed', '', properties);
  -- Without its route, the header says that this is a timeout and no retry: see src/message/resend.h.
  properties := jsonb_set(properties, '{headers,inboxd-entity}',
    to_jsonb(coalesce(split_part(properties #>> '{headers,inboxd-entity}', ' ', 1), 'timeout-without-entity')));
  IF c_cause ? 'history' THEN
    v_history := "messaging".record_sent(c_cause, exchange, routing_key, properties);
  END IF;
  INSERT INTO "messaging".outbox_delayed (name, broker, due_at, held_due_at, order_key, exchange, routing_key, properties, body,
    history, cause_terms)
  SELECT name, coalesce(broker, c_cause ->> 'broker', nullif(current_setting('inboxd.broker', true), ''), 'default'),
    CASE WHEN v_is_held THEN 'infinity' ELSE t.due_at END, CASE WHEN v_is_held THEN t.due_at END, order_key, exchange,
      routing_key,
    properties, body, v_history, "messaging".cause_terms(c_cause)
  FROM (SELECT clock_timestamp() + greatest(delay, '0')) t (due_at)
  WHERE NOT c_cause ? 'withholds';
  RETURN v_was_waiting;
END $$;

COMMENT ON FUNCTION messaging.set_timeout(name text, delay interval, exchange text, routing_key text, body bytea, properties jsonb, broker text, order_key text) IS 'publishes a message later, unless it is cancelled';

CREATE FUNCTION messaging.set_timeout(name text, delay interval, exchange text, routing_key text, body text, properties jsonb DEFAULT '{}'::jsonb, broker text DEFAULT NULL::text, order_key text DEFAULT NULL::text) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  RETURN "messaging".set_timeout(name, delay, exchange, routing_key, convert_to(body, 'UTF8'), properties, broker, order_key);
END $$;

COMMENT ON FUNCTION messaging.set_timeout(name text, delay interval, exchange text, routing_key text, body text, properties jsonb, broker text, order_key text) IS 'publishes a message later, unless it is cancelled';

CREATE FUNCTION messaging.settle_gap(p_gap integer) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET jit TO 'off'
    AS $$
DECLARE
  c_have_all CONSTANT boolean := "messaging".have_all_reported();
  g          "messaging".gap;
BEGIN
  UPDATE "messaging".gap x
  SET is_settled = true, has_all_keys = x.has_all_keys AND c_have_all, has_all_calls = x.has_all_calls AND c_have_all
  WHERE x.id = p_gap RETURNING * INTO g;
  PERFORM "messaging".doubt_parked(p.id) FROM "messaging".parked p JOIN (
    SELECT DISTINCT x.consumer, x.route, x.rules FROM "messaging".parked x) r
    ON (r.consumer, coalesce(r.route, ''), r.rules) = (p.consumer, coalesce(p.route, ''), p.rules) AND
      "messaging".outside_of(r.consumer, r.route) IS NOT NULL
  WHERE p.state IN ('waiting', 'failed') AND p.changed_at < g.found_at AND (p.replaced_by IS NULL OR p.key IS NULL) AND
    NOT (g.has_all_calls AND p.key IS NOT NULL AND (p.rules = 0 OR "messaging".is_by_inbox(p.rules))) AND
    (g.has_early_run OR (p.next_at > CASE WHEN c_have_all THEN g.until ELSE g.found_at END) IS NOT TRUE OR p.token = p.run_token);
  UPDATE "messaging".consumer c
  SET paused_at = clock_timestamp(), paused_by = 'inboxd', pause_reason = 'the database has lost commits, so the stream would '
    'repeat calls; see inboxctl database, and move the offset or resume'
  WHERE NOT g.has_all_calls AND c.paused_at IS NULL AND EXISTS (SELECT FROM "messaging".stream s WHERE s.consumer = c.id) AND
    EXISTS (SELECT FROM "messaging".rules r, jsonb_each(r.traits) t
      WHERE r.consumer = c.id AND r.daemons <> '{}' AND "messaging".outside_of(c.id, t.key) IN ('call', 'program'));
END $$;

COMMENT ON FUNCTION messaging.settle_gap(p_gap integer) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.settle_parked(r messaging.parked) RETURNS text
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  v_state text;
BEGIN
  UPDATE "messaging".parked x
  SET state = r.state, reason = r.reason, detail = r.detail, sqlstate = r.sqlstate, attempts = r.attempts, crashes = r.crashes,
      losses = r.losses, lane = r.lane, last_outcome = r.last_outcome, runs_alone = r.runs_alone, is_released = r.is_released,
      not_before = r.not_before, entry = r.entry,
      next_at = CASE WHEN r.state = 'waiting' AND x.replaced_by IS NULL THEN r.next_at END,
      replaced_by = CASE WHEN r.state IN ('waiting', 'failed') THEN x.replaced_by END,
      token = nextval('"messaging".parked_token'), changed_at = clock_timestamp()
  WHERE x.id = r.id RETURNING x.state INTO v_state;
  RETURN v_state;
END $$;

COMMENT ON FUNCTION messaging.settle_parked(r messaging.parked) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.share_outbox(p_broker text, p_most integer, p_first bigint DEFAULT 0, p_size bigint DEFAULT ((1)::bigint << 60)) RETURNS TABLE(lane bigint, most integer)
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_sort TO 'off'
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

COMMENT ON FUNCTION messaging.share_outbox(p_broker text, p_most integer, p_first bigint, p_size bigint) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.snapshot_holders() RETURNS TABLE(holder text, oldest xid, since timestamp with time zone)
    LANGUAGE sql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET jit TO 'off'
    AS $$
  SELECT concat('server process ', a.pid, ' (' || nullif(a.application_name, '') || ')'),
    coalesce(a.backend_xmin, a.backend_xid), a.xact_start FROM pg_stat_activity a
  WHERE (a.datname <> current_database()) IS NOT TRUE AND a.usesysid IS NOT NULL AND a.pid <> pg_backend_pid() AND
    a.pid NOT IN (SELECT v.pid FROM pg_stat_progress_vacuum v)
  UNION ALL
  SELECT 'replication slot ' || s.slot_name, s.xmin, NULL FROM pg_replication_slots s
  UNION ALL
  SELECT 'prepared transaction ' || p.transaction, p.transaction, p.prepared FROM pg_prepared_xacts p
$$;

COMMENT ON FUNCTION messaging.snapshot_holders() IS 'internal: it may change or disappear in any release';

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

COMMENT ON FUNCTION messaging.some_pages(p_table regclass, OUT first tid, OUT next tid) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.split_terms(p_terms bytea) RETURNS text[]
    LANGUAGE sql STABLE
    RETURN string_to_array((convert_from(p_terms, 'SQL_ASCII'::name) COLLATE "C"), chr(10));

COMMENT ON FUNCTION messaging.split_terms(p_terms bytea) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.start_replay(p_consumer text, p_selection jsonb, p_last_id bigint, p_request bytea, p_after integer, p_sends boolean, p_effects text[], p_reason text, p_skips_caused boolean, p_spacing interval DEFAULT NULL::interval, p_runs_stale boolean DEFAULT false) RETURNS integer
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
  INSERT INTO "messaging".replay (consumer, request, sends, effects, spacing, runs_stale)
  VALUES (c_consumer, p_request, p_sends, p_effects, coalesce(p_spacing, '1 us'), p_runs_stale) RETURNING id INTO v_id;
  INSERT INTO "messaging".replay_item (replay, history) SELECT v_id, h.id FROM "messaging".select_replayable(p_selection) h
  WHERE h.consumer = c_consumer AND NOT h.is_erased AND NOT (p_skips_caused AND h.is_caused) AND h.id <= p_last_id;
  GET DIAGNOSTICS v_messages = ROW_COUNT;
  UPDATE "messaging".replay r SET messages = v_messages, unparked = v_messages WHERE r.id = v_id;
  PERFORM "messaging".record_action('replay', c_consumer, p_detail => concat_ws('; ',
    format('replay %s: %s messages', v_id, v_messages), CASE WHEN p_sends THEN 'with follow-ups' END,
    'with the effects of ' || nullif(array_to_string(p_effects, ', '), ''), p_reason));
  RETURN v_id;
END $$;

COMMENT ON FUNCTION messaging.start_replay(p_consumer text, p_selection jsonb, p_last_id bigint, p_request bytea, p_after integer, p_sends boolean, p_effects text[], p_reason text, p_skips_caused boolean, p_spacing interval, p_runs_stale boolean) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.stop_parked(p_ids bigint[], p_state text, p_reason text DEFAULT NULL::text, p_detail text DEFAULT NULL::text) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  c_now CONSTANT timestamptz := clock_timestamp();
BEGIN
  UPDATE "messaging".parked x
  SET state = p_state, reason = coalesce(p_reason, x.reason), detail = coalesce(p_detail, x.detail),
      sqlstate = CASE WHEN p_reason IS NULL THEN x.sqlstate ELSE '' END, was_unknown = x.was_unknown OR p_state = 'unresolved',
      is_released = x.is_released AND p_state <> 'discarded', replaced_by = CASE p_state WHEN 'failed' THEN x.replaced_by END,
      -- The first releases have stored the publisher's time only as next_at.
      not_before = coalesce(x.not_before, CASE WHEN x.rules = 0 AND x.lane IN ('delayed', 'awaited') THEN x.next_at END),
      next_at = NULL, token = nextval('"messaging".parked_token'), changed_at = c_now
  WHERE x.id = ANY (p_ids);
END $$;

COMMENT ON FUNCTION messaging.stop_parked(p_ids bigint[], p_state text, p_reason text, p_detail text) IS 'internal: it may change or disappear in any release';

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
  WITH taken AS MATERIALIZED (
    SELECT p.id, p.replay_of FROM "messaging".parked p
    WHERE p.replay = p_replay AND p.state || '' = 'waiting' AND p.attempts = 0 AND p.last_outcome = 'none' AND
      (SELECT true FROM "messaging".in_progress i WHERE i.consumer = p.consumer AND i.key = p.key) IS NULL FOR UPDATE SKIP LOCKED),
  listed AS (INSERT INTO "messaging".replay_item SELECT p_replay, t.replay_of FROM taken t)
  SELECT coalesce(array_agg(t.id), '{}') INTO v_rows FROM taken t;
  PERFORM "messaging".delete_parked(v_rows);
  UPDATE "messaging".replay r SET unparked = r.unparked + cardinality(v_rows) WHERE r.id = p_replay;
  PERFORM "messaging".record_action('stop', v_consumer, p_detail => 'replay ' || p_replay);
  RETURN true;
END $$;

COMMENT ON FUNCTION messaging.stop_replay(p_replay integer) IS 'internal: it may change or disappear in any release';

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

COMMENT ON FUNCTION messaging.stop_sessions(p messaging.in_progress, p_backends integer[], p_marked_at timestamp with time zone) IS 'for inboxd''s own programs; it keeps its name and parameters';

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

COMMENT ON FUNCTION messaging.stored_fingerprint(p_consumer integer, p_key bytea, p_fingerprint bytea, p_exchange bytea, p_routing_key bytea, p_properties bytea, p_body bytea, p_except bigint) IS 'for inboxd''s own programs; it keeps its name and parameters';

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

COMMENT ON FUNCTION messaging.stream_position(p_consumer integer, p_queue text, OUT next bigint, OUT mark bigint) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.survey_from(p_floor text, p_consumer integer, p_rules integer, p_patience_ms bigint, OUT next_at timestamp with time zone, OUT other_at timestamp with time zone, OUT readmit integer, OUT need integer, OUT visited bigint) RETURNS record
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  visited := "messaging".visited('parked_due');
  p_floor := set_config('inboxd.floor', p_floor, true);
  SELECT * INTO next_at, other_at, readmit, need FROM "messaging".survey_parked(p_consumer, p_rules, p_patience_ms);
  visited := "messaging".visited('parked_due') - visited;
END $$;

COMMENT ON FUNCTION messaging.survey_from(p_floor text, p_consumer integer, p_rules integer, p_patience_ms bigint, OUT next_at timestamp with time zone, OUT other_at timestamp with time zone, OUT readmit integer, OUT need integer, OUT visited bigint) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.survey_parked(p_consumer integer, p_rules integer, p_patience_ms bigint, OUT next_at timestamp with time zone, OUT other_at timestamp with time zone, OUT readmit integer, OUT need integer) RETURNS record
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  c_only_reads CONSTANT boolean := current_setting('transaction_read_only');
  l            record;
  v_need       integer;
BEGIN
  IF (SELECT r.asked_at FROM "messaging".rules r WHERE r.id = p_rules) < clock_timestamp() - interval '1 second' THEN
    IF c_only_reads THEN
      RETURN;
    END IF;
    UPDATE "messaging".rules SET asked_at = NULL
    WHERE id = (SELECT r.id FROM "messaging".rules r WHERE r.id = p_rules FOR UPDATE SKIP LOCKED);
  END IF;
  PERFORM CASE WHEN NOT c_only_reads THEN "messaging".feed_replay(r.id) END FROM "messaging".replay r
  WHERE r.consumer = p_consumer AND r.stopped_at IS NULL AND (r.unparked > 0 OR (
    SELECT true FROM "messaging".parked p WHERE p.replay = r.id ORDER BY p.replay_of LIMIT 1));
  IF FOUND AND c_only_reads THEN
    RETURN;
  END IF;
  need := 0;
  FOR l IN SELECT * FROM "messaging".due_lanes(p_consumer, p_rules) LOOP
    IF l.rules = p_rules THEN
      next_at := least(next_at, l.next_at);
    ELSIF c_only_reads THEN
      need := NULL;
      RETURN;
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
  ELSIF isfinite("messaging".scan_floor()) THEN -- wake_next gives a message of a group its old time.
    SELECT min(t.at) INTO next_at FROM "messaging".group_turn t
    WHERE t.rules >= 0 AND t.rules = p_rules AND t.at >= "messaging".scan_floor() AND t.since < "messaging".scan_floor();
  END IF;
END $$;

COMMENT ON FUNCTION messaging.survey_parked(p_consumer integer, p_rules integer, p_patience_ms bigint, OUT next_at timestamp with time zone, OUT other_at timestamp with time zone, OUT readmit integer, OUT need integer) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.table_if_unchanged(p_table oid, p_version text) RETURNS oid
    LANGUAGE plpgsql IMMUTABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  RETURN CASE WHEN "messaging".table_version(p_table) = p_version THEN p_table ELSE 0 END;
END $$;

COMMENT ON FUNCTION messaging.table_if_unchanged(p_table oid, p_version text) IS 'for inboxd''s own programs; it keeps its name and parameters';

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

COMMENT ON FUNCTION messaging.table_is_plain(p_table oid, p_domains oid[]) IS 'for inboxd''s own programs; it keeps its name and parameters';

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

COMMENT ON FUNCTION messaging.table_uses_sequences(p_table oid) IS 'internal: it may change or disappear in any release';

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

COMMENT ON FUNCTION messaging.table_version(p_table oid) IS 'for inboxd''s own programs; it keeps its name and parameters';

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

COMMENT ON FUNCTION messaging.take_back(p_name text, p_life bigint, p_keys bytea[]) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.take_batch(p_rows tid[], p_batch bigint, p_lease_ms bigint) RETURNS SETOF messaging.parked
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
BEGIN
  INSERT INTO "messaging".due_batch (consumer, id, rules, taken_at, until, parked, tokens, groups)
  SELECT min(x.consumer), p_batch, min(x.rules), clock_timestamp(), clock_timestamp() + p_lease_ms * interval '1 ms',
    array_agg(x.id), array_agg(x.token), array_agg(DISTINCT x.group_name) FILTER (WHERE x.group_name IS NOT NULL)
  FROM "messaging".parked x WHERE x.ctid = ANY (p_rows);
  RETURN QUERY SELECT x.* FROM unnest(p_rows) t (at), LATERAL (SELECT * FROM "messaging".parked p WHERE p.ctid = t.at OFFSET 0) x;
END $$;

COMMENT ON FUNCTION messaging.take_batch(p_rows tid[], p_batch bigint, p_lease_ms bigint) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.take_due(p_consumer integer, p_attempts_max integer, p_crashes_max integer, p_lease_ms bigint, p_body_max bigint, p_alone boolean, p_by_inbox boolean DEFAULT true) RETURNS SETOF messaging.parked
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
BEGIN
  RETURN QUERY SELECT * FROM "messaging".take_next($1, $2, $3, $4, $5, $6, $7, NULL, NULL) t WHERE t.state <> 'duplicate';
END $_$;

COMMENT ON FUNCTION messaging.take_due(p_consumer integer, p_attempts_max integer, p_crashes_max integer, p_lease_ms bigint, p_body_max bigint, p_alone boolean, p_by_inbox boolean) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.take_lease(p_consumer integer, p_key bytea, p_fingerprint bytea, p_is_retry boolean, p_token bigint, p_lease_ms bigint, OUT outcome text, OUT wait_ms bigint, OUT effect text, OUT result bytea, OUT content_type text) RETURNS record
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
DECLARE
  l "messaging".in_progress;
BEGIN
  SELECT $1, $2, $3, $5, clock_timestamp() + $6 * interval '1 ms' INTO l.consumer, l.key, l.fingerprint, l.token, l.until;
  SELECT replace(k.verdict, 'free', 'taken'), k.wait_ms, k.effect, k.result, k.content_type
  INTO outcome, wait_ms, effect, result, content_type FROM "messaging".lease_key(l, p_is_retry, true, NULL) k;
END $_$;

COMMENT ON FUNCTION messaging.take_lease(p_consumer integer, p_key bytea, p_fingerprint bytea, p_is_retry boolean, p_token bigint, p_lease_ms bigint, OUT outcome text, OUT wait_ms bigint, OUT effect text, OUT result bytea, OUT content_type text) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.take_leases(p_consumer integer, p_keys bytea[], p_fingerprints bytea[], p_locks bigint[], p_parked bigint, p_token bigint, p_lease_ms bigint) RETURNS TABLE(outcome text, wait_ms bigint, effect text, result bytea, content_type text, revision bigint, n bigint)
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
BEGIN
  RETURN QUERY SELECT * FROM "messaging".lease_keys($1, $2, $3, $4, array_remove(ARRAY[p_parked], 0::bigint), $6, $7);
END $_$;

COMMENT ON FUNCTION messaging.take_leases(p_consumer integer, p_keys bytea[], p_fingerprints bytea[], p_locks bigint[], p_parked bigint, p_token bigint, p_lease_ms bigint) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.take_messages(p_consumer integer, p_attempts_max integer, p_crashes_max integer, p_lease_ms bigint, p_body_max bigint, p_alone boolean, p_by_inbox boolean, p_rules integer, p_lanes text[], p_most integer, p_bytes bigint, p_batch bigint, p_interval interval, p_concurrency integer) RETURNS SETOF messaging.parked
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_bitmapscan TO 'off'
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
  PERFORM "messaging".end_batch(p_consumer, b.id, NULL) FROM "messaging".batches_of(p_consumer) b WHERE b.until <= now();
  IF 'awaited' = ANY (p_lanes) THEN -- New messages of their entities may wait for those of a replay.
    p_lanes := p_lanes || 'replay'::text;
  END IF;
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
    IF v_taken > 1 AND p_batch IS NULL THEN
      RETURN QUERY SELECT * FROM "messaging".take_parked(v_rows[:v_taken], p_lease_ms);
    ELSIF v_taken > 1 THEN
      RETURN QUERY SELECT * FROM "messaging".take_batch(v_rows[:v_taken], p_batch, p_lease_ms);
      IF p_concurrency IS NULL THEN -- Such a batch counts nothing that a crash could undo.
        PERFORM set_config('synchronous_commit', 'off', true);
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

COMMENT ON FUNCTION messaging.take_messages(p_consumer integer, p_attempts_max integer, p_crashes_max integer, p_lease_ms bigint, p_body_max bigint, p_alone boolean, p_by_inbox boolean, p_rules integer, p_lanes text[], p_most integer, p_bytes bigint, p_batch bigint, p_interval interval, p_concurrency integer) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.take_next(p_consumer integer, p_attempts_max integer, p_crashes_max integer, p_lease_ms bigint, p_body_max bigint, p_alone boolean, p_by_inbox boolean, p_rules integer, p_lanes text[]) RETURNS SETOF messaging.parked
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
BEGIN
  RETURN QUERY SELECT * FROM "messaging".take_messages($1, $2, $3, $4, $5, $6, $7, $8, $9, 1, 0, NULL, NULL, NULL) t
  WHERE t.id IS NOT NULL;
END $_$;

COMMENT ON FUNCTION messaging.take_next(p_consumer integer, p_attempts_max integer, p_crashes_max integer, p_lease_ms bigint, p_body_max bigint, p_alone boolean, p_by_inbox boolean, p_rules integer, p_lanes text[]) IS 'internal: it may change or disappear in any release';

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

COMMENT ON FUNCTION messaging.take_outbox(p_broker text, p_token bigint, p_lease_ms bigint, p_held bigint[], p_most integer, p_bytes bigint, p_commit text) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.take_over(p_after timestamp with time zone) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  PERFORM "messaging".advance_sequences() WHERE "messaging".kinship() = 'logical';
  INSERT INTO "messaging".lineage AS l (id, since, system, timeline, port, database, database_name, relation)
  SELECT "messaging".lineage_id(), greatest(clock_timestamp(), p_after + interval '1 us'), s.* FROM "messaging".server_identity() s
  ON CONFLICT (is_only) DO UPDATE
  SET since = greatest(excluded.since, l.since + interval '1 us'), system = excluded.system, timeline = excluded.timeline,
      port = excluded.port, database = excluded.database, database_name = excluded.database_name, relation = excluded.relation,
      drop_after = NULL, drop_asked_at = NULL;
END $$;

COMMENT ON FUNCTION messaging.take_over(p_after timestamp with time zone) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.take_parked(p_rows tid[], p_lease_ms bigint) RETURNS SETOF messaging.parked
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  c_now CONSTANT timestamptz := clock_timestamp();
BEGIN
  RETURN QUERY UPDATE "messaging".parked x
  SET attempts = x.attempts + (x.token IS DISTINCT FROM x.run_token)::integer,
      unanswered = CASE WHEN x.token = x.run_token THEN x.unanswered + 1 ELSE 0 END,
      (token, run_token) = (SELECT t, t FROM (SELECT nextval('"messaging".parked_token') t, x.id OFFSET 0) n),
      next_at = c_now + p_lease_ms * interval '1 ms', changed_at = c_now, entry = "messaging".own_entry(),
      is_released = x.is_released OR (x.not_before > c_now) IS TRUE, -- Somebody has changed next_at.
      -- Messages of the first schema have no place.  Theirs are before all others, in the order of their ids.
      place = CASE x.place WHEN 0 THEN coalesce(x.original, x.id) - 9223372036854775807 ELSE x.place END
  WHERE x.ctid = ANY (p_rows) RETURNING x.*;
END $$;

COMMENT ON FUNCTION messaging.take_parked(p_rows tid[], p_lease_ms bigint) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.take_row(p_row tid, p_attempts_max integer, p_crashes_max integer, p_lease_ms bigint, p_body_max bigint, p_alone boolean, p_by_inbox boolean, p_rules integer) RETURNS SETOF messaging.parked
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_sort TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  r           "messaging".parked;
  v_committed bytea;
  v_newer     bigint;
  v_has_key   boolean;
BEGIN
  SELECT * INTO STRICT r FROM "messaging".parked x WHERE x.ctid = p_row;
  v_newer := CASE WHEN r.debounce_until IS NOT NULL THEN "messaging".fold_entity(r) END;
  LOOP
    IF v_newer IS NOT NULL THEN -- It runs in this turn, or a client that keeps repeating a request would never get one.
      SELECT x.ctid INTO p_row FROM "messaging".parked x
      WHERE x.id = v_newer AND x.next_at <= clock_timestamp() AND x.rules + 0 = r.rules AND
        x.group_name IS NOT DISTINCT FROM r.group_name AND x.token <> ALL ("messaging".tokens_in_batches(r.consumer))
      FOR UPDATE SKIP LOCKED;
      IF NOT FOUND THEN
        RETURN;
      END IF;
      SELECT * INTO r FROM "messaging".parked x WHERE x.ctid = p_row;
    END IF;
    IF NOT pg_try_advisory_xact_lock("messaging".key_lock(r.consumer, r.key)) THEN
      PERFORM "messaging".postpone_parked(ARRAY[r.id], clock_timestamp() + interval '500 ms');
      RETURN;
    END IF;
    v_has_key := NOT r.is_unread AND (p_rules IS NOT NULL OR NOT "messaging".has_old_key(r.consumer, r.key, r.parked_at));
    SELECT x.fingerprint INTO v_committed FROM "messaging".inbox x
    WHERE p_by_inbox AND v_has_key AND x.consumer = r.consumer AND x.key = r.key AND
      "messaging".are_comparable(x.fingerprint, r.fingerprint); -- Otherwise the attempt ends in park_row.
    v_newer := CASE WHEN v_committed IS NULL AND NOT r.is_unread THEN "messaging".newer_content(r.id) END;
    EXIT WHEN v_newer IS NULL OR NOT "messaging".yield_to_variant(r, v_newer);
  END LOOP;

  IF NOT "messaging".fingerprints_differ(v_committed, r.fingerprint) THEN
    SELECT NULL INTO r.body;
    FOR r.id, r.state, r.key IN
      SELECT coalesce(f.id, r.id), CASE WHEN f.id IS NULL THEN 'debounced' ELSE 'duplicate' END, coalesce(f.superseded, r.key)
      FROM "messaging".finish_row(r.id, r.token, NULL) f
    LOOP
      RETURN NEXT r;
    END LOOP;
    RETURN;
  -- The claim looks at the entity only if the consumer still has an order, and only after a group has used its rate.
  ELSIF v_committed IS NULL AND r.entity IS NOT NULL THEN
    IF "messaging".unfold_from(r) THEN
      RETURN;
    ELSIF (r.group_name IS NOT NULL OR r.debounce_until IS NOT NULL OR
        EXISTS (SELECT FROM "messaging".rules u WHERE u.id = p_rules AND NOT u.definition ? 'entity')) AND
      v_newer IS NULL AND "messaging".wait_behind(r) THEN
      RETURN;
    END IF;
  END IF;
  r.state := 'failed';
  IF v_committed IS NOT NULL THEN
    SELECT 'mismatch', 'mismatch', 'the key is known with other content', '' INTO r.state, r.reason, r.detail, r.sqlstate;
  ELSIF v_newer IS NOT NULL THEN
    SELECT 'superseded', format('parked message %s is its newer content', v_newer), '' INTO r.reason, r.detail, r.sqlstate;
  ELSIF r.token = r.run_token AND r.unanswered > p_crashes_max THEN
    SELECT 'harmful', 'daemon_crashed',
      format('the whole daemon ended each of the last %s times that it ran', r.unanswered + 1), ''
    INTO r.last_outcome, r.reason, r.detail, r.sqlstate;
  ELSIF r.token IS DISTINCT FROM r.run_token AND (r.attempts >= p_attempts_max OR r.crashes >= p_crashes_max) THEN
    -- It had more attempts when it was parked, with another configuration.
    r.detail := format('it has no runs left (runs %s of %s, crashes %s of %s); before: %s',
      r.attempts, p_attempts_max, r.crashes, p_crashes_max, r.detail);
  ELSIF r.body_size > p_body_max THEN
    SELECT 'too_large', format('body of %s bytes is over max_message_bytes = %s', r.body_size, p_body_max), ''
    INTO r.reason, r.detail, r.sqlstate;
  ELSIF r.token = r.run_token AND r.unanswered > 0 AND NOT p_alone THEN
    r.state := 'waiting';
    RETURN NEXT r;
    RETURN;
  ELSE
    SELECT * INTO r FROM "messaging".take_parked(ARRAY[p_row], p_lease_ms);
    r.key := CASE WHEN v_has_key THEN r.key END; -- Without a key, the daemon reads the message, and calls readmit.
    r.fingerprint := "messaging".plain_fingerprint(r.fingerprint);
    RETURN NEXT r;
    RETURN;
  END IF;
  r.entry := "messaging".own_entry();
  PERFORM "messaging".settle_parked(r);
  RETURN QUERY SELECT * FROM "messaging".parked x WHERE x.id = r.id;
END $$;

COMMENT ON FUNCTION messaging.take_row(p_row tid, p_attempts_max integer, p_crashes_max integer, p_lease_ms bigint, p_body_max bigint, p_alone boolean, p_by_inbox boolean, p_rules integer) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.term(p_name text, p_value text) RETURNS text
    LANGUAGE sql STABLE
    RETURN ((p_name || '='::text) || CASE WHEN (length(convert_to(p_value, 'UTF8'::name)) > 255) THEN ('sha256:'::text || encode(sha256(convert_to(p_value, 'UTF8'::name)), 'hex'::text)) ELSE replace(encode(convert_to(p_value, 'UTF8'::name), 'escape'::text), chr(10), (chr(92) || '012'::text)) END);

COMMENT ON FUNCTION messaging.term(p_name text, p_value text) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.terms_of(p_selection jsonb) RETURNS text[]
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  RETURN (SELECT array_agg("messaging".term(v.key, v.value)) FROM jsonb_each_text(p_selection -> 'values') v);
END $$;

COMMENT ON FUNCTION messaging.terms_of(p_selection jsonb) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.timeline(selection jsonb, most bigint DEFAULT 100) RETURNS SETOF messaging.timeline_view
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET jit TO 'off'
    AS $$
DECLARE
  c_found CONSTANT "messaging".timeline_view[] := ARRAY(SELECT m FROM "messaging".select_messages(selection, most, 10 * most) m);
BEGIN
  RETURN QUERY SELECT * FROM unnest(c_found) UNION ALL (
    SELECT * FROM "messaging".select_unrelated(selection, c_found) WHERE NOT selection ? 'before' LIMIT most)
  ORDER BY 1, 3;
END $$;

COMMENT ON FUNCTION messaging.timeline(selection jsonb, most bigint) IS 'finds messages by their values';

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

COMMENT ON FUNCTION messaging.timeline_row(p_kind text, p_id bigint) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.tokens_in_batches(p_consumer integer) RETURNS bigint[]
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_bitmapscan TO 'off'
    AS $$
BEGIN
  RETURN ARRAY(SELECT unnest(b.tokens) FROM "messaging".batches_of(p_consumer) b WHERE b.until > now());
END $$;

COMMENT ON FUNCTION messaging.tokens_in_batches(p_consumer integer) IS 'internal: it may change or disappear in any release';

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
    ('behind',     NULL,              'discarded', NULL, NULL, 'discarded',
      'delayed waiting failed mismatch unresolved gone'),
    ('calling',    NULL,              NULL,        NULL, NULL, NULL,
      'delayed waiting behind failed mismatch unresolved gone'),
    ('failed',     'waiting delayed', 'discarded', NULL, NULL, 'discarded', 'delayed waiting mismatch unresolved gone'),
    ('mismatch',   'waiting delayed', 'discarded', NULL, NULL, 'discarded', 'gone'),
    ('unresolved', 'waiting calling delayed', 'discarded', NULL, 'waiting delayed', NULL, 'failed gone'),
    ('discarded',  NULL, NULL, 'delayed failed mismatch unresolved', NULL, NULL, 'delayed waiting calling gone')
  ) t (state, retry, discard, restore, resolve, edit, daemon),
  unnest('{daemon, retry, discard, restore, resolve, edit}'::text[],
    ARRAY[t.daemon, t.retry, t.discard, t.restore, t.resolve, t.edit]) e (event, next)
  WHERE e.next IS NOT NULL;
END $$;

COMMENT ON FUNCTION messaging.transitions() IS 'lists the allowed changes of a parked message''s state';

CREATE FUNCTION messaging.unfold(r messaging.parked) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
BEGIN
  PERFORM "messaging".separate_parked(ARRAY[r.id]) WHERE r.debounce_until IS NOT NULL;
  PERFORM "messaging".separate_parked("messaging".folded_into(r.id))
  WHERE NOT EXISTS (SELECT FROM "messaging".in_progress i WHERE i.consumer = r.consumer AND i.key = r.key);
END $$;

COMMENT ON FUNCTION messaging.unfold(r messaging.parked) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.unfold_from(r messaging.parked) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_bitmapscan TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  v_winners bigint[];
  v_folded  bigint[];
BEGIN
  WITH RECURSIVE tree AS (
    SELECT w.id AS winner, w.id, w.key, false AS is_folded FROM "messaging".parked w
    WHERE w.consumer = r.consumer AND w.entity = r.entity AND w.place >= r.place AND w.replaces > 0 AND
      w.replaced_by + 0 IS NULL AND (
        SELECT true FROM "messaging".parked p
        WHERE p.consumer = r.consumer AND p.entity = r.entity AND p.place > r.place AND p.replaces > 0 LIMIT 1) AND
      (SELECT true FROM "messaging".in_progress i WHERE i.consumer = w.consumer AND i.key = w.key) IS NULL AND
      (SELECT true FROM "messaging".inbox i WHERE i.consumer = w.consumer AND i.key = w.key) IS NULL
    UNION ALL
    SELECT t.winner, p.id, p.key, (p.key = t.key) IS NOT TRUE
    FROM tree t, LATERAL (SELECT x.id, x.key FROM "messaging".parked x WHERE x.replaced_by = t.id OFFSET 0) p)
  SELECT array_agg(DISTINCT t.winner), array_agg(t.id) INTO v_winners, v_folded FROM tree t WHERE t.is_folded;
  IF v_winners IS NULL OR v_winners = ARRAY[r.id] THEN
    RETURN false;
  END IF;
  PERFORM "messaging".separate_parked(v_folded) WHERE NOT EXISTS (
    SELECT FROM unnest(v_winners || v_folded) t (id) WHERE (
      SELECT (x.token = x.run_token AND x.next_at > clock_timestamp()) IS NOT TRUE FROM "messaging".parked x WHERE x.id = t.id
      FOR UPDATE SKIP LOCKED) IS NOT TRUE);
  PERFORM "messaging".postpone_parked(ARRAY[r.id], clock_timestamp() + interval '100 ms');
  RETURN true;
END $$;

COMMENT ON FUNCTION messaging.unfold_from(r messaging.parked) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.unique_fingerprint(p_stored bytea) RETURNS bytea
    LANGUAGE sql
    RETURN (messaging.plain_fingerprint(p_stored) || sha256(uuid_send(gen_random_uuid())));

COMMENT ON FUNCTION messaging.unique_fingerprint(p_stored bytea) IS 'internal: it may change or disappear in any release';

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

COMMENT ON FUNCTION messaging.unmatched_sources(p_entry text) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.unsent_of(p_causes messaging.timeline_view[], p_terms text[], p_most bigint, p_known bigint[]) RETURNS SETOF messaging.timeline_view
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_custom_plan'
    AS $$
DECLARE
  c_hashes CONSTANT text[] := (SELECT array_agg("messaging".hash_term(t)) FROM unnest(p_terms) t);
  c_salted CONSTANT text[] := ARRAY(SELECT "messaging".salt_term(t, c.salt) FROM unnest(c_hashes) t, "messaging".consumer c);
  c_names  CONSTANT text[] := ARRAY(
    SELECT concat_ws(' ', n, c.key, u) FROM unnest(p_causes) c, unnest("messaging".names_of(c.consumer)) n,
      unnest(ARRAY[c.uid, CASE WHEN c.id IS NULL THEN '*' WHEN c.state NOT IN ('mismatch', 'discarded') THEN '-' END]) u
    WHERE u IS NOT NULL AND (c.key IS NOT NULL OR u = c.uid));
  r        "messaging".timeline_view;
BEGIN
  SELECT 'outbox', '{}', false INTO r.state, r.search, r.is_match;
  FOR r.at, r.kind, r.id, r.detail, r.exchange, r.routing_key, r.next_at, r.cause_consumer, r.cause_key, r.cause_uid IN
    SELECT o.at, o.kind, o.id, o.error, o.exchange, o.routing_key, o.next_at, h.consumer, h.key, h.uid
    FROM "messaging".outbox_rows(p_most) o, LATERAL (SELECT o.properties #>> '{headers, inboxd-consumer}' AS consumer,
      o.properties #>> '{headers, inboxd-key}' AS key, o.properties #>> '{headers, inboxd-cause}' AS uid,
      string_to_array(o.properties #>> '{headers, inboxd-about}', ' ') AS about) h
    WHERE (c_hashes IS NOT NULL OR c_names <> '{}') AND (o.cause_terms @> c_hashes OR h.about && c_salted AND
      cardinality(c_hashes) = (SELECT count(*) FROM unnest(h.about) t WHERE t = ANY (c_salted)) OR c_names <> '{}' AND (
      concat_ws(' ', h.consumer, h.key, coalesce(h.uid, '-')) = ANY (c_names) OR
      concat_ws(' ', h.consumer, h.key, '*') = ANY (c_names))) AND (o.history = ANY (p_known)) IS NOT TRUE
  LOOP
    RETURN NEXT r;
  END LOOP;
END $$;

COMMENT ON FUNCTION messaging.unsent_of(p_causes messaging.timeline_view[], p_terms text[], p_most bigint, p_known bigint[]) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.unserved_consumers(p_daemon text, p_own text[]) RETURNS TABLE(name text, waiting bigint)
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  c_patience_ms CONSTANT bigint := 120000;
BEGIN
  RETURN QUERY SELECT c.name, n.waiting FROM "messaging".consumer c,
    LATERAL (
      SELECT v.waiting + v.delayed + (
        SELECT coalesce(sum(y.unparked), 0)::bigint FROM "messaging".replay y WHERE y.consumer = c.id AND y.stopped_at IS NULL)
        AS waiting
      FROM "messaging".parked_count_view v WHERE v.consumer = c.name OFFSET 0) n
  WHERE c.name <> ALL (p_own) AND CASE WHEN n.waiting > 0 THEN (
    SELECT bool_or("messaging".are_rules_in_use(r.id, c_patience_ms)) FROM "messaging".rules r
    WHERE r.consumer = c.id AND array_remove(r.daemons, p_daemon) <> '{}') IS NOT TRUE END
  ORDER BY 1;
END $$;

COMMENT ON FUNCTION messaging.unserved_consumers(p_daemon text, p_own text[]) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.unserved_outbox() RETURNS SETOF text
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_sort TO 'off'
    AS $$
DECLARE
  r       record;
  v_found text[] := '{}';
BEGIN
  SELECT o.broker, o.next_at INTO r FROM "messaging".outbox o WHERE o.broker IS NOT NULL ORDER BY o.broker, o.next_at LIMIT 1;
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

COMMENT ON FUNCTION messaging.unserved_outbox() IS 'for inboxd''s own programs; it keeps its name and parameters';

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

COMMENT ON FUNCTION messaging.value_text(p_value bytea) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.visited(p_index text) RETURNS bigint
    LANGUAGE sql STABLE
    RETURN COALESCE(pg_stat_get_xact_tuples_returned((to_regclass(('"messaging".'::text || p_index)))::oid), (0)::bigint);

COMMENT ON FUNCTION messaging.visited(p_index text) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.visited_in_outbox() RETURNS bigint
    LANGUAGE sql STABLE
    RETURN (messaging.visited('outbox_due'::text) + messaging.visited('outbox_delayed_pkey'::text));

COMMENT ON FUNCTION messaging.visited_in_outbox() IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.wait_behind(r messaging.parked) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_sort TO 'off'
    AS $$
DECLARE
  c_may_replace CONSTANT boolean[] := ARRAY(
    SELECT r.debounce_until IS NOT NULL AND p.debounce_until IS NOT NULL AND p.state = 'waiting' AND
      p.route IS NOT DISTINCT FROM r.route
    FROM "messaging".parked p WHERE p.consumer = r.consumer AND p.entity = r.entity AND p.state NOT IN ('mismatch', 'discarded') AND p.replaced_by IS NULL AND p.place < r.place
    ORDER BY p.place LIMIT 2);
BEGIN
  IF c_may_replace = '{}' THEN
    RETURN false;
  END IF;
  SELECT 'behind', '', '', CASE WHEN r.replay IS NOT NULL THEN 'replay'
      WHEN r.group_name IS NULL AND r.debounce_until IS NULL OR r.lane = 'urgent' THEN 'retry' ELSE r.lane END,
    CASE WHEN NOT "messaging".will_be_woken(r.consumer, r.entity, r.place) OR true = ALL (c_may_replace)
      THEN clock_timestamp() + interval '500 ms' END
  INTO r.reason, r.detail, r.sqlstate, r.lane, r.next_at;
  RETURN "messaging".settle_parked(r) IS NOT NULL;
END $$;

COMMENT ON FUNCTION messaging.wait_behind(r messaging.parked) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.wake_group() RETURNS trigger
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  IF TG_ARGV[0] = 'due' THEN
    INSERT INTO "messaging".group_turn (at, rules, name, since)
    VALUES (greatest(NEW.next_at, clock_timestamp()), NEW.rules, NEW.group_name, NEW.next_at);
  ELSE
    INSERT INTO "messaging".group_turn (at, rules, name) VALUES (clock_timestamp(), OLD.rules, OLD.group_name);
  END IF;
  RETURN NULL;
END $$;

COMMENT ON FUNCTION messaging.wake_group() IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.wake_next() RETURNS trigger
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_sort TO 'off'
    AS $$
DECLARE
  v_place bigint;
  v_id    bigint;
BEGIN
  IF TG_OP = 'DELETE' AND OLD.state = 'waiting' THEN -- Its key is done, so older variants will never run.
    UPDATE "messaging".parked p
    SET entity = NULL, is_replaced = true,
        next_at = CASE WHEN p.state = 'waiting' AND p.replaced_by IS NULL THEN greatest(clock_timestamp(), p.not_before) END
    WHERE p.consumer = OLD.consumer AND p.key = OLD.key AND p.place = OLD.place AND NOT p.is_unread AND
      (p.id + 0 < OLD.id OR p.state || '' <> 'waiting');
  END IF;
  SELECT p.place INTO v_place FROM "messaging".parked p
  WHERE p.consumer = OLD.consumer AND p.entity = OLD.entity AND p.state NOT IN ('mismatch', 'discarded') AND p.replaced_by IS NULL AND p.place >= OLD.place
  ORDER BY p.place LIMIT 1 FOR NO KEY UPDATE;
  FOR v_id IN
    SELECT p.id FROM "messaging".parked p
    WHERE p.consumer = OLD.consumer AND p.entity = OLD.entity AND p.state NOT IN ('mismatch', 'discarded') AND p.replaced_by IS NULL AND p.place BETWEEN v_place AND v_place
    ORDER BY p.place, p.id FOR NO KEY UPDATE
  LOOP
    UPDATE "messaging".parked p SET next_at = CASE WHEN p.group_name IS NULL THEN clock_timestamp() ELSE p.parked_at END
    WHERE p.id = v_id AND p.state || '' = 'waiting' AND p.next_at IS NULL;
  END LOOP;
  RETURN NULL;
END $$;

COMMENT ON FUNCTION messaging.wake_next() IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.watch_lineage(OUT refused text, OUT id bigint, OUT incarnation bigint, OUT trace bigint, OUT sessions bigint, OUT gap_since timestamp with time zone, OUT gap_until timestamp with time zone, OUT messages bigint, OUT timeouts bigint, OUT has_all_keys boolean) RETURNS record
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_sort TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
BEGIN
  SELECT "messaging".why_read_only(), (SELECT l.id FROM "messaging".lineage l), "messaging".incarnation(),
    (SELECT w.tick FROM "messaging".witness w WHERE w.daemon = 0 ORDER BY w.tick DESC LIMIT 1), (
      SELECT count(*) FROM pg_stat_get_activity(NULL) a
      WHERE a.application_name LIKE 'inboxd %' AND a.application_name NOT IN ('inboxd janitor', 'inboxd publisher') AND
        (a.backend_xid IS NOT NULL OR a.datid = (SELECT d.oid FROM pg_database d WHERE d.datname = current_database()))),
    min(g.since), max(g.until), sum(g.messages), sum(g.timeouts), bool_and(g.has_all_keys)
  INTO refused, id, incarnation, trace, sessions, gap_since, gap_until, messages, timeouts, has_all_keys
  FROM "messaging".gap g WHERE g.resolved_at IS NULL;
END $$;

COMMENT ON FUNCTION messaging.watch_lineage(OUT refused text, OUT id bigint, OUT incarnation bigint, OUT trace bigint, OUT sessions bigint, OUT gap_since timestamp with time zone, OUT gap_until timestamp with time zone, OUT messages bigint, OUT timeouts bigint, OUT has_all_keys boolean) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.why_incomplete(p_is_new boolean) RETURNS text
    LANGUAGE sql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET jit TO 'off'
    AS $$
  SELECT coalesce((
    SELECT format('table %s lacks %s', t.name, f.lacks) FROM (VALUES
      ('inbox', 1, 1, 0, 0), ('parked', 2, 16, 8, 1), ('action', 1, 2, 0, 0), ('commit_mark', 1, 1, 0, 0),
      ('consumer', 2, 2, 0, 0), ('consumer_entry', 1, 1, 0, 1), ('daemon', 1, 1, 0, 0), ('due_batch', 1, 2, 0, 0),
      ('entity', 1, 1, 0, 0), ('gap', 1, 1, 0, 0), ('gap_key', 1, 1, 0, 0), ('group_limit', 1, 1, 0, 0),
      ('group_turn', 0, 2, 0, 0), ('history', 1, 3, 0, 0), ('history_count', 1, 2, 0, 0), ('history_cursor', 1, 1, 0, 0),
      ('history_gap', 1, 1, 0, 0), ('in_progress', 1, 1, 0, 0), ('lineage', 1, 1, 0, 0), ('migration', 1, 1, 0, 0),
      ('order_lock', 1, 1, 0, 0), ('original_queue', 1, 1, 0, 0), ('outbox', 2, 7, 0, 1), ('outbox_delayed', 2, 3, 0, 0),
      ('outbox_lease', 1, 1, 0, 0), ('parked_chunk', 1, 1, 0, 1), ('replay', 1, 1, 0, 1), ('replay_item', 1, 1, 0, 1),
      ('replay_count', 1, 1, 0, 1), ('result', 1, 1, 0, 1), ('rules', 1, 2, 0, 1), ('started', 1, 1, 0, 0),
      ('schedule', 1, 1, 0, 0), ('stream', 1, 1, 0, 0), ('witness', 1, 1, 0, 0)
    ) t (name, unique_indexes, indexes, triggers, foreign_keys), to_regclass('"messaging".' || t.name) r (oid), LATERAL (
      SELECT CASE WHEN count(*) FILTER (WHERE i.indisunique) < t.unique_indexes THEN 'a unique index'
        WHEN p_is_new AND count(*) < t.indexes THEN 'an index'
        WHEN t.triggers > 0 AND
          t.triggers > (SELECT count(*) FROM pg_trigger g WHERE g.tgrelid = r.oid AND NOT g.tgisinternal AND g.tgenabled <> 'D')
          THEN 'a trigger'
        WHEN t.foreign_keys > 0 AND
          t.foreign_keys > (SELECT count(*) FROM pg_constraint k WHERE k.conrelid = r.oid AND k.contype = 'f')
          THEN 'a foreign key' END AS lacks
      FROM pg_index i WHERE i.indrelid = r.oid AND i.indisvalid) f
    WHERE f.lacks IS NOT NULL LIMIT 1),
    CASE WHEN NOT p_is_new THEN NULL
      WHEN EXISTS (SELECT FROM pg_stat_activity a WHERE a.datname = current_database() AND a.application_name = 'pg_restore')
        THEN 'pg_restore is connected'
      WHEN EXISTS (SELECT FROM pg_subscription_rel s WHERE s.srsubstate NOT IN ('s', 'r'))
        THEN 'a subscription is still copying its tables' END)
$$;

COMMENT ON FUNCTION messaging.why_incomplete(p_is_new boolean) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.why_read_only() RETURNS text
    LANGUAGE sql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  SELECT format('the database is read-only; to end that, run from another one: '
    'ALTER DATABASE %I RESET default_transaction_read_only', d.datname)
  FROM pg_database d WHERE d.datname = current_database() AND "messaging".is_read_only(d.oid)
$$;

COMMENT ON FUNCTION messaging.why_read_only() IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.why_running(p_consumer integer) RETURNS text
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  v_class    CONSTANT regclass := '"messaging".consumer';
  v_database CONSTANT oid := (SELECT d.oid FROM pg_database d WHERE d.datname = current_database());
  v_begun    CONSTANT timestamptz := clock_timestamp();
  v_until    timestamptz := v_begun + interval '5500 ms';
  v_writers  text[]; -- transactions that may be the consumer's
  v_pid      integer;
  v_is_seen  boolean := NOT pg_try_advisory_xact_lock(v_class::integer, p_consumer) OR EXISTS (
    SELECT FROM pg_stat_activity a, "messaging".entry_view e
    WHERE a.datid = v_database AND e.consumer = p_consumer AND a.application_name = left('inboxd ' || e.entry, 63));
BEGIN
  WHILE NOT v_is_seen AND clock_timestamp() < v_until LOOP
    PERFORM pg_sleep(0.05);
    -- After four seconds the consumer begins no transaction without a summary.
    SELECT bool_or(l.locktype = 'advisory'), array_agg(l.virtualtransaction) FILTER (WHERE l.locktype = 'relation'),
      coalesce(min(l.pid) FILTER (WHERE l.locktype = 'relation'), 0)
    INTO v_is_seen, v_writers, v_pid FROM pg_locks l
    WHERE l.database = v_database AND l.pid IS DISTINCT FROM pg_backend_pid() AND (
      (l.locktype, l.classid, l.objid, l.objsubid) = ('advisory', v_class::oid, p_consumer::oid, 2) OR
      l.relation = '"messaging".inbox'::regclass AND l.mode = 'RowExclusiveLock' AND
        (clock_timestamp() < v_begun + interval '4 seconds' OR l.virtualtransaction = ANY (v_writers)));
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

COMMENT ON FUNCTION messaging.why_running(p_consumer integer) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.will_be_woken(p_consumer integer, p_entity bytea, p_place bigint) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_sort TO 'off'
    AS $$
BEGIN
  UPDATE "messaging".parked x SET lane = CASE x.lane WHEN 'delayed' THEN 'awaited' ELSE x.lane END WHERE x.id = (
    SELECT p.id FROM "messaging".parked p
    WHERE p.consumer = p_consumer AND p.entity = p_entity AND p.state NOT IN ('mismatch', 'discarded') AND p.replaced_by IS NULL AND p.place < p_place
    ORDER BY p.place DESC LIMIT 1 FOR NO KEY UPDATE SKIP LOCKED);
  RETURN FOUND;
END $$;

COMMENT ON FUNCTION messaging.will_be_woken(p_consumer integer, p_entity bytea, p_place bigint) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.winner_of(p_id bigint) RETURNS bigint
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
BEGIN
  RETURN nullif("messaging".root_of(
    coalesce((SELECT x.replaced_by FROM "messaging".parked x WHERE x.id = p_id), "messaging".newer_content(p_id))), p_id);
END $$;

COMMENT ON FUNCTION messaging.winner_of(p_id bigint) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.withdraw_runs(p_consumer integer, p_key bytea) RETURNS void
    LANGUAGE sql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
  UPDATE "messaging".history h SET is_withdrawn = true
  WHERE h.terms @> ARRAY["messaging".term(':key', "messaging".key_text(p_key))] AND h.consumer = p_consumer AND h.replay IS NULL
$$;

COMMENT ON FUNCTION messaging.withdraw_runs(p_consumer integer, p_key bytea) IS 'internal: it may change or disappear in any release';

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

COMMENT ON FUNCTION messaging.write_answer(p_consumer integer, p_key bytea, p_fingerprint bytea, p_cause jsonb, p_reply_to bytea, p_correlation_id bytea, p_result bytea, p_content_type text) IS 'for inboxd''s own programs; it keeps its name and parameters';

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

COMMENT ON FUNCTION messaging.write_dead_letter() IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.write_history(p_rows messaging.history[]) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$
DECLARE
  v_expires timestamptz;
BEGIN
  FOR v_expires IN SELECT DISTINCT h.expires_at FROM unnest(p_rows) h LOOP
    EXECUTE 'INSERT INTO ' || "messaging".history_table(v_expires) || ' SELECT * FROM unnest($1) WHERE expires_at = $2'
    USING p_rows, v_expires;
  END LOOP;
END $_$;

COMMENT ON FUNCTION messaging.write_history(p_rows messaging.history[]) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.yield_to_variant(r messaging.parked, p_newer bigint) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  n "messaging".parked;
BEGIN
  SELECT * INTO n FROM "messaging".parked x WHERE x.id = p_newer FOR NO KEY UPDATE SKIP LOCKED;
  IF NOT FOUND OR n.state = 'waiting' AND (n.is_unread OR n.token = n.run_token AND n.next_at > clock_timestamp()) THEN
    r.next_at := clock_timestamp() + interval '500 ms';
    r.lane := CASE r.lane WHEN 'urgent' THEN 'retry' ELSE r.lane END;
    RETURN "messaging".settle_parked(r) IS NOT NULL;
  ELSIF n.state = 'failed' AND r.lane = 'urgent' AND n.changed_at < r.changed_at THEN -- parked_retry missed the newer row.
    PERFORM "messaging".revive(n.id, true);
    SELECT * INTO n FROM "messaging".parked x WHERE x.id = p_newer;
  END IF;
  IF n.entity <> r.entity THEN
    SELECT NULL, true INTO r.entity, r.is_replaced;
    PERFORM "messaging".amend_parked(r);
  END IF;
  IF n.state = 'waiting' THEN -- Only a first attempt moves forward, and not before its time or the end of its quiet.
    PERFORM "messaging".replace_parked(ARRAY[r.id], n.id, CASE WHEN n.last_outcome = 'none' AND n.run_token IS NULL THEN greatest(
      least(n.next_at, CASE WHEN n.debounce_until IS NULL THEN r.next_at ELSE r.debounce_until END),
      CASE WHEN NOT n.is_released THEN n.not_before END) END);
  ELSIF n.entity = r.entity AND n.place > r.place THEN
    n.place := r.place;
    PERFORM "messaging".amend_parked(n);
  END IF;
  RETURN n.state = 'waiting';
END $$;

COMMENT ON FUNCTION messaging.yield_to_variant(r messaging.parked, p_newer bigint) IS 'internal: it may change or disappear in any release';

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

COMMENT ON VIEW messaging.action_view IS 'what operators have done';

CREATE TABLE messaging.commit_mark (
    token bigint NOT NULL,
    number bigint NOT NULL,
    backend integer,
    at timestamp with time zone NOT NULL,
    kind text GENERATED ALWAYS AS (
CASE
    WHEN (number > 0) THEN 'commit'::text
    WHEN (number = 0) THEN 'extension'::text
    ELSE 'publishing'::text
END) STORED NOT NULL
)
WITH (vacuum_truncate='false');

COMMENT ON TABLE messaging.commit_mark IS 'what the attempt with this token of in_progress has committed';

COMMENT ON COLUMN messaging.commit_mark.number IS 'a mark has the id of its transaction; -1, -2 and so on count transactions that publish; 0 extends the lease until "at"';

COMMENT ON COLUMN messaging.commit_mark.backend IS 'the server process that may go on committing after a mark';

COMMENT ON COLUMN messaging.commit_mark.kind IS 'commit, publishing or extension: see number';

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

COMMENT ON VIEW messaging.entry_view IS 'the queues of each consumer, by its id';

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

COMMENT ON VIEW messaging.consumer_view IS 'the consumers, with their queues, rules and pauses';

CREATE TABLE messaging.daemon (
    id bigint NOT NULL,
    host text NOT NULL,
    incarnation bigint NOT NULL,
    tick bigint NOT NULL,
    pruned bigint NOT NULL,
    seen_at timestamp with time zone NOT NULL
);

COMMENT ON TABLE messaging.daemon IS 'the daemons that have worked here, by the id in the file of their state_directory';

COMMENT ON COLUMN messaging.daemon.incarnation IS 'the last start or restore of the server after which the daemon has looked for lost commits';

COMMENT ON COLUMN messaging.daemon.tick IS 'a daemon numbers its commits by ticks; those below this one are checked';

COMMENT ON COLUMN messaging.daemon.pruned IS 'its rows in "witness" below this tick were deleted';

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

CREATE TABLE messaging.gap (
    id integer NOT NULL,
    incarnation bigint NOT NULL,
    since timestamp with time zone NOT NULL,
    until timestamp with time zone NOT NULL,
    found_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    messages bigint DEFAULT 0 NOT NULL,
    timeouts bigint DEFAULT 0 NOT NULL,
    has_all_keys boolean DEFAULT true NOT NULL,
    has_all_calls boolean DEFAULT true NOT NULL,
    has_early_run boolean DEFAULT false NOT NULL,
    is_settled boolean DEFAULT false NOT NULL,
    first_place bigint NOT NULL,
    places bigint DEFAULT 0 NOT NULL,
    resolved_at timestamp with time zone
);

COMMENT ON TABLE messaging.gap IS 'times whose commits the database has lost, by a failover or a restore';

COMMENT ON COLUMN messaging.gap.since IS 'the database has all commits up to this time';

COMMENT ON COLUMN messaging.gap.until IS 'the last commit that is known to be lost';

COMMENT ON COLUMN messaging.gap.messages IS 'the acknowledged messages that are known to be lost';

COMMENT ON COLUMN messaging.gap.timeouts IS 'the timeouts that were held';

COMMENT ON COLUMN messaging.gap.has_all_keys IS 'gap_key names every lost message';

COMMENT ON COLUMN messaging.gap.has_all_calls IS 'it names every key whose outside call or program has run in the gap';

COMMENT ON COLUMN messaging.gap.has_early_run IS 'a parked message may have run before its time in the gap';

COMMENT ON COLUMN messaging.gap.is_settled IS 'settle_gap has seen the reports of the daemons';

COMMENT ON COLUMN messaging.gap.first_place IS 'from here on, values of parked.place are reserved for recovered messages';

COMMENT ON COLUMN messaging.gap.places IS 'how many of them are used';

CREATE TABLE messaging.gap_key (
    gap integer NOT NULL,
    consumer text NOT NULL,
    key bytea NOT NULL,
    at timestamp with time zone NOT NULL,
    is_acknowledged boolean NOT NULL,
    outside text,
    CONSTRAINT gap_key_outside_check CHECK ((outside = ANY (ARRAY['call'::text, 'program'::text])))
)
WITH (vacuum_truncate='false', toast.vacuum_truncate='false');

COMMENT ON TABLE messaging.gap_key IS 'the keys of lost commits';

COMMENT ON COLUMN messaging.gap_key.consumer IS 'its name, because its row may be lost, too; empty for the name of a timeout that was cancelled after the gap';

COMMENT ON COLUMN messaging.gap_key.outside IS 'what has run for the key, and may have had an effect outside the database';

CREATE VIEW messaging.gap_view AS
 SELECT g.id,
    g.since,
    g.until,
    g.found_at,
    g.resolved_at,
    g.messages,
    (g.has_all_keys AND g.is_settled) AS has_all_keys,
    g.timeouts,
    ( SELECT count(*) AS count
           FROM messaging.action a
          WHERE ((a.action = 'lost'::text) AND ((a.at >= g.found_at) AND (a.at <= COALESCE(g.resolved_at, 'infinity'::timestamp with time zone))))) AS actions
   FROM messaging.gap g;

COMMENT ON VIEW messaging.gap_view IS 'the times whose commits the database has lost';

CREATE TABLE messaging.group_limit (
    consumer integer NOT NULL,
    name bytea NOT NULL,
    free_at timestamp with time zone NOT NULL,
    hold_ms bigint,
    begun bigint
)
WITH (fillfactor='80', vacuum_truncate='false', toast.vacuum_truncate='false');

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

COMMENT ON VIEW messaging.group_view IS 'the groups that have messages to run';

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
)
WITH (vacuum_truncate='false');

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
)
WITH (vacuum_truncate='false', toast.vacuum_truncate='false');

COMMENT ON TABLE messaging.history_gap IS 'ids of history that had no committed row when the cursor passed them';

COMMENT ON COLUMN messaging.history_gap.writers IS 'the virtual ids of the transactions that may still commit these rows';

CREATE SEQUENCE messaging.history_id
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;

ALTER SEQUENCE messaging.history_id OWNED BY messaging.history.id;

CREATE TABLE messaging.history_until_20270101_100730 (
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
    body bytea,
    uid bigint,
    is_withdrawn boolean
)
INHERITS (messaging.history)
WITH (vacuum_truncate='false', toast.vacuum_truncate='false');

CREATE TABLE messaging.history_until_20270101_101500 (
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
    body bytea,
    uid bigint,
    is_withdrawn boolean
)
INHERITS (messaging.history)
WITH (vacuum_truncate='false', toast.vacuum_truncate='false');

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
    body bytea,
    uid bigint,
    is_withdrawn boolean
)
INHERITS (messaging.history)
WITH (vacuum_truncate='false', toast.vacuum_truncate='false');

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
    h.expires_at,
    (( SELECT substr(t.t, (length(':build='::text) + 1)) AS substr
           FROM unnest(h.terms) t(t)
          WHERE starts_with(t.t, ':build='::text)) COLLATE "default") AS build
   FROM (messaging.history h
     LEFT JOIN messaging.consumer c ON ((c.id = h.consumer)))
  WHERE (h.attempts IS NOT NULL);

COMMENT ON VIEW messaging.history_view IS 'the handled messages';

CREATE TABLE messaging.inbox (
    at timestamp with time zone DEFAULT now() NOT NULL,
    consumer integer NOT NULL,
    key bytea NOT NULL,
    fingerprint bytea NOT NULL
)
WITH (autovacuum_vacuum_insert_scale_factor='0.05', autovacuum_vacuum_scale_factor='0.02', vacuum_truncate='false', toast.vacuum_truncate='false');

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

COMMENT ON VIEW messaging.inbox_view IS 'the keys whose work is committed';

CREATE TABLE messaging.lineage (
    is_only boolean DEFAULT true NOT NULL,
    id bigint NOT NULL,
    since timestamp with time zone NOT NULL,
    system bigint,
    timeline bigint,
    port integer NOT NULL,
    database oid NOT NULL,
    database_name text NOT NULL,
    relation oid NOT NULL,
    swept_at timestamp with time zone,
    pruned bigint DEFAULT 0 NOT NULL,
    misdated tstzrange,
    misdated_at timestamp with time zone,
    is_mended boolean DEFAULT true NOT NULL,
    drop_after xid,
    drop_asked_at timestamp with time zone,
    CONSTRAINT lineage_is_only_check CHECK (is_only)
);

COMMENT ON TABLE messaging.lineage IS 'the database in which daemons work; without a row, none has used the schema';

COMMENT ON COLUMN messaging.lineage.id IS 'it stays through failovers, restores and moves; an adopted copy gets another one';

COMMENT ON COLUMN messaging.lineage.since IS 'when this database took the place of its predecessor';

COMMENT ON COLUMN messaging.lineage.system IS 'from here to "relation": as server_identity returns them';

COMMENT ON COLUMN messaging.lineage.swept_at IS 'no janitor has deleted a key after this time';

COMMENT ON COLUMN messaging.lineage.pruned IS 'the traces in "witness" below this tick were deleted';

COMMENT ON COLUMN messaging.lineage.misdated IS 'what the server''s clock showed while it disagreed with that of a daemon';

COMMENT ON COLUMN messaging.lineage.misdated_at IS 'when that was seen last, by the daemon''s clock';

COMMENT ON COLUMN messaging.lineage.is_mended IS 'mend_times has run since';

COMMENT ON COLUMN messaging.lineage.drop_after IS 'a partition is dropped when the snapshots of all standbys are younger';

CREATE VIEW messaging.lost_view AS
 SELECT k.gap,
    k.consumer,
    messaging.key_text(k.key) AS key,
    k.at,
    k.outside
   FROM ((messaging.gap g
     JOIN messaging.gap_key k ON ((k.gap = g.id)))
     LEFT JOIN messaging.consumer c ON ((c.name = k.consumer)))
  WHERE ((g.resolved_at IS NULL) AND k.is_acknowledged AND (( SELECT true
           FROM messaging.inbox i
          WHERE ((i.consumer = c.id) AND (i.key = k.key))) IS NULL) AND (( SELECT true
           FROM messaging.parked p
          WHERE ((p.consumer = c.id) AND (p.key = k.key) AND (p.changed_at >= k.at))
         LIMIT 1) IS NULL));

COMMENT ON VIEW messaging.lost_view IS 'the acknowledged messages that the database has lost';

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
)
WITH (vacuum_truncate='false');

COMMENT ON TABLE messaging.order_lock IS 'always empty: the function lock_order_key deletes each row that it inserts';

CREATE TABLE messaging.original_queue (
    consumer integer NOT NULL,
    entry text NOT NULL,
    cluster text,
    places text[] NOT NULL,
    vhost text NOT NULL,
    queue text NOT NULL
);

COMMENT ON TABLE messaging.original_queue IS 'in an adopted copy: the queues of the original, which no daemon may consume here';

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
)
WITH (vacuum_truncate='false', toast.vacuum_truncate='false');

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

COMMENT ON VIEW messaging.outbox_view IS 'the messages that wait to be published';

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

COMMENT ON VIEW messaging.outgoing_view IS 'the dead letters of outbox_view';

CREATE TABLE messaging.parked_chunk (
    parked bigint NOT NULL,
    seq integer NOT NULL,
    data bytea NOT NULL
)
WITH (vacuum_truncate='false', toast.vacuum_truncate='false');
ALTER TABLE ONLY messaging.parked_chunk ALTER COLUMN data SET STORAGE EXTERNAL;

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
    stopped_at timestamp with time zone,
    runs_stale boolean DEFAULT false NOT NULL,
    fed_at timestamp with time zone,
    known_failures bigint DEFAULT 0 NOT NULL
);

COMMENT ON TABLE messaging.replay IS 'the requests to run handled messages again';

COMMENT ON COLUMN messaging.replay.request IS 'a hash of the selection, by which a repeated command finds its replay';

COMMENT ON COLUMN messaging.replay.sends IS 'whether the handlers may publish';

COMMENT ON COLUMN messaging.replay.effects IS 'the routes or handlers that may have effects outside the database';

COMMENT ON COLUMN messaging.replay.unparked IS 'the number of its rows in replay_item';

COMMENT ON COLUMN messaging.replay.spacing IS 'the time between two messages';

COMMENT ON COLUMN messaging.replay.skipped IS 'is not used any more';

COMMENT ON COLUMN messaging.replay.next_at IS 'the earliest time of the next message, by the rate';

COMMENT ON COLUMN messaging.replay.runs_stale IS 'messages run although their entity has a newer version';

COMMENT ON COLUMN messaging.replay.fed_at IS 'when a daemon has last looked for its next messages';

COMMENT ON COLUMN messaging.replay.known_failures IS 'so many messages had failed when it was last resumed';

CREATE VIEW messaging.work_view AS
 SELECT c.name AS consumer,
    ((COALESCE(sum(d.due), (0)::numeric) + COALESCE(y.due, (0)::numeric)))::bigint AS due,
    LEAST(min(d.since), y.since) AS due_since
   FROM messaging.consumer c,
    LATERAL ( SELECT sum(x.unparked) AS due,
            min(LEAST(x.next_at, statement_timestamp())) AS since
           FROM messaging.replay x
          WHERE ((x.consumer = c.id) AND (x.stopped_at IS NULL) AND (x.unparked > 0))) y,
    LATERAL ( SELECT r_1.id
           FROM messaging.rules r_1
          WHERE (r_1.consumer = c.id)
        UNION ALL
         SELECT 0) r,
    unnest('{urgent,retry,awaited,delayed,replay}'::text[]) l(lane),
    LATERAL ( SELECT count(*) AS due,
            min(p.next_at) AS since
           FROM messaging.parked p
          WHERE ((p.rules >= 0) AND (p.consumer = c.id) AND (p.rules = r.id) AND (p.lane = l.lane) AND (p.next_at <= statement_timestamp()) AND ((p.group_name IS NULL) OR (( SELECT ((g.begun = 0) AND (g.free_at > statement_timestamp()))
                   FROM messaging.group_limit g
                  WHERE ((g.consumer = c.id) AND (g.name = p.group_name))) IS NOT TRUE)))) d
  GROUP BY c.name, y.due, y.since;

COMMENT ON VIEW messaging.work_view IS 'the number of due messages of each consumer, for an autoscaler';

CREATE VIEW messaging.parked_count_view AS
 SELECT c.name AS consumer,
    n.waiting,
    n.failed,
    n.mismatch,
    n.unresolved,
    d.delayed,
    ( SELECT w.due
           FROM messaging.work_view w
          WHERE (w.consumer = c.name)) AS due,
    d.queued
   FROM messaging.consumer c,
    LATERAL ( SELECT count(*) AS delayed,
            count(*) FILTER (WHERE (p.is_released OR ((p.not_before > statement_timestamp()) IS NOT TRUE))) AS queued
           FROM messaging.parked p
          WHERE ((p.consumer = c.id) AND (p.state = 'waiting'::text) AND (p.lane <> ALL (ARRAY['urgent'::text, 'retry'::text])))) d,
    LATERAL ( SELECT count(*) FILTER (WHERE (p.state = 'waiting'::text)) AS waiting,
            count(*) FILTER (WHERE (p.state = 'failed'::text)) AS failed,
            count(*) FILTER (WHERE (p.state = 'mismatch'::text)) AS mismatch,
            count(*) FILTER (WHERE (p.state = 'unresolved'::text)) AS unresolved
           FROM messaging.parked p
          WHERE ((p.consumer = c.id) AND (p.state <> 'discarded'::text) AND ((p.state <> 'waiting'::text) OR (p.lane = ANY (ARRAY['urgent'::text, 'retry'::text]))))) n;

COMMENT ON VIEW messaging.parked_count_view IS 'the numbers of parked messages, by consumer and state';

CREATE VIEW messaging.parked_view AS
 SELECT p.id,
    c.name AS consumer,
    messaging.key_text(p.key) AS key,
        CASE
            WHEN ((p.state = 'waiting'::text) AND (p.lane <> ALL (ARRAY['urgent'::text, 'retry'::text]))) THEN 'delayed'::text
            ELSE p.state
        END AS state,
    p.reason,
        CASE
            WHEN ((p.replaced_by IS NOT NULL) AND (p.state = 'waiting'::text)) THEN (('parked message '::text || p.replaced_by) || ' runs in its place'::text)
            WHEN (p.reason = 'behind'::text) THEN COALESCE(( SELECT ('it waits for parked message '::text || f.id)
               FROM messaging.parked f
              WHERE ((f.consumer = p.consumer) AND (f.entity = p.entity) AND (f.state <> ALL (ARRAY['mismatch'::text, 'discarded'::text])) AND (f.replaced_by IS NULL) AND (f.place < p.place))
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
              WHERE ((i.consumer = p.consumer) AND (i.key = COALESCE(
                    CASE
                        WHEN (NOT p.is_unread) THEN p.key
                        ELSE NULL::bytea
                    END, ('\xfd'::bytea || int8send(p.id)))))) THEN 'calling'::text
            WHEN ((p.next_at IS NULL) AND (p.replaced_by IS NULL)) THEN 'behind'::text
            WHEN ((p.next_at < (statement_timestamp() - '00:01:00'::interval)) AND (p.group_name IS NULL)) THEN 'late'::text
            WHEN (p.lane <> ALL (ARRAY['urgent'::text, 'retry'::text])) THEN 'delayed'::text
            ELSE 'waiting'::text
        END AS phase,
    p.not_before,
    COALESCE(( SELECT
                CASE
                    WHEN (i.effect = 'done'::text) THEN 'done'::text
                    WHEN ((i.until > statement_timestamp()) AND ((i.kind = 'call'::text) OR (p.state = 'waiting'::text))) THEN 'running'::text
                    WHEN ((i.committed_at IS NOT NULL) OR ( SELECT true
                       FROM messaging.commit_mark m
                      WHERE ((m.token = i.token) AND (m.kind = 'commit'::text))
                     LIMIT 1)) THEN 'committed'::text
                    WHEN ((i.kind <> 'call'::text) AND (NOT i.was_unknown)) THEN 'none'::text
                    ELSE 'unknown'::text
                END AS "case"
           FROM messaging.in_progress i
          WHERE ((i.consumer = p.consumer) AND (i.key = COALESCE(
                CASE
                    WHEN (NOT p.is_unread) THEN p.key
                    ELSE NULL::bytea
                END, ('\xfd'::bytea || int8send(p.id)))) AND (i.was_unknown OR ((i.committed_at IS NOT NULL) AND (p.state <> 'mismatch'::text)) OR (POSITION((substr(i.fingerprint, 1, 17)) IN (p.fingerprint)) = 1)))), 'none'::text) AS effect,
    ( SELECT COALESCE(i.committed_at, ( SELECT min(m.at) AS min
                   FROM messaging.commit_mark m
                  WHERE ((m.token = i.token) AND (m.kind = 'commit'::text)))) AS "coalesce"
           FROM messaging.in_progress i
          WHERE ((i.consumer = p.consumer) AND (i.key = p.key))) AS committed_at,
    messaging.key_text(NULLIF(p.group_name, '\x'::bytea)) AS group_name,
    ( SELECT g.free_at
           FROM messaging.group_limit g
          WHERE ((p.state = 'waiting'::text) AND (g.consumer = p.consumer) AND (g.name = p.group_name) AND (g.begun = 0) AND (g.free_at > statement_timestamp()))) AS held_until,
    (p.last_attempts #>> '{0,build}'::text[]) AS build,
    (p.last_attempts #>> '{0,version}'::text[]) AS version,
        CASE
            WHEN (p.state <> 'waiting'::text) THEN NULL::text
            WHEN ((p.not_before > statement_timestamp()) AND (NOT p.is_released)) THEN 'time'::text
            WHEN (p.replaced_by IS NOT NULL) THEN 'newer'::text
            WHEN (p.next_at IS NULL) THEN 'older'::text
            WHEN (p.lane = ANY (ARRAY['urgent'::text, 'retry'::text])) THEN 'attempt'::text
            ELSE 'turn'::text
        END AS waits_for,
    p.replaced_by
   FROM (messaging.parked p
     JOIN messaging.consumer c ON ((c.id = p.consumer)));

COMMENT ON VIEW messaging.parked_view IS 'the parked messages';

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

COMMENT ON VIEW messaging.parked_group_view IS 'the parked messages, grouped by their error';

ALTER TABLE messaging.parked ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME messaging.parked_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE messaging.replay_count (
    replay integer NOT NULL,
    backend integer NOT NULL,
    done bigint NOT NULL,
    stale bigint NOT NULL,
    duplicates bigint NOT NULL
)
WITH (fillfactor='50', vacuum_truncate='false');

COMMENT ON TABLE messaging.replay_count IS 'the outcomes of replayed messages, written in the commit of their work';

COMMENT ON COLUMN messaging.replay_count.backend IS 'each server process has a row of its own, so workers do not wait for each other';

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
)
WITH (vacuum_truncate='false');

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
    k.done,
    (r.unparked + n.queued) AS remaining,
    ((n.stored - n.queued) - n.discarded) AS parked,
    ((((((r.messages - k.done) - k.stale) - k.duplicates) - r.unparked) - n.stored) + n.discarded) AS skipped,
    r.sends AS follow_ups,
    r.effects,
    r.started_at,
    n.failed,
    k.stale,
    k.duplicates,
    r.fed_at
   FROM (messaging.replay r
     JOIN messaging.consumer c ON ((c.id = r.consumer))),
    LATERAL ( SELECT (COALESCE(sum(x.done), (0)::numeric))::bigint AS done,
            (COALESCE(sum(x.stale), (0)::numeric))::bigint AS stale,
            (COALESCE(sum(x.duplicates), (0)::numeric))::bigint AS duplicates
           FROM messaging.replay_count x
          WHERE (x.replay = r.id)) k,
    LATERAL ( SELECT count(*) AS stored,
            count(*) FILTER (WHERE ((p.next_at IS NOT NULL) AND ((p.last_outcome = 'none'::text) OR (p.crashes > 0)))) AS queued,
            count(*) FILTER (WHERE (p.state = 'discarded'::text)) AS discarded,
            count(*) FILTER (WHERE ((p.state <> 'discarded'::text) AND ((p.state <> 'waiting'::text) OR (p.last_outcome <> 'none'::text)))) AS failed
           FROM messaging.parked p
          WHERE (p.replay = r.id)) n;

COMMENT ON VIEW messaging.replay_view IS 'the replays, with their progress';

CREATE TABLE messaging.result (
    consumer integer NOT NULL,
    key bytea NOT NULL,
    at timestamp with time zone DEFAULT now() NOT NULL,
    content_type text DEFAULT ''::text NOT NULL,
    data bytea NOT NULL
)
WITH (vacuum_truncate='false', toast.vacuum_truncate='false');

CREATE UNLOGGED TABLE messaging.room (
    filler text NOT NULL
)
WITH (vacuum_truncate='false', toast.vacuum_truncate='false');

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

COMMENT ON VIEW messaging.routes_view IS 'the stored routes of each consumer';

ALTER TABLE messaging.rules ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME messaging.rules_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE messaging.schedule (
    name text NOT NULL,
    destination text[] NOT NULL,
    rule text NOT NULL,
    done_until timestamp with time zone NOT NULL
);

COMMENT ON TABLE messaging.schedule IS 'the schedules of recurring messages';

COMMENT ON COLUMN messaging.schedule.destination IS 'the broker, the exchange and the routing key';

COMMENT ON COLUMN messaging.schedule.rule IS 'the time zone, and the compiled cron expression';

COMMENT ON COLUMN messaging.schedule.done_until IS 'each tick up to this time was written to the outbox, or skipped';

CREATE VIEW messaging.search_view AS
 SELECT DISTINCT c.name AS consumer,
    s.key AS name,
    s.value AS source
   FROM (messaging.consumer c
     JOIN messaging.rules r ON ((r.consumer = c.id))),
    LATERAL jsonb_each((r.definition -> 'routes'::text)) t(key, value),
    LATERAL jsonb_each_text((t.value -> 'search'::text)) s(key, value);

COMMENT ON VIEW messaging.search_view IS 'the names by which messages can be found';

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

COMMENT ON VIEW messaging.size_view IS 'the sizes of the inbox and the outbox';

CREATE TABLE messaging.started (
    consumer integer NOT NULL,
    key bytea NOT NULL,
    fingerprint bytea NOT NULL,
    count integer NOT NULL,
    life bigint NOT NULL,
    at timestamp with time zone DEFAULT now() NOT NULL
)
WITH (autovacuum_vacuum_scale_factor='0.02', vacuum_truncate='false', toast.vacuum_truncate='false');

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
    COALESCE(d.held_due_at, d.due_at) AS due_at,
    d.broker,
    d.exchange,
    d.routing_key,
    d.order_key,
    (d.held_due_at IS NOT NULL) AS is_held
   FROM messaging.outbox_delayed d
  WHERE (d.name IS NOT NULL);

COMMENT ON VIEW messaging.timeout_view IS 'the timeouts that wait';

CREATE TABLE messaging.witness (
    daemon bigint NOT NULL,
    tick bigint NOT NULL
)
WITH (autovacuum_vacuum_scale_factor='0.02', vacuum_truncate='false');

COMMENT ON TABLE messaging.witness IS 'a row for each recent commit that matters and leaves no key in the inbox';

COMMENT ON COLUMN messaging.witness.daemon IS '0 for a trace, which an application or an operator has left: see leave_trace';

COPY messaging.action (id, at, role, person, action, consumer, key, parked, detail) FROM stdin;
1	2027-01-01 09:01:03.795273+00	recorded_site	ann	retry	10	\\x01747279696e672e31	17	\N
2	2027-01-01 09:01:28.602837+00	recorded_site	ann	retry	17	\\x0172656c65617365642e6661696c6564	76	\N
3	2027-01-01 09:01:30.51686+00	recorded_site	ann	retry	17	\\x0172656c65617365642e647565	77	\N
4	2027-01-01 09:01:33.802898+00	recorded_site	ann	retry	18	\\x017265706c616365642e31	79	\N
5	2027-01-01 09:01:37.522779+00	recorded_site	ann	retry	19	\\x01756e616e7377657265642e31	80	\N
6	2027-01-01 09:01:42.740296+00	recorded_site	ann	accept	20	\N	\N	vhost recorded_site, queue called, key header:a, fingerprint body, keep 604800 s
7	2027-01-01 09:01:48.020674+00	recorded_site	ann	erase	22	\N	\N	rows of the timeline: 1
8	2027-01-01 09:01:49.529211+00	recorded_site	ann	replay	23	\N	\N	replay 1: 1 messages
9	2027-01-01 09:01:53.040579+00	recorded_site	root	replay	24	\N	\N	replay 2: 6 messages
10	2027-01-01 09:01:56.905731+00	recorded_site	root	replay	25	\N	\N	replay 3: 6 messages; with follow-ups; with the effects of exec
11	2027-01-01 09:01:57.236289+00	recorded_site	ann	stop	25	\N	\N	replay 3
12	2027-01-01 09:01:57.558388+00	recorded_site	ann	erase	25	\N	\N	rows of the timeline: 1
13	2027-01-01 09:01:57.842463+00	recorded_site	root	replay	25	\N	\N	replay 3: resumed
14	2027-01-01 09:01:58.10213+00	recorded_site	ann	stop	25	\N	\N	replay 3
15	2027-01-01 09:01:59.323603+00	recorded_site	ann	replay	26	\N	\N	replay 4: 1 messages
16	2027-01-01 09:02:02.719653+00	recorded_site	ann	replay	27	\N	\N	replay 5: 1 messages
17	2027-01-01 09:02:04.588455+00	recorded_site	root	replay	27	\N	\N	replay 6: 3 messages
18	2027-01-01 09:02:04.919238+00	recorded_site	ann	forget	27	\\x016f757464617465642e32	\N	\N
19	2027-01-01 09:02:39.440823+00	recorded_site	ann	discard	46	\\x017374617465732e646973636172646564	198	\N
20	2027-01-01 09:03:03.85078+00	recorded_site	ann	pause	67	\N	\N	a table is changed
21	2027-01-01 09:03:04.02821+00	recorded_site	ann	mark	66	\\x016f706572617465642e6d61726b6564	\N	by hand
22	2027-01-01 09:03:04.310693+00	recorded_site	ann	edit	66	\\x016f706572617465642e656469746564	224	the copy is 225; SHA-256 of its body: 1fb9f4097256db2d7b1e13aff79cee44339891a31c556b9cf6093885773b3618
23	2027-01-01 09:03:04.444586+00	recorded_site	\N	keep_keys	68	\N	\N	30 days
24	2027-01-01 09:03:07.457019+00	recorded_site	ann	discard	70	\\x01646973636172646564	230	\N
25	2027-01-01 09:03:12.615048+00	recorded_site	ann	retry	75	\\x017477696365	243	\N
26	2027-01-01 09:03:14.305109+00	recorded_site	ann	resolve	75	\\x01756e6b6e6f776e	245	again
27	2027-01-01 09:03:17.116193+00	recorded_site	ann	accept	76	\N	\N	vhost recorded_site, queue rekeyed, key header:a, fingerprint body, keep 604800 s
28	2027-01-01 09:03:32.223412+00	recorded_site	ann	rename	80	\N	\N	it was former
29	2027-01-01 09:03:39.100758+00	recorded_site	ann	rename	81	\N	\N	it was freed
30	2027-01-01 09:03:39.568652+00	recorded_site	ann	accept	81	\N	\N	a new consumer may be freed
\.

COPY messaging.commit_mark (token, number, backend, at) FROM stdin;
3347211754079063437	23239	4273	2027-01-01 09:00:51.57975+00
2114649226002286497	23292	4539	2027-01-01 09:00:58.342386+00
\.

COPY messaging.consumer (id, name, cluster, places, vhost, queue, key_rule, fingerprint_rule, keep_s, dead_letter_broker, dead_letter_exchange, dead_letter_routing_key, registered_at, accepted_at, paused_at, paused_by, pause_reason, key_form, has_own_entry, rekeyed_at, routes, salt) FROM stdin;
1	real	\N	{recorded_node,recorded_address}	recorded_site	real	message_id	body	604800	\N	\N	\N	2027-01-01 09:00:45.755238+00	\N	\N	\N	\N	2	t	\N	\N	803070de-31c0-407d-93dd-6ce1309f7118
2	real_again	\N	{recorded_node,recorded_address}	recorded_site	real_again	message_id	body	604800	\N	\N	\N	2027-01-01 09:00:45.911504+00	\N	\N	\N	\N	2	t	\N	\N	83d19109-812e-4b74-b177-192d25708cb2
3	marked	\N	{recorded_node,recorded_address}	recorded_site	marked	message_id	body	604800	\N	\N	\N	2027-01-01 09:00:51.144713+00	\N	\N	\N	\N	2	t	\N	\N	ed5abd16-76b1-470c-91f9-15e5346608ee
4	unmarked	\N	{recorded_node,recorded_address}	recorded_site	unmarked	message_id	body	604800	\N	\N	\N	2027-01-01 09:00:52.429359+00	\N	\N	\N	\N	2	t	\N	\N	7d3d0707-ef15-44e9-bc7a-1d5363bcf1c8
5	undecided	\N	{recorded_node,recorded_address}	recorded_site	undecided	message_id	body	604800	\N	\N	\N	2027-01-01 09:00:53.479257+00	\N	\N	\N	\N	2	t	\N	\N	94a988d6-f0d2-4aec-af89-d2d0c148d88a
6	jobs	\N	\N			claim()	body	0	\N	\N	\N	2027-01-01 09:00:54.87262+00	\N	\N	\N	\N	2	t	\N	\N	11e6ff1a-a1d5-4d5b-bc9b-4ab9aca1b80e
7	limited	\N	{recorded_node,recorded_address}	recorded_site	limited	message_id	body	604800	\N	\N	\N	2027-01-01 09:00:59.792241+00	\N	\N	\N	\N	2	t	\N	\N	4aa9d423-4744-4c70-8c23-b9e3984d64fe
8	equal	\N	{recorded_node,recorded_address}	recorded_site	equal	message_id	body	604800	\N	\N	\N	2027-01-01 09:01:00.963507+00	\N	\N	\N	\N	2	t	\N	\N	d1d133e4-26b8-48f8-8dea-6ecac0698d55
9	held	\N	{recorded_node,recorded_address}	recorded_site	held	message_id	body	604800	\N	\N	\N	2027-01-01 09:01:01.849899+00	\N	\N	\N	\N	2	t	\N	\N	8e0852d6-cfc6-41c8-b073-70ead544c638
10	trying	\N	{recorded_node,recorded_address}	recorded_site	trying	message_id	body	604800	\N	\N	\N	2027-01-01 09:01:02.986097+00	\N	\N	\N	\N	2	t	\N	\N	defe5a3b-c4af-4aa2-b49f-b394d4d68b2c
11	alone	\N	{recorded_node,recorded_address}	recorded_site	alone	message_id	body	604800	\N	\N	\N	2027-01-01 09:01:05.505161+00	\N	\N	\N	\N	2	t	\N	\N	618f0a7a-5110-4942-b3bd-b25fd4240da2
12	batched	\N	{recorded_node,recorded_address}	recorded_site	batched	message_id	body	604800	\N	\N	\N	2027-01-01 09:01:10.462837+00	\N	\N	\N	\N	2	t	\N	\N	53918835-b604-4950-be59-835ed3e94aef
13	turns	\N	{recorded_node,recorded_address}	recorded_site	turns	message_id	body	604800	\N	\N	\N	2027-01-01 09:01:15.046616+00	\N	\N	\N	\N	2	t	\N	\N	5f4c0e8f-ba5f-4ddb-9a1a-68d1d97320d2
14	quiet	\N	{recorded_node,recorded_address}	recorded_site	quiet	message_id	body	604800	\N	\N	\N	2027-01-01 09:01:20.634127+00	\N	\N	\N	\N	2	t	\N	\N	56498ab8-e9a2-42a7-8a6e-3af067861263
15	quiet_versions	\N	{recorded_node,recorded_address}	recorded_site	quiet_versions	message_id	body	604800	\N	\N	\N	2027-01-01 09:01:20.731072+00	\N	\N	\N	\N	2	t	\N	\N	1d839503-3b87-4aae-ab32-3b63650c7e1a
16	folded	\N	{recorded_node,recorded_address}	recorded_site	folded	message_id	body	604800	\N	\N	\N	2027-01-01 09:01:21.845468+00	\N	\N	\N	\N	2	t	\N	\N	0f288ef0-dcd0-44ed-9613-63029ac3f26e
17	released	\N	{recorded_node,recorded_address}	recorded_site	released	message_id	body	604800	\N	\N	\N	2027-01-01 09:01:28.078059+00	\N	\N	\N	\N	2	t	\N	\N	68d35ce0-7ce5-406f-a32d-249318fb841a
18	replaced	\N	{recorded_node,recorded_address}	recorded_site	replaced	message_id	body	604800	\N	\N	\N	2027-01-01 09:01:31.117183+00	\N	\N	\N	\N	2	t	\N	\N	3789878f-606b-4a91-8714-0b211e89b163
19	unanswered	\N	{recorded_node,recorded_address}	recorded_site	unanswered	message_id	body	604800	\N	\N	\N	2027-01-01 09:01:36.747798+00	\N	\N	\N	\N	2	t	\N	\N	840767c2-b56a-4489-acf0-c7fd56095079
23	sender	\N	{recorded_node,recorded_address}	recorded_site	sender	message_id	body	604800	\N	\N	\N	2027-01-01 09:01:48.939321+00	\N	\N	\N	\N	2	t	\N	\N	93f02c57-2de2-4d9a-aa57-7f40640f78c6
20	called	\N	{recorded_node,recorded_address}	recorded_site	called	header:a	body	604800	\N	\N	\N	2027-01-01 09:01:42.178092+00	2027-01-01 09:01:42.734948+00	\N	\N	\N	2	t	2027-01-01 09:01:42.734948+00	\N	5d77d7e9-5b35-421b-9fdc-cf749fc37115
21	rollout	\N	{recorded_node,recorded_address}	recorded_site	rollout	message_id	body	604800	\N	\N	\N	2027-01-01 09:01:44.049026+00	\N	\N	\N	\N	2	t	\N	\N	ed844129-b392-4dca-806f-f2f09bd4b2da
22	kept	\N	{recorded_node,recorded_address}	recorded_site	kept	message_id	body	604800	\N	\N	\N	2027-01-01 09:01:45.505318+00	\N	\N	\N	\N	2	t	\N	\\x6865616465723a6b696e640062726965660063006d6573736167655f696400626f6479006865616465723a6b696e6400706c61696e0063006d6573736167655f696400626f6479006865616465723a6b696e6400707269766174650063006d6573736167655f696400626f647900	b179290e-f355-40f7-ac86-9c00528dbbfd
24	replayed	\N	{recorded_node,recorded_address}	recorded_site	replayed	message_id	body	604800	\N	\N	\N	2027-01-01 09:01:52.240302+00	\N	\N	\N	\N	2	t	\N	\N	b05a2518-de93-4314-af81-464424beed7e
25	stopped	\N	{recorded_node,recorded_address}	recorded_site	stopped	message_id	body	604800	\N	\N	\N	2027-01-01 09:01:53.858718+00	\N	\N	\N	\N	2	t	\N	\N	16489667-6c8a-4f75-986b-8d1b32c8c251
26	rejected	\N	{recorded_node,recorded_address}	recorded_site	rejected	message_id	body	604800	\N	\N	\N	2027-01-01 09:01:58.733279+00	\N	\N	\N	\N	2	t	\N	\N	310061f5-dd4c-404a-8bd1-c1726eacebbb
27	outdated	\N	{recorded_node,recorded_address}	recorded_site	outdated	message_id	body	604800	\N	\N	\N	2027-01-01 09:02:01.93641+00	\N	\N	\N	\N	2	t	\N	\N	2bd99c2d-c10c-40d6-ae7b-5336b50a7f9e
28	single_fields	\N	{recorded_node,recorded_address}	recorded_site	single_fields	header:a	header:amount,header:absent	604800	\N	\N	\N	2027-01-01 09:02:05.798238+00	\N	\N	\N	\N	2	t	\N	\N	83c62cf8-0598-41be-8cdd-25507fc3970f
29	single_none	\N	{recorded_node,recorded_address}	recorded_site	single_none	header:a	none	604800	\N	\N	\N	2027-01-01 09:02:05.846026+00	\N	\N	\N	\N	2	t	\N	\N	7c25b09b-2fa3-468e-b602-d42045fa48aa
30	single_body	\N	{recorded_node,recorded_address}	recorded_site	single_body	header:a	body	604800	\N	\N	\N	2027-01-01 09:02:05.927223+00	\N	\N	\N	\N	2	t	\N	\N	bb329894-571d-4e0c-9112-2c4e4232d45f
31	list_fields	\N	{recorded_node,recorded_address}	recorded_site	list_fields	header:a,header:b	header:amount,header:absent	604800	\N	\N	\N	2027-01-01 09:02:12.415407+00	\N	\N	\N	\N	2	t	\N	\N	736be0e9-c32e-4718-bc99-efeb30c3f84b
32	list_none	\N	{recorded_node,recorded_address}	recorded_site	list_none	header:a,header:b	none	604800	\N	\N	\N	2027-01-01 09:02:12.565705+00	\N	\N	\N	\N	2	t	\N	\N	645532c8-b628-4201-8480-8f98442a7122
33	list_body	\N	{recorded_node,recorded_address}	recorded_site	list_body	header:a,header:b	body	604800	\N	\N	\N	2027-01-01 09:02:12.662482+00	\N	\N	\N	\N	2	t	\N	\N	3d13574d-2fab-46c6-a9ae-d457eee73b1a
34	event_body	\N	{recorded_node,recorded_address}	recorded_site	event_body	cloudevents	body	604800	\N	\N	\N	2027-01-01 09:02:21.459429+00	\N	\N	\N	\N	2	t	\N	\N	ad4c3d4b-9716-472e-8f8e-80b84229cb51
35	event_none	\N	{recorded_node,recorded_address}	recorded_site	event_none	cloudevents	none	604800	\N	\N	\N	2027-01-01 09:02:21.588997+00	\N	\N	\N	\N	2	t	\N	\N	9e4ebc7f-d261-4a4b-8353-916126de67df
36	event_fields	\N	{recorded_node,recorded_address}	recorded_site	event_fields	cloudevents	header:amount,header:absent	604800	\N	\N	\N	2027-01-01 09:02:21.695472+00	\N	\N	\N	\N	2	t	\N	\N	068f973c-6119-4a5a-91e9-bcbb906ba091
37	mixed_body	\N	{recorded_node,recorded_address}	recorded_site	mixed_body	header:a,header:b,body	body	604800	\N	\N	\N	2027-01-01 09:02:25.78282+00	\N	\N	\N	\N	2	t	\N	\N	b1ac703c-d698-48d0-be20-5ff8984ac5cd
38	mixed_none	\N	{recorded_node,recorded_address}	recorded_site	mixed_none	header:a,header:b,body	none	604800	\N	\N	\N	2027-01-01 09:02:25.919508+00	\N	\N	\N	\N	2	t	\N	\N	c975be2a-5dc6-4ac5-8dde-0d708d6ed567
39	mixed_fields	\N	{recorded_node,recorded_address}	recorded_site	mixed_fields	header:a,header:b,body	header:amount,header:absent	604800	\N	\N	\N	2027-01-01 09:02:26.002047+00	\N	\N	\N	\N	2	t	\N	\N	3be57c61-291d-48ec-a473-1c37d635223f
40	body_body	\N	{recorded_node,recorded_address}	recorded_site	body_body	body	body	604800	\N	\N	\N	2027-01-01 09:02:31.30238+00	\N	\N	\N	\N	2	t	\N	\N	5dc6e571-1ad4-4852-a4f6-8886aee73375
41	body_fields	\N	{recorded_node,recorded_address}	recorded_site	body_fields	body	header:amount,header:absent	604800	\N	\N	\N	2027-01-01 09:02:31.363509+00	\N	\N	\N	\N	2	t	\N	\N	4a1b177c-116c-4a91-8075-65c62a9e07a9
42	body_none	\N	{recorded_node,recorded_address}	recorded_site	body_none	body	none	604800	\N	\N	\N	2027-01-01 09:02:31.442011+00	\N	\N	\N	\N	2	t	\N	\N	37422091-0b78-4a5e-9a05-c38adf70ad6c
43	missing_fields	\N	{recorded_node,recorded_address}	recorded_site	missing_fields	header:a|missing=body	header:amount,header:absent	604800	\N	\N	\N	2027-01-01 09:02:33.449553+00	\N	\N	\N	\N	2	t	\N	\N	b598aeaa-edb4-4ace-92a3-2480653e41b5
44	missing_none	\N	{recorded_node,recorded_address}	recorded_site	missing_none	header:a|missing=body	none	604800	\N	\N	\N	2027-01-01 09:02:33.499751+00	\N	\N	\N	\N	2	t	\N	\N	6ffd0e2b-4f6f-4246-a4ba-f76b78f41780
45	missing_body	\N	{recorded_node,recorded_address}	recorded_site	missing_body	header:a|missing=body	body	604800	\N	\N	\N	2027-01-01 09:02:33.565253+00	\N	\N	\N	\N	2	t	\N	\N	fddf04cb-d396-4f14-a280-4eee0bbc65c6
46	states	\N	{recorded_node,recorded_address}	recorded_site	states	message_id	body	604800	\N	\N	\N	2027-01-01 09:02:36.26915+00	\N	\N	\N	\N	2	t	\N	\N	30e4f80e-dfbf-4f37-934e-cb509c9f1ad0
47	hasty	\N	{recorded_node,recorded_address}	recorded_site	hasty	message_id	body	604800	\N	\N	\N	2027-01-01 09:02:40.01886+00	\N	\N	\N	\N	2	t	\N	\N	871bfc51-5945-4762-8e25-af2d9c879ef4
48	keyless	\N	{recorded_node,recorded_address}	recorded_site	keyless	header:a	body	604800	\N	\N	\N	2027-01-01 09:02:42.358736+00	\N	\N	\N	\N	2	t	\N	\N	c75da388-9507-4cec-b19f-ccb29779d6cf
49	unkeyed	\N	{recorded_node,recorded_address}	recorded_site	unkeyed	header:a	body	604800	\N	\N	\N	2027-01-01 09:02:42.414022+00	\N	\N	\N	\N	2	t	\N	\N	3b65a789-5685-4daa-8d21-5269c1bbdce7
50	rivals	\N	{recorded_node,recorded_address}	recorded_site	rivals	message_id	body	604800	\N	\N	\N	2027-01-01 09:02:43.861688+00	\N	\N	\N	\N	2	t	\N	\N	f3100a84-dd4c-40e4-b035-84e00d08882b
51	keep_forever	\N	{recorded_node,recorded_address}	recorded_site	keep_forever	message_id	body	0	\N	\N	\N	2027-01-01 09:02:45.502493+00	\N	\N	\N	\N	2	t	\N	\N	16adbbf1-1110-43d5-a58e-3c024252d02b
52	keep_30d	\N	{recorded_node,recorded_address}	recorded_site	keep_30d	message_id	body	2592000	\N	\N	\N	2027-01-01 09:02:45.619901+00	\N	\N	\N	\N	2	t	\N	\N	9ea35dfe-8137-4c52-9dc1-b54f0aae9d32
53	keep_1d	\N	{recorded_node,recorded_address}	recorded_site	keep_1d	message_id	body	86400	\N	\N	\N	2027-01-01 09:02:45.711578+00	\N	\N	\N	\N	2	t	\N	\N	42445435-9b86-4e0c-b3ba-2a2536c91bb3
54	dead_own	\N	{recorded_node,recorded_address}	recorded_site	dead_own	message_id	body	604800	default	dead_own_letters	\N	2027-01-01 09:02:47.45349+00	\N	\N	\N	\N	2	t	\N	\N	9176979c-5b54-42e6-9f83-0599ef6e7298
55	dead	\N	{recorded_node,recorded_address}	recorded_site	dead	message_id	body	604800	default	dead_letters	fixed	2027-01-01 09:02:47.617003+00	\N	\N	\N	\N	2	t	\N	\N	0bf0800a-4d59-4ad5-b1ad-534ea5c3c952
56	old_name	\N	{recorded_node,recorded_address}	recorded_site	renamed	message_id	body	604800	default	renamed_letters	fixed	2027-01-01 09:02:49.976205+00	\N	\N	\N	\N	2	t	\N	\N	d3e333ff-2a71-4204-a68e-d1707667c0cb
57	shared	\N	\N	recorded_site	left	message_id	body	604800	\N	\N	\N	2027-01-01 09:02:51.430814+00	\N	\N	\N	\N	2	f	\N	\N	c0d7c1b1-619a-4c82-be47-1186d42134f7
58	ended	\N	{recorded_node,recorded_address}	recorded_site	ended	message_id	body	604800	\N	\N	\N	2027-01-01 09:02:53.535054+00	\N	\N	\N	\N	2	t	\N	\N	814b3002-8c94-40ae-87a5-c3becf0c9600
59	ended_often	\N	{recorded_node,recorded_address}	recorded_site	ended_often	message_id	body	604800	\N	\N	\N	2027-01-01 09:02:55.802652+00	\N	\N	\N	\N	2	t	\N	\N	5fcf333c-b726-4d82-b54a-a39194e7ea1a
60	outside	\N	{recorded_node,recorded_address}	recorded_site	outside	message_id	body	604800	\N	\N	\N	2027-01-01 09:02:58.584664+00	\N	\N	\N	\N	2	t	\N	\N	5e07e3e4-bd1b-4136-a2b5-82660033559d
61	performed	\N	{recorded_node,recorded_address}	recorded_site	performed	message_id	body	604800	\N	\N	\N	2027-01-01 09:02:58.66117+00	\N	\N	\N	\N	2	t	\N	\N	11cf5815-a879-44da-87fc-c37294af1c9e
62	expired	\N	{recorded_node,recorded_address}	recorded_site	expired	message_id	body	604800	\N	\N	\N	2027-01-01 09:02:59.929619+00	\N	\N	\N	\N	2	t	\N	\N	610f36bb-e35c-476e-949f-b2cbcf914528
63	versions	\N	{recorded_node,recorded_address}	recorded_site	versions	message_id	body	604800	\N	\N	\N	2027-01-01 09:03:01.232616+00	\N	\N	\N	\N	2	t	\N	\N	6dbaeb8c-cbde-4d1d-84e3-403e9f473035
64	bookings	\N	{recorded_node,recorded_address}	recorded_site	bookings	message_id	body	604800	\N	\N	\N	2027-01-01 09:03:01.258876+00	\N	\N	\N	\N	2	t	\N	\N	0a337eb2-99a2-416c-ad1b-7cef0bf58c7c
65	stream	\N	{recorded_node,recorded_address}	recorded_site	stream	message_id	body	604800	\N	\N	\N	2027-01-01 09:03:02.348989+00	\N	\N	\N	\N	2	t	\N	\N	86fe7996-b61d-4301-a5c7-d2fefd34e501
66	operated	\N	{recorded_node,recorded_address}	recorded_site	operated	message_id	body	604800	\N	\N	\N	2027-01-01 09:03:03.258893+00	\N	\N	\N	\N	2	t	\N	\N	afc8db6a-6f7b-47ac-ba08-b1a1ba4674fd
67	paused	\N	{recorded_node,recorded_address}	recorded_site	paused	message_id	body	604800	\N	\N	\N	2027-01-01 09:03:03.322891+00	\N	2027-01-01 09:03:03.850297+00	ann as role recorded_site	a table is changed	2	t	\N	\N	07120cd8-f563-4388-b92c-c6c1aa048120
68	job	\N	\N			claim()	body	2592000	\N	\N	\N	2027-01-01 09:03:04.413297+00	\N	\N	\N	\N	2	t	\N	\N	236869bf-df71-4946-8971-86b5ecdfb1d2
69	asked	\N	{recorded_node,recorded_address}	recorded_site	asked	message_id	body	604800	\N	\N	\N	2027-01-01 09:03:04.966442+00	\N	\N	\N	\N	2	t	\N	\N	3a42abc3-f92c-4e58-bfee-5afe067afc25
70	delayed	\N	{recorded_node,recorded_address}	recorded_site	delayed	message_id	body	604800	\N	\N	\N	2027-01-01 09:03:06.477118+00	\N	\N	\N	\N	2	t	\N	\N	c3d1b674-12d9-41ad-a888-4d924e3fe1b7
71	routed	\N	{recorded_node,recorded_address}	recorded_site	routed	message_id	body	604800	\N	\N	\N	2027-01-01 09:03:08.146892+00	\N	\N	\N	\N	2	t	\N	\\x6865616465723a6b696e64006e6f6973650069006d6573736167655f696400626f6479006865616465723a6b696e64006f776e006f006865616465723a6e616d6500626f6479006865616465723a6b696e64007368617265640063006d6573736167655f696400626f647900	aeaec851-9f31-478b-a360-922029ebf712
74	sent_again	\N	{recorded_node,recorded_address}	recorded_site	sent_again	message_id	body	604800	\N	\N	\N	2027-01-01 09:03:10.479979+00	\N	\N	\N	\N	2	t	\N	\N	7e2a4049-c419-47a5-9688-86ebb4b893b4
72	unrouted	\N	{recorded_node,recorded_address}	recorded_site	unrouted	message_id	body	604800	\N	\N	\N	2027-01-01 09:03:08.195108+00	\N	\N	\N	\N	2	t	\N	\\x6865616465723a6b696e64006e6f6973650069006d6573736167655f696400626f6479006865616465723a6b696e64006f776e006f006865616465723a6e616d6500626f6479006865616465723a6b696e64007368617265640063006d6573736167655f696400626f647900	e816a69f-207f-4977-907c-fccfaf83a8c7
73	copies	\N	{recorded_node,recorded_address}	recorded_site	copies	message_id	header:amount	604800	\N	\N	\N	2027-01-01 09:03:09.597524+00	\N	\N	\N	\N	2	t	\N	\N	1f4a65af-0a75-4ea3-addf-266ac8f3a384
75	revised	\N	{recorded_node,recorded_address}	recorded_site	revised	message_id	body	604800	\N	\N	\N	2027-01-01 09:03:11.446976+00	\N	\N	\N	\N	2	t	\N	\N	244e05a0-2313-4d48-802e-5313a2b4c203
77	calls	\N	{recorded_node,recorded_address}	recorded_site	calls	message_id	body	604800	\N	\N	\N	2027-01-01 09:03:17.815656+00	\N	\N	\N	\N	2	t	\N	\N	dce0a9d0-ddca-4adc-8add-86742a875084
76	rekeyed	\N	{recorded_node,recorded_address}	recorded_site	rekeyed	header:a	body	604800	\N	\N	\N	2027-01-01 09:03:16.579155+00	2027-01-01 09:03:17.112486+00	\N	\N	\N	2	t	2027-01-01 09:03:17.112486+00	\N	7121e616-8d91-4d4a-b662-cf0fcdbfb202
78	idempotent	\N	{recorded_node,recorded_address}	recorded_site	idempotent	message_id	body	604800	\N	\N	\N	2027-01-01 09:03:17.928973+00	\N	\N	\N	\N	2	t	\N	\N	6a0a14be-0d03-4052-ab48-9e0cb44d438b
79	repeated	\N	{recorded_node,recorded_address}	recorded_site	repeated	message_id	body	604800	\N	\N	\N	2027-01-01 09:03:22.967278+00	\N	\N	\N	\N	2	t	\N	\N	6356e284-17cd-49f3-a84e-8a7770c2341b
80	was_former	\N	{recorded_node,recorded_address}	recorded_site	former	message_id	body	604800	\N	\N	\N	2027-01-01 09:03:26.134325+00	\N	\N	\N	\N	2	t	\N	\N	2fd078f1-4af2-4140-a781-86d60b0caa12
81	was_freed	\N	{recorded_node,recorded_address}	recorded_site	freed	message_id	body	604800	\N	\N	\N	2027-01-01 09:03:33.033963+00	\N	\N	\N	\N	2	t	\N	\N	8f63424b-7095-4fb7-8dd2-dd595b86bbdb
82	attempts	\N	{recorded_node,recorded_address}	recorded_site	attempts	message_id	body	604800	\N	\N	\N	2027-01-01 09:03:40.506863+00	\N	\N	\N	\N	2	t	\N	\N	ea0991e5-6e66-4e59-a218-1734c7ea49f5
83	from_time	\N	{recorded_node,recorded_address}	recorded_site	from_time	message_id	body	604800	\N	\N	\N	2027-01-01 09:03:42.651907+00	\N	\N	\N	\N	2	t	\N	\N	1b84073b-bc96-4e04-abdc-0e7065ba5f90
84	from_end	\N	{recorded_node,recorded_address}	recorded_site	from_end	message_id	body	604800	\N	\N	\N	2027-01-01 09:03:42.734861+00	\N	\N	\N	\N	2	t	\N	\N	bbe0d8ee-609d-4fd9-903a-15a1e05c9134
\.

COPY messaging.consumer_entry (consumer, entry, cluster, places, vhost, queue, dead_letter_broker, dead_letter_exchange, dead_letter_routing_key) FROM stdin;
57	left	\N	{recorded_node,recorded_address}	recorded_site	left	default	left_letters	\N
57	right	\N	{recorded_node,recorded_address}	recorded_site	right	default	right_letters	\N
56	new_name	\N	{recorded_node,recorded_address}	recorded_site	renamed	default	renamed_letters	fixed
\.

COPY messaging.daemon (id, host, incarnation, tick, pruned, seen_at) FROM stdin;
4175421263811995541	recorded_host	8470712565754883078	221627028226	217779947842	2027-01-01 09:03:43.494144+00
2770053298284489983	recorded_host	8470712565754883078	3337160153	0	2027-01-01 09:01:43.885268+00
\.

COPY messaging.due_batch (consumer, id, rules, taken_at, until, parked, tokens, groups, spacing) FROM stdin;
12	277940860056681815	11	2027-01-01 09:01:14.138+00	2027-01-01 09:11:54.138+00	{41,42,43,44}	{111,113,115,117}	\N	\N
13	2379058751754421201	12	2027-01-01 09:01:19.30627+00	2027-01-01 09:11:59.30627+00	{57,58,59,60}	{145,147,149,151}	{"\\\\x013130","\\\\x0137","\\\\x0138","\\\\x0139"}	00:00:01
\.

COPY messaging.entity (version, consumer, entity, rule) FROM stdin;
5	22	\\x01756e706172746974696f6e6564	header:entity header:version
5	22	\\x0162726965665f756e706172746974696f6e6564	header:entity header:version
5	22	\\x01646f6e65	header:entity header:version
5	22	\\x0172657472696564	header:entity header:version
5	22	\\x0170726976617465	header:entity header:version
5	22	\\x016272696566	header:entity header:version
5	22	\\x01657261736564	header:entity header:version
3	27	\\x0165	header:entity header:version
5	63	\\x0165	header:entity header:version
1	22	\\x016c617374	header:entity header:version
\.

COPY messaging.gap (id, incarnation, since, until, found_at, messages, timeouts, has_all_keys, has_all_calls, has_early_run, is_settled, first_place, places, resolved_at) FROM stdin;
\.

COPY messaging.gap_key (gap, consumer, key, at, is_acknowledged, outside) FROM stdin;
\.

COPY messaging.group_limit (consumer, name, free_at, hold_ms, begun) FROM stdin;
7	\\x0161	2027-01-01 10:00:59.985542+00	\N	\N
7	\\x	2027-01-01 10:01:00.264454+00	\N	\N
8	\\x	2027-01-01 10:01:01.123763+00	\N	\N
9	\\x0161	2027-01-01 10:01:02.232377+00	1000	0
10	\\x0161	2027-01-01 09:01:04.623298+00	1000	1
13	\\x0130	2027-01-01 09:01:20.069612+00	\N	\N
13	\\x0131	2027-01-01 09:01:20.164908+00	\N	\N
13	\\x0133	2027-01-01 09:01:20.21825+00	\N	\N
13	\\x0132	2027-01-01 09:01:20.21825+00	\N	\N
13	\\x0135	2027-01-01 09:01:20.263589+00	\N	\N
13	\\x0136	2027-01-01 09:01:20.263589+00	\N	\N
13	\\x0134	2027-01-01 09:01:20.263589+00	\N	\N
13	\\x0139	2027-01-01 09:01:20.286519+00	\N	\N
13	\\x0138	2027-01-01 09:01:20.286519+00	\N	\N
13	\\x013130	2027-01-01 09:01:20.286519+00	\N	\N
13	\\x0137	2027-01-01 09:01:20.286519+00	\N	\N
\.

COPY messaging.group_turn (at, rules, name, since) FROM stdin;
2027-01-01 09:14:13.803195+00	23	\\x	2027-01-01 09:14:13.803195+00
2027-01-01 09:14:13.803195+00	23	\\x	2027-01-01 09:14:13.803195+00
2027-01-01 09:03:43.783899+00	23	\\x	\N
2027-01-01 10:00:59.985542+00	6	\\x0161	2027-01-01 09:01:00.108805+00
2027-01-01 10:01:00.264454+00	6	\\x	2027-01-01 09:01:00.345866+00
2027-01-01 10:01:01.123763+00	7	\\x	2027-01-01 09:01:01.244597+00
2027-01-01 10:01:02.232377+00	8	\\x0161	2027-01-01 09:01:02.234955+00
2027-01-01 09:01:19+00	12	\\x013131	2027-01-01 09:01:19+00
2027-01-01 09:01:19+00	12	\\x013132	2027-01-01 09:01:19+00
2027-01-01 09:01:19+00	12	\\x013133	2027-01-01 09:01:19+00
2027-01-01 09:01:19+00	12	\\x013134	2027-01-01 09:01:19+00
2027-01-01 09:01:19+00	12	\\x013135	2027-01-01 09:01:19+00
2027-01-01 09:11:59.067684+00	12	\\x0130	2027-01-01 09:11:59.067684+00
2027-01-01 09:11:59.067684+00	12	\\x0130	2027-01-01 09:11:59.067684+00
2027-01-01 09:01:19.122397+00	12	\\x0130	\N
2027-01-01 09:11:59.175352+00	12	\\x0131	2027-01-01 09:11:59.175352+00
2027-01-01 09:11:59.175352+00	12	\\x0131	2027-01-01 09:11:59.175352+00
2027-01-01 09:01:19.186952+00	12	\\x0131	\N
\.

COPY messaging.history (id, at, finished_at, expires_at, parked_at, erased_at, replay_of, replay, consumer, rules, attempts, has_omitted, outcome, route, host, message_id, key, entity, group_name, terms, exchange, routing_key, properties, body, uid, is_withdrawn) FROM stdin;
2	2027-01-01 09:01:46.036553+00	2027-01-01 09:01:46.041803+00	2027-01-01 10:07:30+00	2027-01-01 09:01:46.02+00	\N	\N	\N	22	23	1	f	done	brief	recorded_host	\N	\\x016b6570742e62726965665f756e706172746974696f6e6564	\\x0162726965665f756e706172746974696f6e6564	\\x0167	{:key=kept.brief_unpartitioned,order=17,customer=ann,:build=4817aee61ec7}	\\x	\\x6b657074	\\xa8c00a746578742f706c61696e00000179046e616d6553000000186b6570742e62726965665f756e706172746974696f6e6564046b696e645300000005627269656606656e74697479530000001362726965665f756e706172746974696f6e65640776657273696f6e5300000001350567726f7570530000000167056f7264657253000000023137067365637265745300000004343731310774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e6572620704186b6570742e62726965665f756e706172746974696f6e6564000000005f5e1000	\\x7b22637573746f6d6572223a2022616e6e222c202263617264223a20227365637265742034373131227d	4736533950235780338	\N
\.

COPY messaging.history_count (step_s, consumer, at, expires_at, done, skipped, retried, sent, took) FROM stdin;
60	22	2027-01-01 09:01:00+00	2027-01-03 09:01:00+00	7	1	1	0	00:00:00.107186
86400	23	2027-01-01 00:00:00+00	2027-02-01 00:00:00+00	3	0	0	4	00:00:00.084834
60	23	2027-01-01 09:01:00+00	2027-01-03 09:01:00+00	3	0	0	4	00:00:00.084834
3600	23	2027-01-01 09:00:00+00	2027-02-01 00:00:00+00	3	0	0	4	00:00:00.084834
86400	24	2027-01-01 00:00:00+00	2027-02-01 00:00:00+00	6	0	0	0	00:00:00.064539
60	24	2027-01-01 09:01:00+00	2027-01-03 09:01:00+00	6	0	0	0	00:00:00.064539
3600	24	2027-01-01 09:00:00+00	2027-02-01 00:00:00+00	6	0	0	0	00:00:00.064539
60	25	2027-01-01 09:01:00+00	2027-01-03 09:01:00+00	6	0	0	0	00:00:02.244622
3600	25	2027-01-01 09:00:00+00	2027-02-01 00:00:00+00	6	0	0	0	00:00:02.244622
86400	26	2027-01-01 00:00:00+00	2027-02-01 00:00:00+00	1	0	0	0	00:00:00.011886
86400	25	2027-01-01 00:00:00+00	2027-02-01 00:00:00+00	6	0	0	0	00:00:02.244622
3600	26	2027-01-01 09:00:00+00	2027-02-01 00:00:00+00	1	0	0	0	00:00:00.011886
60	26	2027-01-01 09:01:00+00	2027-01-03 09:01:00+00	1	0	0	0	00:00:00.011886
3600	27	2027-01-01 09:00:00+00	2027-02-01 00:00:00+00	3	1	0	0	00:00:00.021749
86400	27	2027-01-01 00:00:00+00	2027-02-01 00:00:00+00	3	1	0	0	00:00:00.021749
60	27	2027-01-01 09:02:00+00	2027-01-03 09:02:00+00	3	1	0	0	00:00:00.021749
86400	22	2027-01-01 00:00:00+00	2027-02-01 00:00:00+00	8	1	1	0	00:00:00.149767
3600	22	2027-01-01 09:00:00+00	2027-02-01 00:00:00+00	8	1	1	0	00:00:00.149767
60	22	2027-01-01 09:03:00+00	2027-01-03 09:03:00+00	1	0	0	0	00:00:00.042581
\.

COPY messaging.history_cursor (is_only, id) FROM stdin;
t	36
\.

COPY messaging.history_gap (after, ids, writers) FROM stdin;
34	{[35,36)}	{4/12095}
\.

COPY messaging.history_until_20270101_100730 (id, at, finished_at, expires_at, parked_at, erased_at, replay_of, replay, consumer, rules, attempts, has_omitted, outcome, route, host, message_id, key, entity, group_name, terms, exchange, routing_key, properties, body, uid, is_withdrawn) FROM stdin;
7	2027-01-01 09:01:47.365815+00	2027-01-01 09:01:47.372242+00	2027-01-01 10:07:30+00	2027-01-01 09:01:47.35+00	\N	\N	\N	22	23	1	f	done	brief	recorded_host	\N	\\x016b6570742e6272696566	\\x016272696566	\\x0167	{:key=kept.brief,order=17,customer=ann,:build=4817aee61ec7}	\\x	\\x6b657074	\\xa8c00a746578742f706c61696e0000015d046e616d65530000000a6b6570742e6272696566046b696e645300000005627269656606656e74697479530000000562726965660776657273696f6e5300000001350567726f7570530000000167056f7264657253000000023137067365637265745300000004343731310774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040a6b6570742e6272696566000000005f5e1000	\\x7b22637573746f6d6572223a2022616e6e222c202263617264223a20227365637265742034373131227d	6068707631043979113	\N
\.

COPY messaging.history_until_20270101_101500 (id, at, finished_at, expires_at, parked_at, erased_at, replay_of, replay, consumer, rules, attempts, has_omitted, outcome, route, host, message_id, key, entity, group_name, terms, exchange, routing_key, properties, body, uid, is_withdrawn) FROM stdin;
\.

COPY messaging.history_until_20270201_000000 (id, at, finished_at, expires_at, parked_at, erased_at, replay_of, replay, consumer, rules, attempts, has_omitted, outcome, route, host, message_id, key, entity, group_name, terms, exchange, routing_key, properties, body, uid, is_withdrawn) FROM stdin;
12	2027-01-01 09:01:49.099102+00	2027-01-01 09:01:49.099102+00	2027-02-01 00:00:00+00	\N	\N	\N	\N	23	\N	\N	f	outbox	\N	\N	74a17ae9-a16e-8682-837e-803b4cb29f27	\N	\N	\N	{:cause=sender.waits,:from=sender,:of=6a9804dfd1af8122}	\\x666f6c6c6f775f757073	\\x6e657874	\N	\N	\N	\N
13	2027-01-01 09:01:49.105439+00	2027-01-01 09:01:49.105439+00	2027-02-01 00:00:00+00	\N	\N	\N	\N	23	\N	\N	f	outbox	\N	\N	9091664e-2f7a-4ba7-a004-0a101e9f4502	\N	\N	\N	{:cause=sender.waits,:from=sender,:of=6a9804dfd1af8122}	\\x666f6c6c6f775f757073	\\x6c617465	\N	\N	\N	\N
9	2027-01-01 09:01:49.044223+00	2027-01-01 09:01:49.158174+00	2027-02-01 00:00:00+00	\N	\N	\N	\N	23	\N	\N	f	sent	\N	\N	fbd67fcb-f6dd-8147-8b3a-2c9495b285bf	\N	\N	\N	{:cause=sender.sent,:from=sender,:of=6a9804dfd1af8121}	\\x64656c697665726564	\\x6e657874	\N	\N	\N	\N
10	2027-01-01 09:01:49.057745+00	2027-01-01 09:01:49.213732+00	2027-02-01 00:00:00+00	\N	\N	\N	\N	23	\N	\N	f	cancelled	\N	\N	765c1343-f9ee-42b8-9c56-960224064afa	\N	\N	\N	{:cause=sender.sent,:from=sender,:of=6a9804dfd1af8121}	\\x666f6c6c6f775f757073	\\x6c617465	\N	\N	\N	\N
15	2027-01-01 09:01:51.202383+00	2027-01-01 09:01:51.202383+00	2027-02-01 00:00:00+00	\N	\N	\N	1	23	\N	\N	f	withheld	\N	\N	0a23c131-8546-8773-8f51-c935f2f9d87f	\N	\N	\N	{:cause=sender.sent,:from=sender,:of=4a76fa3625d37800}	\\x64656c697665726564	\\x6e657874	\N	\N	\N	\N
16	2027-01-01 09:01:51.214318+00	2027-01-01 09:01:51.214318+00	2027-02-01 00:00:00+00	\N	\N	\N	1	23	\N	\N	f	withheld	\N	\N	2f836028-e624-4806-b722-76151498e89a	\N	\N	\N	{:cause=sender.sent,:from=sender,:of=4a76fa3625d37800}	\\x666f6c6c6f775f757073	\\x6c617465	\N	\N	\N	\N
1	2027-01-01 09:01:45.927483+00	2027-01-01 09:01:45.958267+00	2027-02-01 00:00:00+00	2027-01-01 09:01:45.838+00	\N	\N	\N	22	23	1	f	done	plain	recorded_host	\N	\\x016b6570742e756e706172746974696f6e6564	\\x01756e706172746974696f6e6564	\\x0167	{:key=kept.unpartitioned,order=17,customer=ann,:build=4817aee61ec7}	\\x	\\x6b657074	\\xa8c00a746578742f706c61696e0000016d046e616d6553000000126b6570742e756e706172746974696f6e6564046b696e645300000005706c61696e06656e74697479530000000d756e706172746974696f6e65640776657273696f6e5300000001350567726f7570530000000167056f7264657253000000023137067365637265745300000004343731310774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e6572620704126b6570742e756e706172746974696f6e6564000000005f5e1000	\\x7b22637573746f6d6572223a2022616e6e222c202263617264223a20227365637265742034373131227d	4736533950235780337	\N
8	2027-01-01 09:01:47.449456+00	2027-01-01 09:01:47.461635+00	2027-02-01 00:00:00+00	2027-01-01 09:01:47.427+00	2027-01-01 09:01:48.015163+00	\N	\N	22	23	1	f	done	plain	recorded_host	\N	\\x016b6570742e657261736564	\N	\N	{:key=kept.erased,:build=4817aee61ec7}	\\x	\N	\N	\N	6068707631043979114	\N
11	2027-01-01 09:01:49.03353+00	2027-01-01 09:01:49.068922+00	2027-02-01 00:00:00+00	\N	\N	\N	\N	23	24	1	f	done	\N	recorded_host	\N	\\x0173656e6465722e73656e74	\N	\N	{:key=sender.sent,order=17}	\\x	\\x73656e646572	\\x208000000033046e616d65530000000b73656e6465722e73656e7402746f530000000964656c697665726564056f72646572530000000231370b73656e6465722e73656e74	\\x626f64792000ff	7680894523822539041	\N
35	2027-01-01 09:03:42.93805+00	2027-01-01 09:03:42.93805+00	2027-02-01 00:00:00+00	\N	\N	\N	\N	23	\N	\N	f	outbox	\N	\N	22949e25-ee0e-4fcb-a9a0-f2c02c5a8666	\N	\N	\N	{:cause=late,:from=sender}	\\x64656c697665726564	\\x6c617465	\N	\N	\N	\N
3	2027-01-01 09:01:46.940069+00	2027-01-01 09:01:46.980913+00	2027-02-01 00:00:00+00	2027-01-01 09:01:46.865+00	\N	\N	\N	22	23	1	f	done	plain	recorded_host	\N	\\x016b6570742e646f6e65	\\x01646f6e65	\\x0167	{:key=kept.done,order=17,customer=ann,:build=4817aee61ec7}	\\x	\\x6b657074	\\xa8c00a746578742f706c61696e0000015b046e616d6553000000096b6570742e646f6e65046b696e645300000005706c61696e06656e746974795300000004646f6e650776657273696f6e5300000001350567726f7570530000000167056f7264657253000000023137067365637265745300000004343731310774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e6572620704096b6570742e646f6e65000000005f5e1000	\\x7b22637573746f6d6572223a2022616e6e222c202263617264223a20227365637265742034373131227d	6068707631043979109	\N
4	2027-01-01 09:01:47.07978+00	2027-01-01 09:01:47.083007+00	2027-02-01 00:00:00+00	2027-01-01 09:01:47.05+00	\N	\N	\N	22	23	1	f	stale	plain	recorded_host	\N	\\x016b6570742e7374616c65	\\x01646f6e65	\\x0167	{:key=kept.stale,order=17,customer=ann}	\\x	\\x6b657074	\\xa8c00a746578742f706c61696e0000015c046e616d65530000000a6b6570742e7374616c65046b696e645300000005706c61696e06656e746974795300000004646f6e650776657273696f6e5300000001340567726f7570530000000167056f7264657253000000023137067365637265745300000004343731310774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040a6b6570742e7374616c65000000005f5e1000	\\x7b22637573746f6d6572223a2022616e6e222c202263617264223a20227365637265742034373131227d	6068707631043979110	\N
5	2027-01-01 09:01:47.217202+00	2027-01-01 09:01:47.225386+00	2027-02-01 00:00:00+00	2027-01-01 09:01:47.137+00	\N	\N	\N	22	23	2	f	done	plain	recorded_host	\N	\\x016b6570742e72657472696564	\\x0172657472696564	\\x0167	{:key=kept.retried,order=17,customer=ann,:build=4817aee61ec7}	\\x	\\x6b657074	\\xa8c00a746578742f706c61696e00000170046e616d65530000000c6b6570742e72657472696564046b696e645300000005706c61696e06656e746974795300000007726574726965640776657273696f6e5300000001350567726f7570530000000167056f726465725300000002313706736563726574530000000434373131056661756c7453000000046f6e63650774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040c6b6570742e72657472696564000000005f5e1000	\\x7b22637573746f6d6572223a2022616e6e222c202263617264223a20227365637265742034373131227d	6068707631043979111	\N
6	2027-01-01 09:01:47.296043+00	2027-01-01 09:01:47.299561+00	2027-02-01 00:00:00+00	2027-01-01 09:01:47.279+00	\N	\N	\N	22	23	1	t	done	private	recorded_host	\N	\\x016b6570742e70726976617465	\\x0170726976617465	\\x0167	{:key=kept.private,order=17,customer=ann,:build=4817aee61ec7}	\\x	\\x6b657074	\\xa8c00a746578742f706c61696e00000153046e616d65530000000c6b6570742e70726976617465046b696e6453000000077072697661746506656e746974795300000007707269766174650776657273696f6e5300000001350567726f7570530000000167056f72646572530000000231370774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040c6b6570742e70726976617465000000005f5e1000	\\x7b22637573746f6d6572223a2022616e6e222c202263617264223a206e756c6c7d	6068707631043979112	\N
14	2027-01-01 09:01:49.09672+00	2027-01-01 09:01:49.106505+00	2027-02-01 00:00:00+00	\N	\N	\N	\N	23	24	1	f	done	\N	recorded_host	\N	\\x0173656e6465722e7761697473	\N	\N	{:key=sender.waits,order=18}	\\x	\\x73656e646572	\\x208000000035046e616d65530000000c73656e6465722e776169747302746f530000000a666f6c6c6f775f757073056f72646572530000000231380c73656e6465722e7761697473	\\x626f64792000ff	7680894523822539042	\N
17	2027-01-01 09:01:51.176037+00	2027-01-01 09:01:51.215694+00	2027-02-01 00:00:00+00	2027-01-01 09:01:51.036+00	\N	11	1	23	24	1	f	done	\N	recorded_host	\N	\\x0173656e6465722e73656e74	\N	\N	{:key=sender.sent,:replays=11,order=17}	\\x	\\x73656e646572	\\x208000000033046e616d65530000000b73656e6465722e73656e7402746f530000000964656c697665726564056f72646572530000000231370b73656e6465722e73656e74	\\x626f64792000ff	5365751116528318464	\N
18	2027-01-01 09:01:52.404038+00	2027-01-01 09:01:52.420439+00	2027-02-01 00:00:00+00	\N	\N	\N	\N	24	25	1	f	done	\N	recorded_host	\N	\\x017265706c617965642e30	\\x0130	\N	{:key=replayed.0,order=replayed.0,:build=4817aee61ec7}	\\x	\\x7265706c61796564	\\x208000000036046e616d65530000000a7265706c617965642e30056f72646572530000000a7265706c617965642e3006656e746974795300000001300a7265706c617965642e30	\\x626f64792000ff	5898205516506247245	\N
22	2027-01-01 09:01:52.69072+00	2027-01-01 09:01:52.696644+00	2027-02-01 00:00:00+00	\N	\N	\N	\N	24	25	1	f	done	\N	recorded_host	\N	\\x017265706c617965642e34	\\x0130	\N	{:key=replayed.4,order=replayed.4,:build=4817aee61ec7}	\\x	\\x7265706c61796564	\\x208000000036046e616d65530000000a7265706c617965642e34056f72646572530000000a7265706c617965642e3406656e746974795300000001300a7265706c617965642e34	\\x626f64792000ff	5898205516506247249	\N
23	2027-01-01 09:01:52.724705+00	2027-01-01 09:01:52.72727+00	2027-02-01 00:00:00+00	\N	\N	\N	\N	24	25	1	f	done	\N	recorded_host	\N	\\x017265706c617965642e35	\\x0131	\N	{:key=replayed.5,order=replayed.5,:build=4817aee61ec7}	\\x	\\x7265706c61796564	\\x208000000036046e616d65530000000a7265706c617965642e35056f72646572530000000a7265706c617965642e3506656e746974795300000001310a7265706c617965642e35	\\x626f64792000ff	5898205516506247250	\N
19	2027-01-01 09:01:52.520459+00	2027-01-01 09:01:52.540823+00	2027-02-01 00:00:00+00	\N	\N	\N	\N	24	25	1	f	done	\N	recorded_host	\N	\\x017265706c617965642e31	\\x0131	\N	{:key=replayed.1,order=replayed.1,:build=4817aee61ec7}	\\x	\\x7265706c61796564	\\x208000000036046e616d65530000000a7265706c617965642e31056f72646572530000000a7265706c617965642e3106656e746974795300000001310a7265706c617965642e31	\\x626f64792000ff	5898205516506247246	\N
20	2027-01-01 09:01:52.62014+00	2027-01-01 09:01:52.635117+00	2027-02-01 00:00:00+00	\N	\N	\N	\N	24	25	1	f	done	\N	recorded_host	\N	\\x017265706c617965642e32	\\x0130	\N	{:key=replayed.2,order=replayed.2,:build=4817aee61ec7}	\\x	\\x7265706c61796564	\\x208000000036046e616d65530000000a7265706c617965642e32056f72646572530000000a7265706c617965642e3206656e746974795300000001300a7265706c617965642e32	\\x626f64792000ff	5898205516506247247	\N
21	2027-01-01 09:01:52.652035+00	2027-01-01 09:01:52.656343+00	2027-02-01 00:00:00+00	\N	\N	\N	\N	24	25	1	f	done	\N	recorded_host	\N	\\x017265706c617965642e33	\\x0131	\N	{:key=replayed.3,order=replayed.3,:build=4817aee61ec7}	\\x	\\x7265706c61796564	\\x208000000036046e616d65530000000a7265706c617965642e33056f72646572530000000a7265706c617965642e3306656e746974795300000001310a7265706c617965642e33	\\x626f64792000ff	5898205516506247248	\N
25	2027-01-01 09:01:54.386896+00	2027-01-01 09:01:54.673038+00	2027-02-01 00:00:00+00	\N	\N	\N	\N	25	26	1	f	done	\N	recorded_host	\N	\\x0173746f707065642e31	\N	\N	{:key=stopped.1,order=stopped.1}	\\x	\\x73746f70706564	\\x208000000034046e616d65530000000973746f707065642e31056f72646572530000000973746f707065642e3106656e746974795300000001310973746f707065642e31	\\x626f64792000ff	9064898441963940724	\N
26	2027-01-01 09:01:54.740283+00	2027-01-01 09:01:55.112703+00	2027-02-01 00:00:00+00	\N	\N	\N	\N	25	26	1	f	done	\N	recorded_host	\N	\\x0173746f707065642e32	\N	\N	{:key=stopped.2,order=stopped.2}	\\x	\\x73746f70706564	\\x208000000034046e616d65530000000973746f707065642e32056f72646572530000000973746f707065642e3206656e746974795300000001300973746f707065642e32	\\x626f64792000ff	9064898441963940725	\N
27	2027-01-01 09:01:55.176375+00	2027-01-01 09:01:55.628354+00	2027-02-01 00:00:00+00	\N	\N	\N	\N	25	26	1	f	done	\N	recorded_host	\N	\\x0173746f707065642e33	\N	\N	{:key=stopped.3,order=stopped.3}	\\x	\\x73746f70706564	\\x208000000034046e616d65530000000973746f707065642e33056f72646572530000000973746f707065642e3306656e746974795300000001310973746f707065642e33	\\x626f64792000ff	9064898441963940726	\N
28	2027-01-01 09:01:55.644028+00	2027-01-01 09:01:56.06076+00	2027-02-01 00:00:00+00	\N	\N	\N	\N	25	26	1	f	done	\N	recorded_host	\N	\\x0173746f707065642e34	\N	\N	{:key=stopped.4,order=stopped.4}	\\x	\\x73746f70706564	\\x208000000034046e616d65530000000973746f707065642e34056f72646572530000000973746f707065642e3406656e746974795300000001300973746f707065642e34	\\x626f64792000ff	9064898441963940727	\N
29	2027-01-01 09:01:56.09766+00	2027-01-01 09:01:56.503202+00	2027-02-01 00:00:00+00	\N	\N	\N	\N	25	26	1	f	done	\N	recorded_host	\N	\\x0173746f707065642e35	\N	\N	{:key=stopped.5,order=stopped.5}	\\x	\\x73746f70706564	\\x208000000034046e616d65530000000973746f707065642e35056f72646572530000000973746f707065642e3506656e746974795300000001310973746f707065642e35	\\x626f64792000ff	9064898441963940728	\N
24	2027-01-01 09:01:54.010426+00	2027-01-01 09:01:54.322233+00	2027-02-01 00:00:00+00	\N	2027-01-01 09:01:57.557487+00	\N	\N	25	26	1	f	done	\N	recorded_host	\N	\\x0173746f707065642e30	\N	\N	{:key=stopped.0}	\\x	\N	\N	\N	9064898441963940723	\N
30	2027-01-01 09:01:58.836386+00	2027-01-01 09:01:58.848272+00	2027-02-01 00:00:00+00	\N	\N	\N	\N	26	27	1	f	done	\N	recorded_host	\N	\\x0172656a65637465642e31	\N	\N	{:key=rejected.1,:build=4817aee61ec7}	\\x	\\x72656a6563746564	\\x208000000025046e616d65530000000a72656a65637465642e31056661756c74530000000672656a6563740a72656a65637465642e31	\\x626f64792000ff	5316422663558866683	\N
31	2027-01-01 09:02:02.080012+00	2027-01-01 09:02:02.088664+00	2027-02-01 00:00:00+00	\N	\N	\N	\N	27	28	1	f	done	\N	recorded_host	\N	\\x016f757464617465642e31	\\x0165	\N	{:key=outdated.1,:build=4817aee61ec7}	\\x	\\x6f75746461746564	\\x20800000002f046e616d65530000000a6f757464617465642e3106656e746974795300000001650776657273696f6e5300000001310a6f757464617465642e31	\\x626f64792000ff	3217536771131096041	\N
33	2027-01-01 09:02:02.201141+00	2027-01-01 09:02:02.209213+00	2027-02-01 00:00:00+00	\N	\N	\N	\N	27	28	1	f	done	\N	recorded_host	\N	\\x016f757464617465642e33	\\x0165	\N	{:key=outdated.3,:build=4817aee61ec7}	\\x	\\x6f75746461746564	\\x20800000002f046e616d65530000000a6f757464617465642e3306656e746974795300000001650776657273696f6e5300000001330a6f757464617465642e33	\\x626f64792000ff	3217536771131096043	\N
34	2027-01-01 09:02:04.158684+00	2027-01-01 09:02:04.170296+00	2027-02-01 00:00:00+00	2027-01-01 09:02:04.066+00	\N	31	5	27	28	1	f	stale	\N	recorded_host	\N	\\x016f757464617465642e31	\\x0165	\N	{:key=outdated.1,:replays=31}	\\x	\\x6f75746461746564	\\x20800000002f046e616d65530000000a6f757464617465642e3106656e746974795300000001650776657273696f6e5300000001310a6f757464617465642e31	\\x626f64792000ff	5572236637917961216	\N
32	2027-01-01 09:02:02.172149+00	2027-01-01 09:02:02.177174+00	2027-02-01 00:00:00+00	\N	\N	\N	\N	27	28	1	f	done	\N	recorded_host	\N	\\x016f757464617465642e32	\\x0165	\N	{:key=outdated.2,:build=4817aee61ec7}	\\x	\\x6f75746461746564	\\x20800000002f046e616d65530000000a6f757464617465642e3206656e746974795300000001650776657273696f6e5300000001320a6f757464617465642e32	\\x626f64792000ff	3217536771131096042	t
36	2027-01-01 09:03:43.755692+00	2027-01-01 09:03:43.798273+00	2027-02-01 00:00:00+00	2027-01-01 09:03:43.659+00	\N	\N	\N	22	23	1	f	done	plain	recorded_host	\N	\\x016b6570742e6c617374	\\x016c617374	\N	{:key=kept.last,:build=4817aee61ec7}	\\x	\\x6b657074	\\x208000000040046e616d6553000000096b6570742e6c617374046b696e645300000005706c61696e06656e7469747953000000046c6173740776657273696f6e530000000131096b6570742e6c617374	\\x626f64792000ff	876809521116223849	\N
\.

COPY messaging.in_progress (consumer, key, fingerprint, token, until, effect, result, content_type, revision, was_unknown, called_key, began_at, backend, entity_key, committed_at, is_undecided) FROM stdin;
1	\\x017265616c2e6661696c6564	\\x230de0a590d86dea22ece399de271dcbff	3069917800553270189	2027-01-01 09:00:47.276985+00	failed	\N	\N	0	f	\N	2027-01-01 09:00:46.745359+00	\N	\N	2027-01-01 09:00:47.187442+00	f
1	\\x017265616c2e7265747279	\\x230de0a590d86dea22ece399de271dcbff	1387048971273680411	2027-01-01 09:00:48.177281+00	denied	\N	\N	0	f	\N	2027-01-01 09:00:47.525036+00	\N	\N	2027-01-01 09:00:48.078804+00	f
1	\\x017265616c2e636f6d706c657465	\\x230de0a590d86dea22ece399de271dcbff	3420072228559966269	2027-01-01 09:00:48.837824+00	unknown	\N	\N	0	f	\N	2027-01-01 09:00:48.266681+00	\N	\N	2027-01-01 09:00:48.789412+00	f
1	\\x017265616c2e696e636f6d706c657465	\\x230de0a590d86dea22ece399de271dcbff	1821579649708610059	2027-01-01 09:00:49.412913+00	unknown	\N	\N	0	f	\N	2027-01-01 09:00:48.964575+00	\N	\N	2027-01-01 09:00:49.381451+00	f
2	\\x017265616c5f616761696e2e6b696c6c6564	\\x230de0a590d86dea22ece399de271dcbff	527364665409039281	2027-01-01 09:00:50.139326+00	denied	\N	\N	0	f	\N	2027-01-01 09:00:49.52805+00	\N	\N	2027-01-01 09:00:50.075605+00	f
3	\\x016d61726b65642e31	\\x230de0a590d86dea22ece399de271dcbff	3347211754079063437	2027-01-01 09:10:58.3403+00	none	\N	\N	0	f	\N	2027-01-01 09:00:51.239475+00	4252	\\xff880e2c3def5df90779dd841ec2eff2df5c750ed39766c62fd5d3e1b303503db9	\N	f
3	\\xff880e2c3def5df90779dd841ec2eff2df5c750ed39766c62fd5d3e1b303503db9	\\x016d61726b65642e31	3347211754079063437	2027-01-01 09:10:58.3403+00	none	\N	\N	0	f	\N	\N	\N	\N	\N	f
4	\\x01756e6d61726b65642e31	\\x230de0a590d86dea22ece399de271dcbff	3835291063713638719	2027-01-01 09:10:59.667371+00	none	\N	\N	0	f	\N	2027-01-01 09:00:52.566127+00	4300	\\xff880e2c3def5df90779dd841ec2eff2df5c750ed39766c62fd5d3e1b303503db9	\N	f
4	\\xff880e2c3def5df90779dd841ec2eff2df5c750ed39766c62fd5d3e1b303503db9	\\x01756e6d61726b65642e31	3835291063713638719	2027-01-01 09:10:59.667371+00	none	\N	\N	0	f	\N	\N	\N	\N	\N	f
75	\\x01756e6b6e6f776e	\\x230d34627e3242f2ca21f540951cb53766	1253754805443048787	2027-01-01 09:13:18.827898+00	none	\N	\N	244	f	\N	\N	\N	\N	\N	f
77	\\x0163616c6c732e64656c697665726564	\\x230de0a590d86dea22ece399de271dcbff	3399917760688097173	2027-01-01 09:13:25.040953+00	none	\N	\N	0	f	\N	\N	\N	\N	\N	f
5	\\x01756e646563696465642e31	\\x230de0a590d86dea22ece399de271dcbff	2888073386096133941	2027-01-01 09:00:54.544797+00	unknown	\N	\N	0	f	\N	2027-01-01 09:00:53.588284+00	\N	\\xff880e2c3def5df90779dd841ec2eff2df5c750ed39766c62fd5d3e1b303503db9	2027-01-01 09:00:53.811002+00	t
77	\\xff17b2642d60b67e21088c7c160fb7eefd54ffa8fff6adfd724ff22e0bb2557579	\\x0163616c6c732e64656c697665726564	3399917760688097173	2027-01-01 09:13:25.040953+00	none	\N	\N	0	f	\N	\N	\N	\N	\N	f
6	\\x016661696c	\\x230ded7002b439e9ac845f22357d822bac	6221865402144386957	2027-01-01 09:00:56.528321+00	failed	\N	\N	0	f	\N	2027-01-01 09:00:55.824014+00	\N	\N	2027-01-01 09:00:56.379636+00	f
78	\\x016964656d706f74656e742e64656c697665726564	\\x230de0a590d86dea22ece399de271dcbff	4146526833323089757	2027-01-01 09:13:25.269724+00	none	\N	\N	0	f	\N	\N	\N	\N	\N	f
6	\\x016b696c6c	\\x230ded7002b439e9ac845f22357d822bac	7592156942039698291	2027-01-01 09:00:57.678336+00	unknown	\N	\N	0	f	\N	2027-01-01 09:00:56.856044+00	\N	\N	2027-01-01 09:00:57.627739+00	f
6	\\x0168616e67	\\x230ded7002b439e9ac845f22357d822bac	2114649226002286497	2028-01-01 09:00:57.942099+00	none	\N	\N	0	f	\N	2027-01-01 09:00:57.906432+00	4474	\N	\N	f
6	\\x016561726c79	\\x230ded7002b439e9ac845f22357d822bac	6495934804505598427	2028-01-01 09:00:58.708324+00	none	\N	\N	0	f	\N	2027-01-01 09:00:58.692024+00	4588	\N	\N	f
20	\\x016e65772d6b6579	\\x230de0a590d86dea22ece399de271dcbff	3241630064677733845	2027-01-01 09:11:45.318351+00	none	\N	\N	0	f	\\x0163616c6c65642e31	\N	\N	\N	\N	f
60	\\x016f7574736964652e68617070656e6564	\\x230de0a590d86dea22ece399de271dcbff	314537231232600531	2027-01-01 09:13:01.869288+00	none	\N	\N	0	f	\N	\N	\N	\N	\N	f
60	\\x016f7574736964652e6c6f7374	\\x230de0a590d86dea22ece399de271dcbff	1730664128326963239	2027-01-01 09:13:02.053256+00	none	\N	\N	0	f	\N	\N	\N	\N	\N	f
61	\\x01706572666f726d65642e31	\\x230de0a590d86dea22ece399de271dcbff	3627537541589575147	2027-01-01 09:02:59.262151+00	done	\\x706572666f726d6564	text/plain	0	f	\N	\N	\N	\N	\N	f
60	\\x016f7574736964652e6c6561736564	\\x230de0a590d86dea22ece399de271dcbff	710968436335657931	2027-01-01 09:13:02.344745+00	none	\N	\N	0	f	\N	\N	\N	\N	\N	f
78	\\xff17b2642d60b67e21088c7c160fb7eefd54ffa8fff6adfd724ff22e0bb2557579	\\x016964656d706f74656e742e64656c697665726564	4146526833323089757	2027-01-01 09:13:25.269724+00	none	\N	\N	0	f	\N	\N	\N	\N	\N	f
78	\\x016964656d706f74656e742e7061726b6564	\\x230de0a590d86dea22ece399de271dcbff	1725850529881432543	2027-01-01 09:13:29.086373+00	none	\N	\N	0	f	\N	\N	\N	\N	\N	f
62	\\x01657870697265642e31	\\x230de0a590d86dea22ece399de271dcbff	3473164286231760987	2027-01-01 09:03:00.595932+00	unknown	\N	\N	0	f	\N	\N	\N	\N	\N	f
77	\\x0163616c6c732e7061726b6564	\\x230de0a590d86dea22ece399de271dcbff	1813593740126449055	2027-01-01 09:13:29.091914+00	none	\N	\N	0	f	\N	\N	\N	\N	\N	f
78	\\xff6fce7f349521a12736bae57e0972c4284277f7c757346afe7bfc07ad7e8716e4	\\x016964656d706f74656e742e7061726b6564	1725850529881432543	2027-01-01 09:13:29.086373+00	none	\N	\N	0	f	\N	\N	\N	\N	\N	f
77	\\xff6fce7f349521a12736bae57e0972c4284277f7c757346afe7bfc07ad7e8716e4	\\x0163616c6c732e7061726b6564	1813593740126449055	2027-01-01 09:13:29.091914+00	none	\N	\N	0	f	\N	\N	\N	\N	\N	f
79	\\x0172657065617465642e756e6b6e6f776e	\\x230de0a590d86dea22ece399de271dcbff	2764825277574364547	2027-01-01 09:13:32.253036+00	none	\N	\N	0	t	\N	\N	\N	\N	\N	f
\.

COPY messaging.inbox (at, consumer, key, fingerprint) FROM stdin;
2027-01-01 09:00:46.598428+00	1	\\x017265616c2e646f6e65	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:02:09.483314+00	29	\\x01787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831	\\x
2027-01-01 09:02:09.680645+00	29	\\x03750e154db0ba5f2ab03552fe694e8a1c234b54467f44675708e74e8a26dc53a5	\\x
2027-01-01 09:02:09.877197+00	29	\\x0130463846414435422d443943422d343639462d413136352d373038363737323839353031	\\x
2027-01-01 09:00:55.584801+00	6	\\x01646f6e65	\\x230ded7002b439e9ac845f22357d822bac
2027-01-01 09:02:10.076636+00	29	\\x01ff00c331	\\x
2027-01-01 09:02:10.324057+00	29	\\x0120612c205c20c3a431	\\x
2027-01-01 09:03:43.755692+00	22	\\x016b6570742e6c617374	\\x230de0a590d86dea22ece399de271dcbffb5be3fb4
2027-01-01 09:01:00.014254+00	7	\\x01612e31	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:02:10.536376+00	29	\\x017368613235363a303031	\\x
2027-01-01 09:01:00.285249+00	7	\\x016e6f6e652e31	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:02:12.854581+00	33	\\x04000000046b2d31310000000473686f70	\\x230db326a120be9be4c781c6009e449974
2027-01-01 09:02:13.243796+00	33	\\x0400000003ff003100000005612c20625c	\\x230d802de0c6e882a958ce24c20a8dc8eb
2027-01-01 09:02:13.615078+00	33	\\x0580a3bcd15e215e0cdbb9d062895f2d4014d1396158f925f38e8613cfafe20174	\\x230d64bc66a83a0971ae8a2f1ca21e367f
2027-01-01 09:01:04.708028+00	10	\\x01747279696e672e31	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:02:13.951082+00	33	\\x040000000300003100000003000161	\\x230dc4676836c9e29e4736b65739d4672e
2027-01-01 09:01:09.069598+00	11	\\x01616c6f6e652e30	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:01:09.163228+00	11	\\x01616c6f6e652e31	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:01:09.2204+00	11	\\x01616c6f6e652e32	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:01:09.2204+00	11	\\x01616c6f6e652e33	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:01:09.260359+00	11	\\x01616c6f6e652e34	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:01:09.260359+00	11	\\x01616c6f6e652e35	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:01:09.260359+00	11	\\x01616c6f6e652e36	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:02:14.2042+00	33	\\x04000000647878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783100000093797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	\\x230d920fc913e360a856f3960da2d6a289
2027-01-01 09:01:09.301592+00	11	\\x01616c6f6e652e37	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:02:15.659688+00	31	\\x04000000046b2d31310000000473686f70	\\x7918cbc3684541dff2f5b20353569aaa23
2027-01-01 09:01:14.034265+00	12	\\x01626174636865642e30	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:01:14.081289+00	12	\\x01626174636865642e31	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:01:14.106517+00	12	\\x01626174636865642e32	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:01:14.106517+00	12	\\x01626174636865642e33	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:01:14.126473+00	12	\\x01626174636865642e34	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:01:14.126473+00	12	\\x01626174636865642e35	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:01:14.126473+00	12	\\x01626174636865642e36	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:01:19.108302+00	13	\\x017475726e732e30	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:01:19.186036+00	13	\\x017475726e732e31	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:01:19.244018+00	13	\\x017475726e732e32	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:01:19.244018+00	13	\\x017475726e732e33	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:01:19.290356+00	13	\\x017475726e732e34	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:01:19.290356+00	13	\\x017475726e732e35	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:01:19.290356+00	13	\\x017475726e732e36	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:01:35.594074+00	18	\\x017265706c616365642e31	\\x230d3def73f15b56a47bba6777da129db9
2027-01-01 09:01:45.927483+00	22	\\x016b6570742e756e706172746974696f6e6564	\\x230d8b5009f4a5a217040cb2bfac5998d4b5be3fb4
2027-01-01 09:01:46.036553+00	22	\\x016b6570742e62726965665f756e706172746974696f6e6564	\\x230d8b5009f4a5a217040cb2bfac5998d4b5c9f97e
2027-01-01 09:01:46.940069+00	22	\\x016b6570742e646f6e65	\\x230d8b5009f4a5a217040cb2bfac5998d4b5be3fb4
2027-01-01 09:01:47.07978+00	22	\\x016b6570742e7374616c65	\\x230d8b5009f4a5a217040cb2bfac5998d4b5be3fb4
2027-01-01 09:01:47.217202+00	22	\\x016b6570742e72657472696564	\\x230d8b5009f4a5a217040cb2bfac5998d4b5be3fb4
2027-01-01 09:01:47.296043+00	22	\\x016b6570742e70726976617465	\\x230d8b5009f4a5a217040cb2bfac5998d4b5cb0d6e
2027-01-01 09:01:47.365815+00	22	\\x016b6570742e6272696566	\\x230d8b5009f4a5a217040cb2bfac5998d4b5c9f97e
2027-01-01 09:01:47.449456+00	22	\\x016b6570742e657261736564	\\x230d8b5009f4a5a217040cb2bfac5998d4b5be3fb4
2027-01-01 09:01:49.03353+00	23	\\x0173656e6465722e73656e74	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:01:49.09672+00	23	\\x0173656e6465722e7761697473	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:01:51.176037+00	23	\\x01287265706c61792031206f6620686973746f727920313129	\\x
2027-01-01 09:01:52.404038+00	24	\\x017265706c617965642e30	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:01:52.520459+00	24	\\x017265706c617965642e31	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:01:52.62014+00	24	\\x017265706c617965642e32	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:01:52.652035+00	24	\\x017265706c617965642e33	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:01:52.69072+00	24	\\x017265706c617965642e34	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:01:52.724705+00	24	\\x017265706c617965642e35	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:01:54.010426+00	25	\\x0173746f707065642e30	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:01:54.386896+00	25	\\x0173746f707065642e31	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:01:54.740283+00	25	\\x0173746f707065642e32	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:01:55.176375+00	25	\\x0173746f707065642e33	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:01:55.644028+00	25	\\x0173746f707065642e34	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:01:56.09766+00	25	\\x0173746f707065642e35	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:01:58.836386+00	26	\\x0172656a65637465642e31	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:02:02.080012+00	27	\\x016f757464617465642e31	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:02:02.201141+00	27	\\x016f757464617465642e33	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:02:04.158684+00	27	\\x01287265706c61792035206f6620686973746f727920333129	\\x
2027-01-01 09:02:06.003611+00	30	\\x016b2d3131	\\x230d7cbe564bc08fc53e53f8f98e498cb7
2027-01-01 09:02:06.227434+00	30	\\x020f8fad5bd9cb469fa165708677289501	\\x230d56bbe2193b669e9d0d6a5aafb30f7a
2027-01-01 09:02:06.393253+00	30	\\x01787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831	\\x230db4457919f2c8b447236f65237f2a3a
2027-01-01 09:02:06.477354+00	30	\\x03750e154db0ba5f2ab03552fe694e8a1c234b54467f44675708e74e8a26dc53a5	\\x230da2ea73d16553ec18204e13020db498
2027-01-01 09:02:06.613145+00	30	\\x0130463846414435422d443943422d343639462d413136352d373038363737323839353031	\\x230d32243375aa795cabcb6ebb88a0068e
2027-01-01 09:02:06.725672+00	30	\\x01ff00c331	\\x230d1c3100b9152eaa6c395b0c5b0d58d2
2027-01-01 09:02:06.833348+00	30	\\x0120612c205c20c3a431	\\x230d80bac2f6cf3d7ffbfb4ed1ad1ec0b4
2027-01-01 09:02:06.936881+00	30	\\x017368613235363a303031	\\x230d73123c43650f47cde617ce3caafe8b
2027-01-01 09:02:07.163824+00	28	\\x016b2d3131	\\x7918cbc3684541dff2f5b20353569aaa23
2027-01-01 09:02:07.493831+00	28	\\x020f8fad5bd9cb469fa165708677289501	\\x7918cbc3684541dff2f5b20353569aaa23
2027-01-01 09:02:07.729286+00	28	\\x01787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831	\\x7918cbc3684541dff2f5b20353569aaa23
2027-01-01 09:02:07.883784+00	28	\\x03750e154db0ba5f2ab03552fe694e8a1c234b54467f44675708e74e8a26dc53a5	\\x7918cbc3684541dff2f5b20353569aaa23
2027-01-01 09:02:08.09857+00	28	\\x0130463846414435422d443943422d343639462d413136352d373038363737323839353031	\\x7918cbc3684541dff2f5b20353569aaa23
2027-01-01 09:02:08.335177+00	28	\\x01ff00c331	\\x7918cbc3684541dff2f5b20353569aaa23
2027-01-01 09:02:08.576175+00	28	\\x0120612c205c20c3a431	\\x7918cbc3684541dff2f5b20353569aaa23
2027-01-01 09:02:08.80814+00	28	\\x017368613235363a303031	\\x7918cbc3684541dff2f5b20353569aaa23
2027-01-01 09:02:09.072629+00	29	\\x016b2d3131	\\x
2027-01-01 09:02:09.305969+00	29	\\x020f8fad5bd9cb469fa165708677289501	\\x
2027-01-01 09:02:14.447423+00	33	\\x0550f950179927d898bdcfc7deb68901f2270f47a65cbb06987d354de7aa6a843b	\\x230d76bede2a1a77e723c0aed7df78ff42
2027-01-01 09:03:26.324054+00	80	\\x01666f726d65722e646f6e65	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:02:14.837618+00	33	\\x05e56802e5ae68b828d15336ada84d8dad3c900d7acfb62260e69bb281f2c58a99	\\x230db4288bcc6c849da3dd061172c31043
2027-01-01 09:02:15.095657+00	33	\\x05cd63f0a160c434810c1bd61b5fb88cd8c95a27520d8fcd2e89c66ae6c51cabfd	\\x230de06150aaa15d23c1356a70d8efae90
2027-01-01 09:02:15.281748+00	33	\\x05c11f1f51062ab13b69509f080df23292b704039184e519b20b1c68cf03f85037	\\x230d691bfd4a4581ca53cb4fbd8a961620
2027-01-01 09:02:15.352955+00	33	\\x050c73079fa62cd120a1f648c2c6861937edfc70432566ee47f61ba5f7ad6e0d9e	\\x230d2bfb145ce7f0c569231021627b88ae
2027-01-01 09:02:15.480454+00	33	\\x05343f297da9e884a42987a24f4945780d37c9b63e0d3a1bb59e3ccdc165ead73c	\\x230d488f90a7efdbff759e58a13166db4a
2027-01-01 09:02:16.160522+00	31	\\x0400000003ff003100000005612c20625c	\\x7918cbc3684541dff2f5b20353569aaa23
2027-01-01 09:02:16.319386+00	31	\\x0580a3bcd15e215e0cdbb9d062895f2d4014d1396158f925f38e8613cfafe20174	\\x7918cbc3684541dff2f5b20353569aaa23
2027-01-01 09:03:33.19803+00	81	\\x0166726565642e646f6e65	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:02:16.536941+00	31	\\x040000000300003100000003000161	\\x7918cbc3684541dff2f5b20353569aaa23
2027-01-01 09:02:16.707907+00	31	\\x04000000647878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783100000093797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	\\x7918cbc3684541dff2f5b20353569aaa23
2027-01-01 09:02:16.91125+00	31	\\x0550f950179927d898bdcfc7deb68901f2270f47a65cbb06987d354de7aa6a843b	\\x7918cbc3684541dff2f5b20353569aaa23
2027-01-01 09:02:17.105528+00	31	\\x05e56802e5ae68b828d15336ada84d8dad3c900d7acfb62260e69bb281f2c58a99	\\x7918cbc3684541dff2f5b20353569aaa23
2027-01-01 09:02:17.345313+00	31	\\x05cd63f0a160c434810c1bd61b5fb88cd8c95a27520d8fcd2e89c66ae6c51cabfd	\\x7918cbc3684541dff2f5b20353569aaa23
2027-01-01 09:02:17.52004+00	31	\\x05c11f1f51062ab13b69509f080df23292b704039184e519b20b1c68cf03f85037	\\x7918cbc3684541dff2f5b20353569aaa23
2027-01-01 09:02:17.66856+00	31	\\x050c73079fa62cd120a1f648c2c6861937edfc70432566ee47f61ba5f7ad6e0d9e	\\x7918cbc3684541dff2f5b20353569aaa23
2027-01-01 09:02:17.817065+00	31	\\x05343f297da9e884a42987a24f4945780d37c9b63e0d3a1bb59e3ccdc165ead73c	\\x7918cbc3684541dff2f5b20353569aaa23
2027-01-01 09:02:17.932194+00	32	\\x04000000046b2d31310000000473686f70	\\x
2027-01-01 09:02:18.261404+00	32	\\x0400000003ff003100000005612c20625c	\\x
2027-01-01 09:02:18.500411+00	32	\\x0580a3bcd15e215e0cdbb9d062895f2d4014d1396158f925f38e8613cfafe20174	\\x
2027-01-01 09:02:18.779047+00	32	\\x040000000300003100000003000161	\\x
2027-01-01 09:02:19.020247+00	32	\\x04000000647878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783100000093797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	\\x
2027-01-01 09:02:19.212421+00	32	\\x0550f950179927d898bdcfc7deb68901f2270f47a65cbb06987d354de7aa6a843b	\\x
2027-01-01 09:02:19.475352+00	32	\\x05e56802e5ae68b828d15336ada84d8dad3c900d7acfb62260e69bb281f2c58a99	\\x
2027-01-01 09:02:19.729265+00	32	\\x05cd63f0a160c434810c1bd61b5fb88cd8c95a27520d8fcd2e89c66ae6c51cabfd	\\x
2027-01-01 09:02:19.962341+00	32	\\x05c11f1f51062ab13b69509f080df23292b704039184e519b20b1c68cf03f85037	\\x
2027-01-01 09:02:20.078834+00	32	\\x050c73079fa62cd120a1f648c2c6861937edfc70432566ee47f61ba5f7ad6e0d9e	\\x
2027-01-01 09:02:20.175165+00	32	\\x05343f297da9e884a42987a24f4945780d37c9b63e0d3a1bb59e3ccdc165ead73c	\\x
2027-01-01 09:02:21.690779+00	34	\\x04000000052f73686f70000000046b2d3131	\\x230d9fcadab5049da680ff4ab51d47cbee
2027-01-01 09:02:22.132144+00	34	\\x05e4fb2f6e0fef9dd27a97666bcf6603ccda38bcc3f075cb0898b99d062328061b	\\x230d8d2b632b0544c9617f33932a07ee15
2027-01-01 09:02:22.429326+00	34	\\x05306f55f3bf509562055159dc8cc03a7bbedbe12d95e59baeacf6c910a2061cc6	\\x230d64d8fb2b7e530895b5d7dde314112d
2027-01-01 09:02:22.793858+00	36	\\x04000000052f73686f70000000046b2d3131	\\x7918cbc3684541dff2f5b20353569aaa23
2027-01-01 09:02:23.27138+00	36	\\x05e4fb2f6e0fef9dd27a97666bcf6603ccda38bcc3f075cb0898b99d062328061b	\\x7918cbc3684541dff2f5b20353569aaa23
2027-01-01 09:02:23.55501+00	36	\\x05306f55f3bf509562055159dc8cc03a7bbedbe12d95e59baeacf6c910a2061cc6	\\x7918cbc3684541dff2f5b20353569aaa23
2027-01-01 09:02:23.876027+00	35	\\x04000000052f73686f70000000046b2d3131	\\x
2027-01-01 09:02:24.189748+00	35	\\x05e4fb2f6e0fef9dd27a97666bcf6603ccda38bcc3f075cb0898b99d062328061b	\\x
2027-01-01 09:02:24.45574+00	35	\\x05306f55f3bf509562055159dc8cc03a7bbedbe12d95e59baeacf6c910a2061cc6	\\x
2027-01-01 09:02:25.872134+00	37	\\x04000000046b2d31310000000473686f7000000020352e81287dcfdfd8ba494b592aec8e09f2078b1d01d16b450dcdf8d57a7b01ed	\\x230d352e81287dcfdfd8ba494b592aec8e
2027-01-01 09:02:26.373868+00	37	\\x0400000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878310000006f797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979000000204997c6b3b5082c28d75599fe9354bb48ada1dde788941a7728251ead9f043a70	\\x230d4997c6b3b5082c28d75599fe9354bb
2027-01-01 09:02:26.612287+00	37	\\x05145c0b55563a590f9657e7dbaa728cf82eb0001275200ff166122cd3a766162f	\\x230d457535f38ec403a7d6fee3245f75bf
2027-01-01 09:02:26.872635+00	37	\\x053bb6d4b8d1d7fdff60be2145649e6fa3ee48630b9d15df2af79c4140490dc6df	\\x230d6383fff8ddcb0405d413111fcb05c5
2027-01-01 09:02:27.168551+00	37	\\x0510767af4fd4229fc0f77c358084430d6607f7ab1461a63611f926b0a9eceef09	\\x230d7282382f3a58822ae2d1c5bbe0f210
2027-01-01 09:02:27.390964+00	39	\\x04000000046b2d31310000000473686f70000000209cb2a1a89ede7f8566d7988b9739b20aef52ec8c980b7c98d958f487b89e6f0c	\\x7918cbc3684541dff2f5b20353569aaa23
2027-01-01 09:02:27.928065+00	39	\\x0400000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878310000006f79797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797900000020a563db35bae374c08469bc93fcf3e30c97d5fc42bec271e1efc02bafdcabce52	\\x7918cbc3684541dff2f5b20353569aaa23
2027-01-01 09:02:28.220294+00	39	\\x052287c46e6cef5afad651e5121be9b76fb89a5cfe9199b7cc425edf3973636d59	\\x7918cbc3684541dff2f5b20353569aaa23
2027-01-01 09:02:28.512253+00	39	\\x0549d86237cead3174a1a35e4dc5ec81b44e4295329da6d509be7f8c4a5c47185c	\\x7918cbc3684541dff2f5b20353569aaa23
2027-01-01 09:02:28.748908+00	39	\\x0545a275c606c25f97d7407cc20c80d2efbb569929e6c5e4a5217f0cac4dcccc14	\\x7918cbc3684541dff2f5b20353569aaa23
2027-01-01 09:02:28.992184+00	38	\\x04000000046b2d31310000000473686f7000000020e8484e49abf31b6621d38b846cf551e5f82d1397c2637ac8d6f51ab3eb517879	\\x
2027-01-01 09:02:29.338796+00	38	\\x0400000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878310000006f797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979000000204b0ef9ef76bc48abf971bfd436335ad04a646b13fecbbe9e38d96c25610d7b1d	\\x
2027-01-01 09:02:29.652862+00	38	\\x05a49df62fd134e7d69b3e1246fc36ba3b92f5f7a5cd64786a7012c0339d9fe7bb	\\x
2027-01-01 09:02:29.861652+00	38	\\x051918f64e9181db2d0aa8529a1797c1d4150735cc95cd4f2b92588068ad99050d	\\x
2027-01-01 09:02:30.11357+00	38	\\x055bf315e37f1f634d3a727b824f53ae5429496c834b41d4a99be0f667bc64db7a	\\x
2027-01-01 09:02:31.420032+00	40	\\x06c68ee8543da2c19d0bde3e3e2813b6f6c15405a34e83c14a60247ce76e2be857	\\x230dc68ee8543da2c19d0bde3e3e2813b6
2027-01-01 09:02:31.772134+00	41	\\x0609c85a9dbea37c918d0e212bc24571f437e3f7ef43cb35206d2e8e99aa94b054	\\x7918cbc3684541dff2f5b20353569aaa23
2027-01-01 09:02:32.313714+00	42	\\x062112d2eed2831a1594c22df386ad818286b25444a1e8d8bcc5c36074e64a1fb5	\\x
2027-01-01 09:02:33.652014+00	45	\\x016b2d3131	\\x230dfb85d56c9fb79913e91e28a1746de8
2027-01-01 09:02:33.929758+00	45	\\x06e16d89043846d26ac1d0fb097a7130a7343d1e45fd3bc198df5e8b03c2a7e94c	\\x230de16d89043846d26ac1d0fb097a7130
2027-01-01 09:02:34.259423+00	43	\\x016b2d3131	\\x7918cbc3684541dff2f5b20353569aaa23
2027-01-01 09:02:34.715822+00	43	\\x06eaca3a11a0262c627b49e9d12d09c363737161e86fefe53c7f9291e4003d412c	\\x7918cbc3684541dff2f5b20353569aaa23
2027-01-01 09:02:35.130935+00	44	\\x016b2d3131	\\x
2027-01-01 09:02:35.446658+00	44	\\x06c0a8356af517cb9282ca52e4dcb1f6a1768a10d14df85bf2d1ae5f48a1a89000	\\x
2027-01-01 09:02:36.391279+00	46	\\x017374617465732e646f6e65	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:02:45.869593+00	53	\\x016b6565705f31642e646f6e65	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:02:46.068778+00	52	\\x016b6565705f3330642e646f6e65	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:02:46.273412+00	51	\\x016b6565705f666f72657665722e646f6e65	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:02:47.794374+00	55	\\x01646561642e646f6e65	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:02:48.444076+00	54	\\x01646561645f6f776e2e646f6e65	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:02:50.111504+00	56	\\x0172656e616d65642e646f6e65	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:02:51.802475+00	56	\\x0172656e616d65642e6c61746572	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:02:51.963798+00	57	\\x016c6566742e646f6e65	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:02:52.550074+00	57	\\x0172696768742e646f6e65	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:02:58.722784+00	60	\\x016f7574736964652e646f6e65	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:03:01.332227+00	63	\\x0176657273696f6e732e35	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:03:03.432012+00	67	\\x017061757365642e646f6e65	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:03:04.013552+00	66	\\x016f706572617465642e6d61726b6564	\\x
2027-01-01 09:03:04.411737+00	68	\\x016b2d31	\\x230ded7002b439e9ac845f22357d822bac
2027-01-01 09:03:04.420015+00	68	\\x020f8fad5bd9cb469fa16570867728950e	\\x230ded7002b439e9ac845f22357d822bac
2027-01-01 09:03:04.427555+00	68	\\x0385e62acd750c4eb56b7b6a1d66dca5bfaac5f062608a1a893410d0288936c09a	\\x230ded7002b439e9ac845f22357d822bac
2027-01-01 09:03:04.429845+00	68	\\x016772c3bc6e2c205c	\\x230ded7002b439e9ac845f22357d822bac
2027-01-01 09:03:05.048047+00	69	\\x0161736b65642e646f6e65	\\x230de0a590d86dea22ece399de271dcbff
2027-01-01 09:03:08.259256+00	71	\\x01726f757465642e7368617265642e646f6e65	\\x230de0a590d86dea22ece399de271dcbffb5f84470
2027-01-01 09:03:08.647876+00	71	\\x04000000036f776e0000000f726f757465642e6f776e2e646f6e65	\\x230de0a590d86dea22ece399de271dcbffb515af1a
\.

COPY messaging.lineage (is_only, id, since, system, timeline, port, database, database_name, relation, swept_at, pruned, misdated, misdated_at, is_mended, drop_after, drop_asked_at) FROM stdin;
t	8847301589607002255	2027-01-01 09:00:45.559937+00	7725754088203437942	1	16718	239456	recorded_site	239492	\N	0	\N	\N	t	\N	\N
\.

COPY messaging.migration (version, name, sha256, program, applied_at, applied_by) FROM stdin;
1	0001_tables	\\xf9086c3bc3f92f15533321b3a6810ae72ce4cd0b499c58fbea495cf4cb76a632	0.4.0	2027-01-01 09:00:42.38276+00	recorded_site
2	0002_entries	\\x8c672d7584998d6e1379c4d345afb9c91fc27061ef8c02209edef56314119186	0.4.0	2027-01-01 09:00:42.412973+00	recorded_site
3	0003_revisions	\\x6e9d0a4cb542ee2aba35bdd8dbafb48f6d26ea085b7ba5a96cc4ee8e0b9ae559	0.4.0	2027-01-01 09:00:42.424985+00	recorded_site
4	0004_outbox	\\xca29c1d20c50d1086b9767c31e265072b8e4f4365d2ca9b630ae57442814bd35	0.4.0	2027-01-01 09:00:42.446767+00	recorded_site
5	0005_routes	\\x37b29bbd416bb6b559f56d6879ced536bfef8e30a83cc46442dbc5d1cc76d7f8	0.4.0	2027-01-01 09:00:42.46746+00	recorded_site
6	0006_attempts	\\xe179b24554ca547b03eb00abe7d7eb7b001af171d19315c0cc72008d59e312bd	0.4.0	2027-01-01 09:00:42.470194+00	recorded_site
7	0007_facts	\\x9f7b01181205b25b7329ed1a25038fc0ce5a92e82f166539d3c1709ba4729136	0.4.0	2027-01-01 09:00:42.524147+00	recorded_site
8	0008_real_commits	\\x4f0249992ecab5430084a3c3f553bec6beebc88c012190d600ba4010034254e5	0.4.0	2027-01-01 09:00:42.546542+00	recorded_site
9	0009_scheduling	\\x8425cd53e18d7f997b8cdfed312561cead700ac4c44e8756df94871012353031	0.4.0	2027-01-01 09:00:42.627085+00	recorded_site
10	0010_timeouts	\\xa71d3b20d3d0ff629f539b074e18b743976d85be66d3bf49895ba1aa78e07fa3	0.4.0	2027-01-01 09:00:42.631478+00	recorded_site
11	0011_history	\\x3e110980f7df220b0c25d86163926619eb3e2ea7f442159b254114e2bebd7260	0.4.0	2027-01-01 09:00:42.7009+00	recorded_site
12	0012_history_counts	\\x652128fc072d95a2843cccbd6315443a5bb4c6cc3aa86772221b4e24ebf8ab1c	0.4.0	2027-01-01 09:00:42.715628+00	recorded_site
13	0013_lineage	\\x867998e92ecbd07f19f299e880eb494f23fc446c87273ce3fffa2e8ce44a5778	0.4.0	2027-01-01 09:00:42.79521+00	recorded_site
14	0014_links	\\xa01f8830ae3177317e63d732d58e411410d277c76bf4578d130280925c8711c4	0.4.0	2027-01-01 09:00:42.880203+00	recorded_site
15	0015_floors	\\x7c65c1d7a1b7d305bff13ac6c0c6dc7bae7cafaf84be239d15060acedb2e587b	0.4.0	2027-01-01 09:00:42.891395+00	recorded_site
16	0016_schedules	\\xe3aca09a8ff3b806a072ab95478dad5172c419a36eafa16d5c5c299f4324b24f	0.4.0	2027-01-01 09:00:42.904949+00	recorded_site
0	functions and views	\\xf2c4e827d083070de3d90b2a1196e4a16d8b49ca40504dd3df43b527b61059d3	0.4.0	2027-01-01 09:00:43.852333+00	recorded_site
\.

COPY messaging.order_lock (hash) FROM stdin;
\.

COPY messaging.original_queue (consumer, entry, cluster, places, vhost, queue) FROM stdin;
\.

COPY messaging.outbox (id, broker, next_at, attempts, created_at, order_key, exchange, routing_key, properties, body, parked, error, is_answer, correlation_id, writer, history, cause_terms) FROM stdin;
6	default	2027-01-01 09:03:06.725754+00	2	2027-01-01 09:02:52.15779+00	\N	left_letters	\N	\N	\N	212	404 NOT_FOUND - no exchange 'left_letters' in vhost 'recorded_site'	f	\N	\N	\N	\N
5	default	2027-01-01 09:03:08.564741+00	3	2027-01-01 09:02:50.303746+00	\N	renamed_letters	fixed	\N	\N	210	404 NOT_FOUND - no exchange 'renamed_letters' in vhost 'recorded_site'	f	\N	\N	\N	\N
7	default	2027-01-01 09:03:06.972828+00	2	2027-01-01 09:02:52.732937+00	\N	right_letters	\N	\N	\N	214	404 NOT_FOUND - no exchange 'right_letters' in vhost 'recorded_site'	f	\N	\N	\N	\N
4	default	2027-01-01 09:03:12.914416+00	4	2027-01-01 09:02:48.664204+00	\N	dead_own_letters	\N	\N	\N	208	404 NOT_FOUND - no exchange 'dead_own_letters' in vhost 'recorded_site'	f	\N	\N	\N	\N
3	default	2027-01-01 09:03:13.226787+00	4	2027-01-01 09:02:48.03833+00	\N	dead_letters	fixed	\N	\N	206	404 NOT_FOUND - no exchange 'dead_letters' in vhost 'recorded_site'	f	\N	\N	\N	\N
2	default	2027-01-01 09:03:22.184096+00	5	2027-01-01 09:01:49.099547+00	\N	follow_ups	next	{"headers": {"inboxd-key": "sender.waits", "inboxd-about": "order=fc587df42342092931d621af1f742a76", "inboxd-cause": "6a9804dfd1af8122", "inboxd-resend": "aEhUOYWZuIgLPfDTuz1irb 1", "inboxd-consumer": "sender"}, "message_id": "74a17ae9-a16e-8682-837e-803b4cb29f27", "delivery_mode": 2}	\\x73656e6465722e7761697473	\N	404 NOT_FOUND - no exchange 'follow_ups' in vhost 'recorded_site'	f	\N	\N	12	{order=6f6f045e97b880ea3dde885e1ad63b23}
8	default	2027-01-01 09:03:06.056612+00	1	2027-01-01 09:03:05.057667+00	\N		answers	{"headers": {"inboxd-key": "asked.done", "inboxd-consumer": "asked"}, "message_id": "c2917672-e63f-87a8-8d4d-a15d519d3135", "content_type": "text/x-name", "delivery_mode": 2}	\\x61736b65642e646f6e65	\N	refused: a queue is full, or has failed	t	\\x61736b65642e646f6e65	\N	\N	\N
11	default	2027-01-01 09:08:05.971695+00	0	2027-01-01 09:03:05.204852+00	e	events	key.2	{"headers": {"number": 2}, "message_id": "sent-2", "delivery_mode": 2}	\\x00ff32	\N		f	\N	24470	\N	\N
12	default	2027-01-01 09:08:05.971695+00	0	2027-01-01 09:03:05.208868+00	e	events	key.3	{"headers": {"number": 3}, "message_id": "sent-3", "delivery_mode": 2}	\\x00ff33	\N		f	\N	24471	\N	\N
9	default	2027-01-01 09:03:06.999658+00	1	2027-01-01 09:03:05.193373+00	\N	events	key.0	{"headers": {"number": 0}, "message_id": "sent-0", "delivery_mode": 2}	\\x00ff30	\N	404 NOT_FOUND - no exchange 'events' in vhost 'recorded_site'	f	\N	\N	\N	\N
10	default	2027-01-01 09:03:07.140884+00	1	2027-01-01 09:03:05.201639+00	e	events	key.1	{"headers": {"number": 1}, "message_id": "sent-1", "delivery_mode": 2}	\\x00ff31	\N	404 NOT_FOUND - no exchange 'events' in vhost 'recorded_site'	f	\N	24469	\N	\N
13	default	2027-01-01 09:03:42.954267+00	0	2027-01-01 09:03:42.954267+00	\N	delivered	late	{"headers": {"inboxd-key": "late", "inboxd-consumer": "sender"}, "message_id": "22949e25-ee0e-4fcb-a9a0-f2c02c5a8666", "delivery_mode": 2}	\\x	\N		f	\N	\N	35	\N
\.

COPY messaging.outbox_delayed (id, broker, due_at, order_key, exchange, routing_key, properties, body, name, history, held_due_at, cause_terms) FROM stdin;
2	default	2027-01-01 10:01:27.445907+00	o	reminders	due	{"type": "reminder", "headers": {"number": 1, "inboxd-entity": "timeout-without-entity"}, "message_id": "0a3fa377-2bba-4046-add3-9857c0321723", "delivery_mode": 2}	\\x00ff	due	\N	\N	\N
4	default	2027-01-01 10:01:27.452973+00	o	reminders	cancelled	{"type": "reminder", "headers": {"number": 1, "inboxd-entity": "timeout-without-entity"}, "message_id": "3f55ba14-8a4f-4a4d-9b00-781e17135f23", "delivery_mode": 2}	\\x00ff	cancelled	\N	\N	\N
6	default	2027-01-01 10:01:27.461111+00	o	reminders	moved	{"type": "reminder", "headers": {"number": 1, "inboxd-entity": "timeout-without-entity"}, "message_id": "3fa71224-03e1-435a-8739-df3062d7c467", "delivery_mode": 2}	\\x00ff	moved	\N	\N	\N
8	default	2027-01-31 09:01:27.477083+00	o	reminders	far	{"type": "reminder", "headers": {"number": 1, "inboxd-entity": "timeout-without-entity"}, "message_id": "7fd7fb25-bb64-410e-bf45-081d42232ea5", "delivery_mode": 2}	\\x00ff	far	\N	\N	\N
12	default	2027-01-01 10:01:49.106211+00	\N	follow_ups	late	{"headers": {"inboxd-key": "sender.waits", "inboxd-about": "order=fc587df42342092931d621af1f742a76", "inboxd-cause": "6a9804dfd1af8122", "inboxd-entity": "timeout-without-entity", "inboxd-resend": "aEhUOYWZuIgLPfDTuz1irb 1", "inboxd-consumer": "sender"}, "message_id": "9091664e-2f7a-4ba7-a004-0a101e9f4502", "delivery_mode": 2}	\\x73656e6465722e7761697473	sender.waits	13	\N	{order=6f6f045e97b880ea3dde885e1ad63b23}
13	default	2027-01-01 10:03:41.354195+00	later	later	key	{"message_id": "1 hour", "delivery_mode": 2}	\\x00ff	\N	\N	\N	\N
14	default	2027-01-01 10:33:41.365276+00	later	later	key	{"message_id": "90 minutes", "delivery_mode": 2}	\\x00ff	\N	\N	\N	\N
15	default	2027-01-31 09:03:41.372682+00	\N	later	key	{"message_id": "30 days", "delivery_mode": 2}	\\x00ff	\N	\N	\N	\N
\.

COPY messaging.outbox_lease (broker, token, until) FROM stdin;
\.

COPY messaging.parked (id, consumer, state, reason, detail, sqlstate, attempts, crashes, losses, unanswered, next_at, token, run_token, parked_at, changed_at, key, fingerprint, queue, exchange, routing_key, redelivered, properties, body, body_size, entity, place, original, entry, revision, was_unknown, route, last_attempts, rules, not_before, is_released, is_replaced, lane, last_outcome, runs_alone, group_name, debounce_until, version, terms, replay, replay_of, original_key, uid, replaced_by, replaces, is_unread, stands_alone) FROM stdin;
1	1	failed	rejected	work was committed, first at 2027-01-01T09:00:47Z; the program exited with code 1 (it wrote nothing to standard error)		1	0	0	0	\N	2	\N	2027-01-01 09:00:47.36747+00	2027-01-01 09:00:47.367569+00	\\x017265616c2e6661696c6564	\\x230de0a590d86dea22ece399de271dcbff	real	\\x	\\x7265616c	f	\\x208000000024046e616d65530000000b7265616c2e6661696c6564056661756c7453000000046661696c0b7265616c2e6661696c6564	\\x626f64792000ff	7	\N	1	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:00:47Z", "host": "recorded_host", "build": null, "error": null, "detail": "work was committed, first at 2027-01-01T09:00:47Z; the program exited with code 1 (it wrote nothing to standard error)", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	1	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	6869668017238645760	\N	0	f	f
2	1	waiting	retry	work was committed, first at 2027-01-01T09:00:48Z; the program exited with code 75 (it wrote nothing to standard error)		1	0	0	0	2027-01-01 10:00:48.189473+00	4	\N	2027-01-01 09:00:48.189732+00	2027-01-01 09:00:48.189744+00	\\x017265616c2e7265747279	\\x230de0a590d86dea22ece399de271dcbff	real	\\x	\\x7265616c	f	\\x208000000024046e616d65530000000a7265616c2e7265747279056661756c74530000000572657472790a7265616c2e7265747279	\\x626f64792000ff	7	\N	3	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:00:48Z", "host": "recorded_host", "build": null, "error": null, "detail": "work was committed, first at 2027-01-01T09:00:48Z; the program exited with code 75 (it wrote nothing to standard error)", "output": null, "reason": "retry", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	1	\N	f	f	retry	failed	f	\N	\N	\N	\N	\N	\N	\N	1353362346869218304	\N	0	f	f
3	1	unresolved	interrupted	work was committed, first at 2027-01-01T09:00:48Z; the program was ended by signal 9 (SIGKILL)		1	0	0	0	\N	6	\N	2027-01-01 09:00:48.849763+00	2027-01-01 09:00:48.849777+00	\\x017265616c2e636f6d706c657465	\\x230de0a590d86dea22ece399de271dcbff	real	\\x	\\x7265616c	f	\\x208000000026046e616d65530000000d7265616c2e636f6d706c657465056661756c7453000000046b696c6c0d7265616c2e636f6d706c657465	\\x626f64792000ff	7	\N	5	\N	\N	\N	t	\N	[{"at": "2027-01-01T09:00:48Z", "host": "recorded_host", "build": null, "error": null, "detail": "work was committed, first at 2027-01-01T09:00:48Z; the program was ended by signal 9 (SIGKILL)", "output": null, "reason": "interrupted", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	1	\N	f	f	retry	failed	f	\N	\N	\N	\N	\N	\N	\N	431647688813677760	\N	0	f	f
4	1	unresolved	interrupted	work was committed, first at 2027-01-01T09:00:49Z; the program was ended by signal 9 (SIGKILL)		1	0	0	0	\N	8	\N	2027-01-01 09:00:49.430038+00	2027-01-01 09:00:49.430054+00	\\x017265616c2e696e636f6d706c657465	\\x230de0a590d86dea22ece399de271dcbff	real	\\x	\\x7265616c	f	\\x208000000028046e616d65530000000f7265616c2e696e636f6d706c657465056661756c7453000000046b696c6c0f7265616c2e696e636f6d706c657465	\\x626f64792000ff	7	\N	7	\N	\N	\N	t	\N	[{"at": "2027-01-01T09:00:49Z", "host": "recorded_host", "build": null, "error": null, "detail": "work was committed, first at 2027-01-01T09:00:49Z; the program was ended by signal 9 (SIGKILL)", "output": null, "reason": "interrupted", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	1	\N	f	f	retry	failed	f	\N	\N	\N	\N	\N	\N	\N	2420249930004293120	\N	0	f	f
5	2	waiting	retry	work was committed, first at 2027-01-01T09:00:50Z; the program was ended by signal 9 (SIGKILL)		1	0	0	0	2027-01-01 10:00:50.207032+00	10	\N	2027-01-01 09:00:50.224638+00	2027-01-01 09:00:50.224736+00	\\x017265616c5f616761696e2e6b696c6c6564	\\x230de0a590d86dea22ece399de271dcbff	real_again	\\x	\\x7265616c5f616761696e	f	\\x20800000002a046e616d6553000000117265616c5f616761696e2e6b696c6c6564056661756c7453000000046b696c6c117265616c5f616761696e2e6b696c6c6564	\\x626f64792000ff	7	\N	9	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:00:50Z", "host": "recorded_host", "build": null, "error": null, "detail": "work was committed, first at 2027-01-01T09:00:50Z; the program was ended by signal 9 (SIGKILL)", "output": null, "reason": "retry", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	2	\N	f	f	retry	failed	f	\N	\N	\N	\N	\N	\N	\N	561131971806151360	\N	0	f	f
123	29	failed	rejected	9Y-NpZJhXbDo6sQjwcYocbGpT0nYI5W9zkKJ5rnpiXY		1	0	0	0	\N	314	\N	2027-01-01 09:02:09.577836+00	2027-01-01 09:02:09.577852+00	\\x01787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832	\\x	single_none	\\x	\\x73696e676c655f6e6f6e65	f	\\x20800000013f046e616d65530000001173696e676c655f6e6f6e652e3235352e32056661756c74530000000672656a656374016153000000ff78787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783206616d6f756e745300000001311173696e676c655f6e6f6e652e3235352e32	\\x73696e676c655f6e6f6e652e3235352e32	17	\N	313	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:09Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "9Y-NpZJhXbDo6sQjwcYocbGpT0nYI5W9zkKJ5rnpiXY", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	30	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	6554222248445698048	\N	0	f	f
7	7	waiting	group	it waits for the turn of its group		0	0	0	0	2027-01-01 09:01:00.108805+00	15	\N	2027-01-01 09:01:00.109043+00	2027-01-01 09:01:00.109055+00	\\x01612e32	\\x230de0a590d86dea22ece399de271dcbff	limited	\\x	\\x6c696d69746564	f	\\x208000000019046e616d655300000003612e320567726f757053000000016103612e32	\\x626f64792000ff	7	\N	14	\N	\N	\N	f	\N	\N	6	\N	f	f	delayed	none	f	\\x0161	\N	\N	\N	\N	\N	\N	5902356297642281984	\N	0	f	f
8	7	waiting	group	it waits for the turn of its group		0	0	0	0	2027-01-01 09:01:00.229954+00	17	\N	2027-01-01 09:01:00.230181+00	2027-01-01 09:01:00.230191+00	\\x01612e33	\\x230de0a590d86dea22ece399de271dcbff	limited	\\x	\\x6c696d69746564	f	\\x208000000019046e616d655300000003612e330567726f757053000000016103612e33	\\x626f64792000ff	7	\N	16	\N	\N	\N	f	\N	\N	6	\N	f	f	delayed	none	f	\\x0161	\N	\N	\N	\N	\N	\N	8683565897000095744	\N	0	f	f
124	29	failed	rejected	oQFRoV4h50yR8Shf79J033ZZpbpsWcM2m2OhdKcw8wg		1	0	0	0	\N	316	\N	2027-01-01 09:02:09.75314+00	2027-01-01 09:02:09.753147+00	\\x0378580951e6524c2575c8d0e1249213c9de20dce8accbb7e9040ad3918b405f5f	\\x	single_none	\\x	\\x73696e676c655f6e6f6e65	f	\\x208000000140046e616d65530000001173696e676c655f6e6f6e652e3235362e32056661756c74530000000672656a656374016153000001007878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783206616d6f756e745300000001311173696e676c655f6e6f6e652e3235362e32	\\x73696e676c655f6e6f6e652e3235362e32	17	\N	315	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:09Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "oQFRoV4h50yR8Shf79J033ZZpbpsWcM2m2OhdKcw8wg", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	30	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	8744629747077994496	\N	0	f	f
10	7	waiting	group	it waits for the turn of its group		0	0	0	0	2027-01-01 09:01:00.345866+00	22	\N	2027-01-01 09:01:00.346098+00	2027-01-01 09:01:00.346107+00	\\x016e6f6e652e32	\\x230de0a590d86dea22ece399de271dcbff	limited	\\x	\\x6c696d69746564	f	\\x208000000010046e616d6553000000066e6f6e652e32066e6f6e652e32	\\x626f64792000ff	7	\N	21	\N	\N	\N	f	\N	\N	6	\N	f	f	delayed	none	f	\\x	\N	\N	\N	\N	\N	\N	6609649643183843328	\N	0	f	f
11	7	waiting	group	it waits for the turn of its group		0	0	0	0	2027-01-01 09:01:00.381863+00	24	\N	2027-01-01 09:01:00.382027+00	2027-01-01 09:01:00.382033+00	\\x016e6f6e652e33	\\x230de0a590d86dea22ece399de271dcbff	limited	\\x	\\x6c696d69746564	f	\\x208000000010046e616d6553000000066e6f6e652e33066e6f6e652e33	\\x626f64792000ff	7	\N	23	\N	\N	\N	f	\N	\N	6	\N	f	f	delayed	none	f	\\x	\N	\N	\N	\N	\N	\N	4891723691671141376	\N	0	f	f
13	8	waiting	group	it waits for the turn of its group		0	0	0	0	2027-01-01 09:01:01.244597+00	29	\N	2027-01-01 09:01:01.244779+00	2027-01-01 09:01:01.244787+00	\\x01657175616c2e32	\\x230de0a590d86dea22ece399de271dcbff	equal	\\x	\\x657175616c	f	\\x208000000011046e616d655300000007657175616c2e3207657175616c2e32	\\x626f64792000ff	7	\N	28	\N	\N	\N	f	\N	\N	7	\N	f	f	delayed	none	f	\\x	\N	\N	\N	\N	\N	\N	7678576667050793984	\N	0	f	f
14	8	waiting	group	it waits for the turn of its group		0	0	0	0	2027-01-01 09:01:01.288686+00	31	\N	2027-01-01 09:01:01.288884+00	2027-01-01 09:01:01.288892+00	\\x01657175616c2e32	\\x230de0a590d86dea22ece399de271dcbfff98052348722a5de1bc46a52b587f0dd6fff5741fd8e2579fd5bc9d59b7c2f6c	equal	\\x	\\x657175616c	f	\\x208000000011046e616d655300000007657175616c2e3207657175616c2e32	\\x626f64792000ff	7	\N	30	\N	\N	\N	f	\N	\N	7	\N	f	f	delayed	none	f	\\x	\N	\N	\N	\N	\N	\N	3169249298187982336	\N	0	f	t
125	29	failed	rejected	9mxV5u9JBdy7k5VFzZH43DVlZ9NoQBvsqzt6LM1yT84		1	0	0	0	\N	318	\N	2027-01-01 09:02:09.958607+00	2027-01-01 09:02:09.958617+00	\\x0130463846414435422d443943422d343639462d413136352d373038363737323839353032	\\x	single_none	\\x	\\x73696e676c655f6e6f6e65	f	\\x20800000006b046e616d65530000001873696e676c655f6e6f6e652e75707065722d757569642e32056661756c74530000000672656a6563740161530000002430463846414435422d443943422d343639462d413136352d37303836373732383935303206616d6f756e745300000001311873696e676c655f6e6f6e652e75707065722d757569642e32	\\x73696e676c655f6e6f6e652e75707065722d757569642e32	24	\N	317	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:09Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "9mxV5u9JBdy7k5VFzZH43DVlZ9NoQBvsqzt6LM1yT84", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	30	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	6675463566896613376	\N	0	f	f
15	9	waiting	held_back	the program says busy		0	0	0	0	2027-01-01 09:01:02.234955+00	35	34	2027-01-01 09:01:02.128916+00	2027-01-01 09:01:02.241036+00	\\x0168656c642e31	\\x230de0a590d86dea22ece399de271dcbff	held	\\x	\\x68656c64	f	\\x20800000002d046e616d65530000000668656c642e310567726f7570530000000161076f7574636f6d655300000004627573790668656c642e31	\\x626f64792000ff	7	\N	32	\N	\N	0	f	\N	[{"at": "2027-01-01T09:01:02Z", "host": "recorded_host", "build": null, "error": null, "detail": "the program says busy", "output": null, "reason": "held_back", "attempt": 0, "version": null, "backtrace": null, "statement": null}]	8	\N	f	f	delayed	unanswered	f	\\x0161	\N	\N	\N	\N	\N	\N	8848157556654058496	\N	0	f	f
16	9	waiting	group	it waits for the turn of its group		0	0	0	0	2027-01-01 09:01:02.314508+00	37	\N	2027-01-01 09:01:02.31472+00	2027-01-01 09:01:02.314732+00	\\x0168656c642e32	\\x230de0a590d86dea22ece399de271dcbff	held	\\x	\\x68656c64	f	\\x20800000001c046e616d65530000000668656c642e320567726f75705300000001610668656c642e32	\\x626f64792000ff	7	\N	36	\N	\N	\N	f	\N	\N	8	\N	f	f	delayed	none	f	\\x0161	\N	\N	\N	\N	\N	\N	4478333446362657280	\N	0	f	f
126	29	failed	rejected	OWA9twAZD2vunTElyPxvypv7gDJJ7NG_ritpzYMC5cc		1	0	0	0	\N	320	\N	2027-01-01 09:02:10.171865+00	2027-01-01 09:02:10.171876+00	\\x01ff00c332	\\x	single_none	\\x	\\x73696e676c655f6e6f6e65	f	\\x208000000046046e616d65530000001373696e676c655f6e6f6e652e62797465732e32056661756c74530000000672656a65637401615300000004ff00c33206616d6f756e745300000001311373696e676c655f6e6f6e652e62797465732e32	\\x73696e676c655f6e6f6e652e62797465732e32	19	\N	319	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:10Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "OWA9twAZD2vunTElyPxvypv7gDJJ7NG_ritpzYMC5cc", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	30	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	4444671226690038784	\N	0	f	f
127	29	failed	rejected	Z9xrBBr9NOHTbBUS9vpft7scWimmM6c3orz-mv8Ggzc		1	0	0	0	\N	322	\N	2027-01-01 09:02:10.429243+00	2027-01-01 09:02:10.429255+00	\\x0120612c205c20c3a432	\\x	single_none	\\x	\\x73696e676c655f6e6f6e65	f	\\x20800000004d046e616d65530000001573696e676c655f6e6f6e652e657363617065642e32056661756c74530000000672656a6563740161530000000920612c205c20c3a43206616d6f756e745300000001311573696e676c655f6e6f6e652e657363617065642e32	\\x73696e676c655f6e6f6e652e657363617065642e32	21	\N	321	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:10Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "Z9xrBBr9NOHTbBUS9vpft7scWimmM6c3orz-mv8Ggzc", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	30	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	4486450187969487360	\N	0	f	f
128	29	failed	rejected	lDy0YRB1225cPNa52uC3lBZcrefGlaihv6ZwxcY5wH4		1	0	0	0	\N	324	\N	2027-01-01 09:02:10.683368+00	2027-01-01 09:02:10.683379+00	\\x017368613235363a303032	\\x	single_none	\\x	\\x73696e676c655f6e6f6e65	f	\\x208000000052046e616d65530000001973696e676c655f6e6f6e652e6c696b652d612d686173682e32056661756c74530000000672656a6563740161530000000a7368613235363a30303206616d6f756e745300000001311973696e676c655f6e6f6e652e6c696b652d612d686173682e32	\\x73696e676c655f6e6f6e652e6c696b652d612d686173682e32	25	\N	323	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:10Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "lDy0YRB1225cPNa52uC3lBZcrefGlaihv6ZwxcY5wH4", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	30	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	3055059727526328832	\N	0	f	f
137	31	failed	rejected	Ixcvy0bucAhF2T1UyCbj1UsbaohXK1LD_xjEjQJeUtc		1	0	0	0	\N	342	\N	2027-01-01 09:02:15.839034+00	2027-01-01 09:02:15.839158+00	\\x04000000046b2d31320000000473686f70	\\x7918cbc3684541dff2f5b20353569aaa23	list_fields	\\x	\\x6c6973745f6669656c6473	f	\\x208000000051046e616d6553000000136c6973745f6669656c64732e73686f72742e32056661756c74530000000672656a656374016153000000046b2d31320162530000000473686f7006616d6f756e74530000000131136c6973745f6669656c64732e73686f72742e32	\\x6c6973745f6669656c64732e73686f72742e32	19	\N	341	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:15Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "Ixcvy0bucAhF2T1UyCbj1UsbaohXK1LD_xjEjQJeUtc", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	32	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	1400804900078629120	\N	0	f	f
138	31	mismatch	mismatch	the key is known with other content		0	0	0	0	\N	344	\N	2027-01-01 09:02:16.04167+00	2027-01-01 09:02:16.041683+00	\\x04000000046b2d31310000000473686f70	\\x7918c4d7414c2ad2536de4391dc25d2c25	list_fields	\\x	\\x6c6973745f6669656c6473	f	\\x208000000041046e616d6553000000146c6973745f6669656c64732e6d69736d61746368016153000000046b2d31310162530000000473686f7006616d6f756e74530000000132146c6973745f6669656c64732e6d69736d61746368	\\x6c6973745f6669656c64732e73686f72742e31	19	\N	343	\N	\N	\N	f	\N	\N	32	\N	f	f	retry	none	f	\N	\N	\N	\N	\N	\N	\N	2282860637176243200	\N	0	f	f
139	31	failed	rejected	tTRChW8OW8d3cTmLWKux8XBlvQ_7plLdzkG9UpbNdDY		1	0	0	0	\N	346	\N	2027-01-01 09:02:16.241898+00	2027-01-01 09:02:16.24191+00	\\x0400000003ff003200000005612c20625c	\\x7918cbc3684541dff2f5b20353569aaa23	list_fields	\\x	\\x6c6973745f6669656c6473	f	\\x208000000051046e616d6553000000136c6973745f6669656c64732e62797465732e32056661756c74530000000672656a65637401615300000003ff003201625300000005612c20625c06616d6f756e74530000000131136c6973745f6669656c64732e62797465732e32	\\x6c6973745f6669656c64732e62797465732e32	19	\N	345	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:16Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "tTRChW8OW8d3cTmLWKux8XBlvQ_7plLdzkG9UpbNdDY", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	32	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	8418830111408161792	\N	0	f	f
146	32	failed	rejected	GphcPz7HvMYjpo-JhZSWIbGxQ9BpkoF6nx4M4E5EL5M		1	0	0	0	\N	360	\N	2027-01-01 09:02:18.133529+00	2027-01-01 09:02:18.133631+00	\\x04000000046b2d31320000000473686f70	\\x	list_none	\\x	\\x6c6973745f6e6f6e65	f	\\x20800000004f046e616d6553000000116c6973745f6e6f6e652e73686f72742e32056661756c74530000000672656a656374016153000000046b2d31320162530000000473686f7006616d6f756e74530000000131116c6973745f6e6f6e652e73686f72742e32	\\x6c6973745f6e6f6e652e73686f72742e32	17	\N	359	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:18Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "GphcPz7HvMYjpo-JhZSWIbGxQ9BpkoF6nx4M4E5EL5M", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	33	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	6450887989896591360	\N	0	f	f
27	11	waiting	retry	59D-4c02uEO0U2nK1BVNDzUXSw9mdNVwJpruRFUGL_4		1	0	0	0	2027-01-01 10:01:09.345701+00	81	80	2027-01-01 09:01:05.807349+00	2027-01-01 09:01:09.3464+00	\\x01616c6f6e652e39	\\x230de0a590d86dea22ece399de271dcbff	alone	\\x	\\x616c6f6e65	f	\\x20800000003f046e616d655300000007616c6f6e652e390567726f7570530000000139026174530000000a31373938373934303639056661756c745300000005726574727907616c6f6e652e39	\\x626f64792000ff	7	\N	63	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:01:09Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "59D-4c02uEO0U2nK1BVNDzUXSw9mdNVwJpruRFUGL_4", "output": null, "reason": "retry", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	10	2027-01-01 09:01:09+00	f	f	retry	failed	f	\N	\N	\N	\N	\N	\N	\N	8996929659284792320	\N	0	f	f
26	11	waiting	retry	QM-uiqb_jaT4eJAwODTG2Jpn1H_P4uu2nDp6NEAnr6E		1	0	0	0	2027-01-01 10:01:09.39671+00	83	82	2027-01-01 09:01:05.807314+00	2027-01-01 09:01:09.396887+00	\\x01616c6f6e652e38	\\x230de0a590d86dea22ece399de271dcbff	alone	\\x	\\x616c6f6e65	f	\\x20800000003f046e616d655300000007616c6f6e652e380567726f7570530000000138026174530000000a31373938373934303639056661756c745300000005726574727907616c6f6e652e38	\\x626f64792000ff	7	\N	61	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:01:09Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "QM-uiqb_jaT4eJAwODTG2Jpn1H_P4uu2nDp6NEAnr6E", "output": null, "reason": "retry", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	10	2027-01-01 09:01:09+00	f	f	retry	failed	t	\N	\N	\N	\N	\N	\N	\N	3833755582423751168	\N	0	f	f
203	49	waiting	retry	the handler gave no reason		1	0	0	0	2027-01-01 10:02:42.851336+00	476	\N	2027-01-01 09:02:42.863515+00	2027-01-01 09:02:42.863594+00	\N	\\x	unkeyed	\\x	\\x756e6b65796564	f	\\x208000000029046e616d65530000000f756e6b657965642e77616974696e67056661756c74530000000572657472790f756e6b657965642e77616974696e67	\\x626f64792000ff	7	\N	475	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:42Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "the handler gave no reason", "output": null, "reason": "retry", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	50	\N	f	f	retry	failed	f	\N	\N	\N	\N	\N	\N	\N	2848215654752720384	\N	0	f	f
129	33	failed	rejected	XQnfuvJ1MeECnuc7J5Xm2yBJECh2UtGE5vGypLu9sSc		1	0	0	0	\N	326	\N	2027-01-01 09:02:13.097054+00	2027-01-01 09:02:13.097147+00	\\x04000000046b2d31320000000473686f70	\\x230da9a62d0eb7ddf4d91afe940cf7e1f9	list_body	\\x	\\x6c6973745f626f6479	f	\\x20800000004f046e616d6553000000116c6973745f626f64792e73686f72742e32056661756c74530000000672656a656374016153000000046b2d31320162530000000473686f7006616d6f756e74530000000131116c6973745f626f64792e73686f72742e32	\\x6c6973745f626f64792e73686f72742e32	17	\N	325	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:13Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "XQnfuvJ1MeECnuc7J5Xm2yBJECh2UtGE5vGypLu9sSc", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	34	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	204716793602652608	\N	0	f	f
130	33	failed	rejected	5GHi9zvCOB2rzMOQjjyLT0V3WDrNygmbHneUpN0GagI		1	0	0	0	\N	328	\N	2027-01-01 09:02:13.427577+00	2027-01-01 09:02:13.427586+00	\\x0400000003ff003200000005612c20625c	\\x230d71aee3d6293c59ffa050c12c49825f	list_body	\\x	\\x6c6973745f626f6479	f	\\x20800000004f046e616d6553000000116c6973745f626f64792e62797465732e32056661756c74530000000672656a65637401615300000003ff003201625300000005612c20625c06616d6f756e74530000000131116c6973745f626f64792e62797465732e32	\\x6c6973745f626f64792e62797465732e32	17	\N	327	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:13Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "5GHi9zvCOB2rzMOQjjyLT0V3WDrNygmbHneUpN0GagI", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	34	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	8019796250761073664	\N	0	f	f
131	33	failed	rejected	XQLDhE73w_arWjnnLf-hM5OJFmC3ZJUTKPr84sJe6D8		1	0	0	0	\N	330	\N	2027-01-01 09:02:13.790086+00	2027-01-01 09:02:13.790092+00	\\x05a549f17e4cd427583f68132f5023ca185d2600bb97181b0005aca6dde9652f09	\\x230d59cc88e2724125dade30ebd16b756a	list_body	\\x	\\x6c6973745f626f6479	f	\\x2080000002a0046e616d6553000000106c6973745f626f64792e6c6f6e672e32056661756c74530000000672656a6563740161530000025978787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000017906616d6f756e74530000000131106c6973745f626f64792e6c6f6e672e32	\\x6c6973745f626f64792e6c6f6e672e32	16	\N	329	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:13Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "XQLDhE73w_arWjnnLf-hM5OJFmC3ZJUTKPr84sJe6D8", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	34	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	8564289681625540608	\N	0	f	f
28	11	waiting	retry	RdfydQ1K3ai794YnEp-cByn3JjhkLAkPXMp3pxOgW-8		1	0	0	0	2027-01-01 10:01:09.425574+00	85	84	2027-01-01 09:01:05.821626+00	2027-01-01 09:01:09.425714+00	\\x01616c6f6e652e3130	\\x230de0a590d86dea22ece399de271dcbff	alone	\\x	\\x616c6f6e65	f	\\x208000000041046e616d655300000008616c6f6e652e31300567726f757053000000023130026174530000000a31373938373934303639056661756c745300000005726574727908616c6f6e652e3130	\\x626f64792000ff	7	\N	65	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:01:09Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "RdfydQ1K3ai794YnEp-cByn3JjhkLAkPXMp3pxOgW-8", "output": null, "reason": "retry", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	10	2027-01-01 09:01:09+00	f	f	retry	failed	f	\N	\N	\N	\N	\N	\N	\N	2306013143643698688	\N	0	f	f
132	33	failed	rejected	jnUHBNIas8VgPXD9fPyzcsLEWxzAB5ljTR2Gv3icOtc		1	0	0	0	\N	332	\N	2027-01-01 09:02:14.076394+00	2027-01-01 09:02:14.076408+00	\\x040000000300003200000003000161	\\x230d5e09008b938e2039dc607ebcd652bc	list_body	\\x	\\x6c6973745f626f6479	f	\\x208000000054046e616d6553000000186c6973745f626f64792e6c696b652d6c656e677468732e32056661756c74530000000672656a656374016153000000030000320162530000000300016106616d6f756e74530000000131186c6973745f626f64792e6c696b652d6c656e677468732e32	\\x6c6973745f626f64792e6c696b652d6c656e677468732e32	24	\N	331	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:14Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "jnUHBNIas8VgPXD9fPyzcsLEWxzAB5ljTR2Gv3icOtc", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	34	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	7782269300550467584	\N	0	f	f
29	11	waiting	retry	Ggvzo6SFk4mAzmV9iiDwfB-mp0HUak4o6hzwYu7AXIM		1	0	0	0	2027-01-01 10:01:09.465829+00	87	86	2027-01-01 09:01:05.822159+00	2027-01-01 09:01:09.465968+00	\\x01616c6f6e652e3131	\\x230de0a590d86dea22ece399de271dcbff	alone	\\x	\\x616c6f6e65	f	\\x208000000041046e616d655300000008616c6f6e652e31310567726f757053000000023131026174530000000a31373938373934303639056661756c745300000005726574727908616c6f6e652e3131	\\x626f64792000ff	7	\N	67	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:01:09Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "Ggvzo6SFk4mAzmV9iiDwfB-mp0HUak4o6hzwYu7AXIM", "output": null, "reason": "retry", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	10	2027-01-01 09:01:09+00	f	f	retry	failed	f	\N	\N	\N	\N	\N	\N	\N	8113063078381346816	\N	0	f	f
30	11	waiting	retry	cUAubxPpkqve0fOW-ngWR_ftcwQxGHILeGDGfl0GueE		1	0	0	0	2027-01-01 10:01:09.496446+00	89	88	2027-01-01 09:01:05.822207+00	2027-01-01 09:01:09.496543+00	\\x01616c6f6e652e3132	\\x230de0a590d86dea22ece399de271dcbff	alone	\\x	\\x616c6f6e65	f	\\x208000000041046e616d655300000008616c6f6e652e31320567726f757053000000023132026174530000000a31373938373934303639056661756c745300000005726574727908616c6f6e652e3132	\\x626f64792000ff	7	\N	69	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:01:09Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "cUAubxPpkqve0fOW-ngWR_ftcwQxGHILeGDGfl0GueE", "output": null, "reason": "retry", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	10	2027-01-01 09:01:09+00	f	f	retry	failed	f	\N	\N	\N	\N	\N	\N	\N	1403476494787171840	\N	0	f	f
147	32	failed	rejected	JdzlP98h4ig0HUGhhtzOg_E6PovxZmKYPdEjNtj7hQw		1	0	0	0	\N	362	\N	2027-01-01 09:02:18.393495+00	2027-01-01 09:02:18.393506+00	\\x0400000003ff003200000005612c20625c	\\x	list_none	\\x	\\x6c6973745f6e6f6e65	f	\\x20800000004f046e616d6553000000116c6973745f6e6f6e652e62797465732e32056661756c74530000000672656a65637401615300000003ff003201625300000005612c20625c06616d6f756e74530000000131116c6973745f6e6f6e652e62797465732e32	\\x6c6973745f6e6f6e652e62797465732e32	17	\N	361	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:18Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "JdzlP98h4ig0HUGhhtzOg_E6PovxZmKYPdEjNtj7hQw", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	33	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	7889404954702555136	\N	0	f	f
31	11	waiting	retry	hr1czBKYIpvE1gc6VpWuusYCRlpS6cvpmkXM__FjtHc		1	0	0	0	2027-01-01 10:01:09.525576+00	91	90	2027-01-01 09:01:05.822244+00	2027-01-01 09:01:09.525702+00	\\x01616c6f6e652e3133	\\x230de0a590d86dea22ece399de271dcbff	alone	\\x	\\x616c6f6e65	f	\\x208000000041046e616d655300000008616c6f6e652e31330567726f757053000000023133026174530000000a31373938373934303639056661756c745300000005726574727908616c6f6e652e3133	\\x626f64792000ff	7	\N	71	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:01:09Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "hr1czBKYIpvE1gc6VpWuusYCRlpS6cvpmkXM__FjtHc", "output": null, "reason": "retry", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	10	2027-01-01 09:01:09+00	f	f	retry	failed	f	\N	\N	\N	\N	\N	\N	\N	2886169935252775424	\N	0	f	f
161	35	failed	rejected	hEX33cpGCwc5vEtkk4Gn1rELlU9pg8K44Yvu3bq5cro		1	0	0	0	\N	390	\N	2027-01-01 09:02:24.038576+00	2027-01-01 09:02:24.038645+00	\\x04000000052f73686f70000000046b2d3132	\\x	event_none	\\x	\\x6576656e745f6e6f6e65	f	\\x20800000005d046e616d6553000000126576656e745f6e6f6e652e73686f72742e32056661756c74530000000672656a6563740563652d696453000000046b2d31320963652d736f7572636553000000052f73686f7006616d6f756e74530000000131126576656e745f6e6f6e652e73686f72742e32	\\x6576656e745f6e6f6e652e73686f72742e32	18	\N	389	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:24Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "hEX33cpGCwc5vEtkk4Gn1rELlU9pg8K44Yvu3bq5cro", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	36	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	8894979395962487808	\N	0	f	f
199	47	failed	retry	H7fRgG_jgUZB5laCb9yxGC6TuUHuk4jiFMSZRp4gL9M		1	0	0	0	\N	468	\N	2027-01-01 09:02:40.145408+00	2027-01-01 09:02:40.145474+00	\\x0168617374792e7265747279	\\x230de0a590d86dea22ece399de271dcbff	hasty	\\x	\\x6861737479	f	\\x208000000025046e616d65530000000b68617374792e7265747279056661756c74530000000572657472790b68617374792e7265747279	\\x626f64792000ff	7	\N	467	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:40Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "H7fRgG_jgUZB5laCb9yxGC6TuUHuk4jiFMSZRp4gL9M", "output": null, "reason": "retry", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	48	\N	f	f	retry	failed	f	\N	\N	\N	\N	\N	\N	\N	7440639742327349248	\N	0	f	f
32	11	waiting	retry	bJpCQmjAmPnWjB5-ls99BRY6DaHYZw9WamgyXN96EP0		1	0	0	0	2027-01-01 10:01:09.555765+00	93	92	2027-01-01 09:01:05.822278+00	2027-01-01 09:01:09.555862+00	\\x01616c6f6e652e3134	\\x230de0a590d86dea22ece399de271dcbff	alone	\\x	\\x616c6f6e65	f	\\x208000000041046e616d655300000008616c6f6e652e31340567726f757053000000023134026174530000000a31373938373934303639056661756c745300000005726574727908616c6f6e652e3134	\\x626f64792000ff	7	\N	73	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:01:09Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "bJpCQmjAmPnWjB5-ls99BRY6DaHYZw9WamgyXN96EP0", "output": null, "reason": "retry", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	10	2027-01-01 09:01:09+00	f	f	retry	failed	f	\N	\N	\N	\N	\N	\N	\N	2166286481394344448	\N	0	f	f
133	33	failed	rejected	fbyHWDp5p0id78QR7qsfQqrpA8_41l9A-UwKGoqCcjM		1	0	0	0	\N	334	\N	2027-01-01 09:02:14.313008+00	2027-01-01 09:02:14.313014+00	\\x04000000647878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783200000093797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	\\x230d0366925357043e58e5eb79b05379aa	list_body	\\x	\\x6c6973745f626f6479	f	\\x20800000013c046e616d65530000000f6c6973745f626f64792e3234372e32056661756c74530000000672656a65637401615300000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320162530000009379797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e745300000001310f6c6973745f626f64792e3234372e32	\\x6c6973745f626f64792e3234372e32	15	\N	333	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:14Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "fbyHWDp5p0id78QR7qsfQqrpA8_41l9A-UwKGoqCcjM", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	34	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	8975704072915405824	\N	0	f	f
33	11	waiting	retry	Q26JcFkddcEBC9H6-O29w80Lgi31YSzEZmQRDZWCdQ8		1	0	0	0	2027-01-01 10:01:09.57186+00	95	94	2027-01-01 09:01:05.822309+00	2027-01-01 09:01:09.57205+00	\\x01616c6f6e652e3135	\\x230de0a590d86dea22ece399de271dcbff	alone	\\x	\\x616c6f6e65	f	\\x208000000041046e616d655300000008616c6f6e652e31350567726f757053000000023135026174530000000a31373938373934303639056661756c745300000005726574727908616c6f6e652e3135	\\x626f64792000ff	7	\N	75	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:01:09Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "Q26JcFkddcEBC9H6-O29w80Lgi31YSzEZmQRDZWCdQ8", "output": null, "reason": "retry", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	10	2027-01-01 09:01:09+00	f	f	retry	failed	f	\N	\N	\N	\N	\N	\N	\N	7135798369929607168	\N	0	f	f
154	34	failed	rejected	0VioAB5UX9C0UD6mZBXdVzwiVaADTaB-fVVVC80T3W4		1	0	0	0	\N	376	\N	2027-01-01 09:02:21.946657+00	2027-01-01 09:02:21.94677+00	\\x04000000052f73686f70000000046b2d3132	\\x230d065e63bddafe06d3275a65c4f40342	event_body	\\x	\\x6576656e745f626f6479	f	\\x20800000005d046e616d6553000000126576656e745f626f64792e73686f72742e32056661756c74530000000672656a6563740563652d696453000000046b2d31320963652d736f7572636553000000052f73686f7006616d6f756e74530000000131126576656e745f626f64792e73686f72742e32	\\x6576656e745f626f64792e73686f72742e32	18	\N	375	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:21Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "0VioAB5UX9C0UD6mZBXdVzwiVaADTaB-fVVVC80T3W4", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	35	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	1874684580172494592	\N	0	f	f
41	12	waiting	not_before	its time has not come		0	0	0	0	2027-01-01 09:01:14+00	111	\N	2027-01-01 09:01:10.643475+00	2027-01-01 09:01:10.643476+00	\\x01626174636865642e37	\\x230de0a590d86dea22ece399de271dcbff	batched	\\x	\\x62617463686564	f	\\x208000000031046e616d655300000009626174636865642e370567726f7570530000000137026174530000000a3137393837393430373409626174636865642e37	\\x626f64792000ff	7	\N	110	\N	\N	\N	f	\N	\N	11	2027-01-01 09:01:14+00	f	f	delayed	none	f	\N	\N	\N	\N	\N	\N	\N	1097580357452427904	\N	0	f	f
42	12	waiting	not_before	its time has not come		0	0	0	0	2027-01-01 09:01:14+00	113	\N	2027-01-01 09:01:10.643496+00	2027-01-01 09:01:10.643497+00	\\x01626174636865642e38	\\x230de0a590d86dea22ece399de271dcbff	batched	\\x	\\x62617463686564	f	\\x208000000040046e616d655300000009626174636865642e380567726f7570530000000138026174530000000a31373938373934303734056661756c74530000000468616e6709626174636865642e38	\\x626f64792000ff	7	\N	112	\N	\N	\N	f	\N	\N	11	2027-01-01 09:01:14+00	f	f	delayed	none	f	\N	\N	\N	\N	\N	\N	\N	3990188746460653056	\N	0	f	f
43	12	waiting	not_before	its time has not come		0	0	0	0	2027-01-01 09:01:14+00	115	\N	2027-01-01 09:01:10.643512+00	2027-01-01 09:01:10.643513+00	\\x01626174636865642e39	\\x230de0a590d86dea22ece399de271dcbff	batched	\\x	\\x62617463686564	f	\\x208000000040046e616d655300000009626174636865642e390567726f7570530000000139026174530000000a31373938373934303734056661756c74530000000468616e6709626174636865642e39	\\x626f64792000ff	7	\N	114	\N	\N	\N	f	\N	\N	11	2027-01-01 09:01:14+00	f	f	delayed	none	f	\N	\N	\N	\N	\N	\N	\N	5418895601053831168	\N	0	f	f
44	12	waiting	not_before	its time has not come		0	0	0	0	2027-01-01 09:01:14+00	117	\N	2027-01-01 09:01:10.645208+00	2027-01-01 09:01:10.645212+00	\\x01626174636865642e3130	\\x230de0a590d86dea22ece399de271dcbff	batched	\\x	\\x62617463686564	f	\\x208000000042046e616d65530000000a626174636865642e31300567726f757053000000023130026174530000000a31373938373934303734056661756c74530000000468616e670a626174636865642e3130	\\x626f64792000ff	7	\N	116	\N	\N	\N	f	\N	\N	11	2027-01-01 09:01:14+00	f	f	delayed	none	f	\N	\N	\N	\N	\N	\N	\N	7771822641929834496	\N	0	f	f
45	12	waiting	not_before	its time has not come		0	0	0	0	2027-01-01 09:01:14+00	119	\N	2027-01-01 09:01:10.645413+00	2027-01-01 09:01:10.645414+00	\\x01626174636865642e3131	\\x230de0a590d86dea22ece399de271dcbff	batched	\\x	\\x62617463686564	f	\\x208000000042046e616d65530000000a626174636865642e31310567726f757053000000023131026174530000000a31373938373934303734056661756c74530000000468616e670a626174636865642e3131	\\x626f64792000ff	7	\N	118	\N	\N	\N	f	\N	\N	11	2027-01-01 09:01:14+00	f	f	delayed	none	f	\N	\N	\N	\N	\N	\N	\N	7514184817341341696	\N	0	f	f
46	12	waiting	not_before	its time has not come		0	0	0	0	2027-01-01 09:01:14+00	121	\N	2027-01-01 09:01:10.645435+00	2027-01-01 09:01:10.645436+00	\\x01626174636865642e3132	\\x230de0a590d86dea22ece399de271dcbff	batched	\\x	\\x62617463686564	f	\\x208000000042046e616d65530000000a626174636865642e31320567726f757053000000023132026174530000000a31373938373934303734056661756c74530000000468616e670a626174636865642e3132	\\x626f64792000ff	7	\N	120	\N	\N	\N	f	\N	\N	11	2027-01-01 09:01:14+00	f	f	delayed	none	f	\N	\N	\N	\N	\N	\N	\N	5788200997763789824	\N	0	f	f
47	12	waiting	not_before	its time has not come		0	0	0	0	2027-01-01 09:01:14+00	123	\N	2027-01-01 09:01:10.645451+00	2027-01-01 09:01:10.645452+00	\\x01626174636865642e3133	\\x230de0a590d86dea22ece399de271dcbff	batched	\\x	\\x62617463686564	f	\\x208000000042046e616d65530000000a626174636865642e31330567726f757053000000023133026174530000000a31373938373934303734056661756c74530000000468616e670a626174636865642e3133	\\x626f64792000ff	7	\N	122	\N	\N	\N	f	\N	\N	11	2027-01-01 09:01:14+00	f	f	delayed	none	f	\N	\N	\N	\N	\N	\N	\N	7079633208152648704	\N	0	f	f
48	12	waiting	not_before	its time has not come		0	0	0	0	2027-01-01 09:01:14+00	125	\N	2027-01-01 09:01:10.645465+00	2027-01-01 09:01:10.645466+00	\\x01626174636865642e3134	\\x230de0a590d86dea22ece399de271dcbff	batched	\\x	\\x62617463686564	f	\\x208000000042046e616d65530000000a626174636865642e31340567726f757053000000023134026174530000000a31373938373934303734056661756c74530000000468616e670a626174636865642e3134	\\x626f64792000ff	7	\N	124	\N	\N	\N	f	\N	\N	11	2027-01-01 09:01:14+00	f	f	delayed	none	f	\N	\N	\N	\N	\N	\N	\N	4419697156527766016	\N	0	f	f
49	12	waiting	not_before	its time has not come		0	0	0	0	2027-01-01 09:01:14+00	127	\N	2027-01-01 09:01:10.645479+00	2027-01-01 09:01:10.64548+00	\\x01626174636865642e3135	\\x230de0a590d86dea22ece399de271dcbff	batched	\\x	\\x62617463686564	f	\\x208000000042046e616d65530000000a626174636865642e31350567726f757053000000023135026174530000000a31373938373934303734056661756c74530000000468616e670a626174636865642e3135	\\x626f64792000ff	7	\N	126	\N	\N	\N	f	\N	\N	11	2027-01-01 09:01:14+00	f	f	delayed	none	f	\N	\N	\N	\N	\N	\N	\N	6527865473968152576	\N	0	f	f
57	13	waiting	not_before	its time has not come		0	0	0	0	2027-01-01 09:01:19+00	145	\N	2027-01-01 09:01:15.278399+00	2027-01-01 09:01:15.278401+00	\\x017475726e732e37	\\x230de0a590d86dea22ece399de271dcbff	turns	\\x	\\x7475726e73	f	\\x20800000002f046e616d6553000000077475726e732e370567726f7570530000000137026174530000000a31373938373934303739077475726e732e37	\\x626f64792000ff	7	\N	144	\N	\N	\N	f	\N	\N	12	2027-01-01 09:01:19+00	f	f	delayed	none	f	\\x0137	\N	\N	\N	\N	\N	\N	3836396154444135424	\N	0	f	f
58	13	waiting	not_before	its time has not come		0	0	0	0	2027-01-01 09:01:19+00	147	\N	2027-01-01 09:01:15.278436+00	2027-01-01 09:01:15.278439+00	\\x017475726e732e38	\\x230de0a590d86dea22ece399de271dcbff	turns	\\x	\\x7475726e73	f	\\x20800000003e046e616d6553000000077475726e732e380567726f7570530000000138026174530000000a31373938373934303739056661756c74530000000468616e67077475726e732e38	\\x626f64792000ff	7	\N	146	\N	\N	\N	f	\N	\N	12	2027-01-01 09:01:19+00	f	f	delayed	none	f	\\x0138	\N	\N	\N	\N	\N	\N	4073695950960735232	\N	0	f	f
59	13	waiting	not_before	its time has not come		0	0	0	0	2027-01-01 09:01:19+00	149	\N	2027-01-01 09:01:15.278469+00	2027-01-01 09:01:15.278472+00	\\x017475726e732e39	\\x230de0a590d86dea22ece399de271dcbff	turns	\\x	\\x7475726e73	f	\\x20800000003e046e616d6553000000077475726e732e390567726f7570530000000139026174530000000a31373938373934303739056661756c74530000000468616e67077475726e732e39	\\x626f64792000ff	7	\N	148	\N	\N	\N	f	\N	\N	12	2027-01-01 09:01:19+00	f	f	delayed	none	f	\\x0139	\N	\N	\N	\N	\N	\N	5026662935933003776	\N	0	f	f
60	13	waiting	not_before	its time has not come		0	0	0	0	2027-01-01 09:01:19+00	151	\N	2027-01-01 09:01:15.278502+00	2027-01-01 09:01:15.278504+00	\\x017475726e732e3130	\\x230de0a590d86dea22ece399de271dcbff	turns	\\x	\\x7475726e73	f	\\x208000000040046e616d6553000000087475726e732e31300567726f757053000000023130026174530000000a31373938373934303739056661756c74530000000468616e67087475726e732e3130	\\x626f64792000ff	7	\N	150	\N	\N	\N	f	\N	\N	12	2027-01-01 09:01:19+00	f	f	delayed	none	f	\\x013130	\N	\N	\N	\N	\N	\N	3914249405474236928	\N	0	f	f
61	13	waiting	not_before	its time has not come		0	0	0	0	2027-01-01 09:01:19+00	153	\N	2027-01-01 09:01:15.278535+00	2027-01-01 09:01:15.278537+00	\\x017475726e732e3131	\\x230de0a590d86dea22ece399de271dcbff	turns	\\x	\\x7475726e73	f	\\x208000000040046e616d6553000000087475726e732e31310567726f757053000000023131026174530000000a31373938373934303739056661756c74530000000468616e67087475726e732e3131	\\x626f64792000ff	7	\N	152	\N	\N	\N	f	\N	\N	12	2027-01-01 09:01:19+00	f	f	delayed	none	f	\\x013131	\N	\N	\N	\N	\N	\N	3031280780388118528	\N	0	f	f
62	13	waiting	not_before	its time has not come		0	0	0	0	2027-01-01 09:01:19+00	155	\N	2027-01-01 09:01:15.278673+00	2027-01-01 09:01:15.278676+00	\\x017475726e732e3132	\\x230de0a590d86dea22ece399de271dcbff	turns	\\x	\\x7475726e73	f	\\x208000000040046e616d6553000000087475726e732e31320567726f757053000000023132026174530000000a31373938373934303739056661756c74530000000468616e67087475726e732e3132	\\x626f64792000ff	7	\N	154	\N	\N	\N	f	\N	\N	12	2027-01-01 09:01:19+00	f	f	delayed	none	f	\\x013132	\N	\N	\N	\N	\N	\N	8645903252581062656	\N	0	f	f
63	13	waiting	not_before	its time has not come		0	0	0	0	2027-01-01 09:01:19+00	157	\N	2027-01-01 09:01:15.278714+00	2027-01-01 09:01:15.278716+00	\\x017475726e732e3133	\\x230de0a590d86dea22ece399de271dcbff	turns	\\x	\\x7475726e73	f	\\x208000000040046e616d6553000000087475726e732e31330567726f757053000000023133026174530000000a31373938373934303739056661756c74530000000468616e67087475726e732e3133	\\x626f64792000ff	7	\N	156	\N	\N	\N	f	\N	\N	12	2027-01-01 09:01:19+00	f	f	delayed	none	f	\\x013133	\N	\N	\N	\N	\N	\N	5331382300596945920	\N	0	f	f
64	13	waiting	not_before	its time has not come		0	0	0	0	2027-01-01 09:01:19+00	159	\N	2027-01-01 09:01:15.278747+00	2027-01-01 09:01:15.27875+00	\\x017475726e732e3134	\\x230de0a590d86dea22ece399de271dcbff	turns	\\x	\\x7475726e73	f	\\x208000000040046e616d6553000000087475726e732e31340567726f757053000000023134026174530000000a31373938373934303739056661756c74530000000468616e67087475726e732e3134	\\x626f64792000ff	7	\N	158	\N	\N	\N	f	\N	\N	12	2027-01-01 09:01:19+00	f	f	delayed	none	f	\\x013134	\N	\N	\N	\N	\N	\N	4568450897783042560	\N	0	f	f
65	13	waiting	not_before	its time has not come		0	0	0	0	2027-01-01 09:01:19+00	161	\N	2027-01-01 09:01:15.278781+00	2027-01-01 09:01:15.278784+00	\\x017475726e732e3135	\\x230de0a590d86dea22ece399de271dcbff	turns	\\x	\\x7475726e73	f	\\x208000000040046e616d6553000000087475726e732e31350567726f757053000000023135026174530000000a31373938373934303739056661756c74530000000468616e67087475726e732e3135	\\x626f64792000ff	7	\N	160	\N	\N	\N	f	\N	\N	12	2027-01-01 09:01:19+00	f	f	delayed	none	f	\\x013135	\N	\N	\N	\N	\N	\N	3409084751926419968	\N	0	f	f
134	33	failed	rejected	cBE5rurPdpiGh-0Wqhu-fDp5ErkfxqW0gWalkj7xDTE		1	0	0	0	\N	336	\N	2027-01-01 09:02:14.668397+00	2027-01-01 09:02:14.668407+00	\\x055aa78372b80b2bbaa03600f581bdde571fbb2de3fec531540aa824fb15806bbc	\\x230d4e3330bb73b786c33821982f81fc14	list_body	\\x	\\x6c6973745f626f6479	f	\\x20800000013d046e616d65530000000f6c6973745f626f64792e3234382e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000947979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e745300000001310f6c6973745f626f64792e3234382e32	\\x6c6973745f626f64792e3234382e32	15	\N	335	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:14Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "cBE5rurPdpiGh-0Wqhu-fDp5ErkfxqW0gWalkj7xDTE", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	34	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	8372797096035980288	\N	0	f	f
66	14	waiting	debounce	it waits until its entity is quiet		0	0	0	0	2027-01-01 10:01:20.864789+00	165	\N	2027-01-01 09:01:20.874452+00	2027-01-01 09:01:20.874563+00	\\x0171756965742e31	\\x230de0a590d86dea22ece399de271dcbff	quiet	\\x	\\x7175696574	f	\\x20800000001e046e616d65530000000771756965742e3106656e746974795300000001610771756965742e31	\\x626f64792000ff	7	\\x0161	164	\N	\N	\N	f	\N	\N	13	\N	f	f	delayed	none	f	\N	2027-01-01 10:01:20.872444+00	-9223372036854775807	{:key=quiet.1}	\N	\N	\N	7620498015604482349	\N	0	f	f
67	14	waiting	debounce	it waits until its entity is quiet		0	0	0	0	2027-01-01 10:01:20.946836+00	167	\N	2027-01-01 09:01:20.947101+00	2027-01-01 09:01:20.947111+00	\\x0171756965742e32	\\x230de0a590d86dea22ece399de271dcbff	quiet	\\x	\\x7175696574	f	\\x20800000001e046e616d65530000000771756965742e3206656e746974795300000001610771756965742e32	\\x626f64792000ff	7	\\x0161	166	\N	\N	\N	f	\N	\N	13	\N	f	f	delayed	none	f	\N	2027-01-01 10:01:20.946907+00	-9223372036854775807	{:key=quiet.2}	\N	\N	\N	7620498015604482350	\N	0	f	f
68	15	waiting	debounce	it waits until its entity is quiet		0	0	0	0	2027-01-01 10:01:20.979294+00	169	\N	2027-01-01 09:01:21.008297+00	2027-01-01 09:01:21.008429+00	\\x01612e3130	\\x230de0a590d86dea22ece399de271dcbff	quiet_versions	\\x	\\x71756965745f76657273696f6e73	f	\\x20800000002a046e616d655300000004612e313006656e746974795300000001610776657273696f6e5300000002313004612e3130	\\x626f64792000ff	7	\\x0161	168	\N	\N	\N	f	\N	\N	14	\N	f	f	delayed	none	f	\N	2027-01-01 10:01:20.993366+00	10	{:key=a.10}	\N	\N	\N	5829480700026825505	\N	0	f	f
69	15	waiting	debounce	it waits until its entity is quiet		0	0	0	0	2027-01-01 10:01:21.055316+00	171	\N	2027-01-01 09:01:21.055779+00	2027-01-01 09:01:21.055788+00	\\x01612e3330	\\x230de0a590d86dea22ece399de271dcbff	quiet_versions	\\x	\\x71756965745f76657273696f6e73	f	\\x20800000002a046e616d655300000004612e333006656e746974795300000001610776657273696f6e5300000002333004612e3330	\\x626f64792000ff	7	\\x0161	170	\N	\N	\N	f	\N	\N	14	\N	f	f	delayed	none	f	\N	2027-01-01 10:01:21.055318+00	30	{:key=a.30}	\N	\N	\N	3707870459830202368	\N	0	f	f
70	15	waiting	debounce	it waits until its entity is quiet		0	0	0	0	2027-01-01 10:01:21.055329+00	173	\N	2027-01-01 09:01:21.068341+00	2027-01-01 09:01:21.068346+00	\\x01612e3230	\\x230de0a590d86dea22ece399de271dcbff	quiet_versions	\\x	\\x71756965745f76657273696f6e73	f	\\x20800000002a046e616d655300000004612e323006656e746974795300000001610776657273696f6e5300000002323004612e3230	\\x626f64792000ff	7	\\x0161	172	\N	\N	\N	f	\N	\N	14	\N	f	f	delayed	none	f	\N	2027-01-01 10:01:21.055329+00	20	{:key=a.20}	\N	\N	\N	5498350692300860416	\N	0	f	f
71	15	waiting	debounce	it waits until its entity is quiet		0	0	0	0	2027-01-01 10:01:21.055334+00	175	\N	2027-01-01 09:01:21.068427+00	2027-01-01 09:01:21.068429+00	\\x01622e3130	\\x230de0a590d86dea22ece399de271dcbff	quiet_versions	\\x	\\x71756965745f76657273696f6e73	f	\\x20800000002a046e616d655300000004622e313006656e746974795300000001620776657273696f6e5300000002313004622e3130	\\x626f64792000ff	7	\\x0162	174	\N	\N	\N	f	\N	\N	14	\N	f	f	delayed	none	f	\N	2027-01-01 10:01:21.055334+00	10	{:key=b.10}	\N	\N	\N	7833309531200515072	\N	0	f	f
72	15	waiting	debounce	it waits until its entity is quiet		0	0	0	0	2027-01-01 10:01:21.055337+00	177	\N	2027-01-01 09:01:21.068465+00	2027-01-01 09:01:21.068467+00	\\x01622e3330	\\x230de0a590d86dea22ece399de271dcbff	quiet_versions	\\x	\\x71756965745f76657273696f6e73	f	\\x20800000002a046e616d655300000004622e333006656e746974795300000001620776657273696f6e5300000002333004622e3330	\\x626f64792000ff	7	\\x0162	176	\N	\N	\N	f	\N	\N	14	\N	f	f	delayed	none	f	\N	2027-01-01 10:01:21.055338+00	30	{:key=b.30}	\N	\N	\N	2589577817364619776	\N	0	f	f
73	15	waiting	debounce	it waits until its entity is quiet		0	0	0	0	2027-01-01 10:01:21.076075+00	179	\N	2027-01-01 09:01:21.07637+00	2027-01-01 09:01:21.076381+00	\\x01622e3230	\\x230de0a590d86dea22ece399de271dcbff	quiet_versions	\\x	\\x71756965745f76657273696f6e73	f	\\x20800000002a046e616d655300000004622e323006656e746974795300000001620776657273696f6e5300000002323004622e3230	\\x626f64792000ff	7	\\x0162	178	\N	\N	\N	f	\N	\N	14	\N	f	f	delayed	none	f	\N	2027-01-01 10:01:21.076175+00	20	{:key=b.20}	\N	\N	\N	5829480700026825510	\N	0	f	f
74	16	waiting	debounce	it waits until its entity is quiet		0	0	0	0	\N	184	\N	2027-01-01 09:01:22.013061+00	2027-01-01 09:01:22.013158+00	\\x01666f6c6465642e31	\\x230de0a590d86dea22ece399de271dcbff	folded	\\x	\\x666f6c646564	f	\\x20800000001f046e616d655300000008666f6c6465642e3106656e7469747953000000016508666f6c6465642e31	\\x626f64792000ff	7	\\x0165	180	\N	\N	\N	f	\N	\N	15	\N	f	f	delayed	none	f	\N	2027-01-01 09:02:12.00262+00	-9223372036854775807	\N	\N	\N	\N	1393296559577983744	75	0	f	f
75	16	failed	rejected	cB2vfBKYc2OwfEOlk3F84oIxdGBezOuMsYFGJ9_xzQY		1	0	0	0	\N	186	185	2027-01-01 09:01:22.158559+00	2027-01-01 09:01:27.304842+00	\\x01666f6c6465642e32	\\x230de0a590d86dea22ece399de271dcbff	folded	\\x	\\x666f6c646564	f	\\x208000000030046e616d655300000008666f6c6465642e3206656e74697479530000000165056661756c74530000000672656a65637408666f6c6465642e32	\\x626f64792000ff	7	\\x0165	182	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:01:27Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "cB2vfBKYc2OwfEOlk3F84oIxdGBezOuMsYFGJ9_xzQY", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	15	\N	f	f	retry	refused	f	\N	2027-01-01 09:02:12.00262+00	-9223372036854775807	\N	\N	\N	\N	2949118990909380608	\N	1	f	f
76	17	failed	rejected	LkaE-B4ngegG0Rl4rWXqWMY-W6h6t0MzeDUu2Jf5N-Q		1	0	0	0	\N	194	193	2027-01-01 09:01:28.206463+00	2027-01-01 09:01:30.251777+00	\\x0172656c65617365642e6661696c6564	\\x230de0a590d86dea22ece399de271dcbff	released	\\x	\\x72656c6561736564	f	\\x208000000046046e616d65530000000f72656c65617365642e6661696c65640261745300000014323132302d30312d30315430303a30303a30305a056661756c74530000000672656a6563740f72656c65617365642e6661696c6564	\\x626f64792000ff	7	\N	187	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:01:30Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "LkaE-B4ngegG0Rl4rWXqWMY-W6h6t0MzeDUu2Jf5N-Q", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	16	2120-01-01 00:00:00+00	t	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	1177593228922264320	\N	0	f	f
77	17	waiting	not_before	its time has not come		0	0	0	0	2027-01-01 09:01:30.510747+00	196	\N	2027-01-01 09:01:28.347102+00	2027-01-01 09:01:30.515553+00	\\x0172656c65617365642e647565	\\x230de0a590d86dea22ece399de271dcbff	released	\\x	\\x72656c6561736564	f	\\x208000000032046e616d65530000000c72656c65617365642e6475650261745300000014323132302d30312d30315430303a30303a30305a0c72656c65617365642e647565	\\x626f64792000ff	7	\N	189	\N	\N	\N	f	\N	\N	16	2120-01-01 00:00:00+00	t	f	urgent	none	f	\N	\N	\N	\N	\N	\N	\N	514249800718006720	\N	0	f	f
80	19	waiting	not_before	its time has not come		1	0	1	1	2027-01-01 09:12:10.499559+00	212	212	2027-01-01 09:01:36.975249+00	2027-01-01 09:01:40.399559+00	\\x01756e616e7377657265642e31	\\x230de0a590d86dea22ece399de271dcbff	unanswered	\\x	\\x756e616e737765726564	f	\\x208000000041046e616d65530000000c756e616e7377657265642e310261745300000014323132302d30312d30315430303a30303a30305a056661756c74530000000468616e670c756e616e7377657265642e31	\\x626f64792000ff	7	\N	205	\N	\N	\N	f	\N	\N	18	2120-01-01 00:00:00+00	t	f	urgent	none	f	\N	\N	\N	\N	\N	\N	\N	1356692748548102144	\N	0	f	f
78	18	failed	rejected	p6cNROoeBWAm24qVX2PbpB9ZvvbRZZoKefABrV06l1s		1	0	0	0	\N	198	\N	2027-01-01 09:01:31.318036+00	2027-01-01 09:01:31.318089+00	\\x017265706c616365642e31	\\x230de0a590d86dea22ece399de271dcbff	replaced	\\x	\\x7265706c61636564	f	\\x208000000032046e616d65530000000a7265706c616365642e3106656e74697479530000000165056661756c74530000000672656a6563740a7265706c616365642e31	\\x626f64792000ff	7	\N	197	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:01:31Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "p6cNROoeBWAm24qVX2PbpB9ZvvbRZZoKefABrV06l1s", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	17	\N	f	t	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	587405849750653184	\N	0	f	f
81	20	unresolved	unknown	cjDtKksuDswB8ht-nCcw2HFX_73x0nCc1fjIgV865fU		1	0	0	0	\N	214	\N	2027-01-01 09:01:42.368434+00	2027-01-01 09:01:42.368538+00	\\x016e65772d6b6579	\\x230de0a590d86dea22ece399de271dcbff	called	\\x	\\x63616c6c6564	f	\\x208000000032046e616d65530000000863616c6c65642e31016153000000076e65772d6b6579056661756c745300000007756e6b6e6f776e0863616c6c65642e31	\\x626f64792000ff	7	\N	213	\N	\N	0	t	\N	[{"at": "2027-01-01T09:01:42Z", "host": "recorded_host", "build": "5e3025689754", "error": null, "detail": "cjDtKksuDswB8ht-nCcw2HFX_73x0nCc1fjIgV865fU", "output": null, "reason": "unknown", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	20	\N	f	f	retry	unanswered	f	\N	\N	\N	\N	\N	\N	\N	2112511172049486080	\N	0	f	f
82	21	failed	rejected	Vg7KJwtreJ8tcYkya9AHLClVl8zQv8nVqZPP_CW8N9U		1	0	0	0	\N	216	\N	2027-01-01 09:01:44.226069+00	2027-01-01 09:01:44.226186+00	\\x01726f6c6c6f75742e31	\\x230de0a590d86dea22ece399de271dcbff	rollout	\\x	\\x726f6c6c6f7574	f	\\x20800000003f046e616d655300000009726f6c6c6f75742e3106656e74697479530000000165076163636f756e74530000000161056661756c74530000000672656a65637409726f6c6c6f75742e31	\\x626f64792000ff	7	\\x0165	215	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:01:44Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "Vg7KJwtreJ8tcYkya9AHLClVl8zQv8nVqZPP_CW8N9U", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	21	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	333572122399587136	\N	0	f	f
91	22	failed	rejected	gO83qLgVqDDrhV_yOL1EGPO3jNXQ8tHIU4raLBnUWEM		1	0	0	0	\N	246	245	2027-01-01 09:01:47.53887+00	2027-01-01 09:01:47.572598+00	\\x016b6570742e6661696c6564	\\x230d8b5009f4a5a217040cb2bfac5998d4b5be3fb4	kept	\\x	\\x6b657074	f	\\xa8c00a746578742f706c61696e00000170046e616d65530000000b6b6570742e6661696c6564046b696e645300000005706c61696e06656e7469747953000000066661696c65640776657273696f6e5300000001350567726f7570530000000167056f726465725300000002313706736563726574530000000434373131056661756c74530000000672656a6563740774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040b6b6570742e6661696c6564000000005f5e1000	\\x7b22637573746f6d6572223a2022616e6e222c202263617264223a20227365637265742034373131227d	42	\N	243	\N	\N	\N	f	plain	[{"at": "2027-01-01T09:01:47Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "gO83qLgVqDDrhV_yOL1EGPO3jNXQ8tHIU4raLBnUWEM", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	23	\N	f	f	retry	refused	f	\\x0167	\N	\N	{:key=kept.failed,order=17,customer=ann}	\N	\N	\N	6068707631043979115	\N	0	f	f
93	24	waiting	replay			0	0	0	0	2027-01-01 09:01:53.089749+00	251	\N	2027-01-01 09:01:53.089749+00	2027-01-01 09:01:53.129539+00	\\x01287265706c61792032206f6620686973746f727920313829	\\x	replayed	\\x	\\x7265706c61796564	f	\\x208000000036046e616d65530000000a7265706c617965642e30056f72646572530000000a7265706c617965642e3006656e746974795300000001300a7265706c617965642e30	\\x626f64792000ff	7	\\x0130	250	\N	\N	\N	f	\N	\N	25	\N	f	f	replay	none	f	\N	\N	\N	{:key=replayed.0,order=replayed.0}	2	18	\\x017265706c617965642e30	2550741020104768512	\N	0	f	f
94	24	waiting	replay			0	0	0	0	2027-01-01 09:01:54.089749+00	253	\N	2027-01-01 09:01:54.089749+00	2027-01-01 09:01:53.130106+00	\\x01287265706c61792032206f6620686973746f727920313929	\\x	replayed	\\x	\\x7265706c61796564	f	\\x208000000036046e616d65530000000a7265706c617965642e31056f72646572530000000a7265706c617965642e3106656e746974795300000001310a7265706c617965642e31	\\x626f64792000ff	7	\\x0131	252	\N	\N	\N	f	\N	\N	25	\N	f	f	replay	none	f	\N	\N	\N	{:key=replayed.1,order=replayed.1}	2	19	\\x017265706c617965642e31	2581084183993946112	\N	0	f	f
95	24	waiting	replay			0	0	0	0	2027-01-01 09:01:55.089749+00	255	\N	2027-01-01 09:01:55.089749+00	2027-01-01 09:01:53.130169+00	\\x01287265706c61792032206f6620686973746f727920323029	\\x	replayed	\\x	\\x7265706c61796564	f	\\x208000000036046e616d65530000000a7265706c617965642e32056f72646572530000000a7265706c617965642e3206656e746974795300000001300a7265706c617965642e32	\\x626f64792000ff	7	\\x0130	254	\N	\N	\N	f	\N	\N	25	\N	f	f	replay	none	f	\N	\N	\N	{:key=replayed.2,order=replayed.2}	2	20	\\x017265706c617965642e32	4027231736203659264	\N	0	f	f
101	26	failed	rejected	3yeSJI9sGDUY7inzVdOKAHvlgcWI8pfTngtNqWNmg40		1	0	0	0	\N	269	268	2027-01-01 09:02:00.830014+00	2027-01-01 09:02:00.995549+00	\\x01287265706c61792034206f6620686973746f727920333029	\\x	rejected	\\x	\\x72656a6563746564	f	\\x208000000025046e616d65530000000a72656a65637465642e31056661756c74530000000672656a6563740a72656a65637465642e31	\\x626f64792000ff	7	\N	266	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:00Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "3yeSJI9sGDUY7inzVdOKAHvlgcWI8pfTngtNqWNmg40", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	27	\N	f	f	retry	refused	f	\N	\N	\N	{:key=rejected.1}	4	30	\\x0172656a65637465642e31	8875865180902005760	\N	0	f	f
103	27	waiting	replay			0	0	0	0	2027-01-01 09:02:04.609261+00	274	\N	2027-01-01 09:02:04.609261+00	2027-01-01 09:02:04.621287+00	\\x01287265706c61792036206f6620686973746f727920333129	\\x	outdated	\\x	\\x6f75746461746564	f	\\x20800000002f046e616d65530000000a6f757464617465642e3106656e746974795300000001650776657273696f6e5300000001310a6f757464617465642e31	\\x626f64792000ff	7	\\x0165	273	\N	\N	\N	f	\N	\N	28	\N	f	f	replay	none	f	\N	\N	\N	{:key=outdated.1}	6	31	\\x016f757464617465642e31	7826170613467810816	\N	0	f	f
104	30	failed	rejected	6Z21uMUmnEdEkk8NOwhfAkn6dJI6cBR6ljzMhQFQ3_s		1	0	0	0	\N	276	\N	2027-01-01 09:02:06.129647+00	2027-01-01 09:02:06.129702+00	\\x016b2d3132	\\x230d95a40035254d020da9c2f45342a4f3	single_body	\\x	\\x73696e676c655f626f6479	f	\\x208000000046046e616d65530000001373696e676c655f626f64792e676976656e2e32056661756c74530000000672656a656374016153000000046b2d313206616d6f756e745300000001311373696e676c655f626f64792e676976656e2e32	\\x73696e676c655f626f64792e676976656e2e32	19	\N	275	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:06Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "6Z21uMUmnEdEkk8NOwhfAkn6dJI6cBR6ljzMhQFQ3_s", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	31	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	6544219976630660096	\N	0	f	f
105	30	failed	rejected	5fJF5LfKHmRSuC_4WkVh-DFmqp5xL9v8O0EOBRhuRyA		1	0	0	0	\N	278	\N	2027-01-01 09:02:06.273925+00	2027-01-01 09:02:06.27393+00	\\x020f8fad5bd9cb469fa165708677289502	\\x230d3a7c1185d35e536a2b4801d31b5257	single_body	\\x	\\x73696e676c655f626f6479	f	\\x208000000065046e616d65530000001273696e676c655f626f64792e757569642e32056661756c74530000000672656a6563740161530000002430663866616435622d643963622d343639662d613136352d37303836373732383935303206616d6f756e745300000001311273696e676c655f626f64792e757569642e32	\\x73696e676c655f626f64792e757569642e32	18	\N	277	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:06Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "5fJF5LfKHmRSuC_4WkVh-DFmqp5xL9v8O0EOBRhuRyA", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	31	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	603498206859812480	\N	0	f	f
106	30	failed	rejected	qoHtGqFsu-7EV52WfBpzA4CkjjFqjGgDpJkZuO0Y50o		1	0	0	0	\N	280	\N	2027-01-01 09:02:06.436661+00	2027-01-01 09:02:06.436666+00	\\x01787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832	\\x230db77c2b4ef37c8e1611faa5d7bdcd33	single_body	\\x	\\x73696e676c655f626f6479	f	\\x20800000013f046e616d65530000001173696e676c655f626f64792e3235352e32056661756c74530000000672656a656374016153000000ff78787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783206616d6f756e745300000001311173696e676c655f626f64792e3235352e32	\\x73696e676c655f626f64792e3235352e32	17	\N	279	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:06Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "qoHtGqFsu-7EV52WfBpzA4CkjjFqjGgDpJkZuO0Y50o", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	31	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	8070297415562414080	\N	0	f	f
107	30	failed	rejected	QKgQf3NPIsNwmHTTpga1CYZGJlfhAAPoxnESyfBGpqs		1	0	0	0	\N	282	\N	2027-01-01 09:02:06.519697+00	2027-01-01 09:02:06.519703+00	\\x0378580951e6524c2575c8d0e1249213c9de20dce8accbb7e9040ad3918b405f5f	\\x230d8e8b369040b2d0d10b099d6695bf7f	single_body	\\x	\\x73696e676c655f626f6479	f	\\x208000000140046e616d65530000001173696e676c655f626f64792e3235362e32056661756c74530000000672656a656374016153000001007878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783206616d6f756e745300000001311173696e676c655f626f64792e3235362e32	\\x73696e676c655f626f64792e3235362e32	17	\N	281	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:06Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "QKgQf3NPIsNwmHTTpga1CYZGJlfhAAPoxnESyfBGpqs", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	31	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	3523609512665291776	\N	0	f	f
108	30	failed	rejected	7X_HIOfLabmzQhVsrRM_RUg9kYMvSJ9LjkVHvUYqDlw		1	0	0	0	\N	284	\N	2027-01-01 09:02:06.677309+00	2027-01-01 09:02:06.677317+00	\\x0130463846414435422d443943422d343639462d413136352d373038363737323839353032	\\x230da3b37adcc5b2a26ca2c7b4553717e3	single_body	\\x	\\x73696e676c655f626f6479	f	\\x20800000006b046e616d65530000001873696e676c655f626f64792e75707065722d757569642e32056661756c74530000000672656a6563740161530000002430463846414435422d443943422d343639462d413136352d37303836373732383935303206616d6f756e745300000001311873696e676c655f626f64792e75707065722d757569642e32	\\x73696e676c655f626f64792e75707065722d757569642e32	24	\N	283	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:06Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "7X_HIOfLabmzQhVsrRM_RUg9kYMvSJ9LjkVHvUYqDlw", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	31	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	8963241655460455424	\N	0	f	f
109	30	failed	rejected	w4D7kd35fXwY0kX2cDOJkykxuPSOxLIVANuEZd5JHTE		1	0	0	0	\N	286	\N	2027-01-01 09:02:06.781596+00	2027-01-01 09:02:06.781603+00	\\x01ff00c332	\\x230dabee3f6807f8dcf5e76cf8e3edb19f	single_body	\\x	\\x73696e676c655f626f6479	f	\\x208000000046046e616d65530000001373696e676c655f626f64792e62797465732e32056661756c74530000000672656a65637401615300000004ff00c33206616d6f756e745300000001311373696e676c655f626f64792e62797465732e32	\\x73696e676c655f626f64792e62797465732e32	19	\N	285	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:06Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "w4D7kd35fXwY0kX2cDOJkykxuPSOxLIVANuEZd5JHTE", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	31	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	5505711122149635072	\N	0	f	f
110	30	failed	rejected	jwZKKYIg54TMDtZcK40iprC4XZRS_xFiOIzWc39aX5M		1	0	0	0	\N	288	\N	2027-01-01 09:02:06.8965+00	2027-01-01 09:02:06.896506+00	\\x0120612c205c20c3a432	\\x230d4ea729183738d1deb56759861e710d	single_body	\\x	\\x73696e676c655f626f6479	f	\\x20800000004d046e616d65530000001573696e676c655f626f64792e657363617065642e32056661756c74530000000672656a6563740161530000000920612c205c20c3a43206616d6f756e745300000001311573696e676c655f626f64792e657363617065642e32	\\x73696e676c655f626f64792e657363617065642e32	21	\N	287	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:06Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "jwZKKYIg54TMDtZcK40iprC4XZRS_xFiOIzWc39aX5M", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	31	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	4575691633994198016	\N	0	f	f
111	30	failed	rejected	-2Ydg0cmfd2-WLwNPT5VdzAouiUQCrvQTSUYkvdoI8U		1	0	0	0	\N	290	\N	2027-01-01 09:02:06.975452+00	2027-01-01 09:02:06.975458+00	\\x017368613235363a303032	\\x230d1dd302721eac187c81a6041efb9b2f	single_body	\\x	\\x73696e676c655f626f6479	f	\\x208000000052046e616d65530000001973696e676c655f626f64792e6c696b652d612d686173682e32056661756c74530000000672656a6563740161530000000a7368613235363a30303206616d6f756e745300000001311973696e676c655f626f64792e6c696b652d612d686173682e32	\\x73696e676c655f626f64792e6c696b652d612d686173682e32	25	\N	289	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:06Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "-2Ydg0cmfd2-WLwNPT5VdzAouiUQCrvQTSUYkvdoI8U", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	31	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	2734112272761773056	\N	0	f	f
112	28	failed	rejected	LVsWgpKvMGEzwMIGerLSqX5ObJE8p_iVp1xEcuKF3Wk		1	0	0	0	\N	292	\N	2027-01-01 09:02:07.305028+00	2027-01-01 09:02:07.305101+00	\\x016b2d3132	\\x7918cbc3684541dff2f5b20353569aaa23	single_fields	\\x	\\x73696e676c655f6669656c6473	f	\\x208000000048046e616d65530000001573696e676c655f6669656c64732e676976656e2e32056661756c74530000000672656a656374016153000000046b2d313206616d6f756e745300000001311573696e676c655f6669656c64732e676976656e2e32	\\x73696e676c655f6669656c64732e676976656e2e32	21	\N	291	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:07Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "LVsWgpKvMGEzwMIGerLSqX5ObJE8p_iVp1xEcuKF3Wk", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	29	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	3985765213131415040	\N	0	f	f
113	28	mismatch	mismatch	the key is known with other content		0	0	0	0	\N	294	\N	2027-01-01 09:02:07.378494+00	2027-01-01 09:02:07.3785+00	\\x016b2d3131	\\x7918c4d7414c2ad2536de4391dc25d2c25	single_fields	\\x	\\x73696e676c655f6669656c6473	f	\\x208000000038046e616d65530000001673696e676c655f6669656c64732e6d69736d61746368016153000000046b2d313106616d6f756e745300000001321673696e676c655f6669656c64732e6d69736d61746368	\\x73696e676c655f6669656c64732e676976656e2e31	21	\N	293	\N	\N	\N	f	\N	\N	29	\N	f	f	retry	none	f	\N	\N	\N	\N	\N	\N	\N	4790927696971022336	\N	0	f	f
114	28	failed	rejected	ZywegJzHeZ7DaAX7l1-qCYeN89sG8_vCH1H3TpLDgRk		1	0	0	0	\N	296	\N	2027-01-01 09:02:07.645777+00	2027-01-01 09:02:07.645788+00	\\x020f8fad5bd9cb469fa165708677289502	\\x7918cbc3684541dff2f5b20353569aaa23	single_fields	\\x	\\x73696e676c655f6669656c6473	f	\\x208000000067046e616d65530000001473696e676c655f6669656c64732e757569642e32056661756c74530000000672656a6563740161530000002430663866616435622d643963622d343639662d613136352d37303836373732383935303206616d6f756e745300000001311473696e676c655f6669656c64732e757569642e32	\\x73696e676c655f6669656c64732e757569642e32	20	\N	295	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:07Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "ZywegJzHeZ7DaAX7l1-qCYeN89sG8_vCH1H3TpLDgRk", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	29	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	3716934439659545600	\N	0	f	f
135	33	failed	rejected	VZWKR3a5xbl6WrH01CFhmp0QMznIxc95KjPIpQ1mIDo		1	0	0	0	\N	338	\N	2027-01-01 09:02:14.946044+00	2027-01-01 09:02:14.94605+00	\\x05bea4935ae9bf91ecb7ff6c0c17b30db2852f95312d27e5fe195aafab11c8718e	\\x230d1485cb1fc4d9e113cda5aea0e8d8dd	list_body	\\x	\\x6c6973745f626f6479	f	\\x208000000140046e616d65530000000f6c6973745f626f64792e3235312e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000977979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e745300000001310f6c6973745f626f64792e3235312e32	\\x6c6973745f626f64792e3235312e32	15	\N	337	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:14Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "VZWKR3a5xbl6WrH01CFhmp0QMznIxc95KjPIpQ1mIDo", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	34	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	5526533334370469888	\N	0	f	f
115	28	failed	rejected	IKLExJ168hg0hXKUvisVyEfvNSJlQyosoGm5pq2XA0E		1	0	0	0	\N	298	\N	2027-01-01 09:02:07.813112+00	2027-01-01 09:02:07.813129+00	\\x01787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832	\\x7918cbc3684541dff2f5b20353569aaa23	single_fields	\\x	\\x73696e676c655f6669656c6473	f	\\x208000000141046e616d65530000001373696e676c655f6669656c64732e3235352e32056661756c74530000000672656a656374016153000000ff78787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783206616d6f756e745300000001311373696e676c655f6669656c64732e3235352e32	\\x73696e676c655f6669656c64732e3235352e32	19	\N	297	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:07Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "IKLExJ168hg0hXKUvisVyEfvNSJlQyosoGm5pq2XA0E", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	29	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	3454917142456774144	\N	0	f	f
116	28	failed	rejected	sC3k3BQGeONu_HZxMezEaMMfnb3IsZJ016sPmbWni5o		1	0	0	0	\N	300	\N	2027-01-01 09:02:07.978509+00	2027-01-01 09:02:07.978521+00	\\x0378580951e6524c2575c8d0e1249213c9de20dce8accbb7e9040ad3918b405f5f	\\x7918cbc3684541dff2f5b20353569aaa23	single_fields	\\x	\\x73696e676c655f6669656c6473	f	\\x208000000142046e616d65530000001373696e676c655f6669656c64732e3235362e32056661756c74530000000672656a656374016153000001007878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783206616d6f756e745300000001311373696e676c655f6669656c64732e3235362e32	\\x73696e676c655f6669656c64732e3235362e32	19	\N	299	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:07Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "sC3k3BQGeONu_HZxMezEaMMfnb3IsZJ016sPmbWni5o", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	29	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	7382290124356105216	\N	0	f	f
117	28	failed	rejected	tnCOVkt-GZaS16qjkGNHs1EJXng_Lxcoe2E2L78-B74		1	0	0	0	\N	302	\N	2027-01-01 09:02:08.186831+00	2027-01-01 09:02:08.186843+00	\\x0130463846414435422d443943422d343639462d413136352d373038363737323839353032	\\x7918cbc3684541dff2f5b20353569aaa23	single_fields	\\x	\\x73696e676c655f6669656c6473	f	\\x20800000006d046e616d65530000001a73696e676c655f6669656c64732e75707065722d757569642e32056661756c74530000000672656a6563740161530000002430463846414435422d443943422d343639462d413136352d37303836373732383935303206616d6f756e745300000001311a73696e676c655f6669656c64732e75707065722d757569642e32	\\x73696e676c655f6669656c64732e75707065722d757569642e32	26	\N	301	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:08Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "tnCOVkt-GZaS16qjkGNHs1EJXng_Lxcoe2E2L78-B74", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	29	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	2763841912617265664	\N	0	f	f
118	28	failed	rejected	xvLg1W9yDnIC03W245iPan7278tMuXFOJR1vhQQACC0		1	0	0	0	\N	304	\N	2027-01-01 09:02:08.494434+00	2027-01-01 09:02:08.494439+00	\\x01ff00c332	\\x7918cbc3684541dff2f5b20353569aaa23	single_fields	\\x	\\x73696e676c655f6669656c6473	f	\\x208000000048046e616d65530000001573696e676c655f6669656c64732e62797465732e32056661756c74530000000672656a65637401615300000004ff00c33206616d6f756e745300000001311573696e676c655f6669656c64732e62797465732e32	\\x73696e676c655f6669656c64732e62797465732e32	21	\N	303	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:08Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "xvLg1W9yDnIC03W245iPan7278tMuXFOJR1vhQQACC0", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	29	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	5277549911628731392	\N	0	f	f
119	28	failed	rejected	ehnVNlVK3XWlFqa5oH9dnxon6w7EyjIghP4Qvl2ap5o		1	0	0	0	\N	306	\N	2027-01-01 09:02:08.669255+00	2027-01-01 09:02:08.669261+00	\\x0120612c205c20c3a432	\\x7918cbc3684541dff2f5b20353569aaa23	single_fields	\\x	\\x73696e676c655f6669656c6473	f	\\x20800000004f046e616d65530000001773696e676c655f6669656c64732e657363617065642e32056661756c74530000000672656a6563740161530000000920612c205c20c3a43206616d6f756e745300000001311773696e676c655f6669656c64732e657363617065642e32	\\x73696e676c655f6669656c64732e657363617065642e32	23	\N	305	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:08Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "ehnVNlVK3XWlFqa5oH9dnxon6w7EyjIghP4Qvl2ap5o", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	29	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	4908511715629924352	\N	0	f	f
120	28	failed	rejected	3aZdrf-YK3wTf7nRvaWOVD4W9bIdET7HEvJssHwFBcc		1	0	0	0	\N	308	\N	2027-01-01 09:02:08.903009+00	2027-01-01 09:02:08.903016+00	\\x017368613235363a303032	\\x7918cbc3684541dff2f5b20353569aaa23	single_fields	\\x	\\x73696e676c655f6669656c6473	f	\\x208000000054046e616d65530000001b73696e676c655f6669656c64732e6c696b652d612d686173682e32056661756c74530000000672656a6563740161530000000a7368613235363a30303206616d6f756e745300000001311b73696e676c655f6669656c64732e6c696b652d612d686173682e32	\\x73696e676c655f6669656c64732e6c696b652d612d686173682e32	27	\N	307	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:08Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "3aZdrf-YK3wTf7nRvaWOVD4W9bIdET7HEvJssHwFBcc", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	29	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	4289711880103420416	\N	0	f	f
121	29	failed	rejected	3FpxCTmBFOgdek8-x3wDNt2Kd5wMDuoGINg40n6zmyg		1	0	0	0	\N	310	\N	2027-01-01 09:02:09.203868+00	2027-01-01 09:02:09.203923+00	\\x016b2d3132	\\x	single_none	\\x	\\x73696e676c655f6e6f6e65	f	\\x208000000046046e616d65530000001373696e676c655f6e6f6e652e676976656e2e32056661756c74530000000672656a656374016153000000046b2d313206616d6f756e745300000001311373696e676c655f6e6f6e652e676976656e2e32	\\x73696e676c655f6e6f6e652e676976656e2e32	19	\N	309	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:09Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "3FpxCTmBFOgdek8-x3wDNt2Kd5wMDuoGINg40n6zmyg", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	30	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	8928150409021981696	\N	0	f	f
122	29	failed	rejected	VoCYOpfCluMcLuYcbqYaSLN7nuO2Awbxz5kN0ACYxm4		1	0	0	0	\N	312	\N	2027-01-01 09:02:09.348812+00	2027-01-01 09:02:09.348818+00	\\x020f8fad5bd9cb469fa165708677289502	\\x	single_none	\\x	\\x73696e676c655f6e6f6e65	f	\\x208000000065046e616d65530000001273696e676c655f6e6f6e652e757569642e32056661756c74530000000672656a6563740161530000002430663866616435622d643963622d343639662d613136352d37303836373732383935303206616d6f756e745300000001311273696e676c655f6e6f6e652e757569642e32	\\x73696e676c655f6e6f6e652e757569642e32	18	\N	311	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:09Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "VoCYOpfCluMcLuYcbqYaSLN7nuO2Awbxz5kN0ACYxm4", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	30	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	5568250028856459264	\N	0	f	f
136	33	failed	rejected	ARO-fdnT7I_HAZHDpRIOLMERTOf9OwwgbMuAWyjAf6E		1	0	0	0	\N	340	\N	2027-01-01 09:02:15.152802+00	2027-01-01 09:02:15.152808+00	\\x05569bced117a7382dbcfeea69a5bfd0c26d888f415454be0d56dd174e151d8a5a	\\x230d73e5e467d91970510aede211d8d337	list_body	\\x	\\x6c6973745f626f6479	f	\\x208000000141046e616d65530000000f6c6973745f626f64792e3235322e32056661756c74530000000672656a656374016153000000647878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783201625300000098797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e745300000001310f6c6973745f626f64792e3235322e32	\\x6c6973745f626f64792e3235322e32	15	\N	339	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:15Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "ARO-fdnT7I_HAZHDpRIOLMERTOf9OwwgbMuAWyjAf6E", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	34	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	5818775099556579328	\N	0	f	f
155	34	failed	rejected	DYd4saE2tDGip50WHFa5XdlrCuR1pkqIq8yK5pZZtCE		1	0	0	0	\N	378	\N	2027-01-01 09:02:22.333813+00	2027-01-01 09:02:22.333822+00	\\x05e1fd69ad6d71c5f3d141162b74bd692a851ee3b5d499e709b23b691e1f85dda9	\\x230d08e32179cedc3035c30a371631830b	event_body	\\x	\\x6576656e745f626f6479	f	\\x20800000014b046e616d6553000000106576656e745f626f64792e3234392e32056661756c74530000000672656a6563740563652d6964530000009578787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320963652d736f7572636553000000647979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131106576656e745f626f64792e3234392e32	\\x6576656e745f626f64792e3234392e32	16	\N	377	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:22Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "DYd4saE2tDGip50WHFa5XdlrCuR1pkqIq8yK5pZZtCE", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	35	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	6926225934363513856	\N	0	f	f
140	31	failed	rejected	D0ig8jcNWrYgvmGwU2fjkk_77Gdqa3d9c8olr3-gGho		1	0	0	0	\N	348	\N	2027-01-01 09:02:16.409512+00	2027-01-01 09:02:16.409517+00	\\x05a549f17e4cd427583f68132f5023ca185d2600bb97181b0005aca6dde9652f09	\\x7918cbc3684541dff2f5b20353569aaa23	list_fields	\\x	\\x6c6973745f6669656c6473	f	\\x2080000002a2046e616d6553000000126c6973745f6669656c64732e6c6f6e672e32056661756c74530000000672656a6563740161530000025978787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000017906616d6f756e74530000000131126c6973745f6669656c64732e6c6f6e672e32	\\x6c6973745f6669656c64732e6c6f6e672e32	18	\N	347	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:16Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "D0ig8jcNWrYgvmGwU2fjkk_77Gdqa3d9c8olr3-gGho", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	32	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	8166710271240942592	\N	0	f	f
141	31	failed	rejected	tvK-DBByAvzdfetkZmgm_R8IGYpsAB3c3NOhZOT0DMc		1	0	0	0	\N	350	\N	2027-01-01 09:02:16.630888+00	2027-01-01 09:02:16.630896+00	\\x040000000300003200000003000161	\\x7918cbc3684541dff2f5b20353569aaa23	list_fields	\\x	\\x6c6973745f6669656c6473	f	\\x208000000056046e616d65530000001a6c6973745f6669656c64732e6c696b652d6c656e677468732e32056661756c74530000000672656a656374016153000000030000320162530000000300016106616d6f756e745300000001311a6c6973745f6669656c64732e6c696b652d6c656e677468732e32	\\x6c6973745f6669656c64732e6c696b652d6c656e677468732e32	26	\N	349	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:16Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "tvK-DBByAvzdfetkZmgm_R8IGYpsAB3c3NOhZOT0DMc", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	32	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	8522197638153780224	\N	0	f	f
142	31	failed	rejected	4YqZMl8NqhjHC4dWLe3gHChIVlaBeg1O8V4gJ08MbIw		1	0	0	0	\N	352	\N	2027-01-01 09:02:16.782511+00	2027-01-01 09:02:16.782517+00	\\x04000000647878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783200000093797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	\\x7918cbc3684541dff2f5b20353569aaa23	list_fields	\\x	\\x6c6973745f6669656c6473	f	\\x20800000013e046e616d6553000000116c6973745f6669656c64732e3234372e32056661756c74530000000672656a65637401615300000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320162530000009379797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131116c6973745f6669656c64732e3234372e32	\\x6c6973745f6669656c64732e3234372e32	17	\N	351	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:16Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "4YqZMl8NqhjHC4dWLe3gHChIVlaBeg1O8V4gJ08MbIw", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	32	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	5571407441280003072	\N	0	f	f
143	31	failed	rejected	hD0zVGXEvgsC9cSj4mo9j1N2YhyU-oW0z4gUl8-JNaM		1	0	0	0	\N	354	\N	2027-01-01 09:02:16.998093+00	2027-01-01 09:02:16.998102+00	\\x055aa78372b80b2bbaa03600f581bdde571fbb2de3fec531540aa824fb15806bbc	\\x7918cbc3684541dff2f5b20353569aaa23	list_fields	\\x	\\x6c6973745f6669656c6473	f	\\x20800000013f046e616d6553000000116c6973745f6669656c64732e3234382e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000947979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131116c6973745f6669656c64732e3234382e32	\\x6c6973745f6669656c64732e3234382e32	17	\N	353	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:16Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "hD0zVGXEvgsC9cSj4mo9j1N2YhyU-oW0z4gUl8-JNaM", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	32	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	1499294116415282688	\N	0	f	f
144	31	failed	rejected	WyrwwJG3Zhtp-CPzitFgbLpA1sybloFYBS3ValBsFlE		1	0	0	0	\N	356	\N	2027-01-01 09:02:17.225302+00	2027-01-01 09:02:17.225311+00	\\x05bea4935ae9bf91ecb7ff6c0c17b30db2852f95312d27e5fe195aafab11c8718e	\\x7918cbc3684541dff2f5b20353569aaa23	list_fields	\\x	\\x6c6973745f6669656c6473	f	\\x208000000142046e616d6553000000116c6973745f6669656c64732e3235312e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000977979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131116c6973745f6669656c64732e3235312e32	\\x6c6973745f6669656c64732e3235312e32	17	\N	355	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:17Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "WyrwwJG3Zhtp-CPzitFgbLpA1sybloFYBS3ValBsFlE", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	32	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	4420199328546759680	\N	0	f	f
145	31	failed	rejected	CgE_boDKeQgjzr3N8d76ySW8apOwhprny7fcMxxFRrw		1	0	0	0	\N	358	\N	2027-01-01 09:02:17.4077+00	2027-01-01 09:02:17.407706+00	\\x05569bced117a7382dbcfeea69a5bfd0c26d888f415454be0d56dd174e151d8a5a	\\x7918cbc3684541dff2f5b20353569aaa23	list_fields	\\x	\\x6c6973745f6669656c6473	f	\\x208000000143046e616d6553000000116c6973745f6669656c64732e3235322e32056661756c74530000000672656a656374016153000000647878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783201625300000098797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131116c6973745f6669656c64732e3235322e32	\\x6c6973745f6669656c64732e3235322e32	17	\N	357	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:17Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "CgE_boDKeQgjzr3N8d76ySW8apOwhprny7fcMxxFRrw", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	32	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	7642412541730756608	\N	0	f	f
148	32	failed	rejected	_-jvj7qCaKVZTSyfe5Ckjpdee24BPSAmSPuFzvXgNjQ		1	0	0	0	\N	364	\N	2027-01-01 09:02:18.63516+00	2027-01-01 09:02:18.635173+00	\\x05a549f17e4cd427583f68132f5023ca185d2600bb97181b0005aca6dde9652f09	\\x	list_none	\\x	\\x6c6973745f6e6f6e65	f	\\x2080000002a0046e616d6553000000106c6973745f6e6f6e652e6c6f6e672e32056661756c74530000000672656a6563740161530000025978787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000017906616d6f756e74530000000131106c6973745f6e6f6e652e6c6f6e672e32	\\x6c6973745f6e6f6e652e6c6f6e672e32	16	\N	363	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:18Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "_-jvj7qCaKVZTSyfe5Ckjpdee24BPSAmSPuFzvXgNjQ", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	33	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	8331642235832514560	\N	0	f	f
149	32	failed	rejected	FeiLT11V0x0Kb6b1QRAMoKy-FuJtGAOCjzxQpgVJun4		1	0	0	0	\N	366	\N	2027-01-01 09:02:18.921531+00	2027-01-01 09:02:18.921544+00	\\x040000000300003200000003000161	\\x	list_none	\\x	\\x6c6973745f6e6f6e65	f	\\x208000000054046e616d6553000000186c6973745f6e6f6e652e6c696b652d6c656e677468732e32056661756c74530000000672656a656374016153000000030000320162530000000300016106616d6f756e74530000000131186c6973745f6e6f6e652e6c696b652d6c656e677468732e32	\\x6c6973745f6e6f6e652e6c696b652d6c656e677468732e32	24	\N	365	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:18Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "FeiLT11V0x0Kb6b1QRAMoKy-FuJtGAOCjzxQpgVJun4", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	33	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	196563267714024096	\N	0	f	f
150	32	failed	rejected	7xK1SgFoRDCZgVGaATe0DS8ZAO5gAFnTV4L2X5iadVI		1	0	0	0	\N	368	\N	2027-01-01 09:02:19.125656+00	2027-01-01 09:02:19.125668+00	\\x04000000647878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783200000093797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	\\x	list_none	\\x	\\x6c6973745f6e6f6e65	f	\\x20800000013c046e616d65530000000f6c6973745f6e6f6e652e3234372e32056661756c74530000000672656a65637401615300000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320162530000009379797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e745300000001310f6c6973745f6e6f6e652e3234372e32	\\x6c6973745f6e6f6e652e3234372e32	15	\N	367	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:19Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "7xK1SgFoRDCZgVGaATe0DS8ZAO5gAFnTV4L2X5iadVI", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	33	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	2670311007370130944	\N	0	f	f
151	32	failed	rejected	ObjtRLMA9zqJ9g0NLpnMMEEqy0Jo-nTgfFBIkwjo_WE		1	0	0	0	\N	370	\N	2027-01-01 09:02:19.365066+00	2027-01-01 09:02:19.365071+00	\\x055aa78372b80b2bbaa03600f581bdde571fbb2de3fec531540aa824fb15806bbc	\\x	list_none	\\x	\\x6c6973745f6e6f6e65	f	\\x20800000013d046e616d65530000000f6c6973745f6e6f6e652e3234382e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000947979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e745300000001310f6c6973745f6e6f6e652e3234382e32	\\x6c6973745f6e6f6e652e3234382e32	15	\N	369	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:19Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "ObjtRLMA9zqJ9g0NLpnMMEEqy0Jo-nTgfFBIkwjo_WE", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	33	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	5977206771856252928	\N	0	f	f
152	32	failed	rejected	LENRQawCerXvl3GyPxQLYiDt7EqPP0Opg0U_5nU0UL8		1	0	0	0	\N	372	\N	2027-01-01 09:02:19.584668+00	2027-01-01 09:02:19.584683+00	\\x05bea4935ae9bf91ecb7ff6c0c17b30db2852f95312d27e5fe195aafab11c8718e	\\x	list_none	\\x	\\x6c6973745f6e6f6e65	f	\\x208000000140046e616d65530000000f6c6973745f6e6f6e652e3235312e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000977979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e745300000001310f6c6973745f6e6f6e652e3235312e32	\\x6c6973745f6e6f6e652e3235312e32	15	\N	371	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:19Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "LENRQawCerXvl3GyPxQLYiDt7EqPP0Opg0U_5nU0UL8", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	33	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	6437800518485054464	\N	0	f	f
153	32	failed	rejected	NwG-hxa9AbNFY8bnBlo9U1i7UrpC2rZmPg7XqqYMs58		1	0	0	0	\N	374	\N	2027-01-01 09:02:19.818147+00	2027-01-01 09:02:19.818157+00	\\x05569bced117a7382dbcfeea69a5bfd0c26d888f415454be0d56dd174e151d8a5a	\\x	list_none	\\x	\\x6c6973745f6e6f6e65	f	\\x208000000141046e616d65530000000f6c6973745f6e6f6e652e3235322e32056661756c74530000000672656a656374016153000000647878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783201625300000098797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e745300000001310f6c6973745f6e6f6e652e3235322e32	\\x6c6973745f6e6f6e652e3235322e32	15	\N	373	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:19Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "NwG-hxa9AbNFY8bnBlo9U1i7UrpC2rZmPg7XqqYMs58", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	33	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	5394436565132577792	\N	0	f	f
156	34	failed	rejected	0-zeJIcyf_7dJ6_f0WfD60eiP2TzBMJOtrJal_nmDbw		1	0	0	0	\N	380	\N	2027-01-01 09:02:22.582062+00	2027-01-01 09:02:22.582076+00	\\x05bb5e550dfd418ea29ea633e376ccdd1e62d60457e440879b58ca54bef4b019fe	\\x230d3dbf02bc7b3247e3eb9ceed425befa	event_body	\\x	\\x6576656e745f626f6479	f	\\x2080000002b1046e616d6553000000116576656e745f626f64792e6c6f6e672e32056661756c74530000000672656a6563740563652d69645300000259787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320963652d736f7572636553000000052f73686f7006616d6f756e74530000000131116576656e745f626f64792e6c6f6e672e32	\\x6576656e745f626f64792e6c6f6e672e32	17	\N	379	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:22Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "0-zeJIcyf_7dJ6_f0WfD60eiP2TzBMJOtrJal_nmDbw", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	35	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	7826883845454179328	\N	0	f	f
157	36	failed	rejected	pRWav9a9YM7SmiNCf5dgaGsj2V0ux6Tv5SDgHz3oVzg		1	0	0	0	\N	382	\N	2027-01-01 09:02:22.941163+00	2027-01-01 09:02:22.941253+00	\\x04000000052f73686f70000000046b2d3132	\\x7918cbc3684541dff2f5b20353569aaa23	event_fields	\\x	\\x6576656e745f6669656c6473	f	\\x20800000005f046e616d6553000000146576656e745f6669656c64732e73686f72742e32056661756c74530000000672656a6563740563652d696453000000046b2d31320963652d736f7572636553000000052f73686f7006616d6f756e74530000000131146576656e745f6669656c64732e73686f72742e32	\\x6576656e745f6669656c64732e73686f72742e32	20	\N	381	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:22Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "pRWav9a9YM7SmiNCf5dgaGsj2V0ux6Tv5SDgHz3oVzg", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	37	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	7370272368932840448	\N	0	f	f
158	36	mismatch	mismatch	the key is known with other content		0	0	0	0	\N	384	\N	2027-01-01 09:02:23.083358+00	2027-01-01 09:02:23.083367+00	\\x04000000052f73686f70000000046b2d3131	\\x7918c4d7414c2ad2536de4391dc25d2c25	event_fields	\\x	\\x6576656e745f6669656c6473	f	\\x20800000004f046e616d6553000000156576656e745f6669656c64732e6d69736d617463680563652d696453000000046b2d31310963652d736f7572636553000000052f73686f7006616d6f756e74530000000132156576656e745f6669656c64732e6d69736d61746368	\\x6576656e745f6669656c64732e73686f72742e31	20	\N	383	\N	\N	\N	f	\N	\N	37	\N	f	f	retry	none	f	\N	\N	\N	\N	\N	\N	\N	2189603459824173056	\N	0	f	f
159	36	failed	rejected	9ARTsw-4J76cLamA9fjPCY5FoZzYPVSjX-MVBe1NRT8		1	0	0	0	\N	386	\N	2027-01-01 09:02:23.405621+00	2027-01-01 09:02:23.405663+00	\\x05e1fd69ad6d71c5f3d141162b74bd692a851ee3b5d499e709b23b691e1f85dda9	\\x7918cbc3684541dff2f5b20353569aaa23	event_fields	\\x	\\x6576656e745f6669656c6473	f	\\x20800000014d046e616d6553000000126576656e745f6669656c64732e3234392e32056661756c74530000000672656a6563740563652d6964530000009578787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320963652d736f7572636553000000647979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131126576656e745f6669656c64732e3234392e32	\\x6576656e745f6669656c64732e3234392e32	18	\N	385	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:23Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "9ARTsw-4J76cLamA9fjPCY5FoZzYPVSjX-MVBe1NRT8", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	37	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	8312117353595706368	\N	0	f	f
160	36	failed	rejected	3hXRoY0tKr_dCute5NQ1zS13ImAfyLKAAMp1jUOCQWo		1	0	0	0	\N	388	\N	2027-01-01 09:02:23.63803+00	2027-01-01 09:02:23.63804+00	\\x05bb5e550dfd418ea29ea633e376ccdd1e62d60457e440879b58ca54bef4b019fe	\\x7918cbc3684541dff2f5b20353569aaa23	event_fields	\\x	\\x6576656e745f6669656c6473	f	\\x2080000002b3046e616d6553000000136576656e745f6669656c64732e6c6f6e672e32056661756c74530000000672656a6563740563652d69645300000259787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320963652d736f7572636553000000052f73686f7006616d6f756e74530000000131136576656e745f6669656c64732e6c6f6e672e32	\\x6576656e745f6669656c64732e6c6f6e672e32	19	\N	387	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:23Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "3hXRoY0tKr_dCute5NQ1zS13ImAfyLKAAMp1jUOCQWo", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	37	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	6560872816324839424	\N	0	f	f
162	35	failed	rejected	q2Lki0zRyrVtHXrI7b3rqV_SVXIUUyQw_bBDq-gmYEw		1	0	0	0	\N	392	\N	2027-01-01 09:02:24.340126+00	2027-01-01 09:02:24.340136+00	\\x05e1fd69ad6d71c5f3d141162b74bd692a851ee3b5d499e709b23b691e1f85dda9	\\x	event_none	\\x	\\x6576656e745f6e6f6e65	f	\\x20800000014b046e616d6553000000106576656e745f6e6f6e652e3234392e32056661756c74530000000672656a6563740563652d6964530000009578787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320963652d736f7572636553000000647979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131106576656e745f6e6f6e652e3234392e32	\\x6576656e745f6e6f6e652e3234392e32	16	\N	391	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:24Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "q2Lki0zRyrVtHXrI7b3rqV_SVXIUUyQw_bBDq-gmYEw", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	36	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	4385948289647984128	\N	0	f	f
163	35	failed	rejected	_GJ_XQGDXKl5Mma4Ia8_cwxeenOd1lYISLY4kAOZo-Y		1	0	0	0	\N	394	\N	2027-01-01 09:02:24.575146+00	2027-01-01 09:02:24.575154+00	\\x05bb5e550dfd418ea29ea633e376ccdd1e62d60457e440879b58ca54bef4b019fe	\\x	event_none	\\x	\\x6576656e745f6e6f6e65	f	\\x2080000002b1046e616d6553000000116576656e745f6e6f6e652e6c6f6e672e32056661756c74530000000672656a6563740563652d69645300000259787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320963652d736f7572636553000000052f73686f7006616d6f756e74530000000131116576656e745f6e6f6e652e6c6f6e672e32	\\x6576656e745f6e6f6e652e6c6f6e672e32	17	\N	393	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:24Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "_GJ_XQGDXKl5Mma4Ia8_cwxeenOd1lYISLY4kAOZo-Y", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	36	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	6916487228880081920	\N	0	f	f
164	37	failed	rejected	hg66WKuLeJ-ZSspAsuadSlun62Y1UpYhA6tmfj1f-Mc		1	0	0	0	\N	396	\N	2027-01-01 09:02:26.188867+00	2027-01-01 09:02:26.188931+00	\\x04000000046b2d31320000000473686f700000002071f4a22dcca66c11608e7160bcf33e635c7fe20eaf5012c54c9671bd1246ef36	\\x230d71f4a22dcca66c11608e7160bcf33e	mixed_body	\\x	\\x6d697865645f626f6479	f	\\x208000000050046e616d6553000000126d697865645f626f64792e73686f72742e32056661756c74530000000672656a656374016153000000046b2d31320162530000000473686f7006616d6f756e74530000000131126d697865645f626f64792e73686f72742e32	\\x6d697865645f626f64792e73686f72742e32	18	\N	395	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:26Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "hg66WKuLeJ-ZSspAsuadSlun62Y1UpYhA6tmfj1f-Mc", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	38	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	2363990884796169728	\N	0	f	f
165	37	failed	rejected	GeKU-GwOIdHoVZG17ig8GAH3UwGK33XRGoBOizmpV4w		1	0	0	0	\N	398	\N	2027-01-01 09:02:26.47453+00	2027-01-01 09:02:26.474535+00	\\x0400000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320000006f79797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797900000020527fc9141011ade0a99b19bb421210da01dcfad5b8c74d922e316454f67b9bb2	\\x230d527fc9141011ade0a99b19bb421210	mixed_body	\\x	\\x6d697865645f626f6479	f	\\x208000000119046e616d6553000000106d697865645f626f64792e3234332e32056661756c74530000000672656a65637401615300000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320162530000006f79797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131106d697865645f626f64792e3234332e32	\\x6d697865645f626f64792e3234332e32	16	\N	397	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:26Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "GeKU-GwOIdHoVZG17ig8GAH3UwGK33XRGoBOizmpV4w", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	38	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	3233686068221136896	\N	0	f	f
166	37	failed	rejected	TegqYZjNH8QjT47vCDD52XvtU2IuDcSHJan1ls3n8SE		1	0	0	0	\N	400	\N	2027-01-01 09:02:26.798138+00	2027-01-01 09:02:26.798146+00	\\x05899108611fac23e9d7a4d8935ffcc1eaa12c7dab2b098bcecc2eb090911be0c6	\\x230daa751cd3f908978334ae2f46e79971	mixed_body	\\x	\\x6d697865645f626f6479	f	\\x20800000011a046e616d6553000000106d697865645f626f64792e3234342e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000707979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131106d697865645f626f64792e3234342e32	\\x6d697865645f626f64792e3234342e32	16	\N	399	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:26Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "TegqYZjNH8QjT47vCDD52XvtU2IuDcSHJan1ls3n8SE", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	38	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	8868709087422939136	\N	0	f	f
167	37	failed	rejected	6VSqv-SJ2cxVUUUa6P-ZalPA6HgTLUXxqO1YCg_wT2w		1	0	0	0	\N	402	\N	2027-01-01 09:02:26.977615+00	2027-01-01 09:02:26.977625+00	\\x054014bdabe7b7d67543b90dda5077a0e3e301ba51ce8b50a16e7c6e873d0b7863	\\x230d04aa360980642d618a00c90bc6cb5f	mixed_body	\\x	\\x6d697865645f626f6479	f	\\x20800000011f046e616d6553000000106d697865645f626f64792e3234392e32056661756c74530000000672656a65637401615300000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320162530000007579797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131106d697865645f626f64792e3234392e32	\\x6d697865645f626f64792e3234392e32	16	\N	401	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:26Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "6VSqv-SJ2cxVUUUa6P-ZalPA6HgTLUXxqO1YCg_wT2w", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	38	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	8450990378457975808	\N	0	f	f
168	37	failed	rejected	29adjpIm8d-00Ub1HoQ4sPLypipABvC_nMbW2cEV9l0		1	0	0	0	\N	404	\N	2027-01-01 09:02:27.252961+00	2027-01-01 09:02:27.252971+00	\\x05efc32ca39ebf4dc79a071520b9e1f5e1a46deba0d0cefd20932317873312a783	\\x230dfca3e4d0bc02aa6a0cdec1be1a53af	mixed_body	\\x	\\x6d697865645f626f6479	f	\\x208000000120046e616d6553000000106d697865645f626f64792e3235302e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000767979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131106d697865645f626f64792e3235302e32	\\x6d697865645f626f64792e3235302e32	16	\N	403	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:27Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "29adjpIm8d-00Ub1HoQ4sPLypipABvC_nMbW2cEV9l0", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	38	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	7032303004709657600	\N	0	f	f
169	39	failed	rejected	r9SKOQnvhlPwTmbAcciYa60hv2ow3_MQDtsHVGZf8hc		1	0	0	0	\N	406	\N	2027-01-01 09:02:27.616332+00	2027-01-01 09:02:27.616428+00	\\x04000000046b2d31320000000473686f700000002080e1f05fdb8cc218efa9c8492d9026ecc9c2db4ce03a3ff1b9ece2800bc90bfc	\\x7918cbc3684541dff2f5b20353569aaa23	mixed_fields	\\x	\\x6d697865645f6669656c6473	f	\\x208000000052046e616d6553000000146d697865645f6669656c64732e73686f72742e32056661756c74530000000672656a656374016153000000046b2d31320162530000000473686f7006616d6f756e74530000000131146d697865645f6669656c64732e73686f72742e32	\\x6d697865645f6669656c64732e73686f72742e32	20	\N	405	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:27Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "r9SKOQnvhlPwTmbAcciYa60hv2ow3_MQDtsHVGZf8hc", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	40	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	324738566688048000	\N	0	f	f
170	39	mismatch	mismatch	the key is known with other content		0	0	0	0	\N	408	\N	2027-01-01 09:02:27.814319+00	2027-01-01 09:02:27.814325+00	\\x04000000046b2d31310000000473686f70000000209cb2a1a89ede7f8566d7988b9739b20aef52ec8c980b7c98d958f487b89e6f0c	\\x7918c4d7414c2ad2536de4391dc25d2c25	mixed_fields	\\x	\\x6d697865645f6669656c6473	f	\\x208000000042046e616d6553000000156d697865645f6669656c64732e6d69736d61746368016153000000046b2d31310162530000000473686f7006616d6f756e74530000000132156d697865645f6669656c64732e6d69736d61746368	\\x6d697865645f6669656c64732e73686f72742e31	20	\N	407	\N	\N	\N	f	\N	\N	40	\N	f	f	retry	none	f	\N	\N	\N	\N	\N	\N	\N	777282379119297792	\N	0	f	f
171	39	failed	rejected	MH0nabUhxesg1hpZyFNCXHDvqKR3tCWD2KH1eCFJ8Nc		1	0	0	0	\N	410	\N	2027-01-01 09:02:28.088591+00	2027-01-01 09:02:28.088597+00	\\x0400000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320000006f79797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797900000020d30e3715fa6b26db4d51bf4b54dd995a2a4fccb65b4019e2cdcc2e8b57f4bb1d	\\x7918cbc3684541dff2f5b20353569aaa23	mixed_fields	\\x	\\x6d697865645f6669656c6473	f	\\x20800000011b046e616d6553000000126d697865645f6669656c64732e3234332e32056661756c74530000000672656a65637401615300000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320162530000006f79797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131126d697865645f6669656c64732e3234332e32	\\x6d697865645f6669656c64732e3234332e32	18	\N	409	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:28Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "MH0nabUhxesg1hpZyFNCXHDvqKR3tCWD2KH1eCFJ8Nc", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	40	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	7115823273899126784	\N	0	f	f
172	39	failed	rejected	QX-huq26w05LNukx2dhQUMiIx_y1w5QwUBD7GhPNQ6k		1	0	0	0	\N	412	\N	2027-01-01 09:02:28.381088+00	2027-01-01 09:02:28.381093+00	\\x053de18b903923775bac72c46f03dab721236320db9f14476a936d187c37eb60d1	\\x7918cbc3684541dff2f5b20353569aaa23	mixed_fields	\\x	\\x6d697865645f6669656c6473	f	\\x20800000011c046e616d6553000000126d697865645f6669656c64732e3234342e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000707979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131126d697865645f6669656c64732e3234342e32	\\x6d697865645f6669656c64732e3234342e32	18	\N	411	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:28Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "QX-huq26w05LNukx2dhQUMiIx_y1w5QwUBD7GhPNQ6k", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	40	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	69212459775025440	\N	0	f	f
173	39	failed	rejected	sb0eajxdp7OKR73SsWSdzWWmM8eFw2TtGjGJzrJmQ9A		1	0	0	0	\N	414	\N	2027-01-01 09:02:28.609993+00	2027-01-01 09:02:28.609999+00	\\x05e4c18c1e3feef7a2929778d625f9dd876da1ef0fcd94f17f764cda65be9e68fc	\\x7918cbc3684541dff2f5b20353569aaa23	mixed_fields	\\x	\\x6d697865645f6669656c6473	f	\\x208000000121046e616d6553000000126d697865645f6669656c64732e3234392e32056661756c74530000000672656a65637401615300000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320162530000007579797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131126d697865645f6669656c64732e3234392e32	\\x6d697865645f6669656c64732e3234392e32	18	\N	413	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:28Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "sb0eajxdp7OKR73SsWSdzWWmM8eFw2TtGjGJzrJmQ9A", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	40	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	2815110257185403904	\N	0	f	f
174	39	failed	rejected	ecKNNOriI7OTuEkbAxrlmo2Nx0nEwNLnDoq9T-7SDm4		1	0	0	0	\N	416	\N	2027-01-01 09:02:28.88592+00	2027-01-01 09:02:28.885925+00	\\x0527ffab3278dff293349dd1a9d1f227224be88f9b2795cd4e08c0ef2118e8ab3e	\\x7918cbc3684541dff2f5b20353569aaa23	mixed_fields	\\x	\\x6d697865645f6669656c6473	f	\\x208000000122046e616d6553000000126d697865645f6669656c64732e3235302e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000767979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131126d697865645f6669656c64732e3235302e32	\\x6d697865645f6669656c64732e3235302e32	18	\N	415	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:28Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "ecKNNOriI7OTuEkbAxrlmo2Nx0nEwNLnDoq9T-7SDm4", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	40	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	8192979686310082560	\N	0	f	f
175	38	failed	rejected	p2VzLbNDBHRRaDYVteYg2dvLX4HJO3NNfo0SAx2DcDw		1	0	0	0	\N	418	\N	2027-01-01 09:02:29.181152+00	2027-01-01 09:02:29.181209+00	\\x04000000046b2d31320000000473686f70000000203aff60d86d081eef1032863e4f2b8f4d4f6518b8734bb71964fcc202a44422de	\\x	mixed_none	\\x	\\x6d697865645f6e6f6e65	f	\\x208000000050046e616d6553000000126d697865645f6e6f6e652e73686f72742e32056661756c74530000000672656a656374016153000000046b2d31320162530000000473686f7006616d6f756e74530000000131126d697865645f6e6f6e652e73686f72742e32	\\x6d697865645f6e6f6e652e73686f72742e32	18	\N	417	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:29Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "p2VzLbNDBHRRaDYVteYg2dvLX4HJO3NNfo0SAx2DcDw", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	39	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	2695972447960739840	\N	0	f	f
176	38	failed	rejected	IRqo9hr1-OFy0ig7_61GlJ7qtI0XC9097GTSqtBB8a0		1	0	0	0	\N	420	\N	2027-01-01 09:02:29.488904+00	2027-01-01 09:02:29.48891+00	\\x0400000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320000006f79797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797900000020dd0f43d9194f94cfedb28305c55d1fe618d8c316f7348e4ae654b96c9ac7056e	\\x	mixed_none	\\x	\\x6d697865645f6e6f6e65	f	\\x208000000119046e616d6553000000106d697865645f6e6f6e652e3234332e32056661756c74530000000672656a65637401615300000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320162530000006f79797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131106d697865645f6e6f6e652e3234332e32	\\x6d697865645f6e6f6e652e3234332e32	16	\N	419	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:29Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "IRqo9hr1-OFy0ig7_61GlJ7qtI0XC9097GTSqtBB8a0", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	39	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	4608489387311113728	\N	0	f	f
177	38	failed	rejected	A_N97beddatuARdRlzIyYHCNnHRahPKE4rHr-DKx2io		1	0	0	0	\N	422	\N	2027-01-01 09:02:29.756907+00	2027-01-01 09:02:29.756912+00	\\x059c9e7a49fd17de0616d8a8fcee449b8b6e99c35fd08c44954b3b7be9b69f0ddf	\\x	mixed_none	\\x	\\x6d697865645f6e6f6e65	f	\\x20800000011a046e616d6553000000106d697865645f6e6f6e652e3234342e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000707979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131106d697865645f6e6f6e652e3234342e32	\\x6d697865645f6e6f6e652e3234342e32	16	\N	421	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:29Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "A_N97beddatuARdRlzIyYHCNnHRahPKE4rHr-DKx2io", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	39	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	8876206810412780544	\N	0	f	f
178	38	failed	rejected	45GYJZA9ouIbcKJtpxQbD-rcmIcwbfoGf9qBlnsd9GM		1	0	0	0	\N	424	\N	2027-01-01 09:02:29.96317+00	2027-01-01 09:02:29.963175+00	\\x0599063b67fdc6001527875241c8438ed20d09c687ae11be2769cca8d3bc4350e1	\\x	mixed_none	\\x	\\x6d697865645f6e6f6e65	f	\\x20800000011f046e616d6553000000106d697865645f6e6f6e652e3234392e32056661756c74530000000672656a65637401615300000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878320162530000007579797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131106d697865645f6e6f6e652e3234392e32	\\x6d697865645f6e6f6e652e3234392e32	16	\N	423	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:29Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "45GYJZA9ouIbcKJtpxQbD-rcmIcwbfoGf9qBlnsd9GM", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	39	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	2456486170015058432	\N	0	f	f
179	38	failed	rejected	yvHKC-Hu9Idg1x9WPQOl9-WC1kL4Gvkmj2a5840DLxc		1	0	0	0	\N	426	\N	2027-01-01 09:02:30.296682+00	2027-01-01 09:02:30.296689+00	\\x05a385045df60064cf5b0bd3d856c01b593db493465f2e497be56a253b868180b3	\\x	mixed_none	\\x	\\x6d697865645f6e6f6e65	f	\\x208000000120046e616d6553000000106d697865645f6e6f6e652e3235302e32056661756c74530000000672656a6563740161530000006478787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787832016253000000767979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797906616d6f756e74530000000131106d697865645f6e6f6e652e3235302e32	\\x6d697865645f6e6f6e652e3235302e32	16	\N	425	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:30Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "yvHKC-Hu9Idg1x9WPQOl9-WC1kL4Gvkmj2a5840DLxc", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	39	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	1814582300258646784	\N	0	f	f
180	40	failed	rejected	_IIUsgjkxSMmFdlC_bk29eWfnj2orZZJKVbPaQPSDAk		1	0	0	0	\N	428	\N	2027-01-01 09:02:31.631026+00	2027-01-01 09:02:31.631088+00	\\x06d7292983f29a518b7c65d8326643a52590afde0bf9069e693c340f55d390ba3e	\\x230dd7292983f29a518b7c65d8326643a5	body_body	\\x	\\x626f64795f626f6479	f	\\x208000000038046e616d655300000010626f64795f626f64792e626f64792e32056661756c74530000000672656a65637406616d6f756e7453000000013110626f64795f626f64792e626f64792e32	\\x626f64795f626f64792e626f64792e32	16	\N	427	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:31Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "_IIUsgjkxSMmFdlC_bk29eWfnj2orZZJKVbPaQPSDAk", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	41	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	1848205793451584000	\N	0	f	f
181	41	failed	rejected	ATOVPBZu4bhGLLBKDWgUyMDqJqd3HqWMITbXgVh-NXk		1	0	0	0	\N	430	\N	2027-01-01 09:02:31.958017+00	2027-01-01 09:02:31.958121+00	\\x06e283eb967c161d61c44e4aac6c0c7e945d9fd32b98213501d9e6e2872dff43e7	\\x7918cbc3684541dff2f5b20353569aaa23	body_fields	\\x	\\x626f64795f6669656c6473	f	\\x20800000003a046e616d655300000012626f64795f6669656c64732e626f64792e32056661756c74530000000672656a65637406616d6f756e7453000000013112626f64795f6669656c64732e626f64792e32	\\x626f64795f6669656c64732e626f64792e32	18	\N	429	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:31Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "ATOVPBZu4bhGLLBKDWgUyMDqJqd3HqWMITbXgVh-NXk", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	42	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	1888764968015864320	\N	0	f	f
182	41	mismatch	mismatch	the key is known with other content		0	0	0	0	\N	432	\N	2027-01-01 09:02:32.10775+00	2027-01-01 09:02:32.107762+00	\\x0609c85a9dbea37c918d0e212bc24571f437e3f7ef43cb35206d2e8e99aa94b054	\\x7918c4d7414c2ad2536de4391dc25d2c25	body_fields	\\x	\\x626f64795f6669656c6473	f	\\x20800000002b046e616d655300000014626f64795f6669656c64732e6d69736d6174636806616d6f756e7453000000013214626f64795f6669656c64732e6d69736d61746368	\\x626f64795f6669656c64732e626f64792e31	18	\N	431	\N	\N	\N	f	\N	\N	42	\N	f	f	retry	none	f	\N	\N	\N	\N	\N	\N	\N	4693841690700702720	\N	0	f	f
183	42	failed	rejected	kVDVBf4-Fk0x1VwXDiZf5CP3Jlp43tQ3QgxsZ_ELIx0		1	0	0	0	\N	434	\N	2027-01-01 09:02:32.509706+00	2027-01-01 09:02:32.509764+00	\\x06795918b80b38745a787fc12738aa9cc452fc2a81cef62395f88d3bf7b203465f	\\x	body_none	\\x	\\x626f64795f6e6f6e65	f	\\x208000000038046e616d655300000010626f64795f6e6f6e652e626f64792e32056661756c74530000000672656a65637406616d6f756e7453000000013110626f64795f6e6f6e652e626f64792e32	\\x626f64795f6e6f6e652e626f64792e32	16	\N	433	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:32Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "kVDVBf4-Fk0x1VwXDiZf5CP3Jlp43tQ3QgxsZ_ELIx0", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	43	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	8334949224708466688	\N	0	f	f
184	45	failed	rejected	QNoHvFWwr4Xru0EplTx0SzJgo6SckzYJDAO-qFj0qbM		1	0	0	0	\N	436	\N	2027-01-01 09:02:33.809635+00	2027-01-01 09:02:33.809691+00	\\x016b2d3132	\\x230d393e9c8bbde51c49cbe659fe3faa79	missing_body	\\x	\\x6d697373696e675f626f6479	f	\\x208000000047046e616d6553000000146d697373696e675f626f64792e676976656e2e32056661756c74530000000672656a656374016153000000046b2d313206616d6f756e74530000000131146d697373696e675f626f64792e676976656e2e32	\\x6d697373696e675f626f64792e676976656e2e32	20	\N	435	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:33Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "QNoHvFWwr4Xru0EplTx0SzJgo6SckzYJDAO-qFj0qbM", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	46	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	8794097662529470464	\N	0	f	f
185	45	failed	rejected	yTlx-LCbQ5EzSEC10lOc5fEN66wIPVBIx0MovmZh47s		1	0	0	0	\N	438	\N	2027-01-01 09:02:34.100899+00	2027-01-01 09:02:34.100904+00	\\x06fc8da20de6e90bb7851c2b4770b7d0c5ab1efd4008815bcaef4d5f697f0feaa5	\\x230dfc8da20de6e90bb7851c2b4770b7d0	missing_body	\\x	\\x6d697373696e675f626f6479	f	\\x20800000003b046e616d6553000000136d697373696e675f626f64792e626f64792e32056661756c74530000000672656a65637406616d6f756e74530000000131136d697373696e675f626f64792e626f64792e32	\\x6d697373696e675f626f64792e626f64792e32	19	\N	437	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:34Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "yTlx-LCbQ5EzSEC10lOc5fEN66wIPVBIx0MovmZh47s", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	46	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	7491853224215596032	\N	0	f	f
186	43	failed	rejected	rQx1OIwoCJ4dJ6WqnRbN65c0QbcaKWlOmRAHAxjDGbc		1	0	0	0	\N	440	\N	2027-01-01 09:02:34.428727+00	2027-01-01 09:02:34.428786+00	\\x016b2d3132	\\x7918cbc3684541dff2f5b20353569aaa23	missing_fields	\\x	\\x6d697373696e675f6669656c6473	f	\\x208000000049046e616d6553000000166d697373696e675f6669656c64732e676976656e2e32056661756c74530000000672656a656374016153000000046b2d313206616d6f756e74530000000131166d697373696e675f6669656c64732e676976656e2e32	\\x6d697373696e675f6669656c64732e676976656e2e32	22	\N	439	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:34Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "rQx1OIwoCJ4dJ6WqnRbN65c0QbcaKWlOmRAHAxjDGbc", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	44	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	6237082291173611520	\N	0	f	f
187	43	mismatch	mismatch	the key is known with other content		0	0	0	0	\N	442	\N	2027-01-01 09:02:34.542796+00	2027-01-01 09:02:34.542803+00	\\x016b2d3131	\\x7918c4d7414c2ad2536de4391dc25d2c25	missing_fields	\\x	\\x6d697373696e675f6669656c6473	f	\\x208000000039046e616d6553000000176d697373696e675f6669656c64732e6d69736d61746368016153000000046b2d313106616d6f756e74530000000132176d697373696e675f6669656c64732e6d69736d61746368	\\x6d697373696e675f6669656c64732e676976656e2e31	22	\N	441	\N	\N	\N	f	\N	\N	44	\N	f	f	retry	none	f	\N	\N	\N	\N	\N	\N	\N	1839766933242842112	\N	0	f	f
188	43	failed	rejected	Ri9uj6NT5Uqv7D0Jzrx-lmiQy-PBOtPaazIu0UGb3MQ		1	0	0	0	\N	444	\N	2027-01-01 09:02:34.90924+00	2027-01-01 09:02:34.909249+00	\\x068c44a8b50054f4bcfff8e532f13179a8a64ed47eaa8960f9f93b935b5e0c730c	\\x7918cbc3684541dff2f5b20353569aaa23	missing_fields	\\x	\\x6d697373696e675f6669656c6473	f	\\x20800000003d046e616d6553000000156d697373696e675f6669656c64732e626f64792e32056661756c74530000000672656a65637406616d6f756e74530000000131156d697373696e675f6669656c64732e626f64792e32	\\x6d697373696e675f6669656c64732e626f64792e32	21	\N	443	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:34Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "Ri9uj6NT5Uqv7D0Jzrx-lmiQy-PBOtPaazIu0UGb3MQ", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	44	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	3402362880949100544	\N	0	f	f
189	44	failed	rejected	xV_SANFAY51mTWq6LVusWZLH0tFMBDo9Cfzmu-NABWk		1	0	0	0	\N	446	\N	2027-01-01 09:02:35.316084+00	2027-01-01 09:02:35.316161+00	\\x016b2d3132	\\x	missing_none	\\x	\\x6d697373696e675f6e6f6e65	f	\\x208000000047046e616d6553000000146d697373696e675f6e6f6e652e676976656e2e32056661756c74530000000672656a656374016153000000046b2d313206616d6f756e74530000000131146d697373696e675f6e6f6e652e676976656e2e32	\\x6d697373696e675f6e6f6e652e676976656e2e32	20	\N	445	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:35Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "xV_SANFAY51mTWq6LVusWZLH0tFMBDo9Cfzmu-NABWk", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	45	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	7679270310776685568	\N	0	f	f
190	44	failed	rejected	TlLCZ0BFO9PWfwveqDMw_bTac6JNPufY3hAO2TRdX9s		1	0	0	0	\N	448	\N	2027-01-01 09:02:35.538867+00	2027-01-01 09:02:35.538872+00	\\x06a93ecb9e0ca5c933031dcd2e23814560175cdbd185f29ca1aeff5b8f933b4619	\\x	missing_none	\\x	\\x6d697373696e675f6e6f6e65	f	\\x20800000003b046e616d6553000000136d697373696e675f6e6f6e652e626f64792e32056661756c74530000000672656a65637406616d6f756e74530000000131136d697373696e675f6e6f6e652e626f64792e32	\\x6d697373696e675f6e6f6e652e626f64792e32	19	\N	447	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:35Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "TlLCZ0BFO9PWfwveqDMw_bTac6JNPufY3hAO2TRdX9s", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	45	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	4153993722957991424	\N	0	f	f
191	46	failed	rejected	_x_K-JpfEP9KZJGUq9tbuPyfwoHkGEY8HX8Dz1UbDzc		1	0	0	0	\N	450	\N	2027-01-01 09:02:36.643651+00	2027-01-01 09:02:36.643765+00	\\x017374617465732e6661696c6564	\\x230de0a590d86dea22ece399de271dcbff	states	\\x	\\x737461746573	f	\\xa8c00a746578742f706c61696e0000011a046e616d65530000000d7374617465732e6661696c6564056661756c74530000000672656a6563740774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040d7374617465732e6661696c6564000000005f5e1000	\\x626f64792000ff	7	\N	449	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:36Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "_x_K-JpfEP9KZJGUq9tbuPyfwoHkGEY8HX8Dz1UbDzc", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	47	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	4938358053078821888	\N	0	f	f
192	46	waiting	retry	GRzF5VIGZlypSfqn5nsr4ApsdgdlEWAorFRcifnikbs		1	0	0	0	2027-01-01 10:02:36.82273+00	452	\N	2027-01-01 09:02:36.823058+00	2027-01-01 09:02:36.823073+00	\\x017374617465732e77616974696e67	\\x230de0a590d86dea22ece399de271dcbff	states	\\x	\\x737461746573	f	\\xa8c00a746578742f706c61696e0000011a046e616d65530000000e7374617465732e77616974696e67056661756c74530000000572657472790774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040e7374617465732e77616974696e67000000005f5e1000	\\x626f64792000ff	7	\N	451	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:36Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "GRzF5VIGZlypSfqn5nsr4ApsdgdlEWAorFRcifnikbs", "output": null, "reason": "retry", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	47	\N	f	f	retry	failed	f	\N	\N	\N	\N	\N	\N	\N	5064174135720486912	\N	0	f	f
193	46	mismatch	mismatch	the key is known with other content		0	0	0	0	\N	454	\N	2027-01-01 09:02:37.018959+00	2027-01-01 09:02:37.018971+00	\\x017374617465732e646f6e65	\\x230dd9298a10d1b0735837dc4bd85dac64	states	\\x	\\x737461746573	f	\\xa8c00a746578742f706c61696e00000107046e616d65530000000b7374617465732e646f6e650774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040b7374617465732e646f6e65000000005f5e1000	\\x6f74686572	5	\N	453	\N	\N	\N	f	\N	\N	47	\N	f	f	retry	none	f	\N	\N	\N	\N	\N	\N	\N	2420941465119977984	\N	0	f	f
194	46	failed	too_large	body of 1202 bytes is over max_message_bytes = 1024		0	0	0	0	\N	456	\N	2027-01-01 09:02:37.255083+00	2027-01-01 09:02:37.255104+00	\N	\\x	states	\\x	\\x737461746573	f	\\xa8c00a746578742f706c61696e00000108046e616d65530000000c7374617465732e6c617267650774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040c7374617465732e6c61726765000000005f5e1000	\N	1202	\N	455	\N	\N	\N	f	\N	\N	47	\N	f	f	retry	none	f	\N	\N	\N	\N	\N	\N	\N	2755375330650124800	\N	0	f	f
195	46	failed	sql_error	division_by_zero (SQLSTATE 22012)	22012	1	0	0	0	\N	458	\N	2027-01-01 09:02:37.970759+00	2027-01-01 09:02:37.970771+00	\\x017374617465732e73716c5f6572726f72	\\x230de0a590d86dea22ece399de271dcbff	states	\\x	\\x737461746573	f	\\xa8c00a746578742f706c61696e00000120046e616d6553000000107374617465732e73716c5f6572726f72056661756c74530000000973716c5f6572726f720774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e6572620704107374617465732e73716c5f6572726f72000000005f5e1000	\\x626f64792000ff	7	\N	457	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:37Z", "host": "recorded_host", "build": "4817aee61ec7", "error": "division_by_zero (SQLSTATE 22012)", "detail": "division_by_zero (SQLSTATE 22012)", "output": null, "reason": "sql_error", "attempt": 1, "version": null, "backtrace": null, "statement": "SELECT public.witness($1, $2, $3, $4, $5)"}]	47	\N	f	f	retry	failed	f	\N	\N	\N	\N	\N	\N	\N	3509262628581121024	\N	0	f	f
196	46	failed	broken	the handler returned 42, which is not a valid result		1	0	0	0	\N	460	\N	2027-01-01 09:02:38.287611+00	2027-01-01 09:02:38.287623+00	\\x017374617465732e62726f6b656e	\\x230de0a590d86dea22ece399de271dcbff	states	\\x	\\x737461746573	f	\\xa8c00a746578742f706c61696e0000011a046e616d65530000000d7374617465732e62726f6b656e056661756c74530000000662726f6b656e0774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040d7374617465732e62726f6b656e000000005f5e1000	\\x626f64792000ff	7	\N	459	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:38Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "the handler returned 42, which is not a valid result", "output": null, "reason": "broken", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	47	\N	f	f	retry	harmful	f	\N	\N	\N	\N	\N	\N	\N	6221737541655083008	\N	0	f	f
197	46	failed	crashed	worker exited with code 1		1	1	0	0	\N	462	\N	2027-01-01 09:02:38.873953+00	2027-01-01 09:02:38.87402+00	\\x017374617465732e6372617368	\\x230de0a590d86dea22ece399de271dcbff	states	\\x	\\x737461746573	f	\\xa8c00a746578742f706c61696e00000118046e616d65530000000c7374617465732e6372617368056661756c74530000000563726173680774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040c7374617465732e6372617368000000005f5e1000	\\x626f64792000ff	7	\N	461	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:38Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "worker exited with code 1", "output": null, "reason": "crashed", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	47	\N	f	f	retry	failed	f	\N	\N	\N	\N	\N	\N	\N	1536925831379188224	\N	0	f	f
198	46	discarded	rejected	QBNy4OMgJSy9Xvll9MQPXhA5Sn6nD1q1LE2Sn2YnjHg		1	0	0	0	\N	466	\N	2027-01-01 09:02:39.082224+00	2027-01-01 09:02:39.415334+00	\\x017374617465732e646973636172646564	\\x230de0a590d86dea22ece399de271dcbff	states	\\x	\\x737461746573	f	\\x20800000002b046e616d6553000000107374617465732e646973636172646564056661756c74530000000672656a656374107374617465732e646973636172646564	\\x626f64792000ff	7	\N	463	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:39Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "QBNy4OMgJSy9Xvll9MQPXhA5Sn6nD1q1LE2Sn2YnjHg", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	47	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	5838879138536983552	\N	0	f	f
200	47	failed	timed_out	canceling statement due to statement timeout (SQLSTATE 57014)	57014	1	0	0	0	\N	470	\N	2027-01-01 09:02:41.32641+00	2027-01-01 09:02:41.326424+00	\\x0168617374792e68616e67	\\x230de0a590d86dea22ece399de271dcbff	hasty	\\x	\\x6861737479	f	\\x208000000023046e616d65530000000a68617374792e68616e67056661756c74530000000468616e670a68617374792e68616e67	\\x626f64792000ff	7	\N	469	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:41Z", "host": "recorded_host", "build": "4817aee61ec7", "error": "canceling statement due to statement timeout (SQLSTATE 57014)", "detail": "canceling statement due to statement timeout (SQLSTATE 57014)", "output": null, "reason": "timed_out", "attempt": 1, "version": null, "backtrace": null, "statement": "SELECT public.witness($1, $2, $3, $4, $5)"}]	48	\N	f	f	retry	failed	f	\N	\N	\N	\N	\N	\N	\N	6215601989168054272	\N	0	f	f
201	48	failed	no_key	header:a is missing or empty		0	0	0	0	\N	472	\N	2027-01-01 09:02:42.532411+00	2027-01-01 09:02:42.532518+00	\N	\\x	keyless	\\x	\\x6b65796c657373	f	\\xa8c00a746578742f706c61696e0000010b046e616d65530000000f6b65796c6573732e6d697373696e670774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040f6b65796c6573732e6d697373696e67000000005f5e1000	\\x626f64792000ff	7	\N	471	\N	\N	\N	f	\N	\N	49	\N	f	f	retry	none	f	\N	\N	\N	\N	\N	\N	\N	5597354020363097088	\N	0	f	f
202	48	failed	unusable_key	header:a is a table, not a single value		0	0	0	0	\N	474	\N	2027-01-01 09:02:42.694826+00	2027-01-01 09:02:42.694836+00	\N	\\x	keyless	\\x	\\x6b65796c657373	f	\\x20800000001e046e616d65530000000d6b65796c6573732e7461626c65016146000000000d6b65796c6573732e7461626c65	\\x626f64792000ff	7	\N	473	\N	\N	\N	f	\N	\N	49	\N	f	f	retry	none	f	\N	\N	\N	\N	\N	\N	\N	3039315928856530944	\N	0	f	f
204	50	failed	rejected	_Wgg5GJGmaqelzAKzhG_4geyS4AKxR_sqdrF9iKQxmg		1	0	0	0	\N	478	\N	2027-01-01 09:02:44.020597+00	2027-01-01 09:02:44.020688+00	\\x01726976616c732e31	\\x230de0a590d86dea22ece399de271dcbff	rivals	\\x	\\x726976616c73	f	\\x208000000023046e616d655300000008726976616c732e31056661756c74530000000672656a65637408726976616c732e31	\\x626f64792000ff	7	\N	477	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:44Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "_Wgg5GJGmaqelzAKzhG_4geyS4AKxR_sqdrF9iKQxmg", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	51	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	1034127074459460352	\N	0	f	f
205	50	failed	rejected	_Wgg5GJGmaqelzAKzhG_4geyS4AKxR_sqdrF9iKQxmg		1	0	0	0	\N	480	\N	2027-01-01 09:02:44.243709+00	2027-01-01 09:02:44.243722+00	\\x01726976616c732e31	\\x230dd9298a10d1b0735837dc4bd85dac64	rivals	\\x	\\x726976616c73	f	\\x208000000023046e616d655300000008726976616c732e31056661756c74530000000672656a65637408726976616c732e31	\\x6f74686572	5	\N	479	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:44Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "_Wgg5GJGmaqelzAKzhG_4geyS4AKxR_sqdrF9iKQxmg", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	51	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	2150033442224450048	\N	0	f	f
206	55	failed	rejected	HvVWt6hM_p1My01mW5OQTcC_fsq4P58tIB1lBKa_WSE		1	0	0	0	\N	482	\N	2027-01-01 09:02:48.02702+00	2027-01-01 09:02:48.027102+00	\\x01646561642e6661696c6564	\\x230de0a590d86dea22ece399de271dcbff	dead	\\x	\\x64656164	f	\\xa8c00a746578742f706c61696e00000118046e616d65530000000b646561642e6661696c6564056661756c74530000000672656a6563740774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040b646561642e6661696c6564000000005f5e1000	\\x626f64792000ff	7	\N	481	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:48Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "HvVWt6hM_p1My01mW5OQTcC_fsq4P58tIB1lBKa_WSE", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	56	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	2494611390953971712	\N	0	f	f
207	55	waiting	retry	lOQYNZ2-uAaHUCwyBHbvlLTPvv_des3wBekgwjAGusY		1	0	0	0	2027-01-01 10:02:48.201629+00	484	\N	2027-01-01 09:02:48.20185+00	2027-01-01 09:02:48.20186+00	\\x01646561642e77616974696e67	\\x230de0a590d86dea22ece399de271dcbff	dead	\\x	\\x64656164	f	\\xa8c00a746578742f706c61696e00000118046e616d65530000000c646561642e77616974696e67056661756c74530000000572657472790774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040c646561642e77616974696e67000000005f5e1000	\\x626f64792000ff	7	\N	483	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:48Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "lOQYNZ2-uAaHUCwyBHbvlLTPvv_des3wBekgwjAGusY", "output": null, "reason": "retry", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	56	\N	f	f	retry	failed	f	\N	\N	\N	\N	\N	\N	\N	339980051679967360	\N	0	f	f
208	54	failed	rejected	g2UJZm5BSGJxZdpQue1aYCBKjZ0M0p_khc4m8M1kWSU		1	0	0	0	\N	486	\N	2027-01-01 09:02:48.656718+00	2027-01-01 09:02:48.656842+00	\\x01646561645f6f776e2e6661696c6564	\\x230de0a590d86dea22ece399de271dcbff	dead_own	\\x	\\x646561645f6f776e	f	\\xa8c00a746578742f706c61696e0000011c046e616d65530000000f646561645f6f776e2e6661696c6564056661756c74530000000672656a6563740774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040f646561645f6f776e2e6661696c6564000000005f5e1000	\\x626f64792000ff	7	\N	485	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:48Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "g2UJZm5BSGJxZdpQue1aYCBKjZ0M0p_khc4m8M1kWSU", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	55	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	5331373121838410752	\N	0	f	f
209	54	waiting	retry	WFFqTzCrsg2vEJDXXo5NZunZvntf0GX-kQsAKhHT2PY		1	0	0	0	2027-01-01 10:02:48.855077+00	488	\N	2027-01-01 09:02:48.855287+00	2027-01-01 09:02:48.855296+00	\\x01646561645f6f776e2e77616974696e67	\\x230de0a590d86dea22ece399de271dcbff	dead_own	\\x	\\x646561645f6f776e	f	\\xa8c00a746578742f706c61696e0000011c046e616d655300000010646561645f6f776e2e77616974696e67056661756c74530000000572657472790774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e657262070410646561645f6f776e2e77616974696e67000000005f5e1000	\\x626f64792000ff	7	\N	487	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:02:48Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "WFFqTzCrsg2vEJDXXo5NZunZvntf0GX-kQsAKhHT2PY", "output": null, "reason": "retry", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	55	\N	f	f	retry	failed	f	\N	\N	\N	\N	\N	\N	\N	6690651202206299136	\N	0	f	f
216	59	failed	daemon_crashed	the daemon, or its consumer process, ended each of the last 3 times that it ran		3	0	0	0	\N	502	\N	2027-01-01 09:02:57.796604+00	2027-01-01 09:02:57.796703+00	\\x01656e6465645f6f6674656e2e68616e67	\\x230de0a590d86dea22ece399de271dcbff	ended_often	\\x	\\x656e6465645f6f6674656e	t	\\x208000000029046e616d655300000010656e6465645f6f6674656e2e68616e67056661756c74530000000468616e6710656e6465645f6f6674656e2e68616e67	\\x626f64792000ff	7	\N	501	\N	\N	\N	f	\N	\N	62	\N	f	f	retry	harmful	f	\N	\N	\N	\N	\N	\N	\N	1144319480813371008	\N	0	f	f
211	56	waiting	retry	CXp2Fmyujga0hWbFCp8o9nUippYF7DHveF8geWfwaBk		1	0	0	0	2027-01-01 10:02:50.412919+00	492	\N	2027-01-01 09:02:50.413084+00	2027-01-01 09:02:50.41309+00	\\x0172656e616d65642e77616974696e67	\\x230de0a590d86dea22ece399de271dcbff	renamed	\\x	\\x72656e616d6564	f	\\xa8c00a746578742f706c61696e0000011b046e616d65530000000f72656e616d65642e77616974696e67056661756c74530000000572657472790774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040f72656e616d65642e77616974696e67000000005f5e1000	\\x626f64792000ff	7	\N	491	\N	new_name	\N	f	\N	[{"at": "2027-01-01T09:02:50Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "CXp2Fmyujga0hWbFCp8o9nUippYF7DHveF8geWfwaBk", "output": null, "reason": "retry", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	60	\N	f	f	retry	failed	f	\N	\N	\N	\N	\N	\N	\N	8320481131493657600	\N	0	f	f
217	60	unresolved	unknown	Z15RlLT8h8qzTLNb0dIKJvDmPfnSmepJFjusZAnPXRM		1	0	0	0	\N	504	\N	2027-01-01 09:02:58.895278+00	2027-01-01 09:02:58.895357+00	\\x016f7574736964652e68617070656e6564	\\x230de0a590d86dea22ece399de271dcbff	outside	\\x	\\x6f757473696465	f	\\x20800000002c046e616d6553000000106f7574736964652e68617070656e6564056661756c745300000007756e6b6e6f776e106f7574736964652e68617070656e6564	\\x626f64792000ff	7	\N	503	\N	\N	0	t	\N	[{"at": "2027-01-01T09:02:58Z", "host": "recorded_host", "build": "5e3025689754", "error": null, "detail": "Z15RlLT8h8qzTLNb0dIKJvDmPfnSmepJFjusZAnPXRM", "output": null, "reason": "unknown", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	63	\N	f	f	retry	unanswered	f	\N	\N	\N	\N	\N	\N	\N	6492502274147617792	\N	0	f	f
218	60	unresolved	unknown	YQkgtxnmh9n4_67uKhrCqlSYeo3AmcPx0pImV-RK4Jg		1	0	0	0	\N	506	\N	2027-01-01 09:02:59.0589+00	2027-01-01 09:02:59.058908+00	\\x016f7574736964652e6c6f7374	\\x230de0a590d86dea22ece399de271dcbff	outside	\\x	\\x6f757473696465	f	\\x208000000028046e616d65530000000c6f7574736964652e6c6f7374056661756c745300000007756e6b6e6f776e0c6f7574736964652e6c6f7374	\\x626f64792000ff	7	\N	505	\N	\N	0	t	\N	[{"at": "2027-01-01T09:02:59Z", "host": "recorded_host", "build": "5e3025689754", "error": null, "detail": "YQkgtxnmh9n4_67uKhrCqlSYeo3AmcPx0pImV-RK4Jg", "output": null, "reason": "unknown", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	63	\N	f	f	retry	unanswered	f	\N	\N	\N	\N	\N	\N	\N	2857425582866645504	\N	0	f	f
219	61	waiting	retry	the first attempt fails after its effect		1	0	0	0	2027-01-01 10:02:59.277396+00	508	\N	2027-01-01 09:02:59.279555+00	2027-01-01 09:02:59.279602+00	\\x01706572666f726d65642e31	\\x230de0a590d86dea22ece399de271dcbff	performed	\\x	\\x706572666f726d6564	f	\\x208000000029046e616d65530000000b706572666f726d65642e310b6661696c735f616674657253000000037965730b706572666f726d65642e31	\\x626f64792000ff	7	\N	507	\N	\N	0	f	\N	[{"at": "2027-01-01T09:02:59Z", "host": "recorded_host", "build": "5e3025689754", "error": null, "detail": "the first attempt fails after its effect", "output": null, "reason": "retry", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	64	\N	f	f	retry	failed	f	\N	\N	\N	\N	\N	\N	\N	3790328685872238592	\N	0	f	f
210	56	failed	rejected	dz6iMz52xlfJsFcQoWnEUzecuh_7A8JW3nzp_KYFH8o		1	0	0	0	\N	490	\N	2027-01-01 09:02:50.29864+00	2027-01-01 09:02:50.298701+00	\\x0172656e616d65642e6661696c6564	\\x230de0a590d86dea22ece399de271dcbff	renamed	\\x	\\x72656e616d6564	f	\\xa8c00a746578742f706c61696e0000011b046e616d65530000000e72656e616d65642e6661696c6564056661756c74530000000672656a6563740774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040e72656e616d65642e6661696c6564000000005f5e1000	\\x626f64792000ff	7	\N	489	\N	new_name	\N	f	\N	[{"at": "2027-01-01T09:02:50Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "dz6iMz52xlfJsFcQoWnEUzecuh_7A8JW3nzp_KYFH8o", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	60	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	6186646179667525632	\N	0	f	f
212	57	failed	rejected	K6nRt12FMoI8rCXZnhX7lvSpzyMKB6mPNlRkMBeMTTY		1	0	0	0	\N	494	\N	2027-01-01 09:02:52.154635+00	2027-01-01 09:02:52.154711+00	\\x016c6566742e6661696c6564	\\x230de0a590d86dea22ece399de271dcbff	left	\\x	\\x6c656674	f	\\xa8c00a746578742f706c61696e00000118046e616d65530000000b6c6566742e6661696c6564056661756c74530000000672656a6563740774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040b6c6566742e6661696c6564000000005f5e1000	\\x626f64792000ff	7	\N	493	\N	left	\N	f	\N	[{"at": "2027-01-01T09:02:52Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "K6nRt12FMoI8rCXZnhX7lvSpzyMKB6mPNlRkMBeMTTY", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	58	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	3742310145944898560	\N	0	f	f
213	57	waiting	retry	X1awbRPBSsOgfpUYkvvTzUlw8XSwNw2UQXmceNuvseo		1	0	0	0	2027-01-01 10:02:52.313201+00	496	\N	2027-01-01 09:02:52.313408+00	2027-01-01 09:02:52.313416+00	\\x016c6566742e77616974696e67	\\x230de0a590d86dea22ece399de271dcbff	left	\\x	\\x6c656674	f	\\xa8c00a746578742f706c61696e00000118046e616d65530000000c6c6566742e77616974696e67056661756c74530000000572657472790774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040c6c6566742e77616974696e67000000005f5e1000	\\x626f64792000ff	7	\N	495	\N	left	\N	f	\N	[{"at": "2027-01-01T09:02:52Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "X1awbRPBSsOgfpUYkvvTzUlw8XSwNw2UQXmceNuvseo", "output": null, "reason": "retry", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	58	\N	f	f	retry	failed	f	\N	\N	\N	\N	\N	\N	\N	3639214033791019520	\N	0	f	f
214	57	failed	rejected	P_O2x111ZqIPOAvHjzMWNfe3Bz-GgPe0FHyFFwjYaBo		1	0	0	0	\N	498	\N	2027-01-01 09:02:52.719761+00	2027-01-01 09:02:52.719836+00	\\x0172696768742e6661696c6564	\\x230de0a590d86dea22ece399de271dcbff	right	\\x	\\x7269676874	f	\\xa8c00a746578742f706c61696e00000119046e616d65530000000c72696768742e6661696c6564056661756c74530000000672656a6563740774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040c72696768742e6661696c6564000000005f5e1000	\\x626f64792000ff	7	\N	497	\N	right	\N	f	\N	[{"at": "2027-01-01T09:02:52Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "P_O2x111ZqIPOAvHjzMWNfe3Bz-GgPe0FHyFFwjYaBo", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	59	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	3632177277339219456	\N	0	f	f
215	57	waiting	retry	suR8H9RGvPEGtmFjWeazFlz0UETnncVFTBNpl-5vswg		1	0	0	0	2027-01-01 10:02:52.852574+00	500	\N	2027-01-01 09:02:52.852721+00	2027-01-01 09:02:52.852727+00	\\x0172696768742e77616974696e67	\\x230de0a590d86dea22ece399de271dcbff	right	\\x	\\x7269676874	f	\\xa8c00a746578742f706c61696e00000119046e616d65530000000d72696768742e77616974696e67056661756c74530000000572657472790774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e65726207040d72696768742e77616974696e67000000005f5e1000	\\x626f64792000ff	7	\N	499	\N	right	\N	f	\N	[{"at": "2027-01-01T09:02:52Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "suR8H9RGvPEGtmFjWeazFlz0UETnncVFTBNpl-5vswg", "output": null, "reason": "retry", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	59	\N	f	f	retry	failed	f	\N	\N	\N	\N	\N	\N	\N	2208617081801793536	\N	0	f	f
220	62	unresolved	unknown	an earlier attempt ended without an outcome, and the handler has no reconcile		1	0	0	0	\N	510	\N	2027-01-01 09:03:00.606785+00	2027-01-01 09:03:00.606863+00	\\x01657870697265642e31	\\x230de0a590d86dea22ece399de271dcbff	expired	\\x	\\x65787069726564	t	\\x208000000022046e616d655300000009657870697265642e31056661756c74530000000468616e6709657870697265642e31	\\x626f64792000ff	7	\N	509	\N	\N	0	t	\N	[{"at": "2027-01-01T09:03:00Z", "host": "recorded_host", "build": "5e3025689754", "error": null, "detail": "an earlier attempt ended without an outcome, and the handler has no reconcile", "output": null, "reason": "unknown", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	65	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	1783457533929873152	\N	0	f	f
229	70	waiting	not_before	its time has not come		0	0	0	0	2099-01-01 00:00:00+00	528	\N	2027-01-01 09:03:06.977738+00	2027-01-01 09:03:06.977746+00	\\x01666172	\\x230de0a590d86dea22ece399de271dcbff	delayed	\\x	\\x64656c61796564	f	\\x208000000036046e616d65530000000366617206656e746974795300000001620261745300000014323039392d30312d30315430303a30303a30305a03666172	\\x626f64792000ff	7	\\x0162	527	\N	\N	\N	f	\N	\N	72	2099-01-01 00:00:00+00	f	f	delayed	none	f	\N	\N	\N	\N	\N	\N	\N	3352470786990451200	\N	0	f	f
221	64	failed	rejected	WXQbzibxKebmz-a5pZt2bzUjbrwtyr3zO5WW59C-Bus		1	0	0	0	\N	512	\N	2027-01-01 09:03:01.481835+00	2027-01-01 09:03:01.481905+00	\\x01626f6f6b696e67732e31	\\x230de0a590d86dea22ece399de271dcbff	bookings	\\x	\\x626f6f6b696e6773	f	\\x208000000032046e616d65530000000a626f6f6b696e67732e3106656e74697479530000000165056661756c74530000000672656a6563740a626f6f6b696e67732e31	\\x626f64792000ff	7	\\x0165	511	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:03:01Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "WXQbzibxKebmz-a5pZt2bzUjbrwtyr3zO5WW59C-Bus", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	67	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	2904804031580866560	\N	0	f	f
222	64	waiting	behind			0	0	0	0	\N	514	\N	2027-01-01 09:03:01.5532+00	2027-01-01 09:03:01.553209+00	\\x01626f6f6b696e67732e32	\\x230de0a590d86dea22ece399de271dcbff	bookings	\\x	\\x626f6f6b696e6773	f	\\x208000000021046e616d65530000000a626f6f6b696e67732e3206656e746974795300000001650a626f6f6b696e67732e32	\\x626f64792000ff	7	\\x0165	513	\N	\N	\N	f	\N	\N	67	\N	f	f	retry	none	f	\N	\N	\N	\N	\N	\N	\N	4761210078196943872	\N	0	f	f
223	64	waiting	behind			0	0	0	0	\N	516	\N	2027-01-01 09:03:01.614984+00	2027-01-01 09:03:01.614995+00	\\x01626f6f6b696e67732e33	\\x230de0a590d86dea22ece399de271dcbff	bookings	\\x	\\x626f6f6b696e6773	f	\\x208000000021046e616d65530000000a626f6f6b696e67732e3306656e746974795300000001650a626f6f6b696e67732e33	\\x626f64792000ff	7	\\x0165	515	\N	\N	\N	f	\N	\N	67	\N	f	f	retry	none	f	\N	\N	\N	\N	\N	\N	\N	6725980577228765184	\N	0	f	f
224	66	discarded	rejected	BvNfNcw8U6qtrHhZej141N2Xpn0tLzj9DRnc566udi0		1	0	0	0	\N	520	\N	2027-01-01 09:03:03.610819+00	2027-01-01 09:03:04.285393+00	\\x016f706572617465642e656469746564	\\x230de0a590d86dea22ece399de271dcbff	operated	\\x	\\x6f70657261746564	f	\\x20800000002a046e616d65530000000f6f706572617465642e656469746564056661756c74530000000672656a6563740f6f706572617465642e656469746564	\\x626f64792000ff	7	\N	517	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:03:03Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "BvNfNcw8U6qtrHhZej141N2Xpn0tLzj9DRnc566udi0", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	69	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	4120011484339425792	\N	0	f	f
225	66	waiting	edited			0	0	0	0	2027-01-01 09:03:04.290564+00	521	\N	2027-01-01 09:03:04.296092+00	2027-01-01 09:03:04.296177+00	\\x016f706572617465642e656469746564	\\x230de0a590d86dea22ece399de271dcbffa63be583552fea86488db860e9bbbc68a0a306431f2c733b33a0ee090f59665a	operated	\\x	\\x6f70657261746564	f	\\x20800000002a046e616d65530000000f6f706572617465642e656469746564056661756c74530000000672656a6563740f6f706572617465642e656469746564	\\x656469746564	6	\N	517	224	\N	\N	f	\N	\N	69	\N	f	f	urgent	none	f	\N	\N	\N	\N	\N	\N	\N	7339892339691462656	\N	0	t	f
226	70	waiting	not_before	its time has not come		0	0	0	0	2027-01-01 09:03:26+00	523	\N	2027-01-01 09:03:06.569442+00	2027-01-01 09:03:06.5695+00	\\x01647565	\\x230de0a590d86dea22ece399de271dcbff	delayed	\\x	\\x64656c61796564	f	\\xa8c00a746578742f706c61696e0000011e046e616d65530000000364756506656e74697479530000000161026174530000000a313739383739343230360774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e657262070403647565000000005f5e1000	\\x626f64792000ff	7	\\x0161	522	\N	\N	\N	f	\N	\N	72	2027-01-01 09:03:26+00	f	f	delayed	none	f	\N	\N	\N	\N	\N	\N	\N	7394204403308721152	\N	0	f	f
227	70	waiting	not_before	its time has not come		0	0	0	0	2027-01-01 09:03:26+00	524	\N	2027-01-01 09:03:06.756499+00	2027-01-01 09:03:06.756512+00	\\x01647565	\\x230de0a590d86dea22ece399de271dcbff7975049186659223affd1df383ee1ff7e086cef41b12270fa11925e822c1a88e	delayed	\\x	\\x64656c61796564	f	\\xa8c00a746578742f706c61696e0000012d046e616d65530000000364756506656e74697479530000000161026174530000000a313739383739343230360473656e745300000005616761696e0774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e657262070403647565000000005f5e1000	\\x626f64792000ff	7	\\x0161	522	\N	\N	\N	f	\N	\N	72	2027-01-01 09:03:26+00	f	f	awaited	none	f	\N	\N	\N	\N	\N	\N	\N	4372243582546995200	\N	0	f	f
228	70	waiting	behind			0	0	0	0	\N	526	\N	2027-01-01 09:03:06.853086+00	2027-01-01 09:03:06.853101+00	\\x01666f6c6c6f776572	\\x230de0a590d86dea22ece399de271dcbff	delayed	\\x	\\x64656c61796564	f	\\x20800000001f046e616d655300000008666f6c6c6f77657206656e7469747953000000016108666f6c6c6f776572	\\x626f64792000ff	7	\\x0161	525	\N	\N	\N	f	\N	\N	72	\N	f	f	retry	none	f	\N	\N	\N	\N	\N	\N	\N	5103808081532875776	\N	0	f	f
230	70	discarded	not_before	its time has not come		0	0	0	0	\N	532	\N	2027-01-01 09:03:07.088736+00	2027-01-01 09:03:07.438252+00	\\x01646973636172646564	\\x230de0a590d86dea22ece399de271dcbff	delayed	\\x	\\x64656c61796564	f	\\x208000000032046e616d65530000000964697363617264656406656e74697479530000000163026174530000000a3137393837393432303609646973636172646564	\\x626f64792000ff	7	\\x0163	529	\N	\N	\N	f	\N	\N	72	2027-01-01 09:03:26+00	f	f	delayed	none	f	\N	\N	\N	\N	\N	\N	\N	436446348302417216	\N	0	f	f
231	71	failed	rejected	NnBIXy8SsYk_XhiCscf5r3HcYhWJ00Ktoy7HX1kTKjQ		1	0	0	0	\N	534	\N	2027-01-01 09:03:08.37683+00	2027-01-01 09:03:08.376894+00	\\x01726f757465642e7368617265642e6661696c6564	\\x230de0a590d86dea22ece399de271dcbffb5f84470	routed	\\x	\\x726f75746564	f	\\xa8c00a746578742f706c61696e00000131046e616d655300000014726f757465642e7368617265642e6661696c6564046b696e645300000006736861726564056661756c74530000000672656a6563740774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e657262070414726f757465642e7368617265642e6661696c6564000000005f5e1000	\\x626f64792000ff	7	\N	533	\N	\N	\N	f	shared	[{"at": "2027-01-01T09:03:08Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "NnBIXy8SsYk_XhiCscf5r3HcYhWJ00Ktoy7HX1kTKjQ", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	73	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	5669030460000410624	\N	0	f	f
232	71	waiting	retry	y7nIlpnJAWQIVMOeYVnufmFo3_H74hIJ0F9yUGR263w		1	0	0	0	2027-01-01 10:03:08.513291+00	536	\N	2027-01-01 09:03:08.513458+00	2027-01-01 09:03:08.513463+00	\\x01726f757465642e7368617265642e77616974696e67	\\x230de0a590d86dea22ece399de271dcbffb5f84470	routed	\\x	\\x726f75746564	f	\\xa8c00a746578742f706c61696e00000131046e616d655300000015726f757465642e7368617265642e77616974696e67046b696e645300000006736861726564056661756c74530000000572657472790774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e657262070415726f757465642e7368617265642e77616974696e67000000005f5e1000	\\x626f64792000ff	7	\N	535	\N	\N	\N	f	shared	[{"at": "2027-01-01T09:03:08Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "y7nIlpnJAWQIVMOeYVnufmFo3_H74hIJ0F9yUGR263w", "output": null, "reason": "retry", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	73	\N	f	f	retry	failed	f	\N	\N	\N	\N	\N	\N	\N	8244698216723443712	\N	0	f	f
240	75	failed	rejected	2c8t72LRWHSjJdaJDgzHgABnIR14zMJ2-BBZ2oj-S8w		1	0	0	0	\N	555	\N	2027-01-01 09:03:11.661742+00	2027-01-01 09:03:11.661864+00	\\x016f6e6365	\\x230d0682c5f2076f099c34cfdd15a9e063	revised	\\x	\\x72657669736564	f	\\x20800000001f046e616d6553000000046f6e6365056661756c74530000000672656a656374046f6e6365	\\x6f726967696e616c	8	\N	554	\N	\N	0	f	\N	[{"at": "2027-01-01T09:03:11Z", "host": "recorded_host", "build": "5e3025689754", "error": null, "detail": "2c8t72LRWHSjJdaJDgzHgABnIR14zMJ2-BBZ2oj-S8w", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	77	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	4359448847125066752	\N	0	f	f
233	71	failed	rejected	hM495jQ4SfDBrU55O9XyUg1E2W5mqDCYCvu-P2O0sJI		1	0	0	0	\N	538	\N	2027-01-01 09:03:08.741738+00	2027-01-01 09:03:08.741743+00	\\x04000000036f776e00000011726f757465642e6f776e2e6661696c6564	\\x230de0a590d86dea22ece399de271dcbffb515af1a	routed	\\x	\\x726f75746564	f	\\xa8c00a746578742f706c61696e0000012b046e616d655300000011726f757465642e6f776e2e6661696c6564046b696e6453000000036f776e056661756c74530000000672656a6563740774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e657262070411726f757465642e6f776e2e6661696c6564000000005f5e1000	\\x626f64792000ff	7	\N	537	\N	\N	\N	f	own	[{"at": "2027-01-01T09:03:08Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "hM495jQ4SfDBrU55O9XyUg1E2W5mqDCYCvu-P2O0sJI", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	73	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	1801664074945889280	\N	0	f	f
234	71	waiting	retry	lQL8AbdKFoCIpo2vraUxE2rtO0QoghyMkjawpY6gsjM		1	0	0	0	2027-01-01 10:03:08.861474+00	540	\N	2027-01-01 09:03:08.861627+00	2027-01-01 09:03:08.861633+00	\\x04000000036f776e00000012726f757465642e6f776e2e77616974696e67	\\x230de0a590d86dea22ece399de271dcbffb515af1a	routed	\\x	\\x726f75746564	f	\\xa8c00a746578742f706c61696e0000012b046e616d655300000012726f757465642e6f776e2e77616974696e67046b696e6453000000036f776e056661756c74530000000572657472790774797065642d7474010774797065642d6262fe0774797065642d4242fe0774797065642d7373fffe0774797065642d7575fffe0774797065642d4949fffffffe0774797065642d6969fffffffe0774797065642d6c6c80000000000000000774797065642d66663fc000000774797065642d6464bfd00000000000000774797065642d444402000004e20774797065642d5454000000006553f1000774797065642d56560774797065642d5353000000056772c3bc6e0774797065642d78780000000200ff0774797065642d41410000000a7400530000000374776f0774797065642d46460000000805696e6e657262070412726f757465642e6f776e2e77616974696e67000000005f5e1000	\\x626f64792000ff	7	\N	539	\N	\N	\N	f	own	[{"at": "2027-01-01T09:03:08Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "lQL8AbdKFoCIpo2vraUxE2rtO0QoghyMkjawpY6gsjM", "output": null, "reason": "retry", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	73	\N	f	f	retry	failed	f	\N	\N	\N	\N	\N	\N	\N	649204443934117120	\N	0	f	f
235	72	failed	no_route	there is no route for its header:kind		0	0	0	0	\N	542	\N	2027-01-01 09:03:08.972844+00	2027-01-01 09:03:08.972904+00	\\x01286e6f20726f7574652920756e726f757465642e6e6577	\\x230de0a590d86dea22ece399de271dcbffb5999639	unrouted	\\x	\\x756e726f75746564	f	\\x208000000023046e616d65530000000c756e726f757465642e6e6577046b696e6453000000036e65770c756e726f757465642e6e6577	\\x626f64792000ff	7	\N	541	\N	\N	\N	f	new	\N	74	\N	f	f	retry	none	f	\N	\N	\N	\N	\N	\N	\N	1894202182728760832	\N	0	f	f
236	73	failed	rejected	rLHLS422aDAQINesA1PFllEWHp_ZxJrJr5T2EtvgYQs		1	0	0	0	\N	544	\N	2027-01-01 09:03:09.707303+00	2027-01-01 09:03:09.707386+00	\\x01636f706965732e31	\\x2e03ad38179201a53985a304e35e00b4b3	copies	\\x	\\x636f70696573	f	\\x208000000030046e616d655300000008636f706965732e3106616d6f756e74530000000131056661756c74530000000672656a65637408636f706965732e31	\\x77726f6e67	5	\N	543	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:03:09Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "rLHLS422aDAQINesA1PFllEWHp_ZxJrJr5T2EtvgYQs", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	75	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	81911111966447952	\N	0	f	f
237	73	failed	rejected	rLHLS422aDAQINesA1PFllEWHp_ZxJrJr5T2EtvgYQs		1	0	0	0	\N	548	547	2027-01-01 09:03:09.869799+00	2027-01-01 09:03:09.914868+00	\\x01636f706965732e31	\\x2e03ad38179201a53985a304e35e00b4b38de954cab7a11faa82a65c17e938e274739d95b1ee015b74527c55998fdf6da2	copies	\\x	\\x636f70696573	f	\\x208000000030046e616d655300000008636f706965732e3106616d6f756e74530000000131056661756c74530000000672656a65637408636f706965732e31	\\x7269676874	5	\N	545	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:03:09Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "rLHLS422aDAQINesA1PFllEWHp_ZxJrJr5T2EtvgYQs", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	75	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	4593412507790799360	\N	0	f	f
238	74	failed	rejected	Rjhohr3Ty1vVkAckliL7ODxl_TPa0R612pNiaB3voow		1	0	0	0	\N	550	\N	2027-01-01 09:03:10.577927+00	2027-01-01 09:03:10.577993+00	\\x0173656e745f616761696e2e31	\\x230de0a590d86dea22ece399de271dcbff	sent_again	\\x	\\x73656e745f616761696e	f	\\x208000000027046e616d65530000000c73656e745f616761696e2e31056661756c74530000000672656a6563740c73656e745f616761696e2e31	\\x626f64792000ff	7	\N	549	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:03:10Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "Rjhohr3Ty1vVkAckliL7ODxl_TPa0R612pNiaB3voow", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	76	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	3326424742443243520	\N	0	f	f
239	74	waiting	sent_again	it differs from a parked message with the same key and fingerprint		1	0	0	0	2027-01-01 09:13:40.85978+00	553	553	2027-01-01 09:03:10.733174+00	2027-01-01 09:03:10.75978+00	\\x0173656e745f616761696e2e31	\\x230de0a590d86dea22ece399de271dcbff448a31d31ea71b8c851d55835d4a81dbe5693895c579c210e2db637ca87deed0	sent_again	\\x	\\x73656e745f616761696e	f	\\x208000000025046e616d65530000000c73656e745f616761696e2e31056661756c74530000000468616e670c73656e745f616761696e2e31	\\x626f64792000ff	7	\N	551	\N	\N	\N	f	\N	\N	76	\N	f	f	retry	none	f	\N	\N	\N	\N	\N	\N	\N	1161511584397858304	\N	0	f	f
241	75	failed	rejected	vj2YrhsdsDIpxRB1fLnBfQNSUovKbtU6LQq_WC4Vbeo		1	0	0	0	\N	557	\N	2027-01-01 09:03:11.882045+00	2027-01-01 09:03:11.882059+00	\\x016f6e6365	\\x230d34627e3242f2ca21f540951cb53766	revised	\\x	\\x72657669736564	f	\\x20800000001f046e616d6553000000046f6e6365056661756c74530000000672656a656374046f6e6365	\\x636f7272656374696f6e	10	\N	556	\N	\N	240	f	\N	[{"at": "2027-01-01T09:03:11Z", "host": "recorded_host", "build": "5e3025689754", "error": null, "detail": "vj2YrhsdsDIpxRB1fLnBfQNSUovKbtU6LQq_WC4Vbeo", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	77	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	2859471678523064320	\N	0	f	f
242	75	failed	rejected	K-95u1MY0TJP2Y8ocNdhpBKYnKAKS9x2sYq54zR-ea0		1	0	0	0	\N	559	\N	2027-01-01 09:03:12.022612+00	2027-01-01 09:03:12.022625+00	\\x017477696365	\\x230d0682c5f2076f099c34cfdd15a9e063	revised	\\x	\\x72657669736564	f	\\x208000000020046e616d6553000000057477696365056661756c74530000000672656a656374057477696365	\\x6f726967696e616c	8	\N	558	\N	\N	0	f	\N	[{"at": "2027-01-01T09:03:12Z", "host": "recorded_host", "build": "5e3025689754", "error": null, "detail": "K-95u1MY0TJP2Y8ocNdhpBKYnKAKS9x2sYq54zR-ea0", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	77	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	5267270171725878272	\N	0	f	f
243	75	failed	rejected	QvUjsZ5aST5NvPmsENvZLCZscDW7rnW7vdpiDZxDhQk		1	0	0	0	\N	565	564	2027-01-01 09:03:12.268085+00	2027-01-01 09:03:13.686618+00	\\x017477696365	\\x230d34627e3242f2ca21f540951cb53766	revised	\\x	\\x72657669736564	f	\\x208000000020046e616d6553000000057477696365056661756c74530000000672656a656374057477696365	\\x636f7272656374696f6e	10	\N	560	\N	\N	242	f	\N	[{"at": "2027-01-01T09:03:13Z", "host": "recorded_host", "build": "5e3025689754", "error": null, "detail": "QvUjsZ5aST5NvPmsENvZLCZscDW7rnW7vdpiDZxDhQk", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}, {"at": "2027-01-01T09:03:12Z", "host": "recorded_host", "build": "5e3025689754", "error": null, "detail": "QvUjsZ5aST5NvPmsENvZLCZscDW7rnW7vdpiDZxDhQk", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	77	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	2560439508048967680	\N	0	f	f
244	75	failed	rejected	Ka0S0w9ezLusPfJLdGydhzYtzGimvxWINuY1V19C6FU		1	0	0	0	\N	567	\N	2027-01-01 09:03:13.819578+00	2027-01-01 09:03:13.819597+00	\\x01756e6b6e6f776e	\\x230d0682c5f2076f099c34cfdd15a9e063	revised	\\x	\\x72657669736564	f	\\x208000000022046e616d655300000007756e6b6e6f776e056661756c74530000000672656a65637407756e6b6e6f776e	\\x6f726967696e616c	8	\N	566	\N	\N	0	f	\N	[{"at": "2027-01-01T09:03:13Z", "host": "recorded_host", "build": "5e3025689754", "error": null, "detail": "Ka0S0w9ezLusPfJLdGydhzYtzGimvxWINuY1V19C6FU", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	77	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	8184570014752780288	\N	0	f	f
246	76	failed	rejected	6a_13_KoXYQTVvTPUN6pkL4QCkE2T23_2_gCihD32X0		1	0	0	0	\N	575	\N	2027-01-01 09:03:16.776649+00	2027-01-01 09:03:16.776769+00	\\x0172656b657965642e31	\\x230de0a590d86dea22ece399de271dcbff	rekeyed	\\x	\\x72656b65796564	f	\\x208000000032046e616d65530000000972656b657965642e31016153000000076e65772d6b6579056661756c74530000000672656a6563740972656b657965642e31	\\x626f64792000ff	7	\N	574	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:03:16Z", "host": "recorded_host", "build": "4817aee61ec7", "error": null, "detail": "6a_13_KoXYQTVvTPUN6pkL4QCkE2T23_2_gCihD32X0", "output": null, "reason": "rejected", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	78	\N	f	f	retry	refused	f	\N	\N	\N	\N	\N	\N	\N	7570287284598985728	\N	0	f	f
245	75	unresolved	unknown	_1YFWGaO--yLSlh6HRAN_J89OIC2jWdLXGJQiBEi5hU		1	0	0	0	\N	573	572	2027-01-01 09:03:13.986131+00	2027-01-01 09:03:15.8663+00	\\x01756e6b6e6f776e	\\x230d34627e3242f2ca21f540951cb53766	revised	\\x	\\x72657669736564	f	\\x208000000023046e616d655300000007756e6b6e6f776e056661756c745300000007756e6b6e6f776e07756e6b6e6f776e	\\x636f7272656374696f6e	10	\N	568	\N	\N	244	t	\N	[{"at": "2027-01-01T09:03:15Z", "host": "recorded_host", "build": "5e3025689754", "error": null, "detail": "_1YFWGaO--yLSlh6HRAN_J89OIC2jWdLXGJQiBEi5hU", "output": null, "reason": "unknown", "attempt": 1, "version": null, "backtrace": null, "statement": null}, {"at": "2027-01-01T09:03:13Z", "host": "recorded_host", "build": "5e3025689754", "error": null, "detail": "_1YFWGaO--yLSlh6HRAN_J89OIC2jWdLXGJQiBEi5hU", "output": null, "reason": "unknown", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	77	\N	f	f	retry	unanswered	f	\N	\N	\N	\N	\N	\N	\N	6229901749700376576	\N	0	f	f
248	78	waiting	not_before	its time has not come		1	0	0	0	2027-01-01 09:33:52.051717+00	580	580	2027-01-01 09:03:18.262178+00	2027-01-01 09:03:22.051717+00	\\x016964656d706f74656e742e7061726b6564	\\x230de0a590d86dea22ece399de271dcbff	idempotent	\\x	\\x6964656d706f74656e74	f	\\x20800000003f046e616d6553000000116964656d706f74656e742e7061726b656406656e7469747953000000067061726b6564026174530000000a31373938373934323032116964656d706f74656e742e7061726b6564	\\x626f64792000ff	7	\\x017061726b6564	578	\N	\N	\N	f	\N	\N	80	2027-01-01 09:03:22+00	f	f	delayed	none	f	\N	\N	\N	\N	\N	\N	\N	3865089813190461440	\N	0	f	f
247	77	waiting	not_before	its time has not come		1	0	0	0	2027-01-01 09:33:52.061868+00	581	581	2027-01-01 09:03:18.034598+00	2027-01-01 09:03:22.061868+00	\\x0163616c6c732e7061726b6564	\\x230de0a590d86dea22ece399de271dcbff	calls	\\x	\\x63616c6c73	f	\\x20800000003a046e616d65530000000c63616c6c732e7061726b656406656e7469747953000000067061726b6564026174530000000a313739383739343230320c63616c6c732e7061726b6564	\\x626f64792000ff	7	\\x017061726b6564	576	\N	\N	\N	f	\N	\N	79	2027-01-01 09:03:22+00	f	f	delayed	none	f	\N	\N	\N	\N	\N	\N	\N	2203843807920448256	\N	0	f	f
249	79	waiting	unknown	the program gave no reason		2	0	0	0	2027-01-01 10:03:25.267763+00	585	584	2027-01-01 09:03:23.168811+00	2027-01-01 09:03:25.268996+00	\\x0172657065617465642e756e6b6e6f776e	\\x230de0a590d86dea22ece399de271dcbff	repeated	\\x	\\x7265706561746564	f	\\x20800000002e046e616d65530000001072657065617465642e756e6b6e6f776e076f7574636f6d655300000007756e6b6e6f776e1072657065617465642e756e6b6e6f776e	\\x626f64792000ff	7	\N	582	\N	\N	0	t	\N	[{"at": "2027-01-01T09:03:25Z", "host": "recorded_host", "build": null, "error": null, "detail": "the program gave no reason", "output": null, "reason": "unknown", "attempt": 2, "version": null, "backtrace": null, "statement": null}, {"at": "2027-01-01T09:03:23Z", "host": "recorded_host", "build": null, "error": null, "detail": "the program gave no reason", "output": null, "reason": "unknown", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	81	\N	f	f	retry	unanswered	f	\N	\N	\N	\N	\N	\N	\N	7951243435544436736	\N	0	f	f
250	79	waiting	held_back	the program says busy		0	0	0	0	2027-01-01 10:03:25.36069+00	587	\N	2027-01-01 09:03:25.362587+00	2027-01-01 09:03:25.362607+00	\\x0172657065617465642e62757379	\\x230de0a590d86dea22ece399de271dcbff	repeated	\\x	\\x7265706561746564	f	\\x208000000028046e616d65530000000d72657065617465642e62757379076f7574636f6d655300000004627573790d72657065617465642e62757379	\\x626f64792000ff	7	\N	586	\N	\N	0	f	\N	[{"at": "2027-01-01T09:03:25Z", "host": "recorded_host", "build": null, "error": null, "detail": "the program says busy", "output": null, "reason": "held_back", "attempt": 0, "version": null, "backtrace": null, "statement": null}]	81	\N	f	f	retry	unanswered	f	\N	\N	\N	\N	\N	\N	\N	6922386456437932032	\N	0	f	f
251	82	failed	retry	the program exited with code 1: a stack trace		3	0	0	0	\N	593	592	2027-01-01 09:03:40.7242+00	2027-01-01 09:03:40.841198+00	\\x01617474656d7074732e31	\\x230de0a590d86dea22ece399de271dcbff	attempts	\\x	\\x617474656d707473	f	\\x208000000014046e616d65530000000a617474656d7074732e310a617474656d7074732e31	\\x626f64792000ff	7	\N	588	\N	\N	\N	f	\N	[{"at": "2027-01-01T09:03:40Z", "host": "recorded_host", "build": null, "error": null, "detail": "the program exited with code 1: a stack trace", "output": "a stack trace", "reason": "retry", "attempt": 3, "version": null, "backtrace": null, "statement": null}, {"at": "2027-01-01T09:03:40Z", "host": "recorded_host", "build": null, "error": null, "detail": "the program exited with code 1: a stack trace", "output": "a stack trace", "reason": "retry", "attempt": 2, "version": null, "backtrace": null, "statement": null}, {"at": "2027-01-01T09:03:40Z", "host": "recorded_host", "build": null, "error": null, "detail": "the program exited with code 1: a stack trace", "output": "a stack trace", "reason": "retry", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	84	\N	f	f	retry	failed	f	\N	\N	\N	\N	\N	\N	\N	7964487163469616128	\N	0	f	f
\.

COPY messaging.parked_chunk (parked, seq, data) FROM stdin;
194	0	\\x00ff787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878
\.

COPY messaging.replay (id, consumer, request, sends, effects, messages, unparked, spacing, skipped, started_at, next_at, stopped_at, runs_stale, fed_at, known_failures) FROM stdin;
1	23	\\x9ab48b8cb593423c8168493183d837d99478d0e2e8732294d20280b2ba7958d2	f	{}	1	0	00:00:00.000001	0	2027-01-01 09:01:49.511348+00	2027-01-01 09:01:51.036612+00	\N	f	2027-01-01 09:01:51.075093+00	0
2	24	\\x6ff552a55ad4a2a93ddaceff64fe4072bb6a1893cb331b9ebafd6b7d309420c5	f	{}	6	3	00:00:01	0	2027-01-01 09:01:53.009708+00	2027-01-01 09:01:56.089749+00	\N	f	2027-01-01 09:01:53.136849+00	0
3	25	\\xb872779a7ad7453a35f74c2839c38c327acb9d52c200b9a7fbc1c077a1cc4cda	t	{exec}	6	5	00:00:01	0	2027-01-01 09:01:56.891312+00	2027-01-01 09:02:01.951396+00	2027-01-01 09:01:58.093232+00	f	2027-01-01 09:01:57.879394+00	0
4	26	\\x3d82cda6acfbbb91f11234515ec2a83f03b8b9bd5076ef1cd502f0584034bcb5	f	{}	1	0	00:00:00.000001	0	2027-01-01 09:01:59.298993+00	2027-01-01 09:02:00.830015+00	\N	f	2027-01-01 09:02:00.874092+00	0
5	27	\\xae7e7d39334ed19a0d3764f8269e4680f9a9ed77af035ab2f3dbe0fc883c3539	f	{}	1	0	00:00:00.000001	0	2027-01-01 09:02:02.693335+00	2027-01-01 09:02:04.066015+00	\N	f	2027-01-01 09:02:04.086109+00	0
6	27	\\xfd6b50f61ca551111c2fdaa98b2bbec54a22e1854d57fc9431fca0567a7fa454	f	{}	3	2	00:00:03	0	2027-01-01 09:02:04.551901+00	2027-01-01 09:02:07.609261+00	\N	t	2027-01-01 09:02:04.622027+00	0
\.

COPY messaging.replay_count (replay, backend, done, stale, duplicates) FROM stdin;
1	6438	1	0	0
5	6807	0	1	0
\.

COPY messaging.replay_item (replay, history) FROM stdin;
2	21
2	22
2	23
3	27
3	28
3	29
3	25
3	26
6	32
6	33
\.

COPY messaging.result (consumer, key, at, content_type, data) FROM stdin;
7	\\x01612e31	2027-01-01 09:01:00.014254+00	text/x-name	\\x612e31
7	\\x016e6f6e652e31	2027-01-01 09:01:00.285249+00	text/x-name	\\x6e6f6e652e31
11	\\x01616c6f6e652e30	2027-01-01 09:01:09.069598+00	text/x-name	\\x616c6f6e652e30
11	\\x01616c6f6e652e31	2027-01-01 09:01:09.163228+00	text/x-name	\\x616c6f6e652e31
11	\\x01616c6f6e652e32	2027-01-01 09:01:09.2204+00	text/x-name	\\x616c6f6e652e32
11	\\x01616c6f6e652e33	2027-01-01 09:01:09.2204+00	text/x-name	\\x616c6f6e652e33
11	\\x01616c6f6e652e34	2027-01-01 09:01:09.260359+00	text/x-name	\\x616c6f6e652e34
11	\\x01616c6f6e652e35	2027-01-01 09:01:09.260359+00	text/x-name	\\x616c6f6e652e35
11	\\x01616c6f6e652e36	2027-01-01 09:01:09.260359+00	text/x-name	\\x616c6f6e652e36
11	\\x01616c6f6e652e37	2027-01-01 09:01:09.301592+00	text/x-name	\\x616c6f6e652e37
12	\\x01626174636865642e30	2027-01-01 09:01:14.034265+00	text/x-name	\\x626174636865642e30
12	\\x01626174636865642e31	2027-01-01 09:01:14.081289+00	text/x-name	\\x626174636865642e31
12	\\x01626174636865642e32	2027-01-01 09:01:14.106517+00	text/x-name	\\x626174636865642e32
12	\\x01626174636865642e33	2027-01-01 09:01:14.106517+00	text/x-name	\\x626174636865642e33
12	\\x01626174636865642e34	2027-01-01 09:01:14.126473+00	text/x-name	\\x626174636865642e34
12	\\x01626174636865642e35	2027-01-01 09:01:14.126473+00	text/x-name	\\x626174636865642e35
12	\\x01626174636865642e36	2027-01-01 09:01:14.126473+00	text/x-name	\\x626174636865642e36
13	\\x017475726e732e30	2027-01-01 09:01:19.108302+00	text/x-name	\\x7475726e732e30
13	\\x017475726e732e31	2027-01-01 09:01:19.186036+00	text/x-name	\\x7475726e732e31
13	\\x017475726e732e32	2027-01-01 09:01:19.244018+00	text/x-name	\\x7475726e732e32
13	\\x017475726e732e33	2027-01-01 09:01:19.244018+00	text/x-name	\\x7475726e732e33
13	\\x017475726e732e34	2027-01-01 09:01:19.290356+00	text/x-name	\\x7475726e732e34
13	\\x017475726e732e35	2027-01-01 09:01:19.290356+00	text/x-name	\\x7475726e732e35
13	\\x017475726e732e36	2027-01-01 09:01:19.290356+00	text/x-name	\\x7475726e732e36
18	\\x017265706c616365642e31	2027-01-01 09:01:35.594074+00	text/x-name	\\x7265706c616365642e31
22	\\x016b6570742e756e706172746974696f6e6564	2027-01-01 09:01:45.927483+00	text/x-name	\\x6b6570742e756e706172746974696f6e6564
22	\\x016b6570742e62726965665f756e706172746974696f6e6564	2027-01-01 09:01:46.036553+00	text/x-name	\\x6b6570742e62726965665f756e706172746974696f6e6564
22	\\x016b6570742e646f6e65	2027-01-01 09:01:46.940069+00	text/x-name	\\x6b6570742e646f6e65
22	\\x016b6570742e72657472696564	2027-01-01 09:01:47.217202+00	text/x-name	\\x6b6570742e72657472696564
22	\\x016b6570742e70726976617465	2027-01-01 09:01:47.296043+00	text/x-name	\\x6b6570742e70726976617465
22	\\x016b6570742e6272696566	2027-01-01 09:01:47.365815+00	text/x-name	\\x6b6570742e6272696566
24	\\x017265706c617965642e30	2027-01-01 09:01:52.404038+00	text/x-name	\\x7265706c617965642e30
24	\\x017265706c617965642e31	2027-01-01 09:01:52.520459+00	text/x-name	\\x7265706c617965642e31
24	\\x017265706c617965642e32	2027-01-01 09:01:52.62014+00	text/x-name	\\x7265706c617965642e32
24	\\x017265706c617965642e33	2027-01-01 09:01:52.652035+00	text/x-name	\\x7265706c617965642e33
24	\\x017265706c617965642e34	2027-01-01 09:01:52.69072+00	text/x-name	\\x7265706c617965642e34
24	\\x017265706c617965642e35	2027-01-01 09:01:52.724705+00	text/x-name	\\x7265706c617965642e35
26	\\x0172656a65637465642e31	2027-01-01 09:01:58.836386+00	text/x-name	\\x72656a65637465642e31
27	\\x016f757464617465642e31	2027-01-01 09:02:02.080012+00	text/x-name	\\x6f757464617465642e31
27	\\x016f757464617465642e33	2027-01-01 09:02:02.201141+00	text/x-name	\\x6f757464617465642e33
30	\\x016b2d3131	2027-01-01 09:02:06.003611+00	text/x-name	\\x73696e676c655f626f64792e676976656e2e31
30	\\x020f8fad5bd9cb469fa165708677289501	2027-01-01 09:02:06.227434+00	text/x-name	\\x73696e676c655f626f64792e757569642e31
30	\\x01787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831	2027-01-01 09:02:06.393253+00	text/x-name	\\x73696e676c655f626f64792e3235352e31
30	\\x03750e154db0ba5f2ab03552fe694e8a1c234b54467f44675708e74e8a26dc53a5	2027-01-01 09:02:06.477354+00	text/x-name	\\x73696e676c655f626f64792e3235362e31
30	\\x0130463846414435422d443943422d343639462d413136352d373038363737323839353031	2027-01-01 09:02:06.613145+00	text/x-name	\\x73696e676c655f626f64792e75707065722d757569642e31
30	\\x01ff00c331	2027-01-01 09:02:06.725672+00	text/x-name	\\x73696e676c655f626f64792e62797465732e31
30	\\x0120612c205c20c3a431	2027-01-01 09:02:06.833348+00	text/x-name	\\x73696e676c655f626f64792e657363617065642e31
30	\\x017368613235363a303031	2027-01-01 09:02:06.936881+00	text/x-name	\\x73696e676c655f626f64792e6c696b652d612d686173682e31
28	\\x016b2d3131	2027-01-01 09:02:07.163824+00	text/x-name	\\x73696e676c655f6669656c64732e676976656e2e31
28	\\x020f8fad5bd9cb469fa165708677289501	2027-01-01 09:02:07.493831+00	text/x-name	\\x73696e676c655f6669656c64732e757569642e31
28	\\x01787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831	2027-01-01 09:02:07.729286+00	text/x-name	\\x73696e676c655f6669656c64732e3235352e31
28	\\x03750e154db0ba5f2ab03552fe694e8a1c234b54467f44675708e74e8a26dc53a5	2027-01-01 09:02:07.883784+00	text/x-name	\\x73696e676c655f6669656c64732e3235362e31
28	\\x0130463846414435422d443943422d343639462d413136352d373038363737323839353031	2027-01-01 09:02:08.09857+00	text/x-name	\\x73696e676c655f6669656c64732e75707065722d757569642e31
28	\\x01ff00c331	2027-01-01 09:02:08.335177+00	text/x-name	\\x73696e676c655f6669656c64732e62797465732e31
28	\\x0120612c205c20c3a431	2027-01-01 09:02:08.576175+00	text/x-name	\\x73696e676c655f6669656c64732e657363617065642e31
28	\\x017368613235363a303031	2027-01-01 09:02:08.80814+00	text/x-name	\\x73696e676c655f6669656c64732e6c696b652d612d686173682e31
29	\\x016b2d3131	2027-01-01 09:02:09.072629+00	text/x-name	\\x73696e676c655f6e6f6e652e676976656e2e31
29	\\x020f8fad5bd9cb469fa165708677289501	2027-01-01 09:02:09.305969+00	text/x-name	\\x73696e676c655f6e6f6e652e757569642e31
29	\\x01787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787831	2027-01-01 09:02:09.483314+00	text/x-name	\\x73696e676c655f6e6f6e652e3235352e31
29	\\x03750e154db0ba5f2ab03552fe694e8a1c234b54467f44675708e74e8a26dc53a5	2027-01-01 09:02:09.680645+00	text/x-name	\\x73696e676c655f6e6f6e652e3235362e31
29	\\x0130463846414435422d443943422d343639462d413136352d373038363737323839353031	2027-01-01 09:02:09.877197+00	text/x-name	\\x73696e676c655f6e6f6e652e75707065722d757569642e31
29	\\x01ff00c331	2027-01-01 09:02:10.076636+00	text/x-name	\\x73696e676c655f6e6f6e652e62797465732e31
29	\\x0120612c205c20c3a431	2027-01-01 09:02:10.324057+00	text/x-name	\\x73696e676c655f6e6f6e652e657363617065642e31
29	\\x017368613235363a303031	2027-01-01 09:02:10.536376+00	text/x-name	\\x73696e676c655f6e6f6e652e6c696b652d612d686173682e31
33	\\x04000000046b2d31310000000473686f70	2027-01-01 09:02:12.854581+00	text/x-name	\\x6c6973745f626f64792e73686f72742e31
33	\\x0400000003ff003100000005612c20625c	2027-01-01 09:02:13.243796+00	text/x-name	\\x6c6973745f626f64792e62797465732e31
33	\\x0580a3bcd15e215e0cdbb9d062895f2d4014d1396158f925f38e8613cfafe20174	2027-01-01 09:02:13.615078+00	text/x-name	\\x6c6973745f626f64792e6c6f6e672e31
33	\\x040000000300003100000003000161	2027-01-01 09:02:13.951082+00	text/x-name	\\x6c6973745f626f64792e6c696b652d6c656e677468732e31
33	\\x04000000647878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783100000093797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	2027-01-01 09:02:14.2042+00	text/x-name	\\x6c6973745f626f64792e3234372e31
33	\\x0550f950179927d898bdcfc7deb68901f2270f47a65cbb06987d354de7aa6a843b	2027-01-01 09:02:14.447423+00	text/x-name	\\x6c6973745f626f64792e3234382e31
33	\\x05e56802e5ae68b828d15336ada84d8dad3c900d7acfb62260e69bb281f2c58a99	2027-01-01 09:02:14.837618+00	text/x-name	\\x6c6973745f626f64792e3235312e31
33	\\x05cd63f0a160c434810c1bd61b5fb88cd8c95a27520d8fcd2e89c66ae6c51cabfd	2027-01-01 09:02:15.095657+00	text/x-name	\\x6c6973745f626f64792e3235322e31
33	\\x05c11f1f51062ab13b69509f080df23292b704039184e519b20b1c68cf03f85037	2027-01-01 09:02:15.281748+00	text/x-name	\\x6c6973745f626f64792e36353533342e31
33	\\x050c73079fa62cd120a1f648c2c6861937edfc70432566ee47f61ba5f7ad6e0d9e	2027-01-01 09:02:15.352955+00	text/x-name	\\x6c6973745f626f64792e36353533352e31
33	\\x05343f297da9e884a42987a24f4945780d37c9b63e0d3a1bb59e3ccdc165ead73c	2027-01-01 09:02:15.480454+00	text/x-name	\\x6c6973745f626f64792e37303030302e31
31	\\x04000000046b2d31310000000473686f70	2027-01-01 09:02:15.659688+00	text/x-name	\\x6c6973745f6669656c64732e73686f72742e31
31	\\x0400000003ff003100000005612c20625c	2027-01-01 09:02:16.160522+00	text/x-name	\\x6c6973745f6669656c64732e62797465732e31
31	\\x0580a3bcd15e215e0cdbb9d062895f2d4014d1396158f925f38e8613cfafe20174	2027-01-01 09:02:16.319386+00	text/x-name	\\x6c6973745f6669656c64732e6c6f6e672e31
31	\\x040000000300003100000003000161	2027-01-01 09:02:16.536941+00	text/x-name	\\x6c6973745f6669656c64732e6c696b652d6c656e677468732e31
31	\\x04000000647878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783100000093797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	2027-01-01 09:02:16.707907+00	text/x-name	\\x6c6973745f6669656c64732e3234372e31
31	\\x0550f950179927d898bdcfc7deb68901f2270f47a65cbb06987d354de7aa6a843b	2027-01-01 09:02:16.91125+00	text/x-name	\\x6c6973745f6669656c64732e3234382e31
31	\\x05e56802e5ae68b828d15336ada84d8dad3c900d7acfb62260e69bb281f2c58a99	2027-01-01 09:02:17.105528+00	text/x-name	\\x6c6973745f6669656c64732e3235312e31
31	\\x05cd63f0a160c434810c1bd61b5fb88cd8c95a27520d8fcd2e89c66ae6c51cabfd	2027-01-01 09:02:17.345313+00	text/x-name	\\x6c6973745f6669656c64732e3235322e31
31	\\x05c11f1f51062ab13b69509f080df23292b704039184e519b20b1c68cf03f85037	2027-01-01 09:02:17.52004+00	text/x-name	\\x6c6973745f6669656c64732e36353533342e31
31	\\x050c73079fa62cd120a1f648c2c6861937edfc70432566ee47f61ba5f7ad6e0d9e	2027-01-01 09:02:17.66856+00	text/x-name	\\x6c6973745f6669656c64732e36353533352e31
31	\\x05343f297da9e884a42987a24f4945780d37c9b63e0d3a1bb59e3ccdc165ead73c	2027-01-01 09:02:17.817065+00	text/x-name	\\x6c6973745f6669656c64732e37303030302e31
32	\\x04000000046b2d31310000000473686f70	2027-01-01 09:02:17.932194+00	text/x-name	\\x6c6973745f6e6f6e652e73686f72742e31
32	\\x0400000003ff003100000005612c20625c	2027-01-01 09:02:18.261404+00	text/x-name	\\x6c6973745f6e6f6e652e62797465732e31
32	\\x0580a3bcd15e215e0cdbb9d062895f2d4014d1396158f925f38e8613cfafe20174	2027-01-01 09:02:18.500411+00	text/x-name	\\x6c6973745f6e6f6e652e6c6f6e672e31
32	\\x040000000300003100000003000161	2027-01-01 09:02:18.779047+00	text/x-name	\\x6c6973745f6e6f6e652e6c696b652d6c656e677468732e31
32	\\x04000000647878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878783100000093797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979	2027-01-01 09:02:19.020247+00	text/x-name	\\x6c6973745f6e6f6e652e3234372e31
32	\\x0550f950179927d898bdcfc7deb68901f2270f47a65cbb06987d354de7aa6a843b	2027-01-01 09:02:19.212421+00	text/x-name	\\x6c6973745f6e6f6e652e3234382e31
32	\\x05e56802e5ae68b828d15336ada84d8dad3c900d7acfb62260e69bb281f2c58a99	2027-01-01 09:02:19.475352+00	text/x-name	\\x6c6973745f6e6f6e652e3235312e31
32	\\x05cd63f0a160c434810c1bd61b5fb88cd8c95a27520d8fcd2e89c66ae6c51cabfd	2027-01-01 09:02:19.729265+00	text/x-name	\\x6c6973745f6e6f6e652e3235322e31
32	\\x05c11f1f51062ab13b69509f080df23292b704039184e519b20b1c68cf03f85037	2027-01-01 09:02:19.962341+00	text/x-name	\\x6c6973745f6e6f6e652e36353533342e31
32	\\x050c73079fa62cd120a1f648c2c6861937edfc70432566ee47f61ba5f7ad6e0d9e	2027-01-01 09:02:20.078834+00	text/x-name	\\x6c6973745f6e6f6e652e36353533352e31
32	\\x05343f297da9e884a42987a24f4945780d37c9b63e0d3a1bb59e3ccdc165ead73c	2027-01-01 09:02:20.175165+00	text/x-name	\\x6c6973745f6e6f6e652e37303030302e31
34	\\x04000000052f73686f70000000046b2d3131	2027-01-01 09:02:21.690779+00	text/x-name	\\x6576656e745f626f64792e73686f72742e31
34	\\x05e4fb2f6e0fef9dd27a97666bcf6603ccda38bcc3f075cb0898b99d062328061b	2027-01-01 09:02:22.132144+00	text/x-name	\\x6576656e745f626f64792e3234392e31
34	\\x05306f55f3bf509562055159dc8cc03a7bbedbe12d95e59baeacf6c910a2061cc6	2027-01-01 09:02:22.429326+00	text/x-name	\\x6576656e745f626f64792e6c6f6e672e31
36	\\x04000000052f73686f70000000046b2d3131	2027-01-01 09:02:22.793858+00	text/x-name	\\x6576656e745f6669656c64732e73686f72742e31
36	\\x05e4fb2f6e0fef9dd27a97666bcf6603ccda38bcc3f075cb0898b99d062328061b	2027-01-01 09:02:23.27138+00	text/x-name	\\x6576656e745f6669656c64732e3234392e31
36	\\x05306f55f3bf509562055159dc8cc03a7bbedbe12d95e59baeacf6c910a2061cc6	2027-01-01 09:02:23.55501+00	text/x-name	\\x6576656e745f6669656c64732e6c6f6e672e31
35	\\x04000000052f73686f70000000046b2d3131	2027-01-01 09:02:23.876027+00	text/x-name	\\x6576656e745f6e6f6e652e73686f72742e31
35	\\x05e4fb2f6e0fef9dd27a97666bcf6603ccda38bcc3f075cb0898b99d062328061b	2027-01-01 09:02:24.189748+00	text/x-name	\\x6576656e745f6e6f6e652e3234392e31
35	\\x05306f55f3bf509562055159dc8cc03a7bbedbe12d95e59baeacf6c910a2061cc6	2027-01-01 09:02:24.45574+00	text/x-name	\\x6576656e745f6e6f6e652e6c6f6e672e31
37	\\x04000000046b2d31310000000473686f7000000020352e81287dcfdfd8ba494b592aec8e09f2078b1d01d16b450dcdf8d57a7b01ed	2027-01-01 09:02:25.872134+00	text/x-name	\\x6d697865645f626f64792e73686f72742e31
37	\\x0400000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878310000006f797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979000000204997c6b3b5082c28d75599fe9354bb48ada1dde788941a7728251ead9f043a70	2027-01-01 09:02:26.373868+00	text/x-name	\\x6d697865645f626f64792e3234332e31
37	\\x05145c0b55563a590f9657e7dbaa728cf82eb0001275200ff166122cd3a766162f	2027-01-01 09:02:26.612287+00	text/x-name	\\x6d697865645f626f64792e3234342e31
37	\\x053bb6d4b8d1d7fdff60be2145649e6fa3ee48630b9d15df2af79c4140490dc6df	2027-01-01 09:02:26.872635+00	text/x-name	\\x6d697865645f626f64792e3234392e31
37	\\x0510767af4fd4229fc0f77c358084430d6607f7ab1461a63611f926b0a9eceef09	2027-01-01 09:02:27.168551+00	text/x-name	\\x6d697865645f626f64792e3235302e31
39	\\x04000000046b2d31310000000473686f70000000209cb2a1a89ede7f8566d7988b9739b20aef52ec8c980b7c98d958f487b89e6f0c	2027-01-01 09:02:27.390964+00	text/x-name	\\x6d697865645f6669656c64732e73686f72742e31
39	\\x0400000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878310000006f79797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797900000020a563db35bae374c08469bc93fcf3e30c97d5fc42bec271e1efc02bafdcabce52	2027-01-01 09:02:27.928065+00	text/x-name	\\x6d697865645f6669656c64732e3234332e31
39	\\x052287c46e6cef5afad651e5121be9b76fb89a5cfe9199b7cc425edf3973636d59	2027-01-01 09:02:28.220294+00	text/x-name	\\x6d697865645f6669656c64732e3234342e31
39	\\x0549d86237cead3174a1a35e4dc5ec81b44e4295329da6d509be7f8c4a5c47185c	2027-01-01 09:02:28.512253+00	text/x-name	\\x6d697865645f6669656c64732e3234392e31
39	\\x0545a275c606c25f97d7407cc20c80d2efbb569929e6c5e4a5217f0cac4dcccc14	2027-01-01 09:02:28.748908+00	text/x-name	\\x6d697865645f6669656c64732e3235302e31
38	\\x04000000046b2d31310000000473686f7000000020e8484e49abf31b6621d38b846cf551e5f82d1397c2637ac8d6f51ab3eb517879	2027-01-01 09:02:28.992184+00	text/x-name	\\x6d697865645f6e6f6e652e73686f72742e31
38	\\x0400000064787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878310000006f797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979797979000000204b0ef9ef76bc48abf971bfd436335ad04a646b13fecbbe9e38d96c25610d7b1d	2027-01-01 09:02:29.338796+00	text/x-name	\\x6d697865645f6e6f6e652e3234332e31
38	\\x05a49df62fd134e7d69b3e1246fc36ba3b92f5f7a5cd64786a7012c0339d9fe7bb	2027-01-01 09:02:29.652862+00	text/x-name	\\x6d697865645f6e6f6e652e3234342e31
38	\\x051918f64e9181db2d0aa8529a1797c1d4150735cc95cd4f2b92588068ad99050d	2027-01-01 09:02:29.861652+00	text/x-name	\\x6d697865645f6e6f6e652e3234392e31
38	\\x055bf315e37f1f634d3a727b824f53ae5429496c834b41d4a99be0f667bc64db7a	2027-01-01 09:02:30.11357+00	text/x-name	\\x6d697865645f6e6f6e652e3235302e31
40	\\x06c68ee8543da2c19d0bde3e3e2813b6f6c15405a34e83c14a60247ce76e2be857	2027-01-01 09:02:31.420032+00	text/x-name	\\x626f64795f626f64792e626f64792e31
41	\\x0609c85a9dbea37c918d0e212bc24571f437e3f7ef43cb35206d2e8e99aa94b054	2027-01-01 09:02:31.772134+00	text/x-name	\\x626f64795f6669656c64732e626f64792e31
42	\\x062112d2eed2831a1594c22df386ad818286b25444a1e8d8bcc5c36074e64a1fb5	2027-01-01 09:02:32.313714+00	text/x-name	\\x626f64795f6e6f6e652e626f64792e31
45	\\x016b2d3131	2027-01-01 09:02:33.652014+00	text/x-name	\\x6d697373696e675f626f64792e676976656e2e31
45	\\x06e16d89043846d26ac1d0fb097a7130a7343d1e45fd3bc198df5e8b03c2a7e94c	2027-01-01 09:02:33.929758+00	text/x-name	\\x6d697373696e675f626f64792e626f64792e31
43	\\x016b2d3131	2027-01-01 09:02:34.259423+00	text/x-name	\\x6d697373696e675f6669656c64732e676976656e2e31
43	\\x06eaca3a11a0262c627b49e9d12d09c363737161e86fefe53c7f9291e4003d412c	2027-01-01 09:02:34.715822+00	text/x-name	\\x6d697373696e675f6669656c64732e626f64792e31
44	\\x016b2d3131	2027-01-01 09:02:35.130935+00	text/x-name	\\x6d697373696e675f6e6f6e652e676976656e2e31
44	\\x06c0a8356af517cb9282ca52e4dcb1f6a1768a10d14df85bf2d1ae5f48a1a89000	2027-01-01 09:02:35.446658+00	text/x-name	\\x6d697373696e675f6e6f6e652e626f64792e31
46	\\x017374617465732e646f6e65	2027-01-01 09:02:36.391279+00	text/x-name	\\x7374617465732e646f6e65
53	\\x016b6565705f31642e646f6e65	2027-01-01 09:02:45.869593+00	text/x-name	\\x6b6565705f31642e646f6e65
52	\\x016b6565705f3330642e646f6e65	2027-01-01 09:02:46.068778+00	text/x-name	\\x6b6565705f3330642e646f6e65
51	\\x016b6565705f666f72657665722e646f6e65	2027-01-01 09:02:46.273412+00	text/x-name	\\x6b6565705f666f72657665722e646f6e65
55	\\x01646561642e646f6e65	2027-01-01 09:02:47.794374+00	text/x-name	\\x646561642e646f6e65
54	\\x01646561645f6f776e2e646f6e65	2027-01-01 09:02:48.444076+00	text/x-name	\\x646561645f6f776e2e646f6e65
56	\\x0172656e616d65642e646f6e65	2027-01-01 09:02:50.111504+00	text/x-name	\\x72656e616d65642e646f6e65
56	\\x0172656e616d65642e6c61746572	2027-01-01 09:02:51.802475+00	text/x-name	\\x72656e616d65642e6c61746572
57	\\x016c6566742e646f6e65	2027-01-01 09:02:51.963798+00	text/x-name	\\x6c6566742e646f6e65
57	\\x0172696768742e646f6e65	2027-01-01 09:02:52.550074+00	text/x-name	\\x72696768742e646f6e65
60	\\x016f7574736964652e646f6e65	2027-01-01 09:02:58.722784+00	text/x-name	\\x6f7574736964652e646f6e65
63	\\x0176657273696f6e732e35	2027-01-01 09:03:01.332227+00	text/x-name	\\x76657273696f6e732e35
67	\\x017061757365642e646f6e65	2027-01-01 09:03:03.432012+00	text/x-name	\\x7061757365642e646f6e65
68	\\x016b2d31	2027-01-01 09:03:04.411737+00		\\x6b2d31
68	\\x020f8fad5bd9cb469fa16570867728950e	2027-01-01 09:03:04.420015+00		\\x30663866616435622d643963622d343639662d613136352d373038363737323839353065
68	\\x0385e62acd750c4eb56b7b6a1d66dca5bfaac5f062608a1a893410d0288936c09a	2027-01-01 09:03:04.427555+00		\\x78787878787878787878787878787878787878787878787878787878787878787878787878787878
68	\\x016772c3bc6e2c205c	2027-01-01 09:03:04.429845+00		\\x6772c3bc6e2c205c
69	\\x0161736b65642e646f6e65	2027-01-01 09:03:05.048047+00	text/x-name	\\x61736b65642e646f6e65
71	\\x01726f757465642e7368617265642e646f6e65	2027-01-01 09:03:08.259256+00	text/x-name	\\x726f757465642e7368617265642e646f6e65
71	\\x04000000036f776e0000000f726f757465642e6f776e2e646f6e65	2027-01-01 09:03:08.647876+00	text/x-name	\\x726f757465642e6f776e2e646f6e65
80	\\x01666f726d65722e646f6e65	2027-01-01 09:03:26.324054+00	text/x-name	\\x666f726d65722e646f6e65
81	\\x0166726565642e646f6e65	2027-01-01 09:03:33.19803+00	text/x-name	\\x66726565642e646f6e65
22	\\x016b6570742e6c617374	2027-01-01 09:03:43.755692+00	text/x-name	\\x6b6570742e6c617374
\.

COPY messaging.room (filler) FROM stdin;
\.

COPY messaging.rules (id, consumer, entry, definition, since, daemons, asked_at, traits) FROM stdin;
13	14	quiet	{"entity": "header:entity", "routes": {"#": {"key": "message_id", "search": {}, "debounce": "last", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:01:20.663934+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 2592000, "omits": false, "outside": "none", "debounces": true}}
1	1	real	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:00:45.842527+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "effect": "exec", "outside": "program"}}
8	9	held	{"group": "header:group", "routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:01:01.987555+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "effect": "exec", "outside": "call"}}
2	2	real_again	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:00:45.945143+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "effect": "exec", "outside": "program"}}
3	3	marked	{"entity": "header:entity", "routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:00:51.171209+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "effect": "exec", "outside": "program"}}
11	12	batched	{"routes": {"#": {"key": "message_id", "not_before": "header:at", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:01:10.480885+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
4	4	unmarked	{"entity": "header:entity", "routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:00:52.473179+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "effect": "exec", "outside": "program"}}
9	10	trying	{"group": "header:group", "routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:01:03.126755+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "effect": "exec", "outside": "call"}}
5	5	undecided	{"entity": "header:entity", "routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:00:53.509749+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "effect": "exec", "outside": "program"}}
6	7	limited	{"group": "header:group", "routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:00:59.801733+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
7	8	equal	{"group": "header:group", "routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": false, "max_bytes": 16777216}	2027-01-01 09:01:00.975358+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
10	11	alone	{"routes": {"#": {"key": "message_id", "not_before": "header:at", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:01:05.534005+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
12	13	turns	{"group": "header:group", "routes": {"#": {"key": "message_id", "not_before": "header:at", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:01:15.078022+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
14	15	quiet_versions	{"entity": "header:entity", "routes": {"#": {"key": "message_id", "search": {}, "debounce": "first", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "version": "header:version", "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:01:20.761721+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 2592000, "omits": false, "outside": "none", "debounces": true}}
15	16	folded	{"entity": "header:entity", "routes": {"#": {"key": "message_id", "debounce": "last", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:01:21.869964+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none", "debounces": true}}
16	17	released	{"routes": {"#": {"key": "message_id", "not_before": "header:at", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:01:28.100537+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
17	18	replaced	{"entity": "header:entity", "routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:01:31.13322+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
18	19	unanswered	{"routes": {"#": {"key": "message_id", "not_before": "header:at", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:01:36.798137+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
19	20	called	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:01:42.197502+00	{}	\N	{"": {"keep": 0, "omits": false, "effect": "outside", "outside": "call"}}
24	23	sender	{"routes": {"#": {"key": "message_id", "search": {"order": "header:order", "customer": "json:/customer"}, "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:01:48.961179+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 2592000, "omits": false, "outside": "none"}}
20	20	called	{"routes": {"#": {"key": "header:a", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:01:43.215952+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "effect": "outside", "outside": "call"}}
25	24	replayed	{"entity": "header:entity", "routes": {"#": {"key": "message_id", "search": {"order": "header:order", "customer": "json:/customer"}, "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:01:52.261941+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 2592000, "omits": false, "outside": "none"}}
22	21	rollout	{"entity": "header:account", "routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:01:44.879497+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
21	21	rollout	{"entity": "header:entity", "routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:01:44.079278+00	{recorded_daemon/other.yaml}	2027-01-01 09:01:44.943309+00	{"": {"keep": 0, "omits": false, "outside": "none"}}
27	26	rejected	{"routes": {"#": {"key": "message_id", "search": {"order": "header:order", "customer": "json:/customer"}, "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:01:58.751081+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 2592000, "omits": false, "outside": "none"}}
23	22	kept	{"group": "header:group", "route": "header:kind", "entity": "header:entity", "routes": {"brief": {"key": "message_id", "search": {"order": "header:order", "customer": "json:/customer"}, "fingerprint": "body", "has_own_key": false}, "plain": {"key": "message_id", "search": {"order": "header:order", "customer": "json:/customer"}, "fingerprint": "body", "has_own_key": false}, "private": {"key": "message_id", "search": {"order": "header:order", "customer": "json:/customer"}, "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "version": "header:version", "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:01:45.541183+00	{recorded_daemon/inboxd.yaml}	\N	{"brief": {"keep": 3600, "omits": false, "outside": "none"}, "plain": {"keep": 2592000, "omits": false, "outside": "none"}, "private": {"keep": 2592000, "omits": true, "outside": "none"}}
30	29	single_none	{"routes": {"#": {"key": "header:a", "fingerprint": "none", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:02:05.880468+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
26	25	stopped	{"routes": {"#": {"key": "message_id", "search": {"order": "header:order", "customer": "json:/customer"}, "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:01:53.935919+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 2592000, "omits": false, "effect": "exec", "outside": "none"}}
28	27	outdated	{"entity": "header:entity", "routes": {"#": {"key": "message_id", "search": {"order": "header:order", "customer": "json:/customer"}, "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "version": "header:version", "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:02:01.963416+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 2592000, "omits": false, "outside": "none"}}
29	28	single_fields	{"routes": {"#": {"key": "header:a", "fingerprint": "header:amount,header:absent", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:02:05.817238+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
31	30	single_body	{"routes": {"#": {"key": "header:a", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:02:05.950524+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
32	31	list_fields	{"routes": {"#": {"key": "header:a,header:b", "fingerprint": "header:amount,header:absent", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:02:12.438749+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
33	32	list_none	{"routes": {"#": {"key": "header:a,header:b", "fingerprint": "none", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:02:12.594028+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
34	33	list_body	{"routes": {"#": {"key": "header:a,header:b", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:02:12.69775+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
35	34	event_body	{"routes": {"#": {"key": "cloudevents", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:02:21.494275+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
36	35	event_none	{"routes": {"#": {"key": "cloudevents", "fingerprint": "none", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:02:21.630081+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
42	41	body_fields	{"routes": {"#": {"key": "body", "fingerprint": "header:amount,header:absent", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:02:31.389223+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
37	36	event_fields	{"routes": {"#": {"key": "cloudevents", "fingerprint": "header:amount,header:absent", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:02:21.734731+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
38	37	mixed_body	{"routes": {"#": {"key": "header:a,header:b,body", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:02:25.801269+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
46	45	missing_body	{"routes": {"#": {"key": "header:a|missing=body", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:02:33.580311+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
39	38	mixed_none	{"routes": {"#": {"key": "header:a,header:b,body", "fingerprint": "none", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:02:25.95441+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
43	42	body_none	{"routes": {"#": {"key": "body", "fingerprint": "none", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:02:31.474852+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
40	39	mixed_fields	{"routes": {"#": {"key": "header:a,header:b,body", "fingerprint": "header:amount,header:absent", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:02:26.049645+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
41	40	body_body	{"routes": {"#": {"key": "body", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:02:31.319697+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
44	43	missing_fields	{"routes": {"#": {"key": "header:a|missing=body", "fingerprint": "header:amount,header:absent", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:02:33.465305+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
50	49	unkeyed	{"routes": {"#": {"key": "header:a", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:02:42.449888+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
45	44	missing_none	{"routes": {"#": {"key": "header:a|missing=body", "fingerprint": "none", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:02:33.522081+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
47	46	states	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 1024}	2027-01-01 09:02:36.285187+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
49	48	keyless	{"routes": {"#": {"key": "header:a", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:02:42.394539+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
48	47	hasty	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:02:40.034357+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
51	50	rivals	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:02:43.874978+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
52	51	keep_forever	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:02:45.519144+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
53	52	keep_30d	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:02:45.654325+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
54	53	keep_1d	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:02:45.749426+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
65	62	expired	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:02:59.938702+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "effect": "outside", "outside": "call"}}
55	54	dead_own	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:02:47.496653+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
61	58	ended	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:02:53.545124+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
56	55	dead	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:02:47.663206+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
62	59	ended_often	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:02:55.825556+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
58	57	left	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:02:51.47439+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
59	57	right	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:02:51.534356+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
57	56	old_name	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:02:50.005156+00	{}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
60	56	new_name	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:02:51.61651+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
63	60	outside	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:02:58.605445+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "effect": "outside", "outside": "call"}}
66	63	versions	{"entity": "header:entity", "routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "version": "header:version", "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:03:01.250017+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
64	61	performed	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:02:58.670556+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "effect": "outside", "outside": "call"}}
67	64	bookings	{"entity": "header:entity", "routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:03:01.275928+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
68	65	stream	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": false, "max_bytes": 16777216}	2027-01-01 09:03:02.373962+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
69	66	operated	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:03:03.263591+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
70	67	paused	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:03:03.33843+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
71	69	asked	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:03:04.97614+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
72	70	delayed	{"entity": "header:entity", "routes": {"#": {"key": "message_id", "not_before": "header:at", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:03:06.491807+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
73	71	routed	{"route": "header:kind", "routes": {"own": {"key": "header:name", "fingerprint": "body", "has_own_key": true}, "shared": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {"noise": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:03:08.168917+00	{recorded_daemon/inboxd.yaml}	\N	{"own": {"keep": 0, "omits": false, "outside": "none"}, "shared": {"keep": 0, "omits": false, "outside": "none"}}
74	72	unrouted	{"route": "header:kind", "routes": {"own": {"key": "header:name", "fingerprint": "body", "has_own_key": true}, "shared": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {"noise": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:03:08.225187+00	{recorded_daemon/inboxd.yaml}	\N	{"own": {"keep": 0, "omits": false, "outside": "none"}, "shared": {"keep": 0, "omits": false, "outside": "none"}}
79	77	calls	{"entity": "header:entity", "routes": {"#": {"key": "message_id", "not_before": "header:at", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:03:17.937384+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "effect": "exec", "outside": "call"}}
75	73	copies	{"routes": {"#": {"key": "message_id", "fingerprint": "header:amount", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:03:09.60869+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
76	74	sent_again	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:03:10.493034+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
85	83	from_time	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:03:42.6939+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
77	75	revised	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:03:11.470503+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "effect": "outside", "outside": "call"}}
80	78	idempotent	{"entity": "header:entity", "routes": {"#": {"key": "message_id", "not_before": "header:at", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:03:18.142793+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "effect": "exec", "outside": "reconciled"}}
78	76	rekeyed	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:03:16.606561+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
83	81	freed	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:03:33.067574+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
81	79	repeated	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:03:23.043869+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "effect": "exec", "outside": "reconciled"}}
82	80	former	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:03:26.167838+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
84	82	attempts	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:03:40.571305+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "effect": "exec", "outside": "none"}}
86	84	from_end	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-01 09:03:42.755491+00	{recorded_daemon/inboxd.yaml}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
\.

COPY messaging.schedule (name, destination, rule, done_until) FROM stdin;
\.

COPY messaging.started (consumer, key, fingerprint, count, life, at) FROM stdin;
58	\\x01656e6465642e68616e67	\\x230de0a590d86dea22ece399de271dcbff	3	5060096380316496688	2027-01-01 09:02:55.081935+00
\.

COPY messaging.stream (consumer, queue, next_offset, mark, marked_at, start_at) FROM stdin;
65	stream	3	-1674245436310150420	3	1970-01-01 00:00:00+00
83	from_time	0	\N	\N	2020-01-01 00:00:00+00
84	from_end	0	\N	\N	2027-01-01 09:03:42.752764+00
\.

COPY messaging.witness (daemon, tick) FROM stdin;
0	1841965257849488711
0	1841965273330841193
0	1841965280361358072
0	1841965280850735001
4175421263811995541	221627028227
0	1841965121335506648
0	1841965146730381728
0	1841965148690309590
0	1841965152056286773
0	1841965155872406286
0	1841965161209177072
2770053298284489983	3337160162
0	1841965166614692094
0	1841965167836582865
0	1841965168158777659
0	1841965171754883496
0	1841965175712294422
0	1841965176050978332
0	1841965176381135402
0	1841965176671860270
0	1841965176937561655
0	1841965178200173145
0	1841965181669456555
0	1841965183580216071
0	1841965183922003731
0	1841965219269034853
0	1841965244264244953
0	1841965244445786845
0	1841965244735001323
0	1841965244872060881
0	1841965247957546821
0	1841965253240381622
0	1841965254969443568
\.

SELECT pg_catalog.setval('messaging.action_id_seq', 30, true);

SELECT pg_catalog.setval('messaging.consumer_id_seq', 84, true);

SELECT pg_catalog.setval('messaging.history_id', 36, true);

SELECT pg_catalog.setval('messaging.outbox_delayed_id_seq', 15, true);

SELECT pg_catalog.setval('messaging.outbox_id_seq', 13, true);

SELECT pg_catalog.setval('messaging.parked_id_seq', 252, true);

SELECT pg_catalog.setval('messaging.parked_token', 596, true);

SELECT pg_catalog.setval('messaging.replay_id_seq', 6, true);

SELECT pg_catalog.setval('messaging.rules_id_seq', 86, true);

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

ALTER TABLE ONLY messaging.daemon
    ADD CONSTRAINT daemon_pkey PRIMARY KEY (id);

ALTER TABLE ONLY messaging.due_batch
    ADD CONSTRAINT due_batch_pkey PRIMARY KEY (consumer, id);

ALTER TABLE ONLY messaging.entity
    ADD CONSTRAINT entity_pkey PRIMARY KEY (consumer, entity);

ALTER TABLE ONLY messaging.gap_key
    ADD CONSTRAINT gap_key_pkey PRIMARY KEY (gap, consumer, key);

ALTER TABLE ONLY messaging.gap
    ADD CONSTRAINT gap_pkey PRIMARY KEY (id);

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

ALTER TABLE ONLY messaging.history_until_20270101_100730
    ADD CONSTRAINT history_until_20270101_100730_pkey PRIMARY KEY (id);

ALTER TABLE ONLY messaging.history_until_20270101_101500
    ADD CONSTRAINT history_until_20270101_101500_pkey PRIMARY KEY (id);

ALTER TABLE ONLY messaging.history_until_20270201_000000
    ADD CONSTRAINT history_until_20270201_000000_pkey PRIMARY KEY (id);

ALTER TABLE ONLY messaging.in_progress
    ADD CONSTRAINT in_progress_pkey PRIMARY KEY (consumer, key);

ALTER TABLE ONLY messaging.inbox
    ADD CONSTRAINT inbox_pkey PRIMARY KEY (consumer, key);

ALTER TABLE ONLY messaging.lineage
    ADD CONSTRAINT lineage_pkey PRIMARY KEY (is_only);

ALTER TABLE ONLY messaging.migration
    ADD CONSTRAINT migration_pkey PRIMARY KEY (version);

ALTER TABLE ONLY messaging.order_lock
    ADD CONSTRAINT order_lock_pkey PRIMARY KEY (hash);

ALTER TABLE ONLY messaging.original_queue
    ADD CONSTRAINT original_queue_pkey PRIMARY KEY (consumer, entry);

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

ALTER TABLE ONLY messaging.replay_count
    ADD CONSTRAINT replay_count_pkey PRIMARY KEY (replay, backend);

ALTER TABLE ONLY messaging.replay_item
    ADD CONSTRAINT replay_item_pkey PRIMARY KEY (replay, history);

ALTER TABLE ONLY messaging.replay
    ADD CONSTRAINT replay_pkey PRIMARY KEY (id);

ALTER TABLE ONLY messaging.result
    ADD CONSTRAINT result_pkey PRIMARY KEY (consumer, key);

ALTER TABLE ONLY messaging.rules
    ADD CONSTRAINT rules_pkey PRIMARY KEY (id);

ALTER TABLE ONLY messaging.schedule
    ADD CONSTRAINT schedule_pkey PRIMARY KEY (name, destination);

ALTER TABLE ONLY messaging.started
    ADD CONSTRAINT started_pkey PRIMARY KEY (consumer, key, fingerprint);

ALTER TABLE ONLY messaging.stream
    ADD CONSTRAINT stream_pkey PRIMARY KEY (consumer, queue);

ALTER TABLE ONLY messaging.witness
    ADD CONSTRAINT witness_pkey PRIMARY KEY (daemon, tick);

CREATE INDEX action_names ON messaging.action USING btree (id) WHERE (action = ANY (ARRAY['rename'::text, 'accept'::text]));

CREATE INDEX due_batch_taken ON messaging.due_batch USING btree (((consumer + 0)), taken_at);

COMMENT ON INDEX messaging.due_batch_taken IS 'The expression keeps the planner from taking it for the primary key.';

CREATE INDEX group_turn_due ON messaging.group_turn USING btree (rules, at) WHERE (rules >= 0);

COMMENT ON INDEX messaging.group_turn_due IS 'The condition is always true.  It keeps a lookup by name from this index.';

CREATE INDEX group_turn_name ON messaging.group_turn USING btree (name, at);

CREATE INDEX history_at ON messaging.history USING btree (at);

CREATE INDEX history_count_expiry ON messaging.history_count USING btree (expires_at);

CREATE INDEX history_terms ON messaging.history USING gin (terms) WITH (gin_pending_list_limit='64');

CREATE INDEX history_until_20270101_100730_at_idx ON messaging.history_until_20270101_100730 USING btree (at);

CREATE INDEX history_until_20270101_100730_terms_idx ON messaging.history_until_20270101_100730 USING gin (terms) WITH (gin_pending_list_limit='64');

CREATE INDEX history_until_20270101_101500_at_idx ON messaging.history_until_20270101_101500 USING btree (at);

CREATE INDEX history_until_20270101_101500_terms_idx ON messaging.history_until_20270101_101500 USING gin (terms) WITH (gin_pending_list_limit='64');

CREATE INDEX history_until_20270201_000000_at_idx ON messaging.history_until_20270201_000000 USING btree (at);

CREATE INDEX history_until_20270201_000000_terms_idx ON messaging.history_until_20270201_000000 USING gin (terms) WITH (gin_pending_list_limit='64');

CREATE INDEX outbox_delayed_history ON messaging.outbox_delayed USING btree (history) WHERE (history IS NOT NULL);

CREATE UNIQUE INDEX outbox_delayed_name_key ON messaging.outbox_delayed USING btree (name) WHERE (name IS NOT NULL);

CREATE INDEX outbox_due ON messaging.outbox USING btree (broker, next_at, id) WHERE (broker IS NOT NULL);

COMMENT ON INDEX messaging.outbox_due IS 'The condition keeps a lookup by id from this index.';

CREATE INDEX outbox_history ON messaging.outbox USING btree (history) WHERE (history IS NOT NULL);

CREATE INDEX outbox_order ON messaging.outbox USING btree (broker, order_key, id) WHERE (order_key IS NOT NULL);

CREATE UNIQUE INDEX outbox_parked ON messaging.outbox USING btree (parked) WHERE (parked IS NOT NULL);

CREATE INDEX outbox_refused ON messaging.outbox USING btree (broker, created_at) WHERE (attempts > 0);

CREATE INDEX outbox_untried ON messaging.outbox USING btree (broker, (((((((hashtext(exchange) # (is_answer)::integer) & 1048575))::bigint << 40) + (((COALESCE(hashtext(routing_key), 0) & 1048575))::bigint << 20)) + (COALESCE((hashtext(order_key) | 1), 0) & 1048575))), id) WHERE (attempts = 0);

CREATE INDEX parked_contents ON messaging.parked USING btree (consumer, key, id) WHERE ((key IS NOT NULL) AND (state <> ALL (ARRAY['mismatch'::text, 'discarded'::text])));

CREATE INDEX parked_counted ON messaging.parked USING btree (consumer, state) WHERE ((state <> 'discarded'::text) AND ((state <> 'waiting'::text) OR (lane = ANY (ARRAY['urgent'::text, 'retry'::text]))));

CREATE INDEX parked_delayed ON messaging.parked USING btree (consumer) INCLUDE (not_before, is_released) WHERE ((state = 'waiting'::text) AND (lane <> ALL (ARRAY['urgent'::text, 'retry'::text])));

CREATE INDEX parked_discarded ON messaging.parked USING btree (consumer, changed_at) WHERE (state = 'discarded'::text);

CREATE INDEX parked_due ON messaging.parked USING btree (consumer, rules, lane, next_at) WHERE (rules >= 0);

CREATE INDEX parked_entity ON messaging.parked USING btree (consumer, entity, place) WHERE ((entity IS NOT NULL) AND (state <> ALL (ARRAY['mismatch'::text, 'discarded'::text])) AND (replaced_by IS NULL));

CREATE INDEX parked_group ON messaging.parked USING btree (rules, group_name, lane, next_at) WHERE ((group_name IS NOT NULL) AND (state = 'waiting'::text));

CREATE INDEX parked_group_running ON messaging.parked USING btree (group_name, consumer, changed_at) WHERE ((group_name IS NOT NULL) AND ((token = run_token) OR runs_alone OR (crashes > 0) OR (last_outcome = 'unanswered'::text)));

CREATE UNIQUE INDEX parked_key ON messaging.parked USING btree (consumer, key, fingerprint) WHERE (key IS NOT NULL);

CREATE INDEX parked_never_run ON messaging.parked USING btree (consumer, next_at) WHERE ((state = 'waiting'::text) AND (reason = 'redelivered'::text) AND (attempts = 0));

CREATE INDEX parked_replaced ON messaging.parked USING btree (replaced_by) WHERE (replaced_by IS NOT NULL);

CREATE INDEX parked_replay ON messaging.parked USING btree (replay, replay_of) WHERE (replay IS NOT NULL);

CREATE INDEX parked_terms ON messaging.parked USING gin (terms) WITH (gin_pending_list_limit='64') WHERE (terms IS NOT NULL);

CREATE INDEX parked_unread ON messaging.parked USING btree (original) WHERE is_unread;

CREATE INDEX parked_winners ON messaging.parked USING btree (consumer, entity, place) WHERE (replaces > 0);

CREATE INDEX rules_consumer ON messaging.rules USING btree (consumer);

CREATE TRIGGER parked_dependents AFTER DELETE OR UPDATE OF state, entity ON messaging.parked FOR EACH ROW WHEN ((old.replaces > 0)) EXECUTE FUNCTION messaging.release_replaced();

CREATE TRIGGER parked_done AFTER DELETE ON messaging.parked FOR EACH ROW WHEN (((old.entity IS NOT NULL) AND (old.replaced_by IS NULL))) EXECUTE FUNCTION messaging.wake_next();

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

ALTER TABLE ONLY messaging.replay_count
    ADD CONSTRAINT replay_count_replay_fkey FOREIGN KEY (replay) REFERENCES messaging.replay(id) ON DELETE CASCADE;

ALTER TABLE ONLY messaging.replay_item
    ADD CONSTRAINT replay_item_replay_fkey FOREIGN KEY (replay) REFERENCES messaging.replay(id) ON DELETE CASCADE;

ALTER TABLE ONLY messaging.result
    ADD CONSTRAINT result_consumer_key_fkey FOREIGN KEY (consumer, key) REFERENCES messaging.inbox(consumer, key) ON DELETE CASCADE;

ALTER TABLE ONLY messaging.rules
    ADD CONSTRAINT rules_consumer_fkey FOREIGN KEY (consumer) REFERENCES messaging.consumer(id) ON DELETE CASCADE;

