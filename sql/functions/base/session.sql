-- SPDX-License-Identifier: MIT
-- Removes what a handler has left in its session: see src/db/session_reset.c.

-- Removes the statements of PREPARE, and returns whether there were any.
CREATE OR REPLACE FUNCTION @schema@.deallocate_statements() RETURNS boolean
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  v_name text;
BEGIN
  FOR v_name IN SELECT s.name FROM pg_prepared_statements s WHERE s.from_sql LOOP
    EXECUTE format('DEALLOCATE %I', v_name);
  END LOOP;
  RETURN FOUND;
END $$;

-- Returns whether the session's temporary objects are as good as new: there are only empty tables of p_names, which
-- hide nothing of the schemas p_path, and sequences, which this function restarts.  Dropping them would leave dead rows
-- in the catalog.
CREATE OR REPLACE FUNCTION @schema@.are_temporary_tables_new(p_names name[], p_path name[]) RETURNS boolean
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
DECLARE
  c_others CONSTANT oid[] := ARRAY(
    SELECT n.oid FROM pg_namespace n WHERE n.nspname = ANY (p_path) AND n.oid <> pg_my_temp_schema());
BEGIN
  RETURN (
    SELECT bool_and(CASE
      WHEN (@LOOKUP@ FROM pg_class o WHERE o.relname = c.relname AND o.relnamespace = ANY (c_others) LIMIT 1) OR
        (@LOOKUP@ FROM pg_type o WHERE o.typname = c.relname AND o.typnamespace = ANY (c_others) LIMIT 1) THEN false
      WHEN c.relkind = 'r' THEN c.relname = ANY (p_names) AND pg_relation_size(c.oid) = 0
      WHEN c.relkind = 'S' AND has_table_privilege(c.oid, 'UPDATE')
        THEN (SELECT setval(c.oid, s.seqstart, false) IS NOT NULL FROM pg_sequence s WHERE s.seqrelid = c.oid)
      ELSE false END)
    FROM pg_depend d LEFT JOIN pg_class c ON c.oid = d.objid AND d.classid = 'pg_class'::regclass
    WHERE d.refclassid = 'pg_namespace'::regclass AND d.refobjid = pg_my_temp_schema()) IS TRUE;
END $$;

-- The result has the bit 1 if p_seeks_names has found a statement, and the bit 2 if a table of p_may_stay has stayed.
-- The function has no search_path, because PostgreSQL would restore the handler's own at the end.  So it names the schema of
-- everything, and uses no operator.
CREATE OR REPLACE FUNCTION @schema@.clean_session(p_sequences boolean, p_seeks_names boolean, p_may_stay name[])
RETURNS integer LANGUAGE plpgsql AS $$
DECLARE
  v_found integer := 0;
BEGIN
  RESET ALL;
  EXECUTE 'CLOSE ALL';
  UNLISTEN *;
  IF pg_catalog.oidne(pg_catalog.pg_my_temp_schema(), 0::pg_catalog.oid) THEN
    IF p_may_stay IS NOT NULL AND @schema@.are_temporary_tables_new(p_may_stay, pg_catalog.current_schemas(true)) THEN
      v_found := 2;
    ELSE
      DISCARD TEMP;
    END IF;
  END IF;
  IF p_sequences THEN
    DISCARD SEQUENCES;
  END IF;
  IF p_seeks_names THEN
    RETURN pg_catalog.int4or(v_found, @schema@.deallocate_statements()::integer);
  END IF;
  RETURN v_found;
END $$;
