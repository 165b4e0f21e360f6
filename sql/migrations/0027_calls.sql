-- SPDX-License-Identifier: MIT
-- Keeps what operators need to finish an outside call, and what has happened to a message before its success.

CREATE TABLE @schema@.outside_call (
  consumer integer NOT NULL,
  key      bytea NOT NULL,
  revision bigint NOT NULL,
  seed     bytea NOT NULL,
  steps    bytea[] NOT NULL,
  endpoint text,
  calls    integer NOT NULL,
  at       timestamptz NOT NULL DEFAULT now(),
  PRIMARY KEY (consumer, key, revision)
) WITH (vacuum_truncate = false, toast.vacuum_truncate = false);
COMMENT ON TABLE @schema@.outside_call IS 'describes the calls for a key until its work is committed; it decides nothing';
COMMENT ON COLUMN @schema@.outside_call.revision IS 'as in parked';
COMMENT ON COLUMN @schema@.outside_call.seed IS 'with a step, it gives the idempotency key: see call_seed';
COMMENT ON COLUMN @schema@.outside_call.steps IS
  'those for which the handler is known to have got an idempotency key; an empty one stands for no step';
COMMENT ON COLUMN @schema@.outside_call.endpoint IS 'as configured, without credentials';
COMMENT ON COLUMN @schema@.outside_call.at IS 'when the last lease was taken';

ALTER TABLE @schema@.parked ADD COLUMN earlier_attempts integer NOT NULL DEFAULT 0;
COMMENT ON COLUMN @schema@.parked.earlier_attempts IS 'those before it last got all its attempts again';

ALTER TABLE @schema@.history ADD COLUMN past jsonb;
COMMENT ON COLUMN @schema@.history.past IS 'its outside call and its errors: see handled_past.  It may quote the message';

CREATE INDEX action_parked ON @schema@.action (parked) WHERE parked IS NOT NULL;

-- It gets a further parameter with a default, so daemons of the last release can still call it.
SET LOCAL client_min_messages = warning;
DROP FUNCTION IF EXISTS @schema@.record_handled;
