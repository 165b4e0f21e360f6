-- SPDX-License-Identifier: MIT
-- These functions decide that a newer message runs in place of older ones, and finish those with its work.
--
-- A correction replaces the other variants of its key.  With the option debounce, the newest of consecutive messages of an
-- entity and route replaces the others.  Both are decided when a message is taken.  See tests/generated/model/debounce.pml.

-- Folds the debounced messages at the head of r's entity into the newest of them, and returns its id.  The series ends before a
-- message of another route, or one that runs or may have had an effect.  Returns NULL if r is not in it.  The winner is due
-- when the entity is quiet, at the earliest deadline, or when it stands for c_most messages, which share its transaction.
-- Returns 0 if the series may go on in a row that is locked, so that nothing runs in this turn.
--
-- Under same_version: skip, later messages with the winner's version stay behind it, so that a worker skips and reports them.
CREATE OR REPLACE FUNCTION @schema@.fold_entity(r @schema@.parked) RETURNS bigint
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ @NO_BITMAP@ @PLAN_ONCE@ AS $$
DECLARE
  c_most  CONSTANT integer := 10000;
  c_now   CONSTANT timestamptz := clock_timestamp();
  c_taken CONSTANT bigint[] := @schema@.tokens_in_batches(r.consumer);
  c_most_ties  CONSTANT integer := 100; -- Each of them reads the others again.
  c_first_wins CONSTANT boolean := (
    SELECT u.definition -> 'routes' -> coalesce(r.route, '#') ->> 'debounce' = 'first' FROM @schema@.rules u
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
        SELECT @schema@.newer_content(p.id) FROM @schema@.parked o
        WHERE o.consumer = p.consumer AND o.key = p.key AND o.id @UNINDEXED_NUMBER@ > p.id
        LIMIT 1) AS newer,
      CASE WHEN p.debounce_until IS NOT NULL AND p.state <> 'unresolved' AND p.rules = r.rules AND
        p.route IS NOT DISTINCT FROM r.route AND (p.token = p.run_token AND p.next_at > c_now) IS NOT TRUE AND
        p.token <> ALL (c_taken) AND
        (@LOOKUP@ FROM @schema@.in_progress i WHERE i.consumer = p.consumer AND i.key = p.key) IS NULL AND
        (@LOOKUP@ FROM @schema@.inbox i WHERE i.consumer = p.consumer AND i.key = p.key) IS NULL
      THEN (@LOOKUP@ FROM @schema@.parked l WHERE l.ctid = p.ctid FOR UPDATE SKIP LOCKED) IS NOT NULL END AS is_locked
    FROM @schema@.parked p WHERE p.consumer = r.consumer AND p.entity = r.entity AND @IS_IN_ORDER@ ORDER BY p.place
  LOOP
    EXIT WHEN n.is_locked IS NOT TRUE OR v_is_full;
    v_count := v_count + 1 + n.replaces;
    v_is_full := v_count >= c_most AND n.is_new; -- A failed message can always be superseded.
    IF c_first_wins AND v_ids <> '{}' AND n.newer IS NULL THEN
      IF w.is_new AND @schema@.compare_versions(n.version, w.version) = 0 THEN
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
    ELSIF (@schema@.compare_versions(n.version, w.version), n.place, n.id) > (0, w.place, w.id) THEN
      w := n;
      IF v_ties <> '{}' THEN
        v_ids := v_ids || v_ties;
        v_ties := '{}';
      END IF;
    END IF;
    v_ids := v_ids || n.id;
  END LOOP;
  v_ids := v_ids || ARRAY( -- The newer variant may have been folded before.
    SELECT t.id FROM unnest(v_older, v_newer) t (id, newer) WHERE @schema@.root_of(t.newer) IN (SELECT unnest(v_ids)));
  IF r.id <> ALL (v_ids) THEN
    RETURN NULL;
  END IF;
  v_quiet := CASE WHEN v_count >= c_most OR r.lane = 'urgent' THEN r.next_at
    ELSE least(greatest(v_quiet, r.next_at), v_until) END;
  PERFORM @schema@.replace_parked(array_remove(v_ids, w.id), w.id, CASE WHEN w.is_new THEN greatest(v_quiet, w.not_before) END);
  IF NOT n.is_locked THEN -- Another worker looks at a newer message just now.
    PERFORM @schema@.postpone_parked(ARRAY[w.id], greatest(p.next_at, clock_timestamp() + random() * interval '50 ms' + '10 ms'))
    FROM @schema@.parked p WHERE p.id = w.id AND p.next_at IS NOT NULL;
    RETURN 0;
  END IF;
  RETURN w.id;
