-- SPDX-License-Identifier: MIT
-- Functions: parked messages, their retries, and what operators do with them.
--
-- A consumer with the option identity has two settings in these transactions: inboxd.entry is its name, and
-- inboxd.other_entries names those of its configuration that have the same identity.
--
-- `state || ''` keeps the planner from a partial index that seems to be empty; see tests/integration/inbox/backlog.sql.

-- Makes a parked message due now.  Unless it was waiting, it gets all its attempts again.
CREATE OR REPLACE FUNCTION @schema@.make_due(p_id bigint) RETURNS void
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
  UPDATE @schema@.parked
  SET state = 'waiting', next_at = clock_timestamp(),
      attempts = CASE state WHEN 'waiting' THEN attempts ELSE 0 END,
      crashes = CASE state WHEN 'waiting' THEN crashes ELSE 0 END,
      token = nextval('@schema@.parked_token'), changed_at = clock_timestamp()
  WHERE id = p_id
$$;

-- The messages that count for parked.max, up to p_most.
CREATE OR REPLACE FUNCTION @schema@.count_parked(p_consumer integer, p_most bigint) RETURNS bigint
LANGUAGE plpgsql STABLE STRICT SET search_path = pg_catalog, pg_temp
SET enable_seqscan = off SET enable_sort = off SET jit = off AS $$
BEGIN
  RETURN (SELECT count(*) FROM (
    SELECT FROM @schema@.parked x
    WHERE x.consumer = p_consumer AND x.state <> 'discarded' AND (x.state <> 'waiting' OR x.reason <> 'not_before')
    ORDER BY x.state LIMIT p_most) p);
END $$;

-- When take_due has its next message; NULL: none waits.  p_others: the other entries of p_identity, or NULL.
CREATE OR REPLACE FUNCTION @schema@.next_due(p_consumer integer, p_others text, p_identity text) RETURNS timestamptz
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp
SET enable_seqscan = off SET enable_sort = off SET jit = off AS $$
BEGIN
  RETURN (
    SELECT x.next_at FROM @schema@.parked x
    WHERE x.consumer = p_consumer AND x.state = 'waiting' AND x.next_at IS NOT NULL AND
      (p_others IS NULL OR coalesce(x.entry, p_identity) <> ALL (string_to_array(p_others, ' ')))
    ORDER BY x.next_at LIMIT 1);
END $$;

-- Parks a message, or finds that this is not necessary.  The caller commits before it settles the delivery.  The
-- function locks the key first.  Its later statements have younger snapshots, so they see work that was committed
-- after all.
--
-- p_state NULL: only look, because a claim could not decide.
-- p_parked, p_token: the row of a retry; NULL for a delivery.
-- p_body NULL: the body follows in parked_chunk, with the id that is returned.
-- p_by_inbox false: the consumer's `dedup` is another one, so inbox rows decide nothing.
--
-- Only a committed inbox row decides between different contents of a key.  A parked row says something about its own
-- message alone: see functions_copies.sql.
--
-- A delivery that has run with a lease has its revision (see revise_lease) in the setting inboxd.revision.  The
-- setting inboxd.route has what belongs into the column route.
--
-- outcome: parked     the row was inserted, or the retry's row changed, with this state
--          mismatch   the same, but the state is mismatch: work for other content of this key is committed
--          unresolved the same, but the state is unresolved: see mark_unresolved
--          duplicate  the work for this key and content is committed
--          present    this message is parked already
--          revived    the same, and it waits again with all its attempts; or it is a copy that differs, and waits now
--          busy       another transaction has locked the key: offer the message again later
--          dropped    somebody else has changed the retry's row: do nothing
--          again      nothing is known of the key: claim it
--
-- The answers duplicate and present repeat earlier commits, which may not be on the disk or on the standbys
-- yet.  With a message in the WAL, the COMMIT of this transaction waits for both.
CREATE OR REPLACE FUNCTION @schema@.park(
  p_consumer integer, p_key bytea, p_fingerprint bytea,
  p_state text, p_reason text, p_detail text, p_sqlstate text, p_attempts integer,
  p_crashes integer, p_delay_ms bigint, p_parked bigint, p_token bigint,
  p_queue text, p_exchange bytea, p_routing_key bytea, p_redelivered boolean,
  p_properties bytea, p_body bytea, p_body_size bigint, p_by_inbox boolean DEFAULT true,
  p_entity bytea DEFAULT NULL, OUT outcome text, OUT id bigint)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp SET enable_seqscan = off SET jit = off AS $$
