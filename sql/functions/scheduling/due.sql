-- SPDX-License-Identifier: MIT
-- These functions take parked messages that are due, singly or in batches.
--
-- Taking a single message writes its row, which counts the attempt in advance.  A batch leaves its rows unchanged, and has
-- one row in due_batch.  If a batch fails or its worker is lost, its messages run singly, as deliveries do.  A batch only
-- keeps other workers from wasting their time: the claim decides by the key, and by the token of the row.

-- ---- single messages

-- Takes a due row that the caller has locked, or the one that replaces it, and returns it with the state "waiting".
--
-- Rows that need no attempt are finished, and returned with another state.  If the work is committed, the row is deleted,
-- and has the state "duplicate".  A message with other content than the committed one, with a newer variant that has failed,
-- without attempts left, or with a body over p_body_max bytes becomes mismatch or failed.
-- A message whose key is busy is due again a little later, so that the messages behind it can run.
--
-- If nobody has reported how an attempt ended, the whole daemon ended, and each message that ran then may be the
-- reason.  Such an attempt does not count.  But after the second one, the message must run alone in the daemon:
-- without p_alone its row is returned unchanged, still due.  If that happens too often, the message has
-- failed.  Redelivered messages are counted in `started`, with the same rules.
CREATE OR REPLACE FUNCTION @schema@.take_row(
  p_row tid, p_attempts_max integer, p_crashes_max integer, p_lease_ms bigint, p_body_max bigint, p_alone boolean,
  p_by_inbox boolean, p_rules integer)
RETURNS SETOF @schema@.parked
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ @PLAN_ONCE@ AS $$
DECLARE
  r           @schema@.parked;
  v_committed bytea;
  v_newer     bigint;
  v_has_key   boolean;
BEGIN
  SELECT * INTO STRICT r FROM @schema@.parked x WHERE x.ctid = p_row;
  v_newer := CASE WHEN r.debounce_until IS NOT NULL THEN @schema@.fold_entity(r) END;
  LOOP
    IF v_newer IS NOT NULL THEN -- It runs in this turn, or a client that keeps repeating a request would never get one.
      SELECT x.ctid INTO p_row FROM @schema@.parked x
      WHERE x.id = v_newer AND x.next_at <= clock_timestamp() AND x.rules + 0 = r.rules AND
        x.group_name IS NOT DISTINCT FROM r.group_name AND x.token <> ALL (@schema@.tokens_in_batches(r.consumer))
      FOR UPDATE SKIP LOCKED;
      IF NOT FOUND THEN
        RETURN;
      END IF;
      SELECT * INTO r FROM @schema@.parked x WHERE x.ctid = p_row;
    END IF;
    IF NOT pg_try_advisory_xact_lock(@schema@.key_lock(r.consumer, r.key)) THEN
      PERFORM @schema@.postpone_parked(ARRAY[r.id], clock_timestamp() + interval '500 ms');
      RETURN;
    END IF;
    v_has_key := NOT r.is_unread AND (p_rules IS NOT NULL OR NOT @schema@.has_old_key(r.consumer, r.key, r.parked_at));
    SELECT x.fingerprint INTO v_committed FROM @schema@.inbox x
    WHERE p_by_inbox AND v_has_key AND x.consumer = r.consumer AND x.key = r.key AND
      @schema@.are_comparable(x.fingerprint, r.fingerprint); -- Otherwise the attempt ends in park_row.
    v_newer := CASE WHEN v_committed IS NULL AND NOT r.is_unread THEN @schema@.newer_content(r.id) END;
    EXIT WHEN v_newer IS NULL OR NOT @schema@.yield_to_variant(r, v_newer);
  END LOOP;

  IF NOT @schema@.fingerprints_differ(v_committed, r.fingerprint) THEN
    SELECT NULL INTO r.body;
    FOR r.id, r.state, r.key IN
      SELECT coalesce(f.id, r.id), CASE WHEN f.id IS NULL THEN 'debounced' ELSE 'duplicate' END, coalesce(f.superseded, r.key)
      FROM @schema@.finish_row(r.id, r.token, NULL) f
    LOOP
      RETURN NEXT r;
    END LOOP;
    RETURN;
  -- The claim looks at the entity only if the consumer still has an order, and only after a group has used its rate.
  ELSIF v_committed IS NULL AND r.entity IS NOT NULL THEN
    IF @schema@.unfold_from(r) THEN
      RETURN;
    ELSIF (r.group_name IS NOT NULL OR r.debounce_until IS NOT NULL OR
        EXISTS (SELECT FROM @schema@.rules u WHERE u.id = p_rules AND NOT u.definition ? 'entity')) AND
      v_newer IS NULL AND @schema@.wait_behind(r) THEN
      RETURN;
    END IF;
  END IF;
  r.state := 'failed';
  IF v_committed IS NOT NULL THEN
    SELECT 'mismatch', 'mismatch', 'the key is known with other content', '' INTO r.state, r.reason, r.detail, r.sqlstate;
  ELSIF v_newer IS NOT NULL THEN
    SELECT 'superseded', format('parked message %s is its newer content', v_newer), '' INTO r.reason, r.detail, r.sqlstate;
  ELSIF r.token = r.run_token AND r.unanswered > p_crashes_max THEN
    SELECT 'harmful', 'daemon_crashed',
      format('the whole daemon ended each of the last %s times that it ran', r.unanswered + 1), ''
    INTO r.last_outcome, r.reason, r.detail, r.sqlstate;
  ELSIF r.token IS DISTINCT FROM r.run_token AND (r.attempts >= p_attempts_max OR r.crashes >= p_crashes_max) THEN
    -- It had more attempts when it was parked, with another configuration.
    r.detail := format('it has no runs left (runs %s of %s, crashes %s of %s); before: %s',
      r.attempts, p_attempts_max, r.crashes, p_crashes_max, r.detail);
  ELSIF r.body_size > p_body_max THEN
    SELECT 'too_large', format('body of %s bytes is over max_message_bytes = %s', r.body_size, p_body_max), ''
    INTO r.reason, r.detail, r.sqlstate;
  ELSIF r.token = r.run_token AND r.unanswered > 0 AND NOT p_alone THEN
    r.state := 'waiting';
    RETURN NEXT r;
    RETURN;
  ELSE
    SELECT * INTO r FROM @schema@.take_parked(ARRAY[p_row], p_lease_ms);
    r.key := CASE WHEN v_has_key THEN r.key END; -- Without a key, the daemon reads the message, and calls readmit.
    r.fingerprint := @schema@.plain_fingerprint(r.fingerprint);
    RETURN NEXT r;
    RETURN;
  END IF;
  r.entry := @schema@.own_entry();
  PERFORM @schema@.settle_parked(r);
  RETURN QUERY SELECT * FROM @schema@.parked x WHERE x.id = r.id;
