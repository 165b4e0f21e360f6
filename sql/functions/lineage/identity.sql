-- SPDX-License-Identifier: MIT
-- These functions decide whether a daemon may work in this database: it must be complete, writable, and the original.
--
-- Each login calls find_lineage, enter_database, check_notes (gaps.sql) and end_entry (roll_call.sql), in one transaction.
-- See src/inbox/lineage.c, and the model tests/generated/model/lineage.pml.

-- Returns what tells this database from its copies.  A managed server may hide its system identifier or its timeline.
-- `relation` changes when a dump is restored into the same database.
CREATE OR REPLACE FUNCTION @schema@.server_identity(
  OUT system bigint, OUT timeline bigint, OUT port integer, OUT database oid, OUT database_name text, OUT relation oid)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  port := current_setting('port');
  database := (SELECT d.oid FROM pg_database d WHERE d.datname = current_database());
  database_name := current_database();
  relation := '@schema@.inbox'::regclass;
  BEGIN
    system := (pg_control_system()).system_identifier;
  EXCEPTION WHEN OTHERS THEN
  END;
  BEGIN
    timeline := ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::bigint;
  EXCEPTION WHEN OTHERS THEN
  END;
END $$;

-- Returns whether this server was a streaming standby, and has not been started again since its promotion.
CREATE OR REPLACE FUNCTION @schema@.was_standby() RETURNS boolean
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  RETURN pg_last_wal_receive_lsn() IS NOT NULL;
EXCEPTION WHEN insufficient_privilege OR feature_not_supported OR undefined_function THEN
  RETURN false;
END $$;

-- Returns whether this server has replayed WAL since its start: after a crash, or from a base backup or a snapshot.
CREATE OR REPLACE FUNCTION @schema@.was_recovered() RETURNS boolean
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  RETURN pg_last_wal_replay_lsn() IS NOT NULL;
EXCEPTION WHEN insufficient_privilege OR feature_not_supported OR undefined_function THEN
  RETURN true;
END $$;

-- Compares this database with the one that the table lineage describes.
--
-- unused    no daemon has worked in the schema
-- same      it is that database, as far as the server says
-- physical  its files come from that database: a promoted standby, or a base backup
-- logical   its rows come from that database: a dump, logical replication, a template, or pg_upgrade
CREATE OR REPLACE FUNCTION @schema@.kinship() RETURNS text
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
  SELECT CASE WHEN l.id IS NULL THEN 'unused'
    WHEN s.system <> l.system OR (s.database, s.relation) <> (l.database, l.relation) THEN 'logical'
    WHEN s.timeline <> l.timeline OR s.port <> l.port THEN 'physical'
    ELSE 'same' END
  FROM @schema@.server_identity() s LEFT JOIN @schema@.lineage l ON true
$$;

-- Returns the id of the lineage.  That of an unused schema depends on the place: each copy of a template begins its own
-- lineage, and so does a schema whose tables are truncated.  But a server that is recovered to the time before its first daemon
-- continues the old one.
CREATE OR REPLACE FUNCTION @schema@.lineage_id() RETURNS bigint
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
  SELECT coalesce((SELECT l.id FROM @schema@.lineage l), (
    SELECT hashtextextended(concat_ws(' ', s.system, s.database, s.relation, pg_relation_filenode('@schema@.lineage'),
      extract(epoch FROM m.applied_at)), 0)
    FROM @schema@.server_identity() s, @schema@.migration m WHERE m.version = 1))
$$;

-- Logical replication does not copy sequences, so they would give out the ids of stored rows again.
CREATE OR REPLACE FUNCTION @schema@.advance_sequences() RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  PERFORM setval(t.name::regclass, t.used) FROM (VALUES
    (pg_get_serial_sequence('@schema@.action', 'id'), (SELECT max(x.id) FROM @schema@.action x)),
    (pg_get_serial_sequence('@schema@.consumer', 'id'),
      greatest((SELECT max(x.id) FROM @schema@.consumer x), (SELECT max(x.consumer) FROM @schema@.action x))),
    (pg_get_serial_sequence('@schema@.outbox', 'id'), (SELECT max(x.id) FROM @schema@.outbox x)),
    (pg_get_serial_sequence('@schema@.outbox_delayed', 'id'), (SELECT max(x.id) FROM @schema@.outbox_delayed x)),
    (pg_get_serial_sequence('@schema@.parked', 'id'),
      greatest((SELECT max(x.id) FROM @schema@.parked x), (SELECT max(x.parked) FROM @schema@.action x))),
    (pg_get_serial_sequence('@schema@.replay', 'id'), (SELECT max(x.id) FROM @schema@.replay x)),
    (pg_get_serial_sequence('@schema@.rules', 'id'), (SELECT max(x.id) FROM @schema@.rules x)),
    ('@schema@.history_id',
      greatest((SELECT max(x.id) FROM @schema@.history x), (SELECT x.id FROM @schema@.history_cursor x))),
    ('@schema@.parked_token', (SELECT max(greatest(x.token, x.run_token, x.place)) FROM @schema@.parked x))
  ) t (name, used) WHERE t.used > coalesce(pg_sequence_last_value(t.name::regclass), 0);