END $$;

-- Before the variant m is parked: undoes what debounce has decided about the other rows of its key, if m has another entity or
-- route, or a lower version.
CREATE OR REPLACE FUNCTION @schema@.unfold_variants(m @schema@.parked) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
BEGIN
  PERFORM @schema@.unfold(x) FROM @schema@.parked x
  WHERE x.consumer = m.consumer AND x.key = m.key AND (x.replaces > 0 OR x.replaced_by @UNINDEXED_NUMBER@ > 0) AND
    ((x.entity, x.route) IS DISTINCT FROM (m.entity, m.route) OR @schema@.compare_versions(m.version, x.version) < 0);
END $$;

-- A series is folded at the head of its entity.  If r is ahead of its winner now, r has come back or has got another route, and
-- may need the work of a folded message.  So this undoes the folds from r on, unless their winner may have had its effect.
-- Returns true if r must be taken again.
CREATE OR REPLACE FUNCTION @schema@.unfold_from(r @schema@.parked) RETURNS boolean
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @NO_BITMAP@ @PLAN_ONCE@ AS $$
DECLARE
  v_winners bigint[];
  v_folded  bigint[];
BEGIN
  WITH RECURSIVE tree AS (
    SELECT w.id AS winner, w.id, w.key, false AS is_folded FROM @schema@.parked w
    WHERE w.consumer = r.consumer AND w.entity = r.entity AND w.place >= r.place AND w.replaces > 0 AND
      w.replaced_by @UNINDEXED_NUMBER@ IS NULL AND (
        @LOOKUP@ FROM @schema@.parked p
        WHERE p.consumer = r.consumer AND p.entity = r.entity AND p.place > r.place AND p.replaces > 0 LIMIT 1) AND
      (@LOOKUP@ FROM @schema@.in_progress i WHERE i.consumer = w.consumer AND i.key = w.key) IS NULL AND
      (@LOOKUP@ FROM @schema@.inbox i WHERE i.consumer = w.consumer AND i.key = w.key) IS NULL
    UNION ALL
    SELECT t.winner, p.id, p.key, (p.key = t.key) IS NOT TRUE
    FROM tree t, LATERAL (SELECT x.id, x.key FROM @schema@.parked x WHERE x.replaced_by = t.id @FENCE@) p)
  SELECT array_agg(DISTINCT t.winner), array_agg(t.id) INTO v_winners, v_folded FROM tree t WHERE t.is_folded;
  IF v_winners IS NULL OR v_winners = ARRAY[r.id] THEN
    RETURN false;
  END IF;
  PERFORM @schema@.separate_parked(v_folded) WHERE NOT EXISTS (
    SELECT FROM unnest(v_winners || v_folded) t (id) WHERE (
      SELECT (x.token = x.run_token AND x.next_at > clock_timestamp()) IS NOT TRUE FROM @schema@.parked x WHERE x.id = t.id
      FOR UPDATE SKIP LOCKED) IS NOT TRUE);
  PERFORM @schema@.postpone_parked(ARRAY[r.id], clock_timestamp() + interval '100 ms');
  RETURN true;
END $$;

-- Lets the newer variant p_newer take the place and the turn of the due row r.  Returns false if it will not run without an
-- operator.  The caller has locked the row and the key.
CREATE OR REPLACE FUNCTION @schema@.yield_to_variant(r @schema@.parked, p_newer bigint) RETURNS boolean
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  n @schema@.parked;
BEGIN
  SELECT * INTO n FROM @schema@.parked x WHERE x.id = p_newer FOR NO KEY UPDATE SKIP LOCKED;
  IF NOT FOUND OR n.state = 'waiting' AND (n.is_unread OR n.token = n.run_token AND n.next_at > clock_timestamp()) THEN
    PERFORM @schema@.defer_parked(r, clock_timestamp() + interval '500 ms');
    RETURN true;
  ELSIF n.state = 'failed' AND r.lane = 'urgent' AND n.changed_at < r.changed_at THEN -- parked_retry missed the newer row.
    PERFORM @schema@.revive(n.id, true);
    SELECT * INTO n FROM @schema@.parked x WHERE x.id = p_newer;
  END IF;
  IF n.entity <> r.entity THEN
    PERFORM @schema@.leave_order(r);
  END IF;
  IF n.state = 'waiting' THEN -- Only a first attempt moves forward, and not before its time or the end of its quiet.
    PERFORM @schema@.replace_parked(ARRAY[r.id], n.id, CASE WHEN n.last_outcome = 'none' AND n.run_token IS NULL THEN greatest(
      least(n.next_at, CASE WHEN n.debounce_until IS NULL THEN r.next_at ELSE r.debounce_until END),
      CASE WHEN NOT n.is_released THEN n.not_before END) END);
  ELSIF n.entity = r.entity AND n.place > r.place THEN
    PERFORM @schema@.move_parked(n, r.place);
  END IF;
  RETURN n.state = 'waiting';
