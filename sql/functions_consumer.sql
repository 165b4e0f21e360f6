-- SPDX-License-Identifier: MIT
-- Functions: who consumes.

-- The nodes and addresses of a broker, from two registrations.
CREATE OR REPLACE FUNCTION @schema@.all_places(p_places text[], q_places text[]) RETURNS text[]
LANGUAGE sql IMMUTABLE SET search_path = pg_catalog, pg_temp AS $$
  SELECT array_agg(DISTINCT x ORDER BY x) FROM unnest(p_places || q_places) x
$$;

-- Whether two brokers are different.  The names of their clusters decide.  If one has no name, they are the same
-- broker if they share a node or an address.  NULL: it is not known yet.
CREATE OR REPLACE FUNCTION @schema@.is_other_broker(
  p_cluster text, p_places text[], q_cluster text, q_places text[]) RETURNS boolean
LANGUAGE sql IMMUTABLE SET search_path = pg_catalog, pg_temp AS $$
  SELECT coalesce(p_cluster <> q_cluster, NOT p_places && q_places)
$$;

-- The consumer that a name means: its own, or else that of an entry of exactly one consumer.
CREATE OR REPLACE FUNCTION @schema@.identity_of(p_name text) RETURNS text
LANGUAGE plpgsql STABLE STRICT SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  RETURN coalesce((
    SELECT min(v.consumer) FROM @schema@.consumer_view v WHERE p_name IN (v.consumer, v.entry)
    HAVING count(DISTINCT v.consumer) = 1), p_name);
END $$;

-- Registers an entry of a consumer, or compares it with its registration.  If they differ, `refused` names both sides,
-- and nothing is changed.  A longer retention and another place for dead letters are not refused.  p_places NULL: the
-- broker has not been reached yet.
CREATE OR REPLACE FUNCTION @schema@.register_entry(
  p_entry text, p_name text, p_cluster text, p_places text[], p_vhost text, p_queue text, p_key_rule text,
  p_fingerprint_rule text, p_keep_s bigint, p_dead_letter_exchange text, p_dead_letter_routing_key text,
  p_dead_letter_broker text, OUT consumer integer, OUT refused text, OUT key_form smallint)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  c @schema@.consumer;
  e record; -- the entry as it is stored; all NULL: it is new
  n record; -- as it is to be
BEGIN
  LOOP
    SELECT * INTO c FROM @schema@.consumer x WHERE x.name = p_name FOR NO KEY UPDATE;
    EXIT WHEN FOUND;
    INSERT INTO @schema@.consumer (name, vhost, queue, key_rule, fingerprint_rule, keep_s, has_own_entry)
    VALUES (p_name, p_vhost, p_queue, p_key_rule, p_fingerprint_rule, p_keep_s, p_entry = p_name) ON CONFLICT DO NOTHING;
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
  FROM @schema@.parked p
  WHERE p.id = o.parked AND p.consumer = c.id AND coalesce(p.entry, p_name) = p_entry;
  -- So do those of other entries that have no broker, an hour after they were due.  But an entry of the same
  -- configuration (see functions_parked.sql) is about to give them its own.
  UPDATE @schema@.outbox o
  SET broker = n.dead_letter_broker, exchange = n.dead_letter_exchange,
      routing_key = n.dead_letter_routing_key, next_at = o.next_at + interval '1 hour'
  FROM @schema@.parked p
  WHERE p.id = o.parked AND p.consumer = c.id AND o.broker IS NULL AND n.dead_letter_broker IS NOT NULL AND (
    o.exchange IS NOT NULL AND
    coalesce(p.entry, p_name) = ANY (string_to_array(current_setting('inboxd.other_entries', true), ' '))) IS NOT TRUE;
END $$;

-- The same for the entry with the consumer's own name.
CREATE OR REPLACE FUNCTION @schema@.register(
  p_name text, p_cluster text, p_places text[], p_vhost text, p_queue text, p_key_rule text,
  p_fingerprint_rule text, p_keep_s bigint, p_dead_letter_exchange text DEFAULT NULL,
  p_dead_letter_routing_key text DEFAULT NULL, p_dead_letter_broker text DEFAULT NULL,
  OUT consumer integer, OUT refused text)
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
  SELECT r.consumer, r.refused FROM @schema@.register_entry($1, $1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11) r
$$;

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
      accepted_at = clock_timestamp()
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

-- The same for the entry with the consumer's own name.
CREATE OR REPLACE FUNCTION @schema@.accept_consumer(
  p_name text, p_cluster text, p_places text[], p_vhost text, p_queue text, p_key_rule text,
  p_fingerprint_rule text, p_keep_s bigint) RETURNS void
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
  SELECT @schema@.accept_entry($1, $1, $2, $3, $4, $5, $6, $7, $8)
$$;

-- Gives a consumer another name.  It keeps its keys and parked messages.  Returns NULL, or the reason why nothing was
-- done.  No daemon may run it, because that would register the old name again, without keys.  Registration needs the
-- lock of the row, so the row is locked before sessions are looked for.
CREATE OR REPLACE FUNCTION @schema@.rename_consumer(p_old text, p_new text) RETURNS text
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  PERFORM FROM @schema@.consumer x WHERE x.name = p_old FOR UPDATE;
  IF NOT FOUND THEN
    RETURN format('no consumer "%s" is registered in this database', p_old);
  ELSIF EXISTS (SELECT FROM @schema@.consumer x WHERE x.name = p_new) THEN
    RETURN format('there is a consumer "%s" already: choose a name that none has', p_new);
  ELSIF EXISTS (
    SELECT FROM pg_stat_activity a, @schema@.consumer_view v WHERE a.datname = current_database()
      AND v.consumer = p_old AND a.application_name = left('inboxd ' || v.entry, 63)) THEN
    RETURN format('a daemon runs consumer "%s" at this moment: stop it first', p_old);
  ELSIF EXISTS (
    SELECT FROM @schema@.in_progress i JOIN @schema@.consumer x ON x.id = i.consumer WHERE x.name = p_old) THEN
    RETURN 'calls of this consumer are in progress or unresolved, and their idempotency keys would change: '
      'let them end first';
  END IF;
  UPDATE @schema@.parked p SET entry = NULL FROM @schema@.consumer x
  WHERE x.name = p_old AND x.has_own_entry AND p.consumer = x.id AND p.entry = p_old;
  -- If the new name is that of one of its entries, that entry takes the place of its own.
  UPDATE @schema@.consumer x SET name = p_new, has_own_entry = x.has_own_entry AND NOT EXISTS (
    SELECT FROM @schema@.consumer_entry e WHERE e.consumer = x.id AND e.entry = p_new)
  WHERE x.name = p_old;
  PERFORM @schema@.record_action('rename', x.id, p_detail => 'it was ' || p_old) FROM @schema@.consumer x WHERE x.name = p_new;
  RETURN NULL;
END $$;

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

-- Ends a pause.  Returns false if there was none.  NULL: there is no such consumer.
CREATE OR REPLACE FUNCTION @schema@.resume_consumer(p_name text) RETURNS boolean
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
  WITH changed AS (
    UPDATE @schema@.consumer SET paused_at = NULL, paused_by = NULL, pause_reason = NULL
    WHERE name = @schema@.identity_of(p_name) AND paused_at IS NOT NULL RETURNING @schema@.record_action('resume', id))
  SELECT EXISTS (SELECT FROM changed) FROM @schema@.consumer WHERE name = @schema@.identity_of(p_name)
$$;
