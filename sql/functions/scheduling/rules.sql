-- SPDX-License-Identifier: MIT
-- These functions decide which daemon runs a parked message when the configurations of daemons differ.
--
-- A daemon runs only messages that are stored under its own rules.  The daemon with the newest rules reads the other
-- messages again, and stores their facts under its rules.  docs/retries.md says when it may.

-- A daemon says which rules it has, and gets their id.  Rules that are known become the newest again only if this daemon
-- had others before, or if an operator has accepted them.  So the restart of an outdated daemon changes nothing.
CREATE OR REPLACE FUNCTION @schema@.register_rules(p_consumer integer, p_entry text, p_daemon text, p_definition jsonb)
RETURNS integer LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  c_daemons_kept CONSTANT integer := 100; -- The list is limited, because containers keep getting new names.
  v_rekeyed_at  timestamptz;
  v_id          integer;
  v_has_changed boolean;
BEGIN
  SELECT c.rekeyed_at INTO v_rekeyed_at FROM @schema@.consumer c WHERE c.id = p_consumer FOR NO KEY UPDATE;
  SELECT r.id INTO v_id FROM @schema@.rules r
  WHERE r.consumer = p_consumer AND r.entry = p_entry AND r.definition = p_definition;
  IF NOT FOUND THEN
    INSERT INTO @schema@.rules (consumer, entry, definition) VALUES (p_consumer, p_entry, p_definition)
    RETURNING id INTO v_id;
  END IF;
  UPDATE @schema@.rules r SET daemons = array_remove(r.daemons, p_daemon)
  WHERE r.consumer = p_consumer AND r.id <> v_id AND p_daemon = ANY (r.daemons) AND
    r.entry <> ALL (@schema@.other_entries());
  v_has_changed := FOUND;
  UPDATE @schema@.rules r
  SET daemons = (p_daemon || array_remove(r.daemons, p_daemon))[:c_daemons_kept],
      since = CASE WHEN v_has_changed OR r.since < v_rekeyed_at THEN clock_timestamp() ELSE r.since END
  WHERE r.id = v_id AND (p_daemon <> ALL (r.daemons) OR r.since < v_rekeyed_at);
  RETURN v_id;
END $$;

-- Returns all fingerprint rules that a consumer has had, or no rows if its rules were never changed.
CREATE OR REPLACE FUNCTION @schema@.fingerprint_rules(p_consumer integer) RETURNS SETOF text
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
  SELECT DISTINCT route.value ->> 'fingerprint'
  FROM @schema@.consumer c JOIN @schema@.rules r ON r.consumer = c.id, jsonb_each(r.definition -> 'routes') route
  WHERE c.id = p_consumer AND c.rekeyed_at IS NOT NULL
$$;

-- Returns the rules and lanes that have parked messages, each with its earliest next_at, which may be NULL.  It jumps through the
-- index from lane to lane, and so reads one row of each.
CREATE OR REPLACE FUNCTION @schema@.parked_lanes(p_consumer integer)
RETURNS TABLE (rules integer, lane text, next_at timestamptz)
LANGUAGE plpgsql STABLE ROWS 4 SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ @PLAN_ONCE@ AS $$
DECLARE
  v_first record;
BEGIN
  rules := -1;
  LOOP
    SELECT x.rules, x.lane, x.next_at INTO v_first FROM @schema@.parked x
    WHERE x.@IN_DUE_INDEX@ AND x.consumer = p_consumer AND x.rules > parked_lanes.rules
    ORDER BY x.rules, x.lane, x.next_at LIMIT 1;
    EXIT WHEN NOT FOUND;
    WHILE FOUND LOOP
      rules := v_first.rules;
      lane := v_first.lane;
      next_at := v_first.next_at;
      RETURN NEXT;
      SELECT x.rules, x.lane, x.next_at INTO v_first FROM @schema@.parked x
      WHERE x.@IN_DUE_INDEX@ AND x.consumer = p_consumer AND x.rules = parked_lanes.rules AND x.lane > parked_lanes.lane
      ORDER BY x.lane, x.next_at LIMIT 1;
    END LOOP;
  END LOOP;
