-- SPDX-License-Identifier: MIT
-- Drops the functions that only programs before 0.6.0 call, and completes the parked rows of those programs.

SET LOCAL client_min_messages = warning;
DROP FUNCTION IF EXISTS
  @schema@.accept_consumer(text, text, text[], text, text, text, text, bigint),
  @schema@.accept_consumer(text, text, text, text, text, text),
  @schema@.adopt_key, @schema@.begin_attempts, @schema@.close_guard, @schema@.complete_attempts, @schema@.debounce,
  @schema@.enter_lineage, @schema@.erase_outbox, @schema@.finish_delivery, @schema@.finish_parked, @schema@.is_key_taken,
  @schema@.lease_keys, @schema@.lock_entities, @schema@.make_due, @schema@.next_due, @schema@.park, @schema@.park_message,
  @schema@.postpone_outbox, @schema@.read_outbox, @schema@.register, @schema@.reset_session, @schema@.take_due,
  @schema@.take_lease, @schema@.take_leases, @schema@.take_next, @schema@.take_outbox;
-- Only clean_session has called it.
DROP FUNCTION IF EXISTS @schema@.are_temporary_tables_new;

-- Only the reason has told whether a message was refused.  Rows that have passed may be millions, and are not written.
UPDATE @schema@.parked SET admission = CASE reason WHEN 'edited' THEN 'requested' ELSE 'pending' END
WHERE admission IS NULL AND (
  reason IN ('edited', 'no_key', 'unusable_key', 'no_route', 'too_large', 'undecodable', 'recovered') OR
  reason = 'rejected' AND key IS NULL AND last_attempts IS NULL);
COMMENT ON COLUMN @schema@.parked.admission IS 'see admission_of; NULL: passed';

-- Messages of the first schema have no place.  Theirs are before all others, in the order of their ids.
UPDATE @schema@.parked SET place = coalesce(original, id) - 9223372036854775807 WHERE place = 0;

-- Before migration 7, the publisher's time was stored only as next_at, until the first attempt.  A row that a daemon has read
-- since then has rules.
UPDATE @schema@.parked SET not_before = coalesce(held_next_at, next_at)
WHERE rules = 0 AND lane IN ('delayed', 'awaited') AND reason = 'not_before' AND attempts = 0 AND not_before IS NULL AND
  next_at IS NOT NULL;
