-- SPDX-License-Identifier: MIT
-- These functions decide whether and how a message is parked: before its first attempt, or after one that has not committed.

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
      (x.state <> 'waiting' OR x.lane IN ('urgent', 'retry'))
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

-- Answers for the delivery m, whose content is parked as r.  The publisher may have sent this copy, so a message that has failed
-- or was discarded gets all its attempts again.  But a redelivered copy does not revive one that was discarded, that ended its
-- transaction, or that ended the daemon.  Nor does its own dead letter undo a discard, and no copy repeats real commits.
CREATE OR REPLACE FUNCTION @schema@.meet_copy(m @schema@.parked, r @schema@.parked) RETURNS text
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
BEGIN
  -- Any message of a stream may have been read before, but not one that lies behind those that the row has seen.
  IF m.redelivered AND m.properties <> r.properties AND @schema@.offset_in_stream(m.properties) >
    coalesce(CASE r.queue WHEN m.queue THEN @schema@.offset_in_stream(r.properties) END, '') THEN
    SELECT false, m.queue, m.exchange, m.routing_key, m.properties
    INTO m.redelivered, r.queue, r.exchange, r.routing_key, r.properties;
    PERFORM @schema@.amend_parked(r) WHERE EXISTS (
      SELECT FROM @schema@.parked x WHERE x.id = r.id AND x.token = r.token FOR UPDATE SKIP LOCKED);
  END IF;
  IF (m.state IS NULL OR m.reason IN ('redelivered', 'not_before', 'group', 'debounce')) AND
    r.state IN ('failed', 'discarded') AND
    NOT (m.redelivered AND (r.state = 'discarded' OR r.last_outcome = 'harmful')) AND
    NOT EXISTS (SELECT FROM @schema@.in_progress i WHERE i.consumer = r.consumer AND i.key = r.key AND i.effect = 'failed') AND
    NOT (r.state = 'discarded' AND EXISTS (
      SELECT FROM @schema@.read_properties(m.properties) h WHERE h.name = 'inboxd-parked-id'))
  THEN
    PERFORM @schema@.revive(x.id, false) FROM @schema@.parked x
    WHERE x.id = (SELECT @schema@.newer_content(r.id)) AND x.state || '' = 'failed' AND
      NOT (m.redelivered AND x.last_outcome = 'harmful');
    IF r.not_before IS NULL AND m.not_before IS NOT NULL THEN
      r.not_before := m.not_before;
      PERFORM @schema@.amend_parked(r);
    END IF;
    PERFORM @schema@.revive(r.id, false);
    RETURN CASE m.reason WHEN 'not_before' THEN 'parked' ELSE 'revived' END;
  END IF;
  PERFORM pg_logical_emit_message(true, 'inboxd', '');
  RETURN CASE WHEN r.state = 'discarded' AND m.rules <> 0 THEN 'discarded' ELSE 'present' END;
END $$;

-- Parks the message m, or finds that this is not necessary.  The caller commits before it settles the delivery.  The
-- function locks the key first.  Its later statements have younger snapshots, so they see work that was committed
-- after all.
--
-- m.state NULL: only look, because a claim could not decide.
-- m.id, m.token: the row of a retry; NULL for a delivery.
-- m.admission NULL: it follows from m.reason.
-- m.asked_until not NULL: the handler has asked for p_delay_ms.
-- p_body NULL: the body follows in parked_chunk, with the id that is returned.
-- p_max_wait_ms: 0 unless the message is debounced.
-- p_by_inbox false: the consumer's `dedup` is another one, so inbox rows decide nothing.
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
--          discarded  the same, and it stays discarded
--          revived    the same, and it waits again with all its attempts; or it is a copy that differs, and waits now
--          busy       another transaction has locked the key: offer the message again later
--          dropped    somebody else has changed the retry's row: do nothing
--          again      nothing is known of the key: claim it
--
-- The answers duplicate and present repeat earlier commits, which may not be on the disk or on the standbys
-- yet.  With a message in the WAL, the COMMIT of this transaction waits for both.
CREATE OR REPLACE FUNCTION @schema@.park_row(
  m @schema@.parked, p_body bytea, p_delay_ms bigint, p_max_wait_ms bigint, p_by_inbox boolean, p_preliminary bytea,
  p_former bytea[], OUT outcome text, OUT id bigint, OUT copies bigint)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
DECLARE
  c_plain   CONSTANT bytea := m.fingerprint;
  c_looks   CONSTANT boolean := m.state IS NULL;
  r         @schema@.parked;
  v_state   text := m.state;
  v_outcome text := @schema@.outcome_of(m.reason);
