-- SPDX-License-Identifier: MIT
-- Functions: effects outside the transaction.  The transaction of the work deletes the row of in_progress.

-- Takes the lease of a key for one attempt.  The caller commits before it calls the outside world.
--
-- outcome: taken      the lease has p_token; effect, result and content_type are what earlier attempts have left
--          known      no lease is needed: the work is committed, or this delivery is parked already
--          busy       another transaction has locked the key, or another lease lasts for wait_ms
--          mismatch   an effect for other content of this key may have happened
CREATE OR REPLACE FUNCTION @schema@.take_lease(
  p_consumer integer, p_key bytea, p_fingerprint bytea, p_is_retry boolean, p_token bigint, p_lease_ms bigint,
  OUT outcome text, OUT wait_ms bigint, OUT effect text, OUT result bytea, OUT content_type text)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  r @schema@.in_progress;
BEGIN
  IF NOT pg_try_advisory_xact_lock(@schema@.key_lock(p_consumer, p_key)) THEN
    outcome := 'busy';
    RETURN;
  END IF;
  SELECT * INTO r FROM @schema@.in_progress x WHERE x.consumer = p_consumer AND x.key = p_key FOR UPDATE;
  IF EXISTS (SELECT FROM @schema@.inbox x WHERE x.consumer = p_consumer AND x.key = p_key) OR
    NOT p_is_retry AND EXISTS (
      SELECT FROM @schema@.parked x WHERE x.consumer = p_consumer AND x.key = p_key AND x.fingerprint = p_fingerprint)
  THEN
    outcome := 'known';
  ELSIF r.until > clock_timestamp() THEN
    outcome := 'busy';
    wait_ms := greatest(ceil(extract(epoch FROM r.until - clock_timestamp()) * 1000), 1);
  ELSIF @schema@.fingerprints_differ(r.fingerprint, p_fingerprint) AND
    (r.effect <> 'denied' OR r.called_key IS NOT NULL AND NOT p_is_retry) THEN
    outcome := 'mismatch';
  ELSE
    outcome := 'taken';
    INSERT INTO @schema@.in_progress AS x (consumer, key, fingerprint, token, until, effect)
    VALUES (p_consumer, p_key, p_fingerprint, p_token, clock_timestamp() + p_lease_ms * interval '1 ms', 'none')
    ON CONFLICT (consumer, key) DO UPDATE
    SET token = excluded.token, until = excluded.until, began_at = NULL, backend = NULL,
        fingerprint = CASE x.effect WHEN 'denied' THEN excluded.fingerprint ELSE x.fingerprint END,
        effect = CASE x.effect WHEN 'done' THEN 'done' WHEN 'denied' THEN 'none' ELSE 'unknown' END
    RETURNING x.effect, x.result, x.content_type INTO effect, result, content_type;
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

-- After take_lease, with the effect that it has returned: the revision for this attempt.  It is stored, so that it stays
-- when the earlier contents are deleted or change.  After a call without an outcome, all contents have that call's.
CREATE OR REPLACE FUNCTION @schema@.revise_lease(p_consumer integer, p_key bytea, p_parked bigint, p_effect text)
RETURNS bigint LANGUAGE plpgsql STRICT SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  v_revision    bigint;
  v_was_unknown boolean;
BEGIN
  SELECT x.revision, x.was_unknown OR p_effect = 'unknown' INTO v_revision, v_was_unknown
  FROM @schema@.in_progress x WHERE x.consumer = p_consumer AND x.key = p_key;
  IF p_effect = 'none' AND NOT v_was_unknown THEN
    v_revision := @schema@.revision_of(p_consumer, p_key, p_parked);
    IF v_revision <> 0 THEN
      UPDATE @schema@.in_progress x SET revision = v_revision WHERE x.consumer = p_consumer AND x.key = p_key;
    END IF;
  END IF;
  IF p_parked <> 0 THEN
    UPDATE @schema@.parked x SET revision = v_revision, was_unknown = x.was_unknown OR v_was_unknown
    WHERE x.id = p_parked AND (x.revision IS DISTINCT FROM v_revision OR v_was_unknown AND NOT x.was_unknown);
  END IF;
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
  WHERE x.consumer = p_consumer AND x.key = p_key AND x.token = p_token AND (x.began_at IS NULL OR x.effect = 'none');
END $$;

