-- SPDX-License-Identifier: MIT
-- Only these functions write the table parked.  Others decide, lock the rows, and call them or those of transitions.sql.
-- The exception is conf/copy-keys.sh, which inserts whole rows of another shard.
--
-- They keep three rules.  A row has a next_at only while it waits and nothing replaces it.  Its token changes with its state,
-- so that an attempt with the old token cannot commit.  A row that waits without next_at is woken by one of the triggers below.

-- Returns whether a message has passed the checks for new messages: see src/worker/batch/admit.c.
--
-- passed     it has, under the release that stored it
-- pending    it was refused, was parked unread, or comes from a journal
-- requested  the same, but an operator has retried or edited it
--
-- Without p_stored, the reason for parking tells.  The admission rejects without a key and without an attempt.
CREATE OR REPLACE FUNCTION @schema@.admission_of(p_stored text, p_reason text, p_has_key_or_attempt boolean) RETURNS text
LANGUAGE sql IMMUTABLE RETURN coalesce(p_stored, CASE
  WHEN p_reason = 'edited' THEN 'requested'
  WHEN p_reason IN ('no_key', 'unusable_key', 'no_route', 'too_large', 'undecodable', 'recovered') OR
    p_reason = 'rejected' AND NOT p_has_key_or_attempt THEN 'pending'
  ELSE 'passed' END);

-- Inserts rows.  Their id, token and missing values are made here.
CREATE OR REPLACE FUNCTION @schema@.insert_parked(p_rows @schema@.parked[]) RETURNS TABLE (id bigint, state text)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @PLAN_ONCE@ AS $$
BEGIN
  RETURN QUERY INSERT INTO @schema@.parked AS x (uid, consumer, entry, rules, queue, exchange, routing_key, redelivered,
    properties, body, body_size, key, fingerprint, route, entity, place, group_name, not_before, debounce_until, version, terms,
    revision, original, is_unread, stands_alone, replay, replay_of, original_key, state, reason, detail, sqlstate, attempts,
    crashes, next_at, lane, last_outcome, parked_at, admission, own_place, labels, is_asleep, waits_since, not_after)
  SELECT coalesce(r.uid, (1 + random() * 9e18)::bigint), r.consumer, r.entry, r.rules, r.queue, r.exchange, r.routing_key,
    r.redelivered IS TRUE, r.properties, r.body, coalesce(r.body_size, length(r.body)), r.key, r.fingerprint, r.route, r.entity,
    coalesce(r.place, nextval('@schema@.parked_token')), r.group_name, r.not_before, r.debounce_until, r.version, r.terms,
    r.revision, r.original, r.is_unread IS TRUE, r.stands_alone IS TRUE, r.replay, r.replay_of, r.original_key,
    coalesce(r.state, 'waiting'), r.reason, coalesce(r.detail, ''), coalesce(r.sqlstate, ''), coalesce(r.attempts, 0),
    coalesce(r.crashes, 0), CASE WHEN coalesce(r.state, 'waiting') = 'waiting' THEN r.next_at END, r.lane,
    coalesce(r.last_outcome, 'none'), coalesce(r.parked_at, clock_timestamp()),
    @schema@.admission_of(r.admission, r.reason, r.key IS NOT NULL OR r.attempts > 0), r.own_place, r.labels,
    r.is_asleep IS TRUE AND r.state = 'waiting', r.waits_since, r.not_after
  FROM unnest(p_rows) r RETURNING x.id, x.state;
END $$;

-- Begins an attempt of each row, which is due again after the lease.  So the attempt counts even if the worker dies.  It does
-- not count if nobody has reported the end of the last one.
CREATE OR REPLACE FUNCTION @schema@.take_parked(p_rows tid[], p_lease_ms bigint) RETURNS SETOF @schema@.parked
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
DECLARE
  c_now CONSTANT timestamptz := clock_timestamp();
