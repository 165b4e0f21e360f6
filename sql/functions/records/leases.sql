-- SPDX-License-Identifier: MIT
-- These functions lease keys for work that acts outside the transaction.  The transaction of the work deletes the lease.
--
-- A lease is a row of in_progress.  It covers a call, or a program with real commits, which is a call that leaves marks.

-- Takes the lease of a key for one attempt.  The caller commits before it acts.  l is the row to store: it has a backend for a
-- program.  p_repeats: see review_attempt.
--
-- verdict: free        the lease is taken; effect, result and content_type are what earlier calls have left
--          known       no lease is needed: the work is committed, or this delivery is parked already
--          busy        another transaction has locked the key, or another lease lasts, for a call wait_ms longer
--          mismatch    an effect for other content of this key may have happened
--          done, unknown, failed: the effect of the last program.  A call goes on, because it can ask for its effect.
CREATE OR REPLACE FUNCTION @schema@.lease_key(l @schema@.in_progress, p_is_retry boolean, p_by_inbox boolean, p_repeats boolean,
  OUT verdict text, OUT is_interrupted boolean, OUT committed_at text, OUT result bytea, OUT content_type text,
  OUT wait_ms bigint, OUT effect text)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  r        @schema@.in_progress;
  v_review record;
BEGIN
  IF NOT pg_try_advisory_xact_lock(@schema@.key_lock(l.consumer, l.key)) THEN
    verdict := 'busy';
    RETURN;
  ELSIF l.backend IS NOT NULL THEN
    v_review := @schema@.review_attempt(l.consumer, l.key, l.fingerprint, p_repeats, l.labels);
    verdict := v_review.verdict;
    is_interrupted := v_review.is_interrupted;
    committed_at := v_review.committed_at;
  ELSE
    SELECT * INTO r FROM @schema@.in_progress x WHERE x.consumer = l.consumer AND x.key = l.key FOR UPDATE;
    wait_ms := CASE WHEN r.until > clock_timestamp()
      THEN greatest(ceil(extract(epoch FROM r.until - clock_timestamp()) * 1000), 1) END;
    verdict := CASE WHEN wait_ms > 0 THEN 'busy'
      WHEN (@schema@.fingerprints_differ(r.fingerprint, l.fingerprint) OR @schema@.labels_differ(r.labels, l.labels)) AND
        (r.effect <> 'denied' OR r.was_unknown OR r.called_key IS NOT NULL AND NOT p_is_retry) THEN 'mismatch' ELSE 'free' END;
  END IF;
  IF p_by_inbox AND EXISTS (SELECT FROM @schema@.inbox x WHERE x.consumer = l.consumer AND x.key = l.key) OR NOT p_is_retry AND
    EXISTS (SELECT FROM @schema@.parked x WHERE x.consumer = l.consumer AND x.key = l.key AND x.fingerprint = l.fingerprint) THEN
    verdict := 'known';
    wait_ms := NULL;
  ELSIF verdict = 'free' THEN
    INSERT INTO @schema@.in_progress AS x (consumer, key, fingerprint, token, until, effect, began_at, backend, entity_key, labels)
    VALUES (l.consumer, l.key, l.fingerprint, l.token, l.until, 'none', l.began_at, l.backend, l.entity_key, l.labels)
    ON CONFLICT (consumer, key) DO UPDATE
    SET token = l.token, until = l.until, began_at = l.began_at, backend = l.backend, entity_key = l.entity_key,
        fingerprint = CASE x.effect WHEN 'denied' THEN l.fingerprint ELSE x.fingerprint END,
        labels = CASE x.effect WHEN 'denied' THEN l.labels ELSE x.labels END,
        effect = CASE x.effect WHEN 'done' THEN 'done' WHEN 'denied' THEN 'none' ELSE 'unknown' END
    RETURNING x.* INTO r;
    effect := r.effect;
    result := r.result;
    content_type := r.content_type;
  END IF;
END $$;

-- The revision of a message's idempotency key.  p_parked: its row; 0 for a delivery.
--
-- An endpoint may remember a refusal by the idempotency key, so a correction needs a new one.  That is safe only if every
-- earlier content of the key that has run was rejected, with no unknown outcome on its way.  Otherwise the message shares
-- the idempotency key of the first one that may have had an effect.
CREATE OR REPLACE FUNCTION @schema@.revision_of(p_consumer integer, p_key bytea, p_parked bigint) RETURNS bigint
LANGUAGE plpgsql STRICT SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  r          record;
  v_ids      bigint[] := '{}';
  v_original bigint;
  v_revision bigint;