END $$;

-- When commits may be lost, each daemon that has not signed off must report.
CREATE OR REPLACE FUNCTION @schema@.begin_roll_call() RETURNS void
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
  UPDATE @schema@.lineage SET awaited_since = clock_timestamp()
  WHERE EXISTS (SELECT FROM @schema@.daemon d WHERE d.left_at IS NULL)
$$;

-- Makes this database the one in which daemons work.  Its `since` becomes later than p_after, whatever the clock says.
CREATE OR REPLACE FUNCTION @schema@.take_over(p_after timestamptz) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  PERFORM @schema@.advance_sequences() WHERE @schema@.kinship() = 'logical';
  PERFORM @schema@.begin_roll_call() WHERE @schema@.kinship() <> 'same';
  INSERT INTO @schema@.lineage AS l (id, since, system, timeline, port, database, database_name, relation)
  SELECT @schema@.lineage_id(), greatest(clock_timestamp(), p_after + interval '1 us'), s.* FROM @schema@.server_identity() s
  ON CONFLICT (is_only) DO UPDATE
  SET since = greatest(excluded.since, l.since + interval '1 us'), system = excluded.system, timeline = excluded.timeline,
      port = excluded.port, database = excluded.database, database_name = excluded.database_name, relation = excluded.relation,
      drop_after = NULL, drop_asked_at = NULL;
  PERFORM @schema@.note_old_rows();
END $$;

-- ---- complete and writable

-- Returns what the schema lacks, or NULL.  A restore creates indexes, triggers and foreign keys after it has loaded the rows.
-- Objects are counted, because an administrator may have rebuilt one under another name.  Without p_is_new, only what
-- decides results counts.  A test compares the numbers with what the migrations create.
CREATE OR REPLACE FUNCTION @schema@.why_incomplete(p_is_new boolean) RETURNS text
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp @NO_JIT@ AS $$
  SELECT coalesce((
    SELECT format('table %s lacks %s', t.name, f.lacks) FROM (VALUES
      ('inbox', 1, 1, 0, 0), ('parked', 2, 22, 11, 1), ('action', 1, 4, 0, 0), ('commit_mark', 1, 1, 0, 0),
      ('consumer', 2, 2, 1, 0), ('consumer_entry', 1, 1, 0, 1), ('daemon', 1, 1, 0, 0), ('due_batch', 1, 2, 0, 0),
      ('entity', 1, 1, 0, 0), ('gap', 1, 1, 0, 0), ('gap_key', 1, 1, 0, 0), ('group_limit', 1, 1, 0, 0),
      ('group_turn', 0, 2, 0, 0), ('history', 1, 3, 0, 0), ('history_count', 1, 2, 0, 0), ('history_cursor', 1, 1, 0, 0),
      ('history_gap', 1, 1, 0, 0), ('in_progress', 1, 1, 0, 0), ('lineage', 1, 1, 0, 0), ('migration', 1, 1, 0, 0),
      ('order_lock', 1, 1, 0, 0), ('original_queue', 1, 1, 0, 0), ('outbox', 2, 7, 0, 1), ('outbox_delayed', 2, 4, 0, 0),
      ('outbox_lease', 1, 1, 0, 0), ('parked_chunk', 1, 1, 0, 1), ('replay', 1, 1, 0, 1), ('replay_item', 1, 1, 0, 1),
      ('replay_count', 1, 1, 0, 1), ('result', 1, 1, 0, 1), ('rules', 1, 2, 0, 1), ('started', 1, 1, 0, 0),
      ('schedule', 1, 1, 0, 0), ('stream', 1, 1, 0, 0), ('witness', 1, 1, 0, 0), ('queue_lease', 1, 1, 0, 0),
      ('sent_id', 1, 2, 0, 0), ('keyless_run', 1, 2, 0, 0), ('outbox_broker', 1, 1, 0, 0), ('recovery_step', 1, 3, 0, 0),
      ('parked_wait', 1, 2, 0, 0), ('wakeup', 0, 1, 0, 0), ('outside_call', 1, 1, 0, 0)
    ) t (name, unique_indexes, indexes, triggers, foreign_keys), to_regclass('@schema@.' || t.name) r (oid), LATERAL (
      SELECT CASE WHEN count(*) FILTER (WHERE i.indisunique) < t.unique_indexes THEN 'a unique index'
        WHEN p_is_new AND count(*) < t.indexes THEN 'an index'
        WHEN t.triggers > 0 AND
          t.triggers > (SELECT count(*) FROM pg_trigger g WHERE g.tgrelid = r.oid AND NOT g.tgisinternal AND g.tgenabled <> 'D')
          THEN 'a trigger'
        WHEN t.foreign_keys > 0 AND
          t.foreign_keys > (SELECT count(*) FROM pg_constraint k WHERE k.conrelid = r.oid AND k.contype = 'f')
          THEN 'a foreign key' END AS lacks
      FROM pg_index i WHERE i.indrelid = r.oid AND i.indisvalid) f
    WHERE f.lacks IS NOT NULL LIMIT 1),
    (SELECT min(a.application_name) || ' is connected, and may be restoring it' FROM pg_stat_activity a
     WHERE p_is_new AND a.datname = current_database() AND a.application_name IN ('pg_restore', 'psql') AND
       a.pid <> pg_backend_pid()),
    (SELECT 'a subscription is still copying its tables' FROM pg_subscription_rel s
     WHERE p_is_new AND s.srsubstate NOT IN ('s', 'r') LIMIT 1))