BEGIN
  -- A worker that commits the key of a replaced message has locked its row, and not its key.
  IF NOT pg_try_advisory_xact_lock(@schema@.key_lock(m.consumer, m.key)) OR (
    SELECT x.replaced_by IS NOT NULL AND
      (SELECT true FROM @schema@.parked l WHERE l.ctid = x.ctid FOR KEY SHARE SKIP LOCKED) IS NULL
    FROM @schema@.parked x WHERE x.consumer = m.consumer AND x.key = m.key LIMIT 1) THEN
    outcome := 'busy';
    RETURN;
  END IF;
  m.admission := @schema@.admission_of(m.admission, m.reason, m.key IS NOT NULL OR m.attempts > 0);
  DELETE FROM @schema@.started x
  WHERE x.consumer = m.consumer AND x.key = coalesce(m.key, '\x06' || sha256(p_body)) AND x.fingerprint = c_plain;

  IF m.id IS NOT NULL THEN
    SELECT * INTO r FROM @schema@.parked x WHERE x.id = m.id AND x.state || '' = 'waiting' AND x.token = m.token FOR UPDATE;
    IF NOT FOUND AND (m.reason IS DISTINCT FROM 'broken' OR EXISTS (SELECT FROM @schema@.parked x WHERE x.id = m.id)) THEN
      outcome := 'dropped'; -- But a broken handler may have committed the transaction that deleted the row.
      RETURN;
    END IF;
  END IF;

  IF m.key IS NOT NULL AND p_by_inbox THEN
    -- The insert decides, as in a claim.  Then the row is deleted again.
    IF (@schema@.insert_key(m.consumer, m.key, c_plain)).is_new THEN
      PERFORM @schema@.delete_key(m.consumer, m.key);
    ELSIF m.reason IS DISTINCT FROM 'broken' THEN -- then the handler may have committed the row without the work
      IF NOT @schema@.is_mismatch(m.consumer, m.key, c_plain, p_former, m.rules) THEN
        SELECT 'duplicate', count(*) INTO outcome, copies FROM @schema@.finish_row(r.id, m.token, NULL) f WHERE f.id <> r.id;
        PERFORM pg_logical_emit_message(true, 'inboxd', '');
        RETURN;
      END IF;
      v_state := 'mismatch';
    END IF;
  END IF;

  IF m.key IS NOT NULL AND r.id IS NULL THEN
    -- Without the inbox, each delivery runs.  Waiting for a turn must not change that, nor may "on, off, on" end as "off".
    m.stands_alone := NOT p_by_inbox AND EXISTS (
      SELECT FROM @schema@.parked x WHERE x.consumer = m.consumer AND x.key = m.key AND x.state || '' = 'waiting' AND
        (m.reason = 'group' OR c_looks AND NOT m.redelivered AND x.next_at IS NULL AND x.entity = m.entity AND
          x.id < @schema@.newest_of_key(m.consumer, m.key)) AND
        x.last_outcome = 'none' AND x.not_before IS NULL AND @schema@.plain_fingerprint(x.fingerprint) = c_plain);
    m.fingerprint := CASE WHEN m.stands_alone THEN @schema@.unique_fingerprint(c_plain) ELSE
      @schema@.stored_fingerprint(m.consumer, m.key, c_plain, m.exchange, m.routing_key, m.properties, p_body, NULL) END;
    SELECT * INTO r FROM @schema@.parked x WHERE x.consumer = m.consumer AND x.key = m.key AND x.fingerprint = m.fingerprint;
    IF FOUND THEN
      SELECT @schema@.meet_copy(m, r), r.id INTO outcome, id;
      RETURN;
    END IF;
  END IF;

  IF v_state IS NULL AND m.fingerprint = c_plain THEN
    outcome := 'again';
    RETURN;
  ELSIF v_state IS NULL THEN
    SELECT 'waiting', 'sent_again', 'it differs from a parked message with the same key and fingerprint', 0
    INTO v_state, m.reason, m.detail, p_delay_ms;
  END IF;

  -- All variants of a key share one place in the order, so a correction runs where its original failed.  Without the
  -- inbox, other content may be the next message of the key, which must not pass one that only waits.
  IF m.entity IS NOT NULL AND m.stands_alone IS NOT TRUE THEN
    SELECT min(x.place) INTO m.place FROM unnest(ARRAY[m.key, p_preliminary]) k (key), LATERAL (
      SELECT p.entity, p.state, p.fingerprint, p.place FROM @schema@.parked p
      WHERE p.consumer = m.consumer AND p.key = k.key OFFSET 0) x
    WHERE x.entity = m.entity AND x.state <> 'discarded' AND
      (p_by_inbox OR x.state <> 'waiting' OR @schema@.plain_fingerprint(x.fingerprint) = c_plain);
    m.own_place := CASE WHEN m.place IS NOT NULL THEN nextval('@schema@.parked_token') END;
  END IF;
  m.place := coalesce(r.place, m.place, nextval('@schema@.parked_token'));

  m.lane := CASE WHEN m.reason = 'behind' AND r.replay IS NOT NULL THEN 'replay' ELSE 'retry' END;
  m.next_at := clock_timestamp() + p_delay_ms * interval '1 ms';
  IF v_state = 'mismatch' THEN
    SELECT 'mismatch', 'the key is known with other content', '' INTO m.reason, m.detail, m.sqlstate;
  ELSIF m.reason IN ('group', 'debounce') OR m.reason = 'held_back' AND m.group_name IS NOT NULL THEN
    m.lane := CASE WHEN r.id IS NOT NULL AND m.entity IS NOT NULL THEN 'awaited' ELSE 'delayed' END;
  ELSIF m.reason = 'not_before' OR v_state = 'waiting' AND r.id IS NULL AND m.not_before > clock_timestamp() THEN
    SELECT 'delayed', m.not_before INTO m.lane, m.next_at;
  ELSIF m.reason = 'behind' AND @schema@.will_be_woken(m.consumer, m.entity, m.place) THEN
    m.next_at := NULL;
  END IF;

  IF r.id IS NULL THEN
    PERFORM @schema@.unfold(x) FROM @schema@.parked x
    WHERE m.entity IS NOT NULL AND x.consumer = m.consumer AND x.key = m.key AND (x.replaces > 0 OR x.replaced_by + 0 > 0) AND
      ((x.entity, x.route) IS DISTINCT FROM (m.entity, m.route) OR @schema@.compare_versions(m.version, x.version) < 0);
    SELECT v_state, v_outcome, p_body, @schema@.own_entry(), clock_timestamp() + nullif(p_max_wait_ms, 0) * interval '1 ms'
    INTO m.state, m.last_outcome, m.body, m.entry, m.debounce_until;
    SELECT i.id, i.state INTO id, v_state FROM @schema@.insert_parked(ARRAY[m]) i;
  ELSE
    IF (r.entity, r.route, r.rules, r.group_name, r.revision, r.uid) IS DISTINCT FROM
      (m.entity, m.route, m.rules, m.group_name, coalesce(r.revision, m.revision), coalesce(r.uid, m.uid)) THEN
      SELECT m.entity, m.route, m.rules, m.group_name, coalesce(r.revision, m.revision), coalesce(r.uid, m.uid)
      INTO r.entity, r.route, r.rules, r.group_name, r.revision, r.uid;
      PERFORM @schema@.amend_parked(r);
    END IF;
    SELECT v_state, m.reason, m.detail, m.sqlstate, m.attempts, m.crashes, 0, m.next_at, m.lane,
      coalesce(v_outcome, r.last_outcome), m.admission
    INTO r.state, r.reason, r.detail, r.sqlstate, r.attempts, r.crashes, r.losses, r.next_at, r.lane, r.last_outcome,
      r.admission;
    SELECT r.id, @schema@.settle_parked(r) INTO id, v_state;
  END IF;
  IF m.asked_until IS NOT NULL THEN
    PERFORM @schema@.keep_delay(id);
  END IF;
  outcome := CASE WHEN v_state IN ('mismatch', 'unresolved') THEN v_state WHEN c_looks THEN 'revived' ELSE 'parked' END;
