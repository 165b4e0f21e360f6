-- SPDX-License-Identifier: MIT
-- Stores counts of the history, so that a chart does not read the history itself.  Only the janitor writes these tables.

CREATE TABLE @schema@.history_count (
  step_s     integer NOT NULL,
  consumer   integer NOT NULL,
  at         timestamptz NOT NULL,
  expires_at timestamptz NOT NULL,
  done       bigint NOT NULL,
  skipped    bigint NOT NULL,
  retried    bigint NOT NULL,
  sent       bigint NOT NULL,
  took       interval NOT NULL,
  PRIMARY KEY (step_s, at, consumer)
);
CREATE INDEX history_count_expiry ON @schema@.history_count (expires_at);
COMMENT ON TABLE @schema@.history_count IS 'the rows of history, counted by minute, by hour and by day';
COMMENT ON COLUMN @schema@.history_count.skipped IS 'stale or superseded messages';
COMMENT ON COLUMN @schema@.history_count.retried IS 'done messages that needed more than one attempt';
COMMENT ON COLUMN @schema@.history_count.took IS 'the total duration of the last attempts of the done messages';

CREATE TABLE @schema@.history_cursor (
  is_only boolean PRIMARY KEY DEFAULT true CHECK (is_only),
  id      bigint NOT NULL
);
COMMENT ON TABLE @schema@.history_cursor IS 'the rows of history up to this id are counted, except those in history_gap';

CREATE TABLE @schema@.history_gap (
  after   bigint PRIMARY KEY,
  ids     int8multirange NOT NULL,
  writers text[] NOT NULL
);
COMMENT ON TABLE @schema@.history_gap IS 'ids of history that had no committed row when the cursor passed them';
COMMENT ON COLUMN @schema@.history_gap.writers IS 'the virtual ids of the transactions that may still commit these rows';
