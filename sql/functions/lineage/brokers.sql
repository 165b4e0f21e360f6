-- SPDX-License-Identifier: MIT
-- These functions tell a copy from the original by its brokers, and keep it away from those of the original.
--
-- A copy may have the original's files and address.  But it usually gets a virtual host of its own, and so does a database that
-- moves to another broker.  Only an operator knows which of the two it is.

-- Returns the nodes and addresses of a broker, from two registrations.
CREATE OR REPLACE FUNCTION @schema@.all_places(p_places text[], q_places text[]) RETURNS text[]
LANGUAGE sql IMMUTABLE SET search_path = pg_catalog, pg_temp AS $$
  SELECT array_agg(DISTINCT x ORDER BY x) FROM unnest(p_places || q_places) x
$$;

-- Returns whether two brokers are different.  The names of their clusters decide.  If one has no name, they are the same
-- broker if they share a node or an address.  NULL: it is not known yet.
CREATE OR REPLACE FUNCTION @schema@.is_other_broker(
  p_cluster text, p_places text[], q_cluster text, q_places text[]) RETURNS boolean
LANGUAGE sql IMMUTABLE SET search_path = pg_catalog, pg_temp AS $$
  SELECT coalesce(p_cluster <> q_cluster, NOT p_places && q_places)
$$;

-- Returns whether this is an adopted copy, whose original uses this virtual host.
CREATE OR REPLACE FUNCTION @schema@.is_originals_vhost(p_cluster text, p_places text, p_vhost text) RETURNS boolean
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
  SELECT EXISTS (
    SELECT FROM @schema@.original_queue o
    WHERE o.vhost = p_vhost AND NOT @schema@.is_other_broker(o.cluster, o.places, nullif(p_cluster, ''),
      string_to_array(nullif(p_places, ''), ' ')))
$$;

-- Makes all recorded virtual hosts those of the original.  The ones of earlier originals stay.
CREATE OR REPLACE FUNCTION @schema@.give_up_brokers() RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  INSERT INTO @schema@.original_queue (consumer, entry, cluster, places, vhost, queue)
  SELECT 0, gen_random_uuid(), u.*, '' FROM (
    SELECT e.cluster, e.places, e.vhost FROM @schema@.entry_view e WHERE e.places IS NOT NULL UNION
    SELECT b.cluster, b.places, b.vhost FROM @schema@.outbox_broker b) u;
  UPDATE @schema@.consumer SET cluster = NULL, places = NULL;
  UPDATE @schema@.consumer_entry SET cluster = NULL, places = NULL;
  DELETE FROM @schema@.outbox_broker;
END $$;

-- Compares a broker with the record of an entry of the consumer p_name.  Without p_name, p_entry is the name of a broker for the
-- outbox, whose record this keeps.  p_places is empty if the broker has not been reached.  Returns why nothing may run, or NULL.
-- is_final: waiting does not help.  The caller commits in either case.
CREATE OR REPLACE FUNCTION @schema@.enter_broker(p_name text, p_entry text, p_cluster text, p_places text, p_vhost text,
  OUT refused text, OUT is_final boolean)
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  c_cluster     CONSTANT text := nullif(p_cluster, '');
  c_places      CONSTANT text[] := string_to_array(nullif(p_places, ''), ' ');
  c_incarnation CONSTANT bigint := @schema@.incarnation();
  l             @schema@.lineage;
  v_old         record;
  v_is_replaced boolean;
BEGIN
  is_final := true;
  IF @schema@.is_originals_vhost(p_cluster, p_places, p_vhost) THEN
    refused := 'the database is a copy, and this is the virtual host of the original; give the copy another one; '
      'if the original is gone for good, run `inboxctl database adopt --moved --force`';
    RETURN;
  END IF;
  SELECT * INTO l FROM @schema@.lineage;
  -- A new entry runs the parked messages of its consumer.  So until the database is proven, it is compared with the other entries.
  SELECT u.* INTO v_old FROM (
    SELECT e.cluster, e.places, e.vhost, e.entry = p_entry AS is_own
    FROM @schema@.entry_view e JOIN @schema@.consumer c ON c.id = e.consumer
    WHERE c.name = p_name AND e.places IS NOT NULL AND (e.entry = p_entry OR l.proven IS DISTINCT FROM c_incarnation) UNION ALL
    SELECT b.cluster, b.places, b.vhost, true FROM @schema@.outbox_broker b WHERE p_name IS NULL AND b.broker = p_entry) u
  ORDER BY u.is_own DESC, u.vhost <> p_vhost, @schema@.is_other_broker(u.cluster, u.places, c_cluster, c_places) LIMIT 1;
  -- This is NULL without a record, and while the broker is not known.
  v_is_replaced := v_old.vhost <> p_vhost OR @schema@.is_other_broker(v_old.cluster, v_old.places, c_cluster, c_places);
  IF v_is_replaced AND (l.adopted = c_incarnation OR
    l.proven = c_incarnation AND EXISTS (SELECT FROM @schema@.original_queue)) IS NOT TRUE THEN
    UPDATE @schema@.lineage x SET doubted = c_incarnation WHERE x.doubted IS DISTINCT FROM c_incarnation;
    refused := format('the database has used vhost %L of the broker %s, and would now use vhost %L of %s; nothing runs until '
      '`inboxctl database adopt` says what it is: --moved if it is the original, or --copy',
      v_old.vhost, coalesce(v_old.cluster, v_old.places[1]), p_vhost, coalesce(c_cluster, c_places[1], 'its broker'));
    is_final := v_old.is_own;
    RETURN;
  ELSIF v_is_replaced IS NULL AND v_old.places IS NOT NULL AND l.proven IS DISTINCT FROM c_incarnation THEN
    refused := 'waiting for the broker, to see whether this database is a copy';
    is_final := false;
    RETURN;
  ELSIF c_places IS NULL AND EXISTS (SELECT FROM @schema@.original_queue o WHERE o.vhost = p_vhost) THEN
    refused := 'waiting for the broker, to see whether it is that of this copy''s original';
    is_final := false;
    RETURN;
  END IF;
  UPDATE @schema@.lineage x SET proven = c_incarnation WHERE NOT v_is_replaced AND x.proven IS DISTINCT FROM c_incarnation;
  IF p_name IS NULL AND (v_is_replaced OR v_old.places @> c_places IS NOT TRUE OR v_old.cluster IS NULL AND c_cluster IS NOT NULL)
  THEN
    INSERT INTO @schema@.outbox_broker AS b (broker, cluster, places, vhost) VALUES (p_entry, c_cluster, c_places, p_vhost)
    ON CONFLICT (broker) DO UPDATE
    SET cluster = CASE WHEN v_is_replaced THEN c_cluster ELSE coalesce(c_cluster, b.cluster) END,
        places = @schema@.all_places(b.places, c_places), vhost = p_vhost;
  END IF;
END $$;

REVOKE ALL ON FUNCTION @schema@.is_originals_vhost, @schema@.enter_broker FROM PUBLIC;
