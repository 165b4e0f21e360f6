-- SPDX-License-Identifier: MIT
-- Extends a role that was granted single functions, because these may now call new functions.  A function that runs with
-- its caller's rights gives the role no new power, and the views show little more than the table consumer.
SET LOCAL inboxd.role = @role@;
DO $$
DECLARE
  v_before CONSTANT text[] := current_setting('inboxd.objects');
  v_role   CONSTANT regrole := quote_ident(current_setting('inboxd.role'));
  v_new    regprocedure;
BEGIN
  FOR v_new IN
    SELECT p.oid FROM pg_proc p
    WHERE p.pronamespace = '@schema@'::regnamespace AND NOT p.prosecdef AND 'function ' || p.oid <> ALL (v_before)
  LOOP
    EXECUTE format('GRANT EXECUTE ON FUNCTION %s TO %s', v_new, v_role);
  END LOOP;
  IF has_table_privilege(v_role, '@schema@.consumer'::regclass, 'SELECT') THEN
    EXECUTE format('GRANT SELECT ON @schema@.consumer_view, @schema@.entry_view, @schema@.routes_view TO %s', v_role);
  END IF;
  IF has_column_privilege(v_role, '@schema@.consumer'::regclass, 'paused_at', 'UPDATE') THEN
    EXECUTE format('GRANT UPDATE (resumed_at) ON @schema@.consumer TO %s', v_role);
  END IF;
  IF has_column_privilege(v_role, '@schema@.parked'::regclass, 'next_at', 'UPDATE') THEN -- The role retries or discards.
    EXECUTE format('GRANT UPDATE (state, reason, detail, sqlstate, attempts, crashes, token, changed_at, entry, not_before, '
      'is_released, lane, losses, last_outcome, runs_alone, was_unknown, replaced_by, admission, is_asleep, waits_since, '
      'not_after, earlier_attempts) ON @schema@.parked TO %s', v_role);
    EXECUTE format('GRANT SELECT ON @schema@.outside_call, @schema@.action TO %s', v_role);
    EXECUTE format('GRANT SELECT (consumer, key, error) ON @schema@.result TO %s', v_role);
    EXECUTE format('GRANT INSERT ON @schema@.group_turn TO %s', v_role);
    EXECUTE format('GRANT SELECT, UPDATE (free_at) ON @schema@.group_limit TO %s', v_role);
    EXECUTE format('GRANT SELECT ON @schema@.rules, @schema@.parked_view, @schema@.in_progress, @schema@.inbox TO %s',
      v_role);
    EXECUTE format('GRANT EXECUTE ON FUNCTION @schema@.plain_fingerprint, @schema@.fingerprints_differ, '
      '@schema@.fingerprint_parts TO %s', v_role);
  END IF;
  IF has_table_privilege(v_role, '@schema@.parked'::regclass, 'INSERT') THEN -- The role is a daemon.
    EXECUTE format('GRANT INSERT, UPDATE ON @schema@.rules TO %s', v_role);
    EXECUTE format('GRANT SELECT, INSERT, UPDATE, DELETE ON @schema@.commit_mark, @schema@.due_batch, @schema@.group_turn, '
      '@schema@.group_limit, @schema@.queue_lease, @schema@.sent_id, @schema@.keyless_run, @schema@.parked_wait, '
      '@schema@.wakeup, @schema@.outside_call TO %s', v_role);
    EXECUTE format('GRANT SELECT ON @schema@.group_view, @schema@.replay, @schema@.parked_view TO %s', v_role);
    EXECUTE format('GRANT EXECUTE ON FUNCTION @schema@.create_partitions, @schema@.forget_history, @schema@.record_handled, '
      '@schema@.record_sent, @schema@.record_superseded, @schema@.feed_replay, @schema@.count_history, '
      '@schema@.restore_lastval TO %s', v_role);
    EXECUTE format('GRANT EXECUTE ON FUNCTION @schema@.mark_commit, @schema@.lock_attempt, @schema@.close_attempt, '
      '@schema@.mark_first_commit, @schema@.end_attempt, @schema@.finish_job TO %s', v_role);
  END IF;
  IF has_table_privilege(v_role, '@schema@.parked'::regclass, 'INSERT') OR
    has_table_privilege(v_role, '@schema@.outbox_lease'::regclass, 'INSERT') THEN -- Each process of a daemon needs these.
    EXECUTE format('GRANT INSERT ON @schema@.witness TO %s', v_role);
    EXECUTE format('GRANT SELECT ON @schema@.original_queue TO %s', v_role);
    EXECUTE format('GRANT EXECUTE ON FUNCTION @schema@.find_lineage, @schema@.check_notes, '
      '@schema@.check_programs, @schema@.end_report, @schema@.end_entry, @schema@.watch_lineage, @schema@.restore_doubts, '
      '@schema@.note_sweep, @schema@.forget_witnesses, @schema@.note_misdated, @schema@.misdated_within, @schema@.mend_times, '
      '@schema@.ran_in_gap, @schema@.describe_database, @schema@.is_originals_vhost, '
      '@schema@.enter_database, @schema@.sign_off, @schema@.note_journal, @schema@.held_by_gap, @schema@.enter_broker, '
      '@schema@.watch_gaps, @schema@.last_action, @schema@.doubt_repeated, @schema@.was_done_in_gap, '
      '@schema@.note_power_failure, @schema@.awaits_reports, @schema@.recent_actions, @schema@.former_name TO %s', v_role);
  END IF;
  IF has_any_column_privilege(v_role, '@schema@.action'::regclass, 'INSERT') THEN -- record_action needs it.
    EXECUTE format('GRANT EXECUTE ON FUNCTION @schema@.leave_trace TO %s', v_role);
  END IF;
  IF has_table_privilege(v_role, '@schema@.outbox_lease'::regclass, 'INSERT') THEN -- The role is a publisher.
    EXECUTE format('GRANT SELECT, UPDATE (name), DELETE ON @schema@.outbox_delayed TO %s', v_role); -- It locks rows.
    EXECUTE format('GRANT EXECUTE ON FUNCTION @schema@.end_sending, @schema@.open_schedule, @schema@.pass_tick TO %s', v_role);
  END IF;
  IF has_table_privilege(v_role, '@schema@.outbox_delayed'::regclass, 'INSERT') AND
    has_table_privilege(v_role, '@schema@.outbox_delayed'::regclass, 'DELETE') THEN -- The functions do no more than that.
    EXECUTE format('GRANT EXECUTE ON FUNCTION @schema@.cancel_timeout, '
      '@schema@.set_timeout(text, interval, text, text, bytea, jsonb, text, text) TO %s', v_role);
  END IF;
END $$;
