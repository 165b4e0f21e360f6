-- SPDX-License-Identifier: MIT
-- This query returns hashes of the schema's functions and views, and of its privileges, as they are in the catalog.  It calls
-- none of the functions, because they may have been changed.  The search path must be pg_catalog.
WITH relation AS (
  SELECT c.oid, c.relname, c.relkind, c.relacl FROM pg_class c
  WHERE c.relnamespace = '@schema@'::regnamespace AND c.relkind IN ('r', 'p', 'v', 'S') AND NOT c.relispartition AND
    c.relname NOT LIKE 'history\_until\_%'),
object (name, definition, privileges) AS (
  SELECT p.oid::regprocedure::text,
    concat(pg_get_functiondef(p.oid), p.prosecdef AND has_function_privilege('public', p.oid, 'EXECUTE')), p.proacl::text
  FROM pg_proc p WHERE p.pronamespace = '@schema@'::regnamespace AND p.prokind = 'f' UNION ALL
  SELECT r.relname, CASE r.relkind WHEN 'v' THEN pg_get_viewdef(r.oid) END, concat(r.relacl, ARRAY(
    SELECT concat(a.attname, a.attacl) FROM pg_attribute a WHERE a.attrelid = r.oid AND a.attacl IS NOT NULL ORDER BY a.attnum))
  FROM relation r UNION ALL
  SELECT '', NULL, n.nspacl::text FROM pg_namespace n WHERE n.oid = '@schema@'::regnamespace)
SELECT encode(sha256(textsend(string_agg(o.name || o.definition, ' ' ORDER BY o.name COLLATE "C"))), 'hex') AS definitions,
  encode(sha256(textsend(string_agg(o.name || o.privileges, ' ' ORDER BY o.name COLLATE "C"))), 'hex') AS privileges
FROM object o
