-- SPDX-License-Identifier: MIT
-- These functions serve `inboxctl recover`, which parks the messages of a journal that the database lacks.  Daemons then run
-- them like retries, in the turns of recover_steps.sql.  The keys make that safe to repeat.

-- Returns what the command must know before it reads a journal.  Times are in seconds since 1970.
--
-- Keys from before kept_s may have been deleted on purpose: by the present retention, by an earlier one, or with a removed
-- consumer.  That one may have had this queue under any name, unless this consumer has only registered again after a gap.
CREATE OR REPLACE FUNCTION @schema@.recovery_facts(p_name text, OUT key_form smallint, OUT key_rule text,
  OUT fingerprint_rule text, OUT gap_s bigint, OUT found_s bigint, OUT kept_s bigint, OUT rekeyed_s bigint, OUT is_ready boolean)
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  c @schema@.consumer;
BEGIN
  SELECT * INTO c FROM @schema@.consumer x WHERE x.name = p_name;
  key_form := c.key_form;
  key_rule := c.key_rule;
  fingerprint_rule := c.fingerprint_rule;
  SELECT floor(extract(epoch FROM min(g.since))), ceil(extract(epoch FROM max(g.found_at))) INTO gap_s, found_s
  FROM @schema@.gap g WHERE g.resolved_at IS NULL;
  kept_s := ceil(extract(epoch FROM greatest(now() - nullif(c.keep_s, 0) * interval '1 second', c.expired_until, (
    SELECT max(a.at) FROM @schema@.action a
    WHERE a.action = 'remove' AND (a.consumer = c.id OR
      a.at < c.registered_at AND (a.detail = 'it was ' || p_name OR (a.at > to_timestamp(gap_s)) IS NOT TRUE))))));
  rekeyed_s := ceil(extract(epoch FROM greatest(c.rekeyed_at,
    CASE WHEN @schema@.former_name(c.vhost, c.queue, c.id) IS NOT NULL THEN c.registered_at END)));
  is_ready := @schema@.kinship() = 'same' AND @schema@.why_read_only() IS NULL;
END $$;

-- Returns the gaps that were resolved without a recovery of a consumer, as long as its journal should reach them.
CREATE OR REPLACE FUNCTION @schema@.given_up_gaps(p_name text) RETURNS SETOF @schema@.gap
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
  SELECT g.* FROM @schema@.gap g, @schema@.consumer c
  WHERE c.name = p_name AND g.resolved_at > now() - c.journal_s * interval '1 second' AND NOT g.is_presumed AND
    g.part_of IS NULL AND p_name <> ALL (g.recovered)
$$;

-- Says where to look for a loss that no unresolved gap describes.  None is from before first_s, and commits can only be lost after
-- whole_s.  has_reports: the daemons have checked this database, or have had the time to.
CREATE OR REPLACE FUNCTION @schema@.recovery_range(p_name text, OUT first_s bigint, OUT whole_s bigint, OUT has_reports boolean)
LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
  SELECT floor(extract(epoch FROM CASE WHEN u.since IS NULL
      THEN (SELECT max(g.resolved_at) FROM @schema@.gap g WHERE g.part_of IS NULL AND p_name = ANY (g.recovered)) END)),
    floor(extract(epoch FROM least(u.since, coalesce(
      @schema@.whole_until(), (SELECT c.registered_at FROM @schema@.consumer c WHERE c.name = p_name))))),
    (SELECT bool_or(d.incarnation = (SELECT @schema@.incarnation())) FROM @schema@.daemon d) IS NOT FALSE AND
      NOT @schema@.awaits_reports() AND NOT EXISTS (SELECT FROM @schema@.gap g WHERE NOT g.is_settled)
  FROM (SELECT min(g.since) FROM @schema@.given_up_gaps(p_name) g) u (since)
$$;

