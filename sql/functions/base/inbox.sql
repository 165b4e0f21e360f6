-- SPDX-License-Identifier: MIT
-- Functions: keys, their locks, and how they are forgotten.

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

-- False if another transaction deletes old rows of the same consumers.  A crash of the server may undo this transaction;
-- then its work is done again.
CREATE OR REPLACE FUNCTION @schema@.begin_forgetting(p_consumers bigint[]) RETURNS boolean
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
  SELECT set_config('synchronous_commit', 'off', true) IS NOT NULL AND
    pg_try_advisory_xact_lock(hashtext(p_consumers::text), '@schema@.inbox'::regclass::integer)
$$;

-- Deletes what is left of a consumer's messages after the retention: discarded ones, and rows of `started`,
-- `in_progress` and `commit_mark`.  It waits for no lock.  has_more: call it again.
CREATE OR REPLACE FUNCTION @schema@.forget_messages(p_consumer bigint, OUT discarded bigint, OUT has_more boolean)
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
  SELECT now() - nullif(x.keep_s, 0) * interval '1 second' INTO v_before FROM @schema@.consumer x WHERE x.id = v_consumer;
  -- With the consumer as a bigint expression, the planner has no index to prefer to the pages.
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
      (SELECT true FROM @schema@.parked p WHERE p.consumer = i.consumer AND p.key = i.key LIMIT 1) IS NULL
    FOR UPDATE OF i SKIP LOCKED));
  GET DIAGNOSTICS v_deleted = ROW_COUNT;
  v_has_more := v_has_more OR v_deleted >= 500;
  v_pages := @schema@.some_pages('@schema@.commit_mark');
  DELETE FROM @schema@.commit_mark x WHERE x.ctid = ANY (ARRAY(
    SELECT m.ctid FROM @schema@.commit_mark m
    WHERE m.ctid >= v_pages.first AND m.ctid < v_pages.next AND CASE WHEN m.at < now() - interval '2 days' THEN
      m.token NOT IN (SELECT i.token FROM @schema@.in_progress i WHERE i.backend IS NOT NULL) END
    FOR UPDATE OF m SKIP LOCKED));
  v_has_more := @schema@.forget_groups() OR v_has_more;
  FOR v_message IN
    SELECT x.id, x.body_size, x.key FROM @schema@.parked x
    WHERE x.consumer = v_consumer AND x.state = 'discarded' AND x.changed_at < v_before
    ORDER BY x.changed_at LIMIT 500 FOR UPDATE SKIP LOCKED
  LOOP
    CONTINUE WHEN NOT pg_try_advisory_xact_lock(@schema@.key_lock(v_consumer, v_message.key));
    DELETE FROM @schema@.parked x WHERE x.id = v_message.id;
    discarded := discarded + 1;
    v_bytes := v_bytes + v_message.body_size;
    -- To delete a large body takes long, so one of them is enough for a call.
    has_more := discarded = 500 OR v_bytes > 16777216;
    EXIT WHEN has_more;
  END LOOP;
  has_more := has_more OR v_has_more;
END $$;

-- Deletes inbox rows of these consumers, if their work was committed too long ago by this server's clock.  The table has no
-- index on its time, which every claim would have to write.  So this reads p_pages pages from p_page on, and stops after
-- p_most old rows, or 16 MiB of their results.  A key with a parked message stays, because a retry needs it.  Locked keys
-- stay until another call, and so do those that a wrong clock has made look old.
--
-- It returns a row for each of p_consumers, in their order, or none if another call is at work.
-- next_page: the first page that may still have old rows
CREATE OR REPLACE FUNCTION @schema@.forget_keys(
  p_consumers bigint[], p_page bigint DEFAULT 0, p_pages bigint DEFAULT 256, p_most integer DEFAULT 500)
RETURNS TABLE (forgotten bigint, next_page bigint)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  v_from   tid := format('(%s,0)', p_page);
  v_to     tid := format('(%s,0)', p_page + p_pages);
  v_before timestamptz[];
  v_spared tstzrange[];
  v_rows   tid[];
BEGIN
  IF NOT @schema@.begin_forgetting(p_consumers) THEN
    RETURN;
  END IF;
  SELECT array_agg(now() - k.keep ORDER BY t.n), array_agg(@schema@.misdated_within(k.keep) ORDER BY t.n) INTO v_before, v_spared
  FROM unnest(p_consumers) WITH ORDINALITY AS t (id, n), LATERAL (
    SELECT (SELECT nullif(c.keep_s, 0) * interval '1 second' FROM @schema@.consumer c WHERE c.id = t.id) AS keep) k;
  -- The look into parked is no join, so that the rows stay in the order of their pages.
  WITH found AS MATERIALIZED (
    SELECT x.ctid AS place, x.consumer, x.key,
      (SELECT length(r.data) FROM @schema@.result r WHERE r.consumer = x.consumer AND r.key = x.key) AS size
    FROM @schema@.inbox x
    WHERE x.ctid >= v_from AND x.ctid < v_to AND x.at < v_before[array_position(p_consumers, x.consumer)] AND
      (x.at <@ v_spared[array_position(p_consumers, x.consumer)]) IS NOT TRUE AND
      (SELECT true FROM @schema@.parked p WHERE p.consumer = x.consumer AND p.key = x.key LIMIT 1) IS NULL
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
  RETURN QUERY WITH deleted AS (
    DELETE FROM @schema@.inbox x WHERE x.ctid = ANY (v_rows) AND
      (SELECT true FROM @schema@.parked p WHERE p.consumer = x.consumer AND p.key = x.key LIMIT 1) IS NULL
    RETURNING x.consumer)
  SELECT (SELECT count(*) FROM deleted d WHERE d.consumer = t.id), next_page
  FROM unnest(p_consumers) WITH ORDINALITY AS t (id, n) ORDER BY t.n;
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
