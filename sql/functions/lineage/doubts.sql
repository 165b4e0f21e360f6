-- SPDX-License-Identifier: MIT
-- These functions know what may have run in a gap, and keep its effects outside the database from happening again.

-- Returns what a route does outside the database, by the newest rules that know it (src/inbox/history.c), or NULL.
--
-- call        it calls an endpoint, and cannot ask whether an earlier call had an effect
-- reconciled  it can ask, or may repeat the call
-- program     it runs a program with real commits
CREATE OR REPLACE FUNCTION @schema@.outside_of(p_consumer integer, p_route text) RETURNS text
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
  SELECT t.outside FROM @schema@.rules r, jsonb_each(r.traits) e, LATERAL (
    SELECT nullif(coalesce(e.value ->> 'outside', CASE WHEN e.value ? 'effect' THEN 'call' END), 'none') AS outside) t
  WHERE r.consumer = p_consumer ORDER BY e.key = coalesce(p_route, '') DESC, r.since DESC, t.outside LIMIT 1
$$;

-- Stores that a call or a program may have had its effect for a key, as if its worker had vanished.  So a later attempt
-- asks the endpoint, or the message becomes unresolved.  A call may be running until p_until.  Unless p_is_certain, the
-- option `interrupted` decides about a program.  An attempt that has begun after p_until is left alone.
CREATE OR REPLACE FUNCTION @schema@.doubt_key(
  p_consumer integer, p_key bytea, p_outside text, p_at timestamptz, p_until timestamptz, p_is_certain boolean) RETURNS void
LANGUAGE plpgsql STRICT SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  c_began_at CONSTANT timestamptz := CASE p_outside WHEN 'program' THEN p_at END;
BEGIN
  INSERT INTO @schema@.in_progress AS x (consumer, key, fingerprint, token, until, effect, began_at, committed_at, is_undecided)
  SELECT p_consumer, p_key, '', 0, CASE WHEN c_began_at IS NULL THEN p_until ELSE now() END, 'unknown', c_began_at, c_began_at,
    NOT p_is_certain
  WHERE NOT EXISTS (SELECT FROM @schema@.inbox i WHERE i.consumer = p_consumer AND i.key = p_key)
  ON CONFLICT (consumer, key) DO UPDATE
  SET effect = 'unknown', backend = NULL, token = CASE WHEN c_began_at IS NULL THEN 0 ELSE x.token END,
      until = CASE WHEN c_began_at IS NULL THEN greatest(x.until, excluded.until) ELSE excluded.until END,
      began_at = excluded.began_at, committed_at = coalesce(x.committed_at, c_began_at), is_undecided = excluded.is_undecided
  WHERE x.effect <> 'done' AND (x.backend IS NOT NULL AND x.began_at > p_until) IS NOT TRUE;
  IF FOUND AND p_is_certain THEN
    PERFORM @schema@.stop_parked(array_agg(p.id), 'unresolved', 'unknown',
      'it may have run while the database has lost its commits: see inboxctl database') FROM @schema@.parked p
    WHERE p.consumer = p_consumer AND p.key = p_key AND p.state @UNINDEXED@ IN ('waiting', 'failed') AND
      @schema@.outside_of(p.consumer, p.route) IN ('call', 'program');
  END IF;
END $$;

-- Does the same for a parked message that may have run.  One without a protected key fails instead, which also keeps it from
-- running until an operator says so.
CREATE OR REPLACE FUNCTION @schema@.doubt_parked(p_id bigint) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  r record;
BEGIN
  SELECT p.consumer, p.key, p.rules, @schema@.outside_of(p.consumer, p.route) AS outside INTO r
  FROM @schema@.parked p WHERE p.id = p_id;
  IF r.key IS NOT NULL AND (r.rules = 0 OR @schema@.is_by_inbox(r.rules)) THEN
    PERFORM @schema@.doubt_key(r.consumer, r.key, r.outside, now(), now(), true);
  ELSIF r.outside IN ('call', 'program') THEN
    PERFORM @schema@.stop_parked(ARRAY[p.id], 'failed', 'unknown',
      'it may have run while the database has lost its commits: see inboxctl database') FROM @schema@.parked p
    WHERE p.id = p_id AND p.state @UNINDEXED@ = 'waiting';
  END IF;
END $$;

-- Returns a consumer of a queue that was registered before p_consumer, and so has the keys of its earlier messages.  A stream
-- may have several consumers.
CREATE OR REPLACE FUNCTION @schema@.former_name(p_vhost text, p_queue text, p_consumer integer) RETURNS text
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
  SELECT min(c.name) FROM @schema@.consumer c
  WHERE (c.vhost, c.queue) = (p_vhost, p_queue) AND c.queue <> '' AND (c.id < p_consumer) IS NOT FALSE AND
    NOT EXISTS (SELECT FROM @schema@.stream s WHERE s.consumer = c.id)
$$;

-- If a gap has lost the row of a consumer, its keys could not be marked then.  This calls doubt_key for them at its registration.
CREATE OR REPLACE FUNCTION @schema@.restore_doubts(p_consumer integer) RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  PERFORM @schema@.doubt_key(c.id, k.key, k.outside, k.at, k.at, true)
  FROM @schema@.consumer c JOIN @schema@.gap_key k ON k.consumer = c.name WHERE c.id = p_consumer AND k.outside IS NOT NULL;