-- Does report_actions for the commands that a journal has.  p_ats is in microseconds since 2000.
CREATE OR REPLACE FUNCTION @schema@.recover_actions(p_names bytea[], p_whats bytea[], p_ids bigint[], p_ats bigint[]) RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp @NO_JIT@ AS $$
BEGIN
  PERFORM @schema@.lock_lineage();
  PERFORM @schema@.report_actions(array_agg(c.id), array_agg(t.what), array_agg(t.id), array_agg(x.at))
  FROM unnest(p_names, p_whats, p_ids, p_ats) t (name, what, id, at_us)
  LEFT JOIN @schema@.consumer c ON c.name = convert_from(t.name, 'UTF8'),
    LATERAL (SELECT '2000-01-01Z'::timestamptz + t.at_us * interval '1 us') x (at)
  WHERE x.at >= (SELECT min(g.since) FROM @schema@.gap g WHERE g.resolved_at IS NULL) HAVING count(*) > 0;
END $$;

-- Returns the position and the verdict of each message that the database lacks.  An empty key stands for none.  p_ats has
-- the times of the journal, in microseconds since 1970.  Despite its name, p_are_duplicates has values of enum
-- journal_outcome (src/message/journal.h).
--
-- run         it runs again, unless another delivery of its key does: see src/ctl/recover/plan.h
-- unresolved  its call or its program may have had an effect
-- failed      an operator must decide: it has no key, was a duplicate of a key that may have expired, was kept from running by
--             an action that is lost, or other content has taken its key since
-- refused     it had failed for good, and comes back so; src/ctl/recover/plan.h finds this for a first attempt
-- mismatch    other content had its key, or has corrected it
-- erased      an operator has erased it
--
-- A parked message with the same key stands for this one if it has the same content.  So does a newer one, unless this
-- one was done, at once or after its parking: then the newer one has come too late to correct it.
CREATE OR REPLACE FUNCTION @schema@.find_lacking(p_name text, p_keys bytea[], p_fingerprints bytea[], p_routes bytea[],
  p_properties bytea[], p_sizes bigint[], p_ats bigint[], p_are_duplicates bigint[], p_exchanges bytea[], p_routing_keys bytea[],
  p_bodies bytea[])
RETURNS TABLE (n bigint, verdict text)
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  c_duplicate CONSTANT integer := 1;
  c_done      CONSTANT integer := 2;
  c_revived   CONSTANT integer := 4;
  c_failed    CONSTANT integer := 6;
  c_mismatch  CONSTANT integer := 7;
  c_consumer  CONSTANT integer := (SELECT c.id FROM @schema@.consumer c WHERE c.name = p_name);
  c_gaps      CONSTANT integer[] := ARRAY(SELECT g.id FROM @schema@.gap g WHERE g.resolved_at IS NULL);
  c_knows_all CONSTANT boolean := (
    SELECT bool_and(g.is_settled AND g.has_all_calls) FROM @schema@.gap g WHERE g.id = ANY (c_gaps));
