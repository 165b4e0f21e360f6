-- SPDX-License-Identifier: MIT
-- 0001: all tables and their triggers.  @schema@ stands for the quoted name of the schema.

-- Keys belong to a consumer by its name, independent of queue, host and handler.  Other tables have its id.
CREATE TABLE @schema@.consumer (
  id               integer GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
  name             text NOT NULL UNIQUE,
  cluster          text,
  places           text[],
  vhost            text NOT NULL,
  queue            text NOT NULL,
  key_rule         text NOT NULL,
  fingerprint_rule text NOT NULL,
  keep_s           bigint NOT NULL,
  dead_letter_broker      text,
  dead_letter_exchange    text,
  dead_letter_routing_key text,
  registered_at    timestamptz NOT NULL DEFAULT clock_timestamp(),
  accepted_at      timestamptz,
  paused_at        timestamptz,
  paused_by        text,
  pause_reason     text
);
COMMENT ON TABLE @schema@.consumer IS 'consumers, with the properties that an operator must accept when they change';
COMMENT ON COLUMN @schema@.consumer.cluster IS 'name of the broker''s cluster, if it has been given one';
COMMENT ON COLUMN @schema@.consumer.places IS
  'nodes of the broker, and its configured addresses; NULL: it was never reached';
COMMENT ON COLUMN @schema@.consumer.queue IS 'empty: the function claim has registered it, and no daemon runs it';
COMMENT ON COLUMN @schema@.consumer.keep_s IS 'retention.keep, the longest of all daemons; 0: forever';
COMMENT ON COLUMN @schema@.consumer.paused_at IS 'NULL: not paused; otherwise no daemon runs messages of this consumer';
COMMENT ON COLUMN @schema@.consumer.dead_letter_exchange IS
  'where dead letters go, as configured at the last start; NULL: there are none';
COMMENT ON COLUMN @schema@.consumer.dead_letter_routing_key IS 'NULL: the message''s own';

CREATE TABLE @schema@.inbox (
  at          timestamptz NOT NULL DEFAULT now(),
  consumer    integer NOT NULL,
  key         bytea NOT NULL,
  fingerprint bytea NOT NULL,
  PRIMARY KEY (consumer, key)
) WITH (autovacuum_vacuum_insert_scale_factor = 0.05, autovacuum_vacuum_scale_factor = 0.02);
COMMENT ON TABLE @schema@.inbox IS 'one row for each key whose work is committed';
COMMENT ON COLUMN @schema@.inbox.at IS 'when the transaction began, by this server''s clock';
COMMENT ON COLUMN @schema@.inbox.key IS
  'kind byte (1 as given, 2 UUID, 3 SHA-256 of a longer one, 4 list, 5 SHA-256 of a longer list, 6 SHA-256 of the body), then the key';
COMMENT ON COLUMN @schema@.inbox.fingerprint IS
  'empty, or two bytes of the SHA-256 of the rule, then 15 bytes of the SHA-256 of the content';

-- Results of handlers.
CREATE TABLE @schema@.result (
  consumer     integer NOT NULL,
  key          bytea NOT NULL,
  at           timestamptz NOT NULL DEFAULT now(),
  content_type text NOT NULL DEFAULT '',
  data         bytea NOT NULL,
  PRIMARY KEY (consumer, key),
  FOREIGN KEY (consumer, key) REFERENCES @schema@.inbox ON DELETE CASCADE
);

-- Keys whose effect outside the database may have begun, and whose work is not committed.  They have no inbox row yet.
CREATE TABLE @schema@.in_progress (
  consumer     integer NOT NULL,
  key          bytea NOT NULL,
  fingerprint  bytea NOT NULL,
  token        bigint NOT NULL,
  until        timestamptz NOT NULL,
  effect       text NOT NULL CHECK (effect IN ('none', 'unknown', 'done')),
  result       bytea,
  content_type text,
  PRIMARY KEY (consumer, key)
);
COMMENT ON TABLE @schema@.in_progress IS 'leases of keys whose effect lies outside the transaction';
COMMENT ON COLUMN @schema@.in_progress.until IS 'until then only the attempt with this token may call or ask';
COMMENT ON COLUMN @schema@.in_progress.effect IS
  'what was known when that attempt began, or what it has reported; so "none" may have become wrong';

