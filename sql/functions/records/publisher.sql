-- SPDX-License-Identifier: MIT
-- These functions choose messages from the outbox for a publisher, and record the broker's answers.
--
-- The outbox is empty at one time and full of equal rows at another, so its statistics say nothing.  Each statement
-- here leaves the planner one way only: it asks for an order that only one index has, and sorts and scans of the table
-- are off.  `x BETWEEN a AND a` stands for `x = a`, which would take x out of that order.

-- Returns the outbox lane of a message: a number that is the same for messages with one destination and order key.  It has
-- nothing to do with parked.lane.  From the top, it has 20 bits (the mask 1048575) each of the hashes of exchange, routing
-- key and order key.  Replies count as an exchange of their own.  The number is odd if there is an order key.  The index
-- outbox_untried has this expression.
CREATE OR REPLACE FUNCTION @schema@.outbox_lane(p_exchange text, p_is_answer boolean, p_routing_key text, p_order_key text)
RETURNS bigint LANGUAGE sql IMMUTABLE
RETURN (((hashtext(p_exchange) # p_is_answer::integer) & 1048575)::bigint << 40) +
  ((coalesce(hashtext(p_routing_key), 0) & 1048575)::bigint << 20) +
  (coalesce(hashtext(p_order_key) | 1, 0) & 1048575);

-- Divides p_most among the outbox lanes that have untried messages: equally among the exchanges, then among the routing keys of
-- each, then among the order keys.  Each level takes at most 64 values, from a random start.  p_first and p_size give the
-- range of lanes.
CREATE OR REPLACE FUNCTION @schema@.share_outbox(
  p_broker text, p_most integer, p_first bigint DEFAULT 0, p_size bigint DEFAULT 1::bigint << 60)
RETURNS TABLE (lane bigint, most integer)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ @PLAN_ONCE@ AS $$
DECLARE
  c_step  CONSTANT bigint := p_size >> 20;
  c_start CONSTANT bigint := p_first + floor(random() * 1048576)::bigint * c_step;
  v_from  bigint := c_start;
  v_to    bigint := p_first + p_size;
  v_parts bigint[] := '{}';
BEGIN
  WHILE cardinality(v_parts) < least(p_most, 64) LOOP
    SELECT x.lane / c_step * c_step INTO lane FROM (
      SELECT @schema@.outbox_lane(o.exchange, o.is_answer, o.routing_key, o.order_key) AS lane
      FROM @schema@.outbox o WHERE o.broker = p_broker AND o.attempts = 0) x
    WHERE x.lane >= v_from AND x.lane < v_to ORDER BY x.lane LIMIT 1;
    IF FOUND THEN
      v_parts := v_parts || lane;
      v_from := lane + c_step;
    ELSE
      EXIT WHEN v_to = c_start;
      v_from := p_first;
      v_to := c_start;
    END IF;
  END LOOP;
  FOREACH lane IN ARRAY v_parts LOOP
    most := p_most / cardinality(v_parts);
    IF c_step = 1 THEN
      RETURN NEXT;
    ELSE
      RETURN QUERY SELECT * FROM @schema@.share_outbox(p_broker, most, lane, c_step);
    END IF;
  END LOOP;
END $$;

-- Returns at most p_most due, untried messages from anywhere in the outbox: the first messages of the most recently
-- written outbox lanes, and of those that share_outbox chooses.  These take turns, and each keeps its order.
CREATE OR REPLACE FUNCTION @schema@.overtake_outbox(p_broker text, p_held bigint[], p_most integer) RETURNS bigint[]
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ @PLAN_ONCE@ AS $$
BEGIN
  RETURN ARRAY(
    WITH lanes AS (
      SELECT @schema@.outbox_lane(o.exchange, o.is_answer, o.routing_key, o.order_key) AS lane, p_most / 32 + 1 AS most,
        -o.id AS turn
      FROM (SELECT * FROM @schema@.outbox o ORDER BY o.id DESC LIMIT 32) o WHERE o.broker = p_broker AND o.attempts = 0
      UNION ALL
      SELECT * FROM @schema@.share_outbox(p_broker, p_most) WITH ORDINALITY)
    SELECT m.id
    FROM (SELECT l.lane, max(l.most) AS most, min(l.turn) AS turn FROM lanes l GROUP BY l.lane) l, LATERAL (
      SELECT x.*, row_number() OVER () AS n FROM (
        SELECT x.id, x.next_at, x.order_key FROM (
          SELECT o.*, @schema@.outbox_lane(o.exchange, o.is_answer, o.routing_key, o.order_key) AS lane
          FROM @schema@.outbox o WHERE o.broker = p_broker AND o.attempts = 0) x
        WHERE x.lane BETWEEN l.lane AND l.lane AND x.id NOT IN (SELECT unnest(p_held))
        ORDER BY x.lane, x.id LIMIT CASE l.lane % 2 WHEN 1 THEN 1 ELSE l.most END) x) m
    WHERE m.next_at <= now() AND (m.order_key IS NULL OR m.id = (
      SELECT e.id FROM @schema@.outbox e WHERE e.broker = p_broker AND e.order_key BETWEEN m.order_key AND m.order_key
      ORDER BY e.order_key, e.id LIMIT 1))
    ORDER BY m.n, l.turn LIMIT p_most);
END $$;

-- Returns the newest untried messages of the outbox lane whose messages are being refused, newest first.  The broker may refuse
-- messages for a property, so only an attempt can tell a good message from the others.
CREATE OR REPLACE FUNCTION @schema@.newest_outbox(p_broker text, p_held bigint[]) RETURNS bigint[]
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ @PLAN_ONCE@ AS $$
DECLARE
  c_lane CONSTANT bigint := (
    SELECT @schema@.outbox_lane(o.exchange, o.is_answer, o.routing_key, NULL) FROM @schema@.outbox o
    WHERE o.broker = p_broker AND o.attempts > 0 ORDER BY o.created_at LIMIT 1);
BEGIN
  RETURN ARRAY(
    SELECT x.id FROM (
      SELECT x.id, x.next_at FROM (
        SELECT o.*, @schema@.outbox_lane(o.exchange, o.is_answer, o.routing_key, o.order_key) AS lane
        FROM @schema@.outbox o WHERE o.broker = p_broker AND o.attempts = 0) x
      WHERE x.lane BETWEEN c_lane AND c_lane ORDER BY x.lane DESC, x.id DESC LIMIT 4) x
    WHERE x.next_at <= now() AND x.id NOT IN (SELECT unnest(p_held)));
END $$;

CREATE OR REPLACE FUNCTION @schema@.is_delayed_due(p_broker text) RETURNS boolean
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ AS $$
BEGIN
  RETURN (
    @LOOKUP@ FROM @schema@.outbox_delayed d WHERE d.broker = p_broker AND d.due_at BETWEEN @schema@.scan_floor() AND now()
    ORDER BY d.due_at LIMIT 1) IS TRUE;
END $$;

CREATE OR REPLACE FUNCTION @schema@.visited_in_outbox() RETURNS bigint
LANGUAGE sql STABLE RETURN @schema@.visited('outbox_due') + @schema@.visited('outbox_delayed_pkey');

-- Returns a new floor for the messages of a broker, and counts the rows that it has visited.  The floor stays below each open
-- transaction that has published, or later messages would overtake its first ones.  The locks are read before the tables.
CREATE OR REPLACE FUNCTION @schema@.outbox_floor(p_broker text, OUT at bigint, OUT visited bigint)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ AS $$
DECLARE
  c_open CONSTANT timestamptz := now() - interval '100 ms' * (
    SELECT 1 + max(t.age) FROM pg_lock_status() l,
      LATERAL (SELECT (@schema@.tenths_of(now()) - l.objid::bigint + 2147483648) % 2147483648) t (age)
    WHERE l.locktype = 'advisory' AND l.classid = '@schema@.outbox'::regclass AND l.objsubid = 2 AND t.age < 1073741824 AND
      l.database = (SELECT d.oid FROM pg_database d WHERE d.datname = current_database()));
BEGIN
  visited := @schema@.visited_in_outbox();
  SELECT @schema@.floor_at(t.at) INTO at FROM (SELECT least(now(), c_open,
    (SELECT o.next_at FROM @schema@.outbox o WHERE o.broker = p_broker AND o.next_at <= now() ORDER BY 1 LIMIT 1),
    (SELECT d.due_at FROM @schema@.outbox_delayed d WHERE d.broker = p_broker AND d.due_at <= now() ORDER BY 1 LIMIT 1))
    @FENCE@) t (at);
  visited := @schema@.visited_in_outbox() - visited;
END $$;

-- Returns whether a message for this broker is due, in the outbox or among the delayed messages.
CREATE OR REPLACE FUNCTION @schema@.is_outbox_due(p_broker text) RETURNS boolean
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ AS $$
BEGIN
  RETURN (SELECT o.next_at <= now() FROM @schema@.outbox o WHERE o.broker = p_broker ORDER BY o.next_at LIMIT 1) IS TRUE OR
    @schema@.is_delayed_due(p_broker);
END $$;

-- Moves delayed messages that are due to the outbox: at most p_most, and no more once they have 16 MiB.  Only the publisher
-- that has the lease calls this, so they keep their order.  They count as written now.
-- A timeout that an open transaction has cancelled is skipped.  Messages without a name need no lock for that.
CREATE OR REPLACE FUNCTION @schema@.release_delayed(p_broker text, p_most integer) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ @PLAN_ONCE@ AS $$
DECLARE
  r       record;
  v_bytes bigint := 0;
  v_floor timestamptz := @schema@.scan_floor();
BEGIN
  IF isfinite(v_floor) AND (
    SELECT count(d.order_key) > 0 FROM (
      SELECT x.order_key FROM @schema@.outbox_delayed x WHERE x.broker = p_broker AND x.due_at BETWEEN v_floor AND now()
      ORDER BY x.due_at, x.id LIMIT p_most) d)
  THEN
    v_floor := '-infinity'; -- An earlier message of the same order key may be below the floor.
  END IF;
  FOR r IN
    SELECT d.due_at, d.id, octet_length(d.body) AS size, d.order_key FROM @schema@.outbox_delayed d
    WHERE d.broker = p_broker AND d.due_at BETWEEN v_floor AND now() AND (d.name IS NULL OR (
      @LOOKUP@ FROM @schema@.outbox_delayed l WHERE l.ctid = d.ctid FOR UPDATE SKIP LOCKED))
    ORDER BY d.due_at, d.id LIMIT p_most
  LOOP
    EXIT WHEN r.order_key IS NOT NULL AND isfinite(v_floor);
    WITH due AS (
      DELETE FROM @schema@.outbox_delayed d WHERE d.broker = p_broker AND d.due_at = r.due_at AND d.id = r.id RETURNING d.*)
    INSERT INTO @schema@.outbox (broker, next_at, order_key, exchange, routing_key, properties, body, history, cause_terms)
    SELECT d.broker, now(), d.order_key, d.exchange, d.routing_key, d.properties, d.body, d.history, d.cause_terms FROM due d;
    v_bytes := v_bytes + r.size;
    EXIT WHEN v_bytes >= 16777216;
  END LOOP;
END $$;

-- Chooses at most p_most messages for a broker, except those in p_held, which the caller already has.  The caller,
-- identified by p_token, gets a lease: for p_lease_ms, no other caller is given any messages.  The lease is released if
-- p_lease_ms is 0, or if no message is due.  But under an old snapshot, each version of the lease slows down later calls.  So
-- with a floor, the lease is written at most once a second.
--
-- A message holds back later messages with the same order_key.  One call postpones up to 1000 of these, so that they are
-- not scanned again and again.  Each becomes due when its predecessor is published.
--
-- Messages go oldest first.  But if there are more than a call takes, and the oldest ones are held back or likely to
-- fail (p_are_failing), half of p_most goes to newest_outbox and overtake_outbox.
--
-- has_more says that the next call may find messages, even if this call has found none.  If another publisher has the
-- lease, waits_for is the id of the first due message.
CREATE OR REPLACE FUNCTION @schema@.choose_outbox(
  p_broker text, p_token bigint, p_lease_ms bigint, p_held bigint[], p_most integer, p_are_failing boolean,
  OUT ids bigint[], OUT has_more boolean, OUT waits_for bigint)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ @PLAN_ONCE@ AS $$
DECLARE
  c_followers CONSTANT integer := 1000;
  c_lease     CONSTANT interval := p_lease_ms * interval '1 millisecond';
  c_floor     CONSTANT timestamptz := @schema@.scan_floor();
  c_spare     CONSTANT interval := isfinite(c_floor)::integer * interval '1 second';
  c_first     CONSTANT bigint := (
    SELECT o.id FROM @schema@.outbox o WHERE o.broker = p_broker AND o.next_at BETWEEN c_floor AND now()
    ORDER BY o.next_at, o.id LIMIT 1);
  c_is_delayed_due CONSTANT boolean := @schema@.is_delayed_due(p_broker);
  v_followers bigint[] := '{}';
  v_id        bigint;
  v_head      bigint;
  v_has_lease boolean := false;
BEGIN
  ids := '{}';
  has_more := false;
  IF c_spare > '0' AND p_lease_ms > 0 THEN
    v_has_lease := EXISTS (
      SELECT FROM @schema@.outbox_lease l
      WHERE l.broker = p_broker AND l.token = p_token AND l.until - clock_timestamp() BETWEEN c_lease AND c_lease + c_spare);
  END IF;
  IF p_lease_ms = 0 OR (c_first IS NULL AND NOT c_is_delayed_due) THEN
    DELETE FROM @schema@.outbox_lease l WHERE l.broker = p_broker AND l.token = p_token AND NOT v_has_lease;
    RETURN;
  END IF;
  -- A lease that ends much later than a new one was given before the clock was set back.
  INSERT INTO @schema@.outbox_lease AS l (broker, token, until)
  SELECT p_broker, p_token, clock_timestamp() + c_lease + c_spare WHERE NOT v_has_lease
  ON CONFLICT (broker) DO UPDATE SET token = excluded.token, until = excluded.until
    WHERE l.token = excluded.token OR l.until NOT BETWEEN clock_timestamp() AND clock_timestamp() + c_lease + '1 minute';
  IF NOT FOUND AND NOT v_has_lease THEN
    waits_for := c_first;
    RETURN;
  ELSIF c_is_delayed_due THEN
    PERFORM @schema@.release_delayed(p_broker, p_most);
  END IF;
  FOR v_id, v_head IN
    SELECT o.id, CASE WHEN o.order_key IS NOT NULL THEN (
      SELECT e.id FROM @schema@.outbox e WHERE e.broker = p_broker AND e.order_key BETWEEN o.order_key AND o.order_key
      ORDER BY e.order_key, e.id LIMIT 1) END
    FROM @schema@.outbox o
    WHERE o.broker = p_broker AND o.next_at BETWEEN c_floor AND now() AND o.id NOT IN (SELECT unnest(p_held))
    ORDER BY o.next_at, o.id LIMIT p_most + c_followers
  LOOP
    EXIT WHEN cardinality(ids) = p_most OR cardinality(v_followers) = c_followers;
    IF v_id <> v_head THEN
      v_followers := v_followers || v_id;
    ELSE
      ids := ids || v_id;
    END IF;
  END LOOP;
  -- If release_delayed has skipped all that is due, the caller must not ask again at once.
  has_more := c_is_delayed_due AND ids <> '{}';
  IF v_followers <> '{}' THEN
    UPDATE @schema@.outbox o SET next_at = now() + interval '5 minutes'
    WHERE o.id = ANY (ARRAY(SELECT x.id FROM @schema@.outbox x WHERE x.id = ANY (v_followers) FOR UPDATE SKIP LOCKED));
    has_more := has_more OR (FOUND AND (c_is_delayed_due OR cardinality(v_followers) = c_followers));
  END IF;
  IF cardinality(v_followers) = c_followers OR (p_are_failing AND cardinality(ids) = p_most AND p_most > 0) THEN
    ids := ARRAY(
      SELECT t.id FROM unnest(
        (@schema@.newest_outbox(p_broker, p_held))[:p_most / 2] ||
        @schema@.overtake_outbox(p_broker, p_held, (p_most + 1) / 2) || ids) WITH ORDINALITY t (id, n)
      GROUP BY t.id ORDER BY min(t.n) LIMIT p_most);
  END IF;
END $$;

-- Returns the messages p_ids in this order.  It stops when their bodies reach p_bytes, but returns at least one.
--
-- If messages are returned, synchronous_commit is set to p_commit.  That also makes the commits that wrote them durable,
-- so no message is published that a crash of the server undoes.
--
-- is_mandatory is NULL if the message does not set it.
CREATE OR REPLACE FUNCTION @schema@.read_outbox_messages(p_ids bigint[], p_bytes bigint, p_commit text)
RETURNS TABLE (
  id bigint, exchange text, routing_key bytea, properties text, body bytea, consumer text, parked bigint,
  attempts integer, reason text, detail text, queue text, parked_exchange bytea, parked_routing_key bytea,
  parked_properties bytea, body_size bigint, error text, is_answer boolean, correlation_id bytea, is_mandatory boolean)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
#variable_conflict use_column
BEGIN
  RETURN QUERY
  SELECT o.id, o.exchange, o.routing_key, o.properties, o.body, o.consumer, o.parked, o.attempts, o.reason,
         o.detail, o.queue, o.parked_exchange, o.parked_routing_key, o.parked_properties, o.body_size, o.error,
         o.is_answer, o.correlation_id, o.is_mandatory
  FROM (
    SELECT o.id, o.exchange, coalesce(o.body, p.body) AS body, o.is_answer, o.correlation_id,
           (CASE WHEN o.properties -> 'mandatory' IS NULL THEN o.properties ELSE o.properties - 'mandatory' END)::text
             AS properties,
           o.properties -> 'mandatory' <> 'false' AS is_mandatory,
           CASE WHEN o.is_answer THEN decode(o.routing_key, 'escape')
             ELSE convert_to(o.routing_key, 'UTF8') END AS routing_key,
           p.consumer_name AS consumer, o.parked, p.attempts, p.reason, p.detail, p.queue, p.exchange AS parked_exchange,
           p.routing_key AS parked_routing_key, p.properties AS parked_properties, p.body_size, o.error,
           sum(octet_length(coalesce(o.body, p.body, ''))) OVER (
             ROWS BETWEEN UNBOUNDED PRECEDING AND 1 PRECEDING) AS before
    FROM unnest(p_ids) t (id)
    CROSS JOIN LATERAL (SELECT * FROM @schema@.outbox o WHERE o.id = t.id @FENCE@) o
    LEFT JOIN LATERAL (
      SELECT p.*, (SELECT c.name FROM @schema@.consumer c WHERE c.id = p.consumer) AS consumer_name
      FROM @schema@.parked p WHERE p.id = o.parked @FENCE@) p ON true) o
  WHERE coalesce(o.before, 0) < p_bytes;
  IF FOUND THEN
    PERFORM set_config('synchronous_commit', p_commit, true);
  END IF;
END $$;

-- Deletes messages that the broker has confirmed, and records that.  The next message with the same order_key is due now.
CREATE OR REPLACE FUNCTION @schema@.end_outbox(p_ids bigint[]) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ @PLAN_ONCE@ AS $$
DECLARE
  v_records bigint[];
BEGIN
  WITH published AS (DELETE FROM @schema@.outbox o WHERE o.id = ANY (p_ids) RETURNING o.id, o.broker, o.order_key, o.history),
  woken AS (
    UPDATE @schema@.outbox o SET next_at = now()
    WHERE o.id = ANY (ARRAY(
      SELECT (
        SELECT n.id FROM @schema@.outbox n
        WHERE n.broker = p.broker AND n.order_key BETWEEN p.order_key AND p.order_key AND n.id > p.id
        ORDER BY n.order_key, n.id LIMIT 1)
      FROM published p WHERE p.order_key IS NOT NULL)))
  SELECT array_agg(p.history) INTO v_records FROM published p WHERE p.history IS NOT NULL;
  IF v_records IS NOT NULL THEN
    PERFORM @schema@.end_sending(v_records, 'sent');
  END IF;
END $$;

-- Postpones messages that could not be published: by 1 s, then twice as long each time, up to 5 min.  Replies are dropped
-- if the broker cannot read their direct reply-to address, which the sender of the request then made up.  p_errors has
-- one UTF-8 text for each message.
CREATE OR REPLACE FUNCTION @schema@.fail_outbox(p_ids bigint[], p_errors bytea[]) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ @PLAN_ONCE@ AS $$
DECLARE
  v_id    bigint;
  v_error text;
  r       record;
BEGIN
  FOR v_id, v_error IN SELECT t.id, convert_from(t.error, 'UTF8') FROM unnest(p_ids, p_errors) t (id, error) LOOP
    UPDATE @schema@.outbox o
    SET attempts = o.attempts + 1, error = v_error,
        next_at = clock_timestamp() +
          least(300, 2 ^ least(o.attempts, 9)) * (0.8 + 0.4 * random()) * interval '1 second'
    WHERE o.id = v_id RETURNING o.broker, o.routing_key INTO r;
    IF v_error LIKE '541 %' AND r.routing_key LIKE 'amq.rabbitmq.reply-to.%' THEN
      DELETE FROM @schema@.outbox o WHERE o.is_answer AND o.routing_key = r.routing_key AND o.id = ANY (v_id || ARRAY(
        SELECT x.id FROM (
          SELECT o.id, @schema@.outbox_lane(o.exchange, o.is_answer, o.routing_key, o.order_key) AS lane
          FROM @schema@.outbox o WHERE o.broker = r.broker AND o.attempts = 0) x
        WHERE x.lane BETWEEN @schema@.outbox_lane('', true, r.routing_key, NULL)
          AND @schema@.outbox_lane('', true, r.routing_key, NULL)
        ORDER BY x.lane, x.id LIMIT 1000));
    END IF;
  END LOOP;
END $$;

-- Counts up to 1000 messages for a broker whose last attempt has failed, and returns the error of the oldest.
CREATE OR REPLACE FUNCTION @schema@.refused_outbox(p_broker text, OUT messages bigint, OUT error text)
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ AS $$
BEGIN
  SELECT count(*), (array_agg(x.error))[1] INTO messages, error FROM (
    SELECT o.error FROM @schema@.outbox o WHERE o.broker = p_broker AND o.attempts > 0 ORDER BY o.created_at LIMIT 1000) x;
END $$;

-- Returns those of the first 100 brokers for which a message has been due for 15 s while no publisher has the lease.
CREATE OR REPLACE FUNCTION @schema@.unserved_outbox() RETURNS SETOF text
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ AS $$
DECLARE
  r       record;
  v_found text[] := '{}';
BEGIN
  SELECT o.broker, o.next_at INTO r FROM @schema@.outbox o WHERE o.broker IS NOT NULL ORDER BY o.broker, o.next_at LIMIT 1;
  FOR i IN 1 .. 100 LOOP
    EXIT WHEN r.broker IS NULL;
    v_found := v_found || CASE WHEN r.next_at < now() - interval '15 seconds' THEN r.broker END;
    SELECT o.broker, o.next_at INTO r FROM @schema@.outbox o WHERE o.broker > r.broker ORDER BY o.broker, o.next_at LIMIT 1;
  END LOOP;
  SELECT d.broker, d.due_at AS next_at INTO r FROM @schema@.outbox_delayed d ORDER BY d.broker, d.due_at LIMIT 1;
  FOR i IN 1 .. 100 LOOP
    EXIT WHEN r.broker IS NULL;
    v_found := v_found || CASE WHEN r.next_at < now() - interval '15 seconds' THEN r.broker END;
    SELECT d.broker, d.due_at AS next_at INTO r FROM @schema@.outbox_delayed d
    WHERE d.broker > r.broker ORDER BY d.broker, d.due_at LIMIT 1;
  END LOOP;
  RETURN QUERY SELECT DISTINCT b.name FROM unnest(v_found) b (name)
  WHERE b.name IS NOT NULL AND NOT EXISTS (SELECT FROM @schema@.outbox_lease l WHERE l.broker = b.name AND l.until > now())
  ORDER BY 1;
END $$;
