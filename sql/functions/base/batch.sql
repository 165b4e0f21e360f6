-- SPDX-License-Identifier: MIT
-- These functions find out what messages that share a transaction must take into account.

-- See struct db_catalog in src/db/db.h.  Objects that users have made have OIDs from 16384 on.
-- The placeholders in capitals stand for the macros of src/base/catalog.h.
--
-- Reading the source of all functions takes ten times as long as the other queries.  So `functions` is a checksum of
-- their versions, and `catching` is NULL if the caller has passed the same checksum in p_functions.
CREATE OR REPLACE FUNCTION @schema@.catalog_facts(p_functions text,
  OUT has_cached_sequences boolean, OUT has_deferrable boolean, OUT has_deferred boolean, OUT is_ambiguous boolean,
  OUT immediate_names text, OUT catching integer, OUT functions text)
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp @NO_JIT@ AS $$
DECLARE
  -- This pattern leads from WHEN to one of its conditions.  Only a comment between them may have a semicolon.
  v_when CONSTANT text := '\mwhen\M(?:[^;]|--[^\n]*\n|/\*(?:[^*]|\*+[^*/])*\*+/)*\m';
  v_found record;
BEGIN
  has_cached_sequences := @CATALOG_HAS_CACHED_SEQUENCES@;

  -- SET CONSTRAINTS takes all constraints of a schema that have the name, and needs the right to use that schema.
  SELECT count(*) AS constraints, bool_or(k.is_any_deferred) AS has_deferred,
    bool_or(k.is_any_deferred OR NOT has_schema_privilege(k.schema, 'USAGE')) FILTER (WHERE k.is_any_immediate) AS is_ambiguous,
    string_agg(format('%s.%I', k.schema::regnamespace, k.name), ', ' ORDER BY k.schema, k.name)
      FILTER (WHERE k.is_any_immediate) AS immediate_names
  INTO v_found FROM @CATALOG_DEFERRABLE@ k (schema, name);
  has_deferrable := v_found.constraints > 0;
  has_deferred := v_found.has_deferred IS TRUE;
  is_ambiguous := has_deferred AND v_found.is_ambiguous IS TRUE;
  immediate_names := v_found.immediate_names;

  SELECT count(*) || ' ' || @CATALOG_STAMP@ INTO functions
  FROM pg_proc p WHERE p.oid >= 16384;
  IF functions = p_functions THEN
    RETURN;
  END IF;

  -- A function in SQL may contain a DO.  In other languages, whatever catches errors may catch all of them.
  SELECT coalesce(max(CASE
      WHEN l.lanname NOT IN ('plpgsql', 'sql') THEN CASE WHEN f.source ~ '\m(except|catch|eval|try|x?pcall|rescue)\M' THEN 2 END
      WHEN strpos(f.source, 'exception') = 0 OR strpos(f.source, 'when') = 0 THEN 0
      WHEN f.source ~ (v_when || '(query_canceled|operator_intervention|57014|57000)\M') THEN 2
      WHEN f.source ~ (v_when || '(others|lock_not_available|object_not_in_prerequisite_state|55p03|55000)\M') THEN 1
    END), 0)
  INTO catching
  FROM (
    SELECT p.prolang, lower(p.prosrc COLLATE "C") AS source FROM pg_proc p
    WHERE p.oid >= 16384 AND p.proname <> 'catalog_facts' AND
      -- These functions of inboxd catch errors, but no handler calls them.  Their source tells them from namesakes.
      (p.proname NOT IN ('create_partitions', 'forget_history', 'server_identity', 'publish_for_program') OR
        p.prosrc !~ '\.partition_name\(|pg_walfile_name\(|\.restore_lastval\(') @FENCE@) f
  JOIN pg_language l ON l.oid = f.prolang AND (l.lanispl OR l.lanname = 'sql');
END $$;

-- The functions below look for a use of the transaction's time or id, to warn who has asked for batches.  They read SQL
-- by patterns, so they prove nothing, and only a warning depends on them.

-- Returns the name without its schema, and the schemas in which PostgreSQL would look for it.
CREATE OR REPLACE FUNCTION @schema@.split_name(p_name text, p_path name[], OUT name name, OUT schemas oid[])
LANGUAGE sql STABLE STRICT SET search_path = pg_catalog, pg_temp @NO_JIT@ AS $$
  SELECT parts[cardinality(parts)]::name, ARRAY(
    SELECT n.oid FROM unnest(CASE cardinality(parts) WHEN 1 THEN p_path ELSE parts[1:1]::name[] END) WITH ORDINALITY s (name, i)
    JOIN pg_namespace n ON n.nspname = s.name ORDER BY s.i)
  FROM parse_ident(p_name) AS parts
