-- SPDX-License-Identifier: MIT
-- These functions take parked messages that are due.  Workers call take_messages, at the end of this file.
--
-- Taking a single message writes its row, which counts the attempt in advance.  batches.sql explains how several are taken.

-- ---- single messages

-- Deletes the due row r, whose work is committed.  Returns a row with the state "duplicate" for it and for each of its
-- copies, and one with the state "debounced" for each key that it has superseded.
CREATE OR REPLACE FUNCTION @schema@.finish_duplicate(r @schema@.parked) RETURNS SETOF @schema@.parked
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  v_gone   record;
  v_report @schema@.parked := r;
BEGIN
  v_report.body := NULL;
  FOR v_gone IN SELECT * FROM @schema@.finish_row(r.id, r.token, NULL) LOOP
    v_report.id := coalesce(v_gone.id, r.id);
    v_report.key := coalesce(v_gone.superseded, r.key);
    v_report.state := CASE WHEN v_gone.id IS NULL THEN 'debounced' ELSE 'duplicate' END;
    RETURN NEXT v_report;
  END LOOP;
END $$;

-- Returns whether the order of its entity keeps the due row r from running now, and lets it wait if so.  Mostly that is left to
-- the claim.  But the claim looks at the entity only while the rules have an order, and only after a group has used its rate.
-- A row that is not p_is_newest of its variants is about to fail, and waits for no older message.
CREATE OR REPLACE FUNCTION @schema@.waits_for_order(r @schema@.parked, p_rules integer, p_is_newest boolean) RETURNS boolean
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ @PLAN_ONCE@ AS $$
BEGIN
  IF @schema@.unfold_from(r) THEN
    RETURN true;
  ELSIF p_is_newest AND (r.group_name IS NOT NULL OR r.debounce_until IS NOT NULL OR
    EXISTS (SELECT FROM @schema@.rules u WHERE u.id = p_rules AND NOT u.definition ? 'entity')) THEN
    RETURN @schema@.wait_behind(r);
  END IF;
  RETURN false;
END $$;

-- Takes a due row that the caller has locked, or the one that replaces it, and returns it with the state "waiting".
--
-- Rows that need no attempt are finished, and returned with another state.  If the work is committed, the row is deleted,
-- and has the state "duplicate".  A message with other content than the committed one, with a newer variant that has failed,
-- without attempts left, or with a body over p_body_max bytes becomes mismatch or failed.
-- A message whose key is busy is due again a little later, so that the messages behind it can run.  A sleeping one is only
-- roused, because an older one of its entity may be next then.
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
  v_newer     bigint; -- This row runs in place of r.  A plain message has none, and passes the loop once.
  v_committed bytea;  -- The inbox has this fingerprint for the key.
