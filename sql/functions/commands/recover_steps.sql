-- SPDX-License-Identifier: MIT
-- These functions let the messages of a recovery run in the order in which they had run, across all consumers.
--
-- Each message has a row in recovery_step, and is held until its turn: as a parked message, or in outbox_delayed if its cause
-- sends it again.  `inboxctl recover` calls advance_recovery until no step is left.  If it is killed, the next one goes on.

-- Gives the message of the step s its turn.  A held timeout or delayed message that was this very message is sent now, and
-- can no longer be cancelled.  A copy would start a stopped message again, so it is dropped, unless another consumer needs it.
CREATE OR REPLACE FUNCTION @schema@.begin_step(s @schema@.recovery_step) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  v_rows record;
BEGIN
  DELETE FROM @schema@.outbox_delayed d
  WHERE s.is_stopped AND d.properties ->> 'message_id' = s.message_id AND d.held_due_at IS NOT NULL AND
    (convert_to(d.exchange, 'UTF8'), convert_to(d.routing_key, 'UTF8')) = (s.exchange, s.routing_key) AND
    (@LOOKUP@ FROM @schema@.recovery_step x WHERE x.message_id = s.message_id AND x.is_sent LIMIT 1) IS NULL;
  UPDATE @schema@.outbox_delayed d SET name = NULL, due_at = clock_timestamp(), held_due_at = NULL, awaits_recovery = false
  WHERE d.properties ->> 'message_id' = s.message_id AND d.held_due_at IS NOT NULL AND
    (convert_to(d.exchange, 'UTF8'), convert_to(d.routing_key, 'UTF8')) = (s.exchange, s.routing_key);
  IF FOUND THEN
    UPDATE @schema@.recovery_step x SET is_awaited = x.is_sent
    WHERE (x.message_id, x.exchange, x.routing_key) = (s.message_id, s.exchange, s.routing_key);
    PERFORM @schema@.record_action('doubt', x.consumer, x.key,
      p_detail => 'this follow-up had failed or was discarded in the gap, but another consumer needs its copy')
    FROM @schema@.recovery_step x WHERE x.message_id = s.message_id AND x.is_stopped;
  END IF;
  SELECT array_agg(p.id ORDER BY p.id) AS ids, coalesce(max(p.attempts), 0) AS attempts INTO v_rows
  FROM @schema@.parked p WHERE p.consumer = s.consumer AND p.key = s.key;
  PERFORM @schema@.release_parked(v_rows.ids);
  UPDATE @schema@.recovery_step x SET begun_at = clock_timestamp(), attempts = coalesce(x.attempts, v_rows.attempts)
  WHERE x.consumer = s.consumer AND x.key = s.key;
END $$;

-- Returns what the begun step s waits for: 'attempt', 'arrival', or NULL.  A message that waits for a later time or for an older
-- message has had its turn.
CREATE OR REPLACE FUNCTION @schema@.awaited_by_step(s @schema@.recovery_step) RETURNS text
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
  SELECT CASE
    WHEN bool_or(p.state = 'waiting' AND p.next_at IS NOT NULL AND p.held_next_at IS NULL AND (p.token = p.run_token OR
      p.attempts <= s.attempts AND (greatest(p.not_before, p.asked_until, p.debounce_until) > now()) IS NOT TRUE)) THEN 'attempt'
    WHEN s.is_awaited AND bool_or(p.changed_at >= s.begun_at) IS NOT TRUE AND
      (@LOOKUP@ FROM @schema@.inbox i WHERE i.consumer = s.consumer AND i.key = s.key) IS NULL THEN 'arrival' END
  FROM @schema@.parked p WHERE p.consumer = s.consumer AND p.key = s.key
$$;

