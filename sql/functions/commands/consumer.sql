-- SPDX-License-Identifier: MIT
-- Functions: who consumes.

-- The consumer that a name means: its own, or else that of an entry of exactly one consumer.
CREATE OR REPLACE FUNCTION @schema@.identity_of(p_name text) RETURNS text
LANGUAGE plpgsql STABLE STRICT SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  RETURN coalesce((
    SELECT min(v.consumer) FROM @schema@.consumer_view v WHERE p_name IN (v.consumer, v.entry)
    HAVING count(DISTINCT v.consumer) = 1), p_name);
END $$;

-- The consumer that has had this name until it was renamed, if it has this queue.  Whoever comes with that name and
-- queue has an old configuration.  NULL: there is none, or an operator has called accept_old_name.
CREATE OR REPLACE FUNCTION @schema@.renamed_to(p_name text, p_vhost text, p_queue text) RETURNS integer
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  IF NOT has_table_privilege('@schema@.action'::regclass, 'SELECT') THEN -- a role with single grants
    RETURN NULL;
  END IF;
  RETURN (
    SELECT a.consumer FROM (
      SELECT x.consumer, x.action FROM @schema@.action x
      WHERE (x.action, x.detail) IN (('rename', 'it was ' || p_name), ('accept', 'a new consumer may be ' || p_name))
      ORDER BY x.id DESC LIMIT 1) a
    WHERE a.action = 'rename' AND EXISTS (
      SELECT FROM @schema@.entry_view e WHERE e.consumer = a.consumer AND e.vhost = p_vhost AND e.queue = p_queue));
END $$;

-- Returns the consumer that has the keys of this queue, if p_name is a new one that no operator has accepted.  p_name may then be
-- its new name.  is_certain is false while the broker has not been reached.
CREATE OR REPLACE FUNCTION @schema@.holder_of_keys(p_name text, p_cluster text, p_places text[], p_vhost text, p_queue text)
RETURNS TABLE (id integer, name text, is_certain boolean)
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
BEGIN
  IF EXISTS (SELECT FROM @schema@.consumer c WHERE c.name = p_name) THEN
    RETURN;
  END IF;
  RETURN QUERY SELECT c.id, c.name, p_places IS NOT NULL FROM @schema@.entry_view e JOIN @schema@.consumer c ON c.id = e.consumer
  WHERE e.vhost = p_vhost AND e.queue = p_queue AND
    @schema@.is_other_broker(e.cluster, e.places, p_cluster, p_places) IS NOT TRUE AND
    coalesce((@LOOKUP@ FROM @schema@.inbox i WHERE i.consumer = c.id ORDER BY i.key LIMIT 1),
      (@LOOKUP@ FROM @schema@.in_progress i WHERE i.consumer = c.id ORDER BY i.key LIMIT 1),
      (@LOOKUP@ FROM @schema@.parked p WHERE p.consumer = c.id AND p.key IS NOT NULL ORDER BY p.key LIMIT 1)) AND
    (@LOOKUP@ FROM @schema@.action a
     WHERE a.action = 'accept' AND a.consumer = c.id AND a.detail = 'a new consumer may be ' || p_name LIMIT 1) IS NULL
  ORDER BY c.id;
END $$;

-- Lets a new consumer have a name that renamed_to or holder_of_keys refuses.  Returns the name of the consumer that has the
-- keys; NULL: there is none.
CREATE OR REPLACE FUNCTION @schema@.accept_old_name(p_name text, p_vhost text, p_queue text) RETURNS text
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  c_holders CONSTANT integer[] := ARRAY(
    SELECT @schema@.renamed_to(p_name, p_vhost, p_queue) UNION
    SELECT h.id FROM @schema@.holder_of_keys(p_name, NULL, NULL, p_vhost, p_queue) h);
BEGIN
  PERFORM @schema@.record_action('accept', h, p_detail => 'a new consumer may be ' || p_name)
  FROM unnest(c_holders) h WHERE h IS NOT NULL;
  RETURN (SELECT min(c.name) FROM @schema@.consumer c WHERE c.id = ANY (c_holders));
END $$;