DECLARE
  v_state     text := p_state;
  v_row       @schema@.parked;
  v_committed bytea;
  v_next_at   timestamptz;
  v_place     bigint;
  v_stored    bytea := p_fingerprint;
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
    VALUES (p_consumer, p_key, p_fingerprint) ON CONFLICT DO NOTHING;
    IF FOUND THEN
      DELETE FROM @schema@.inbox x WHERE x.consumer = p_consumer AND x.key = p_key;
    ELSIF p_reason IS DISTINCT FROM 'broken' THEN -- then the handler may have committed the row without the work
      SELECT x.fingerprint INTO STRICT v_committed FROM @schema@.inbox x
      WHERE x.consumer = p_consumer AND x.key = p_key;
      IF NOT @schema@.fingerprints_differ(v_committed, p_fingerprint) THEN
        PERFORM @schema@.finish_parked(p_parked, p_token);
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
      -- does not revive a message that was discarded, that ended its transaction, or that ended the daemon.
      IF (p_state IS NULL OR p_reason IN ('redelivered', 'not_before')) AND v_row.state IN ('failed', 'discarded') AND
        NOT (p_redelivered AND (v_row.state = 'discarded' OR v_row.reason IN ('broken', 'daemon_crashed'))) THEN
        PERFORM @schema@.make_due(v_row.id);
        outcome := 'revived';
        IF p_reason = 'not_before' THEN
          UPDATE @schema@.parked x
          SET reason = p_reason, detail = p_detail, sqlstate = '', next_at = x.next_at + p_delay_ms * interval '1 millisecond'
          WHERE x.id = v_row.id;
          outcome := 'parked';
        END IF;
      ELSE
        PERFORM pg_logical_emit_message(true, 'inboxd', '');
        outcome := 'present';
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
    SELECT min(x.place) INTO v_place FROM @schema@.parked x
    WHERE x.consumer = p_consumer AND x.key = p_key AND x.entity = p_entity AND x.state || '' <> 'discarded' AND
      (p_by_inbox OR x.state <> 'waiting' OR @schema@.plain_fingerprint(x.fingerprint) = p_fingerprint);
  END IF;
  v_place := coalesce(v_row.place, v_place, nextval('@schema@.parked_token'));

  IF v_state = 'mismatch' THEN
    p_reason := 'mismatch';
    p_detail := 'the key is known with other content';
    p_sqlstate := '';
  ELSIF p_reason = 'behind' AND @schema@.will_be_woken(p_consumer, p_entity, v_place) THEN
    v_next_at := NULL;
  ELSIF v_state = 'waiting' THEN
    v_next_at := clock_timestamp() + p_delay_ms * interval '1 millisecond';
  END IF;

  IF p_parked IS NULL THEN
    INSERT INTO @schema@.parked (consumer, state, reason, detail, sqlstate, attempts, crashes,
      next_at, key, fingerprint, queue, exchange, routing_key, redelivered, properties, body,
      body_size, entity, place, entry, revision, route)
    VALUES (p_consumer, v_state, p_reason, p_detail, p_sqlstate, p_attempts, p_crashes, v_next_at,
      p_key, v_stored, p_queue, p_exchange, p_routing_key, p_redelivered, p_properties,
      p_body, p_body_size, p_entity, v_place, nullif(current_setting('inboxd.entry', true), ''),
      nullif(current_setting('inboxd.revision', true), '')::bigint, nullif(current_setting('inboxd.route', true), ''))
    RETURNING parked.id, parked.state INTO id, v_state;
  ELSE
    UPDATE @schema@.parked x
    SET state = v_state, reason = p_reason, detail = p_detail, sqlstate = p_sqlstate,
        attempts = p_attempts, crashes = p_crashes, losses = 0, next_at = v_next_at, entity = p_entity,
        route = nullif(current_setting('inboxd.route', true), ''),
        token = nextval('@schema@.parked_token'), changed_at = clock_timestamp()
    WHERE x.id = p_parked
    RETURNING x.id, x.state INTO id, v_state;
  END IF;
  outcome := CASE WHEN v_state IN ('mismatch', 'unresolved') THEN v_state
    WHEN p_state IS NULL THEN 'revived' ELSE 'parked' END;
