-- SPDX-License-Identifier: MIT
-- Gives test_backlog.c a statement for each function and view of the schema, tables with a backlog, and a measure.
-- The schema is on the search path.
--
-- A statement that grows has mostly got one of these plans:
--   a scan of a table whose rows are all alike    @BY_INDEX@ on the function; see src/db/plans.h
--   a partial index that seems to be empty        `state @UNINDEXED@ = 'waiting'`, if another index is meant
--   the same, for an array that is empty          `id = ANY ((SELECT v_ids)::bigint[])`, which hides that from the planner
--   another index, and a sort                     @IN_INDEX_ORDER@, and an order that only one index has
--   a bitmap of all matches, for a LIMIT          @NO_BITMAP@
--   a join that reads one of its tables whole     @LOOKUP@ or @FENCE@

-- `name` is the function or view that the statement runs.  `grows` says why its work may grow in proportion to the backlog,
-- and is NULL if it must not grow at all.  The work may grow up to `bound` rows.
CREATE TEMP TABLE cases (name text, statement text, grows text, bound integer);
INSERT INTO cases (name, statement) VALUES
  ('accept_entry', $$SELECT accept_entry('c', 'c', NULL, NULL, '/', 'q', 'id', 'body', 60)$$),
  ('accept_old_name', $$SELECT accept_old_name('old', '/', 'q')$$),
  ('accept_routes', $$SELECT accept_routes('c', '')$$),
  ('action_view', $$SELECT * FROM action_view ORDER BY id DESC LIMIT 20$$),
  ('add_history_counts', $$SELECT add_history_counts('{[-30, -20), [-10, -1)}')$$),
  ('chain_cause', $$SELECT chain_cause(pg_temp.seven())$$),
  ('chain_effects', $$SELECT chain_effects(pg_temp.seven(), 20)$$),
  ('count_history', $$SELECT count_history(20)$$),
  ('history_chart', $$SELECT history_chart(3600)$$),
  ('history_writers', $$SELECT history_writers()$$),
  ('message_chain', $$SELECT message_chain('parked', 1000001), message_chain('history', -1)$$),
  ('are_rules_in_use', $$SELECT are_rules_in_use(1, 1000)$$),
  ('begin_command', $$SELECT begin_command('retry', 1), begin_command('retry', 1)$$),
  ('begin_forgetting', $$SELECT begin_forgetting('{1}')$$),
  ('begin_stream', $$SELECT begin_stream(1, 'q', NULL)$$),
  ('cancel_timeout', $$SELECT cancel_timeout('2'), cancel_timeout('none')$$),
  ('catalog_facts', $$SELECT catalog_facts('')$$),
  ('claim_id', $$SELECT claim_id(1, gen_random_uuid(), '{}', '')$$),
  ('begin_keyless_run', $$SELECT begin_keyless_run(1, 0, 1000, 'h', 1, 1, (random() * 1e15)::bigint)$$),
  ('doubt_first_try', $$SELECT doubt_first_try(1, key_of('a, 1'))$$),
  ('end_keyless_runs', $$SELECT end_keyless_runs(1, '{1, 2}', '{1, 1}', '{0, 1}', true)$$),
  ('is_abandoned_run', $$SELECT is_abandoned_run(NULL)$$),
  ('mark_acknowledged', $$SELECT mark_acknowledged(1, 'k', 1)$$),
  ('publish_after_rollback',
    $$SELECT publish_after_rollback('{}', 0, '{"exchange": "", "routing_key": "q", "properties": {}}', '')$$),
  ('restore_lastval', $$SELECT restore_lastval(1)$$),
  ('with_spare_ids', $$SELECT with_spare_ids('{}')$$),
  ('review_keyless_runs', $$SELECT review_keyless_runs(1, 0, 1000, '{h}', '{2}', '{1}', '{1}', 1)$$),
  ('code_of_write', $$SELECT code_of_write('effect'::regclass, 'insert', ' VALUES (1)')$$),
  ('code_run_by', $$SELECT code_run_by('INSERT INTO effect VALUES (1)', current_schemas(true))$$),
  ('defaulted_columns', $$SELECT defaulted_columns('effect'::regclass, 'insert', ' VALUES (1)')$$),
  ('find_transaction_use', $$SELECT find_transaction_use('INSERT INTO effect VALUES (1)', current_schemas(true))$$),
  ('caused_properties', $$SELECT caused_properties('{"seed": "s"}', '', '{}')$$),
  ('change_key', $$SELECT change_key(1000004, 'new', ''), change_key(1000001, 'same', 'new')$$),
  ('choose_outbox', $$SELECT choose_outbox('b', 1, 1000, '{1, 2}', 100, false)$$),
  ('choose_outbox', $$SELECT choose_outbox('b', 1, 1000, '{1, 2}', 100, true)$$),
  ('choose_outbox', $$SELECT choose_outbox('rare', 1, 1000, '{}', 100, true)$$),
  ('claim', $$SELECT claim('c', 'new'), claim('c', 'done')$$),
  ('compare_rules', $$SELECT compare_rules(1, 2)$$),
  ('consumer_view', $$SELECT * FROM consumer_view$$),
  ('contents_up_to', $$SELECT contents_up_to(1), contents_up_to(1000001)$$),
  ('copies_of', $$SELECT copies_of(1)$$),
  ('count_crash', $$SELECT count_crash(1000002, 2, 'crashed', '', 1, 1, 0)$$),
  ('count_parked', $$SELECT count_parked(1, 50)$$),
  ('count_lock', $$SELECT count_lock(NULL)$$),
  ('delete_key', $$SELECT delete_key(1, key_of('done')), delete_key(1, 'none')$$),
  ('delete_keys', $$SELECT delete_keys('{1}', '{"(0,1)"}'), delete_keys('{1}', '{}')$$),
  ('insert_key', $$SELECT insert_key(1, key_of('done'), ''), insert_key(1, 'new', '')$$),
  ('discard_message', $$SELECT discard_message(1000001)$$),
  ('end_lease', $$SELECT end_lease(1, 'called', 1, 'done', NULL, NULL)$$),
  ('lease_queue', $$SELECT lease_queue('q', 1, 8000), lease_queue('q', 1, 0)$$),
  ('end_outbox', $$SELECT end_outbox('{1, 2, 1000001}')$$),
  ('end_runs', $$SELECT end_runs(1, '{running, new}', '{"", ""}')$$),
  ('enums_of', $$SELECT enums_of(ARRAY['effect'::regclass], '{}', '{}')$$),
  ('entry_view', $$SELECT * FROM entry_view$$),
  ('fail_outbox', $$SELECT fail_outbox('{1, 1000001, 1000002}', '{a, b, "541 c"}')$$),
  ('fingerprint_rules', $$SELECT fingerprint_rules(1)$$),
  ('holder_of_keys', $$SELECT holder_of_keys('new', NULL, NULL, '/', 'q')$$),
  ('labels_differ', $$SELECT labels_differ('a', 'b')$$),
  ('has_old_key', $$SELECT has_old_key(1, 'failed', '-infinity')$$),
  ('forget_keys', $$SELECT forget_keys('{1}', 0, 8, 50)$$),
  ('give_back', $$SELECT give_back(1000002, 2, 0, false)$$),
  ('has_many_locks', $$SELECT has_many_locks()$$),
  ('identity_of', $$SELECT identity_of('c')$$),
  ('inbox_view', $$SELECT * FROM inbox_view LIMIT 20$$),
  ('is_by_inbox', $$SELECT is_by_inbox(1)$$),
  ('is_delayed_due', $$SELECT is_delayed_due('b'), is_delayed_due('rare'), is_delayed_due('none')$$),
  ('is_mismatch', $$SELECT is_mismatch(1, key_of('done'), '', '{}', 1)$$),
  ('is_outbox_due', $$SELECT is_outbox_due('b'), is_outbox_due('rare'), is_outbox_due('none')$$),
  ('join_footprint', $$SELECT join_footprint('effect'::regclass)$$),
  ('joined_rows', $$SELECT joined_rows('effect'::regclass, 'effect', '$1', '{25}')$$),
  ('keep_keys', $$SELECT keep_keys('job', '1 day')$$),
  ('keeps_its_turn', $$SELECT keeps_its_turn(1), keeps_its_turn(1000002)$$),
  ('lock_winner_for_retry', $$SELECT lock_winner_for_retry(1, false), lock_winner_for_retry(1000002, true)$$),
  ('release_group', $$SELECT release_group(1), release_group(1000002)$$),
  ('key_lock', $$SELECT key_lock(1, 'k')$$),
  ('lock_followers', $$SELECT lock_followers(ARRAY[ctid], 20) FROM parked WHERE id IN (1, 1000002)$$),
  ('lock_for', $$SELECT lock_for('retry', 1)$$),
  ('lock_message', $$SELECT lock_message('c', 'done')$$),
  ('lock_order_key', $$SET LOCAL inboxd.locks = 1000; SELECT lock_order_key('b', 'k'), lock_order_key('b', 'new')$$),
  ('mark_unresolved', $$UPDATE parked SET state = 'failed', next_at = NULL WHERE id = 1000002$$),
  ('message_forget', $$SELECT message_forget('c', 'done')$$),
  ('message_mark', $$SELECT message_mark('c', 'new')$$),
  ('need_to_readmit', $$SELECT need_to_readmit(2, 1, 1000)$$),
  ('newer_content', $$SELECT newer_content(1), newer_content(1000001)$$),
  ('newest_of_key', $$SELECT newest_of_key(1, 'same'), newest_of_key(1, 'new')$$),
  ('note_attempt', $$SELECT note_attempt(1000002, 'parked', 'h', 'o', 's', 'e')$$),
  ('other_entries', $$SELECT other_entries()$$),
  ('outbox_view', $$SELECT * FROM outbox_view WHERE id = 1000001$$),
  ('outgoing_view', $$SELECT * FROM outgoing_view WHERE parked = 1000001$$),
  ('newest_outbox', $$SELECT newest_outbox('b', '{1}'), newest_outbox('rare', '{}')$$),
  ('overtake_outbox', $$SELECT overtake_outbox('b', '{1}', 50), overtake_outbox('rare', '{}', 50)$$),
  ('parked_absent', $$SELECT parked_absent(0)$$),
  ('parked_body', $$SELECT parked_body(1000001)$$),
  ('parked_discard', $$SELECT parked_discard(1), parked_discard(1000001)$$),
  ('parked_edit', $$SELECT parked_edit(1000001, 'body')$$),
  ('parked_lanes', $$SELECT parked_lanes(1), parked_lanes(2)$$),
  ('parked_pass', $$SELECT parked_pass(1000001)$$),
  ('parked_resolve', $$SELECT parked_resolve(1000004, true)$$),
  ('parked_resolve', $$SELECT parked_resolve(1000004, true, 'paid')$$),
  ('takes_other_result', $$SELECT takes_other_result(1000001)$$),
  ('stays_mismatch', $$SELECT stays_mismatch(1000001)$$),
  ('actions_on', $$SELECT actions_on('{-1, -2}')$$),
  ('call_of', $$SELECT call_of(1, 'called', 0, 1000004, 'step')$$),
  ('parked_story', $$SELECT parked_story(1000004, NULL), parked_story(1000001, NULL)$$),
  ('handled_result', $$SELECT handled_result(-1, 80)$$),
  ('handled_story', $$SELECT handled_story(-1)$$),
  ('handled_as', $$SELECT handled_as(1000001)$$),
  ('key_story', $$SELECT key_story(1, 'called')$$),
  ('call_seed', $$SELECT call_seed(i, 1000004) FROM in_progress i WHERE consumer = 1 AND key = 'called'$$),
  ('key_of_step', $$SELECT key_of_step('seed', 'step')$$),
  ('add_steps', $$SELECT add_steps('{}', 'seed', key_of_step('seed', 'a') || ' 61')$$),
  ('begin_calls', $$SELECT begin_calls(1, '{called}', '{0}', 1, '{url}', '{0}')$$),
  ('cancel_call', $$SELECT cancel_call(1, 'called', 1)$$),
  ('note_steps', $$SELECT note_steps(1, 'called', '')$$),
  ('readable', $$SELECT readable('\xff', 80)$$),
  ('describe_call', $$SELECT describe_call(NULL, false)$$),
  ('parked_past', $$SELECT parked_past(1, '[{}]', NULL)$$),
  ('handled_past', $$SELECT handled_past(1, '{"key": "61", "revision": 0}', false)$$),
  ('parked_restore', $$SELECT parked_restore(1000003)$$),
  ('parked_retry', $$SELECT parked_retry(1000001)$$),
  ('winner_with_effect', $$SELECT winner_with_effect(1)$$),
  ('parked_under', $$SELECT parked_under(1, 1, 20), parked_under(1, 2, 20)$$),
  ('parked_view', $$SELECT * FROM parked_view WHERE id IN (2, 1000002)$$),
  ('pause_consumer', $$SELECT pause_consumer('c')$$),
  ('phase_of', $$SELECT phase_of(1)$$),
  ('publish', $$SELECT publish('x', 'k', 'text', broker => 'b', order_key => 'k'), publish('x', 'k', 'bytes'::bytea)$$),
  ('read_outbox_messages', $$SELECT read_outbox_messages('{1, 2, 1000001}', 1000, 'on')$$),
  ('readmit', $$SELECT readmit(1000002, 2, 2, false, 'new', '', 'r', 'other', '2099-01-01')$$),
  ('record_action', $$SELECT record_action('pause', 1)$$),
  ('refuse_commit', $$DO 'BEGIN PERFORM refuse_commit(); EXCEPTION WHEN invalid_transaction_termination THEN END'$$),
  ('refused_outbox', $$SELECT refused_outbox('b'), refused_outbox('rare')$$),
  ('register_entry', $$SELECT register_entry('d', 'd', NULL, NULL, '/', 'q', 'id', 'body', 60, 'letters', NULL, 'b')$$),
  ('register_rules', $$SELECT register_rules(1, 'c', 'host', '{}')$$),
  ('release_delayed', $$SELECT release_delayed('b', 50), release_delayed('rare', 50)$$),
  ('remark', $$SELECT remark('text')$$),
  ('renamed_to', $$SELECT renamed_to('old', '/', 'q')$$),
  ('rename_consumer', $$SELECT rename_consumer('d', 'new')$$),
  ('result', $$SELECT result('c', 'done')$$),
  ('resume_consumer', $$SELECT resume_consumer('c')$$),
  ('retry_message', $$SELECT retry_message(1, false)$$),
  ('revise_lease', $$SELECT revise_lease(1, 'called', 1000004, 'none'), revise_lease(1, 'called', 1000004, 'unknown')$$),
  ('revision_of', $$SELECT revision_of(1, 'new', 0), revision_of(1, 'failed', 1000001)$$),
  ('routes_view', $$SELECT * FROM routes_view$$),
  ('set_timeout', $$SELECT set_timeout('2', '1 hour', 'x', 'k', ''), set_timeout('new', '1 hour', 'x', 'k', '')$$),
  ('timeout_view', $$SELECT * FROM timeout_view WHERE name = '2'$$),
  ('schema_serves', $$SELECT schema_serves(1)$$),
  ('set_result', $$SELECT claim('c', 'new'), set_result('c', 'new', 'r')$$),
  ('share_outbox', $$SELECT share_outbox('b', 50)$$),
  ('some_pages', $$SELECT some_pages('started')$$),
  ('stored_fingerprint', $$SELECT stored_fingerprint(1, 'new', '', '', '', '', '', NULL),
    stored_fingerprint(1, 'same', '', '', '', '', '', NULL), stored_fingerprint(1, 'failed', '', '', '', '', 'x', NULL)$$),
  ('split_name', $$SELECT split_name('effect', current_schemas(true))$$),
  ('stream_position', $$SELECT stream_position(1, 'q')$$),
  ('survey_parked', $$SELECT survey_parked(1, 1, 1000), survey_parked(1, 2, 1000)$$),
  ('survey_parked', $$SET LOCAL inboxd.other_entries = 'c'; SELECT survey_parked(1, 2, 1000)$$),
  ('table_is_plain', $$SELECT table_is_plain('effect'::regclass, '{}')$$),
  ('table_uses_sequences', $$SELECT table_uses_sequences('effect'::regclass)$$),
  ('insert_uses_transaction', $$SELECT insert_uses_transaction('effect'::regclass, NULL, 1)$$),
  ('named_objects', $$SELECT named_objects('{effect}', current_schemas(true))$$),
  ('planned_objects', $$SELECT planned_objects('{effect}', current_schemas(true))$$),
  ('function_code', $$SELECT function_code('now'::regproc)$$),
  ('code_words', $$SELECT code_words('now()', '')$$),
  ('is_user_code', $$SELECT is_user_code('now'::regproc)$$),
  ('false_immutables', $$SELECT false_immutables('{}')$$),
  ('are_objects_changed', $$SELECT are_objects_changed('{effect}', current_schemas(true), '', '{}')$$),
  ('catalog_lookup', $$SELECT catalog_lookup('pg_type', 'oid', '{25}')$$),
  ('guard_parts', $$SELECT guard_parts('TABLE effect', '["effect"]', current_schemas(true))$$),
  ('refuse_statements', $$DO 'BEGIN PERFORM refuse_statements(); EXCEPTION WHEN SQLSTATE ''55000'' THEN END'$$),
  ('table_version', $$SELECT table_version('effect'::regclass)$$),
  ('take_back', $$SELECT take_back('c', 2, '{running}')$$),
  ('lease_entities', $$SELECT lease_entities(1, '{new,running}', '{e,new}', '{1,2}', 1)$$),
  ('complete_leases', $$SELECT complete_leases(1, '{new,same}', '{e,new}')$$),
  ('take_messages', $$SELECT take_messages(1, 5, 5, 1000, 1000, false, true, 1, '{urgent, retry, awaited, delayed}',
    20, 1000, b, i, c) FROM (VALUES (1, NULL, NULL), (NULL, NULL, NULL), (2, interval '1 ms', 2), (NULL, NULL, 30)) t (b, i, c)$$),
  ('take_row', $$SELECT take_row(ctid, 5, 5, 1000, 1000, false, true, 1) FROM parked WHERE id = 1000002$$),
  ('lock_due', $$SELECT lock_due(1, 1, '{retry, delayed}', 20)$$),
  ('count_together', $$SELECT count_together(lock_due(1, 1, '{retry}', 20), 5, 1000, 1000, true)$$),
  ('take_batch', $$SELECT take_batch(r, 1, 1000) FROM lock_due(1, 1, '{retry}', 20) r WHERE r <> '{}'$$),
  ('tokens_in_batches', $$SELECT tokens_in_batches(1)$$),
  ('end_batch', $$INSERT INTO due_batch VALUES (1, 1, 1, now(), now(), '{1, 1000002}', '{0, 2}', '{g}');
    SELECT end_batch(1, 1, NULL)$$),
  ('end_batch', $$INSERT INTO due_batch VALUES (1, 1, 1, now(), now(), '{1, 1000002}', '{0, 2}', '{g}', '1 s');
    SELECT end_batch(1, 1, '{}')$$),
  ('claim_parked', $$SELECT claim_parked('{1, 1000002}', '{0, 2}')$$),
  ('finish_batch', $$SELECT finish_batch('{2, 1000002}', NULL)$$),
  ('finish_claimed', $$SELECT finish_claimed('{2, 1000002}')$$),
  ('claim_entities', $$SELECT claim_entities(1, '{e}', '{1}', 'rule', '{1, 2}', '{2}')$$),
  ('among', $$SELECT select_matches('{"among": {"history": "{-1, -2}", "parked": "{1, 2}"}}', 200)$$),
  ('batches_of', $$SELECT tokens_in_batches(1)$$),
  ('due_lanes', $$SET LOCAL inboxd.floor = 1; SELECT due_lanes(1, 1), due_lanes(2, 0)$$),
  ('erase_steps', $$SELECT erase_steps('{"key": "7"}')$$),
  ('floor_at', $$SELECT floor_at(now()), floor_at('-infinity')$$),
  ('old_snapshot', $$SELECT WHERE false -- It reads only statistics, and may wait.$$),
  ('outbox_floor', $$SELECT outbox_floor('b'), outbox_floor('rare')$$),
  ('parked_floor', $$SELECT parked_floor(1, 1)$$),
  ('publish_all', $$SELECT publish_all('[["{}", "x", "k", "{}", ""]]', 'b')$$),
  ('deallocate_statements', $$SELECT deallocate_statements()$$),
  ('bind_session', $$SELECT WHERE false -- It reads no table, and would change this session.$$),
  ('describe_session', $$SELECT describe_session('', 'none', '') WHERE false -- It refuses the tables of this test.$$),
  ('note_session', $$SELECT WHERE false -- It reads no table, and would reset the settings of this test.$$),
  ('release_lock', $$SELECT release_lock('(1)')$$),
  ('remove_new_objects', $$SELECT WHERE false -- It reads no table, and would drop those of this test.$$),
  ('restore_session', $$SELECT WHERE false -- The same.$$),
  ('session_objects', $$SELECT count(*) FROM session_objects()$$),
  ('clean_session', $$SELECT WHERE false -- It reads no table, and would drop those of this test.$$),
  ('scan_floor', $$SET LOCAL inboxd.floor = 1; SELECT choose_outbox('b', 1, 1000, '{}', 100, false)$$),
  ('snapshot_holders', $$SELECT snapshot_holders()$$),
  ('survey_from', $$SELECT survey_from('1', 1, 1, 1000), survey_from('1', 2, 0, 1000)$$),
  ('visited', $$SELECT visited('parked_due')$$),
  ('visited_in_outbox', $$SELECT visited_in_outbox()$$),
  ('begin_turns', $$SELECT begin_turns(1, 1, 20)$$),
  ('lock_due_of_groups', $$SELECT lock_due_of_groups(1, begin_turns(1, 1, 5), '{retry}', 20, '1 s', 2, true, 1000)$$),
  ('end_turns', $$SELECT end_turns(1, begin_turns(1, 1, 5), '{g, g}', 1, false, '1 s')$$),
  ('next_turn', $$SELECT next_turn(1, 1), next_turn(1, 2)$$),
  ('group_lock', $$SELECT group_lock(1, 'g')$$),
  ('rate_begins', $$SELECT rate_begins(now(), now())$$),
  ('hold_group', $$SELECT hold_group(1, 'g', 0, 1000)$$),
  ('wake_group', $$UPDATE parked SET group_name = 'g' WHERE id = 1000002$$),
  ('park_untried', $$SELECT park_untried(1, 1, 'q', true, false, k, k, k, k, k, k, k, k, k, '{e, e}', k, k, k, n, n, n, n, n)
    FROM (VALUES ('{new, same}'::bytea[], '{1, 1}'::bigint[])) t (k, n)$$),
  ('term', $$SELECT term('a', 'b')$$),
  ('split_terms', $$SELECT split_terms('a')$$),
  ('history_expiry', $$SELECT history_expiry(60, now())$$),
  ('partition_name', $$SELECT partition_name(now())$$),
  ('history_table', $$SELECT history_table(now())$$),
  ('create_partitions', $$SELECT create_partitions()$$),
  ('forget_history', $$SELECT forget_history()$$),
  ('record_handled', $$SELECT record_handled(1, 1, 'h', k, k, k, k, k, k, k, k, k, n, n, n, n, n, n, n)
    FROM (VALUES ('{a, b}'::bytea[], '{1, 1}'::bigint[])) t (k, n)$$),
  ('record_handled', $$SELECT record_handled(1, 1, 'h', k, k, k, k, k, k, k, k, k, n, n, n, n, n, n, n, n, '{"{}"}')
    FROM (VALUES ('{a, b}'::bytea[], '{1, 1}'::bigint[])) t (k, n)$$),
  ('record_sent', $$SELECT record_sent('{"history": 60}', '', '', '{}')$$),
  ('record_superseded', $$SELECT record_superseded('{1}', '{"": {"keep": 60, "omits": false}}')$$),
  ('current_cause', $$SELECT current_cause()$$),
  ('term_value', $$SELECT term_value('{a=b}', 'a')$$),
  ('term_values', $$SELECT term_values('{a=b}')$$),
  ('terms_of', $$SELECT terms_of('{"values": {"order": "7"}}')$$),
  ('names_of', $$SELECT names_of('c')$$),
  ('search_view', $$SELECT * FROM search_view$$),
  ('history_view', $$SELECT * FROM history_view WHERE id = -7$$),
  ('timeline_view', $$SELECT * FROM timeline_view WHERE kind = 'parked' AND id = 1$$),
  ('timeline_row', $$SELECT timeline_row('history', -7)$$),
  ('read_selection', $$SELECT read_selection('{"values": {"order": "7"}}')$$),
  ('select_history', $$SELECT select_history('{"values": {"order": "7"}}', 10)$$),
  ('select_parked', $$SELECT select_parked('{"values": {"order": "7"}}', 10), select_parked('{"key": "a"}', 10)$$),
  ('has_value', $$SELECT has_value('json:/a', 'b', '', '{}', '')$$),
  ('select_outbox', $$SELECT select_outbox('{"values": {"order": "7"}}', 50, '{}')$$),
  ('follow_ups', $$SELECT follow_ups(pg_temp.seven(), 10)$$),
  ('select_matches', $$SELECT select_matches('{"values": {"order": "7"}}', 10)$$),
  ('select_replayable', $$SELECT select_replayable('{"values": {"order": "7"}}')$$),
  ('unmatched_sources', $$SELECT unmatched_sources('none')$$),
  ('select_messages', $$SELECT select_messages('{"values": {"order": "7"}}', 10, 10)$$),
  ('timeline', $$SELECT timeline('{"key": "7"}')$$),
  ('corrected_by', $$SELECT corrected_by(1000001)$$),
  ('erase_parked', $$SELECT erase_parked(1000001, false)$$),
  ('erase', $$SELECT erase('{"id": -7, "in_history": true}', false)$$),
  ('erase_copied_results', $$SELECT erase_copied_results('old:1:0137:1.5 ', 'new', false, NULL)$$),
  ('replay_key', $$SELECT replay_key(1, 1)$$),
  ('replay_queue', $$SELECT replay_queue(1)$$),
  ('replay_limit', $$SELECT replay_limit(1, 20)$$),
  ('replay_view', $$SELECT * FROM replay_view$$),
  ('plan_replay', $$SELECT plan_replay('{"values": {"order": "7"}}', true)$$),
  ('refuse_second_replay', $$SELECT refuse_second_replay(1, 1)$$),
  ('start_replay', $$SELECT start_replay('d', '{"values": {"order": "7"}}', 0, 'new', 0, false, '{}', NULL, true)$$),
  ('feed_replay', $$SELECT feed_replay(1)$$),
  ('stop_replay', $$SELECT stop_replay(1)$$),
  ('resume_replay', $$SELECT resume_replay(1, '{a}', '1 s')$$),
  ('rehearsal_body', $$SELECT rehearsal_body('x')$$),
  ('rehearsal_counts', $$SELECT rehearsal_counts()$$),
  ('rehearsal_facts', $$SELECT rehearsal_facts('{}', '{}', '{}', false, '[]', '', 1, '{}')$$),
  ('rehearsal_message', $$SELECT rehearsal_message('{"body": "x"}')$$),
  ('rehearsal_rows', $$SELECT rehearsal_rows('consumer', 'xmin', '{}', 1, 1, '{1}', 1)$$),
  ('rehearsal_searches', $$SELECT rehearsal_searches('consumer', '{1}', 1)$$),
  ('rehearsal_transactions', $$SELECT rehearsal_transactions()$$),
  ('allow_repetition', $$SELECT allow_repetition(1, 'real')$$),
  ('begin_job', $$SELECT begin_job('c', 'new', NULL, 1, 1000, 0)$$),
  ('cause_of_attempt', $$SELECT cause_of_attempt('{"seed": "s", "token": -1}')$$),
  ('close_attempt', $$SELECT close_attempt(1, 'real', -1, 'failed')$$),
  ('end_attempt', $$SELECT end_attempt(1, 'real', -1, 'interrupted')$$),
  ('extend_job', $$SELECT extend_job(-1, 1000)$$),
  ('find_job', $$SELECT find_job('c', 'new')$$),
  ('finish_job', $$SELECT finish_job(1, 'real', NULL, true), finish_job(1, 'real', -1, true)$$),
  ('open_schedule', $$SELECT open_schedule('s', '{}', 'a'), open_schedule('s', '{}', 'b')$$),
  ('pass_tick', $$SELECT pass_tick('t', '{b,e,k}', done_s, 1, '', '{}') FROM open_schedule('t', '{b,e,k}', 'a')$$),
  ('lock_attempt', $$SELECT lock_attempt(1, 'real'), lock_attempt(1, 'new')$$),
  ('mark_commit', $$SELECT mark_commit('1:-1:7265616c', true, false, NULL)$$),
  ('mark_first_commit', $$SELECT mark_first_commit('1:-1:7265616c')$$),
  ('publish_for_program', $$SELECT publish_for_program('{}', 0, '{"exchange": "", "routing_key": "k", "properties": {}}', '')$$),
  ('review_attempt', $$SELECT review_attempt(1, 'real', '', false)$$),
  ('review_attempts', $$SELECT review_attempts(1, '{new,real}', '{"",""}', '{e,e}', false, true)$$),
  ('stop_sessions', $$SELECT stop_sessions(l.attempt, l.backends, l.marked_at) FROM lock_attempt(1, 'real') l$$),
  ('unserved_outbox', $$SELECT unserved_outbox()$$),
  ('wait_behind', $$SELECT wait_behind(p) FROM parked p WHERE id = 1000002$$),
  ('advance_wakeups', $$SELECT advance_wakeups(20)$$),
  ('answer_failure', $$SELECT answer_failure(1000001, '{"broker": "b"}', 'r', NULL)$$),
  ('callers_of_wake', $$SELECT callers_of_wake()$$),
  ('defer_on_failure', $$SELECT defer_on_failure('{1000001}', now()), defer_on_failure('{}', NULL)$$),
  ('end_wait', $$DELETE FROM parked WHERE id = 1000006$$),
  ('joins_sleeper', $$SELECT joins_sleeper(p, '', now()) FROM parked p WHERE p.id = 1000006$$),
  ('next_wakeup', $$SELECT next_wakeup(1), next_wakeup(2)$$),
  ('note_wait', $$SELECT note_wait(1000006, 'parked', 'new', 1, 1), note_wait(1000006, 'parked', NULL, 1, 1)$$),
  ('pass_wakeups', $$SELECT wake('rare'); SELECT pass_wakeups()$$),
  ('renew_deadline', $$SELECT renew_deadline(1000001, now())$$),
  ('rouse', $$SELECT rouse(1000006, 1, 'rare')$$),
  ('rouse_entities', $$SELECT rouse_entities(1, '{e, rare, none}')$$),
  ('rouse_taken', $$SELECT rouse_taken(1, '{e, rare, none}', '{1}')$$),
  ('rouse_parked', $$SELECT rouse_parked('{1000006}')$$),
  ('spared_by_deadline', $$SELECT spared_by_deadline(1, '{called, new}', '{0, 1}', true)$$),
  ('stands_failed', $$SELECT stands_failed(p) FROM parked p WHERE p.id IN (1, 1000001)$$),
  ('store_error', $$SELECT insert_key(1, 'new', ''); SELECT store_error(1, '{new}', 'expired')$$),
  ('take_overdue_failure', $$SELECT take_overdue_failure(1, 1), take_overdue_failure(2, 1)$$),
  ('wake', $$SELECT wake('none'), wake('rare'), wake('usual')$$),
  ('wake_next', $$DELETE FROM parked WHERE id IN (1, 1000002)$$),
  ('why_running', $$SELECT why_running(1)$$),
  ('will_be_woken', $$SELECT will_be_woken(1, 'e', 2000000), will_be_woken(1, 'new', 2000000)$$),
  ('write_answer', $$SELECT write_answer(1, key_of('done'), '', '{"broker": "b"}', 'r', NULL, NULL, NULL)$$),
  ('write_dead_letter', $$UPDATE parked SET state = 'unresolved' WHERE id = 1000001$$);
