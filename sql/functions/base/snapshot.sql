-- SPDX-License-Identifier: MIT
-- These functions find the snapshot that keeps VACUUM from cleaning inboxd's tables.

-- Returns whoever holds back VACUUM in this database.  `since` is NULL unless PostgreSQL shows it to the caller.
CREATE OR REPLACE FUNCTION @schema@.snapshot_holders() RETURNS TABLE (holder text, oldest xid, since timestamptz)
LANGUAGE sql SET search_path = pg_catalog, pg_temp @NO_JIT@ AS $$
  SELECT concat('server process ', a.pid, ' (' || nullif(a.application_name, '') || ')'),
    coalesce(a.backend_xmin, a.backend_xid), a.xact_start FROM pg_stat_activity a
  WHERE (a.datname <> current_database()) IS NOT TRUE AND a.usesysid IS NOT NULL AND a.pid <> pg_backend_pid() AND
    a.pid NOT IN (SELECT v.pid FROM pg_stat_progress_vacuum v)
  UNION ALL
  SELECT 'replication slot ' || s.slot_name, s.xmin, NULL FROM pg_replication_slots s
  UNION ALL
  SELECT 'prepared transaction ' || p.transaction, p.transaction, p.prepared FROM pg_prepared_xacts p
$$;

-- Describes the oldest snapshot, if it is old and many deleted messages wait for VACUUM.  Its age is in transactions.  A
-- snapshot whose time is hidden must outlast a short wait.
CREATE OR REPLACE FUNCTION @schema@.old_snapshot() RETURNS TABLE (description text, transactions integer)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @NO_JIT@ AS $$
DECLARE
  c_dead CONSTANT bigint := (
    SELECT sum(pg_stat_get_dead_tuples(to_regclass('@schema@.' || t)))
    FROM unnest('{parked, outbox, outbox_delayed, in_progress, stream}'::text[]) t);
  h      record;
BEGIN
  IF c_dead < 1000 THEN
    RETURN;
  END IF;
  SELECT * INTO h FROM @schema@.snapshot_holders() x
  WHERE age(x.oldest) >= 20 AND (x.since > now() - interval '10 seconds') IS NOT TRUE
  ORDER BY age(x.oldest) DESC, x.since LIMIT 1;
  PERFORM pg_sleep(2), pg_stat_clear_snapshot() WHERE h.holder IS NOT NULL AND h.since IS NULL;
  RETURN QUERY SELECT format('%s holds a snapshot that is %s transactions old, so VACUUM cannot clean inboxd''s tables',
    x.holder, age(x.oldest)), age(x.oldest)
  FROM @schema@.snapshot_holders() x WHERE x.holder = h.holder AND x.oldest = h.oldest;
END $$;
