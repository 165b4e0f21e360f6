-- SPDX-License-Identifier: MIT
-- Rights of a role whose programs publish messages and claim keys in their own transactions.
REVOKE ALL ON ALL FUNCTIONS IN SCHEMA @schema@ FROM PUBLIC;
GRANT USAGE ON SCHEMA @schema@ TO @role@;
GRANT EXECUTE ON FUNCTION
  @schema@.publish(text, text, text, jsonb, text, text), @schema@.publish(text, text, bytea, jsonb, text, text),
  @schema@.set_timeout(text, interval, text, text, text, jsonb, text, text),
  @schema@.set_timeout(text, interval, text, text, bytea, jsonb, text, text), @schema@.cancel_timeout,
  @schema@.claim, @schema@.set_result, @schema@.result, @schema@.wake,
  -- inboxctl once --commit real needs these.
  @schema@.find_job, @schema@.begin_job, @schema@.extend_job, @schema@.finish_job, @schema@.mark_commit,
  @schema@.review_attempt, @schema@.lock_attempt, @schema@.stop_sessions, @schema@.close_attempt, @schema@.end_attempt,
  @schema@.session_since, @schema@.mark_first_commit, @schema@.fingerprints_differ, @schema@.fingerprint_parts,
  @schema@.labels_differ
  TO @role@;