BEGIN
  SELECT x.revision, x.original INTO v_revision, v_original FROM @schema@.parked x WHERE x.id = p_parked;
  IF v_revision IS NOT NULL THEN
    RETURN v_revision;
  END IF;
  -- An original may have given its key to its edited copy.
  WHILE v_original IS NOT NULL LOOP
    v_ids := v_ids || v_original;
    SELECT x.original INTO v_original FROM @schema@.parked x WHERE x.id = v_original;
  END LOOP;
  v_revision := 0;
  FOR r IN
    SELECT x.id, x.last_outcome, x.was_unknown FROM @schema@.parked x WHERE x.consumer = p_consumer AND x.key = p_key
    UNION ALL
    SELECT x.id, x.last_outcome, x.was_unknown FROM @schema@.parked x
    WHERE x.id = ANY ((SELECT v_ids)::bigint[]) AND x.key IS NULL
    ORDER BY 1
  LOOP
    EXIT WHEN p_parked <> 0 AND r.id >= p_parked;
    CONTINUE WHEN r.last_outcome = 'none' AND NOT r.was_unknown;
    IF r.last_outcome <> 'refused' OR r.was_unknown THEN
      RETURN coalesce((SELECT x.revision FROM @schema@.parked x WHERE x.id = r.id), v_revision);
    END IF;
    v_revision := r.id;
  END LOOP;
  RETURN v_revision;
END $$;

-- After lease_key, with the effect that it has returned: the revision for this attempt.  It is stored, so that it stays
-- when the earlier contents are deleted or change.  After a call without an outcome, all contents have that call's.
CREATE OR REPLACE FUNCTION @schema@.revise_lease(p_consumer integer, p_key bytea, p_parked bigint, p_effect text)
RETURNS bigint LANGUAGE plpgsql STRICT SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  v_revision    bigint;
  v_was_unknown boolean;
  r             @schema@.parked;
BEGIN
  SELECT x.revision, x.was_unknown OR p_effect = 'unknown' INTO v_revision, v_was_unknown
  FROM @schema@.in_progress x WHERE x.consumer = p_consumer AND x.key = p_key;
  IF p_effect = 'none' AND NOT v_was_unknown THEN
    v_revision := @schema@.revision_of(p_consumer, p_key, p_parked);
    IF v_revision <> 0 THEN
      UPDATE @schema@.in_progress x SET revision = v_revision WHERE x.consumer = p_consumer AND x.key = p_key;
    END IF;
  END IF;
  FOR r IN
    SELECT * FROM @schema@.parked x
    WHERE x.id = p_parked AND (x.revision IS DISTINCT FROM v_revision OR v_was_unknown AND NOT x.was_unknown) FOR NO KEY UPDATE
  LOOP
    PERFORM @schema@.revise_parked(r, v_revision, v_was_unknown);
  END LOOP;
  RETURN v_revision;
END $$;

-- Ends the lease of an attempt that did not commit, unless somebody else has taken it over.  p_effect: what the attempt
-- has found out, 'none' or 'done'; 'unknown': its call may be repeated at once; NULL: nothing, and it made no call.
--
-- A repeated call that fails says nothing of the first one.  So the row then stays, with its revision.
CREATE OR REPLACE FUNCTION @schema@.end_lease(
  p_consumer integer, p_key bytea, p_token bigint, p_effect text, p_result bytea, p_content_type text) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  DELETE FROM @schema@.in_progress x
  WHERE x.consumer = p_consumer AND x.key = p_key AND x.token = p_token AND coalesce(p_effect, x.effect) = 'none' AND
    x.effect <> 'unknown' AND NOT x.was_unknown;
  UPDATE @schema@.in_progress x
  SET until = clock_timestamp(), effect = coalesce(nullif(coalesce(p_effect, x.effect), 'none'), 'denied'),
      was_unknown = x.was_unknown OR coalesce(p_effect, x.effect) = 'none', result = coalesce(p_result, x.result),
      content_type = coalesce(p_content_type, x.content_type), backend = NULL
  WHERE x.consumer = p_consumer AND x.key = p_key AND x.token = p_token AND (x.kind = 'call' OR x.effect = 'none');
END $$;

-- Returns when the caller's session began, which only its login role may see.
CREATE OR REPLACE FUNCTION @schema@.logged_in_at() RETURNS timestamptz
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp SET role = 'none' AS $$
BEGIN
  RETURN (SELECT a.backend_start FROM pg_stat_get_activity(pg_backend_pid()) a);
END $$;

