-- SPDX-License-Identifier: MIT
-- Functions: the order of an entity's messages, and the offsets of streams.

-- Locks the entities of a transaction, and returns a row for each.  The second statement has a younger snapshot, so it
-- sees what was committed before a lock was free.  p_rule NULL: messages have no versions.  For retries, p_parked has all
-- their rows, and p_last the last one of each entity; both are empty for deliveries.
--
-- state: 0 free     version is the last one that was committed
--        1 busy     another transaction has the lock
--        2 behind   an older message of the entity is parked
--        3 moving   the same, but that message is just coming due or has begun.  Deliveries wait for it unparked; otherwise
--                   the parked ones might never catch up.
--
-- For each free entity with sleeping messages, a further row follows, with its position from 1 in place of the version.  The
-- commit then calls rouse_entities.  The oldest sleeper is locked for joins_sleeper; if that fails, the entity is busy.
CREATE OR REPLACE FUNCTION @schema@.claim_entities(
  p_consumer integer, p_entities bytea[], p_locks bigint[], p_rule text, p_parked bigint[], p_last bigint[])
RETURNS TABLE (state integer, version bigint)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ @PLAN_ONCE@ AS $$
DECLARE
  v_locked boolean[] := ARRAY(SELECT pg_try_advisory_xact_lock(l) FROM unnest(p_locks) l);
  v_roused bigint[] := '{}';
  e        record;
BEGIN
  FOR e IN
    SELECT t.entity, t.n,
      CASE WHEN NOT t.is_locked THEN 1 ELSE coalesce((
        SELECT CASE WHEN t.last IS NULL AND clock_timestamp() - CASE p.token WHEN p.run_token THEN p.changed_at ELSE p.next_at END
          BETWEEN '-150 ms' AND '500 ms' THEN 3 ELSE 2 END
        FROM @schema@.parked p
        WHERE p.consumer = p_consumer AND p.entity = t.entity AND @IS_IN_ORDER@ AND
          p.id <> ALL (p_parked) AND p.place < CASE WHEN t.last IS NULL THEN 9223372036854775807
            ELSE (SELECT x.place FROM @schema@.parked x WHERE x.id = t.last) END
        ORDER BY p.place LIMIT 1), 0) END AS state,
      (SELECT v.version FROM @schema@.entity v WHERE v.consumer = p_consumer AND v.entity = t.entity AND v.rule = p_rule), (
        SELECT p.id FROM @schema@.parked p WHERE p.consumer = p_consumer AND p.entity = t.entity AND p.is_asleep
        ORDER BY p.place LIMIT 1) AS sleeper
    FROM unnest(p_entities, v_locked, p_last) WITH ORDINALITY t (entity, is_locked, last, n) ORDER BY t.n
  LOOP
    state := e.state;
    version := e.version;
    IF state = 0 AND e.sleeper IS NOT NULL THEN
      PERFORM FROM @schema@.parked x WHERE x.id = e.sleeper AND x.is_asleep FOR NO KEY UPDATE SKIP LOCKED;
      state := CASE WHEN FOUND THEN 0 ELSE 1 END;
      v_roused := v_roused || CASE WHEN state = 0 THEN ARRAY[e.n] END;
    END IF;
    RETURN NEXT;
  END LOOP;
  IF p_parked <> '{}' THEN
    PERFORM @schema@.rouse_taken(p_consumer, p_entities, p_parked);
  END IF;
  IF v_roused <> '{}' THEN
    RETURN QUERY SELECT 0, unnest(v_roused);
  END IF;
END $$;

-- Lets a waiting message sleep behind an older one of its stored entity.  Returns false if there is none.  A debounced message
-- looks again while it may yet replace those before it.  It cannot if either has committed work or an unanswered call.
-- Those that only wait for their time do not count, because a fold passes them.
CREATE OR REPLACE FUNCTION @schema@.wait_behind(r @schema@.parked) RETURNS boolean
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ AS $$
DECLARE
  c_may_replace CONSTANT boolean[] := ARRAY(
    SELECT o.may_replace FROM (
      SELECT p.next_at = p.not_before AS is_delayed,
        r.debounce_until IS NOT NULL AND p.debounce_until IS NOT NULL AND p.state = 'waiting' AND
        p.route IS NOT DISTINCT FROM r.route AND (
          SELECT bool_or(i.committed_at IS NOT NULL OR i.was_unknown) FROM @schema@.in_progress i
          WHERE i.consumer = p.consumer AND i.key IN (p.key, r.key)) IS NOT TRUE AND
        (@LOOKUP@ FROM @schema@.inbox i WHERE i.consumer = p.consumer AND i.key = p.key) IS NULL AS may_replace
      FROM @schema@.parked p WHERE p.consumer = r.consumer AND p.entity = r.entity AND @IS_IN_ORDER@ AND p.place < r.place
      ORDER BY p.place @FENCE@) o
    WHERE (o.is_delayed AND o.may_replace) IS NOT TRUE LIMIT 2);
BEGIN
  IF c_may_replace = '{}' AND (
    SELECT true FROM @schema@.parked p WHERE p.consumer = r.consumer AND p.entity = r.entity AND @IS_IN_ORDER@ AND p.place < r.place
    ORDER BY p.place LIMIT 1) IS NULL THEN
    RETURN false;
  END IF;
  PERFORM @schema@.put_behind(r, CASE WHEN NOT @schema@.will_be_woken(r.consumer, r.entity, r.place) OR true = ALL (c_may_replace)
    THEN clock_timestamp() + interval '500 ms' END);
  RETURN true;
END $$;

-- Where a stream goes on.  One that is not known begins with its oldest message.
CREATE OR REPLACE FUNCTION @schema@.stream_position(p_consumer integer, p_queue text, OUT next bigint, OUT mark bigint)
LANGUAGE plpgsql STRICT SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  LOOP
    SELECT s.next_offset, CASE s.marked_at WHEN s.next_offset THEN s.mark END INTO next, mark
    FROM @schema@.stream s WHERE s.consumer = p_consumer AND s.queue = p_queue;
    EXIT WHEN FOUND;
    INSERT INTO @schema@.stream (consumer, queue, next_offset) VALUES (p_consumer, p_queue, 0) ON CONFLICT DO NOTHING;
  END LOOP;
END $$;

-- Stores where a stream begins, unless it is known already.  p_start_s NULL: now.  start_s is NULL once the stream has a
-- position.  is_new is NULL if the time has not come: the broker would take it for the end, and send earlier messages.
CREATE OR REPLACE FUNCTION @schema@.begin_stream(
  p_consumer integer, p_queue text, p_start_s bigint, OUT start_s bigint, OUT is_new boolean)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  IF to_timestamp(p_start_s) > clock_timestamp() AND
    NOT EXISTS (SELECT FROM @schema@.stream s WHERE s.consumer = p_consumer AND s.queue = p_queue) THEN
    RETURN;
  END IF;
  INSERT INTO @schema@.stream (consumer, queue, next_offset, start_at)
  VALUES (p_consumer, p_queue, 0, coalesce(to_timestamp(p_start_s), clock_timestamp())) ON CONFLICT DO NOTHING;
  is_new := FOUND;
  SELECT floor(extract(epoch FROM s.start_at)) INTO start_s FROM @schema@.stream s
  WHERE s.consumer = p_consumer AND s.queue = p_queue AND s.next_offset = 0 AND s.marked_at IS NULL;
END $$;
