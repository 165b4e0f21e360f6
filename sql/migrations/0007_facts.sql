-- SPDX-License-Identifier: MIT
-- 0007: a parked message has its facts in columns of their own, with the rules that made them.

CREATE TABLE @schema@.rules (
  id           integer GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
  consumer     integer NOT NULL REFERENCES @schema@.consumer ON DELETE CASCADE,
  entry        text NOT NULL,
  definition   jsonb NOT NULL,
  since        timestamptz NOT NULL DEFAULT clock_timestamp(),
  daemons      text[] NOT NULL DEFAULT '{}',
  asked_at     timestamptz
);
CREATE INDEX rules_consumer ON @schema@.rules (consumer);
COMMENT ON TABLE @schema@.rules IS 'the options by which daemons read key, fingerprint, route, entity and time of a message';
COMMENT ON COLUMN @schema@.rules.definition IS 'see src/inbox/rules.c';
COMMENT ON COLUMN @schema@.rules.since IS 'when a daemon last changed to these rules; the latest ones are the newest';
COMMENT ON COLUMN @schema@.rules.daemons IS 'those that had these rules at their last start or reload';
COMMENT ON COLUMN @schema@.rules.asked_at IS 'since then a daemon with other rules waits for a sign of life from them';

-- The remembered keys have fingerprints of these rules.  src/config/route_keys.h describes consumer.routes.
INSERT INTO @schema@.rules (consumer, entry, definition, since)
SELECT c.id, c.name, jsonb_build_object(
  'routes', jsonb_build_object('', jsonb_build_object('fingerprint', c.fingerprint_rule)) || (
    SELECT coalesce(jsonb_object_agg(t.n, jsonb_build_object('fingerprint',
      convert_from(decode(t.m[1], 'hex'), 'UTF8'))), '{}')
    FROM regexp_matches(encode(c.routes, 'hex'), '((?:[^0].|.[^0])*)00', 'g') WITH ORDINALITY t (m, n) WHERE t.n % 5 = 0)),
  c.registered_at
FROM @schema@.consumer c WHERE c.queue <> '';

-- Delayed messages may be millions.  The first defaults are theirs, so their rows are not written.
ALTER TABLE @schema@.parked
  ADD COLUMN rules        integer NOT NULL DEFAULT 0,
  ADD COLUMN not_before   timestamptz,
  ADD COLUMN is_released  boolean NOT NULL DEFAULT false,
  ADD COLUMN is_replaced  boolean NOT NULL DEFAULT false,
  ADD COLUMN lane         text NOT NULL DEFAULT 'delayed',
  ADD COLUMN last_outcome text NOT NULL DEFAULT 'none';
ALTER TABLE @schema@.parked ALTER COLUMN lane SET DEFAULT 'retry';
COMMENT ON COLUMN @schema@.parked.rules IS
  'those that made key, fingerprint, entity and not_before; 0: not known, so a daemon reads the message again';
COMMENT ON COLUMN @schema@.parked.not_before IS 'the time that its publisher has named; next_at is that of the next attempt';
COMMENT ON COLUMN @schema@.parked.is_released IS 'an operator has ended its wait for not_before';
COMMENT ON COLUMN @schema@.parked.is_replaced IS 'another content has taken its place in the order, so it has no entity';
COMMENT ON COLUMN @schema@.parked.lane IS
  'urgent (by an operator), retry, delayed (for its first attempt), awaited (the same, and others wait for it)';
COMMENT ON COLUMN @schema@.parked.last_outcome IS 'of its last attempt: see outcome_of';
COMMENT ON COLUMN @schema@.parked.exchange IS 'with routing_key: the first ones, also if the message was moved';

DROP INDEX IF EXISTS @schema@.parked_due, @schema@.parked_counted, @schema@.parked_delayed;

UPDATE @schema@.parked
SET lane = 'retry', was_unknown = was_unknown OR reason = 'unknown',
  is_released = state = 'waiting' AND attempts > 0 AND reason IN ('retry', 'sql_error', 'unknown'),
  last_outcome = CASE
    WHEN reason = 'undecodable' THEN 'unreadable'
    WHEN reason IN ('broken', 'daemon_crashed') THEN 'harmful'
    WHEN reason IN ('held_back', 'unknown') THEN 'unanswered'
    WHEN reason = 'rejected' THEN 'refused'
    WHEN attempts = 0 AND revision IS NULL THEN 'none'
    ELSE 'failed' END
WHERE reason <> 'not_before';
UPDATE @schema@.parked SET lane = 'awaited'
WHERE lane = 'delayed' AND state = 'waiting' AND
  (consumer, entity) IN (SELECT b.consumer, b.entity FROM @schema@.parked b WHERE b.state = 'waiting' AND b.next_at IS NULL);

-- Messages that do not wait are in it, too, behind the others: they are read again when the rules change.
-- The condition is always true.  It keeps statements that do not repeat it from this index.
CREATE INDEX parked_due ON @schema@.parked (consumer, rules, lane, next_at) WHERE rules >= 0;
CREATE INDEX parked_counted ON @schema@.parked (consumer, state)
  WHERE state <> 'discarded' AND (state <> 'waiting' OR lane NOT IN ('delayed', 'awaited'));
CREATE INDEX parked_delayed ON @schema@.parked (consumer) WHERE state = 'waiting' AND lane IN ('delayed', 'awaited');
CREATE INDEX parked_contents ON @schema@.parked (consumer, key, id)
  WHERE key IS NOT NULL AND state NOT IN ('mismatch', 'discarded');

ALTER TABLE @schema@.in_progress
  DROP CONSTRAINT in_progress_effect_check,
  ADD CONSTRAINT in_progress_effect_check CHECK (effect IN ('none', 'unknown', 'done', 'denied')),
  ADD COLUMN was_unknown boolean NOT NULL DEFAULT false,
  ADD COLUMN called_key  bytea;
COMMENT ON COLUMN @schema@.in_progress.effect IS
  'what was known when that attempt began, or what it has reported; denied: it had no effect, but an earlier one may have';
COMMENT ON COLUMN @schema@.in_progress.was_unknown IS 'effect has been denied, and becomes that again in place of none';
COMMENT ON COLUMN @schema@.in_progress.called_key IS 'the key that the other side knows, if the rules have changed since';

-- Earlier releases deleted the lease in this case.
INSERT INTO @schema@.in_progress (consumer, key, fingerprint, token, until, effect, revision, was_unknown)
SELECT DISTINCT ON (p.consumer, p.key) p.consumer, p.key, substr(p.fingerprint, 1, length(p.fingerprint) % 32), 0,
  p.changed_at, 'denied', coalesce(p.revision, 0), true
FROM @schema@.parked p
WHERE p.was_unknown AND p.key IS NOT NULL AND
  NOT EXISTS (SELECT FROM @schema@.inbox i WHERE i.consumer = p.consumer AND i.key = p.key)
ORDER BY p.consumer, p.key, p.id
ON CONFLICT DO NOTHING;