END $$;

-- Locks and returns up to p_most due rows of the rules p_rules, in the order in which they came due.  They are of one of
-- p_lanes: the urgent one, or else the lane whose first message is due longest.  A replay goes first every other time.
-- p_rules NULL is for take_due, and stands for all messages but those of other entries.
CREATE OR REPLACE FUNCTION @schema@.lock_due(p_consumer integer, p_rules integer, p_lanes text[], p_most integer)
RETURNS tid[] LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ @PLAN_ONCE@ AS $$
DECLARE
  c_now   CONSTANT timestamptz := clock_timestamp();
  c_taken CONSTANT bigint[] := @schema@.tokens_in_batches(p_consumer);
  c_limit CONSTANT record := @schema@.replay_limit(p_consumer, p_most);
  c_coin  CONSTANT boolean := random() < 0.5;
  l       record;
  v_rows  tid[] := '{}';
BEGIN
  FOR l IN
    SELECT * FROM @schema@.due_lanes(p_consumer, p_rules) x
    WHERE x.rules <> p_rules OR x.next_at <= c_now AND (p_rules IS NULL OR x.lane = ANY (p_lanes))
    ORDER BY x.rules = p_rules, x.lane <> 'urgent', (x.lane = 'replay') = c_coin, x.next_at
  LOOP
    IF l.rules <> p_rules THEN -- Another daemon may have renamed a part of an entity's messages just now.
      EXIT WHEN (@schema@.compare_rules(p_rules, l.rules)).orders_differ;
      CONTINUE;
    END IF;
    v_rows := ARRAY(
      SELECT x.ctid FROM @schema@.parked x
      WHERE x.rules >= 0 AND x.consumer = p_consumer AND x.rules = l.rules AND x.lane = l.lane AND
        x.next_at BETWEEN l.next_at AND c_now AND x.token NOT IN (SELECT unnest(c_taken)) AND (p_rules > 0 OR
          coalesce(x.entry, (SELECT c.name FROM @schema@.consumer c WHERE c.id = p_consumer))
            <> ALL (@schema@.other_entries())) AND
        ((x.replay = c_limit.replay AND x.last_outcome = 'none') IS NOT TRUE OR x.replay_of <= c_limit.last)
      ORDER BY x.next_at LIMIT p_most FOR UPDATE SKIP LOCKED);
    EXIT WHEN v_rows <> '{}';
  END LOOP;
  RETURN v_rows;