BEGIN
  -- Both steps are materialized, so that actions are read only for lacking messages, and once for each.
  RETURN QUERY WITH lacking AS MATERIALIZED (
    SELECT t.o, t.key, t.route, t.outcome, x.at, x.was_done, i.at AS taken_at
    FROM unnest(p_keys, p_fingerprints, p_routes, p_properties, p_sizes, p_ats, p_are_duplicates, p_exchanges, p_routing_keys,
        p_bodies)
      WITH ORDINALITY t (key, fingerprint, route, properties, size, at_us, outcome, exchange, routing_key, body, o)
    CROSS JOIN LATERAL (
      SELECT 'epoch'::timestamptz + t.at_us * interval '1 us' AS at, t.outcome = c_done OR (
        @LOOKUP@ FROM @schema@.gap_key k
        WHERE k.gap = ANY (c_gaps) AND k.consumer = p_name AND k.key = t.key AND k.is_done LIMIT 1) IS TRUE AS was_done) x
    LEFT JOIN LATERAL (SELECT * FROM @schema@.inbox k WHERE k.consumer = c_consumer AND k.key = t.key @FENCE@) i ON true
    WHERE CASE WHEN t.key = '' THEN NOT EXISTS (
        SELECT FROM @schema@.parked p
        WHERE p.consumer = c_consumer AND p.@IN_DUE_INDEX@ AND p.key IS NULL AND
          p.properties = t.properties AND p.body_size = t.size AND p.parked_at - x.at BETWEEN '-1 second' AND '0')
      ELSE (i.at IS NULL OR @schema@.fingerprints_differ(i.fingerprint, t.fingerprint)) AND (
        @LOOKUP@ FROM @schema@.parked p
        WHERE p.consumer = c_consumer AND p.key = t.key AND NOT @schema@.fingerprints_differ(p.fingerprint, t.fingerprint) AND
          NOT (t.outcome = c_revived AND p.state IN ('failed', 'discarded') AND p.changed_at < x.at) AND (
          t.outcome = c_duplicate OR NOT x.was_done AND p.parked_at > x.at OR
          @schema@.message_digest(p.exchange, p.routing_key, p.properties, @schema@.parked_body(p.id)) =
            @schema@.message_digest(t.exchange, t.routing_key, t.properties, t.body))
        LIMIT 1) IS NULL END),
  judged AS MATERIALIZED (
    SELECT l.*, a.*, (
      @LOOKUP@ FROM @schema@.gap_key k WHERE k.gap = ANY (c_gaps) AND k.consumer = p_name AND k.key = l.key LIMIT 1) AS is_noted
    FROM lacking l, LATERAL (
      SELECT bool_or(x.action = 'forget') AS is_forgotten,
        bool_or(x.action = 'erase' OR x.action = 'lost' AND split_part(x.detail, ' ', 1) = 'erase') AS is_erased,
        bool_or(x.action = 'lost' AND @schema@.is_preventive(split_part(x.detail, ' ', 1))) AS is_prevented
      FROM @schema@.action x
      WHERE x.key = l.key AND x.consumer = c_consumer AND x.action IN ('forget', 'erase', 'lost') AND x.at > l.at) a)
  SELECT l.o, CASE
    WHEN l.is_erased THEN 'erased'
    WHEN l.key = '' THEN 'failed'
    WHEN l.outcome = c_mismatch OR l.taken_at < l.at OR l.outcome = c_failed AND l.taken_at IS NOT NULL OR
      l.outcome > c_done AND NOT l.was_done AND (
      @LOOKUP@ FROM @schema@.parked p
      WHERE p.consumer = c_consumer AND p.key = l.key AND p.parked_at > l.at AND p.state @UNINDEXED@ <> 'mismatch' LIMIT 1) AND
      NOT EXISTS (SELECT FROM @schema@.in_progress i WHERE i.consumer = c_consumer AND i.key = l.key)
      THEN 'mismatch'
    WHEN l.is_prevented OR l.taken_at IS NOT NULL OR l.outcome = c_duplicate AND l.is_noted IS NULL THEN 'failed'
    WHEN @schema@.outside_of(c_consumer, convert_from(l.route, 'UTF8')) IN ('call', 'program') AND (
      (c_knows_all AND l.is_noted) IS NOT TRUE OR (
      SELECT i.effect = 'unknown' FROM @schema@.in_progress i WHERE i.consumer = c_consumer AND i.key = l.key))
      THEN 'unresolved'
    WHEN NOT l.was_done AND (
      SELECT max(k.failed_at) = max(k.last_at) FROM @schema@.gap_key k
      WHERE k.gap = ANY (c_gaps) AND k.consumer = p_name AND k.key = l.key)
      THEN 'refused'
    ELSE 'run' END
  FROM judged l WHERE l.is_forgotten IS NOT TRUE AND (l.is_erased AND l.taken_at IS NOT NULL) IS NOT TRUE ORDER BY l.o;
END $$;

-- Looks at the causes of lacking messages, which their headers name by consumer and key.  Returns the position of each message
-- whose cause has no commit from before it.  With is_repeated, that commit is lost, and the cause has run again or is known to be
-- missing.  Otherwise only a journal can tell, because the key may have expired, or belong to another database.
--
-- A program with real commits is no such cause: it may have published by a commit that the database still has.  Nor is a call,
-- which does not run again if an operator resolves it as done.
CREATE OR REPLACE FUNCTION @schema@.find_lost_causes(p_name text, p_keys bytea[], p_ats bigint[], p_consumers bytea[],
  p_causes bytea[])
