-- SPDX-License-Identifier: MIT
-- These functions serve `inboxctl database`.  They run with the owner's rights, and record what they do.

-- Describes this database.  `kinship` is that of the function with this name, or `doubted` if a daemon has refused it for its
-- address or broker, and none has worked here since the server started.
CREATE OR REPLACE FUNCTION @schema@.describe_database(OUT kinship text, OUT refused text, OUT has_identity boolean,
  OUT since timestamptz, OUT last_work_at timestamptz, OUT original text, OUT is_copy boolean)
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  kinship := @schema@.kinship();
  IF kinship = 'same' AND (
    SELECT l.doubted = i.now AND l.proven IS DISTINCT FROM i.now FROM @schema@.lineage l, @schema@.incarnation() i (now)) THEN
    kinship := 'doubted';
  END IF;
  has_identity := (SELECT s.system IS NOT NULL AND s.timeline IS NOT NULL FROM @schema@.server_identity() s);
  since := (SELECT l.since FROM @schema@.lineage l);
  last_work_at := (SELECT max(d.seen_at) FROM @schema@.daemon d);
  original := @schema@.living_original();
  is_copy := EXISTS (SELECT FROM @schema@.original_queue);
  refused := coalesce('the database is not complete: ' || @schema@.why_incomplete(kinship = 'logical'), @schema@.why_read_only());
END $$;

-- Counts what daemons would act on in this database.
CREATE OR REPLACE FUNCTION @schema@.pending_work() RETURNS TABLE (what text, name text, count bigint)
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp @NO_JIT@ AS $$
  SELECT 'parked messages', c.name, count(*) FROM @schema@.parked p JOIN @schema@.consumer c ON c.id = p.consumer
  WHERE p.state <> 'discarded' GROUP BY 2
  UNION ALL SELECT 'messages of replays', c.name, sum(r.unparked)
  FROM @schema@.replay r JOIN @schema@.consumer c ON c.id = r.consumer WHERE r.unparked > 0 GROUP BY 2
  UNION ALL SELECT 'offsets of streams', c.name, count(*)
  FROM @schema@.stream s JOIN @schema@.consumer c ON c.id = s.consumer GROUP BY 2
  UNION ALL SELECT 'messages of the outbox', o.broker, count(*) FROM @schema@.outbox o GROUP BY 2
  UNION ALL SELECT CASE WHEN d.name IS NULL THEN 'delayed messages' ELSE 'timeouts' END, d.broker, count(*)
  FROM @schema@.outbox_delayed d GROUP BY 1, 2
  ORDER BY 1, 2
$$;

-- Makes this database the beginning of another lineage, which has nothing to do for the original.
CREATE OR REPLACE FUNCTION @schema@.make_copy() RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @NO_JIT@ AS $$
DECLARE
  v_table text;
BEGIN
  UPDATE @schema@.lineage SET id = hashtextextended(gen_random_uuid()::text, 0);
  PERFORM @schema@.give_up_brokers();
  PERFORM @schema@.stop_parked(array_agg(p.id), 'discarded') FROM @schema@.parked p
  WHERE p.state <> 'discarded' AND p.entity IS NULL;
  -- Each of the others looks for its successor, and would pass all rows that are discarded in the same statement.
  PERFORM @schema@.stop_parked(ARRAY[p.id], 'discarded') FROM (
    SELECT x.id FROM @schema@.parked x WHERE x.state <> 'discarded' ORDER BY x.place) p;
  UPDATE @schema@.replay r SET unparked = 0 WHERE r.unparked > 0;
  UPDATE @schema@.gap g SET resolved_at = coalesce(g.resolved_at, clock_timestamp()), is_settled = true, has_all_calls = true;
  UPDATE @schema@.rules SET daemons = '{}', asked_at = NULL;
  FOR v_table IN SELECT s.name FROM @schema@.stored_states() s WHERE s.in_copy = 'emptied' LOOP
    EXECUTE format('DELETE FROM @schema@.%I', v_table);
  END LOOP;
END $$;

-- An operator says what this database is.  Returns NULL, or the reason why nothing was done.
--
-- moved     it takes the place of the original; daemons that have worked there still check it for lost commits
-- restored  the same, and it lacks commits, even if no daemon knows that
-- copy      the original goes on
CREATE OR REPLACE FUNCTION @schema@.adopt_database(p_how text) RETURNS text
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  d record;
BEGIN
  PERFORM @schema@.lock_lineage();
  d := @schema@.describe_database();
  IF d.refused IS NOT NULL THEN
    RETURN d.refused;
  END IF;
  PERFORM @schema@.take_over(NULL);
  UPDATE @schema@.lineage l SET addresses = NULL, adopted = @schema@.incarnation(), proven = @schema@.incarnation(),
    awaited_since = CASE p_how WHEN 'moved' THEN l.awaited_since END;
  IF p_how = 'copy' THEN
    PERFORM @schema@.make_copy();
  ELSIF d.kinship = 'same' THEN -- A copy that was moved or restored is still a copy.
    DELETE FROM @schema@.original_queue;
  END IF;
  IF p_how = 'restored' THEN
    PERFORM @schema@.open_gap(coalesce(d.last_work_at, d.since, now()), now());
    UPDATE @schema@.schedule s SET done_until = greatest(s.done_until, now()); -- Each tick of the gap may have had its effect.
    PERFORM @schema@.end_report(false, false, false);
    PERFORM @schema@.settle_gap(@schema@.current_gap());
  END IF;
  PERFORM @schema@.record_action('adopt', 0, p_detail => p_how);
  RETURN NULL;
END $$;

-- Closes the gaps.  p_timeouts is 'send' or 'cancel', and may be NULL if no timeout is held.  Returns NULL, or the reason why
-- nothing was done.
CREATE OR REPLACE FUNCTION @schema@.resolve_gaps(p_timeouts text) RETURNS text
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  v_held bigint;
BEGIN
  PERFORM @schema@.lock_lineage();
  PERFORM FROM @schema@.gap g WHERE g.resolved_at IS NULL FOR UPDATE; -- This waits for set_timeout.
  v_held := (SELECT count(*) FROM @schema@.timeout_view t WHERE t.is_held);
  IF NOT EXISTS (SELECT FROM @schema@.gap g WHERE g.resolved_at IS NULL) THEN
    RETURN 'the database has no unresolved gap';
  ELSIF v_held > 0 AND (p_timeouts IN ('send', 'cancel')) IS NOT TRUE THEN
    RETURN format('%s timeouts are held, because they may have been cancelled in the gap: see the view timeout_view, '
      'and give --timeouts send or --timeouts cancel', v_held);
  END IF;
  PERFORM @schema@.settle_gap(g.id) FROM @schema@.gap g WHERE NOT g.is_settled;
  PERFORM @schema@.delete_timeout(t.name) FROM @schema@.timeout_view t WHERE t.is_held AND p_timeouts = 'cancel';
  UPDATE @schema@.gap g SET is_presumed = false WHERE g.resolved_at IS NULL;
  PERFORM @schema@.close_gaps();
  UPDATE @schema@.daemon d SET left_at = clock_timestamp()
  WHERE d.left_at IS NULL AND d.incarnation <> (SELECT @schema@.incarnation());
  PERFORM @schema@.record_action('resolve gap', 0,
    p_detail => CASE WHEN v_held > 0 THEN p_timeouts || ' ' || v_held || ' timeouts' END);
  RETURN NULL;
END $$;

REVOKE ALL ON FUNCTION
  @schema@.describe_database, @schema@.pending_work, @schema@.adopt_database, @schema@.resolve_gaps FROM PUBLIC;
