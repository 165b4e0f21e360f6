-- SPDX-License-Identifier: MIT
-- Functions: parked messages and their retries.
--
-- A consumer with the option identity has two settings in these transactions: inboxd.entry is its name, and
-- inboxd.other_entries names those of its configuration that have the same identity.
--
-- `state || ''` keeps the planner from a partial index that seems to be empty; see tests/integration/inbox/backlog.sql.

-- Makes a parked message due now, or delays it if its time has not come.  Unless it was waiting, it gets all its
-- attempts again.
CREATE OR REPLACE FUNCTION @schema@.make_due(p_id bigint) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
BEGIN
  UPDATE @schema@.parked
  SET state = 'waiting', next_at = clock_timestamp(), lane = 'retry',
      attempts = CASE state WHEN 'waiting' THEN attempts ELSE 0 END,
      crashes = CASE state WHEN 'waiting' THEN crashes ELSE 0 END,
      token = nextval('@schema@.parked_token'), changed_at = clock_timestamp()
  WHERE id = p_id;
  UPDATE @schema@.parked
  SET next_at = not_before, lane = CASE WHEN entity IS NULL THEN 'delayed' ELSE 'awaited' END, reason = 'not_before',
      detail = 'its time has not come', sqlstate = ''
  WHERE id = p_id AND not_before > next_at AND NOT is_released;
END $$;

-- What parked.last_outcome keeps of an attempt that has just ended for this reason.  NULL: no attempt was made.
--
-- refused     the handler has rejected it, so a correction may get another idempotency key
-- unanswered  the other side was busy, or gave no answer
-- harmful     it has ended its transaction or the daemon, so a redelivery does not start it again
-- unreadable  the message is not stored
-- failed      anything else
CREATE OR REPLACE FUNCTION @schema@.outcome_of(p_reason text) RETURNS text
LANGUAGE sql IMMUTABLE RETURN CASE
  WHEN p_reason = 'rejected' THEN 'refused'
  WHEN p_reason IN ('held_back', 'unknown') THEN 'unanswered'
  WHEN p_reason IN ('broken', 'daemon_crashed') THEN 'harmful'
  WHEN p_reason = 'undecodable' THEN 'unreadable'
  WHEN p_reason IN ('retry', 'sql_error', 'crashed', 'timed_out', 'interrupted') THEN 'failed' END;

-- The messages that count for parked.max, up to p_most.
CREATE OR REPLACE FUNCTION @schema@.count_parked(p_consumer integer, p_most bigint) RETURNS bigint
LANGUAGE plpgsql STABLE STRICT SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ AS $$
BEGIN
  RETURN (SELECT count(*) FROM (
    SELECT FROM @schema@.parked x
    WHERE x.consumer = p_consumer AND x.state <> 'discarded' AND
      (x.state <> 'waiting' OR x.lane NOT IN ('delayed', 'awaited'))
    ORDER BY x.state LIMIT p_most) p);
END $$;

-- Whether a message has other content than the one that was committed under its key.  If another rule has made that
-- fingerprint, p_former decides: the message's fingerprints by the earlier rules.  A later rule is not among them.
CREATE OR REPLACE FUNCTION @schema@.is_mismatch(
  p_consumer integer, p_key bytea, p_fingerprint bytea, p_former bytea[], p_rules integer) RETURNS boolean
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  i @schema@.inbox;
BEGIN
  SELECT * INTO STRICT i FROM @schema@.inbox x WHERE x.consumer = p_consumer AND x.key = p_key;
  RETURN @schema@.fingerprints_differ(i.fingerprint, p_fingerprint) OR
    NOT @schema@.are_comparable(i.fingerprint, p_fingerprint) AND coalesce(
      (SELECT bool_and(@schema@.fingerprints_differ(i.fingerprint, f)) FROM unnest(p_former) f
       WHERE @schema@.are_comparable(i.fingerprint, f)),
      (SELECT i.at > r.since FROM @schema@.rules r WHERE r.id = p_rules), false);
END $$;