END $$;

-- Takes a message that is due: attempts + 1, a new token, and due again after the lease.  So an attempt is counted
-- even if the worker dies, and no message runs twice at a time.
--
-- Rows that need no attempt are finished on the way.  If the work is committed, the row is deleted.  A message with
-- other content than the committed one, without attempts left, or with a body over p_body_max bytes becomes mismatch
-- or failed, and is returned before the one that was taken, which still is waiting.  If no row is waiting, none was
-- taken.  A message whose key is busy is due again a little later, so that the messages behind it can run.
--
-- A message that has_old_key is returned without key, so that the caller finds it anew.
--
-- Messages of the other entries are left to them.  All others belong to the caller's entry from now on: theirs may
-- have another name, or be gone.
--
-- If nobody has reported how an attempt ended, the whole daemon ended, and each message that ran then may be the
-- reason.  Such an attempt does not count.  But after the second one, the message must run alone in the daemon:
-- without p_alone its row is returned unchanged, still due.  If that happens too often, the message has
-- failed.  Redelivered messages are counted in `started`, with the same rules.
CREATE OR REPLACE FUNCTION @schema@.take_due(
  p_consumer integer, p_attempts_max integer, p_crashes_max integer, p_lease_ms bigint,
  p_body_max bigint, p_alone boolean, p_by_inbox boolean DEFAULT true)
RETURNS SETOF @schema@.parked
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp
SET enable_seqscan = off SET enable_sort = off SET jit = off AS $$
DECLARE
  r            @schema@.parked;
  v_committed  bytea;
  v_unanswered boolean;
  v_now        timestamptz := clock_timestamp();
  v_busy       boolean;
  v_token      bigint;
  v_is_old     boolean;
  v_entry      text := nullif(current_setting('inboxd.entry', true), '');
  v_others     text[] := string_to_array(nullif(current_setting('inboxd.other_entries', true), ''), ' ');