$$;

-- Returns whether new sessions of a database are read-only by ALTER DATABASE or ALTER ROLE ALL.  A role is often read-only
-- for the sake of a pooler, so its own setting counts only if it is off.
CREATE OR REPLACE FUNCTION @schema@.is_read_only(p_database oid) RETURNS boolean
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
  SELECT (
    SELECT v.is_on FROM pg_db_role_setting s, unnest(s.setconfig) c (setting),
      LATERAL (SELECT CASE WHEN c.setting LIKE 'default\_transaction\_read\_only=%'
        THEN split_part(c.setting, '=', 2)::boolean END) v (is_on)
    WHERE s.setdatabase IN (0, p_database) AND CASE s.setrole WHEN 0 THEN v.is_on IS NOT NULL
      ELSE NOT v.is_on AND pg_get_userbyid(s.setrole) = session_user END
    ORDER BY s.setrole DESC, s.setdatabase DESC LIMIT 1) IS TRUE
$$;

CREATE OR REPLACE FUNCTION @schema@.why_read_only() RETURNS text
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
  SELECT format('the database is read-only; to end that, run from another one: '
    'ALTER DATABASE %I RESET default_transaction_read_only', d.datname)
  FROM pg_database d WHERE d.datname = current_database() AND @schema@.is_read_only(d.oid)
$$;

-- Returns the name of the database that the table lineage describes, if that is in this cluster and still takes writes.
CREATE OR REPLACE FUNCTION @schema@.living_original() RETURNS text
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
  SELECT l.database_name FROM @schema@.lineage l, @schema@.server_identity() s, pg_database d
  WHERE l.system IS NOT DISTINCT FROM s.system AND l.database <> s.database AND d.oid = l.database AND
    d.datname = l.database_name AND d.datallowconn AND d.datconnlimit <> 0 AND NOT @schema@.is_read_only(d.oid)
$$;

-- ---- a login

-- Logins, and the commands that change the lineage, take turns.
CREATE OR REPLACE FUNCTION @schema@.lock_lineage() RETURNS void
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
  SELECT pg_advisory_xact_lock('@schema@.lineage'::regclass::integer, 0)
$$;

-- Returns why no daemon can work here now, or else what a daemon needs to find its notes.  Those from `covered` on are
-- unchecked.  is_known: the daemon's row needs no change.  It returns NULLs instead of waiting for lock_lineage, because waiting
-- logins would fill a pooler's pool.
CREATE OR REPLACE FUNCTION @schema@.find_lineage(p_daemon bigint,
  OUT refused text, OUT id bigint, OUT incarnation bigint, OUT covered bigint, OUT is_known boolean)
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  IF NOT pg_try_advisory_xact_lock('@schema@.lineage'::regclass::integer, 0) THEN
    RETURN;
  END IF;
  PERFORM set_config('idle_in_transaction_session_timeout', '10s', true); -- All logins wait for this one.
  refused := coalesce('the database is not complete: ' || @schema@.why_incomplete(@schema@.kinship() = 'logical') ||
    '; unless a restore is running, see inboxctl doctor', @schema@.why_read_only());
  id := @schema@.lineage_id();
  incarnation := @schema@.incarnation();
  SELECT d.tick, d.incarnation = find_lineage.incarnation AND d.seen_at > now() - interval '1 day' AND d.left_at IS NULL AND
    d.asked_at IS NULL INTO covered, is_known
  FROM @schema@.daemon d WHERE d.id = p_daemon;
