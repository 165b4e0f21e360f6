-- SPDX-License-Identifier: MIT
-- These functions pass the messages of a replay to the workers.
--
-- A replay lists its messages in replay_item.  Any daemon's feed_replay moves some of them to parked, in one commit, and they
-- run like any due message.  So a message is in exactly one of these tables until the commit of its work.  It is parked
-- under a key of its own, which leaves the inbox row of the original alone.  See tests/generated/model/replay.pml.

-- Returns the parked messages of a replay that are to run next, in their order.  A message that has failed, or that is
-- behind an older one of its entity, holds back no other.  A message whose worker was killed does.
CREATE OR REPLACE FUNCTION @schema@.replay_queue(p_replay integer)
RETURNS TABLE (replay_of bigint, token bigint, rules integer, is_untouched boolean, body_size bigint)
LANGUAGE sql STABLE BEGIN ATOMIC
  SELECT p.replay_of, p.token, p.rules, p.next_at = p.parked_at, p.body_size FROM (
    SELECT x.* FROM unnest((SELECT r.left_behind FROM @schema@.replay r WHERE r.id = p_replay)) b (history), LATERAL (
      SELECT x.replay_of, x.token, x.rules, x.next_at, x.parked_at, x.body_size, x.last_outcome, x.crashes
      FROM @schema@.parked x WHERE x.replay = p_replay AND x.replay_of = b.history @FENCE@) x
    UNION ALL (
    SELECT x.replay_of, x.token, x.rules, x.next_at, x.parked_at, x.body_size, x.last_outcome, x.crashes
    FROM @schema@.parked x
    WHERE x.replay = p_replay AND x.replay_of >= (SELECT r.scan_from FROM @schema@.replay r WHERE r.id = p_replay)
    ORDER BY x.replay_of)) p
  WHERE p.next_at IS NOT NULL AND (p.last_outcome = 'none' OR p.crashes > 0);
END;

-- Moves scan_from to the first message that is to run.  The caller has locked the replay, and stores the result.
CREATE OR REPLACE FUNCTION @schema@.advance_replay(INOUT r @schema@.replay)
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ AS $$
DECLARE
  c_first CONSTANT bigint := greatest(r.scan_from, least(
    (SELECT q.replay_of FROM @schema@.replay_queue(r.id) q WHERE q.replay_of >= r.scan_from LIMIT 1),
    (SELECT i.history FROM @schema@.replay_item i WHERE i.replay = r.id AND i.history >= r.scan_from ORDER BY 1 LIMIT 1)));
BEGIN
  r.left_behind := ARRAY(
    SELECT b FROM unnest(r.left_behind) b
    WHERE (@LOOKUP@ FROM @schema@.parked p WHERE p.replay = r.id AND p.replay_of = b LIMIT 1)) || ARRAY(
    SELECT p.replay_of FROM @schema@.parked p
    WHERE p.replay = r.id AND p.replay_of >= r.scan_from AND p.replay_of < c_first ORDER BY 1);
  r.scan_from := c_first;
END $$;

-- For lock_due: returns the last replay_of in the queue of the consumer's replay that may be taken now.  So the messages run
-- in their order, in one worker at a time, also if they are stored under different rules.
CREATE OR REPLACE FUNCTION @schema@.replay_limit(p_consumer integer, p_most integer, OUT replay integer, OUT last bigint)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @NO_JIT@ @NO_SORT@ AS $$
DECLARE
  q       record;
  v_rules integer;
BEGIN
  SELECT r.id INTO replay FROM @schema@.replay r
  WHERE r.consumer = p_consumer AND r.stopped_at IS NULL AND (@LOOKUP@ FROM @schema@.replay_queue(r.id) LIMIT 1);
  IF FOUND AND pg_try_advisory_xact_lock('@schema@.replay'::regclass::integer, replay) THEN
    FOR q IN SELECT * FROM @schema@.replay_queue(replay_limit.replay) LIMIT p_most LOOP
      EXIT WHEN CASE WHEN last IS NULL THEN q.token = ANY (@schema@.tokens_in_batches(p_consumer)) ELSE q.rules <> v_rules END;
      last := q.replay_of;
      v_rules := q.rules;
      EXIT WHEN NOT q.is_untouched;
    END LOOP;
  END IF;
