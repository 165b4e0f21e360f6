-- SPDX-License-Identifier: MIT
-- Lets debounced messages run in batches.

-- These also return what they have superseded.  Daemons of the last release call only the first, and ignore its result.
SET LOCAL client_min_messages = warning;
DROP FUNCTION IF EXISTS @schema@.finish_claimed, @schema@.finish_folded;
