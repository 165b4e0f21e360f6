-- SPDX-License-Identifier: MIT
-- These functions record which daemons work here, and decide what the silence of one means after a failover or a restore.
--
-- A database loses only its last commits.  So if it knows that a daemon has left, it has all that this daemon has done.  Any other
-- daemon must report, because only its notes can show a loss.  The model is tests/generated/model/roll_call.pml.

-- A daemon that has stopped all work calls this after a last login.
CREATE OR REPLACE FUNCTION @schema@.sign_off(p_daemon bigint) RETURNS void
LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
  UPDATE @schema@.daemon d SET left_at = clock_timestamp() WHERE d.id = p_daemon AND d.incarnation = @schema@.incarnation()
$$;

-- A daemon says that its last notes may not have reached the disk.  Its row stays under another id, for which nobody will report.
-- That does not matter if the same server has merely started again, and the other notes show no loss.
CREATE OR REPLACE FUNCTION @schema@.note_power_failure(p_daemon bigint) RETURNS void
LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
  INSERT INTO @schema@.daemon (id, host, incarnation, tick, pruned, seen_at)
  SELECT hashtextextended(gen_random_uuid()::text, 0), d.host, d.incarnation, d.tick, d.pruned, d.seen_at
  FROM @schema@.daemon d, @schema@.lineage l, @schema@.server_identity() s
  WHERE d.id = p_daemon AND d.left_at IS NULL AND d.incarnation <> @schema@.incarnation() AND
    (l.since > d.seen_at OR s.system IS NULL OR s.timeline IS NULL OR @schema@.current_gap() IS NOT NULL)
$$;

-- Finds the daemons that were killed long ago, so that a later failover does not wait for them.  Only a daemon that writes anyway
-- asks the others, so idle ones write nothing.
CREATE OR REPLACE FUNCTION @schema@.call_roll(p_daemon bigint) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  IF EXISTS (SELECT FROM @schema@.daemon d WHERE d.id = p_daemon AND d.asked_at IS NOT NULL) OR
    @schema@.awaits_reports() OR EXISTS (SELECT FROM @schema@.gap g WHERE g.resolved_at IS NULL) THEN
    RETURN;
  END IF;
  UPDATE @schema@.daemon d SET asked_at = clock_timestamp()
  WHERE d.id <> p_daemon AND d.left_at IS NULL AND d.asked_at IS NULL AND d.seen_at < now() - interval '1 minute';
  UPDATE @schema@.daemon d SET left_at = clock_timestamp() FROM @schema@.lineage l
  WHERE d.left_at IS NULL AND d.asked_at IS NOT NULL AND
    greatest(d.asked_at, l.since, pg_postmaster_start_time()) < now() - interval '10 minutes';
END $$;

-- Ends the wait for reports after a failover.  A daemon that is still missing leaves a gap of unknown size.  If it reports later,
-- and nothing was lost, that gap closes again.
CREATE OR REPLACE FUNCTION @schema@.end_roll_call() RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  c_is_new CONSTANT boolean := @schema@.current_gap() IS NULL;
  v_gap    integer;
BEGIN
  UPDATE @schema@.lineage SET awaited_since = NULL WHERE awaited_since IS NOT NULL;
  IF FOUND AND NOT @schema@.have_all_reported() THEN
    v_gap := @schema@.open_gap(@schema@.whole_until(), clock_timestamp());
    UPDATE @schema@.gap g SET is_presumed = c_is_new WHERE g.id = v_gap;
  ELSIF (SELECT bool_and(g.is_presumed) FROM @schema@.gap g WHERE g.resolved_at IS NULL) AND @schema@.have_all_reported() THEN
    UPDATE @schema@.gap g SET is_settled = true WHERE g.resolved_at IS NULL;
    PERFORM @schema@.close_gaps();
  END IF;
  FOR v_gap IN SELECT g.id FROM @schema@.gap g WHERE NOT g.is_settled LOOP
    PERFORM @schema@.settle_gap(v_gap);
    PERFORM @schema@.resolve_late_gap(v_gap);
  END LOOP;
END $$;

-- Records that the daemon's notes below p_tick are checked, unless that is NULL.  Rows of `witness` are deleted one such
-- record later, when no transaction can be left that has written a smaller tick.
--
-- Returns whether outside calls must still wait, because another daemon may know of lost commits.  has_timeouts: so must the
-- publisher, because a gap would hold some of its messages.
CREATE OR REPLACE FUNCTION @schema@.end_entry(p_daemon bigint, p_host text, p_tick bigint,
  OUT must_wait boolean, OUT has_timeouts boolean)
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
BEGIN
  IF p_tick IS NOT NULL THEN
    PERFORM @schema@.call_roll(p_daemon);
    INSERT INTO @schema@.daemon AS d (id, host, incarnation, tick, pruned, seen_at)
    VALUES (p_daemon, p_host, @schema@.incarnation(), p_tick, 0, clock_timestamp())
    ON CONFLICT (id) DO UPDATE
    SET host = excluded.host, incarnation = excluded.incarnation, tick = excluded.tick, pruned = d.tick,
        seen_at = excluded.seen_at, left_at = NULL, asked_at = NULL,
        former_seen_at = CASE d.incarnation WHEN excluded.incarnation THEN d.former_seen_at ELSE d.seen_at END;
    DELETE FROM @schema@.witness w
    WHERE w.daemon = p_daemon AND w.tick < (SELECT d.pruned FROM @schema@.daemon d WHERE d.id = p_daemon);
  END IF;
  must_wait := NOT @schema@.have_all_reported() AND clock_timestamp() - greatest(
    (SELECT greatest(l.since, l.awaited_since) FROM @schema@.lineage l),
    (SELECT max(g.found_at) FROM @schema@.gap g WHERE NOT g.is_settled)) BETWEEN '-1 minute' AND '15 seconds';
  has_timeouts := must_wait AND (EXISTS (SELECT FROM @schema@.outbox_delayed) OR EXISTS (SELECT FROM @schema@.schedule) OR
    (SELECT min(o.id) FROM @schema@.outbox o) <= (SELECT l.last_outbox FROM @schema@.lineage l)) IS TRUE;
  PERFORM @schema@.end_roll_call() WHERE NOT must_wait;
END $$;

REVOKE ALL ON FUNCTION @schema@.sign_off, @schema@.note_power_failure, @schema@.end_entry FROM PUBLIC;
