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

-- Returns 1 if p_seeks_names has found a statement, or else 0.  p_may_stay is ignored; running daemons of the last release pass it.
-- The function has no search_path, because PostgreSQL would restore the handler's own at the end.  So it names the schema of
-- everything, and uses no operator.
CREATE OR REPLACE FUNCTION @schema@.clean_session(p_sequences boolean, p_seeks_names boolean, p_may_stay name[] DEFAULT NULL)
RETURNS integer LANGUAGE plpgsql AS $$
BEGIN
  RESET ALL;
  EXECUTE 'CLOSE ALL';
  UNLISTEN *;
  IF pg_catalog.oidne(pg_catalog.pg_my_temp_schema(), 0::pg_catalog.oid) THEN
    DISCARD TEMP;
  END IF;
  IF p_sequences THEN
    DISCARD SEQUENCES;
  END IF;
  IF p_seeks_names THEN
    RETURN @schema@.deallocate_statements()::integer;
  END IF;
  RETURN 0;
END $$;