RETURNS TABLE (n bigint, is_repeated boolean)
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  c_gaps CONSTANT integer[] := ARRAY(SELECT g.id FROM @schema@.gap g);
  -- A journal has the times of another clock, so a cause counts as later only if a failover lies in between.
  c_ends CONSTANT timestamptz[] := ARRAY(SELECT g.found_at FROM @schema@.gap g UNION ALL SELECT l.since FROM @schema@.lineage l);
BEGIN
  RETURN QUERY SELECT t.o, i.at IS NOT NULL OR (
      @LOOKUP@ FROM @schema@.gap_key k
      WHERE k.gap = ANY (c_gaps) AND k.consumer = c.name AND k.key = x.cause AND k.at <= x.lost_at LIMIT 1) IS TRUE OR (
      @LOOKUP@ FROM @schema@.parked p
      WHERE p.consumer = c.id AND p.key = x.cause AND p.state @UNINDEXED@ NOT IN ('mismatch', 'discarded') AND
        (p.rules = 0 OR @schema@.is_by_inbox(p.rules)) LIMIT 1) IS TRUE
  FROM unnest(p_keys, p_ats, p_consumers, p_causes) WITH ORDINALITY t (key, at_us, consumer, cause, o)
  JOIN @schema@.consumer c ON c.name = convert_from(t.consumer, 'UTF8')
  CROSS JOIN LATERAL (
    SELECT @schema@.key_in_form(convert_from(t.cause, 'UTF8'), c.key_form) AS cause, coalesce(
      (SELECT max(k.at) FROM @schema@.gap_key k WHERE k.gap = ANY (c_gaps) AND k.consumer = p_name AND k.key = t.key),
      (SELECT min(e) FROM unnest(c_ends) e WHERE e > j.at), j.at) AS lost_at
    FROM (SELECT 'epoch'::timestamptz + t.at_us * interval '1 us') j (at) @FENCE@) x
  LEFT JOIN LATERAL (SELECT k.at FROM @schema@.inbox k WHERE k.consumer = c.id AND k.key = x.cause @FENCE@) i ON true
  WHERE (c.name, x.cause) <> (p_name, t.key) AND (i.at <= x.lost_at) IS NOT TRUE AND NOT EXISTS (
    SELECT FROM @schema@.rules r, jsonb_each(r.traits) e WHERE r.consumer = c.id AND e.value ->> 'outside' IN ('call', 'program'));
END $$;

-- Opens a gap of unknown size for a loss that only the journal shows, whose first message is from p_first_us.  It includes
-- the gaps that were given up, because the command may have read only a part of them.
CREATE OR REPLACE FUNCTION @schema@.begin_recovery(p_first_us bigint) RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  PERFORM @schema@.lock_lineage();
  IF NOT EXISTS (SELECT FROM @schema@.gap g WHERE g.resolved_at IS NULL) THEN
    PERFORM @schema@.open_gap(least('epoch'::timestamptz + p_first_us * interval '1 us',
      (SELECT min(g.since) FROM @schema@.consumer c, @schema@.given_up_gaps(c.name) g)), now());
    PERFORM @schema@.end_report(false, false, false);
    PERFORM @schema@.settle_gap(@schema@.current_gap());
  END IF;
  UPDATE @schema@.gap g SET is_presumed = false WHERE g.resolved_at IS NULL AND g.is_presumed;
END $$;

