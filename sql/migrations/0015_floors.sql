-- SPDX-License-Identifier: MIT
-- Lets the scans of turns and batches begin at a time: see scan_floor.  Keeps statements from indexes that do not fit them.

ALTER TABLE @schema@.group_turn ADD since timestamptz;
COMMENT ON COLUMN @schema@.group_turn.since IS 'the earliest next_at of the messages that rely on this turn; NULL: none does';
DROP INDEX IF EXISTS @schema@.group_turn_name;
CREATE INDEX group_turn_name ON @schema@.group_turn (name, at);

CREATE INDEX due_batch_taken ON @schema@.due_batch ((consumer + 0), taken_at);
COMMENT ON INDEX @schema@.due_batch_taken IS 'The expression keeps the planner from taking it for the primary key.';

-- If a table was empty at its last VACUUM, all its indexes seem equally cheap.  parked_due can do all that parked_held did.
DROP INDEX IF EXISTS @schema@.parked_held, @schema@.group_turn_due, @schema@.outbox_due;
CREATE INDEX group_turn_due ON @schema@.group_turn (rules, at) WHERE rules >= 0;
COMMENT ON INDEX @schema@.group_turn_due IS 'The condition is always true.  It keeps a lookup by name from this index.';
CREATE INDEX outbox_due ON @schema@.outbox (broker, next_at, id) WHERE broker IS NOT NULL;
COMMENT ON INDEX @schema@.outbox_due IS 'The condition keeps a lookup by id from this index.';

-- These get further columns.
DROP FUNCTION IF EXISTS @schema@.erase, @schema@.plan_replay;