BEGIN
  RETURN QUERY UPDATE @schema@.parked x
  SET attempts = x.attempts + (x.token IS DISTINCT FROM x.run_token)::integer,
      unanswered = CASE WHEN x.token = x.run_token THEN x.unanswered + 1 ELSE 0 END,
      -- The value must depend on x, or the server computes one token for all rows.
      (token, run_token) = (SELECT t, t FROM (SELECT nextval('@schema@.parked_token') + 0 * x.id AS t @FENCE@) n),
      next_at = c_now + p_lease_ms * interval '1 ms', changed_at = c_now, entry = @schema@.own_entry(),
      is_released = x.is_released OR (x.not_before > c_now) IS TRUE -- Somebody has changed next_at.
  WHERE x.ctid = ANY (p_rows) RETURNING x.*;
END $$;

-- Stores the state of r, with its reason, counts and next time, and so ends its attempt.  Returns the state, which a trigger
-- may have changed from failed to unresolved.  It is for transitions.sql.
CREATE OR REPLACE FUNCTION @schema@.settle_parked(r @schema@.parked) RETURNS text
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
DECLARE
  v_state text;
BEGIN
  UPDATE @schema@.parked x
  SET state = r.state, reason = r.reason, detail = r.detail, sqlstate = r.sqlstate, attempts = r.attempts, crashes = r.crashes,
      losses = r.losses, lane = r.lane, last_outcome = r.last_outcome, runs_alone = r.runs_alone, is_released = r.is_released,
      earlier_attempts = x.earlier_attempts + CASE WHEN x.state = 'waiting' THEN 0 ELSE x.attempts - r.attempts END,
      not_before = r.not_before, entry = r.entry, admission = coalesce(r.admission, x.admission),
      is_asleep = r.is_asleep AND r.state = 'waiting', waits_since = r.waits_since, not_after = r.not_after,
      next_at = CASE WHEN r.state = 'waiting' AND x.replaced_by IS NULL THEN r.next_at END,
      replaced_by = CASE WHEN r.state IN ('waiting', 'failed') THEN x.replaced_by END,
      token = nextval('@schema@.parked_token'), changed_at = clock_timestamp()
  WHERE x.id = r.id RETURNING x.state INTO v_state;
  RETURN v_state;
END $$;

-- Gives rows a state in which they do not run, and with p_reason another reason.  They share their changed_at.
CREATE OR REPLACE FUNCTION @schema@.stop_parked(p_ids bigint[], p_state text, p_reason text DEFAULT NULL,
  p_detail text DEFAULT NULL)
RETURNS void LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
DECLARE
  c_now CONSTANT timestamptz := clock_timestamp();
BEGIN
  UPDATE @schema@.parked x
  SET state = p_state, reason = coalesce(p_reason, x.reason), detail = coalesce(p_detail, x.detail),
      sqlstate = CASE WHEN p_reason IS NULL THEN x.sqlstate ELSE '' END, was_unknown = x.was_unknown OR p_state = 'unresolved',
      is_released = x.is_released AND p_state <> 'discarded', replaced_by = CASE p_state WHEN 'failed' THEN x.replaced_by END,
      is_asleep = false, next_at = NULL, token = nextval('@schema@.parked_token'), changed_at = c_now
  WHERE x.id = ANY (p_ids);
END $$;

-- Changes only when waiting rows are looked at next.  An attempt that runs stays valid.
CREATE OR REPLACE FUNCTION @schema@.postpone_parked(p_ids bigint[], p_at timestamptz) RETURNS void
LANGUAGE plpgsql STRICT SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
BEGIN
  UPDATE @schema@.parked x SET next_at = p_at, changed_at = least(x.changed_at, clock_timestamp())
  WHERE x.id = ANY (p_ids) AND x.state @UNINDEXED@ = 'waiting' AND x.replaced_by IS NULL;
END $$;

-- Lets sleeping rows of one entity hold back later messages again.  The first one is due, and wake_next wakes the others.
CREATE OR REPLACE FUNCTION @schema@.rouse_parked(p_ids bigint[]) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
DECLARE
  c_first CONSTANT bigint := (SELECT min(x.place) FILTER (WHERE x.replaced_by IS NULL) FROM @schema@.parked x WHERE x.id = ANY (p_ids));
BEGIN
  UPDATE @schema@.parked x
  SET is_asleep = false, next_at = CASE WHEN x.replaced_by IS NULL AND x.place = c_first THEN least(x.next_at, clock_timestamp()) END
  WHERE x.id = ANY (p_ids);
END $$;

