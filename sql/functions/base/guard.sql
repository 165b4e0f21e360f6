-- SPDX-License-Identifier: MIT
-- These functions make the guard that lets a handler's statements stay prepared.  src/db/guard.c has the reasons.

-- Finds the objects of users that these names may mean, in the schemas of p_path and in those among the names.  The
-- relations include the row types of their columns and of the functions' results, whose fields also give a parameter its
-- type.  `version` changes with any of that.
-- The function is VOLATILE to get a new snapshot.  Above READ COMMITTED it gets none, but xmax still shows a change.
CREATE OR REPLACE FUNCTION @schema@.named_objects(p_names name[], p_path name[],
  OUT relations oid[], OUT functions oid[], OUT types oid[], OUT version text)
LANGUAGE plpgsql VOLATILE SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  v_schemas oid[] := ARRAY(
    SELECT n.oid FROM pg_namespace n WHERE n.nspname = ANY (p_names || p_path) AND n.nspname <> 'pg_catalog');
  v_types   oid[];
  v_more    oid[];
BEGIN
  relations := ARRAY(
    SELECT c.oid FROM pg_class c WHERE c.relname = ANY (p_names) AND c.relnamespace = ANY (v_schemas) ORDER BY 1);
  functions := ARRAY(
    SELECT p.oid FROM pg_proc p WHERE p.proname = ANY (p_names) AND p.pronamespace = ANY (v_schemas) ORDER BY 1);
  types := ARRAY(
    SELECT y.oid FROM pg_type y
    WHERE y.typname = ANY (p_names) AND y.typnamespace = ANY (v_schemas) AND y.typrelid = 0 ORDER BY 1);

  v_types := types || ARRAY(SELECT unnest(p.proallargtypes || p.prorettype) FROM pg_proc p WHERE p.oid = ANY (functions));
  v_more := relations;
  LOOP
    v_types := v_types || ARRAY(SELECT a.atttypid FROM pg_attribute a WHERE a.attrelid = ANY (v_more) AND a.atttypid >= 16384);
    EXIT WHEN v_types = '{}';
    v_more := ARRAY(SELECT y.typrelid FROM pg_type y WHERE y.oid = ANY (v_types) AND y.typrelid <> ALL (relations || 0::oid) ORDER BY 1);
    v_types := array_remove(ARRAY(SELECT greatest(y.typelem, y.typbasetype) FROM pg_type y WHERE y.oid = ANY (v_types)), 0::oid);
    relations := relations || v_more;
  END LOOP;

  version := encode(sha256(convert_to(concat(relations, relations::regclass[], functions, types, ARRAY(
    SELECT concat(a.xmin, ' ', a.xmax) FROM pg_attribute a
    WHERE a.attrelid = ANY (relations) AND a.attnum > 0 ORDER BY a.attrelid, a.attnum)), 'UTF8')), 'hex');
END $$;

-- Returns the source of a function without its comments.
CREATE OR REPLACE FUNCTION @schema@.function_code(p_function oid) RETURNS text
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp @NO_JIT@ AS $$
  SELECT regexp_replace(coalesce(pg_get_function_sqlbody(p.oid), p.prosrc),
    '(''[^'']*'')|--[^\n]*|/\*(?:[^*]|\*+[^*/])*\*+/', '\1 ', 'g')
  FROM pg_proc p WHERE p.oid = p_function
$$;

-- Returns the names in such a source that the pattern p_after follows.
CREATE OR REPLACE FUNCTION @schema@.code_words(p_code text, p_after text) RETURNS name[]
LANGUAGE sql IMMUTABLE SET search_path = pg_catalog, pg_temp @NO_JIT@ AS $$
  SELECT ARRAY(
    SELECT DISTINCT coalesce(m[1], lower(m[2] COLLATE "C"))::name
    FROM regexp_matches(p_code, '(?:"([^"]+)"|((?:[\w$]|[^[:ascii:]])+))' || p_after, 'g') AS m)
$$;

-- Returns whether a function is neither in C nor a part of PostgreSQL, of an extension, of a range type or of inboxd.  Those
-- are trusted.
CREATE OR REPLACE FUNCTION @schema@.is_user_code(p_function oid) RETURNS boolean
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp @NO_JIT@ AS $$
BEGIN
  RETURN EXISTS (
    SELECT FROM pg_proc p WHERE p.oid = p_function AND p.oid >= 16384 AND p.probin IS NULL AND
      NOT EXISTS (SELECT FROM pg_depend d WHERE d.classid = 'pg_proc'::regclass AND d.objid = p.oid AND d.deptype IN ('e', 'i')) AND
      (p.proname NOT IN ('are_objects_changed', 'table_if_unchanged') AND
        NOT coalesce('search_path=pg_catalog, pg_temp' = ANY (p.proconfig), false) OR
        NOT EXISTS (SELECT FROM pg_proc o WHERE o.proname = 'refuse_commit' AND o.pronamespace = p.pronamespace)));
