-- SPDX-License-Identifier: MIT
-- These functions find commits that the database has lost, and keep what they had done outside from happening again.
--
-- A daemon notes each commit that it relies on in a file of its host (src/stats/witness.h).  The proof of a note is a row
-- that the commit has written: a key in the inbox, or else a row of `witness`.  Neither the position in the WAL nor the id
-- of the transaction would do, because a server that has gone back uses both again.

-- Discards the debounced messages that were superseded in a gap, and commits their keys.  They have not run, although a newer
-- message of their entity and route has.  Only complete notes can tell that.
CREATE OR REPLACE FUNCTION @schema@.supersede_by_lost_runs(p_name text) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  c_consumer CONSTANT integer := (SELECT c.id FROM @schema@.consumer c WHERE c.name = p_name);
  g          record;
  r          record;
BEGIN
  SELECT array_agg(x.id) AS ids, bool_and(x.is_settled AND x.has_all_calls) AS knows_calls,
    bool_and(x.is_settled AND x.has_all_keys) AS knows_keys
  INTO g FROM @schema@.gap x WHERE x.resolved_at IS NULL;
  FOR r IN
    WITH newest AS MATERIALIZED (
      SELECT n.entity, n.route, max(n.place) AS place FROM @schema@.gap_key k, LATERAL (
        SELECT x.entity, x.route, x.place FROM @schema@.parked x WHERE x.consumer = c_consumer AND x.key = k.key @FENCE@) n
      WHERE k.gap = ANY (g.ids) AND k.consumer = p_name AND
        (g.knows_calls AND k.outside IS NOT NULL OR g.knows_keys AND k.is_done)
      GROUP BY n.entity, n.route)
    SELECT o.* FROM newest n, LATERAL (
      SELECT p.id, p.consumer, p.key, p.fingerprint FROM @schema@.parked p
      WHERE p.consumer = c_consumer AND p.entity = n.entity AND p.place < n.place AND @IS_IN_ORDER@ AND
        p.state @UNINDEXED@ = 'waiting' AND p.route IS NOT DISTINCT FROM n.route AND
        (p.debounce_until IS NOT NULL OR p.rules = 0 AND EXISTS (
          SELECT FROM @schema@.rules u
          WHERE u.consumer = p.consumer AND u.definition -> 'routes' -> coalesce(p.route, '#') ? 'debounce')) AND
        (@LOOKUP@ FROM @schema@.in_progress i WHERE i.consumer = p.consumer AND i.key = p.key) IS NULL AND
        (@LOOKUP@ FROM @schema@.gap_key k
          WHERE k.gap = ANY (g.ids) AND k.consumer = p_name AND k.key = p.key AND k.is_done LIMIT 1) IS NULL AND
        NOT @schema@.ran_in_gap(p_name, p.key)
      FOR UPDATE OF p) o
    ORDER BY o.id DESC
  LOOP
    PERFORM @schema@.insert_key(r.consumer, r.key, @schema@.plain_fingerprint(r.fingerprint)) WHERE r.key IS NOT NULL;
    PERFORM @schema@.stop_parked(ARRAY[r.id], 'discarded', 'superseded',
      'a newer message of its entity has run while the database has lost its commits');
  END LOOP;
END $$;

-- ---- gaps

-- Records that the commits from p_first to p_last are lost, and returns the gap.  Any timeout may have been cancelled in a
-- new gap, and any program may have committed in it.
--
-- A daemon may report commits of a gap that is resolved.  The operator has decided about the timeouts of that time, and later
-- ones cannot have been cancelled in it.  So the new gap holds none, until a commit of another time is lost, too.
CREATE OR REPLACE FUNCTION @schema@.open_gap(p_first timestamptz, p_last timestamptz) RETURNS integer
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  c_places CONSTANT bigint := 1000000000000;
  c_since  CONSTANT timestamptz := least(p_first, coalesce(
    @schema@.whole_until(), (SELECT max(d.seen_at) FROM @schema@.daemon d WHERE d.seen_at <= p_first),
    (SELECT max(m.applied_at) FROM @schema@.migration m)));
  -- A note has the time at which its transaction began, which may be before the gap.
  c_whole  CONSTANT integer := (
    SELECT max(g.id) FROM @schema@.gap g
    WHERE g.resolved_at IS NOT NULL AND NOT g.is_presumed AND g.part_of IS NULL AND
      p_first >= g.since - interval '5 minutes' AND p_last < g.found_at);
  v_gap    integer := @schema@.current_gap();
  v_held   bigint := 0;