CREATE TABLE @schema@.entity (
  version  bigint NOT NULL,
  consumer integer NOT NULL,
  entity   bytea NOT NULL,
  rule     text NOT NULL,
  PRIMARY KEY (consumer, entity)
) WITH (fillfactor = 80);
COMMENT ON TABLE @schema@.entity IS 'the last committed version of each entity; never deleted by inboxd';
COMMENT ON COLUMN @schema@.entity.entity IS 'in the form of a key';
COMMENT ON COLUMN @schema@.entity.rule IS 'the sources of entity and version; a version by other sources proves nothing';

CREATE TABLE @schema@.stream (
  consumer    integer NOT NULL,
  queue       text NOT NULL,
  next_offset bigint NOT NULL CHECK (next_offset >= 0),
  mark        bigint,
  marked_at   bigint,
  PRIMARY KEY (consumer, queue)
);
COMMENT ON TABLE @schema@.stream IS 'where streams go on: each message before next_offset is done or parked';
COMMENT ON COLUMN @schema@.stream.mark IS 'hash of the message before marked_at; void if next_offset is another one';

-- Attempts of redelivered messages that have not ended.  The commit of the work, or the parking, deletes the row.  A
-- row that stays belongs to a message that was running when a whole daemon ended.
CREATE TABLE @schema@.started (
  consumer    integer NOT NULL,
  key         bytea NOT NULL,
  fingerprint bytea NOT NULL,
  count       integer NOT NULL,
  life        bigint NOT NULL,
  at          timestamptz NOT NULL DEFAULT now(),
  PRIMARY KEY (consumer, key, fingerprint)
) WITH (autovacuum_vacuum_scale_factor = 0.02);
COMMENT ON TABLE @schema@.started IS 'redelivered messages that run, or were running when a daemon ended';
COMMENT ON COLUMN @schema@.started.key IS 'as in inbox; of a message without key: made from its body';
COMMENT ON COLUMN @schema@.started.count IS 'lives of a consumer''s process in which it ran';
COMMENT ON COLUMN @schema@.started.life IS 'the last of them; 0: it has taken its count back';

-- Messages that wait for an attempt or for a person, with everything to run them as they were published.
CREATE SEQUENCE @schema@.parked_token;
CREATE TABLE @schema@.parked (
  id          bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
  consumer    integer NOT NULL REFERENCES @schema@.consumer,
  state       text NOT NULL
    CHECK (state IN ('waiting', 'failed', 'mismatch', 'unresolved', 'discarded')),
  reason      text NOT NULL,
  detail      text NOT NULL DEFAULT '',
  sqlstate    text NOT NULL DEFAULT '',
  attempts    integer NOT NULL DEFAULT 0,
  crashes     integer NOT NULL DEFAULT 0,
  losses      integer NOT NULL DEFAULT 0,
  unanswered  integer NOT NULL DEFAULT 0,
  next_at     timestamptz,
  token       bigint NOT NULL DEFAULT nextval('@schema@.parked_token'),
  run_token   bigint,
  parked_at   timestamptz NOT NULL DEFAULT clock_timestamp(),
  changed_at  timestamptz NOT NULL DEFAULT clock_timestamp(),
  key         bytea,
  fingerprint bytea NOT NULL,
  queue       text NOT NULL,
  exchange    bytea NOT NULL,
  routing_key bytea NOT NULL,
  redelivered boolean NOT NULL,
  properties  bytea NOT NULL,
  body        bytea,
  body_size   bigint NOT NULL,
  entity      bytea,
  place       bigint NOT NULL DEFAULT nextval('@schema@.parked_token'),
  original    bigint,
  CHECK (CASE WHEN next_at IS NULL THEN state <> 'waiting' OR entity IS NOT NULL ELSE state = 'waiting' END)
);
COMMENT ON COLUMN @schema@.parked.reason IS
  'mismatch, no_key, unusable_key, too_large, undecodable, rejected, sql_error, retry, broken, crashed, timed_out, daemon_crashed, redelivered, unknown, behind, edited';
