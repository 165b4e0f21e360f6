-- SPDX-License-Identifier: MIT
-- Functions: copies of a parked message that differ from it.
--
-- Key and fingerprint say which messages are the same once work is committed.  Until then, a copy may be a correction
-- of any other part.  So it gets a row of its own, and its digest stands behind the fingerprint of that row.

-- The fingerprint of a parked message without such a digest.  That has 32 bytes, and a fingerprint has fewer.
CREATE OR REPLACE FUNCTION @schema@.plain_fingerprint(p_stored bytea) RETURNS bytea
LANGUAGE sql IMMUTABLE RETURN substr(p_stored, 1, length(p_stored) % 32);

-- The properties and headers of parked.properties, in their order.  A property is called like the header that a dead
-- letter has for it.  Strings are given by their content; other values in a header begin with the letter of their type.
-- What cannot be read is one value without a name.
CREATE OR REPLACE FUNCTION @schema@.read_properties(p_raw bytea) RETURNS TABLE (name text, value bytea)
LANGUAGE plpgsql IMMUTABLE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  c_names CONSTANT text[] := '{content-type, content-encoding, headers, delivery-mode, priority, correlation-id, reply-to,
    expiration, message-id, timestamp, type, user-id, app-id, cluster-id}';
  c_raw   CONSTANT bytea := p_raw || decode(repeat('00', 300), 'hex'); -- so that no length lies outside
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

-- A hash of everything that a publisher has sent.  It leaves out the order of headers, what brokers add on the way, and
-- what a dead letter changes, so that a dead letter that is moved back to its queue is the same message.
CREATE OR REPLACE FUNCTION @schema@.message_digest(p_exchange bytea, p_routing_key bytea, p_properties bytea, p_body bytea)
RETURNS bytea LANGUAGE plpgsql IMMUTABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  RETURN sha256(sha256(p_body) || convert_to((
    SELECT jsonb_object_agg(x.name, encode(x.value, 'hex') ORDER BY x.n)::text -- the last one of a name counts
    FROM (
      VALUES ('inboxd-exchange', p_exchange, -1::bigint), ('inboxd-routing-key', p_routing_key, 0)
      UNION ALL
      SELECT regexp_replace(p.name, '^inboxd-(?=B?CC$|x-)', ''), p.value, p.ordinality
      FROM @schema@.read_properties(p_properties) WITH ORDINALITY p) x (name, value, n)
    WHERE x.name !~ '^x-(delivery-count|acquired-count|stream-offset|death|(first|last)-death-.*|received-from|shovelled.*)$'
      AND x.name NOT IN ('x-routed-by', 'x-opt-rabbitmq-received-time', 'timestamp_in_ms')
      AND x.name !~ '^inboxd-(delivery-mode|consumer|parked-id|reason|detail|attempts|queue|headers-dropped)$'), 'UTF8'));
END $$;

-- What the column fingerprint has, or would have, in the row of this message.  p_except: a row that does not count.
-- The caller has locked the key.
CREATE OR REPLACE FUNCTION @schema@.stored_fingerprint(
  p_consumer integer, p_key bytea, p_fingerprint bytea, p_exchange bytea, p_routing_key bytea, p_properties bytea,
  p_body bytea, p_except bigint) RETURNS bytea
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp SET enable_seqscan = off SET jit = off AS $$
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

-- The offset at which a message was read from a stream; NULL: it has none.  Offsets compare as these bytes do.
CREATE OR REPLACE FUNCTION @schema@.offset_in_stream(p_properties bytea) RETURNS bytea
LANGUAGE plpgsql IMMUTABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  RETURN (SELECT p.value FROM @schema@.read_properties(p_properties) WITH ORDINALITY p
    WHERE p.name = 'x-stream-offset' ORDER BY p.ordinality DESC LIMIT 1);
END $$;

-- Whether a message was parked before an operator accepted other rules.  Then its key may be that of another message
-- today.  But one whose effect outside may have happened keeps the key that the other side knows.
CREATE OR REPLACE FUNCTION @schema@.has_old_key(p_consumer integer, p_key bytea, p_parked_at timestamptz) RETURNS boolean
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp SET enable_seqscan = off SET jit = off AS $$
BEGIN
  RETURN EXISTS (SELECT FROM @schema@.consumer c WHERE c.id = p_consumer AND c.rekeyed_at > p_parked_at) AND
    NOT EXISTS (SELECT FROM @schema@.in_progress x WHERE x.consumer = p_consumer AND x.key = p_key);
END $$;

-- The work of a parked message is committed with this transaction, or was before.  Deletes its row if it still has this
-- token, and the rows of its copies, which are duplicates now.  Discarded ones stay, as always.
CREATE OR REPLACE FUNCTION @schema@.finish_parked(p_id bigint, p_token bigint) RETURNS SETOF bigint
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp SET enable_seqscan = off SET jit = off AS $$
DECLARE
  r record;
BEGIN
  DELETE FROM @schema@.parked x WHERE x.id = p_id AND x.state || '' = 'waiting' AND x.token = p_token
  RETURNING x.consumer, x.key, @schema@.plain_fingerprint(x.fingerprint) AS fingerprint INTO r;
  IF FOUND THEN
    RETURN NEXT p_id;
    DELETE FROM @schema@.parked WHERE id = ANY (ARRAY(
      SELECT x.id FROM @schema@.parked x
      WHERE x.consumer = r.consumer AND x.key = r.key AND x.state || '' <> 'discarded' AND
        @schema@.plain_fingerprint(x.fingerprint) = r.fingerprint AND NOT @schema@.has_old_key(x.consumer, x.key, x.parked_at)
      FOR UPDATE SKIP LOCKED));
  END IF;
END $$;
