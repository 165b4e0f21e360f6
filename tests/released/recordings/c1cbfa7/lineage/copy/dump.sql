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

CREATE FUNCTION messaging.admission_of(p_stored text, p_reason text, p_has_key_or_attempt boolean) RETURNS text
    LANGUAGE sql IMMUTABLE
    RETURN COALESCE(p_stored, CASE WHEN (p_reason = 'edited'::text) THEN 'requested'::text WHEN ((p_reason = ANY (ARRAY['no_key'::text, 'unusable_key'::text, 'no_route'::text, 'too_large'::text, 'undecodable'::text, 'recovered'::text])) OR ((p_reason = 'rejected'::text) AND (NOT p_has_key_or_attempt))) THEN 'pending'::text ELSE 'passed'::text END);

COMMENT ON FUNCTION messaging.admission_of(p_stored text, p_reason text, p_has_key_or_attempt boolean) IS 'internal: it may change or disappear in any release';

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
  UPDATE "messaging".lineage l SET addresses = NULL, awaited_since = CASE p_how WHEN 'moved' THEN l.awaited_since END;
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
    asked_until timestamp with time zone,
    admission text,
    own_place bigint,
    copy_uid bigint,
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

COMMENT ON COLUMN messaging.parked.reason IS 'why it is parked, for people: no_key, unusable_key, no_route, mismatch, too_large, undecodable, rejected, sql_error, retry, broken, crashed, timed_out, interrupted, daemon_crashed, behind, superseded, unknown, group, debounce, not_before, held_back, replay, locked, edited, sent_again, redelivered, recovered';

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

COMMENT ON COLUMN messaging.parked.asked_until IS 'the end of the last delay that the handler has asked for';

COMMENT ON COLUMN messaging.parked.admission IS 'see admission_of; NULL: the reason tells, because nothing has changed it yet';

COMMENT ON COLUMN messaging.parked.own_place IS 'its place by its arrival; NULL unless it has taken the place of an older row with its key';

COMMENT ON COLUMN messaging.parked.copy_uid IS 'the uid of the copy that an operator has made of it by an edit';

CREATE FUNCTION messaging.adopt_origin(r messaging.parked, m messaging.parked) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  r.queue := m.queue;
  r.exchange := m.exchange;
  r.routing_key := m.routing_key;
  r.properties := m.properties;
  PERFORM "messaging".amend_parked(r);
END $$;

COMMENT ON FUNCTION messaging.adopt_origin(r messaging.parked, m messaging.parked) IS 'internal: it may change or disappear in any release';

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

CREATE FUNCTION messaging.adopt_time(r messaging.parked, p_not_before timestamp with time zone) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  r.not_before := p_not_before;
  PERFORM "messaging".amend_parked(r);
END $$;

COMMENT ON FUNCTION messaging.adopt_time(r messaging.parked, p_not_before timestamp with time zone) IS 'internal: it may change or disappear in any release';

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
    known_failures bigint DEFAULT 0 NOT NULL,
    scan_from bigint DEFAULT 0 NOT NULL,
    left_behind bigint[] DEFAULT '{}'::bigint[] NOT NULL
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

COMMENT ON COLUMN messaging.replay.scan_from IS 'the row of history at which scans for its messages begin, so that they pass no deleted rows under an old snapshot';

COMMENT ON COLUMN messaging.replay.left_behind IS 'the earlier rows of history that may still be parked for it, in their order';

CREATE FUNCTION messaging.advance_replay(INOUT r messaging.replay) RETURNS messaging.replay
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_sort TO 'off'
    AS $$
DECLARE
  c_first CONSTANT bigint := greatest(r.scan_from, least(
    (SELECT q.replay_of FROM "messaging".replay_queue(r.id) q WHERE q.replay_of >= r.scan_from LIMIT 1),
    (SELECT i.history FROM "messaging".replay_item i WHERE i.replay = r.id AND i.history >= r.scan_from ORDER BY 1 LIMIT 1)));
BEGIN
  r.left_behind := ARRAY(
    SELECT b FROM unnest(r.left_behind) b
    WHERE (SELECT true FROM "messaging".parked p WHERE p.replay = r.id AND p.replay_of = b LIMIT 1)) || ARRAY(
    SELECT p.replay_of FROM "messaging".parked p
    WHERE p.replay = r.id AND p.replay_of >= r.scan_from AND p.replay_of < c_first ORDER BY 1);
  r.scan_from := c_first;
END $$;

COMMENT ON FUNCTION messaging.advance_replay(INOUT r messaging.replay) IS 'internal: it may change or disappear in any release';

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
      parked_at = r.parked_at, own_place = r.own_place, copy_uid = r.copy_uid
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

CREATE FUNCTION messaging.planned_objects(p_names name[], p_path name[], OUT relations oid[], OUT functions oid[], OUT version text) RETURNS record
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  v_named     record := "messaging".named_objects(p_names, p_path);
  v_relations oid[] := v_named.relations;
  v_functions oid[] := v_named.functions || ARRAY(
    SELECT o.oprcode::oid FROM pg_operator o WHERE o.oid >= 16384 UNION SELECT k.castfunc FROM pg_cast k WHERE k.oid >= 16384);
  v_words     name[];
BEGIN
  relations := '{}';
  functions := '{}';
  LOOP
    v_relations := ARRAY(SELECT DISTINCT r FROM unnest(v_relations) r WHERE r <> ALL (relations) ORDER BY 1);
    v_functions := ARRAY(
      SELECT DISTINCT f FROM unnest(v_functions) f WHERE f >= 16384 AND f <> ALL (functions) AND "messaging".is_user_code(f) ORDER BY 1);
    EXIT WHEN v_relations = '{}' AND v_functions = '{}';
    relations := relations || v_relations;
    functions := functions || v_functions;
    IF v_functions <> '{}' THEN
      v_words := ARRAY(
        SELECT unnest("messaging".code_words("messaging".function_code(p.oid), '')) FROM pg_proc p JOIN pg_language l ON l.oid = p.prolang
        WHERE p.oid = ANY (v_functions) AND (p.provolatile = 'i' OR l.lanname = 'sql'));
    END IF;
    SELECT array_agg(d.refobjid) FILTER (WHERE d.refclassid = 'pg_class'::regclass AND parts.catalog <> 'pg_attrdef'::regclass),
      array_agg(d.refobjid) FILTER (WHERE d.refclassid = 'pg_proc'::regclass)
    INTO v_relations, v_functions
    FROM (
      SELECT y.tableoid, y.oid FROM pg_policy y WHERE y.polrelid = ANY (v_relations)
      UNION ALL SELECT d.tableoid, d.oid FROM pg_attrdef d WHERE d.adrelid = ANY (v_relations)
      UNION ALL SELECT r.tableoid, r.oid FROM pg_rewrite r WHERE r.ev_class = ANY (v_relations)
      UNION ALL SELECT 'pg_type'::regclass, a.atttypid FROM pg_attribute a WHERE a.attrelid = ANY (v_relations) AND a.atttypid >= 16384
      UNION ALL SELECT 'pg_proc'::regclass, unnest(v_functions)) parts (catalog, oid),
      LATERAL (SELECT d.* FROM pg_depend d WHERE d.classid = parts.catalog AND d.objid = parts.oid OFFSET 0) d;
    IF v_words <> '{}' THEN
      v_functions := v_functions || ARRAY(SELECT p.oid FROM pg_proc p WHERE p.proname = ANY (v_words));
      v_relations := v_relations || ("messaging".named_objects(v_words, p_path)).relations;
      v_words := NULL;
    END IF;
  END LOOP;
  version := concat(v_named.version, relations, functions);
END $$;

COMMENT ON FUNCTION messaging.planned_objects(p_names name[], p_path name[], OUT relations oid[], OUT functions oid[], OUT version text) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.are_objects_changed(p_names name[], p_path name[], p_version text, p_relations regclass[]) RETURNS boolean
    LANGUAGE sql IMMUTABLE
    RETURN (array_ne(current_schemas(true), p_path) OR textne((messaging.planned_objects(p_names, p_path)).version, p_version));

COMMENT ON FUNCTION messaging.are_objects_changed(p_names name[], p_path name[], p_version text, p_relations regclass[]) IS 'internal: it may change or disappear in any release';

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

CREATE FUNCTION messaging.are_temporary_tables_new(p_names name[], p_path name[]) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  c_others CONSTANT oid[] := ARRAY(
    SELECT n.oid FROM pg_namespace n WHERE n.nspname = ANY (p_path) AND n.oid <> pg_my_temp_schema());
BEGIN
  RETURN (
    SELECT bool_and(CASE
      WHEN (SELECT true FROM pg_class o WHERE o.relname = c.relname AND o.relnamespace = ANY (c_others) LIMIT 1) OR
        (SELECT true FROM pg_type o WHERE o.typname = c.relname AND o.typnamespace = ANY (c_others) LIMIT 1) THEN false
      WHEN c.relkind = 'r' THEN c.relname = ANY (p_names) AND pg_relation_size(c.oid) = 0
      WHEN c.relkind = 'S' AND has_table_privilege(c.oid, 'UPDATE')
        THEN (SELECT setval(c.oid, s.seqstart, false) IS NOT NULL FROM pg_sequence s WHERE s.seqrelid = c.oid)
      ELSE false END)
    FROM pg_depend d LEFT JOIN pg_class c ON c.oid = d.objid AND d.classid = 'pg_class'::regclass
    WHERE d.refclassid = 'pg_namespace'::regclass AND d.refobjid = pg_my_temp_schema()) IS TRUE;
END $$;

COMMENT ON FUNCTION messaging.are_temporary_tables_new(p_names name[], p_path name[]) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.awaits_reports() RETURNS boolean
    LANGUAGE plpgsql STABLE SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  RETURN EXISTS (SELECT FROM "messaging".lineage l WHERE l.awaited_since IS NOT NULL);
END $$;

COMMENT ON FUNCTION messaging.awaits_reports() IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.backdate_parked(r messaging.parked, p_at timestamp with time zone, p_place bigint) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  r.parked_at := p_at;
  r.place := p_place;
  PERFORM "messaging".amend_parked(r);
END $$;

COMMENT ON FUNCTION messaging.backdate_parked(r messaging.parked, p_at timestamp with time zone, p_place bigint) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.batch_size(p_consumer integer, p_rules integer, p_rows tid[], p_most integer, p_attempts_max integer, p_body_max bigint, p_bytes bigint, p_batch bigint) RETURNS integer
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  IF p_rows <> '{}' AND (p_most > 1 OR "messaging".tokens_in_batches(p_consumer) <> '{}') THEN
    RETURN "messaging".count_together(p_rows, p_attempts_max, p_body_max, p_bytes,
      p_batch IS NOT NULL AND (SELECT u.definition ? 'entity' FROM "messaging".rules u WHERE u.id = p_rules));
  END IF;
  RETURN 0;
END $$;

COMMENT ON FUNCTION messaging.batch_size(p_consumer integer, p_rules integer, p_rows tid[], p_most integer, p_attempts_max integer, p_body_max bigint, p_bytes bigint, p_batch bigint) IS 'internal: it may change or disappear in any release';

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
  INSERT INTO "messaging".in_progress (consumer, key, fingerprint, token, effect, began_at, backend, committed_at, until)
  SELECT j.consumer, j.key, c.fingerprint, p_token, 'none', now(), p_backend, v_at,
    clock_timestamp() + CASE p_backend WHEN 0 THEN p_lease_ms * interval '1 ms' ELSE interval '1 year' END
  FROM "messaging".delete_key(j.consumer, j.key) c (fingerprint);
  RETURN concat_ws(':', j.consumer, p_token, encode(j.key, 'hex'));
END $$;

COMMENT ON FUNCTION messaging.begin_job(p_name text, p_key text, p_fingerprint text, p_token bigint, p_lease_ms bigint, p_backend integer) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.begin_recovery(p_first_us bigint) RETURNS void
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  PERFORM "messaging".lock_lineage();
  IF NOT EXISTS (SELECT FROM "messaging".gap g WHERE g.resolved_at IS NULL) THEN
    PERFORM "messaging".open_gap('epoch'::timestamptz + p_first_us * interval '1 us', now());
    PERFORM "messaging".end_report(false, false, false);
    PERFORM "messaging".settle_gap("messaging".current_gap());
  END IF;
  UPDATE "messaging".gap g SET is_presumed = false WHERE g.resolved_at IS NULL AND g.is_presumed;
END $$;

COMMENT ON FUNCTION messaging.begin_recovery(p_first_us bigint) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.begin_roll_call() RETURNS void
    LANGUAGE sql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  UPDATE "messaging".lineage SET awaited_since = clock_timestamp()
  WHERE EXISTS (SELECT FROM "messaging".daemon d WHERE d.left_at IS NULL AND NOT (d.is_synchronous AND "messaging".was_standby()))
$$;

COMMENT ON FUNCTION messaging.begin_roll_call() IS 'internal: it may change or disappear in any release';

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
    WHERE x.name = ANY (ARRAY(SELECT u.name FROM unnest(v_turns) u)) AND x.at >= "messaging".scan_floor() AND
      x.rules + 0 = p_rules
    RETURNING x.since)
  SELECT min(e.since) INTO v_since FROM ended e;
  IF v_since < "messaging".scan_floor() THEN
    PERFORM set_config('inboxd.floor', "messaging".floor_at(v_since)::text, true);
  END IF;
  RETURN v_turns;
END $$;

COMMENT ON FUNCTION messaging.begin_turns(p_consumer integer, p_rules integer, p_most integer) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.call_roll(p_daemon bigint) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  IF EXISTS (SELECT FROM "messaging".daemon d WHERE d.id = p_daemon AND d.asked_at IS NOT NULL) OR
    "messaging".awaits_reports() OR EXISTS (SELECT FROM "messaging".gap g WHERE g.resolved_at IS NULL) THEN
    RETURN;
  END IF;
  UPDATE "messaging".daemon d SET asked_at = clock_timestamp()
  WHERE d.id <> p_daemon AND d.left_at IS NULL AND d.asked_at IS NULL AND d.seen_at < now() - interval '1 minute';
  UPDATE "messaging".daemon d SET left_at = clock_timestamp() FROM "messaging".lineage l
  WHERE d.left_at IS NULL AND d.asked_at IS NOT NULL AND
    greatest(d.asked_at, l.since, pg_postmaster_start_time()) < now() - interval '10 minutes';
END $$;

COMMENT ON FUNCTION messaging.call_roll(p_daemon bigint) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.cancel_timeout(name text) RETURNS boolean
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  c_is_doubted  CONSTANT boolean := EXISTS (
    SELECT FROM "messaging".outbox_delayed d WHERE d.name = cancel_timeout.name COLLATE "C" AND (
      d.held_due_at <= (SELECT max(g.found_at) FROM "messaging".gap g WHERE g.resolved_at IS NULL) OR
      d.due_at <= (SELECT l.awaited_since FROM "messaging".lineage l)));
  c_gaps        CONSTANT integer[] := coalesce((SELECT array_agg(g.id) FROM "messaging".gap g WHERE g.resolved_at IS NULL),
    CASE WHEN NOT "messaging".have_all_reported() THEN ARRAY["messaging".next_gap()] END);
  c_was_waiting CONSTANT boolean := "messaging".delete_timeout(name);
BEGIN
  IF c_is_doubted AND c_was_waiting AND NOT "messaging".current_cause() ? 'withholds' THEN
    PERFORM "messaging".record_action('doubt', 0,
      p_detail => format('the cancelled timeout "%s" may have been sent in the gap', name));
  END IF;
  INSERT INTO "messaging".gap_key (gap, consumer, key, at, is_acknowledged)
  SELECT g.id, '', convert_to(name, 'UTF8'), now(), false FROM unnest(c_gaps) g (id)
  WHERE NOT "messaging".current_cause() ? 'withholds' ON CONFLICT (gap, consumer, key) DO NOTHING;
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
  v_found record;
BEGIN
  has_cached_sequences := EXISTS (SELECT FROM pg_catalog.pg_sequence WHERE seqcache OPERATOR(pg_catalog.>) 1);

  -- SET CONSTRAINTS takes all constraints of a schema that have the name, and needs the right to use that schema.
  SELECT count(*) AS constraints, bool_or(k.is_any_deferred) AS has_deferred,
    bool_or(k.is_any_deferred OR NOT has_schema_privilege(k.schema, 'USAGE')) FILTER (WHERE k.is_any_immediate) AS is_ambiguous,
    string_agg(format('%s.%I', k.schema::regnamespace, k.name), ', ' ORDER BY k.schema, k.name)
      FILTER (WHERE k.is_any_immediate) AS immediate_names
  INTO v_found FROM (SELECT connamespace, conname, pg_catalog.bool_or(condeferred) AS is_any_deferred, pg_catalog.bool_or(NOT condeferred) AS is_any_immediate, pg_catalog.bool_or(condeferred AND contype OPERATOR(pg_catalog.=) 't') AS is_deferred_trigger FROM pg_catalog.pg_constraint WHERE condeferrable AND NOT pg_catalog.pg_is_other_temp_schema(connamespace) GROUP BY 1, 2) k (schema, name);
  has_deferrable := v_found.constraints > 0;
  has_deferred := v_found.has_deferred IS TRUE;
  is_ambiguous := has_deferred AND v_found.is_ambiguous IS TRUE;
  immediate_names := v_found.immediate_names;

  SELECT count(*) || ' ' || pg_catalog.sum(pg_catalog.hashtid(ctid)::bigint OPERATOR(pg_catalog.+) xmin::pg_catalog.text::bigint) INTO functions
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
      -- These three functions of inboxd catch errors, but no handler calls them.  Their source tells them from namesakes.
      (p.proname NOT IN ('create_partitions', 'forget_history', 'server_identity') OR
        p.prosrc !~ '\.partition_name\(|pg_walfile_name\(') OFFSET 0) f
  JOIN pg_language l ON l.oid = f.prolang AND (l.lanispl OR l.lanname = 'sql');
END $$;

COMMENT ON FUNCTION messaging.catalog_facts(p_functions text, OUT has_cached_sequences boolean, OUT has_deferrable boolean, OUT has_deferred boolean, OUT is_ambiguous boolean, OUT immediate_names text, OUT catching integer, OUT functions text) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.catalog_lookup(p_catalog name, p_column name, p_values text[]) RETURNS text
    LANGUAGE sql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  SELECT format('ARRAY(SELECT (xmin, xmax) FROM pg_catalog.%I WHERE %I OPERATOR(pg_catalog.=) ANY (%L) ORDER BY oid)',
    p_catalog, p_column, p_values) WHERE p_values <> '{}'
$$;

COMMENT ON FUNCTION messaging.catalog_lookup(p_catalog name, p_column name, p_values text[]) IS 'internal: it may change or disappear in any release';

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
  p_own := jsonb_build_object('message_id', coalesce(v_id, gen_random_uuid()), 'delivery_mode', 2) || p_own;
  RETURN p_own || jsonb_build_object('headers', coalesce(p_cause -> 'headers', '{}') ||
    (coalesce(p_own -> 'headers', '{}') - '{inboxd-consumer, inboxd-key, inboxd-cause}'::text[]) ||
    coalesce(p_cause -> 'resend', '{}') || jsonb_build_object('inboxd-sent-as', coalesce(p_own ->> 'message_id', '')));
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
    salt uuid DEFAULT gen_random_uuid(),
    resumed_at timestamp with time zone,
    journal_s bigint,
    expired_until timestamp with time zone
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

COMMENT ON COLUMN messaging.consumer.resumed_at IS 'a change lets each open circuit breaker try a message at once';

COMMENT ON COLUMN messaging.consumer.journal_s IS 'the longest time for which a daemon has kept a journal; NULL: none has';

