-- SPDX-License-Identifier: MIT
-- 0002: several consumers of a configuration may share one row of consumer, and keys have two forms.
-- from_first_schema.sql leads to this version, too.

ALTER TABLE @schema@.consumer
  ALTER COLUMN keep_s DROP NOT NULL,
  ADD COLUMN key_form smallint NOT NULL DEFAULT 2,
  ADD COLUMN has_own_entry boolean NOT NULL DEFAULT true;
COMMENT ON COLUMN @schema@.consumer.keep_s IS
  'retention.keep, the longest of all daemons; 0: forever; NULL: no daemon has said it yet, and nothing is deleted';
COMMENT ON COLUMN @schema@.consumer.key_form IS
  '1: lists in keys have lengths of two bytes, and fingerprints begin with a kind byte; 2: as the columns of inbox say';
COMMENT ON COLUMN @schema@.consumer.has_own_entry IS
  'whether broker, queue and dead letters in this row are those of an entry with this name; see consumer_entry';

-- An entry is a consumer as a configuration names it.  With the option identity it has the keys of another name.
CREATE TABLE @schema@.consumer_entry (
  consumer integer NOT NULL REFERENCES @schema@.consumer,
  entry    text NOT NULL,
  cluster  text,
  places   text[],
  vhost    text NOT NULL,
  queue    text NOT NULL,
  dead_letter_broker      text,
  dead_letter_exchange    text,
  dead_letter_routing_key text,
  PRIMARY KEY (consumer, entry)
);
COMMENT ON TABLE @schema@.consumer_entry IS 'further entries of a consumer; the columns are as in consumer';

ALTER TABLE @schema@.parked ADD COLUMN entry text;
COMMENT ON COLUMN @schema@.parked.entry IS 'the entry that parked it or ran it last; NULL: that with the consumer''s name';
