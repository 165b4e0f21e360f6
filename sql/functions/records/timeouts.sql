-- SPDX-License-Identifier: MIT
-- These functions set and cancel timeouts, which are the rows of outbox_delayed that have a name.
--
-- A publisher sends only what release_delayed has moved to the outbox in a committed transaction.  That function and
-- cancel_timeout both delete the row, and only one delete can commit.  See tests/generated/model/timeout.pml.

-- Returns the description of the message whose handler calls, or an empty object.
CREATE OR REPLACE FUNCTION @schema@.current_cause() RETURNS jsonb
LANGUAGE sql STABLE
RETURN coalesce(nullif(current_setting('inboxd.cause', true), ''),
  convert_from(decode(nullif(current_setting('inboxd.attempt', true), ''), 'base64'), 'UTF8'), '{}')::jsonb;

-- Deletes the timeout with this name, and returns whether one was waiting.  In either case the transaction holds the
-- name until its end: a row that it has deleted holds up an equal insert.
CREATE OR REPLACE FUNCTION @schema@.delete_timeout(name text) RETURNS boolean
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  c_cause   CONSTANT jsonb := @schema@.current_cause();
  v_row     tid;
  v_history bigint;
BEGIN
  IF (octet_length(name) <= 255 AND name <> '') IS NOT TRUE THEN
    RAISE EXCEPTION 'the name of a timeout must have 1 to 255 bytes' USING ERRCODE = 'invalid_parameter_value';
  ELSIF c_cause ? 'withholds' THEN -- A replay without follow-ups leaves timeouts as they are.
    RETURN EXISTS (SELECT FROM @schema@.outbox_delayed d WHERE d.name = delete_timeout.name COLLATE "C");
  END IF;
  LOOP
    DELETE FROM @schema@.outbox_delayed d WHERE d.name = delete_timeout.name COLLATE "C" RETURNING d.history INTO v_history;
    IF FOUND THEN
      PERFORM @schema@.end_sending(ARRAY[v_history], 'cancelled') WHERE v_history IS NOT NULL;
      -- The key of a message proves its handler's transaction, unless the commits are real.
      PERFORM @schema@.leave_trace() WHERE (c_cause -> 'resend' ? 'inboxd-resend' AND NOT c_cause ? 'token') IS NOT TRUE;
      RETURN true;
    END IF;
    -- The delete misses a row that is newer than its snapshot, but an insert conflicts with that row.  Above READ
    -- COMMITTED the conflict is a serialization failure.
    INSERT INTO @schema@.outbox_delayed (name, broker, due_at, exchange, routing_key, properties, body)
    VALUES (name, '', 'infinity', '', '', '{}', '') ON CONFLICT DO NOTHING RETURNING ctid INTO v_row;
    IF FOUND THEN
      DELETE FROM @schema@.outbox_delayed d WHERE d.ctid = v_row;
      RETURN false;
    END IF;
  END LOOP;
END $$;

-- During a gap, the calls for a timeout come out of their order, because lost messages run after newer ones.  So this notes the
-- last call in gap_key, with its time and whether it has set the timeout.  That also holds for a gap that is not found yet, because
-- a daemon has still to report.  p_ran_at is the caller's first_run_at.
--
-- Returns 'set' or 'cancel' if such a call has overtaken this one, or NULL.  Without journal and notes, any message may be lost.
CREATE OR REPLACE FUNCTION @schema@.note_timeout(p_name text, p_is_set boolean, p_ran_at timestamptz) RETURNS text
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  c_gap  CONSTANT integer := coalesce((SELECT min(g.id) FROM @schema@.gap g WHERE g.resolved_at IS NULL),
    CASE WHEN NOT @schema@.have_all_reported() THEN @schema@.next_gap() END);
  c_key  CONSTANT bytea := convert_to(p_name, 'UTF8');
  v_last @schema@.gap_key;