-- Gives a row the deadline of a copy that is sent again.
CREATE OR REPLACE FUNCTION @schema@.renew_deadline(p_id bigint, p_not_after timestamptz) RETURNS void
LANGUAGE plpgsql STRICT SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
BEGIN
  UPDATE @schema@.parked x SET not_after = p_not_after WHERE x.id = p_id;
END $$;

-- Says from when on the statement on_failure is still to run for rows.  See the column's comment.
CREATE OR REPLACE FUNCTION @schema@.defer_on_failure(p_ids bigint[], p_at timestamptz) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
BEGIN
  UPDATE @schema@.parked x SET on_failure_at = p_at WHERE x.id = ANY (p_ids) AND x.on_failure_at IS DISTINCT FROM p_at;
END $$;

-- Notes that the handler has asked for the row's present delay.
CREATE OR REPLACE FUNCTION @schema@.keep_delay(p_id bigint) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
BEGIN
  UPDATE @schema@.parked x SET asked_until = x.next_at WHERE x.id = p_id;
END $$;

-- Fails unless some pages of messages can be parked, and leaves no row.  The caller's commit then waits for the standbys.
CREATE OR REPLACE FUNCTION @schema@.probe_parked(p_consumer integer) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  INSERT INTO @schema@.parked (id, token, place, consumer, rules, state, reason, fingerprint, queue, exchange, routing_key,
    redelivered, properties, body, body_size) OVERRIDING SYSTEM VALUE
  SELECT -(pg_backend_pid() * 100::bigint + n), 0, 0, p_consumer, -1, 'discarded', 'probe', '', '', '', '', false, '',
    repeat('x', 1500)::bytea, 1500 FROM generate_series(1, 20) n;
  RAISE SQLSTATE 'IBPRB';
EXCEPTION WHEN SQLSTATE 'IBPRB' THEN
  PERFORM pg_logical_emit_message(true, 'inboxd', '');
END $$;

-- Returns the row at the end of the links replaced_by that begin at p_id.
CREATE OR REPLACE FUNCTION @schema@.root_of(p_id bigint) RETURNS bigint
LANGUAGE plpgsql STRICT SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
DECLARE
  v_next bigint;
BEGIN
  LOOP
    v_next := (SELECT x.replaced_by FROM @schema@.parked x WHERE x.id = p_id);
    EXIT WHEN v_next IS NULL;
    p_id := v_next;
  END LOOP;
  RETURN p_id;
END $$;

-- Lets p_winner run in place of other rows.  It inherits their earliest deadline and lane, with p_at their turn, and the place
-- of its variants.  Others are at the head of its entity, so it becomes the head, and each keeps its place in case it comes back.
-- They leave the order, and sleep until its work is committed with their keys, or until it is withdrawn.  If one of
-- them has replaced p_winner, that link is cut, so links never form a circle.
CREATE OR REPLACE FUNCTION @schema@.replace_parked(p_ids bigint[], p_winner bigint, p_at timestamptz) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
DECLARE
  v_next bigint;
BEGIN
  PERFORM @schema@.separate_parked(ARRAY[p_winner]) WHERE @schema@.root_of(p_winner) = ANY (p_ids);
  WITH lost AS (
    UPDATE @schema@.parked x SET replaced_by = p_winner, next_at = NULL, token = nextval('@schema@.parked_token')
    WHERE x.id = ANY (p_ids) RETURNING x.key, x.entity, x.place, x.replaces, x.debounce_until, x.lane, x.last_outcome)
  UPDATE @schema@.parked w SET (replaces, entity, place, debounce_until, lane, next_at) = (
    SELECT w.replaces + sum(l.replaces + 1), coalesce(w.entity, (array_agg(l.entity))[1]),
      least(w.place, min(l.place) FILTER (WHERE l.entity IS NOT NULL AND l.key = w.key)),
      CASE WHEN w.debounce_until IS NOT NULL
        THEN least(w.debounce_until, min(l.debounce_until) FILTER (WHERE l.last_outcome = 'none')) END,
      CASE WHEN w.lane = 'delayed' AND bool_or(l.lane <> 'delayed') THEN 'awaited' ELSE w.lane END,
      CASE WHEN w.state = 'waiting' AND w.replaced_by IS NULL THEN coalesce(p_at, w.next_at, clock_timestamp()) END
    FROM lost l)
  WHERE w.id = p_winner AND p_ids <> '{}'
  RETURNING w.replaced_by INTO v_next;
  IF v_next IS NOT NULL THEN -- The row that runs for p_winner may sleep behind one of those that have left the order.
    v_next := @schema@.root_of(v_next);
    PERFORM @schema@.postpone_parked(ARRAY[x.id], clock_timestamp()) FROM @schema@.parked x
    WHERE x.id = v_next AND x.next_at IS NULL;
  END IF;
