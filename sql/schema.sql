-- SPDX-License-Identifier: MIT
-- Shows today's tables, indexes and triggers, as the migrations leave them.  It is only for reading.
--
-- `make schema` writes this file.  To change a table, add a migration.  See "The SQL" in docs/internals.md.

CREATE SEQUENCE history_id;
CREATE SEQUENCE last_value MINVALUE -9223372036854775808 CYCLE;
GRANT USAGE ON SEQUENCE last_value TO PUBLIC;
CREATE SEQUENCE parked_token;

-- what operators have done; never deleted by inboxd
-- Other roles than the owner can only add rows, and cannot choose their time and role.
CREATE TABLE action (
  id       bigint GENERATED ALWAYS AS IDENTITY,
  at       timestamptz NOT NULL DEFAULT clock_timestamp(),
  role     text NOT NULL DEFAULT SESSION_USER,
  -- as the client says
  person   text,
  action   text NOT NULL,
  consumer integer NOT NULL,
  key      bytea,
  parked   bigint,
  detail   text,
  PRIMARY KEY (id)
);
-- For the function renamed_to.  Nearly all other actions are about single messages.
CREATE INDEX action_names ON action (id) WHERE action IN ('rename', 'accept');
CREATE INDEX action_parked ON action (parked) WHERE parked IS NOT NULL;
-- For the function find_lacking.
CREATE INDEX action_withdrawn ON action (key) WHERE action IN ('forget', 'erase', 'lost');

-- what the attempt with this token of in_progress has committed
-- Programs only insert here, so their transactions never conflict because of this table.
CREATE TABLE commit_mark (
  token   bigint NOT NULL,
  -- a mark has the id of its transaction; -1, -2 and so on count transactions that publish; 0 extends the lease until
  -- "at"
  number  bigint NOT NULL,
  -- the session that has committed; NULL: the program has acknowledged its message
  backend integer,
  at      timestamptz NOT NULL,
  -- commit, publishing or extension: see number
  kind    text NOT NULL GENERATED ALWAYS AS (CASE WHEN number > 0 THEN 'commit' WHEN number = 0 THEN 'extension' ELSE
      'publishing' END) STORED,
  PRIMARY KEY (token, number)
) WITH (vacuum_truncate=false);

-- consumers, with the properties that an operator must accept when they change
-- Keys belong to a consumer by its name, independent of queue, host and handler.  Other tables have its id.
CREATE TABLE consumer (
  id                      integer GENERATED ALWAYS AS IDENTITY,
  name                    text NOT NULL,
  -- name of the broker's cluster, if it has been given one
  cluster                 text,
  -- nodes of the broker, and its configured addresses; NULL: it was never reached
  places                  text[],
  vhost                   text NOT NULL,
  -- empty: the function claim has registered it, and no daemon runs it
  queue                   text NOT NULL,
  key_rule                text NOT NULL,
  fingerprint_rule        text NOT NULL,
  -- retention.keep, the longest of all daemons; 0: forever; NULL: no daemon has said it yet, and nothing is deleted
  keep_s                  bigint,
  dead_letter_broker      text,
  -- where dead letters go, as configured at the last start; NULL: there are none
  dead_letter_exchange    text,
  -- NULL: the message's own
  dead_letter_routing_key text,
  registered_at           timestamptz NOT NULL DEFAULT clock_timestamp(),
  accepted_at             timestamptz,
  -- NULL: not paused; otherwise no daemon runs messages of this consumer
  paused_at               timestamptz,
  paused_by               text,
  pause_reason            text,
  -- 1: lists in keys have lengths of two bytes, and fingerprints begin with a kind byte; 2: as the columns of inbox say
  key_form                smallint NOT NULL DEFAULT 2,
  -- whether broker, queue and dead letters in this row are those of an entry with this name; see consumer_entry
  has_own_entry           boolean NOT NULL DEFAULT true,
  -- when an operator last accepted other rules for keys or fingerprints
  rekeyed_at              timestamptz,
  -- the routes that have handled messages, with their key rules: see src/config/route_keys.h; NULL: it runs without
  routes                  bytea,
  -- hides its search values in the header inboxd-about: see salt_term
  salt                    uuid DEFAULT gen_random_uuid(),
  -- a change lets each open circuit breaker try a message at once
  resumed_at              timestamptz,
  -- the longest time for which a daemon has kept a journal; NULL: none has
  journal_s               bigint,
  -- keys from before this time may have been deleted under an earlier keep_s
  expired_until           timestamptz,
  -- the first queue; it tells follow-ups from those of a consumer of this name elsewhere
  id_seed                 text,
  -- the shards whose keys it has got, by their queues: see conf/copy-keys.sh
  copied_from             jsonb NOT NULL DEFAULT '{}',
  -- the shards that have got its keys, likewise
  copied_to               jsonb NOT NULL DEFAULT '{}',
  PRIMARY KEY (id),
  UNIQUE (name)
);
CREATE TRIGGER consumer_retention BEFORE UPDATE OF keep_s ON consumer
  FOR EACH ROW WHEN (old.keep_s <> 0 AND old.keep_s IS DISTINCT FROM new.keep_s)
  EXECUTE FUNCTION note_expiry();

-- further entries of a consumer; the columns are as in consumer
-- An entry is a consumer as a configuration names it.  With the option identity it has the keys of another name.
CREATE TABLE consumer_entry (
  consumer                integer NOT NULL,
  entry                   text NOT NULL,
  cluster                 text,
  places                  text[],
  vhost                   text NOT NULL,
  queue                   text NOT NULL,
  dead_letter_broker      text,
  dead_letter_exchange    text,
  dead_letter_routing_key text,
  PRIMARY KEY (consumer, entry),
  FOREIGN KEY (consumer) REFERENCES consumer(id)
);

-- the daemons that have worked here, by the id in the file of their state_directory
CREATE TABLE daemon (
  id             bigint NOT NULL,
  host           text NOT NULL,
  -- the last start or restore of the server after which the daemon has looked for lost commits
  incarnation    bigint NOT NULL,
  -- a daemon numbers its commits by ticks; those below this one are checked
  tick           bigint NOT NULL,
  -- its rows in "witness" below this tick were deleted
  pruned         bigint NOT NULL,
  seen_at        timestamptz NOT NULL,
  -- it has signed off, or has not answered; so the database has all its commits
  left_at        timestamptz,
  -- another daemon wants to know whether it still runs; each record of a login answers
  asked_at       timestamptz,
  -- the last seen_at before this incarnation
  former_seen_at timestamptz,
  PRIMARY KEY (id)
);