END $$;

-- Describes some of these functions, or with NULL of all, that are declared IMMUTABLE but may depend on the session, the
-- time or a table.  The planner calls such a function once, and a kept plan would have that result for all messages.
-- A stable function such as to_char does not count: it depends on settings that guard_parts lets no handler change.
CREATE OR REPLACE FUNCTION @schema@.false_immutables(p_functions oid[]) RETURNS text
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp @NO_JIT@ AS $$
  SELECT string_agg(flaw, ', ') FROM (
    SELECT p.oid::regprocedure || CASE WHEN l.lanname NOT IN ('sql', 'plpgsql') THEN ' is written in ' || l.lanname ELSE
      ' uses ' || coalesce(
        substring(s.code, '(?i)''(?:now|today)'''),
        substring(w.code, '(?i)\m(current_(?:user|role|schema|catalog|date|time|timestamp)|session_user|user|'
          'localtime|localtimestamp|execute|show)\M'),
        (SELECT min(f.proname::text) FROM pg_proc f
          WHERE f.proname = ANY (@schema@.code_words(w.code, '\s*\(')) AND (f.provolatile = 'v' OR f.provolatile = 's' AND
            (f.pronargs = 0 OR f.proname ~ '^(current_|pg_|has_|to_reg|txid_)|_to_xml' OR f.oid >= 16384 AND f.probin IS NULL))),
        (SELECT min(c.relname::text) FROM pg_class c
          WHERE w.code ~* '\m(from|table)\M' AND c.relkind IN ('r', 'p', 'v', 'm', 'f', 'S') AND
            c.relname = ANY (@schema@.code_words(w.code, '')))) END AS flaw
    FROM (
      SELECT p.oid, p.prolang FROM pg_proc p
      WHERE p.oid >= 16384 AND p.provolatile = 'i' AND p.prokind = 'f' AND (p_functions IS NULL OR p.oid = ANY (p_functions)) AND
        @schema@.is_user_code(p.oid) @FENCE@) p
    JOIN pg_language l ON l.oid = p.prolang, @schema@.function_code(p.oid) AS s (code),
      regexp_replace(s.code, '''[^'']*''', '', 'g') AS w (code)
    ORDER BY 1 LIMIT 3) found
$$;

-- Finds the users' functions that the planner may call or inline for statements with these names, and the relations that
-- lead to them: by views, policies, defaults and other functions.  Operators and casts have no names, so all of them count.
-- A trigger or another function in PL/pgSQL has plans of its own, as it has without inboxd.
CREATE OR REPLACE FUNCTION @schema@.planned_objects(p_names name[], p_path name[],
  OUT relations oid[], OUT functions oid[], OUT version text)
LANGUAGE plpgsql VOLATILE SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  v_named     record := @schema@.named_objects(p_names, p_path);
  v_relations oid[] := v_named.relations;
  v_functions oid[] := v_named.functions || ARRAY(
    SELECT o.oprcode::oid FROM pg_operator o WHERE o.oid >= 16384 UNION SELECT k.castfunc FROM pg_cast k WHERE k.oid >= 16384);
  v_words     name[];
BEGIN
  relations := '{}';
  functions := '{}';
  LOOP
    v_relations := ARRAY(SELECT DISTINCT r FROM unnest(v_relations) r WHERE r <> ALL (relations) ORDER BY 1);
    v_functions := ARRAY(
      SELECT DISTINCT f FROM unnest(v_functions) f WHERE f >= 16384 AND f <> ALL (functions) AND @schema@.is_user_code(f) ORDER BY 1);
    EXIT WHEN v_relations = '{}' AND v_functions = '{}';
    relations := relations || v_relations;
    functions := functions || v_functions;
    IF v_functions <> '{}' THEN
      v_words := ARRAY(
        SELECT unnest(@schema@.code_words(@schema@.function_code(p.oid), '')) FROM pg_proc p JOIN pg_language l ON l.oid = p.prolang
        WHERE p.oid = ANY (v_functions) AND (p.provolatile = 'i' OR l.lanname = 'sql'));
    END IF;
    SELECT array_agg(d.refobjid) FILTER (WHERE d.refclassid = 'pg_class'::regclass AND parts.catalog <> 'pg_attrdef'::regclass),
      array_agg(d.refobjid) FILTER (WHERE d.refclassid = 'pg_proc'::regclass)
    INTO v_relations, v_functions
    FROM (
      SELECT y.tableoid, y.oid FROM pg_policy y WHERE y.polrelid = ANY (v_relations)
      UNION ALL SELECT d.tableoid, d.oid FROM pg_attrdef d WHERE d.adrelid = ANY (v_relations)
      UNION ALL SELECT r.tableoid, r.oid FROM pg_rewrite r WHERE r.ev_class = ANY (v_relations)
      UNION ALL SELECT 'pg_type'::regclass, a.atttypid FROM pg_attribute a WHERE a.attrelid = ANY (v_relations) AND a.atttypid >= 16384
      UNION ALL SELECT 'pg_proc'::regclass, unnest(v_functions)) parts (catalog, oid),
      LATERAL (SELECT d.* FROM pg_depend d WHERE d.classid = parts.catalog AND d.objid = parts.oid @FENCE@) d;
    IF v_words <> '{}' THEN
      v_functions := v_functions || ARRAY(SELECT p.oid FROM pg_proc p WHERE p.proname = ANY (v_words));
      v_relations := v_relations || (@schema@.named_objects(v_words, p_path)).relations;
      v_words := NULL;
    END IF;
  END LOOP;
  version := concat(v_named.version, relations, functions);
