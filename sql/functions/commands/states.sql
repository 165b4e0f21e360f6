-- SPDX-License-Identifier: MIT
-- These functions define the states of a parked message, and the operators' commands that change them.
--
-- A command returns NULL, or the reason why it did nothing.  It does not wait for a row that a worker has locked.  It
-- gives the row a new token, so that an attempt with the old token cannot commit.  Further information for the operator
-- is left in the setting inboxd.remark.

-- Lists the allowed transitions from each phase of parked_view, by a daemon or by a command.  All others are refused,
-- except that resolve treats a message as unresolved if it has failed after a real commit, or after a call without an outcome.
-- docs/retries.md has the same table, and tests/generated/histories checks the daemon against it.
CREATE OR REPLACE FUNCTION @schema@.transitions() RETURNS TABLE (state text, event text, next text[])
LANGUAGE plpgsql IMMUTABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  RETURN QUERY SELECT t.state, e.event, string_to_array(e.next, ' ') FROM (VALUES
    ('delayed',    'waiting delayed', 'discarded', NULL, NULL, 'discarded',
      'late waiting behind calling failed mismatch unresolved discarded gone'),
    ('waiting',    'waiting',         'discarded', NULL, NULL, 'discarded',
      'delayed late behind calling failed mismatch unresolved discarded gone'),
    ('late',       'waiting',         'discarded', NULL, NULL, 'discarded',
      'delayed waiting behind calling failed mismatch unresolved discarded gone'),
    ('behind',     NULL,              'discarded', NULL, NULL, 'discarded',
      'delayed waiting failed mismatch unresolved discarded gone'),
    ('calling',    NULL,              NULL,        NULL, NULL, NULL,
      'delayed waiting behind failed mismatch unresolved discarded gone'),
    ('failed',     'waiting delayed', 'discarded', NULL, NULL, 'discarded', 'delayed waiting mismatch unresolved discarded gone'),
    ('mismatch',   'waiting delayed', 'discarded', NULL, NULL, 'discarded', 'gone'),
    ('unresolved', 'waiting calling delayed', 'discarded', NULL, 'waiting delayed', NULL, 'failed gone'),
    ('discarded',  NULL, NULL, 'delayed failed mismatch unresolved', NULL, NULL, 'delayed waiting calling gone')
  ) t (state, retry, discard, restore, resolve, edit, daemon),
  unnest('{daemon, retry, discard, restore, resolve, edit}'::text[],
    ARRAY[t.daemon, t.retry, t.discard, t.restore, t.resolve, t.edit]) e (event, next)
  WHERE e.next IS NOT NULL;
END $$;

CREATE OR REPLACE FUNCTION @schema@.phase_of(p_id bigint) RETURNS text
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
BEGIN
  RETURN (SELECT v.phase FROM @schema@.parked_view v WHERE v.id = p_id);
END $$;

CREATE OR REPLACE FUNCTION @schema@.parked_absent(p_id bigint) RETURNS text
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
  SELECT CASE WHEN EXISTS (SELECT FROM @schema@.parked x WHERE x.id = p_id)
    THEN 'a worker runs it at this moment: try again'
    ELSE 'no such message is parked' END
$$;

