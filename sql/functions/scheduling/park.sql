-- SPDX-License-Identifier: MIT
-- These functions decide whether and how a message is parked: before its first attempt, or after one that has not committed.

-- Counts the messages that count for parked.max, up to p_most.
CREATE OR REPLACE FUNCTION @schema@.count_parked(p_consumer integer, p_most bigint) RETURNS bigint
LANGUAGE plpgsql STABLE STRICT SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ AS $$
BEGIN
  RETURN (SELECT count(*) FROM (
    SELECT FROM @schema@.parked x
    WHERE x.consumer = p_consumer AND x.state <> 'discarded' AND
      (x.state <> 'waiting' OR x.lane IN ('urgent', 'retry'))
    ORDER BY x.state LIMIT p_most) p);
END $$;

-- Returns whether a message has other content than the one that was committed under its key.  If another rule has made
-- that fingerprint, p_former decides: it has the message's fingerprints by the earlier rules.  If none of them is comparable, a
-- later rule has made it, and the content differs if its work was committed after the rules p_rules came into use.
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
-- The statement on_failure is work, too.  Once it has run, only a dead letter that somebody has moved back revives the message.
CREATE OR REPLACE FUNCTION @schema@.meet_copy(m @schema@.parked, r @schema@.parked) RETURNS text
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  c_is_letter CONSTANT boolean := CASE WHEN r.state IN ('failed', 'discarded') THEN
    EXISTS (SELECT FROM @schema@.read_properties(m.properties) h WHERE h.name = 'inboxd-parked-id') END;
  c_is_moved  CONSTANT boolean := c_is_letter AND NOT m.redelivered;
BEGIN
  -- Any message of a stream may have been read before, but not one that lies behind those that the row has seen.
  IF m.redelivered AND m.properties <> r.properties AND @schema@.offset_in_stream(m.properties) >
    coalesce(CASE r.queue WHEN m.queue THEN @schema@.offset_in_stream(r.properties) END, '') THEN
    m.redelivered := false;
    PERFORM FROM @schema@.parked x WHERE x.id = r.id AND x.token = r.token FOR UPDATE SKIP LOCKED;
    IF FOUND THEN
      PERFORM @schema@.adopt_origin(r, m);
      SELECT * INTO r FROM @schema@.parked x WHERE x.id = r.id;
    END IF;
  END IF;
  IF (m.state IS NULL OR m.reason IN ('redelivered', 'not_before', 'group', 'debounce')) AND
    r.state IN ('failed', 'discarded') AND
    NOT (m.redelivered AND (r.state = 'discarded' OR r.last_outcome = 'harmful')) AND
    NOT EXISTS (SELECT FROM @schema@.in_progress i WHERE i.consumer = r.consumer AND i.key = r.key AND i.effect = 'failed') AND
    NOT (r.state = 'discarded' AND c_is_letter) AND (r.on_failure_at IS DISTINCT FROM 'infinity' OR c_is_moved)
  THEN
    PERFORM @schema@.revive(x.id, false) FROM @schema@.parked x
    WHERE x.id = (SELECT @schema@.newer_content(r.id)) AND x.state @UNINDEXED@ = 'failed' AND
      NOT (m.redelivered AND x.last_outcome = 'harmful') AND (x.on_failure_at IS DISTINCT FROM 'infinity' OR c_is_moved);
    IF r.not_before IS NULL AND m.not_before IS NOT NULL THEN
      PERFORM @schema@.adopt_time(r, m.not_before);
    END IF;
    PERFORM @schema@.renew_deadline(r.id, m.not_after);
    PERFORM @schema@.revive(r.id, false);
    RETURN 'revived'; -- Also if it is delayed: only this outcome lets a recovery start the message again.
  END IF;
  PERFORM pg_logical_emit_message(true, 'inboxd', '');
  RETURN CASE WHEN r.state = 'discarded' AND m.rules <> 0 THEN 'discarded' ELSE 'present' END;
END $$;

-- For a consumer that does not deduplicate: returns whether the delivery m needs a row of its own, although a copy waits for its
-- first attempt.  Each delivery of such a consumer runs.  Waiting for the turn of a group must not change that, and the sequence
-- "on, off, on" of an entity must not end as "off".
CREATE OR REPLACE FUNCTION @schema@.must_stand_alone(m @schema@.parked) RETURNS boolean
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
BEGIN
  RETURN EXISTS (
    SELECT FROM @schema@.parked x WHERE x.consumer = m.consumer AND x.key = m.key AND x.state @UNINDEXED@ = 'waiting' AND
      (m.reason = 'group' OR m.state IS NULL AND NOT m.redelivered AND x.next_at IS NULL AND x.entity = m.entity AND
        x.id < @schema@.newest_of_key(m.consumer, m.key)) AND
      x.last_outcome = 'none' AND x.not_before IS NULL AND @schema@.plain_fingerprint(x.fingerprint) = m.fingerprint);
