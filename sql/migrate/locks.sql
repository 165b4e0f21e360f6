-- SPDX-License-Identifier: MIT
-- Before a migration, this script notes the schema's objects, and locks its views and the tables in inboxd.tables.
DO $$
BEGIN
  PERFORM set_config('inboxd.objects', ARRAY(
    SELECT 'table ' || c.oid FROM pg_class c WHERE c.relnamespace = '@schema@'::regnamespace UNION ALL
    SELECT 'function ' || p.oid FROM pg_proc p WHERE p.pronamespace = '@schema@'::regnamespace)::text, true);
END $$;

-- Daemons queue behind a requested lock, so each try is short and takes all locks or none.  The next try begins when the
-- blocking transactions have ended, and waits twice as long, until it outlasts such transactions.
DO $$
DECLARE
  v_tables   regclass[] := ARRAY(
    SELECT format('@schema@.%I', t.name)::regclass
    FROM unnest(string_to_array(current_setting('inboxd.tables'), ' ')) WITH ORDINALITY t (name, n)
    WHERE to_regclass(format('@schema@.%I', t.name)) IS NOT NULL ORDER BY t.n); -- An old schema lacks some tables.
  v_views    regclass[] := ARRAY(
    SELECT c.oid FROM pg_class c
    WHERE c.relnamespace = '@schema@'::regnamespace AND c.relkind = 'v' AND c.relname LIKE '%view' AND
      pg_has_role(c.relowner, 'USAGE') ORDER BY c.oid);
  v_relation regclass;
  v_wait_ms  integer := 250;
  v_holders  text[];
  v_pids     text;
BEGIN
  LOOP
    BEGIN
      PERFORM set_config('lock_timeout', v_wait_ms::text, true);
      FOREACH v_relation IN ARRAY v_views LOOP
        -- LOCK would lock the tables of the view, too.
        EXECUTE format('ALTER VIEW %s OWNER TO %s', v_relation,
          (SELECT c.relowner::regrole FROM pg_class c WHERE c.oid = v_relation));
      END LOOP;
      FOREACH v_relation IN ARRAY v_tables LOOP
        EXECUTE format('LOCK TABLE %s', v_relation);
      END LOOP;
      -- Their storage parameters may change.  This lock conflicts with vacuum, but not with daemons.
      FOR v_relation IN
        SELECT c.oid FROM pg_class c WHERE c.relnamespace = '@schema@'::regnamespace AND c.relkind = 'r' AND v_tables <> '{}' AND
          c.relowner = (SELECT m.relowner FROM pg_class m WHERE m.oid = '@schema@.migration'::regclass) AND
          c.relname NOT LIKE 'history\_until\_%' ORDER BY c.oid
      LOOP
        EXECUTE format('LOCK TABLE ONLY %s IN SHARE UPDATE EXCLUSIVE MODE', v_relation);
      END LOOP;
      PERFORM set_config('lock_timeout', '0', true);
      RETURN;
    EXCEPTION WHEN lock_not_available OR deadlock_detected THEN
      v_wait_ms := least(2 * v_wait_ms, 3600000);
    END;
    SELECT array_agg(l.virtualtransaction), string_agg(DISTINCT l.pid::text, ', ') INTO v_holders, v_pids
    FROM pg_locks l JOIN pg_database d ON d.oid = l.database
    WHERE d.datname = current_database() AND l.relation = v_relation AND l.granted AND (
      -- The server cancels autovacuum for a try that lasts longer than deadlock_timeout.
      l.mode <> 'ShareUpdateExclusiveLock' OR v_wait_ms * interval '1 ms' > 4 * current_setting('deadlock_timeout')::interval);
    IF v_holders IS NOT NULL THEN
      RAISE INFO 'waiting for the transactions that use % (server processes %); daemons go on meanwhile',
        v_relation, coalesce(v_pids, 'none: prepared transactions');
    END IF;
    WHILE EXISTS (SELECT FROM pg_locks l WHERE l.virtualtransaction = ANY (v_holders) AND l.relation = v_relation) LOOP
      PERFORM pg_sleep(0.05);
    END LOOP;
  END LOOP;
END $$;