END $$;

-- Returns whether a daemon still has these rules.  It sets asked_at, which such a daemon must clear in p_patience_ms.
CREATE OR REPLACE FUNCTION @schema@.are_rules_in_use(p_rules integer, p_patience_ms bigint) RETURNS boolean
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
  UPDATE @schema@.rules SET asked_at = clock_timestamp() WHERE id = (
    SELECT r.id FROM @schema@.rules r WHERE r.id = p_rules AND r.daemons <> '{}' AND r.asked_at IS NULL
    FOR UPDATE SKIP LOCKED);
  SELECT r.daemons <> '{}' AND (r.asked_at < clock_timestamp() - p_patience_ms * interval '1 ms') IS NOT TRUE
  FROM @schema@.rules r WHERE r.id = p_rules
$$;

-- Returns whether two sets of rules may give a message different keys or entities.  If so, a parked row does not protect
-- the message from a daemon with the other rules.  Unknown rules are assumed to have the same order.
CREATE OR REPLACE FUNCTION @schema@.compare_rules(
  p_rules integer, p_other integer, OUT keys_differ boolean, OUT orders_differ boolean)
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  SELECT (a.since > c.rekeyed_at) <> (coalesce(b.since, '-infinity') > c.rekeyed_at) IS TRUE,
    b.id IS NOT NULL AND (a.definition -> 'entity', a.definition ? 'version') IS DISTINCT FROM
      (b.definition -> 'entity', b.definition ? 'version')
  INTO keys_differ, orders_differ
  FROM @schema@.rules a JOIN @schema@.consumer c ON c.id = a.consumer LEFT JOIN @schema@.rules b ON b.id = p_other
  WHERE a.id = p_rules;
END $$;

-- Returns what a daemon with p_rules does with the messages of p_other.  From 2 on, it runs nothing while any exist.
--
-- 0  The daemon leaves the messages alone.
-- 1  The daemon reads the messages again, beside its other work.
-- 2  The daemon leaves the messages alone, and waits.
-- 3  The daemon reads the messages again once it has work: a standby must not take the order from the active daemon.
-- 4  The daemon reads the messages again at once.
CREATE OR REPLACE FUNCTION @schema@.need_to_readmit(p_rules integer, p_other integer, p_patience_ms bigint)
RETURNS integer LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  own     @schema@.rules;
  d       CONSTANT record := @schema@.compare_rules(p_rules, p_other);
  c_leave CONSTANT integer := CASE WHEN d.keys_differ OR d.orders_differ THEN 2 ELSE 0 END;
  v_newer integer;
  v_lacks_routes boolean;
BEGIN
  SELECT * INTO own FROM @schema@.rules r WHERE r.id = p_rules;
  IF NOT FOUND THEN
    RETURN 0;
  END IF;
  FOR v_newer IN
    SELECT r.id FROM @schema@.rules r
    WHERE r.consumer = own.consumer AND r.since > own.since AND r.entry <> ALL (@schema@.other_entries())
  LOOP
    IF @schema@.are_rules_in_use(v_newer, p_patience_ms) THEN
      RETURN c_leave;
    END IF;
  END LOOP;
  IF d.keys_differ THEN -- Only rules that an operator has accepted may make keys.
    RETURN (SELECT CASE WHEN c.rekeyed_at < own.since THEN 4 ELSE c_leave END
      FROM @schema@.consumer c WHERE c.id = own.consumer);
  END IF;
  v_lacks_routes := NOT own.definition -> 'routes' ?&
    ARRAY(SELECT jsonb_object_keys(r.definition -> 'routes') FROM @schema@.rules r WHERE r.id = p_other);
  IF (v_lacks_routes OR d.orders_differ) AND @schema@.are_rules_in_use(p_other, p_patience_ms) THEN
    RETURN CASE WHEN v_lacks_routes THEN c_leave ELSE 3 END;
  END IF;
  RETURN CASE WHEN d.orders_differ THEN 4 ELSE 1 END;
END $$;

