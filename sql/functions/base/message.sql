-- SPDX-License-Identifier: MIT
-- These functions read and compare the parts of a stored message, and make its search terms.

-- Strips the digest from parked.fingerprint.  A digest has 32 bytes, and a fingerprint has fewer.
CREATE OR REPLACE FUNCTION @schema@.plain_fingerprint(p_stored bytea) RETURNS bytea
LANGUAGE sql IMMUTABLE RETURN substr(p_stored, 1, length(p_stored) % 32);

-- Returns a value for parked.fingerprint that no other row of the key has.
CREATE OR REPLACE FUNCTION @schema@.unique_fingerprint(p_stored bytea) RETURNS bytea
LANGUAGE sql RETURN @schema@.plain_fingerprint(p_stored) || sha256(uuid_send(gen_random_uuid()));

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
      AND x.name !~ '^inboxd-(delivery-mode|consumer|parked-id|reason|detail|attempts|queue|failed-at|headers-dropped)$'), 'UTF8'));
END $$;

-- Returns the stream offset of a message as bytes that sort like the offsets, or NULL if it has no offset.
CREATE OR REPLACE FUNCTION @schema@.offset_in_stream(p_properties bytea) RETURNS bytea
LANGUAGE plpgsql IMMUTABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  RETURN (SELECT p.value FROM @schema@.read_properties(p_properties) WITH ORDINALITY p
    WHERE p.name = 'x-stream-offset' ORDER BY p.ordinality DESC LIMIT 1);
END $$;

-- Returns -1, 0 or 1, as order_compare in src/message/order.c does.  Two recent times are compared in the same unit.
CREATE OR REPLACE FUNCTION @schema@.compare_versions(a bigint, b bigint) RETURNS integer
LANGUAGE plpgsql IMMUTABLE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  x numeric;
  y numeric;
BEGIN
  FOR i IN 0 .. CASE WHEN least(a, b) >= 1e9 THEN 3 ELSE -1 END LOOP
    x := CASE WHEN a >= 1e9 * 1000 ^ i::numeric AND a < 4.2e9 * 1000 ^ i::numeric THEN a * 1000 ^ (3 - i)::numeric ELSE x END;
    y := CASE WHEN b >= 1e9 * 1000 ^ i::numeric AND b < 4.2e9 * 1000 ^ i::numeric THEN b * 1000 ^ (3 - i)::numeric ELSE y END;
  END LOOP;
  RETURN sign(coalesce(CASE WHEN x = a OR y = b OR abs(x - y) < 10 * 31556952e9 THEN x - y END, a::numeric - b));
END $$;

-- The detail of a parked message without what differs from message to message, to group by: the rows and values that
-- PostgreSQL quotes, UUIDs and numbers.  HTTP statuses and error codes stay.  Publishers can choose a part of the text, so
-- the patterns have no look-behind, which is slow.
CREATE OR REPLACE FUNCTION @schema@.error_pattern(p_detail text) RETURNS text
LANGUAGE plpgsql IMMUTABLE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  v_text text := left(p_detail, 300);
BEGIN
  v_text := regexp_replace(v_text, '(Failing row contains |\)=)\(.*', '\1(...)');
  v_text := regexp_replace(v_text, '(: |value )"[^"]*"?', '\1"..."');
  v_text := regexp_replace(v_text, '[0-9a-fA-F]{8}(?:-[0-9a-fA-F]{4}){4}[0-9a-fA-F]{8}|0x[0-9a-fA-F]+', 'N', 'g');
  v_text := regexp_replace(v_text, '^(work was committed), first at [^;]*', '\1');
  -- Every match gets an N, and codes lose it again.
  v_text := regexp_replace(v_text, '((?:status|code|HTTP|SQLSTATE|answered) [0-9][0-9A-Z]*)|[0-9]+', '\1N', 'g');
  RETURN regexp_replace(v_text, '((?:status|code|HTTP|SQLSTATE|answered) [0-9][0-9A-Z]*)N', '\1', 'g');
END $$;

-- Returns the term for a named value, as src/message/terms.c writes it.  The names of history.search have no colon.  The
-- others are ":key", ":of", ":cause" and ":from" for the uid, key and consumer of the message that has sent this one,
-- ":replays" for replay_of, ":unread" for a name whose source could not use the body, and in the history ":build" and
-- ":version" for the plugin that has handled it.
CREATE OR REPLACE FUNCTION @schema@.term(p_name text, p_value text) RETURNS text
LANGUAGE sql STABLE
RETURN p_name || '=' || CASE WHEN length(convert_to(p_value, 'UTF8')) > 255
  THEN 'sha256:' || encode(sha256(convert_to(p_value, 'UTF8')), 'hex')
  ELSE replace(encode(convert_to(p_value, 'UTF8'), 'escape'), chr(10), chr(92) || '012') END;

-- Splits terms as a daemon sends them.
CREATE OR REPLACE FUNCTION @schema@.split_terms(p_terms bytea) RETURNS text[]
LANGUAGE sql STABLE
RETURN string_to_array(convert_from(p_terms, 'SQL_ASCII') COLLATE "C", chr(10));

-- Returns a term as outbox.cause_terms has it.  These values pass through a setting, so they are not readable.
CREATE OR REPLACE FUNCTION @schema@.hash_term(p_term text) RETURNS text
LANGUAGE sql STABLE RETURN split_part(p_term, '=', 1) || '=' || left(encode(sha256(convert_to(p_term, 'UTF8')), 'hex'), 32);

-- Returns a result of hash_term as the header inboxd-about has it.  Without the salt, a receiver cannot test a guessed value.
CREATE OR REPLACE FUNCTION @schema@.salt_term(p_hashed text, p_salt uuid) RETURNS text
LANGUAGE sql STABLE RETURN @schema@.hash_term(p_hashed || p_salt::text);
