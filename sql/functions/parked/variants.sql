-- SPDX-License-Identifier: MIT
-- These functions handle the contents of a parked message: its differing copies and its corrections.
--
-- Key and fingerprint say which messages are the same once work is committed.  Until then, a copy may be a correction
-- of any other part.  So it gets a row of its own, and its digest stands behind the fingerprint of that row.  Where
-- the inbox decides, only one fingerprint of a key can be committed, so all rows of the key are one message.  The row
-- with the highest id is the newest content, and only that one runs.

-- Strips the digest from parked.fingerprint.  A digest has 32 bytes, and a fingerprint has fewer.
CREATE OR REPLACE FUNCTION @schema@.plain_fingerprint(p_stored bytea) RETURNS bytea
LANGUAGE sql IMMUTABLE RETURN substr(p_stored, 1, length(p_stored) % 32);

-- Returns the properties and headers of parked.properties in their order.  A property has the name of its header in a
-- dead letter.  A header value that is not a string begins with the letter of its type.  If the input cannot be parsed, a
-- last row without a name has all of it.
CREATE OR REPLACE FUNCTION @schema@.read_properties(p_raw bytea) RETURNS TABLE (name text, value bytea)
LANGUAGE plpgsql IMMUTABLE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  c_names CONSTANT text[] := '{content-type, content-encoding, headers, delivery-mode, priority, correlation-id, reply-to,
    expiration, message-id, timestamp, type, user-id, app-id, cluster-id}';
  c_raw   CONSTANT bytea := p_raw || decode(repeat('00', 300), 'hex'); -- The padding keeps all reads in bounds.
  c_flags CONSTANT integer := get_byte(c_raw, 0) * 256 + get_byte(c_raw, 1);
  v_at    bigint := 2;
  v_table bigint;
  v_end   bigint := 0;
  v_size  bigint;
  v_type  text;
BEGIN
  FOR i IN 1 .. 14 LOOP
    CONTINUE WHEN c_flags & (1 << (16 - i)) = 0 OR v_at > length(p_raw);
    name := 'inboxd-' || c_names[i];
    IF c_names[i] = 'headers' THEN
      v_table := v_at + 4;
      v_at := v_table + ('x' || encode(substr(c_raw, v_at::integer + 1, 4), 'hex'))::bit(32)::bigint;
      v_end := least(v_at, length(p_raw));
    ELSE
      v_size := CASE i WHEN 4 THEN 1 WHEN 5 THEN 1 WHEN 10 THEN 8 ELSE 1 + get_byte(c_raw, v_at::integer) END;
      value := substr(c_raw, v_at::integer + CASE WHEN i IN (4, 5, 10) THEN 1 ELSE 2 END,
        v_size::integer - CASE WHEN i IN (4, 5, 10) THEN 0 ELSE 1 END);
      v_at := v_at + v_size;
      RETURN NEXT;
    END IF;
  END LOOP;
  WHILE v_table < v_end LOOP
    v_size := get_byte(c_raw, v_table::integer);
    name := encode(substr(c_raw, v_table::integer + 2, v_size::integer), 'escape');
    v_table := v_table + 1 + v_size;
    v_type := encode(substr(c_raw, v_table::integer + 1, 1), 'escape');
    v_size := CASE WHEN v_type = 'V' THEN 0 WHEN strpos('tbB', v_type) > 0 THEN 1 WHEN strpos('su', v_type) > 0 THEN 2
      WHEN strpos('Iif', v_type) > 0 THEN 4 WHEN v_type = 'D' THEN 5 WHEN strpos('lLdT', v_type) > 0 THEN 8
      WHEN strpos('SxAF', v_type) > 0 THEN 4 + ('x' || encode(substr(c_raw, v_table::integer + 2, 4), 'hex'))::bit(32)::bigint
      END;
    EXIT WHEN v_size IS NULL OR v_table + 1 + v_size > v_end;
    value := CASE v_type WHEN 'S' THEN substr(c_raw, v_table::integer + 6, v_size::integer - 4)
      ELSE substr(c_raw, v_table::integer + 1, v_size::integer + 1) END;
    v_table := v_table + 1 + v_size;
    RETURN NEXT;
  END LOOP;
  IF v_at <> length(p_raw) OR v_table <> v_end THEN
    RETURN QUERY SELECT '', p_raw;
  END IF;
