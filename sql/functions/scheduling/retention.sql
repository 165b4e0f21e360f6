-- SPDX-License-Identifier: MIT
-- These functions delete what is older than retention.keep.
--
-- A lag says for how long a message may have been waiting in the consumer's queue.  It is added to the retention, because that
-- message may be a copy which was published in time.

-- False if another transaction deletes old rows of the same consumers.  A crash of the server may undo this transaction;
-- then its work is done again.
CREATE OR REPLACE FUNCTION @schema@.begin_forgetting(p_consumers bigint[]) RETURNS boolean
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
  SELECT set_config('synchronous_commit', 'off', true) IS NOT NULL AND
    pg_try_advisory_xact_lock(hashtext(p_consumers::text), '@schema@.inbox'::regclass::integer)
$$;

-- Deletes what is left of a consumer's messages after the retention: discarded ones, and rows of `started`,
-- `in_progress`, `outside_call`, `commit_mark` and `sent_id`.  It waits for no lock.  has_more: call it again.
CREATE OR REPLACE FUNCTION @schema@.forget_messages(
  p_consumer bigint, p_lag_ms bigint DEFAULT 0, OUT discarded bigint, OUT has_more boolean)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ AS $$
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
  IF NOT @schema@.begin_forgetting(ARRAY[p_consumer]) THEN
    RETURN;
  END IF;
  SELECT now() - nullif(x.keep_s, 0) * interval '1 second' - p_lag_ms * interval '1 ms' INTO v_before
  FROM @schema@.consumer x WHERE x.id = v_consumer;
  -- The casts to bigint keep the planner from the index of the consumer, so it reads only these pages.
  v_pages := @schema@.some_pages('@schema@.started');
  DELETE FROM @schema@.started x WHERE x.ctid = ANY (ARRAY(
    SELECT s.ctid FROM @schema@.started s
    WHERE s.ctid >= v_pages.first AND s.ctid < v_pages.next AND s.consumer::bigint = p_consumer AND s.at < v_before
    FOR UPDATE SKIP LOCKED));
  GET DIAGNOSTICS v_deleted = ROW_COUNT;
  v_has_more := v_deleted >= 500;
  v_pages := @schema@.some_pages('@schema@.in_progress');
  DELETE FROM @schema@.in_progress x WHERE x.ctid = ANY (ARRAY(
    SELECT i.ctid FROM @schema@.in_progress i
    WHERE i.ctid >= v_pages.first AND i.ctid < v_pages.next AND i.consumer::bigint = p_consumer AND i.until < v_before AND
      (@LOOKUP@ FROM @schema@.parked p WHERE p.consumer = i.consumer AND p.key = i.key LIMIT 1) IS NULL
    FOR UPDATE OF i SKIP LOCKED));
  GET DIAGNOSTICS v_deleted = ROW_COUNT;
  v_has_more := v_has_more OR v_deleted >= 500;
  v_pages := @schema@.some_pages('@schema@.outside_call');
  DELETE FROM @schema@.outside_call x WHERE x.ctid = ANY (ARRAY(
    SELECT c.ctid FROM @schema@.outside_call c
    WHERE c.ctid >= v_pages.first AND c.ctid < v_pages.next AND c.consumer::bigint = p_consumer AND c.at < v_before AND
      (@LOOKUP@ FROM @schema@.parked p WHERE p.consumer = c.consumer AND p.key = c.key LIMIT 1) IS NULL
    FOR UPDATE OF c SKIP LOCKED));
  v_pages := @schema@.some_pages('@schema@.commit_mark');
  DELETE FROM @schema@.commit_mark x WHERE x.ctid = ANY (ARRAY(
    SELECT m.ctid FROM @schema@.commit_mark m
    WHERE m.ctid >= v_pages.first AND m.ctid < v_pages.next AND CASE WHEN m.at < now() - interval '2 days' THEN
      m.token NOT IN (SELECT i.token FROM @schema@.in_progress i WHERE i.backend IS NOT NULL) END
    FOR UPDATE OF m SKIP LOCKED));
  v_pages := @schema@.some_pages('@schema@.sent_id');
  DELETE FROM @schema@.sent_id x WHERE x.ctid = ANY (ARRAY( -- These are left by attempts that have failed.
    SELECT s.ctid FROM @schema@.sent_id s
    WHERE s.ctid >= v_pages.first AND s.ctid < v_pages.next AND s.at < now() - interval '90 days' FOR UPDATE SKIP LOCKED));
  v_has_more := @schema@.forget_groups() OR v_has_more;
  FOR v_message IN
    SELECT x.id, x.body_size, x.key FROM @schema@.parked x
    WHERE x.consumer = v_consumer AND x.state = 'discarded' AND x.changed_at < v_before
    ORDER BY x.changed_at LIMIT 500 FOR UPDATE SKIP LOCKED
  LOOP
    CONTINUE WHEN NOT pg_try_advisory_xact_lock(@schema@.key_lock(v_consumer, v_message.key));
    PERFORM @schema@.delete_parked(ARRAY[v_message.id]);
    discarded := discarded + 1;
    v_bytes := v_bytes + v_message.body_size;
    -- To delete a large body takes long, so one of them is enough for a call.
    has_more := discarded = 500 OR v_bytes > 16777216;
    EXIT WHEN has_more;
  END LOOP;
  has_more := has_more OR v_has_more;
END $$;

