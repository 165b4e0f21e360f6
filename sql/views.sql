-- SPDX-License-Identifier: MIT
-- Views for people.  They show neither bodies nor headers.

CREATE OR REPLACE VIEW @schema@.inbox_view AS
  SELECT c.name AS consumer, @schema@.key_text(i.key) AS key, i.at,
         encode(i.fingerprint, 'hex') AS fingerprint
  FROM @schema@.inbox i JOIN @schema@.consumer c ON c.id = i.consumer;

-- Any stored detail may quote the message, and the route may be a value for which there is no route.  Roles that may
-- not read messages therefore see only the SQLSTATE or a fixed beginning of the detail, and only configured routes.
-- A message that waits for its first attempt, or for its group, has the state "delayed" here; waits_for says what for.
-- is_current repeats the conditions of the indexes parked_counted and parked_behind.  phase is the state of the function
-- transitions.  A lease is that of a row if their fingerprints begin alike; fingerprints_differ is not granted to every reader.
CREATE OR REPLACE VIEW @schema@.parked_view AS
  SELECT p.id, c.name AS consumer, @schema@.key_text(p.key) AS key,
         CASE WHEN p.state = 'waiting' AND p.lane NOT IN ('urgent', 'retry') THEN 'delayed' ELSE p.state END AS state,
         p.reason,
         CASE WHEN p.replaced_by IS NOT NULL AND p.state = 'waiting'
           THEN 'parked message ' || p.replaced_by || ' runs in its place'
           WHEN p.reason = 'behind' THEN coalesce((
             SELECT 'it waits for parked message ' || f.id FROM @schema@.parked f
             WHERE f.consumer = p.consumer AND f.entity = p.entity AND f.state NOT IN ('mismatch', 'discarded') AND
               f.replaced_by IS NULL AND NOT f.is_asleep AND f.place < p.place ORDER BY f.place LIMIT 1), '')
           WHEN p.reason = 'not_before' AND p.not_before < statement_timestamp() THEN 'its time has come'
           WHEN (SELECT has_table_privilege('@schema@.parked'::regclass, 'SELECT')) THEN p.detail
           WHEN p.sqlstate <> '' THEN 'SQLSTATE ' || p.sqlstate
           ELSE coalesce(substring(p.detail FROM '^(?:its time has not come|the key is known with other content|'
             'it has no runs left|handler over its time limit|(?:the endpoint answered with status|worker killed by signal|'
             'the program was ended by signal|(?:the program|worker) exited with code) [0-9]{1,3})'), '') END AS detail,
         p.sqlstate, p.attempts, p.crashes, p.next_at, p.parked_at, p.changed_at, p.queue,
         encode(p.exchange, 'escape') AS exchange, encode(p.routing_key, 'escape') AS routing_key,
         p.redelivered, p.body_size, coalesce(p.entry, c.name) AS entry,
         CASE WHEN (SELECT has_table_privilege('@schema@.parked'::regclass, 'SELECT')) OR p.reason <> 'no_route' AND
             EXISTS (SELECT FROM @schema@.rules r WHERE r.consumer = p.consumer AND r.definition -> 'routes' ? p.route)
           THEN p.route END AS route,
         CASE WHEN p.state <> 'waiting' THEN p.state
           WHEN (SELECT i.until > statement_timestamp() AND position(substr(i.fingerprint, 1, 17) IN p.fingerprint) = 1
             FROM @schema@.in_progress i WHERE i.consumer = p.consumer AND
               i.key = coalesce(CASE WHEN NOT p.is_unread THEN p.key END, '\xfd' || int8send(p.id)))
             THEN 'calling'
           WHEN p.next_at IS NULL AND p.replaced_by IS NULL THEN 'behind'
           WHEN p.next_at < statement_timestamp() - interval '1 minute' AND p.group_name IS NULL THEN 'late'
           WHEN p.lane NOT IN ('urgent', 'retry') THEN 'delayed' ELSE 'waiting' END AS phase,
         p.not_before,
         coalesce((
           SELECT CASE WHEN i.effect = 'done' THEN 'done'
             WHEN i.until > statement_timestamp() AND (i.kind = 'call' OR p.state = 'waiting') THEN 'running'
             WHEN i.committed_at IS NOT NULL OR
               (SELECT true FROM @schema@.commit_mark m WHERE m.token = i.token AND m.kind = 'commit' LIMIT 1) THEN 'committed'
             WHEN i.kind <> 'call' AND NOT i.was_unknown THEN 'none' ELSE 'unknown' END
           FROM @schema@.in_progress i
           WHERE i.consumer = p.consumer AND
             i.key = coalesce(CASE WHEN NOT p.is_unread THEN p.key END, '\xfd' || int8send(p.id)) AND
             (i.was_unknown OR i.committed_at IS NOT NULL AND p.state <> 'mismatch' OR
               position(substr(i.fingerprint, 1, 17) IN p.fingerprint) = 1)), 'none') AS effect,
         (SELECT coalesce(i.committed_at,
           (SELECT min(m.at) FROM @schema@.commit_mark m WHERE m.token = i.token AND m.kind = 'commit'))
          FROM @schema@.in_progress i WHERE i.consumer = p.consumer AND i.key = p.key) AS committed_at,
         @schema@.key_text(nullif(p.group_name, '')) AS group_name,
         (SELECT g.free_at FROM @schema@.group_limit g
          WHERE p.state = 'waiting' AND g.consumer = p.consumer AND g.name = p.group_name AND g.begun = 0 AND
            g.free_at > statement_timestamp()) AS held_until,
         p.last_attempts #>> '{0, build}' AS build, p.last_attempts #>> '{0, version}' AS version,
         CASE WHEN p.state <> 'waiting' THEN NULL
           WHEN p.not_before > statement_timestamp() AND NOT p.is_released THEN 'time'
           WHEN p.replaced_by IS NOT NULL THEN 'newer' WHEN p.next_at IS NULL THEN 'older' WHEN p.is_asleep THEN 'wake'
           WHEN p.lane IN ('urgent', 'retry') THEN 'attempt' ELSE 'turn' END AS waits_for, p.replaced_by,
         nullif(p.not_after, 'infinity') AS not_after, p.key AS stored_key,
         p.state <> 'discarded' AND (p.state <> 'waiting' OR p.lane IN ('urgent', 'retry')) OR
           p.state = 'waiting' AND p.next_at IS NULL AS is_current
  FROM @schema@.parked p JOIN @schema@.consumer c ON c.id = p.consumer;