BEGIN
  IF c_whole IS NULL AND (SELECT g.part_of IS NOT NULL FROM @schema@.gap g WHERE g.id = v_gap) IS NOT FALSE THEN
    v_held := @schema@.hold_timeouts();
    -- A message that was sent and has run in the gap must wait for its turn in the recovery.
    PERFORM @schema@.hold_outgoing(p_last) WHERE EXISTS (SELECT FROM @schema@.consumer c WHERE c.journal_s IS NOT NULL);
  END IF;
  IF v_gap IS NOT NULL THEN
    UPDATE @schema@.gap g
    SET since = CASE WHEN p_first < g.since THEN c_since ELSE g.since END, until = greatest(g.until, p_last), is_settled = false,
        is_presumed = false, recovered = '{}', is_recovered = false, timeouts = g.timeouts + v_held,
        part_of = CASE WHEN c_whole IS NOT NULL THEN g.part_of END
    WHERE g.id = v_gap;
    RETURN v_gap;
  END IF;
  PERFORM @schema@.doubt_key(i.consumer, i.key, 'program', i.began_at, p_last, true)
  FROM @schema@.in_progress i WHERE i.backend IS NOT NULL AND i.key < '\xfd';
  INSERT INTO @schema@.gap (id, incarnation, since, until, timeouts, part_of, first_place)
  VALUES (@schema@.next_gap(), @schema@.incarnation(), c_since, p_last, v_held, c_whole,
    setval('@schema@.parked_token', nextval('@schema@.parked_token') + c_places) - c_places)
  RETURNING id INTO v_gap;
  RETURN v_gap;
END $$;

-- Returns the notes of check_notes as rows.  If the consumer was registered in the gap, its id may mean another one now.
CREATE OR REPLACE FUNCTION @schema@.read_notes(p_kinds bigint[], p_consumers bigint[], p_names bytea[], p_keys bytea[],
  p_rows bigint[], p_ats bigint[], p_untils bigint[])
RETURNS TABLE (n bigint, kind bigint, consumer integer, keep_s bigint, name text, key bytea, proof bigint, at timestamptz,
  until timestamptz)
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp @NO_JIT@ AS $$
  SELECT t.n, t.kind, c.id, c.keep_s, coalesce(c.name, x.name), t.key, t.proof, x.at, x.until
  FROM unnest(p_kinds, p_consumers, p_names, p_keys, p_rows, p_ats, p_untils)
      WITH ORDINALITY t (kind, consumer, name, key, proof, at, until, n),
    LATERAL (SELECT convert_from(t.name, 'UTF8') AS name, '2000-01-01Z'::timestamptz + t.at * interval '1 us' AS at,
      '2000-01-01Z'::timestamptz + t.until * interval '1 us' AS until) x
  LEFT JOIN LATERAL (
    SELECT * FROM @schema@.consumer k WHERE k.id = t.consumer AND k.registered_at <= x.at OR k.name = x.name
    ORDER BY k.id = t.consumer AND k.registered_at <= x.at DESC LIMIT 1) c ON true
$$;

-- Checks a daemon's notes, and records those whose commit is lost.  Returns their number.  The arrays have an element for each
-- key, in which an empty key stands for a message without one.  Times are in microseconds since 2000.  The kinds are those
-- of enum note_kind:
--
-- 0 failed     a parked message has failed for good, and p_rows has the proof
-- 1 done       the key is in the inbox
-- 2 stored     a message was acknowledged, with the same proof
-- 3 published  a publisher has taken messages, with the same proof
-- 4 call       a lease was taken until p_untils, with the same proof
-- 5 trace      the daemon has seen the trace p_rows
--
-- A proof may also be missing because it was deleted on purpose.
CREATE OR REPLACE FUNCTION @schema@.check_notes(p_daemon bigint, p_kinds bigint[], p_consumers bigint[], p_names bytea[],
  p_keys bytea[], p_rows bigint[], p_ats bigint[], p_untils bigint[])