COMMENT ON COLUMN @schema@.parked.detail IS
  'with an sqlstate it is the server''s text, which may quote the message: for operators only';
COMMENT ON COLUMN @schema@.parked.losses IS
  'sessions that were lost while it ran, since its last attempt counted; too many of them are a crash';
COMMENT ON COLUMN @schema@.parked.unanswered IS
  'attempts in a row, before the present one, during which the daemon ended';
COMMENT ON COLUMN @schema@.parked.key IS 'as in inbox; NULL: the message has no usable key, so each copy has a row';
COMMENT ON COLUMN @schema@.parked.properties IS
  'property flags and list in the wire form of AMQP 0-9-1: every type and byte as published';
COMMENT ON COLUMN @schema@.parked.body IS 'NULL: in parked_chunk, piece by piece';
COMMENT ON COLUMN @schema@.parked.token IS
  'changes whenever the row is taken or changed, so that work with an older one is void';
COMMENT ON COLUMN @schema@.parked.run_token IS
  'token of the last attempt; while it equals token, that attempt has not ended';
COMMENT ON COLUMN @schema@.parked.entity IS 'messages of this entity with a later place wait behind it, without next_at';
COMMENT ON COLUMN @schema@.parked.original IS 'an operator made this message by editing that one';
CREATE INDEX parked_entity ON @schema@.parked (consumer, entity, place)
  WHERE entity IS NOT NULL AND state NOT IN ('mismatch', 'discarded');
CREATE UNIQUE INDEX parked_key ON @schema@.parked (consumer, key, fingerprint) WHERE key IS NOT NULL;
CREATE INDEX parked_held ON @schema@.parked (consumer) WHERE state <> 'discarded';
CREATE INDEX parked_discarded ON @schema@.parked (consumer, changed_at) WHERE state = 'discarded';
CREATE INDEX parked_due ON @schema@.parked (consumer, next_at) WHERE state = 'waiting';
-- Messages that were parked before their first attempt: looked for after every attempt, among thousands that are due.
CREATE INDEX parked_never_run ON @schema@.parked (consumer, next_at)
  WHERE state = 'waiting' AND reason = 'redelivered' AND attempts = 0;

-- Bodies that are too large for the memory of a process.
CREATE TABLE @schema@.parked_chunk (
  parked bigint NOT NULL REFERENCES @schema@.parked ON DELETE CASCADE,
  seq    integer NOT NULL,
  data   bytea NOT NULL,
  PRIMARY KEY (parked, seq)
);
ALTER TABLE @schema@.parked_chunk ALTER COLUMN data SET STORAGE EXTERNAL;

-- Messages to be published after the commit of the transaction that wrote them.  The publisher deletes a row when the
-- broker has confirmed the message and has not returned it.
CREATE TABLE @schema@.outbox (
  id          bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
  broker      text,
  next_at     timestamptz NOT NULL DEFAULT clock_timestamp(),
  attempts    integer NOT NULL DEFAULT 0,
  created_at  timestamptz NOT NULL DEFAULT clock_timestamp(),
  order_key   text,
  exchange    text,
  routing_key text,
  properties  jsonb,
  body        bytea,
  parked      bigint REFERENCES @schema@.parked ON DELETE CASCADE,
  error       text NOT NULL DEFAULT '',
  is_answer   boolean NOT NULL DEFAULT false,
  correlation_id bytea,
  CHECK (parked IS NOT NULL OR
    (broker IS NOT NULL AND exchange IS NOT NULL AND routing_key IS NOT NULL AND body IS NOT NULL))
) WITH (autovacuum_vacuum_scale_factor = 0.02);
COMMENT ON TABLE @schema@.outbox IS 'messages to be published, by the publisher of their broker';
COMMENT ON COLUMN @schema@.outbox.broker IS
  'its name in the configuration; NULL: a dead letter whose consumer has no dead_letter now';
