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
  -- These are public only because --grant-client or --grant-read gives them.
  c_kept CONSTANT name[] := '{
    begin_job, close_attempt, end_attempt, extend_job, find_job, fingerprint_parts, fingerprints_differ, finish_job,
    identity_of, key_in_form, key_texts, labels_differ, lock_attempt, mark_commit, mark_first_commit, review_attempt,
    schema_serves, session_since, stop_sessions, value_text}';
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
      ('wake', 'lets the messages that wait for a name run again after the commit'),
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