RETURNS bigint LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  c_failed CONSTANT integer := 0;
  c_done   CONSTANT integer := 1;
  c_stored CONSTANT integer := 2;
  c_call   CONSTANT integer := 4;
  c_trace  CONSTANT integer := 5;
  l        @schema@.lineage;
  c_pruned CONSTANT bigint := coalesce((SELECT d.pruned FROM @schema@.daemon d WHERE d.id = p_daemon), 0);
  -- expired_until may be a mere upper bound, so it does not excuse a key that is missing from a gap.
  c_whole  CONSTANT timestamptz := (SELECT min(g.since) FROM @schema@.gap g WHERE g.resolved_at IS NULL);
  v_lost   record;
  v_gap    integer;
BEGIN
  SELECT * INTO l FROM @schema@.lineage;
  -- Both lists are materialized, so the table action is read once, and not for each note.
  WITH unproven AS MATERIALIZED (
    SELECT n.* FROM @schema@.read_notes(p_kinds, p_consumers, p_names, p_keys, p_rows, p_ats, p_untils) n
    WHERE n.at > now() - interval '30 days' AND CASE n.kind
      WHEN c_done THEN (@LOOKUP@ FROM @schema@.inbox i WHERE i.consumer = n.consumer AND i.key = n.key) IS NULL AND
        (n.at < l.swept_at - nullif(n.keep_s, 0) * interval '1 second' OR n.at < l.swept_at AND
          n.at < coalesce(c_whole, 'infinity') AND
          n.at < (SELECT c.expired_until FROM @schema@.consumer c WHERE c.id = n.consumer)) IS NOT TRUE
      WHEN c_trace THEN n.proof >= l.pruned AND (@LOOKUP@ FROM @schema@.witness w WHERE w.daemon = 0 AND w.tick = n.proof) IS NULL
      ELSE n.proof >= c_pruned AND (@LOOKUP@ FROM @schema@.witness w WHERE w.daemon = p_daemon AND w.tick = n.proof) IS NULL
    END),
  deleted AS MATERIALIZED (
    SELECT a.consumer, a.key, a.at FROM @schema@.action a
    WHERE a.action IN ('forget', 'remove') AND a.at >= (SELECT min(u.at) FROM unproven u))
  SELECT array_agg(u.n) AS notes, min(u.at) AS first_at, max(u.at) AS last_at INTO v_lost FROM unproven u
  WHERE u.kind <> c_done OR NOT EXISTS (
    SELECT FROM deleted d WHERE d.consumer = p_consumers[u.n] AND d.at >= u.at AND (d.key IS NULL OR d.key = u.key));
  IF v_lost.notes IS NULL THEN
    RETURN 0;
  END IF;
  v_gap := @schema@.open_gap(v_lost.first_at, v_lost.last_at);
  WITH lost AS MATERIALIZED ( -- The notes are decoded once, for all uses below.
    SELECT n.* FROM @schema@.read_notes(p_kinds, p_consumers, p_names, p_keys, p_rows, p_ats, p_untils) n
    WHERE n.n IN (SELECT unnest(v_lost.notes))),
  named AS (
    INSERT INTO @schema@.gap_key AS k (gap, consumer, key, at, is_acknowledged, is_stored, is_done, outside, last_at, failed_at,
      ran_at)
    SELECT v_gap, x.name, x.key, min(x.at), bool_or(x.kind IN (c_done, c_stored)), bool_or(x.kind = c_stored),
      bool_or(x.kind = c_done), min('call') FILTER (WHERE x.kind = c_call), max(x.at), max(x.at) FILTER (WHERE x.kind = c_failed),
      min(x.at) FILTER (WHERE x.kind = c_done)
    FROM lost x WHERE x.key <> '' GROUP BY x.name, x.key
    ON CONFLICT (gap, consumer, key) DO UPDATE
    SET is_acknowledged = k.is_acknowledged OR excluded.is_acknowledged, is_stored = k.is_stored OR excluded.is_stored,
      is_done = k.is_done OR excluded.is_done, outside = coalesce(k.outside, excluded.outside),
      last_at = greatest(k.last_at, excluded.last_at), failed_at = greatest(k.failed_at, excluded.failed_at),
      ran_at = coalesce(k.ran_at, excluded.ran_at))
  UPDATE @schema@.gap g
  SET messages = g.messages + (
      SELECT count(DISTINCT (x.name, x.key)) FILTER (WHERE x.key <> '') + count(*) FILTER (WHERE x.key = '') FROM lost x
      WHERE x.kind IN (c_done, c_stored) AND (
        SELECT k.is_acknowledged FROM @schema@.gap_key k
        WHERE k.gap = v_gap AND k.consumer = x.name AND k.key = x.key) IS NOT TRUE),
    has_all_keys = g.has_all_keys AND NOT EXISTS (SELECT FROM lost x WHERE x.kind IN (c_done, c_stored) AND x.key = ''),
    has_lost_trace = g.has_lost_trace OR EXISTS (SELECT FROM lost x WHERE x.kind = c_trace)
  WHERE g.id = v_gap;
  -- A later copy of a waiting message may have corrected it.  One that was done gets its turn in the recovery.
  PERFORM @schema@.hold_parked(ARRAY(
    SELECT p.id FROM @schema@.read_notes(p_kinds, p_consumers, p_names, p_keys, p_rows, p_ats, p_untils) n, LATERAL (
      SELECT x.id FROM @schema@.parked x
      WHERE x.consumer = n.consumer AND x.key = n.key AND x.parked_at < n.at AND @schema@.is_by_inbox(x.rules) @FENCE@) p
    WHERE n.n IN (SELECT unnest(v_lost.notes)) AND (n.kind = c_stored OR
      n.kind = c_done AND (SELECT c.journal_s IS NOT NULL FROM @schema@.consumer c WHERE c.id = n.consumer))));
  PERFORM @schema@.doubt_key(n.consumer, n.key, 'call', n.at, n.until, true)
  FROM @schema@.read_notes(p_kinds, p_consumers, p_names, p_keys, p_rows, p_ats, p_untils) n
  WHERE n.kind = c_call AND n.n IN (SELECT unnest(v_lost.notes));
  RETURN cardinality(v_lost.notes);