-- Parked messages whose details differ only in values, as one row.
CREATE OR REPLACE VIEW @schema@.parked_group_view AS
  SELECT p.consumer, p.state, p.reason, p.sqlstate,
         @schema@.error_pattern(p.detail) AS detail, count(*) AS messages,
         min(p.parked_at) AS oldest, max(p.changed_at) AS newest, min(p.id) AS example, p.route
  FROM @schema@.parked_view p WHERE p.state <> 'delayed'
  GROUP BY 1, 2, 3, 4, 5, 10;

-- The error of a message that could not be published may quote its properties.  Readers see the whole text only of
-- errors that name nothing but the destination.  OFFSET 0 keeps the subquery one index lookup for each row.
CREATE OR REPLACE VIEW @schema@.outbox_view AS
  SELECT o.id, o.broker, o.exchange, coalesce(o.routing_key, encode(p.routing_key, 'escape')) AS routing_key,
         c.name AS consumer, o.parked, o.order_key, o.attempts, o.next_at,
         CASE WHEN (SELECT has_table_privilege('@schema@.outbox'::regclass, 'SELECT')) THEN o.error
           WHEN o.error = '' OR o.error ~ '^(40[34] |returned by exchange |refused: |no confirm within )' THEN o.error
           ELSE coalesce(substring(o.error FROM '^(?:[0-9]{3} [A-Z_]+|properties)'), 'invalid') END AS error, o.created_at
  FROM @schema@.outbox o
  LEFT JOIN LATERAL (SELECT x.consumer, x.routing_key FROM @schema@.parked x WHERE x.id = o.parked OFFSET 0) p ON true
  LEFT JOIN @schema@.consumer c ON c.id = p.consumer;