-- Registers an entry of a consumer, or compares it with its registration.  If they differ, `refused` names both sides,
-- and nothing is changed.  A longer retention and another place for dead letters are not refused.  p_places NULL: the
-- broker has not been reached yet.  `consumer` is 0 if accept_entry cannot help.
CREATE OR REPLACE FUNCTION @schema@.register_entry(
  p_entry text, p_name text, p_cluster text, p_places text[], p_vhost text, p_queue text, p_key_rule text,
  p_fingerprint_rule text, p_keep_s bigint, p_dead_letter_exchange text, p_dead_letter_routing_key text,
  p_dead_letter_broker text, OUT consumer integer, OUT refused text, OUT key_form smallint)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  c @schema@.consumer;
  e record; -- the entry as it is stored; all NULL: it is new
  n record; -- as it is to be
BEGIN
  IF @schema@.is_originals_vhost(p_cluster, array_to_string(p_places, ' '), p_vhost) THEN
    consumer := 0;
    refused := 'the database is a copy, and this is the virtual host of the original';
    RETURN;
  END IF;
  LOOP
    SELECT * INTO c FROM @schema@.consumer x WHERE x.name = p_name FOR NO KEY UPDATE;
    EXIT WHEN FOUND;
    SELECT format('it was renamed to %L, which has its keys: change the name in the configuration', x.name) INTO refused
    FROM @schema@.consumer x WHERE x.id = (SELECT @schema@.renamed_to(p_name, p_vhost, p_queue));
    IF refused IS NOT NULL THEN
      RETURN;
    END IF;
    SELECT format('the database may have lost a rename, and has the keys of this queue under the name %1$L: '
      'set `identity: %1$s`; if this is another consumer, resolve the gap first', x.name) INTO refused
    FROM @schema@.former_name(p_vhost, p_queue, NULL) x (name), @schema@.watch_lineage() w
    WHERE x.name <> p_name AND w.gap_since IS NOT NULL;
    IF refused IS NOT NULL THEN
      consumer := 0;
      RETURN;
    END IF;
    INSERT INTO @schema@.consumer (name, vhost, queue, key_rule, fingerprint_rule, keep_s, has_own_entry, id_seed)
    VALUES (p_name, p_vhost, p_queue, p_key_rule, p_fingerprint_rule, p_keep_s, p_entry = p_name, p_queue)
    ON CONFLICT (name) DO NOTHING RETURNING id INTO c.id;
    PERFORM @schema@.restore_doubts(c.id) WHERE FOUND;
  END LOOP;
  SELECT * INTO e FROM @schema@.entry_view x WHERE x.consumer = c.id AND x.entry = p_entry;
  consumer := c.id;
  key_form := c.key_form;
  refused := CASE
    WHEN c.key_rule <> p_key_rule THEN
      format('its keys were made by %L and would now be made by %L', c.key_rule, p_key_rule)
    WHEN c.fingerprint_rule <> p_fingerprint_rule THEN
      format('its fingerprints were made by %L and would now be made by %L',
        c.fingerprint_rule, p_fingerprint_rule)
    WHEN (e.vhost, e.queue) <> (p_vhost, p_queue) THEN
      format('it consumed queue %L of vhost %L and would now consume queue %L of vhost %L',
        e.queue, e.vhost, p_queue, p_vhost)
    WHEN @schema@.is_other_broker(e.cluster, e.places, p_cluster, p_places) THEN
      format('it consumed from the broker %s and would now consume from %s',
        coalesce(e.cluster, array_to_string(e.places, ' ')),
        coalesce(p_cluster, array_to_string(p_places, ' ')))
    WHEN p_keep_s <> 0 AND (c.keep_s = 0 OR c.keep_s > p_keep_s) THEN
      format('its keys were known %s and would now be known for %s',
        coalesce('for ' || justify_hours(nullif(c.keep_s, 0) * interval '1 second'), 'forever'),
        justify_hours(p_keep_s * interval '1 second'))
  END;
  IF refused IS NOT NULL THEN
    RETURN;
  END IF;
  n := e;
  n.entry := p_entry;
  n.cluster := coalesce(p_cluster, e.cluster);
  n.places := @schema@.all_places(e.places, p_places);
  n.dead_letter_broker := p_dead_letter_broker;
  n.dead_letter_exchange := p_dead_letter_exchange;
  n.dead_letter_routing_key := p_dead_letter_routing_key;
  UPDATE @schema@.consumer x SET keep_s = p_keep_s WHERE x.id = c.id AND x.keep_s IS DISTINCT FROM p_keep_s;
  IF n IS NOT DISTINCT FROM e THEN
    RETURN;
  ELSIF c.has_own_entry AND p_entry = p_name THEN
    UPDATE @schema@.consumer x
    SET cluster = n.cluster, places = n.places, dead_letter_broker = n.dead_letter_broker,
        dead_letter_exchange = n.dead_letter_exchange, dead_letter_routing_key = n.dead_letter_routing_key
    WHERE x.id = c.id;
  ELSE
    INSERT INTO @schema@.consumer_entry (consumer, entry, vhost, queue) VALUES (c.id, p_entry, p_vhost, p_queue)
    ON CONFLICT DO NOTHING;
    UPDATE @schema@.consumer_entry x
    SET cluster = n.cluster, places = n.places, dead_letter_broker = n.dead_letter_broker,
        dead_letter_exchange = n.dead_letter_exchange, dead_letter_routing_key = n.dead_letter_routing_key
    WHERE x.consumer = c.id AND x.entry = p_entry;
  END IF;
  IF (n.dead_letter_broker, n.dead_letter_exchange, n.dead_letter_routing_key) IS NOT DISTINCT FROM
    (e.dead_letter_broker, e.dead_letter_exchange, e.dead_letter_routing_key) THEN
    RETURN;
  END IF;
  -- Dead letters that wait go to the new place.
  UPDATE @schema@.outbox o
  SET broker = n.dead_letter_broker, exchange = n.dead_letter_exchange,
      routing_key = n.dead_letter_routing_key, next_at = clock_timestamp()
  WHERE o.parked IS NOT NULL AND (
    SELECT p.consumer = c.id AND coalesce(p.entry, p_name) = p_entry FROM @schema@.parked p WHERE p.id = o.parked);
  -- So do those of other entries that have no broker, an hour after they were due.  But an entry of the same
  -- configuration is about to give them its own.
  UPDATE @schema@.outbox o
  SET broker = n.dead_letter_broker, exchange = n.dead_letter_exchange,
      routing_key = n.dead_letter_routing_key, next_at = o.next_at + interval '1 hour'
  WHERE o.parked IS NOT NULL AND o.broker IS NULL AND n.dead_letter_broker IS NOT NULL AND (
    SELECT p.consumer = c.id AND (o.exchange IS NOT NULL AND
      coalesce(p.entry, p_name) = ANY (string_to_array(current_setting('inboxd.other_entries', true), ' '))) IS NOT TRUE
    FROM @schema@.parked p WHERE p.id = o.parked);