END $$;

-- ---- batches

-- Returns how many of the first locked rows can run together, because take_row would have nothing to decide about them.
-- With p_may_follow, a message may run behind the one before it of its entity.  Returns NULL if the first message follows
-- one of a batch that has just been taken: that batch ends sooner than the followers could be parked behind it.
CREATE OR REPLACE FUNCTION @schema@.count_together(
  p_rows tid[], p_attempts_max integer, p_body_max bigint, p_bytes bigint, p_may_follow boolean) RETURNS integer
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ @NO_BITMAP@ @PLAN_ONCE@ AS $$
DECLARE
  r       record;
  v_older record;
  v_count integer := 0;
BEGIN
  FOR r IN
    SELECT x.* FROM unnest(p_rows) t (at), LATERAL (
      SELECT p.id, p.consumer, p.entity, p.place, p.body_size, p.debounce_until,
        p.key IS NULL OR p.is_unread OR p.replaces > 0 OR p.runs_alone OR
        p.replay IS NOT NULL AND p.entity = @schema@.replay_key(p.replay, 0) OR -- Its entity is not known: see feed_replay.
        p.token = p.run_token OR p.crashes + p.losses + p.unanswered > 0 OR
        p.last_outcome = 'harmful' OR p.attempts >= p_attempts_max OR p.body_size > p_body_max OR p.place = 0 OR
        p.not_before > clock_timestamp() AND NOT p.is_released OR
        p.entity IS NOT NULL AND (
          SELECT true FROM @schema@.parked w
          WHERE w.consumer = p.consumer AND w.entity = p.entity AND w.place > p.place AND w.replaces > 0 AND
            (w.debounce_until IS NOT NULL OR w.original IS NOT NULL) ORDER BY w.place LIMIT 1) OR
        (SELECT true FROM @schema@.parked o WHERE o.consumer = p.consumer AND o.key = p.key AND o.id <> p.id LIMIT 1)
          AS is_special
      FROM @schema@.parked p WHERE p.ctid = t.at OFFSET 0) x
  LOOP
    p_bytes := p_bytes - r.body_size;
    EXIT WHEN r.is_special OR p_bytes < 0;
    IF r.entity IS NOT NULL THEN -- A debounced message may also be replaced by a later one.
      SELECT p.ctid AS at, p.token INTO v_older FROM @schema@.parked p
      WHERE p.consumer = r.consumer AND p.entity = r.entity AND @IS_IN_ORDER@ AND p.id <> r.id AND
        p.place <= CASE WHEN r.debounce_until IS NULL THEN r.place ELSE 9223372036854775807 END
      ORDER BY p.place DESC LIMIT 1;
      IF FOUND AND NOT (p_may_follow AND r.debounce_until IS NULL AND v_older.at = ANY (p_rows[:v_count])) THEN
        RETURN CASE WHEN v_count > 0 OR NOT EXISTS (
          SELECT FROM @schema@.batches_of(r.consumer) b
          WHERE v_older.token = ANY (b.tokens) AND b.taken_at > now() - interval '500 ms')
          THEN v_count END;
      END IF;
    END IF;
    v_count := v_count + 1;
  END LOOP;
  RETURN v_count;
END $$;

-- Takes locked rows as the batch p_batch, and returns them in their order.
CREATE OR REPLACE FUNCTION @schema@.take_batch(p_rows tid[], p_batch bigint, p_lease_ms bigint) RETURNS SETOF @schema@.parked
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
BEGIN
  INSERT INTO @schema@.due_batch (consumer, id, rules, taken_at, until, parked, tokens, groups)
  SELECT min(x.consumer), p_batch, min(x.rules), clock_timestamp(), clock_timestamp() + p_lease_ms * interval '1 ms',
    array_agg(x.id), array_agg(x.token), array_agg(DISTINCT x.group_name) FILTER (WHERE x.group_name IS NOT NULL)
  FROM @schema@.parked x WHERE x.ctid = ANY (p_rows);
  RETURN QUERY SELECT x.* FROM unnest(p_rows) t (at), LATERAL (SELECT * FROM @schema@.parked p WHERE p.ctid = t.at OFFSET 0) x;
END $$;

