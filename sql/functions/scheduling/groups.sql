-- SPDX-License-Identifier: MIT
-- These functions let the groups of a consumer take turns, within their limits.
--
-- Each message of such a consumer is parked, and runs when take_messages has chosen it under the lock of its group.  So the
-- limits hold over all daemons.  A group that has a message to run has a row in group_turn.  Whoever takes the turn deletes
-- the rows that it sees, and only then reads the messages; a change that it does not see brings its own row.

-- Gives a group a turn when one of its messages is due, or at once if one has ended.
CREATE OR REPLACE FUNCTION @schema@.wake_group() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  IF TG_ARGV[0] = 'due' THEN
    INSERT INTO @schema@.group_turn (at, rules, name, since)
    VALUES (greatest(NEW.next_at, clock_timestamp()), NEW.rules, NEW.group_name, NEW.next_at);
  ELSE
    INSERT INTO @schema@.group_turn (at, rules, name) VALUES (clock_timestamp(), OLD.rules, OLD.group_name);
  END IF;
  RETURN NULL;
END $$;

-- Returns the advisory lock of a group.  It is the lock of a key that begins with \xfe, which no message's key does.
CREATE OR REPLACE FUNCTION @schema@.group_lock(p_consumer integer, p_name bytea) RETURNS bigint
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  RETURN @schema@.key_lock(p_consumer, '\xfe'::bytea || p_name);
END $$;

-- Locks up to p_most groups whose turn has come, and returns their turns in order.  end_turns must follow.
-- It lowers scan_floor to the earliest message that relies on these turns.  Otherwise end_turns would miss that message, and give
-- its group no next turn.
CREATE OR REPLACE FUNCTION @schema@.begin_turns(p_consumer integer, p_rules integer, p_most integer)
RETURNS @schema@.group_turn[] LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp
@IN_INDEX_ORDER@ @NO_BITMAP@ @PLAN_ONCE@ AS $$
DECLARE
  c_now   CONSTANT timestamptz := clock_timestamp();
  t       @schema@.group_turn;
  v_turns @schema@.group_turn[] := '{}';
  v_seen  bytea[] := '{}';
  v_since timestamptz;
BEGIN
  FOR t IN
    SELECT * FROM @schema@.group_turn x
    WHERE x.@IN_DUE_INDEX@ AND x.rules = p_rules AND x.at BETWEEN @schema@.scan_floor() AND c_now ORDER BY x.at
  LOOP
    CONTINUE WHEN t.name = ANY (v_seen);
    v_seen := v_seen || t.name;
    CONTINUE WHEN NOT pg_try_advisory_xact_lock(@schema@.group_lock(p_consumer, t.name));
    v_turns := v_turns || t;
    EXIT WHEN cardinality(v_turns) = p_most;
  END LOOP;
  WITH ended AS (
    DELETE FROM @schema@.group_turn x
    WHERE x.name = ANY (ARRAY(SELECT u.name FROM unnest(v_turns) u)) AND x.at >= @schema@.scan_floor() AND
      x.rules @UNINDEXED_NUMBER@ = p_rules
    RETURNING x.since)
  SELECT min(e.since) INTO v_since FROM ended e;
  IF v_since < @schema@.scan_floor() THEN
    PERFORM set_config('inboxd.floor', @schema@.floor_at(v_since)::text, true);
  END IF;
  RETURN v_turns;
END $$;

-- Locks and returns up to p_most due rows of these groups, and the group of each.  Each group gets an equal share, as far as
-- its limits allow.  Within a group, urgent messages come first, then retries.  A replay goes first every other time.
--
-- A batch runs its messages one after the other, and so counts once.  A call that a worker has left behind counts until its
-- lease is over.  After an endpoint has refused a group, one message is tried, and each that ends makes room for two more.
CREATE OR REPLACE FUNCTION @schema@.lock_due_of_groups(
  p_consumer integer, p_turns @schema@.group_turn[], p_lanes text[], p_most integer, p_interval interval,
  p_concurrency integer, p_are_calls boolean, p_lease_ms bigint, OUT places tid[], OUT names bytea[])
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ @NO_BITMAP@ @PLAN_ONCE@ AS $$
DECLARE
  c_now     CONSTANT timestamptz := clock_timestamp();
  c_floor   CONSTANT timestamptz := @schema@.scan_floor();
  c_rules   CONSTANT integer := (p_turns[1]).rules;
  c_coin    CONSTANT boolean := random() < 0.5;
  c_share   CONSTANT integer := ceil(p_most::numeric / greatest(cardinality(p_turns), 1));
  c_taken   CONSTANT bigint[] := @schema@.tokens_in_batches(p_consumer);
  c_batched CONSTANT bytea[] := ARRAY(SELECT unnest(b.groups) FROM @schema@.batches_of(p_consumer) b);
