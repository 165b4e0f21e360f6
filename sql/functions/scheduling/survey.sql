-- SPDX-License-Identifier: MIT
-- These functions tell a daemon when it has a parked message to run, and where its scans may begin.

-- Does what parked_lanes does, but may leave out the messages of p_rules that have no next_at from the floor on.
CREATE OR REPLACE FUNCTION @schema@.due_lanes(p_consumer integer, p_rules integer)
RETURNS TABLE (rules integer, lane text, next_at timestamptz)
LANGUAGE plpgsql STABLE ROWS 4 SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ @PLAN_ONCE@ AS $$
DECLARE
  c_floor CONSTANT timestamptz := @schema@.scan_floor();
BEGIN
  IF isfinite(c_floor) THEN
    IF NOT EXISTS (
      (SELECT FROM @schema@.parked x WHERE x.@IN_DUE_INDEX@ AND x.consumer = p_consumer AND x.rules < p_rules
       ORDER BY x.rules, x.lane LIMIT 1) UNION ALL
      (SELECT FROM @schema@.parked x WHERE x.@IN_DUE_INDEX@ AND x.consumer = p_consumer AND x.rules > p_rules
       ORDER BY x.rules, x.lane LIMIT 1))
    THEN
      RETURN QUERY SELECT p_rules, l.name, d.next_at FROM unnest('{urgent, retry, awaited, delayed, replay}'::text[]) l (name),
        LATERAL (
          SELECT x.next_at FROM @schema@.parked x
          WHERE x.@IN_DUE_INDEX@ AND x.consumer = p_consumer AND x.rules = p_rules AND x.lane = l.name AND x.next_at >= c_floor
          ORDER BY x.next_at LIMIT 1) d;
      RETURN;
    END IF;
  END IF;
  RETURN QUERY SELECT * FROM @schema@.parked_lanes(p_consumer);
END $$;

-- Returns when the next group has its turn, or when the lease of a batch ends.
CREATE OR REPLACE FUNCTION @schema@.next_turn(p_consumer integer, p_rules integer) RETURNS timestamptz
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ @NO_BITMAP@ AS $$
BEGIN
  RETURN least(
    (SELECT t.at FROM @schema@.group_turn t
     WHERE t.@IN_DUE_INDEX@ AND t.rules = p_rules AND t.at >= @schema@.scan_floor() ORDER BY t.at LIMIT 1),
    (SELECT min(b.until) FROM @schema@.batches_of(p_consumer) b));
END $$;

-- Summarizes the waiting messages for a daemon.  It also clears asked_at, which answers are_rules_in_use, and
-- feeds the consumer's replay.
--
-- next_at says when take_messages has a message for these rules, and is NULL if none waits.  other_at says the same for all
-- other rules, except those of other entries.  Among these, readmit names the rules for which need_to_readmit is highest,
-- and need is that value.  It is NULL if the transaction is read-only, but the function may have to write.
CREATE OR REPLACE FUNCTION @schema@.survey_parked(
  p_consumer integer, p_rules integer, p_patience_ms bigint,
  OUT next_at timestamptz, OUT other_at timestamptz, OUT readmit integer, OUT need integer)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
DECLARE
  c_only_reads CONSTANT boolean := current_setting('transaction_read_only');
  l            record;
  v_need       integer;
BEGIN
  IF (SELECT r.asked_at FROM @schema@.rules r WHERE r.id = p_rules) < clock_timestamp() - interval '1 second' THEN
    IF c_only_reads THEN
      RETURN;
    END IF;
    UPDATE @schema@.rules SET asked_at = NULL
    WHERE id = (SELECT r.id FROM @schema@.rules r WHERE r.id = p_rules FOR UPDATE SKIP LOCKED);
  END IF;
  PERFORM CASE WHEN NOT c_only_reads THEN @schema@.feed_replay(r.id) END FROM @schema@.replay r
  WHERE r.consumer = p_consumer AND r.stopped_at IS NULL AND (r.unparked > 0 OR (
    @LOOKUP@ FROM @schema@.parked p WHERE p.replay = r.id ORDER BY p.replay_of LIMIT 1));
  IF FOUND AND c_only_reads THEN
    RETURN;
  END IF;
  need := 0;
  FOR l IN SELECT * FROM @schema@.due_lanes(p_consumer, p_rules) LOOP
    IF l.rules = p_rules THEN
      next_at := least(next_at, l.next_at);
    ELSIF c_only_reads THEN
      need := NULL;
      RETURN;
    ELSIF NOT EXISTS (SELECT FROM @schema@.rules r WHERE r.id = l.rules AND r.entry = ANY (@schema@.other_entries())) AND
      EXISTS (SELECT FROM @schema@.parked_under(p_consumer, l.rules, 1)) THEN
      other_at := least(other_at, l.next_at);
      v_need := @schema@.need_to_readmit(p_rules, l.rules, p_patience_ms);
      IF v_need > need THEN
        need := v_need;
        readmit := l.rules;
      END IF;
    END IF;
  END LOOP;
  IF next_at IS NOT NULL THEN -- A message that waits for its group is not due.
    SELECT CASE WHEN r.definition ? 'group' THEN @schema@.next_turn(p_consumer, p_rules) ELSE next_at END INTO next_at
    FROM (SELECT) one LEFT JOIN @schema@.rules r ON r.id = p_rules;
  ELSIF isfinite(@schema@.scan_floor()) THEN -- wake_next gives a message of a group its old time.
    SELECT min(t.at) INTO next_at FROM @schema@.group_turn t
    WHERE t.@IN_DUE_INDEX@ AND t.rules = p_rules AND t.at >= @schema@.scan_floor() AND t.since < @schema@.scan_floor();
  END IF;
  IF need < 2 THEN
    next_at := least(next_at, @schema@.next_wakeup(p_consumer));
  END IF;
END $$;

-- Does survey_parked from the floor p_floor on, and counts the rows that it has visited.
CREATE OR REPLACE FUNCTION @schema@.survey_from(
  p_floor text, p_consumer integer, p_rules integer, p_patience_ms bigint,
  OUT next_at timestamptz, OUT other_at timestamptz, OUT readmit integer, OUT need integer, OUT visited bigint)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  v_survey record;
BEGIN
  visited := @schema@.visited('parked_due');
  p_floor := set_config('inboxd.floor', p_floor, true);
  v_survey := @schema@.survey_parked(p_consumer, p_rules, p_patience_ms);
  next_at := v_survey.next_at;
  other_at := v_survey.other_at;
  readmit := v_survey.readmit;
  need := v_survey.need;
  visited := @schema@.visited('parked_due') - visited;
END $$;

-- Returns a new floor for the parked messages of a consumer and for their turns, and counts the rows that it has visited.
-- It stays below a gap, because a recovery makes many messages due in one transaction.
CREATE OR REPLACE FUNCTION @schema@.parked_floor(p_consumer integer, p_rules integer, OUT at bigint, OUT visited bigint)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  visited := @schema@.visited('parked_due');
  SELECT @schema@.floor_at(least(now(), (SELECT w.gap_since FROM @schema@.watch_lineage() w), min(l.next_at),
    CASE WHEN count(l.next_at) > 0 THEN @schema@.next_turn(p_consumer, p_rules) END)) INTO at FROM @schema@.parked_lanes(p_consumer) l;
  visited := @schema@.visited('parked_due') - visited;
END $$;
