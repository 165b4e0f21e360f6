-- SPDX-License-Identifier: MIT
-- Functions: whether the plain INSERTs of several messages may be one statement.  src/host/batch/join.c has the reasons.

-- A text that changes with the table's columns, constraints and indexes, and with the types of its columns that users have
-- made (from OID 16384 on).  NULL: it is no ordinary table, or it has triggers, rules or row security.
-- It is VOLATILE to get a new snapshot: the caller's may be older than a change whose lock the caller has waited for.
CREATE OR REPLACE FUNCTION @schema@.table_version(p_table oid) RETURNS text
LANGUAGE plpgsql VOLATILE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  RETURN (
    SELECT concat(c.xmin,
      ARRAY(
        SELECT concat(a.xmin, CASE WHEN a.atttypid >= 16384 THEN (
          SELECT concat(' ', y.xmin, ARRAY(SELECT k.oid FROM pg_constraint k WHERE k.contypid = y.oid ORDER BY 1))
          FROM pg_type y WHERE y.oid = a.atttypid) END)
        FROM pg_attribute a WHERE a.attrelid = c.oid AND a.attnum > 0 ORDER BY a.attnum),
      ARRAY(
        SELECT k.oid FROM pg_constraint k WHERE k.conrelid = c.oid
        UNION ALL SELECT i.indexrelid FROM pg_index i WHERE i.indrelid = c.oid ORDER BY 1))
    FROM pg_class c
    WHERE c.oid = p_table AND c.relkind = 'r' AND NOT c.relispartition AND NOT c.relhasrules AND NOT c.relrowsecurity AND
      NOT EXISTS (SELECT FROM pg_trigger t WHERE t.tgrelid = c.oid AND NOT t.tgisinternal));
END $$;

-- p_table if it has this version; otherwise 0.  It is declared IMMUTABLE so that the planner calls it, and not each execution.
-- That is enough for a statement on the same table, because every change of the table discards the statement's plan.
CREATE OR REPLACE FUNCTION @schema@.table_if_unchanged(p_table oid, p_version text) RETURNS oid
LANGUAGE plpgsql IMMUTABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  RETURN CASE WHEN @schema@.table_version(p_table) = p_version THEN p_table ELSE 0 END;
END $$;

-- Whether the table's defaults, constraints, indexes and domains work the same in one statement as in several.
-- PostgreSQL records no dependency on its own functions, so every recorded one is on a function of others.  A domain over a
-- domain may hide some, and so may a domain, an array or a composite type that users have made.
CREATE OR REPLACE FUNCTION @schema@.table_is_plain(p_table oid, p_domains oid[]) RETURNS boolean
LANGUAGE sql SET search_path = pg_catalog, pg_temp @NO_JIT@ AS $$
  WITH parts (oid, tree) AS (
    SELECT p_table, NULL::text
    UNION ALL SELECT y.oid, y.typdefaultbin::text FROM pg_type y WHERE y.oid = ANY (p_domains)
    UNION ALL SELECT i.indexrelid, NULL FROM pg_index i WHERE i.indrelid = p_table
    UNION ALL SELECT d.oid, d.adbin::text FROM pg_attrdef d WHERE d.adrelid = p_table
    UNION ALL SELECT k.oid, k.conbin::text FROM pg_constraint k WHERE k.conrelid = p_table AND k.contype IN ('c', 'x')
    UNION ALL SELECT k.oid, k.conbin::text FROM pg_constraint k WHERE k.contypid = ANY (p_domains))
  SELECT NOT EXISTS (SELECT FROM pg_constraint k WHERE k.conrelid = p_table AND k.confrelid = p_table)
    AND NOT EXISTS (
      SELECT FROM parts JOIN pg_depend d ON d.objid = parts.oid
      WHERE d.refclassid IN ('pg_proc'::regclass, 'pg_operator'::regclass) OR
        (d.refobjid <> ALL (p_domains) AND
          (SELECT y.typtype NOT IN ('b', 'e') OR y.typarray = 0 FROM pg_type y WHERE y.oid = d.refobjid)))
    AND NOT EXISTS (
      SELECT FROM parts, regexp_matches(parts.tree, ':funcid (\d+)', 'g') AS m JOIN pg_proc f ON f.oid = m[1]::oid
      WHERE f.proname ~ '_to_xml|statement_timestamp' OR
        (f.provolatile = 'v' AND f.proname !~ '^(nextval|clock_timestamp|timeofday|uuidv.)$|random'))
    AND NOT EXISTS (
      SELECT FROM pg_type y JOIN pg_type b ON b.oid = y.typbasetype
      WHERE y.oid = ANY (p_domains) AND (b.typtype NOT IN ('b', 'e') OR b.typarray = 0))
$$;

-- Returns whether an INSERT into a plain table may call nextval, which leaves a value for lastval in the session.  A type
-- that users have made may be a domain that calls it.
CREATE OR REPLACE FUNCTION @schema@.table_uses_sequences(p_table oid) RETURNS boolean
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp @NO_JIT@ AS $$
  SELECT EXISTS (SELECT FROM pg_attribute a WHERE a.attrelid = p_table AND (a.attidentity <> '' OR a.atttypid >= 16384))
    OR EXISTS (
      SELECT FROM (
        SELECT d.adbin::text FROM pg_attrdef d WHERE d.adrelid = p_table
        UNION ALL SELECT k.conbin::text FROM pg_constraint k WHERE k.conrelid = p_table) parts (tree)
      WHERE strpos(parts.tree, format(':funcid %s ', 'nextval'::regproc::oid)) > 0)