-- Locks a row for a command.  Returns NULL, or why the command is refused.  A retry often follows a reload, so
-- this waits for the short transactions of readmit.
CREATE OR REPLACE FUNCTION @schema@.lock_for(p_command text, p_id bigint) RETURNS text
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  v_phase text;
BEGIN
  PERFORM FROM @schema@.parked x WHERE x.id = p_id FOR UPDATE SKIP LOCKED;
  IF NOT FOUND THEN
    BEGIN
      PERFORM pg_advisory_xact_lock('@schema@.rules'::regclass::integer, 0);
      RAISE 'this releases the lock';
    EXCEPTION WHEN raise_exception THEN
    END;
    PERFORM FROM @schema@.parked x WHERE x.id = p_id FOR UPDATE SKIP LOCKED;
  END IF;
  IF NOT FOUND THEN
    RETURN @schema@.parked_absent(p_id);
  END IF;
  v_phase := @schema@.phase_of(p_id);
  IF EXISTS (SELECT FROM @schema@.transitions() t WHERE t.state = v_phase AND t.event = p_command) THEN
    RETURN NULL;
  ELSIF p_command = 'resolve' AND v_phase = 'failed' THEN
    RETURN CASE WHEN NOT EXISTS (
      SELECT FROM @schema@.parked x, LATERAL (
        SELECT FROM @schema@.in_progress i
        WHERE i.consumer = x.consumer AND i.key = x.key AND (i.committed_at IS NOT NULL OR i.was_unknown) AND
          NOT @schema@.fingerprints_differ(i.fingerprint, x.fingerprint) AND NOT @schema@.labels_differ(i.labels, x.labels)
        @FENCE@) i
      WHERE x.id = p_id) THEN 'it is failed, not unresolved: inboxctl parked show says what to do' END;
  END IF;
  RETURN CASE
    WHEN p_command = 'restore' THEN 'it is not discarded'
    WHEN p_command = 'resolve' THEN format('it is %s, not unresolved', v_phase)
    WHEN v_phase = 'calling' THEN 'its call is running, and may have an effect: try again when its lease is over'
    WHEN v_phase = 'behind' THEN
      'it waits behind an older message of its entity, and runs when that is done or discarded, or by inboxctl parked pass'
    WHEN v_phase = 'unresolved' THEN
      'its effect outside the database may have happened with the old content: resolve or retry it'
    WHEN p_command = 'discard' THEN 'it is discarded already'
    WHEN p_command = 'edit' THEN 'it is discarded, or was edited already: restore it first'
    ELSE 'it is discarded: restore it first' END;
END $$;

-- Begins a command.  Returns true if the same command in this statement has changed the row along with another id.
CREATE OR REPLACE FUNCTION @schema@.begin_command(p_command text, p_id bigint) RETURNS boolean
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  v_this CONSTANT text := concat(p_command, ' ', statement_timestamp());
BEGIN
  PERFORM set_config('inboxd.remark', '', true);
  IF current_setting('inboxd.command', true) IS DISTINCT FROM v_this THEN
    PERFORM set_config('inboxd.command', v_this, true),
      set_config('inboxd.first_token', nextval('@schema@.parked_token')::text, true);
  END IF;
  RETURN EXISTS (
    SELECT FROM @schema@.parked x
    WHERE x.id = p_id AND x.token > current_setting('inboxd.first_token')::bigint AND x.xmin = pg_current_xact_id()::xid AND
      (x.state @UNINDEXED@ = 'discarded') = (p_command = 'discard'));
END $$;

CREATE OR REPLACE FUNCTION @schema@.remark(p_text text) RETURNS text
LANGUAGE plpgsql STRICT SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  RETURN set_config('inboxd.remark', concat_ws('; ', nullif(current_setting('inboxd.remark', true), ''), p_text), true);
END $$;

-- Lets a program that has failed after a real commit run again.
CREATE OR REPLACE FUNCTION @schema@.allow_repetition(p_consumer integer, p_key bytea) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
BEGIN
  IF EXISTS (SELECT FROM @schema@.in_progress x WHERE x.consumer = p_consumer AND x.key = p_key AND x.effect = 'failed') THEN
    UPDATE @schema@.in_progress x SET effect = 'denied' WHERE x.consumer = p_consumer AND x.key = p_key AND x.effect = 'failed';
    PERFORM @schema@.remark('its program has committed work, and runs again from its beginning');
  END IF;
END $$;

-- Returns whether a message is delayed in a group that has an urgent message already.  It must not become urgent, too: the
-- backlog of one group would then count towards parked.max, and pause all others.
CREATE OR REPLACE FUNCTION @schema@.keeps_its_turn(p_id bigint) RETURNS boolean
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ @NO_BITMAP@ @PLAN_ONCE@ AS $$
DECLARE
  r record;
BEGIN
  SELECT x.state, x.lane, x.rules, x.group_name INTO r FROM @schema@.parked x WHERE x.id = p_id;
  RETURN (r.state = 'waiting' AND r.lane NOT IN ('urgent', 'retry') AND (
    @LOOKUP@ FROM @schema@.parked x
    WHERE x.rules = r.rules AND x.group_name = r.group_name AND x.state = 'waiting' AND x.lane = 'urgent'
    ORDER BY x.next_at LIMIT 1)) IS TRUE;
END $$;