END $$;

-- Parks deliveries with different keys that wait for their first attempt, in one statement, which costs much less than
-- park_row.  It leaves to that function each message whose key is locked or known, and with p_in_order all that follow
-- such a message.  An empty value stands for NULL, and times are in ms.  p_max_waits is 0 unless a message is debounced.
--
-- Returns the position of each parked message.  Daemons of 0.3.0 expect the second column.
CREATE OR REPLACE FUNCTION @schema@.park_untried(
  p_consumer integer, p_rules integer, p_queue text, p_has_groups boolean, p_in_order boolean,
  p_keys bytea[], p_preliminaries bytea[], p_fingerprints bytea[], p_reasons bytea[], p_details bytea[], p_exchanges bytea[],
  p_routing_keys bytea[], p_properties bytea[], p_bodies bytea[], p_entities bytea[], p_routes bytea[], p_groups bytea[],
  p_terms bytea[], p_locks bigint[], p_delays bigint[], p_not_befores bigint[], p_max_waits bigint[], p_versions bigint[])
RETURNS TABLE (n bigint, superseded bytea)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @NO_BITMAP@ @PLAN_ONCE@ AS $$
DECLARE
  v_are_new boolean[] := ARRAY(SELECT pg_try_advisory_xact_lock(l) FROM unnest(p_locks) l);
  v_rows    @schema@.parked[] := '{}';
  m         @schema@.parked;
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
  SELECT p_consumer, p_rules, p_queue, @schema@.own_entry(), 'delayed' INTO m.consumer, m.rules, m.queue, m.entry, m.lane;
  FOR m.reason, m.detail, m.next_at, m.key, m.fingerprint, m.exchange, m.routing_key, m.properties, m.body, m.entity, m.route,
    m.not_before, m.group_name, m.debounce_until, m.version, m.terms IN
    SELECT convert_from(t.reason, 'UTF8'), convert_from(t.detail, 'UTF8'),
      CASE t.reason WHEN 'not_before' THEN x.not_before ELSE clock_timestamp() + t.delay * interval '1 ms' END,
      t.key, t.fingerprint, t.exchange, t.routing_key, t.properties, t.body, nullif(t.entity, ''),
      convert_from(nullif(t.route, ''), 'UTF8'), x.not_before, CASE WHEN p_has_groups THEN t.name END,
      clock_timestamp() + nullif(t.max_wait, 0) * interval '1 ms', CASE WHEN t.max_wait <> 0 THEN t.version END,
      @schema@.split_terms(nullif(t.terms, ''))
    FROM unnest(v_are_new, p_keys, p_fingerprints, p_reasons, p_details, p_exchanges, p_routing_keys, p_properties, p_bodies,
        p_entities, p_routes, p_groups, p_terms, p_delays, p_not_befores, p_max_waits, p_versions)
      t (is_new, key, fingerprint, reason, detail, exchange, routing_key, properties, body,
        entity, route, name, terms, delay, not_before, max_wait, version),
      LATERAL (SELECT 'epoch'::timestamptz + nullif(t.not_before, 0) * interval '1 ms' AS not_before) x
    WHERE t.is_new
  LOOP
    v_rows := v_rows || m;
  END LOOP;
  PERFORM @schema@.insert_parked(v_rows);
  RETURN QUERY SELECT unnest(array_positions(v_are_new, true))::bigint, NULL::bytea;