BEGIN
  -- Nothing is taken if another daemon has just moved some messages to rules with another order.
  SELECT CASE WHEN bool_or(l.rules <> c_rules AND (@schema@.compare_rules(c_rules, l.rules)).orders_differ) THEN NULL
    ELSE array_agg(l.lane) FILTER (WHERE l.rules = c_rules AND l.lane = ANY (p_lanes) AND l.next_at <= c_now) END
  INTO p_lanes FROM @schema@.due_lanes(p_consumer, c_rules) l;
  SELECT coalesce(array_agg(d.at), '{}'), coalesce(array_agg(d.name), '{}') INTO places, names FROM (
    SELECT m.at, t.name FROM unnest(p_turns) t
    LEFT JOIN LATERAL (SELECT * FROM @schema@.group_limit x WHERE x.consumer = p_consumer AND x.name = t.name @FENCE@) g ON true,
    LATERAL (
      SELECT count(*) + cardinality(array_positions(c_batched, t.name)) AS n FROM @schema@.parked p
      WHERE (p_concurrency > 0 OR g.begun IS NOT NULL) AND p.group_name = t.name AND p.consumer = p_consumer AND
        p.changed_at > c_now - p_lease_ms * interval '1 ms' AND
        (p.token = p.run_token OR p.runs_alone OR p.crashes > 0 OR p.last_outcome = 'unanswered') AND
        (p.token = p.run_token AND p.next_at > c_now OR
          (SELECT i.until > c_now FROM @schema@.in_progress i WHERE i.consumer = p_consumer AND i.key = p.key))) running,
    LATERAL (
      SELECT greatest(0, least(c_share, 1 + g.begun - 2 * running.n,
        CASE WHEN p_concurrency > 0 AND (p_are_calls OR running.n >= p_concurrency) THEN p_concurrency - running.n END,
        CASE WHEN g.free_at > c_now THEN 0 ELSE 1 + floor(
          extract(epoch FROM c_now - @schema@.rate_begins(g.free_at, c_now)) / extract(epoch FROM p_interval))
        END))::bigint AS n @FENCE@) room,
    LATERAL (
      SELECT x.at FROM unnest(p_lanes) l (lane), LATERAL (
        SELECT p.ctid AS at, p.next_at, p.id FROM @schema@.parked p
        WHERE p.rules = c_rules AND p.group_name = t.name AND p.state = 'waiting' AND p.lane = l.lane AND
          p.next_at BETWEEN c_floor AND c_now AND p.token NOT IN (SELECT unnest(c_taken))
        ORDER BY p.next_at LIMIT room.n FOR UPDATE SKIP LOCKED) x
      ORDER BY l.lane <> 'urgent', l.lane <> 'retry', (l.lane = 'replay') = c_coin, x.next_at, x.id LIMIT room.n) m
    LIMIT p_most) d;
END $$;

-- Returns from when a group uses its rate.  A group saves up at most 20 ms of idle time, which lets a high rate fill batches.
CREATE OR REPLACE FUNCTION @schema@.rate_begins(p_free_at timestamptz, p_now timestamptz)
RETURNS timestamptz LANGUAGE sql STABLE
RETURN greatest(p_free_at, p_now - interval '20 ms');

-- Charges the groups for the first p_taken of the messages that lock_due_of_groups has found, whose groups are p_found.
-- Then it gives each group its next turn.  A group that was passed over keeps its place, except the first with p_is_served.
CREATE OR REPLACE FUNCTION @schema@.end_turns(
  p_consumer integer, p_turns @schema@.group_turn[], p_found bytea[], p_taken integer, p_is_served boolean,
  p_interval interval) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ @NO_BITMAP@ @PLAN_ONCE@ AS $$
