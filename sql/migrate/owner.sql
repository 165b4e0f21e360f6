-- SPDX-License-Identifier: MIT
-- After a migration, this script gives new objects to the owner of the other tables, even if a superuser made them.
DO $$
DECLARE
  v_before CONSTANT text[] := current_setting('inboxd.objects');
  v_owner  CONSTANT regrole := (SELECT c.relowner FROM pg_class c WHERE c.oid = '@schema@.migration'::regclass);
  v_object text;
BEGIN
  FOR v_object IN
    SELECT 'TABLE ' || c.oid::regclass FROM pg_class c
    WHERE c.relnamespace = '@schema@'::regnamespace AND c.relkind IN ('r', 'v') AND c.relowner <> v_owner AND
      'table ' || c.oid <> ALL (v_before)
    UNION ALL
    SELECT 'FUNCTION ' || p.oid::regprocedure FROM pg_proc p
    WHERE p.pronamespace = '@schema@'::regnamespace AND p.proowner <> v_owner AND 'function ' || p.oid <> ALL (v_before)
  LOOP
    EXECUTE format('ALTER %s OWNER TO %s', v_object, v_owner);
  END LOOP;
END $$;