END $$;

-- Stops a replay, and takes back the parked messages that have had no attempt.  Returns false if nothing is to stop.
CREATE OR REPLACE FUNCTION @schema@.stop_replay(p_replay integer) RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp @NO_JIT@ AS $$
DECLARE
  v_consumer integer;
  v_rows     bigint[];
BEGIN
  UPDATE @schema@.replay r SET stopped_at = clock_timestamp(), scan_from = 0, left_behind = '{}'
  WHERE r.id = p_replay AND r.stopped_at IS NULL AND
    (SELECT v.remaining + v.parked FROM @schema@.replay_view v WHERE v.id = p_replay) > 0
  RETURNING r.consumer INTO v_consumer;
  IF NOT FOUND THEN
    RETURN false;
  END IF;
  PERFORM pg_advisory_xact_lock('@schema@.replay'::regclass::integer, p_replay); -- No worker is taking any now.
  WITH taken AS MATERIALIZED ( -- The rows are chosen once, so the same ones are listed and deleted.
    SELECT p.id, p.replay_of FROM @schema@.parked p
    WHERE p.replay = p_replay AND p.state @UNINDEXED@ = 'waiting' AND p.attempts = 0 AND p.last_outcome = 'none' AND
      (@LOOKUP@ FROM @schema@.in_progress i WHERE i.consumer = p.consumer AND i.key = p.key) IS NULL FOR UPDATE SKIP LOCKED),
  listed AS (INSERT INTO @schema@.replay_item SELECT p_replay, t.replay_of FROM taken t)
  SELECT coalesce(array_agg(t.id), '{}') INTO v_rows FROM taken t;
  PERFORM @schema@.delete_parked(v_rows);
  UPDATE @schema@.replay r SET unparked = r.unparked + cardinality(v_rows) WHERE r.id = p_replay;
  PERFORM @schema@.record_action('stop', v_consumer, p_detail => 'replay ' || p_replay);
  RETURN true;
END $$;

-- Parks the next messages of a replay, at most five times a second, or stops it after c_failures further failures.  It looks as
-- far ahead as a daemon may take to call again.  The messages get the newest rules, unless those have to read them again.
--
-- Versions keep the order by themselves, unless stale messages run.  Release 0.3.0 has recorded no entity beside a version.
-- In groups, such a message and its followers therefore share the entity c_unknown, until a worker takes and reads them.
CREATE OR REPLACE FUNCTION @schema@.feed_replay(p_replay integer) RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ AS $$
DECLARE
  c_ahead    CONSTANT interval := '3 s';
  c_rows     CONSTANT integer := 5000;
  c_bytes    CONSTANT bigint := 64 * 1024 * 1024;
  c_failures CONSTANT integer := 100;
  c_unknown  CONSTANT bytea := @schema@.replay_key(p_replay, 0);
  r          @schema@.replay;
  m          @schema@.parked;
  v_rows     @schema@.parked[] := '{}';
  v_progress record;
  v_run      record;
  v_room     integer;
  v_bytes    bigint;
  v_ids      bigint[];
  v_shared   bytea;