-- The parked messages whose time has come and whose group is not held back, for an autoscaler.  It needs no daemon.
-- What a running replay has yet to park counts, too, because only a daemon parks it.
CREATE OR REPLACE VIEW @schema@.work_view AS
  SELECT c.name AS consumer, (coalesce(sum(d.due), 0) + coalesce(y.due, 0))::bigint AS due,
         least(min(d.since), y.since) AS due_since
  FROM @schema@.consumer c, LATERAL (
      SELECT sum(x.unparked) AS due, min(least(x.next_at, statement_timestamp())) AS since FROM @schema@.replay x
      WHERE x.consumer = c.id AND x.stopped_at IS NULL AND x.unparked > 0) y,
    LATERAL (SELECT r.id FROM @schema@.rules r WHERE r.consumer = c.id UNION ALL SELECT 0) r,
    unnest('{urgent, retry, awaited, delayed, replay}'::text[]) l (lane), LATERAL (
      SELECT count(*) AS due, min(p.next_at) AS since FROM @schema@.parked p
      WHERE p.rules >= 0 AND p.consumer = c.id AND p.rules = r.id AND p.lane = l.lane AND
        p.next_at <= statement_timestamp() AND (p.group_name IS NULL OR (
          SELECT g.begun = 0 AND g.free_at > statement_timestamp() FROM @schema@.group_limit g
          WHERE g.consumer = c.id AND g.name = p.group_name) IS NOT TRUE)) d
  GROUP BY c.name, y.due, y.since;

-- The groups of the option `group` that have messages to run.  Those behind an older one of their entity count, too.
CREATE OR REPLACE VIEW @schema@.group_view AS
  SELECT c.name AS consumer, coalesce(@schema@.key_text(nullif(g.name, '')), '') AS group_name, g.waiting, g.since, (
    SELECT l.free_at FROM @schema@.group_limit l
    WHERE l.consumer = c.id AND l.name = g.name AND l.begun = 0 AND l.free_at > statement_timestamp()) AS held_until
  FROM @schema@.consumer c, LATERAL (
    SELECT p.group_name AS name, count(*) AS waiting, min(coalesce(p.next_at, p.parked_at)) AS since FROM @schema@.parked p
    WHERE p.rules = ANY (ARRAY(SELECT r.id FROM @schema@.rules r WHERE r.consumer = c.id)) AND p.group_name IS NOT NULL AND
      p.state = 'waiting' AND (p.next_at > statement_timestamp()) IS NOT TRUE
    GROUP BY 1) g;

-- Lists the timeouts that wait, without their content.
CREATE OR REPLACE VIEW @schema@.timeout_view AS
  SELECT d.name, coalesce(d.held_due_at, d.due_at) AS due_at, d.broker, d.exchange, d.routing_key, d.order_key,
         d.held_due_at IS NOT NULL AS is_held
  FROM @schema@.outbox_delayed d WHERE d.name IS NOT NULL;

CREATE OR REPLACE VIEW @schema@.gap_view AS
  SELECT g.id, g.since, g.until, g.found_at, g.resolved_at, g.messages, g.has_all_keys AND g.is_settled AS has_all_keys,
         g.timeouts, (
           SELECT count(*) FROM @schema@.action a
           WHERE a.action = 'lost' AND a.at BETWEEN g.found_at AND coalesce(g.resolved_at, 'infinity')) AS actions
  FROM @schema@.gap g;

-- Lists the acknowledged messages of unresolved gaps that have been neither done nor parked since.  It leaves out those that
-- come back by themselves and that no key would show: from a stream, or from a parked row that waits again.
CREATE OR REPLACE VIEW @schema@.lost_view AS
  SELECT k.gap, k.consumer, @schema@.key_text(k.key) AS key, k.at, k.outside
  FROM @schema@.gap g JOIN @schema@.gap_key k ON k.gap = g.id LEFT JOIN @schema@.consumer c ON c.name = k.consumer
  WHERE g.resolved_at IS NULL AND k.is_acknowledged AND
    (SELECT true FROM @schema@.inbox i WHERE i.consumer = c.id AND i.key = k.key) IS NULL AND
    NOT (k.is_stored AND EXISTS (SELECT FROM @schema@.stream s WHERE s.consumer = c.id)) AND (
      SELECT true FROM @schema@.parked p
      WHERE p.consumer = c.id AND p.key = k.key AND (p.changed_at >= k.at OR p.state = 'waiting' AND NOT k.is_stored)
      ORDER BY p.fingerprint LIMIT 1) IS NULL; -- The order chooses the index parked_key.

-- Lists handled messages without their content.  Operators also have timeline_view, and the table history.
CREATE OR REPLACE VIEW @schema@.history_view AS
  SELECT h.id, c.name AS consumer, h.route, @schema@.key_text(h.key) AS key, h.outcome, h.attempts, h.parked_at, h.at,
         h.finished_at, h.host, length(h.body) AS body_size, h.has_omitted, h.replay, h.replay_of, h.erased_at, h.expires_at,
         (SELECT substr(t, length(':build=') + 1) FROM unnest(h.terms) t
          WHERE starts_with(t, ':build=')) COLLATE "default" AS build
  FROM @schema@.history h LEFT JOIN @schema@.consumer c ON c.id = h.consumer WHERE h.attempts IS NOT NULL;