-- Ends a batch.  The messages that it has left unchanged are due again, in their old places.  Those of p_alone, or all if
-- that is NULL, run singly from now on.  While a lost session still locks a row, the batch stays, for take_messages to end.
CREATE OR REPLACE FUNCTION @schema@.end_batch(p_consumer integer, p_batch bigint, p_alone bigint[]) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @NO_BITMAP@ @PLAN_ONCE@ AS $$
DECLARE
  b @schema@.due_batch;
  r @schema@.parked;
BEGIN
  SELECT * INTO b FROM @schema@.due_batch x WHERE x.consumer = p_consumer AND x.id = p_batch FOR UPDATE SKIP LOCKED;
  IF NOT FOUND THEN
    RETURN;
  ELSIF b.spacing IS NOT NULL AND p_alone IS NOT NULL THEN
    -- A group whose message has had no attempt gets its rate back, unless it has used more or was refused since.
    UPDATE @schema@.group_limit x SET free_at = x.free_at - b.spacing WHERE x.ctid = ANY (ARRAY(
      SELECT g.at FROM @schema@.parked p, LATERAL (
        SELECT l.ctid AS at FROM @schema@.group_limit l
        WHERE l.consumer = p_consumer AND l.name = p.group_name AND l.begun IS DISTINCT FROM 0 AND
          l.free_at < b.taken_at + 1.5 * b.spacing FOR UPDATE SKIP LOCKED) g
      WHERE p.id = ANY (b.parked) AND p.token = ANY (b.tokens)));
  END IF;
  IF p_alone IS DISTINCT FROM '{}' THEN
    FOR r IN
      SELECT * FROM @schema@.parked p WHERE p.id = ANY (coalesce(p_alone, b.parked)) AND p.token = ANY (b.tokens)
      FOR UPDATE SKIP LOCKED
    LOOP
      r.runs_alone := true;
      PERFORM @schema@.settle_parked(r);
    END LOOP;
    IF p_alone IS NULL AND EXISTS (SELECT FROM @schema@.parked p WHERE p.id = ANY (b.parked) AND p.token = ANY (b.tokens)) THEN
      UPDATE @schema@.due_batch x SET until = least(x.until, now()) WHERE x.consumer = p_consumer AND x.id = p_batch;
      RETURN;
    END IF;
  END IF;
  DELETE FROM @schema@.due_batch x WHERE x.consumer = b.consumer AND x.id = b.id;
  IF b.groups IS NOT NULL THEN -- A group with other messages has got a turn since, and may be waiting for room.
    INSERT INTO @schema@.group_turn (at, rules, name, since) SELECT now(), b.rules, g.name, min(g.since) FROM (
      SELECT p.group_name, p.next_at FROM @schema@.parked p WHERE p.id = ANY (b.parked) UNION ALL
      SELECT n, NULL FROM unnest(b.groups) n
      WHERE (SELECT true FROM @schema@.group_turn t WHERE t.name = n AND t.at >= b.taken_at LIMIT 1)) g (name, since)
    WHERE g.name IS NOT NULL GROUP BY g.name;
  END IF;
END $$;

-- Locks the rows of several messages in their claim.  Returns the positions of those that cannot run: the row is locked or
-- changed, or another content of the key has been parked since it was taken.
CREATE OR REPLACE FUNCTION @schema@.claim_parked(p_ids bigint[], p_tokens bigint[]) RETURNS SETOF bigint
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @NO_BITMAP@ @PLAN_ONCE@ AS $$
BEGIN
  RETURN QUERY SELECT t.n FROM unnest(p_ids, p_tokens) WITH ORDINALITY t (id, token, n) WHERE (
    SELECT (SELECT true FROM @schema@.parked o WHERE o.consumer = p.consumer AND o.key = p.key AND o.id <> p.id LIMIT 1) IS NULL
    FROM @schema@.parked p WHERE p.id = t.id AND p.token = t.token AND p.state || '' = 'waiting' AND p.replaces = 0
    FOR UPDATE SKIP LOCKED) IS NOT TRUE;
END $$;

-- Deletes rows that claim_parked has locked, with the commit of their work.
CREATE OR REPLACE FUNCTION @schema@.finish_claimed(p_ids bigint[]) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  PERFORM @schema@.delete_parked(p_ids);
END $$;

-- ---- what workers call

