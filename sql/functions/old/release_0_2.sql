-- SPDX-License-Identifier: MIT
-- No program after release 0.2.0 calls these functions.

-- Calls park_message without rules.  Route and revision come from the settings inboxd.route and inboxd.revision.
CREATE OR REPLACE FUNCTION @schema@.park(
  p_consumer integer, p_key bytea, p_fingerprint bytea,
  p_state text, p_reason text, p_detail text, p_sqlstate text, p_attempts integer,
  p_crashes integer, p_delay_ms bigint, p_parked bigint, p_token bigint,
  p_queue text, p_exchange bytea, p_routing_key bytea, p_redelivered boolean,
  p_properties bytea, p_body bytea, p_body_size bigint, p_by_inbox boolean DEFAULT true,
  p_entity bytea DEFAULT NULL, OUT outcome text, OUT id bigint)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  SELECT p.outcome, p.id INTO outcome, id FROM @schema@.park_message(
    $1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14, $15, $16, $17, $18, $19, $20, $21, 0,
    nullif(current_setting('inboxd.route', true), ''),
    CASE p_reason WHEN 'not_before' THEN clock_timestamp() + p_delay_ms * interval '1 ms' END,
    nullif(current_setting('inboxd.revision', true), '')::bigint, NULL, NULL) p;
END $$;

-- Takes one message, without groups.
CREATE OR REPLACE FUNCTION @schema@.take_next(
  p_consumer integer, p_attempts_max integer, p_crashes_max integer, p_lease_ms bigint,
  p_body_max bigint, p_alone boolean, p_by_inbox boolean, p_rules integer, p_lanes text[])
RETURNS SETOF @schema@.parked LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  RETURN QUERY SELECT * FROM @schema@.take_messages($1, $2, $3, $4, $5, $6, $7, $8, $9, 1, 0, NULL, NULL, NULL) t
  WHERE t.id IS NOT NULL;
END $$;

-- Calls take_next for all rules and lanes.
CREATE OR REPLACE FUNCTION @schema@.take_due(
  p_consumer integer, p_attempts_max integer, p_crashes_max integer, p_lease_ms bigint,
  p_body_max bigint, p_alone boolean, p_by_inbox boolean DEFAULT true)
RETURNS SETOF @schema@.parked LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  RETURN QUERY SELECT * FROM @schema@.take_next($1, $2, $3, $4, $5, $6, $7, NULL, NULL) t WHERE t.state <> 'duplicate';
END $$;

-- Returns when take_due has its next message, or NULL.  p_others lists the other entries of p_identity, or is NULL.
CREATE OR REPLACE FUNCTION @schema@.next_due(p_consumer integer, p_others text, p_identity text) RETURNS timestamptz
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ AS $$
BEGIN
  RETURN (
    SELECT min((
      SELECT x.next_at FROM @schema@.parked x
      WHERE x.@IN_DUE_INDEX@ AND x.consumer = p_consumer AND x.rules = l.rules AND x.lane = l.lane AND x.next_at IS NOT NULL AND
        (p_others IS NULL OR coalesce(x.entry, p_identity) <> ALL (string_to_array(p_others, ' ')))
      ORDER BY x.next_at LIMIT 1))
    FROM @schema@.parked_lanes(p_consumer) l);
END $$;

-- Calls change_key for a retry that take_due has returned without a key.  Like readmit, it may return busy or dropped.
CREATE OR REPLACE FUNCTION @schema@.adopt_key(
  p_parked bigint, p_token bigint, p_key bytea, p_fingerprint bytea) RETURNS text
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  v_consumer integer;
BEGIN
  SELECT x.consumer INTO v_consumer FROM @schema@.parked x
  WHERE x.id = p_parked AND x.state @UNINDEXED@ = 'waiting' AND x.token = p_token FOR UPDATE;
  IF NOT FOUND THEN
    RETURN 'dropped';
  ELSIF NOT pg_try_advisory_xact_lock(@schema@.key_lock(v_consumer, p_key)) THEN
    RETURN 'busy';
  END IF;
  RETURN replace(@schema@.change_key(p_parked, p_key, p_fingerprint), 'kept', 'busy');
END $$;

-- Calls claim_entities for deliveries, or for the retry p_parked.  A moving entity is busy.
CREATE OR REPLACE FUNCTION @schema@.lock_entities(
  p_consumer integer, p_entities bytea[], p_locks bigint[], p_rule text, p_parked bigint)
RETURNS TABLE (state integer, version bigint) LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  RETURN QUERY SELECT CASE e.state WHEN 3 THEN 1 ELSE e.state END, e.version
  FROM @schema@.claim_entities($1, $2, $3, $4, '{}', array_fill(p_parked, ARRAY[cardinality(p_entities)])) e;
END $$;

-- Calls lease_keys for the retry p_parked, or for deliveries if that is 0.
CREATE OR REPLACE FUNCTION @schema@.take_leases(
  p_consumer integer, p_keys bytea[], p_fingerprints bytea[], p_locks bigint[], p_parked bigint, p_token bigint,
  p_lease_ms bigint)
RETURNS TABLE (outcome text, wait_ms bigint, effect text, result bytea, content_type text, revision bigint, n bigint)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  RETURN QUERY SELECT * FROM @schema@.lease_keys($1, $2, $3, $4, array_remove(ARRAY[p_parked], 0::bigint), $6, $7);
END $$;

-- Calls read_outbox_messages for daemons that publish each message as mandatory.
CREATE OR REPLACE FUNCTION @schema@.read_outbox(p_ids bigint[], p_bytes bigint, p_commit text)
RETURNS TABLE (
  id bigint, exchange text, routing_key bytea, properties text, body bytea, consumer text, parked bigint,
  attempts integer, reason text, detail text, queue text, parked_exchange bytea, parked_routing_key bytea,
  parked_properties bytea, body_size bigint, error text, is_answer boolean, correlation_id bytea)
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
  SELECT o.id, o.exchange, o.routing_key, o.properties, o.body, o.consumer, o.parked, o.attempts, o.reason,
         o.detail, o.queue, o.parked_exchange, o.parked_routing_key, o.parked_properties, o.body_size, o.error,
         o.is_answer, o.correlation_id
  FROM @schema@.read_outbox_messages(p_ids, p_bytes, p_commit) o
$$;

-- Calls lease_key for a call.
CREATE OR REPLACE FUNCTION @schema@.take_lease(
  p_consumer integer, p_key bytea, p_fingerprint bytea, p_is_retry boolean, p_token bigint, p_lease_ms bigint,
  OUT outcome text, OUT wait_ms bigint, OUT effect text, OUT result bytea, OUT content_type text)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  l @schema@.in_progress;
  k record;
BEGIN
  l.consumer := p_consumer;
  l.key := p_key;
  l.fingerprint := p_fingerprint;
  l.token := p_token;
  l.until := clock_timestamp() + p_lease_ms * interval '1 ms';
  k := @schema@.lease_key(l, p_is_retry, true, NULL);
  outcome := replace(k.verdict, 'free', 'taken');
  wait_ms := k.wait_ms;
  effect := k.effect;
  result := k.result;
  content_type := k.content_type;
END $$;
