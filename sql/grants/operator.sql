-- SPDX-License-Identifier: MIT
-- Rights of the role of operators.  It may read everything, also bodies, and call the functions for operators.  Most
-- run with its own rights.
REVOKE ALL ON ALL FUNCTIONS IN SCHEMA @schema@ FROM PUBLIC;
GRANT USAGE ON SCHEMA @schema@ TO @role@;
GRANT SELECT ON ALL TABLES IN SCHEMA @schema@ TO @role@;
GRANT UPDATE ON @schema@.consumer, @schema@.consumer_entry TO @role@;
GRANT UPDATE (state, reason, detail, sqlstate, attempts, crashes, next_at, token, changed_at, entry,
  not_before, is_released, lane, losses, last_outcome, runs_alone, was_unknown, replaced_by, admission, is_asleep, waits_since,
  not_after)
  ON @schema@.parked TO @role@;
GRANT UPDATE (earlier_attempts) ON @schema@.parked TO @role@;
GRANT INSERT, DELETE ON @schema@.outbox, @schema@.outbox_delayed TO @role@;
GRANT INSERT, UPDATE, DELETE ON @schema@.in_progress, @schema@.entity, @schema@.stream TO @role@;
GRANT INSERT ON @schema@.group_turn TO @role@;
GRANT SELECT, UPDATE (free_at) ON @schema@.group_limit TO @role@;
GRANT INSERT (person, action, consumer, key, parked, detail) ON @schema@.action TO @role@;
GRANT USAGE ON SEQUENCE @schema@.parked_token TO @role@;
GRANT EXECUTE ON FUNCTION
  @schema@.schema_serves, @schema@.is_other_broker, @schema@.all_places,
  @schema@.fingerprints_differ, @schema@.fingerprint_parts, @schema@.key_lock, @schema@.key_text, @schema@.value_text,
  @schema@.parked_body, @schema@.accept_entry, @schema@.rename_consumer, @schema@.parked_absent,
  @schema@.parked_retry, @schema@.parked_discard, @schema@.parked_restore, @schema@.pause_consumer,
  @schema@.resume_consumer, @schema@.keep_keys, @schema@.key_of, @schema@.key_from_text,
  @schema@.record_action, @schema@.parked_edit, @schema@.message_forget, @schema@.message_mark, @schema@.error_pattern,
  @schema@.key_in_form, @schema@.key_texts, @schema@.identity_of,
  @schema@.why_running, @schema@.remove_consumer, @schema@.renamed_to, @schema@.accept_old_name,
  @schema@.holder_of_keys, @schema@.labels_differ,
  @schema@.accept_routes, @schema@.transitions, @schema@.phase_of, @schema@.lock_for, @schema@.begin_command,
  @schema@.remark, @schema@.revive, @schema@.settle_parked, @schema@.stop_parked, @schema@.postpone_parked, @schema@.winner_of,
  @schema@.hasten_parked, @schema@.undo_discard, @schema@.clear_entry,
  @schema@.root_of, @schema@.folded_into, @schema@.keeps_its_turn, @schema@.discard_message, @schema@.is_by_inbox,
  @schema@.release_group, @schema@.lock_winner_for_retry,
  @schema@.copies_of, @schema@.contents_up_to, @schema@.newer_content, @schema@.newest_of_key, @schema@.plain_fingerprint,
  @schema@.allow_repetition, @schema@.lock_attempt, @schema@.close_attempt, @schema@.cancel_timeout, @schema@.wake,
  @schema@.term, @schema@.term_value, @schema@.term_values, @schema@.terms_of, @schema@.names_of, @schema@.timeline_row,
  @schema@.read_selection, @schema@.select_history, @schema@.select_parked, @schema@.has_value, @schema@.select_outbox,
  @schema@.follow_ups, @schema@.select_messages, @schema@.timeline, @schema@.escaped_pattern, @schema@.has_text,
  @schema@.hash_term, @schema@.outbox_rows, @schema@.same_content, @schema@.unsent_of, @schema@.select_unrelated,
  @schema@.erase_unrelated, @schema@.erase, @schema@.erase_steps, @schema@.among,
  @schema@.erase_copied_results, @schema@.salt_term, @schema@.old_snapshot, @schema@.snapshot_holders,
  @schema@.plan_replay, @schema@.start_replay, @schema@.feed_replay, @schema@.stop_replay, @schema@.resume_replay,
  @schema@.select_matches, @schema@.unmatched_sources, @schema@.select_replayable,
  @schema@.history_chart, @schema@.message_chain, @schema@.chain_cause, @schema@.chain_effects,
  @schema@.leave_trace, @schema@.describe_database, @schema@.pending_work, @schema@.adopt_database, @schema@.resolve_gaps,
  @schema@.recovery_facts, @schema@.find_lacking, @schema@.recover_messages, @schema@.recovery_range,
  @schema@.find_lost_causes, @schema@.begin_recovery, @schema@.end_recovery, @schema@.unrecovered_consumers,
  @schema@.count_stopped_by_gaps, @schema@.recover_actions, @schema@.advance_recovery, @schema@.missing_follow_ups,
  @schema@.finish_recovery, @schema@.count_held, @schema@.send_lost_again, @schema@.enter_broker,
  @schema@.given_up_gaps, @schema@.is_originals_vhost,
  @schema@.admission_of, @schema@.damaged_copies, @schema@.is_unsearchable_with, @schema@.unsearchable_with,
  @schema@.parked_resolve(bigint, boolean), @schema@.parked_resolve(bigint, boolean, text), @schema@.takes_other_result,
  @schema@.parked_story, @schema@.handled_story, @schema@.key_story, @schema@.handled_result, @schema@.handled_as,
  @schema@.actions_on, @schema@.call_of, @schema@.call_seed, @schema@.describe_call, @schema@.key_of_step,
  @schema@.readable, @schema@.parked_past, @schema@.stays_mismatch, @schema@.replay_key,
  @schema@.read_properties, @schema@.parked_pass,
  @schema@.retry_message, @schema@.accept_consumer
  TO @role@;