-- Parks a message, or finds that this is not necessary.  The caller commits before it settles the delivery.  The
-- function locks the key first.  Its later statements have younger snapshots, so they see work that was committed
-- after all.
--
-- p_state NULL: only look, because a claim could not decide.
-- p_parked, p_token: the row of a retry; NULL for a delivery.
-- p_body NULL: the body follows in parked_chunk, with the id that is returned.
-- p_by_inbox false: the consumer's `dedup` is another one, so inbox rows decide nothing.
-- p_revision: of a message that has run with a lease; see revise_lease.
-- p_preliminary: the key that the message would have without a route.
-- p_former: see is_mismatch.
--
-- Only a committed inbox row decides between different contents of a key.  A parked row says something about its own
-- message alone: see parked/variants.sql.
--
-- outcome: parked     the row was inserted, or the retry's row changed, with this state
--          mismatch   the same, but the state is mismatch: work for other content of this key is committed
--          unresolved the same, but the state is unresolved: see mark_unresolved
--          duplicate  the work for this key and content is committed; so many parked `copies` are deleted, too
--          present    this message is parked already
--          discarded  the same, and it stays discarded, although this copy is no redelivery
--          revived    the same, and it waits again with all its attempts; or it is a copy that differs, and waits now
--          busy       another transaction has locked the key: offer the message again later
--          dropped    somebody else has changed the retry's row: do nothing
--          again      nothing is known of the key: claim it
--
-- The answers duplicate and present repeat earlier commits, which may not be on the disk or on the standbys
-- yet.  With a message in the WAL, the COMMIT of this transaction waits for both.
CREATE OR REPLACE FUNCTION @schema@.park_message(
  p_consumer integer, p_key bytea, p_fingerprint bytea,
  p_state text, p_reason text, p_detail text, p_sqlstate text, p_attempts integer,
  p_crashes integer, p_delay_ms bigint, p_parked bigint, p_token bigint,
  p_queue text, p_exchange bytea, p_routing_key bytea, p_redelivered boolean,
  p_properties bytea, p_body bytea, p_body_size bigint, p_by_inbox boolean, p_entity bytea,
  p_rules integer, p_route text, p_not_before timestamptz, p_revision bigint, p_preliminary bytea, p_former bytea[],
  p_group bytea DEFAULT NULL, p_terms bytea DEFAULT NULL, OUT outcome text, OUT id bigint, OUT copies bigint)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  v_state     text := p_state;
  v_row       @schema@.parked;
  v_outcome   text := @schema@.outcome_of(p_reason);
  v_lane      text := 'retry';
  v_newer     bigint;
  v_next_at   timestamptz;
  v_place     bigint;
  v_stored    bytea := p_fingerprint;
  c_is_untried CONSTANT boolean := p_reason IN ('not_before', 'group', 'debounce');