END $$;

-- Returns whether a call or a program has run for a key in a gap.
CREATE OR REPLACE FUNCTION @schema@.ran_in_gap(p_name text, p_key bytea) RETURNS boolean
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
  SELECT EXISTS (
    SELECT FROM @schema@.gap_key k
    WHERE k.gap = ANY (ARRAY(SELECT g.id FROM @schema@.gap g)) AND k.consumer = p_name AND k.key = p_key AND
      k.outside IS NOT NULL)
$$;

-- Returns whether a daemon may have made calls that nobody knows of.  The broker redelivers the messages of a dead host only when
-- it misses that host, which may be after the gap is resolved.
CREATE OR REPLACE FUNCTION @schema@.may_lack_calls() RETURNS boolean
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
  SELECT EXISTS (
    SELECT FROM @schema@.gap g
    WHERE NOT g.has_all_calls AND (g.resolved_at IS NULL OR NOT g.is_presumed AND g.found_at > now() - interval '15 minutes'))
$$;

-- A worker calls this before it leases the keys of redeliveries, and of follow-ups with the consumers and keys of their causes.  A
-- redelivery may have had its call or program in such a gap, and so may a follow-up whose cause has run there.  That does not hold
-- if the database has seen the message before the gap, or has seen an attempt since.
CREATE OR REPLACE FUNCTION @schema@.doubt_repeated(p_consumer integer, p_keys bytea[], p_outside text, p_are_redelivered bigint[],
  p_senders bytea[], p_causes bytea[]) RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
BEGIN
  IF @schema@.may_lack_calls() THEN
    PERFORM @schema@.doubt_key(p_consumer, t.key, p_outside, now(), now(), false)
    FROM unnest(p_keys, p_are_redelivered, p_senders, p_causes) t (key, is_redelivered, sender, cause), @schema@.lineage l
    WHERE (t.is_redelivered = 1 OR (
      @LOOKUP@ FROM @schema@.gap g, @schema@.consumer c, LATERAL (
        SELECT x.ran_at FROM @schema@.gap_key x
        WHERE x.gap = g.id AND x.consumer = c.name AND
          x.key = @schema@.key_in_form(convert_from(t.cause, 'UTF8'), c.key_form) @FENCE@) k
      WHERE NOT g.has_all_calls AND convert_to(c.name, 'UTF8') = t.sender AND k.ran_at IS NOT NULL LIMIT 1)) AND
      pg_try_advisory_xact_lock(@schema@.key_lock(p_consumer, t.key)) AND (
      @LOOKUP@ FROM @schema@.in_progress i WHERE i.consumer = p_consumer AND i.key = t.key AND i.until > l.entered_at) IS NULL AND (
      @LOOKUP@ FROM @schema@.parked p WHERE p.consumer = p_consumer AND p.key = t.key AND (
        p.id @UNINDEXED_NUMBER@ <= l.last_parked OR p.was_unknown OR p.last_outcome <> 'none' OR p.not_before > l.entered_at)
      LIMIT 1) IS NULL;
  END IF;
END $$;

-- Returns whether work that has just been committed may have been committed in a gap, too.  Then after_commit does not run.
-- Without p_by_inbox, the notes do not tell handled messages from parked ones.
CREATE OR REPLACE FUNCTION @schema@.was_done_in_gap(p_consumer integer, p_key bytea, p_by_inbox boolean, p_is_redelivered boolean)
RETURNS boolean LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
  SELECT p_is_redelivered AND @schema@.may_lack_calls() OR EXISTS (
    SELECT FROM @schema@.gap g, @schema@.consumer c, LATERAL (
      SELECT * FROM @schema@.gap_key x WHERE x.gap = g.id AND x.consumer = c.name AND x.key = p_key @FENCE@) k
    WHERE c.id = p_consumer AND (k.ran_at IS NOT NULL OR k.is_stored AND NOT p_by_inbox) AND
      (g.resolved_at IS NULL OR NOT g.is_presumed) AND (
      @LOOKUP@ FROM @schema@.action a
      WHERE a.key = p_key AND a.action = 'forget' AND a.consumer = p_consumer AND a.at > g.found_at LIMIT 1) IS NULL)
$$;

-- Returns when the message of a cause (src/message/cause.h) had run in an unresolved gap, or NULL if it runs for the first time.
CREATE OR REPLACE FUNCTION @schema@.first_run_at(p_cause jsonb) RETURNS timestamptz
LANGUAGE plpgsql STABLE STRICT SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
BEGIN
  RETURN (
    SELECT min(k.ran_at) FROM @schema@.gap g, @schema@.consumer c, LATERAL (
      SELECT x.ran_at FROM @schema@.gap_key x
      WHERE x.gap = g.id AND x.consumer = c.name AND
        x.key = @schema@.key_in_form(p_cause #>> '{headers, inboxd-key}', c.key_form) @FENCE@) k
    WHERE g.resolved_at IS NULL AND c.name = p_cause #>> '{headers, inboxd-consumer}' AND NOT p_cause ? 'replay');
END $$;

REVOKE ALL ON FUNCTION @schema@.restore_doubts, @schema@.ran_in_gap, @schema@.doubt_repeated, @schema@.was_done_in_gap FROM PUBLIC;