COMMENT ON COLUMN messaging.consumer.expired_until IS 'keys from before this time may have been deleted under an earlier keep_s';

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
                    ''::text AS text
                   FROM messaging.outbox_delayed x
                  WHERE (x.history = h.id)
         LIMIT 1) o ON (true))
        UNION ALL
         SELECT p.parked_at,
            'parked'::text AS text,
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
            NULL::timestamp with time zone AS timestamptz,
            p.next_at,
            p.replay,
            NULL::timestamp with time zone AS timestamptz,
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
    WITH caused AS MATERIALIZED ( -- The search runs once, for all three uses below.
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
  v_stored bytea;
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
  v_stored := CASE WHEN r.stands_alone THEN "messaging".unique_fingerprint(p_fingerprint) ELSE "messaging".stored_fingerprint(
    r.consumer, p_key, p_fingerprint, r.exchange, r.routing_key, r.properties, "messaging".parked_body(r.id), r.id) END;
  SELECT * INTO v_other FROM "messaging".parked x
  WHERE x.consumer = r.consumer AND x.key = p_key AND x.fingerprint = v_stored AND x.id <> r.id FOR NO KEY UPDATE;
  IF FOUND AND r.state = 'discarded' THEN
    v_stored := "messaging".unique_fingerprint(p_fingerprint);
  ELSIF v_other.state = 'discarded' OR v_other.id < r.id AND r.original IS NOT NULL THEN -- An edit replaces older rows.
    PERFORM "messaging".free_fingerprint(v_other, p_fingerprint);
    PERFORM "messaging".stop_parked(ARRAY[v_other.id], 'discarded') WHERE v_other.state <> 'discarded';
  ELSIF FOUND THEN
    PERFORM "messaging".move_parked(v_other, least(v_other.place, CASE WHEN v_other.entity = r.entity THEN r.place END));
    PERFORM "messaging".stop_parked(ARRAY[r.id], 'discarded'); -- Else wake_next would treat the old key as done.
    PERFORM "messaging".delete_parked(ARRAY[r.id]);
    PERFORM "messaging".revive(v_other.id, false) WHERE r.state = 'waiting' AND v_other.state = 'failed';
    RETURN 'present';
  END IF;
  PERFORM "messaging".rekey_parked(r, p_key, v_stored);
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
  c_failed CONSTANT integer := 0;
  c_done   CONSTANT integer := 1;
  c_stored CONSTANT integer := 2;
  c_call   CONSTANT integer := 4;
  c_trace  CONSTANT integer := 5;
  l        "messaging".lineage;
  c_pruned CONSTANT bigint := coalesce((SELECT d.pruned FROM "messaging".daemon d WHERE d.id = p_daemon), 0);
  -- expired_until may be a mere upper bound, so it does not excuse a key that is missing from a gap.
  c_whole  CONSTANT timestamptz := (SELECT min(g.since) FROM "messaging".gap g WHERE g.resolved_at IS NULL);
  v_lost   record;
  v_gap    integer;
BEGIN
  SELECT * INTO l FROM "messaging".lineage;
  -- Both lists are materialized, so the table action is read once, and not for each note.
  WITH unproven AS MATERIALIZED (
    SELECT n.* FROM "messaging".read_notes(p_kinds, p_consumers, p_names, p_keys, p_rows, p_ats, p_untils) n
    WHERE n.at > now() - interval '30 days' AND CASE n.kind
      WHEN c_done THEN (SELECT true FROM "messaging".inbox i WHERE i.consumer = n.consumer AND i.key = n.key) IS NULL AND
        (n.at < l.swept_at - nullif(n.keep_s, 0) * interval '1 second' OR n.at < l.swept_at AND
          n.at < coalesce(c_whole, 'infinity') AND
          n.at < (SELECT c.expired_until FROM "messaging".consumer c WHERE c.id = n.consumer)) IS NOT TRUE
      WHEN c_trace THEN n.proof >= l.pruned AND (SELECT true FROM "messaging".witness w WHERE w.daemon = 0 AND w.tick = n.proof) IS NULL
      ELSE n.proof >= c_pruned AND (SELECT true FROM "messaging".witness w WHERE w.daemon = p_daemon AND w.tick = n.proof) IS NULL
    END),
  deleted AS MATERIALIZED (
    SELECT a.consumer, a.key, a.at FROM "messaging".action a
    WHERE a.action IN ('forget', 'remove') AND a.at >= (SELECT min(u.at) FROM unproven u))
  SELECT array_agg(u.n) AS notes, min(u.at) AS first_at, max(u.at) AS last_at INTO v_lost FROM unproven u
  WHERE u.kind <> c_done OR NOT EXISTS (
    SELECT FROM deleted d WHERE d.consumer = p_consumers[u.n] AND d.at >= u.at AND (d.key IS NULL OR d.key = u.key));
  IF v_lost.notes IS NULL THEN
    RETURN 0;
  END IF;
  v_gap := "messaging".open_gap(v_lost.first_at, v_lost.last_at);
  WITH lost AS MATERIALIZED ( -- The notes are decoded once, for all uses below.
    SELECT n.* FROM "messaging".read_notes(p_kinds, p_consumers, p_names, p_keys, p_rows, p_ats, p_untils) n
    WHERE n.n IN (SELECT unnest(v_lost.notes))),
  named AS (
    INSERT INTO "messaging".gap_key AS k (gap, consumer, key, at, is_acknowledged, is_stored, is_done, outside, last_at, failed_at)
    SELECT v_gap, x.name, x.key, min(x.at), bool_or(x.kind IN (c_done, c_stored)), bool_or(x.kind = c_stored),
      bool_or(x.kind = c_done), min('call') FILTER (WHERE x.kind = c_call), max(x.at), max(x.at) FILTER (WHERE x.kind = c_failed)
    FROM lost x WHERE x.key <> '' GROUP BY x.name, x.key
    ON CONFLICT (gap, consumer, key) DO UPDATE
    SET is_acknowledged = k.is_acknowledged OR excluded.is_acknowledged, is_stored = k.is_stored OR excluded.is_stored,
      is_done = k.is_done OR excluded.is_done, outside = coalesce(k.outside, excluded.outside),
      last_at = greatest(k.last_at, excluded.last_at), failed_at = greatest(k.failed_at, excluded.failed_at))
  UPDATE "messaging".gap g
  SET messages = g.messages + (
      SELECT count(DISTINCT (x.name, x.key)) FILTER (WHERE x.key <> '') + count(*) FILTER (WHERE x.key = '') FROM lost x
      WHERE x.kind IN (c_done, c_stored) AND (
        SELECT k.is_acknowledged FROM "messaging".gap_key k
        WHERE k.gap = v_gap AND k.consumer = x.name AND k.key = x.key) IS NOT TRUE),
    has_all_keys = g.has_all_keys AND NOT EXISTS (SELECT FROM lost x WHERE x.kind IN (c_done, c_stored) AND x.key = ''),
    corrected = ARRAY(
      SELECT unnest(g.corrected) UNION
      SELECT x.name FROM lost x WHERE x.kind = c_stored AND (
        SELECT true FROM "messaging".parked p
        WHERE p.consumer = x.consumer AND p.key = x.key AND p.state || '' = 'waiting' AND p.parked_at < x.at AND
          "messaging".is_by_inbox(p.rules) LIMIT 1))
  WHERE g.id = v_gap;
  PERFORM "messaging".doubt_key(n.consumer, n.key, 'call', n.at, n.until, true)
  FROM "messaging".read_notes(p_kinds, p_consumers, p_names, p_keys, p_rows, p_ats, p_untils) n
  WHERE n.kind = c_call AND n.n IN (SELECT unnest(v_lost.notes));
  RETURN cardinality(v_lost.notes);
END $$;

COMMENT ON FUNCTION messaging.check_notes(p_daemon bigint, p_kinds bigint[], p_consumers bigint[], p_names bytea[], p_keys bytea[], p_rows bigint[], p_ats bigint[], p_untils bigint[]) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.check_programs(p_daemon bigint, p_kinds bigint[], p_consumers bigint[], p_names bytea[], p_keys bytea[], p_rows bigint[], p_ats bigint[], p_untils bigint[]) RETURNS bigint
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  c_started  CONSTANT integer := 6;
  c_finished CONSTANT integer := 7;
  c_action   CONSTANT integer := 8;
  c_gap      CONSTANT integer := "messaging".current_gap();
  r          record;
BEGIN
  FOR r IN
    SELECT n.* FROM "messaging".read_notes(p_kinds, p_consumers, p_names, p_keys, p_rows, p_ats, p_untils) n
    WHERE (n.kind = c_started AND c_gap IS NOT NULL OR n.kind = c_finished) AND n.at > now() - interval '30 days' AND
      (SELECT true FROM "messaging".inbox i WHERE i.consumer = n.consumer AND i.key = n.key) IS NULL AND (
        SELECT true FROM "messaging".parked p
        WHERE n.kind = c_started AND p.consumer = n.consumer AND p.key = n.key AND p.changed_at > n.at AND
          p.changed_at < (SELECT g.until FROM "messaging".gap g WHERE g.id = c_gap) LIMIT 1) IS NULL
  LOOP
    PERFORM "messaging".doubt_key(r.consumer, r.key, 'program', r.at, r.at, c_gap IS NOT NULL);
    INSERT INTO "messaging".gap_key (gap, consumer, key, at, is_acknowledged, outside)
    SELECT c_gap, r.name, r.key, r.at, false, 'program' WHERE c_gap IS NOT NULL
    ON CONFLICT (gap, consumer, key) DO UPDATE SET outside = 'program';
  END LOOP;
  PERFORM "messaging".report_actions(array_agg(n.consumer), array_agg(n.key), array_agg(n.proof), array_agg(n.at))
  FROM "messaging".read_notes(p_kinds, p_consumers, p_names, p_keys, p_rows, p_ats, p_untils) n
  WHERE n.kind = c_action AND c_gap IS NOT NULL HAVING count(*) > 0;
  RETURN 0;
END $$;

COMMENT ON FUNCTION messaging.check_programs(p_daemon bigint, p_kinds bigint[], p_consumers bigint[], p_names bytea[], p_keys bytea[], p_rows bigint[], p_ats bigint[], p_untils bigint[]) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.choose_lane(m messaging.parked, r messaging.parked, p_delay_ms bigint, OUT lane text, OUT next_at timestamp with time zone) RETURNS record
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  lane := CASE WHEN m.reason = 'behind' AND r.replay IS NOT NULL THEN 'replay' ELSE 'retry' END;
  next_at := clock_timestamp() + p_delay_ms * interval '1 ms';
  IF m.state = 'mismatch' THEN
    RETURN;
  ELSIF m.reason IN ('group', 'debounce') OR m.reason = 'held_back' AND m.group_name IS NOT NULL THEN
    lane := CASE WHEN r.id IS NOT NULL AND m.entity IS NOT NULL THEN 'awaited' ELSE 'delayed' END;
  ELSIF m.reason = 'not_before' OR m.state = 'waiting' AND r.id IS NULL AND m.not_before > clock_timestamp() THEN
    lane := 'delayed';
    next_at := m.not_before;
  ELSIF m.reason = 'behind' AND "messaging".will_be_woken(m.consumer, m.entity, m.place) THEN
    next_at := NULL;
  END IF;
END $$;

COMMENT ON FUNCTION messaging.choose_lane(m messaging.parked, r messaging.parked, p_delay_ms bigint, OUT lane text, OUT next_at timestamp with time zone) IS 'internal: it may change or disappear in any release';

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
    v_command := ("messaging".insert_key(v_consumer, v_key, v_fingerprint)).command;
    EXIT WHEN v_command IS NOT NULL;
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

CREATE FUNCTION messaging.clean_session(p_sequences boolean, p_seeks_names boolean, p_may_stay name[]) RETURNS integer
    LANGUAGE plpgsql
    AS $$
DECLARE
  v_found integer := 0;
BEGIN
  RESET ALL;
  EXECUTE 'CLOSE ALL';
  UNLISTEN *;
  IF pg_catalog.oidne(pg_catalog.pg_my_temp_schema(), 0::pg_catalog.oid) THEN
    IF p_may_stay IS NOT NULL AND "messaging".are_temporary_tables_new(p_may_stay, pg_catalog.current_schemas(true)) THEN
      v_found := 2;
    ELSE
      DISCARD TEMP;
    END IF;
  END IF;
  IF p_sequences THEN
    DISCARD SEQUENCES;
  END IF;
  IF p_seeks_names THEN
    RETURN pg_catalog.int4or(v_found, "messaging".deallocate_statements()::integer);
  END IF;
  RETURN v_found;
END $$;

COMMENT ON FUNCTION messaging.clean_session(p_sequences boolean, p_seeks_names boolean, p_may_stay name[]) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.clear_entry(p_consumer integer, p_entry text) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
BEGIN
  UPDATE "messaging".parked x SET entry = NULL WHERE x.rules >= 0 AND x.consumer = p_consumer AND x.entry = p_entry;
END $$;

COMMENT ON FUNCTION messaging.clear_entry(p_consumer integer, p_entry text) IS 'internal: it may change or disappear in any release';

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

CREATE FUNCTION messaging.code_of_write(p_table oid, p_verb text, p_rest text) RETURNS TABLE(place text, code text, function oid)
    LANGUAGE sql STABLE STRICT
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET jit TO 'off'
    AS $$
  WITH RECURSIVE tables (oid) AS (
    SELECT p_table UNION SELECT i.inhrelid FROM tables t JOIN pg_inherits i ON i.inhparent = t.oid)
  SELECT format('the default of %s.%I', p_table::regclass, a.attname), coalesce(pg_get_expr(d.adbin, 0), y.typdefault), 0::oid
  FROM unnest("messaging".defaulted_columns(p_table, p_verb, p_rest)) AS number
  JOIN pg_attribute a ON a.attrelid = p_table AND a.attnum = number AND a.attgenerated = ''
  JOIN pg_type y ON y.oid = a.atttypid LEFT JOIN pg_attrdef d ON d.adrelid = p_table AND d.adnum = a.attnum
  UNION ALL
  SELECT format('the constraint %I of %s', k.conname, p_table::regclass), pg_get_expr(k.conbin, k.conrelid), 0
  FROM pg_constraint k
  WHERE k.contype = 'c' AND p_verb <> 'delete' AND (k.conrelid = p_table OR
    (k.conislocal AND k.conrelid IN (TABLE tables)) OR
    (p_verb <> 'update' AND k.contypid IN (SELECT a.atttypid FROM pg_attribute a WHERE a.attrelid = p_table AND NOT a.attisdropped)))
  UNION ALL
  SELECT format('the trigger %I of %s', t.tgname, p_table::regclass), NULL, t.tgfoid
  FROM pg_trigger t JOIN (VALUES ('insert', 4), ('copy', 4), ('delete', 8), ('update', 16)) e (verb, bit) ON t.tgtype & e.bit <> 0
  WHERE t.tgrelid IN (TABLE tables) AND NOT t.tgisinternal AND t.tgenabled IN ('O', 'A') AND
    (e.verb = p_verb OR p_rest ~* ('\m(do|then) ' || e.verb))
$$;

COMMENT ON FUNCTION messaging.code_of_write(p_table oid, p_verb text, p_rest text) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.code_run_by(p_code text, p_path name[]) RETURNS TABLE(place text, code text)
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET jit TO 'off'
    AS $_$
DECLARE
  c_name CONSTANT text := format('(%1$s(?: ?\. ?%1$s)?)', '(?:(?:"[^"]+")+|(?:[a-z_]|[^[:ascii:]])(?:[\w$]|[^[:ascii:]])*)');
  c_verb CONSTANT text := '\m(insert(?= into)|merge(?= into)|delete(?= from)|update(?! set )|copy) (?:into |from )?(?:only )?';
BEGIN
  RETURN QUERY
  WITH parts AS (
    SELECT w.*
    FROM regexp_split_to_table(regexp_replace(p_code, c_verb, ';\&', 'gi'), ';') AS statement,
      regexp_match(statement, '^' || c_verb || c_name || '(.*)', 'i') AS m, "messaging".split_name(m[2], p_path) n,
      "messaging".code_of_write((
        SELECT c.oid FROM pg_class c WHERE c.relname = n.name AND c.relnamespace = ANY (n.schemas)
        ORDER BY array_position(n.schemas, c.relnamespace) LIMIT 1), lower(m[1]), m[3]) w
    UNION
    SELECT format('the function %s', p.oid::regproc), NULL, p.oid
    FROM regexp_matches(p_code, c_name || ' ?\(', 'gi') AS m, "messaging".split_name(m[1], p_path) n, pg_proc p
    WHERE p.proname = n.name AND p.pronamespace = ANY (n.schemas) AND p.oid >= 16384)
  SELECT parts.place, CASE
    WHEN p.probin IS NULL THEN coalesce(parts.code, pg_get_function_sqlbody(p.oid), p.prosrc)
    WHEN p.proname IN ('generated_always_as_row_start_end', 'write_history', 'versioning', 'moddatetime') THEN 'now()' END
  FROM parts LEFT JOIN pg_proc p ON p.oid = parts.function
  WHERE p.pronamespace IS DISTINCT FROM '"messaging"'::regnamespace ORDER BY 1;
END $_$;

COMMENT ON FUNCTION messaging.code_run_by(p_code text, p_path name[]) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.code_words(p_code text, p_after text) RETURNS name[]
    LANGUAGE sql IMMUTABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET jit TO 'off'
    AS $_$
  SELECT ARRAY(
    SELECT DISTINCT coalesce(m[1], lower(m[2] COLLATE "C"))::name
    FROM regexp_matches(p_code, '(?:"([^"]+)"|((?:[\w$]|[^[:ascii:]])+))' || p_after, 'g') AS m)
$_$;

COMMENT ON FUNCTION messaging.code_words(p_code text, p_after text) IS 'internal: it may change or disappear in any release';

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
  r.crashes := r.crashes + CASE WHEN p_crashes_max IS NULL THEN 0 ELSE r.losses + 1 END;
  r.losses := 0;
  r.state := CASE WHEN r.crashes >= p_crashes_max OR r.attempts >= p_attempts_max THEN 'failed' ELSE 'waiting' END;
  r.reason := p_reason;
  r.detail := p_detail;
  r.sqlstate := '';
  r.next_at := clock_timestamp() + p_delay_ms * interval '1 ms';
  r.lane := 'retry';
  r.last_outcome := 'failed';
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

CREATE FUNCTION messaging.count_stopped_by_gaps() RETURNS bigint
    LANGUAGE sql STABLE SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET jit TO 'off'
    AS $$
  SELECT count(*) FROM (
    SELECT p.consumer, p.key FROM "messaging".gap g JOIN "messaging".parked p ON p.parked_at BETWEEN g.since AND g.found_at
    WHERE g.resolved_at IS NULL AND p.state IN ('failed', 'mismatch', 'unresolved')
    UNION
    SELECT c.id, k.key FROM "messaging".gap g JOIN "messaging".gap_key k ON k.gap = g.id JOIN "messaging".consumer c ON c.name = k.consumer
    WHERE g.resolved_at IS NULL AND coalesce((
      SELECT bool_or(p.state IN ('failed', 'mismatch', 'unresolved')) FROM "messaging".parked p
      WHERE p.consumer = c.id AND p.key = k.key), k.outside IS NOT NULL AND
      "messaging".outside_of(c.id, NULL) IN ('call', 'program') AND
      (SELECT true FROM "messaging".in_progress i WHERE i.consumer = c.id AND i.key = k.key AND i.effect = 'unknown'))) s
$$;

COMMENT ON FUNCTION messaging.count_stopped_by_gaps() IS 'internal: it may change or disappear in any release';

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
        -- A daemon must read it first.  For a replay without a known entity, see feed_replay.
        p.key IS NULL OR p.is_unread OR p.replay IS NOT NULL AND p.entity = "messaging".replay_key(p.replay, 0) OR
        -- It may end its batch, its session or its worker.
        p.runs_alone OR p.token = p.run_token OR p.crashes + p.losses + p.unanswered > 0 OR p.last_outcome = 'harmful' OR
        -- take_row fails it.
        p.attempts >= p_attempts_max OR p.body_size > p_body_max OR
        -- take_parked must change its row.
        p.place = 0 OR p.not_before > clock_timestamp() AND NOT p.is_released OR
        -- It replaces other messages, or a later one of its entity does.
        p.replaces > 0 OR p.entity IS NOT NULL AND (
          SELECT true FROM "messaging".parked w
          WHERE w.consumer = p.consumer AND w.entity = p.entity AND w.place > p.place AND w.replaces > 0 AND
            (w.debounce_until IS NOT NULL OR w.original IS NOT NULL) ORDER BY w.place LIMIT 1) OR
        -- It has variants.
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

CREATE FUNCTION messaging.damaged_copies(p_match messaging.timeline_view, p_values jsonb) RETURNS SETOF messaging.timeline_view
    LANGUAGE plpgsql STABLE ROWS 1
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
BEGIN
  RETURN QUERY SELECT v.* FROM (
    SELECT h.consumer, h.key FROM "messaging".history h WHERE p_match.kind = 'history' AND h.id = p_match.id UNION ALL
    SELECT p.consumer, p.key FROM "messaging".parked p WHERE p_match.kind = 'parked' AND p.id = p_match.id OFFSET 0) m, LATERAL (
    SELECT p.id FROM (SELECT * FROM "messaging".parked x WHERE x.consumer = m.consumer AND x.key = m.key OFFSET 0) p
    WHERE "messaging".is_unsearchable_with(p.terms, p.body, p_values) OFFSET 0) d, "messaging".timeline_row('parked', d.id) v;
END $$;

COMMENT ON FUNCTION messaging.damaged_copies(p_match messaging.timeline_view, p_values jsonb) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.deallocate_statements() RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  v_name text;
BEGIN
  FOR v_name IN SELECT s.name FROM pg_prepared_statements s WHERE s.from_sql LOOP
    EXECUTE format('DEALLOCATE %I', v_name);
  END LOOP;
  RETURN FOUND;
END $$;

COMMENT ON FUNCTION messaging.deallocate_statements() IS 'internal: it may change or disappear in any release';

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
  r.debounce_until := clock_timestamp() + p_max_wait_ms * interval '1 ms';
  r.version := p_version;
  PERFORM "messaging".amend_parked(r);
END $$;

COMMENT ON FUNCTION messaging.debounce(p_id bigint, p_outcome text, p_max_wait_ms bigint, p_version bigint) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.defaulted_columns(p_table oid, p_verb text, p_rest text) RETURNS smallint[]
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET jit TO 'off'
    AS $_$
DECLARE
  v_insert  text := CASE WHEN p_verb IN ('insert', 'copy') THEN p_rest ELSE substring(p_rest, '(?i)\mthen insert\M(.*)') END;
  v_columns text[] := regexp_split_to_array(btrim(substring(v_insert, '(?i)^ ?(?:as \w+ ?)?\(([^()]*)\)')), ' ?, ?');
  v_row     text := substring(v_insert, '(?i)^[^()]*(?:\([^()]*\) ?)?\m(?:values ?\(|select )(.*)');
  v_values  text[];
BEGIN
  FOR depth IN 1..8 LOOP
    v_row := regexp_replace(v_row, '''[^'']*''|[([][^][()]*[])]', '', 'g');
  END LOOP;
  v_values := string_to_array(regexp_replace(v_row, '(\)| from ).*', '', 'i'), ',');
  RETURN ARRAY(
    SELECT a.attnum FROM (
      SELECT a.attnum, a.attname, row_number() OVER (ORDER BY a.attnum) AS i
      FROM pg_attribute a WHERE a.attrelid = p_table AND a.attnum > 0 AND NOT a.attisdropped) a
    LEFT JOIN unnest(v_columns) WITH ORDINALITY c (name, i) ON lower(btrim(c.name, '"')) = lower(a.attname)
    WHERE lower(a.attname) IN (SELECT lower(m[1]) FROM regexp_matches(p_rest, '(\w+)"? ?= ?default\M', 'gi') AS m) OR CASE
      WHEN v_columns IS NOT NULL THEN c.i IS NULL OR v_values[c.i] ~* '^ ?default\M'
      WHEN v_insert IS NULL OR p_verb = 'copy' OR array_to_string(v_values, ',') ~ '\* ?(,|$)' THEN false
      ELSE coalesce(v_values[a.i] ~* '^ ?default\M', true) END);
END $_$;

COMMENT ON FUNCTION messaging.defaulted_columns(p_table oid, p_verb text, p_rest text) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.defer_parked(r messaging.parked, p_at timestamp with time zone) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  r.next_at := p_at;
  r.lane := CASE r.lane WHEN 'urgent' THEN 'retry' ELSE r.lane END;
  PERFORM "messaging".settle_parked(r);
END $$;

COMMENT ON FUNCTION messaging.defer_parked(r messaging.parked, p_at timestamp with time zone) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.delete_key(p_consumer integer, p_key bytea) RETURNS bytea
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  v_fingerprint bytea;
BEGIN
  DELETE FROM "messaging".inbox x WHERE x.consumer = p_consumer AND x.key = p_key RETURNING x.fingerprint INTO v_fingerprint;
  RETURN v_fingerprint;
END $$;

COMMENT ON FUNCTION messaging.delete_key(p_consumer integer, p_key bytea) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.delete_keys(p_consumers bigint[], p_rows tid[]) RETURNS SETOF integer
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
BEGIN
  RETURN QUERY DELETE FROM "messaging".inbox x WHERE x.ctid = ANY (p_rows) AND x.consumer + 0 = ANY (p_consumers)
  RETURNING x.consumer;
END $$;

COMMENT ON FUNCTION messaging.delete_keys(p_consumers bigint[], p_rows tid[]) IS 'internal: it may change or disappear in any release';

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
  kinship := "messaging".kinship();
  has_identity := (SELECT s.system IS NOT NULL AND s.timeline IS NOT NULL FROM "messaging".server_identity() s);
  since := (SELECT l.since FROM "messaging".lineage l);
  last_work_at := (SELECT max(d.seen_at) FROM "messaging".daemon d);
  original := "messaging".living_original();
  is_copy := EXISTS (SELECT FROM "messaging".original_queue);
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

CREATE FUNCTION messaging.doubt_outcomes(p_ids bigint[]) RETURNS void
    LANGUAGE plpgsql STRICT
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
BEGIN
  INSERT INTO "messaging".action (person, action, consumer, key, parked, detail)
  SELECT 'inboxd', 'doubt', p.consumer, p.key, p.id, 'it runs again, but may have failed for good or been superseded in the gap'
  FROM "messaging".parked p WHERE p.id = ANY (p_ids) AND p.state || '' = 'waiting' ORDER BY p.id;
END $$;

COMMENT ON FUNCTION messaging.doubt_outcomes(p_ids bigint[]) IS 'internal: it may change or disappear in any release';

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
    PERFORM "messaging".refund_rate(b);
  END IF;
  IF p_alone IS DISTINCT FROM '{}' THEN
    FOR r IN
      SELECT * FROM "messaging".parked p WHERE p.id = ANY (coalesce(p_alone, b.parked)) AND p.token = ANY (b.tokens)
      FOR UPDATE SKIP LOCKED
    LOOP
      PERFORM "messaging".isolate_parked(r);
    END LOOP;
    IF p_alone IS NULL AND EXISTS (SELECT FROM "messaging".parked p WHERE p.id = ANY (b.parked) AND p.token = ANY (b.tokens)) THEN
      UPDATE "messaging".due_batch x SET until = least(x.until, now()) WHERE x.consumer = p_consumer AND x.id = p_batch;
      RETURN;
    END IF;
  END IF;
  DELETE FROM "messaging".due_batch x WHERE x.consumer = b.consumer AND x.id = b.id;
  IF b.groups IS NOT NULL THEN
    PERFORM "messaging".wake_groups_of(b);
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
    PERFORM "messaging".call_roll(p_daemon);
    INSERT INTO "messaging".daemon AS d (id, host, incarnation, tick, pruned, seen_at)
    VALUES (p_daemon, p_host, "messaging".incarnation(), p_tick, 0, clock_timestamp())
    ON CONFLICT (id) DO UPDATE
    SET host = excluded.host, incarnation = excluded.incarnation, tick = excluded.tick, pruned = d.tick,
        seen_at = excluded.seen_at, left_at = NULL, asked_at = NULL,
        former_seen_at = CASE d.incarnation WHEN excluded.incarnation THEN d.former_seen_at ELSE d.seen_at END;
    DELETE FROM "messaging".witness w
    WHERE w.daemon = p_daemon AND w.tick < (SELECT d.pruned FROM "messaging".daemon d WHERE d.id = p_daemon);
  END IF;
  must_wait := NOT "messaging".have_all_reported() AND clock_timestamp() - greatest(
    (SELECT greatest(l.since, l.awaited_since) FROM "messaging".lineage l),
    (SELECT max(g.found_at) FROM "messaging".gap g WHERE NOT g.is_settled)) BETWEEN '-1 minute' AND '15 seconds';
  has_timeouts := must_wait AND EXISTS (SELECT FROM "messaging".outbox_delayed d WHERE d.name IS NOT NULL);
  PERFORM "messaging".end_roll_call() WHERE NOT must_wait;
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

CREATE FUNCTION messaging.end_recovery(p_name text, p_is_covered boolean) RETURNS boolean
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  c_gaps CONSTANT integer[] := ARRAY(SELECT g.id FROM "messaging".gap g WHERE g.resolved_at IS NULL);
BEGIN
  IF NOT p_is_covered AND (
    (SELECT bool_and(g.is_settled AND g.has_all_keys) FROM "messaging".gap g WHERE g.id = ANY (c_gaps)) IS NOT TRUE OR
    EXISTS (SELECT FROM "messaging".lost_view v WHERE v.consumer = p_name)) THEN
    RETURN false;
  END IF;
  UPDATE "messaging".gap_key k SET is_acknowledged = false FROM "messaging".consumer c
  WHERE c.name = p_name AND k.gap = ANY (c_gaps) AND k.consumer = p_name AND k.is_stored AND (
    SELECT bool_and(p.changed_at < k.at) FROM "messaging".parked p WHERE p.consumer = c.id AND p.key = k.key);
  PERFORM "messaging".supersede_by_lost_runs(p_name);
  UPDATE "messaging".gap g SET recovered = g.recovered || p_name WHERE g.id = ANY (c_gaps) AND p_name <> ALL (g.recovered);
  RETURN true;
END $$;

COMMENT ON FUNCTION messaging.end_recovery(p_name text, p_is_covered boolean) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.end_report(p_has_all_keys boolean, p_has_all_calls boolean, p_has_early_run boolean) RETURNS void
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  UPDATE "messaging".gap g
  SET has_all_keys = g.has_all_keys AND p_has_all_keys, has_all_calls = g.has_all_calls AND p_has_all_calls,
      has_early_run = g.has_early_run OR p_has_early_run, is_settled = false
  WHERE g.id = "messaging".current_gap();
  PERFORM "messaging".repeat_failures("messaging".current_gap());
END $$;

COMMENT ON FUNCTION messaging.end_report(p_has_all_keys boolean, p_has_all_calls boolean, p_has_early_run boolean) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.end_roll_call() RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  c_is_new CONSTANT boolean := "messaging".current_gap() IS NULL;
  v_gap    integer;
BEGIN
  UPDATE "messaging".lineage SET awaited_since = NULL WHERE awaited_since IS NOT NULL;
  IF FOUND AND NOT "messaging".have_all_reported() THEN
    v_gap := "messaging".open_gap("messaging".whole_until(), clock_timestamp());
    UPDATE "messaging".gap g SET is_presumed = c_is_new WHERE g.id = v_gap;
  ELSIF (SELECT bool_and(g.is_presumed) FROM "messaging".gap g WHERE g.resolved_at IS NULL) AND "messaging".have_all_reported() THEN
    UPDATE "messaging".gap g SET resolved_at = clock_timestamp() WHERE g.resolved_at IS NULL;
    UPDATE "messaging".outbox_delayed d SET due_at = d.held_due_at, held_due_at = NULL WHERE d.held_due_at IS NOT NULL;
  END IF;
  FOR v_gap IN SELECT g.id FROM "messaging".gap g WHERE NOT g.is_settled LOOP
    PERFORM "messaging".settle_gap(v_gap);
    PERFORM "messaging".resolve_late_gap(v_gap);
  END LOOP;
END $$;

COMMENT ON FUNCTION messaging.end_roll_call() IS 'internal: it may change or disappear in any release';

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

CREATE FUNCTION messaging.enter_database(p_since timestamp with time zone, p_contact timestamp with time zone, p_address text, p_addresses text[], OUT refused text, OUT kinship text, OUT must_be_whole boolean, OUT since timestamp with time zone, OUT is_outdated boolean) RETURNS record
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  c_addresses_kept CONSTANT integer := 100;
  l                "messaging".lineage;
  s                CONSTANT record := "messaging".server_identity();
  -- A failover or a copy may look like a restart here, and this is the first login since then.
  c_is_unclear     CONSTANT boolean := (s.system IS NULL OR s.timeline IS NULL) AND
    NOT EXISTS (SELECT FROM "messaging".daemon d WHERE d.incarnation = (SELECT "messaging".incarnation()));
BEGIN
  SELECT * INTO l FROM "messaging".lineage;
  kinship := "messaging".kinship();
  must_be_whole := kinship = 'logical';
  is_outdated := (kinship IN ('same', 'logical') AND l.since < p_since) IS TRUE;
  refused := CASE
    WHEN kinship = 'unused' THEN NULL
    WHEN is_outdated THEN 'another database has taken the place of this one'
    WHEN kinship = 'same' AND c_is_unclear AND p_since IS NULL AND p_address <> ALL (l.addresses)
      THEN 'the server hides a part of its identity, and no daemon of the original knows its address; a copy here needs --force'
    WHEN kinship = 'same' THEN NULL
    WHEN kinship = 'physical' AND p_address = ANY (l.addresses) AND "messaging".was_standby() AND
      (cardinality(l.addresses) > 1 OR p_address !~ '^(/|@|localhost:|127\.|::1:)') THEN NULL -- Any host has these addresses.
    WHEN p_since IS NULL THEN 'the database is a copy, or was moved, and this daemon has not worked in the original'
    WHEN kinship = 'physical' THEN NULL
    WHEN EXISTS (SELECT FROM "messaging".daemon d WHERE d.seen_at > p_contact + interval '1 hour')
      THEN 'the database is a copy, or was moved, and this daemon has not worked in the original recently'
    ELSE 'the database is a copy of "' || "messaging".living_original() || '", which still takes writes' END;
  IF refused IS NOT NULL THEN
    RETURN;
  ELSIF kinship <> 'same' THEN
    PERFORM "messaging".take_over(p_since);
  ELSIF c_is_unclear THEN
    PERFORM "messaging".begin_roll_call();
  END IF;
  UPDATE "messaging".lineage x
  SET system = coalesce(x.system, s.system), timeline = coalesce(x.timeline, s.timeline), database_name = s.database_name,
      addresses = nullif((p_addresses || ARRAY(
        SELECT a FROM unnest(x.addresses) a WHERE a <> ALL (p_addresses)))[:c_addresses_kept], '{}')
  WHERE (x.system, x.timeline, x.database_name) IS DISTINCT FROM
    (coalesce(x.system, s.system), coalesce(x.timeline, s.timeline), s.database_name) OR
    NOT coalesce(x.addresses, '{}') @> p_addresses;
  since := (SELECT x.since FROM "messaging".lineage x);
END $$;

COMMENT ON FUNCTION messaging.enter_database(p_since timestamp with time zone, p_contact timestamp with time zone, p_address text, p_addresses text[], OUT refused text, OUT kinship text, OUT must_be_whole boolean, OUT since timestamp with time zone, OUT is_outdated boolean) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.enter_lineage(p_since timestamp with time zone, p_contact timestamp with time zone, OUT refused text, OUT kinship text, OUT must_be_whole boolean, OUT since timestamp with time zone) RETURNS record
    LANGUAGE sql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  SELECT e.refused, e.kinship, e.must_be_whole, e.since FROM "messaging".enter_database(p_since, p_contact, NULL, '{}') e
$$;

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
  v_delayed jsonb; -- Maps the id of each delayed message to its row in the history.
  r         record;
BEGIN
  PERFORM FROM "messaging".replay x WHERE NOT p_is_dry ORDER BY x.id FOR NO KEY UPDATE; -- Else feed_replay could copy content now.
  v_rows := ARRAY(SELECT m FROM "messaging".select_messages(p_selection || '{"erased": false, "outbox_rows": 0}', c_step, NULL) m);
  SELECT p_selection || jsonb_build_object('before', jsonb_build_array(m.at, m.id)) INTO next
  FROM unnest(v_rows) m WHERE m.is_match ORDER BY m.at DESC, m.id DESC OFFSET c_step - 1;
  -- The record of a sent message has no content, but its routing key may have a part of it.
  v_history := ARRAY(SELECT m.id FROM unnest(v_rows) m WHERE m.kind = 'history' AND m.erased_at IS NULL UNION
    SELECT f.id FROM unnest(v_rows) m, "messaging".follow_ups(m, NULL) f WHERE f.attempts IS NULL AND f.erased_at IS NULL);
  history := (SELECT count(*) FROM unnest(v_rows) m WHERE m.kind = 'history' AND m.attempts IS NOT NULL AND m.erased_at IS NULL);
  parked := 0;
  unhandled := 0;
  results := 0;
  outbox := 0;
  unconfirmed := 0;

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
    SELECT e.messages, e.unconfirmed INTO outbox, unconfirmed FROM "messaging".erase_unsent(v_rows, p_is_dry) e;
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
  PERFORM "messaging".record_action('erase', h.consumer, h.key, p_detail => 'a journal has a copy') -- find_lacking reads this.
  FROM "messaging".history h JOIN "messaging".consumer c ON c.id = h.consumer
  WHERE h.id = ANY (v_history) AND h.attempts IS NOT NULL AND h.at > now() - c.journal_s * interval '1 second';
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
    PERFORM "messaging".insert_key(r.consumer, r.key, "messaging".plain_fingerprint(r.fingerprint))
    WHERE r.rules = 0 OR "messaging".is_by_inbox(r.rules);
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
  SELECT e.messages, e.unconfirmed INTO messages, unconfirmed
  FROM "messaging".erase_unsent(ARRAY(SELECT o FROM "messaging".select_outbox(p_selection, NULL, '{}') o), false) e;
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
  messages := 0;
  unconfirmed := 0;
  FOREACH v_table IN ARRAY '{outbox_delayed, outbox}'::text[] LOOP -- A message moves in this order, so none is missed.
    -- The subqueries hide from the planner that the arrays may be empty, for which it would choose any index.
    FOR r IN EXECUTE format($sql$
      WITH o AS (%s FROM "messaging".%I x WHERE x.history = ANY ((SELECT $1)::bigint[]) OR x.id = ANY ((SELECT $2)::bigint[]) %s)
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

CREATE FUNCTION messaging.fail_parked(r messaging.parked, p_reason text, p_detail text) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  r.state := CASE p_reason WHEN 'mismatch' THEN 'mismatch' ELSE 'failed' END;
  r.detail := p_detail;
  r.entry := "messaging".own_entry();
  IF p_reason IS NOT NULL THEN
    r.reason := p_reason;
    r.sqlstate := '';
    r.last_outcome := coalesce("messaging".outcome_of(p_reason), r.last_outcome);
  END IF;
  PERFORM "messaging".settle_parked(r);
END $$;

COMMENT ON FUNCTION messaging.fail_parked(r messaging.parked, p_reason text, p_detail text) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.false_immutables(p_functions oid[]) RETURNS text
    LANGUAGE sql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET jit TO 'off'
    AS $$
  SELECT string_agg(flaw, ', ') FROM (
    SELECT p.oid::regprocedure || CASE WHEN l.lanname NOT IN ('sql', 'plpgsql') THEN ' is written in ' || l.lanname ELSE
      ' uses ' || coalesce(
        substring(s.code, '(?i)''(?:now|today)'''),
        substring(w.code, '(?i)\m(current_(?:user|role|schema|catalog|date|time|timestamp)|session_user|user|'
          'localtime|localtimestamp|execute|show)\M'),
        (SELECT min(f.proname::text) FROM pg_proc f
          WHERE f.proname = ANY ("messaging".code_words(w.code, '\s*\(')) AND (f.provolatile = 'v' OR f.provolatile = 's' AND
            (f.pronargs = 0 OR f.proname ~ '^(current_|pg_|has_|to_reg|txid_)|_to_xml' OR f.oid >= 16384 AND f.probin IS NULL))),
        (SELECT min(c.relname::text) FROM pg_class c
          WHERE w.code ~* '\m(from|table)\M' AND c.relkind IN ('r', 'p', 'v', 'm', 'f', 'S') AND
            c.relname = ANY ("messaging".code_words(w.code, '')))) END AS flaw
    FROM (
      SELECT p.oid, p.prolang FROM pg_proc p
      WHERE p.oid >= 16384 AND p.provolatile = 'i' AND p.prokind = 'f' AND (p_functions IS NULL OR p.oid = ANY (p_functions)) AND
        "messaging".is_user_code(p.oid) OFFSET 0) p
    JOIN pg_language l ON l.oid = p.prolang, "messaging".function_code(p.oid) AS s (code),
      regexp_replace(s.code, '''[^'']*''', '', 'g') AS w (code)
    ORDER BY 1 LIMIT 3) found