-- Returns up to when the keys of a consumer must stay, or NULL.  A message without a route, or over max_message_bytes, is parked
-- without its real key.  If earlier rules have taken such messages, it may be a copy of any that was done before it came.
CREATE OR REPLACE FUNCTION @schema@.keys_needed_until(p_consumer integer) RETURNS timestamptz
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  c_narrow CONSTANT integer[] := ARRAY(
    SELECT r.id FROM @schema@.rules r JOIN @schema@.rules o ON o.consumer = r.consumer
    WHERE r.consumer = p_consumer AND (r.definition -> 'max_bytes' < o.definition -> 'max_bytes' OR
      NOT r.definition -> 'routes' ?& ARRAY(SELECT jsonb_object_keys(o.definition -> 'routes'))));
BEGIN
  RETURN CASE WHEN c_narrow <> '{}' THEN (
    SELECT max(p.parked_at) FROM @schema@.parked p
    WHERE p.consumer = p_consumer AND p.state = 'failed' AND p.last_outcome = 'none' AND
      (p.key IS NULL OR substr(p.key, 1, 12) = '\x01'::bytea || '(no route) ')) END;
END $$;

-- Deletes inbox rows of these consumers, if their work was committed too long ago by this server's clock.  The table has no
-- index on its time, which every claim would have to write.  So this reads p_pages pages from p_page on, and stops after
-- p_most old rows, or 16 MiB of their results.  A key with a parked message stays, because a retry needs it.  Locked keys
-- stay until another call, and so do those that a wrong clock has made look old.
--
-- It returns a row for each of p_consumers, in their order, or none if another call is at work.
-- next_page: the first page that may still have old rows
CREATE OR REPLACE FUNCTION @schema@.forget_keys(
  p_consumers bigint[], p_page bigint DEFAULT 0, p_pages bigint DEFAULT 256, p_most integer DEFAULT 500,
  p_lags_ms bigint[] DEFAULT NULL)
RETURNS TABLE (forgotten bigint, next_page bigint)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  v_from  tid := format('(%s,0)', p_page);
  v_to    tid := format('(%s,0)', p_page + p_pages);
  v_times record;
  v_rows  tid[];
BEGIN
  IF NOT @schema@.begin_forgetting(p_consumers) THEN
    RETURN;
  END IF;
  -- These arrays have an element for each consumer.  Its rows from `after` to `before` are deleted, unless they are `spared`.
  SELECT array_agg(now() - k.keep - coalesce(p_lags_ms[t.n], 0) * interval '1 ms' ORDER BY t.n) AS before,
    array_agg(@schema@.misdated_within(k.keep) ORDER BY t.n) AS spared,
    array_agg(coalesce(@schema@.keys_needed_until(t.id::integer), '-infinity') ORDER BY t.n) AS after INTO v_times
  FROM unnest(p_consumers) WITH ORDINALITY AS t (id, n), LATERAL (
    SELECT (SELECT nullif(c.keep_s, 0) * interval '1 second' FROM @schema@.consumer c WHERE c.id = t.id) AS keep) k;
  -- The lookup in parked is no join, so the rows stay in the order of their pages.  `found` is materialized, so that keys are
  -- locked only for the rows within its LIMIT.
  WITH found AS MATERIALIZED (
    SELECT x.ctid AS place, x.consumer, x.key,
      (SELECT length(r.data) FROM @schema@.result r WHERE r.consumer = x.consumer AND r.key = x.key) AS size
    FROM @schema@.inbox x
    WHERE x.ctid >= v_from AND x.ctid < v_to AND x.at < v_times.before[array_position(p_consumers, x.consumer)] AND
      x.at > v_times.after[array_position(p_consumers, x.consumer)] AND
      (x.at <@ v_times.spared[array_position(p_consumers, x.consumer)]) IS NOT TRUE AND
      (@LOOKUP@ FROM @schema@.parked p WHERE p.consumer = x.consumer AND p.key = x.key LIMIT 1) IS NULL
    LIMIT p_most FOR UPDATE OF x SKIP LOCKED),
  locked AS (
    SELECT f.place, sum(f.size) OVER (ORDER BY f.place) - coalesce(f.size, 0) > 16777216 AS is_left
    FROM found f WHERE pg_try_advisory_xact_lock(@schema@.key_lock(f.consumer, f.key)))
  SELECT array_agg(l.place) FILTER (WHERE l.is_left IS NOT TRUE), (coalesce(min(l.place) FILTER (WHERE l.is_left),
    (SELECT max(f.place) FROM found f HAVING count(*) = p_most), v_to)::text::point)[0]
  INTO v_rows, next_page FROM locked l;
  IF v_rows IS NULL THEN -- all are locked: they must not hold up the rest of the table
    next_page := greatest(next_page, p_page + 1);
  ELSE
    PERFORM @schema@.note_sweep();
  END IF;
  -- A copy may have been parked before its key was locked.  This statement has a younger snapshot, and looks again.
  v_rows := ARRAY(
    SELECT x.ctid FROM @schema@.inbox x WHERE x.ctid = ANY (v_rows) AND
      (@LOOKUP@ FROM @schema@.parked p WHERE p.consumer = x.consumer AND p.key = x.key LIMIT 1) IS NULL);
  -- The delete is materialized, so that it runs once, and not for each consumer.
  RETURN QUERY WITH deleted (consumer) AS MATERIALIZED (SELECT * FROM @schema@.delete_keys(p_consumers, v_rows))
  SELECT (SELECT count(*) FROM deleted d WHERE d.consumer = t.id), next_page
  FROM unnest(p_consumers) WITH ORDINALITY AS t (id, n) ORDER BY t.n;
END $$;
