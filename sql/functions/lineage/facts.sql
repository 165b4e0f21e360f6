-- SPDX-License-Identifier: MIT
-- These functions say where the database stands: its incarnation, the reports of its daemons, and its gap.

-- Returns a number that changes whenever commits may have been lost: with each start of a server, and with each restore.
CREATE OR REPLACE FUNCTION @schema@.incarnation() RETURNS bigint
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  RETURN (
    SELECT hashtextextended(
      concat_ws(' ', extract(epoch FROM pg_postmaster_start_time()), d.oid, pg_relation_filenode('@schema@.lineage')), 0)
    FROM pg_database d WHERE d.datname = current_database());
END $$;

-- Leaves a proof of the caller's transaction, which daemons see and note.  It is for changes that no daemon makes, and whose
-- loss lets something happen: a cancelled timeout is sent, or a discarded message runs.  A new shard gets its keys before its
-- first daemon comes.
CREATE OR REPLACE FUNCTION @schema@.leave_trace() RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  IF current_setting('inboxd.traced', true) IS DISTINCT FROM 'on' THEN
    INSERT INTO @schema@.witness (daemon, tick)
    SELECT 0, (extract(epoch FROM clock_timestamp()) * 1000000)::bigint * 1024 + pg_backend_pid() % 1024
    WHERE EXISTS (SELECT FROM @schema@.daemon) OR EXISTS (SELECT FROM @schema@.consumer c WHERE c.copied_from <> '{}')
    ON CONFLICT (daemon, tick) DO NOTHING;
    PERFORM set_config('inboxd.traced', 'on', true);
  END IF;
END $$;

CREATE OR REPLACE FUNCTION @schema@.have_all_reported() RETURNS boolean
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  RETURN NOT EXISTS (SELECT FROM @schema@.daemon d WHERE d.left_at IS NULL AND d.incarnation <> (SELECT @schema@.incarnation()));
END $$;

CREATE OR REPLACE FUNCTION @schema@.awaits_reports() RETURNS boolean
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  RETURN EXISTS (SELECT FROM @schema@.lineage l WHERE l.awaited_since IS NOT NULL);
END $$;

-- Returns the last time before this incarnation up to which the database is known to have all commits, or NULL.
CREATE OR REPLACE FUNCTION @schema@.whole_until() RETURNS timestamptz
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  RETURN (
    SELECT max(CASE d.incarnation WHEN (SELECT @schema@.incarnation()) THEN d.former_seen_at ELSE d.seen_at END)
    FROM @schema@.daemon d);
END $$;

-- Returns the gap that daemons report to now, or NULL.
CREATE OR REPLACE FUNCTION @schema@.current_gap() RETURNS integer
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  RETURN (SELECT max(g.id) FROM @schema@.gap g WHERE g.incarnation = (SELECT @schema@.incarnation()) AND g.resolved_at IS NULL);
END $$;

-- Returns the id that the next gap will have.
CREATE OR REPLACE FUNCTION @schema@.next_gap() RETURNS integer
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  RETURN (SELECT coalesce(max(g.id), 0) + 1 FROM @schema@.gap g);
END $$;

REVOKE ALL ON FUNCTION @schema@.awaits_reports, @schema@.leave_trace FROM PUBLIC;