END $$;

-- Undoes replace_parked.
CREATE OR REPLACE FUNCTION @schema@.separate_parked(p_ids bigint[]) RETURNS void
LANGUAGE plpgsql STRICT SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
BEGIN
  UPDATE @schema@.parked x SET replaced_by = NULL,
    next_at = CASE x.state WHEN 'waiting' THEN greatest(clock_timestamp(), CASE WHEN NOT x.is_released THEN x.not_before END) END
  WHERE x.id = ANY (p_ids) AND x.replaced_by @UNINDEXED_NUMBER@ IS NOT NULL;
END $$;

-- Stores what r says about the message.  Its state stays.  It is for transitions.sql.
CREATE OR REPLACE FUNCTION @schema@.amend_parked(r @schema@.parked) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
BEGIN
  UPDATE @schema@.parked x
  SET uid = r.uid, entry = r.entry, rules = r.rules, queue = r.queue, exchange = r.exchange, routing_key = r.routing_key,
      properties = r.properties, key = r.key, fingerprint = r.fingerprint, route = r.route, entity = r.entity, place = r.place,
      is_replaced = r.is_replaced, group_name = r.group_name, not_before = r.not_before, debounce_until = r.debounce_until,
      version = r.version, terms = r.terms, revision = r.revision, was_unknown = r.was_unknown, is_unread = r.is_unread,
      parked_at = r.parked_at, own_place = r.own_place, copy_uid = r.copy_uid, labels = r.labels
  WHERE x.id = r.id;
END $$;

-- Lets the messages of an entry belong to the entry that has the name of their consumer, whatever that name will be.
CREATE OR REPLACE FUNCTION @schema@.clear_entry(p_consumer integer, p_entry text) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
BEGIN
  UPDATE @schema@.parked x SET entry = NULL WHERE x.@IN_DUE_INDEX@ AND x.consumer = p_consumer AND x.entry = p_entry;
END $$;

-- Deletes rows, and returns their ids.  With p_token, only a row that still has it.
CREATE OR REPLACE FUNCTION @schema@.delete_parked(p_ids bigint[], p_token bigint DEFAULT NULL) RETURNS SETOF bigint
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
BEGIN
  RETURN QUERY DELETE FROM @schema@.parked x WHERE x.id = ANY (p_ids) AND x.token = coalesce(p_token, x.token) RETURNING x.id;
END $$;

-- Keeps an attempt with its message, behind park_row or count_crash and in their transaction.  p_outcome is their
-- answer.  If they have changed the row, it has the reason.  The texts may be NULL.
CREATE OR REPLACE FUNCTION @schema@.note_attempt(
  p_parked bigint, p_outcome text, p_host text, p_output text, p_statement text, p_error text,
  p_backtrace text DEFAULT NULL, p_build text DEFAULT NULL, p_version text DEFAULT NULL) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  c_attempts_kept CONSTANT integer := 5;