-- Returns the row that runs in place of those that p_id has replaced, if it may have had its effect.
CREATE OR REPLACE FUNCTION @schema@.winner_with_effect(p_id bigint) RETURNS @schema@.parked
LANGUAGE plpgsql STRICT SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
BEGIN
  RETURN (SELECT w FROM @schema@.parked w WHERE w.id = (SELECT @schema@.root_of(p_id)) AND
    (@LOOKUP@ FROM @schema@.in_progress i WHERE i.consumer = w.consumer AND i.key = w.key));
END $$;

-- Returns the earliest p_most messages of each lane of these rules, except the messages of other entries.  Such a winner comes
-- in place of the messages that it has replaced, because readmit compares them with its new facts.
CREATE OR REPLACE FUNCTION @schema@.parked_under(p_consumer integer, p_rules integer, p_most integer)
RETURNS TABLE (id bigint, next_at timestamptz, body_size bigint)
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ AS $$
DECLARE
  v_identity CONSTANT text := (SELECT c.name FROM @schema@.consumer c WHERE c.id = p_consumer);
  v_lane     text;
  v_ids      bigint[] := '{}';
  m          record;
  w          @schema@.parked;
BEGIN
  FOR v_lane IN SELECT l.lane FROM @schema@.parked_lanes(p_consumer) l WHERE l.rules = p_rules LOOP
    FOR m IN
      SELECT x.id, x.next_at, x.body_size, x.replaced_by FROM @schema@.parked x
      WHERE x.@IN_DUE_INDEX@ AND x.consumer = p_consumer AND x.rules = p_rules AND x.lane = v_lane AND
        (p_rules <> 0 OR coalesce(x.entry, v_identity) <> ALL (@schema@.other_entries()))
      ORDER BY x.next_at LIMIT p_most
    LOOP
      w := @schema@.winner_with_effect(m.replaced_by);
      id := CASE WHEN w.rules = p_rules THEN w.id ELSE m.id END;
      next_at := CASE WHEN id = w.id THEN w.next_at ELSE m.next_at END;
      body_size := CASE WHEN id = w.id THEN w.body_size ELSE m.body_size END;
      CONTINUE WHEN id = ANY (v_ids);
      v_ids := v_ids || id;
      RETURN NEXT;
    END LOOP;
  END LOOP;
END $$;

-- Gives a message another key or fingerprint.  The caller has locked its row and both keys.  The lease moves with the
-- message, and remembers the key that the called service knows.  An edited copy gets the lease of its original.
--
-- Returns 'parked' if the row was changed.  Returns 'kept', and changes nothing, if the message has a lease and the new
-- key is already in use.  Returns 'present', and deletes the row, if the same content is parked under the new key.
CREATE OR REPLACE FUNCTION @schema@.change_key(p_parked bigint, p_key bytea, p_fingerprint bytea) RETURNS text
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  r        @schema@.parked;
  v_other  @schema@.parked;
  v_lease  @schema@.in_progress;
  v_called @schema@.parked;
  v_own    bytea;
  v_stored bytea;