-- Does lease_key for different keys, and revise_lease for calls.  p_locks has their key_lock.  p_parked has the rows of retries,
-- and is empty for deliveries.  p_backend is NULL for calls, which share the token.  For programs it is the server process that
-- the caller was told at its login, which shows whether there is a pooler; their tokens are p_token, p_token + 1 and so on.
-- p_entity is that of an only program, for which lease_entities follows.
--
-- Most keys have had no attempt, and one statement takes their leases.  No row is returned for these: they are taken,
-- with the effect none and the revision 0.  Each other key has a row with its position n, from 1.
CREATE OR REPLACE FUNCTION @schema@.open_leases(
  p_consumer integer, p_keys bytea[], p_fingerprints bytea[], p_locks bigint[], p_parked bigint[], p_token bigint,
  p_lease_ms bigint, p_backend integer, p_entity bytea, p_by_inbox boolean, p_repeats boolean, p_labels bytea[] DEFAULT NULL)
RETURNS TABLE (verdict text, is_interrupted boolean, committed_at text, result bytea, content_type text, n bigint,
  wait_ms bigint, effect text, revision bigint)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @NO_BITMAP@ @PLAN_ONCE@ AS $$
DECLARE
  c_locked CONSTANT boolean[] := ARRAY(SELECT pg_try_advisory_xact_lock(x) FROM unnest(p_locks) x);
  c_step   CONSTANT integer := (p_backend IS NOT NULL)::integer;
  l        @schema@.in_progress;
  v_others bigint[];
  v_leased record;
BEGIN
  l.consumer := p_consumer;
  l.until := clock_timestamp() + p_lease_ms * interval '1 ms';
  IF p_backend IS NOT NULL THEN
    l.began_at := now();
    l.backend := CASE p_backend WHEN pg_backend_pid() THEN p_backend ELSE 0 END;
    l.entity_key := @schema@.entity_lease_key(p_entity);
    IF l.backend <> 0 THEN -- The idle session is a sign of life, even if the clock has been set back to before its login.
      SELECT greatest(l.began_at, @schema@.logged_in_at()) INTO l.began_at FROM set_config('idle_session_timeout', '0', false);
    END IF;
  END IF;
  WITH taken AS (
    INSERT INTO @schema@.in_progress AS x (consumer, key, fingerprint, token, until, effect, began_at, backend, entity_key, labels)
    SELECT p_consumer, t.key, t.fingerprint, p_token + c_step * (t.o - 1), l.until, 'none', l.began_at, l.backend, l.entity_key,
      nullif(t.labels, '')
    FROM unnest(p_keys, p_fingerprints, p_labels, c_locked, p_parked)
      WITH ORDINALITY t (key, fingerprint, labels, is_locked, parked, o)
    WHERE t.is_locked AND
      (SELECT true FROM @schema@.inbox i WHERE i.consumer = p_consumer AND i.key = t.key) IS NULL AND
      (SELECT true FROM @schema@.parked p WHERE p.consumer = p_consumer AND p.key = t.key AND
        (p.id = t.parked AND p.revision IS NULL AND p.original IS NULL) IS NOT TRUE LIMIT 1) IS NULL
    ON CONFLICT (consumer, key) DO NOTHING RETURNING x.key)
  SELECT ARRAY(SELECT t.o FROM unnest(p_keys) WITH ORDINALITY t (key, o) WHERE t.key NOT IN (SELECT k.key FROM taken k))
  INTO v_others;
  FOREACH n IN ARRAY v_others LOOP
    l.key := p_keys[n];
    l.fingerprint := p_fingerprints[n];
    l.labels := nullif(p_labels[n], '');
    l.token := p_token + c_step * (n - 1);
    v_leased := @schema@.lease_key(l, p_parked <> '{}', p_by_inbox, p_repeats);
    verdict := v_leased.verdict;
    is_interrupted := v_leased.is_interrupted;
    committed_at := v_leased.committed_at;
    result := v_leased.result;
    content_type := v_leased.content_type;
    wait_ms := v_leased.wait_ms;
    effect := v_leased.effect;
    revision := CASE WHEN p_backend IS NULL THEN @schema@.revise_lease(p_consumer, l.key, coalesce(p_parked[n], 0), effect) END;
    RETURN NEXT;
  END LOOP;
END $$;

-- After open_leases: leases the entities, which differ, of the keys that have p_token, for the same time.  p_locks are
-- those of claim_entities.  Returns the positions of those that it has leased, from 1.
CREATE OR REPLACE FUNCTION @schema@.lease_entities(
  p_consumer integer, p_keys bytea[], p_entities bytea[], p_locks bigint[], p_token bigint) RETURNS SETOF bigint
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
DECLARE
  v_locked boolean[] := ARRAY(SELECT pg_try_advisory_xact_lock(l) FROM unnest(p_locks) l);
