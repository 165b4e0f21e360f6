-- SPDX-License-Identifier: MIT
-- These functions let a message sleep until what it needs is there: a success of its entity, or a call of wake with its name.
--
-- wake only reads parked_wait and inserts into wakeup, so it waits for nobody.  It misses a message whose parking is not yet
-- committed.  So a message that has begun to wait runs once more, and again after each transaction that had called wake by then.
-- Later calls find its row, which stays while the message runs again.

-- Names may quote a message, and have any length.  This is the hash of hash partitions; a collision only costs a needless run.
CREATE OR REPLACE FUNCTION @schema@.hash_of_name(p_name text) RETURNS bytea
LANGUAGE sql IMMUTABLE RETURN int8send(hashtextextended(p_name COLLATE "C", 0));

-- Lets the messages that wait for a name run again after the commit of the caller's transaction.
--
-- Its lock shows the transaction to pass_wakeups, and is the same for all its calls.  Above READ COMMITTED, the snapshot would
-- not show a message that was parked after it, and the read could make the transaction fail.
CREATE OR REPLACE FUNCTION @schema@.wake(name text) RETURNS void
LANGUAGE plpgsql STRICT SECURITY DEFINER SET search_path = pg_catalog, pg_temp @BY_INDEX@ @NO_BITMAP@ @PLAN_ONCE@ AS $$
DECLARE
  c_hash    CONSTANT bytea := @schema@.hash_of_name(name);
  v_ignored boolean; -- An assignment costs less than PERFORM.
BEGIN
  IF current_setting('transaction_read_only') = 'on' THEN
    RETURN;
  ELSIF current_setting('transaction_isolation') = 'read committed' THEN
    v_ignored := pg_try_advisory_xact_lock_shared('@schema@.wakeup'::regclass::integer,
      ((date_part('epoch', now()) * 1e6)::bigint % 2147483647 + 1)::integer);
    IF NOT EXISTS (SELECT FROM @schema@.parked_wait w WHERE w.name = c_hash) THEN
      RETURN;
    END IF;
  END IF;
  INSERT INTO @schema@.wakeup (after, name) VALUES (-3, c_hash);
END $$;

-- Returns whether the message r has missed no wake, because the oldest sleeper of its entity waits for the same, and has slept
-- since p_since.  That one stays locked, so whatever rouses it will see r, too.  Otherwise each new waiting message would
-- make all those of its entity run once more.
CREATE OR REPLACE FUNCTION @schema@.joins_sleeper(r @schema@.parked, p_name bytea, p_since timestamptz) RETURNS boolean
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ @PLAN_ONCE@ AS $$
DECLARE
  c_id CONSTANT bigint := (
    SELECT x.id FROM @schema@.parked x WHERE x.consumer = r.consumer AND x.entity = r.entity AND x.is_asleep ORDER BY x.place LIMIT 1);
BEGIN
  RETURN (c_id <> r.id AND
    (SELECT x.is_asleep AND x.changed_at < p_since FROM @schema@.parked x WHERE x.id = c_id FOR NO KEY UPDATE SKIP LOCKED) AND
    (p_name IS NULL OR p_name = (SELECT w.name FROM @schema@.parked_wait w WHERE w.consumer = r.consumer AND w.parked = c_id))) IS TRUE;
END $$;

-- Notes what a message waits for, behind park_row and in its transaction.  p_outcome is its answer.  p_name may be NULL.
-- Its attempt has begun p_took_ms ago, or later.
--
-- The timer of one message rouses all of its entity.  So behind many others, a message sleeps for p_longest_ms at once.
CREATE OR REPLACE FUNCTION @schema@.note_wait(p_parked bigint, p_outcome text, p_name text, p_took_ms bigint, p_longest_ms bigint)
RETURNS void LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ @PLAN_ONCE@ AS $$
DECLARE
  c_many   CONSTANT integer := 100;
  c_name   CONSTANT bytea := @schema@.hash_of_name(p_name);
  r        @schema@.parked;
  v_is_new boolean;
BEGIN
  SELECT * INTO r FROM @schema@.parked x WHERE x.id = p_parked AND p_outcome = 'parked';
  IF NOT FOUND THEN
    RETURN;
  ELSIF p_name IS NULL THEN
    DELETE FROM @schema@.parked_wait w WHERE w.consumer = r.consumer AND w.parked = p_parked;
    v_is_new := r.entity IS NOT NULL AND r.waits_since = now(); -- Its entity may just have had a success.
  ELSE
    INSERT INTO @schema@.parked_wait AS w VALUES (r.consumer, p_parked, c_name)
    ON CONFLICT (consumer, parked) DO UPDATE SET name = excluded.name WHERE w.name <> excluded.name;
    v_is_new := FOUND;
  END IF;
  IF v_is_new THEN
    INSERT INTO @schema@.wakeup (after, parked) SELECT CASE WHEN p_name IS NULL THEN 0 ELSE -2 END, p_parked
    WHERE NOT @schema@.joins_sleeper(r, c_name, now() - p_took_ms * interval '1 ms');
  END IF;
  PERFORM @schema@.postpone_parked(ARRAY[p_parked], least(clock_timestamp() + p_longest_ms * interval '1 ms', r.not_after))
  WHERE r.is_asleep AND (
    @LOOKUP@ FROM @schema@.parked x WHERE x.consumer = r.consumer AND x.entity = r.entity AND x.is_asleep AND x.place < r.place
    ORDER BY x.place OFFSET c_many - 1 LIMIT 1);