END $$;

-- Locks the row p_winner, which runs in place of the due row r, and returns its ctid.  It takes the turn of r, or a client that
-- keeps repeating a request would never get one.  Returns NULL if it cannot run in this turn.
CREATE OR REPLACE FUNCTION @schema@.lock_winner(r @schema@.parked, p_winner bigint) RETURNS tid
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ @PLAN_ONCE@ AS $$
DECLARE
  v_row tid;
BEGIN
  SELECT x.ctid INTO v_row FROM @schema@.parked x
  WHERE x.id = p_winner AND x.next_at <= clock_timestamp() AND NOT x.is_asleep AND x.rules @UNINDEXED_NUMBER@ = r.rules AND
    x.group_name IS NOT DISTINCT FROM r.group_name AND x.token <> ALL (@schema@.tokens_in_batches(r.consumer))
  FOR UPDATE SKIP LOCKED;
  RETURN v_row;
END $$;

-- Returns whether a worker may be committing this key just now, with the work of a newer message.  Such a worker has locked the
-- row of the replaced message, and not its key: see finish_folded.
CREATE OR REPLACE FUNCTION @schema@.is_being_superseded(p_consumer integer, p_key bytea) RETURNS boolean
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @NO_BITMAP@ @PLAN_ONCE@ AS $$
BEGIN
  RETURN (
    SELECT x.replaced_by IS NOT NULL AND
      (@LOOKUP@ FROM @schema@.parked l WHERE l.ctid = x.ctid FOR KEY SHARE SKIP LOCKED) IS NULL
    FROM @schema@.parked x WHERE x.consumer = p_consumer AND x.key = p_key LIMIT 1) IS TRUE;
END $$;

-- Commits the keys of the debounced messages that the rows p_ids replace, records them, and deletes them.  Returns their keys,
-- each with the row of p_ids that replaces it.  A row stays, and becomes a mismatch, if other content of its key is committed.
-- p_traits has the form of rules.traits; NULL stands for those of p_rules.
CREATE OR REPLACE FUNCTION @schema@.finish_folded(p_ids bigint[], p_key bytea, p_rules integer, p_traits jsonb)
RETURNS TABLE (winner bigint, superseded bytea)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @NO_BITMAP@ @PLAN_ONCE@ AS $$
DECLARE
  c_traits CONSTANT jsonb := coalesce(p_traits, (SELECT u.traits FROM @schema@.rules u WHERE u.id = p_rules));
  v        record;
BEGIN
  -- Each step is materialized, so that insert_key runs exactly once for each key, with its newest content.
  WITH RECURSIVE tree AS (
    SELECT t.id AS root, t.id, 1 AS replaces FROM unnest(p_ids) t (id) UNION ALL
    SELECT t.root, p.id, p.replaces FROM tree t, LATERAL (
      SELECT x.id, x.replaces FROM @schema@.parked x WHERE x.replaced_by = t.id FOR UPDATE) p WHERE t.replaces > 0),
  folded AS MATERIALIZED (
    SELECT t.root, p.* FROM tree t, LATERAL (
      SELECT x.id, x.consumer, x.key, x.fingerprint, x.labels FROM @schema@.parked x
      WHERE x.id = t.id AND x.debounce_until IS NOT NULL AND (x.key = p_key) IS NOT TRUE @FENCE@) p WHERE t.id <> ALL (p_ids)),
  newest AS MATERIALIZED (
    SELECT DISTINCT ON (f.key) f.consumer, f.key, @schema@.plain_fingerprint(f.fingerprint) AS fingerprint, f.labels
    FROM folded f WHERE f.key IS NOT NULL ORDER BY f.key, f.id DESC),
  committed AS MATERIALIZED (
    SELECT n.key, n.fingerprint FROM newest n WHERE (@schema@.insert_key(n.consumer, n.key, n.fingerprint, n.labels)).is_new)
  SELECT array_agg(f.id ORDER BY f.id) AS ids, array_agg(f.root ORDER BY f.id) AS roots,
    array_agg(coalesce(f.key, '') ORDER BY f.id) AS keys
  INTO v FROM folded f WHERE f.key IS NULL OR (f.key, @schema@.plain_fingerprint(f.fingerprint)) IN (TABLE committed);
  PERFORM @schema@.record_superseded(v.ids, c_traits) WHERE c_traits @? '$.*.keep ? (@ > 0)';
  RETURN QUERY SELECT * FROM unnest(v.roots, v.keys);
  PERFORM @schema@.delete_parked(v.ids);
