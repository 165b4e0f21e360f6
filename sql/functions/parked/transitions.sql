-- SPDX-License-Identifier: MIT
-- These functions are the named changes of a parked row.  Others decide which one applies, and do not compose the row.
--
-- Each says which columns it sets, and leaves the writing to owner.sql.  A parameter r is a row that the caller has read
-- under its lock.

-- ---- after an attempt

-- What parked.last_outcome keeps of an attempt that has just ended for this reason.  NULL: no attempt was made.
--
-- refused     the handler has rejected it, so a correction may get another idempotency key
-- unanswered  the other side was busy, or gave no answer
-- harmful     it has ended its transaction or the daemon, so a redelivery does not start it again
-- unreadable  the message is not stored
-- failed      anything else
CREATE OR REPLACE FUNCTION @schema@.outcome_of(p_reason text) RETURNS text
LANGUAGE sql IMMUTABLE RETURN CASE
  WHEN p_reason = 'rejected' THEN 'refused'
  WHEN p_reason IN ('held_back', 'unknown') THEN 'unanswered'
  WHEN p_reason IN ('broken', 'daemon_crashed') THEN 'harmful'
  WHEN p_reason = 'undecodable' THEN 'unreadable'
  WHEN p_reason IN ('retry', 'sql_error', 'crashed', 'timed_out', 'interrupted', 'wait', 'wait_limit') THEN 'failed' END;

-- Stores how the attempt of the row r has ended.  m is the same message, as park_row has completed it.  Returns the new state.
CREATE OR REPLACE FUNCTION @schema@.park_again(r @schema@.parked, m @schema@.parked) RETURNS text
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  m.revision := coalesce(r.revision, m.revision);
  m.uid := coalesce(r.uid, m.uid);
  m.labels := coalesce(r.labels, m.labels);
  IF (r.entity, r.route, r.rules, r.group_name, r.revision, r.uid, r.labels) IS DISTINCT FROM
    (m.entity, m.route, m.rules, m.group_name, m.revision, m.uid, m.labels) THEN
    r.labels := m.labels;
    r.entity := m.entity;
    r.route := m.route;
    r.rules := m.rules;
    r.group_name := m.group_name;
    r.revision := m.revision;
    r.uid := m.uid;
    PERFORM @schema@.amend_parked(r);
  END IF;
  r.state := m.state;
  r.reason := m.reason;
  r.detail := m.detail;
  r.sqlstate := m.sqlstate;
  r.attempts := m.attempts;
  r.crashes := m.crashes;
  r.losses := 0;
  r.next_at := m.next_at;
  r.lane := m.lane;
  r.last_outcome := coalesce(m.last_outcome, r.last_outcome);
  r.admission := m.admission;
  r.is_asleep := m.is_asleep IS TRUE;
  r.waits_since := coalesce(r.waits_since, m.waits_since);
  r.not_after := coalesce(m.not_after, r.not_after);
  RETURN @schema@.settle_parked(r);
END $$;

-- Gives back an attempt that an outage ended.  The message is due again after a delay.
--
-- p_lost true: the session was lost while the handler ran.  That may be the message's fault, so it is counted in losses.
-- p_lost NULL: the message joins no batch from now on.
CREATE OR REPLACE FUNCTION @schema@.give_back(p_parked bigint, p_token bigint, p_delay_ms bigint, p_lost boolean) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  r @schema@.parked;
BEGIN
  SELECT * INTO r FROM @schema@.parked x WHERE x.id = p_parked AND x.state @UNINDEXED@ = 'waiting' AND x.token = p_token
  FOR NO KEY UPDATE;
  r.attempts := greatest(r.attempts - 1, 0);
  r.losses := r.losses + (p_lost IS TRUE)::integer;
  r.runs_alone := r.runs_alone OR p_lost IS NULL;
  r.next_at := clock_timestamp() + p_delay_ms * interval '1 ms';
  -- It keeps its place in the queue's order.  After a lost session, the worker itself waits before it connects again.
  IF (p_delay_ms = 0 OR p_lost) AND r.attempts = 0 AND r.reason = 'redelivered' THEN
    r.next_at := r.parked_at;
  END IF;
  PERFORM @schema@.settle_parked(r);
