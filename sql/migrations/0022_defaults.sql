-- SPDX-License-Identifier: MIT
-- Stores what tells messages, equal versions and follow-ups apart.

ALTER TABLE @schema@.inbox ADD COLUMN labels bytea;
COMMENT ON COLUMN @schema@.inbox.labels IS 'hashes of type, user and routing key: see src/message/labels.h';
ALTER TABLE @schema@.parked ADD COLUMN labels bytea;
COMMENT ON COLUMN @schema@.parked.labels IS 'as in inbox; NULL: no worker has read them';
ALTER TABLE @schema@.in_progress ADD COLUMN labels bytea;
COMMENT ON COLUMN @schema@.in_progress.labels IS 'as in inbox';

-- A message that is parked now may have arrived before the one that has the stored version.
DO $$
BEGIN
  EXECUTE format('ALTER TABLE @schema@.entity ADD COLUMN place bigint NOT NULL DEFAULT %s',
    (SELECT last_value FROM @schema@.parked_token));
END $$;
ALTER TABLE @schema@.entity ALTER COLUMN place SET DEFAULT 0;
COMMENT ON COLUMN @schema@.entity.place IS 'parked messages up to this place have arrived before the one with this version';

ALTER TABLE @schema@.consumer ADD COLUMN id_seed text;
COMMENT ON COLUMN @schema@.consumer.id_seed IS 'the first queue; it tells follow-ups from those of a consumer of this name elsewhere';

CREATE TABLE @schema@.sent_id (
  token  bigint NOT NULL,
  at     timestamptz NOT NULL DEFAULT clock_timestamp(),
  id     uuid PRIMARY KEY,
  digest bytea NOT NULL
) WITH (vacuum_truncate = false, toast.vacuum_truncate = false);
CREATE INDEX sent_id_token ON @schema@.sent_id (token);
COMMENT ON TABLE @schema@.sent_id IS 'the derived ids under which unfinished attempts with real commits have published';

-- These functions get more parameters.
SET LOCAL client_min_messages = warning;
DROP FUNCTION IF EXISTS @schema@.forget_keys;
DROP FUNCTION IF EXISTS @schema@.forget_messages;
DROP FUNCTION IF EXISTS @schema@.park_untried;
DROP FUNCTION IF EXISTS @schema@.insert_key;
DROP FUNCTION IF EXISTS @schema@.open_leases;
DROP FUNCTION IF EXISTS @schema@.review_attempt;
DROP FUNCTION IF EXISTS @schema@.review_attempts;
