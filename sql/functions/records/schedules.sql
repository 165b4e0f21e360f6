-- SPDX-License-Identifier: MIT
-- These functions write recurring messages to the outbox.  Each daemon computes the ticks, and the row of the schedule lets only
-- one of them pass each tick.  Times are Unix times.  The caller also publishes the outbox, so it waits for no locked row.

-- Returns the time up to which a schedule is done.  A new schedule has missed no tick, and neither has a new rule, except
-- during the restart that brings it.  The time never goes back, or a wrong clock would repeat old ticks.
--
-- elsewhere_s is that time for the same name with another destination.  Nothing says whether that is the same schedule.
CREATE OR REPLACE FUNCTION @schema@.open_schedule(p_name text, p_destination text[], p_rule text,
  OUT done_s bigint, OUT is_changed boolean, OUT elsewhere_s bigint)
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  SELECT floor(extract(epoch FROM max(s.done_until))), false INTO elsewhere_s, is_changed FROM @schema@.schedule s
  WHERE s.name = p_name AND s.destination <> p_destination;
  IF NOT EXISTS (SELECT FROM @schema@.schedule s WHERE s.name = p_name AND s.destination = p_destination) THEN
    INSERT INTO @schema@.schedule (name, destination, rule, done_until) VALUES (p_name, p_destination, p_rule, now())
    ON CONFLICT DO NOTHING;
    is_changed := FOUND AND elsewhere_s IS NOT NULL;
  END IF;
  PERFORM FROM @schema@.schedule s
  WHERE s.name = p_name AND s.destination = p_destination AND s.rule <> p_rule FOR UPDATE SKIP LOCKED;
  IF FOUND THEN
    is_changed := true;
    UPDATE @schema@.schedule s
    SET rule = p_rule, done_until = greatest(s.done_until, now() - interval '1 minute')
    WHERE s.name = p_name AND s.destination = p_destination;
  END IF;
  SELECT floor(extract(epoch FROM s.done_until)) INTO STRICT done_s FROM @schema@.schedule s
  WHERE s.name = p_name AND s.destination = p_destination;
END $$;

-- Moves a schedule from p_after to p_tick, and publishes a message unless p_body is NULL.  Returns false if another daemon
-- moves it.
CREATE OR REPLACE FUNCTION @schema@.pass_tick(p_name text, p_destination text[], p_after bigint, p_tick bigint, p_body bytea,
  p_properties jsonb) RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  PERFORM FROM @schema@.schedule s
  WHERE s.name = p_name AND s.destination = p_destination AND floor(extract(epoch FROM s.done_until)) = p_after
  FOR UPDATE SKIP LOCKED;
  IF NOT FOUND THEN
    RETURN false;
  END IF;
  UPDATE @schema@.schedule s SET done_until = to_timestamp(p_tick) WHERE s.name = p_name AND s.destination = p_destination;
  IF p_body IS NOT NULL THEN
    PERFORM @schema@.publish(p_destination[2], p_destination[3], p_body, p_properties, p_destination[1]);
    -- The tick may have had its effect in a gap whose calls nobody knows, or it must wait for its turn in the recovery.
    UPDATE @schema@.outbox o SET next_at = 'infinity'
    WHERE o.id = (SELECT currval(pg_get_serial_sequence('@schema@.outbox', 'id'))) AND EXISTS (
      SELECT FROM @schema@.gap g, @schema@.lineage l
      WHERE g.resolved_at IS NULL AND NOT g.is_recovered AND to_timestamp(p_tick) < l.entered_at AND
        (NOT g.has_all_calls OR EXISTS (SELECT FROM @schema@.consumer c WHERE c.journal_s IS NOT NULL)));
  END IF;
  RETURN true;
END $$;

REVOKE ALL ON FUNCTION @schema@.open_schedule, @schema@.pass_tick FROM PUBLIC;