BEGIN
  LOOP
    v_busy := false;
    FOR r IN
      SELECT * FROM @schema@.parked x
      WHERE x.consumer = p_consumer AND x.state = 'waiting' AND x.next_at <= v_now AND (v_others IS NULL OR
        coalesce(x.entry, (SELECT c.name FROM @schema@.consumer c WHERE c.id = p_consumer)) <> ALL (v_others))
      ORDER BY x.next_at LIMIT 20 FOR UPDATE SKIP LOCKED
    LOOP
      IF NOT pg_try_advisory_xact_lock(@schema@.key_lock(p_consumer, r.key)) THEN
        v_busy := true;
        UPDATE @schema@.parked x SET next_at = clock_timestamp() + interval '500 ms' WHERE x.id = r.id;
        CONTINUE;
      END IF;
      v_unanswered := r.run_token IS NOT DISTINCT FROM r.token;
      v_is_old := @schema@.has_old_key(p_consumer, r.key, r.parked_at);
      SELECT x.fingerprint INTO v_committed FROM @schema@.inbox x
      WHERE p_by_inbox AND NOT v_is_old AND x.consumer = p_consumer AND x.key = r.key;
      IF v_committed IS NOT NULL AND NOT @schema@.fingerprints_differ(v_committed, r.fingerprint) THEN
        PERFORM @schema@.finish_parked(r.id, r.token);
        CONTINUE;
      END IF;
      v_token := nextval('@schema@.parked_token');
      r.state := 'failed';
      IF v_committed IS NOT NULL THEN
        r.state := 'mismatch';
        r.reason := 'mismatch';
        r.detail := 'the key is known with other content';
        r.sqlstate := '';
      ELSIF v_unanswered AND r.unanswered > p_crashes_max THEN
        r.reason := 'daemon_crashed';
        r.detail := format('the whole daemon ended each of the last %s times that it ran', r.unanswered + 1);
        r.sqlstate := '';
      ELSIF NOT v_unanswered AND (r.attempts >= p_attempts_max OR r.crashes >= p_crashes_max) THEN
        -- It had more attempts when it was parked, with another configuration.
        r.detail := format('it has no runs left (runs %s of %s, crashes %s of %s); before: %s',
          r.attempts, p_attempts_max, r.crashes, p_crashes_max, r.detail);
      ELSIF r.body_size > p_body_max THEN
        r.reason := 'too_large';
        r.detail := format('body of %s bytes is over max_message_bytes = %s', r.body_size, p_body_max);
        r.sqlstate := '';
      ELSIF v_unanswered AND r.unanswered > 0 AND NOT p_alone THEN
        RETURN QUERY SELECT * FROM @schema@.parked x WHERE x.id = r.id;
        RETURN;
      ELSE
        UPDATE @schema@.parked x
        SET attempts = x.attempts + (NOT v_unanswered)::integer,
            unanswered = CASE WHEN v_unanswered THEN x.unanswered + 1 ELSE 0 END,
            token = v_token, run_token = v_token, entry = v_entry,
            -- Messages of the first schema have no place.  Theirs are before all others, in the order of their ids.
            place = CASE x.place WHEN 0 THEN coalesce(x.original, x.id) - 9223372036854775807 ELSE x.place END,
            next_at = clock_timestamp() + p_lease_ms * interval '1 millisecond',
            changed_at = clock_timestamp()
        WHERE x.id = r.id
        RETURNING x.* INTO r;
        r.key := CASE WHEN NOT v_is_old THEN r.key END;
        r.fingerprint := @schema@.plain_fingerprint(r.fingerprint);
        RETURN NEXT r;
        RETURN;
      END IF;
      RETURN QUERY
      UPDATE @schema@.parked x
      SET state = r.state, reason = r.reason, detail = r.detail, sqlstate = r.sqlstate, next_at = NULL,
          token = v_token, entry = v_entry, changed_at = clock_timestamp()
      WHERE x.id = r.id
      RETURNING x.*;
    END LOOP;
    EXIT WHEN NOT v_busy;
  END LOOP;
END $$;

-- Writes the key that today's rule finds into the row of a retry that was taken without key.  The token stays.
--
-- outcome: parked    run it under that key
--          present   the same message is parked with that key already: its row waits now, this one is deleted
--          busy      another transaction has locked the key
--          dropped   somebody else has changed the row
CREATE OR REPLACE FUNCTION @schema@.adopt_key(
  p_parked bigint, p_token bigint, p_key bytea, p_fingerprint bytea) RETURNS text
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp SET enable_seqscan = off SET jit = off AS $$
DECLARE
  r        @schema@.parked;
  v_other  @schema@.parked;
  v_stored bytea;
