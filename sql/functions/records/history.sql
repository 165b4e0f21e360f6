-- SPDX-License-Identifier: MIT
-- These functions write the history, and create and drop its partitions.
--
-- A partition has the rows that expire at one time, whatever their consumer.  If it is missing, its rows go to the parent
-- table, so no message ever fails or waits for that reason.  Only the owner may write to partitions.

-- ---- partitions

-- Returns when a row that is written at p_at expires.  The time is rounded up to an eighth of the retention.
CREATE OR REPLACE FUNCTION @schema@.history_expiry(p_keep_s bigint, p_at timestamptz) RETURNS timestamptz
LANGUAGE sql STABLE
RETURN to_timestamp(ceil((date_part('epoch', p_at) + p_keep_s) / greatest(p_keep_s / 8, 30)) * greatest(p_keep_s / 8, 30));

CREATE OR REPLACE FUNCTION @schema@.partition_name(p_expires_at timestamptz) RETURNS text
LANGUAGE sql STABLE
RETURN 'history_until_' || to_char(p_expires_at AT TIME ZONE 'UTC', 'YYYYMMDD_HH24MISS');

CREATE OR REPLACE FUNCTION @schema@.history_table(p_expires_at timestamptz) RETURNS regclass
LANGUAGE sql STABLE
RETURN coalesce(to_regclass('@schema@.' || @schema@.partition_name(p_expires_at)), '@schema@.history'::regclass);

-- Logical replication does not carry DDL.  A subscriber would stop at a new partition, or miss its rows.
CREATE OR REPLACE FUNCTION @schema@.is_history_published() RETURNS boolean
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
  SELECT EXISTS (SELECT FROM pg_publication) AND EXISTS (
    SELECT FROM pg_publication_tables p WHERE p.tablename = 'history' AND p.schemaname = trim('@schema@', '"'))
$$;

-- Creates the partitions that daemons need now or soon.  If it would have to wait, it leaves that to the next call.  A role
-- that may read the parent may read its partitions, because a dump reads each table by itself.
CREATE OR REPLACE FUNCTION @schema@.create_partitions() RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET lock_timeout = '200 ms' AS $$
DECLARE
  v_name text;
  v_role regrole;
BEGIN
  FOR v_name IN
    SELECT DISTINCT @schema@.partition_name(@schema@.history_expiry(k.keep_s, now() + a.ahead_s * interval '1 s'))
    FROM @schema@.rules r, jsonb_each(r.traits) t, CAST(t.value ->> 'keep' AS bigint) k (keep_s),
      unnest(ARRAY[0, least(greatest(k.keep_s / 8, 30), 3600)]) a (ahead_s)
    WHERE r.daemons <> '{}' AND k.keep_s > 0
  LOOP
    CONTINUE WHEN to_regclass('@schema@.' || v_name) IS NOT NULL;
    EXIT WHEN @schema@.is_history_published();
    LOCK TABLE ONLY @schema@.history IN SHARE UPDATE EXCLUSIVE MODE;
    CONTINUE WHEN to_regclass('@schema@.' || v_name) IS NOT NULL;
    EXECUTE format('CREATE TABLE @schema@.%1$I (LIKE @schema@.history INCLUDING ALL EXCLUDING COMMENTS) '
      'WITH (vacuum_truncate = false, toast.vacuum_truncate = false); ALTER TABLE @schema@.%1$I INHERIT @schema@.history',
        v_name);
    FOR v_role IN
      SELECT a.grantee FROM pg_class c, aclexplode(c.relacl) a
      WHERE c.oid = '@schema@.history'::regclass AND a.privilege_type = 'SELECT' AND a.grantee NOT IN (0, c.relowner)
    LOOP
      EXECUTE format('GRANT SELECT ON @schema@.%I TO %s', v_name, v_role);
    END LOOP;
  END LOOP;
EXCEPTION WHEN lock_not_available THEN
END $$;

-- Returns whether a table can be dropped without harm to a dump or a subscriber.  pg_dump locks its tables some time after it
-- has listed them.  On a standby, the replay of the DROP would cancel it.  Standbys only show the age of their oldest
-- snapshot, so one call takes a transaction id, and a later one sees whether they have passed it.
CREATE OR REPLACE FUNCTION @schema@.may_drop_partition() RETURNS boolean
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  c_age CONSTANT integer := (
    SELECT max(age(coalesce(s.xmin, a.backend_xmin)))
      FROM pg_stat_activity a LEFT JOIN pg_replication_slots s ON s.active_pid = a.pid
    WHERE a.datid IS NULL AND a.usesysid IS NOT NULL);