-- take_lease and revise_lease for different keys, which share the token.  p_locks has their key_lock.  p_parked has the
-- rows of retries, and is empty for deliveries.
--
-- Most keys have had no attempt, and one statement takes their leases.  No row is returned for these: they are taken,
-- with the effect none and the revision 0.  Each other key has a row with its position n, from 1.
CREATE OR REPLACE FUNCTION @schema@.lease_keys(
  p_consumer integer, p_keys bytea[], p_fingerprints bytea[], p_locks bigint[], p_parked bigint[], p_token bigint,
  p_lease_ms bigint)
RETURNS TABLE (outcome text, wait_ms bigint, effect text, result bytea, content_type text, revision bigint, n bigint)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @NO_BITMAP@ @PLAN_ONCE@ AS $$
DECLARE
  v_locked boolean[] := ARRAY(SELECT pg_try_advisory_xact_lock(l) FROM unnest(p_locks) l);
  v_until  timestamptz := clock_timestamp() + p_lease_ms * interval '1 ms';
  v_others bigint[];
BEGIN
  WITH taken AS (
    INSERT INTO @schema@.in_progress AS x (consumer, key, fingerprint, token, until, effect)
    SELECT p_consumer, t.key, t.fingerprint, p_token, v_until, 'none'
    FROM unnest(p_keys, p_fingerprints, v_locked, p_parked) t (key, fingerprint, is_locked, parked)
    WHERE t.is_locked AND
      (SELECT true FROM @schema@.inbox i WHERE i.consumer = p_consumer AND i.key = t.key) IS NULL AND
      (SELECT true FROM @schema@.parked p WHERE p.consumer = p_consumer AND p.key = t.key AND
        (p.id = t.parked AND p.revision IS NULL AND p.original IS NULL) IS NOT TRUE LIMIT 1) IS NULL
    ON CONFLICT (consumer, key) DO NOTHING RETURNING x.key)
  SELECT ARRAY(SELECT t.o FROM unnest(p_keys) WITH ORDINALITY t (key, o) WHERE t.key NOT IN (SELECT k.key FROM taken k))
  INTO v_others;
  FOREACH n IN ARRAY v_others LOOP
    SELECT * INTO outcome, wait_ms, effect, result, content_type
    FROM @schema@.take_lease(p_consumer, p_keys[n], p_fingerprints[n], p_parked <> '{}', p_token, p_lease_ms);
    revision := @schema@.revise_lease(p_consumer, p_keys[n], coalesce(p_parked[n], 0), effect);
    RETURN NEXT;
  END LOOP;
END $$;

-- A call without a transaction holds no lock on its entity, so it leases the entity, too.  That is a row of in_progress
-- with this key, which no message has.  Its column fingerprint has the key of the message.
CREATE OR REPLACE FUNCTION @schema@.entity_lease_key(p_entity bytea) RETURNS bytea
LANGUAGE sql IMMUTABLE STRICT SET search_path = pg_catalog, pg_temp AS $$ SELECT '\xff'::bytea || sha256(p_entity) $$;

-- After lease_keys: leases the entities, which differ, of the keys that have p_token, for the same time.  p_locks are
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

-- With the commit of their work: deletes the leases of these keys, and those that they have on these entities.
-- p_entities is empty without order.
CREATE OR REPLACE FUNCTION @schema@.complete_leases(p_consumer integer, p_keys bytea[], p_entities bytea[]) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @NO_BITMAP@ @PLAN_ONCE@ AS $$
BEGIN
  DELETE FROM @schema@.in_progress x WHERE x.consumer = p_consumer AND x.key = ANY (p_keys);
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
      NOT @schema@.fingerprints_differ(x.fingerprint, NEW.fingerprint)) THEN
    PERFORM @schema@.close_attempt(NEW.consumer, NEW.key, (l.attempt).token, NULL)
    FROM @schema@.lock_attempt(NEW.consumer, NEW.key) l WHERE l.is_locked AND l.backends IS NULL;
  END IF;
  IF OLD.state IS DISTINCT FROM 'failed' AND EXISTS (
    SELECT FROM @schema@.in_progress x
    WHERE x.consumer = NEW.consumer AND x.key = NEW.key AND x.effect IN ('none', 'unknown') AND
      NOT @schema@.fingerprints_differ(x.fingerprint, NEW.fingerprint)) THEN
    NEW.state := 'unresolved';
    NEW.was_unknown := true;
    NEW.reason := CASE WHEN NEW.reason IN ('rejected', 'retry') THEN 'unknown' ELSE NEW.reason END;
  END IF;
  RETURN NEW;
END $$;