$$;

COMMENT ON FUNCTION messaging.false_immutables(p_functions oid[]) IS 'internal: it may change or disappear in any release';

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
  v_progress record;
  v_run      record;
  v_room     integer;
  v_bytes    bigint;
  v_ids      bigint[];
  v_shared   bytea;
BEGIN
  SELECT * INTO r FROM "messaging".replay x WHERE x.id = p_replay AND x.stopped_at IS NULL AND
    (clock_timestamp() - x.fed_at BETWEEN '0' AND '200 ms') IS NOT TRUE FOR NO KEY UPDATE SKIP LOCKED;
  SELECT v.failed, v.remaining INTO v_progress FROM "messaging".replay_view v WHERE v.id = r.id;
  IF NOT FOUND OR v_progress.remaining = 0 THEN
    RETURN;
  ELSIF v_progress.failed >= r.known_failures + c_failures THEN
    PERFORM "messaging".stop_replay(p_replay);
    RETURN;
  END IF;
  r := "messaging".advance_replay(r);
  r.next_at := greatest(r.next_at, clock_timestamp());
  SELECT CASE WHEN r.next_at > clock_timestamp() + c_ahead THEN 0
      ELSE least(ceil(date_part('epoch', c_ahead) / date_part('epoch', r.spacing)), c_rows) - count(*) END,
    c_bytes - coalesce(sum(q.body_size), 0)
  INTO v_room, v_bytes FROM "messaging".replay_queue(p_replay) q;
  v_ids := ARRAY(
    SELECT n.id FROM (
      SELECT i.history AS id, sum((SELECT length(h.body) FROM "messaging".history h WHERE h.id = i.history))
        OVER (ORDER BY i.history ROWS BETWEEN UNBOUNDED PRECEDING AND 1 PRECEDING) AS before
      FROM (
        SELECT x.history FROM "messaging".replay_item x WHERE x.replay = p_replay AND x.history >= r.scan_from
        ORDER BY 1 LIMIT greatest(v_room, 0)) i) n
    WHERE coalesce(n.before, 0) < v_bytes);
  DELETE FROM "messaging".replay_item i WHERE i.replay = p_replay AND i.history = ANY (v_ids);
  m.consumer := r.consumer;
  m.replay := p_replay;
  m.reason := 'replay';
  m.lane := 'replay';
  m.fingerprint := '';
  SELECT p.entity INTO v_shared FROM "messaging".parked p
  WHERE p.consumer = r.consumer AND p.entity = c_unknown AND p.state NOT IN ('mismatch', 'discarded') AND p.replaced_by IS NULL ORDER BY p.place LIMIT 1;
  FOR v_run IN
    WITH rules AS MATERIALIZED ( -- The newest rules are found once for each set of rules, and not for each message.
      SELECT u.id, c.queue, nullif(u.entry, c.name) AS entry, u.definition ? 'group' AS has_groups,
        u.definition ? 'version' AS has_versions, (
        SELECT CASE WHEN n.definition - '{routes, max_bytes}'::text[] = u.definition - '{routes, max_bytes}'::text[] AND
          n.definition -> 'routes' ?& ARRAY(SELECT jsonb_object_keys(u.definition -> 'routes')) THEN n.id ELSE u.id END
        FROM "messaging".rules n WHERE n.consumer = u.consumer AND n.entry = u.entry ORDER BY n.since DESC LIMIT 1) AS newest
      FROM "messaging".rules u JOIN "messaging".consumer c ON c.id = u.consumer WHERE c.id = r.consumer)
    SELECT h.id, h.key, h.exchange, h.routing_key, h.properties, h.body, h.route, u.queue, u.entry, u.newest AS rules,
      CASE WHEN NOT u.has_versions THEN h.entity
        WHEN r.runs_stale THEN coalesce(h.entity, CASE WHEN u.has_groups THEN c_unknown END) END AS entity,
      CASE WHEN u.has_groups THEN coalesce(h.group_name, '') END AS group_name,
      ARRAY(SELECT t FROM unnest(h.terms) t WHERE split_part(t, '=', 1) NOT IN (':build', ':version')) AS terms
    FROM (
      SELECT * FROM "messaging".history x
      WHERE x.id = ANY (v_ids) AND x.erased_at IS NULL AND x.is_withdrawn IS NOT TRUE ORDER BY x.id) h,
      LATERAL (SELECT * FROM rules x WHERE x.id = h.rules OFFSET 0) u
  LOOP
    m.key := "messaging".replay_key(p_replay, v_run.id);
    m.replay_of := v_run.id;
    m.original_key := v_run.key;
    m.queue := v_run.queue;
    m.exchange := v_run.exchange;
    m.routing_key := v_run.routing_key;
    m.properties := v_run.properties;
    m.body := v_run.body;
    m.entry := v_run.entry;
    m.route := v_run.route;
    m.rules := v_run.rules;
    m.group_name := v_run.group_name;
    m.terms := v_run.terms;
    m.entity := coalesce(v_shared, v_run.entity);
    v_shared := CASE m.entity WHEN c_unknown THEN c_unknown END;
    m.next_at := r.next_at;
    m.parked_at := r.next_at;
    r.next_at := r.next_at + r.spacing;
    v_rows := v_rows || m;
  END LOOP;
  PERFORM "messaging".insert_parked(v_rows);
  UPDATE "messaging".replay x SET next_at = r.next_at, fed_at = clock_timestamp(), unparked = x.unparked - cardinality(v_ids),
    scan_from = r.scan_from, left_behind = r.left_behind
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
  c_duplicate CONSTANT integer := 1;
  c_done      CONSTANT integer := 2;
  c_revived   CONSTANT integer := 4;
  c_failed    CONSTANT integer := 6;
  c_mismatch  CONSTANT integer := 7;
  c_consumer  CONSTANT integer := (SELECT c.id FROM "messaging".consumer c WHERE c.name = p_name);
  c_gaps      CONSTANT integer[] := ARRAY(SELECT g.id FROM "messaging".gap g WHERE g.resolved_at IS NULL);
  c_knows_all CONSTANT boolean := (
    SELECT bool_and(g.is_settled AND g.has_all_calls) FROM "messaging".gap g WHERE g.id = ANY (c_gaps));
BEGIN
  -- Both steps are materialized, so that actions are read only for lacking messages, and once for each.
  RETURN QUERY WITH lacking AS MATERIALIZED (
    SELECT t.o, t.key, t.route, t.outcome, x.at, x.was_done, i.at AS taken_at
    FROM unnest(p_keys, p_fingerprints, p_routes, p_properties, p_sizes, p_ats, p_are_duplicates, p_exchanges, p_routing_keys,
        p_bodies)
      WITH ORDINALITY t (key, fingerprint, route, properties, size, at_us, outcome, exchange, routing_key, body, o)
    CROSS JOIN LATERAL (
      SELECT 'epoch'::timestamptz + t.at_us * interval '1 us' AS at, t.outcome = c_done OR (
        SELECT true FROM "messaging".gap_key k
        WHERE k.gap = ANY (c_gaps) AND k.consumer = p_name AND k.key = t.key AND k.is_done LIMIT 1) IS TRUE AS was_done) x
    LEFT JOIN LATERAL (SELECT * FROM "messaging".inbox k WHERE k.consumer = c_consumer AND k.key = t.key OFFSET 0) i ON true
    WHERE CASE WHEN t.key = '' THEN NOT EXISTS (
        SELECT FROM "messaging".parked p
        WHERE p.consumer = c_consumer AND p.rules >= 0 AND p.key IS NULL AND
          p.properties = t.properties AND p.body_size = t.size AND p.parked_at - x.at BETWEEN '-1 second' AND '0')
      ELSE (i.at IS NULL OR "messaging".fingerprints_differ(i.fingerprint, t.fingerprint)) AND (
        SELECT true FROM "messaging".parked p
        WHERE p.consumer = c_consumer AND p.key = t.key AND NOT "messaging".fingerprints_differ(p.fingerprint, t.fingerprint) AND
          NOT (t.outcome = c_revived AND p.state IN ('failed', 'discarded') AND p.changed_at < x.at) AND (
          t.outcome = c_duplicate OR NOT x.was_done AND p.parked_at > x.at OR
          "messaging".message_digest(p.exchange, p.routing_key, p.properties, "messaging".parked_body(p.id)) =
            "messaging".message_digest(t.exchange, t.routing_key, t.properties, t.body))
        LIMIT 1) IS NULL END),
  judged AS MATERIALIZED (
    SELECT l.*, a.*, (
      SELECT true FROM "messaging".gap_key k WHERE k.gap = ANY (c_gaps) AND k.consumer = p_name AND k.key = l.key LIMIT 1) AS is_noted
    FROM lacking l, LATERAL (
      SELECT bool_or(x.action = 'forget') AS is_forgotten,
        bool_or(x.action = 'erase' OR x.action = 'lost' AND split_part(x.detail, ' ', 1) = 'erase') AS is_erased,
        bool_or(x.action = 'lost' AND "messaging".is_preventive(split_part(x.detail, ' ', 1))) AS is_prevented
      FROM "messaging".action x
      WHERE x.key = l.key AND x.consumer = c_consumer AND x.action IN ('forget', 'erase', 'lost') AND x.at > l.at) a)
  SELECT l.o, CASE
    WHEN l.is_erased THEN 'erased'
    WHEN l.key = '' THEN 'failed'
    WHEN l.outcome = c_mismatch OR l.taken_at < l.at OR l.outcome = c_failed AND l.taken_at IS NOT NULL OR
      l.outcome > c_done AND NOT l.was_done AND (
      SELECT true FROM "messaging".parked p
      WHERE p.consumer = c_consumer AND p.key = l.key AND p.parked_at > l.at AND p.state || '' <> 'mismatch' LIMIT 1) AND
      NOT EXISTS (SELECT FROM "messaging".in_progress i WHERE i.consumer = c_consumer AND i.key = l.key)
      THEN 'mismatch'
    WHEN l.is_prevented OR l.taken_at IS NOT NULL OR l.outcome = c_duplicate AND l.is_noted IS NULL THEN 'failed'
    WHEN "messaging".outside_of(c_consumer, convert_from(l.route, 'UTF8')) IN ('call', 'program') AND (
      (c_knows_all AND l.is_noted) IS NOT TRUE OR (
      SELECT i.effect = 'unknown' FROM "messaging".in_progress i WHERE i.consumer = c_consumer AND i.key = l.key))
      THEN 'unresolved'
    WHEN NOT l.was_done AND (
      SELECT max(k.failed_at) = max(k.last_at) FROM "messaging".gap_key k
      WHERE k.gap = ANY (c_gaps) AND k.consumer = p_name AND k.key = l.key)
      THEN 'refused'
    ELSE 'run' END
  FROM judged l WHERE l.is_forgotten IS NOT TRUE AND (l.is_erased AND l.taken_at IS NOT NULL) IS NOT TRUE ORDER BY l.o;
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
  SELECT d.tick, d.incarnation = find_lineage.incarnation AND d.seen_at > now() - interval '1 day' AND d.left_at IS NULL AND
    d.asked_at IS NULL INTO covered, is_known
  FROM "messaging".daemon d WHERE d.id = p_daemon;
END $$;

COMMENT ON FUNCTION messaging.find_lineage(p_daemon bigint, OUT refused text, OUT id bigint, OUT incarnation bigint, OUT covered bigint, OUT is_known boolean) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.find_lost_causes(p_name text, p_keys bytea[], p_ats bigint[], p_consumers bytea[], p_causes bytea[]) RETURNS TABLE(n bigint, is_repeated boolean)
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  c_gaps CONSTANT integer[] := ARRAY(SELECT g.id FROM "messaging".gap g);
  -- A journal has the times of another clock, so a cause counts as later only if a failover lies in between.
  c_ends CONSTANT timestamptz[] := ARRAY(SELECT g.found_at FROM "messaging".gap g UNION ALL SELECT l.since FROM "messaging".lineage l);
BEGIN
  RETURN QUERY SELECT t.o, i.at IS NOT NULL OR (
      SELECT true FROM "messaging".gap_key k
      WHERE k.gap = ANY (c_gaps) AND k.consumer = c.name AND k.key = x.cause AND k.at <= x.lost_at LIMIT 1) IS TRUE OR (
      SELECT true FROM "messaging".parked p
      WHERE p.consumer = c.id AND p.key = x.cause AND p.state || '' NOT IN ('mismatch', 'discarded') AND
        (p.rules = 0 OR "messaging".is_by_inbox(p.rules)) LIMIT 1) IS TRUE
  FROM unnest(p_keys, p_ats, p_consumers, p_causes) WITH ORDINALITY t (key, at_us, consumer, cause, o)
  JOIN "messaging".consumer c ON c.name = convert_from(t.consumer, 'UTF8')
  CROSS JOIN LATERAL (
    SELECT "messaging".key_in_form(convert_from(t.cause, 'UTF8'), c.key_form) AS cause, coalesce(
      (SELECT max(k.at) FROM "messaging".gap_key k WHERE k.gap = ANY (c_gaps) AND k.consumer = p_name AND k.key = t.key),
      (SELECT min(e) FROM unnest(c_ends) e WHERE e > j.at), j.at) AS lost_at
    FROM (SELECT 'epoch'::timestamptz + t.at_us * interval '1 us') j (at) OFFSET 0) x
  LEFT JOIN LATERAL (SELECT k.at FROM "messaging".inbox k WHERE k.consumer = c.id AND k.key = x.cause OFFSET 0) i ON true
  WHERE (c.name, x.cause) <> (p_name, t.key) AND (i.at <= x.lost_at) IS NOT TRUE AND NOT EXISTS (
    SELECT FROM "messaging".rules r, jsonb_each(r.traits) e WHERE r.consumer = c.id AND e.value ->> 'outside' = 'program');
END $$;

COMMENT ON FUNCTION messaging.find_lost_causes(p_name text, p_keys bytea[], p_ats bigint[], p_consumers bytea[], p_causes bytea[]) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.find_transaction_use(p_statement text, p_path name[]) RETURNS text
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET lock_timeout TO '100ms'
    SET jit TO 'off'
    AS $$
DECLARE
  c_most   CONSTANT integer := 100;
  c_use    CONSTANT text := '(?i)\m(?:now|transaction_timestamp|(?:txid_current|pg_current_xact_id)(?:_if_assigned)?) ?\( ?\)|'
    '(?<!")\m(?:current_(?:timestamp|time|date)|localtime(?:stamp)?)\M|''now''';
  v_places text[] := '{a statement}';
  v_codes  text[] := ARRAY[p_statement];
  v_code   text;
BEGIN
  FOR i IN 1..c_most LOOP
    EXIT WHEN i > cardinality(v_codes);
    v_code := regexp_replace(v_codes[i], '(''[^'']*'')|--[^\n]*|/\*(?:[^*]|\*+[^*/])*\*+/', '\1 ', 'g');
    v_code := regexp_replace(v_code, '\s+', ' ', 'g');
    IF v_code ~ c_use THEN
      RETURN format('%s uses %s', v_places[i], lower(replace(substring(v_code, c_use), ' ', '')));
    END IF;
    SELECT v_places || array_agg(r.place), v_codes || array_agg(r.code) INTO v_places, v_codes
    FROM "messaging".code_run_by(v_code, p_path) r WHERE r.code <> ALL (v_codes);
  END LOOP;
  RETURN NULL;
END $$;

COMMENT ON FUNCTION messaging.find_transaction_use(p_statement text, p_path name[]) IS 'internal: it may change or disappear in any release';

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

CREATE FUNCTION messaging.finish_duplicate(r messaging.parked) RETURNS SETOF messaging.parked
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  v_gone   record;
  v_report "messaging".parked := r;
BEGIN
  v_report.body := NULL;
  FOR v_gone IN SELECT * FROM "messaging".finish_row(r.id, r.token, NULL) LOOP
    v_report.id := coalesce(v_gone.id, r.id);
    v_report.key := coalesce(v_gone.superseded, r.key);
    v_report.state := CASE WHEN v_gone.id IS NULL THEN 'debounced' ELSE 'duplicate' END;
    RETURN NEXT v_report;
  END LOOP;
END $$;

COMMENT ON FUNCTION messaging.finish_duplicate(r messaging.parked) IS 'internal: it may change or disappear in any release';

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
  -- Each step is materialized, so that insert_key runs exactly once for each key, with its newest content.
  WITH RECURSIVE tree AS (
    SELECT unnest(p_ids) AS id, 1 AS replaces UNION ALL
    SELECT p.id, p.replaces FROM tree t, LATERAL (
      SELECT x.id, x.replaces FROM "messaging".parked x WHERE x.replaced_by = t.id FOR UPDATE) p WHERE t.replaces > 0),
  folded AS MATERIALIZED (
    SELECT p.* FROM tree t, LATERAL (
      SELECT x.id, x.consumer, x.key, x.fingerprint FROM "messaging".parked x
      WHERE x.id = t.id AND x.debounce_until IS NOT NULL AND (x.key = p_key) IS NOT TRUE OFFSET 0) p WHERE t.id <> ALL (p_ids)),
  newest AS MATERIALIZED (
    SELECT DISTINCT ON (f.key) f.consumer, f.key, "messaging".plain_fingerprint(f.fingerprint) AS fingerprint FROM folded f
    WHERE f.key IS NOT NULL ORDER BY f.key, f.id DESC),
  committed AS MATERIALIZED (
    SELECT n.key, n.fingerprint FROM newest n WHERE ("messaging".insert_key(n.consumer, n.key, n.fingerprint)).is_new)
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
  PERFORM "messaging".insert_key(p_consumer, p_key, r.fingerprint) WHERE p_is_done;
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
    WHERE x.id = ANY (v.ids) AND x.next_at > clock_timestamp() AND x.rules + 0 = r.rules AND
      "messaging".is_by_inbox(x.rules);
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
        v_ids := v_ids || v_ties;
        v_ties := '{}';
      END IF;
    END IF;
    v_ids := v_ids || n.id;
  END LOOP;
  v_ids := v_ids || ARRAY( -- The newer variant may have been folded before.
    SELECT t.id FROM unnest(v_older, v_newer) t (id, newer) WHERE "messaging".root_of(t.newer) IN (SELECT unnest(v_ids)));
  IF r.id <> ALL (v_ids) THEN
    RETURN NULL;
  END IF;
  v_quiet := CASE WHEN v_count >= c_most OR r.lane = 'urgent' THEN r.next_at
    ELSE least(greatest(v_quiet, r.next_at), v_until) END;
  PERFORM "messaging".replace_parked(array_remove(v_ids, w.id), w.id, CASE WHEN w.is_new THEN greatest(v_quiet, w.not_before) END);
  IF NOT n.is_locked THEN -- Another worker looks at a newer message just now.
    PERFORM "messaging".postpone_parked(ARRAY[w.id], greatest(p.next_at, clock_timestamp() + random() * interval '50 ms' + '10 ms'))
    FROM "messaging".parked p WHERE p.id = w.id AND p.next_at IS NOT NULL;
    RETURN 0;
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
      dropped := v_name;
      has_more := true;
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
  v_from  tid := format('(%s,0)', p_page);
  v_to    tid := format('(%s,0)', p_page + p_pages);
  v_times record;
  v_rows  tid[];
BEGIN
  IF NOT "messaging".begin_forgetting(p_consumers) THEN
    RETURN;
  END IF;
  -- These arrays have an element for each consumer.  Its rows from `after` to `before` are deleted, unless they are `spared`.
  SELECT array_agg(now() - k.keep ORDER BY t.n) AS before, array_agg("messaging".misdated_within(k.keep) ORDER BY t.n) AS spared,
    array_agg(coalesce("messaging".keys_needed_until(t.id::integer), '-infinity') ORDER BY t.n) AS after INTO v_times
  FROM unnest(p_consumers) WITH ORDINALITY AS t (id, n), LATERAL (
    SELECT (SELECT nullif(c.keep_s, 0) * interval '1 second' FROM "messaging".consumer c WHERE c.id = t.id) AS keep) k;
  -- The lookup in parked is no join, so the rows stay in the order of their pages.  `found` is materialized, so that keys are
  -- locked only for the rows within its LIMIT.
  WITH found AS MATERIALIZED (
    SELECT x.ctid AS place, x.consumer, x.key,
      (SELECT length(r.data) FROM "messaging".result r WHERE r.consumer = x.consumer AND r.key = x.key) AS size
    FROM "messaging".inbox x
    WHERE x.ctid >= v_from AND x.ctid < v_to AND x.at < v_times.before[array_position(p_consumers, x.consumer)] AND
      x.at > v_times.after[array_position(p_consumers, x.consumer)] AND
      (x.at <@ v_times.spared[array_position(p_consumers, x.consumer)]) IS NOT TRUE AND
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
  v_rows := ARRAY(
    SELECT x.ctid FROM "messaging".inbox x WHERE x.ctid = ANY (v_rows) AND
      (SELECT true FROM "messaging".parked p WHERE p.consumer = x.consumer AND p.key = x.key LIMIT 1) IS NULL);
  -- The delete is materialized, so that it runs once, and not for each consumer.
  RETURN QUERY WITH deleted (consumer) AS MATERIALIZED (SELECT * FROM "messaging".delete_keys(p_consumers, v_rows))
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
  -- The casts to bigint keep the planner from the index of the consumer, so it reads only these pages.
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
    WHERE k.gap = ANY (ARRAY(
      SELECT g.id FROM "messaging".gap g WHERE g.resolved_at < now() - interval '31 days' UNION ALL
      SELECT "messaging".next_gap() WHERE "messaging".have_all_reported())) -- cancel_timeout has expected a gap in vain.
    LIMIT c_most));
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

CREATE FUNCTION messaging.free_fingerprint(r messaging.parked, p_plain bytea) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  r.fingerprint := "messaging".unique_fingerprint(p_plain);
  PERFORM "messaging".amend_parked(r);
END $$;

COMMENT ON FUNCTION messaging.free_fingerprint(r messaging.parked, p_plain bytea) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.function_code(p_function oid) RETURNS text
    LANGUAGE sql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET jit TO 'off'
    AS $$
  SELECT regexp_replace(coalesce(pg_get_function_sqlbody(p.oid), p.prosrc),
    '(''[^'']*'')|--[^\n]*|/\*(?:[^*]|\*+[^*/])*\*+/', '\1 ', 'g')
  FROM pg_proc p WHERE p.oid = p_function
$$;

COMMENT ON FUNCTION messaging.function_code(p_function oid) IS 'internal: it may change or disappear in any release';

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
  r.attempts := greatest(r.attempts - 1, 0);
  r.losses := r.losses + (p_lost IS TRUE)::integer;
  r.runs_alone := r.runs_alone OR p_lost IS NULL;
  r.next_at := clock_timestamp() + p_delay_ms * interval '1 ms';
  IF p_delay_ms = 0 AND r.attempts = 0 AND r.reason = 'redelivered' THEN -- It keeps its place in the queue's order.
    r.next_at := r.parked_at;
  END IF;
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

CREATE FUNCTION messaging.guard_parts(p_texts text, p_names jsonb, p_path name[], OUT is_changed text, OUT lookup text, OUT parents text) RETURNS record
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET jit TO 'off'
    AS $_$