END $$;

-- Deletes a parked message whose work is committed, now or earlier, if its row still has this token.  Also deletes its copies,
-- which are duplicates now, and finishes what it replaces.  Returns an id for itself and for each copy, and a key for each
-- superseded message.  p_traits are those of the caller; NULL: those that a daemon has last stored.
--
-- A remaining copy could run again, so the function waits for locked copies, but only while it holds the key's lock.
CREATE OR REPLACE FUNCTION @schema@.finish_row(p_id bigint, p_token bigint, p_traits jsonb)
RETURNS TABLE (id bigint, superseded bytea)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
DECLARE
  r record;
  v record;
BEGIN
  SELECT x.consumer, CASE WHEN NOT (x.is_unread OR x.stands_alone) THEN x.key END AS key, x.fingerprint, x.labels, x.rules,
    x.replaces
  INTO r FROM @schema@.parked x WHERE x.id = p_id AND x.state @UNINDEXED@ = 'waiting' AND x.token = p_token AND
    pg_try_advisory_xact_lock(@schema@.key_lock(x.consumer, x.key)) IS NOT FALSE;
  IF NOT FOUND THEN
    RETURN;
  END IF;
  SELECT array_agg(x.id) AS ids, bool_or(x.replaces > 0) AS replaces,
    array_agg(x.id) FILTER (WHERE @schema@.plain_fingerprint(x.fingerprint) = @schema@.plain_fingerprint(r.fingerprint) AND
      NOT EXISTS ( -- If no worker has read the labels of a row yet, its next attempt decides.
        SELECT FROM @schema@.inbox i WHERE i.consumer = r.consumer AND i.key = r.key AND i.labels <> '' AND
          (x.labels IS NULL OR @schema@.labels_differ(i.labels, x.labels)) @FENCE@) AND
      NOT @schema@.labels_differ(x.labels, r.labels) AND
      (nullif(x.rules, 0) = r.rules OR NOT @schema@.has_old_key(x.consumer, x.key, x.parked_at))) AS copies
  INTO v FROM @schema@.parked x WHERE x.consumer = r.consumer AND x.key = r.key AND x.id <> p_id AND
    x.state @UNINDEXED@ <> 'discarded' AND NOT (x.is_unread OR x.stands_alone);
  IF r.replaces > 0 OR v.replaces THEN
    PERFORM FROM @schema@.parked x WHERE x.id = p_id AND x.token = p_token FOR UPDATE;
    RETURN QUERY SELECT NULL::bigint, f.superseded FROM @schema@.finish_folded(p_id || v.ids, r.key, r.rules, p_traits) f WHERE FOUND;
  END IF;
  RETURN QUERY SELECT d, NULL::bytea FROM @schema@.delete_parked(ARRAY[p_id], p_token) d;
  IF FOUND AND v.ids IS NOT NULL THEN
    RETURN QUERY SELECT d, NULL::bytea FROM @schema@.delete_parked(ARRAY(
      SELECT x.id FROM @schema@.parked x WHERE x.id = ANY (v.copies) AND x.state @UNINDEXED@ <> 'discarded' FOR UPDATE)) d;
    -- Other variants are mismatches now.  They become due, because a delay would hide that and block their entity.
    PERFORM @schema@.postpone_parked(array_agg(x.id), clock_timestamp()) FROM @schema@.parked x
    WHERE x.id = ANY (v.ids) AND x.next_at > clock_timestamp() AND x.rules @UNINDEXED_NUMBER@ = r.rules AND
      @schema@.is_by_inbox(x.rules);
  END IF;
END $$;