INSERT INTO cases (name, statement) VALUES
  ('check_notes', $$SELECT check_notes(7, '{1, 2, 4}', '{1, 1, 1}', '{c, c, c}', ARRAY[key_of('done'), 'a', 'b'], '{0, 1, 2}',
    pg_temp.moments(3), pg_temp.moments(3))$$),
  ('awaits_reports', $$SELECT awaits_reports()$$),
  ('begin_recovery', $$SELECT begin_recovery(0)$$),
  ('begin_roll_call', $$SELECT begin_roll_call()$$),
  ('call_roll', $$SELECT call_roll(7)$$),
  ('resolve_late_gap', $$SELECT resolve_late_gap(1)$$),
  ('end_roll_call', $$SELECT end_roll_call()$$),
  ('enter_database', $$SELECT enter_database(now(), now(), 'a:1', '{a:1}')$$),
  ('find_lacking', $$SELECT find_lacking('c', '{new}', '{""}', '{""}', '{""}', '{0}', '{0}', '{0}', '{""}', '{""}', '{""}')$$),
  ('find_lost_causes', $$SELECT find_lost_causes('c', '{new}', '{0}', '{c}', '{cause}')$$),
  ('given_up_gaps', $$SELECT given_up_gaps('c')$$),
  ('held_by_gap', $$SELECT held_by_gap('c', true, false), held_by_gap('d', true, true)$$),
  ('note_journal', $$SELECT note_journal(1, 60)$$),
  ('note_power_failure', $$SELECT note_power_failure(7)$$),
  ('accept_consumer', $$SELECT accept_consumer(0)$$),
  ('park', $$SELECT park(0)$$),
  ('register', $$SELECT register(0)$$),
  ('note_standby', $$SELECT note_standby(7, 'on')$$),
  ('add_step', $$SELECT add_step(pg_temp.step(), g, true) FROM gap g$$),
  ('verdict_of_follow_up', $$SELECT verdict_of_follow_up(1, 'new', now(), false)$$),
  ('begin_step', $$SELECT begin_step(pg_temp.step())$$),
  ('awaited_by_step', $$SELECT awaited_by_step(pg_temp.step())$$),
  ('advance_recovery', $$INSERT INTO recovery_step SELECT s.* FROM pg_temp.step() s; SELECT advance_recovery()$$),
  ('doubt_repeated', $$SELECT doubt_repeated(1, '{new, waits}', 'call', '{1, 0}', '{"", c}', '{"", 7}')$$),
  ('enter_broker', $$SELECT enter_broker('c', 'c', '', 'a:1', '/'), enter_broker(NULL, 'b', '', 'a:1', '/')$$),
  ('expect_report', $$SELECT expect_report(8, now())$$),
  ('first_run_at', $$SELECT first_run_at('{"headers": {"inboxd-consumer": "c", "inboxd-key": "7"}}')$$),
  ('give_up_brokers', $$SELECT give_up_brokers()$$),
  ('may_lack_keys', $$SELECT may_lack_keys()$$),
  ('hold_parked', $$SELECT hold_parked('{1, 1000002}')$$),
  ('keep_held', $$SELECT hold_parked('{1000002}'), postpone_parked('{1000002}', now())$$),
  ('release_parked', $$SELECT release_parked('{1, 1000002}')$$),
  ('last_action', $$SELECT last_action()$$),
  ('may_lack_calls', $$SELECT may_lack_calls()$$),
  ('note_old_rows', $$SELECT note_old_rows()$$),
  ('note_run', $$SELECT note_run(1, 'new', now())$$),
  ('note_timeout', $$SELECT note_timeout('2', true, now())$$),
  ('take_timeout', $$SELECT take_timeout('2', now(), NULL)$$),
  ('was_done_in_gap', $$SELECT was_done_in_gap(1, 'new', true, true)$$),
  ('was_recovered', $$SELECT was_recovered()$$),
  ('watch_gaps', $$SELECT watch_gaps(7)$$),
  ('recovery_range', $$SELECT recovery_range('c')$$),
  ('sign_off', $$SELECT sign_off(7)$$),
  ('timeout_seed', $$SELECT note_journal(1, 60),
    timeout_seed('{"seed": "s", "headers": {"inboxd-consumer": "c", "inboxd-key": "7"}}')$$),
  ('unrecovered_consumers', $$SELECT unrecovered_consumers()$$),
  ('was_standby', $$SELECT was_standby()$$),
  ('whole_until', $$SELECT whole_until()$$),
  ('check_programs', $$SELECT check_programs(7, '{6, 7}', '{1, 1}', '{c, c}', '{failed, new}', '{0, 0}', pg_temp.moments(2),
    pg_temp.moments(2))$$),
  ('current_gap', $$SELECT current_gap()$$),
  ('delete_timeout', $$SELECT delete_timeout('2'), delete_timeout('none')$$),
  ('describe_database', $$SELECT describe_database()$$),
  ('doubt_key', $$SELECT doubt_key(1, 'failed', 'call', now(), now(), true), doubt_key(1, 'new', 'program', now(), now(), true)$$),
  ('doubt_parked', $$SELECT doubt_parked(1000001)$$),
  ('end_entry', $$SELECT end_entry(7, 'host', 5)$$),
  ('find_lineage', $$SELECT find_lineage(7)$$),
  ('forget_witnesses', $$SELECT forget_witnesses()$$),
  ('former_name', $$SELECT former_name('/', 'q', NULL)$$),
  ('gap_view', $$SELECT id, since FROM gap_view$$),
  ('have_all_reported', $$SELECT have_all_reported()$$),
  ('incarnation', $$SELECT incarnation()$$),
  ('is_history_published', $$SELECT is_history_published()$$),
  ('is_originals_vhost', $$SELECT is_originals_vhost('', 'a b', '/')$$),
  ('is_read_only', $$SELECT is_read_only(1)$$),
  ('kinship', $$SELECT kinship()$$),
  ('leave_trace', $$SELECT leave_trace()$$),
  ('lineage_id', $$SELECT lineage_id()$$),
  ('living_original', $$SELECT living_original()$$),
  ('lock_lineage', $$SELECT lock_lineage()$$),
  ('may_drop_partition', $$SELECT may_drop_partition()$$),
  ('mend_times', $$SELECT mend_times()$$),
  ('misdated_within', $$SELECT misdated_within('1 day')$$),
  ('note_misdated', $$SELECT note_misdated(now(), now())$$),
  ('next_gap', $$SELECT next_gap()$$),
  ('note_expiry', $$UPDATE consumer SET keep_s = keep_s + 1$$),
  ('note_sweep', $$SELECT note_sweep()$$),
  ('outside_of', $$SELECT outside_of(1, 'r')$$),
  ('ran_in_gap', $$SELECT ran_in_gap('c', 'new')$$),
  ('read_notes', $$SELECT read_notes('{1}', '{1}', '{c}', '{k}', '{0}', '{0}', '{0}')$$),
  ('recover_messages', $$SELECT recover_messages('c', 'c', 'q', '{new}', '{""}', '{""}', '{""}', '{0}', '{0}', '{run}', '{""}',
    '{""}', '{e}', '{""}', '{""}', '{""}', '{0}', '{id}', true)$$),
  ('doubt_outcomes', $$SELECT doubt_outcomes('{1}')$$),
  ('server_identity', $$SELECT server_identity()$$),
  ('take_over', $$SELECT take_over(NULL)$$),
  ('watch_lineage', $$SELECT watch_lineage()$$),
  ('why_incomplete', $$SELECT why_incomplete(true)$$),
  ('why_read_only', $$SELECT why_read_only()$$);