END $$;

-- Hashes everything that a publisher has sent.  The hash ignores the order of headers, what brokers add on the way, and
-- what a dead letter changes, so that a dead letter that is moved back to its queue is the same message.
CREATE OR REPLACE FUNCTION @schema@.message_digest(p_exchange bytea, p_routing_key bytea, p_properties bytea, p_body bytea)
RETURNS bytea LANGUAGE plpgsql IMMUTABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  RETURN sha256(sha256(p_body) || convert_to((
    SELECT jsonb_object_agg(x.name, encode(x.value, 'hex') ORDER BY x.n)::text -- The last value of a name wins.
    FROM (
      VALUES ('inboxd-exchange', p_exchange, -1::bigint), ('inboxd-routing-key', p_routing_key, 0)
      UNION ALL
      SELECT regexp_replace(p.name, '^inboxd-(?=B?CC$|x-)', ''), p.value, p.ordinality
      FROM @schema@.read_properties(p_properties) WITH ORDINALITY p) x (name, value, n)
    WHERE x.name !~ '^x-(delivery-count|acquired-count|stream-offset|death|(first|last)-death-.*|received-from|shovelled.*)$'
      AND x.name NOT IN ('x-routed-by', 'x-opt-rabbitmq-received-time', 'timestamp_in_ms')
      AND x.name !~ '^inboxd-(delivery-mode|consumer|parked-id|reason|detail|attempts|queue|headers-dropped)$'), 'UTF8'));
END $$;

-- Returns the value that parked.fingerprint has, or would have, for this message.  The row p_except is ignored.  The
-- caller has locked the key.
CREATE OR REPLACE FUNCTION @schema@.stored_fingerprint(
  p_consumer integer, p_key bytea, p_fingerprint bytea, p_exchange bytea, p_routing_key bytea, p_properties bytea,
  p_body bytea, p_except bigint) RETURNS bytea
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  r        @schema@.parked;
  v_digest bytea;
BEGIN
  IF NOT EXISTS (SELECT FROM @schema@.parked x WHERE x.consumer = p_consumer AND x.key = p_key) THEN
    RETURN p_fingerprint;
  END IF;
  v_digest := @schema@.message_digest(p_exchange, p_routing_key, p_properties, p_body);
  SELECT * INTO r FROM @schema@.parked x
  WHERE x.consumer = p_consumer AND x.key = p_key AND x.fingerprint = p_fingerprint || v_digest;
  IF NOT FOUND THEN
    SELECT * INTO r FROM @schema@.parked x
    WHERE x.consumer = p_consumer AND x.key = p_key AND x.fingerprint = p_fingerprint;
  END IF;
  IF r.fingerprint = p_fingerprint AND r.id IS DISTINCT FROM p_except AND
    @schema@.message_digest(r.exchange, r.routing_key, r.properties, @schema@.parked_body(r.id)) <> v_digest THEN
    RETURN p_fingerprint || v_digest;
  END IF;
  RETURN coalesce(r.fingerprint, p_fingerprint);
END $$;

-- Returns the stream offset of a message as bytes that sort like the offsets, or NULL if it has no offset.
CREATE OR REPLACE FUNCTION @schema@.offset_in_stream(p_properties bytea) RETURNS bytea
LANGUAGE plpgsql IMMUTABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  RETURN (SELECT p.value FROM @schema@.read_properties(p_properties) WITH ORDINALITY p
    WHERE p.name = 'x-stream-offset' ORDER BY p.ordinality DESC LIMIT 1);
END $$;

CREATE OR REPLACE FUNCTION @schema@.is_by_inbox(p_rules integer) RETURNS boolean
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  RETURN EXISTS (SELECT FROM @schema@.rules r WHERE r.id = p_rules AND r.definition -> 'by_inbox' = 'true');
END $$;

-- Returns the row p_id and all rows with the same key and fingerprint.
CREATE OR REPLACE FUNCTION @schema@.copies_of(p_id bigint) RETURNS TABLE (id bigint, state text, changed_at timestamptz)
LANGUAGE plpgsql ROWS 2 SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
DECLARE
  r record;
