-- SPDX-License-Identifier: MIT
-- Lets programs with real commits acknowledge a message early, and publish without changing lastval().

CREATE TABLE @schema@.keyless_run (
  token      bigint PRIMARY KEY,
  consumer   integer NOT NULL,
  backend    integer,
  connection bigint NOT NULL,
  tag        bigint NOT NULL,
  at         timestamptz NOT NULL,
  until      timestamptz NOT NULL,
  hash       bytea NOT NULL
) WITH (autovacuum_vacuum_scale_factor = 0.02, vacuum_truncate = false, toast.vacuum_truncate = false);
CREATE INDEX keyless_run_hash ON @schema@.keyless_run (consumer, hash);
COMMENT ON TABLE @schema@.keyless_run IS 'messages without a key that a program has acknowledged, until the broker knows that';
COMMENT ON COLUMN @schema@.keyless_run.backend IS 'the server process of the worker; 0 behind a pooler; NULL: it has given up';
COMMENT ON COLUMN @schema@.keyless_run.connection IS 'with tag, names the delivery; 0: tag is the id of a parked message';
COMMENT ON COLUMN @schema@.commit_mark.backend IS 'the session that has committed; NULL: the program has acknowledged its message';

CREATE SEQUENCE @schema@.last_value MINVALUE -9223372036854775808 CYCLE;
COMMENT ON SEQUENCE @schema@.last_value IS 'gives a session its lastval() back; the shared value means nothing';
GRANT USAGE ON SEQUENCE @schema@.last_value TO PUBLIC;

-- This function gets other parameters.
SET LOCAL client_min_messages = warning;
DROP FUNCTION IF EXISTS @schema@.claim_id;

-- A new shard takes over what waits, and commands know the other shards.
ALTER TABLE @schema@.consumer ADD copied_from jsonb NOT NULL DEFAULT '{}', ADD copied_to jsonb NOT NULL DEFAULT '{}';
COMMENT ON COLUMN @schema@.consumer.copied_from IS 'the shards whose keys it has got, by their queues: see conf/copy-keys.sh';
COMMENT ON COLUMN @schema@.consumer.copied_to IS 'the shards that have got its keys, likewise';
ALTER TABLE @schema@.outbox_delayed ADD cause_routing_key bytea;
COMMENT ON COLUMN @schema@.outbox_delayed.cause_routing_key IS
  'of a timeout: the routing key of the message that has set it; the timeout follows it to a new shard';

-- A repeated command can tell which messages its replay has.
ALTER TABLE @schema@.replay ADD period tstzrange, ADD last_id bigint;
COMMENT ON COLUMN @schema@.replay.period IS 'the times that its selection meant when it began; NULL: all before started_at';
COMMENT ON COLUMN @schema@.replay.last_id IS 'it has no later row of history';