END $$;

-- Returns the next actions of the last hour, for a daemon's notes.  `what` has the action, a zero byte and the key.
CREATE OR REPLACE FUNCTION @schema@.recent_actions(p_after bigint)
RETURNS TABLE (id bigint, at timestamptz, consumer integer, name text, what bytea)
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ AS $$
  SELECT a.id, a.at, a.consumer, coalesce((SELECT c.name FROM @schema@.consumer c WHERE c.id = a.consumer), ''),
    convert_to(left(a.action, 20), 'UTF8') || '\x00'::bytea || substr(coalesce(a.key, ''), 1, 300)
  FROM @schema@.action a
  WHERE a.id > coalesce(nullif(p_after, 0), (
      SELECT x.id FROM @schema@.action x WHERE x.at < now() - interval '1 hour' ORDER BY x.id DESC LIMIT 1), 0) AND
    a.action NOT IN ('lost', 'doubt', 'recover', 'adopt', 'resolve gap')
  ORDER BY a.id LIMIT 5000
$$;

-- Returns the last id of the table action, or NULL while an open transaction may still commit a smaller one.
CREATE OR REPLACE FUNCTION @schema@.last_action() RETURNS bigint
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ AS $$
  SELECT (SELECT coalesce(max(a.id), 0) FROM @schema@.action a) WHERE NOT EXISTS (
    SELECT FROM pg_locks l JOIN pg_database d ON d.oid = l.database
    WHERE d.datname = current_database() AND l.relation = '@schema@.action'::regclass AND l.mode = 'RowExclusiveLock')
$$;

-- Returns whether an action was meant to keep a message from running.
CREATE OR REPLACE FUNCTION @schema@.is_preventive(p_action text) RETURNS boolean
LANGUAGE sql IMMUTABLE RETURN p_action IN ('discard', 'edit', 'erase', 'mark');