BEGIN
  SELECT x.consumer, x.key, @schema@.plain_fingerprint(x.fingerprint) AS fingerprint, x.state, x.changed_at INTO r
  FROM @schema@.parked x WHERE x.id = p_id;
  RETURN QUERY VALUES (p_id, r.state, r.changed_at) UNION ALL
  SELECT x.id, x.state, x.changed_at FROM @schema@.parked x
  WHERE x.consumer = r.consumer AND x.key = r.key AND x.id <> p_id AND
    x.fingerprint BETWEEN r.fingerprint AND r.fingerprint || decode(repeat('ff', 32), 'hex') AND
    @schema@.plain_fingerprint(x.fingerprint) = r.fingerprint;
END $$;

-- Returns the copies of a row, and the older contents that would run if these copies were gone.
CREATE OR REPLACE FUNCTION @schema@.contents_up_to(p_id bigint) RETURNS TABLE (id bigint)
LANGUAGE plpgsql ROWS 2 SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
DECLARE
  r        record;
  v_copies CONSTANT bigint[] :=
    ARRAY(SELECT c.id FROM @schema@.copies_of(p_id) c WHERE c.state <> 'discarded' ORDER BY 1 DESC);
BEGIN
  SELECT x.consumer, x.key, x.state <> 'mismatch' AND @schema@.is_by_inbox(x.rules) AS has_older INTO r
  FROM @schema@.parked x WHERE x.id = p_id;
  RETURN QUERY SELECT unnest(v_copies) UNION
  SELECT x.id FROM @schema@.parked x
  WHERE r.has_older AND x.consumer = r.consumer AND x.key = r.key AND x.id + 0 < v_copies[1] AND
    x.state || '' = 'waiting';
END $$;

-- Returns the last row of a key that may still run.  BETWEEN keeps the planner from reading the primary key backwards.
CREATE OR REPLACE FUNCTION @schema@.newest_of_key(p_consumer integer, p_key bytea) RETURNS bigint
LANGUAGE plpgsql STRICT SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ @PLAN_ONCE@ AS $$
BEGIN
  RETURN (
    SELECT x.id FROM @schema@.parked x
    WHERE x.consumer = p_consumer AND x.key BETWEEN p_key AND p_key AND x.state NOT IN ('mismatch', 'discarded')
    ORDER BY x.key DESC, x.id DESC LIMIT 1);
END $$;

-- Returns the row with the newest content of a message, or NULL if that is p_id.  If the outside call of p_id may have
-- had an effect, only a copy with the same fingerprint can replace it.  If the effect is done, no row can.
CREATE OR REPLACE FUNCTION @schema@.newer_content(p_id bigint) RETURNS bigint
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ AS $$
DECLARE
  r        record;
  v_id     bigint;
  v_effect text;
BEGIN
  SELECT x.consumer, x.key, x.fingerprint, x.rules INTO r FROM @schema@.parked x WHERE x.id = p_id;
  v_id := @schema@.newest_of_key(r.consumer, r.key);
  IF v_id IS NULL OR v_id <= p_id THEN
    RETURN NULL;
  END IF;
  SELECT nullif(x.effect, 'denied') INTO v_effect FROM @schema@.in_progress x
  WHERE x.consumer = r.consumer AND x.key = r.key AND NOT @schema@.fingerprints_differ(x.fingerprint, r.fingerprint);
  IF v_effect = 'done' THEN
    RETURN NULL;
  ELSIF v_effect IS NULL AND @schema@.is_by_inbox(r.rules) THEN
    RETURN v_id;
  END IF;
  RETURN (SELECT max(c.id) FROM @schema@.copies_of(p_id) c WHERE c.id > p_id AND c.state NOT IN ('mismatch', 'discarded'));
END $$;

-- Makes a due row wait until its newer content has run, and gives the newer row its place in the order.  Returns false if
-- the newer row will not run without an operator.  The caller has locked the row and the key.
CREATE OR REPLACE FUNCTION @schema@.wait_for_newer(p_id bigint, p_newer bigint) RETURNS boolean
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  r @schema@.parked;
  n @schema@.parked; -- All fields are NULL if the newer row is locked.