BEGIN
  IF NOT pg_try_advisory_xact_lock(@schema@.key_lock(p_consumer, p_key)) THEN
    outcome := 'busy';
    RETURN;
  END IF;
  DELETE FROM @schema@.started x
  WHERE x.consumer = p_consumer AND x.key = coalesce(p_key, '\x06' || sha256(p_body)) AND
    x.fingerprint = p_fingerprint;

  IF p_parked IS NOT NULL THEN
    SELECT * INTO v_row FROM @schema@.parked x
    WHERE x.id = p_parked AND x.state || '' = 'waiting' AND x.token = p_token FOR UPDATE;
    IF NOT FOUND AND p_reason = 'broken' AND NOT EXISTS (SELECT FROM @schema@.parked x WHERE x.id = p_parked) THEN
      p_parked := NULL; -- the handler has committed the transaction that deleted it
    ELSIF NOT FOUND THEN
      outcome := 'dropped';
      RETURN;
    END IF;
  END IF;

  IF p_key IS NOT NULL AND p_by_inbox THEN
    -- The insert decides, as in a claim.  Then the row is deleted again.
    INSERT INTO @schema@.inbox (consumer, key, fingerprint)
    VALUES (p_consumer, p_key, p_fingerprint) ON CONFLICT (consumer, key) DO NOTHING;
    IF FOUND THEN
      DELETE FROM @schema@.inbox x WHERE x.consumer = p_consumer AND x.key = p_key;
    ELSIF p_reason IS DISTINCT FROM 'broken' THEN -- then the handler may have committed the row without the work
      IF NOT @schema@.is_mismatch(p_consumer, p_key, p_fingerprint, p_former, p_rules) THEN
        SELECT count(*) INTO copies FROM @schema@.finish_parked(p_parked, p_token) f WHERE f <> p_parked;
        PERFORM pg_logical_emit_message(true, 'inboxd', '');
        outcome := 'duplicate';
        RETURN;
      END IF;
      v_state := 'mismatch';
    END IF;
  END IF;

  IF p_key IS NOT NULL AND p_parked IS NULL THEN
    v_stored := @schema@.stored_fingerprint(
      p_consumer, p_key, p_fingerprint, p_exchange, p_routing_key, p_properties, p_body, NULL);
    SELECT * INTO v_row FROM @schema@.parked x
    WHERE x.consumer = p_consumer AND x.key = p_key AND x.fingerprint = v_stored;
    IF FOUND THEN
      id := v_row.id;
      -- Any message of a stream may have been read before, but not one that lies behind those that the row has seen.
      IF p_redelivered AND p_properties <> v_row.properties AND @schema@.offset_in_stream(p_properties) >
        coalesce(CASE v_row.queue WHEN p_queue THEN @schema@.offset_in_stream(v_row.properties) END, '') THEN
        p_redelivered := false;
        UPDATE @schema@.parked x SET queue = p_queue, exchange = p_exchange, routing_key = p_routing_key,
          properties = p_properties
        WHERE x.id = (SELECT y.id FROM @schema@.parked y WHERE y.id = v_row.id FOR UPDATE SKIP LOCKED);
      END IF;
      -- The publisher may have sent this copy, so the message gets all its attempts again.  But a redelivered copy
      -- does not revive a message that was discarded, that ended its transaction, or that ended the daemon.  Nor does
      -- its own dead letter undo a discard.  No copy repeats the real commits of a program that has failed.
      IF (p_state IS NULL OR p_reason = 'redelivered' OR c_is_untried) AND v_row.state IN ('failed', 'discarded') AND
        NOT (p_redelivered AND (v_row.state = 'discarded' OR v_row.last_outcome = 'harmful')) AND
        NOT EXISTS (SELECT FROM @schema@.in_progress i WHERE i.consumer = p_consumer AND i.key = p_key AND i.effect = 'failed') AND
        NOT (v_row.state = 'discarded' AND
          EXISTS (SELECT FROM @schema@.read_properties(p_properties) h WHERE h.name = 'inboxd-parked-id')) THEN
        PERFORM @schema@.make_due(max(c.id)) FROM @schema@.copies_of(v_row.id) c
        WHERE v_row.state = 'discarded' AND c.id > v_row.id AND c.changed_at = v_row.changed_at HAVING count(*) > 0;
        v_newer := @schema@.newer_content(v_row.id);
        PERFORM @schema@.make_due(x.id) FROM @schema@.parked x
        WHERE x.id = v_newer AND x.state || '' = 'failed' AND NOT (p_redelivered AND x.last_outcome = 'harmful');
        UPDATE @schema@.parked x SET not_before = p_not_before
        WHERE x.id = v_row.id AND x.not_before IS NULL AND p_not_before IS NOT NULL;
        PERFORM @schema@.make_due(v_row.id);
        outcome := CASE p_reason WHEN 'not_before' THEN 'parked' ELSE 'revived' END;
      ELSE
        PERFORM pg_logical_emit_message(true, 'inboxd', '');
        outcome := CASE WHEN v_row.state = 'discarded' AND NOT p_redelivered AND p_rules <> 0
          THEN 'discarded' ELSE 'present' END;
      END IF;
      RETURN;
    END IF;
  END IF;

  IF v_state IS NULL AND v_stored <> p_fingerprint THEN
    v_state := 'waiting';
    p_reason := 'sent_again';
    p_detail := 'it differs from a parked message with the same key and fingerprint';
    p_delay_ms := 0;
  ELSIF v_state IS NULL THEN
    outcome := 'again';
    RETURN;
  END IF;

  -- All contents of a key share one place in the order, so a correction runs where its original failed.  Without the
  -- inbox, other content may be the next message of the key, which must not pass one that only waits.
  IF p_entity IS NOT NULL THEN
    SELECT min(x.place) INTO v_place FROM unnest(ARRAY[p_key, p_preliminary]) k (key), LATERAL (
      SELECT p.entity, p.state, p.fingerprint, p.place FROM @schema@.parked p
      WHERE p.consumer = p_consumer AND p.key = k.key OFFSET 0) x
    WHERE x.entity = p_entity AND x.state <> 'discarded' AND
      (p_by_inbox OR x.state <> 'waiting' OR @schema@.plain_fingerprint(x.fingerprint) = p_fingerprint);
  END IF;
  v_place := coalesce(v_row.place, v_place, nextval('@schema@.parked_token'));

  IF v_state = 'mismatch' THEN
    p_reason := 'mismatch';
    p_detail := 'the key is known with other content';
    p_sqlstate := '';
  ELSIF p_reason IN ('group', 'debounce') OR p_reason = 'held_back' AND p_group IS NOT NULL THEN
    v_lane := CASE WHEN p_parked IS NOT NULL AND p_entity IS NOT NULL THEN 'awaited' ELSE 'delayed' END;
    v_next_at := clock_timestamp() + p_delay_ms * interval '1 millisecond';
  ELSIF p_reason = 'not_before' OR v_state = 'waiting' AND p_parked IS NULL AND p_not_before > clock_timestamp() THEN
    v_lane := 'delayed';
    v_next_at := p_not_before;
  ELSIF p_reason = 'behind' AND @schema@.will_be_woken(p_consumer, p_entity, v_place) THEN
    v_next_at := NULL;
  ELSIF v_state = 'waiting' THEN
    v_next_at := clock_timestamp() + p_delay_ms * interval '1 millisecond';
  END IF;

  IF p_parked IS NULL THEN
    INSERT INTO @schema@.parked (consumer, state, reason, detail, sqlstate, attempts, crashes,
      next_at, key, fingerprint, queue, exchange, routing_key, redelivered, properties, body,
      body_size, entity, place, entry, revision, route, rules, not_before, lane, last_outcome, group_name, terms)
    VALUES (p_consumer, v_state, p_reason, p_detail, p_sqlstate, p_attempts, p_crashes, v_next_at,
      p_key, v_stored, p_queue, p_exchange, p_routing_key, p_redelivered, p_properties,
      p_body, p_body_size, p_entity, v_place, nullif(current_setting('inboxd.entry', true), ''),
      p_revision, p_route, p_rules, p_not_before, v_lane, coalesce(v_outcome, 'none'), p_group, @schema@.split_terms(p_terms))
    RETURNING parked.id, parked.state INTO id, v_state;
  ELSE
    UPDATE @schema@.parked x
    SET state = v_state, reason = p_reason, detail = p_detail, sqlstate = p_sqlstate,
        attempts = p_attempts, crashes = p_crashes, losses = 0, next_at = v_next_at, entity = p_entity,
        route = p_route, rules = p_rules, last_outcome = coalesce(v_outcome, x.last_outcome),
        -- The backlog of a replay must not reach parked.max, which would pause deliveries.
        lane = CASE WHEN p_reason = 'behind' AND x.replay IS NOT NULL THEN 'awaited' ELSE v_lane END,
        group_name = p_group, revision = coalesce(x.revision, p_revision),
        token = nextval('@schema@.parked_token'), changed_at = clock_timestamp()
    WHERE x.id = p_parked
    RETURNING x.id, x.state INTO id, v_state;
  END IF;
  outcome := CASE WHEN v_state IN ('mismatch', 'unresolved') THEN v_state
    WHEN p_state IS NULL THEN 'revived' ELSE 'parked' END;