BEGIN
  SELECT * INTO r FROM @schema@.parked x WHERE x.id = p_parked;
  v_own := CASE WHEN NOT r.is_unread THEN r.key END;
  v_called := r;
  WHILE v_called.key IS NULL AND v_called.original IS NOT NULL LOOP -- Release 0.3.0 has stored edited copies without a key.
    SELECT * INTO v_called FROM @schema@.parked x WHERE x.id = v_called.original;
  END LOOP;
  SELECT * INTO v_lease FROM @schema@.in_progress x
  WHERE x.consumer = r.consumer AND x.key = v_called.key AND @schema@.are_comparable(x.fingerprint, v_called.fingerprint) AND
    NOT @schema@.fingerprints_differ(x.fingerprint, v_called.fingerprint);
  IF FOUND AND p_key = v_own THEN
    UPDATE @schema@.in_progress x SET fingerprint = p_fingerprint WHERE x.consumer = r.consumer AND x.key = r.key;
  ELSIF FOUND THEN
    v_lease.called_key := coalesce(v_lease.called_key, v_called.key);
    IF v_own IS NOT NULL AND (
      EXISTS (SELECT FROM @schema@.inbox x WHERE x.consumer = r.consumer AND x.key = p_key) OR
      EXISTS (SELECT FROM @schema@.in_progress x
        WHERE x.consumer = r.consumer AND x.key = p_key AND coalesce(x.called_key, x.key) <> v_lease.called_key)) THEN
      RETURN 'kept';
    END IF;
    INSERT INTO @schema@.in_progress (consumer, key, fingerprint, token, until, effect, result, content_type, revision,
      was_unknown, called_key, began_at, backend, entity_key, committed_at, is_undecided)
    SELECT l.consumer, p_key, p_fingerprint, l.token, l.until, l.effect, l.result, l.content_type, l.revision, l.was_unknown,
      l.called_key, l.began_at, l.backend, l.entity_key, l.committed_at, l.is_undecided
    FROM (SELECT v_lease.*) l ON CONFLICT (consumer, key) DO NOTHING;
    UPDATE @schema@.outside_call c SET key = p_key WHERE c.consumer = r.consumer AND c.key = v_lease.key AND
      NOT EXISTS (SELECT FROM @schema@.outside_call o WHERE o.consumer = r.consumer AND o.key = p_key);
    DELETE FROM @schema@.in_progress x WHERE x.consumer = r.consumer AND x.key = v_own AND
      NOT EXISTS (SELECT FROM @schema@.copies_of(r.id) c WHERE c.id <> r.id);
  END IF;

  IF p_key <> v_own AND (r.replaces > 0 OR r.replaced_by IS NOT NULL) THEN -- What debounce has decided stays.
    PERFORM @schema@.separate_parked(array_agg(x.id)) FROM @schema@.parked x
    WHERE x.consumer = r.consumer AND x.key = r.key AND x.debounce_until IS NULL;
  END IF;
  v_stored := CASE WHEN r.stands_alone THEN @schema@.unique_fingerprint(p_fingerprint) ELSE @schema@.stored_fingerprint(
    r.consumer, p_key, p_fingerprint, r.exchange, r.routing_key, r.properties, @schema@.parked_body(r.id), r.id) END;
  SELECT * INTO v_other FROM @schema@.parked x
  WHERE x.consumer = r.consumer AND x.key = p_key AND x.fingerprint = v_stored AND x.id <> r.id FOR NO KEY UPDATE;
  IF FOUND AND r.state = 'discarded' THEN
    v_stored := @schema@.unique_fingerprint(p_fingerprint);
  ELSIF v_other.state = 'discarded' OR v_other.id < r.id AND r.original IS NOT NULL THEN -- An edit replaces older rows.
    PERFORM @schema@.free_fingerprint(v_other, p_fingerprint);
    PERFORM @schema@.stop_parked(ARRAY[v_other.id], 'discarded') WHERE v_other.state <> 'discarded';
  ELSIF FOUND THEN
    PERFORM @schema@.move_parked(v_other, least(v_other.place, CASE WHEN v_other.entity = r.entity THEN r.place END));
    PERFORM @schema@.stop_parked(ARRAY[r.id], 'discarded'); -- Else wake_next would treat the old key as done.
    PERFORM @schema@.delete_parked(ARRAY[r.id]);
    PERFORM @schema@.revive(v_other.id, false) WHERE r.state = 'waiting' AND v_other.state = 'failed';
    RETURN 'present';
  END IF;
  PERFORM @schema@.rekey_parked(r, p_key, v_stored);
  RETURN 'parked';
END $$;

-- Rows that have shared a key share a place in the order, as variants of one message.  If other rules have given them different
-- keys, they are different messages, so the later ones get the places of their arrival back.  A message with a route that
-- has corrected one without a route keeps its place.
CREATE OR REPLACE FUNCTION @schema@.separate_places(r @schema@.parked) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ AS $$
DECLARE
  c_no_route CONSTANT bytea := '\x01'::bytea || '(no route) '::bytea; -- See key_add_preliminary.
  m          @schema@.parked;
  v_moved    record;