END $$;

-- Returns the place that the parked variants of m have in the order of its entity, or NULL.  They share one place, so a
-- correction runs where its original has failed.  Without the inbox, other content may be the next message of the key, which
-- must not pass one that only waits.  p_plain is the fingerprint of m without a digest.
CREATE OR REPLACE FUNCTION @schema@.place_of_variants(m @schema@.parked, p_plain bytea, p_by_inbox boolean, p_preliminary bytea)
RETURNS bigint LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
BEGIN
  RETURN (
    SELECT min(x.place) FROM unnest(ARRAY[m.key, p_preliminary]) k (key), LATERAL (
      SELECT p.entity, p.state, p.fingerprint, p.place FROM @schema@.parked p
      WHERE p.consumer = m.consumer AND p.key = k.key @FENCE@) x
    WHERE x.entity = m.entity AND x.state <> 'discarded' AND
      (p_by_inbox OR x.state <> 'waiting' OR @schema@.plain_fingerprint(x.fingerprint) = p_plain));
END $$;

-- Returns in which lane the message m waits, and until when.  r is its row, or NULL for a delivery.  A plain message waits for
-- p_delay_ms in m.lane, or without that in the lane "retry".
CREATE OR REPLACE FUNCTION @schema@.choose_lane(
  m @schema@.parked, r @schema@.parked, p_delay_ms bigint, OUT lane text, OUT next_at timestamptz)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  lane := CASE WHEN m.reason = 'behind' AND r.replay IS NOT NULL THEN 'replay' ELSE coalesce(m.lane, 'retry') END;
  next_at := clock_timestamp() + p_delay_ms * interval '1 ms';
  IF m.state = 'mismatch' THEN
    RETURN;
  ELSIF m.reason IN ('group', 'debounce') OR m.reason = 'held_back' AND m.group_name IS NOT NULL OR
    m.lane = 'delayed' AND m.reason NOT IN ('not_before', 'behind') THEN
    lane := CASE WHEN r.id IS NOT NULL AND m.entity IS NOT NULL THEN 'awaited' ELSE 'delayed' END;
  ELSIF m.reason = 'not_before' OR m.state = 'waiting' AND r.id IS NULL AND m.not_before > clock_timestamp() THEN
    lane := 'delayed';
    next_at := m.not_before;
  ELSIF m.reason = 'behind' THEN
    lane := CASE WHEN lane = 'delayed' AND r.id IS NOT NULL THEN 'awaited' ELSE lane END;
    next_at := CASE WHEN NOT @schema@.will_be_woken(m.consumer, m.entity, m.place) THEN next_at END;
  END IF;
END $$;

-- Parks the message m, or finds that this is not necessary.  The caller commits before it settles the delivery.  The
-- function locks the key first.  Its later statements have younger snapshots, so they see work that was committed
-- after all.
--
-- m.state NULL: only look, because a claim could not decide.
-- m.id, m.token: the row of a retry; NULL for a delivery.
-- m.admission NULL: it follows from m.reason.
-- m.asked_until not NULL: the handler has asked for p_delay_ms.
-- m.is_asleep: the handler has answered "wait"; note_wait follows.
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
  c_plain       CONSTANT bytea := m.fingerprint;
  c_only_looks  CONSTANT boolean := m.state IS NULL;
  r             @schema@.parked;
  v_is_mismatch boolean := false;
  v_wait        record;
  v_stored      record;
