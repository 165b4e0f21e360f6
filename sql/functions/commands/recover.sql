-- SPDX-License-Identifier: MIT
-- These functions serve `inboxctl recover`, which parks the messages of a journal that the database lacks.  Daemons then run
-- them like retries.  The keys make that safe to repeat, so a recovery has no state of its own.

-- Returns what the command must know before it reads a journal.  Times are in seconds since 1970.  `waiting` counts the
-- parked messages that have had no attempt yet.  It is 0 if all of them are behind a message that has failed.
CREATE OR REPLACE FUNCTION @schema@.recovery_facts(p_name text, OUT key_form smallint, OUT key_rule text,
  OUT fingerprint_rule text, OUT gap_s bigint, OUT found_s bigint, OUT kept_s bigint, OUT rekeyed_s bigint, OUT waiting bigint,
  OUT is_ready boolean)
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
BEGIN
  SELECT c.key_form, c.key_rule, c.fingerprint_rule, floor(extract(epoch FROM g.since)), ceil(extract(epoch FROM g.found_at)),
    ceil(extract(epoch FROM now())) - nullif(c.keep_s, 0), ceil(extract(epoch FROM greatest(c.rekeyed_at,
      CASE WHEN @schema@.former_name(c.vhost, c.queue, c.id) IS NOT NULL THEN c.registered_at END))), (
      SELECT CASE WHEN bool_or(p.next_at IS NOT NULL) THEN count(*) ELSE 0 END FROM @schema@.parked p
      WHERE p.consumer = c.id AND p.state = 'waiting' AND p.lane IN ('urgent', 'retry') AND
        (p.attempts = 0 OR p.attempts = 1 AND p.token = p.run_token)),
    @schema@.kinship() = 'same' AND @schema@.why_read_only() IS NULL AND NOT EXISTS (SELECT FROM @schema@.original_queue)
  INTO key_form, key_rule, fingerprint_rule, gap_s, found_s, kept_s, rekeyed_s, waiting, is_ready
  FROM (SELECT min(x.since) AS since, max(x.found_at) AS found_at FROM @schema@.gap x WHERE x.resolved_at IS NULL) g
  LEFT JOIN @schema@.consumer c ON c.name = p_name;
END $$;

-- Returns the position and the verdict of each message that the database lacks.  An empty key stands for none.  p_ats has
-- the times of the journal, in microseconds since 1970.
--
-- run         it runs again
-- unresolved  its call or its program may have had an effect
-- failed      an operator must decide: it has no key, was a duplicate of a key that may have expired, or was kept from running by
--             an action that is lost
--
-- A parked message with the same key stands for this one if it has the same content, or is newer.
CREATE OR REPLACE FUNCTION @schema@.find_lacking(p_name text, p_keys bytea[], p_fingerprints bytea[], p_routes bytea[],
  p_properties bytea[], p_sizes bigint[], p_ats bigint[], p_are_duplicates bigint[], p_exchanges bytea[], p_routing_keys bytea[],
  p_bodies bytea[])
RETURNS TABLE (n bigint, verdict text)
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  c_consumer  CONSTANT integer := (SELECT c.id FROM @schema@.consumer c WHERE c.name = p_name);
  c_gaps      CONSTANT integer[] := ARRAY(SELECT g.id FROM @schema@.gap g WHERE g.resolved_at IS NULL);
  c_knows_all CONSTANT boolean := (
    SELECT bool_and(g.is_settled AND g.has_all_calls) FROM @schema@.gap g WHERE g.id = ANY (c_gaps));