END $$;

-- Counts a crash of the worker that ran a retry.  After too many the message has failed.  p_crashes_max is NULL if
-- the message had failed before the crash; then only its attempts count.
--
-- outcome: parked    it is counted
--          failed    it is counted, and it was the last attempt; or unresolved, see mark_unresolved
--          busy      the session of that worker still locks the key or the row: ask again
--          dropped   somebody else has changed the row
CREATE OR REPLACE FUNCTION @schema@.count_crash(
  p_parked bigint, p_token bigint, p_reason text, p_detail text, p_attempts_max integer,
  p_crashes_max integer, p_delay_ms bigint) RETURNS text
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  r @schema@.parked;
BEGIN
  SELECT * INTO r FROM @schema@.parked x WHERE x.id = p_parked AND x.state @UNINDEXED@ = 'waiting' AND x.token = p_token;
  IF NOT FOUND THEN
    RETURN 'dropped';
  ELSIF NOT pg_try_advisory_xact_lock(@schema@.key_lock(r.consumer, r.key)) THEN
    RETURN 'busy';
  END IF;
  -- Without a key only the row is locked: by that session, or by an operator.
  SELECT * INTO r FROM @schema@.parked x WHERE x.id = p_parked AND x.token = p_token FOR UPDATE SKIP LOCKED;
  IF NOT FOUND THEN
    RETURN 'busy';
  END IF;
  -- Now the message is blamed for the sessions that were lost before, too.
  r.crashes := r.crashes + CASE WHEN p_crashes_max IS NULL THEN 0 ELSE r.losses + 1 END;
  r.losses := 0;
  r.state := CASE WHEN r.crashes >= p_crashes_max OR r.attempts >= p_attempts_max THEN 'failed' ELSE 'waiting' END;
  r.reason := p_reason;
  r.detail := p_detail;
  r.sqlstate := '';
  r.next_at := clock_timestamp() + p_delay_ms * interval '1 ms';
  r.lane := 'retry';
  r.last_outcome := 'failed';
  RETURN replace(@schema@.settle_parked(r), 'waiting', 'parked');
END $$;

-- Lets a message of a failed batch run singly from now on.  It stays due.
CREATE OR REPLACE FUNCTION @schema@.isolate_parked(r @schema@.parked) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  r.runs_alone := true;
  PERFORM @schema@.settle_parked(r);
END $$;

-- ---- in place of an attempt

-- Fails a due message without running it, or with the reason "mismatch" makes it a mismatch.  p_reason NULL keeps its reason.
CREATE OR REPLACE FUNCTION @schema@.fail_parked(r @schema@.parked, p_reason text, p_detail text) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  r.state := CASE p_reason WHEN 'mismatch' THEN 'mismatch' ELSE 'failed' END;
  r.detail := p_detail;
  r.entry := @schema@.own_entry();
  IF p_reason IS NOT NULL THEN
    r.reason := p_reason;
    r.sqlstate := '';
    r.last_outcome := coalesce(@schema@.outcome_of(p_reason), r.last_outcome);
  END IF;
  PERFORM @schema@.settle_parked(r);
END $$;

-- Lets a due message wait until p_at, so that others can run.  It is no longer urgent.
CREATE OR REPLACE FUNCTION @schema@.defer_parked(r @schema@.parked, p_at timestamptz) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  r.next_at := p_at;
  r.lane := CASE r.lane WHEN 'urgent' THEN 'retry' ELSE r.lane END;
  PERFORM @schema@.settle_parked(r);
END $$;