END $$;

-- Accepts what register_entry has refused, because an operator says that it is the same consumer.  p_places NULL: the
-- broker stays the same.  p_keep_s NULL: so does the retention.
CREATE OR REPLACE FUNCTION @schema@.accept_entry(
  p_entry text, p_name text, p_cluster text, p_places text[], p_vhost text, p_queue text, p_key_rule text,
  p_fingerprint_rule text, p_keep_s bigint) RETURNS void
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
  -- A consumer of the function claim has no entry yet.  With a queue, claim knows that a daemon runs it.
  UPDATE @schema@.consumer SET vhost = p_vhost, queue = p_queue, has_own_entry = p_entry = p_name
  WHERE name = p_name AND queue = '';
  UPDATE @schema@.consumer
  SET key_rule = p_key_rule, fingerprint_rule = p_fingerprint_rule, keep_s = coalesce(p_keep_s, keep_s),
      accepted_at = clock_timestamp(),
      rekeyed_at = CASE WHEN (key_rule, fingerprint_rule) = (p_key_rule, p_fingerprint_rule) THEN rekeyed_at
        ELSE clock_timestamp() END
  WHERE name = p_name;
  UPDATE @schema@.consumer
  SET cluster = CASE WHEN p_places IS NULL THEN cluster ELSE p_cluster END,
      places = @schema@.all_places(places, p_places), vhost = p_vhost, queue = p_queue
  WHERE name = p_name AND name = p_entry AND has_own_entry;
  UPDATE @schema@.consumer_entry e
  SET cluster = CASE WHEN p_places IS NULL THEN e.cluster ELSE p_cluster END,
      places = @schema@.all_places(e.places, p_places), vhost = p_vhost, queue = p_queue
  FROM @schema@.consumer c WHERE c.name = p_name AND e.consumer = c.id AND e.entry = p_entry;
  SELECT @schema@.record_action('accept', id, p_detail => format('vhost %s, queue %s, key %s, fingerprint %s, keep %s s',
    p_vhost, p_queue, key_rule, fingerprint_rule, keep_s))
  FROM @schema@.consumer WHERE name = p_name
