-- SPDX-License-Identifier: MIT
-- Functions: what messages that share a transaction must take into account.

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
BEGIN
  has_cached_sequences := @CATALOG_HAS_CACHED_SEQUENCES@;

  -- SET CONSTRAINTS takes all constraints of a schema that have the name, and needs the right to use that schema.
  SELECT count(*) > 0, coalesce(bool_or(k.is_any_deferred), false),
    coalesce(bool_or(k.is_any_deferred OR NOT has_schema_privilege(k.schema, 'USAGE')) FILTER (WHERE k.is_any_immediate), false),
    string_agg(format('%s.%I', k.schema::regnamespace, k.name), ', ' ORDER BY k.schema, k.name) FILTER (WHERE k.is_any_immediate)
  INTO has_deferrable, has_deferred, is_ambiguous, immediate_names
  FROM @CATALOG_DEFERRABLE@ k (schema, name);
  is_ambiguous := is_ambiguous AND has_deferred;

  SELECT count(*) || ' ' || @CATALOG_STAMP@ INTO functions
  FROM pg_proc p WHERE p.oid >= 16384;
  IF functions = p_functions THEN
    RETURN;
  END IF;

  -- A function in SQL may contain a DO.  In other languages, whatever catches errors may catch all of them.
  SELECT coalesce(max(CASE
      WHEN l.lanname NOT IN ('plpgsql', 'sql') THEN CASE WHEN f.source ~ '\m(except|catch|eval|try|x?pcall|rescue)\M' THEN 2 END
      WHEN strpos(f.source, 'exception') = 0 OR strpos(f.source, 'when') = 0 THEN 0
      WHEN f.source ~ (v_when || '(@CATALOG_CANCEL_CONDITIONS@)\M') THEN 2
      WHEN f.source ~ (v_when || '(others|lock_not_available|object_not_in_prerequisite_state|55p03|55000)\M') THEN 1
    END), 0)
  INTO catching
  FROM (
    SELECT p.prolang, lower(p.prosrc COLLATE "C") AS source FROM pg_proc p
    WHERE p.oid >= 16384 AND p.proname <> 'catalog_facts' AND
      (p.proname NOT IN ('create_partitions', 'forget_history', 'server_identity') OR -- No handler calls these of inboxd.
        p.prosrc !~ '\.partition_name\(|pg_walfile_name\(') OFFSET 0) f
  JOIN pg_language l ON l.oid = f.prolang AND (l.lanispl OR l.lanname = 'sql');
END $$;

-- Undoes what a message has left in the session, before the next one of its batch: see src/db/session_reset.c.  It has no
-- search_path, because PostgreSQL would restore the message's own at the end.
CREATE OR REPLACE FUNCTION @schema@.reset_session(p_sequences boolean) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
  RESET SESSION AUTHORIZATION;
  RESET ALL;
  EXECUTE 'CLOSE ALL';
  DISCARD TEMP;
  IF p_sequences THEN
    DISCARD SEQUENCES;
  END IF;
END $$;