-- Ends the time for which a handler has held back the group of a message.
CREATE OR REPLACE FUNCTION @schema@.release_group(p_id bigint) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  r record;
BEGIN
  SELECT x.consumer, x.rules, x.group_name INTO r FROM @schema@.parked x WHERE x.id = p_id;
  IF r.group_name IS NULL THEN
    RETURN;
  END IF;
  UPDATE @schema@.group_limit g SET free_at = clock_timestamp()
  WHERE g.consumer = r.consumer AND g.name = r.group_name AND g.begun = 0 AND g.free_at > clock_timestamp();
  IF FOUND THEN
    INSERT INTO @schema@.group_turn (at, rules, name) VALUES (clock_timestamp(), r.rules, r.group_name);
    PERFORM @schema@.remark('its group is no longer held back');
  END IF;
END $$;

-- Locks a row that runs in place of a retried one, and returns whether it is to be retried, too.  What only a retry of its own
-- can allow leaves it unchanged, or begin_command would skip that retry in a selection that has both rows.
CREATE OR REPLACE FUNCTION @schema@.lock_winner_for_retry(p_id bigint, p_may_be_early boolean) RETURNS boolean
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  r record;
BEGIN
  SELECT x.consumer, x.key, x.state, x.lane, x.not_before, x.is_released INTO r FROM @schema@.parked x WHERE x.id = p_id;
  IF r.state = 'waiting' AND r.lane = 'urgent' THEN
    RETURN false;
  ELSIF r.state = 'waiting' AND r.not_before > clock_timestamp() AND NOT (r.is_released OR p_may_be_early) THEN
    PERFORM @schema@.remark('its time has not come, so it is delayed');
    RETURN false;
  ELSIF r.state = 'failed' AND
    EXISTS (SELECT FROM @schema@.in_progress x WHERE x.consumer = r.consumer AND x.key = r.key AND x.effect = 'failed') THEN
    PERFORM @schema@.remark('the newer message has committed work: select it, too, to repeat its program');
    RETURN false;
  END IF;
  RETURN @schema@.lock_for('retry', p_id) IS NULL;
END $$;

-- Returns whether a retry of a mismatch would be in vain, because its key is still taken under the same rules.
CREATE OR REPLACE FUNCTION @schema@.stays_mismatch(p_id bigint) RETURNS boolean
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
DECLARE
  r record;
BEGIN
  SELECT x.consumer, x.key, x.rules, x.changed_at INTO r FROM @schema@.parked x WHERE x.id = p_id;
  RETURN NOT EXISTS (SELECT FROM @schema@.consumer c WHERE c.id = r.consumer AND c.accepted_at > r.changed_at) AND (
    NOT @schema@.is_by_inbox(r.rules) OR
    EXISTS (SELECT FROM @schema@.inbox x WHERE x.consumer = r.consumer AND x.key = r.key) OR
    EXISTS (SELECT FROM @schema@.in_progress x WHERE x.consumer = r.consumer AND x.key = r.key AND x.effect <> 'denied'));
END $$;

-- Makes a message due, so that a daemon takes it within seconds.  A failed message gets all its attempts again.  For an
-- unresolved message, the handler is asked again whether the effect has happened.
--
-- p_may_be_early lets a delayed message run before its time.  A caller that has selected no delayed messages passes
-- false, because a daemon may have delayed this message since.
CREATE OR REPLACE FUNCTION @schema@.retry_message(p_id bigint, p_may_be_early boolean) RETURNS text
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
DECLARE
  r         @schema@.parked;
  v_refused text;
  v_newest  bigint;
  v_id      bigint;