BEGIN
  SELECT * INTO STRICT r FROM @schema@.parked x WHERE x.ctid = p_row;
  IF r.is_asleep THEN
    PERFORM @schema@.postpone_parked(ARRAY[r.id], clock_timestamp() + random() * interval '50 ms' + '10 ms')
    WHERE NOT @schema@.rouse(r.id, r.consumer, r.entity);
    RETURN;
  END IF;
  v_newer := CASE WHEN r.debounce_until IS NOT NULL THEN @schema@.fold_entity(r) END;
  LOOP
    IF v_newer IS NOT NULL THEN
      p_row := @schema@.lock_winner(r, v_newer);
      IF p_row IS NULL THEN
        RETURN;
      END IF;
      SELECT * INTO r FROM @schema@.parked x WHERE x.ctid = p_row;
    END IF;
    IF NOT pg_try_advisory_xact_lock(@schema@.key_lock(r.consumer, r.key)) THEN
      PERFORM @schema@.postpone_parked(ARRAY[r.id], clock_timestamp() + interval '500 ms');
      RETURN;
    END IF;
    SELECT x.fingerprint INTO v_committed FROM @schema@.inbox x
    WHERE p_by_inbox AND NOT r.is_unread AND x.consumer = r.consumer AND x.key = r.key AND
      @schema@.are_comparable(x.fingerprint, r.fingerprint) AND -- Otherwise park_row decides after the claim.
      (coalesce(x.labels, '') IN ('', r.labels) OR @schema@.fingerprints_differ(x.fingerprint, r.fingerprint));
    v_newer := CASE WHEN v_committed IS NULL AND NOT r.is_unread THEN @schema@.newer_content(r.id) END;
    EXIT WHEN v_newer IS NULL OR NOT @schema@.yield_to_variant(r, v_newer);
  END LOOP;

  IF NOT @schema@.fingerprints_differ(v_committed, r.fingerprint) THEN
    RETURN QUERY SELECT * FROM @schema@.finish_duplicate(r);
    RETURN;
  ELSIF v_committed IS NULL AND r.entity IS NOT NULL AND @schema@.waits_for_order(r, p_rules, v_newer IS NULL) THEN
    RETURN;
  END IF;

  IF v_committed IS NOT NULL THEN
    PERFORM @schema@.fail_parked(r, 'mismatch', 'the key is known with other content');
  ELSIF v_newer IS NOT NULL THEN
    PERFORM @schema@.fail_parked(r, 'superseded', format('parked message %s is its newer content', v_newer));
  ELSIF r.token = r.run_token AND r.unanswered > p_crashes_max THEN
    PERFORM @schema@.fail_parked(r, 'daemon_crashed',
      format('the whole daemon ended each of the last %s times that it ran', r.unanswered + 1));
  ELSIF r.token IS DISTINCT FROM r.run_token AND (r.attempts >= p_attempts_max OR r.crashes >= p_crashes_max) THEN
    -- It had more attempts when it was parked, with another configuration.
    PERFORM @schema@.fail_parked(r, NULL, format('it has no runs left (runs %s of %s, crashes %s of %s); before: %s',
      r.attempts, p_attempts_max, r.crashes, p_crashes_max, r.detail));
  ELSIF r.body_size > p_body_max THEN
    PERFORM @schema@.fail_parked(r, 'too_large',
      format('body of %s bytes is over max_message_bytes = %s', r.body_size, p_body_max));
  ELSIF r.token = r.run_token AND r.unanswered > 0 AND NOT p_alone THEN
    RETURN NEXT r;
    RETURN;
  ELSE
    SELECT * INTO r FROM @schema@.take_parked(ARRAY[p_row], p_lease_ms);
    r.key := CASE WHEN NOT r.is_unread THEN r.key END; -- Without a key, the daemon reads the message, and calls readmit.
    r.fingerprint := @schema@.plain_fingerprint(r.fingerprint);
    RETURN NEXT r;
    RETURN;
  END IF;
  RETURN QUERY SELECT * FROM @schema@.parked x WHERE x.id = r.id; -- It has failed.
END $$;

-- ---- the next messages

-- Locks and returns up to p_most due rows of the rules p_rules, in the order in which they came due.  They are of one of
-- p_lanes: the urgent one, or else the lane whose first message is due longest.  A replay goes first every other time.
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
    WHERE x.rules <> p_rules OR x.next_at <= c_now AND x.lane = ANY (p_lanes)
    ORDER BY x.rules = p_rules, x.lane <> 'urgent', (x.lane = 'replay') = c_coin, x.next_at
  LOOP
    IF l.rules <> p_rules THEN -- Another daemon may just have moved some messages of an entity to rules with another order.
      EXIT WHEN (@schema@.compare_rules(p_rules, l.rules)).orders_differ;
      CONTINUE;
    END IF;
    v_rows := ARRAY(
      SELECT x.ctid FROM @schema@.parked x
      WHERE x.@IN_DUE_INDEX@ AND x.consumer = p_consumer AND x.rules = l.rules AND x.lane = l.lane AND
        x.next_at BETWEEN l.next_at AND c_now AND x.token NOT IN (SELECT unnest(c_taken)) AND
        ((x.replay = c_limit.replay AND x.last_outcome = 'none') IS NOT TRUE OR x.replay_of <= c_limit.last)
      ORDER BY x.next_at LIMIT p_most FOR UPDATE SKIP LOCKED);
    EXIT WHEN v_rows <> '{}';
  END LOOP;
  RETURN v_rows;