BEGIN
  SELECT * INTO r FROM @schema@.replay x WHERE x.id = p_replay AND x.stopped_at IS NULL AND
    (clock_timestamp() - x.fed_at BETWEEN '0' AND '200 ms') IS NOT TRUE FOR NO KEY UPDATE SKIP LOCKED;
  SELECT v.failed, v.remaining INTO v_progress FROM @schema@.replay_view v WHERE v.id = r.id;
  IF NOT FOUND OR v_progress.remaining = 0 THEN
    RETURN;
  ELSIF v_progress.failed >= r.known_failures + c_failures THEN
    PERFORM @schema@.stop_replay(p_replay);
    RETURN;
  END IF;
  r := @schema@.advance_replay(r);
  r.next_at := greatest(r.next_at, clock_timestamp());
  SELECT CASE WHEN r.next_at > clock_timestamp() + c_ahead THEN 0
      ELSE least(ceil(date_part('epoch', c_ahead) / date_part('epoch', r.spacing)), c_rows) - count(*) END,
    c_bytes - coalesce(sum(q.body_size), 0)
  INTO v_room, v_bytes FROM @schema@.replay_queue(p_replay) q;
  v_ids := ARRAY(
    SELECT n.id FROM (
      SELECT i.history AS id, sum((SELECT length(h.body) FROM @schema@.history h WHERE h.id = i.history))
        OVER (ORDER BY i.history ROWS BETWEEN UNBOUNDED PRECEDING AND 1 PRECEDING) AS before
      FROM (
        SELECT x.history FROM @schema@.replay_item x WHERE x.replay = p_replay AND x.history >= r.scan_from
        ORDER BY 1 LIMIT greatest(v_room, 0)) i) n
    WHERE coalesce(n.before, 0) < v_bytes);
  DELETE FROM @schema@.replay_item i WHERE i.replay = p_replay AND i.history = ANY (v_ids);
  m.consumer := r.consumer;
  m.replay := p_replay;
  m.reason := 'replay';
  m.lane := 'replay';
  m.fingerprint := '';
  SELECT p.entity INTO v_shared FROM @schema@.parked p
  WHERE p.consumer = r.consumer AND p.entity = c_unknown AND @IS_IN_ORDER@ ORDER BY p.place LIMIT 1;
  FOR v_run IN
    WITH rules AS MATERIALIZED ( -- The newest rules are found once for each set of rules, and not for each message.
      SELECT u.id, c.queue, nullif(u.entry, c.name) AS entry, u.definition ? 'group' AS has_groups,
        u.definition ? 'version' AS has_versions, (
        SELECT CASE WHEN n.definition - '{routes, max_bytes}'::text[] = u.definition - '{routes, max_bytes}'::text[] AND
          n.definition -> 'routes' ?& ARRAY(SELECT jsonb_object_keys(u.definition -> 'routes')) THEN n.id ELSE u.id END
        FROM @schema@.rules n WHERE n.consumer = u.consumer AND n.entry = u.entry ORDER BY n.since DESC LIMIT 1) AS newest
      FROM @schema@.rules u JOIN @schema@.consumer c ON c.id = u.consumer WHERE c.id = r.consumer)
    SELECT h.id, h.key, h.exchange, h.routing_key, h.properties, h.body, h.route, u.queue, u.entry, u.newest AS rules,
      CASE WHEN NOT u.has_versions THEN h.entity
        WHEN r.runs_stale THEN coalesce(h.entity, CASE WHEN u.has_groups THEN c_unknown END) END AS entity,
      CASE WHEN u.has_groups THEN coalesce(h.group_name, '') END AS group_name,
      ARRAY(SELECT t FROM unnest(h.terms) t WHERE split_part(t, '=', 1) NOT IN (':build', ':version')) AS terms
    FROM (
      SELECT * FROM @schema@.history x
      WHERE x.id = ANY (v_ids) AND x.erased_at IS NULL AND x.is_withdrawn IS NOT TRUE ORDER BY x.id) h,
      LATERAL (SELECT * FROM rules x WHERE x.id = h.rules @FENCE@) u
  LOOP
    m.key := @schema@.replay_key(p_replay, v_run.id);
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
  PERFORM @schema@.insert_parked(v_rows);
  UPDATE @schema@.replay x SET next_at = r.next_at, fed_at = clock_timestamp(), unparked = x.unparked - cardinality(v_ids),
    scan_from = r.scan_from, left_behind = r.left_behind
  WHERE x.id = p_replay;
END $$;

REVOKE ALL ON FUNCTION @schema@.feed_replay, @schema@.stop_replay FROM PUBLIC;