BEGIN
  IF @schema@.begin_command('retry', p_id) THEN
    RETURN NULL;
  END IF;
  v_refused := @schema@.lock_for('retry', p_id);
  SELECT * INTO r FROM @schema@.parked x WHERE x.id = p_id;
  IF v_refused IS NOT NULL THEN
    RETURN v_refused;
  ELSIF r.last_outcome = 'unreadable' THEN
    RETURN 'the message was never readable, so it cannot run';
  ELSIF r.state = 'mismatch' AND @schema@.stays_mismatch(p_id) THEN
    RETURN 'its key is taken by other content: discard it, or edit it to give it a new key';
  ELSIF r.state = 'unresolved' AND EXISTS (
    SELECT FROM @schema@.in_progress x
    WHERE x.consumer = r.consumer AND x.key = r.key AND x.kind <> 'call' AND x.effect = 'unknown')
  THEN
    RETURN 'its program was interrupted after a commit: use resolve again or resolve done';
  END IF;
  IF r.state = 'failed' THEN
    PERFORM @schema@.allow_repetition(r.consumer, r.key);
  END IF;
  v_newest := @schema@.winner_of(p_id);
  PERFORM @schema@.remark('its newest content runs in its place: message ' || v_newest ||
    CASE WHEN v_newest IS NOT NULL AND @schema@.phase_of(v_newest) = 'behind'
      THEN ', which waits behind an older one' ELSE '' END);
  -- A newer message of another key keeps its own time.
  p_may_be_early := p_may_be_early AND r.state = 'waiting' AND r.lane IN ('delayed', 'awaited') AND
    (SELECT x.key = r.key FROM @schema@.parked x WHERE x.id = v_newest) IS NOT FALSE;
  FOREACH v_id IN ARRAY ARRAY[v_newest, p_id] LOOP
    CONTINUE WHEN v_id IS NULL OR v_id <> p_id AND NOT @schema@.lock_winner_for_retry(v_id, p_may_be_early);
    PERFORM @schema@.release_group(v_id);
    IF v_id = p_id AND r.replaced_by IS NOT NULL AND r.state = 'waiting' THEN
      NULL; -- It sleeps on, and keeps its lane, so that it does not count for parked.max.
    ELSIF @schema@.keeps_its_turn(v_id) THEN
      PERFORM @schema@.hasten_parked(v_id, p_may_be_early);
      PERFORM @schema@.remark('it waits for its turn, because another retried message of its group goes first');
    ELSIF NOT @schema@.revive(v_id, true, p_may_be_early) THEN
      PERFORM @schema@.remark('its time has not come, so it is delayed');
    END IF;
    PERFORM @schema@.record_action('retry', r.consumer, r.key, v_id);
  END LOOP;
  RETURN NULL;
END $$;

CREATE OR REPLACE FUNCTION @schema@.parked_retry(p_id bigint) RETURNS text
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$ SELECT @schema@.retry_message(p_id, true) $$;

-- Lets a message that waits behind older ones of its entity run first.  Those keep their order, and follow it.  The function
-- runs with the owner's rights, so that operators cannot change the order without a record.
CREATE OR REPLACE FUNCTION @schema@.parked_pass(p_id bigint) RETURNS text
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ AS $$
DECLARE
  r         @schema@.parked;
  v_first   @schema@.parked;
  v_refused text;
  v_place   bigint;
BEGIN
  PERFORM @schema@.begin_command('pass', p_id);
  v_refused := @schema@.lock_for('discard', p_id);
  SELECT * INTO r FROM @schema@.parked x WHERE x.id = p_id;
  SELECT * INTO v_first FROM @schema@.parked p
  WHERE p.consumer = r.consumer AND p.entity = r.entity AND @IS_IN_ORDER@ AND p.place < r.place ORDER BY p.place LIMIT 1;
  IF r.id IS NOT NULL AND (v_first.id IS NULL OR r.state <> 'waiting' OR r.replaced_by IS NOT NULL) THEN
    RETURN 'it does not wait behind another message';
  ELSIF v_refused IS NOT NULL THEN
    RETURN v_refused;
  ELSIF r.debounce_until IS NOT NULL THEN
    RETURN 'it is debounced, so an older message would replace it: discard that one';
  ELSIF r.not_before > clock_timestamp() AND NOT r.is_released THEN
    RETURN 'its time has not come';
  ELSIF v_first.state = 'waiting' AND v_first.lane = 'urgent' THEN -- Several passes would reverse their order.
    RETURN format('message %s was passed or retried, and runs next: try again afterwards', v_first.id);
  END IF;
  v_refused := @schema@.lock_for('discard', v_first.id);
  IF v_refused IS NOT NULL THEN
    RETURN format('it waits behind message %s, and %s', v_first.id, v_refused);
  END IF;
  v_place := coalesce(nullif(v_first.place - 1, 0), -1);
  PERFORM @schema@.record_action('pass', r.consumer, r.key, p_id, 'before ' || v_first.id);
  FOR r IN -- Variants share a place.
    SELECT * FROM @schema@.parked p
    WHERE p.consumer = r.consumer AND p.entity = r.entity AND @IS_IN_ORDER@ AND p.place BETWEEN r.place AND r.place
    ORDER BY p.place, p.id FOR NO KEY UPDATE
  LOOP
    PERFORM @schema@.move_parked(r, v_place);
    PERFORM @schema@.revive(r.id, true) WHERE r.state = 'waiting';
  END LOOP;
  PERFORM @schema@.remark(format('it runs before message %s', v_first.id) ||
    CASE WHEN v_first.state <> 'waiting' THEN format(', which stays %s', v_first.state) ELSE '' END);
  PERFORM @schema@.remark('it waits until the lease of that call is over') WHERE v_first.state = 'unresolved';
  PERFORM @schema@.remark('messages with older versions will then be skipped as stale') WHERE r.version IS NOT NULL;
  RETURN NULL;