-- Records the noted actions that the database lacks as actions "lost", whose detail begins with the former one.  What they
-- have kept from running does not run now: the message fails, the consumer is paused again, and its replay stops.  An
-- erased message may have been in the outbox.  A shard may lack keys, or have messages that another one has, too.
CREATE OR REPLACE FUNCTION @schema@.report_actions(p_consumers integer[], p_whats bytea[], p_ids bigint[], p_ats timestamptz[])
RETURNS void LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp SET timezone = 'UTC' @NO_JIT@ AS $$
DECLARE
  r           record;
  v_has_erase boolean := false;
BEGIN
  FOR r IN
    WITH noted AS (
      SELECT DISTINCT coalesce(t.consumer, 0) AS consumer, nullif(substr(t.what, x.n + 1), '') AS key, t.at,
        convert_from(substr(t.what, 1, x.n - 1), 'UTF8') || to_char(t.at, '" at "YYYY-MM-DD"T"HH24:MI:SS.US"Z"') AS detail
      FROM unnest(p_consumers, p_whats, p_ids, p_ats) t (consumer, what, id, at),
        LATERAL (SELECT position('\x00' IN t.what)) x (n)
      WHERE NOT EXISTS (SELECT FROM @schema@.action a WHERE a.id = t.id AND a.at = t.at)),
    recorded AS (
      INSERT INTO @schema@.action AS a (person, action, consumer, key, detail)
      SELECT 'inboxd', 'lost', n.consumer, n.key, n.detail FROM noted n
      WHERE NOT EXISTS (
        SELECT FROM @schema@.action x WHERE x.action = 'lost' AND x.detail = n.detail AND x.key IS NOT DISTINCT FROM n.key)
      ORDER BY n.at
      RETURNING a.id, a.consumer, a.key, split_part(a.detail, ' ', 1) AS action)
    SELECT x.*, lead(x.action) OVER (PARTITION BY x.consumer, x.action IN ('pause', 'resume') ORDER BY x.id) AS next
    FROM recorded x
  LOOP
    UPDATE @schema@.consumer c
    SET paused_at = clock_timestamp(), paused_by = 'inboxd', pause_reason = 'the database had lost an operator''s pause'
    WHERE r.action = 'pause' AND r.next IS NULL AND c.id = r.consumer AND c.paused_at IS NULL;
    PERFORM @schema@.hold_replay(r.consumer, g.id) FROM @schema@.gap g WHERE r.action = 'stop' AND g.resolved_at IS NULL;
    PERFORM @schema@.doubt_key(r.consumer, r.key, @schema@.outside_of(r.consumer, NULL), now(), now(), true)
    WHERE r.action = 'mark' OR r.action = 'retry' AND @schema@.may_lack_calls(); -- A retry lets a message run before its time.
    UPDATE @schema@.gap g SET resharded = g.resharded || r.consumer WHERE r.action = 'shard' AND g.resolved_at IS NULL;
    v_has_erase := v_has_erase OR r.action = 'erase';
    CONTINUE WHEN r.key IS NULL OR NOT @schema@.is_preventive(r.action);
    PERFORM @schema@.stop_parked(array_agg(p.id), 'failed', 'unknown',
      format('the database has lost an operator''s %s of it: repeat that', r.action)) FROM @schema@.parked p
    WHERE p.consumer = r.consumer AND p.key = r.key AND p.state @UNINDEXED@ = 'waiting';
  END LOOP;
  PERFORM @schema@.hold_outgoing('infinity') WHERE v_has_erase;
END $$;

-- Another daemon has seen p_daemon at work at p_at.  If the database has lost its arrival, it must report all the same.
CREATE OR REPLACE FUNCTION @schema@.expect_report(p_daemon bigint, p_at timestamptz) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  INSERT INTO @schema@.daemon AS d (id, host, incarnation, tick, pruned, seen_at)
  VALUES (p_daemon, '', 0, 1, 0, coalesce(@schema@.whole_until(), p_at))
  ON CONFLICT (id) DO UPDATE SET left_at = NULL, asked_at = NULL
  WHERE d.left_at < p_at - interval '1 second' AND d.incarnation <> @schema@.incarnation(); -- A sign-off takes time to commit.
  IF FOUND THEN
    PERFORM @schema@.begin_roll_call();
  END IF;
END $$;

