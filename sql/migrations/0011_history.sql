-- SPDX-License-Identifier: MIT
-- Keeps handled messages, lets operators find messages by their values, and replays them.

-- The partitions inherit from this table.  Unlike a declared partition, such a child is dropped without a lock on its
-- parent, so that retention never makes a worker wait for a search or a dump.
CREATE SEQUENCE @schema@.history_id;
CREATE TABLE @schema@.history (
  id          bigint PRIMARY KEY,
  at          timestamptz NOT NULL,
  finished_at timestamptz NOT NULL,
  expires_at  timestamptz NOT NULL,
  parked_at   timestamptz,
  erased_at   timestamptz,
  replay_of   bigint,
  replay      integer,
  consumer    integer NOT NULL,
  rules       integer,
  attempts    integer,
  has_omitted boolean NOT NULL DEFAULT false,
  outcome     text NOT NULL,
  route       text,
  host        text,
  message_id  text,
  key         bytea,
  entity      bytea,
  group_name  bytea,
  terms       text[] COLLATE "C" NOT NULL,
  exchange    bytea,
  routing_key bytea,
  properties  bytea,
  body        bytea
);
ALTER SEQUENCE @schema@.history_id OWNED BY @schema@.history.id;
CREATE INDEX history_at ON @schema@.history (at);
-- Each search reads the whole pending list of such an index, and a longer list would not make inserts cheaper.
CREATE INDEX history_terms ON @schema@.history USING gin (terms) WITH (gin_pending_list_limit = 64);
COMMENT ON TABLE @schema@.history IS 'handled messages and those that they sent, written in the commit of the work';
COMMENT ON COLUMN @schema@.history.at IS 'when the last attempt began';
COMMENT ON COLUMN @schema@.history.outcome IS
  'of a handled message: done, stale, superseded; of one that it published: sent, cancelled, withheld';
COMMENT ON COLUMN @schema@.history.has_omitted IS 'the option history.omit has removed a part';
COMMENT ON COLUMN @schema@.history.message_id IS 'of a published message, whose properties and body are not kept';
COMMENT ON COLUMN @schema@.history.terms IS 'what the message is found by: see the function term';

CREATE TABLE @schema@.replay (
  id          integer GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
  consumer    integer NOT NULL REFERENCES @schema@.consumer ON DELETE CASCADE,
  request     bytea NOT NULL,
  sends       boolean NOT NULL,
  effects     text[] NOT NULL,
  messages    bigint NOT NULL DEFAULT 0,
  unparked    bigint NOT NULL DEFAULT 0,
  spacing     interval NOT NULL DEFAULT '1 us',
  skipped     bigint NOT NULL DEFAULT 0,
  started_at  timestamptz NOT NULL DEFAULT clock_timestamp(),
  next_at     timestamptz NOT NULL DEFAULT clock_timestamp(),
  stopped_at  timestamptz
);
COMMENT ON COLUMN @schema@.replay.request IS 'a hash of the selection, by which a repeated command finds its replay';
COMMENT ON COLUMN @schema@.replay.sends IS 'whether the handlers may publish';
COMMENT ON COLUMN @schema@.replay.effects IS 'the routes or handlers that may have effects outside the database';
COMMENT ON COLUMN @schema@.replay.unparked IS 'the number of its rows in replay_item';
COMMENT ON COLUMN @schema@.replay.spacing IS 'the time between two messages';
COMMENT ON COLUMN @schema@.replay.skipped IS 'messages that were erased or had expired before their turn';
COMMENT ON COLUMN @schema@.replay.next_at IS 'the earliest time of the next message, by the rate';

CREATE TABLE @schema@.replay_item (
  replay  integer NOT NULL REFERENCES @schema@.replay ON DELETE CASCADE,
  history bigint NOT NULL,
  PRIMARY KEY (replay, history)
);
COMMENT ON TABLE @schema@.replay_item IS 'the messages of a replay that are not parked for it yet';

ALTER TABLE @schema@.parked
  ADD COLUMN terms        text[] COLLATE "C",
  ADD COLUMN replay       integer,
  ADD COLUMN replay_of    bigint,
  ADD COLUMN original_key bytea;
COMMENT ON COLUMN @schema@.parked.replay_of IS 'the row of history that this message replays';
COMMENT ON COLUMN @schema@.parked.original_key IS 'of a replayed message: the key that its handler sees';
CREATE INDEX parked_terms ON @schema@.parked USING gin (terms) WITH (gin_pending_list_limit = 64) WHERE terms IS NOT NULL;
CREATE INDEX parked_replay ON @schema@.parked (replay, replay_of) WHERE replay IS NOT NULL;

ALTER TABLE @schema@.outbox ADD COLUMN history bigint;
ALTER TABLE @schema@.outbox_delayed ADD COLUMN history bigint;
CREATE INDEX outbox_history ON @schema@.outbox (history) WHERE history IS NOT NULL;
CREATE INDEX outbox_delayed_history ON @schema@.outbox_delayed (history) WHERE history IS NOT NULL;

ALTER TABLE @schema@.rules ADD COLUMN traits jsonb NOT NULL DEFAULT '{}';
COMMENT ON COLUMN @schema@.rules.traits IS 'what else the last daemon has said of each route: see src/inbox/history.c';

-- These functions get another parameter.
SET LOCAL client_min_messages = warning;
DROP FUNCTION IF EXISTS @schema@.park_message, @schema@.park_untried, @schema@.readmit;