-- Ends the begun steps if all of them are over, and begins the next ones.  These have one consumer.  If it runs messages side by
-- side, they must also have run at about the same time.  Returns how many steps have ended, and the consumer that has its turn.
-- That is NULL when no step is left.
CREATE OR REPLACE FUNCTION @schema@.advance_recovery(OUT ended integer, OUT consumer text)
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ AS $$
DECLARE
  c_most     CONSTANT integer := 1000;
  c_together CONSTANT interval := '50 ms';
  c_patience CONSTANT interval := '60 s';
  v_first    @schema@.recovery_step;
  s          @schema@.recovery_step;
  v_begun    @schema@.recovery_step[] := '{}';
  v_awaited  text[];
BEGIN
  PERFORM set_config('synchronous_commit', 'off', true), pg_advisory_xact_lock('@schema@.recovery_step'::regclass::integer, 0);
  UPDATE @schema@.gap g SET advanced_at = now()
  WHERE g.resolved_at IS NULL AND (now() - g.advanced_at BETWEEN '0' AND '2 s') IS NOT TRUE;
  ended := 0;
  FOR s IN SELECT * FROM @schema@.recovery_step x ORDER BY x.at, x.place LOOP
    EXIT WHEN s.begun_at IS NULL;
    v_begun := v_begun || s;
  END LOOP;
  v_first := v_begun[1];
  v_awaited := ARRAY(SELECT @schema@.awaited_by_step(b) FROM unnest(v_begun) b);
  IF 'arrival' = ANY (v_awaited) AND v_first.begun_at < now() - c_patience THEN
    PERFORM @schema@.record_action('doubt', v_first.consumer,
      p_detail => 'its follow-ups have not arrived within a minute, so they run out of their order');
    DELETE FROM @schema@.recovery_step x WHERE x.consumer = v_first.consumer AND x.is_sent AND x.begun_at IS NULL;
    v_awaited := '{}';
  END IF;
  -- A consumer whose journal lacks a part of the gap waits for an operator.
  IF array_remove(v_awaited, NULL) = '{}' OR (
    SELECT @schema@.held_by_gap(c.name, true, EXISTS (
      SELECT FROM @schema@.rules r WHERE r.consumer = c.id AND r.daemons <> '{}' AND r.definition ? 'entity')) = 2
    FROM @schema@.consumer c WHERE c.id = v_first.consumer) THEN
    FOREACH s IN ARRAY v_begun LOOP
      DELETE FROM @schema@.recovery_step x WHERE x.consumer = s.consumer AND x.key = s.key;
    END LOOP;
    ended := cardinality(v_begun);
    SELECT * INTO v_first FROM @schema@.recovery_step x ORDER BY x.at, x.place LIMIT 1;
    FOR s IN SELECT * FROM @schema@.recovery_step x ORDER BY x.at, x.place LIMIT c_most LOOP
      EXIT WHEN (s.consumer, s.is_sent) <> (v_first.consumer, v_first.is_sent) OR NOT s.is_serial AND s.at > v_first.at + c_together;
      PERFORM @schema@.begin_step(s);
    END LOOP;
  END IF;
  consumer := (SELECT c.name FROM @schema@.consumer c WHERE c.id = v_first.consumer);
END $$;

-- Sends the held messages whose ids are the keys of lost messages.  They had reached a consumer without a journal.
CREATE OR REPLACE FUNCTION @schema@.send_lost_again() RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp @NO_JIT@ AS $$
BEGIN
  UPDATE @schema@.outbox_delayed d SET name = NULL, due_at = clock_timestamp(), held_due_at = NULL, awaits_recovery = false
  WHERE d.held_due_at IS NOT NULL AND d.properties ->> 'message_id' IN (
    SELECT v.key FROM @schema@.lost_view v JOIN @schema@.consumer c ON c.name = v.consumer WHERE c.journal_s IS NULL);
END $$;

