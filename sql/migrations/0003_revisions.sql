-- SPDX-License-Identifier: MIT
-- 0003: the correction of a message that was refused has another idempotency key; when the rules for keys changed.

-- Messages that are parked now keep their idempotency keys.
ALTER TABLE @schema@.parked
  ADD COLUMN revision bigint DEFAULT 0,
  ADD COLUMN was_unknown boolean NOT NULL DEFAULT false;
ALTER TABLE @schema@.parked ALTER COLUMN revision DROP DEFAULT;
COMMENT ON COLUMN @schema@.parked.revision IS
  'part of its idempotency key: 0, or the id of the refused message that it corrects; NULL: not decided yet';
COMMENT ON COLUMN @schema@.parked.was_unknown IS 'one of its calls has ended without an outcome';

ALTER TABLE @schema@.in_progress ADD COLUMN revision bigint NOT NULL DEFAULT 0;
COMMENT ON COLUMN @schema@.in_progress.revision IS 'as in parked';

ALTER TABLE @schema@.consumer ADD COLUMN rekeyed_at timestamptz;
COMMENT ON COLUMN @schema@.consumer.rekeyed_at IS 'when an operator last accepted other rules for keys or fingerprints';
UPDATE @schema@.consumer SET rekeyed_at = accepted_at WHERE accepted_at IS NOT NULL;