DECLARE
  c_now    CONSTANT timestamptz := clock_timestamp();
  c_floor  CONSTANT timestamptz := @schema@.scan_floor();
  c_taken  CONSTANT bigint[] := @schema@.tokens_in_batches(p_consumer);
  c_served CONSTANT bytea[] := p_found[:greatest(p_taken, p_is_served::integer)];
  c_last   CONSTANT bigint := (SELECT max(t.ordinality) FROM unnest(p_turns) WITH ORDINALITY t WHERE t.name = ANY (c_served));
BEGIN
  INSERT INTO @schema@.group_limit (consumer, name, free_at, begun)
  SELECT p_consumer, t.name, @schema@.rate_begins(g.free_at, c_now) + t.n * coalesce(p_interval, '0'), g.begun + t.n
  FROM (SELECT u.name, count(*) AS n FROM unnest(p_found[:p_taken]) u (name) GROUP BY 1) t
  LEFT JOIN LATERAL (SELECT * FROM @schema@.group_limit x WHERE x.consumer = p_consumer AND x.name = t.name @FENCE@) g ON true
  WHERE p_interval IS NOT NULL OR g.begun IS NOT NULL
  ON CONFLICT (name, consumer) DO UPDATE SET free_at = excluded.free_at, begun = excluded.begun;

  -- A group that has no room is woken when a message ends.  It also looks again by itself, since that may be a message of
  -- other rules, or a call that was left behind.
  INSERT INTO @schema@.group_turn (at, rules, name, since)
  SELECT greatest(d.next_at, CASE WHEN t.name = ANY (c_served) THEN c_now
      WHEN t.name = ANY (p_found) OR t.ordinality > c_last THEN t.at
      WHEN d.next_at <= now() THEN c_now + interval '500 ms' END), t.rules, t.name, d.since
  FROM unnest(p_turns) WITH ORDINALITY t, LATERAL (
    SELECT min(x.next_at) AS since, greatest(min(x.next_at),
      (SELECT g.free_at FROM @schema@.group_limit g WHERE g.consumer = p_consumer AND g.name = t.name)) AS next_at
    FROM unnest('{urgent, retry, awaited, delayed, replay}'::text[]) l (lane), LATERAL (
      SELECT p.next_at FROM @schema@.parked p
      WHERE p.rules = t.rules AND p.group_name = t.name AND p.state = 'waiting' AND p.lane = l.lane AND
        p.next_at >= c_floor AND p.token NOT IN (SELECT unnest(c_taken))
      ORDER BY p.next_at LIMIT 1) x
    HAVING count(*) > 0) d;
END $$;

-- When the batch b ends: a group whose message has had no attempt gets its rate back, unless it has used more or was refused
-- since.
CREATE OR REPLACE FUNCTION @schema@.refund_rate(b @schema@.due_batch) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @NO_BITMAP@ @PLAN_ONCE@ AS $$
BEGIN
  UPDATE @schema@.group_limit x SET free_at = x.free_at - b.spacing WHERE x.ctid = ANY (ARRAY(
    SELECT g.at FROM @schema@.parked p, LATERAL (
      SELECT l.ctid AS at FROM @schema@.group_limit l
      WHERE l.consumer = b.consumer AND l.name = p.group_name AND l.begun IS DISTINCT FROM 0 AND
        l.free_at < b.taken_at + 1.5 * b.spacing FOR UPDATE SKIP LOCKED) g
    WHERE p.id = ANY (b.parked) AND p.token = ANY (b.tokens)));
END $$;

-- When the batch b ends: gives a turn to each group that still has a message of it.  A group also gets one if it has had a turn
-- for other messages since the batch was taken, because it may be waiting for room.
CREATE OR REPLACE FUNCTION @schema@.wake_groups_of(b @schema@.due_batch) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @NO_BITMAP@ @PLAN_ONCE@ AS $$
BEGIN
  INSERT INTO @schema@.group_turn (at, rules, name, since) SELECT now(), b.rules, g.name, min(g.since) FROM (
    SELECT p.group_name, p.next_at FROM @schema@.parked p WHERE p.id = ANY (b.parked) UNION ALL
    SELECT n, NULL FROM unnest(b.groups) n
    WHERE (@LOOKUP@ FROM @schema@.group_turn t WHERE t.name = n AND t.at >= b.taken_at LIMIT 1)) g (name, since)
  WHERE g.name IS NOT NULL GROUP BY g.name;