BEGIN
  IF NOT pg_try_advisory_xact_lock(@schema@.key_lock(m.consumer, m.key)) OR @schema@.is_being_superseded(m.consumer, m.key) THEN
    outcome := 'busy';
    RETURN;
  END IF;
  m.admission := @schema@.admission_of(m.admission, m.reason, m.key IS NOT NULL OR m.attempts > 0);
  m.last_outcome := @schema@.outcome_of(m.reason);
  m.labels := coalesce(m.labels, '');
  m.waits_since := CASE WHEN m.is_asleep THEN now() END;
  DELETE FROM @schema@.started x -- A message without a key is counted there under the hash of its body.
  WHERE x.consumer = m.consumer AND x.key = coalesce(m.key, '\x06' || sha256(p_body)) AND x.fingerprint = c_plain;

  -- A retry must still own its row.
  IF m.id IS NOT NULL THEN
    SELECT * INTO r FROM @schema@.parked x WHERE x.id = m.id AND x.state @UNINDEXED@ = 'waiting' AND x.token = m.token FOR UPDATE;
    IF NOT FOUND AND (m.reason IS DISTINCT FROM 'broken' OR EXISTS (SELECT FROM @schema@.parked x WHERE x.id = m.id)) THEN
      outcome := 'dropped'; -- But a broken handler may have committed the transaction that deleted the row.
      RETURN;
    END IF;
  END IF;

  -- The work may be committed after all.  The insert decides, as in a claim, and then its row is deleted again.
  IF m.key IS NOT NULL AND p_by_inbox THEN
    IF (@schema@.insert_key(m.consumer, m.key, c_plain)).is_new THEN
      PERFORM @schema@.delete_key(m.consumer, m.key);
    ELSIF m.reason IS DISTINCT FROM 'broken' THEN -- A broken handler may have committed the key without the work.
      v_is_mismatch := @schema@.is_mismatch(m.consumer, m.key, c_plain, p_former, m.rules) IS NOT FALSE OR (
        SELECT @schema@.labels_differ(i.labels, m.labels) FROM @schema@.inbox i WHERE i.consumer = m.consumer AND i.key = m.key);
      IF NOT v_is_mismatch THEN
        outcome := 'duplicate';
        copies := (SELECT count(*) FROM @schema@.finish_row(r.id, m.token, NULL) f WHERE f.id <> r.id);
        PERFORM pg_logical_emit_message(true, 'inboxd', '');
        RETURN;
      END IF;
    END IF;
  END IF;

  -- A delivery may be parked already.  If it only differs from a parked copy, it gets a longer fingerprint.
  IF m.key IS NOT NULL AND r.id IS NULL THEN
    m.stands_alone := NOT p_by_inbox AND @schema@.must_stand_alone(m);
    m.fingerprint := CASE WHEN m.stands_alone THEN @schema@.unique_fingerprint(c_plain) ELSE
      @schema@.stored_fingerprint(m.consumer, m.key, c_plain, m.exchange, m.routing_key, m.properties, p_body, NULL) END;
    SELECT * INTO r FROM @schema@.parked x WHERE x.consumer = m.consumer AND x.key = m.key AND x.fingerprint = m.fingerprint;
    IF FOUND THEN
      outcome := @schema@.meet_copy(m, r);
      id := r.id;
      RETURN;
    END IF;
  END IF;

  IF v_is_mismatch THEN
    m.state := 'mismatch';
  ELSIF c_only_looks AND m.fingerprint = c_plain THEN
    outcome := 'again';
    RETURN;
  ELSIF c_only_looks THEN
    m.state := 'waiting';
    m.reason := 'sent_again';
    m.detail := 'it differs from a parked message with the same key and fingerprint';
    p_delay_ms := 0;
  END IF;

  -- The message is parked.  It gets its place in the order, and its next time.
  IF m.entity IS NOT NULL AND m.stands_alone IS NOT TRUE THEN
    m.place := @schema@.place_of_variants(m, c_plain, p_by_inbox, p_preliminary);
    m.own_place := CASE WHEN m.place IS NOT NULL THEN nextval('@schema@.parked_token') END;
  END IF;
  m.place := coalesce(r.place, m.place, nextval('@schema@.parked_token'));
  v_wait := @schema@.choose_lane(m, r, p_delay_ms);
  m.lane := v_wait.lane;
  m.next_at := v_wait.next_at;
  IF m.state = 'mismatch' THEN
    m.reason := 'mismatch';
    m.detail := 'the key is known with other content';
    m.sqlstate := '';
  END IF;

  IF r.id IS NULL THEN
    IF m.entity IS NOT NULL THEN
      PERFORM @schema@.unfold_variants(m);
    END IF;
    m.body := p_body;
    m.entry := @schema@.own_entry();
    m.debounce_until := clock_timestamp() + nullif(p_max_wait_ms, 0) * interval '1 ms';
    SELECT * INTO v_stored FROM @schema@.insert_parked(ARRAY[m]);
    id := v_stored.id;
    m.state := v_stored.state;
  ELSE
    id := r.id;
    m.state := @schema@.park_again(r, m);
  END IF;
  IF m.asked_until IS NOT NULL THEN
    PERFORM @schema@.keep_delay(id);
  END IF;
  outcome := CASE WHEN m.state IN ('mismatch', 'unresolved') THEN m.state WHEN c_only_looks THEN 'revived' ELSE 'parked' END;
END $$;

-- Parks deliveries with different keys that wait for their first attempt, in one statement, which costs much less than
-- park_row.  It leaves to that function each message whose key is locked or known, and with p_in_order all that follow
-- such a message.  An empty value stands for NULL, and times are in ms.  p_max_waits is 0 unless a message is debounced.
--
-- Returns the position of each parked message.  The second column is NULL.  Daemons of the last release have prepared a
-- statement that returns it.
CREATE OR REPLACE FUNCTION @schema@.park_untried(
  p_consumer integer, p_rules integer, p_queue text, p_has_groups boolean, p_in_order boolean,
  p_keys bytea[], p_preliminaries bytea[], p_fingerprints bytea[], p_reasons bytea[], p_details bytea[], p_exchanges bytea[],
  p_routing_keys bytea[], p_properties bytea[], p_bodies bytea[], p_entities bytea[], p_routes bytea[], p_groups bytea[],
  p_terms bytea[], p_locks bigint[], p_delays bigint[], p_not_befores bigint[], p_max_waits bigint[], p_versions bigint[],
  p_labels bytea[] DEFAULT NULL)