INSERT INTO cases (name, statement) VALUES
  ('amend_parked', $$SELECT amend_parked(p) FROM parked p WHERE id = 1000002$$),
  ('delete_parked', $$SELECT delete_parked('{1, 1000002}')$$),
  ('end_sending', $$SELECT end_sending('{-7}', 'sent')$$),
  ('erase_records', $$SELECT erase_records('{-7}')$$),
  ('escaped_pattern', $$SELECT escaped_pattern('a')$$),
  ('finish_folded', $$SELECT finish_folded('{1, 1000002}', 'waits', 1, NULL)$$),
  ('fold_due', $$SELECT fold_due(ARRAY[ctid]) FROM parked WHERE id IN (1, 1000002)$$),
  ('finish_row', $$SELECT finish_row(1000002, 2, NULL)$$),
  ('fold_entity', $$SELECT fold_entity(p) FROM parked p WHERE id = 1000002$$),
  ('folded_into', $$SELECT folded_into(1), folded_into(1000002)$$),
  ('salt_term', $$SELECT salt_term('a=1', gen_random_uuid())$$),
  ('hash_term', $$SELECT hash_term('a')$$),
  ('insert_parked', $$SELECT insert_parked(ARRAY[jsonb_populate_record(p, '{"key": "new"}')]) FROM parked p WHERE id = 1000002$$),
  ('keys_needed_until', $$SELECT keys_needed_until(1)$$),
  ('lease_key', $$SELECT lease_key(i, true, true, NULL) FROM in_progress i WHERE consumer = 1 AND key = 'called'$$),
  ('lease_key', $$SELECT lease_key(i, true, true, NULL) FROM in_progress i WHERE consumer = 1 AND key = 'real'$$),
  ('meet_copy', $$SELECT meet_copy(p, p) FROM parked p WHERE id = 1000001$$),
  ('open_leases', $$SELECT open_leases(1, '{new,real,waits}', '{"","",""}', '{1,2,3}', '{}', 1, 1000, 0, NULL, true, true)$$),
  ('outbox_rows', $$SELECT outbox_rows(20)$$),
  ('own_entry', $$SELECT own_entry()$$),
  ('park_row', $$SELECT park_row(p, '', 0, 0, true, NULL, NULL) FROM parked p WHERE id = 1000002$$),
  ('park_row', $$SELECT park_row(jsonb_populate_record(p, '{"id": null, "token": null, "uid": null, "entity": null}' || x),
    '', 0, 0, true, 'preliminary', '{}') FROM parked p, unnest(ARRAY[
      '{"key": "new", "state": "failed", "reason": "rejected"}',
      '{"key": "next", "state": "waiting", "reason": "behind", "entity": "e"}',
      '{"key": "late", "state": "waiting", "reason": "not_before", "entity": "e", "not_before": "2099-01-01"}',
      '{"key": "same", "fingerprint": "new", "state": "failed", "reason": "rejected"}']::jsonb[]) x WHERE id = 1000002$$),
  ('keep_delay', $$SELECT keep_delay(1000002)$$),
  ('probe_parked', $$SELECT probe_parked(1)$$),
  ('postpone_parked', $$SELECT postpone_parked('{1, 1000002}', now())$$),
  ('replace_parked', $$SELECT replace_parked('{1000001}', 1000002, now())$$),
  ('root_of', $$SELECT root_of(1)$$),
  ('unfold', $$SELECT unfold(p) FROM parked p WHERE id = 1000002$$),
  ('revive', $$SELECT revive(1000001, true), revive(1000002, false)$$),
  ('same_content', $$SELECT same_content('history', -7), same_content('parked', 1000001)$$),
  ('damaged_copies', $$SELECT damaged_copies(timeline_row('parked', 1000001), '{"order": "7"}')$$),
  ('damaged_copies', $$SELECT damaged_copies(timeline_row('history', -7), '{"order": "7"}')$$),
  ('is_unsearchable_with', $$SELECT is_unsearchable_with('{}', '7', '{"order": "7"}')$$),
  ('admission_of', $$SELECT admission_of(NULL, 'retry', true)$$),
  ('separate_places', $$SELECT separate_places(p) FROM parked p WHERE id IN (1, 1000002)$$),
  ('time_of_original', $$SELECT time_of_original(p) FROM parked p WHERE id IN (1000002, 1000004)$$),
  ('advance_replay', $$SELECT advance_replay(r) FROM replay r$$),
  ('refuse_overlap', $$SELECT refuse_overlap(1, 0)$$),
  ('tenths_of', $$SELECT tenths_of(now())$$),
  ('session_since', $$SELECT session_since(now(), now())$$),
  ('logged_in_at', $$SELECT logged_in_at()$$),
  ('select_unrelated', $$SELECT select_unrelated('{"values": {"order": "7"}, "outbox_rows": 20}', '{}')$$),
  ('separate_parked', $$SELECT separate_parked('{1, 1000002}')$$),
  ('settle_parked', $$SELECT settle_parked(p) FROM parked p WHERE id = 1000002$$),
  ('stop_parked', $$SELECT stop_parked('{1, 1000002}', 'failed')$$),
  ('take_parked', $$SELECT take_parked(lock_due(1, 1, '{retry}', 20), 1000)$$),
  ('unique_fingerprint', $$SELECT unique_fingerprint('')$$),
  ('unfold_from', $$SELECT unfold_from(p) FROM parked p WHERE id IN (1, 1000002)$$),
  ('older_in_series', $$SELECT older_in_series(1000002)$$),
  ('unsent_of', $$SELECT unsent_of(ARRAY[pg_temp.seven()], '{order=7}', 20, '{}')$$),
  ('winner_of', $$SELECT winner_of(1), winner_of(1000002)$$),
  ('withdraw_runs', $$SELECT withdraw_runs(1, key_of('7'))$$),
  ('write_history', $$SELECT write_history(ARRAY[jsonb_populate_record(h, '{"id": 0}')]) FROM history h WHERE id = -7$$),
  ('yield_to_variant', $$SELECT yield_to_variant(p, 1000005) FROM parked p WHERE id = 1000002$$),
  ('erase_unsent', $$SELECT erase_unsent(ARRAY[pg_temp.seven()], false)$$),
  ('release_replaced', $$SELECT replace_parked('{1000001}', 1000002, now()), delete_parked('{1000002}')$$);