-- Checks the notes that prove no loss by themselves, after all others.  The attempt of a program with real commits is opened
-- without waiting for the disk, and the owner may delete actions.  The kinds are:
--
-- 6 started   the program has started, which matters if commits are lost
-- 7 finished  it has ended well on another server, so its last commits may be lost even if nothing else is
-- 8 action    the daemon has seen this row of recent_actions
-- 9 peer      it has seen that the daemon with the id in p_keys has not left
CREATE OR REPLACE FUNCTION @schema@.check_programs(p_daemon bigint, p_kinds bigint[], p_consumers bigint[], p_names bytea[],
  p_keys bytea[], p_rows bigint[], p_ats bigint[], p_untils bigint[])
RETURNS bigint LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  c_started  CONSTANT integer := 6;
  c_finished CONSTANT integer := 7;
  c_action   CONSTANT integer := 8;
  c_peer     CONSTANT integer := 9;
  c_gap      CONSTANT integer := @schema@.current_gap();
  r          record;
BEGIN
  FOR r IN
    SELECT n.* FROM @schema@.read_notes(p_kinds, p_consumers, p_names, p_keys, p_rows, p_ats, p_untils) n
    WHERE (n.kind = c_started AND c_gap IS NOT NULL OR n.kind = c_finished) AND n.at > now() - interval '30 days' AND
      (@LOOKUP@ FROM @schema@.inbox i WHERE i.consumer = n.consumer AND i.key = n.key) IS NULL AND (
        @LOOKUP@ FROM @schema@.parked p
        WHERE n.kind = c_started AND p.consumer = n.consumer AND p.key = n.key AND p.changed_at > n.at AND
          p.changed_at < (SELECT g.until FROM @schema@.gap g WHERE g.id = c_gap) LIMIT 1) IS NULL
  LOOP
    PERFORM @schema@.doubt_key(r.consumer, r.key, 'program', r.at, r.at, c_gap IS NOT NULL);
    INSERT INTO @schema@.gap_key (gap, consumer, key, at, is_acknowledged, outside)
    SELECT c_gap, r.name, r.key, r.at, false, 'program' WHERE c_gap IS NOT NULL
    ON CONFLICT (gap, consumer, key) DO UPDATE SET outside = 'program';
  END LOOP;
  PERFORM @schema@.report_actions(array_agg(n.consumer), array_agg(n.key), array_agg(n.proof), array_agg(n.at))
  FROM @schema@.read_notes(p_kinds, p_consumers, p_names, p_keys, p_rows, p_ats, p_untils) n
  WHERE n.kind = c_action AND c_gap IS NOT NULL HAVING count(*) > 0;
  PERFORM @schema@.expect_report(('x' || encode(n.key, 'hex'))::bit(64)::bigint, max(n.at))
  FROM @schema@.read_notes(p_kinds, p_consumers, p_names, p_keys, p_rows, p_ats, p_untils) n
  WHERE n.kind = c_peer AND n.at > now() - interval '30 days' GROUP BY n.key;
  RETURN 0;
END $$;

-- Fails the waiting messages that have failed for good in a gap.  Another attempt might succeed, although the sender has got a
-- dead letter.  A key with a lost delivery is left to the recovery.
CREATE OR REPLACE FUNCTION @schema@.repeat_failures(p_gap integer) RETURNS void
LANGUAGE plpgsql STRICT SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
BEGIN
  PERFORM @schema@.stop_parked(array_agg(p.id), 'failed', 'recovered',
    'it had failed before the database lost that: retry it to see why'), @schema@.defer_on_failure(array_agg(p.id), now())
  FROM @schema@.gap_key k JOIN @schema@.consumer c ON c.name = k.consumer, LATERAL (
    SELECT x.id FROM @schema@.parked x
    WHERE x.consumer = c.id AND x.key = k.key AND x.state @UNINDEXED@ = 'waiting' AND x.changed_at < k.failed_at @FENCE@) p
  WHERE k.gap = p_gap AND k.failed_at = k.last_at AND NOT k.is_stored
  HAVING count(*) > 0;
END $$;