-- Returns the follow-ups that had run in an unresolved gap, and that their causes have not sent again.
CREATE OR REPLACE FUNCTION @schema@.missing_follow_ups() RETURNS TABLE (consumer integer, key bytea)
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp @NO_JIT@ AS $$
  SELECT c.id, k.key FROM @schema@.gap g JOIN @schema@.gap_key k ON k.gap = g.id JOIN @schema@.consumer c ON c.name = k.consumer
  WHERE g.resolved_at IS NULL AND k.ran_at IS NOT NULL AND NOT k.is_acknowledged AND c.journal_s IS NOT NULL AND
    (@LOOKUP@ FROM @schema@.inbox i WHERE i.consumer = c.id AND i.key = k.key) IS NULL AND
    (@LOOKUP@ FROM @schema@.parked p WHERE p.consumer = c.id AND p.key = k.key LIMIT 1) IS NULL
$$;

-- Records that all lost messages have had their turns, and lets go what has waited for that.  Only an operator can tell what may
-- be sent after a lost `erase`, and whether a timeout is obsolete.  It may be so while the work of a recovered message is still
-- missing, or in doubt, or if an application may have cancelled it.
CREATE OR REPLACE FUNCTION @schema@.finish_recovery() RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp @NO_JIT@ AS $$
DECLARE
  c_found_at CONSTANT timestamptz := (SELECT min(g.found_at) FROM @schema@.gap g WHERE g.resolved_at IS NULL);
BEGIN
  PERFORM @schema@.lock_lineage();
  PERFORM FROM @schema@.gap g WHERE g.resolved_at IS NULL FOR UPDATE; -- This waits for set_timeout.
  UPDATE @schema@.gap g SET is_recovered = true WHERE g.resolved_at IS NULL;
  INSERT INTO @schema@.action (person, action, consumer, key, detail)
  SELECT 'inboxd', 'doubt', m.consumer, m.key, 'this follow-up had run in the gap, but its cause has not sent it again' FROM (
    SELECT * FROM @schema@.missing_follow_ups() EXCEPT
    SELECT a.consumer, a.key FROM @schema@.action a WHERE a.action = 'doubt' AND a.at >= c_found_at) m;
  WITH undone AS (
    SELECT p.consumer, p.key, p.state FROM @schema@.gap g JOIN @schema@.gap_key k ON k.gap = g.id
    JOIN @schema@.consumer c ON c.name = k.consumer,
      LATERAL (SELECT x.consumer, x.key, x.state FROM @schema@.parked x WHERE x.consumer = c.id AND x.key = k.key @FENCE@) p
    WHERE g.resolved_at IS NULL AND k.ran_at IS NOT NULL AND p.state IN ('waiting', 'failed', 'unresolved')),
  named AS (
    INSERT INTO @schema@.action (person, action, consumer, key, detail)
    SELECT 'inboxd', 'doubt', u.consumer, u.key, 'it had run in the gap, but now waits for another attempt, out of its order' FROM (
      SELECT x.consumer, x.key FROM undone x WHERE x.state = 'waiting' EXCEPT
      SELECT a.consumer, a.key FROM @schema@.action a WHERE a.action = 'doubt' AND a.at >= c_found_at) u)
  UPDATE @schema@.outbox_delayed d SET awaits_recovery = false
  WHERE d.awaits_recovery AND d.name IS NOT NULL AND (EXISTS (TABLE undone) OR EXISTS (
    SELECT FROM @schema@.gap g WHERE g.resolved_at IS NULL AND (g.has_lost_trace OR NOT g.has_all_calls)) OR
    EXISTS (SELECT FROM @schema@.action a WHERE a.action = 'doubt' AND a.at >= c_found_at));
  PERFORM @schema@.release_outgoing(false);
  PERFORM @schema@.hold_outgoing('infinity') WHERE EXISTS (
    SELECT FROM @schema@.action a WHERE a.action = 'lost' AND a.at >= c_found_at AND a.detail LIKE 'erase %');
END $$;

REVOKE ALL ON FUNCTION @schema@.advance_recovery, @schema@.send_lost_again, @schema@.missing_follow_ups, @schema@.finish_recovery
  FROM PUBLIC;
