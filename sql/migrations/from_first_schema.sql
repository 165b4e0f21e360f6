-- SPDX-License-Identifier: MIT
-- Brings the first released schema, 0001_inboxd, to version 2.  The result equals that of 0001_tables and 0002_entries,
-- apart from the order of columns.  No row of inbox, result, parked or parked_chunk is written: keys and fingerprints
-- keep their form, which consumer.key_form names.

COMMENT ON TABLE @schema@.migration IS
  'versions of the schema that were applied, and by which program; 0: functions and views, as last created';

-- ---- views and functions ----

-- Two views get another order of columns, so they are made anew, with the rights of the old ones.  views.sql gives them
-- their queries, and drops the old ones.
ALTER VIEW @schema@.parked_view RENAME TO first_parked_view;
ALTER VIEW @schema@.consumer_view RENAME TO first_consumer_view;
CREATE VIEW @schema@.parked_view AS
  SELECT id, consumer, key, state, reason, detail, sqlstate, attempts, crashes, next_at, parked_at, changed_at, queue,
         exchange, routing_key, redelivered, body_size, entry
  FROM @schema@.first_parked_view;
CREATE VIEW @schema@.consumer_view AS
  SELECT consumer, NULL::text AS broker, vhost, queue, key_rule, fingerprint_rule, NULL::bigint AS keep_s, registered_at,
         accepted_at, dead_letter_exchange, dead_letter_routing_key, NULL::integer AS id, NULL::timestamptz AS paused_at,
         NULL::text AS pause, entry
  FROM @schema@.first_consumer_view;
DO $$
DECLARE
  v_grant record;
BEGIN
  FOR v_grant IN
    SELECT replace(c.relname, 'first_', '') AS view, o.columns, a.grantee
    FROM pg_class c, LATERAL (
      SELECT '', c.relacl UNION ALL
      SELECT format('(%I)', x.attname), x.attacl FROM pg_attribute x WHERE x.attrelid = c.oid) o (columns, acl),
      aclexplode(o.acl) a
    WHERE c.oid IN ('@schema@.first_parked_view'::regclass, '@schema@.first_consumer_view'::regclass) AND
      a.privilege_type = 'SELECT' AND a.grantee <> c.relowner
  LOOP
    EXECUTE format('GRANT SELECT %s ON @schema@.%I TO %s', v_grant.columns, v_grant.view,
      CASE v_grant.grantee WHEN 0 THEN 'PUBLIC' ELSE v_grant.grantee::regrole::text END);
  END LOOP;
END $$;

-- What only the daemon called.  The other functions are replaced, and so keep their rights.
DROP TABLE @schema@.guard;
DROP TRIGGER parked_failed ON @schema@.parked;
DROP TRIGGER parked_state ON @schema@.parked;
DROP FUNCTION
  @schema@.guard_check, @schema@.tell_failed, @schema@.register, @schema@.catch_up, @schema@.park, @schema@.take_due,
  @schema@.take_outgoing, @schema@.outgoing_sent, @schema@.outgoing_postponed, @schema@.forget_old;

-- ---- consumers ----

ALTER TABLE @schema@.consumer RENAME COLUMN identity TO name;
ALTER TABLE @schema@.consumer RENAME CONSTRAINT consumer_identity_key TO consumer_name_key;
ALTER TABLE @schema@.consumer
  ADD COLUMN cluster text,
  ADD COLUMN places text[],
  ADD COLUMN vhost text,
  ADD COLUMN queue text,
  ADD COLUMN keep_s bigint,
  ADD COLUMN dead_letter_broker text,
  ADD COLUMN dead_letter_exchange text,
  ADD COLUMN dead_letter_routing_key text,
  ADD COLUMN paused_at timestamptz,
  ADD COLUMN paused_by text,
  ADD COLUMN pause_reason text,
  ADD COLUMN key_form smallint NOT NULL DEFAULT 1,
  ADD COLUMN has_own_entry boolean NOT NULL DEFAULT true;
ALTER TABLE @schema@.consumer_entry
  ADD COLUMN cluster text,
  ADD COLUMN places text[],
  ADD COLUMN dead_letter_broker text;
-- Each consumer gets the entry with its name, or else a copy of any: an empty queue would say that no daemon runs it.
UPDATE @schema@.consumer c
SET (vhost, queue, dead_letter_exchange, dead_letter_routing_key, has_own_entry) = (
  SELECT coalesce(e.vhost, ''), coalesce(e.queue, ''), e.dead_letter_exchange, e.dead_letter_routing_key,
    e.entry IS NOT DISTINCT FROM c.name
  FROM (SELECT) one LEFT JOIN @schema@.consumer_entry e ON e.consumer = c.id
  ORDER BY e.entry <> c.name, e.entry LIMIT 1);
ALTER TABLE @schema@.consumer
  ALTER COLUMN vhost SET NOT NULL,
  ALTER COLUMN queue SET NOT NULL,
  ALTER COLUMN key_form SET DEFAULT 2;
COMMENT ON COLUMN @schema@.consumer_entry.dead_letter_exchange IS NULL;
COMMENT ON COLUMN @schema@.consumer_entry.dead_letter_routing_key IS NULL;
COMMENT ON TABLE @schema@.consumer IS 'consumers, with the properties that an operator must accept when they change';
COMMENT ON COLUMN @schema@.consumer.cluster IS 'name of the broker''s cluster, if it has been given one';
COMMENT ON COLUMN @schema@.consumer.places IS
  'nodes of the broker, and its configured addresses; NULL: it was never reached';