END $$;
REVOKE ALL ON FUNCTION @schema@.parked_pass FROM PUBLIC;

-- For the commands discard and edit: discards a message with all of contents_up_to, or none of them.  The
-- caller has locked p_id, and records its action.
CREATE OR REPLACE FUNCTION @schema@.discard_message(p_id bigint) RETURNS text
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
DECLARE
  v_others  CONSTANT bigint[] := ARRAY(SELECT c.id FROM @schema@.contents_up_to(p_id) c WHERE c.id <> p_id ORDER BY 1);
  v_refused text;
  v_id      bigint;
BEGIN
  FOREACH v_id IN ARRAY v_others LOOP
    v_refused := @schema@.lock_for('discard', v_id);
    IF v_refused IS NOT NULL THEN
      RETURN format('message %s belongs to it, and %s', v_id, v_refused);
    END IF;
  END LOOP;
  PERFORM @schema@.stop_parked(p_id || v_others, 'discarded'); -- parked_restore finds the rows by their shared time.
  IF v_others <> '{}' THEN
    PERFORM @schema@.record_action('discard', x.consumer, x.key, x.id, 'with ' || p_id)
    FROM @schema@.parked x WHERE x.id = ANY (v_others);
    PERFORM @schema@.remark('discarded with it, as the same message: ' || array_to_string(v_others, ', '));
  END IF;
  RETURN NULL;
END $$;

-- Discards a message.  It does not run again, and is deleted together with the keys of its age.
CREATE OR REPLACE FUNCTION @schema@.parked_discard(p_id bigint) RETURNS text
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
DECLARE
  v_was_waiting CONSTANT boolean := (SELECT x.state = 'waiting' FROM @schema@.parked x WHERE x.id = p_id);
  v_folded      CONSTANT bigint[] := @schema@.folded_into(p_id);
  v_refused     text;
BEGIN
  IF @schema@.begin_command('discard', p_id) THEN
    RETURN NULL;
  END IF;
  v_refused := coalesce(@schema@.lock_for('discard', p_id), @schema@.discard_message(p_id));
  IF v_refused IS NULL THEN
    PERFORM @schema@.record_action('discard', x.consumer, x.key, p_id),
      @schema@.remark('message ' || @schema@.newest_of_key(x.consumer, x.key) ||
        ' has its key, and is discarded only if it is selected, too'),
      @schema@.remark((SELECT 'work for its key is committed already' FROM @schema@.inbox i
        WHERE v_was_waiting AND i.consumer = x.consumer AND i.key = x.key))
    FROM @schema@.parked x WHERE x.id = p_id;
    PERFORM @schema@.remark(CASE
      WHEN bool_or(x.next_at IS NOT NULL)
        THEN 'the newest of the messages that it has replaced runs now, unless it is selected, too'
      WHEN bool_and(x.state = 'discarded') THEN 'the messages that it has replaced are discarded, too' END)
    FROM @schema@.parked x WHERE x.id = ANY (v_folded);
    PERFORM @schema@.remark(CASE v.effect WHEN 'none' THEN NULL
      WHEN 'committed' THEN 'the work that its program has committed stays'
      WHEN 'done' THEN 'its effect outside the database has happened'
        ELSE 'its effect outside the database may have happened' END)
    FROM @schema@.parked_view v WHERE v.id = p_id;
  END IF;
  RETURN v_refused;