-- Lets a message wait behind an older one of its entity: until p_at, or with NULL until wake_next wakes it.  A message of a
-- group and a debounced one keep their lane, and so still do not count for parked.max.
CREATE OR REPLACE FUNCTION @schema@.put_behind(r @schema@.parked, p_at timestamptz) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  r.reason := 'behind';
  r.detail := '';
  r.sqlstate := '';
  r.next_at := p_at;
  r.lane := CASE
    WHEN r.replay IS NOT NULL THEN 'replay'
    WHEN r.group_name IS NULL AND r.debounce_until IS NULL OR r.lane = 'urgent' THEN 'retry'
    ELSE r.lane END;
  PERFORM @schema@.settle_parked(r);
END $$;

-- ---- by an operator, or by a copy that is sent again

-- Makes a parked message due now, or delays it if its time has not come.  Unless it was waiting, it gets all its
-- attempts again.  p_is_urgent puts it ahead of all other due messages, and lifts its deadline.  Returns false if it is delayed.
CREATE OR REPLACE FUNCTION @schema@.revive(p_id bigint, p_is_urgent boolean, p_is_released boolean DEFAULT false) RETURNS boolean
LANGUAGE plpgsql STRICT SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  r @schema@.parked;
BEGIN
  SELECT * INTO r FROM @schema@.parked x WHERE x.id = p_id FOR NO KEY UPDATE;
  r.is_asleep := false;
  r.waits_since := NULL;
  r.not_after := CASE WHEN p_is_urgent THEN 'infinity' ELSE r.not_after END;
  IF r.state <> 'waiting' THEN
    r.state := 'waiting';
    r.attempts := 0;
    r.crashes := 0;
  END IF;
  IF p_is_urgent AND r.admission = 'pending' THEN
    r.admission := 'requested';
  END IF;
  r.is_released := r.is_released OR p_is_released;
  r.next_at := clock_timestamp();
  r.lane := CASE WHEN p_is_urgent THEN 'urgent' ELSE 'retry' END;
  IF r.not_before > r.next_at AND NOT r.is_released THEN
    r.next_at := r.not_before;
    r.lane := CASE WHEN r.entity IS NULL THEN 'delayed' ELSE 'awaited' END;
    r.reason := 'not_before';
    r.detail := 'its time has not come';
    r.sqlstate := '';
  END IF;
  PERFORM @schema@.settle_parked(r);
  RETURN r.lane IN ('urgent', 'retry');
END $$;

-- Makes a waiting message due as early as its time allows, as revive does, but leaves it in its lane.
CREATE OR REPLACE FUNCTION @schema@.hasten_parked(p_id bigint, p_is_released boolean) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  r @schema@.parked;
BEGIN
  SELECT * INTO r FROM @schema@.parked x WHERE x.id = p_id;
  r.not_after := 'infinity';
  r.is_released := r.is_released OR p_is_released;
  r.next_at := least(r.next_at, greatest(clock_timestamp(), CASE WHEN NOT r.is_released THEN r.not_before END));
  PERFORM @schema@.settle_parked(r);
END $$;

-- Brings back a discarded message.  It is a mismatch if other content of its key is committed.  Otherwise it is delayed again if
-- it was delayed and its time has not come, or else failed.
CREATE OR REPLACE FUNCTION @schema@.undo_discard(r @schema@.parked) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
BEGIN
  IF NOT r.is_unread AND EXISTS (
    SELECT FROM @schema@.inbox x
    WHERE x.consumer = r.consumer AND x.key = r.key AND
      (@schema@.fingerprints_differ(x.fingerprint, r.fingerprint) OR @schema@.labels_differ(x.labels, r.labels))) THEN
    r.state := 'mismatch';
    r.reason := 'mismatch';
    r.detail := 'the key is known with other content';
    r.sqlstate := '';
  ELSIF r.lane IN ('delayed', 'awaited') AND r.not_before > clock_timestamp() THEN
    r.state := 'waiting';
    r.next_at := r.not_before;
    r.reason := 'not_before'; -- It may have been superseded.
    r.detail := 'its time has not come';
  ELSE
    r.state := 'failed';
  END IF;
  PERFORM @schema@.settle_parked(r);
END $$;

