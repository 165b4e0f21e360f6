-- SPDX-License-Identifier: MIT
-- These functions keep the record of programs with `commit: real`.
-- tests/generated/model/real_commits.pml checks their rules.
--
-- An attempt is a lease: see leases.sql.  It is open while the row has a backend.  Each session of the program leaves a mark
-- with its first commit, which fails unless the attempt is open.  So whoever locks the row and ends the marked sessions
-- knows whether anything was committed.  A closed attempt has one of these effects:
--
-- done     the program has ended well, and only the inbox row is missing
-- unknown  the program was interrupted after a commit
-- failed   the program has failed after a commit
-- denied   the program, the configuration or an operator has asked for another attempt
--
-- A program may also acknowledge its message early.  That mark has no backend, and counts as a commit without a time.
--
-- A parked message without a key has an attempt under \xfd and its id.  That gets no marks, and only shows that it runs.
--
-- A program names its attempt by the text "consumer:token:key", with the key in hexadecimal.

-- ---- in the sessions of a program ----

-- Leaves a mark if the transaction has written, or if p_is_forced, and returns whether it has.  p_backend names another
-- session that is about to commit.  With p_may_decline, NULL says that another transaction must leave the mark.
CREATE OR REPLACE FUNCTION @schema@.mark_commit(p_attempt text, p_is_forced boolean, p_may_decline boolean, p_backend integer)
RETURNS boolean LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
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
  INSERT INTO @schema@.commit_mark (token, number, backend, at)
  SELECT x.token, pg_current_xact_id()::text::bigint, coalesce(p_backend, pg_backend_pid()), clock_timestamp()
  FROM @schema@.in_progress x
  WHERE x.consumer = split_part(p_attempt, ':', 1)::integer AND x.token = split_part(p_attempt, ':', 2)::bigint AND
    x.key = decode(split_part(p_attempt, ':', 3), 'hex') AND x.effect = 'none' AND x.backend IS NOT NULL
  FOR SHARE;
  IF FOUND OR p_may_decline THEN -- A snapshot that is older than the attempt does not show its row.
    RETURN nullif(FOUND, false);
  END IF;
  RAISE 'inboxd has given up this attempt, so it must not commit' USING ERRCODE = 'object_not_in_prerequisite_state';
END $$;

-- Leaves the same mark in the first attempt of a session, and returns NULL if it cannot.  It is planned for each call, but
-- does not load PL/pgSQL, which takes longer, and which the program could notice.
CREATE OR REPLACE FUNCTION @schema@.mark_first_commit(p_attempt text) RETURNS boolean
LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
  INSERT INTO @schema@.commit_mark (token, number, backend, at)
  SELECT x.token, pg_current_xact_id()::text::bigint, pg_backend_pid(), clock_timestamp() FROM @schema@.in_progress x
  WHERE x.consumer = split_part(p_attempt, ':', 1)::integer AND x.token = split_part(p_attempt, ':', 2)::bigint AND
    x.key = decode(split_part(p_attempt, ':', 3), 'hex') AND x.effect = 'none' AND x.backend IS NOT NULL
  FOR SHARE RETURNING true
$$;

-- Makes lastval() return this value again, or fail if it is NULL.  lastval() reads the session's copy of the sequence that
-- nextval has used last, and setval changes that copy.
CREATE OR REPLACE FUNCTION @schema@.restore_lastval(p_value bigint) RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  IF p_value IS NULL THEN
    DISCARD SEQUENCES;
  ELSE
    PERFORM nextval('@schema@.last_value'), setval('@schema@.last_value', p_value);
  END IF;
END $$;