END $$;

-- Forgets the name of a message that waits no longer.
CREATE OR REPLACE FUNCTION @schema@.end_wait() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
BEGIN
  IF TG_OP = 'DELETE' OR NEW.state <> 'waiting' OR NEW.waits_since IS NULL THEN
    DELETE FROM @schema@.parked_wait w WHERE w.consumer = OLD.consumer AND w.parked = OLD.id;
  END IF;
  RETURN NULL;
END $$;

-- Rouses the sleeping message p_id, together with all others of its entity, so that none passes an older one.  Returns false,
-- and changes nothing, if one of them is locked.
CREATE OR REPLACE FUNCTION @schema@.rouse(p_id bigint, p_consumer integer, p_entity bytea) RETURNS boolean
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ @PLAN_ONCE@ AS $$
DECLARE
  c_is_free CONSTANT boolean := p_entity IS NULL OR ( -- This comes first: see joins_sleeper.
    @LOOKUP@ FROM @schema@.parked x WHERE x.id = (
      SELECT o.id FROM @schema@.parked o WHERE o.consumer = p_consumer AND o.entity = p_entity AND o.is_asleep ORDER BY o.place LIMIT 1)
    FOR NO KEY UPDATE SKIP LOCKED);
  c_ids     CONSTANT bigint[] := CASE WHEN p_entity IS NULL THEN ARRAY[p_id] ELSE ARRAY(
    SELECT x.id FROM @schema@.parked x WHERE x.consumer = p_consumer AND x.entity = p_entity AND x.is_asleep ORDER BY x.place) END;
BEGIN
  IF c_is_free IS NOT TRUE OR EXISTS (
    SELECT FROM unnest(c_ids) t (id)
    WHERE (@LOOKUP@ FROM @schema@.parked x WHERE x.id = t.id AND x.is_asleep FOR NO KEY UPDATE SKIP LOCKED) IS NULL) THEN
    RETURN false;
  END IF;
  PERFORM @schema@.rouse_parked(c_ids);
  RETURN true;
END $$;

-- Rouses the sleeping messages of entities, with the commit of their success.  Like wake_next, it waits for their locks.
CREATE OR REPLACE FUNCTION @schema@.rouse_entities(p_consumer integer, p_entities bytea[]) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ @PLAN_ONCE@ AS $$
BEGIN
  PERFORM @schema@.rouse_parked(ARRAY(
    SELECT x.id FROM @schema@.parked x WHERE x.consumer = p_consumer AND x.entity = t.entity AND x.is_asleep
    ORDER BY x.place FOR NO KEY UPDATE))
  FROM unnest(p_entities) t (entity);
END $$;

-- For a claim of the parked rows p_own.  If another message of their entity is taken, it may have answered "wait" a moment
-- ago.  So it is roused when it sleeps, if the caller commits.
CREATE OR REPLACE FUNCTION @schema@.rouse_taken(p_consumer integer, p_entities bytea[], p_own bigint[]) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ @PLAN_ONCE@ AS $$
BEGIN
  INSERT INTO @schema@.wakeup (after, parked)
  SELECT 0, n.id FROM unnest(p_entities) t (entity), LATERAL (
    SELECT p.id, p.token = p.run_token AND p.waits_since IS NOT NULL AS may_wait FROM @schema@.parked p
    WHERE p.consumer = p_consumer AND p.entity = t.entity AND @IS_IN_ORDER@ AND p.id <> ALL (p_own) ORDER BY p.place LIMIT 1) n
  WHERE n.may_wait;
END $$;

-- Returns the open transactions that have called wake.
CREATE OR REPLACE FUNCTION @schema@.callers_of_wake() RETURNS integer[]
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  RETURN ARRAY(
    SELECT DISTINCT l.objid::integer FROM pg_locks l
    WHERE l.locktype = 'advisory' AND l.classid = '@schema@.wakeup'::regclass AND l.objsubid = 2 AND l.objid <> 0 AND
      l.database = (SELECT d.oid FROM pg_database d WHERE d.datname = current_database()));
END $$;