BEGIN
  SELECT * INTO r FROM @schema@.parked x
  WHERE x.id = p_parked AND x.state || '' = 'waiting' AND x.token = p_token FOR UPDATE;
  IF NOT FOUND THEN
    RETURN 'dropped';
  ELSIF NOT pg_try_advisory_xact_lock(@schema@.key_lock(r.consumer, p_key)) THEN
    RETURN 'busy';
  END IF;
  v_stored := @schema@.stored_fingerprint(
    r.consumer, p_key, p_fingerprint, r.exchange, r.routing_key, r.properties, @schema@.parked_body(r.id), r.id);
  SELECT * INTO v_other FROM @schema@.parked x
  WHERE x.consumer = r.consumer AND x.key = p_key AND x.fingerprint = v_stored AND x.id <> r.id;
  IF v_other.state = 'discarded' AND r.original IS NOT NULL THEN -- an edit has changed nothing, and its copy counts
    UPDATE @schema@.parked x SET key = NULL WHERE x.id = v_other.id;
  ELSIF FOUND THEN
    UPDATE @schema@.parked x SET place = r.place WHERE x.id = v_other.id AND x.entity = r.entity AND x.place > r.place;
    DELETE FROM @schema@.parked x WHERE x.id = p_parked;
    PERFORM @schema@.make_due(v_other.id) WHERE v_other.state IN ('failed', 'discarded');
    RETURN 'present';
  END IF;
  UPDATE @schema@.parked x SET key = p_key, fingerprint = v_stored WHERE x.id = p_parked;
  RETURN 'parked';
END $$;

-- Gives back an attempt that an outage ended.  The message is due again after a delay.  p_lost: the session was lost
-- while the handler ran.  That may be the message's fault, so it is counted in losses.
CREATE OR REPLACE FUNCTION @schema@.give_back(
  p_parked bigint, p_token bigint, p_delay_ms bigint, p_lost boolean) RETURNS void
LANGUAGE sql SET search_path = pg_catalog, pg_temp SET enable_seqscan = off SET jit = off AS $$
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
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp SET enable_seqscan = off SET jit = off AS $$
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
      token = nextval('@schema@.parked_token'), changed_at = clock_timestamp()
  WHERE x.id = p_parked
  RETURNING x.state INTO r.state;
  RETURN CASE WHEN v_failed THEN r.state ELSE 'parked' END;
END $$;

-- Keeps an attempt with its message, behind park or count_crash and in their transaction.  p_outcome is their answer.
-- If they have changed the row, it has the reason.  The texts may be NULL.
CREATE OR REPLACE FUNCTION @schema@.note_attempt(
  p_parked bigint, p_outcome text, p_host text, p_output text, p_statement text, p_error text) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp SET enable_seqscan = off SET jit = off AS $$
DECLARE
  c_attempts_kept CONSTANT integer := 5;