BEGIN
  IF c_gap IS NULL OR (octet_length(p_name) <= 255) IS NOT TRUE OR @schema@.current_cause() ? 'withholds' THEN
    RETURN NULL;
  END IF;
  SELECT * INTO v_last FROM @schema@.gap_key k WHERE (k.gap, k.consumer, k.key) = (c_gap, '', c_key) FOR UPDATE;
  IF v_last.at > p_ran_at OR p_is_set AND NOT v_last.is_done AND v_last.at < now() AND EXISTS (
    SELECT FROM @schema@.gap g, @schema@.consumer c
    WHERE g.id = c_gap AND NOT g.has_all_keys AND c.name = @schema@.current_cause() #>> '{headers, inboxd-consumer}' AND
      c.journal_s IS NULL) THEN
    RETURN CASE WHEN v_last.is_done THEN 'set' ELSE 'cancel' END;
  END IF;
  INSERT INTO @schema@.gap_key AS k (gap, consumer, key, at, is_acknowledged, is_done)
  VALUES (c_gap, '', c_key, coalesce(p_ran_at, now()), false, p_is_set)
  ON CONFLICT (gap, consumer, key) DO UPDATE SET at = excluded.at, is_done = p_is_set;
  RETURN NULL;
END $$;

-- Does delete_timeout for an application.  A held timeout that was due in a gap may have been sent, so then neither answer is
-- certain.  Nor is it if a newer call has set the timeout, which stays.  Both are recorded for the operator.
CREATE OR REPLACE FUNCTION @schema@.take_timeout(p_name text, p_ran_at timestamptz, p_overtaken_by text) RETURNS boolean
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  c_is_doubted CONSTANT boolean := EXISTS (
    SELECT FROM @schema@.outbox_delayed d WHERE d.name = p_name COLLATE "C" AND (
      d.held_due_at <= coalesce(p_ran_at, (SELECT max(g.found_at) FROM @schema@.gap g WHERE g.resolved_at IS NULL)) OR
      d.due_at <= (SELECT l.awaited_since FROM @schema@.lineage l)));
BEGIN
  IF p_overtaken_by = 'set' THEN
    PERFORM @schema@.record_action('doubt', 0,
      p_detail => format('the timeout "%s" stays as a newer call has set it, although a lost message has used it', p_name));
  ELSIF NOT @schema@.delete_timeout(p_name) THEN
    RETURN false;
  ELSIF c_is_doubted AND NOT @schema@.current_cause() ? 'withholds' THEN
    PERFORM @schema@.record_action('doubt', 0,
      p_detail => format('the cancelled timeout "%s" may have been sent in the gap', p_name));
  END IF;
  RETURN true;
END $$;

-- Cancels a timeout, and returns whether one was waiting.
CREATE OR REPLACE FUNCTION @schema@.cancel_timeout(name text) RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  c_ran_at CONSTANT timestamptz := @schema@.first_run_at(@schema@.current_cause());
BEGIN
  RETURN @schema@.take_timeout(name, c_ran_at, @schema@.note_timeout(name, false, c_ran_at));
END $$;