-- Makes the rows of wakeup effective whose time has come, and copies the new ones for the present callers of wake.
CREATE OR REPLACE FUNCTION @schema@.advance_wakeups(p_most integer) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ @NO_BITMAP@ @PLAN_ONCE@ AS $$
DECLARE
  c_new   CONSTANT tid[] := ARRAY(SELECT w.ctid FROM @schema@.wakeup w WHERE w.after = -2 LIMIT p_most);
  v_after integer := (SELECT w.after FROM @schema@.wakeup w WHERE w.after > 0 ORDER BY 1 LIMIT 1);
  c_open  CONSTANT integer[] := CASE WHEN c_new <> '{}' OR v_after IS NOT NULL THEN @schema@.callers_of_wake() END;
BEGIN
  UPDATE @schema@.wakeup w SET after = 0 WHERE w.after = -1;
  WHILE v_after IS NOT NULL LOOP
    UPDATE @schema@.wakeup w SET after = 0 WHERE w.after = v_after AND v_after <> ALL (c_open);
    v_after := (SELECT w.after FROM @schema@.wakeup w WHERE w.after > v_after ORDER BY 1 LIMIT 1);
  END LOOP;
  WITH gone AS (DELETE FROM @schema@.wakeup w WHERE w.ctid = ANY (c_new) RETURNING w.parked)
  INSERT INTO @schema@.wakeup (after, parked) SELECT t.after, g.parked FROM gone g, unnest(0 || c_open) t (after);
END $$;

-- Rouses the messages of all consumers that wakeup names, or a part of them.  One daemon does that at a time.
--
-- after  0         the row takes effect now
--        -1        it does with the next call, because its message was running or locked
--        -2        its message has begun to wait: see advance_wakeups
--        -3        it has a name, and is replaced by rows for the messages that wait for that
--        positive  it does when the transaction with this lock has ended
CREATE OR REPLACE FUNCTION @schema@.pass_wakeups() RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ @NO_BITMAP@ @PLAN_ONCE@ AS $$
DECLARE
  c_most       CONSTANT integer := 2000;
  c_most_names CONSTANT integer := 100000; -- Each costs one lookup.
  v_names      bytea[];
  v_ids        bigint[];
  r            record;
BEGIN
  IF (SELECT w.after FROM @schema@.wakeup w ORDER BY 1 LIMIT 1) IS NULL OR
    NOT pg_try_advisory_xact_lock('@schema@.wakeup'::regclass::integer, 0) THEN
    RETURN;
  END IF;
  PERFORM @schema@.advance_wakeups(c_most);
  WITH gone AS (
    DELETE FROM @schema@.wakeup w
    WHERE w.ctid = ANY (ARRAY(SELECT x.ctid FROM @schema@.wakeup x WHERE x.after = -3 LIMIT c_most_names)) RETURNING w.name)
  SELECT array_agg(DISTINCT g.name) INTO v_names FROM gone g;
  INSERT INTO @schema@.wakeup (after, parked)
  SELECT 0, s.parked FROM unnest(v_names) t (name), LATERAL (
    SELECT w.parked FROM @schema@.parked_wait w WHERE w.name = t.name @FENCE@) s;
  WITH gone AS (
    DELETE FROM @schema@.wakeup w
    WHERE w.ctid = ANY (ARRAY(SELECT x.ctid FROM @schema@.wakeup x WHERE x.after = 0 LIMIT c_most)) RETURNING w.parked)
  SELECT array_agg(DISTINCT g.parked) INTO v_ids FROM gone g;
  FOR i IN 1 .. coalesce(cardinality(v_ids), 0) LOOP
    SELECT x.id, x.consumer, x.entity, x.is_asleep, x.token = x.run_token AS is_running INTO r FROM @schema@.parked x
    WHERE x.id = v_ids[i];
    IF (CASE WHEN r.is_asleep THEN NOT @schema@.rouse(r.id, r.consumer, r.entity) ELSE r.is_running END) THEN
      INSERT INTO @schema@.wakeup (after, parked) VALUES (-1, r.id);
    END IF;
  END LOOP;
END $$;

-- Returns when a consumer should call pass_wakeups, or NULL.  NOTIFY would make the callers of wake wait for each other.
CREATE OR REPLACE FUNCTION @schema@.next_wakeup(p_consumer integer) RETURNS timestamptz
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ @NO_BITMAP@ @PLAN_ONCE@ AS $$
BEGIN
  RETURN clock_timestamp() + CASE
    WHEN (@LOOKUP@ FROM @schema@.wakeup w WHERE w.after IN (-3, 0) LIMIT 1) THEN interval '5 ms'
    WHEN (SELECT w.after FROM @schema@.wakeup w ORDER BY 1 LIMIT 1) IS NOT NULL OR
      (@LOOKUP@ FROM @schema@.parked_wait w WHERE w.consumer = p_consumer LIMIT 1) THEN interval '400 ms' END;
END $$;

REVOKE ALL ON FUNCTION @schema@.wake, @schema@.end_wait FROM PUBLIC;