$$;

-- Accepts routes that give messages other keys than before.  p_routes: for the column of that name.
CREATE OR REPLACE FUNCTION @schema@.accept_routes(p_name text, p_routes bytea) RETURNS void
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
  UPDATE @schema@.consumer SET routes = p_routes, rekeyed_at = clock_timestamp() WHERE name = p_name
$$;

-- NULL if no daemon runs a consumer, else the reason to refuse a change.  Registration needs the lock of the consumer's
-- row, so the caller locks that first.
--
-- Behind a pooler a daemon has no session of its own, and users choose the names of sessions.  But a daemon asks for a
-- summary within four seconds and after each long transaction, and shares a lock for that (src/inbox/inbox.c).  So this
-- holds that lock for a while, and looks whether somebody waits.  A session with the usual name ends the wait at once.
CREATE OR REPLACE FUNCTION @schema@.why_running(p_consumer integer) RETURNS text
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  v_class    CONSTANT regclass := '@schema@.consumer';
  v_database CONSTANT oid := (SELECT d.oid FROM pg_database d WHERE d.datname = current_database());
  v_begun    CONSTANT timestamptz := clock_timestamp();
  v_until    timestamptz := v_begun + interval '5500 ms';
  v_writers  text[]; -- transactions that may be the consumer's
  v_pid      integer;
  v_is_seen  boolean := NOT pg_try_advisory_xact_lock(v_class::integer, p_consumer) OR EXISTS (
    SELECT FROM pg_stat_activity a, @schema@.entry_view e
    WHERE a.datid = v_database AND e.consumer = p_consumer AND a.application_name = left('inboxd ' || e.entry, 63));
BEGIN
  WHILE NOT v_is_seen AND clock_timestamp() < v_until LOOP
    PERFORM pg_sleep(0.05);
    -- After four seconds the consumer begins no transaction without a summary.
    SELECT bool_or(l.locktype = 'advisory'), array_agg(l.virtualtransaction) FILTER (WHERE l.locktype = 'relation'),
      coalesce(min(l.pid) FILTER (WHERE l.locktype = 'relation'), 0)
    INTO v_is_seen, v_writers, v_pid FROM pg_locks l
    WHERE l.database = v_database AND l.pid IS DISTINCT FROM pg_backend_pid() AND (
      (l.locktype, l.classid, l.objid, l.objsubid) = ('advisory', v_class::oid, p_consumer::oid, 2) OR
      l.relation = '@schema@.inbox'::regclass AND l.mode = 'RowExclusiveLock' AND
        (clock_timestamp() < v_begun + interval '4 seconds' OR l.virtualtransaction = ANY (v_writers)));
    v_is_seen := coalesce(v_is_seen, false);
    IF v_writers IS NOT NULL AND clock_timestamp() > v_begun + interval '1 minute' THEN
      RETURN format('server process %s has been writing to the inbox for a minute, perhaps for this consumer: '
        'try again when it has ended', v_pid);
    ELSIF v_writers IS NOT NULL THEN
      v_until := greatest(v_until, clock_timestamp() + interval '1 second');
    END IF;
  END LOOP;
  RETURN (SELECT format('a daemon runs consumer "%s" at this moment: stop it first', c.name)
    FROM @schema@.consumer c WHERE c.id = p_consumer AND v_is_seen);
END $$;

-- Gives a consumer another name.  It keeps its keys and parked messages.  Returns NULL, or the reason why nothing was
-- done.  No daemon may run it: that would make idempotency keys of the old name, and could not register again.
CREATE OR REPLACE FUNCTION @schema@.rename_consumer(p_old text, p_new text) RETURNS text
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  v_consumer integer;
  v_refused  text;