-- parked messages that a worker has taken together, while they have these tokens
CREATE TABLE due_batch (
  consumer integer NOT NULL,
  id       bigint NOT NULL,
  rules    integer NOT NULL,
  taken_at timestamptz NOT NULL,
  until    timestamptz NOT NULL,
  parked   bigint[] NOT NULL,
  tokens   bigint[] NOT NULL,
  groups   bytea[],
  -- what each group has paid of a low rate for its one message
  spacing  interval,
  PRIMARY KEY (consumer, id)
) WITH (toast_tuple_target=8160, vacuum_truncate=false, toast.vacuum_truncate=false);
-- The expression keeps the planner from taking it for the primary key.
CREATE INDEX due_batch_taken ON due_batch ((consumer + 0), taken_at);

-- the last committed version of each entity; never deleted by inboxd
CREATE TABLE entity (
  version  bigint NOT NULL,
  consumer integer NOT NULL,
  -- in the form of a key
  entity   bytea NOT NULL,
  -- the sources of entity and version; a version by other sources proves nothing
  rule     text NOT NULL,
  -- parked messages up to this place have arrived before the one with this version
  place    bigint NOT NULL DEFAULT 0,
  PRIMARY KEY (consumer, entity)
) WITH (fillfactor=80);

-- times whose commits the database has lost, by a failover or a restore
CREATE TABLE gap (
  id             integer NOT NULL,
  incarnation    bigint NOT NULL,
  -- the database has all commits up to this time
  since          timestamptz NOT NULL,
  -- the last commit that is known to be lost
  until          timestamptz NOT NULL,
  found_at       timestamptz NOT NULL DEFAULT clock_timestamp(),
  -- the acknowledged messages that are known to be lost
  messages       bigint NOT NULL DEFAULT 0,
  -- the timeouts that were held
  timeouts       bigint NOT NULL DEFAULT 0,
  -- gap_key names every lost message
  has_all_keys   boolean NOT NULL DEFAULT true,
  -- it names every key whose outside call or program has run in the gap
  has_all_calls  boolean NOT NULL DEFAULT true,
  -- a parked message may have run before its time in the gap
  has_early_run  boolean NOT NULL DEFAULT false,
  -- settle_gap has seen the reports of the daemons
  is_settled     boolean NOT NULL DEFAULT false,
  -- from here on, values of parked.place are reserved for recovered messages
  first_place    bigint NOT NULL,
  -- how many of them are used
  places         bigint NOT NULL DEFAULT 0,
  resolved_at    timestamptz,
  -- a daemon has vanished, and nobody has found a lost commit
  is_presumed    boolean NOT NULL DEFAULT false,
  -- the consumers whose lost messages inboxctl recover has parked, all of them
  recovered      text[] NOT NULL DEFAULT '{}'::text[],
  -- the resolved gap in which all its commits were lost; a daemon has reported them late
  part_of        integer,
  -- the lost messages of all consumers have had their turns
  is_recovered   boolean NOT NULL DEFAULT false,
  -- the last sign of life from inboxctl recover
  advanced_at    timestamptz,
  -- an application or an operator may have cancelled timeouts in it
  has_lost_trace boolean NOT NULL DEFAULT false,
  -- the consumers whose run of copy-keys.sh is lost; 0 stands for any
  resharded      integer[] NOT NULL DEFAULT '{}'::integer[],
  PRIMARY KEY (id)
);

-- the keys of lost commits
CREATE TABLE gap_key (
  gap             integer NOT NULL,
  -- its name, because its row may be lost, too; empty for the name of a timeout: see note_timeout
  consumer        text NOT NULL,
  key             bytea NOT NULL,
  at              timestamptz NOT NULL,
  -- a message is lost; false again if inboxctl recover has accounted for it
  is_acknowledged boolean NOT NULL,
  -- what has run for the key, and may have had an effect outside the database
  outside         text,
  -- a lost commit has parked a delivery, or has handled it without the inbox
  is_stored       boolean NOT NULL DEFAULT false,
  -- a lost commit had the inbox row of the key
  is_done         boolean NOT NULL DEFAULT false,
  -- the time of the last lost commit with the key
  last_at         timestamptz,
  -- the time of the last one in which its parked message has failed for good
  failed_at       timestamptz,
  -- when its work was committed in the gap, or may have been
  ran_at          timestamptz,
  PRIMARY KEY (gap, consumer, key),
  CHECK (outside IN ('call', 'program'))
) WITH (vacuum_truncate=false, toast.vacuum_truncate=false);

-- groups that have used their rate, or that an endpoint has refused
CREATE TABLE group_limit (
  consumer integer NOT NULL,
  name     bytea NOT NULL,
  -- no message of the group begins earlier
  free_at  timestamptz NOT NULL,
  -- the backoff after the last refusal; NULL: there was none
  hold_ms  bigint,
  -- the messages that have begun since that refusal
  begun    bigint,
  PRIMARY KEY (name, consumer)
) WITH (fillfactor=80, vacuum_truncate=false, toast.vacuum_truncate=false);

-- when to look at a group again; the earliest row of a group counts
-- Whoever changes a message only inserts here, so transactions never wait for each other because of a group.
CREATE TABLE group_turn (
  at    timestamptz NOT NULL,
  rules integer NOT NULL,
  name  bytea NOT NULL,
  -- the earliest next_at of the messages that rely on this turn; NULL: none does
  since timestamptz
) WITH (vacuum_truncate=false, toast.vacuum_truncate=false);
ALTER TABLE group_turn REPLICA IDENTITY FULL;
-- The condition is always true.  It keeps a lookup by name from this index.
CREATE INDEX group_turn_due ON group_turn (rules, at) WHERE rules >= 0;
CREATE INDEX group_turn_name ON group_turn (name, at);