BEGIN
  IF p_outcome IN ('parked', 'failed', 'mismatch', 'unresolved') THEN
    UPDATE @schema@.parked x
    SET last_attempts = jsonb_build_array(jsonb_build_object(
        'attempt', x.attempts, 'at', to_char(x.changed_at AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"'),
        'host', p_host, 'reason', x.reason, 'detail', x.detail,
        'output', p_output, 'statement', p_statement, 'error', p_error)) ||
      (coalesce(x.last_attempts, '[]') - (c_attempts_kept - 1))
    WHERE x.id = p_parked;
  END IF;
END $$;

-- For operators.  Each function returns NULL, or the reason why it did nothing.  It does not wait for a row that a
-- worker has locked.  The new token makes void what a worker began with the old one.
CREATE OR REPLACE FUNCTION @schema@.parked_absent(p_id bigint) RETURNS text
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
  SELECT CASE WHEN EXISTS (SELECT FROM @schema@.parked x WHERE x.id = p_id)
    THEN 'a worker runs it at this moment: try again'
    ELSE 'no such message is parked' END
$$;

-- The message is due now, and a daemon takes it within seconds.  If it had failed, it has all its attempts again.  Of
-- an unresolved message the handler is asked again whether the effect has happened.
CREATE OR REPLACE FUNCTION @schema@.parked_retry(p_id bigint) RETURNS text
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  r @schema@.parked;
BEGIN
  SELECT * INTO r FROM @schema@.parked x WHERE x.id = p_id FOR UPDATE SKIP LOCKED;
  IF NOT FOUND THEN
    RETURN @schema@.parked_absent(p_id);
  ELSIF r.state = 'mismatch' AND
    NOT EXISTS (SELECT FROM @schema@.consumer c WHERE c.id = r.consumer AND c.accepted_at > r.changed_at) THEN
    RETURN 'its key is taken by other content: discard it, or give it a key of its own by an edit';
  ELSIF r.state = 'discarded' THEN
    RETURN 'it is discarded: restore it first';
  ELSIF r.reason = 'undecodable' THEN
    RETURN 'its content is not here: it was never readable';
  END IF;
  PERFORM @schema@.make_due(p_id);
  PERFORM @schema@.record_action('retry', r.consumer, r.key, p_id);
  RETURN NULL;
END $$;

-- The message does not run again, and is deleted when keys of its age are.
CREATE OR REPLACE FUNCTION @schema@.parked_discard(p_id bigint) RETURNS text
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp SET enable_seqscan = off SET jit = off AS $$
BEGIN
  PERFORM FROM @schema@.parked x WHERE x.id = p_id FOR UPDATE SKIP LOCKED;
  IF NOT FOUND THEN
    RETURN @schema@.parked_absent(p_id);
  END IF;
  UPDATE @schema@.parked x
  SET state = 'discarded', next_at = NULL, token = nextval('@schema@.parked_token'),
      changed_at = clock_timestamp()
  WHERE x.id = p_id AND x.state || '' <> 'discarded';
  IF NOT FOUND THEN
    RETURN 'it is discarded already';
  END IF;
  PERFORM @schema@.record_action('discard', x.consumer, x.key, p_id) FROM @schema@.parked x WHERE x.id = p_id;
  RETURN NULL;
END $$;

-- A discarded message is failed again, or a mismatch if other content of its key is committed now.  This writes no
-- dead letter.
CREATE OR REPLACE FUNCTION @schema@.parked_restore(p_id bigint) RETURNS text
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  r @schema@.parked;
BEGIN
  SELECT * INTO r FROM @schema@.parked x WHERE x.id = p_id FOR UPDATE SKIP LOCKED;
  IF NOT FOUND OR NOT pg_try_advisory_xact_lock(@schema@.key_lock(r.consumer, r.key)) THEN
    RETURN @schema@.parked_absent(p_id);
  ELSIF r.state <> 'discarded' THEN
    RETURN 'it is not discarded';
  END IF;
  r.state := 'failed';
  IF EXISTS (
    SELECT FROM @schema@.inbox x WHERE x.consumer = r.consumer AND x.key = r.key
      AND @schema@.fingerprints_differ(x.fingerprint, r.fingerprint)) THEN
    r.state := 'mismatch';
    r.reason := 'mismatch';
    r.detail := 'the key is known with other content';
    r.sqlstate := '';
  END IF;
  UPDATE @schema@.parked x
  SET state = r.state, reason = r.reason, detail = r.detail, sqlstate = r.sqlstate,
      token = nextval('@schema@.parked_token'), changed_at = clock_timestamp()
  WHERE x.id = p_id;
  PERFORM @schema@.record_action('restore', r.consumer, r.key, p_id);
  RETURN NULL;
END $$;

-- The whole body of a parked message.  Volatile, because it must see rows that take_due has just changed in the same
-- statement.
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
  -- Every match gets an N, and codes lose it again.
  v_text := regexp_replace(v_text, '((?:status|code|HTTP|SQLSTATE) [0-9][0-9A-Z]*)|[0-9]+', '\1N', 'g');
  RETURN regexp_replace(v_text, '((?:status|code|HTTP|SQLSTATE) [0-9][0-9A-Z]*)N', '\1', 'g');
END $$;
