-- SPDX-License-Identifier: MIT
-- These functions tell `inboxctl rehearse` what its own transaction has written.
--
-- A trigger would need the owner's rights, and would lock out the daemons.  So the session's statistics say which tables
-- were written, and the system columns say which rows: new versions have one of our transaction ids in xmin, and after the
-- rollback the removed versions have one in xmax.

-- Returns [inserted, updated, deleted] by the OID of each table.  The counts may include earlier transactions.
CREATE OR REPLACE FUNCTION @schema@.rehearsal_counts() RETURNS jsonb
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp @NO_JIT@ AS $$
BEGIN
  IF NOT current_setting('track_counts')::boolean THEN
    RAISE EXCEPTION 'PostgreSQL does not count written rows: turn track_counts on';
  END IF;
  RETURN (SELECT coalesce(jsonb_object_agg(t.oid, t.counts), '{}') FROM (
    SELECT c.oid, ARRAY[pg_stat_get_xact_tuples_inserted(c.oid), pg_stat_get_xact_tuples_updated(c.oid),
      pg_stat_get_xact_tuples_deleted(c.oid)] AS counts
    FROM pg_class c WHERE c.relkind = 'r' AND c.relpersistence <> 't' AND c.relnamespace <> 'pg_catalog'::regnamespace) t
    WHERE t.counts <> '{0, 0, 0}');
END $$;

-- Returns the running transactions from ours on.  PostgreSQL does not list our subtransactions, but they are among these.
CREATE OR REPLACE FUNCTION @schema@.rehearsal_transactions() RETURNS xid8[]
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  v_id  xid8 := pg_current_xact_id_if_assigned();
  v_all xid8[] := '{}';
BEGIN
  WHILE v_id IS NOT NULL LOOP
    IF pg_xact_status(v_id) = 'in progress' THEN
      v_all := v_all || v_id;
    END IF;
    v_id := (v_id::text::bigint + 1)::text;
  END LOOP;
  RETURN v_all;
EXCEPTION WHEN invalid_parameter_value THEN -- No transaction has this id yet.
  RETURN v_all;
END $$;

-- Returns a body as JSON.  Any other body becomes a string.
CREATE OR REPLACE FUNCTION @schema@.rehearsal_body(p_body bytea) RETURNS jsonb
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  RETURN convert_from(p_body, 'UTF8')::jsonb;
EXCEPTION WHEN data_exception OR program_limit_exceeded OR feature_not_supported THEN
  RETURN to_jsonb(encode(p_body, 'escape'));
END $$;

-- Returns the single values of a document, so that a time in it does not hide the amount beside it.
CREATE OR REPLACE FUNCTION @schema@.rehearsal_leaves(p_document jsonb) RETURNS TABLE (path text[], value jsonb)
LANGUAGE sql IMMUTABLE SET search_path = pg_catalog, pg_temp AS $$
  WITH RECURSIVE node (path, value) AS (
    SELECT '{}'::text[], p_document
    UNION ALL
    SELECT n.path || m.key, m.value FROM node n, LATERAL (
      SELECT * FROM jsonb_each(CASE jsonb_typeof(n.value) WHEN 'object' THEN n.value END) UNION ALL
      SELECT (e.i - 1)::text, e.v
      FROM jsonb_array_elements(CASE jsonb_typeof(n.value) WHEN 'array' THEN n.value END) WITH ORDINALITY e (v, i)) m)
  SELECT * FROM node n WHERE jsonb_typeof(n.value) NOT IN ('object', 'array') OR n.value IN ('{}', '[]')
$$;

-- Returns the conditions by which written rows are searched, the cheapest first.  No index has xmin.  But new rows are
-- mostly at the end of their table, and changed rows mostly have a key that is among p_values.
CREATE OR REPLACE FUNCTION @schema@.rehearsal_searches(p_table regclass, p_values text[], p_scan_bytes bigint)
RETURNS TABLE (condition text, is_whole boolean) LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  c_page  CONSTANT bigint := current_setting('block_size');
  c_pages CONSTANT bigint := pg_relation_size(p_table) / c_page;
  c_tail  CONSTANT bigint := greatest(c_pages - 64, 0);
  c_first CONSTANT bigint := greatest(c_pages - p_scan_bytes / c_page, 0);