DECLARE
  -- SET, RESET and set_config count, except for time limits, constraints and an application's own settings.
  c_harmless CONSTANT text := '(\w+\.|\w*timeout|constraints)';
  c_sets     CONSTANT text := format('search_path|set_config\s*\((?!\s*''%1$s)|'
    '(^|[;''/$]|\mbegin|\mthen)\s*(re)?set\s(?!\s*((local|session)\s+)?%1$s)', c_harmless);
  -- Behind a pooler, another client may have made the session's temporary schema.
  c_temporary CONSTANT text := '(?<!discard )\mtemp(orary)?\M|\mpg_temp\M';
  c_literal  CONSTANT text := '''|\$\D';
  v_names    name[] := ARRAY(SELECT DISTINCT jsonb_array_elements_text(p_names)::name ORDER BY 1);
  v_found    record := "messaging".named_objects(v_names, p_path);
  v_planned  record := "messaging".planned_objects(v_names, p_path);
  v_hideable oid[] := ARRAY(
    SELECT c.oid FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
    WHERE c.oid = ANY (v_found.relations) AND n.nspname = ANY ((array_remove(p_path, 'pg_catalog'))[2:]));
  -- The default of a domain is a part of the plan, but its change discards none.
  v_domains  oid[] := ARRAY(
    SELECT DISTINCT y.oid FROM pg_attribute a JOIN pg_type y ON y.oid = a.atttypid
    WHERE a.attrelid = ANY (v_found.relations) AND y.typtype = 'd');
  -- Nor does a new overload of a function, or a new name for the value of an enum.
  v_callees  name[] := ARRAY(SELECT DISTINCT p.proname FROM pg_proc p WHERE p.oid = ANY (v_found.functions));
  v_labels   oid[] := ARRAY(
    SELECT e.oid FROM pg_enum e
    WHERE p_texts ~ c_literal AND strpos(p_texts, replace(e.enumlabel, '''', '''''')) > 0);
BEGIN
  IF p_texts ~* c_sets OR p_texts ~* '\m(create|alter|drop|prepare)\s|u&"'
    OR (pg_my_temp_schema() <> 0 AND (p_texts ~* c_temporary OR EXISTS (
      SELECT FROM pg_proc p WHERE p.oid >= 16384 AND p.prosrc ~* c_temporary AND
        p.proconfig[1] IS DISTINCT FROM 'search_path=pg_catalog, pg_temp')))
    OR EXISTS (SELECT FROM pg_proc p WHERE p.oid = ANY (v_found.functions) AND p.prosrc ~* c_sets)
    OR (v_planned.functions <> '{}' AND "messaging".false_immutables(v_planned.functions) IS NOT NULL)
  THEN
    RETURN;
  END IF;
  is_changed := format('%s(%L, %L, %L, ARRAY[%s]::pg_catalog.regclass[])', '"messaging".are_objects_changed',
    v_names, p_path, v_planned.version, (SELECT string_agg(format('%L::pg_catalog.regclass', r), ', ') FROM unnest(v_planned.relations) r));
  SELECT E'\n' || string_agg(c.relname || E'\n', '') INTO parents
  FROM pg_class c WHERE c.oid = ANY (v_found.relations) AND (c.relkind = 'p' OR c.relhassubclass);
  -- These types print a name with its schema if the name alone would find something else.
  lookup := coalesce('pg_catalog.concat(' || nullif(concat_ws(', ',
    quote_literal(nullif(v_hideable, '{}')) || '::pg_catalog.regclass[]',
    quote_literal(nullif(v_found.functions, '{}')) || '::pg_catalog.regproc[]',
    quote_literal(nullif(v_found.types, '{}')) || '::pg_catalog.regtype[]',
    "messaging".catalog_lookup('pg_type', 'oid', v_domains::text[]),
    "messaging".catalog_lookup('pg_proc', 'proname', v_callees::text[]),
    "messaging".catalog_lookup('pg_proc', 'oid', ARRAY(
      SELECT f::text FROM unnest(v_planned.functions) f WHERE f <> ALL (v_found.functions))),
    "messaging".catalog_lookup('pg_enum', 'oid', v_labels::text[]),
    -- A literal may be a time, which is read when its statement is prepared.
    CASE WHEN p_texts ~ c_literal THEN
      'pg_catalog.current_setting(''timezone''), pg_catalog.right(pg_catalog.current_setting(''datestyle''), 3)' END
  ), '') || ')', quote_literal(''));
END $_$;

COMMENT ON FUNCTION messaging.guard_parts(p_texts text, p_names jsonb, p_path name[], OUT is_changed text, OUT lookup text, OUT parents text) IS 'internal: it may change or disappear in any release';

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
    WHEN 'json' THEN convert_from(p_body, 'UTF8')::json #>> ARRAY(
      SELECT replace(replace(s, '~1', '/'), '~0', '~') FROM unnest((string_to_array(c_argument, '/'))[2:]) s)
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

CREATE FUNCTION messaging.hasten_parked(p_id bigint, p_is_released boolean) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  r "messaging".parked;
BEGIN
  SELECT * INTO r FROM "messaging".parked x WHERE x.id = p_id;
  r.is_released := r.is_released OR p_is_released;
  r.next_at := least(r.next_at, greatest(clock_timestamp(), CASE WHEN NOT r.is_released THEN r.not_before END));
  PERFORM "messaging".settle_parked(r);
END $$;

COMMENT ON FUNCTION messaging.hasten_parked(p_id bigint, p_is_released boolean) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.have_all_reported() RETURNS boolean
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  RETURN NOT EXISTS (SELECT FROM "messaging".daemon d WHERE d.left_at IS NULL AND d.incarnation <> (SELECT "messaging".incarnation()));
END $$;

COMMENT ON FUNCTION messaging.have_all_reported() IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.held_by_gap(p_name text, p_has_journal boolean, p_has_order boolean) RETURNS integer
    LANGUAGE plpgsql STABLE SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_sort TO 'off'
    AS $$
DECLARE
  g record;
BEGIN
  SELECT bool_or(p_name = ANY (x.corrected)) AS is_corrected,
    bool_or(NOT x.is_settled OR p_has_journal AND NOT x.has_all_keys) AS is_unknown,
    bool_or((SELECT true FROM "messaging".gap_key k WHERE k.gap = x.id AND k.consumer = p_name ORDER BY k.key LIMIT 1)) AS has_lost,
    min(x.found_at) AS found_at
  INTO g FROM "messaging".gap x WHERE x.resolved_at IS NULL AND p_name <> ALL (x.recovered);
  g.is_unknown := g.is_unknown OR "messaging".awaits_reports();
  IF p_has_journal AND p_has_order AND (g.is_unknown OR g.has_lost) THEN
    RETURN 2;
  ELSIF g.is_unknown AND EXISTS (
    SELECT FROM "messaging".consumer c JOIN "messaging".parked p ON p.consumer = c.id
    WHERE c.name = p_name AND p.rules >= 0 AND p.state || '' = 'waiting' AND
      p.parked_at < coalesce(g.found_at, 'infinity')) THEN
    RETURN 1;
  END IF;
  RETURN (g.is_corrected IS TRUE)::integer;
END $$;

COMMENT ON FUNCTION messaging.held_by_gap(p_name text, p_has_journal boolean, p_has_order boolean) IS 'internal: it may change or disappear in any release';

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

CREATE FUNCTION messaging.insert_edited(r messaging.parked, p_exchange bytea, p_routing_key bytea, p_properties bytea, p_body bytea) RETURNS bigint
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  m "messaging".parked;
BEGIN
  m.consumer := r.consumer;
  m.entry := r.entry;
  m.rules := r.rules;
  m.queue := r.queue;
  m.key := r.key;
  m.route := r.route;
  m.entity := r.entity;
  m.place := r.place;
  m.own_place := r.own_place;
  m.group_name := r.group_name;
  m.version := r.version;
  m.terms := r.terms;
  m.stands_alone := r.stands_alone;

  m.original := r.id;
  m.is_unread := true;
  m.fingerprint := "messaging".unique_fingerprint(r.fingerprint);
  m.exchange := p_exchange;
  m.routing_key := p_routing_key;
  m.properties := p_properties;
  m.body := p_body;
  m.reason := 'edited';
  m.lane := 'urgent';
  m.next_at := clock_timestamp();
  SELECT i.id INTO m.id FROM "messaging".insert_parked(ARRAY[m]) i;

  r.copy_uid := (SELECT x.uid FROM "messaging".parked x WHERE x.id = m.id);
  PERFORM "messaging".amend_parked(r);
  RETURN m.id;
END $$;

COMMENT ON FUNCTION messaging.insert_edited(r messaging.parked, p_exchange bytea, p_routing_key bytea, p_properties bytea, p_body bytea) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.insert_key(p_consumer integer, p_key bytea, p_fingerprint bytea, OUT is_new boolean, OUT command cid) RETURNS record
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  INSERT INTO "messaging".inbox (consumer, key, fingerprint) VALUES (p_consumer, p_key, p_fingerprint)
  ON CONFLICT (consumer, key) DO NOTHING RETURNING cmin INTO command;
  is_new := FOUND;
END $$;

COMMENT ON FUNCTION messaging.insert_key(p_consumer integer, p_key bytea, p_fingerprint bytea, OUT is_new boolean, OUT command cid) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.insert_parked(p_rows messaging.parked[]) RETURNS TABLE(id bigint, state text)
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
BEGIN
  RETURN QUERY INSERT INTO "messaging".parked AS x (uid, consumer, entry, rules, queue, exchange, routing_key, redelivered,
    properties, body, body_size, key, fingerprint, route, entity, place, group_name, not_before, debounce_until, version, terms,
    revision, original, is_unread, stands_alone, replay, replay_of, original_key, state, reason, detail, sqlstate, attempts,
    crashes, next_at, lane, last_outcome, parked_at, admission, own_place)
  SELECT coalesce(r.uid, (1 + random() * 9e18)::bigint), r.consumer, r.entry, r.rules, r.queue, r.exchange, r.routing_key,
    r.redelivered IS TRUE, r.properties, r.body, coalesce(r.body_size, length(r.body)), r.key, r.fingerprint, r.route, r.entity,
    coalesce(r.place, nextval('"messaging".parked_token')), r.group_name, r.not_before, r.debounce_until, r.version, r.terms,
    r.revision, r.original, r.is_unread IS TRUE, r.stands_alone IS TRUE, r.replay, r.replay_of, r.original_key,
    coalesce(r.state, 'waiting'), r.reason, coalesce(r.detail, ''), coalesce(r.sqlstate, ''), coalesce(r.attempts, 0),
    coalesce(r.crashes, 0), CASE WHEN coalesce(r.state, 'waiting') = 'waiting' THEN r.next_at END, r.lane,
    coalesce(r.last_outcome, 'none'), coalesce(r.parked_at, clock_timestamp()), r.admission, r.own_place
  FROM unnest(p_rows) r RETURNING x.id, x.state;
END $$;

COMMENT ON FUNCTION messaging.insert_parked(p_rows messaging.parked[]) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.insert_uses_transaction(p_table oid, p_columns text, p_values integer) RETURNS boolean
    LANGUAGE sql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET jit TO 'off'
    AS $_$
  WITH columns AS (
    SELECT a.attnum, a.atttypid, CASE
      WHEN p_columns IS NULL THEN row_number() OVER (ORDER BY a.attnum) <= p_values
      ELSE a.attname IN (SELECT (parse_ident(m[1]))[1] FROM regexp_matches(p_columns, '(?:"[^"]*")+|[\w$]+', 'g') AS m)
    END AS is_given
    FROM pg_attribute a WHERE a.attrelid = p_table AND a.attnum > 0 AND NOT a.attisdropped),
  parts (tree) AS (
    SELECT coalesce(d.adbin, y.typdefaultbin)::text
    FROM columns c JOIN pg_type y ON y.oid = c.atttypid LEFT JOIN pg_attrdef d ON d.adrelid = p_table AND d.adnum = c.attnum
    WHERE NOT c.is_given
    UNION ALL SELECT k.conbin::text FROM pg_constraint k WHERE k.conrelid = p_table
    UNION ALL SELECT k.conbin::text FROM columns c JOIN pg_constraint k ON k.contypid = c.atttypid)
  -- The operations 0 to 8 are CURRENT_DATE, LOCALTIMESTAMP and the like.
  SELECT EXISTS (SELECT FROM parts WHERE tree ~ 'SQLVALUEFUNCTION :op [0-8] ')
    -- A cast through text may read 'now', unless it gives a string, a number, a boolean or a UUID.
    OR EXISTS (
      SELECT FROM parts, regexp_matches(tree, ':resulttype (\d+) :resultcollid \d+ :coerceformat', 'g') AS m
      JOIN pg_type y ON y.oid = m[1]::oid WHERE y.typcategory NOT IN ('S', 'N', 'B') AND y.oid <> 'uuid'::regtype)
    -- A stable function may depend on the transaction, unless it is known not to.  A clock counts, too: the rows of one
    -- statement can get the same microsecond.
    OR EXISTS (
      SELECT FROM parts, regexp_matches(tree, ':funcid (\d+)', 'g') AS m JOIN pg_proc f ON f.oid = m[1]::oid
      WHERE f.proname IN ('clock_timestamp', 'timeofday') OR f.provolatile = 's' AND f.proname !~ (
        '^(current_(setting|database|schema)|concat(_ws)?|format|regclass|money|'
        'to_(char|jsonb?)|jsonb?_build_\w+|date(_part|_trunc)?|extract|timestamp(tz)?)$'))
$_$;

COMMENT ON FUNCTION messaging.insert_uses_transaction(p_table oid, p_columns text, p_values integer) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.is_being_superseded(p_consumer integer, p_key bytea) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_bitmapscan TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
BEGIN
  RETURN (
    SELECT x.replaced_by IS NOT NULL AND
      (SELECT true FROM "messaging".parked l WHERE l.ctid = x.ctid FOR KEY SHARE SKIP LOCKED) IS NULL
    FROM "messaging".parked x WHERE x.consumer = p_consumer AND x.key = p_key LIMIT 1) IS TRUE;
END $$;

COMMENT ON FUNCTION messaging.is_being_superseded(p_consumer integer, p_key bytea) IS 'internal: it may change or disappear in any release';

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
    SET enable_bitmapscan TO 'off'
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

CREATE FUNCTION messaging.is_unsearchable_with(p_terms text[], p_body bytea, p_values jsonb) RETURNS boolean
    LANGUAGE sql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  SELECT CASE WHEN NOT "messaging".term_values(p_terms) ?| ARRAY(SELECT jsonb_object_keys(p_values)) THEN (
    SELECT bool_and("messaging".has_text(p_body, convert_to(v.value, 'UTF8'), "messaging".escaped_pattern(v.value)))
    FROM jsonb_each_text(p_values) v) END
$$;

COMMENT ON FUNCTION messaging.is_unsearchable_with(p_terms text[], p_body bytea, p_values jsonb) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.is_user_code(p_function oid) RETURNS boolean
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET jit TO 'off'
    AS $$
BEGIN
  RETURN EXISTS (
    SELECT FROM pg_proc p WHERE p.oid = p_function AND p.oid >= 16384 AND p.probin IS NULL AND
      NOT EXISTS (SELECT FROM pg_depend d WHERE d.classid = 'pg_proc'::regclass AND d.objid = p.oid AND d.deptype = 'e') AND
      (p.proname NOT IN ('are_objects_changed', 'table_if_unchanged') AND
        NOT coalesce('search_path=pg_catalog, pg_temp' = ANY (p.proconfig), false) OR
        NOT EXISTS (SELECT FROM pg_proc o WHERE o.proname = 'refuse_commit' AND o.pronamespace = p.pronamespace)));
END $$;

COMMENT ON FUNCTION messaging.is_user_code(p_function oid) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.is_valid_property(p_key text, p_value jsonb) RETURNS boolean
    LANGUAGE sql IMMUTABLE
    RETURN CASE WHEN (p_key = ANY (ARRAY['content_type'::text, 'content_encoding'::text, 'correlation_id'::text, 'reply_to'::text, 'expiration'::text, 'message_id'::text, 'type'::text, 'user_id'::text, 'app_id'::text])) THEN ((jsonb_typeof(p_value) = 'string'::text) AND (octet_length((p_value #>> '{}'::text[])) <= 255)) WHEN (p_key = ANY (ARRAY['delivery_mode'::text, 'priority'::text])) THEN ((p_value)::text ~ '^([0-9]|[1-9][0-9]|1[0-9][0-9]|2[0-4][0-9]|25[0-5])$'::text) WHEN (p_key = 'timestamp'::text) THEN ((p_value)::text ~ '^[0-9]{1,18}$'::text) WHEN (p_key = 'headers'::text) THEN (jsonb_typeof(p_value) = 'object'::text) WHEN (p_key = 'mandatory'::text) THEN (jsonb_typeof(p_value) = 'boolean'::text) ELSE false END;

COMMENT ON FUNCTION messaging.is_valid_property(p_key text, p_value jsonb) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.isolate_parked(r messaging.parked) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  r.runs_alone := true;
  PERFORM "messaging".settle_parked(r);
END $$;

COMMENT ON FUNCTION messaging.isolate_parked(r messaging.parked) IS 'internal: it may change or disappear in any release';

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
    ' WHERE pg_catalog.int4div(1, pg_catalog.oideq(pg_catalog.to_regclass(%L), %s(%s, %L))::integer)::boolean ',
    p_name, '"messaging".table_if_unchanged',
    format(CASE WHEN v_domains = '{}' THEN '%L' ELSE '(SELECT %L::pg_catalog.oid)' END, p_table), v_version);
BEGIN
  IF v_version IS NULL OR NOT "messaging".table_is_plain(p_table, v_domains) THEN
    RETURN;
  END IF;
  SELECT
    ' SELECT ' || string_agg(format('$%s::%s.%I', p.number, y.typnamespace::regnamespace, y.typname), ', ' ORDER BY p.i) || v_condition,
    ' SELECT * FROM ROWS FROM (' ||
      string_agg(format('pg_catalog.unnest($%s::%s.%I[])', p.number, y.typnamespace::regnamespace, y.typname), ', '
        ORDER BY p.i) ||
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

CREATE FUNCTION messaging.keep_delay(p_id bigint) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
BEGIN
  UPDATE "messaging".parked x SET asked_until = x.next_at WHERE x.id = p_id;
END $$;

COMMENT ON FUNCTION messaging.keep_delay(p_id bigint) IS 'internal: it may change or disappear in any release';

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
    WHEN s.system <> l.system OR (s.database, s.relation) <> (l.database, l.relation) THEN 'logical'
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
  r        "messaging".in_progress;
  v_review record;
BEGIN
  IF NOT pg_try_advisory_xact_lock("messaging".key_lock(l.consumer, l.key)) THEN
    verdict := 'busy';
    RETURN;
  ELSIF l.backend IS NOT NULL THEN
    v_review := "messaging".review_attempt(l.consumer, l.key, l.fingerprint, p_repeats);
    verdict := v_review.verdict;
    is_interrupted := v_review.is_interrupted;
    committed_at := v_review.committed_at;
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
    verdict := 'known';
    wait_ms := NULL;
  ELSIF verdict = 'free' THEN
    INSERT INTO "messaging".in_progress AS x (consumer, key, fingerprint, token, until, effect, began_at, backend, entity_key)
    VALUES (l.consumer, l.key, l.fingerprint, l.token, l.until, 'none', l.began_at, l.backend, l.entity_key)
    ON CONFLICT (consumer, key) DO UPDATE
    SET token = l.token, until = l.until, began_at = l.began_at, backend = l.backend, entity_key = l.entity_key,
        fingerprint = CASE x.effect WHEN 'denied' THEN l.fingerprint ELSE x.fingerprint END,
        effect = CASE x.effect WHEN 'done' THEN 'done' WHEN 'denied' THEN 'none' ELSE 'unknown' END
    RETURNING x.* INTO r;
    effect := r.effect;
    result := r.result;
    content_type := r.content_type;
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

CREATE FUNCTION messaging.leave_order(r messaging.parked) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  r.entity := NULL;
  r.is_replaced := true;
  PERFORM "messaging".amend_parked(r);
END $$;

COMMENT ON FUNCTION messaging.leave_order(r messaging.parked) IS 'internal: it may change or disappear in any release';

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
  WHERE l.system IS NOT DISTINCT FROM s.system AND l.database <> s.database AND d.oid = l.database AND
    d.datname = l.database_name AND d.datallowconn AND d.datconnlimit <> 0 AND NOT "messaging".is_read_only(d.oid)
$$;

COMMENT ON FUNCTION messaging.living_original() IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.lock_attempt(p_consumer integer, p_key bytea, OUT attempt messaging.in_progress, OUT is_locked boolean, OUT backends integer[], OUT marked_at timestamp with time zone) RETURNS record
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  v_marks record;
BEGIN
  SELECT * INTO attempt FROM "messaging".in_progress x WHERE x.consumer = p_consumer AND x.key = p_key FOR UPDATE SKIP LOCKED;
  is_locked := FOUND OR NOT EXISTS (SELECT FROM "messaging".in_progress x WHERE x.consumer = p_consumer AND x.key = p_key);
  SELECT array_agg(m.backend) FILTER (WHERE m.kind = 'commit') AS backends,
    max(m.at) FILTER (WHERE m.kind = 'commit') AS marked_at, max(m.at) FILTER (WHERE m.kind = 'extension') AS extended_until
  INTO v_marks FROM "messaging".commit_mark m WHERE m.token = attempt.token;
  backends := v_marks.backends;
  marked_at := v_marks.marked_at;
  attempt.until := greatest(attempt.until, v_marks.extended_until);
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
    IF l.rules <> p_rules THEN -- Another daemon may just have moved some messages of an entity to rules with another order.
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
  -- Nothing is taken if another daemon has just moved some messages to rules with another order.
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
    WHEN v_phase = 'behind' THEN
      'it waits behind an older message of its entity, and runs when that is done or discarded, or by inboxctl parked pass'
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

CREATE FUNCTION messaging.lock_winner(r messaging.parked, p_winner bigint) RETURNS tid
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_sort TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  v_row tid;
BEGIN
  SELECT x.ctid INTO v_row FROM "messaging".parked x
  WHERE x.id = p_winner AND x.next_at <= clock_timestamp() AND x.rules + 0 = r.rules AND
    x.group_name IS NOT DISTINCT FROM r.group_name AND x.token <> ALL ("messaging".tokens_in_batches(r.consumer))
  FOR UPDATE SKIP LOCKED;
  RETURN v_row;
END $$;

COMMENT ON FUNCTION messaging.lock_winner(r messaging.parked, p_winner bigint) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.lock_winner_for_retry(p_id bigint, p_may_be_early boolean) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  r record;
BEGIN
  SELECT x.consumer, x.key, x.state, x.lane, x.not_before, x.is_released INTO r FROM "messaging".parked x WHERE x.id = p_id;
  IF r.state = 'waiting' AND r.lane = 'urgent' THEN
    RETURN false;
  ELSIF r.state = 'waiting' AND r.not_before > clock_timestamp() AND NOT (r.is_released OR p_may_be_early) THEN
    PERFORM "messaging".remark('its time has not come, so it is delayed');
    RETURN false;
  ELSIF r.state = 'failed' AND
    EXISTS (SELECT FROM "messaging".in_progress x WHERE x.consumer = r.consumer AND x.key = r.key AND x.effect = 'failed') THEN
    PERFORM "messaging".remark('the newer message has committed work: select it, too, to repeat its program');
    RETURN false;
  END IF;
  RETURN "messaging".lock_for('retry', p_id) IS NULL;
END $$;

COMMENT ON FUNCTION messaging.lock_winner_for_retry(p_id bigint, p_may_be_early boolean) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.logged_in_at() RETURNS timestamp with time zone
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET role TO 'none'
    AS $$
BEGIN
  RETURN (SELECT a.backend_start FROM pg_stat_get_activity(pg_backend_pid()) a);
END $$;

COMMENT ON FUNCTION messaging.logged_in_at() IS 'internal: it may change or disappear in any release';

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
  PERFORM "messaging".stop_parked(array_agg(p.id), 'discarded') FROM "messaging".parked p
  WHERE p.state <> 'discarded' AND p.entity IS NULL;
  -- Each of the others looks for its successor, and would pass all rows that are discarded in the same statement.
  PERFORM "messaging".stop_parked(ARRAY[p.id], 'discarded') FROM (
    SELECT x.id FROM "messaging".parked x WHERE x.state <> 'discarded' ORDER BY x.place) p;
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
    m.redelivered := false;
    PERFORM FROM "messaging".parked x WHERE x.id = r.id AND x.token = r.token FOR UPDATE SKIP LOCKED;
    IF FOUND THEN
      PERFORM "messaging".adopt_origin(r, m);
      SELECT * INTO r FROM "messaging".parked x WHERE x.id = r.id;
    END IF;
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
      PERFORM "messaging".adopt_time(r, m.not_before);
    END IF;
    PERFORM "messaging".revive(r.id, false);
    RETURN 'revived'; -- Also if it is delayed: only this outcome lets a recovery start the message again.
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
    UPDATE "messaging".consumer c SET expired_until = now() WHERE c.expired_until > c_soon;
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
  IF "messaging".delete_key(m.consumer, m.key) IS NULL THEN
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
  IF NOT ("messaging".insert_key(m.consumer, m.key, '')).is_new THEN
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

CREATE FUNCTION messaging.move_parked(r messaging.parked, p_place bigint) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  r.place := p_place;
  PERFORM "messaging".amend_parked(r);
END $$;

COMMENT ON FUNCTION messaging.move_parked(r messaging.parked, p_place bigint) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.must_stand_alone(m messaging.parked) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
BEGIN
  RETURN EXISTS (
    SELECT FROM "messaging".parked x WHERE x.consumer = m.consumer AND x.key = m.key AND x.state || '' = 'waiting' AND
      (m.reason = 'group' OR m.state IS NULL AND NOT m.redelivered AND x.next_at IS NULL AND x.entity = m.entity AND
        x.id < "messaging".newest_of_key(m.consumer, m.key)) AND
      x.last_outcome = 'none' AND x.not_before IS NULL AND "messaging".plain_fingerprint(x.fingerprint) = m.fingerprint);
END $$;

COMMENT ON FUNCTION messaging.must_stand_alone(m messaging.parked) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.must_unfold(r messaging.parked, p_rules integer, p_entity bytea, p_route text) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
BEGIN
  RETURN (r.debounce_until IS NOT NULL AND r.rules <> p_rules OR r.is_unread AND r.replaces > 0) AND (
    (r.entity, r.route) IS DISTINCT FROM (p_entity, p_route) OR r.rules <> p_rules AND (
      SELECT count(DISTINCT (u.definition -> 'entity', u.definition -> 'version')) > 1 OR count(*) < 2 OR
        bool_and((u.definition -> 'routes' -> coalesce(r.route, '#') ? 'debounce') = (u.id = r.rules)) AND
          ("messaging".winner_with_effect(r.replaced_by)).id IS NULL
      FROM "messaging".rules u WHERE u.id IN (r.rules, p_rules)));
END $$;

COMMENT ON FUNCTION messaging.must_unfold(r messaging.parked, p_rules integer, p_entity bytea, p_route text) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.named_objects(p_names name[], p_path name[], OUT relations oid[], OUT functions oid[], OUT types oid[], OUT version text) RETURNS record
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  v_schemas oid[] := ARRAY(
    SELECT n.oid FROM pg_namespace n WHERE n.nspname = ANY (p_names || p_path) AND n.nspname <> 'pg_catalog');
  v_types   oid[];
  v_more    oid[];
BEGIN
  relations := ARRAY(
    SELECT c.oid FROM pg_class c WHERE c.relname = ANY (p_names) AND c.relnamespace = ANY (v_schemas) ORDER BY 1);
  functions := ARRAY(
    SELECT p.oid FROM pg_proc p WHERE p.proname = ANY (p_names) AND p.pronamespace = ANY (v_schemas) ORDER BY 1);
  types := ARRAY(
    SELECT y.oid FROM pg_type y
    WHERE y.typname = ANY (p_names) AND y.typnamespace = ANY (v_schemas) AND y.typrelid = 0 ORDER BY 1);

  v_types := types || ARRAY(SELECT unnest(p.proallargtypes || p.prorettype) FROM pg_proc p WHERE p.oid = ANY (functions));
  v_more := relations;
  LOOP
    v_types := v_types || ARRAY(SELECT a.atttypid FROM pg_attribute a WHERE a.attrelid = ANY (v_more) AND a.atttypid >= 16384);
    EXIT WHEN v_types = '{}';
    v_more := ARRAY(SELECT y.typrelid FROM pg_type y WHERE y.oid = ANY (v_types) AND y.typrelid <> ALL (relations || 0::oid) ORDER BY 1);
    v_types := array_remove(ARRAY(SELECT greatest(y.typelem, y.typbasetype) FROM pg_type y WHERE y.oid = ANY (v_types)), 0::oid);
    relations := relations || v_more;
  END LOOP;

  version := encode(sha256(convert_to(concat(relations, relations::regclass[], functions, types, ARRAY(
    SELECT concat(a.xmin, ' ', a.xmax) FROM pg_attribute a
    WHERE a.attrelid = ANY (relations) AND a.attnum > 0 ORDER BY a.attrelid, a.attnum)), 'UTF8')), 'hex');
END $$;

COMMENT ON FUNCTION messaging.named_objects(p_names name[], p_path name[], OUT relations oid[], OUT functions oid[], OUT types oid[], OUT version text) IS 'internal: it may change or disappear in any release';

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

CREATE FUNCTION messaging.next_gap() RETURNS integer
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  RETURN (SELECT coalesce(max(g.id), 0) + 1 FROM "messaging".gap g);
END $$;

COMMENT ON FUNCTION messaging.next_gap() IS 'internal: it may change or disappear in any release';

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

CREATE FUNCTION messaging.note_expiry() RETURNS trigger
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  NEW.expired_until := greatest(NEW.expired_until, (
    SELECT l.swept_at - greatest(OLD.keep_s - 60, 0) * interval '1 second' FROM "messaging".lineage l));
  RETURN NEW;
END $$;

COMMENT ON FUNCTION messaging.note_expiry() IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.note_journal(p_consumer integer, p_journal_s bigint) RETURNS void
    LANGUAGE sql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  UPDATE "messaging".consumer c SET journal_s = p_journal_s WHERE c.id = p_consumer AND coalesce(c.journal_s, 0) < p_journal_s
$$;

COMMENT ON FUNCTION messaging.note_journal(p_consumer integer, p_journal_s bigint) IS 'internal: it may change or disappear in any release';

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

CREATE FUNCTION messaging.note_power_failure(p_daemon bigint) RETURNS void
    LANGUAGE sql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  INSERT INTO "messaging".daemon (id, host, incarnation, tick, pruned, seen_at, is_synchronous)
  SELECT hashtextextended(gen_random_uuid()::text, 0), d.host, d.incarnation, d.tick, d.pruned, d.seen_at, d.is_synchronous
  FROM "messaging".daemon d WHERE d.id = p_daemon AND d.left_at IS NULL AND d.incarnation <> "messaging".incarnation()
$$;

COMMENT ON FUNCTION messaging.note_power_failure(p_daemon bigint) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.note_standby(p_daemon bigint, p_synchronous_commit text) RETURNS void
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  v_is_synchronous boolean := false;
BEGIN
  IF p_synchronous_commit IN ('on', 'remote_apply') AND current_setting('synchronous_standby_names') <> '' THEN
    BEGIN
      v_is_synchronous := (SELECT count(*) = 1 FROM pg_stat_replication);
    EXCEPTION WHEN insufficient_privilege OR feature_not_supported THEN -- A managed server may hide the view.
    END;
  END IF;
  UPDATE "messaging".daemon d SET is_synchronous = v_is_synchronous WHERE d.id = p_daemon AND d.is_synchronous <> v_is_synchronous;
END $$;

COMMENT ON FUNCTION messaging.note_standby(p_daemon bigint, p_synchronous_commit text) IS 'internal: it may change or disappear in any release';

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
  SELECT * INTO r FROM "messaging".parked x WHERE x.id = p_id AND x.debounce_until IS NOT NULL AND
    x.replaced_by + 0 IS NULL;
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
    "messaging".whole_until(), (SELECT max(d.seen_at) FROM "messaging".daemon d WHERE d.seen_at <= p_first),
    (SELECT max(m.applied_at) FROM "messaging".migration m)));
  -- A note has the time at which its transaction began, which may be before the gap.
  c_whole  CONSTANT integer := (
    SELECT max(g.id) FROM "messaging".gap g
    WHERE g.resolved_at IS NOT NULL AND NOT g.is_presumed AND g.part_of IS NULL AND
      p_first >= g.since - interval '5 minutes' AND p_last < g.found_at);
  v_gap    integer := "messaging".current_gap();
  v_held   bigint := 0;
BEGIN
  IF c_whole IS NULL AND (SELECT g.part_of IS NOT NULL FROM "messaging".gap g WHERE g.id = v_gap) IS NOT FALSE THEN
    UPDATE "messaging".outbox_delayed d SET held_due_at = d.due_at, due_at = 'infinity'
    WHERE d.name IS NOT NULL AND d.held_due_at IS NULL;
    GET DIAGNOSTICS v_held = ROW_COUNT;
  END IF;
  IF v_gap IS NOT NULL THEN
    UPDATE "messaging".gap g
    SET since = CASE WHEN p_first < g.since THEN c_since ELSE g.since END, until = greatest(g.until, p_last), is_settled = false,
        is_presumed = false, recovered = '{}', timeouts = g.timeouts + v_held,
        part_of = CASE WHEN c_whole IS NOT NULL THEN g.part_of END
    WHERE g.id = v_gap;
    RETURN v_gap;
  END IF;
  PERFORM "messaging".doubt_key(i.consumer, i.key, 'program', i.began_at, p_last, true)
  FROM "messaging".in_progress i WHERE i.backend IS NOT NULL AND i.key < '\xfd';
  INSERT INTO "messaging".gap (id, incarnation, since, until, timeouts, part_of, first_place)
  VALUES ("messaging".next_gap(), "messaging".incarnation(), c_since, p_last, v_held, c_whole,
    setval('"messaging".parked_token', nextval('"messaging".parked_token') + c_places) - c_places)
  RETURNING id INTO v_gap;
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
  v_leased record;
BEGIN
  l.consumer := p_consumer;
  l.until := clock_timestamp() + p_lease_ms * interval '1 ms';
  IF p_backend IS NOT NULL THEN
    l.began_at := now();
    l.backend := CASE p_backend WHEN pg_backend_pid() THEN p_backend ELSE 0 END;
    l.entity_key := "messaging".entity_lease_key(p_entity);
    IF l.backend <> 0 THEN -- The idle session is a sign of life, even if the clock has been set back to before its login.
      SELECT greatest(l.began_at, "messaging".logged_in_at()) INTO l.began_at FROM set_config('idle_session_timeout', '0', false);
    END IF;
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
    l.key := p_keys[n];
    l.fingerprint := p_fingerprints[n];
    l.token := p_token + c_step * (n - 1);
    v_leased := "messaging".lease_key(l, p_parked <> '{}', p_by_inbox, p_repeats);
    verdict := v_leased.verdict;
    is_interrupted := v_leased.is_interrupted;
    committed_at := v_leased.committed_at;
    result := v_leased.result;
    content_type := v_leased.content_type;
    wait_ms := v_leased.wait_ms;
    effect := v_leased.effect;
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
DECLARE
  c_open CONSTANT timestamptz := now() - interval '100 ms' * (
    SELECT 1 + max(t.age) FROM pg_lock_status() l,
      LATERAL (SELECT ("messaging".tenths_of(now()) - l.objid::bigint + 2147483648) % 2147483648) t (age)
    WHERE l.locktype = 'advisory' AND l.classid = '"messaging".outbox'::regclass AND l.objsubid = 2 AND t.age < 1073741824 AND
      l.database = (SELECT d.oid FROM pg_database d WHERE d.datname = current_database()));
BEGIN
  visited := "messaging".visited_in_outbox();
  SELECT "messaging".floor_at(t.at) INTO at FROM (SELECT least(now(), c_open,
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
     'outbox'::text AS text,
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
     'outbox_delayed'::text AS text,
     x.id,
     NULL::text AS text,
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

CREATE FUNCTION messaging.park_again(r messaging.parked, m messaging.parked) RETURNS text
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  m.revision := coalesce(r.revision, m.revision);
  m.uid := coalesce(r.uid, m.uid);
  IF (r.entity, r.route, r.rules, r.group_name, r.revision, r.uid) IS DISTINCT FROM
    (m.entity, m.route, m.rules, m.group_name, m.revision, m.uid) THEN
    r.entity := m.entity;
    r.route := m.route;
    r.rules := m.rules;
    r.group_name := m.group_name;
    r.revision := m.revision;
    r.uid := m.uid;
    PERFORM "messaging".amend_parked(r);
  END IF;
  r.state := m.state;
  r.reason := m.reason;
  r.detail := m.detail;
  r.sqlstate := m.sqlstate;
  r.attempts := m.attempts;
  r.crashes := m.crashes;
  r.losses := 0;
  r.next_at := m.next_at;
  r.lane := m.lane;
  r.last_outcome := coalesce(m.last_outcome, r.last_outcome);
  r.admission := m.admission;
  RETURN "messaging".settle_parked(r);
END $$;

COMMENT ON FUNCTION messaging.park_again(r messaging.parked, m messaging.parked) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.park_message(p_consumer integer, p_key bytea, p_fingerprint bytea, p_state text, p_reason text, p_detail text, p_sqlstate text, p_attempts integer, p_crashes integer, p_delay_ms bigint, p_parked bigint, p_token bigint, p_queue text, p_exchange bytea, p_routing_key bytea, p_redelivered boolean, p_properties bytea, p_body bytea, p_body_size bigint, p_by_inbox boolean, p_entity bytea, p_rules integer, p_route text, p_not_before timestamp with time zone, p_revision bigint, p_preliminary bytea, p_former bytea[], p_group bytea DEFAULT NULL::bytea, p_terms bytea DEFAULT NULL::bytea, OUT outcome text, OUT id bigint, OUT copies bigint) RETURNS record
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  m "messaging".parked;
  p record;
BEGIN
  m.id := p_parked;
  m.token := p_token;
  m.consumer := p_consumer;
  m.key := p_key;
  m.fingerprint := p_fingerprint;
  m.state := p_state;
  m.reason := p_reason;
  m.detail := p_detail;
  m.sqlstate := p_sqlstate;
  m.attempts := p_attempts;
  m.crashes := p_crashes;
  m.queue := p_queue;
  m.exchange := p_exchange;
  m.routing_key := p_routing_key;
  m.redelivered := p_redelivered;
  m.properties := p_properties;
  m.body_size := p_body_size;
  m.entity := p_entity;
  m.rules := p_rules;
  m.route := p_route;
  m.not_before := p_not_before;
  m.revision := p_revision;
  m.group_name := p_group;
  m.terms := "messaging".split_terms(p_terms);
  p := "messaging".park_row(m, p_body, p_delay_ms, 0, p_by_inbox, p_preliminary, p_former);
  outcome := p.outcome;
  id := p.id;
  copies := p.copies;
END $$;

COMMENT ON FUNCTION messaging.park_message(p_consumer integer, p_key bytea, p_fingerprint bytea, p_state text, p_reason text, p_detail text, p_sqlstate text, p_attempts integer, p_crashes integer, p_delay_ms bigint, p_parked bigint, p_token bigint, p_queue text, p_exchange bytea, p_routing_key bytea, p_redelivered boolean, p_properties bytea, p_body bytea, p_body_size bigint, p_by_inbox boolean, p_entity bytea, p_rules integer, p_route text, p_not_before timestamp with time zone, p_revision bigint, p_preliminary bytea, p_former bytea[], p_group bytea, p_terms bytea, OUT outcome text, OUT id bigint, OUT copies bigint) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.park_row(m messaging.parked, p_body bytea, p_delay_ms bigint, p_max_wait_ms bigint, p_by_inbox boolean, p_preliminary bytea, p_former bytea[], OUT outcome text, OUT id bigint, OUT copies bigint) RETURNS record
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  c_plain       CONSTANT bytea := m.fingerprint;
  c_only_looks  CONSTANT boolean := m.state IS NULL;
  r             "messaging".parked;
  v_is_mismatch boolean := false;
  v_wait        record;
  v_stored      record;
BEGIN
  IF NOT pg_try_advisory_xact_lock("messaging".key_lock(m.consumer, m.key)) OR "messaging".is_being_superseded(m.consumer, m.key) THEN
    outcome := 'busy';
    RETURN;
  END IF;
  m.admission := "messaging".admission_of(m.admission, m.reason, m.key IS NOT NULL OR m.attempts > 0);
  m.last_outcome := "messaging".outcome_of(m.reason);
  DELETE FROM "messaging".started x -- A message without a key is counted there under the hash of its body.
  WHERE x.consumer = m.consumer AND x.key = coalesce(m.key, '\x06' || sha256(p_body)) AND x.fingerprint = c_plain;

  -- A retry must still own its row.
  IF m.id IS NOT NULL THEN
    SELECT * INTO r FROM "messaging".parked x WHERE x.id = m.id AND x.state || '' = 'waiting' AND x.token = m.token FOR UPDATE;
    IF NOT FOUND AND (m.reason IS DISTINCT FROM 'broken' OR EXISTS (SELECT FROM "messaging".parked x WHERE x.id = m.id)) THEN
      outcome := 'dropped'; -- But a broken handler may have committed the transaction that deleted the row.
      RETURN;
    END IF;
  END IF;

  -- The work may be committed after all.  The insert decides, as in a claim, and then its row is deleted again.
  IF m.key IS NOT NULL AND p_by_inbox THEN
    IF ("messaging".insert_key(m.consumer, m.key, c_plain)).is_new THEN
      PERFORM "messaging".delete_key(m.consumer, m.key);
    ELSIF m.reason IS DISTINCT FROM 'broken' THEN -- A broken handler may have committed the key without the work.
      v_is_mismatch := "messaging".is_mismatch(m.consumer, m.key, c_plain, p_former, m.rules) IS NOT FALSE;
      IF NOT v_is_mismatch THEN
        outcome := 'duplicate';
        copies := (SELECT count(*) FROM "messaging".finish_row(r.id, m.token, NULL) f WHERE f.id <> r.id);
        PERFORM pg_logical_emit_message(true, 'inboxd', '');
        RETURN;
      END IF;
    END IF;
  END IF;

  -- A delivery may be parked already.  If it only differs from a parked copy, it gets a longer fingerprint.
  IF m.key IS NOT NULL AND r.id IS NULL THEN
    m.stands_alone := NOT p_by_inbox AND "messaging".must_stand_alone(m);
    m.fingerprint := CASE WHEN m.stands_alone THEN "messaging".unique_fingerprint(c_plain) ELSE
      "messaging".stored_fingerprint(m.consumer, m.key, c_plain, m.exchange, m.routing_key, m.properties, p_body, NULL) END;
    SELECT * INTO r FROM "messaging".parked x WHERE x.consumer = m.consumer AND x.key = m.key AND x.fingerprint = m.fingerprint;
    IF FOUND THEN
      outcome := "messaging".meet_copy(m, r);
      id := r.id;
      RETURN;
    END IF;
  END IF;

  IF v_is_mismatch THEN
    m.state := 'mismatch';
  ELSIF c_only_looks AND m.fingerprint = c_plain THEN
    outcome := 'again';
    RETURN;
  ELSIF c_only_looks THEN
    m.state := 'waiting';
    m.reason := 'sent_again';
    m.detail := 'it differs from a parked message with the same key and fingerprint';
    p_delay_ms := 0;
  END IF;

  -- The message is parked.  It gets its place in the order, and its next time.
  IF m.entity IS NOT NULL AND m.stands_alone IS NOT TRUE THEN
    m.place := "messaging".place_of_variants(m, c_plain, p_by_inbox, p_preliminary);
    m.own_place := CASE WHEN m.place IS NOT NULL THEN nextval('"messaging".parked_token') END;
  END IF;
  m.place := coalesce(r.place, m.place, nextval('"messaging".parked_token'));
  v_wait := "messaging".choose_lane(m, r, p_delay_ms);
  m.lane := v_wait.lane;
  m.next_at := v_wait.next_at;
  IF m.state = 'mismatch' THEN
    m.reason := 'mismatch';
    m.detail := 'the key is known with other content';
    m.sqlstate := '';
  END IF;

  IF r.id IS NULL THEN
    IF m.entity IS NOT NULL THEN
      PERFORM "messaging".unfold_variants(m);
    END IF;
    m.body := p_body;
    m.entry := "messaging".own_entry();
    m.debounce_until := clock_timestamp() + nullif(p_max_wait_ms, 0) * interval '1 ms';
    SELECT * INTO v_stored FROM "messaging".insert_parked(ARRAY[m]);
    id := v_stored.id;
    m.state := v_stored.state;
  ELSE
    id := r.id;
    m.state := "messaging".park_again(r, m);
  END IF;
  IF m.asked_until IS NOT NULL THEN
    PERFORM "messaging".keep_delay(id);
  END IF;
  outcome := CASE WHEN m.state IN ('mismatch', 'unresolved') THEN m.state WHEN c_only_looks THEN 'revived' ELSE 'parked' END;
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
  v_given   record;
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
  m.consumer := p_consumer;
  m.rules := p_rules;
  m.queue := p_queue;
  m.entry := "messaging".own_entry();
  m.lane := 'delayed';
  FOR v_given IN
    SELECT * FROM unnest(v_are_new, p_keys, p_fingerprints, p_reasons, p_details, p_exchanges, p_routing_keys, p_properties,
        p_bodies, p_entities, p_routes, p_groups, p_terms, p_delays, p_not_befores, p_max_waits, p_versions)
      t (is_new, key, fingerprint, reason, detail, exchange, routing_key, properties,
        body, entity, route, group_name, terms, delay, not_before, max_wait, version)
    WHERE t.is_new
  LOOP
    m.key := v_given.key;
    m.fingerprint := v_given.fingerprint;
    m.reason := convert_from(v_given.reason, 'UTF8');
    m.detail := convert_from(v_given.detail, 'UTF8');
    m.exchange := v_given.exchange;
    m.routing_key := v_given.routing_key;
    m.properties := v_given.properties;
    m.body := v_given.body;
    m.entity := nullif(v_given.entity, '');
    m.route := convert_from(nullif(v_given.route, ''), 'UTF8');
    m.group_name := CASE WHEN p_has_groups THEN v_given.group_name END;
    m.terms := "messaging".split_terms(nullif(v_given.terms, ''));
    m.not_before := 'epoch'::timestamptz + nullif(v_given.not_before, 0) * interval '1 ms';
    m.next_at := CASE m.reason WHEN 'not_before' THEN m.not_before ELSE clock_timestamp() + v_given.delay * interval '1 ms' END;
    m.debounce_until := clock_timestamp() + nullif(v_given.max_wait, 0) * interval '1 ms';
    m.version := CASE WHEN v_given.max_wait <> 0 THEN v_given.version END;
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
  copy := "messaging".insert_edited(r, coalesce(p_exchange, r.exchange), coalesce(p_routing_key, r.routing_key),
    coalesce(p_properties, r.properties), p_body);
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
  v_first record;
BEGIN
  rules := -1;
  LOOP
    SELECT x.rules, x.lane, x.next_at INTO v_first FROM "messaging".parked x
    WHERE x.rules >= 0 AND x.consumer = p_consumer AND x.rules > parked_lanes.rules
    ORDER BY x.rules, x.lane, x.next_at LIMIT 1;
    EXIT WHEN NOT FOUND;
    WHILE FOUND LOOP
      rules := v_first.rules;
      lane := v_first.lane;
      next_at := v_first.next_at;
      RETURN NEXT;
      SELECT x.rules, x.lane, x.next_at INTO v_first FROM "messaging".parked x
      WHERE x.rules >= 0 AND x.consumer = p_consumer AND x.rules = parked_lanes.rules AND x.lane > parked_lanes.lane
      ORDER BY x.lane, x.next_at LIMIT 1;
    END LOOP;
  END LOOP;
END $$;

COMMENT ON FUNCTION messaging.parked_lanes(p_consumer integer) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.parked_pass(p_id bigint) RETURNS text
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_sort TO 'off'
    AS $$
DECLARE
  r         "messaging".parked;
  v_first   "messaging".parked;
  v_refused text;
  v_place   bigint;
BEGIN
  PERFORM "messaging".begin_command('pass', p_id);
  v_refused := "messaging".lock_for('discard', p_id);
  SELECT * INTO r FROM "messaging".parked x WHERE x.id = p_id;
  SELECT * INTO v_first FROM "messaging".parked p
  WHERE p.consumer = r.consumer AND p.entity = r.entity AND p.state NOT IN ('mismatch', 'discarded') AND p.replaced_by IS NULL AND p.place < r.place ORDER BY p.place LIMIT 1;
  IF r.id IS NOT NULL AND (v_first.id IS NULL OR r.state <> 'waiting' OR r.replaced_by IS NOT NULL) THEN
    RETURN 'it does not wait behind another message';
  ELSIF v_refused IS NOT NULL THEN
    RETURN v_refused;
  ELSIF r.debounce_until IS NOT NULL THEN
    RETURN 'it is debounced, so an older message would replace it: discard that one';
  ELSIF r.not_before > clock_timestamp() AND NOT r.is_released THEN
    RETURN 'its time has not come';
  ELSIF v_first.state = 'waiting' AND v_first.lane = 'urgent' THEN -- Several passes would reverse their order.
    RETURN format('message %s was passed or retried, and runs next: try again afterwards', v_first.id);
  ELSIF v_first.place = 0 THEN
    RETURN format('message %s has no place in the order yet: retry that first', v_first.id);
  END IF;
  v_refused := "messaging".lock_for('discard', v_first.id);
  IF v_refused IS NOT NULL THEN
    RETURN format('it waits behind message %s, and %s', v_first.id, v_refused);
  END IF;
  v_place := coalesce(nullif(v_first.place - 1, 0), -1);
  PERFORM "messaging".record_action('pass', r.consumer, r.key, p_id, 'before ' || v_first.id);
  FOR r IN -- Variants share a place.
    SELECT * FROM "messaging".parked p
    WHERE p.consumer = r.consumer AND p.entity = r.entity AND p.state NOT IN ('mismatch', 'discarded') AND p.replaced_by IS NULL AND p.place BETWEEN r.place AND r.place
    ORDER BY p.place, p.id FOR NO KEY UPDATE
  LOOP
    PERFORM "messaging".move_parked(r, v_place);
    PERFORM "messaging".revive(r.id, true) WHERE r.state = 'waiting';
  END LOOP;
  PERFORM "messaging".remark(format('it runs before message %s', v_first.id) ||
    CASE WHEN v_first.state <> 'waiting' THEN format(', which stays %s', v_first.state) ELSE '' END);
  PERFORM "messaging".remark('it waits until the lease of that call is over') WHERE v_first.state = 'unresolved';
  PERFORM "messaging".remark('messages with older versions will then be skipped as stale') WHERE r.version IS NOT NULL;
  RETURN NULL;
END $$;

COMMENT ON FUNCTION messaging.parked_pass(p_id bigint) IS 'lets a message pass those that it waits behind';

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
  -- The subquery hides from the planner that the array may be empty, for which it would choose any index.
  FOR r IN SELECT * FROM "messaging".parked x WHERE x.id = ANY ((SELECT v_ids)::bigint[]) LOOP
    PERFORM "messaging".undo_discard(r);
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
  v_ids      bigint[] := '{}';
  m          record;
  w          "messaging".parked;
BEGIN
  FOR v_lane IN SELECT l.lane FROM "messaging".parked_lanes(p_consumer) l WHERE l.rules = p_rules LOOP
    FOR m IN
      SELECT x.id, x.next_at, x.body_size, x.replaced_by FROM "messaging".parked x
      WHERE x.rules >= 0 AND x.consumer = p_consumer AND x.rules = p_rules AND x.lane = v_lane AND
        (p_rules <> 0 OR coalesce(x.entry, v_identity) <> ALL ("messaging".other_entries()))
      ORDER BY x.next_at LIMIT p_most
    LOOP
      w := "messaging".winner_with_effect(m.replaced_by);
      id := CASE WHEN w.rules = p_rules THEN w.id ELSE m.id END;
      next_at := CASE WHEN id = w.id THEN w.next_at ELSE m.next_at END;
      body_size := CASE WHEN id = w.id THEN w.body_size ELSE m.body_size END;
      CONTINUE WHEN id = ANY (v_ids);
      v_ids := v_ids || id;
      RETURN NEXT;
    END LOOP;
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

CREATE FUNCTION messaging.place_of_variants(m messaging.parked, p_plain bytea, p_by_inbox boolean, p_preliminary bytea) RETURNS bigint
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
BEGIN
  RETURN (
    SELECT min(x.place) FROM unnest(ARRAY[m.key, p_preliminary]) k (key), LATERAL (
      SELECT p.entity, p.state, p.fingerprint, p.place FROM "messaging".parked p
      WHERE p.consumer = m.consumer AND p.key = k.key OFFSET 0) x
    WHERE x.entity = m.entity AND x.state <> 'discarded' AND
      (p_by_inbox OR x.state <> 'waiting' OR "messaging".plain_fingerprint(x.fingerprint) = p_plain));
END $$;

COMMENT ON FUNCTION messaging.place_of_variants(m messaging.parked, p_plain bytea, p_by_inbox boolean, p_preliminary bytea) IS 'internal: it may change or disappear in any release';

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

CREATE FUNCTION messaging.probe_parked(p_consumer integer) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  INSERT INTO "messaging".parked (id, token, place, consumer, rules, state, reason, fingerprint, queue, exchange, routing_key,
    redelivered, properties, body, body_size) OVERRIDING SYSTEM VALUE
  SELECT -(pg_backend_pid() * 100::bigint + n), 0, 0, p_consumer, -1, 'discarded', 'probe', '', '', '', '', false, '',
    repeat('x', 1500)::bytea, 1500 FROM generate_series(1, 20) n;
  RAISE SQLSTATE 'IBPRB';
EXCEPTION WHEN SQLSTATE 'IBPRB' THEN
  PERFORM pg_logical_emit_message(true, 'inboxd', '');
END $$;

COMMENT ON FUNCTION messaging.probe_parked(p_consumer integer) IS 'internal: it may change or disappear in any release';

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
    IF v_wrong = 'delay' THEN
      RAISE EXCEPTION 'properties: delay must be an interval with its unit, as a string such as "10 minutes"'
        USING ERRCODE = 'invalid_parameter_value';
    ELSIF FOUND THEN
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
  -- The lock tells outbox_floor since when this transaction may have messages, in tenths of a second.
  PERFORM pg_try_advisory_xact_lock_shared('"messaging".outbox'::regclass::integer, "messaging".tenths_of(now()));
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

CREATE FUNCTION messaging.put_behind(r messaging.parked, p_at timestamp with time zone) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  r.reason := 'behind';
  r.detail := '';
  r.sqlstate := '';
  r.next_at := p_at;
  r.lane := CASE
    WHEN r.replay IS NOT NULL THEN 'replay'
    WHEN r.group_name IS NULL AND r.debounce_until IS NULL OR r.lane = 'urgent' THEN 'retry'
    ELSE r.lane END;
  PERFORM "messaging".settle_parked(r);
END $$;

COMMENT ON FUNCTION messaging.put_behind(r messaging.parked, p_at timestamp with time zone) IS 'internal: it may change or disappear in any release';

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
    '{values, key, consumer, route, outcome, build, since, until, text, id, before, in_history, erased, outbox_rows, among, sources}';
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
  c_has_version CONSTANT boolean := EXISTS (SELECT FROM "messaging".rules u WHERE u.id = p_rules AND u.definition ? 'version');
  r             "messaging".parked;
  v_was         "messaging".parked;
  v_winner      "messaging".parked;
  v_outcome     text := 'parked';
  v_must_unfold boolean;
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

  -- A message keeps its time if the rules name none, and so does its edited copy.
  IF r.is_unread AND NOT EXISTS (
    SELECT FROM "messaging".rules u
    WHERE u.id = p_rules AND u.definition -> 'routes' -> coalesce(p_route, r.route, '#') ? 'not_before') THEN
    p_not_before := coalesce(p_not_before, "messaging".time_of_original(r));
  END IF;

  v_was := r;
  v_must_unfold := "messaging".must_unfold(r, p_rules, p_entity, p_route);
  v_winner := "messaging".winner_with_effect(r.replaced_by);
  IF v_must_unfold AND v_winner.rules = p_rules THEN -- r could undo that effect, so it stays superseded if it can.
    v_must_unfold := (v_winner.entity, v_winner.route) IS DISTINCT FROM (p_entity, p_route) OR (
      SELECT count(DISTINCT coalesce(u.definition -> 'version', 'null')) > 1 FROM "messaging".rules u WHERE u.id IN (r.rules, p_rules));
  END IF;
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
      v_outcome := 'mismatch';
      r.state := 'mismatch';
      r.reason := 'mismatch';
      r.detail := 'other content was committed under the key that it had before the rules changed';
      r.sqlstate := '';
    END IF;
  END IF;

  IF v_must_unfold THEN
    PERFORM "messaging".unfold(r);
    r.next_at := (SELECT x.next_at FROM "messaging".parked x WHERE x.id = r.id);
    r.debounce_until := NULL;
  END IF;

  -- Earlier releases did not store is_replaced, and a correction that runs as a delivery does not set it.
  r.is_replaced := r.is_replaced OR p_entity IS NOT NULL AND r.entity IS NULL AND v_was.key IS NOT NULL AND
    NOT v_was.is_unread AND
    CASE WHEN "messaging".is_by_inbox(p_rules) THEN
      EXISTS (SELECT FROM "messaging".inbox i WHERE i.consumer = r.consumer AND i.key = v_was.key)
    ELSE r.rules = 0 AND r.state = 'failed' END;
  IF p_entity IS NOT NULL AND p_entity IS DISTINCT FROM r.entity AND (r.entity IS NOT NULL OR NOT r.is_replaced) THEN
    IF r.entity IS NULL AND c_has_version AND r.replay IS NULL THEN -- Later messages may already have taken effect.
      r.place := nextval('"messaging".parked_token');
    END IF;
    r.entity := p_entity;
    r.next_at := coalesce(r.next_at, CASE WHEN v_must_unfold OR v_winner.id IS NULL THEN clock_timestamp() END);
  END IF;

  IF r.state = 'waiting' AND NOT r.is_released AND p_not_before > clock_timestamp() AND
    p_not_before IS DISTINCT FROM r.not_before THEN
    r.entity := CASE WHEN NOT c_has_version OR r.last_outcome <> 'none' OR r.debounce_until IS NOT NULL THEN r.entity END;
    v_outcome := 'again';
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

  r.rules := p_rules;
  r.entry := "messaging".own_entry();
  r.route := CASE r.state WHEN 'waiting' THEN coalesce(p_route, r.route) ELSE r.route END;
  r.group_name := p_group;
  r.terms := coalesce("messaging".split_terms(p_terms), r.terms);
  r.not_before := coalesce(p_not_before, r.not_before);
  IF v_outcome <> 'parked' AND r.token = r.run_token THEN
    r.attempts := greatest(r.attempts - 1, 0);
  END IF;
  IF v_outcome = 'mismatch' OR v_outcome = 'again' AND r.state = 'waiting' THEN
    PERFORM "messaging".settle_parked(r);
  ELSIF r.next_at IS DISTINCT FROM v_was.next_at THEN
    PERFORM "messaging".postpone_parked(ARRAY[r.id], r.next_at);
  END IF;
  PERFORM "messaging".amend_parked(r);
  IF r.entity IS NOT NULL THEN
    PERFORM "messaging".separate_places(r);
  END IF;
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
  c_now       CONSTANT timestamptz := clock_timestamp();
  -- These are the bits of p_flags.
  c_omitted   CONSTANT bigint := 1;
  c_stale     CONSTANT bigint := 2;
  c_duplicate CONSTANT bigint := 4;
BEGIN
  PERFORM "messaging".write_history(ARRAY(
    SELECT ROW(
      nextval('"messaging".history_id'),                                       -- id
      least(now(), c_now - took * interval '1 us'),                         -- at
      c_now,                                                                -- finished_at
      "messaging".history_expiry(keep, c_now),                                 -- expires_at
      to_timestamp(nullif(parked, 0)::float8 / 1000),                       -- parked_at
      NULL,                                                                 -- erased_at
      nullif(replay_of, 0),                                                 -- replay_of
      nullif(replay, 0),                                                    -- replay
      p_consumer,                                                           -- consumer
      p_rules,                                                              -- rules
      coalesce(retries, 0) + 1,                                             -- attempts
      (flags & c_omitted <> 0) IS TRUE,                                     -- has_omitted
      CASE WHEN flags & c_stale <> 0 THEN 'stale' ELSE 'done' END,          -- outcome
      convert_from(route, 'UTF8'),                                          -- route
      p_host,                                                               -- host
      NULL,                                                                 -- message_id
      nullif(key, ''),                                                      -- key
      nullif(entity, ''),                                                   -- entity
      name,                                                                 -- group_name
      coalesce("messaging".split_terms(terms), '{}'),                          -- terms
      coalesce(exchange, ''),                                               -- exchange
      coalesce(routing_key, ''),                                            -- routing_key
      properties,                                                           -- properties
      coalesce(body, ''),                                                   -- body
      nullif(uid, 0),                                                       -- uid
      NULL                                                                  -- is_withdrawn
    )::"messaging".history
    FROM (
      SELECT unnest(p_keys) AS key, unnest(p_terms) terms, unnest(p_routes) route, unnest(p_entities) entity,
        unnest(p_groups) AS name, unnest(p_exchanges) exchange, unnest(p_routing_keys) routing_key,
        unnest(p_properties) properties, unnest(p_bodies) body, unnest(p_keeps) keep, unnest(p_flags) flags,
        unnest(p_retries) retries, unnest(p_took_us) took, unnest(p_parked_ms) parked, unnest(p_replays) replay,
        unnest(p_replays_of) replay_of, unnest(p_uids) uid) t
    WHERE keep > 0));
  IF p_replays IS NOT NULL THEN
    -- Under an old snapshot each update passes all versions of its row, so every thousand messages get other rows.
    INSERT INTO "messaging".replay_count AS c (replay, backend, done, stale, duplicates)
    SELECT t.replay, pg_backend_pid() # (SELECT hashint8(r.unparked / 1000) FROM "messaging".replay r WHERE r.id = t.replay),
      count(*) FILTER (WHERE coalesce(t.flags, 0) & (c_stale | c_duplicate) = 0),
      count(*) FILTER (WHERE t.flags & c_stale <> 0), count(*) FILTER (WHERE t.flags & c_duplicate <> 0)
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
  h.at := clock_timestamp();
  h.id := nextval('"messaging".history_id');
  h.finished_at := h.at;
  h.expires_at := "messaging".history_expiry((p_cause -> 'history')::bigint, h.at);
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
  r      record;
  v_rows "messaging".history[] := '{}';
BEGIN
  h.at := c_now;
  h.finished_at := c_now;
  h.outcome := 'superseded';
  FOR r IN
    SELECT p.*, t.keep, t.omits
    FROM unnest(p_ids) i (id), LATERAL (SELECT * FROM "messaging".parked x WHERE x.id = i.id OFFSET 0) p,
      jsonb_to_record(p_traits -> coalesce(p.route, '')) t (keep bigint, omits boolean)
    WHERE t.keep > 0
  LOOP
    h.id := nextval('"messaging".history_id');
    h.expires_at := "messaging".history_expiry(r.keep, c_now);
    h.uid := r.uid;
    h.parked_at := r.parked_at;
    h.consumer := r.consumer;
    h.rules := r.rules;
    h.attempts := r.attempts;
    h.route := r.route;
    h.key := r.key;
    h.terms := coalesce(r.terms, '{}');
    h.exchange := r.exchange;
    h.routing_key := r.routing_key;
    h.has_omitted := r.omits;
    h.properties := CASE WHEN r.omits THEN '\x0000' ELSE r.properties END; -- These bytes are an empty list of properties.
    h.body := CASE WHEN r.omits THEN '' ELSE r.body END;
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
      'epoch'::timestamptz + t.at_us * interval '1 us' AS at, coalesce(nullif(t.verdict, 'waited'), 'run') AS verdict,
      t.verdict = 'waited' AS has_waited, nullif(convert_from(t.reason, 'UTF8'), '') AS reason,
      convert_from(t.detail, 'UTF8') AS detail, nullif(t.entity, '') AS entity, t.exchange, t.routing_key, t.body
    FROM unnest(p_keys, p_fingerprints, p_routes, p_properties, p_sizes, p_ats, p_verdicts, p_reasons, p_details, p_entities,
        p_exchanges, p_routing_keys, p_bodies)
      t (key, fingerprint, route, properties, size, at_us, verdict, reason, detail, entity, exchange, routing_key, body)
  LOOP
    IF m.verdict = 'erased' OR m.verdict = 'follows' AND (m.entity IS NULL OR m.key IS NULL OR
      EXISTS (SELECT FROM "messaging".inbox i WHERE i.consumer = c_consumer AND i.key = m.key) OR
      "messaging".newest_of_key(c_consumer, m.key) IS NOT NULL) THEN
      EXIT WHEN NOT pg_try_advisory_xact_lock("messaging".key_lock(c_consumer, m.key));
      v_done := v_done + 1;
      PERFORM "messaging".insert_key(c_consumer, m.key, m.fingerprint)
      WHERE m.verdict = 'erased' AND "messaging".newest_of_key(c_consumer, m.key) IS NULL;
      UPDATE "messaging".gap_key k SET is_acknowledged = false
      WHERE k.gap = ANY (ARRAY(SELECT x.id FROM "messaging".gap x)) AND k.consumer = p_name AND k.key = m.key;
      CONTINUE;
    END IF;
    r := NULL;
    r.consumer := c_consumer;
    r.rules := 0;
    r.queue := p_queue;
    r.exchange := m.exchange;
    r.routing_key := m.routing_key;
    r.redelivered := false;
    r.properties := m.properties;
    r.body_size := m.size;
    r.key := m.key;
    r.fingerprint := m.fingerprint;
    r.route := m.route;
    r.entity := m.entity;
    r.state := CASE
      WHEN m.verdict IN ('failed', 'refused', 'follows') THEN 'failed'
      WHEN m.verdict = 'mismatch' THEN 'mismatch'
      ELSE 'waiting' END;
    r.reason := CASE WHEN m.key IS NULL AND m.reason IS NOT NULL THEN m.reason ELSE 'recovered' END;
    r.detail := CASE
      WHEN m.verdict = 'refused' THEN 'it had failed before the database lost it: retry it to see why'
      WHEN m.verdict = 'follows' THEN 'its lost cause sends it again, and it keeps that place in the order: '
        'discard it when that is done, or retry it if that does not happen'
      WHEN m.verdict <> 'failed' THEN 'the database had lost it'
      WHEN m.key IS NOT NULL THEN 'it was a duplicate of a key that is not known any more, or an operator had stopped it: '
        'see inboxctl actions, and retry it if its work is missing'
      WHEN m.reason IS NULL THEN 'it has no key, so nobody knows whether its work is lost: retry it if it is'
      ELSE m.detail END;
    v_parked := "messaging".park_row(r, CASE WHEN m.reason IS DISTINCT FROM 'too_large' OR m.key IS NOT NULL THEN m.body END,
      0, 0, true, NULL, NULL);
    EXIT WHEN v_parked.outcome = 'busy';
    v_done := v_done + 1;
    IF v_parked.outcome = 'present' AND m.verdict IN ('run', 'unresolved') THEN -- It may have started the message again.
      r.state := NULL; -- as for a delivery that has not run yet
      v_parked.outcome := (
        SELECT "messaging".meet_copy(r, p) FROM "messaging".parked p
        WHERE p.id = v_parked.id AND p.state || '' IN ('failed', 'discarded') AND p.changed_at < m.at);
    END IF;
    CONTINUE WHEN (v_parked.outcome IN ('parked', 'revived', 'unresolved', 'mismatch')) IS NOT TRUE;
    SELECT * INTO r FROM "messaging".parked p WHERE p.id = v_parked.id;
    DELETE FROM "messaging".outbox o WHERE m.verdict = 'follows' AND o.parked = r.id; -- It needs no dead letter.
    PERFORM "messaging".backdate_parked(r, m.at,
      CASE WHEN r.place > g.first_place + g.places THEN g.first_place + g.places + v_done ELSE r.place END);
    INSERT INTO "messaging".parked_chunk (parked, seq, data)
    SELECT v_parked.id, i, substr(m.body, i * c_piece + 1, c_piece) FROM generate_series(0, (length(m.body) - 1) / c_piece) i
    WHERE m.reason = 'too_large' AND m.key IS NULL;
    PERFORM "messaging".doubt_parked(v_parked.id)
    WHERE m.verdict = 'unresolved' OR m.verdict = 'run' AND (g.is_settled AND g.has_all_calls) IS NOT TRUE;
    PERFORM "messaging".doubt_outcomes(ARRAY[v_parked.id]) WHERE m.has_waited AND (g.is_settled AND g.has_all_keys) IS NOT TRUE;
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
DECLARE
  -- Recovered messages have no later place.  Their times are from the clocks of the daemons, and so cannot tell them apart.
  c_last_place CONSTANT bigint := (
    SELECT g.first_place + g.places FROM "messaging".gap g WHERE g.resolved_at IS NULL ORDER BY g.id LIMIT 1);
  c            "messaging".consumer;
BEGIN
  SELECT * INTO c FROM "messaging".consumer x WHERE x.name = p_name;
  key_form := c.key_form;
  key_rule := c.key_rule;
  fingerprint_rule := c.fingerprint_rule;
  SELECT floor(extract(epoch FROM min(g.since))), ceil(extract(epoch FROM max(g.found_at))) INTO gap_s, found_s
  FROM "messaging".gap g WHERE g.resolved_at IS NULL;
  kept_s := ceil(extract(epoch FROM greatest(now() - nullif(c.keep_s, 0) * interval '1 second', c.expired_until, (
    SELECT max(a.at) FROM "messaging".action a
    WHERE a.action = 'remove' AND (a.consumer = c.id OR
      a.at < c.registered_at AND (a.detail = 'it was ' || p_name OR (a.at > to_timestamp(gap_s)) IS NOT TRUE))))));
  rekeyed_s := ceil(extract(epoch FROM greatest(c.rekeyed_at,
    CASE WHEN "messaging".former_name(c.vhost, c.queue, c.id) IS NOT NULL THEN c.registered_at END)));
  waiting := 0;
  IF "messaging".held_by_gap(p_name, true, EXISTS (
    SELECT FROM "messaging".rules r WHERE r.consumer = c.id AND r.daemons <> '{}' AND r.definition ? 'entity')) = 0 THEN
    SELECT CASE WHEN bool_or(p.next_at IS NOT NULL) THEN count(*) ELSE 0 END INTO waiting FROM "messaging".parked p
    WHERE p.consumer = c.id AND p.state = 'waiting' AND p.lane IN ('urgent', 'retry') AND
      (p.attempts = 0 OR p.attempts = 1 AND p.token = p.run_token) AND (p.place > c_last_place) IS NOT TRUE;
  END IF;
  is_ready := "messaging".kinship() = 'same' AND "messaging".why_read_only() IS NULL AND
    NOT EXISTS (SELECT FROM "messaging".original_queue);
END $$;

COMMENT ON FUNCTION messaging.recovery_facts(p_name text, OUT key_form smallint, OUT key_rule text, OUT fingerprint_rule text, OUT gap_s bigint, OUT found_s bigint, OUT kept_s bigint, OUT rekeyed_s bigint, OUT waiting bigint, OUT is_ready boolean) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.recovery_range(p_name text, OUT first_s bigint, OUT whole_s bigint, OUT has_reports boolean) RETURNS record
    LANGUAGE sql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  SELECT floor(extract(epoch FROM (SELECT max(g.resolved_at) FROM "messaging".gap g WHERE g.part_of IS NULL))),
    floor(extract(epoch FROM coalesce(
      "messaging".whole_until(), (SELECT c.registered_at FROM "messaging".consumer c WHERE c.name = p_name)))),
    (SELECT bool_or(d.incarnation = (SELECT "messaging".incarnation())) FROM "messaging".daemon d) IS NOT FALSE AND
      NOT "messaging".awaits_reports() AND NOT EXISTS (SELECT FROM "messaging".gap g WHERE NOT g.is_settled)
$$;

COMMENT ON FUNCTION messaging.recovery_range(p_name text, OUT first_s bigint, OUT whole_s bigint, OUT has_reports boolean) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.refund_rate(b messaging.due_batch) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_bitmapscan TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
BEGIN
  UPDATE "messaging".group_limit x SET free_at = x.free_at - b.spacing WHERE x.ctid = ANY (ARRAY(
    SELECT g.at FROM "messaging".parked p, LATERAL (
      SELECT l.ctid AS at FROM "messaging".group_limit l
      WHERE l.consumer = b.consumer AND l.name = p.group_name AND l.begun IS DISTINCT FROM 0 AND
        l.free_at < b.taken_at + 1.5 * b.spacing FOR UPDATE SKIP LOCKED) g
    WHERE p.id = ANY (b.parked) AND p.token = ANY (b.tokens)));
END $$;

COMMENT ON FUNCTION messaging.refund_rate(b messaging.due_batch) IS 'internal: it may change or disappear in any release';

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

CREATE FUNCTION messaging.refuse_overlap(p_consumer integer, p_replay integer) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  v_other record;
BEGIN
  SELECT r.id, count(*) AS messages INTO v_other FROM "messaging".replay r, LATERAL (
    SELECT p.replay_of FROM "messaging".parked p
    WHERE p.replay = r.id AND
      (p.state || '' = 'waiting' OR p.entity IS NOT NULL AND p.state || '' <> 'discarded') OFFSET 0) p
  WHERE r.consumer = p_consumer AND r.id <> p_replay AND
    (SELECT true FROM "messaging".replay_item i WHERE i.replay = p_replay AND i.history = p.replay_of)
  GROUP BY r.id ORDER BY r.id LIMIT 1;
  IF FOUND THEN
    RAISE EXCEPTION 'replay % still has % of these messages parked: retry or discard them first; inboxctl parked list shows them',
      v_other.id, v_other.messages USING ERRCODE = 'object_in_use';
  END IF;
END $$;

COMMENT ON FUNCTION messaging.refuse_overlap(p_consumer integer, p_replay integer) IS 'internal: it may change or disappear in any release';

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

CREATE FUNCTION messaging.refuse_statements() RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  RAISE 'a table, function or setting has changed since inboxd prepared the handler''s statements'
    USING ERRCODE = 'object_not_in_prerequisite_state', HINT = 'No action is needed: the message runs again.';
END $$;

COMMENT ON FUNCTION messaging.refuse_statements() IS 'internal: it may change or disappear in any release';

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

CREATE FUNCTION messaging.rekey_parked(r messaging.parked, p_key bytea, p_fingerprint bytea) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  r.key := p_key;
  r.fingerprint := p_fingerprint;
  r.is_unread := false;
  PERFORM "messaging".amend_parked(r);
END $$;

COMMENT ON FUNCTION messaging.rekey_parked(r messaging.parked, p_key bytea, p_fingerprint bytea) IS 'internal: it may change or disappear in any release';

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

CREATE FUNCTION messaging.release_group(p_id bigint) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  r record;
BEGIN
  SELECT x.consumer, x.rules, x.group_name INTO r FROM "messaging".parked x WHERE x.id = p_id;
  IF r.group_name IS NULL THEN
    RETURN;
  END IF;
  UPDATE "messaging".group_limit g SET free_at = clock_timestamp()
  WHERE g.consumer = r.consumer AND g.name = r.group_name AND g.begun = 0 AND g.free_at > clock_timestamp();
  IF FOUND THEN
    INSERT INTO "messaging".group_turn (at, rules, name) VALUES (clock_timestamp(), r.rules, r.group_name);
    PERFORM "messaging".remark('its group is no longer held back');
  END IF;
END $$;

COMMENT ON FUNCTION messaging.release_group(p_id bigint) IS 'internal: it may change or disappear in any release';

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
  WHERE p.replaced_by = OLD.id AND
    (c_is_out OR NEW.state NOT IN ('waiting', OLD.state) AND p.key = OLD.key AND p.replaces = 0);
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
  -- A vacuum may have given a place to another row meanwhile.  The consumer's index would read all of its entities.
  DELETE FROM "messaging".entity x WHERE x.ctid = ANY (v_entity) AND x.consumer + 0 = c.id;
  keys := (SELECT count(*) FROM "messaging".delete_keys(ARRAY[c.id], v_inbox));
  from_key := coalesce(v_keys[cardinality(v_keys)], from_key);
  from_entity := coalesce(v_entities[cardinality(v_entities)], from_entity);
  IF NOT is_done THEN
    RETURN;
  END IF;
  -- The function claim knows no pause, and may have added keys behind the steps.
  PERFORM "messaging".delete_keys(ARRAY[c.id], ARRAY(SELECT x.ctid FROM "messaging".inbox x WHERE x.consumer = c.id));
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
  PERFORM "messaging".clear_entry(x.id, p_old) FROM "messaging".consumer x WHERE x.id = v_consumer AND x.has_own_entry;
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

CREATE FUNCTION messaging.repeat_failures(p_gap integer) RETURNS void
    LANGUAGE plpgsql STRICT
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
BEGIN
  PERFORM "messaging".stop_parked(array_agg(p.id), 'failed', 'recovered',
    'it had failed before the database lost that: retry it to see why')
  FROM "messaging".gap_key k JOIN "messaging".consumer c ON c.name = k.consumer, LATERAL (
    SELECT x.id FROM "messaging".parked x
    WHERE x.consumer = c.id AND x.key = k.key AND x.state || '' = 'waiting' AND x.changed_at < k.failed_at OFFSET 0) p
  WHERE k.gap = p_gap AND k.failed_at = k.last_at AND NOT k.is_stored
  HAVING count(*) > 0;
END $$;

COMMENT ON FUNCTION messaging.repeat_failures(p_gap integer) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.replace_parked(p_ids bigint[], p_winner bigint, p_at timestamp with time zone) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  v_next bigint;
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
  WHERE w.id = p_winner AND p_ids <> '{}'
  RETURNING w.replaced_by INTO v_next;
  IF v_next IS NOT NULL THEN -- The row that runs for p_winner may sleep behind one of those that have left the order.
    v_next := "messaging".root_of(v_next);
    PERFORM "messaging".postpone_parked(ARRAY[x.id], clock_timestamp()) FROM "messaging".parked x
    WHERE x.id = v_next AND x.next_at IS NULL;
  END IF;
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
    FROM ( SELECT x.replay_of,
             x.token,
             x.rules,
             x.next_at,
             x.parked_at,
             x.body_size,
             x.last_outcome,
             x.crashes
            FROM unnest(( SELECT r.left_behind
                    FROM messaging.replay r
                   WHERE (r.id = replay_queue.p_replay))) b(history),
             LATERAL ( SELECT x_1.replay_of,
                     x_1.token,
                     x_1.rules,
                     x_1.next_at,
                     x_1.parked_at,
                     x_1.body_size,
                     x_1.last_outcome,
                     x_1.crashes
                    FROM messaging.parked x_1
                   WHERE ((x_1.replay = replay_queue.p_replay) AND (x_1.replay_of = b.history))
                  OFFSET 0) x
         UNION ALL
         ( SELECT x.replay_of,
             x.token,
             x.rules,
             x.next_at,
             x.parked_at,
             x.body_size,
             x.last_outcome,
             x.crashes
            FROM messaging.parked x
           WHERE ((x.replay = replay_queue.p_replay) AND (x.replay_of >= ( SELECT r.scan_from
                    FROM messaging.replay r
                   WHERE (r.id = replay_queue.p_replay))))
           ORDER BY x.replay_of)) p
   WHERE ((p.next_at IS NOT NULL) AND ((p.last_outcome = 'none'::text) OR (p.crashes > 0)));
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
  UPDATE "messaging".gap g SET resolved_at = clock_timestamp(), is_presumed = false WHERE g.resolved_at IS NULL;
  UPDATE "messaging".daemon d SET left_at = clock_timestamp()
  WHERE d.left_at IS NULL AND d.incarnation <> (SELECT "messaging".incarnation());
  PERFORM "messaging".record_action('resolve gap', 0,
    p_detail => CASE WHEN v_held > 0 THEN p_timeouts || ' ' || v_held || ' timeouts' END);
  RETURN NULL;
END $$;

COMMENT ON FUNCTION messaging.resolve_gaps(p_timeouts text) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.resolve_late_gap(p_gap integer) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  w "messaging".gap;
BEGIN
  SELECT x.* INTO w FROM "messaging".gap g JOIN "messaging".gap x ON x.id = g.part_of WHERE g.id = p_gap;
  IF NOT FOUND THEN
    RETURN;
  END IF;
  -- A journal has covered that gap, so a delivery that was not parked again was a mere copy, as in end_recovery.
  UPDATE "messaging".gap_key k SET is_acknowledged = false FROM "messaging".consumer c
  WHERE NOT w.has_all_keys AND k.gap = p_gap AND k.consumer = ANY (w.recovered) AND c.name = k.consumer AND k.is_stored AND (
    SELECT bool_and(p.changed_at < k.at) FROM "messaging".parked p WHERE p.consumer = c.id AND p.key = k.key);
  UPDATE "messaging".gap g SET resolved_at = clock_timestamp()
  WHERE g.id = p_gap AND g.resolved_at IS NULL AND (g.has_all_keys OR NOT w.has_all_keys) AND
    NOT EXISTS (SELECT FROM "messaging".lost_view v WHERE v.gap = p_gap) AND
    NOT EXISTS (SELECT FROM "messaging".action a WHERE a.action IN ('lost', 'doubt') AND a.at >= g.found_at) AND
    NOT EXISTS (SELECT FROM "messaging".outbox_delayed d WHERE d.held_due_at IS NOT NULL);
END $$;

COMMENT ON FUNCTION messaging.resolve_late_gap(p_gap integer) IS 'internal: it may change or disappear in any release';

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
  UPDATE "messaging".consumer SET resumed_at = clock_timestamp() WHERE name = "messaging".identity_of(p_name);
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
    PERFORM "messaging".refuse_second_replay(v_consumer, p_replay), "messaging".refuse_overlap(v_consumer, p_replay);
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
    CONTINUE WHEN v_id IS NULL OR v_id <> p_id AND NOT "messaging".lock_winner_for_retry(v_id, p_may_be_early);
    PERFORM "messaging".release_group(v_id);
    IF v_id = p_id AND r.replaced_by IS NOT NULL AND r.state = 'waiting' THEN
      NULL; -- It sleeps on, and keeps its lane, so that it does not count for parked.max.
    ELSIF "messaging".keeps_its_turn(v_id) THEN
      PERFORM "messaging".hasten_parked(v_id, p_may_be_early);
      PERFORM "messaging".remark('it waits for its turn, because another retried message of its group goes first');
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
  IF current_setting('transaction_isolation') = 'read committed' AND -- An older snapshot could miss the last marks.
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
    -- These lists are materialized, so that sessions and marks are read once, and not for each attempt.
    WITH session AS MATERIALIZED (
      SELECT a.pid, "messaging".session_since(a.backend_start, a.query_start) AS since FROM pg_stat_get_activity(NULL) a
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
    PERFORM "messaging".revise_parked(r, v_revision, v_was_unknown);
  END LOOP;
  RETURN v_revision;
END $$;

COMMENT ON FUNCTION messaging.revise_lease(p_consumer integer, p_key bytea, p_parked bigint, p_effect text) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.revise_parked(r messaging.parked, p_revision bigint, p_was_unknown boolean) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  r.revision := p_revision;
  r.was_unknown := r.was_unknown OR p_was_unknown;
  PERFORM "messaging".amend_parked(r);
END $$;

COMMENT ON FUNCTION messaging.revise_parked(r messaging.parked, p_revision bigint, p_was_unknown boolean) IS 'internal: it may change or disappear in any release';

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
    r.state := 'waiting';
    r.attempts := 0;
    r.crashes := 0;
  END IF;
  IF p_is_urgent AND "messaging".admission_of(r.admission, r.reason, num_nonnulls(r.key, r.last_attempts) > 0) = 'pending' THEN
    r.admission := 'requested';
  END IF;
  r.is_released := r.is_released OR p_is_released;
  r.next_at := clock_timestamp();
  r.lane := CASE WHEN p_is_urgent THEN 'urgent' ELSE 'retry' END;
  IF r.not_before > r.next_at AND NOT r.is_released THEN
    r.next_at := r.not_before;
    r.lane := CASE WHEN r.entity IS NULL THEN 'delayed' ELSE 'awaited' END;
    r.reason := 'not_before';
    r.detail := 'its time has not come';
    r.sqlstate := '';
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
    SELECT 'parked', p.original FROM "messaging".parked p WHERE p_kind = 'parked' AND p.id = p_id UNION ALL
    SELECT 'parked', p.id FROM "messaging".parked p
    WHERE p_kind = 'history' AND p.copy_uid = (SELECT h.uid FROM "messaging".history h WHERE h.id = p_id) OFFSET 0) m (kind, id),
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
  v_key     record;
  r         "messaging".timeline_view;
BEGIN
  RETURN QUERY SELECT * FROM unnest(v_rows);
  FOR v_key IN
    SELECT c.name AS consumer, k AS key, (SELECT x.at FROM "messaging".inbox x WHERE x.consumer = c.id AND x.key = k) AS at
    FROM "messaging".consumer c, "messaging".key_in_form(p_selection ->> 'key', c.key_form) k
    WHERE c_is_wide AND k IS NOT NULL AND s.terms IS NULL AND c.id = coalesce(s.consumer, c.id)
  LOOP
    r.at := v_key.at;
    r.consumer := v_key.consumer;
    r.key := "messaging".key_text(v_key.key);
    r.kind := 'inbox';
    r.state := 'done';
    r.search := '{}';
    r.is_match := false;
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
  IF c_is_wide AND s.terms IS NOT NULL AND NOT p_selection ?| '{outcome, build}' THEN
    v_related := v_related || ARRAY(
      SELECT f FROM unnest(v_rows) m, "messaging".damaged_copies(m, p_selection -> 'values') f LIMIT p_most_related);
  END IF;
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
  v_match record;
BEGIN
  IF p_selection ?| '{key, id, consumer, route, build, in_history}' OR s.outcome <> 'outbox' THEN
    RETURN;
  END IF;
  r.state := 'outbox';
  r.search := coalesce(p_selection -> 'values', '{}');
  r.is_match := false;
  FOR v_match IN
    WITH sources AS MATERIALIZED ( -- The sources are read once, and not for each message.
      SELECT x.name, x.source FROM "messaging".search_view x UNION
      SELECT x ->> 0, x ->> 1 FROM jsonb_array_elements(p_selection -> 'sources') x)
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
    r.at := v_match.at;
    r.kind := v_match.kind;
    r.id := v_match.id;
    r.detail := v_match.error;
    r.exchange := v_match.exchange;
    r.routing_key := v_match.routing_key;
    r.next_at := v_match.next_at;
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
      WHERE "messaging".has_value(x.source, p_selection -> 'values' ->> x.name, encode(p.routing_key, 'escape'), '{}', p.body) OR
        EXISTS (
          SELECT FROM "messaging".read_properties(p.properties) h
          WHERE h.value = convert_to(p_selection -> 'values' ->> x.name, 'UTF8') AND h.name = CASE
            WHEN x.source LIKE 'header:%' THEN substr(x.source, length('header:') + 1)
            ELSE 'inboxd-' || replace(regexp_replace(x.source, '^property:', ''), '_', '-') END)));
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
  own AS MATERIALIZED ( -- The names are computed once for each consumer, and not for each run.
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

CREATE FUNCTION messaging.separate_places(r messaging.parked) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_sort TO 'off'
    AS $$
DECLARE
  c_no_route CONSTANT bytea := '\x01'::bytea || '(no route) '::bytea; -- See key_add_preliminary.
  m          "messaging".parked;
  v_moved    record;
BEGIN
  FOR v_moved IN
    WITH shared AS MATERIALIZED ( -- The index is read once, and the join below never reaches the table.
      SELECT p.id, p.key, coalesce(p.own_place, p.place) AS arrival, p.admission FROM "messaging".parked p
      WHERE p.consumer = r.consumer AND p.entity = r.entity AND p.state NOT IN ('mismatch', 'discarded') AND p.replaced_by IS NULL AND p.place BETWEEN r.place AND r.place AND
        p.rules + 0 = r.rules AND NOT p.is_unread ORDER BY p.place),
    message AS (SELECT s.key, min(s.arrival) AS arrival, bool_or(s.admission <> 'passed') AS was_refused FROM shared s GROUP BY 1)
    SELECT s.id, g.arrival FROM message g JOIN shared s USING (key)
    WHERE EXISTS (
      SELECT FROM message e WHERE e.arrival < g.arrival AND (g.was_refused OR position(c_no_route IN e.key) <> 1))
  LOOP
    SELECT * INTO m FROM "messaging".parked x WHERE x.id = v_moved.id FOR NO KEY UPDATE;
    CONTINUE WHEN NOT FOUND;
    PERFORM "messaging".move_parked(m, v_moved.arrival);
  END LOOP;
END $$;

COMMENT ON FUNCTION messaging.separate_places(r messaging.parked) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.server_identity(OUT system bigint, OUT timeline bigint, OUT port integer, OUT database oid, OUT database_name text, OUT relation oid) RETURNS record
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  port := current_setting('port');
  database := (SELECT d.oid FROM pg_database d WHERE d.datname = current_database());
  database_name := current_database();
  relation := '"messaging".inbox'::regclass;
  BEGIN
    system := (pg_control_system()).system_identifier;
  EXCEPTION WHEN OTHERS THEN
  END;
  BEGIN
    timeline := ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::bigint;
  EXCEPTION WHEN OTHERS THEN
  END;
END $$;

COMMENT ON FUNCTION messaging.server_identity(OUT system bigint, OUT timeline bigint, OUT port integer, OUT database oid, OUT database_name text, OUT relation oid) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.session_since(p_backend_start timestamp with time zone, p_query_start timestamp with time zone) RETURNS timestamp with time zone
    LANGUAGE sql
    RETURN CASE WHEN (COALESCE(p_backend_start, pg_postmaster_start_time()) > LEAST(p_query_start, clock_timestamp())) THEN '-infinity'::timestamp with time zone ELSE COALESCE(p_backend_start, pg_postmaster_start_time()) END;

COMMENT ON FUNCTION messaging.session_since(p_backend_start timestamp with time zone, p_query_start timestamp with time zone) IS 'for inboxd''s own programs; it keeps its name and parameters';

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
  properties := "messaging".caused_properties(c_cause || jsonb_build_object('seed',
    CASE WHEN c_cause -> 'resend' ? 'inboxd-resend' AND c_cause ? 'seed' AND NOT c_cause ?| '{token, replay}'
      THEN "messaging".timeout_seed(c_cause) END), ' ' || name, properties);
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
  v_due_by   timestamptz; -- A message that is due later has had no turn in the gap.
BEGIN
  UPDATE "messaging".gap x
  SET is_settled = true, has_all_keys = x.has_all_keys AND c_have_all, has_all_calls = x.has_all_calls AND c_have_all
  WHERE x.id = p_gap RETURNING * INTO g;
  v_due_by := CASE WHEN g.has_early_run THEN 'infinity' WHEN c_have_all THEN g.until ELSE g.found_at END;
  PERFORM "messaging".doubt_parked(p.id) FROM "messaging".parked p JOIN (
    SELECT DISTINCT x.consumer, x.route, x.rules FROM "messaging".parked x) r
    ON (r.consumer, coalesce(r.route, ''), r.rules) = (p.consumer, coalesce(p.route, ''), p.rules) AND
      "messaging".outside_of(r.consumer, r.route) IS NOT NULL
  WHERE p.state IN ('waiting', 'failed') AND p.changed_at < g.found_at AND (p.replaced_by IS NULL OR p.key IS NULL) AND
    NOT (g.has_all_calls AND p.key IS NOT NULL AND (p.rules = 0 OR "messaging".is_by_inbox(p.rules))) AND
    ((p.next_at > v_due_by) IS NOT TRUE OR p.token = p.run_token);
  PERFORM "messaging".supersede_by_lost_runs(c.name) FROM "messaging".consumer c;
  PERFORM "messaging".doubt_outcomes(ARRAY(
    SELECT p.id FROM "messaging".parked p
    WHERE p.state = 'waiting' AND p.place <= g.first_place AND p.parked_at < g.found_at AND p.replaced_by IS NULL AND
      ((p.next_at > v_due_by) IS NOT TRUE OR p.token = p.run_token)
    EXCEPT
    SELECT a.parked FROM "messaging".action a WHERE a.action = 'doubt' AND a.at >= g.found_at))
  WHERE NOT g.has_all_keys;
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
      admission = "messaging".admission_of(coalesce(r.admission, x.admission), x.reason, num_nonnulls(x.key, x.last_attempts) > 0),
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

CREATE FUNCTION messaging.sign_off(p_daemon bigint) RETURNS void
    LANGUAGE sql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  UPDATE "messaging".daemon d SET left_at = clock_timestamp() WHERE d.id = p_daemon AND d.incarnation = "messaging".incarnation()
$$;

COMMENT ON FUNCTION messaging.sign_off(p_daemon bigint) IS 'internal: it may change or disappear in any release';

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

CREATE FUNCTION messaging.split_name(p_name text, p_path name[], OUT name name, OUT schemas oid[]) RETURNS record
    LANGUAGE sql STABLE STRICT
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET jit TO 'off'
    AS $$
  SELECT parts[cardinality(parts)]::name, ARRAY(
    SELECT n.oid FROM unnest(CASE cardinality(parts) WHEN 1 THEN p_path ELSE parts[1:1]::name[] END) WITH ORDINALITY s (name, i)
    JOIN pg_namespace n ON n.nspname = s.name ORDER BY s.i)
  FROM parse_ident(p_name) AS parts
$$;

COMMENT ON FUNCTION messaging.split_name(p_name text, p_path name[], OUT name name, OUT schemas oid[]) IS 'internal: it may change or disappear in any release';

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
  PERFORM "messaging".refuse_overlap(c_consumer, v_id);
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
      admission = "messaging".admission_of(x.admission, x.reason, num_nonnulls(x.key, x.last_attempts) > 0),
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
  UPDATE "messaging".replay r SET stopped_at = clock_timestamp(), scan_from = 0, left_behind = '{}'
  WHERE r.id = p_replay AND r.stopped_at IS NULL AND
    (SELECT v.remaining + v.parked FROM "messaging".replay_view v WHERE v.id = p_replay) > 0
  RETURNING r.consumer INTO v_consumer;
  IF NOT FOUND THEN
    RETURN false;
  END IF;
  PERFORM pg_advisory_xact_lock('"messaging".replay'::regclass::integer, p_replay); -- No worker is taking any now.
  WITH taken AS MATERIALIZED ( -- The rows are chosen once, so the same ones are listed and deleted.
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
    SELECT FROM pg_stat_get_activity(p.backend) a WHERE "messaging".session_since(a.backend_start, a.query_start) <= p.began_at))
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
  WHERE a.pid = ANY (p_backends) AND a.backend_start IS NOT NULL AND a.usename = session_user AND
    "messaging".session_since(a.backend_start, a.query_start) <= p_marked_at;
  PERFORM pg_stat_clear_snapshot();
  RETURN NOT EXISTS (
    SELECT FROM pg_stat_activity a
    WHERE a.pid = ANY (p_backends) AND "messaging".session_since(a.backend_start, a.query_start) <= p_marked_at);
END $$;

COMMENT ON FUNCTION messaging.stop_sessions(p messaging.in_progress, p_backends integer[], p_marked_at timestamp with time zone) IS 'for inboxd''s own programs; it keeps its name and parameters';

CREATE FUNCTION messaging.stored_fingerprint(p_consumer integer, p_key bytea, p_fingerprint bytea, p_exchange bytea, p_routing_key bytea, p_properties bytea, p_body bytea, p_except bigint) RETURNS bytea
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_bitmapscan TO 'off'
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

CREATE FUNCTION messaging.supersede_by_lost_runs(p_name text) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  c_consumer CONSTANT integer := (SELECT c.id FROM "messaging".consumer c WHERE c.name = p_name);
  g          record;
  r          record;
BEGIN
  SELECT array_agg(x.id) AS ids, bool_and(x.is_settled AND x.has_all_calls) AS knows_calls,
    bool_and(x.is_settled AND x.has_all_keys) AS knows_keys
  INTO g FROM "messaging".gap x WHERE x.resolved_at IS NULL;
  FOR r IN
    WITH newest AS MATERIALIZED (
      SELECT n.entity, n.route, max(n.place) AS place FROM "messaging".gap_key k, LATERAL (
        SELECT x.entity, x.route, x.place FROM "messaging".parked x WHERE x.consumer = c_consumer AND x.key = k.key OFFSET 0) n
      WHERE k.gap = ANY (g.ids) AND k.consumer = p_name AND
        (g.knows_calls AND k.outside IS NOT NULL OR g.knows_keys AND k.is_done)
      GROUP BY n.entity, n.route)
    SELECT o.* FROM newest n, LATERAL (
      SELECT p.id, p.consumer, p.key, p.fingerprint FROM "messaging".parked p
      WHERE p.consumer = c_consumer AND p.entity = n.entity AND p.place < n.place AND p.state NOT IN ('mismatch', 'discarded') AND p.replaced_by IS NULL AND
        p.state || '' = 'waiting' AND p.route IS NOT DISTINCT FROM n.route AND
        (p.debounce_until IS NOT NULL OR p.rules = 0 AND EXISTS (
          SELECT FROM "messaging".rules u
          WHERE u.consumer = p.consumer AND u.definition -> 'routes' -> coalesce(p.route, '#') ? 'debounce')) AND
        (SELECT true FROM "messaging".in_progress i WHERE i.consumer = p.consumer AND i.key = p.key) IS NULL AND
        (SELECT true FROM "messaging".gap_key k
          WHERE k.gap = ANY (g.ids) AND k.consumer = p_name AND k.key = p.key AND k.is_done LIMIT 1) IS NULL AND
        NOT "messaging".ran_in_gap(p_name, p.key)
      FOR UPDATE OF p) o
    ORDER BY o.id DESC
  LOOP
    PERFORM "messaging".insert_key(r.consumer, r.key, "messaging".plain_fingerprint(r.fingerprint)) WHERE r.key IS NOT NULL;
    PERFORM "messaging".stop_parked(ARRAY[r.id], 'discarded', 'superseded',
      'a newer message of its entity has run while the database has lost its commits');
  END LOOP;
END $$;

COMMENT ON FUNCTION messaging.supersede_by_lost_runs(p_name text) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.survey_from(p_floor text, p_consumer integer, p_rules integer, p_patience_ms bigint, OUT next_at timestamp with time zone, OUT other_at timestamp with time zone, OUT readmit integer, OUT need integer, OUT visited bigint) RETURNS record
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  v_survey record;
BEGIN
  visited := "messaging".visited('parked_due');
  p_floor := set_config('inboxd.floor', p_floor, true);
  v_survey := "messaging".survey_parked(p_consumer, p_rules, p_patience_ms);
  next_at := v_survey.next_at;
  other_at := v_survey.other_at;
  readmit := v_survey.readmit;
  need := v_survey.need;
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

CREATE FUNCTION messaging.take_in_turns(p_consumer integer, p_attempts_max integer, p_crashes_max integer, p_lease_ms bigint, p_body_max bigint, p_alone boolean, p_by_inbox boolean, p_rules integer, p_lanes text[], p_most integer, p_bytes bigint, p_batch bigint, p_interval interval, p_concurrency integer) RETURNS SETOF messaging.parked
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
  v_due        record;
  v_taken      integer;
  v_is_over    boolean;
  v_groups     integer := p_most;
  v_locks_left integer := 100; -- Each group keeps an advisory lock until the commit.
BEGIN
  WHILE v_locks_left > 0 LOOP
    v_turns := "messaging".begin_turns(p_consumer, p_rules, v_groups);
    IF v_turns = '{}' THEN
      RETURN;
    END IF;
    v_due := "messaging".lock_due_of_groups(
      p_consumer, v_turns, p_lanes, p_most, p_interval, p_concurrency, p_batch IS NULL, p_lease_ms);

    v_taken := "messaging".batch_size(p_consumer, p_rules, v_due.places, p_most, p_attempts_max, p_body_max, p_bytes, p_batch);
    v_is_over := v_taken IS NULL OR v_taken > 1;
    IF v_taken > 1 AND p_batch IS NULL THEN
      RETURN QUERY SELECT * FROM "messaging".take_parked(v_due.places[:v_taken], p_lease_ms);
    ELSIF v_taken > 1 THEN
      RETURN QUERY SELECT * FROM "messaging".take_batch(v_due.places[:v_taken], p_batch, p_lease_ms);
      IF p_interval > '50 ms' THEN -- A low rate is worth a refund: see refund_rate.
        UPDATE "messaging".due_batch b SET spacing = p_interval WHERE b.consumer = p_consumer AND b.id = p_batch;
      END IF;
    ELSIF v_due.places <> '{}' AND NOT v_is_over THEN
      FOR r IN SELECT * FROM "messaging".take_row(
        v_due.places[1], p_attempts_max, p_crashes_max, p_lease_ms, p_body_max, p_alone, p_by_inbox, p_rules)
      LOOP
        RETURN NEXT r;
      END LOOP;
      v_is_over := r.state IS NOT DISTINCT FROM 'waiting';
      v_taken := (v_is_over AND r.changed_at >= now())::integer; -- A row that must run alone may be returned unchanged.
    END IF;

    -- A group whose message has only been finished or postponed has had its turn, too.
    PERFORM "messaging".end_turns(p_consumer, v_turns, v_due.names, coalesce(v_taken, 0), NOT v_is_over, p_interval);
    IF v_is_over THEN
      RETURN;
    ELSIF v_due.places = '{}' THEN -- These groups have no room, so the next pass looks at more of them.
      v_groups := least(2 * v_groups, 100);
    ELSE
      v_groups := 1;
      p_most := 1;
    END IF;
    v_locks_left := v_locks_left - cardinality(v_turns);
  END LOOP;
  IF 'delayed' = ANY (p_lanes) THEN
    RETURN NEXT NULL::"messaging".parked;
  END IF;
END $$;

COMMENT ON FUNCTION messaging.take_in_turns(p_consumer integer, p_attempts_max integer, p_crashes_max integer, p_lease_ms bigint, p_body_max bigint, p_alone boolean, p_by_inbox boolean, p_rules integer, p_lanes text[], p_most integer, p_bytes bigint, p_batch bigint, p_interval interval, p_concurrency integer) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.take_lease(p_consumer integer, p_key bytea, p_fingerprint bytea, p_is_retry boolean, p_token bigint, p_lease_ms bigint, OUT outcome text, OUT wait_ms bigint, OUT effect text, OUT result bytea, OUT content_type text) RETURNS record
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  l "messaging".in_progress;
  k record;
BEGIN
  l.consumer := p_consumer;
  l.key := p_key;
  l.fingerprint := p_fingerprint;
  l.token := p_token;
  l.until := clock_timestamp() + p_lease_ms * interval '1 ms';
  k := "messaging".lease_key(l, p_is_retry, true, NULL);
  outcome := replace(k.verdict, 'free', 'taken');
  wait_ms := k.wait_ms;
  effect := k.effect;
  result := k.result;
  content_type := k.content_type;
END $$;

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
  c_passes CONSTANT integer := 100; -- Each pass keeps the advisory lock of a key until the commit.
  r        "messaging".parked;
  v_rows   tid[];
  v_size   integer;
BEGIN
  PERFORM "messaging".end_batch(p_consumer, b.id, NULL) FROM "messaging".batches_of(p_consumer) b WHERE b.until <= now();
  IF 'awaited' = ANY (p_lanes) THEN -- New messages of their entities may wait for those of a replay.
    p_lanes := p_lanes || 'replay'::text;
  END IF;
  IF p_concurrency IS NOT NULL THEN
    RETURN QUERY SELECT * FROM "messaging".take_in_turns(p_consumer, p_attempts_max, p_crashes_max, p_lease_ms, p_body_max, p_alone,
      p_by_inbox, p_rules, p_lanes, p_most, p_bytes, p_batch, p_interval, p_concurrency);
    RETURN;
  END IF;

  FOR i IN 1 .. c_passes LOOP
    v_rows := "messaging".lock_due(p_consumer, p_rules, p_lanes, p_most);
    IF v_rows = '{}' THEN
      RETURN;
    END IF;
    v_size := "messaging".batch_size(p_consumer, p_rules, v_rows, p_most, p_attempts_max, p_body_max, p_bytes, p_batch);
    IF v_size IS NULL THEN
      RETURN;
    ELSIF v_size > 1 AND p_batch IS NULL THEN
      RETURN QUERY SELECT * FROM "messaging".take_parked(v_rows[:v_size], p_lease_ms);
      RETURN;
    ELSIF v_size > 1 THEN
      RETURN QUERY SELECT * FROM "messaging".take_batch(v_rows[:v_size], p_batch, p_lease_ms);
      PERFORM set_config('synchronous_commit', 'off', true); -- Such a batch counts nothing that a crash could undo.
      RETURN;
    END IF;
    FOR r IN SELECT * FROM "messaging".take_row(
      v_rows[1], p_attempts_max, p_crashes_max, p_lease_ms, p_body_max, p_alone, p_by_inbox, p_rules)
    LOOP
      RETURN NEXT r;
    END LOOP;
    IF r.state = 'waiting' THEN -- A loop without rows leaves r NULL.
      RETURN;
    END IF;
    p_most := 1; -- That row needed no attempt, and the next one probably needs none either.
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
  PERFORM "messaging".begin_roll_call() WHERE "messaging".kinship() = 'physical';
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
      -- The value must depend on x, or the server computes one token for all rows.
      (token, run_token) = (SELECT t, t FROM (SELECT nextval('"messaging".parked_token') + 0 * x.id AS t OFFSET 0) n),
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
  v_newer     bigint; -- This row runs in place of r.  A plain message has none, and passes the loop once.
  v_has_key   boolean;
  v_committed bytea;  -- The inbox has this fingerprint for the key.
BEGIN
  SELECT * INTO STRICT r FROM "messaging".parked x WHERE x.ctid = p_row;
  v_newer := CASE WHEN r.debounce_until IS NOT NULL THEN "messaging".fold_entity(r) END;
  LOOP
    IF v_newer IS NOT NULL THEN
      p_row := "messaging".lock_winner(r, v_newer);
      IF p_row IS NULL THEN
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
      "messaging".are_comparable(x.fingerprint, r.fingerprint); -- If another rule has made it, park_row decides after the claim.
    v_newer := CASE WHEN v_committed IS NULL AND NOT r.is_unread THEN "messaging".newer_content(r.id) END;
    EXIT WHEN v_newer IS NULL OR NOT "messaging".yield_to_variant(r, v_newer);
  END LOOP;

  IF NOT "messaging".fingerprints_differ(v_committed, r.fingerprint) THEN
    RETURN QUERY SELECT * FROM "messaging".finish_duplicate(r);
    RETURN;
  ELSIF v_committed IS NULL AND r.entity IS NOT NULL AND "messaging".waits_for_order(r, p_rules, v_newer IS NULL) THEN
    RETURN;
  END IF;

  IF v_committed IS NOT NULL THEN
    PERFORM "messaging".fail_parked(r, 'mismatch', 'the key is known with other content');
  ELSIF v_newer IS NOT NULL THEN
    PERFORM "messaging".fail_parked(r, 'superseded', format('parked message %s is its newer content', v_newer));
  ELSIF r.token = r.run_token AND r.unanswered > p_crashes_max THEN
    PERFORM "messaging".fail_parked(r, 'daemon_crashed',
      format('the whole daemon ended each of the last %s times that it ran', r.unanswered + 1));
  ELSIF r.token IS DISTINCT FROM r.run_token AND (r.attempts >= p_attempts_max OR r.crashes >= p_crashes_max) THEN
    -- It had more attempts when it was parked, with another configuration.
    PERFORM "messaging".fail_parked(r, NULL, format('it has no runs left (runs %s of %s, crashes %s of %s); before: %s',
      r.attempts, p_attempts_max, r.crashes, p_crashes_max, r.detail));
  ELSIF r.body_size > p_body_max THEN
    PERFORM "messaging".fail_parked(r, 'too_large',
      format('body of %s bytes is over max_message_bytes = %s', r.body_size, p_body_max));
  ELSIF r.token = r.run_token AND r.unanswered > 0 AND NOT p_alone THEN
    RETURN NEXT r;
    RETURN;
  ELSE
    SELECT * INTO r FROM "messaging".take_parked(ARRAY[p_row], p_lease_ms);
    r.key := CASE WHEN v_has_key THEN r.key END; -- Without a key, the daemon reads the message, and calls readmit.
    r.fingerprint := "messaging".plain_fingerprint(r.fingerprint);
    RETURN NEXT r;
    RETURN;
  END IF;
  RETURN QUERY SELECT * FROM "messaging".parked x WHERE x.id = r.id; -- It has failed.
END $$;

COMMENT ON FUNCTION messaging.take_row(p_row tid, p_attempts_max integer, p_crashes_max integer, p_lease_ms bigint, p_body_max bigint, p_alone boolean, p_by_inbox boolean, p_rules integer) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.tenths_of(p_at timestamp with time zone) RETURNS integer
    LANGUAGE sql STABLE
    RETURN ((floor((date_part('epoch'::text, p_at) * (10)::double precision)))::bigint % '2147483648'::bigint);

COMMENT ON FUNCTION messaging.tenths_of(p_at timestamp with time zone) IS 'internal: it may change or disappear in any release';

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

CREATE FUNCTION messaging.time_of_original(r messaging.parked) RETURNS timestamp with time zone
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
BEGIN
  WHILE r.is_unread AND r.not_before IS NULL LOOP
    SELECT * INTO r FROM "messaging".parked x WHERE x.id = r.original;
  END LOOP;
  RETURN r.not_before;
END $$;

COMMENT ON FUNCTION messaging.time_of_original(r messaging.parked) IS 'internal: it may change or disappear in any release';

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

CREATE FUNCTION messaging.timeout_seed(p_cause jsonb) RETURNS text
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
BEGIN
  RETURN (
    SELECT concat_ws(' ', p_cause ->> 'seed',
      (SELECT count(*) FROM "messaging".action a WHERE a.key = k.key AND a.consumer = c.id AND a.action = 'forget'),
      floor(extract(epoch FROM coalesce(
        (SELECT max(p.parked_at) FROM "messaging".parked p
         WHERE p.consumer = c.id AND p.key = k.key AND p.state || '' = 'waiting'),
        now())) / nullif(c.keep_s, 0)))
    FROM "messaging".consumer c, "messaging".key_in_form(p_cause #>> '{headers, inboxd-key}', c.key_form) k (key)
    WHERE c.name = p_cause #>> '{headers, inboxd-consumer}' AND c.journal_s IS NOT NULL);
END $$;

COMMENT ON FUNCTION messaging.timeout_seed(p_cause jsonb) IS 'internal: it may change or disappear in any release';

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

CREATE FUNCTION messaging.undo_discard(r messaging.parked) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
BEGIN
  IF NOT r.is_unread AND EXISTS (
    SELECT FROM "messaging".inbox x
    WHERE x.consumer = r.consumer AND x.key = r.key AND "messaging".fingerprints_differ(x.fingerprint, r.fingerprint)) THEN
    r.state := 'mismatch';
    r.reason := 'mismatch';
    r.detail := 'the key is known with other content';
    r.sqlstate := '';
  ELSIF r.lane IN ('delayed', 'awaited') AND r.not_before > clock_timestamp() THEN
    r.state := 'waiting';
    r.next_at := r.not_before;
    r.reason := 'not_before'; -- It may have been superseded.
    r.detail := 'its time has not come';
  ELSE
    r.state := 'failed';
  END IF;
  PERFORM "messaging".settle_parked(r);
END $$;

COMMENT ON FUNCTION messaging.undo_discard(r messaging.parked) IS 'internal: it may change or disappear in any release';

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

CREATE FUNCTION messaging.unfold_variants(m messaging.parked) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
BEGIN
  PERFORM "messaging".unfold(x) FROM "messaging".parked x
  WHERE x.consumer = m.consumer AND x.key = m.key AND (x.replaces > 0 OR x.replaced_by + 0 > 0) AND
    ((x.entity, x.route) IS DISTINCT FROM (m.entity, m.route) OR "messaging".compare_versions(m.version, x.version) < 0);
END $$;

COMMENT ON FUNCTION messaging.unfold_variants(m messaging.parked) IS 'internal: it may change or disappear in any release';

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

CREATE FUNCTION messaging.unrecovered_consumers() RETURNS text
    LANGUAGE sql STABLE SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  SELECT string_agg(c.name, ', ' ORDER BY c.name) FROM "messaging".consumer c
  WHERE c.queue <> '' AND NOT EXISTS (SELECT FROM "messaging".stream s WHERE s.consumer = c.id) AND EXISTS (
    SELECT FROM "messaging".gap g
    WHERE g.resolved_at IS NULL AND NOT (g.is_settled AND g.has_all_keys) AND c.name <> ALL (g.recovered))
$$;

COMMENT ON FUNCTION messaging.unrecovered_consumers() IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.unsearchable_with(p_selection jsonb) RETURNS SETOF bigint
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
BEGIN
  RETURN QUERY SELECT p.id FROM "messaging".consumer c, LATERAL (
    SELECT x.id, x.terms, x.body FROM "messaging".parked x
    WHERE x.consumer = c.id AND x.state <> 'discarded' AND x.state <> 'waiting' UNION ALL
    SELECT x.id, x.terms, x.body FROM "messaging".parked x WHERE x.consumer = c.id AND x.state = 'discarded' OFFSET 0) p
  WHERE c.name IN (SELECT s.consumer FROM "messaging".search_view s WHERE p_selection -> 'values' ? s.name) AND
    c.name = coalesce("messaging".identity_of(p_selection ->> 'consumer'), c.name) AND
    "messaging".is_unsearchable_with(p.terms, p.body, p_selection -> 'values') ORDER BY 1;
END $$;

COMMENT ON FUNCTION messaging.unsearchable_with(p_selection jsonb) IS 'internal: it may change or disappear in any release';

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
  v_match  record;
BEGIN
  r.state := 'outbox';
  r.search := '{}';
  r.is_match := false;
  FOR v_match IN
    SELECT o.at, o.kind, o.id, o.error, o.exchange, o.routing_key, o.next_at, h.consumer, h.key, h.uid
    FROM "messaging".outbox_rows(p_most) o, LATERAL (SELECT o.properties #>> '{headers, inboxd-consumer}' AS consumer,
      o.properties #>> '{headers, inboxd-key}' AS key, o.properties #>> '{headers, inboxd-cause}' AS uid,
      string_to_array(o.properties #>> '{headers, inboxd-about}', ' ') AS about) h
    WHERE (c_hashes IS NOT NULL OR c_names <> '{}') AND (o.cause_terms @> c_hashes OR h.about && c_salted AND
      cardinality(c_hashes) = (SELECT count(*) FROM unnest(h.about) t WHERE t = ANY (c_salted)) OR c_names <> '{}' AND (
      concat_ws(' ', h.consumer, h.key, coalesce(h.uid, '-')) = ANY (c_names) OR
      concat_ws(' ', h.consumer, h.key, '*') = ANY (c_names))) AND (o.history = ANY (p_known)) IS NOT TRUE
  LOOP
    r.at := v_match.at;
    r.kind := v_match.kind;
    r.id := v_match.id;
    r.detail := v_match.error;
    r.exchange := v_match.exchange;
    r.routing_key := v_match.routing_key;
    r.next_at := v_match.next_at;
    r.cause_consumer := v_match.consumer;
    r.cause_key := v_match.key;
    r.cause_uid := v_match.uid;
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
    SELECT bool_or(CASE
      WHEN EXISTS (
        SELECT FROM pg_stat_activity a
        WHERE a.datname = current_database() AND a.application_name = left('inboxd ' || r.entry, 63)) THEN true
      ELSE "messaging".are_rules_in_use(r.id, c_patience_ms) END)
    FROM "messaging".rules r WHERE r.consumer = c.id AND array_remove(r.daemons, p_daemon) <> '{}') IS NOT TRUE END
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
    SELECT o.may_replace FROM (
      SELECT p.next_at = p.not_before AS is_delayed,
        r.debounce_until IS NOT NULL AND p.debounce_until IS NOT NULL AND p.state = 'waiting' AND
        p.route IS NOT DISTINCT FROM r.route AND (
          SELECT i.committed_at IS NOT NULL OR i.was_unknown FROM "messaging".in_progress i
          WHERE i.consumer = p.consumer AND i.key = p.key) IS NOT TRUE AND
        (SELECT true FROM "messaging".inbox i WHERE i.consumer = p.consumer AND i.key = p.key) IS NULL AS may_replace
      FROM "messaging".parked p WHERE p.consumer = r.consumer AND p.entity = r.entity AND p.state NOT IN ('mismatch', 'discarded') AND p.replaced_by IS NULL AND p.place < r.place
      ORDER BY p.place OFFSET 0) o
    WHERE (o.is_delayed AND o.may_replace) IS NOT TRUE LIMIT 2);
BEGIN
  IF c_may_replace = '{}' AND (
    SELECT true FROM "messaging".parked p WHERE p.consumer = r.consumer AND p.entity = r.entity AND p.state NOT IN ('mismatch', 'discarded') AND p.replaced_by IS NULL AND p.place < r.place
    ORDER BY p.place LIMIT 1) IS NULL THEN
    RETURN false;
  END IF;
  PERFORM "messaging".put_behind(r, CASE WHEN NOT "messaging".will_be_woken(r.consumer, r.entity, r.place) OR true = ALL (c_may_replace)
    THEN clock_timestamp() + interval '500 ms' END);
  RETURN true;
END $$;

COMMENT ON FUNCTION messaging.wait_behind(r messaging.parked) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.waits_for_order(r messaging.parked, p_rules integer, p_is_newest boolean) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_sort TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
BEGIN
  IF "messaging".unfold_from(r) THEN
    RETURN true;
  ELSIF p_is_newest AND (r.group_name IS NOT NULL OR r.debounce_until IS NOT NULL OR
    EXISTS (SELECT FROM "messaging".rules u WHERE u.id = p_rules AND NOT u.definition ? 'entity')) THEN
    RETURN "messaging".wait_behind(r);
  END IF;
  RETURN false;
END $$;

COMMENT ON FUNCTION messaging.waits_for_order(r messaging.parked, p_rules integer, p_is_newest boolean) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.wake_failed(p_consumer integer, p_rules integer, p_ms bigint) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_sort TO 'off'
    SET enable_bitmapscan TO 'off'
    AS $$
BEGIN
  PERFORM "messaging".postpone_parked(ARRAY(
    SELECT x.id FROM "messaging".parked x
    WHERE x.rules >= 0 AND x.consumer = p_consumer AND x.rules = p_rules AND x.lane = 'retry' AND x.next_at > now() AND
      x.last_outcome IN ('failed', 'none') AND x.token IS DISTINCT FROM x.run_token AND
      x.changed_at > now() - p_ms * interval '1 ms' AND
      (greatest(x.asked_until, x.not_before) > now()) IS NOT TRUE
    ORDER BY x.next_at FOR NO KEY UPDATE SKIP LOCKED), now());
END $$;

COMMENT ON FUNCTION messaging.wake_failed(p_consumer integer, p_rules integer, p_ms bigint) IS 'internal: it may change or disappear in any release';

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

CREATE FUNCTION messaging.wake_groups_of(b messaging.due_batch) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_bitmapscan TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
BEGIN
  INSERT INTO "messaging".group_turn (at, rules, name, since) SELECT now(), b.rules, g.name, min(g.since) FROM (
    SELECT p.group_name, p.next_at FROM "messaging".parked p WHERE p.id = ANY (b.parked) UNION ALL
    SELECT n, NULL FROM unnest(b.groups) n
    WHERE (SELECT true FROM "messaging".group_turn t WHERE t.name = n AND t.at >= b.taken_at LIMIT 1)) g (name, since)
  WHERE g.name IS NOT NULL GROUP BY g.name;
END $$;

COMMENT ON FUNCTION messaging.wake_groups_of(b messaging.due_batch) IS 'internal: it may change or disappear in any release';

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
  WHERE p.consumer = OLD.consumer AND p.entity = OLD.entity AND p.state NOT IN ('mismatch', 'discarded') AND p.replaced_by IS NULL AND p.place >= OLD.place AND
    (p.debounce_until IS NOT NULL AND p.next_at = p.not_before) IS NOT TRUE
  ORDER BY p.place LIMIT 1 FOR NO KEY UPDATE;
  FOR v_id IN -- Variants share a place.  BETWEEN keeps the place in ORDER BY, so that the index parked_entity is used.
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

CREATE FUNCTION messaging.was_standby() RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  RETURN pg_last_wal_receive_lsn() IS NOT NULL;
EXCEPTION WHEN insufficient_privilege OR feature_not_supported OR undefined_function THEN
  RETURN false;
END $$;

COMMENT ON FUNCTION messaging.was_standby() IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.watch_lineage(OUT refused text, OUT id bigint, OUT incarnation bigint, OUT trace bigint, OUT sessions bigint, OUT gap_since timestamp with time zone, OUT gap_until timestamp with time zone, OUT messages bigint, OUT timeouts bigint, OUT has_all_keys boolean) RETURNS record
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_sort TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  v_gaps record;
BEGIN
  refused := "messaging".why_read_only();
  id := (SELECT l.id FROM "messaging".lineage l);
  incarnation := "messaging".incarnation();
  trace := (SELECT w.tick FROM "messaging".witness w WHERE w.daemon = 0 ORDER BY w.tick DESC LIMIT 1);
  sessions := (
    SELECT count(*) FROM pg_stat_get_activity(NULL) a
    WHERE a.application_name LIKE 'inboxd %' AND a.application_name NOT IN ('inboxd janitor', 'inboxd publisher') AND
      (a.backend_xid IS NOT NULL OR a.datid = (SELECT d.oid FROM pg_database d WHERE d.datname = current_database())));
  SELECT min(g.since) AS since, max(g.until) AS until, sum(g.messages) AS messages, sum(g.timeouts) AS timeouts,
    bool_and(g.has_all_keys) AS has_all_keys
  INTO v_gaps FROM "messaging".gap g WHERE g.resolved_at IS NULL;
  gap_since := v_gaps.since;
  gap_until := v_gaps.until;
  messages := v_gaps.messages;
  timeouts := v_gaps.timeouts;
  has_all_keys := v_gaps.has_all_keys;
END $$;

COMMENT ON FUNCTION messaging.watch_lineage(OUT refused text, OUT id bigint, OUT incarnation bigint, OUT trace bigint, OUT sessions bigint, OUT gap_since timestamp with time zone, OUT gap_until timestamp with time zone, OUT messages bigint, OUT timeouts bigint, OUT has_all_keys boolean) IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.whole_until() RETURNS timestamp with time zone
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  RETURN (
    SELECT max(CASE d.incarnation WHEN (SELECT "messaging".incarnation()) THEN d.former_seen_at ELSE d.seen_at END)
    FROM "messaging".daemon d);
END $$;

COMMENT ON FUNCTION messaging.whole_until() IS 'internal: it may change or disappear in any release';

CREATE FUNCTION messaging.why_incomplete(p_is_new boolean) RETURNS text
    LANGUAGE sql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET jit TO 'off'
    AS $$
  SELECT coalesce((
    SELECT format('table %s lacks %s', t.name, f.lacks) FROM (VALUES
      ('inbox', 1, 1, 0, 0), ('parked', 2, 17, 8, 1), ('action', 1, 3, 0, 0), ('commit_mark', 1, 1, 0, 0),
      ('consumer', 2, 2, 1, 0), ('consumer_entry', 1, 1, 0, 1), ('daemon', 1, 1, 0, 0), ('due_batch', 1, 2, 0, 0),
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

CREATE FUNCTION messaging.winner_with_effect(p_id bigint) RETURNS messaging.parked
    LANGUAGE plpgsql STRICT
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
BEGIN
  RETURN (SELECT w FROM "messaging".parked w WHERE w.id = (SELECT "messaging".root_of(p_id)) AND
    (SELECT true FROM "messaging".in_progress i WHERE i.consumer = w.consumer AND i.key = w.key));
END $$;

COMMENT ON FUNCTION messaging.winner_with_effect(p_id bigint) IS 'internal: it may change or disappear in any release';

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
    PERFORM "messaging".defer_parked(r, clock_timestamp() + interval '500 ms');
    RETURN true;
  ELSIF n.state = 'failed' AND r.lane = 'urgent' AND n.changed_at < r.changed_at THEN -- parked_retry missed the newer row.
    PERFORM "messaging".revive(n.id, true);
    SELECT * INTO n FROM "messaging".parked x WHERE x.id = p_newer;
  END IF;
  IF n.entity <> r.entity THEN
    PERFORM "messaging".leave_order(r);
  END IF;
  IF n.state = 'waiting' THEN -- Only a first attempt moves forward, and not before its time or the end of its quiet.
    PERFORM "messaging".replace_parked(ARRAY[r.id], n.id, CASE WHEN n.last_outcome = 'none' AND n.run_token IS NULL THEN greatest(
      least(n.next_at, CASE WHEN n.debounce_until IS NULL THEN r.next_at ELSE r.debounce_until END),
      CASE WHEN NOT n.is_released THEN n.not_before END) END);
  ELSIF n.entity = r.entity AND n.place > r.place THEN
    PERFORM "messaging".move_parked(n, r.place);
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
    seen_at timestamp with time zone NOT NULL,
    left_at timestamp with time zone,
    asked_at timestamp with time zone,
    former_seen_at timestamp with time zone,
    is_synchronous boolean DEFAULT false NOT NULL
);

COMMENT ON TABLE messaging.daemon IS 'the daemons that have worked here, by the id in the file of their state_directory';

COMMENT ON COLUMN messaging.daemon.incarnation IS 'the last start or restore of the server after which the daemon has looked for lost commits';

COMMENT ON COLUMN messaging.daemon.tick IS 'a daemon numbers its commits by ticks; those below this one are checked';

COMMENT ON COLUMN messaging.daemon.pruned IS 'its rows in "witness" below this tick were deleted';

COMMENT ON COLUMN messaging.daemon.left_at IS 'it has signed off, or has not answered; so the database has all its commits';

COMMENT ON COLUMN messaging.daemon.asked_at IS 'another daemon wants to know whether it still runs; each record of a login answers';

COMMENT ON COLUMN messaging.daemon.former_seen_at IS 'the last seen_at before this incarnation';

COMMENT ON COLUMN messaging.daemon.is_synchronous IS 'at seen_at the server had one standby, for which the daemon waited';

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
    resolved_at timestamp with time zone,
    is_presumed boolean DEFAULT false NOT NULL,
    corrected text[] DEFAULT '{}'::text[] NOT NULL,
    recovered text[] DEFAULT '{}'::text[] NOT NULL,
    part_of integer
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

COMMENT ON COLUMN messaging.gap.is_presumed IS 'a daemon has vanished, and nobody has found a lost commit';

COMMENT ON COLUMN messaging.gap.corrected IS 'the consumers with a waiting message of which a later copy is lost';

COMMENT ON COLUMN messaging.gap.recovered IS 'the consumers whose lost messages inboxctl recover has parked, all of them';

COMMENT ON COLUMN messaging.gap.part_of IS 'the resolved gap in which all its commits were lost; a daemon has reported them late';

CREATE TABLE messaging.gap_key (
    gap integer NOT NULL,
    consumer text NOT NULL,
    key bytea NOT NULL,
    at timestamp with time zone NOT NULL,
    is_acknowledged boolean NOT NULL,
    outside text,
    is_stored boolean DEFAULT false NOT NULL,
    is_done boolean DEFAULT false NOT NULL,
    last_at timestamp with time zone,
    failed_at timestamp with time zone,
    CONSTRAINT gap_key_outside_check CHECK ((outside = ANY (ARRAY['call'::text, 'program'::text])))
)
WITH (vacuum_truncate='false', toast.vacuum_truncate='false');

COMMENT ON TABLE messaging.gap_key IS 'the keys of lost commits';

COMMENT ON COLUMN messaging.gap_key.consumer IS 'its name, because its row may be lost, too; empty for the name of a timeout that was cancelled after the gap';

COMMENT ON COLUMN messaging.gap_key.is_acknowledged IS 'a message is lost; false again if inboxctl recover has accounted for it';

COMMENT ON COLUMN messaging.gap_key.outside IS 'what has run for the key, and may have had an effect outside the database';

COMMENT ON COLUMN messaging.gap_key.is_stored IS 'a lost commit has parked a delivery, or has handled it without the inbox';

COMMENT ON COLUMN messaging.gap_key.is_done IS 'a lost commit had the inbox row of the key';

COMMENT ON COLUMN messaging.gap_key.last_at IS 'the time of the last lost commit with the key';

COMMENT ON COLUMN messaging.gap_key.failed_at IS 'the time of the last one in which its parked message has failed for good';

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
    addresses text[],
    awaited_since timestamp with time zone,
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

COMMENT ON COLUMN messaging.lineage.addresses IS 'host and port of the servers that daemons have in their configurations';

COMMENT ON COLUMN messaging.lineage.awaited_since IS 'the time of a failover, until each daemon has reported or has a gap';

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
          WHERE ((i.consumer = c.id) AND (i.key = k.key))) IS NULL) AND (NOT (k.is_stored AND (EXISTS ( SELECT
           FROM messaging.stream s
          WHERE (s.consumer = c.id))))) AND (( SELECT true
           FROM messaging.parked p
          WHERE ((p.consumer = c.id) AND (p.key = k.key) AND ((p.changed_at >= k.at) OR ((p.state = 'waiting'::text) AND (NOT k.is_stored))))
          ORDER BY p.fingerprint
         LIMIT 1) IS NULL));

COMMENT ON VIEW messaging.lost_view IS 'the acknowledged messages that the database has lost';

CREATE TABLE messaging.migration (
    version integer NOT NULL,
    name text NOT NULL,
    sha256 bytea NOT NULL,
    program text NOT NULL,
    applied_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    applied_by text DEFAULT CURRENT_USER NOT NULL,
    definitions text,
    privileges text
);

COMMENT ON TABLE messaging.migration IS 'versions of the schema that were applied, and by which program; 0: functions and views, as last created';

COMMENT ON COLUMN messaging.migration.definitions IS 'of version 0: a hash of the functions and views that migrate has left';

COMMENT ON COLUMN messaging.migration.privileges IS 'of version 0: a hash of the privileges that it has left, and of its options';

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

COMMENT ON COLUMN messaging.replay_count.backend IS 'each server process has rows of its own, so workers do not wait for each other: see record_handled';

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
           FROM ( SELECT x.state,
                    x.next_at,
                    x.last_outcome,
                    x.crashes
                   FROM unnest(r.left_behind) b(history),
                    LATERAL ( SELECT x_1.state,
                            x_1.next_at,
                            x_1.last_outcome,
                            x_1.crashes
                           FROM messaging.parked x_1
                          WHERE ((x_1.replay = r.id) AND (x_1.replay_of = b.history))
                         OFFSET 0) x
                UNION ALL
                 SELECT x.state,
                    x.next_at,
                    x.last_outcome,
                    x.crashes
                   FROM messaging.parked x
                  WHERE ((x.replay = r.id) AND (x.replay_of >= r.scan_from))) p) n;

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
1	2027-01-05 14:39:11.144049+00	recorded_site	inboxd	lost	1	\\x016f72646572732e646973636172646564	\N	discard at 2027-01-05T14:39:07.066428Z
2	2027-01-05 14:39:12.417918+00	recorded_site	ann	recover	3	\N	\N	1 messages
3	2027-01-05 14:39:12.477188+00	recorded_site	ann	recover	2	\N	\N	1 messages
4	2027-01-05 14:39:12.528135+00	recorded_site	ann	recover	1	\N	\N	3 messages
5	2027-01-05 14:39:15.016138+00	recorded_site	ann	adopt	0	\N	\N	copy
\.

COPY messaging.commit_mark (token, number, backend, at) FROM stdin;
\.

COPY messaging.consumer (id, name, cluster, places, vhost, queue, key_rule, fingerprint_rule, keep_s, dead_letter_broker, dead_letter_exchange, dead_letter_routing_key, registered_at, accepted_at, paused_at, paused_by, pause_reason, key_form, has_own_entry, rekeyed_at, routes, salt, resumed_at, journal_s, expired_until) FROM stdin;
1	orders	\N	\N	recorded_site	orders	message_id	body	604800	\N	\N	\N	2027-01-05 14:39:05.81638+00	\N	\N	\N	\N	2	t	\N	\N	ccfd1580-260d-4114-9c9a-3fb02e10f602	\N	259200	\N
2	real	\N	\N	recorded_site	real	message_id	body	604800	\N	\N	\N	2027-01-05 14:39:05.854148+00	\N	\N	\N	\N	2	t	\N	\N	ce02f5b7-e99d-4efa-bf56-d26eb0045216	\N	259200	\N
3	calls	\N	\N	recorded_site	calls	message_id	body	604800	\N	\N	\N	2027-01-05 14:39:05.85798+00	\N	\N	\N	\N	2	t	\N	\N	b2a95718-447d-451c-bae4-41fc95dfe9c0	\N	259200	\N
\.

COPY messaging.consumer_entry (consumer, entry, cluster, places, vhost, queue, dead_letter_broker, dead_letter_exchange, dead_letter_routing_key) FROM stdin;
\.

COPY messaging.daemon (id, host, incarnation, tick, pruned, seen_at, left_at, asked_at, former_seen_at, is_synchronous) FROM stdin;
\.

COPY messaging.due_batch (consumer, id, rules, taken_at, until, parked, tokens, groups, spacing) FROM stdin;
\.

COPY messaging.entity (version, consumer, entity, rule) FROM stdin;
\.

COPY messaging.gap (id, incarnation, since, until, found_at, messages, timeouts, has_all_keys, has_all_calls, has_early_run, is_settled, first_place, places, resolved_at, is_presumed, corrected, recovered, part_of) FROM stdin;
1	-6130539752111723004	2027-01-05 14:39:06.056291+00	2027-01-05 14:39:08.57814+00	2027-01-05 14:39:11.1227+00	5	1	t	t	f	t	3	5	2027-01-05 14:39:15.015111+00	f	{}	{calls,real,orders}	\N
\.

COPY messaging.gap_key (gap, consumer, key, at, is_acknowledged, outside, is_stored, is_done, last_at, failed_at) FROM stdin;
1	orders	\\x016f72646572732e706965636573	2027-01-05 14:39:06.678088+00	t	\N	f	t	2027-01-05 14:39:06.678088+00	\N
1	orders	\\x016f72646572732e6661696c6564	2027-01-05 14:39:06.759399+00	t	\N	t	f	2027-01-05 14:39:06.759399+00	\N
1	orders	\\x016f72646572732e7479706564	2027-01-05 14:39:06.632494+00	t	\N	f	t	2027-01-05 14:39:06.632494+00	\N
1	calls	\\x0163616c6c732e31	2027-01-05 14:39:06.822697+00	t	call	f	t	2027-01-05 14:39:06.822697+00	\N
1	real	\\x017265616c2e31	2027-01-05 14:39:06.976012+00	t	program	f	t	2027-01-05 14:39:06.976012+00	\N
\.

COPY messaging.group_limit (consumer, name, free_at, hold_ms, begun) FROM stdin;
\.

COPY messaging.group_turn (at, rules, name, since) FROM stdin;
\.

COPY messaging.history (id, at, finished_at, expires_at, parked_at, erased_at, replay_of, replay, consumer, rules, attempts, has_omitted, outcome, route, host, message_id, key, entity, group_name, terms, exchange, routing_key, properties, body, uid, is_withdrawn) FROM stdin;
\.

COPY messaging.history_count (step_s, consumer, at, expires_at, done, skipped, retried, sent, took) FROM stdin;
\.

COPY messaging.history_cursor (is_only, id) FROM stdin;
\.

COPY messaging.history_gap (after, ids, writers) FROM stdin;
\.

COPY messaging.in_progress (consumer, key, fingerprint, token, until, effect, result, content_type, revision, was_unknown, called_key, began_at, backend, entity_key, committed_at, is_undecided) FROM stdin;
\.

COPY messaging.inbox (at, consumer, key, fingerprint) FROM stdin;
2027-01-05 14:39:05.886105+00	1	\\x016f72646572732e6b657074	\\x230de0a590d86dea22ece399de271dcbff
2027-01-05 14:39:14.437218+00	1	\\x016f72646572732e7479706564	\\x230de0a590d86dea22ece399de271dcbff
2027-01-05 14:39:14.449126+00	1	\\x016f72646572732e706965636573	\\x230d3c3fd229e0b38c384f6be7306f2ae0
\.

COPY messaging.lineage (is_only, id, since, system, timeline, port, database, database_name, relation, swept_at, pruned, misdated, misdated_at, is_mended, drop_after, drop_asked_at, addresses, awaited_since) FROM stdin;
t	-9036662721785991231	2027-01-05 14:39:15.012739+00	7727332948884802578	1	11554	18818	recorded_site	22887	\N	0	\N	\N	t	\N	\N	\N	\N
\.

COPY messaging.migration (version, name, sha256, program, applied_at, applied_by, definitions, privileges) FROM stdin;
1	0001_tables	\\xf9086c3bc3f92f15533321b3a6810ae72ce4cd0b499c58fbea495cf4cb76a632	0.6.0	2027-01-05 14:39:04.794217+00	recorded_site	\N	\N
2	0002_entries	\\x8c672d7584998d6e1379c4d345afb9c91fc27061ef8c02209edef56314119186	0.6.0	2027-01-05 14:39:04.801507+00	recorded_site	\N	\N
3	0003_revisions	\\x6e9d0a4cb542ee2aba35bdd8dbafb48f6d26ea085b7ba5a96cc4ee8e0b9ae559	0.6.0	2027-01-05 14:39:04.803686+00	recorded_site	\N	\N
4	0004_outbox	\\xca29c1d20c50d1086b9767c31e265072b8e4f4365d2ca9b630ae57442814bd35	0.6.0	2027-01-05 14:39:04.813984+00	recorded_site	\N	\N
5	0005_routes	\\x37b29bbd416bb6b559f56d6879ced536bfef8e30a83cc46442dbc5d1cc76d7f8	0.6.0	2027-01-05 14:39:04.819974+00	recorded_site	\N	\N
6	0006_attempts	\\xe179b24554ca547b03eb00abe7d7eb7b001af171d19315c0cc72008d59e312bd	0.6.0	2027-01-05 14:39:04.825897+00	recorded_site	\N	\N
7	0007_facts	\\x9f7b01181205b25b7329ed1a25038fc0ce5a92e82f166539d3c1709ba4729136	0.6.0	2027-01-05 14:39:04.842696+00	recorded_site	\N	\N
8	0008_real_commits	\\x4f0249992ecab5430084a3c3f553bec6beebc88c012190d600ba4010034254e5	0.6.0	2027-01-05 14:39:04.850432+00	recorded_site	\N	\N
9	0009_scheduling	\\x8425cd53e18d7f997b8cdfed312561cead700ac4c44e8756df94871012353031	0.6.0	2027-01-05 14:39:04.856391+00	recorded_site	\N	\N
10	0010_timeouts	\\xa71d3b20d3d0ff629f539b074e18b743976d85be66d3bf49895ba1aa78e07fa3	0.6.0	2027-01-05 14:39:04.85789+00	recorded_site	\N	\N
11	0011_history	\\x3e110980f7df220b0c25d86163926619eb3e2ea7f442159b254114e2bebd7260	0.6.0	2027-01-05 14:39:04.866006+00	recorded_site	\N	\N
12	0012_history_counts	\\x652128fc072d95a2843cccbd6315443a5bb4c6cc3aa86772221b4e24ebf8ab1c	0.6.0	2027-01-05 14:39:04.868402+00	recorded_site	\N	\N
13	0013_lineage	\\x867998e92ecbd07f19f299e880eb494f23fc446c87273ce3fffa2e8ce44a5778	0.6.0	2027-01-05 14:39:04.874946+00	recorded_site	\N	\N
14	0014_links	\\xa01f8830ae3177317e63d732d58e411410d277c76bf4578d130280925c8711c4	0.6.0	2027-01-05 14:39:04.887172+00	recorded_site	\N	\N
15	0015_floors	\\x7c65c1d7a1b7d305bff13ac6c0c6dc7bae7cafaf84be239d15060acedb2e587b	0.6.0	2027-01-05 14:39:04.889235+00	recorded_site	\N	\N
16	0016_schedules	\\xe3aca09a8ff3b806a072ab95478dad5172c419a36eafa16d5c5c299f4324b24f	0.6.0	2027-01-05 14:39:04.890479+00	recorded_site	\N	\N
17	0017_breaker	\\xd9f868cd15c32b78b0fe6c38fc7547c103e930e95fea34b4743b219b9d9ead48	0.6.0	2027-01-05 14:39:04.890985+00	recorded_site	\N	\N
18	0018_origins	\\x16d696dcc54ac174f3f8ba5c54511a3a3e5da2cf010b8447c7a5fc11230a7eb4	0.6.0	2027-01-05 14:39:04.892505+00	recorded_site	\N	\N
19	0019_recovery	\\x2c5e3c55b03b781d981c0b7828409775b57718995446004b9db2aa03aab04201	0.6.0	2027-01-05 14:39:04.894191+00	recorded_site	\N	\N
20	0020_expiry	\\x2e1a42d33befd8e6b0a4fc10cfad6d79cf4b601bf76ffddb27298552d6b04ac2	0.6.0	2027-01-05 14:39:04.894895+00	recorded_site	\N	\N
0	functions and views	\\x0fd2ef35648e30c4c1c3ad066d770380d124fea9957245242b22c77334ff5c90	0.6.0	2027-01-05 14:39:05.029046+00	recorded_site	b98bdef2f9b0ec4f9f23df2f0bd721f1fd4c604bac3a3c9fdd12c149217ab081	1c7716d250963bd03aceaa384abdb27e9572705d2e8bc084efd3e65c044e4448 8b5cbff84b0e9222dcd9a1dc94c576ec1368fd8d27b1b4e42f81b302c6495e7c
\.

COPY messaging.order_lock (hash) FROM stdin;
\.

COPY messaging.original_queue (consumer, entry, cluster, places, vhost, queue) FROM stdin;
1	orders	\N	{recorded_node,recorded_address}	recorded_site	orders
2	real	\N	{recorded_node,recorded_address}	recorded_site	real
3	calls	\N	{recorded_node,recorded_address}	recorded_site	calls
\.

COPY messaging.outbox (id, broker, next_at, attempts, created_at, order_key, exchange, routing_key, properties, body, parked, error, is_answer, correlation_id, writer, history, cause_terms) FROM stdin;
\.

COPY messaging.outbox_delayed (id, broker, due_at, order_key, exchange, routing_key, properties, body, name, history, held_due_at, cause_terms) FROM stdin;
\.

COPY messaging.outbox_lease (broker, token, until) FROM stdin;
\.

COPY messaging.parked (id, consumer, state, reason, detail, sqlstate, attempts, crashes, losses, unanswered, next_at, token, run_token, parked_at, changed_at, key, fingerprint, queue, exchange, routing_key, redelivered, properties, body, body_size, entity, place, original, entry, revision, was_unknown, route, last_attempts, rules, not_before, is_released, is_replaced, lane, last_outcome, runs_alone, group_name, debounce_until, version, terms, replay, replay_of, original_key, uid, replaced_by, replaces, is_unread, stands_alone, asked_until, admission, own_place, copy_uid) FROM stdin;
1	1	discarded	unknown	the database has lost an operator's discard of it: repeat that		1	0	0	0	\N	1000000000019	\N	2027-01-05 14:39:05.93989+00	2027-01-05 14:39:15.013893+00	\\x016f72646572732e646973636172646564	\\x230de0a590d86dea22ece399de271dcbff	orders	\\x	\\x6f7264657273	f	\\x20800000002a046e616d6553000000106f72646572732e646973636172646564056661756c7453000000057265747279106f72646572732e646973636172646564	\\x626f64792000ff	7	\N	1	\N	\N	\N	f	\N	[{"at": "2027-01-05T14:39:05Z", "host": "recorded_host", "build": "f8edffd2700a", "error": null, "detail": "mXJrxpRA4hoGTnbgLQZC0JYIhNmAMNJoKhm76mz6Wtc", "output": null, "reason": "retry", "attempt": 1, "version": null, "backtrace": null, "statement": null}]	1	\N	f	f	retry	failed	f	\N	\N	\N	\N	\N	\N	\N	399333951549505792	\N	0	f	f	\N	passed	\N	\N
2	3	discarded	unknown	it may have run while the database has lost its commits: see inboxctl database		0	0	0	0	\N	1000000000020	\N	2027-01-05 14:39:06.82892+00	2027-01-05 14:39:15.013893+00	\\x0163616c6c732e31	\\x230de0a590d86dea22ece399de271dcbff	calls	\\x	\\x63616c6c73	f	\\x208000000011046e616d65530000000763616c6c732e310763616c6c732e31	\\x626f64792000ff	7	\N	4	\N	\N	\N	t	\N	\N	3	\N	f	f	retry	none	f	\N	\N	\N	\N	\N	\N	\N	881079856921084032	\N	0	f	f	\N	pending	\N	\N
3	2	discarded	unknown	it may have run while the database has lost its commits: see inboxctl database		0	0	0	0	\N	1000000000021	\N	2027-01-05 14:39:06.982538+00	2027-01-05 14:39:15.013893+00	\\x017265616c2e31	\\x230de0a590d86dea22ece399de271dcbff	real	\\x	\\x7265616c	f	\\x208000000010046e616d6553000000067265616c2e31067265616c2e31	\\x626f64792000ff	7	\N	5	\N	\N	\N	t	\N	\N	2	\N	f	f	retry	none	f	\N	\N	\N	\N	\N	\N	\N	1033312952167135616	\N	0	f	f	\N	pending	\N	\N
6	1	discarded	recovered	it had failed before the database lost it: retry it to see why		0	0	0	0	\N	1000000000022	\N	2027-01-05 14:39:06.766225+00	2027-01-05 14:39:15.013893+00	\\x016f72646572732e6661696c6564	\\x230de0a590d86dea22ece399de271dcbff	orders	\\x	\\x6f7264657273	f	\\x208000000028046e616d65530000000d6f72646572732e6661696c6564056661756c74530000000672656a6563740d6f72646572732e6661696c6564	\\x626f64792000ff	7	\N	8	\N	\N	\N	f	\N	\N	1	\N	f	f	retry	none	f	\N	\N	\N	\N	\N	\N	\N	7171390723429920768	\N	0	f	f	\N	pending	\N	\N
\.

COPY messaging.parked_chunk (parked, seq, data) FROM stdin;
\.

COPY messaging.replay (id, consumer, request, sends, effects, messages, unparked, spacing, skipped, started_at, next_at, stopped_at, runs_stale, fed_at, known_failures, scan_from, left_behind) FROM stdin;
\.

COPY messaging.replay_count (replay, backend, done, stale, duplicates) FROM stdin;
\.

COPY messaging.replay_item (replay, history) FROM stdin;
\.

COPY messaging.result (consumer, key, at, content_type, data) FROM stdin;
1	\\x016f72646572732e6b657074	2027-01-05 14:39:05.886105+00	text/x-name	\\x6f72646572732e6b657074
1	\\x016f72646572732e7479706564	2027-01-05 14:39:14.437218+00	text/x-name	\\x6f72646572732e7479706564
1	\\x016f72646572732e706965636573	2027-01-05 14:39:14.449126+00	text/x-name	\\x6f72646572732e706965636573
\.

COPY messaging.room (filler) FROM stdin;
\.

COPY messaging.rules (id, consumer, entry, definition, since, daemons, asked_at, traits) FROM stdin;
1	1	orders	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-05 14:39:05.831787+00	{}	\N	{"": {"keep": 0, "omits": false, "outside": "none"}}
2	2	real	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-05 14:39:05.862347+00	{}	\N	{"": {"keep": 0, "omits": false, "effect": "exec", "outside": "program"}}
3	3	calls	{"routes": {"#": {"key": "message_id", "fingerprint": "body", "has_own_key": false}}, "ignored": {}, "by_inbox": true, "max_bytes": 16777216}	2027-01-05 14:39:05.882194+00	{}	\N	{"": {"keep": 0, "omits": false, "effect": "outside", "outside": "call"}}
\.

COPY messaging.schedule (name, destination, rule, done_until) FROM stdin;
\.

COPY messaging.started (consumer, key, fingerprint, count, life, at) FROM stdin;
\.

COPY messaging.stream (consumer, queue, next_offset, mark, marked_at, start_at) FROM stdin;
\.

COPY messaging.witness (daemon, tick) FROM stdin;
\.

SELECT pg_catalog.setval('messaging.action_id_seq', 5, true);

SELECT pg_catalog.setval('messaging.consumer_id_seq', 3, true);

SELECT pg_catalog.setval('messaging.history_id', 1, false);

SELECT pg_catalog.setval('messaging.outbox_delayed_id_seq', 2, true);

SELECT pg_catalog.setval('messaging.outbox_id_seq', 1, false);

SELECT pg_catalog.setval('messaging.parked_id_seq', 6, true);

SELECT pg_catalog.setval('messaging.parked_token', 1000000000022, true);

SELECT pg_catalog.setval('messaging.replay_id_seq', 1, false);

SELECT pg_catalog.setval('messaging.rules_id_seq', 3, true);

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

CREATE INDEX action_withdrawn ON messaging.action USING btree (key) WHERE (action = ANY (ARRAY['forget'::text, 'erase'::text, 'lost'::text]));

CREATE INDEX due_batch_taken ON messaging.due_batch USING btree (((consumer + 0)), taken_at);

COMMENT ON INDEX messaging.due_batch_taken IS 'The expression keeps the planner from taking it for the primary key.';

CREATE INDEX group_turn_due ON messaging.group_turn USING btree (rules, at) WHERE (rules >= 0);

COMMENT ON INDEX messaging.group_turn_due IS 'The condition is always true.  It keeps a lookup by name from this index.';

CREATE INDEX group_turn_name ON messaging.group_turn USING btree (name, at);

CREATE INDEX history_at ON messaging.history USING btree (at);

CREATE INDEX history_count_expiry ON messaging.history_count USING btree (expires_at);

CREATE INDEX history_terms ON messaging.history USING gin (terms) WITH (gin_pending_list_limit='64');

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

CREATE INDEX parked_edited ON messaging.parked USING btree (copy_uid) WHERE (copy_uid IS NOT NULL);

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

CREATE TRIGGER consumer_retention BEFORE UPDATE OF keep_s ON messaging.consumer FOR EACH ROW WHEN (((old.keep_s <> 0) AND (old.keep_s IS DISTINCT FROM new.keep_s))) EXECUTE FUNCTION messaging.note_expiry();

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

