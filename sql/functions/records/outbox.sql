-- SPDX-License-Identifier: MIT
-- Functions: messages to be published.

-- The properties of a message that has a cause (src/message/cause.h).  Its own properties and headers win, but not
-- over those that name the cause.  Its id is derived from the cause and p_which, and has the form of a UUID of version 8.  The
-- header inboxd-sent-as repeats the id, so that a recovery can tell the message from one into which its headers were copied.
--
-- The header inboxd-about passes search values down a chain of messages, so that erase needs no record of its links.  A value
-- of the cause replaces an inherited one with the same name.
CREATE OR REPLACE FUNCTION @schema@.caused_properties(p_cause jsonb, p_which text, p_own jsonb) RETURNS jsonb
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  v_own  text := (SELECT ' ' || c.id_seed FROM @schema@.consumer c WHERE c.name = p_cause #>> '{headers, inboxd-consumer}');
  v_hash text := left(encode(sha256(convert_to((p_cause ->> 'seed') || p_which || coalesce(v_own, ''), 'UTF8')), 'hex'), 32);
  v_id   uuid := overlay(overlay(v_hash PLACING '8' FROM 13) PLACING '8' FROM 17);
BEGIN
  IF p_cause ? 'terms' THEN
    p_own := p_own || jsonb_build_object('headers', coalesce(p_own -> 'headers', '{}') || jsonb_build_object('inboxd-about',
      array_to_string(ARRAY(
        SELECT @schema@.salt_term(t, c.salt) FROM @schema@.consumer c, unnest(@schema@.cause_terms(p_cause)) t
        WHERE c.name = p_cause #>> '{headers, inboxd-consumer}' UNION ALL
        SELECT t FROM string_to_table(p_cause #>> '{headers, inboxd-about}', ' ') t
        WHERE strpos(' ' || (p_cause ->> 'terms'), ' ' || split_part(t, '=', 1) || '=') = 0), ' ')));
  END IF;
  p_own := jsonb_build_object('message_id', coalesce(v_id, gen_random_uuid()), 'delivery_mode', 2) || p_own;
  RETURN p_own || jsonb_build_object('headers', coalesce(p_cause -> 'headers', '{}') ||
    (coalesce(p_own -> 'headers', '{}') - '{inboxd-consumer, inboxd-key, inboxd-cause}'::text[]) ||
    coalesce(p_cause -> 'resend', '{}') || jsonb_build_object('inboxd-sent-as', coalesce(p_own ->> 'message_id', '')));
END $$;

-- Returns the value for outbox.cause_terms.
CREATE OR REPLACE FUNCTION @schema@.cause_terms(p_cause jsonb) RETURNS text[]
LANGUAGE sql IMMUTABLE RETURN string_to_array(p_cause ->> 'terms', ' ');

-- Waits until no other transaction holds this order key, and holds it until the end of this one.
--
-- Usually that is an advisory lock.  A transaction that has many of them goes on with rows of order_lock: a row that
-- is inserted and deleted again holds up an equal insert until its transaction ends, and needs no memory.  While there
-- is such a transaction, which a shared lock shows, all transactions take the rows, too.  Then the block below only
-- waits for the advisory lock: its error gives the lock back.  See tests/generated/model/order_key.pml.
CREATE OR REPLACE FUNCTION @schema@.lock_order_key(p_broker text, p_key text) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ AS $$
DECLARE
  c_keys     CONSTANT integer := '@schema@.outbox'::regclass;
  c_rows     CONSTANT integer := '@schema@.order_lock'::regclass;
  c_name     CONSTANT text := p_broker || ' ' || p_key;
  c_has_many CONSTANT boolean := @schema@.has_many_locks();
  v_row      tid;
BEGIN
  IF c_has_many THEN
    PERFORM pg_advisory_xact_lock_shared(c_rows, 0);
  END IF;
  BEGIN
    PERFORM pg_advisory_xact_lock(c_keys, hashtext(c_name));
    -- One expression, so that no cancel comes between the lock and its release.
    IF NOT c_has_many AND (CASE WHEN pg_try_advisory_lock(c_rows, 0) THEN pg_advisory_unlock(c_rows, 0) END) THEN
      RETURN;
    END IF;
    RAISE SQLSTATE 'IB001';
  EXCEPTION WHEN SQLSTATE 'IB001' THEN
  END;
  -- It must not wait for the row of a key that it holds, and each further row would have to pass all earlier ones.
  IF pg_current_xact_id() = (
    SELECT o.writer FROM @schema@.outbox o WHERE o.broker = p_broker AND o.order_key BETWEEN p_key AND p_key
    ORDER BY o.order_key DESC, o.id DESC LIMIT 1) THEN
    RETURN;
  END IF;
  INSERT INTO @schema@.order_lock VALUES (hashtextextended(c_name, 0)) RETURNING ctid INTO v_row;
  DELETE FROM @schema@.order_lock l WHERE l.ctid = v_row;
  IF NOT c_has_many THEN
    PERFORM pg_advisory_xact_lock(c_keys, hashtext(c_name));
  END IF;
END $$;

-- Returns whether an outbox row may have this member in its properties.  The planner inlines this function.
CREATE OR REPLACE FUNCTION @schema@.is_valid_property(p_key text, p_value jsonb) RETURNS boolean
LANGUAGE sql IMMUTABLE
RETURN CASE
  WHEN p_key IN ('content_type', 'content_encoding', 'correlation_id', 'reply_to', 'expiration',
    'message_id', 'type', 'user_id', 'app_id')
    THEN jsonb_typeof(p_value) = 'string' AND octet_length(p_value #>> '{}') <= 255
  WHEN p_key IN ('delivery_mode', 'priority')
    THEN p_value::text ~ '^([0-9]|[1-9][0-9]|1[0-9][0-9]|2[0-4][0-9]|25[0-5])$'
  WHEN p_key = 'timestamp' THEN p_value::text ~ '^[0-9]{1,18}$'
  WHEN p_key = 'headers' THEN jsonb_typeof(p_value) = 'object'
  WHEN p_key = 'mandatory' THEN jsonb_typeof(p_value) = 'boolean'
  ELSE false
END;

-- Returns the cause for the first message that a transaction publishes.  The setting inboxd.attempt has the cause of the
-- whole attempt, and its token.  Each transaction gets the next number, whichever session it has, so that ids are the
-- same in each attempt.  A read of the numbers could make serializable transactions fail, so they are tried in turn.
CREATE OR REPLACE FUNCTION @schema@.cause_of_attempt(p_cause jsonb) RETURNS jsonb
LANGUAGE plpgsql STRICT SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  c_token  CONSTANT bigint := p_cause ->> 'token';
  c_last   CONSTANT text[] := string_to_array(current_setting('inboxd.last_number', true), ' ');
  v_number bigint := CASE WHEN c_last[1] = c_token::text THEN c_last[2]::bigint ELSE 0 END;
BEGIN
  WHILE p_cause ? 'seed' LOOP
    v_number := v_number - 1;
    BEGIN
      CONTINUE WHEN NOT pg_try_advisory_xact_lock(hashint8extended(c_token, v_number));
      INSERT INTO @schema@.commit_mark (token, number, at) VALUES (c_token, v_number, clock_timestamp());
      PERFORM set_config('inboxd.last_number', c_token || ' ' || v_number, false);
      RETURN p_cause || jsonb_build_object('seed', (p_cause ->> 'seed') || v_number);
    EXCEPTION WHEN unique_violation THEN
    END;
  END LOOP;
  RETURN p_cause;
END $$;

-- Notes that an attempt with real commits publishes this content under a derived id.  A retry that skips a finished step would
-- send its next message under the id of that step's message, and the receiver would drop it.
-- Returns false if the id has had other content.
CREATE OR REPLACE FUNCTION @schema@.claim_id(p_token bigint, p_id uuid, p_properties jsonb, p_body bytea) RETURNS boolean
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  INSERT INTO @schema@.sent_id AS s (token, id, digest)
  VALUES (p_token, p_id, sha256(sha256(p_body) || convert_to(coalesce(p_properties ->> 'type', ''), 'UTF8')))
  ON CONFLICT (id) DO UPDATE SET token = p_token WHERE s.digest = excluded.digest;
  RETURN FOUND;
END $$;

-- Returns a time in tenths of a second, which wrap around.
CREATE OR REPLACE FUNCTION @schema@.tenths_of(p_at timestamptz) RETURNS integer
LANGUAGE sql STABLE RETURN floor(date_part('epoch', p_at) * 10)::bigint % 2147483648;

-- Publishes a message after the commit of the caller's transaction.  The caller needs no rights on the
-- tables.  Unless properties has a message_id, one is made here, so that a second copy can be recognized.  Rows with
-- the same order_key have ids in the order of their commits.  A message with the member "delay" in its properties
-- waits in outbox_delayed, and gets its place in that order when it is due.  One with "answer": true is dropped if
-- its queue is gone, like those of write_answer.  The member "mandatory" stays in the row for read_outbox_messages.
--
-- While a handler runs, the setting inboxd.cause describes its message.  The number of messages published so far is
-- kept there too, so a rollback to a savepoint takes back a row and its number together.  inboxd.broker is set for
-- the whole session, and so outlasts RESET ALL.
CREATE OR REPLACE FUNCTION @schema@.publish(
  exchange text, routing_key text, body bytea, properties jsonb DEFAULT '{}',
  broker text DEFAULT NULL, order_key text DEFAULT NULL) RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  v_cause   jsonb := nullif(current_setting('inboxd.cause', true), '');
  v_ordinal bigint;
  v_wrong   text;
  v_command cid;
  v_delay   interval;
  v_answer  boolean := false;
  v_history bigint;
  v_is_held boolean := false;
  c_has_id  CONSTANT boolean := properties ? 'message_id';
BEGIN
  IF v_cause IS NULL AND current_setting('inboxd.attempt', true) <> '' THEN
    v_cause := @schema@.cause_of_attempt(convert_from(decode(current_setting('inboxd.attempt'), 'base64'), 'UTF8')::jsonb);
  END IF;
  broker := coalesce(broker, v_cause ->> 'broker', nullif(current_setting('inboxd.broker', true), ''), 'default');
  IF exchange IS NULL OR routing_key IS NULL OR body IS NULL THEN
    RAISE EXCEPTION 'exchange, routing_key and body must not be NULL'
      USING ERRCODE = 'null_value_not_allowed';
  ELSIF greatest(octet_length(exchange), octet_length(routing_key)) > 255 THEN
    RAISE EXCEPTION 'exchange and routing_key have at most 255 bytes'
      USING ERRCODE = 'string_data_right_truncation';
  ELSIF jsonb_typeof(properties) IS DISTINCT FROM 'object' THEN
    RAISE EXCEPTION 'properties must be a JSON object' USING ERRCODE = 'invalid_parameter_value';
  ELSIF properties <> '{}' THEN
    SELECT p.key INTO v_wrong FROM jsonb_each(properties) p
    WHERE NOT CASE
      WHEN p.key = 'delay' THEN p.value::text ~ '^".*[a-zA-Z:].*"$'
      WHEN p.key = 'answer' THEN p.value = 'true' AND exchange = '' AND NOT properties ? 'delay'
      ELSE @schema@.is_valid_property(p.key, p.value)
    END LIMIT 1;
    IF v_wrong = 'delay' THEN
      RAISE EXCEPTION 'properties: delay must be an interval with its unit, as a string such as "10 minutes"'
        USING ERRCODE = 'invalid_parameter_value';
    ELSIF FOUND THEN
      RAISE EXCEPTION 'properties: % is no property of AMQP, or not of its type and size', v_wrong
        USING ERRCODE = 'invalid_parameter_value',
              HINT = 'texts have at most 255 bytes; headers is an object; delivery_mode, priority and timestamp are numbers; '
                'delay is an interval with its unit, such as "10 minutes"; answer is true, for the default exchange; '
                'mandatory is true or false';
    END IF;
    v_delay := properties ->> 'delay';
    v_answer := properties ? 'answer';
    properties := properties - 'delay' - 'answer';
  END IF;
  IF order_key IS NOT NULL AND (v_delay > '0') IS NOT TRUE THEN
    PERFORM @schema@.lock_order_key(broker, order_key);
  END IF;
  IF v_cause IS NULL THEN
    properties := jsonb_build_object('message_id', gen_random_uuid(), 'delivery_mode', 2) || properties;
  ELSE
    v_ordinal := coalesce((v_cause ->> 'published')::bigint, 0) + 1;
    PERFORM set_config('inboxd.cause', (v_cause || jsonb_build_object('published', v_ordinal))::text, true);
    properties := @schema@.caused_properties(
      v_cause, jsonb_build_array(v_ordinal, exchange, routing_key)::text, properties);
    IF v_cause ?& '{token, seed}' AND NOT c_has_id AND NOT v_answer THEN
      IF NOT @schema@.claim_id((v_cause ->> 'token')::bigint, (properties ->> 'message_id')::uuid, properties, body) THEN
        RAISE EXCEPTION 'an earlier attempt has published other content under the same id: give each message its own message_id'
          USING ERRCODE = '22IB1';
      END IF;
    END IF;
    IF v_answer AND v_cause ? 'replay' THEN
      v_cause := v_cause || '{"withholds": true}';
    END IF;
    IF v_cause ? 'history' THEN
      v_history := @schema@.record_sent(v_cause, exchange, routing_key, properties);
    END IF;
    IF v_cause ? 'withholds' THEN
      RETURN;
    END IF;
    v_is_held := order_key IS NULL AND NOT v_answer AND ( -- A follow-up waits for its turn in a recovery.
      @LOOKUP@ FROM @schema@.recovery_step s
      WHERE s.message_id = properties ->> 'message_id' AND s.begun_at IS NULL AND
        s.exchange = convert_to(publish.exchange, 'UTF8') AND s.routing_key = convert_to(publish.routing_key, 'UTF8') LIMIT 1) IS TRUE;
  END IF;
  IF v_delay > '0' OR v_is_held THEN
    INSERT INTO @schema@.outbox_delayed (broker, due_at, held_due_at, awaits_recovery, order_key, exchange, routing_key, properties,
      body, history, cause_terms)
    SELECT broker, CASE WHEN v_is_held THEN 'infinity' ELSE t.due_at END, CASE WHEN v_is_held THEN t.due_at END, v_is_held,
      order_key, exchange, routing_key, properties, body, v_history, @schema@.cause_terms(v_cause)
    FROM (SELECT coalesce(@schema@.first_run_at(v_cause), clock_timestamp()) + greatest(v_delay, '0')) t (due_at);
    RETURN;
  END IF;
  -- The lock tells outbox_floor since when this transaction may have messages, in tenths of a second.
  PERFORM pg_try_advisory_xact_lock_shared('@schema@.outbox'::regclass::integer, @schema@.tenths_of(now()));
  INSERT INTO @schema@.outbox (broker, order_key, exchange, routing_key, properties, body, writer, is_answer, correlation_id,
    history, cause_terms)
  VALUES (broker, order_key, exchange,
    CASE WHEN v_answer THEN encode(convert_to(routing_key, 'UTF8'), 'escape') ELSE routing_key END, properties, body,
    CASE WHEN order_key IS NOT NULL THEN pg_current_xact_id() END, v_answer,
    CASE WHEN v_answer THEN convert_to(properties ->> 'correlation_id', 'UTF8') END, v_history, @schema@.cause_terms(v_cause))
  RETURNING cmin INTO v_command;
  IF order_key IS NOT NULL THEN
    PERFORM @schema@.count_lock(v_command);
  END IF;
END $$;

-- The same with a text as the body.  PostgreSQL chooses this one for a literal, and for a parameter without type.
CREATE OR REPLACE FUNCTION @schema@.publish(
  exchange text, routing_key text, body text, properties jsonb DEFAULT '{}',
  broker text DEFAULT NULL, order_key text DEFAULT NULL) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  PERFORM @schema@.publish(exchange, routing_key, convert_to(body, 'UTF8'), properties, broker, order_key);
END $$;

-- Publishes for several handlers.  Each element has a cause, an exchange, a routing key, properties, and a body in Base64.
CREATE OR REPLACE FUNCTION @schema@.publish_all(p_messages jsonb, p_broker text) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  m         jsonb;
  v_ignored text; -- An assignment costs less than PERFORM.
BEGIN
  FOR m IN SELECT jsonb_array_elements(p_messages) LOOP
    v_ignored := set_config('inboxd.cause', m ->> 0, true);
    v_ignored := @schema@.publish(m ->> 1, m ->> 2, decode(m ->> 4, 'base64'), (m ->> 3)::jsonb, p_broker);
  END LOOP;
END $$;

-- Writes the answer to a message.  p_result NULL: the stored result, if the inbox has this key with this content.  Work
-- without a result is answered with an empty body.  A last parameter content-encoding of the type becomes a property.
-- A message with p_error, or with a stored error, is answered only with p_sends_errors.
CREATE OR REPLACE FUNCTION @schema@.write_answer(
  p_consumer integer, p_key bytea, p_fingerprint bytea, p_cause jsonb, p_reply_to bytea, p_correlation_id bytea,
  p_result bytea, p_content_type text, p_error text DEFAULT NULL, p_sends_errors boolean DEFAULT false) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  v_label text[];
BEGIN
  IF p_result IS NULL THEN
    SELECT coalesce(r.data, ''), r.content_type, r.error INTO p_result, p_content_type, p_error
    FROM @schema@.inbox i LEFT JOIN @schema@.result r USING (consumer, key)
    WHERE i.consumer = p_consumer AND i.key = p_key AND NOT @schema@.fingerprints_differ(i.fingerprint, p_fingerprint);
    IF NOT FOUND THEN
      RETURN;
    END IF;
  END IF;
  IF p_error IS NOT NULL AND NOT p_sends_errors THEN
    RETURN;
  END IF;
  v_label := regexp_match(p_content_type, '^(.*); content-encoding="([^"]+)"$');
  INSERT INTO @schema@.outbox (broker, exchange, routing_key, properties, body, is_answer, correlation_id, history)
  VALUES (p_cause ->> 'broker', '', encode(p_reply_to, 'escape'),
    @schema@.caused_properties(p_cause, '', jsonb_strip_nulls(jsonb_build_object(
      'content_type', nullif(coalesce(v_label[1], p_content_type), ''), 'content_encoding', v_label[2],
      'headers', CASE WHEN p_error IS NOT NULL THEN jsonb_build_object('inboxd-error', p_error) END))),
    p_result, true, p_correlation_id,
    CASE WHEN p_cause ? 'history' THEN @schema@.record_sent(p_cause, '', encode(p_reply_to, 'escape'), '{}') END);
END $$;

-- Writes a dead letter when a message becomes failed or a mismatch, and deletes it when it is that no longer.  A
-- discarded message that is restored has not failed again, so the trigger does not call this.
CREATE OR REPLACE FUNCTION @schema@.write_dead_letter() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  IF NEW.state IN ('failed', 'mismatch') THEN
    INSERT INTO @schema@.outbox (broker, exchange, routing_key, parked)
    SELECT e.dead_letter_broker, e.dead_letter_exchange, e.dead_letter_routing_key, NEW.id
    FROM @schema@.consumer c JOIN @schema@.entry_view e ON e.consumer = c.id AND e.entry = coalesce(NEW.entry, c.name)
    WHERE c.id = NEW.consumer AND e.dead_letter_exchange IS NOT NULL AND NEW.replay IS NULL; -- The original is done.
    PERFORM @schema@.doubt_first_try(NEW.consumer, NEW.key) WHERE NEW.state = 'failed';
  ELSE
    DELETE FROM @schema@.outbox o WHERE o.parked = NEW.id;
  END IF;
  RETURN NULL;
END $$;