END $$;

-- For an unused schema: returns whether any other table of the database has had rows, whose keys would be missing.  Whoever
-- has truncated or emptied the schema's tables wants to begin without keys.
CREATE OR REPLACE FUNCTION @schema@.may_lack_keys() RETURNS boolean
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
  SELECT pg_relation_filenode('@schema@.lineage') = '@schema@.lineage'::regclass AND
    pg_relation_size('@schema@.lineage') = 0 AND EXISTS (
    SELECT FROM pg_class c
    WHERE c.relkind = 'r' AND c.relpersistence <> 't' AND pg_relation_size(c.oid) > 0 AND c.relnamespace NOT IN (
      'pg_catalog'::regnamespace, 'information_schema'::regnamespace, '@schema@'::regnamespace))
$$;

-- Decides whether this database is the one to work in.  p_since is the last lineage.since that the daemon knows, and NULL if it
-- has never worked in this lineage.  p_contact is its last login, and NULL also if its state is a copy.  Such a daemon is believed
-- only if it has reached the server at an address that the original's daemons have.  p_addresses has all that it is configured
-- with.  p_has_other_keys: it has done work in another lineage.  The caller commits a refusal, too.
--
-- must_be_whole: the daemon has taken the database over, but must roll back if it finds a lost commit.
-- is_outdated: the daemon has worked in a successor of this database.
CREATE OR REPLACE FUNCTION @schema@.enter_database(p_since timestamptz, p_contact timestamptz, p_address text, p_addresses text[],
  p_host text DEFAULT NULL, p_has_other_keys boolean DEFAULT false,
  OUT refused text, OUT kinship text, OUT must_be_whole boolean, OUT since timestamptz, OUT is_outdated boolean)
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  c_addresses_kept CONSTANT integer := 100;
  c_incarnation    CONSTANT bigint := @schema@.incarnation();
  c_is_first       CONSTANT boolean := NOT EXISTS (SELECT FROM @schema@.daemon d WHERE d.incarnation = c_incarnation);
  c_is_local       CONSTANT boolean := p_address ~ '^(/|@|localhost:|127\.|::1:)'; -- Any host has these addresses.
  s                CONSTANT record := @schema@.server_identity();
  l                @schema@.lineage;
  v_is_at_home     boolean; -- This is NULL if no address is recorded.
BEGIN
  SELECT * INTO l FROM @schema@.lineage;
  kinship := @schema@.kinship();
  must_be_whole := kinship = 'logical';
  is_outdated := (kinship IN ('same', 'logical') AND l.since < p_since) IS TRUE;
  v_is_at_home := CASE WHEN l.addresses IS NOT NULL THEN p_address = ANY (l.addresses) AND
    (NOT c_is_local OR (SELECT bool_or(d.host = p_host) FROM @schema@.daemon d) IS NOT FALSE) END;
  refused := CASE
    WHEN kinship = 'unused' THEN CASE WHEN p_since IS NULL AND p_has_other_keys AND @schema@.may_lack_keys()
      THEN 'the inbox is new, but the application has rows, so copies of finished messages would run again: restore the keys '
        'that this daemon has stored' END
    WHEN is_outdated THEN 'another database has taken the place of this one'
    WHEN kinship = 'same' THEN CASE
      WHEN c_is_first AND l.proven IS DISTINCT FROM c_incarnation AND p_contact IS NULL AND NOT v_is_at_home
      THEN 'the database may be a copy, because no daemon has worked at this address or since the start of its server' END
    WHEN kinship = 'physical' AND p_address = ANY (l.addresses) AND @schema@.was_standby() AND
      (cardinality(l.addresses) > 1 OR NOT c_is_local) THEN NULL
    WHEN p_since IS NULL OR p_contact IS NULL AND v_is_at_home IS NOT TRUE
      THEN 'the database is a copy, or was moved, and this daemon has not worked in the original'
    WHEN kinship = 'physical' THEN NULL
    WHEN EXISTS (SELECT FROM @schema@.daemon d WHERE d.seen_at > p_contact + interval '1 hour')
      THEN 'the database is a copy, or was moved, and this daemon has not worked in the original recently'
    ELSE 'the database is a copy of "' || @schema@.living_original() || '", which still takes writes' END;
  IF refused IS NOT NULL THEN
    UPDATE @schema@.lineage x SET doubted = c_incarnation
    WHERE kinship = 'same' AND NOT is_outdated AND x.doubted IS DISTINCT FROM c_incarnation;
    RETURN;
  ELSIF kinship <> 'same' THEN
    PERFORM @schema@.take_over(p_since);
    UPDATE @schema@.lineage SET proven = c_incarnation WHERE kinship = 'unused';
  ELSIF c_is_first THEN -- A restored backup looks like a crash, and a server that hides its identity may have failed over.
    PERFORM @schema@.note_old_rows();
    PERFORM @schema@.begin_roll_call() WHERE s.system IS NULL OR s.timeline IS NULL OR @schema@.was_recovered();
  END IF;
  UPDATE @schema@.lineage x
  SET system = coalesce(x.system, s.system), timeline = coalesce(x.timeline, s.timeline), database_name = s.database_name,
      addresses = nullif((p_addresses || ARRAY(
        SELECT a FROM unnest(x.addresses) a WHERE a <> ALL (p_addresses)))[:c_addresses_kept], '{}')
  WHERE (x.system, x.timeline, x.database_name) IS DISTINCT FROM
    (coalesce(x.system, s.system), coalesce(x.timeline, s.timeline), s.database_name) OR
    NOT coalesce(x.addresses, '{}') @> p_addresses;
  since := (SELECT x.since FROM @schema@.lineage x);