BEGIN
  FOR v_moved IN
    WITH shared AS MATERIALIZED ( -- The index is read once, and the join below never reaches the table.
      SELECT p.id, p.key, coalesce(p.own_place, p.place) AS arrival, p.admission FROM @schema@.parked p
      WHERE p.consumer = r.consumer AND p.entity = r.entity AND @IS_IN_ORDER@ AND p.place BETWEEN r.place AND r.place AND
        p.rules @UNINDEXED_NUMBER@ = r.rules AND NOT p.is_unread ORDER BY p.place),
    message AS (SELECT s.key, min(s.arrival) AS arrival, bool_or(s.admission <> 'passed') AS was_refused FROM shared s GROUP BY 1)
    SELECT s.id, g.arrival FROM message g JOIN shared s USING (key)
    WHERE EXISTS (
      SELECT FROM message e WHERE e.arrival < g.arrival AND (g.was_refused OR position(c_no_route IN e.key) <> 1))
  LOOP
    SELECT * INTO m FROM @schema@.parked x WHERE x.id = v_moved.id FOR NO KEY UPDATE;
    CONTINUE WHEN NOT FOUND;
    PERFORM @schema@.move_parked(m, v_moved.arrival);
  END LOOP;
END $$;

-- Returns the time of the message from which r was made by edits.
CREATE OR REPLACE FUNCTION @schema@.time_of_original(r @schema@.parked) RETURNS timestamptz
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
BEGIN
  WHILE r.is_unread AND r.not_before IS NULL LOOP
    SELECT * INTO r FROM @schema@.parked x WHERE x.id = r.original;
  END LOOP;
  RETURN r.not_before;
END $$;

-- Returns whether what debounce has decided about r must be undone, because the rules p_rules read the message differently.  That
-- is so if its entity, route or version may have changed, or if its route has lost the option.  In the last case it stays
-- superseded if its winner may have had an effect, which it could undo.
CREATE OR REPLACE FUNCTION @schema@.must_unfold(r @schema@.parked, p_rules integer, p_entity bytea, p_route text) RETURNS boolean
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
BEGIN
  RETURN (r.debounce_until IS NOT NULL AND r.rules <> p_rules OR r.is_unread AND r.replaces > 0) AND (
    (r.entity, r.route) IS DISTINCT FROM (p_entity, p_route) OR r.rules <> p_rules AND (
      SELECT count(DISTINCT (u.definition -> 'entity', u.definition -> 'version')) > 1 OR count(*) < 2 OR
        bool_and((u.definition -> 'routes' -> coalesce(r.route, '#') ? 'debounce') = (u.id = r.rules)) AND
          (@schema@.winner_with_effect(r.replaced_by)).id IS NULL
      FROM @schema@.rules u WHERE u.id IN (r.rules, p_rules)));
END $$;

-- Stores the facts that the rules p_rules find in a parked message.  A NULL argument other than p_group keeps the stored
-- value.  p_is_taken says that the caller has taken the message for an attempt.  Nearly any column may change,
-- so this function composes the row itself.
--
-- outcome: parked    the facts are stored, and the attempt goes on
--          again     the facts are stored, but key or time has changed, so the attempt does not count
--          mismatch  the facts are stored, but other work was committed under its old key while it waited
--          present   the same content is parked under the new key, so the row is deleted
--          busy      the message is running, or a key is locked
--          dropped   somebody else has changed the row
CREATE OR REPLACE FUNCTION @schema@.readmit(
  p_parked bigint, p_token bigint, p_rules integer, p_is_taken boolean, p_key bytea, p_fingerprint bytea,
  p_route text, p_entity bytea, p_not_before timestamptz, p_group bytea DEFAULT NULL, p_terms bytea DEFAULT NULL)
RETURNS text LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
DECLARE
  c_has_version CONSTANT boolean := EXISTS (SELECT FROM @schema@.rules u WHERE u.id = p_rules AND u.definition ? 'version');
  r             @schema@.parked;
  v_was         @schema@.parked;
  v_winner      @schema@.parked;
  v_outcome     text := 'parked';
  v_must_unfold boolean;
