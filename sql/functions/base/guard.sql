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

-- Is declared IMMUTABLE so that the planner calls it, and not each execution.  p_relations is not read: its constants
-- make PostgreSQL discard the caller's plan when one of these relations changes.  Another search path discards it, too;
-- to see that path, the function sets none.
CREATE OR REPLACE FUNCTION @schema@.are_objects_changed(p_names name[], p_path name[], p_version text, p_relations regclass[])
RETURNS boolean LANGUAGE sql IMMUTABLE
RETURN pg_catalog.array_ne(pg_catalog.current_schemas(true), p_path)
  OR pg_catalog.textne((@schema@.named_objects(p_names, p_path)).version, p_version);

CREATE OR REPLACE FUNCTION @schema@.refuse_statements() RETURNS boolean
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  RAISE 'a table, function or setting has changed since inboxd prepared the handler''s statements'
    USING ERRCODE = 'object_not_in_prerequisite_state', HINT = 'No action is needed: the message runs again.';
END $$;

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
-- `parents` has the names of the tables with partitions or children, each between two line feeds.
CREATE OR REPLACE FUNCTION @schema@.guard_parts(p_texts text, p_names jsonb, p_path name[],
  OUT is_changed text, OUT lookup text, OUT parents text)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @NO_JIT@ AS $$
DECLARE
  -- SET, RESET and set_config count, except for time limits, constraints and an application's own settings.
  c_harmless CONSTANT text := '(\w+\.|\w*timeout|constraints)';
  c_sets     CONSTANT text := format('search_path|set_config\s*\((?!\s*''%1$s)|'
    '(^|[;''/$]|\mbegin|\mthen)\s*(re)?set\s(?!\s*((local|session)\s+)?%1$s)', c_harmless);
  c_literal  CONSTANT text := '''|\$\D';
  v_names    name[] := ARRAY(SELECT DISTINCT jsonb_array_elements_text(p_names)::name);
  v_found    record := @schema@.named_objects(v_names, p_path);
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
    WHERE p_texts ~ c_literal AND strpos(p_texts, replace(e.enumlabel, '''', '''''')) > 0);
BEGIN
  IF pg_my_temp_schema() <> 0 OR p_texts ~* c_sets OR p_texts ~* '\m(create|alter|drop|prepare)\s|u&"'
    OR EXISTS (SELECT FROM pg_proc p WHERE p.oid = ANY (v_found.functions) AND p.prosrc ~* c_sets)
  THEN
    RETURN;
  END IF;
  is_changed := format('%s(%L, %L, %L, ARRAY[%s]::pg_catalog.regclass[])', '@schema@.are_objects_changed',
    v_names, p_path, v_found.version, (SELECT string_agg(format('%L::pg_catalog.regclass', r), ', ') FROM unnest(v_found.relations) r));
  SELECT E'\n' || string_agg(c.relname || E'\n', '') INTO parents
  FROM pg_class c WHERE c.oid = ANY (v_found.relations) AND (c.relkind = 'p' OR c.relhassubclass);
  -- These types print a name with its schema if the name alone would find something else.
  lookup := coalesce('pg_catalog.concat(' || nullif(concat_ws(', ',
    quote_literal(nullif(v_hideable, '{}')) || '::pg_catalog.regclass[]',
    quote_literal(nullif(v_found.functions, '{}')) || '::pg_catalog.regproc[]',
    quote_literal(nullif(v_found.types, '{}')) || '::pg_catalog.regtype[]',
    @schema@.catalog_lookup('pg_type', 'oid', v_domains::text[]),
    @schema@.catalog_lookup('pg_proc', 'proname', v_callees::text[]),
    @schema@.catalog_lookup('pg_enum', 'oid', v_labels::text[]),
    -- A literal may be a time, which is read when its statement is prepared.
    CASE WHEN p_texts ~ c_literal THEN
      'pg_catalog.current_setting(''timezone''), pg_catalog.right(pg_catalog.current_setting(''datestyle''), 3)' END
  ), '') || ')', quote_literal(''));
END $$;