INSERT INTO cases (name, statement) VALUES
  ('adopt_origin', $$SELECT adopt_origin(p, p) FROM parked p WHERE id = 1000002$$),
  ('adopt_time', $$SELECT adopt_time(p, now()) FROM parked p WHERE id = 1000002$$),
  ('backdate_parked', $$SELECT backdate_parked(p, now(), 1) FROM parked p WHERE id = 1000002$$),
  ('batch_size', $$SELECT batch_size(1, 1, lock_due(1, 1, '{retry}', 20), 20, 5, 100, 100, 1)$$),
  ('choose_lane', $$SELECT choose_lane(p, p, 0) FROM parked p WHERE id = 1000002$$),
  ('defer_parked', $$SELECT defer_parked(p, now()) FROM parked p WHERE id = 1000002$$),
  ('fail_parked', $$SELECT fail_parked(p, 'too_large', '') FROM parked p WHERE id = 1000002$$),
  ('finish_duplicate', $$SELECT finish_duplicate(p) FROM parked p WHERE id = 1000002$$),
  ('free_fingerprint', $$SELECT free_fingerprint(p, '') FROM parked p WHERE id = 1000002$$),
  ('hasten_parked', $$SELECT hasten_parked(1000002, true)$$),
  ('insert_edited', $$SELECT insert_edited(p, '', '', '', '') FROM parked p WHERE id = 1000002$$),
  ('is_being_superseded', $$SELECT is_being_superseded(1, 'waits'), is_being_superseded(1, 'same')$$),
  ('isolate_parked', $$SELECT isolate_parked(p) FROM parked p WHERE id = 1000002$$),
  ('leave_order', $$SELECT leave_order(p) FROM parked p WHERE id = 1000002$$),
  ('lock_winner', $$SELECT lock_winner(p, 1) FROM parked p WHERE id = 1000002$$),
  ('move_parked', $$SELECT move_parked(p, 1) FROM parked p WHERE id = 1000002$$),
  ('must_stand_alone', $$SELECT must_stand_alone(p) FROM parked p WHERE id = 1000002$$),
  ('must_unfold', $$SELECT must_unfold(p, 1, 'e', NULL) FROM parked p WHERE id = 1000002$$),
  ('park_again', $$SELECT park_again(p, p) FROM parked p WHERE id = 1000002$$),
  ('place_of_variants', $$SELECT place_of_variants(p, '', true, 'new') FROM parked p WHERE id = 1000002$$),
  ('put_behind', $$SELECT put_behind(p, NULL) FROM parked p WHERE id = 1000002$$),
  ('refund_rate', $$SELECT refund_rate(pg_temp.batch())$$),
  ('rekey_parked', $$SELECT rekey_parked(p, 'new', '') FROM parked p WHERE id = 1000002$$),
  ('revise_parked', $$SELECT revise_parked(p, 1, true) FROM parked p WHERE id = 1000002$$),
  ('take_in_turns', $$SELECT take_in_turns(1, 5, 5, 1000, 100, false, true, 1, '{retry, delayed}', 20, 100, 1, '1 ms', 2)$$),
  ('undo_discard', $$SELECT undo_discard(p) FROM parked p WHERE id = 1000003$$),
  ('unfold_variants', $$SELECT unfold_variants(p) FROM parked p WHERE id = 1000002$$),
  ('waits_for_order', $$SELECT waits_for_order(p, 1, true) FROM parked p WHERE id = 1000002$$),
  ('wake_groups_of', $$SELECT wake_groups_of(pg_temp.batch())$$);