BEGIN
  RETURN QUERY WITH lacking AS MATERIALIZED (
    SELECT t.o, t.key, t.route, t.is_duplicate, 'epoch'::timestamptz + t.at_us * interval '1 us' AS at
    FROM unnest(p_keys, p_fingerprints, p_routes, p_properties, p_sizes, p_ats, p_are_duplicates, p_exchanges, p_routing_keys,
        p_bodies)
      WITH ORDINALITY t (key, fingerprint, route, properties, size, at_us, is_duplicate, exchange, routing_key, body, o)
    WHERE CASE WHEN t.key = '' THEN NOT EXISTS (
        SELECT FROM @schema@.parked p
        WHERE p.consumer = c_consumer AND p.rules >= 0 AND p.key IS NULL AND
          p.properties = t.properties AND p.body_size = t.size AND
          p.parked_at - ('epoch'::timestamptz + t.at_us * interval '1 us') BETWEEN '-1 second' AND '0')
      ELSE (SELECT @schema@.fingerprints_differ(i.fingerprint, t.fingerprint) FROM @schema@.inbox i
          WHERE i.consumer = c_consumer AND i.key = t.key) IS NOT FALSE AND (
        SELECT true FROM @schema@.parked p
        WHERE p.consumer = c_consumer AND p.key = t.key AND NOT @schema@.fingerprints_differ(p.fingerprint, t.fingerprint) AND (
          p.parked_at > 'epoch'::timestamptz + t.at_us * interval '1 us' OR
          @schema@.message_digest(p.exchange, p.routing_key, p.properties, @schema@.parked_body(p.id)) =
            @schema@.message_digest(t.exchange, t.routing_key, t.properties, t.body))
        LIMIT 1) IS NULL END),
  forgotten AS MATERIALIZED (
    SELECT a.key, a.at FROM @schema@.action a
    WHERE a.action = 'forget' AND a.consumer = c_consumer AND a.at > (SELECT min(l.at) FROM lacking l)),
  prevented AS MATERIALIZED (
    SELECT a.key FROM @schema@.action a
    WHERE a.action = 'lost' AND a.consumer = c_consumer AND a.key IS NOT NULL AND a.at > (SELECT min(l.at) FROM lacking l) AND
      @schema@.is_preventive(split_part(a.detail, ' ', 1)))
  SELECT l.o, CASE
    WHEN l.key = '' OR l.key IN (SELECT x.key FROM prevented x) OR l.is_duplicate = 1 AND (
      SELECT true FROM @schema@.gap_key k WHERE k.gap = ANY (c_gaps) AND k.consumer = p_name AND k.key = l.key LIMIT 1) IS NULL
      THEN 'failed'
    WHEN @schema@.outside_of(c_consumer, convert_from(l.route, 'UTF8')) IN ('call', 'program') AND (c_knows_all IS NOT TRUE OR (
      SELECT i.effect = 'unknown' FROM @schema@.in_progress i WHERE i.consumer = c_consumer AND i.key = l.key))
      THEN 'unresolved'
    ELSE 'run' END
  FROM lacking l WHERE NOT EXISTS (SELECT FROM forgotten f WHERE f.key = l.key AND f.at > l.at) ORDER BY l.o;
END $$;

-- Parks messages with the verdicts of find_lacking, in their order, and ahead of those that were parked after the gap.
-- They have no rules, so a daemon reads them before they run.  A message that no daemon could run has a p_reasons.
--
-- Returns how many of the first messages are dealt with.  That is fewer than all if a worker has locked a key.
CREATE OR REPLACE FUNCTION @schema@.recover_messages(p_name text, p_entry text, p_queue text, p_keys bytea[],
  p_fingerprints bytea[], p_routes bytea[], p_properties bytea[], p_sizes bigint[], p_ats bigint[], p_verdicts bytea[],
  p_reasons bytea[], p_details bytea[], p_entities bytea[], p_exchanges bytea[], p_routing_keys bytea[], p_bodies bytea[])
RETURNS integer LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  c_consumer CONSTANT integer := (SELECT c.id FROM @schema@.consumer c WHERE c.name = p_name);
  c_piece    CONSTANT integer := 1048576;
  g          @schema@.gap;
  m          record;
  r          @schema@.parked;
  v_parked   record;
  v_done     integer := 0;