-- handled messages and those that they sent, written in the commit of the work
CREATE TABLE history (
  id           bigint NOT NULL,
  -- when the last attempt began
  at           timestamptz NOT NULL,
  finished_at  timestamptz NOT NULL,
  expires_at   timestamptz NOT NULL,
  parked_at    timestamptz,
  erased_at    timestamptz,
  replay_of    bigint,
  replay       integer,
  consumer     integer NOT NULL,
  rules        integer,
  attempts     integer,
  -- the option history.omit has removed a part
  has_omitted  boolean NOT NULL DEFAULT false,
  -- of a handled message: done, stale, superseded; of one that it published: outbox, sent, unconfirmed, cancelled,
  -- withheld
  outcome      text NOT NULL,
  route        text,
  host         text,
  -- of a published message, whose properties and body are not kept
  message_id   text,
  key          bytea,
  entity       bytea,
  group_name   bytea,
  -- what the message is found by: see the function term
  terms        text[] COLLATE "C" NOT NULL,
  exchange     bytea,
  routing_key  bytea,
  properties   bytea,
  body         bytea,
  -- as in parked; the messages that it has sent have it in the term ":of"
  uid          bigint,
  -- an operator has forgotten its key, so it is not replayed
  is_withdrawn boolean,
  -- its outside call and its errors: see handled_past.  It may quote the message
  past         jsonb,
  PRIMARY KEY (id)
) WITH (vacuum_truncate=false, toast.vacuum_truncate=false);
CREATE INDEX history_at ON history (at);
-- Each search reads the whole pending list of such an index, and a longer list would not make inserts cheaper.
CREATE INDEX history_terms ON history USING gin (terms) WITH (gin_pending_list_limit='64');

-- the rows of history, counted by minute, by hour and by day
CREATE TABLE history_count (
  step_s     integer NOT NULL,
  consumer   integer NOT NULL,
  at         timestamptz NOT NULL,
  expires_at timestamptz NOT NULL,
  done       bigint NOT NULL,
  -- stale or superseded messages
  skipped    bigint NOT NULL,
  -- done messages that needed more than one attempt
  retried    bigint NOT NULL,
  sent       bigint NOT NULL,
  -- the total duration of the last attempts of the done messages
  took       interval NOT NULL,
  PRIMARY KEY (step_s, at, consumer)
) WITH (vacuum_truncate=false);
CREATE INDEX history_count_expiry ON history_count (expires_at);

-- the rows of history up to this id are counted, except those in history_gap
CREATE TABLE history_cursor (
  is_only boolean NOT NULL DEFAULT true,
  id      bigint NOT NULL,
  PRIMARY KEY (is_only),
  CHECK (is_only)
);

-- ids of history that had no committed row when the cursor passed them
CREATE TABLE history_gap (
  after   bigint NOT NULL,
  ids     int8multirange NOT NULL,
  -- the virtual ids of the transactions that may still commit these rows
  writers text[] NOT NULL,
  PRIMARY KEY (after)
) WITH (vacuum_truncate=false, toast.vacuum_truncate=false);

-- leases of keys whose effect lies outside the transaction
-- Keys whose effect outside the database may have begun, and whose work is not committed.  They have no inbox row yet.
CREATE TABLE in_progress (
  consumer     integer NOT NULL,
  key          bytea NOT NULL,
  fingerprint  bytea NOT NULL,
  token        bigint NOT NULL,
  -- until then only the attempt with this token may call or ask
  until        timestamptz NOT NULL,
  -- what was known when that attempt began, or what it has reported; denied: it had no effect, but an earlier one may
  -- have
  effect       text NOT NULL,
  result       bytea,
  content_type text,
  -- as in parked
  revision     bigint NOT NULL DEFAULT 0,
  -- effect has been denied, and becomes that again in place of none
  was_unknown  boolean NOT NULL DEFAULT false,
  -- the key that the other side knows, if the rules have changed since
  called_key   bytea,
  -- the start of the last attempt with real commits; NULL for an outside call
  began_at     timestamptz,
  -- the server process of the worker of that attempt; 0 behind a pooler; NULL when its program can commit no more
  backend      integer,
  -- the key of the row by which that attempt has leased its entity
  entity_key   bytea,
  -- the first commit of an earlier attempt
  committed_at timestamptz,
  -- with the effect unknown: the option `interrupted` is still to be applied, when the message comes back
  is_undecided boolean NOT NULL DEFAULT false,
  -- call or program: the lease of a key; row: of a parked message without a key; entity: of the entity of either
  kind         text NOT NULL GENERATED ALWAYS AS (CASE WHEN key >= '\xff' THEN 'entity' WHEN key >= '\xfd' THEN 'row'
      WHEN began_at IS NULL THEN 'call' ELSE 'program' END) STORED,
  -- as in inbox
  labels       bytea,
  PRIMARY KEY (consumer, key),
  CHECK (effect IN ('none', 'unknown', 'done', 'denied', 'failed'))
) WITH (vacuum_truncate=false, toast.vacuum_truncate=false);

-- one row for each key whose work is committed
CREATE TABLE inbox (
  -- when the transaction began, by this server's clock
  at          timestamptz NOT NULL DEFAULT now(),
  consumer    integer NOT NULL,
  -- kind byte (1 as given, 2 UUID, 3 SHA-256 of a longer one, 4 list, 5 SHA-256 of a longer list, 6 SHA-256 of the
  -- body), then the key
  key         bytea NOT NULL,
  -- empty, or two bytes of the SHA-256 of the rule, then 15 bytes of the SHA-256 of the content
  fingerprint bytea NOT NULL,
  -- hashes of type, user and routing key: see src/message/labels.h
  labels      bytea,
  PRIMARY KEY (consumer, key)
) WITH (autovacuum_vacuum_insert_scale_factor=0.05, autovacuum_vacuum_scale_factor=0.02, vacuum_truncate=false, toast.vacuum_truncate=false);

-- messages without a key that a program has acknowledged, until the broker knows that
CREATE TABLE keyless_run (
  token      bigint NOT NULL,
  consumer   integer NOT NULL,
  -- the server process of the worker; 0 behind a pooler; NULL: it has given up
  backend    integer,
  -- with tag, names the delivery; 0: tag is the id of a parked message
  connection bigint NOT NULL,
  tag        bigint NOT NULL,
  at         timestamptz NOT NULL,
  until      timestamptz NOT NULL,
  hash       bytea NOT NULL,
  PRIMARY KEY (token)
) WITH (autovacuum_vacuum_scale_factor=0.02, vacuum_truncate=false, toast.vacuum_truncate=false);
CREATE INDEX keyless_run_hash ON keyless_run (consumer, hash);