BEGIN
  -- lock_for takes this lock exclusively, to wait until this transaction ends.
  IF NOT p_is_taken AND NOT pg_try_advisory_xact_lock_shared('@schema@.rules'::regclass::integer, 0) THEN
    RETURN 'busy';
  END IF;
  SELECT * INTO r FROM @schema@.parked x WHERE x.id = p_parked FOR UPDATE SKIP LOCKED;
  IF NOT FOUND THEN
    RETURN 'busy';
  ELSIF r.token <> p_token THEN
    RETURN 'dropped';
  END IF;

  -- A message keeps its time if the rules name none, and so does its edited copy.
  IF r.is_unread AND NOT EXISTS (
    SELECT FROM @schema@.rules u
    WHERE u.id = p_rules AND u.definition -> 'routes' -> coalesce(p_route, r.route, '#') ? 'not_before') THEN
    p_not_before := coalesce(p_not_before, @schema@.time_of_original(r));
  END IF;

  v_was := r;
  v_must_unfold := @schema@.must_unfold(r, p_rules, p_entity, p_route);
  v_winner := @schema@.winner_with_effect(r.replaced_by);
  IF v_must_unfold AND v_winner.rules = p_rules THEN -- r could undo that effect, so it stays superseded if it can.
    v_must_unfold := (v_winner.entity, v_winner.route) IS DISTINCT FROM (p_entity, p_route) OR (
      SELECT count(DISTINCT coalesce(u.definition -> 'version', 'null')) > 1 FROM @schema@.rules u WHERE u.id IN (r.rules, p_rules));
  END IF;
  IF p_key IS NOT NULL AND
    (r.is_unread OR (p_key, p_fingerprint) IS DISTINCT FROM (r.key, @schema@.plain_fingerprint(r.fingerprint))) THEN
    IF NOT pg_try_advisory_xact_lock(@schema@.key_lock(r.consumer, r.key)) OR
      NOT pg_try_advisory_xact_lock(@schema@.key_lock(r.consumer, p_key)) OR
      NOT p_is_taken AND r.token = ANY (r.run_token || @schema@.tokens_in_batches(r.consumer)) AND
        (SELECT v.phase FROM @schema@.parked_view v WHERE v.id = r.id) = 'calling' THEN
      RETURN 'busy';
    END IF;
    v_outcome := CASE @schema@.change_key(r.id, p_key, p_fingerprint)
      WHEN 'parked' THEN 'again' WHEN 'kept' THEN 'parked' ELSE 'present' END;
    SELECT * INTO r FROM @schema@.parked x WHERE x.id = p_parked;
    IF v_outcome = 'present' THEN
      RETURN v_outcome;
    ELSIF p_key <> v_was.key AND NOT v_was.is_unread AND r.state IN ('waiting', 'failed') AND @schema@.is_by_inbox(p_rules) AND
      EXISTS (
        SELECT FROM @schema@.inbox i, @schema@.rules u
        WHERE i.consumer = r.consumer AND i.key = v_was.key AND u.id = p_rules AND i.at BETWEEN r.parked_at AND u.since) THEN
      v_outcome := 'mismatch';
      r.state := 'mismatch';
      r.reason := 'mismatch';
      r.detail := 'other content was committed under the key that it had before the rules changed';
      r.sqlstate := '';
    END IF;
  END IF;

  IF v_must_unfold THEN
    PERFORM @schema@.unfold(r);
    r.next_at := (SELECT x.next_at FROM @schema@.parked x WHERE x.id = r.id);
    r.debounce_until := NULL;
  END IF;

  -- Earlier releases did not store is_replaced, and a correction that runs as a delivery does not set it.
  r.is_replaced := r.is_replaced OR p_entity IS NOT NULL AND r.entity IS NULL AND v_was.key IS NOT NULL AND
    NOT v_was.is_unread AND
    CASE WHEN @schema@.is_by_inbox(p_rules) THEN
      EXISTS (SELECT FROM @schema@.inbox i WHERE i.consumer = r.consumer AND i.key = v_was.key)
    ELSE r.rules = 0 AND r.state = 'failed' END;
  IF p_entity IS NOT NULL AND p_entity IS DISTINCT FROM r.entity AND (r.entity IS NOT NULL OR NOT r.is_replaced) THEN
    IF r.entity IS NULL AND c_has_version AND r.replay IS NULL THEN -- Later messages may already have taken effect.
      r.place := nextval('@schema@.parked_token');
    END IF;
    r.entity := p_entity;
    r.next_at := coalesce(r.next_at, CASE WHEN v_must_unfold OR v_winner.id IS NULL THEN clock_timestamp() END);
  END IF;

  IF r.state = 'waiting' AND NOT r.is_released AND p_not_before > clock_timestamp() AND
    p_not_before IS DISTINCT FROM r.not_before THEN
    r.entity := CASE WHEN NOT c_has_version OR r.last_outcome <> 'none' OR r.debounce_until IS NOT NULL THEN r.entity END;
    v_outcome := 'again';
    r.lane := CASE WHEN r.entity IS NOT NULL AND r.lane <> 'delayed' THEN 'awaited' ELSE 'delayed' END;
    r.reason := 'not_before';
    r.detail := 'its time has not come';
    r.sqlstate := '';
    r.next_at := p_not_before;
  ELSIF r.token = r.run_token AND v_outcome = 'again' THEN
    r.next_at := clock_timestamp();
  ELSIF r.state = 'waiting' AND r.lane IN ('delayed', 'awaited') AND r.token IS DISTINCT FROM r.run_token AND
    coalesce(p_not_before, r.not_before) < r.next_at THEN
    r.next_at := least(r.next_at, greatest(coalesce(p_not_before, r.not_before), clock_timestamp()));
  END IF;

  r.rules := p_rules;
  r.entry := @schema@.own_entry();
  r.route := CASE r.state WHEN 'waiting' THEN coalesce(p_route, r.route) ELSE r.route END;
  r.group_name := p_group;
  r.terms := coalesce(@schema@.split_terms(p_terms), r.terms);
  r.not_before := coalesce(p_not_before, r.not_before);
  IF v_outcome <> 'parked' AND r.token = r.run_token THEN
    r.attempts := greatest(r.attempts - 1, 0);
  END IF;
  IF v_outcome = 'mismatch' OR v_outcome = 'again' AND r.state = 'waiting' THEN
    PERFORM @schema@.settle_parked(r);
  ELSIF r.next_at IS DISTINCT FROM v_was.next_at THEN
    PERFORM @schema@.postpone_parked(ARRAY[r.id], r.next_at);
  END IF;
  PERFORM @schema@.amend_parked(r);
  IF r.entity IS NOT NULL THEN
    PERFORM @schema@.separate_places(r);
  END IF;
  RETURN v_outcome;