-- Records that the work of a key may have been committed in the gap at p_at, unless a note has the time.
CREATE OR REPLACE FUNCTION @schema@.note_run(p_consumer integer, p_key bytea, p_at timestamptz) RETURNS void
LANGUAGE sql STRICT SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
  INSERT INTO @schema@.gap_key AS k (gap, consumer, key, at, is_acknowledged, ran_at)
  SELECT g.id, c.name, p_key, p_at, false, p_at FROM @schema@.gap g, @schema@.consumer c
  WHERE g.resolved_at IS NULL AND c.id = p_consumer
  ON CONFLICT (gap, consumer, key) DO UPDATE SET ran_at = coalesce(k.ran_at, p_at)
$$;

-- Names waiting messages that may have had their turn in a gap whose notes are not complete.  No journal knows what became of
-- them.  They run after the gap all the same, because most of them were done.
CREATE OR REPLACE FUNCTION @schema@.doubt_outcomes(p_ids bigint[]) RETURNS void
LANGUAGE plpgsql STRICT SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
BEGIN
  INSERT INTO @schema@.action (person, action, consumer, key, parked, detail)
  SELECT 'inboxd', 'doubt', p.consumer, p.key, p.id, 'it runs again, but may have failed for good or been superseded in the gap'
  FROM @schema@.parked p WHERE p.id = ANY (p_ids) AND p.state @UNINDEXED@ = 'waiting' ORDER BY p.id;
  PERFORM @schema@.note_run(p.consumer, p.key, least(now(), coalesce(p.held_next_at, p.next_at, p.parked_at)))
  FROM @schema@.parked p WHERE p.id = ANY (p_ids) AND p.state @UNINDEXED@ = 'waiting';
END $$;

-- A daemon says what its notes of the current gap have left out, because newer notes have overwritten older ones.
CREATE OR REPLACE FUNCTION @schema@.end_report(p_has_all_keys boolean, p_has_all_calls boolean, p_has_early_run boolean)
RETURNS void LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  UPDATE @schema@.gap g
  SET has_all_keys = g.has_all_keys AND p_has_all_keys, has_all_calls = g.has_all_calls AND p_has_all_calls,
      has_early_run = g.has_early_run OR p_has_early_run, is_settled = false
  WHERE g.id = @schema@.current_gap();
  PERFORM @schema@.repeat_failures(@schema@.current_gap());
END $$;

-- Runs when all daemons have reported, or had the time to.  Unless their notes name every call of the gap, it doubts each
-- parked or replayed message that may have run, and pauses the streams whose calls would be repeated.  Notes never name a message
-- without a protected key.  A late report settles the gap again.
CREATE OR REPLACE FUNCTION @schema@.settle_gap(p_gap integer) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @NO_JIT@ AS $$
DECLARE
  c_have_all CONSTANT boolean := @schema@.have_all_reported();
  g          @schema@.gap;
  v_due_by   timestamptz; -- A message that is due later has had no turn in the gap.