BEGIN
  IF @schema@.is_history_published() OR
    EXISTS (SELECT FROM pg_stat_activity a WHERE a.datname = current_database() AND a.application_name = 'pg_dump') THEN
    RETURN false;
  END IF;
  UPDATE @schema@.lineage l SET drop_after = pg_current_xact_id()::xid, drop_asked_at = now()
  WHERE c_age IS NOT NULL AND (now() - l.drop_asked_at BETWEEN '0' AND '1 minute') IS NOT TRUE;
  RETURN NOT FOUND AND (SELECT c_age >= age(l.drop_after) FROM @schema@.lineage l) IS NOT TRUE;
END $$;

-- Drops one expired partition, or else deletes some expired rows.  These are in the parent table, or in a partition that is
-- published or could not be dropped for an hour.  Expired rows lie side by side, so the next call goes on behind them.  Rows that
-- a wrong clock has made look old stay.  has_more: call it again.
CREATE OR REPLACE FUNCTION @schema@.forget_history(OUT dropped text, OUT has_more boolean)
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp @BY_INDEX@ SET lock_timeout = '200 ms' AS $$
DECLARE
  c_misdated  CONSTANT tstzrange := coalesce(@schema@.misdated_within('100 years'), 'empty');
  c_is_spared CONSTANT text :=
    'h.at >= lower($1) AND h.at < upper($1) AND @schema@.misdated_within(h.expires_at - h.at) IS NOT NULL';
  v_name      text;
  v_is_spared boolean;
  v_page      bigint;
  v_rows      bigint;
BEGIN
  FOR v_name IN
    SELECT c.relname FROM pg_inherits i JOIN pg_class c ON c.oid = i.inhrelid
    WHERE i.inhparent = '@schema@.history'::regclass AND c.relname BETWEEN 'history_until_' AND @schema@.partition_name(now())
    ORDER BY 1
  LOOP
    EXECUTE format('SELECT EXISTS (SELECT FROM @schema@.%I h WHERE %s)', v_name, c_is_spared) INTO v_is_spared USING c_misdated;
    CONTINUE WHEN v_is_spared;
    IF @schema@.may_drop_partition() THEN
      EXECUTE format('LOCK TABLE @schema@.%1$I NOWAIT; DROP TABLE @schema@.%1$I', v_name);
      dropped := v_name;
      has_more := true;
      RETURN;
    ELSIF v_name <= @schema@.partition_name(now() - interval '1 hour') OR @schema@.is_history_published() THEN
      EXECUTE format('DELETE FROM @schema@.%1$I WHERE id IN (SELECT id FROM @schema@.%1$I ORDER BY id LIMIT 500)', v_name);
      GET DIAGNOSTICS v_rows = ROW_COUNT;
      has_more := v_rows > 0;
      EXIT WHEN has_more;
    END IF;
  END LOOP;
  IF has_more IS NOT TRUE THEN
    v_page := coalesce(nullif(current_setting('inboxd.history_page', true), '')::bigint,
      ((@schema@.some_pages('@schema@.history')).first::text::point)[0]::bigint);
    EXECUTE format('DELETE FROM ONLY @schema@.history h WHERE h.ctid >= $2 AND h.ctid < $3 AND h.expires_at < now() AND '
      '(%s) IS NOT TRUE', c_is_spared) USING c_misdated, format('(%s,0)', v_page)::tid, format('(%s,0)', v_page + 16)::tid;
    GET DIAGNOSTICS v_rows = ROW_COUNT;
    has_more := v_rows > 0;
    PERFORM set_config('inboxd.history_page', CASE WHEN has_more THEN (v_page + 16)::text ELSE '' END, false);
  END IF;
EXCEPTION WHEN lock_not_available OR undefined_table THEN -- Somebody reads it, or another daemon has dropped it.
  dropped := NULL;
  has_more := false;
END $$;

-- ---- rows

-- Inserts rows into the history; no other function does.  The statement that names a partition is planned each time, and is
-- therefore short.
CREATE OR REPLACE FUNCTION @schema@.write_history(p_rows @schema@.history[]) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @PLAN_ONCE@ AS $$
DECLARE
  v_expires timestamptz;
BEGIN
  FOR v_expires IN SELECT DISTINCT h.expires_at FROM unnest(p_rows) h LOOP
    EXECUTE 'INSERT INTO ' || @schema@.history_table(v_expires) || ' SELECT * FROM unnest($1) WHERE expires_at = $2'
    USING p_rows, v_expires;
  END LOOP;
END $$;