BEGIN
  UPDATE @schema@.parked x
  SET last_attempts = jsonb_build_array(jsonb_build_object(
      'attempt', x.earlier_attempts + x.attempts,
      'at', to_char(x.changed_at AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"'),
      'host', p_host, 'reason', x.reason, 'detail', x.detail,
      'output', p_output, 'statement', p_statement, 'error', p_error,
      'backtrace', p_backtrace, 'build', p_build, 'version', p_version)) ||
    (coalesce(x.last_attempts, '[]') - (c_attempts_kept - 1))
  WHERE x.id = p_parked AND p_outcome IN ('parked', 'failed', 'mismatch', 'unresolved');
END $$;

-- ---- rows that a gap holds

-- Keeps a held row from becoming due, whoever changes it.  The hold ends when the row stops, or an operator retries it.
CREATE OR REPLACE FUNCTION @schema@.keep_held() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  c_never CONSTANT timestamptz := '9000-01-01Z'; -- No time can be subtracted from infinity.
BEGIN
  NEW.held_next_at := coalesce(nullif(NEW.next_at, c_never), NEW.held_next_at);
  IF NEW.state = 'waiting' AND NEW.lane <> 'urgent' THEN
    NEW.next_at := CASE WHEN NEW.next_at IS NOT NULL THEN c_never END;
  ELSE
    NEW.next_at := CASE WHEN NEW.next_at IS NOT NULL THEN NEW.held_next_at END;
    NEW.held_next_at := NULL;
  END IF;
  RETURN NEW;
END $$;

-- Holds those of the rows that wait.  With p_lane they also change their lane.
CREATE OR REPLACE FUNCTION @schema@.hold_parked(p_ids bigint[], p_lane text DEFAULT NULL) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
BEGIN
  UPDATE @schema@.parked x
  SET held_next_at = coalesce(x.next_at, x.parked_at), lane = coalesce(p_lane, nullif(x.lane, 'urgent'), 'retry')
  WHERE x.id = ANY (p_ids) AND x.state @UNINDEXED@ = 'waiting' AND x.held_next_at IS NULL;
END $$;

-- Ends the hold of rows.  Those whose time has come are due in this order.
CREATE OR REPLACE FUNCTION @schema@.release_parked(p_ids bigint[]) RETURNS void
LANGUAGE plpgsql STRICT SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
DECLARE
  v_id bigint;
BEGIN
  FOREACH v_id IN ARRAY p_ids LOOP
    UPDATE @schema@.parked x
    SET held_next_at = NULL, next_at = CASE WHEN x.next_at IS NOT NULL THEN greatest(x.held_next_at, clock_timestamp()) END
    WHERE x.id = v_id AND num_nonnulls(x.held_next_at) = 1;
  END LOOP;
END $$;

-- ---- rows that sleep

-- Whether an older parked message of the entity will wake the one at this place.  The lock keeps that
-- message until our commit, so its trigger sees ours.  One that is locked may be leaving, and does not count.
-- The row is also written: a retry whose snapshot is older than our commit then fails, and runs again.
-- If it is delayed, parked.max must not hold it back: those behind it may be what fills the table.
CREATE OR REPLACE FUNCTION @schema@.will_be_woken(p_consumer integer, p_entity bytea, p_place bigint) RETURNS boolean
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ AS $$
BEGIN
  UPDATE @schema@.parked x SET lane = CASE x.lane WHEN 'delayed' THEN 'awaited' ELSE x.lane END WHERE x.id = (
    SELECT p.id FROM @schema@.parked p
    WHERE p.consumer = p_consumer AND p.entity = p_entity AND @IS_IN_ORDER@ AND p.place < p_place
    ORDER BY p.place DESC LIMIT 1 FOR NO KEY UPDATE SKIP LOCKED);
  RETURN FOUND;
END $$;

-- A parked message holds back its entity no longer, so the next one is due.  If that is still behind another one, its
-- claim finds it.  In a group it gets its old place, ahead of its own followers.  Debounced messages that wait for their time
-- are passed over, because the one behind them may replace them.
CREATE OR REPLACE FUNCTION @schema@.wake_next() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ AS $$
DECLARE
  v_place bigint;
  v_id    bigint;
BEGIN
  IF TG_OP = 'DELETE' AND OLD.state = 'waiting' THEN -- Its key is done, so older variants will never run.
    UPDATE @schema@.parked p
    SET entity = NULL, is_replaced = true,
        next_at = CASE WHEN p.state = 'waiting' AND p.replaced_by IS NULL THEN greatest(clock_timestamp(), p.not_before) END
    WHERE p.consumer = OLD.consumer AND p.key = OLD.key AND p.place = OLD.place AND NOT p.is_unread AND
      (p.id @UNINDEXED_NUMBER@ < OLD.id OR p.state @UNINDEXED@ <> 'waiting');
  END IF;
  SELECT p.place INTO v_place FROM @schema@.parked p
  WHERE p.consumer = OLD.consumer AND p.entity = OLD.entity AND @IS_IN_ORDER@ AND p.place >= OLD.place AND
    (p.debounce_until IS NOT NULL AND p.next_at = p.not_before) IS NOT TRUE
  ORDER BY p.place LIMIT 1 FOR NO KEY UPDATE;
  -- An older message that was roused is next.  The first lookup keeps the second from passing all rows that have just left.
  IF v_place IS NOT NULL AND (
    @LOOKUP@ FROM @schema@.parked p
    WHERE p.consumer = OLD.consumer AND p.entity = OLD.entity AND p.place < OLD.place AND p.waits_since IS NOT NULL AND
      NOT p.is_asleep AND p.state <> 'discarded' ORDER BY p.place LIMIT 1) IS NOT NULL AND (
    SELECT p.waits_since IS NOT NULL FROM @schema@.parked p
    WHERE p.consumer = OLD.consumer AND p.entity = OLD.entity AND @IS_IN_ORDER@ AND p.place < OLD.place ORDER BY p.place LIMIT 1) THEN
    v_place := CASE WHEN NOT @schema@.will_be_woken(OLD.consumer, OLD.entity, OLD.place) THEN v_place END;
  END IF;
  FOR v_id IN -- Variants share a place.  BETWEEN keeps the place in ORDER BY, so that the index parked_entity is used.
    SELECT p.id FROM @schema@.parked p
    WHERE p.consumer = OLD.consumer AND p.entity = OLD.entity AND @IS_IN_ORDER@ AND p.place BETWEEN v_place AND v_place
    ORDER BY p.place, p.id FOR NO KEY UPDATE
  LOOP
    UPDATE @schema@.parked p SET next_at = CASE WHEN p.group_name IS NULL THEN clock_timestamp() ELSE p.parked_at END
    WHERE p.id = v_id AND p.state @UNINDEXED@ = 'waiting' AND p.next_at IS NULL;
  END LOOP;
  RETURN NULL;
END $$;

-- A row that replaces others will not do their work: it is deleted, discarded or a mismatch, or has left its entity.  They pass
-- to the row that replaces it, or else are due again.  If it has only failed, its variants wake, so that they fail too.  They wake
-- only once, because debounce folds them into it again.
-- If it is discarded but may have had its effect, they are discarded too, because they would undo that.
CREATE OR REPLACE FUNCTION @schema@.release_replaced() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  c_is_out CONSTANT boolean :=
    TG_OP = 'DELETE' OR NEW.state IN ('mismatch', 'discarded') OR NEW.entity IS NULL AND OLD.entity IS NOT NULL;
  c_heir   CONSTANT bigint := (
    SELECT p.id FROM @schema@.parked p WHERE p.id = OLD.replaced_by AND p.state @UNINDEXED@ NOT IN ('mismatch', 'discarded'));
BEGIN
  IF NEW.state = 'discarded' AND c_heir IS NULL AND
    EXISTS (SELECT FROM @schema@.in_progress i WHERE i.consumer = OLD.consumer AND i.key = OLD.key UNION ALL
      SELECT FROM @schema@.inbox i WHERE i.consumer = OLD.consumer AND i.key = OLD.key) THEN
    PERFORM @schema@.stop_parked(ARRAY(
      WITH RECURSIVE tree (id) AS (
        SELECT OLD.id UNION ALL
        SELECT p.id FROM tree t, LATERAL (SELECT x.id FROM @schema@.parked x WHERE x.replaced_by = t.id @FENCE@) p)
      SELECT t.id FROM tree t WHERE t.id <> OLD.id),
      'discarded', 'superseded', format('the newer message %s may have had its effect', OLD.id));
  END IF;
  UPDATE @schema@.parked p
  SET replaced_by = c_heir, next_at = CASE WHEN c_heir IS NULL AND p.state = 'waiting'
    THEN greatest(clock_timestamp(), CASE WHEN NOT p.is_released THEN p.not_before END) END
  WHERE p.replaced_by = OLD.id AND
    (c_is_out OR NEW.state NOT IN ('waiting', OLD.state) AND p.key = OLD.key AND p.replaces = 0);
  RETURN NULL;
END $$;