END $$;

-- Parks deliveries with different keys that wait for their first attempt, in one statement, which costs much less than
-- park_message.  It leaves to that function each message whose key is locked or known, and with p_in_order all that follow
-- such a message.  An empty value stands for NULL, and times are in ms.  p_max_waits is 0 unless a message is debounced.
--
-- Returns the position of each parked message, and a further row for each key that it has superseded.
CREATE OR REPLACE FUNCTION @schema@.park_untried(
  p_consumer integer, p_rules integer, p_queue text, p_has_groups boolean, p_in_order boolean,
  p_keys bytea[], p_preliminaries bytea[], p_fingerprints bytea[], p_reasons bytea[], p_details bytea[], p_exchanges bytea[],
  p_routing_keys bytea[], p_properties bytea[], p_bodies bytea[], p_entities bytea[], p_routes bytea[], p_groups bytea[],
  p_terms bytea[], p_locks bigint[], p_delays bigint[], p_not_befores bigint[], p_max_waits bigint[], p_versions bigint[])
RETURNS TABLE (n bigint, superseded bytea)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @NO_BITMAP@ @PLAN_ONCE@ AS $$
DECLARE
  v_are_new boolean[] := ARRAY(SELECT pg_try_advisory_xact_lock(l) FROM unnest(p_locks) l);