-- the database in which daemons work; without a row, none has used the schema
CREATE TABLE lineage (
  is_only       boolean NOT NULL DEFAULT true,
  -- it stays through failovers, restores and moves; an adopted copy gets another one
  id            bigint NOT NULL,
  -- when this database took the place of its predecessor
  since         timestamptz NOT NULL,
  -- from here to "relation": as server_identity returns them
  system        bigint,
  timeline      bigint,
  port          integer NOT NULL,
  database      oid NOT NULL,
  database_name text NOT NULL,
  relation      oid NOT NULL,
  -- no janitor has deleted a key after this time
  swept_at      timestamptz,
  -- the traces in "witness" below this tick were deleted
  pruned        bigint NOT NULL DEFAULT 0,
  -- what the server's clock showed while it disagreed with that of a daemon
  misdated      tstzrange,
  -- when that was seen last, by the daemon's clock
  misdated_at   timestamptz,
  -- mend_times has run since
  is_mended     boolean NOT NULL DEFAULT true,
  -- a partition is dropped when the snapshots of all standbys are younger
  drop_after    xid,
  drop_asked_at timestamptz,
  -- host and port of the servers that daemons have in their configurations
  addresses     text[],
  -- the time of a failover, until each daemon has reported or has a gap
  awaited_since timestamptz,
  -- the last incarnation that has met a recorded broker, or was adopted
  proven        bigint,
  -- the last incarnation that was refused for an address or a broker
  doubted       bigint,
  -- the last incarnation that an operator has adopted
  adopted       bigint,
  -- the first login in the last incarnation
  entered_at    timestamptz,
  -- the last id of parked at entered_at; no gap can concern later rows
  last_parked   bigint,
  -- the same for outbox
  last_outbox   bigint,
  -- the same for outbox_delayed
  last_delayed  bigint,
  PRIMARY KEY (is_only),
  CHECK (is_only)
);

-- versions of the schema that were applied, and by which program; 0: functions and views, as last created
CREATE TABLE migration (
  version     integer NOT NULL,
  name        text NOT NULL,
  sha256      bytea NOT NULL,
  program     text NOT NULL,
  applied_at  timestamptz NOT NULL DEFAULT clock_timestamp(),
  applied_by  text NOT NULL DEFAULT CURRENT_USER,
  -- of version 0: a hash of the functions and views that migrate has left
  definitions text,
  -- of version 0: a hash of the privileges that it has left, and of its options
  privileges  text,
  PRIMARY KEY (version)
);

-- always empty: the function lock_order_key deletes each row that it inserts
CREATE UNLOGGED TABLE order_lock (
  hash bigint NOT NULL,
  PRIMARY KEY (hash)
) WITH (vacuum_truncate=false);

-- in an adopted copy: the virtual hosts of the original, which no daemon may use here
CREATE TABLE original_queue (
  consumer integer NOT NULL,
  entry    text NOT NULL,
  cluster  text,
  places   text[] NOT NULL,
  vhost    text NOT NULL,
  queue    text NOT NULL,
  PRIMARY KEY (consumer, entry)
);