END $$;

-- Does take_messages for a consumer with groups.  Each pass begins the turns of some groups, takes from their messages, and ends
-- these turns.
CREATE OR REPLACE FUNCTION @schema@.take_in_turns(
  p_consumer integer, p_attempts_max integer, p_crashes_max integer, p_lease_ms bigint, p_body_max bigint, p_alone boolean,
  p_by_inbox boolean, p_rules integer, p_lanes text[], p_most integer, p_bytes bigint, p_batch bigint,
  p_interval interval, p_concurrency integer)
RETURNS SETOF @schema@.parked
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @NO_BITMAP@ @PLAN_ONCE@ AS $$
DECLARE
  r            @schema@.parked;
  v_turns      @schema@.group_turn[];
  v_due        record;
  v_taken      integer;
  v_is_over    boolean;
  v_groups     integer := p_most;
  v_locks_left integer := 100; -- Each group keeps an advisory lock until the commit.
BEGIN
  WHILE v_locks_left > 0 LOOP
    v_turns := @schema@.begin_turns(p_consumer, p_rules, v_groups);
    IF v_turns = '{}' THEN
      RETURN;
    END IF;
    v_due := @schema@.lock_due_of_groups(
      p_consumer, v_turns, p_lanes, p_most, p_interval, p_concurrency, p_batch IS NULL, p_lease_ms);

    v_taken := @schema@.batch_size(p_consumer, p_rules, v_due.places, p_most, p_attempts_max, p_body_max, p_bytes, p_batch);
    v_is_over := v_taken IS NULL OR v_taken > 1;
    IF v_taken > 1 AND p_batch IS NULL THEN
      RETURN QUERY SELECT * FROM @schema@.take_parked(v_due.places[:v_taken], p_lease_ms);
    ELSIF v_taken > 1 THEN
      RETURN QUERY SELECT * FROM @schema@.take_batch(v_due.places[:v_taken], p_batch, p_lease_ms);
      IF p_interval > '50 ms' THEN -- A low rate is worth a refund: see refund_rate.
        UPDATE @schema@.due_batch b SET spacing = p_interval WHERE b.consumer = p_consumer AND b.id = p_batch;
      END IF;
    ELSIF v_due.places <> '{}' AND NOT v_is_over THEN
      FOR r IN SELECT * FROM @schema@.take_row(
        v_due.places[1], p_attempts_max, p_crashes_max, p_lease_ms, p_body_max, p_alone, p_by_inbox, p_rules)
      LOOP
        RETURN NEXT r;
      END LOOP;
      v_is_over := r.state IS NOT DISTINCT FROM 'waiting';
      v_taken := (v_is_over AND r.changed_at >= now())::integer; -- A row that must run alone may be returned unchanged.
    END IF;

    -- A group whose message has only been finished or postponed has had its turn, too.
    PERFORM @schema@.end_turns(p_consumer, v_turns, v_due.names, coalesce(v_taken, 0), NOT v_is_over, p_interval);
    IF v_is_over THEN
      RETURN;
    ELSIF v_due.places = '{}' THEN -- These groups have no room, so the next pass looks at more of them.
      v_groups := least(2 * v_groups, 100);
    ELSE
      v_groups := 1;
      p_most := 1;
    END IF;
    v_locks_left := v_locks_left - cardinality(v_turns);
  END LOOP;
  IF 'delayed' = ANY (p_lanes) THEN
    RETURN NEXT NULL::@schema@.parked;
  END IF;
END $$;