END $$;

-- Returns what a daemon looks at once a second.  `sessions` counts those of all daemons that may lock keys: behind a pooler,
-- or in another database, only those that are writing now.  The gap is the sum of the unresolved ones.
CREATE OR REPLACE FUNCTION @schema@.watch_lineage(
  OUT refused text, OUT id bigint, OUT incarnation bigint, OUT trace bigint, OUT sessions bigint,
  OUT gap_since timestamptz, OUT gap_until timestamptz, OUT messages bigint, OUT timeouts bigint, OUT has_all_keys boolean)
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ @PLAN_ONCE@ AS $$
DECLARE
  v_gaps record;
BEGIN
  refused := @schema@.why_read_only();
  id := (SELECT l.id FROM @schema@.lineage l);
  incarnation := @schema@.incarnation();
  trace := (SELECT w.tick FROM @schema@.witness w WHERE w.daemon = 0 ORDER BY w.tick DESC LIMIT 1);
  sessions := (
    SELECT count(*) FROM pg_stat_get_activity(NULL) a
    WHERE a.application_name LIKE 'inboxd %' AND a.application_name NOT IN ('inboxd janitor', 'inboxd publisher') AND
      (a.backend_xid IS NOT NULL OR a.datid = (SELECT d.oid FROM pg_database d WHERE d.datname = current_database())));
  SELECT min(g.since) AS since, max(g.until) AS until, sum(g.messages) AS messages, sum(g.timeouts) AS timeouts,
    bool_and(g.has_all_keys) AS has_all_keys
  INTO v_gaps FROM @schema@.gap g WHERE g.resolved_at IS NULL;
  gap_since := v_gaps.since;
  gap_until := v_gaps.until;
  messages := v_gaps.messages;
  timeouts := v_gaps.timeouts;
  has_all_keys := v_gaps.has_all_keys;
END $$;

-- Returns more of that.  `peers` has the ids of the other daemons that have not left, in eight bytes each.
CREATE OR REPLACE FUNCTION @schema@.watch_gaps(p_daemon bigint,
  OUT is_awaited boolean, OUT has_had_gap boolean, OUT is_recovering boolean, OUT peers bytea)
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp @PLAN_ONCE@ AS $$
BEGIN
  is_awaited := @schema@.awaits_reports();
  has_had_gap := EXISTS (SELECT FROM @schema@.gap g WHERE g.resolved_at IS NULL OR g.resolved_at > now() - interval '31 days');
  is_recovering := EXISTS (SELECT FROM @schema@.gap g WHERE g.resolved_at IS NULL AND g.advanced_at > now() - interval '5 s');
  peers := (SELECT string_agg(int8send(d.id), '' ORDER BY d.id) FROM @schema@.daemon d WHERE d.left_at IS NULL AND d.id <> p_daemon);
END $$;

REVOKE ALL ON FUNCTION @schema@.find_lineage, @schema@.enter_database, @schema@.watch_lineage, @schema@.watch_gaps FROM PUBLIC;

-- Daemons of earlier releases have worked here, so a copy of this database is a copy from now on.
SELECT @schema@.take_over(NULL)
WHERE EXISTS (SELECT FROM @schema@.consumer c WHERE c.queue <> '') AND NOT EXISTS (SELECT FROM @schema@.lineage);