-- `remaining` messages are still to run.  `parked` ones have `failed`, or wait behind a message that has.  The
-- handler has not run for `stale` ones and `duplicates`.  `skipped` ones were erased, discarded or ignored, or had expired.
CREATE OR REPLACE VIEW @schema@.replay_view AS
  SELECT r.id, c.name AS consumer,
         CASE WHEN r.unparked + n.queued = 0 THEN 'finished' WHEN r.stopped_at IS NULL THEN 'running' ELSE 'stopped' END AS state,
         r.messages, k.done, r.unparked + n.queued AS remaining,
         n.stored - n.queued - n.discarded AS parked,
         r.messages - k.done - k.stale - k.duplicates - r.unparked - n.stored + n.discarded AS skipped, r.sends AS follow_ups,
         r.effects, r.started_at, n.failed, k.stale, k.duplicates, r.fed_at
  FROM @schema@.replay r JOIN @schema@.consumer c ON c.id = r.consumer, LATERAL (
    SELECT coalesce(sum(x.done), 0)::bigint AS done, coalesce(sum(x.stale), 0)::bigint AS stale,
      coalesce(sum(x.duplicates), 0)::bigint AS duplicates FROM @schema@.replay_count x WHERE x.replay = r.id) k, LATERAL (
    SELECT count(*) AS stored,
      count(*) FILTER (WHERE p.next_at IS NOT NULL AND (p.last_outcome = 'none' OR p.crashes > 0)) AS queued,
      count(*) FILTER (WHERE p.state = 'discarded') AS discarded,
      count(*) FILTER (WHERE p.state <> 'discarded' AND (p.state <> 'waiting' OR p.last_outcome <> 'none')) AS failed
    FROM (
      -- OFFSET 0 forces one lookup for each message.  With = ANY, the planner may scan the whole replay instead.
      SELECT x.* FROM unnest(r.left_behind) b (history), LATERAL (
        SELECT x.state, x.next_at, x.last_outcome, x.crashes FROM @schema@.parked x
        WHERE x.replay = r.id AND x.replay_of = b.history OFFSET 0) x
      UNION ALL
      SELECT x.state, x.next_at, x.last_outcome, x.crashes FROM @schema@.parked x
      WHERE x.replay = r.id AND x.replay_of >= r.scan_from) p) n;

-- What the janitor measures for metrics.  Of the `delayed` messages, those that are `asleep` wait for a wake, and
-- the `queued` ones for a turn.
CREATE OR REPLACE VIEW @schema@.parked_count_view AS
  SELECT c.name AS consumer, n.*, d.delayed, (SELECT w.due FROM @schema@.work_view w WHERE w.consumer = c.name) AS due, d.queued,
         d.asleep
  FROM @schema@.consumer c, LATERAL (
    SELECT count(*) AS delayed,
      count(*) FILTER (WHERE NOT p.is_asleep AND (p.is_released OR (p.not_before > statement_timestamp()) IS NOT TRUE)) AS queued,
      count(*) FILTER (WHERE p.is_asleep) AS asleep
    FROM @schema@.parked p WHERE p.consumer = c.id AND p.state = 'waiting' AND p.lane NOT IN ('urgent', 'retry')) d, LATERAL (
    SELECT count(*) FILTER (WHERE p.state = 'waiting') AS waiting, count(*) FILTER (WHERE p.state = 'failed') AS failed,
           count(*) FILTER (WHERE p.state = 'mismatch') AS mismatch,
           count(*) FILTER (WHERE p.state = 'unresolved') AS unresolved
    FROM @schema@.parked p
    WHERE p.consumer = c.id AND p.state <> 'discarded' AND (p.state <> 'waiting' OR p.lane IN ('urgent', 'retry'))) n;