END $$;

-- Returns the consumers whose messages wait although no daemon runs them.  p_daemon asks, and runs only the consumers p_own.
-- A daemon does not answer during a long job, so it is asked only if no session has its name, as behind a pooler.
CREATE OR REPLACE FUNCTION @schema@.unserved_consumers(p_daemon text, p_own text[]) RETURNS TABLE (name text, waiting bigint)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  c_patience_ms CONSTANT bigint := 120000;
BEGIN
  RETURN QUERY SELECT c.name, n.waiting FROM @schema@.consumer c,
    LATERAL (
      SELECT v.waiting + v.delayed + (
        SELECT coalesce(sum(y.unparked), 0)::bigint FROM @schema@.replay y WHERE y.consumer = c.id AND y.stopped_at IS NULL)
        AS waiting
      FROM @schema@.parked_count_view v WHERE v.consumer = c.name @FENCE@) n
  WHERE c.name <> ALL (p_own) AND CASE WHEN n.waiting > 0 THEN (
    SELECT bool_or(CASE
      WHEN EXISTS (
        SELECT FROM pg_stat_activity a
        WHERE a.datname = current_database() AND a.application_name = left('inboxd ' || r.entry, 63)) THEN true
      ELSE @schema@.are_rules_in_use(r.id, c_patience_ms) END)
    FROM @schema@.rules r WHERE r.consumer = c.id AND array_remove(r.daemons, p_daemon) <> '{}') IS NOT TRUE END
  ORDER BY 1;
END $$;