BEGIN
  UPDATE @schema@.gap x
  SET is_settled = true, has_all_keys = x.has_all_keys AND c_have_all, has_all_calls = x.has_all_calls AND c_have_all
  WHERE x.id = p_gap RETURNING * INTO g;
  v_due_by := CASE WHEN g.has_early_run THEN 'infinity' WHEN c_have_all THEN g.until ELSE g.found_at END;
  PERFORM @schema@.doubt_parked(p.id) FROM @schema@.parked p JOIN (
    SELECT DISTINCT x.consumer, x.route, x.rules FROM @schema@.parked x) r
    ON (r.consumer, coalesce(r.route, ''), r.rules) = (p.consumer, coalesce(p.route, ''), p.rules) AND
      @schema@.outside_of(r.consumer, r.route) IS NOT NULL
  WHERE p.state IN ('waiting', 'failed') AND p.changed_at < g.found_at AND (p.replaced_by IS NULL OR p.key IS NULL) AND
    NOT (g.has_all_calls AND p.key IS NOT NULL AND (p.rules = 0 OR @schema@.is_by_inbox(p.rules))) AND
    ((coalesce(p.held_next_at, p.next_at) > v_due_by) IS NOT TRUE OR p.token = p.run_token);
  PERFORM @schema@.supersede_by_lost_runs(c.name) FROM @schema@.consumer c;
  PERFORM @schema@.doubt_outcomes(ARRAY(
    SELECT p.id FROM @schema@.parked p
    WHERE p.state = 'waiting' AND p.place <= g.first_place AND p.parked_at < g.found_at AND p.replaced_by IS NULL AND
      ((coalesce(p.held_next_at, p.next_at) > v_due_by) IS NOT TRUE OR p.token = p.run_token)
    EXCEPT
    SELECT a.parked FROM @schema@.action a WHERE a.action = 'doubt' AND a.at >= g.found_at))
  WHERE NOT g.has_all_keys;
  PERFORM @schema@.doubt_key(r.consumer, @schema@.replay_key(r.id, h.id), @schema@.outside_of(r.consumer, h.route),
    now(), now(), true)
  FROM @schema@.replay r JOIN @schema@.replay_item i ON i.replay = r.id JOIN @schema@.history h ON h.id = i.history
  WHERE NOT g.has_all_calls AND r.effects <> '{}' AND r.started_at < g.found_at;
  PERFORM @schema@.hold_unknown(g) WHERE NOT (g.has_all_keys AND g.has_all_calls OR g.is_recovered) AND g.part_of IS NULL;
  UPDATE @schema@.consumer c
  SET paused_at = clock_timestamp(), paused_by = 'inboxd', pause_reason = 'the database has lost commits, so the stream would '
    'repeat calls; see inboxctl database, and move the offset or resume'
  WHERE NOT g.has_all_calls AND c.paused_at IS NULL AND EXISTS (SELECT FROM @schema@.stream s WHERE s.consumer = c.id) AND
    EXISTS (SELECT FROM @schema@.rules r, jsonb_each(r.traits) t
      WHERE r.consumer = c.id AND r.daemons <> '{}' AND
        (@schema@.outside_of(c.id, t.key) IN ('call', 'program') OR t.value ? 'after_commit'));
END $$;

-- Resolves a settled gap that is part of a resolved one, unless it shows an operator something new.
CREATE OR REPLACE FUNCTION @schema@.resolve_late_gap(p_gap integer) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  w @schema@.gap;
BEGIN
  SELECT x.* INTO w FROM @schema@.gap g JOIN @schema@.gap x ON x.id = g.part_of WHERE g.id = p_gap;
  IF NOT FOUND THEN
    RETURN;
  END IF;
  -- A journal has covered that gap, so a delivery that was not parked again was a mere copy, as in end_recovery.
  UPDATE @schema@.gap_key k SET is_acknowledged = false FROM @schema@.consumer c
  WHERE NOT w.has_all_keys AND k.gap = p_gap AND k.consumer = ANY (w.recovered) AND c.name = k.consumer AND k.is_stored AND (
    SELECT bool_and(p.changed_at < k.at) FROM @schema@.parked p WHERE p.consumer = c.id AND p.key = k.key);
  PERFORM @schema@.close_gaps() FROM @schema@.gap g
  WHERE g.id = p_gap AND g.resolved_at IS NULL AND (g.has_all_keys OR NOT w.has_all_keys) AND
    NOT EXISTS (SELECT FROM @schema@.gap x WHERE x.resolved_at IS NULL AND x.id <> p_gap) AND
    NOT EXISTS (SELECT FROM @schema@.lost_view v WHERE v.gap = p_gap) AND
    NOT EXISTS (SELECT FROM @schema@.action a WHERE a.action IN ('lost', 'doubt') AND a.at >= g.found_at) AND
    NOT EXISTS (SELECT FROM @schema@.outbox_delayed d WHERE d.held_due_at IS NOT NULL);
END $$;

-- Records for how long a consumer keeps a journal, so that erase can record which messages still have a copy there.
CREATE OR REPLACE FUNCTION @schema@.note_journal(p_consumer integer, p_journal_s bigint) RETURNS void
LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
  UPDATE @schema@.consumer c SET journal_s = p_journal_s WHERE c.id = p_consumer AND coalesce(c.journal_s, 0) < p_journal_s
$$;

REVOKE ALL ON FUNCTION @schema@.note_journal, @schema@.last_action, @schema@.check_notes, @schema@.check_programs,
  @schema@.recent_actions, @schema@.end_report FROM PUBLIC;