$$;

-- Returns whether an INSERT into a plain table may use the time or the id of its transaction.  p_columns is its list of
-- columns as written; without one it gives values for the first p_values columns.  The defaults of those do not count.
CREATE OR REPLACE FUNCTION @schema@.insert_uses_transaction(p_table oid, p_columns text, p_values integer) RETURNS boolean
LANGUAGE sql VOLATILE SET search_path = pg_catalog, pg_temp @NO_JIT@ AS $$
  WITH columns AS (
    SELECT a.attnum, a.atttypid, CASE
      WHEN p_columns IS NULL THEN row_number() OVER (ORDER BY a.attnum) <= p_values
      ELSE a.attname IN (SELECT (parse_ident(m[1]))[1] FROM regexp_matches(p_columns, '(?:"[^"]*")+|[\w$]+', 'g') AS m)
    END AS is_given
    FROM pg_attribute a WHERE a.attrelid = p_table AND a.attnum > 0 AND NOT a.attisdropped),
  parts (tree) AS (
    SELECT coalesce(d.adbin, y.typdefaultbin)::text
    FROM columns c JOIN pg_type y ON y.oid = c.atttypid LEFT JOIN pg_attrdef d ON d.adrelid = p_table AND d.adnum = c.attnum
    WHERE NOT c.is_given
    UNION ALL SELECT k.conbin::text FROM pg_constraint k WHERE k.conrelid = p_table
    UNION ALL SELECT k.conbin::text FROM columns c JOIN pg_constraint k ON k.contypid = c.atttypid)
  -- The operations 0 to 8 are CURRENT_DATE, LOCALTIMESTAMP and the like.
  SELECT EXISTS (SELECT FROM parts WHERE tree ~ 'SQLVALUEFUNCTION :op [0-8] ')
    -- A cast through text may read 'now', unless it gives a string, a number, a boolean or a UUID.
    OR EXISTS (
      SELECT FROM parts, regexp_matches(tree, ':resulttype (\d+) :resultcollid \d+ :coerceformat', 'g') AS m
      JOIN pg_type y ON y.oid = m[1]::oid WHERE y.typcategory NOT IN ('S', 'N', 'B') AND y.oid <> 'uuid'::regtype)
    -- A stable function may depend on the transaction, unless it is known not to.  A clock counts, too: the rows of one
    -- statement can get the same microsecond.
    OR EXISTS (
      SELECT FROM parts, regexp_matches(tree, ':funcid (\d+)', 'g') AS m JOIN pg_proc f ON f.oid = m[1]::oid
      WHERE f.proname IN ('clock_timestamp', 'timeofday') OR f.provolatile = 's' AND f.proname !~ (
        '^(current_(setting|database|schema)|concat(_ws)?|format|regclass|money|'
        'to_(char|jsonb?)|jsonb?_build_\w+|date(_part|_trunc)?|extract|timestamp(tz)?)$'))
$$;

-- Returns in `many` what replaces the clause VALUES (p_values) of an INSERT whose parameters have the types p_types, for arrays of
-- them.  p_name is the table as that statement names it.  It fails with a division by zero when the table is no longer what it is
-- now.  It is NULL unless the table is plain, and each parameter is there once and has a usable array type.  `one` is always NULL.
CREATE OR REPLACE FUNCTION @schema@.joined_rows(
  p_table oid, p_name text, p_values text, p_types oid[], OUT one text, OUT many text)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  v_version   text := @schema@.table_version(p_table);
  v_domains   oid[] := ARRAY(
    SELECT y.oid FROM pg_attribute a JOIN pg_type y ON y.oid = a.atttypid WHERE a.attrelid = p_table AND y.typtype = 'd');
  -- The change of a domain discards no plan.  With a subquery as its argument, the function runs at each execution.
  v_condition text := format(
    ' WHERE pg_catalog.int4div(1, pg_catalog.oideq(pg_catalog.to_regclass(%L), %s(%s, %L))::integer)::boolean ',
    p_name, '@schema@.table_if_unchanged',
    format(CASE WHEN v_domains = '{}' THEN '%L' ELSE '(SELECT %L::pg_catalog.oid)' END, p_table), v_version);
BEGIN
  IF v_version IS NULL OR NOT @schema@.table_is_plain(p_table, v_domains) THEN
    RETURN;
  END IF;
  SELECT
    ' SELECT * FROM ROWS FROM (' ||
      string_agg(format('pg_catalog.unnest($%s::%s.%I[])', p.number, y.typnamespace::regnamespace, y.typname), ', '
        ORDER BY p.i) ||
      ') AS u' || v_condition
  INTO many
  FROM unnest(string_to_array(regexp_replace(p_values, '[^0-9,]', '', 'g'), ',')::integer[]) WITH ORDINALITY AS p (number, i)
  JOIN pg_type y ON y.oid = p_types[p.number]
  WHERE y.typarray <> 0 AND y.typdelim = ',' AND has_schema_privilege(y.typnamespace, 'USAGE') AND
    (y.typtype IN ('b', 'e', 'd') OR (y.typtype = 'r' AND y.typnamespace = 'pg_catalog'::regnamespace))
  HAVING count(*) = cardinality(p_types) AND count(DISTINCT p.number) = cardinality(p_types);
END $$;
