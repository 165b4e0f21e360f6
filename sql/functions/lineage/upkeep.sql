-- SPDX-License-Identifier: MIT
-- These functions delete old proofs of commits, and limit the harm of a server's clock that has been wrong.

-- A janitor calls this when it has deleted keys, so that check_notes can tell an expired key from a lost one.
CREATE OR REPLACE FUNCTION @schema@.note_sweep() RETURNS void
LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
  UPDATE @schema@.lineage SET swept_at = now() + interval '1 second' WHERE (swept_at >= now()) IS NOT TRUE
$$;

-- Records which keys the former retention of a consumer may have deleted until the last sweep, because a longer one does not
-- bring them back.  The minute is for a janitor that reads the former value before this change is committed.
CREATE OR REPLACE FUNCTION @schema@.note_expiry() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  NEW.expired_until := greatest(NEW.expired_until, (
    SELECT l.swept_at - greatest(OLD.keep_s - 60, 0) * interval '1 second' FROM @schema@.lineage l));
  RETURN NEW;
END $$;

-- Deletes old traces, daemons that are gone, and the keys of resolved gaps.  has_more: call it again.
CREATE OR REPLACE FUNCTION @schema@.forget_witnesses(OUT has_more boolean)
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  c_most   CONSTANT integer := 5000;
  c_before CONSTANT bigint := (extract(epoch FROM now() - interval '1 hour') * 1000000)::bigint * 1024;
  v_tick   bigint;
  v_rows   bigint;
BEGIN
  WITH gone AS (
    DELETE FROM @schema@.witness w WHERE w.daemon = 0 AND w.tick = ANY (ARRAY(
      SELECT x.tick FROM @schema@.witness x WHERE x.daemon = 0 AND x.tick < c_before ORDER BY x.tick LIMIT c_most))
    RETURNING w.tick)
  SELECT max(g.tick), count(*) = c_most INTO v_tick, has_more FROM gone g;
  UPDATE @schema@.lineage l SET pruned = v_tick + 1 WHERE l.pruned <= v_tick;
  WITH gone AS (DELETE FROM @schema@.daemon d WHERE d.seen_at < now() - interval '31 days' RETURNING d.id)
  DELETE FROM @schema@.witness w WHERE w.daemon = ANY (ARRAY(SELECT g.id FROM gone g));
  DELETE FROM @schema@.gap_key x WHERE x.ctid = ANY (ARRAY(
    SELECT k.ctid FROM @schema@.gap_key k
    WHERE k.gap = ANY (ARRAY(
      SELECT g.id FROM @schema@.gap g WHERE g.resolved_at < now() - interval '31 days' UNION ALL
      SELECT @schema@.next_gap() WHERE @schema@.have_all_reported())) -- note_timeout has expected a gap in vain.
    LIMIT c_most));
  GET DIAGNOSTICS v_rows = ROW_COUNT;
  has_more := has_more OR v_rows = c_most;
END $$;

-- ---- clocks

-- Records that the server's clock showed p_shown when a daemon's clock showed p_own, which is far from it.
CREATE OR REPLACE FUNCTION @schema@.note_misdated(p_shown timestamptz, p_own timestamptz) RETURNS void
LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
  UPDATE @schema@.lineage l
  SET misdated = range_merge(CASE WHEN l.misdated_at > p_own - interval '31 days' THEN l.misdated ELSE 'empty' END,
        tstzrange(p_shown - interval '1 minute', p_shown + interval '2 minutes')),
      misdated_at = p_own + interval '2 minutes', is_mended = false
  WHERE (l.misdated @> tstzrange(p_shown, p_shown + interval '1 minute') AND l.misdated_at > p_own AND
    NOT l.is_mended) IS NOT TRUE
$$;

-- Returns the times that rows may have although they are younger than p_keep, because the clock was behind; or NULL.
CREATE OR REPLACE FUNCTION @schema@.misdated_within(p_keep interval) RETURNS tstzrange
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
  SELECT l.misdated FROM @schema@.lineage l WHERE l.misdated_at > now() - p_keep AND
    lower(l.misdated) < l.misdated_at - '5 minutes'::interval
$$;

-- When the clocks agree again: moves back the future times that were stored while the server's clock was ahead.
CREATE OR REPLACE FUNCTION @schema@.mend_times() RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp @NO_JIT@ AS $$
DECLARE
  c_soon CONSTANT timestamptz := clock_timestamp() + interval '1 minute';
  v_ahead tstzrange;
BEGIN
  UPDATE @schema@.lineage l SET is_mended = true WHERE NOT l.is_mended RETURNING l.misdated * tstzrange(c_soon, NULL)
    INTO v_ahead;
  IF NOT isempty(v_ahead) THEN
    UPDATE @schema@.outbox o SET next_at = now(), created_at = least(o.created_at, now())
    WHERE o.next_at > c_soon AND isfinite(o.next_at);
    PERFORM @schema@.postpone_parked(ARRAY[p.id], greatest(p.next_at - (greatest(p.changed_at, lower(v_ahead)) - now()),
      CASE WHEN NOT p.is_released THEN p.not_before END)) FROM @schema@.parked p
    WHERE p.next_at > c_soon AND p.held_next_at IS NULL AND
      (p.changed_at > c_soon OR p.next_at <@ v_ahead AND p.next_at IS DISTINCT FROM p.not_before);
    UPDATE @schema@.in_progress i SET until = c_soon WHERE i.until <@ v_ahead;
    UPDATE @schema@.due_batch b SET until = c_soon WHERE b.taken_at > c_soon;
    UPDATE @schema@.group_turn t SET at = now() WHERE t.at <@ v_ahead;
    UPDATE @schema@.group_limit g SET free_at = now() WHERE g.free_at <@ v_ahead;
    UPDATE @schema@.daemon d SET seen_at = now() WHERE d.seen_at > c_soon;
    UPDATE @schema@.consumer c SET expired_until = now() WHERE c.expired_until > c_soon;
    DELETE FROM @schema@.witness w WHERE w.daemon = 0 AND w.tick > (extract(epoch FROM c_soon) * 1000000)::bigint * 1024;
  END IF;
END $$;

REVOKE ALL ON FUNCTION
  @schema@.note_sweep, @schema@.note_expiry, @schema@.forget_witnesses, @schema@.note_misdated, @schema@.misdated_within, @schema@.mend_times
  FROM PUBLIC;
