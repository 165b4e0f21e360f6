-- SPDX-License-Identifier: MIT
-- No program after release 0.1.0 calls these functions.

-- Returns whether other content has taken a key: its work is committed, or it is parked and not discarded.
CREATE OR REPLACE FUNCTION @schema@.is_key_taken(p_consumer integer, p_key bytea, p_fingerprint bytea) RETURNS boolean
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp @BY_INDEX@ @NO_BITMAP@ AS $$
  SELECT EXISTS (
    SELECT FROM @schema@.inbox x
    WHERE x.consumer = p_consumer AND x.key = p_key AND @schema@.fingerprints_differ(x.fingerprint, p_fingerprint)
  ) OR EXISTS (
    SELECT FROM @schema@.parked x
    WHERE x.consumer = p_consumer AND x.key = p_key AND x.fingerprint <> p_fingerprint AND x.state @UNINDEXED@ <> 'discarded')
$$;

-- Calls register_entry for the entry with the consumer's own name.
CREATE OR REPLACE FUNCTION @schema@.register(
  p_name text, p_cluster text, p_places text[], p_vhost text, p_queue text, p_key_rule text,
  p_fingerprint_rule text, p_keep_s bigint, p_dead_letter_exchange text DEFAULT NULL,
  p_dead_letter_routing_key text DEFAULT NULL, p_dead_letter_broker text DEFAULT NULL,
  OUT consumer integer, OUT refused text)
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
  SELECT r.consumer, r.refused FROM @schema@.register_entry($1, $1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11) r
$$;

-- Calls accept_entry for the entry with the consumer's own name.
CREATE OR REPLACE FUNCTION @schema@.accept_consumer(
  p_name text, p_cluster text, p_places text[], p_vhost text, p_queue text, p_key_rule text,
  p_fingerprint_rule text, p_keep_s bigint) RETURNS void
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
  SELECT @schema@.accept_entry($1, $1, $2, $3, $4, $5, $6, $7, $8)
$$;

-- Calls accept_entry without broker and retention.
CREATE OR REPLACE FUNCTION @schema@.accept_consumer(
  p_identity text, p_entry text, p_vhost text, p_queue text, p_key_rule text, p_fingerprint_rule text) RETURNS void
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
  SELECT @schema@.accept_entry(p_entry, p_identity, NULL, NULL, p_vhost, p_queue, p_key_rule, p_fingerprint_rule, NULL)
$$;

-- Combines choose_outbox and read_outbox.  has_closed says that the broker closed the channel at the message's last
-- attempt; such an error begins with a reply code.
CREATE OR REPLACE FUNCTION @schema@.take_outbox(
  p_broker text, p_token bigint, p_lease_ms bigint, p_held bigint[], p_most integer, p_bytes bigint, p_commit text)
RETURNS TABLE (
  id bigint, exchange text, routing_key bytea, properties text, body bytea, consumer text, parked bigint,
  attempts integer, reason text, detail text, queue text, parked_exchange bytea, parked_routing_key bytea,
  parked_properties bytea, body_size bigint, has_closed boolean, is_answer boolean, correlation_id bytea)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  RETURN QUERY
  SELECT o.id, o.exchange, o.routing_key, o.properties, o.body, o.consumer, o.parked, o.attempts, o.reason,
         o.detail, o.queue, o.parked_exchange, o.parked_routing_key, o.parked_properties, o.body_size,
         o.error ~ '^[0-9]', o.is_answer, o.correlation_id
  FROM @schema@.choose_outbox(p_broker, p_token, p_lease_ms, p_held, p_most, false) c,
    @schema@.read_outbox(c.ids, p_bytes, p_commit) o;
END $$;

-- Calls fail_outbox for one message.  If p_is_exchange, the exchange does not exist, so its other messages among the
-- first 3000 due ones fail too.
CREATE OR REPLACE FUNCTION @schema@.postpone_outbox(p_id bigint, p_error text, p_is_exchange boolean) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ @PLAN_ONCE@ AS $$
DECLARE
  v_ids bigint[] := ARRAY[p_id];
BEGIN
  IF p_is_exchange THEN
    v_ids := v_ids || ARRAY(
      SELECT y.id FROM @schema@.outbox x, LATERAL (
        SELECT o.id, o.exchange FROM @schema@.outbox o WHERE o.broker = x.broker AND o.next_at <= now()
        ORDER BY o.next_at, o.id LIMIT 3000) y
      WHERE x.id = p_id AND y.exchange = x.exchange AND y.id <> p_id);
  END IF;
  PERFORM @schema@.fail_outbox(v_ids, array_fill(convert_to(p_error, 'UTF8'), ARRAY[cardinality(v_ids)]));
END $$;
