-- SPDX-License-Identifier: MIT
-- No program after release 0.3.0 calls these functions.

-- Calls park_row.
CREATE OR REPLACE FUNCTION @schema@.park_message(
  p_consumer integer, p_key bytea, p_fingerprint bytea,
  p_state text, p_reason text, p_detail text, p_sqlstate text, p_attempts integer,
  p_crashes integer, p_delay_ms bigint, p_parked bigint, p_token bigint,
  p_queue text, p_exchange bytea, p_routing_key bytea, p_redelivered boolean,
  p_properties bytea, p_body bytea, p_body_size bigint, p_by_inbox boolean, p_entity bytea,
  p_rules integer, p_route text, p_not_before timestamptz, p_revision bigint, p_preliminary bytea, p_former bytea[],
  p_group bytea DEFAULT NULL, p_terms bytea DEFAULT NULL, OUT outcome text, OUT id bigint, OUT copies bigint)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  m @schema@.parked;
  p record;
BEGIN
  m.id := p_parked;
  m.token := p_token;
  m.consumer := p_consumer;
  m.key := p_key;
  m.fingerprint := p_fingerprint;
  m.state := p_state;
  m.reason := p_reason;
  m.detail := p_detail;
  m.sqlstate := p_sqlstate;
  m.attempts := p_attempts;
  m.crashes := p_crashes;
  m.queue := p_queue;
  m.exchange := p_exchange;
  m.routing_key := p_routing_key;
  m.redelivered := p_redelivered;
  m.properties := p_properties;
  m.body_size := p_body_size;
  m.entity := p_entity;
  m.rules := p_rules;
  m.route := p_route;
  m.not_before := p_not_before;
  m.revision := p_revision;
  m.group_name := p_group;
  m.terms := @schema@.split_terms(p_terms);
  p := @schema@.park_row(m, p_body, p_delay_ms, 0, p_by_inbox, p_preliminary, p_former);
  outcome := p.outcome;
  id := p.id;
  copies := p.copies;
END $$;

-- Marks a delivery as debounced, for which park_message has just answered p_outcome.  Nothing is superseded yet.
CREATE OR REPLACE FUNCTION @schema@.debounce(p_id bigint, p_outcome text, p_max_wait_ms bigint, p_version bigint)
RETURNS SETOF bytea LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  r @schema@.parked;
BEGIN
  SELECT * INTO r FROM @schema@.parked x WHERE x.id = p_id AND p_outcome = 'parked';
  r.debounce_until := clock_timestamp() + p_max_wait_ms * interval '1 ms';
  r.version := p_version;
  PERFORM @schema@.amend_parked(r);
END $$;

-- Calls finish_row, and returns the ids of the row and its copies.
CREATE OR REPLACE FUNCTION @schema@.finish_parked(p_id bigint, p_token bigint) RETURNS SETOF bigint
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  RETURN QUERY SELECT f.id FROM @schema@.finish_row(p_id, p_token, NULL) f WHERE f.id IS NOT NULL;
END $$;

-- Calls revive.
CREATE OR REPLACE FUNCTION @schema@.make_due(p_id bigint) RETURNS void
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$ SELECT @schema@.revive(p_id, false) $$;

-- Calls open_leases for calls.
CREATE OR REPLACE FUNCTION @schema@.lease_keys(
  p_consumer integer, p_keys bytea[], p_fingerprints bytea[], p_locks bigint[], p_parked bigint[], p_token bigint,
  p_lease_ms bigint)
RETURNS TABLE (outcome text, wait_ms bigint, effect text, result bytea, content_type text, revision bigint, n bigint)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  RETURN QUERY SELECT replace(l.verdict, 'free', 'taken'), l.wait_ms, l.effect, l.result, l.content_type, l.revision, l.n
  FROM @schema@.open_leases($1, $2, $3, $4, $5, $6, $7, NULL, NULL, true, NULL) l;
END $$;

-- Calls open_leases for programs.
CREATE OR REPLACE FUNCTION @schema@.begin_attempts(
  p_consumer integer, p_keys bytea[], p_fingerprints bytea[], p_locks bigint[], p_entity bytea, p_token bigint,
  p_lease_ms bigint, p_backend integer, p_is_retry boolean, p_by_inbox boolean, p_repeats boolean)
RETURNS TABLE (verdict text, is_interrupted boolean, committed_at text, result bytea, content_type text, n bigint)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  RETURN QUERY SELECT l.verdict, l.is_interrupted, l.committed_at, l.result, l.content_type, l.n
  FROM @schema@.open_leases($1, $2, $3, $4, CASE WHEN p_is_retry THEN '{0}'::bigint[] ELSE '{}' END, $6, $7, $8, $5, $10, $11) l;
END $$;

-- Calls complete_leases.
CREATE OR REPLACE FUNCTION @schema@.complete_attempts(p_consumer integer, p_keys bytea[]) RETURNS void
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$ SELECT @schema@.complete_leases($1, $2, '{}') $$;

-- Calls erase_unrelated.
CREATE OR REPLACE FUNCTION @schema@.erase_outbox(p_selection jsonb, p_reason text DEFAULT NULL) RETURNS bigint
LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$ SELECT (@schema@.erase_unrelated($1, $2)).messages $$;

REVOKE ALL ON FUNCTION @schema@.erase_outbox FROM PUBLIC;