INSERT INTO cases (name, statement, bound) VALUES
  ('remove_consumer', $$DELETE FROM parked WHERE id IN (1000001, 1000002, 1000004); SELECT remove_consumer('c')$$, 2000),
  ('recent_actions', $$SELECT recent_actions(0)$$, 10000),
  ('forget_groups', $$SELECT forget_groups()$$, 3000),
  ('forget_messages', $$SELECT forget_messages(1)$$, 3000),
  ('forget_messages', $$SELECT forget_messages(2)$$, 3000),
  ('size_view', $$SELECT * FROM size_view$$, 10000);
INSERT INTO cases (name, statement, grows) VALUES
  ('key_story', $$SELECT key_story(1, 'same')$$, 'it looks at all mismatches of the key, which inboxctl also lists'),
  ('recovery_facts', $$SELECT recovery_facts('c')$$, 'it looks for a removal of the consumer among all actions'),
  ('parked_count_view', $$SELECT * FROM parked_count_view$$, 'it counts all parked messages'),
  ('unsearchable_with', $$SELECT unsearchable_with('{"values": {"order": "7"}}')$$, 'it reads the failed and discarded messages'),
  ('clear_entry', $$SELECT clear_entry(1, 'c')$$, 'it reads the messages of a consumer that is renamed'),
  ('wake_failed', $$SELECT wake_failed(1, 0, 60000)$$, 'it looks at each waiting message of the consumer that is not due'),
  ('unserved_consumers', $$SELECT unserved_consumers('d', '{}')$$, 'it counts the messages of other consumers'),
  ('erase_unrelated', $$SELECT erase_unrelated('{"values": {"order": "7"}}', '')$$, 'it looks for the value in the whole outbox'),
  ('adopt_rate', $$SELECT adopt_rate(1, 1, '1 s')$$, 'it reads the limits of all groups, when a worker starts'),
  ('adopt_database', $$SELECT adopt_database('copy')$$, 'it discards all that waits'),
  ('make_copy', $$SELECT make_copy()$$, 'it discards all that waits'),
  ('pending_work', $$SELECT pending_work()$$, 'it counts all that waits'),
  ('advance_sequences', $$SELECT advance_sequences()$$, 'it looks for the highest ids, once after a move'),
  ('open_gap', $$SELECT open_gap(now(), now())$$, 'it holds all timeouts, once for a gap'),
  ('end_report', $$SELECT end_report(true, true, false)$$, 'it calls repeat_failures'),
  ('repeat_failures', $$SELECT repeat_failures(1)$$, 'it reads the keys of a gap, once for each report of a daemon'),
  ('settle_gap', $$SELECT settle_gap(1)$$, 'it looks at all parked messages, once for a gap'),
  ('report_actions', $$SELECT report_actions('{1}', ARRAY['\x6100'::bytea], '{0}', ARRAY[now()])$$,
    'it looks for earlier reports among all actions'),
  ('resolve_gaps', $$SELECT resolve_gaps('send')$$, 'it releases all timeouts'),
  ('restore_doubts', $$SELECT restore_doubts(1)$$, 'it reads the keys of the gaps, when a consumer is first registered'),
  ('lost_view', $$SELECT * FROM lost_view$$, 'it lists the keys of the gaps'),
  ('end_recovery', $$SELECT end_recovery('c', true, true)$$, 'it reads the keys of the gaps, once for a recovery'),
  ('supersede_by_lost_runs', $$SELECT supersede_by_lost_runs('c')$$, 'it reads the keys of the gaps, twice for a recovery'),
  ('count_stopped_by_gaps', $$SELECT count_stopped_by_gaps()$$, 'it reads the keys of the gaps, once for a recovery'),
  ('hold_timeouts', $$SELECT hold_timeouts()$$, 'it holds all timeouts, once for a gap'),
  ('hold_outgoing', $$SELECT hold_outgoing('infinity')$$, 'it holds the whole outbox, once for a gap'),
  ('hold_unknown', $$SELECT hold_unknown(g) FROM gap g$$, 'it holds all that waits, once for a gap'),
  ('hold_replay', $$SELECT hold_replay(1, 1)$$, 'it looks for an earlier report among all actions'),
  ('count_held', $$SELECT count_held()$$, 'it counts all that a gap holds'),
  ('release_outgoing', $$SELECT release_outgoing(true)$$, 'it releases the whole outbox, once for a gap'),
  ('close_gaps', $$SELECT close_gaps()$$, 'it releases all that a gap holds'),
  ('recover_actions', $$SELECT recover_actions('{c}', ARRAY['\x6100'::bytea], '{0}', pg_temp.moments(1))$$, 'it calls report_actions'),
  ('send_lost_again', $$SELECT send_lost_again()$$, 'it reads the keys of the gaps, once for a recovery'),
  ('missing_follow_ups', $$SELECT missing_follow_ups()$$, 'it reads the keys of the gaps'),
  ('finish_recovery', $$SELECT finish_recovery()$$, 'it releases all that has waited for a recovery'),
  ('work_view', $$SELECT * FROM work_view$$, 'it counts the due messages'),
  ('group_view', $$SELECT * FROM group_view$$, 'it counts the messages that wait for their groups'),
  ('parked_group_view', $$SELECT * FROM parked_group_view$$, 'it groups all parked messages'),
  ('register_entry', $$SELECT register_entry('d', 'd', NULL, NULL, '/', 'q', 'id', 'body', 60, 'new', NULL, 'b')$$,
    'it moves the dead letters that wait to their new place'),
  ('remove_consumer', $$SELECT remove_consumer('job')$$, 'its last step checks a foreign key of all parked messages'),
  ('review_parked', $$SELECT review_parked(1, '{}')$$, 'it reads the attempts of all parked messages'),
  ('take_back', $$SELECT take_back('c', 2, NULL)$$, 'it reads the rows of the messages that were running');