END $$;

-- Restores a message and the copies that were discarded with it, without a dead letter.  undo_discard chooses their state.
CREATE OR REPLACE FUNCTION @schema@.parked_restore(p_id bigint) RETURNS text
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
DECLARE
  r         @schema@.parked;
  v_refused text;
  v_ids     bigint[];
BEGIN
  IF @schema@.begin_command('restore', p_id) THEN
    RETURN NULL;
  END IF;
  v_refused := @schema@.lock_for('restore', p_id);
  SELECT * INTO r FROM @schema@.parked x WHERE x.id = p_id;
  IF v_refused IS NOT NULL OR NOT pg_try_advisory_xact_lock(@schema@.key_lock(r.consumer, r.key)) THEN
    RETURN coalesce(v_refused, @schema@.parked_absent(p_id));
  ELSIF EXISTS (SELECT FROM @schema@.result s WHERE s.consumer = r.consumer AND s.key = r.key AND s.error IS NOT NULL) THEN
    RETURN 'its key stands for an error that is final: to let it run all the same, first use inboxctl message forget';
  END IF;
  v_ids := ARRAY(SELECT c.id FROM @schema@.copies_of(p_id) c WHERE c.state = 'discarded' AND c.changed_at = r.changed_at);
  -- The subquery hides from the planner that the array may be empty, for which it would choose any index.
  FOR r IN SELECT * FROM @schema@.parked x WHERE x.id = ANY ((SELECT v_ids)::bigint[]) LOOP
    PERFORM @schema@.undo_discard(r);
    PERFORM @schema@.record_action('restore', r.consumer, r.key, r.id);
  END LOOP;
  PERFORM @schema@.remark(coalesce('its newest content runs in its place: message ' || @schema@.newer_content(p_id),
    CASE WHEN x.state = 'failed' AND x.last_outcome = 'none' THEN 'it is failed now: retry it to let it run' END))
  FROM @schema@.parked x WHERE x.id = p_id;
  RETURN NULL;
END $$;

-- Says whether the effect of an unresolved message has happened.  A daemon then runs the message: without the call if
-- p_is_done, and otherwise with it, when the last lease is over.
CREATE OR REPLACE FUNCTION @schema@.parked_resolve(p_id bigint, p_is_done boolean) RETURNS text
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  r         @schema@.parked;
  v_refused text;
  v_until   timestamptz;
  v_id      bigint;
BEGIN
  IF @schema@.begin_command(concat('resolve ', p_is_done), p_id) THEN
    RETURN NULL;
  END IF;
  v_refused := @schema@.lock_for('resolve', p_id);
  SELECT * INTO r FROM @schema@.parked x WHERE x.id = p_id;
  IF v_refused IS NOT NULL OR NOT pg_try_advisory_xact_lock(@schema@.key_lock(r.consumer, r.key)) THEN
    RETURN coalesce(v_refused, @schema@.parked_absent(p_id));
  ELSIF p_is_done IS NULL THEN
    RETURN 'p_is_done must be true or false';
  ELSIF p_is_done AND r.key IS NULL THEN
    RETURN 'it has no key that could be recorded as done: discard it';
  ELSIF EXISTS (SELECT FROM @schema@.in_progress x WHERE x.consumer = r.consumer AND x.key = r.key AND x.kind <> 'call')
  THEN -- The token stays, so that the next attempt finds the program's sessions.
    UPDATE @schema@.in_progress x SET effect = CASE WHEN p_is_done THEN 'done' ELSE 'denied' END
    WHERE x.consumer = r.consumer AND x.key = r.key AND x.effect <> 'done';
  ELSIF p_is_done THEN
    INSERT INTO @schema@.in_progress (consumer, key, fingerprint, token, until, effect)
    VALUES (r.consumer, r.key, r.fingerprint, 0, clock_timestamp(), 'done')
    ON CONFLICT (consumer, key) DO UPDATE SET token = 0, until = excluded.until, effect = 'done';
  ELSE
    DELETE FROM @schema@.in_progress x WHERE x.consumer = r.consumer AND x.key = r.key AND x.effect <> 'done'
    RETURNING x.until INTO v_until;
  END IF;
  FOR v_id IN SELECT c.id FROM @schema@.copies_of(p_id) c WHERE c.state IN ('unresolved', 'failed') ORDER BY 1 DESC LOOP
    PERFORM @schema@.remark('its time has not come, so it is delayed') WHERE NOT @schema@.revive(v_id, true);
    PERFORM @schema@.postpone_parked(ARRAY[v_id], v_until) FROM @schema@.parked x WHERE x.id = v_id AND x.next_at < v_until;
    PERFORM @schema@.record_action('resolve', r.consumer, r.key, v_id, CASE WHEN p_is_done THEN 'done' ELSE 'again' END);
  END LOOP;
  RETURN NULL;