BEGIN
  SELECT x.id INTO v_consumer FROM @schema@.consumer x WHERE x.name = p_old FOR UPDATE;
  IF NOT FOUND THEN
    RETURN format('no consumer "%s" is registered in this database', p_old);
  ELSIF EXISTS (SELECT FROM @schema@.consumer x WHERE x.name = p_new) THEN
    RETURN format('there is a consumer "%s" already: choose a name that none has', p_new);
  ELSIF EXISTS (SELECT FROM @schema@.gap_view g WHERE g.resolved_at IS NULL) THEN
    RETURN 'the database has lost commits, which are known by the present names: see inboxctl database, and resolve that first';
  END IF;
  v_refused := @schema@.why_running(v_consumer);
  IF v_refused IS NOT NULL THEN
    RETURN v_refused;
  ELSIF EXISTS (SELECT FROM @schema@.in_progress i WHERE i.consumer = v_consumer AND i.key < '\xff'::bytea) THEN
    RETURN 'calls of this consumer are in progress or unresolved, and their idempotency keys would change: '
      'let them end, and resolve those of `inboxctl parked list --state unresolved`';
  END IF;
  PERFORM @schema@.clear_entry(x.id, p_old) FROM @schema@.consumer x WHERE x.id = v_consumer AND x.has_own_entry;
  -- If the new name is that of one of its entries, that entry takes the place of its own.
  UPDATE @schema@.consumer x SET name = p_new, has_own_entry = x.has_own_entry AND NOT EXISTS (
    SELECT FROM @schema@.consumer_entry e WHERE e.consumer = x.id AND e.entry = p_new)
  WHERE x.name = p_old;
  PERFORM @schema@.record_action('rename', x.id, p_detail => 'it was ' || p_old) FROM @schema@.consumer x WHERE x.name = p_new;
  RETURN NULL;
END $$;

-- One step of removing a consumer with all its rows; each has a transaction of its own.  The first is called with the
-- name alone, and each further one with the two places that the last has returned, until is_done or refused.  Between
-- the steps the consumer is paused, so that no daemon works with a part of its keys.
CREATE OR REPLACE FUNCTION @schema@.remove_consumer(
  p_name text, INOUT from_key bytea DEFAULT NULL, INOUT from_entity bytea DEFAULT NULL,
  OUT refused text, OUT keys bigint, OUT is_done boolean)
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ @NO_BITMAP@ AS $$
DECLARE
  v_most     CONSTANT integer := 2000;
  v_reason   CONSTANT text := 'it is being removed; inboxctl consumers remove completes that';
  c          @schema@.consumer;
  v_is_first boolean;
  v_keys     bytea[];
  v_entities bytea[];
  v_inbox    tid[];
  v_entity   tid[];
  v_parked   bigint[];
