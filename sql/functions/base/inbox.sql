-- SPDX-License-Identifier: MIT
-- Functions: keys, their fingerprints, locks and texts.

-- The parts of a fingerprint, as src/message/key.h has them.  What is not there is NULL.  content: the first bytes of the
-- hash of the decoded body, or else of the only hash.
CREATE OR REPLACE FUNCTION @schema@.fingerprint_parts(
  p_stored bytea, OUT rule bytea, OUT hash bytea, OUT content bytea, OUT is_decoded boolean, OUT kind bytea)
LANGUAGE plpgsql IMMUTABLE STRICT SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  c_whole CONSTANT integer := length(p_stored) % 32; -- see plain_fingerprint
  c_size  CONSTANT integer := 17 + (c_whole - 17) % 4;
BEGIN
  IF c_whole < 17 OR c_whole % 2 = 0 THEN
    RETURN;
  END IF;
  rule := substr(p_stored, 1, CASE WHEN c_size = 19 THEN 3 WHEN get_byte(p_stored, 0) = 1 THEN 1 ELSE 2 END);
  hash := substr(p_stored, length(rule) + 1, c_size - length(rule));
  is_decoded := c_whole - c_size >= 8;
  content := CASE WHEN is_decoded THEN substr(p_stored, c_size + 1, 8) ELSE substr(hash, 1, 8) END;
  kind := CASE WHEN (c_whole - c_size) % 8 = 4 THEN substr(p_stored, c_whole - 3, 4) END;
END $$;

-- Whether two fingerprints prove different content.  Fingerprints of different rules prove nothing.  The same
-- as in src/message/fingerprint.c.
CREATE OR REPLACE FUNCTION @schema@.fingerprints_differ(a bytea, b bytea) RETURNS boolean
LANGUAGE sql IMMUTABLE SET search_path = pg_catalog, pg_temp AS $$
  SELECT CASE WHEN a = b THEN false WHEN a <> b THEN (
    SELECT (substr(x.kind, 1, 1) = substr(y.kind, 1, 1) AND x.kind <> y.kind OR
      x.rule = y.rule AND x.hash <> y.hash AND NOT ((x.is_decoded OR y.is_decoded) AND x.content = y.content)) IS TRUE
    FROM @schema@.fingerprint_parts(a) x, @schema@.fingerprint_parts(b) y) END
$$;

-- Whether two messages have a label of the same name with different values: see src/message/labels.h.
CREATE OR REPLACE FUNCTION @schema@.labels_differ(a bytea, b bytea) RETURNS boolean
LANGUAGE plpgsql IMMUTABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  IF (a <> b) IS NOT TRUE THEN
    RETURN false;
  END IF;
  RETURN EXISTS (
    SELECT FROM generate_series(1, length(a), 4) i, generate_series(1, length(b), 4) k
    WHERE substr(a, i, 1) = substr(b, k, 1) GROUP BY i HAVING bool_and(substr(a, i, 4) <> substr(b, k, 4)));
END $$;

-- False if different rules have made two fingerprints.  The same as in src/message/fingerprint.c.
CREATE OR REPLACE FUNCTION @schema@.are_comparable(a bytea, b bytea) RETURNS boolean
LANGUAGE plpgsql IMMUTABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  RETURN a = b OR
    (nullif((@schema@.fingerprint_parts(a)).rule, '\x0000') = nullif((@schema@.fingerprint_parts(b)).rule, '\x0000'))
      IS NOT FALSE;
END $$;

-- The lock of a key, as the daemon computes it: the first 8 bytes of SHA-256 over the schema's name, a zero
-- byte, the consumer's id (4 bytes, big-endian) and the key.  Locks belong to the database, ids to the schema.
-- The names in its body are bound now.  So it needs no search path, and the planner can inline it.
CREATE OR REPLACE FUNCTION @schema@.key_lock(p_consumer integer, p_key bytea) RETURNS bigint
LANGUAGE sql STABLE
RETURN ('x' || encode(substr(sha256(
  convert_to(trim('@schema@', '"'), 'UTF8') || '\x00' || int4send(p_consumer) || p_key),
  1, 8), 'hex'))::bit(64)::bigint;