-- Takes the next due messages: up to p_most of them with p_bytes together, or else one by take_row.  The rows that
-- were finished on the way come first.  A last row of NULLs says that nothing was taken, but that there is more to look at.
--
-- p_batch: the id for a batch; NULL for calls, which end one by one.
-- p_interval: messages of a group begin so far apart; NULL sets no limit.
-- p_concurrency: so many messages of a group run at once; 0 sets no limit, and NULL says that the rules have no groups.
CREATE OR REPLACE FUNCTION @schema@.take_messages(
  p_consumer integer, p_attempts_max integer, p_crashes_max integer, p_lease_ms bigint, p_body_max bigint, p_alone boolean,
  p_by_inbox boolean, p_rules integer, p_lanes text[], p_most integer, p_bytes bigint, p_batch bigint,
  p_interval interval, p_concurrency integer)
RETURNS SETOF @schema@.parked
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @NO_BITMAP@ @PLAN_ONCE@ AS $$
DECLARE
  c_passes CONSTANT integer := 100; -- Each pass keeps the advisory lock of a key until the commit.
  r        @schema@.parked;
  v_rows   tid[];
  v_size   integer;
BEGIN
  PERFORM @schema@.end_batch(p_consumer, b.id, NULL) FROM @schema@.batches_of(p_consumer) b WHERE b.until <= now();
  PERFORM @schema@.pass_wakeups();
  IF 'awaited' = ANY (p_lanes) THEN -- New messages of their entities may wait for those of a replay.
    p_lanes := p_lanes || 'replay'::text;
  END IF;
  IF p_concurrency IS NOT NULL THEN
    RETURN QUERY SELECT * FROM @schema@.take_in_turns(p_consumer, p_attempts_max, p_crashes_max, p_lease_ms, p_body_max, p_alone,
      p_by_inbox, p_rules, p_lanes, p_most, p_bytes, p_batch, p_interval, p_concurrency);
    RETURN;
  END IF;

  FOR i IN 1 .. c_passes LOOP
    v_rows := @schema@.lock_due(p_consumer, p_rules, p_lanes, p_most);
    IF v_rows = '{}' THEN
      RETURN;
    END IF;
    IF p_batch IS NOT NULL AND cardinality(v_rows) > 1 AND
      EXISTS (SELECT FROM @schema@.parked x WHERE x.ctid = ANY (v_rows) AND x.debounce_until IS NOT NULL) THEN
      v_rows := @schema@.fold_due(v_rows);
      EXIT WHEN v_rows = '{}';
    END IF;
    IF p_batch IS NOT NULL AND cardinality(v_rows) < p_most THEN
      v_rows := v_rows || @schema@.lock_followers(v_rows, p_most / cardinality(v_rows) - 1);
    END IF;
    v_size := @schema@.batch_size(p_consumer, p_rules, v_rows, p_most, p_attempts_max, p_body_max, p_bytes, p_batch);
    IF v_size IS NULL THEN
      RETURN;
    ELSIF v_size > 1 AND p_batch IS NULL THEN
      RETURN QUERY SELECT * FROM @schema@.take_parked(v_rows[:v_size], p_lease_ms);
      RETURN;
    ELSIF v_size > 1 THEN
      RETURN QUERY SELECT * FROM @schema@.take_batch(v_rows[:v_size], p_batch, p_lease_ms);
      PERFORM set_config('synchronous_commit', 'off', true); -- Such a batch counts nothing that a crash could undo.
      RETURN;
    END IF;
    FOR r IN SELECT * FROM @schema@.take_row(
      v_rows[1], p_attempts_max, p_crashes_max, p_lease_ms, p_body_max, p_alone, p_by_inbox, p_rules)
    LOOP
      RETURN NEXT r;
    END LOOP;
    IF r.state = 'waiting' THEN -- A loop without rows leaves r NULL.
      RETURN;
    END IF;
    p_most := 1; -- That row needed no attempt, and the next one probably needs none either.
  END LOOP;
  IF 'delayed' = ANY (p_lanes) THEN
    RETURN NEXT NULL::@schema@.parked;
  END IF;
END $$;