-- Records the handled messages of the caller's transaction, in their order, and counts those of replays.  An empty value or 0
-- stands for NULL, and an array may end early.  src/inbox/history.c describes the values.
--
-- It runs for each handled message, so one query builds all rows, with their values in the order of the table's columns.
CREATE OR REPLACE FUNCTION @schema@.record_handled(
  p_consumer integer, p_rules integer, p_host text, p_keys bytea[], p_terms bytea[], p_routes bytea[], p_entities bytea[],
  p_groups bytea[], p_exchanges bytea[], p_routing_keys bytea[], p_properties bytea[], p_bodies bytea[], p_keeps bigint[],
  p_flags bigint[], p_retries bigint[], p_took_us bigint[], p_parked_ms bigint[], p_replays bigint[], p_replays_of bigint[],
  p_uids bigint[] DEFAULT NULL, p_pasts bytea[] DEFAULT NULL)
RETURNS void LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp @PLAN_ONCE@ AS $$
DECLARE
  c_now       CONSTANT timestamptz := clock_timestamp();
  -- These are the bits of p_flags.
  c_omitted   CONSTANT bigint := 1;
  c_stale     CONSTANT bigint := 2;
  c_duplicate CONSTANT bigint := 4;
  c_expired   CONSTANT bigint := 8;