-- Returns a row of the timeline.
CREATE FUNCTION pg_temp.seven() RETURNS timeline_view LANGUAGE sql RETURN
  jsonb_populate_record(NULL::timeline_view, '{"consumer": "c", "key": "7", "cause_consumer": "c", "cause_key": "7"}');

-- Returns a batch with the first message.
CREATE FUNCTION pg_temp.batch() RETURNS due_batch LANGUAGE sql RETURN (
  SELECT (1, 1, 1, now(), now(), ARRAY[p.id], ARRAY[p.token], ARRAY[p.group_name], '1 s')::due_batch FROM parked p WHERE p.id = 1);

-- Returns a step of a recovery.
CREATE FUNCTION pg_temp.step() RETURNS recovery_step LANGUAGE sql
RETURN (1, 'waits', now(), 1, true, true, true, false, 'id', '', '', NULL, 0)::recovery_step;

-- Returns the times of so many notes.
CREATE FUNCTION pg_temp.moments(n integer) RETURNS bigint[] LANGUAGE sql
RETURN array_fill((extract(epoch FROM now() - '2000-01-01Z') * 1000000)::bigint, ARRAY[n]);

-- The real why_running watches the server's locks for some seconds, and reads no large table.
CREATE OR REPLACE FUNCTION why_running(p_consumer integer) RETURNS text LANGUAGE sql RETURN NULL;