RETURNS TABLE (n bigint, superseded bytea)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @NO_BITMAP@ @PLAN_ONCE@ AS $$
DECLARE
  v_are_new boolean[] := ARRAY(SELECT pg_try_advisory_xact_lock(l) FROM unnest(p_locks) l);
  v_rows    @schema@.parked[] := '{}';
  v_given   record;
  m         @schema@.parked;
BEGIN
  v_are_new := ARRAY(
    SELECT t.is_locked AND t.key <> '' AND
      (@LOOKUP@ FROM @schema@.inbox i WHERE i.consumer = p_consumer AND i.key = t.key) IS NULL AND
      (@LOOKUP@ FROM @schema@.parked p WHERE p.consumer = p_consumer AND p.key = t.key LIMIT 1) IS NULL AND
      (t.other = '' OR (@LOOKUP@ FROM @schema@.parked p WHERE p.consumer = p_consumer AND p.key = t.other LIMIT 1) IS NULL)
    FROM unnest(p_keys, p_preliminaries, v_are_new) t (key, other, is_locked));
  IF p_in_order AND false = ANY (v_are_new) THEN
    v_are_new := v_are_new[:array_position(v_are_new, false)];
  END IF;
  m.consumer := p_consumer;
  m.rules := p_rules;
  m.queue := p_queue;
  m.entry := @schema@.own_entry();
  m.lane := 'delayed';
  FOR v_given IN
    SELECT * FROM unnest(v_are_new, p_keys, p_fingerprints, p_reasons, p_details, p_exchanges, p_routing_keys, p_properties,
        p_bodies, p_entities, p_routes, p_groups, p_terms, p_delays, p_not_befores, p_max_waits, p_versions, p_labels)
      t (is_new, key, fingerprint, reason, detail, exchange, routing_key, properties,
        body, entity, route, group_name, terms, delay, not_before, max_wait, version, labels)
    WHERE t.is_new
  LOOP
    m.key := v_given.key;
    m.fingerprint := v_given.fingerprint;
    m.labels := v_given.labels;
    m.reason := convert_from(v_given.reason, 'UTF8');
    m.detail := convert_from(v_given.detail, 'UTF8');
    m.exchange := v_given.exchange;
    m.routing_key := v_given.routing_key;
    m.properties := v_given.properties;
    m.body := v_given.body;
    m.entity := nullif(v_given.entity, '');
    m.route := convert_from(nullif(v_given.route, ''), 'UTF8');
    m.group_name := CASE WHEN p_has_groups THEN v_given.group_name END;
    m.terms := @schema@.split_terms(nullif(v_given.terms, ''));
    m.not_before := 'epoch'::timestamptz + nullif(v_given.not_before, 0) * interval '1 ms';
    m.next_at := CASE m.reason WHEN 'not_before' THEN m.not_before ELSE clock_timestamp() + v_given.delay * interval '1 ms' END;
    m.debounce_until := clock_timestamp() + nullif(v_given.max_wait, 0) * interval '1 ms';
    m.version := CASE WHEN v_given.max_wait <> 0 THEN v_given.version END;
    v_rows := v_rows || m;
  END LOOP;
  PERFORM @schema@.insert_parked(v_rows);
  RETURN QUERY SELECT unnest(array_positions(v_are_new, true))::bigint, NULL::bytea;
END $$;

-- Ends the backoff of the messages that have failed or were held in the last p_ms, because an operator has resumed the consumer.
CREATE OR REPLACE FUNCTION @schema@.wake_failed(p_consumer integer, p_rules integer, p_ms bigint) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ @NO_BITMAP@ AS $$
BEGIN
  PERFORM @schema@.postpone_parked(ARRAY(
    SELECT x.id FROM @schema@.parked x
    WHERE x.@IN_DUE_INDEX@ AND x.consumer = p_consumer AND x.rules = p_rules AND x.lane = l.name AND x.next_at > now() AND
      NOT x.is_asleep AND (x.last_outcome = 'failed' OR x.last_outcome = 'none' AND (l.name = 'retry' OR x.reason = 'breaker')) AND
      x.token IS DISTINCT FROM x.run_token AND
      x.changed_at > now() - p_ms * interval '1 ms' AND
      (greatest(x.asked_until, x.not_before) > now()) IS NOT TRUE
    ORDER BY x.next_at FOR NO KEY UPDATE SKIP LOCKED), now())
  FROM unnest('{retry, awaited, delayed}'::text[]) l (name);
END $$;