END $$;

-- Gives back an attempt that an outage ended.  The message is due again after a delay.  p_lost: the session was lost
-- while the handler ran.  That may be the message's fault, so it is counted in losses.  NULL: it joins no batch from now on.
CREATE OR REPLACE FUNCTION @schema@.give_back(p_parked bigint, p_token bigint, p_delay_ms bigint, p_lost boolean) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  r @schema@.parked;
BEGIN
  SELECT * INTO r FROM @schema@.parked x WHERE x.id = p_parked AND x.state || '' = 'waiting' AND x.token = p_token
  FOR NO KEY UPDATE;
  SELECT greatest(r.attempts - 1, 0), r.losses + (p_lost IS TRUE)::integer, r.runs_alone OR p_lost IS NULL,
    clock_timestamp() + p_delay_ms * interval '1 ms' INTO r.attempts, r.losses, r.runs_alone, r.next_at;
  IF p_delay_ms = 0 AND r.attempts = 0 AND r.reason = 'redelivered' THEN -- It keeps its place in the queue's order.
    r.next_at := r.parked_at;
  END IF;
  PERFORM @schema@.settle_parked(r);
END $$;

-- Ends the backoff of the messages that have failed in the last p_ms, because their handler may work again.
CREATE OR REPLACE FUNCTION @schema@.wake_failed(p_consumer integer, p_rules integer, p_ms bigint) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ @NO_BITMAP@ AS $$
BEGIN
  PERFORM @schema@.postpone_parked(ARRAY(
    SELECT x.id FROM @schema@.parked x
    WHERE x.rules >= 0 AND x.consumer = p_consumer AND x.rules = p_rules AND x.lane = 'retry' AND x.next_at > now() AND
      x.last_outcome = 'failed' AND x.token IS DISTINCT FROM x.run_token AND x.changed_at > now() - p_ms * interval '1 ms' AND
      (greatest(x.asked_until, x.not_before) > now()) IS NOT TRUE
    ORDER BY x.next_at FOR NO KEY UPDATE SKIP LOCKED), now());
END $$;

-- Counts a crash of the worker that ran a retry.  After too many the message has failed.  p_crashes_max is NULL if
-- the message had failed before the crash; then only its attempts count.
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
  r @schema@.parked;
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
  r.crashes := r.crashes + CASE WHEN p_crashes_max IS NULL THEN 0 ELSE r.losses + 1 END;
  SELECT CASE WHEN r.crashes >= p_crashes_max OR r.attempts >= p_attempts_max THEN 'failed' ELSE 'waiting' END,
    clock_timestamp() + p_delay_ms * interval '1 ms', 0, p_reason, p_detail, '', 'retry', 'failed'
  INTO r.state, r.next_at, r.losses, r.reason, r.detail, r.sqlstate, r.lane, r.last_outcome;
  RETURN replace(@schema@.settle_parked(r), 'waiting', 'parked');
END $$;