BEGIN
  RETURN QUERY SELECT format('ctid >= ''(%s,0)''', c_tail), c_tail = 0;
  IF c_tail = 0 THEN
    RETURN;
  END IF;
  RETURN QUERY SELECT format('%I = %L LIMIT 1000', a.attname, v), false FROM pg_attribute a, unnest(p_values) v
  WHERE a.attrelid = p_table AND a.atttypid = ANY ('{int2, int4, int8, numeric, text, varchar, bpchar, uuid}'::regtype[]) AND
    EXISTS (
      SELECT FROM pg_index i JOIN pg_class c ON c.oid = i.indexrelid JOIN pg_am m ON m.oid = c.relam
      WHERE i.indrelid = p_table AND i.indkey[0] = a.attnum AND i.indcollation[0] = a.attcollation AND i.indisvalid AND
        i.indpred IS NULL AND m.amname = 'btree');
  RETURN QUERY SELECT format('ctid >= ''(%s,0)''', c_first), c_first = 0;
END $$;

-- Returns the rows that have one of p_ids in the system column p_column, or why they cannot be had.  There are at most
-- p_count, and at least p_least: a row may have been written twice.
CREATE OR REPLACE FUNCTION @schema@.rehearsal_rows(p_table regclass, p_column text, p_ids xid[], p_count bigint,
  p_least bigint, p_values text[], p_scan_bytes bigint, OUT documents jsonb[], OUT obstacle text)
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp @BY_INDEX@ @NO_BITMAP@ AS $$
DECLARE
  c_most   CONSTANT integer := 1000;
  -- Rights are often granted on a partitioned table only.
  c_source CONSTANT regclass :=
    CASE WHEN has_table_privilege(p_table, 'SELECT') THEN p_table ELSE coalesce(pg_partition_root(p_table), p_table) END;
  c_from   CONSTANT text := format('%s %s t WHERE tableoid = %s', CASE c_source WHEN p_table THEN 'ONLY' END, c_source,
    p_table::oid);
  v_rows   tid[] := '{}';
  s        record;
BEGIN
  IF p_count > c_most THEN
    obstacle := format('more than %s rows were written: use --ignore', c_most);
    RETURN;
  END IF;
  FOR s IN SELECT * FROM @schema@.rehearsal_searches(p_table, p_values, p_scan_bytes) LOOP
    BEGIN
      EXECUTE format('SELECT ARRAY(SELECT unnest($1) UNION SELECT ctid FROM (SELECT ctid, %I AS id FROM %s AND %s) r '
        'WHERE id = ANY ($2))', p_column, c_from, s.condition) INTO v_rows USING v_rows, p_ids;
    EXCEPTION WHEN data_exception THEN -- The value does not have the type of the column.
    END;
    IF cardinality(v_rows) >= p_count OR s.is_whole AND cardinality(v_rows) >= p_least AND NOT row_security_active(c_source) THEN
      EXECUTE format('SELECT ARRAY(SELECT to_jsonb(t.*) FROM %s AND ctid = ANY ($1))', c_from) INTO documents USING v_rows;
      RETURN;
    END IF;
  END LOOP;
  obstacle := CASE WHEN row_security_active(c_source) THEN 'row security may hide written rows: use --ignore'
    WHEN s.is_whole THEN 'more rows were written than are found, perhaps behind a savepoint: use --ignore'
    ELSE format('not all written rows were found in its %s: raise --scan, or use --ignore',
      pg_size_pretty(pg_relation_size(p_table))) END;
EXCEPTION WHEN insufficient_privilege THEN
  obstacle := format('the role %s may not read it: grant SELECT, or use --ignore', current_user);
END $$;