-- Takes the next due messages: up to p_most of them with p_bytes together, or else one by take_row.  The rows that
-- were finished on the way come first.  A last row of NULLs says that nothing was taken, but that there is more to look at.
-- Messages of a group begin p_interval apart, unless that is NULL.  p_concurrency of them run at once: 0 sets no limit, and
-- NULL says that the rules have no groups.  p_batch is NULL for calls, which end one by one.
CREATE OR REPLACE FUNCTION @schema@.take_messages(
  p_consumer integer, p_attempts_max integer, p_crashes_max integer, p_lease_ms bigint, p_body_max bigint, p_alone boolean,
  p_by_inbox boolean, p_rules integer, p_lanes text[], p_most integer, p_bytes bigint, p_batch bigint,
  p_interval interval, p_concurrency integer)
RETURNS SETOF @schema@.parked
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @NO_BITMAP@ @PLAN_ONCE@ AS $$
DECLARE
  r            @schema@.parked;
  v_turns      @schema@.group_turn[];
  v_rows       tid[];
  v_names      bytea[]; -- These are the groups of v_rows.
  v_taken      integer;
  v_is_over    boolean;
  v_groups     integer := p_most;
  v_locks_left integer := 100;
BEGIN
  PERFORM @schema@.end_batch(p_consumer, b.id, NULL) FROM @schema@.batches_of(p_consumer) b WHERE b.until <= now();
  IF 'awaited' = ANY (p_lanes) THEN -- New messages of their entities may wait for those of a replay.
    p_lanes := p_lanes || 'replay'::text;
  END IF;
  WHILE v_locks_left > 0 LOOP
    IF p_concurrency IS NULL THEN
      v_rows := @schema@.lock_due(p_consumer, p_rules, p_lanes, p_most);
      v_is_over := v_rows = '{}';
    ELSE
      v_turns := @schema@.begin_turns(p_consumer, p_rules, v_groups);
      SELECT * INTO v_rows, v_names FROM @schema@.lock_due_of_groups(
        p_consumer, v_turns, p_lanes, p_most, p_interval, p_concurrency, p_batch IS NULL, p_lease_ms);
      v_is_over := v_turns = '{}';
    END IF;
    IF v_is_over THEN
      RETURN;
    END IF;

    v_taken := 0;
    IF v_rows <> '{}' AND (p_most > 1 OR @schema@.tokens_in_batches(p_consumer) <> '{}') THEN
      v_taken := @schema@.count_together(v_rows, p_attempts_max, p_body_max, p_bytes,
        p_batch IS NOT NULL AND (SELECT u.definition ? 'entity' FROM @schema@.rules u WHERE u.id = p_rules));
    END IF;
    v_is_over := v_taken IS NULL OR v_taken > 1;
    IF v_taken > 1 AND p_batch IS NULL THEN
      RETURN QUERY SELECT * FROM @schema@.take_parked(v_rows[:v_taken], p_lease_ms);
    ELSIF v_taken > 1 THEN
      RETURN QUERY SELECT * FROM @schema@.take_batch(v_rows[:v_taken], p_batch, p_lease_ms);
      IF p_concurrency IS NULL THEN -- Such a batch counts nothing that a crash could undo.
        PERFORM set_config('synchronous_commit', 'off', true);
      ELSIF p_interval > '50 ms' THEN
        UPDATE @schema@.due_batch b SET spacing = p_interval WHERE b.consumer = p_consumer AND b.id = p_batch;
      END IF;
    ELSIF v_rows <> '{}' AND NOT v_is_over THEN
      r := NULL;
      FOR r IN SELECT * FROM @schema@.take_row(
        v_rows[1], p_attempts_max, p_crashes_max, p_lease_ms, p_body_max, p_alone, p_by_inbox, p_rules)
      LOOP
        RETURN NEXT r;
      END LOOP;
      v_is_over := r.state IS NOT DISTINCT FROM 'waiting';
      v_taken := (v_is_over AND r.changed_at >= now())::integer;
    END IF;

    IF p_concurrency IS NOT NULL THEN
      -- A group whose message has only been finished or postponed has had its turn, too.
      PERFORM @schema@.end_turns(p_consumer, v_turns, v_names, coalesce(v_taken, 0), NOT v_is_over, p_interval);
      v_groups := CASE WHEN v_rows = '{}' THEN least(2 * v_groups, 100) ELSE 1 END;
    END IF;
    IF v_is_over THEN
      RETURN;
    END IF;
    p_most := CASE WHEN v_rows = '{}' THEN p_most ELSE 1 END;
    v_locks_left := v_locks_left - coalesce(cardinality(v_turns), 1);
  END LOOP;
  IF 'delayed' = ANY (p_lanes) THEN
    RETURN NEXT NULL::@schema@.parked;
  END IF;
END $$;
