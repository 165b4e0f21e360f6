-- SPDX-License-Identifier: MIT
-- Lets retries run as soon as a broken handler works again.

ALTER TABLE @schema@.parked ADD COLUMN asked_until timestamptz;
COMMENT ON COLUMN @schema@.parked.asked_until IS 'the end of the last delay that the handler has asked for';

ALTER TABLE @schema@.consumer ADD COLUMN resumed_at timestamptz;
COMMENT ON COLUMN @schema@.consumer.resumed_at IS 'a change lets each open circuit breaker try a message at once';