-- A large table is never read whole: then the planner's estimate is good enough.
CREATE OR REPLACE VIEW @schema@.size_view AS
  SELECT greatest(i.reltuples, 0)::bigint AS inbox_rows, pg_total_relation_size(i.oid) AS inbox_bytes,
         CASE WHEN n.counted < 10000 THEN n.counted ELSE greatest(o.reltuples::bigint, n.counted) END AS outbox_rows,
         coalesce((SELECT extract(epoch FROM x.created_at) FROM @schema@.outbox x ORDER BY x.id LIMIT 1), 0)::bigint
           AS outbox_since
  FROM pg_catalog.pg_class i, pg_catalog.pg_class o,
       (SELECT count(*) AS counted FROM (SELECT FROM @schema@.outbox LIMIT 10000) x) n
  WHERE i.oid = '@schema@.inbox'::regclass AND o.oid = '@schema@.outbox'::regclass;

-- The entries of both tables.
CREATE OR REPLACE VIEW @schema@.entry_view AS
  SELECT c.id AS consumer, c.name AS entry, c.cluster, c.places, c.vhost, c.queue, c.dead_letter_broker,
         c.dead_letter_exchange, c.dead_letter_routing_key
  FROM @schema@.consumer c WHERE c.has_own_entry
  UNION ALL
  SELECT e.consumer, e.entry, e.cluster, e.places, e.vhost, e.queue, e.dead_letter_broker, e.dead_letter_exchange,
         e.dead_letter_routing_key
  FROM @schema@.consumer_entry e;

-- A row for each entry.  Without the option identity, that is one for each consumer.
CREATE OR REPLACE VIEW @schema@.consumer_view AS
  SELECT c.name AS consumer, coalesce(e.cluster, array_to_string(e.places, ' ')) AS broker, e.vhost, e.queue,
         c.key_rule, c.fingerprint_rule, c.keep_s, c.registered_at, c.accepted_at,
         e.dead_letter_exchange, e.dead_letter_routing_key, c.id, c.paused_at,
         coalesce(c.paused_by, 'somebody') || ' paused it at '
           || to_char(c.paused_at AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"')
           || coalesce(': ' || c.pause_reason, '') AS pause, e.entry
  FROM @schema@.consumer c LEFT JOIN @schema@.entry_view e ON e.consumer = c.id;

CREATE OR REPLACE VIEW @schema@.action_view AS
  SELECT a.id, a.at, a.person, a.role, a.action, c.name AS consumer, @schema@.key_text(a.key) AS key, a.parked, a.detail
  FROM @schema@.action a LEFT JOIN @schema@.consumer c ON c.id = a.consumer;

-- Old: the dead letters of outbox_view.
CREATE OR REPLACE VIEW @schema@.outgoing_view AS
  SELECT o.id, o.consumer, coalesce((SELECT p.entry FROM @schema@.parked p WHERE p.id = o.parked), o.consumer) AS entry,
         'dead_letter'::text AS kind, o.parked, o.exchange, o.routing_key, o.attempts, o.next_at, o.error, o.created_at
  FROM @schema@.outbox_view o WHERE o.parked IS NOT NULL;

-- Old: two views that from_first_schema.sql has left.  They stay for as long as views of users are built on them.
DO $$
BEGIN
  SET LOCAL client_min_messages = warning;
  BEGIN
    DROP VIEW IF EXISTS @schema@.first_parked_view;
  EXCEPTION WHEN dependent_objects_still_exist THEN
    CREATE OR REPLACE VIEW @schema@.first_parked_view AS
      SELECT id, consumer, entry, key, state, reason, detail, sqlstate, attempts, crashes, next_at, parked_at,
             changed_at, queue, exchange, routing_key, redelivered, body_size
      FROM @schema@.parked_view;
  END;
  BEGIN
    DROP VIEW IF EXISTS @schema@.first_consumer_view;
  EXCEPTION WHEN dependent_objects_still_exist THEN
    CREATE OR REPLACE VIEW @schema@.first_consumer_view AS
      SELECT consumer, entry, vhost, queue, key_rule, fingerprint_rule, registered_at, accepted_at,
             dead_letter_exchange, dead_letter_routing_key
      FROM @schema@.consumer_view;
  END;
END $$;

-- For src/config/route_keys.h: the stored routes, and whether any message has got a key from the consumer.
CREATE OR REPLACE VIEW @schema@.routes_view AS
  SELECT c.name AS consumer, c.routes,
         coalesce((SELECT x.key FROM @schema@.inbox x WHERE x.consumer = c.id ORDER BY x.key LIMIT 1),
           (SELECT x.key FROM @schema@.parked x WHERE x.consumer = c.id AND x.key IS NOT NULL ORDER BY x.key LIMIT 1))
           IS NOT NULL AS has_keys
  FROM @schema@.consumer c;