-- The server has room for some thousand locks in all.  So a function that users call for each of their rows asks this
-- before it takes one, and calls count_lock afterwards.
CREATE OR REPLACE FUNCTION @schema@.has_many_locks() RETURNS boolean
LANGUAGE sql STABLE
RETURN coalesce(nullif(current_setting('inboxd.locks', true), '')::bigint, 0) >= 500;

-- p_command: cmin of a row that the caller has just written, or NULL.  That is the number of writing statements so far.
-- It is at least the number of locks, and outlasts the RESET ALL between two messages of a batch.
CREATE OR REPLACE FUNCTION @schema@.count_lock(p_command cid) RETURNS text
LANGUAGE sql
RETURN set_config('inboxd.locks',
  (greatest(nullif(current_setting('inboxd.locks', true), '')::bigint, p_command::text::bigint, 0) + 1)::text, true);

-- Deletes rows of `started`, because these attempts have ended.  It looks for them one by one: the table seems small
-- to the planner, so a join would read it whole, with all rows that were deleted since the last vacuum.
CREATE OR REPLACE FUNCTION @schema@.end_runs(p_consumer integer, p_keys bytea[], p_fingerprints bytea[]) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
BEGIN
  DELETE FROM @schema@.started x WHERE x.ctid = ANY (ARRAY(
    SELECT (
      SELECT s.ctid FROM @schema@.started s
      WHERE s.consumer = p_consumer AND s.key = t.k AND s.fingerprint = t.f)
    FROM unnest(p_keys, p_fingerprints) AS t (k, f)));
END $$;

-- Takes back what one life of a consumer's process has counted in `started`: for attempts that ended without a
-- result, or for all of them after a stop (p_keys NULL).  It does not wait for locked rows: a transaction that is
-- about to commit deletes them.
CREATE OR REPLACE FUNCTION @schema@.take_back(p_name text, p_life bigint, p_keys bytea[]) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  v_consumer integer := (SELECT x.id FROM @schema@.consumer x WHERE x.name = p_name);
  v_rows     tid[];
BEGIN
  IF p_keys IS NULL THEN
    p_keys := ARRAY(SELECT x.key FROM @schema@.started x WHERE x.consumer = v_consumer AND x.life = p_life);
  END IF;
  v_rows := ARRAY(
    SELECT own.ctid FROM unnest(p_keys) AS t (k), LATERAL (
      SELECT x.ctid FROM @schema@.started x WHERE x.consumer = v_consumer AND x.key = t.k AND x.life = p_life
      FOR UPDATE SKIP LOCKED) own);
  DELETE FROM @schema@.started x WHERE x.ctid = ANY (v_rows) AND x.count = 1;
  UPDATE @schema@.started x SET count = x.count - 1, life = 0 WHERE x.ctid = ANY (v_rows);
END $$;

-- Sixteen pages of a table, from a random one on.  A small table is read whole, and a large one in many calls.
CREATE OR REPLACE FUNCTION @schema@.some_pages(p_table regclass, OUT first tid, OUT next tid)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  c_pages CONSTANT bigint := pg_relation_size(p_table) / current_setting('block_size')::bigint;
  c_first CONSTANT bigint := greatest(least(floor(random() * (c_pages + 15))::bigint - 15, c_pages - 16), 0);
BEGIN
  first := format('(%s,0)', c_first);
  next := format('(%s,0)', c_first + 16);
END $$;