END $$;

-- Shortens the waits that a lower rate has caused, when a worker starts.
CREATE OR REPLACE FUNCTION @schema@.adopt_rate(p_consumer integer, p_rules integer, p_interval interval) RETURNS void
LANGUAGE sql SET search_path = pg_catalog, pg_temp @NO_JIT@ AS $$
  WITH changed AS (
    UPDATE @schema@.group_limit x SET free_at = clock_timestamp() + p_interval WHERE x.ctid = ANY (ARRAY(
      SELECT g.ctid FROM @schema@.group_limit g
      WHERE g.consumer = p_consumer AND g.begun IS DISTINCT FROM 0 AND g.free_at > clock_timestamp() + p_interval
      FOR UPDATE SKIP LOCKED))
    RETURNING x.name, x.free_at)
  INSERT INTO @schema@.group_turn (at, rules, name) SELECT c.free_at, p_rules, c.name FROM changed c
$$;

-- Holds back a group that an endpoint has refused, for at least p_least_ms.  The backoff begins with a second, and doubles up
-- to p_cap_ms while the first message after it is refused again.  Returns true if the group was not refused before.
CREATE OR REPLACE FUNCTION @schema@.hold_group(p_consumer integer, p_name bytea, p_least_ms bigint, p_cap_ms bigint)
RETURNS boolean LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  g @schema@.group_limit;
BEGIN
  PERFORM pg_advisory_xact_lock(@schema@.group_lock(p_consumer, p_name));
  SELECT * INTO g FROM @schema@.group_limit x WHERE x.consumer = p_consumer AND x.name = p_name;
  g.hold_ms := least(p_cap_ms, CASE g.begun WHEN 0 THEN g.hold_ms WHEN 1 THEN 2 * g.hold_ms ELSE 1000 END);
  INSERT INTO @schema@.group_limit (consumer, name, free_at, hold_ms, begun)
  VALUES (p_consumer, p_name, greatest(g.free_at, clock_timestamp() + greatest(p_least_ms, g.hold_ms) * interval '1 ms'),
    g.hold_ms, 0)
  ON CONFLICT (name, consumer) DO UPDATE SET free_at = excluded.free_at, hold_ms = excluded.hold_ms, begun = 0;
  RETURN g.begun IS NULL OR g.begun > 1;
END $$;

-- Deletes some limits and turns of idle groups, of any consumer.  Returns true if there may be many more.
CREATE OR REPLACE FUNCTION @schema@.forget_groups() RETURNS boolean
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  c_idle   CONSTANT interval := '10 minutes';
  v_pages  record := @schema@.some_pages('@schema@.group_limit');
  v_limits bigint;
  v_turns  bigint;
BEGIN
  DELETE FROM @schema@.group_limit x WHERE x.ctid = ANY (ARRAY(
    SELECT g.ctid FROM @schema@.group_limit g
    WHERE g.ctid >= v_pages.first AND g.ctid < v_pages.next AND g.free_at + c_idle < now() FOR UPDATE SKIP LOCKED));
  GET DIAGNOSTICS v_limits = ROW_COUNT;
  v_pages := @schema@.some_pages('@schema@.group_turn');
  DELETE FROM @schema@.group_turn x WHERE x.ctid = ANY (ARRAY(
    SELECT t.ctid FROM @schema@.group_turn t
    WHERE t.ctid >= v_pages.first AND t.ctid < v_pages.next AND t.at + c_idle < now() AND (
      @LOOKUP@ FROM @schema@.parked p WHERE p.rules = t.rules AND p.group_name = t.name AND p.state = 'waiting' LIMIT 1)
      IS NULL
    FOR UPDATE OF t SKIP LOCKED));
  GET DIAGNOSTICS v_turns = ROW_COUNT;
  RETURN v_limits + v_turns >= 500;
END $$;