COMMENT ON COLUMN @schema@.outbox.routing_key IS 'NULL: that of the parked message';
COMMENT ON COLUMN @schema@.outbox.parked IS
  'of a dead letter: the failed message, whose body and properties are read when it is published';
COMMENT ON COLUMN @schema@.outbox.is_answer IS
  'routing_key is a reply_to, in the escape format of bytea; if that queue is gone, the answer is dropped';
COMMENT ON COLUMN @schema@.outbox.correlation_id IS 'of an answer; it may be any bytes, which properties cannot hold';
COMMENT ON COLUMN @schema@.outbox.error IS 'why the last attempt failed';
CREATE INDEX outbox_due ON @schema@.outbox (broker, next_at, id);
CREATE INDEX outbox_order ON @schema@.outbox (broker, order_key, id) WHERE order_key IS NOT NULL;
CREATE UNIQUE INDEX outbox_parked ON @schema@.outbox (parked) WHERE parked IS NOT NULL;

-- One publisher at a time works for a broker, however many daemons share the database.
CREATE TABLE @schema@.outbox_lease (
  broker text PRIMARY KEY,
  token  bigint NOT NULL,
  until  timestamptz NOT NULL
);
COMMENT ON TABLE @schema@.outbox_lease IS 'which publisher works for a broker now, and until when';

-- Other roles than the owner can only add rows, and cannot choose their time and role.
CREATE TABLE @schema@.action (
  id       bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
  at       timestamptz NOT NULL DEFAULT clock_timestamp(),
  role     text NOT NULL DEFAULT session_user,
  person   text,
  action   text NOT NULL,
  consumer integer NOT NULL,
  key      bytea,
  parked   bigint,
  detail   text
);
COMMENT ON TABLE @schema@.action IS 'what operators have done; never deleted by inboxd';
COMMENT ON COLUMN @schema@.action.person IS 'as the client says';

-- Written to and rolled back, to see whether the disk has room.
CREATE UNLOGGED TABLE @schema@.room (
  filler text NOT NULL
);

-- The files functions_*.sql replace these empty functions; a trigger needs one.
CREATE FUNCTION @schema@.write_dead_letter() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN END';
CREATE TRIGGER parked_failed AFTER INSERT ON @schema@.parked
  FOR EACH ROW WHEN (NEW.state IN ('failed', 'mismatch')) EXECUTE FUNCTION @schema@.write_dead_letter();
CREATE TRIGGER parked_state AFTER UPDATE OF state ON @schema@.parked
  FOR EACH ROW
  WHEN ((OLD.state IN ('failed', 'mismatch')) <> (NEW.state IN ('failed', 'mismatch')) AND OLD.state <> 'discarded')
  EXECUTE FUNCTION @schema@.write_dead_letter();

CREATE FUNCTION @schema@.mark_unresolved() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN END';
CREATE TRIGGER parked_unresolved BEFORE INSERT OR UPDATE OF state ON @schema@.parked
  FOR EACH ROW WHEN (NEW.state = 'failed') EXECUTE FUNCTION @schema@.mark_unresolved();

CREATE FUNCTION @schema@.wake_next() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN END';
CREATE TRIGGER parked_done AFTER DELETE ON @schema@.parked
  FOR EACH ROW WHEN (OLD.entity IS NOT NULL) EXECUTE FUNCTION @schema@.wake_next();
CREATE TRIGGER parked_settled AFTER UPDATE OF state, entity ON @schema@.parked FOR EACH ROW
  WHEN (OLD.entity IS NOT NULL AND (NEW.state IN ('mismatch', 'discarded') OR NEW.entity IS DISTINCT FROM OLD.entity))
  EXECUTE FUNCTION @schema@.wake_next();