-- A value of a key as readable text.  The inner query splits it into characters, in hexadecimal, or into bytes where
-- it is not UTF-8.  Those that utf8_is_visible (src/base/utf8.c) refuses are written as \x….
CREATE OR REPLACE FUNCTION @schema@.value_text(p_value bytea) RETURNS text
LANGUAGE sql IMMUTABLE STRICT SET search_path = pg_catalog, pg_temp AS $$
  SELECT CASE WHEN encode(p_value, 'escape') ~ '^([!-+\--[\]-~]([ -+\--[\]-~]*[!-+\--[\]-~])?)?$'
    THEN encode(p_value, 'escape') -- plain ASCII without comma, backslash and outer spaces
    ELSE (
      SELECT regexp_replace(regexp_replace(string_agg(CASE
          WHEN (length(c.m[1]) = 2 AND c.m[1] COLLATE "C" > '7e') OR EXISTS (
            SELECT FROM (VALUES
              ('00', '1f'), ('7f', 'c2a0'), ('c2ad', 'c2ad'), ('cd8f', 'cd8f'), ('d880', 'd885'),
              ('d89c', 'd89c'), ('db9d', 'db9d'), ('dc8f', 'dc8f'), ('e1859f', 'e185a0'), ('e19a80', 'e19a80'),
              ('e19eb4', 'e19eb5'), ('e1a08b', 'e1a08f'), ('e28080', 'e2808f'), ('e280a8', 'e280af'),
              ('e2819f', 'e281af'), ('e38080', 'e38080'), ('e385a4', 'e385a4'), ('ee8080', 'efa3bf'),
              ('efb790', 'efb7af'), ('efb880', 'efb88f'), ('efbbbf', 'efbbbf'), ('efbea0', 'efbea0'),
              ('efbfb0', 'efbfbb'), ('efbfbe', 'efbfbf'), ('f3a08080', 'f48fbfbf')
            ) hidden (first, last) WHERE c.m[1] COLLATE "C" BETWEEN first AND last)
            THEN regexp_replace(c.m[1], '..', '\\x\&', 'g')
          WHEN c.m[1] IN ('2c', '5c') THEN '\' || convert_from(decode(c.m[1], 'hex'), 'UTF8')
          ELSE convert_from(decode(c.m[1], 'hex'), 'UTF8')
        END, '' ORDER BY c.n), '^ ', '\\x20'), ' $', '\\x20')
      FROM regexp_matches(encode(p_value, 'hex'), '(?:(?:c[2-9a-f]|d.|e0[ab].|e[1-9abcef][89ab].|ed[89].|'
        'f0[9ab].[89ab].|f[1-3][89ab].[89ab].|f48.[89ab].)[89ab].|..)', 'g') WITH ORDINALITY c (m, n))
  END
$$;

-- A key as readable text, the same as in the logs (src/message/key.h).  Different keys have different texts.
CREATE OR REPLACE FUNCTION @schema@.key_text(p_key bytea) RETURNS text
LANGUAGE plpgsql IMMUTABLE STRICT SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  v_kind   integer := CASE WHEN length(p_key) > 1 THEN get_byte(p_key, 0) ELSE 0 END;
  v_rest   bytea := substr(p_key, 2);
  v_values text[] := '{}';
  v_size   bigint;
  v_width  integer; -- of the lengths in a list
BEGIN
  IF v_kind IN (3, 5, 6) AND length(v_rest) = 32 THEN
    RETURN CASE v_kind WHEN 5 THEN 'list-' WHEN 6 THEN 'body-' ELSE '' END ||
      'sha256:' || encode(v_rest, 'hex');
  ELSIF v_kind = 2 AND length(v_rest) = 16 THEN
    RETURN encode(v_rest, 'hex')::uuid::text;
  ELSIF v_kind = 1 AND encode(v_rest, 'escape') ~ '^([?]|(list-|body-)?sha256:)' THEN
    RETURN '\x' || encode(substr(v_rest, 1, 1), 'hex') || substr(@schema@.value_text(v_rest), 2);
  ELSIF v_kind = 1 THEN
    RETURN @schema@.value_text(v_rest);
  ELSIF v_kind = 4 THEN
    v_width := CASE substr(v_rest, 1, 2) WHEN '\x0000' THEN 4 ELSE 2 END;
    WHILE length(v_rest) >= v_width LOOP
      v_size := ('x' || lpad(encode(substr(v_rest, 1, v_width), 'hex'), 8, '0'))::bit(32)::bigint;
      EXIT WHEN length(v_rest) < v_width + v_size;
      v_values := v_values || @schema@.value_text(substr(v_rest, v_width + 1, v_size::integer));
      v_rest := substr(v_rest, v_width + 1 + v_size::integer);
    END LOOP;
    IF v_rest = '' AND cardinality(v_values) > 1 THEN
      RETURN array_to_string(v_values, ', ');
    END IF;
  END IF;
  RETURN '?' || regexp_replace(encode(p_key, 'hex'), '..', '\\x\&', 'g');