-- Returns what a receiver would notice of a row of the outbox.  The delay is in seconds from now.
CREATE OR REPLACE FUNCTION @schema@.rehearsal_message(p_row jsonb) RETURNS jsonb
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
  SELECT jsonb_build_object('body', @schema@.rehearsal_body((p_row ->> 'body')::bytea),
      'properties', p_row -> 'properties') ||
    jsonb_strip_nulls(jsonb_build_object('broker', p_row -> 'broker', 'order_key', p_row -> 'order_key',
      'timeout', p_row -> 'name',
      'delay', greatest(ceil(date_part('epoch', (p_row ->> 'due_at')::timestamptz - statement_timestamp())), 0)))
$$;

-- Returns the facts that src/ctl/rehearse/compare.h describes, for the writes between two results of rehearsal_counts.  It
-- is called before the rollback, and with p_is_rolled_back after it.
CREATE OR REPLACE FUNCTION @schema@.rehearsal_facts(p_before jsonb, p_after jsonb, p_transactions xid8[],
  p_is_rolled_back boolean, p_parameters bytea, p_body bytea, p_scan_bytes bigint, p_ignored text[])
RETURNS TABLE (subject text, name text, value text, number bigint, may_vary boolean)
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp @NO_JIT@ @NO_PARALLEL@
SET timezone = 'UTC' SET bytea_output = hex SET intervalstyle = postgres SET extra_float_digits = 1 AS $$
DECLARE
  -- The snapshot is older than this test, so it has no rows of other transactions that pass the test.
  c_ids    CONSTANT xid[] := ARRAY(SELECT x::xid FROM unnest(p_transactions) x
    WHERE pg_xact_status(x) = CASE WHEN p_is_rolled_back THEN 'aborted' ELSE 'in progress' END);
  c_values CONSTANT text[] := ARRAY(
    SELECT l.value #>> '{}' FROM unnest(ARRAY[p_parameters, p_body]) WITH ORDINALITY b (data, i),
      @schema@.rehearsal_leaves(@schema@.rehearsal_body(b.data)) l
    WHERE length(l.value #>> '{}') <= 255 GROUP BY 1 ORDER BY min(b.i), 1 LIMIT 64);
  t        record;
  r        record;
BEGIN
  -- A statement that writes locks its table so, and so does a foreign key that passes on a delete.
  RETURN QUERY SELECT c.oid::regclass::text, '', 'a statement has found no row to write, perhaps because the message is done '
    'already: use --copy with a database from before, or use --ignore', 0::bigint, false
  FROM pg_locks l JOIN pg_class c ON c.oid = l.relation
  WHERE l.pid = pg_backend_pid() AND l.mode = 'RowExclusiveLock' AND c.relkind IN ('r', 'p') AND c.relpersistence <> 't' AND
    c.relnamespace NOT IN ('@schema@'::regnamespace, 'pg_catalog'::regnamespace) AND NOT p_is_rolled_back AND
    NOT ARRAY[c.relname::text, c.oid::regclass::text] && p_ignored AND
    NOT EXISTS (SELECT FROM pg_inherits i WHERE i.inhrelid = c.oid) AND NOT EXISTS (
      SELECT FROM jsonb_each(p_after) w WHERE w.value IS DISTINCT FROM p_before -> w.key AND (
        c.oid IN (w.key::oid, pg_partition_root(w.key::oid)) OR
        EXISTS (SELECT FROM pg_inherits i WHERE (i.inhrelid, i.inhparent) = (w.key::oid, c.oid)) OR w.value -> 2 <> '0' AND
        EXISTS (SELECT FROM pg_constraint k WHERE (k.conrelid, k.confrelid) = (c.oid, w.key::oid))));
  FOR t IN
    SELECT c.oid, c.oid::regclass::text AS name, n.counts, c.xmin = ANY (c_ids) AS is_altered,
      c.oid IN ('@schema@.outbox'::regclass, '@schema@.outbox_delayed'::regclass) AS is_outbox,
      ARRAY(SELECT unnest(ARRAY[x.relname::text, x.oid::regclass::text]) FROM pg_class x
        WHERE x.oid IN (c.oid, pg_partition_root(c.oid))) AS names,
      ARRAY(SELECT a.attname::text FROM pg_attribute a WHERE a.attrelid = c.oid AND EXISTS (
        SELECT FROM pg_constraint k
        WHERE k.conrelid = c.oid AND k.contype IN ('p', 'f', 'u') AND a.attnum = ANY (k.conkey))) AS keys
    FROM pg_class c, LATERAL (SELECT ARRAY(
      SELECT coalesce(p_after -> c.oid::text ->> i, '0')::bigint - coalesce(p_before -> c.oid::text ->> i, '0')::bigint
      FROM generate_series(0, 2) i)) n (counts)
    WHERE (p_after ? c.oid::text OR c.xmin = ANY (c_ids) AND c.relkind = 'r' AND c.relpersistence <> 't') AND
      c.oid NOT IN ('@schema@.history'::regclass, '@schema@.order_lock'::regclass, '@schema@.witness'::regclass) AND
      c.oid NOT IN (SELECT i.inhrelid FROM pg_inherits i WHERE i.inhparent = '@schema@.history'::regclass)
  LOOP
    RETURN QUERY SELECT t.name, c.name, c.n::text, 0::bigint, false
    FROM unnest('{inserted, updated, deleted, truncated or altered}'::text[],
      t.counts || t.is_altered::integer::bigint) c (name, n)
    WHERE c.n > 0 AND NOT p_is_rolled_back;
    CONTINUE WHEN t.names && p_ignored OR
      CASE WHEN p_is_rolled_back THEN t.counts[3] ELSE t.counts[1] + t.counts[2] END <= 0;
    r := @schema@.rehearsal_rows(t.oid, CASE WHEN p_is_rolled_back THEN 'xmax' ELSE 'xmin' END, c_ids,
      t.counts[2] + t.counts[CASE WHEN p_is_rolled_back THEN 3 ELSE 1 END],
      CASE WHEN p_is_rolled_back THEN t.counts[2] + t.counts[3] - t.counts[1] ELSE t.counts[1] - t.counts[3] END,
      c_values, p_scan_bytes);
    RETURN QUERY SELECT t.name, '', r.obstacle, 0::bigint, false WHERE r.obstacle IS NOT NULL;
    RETURN QUERY SELECT
      t.name || CASE WHEN p_is_rolled_back THEN ' (removed)'
        WHEN t.is_outbox THEN format(' (to %s/%s)', d.document ->> 'exchange', d.document ->> 'routing_key') ELSE '' END, p,
      CASE WHEN length(l.value::text) <= 200 THEN l.value::text ELSE format('%s... (hash %s)', left(l.value::text, 200),
        to_hex(hashtextextended(l.value::text, 0))) END, d.i,
      -- A number that varies in an updated row is probably a sum that another session changes.
      t.counts[2] = 0 OR jsonb_typeof(l.value) <> 'number' OR l.path[1] = ANY (t.keys)
    FROM unnest(r.documents) WITH ORDINALITY d (document, i), @schema@.rehearsal_leaves(CASE
      WHEN NOT t.is_outbox THEN d.document
      WHEN p_is_rolled_back THEN jsonb_build_object('timeout', d.document -> 'name')
      ELSE @schema@.rehearsal_message(d.document) END) f, array_to_string(f.path, '/') q, LATERAL (
      SELECT f.path, f.value, q UNION ALL
      -- A time that comes from the clock differs in each run, but its distance from now does not.
      SELECT '{}', to_jsonb(round(extract(epoch FROM (f.value #>> '{}')::timestamptz - now()) / 60)::text || ' min'),
        q || ' from now'
      WHERE f.value #>> '{}' ~ '^[1-9]\d{3}-\d\d-\d\dT([01]\d|2[0-3])(:[0-5]\d){2}\.\d{1,9}(Z|[+-](0\d|1[0-4]):[0-5]\d)?$' AND
        jsonb_path_exists(to_jsonb(left(f.value #>> '{}', 10)), '$.datetime()', '{}', true)) l (path, value, p)
    WHERE NOT EXISTS (SELECT FROM unnest(t.names) n, unnest(p_ignored) g WHERE starts_with(n || '.' || q || '/', g || '/'));
  END LOOP;
END $$;