-- Returns the properties of a program's message, with the ids of its member after_rollback in place of the derived ones.
CREATE OR REPLACE FUNCTION @schema@.with_spare_ids(p_message jsonb) RETURNS jsonb LANGUAGE sql STABLE
RETURN (p_message -> 'properties') || (p_message -> 'after_rollback') || jsonb_build_object('headers',
  coalesce(p_message #> '{properties, headers}', '{}') || coalesce(p_message #> '{after_rollback, headers}', '{}'));

-- Publishes the p_number-th message that a program has given to inboxd.  p_message is JSON in UTF-8, with the members of
-- the protocol.  It gets its spare ids if an earlier attempt has sent other content under its own.
CREATE OR REPLACE FUNCTION @schema@.publish_for_program(p_cause bytea, p_number bigint, p_message bytea, p_body bytea)
RETURNS boolean LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  c_before  CONSTANT text := current_setting('inboxd.cause', true);
  c_cause   CONSTANT jsonb := convert_from(p_cause, 'UTF8');
  c_message CONSTANT jsonb := convert_from(p_message, 'UTF8');
  v_own     jsonb := c_message -> 'properties';
  v_lastval bigint;
BEGIN
  BEGIN
    v_lastval := lastval();
  EXCEPTION WHEN object_not_in_prerequisite_state OR insufficient_privilege THEN
  END;
  IF c_message #> '{after_rollback, message_id}' IS NOT NULL AND NOT (CASE WHEN c_cause ? 'seed' THEN
    @schema@.claim_id((c_cause ->> 'token')::bigint,
      left(encode(sha256(convert_to(concat(v_own -> 'message_id'), 'UTF8')), 'hex'), 32)::uuid, v_own, p_body)
    ELSE false END)
  THEN
    v_own := @schema@.with_spare_ids(c_message);
  END IF;
  PERFORM set_config('inboxd.cause', (c_cause || jsonb_build_object('published', p_number))::text, true);
  PERFORM @schema@.publish(c_message ->> 'exchange', c_message ->> 'routing_key', p_body, v_own, NULL, c_message ->> 'order_key');
  PERFORM set_config('inboxd.cause', coalesce(c_before, ''), true), @schema@.restore_lastval(v_lastval);
  RETURN true;
END $$;

-- The same for a message whose transaction was rolled back.  A later attempt may commit it, so it must not use up an id.
-- Without a seed, none is derived.
CREATE OR REPLACE FUNCTION @schema@.publish_after_rollback(p_cause bytea, p_number bigint, p_message bytea, p_body bytea)
RETURNS boolean LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  RETURN @schema@.publish_for_program(
    convert_to((convert_from(p_cause, 'UTF8')::jsonb - 'seed')::text, 'UTF8'), p_number, p_message, p_body);
END $$;

-- ---- in the worker's session ----

-- Returns false if the attempt is not open.
CREATE OR REPLACE FUNCTION @schema@.mark_acknowledged(p_consumer integer, p_key bytea, p_token bigint) RETURNS boolean
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
BEGIN
  INSERT INTO @schema@.commit_mark (token, number, at)
  SELECT x.token, pg_current_xact_id()::text::bigint, clock_timestamp() FROM @schema@.in_progress x
  WHERE x.consumer = p_consumer AND x.key = p_key AND x.token = p_token AND x.effect = 'none' AND x.backend IS NOT NULL
  FOR SHARE;
  RETURN FOUND;
END $$;

-- ---- the end of an attempt ----

-- Returns a key's attempt, with the sessions that have left marks.  is_locked is false while one of them is committing.
CREATE OR REPLACE FUNCTION @schema@.lock_attempt(p_consumer integer, p_key bytea,
  OUT attempt @schema@.in_progress, OUT is_locked boolean, OUT backends integer[], OUT marked_at timestamptz)
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  v_marks record;
BEGIN
  SELECT * INTO attempt FROM @schema@.in_progress x WHERE x.consumer = p_consumer AND x.key = p_key FOR UPDATE SKIP LOCKED;
  is_locked := FOUND OR NOT EXISTS (SELECT FROM @schema@.in_progress x WHERE x.consumer = p_consumer AND x.key = p_key);
  SELECT array_agg(m.backend) FILTER (WHERE m.kind = 'commit') AS backends,
    max(m.at) FILTER (WHERE m.kind = 'commit') AS marked_at, max(m.at) FILTER (WHERE m.kind = 'extension') AS extended_until
  INTO v_marks FROM @schema@.commit_mark m WHERE m.token = attempt.token;
  backends := v_marks.backends;
  marked_at := v_marks.marked_at;
  attempt.until := greatest(attempt.until, v_marks.extended_until);
END $$;

-- A later session may get the pid of an attempt or of a mark, so their times are compared with the session's start.  This
-- returns that start, or -infinity if the clock has been set back since, because the session may then be of any age.
CREATE OR REPLACE FUNCTION @schema@.session_since(p_backend_start timestamptz, p_query_start timestamptz) RETURNS timestamptz
LANGUAGE sql RETURN CASE
  WHEN coalesce(p_backend_start, pg_postmaster_start_time()) > least(p_query_start, clock_timestamp()) THEN '-infinity'
  ELSE coalesce(p_backend_start, pg_postmaster_start_time()) END;

-- Returns false while the worker of an open attempt is alive.  Otherwise it ends the marked sessions, and returns whether
-- they are gone.  The sessions of a pooler also serve others, so it waits for their transactions instead.  Only the login
-- role sees when its sessions began; a session of another role counts as alive.
CREATE OR REPLACE FUNCTION @schema@.stop_sessions(p @schema@.in_progress, p_backends integer[], p_marked_at timestamptz)
RETURNS boolean LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp SET role = 'none' SET client_min_messages = error AS $$
BEGIN
  PERFORM pg_stat_clear_snapshot();
  IF p.until > clock_timestamp() AND (p.backend = 0 OR p.backend <> pg_backend_pid() AND EXISTS (
    SELECT FROM pg_stat_get_activity(p.backend) a WHERE @schema@.session_since(a.backend_start, a.query_start) <= p.began_at))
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
    @schema@.session_since(a.backend_start, a.query_start) <= p_marked_at;
  PERFORM pg_stat_clear_snapshot();
  RETURN NOT EXISTS (
    SELECT FROM pg_stat_activity a
    WHERE a.pid = ANY (p_backends) AND @schema@.session_since(a.backend_start, a.query_start) <= p_marked_at);
END $$;

-- Closes an open attempt whose sessions can commit no more, and returns whether it has committed.  If so, it gets p_effect,
-- unless an operator has decided already.  A key for which nothing was ever committed loses its row.
-- If p_effect is NULL, the effect is unknown until a second call decides.
CREATE OR REPLACE FUNCTION @schema@.close_attempt(p_consumer integer, p_key bytea, p_token bigint, p_effect text)
RETURNS boolean LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp @BY_INDEX@
AS $$
DECLARE
  r           @schema@.in_progress;
  v_at        timestamptz;
  v_is_marked boolean;
BEGIN
  SELECT * INTO r FROM @schema@.in_progress x
  WHERE x.consumer = p_consumer AND x.key = p_key AND x.token = p_token AND x.backend IS NOT NULL FOR UPDATE;
  IF NOT FOUND THEN
    UPDATE @schema@.in_progress x SET effect = p_effect, is_undecided = false
    WHERE x.consumer = p_consumer AND x.key = p_key AND x.token = p_token AND x.is_undecided AND x.effect = 'unknown' AND
      x.kind <> 'call' AND p_effect IN ('unknown', 'denied');
    RETURN false;
  END IF;
  WITH gone AS (DELETE FROM @schema@.commit_mark m WHERE m.token = p_token RETURNING m.kind, m.backend, m.at)
  SELECT min(g.at) FILTER (WHERE g.backend IS NOT NULL), count(*) > 0 INTO v_at, v_is_marked FROM gone g WHERE g.kind = 'commit';
  DELETE FROM @schema@.in_progress x WHERE x.consumer = p_consumer AND x.key = r.entity_key AND x.token = p_token;
  IF r.committed_at IS NULL AND NOT v_is_marked AND r.effect <> 'done' AND NOT r.was_unknown THEN
    DELETE FROM @schema@.in_progress x WHERE x.consumer = p_consumer AND x.key = p_key;
  ELSE
    UPDATE @schema@.in_progress x
    SET backend = NULL, until = clock_timestamp(), committed_at = coalesce(x.committed_at, v_at),
        effect = CASE WHEN x.effect <> 'none' THEN x.effect WHEN v_is_marked THEN coalesce(p_effect, 'unknown') ELSE 'denied' END,
        is_undecided = p_effect IS NULL
    WHERE x.consumer = p_consumer AND x.key = p_key;
  END IF;
  RETURN v_is_marked AND r.effect = 'none';
END $$;

-- Says what earlier attempts mean for a message, and closes one whose worker is gone.  p_repeats: `interrupted` is retry;
-- NULL leaves that to the next review.
--
-- verdict: free        the message may run
--          busy        an attempt is running, or one of its sessions can still commit
--          mismatch    work for other content of the key was committed
--          done, unknown, failed: the effect of the last attempt
-- is_interrupted: this call has found that an attempt was interrupted after a commit.
CREATE OR REPLACE FUNCTION @schema@.review_attempt(p_consumer integer, p_key bytea, p_fingerprint bytea, p_repeats boolean,
  p_labels bytea DEFAULT NULL,
  OUT verdict text, OUT is_interrupted boolean, OUT committed_at text, OUT result bytea, OUT content_type text)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  l record := @schema@.lock_attempt(p_consumer, p_key);
  r @schema@.in_progress := l.attempt;
BEGIN
  is_interrupted := false;
  IF current_setting('transaction_isolation') = 'read committed' AND -- An older snapshot could miss the last marks.
    (CASE WHEN r.backend IS NULL THEN r.is_undecided ELSE @schema@.stop_sessions(r, l.backends, l.marked_at) END) THEN
    is_interrupted := @schema@.close_attempt(p_consumer, p_key, r.token,
      CASE p_repeats WHEN true THEN 'denied' WHEN false THEN 'unknown' END);
    r := (@schema@.lock_attempt(p_consumer, p_key)).attempt;
  END IF;
  verdict := CASE
    WHEN NOT l.is_locked OR r.backend IS NOT NULL OR r.until > clock_timestamp() THEN 'busy'
    WHEN r.effect IS NULL OR r.effect = 'denied' THEN 'free'
    WHEN @schema@.fingerprints_differ(r.fingerprint, p_fingerprint) OR @schema@.labels_differ(r.labels, p_labels) THEN 'mismatch'
    WHEN r.effect = 'none' THEN 'unknown' -- An outside call has vanished.
    ELSE r.effect END;
  committed_at := to_char(r.committed_at AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"');
  result := r.result;
  content_type := r.content_type;
END $$;

-- Closes attempts whose worker is gone, and returns those that were interrupted after a commit.  p_repeating has the routes
-- with `interrupted: retry`, where '' is the consumer itself.  It applies to messages that will not run by themselves, as
-- after a crash in the last attempt: one that may run again is failed, and no longer unresolved.
--
-- A worker may lose its session while its program goes on.  So the attempt of a delivery, which the broker brings back, stays
-- open until its lease is over.  Those of taken messages stay open while a marked session of that worker exists.
CREATE OR REPLACE FUNCTION @schema@.review_parked(p_consumer integer, p_repeating bytea[])
RETURNS TABLE (key bytea, committed_at text)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @NO_BITMAP@ AS $$
DECLARE
  c_soon CONSTANT timestamptz := clock_timestamp() + interval '3 seconds'; -- A daemon counts its worker's crash first.
  r      record;
  v      record;
BEGIN
  FOR r IN
    -- These lists are materialized, so that sessions and marks are read once, and not for each attempt.
    WITH session AS MATERIALIZED (
      SELECT a.pid, @schema@.session_since(a.backend_start, a.query_start) AS since FROM pg_stat_get_activity(NULL) a
      WHERE a.pid <> pg_backend_pid()),
    lost AS MATERIALIZED (
      SELECT i.key, i.fingerprint, i.token, i.began_at, i.backend, i.until, i.kind FROM @schema@.in_progress i
      WHERE i.consumer = p_consumer AND i.kind IN ('program', 'row') AND CASE
        WHEN i.backend IS NULL THEN i.is_undecided AND i.effect = 'unknown'
        ELSE i.until <= now() OR
          i.backend <> 0 AND NOT EXISTS (SELECT FROM session s WHERE s.pid = i.backend AND s.since <= i.began_at) END),
    working AS MATERIALIZED (
      SELECT i.backend FROM lost i WHERE (
        @LOOKUP@ FROM @schema@.commit_mark m JOIN session s ON s.pid = m.backend AND s.since <= m.at
        WHERE m.token = i.token LIMIT 1))
    SELECT i.key, i.fingerprint, i.began_at, p.repeats, p.tokens FROM lost i, LATERAL (
      SELECT count(*) > 0 AS is_parked, array_agg(x.token) FILTER (WHERE @schema@.is_by_inbox(x.rules)) AS tokens,
        bool_or(x.token = ANY (x.run_token || @schema@.tokens_in_batches(p_consumer))) AS is_taken,
        bool_and(convert_to(coalesce(x.route, ''), 'UTF8') = ANY (p_repeating))
          FILTER (WHERE x.state IN ('unresolved', 'discarded')) AS repeats
      FROM @schema@.parked x WHERE x.consumer = p_consumer AND x.key = i.key) p
    WHERE p.repeats IS NOT NULL OR i.backend IS NOT NULL AND (i.until <= now() OR i.kind = 'row' OR
      p.is_parked AND (p.is_taken AND i.backend IN (SELECT w.backend FROM working w)) IS NOT TRUE)
    ORDER BY random() LIMIT 50 -- Attempts that cannot be closed yet must not hide the others.
  LOOP
    EXIT WHEN clock_timestamp() > c_soon - interval '2 seconds';
    CONTINUE WHEN NOT pg_try_advisory_xact_lock(@schema@.key_lock(p_consumer, r.key));
    v := @schema@.review_attempt(p_consumer, r.key, r.fingerprint, r.repeats);
    CONTINUE WHEN v.verdict = 'busy';
    -- The message that the worker had taken, singly or in a batch, need not wait for the end of that lease either.
    PERFORM @schema@.postpone_parked(ARRAY(
      SELECT p.id FROM @schema@.parked p
      WHERE p.consumer = p_consumer AND p.key = r.key AND p.token = ANY (r.tokens) AND p.token = p.run_token AND
        p.changed_at <= r.began_at AND p.next_at > c_soon FOR UPDATE SKIP LOCKED), c_soon);
    UPDATE @schema@.due_batch x SET until = c_soon WHERE x.consumer = p_consumer AND x.id = ANY (ARRAY(
      SELECT b.id FROM @schema@.due_batch b
      WHERE b.consumer = p_consumer AND b.tokens && r.tokens AND b.taken_at <= r.began_at AND b.until > c_soon
      FOR UPDATE SKIP LOCKED));
    PERFORM @schema@.stop_parked(array_agg(x.id), 'failed') FROM @schema@.parked x
    WHERE v.verdict = 'free' AND x.consumer = p_consumer AND x.key = r.key AND x.state @UNINDEXED@ = 'unresolved';
    RETURN QUERY SELECT r.key, v.committed_at WHERE v.is_interrupted;
  END LOOP;
END $$;

-- Ends the caller's own attempt, which is not done.  review_attempt follows, in a new transaction.
--
-- p_how: again        the program has asked for a retry, or has not run
--        failed       it has failed without asking
--        rejected     the same, and the commits of earlier attempts must not be repeated either
--        interrupted  it was killed, or one of its statements may still be running
CREATE OR REPLACE FUNCTION @schema@.end_attempt(p_consumer integer, p_key bytea, p_token bigint, p_how text) RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
BEGIN
  IF p_how = 'interrupted' THEN
    DELETE FROM @schema@.commit_mark m WHERE m.token = p_token AND m.kind = 'extension';
  ELSE
    PERFORM @schema@.close_attempt(p_consumer, p_key, p_token, CASE p_how WHEN 'again' THEN 'denied' ELSE 'failed' END);
  END IF;
  UPDATE @schema@.in_progress x
  SET until = clock_timestamp(),
      effect = CASE WHEN p_how = 'rejected' AND x.effect = 'denied' AND x.committed_at IS NOT NULL THEN 'failed' ELSE x.effect END
  WHERE x.consumer = p_consumer AND x.key = p_key AND x.token = p_token;
END $$;

-- For a claim: returns review_attempt for each locked key that has an attempt, with its position n.  A key is also busy if
-- another one has leased its entity.  p_has_real_commits: an outside call that has left a row counts, too.  One
-- with an unknown effect always does, because only a handler without calls asks, and that cannot reconcile it.
CREATE OR REPLACE FUNCTION @schema@.review_attempts(
  p_consumer integer, p_keys bytea[], p_fingerprints bytea[], p_entities bytea[], p_repeats boolean, p_has_real_commits boolean,
  p_labels bytea[] DEFAULT NULL)
RETURNS TABLE (verdict text, is_interrupted boolean, committed_at text, result bytea, content_type text, n bigint)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @NO_BITMAP@ @PLAN_ONCE@ AS $$
BEGIN
  FOR i IN 1 .. cardinality(p_keys) LOOP
    IF EXISTS (
      SELECT FROM @schema@.in_progress x
      WHERE x.consumer = p_consumer AND x.key = @schema@.entity_lease_key(p_entities[i]) AND x.fingerprint <> p_keys[i] AND
        x.until > clock_timestamp()) THEN
      RETURN QUERY SELECT 'busy', false, NULL, NULL::bytea, NULL, i::bigint;
    ELSIF EXISTS (
      SELECT FROM @schema@.in_progress x
      WHERE x.consumer = p_consumer AND x.key = p_keys[i] AND
        (p_has_real_commits OR x.kind <> 'call' OR x.effect IN ('none', 'unknown'))) AND
      pg_try_advisory_xact_lock(@schema@.key_lock(p_consumer, p_keys[i])) THEN
      RETURN QUERY SELECT *, i::bigint
      FROM @schema@.review_attempt(p_consumer, p_keys[i], p_fingerprints[i], p_repeats, p_labels[i]);
    END IF;
  END LOOP;
END $$;

REVOKE ALL ON FUNCTION
  @schema@.mark_commit, @schema@.lock_attempt, @schema@.close_attempt, @schema@.end_attempt, @schema@.mark_first_commit,
  @schema@.restore_lastval FROM PUBLIC;
