-- SPDX-License-Identifier: MIT
-- Tells a daemon that has left from one that has vanished, and stores how far a gap is recovered.

ALTER TABLE @schema@.daemon ADD COLUMN left_at timestamptz, ADD COLUMN asked_at timestamptz, ADD COLUMN former_seen_at timestamptz,
  ADD COLUMN is_synchronous boolean NOT NULL DEFAULT false;
COMMENT ON COLUMN @schema@.daemon.left_at IS 'it has signed off, or has not answered; so the database has all its commits';
COMMENT ON COLUMN @schema@.daemon.asked_at IS 'another daemon wants to know whether it still runs; each record of a login answers';
COMMENT ON COLUMN @schema@.daemon.former_seen_at IS 'the last seen_at before this incarnation';
COMMENT ON COLUMN @schema@.daemon.is_synchronous IS 'at seen_at the server had one standby, for which the daemon waited';

ALTER TABLE @schema@.lineage ADD COLUMN addresses text[], ADD COLUMN awaited_since timestamptz;
COMMENT ON COLUMN @schema@.lineage.addresses IS 'host and port of the servers that daemons have in their configurations';
COMMENT ON COLUMN @schema@.lineage.awaited_since IS 'the time of a failover, until each daemon has reported or has a gap';

ALTER TABLE @schema@.gap ADD COLUMN is_presumed boolean NOT NULL DEFAULT false, ADD COLUMN corrected text[] NOT NULL DEFAULT '{}',
  ADD COLUMN recovered text[] NOT NULL DEFAULT '{}';
COMMENT ON COLUMN @schema@.gap.is_presumed IS 'a daemon has vanished, and nobody has found a lost commit';
COMMENT ON COLUMN @schema@.gap.corrected IS 'the consumers with a waiting message of which a later copy is lost';
COMMENT ON COLUMN @schema@.gap.recovered IS 'the consumers whose lost messages inboxctl recover has parked, all of them';

ALTER TABLE @schema@.gap_key ADD COLUMN is_stored boolean NOT NULL DEFAULT false,
  ADD COLUMN is_done boolean NOT NULL DEFAULT false, ADD COLUMN last_at timestamptz, ADD COLUMN failed_at timestamptz;
COMMENT ON COLUMN @schema@.gap_key.last_at IS 'the time of the last lost commit with the key';
COMMENT ON COLUMN @schema@.gap_key.failed_at IS 'the time of the last one in which its parked message has failed for good';
COMMENT ON COLUMN @schema@.gap_key.is_done IS 'a lost commit had the inbox row of the key';
COMMENT ON COLUMN @schema@.gap_key.is_stored IS 'a lost commit has parked a delivery, or has handled it without the inbox';
COMMENT ON COLUMN @schema@.gap_key.is_acknowledged IS 'a message is lost; false again if inboxctl recover has accounted for it';

ALTER TABLE @schema@.consumer ADD COLUMN journal_s bigint;
COMMENT ON COLUMN @schema@.consumer.journal_s IS 'the longest time for which a daemon has kept a journal; NULL: none has';

-- For the function find_lacking.
CREATE INDEX action_withdrawn ON @schema@.action (key) WHERE action IN ('forget', 'erase', 'lost');