-- Returns the seed for the id of a timeout, or NULL if the id must be random.  A message whose commit is lost must set
-- its timeout under the same id, because the first one may be on its way.  Any other run of the key needs another id: that follows
-- an operator's `forget`, or comes a whole retention.keep later.  Each attempt of a program with real commits is such a run.
CREATE OR REPLACE FUNCTION @schema@.timeout_seed(p_cause jsonb) RETURNS text
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
BEGIN
  RETURN (
    SELECT concat_ws(' ', p_cause ->> 'seed',
      (SELECT count(*) FROM @schema@.action a WHERE a.key = k.key AND a.consumer = c.id AND a.action = 'forget'),
      floor(extract(epoch FROM coalesce(
        (SELECT max(p.parked_at) FROM @schema@.parked p
         WHERE p.consumer = c.id AND p.key = k.key AND p.state @UNINDEXED@ = 'waiting'),
        now())) / nullif(c.keep_s, 0)))
    FROM @schema@.consumer c, @schema@.key_in_form(p_cause #>> '{headers, inboxd-key}', c.key_form) k (key)
    WHERE c.name = p_cause #>> '{headers, inboxd-consumer}');
END $$;

-- Publishes a message after `delay`, in place of the timeout with this name.  Returns whether one was waiting.  The other
-- parameters are those of publish.
--
-- A message that runs again after a gap sets the deadline that it had set.  Its timeout is held until the recovery is over,
-- which may cancel or send it.  If a newer call has cancelled it, it is held for an operator.
--
-- The message id is random, or comes from timeout_seed.  An id from the caller, or from the cause alone, could be that of an
-- earlier timeout that was sent, and the receiver would then drop this one.
CREATE OR REPLACE FUNCTION @schema@.set_timeout(
  name text, delay interval, exchange text, routing_key text, body bytea, properties jsonb DEFAULT '{}',
  broker text DEFAULT NULL, order_key text DEFAULT NULL) RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  c_cause       CONSTANT jsonb := @schema@.current_cause();
  c_ran_at      CONSTANT timestamptz := @schema@.first_run_at(c_cause);
  v_history     bigint;
  v_wrong       text;
  v_newer_call  text;
  v_was_waiting boolean;
  v_is_held     boolean;
BEGIN
  IF num_nulls(delay, exchange, routing_key, body) > 0 THEN
    RAISE EXCEPTION 'delay, exchange, routing_key and body must not be NULL' USING ERRCODE = 'null_value_not_allowed';
  ELSIF greatest(octet_length(exchange), octet_length(routing_key), octet_length(order_key)) > 255 THEN
    RAISE EXCEPTION 'exchange, routing_key and order_key have at most 255 bytes'
      USING ERRCODE = 'string_data_right_truncation';
  ELSIF jsonb_typeof(properties) IS DISTINCT FROM 'object' THEN
    RAISE EXCEPTION 'properties must be a JSON object' USING ERRCODE = 'invalid_parameter_value';
  END IF;
  SELECT p.key INTO v_wrong FROM jsonb_each(properties) p
  WHERE p.key = 'message_id' OR NOT @schema@.is_valid_property(p.key, p.value) LIMIT 1;
  IF FOUND THEN
    RAISE EXCEPTION 'properties: % is not a property of a timeout, or has the wrong type or size', v_wrong
      USING ERRCODE = 'invalid_parameter_value',
            HINT = 'a timeout has the properties of publish, except message_id, delay and answer';
  END IF;
  v_newer_call := @schema@.note_timeout(name, true, c_ran_at);
  v_was_waiting := @schema@.take_timeout(name, c_ran_at, v_newer_call);
  IF v_newer_call = 'set' THEN
    RETURN v_was_waiting;
  END IF;
  PERFORM FROM @schema@.gap g
  WHERE g.resolved_at IS NULL AND (v_newer_call IS NOT NULL OR c_ran_at IS NOT NULL AND NOT g.is_recovered) FOR KEY SHARE;
  v_is_held := FOUND;
  properties := @schema@.caused_properties(c_cause || jsonb_build_object('seed',
    CASE WHEN c_cause -> 'resend' ? 'inboxd-resend' AND c_cause ? 'seed' AND NOT c_cause ?| '{token, replay}'
      THEN @schema@.timeout_seed(c_cause) END), ' ' || name, properties);
  -- Without its route, the header says that this is a timeout and no retry: see src/message/resend.h.
  properties := jsonb_set(properties, '{headers,inboxd-entity}',
    to_jsonb(coalesce(split_part(properties #>> '{headers,inboxd-entity}', ' ', 1), 'timeout-without-entity')));
  IF c_cause ? 'history' THEN
    v_history := @schema@.record_sent(c_cause, exchange, routing_key, properties);
  END IF;
  INSERT INTO @schema@.outbox_delayed (name, broker, due_at, held_due_at, awaits_recovery, order_key, exchange, routing_key,
    properties, body, history, cause_terms, cause_routing_key)
  SELECT name, coalesce(broker, c_cause ->> 'broker', nullif(current_setting('inboxd.broker', true), ''), 'default'),
    CASE WHEN v_is_held THEN 'infinity' ELSE t.due_at END, CASE WHEN v_is_held THEN t.due_at END,
    v_is_held AND v_newer_call IS NULL, order_key, exchange, routing_key, properties, body, v_history, @schema@.cause_terms(c_cause),
    decode(c_cause ->> 'routing_key', 'base64')
  FROM (SELECT coalesce(c_ran_at, clock_timestamp()) + greatest(delay, '0')) t (due_at)
  WHERE NOT c_cause ? 'withholds';
  RETURN v_was_waiting;
END $$;

-- Does the same with a text as the body.  PostgreSQL chooses this function for a literal.
CREATE OR REPLACE FUNCTION @schema@.set_timeout(
  name text, delay interval, exchange text, routing_key text, body text, properties jsonb DEFAULT '{}',
  broker text DEFAULT NULL, order_key text DEFAULT NULL) RETURNS boolean
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  RETURN @schema@.set_timeout(name, delay, exchange, routing_key, convert_to(body, 'UTF8'), properties, broker, order_key);
END $$;

REVOKE ALL ON FUNCTION @schema@.cancel_timeout, @schema@.set_timeout(text, interval, text, text, bytea, jsonb, text, text)
  FROM PUBLIC;