-- Parks an edited copy of r, which is due now, and returns its id.  The copy has the key, the place and the other facts of r
-- until a daemon reads it.
CREATE OR REPLACE FUNCTION @schema@.insert_edited(
  r @schema@.parked, p_exchange bytea, p_routing_key bytea, p_properties bytea, p_body bytea) RETURNS bigint
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  m @schema@.parked;
BEGIN
  m.consumer := r.consumer;
  m.entry := r.entry;
  m.rules := r.rules;
  m.queue := r.queue;
  m.key := r.key;
  m.route := r.route;
  m.entity := r.entity;
  m.place := r.place;
  m.own_place := r.own_place;
  m.group_name := r.group_name;
  m.version := r.version;
  m.terms := r.terms;
  m.stands_alone := r.stands_alone;

  m.original := r.id;
  m.is_unread := true;
  m.fingerprint := @schema@.unique_fingerprint(r.fingerprint);
  m.exchange := p_exchange;
  m.routing_key := p_routing_key;
  m.properties := p_properties;
  m.body := p_body;
  m.reason := 'edited';
  m.lane := 'urgent';
  m.not_after := 'infinity';
  m.next_at := clock_timestamp();
  SELECT i.id INTO m.id FROM @schema@.insert_parked(ARRAY[m]) i;

  r.copy_uid := (SELECT x.uid FROM @schema@.parked x WHERE x.id = m.id);
  PERFORM @schema@.amend_parked(r);
  RETURN m.id;
END $$;

-- ---- facts of a message; its state stays

-- Gives a message another place in the order of its entity.
CREATE OR REPLACE FUNCTION @schema@.move_parked(r @schema@.parked, p_place bigint) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  r.place := p_place;
  PERFORM @schema@.amend_parked(r);
END $$;

-- Takes a message out of the order of its entity, because its newer variant has another entity.
CREATE OR REPLACE FUNCTION @schema@.leave_order(r @schema@.parked) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  r.entity := NULL;
  r.is_replaced := true;
  PERFORM @schema@.amend_parked(r);
END $$;

-- Gives a recovered message the time of its first arrival, and a place that matches it.
CREATE OR REPLACE FUNCTION @schema@.backdate_parked(r @schema@.parked, p_at timestamptz, p_place bigint) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  r.parked_at := p_at;
  r.place := p_place;
  PERFORM @schema@.amend_parked(r);
END $$;

-- Stores the key and the fingerprint that a daemon has read in the message.
CREATE OR REPLACE FUNCTION @schema@.rekey_parked(r @schema@.parked, p_key bytea, p_fingerprint bytea) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  r.key := p_key;
  r.fingerprint := p_fingerprint;
  r.is_unread := false;
  PERFORM @schema@.amend_parked(r);
END $$;

-- Gives a row a unique form of its fingerprint p_plain, so that another row of its key can have the stored form.
CREATE OR REPLACE FUNCTION @schema@.free_fingerprint(r @schema@.parked, p_plain bytea) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  r.fingerprint := @schema@.unique_fingerprint(p_plain);
  PERFORM @schema@.amend_parked(r);
END $$;

-- Stores where the copy m has come from.  Its properties have its offset in a stream.
CREATE OR REPLACE FUNCTION @schema@.adopt_origin(r @schema@.parked, m @schema@.parked) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  r.queue := m.queue;
  r.exchange := m.exchange;
  r.routing_key := m.routing_key;
  r.properties := m.properties;
  PERFORM @schema@.amend_parked(r);
END $$;

-- Stores the time that a copy of the message has named.  It takes effect when the message is revived.
CREATE OR REPLACE FUNCTION @schema@.adopt_time(r @schema@.parked, p_not_before timestamptz) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  r.not_before := p_not_before;
  PERFORM @schema@.amend_parked(r);
END $$;

-- Stores the revision of the message's idempotency key, and whether one of its calls has ended without an outcome.
CREATE OR REPLACE FUNCTION @schema@.revise_parked(r @schema@.parked, p_revision bigint, p_was_unknown boolean) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  r.revision := p_revision;
  r.was_unknown := r.was_unknown OR p_was_unknown;
  PERFORM @schema@.amend_parked(r);
END $$;
