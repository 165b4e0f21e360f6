-- SPDX-License-Identifier: MIT
-- Gives delayed messages a name, by which they can be cancelled or replaced.

ALTER TABLE @schema@.outbox_delayed ADD COLUMN name text COLLATE "C";
COMMENT ON COLUMN @schema@.outbox_delayed.name IS 'the name of a timeout; NULL for a message of the function publish';
CREATE UNIQUE INDEX outbox_delayed_name_key ON @schema@.outbox_delayed (name) WHERE name IS NOT NULL;