BEGIN
  RETURN QUERY
  WITH wanted AS MATERIALIZED (
    SELECT @schema@.entity_lease_key(t.entity) AS name, t.key, t.o, (
      SELECT i.until FROM @schema@.in_progress i WHERE i.consumer = p_consumer AND i.key = t.key AND i.token = p_token)
    FROM unnest(p_keys, p_entities, v_locked) WITH ORDINALITY t (key, entity, is_locked, o) WHERE t.is_locked),
  taken AS (
    INSERT INTO @schema@.in_progress AS x (consumer, key, fingerprint, token, until, effect)
    SELECT p_consumer, w.name, w.key, p_token, w.until, 'none' FROM wanted w
    WHERE w.until IS NOT NULL AND (
      SELECT i.until > clock_timestamp() AND i.fingerprint <> w.key FROM @schema@.in_progress i
      WHERE i.consumer = p_consumer AND i.key = w.name) IS NOT TRUE
    ON CONFLICT (consumer, key) DO UPDATE
    SET fingerprint = excluded.fingerprint, token = excluded.token, until = excluded.until
    RETURNING x.key)
  SELECT w.o FROM wanted w WHERE w.name IN (SELECT k.key FROM taken k);
END $$;

-- With the commit of their work: deletes the leases of these keys, their marks and calls, and their leases on entities.
-- Calls name those in p_entities, which is empty without order.
CREATE OR REPLACE FUNCTION @schema@.complete_leases(p_consumer integer, p_keys bytea[], p_entities bytea[]) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @NO_BITMAP@ @PLAN_ONCE@ AS $$
DECLARE
  v_key      bytea;
  v_gone     record;
  v_tokens   bigint[];
  v_entities bytea[] := '{}';
BEGIN
  -- For `key = ANY`, the planner may read all rows of the consumer, if the table was small when it was analyzed.
  FOREACH v_key IN ARRAY p_keys LOOP
    DELETE FROM @schema@.in_progress x WHERE x.consumer = p_consumer AND x.key = v_key
    RETURNING x.kind, x.token, x.entity_key INTO v_gone;
    DELETE FROM @schema@.outside_call x WHERE x.consumer = p_consumer AND x.key = v_key;
    IF v_gone.kind <> 'call' THEN
      v_tokens := v_tokens || v_gone.token;
      v_entities := v_entities || v_gone.entity_key;
    END IF;
  END LOOP;
  IF v_tokens IS NOT NULL THEN
    DELETE FROM @schema@.commit_mark m WHERE m.token = ANY (v_tokens);
    DELETE FROM @schema@.sent_id s WHERE s.token = ANY (v_tokens);
  END IF;
  FOREACH v_key IN ARRAY array_remove(v_entities, NULL) LOOP
    DELETE FROM @schema@.in_progress x WHERE x.consumer = p_consumer AND x.key = v_key AND x.token = ANY (v_tokens);
  END LOOP;
  FOR i IN 1 .. cardinality(p_entities) LOOP
    DELETE FROM @schema@.in_progress x
    WHERE x.consumer = p_consumer AND x.key = @schema@.entity_lease_key(p_entities[i]) AND x.fingerprint = p_keys[i];
  END LOOP;
END $$;

-- "Failed" says that it is safe to run the message again.  If nobody knows whether its effect has happened, it is
-- unresolved instead, whoever stores it.  An open attempt with real commits that has left no mark has had no effect.
CREATE OR REPLACE FUNCTION @schema@.mark_unresolved() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  IF EXISTS (
    SELECT FROM @schema@.in_progress x
    WHERE x.consumer = NEW.consumer AND x.key = NEW.key AND x.backend IS NOT NULL AND
      NOT @schema@.fingerprints_differ(x.fingerprint, NEW.fingerprint) AND NOT @schema@.labels_differ(x.labels, NEW.labels)) THEN
    PERFORM @schema@.close_attempt(NEW.consumer, NEW.key, (l.attempt).token, NULL)
    FROM @schema@.lock_attempt(NEW.consumer, NEW.key) l WHERE l.is_locked AND l.backends IS NULL;
  END IF;
  IF NEW.key IS NULL AND NEW.reason = 'interrupted' AND OLD.state IS DISTINCT FROM 'failed' OR -- See keyless_runs.sql.
    OLD.state IS DISTINCT FROM 'failed' AND EXISTS (
    SELECT FROM @schema@.in_progress x
    WHERE x.consumer = NEW.consumer AND x.key = NEW.key AND x.effect IN ('none', 'unknown') AND
      NOT @schema@.fingerprints_differ(x.fingerprint, NEW.fingerprint) AND NOT @schema@.labels_differ(x.labels, NEW.labels)) THEN
    NEW.state := 'unresolved';
    NEW.was_unknown := true;
    NEW.reason := CASE WHEN NEW.reason IN ('rejected', 'retry') THEN 'unknown' ELSE NEW.reason END;
  END IF;
  RETURN NEW;
END $$;