-- Lists the functions and views that have no case.  An immutable function needs none, because it reads no table.
CREATE TEMP VIEW missing AS
  SELECT p.proname AS name FROM pg_proc p
  WHERE p.pronamespace = current_schema()::regnamespace AND p.provolatile <> 'i'
  UNION SELECT c.relname FROM pg_class c WHERE c.relnamespace = current_schema()::regnamespace AND c.relkind = 'v'
  EXCEPT SELECT c.name FROM cases c;

-- Fills the tables with n rows of consumer c and broker b, nearly all alike.  The few other rows come last.
CREATE FUNCTION pg_temp.fill(p_shape text, n integer) RETURNS void LANGUAGE plpgsql
SET session_replication_role = replica AS $$
DECLARE
  c_state CONSTANT text := CASE p_shape WHEN 'refused' THEN 'failed' WHEN 'one key' THEN 'mismatch'
    WHEN 'old' THEN 'discarded' ELSE 'waiting' END;
  c_at    CONSTANT timestamptz := now() - CASE p_shape WHEN 'old' THEN interval '1 day' ELSE '-1 day' END;
BEGIN
  TRUNCATE consumer, inbox, started, in_progress, entity, action, outbox, outbox_lease, outbox_delayed, commit_mark, outside_call
    RESTART IDENTITY CASCADE;
  TRUNCATE due_batch, group_turn, group_limit, history, history_count, history_cursor, lineage, daemon, witness, gap, gap_key;
  TRUNCATE parked_wait, wakeup;
  INSERT INTO consumer (name, vhost, queue, key_rule, fingerprint_rule, keep_s, dead_letter_broker, dead_letter_exchange)
  VALUES ('c', '/', 'q', 'id', 'body', 60, 'b', 'letters'), ('d', '/', 'q', 'id', 'body', 60, 'b', 'letters'),
    ('job', '', '', 'claim()', 'body', 0, NULL, NULL);
  INSERT INTO rules (consumer, entry, definition)
  VALUES (1, 'c', '{"by_inbox": true, "routes": {}}'), (1, 'other', '{"by_inbox": true, "routes": {}}');
  INSERT INTO inbox SELECT c_at, 1, int8send(i), '' FROM generate_series(1, n) i UNION ALL VALUES (now(), 1, key_of('done'), ''::bytea);
  INSERT INTO result (consumer, key, data) SELECT consumer, key, '' FROM inbox;
  INSERT INTO entity SELECT 1, 1, int4send(i), 'rule' FROM generate_series(1, n) i;
  INSERT INTO action (action, consumer) SELECT 'retry', 1 FROM generate_series(1, n);
  INSERT INTO started SELECT 1, int4send(i), '', 1, 1, c_at FROM generate_series(1, n) i
  UNION ALL VALUES (1, 'running'::bytea, ''::bytea, 1, 2, now());
  INSERT INTO in_progress SELECT 1, int4send(i), '', 1, c_at, 'unknown' FROM generate_series(1, n) i
  UNION ALL VALUES (1, 'called'::bytea, ''::bytea, 1, now(), 'unknown');
  INSERT INTO outside_call SELECT consumer, key, 0, '', '{}', NULL, 1, c_at FROM in_progress;
  INSERT INTO in_progress (consumer, key, fingerprint, token, until, effect, began_at, backend)
  VALUES (1, 'real', '', -1, now(), 'none', now(), 1);
  INSERT INTO history_cursor (id) VALUES (-n / 2);
  INSERT INTO history_count SELECT 60, 1, now() - i * interval '1 min', c_at, 1, 0, 0, 0, '0' FROM generate_series(1, n) i;
  INSERT INTO commit_mark SELECT -i, 1, 0, now() FROM generate_series(1, n) i;
  PERFORM take_over(NULL);
  INSERT INTO daemon VALUES (7, 'host', incarnation(), 1, 0, now());
  INSERT INTO witness SELECT d, i FROM generate_series(1, n) i, (VALUES (7), (8)) t (d);
  INSERT INTO gap (id, incarnation, since, until, is_settled, first_place) VALUES (1, incarnation(), now(), now(), true, 0);
  INSERT INTO gap_key SELECT 1, 'c', int4send(i), now(), true, 'call' FROM generate_series(1, n) i;

  INSERT INTO parked (consumer, state, reason, next_at, changed_at, key, fingerprint, entity, place, queue, exchange,
    routing_key, redelivered, properties, body, body_size, rules, lane, group_name, is_asleep)
  SELECT 1, c_state, CASE p_shape WHEN 'ordered' THEN 'behind' WHEN 'delayed' THEN 'not_before' ELSE 'retry' END,
    CASE WHEN p_shape = 'due' OR (p_shape = 'ordered' AND i = 1) THEN now() - interval '1 hour'
      WHEN p_shape = 'delayed' THEN c_at END, c_at,
    CASE p_shape WHEN 'one key' THEN 'same' ELSE int4send(i) END, int4send(i),
    CASE p_shape WHEN 'ordered' THEN 'e' WHEN 'delayed' THEN int4send(i) END, i, 'q', '', '', false, '', '', 0, 1,
    CASE p_shape WHEN 'delayed' THEN 'delayed' ELSE 'retry' END,
    CASE WHEN p_shape = 'due' AND i % 2 = 0 THEN int4send(i) ELSE 'g' END, p_shape = 'delayed' AND i % 2 = 0
  FROM generate_series(1, n) i;
  INSERT INTO group_turn SELECT now() - interval '1 minute', 1, group_name FROM parked GROUP BY 3 ORDER BY min(id);
  INSERT INTO group_limit SELECT 1, name, at FROM group_turn;
  INSERT INTO parked (id, token, consumer, state, reason, next_at, key, fingerprint, entity, place, queue, exchange,
    routing_key, redelivered, properties, body_size) OVERRIDING SYSTEM VALUE
  SELECT 1000000 + t.i, t.i, t.consumer, t.state, t.reason, t.next_at, t.key::bytea, '', t.entity::bytea, 1000000 + t.i,
    'q', '', '', false, '', 0
  FROM (VALUES (1, 1, 'failed', 'rejected', NULL, 'failed', NULL), (2, 1, 'waiting', 'behind', now(), 'waits', 'e'),
    (3, 1, 'discarded', 'rejected', NULL, 'discarded', NULL), (4, 1, 'unresolved', 'unknown', NULL, 'called', NULL),
    (5, 2, 'waiting', 'retry', now(), 'waits', NULL)) t (i, consumer, state, reason, next_at, key, entity);
  INSERT INTO parked (id, token, consumer, state, reason, next_at, key, fingerprint, entity, place, queue, exchange,
    routing_key, redelivered, properties, body_size, lane, is_asleep, waits_since) OVERRIDING SYSTEM VALUE
  VALUES (1000006, 6, 1, 'waiting', 'wait', now() + '1 day', 'early', '', 'rare', 1000006, 'q', '', '', false, '', 0, 'delayed', true, now());
  INSERT INTO parked_wait SELECT p.consumer, p.id, hash_of_name(CASE p.entity WHEN 'rare' THEN 'rare' ELSE 'usual' END)
  FROM parked p WHERE p.is_asleep;
  INSERT INTO history (id, at, finished_at, expires_at, consumer, rules, attempts, outcome, key, terms, exchange, routing_key,
    properties, body)
  SELECT -i, c_at, c_at, 'infinity', 1, 1, 1, 'done', key_of(i::text), ARRAY[':key=' || i, 'order=' || i], '', '', '', ''
  FROM generate_series(1, n) i;
  INSERT INTO replay (consumer, request, sends, effects, messages, unparked, spacing) VALUES (1, '', false, '{}', n, n, '1 s');
  INSERT INTO replay_item SELECT 1, h.id FROM history h;
  PERFORM gin_clean_pending_list('history_terms');
  INSERT INTO parked_chunk SELECT p.id, 0, '' FROM parked p;

  INSERT INTO outbox (broker, next_at, attempts, order_key, exchange, routing_key, body, parked)
  SELECT 'b', now() - interval '1 hour', (p_shape = 'refused')::integer,
    CASE p_shape WHEN 'ordered' THEN 'k' WHEN 'one key' THEN (i % 50)::text WHEN 'old' THEN i::text END, 'x',
    CASE p_shape WHEN 'due' THEN i::text ELSE 'k' END, '', CASE p_shape WHEN 'refused' THEN i END
  FROM generate_series(1, n) i;
  INSERT INTO outbox (id, broker, next_at, order_key, exchange, routing_key, body, parked, is_answer) OVERRIDING SYSTEM VALUE
  VALUES (1000001, 'b', now(), 'rare', 'letters', NULL, NULL, 1000001, false),
    (1000002, 'b', now(), NULL, '', 'amq.rabbitmq.reply-to.x', '', NULL, true),
    (1000003, 'rare', now(), 'k', 'x', 'k', '', NULL, false);
  INSERT INTO outbox_delayed (broker, due_at, exchange, routing_key, properties, body, name)
  SELECT CASE WHEN i > n THEN 'rare' ELSE 'b' END, c_at, 'x', 'k', '{}', '', CASE WHEN i % 2 = 0 THEN i END
  FROM generate_series(1, n + 1) i;