BEGIN
  PERFORM @schema@.write_history(ARRAY(
    SELECT ROW(
      nextval('@schema@.history_id'),                                       -- id
      least(now(), c_now - took * interval '1 us'),                         -- at
      c_now,                                                                -- finished_at
      @schema@.history_expiry(keep, c_now),                                 -- expires_at
      to_timestamp(nullif(parked, 0)::float8 / 1000),                       -- parked_at
      NULL,                                                                 -- erased_at
      nullif(replay_of, 0),                                                 -- replay_of
      nullif(replay, 0),                                                    -- replay
      p_consumer,                                                           -- consumer
      p_rules,                                                              -- rules
      coalesce(retries, 0) + 1 +                                            -- attempts
        coalesce((past #>> '{row, earlier_attempts}')::integer, 0),
      (flags & c_omitted <> 0) IS TRUE,                                     -- has_omitted
      CASE WHEN flags & c_expired <> 0 THEN 'expired'
        WHEN flags & c_stale <> 0 THEN 'stale' ELSE 'done' END,             -- outcome
      convert_from(route, 'UTF8'),                                          -- route
      p_host,                                                               -- host
      NULL,                                                                 -- message_id
      nullif(key, ''),                                                      -- key
      nullif(entity, ''),                                                   -- entity
      name,                                                                 -- group_name
      coalesce(@schema@.split_terms(terms), '{}'),                          -- terms
      coalesce(exchange, ''),                                               -- exchange
      coalesce(routing_key, ''),                                            -- routing_key
      properties,                                                           -- properties
      coalesce(body, ''),                                                   -- body
      nullif(uid, 0),                                                       -- uid
      NULL,                                                                 -- is_withdrawn
      @schema@.handled_past(p_consumer, past,                               -- past
        (flags & c_omitted <> 0) IS TRUE)
    )::@schema@.history
    FROM (
      SELECT unnest(p_keys) AS key, unnest(p_terms) terms, unnest(p_routes) route, unnest(p_entities) entity,
        unnest(p_groups) AS name, unnest(p_exchanges) exchange, unnest(p_routing_keys) routing_key,
        unnest(p_properties) properties, unnest(p_bodies) body, unnest(p_keeps) keep, unnest(p_flags) flags,
        unnest(p_retries) retries, unnest(p_took_us) took, unnest(p_parked_ms) parked, unnest(p_replays) replay,
        unnest(p_replays_of) replay_of, unnest(p_uids) uid,
        convert_from(nullif(unnest(p_pasts), ''), 'UTF8')::jsonb past) t
    WHERE keep > 0));
  IF p_replays IS NOT NULL THEN
    -- Under an old snapshot each update passes all versions of its row, so every thousand messages get other rows.
    INSERT INTO @schema@.replay_count AS c (replay, backend, done, stale, duplicates)
    SELECT t.replay, pg_backend_pid() # (SELECT hashint8(r.unparked / 1000) FROM @schema@.replay r WHERE r.id = t.replay),
      count(*) FILTER (WHERE coalesce(t.flags, 0) & (c_stale | c_duplicate) = 0),
      count(*) FILTER (WHERE t.flags & c_stale <> 0), count(*) FILTER (WHERE t.flags & c_duplicate <> 0)
    FROM unnest(p_replays, p_flags) t (replay, flags) WHERE t.replay <> 0 GROUP BY 1
    ON CONFLICT (replay, backend) DO UPDATE
    SET done = c.done + excluded.done, stale = c.stale + excluded.stale, duplicates = c.duplicates + excluded.duplicates;
  END IF;
END $$;

-- Records a message that a handler publishes, and returns the value for outbox.history.  The cause has the member "history".
CREATE OR REPLACE FUNCTION @schema@.record_sent(p_cause jsonb, p_exchange text, p_routing_key text, p_properties jsonb)
RETURNS bigint LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  c_from CONSTANT text := p_cause #>> '{headers, inboxd-consumer}';
  h      @schema@.history;
BEGIN
  h.consumer := coalesce((SELECT c.id FROM @schema@.consumer c WHERE c.name = c_from), 0);
  h.replay := p_cause -> 'replay';
  h.has_omitted := false;
  h.outcome := CASE WHEN p_cause ? 'withholds' THEN 'withheld' ELSE 'outbox' END;
  h.message_id := p_properties ->> 'message_id';
  h.terms := array_remove(ARRAY[@schema@.term(':cause', p_cause #>> '{headers, inboxd-key}'), @schema@.term(':from', c_from),
    @schema@.term(':of', p_cause #>> '{headers, inboxd-cause}')], NULL);
  h.exchange := convert_to(p_exchange, 'UTF8');
  h.routing_key := convert_to(p_routing_key, 'UTF8');
  h.at := clock_timestamp();
  h.id := nextval('@schema@.history_id');
  h.finished_at := h.at;
  h.expires_at := @schema@.history_expiry((p_cause -> 'history')::bigint, h.at);
  PERFORM @schema@.write_history(ARRAY[h]);
  RETURN h.id;
END $$;

-- Records what has become of published messages, for the caller who has seen it.
CREATE OR REPLACE FUNCTION @schema@.end_sending(p_ids bigint[], p_outcome text) RETURNS void
LANGUAGE plpgsql STRICT SECURITY DEFINER SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
BEGIN
  UPDATE @schema@.history h SET outcome = p_outcome, finished_at = clock_timestamp()
  WHERE h.id = ANY (p_ids) AND h.attempts IS NULL;
END $$;

-- Records parked messages that debounce supersedes.  No daemon reads them, so with history.omit their content is left out.
CREATE OR REPLACE FUNCTION @schema@.record_superseded(p_ids bigint[], p_traits jsonb) RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
DECLARE
  c_now  CONSTANT timestamptz := clock_timestamp();
  h      @schema@.history;
  r      record;
  v_rows @schema@.history[] := '{}';
BEGIN
  h.at := c_now;
  h.finished_at := c_now;
  h.outcome := 'superseded';
  FOR r IN
    SELECT p.*, t.keep, t.omits
    FROM unnest(p_ids) i (id), LATERAL (SELECT * FROM @schema@.parked x WHERE x.id = i.id @FENCE@) p,
      jsonb_to_record(p_traits -> coalesce(p.route, '')) t (keep bigint, omits boolean)
    WHERE t.keep > 0
  LOOP
    h.id := nextval('@schema@.history_id');
    h.expires_at := @schema@.history_expiry(r.keep, c_now);
    h.uid := r.uid;
    h.parked_at := r.parked_at;
    h.consumer := r.consumer;
    h.rules := r.rules;
    h.attempts := r.attempts + r.earlier_attempts;
    h.route := r.route;
    h.key := r.key;
    h.terms := r.terms || (':parked=' || r.id);
    h.exchange := r.exchange;
    h.routing_key := r.routing_key;
    h.has_omitted := r.omits;
    h.properties := CASE WHEN r.omits THEN '\x0000' ELSE r.properties END; -- These bytes are an empty list of properties.
    h.body := CASE WHEN r.omits THEN '' ELSE r.body END;
    v_rows := v_rows || h;
    CONTINUE WHEN length(h.body) < 100000 AND cardinality(v_rows) < 500; -- The array must fit into memory.
    PERFORM @schema@.write_history(v_rows);
    v_rows := '{}';
  END LOOP;
  PERFORM @schema@.write_history(v_rows);
END $$;

-- Removes the content of records.
CREATE OR REPLACE FUNCTION @schema@.erase_records(p_ids bigint[]) RETURNS void
LANGUAGE sql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
  UPDATE @schema@.history h
  SET erased_at = clock_timestamp(), message_id = NULL, entity = NULL, group_name = NULL, routing_key = NULL,
    properties = NULL, body = NULL, past = NULL, terms = ARRAY(SELECT t FROM unnest(h.terms) t WHERE starts_with(t, ':'))
  WHERE h.id = ANY (p_ids) AND h.erased_at IS NULL
$$;

-- Notes that an operator has forgotten a key, in the records of its runs.
CREATE OR REPLACE FUNCTION @schema@.withdraw_runs(p_consumer integer, p_key bytea) RETURNS void
LANGUAGE sql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
  UPDATE @schema@.history h SET is_withdrawn = true
  WHERE h.terms @> ARRAY[@schema@.term(':key', @schema@.key_text(p_key))] AND h.consumer = p_consumer AND h.replay IS NULL
$$;

REVOKE ALL ON FUNCTION @schema@.create_partitions, @schema@.forget_history, @schema@.record_handled, @schema@.record_sent,
  @schema@.end_sending, @schema@.record_superseded FROM PUBLIC;