BEGIN
  SELECT * INTO r FROM @schema@.parked x WHERE x.id = p_id;
  SELECT * INTO n FROM @schema@.parked x WHERE x.id = p_newer FOR NO KEY UPDATE SKIP LOCKED;
  IF n.state = 'failed' AND r.lane = 'urgent' AND n.changed_at < r.changed_at THEN -- parked_retry missed the newer row.
    PERFORM @schema@.make_urgent(n.id);
    SELECT * INTO n FROM @schema@.parked x WHERE x.id = p_newer;
  END IF;
  IF n.entity <> r.entity THEN
    UPDATE @schema@.parked x SET entity = NULL, is_replaced = true WHERE x.id = r.id;
  ELSIF n.entity = r.entity AND n.place > r.place THEN
    UPDATE @schema@.parked x
    SET place = r.place, next_at = coalesce(x.next_at, CASE x.state WHEN 'waiting' THEN clock_timestamp() END)
    WHERE x.id = n.id RETURNING x.next_at INTO n.next_at;
  END IF;
  IF n.lane = 'delayed' AND r.lane <> 'delayed' THEN
    UPDATE @schema@.parked x SET lane = 'awaited' WHERE x.id = n.id;
  END IF;
  IF n.id IS NOT NULL AND n.next_at IS NULL THEN
    RETURN n.state = 'waiting' AND @schema@.wait_behind(r.id);
  END IF;
  UPDATE @schema@.parked x
  SET next_at = interval '500 ms' +
    greatest(clock_timestamp(), CASE WHEN n.token IS DISTINCT FROM n.run_token THEN n.next_at END),
      lane = CASE WHEN n.lane IN ('delayed', 'awaited') AND x.lane <> 'delayed' THEN 'awaited'
        WHEN x.lane = 'urgent' THEN 'retry' ELSE x.lane END,
      token = nextval('@schema@.parked_token')
  WHERE x.id = r.id;
  RETURN true;
END $$;

-- Deletes a parked message whose work is committed, now or earlier, if its row still has this token.  Also deletes its
-- copies, which are duplicates now, except discarded ones.  Returns the ids of the deleted rows.
--
-- A remaining copy could run again, so the function waits for locked copies, but only while it holds the key's lock.
CREATE OR REPLACE FUNCTION @schema@.finish_parked(p_id bigint, p_token bigint) RETURNS SETOF bigint
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  r record;
BEGIN
  DELETE FROM @schema@.parked x WHERE x.id = p_id AND x.state || '' = 'waiting' AND x.token = p_token AND
    pg_try_advisory_xact_lock(@schema@.key_lock(x.consumer, x.key)) IS NOT FALSE
  RETURNING x.consumer, x.key, @schema@.plain_fingerprint(x.fingerprint) AS fingerprint, x.rules INTO r;
  IF FOUND THEN
    RETURN NEXT p_id;
    RETURN QUERY DELETE FROM @schema@.parked x
    WHERE x.consumer = r.consumer AND x.key = r.key AND x.state || '' <> 'discarded' AND
      @schema@.plain_fingerprint(x.fingerprint) = r.fingerprint AND
      (nullif(x.rules, 0) = r.rules OR NOT @schema@.has_old_key(x.consumer, x.key, x.parked_at))
    RETURNING x.id;
    -- Other contents are mismatches now.  They become due, because a delay would hide that and block their entity.
    UPDATE @schema@.parked x SET next_at = clock_timestamp()
    WHERE x.consumer = r.consumer AND x.key = r.key AND x.state || '' = 'waiting' AND x.next_at > clock_timestamp() AND
      x.rules + 0 = r.rules AND @schema@.is_by_inbox(x.rules);
  END IF;
END $$;

-- Returns whether a message was parked before an operator accepted other rules, so that its key may now belong to another
-- message.  A message whose outside effect may have happened keeps the key that the called service knows.
CREATE OR REPLACE FUNCTION @schema@.has_old_key(p_consumer integer, p_key bytea, p_parked_at timestamptz) RETURNS boolean
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
BEGIN
  RETURN EXISTS (SELECT FROM @schema@.consumer c WHERE c.id = p_consumer AND c.rekeyed_at > p_parked_at) AND
    NOT EXISTS (SELECT FROM @schema@.in_progress x WHERE x.consumer = p_consumer AND x.key = p_key);
END $$;