END $$;

-- Is declared IMMUTABLE so that the planner calls it, and not each execution.  p_relations is not read: its constants
-- make PostgreSQL discard the caller's plan when one of these relations changes.  Another search path discards it, too;
-- to see that path, the function sets none.
CREATE OR REPLACE FUNCTION @schema@.are_objects_changed(p_names name[], p_path name[], p_version text, p_relations regclass[])
RETURNS boolean LANGUAGE sql IMMUTABLE
RETURN pg_catalog.array_ne(pg_catalog.current_schemas(true), p_path)
  OR pg_catalog.textne((@schema@.planned_objects(p_names, p_path)).version, p_version);

CREATE OR REPLACE FUNCTION @schema@.refuse_statements() RETURNS boolean
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  RAISE 'a table, function or setting has changed since inboxd prepared the handler''s statements'
    USING ERRCODE = 'object_not_in_prerequisite_state', HINT = 'No action is needed: the message runs again.';
END $$;

-- Returns the enums that a literal may become in statements with these objects: by a column, a function, an operator or a cast.
CREATE OR REPLACE FUNCTION @schema@.enums_of(p_relations oid[], p_functions oid[], p_types oid[]) RETURNS oid[]
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
  WITH RECURSIVE reached (oid) AS (
    SELECT unnest(p_types) UNION SELECT c.reltype FROM pg_class c WHERE c.oid = ANY (p_relations) UNION
    SELECT unnest(coalesce(p.proallargtypes, p.proargtypes) || p.prorettype) FROM pg_proc p WHERE p.oid = ANY (p_functions) UNION
    SELECT unnest(ARRAY[o.oprleft, o.oprright, o.oprresult]) FROM pg_operator o WHERE o.oid >= 16384 UNION
    SELECT k.casttarget FROM pg_cast k WHERE k.oid >= 16384 AND k.castcontext <> 'e' UNION
    SELECT unnest(ARRAY[y.typelem, y.typbasetype] ||
      ARRAY(SELECT a.atttypid FROM pg_attribute a WHERE a.attrelid = y.typrelid) ||
      ARRAY(SELECT g.rngsubtype FROM pg_range g WHERE y.oid IN (g.rngtypid, g.rngmultitypid)))
    FROM reached r, LATERAL (SELECT * FROM pg_type x WHERE x.oid = r.oid AND r.oid >= 16384 @FENCE@) y)
  SELECT ARRAY(SELECT y.oid FROM reached r JOIN pg_type y USING (oid) WHERE y.typtype = 'e')
$$;

-- Returns an expression that changes with the rows of a catalog that have these values, or NULL if there are none.
CREATE OR REPLACE FUNCTION @schema@.catalog_lookup(p_catalog name, p_column name, p_values text[]) RETURNS text
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
  SELECT format('ARRAY(SELECT (xmin, xmax) FROM pg_catalog.%I WHERE %I OPERATOR(pg_catalog.=) ANY (%L) ORDER BY oid)',
    p_catalog, p_column, p_values) WHERE p_values <> '{}'
$$;

-- Returns two expressions for statements with these texts and names.  `is_changed` becomes true when a relation changes.
-- `lookup` gets another value by the changes that discard no plan, such as a new table that hides an older one.  It is a
-- constant if none can matter, and then the guard has nothing to execute.
-- Both are NULL if the handler may change what names or literals mean, because it could undo that in front of the guard.
-- They are also NULL if a plan could keep the result of a function that is wrongly declared IMMUTABLE.
-- `parents` has the names of the tables with partitions or children, each between two line feeds.
CREATE OR REPLACE FUNCTION @schema@.guard_parts(p_texts text, p_names jsonb, p_path name[],
  OUT is_changed text, OUT lookup text, OUT parents text)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @NO_JIT@ AS $$