$$;

-- Returns the columns that get their default.  p_rest follows the table's name in a statement that begins with p_verb.
CREATE OR REPLACE FUNCTION @schema@.defaulted_columns(p_table oid, p_verb text, p_rest text) RETURNS smallint[]
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp @NO_JIT@ AS $$
DECLARE
  v_insert  text := CASE WHEN p_verb IN ('insert', 'copy') THEN p_rest ELSE substring(p_rest, '(?i)\mthen insert\M(.*)') END;
  v_columns text[] := regexp_split_to_array(btrim(substring(v_insert, '(?i)^ ?(?:as \w+ ?)?\(([^()]*)\)')), ' ?, ?');
  v_row     text := substring(v_insert, '(?i)^[^()]*(?:\([^()]*\) ?)?\m(?:values ?\(|select )(.*)');
  v_values  text[];
BEGIN
  FOR depth IN 1..8 LOOP
    v_row := regexp_replace(v_row, '''[^'']*''|[([][^][()]*[])]', '', 'g');
  END LOOP;
  v_values := string_to_array(regexp_replace(v_row, '(\)| from ).*', '', 'i'), ',');
  RETURN ARRAY(
    SELECT a.attnum FROM (
      SELECT a.attnum, a.attname, row_number() OVER (ORDER BY a.attnum) AS i
      FROM pg_attribute a WHERE a.attrelid = p_table AND a.attnum > 0 AND NOT a.attisdropped) a
    LEFT JOIN unnest(v_columns) WITH ORDINALITY c (name, i) ON lower(btrim(c.name, '"')) = lower(a.attname)
    WHERE lower(a.attname) IN (SELECT lower(m[1]) FROM regexp_matches(p_rest, '(\w+)"? ?= ?default\M', 'gi') AS m) OR CASE
      WHEN v_columns IS NOT NULL THEN c.i IS NULL OR v_values[c.i] ~* '^ ?default\M'
      WHEN v_insert IS NULL OR p_verb = 'copy' OR array_to_string(v_values, ',') ~ '\* ?(,|$)' THEN false
      ELSE coalesce(v_values[a.i] ~* '^ ?default\M', true) END);
END $$;

-- Returns the defaults, constraints and triggers that such a statement runs.  A trigger has a function in place of code.
CREATE OR REPLACE FUNCTION @schema@.code_of_write(p_table oid, p_verb text, p_rest text)
RETURNS TABLE (place text, code text, function oid) LANGUAGE sql STABLE STRICT SET search_path = pg_catalog, pg_temp @NO_JIT@ AS $$
  WITH RECURSIVE tables (oid) AS (
    SELECT p_table UNION SELECT i.inhrelid FROM tables t JOIN pg_inherits i ON i.inhparent = t.oid)
  SELECT format('the default of %s.%I', p_table::regclass, a.attname), coalesce(pg_get_expr(d.adbin, 0), y.typdefault), 0::oid
  FROM unnest(@schema@.defaulted_columns(p_table, p_verb, p_rest)) AS number
  JOIN pg_attribute a ON a.attrelid = p_table AND a.attnum = number AND a.attgenerated = ''
  JOIN pg_type y ON y.oid = a.atttypid LEFT JOIN pg_attrdef d ON d.adrelid = p_table AND d.adnum = a.attnum
  UNION ALL
  SELECT format('the constraint %I of %s', k.conname, p_table::regclass), pg_get_expr(k.conbin, k.conrelid), 0
  FROM pg_constraint k
  WHERE k.contype = 'c' AND p_verb <> 'delete' AND (k.conrelid = p_table OR
    (k.conislocal AND k.conrelid IN (TABLE tables)) OR
    (p_verb <> 'update' AND k.contypid IN (SELECT a.atttypid FROM pg_attribute a WHERE a.attrelid = p_table AND NOT a.attisdropped)))
  UNION ALL
  SELECT format('the trigger %I of %s', t.tgname, p_table::regclass), NULL, t.tgfoid
  FROM pg_trigger t JOIN (VALUES ('insert', 4), ('copy', 4), ('delete', 8), ('update', 16)) e (verb, bit) ON t.tgtype & e.bit <> 0
  WHERE t.tgrelid IN (TABLE tables) AND NOT t.tgisinternal AND t.tgenabled IN ('O', 'A') AND
    (e.verb = p_verb OR p_rest ~* ('\m(do|then) ' || e.verb))
$$;

-- Returns the code that p_code runs directly: by the tables that it writes, and the functions that it names.  inboxd's
-- own functions are right in a batch.  The known triggers in C are those of periods, temporal_tables and moddatetime.
CREATE OR REPLACE FUNCTION @schema@.code_run_by(p_code text, p_path name[]) RETURNS TABLE (place text, code text)
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp @NO_JIT@ AS $$
DECLARE
  c_name CONSTANT text := format('(%1$s(?: ?\. ?%1$s)?)', '(?:(?:"[^"]+")+|(?:[a-z_]|[^[:ascii:]])(?:[\w$]|[^[:ascii:]])*)');
  c_verb CONSTANT text := '\m(insert(?= into)|merge(?= into)|delete(?= from)|update(?! set )|copy) (?:into |from )?(?:only )?';
BEGIN
  RETURN QUERY
  WITH parts AS (
    SELECT w.*
    FROM regexp_split_to_table(regexp_replace(p_code, c_verb, ';\&', 'gi'), ';') AS statement,
      regexp_match(statement, '^' || c_verb || c_name || '(.*)', 'i') AS m, @schema@.split_name(m[2], p_path) n,
      @schema@.code_of_write((
        SELECT c.oid FROM pg_class c WHERE c.relname = n.name AND c.relnamespace = ANY (n.schemas)
        ORDER BY array_position(n.schemas, c.relnamespace) LIMIT 1), lower(m[1]), m[3]) w
    UNION
    SELECT format('the function %s', p.oid::regproc), NULL, p.oid
    FROM regexp_matches(p_code, c_name || ' ?\(', 'gi') AS m, @schema@.split_name(m[1], p_path) n, pg_proc p
    WHERE p.proname = n.name AND p.pronamespace = ANY (n.schemas) AND p.oid >= 16384)
  SELECT parts.place, CASE
    WHEN p.probin IS NULL THEN coalesce(parts.code, pg_get_function_sqlbody(p.oid), p.prosrc)
    WHEN p.proname IN ('generated_always_as_row_start_end', 'write_history', 'versioning', 'moddatetime') THEN 'now()' END
  FROM parts LEFT JOIN pg_proc p ON p.oid = parts.function
  WHERE p.pronamespace IS DISTINCT FROM '@schema@'::regnamespace ORDER BY 1;
END $$;

-- Describes the first use that a statement leads to, or returns NULL.  The result has only names from the catalog and
-- words of c_use, because the statement may contain parts of a message.  Reading a constraint locks its table.
CREATE OR REPLACE FUNCTION @schema@.find_transaction_use(p_statement text, p_path name[]) RETURNS text
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp SET lock_timeout = '100ms' @NO_JIT@ AS $$
DECLARE
  c_most   CONSTANT integer := 100;
  c_use    CONSTANT text := '(?i)\m(?:now|transaction_timestamp|(?:txid_current|pg_current_xact_id)(?:_if_assigned)?) ?\( ?\)|'
    '(?<!")\m(?:current_(?:timestamp|time|date)|localtime(?:stamp)?)\M|''now''';
  v_places text[] := '{a statement}';
  v_codes  text[] := ARRAY[p_statement];
  v_code   text;
BEGIN
  FOR i IN 1..c_most LOOP
    EXIT WHEN i > cardinality(v_codes);
    v_code := regexp_replace(v_codes[i], '(''[^'']*'')|--[^\n]*|/\*(?:[^*]|\*+[^*/])*\*+/', '\1 ', 'g');
    v_code := regexp_replace(v_code, '\s+', ' ', 'g');
    IF v_code ~ c_use THEN
      RETURN format('%s uses %s', v_places[i], lower(replace(substring(v_code, c_use), ' ', '')));
    END IF;
    SELECT v_places || array_agg(r.place), v_codes || array_agg(r.code) INTO v_places, v_codes
    FROM @schema@.code_run_by(v_code, p_path) r WHERE r.code <> ALL (v_codes);
  END LOOP;
  RETURN NULL;
END $$;
