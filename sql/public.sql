-- SPDX-License-Identifier: MIT
-- Tells the public functions from the internal ones, in the comment of each function and view.
--
-- A public name stays for ever, and is listed in docs/sql-reference.md.  A function that is not named here is internal.

COMMENT ON VIEW @schema@.consumer_view IS 'the consumers, with their queues, rules and pauses';
COMMENT ON VIEW @schema@.inbox_view IS 'the keys whose work is committed';
COMMENT ON VIEW @schema@.parked_view IS 'the parked messages';
COMMENT ON VIEW @schema@.parked_group_view IS 'the parked messages, grouped by their error';
COMMENT ON VIEW @schema@.parked_count_view IS 'the numbers of parked messages, by consumer and state';
COMMENT ON VIEW @schema@.work_view IS 'the number of due messages of each consumer, for an autoscaler';
COMMENT ON VIEW @schema@.group_view IS 'the groups that have messages to run';
COMMENT ON VIEW @schema@.outbox_view IS 'the messages that wait to be published';
COMMENT ON VIEW @schema@.timeout_view IS 'the timeouts that wait';
COMMENT ON VIEW @schema@.history_view IS 'the handled messages';
COMMENT ON VIEW @schema@.replay_view IS 'the replays, with their progress';
COMMENT ON VIEW @schema@.action_view IS 'what operators have done';
COMMENT ON VIEW @schema@.gap_view IS 'the times whose commits the database has lost';
COMMENT ON VIEW @schema@.lost_view IS 'the acknowledged messages that the database has lost';
COMMENT ON VIEW @schema@.size_view IS 'the sizes of the inbox and the outbox';
COMMENT ON VIEW @schema@.entry_view IS 'the queues of each consumer, by its id';
COMMENT ON VIEW @schema@.routes_view IS 'the stored routes of each consumer';
COMMENT ON VIEW @schema@.outgoing_view IS 'the dead letters of outbox_view';
COMMENT ON VIEW @schema@.timeline_view IS 'handled and parked messages in one form, with their search values';
COMMENT ON VIEW @schema@.search_view IS 'the names by which messages can be found';

DO $$
DECLARE
  -- These are public only because --grant-client or --grant-read gives them, or a release before 0.3.0 had them.
  c_kept CONSTANT name[] := '{
    accept_consumer, accept_entry, accept_old_name, accept_routes, adopt_key, all_places, begin_forgetting, begin_job,
    begin_stream, catalog_facts, caused_properties, choose_outbox, close_attempt, close_guard, complete_leases,
    count_crash, count_lock, count_parked, end_attempt, end_lease, end_outbox, end_runs, entity_lease_key, extend_job,
    fail_outbox, find_job, fingerprint_parts, fingerprints_differ, finish_job, finish_parked, forget_keys,
    forget_messages, give_back, has_many_locks, has_old_key, identity_of, is_delayed_due, is_key_taken,
    is_other_broker, is_outbox_due, join_footprint, joined_rows, key_in_form, key_lock, key_texts, labels_differ,
    lease_entities, lock_attempt, lock_entities, lock_message, lock_order_key, make_due, mark_commit, mark_first_commit,
    mark_unresolved, message_digest, message_forget, message_mark, newest_outbox, next_due, note_attempt,
    offset_in_stream, outbox_lane, overtake_outbox, park, parked_absent, parked_body, parked_edit, plain_fingerprint,
    postpone_outbox, read_outbox, read_properties, record_action, refuse_commit, refused_outbox, register,
    register_entry, release_delayed, remove_consumer, rename_consumer, renamed_to, review_attempt, revise_lease,
    revision_of, schema_serves, session_since, share_outbox, some_pages, stop_sessions, stored_fingerprint,
    stream_position, table_if_unchanged, table_is_plain, table_version, take_back, take_due, take_lease, take_leases,
    take_outbox, unserved_outbox, value_text, wake_next, why_running, will_be_woken, write_answer, write_dead_letter}';
  f      record;
BEGIN
  -- This transaction has just created or replaced all our functions.  Those of somebody else are left alone.
  FOR f IN
    SELECT p.oid::regprocedure AS signature, coalesce(d.purpose, CASE WHEN p.proname = ANY (c_kept)
      THEN 'for inboxd''s own programs; it keeps its name and parameters'
      ELSE 'internal: it may change or disappear in any release' END) AS comment
    FROM pg_proc p LEFT JOIN (VALUES
      ('claim', 'takes a key in the caller''s transaction; returns whether it is new'),
      ('set_result', 'stores the result of a claimed key'),
      ('result', 'returns the stored result'),
      ('publish', 'publishes a message after the commit'),
      ('set_timeout', 'publishes a message later, unless it is cancelled'),
      ('cancel_timeout', 'cancels a timeout; returns whether one was waiting'),
      ('pause_consumer', 'pauses a consumer in all daemons'),
      ('resume_consumer', 'ends a pause'),
      ('parked_retry', 'lets a parked message run again'),
      ('parked_discard', 'discards a parked message'),
      ('parked_restore', 'undoes a discard'),
      ('parked_pass', 'lets a message pass those that it waits behind'),
      ('parked_resolve', 'says whether an outside effect has happened'),
      ('keep_keys', 'sets the retention of a consumer without a queue'),
      ('timeline', 'finds messages by their values'),
      ('key_of', 'returns the stored form of a key that is a single value'),
      ('key_text', 'returns a stored key as the views show it'),
      ('key_from_text', 'returns the stored form of a key that is written as the views show it'),
      ('error_pattern', 'returns an error text without the values that differ between messages'),
      ('transitions', 'lists the allowed changes of a parked message''s state')
    ) d (name, purpose) ON d.name = p.proname
    WHERE p.pronamespace = '@schema@'::regnamespace AND p.xmin = pg_current_xact_id()::xid
  LOOP
    CONTINUE WHEN obj_description(f.signature, 'pg_proc') = f.comment;
    EXECUTE format('COMMENT ON FUNCTION %s IS %L', f.signature, f.comment);
  END LOOP;
END $$;