DECLARE
  -- SET, RESET and set_config count, except for time limits, constraints and an application's own settings.
  c_harmless CONSTANT text := '(\w+\.|\w*timeout|constraints)';
  c_sets     CONSTANT text := format('search_path|set_config\s*\((?!\s*''%1$s)|'
    '(^|[;''/$]|\mbegin|\mthen)\s*(re)?set\s(?!\s*((local|session)\s+)?%1$s)', c_harmless);
  -- Behind a pooler, another client may have made the session's temporary schema.
  c_temporary CONSTANT text := '(?<!discard )\mtemp(orary)?\M|\mpg_temp\M';
  c_literal  CONSTANT text := '''|\$\D';
  v_names    name[] := ARRAY(SELECT DISTINCT jsonb_array_elements_text(p_names)::name ORDER BY 1);
  v_found    record := @schema@.named_objects(v_names, p_path);
  v_planned  record := @schema@.planned_objects(v_names, p_path);
  v_hideable oid[] := ARRAY(
    SELECT c.oid FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
    WHERE c.oid = ANY (v_found.relations) AND n.nspname = ANY ((array_remove(p_path, 'pg_catalog'))[2:]));
  -- The default of a domain is a part of the plan, but its change discards none.
  v_domains  oid[] := ARRAY(
    SELECT DISTINCT y.oid FROM pg_attribute a JOIN pg_type y ON y.oid = a.atttypid
    WHERE a.attrelid = ANY (v_found.relations) AND y.typtype = 'd');
  -- Nor does a new overload of a function, or a new name for the value of an enum.
  v_callees  name[] := ARRAY(SELECT DISTINCT p.proname FROM pg_proc p WHERE p.oid = ANY (v_found.functions));
  v_labels   oid[] := ARRAY(
    SELECT e.oid FROM pg_enum e
    WHERE p_texts ~ c_literal AND e.enumtypid = ANY ((SELECT @schema@.enums_of(v_found.relations, v_found.functions, v_found.types))::oid[]) AND
      strpos(p_texts, replace(e.enumlabel, '''', '''''')) > 0);
BEGIN
  IF p_texts ~* c_sets OR p_texts ~* '\m(create|alter|drop|prepare)\s|u&"'
    OR (pg_my_temp_schema() <> 0 AND (p_texts ~* c_temporary OR EXISTS (
      SELECT FROM pg_proc p WHERE p.oid >= 16384 AND p.prosrc ~* c_temporary AND
        p.proconfig[1] IS DISTINCT FROM 'search_path=pg_catalog, pg_temp')))
    OR EXISTS (SELECT FROM pg_proc p WHERE p.oid = ANY (v_found.functions) AND p.prosrc ~* c_sets)
    OR (v_planned.functions <> '{}' AND @schema@.false_immutables(v_planned.functions) IS NOT NULL)
  THEN
    RETURN;
  END IF;
  is_changed := format('%s(%L, %L, %L, ARRAY[%s]::pg_catalog.regclass[])', '@schema@.are_objects_changed',
    v_names, p_path, v_planned.version, (SELECT string_agg(format('%L::pg_catalog.regclass', r), ', ') FROM unnest(v_planned.relations) r));
  SELECT E'\n' || string_agg(c.relname || E'\n', '') INTO parents
  FROM pg_class c WHERE c.oid = ANY (v_found.relations) AND (c.relkind = 'p' OR c.relhassubclass);
  -- These types print a name with its schema if the name alone would find something else.
  lookup := coalesce('pg_catalog.concat(' || nullif(concat_ws(', ',
    quote_literal(nullif(v_hideable, '{}')) || '::pg_catalog.regclass[]',
    quote_literal(nullif(v_found.functions, '{}')) || '::pg_catalog.regproc[]',
    quote_literal(nullif(v_found.types, '{}')) || '::pg_catalog.regtype[]',
    @schema@.catalog_lookup('pg_type', 'oid', v_domains::text[]),
    @schema@.catalog_lookup('pg_proc', 'proname', v_callees::text[]),
    @schema@.catalog_lookup('pg_proc', 'oid', ARRAY(
      SELECT f::text FROM unnest(v_planned.functions) f WHERE f <> ALL (v_found.functions))),
    @schema@.catalog_lookup('pg_enum', 'oid', v_labels::text[]),
    -- A literal may be a time, which is read when its statement is prepared.
    CASE WHEN p_texts ~ c_literal THEN
      'pg_catalog.current_setting(''timezone''), pg_catalog.right(pg_catalog.current_setting(''datestyle''), 3)' END
  ), '') || ')', quote_literal(''));
END $$;