BEGIN
  keys := 0;
  is_done := false;
  SELECT * INTO c FROM @schema@.consumer x WHERE x.name = p_name FOR UPDATE;
  IF NOT FOUND THEN
    refused := format('no consumer "%s" is registered in this database', p_name);
    RETURN;
  ELSIF EXISTS (SELECT FROM @schema@.parked x WHERE x.consumer = c.id AND x.state <> 'discarded' AND
      (x.state <> 'waiting' OR x.lane IN ('urgent', 'retry')) UNION ALL -- Each half has an index.
    SELECT FROM @schema@.parked x WHERE x.consumer = c.id AND x.state = 'waiting' AND x.lane NOT IN ('urgent', 'retry')) THEN
    refused := format('it has parked messages, which would be lost: see `inboxctl parked --consumer %s`, '
      'also with --state delayed, and let them run or discard them', p_name);
    RETURN;
  END IF;
  SELECT format('its replay is not finished: let it run, or end it with `inboxctl replay --stop %s`', r.id) INTO refused
  FROM @schema@.replay r WHERE r.consumer = c.id AND r.stopped_at IS NULL AND r.unparked > 0;
  IF FOUND THEN
    RETURN;
  END IF;
  v_is_first := from_key IS NULL OR from_entity IS NULL;
  IF v_is_first THEN
    from_key := '';
    from_entity := '';
  ELSIF c.pause_reason IS DISTINCT FROM v_reason THEN
    refused := 'somebody has resumed it meanwhile';
    RETURN;
  END IF;
  SELECT array_agg(t.ctid), array_agg(t.key) INTO v_inbox, v_keys FROM (
    SELECT x.ctid, x.key FROM @schema@.inbox x WHERE x.consumer = c.id AND x.key >= from_key
    ORDER BY x.key LIMIT v_most) t;
  SELECT array_agg(t.ctid), array_agg(t.entity) INTO v_entity, v_entities FROM (
    SELECT x.ctid, x.entity FROM @schema@.entity x WHERE x.consumer = c.id AND x.entity >= from_entity
    ORDER BY x.entity LIMIT v_most) t;
  v_parked := ARRAY(SELECT x.id FROM @schema@.parked x WHERE x.consumer = c.id AND x.state = 'discarded' LIMIT v_most);
  is_done := greatest(cardinality(v_inbox), cardinality(v_entity), cardinality(v_parked)) < v_most;
  IF v_is_first OR is_done THEN
    refused := @schema@.why_running(c.id);
  END IF;
  IF refused IS NOT NULL THEN
    is_done := false;
    RETURN;
  ELSIF c.pause_reason IS DISTINCT FROM v_reason THEN
    UPDATE @schema@.consumer x SET paused_at = clock_timestamp(), paused_by = 'role ' || session_user, pause_reason = v_reason
    WHERE x.id = c.id;
    PERFORM @schema@.record_action('remove', c.id, p_detail => 'it was ' || p_name);
  END IF;
  PERFORM @schema@.delete_parked(ARRAY(
    SELECT x.id FROM @schema@.parked x WHERE x.id = ANY ((SELECT v_parked)::bigint[]) AND x.state @UNINDEXED@ = 'discarded'
    FOR UPDATE));
  -- A vacuum may have given a place to another row meanwhile.  The consumer's index would read all of its entities.
  DELETE FROM @schema@.entity x WHERE x.ctid = ANY (v_entity) AND x.consumer @UNINDEXED_NUMBER@ = c.id;
  keys := (SELECT count(*) FROM @schema@.delete_keys(ARRAY[c.id], v_inbox));
  from_key := coalesce(v_keys[cardinality(v_keys)], from_key);
  from_entity := coalesce(v_entities[cardinality(v_entities)], from_entity);
  IF NOT is_done THEN
    RETURN;
  END IF;
  -- The function claim knows no pause, and may have added keys behind the steps.
  PERFORM @schema@.delete_keys(ARRAY[c.id], ARRAY(SELECT x.ctid FROM @schema@.inbox x WHERE x.consumer = c.id));
  DELETE FROM @schema@.started x WHERE x.consumer = c.id;
  DELETE FROM @schema@.in_progress x WHERE x.consumer = c.id;
  DELETE FROM @schema@.outside_call x WHERE x.consumer = c.id;
  DELETE FROM @schema@.stream x WHERE x.consumer = c.id;
  DELETE FROM @schema@.due_batch x WHERE x.consumer = c.id;
  DELETE FROM @schema@.recovery_step x WHERE x.consumer = c.id;
  DELETE FROM @schema@.consumer_entry x WHERE x.consumer = c.id;
  DELETE FROM @schema@.consumer x WHERE x.id = c.id;
END $$;
REVOKE ALL ON FUNCTION @schema@.remove_consumer FROM PUBLIC;

-- Pauses a consumer in all its daemons.  Returns false if it was paused before; that pause stays as it is.
-- NULL: there is no such consumer.
CREATE OR REPLACE FUNCTION @schema@.pause_consumer(p_name text, p_reason text DEFAULT NULL) RETURNS boolean
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
  WITH changed AS (
    UPDATE @schema@.consumer
    SET paused_at = clock_timestamp(), pause_reason = nullif(p_reason, ''),
        paused_by = coalesce(nullif(current_setting('inboxd.user', true), '') || ' as ', '') || 'role ' || session_user
    WHERE name = @schema@.identity_of(p_name) AND paused_at IS NULL
    RETURNING @schema@.record_action('pause', id, p_detail => pause_reason))
  SELECT EXISTS (SELECT FROM changed) FROM @schema@.consumer WHERE name = @schema@.identity_of(p_name)
$$;

-- Ends a pause, and lets an open breaker try at once.  Returns false if there was no pause.  NULL: there is no such consumer.
CREATE OR REPLACE FUNCTION @schema@.resume_consumer(p_name text) RETURNS boolean
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
  UPDATE @schema@.consumer SET resumed_at = clock_timestamp() WHERE name = @schema@.identity_of(p_name);
  WITH changed AS (
    UPDATE @schema@.consumer SET paused_at = NULL, paused_by = NULL, pause_reason = NULL
    WHERE name = @schema@.identity_of(p_name) AND paused_at IS NOT NULL RETURNING @schema@.record_action('resume', id))
  SELECT EXISTS (SELECT FROM changed) FROM @schema@.consumer WHERE name = @schema@.identity_of(p_name)
$$;
