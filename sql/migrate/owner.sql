-- SPDX-License-Identifier: MIT
-- After a migration, this script gives new objects to the owner of the other tables, even if a superuser made them.
-- A role that can read all old tables can read the new ones, too: it may be the one that makes the dumps.
DO $$
DECLARE
  v_before CONSTANT text[] := current_setting('inboxd.objects');
  v_owner  CONSTANT regrole := (SELECT c.relowner FROM pg_class c WHERE c.oid = '@schema@.migration'::regclass);
  v_object text;
  v_role   regrole;
BEGIN
  FOR v_object IN
    SELECT 'TABLE ' || c.oid::regclass FROM pg_class c
    WHERE c.relnamespace = '@schema@'::regnamespace AND c.relkind IN ('r', 'v', 'S') AND c.relowner <> v_owner AND
      'table ' || c.oid <> ALL (v_before) AND NOT EXISTS ( -- The sequence of a column follows its table.
        SELECT FROM pg_depend d WHERE (d.classid, d.objid, d.refclassid) = (c.tableoid, c.oid, c.tableoid) AND c.relkind = 'S')
    UNION ALL
    SELECT 'FUNCTION ' || p.oid::regprocedure FROM pg_proc p
    WHERE p.pronamespace = '@schema@'::regnamespace AND p.proowner <> v_owner AND 'function ' || p.oid <> ALL (v_before)
  LOOP
    EXECUTE format('ALTER %s OWNER TO %s', v_object, v_owner);
  END LOOP;
  FOR v_object, v_role IN
    WITH relation AS (
      SELECT c.oid, c.relkind, c.relacl, 'table ' || c.oid = ANY (v_before) AS is_old FROM pg_class c
      WHERE c.relnamespace = '@schema@'::regnamespace AND c.relkind IN ('r', 'S') AND c.relname NOT LIKE 'history\_until\_%')
    SELECT n.oid::regclass, a.grantee FROM relation o, aclexplode(o.relacl) a, relation n
    WHERE o.is_old AND NOT n.is_old AND o.relkind = n.relkind AND a.privilege_type = 'SELECT' AND a.grantee NOT IN (0, v_owner)
    GROUP BY n.oid, n.relkind, a.grantee
    HAVING count(DISTINCT o.oid) = (SELECT count(*) FROM relation x WHERE x.is_old AND x.relkind = n.relkind)
  LOOP
    EXECUTE format('GRANT SELECT ON %s TO %s', v_object, v_role);
  END LOOP;
END $$;