BEGIN
  v_are_new := ARRAY(
    SELECT t.is_locked AND t.key <> '' AND
      (SELECT true FROM @schema@.inbox i WHERE i.consumer = p_consumer AND i.key = t.key) IS NULL AND
      (SELECT true FROM @schema@.parked p WHERE p.consumer = p_consumer AND p.key = t.key LIMIT 1) IS NULL AND
      (t.other = '' OR (SELECT true FROM @schema@.parked p WHERE p.consumer = p_consumer AND p.key = t.other LIMIT 1) IS NULL)
    FROM unnest(p_keys, p_preliminaries, v_are_new) t (key, other, is_locked));
  IF p_in_order AND false = ANY (v_are_new) THEN
    v_are_new := v_are_new[:array_position(v_are_new, false)];
  END IF;
  INSERT INTO @schema@.parked (consumer, state, reason, detail, next_at, key, fingerprint, queue, exchange, routing_key,
    redelivered, properties, body, body_size, entity, entry, route, rules, not_before, lane, group_name, debounce_until, version,
    terms)
  SELECT p_consumer, 'waiting', convert_from(t.reason, 'UTF8'), convert_from(t.detail, 'UTF8'),
    CASE t.reason WHEN 'not_before' THEN x.not_before ELSE clock_timestamp() + t.delay * interval '1 ms' END,
    t.key, t.fingerprint, p_queue, t.exchange, t.routing_key, false, t.properties, t.body, length(t.body), nullif(t.entity, ''),
    nullif(current_setting('inboxd.entry', true), ''), convert_from(nullif(t.route, ''), 'UTF8'), p_rules, x.not_before, 'delayed',
    CASE WHEN p_has_groups THEN t.name END, clock_timestamp() + nullif(t.max_wait, 0) * interval '1 ms',
    CASE WHEN t.max_wait <> 0 THEN t.version END, @schema@.split_terms(nullif(t.terms, ''))
  FROM unnest(v_are_new, p_keys, p_fingerprints, p_reasons, p_details, p_exchanges, p_routing_keys, p_properties, p_bodies,
      p_entities, p_routes, p_groups, p_terms, p_delays, p_not_befores, p_max_waits, p_versions)
    t (is_new, key, fingerprint, reason, detail, exchange, routing_key, properties, body,
      entity, route, name, terms, delay, not_before, max_wait, version),
    LATERAL (SELECT 'epoch'::timestamptz + nullif(t.not_before, 0) * interval '1 ms' AS not_before) x
  WHERE t.is_new;
  RETURN QUERY SELECT unnest(array_positions(v_are_new, true))::bigint, NULL::bytea;
  RETURN QUERY SELECT d.last, coalesce(s.key, '') FROM (
      SELECT max(t.o) AS last, t.entity, t.route
      FROM unnest(v_are_new, p_entities, p_routes, p_max_waits) WITH ORDINALITY t (is_new, entity, route, max_wait, o)
      WHERE t.is_new AND t.max_wait <> 0 GROUP BY 2, 3) d,
    @schema@.supersede(p_rules, d.entity, convert_from(nullif(d.route, ''), 'UTF8')) s;
END $$;

-- Gives back an attempt that an outage ended.  The message is due again after a delay.  p_lost: the session was lost
-- while the handler ran.  That may be the message's fault, so it is counted in losses.
CREATE OR REPLACE FUNCTION @schema@.give_back(
  p_parked bigint, p_token bigint, p_delay_ms bigint, p_lost boolean) RETURNS void
LANGUAGE sql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
  UPDATE @schema@.parked
  SET attempts = greatest(attempts - 1, 0), losses = losses + p_lost::integer,
      next_at = clock_timestamp() + p_delay_ms * interval '1 millisecond',
      token = nextval('@schema@.parked_token'), changed_at = clock_timestamp()
  WHERE id = p_parked AND state || '' = 'waiting' AND token = p_token
$$;

-- Counts a crash of the worker that ran a retry.  After too many the message has failed.
--
-- outcome: parked    it is counted
--          failed    it is counted, and it was the last attempt; or unresolved, see mark_unresolved
--          busy      the session of that worker still locks the key or the row: ask again
--          dropped   somebody else has changed the row
CREATE OR REPLACE FUNCTION @schema@.count_crash(
  p_parked bigint, p_token bigint, p_reason text, p_detail text, p_attempts_max integer,
  p_crashes_max integer, p_delay_ms bigint) RETURNS text
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  r        @schema@.parked;
  v_failed boolean;