BEGIN
  SELECT * INTO g FROM @schema@.gap x WHERE x.resolved_at IS NULL ORDER BY x.id LIMIT 1 FOR NO KEY UPDATE;
  PERFORM set_config('inboxd.entry', coalesce(nullif(p_entry, p_name), ''), true);
  FOR m IN
    SELECT nullif(t.key, '') AS key, t.fingerprint, nullif(convert_from(t.route, 'UTF8'), '') AS route, t.properties, t.size,
      'epoch'::timestamptz + t.at_us * interval '1 us' AS at, t.verdict, nullif(convert_from(t.reason, 'UTF8'), '') AS reason,
      convert_from(t.detail, 'UTF8') AS detail, nullif(t.entity, '') AS entity, t.exchange, t.routing_key, t.body
    FROM unnest(p_keys, p_fingerprints, p_routes, p_properties, p_sizes, p_ats, p_verdicts, p_reasons, p_details, p_entities,
        p_exchanges, p_routing_keys, p_bodies)
      t (key, fingerprint, route, properties, size, at_us, verdict, reason, detail, entity, exchange, routing_key, body)
  LOOP
    r := NULL;
    SELECT c_consumer, 0, p_queue, m.exchange, m.routing_key, false, m.properties, m.size, m.key, m.fingerprint, m.route,
      m.entity, CASE m.verdict WHEN 'failed' THEN 'failed' ELSE 'waiting' END,
      CASE WHEN m.key IS NULL AND m.reason IS NOT NULL THEN m.reason ELSE 'recovered' END, CASE
        WHEN m.verdict <> 'failed' THEN 'the database had lost it'
        WHEN m.key IS NOT NULL THEN 'it was a duplicate of a key that is not known any more, or an operator had stopped it: '
          'see inboxctl actions, and retry it if its work is missing'
        WHEN m.reason IS NULL THEN 'it has no key, so nobody knows whether its work is lost: retry it if it is'
        ELSE m.detail END
    INTO r.consumer, r.rules, r.queue, r.exchange, r.routing_key, r.redelivered, r.properties, r.body_size, r.key, r.fingerprint,
      r.route, r.entity, r.state, r.reason, r.detail;
    v_parked := @schema@.park_row(r, CASE WHEN m.reason IS DISTINCT FROM 'too_large' OR m.key IS NOT NULL THEN m.body END,
      0, 0, true, NULL, NULL);
    EXIT WHEN v_parked.outcome = 'busy';
    v_done := v_done + 1;
    CONTINUE WHEN v_parked.outcome NOT IN ('parked', 'unresolved');
    SELECT * INTO r FROM @schema@.parked p WHERE p.id = v_parked.id;
    r.place := CASE WHEN r.place > g.first_place + g.places THEN g.first_place + g.places + v_done ELSE r.place END;
    r.parked_at := m.at;
    PERFORM @schema@.amend_parked(r);
    INSERT INTO @schema@.parked_chunk (parked, seq, data)
    SELECT v_parked.id, i, substr(m.body, i * c_piece + 1, c_piece) FROM generate_series(0, (length(m.body) - 1) / c_piece) i
    WHERE m.reason = 'too_large' AND m.key IS NULL;
    PERFORM @schema@.doubt_parked(v_parked.id)
    WHERE m.verdict = 'unresolved' OR m.verdict = 'run' AND (g.is_settled AND g.has_all_calls) IS NOT TRUE;
    PERFORM @schema@.wait_behind(p) FROM @schema@.parked p
    WHERE m.entity IS NOT NULL AND m.reason IS NULL AND p.id = v_parked.id AND p.state || '' = 'waiting';
  END LOOP;
  UPDATE @schema@.gap x SET places = x.places + v_done WHERE x.id = g.id;
  PERFORM @schema@.record_action('recover', c_consumer, p_detail => v_done || ' messages') WHERE v_done > 0;
  RETURN v_done;
END $$;

REVOKE ALL ON FUNCTION @schema@.recovery_facts, @schema@.find_lacking, @schema@.recover_messages FROM PUBLIC;