END $$;

CREATE FUNCTION pg_temp.forget_statistics() RETURNS void LANGUAGE sql AS $$
  DELETE FROM pg_statistic s USING pg_class c WHERE c.oid = s.starelid AND c.relnamespace = current_schema()::regnamespace
$$;

-- Leaves what VACUUM ANALYZE does if a table has no rows, but keeps its pages.  The planner then expects none, whatever its size.
CREATE FUNCTION pg_temp.seem_empty() RETURNS void LANGUAGE sql AS $$
  UPDATE pg_class c SET reltuples = 0, relpages = 1 + pg_relation_size(c.oid) / 8192
  WHERE c.relnamespace = current_schema()::regnamespace AND c.relname ~ '^(parked|outbox|in_progress|started|commit_mark|group_)'
    AND c.relkind IN ('r', 'i')
$$;

CREATE FUNCTION pg_temp.run(p_statement text) RETURNS void LANGUAGE plpgsql AS $$ BEGIN EXECUTE p_statement; END $$;

-- Counts the buffers that a statement and its triggers read, and undoes their changes.
CREATE FUNCTION pg_temp.buffers(p_statement text) RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE
  v_plan json;
BEGIN
  PERFORM setseed(0);
  EXECUTE format('EXPLAIN (ANALYZE, BUFFERS, FORMAT JSON) SELECT pg_temp.run(%L)', p_statement) INTO v_plan;
  RAISE SQLSTATE 'TEST0';
EXCEPTION WHEN SQLSTATE 'TEST0' THEN
  RETURN (v_plan #>> '{0, Plan, Shared Hit Blocks}')::bigint + (v_plan #>> '{0, Plan, Shared Read Blocks}')::bigint;
END $$;

CREATE TEMP TABLE measured (name text, statement text, may_grow boolean, situation text, n integer, buffers bigint);

-- A statement runs twice, because the first time also reads the catalog.
CREATE FUNCTION pg_temp.measure(p_situation text, p_rows integer, p_fewest integer, p_modes text[], p_may_grow boolean)
RETURNS void LANGUAGE plpgsql AS $$
DECLARE
  v_mode text;
BEGIN
  FOREACH v_mode IN ARRAY p_modes LOOP
    PERFORM set_config('plan_cache_mode', format('force_%s_plan', v_mode), true);
    INSERT INTO measured
    SELECT c.name, c.statement, p_may_grow, p_situation || ', ' || v_mode || ' plans', p_rows,
      least(pg_temp.buffers(c.statement), pg_temp.buffers(c.statement))
    FROM cases c WHERE (c.grows IS NOT NULL) = p_may_grow AND coalesce(c.bound, 0) <= p_fewest;
  END LOOP;
END $$;

-- Lists the worst situation of each statement whose work has grown.  A larger index may have one more level.
CREATE TEMP VIEW grown AS
  SELECT DISTINCT ON (a.statement)
    format('%s: %s buffers with %s rows, %s with %s (%s)', left(a.statement, 60), a.buffers, a.n, b.buffers, b.n, a.situation)
  FROM measured a JOIN measured b ON (b.statement, b.situation) = (a.statement, a.situation) AND b.n > a.n
  WHERE b.buffers > 2 * (a.buffers + 10) * CASE WHEN a.may_grow THEN b.n / a.n ELSE 1 END AND
    -- Undone statements leave dead rows, which a bitmap scan reads and an index scan skips.  Either plan is linear.
    NOT (a.may_grow AND b.buffers <= b.n) AND
    -- A view has no planner settings, so these may sort the messages of an entity to name the first.
    NOT (a.name IN ('parked_view', 'parked_group_view') AND a.situation LIKE 'ordered, seems empty%') AND
    NOT (a.name = 'size_view' AND a.situation LIKE '%seems empty%') -- For the same reason, it may build a bitmap of the outbox.
  ORDER BY a.statement, b.buffers DESC;

DO $$
DECLARE
  v_table regclass;
BEGIN
  FOR v_table IN SELECT c.oid FROM pg_class c WHERE c.relnamespace = current_schema()::regnamespace AND c.relkind = 'r' LOOP
    EXECUTE format('ALTER TABLE %s SET (autovacuum_enabled = off)', v_table);
  END LOOP;
END $$;
