-- SPDX-License-Identifier: MIT
-- Functions: the order of an entity's messages, and the offsets of streams.
--
-- `state || ''` and `x BETWEEN a AND a` leave the planner only one index; see tests/integration/inbox/backlog.sql.

-- Locks the entities of a transaction, and returns a row for each.  The second statement has a younger snapshot, so it
-- sees what was committed before a lock was free.  p_rule NULL: messages have no versions.  For retries, p_parked has all
-- their rows, and p_last the last one of each entity; both are empty for deliveries.
--
-- state: 0 free     version is the last one that was committed
--        1 busy     another transaction has the lock
--        2 behind   an older message of the entity is parked
--        3 moving   the same, but that message has just come due or begun.  Deliveries wait for it unparked; otherwise
--                   the parked ones might never catch up.
CREATE OR REPLACE FUNCTION @schema@.claim_entities(
  p_consumer integer, p_entities bytea[], p_locks bigint[], p_rule text, p_parked bigint[], p_last bigint[])
RETURNS TABLE (state integer, version bigint)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ @PLAN_ONCE@ AS $$
DECLARE
  v_locked boolean[] := ARRAY(SELECT pg_try_advisory_xact_lock(l) FROM unnest(p_locks) l);
BEGIN
  RETURN QUERY
  SELECT
    CASE WHEN NOT t.is_locked THEN 1 ELSE coalesce((
      SELECT CASE WHEN t.last IS NULL AND clock_timestamp() - CASE p.token WHEN p.run_token THEN p.changed_at ELSE p.next_at END
        BETWEEN '0' AND '500 ms' THEN 3 ELSE 2 END
      FROM @schema@.parked p
      WHERE p.consumer = p_consumer AND p.entity = t.entity AND p.state NOT IN ('mismatch', 'discarded') AND
        p.id <> ALL (p_parked) AND p.place < CASE WHEN t.last IS NULL THEN 9223372036854775807
          ELSE (SELECT x.place FROM @schema@.parked x WHERE x.id = t.last) END
      ORDER BY p.place LIMIT 1), 0) END,
    (SELECT e.version FROM @schema@.entity e WHERE e.consumer = p_consumer AND e.entity = t.entity AND e.rule = p_rule)
  FROM unnest(p_entities, v_locked, p_last) WITH ORDINALITY t (entity, is_locked, last, n) ORDER BY t.n;
END $$;

-- Whether an older parked message of the entity will wake the one at this place.  The lock keeps that
-- message until our commit, so its trigger sees ours.  One that is locked may be leaving, and does not count.
-- The row is also written: a retry whose snapshot is older than our commit then fails, and runs again.
-- If it is delayed, parked.max must not hold it back: those behind it may be what fills the table.
CREATE OR REPLACE FUNCTION @schema@.will_be_woken(p_consumer integer, p_entity bytea, p_place bigint) RETURNS boolean
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ AS $$
BEGIN
  UPDATE @schema@.parked x SET lane = CASE x.lane WHEN 'delayed' THEN 'awaited' ELSE x.lane END WHERE x.id = (
    SELECT p.id FROM @schema@.parked p
    WHERE p.consumer = p_consumer AND p.entity = p_entity AND p.state NOT IN ('mismatch', 'discarded') AND
      p.place < p_place
    ORDER BY p.place DESC LIMIT 1 FOR NO KEY UPDATE SKIP LOCKED);
  RETURN FOUND;
END $$;

-- Lets a waiting message sleep behind an older one of its stored entity.  False: there is none.  A message of a
-- group keeps its lane, and so its bound.  So does a debounced one, which looks again while it may supersede the older one.
CREATE OR REPLACE FUNCTION @schema@.wait_behind(p_id bigint) RETURNS boolean
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ AS $$
DECLARE
  r             record;
  v_looks_again boolean;
BEGIN
  SELECT x.consumer, x.entity, x.place, x.debounce_until, x.route INTO r FROM @schema@.parked x WHERE x.id = p_id;
  SELECT r.debounce_until IS NOT NULL AND p.debounce_until IS NOT NULL AND p.state = 'waiting' AND
    p.route IS NOT DISTINCT FROM r.route INTO v_looks_again
  FROM @schema@.parked p
  WHERE p.consumer = r.consumer AND p.entity = r.entity AND p.state NOT IN ('mismatch', 'discarded') AND p.place < r.place
  ORDER BY p.place LIMIT 1;
  IF NOT FOUND THEN
    RETURN false;
  END IF;
  UPDATE @schema@.parked x
  SET reason = 'behind', detail = '', sqlstate = '', token = nextval('@schema@.parked_token'),
      lane = CASE WHEN x.replay IS NOT NULL THEN 'awaited'
        WHEN x.group_name IS NULL AND x.debounce_until IS NULL OR x.lane = 'urgent' THEN 'retry' ELSE x.lane END,
      next_at = CASE WHEN NOT @schema@.will_be_woken(r.consumer, r.entity, r.place) OR v_looks_again
        THEN clock_timestamp() + interval '500 ms' END
  WHERE x.id = p_id;
  RETURN true;
END $$;

-- A parked message holds back its entity no longer, so the next one is due.  If that is still behind another one, its
-- claim finds it.  In a group it gets its old place, ahead of its own followers.
CREATE OR REPLACE FUNCTION @schema@.wake_next() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ AS $$
DECLARE
  v_place bigint;
  v_id    bigint;
BEGIN
  IF TG_OP = 'DELETE' AND OLD.state = 'waiting' THEN -- its key is done, so older contents of it will never run
    UPDATE @schema@.parked p
    SET entity = NULL, is_replaced = true,
        next_at = CASE p.state WHEN 'waiting' THEN greatest(clock_timestamp(), p.not_before) END
    WHERE p.consumer = OLD.consumer AND p.key = OLD.key AND p.place = OLD.place AND
      (p.id + 0 < OLD.id OR p.state || '' <> 'waiting');
  END IF;
  SELECT p.place INTO v_place FROM @schema@.parked p
  WHERE p.consumer = OLD.consumer AND p.entity = OLD.entity AND p.state NOT IN ('mismatch', 'discarded') AND
    p.place >= OLD.place
  ORDER BY p.place LIMIT 1 FOR NO KEY UPDATE;
  FOR v_id IN
    SELECT p.id FROM @schema@.parked p
    WHERE p.consumer = OLD.consumer AND p.entity = OLD.entity AND p.state NOT IN ('mismatch', 'discarded') AND
      p.place BETWEEN v_place AND v_place
    ORDER BY p.place, p.id FOR NO KEY UPDATE
  LOOP
    UPDATE @schema@.parked p SET next_at = CASE WHEN p.group_name IS NULL THEN clock_timestamp() ELSE p.parked_at END
    WHERE p.id = v_id AND p.state || '' = 'waiting' AND p.next_at IS NULL;
  END LOOP;
  RETURN NULL;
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