-- messages to be published, by the publisher of their broker
-- Messages to be published after the commit of the transaction that wrote them.  The publisher deletes a row when the
-- broker has confirmed the message and has not returned it.
CREATE TABLE outbox (
  id             bigint GENERATED ALWAYS AS IDENTITY,
  -- its name in the configuration; NULL: a dead letter whose consumer has no dead_letter now
  broker         text,
  next_at        timestamptz NOT NULL DEFAULT clock_timestamp(),
  attempts       integer NOT NULL DEFAULT 0,
  created_at     timestamptz NOT NULL DEFAULT clock_timestamp(),
  order_key      text,
  exchange       text,
  -- NULL: that of the parked message
  routing_key    text,
  properties     jsonb,
  body           bytea,
  -- of a dead letter: the failed message, whose body and properties are read when it is published
  parked         bigint,
  -- why the last attempt failed
  error          text NOT NULL DEFAULT '',
  -- routing_key is a reply_to, in the escape format of bytea; if that queue is gone, the answer is dropped
  is_answer      boolean NOT NULL DEFAULT false,
  -- of an answer; it may be any bytes, which properties cannot hold
  correlation_id bytea,
  -- of a message with an order_key: the transaction that wrote it
  writer         xid8,
  history        bigint,
  -- the search values of the message that has sent it: see hash_term
  cause_terms    text[] COLLATE "C",
  PRIMARY KEY (id),
  FOREIGN KEY (parked) REFERENCES parked(id) ON DELETE CASCADE,
  CHECK (parked IS NOT NULL OR broker IS NOT NULL AND exchange IS NOT NULL AND routing_key IS NOT NULL AND body IS
      NOT NULL)
) WITH (autovacuum_vacuum_scale_factor=0.02, vacuum_truncate=false, toast.vacuum_truncate=false);
-- The condition keeps a lookup by id from this index.
CREATE INDEX outbox_due ON outbox (broker, next_at, id) WHERE broker IS NOT NULL;
CREATE INDEX outbox_history ON outbox (history) WHERE history IS NOT NULL;
CREATE INDEX outbox_order ON outbox (broker, order_key, id) WHERE order_key IS NOT NULL;
CREATE UNIQUE INDEX outbox_parked ON outbox (parked) WHERE parked IS NOT NULL;
CREATE INDEX outbox_refused ON outbox (broker, created_at) WHERE attempts > 0;
-- The expression is that of the function outbox_lane.
CREATE INDEX outbox_untried ON outbox (broker, ((((hashtext(exchange) # is_answer::integer) & 1048575)::bigint << 40)
    + ((COALESCE(hashtext(routing_key), 0) & 1048575)::bigint << 20) + (COALESCE(hashtext(order_key) | 1, 0) &
    1048575)), id)
  WHERE attempts = 0;

-- where the outbox is published; the columns are as in consumer
CREATE TABLE outbox_broker (
  broker  text NOT NULL,
  cluster text,
  places  text[] NOT NULL,
  vhost   text NOT NULL,
  PRIMARY KEY (broker)
);

-- messages that were published with a delay; they move to outbox when they are due
CREATE TABLE outbox_delayed (
  id                bigint GENERATED ALWAYS AS IDENTITY,
  broker            text NOT NULL,
  due_at            timestamptz NOT NULL,
  order_key         text,
  exchange          text NOT NULL,
  routing_key       text NOT NULL,
  properties        jsonb NOT NULL,
  body              bytea NOT NULL,
  -- the name of a timeout; NULL for a message of the function publish
  name              text COLLATE "C",
  history           bigint,
  -- due_at of a message that a gap holds; that is infinite then
  held_due_at       timestamptz,
  -- as in outbox
  cause_terms       text[] COLLATE "C",
  -- of a timeout: the routing key of the message that has set it; the timeout follows it to a new shard
  cause_routing_key bytea,
  -- a complete recovery ends the hold, so no operator must decide
  awaits_recovery   boolean NOT NULL DEFAULT false,
  PRIMARY KEY (broker, due_at, id)
) WITH (autovacuum_vacuum_scale_factor=0.02, vacuum_truncate=false, toast.vacuum_truncate=false);
CREATE INDEX outbox_delayed_held ON outbox_delayed ((properties ->> 'message_id')) WHERE held_due_at IS NOT NULL;
CREATE INDEX outbox_delayed_history ON outbox_delayed (history) WHERE history IS NOT NULL;
CREATE UNIQUE INDEX outbox_delayed_name_key ON outbox_delayed (name) WHERE name IS NOT NULL;

-- which publisher works for a broker now, and until when
-- One publisher at a time works for a broker, however many daemons share the database.
CREATE TABLE outbox_lease (
  broker text NOT NULL,
  token  bigint NOT NULL,
  until  timestamptz NOT NULL,
  PRIMARY KEY (broker)
) WITH (vacuum_truncate=false, toast.vacuum_truncate=false);

-- describes the calls for a key until its work is committed; it decides nothing
CREATE TABLE outside_call (
  consumer integer NOT NULL,
  key      bytea NOT NULL,
  -- as in parked
  revision bigint NOT NULL,
  -- with a step, it gives the idempotency key: see call_seed
  seed     bytea NOT NULL,
  -- those for which the handler is known to have got an idempotency key; an empty one stands for no step
  steps    bytea[] NOT NULL,
  -- as configured, without credentials
  endpoint text,
  calls    integer NOT NULL,
  -- when the last lease was taken
  at       timestamptz NOT NULL DEFAULT now(),
  PRIMARY KEY (consumer, key, revision)
) WITH (vacuum_truncate=false, toast.vacuum_truncate=false);

-- messages that are acknowledged but not done: they wait, have failed, or need an operator
CREATE TABLE parked (
  id               bigint GENERATED ALWAYS AS IDENTITY,
  consumer         integer NOT NULL,
  state            text NOT NULL,
  -- why it is parked, for people: no_key, unusable_key, no_route, mismatch, too_large, undecodable, rejected,
  -- sql_error, retry, broken, crashed, timed_out, interrupted, daemon_crashed, behind, superseded, unknown, group,
  -- debounce, not_before, held_back, replay, locked, edited, sent_again, redelivered, recovered
  reason           text NOT NULL,
  -- with an sqlstate it is the server's text, which may quote the message: for operators only
  detail           text NOT NULL DEFAULT '',
  sqlstate         text NOT NULL DEFAULT '',
  attempts         integer NOT NULL DEFAULT 0,
  crashes          integer NOT NULL DEFAULT 0,
  -- sessions that were lost while it ran, since its last attempt counted; too many of them are a crash
  losses           integer NOT NULL DEFAULT 0,
  -- attempts in a row, before the present one, during which the daemon ended
  unanswered       integer NOT NULL DEFAULT 0,
  next_at          timestamptz,
  -- changes whenever the row is taken or changed, so that work with an older one is void
  token            bigint NOT NULL DEFAULT nextval('parked_token'),
  -- token of the last attempt; while it equals token, that attempt has not ended
  run_token        bigint,
  parked_at        timestamptz NOT NULL DEFAULT clock_timestamp(),
  changed_at       timestamptz NOT NULL DEFAULT clock_timestamp(),
  -- as in inbox; NULL: the message has no usable key, so each copy has a row
  key              bytea,
  fingerprint      bytea NOT NULL,
  queue            text NOT NULL,
  -- with routing_key: the first ones, also if the message was moved
  exchange         bytea NOT NULL,
  routing_key      bytea NOT NULL,
  redelivered      boolean NOT NULL,
  -- property flags and list in the wire form of AMQP 0-9-1: every type and byte as published
  properties       bytea NOT NULL,
  -- NULL: in parked_chunk, piece by piece
  body             bytea,
  body_size        bigint NOT NULL,
  -- messages of this entity with a later place wait behind it, without next_at
  entity           bytea,
  place            bigint NOT NULL DEFAULT nextval('parked_token'),
  -- an operator made this message by editing that one
  original         bigint,
  -- the entry that parked it or ran it last; NULL: that with the consumer's name
  entry            text,
  -- part of its idempotency key: 0, or the id of the refused message that it corrects; NULL: not decided yet
  revision         bigint,
  -- one of its calls has ended without an outcome
  was_unknown      boolean NOT NULL DEFAULT false,
  -- its route when it was parked last; with the reason no_route, the value for which there is none
  route            text,
  -- its last attempts, the newest first: see note_attempt.  They may quote the message: for operators only
  last_attempts    jsonb,
  -- those that made key, fingerprint, entity and not_before; 0: not known, so a daemon reads the message again
  rules            integer NOT NULL DEFAULT 0,
  -- the time that its publisher has named; next_at is that of the next attempt
  not_before       timestamptz,
  -- an operator has ended its wait for not_before
  is_released      boolean NOT NULL DEFAULT false,
  -- another content has taken its place in the order, so it has no entity
  is_replaced      boolean NOT NULL DEFAULT false,
  -- urgent (by an operator) or retry; before the first attempt: delayed, awaited (the same, and others wait for it) or
  -- replay
  lane             text NOT NULL DEFAULT 'retry',
  -- of its last attempt: see outcome_of
  last_outcome     text NOT NULL DEFAULT 'none',
  -- a batch with this message has failed, so it joins no other batch
  runs_alone       boolean NOT NULL DEFAULT false,
  -- in the form of a key; empty: it names no group; NULL: its rules have none
  group_name       bytea,
  -- the end of its longest wait; NULL: it is not debounced
  debounce_until   timestamptz,
  -- of a debounced message: see compare_versions
  version          bigint,
  terms            text[] COLLATE "C",
  replay           integer,
  -- the row of history that this message replays
  replay_of        bigint,
  -- of a replayed message: the key that its handler sees
  original_key     bytea,
  -- names this content, here and in the history; NULL: stored before schema 14
  uid              bigint,
  -- the row that runs in its place: a newer variant, or the winner of a debounce
  replaced_by      bigint,
  -- at most so many rows lead here by replaced_by
  replaces         integer NOT NULL DEFAULT 0,
  -- an edited copy, which has the key and the facts of its original until a daemon reads it
  is_unread        boolean NOT NULL DEFAULT false,
  -- the consumer does not deduplicate, so this is no variant of the rows with its key
  stands_alone     boolean NOT NULL DEFAULT false,
  -- the end of the last delay that the handler has asked for
  asked_until      timestamptz,
  -- see admission_of; NULL: passed
  admission        text,
  -- its place by its arrival; NULL unless it has taken the place of an older row with its key
  own_place        bigint,
  -- the uid of the copy that an operator has made of it by an edit
  copy_uid         bigint,
  -- as in inbox; NULL: no worker has read them
  labels           bytea,
  -- next_at of a message that a gap holds: see keep_held
  held_next_at     timestamptz,
  -- its handler has answered "wait", so it holds back no message of its entity until it is roused
  is_asleep        boolean NOT NULL DEFAULT false,
  -- when its handler first answered "wait"; wait.limit counts from then
  waits_since      timestamptz,
  -- its deadline; infinity: it runs whatever its deadline is
  not_after        timestamptz,
  -- it has failed, and the statement on_failure is still to run, from this time on; infinity: that has run
  on_failure_at    timestamptz,
  -- those before it last got all its attempts again
  earlier_attempts integer NOT NULL DEFAULT 0,
  PRIMARY KEY (id),
  FOREIGN KEY (consumer) REFERENCES consumer(id),
  CHECK (CASE WHEN replaced_by IS NOT NULL THEN next_at IS NULL AND (state IN ('waiting', 'failed')) AND replaced_by
      <> id WHEN next_at IS NULL THEN state <> 'waiting' OR entity IS NOT NULL ELSE state = 'waiting' END),
  CHECK ((replay IS NULL) = (replay_of IS NULL) AND (lane <> 'replay' OR replay IS NOT NULL) AND (original IS NOT
      NULL OR NOT is_unread)),
  CHECK (lane IN ('urgent', 'retry', 'awaited', 'delayed', 'replay')),
  CHECK (last_outcome IN ('none', 'refused', 'unanswered', 'harmful', 'unreadable', 'failed')),
  CHECK (state IN ('waiting', 'failed', 'mismatch', 'unresolved', 'discarded'))
) WITH (vacuum_truncate=false, toast.vacuum_truncate=false);
CREATE INDEX parked_asleep ON parked (consumer, entity, place) WHERE is_asleep AND entity IS NOT NULL;
CREATE INDEX parked_behind ON parked (consumer) WHERE state = 'waiting' AND next_at IS NULL;
CREATE INDEX parked_contents ON parked (consumer, key, id)
  WHERE key IS NOT NULL AND (state NOT IN ('mismatch', 'discarded'));
CREATE INDEX parked_counted ON parked (consumer, state)
  WHERE state <> 'discarded' AND (state <> 'waiting' OR (lane IN ('urgent', 'retry')));
CREATE INDEX parked_delayed ON parked (consumer) INCLUDE (not_before, is_released, is_asleep)
  WHERE state = 'waiting' AND (lane NOT IN ('urgent', 'retry'));
CREATE INDEX parked_discarded ON parked (consumer, changed_at) WHERE state = 'discarded';
-- Messages that do not wait are in it, too, behind the others: they are read again when the rules change. The condition
-- is always true.  It keeps statements that do not repeat it from this index.
CREATE INDEX parked_due ON parked (consumer, rules, lane, next_at) WHERE rules >= 0;
CREATE INDEX parked_edited ON parked (copy_uid) WHERE copy_uid IS NOT NULL;
CREATE INDEX parked_entity ON parked (consumer, entity, place)
  WHERE entity IS NOT NULL AND (state NOT IN ('mismatch', 'discarded')) AND replaced_by IS NULL;
CREATE INDEX parked_group ON parked (rules, group_name, lane, next_at)
  WHERE group_name IS NOT NULL AND state = 'waiting';
-- These messages run, or may have left a call behind that still runs.
CREATE INDEX parked_group_running ON parked (group_name, consumer, changed_at)
  WHERE group_name IS NOT NULL AND (token = run_token OR runs_alone OR crashes > 0 OR last_outcome = 'unanswered');
CREATE INDEX parked_held ON parked (consumer, id) WHERE held_next_at IS NOT NULL;
CREATE UNIQUE INDEX parked_key ON parked (consumer, key, fingerprint) WHERE key IS NOT NULL;
-- Messages that were parked before their first attempt: looked for after every attempt, among thousands that are due.
CREATE INDEX parked_never_run ON parked (consumer, next_at)
  WHERE state = 'waiting' AND reason = 'redelivered' AND attempts = 0;
CREATE INDEX parked_on_failure ON parked (consumer, on_failure_at) WHERE on_failure_at IS NOT NULL;
CREATE INDEX parked_replaced ON parked (replaced_by) WHERE replaced_by IS NOT NULL;
CREATE INDEX parked_replay ON parked (replay, replay_of) WHERE replay IS NOT NULL;
CREATE INDEX parked_roused ON parked (consumer, entity, place)
  WHERE waits_since IS NOT NULL AND NOT is_asleep AND entity IS NOT NULL AND state <> 'discarded';
CREATE INDEX parked_terms ON parked USING gin (terms) WITH (gin_pending_list_limit='64') WHERE terms IS NOT NULL;
CREATE INDEX parked_unread ON parked (original) WHERE is_unread;
CREATE INDEX parked_winners ON parked (consumer, entity, place) WHERE replaces > 0;
CREATE TRIGGER parked_asleep AFTER UPDATE OF is_asleep ON parked
  FOR EACH ROW WHEN (old.entity IS NOT NULL AND new.is_asleep AND NOT old.is_asleep)
  EXECUTE FUNCTION wake_next();
CREATE TRIGGER parked_dependents AFTER DELETE OR UPDATE OF state, entity ON parked
  FOR EACH ROW WHEN (old.replaces > 0)
  EXECUTE FUNCTION release_replaced();
CREATE TRIGGER parked_done AFTER DELETE ON parked
  FOR EACH ROW WHEN (old.entity IS NOT NULL AND old.replaced_by IS NULL)
  EXECUTE FUNCTION wake_next();
CREATE TRIGGER parked_failed AFTER INSERT ON parked
  FOR EACH ROW WHEN (new.state IN ('failed', 'mismatch'))
  EXECUTE FUNCTION write_dead_letter();
CREATE TRIGGER parked_group_due AFTER INSERT OR UPDATE OF next_at, rules, group_name ON parked
  FOR EACH ROW WHEN (new.group_name IS NOT NULL AND new.next_at IS NOT NULL)
  EXECUTE FUNCTION wake_group('due');
CREATE TRIGGER parked_group_ended AFTER DELETE OR UPDATE OF token ON parked
  FOR EACH ROW WHEN (old.group_name IS NOT NULL AND old.token = old.run_token)
  EXECUTE FUNCTION wake_group('ended');
CREATE TRIGGER parked_holding BEFORE UPDATE ON parked
  FOR EACH ROW WHEN (new.held_next_at IS NOT NULL)
  EXECUTE FUNCTION keep_held();
CREATE TRIGGER parked_settled AFTER UPDATE OF state, entity ON parked
  FOR EACH ROW WHEN (old.entity IS NOT NULL AND ((new.state IN ('mismatch', 'discarded')) OR new.entity IS DISTINCT
    FROM old.entity))
  EXECUTE FUNCTION wake_next();
CREATE TRIGGER parked_state AFTER UPDATE OF state ON parked
  FOR EACH ROW WHEN ((old.state IN ('failed', 'mismatch')) <> (new.state IN ('failed', 'mismatch')) AND old.state <>
    'discarded')
  EXECUTE FUNCTION write_dead_letter();
CREATE TRIGGER parked_unresolved BEFORE INSERT OR UPDATE OF state ON parked
  FOR EACH ROW WHEN (new.state = 'failed')
  EXECUTE FUNCTION mark_unresolved();
CREATE TRIGGER parked_wait_ended AFTER DELETE OR UPDATE OF state, waits_since ON parked
  FOR EACH ROW WHEN (old.waits_since IS NOT NULL)
  EXECUTE FUNCTION end_wait();

-- Bodies that are too large for the memory of a process.
CREATE TABLE parked_chunk (
  parked bigint NOT NULL,
  seq    integer NOT NULL,
  data   bytea NOT NULL,
  PRIMARY KEY (parked, seq),
  FOREIGN KEY (parked) REFERENCES parked(id) ON DELETE CASCADE
) WITH (vacuum_truncate=false, toast.vacuum_truncate=false);
ALTER TABLE parked_chunk ALTER data SET STORAGE EXTERNAL;

-- the names that parked messages wait for; a row stays while its message runs again
CREATE TABLE parked_wait (
  consumer integer NOT NULL,
  parked   bigint NOT NULL,
  -- see hash_of_name
  name     bytea NOT NULL,
  PRIMARY KEY (consumer, parked)
) WITH (vacuum_truncate=false, toast.vacuum_truncate=false);
CREATE INDEX parked_wait_name ON parked_wait (name);

-- the daemon that may subscribe to a queue with `order`, if that has no consumer
CREATE TABLE queue_lease (
  queue text NOT NULL,
  token bigint NOT NULL,
  until timestamptz NOT NULL,
  PRIMARY KEY (queue)
) WITH (vacuum_truncate=false, toast.vacuum_truncate=false);

-- the messages of a recovery that wait for their turn, or have it
CREATE TABLE recovery_step (
  consumer    integer NOT NULL,
  key         bytea NOT NULL,
  -- when it had run; place orders equal times
  at          timestamptz NOT NULL,
  place       bigint NOT NULL,
  -- its consumer keeps the order of messages that are due together
  is_serial   boolean NOT NULL,
  -- it is not parked, because its cause sends it again
  is_sent     boolean NOT NULL DEFAULT false,
  -- that has happened, so it is on its way
  is_awaited  boolean NOT NULL DEFAULT false,
  -- it had failed or was discarded, so what its cause sends is dropped
  is_stopped  boolean NOT NULL DEFAULT false,
  message_id  text,
  exchange    bytea,
  routing_key bytea,
  begun_at    timestamptz,
  -- those of the parked message at begun_at; -1: it had not run in the gap
  attempts    integer,
  PRIMARY KEY (consumer, key)
) WITH (vacuum_truncate=false, toast.vacuum_truncate=false);
CREATE INDEX recovery_step_id ON recovery_step (message_id) WHERE message_id IS NOT NULL;
CREATE INDEX recovery_step_order ON recovery_step (at, place);

-- the requests to run handled messages again
CREATE TABLE replay (
  id             integer GENERATED ALWAYS AS IDENTITY,
  consumer       integer NOT NULL,
  -- a hash of the selection, by which a repeated command finds its replay
  request        bytea NOT NULL,
  -- whether the handlers may publish
  sends          boolean NOT NULL,
  -- the routes or handlers that may have effects outside the database
  effects        text[] NOT NULL,
  messages       bigint NOT NULL DEFAULT 0,
  -- the number of its rows in replay_item
  unparked       bigint NOT NULL DEFAULT 0,
  -- the time between two messages
  spacing        interval NOT NULL DEFAULT '00:00:00.000001'::interval,
  -- is not used any more
  skipped        bigint NOT NULL DEFAULT 0,
  started_at     timestamptz NOT NULL DEFAULT clock_timestamp(),
  -- the earliest time of the next message, by the rate
  next_at        timestamptz NOT NULL DEFAULT clock_timestamp(),
  stopped_at     timestamptz,
  -- messages run although their entity has a newer version
  runs_stale     boolean NOT NULL DEFAULT false,
  -- when a daemon has last looked for its next messages
  fed_at         timestamptz,
  -- so many messages had failed when it was last resumed
  known_failures bigint NOT NULL DEFAULT 0,
  -- the row of history at which scans for its messages begin, so that they pass no deleted rows under an old snapshot
  scan_from      bigint NOT NULL DEFAULT 0,
  -- the earlier rows of history that may still be parked for it, in their order
  left_behind    bigint[] NOT NULL DEFAULT '{}'::bigint[],
  -- the times that its selection meant when it began; NULL: all before started_at
  period         tstzrange,
  -- it has no later row of history
  last_id        bigint,
  PRIMARY KEY (id),
  FOREIGN KEY (consumer) REFERENCES consumer(id) ON DELETE CASCADE
);

-- the outcomes of replayed messages, written in the commit of their work
CREATE TABLE replay_count (
  replay     integer NOT NULL,
  -- each server process has rows of its own, so workers do not wait for each other: see record_handled
  backend    integer NOT NULL,
  done       bigint NOT NULL,
  stale      bigint NOT NULL,
  duplicates bigint NOT NULL,
  PRIMARY KEY (replay, backend),
  FOREIGN KEY (replay) REFERENCES replay(id) ON DELETE CASCADE
) WITH (fillfactor=50, vacuum_truncate=false);

-- the messages of a replay that are not parked for it yet
CREATE TABLE replay_item (
  replay  integer NOT NULL,
  history bigint NOT NULL,
  PRIMARY KEY (replay, history),
  FOREIGN KEY (replay) REFERENCES replay(id) ON DELETE CASCADE
) WITH (vacuum_truncate=false);

-- Results of handlers.
CREATE TABLE result (
  consumer     integer NOT NULL,
  key          bytea NOT NULL,
  at           timestamptz NOT NULL DEFAULT now(),
  content_type text NOT NULL DEFAULT '',
  data         bytea NOT NULL,
  -- the key is committed without work: expired, rejected or failed
  error        text,
  PRIMARY KEY (consumer, key),
  FOREIGN KEY (consumer, key) REFERENCES inbox(consumer, key) ON DELETE CASCADE
) WITH (vacuum_truncate=false, toast.vacuum_truncate=false);

-- Written to and rolled back, to see whether the disk has room.
CREATE UNLOGGED TABLE room (
  filler text NOT NULL
) WITH (vacuum_truncate=false, toast.vacuum_truncate=false);

-- the options by which daemons read key, fingerprint, route, entity and time of a message
CREATE TABLE rules (
  id         integer GENERATED ALWAYS AS IDENTITY,
  consumer   integer NOT NULL,
  entry      text NOT NULL,
  -- see src/inbox/rules.c
  definition jsonb NOT NULL,
  -- when a daemon last changed to these rules; the latest ones are the newest
  since      timestamptz NOT NULL DEFAULT clock_timestamp(),
  -- those that had these rules at their last start or reload
  daemons    text[] NOT NULL DEFAULT '{}'::text[],
  -- since then a daemon with other rules waits for a sign of life from them
  asked_at   timestamptz,
  -- what else the last daemon has said of each route: see src/inbox/history.c
  traits     jsonb NOT NULL DEFAULT '{}',
  PRIMARY KEY (id),
  FOREIGN KEY (consumer) REFERENCES consumer(id) ON DELETE CASCADE
);
CREATE INDEX rules_consumer ON rules (consumer);

-- the schedules of recurring messages
CREATE TABLE schedule (
  name        text NOT NULL,
  -- the broker, the exchange and the routing key
  destination text[] NOT NULL,
  -- the time zone, and the compiled cron expression
  rule        text NOT NULL,
  -- each tick up to this time was written to the outbox, or skipped
  done_until  timestamptz NOT NULL,
  PRIMARY KEY (name, destination)
);

-- the derived ids under which unfinished attempts with real commits have published
CREATE TABLE sent_id (
  token  bigint NOT NULL,
  at     timestamptz NOT NULL DEFAULT clock_timestamp(),
  id     uuid NOT NULL,
  digest bytea NOT NULL,
  PRIMARY KEY (id)
) WITH (vacuum_truncate=false, toast.vacuum_truncate=false);
CREATE INDEX sent_id_token ON sent_id (token);

-- redelivered messages that run, or were running when a daemon ended
-- Attempts of redelivered messages that have not ended.  The commit of the work, or the parking, deletes the row.  A
-- row that stays belongs to a message that was running when a whole daemon ended.
CREATE TABLE started (
  consumer    integer NOT NULL,
  -- as in inbox; of a message without key: made from its body
  key         bytea NOT NULL,
  fingerprint bytea NOT NULL,
  -- lives of a consumer's process in which it ran
  count       integer NOT NULL,
  -- the last of them; 0: it has taken its count back
  life        bigint NOT NULL,
  at          timestamptz NOT NULL DEFAULT now(),
  PRIMARY KEY (consumer, key, fingerprint)
) WITH (autovacuum_vacuum_scale_factor=0.02, vacuum_truncate=false, toast.vacuum_truncate=false);

-- where streams go on: each message before next_offset is done or parked
CREATE TABLE stream (
  consumer    integer NOT NULL,
  queue       text NOT NULL,
  next_offset bigint NOT NULL,
  -- hash of the message before marked_at; void if next_offset is another one
  mark        bigint,
  marked_at   bigint,
  -- by the option stream_start; it counts until a message is committed
  start_at    timestamptz,
  PRIMARY KEY (consumer, queue),
  CHECK (next_offset >= 0)
);

-- requests to rouse a parked message, or all that wait for a name
-- It has no key: a sequence would change lastval() for the callers of wake.
CREATE TABLE wakeup (
  -- when it takes effect: see pass_wakeups
  after  integer NOT NULL,
  name   bytea,
  parked bigint,
  CHECK ((name IS NULL) <> (parked IS NULL))
) WITH (vacuum_truncate=false, toast.vacuum_truncate=false);
ALTER TABLE wakeup REPLICA IDENTITY FULL;
CREATE INDEX wakeup_after ON wakeup (after);

-- a row for each recent commit that matters and leaves no key in the inbox
CREATE TABLE witness (
  -- 0 for a trace, which an application or an operator has left: see leave_trace
  daemon bigint NOT NULL,
  tick   bigint NOT NULL,
  PRIMARY KEY (daemon, tick)
) WITH (autovacuum_vacuum_scale_factor=0.02, vacuum_truncate=false);