-- Lets the held work of a consumer go on if all its lost messages are parked, and returns whether they are.  p_is_covered says
-- that its journal has the whole gap.  Then a lost delivery that has not been parked again was a mere copy of a parked message.
-- Held messages that have run in the gap get their turns.  p_is_serial is for recovery_step.
CREATE OR REPLACE FUNCTION @schema@.end_recovery(p_name text, p_is_covered boolean, p_is_serial boolean) RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  c_gaps CONSTANT integer[] := ARRAY(SELECT g.id FROM @schema@.gap g WHERE g.resolved_at IS NULL);
BEGIN
  IF NOT p_is_covered AND (
    (SELECT bool_and(g.is_settled AND g.has_all_keys) FROM @schema@.gap g WHERE g.id = ANY (c_gaps)) IS NOT TRUE OR
    EXISTS (SELECT FROM @schema@.lost_view v WHERE v.consumer = p_name)) THEN
    RETURN false;
  END IF;
  UPDATE @schema@.gap_key k SET is_acknowledged = false FROM @schema@.consumer c
  WHERE c.name = p_name AND k.gap = ANY (c_gaps) AND k.consumer = p_name AND k.is_stored AND (
    SELECT bool_and(p.changed_at < k.at) FROM @schema@.parked p WHERE p.consumer = c.id AND p.key = k.key);
  PERFORM @schema@.supersede_by_lost_runs(p_name);
  INSERT INTO @schema@.recovery_step (consumer, key, at, place, is_serial)
  SELECT p.consumer, p.key, k.ran_at, p.place, p_is_serial FROM @schema@.consumer c, @schema@.parked p, LATERAL (
    SELECT x.ran_at FROM @schema@.gap_key x WHERE x.gap = ANY (c_gaps) AND x.consumer = p_name AND x.key = p.key @FENCE@) k
  WHERE c.name = p_name AND p.consumer = c.id AND p.held_next_at IS NOT NULL AND k.ran_at IS NOT NULL
  ON CONFLICT (consumer, key) DO NOTHING;
  PERFORM @schema@.release_parked(ARRAY(
    SELECT p.id FROM @schema@.consumer c JOIN @schema@.parked p ON p.consumer = c.id
    WHERE c.name = p_name AND p.held_next_at IS NOT NULL AND
      (@LOOKUP@ FROM @schema@.recovery_step s WHERE s.consumer = p.consumer AND s.key = p.key) IS NULL
    ORDER BY p.held_next_at, p.id));
  UPDATE @schema@.gap g SET recovered = g.recovered || p_name
  WHERE p_name <> ALL (g.recovered) AND (g.id = ANY (c_gaps) OR p_is_covered AND g.id IN (
    SELECT u.id FROM @schema@.given_up_gaps(p_name) u
    WHERE u.since >= ALL (SELECT x.since FROM @schema@.gap x WHERE x.id = ANY (c_gaps))));
  RETURN true;
END $$;

-- Names the consumers that may have lost more messages than lost_view has, or returns NULL.  A stream brings its messages again.
CREATE OR REPLACE FUNCTION @schema@.unrecovered_consumers() RETURNS text
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
  SELECT string_agg(c.name, ', ' ORDER BY c.name) FROM @schema@.consumer c
  WHERE c.queue <> '' AND NOT EXISTS (SELECT FROM @schema@.stream s WHERE s.consumer = c.id) AND EXISTS (
    SELECT FROM @schema@.gap g
    WHERE g.resolved_at IS NULL AND NOT (g.is_settled AND g.has_all_keys) AND c.name <> ALL (g.recovered))
$$;

-- Counts the messages of unresolved gaps that need an operator: they have stopped, or will when they arrive again.  A message
-- may have stopped only after the recovery, so the verdicts do not tell.  A recovered row has the time of its first arrival.
CREATE OR REPLACE FUNCTION @schema@.count_stopped_by_gaps() RETURNS bigint
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp @NO_JIT@ AS $$
  SELECT count(*) FROM (
    SELECT p.consumer, p.key FROM @schema@.gap g JOIN @schema@.parked p ON p.parked_at >= g.since
    WHERE g.resolved_at IS NULL AND (p.state = 'unresolved' OR p.state IN ('failed', 'mismatch') AND p.parked_at <= g.found_at)
    UNION
    SELECT c.id, k.key FROM @schema@.gap g JOIN @schema@.gap_key k ON k.gap = g.id JOIN @schema@.consumer c ON c.name = k.consumer
    WHERE g.resolved_at IS NULL AND coalesce((
      SELECT bool_or(p.state IN ('failed', 'mismatch', 'unresolved')) FROM @schema@.parked p
      WHERE p.consumer = c.id AND p.key = k.key), k.outside IS NOT NULL AND
      @schema@.outside_of(c.id, NULL) IN ('call', 'program') AND
      (@LOOKUP@ FROM @schema@.in_progress i WHERE i.consumer = c.id AND i.key = k.key AND i.effect = 'unknown'))) s
$$;