BEGIN
  SELECT * INTO r FROM @schema@.parked x WHERE x.id = p_parked AND x.state || '' = 'waiting' AND x.token = p_token;
  IF NOT FOUND THEN
    RETURN 'dropped';
  ELSIF NOT pg_try_advisory_xact_lock(@schema@.key_lock(r.consumer, r.key)) THEN
    RETURN 'busy';
  END IF;
  -- Without a key only the row is locked: by that session, or by an operator.
  SELECT * INTO r FROM @schema@.parked x WHERE x.id = p_parked AND x.token = p_token FOR UPDATE SKIP LOCKED;
  IF NOT FOUND THEN
    RETURN 'busy';
  END IF;
  -- Now the message is blamed for the sessions that were lost before, too.
  r.crashes := r.crashes + r.losses + 1;
  v_failed := r.crashes >= p_crashes_max OR r.attempts >= p_attempts_max;
  UPDATE @schema@.parked x
  SET state = CASE WHEN v_failed THEN 'failed' ELSE 'waiting' END,
      next_at = CASE WHEN NOT v_failed
        THEN clock_timestamp() + p_delay_ms * interval '1 millisecond' END,
      crashes = r.crashes, losses = 0, reason = p_reason, detail = p_detail, sqlstate = '',
      lane = 'retry', last_outcome = 'failed', token = nextval('@schema@.parked_token'), changed_at = clock_timestamp()
  WHERE x.id = p_parked
  RETURNING x.state INTO r.state;
  RETURN CASE WHEN v_failed THEN r.state ELSE 'parked' END;
END $$;

-- Keeps an attempt with its message, behind park_message or count_crash and in their transaction.  p_outcome is their
-- answer.  If they have changed the row, it has the reason.  The texts may be NULL.
CREATE OR REPLACE FUNCTION @schema@.note_attempt(
  p_parked bigint, p_outcome text, p_host text, p_output text, p_statement text, p_error text,
  p_backtrace text DEFAULT NULL, p_build text DEFAULT NULL, p_version text DEFAULT NULL) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  c_attempts_kept CONSTANT integer := 5;
BEGIN
  IF p_outcome IN ('parked', 'failed', 'mismatch', 'unresolved') THEN
    UPDATE @schema@.parked x
    SET last_attempts = jsonb_build_array(jsonb_build_object(
        'attempt', x.attempts, 'at', to_char(x.changed_at AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"'),
        'host', p_host, 'reason', x.reason, 'detail', x.detail,
        'output', p_output, 'statement', p_statement, 'error', p_error,
        'backtrace', p_backtrace, 'build', p_build, 'version', p_version)) ||
      (coalesce(x.last_attempts, '[]') - (c_attempts_kept - 1))
    WHERE x.id = p_parked;
  END IF;
END $$;

-- The whole body of a parked message.  Volatile, because it must see rows that take_messages has just changed in the
-- same statement.
CREATE OR REPLACE FUNCTION @schema@.parked_body(p_parked bigint) RETURNS bytea
LANGUAGE sql VOLATILE SET search_path = pg_catalog, pg_temp AS $$
  SELECT coalesce(x.body,
    (SELECT string_agg(c.data, ''::bytea ORDER BY c.seq)
     FROM @schema@.parked_chunk c WHERE c.parked = x.id), ''::bytea)
  FROM @schema@.parked x WHERE x.id = p_parked
$$;

-- The detail of a parked message without what differs from message to message, to group by: the rows and values that
-- PostgreSQL quotes, UUIDs and numbers.  HTTP statuses and error codes stay.  Publishers can choose a part of the text, so
-- the patterns have no look-behind, which is slow.
CREATE OR REPLACE FUNCTION @schema@.error_pattern(p_detail text) RETURNS text
LANGUAGE plpgsql IMMUTABLE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  v_text text := left(p_detail, 300);
BEGIN
  v_text := regexp_replace(v_text, '(Failing row contains |\)=)\(.*', '\1(...)');
  v_text := regexp_replace(v_text, '(: |value )"[^"]*"?', '\1"..."');
  v_text := regexp_replace(v_text, '[0-9a-fA-F]{8}(?:-[0-9a-fA-F]{4}){4}[0-9a-fA-F]{8}|0x[0-9a-fA-F]+', 'N', 'g');
  v_text := regexp_replace(v_text, '^(work was committed), first at [^;]*', '\1');
  -- Every match gets an N, and codes lose it again.
  v_text := regexp_replace(v_text, '((?:status|code|HTTP|SQLSTATE) [0-9][0-9A-Z]*)|[0-9]+', '\1N', 'g');
  RETURN regexp_replace(v_text, '((?:status|code|HTTP|SQLSTATE) [0-9][0-9A-Z]*)N', '\1', 'g');
END $$;