END $$;

-- The key for a text, as the daemon makes it from one source (src/message/key.h).
CREATE OR REPLACE FUNCTION @schema@.key_of(p_text text) RETURNS bytea
LANGUAGE plpgsql IMMUTABLE STRICT SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  v_bytes bytea := convert_to(p_text, 'UTF8');
BEGIN
  IF p_text COLLATE "C" ~ '^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$' THEN
    RETURN '\x02' || uuid_send(p_text::uuid);
  END IF;
  RETURN CASE WHEN length(v_bytes) > 255 THEN '\x03' || sha256(v_bytes) ELSE '\x01' || v_bytes END;
END $$;

-- The key that key_text shows so, in a consumer's key_form.  A value that is too long for a key may also be given whole.
CREATE OR REPLACE FUNCTION @schema@.key_in_form(p_text text, p_form integer) RETURNS bytea
LANGUAGE plpgsql IMMUTABLE STRICT SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  v_hash  text[] := regexp_match(p_text COLLATE "C", '^(|list-|body-)sha256:([0-9a-f]{64})$');
  v_all   bytea[] := '{}';
  v_list  bytea;
  v_value bytea := '';
  v_piece text;
BEGIN
  IF v_hash IS NOT NULL THEN
    RETURN decode(CASE v_hash[1] WHEN '' THEN '03' WHEN 'list-' THEN '05' ELSE '06' END || v_hash[2], 'hex');
  ELSIF p_text !~ '\\|, ' THEN
    RETURN @schema@.key_of(nullif(p_text, ''));
  END IF;
  FOR v_piece IN SELECT m[1] FROM regexp_matches(p_text COLLATE "C", '\\x[0-9a-f]{2}|\\[\\,]|, |.', 'g') m LOOP
    IF v_piece = ', ' THEN
      v_all := v_all || v_value;
      v_value := '';
    ELSIF length(v_piece) = 4 THEN
      v_value := v_value || decode(right(v_piece, 2), 'hex');
    ELSE
      v_value := v_value || convert_to(right(v_piece, 1), 'UTF8');
    END IF;
  END LOOP;
  IF v_all = '{}' THEN
    RETURN CASE WHEN length(v_value) > 255 THEN '\x03' || sha256(v_value) ELSE '\x01' || v_value END;
  END IF;
  SELECT string_agg(CASE WHEN p_form <> 1 THEN int4send(length(v))
      WHEN length(v) < 65535 THEN substr(int4send(length(v)), 3)
      ELSE '\xffff' || int8send(length(v)) END || v, '' ORDER BY n)
  INTO v_list FROM unnest(v_all || v_value) WITH ORDINALITY t (v, n);
  RETURN CASE WHEN length(v_list) > 255 THEN '\x05' || sha256(v_list) ELSE '\x04' || v_list END;
END $$;

-- The same in the form of new consumers.
CREATE OR REPLACE FUNCTION @schema@.key_from_text(p_text text) RETURNS bytea
LANGUAGE sql IMMUTABLE STRICT SET search_path = pg_catalog, pg_temp AS $$ SELECT @schema@.key_in_form(p_text, 2) $$;

-- How the views may show that key, in any form.
CREATE OR REPLACE FUNCTION @schema@.key_texts(p_text text) RETURNS text[]
LANGUAGE plpgsql IMMUTABLE STRICT SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  RETURN ARRAY(SELECT @schema@.key_text(@schema@.key_in_form(p_text, form)) FROM generate_series(1, 2) form);
END $$;

-- A call without a transaction holds no lock on its entity, so it leases the entity, too.  That is a row of in_progress
-- with this key, which no message has.  Its column fingerprint has the key of the message.
CREATE OR REPLACE FUNCTION @schema@.entity_lease_key(p_entity bytea) RETURNS bytea
LANGUAGE sql IMMUTABLE STRICT SET search_path = pg_catalog, pg_temp AS $$ SELECT '\xff'::bytea || sha256(p_entity) $$;