END $$;

-- Discards a parked message, and parks a changed copy that is due now and has the original's place in the order.  A NULL
-- argument keeps that part.  The copy has the original's key and facts until a daemon reads it.  The function runs with the
-- owner's rights, so that operators cannot change a message without a record.
CREATE OR REPLACE FUNCTION @schema@.parked_edit(
  p_id bigint, p_body bytea, p_properties bytea DEFAULT NULL, p_exchange bytea DEFAULT NULL,
  p_routing_key bytea DEFAULT NULL, OUT refused text, OUT copy bigint)
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ AS $$
DECLARE
  v_folded CONSTANT bigint[] := @schema@.folded_into(p_id);
  r        @schema@.parked;
BEGIN
  PERFORM @schema@.begin_command('edit', p_id);
  refused := @schema@.lock_for('edit', p_id);
  SELECT * INTO r FROM @schema@.parked x WHERE x.id = p_id;
  IF refused IS NOT NULL OR NOT pg_try_advisory_xact_lock(@schema@.key_lock(r.consumer, r.key)) THEN
    refused := coalesce(refused, @schema@.parked_absent(p_id));
  ELSIF r.state <> 'mismatch' AND EXISTS (
    SELECT FROM @schema@.in_progress x
    WHERE x.consumer = r.consumer AND x.key = r.key AND (x.effect NOT IN ('denied', 'failed') OR x.was_unknown)) THEN
    refused := 'its effect outside the database may have happened with the old content: resolve or retry it';
  ELSIF r.replaced_by IS NOT NULL AND
    (SELECT x.key = r.key FROM @schema@.parked x WHERE x.id = @schema@.winner_of(p_id)) IS NOT TRUE
  THEN
    refused := format('the newer message %s runs in its place: edit that', @schema@.winner_of(p_id));
  ELSIF r.replay IS NOT NULL THEN
    refused := 'a replayed message cannot be edited: retry or discard it';
  ELSIF length(p_exchange) > 255 OR length(p_routing_key) > 255 THEN
    refused := 'exchange and routing key have at most 255 bytes';
  ELSE
    refused := @schema@.discard_message(p_id);
  END IF;
  IF refused IS NOT NULL THEN
    RETURN;
  END IF;
  PERFORM @schema@.allow_repetition(r.consumer, r.key) WHERE r.state <> 'mismatch';
  p_body := coalesce(p_body, @schema@.parked_body(p_id));
  copy := @schema@.insert_edited(r, coalesce(p_exchange, r.exchange), coalesce(p_routing_key, r.routing_key),
    coalesce(p_properties, r.properties), p_body);
  -- The copy stands for what the original has replaced, unless it may have a lower version.  readmit checks the other facts.
  PERFORM @schema@.replace_parked(ARRAY(
    SELECT x.id FROM @schema@.parked x WHERE x.id = ANY (v_folded) AND x.state @UNINDEXED@ <> 'discarded'), copy, NULL)
  WHERE NOT EXISTS (SELECT FROM @schema@.rules u WHERE u.id = r.rules AND u.definition ? 'version');
  PERFORM @schema@.remark('the copy waits for older messages of its entity') WHERE r.place > (
    SELECT p.place FROM @schema@.parked p WHERE p.consumer = r.consumer AND p.entity = r.entity AND @IS_IN_ORDER@
    ORDER BY p.place LIMIT 1);
  PERFORM @schema@.record_action('edit', r.consumer, r.key, p_id,
    format('the copy is %s; SHA-256 of its body: %s', copy, encode(sha256(p_body), 'hex')));
END $$;
REVOKE ALL ON FUNCTION @schema@.parked_edit FROM PUBLIC;
