-- SPDX-License-Identifier: MIT
-- Stores what an earlier retention may have deleted, and which gaps only add to a resolved one.

ALTER TABLE @schema@.consumer ADD COLUMN expired_until timestamptz;
COMMENT ON COLUMN @schema@.consumer.expired_until IS 'keys from before this time may have been deleted under an earlier keep_s';

CREATE FUNCTION @schema@.note_expiry() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END';
CREATE TRIGGER consumer_retention BEFORE UPDATE OF keep_s ON @schema@.consumer
  FOR EACH ROW WHEN (OLD.keep_s <> 0 AND OLD.keep_s IS DISTINCT FROM NEW.keep_s) EXECUTE FUNCTION @schema@.note_expiry();

-- Earlier retentions were not recorded, so the last sweep may have had the shortest one.
UPDATE @schema@.consumer SET expired_until = l.swept_at - interval '1 minute' FROM @schema@.lineage l WHERE l.swept_at IS NOT NULL;

ALTER TABLE @schema@.gap ADD COLUMN part_of integer;
COMMENT ON COLUMN @schema@.gap.part_of IS 'the resolved gap in which all its commits were lost; a daemon has reported them late';