-- Gives a message of a journal its turn, at the time of its note.  Without complete notes, it may have run at s.at.  If they say
-- that a parked message has not run, it comes last, and nothing waits for it.
CREATE OR REPLACE FUNCTION @schema@.add_step(s @schema@.recovery_step, g @schema@.gap, p_has_waited boolean) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  v_ran_at timestamptz;
BEGIN
  IF NOT s.is_stopped THEN
    PERFORM @schema@.note_run(s.consumer, s.key, s.at) WHERE NOT (p_has_waited AND g.is_settled AND g.has_all_keys);
    SELECT k.ran_at INTO v_ran_at FROM @schema@.gap_key k
    WHERE k.gap = g.id AND k.consumer = (SELECT c.name FROM @schema@.consumer c WHERE c.id = s.consumer) AND k.key = s.key;
    s.at := coalesce(v_ran_at, greatest(g.found_at, s.at));
  END IF;
  s.attempts := CASE WHEN v_ran_at IS NULL THEN -1 END;
  s.is_awaited := false;
  INSERT INTO @schema@.recovery_step AS x SELECT s.*
  ON CONFLICT (consumer, key) DO UPDATE SET at = greatest(x.at, s.at), is_stopped = s.is_stopped, is_sent = s.is_sent
  WHERE x.begun_at IS NULL;
END $$;

-- Returns `follows`, unless a follow-up that had arrived at p_at was stopped in the gap.  Then it returns `failed` or `refused`, as
-- find_lacking does.
CREATE OR REPLACE FUNCTION @schema@.verdict_of_follow_up(p_consumer integer, p_key bytea, p_at timestamptz, p_has_failed boolean)
RETURNS text LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
  SELECT CASE
    WHEN (@LOOKUP@ FROM @schema@.action a WHERE a.key = p_key AND a.consumer = p_consumer AND a.action = 'lost' AND a.at > p_at AND
      @schema@.is_preventive(split_part(a.detail, ' ', 1)) LIMIT 1) THEN 'failed'
    WHEN p_key IS NOT NULL AND bool_or(k.is_done) IS NOT TRUE AND (p_has_failed OR max(k.failed_at) = max(k.last_at)) THEN 'refused'
    ELSE 'follows' END
  FROM @schema@.gap g, @schema@.consumer c, LATERAL (
    SELECT * FROM @schema@.gap_key x WHERE x.gap = g.id AND x.consumer = c.name AND x.key = p_key @FENCE@) k
  WHERE g.resolved_at IS NULL AND c.id = p_consumer
$$;

-- Parks messages with the verdicts of find_lacking, in their order, and ahead of those that were parked after the gap.
-- They have no rules, so a daemon reads them before they run.  p_reasons says why no daemon could run a message, or is
-- empty.  An erased message only takes its key, as erase_parked does.  The verdict `follows` says that its cause will send it
-- again.  So it only ceases to be missed, and with an entity a failed row keeps its place for that.  `follows failed` is
-- the same for a delivery that had failed.
--
-- p_dues is 0 for a message that was done at once, or else the time at which it was due.  It is -1 if that is after the gap.
--
-- Returns how many of the first messages are dealt with.  That is fewer than all if a worker has locked a key.
CREATE OR REPLACE FUNCTION @schema@.recover_messages(p_name text, p_entry text, p_queue text, p_keys bytea[],
  p_fingerprints bytea[], p_routes bytea[], p_properties bytea[], p_sizes bigint[], p_ats bigint[], p_verdicts bytea[],
  p_reasons bytea[], p_details bytea[], p_entities bytea[], p_exchanges bytea[], p_routing_keys bytea[], p_bodies bytea[],
  p_dues bigint[], p_message_ids bytea[], p_is_serial boolean)
RETURNS integer LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  c_consumer CONSTANT integer := (SELECT c.id FROM @schema@.consumer c WHERE c.name = p_name);
  c_piece    CONSTANT integer := 1048576;
  g          @schema@.gap;
  m          record;
  r          @schema@.parked;
  s          @schema@.recovery_step;
  v_parked   record;
  v_done     integer := 0;
