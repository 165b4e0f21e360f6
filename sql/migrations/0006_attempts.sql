-- SPDX-License-Identifier: MIT
-- 0006: a parked message keeps its last attempts.

-- A column takes no room and no time while it is NULL.  A table would be searched for each row that leaves parked.
ALTER TABLE @schema@.parked ADD COLUMN last_attempts jsonb;
COMMENT ON COLUMN @schema@.parked.last_attempts IS
  'its last attempts, the newest first: see note_attempt.  They may quote the message: for operators only';