COMMENT ON COLUMN @schema@.consumer.queue IS 'empty: the function claim has registered it, and no daemon runs it';
COMMENT ON COLUMN @schema@.consumer.paused_at IS 'NULL: not paused; otherwise no daemon runs messages of this consumer';
COMMENT ON COLUMN @schema@.consumer.dead_letter_exchange IS
  'where dead letters go, as configured at the last start; NULL: there are none';
COMMENT ON COLUMN @schema@.consumer.dead_letter_routing_key IS 'NULL: the message''s own';
COMMENT ON COLUMN @schema@.consumer.keep_s IS
  'retention.keep, the longest of all daemons; 0: forever; NULL: no daemon has said it yet, and nothing is deleted';
COMMENT ON COLUMN @schema@.consumer.key_form IS
  '1: lists in keys have lengths of two bytes, and fingerprints begin with a kind byte; 2: as the columns of inbox say';
COMMENT ON COLUMN @schema@.consumer.has_own_entry IS
  'whether broker, queue and dead letters in this row are those of an entry with this name; see consumer_entry';
COMMENT ON TABLE @schema@.consumer_entry IS 'further entries of a consumer; the columns are as in consumer';

-- ---- inbox and parked messages ----

DROP INDEX @schema@.inbox_age;
COMMENT ON TABLE @schema@.inbox IS 'one row for each key whose work is committed';
COMMENT ON COLUMN @schema@.inbox.at IS 'when the transaction began, by this server''s clock';
COMMENT ON COLUMN @schema@.inbox.key IS
  'kind byte (1 as given, 2 UUID, 3 SHA-256 of a longer one, 4 list, 5 SHA-256 of a longer list, 6 SHA-256 of the body), then the key';
COMMENT ON COLUMN @schema@.inbox.fingerprint IS
  'empty, or two bytes of the SHA-256 of the rule, then 15 bytes of the SHA-256 of the content';

-- With a constant default the table is not rewritten.  take_due replaces the place 0.
ALTER TABLE @schema@.parked
  ALTER COLUMN entry DROP NOT NULL,
  ADD COLUMN unanswered integer NOT NULL DEFAULT 0,
  ADD COLUMN entity bytea,
  ADD COLUMN place bigint NOT NULL DEFAULT 0,
  ADD COLUMN original bigint,
  DROP CONSTRAINT parked_check,
  ADD CONSTRAINT parked_check
    CHECK (CASE WHEN next_at IS NULL THEN state <> 'waiting' OR entity IS NOT NULL ELSE state = 'waiting' END);
ALTER TABLE @schema@.parked ALTER COLUMN place SET DEFAULT nextval('@schema@.parked_token');
DROP INDEX @schema@.parked_keyless;
ALTER INDEX @schema@.parked_kept RENAME TO parked_never_run;
CREATE INDEX parked_entity ON @schema@.parked (consumer, entity, place)
  WHERE entity IS NOT NULL AND state NOT IN ('mismatch', 'discarded');
CREATE INDEX parked_discarded ON @schema@.parked (consumer, changed_at) WHERE state = 'discarded';
COMMENT ON COLUMN @schema@.parked.fingerprint IS NULL;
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
COMMENT ON COLUMN @schema@.parked.entry IS 'the entry that parked it or ran it last; NULL: that with the consumer''s name';

-- ---- new tables and triggers, as in 0001_tables ----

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

CREATE TABLE @schema@.outbox_lease (
  broker text PRIMARY KEY,
  token  bigint NOT NULL,
  until  timestamptz NOT NULL
);
COMMENT ON TABLE @schema@.outbox_lease IS 'which publisher works for a broker now, and until when';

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

CREATE UNLOGGED TABLE @schema@.room (
  filler text NOT NULL
);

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

-- ---- dead letters ----

-- The name of their broker is not stored.  They wait for it until their consumer is registered again.
INSERT INTO @schema@.outbox (id, next_at, attempts, created_at, exchange, routing_key, parked, error)
OVERRIDING SYSTEM VALUE
SELECT o.id, o.next_at, o.attempts, o.created_at, e.dead_letter_exchange, e.dead_letter_routing_key, o.parked, o.error
FROM @schema@.outgoing o LEFT JOIN @schema@.consumer_entry e USING (consumer, entry);
SELECT setval('@schema@.outbox_id_seq', s.last_value, s.is_called) FROM @schema@.outgoing_id_seq s;
-- Without rows until views.sql replaces it, so that it keeps its rights and the views that are built on it.
CREATE OR REPLACE VIEW @schema@.outgoing_view AS
  SELECT NULL::bigint AS id, NULL::text AS consumer, NULL::text AS entry, NULL::text AS kind, NULL::bigint AS parked,
         NULL::text AS exchange, NULL::text AS routing_key, NULL::integer AS attempts, NULL::timestamptz AS next_at,
         NULL::text AS error, NULL::timestamptz AS created_at
  WHERE false;
DROP TABLE @schema@.outgoing;
DELETE FROM @schema@.consumer_entry e USING @schema@.consumer c WHERE c.id = e.consumer AND c.name = e.entry;
