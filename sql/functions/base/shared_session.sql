-- SPDX-License-Identifier: MIT
-- Leaves a pooled session as inboxd has found it: see src/db/session_reset.c.

-- Lists what a session has, apart from settings.  `undo` removes it; for an advisory lock it is the arguments of its key.
CREATE OR REPLACE FUNCTION @schema@.session_objects() RETURNS TABLE (kind text, undo text)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
BEGIN
  RETURN QUERY
    SELECT 'lock', CASE l.mode WHEN 'ShareLock' THEN '_shared' ELSE '' END || CASE l.objsubid
      WHEN 1 THEN format('(%L::bigint)', l.classid::bigint << 32 | l.objid::bigint)
      ELSE format('(%L::integer, %L::integer)', l.classid::integer, l.objid::integer) END
    FROM pg_locks l WHERE l.locktype = 'advisory' AND l.pid = pg_backend_pid() UNION ALL
    SELECT 'statement', format('DEALLOCATE %I', s.name) FROM pg_prepared_statements s WHERE s.from_sql UNION ALL
    SELECT 'other', format('CLOSE %I', c.name) FROM pg_cursors c WHERE c.name <> '' UNION ALL
    SELECT 'other', format('UNLISTEN %I', c) FROM pg_listening_channels() c UNION ALL
    SELECT 'other', format('DROP %s IF EXISTS %s CASCADE', o.type, o.identity)
    FROM pg_depend d, pg_identify_object(d.classid, d.objid, 0) o
    WHERE d.refclassid = 'pg_namespace'::regclass AND d.refobjid = nullif(pg_my_temp_schema(), 0);
END $$;

-- Returns what other clients have left, or NULL.  The pooler makes the excepted settings itself, for each client.  p_names
-- lists settings that pg_settings may lack; those are reset until the end of the transaction.
CREATE OR REPLACE FUNCTION @schema@.describe_session(p_path text, p_role text, p_names text) RETURNS jsonb
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  v_settings jsonb := (
    SELECT jsonb_object_agg(s.name, v) FROM pg_settings s, coalesce(CASE s.name WHEN 'search_path' THEN p_path END, s.setting) v
    WHERE s.source = 'session' AND v <> s.reset_val AND s.name !~ '^transaction_' AND
      s.name NOT IN ('application_name', 'client_encoding', 'TimeZone', 'DateStyle'));
  v_name     text;
  v_value    text;
BEGIN
  FOREACH v_name IN ARRAY string_to_array(p_names, ',') LOOP
    v_value := current_setting(v_name, true);
    CONTINUE WHEN (v_value <> '') IS NOT TRUE;
    CONTINUE WHEN EXISTS (SELECT FROM pg_settings s WHERE lower(s.name) = lower(v_name));
    CONTINUE WHEN v_value = set_config(v_name, NULL, true);
    v_settings := coalesce(v_settings, '{}') || jsonb_build_object(v_name, v_value);
  END LOOP;
  SELECT t.relname INTO v_name FROM pg_depend d JOIN pg_class t ON t.oid = d.objid JOIN pg_class c USING (relname)
  WHERE d.refclassid = 'pg_namespace'::regclass AND d.refobjid = nullif(pg_my_temp_schema(), 0) AND
    d.classid = 'pg_class'::regclass AND c.relpersistence <> 't' LIMIT 1;
  IF FOUND THEN
    RAISE 'the temporary table % of another client hides the real one', v_name USING ERRCODE = 'cannot_connect_now';
  END IF;
  RETURN nullif(jsonb_strip_nulls(jsonb_build_object('role', nullif(p_role, current_setting('role')),
    'objects', (SELECT jsonb_agg(o.undo) FROM @schema@.session_objects() o), 'settings', v_settings)), '{}');
END $$;

-- The same, and hides their settings from the handler.  It has no search_path, as clean_session.
CREATE OR REPLACE FUNCTION @schema@.note_session(p_names pg_catalog.text) RETURNS pg_catalog.jsonb LANGUAGE plpgsql AS $$
DECLARE
  c_found CONSTANT pg_catalog.jsonb :=
    @schema@.describe_session(pg_catalog.current_setting('search_path'), pg_catalog.current_setting('inboxd.found_role'), p_names);
BEGIN
  RESET ALL;
  RETURN c_found;
END $$;

-- Removes the objects that p_found does not list.  Inside a transaction, locks stay, since they may protect its work.
CREATE OR REPLACE FUNCTION @schema@.remove_new_objects(p_found jsonb, p_is_inside boolean) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  c_new CONSTANT jsonb := (
    SELECT jsonb_object_agg(x.undo, x.kind) FROM @schema@.session_objects() x WHERE (p_found->'objects' ? x.undo) IS NOT TRUE);
  o     record;
BEGIN
  FOR o IN SELECT x.key AS undo, x.value AS kind FROM jsonb_each_text(c_new) x LOOP
    IF o.kind <> 'lock' THEN
      EXECUTE o.undo;
    ELSIF NOT p_is_inside THEN
      PERFORM @schema@.release_lock(o.undo);
    END IF;
  END LOOP;
END $$;

-- A session may have taken a lock several times.
CREATE OR REPLACE FUNCTION @schema@.release_lock(p_undo text) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
DECLARE
  v_was_held boolean := true;
BEGIN
  WHILE v_was_held LOOP
    EXECUTE 'SELECT pg_advisory_unlock' || p_undo INTO v_was_held;
  END LOOP;
END $$;

-- In front of a COMMIT that may fail: removes what would outlast a rollback.  The transaction keeps the locks.
CREATE OR REPLACE FUNCTION @schema@.bind_session(p_found jsonb) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  o record;
BEGIN
  FOR o IN SELECT * FROM @schema@.session_objects() x WHERE x.kind <> 'other' AND (p_found->'objects' ? x.undo) IS NOT TRUE LOOP
    EXECUTE CASE o.kind WHEN 'lock' THEN 'SELECT pg_try_advisory_xact_lock' ELSE '' END || o.undo;
    PERFORM @schema@.release_lock(o.undo) WHERE o.kind = 'lock' AND p_found ? 'objects';
  END LOOP;
  PERFORM pg_advisory_unlock_all() WHERE (p_found ? 'objects') IS NOT TRUE;
END $$;

-- Does what clean_session does, but keeps p_found.  After a transaction it also restores those settings.
CREATE OR REPLACE FUNCTION @schema@.restore_session(p_sequences boolean, p_is_inside boolean, p_found pg_catalog.jsonb)
RETURNS integer LANGUAGE plpgsql AS $$
BEGIN
  RESET ALL;
  PERFORM @schema@.remove_new_objects(p_found, p_is_inside);
  IF p_sequences THEN
    DISCARD SEQUENCES;
  END IF;
  IF NOT p_is_inside THEN
    PERFORM pg_catalog.set_config(s.key, s.value, false)
    FROM pg_catalog.jsonb_each_text(pg_catalog.jsonb_object_field(p_found, 'settings')) s;
    PERFORM pg_catalog.set_config('role', pg_catalog.jsonb_object_field_text(p_found, 'role'), false);
  END IF;
  RETURN 0;
END $$;