BEGIN
  SELECT * INTO g FROM @schema@.gap x WHERE x.resolved_at IS NULL ORDER BY x.id LIMIT 1 FOR NO KEY UPDATE;
  PERFORM set_config('inboxd.entry', coalesce(nullif(p_entry, p_name), ''), true);
  FOR m IN
    SELECT nullif(t.key, '') AS key, t.fingerprint, nullif(convert_from(t.route, 'UTF8'), '') AS route, t.properties, t.size,
      'epoch'::timestamptz + t.at_us * interval '1 us' AS at, t.verdict, t.due_us,
      nullif(convert_from(t.message_id, 'UTF8'), '') AS message_id, nullif(convert_from(t.reason, 'UTF8'), '') AS reason,
      convert_from(t.detail, 'UTF8') AS detail, nullif(t.entity, '') AS entity, t.exchange, t.routing_key, t.body
    FROM unnest(p_keys, p_fingerprints, p_routes, p_properties, p_sizes, p_ats, p_verdicts, p_reasons, p_details, p_entities,
        p_exchanges, p_routing_keys, p_bodies, p_dues, p_message_ids)
      t (key, fingerprint, route, properties, size, at_us, verdict, reason, detail, entity, exchange, routing_key, body, due_us,
        message_id)
  LOOP
    s.is_stopped := false;
    IF m.verdict IN ('follows', 'follows failed') THEN
      m.verdict := @schema@.verdict_of_follow_up(c_consumer, m.key, m.at, m.verdict <> 'follows');
      s.is_stopped := m.verdict <> 'follows';
      PERFORM @schema@.doubt_key(c_consumer, m.key, @schema@.outside_of(c_consumer, m.route), m.at, m.at, true)
      WHERE m.verdict = 'follows' AND m.due_us >= 0 AND (g.is_settled AND g.has_all_calls) IS NOT TRUE;
    END IF;
    IF s.is_stopped OR m.verdict IN ('run', 'follows', 'unresolved') AND m.key IS NOT NULL AND m.due_us >= 0 THEN
      s.consumer := c_consumer;
      s.key := m.key;
      s.at := greatest(m.at, 'epoch'::timestamptz + m.due_us * interval '1 us');
      s.place := g.first_place + g.places + v_done;
      s.is_serial := p_is_serial;
      s.is_sent := m.verdict = 'follows';
      s.message_id := m.message_id;
      s.exchange := m.exchange;
      s.routing_key := m.routing_key;
      PERFORM @schema@.add_step(s, g, m.due_us > 0);
    END IF;
    IF m.verdict = 'erased' OR m.verdict = 'follows' AND (m.entity IS NULL OR m.key IS NULL OR
      EXISTS (SELECT FROM @schema@.inbox i WHERE i.consumer = c_consumer AND i.key = m.key) OR
      @schema@.newest_of_key(c_consumer, m.key) IS NOT NULL) THEN
      EXIT WHEN NOT pg_try_advisory_xact_lock(@schema@.key_lock(c_consumer, m.key));
      v_done := v_done + 1;
      PERFORM @schema@.insert_key(c_consumer, m.key, m.fingerprint)
      WHERE m.verdict = 'erased' AND @schema@.newest_of_key(c_consumer, m.key) IS NULL;
      UPDATE @schema@.gap_key k SET is_acknowledged = false
      WHERE k.gap = ANY (ARRAY(SELECT x.id FROM @schema@.gap x)) AND k.consumer = p_name AND k.key = m.key;
      CONTINUE;
    END IF;
    r := NULL;
    r.consumer := c_consumer;
    r.rules := 0;
    r.queue := p_queue;
    r.exchange := m.exchange;
    r.routing_key := m.routing_key;
    r.redelivered := false;
    r.properties := m.properties;
    r.body_size := m.size;
    r.key := m.key;
    r.fingerprint := m.fingerprint;
    r.route := m.route;
    r.entity := m.entity;
    r.not_after := CASE WHEN m.due_us = 0 THEN 'infinity'::timestamptz END; -- It was done in time.
    r.state := CASE
      WHEN m.verdict IN ('failed', 'refused', 'follows') THEN 'failed'
      WHEN m.verdict = 'mismatch' THEN 'mismatch'
      ELSE 'waiting' END;
    r.reason := CASE WHEN m.key IS NULL AND m.reason IS NOT NULL THEN m.reason ELSE 'recovered' END;
    r.detail := CASE
      WHEN m.verdict = 'refused' THEN 'it had failed before the database lost it: retry it to see why'
      WHEN m.verdict = 'follows' THEN 'its lost cause sends it again, and it keeps that place in the order: '
        'discard it when that is done, or retry it if that does not happen'
      WHEN m.verdict <> 'failed' THEN 'the database had lost it'
      WHEN m.key IS NOT NULL THEN 'it was a duplicate of a key that is not known any more, or an operator had stopped it: '
        'see inboxctl actions, and retry it if its work is missing'
      WHEN m.reason IS NULL THEN 'it has no key, so nobody knows whether its work is lost: retry it if it is'
      ELSE m.detail END;
    v_parked := @schema@.park_row(r, CASE WHEN m.reason IS DISTINCT FROM 'too_large' OR m.key IS NOT NULL THEN m.body END,
      0, 0, true, NULL, NULL);
    EXIT WHEN v_parked.outcome = 'busy';
    v_done := v_done + 1;
    IF v_parked.outcome = 'present' AND m.verdict IN ('run', 'unresolved') THEN -- It may have started the message again.
      r.state := NULL; -- as for a delivery that has not run yet
      v_parked.outcome := (
        SELECT @schema@.meet_copy(r, p) FROM @schema@.parked p
        WHERE p.id = v_parked.id AND p.state @UNINDEXED@ IN ('failed', 'discarded') AND p.changed_at < m.at);
    END IF;
    CONTINUE WHEN (v_parked.outcome IN ('parked', 'revived', 'unresolved', 'mismatch')) IS NOT TRUE;
    SELECT * INTO r FROM @schema@.parked p WHERE p.id = v_parked.id;
    PERFORM @schema@.defer_on_failure(ARRAY[r.id], now()) WHERE m.verdict = 'refused';
    DELETE FROM @schema@.outbox o WHERE m.verdict = 'follows' AND o.parked = r.id; -- It needs no dead letter.
    PERFORM @schema@.backdate_parked(r, m.at,
      CASE WHEN r.place > g.first_place + g.places THEN g.first_place + g.places + v_done ELSE r.place END);
    INSERT INTO @schema@.parked_chunk (parked, seq, data)
    SELECT v_parked.id, i, substr(m.body, i * c_piece + 1, c_piece) FROM generate_series(0, (length(m.body) - 1) / c_piece) i
    WHERE m.reason = 'too_large' AND m.key IS NULL;
    PERFORM @schema@.doubt_parked(v_parked.id)
    WHERE m.verdict = 'unresolved' OR m.verdict = 'run' AND (m.due_us >= 0 AND (g.is_settled AND g.has_all_calls) IS NOT TRUE OR
      m.due_us < 0 AND (g.has_early_run AND NOT g.has_all_calls OR (
        SELECT i.effect = 'unknown' FROM @schema@.in_progress i WHERE i.consumer = c_consumer AND i.key = m.key)));
    PERFORM @schema@.doubt_outcomes(ARRAY[v_parked.id])
    WHERE m.verdict = 'run' AND m.due_us > 0 AND (g.is_settled AND g.has_all_keys) IS NOT TRUE;
    PERFORM @schema@.wait_behind(p) FROM @schema@.parked p
    WHERE m.entity IS NOT NULL AND m.reason IS NULL AND p.id = v_parked.id AND p.state @UNINDEXED@ = 'waiting';
    PERFORM @schema@.hold_parked(ARRAY[v_parked.id], 'awaited'); -- This lane does not count for parked.max.
  END LOOP;
  UPDATE @schema@.gap x SET places = x.places + v_done WHERE x.id = g.id;
  PERFORM @schema@.record_action('recover', c_consumer, p_detail => v_done || ' messages') WHERE v_done > 0;
  RETURN v_done;
END $$;

REVOKE ALL ON FUNCTION
  @schema@.recovery_facts, @schema@.recovery_range, @schema@.find_lacking, @schema@.find_lost_causes, @schema@.begin_recovery,
  @schema@.recover_messages, @schema@.end_recovery, @schema@.unrecovered_consumers, @schema@.count_stopped_by_gaps,
  @schema@.recover_actions, @schema@.given_up_gaps FROM PUBLIC;
