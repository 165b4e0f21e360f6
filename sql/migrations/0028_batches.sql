-- SPDX-License-Identifier: MIT
-- Lets debounced messages run in batches.

-- It also returns the winner of each key.  Only other functions call it.
SET LOCAL client_min_messages = warning;
DROP FUNCTION IF EXISTS @schema@.finish_folded;
