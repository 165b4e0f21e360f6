-- SPDX-License-Identifier: MIT
-- Functions: messages to be published.

-- The properties of a message that has a cause (src/message/cause.h).  Its own properties and headers win.  Its id is
-- derived from the cause and p_which, and has the form of a UUID of version 8.
CREATE OR REPLACE FUNCTION @schema@.caused_properties(p_cause jsonb, p_which text, p_own jsonb) RETURNS jsonb
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  v_hash text := left(encode(sha256(convert_to((p_cause ->> 'seed') || p_which, 'UTF8')), 'hex'), 32);
  v_id   uuid := overlay(overlay(v_hash PLACING '8' FROM 13) PLACING '8' FROM 17);
BEGIN
  RETURN jsonb_build_object('message_id', coalesce(v_id, gen_random_uuid()), 'delivery_mode', 2) || p_own ||
    jsonb_build_object('headers', coalesce(p_cause -> 'headers', '{}') || coalesce(p_own -> 'headers', '{}'));
END $$;

-- Publishes a message after the commit of the caller's transaction.  The caller needs no rights on the
-- tables.  Unless properties has a message_id, one is made here, so that a second copy can be recognized.  Rows with
-- the same order_key have ids in the order of their commits.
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
BEGIN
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
      WHEN p.key IN ('content_type', 'content_encoding', 'correlation_id', 'reply_to', 'expiration',
        'message_id', 'type', 'user_id', 'app_id')
        THEN jsonb_typeof(p.value) = 'string' AND octet_length(p.value #>> '{}') <= 255
      WHEN p.key IN ('delivery_mode', 'priority')
        THEN p.value::text ~ '^([0-9]|[1-9][0-9]|1[0-9][0-9]|2[0-4][0-9]|25[0-5])$'
      WHEN p.key = 'timestamp' THEN p.value::text ~ '^[0-9]{1,18}$'
      WHEN p.key = 'headers' THEN jsonb_typeof(p.value) = 'object'
      ELSE false
    END LIMIT 1;
    IF FOUND THEN
      RAISE EXCEPTION 'properties: % is no property of AMQP, or not of its type and size', v_wrong
        USING ERRCODE = 'invalid_parameter_value',
              HINT = 'texts have at most 255 bytes; headers is an object; delivery_mode, priority and timestamp are numbers';
    END IF;
  END IF;
  IF order_key IS NOT NULL THEN
    PERFORM pg_advisory_xact_lock(
      '@schema@.outbox'::regclass::integer, hashtext(broker || ' ' || order_key));
  END IF;
  IF v_cause IS NULL THEN
    properties := jsonb_build_object('message_id', gen_random_uuid(), 'delivery_mode', 2) || properties;
  ELSE
    v_ordinal := coalesce((v_cause ->> 'published')::bigint, 0) + 1;
    PERFORM set_config('inboxd.cause', (v_cause || jsonb_build_object('published', v_ordinal))::text, true);
    properties := @schema@.caused_properties(
      v_cause, jsonb_build_array(v_ordinal, exchange, routing_key)::text, properties);
  END IF;
  INSERT INTO @schema@.outbox (broker, order_key, exchange, routing_key, properties, body)
  VALUES (broker, order_key, exchange, routing_key, properties, body);
END $$;

-- The same with a text as the body.  PostgreSQL chooses this one for a literal, and for a parameter without type.
CREATE OR REPLACE FUNCTION @schema@.publish(
  exchange text, routing_key text, body text, properties jsonb DEFAULT '{}',
  broker text DEFAULT NULL, order_key text DEFAULT NULL) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  PERFORM @schema@.publish(exchange, routing_key, convert_to(body, 'UTF8'), properties, broker, order_key);
END $$;

-- Writes the answer to a message.  p_result NULL: the stored result, if the inbox has this key with this content.  Work
-- without a result is answered with an empty body.
CREATE OR REPLACE FUNCTION @schema@.write_answer(
  p_consumer integer, p_key bytea, p_fingerprint bytea, p_cause jsonb, p_reply_to bytea, p_correlation_id bytea,
  p_result bytea, p_content_type text) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  IF p_result IS NULL THEN
    SELECT coalesce(r.data, ''), r.content_type INTO p_result, p_content_type
    FROM @schema@.inbox i LEFT JOIN @schema@.result r USING (consumer, key)
    WHERE i.consumer = p_consumer AND i.key = p_key AND NOT @schema@.fingerprints_differ(i.fingerprint, p_fingerprint);
    IF NOT FOUND THEN
      RETURN;
    END IF;
  END IF;
  INSERT INTO @schema@.outbox (broker, exchange, routing_key, properties, body, is_answer, correlation_id)
  VALUES (p_cause ->> 'broker', '', encode(p_reply_to, 'escape'),
    @schema@.caused_properties(
      p_cause, '', jsonb_strip_nulls(jsonb_build_object('content_type', nullif(p_content_type, '')))),
    p_result, true, p_correlation_id);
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
    WHERE c.id = NEW.consumer AND e.dead_letter_exchange IS NOT NULL;
  ELSE
    DELETE FROM @schema@.outbox o WHERE o.parked = NEW.id;
  END IF;
  RETURN NULL;
END $$;

-- Takes the next messages for a broker, oldest first: at most p_most, and no more once they have p_bytes (one at
-- least).  p_token belongs to the caller.  For p_lease_ms from now on, no other caller is given any messages.  The
-- lease ends if it is 0, or if no message is due.  p_held: messages that the caller has already.
--
-- An earlier message with the same order_key holds back the later ones.  They are due when it is published, so that
-- they are not looked at again and again.
--
-- p_commit: synchronous_commit for a transaction that returns messages.  Then the commits that wrote them are safe, too,
-- and no message is published that a crash of the server undoes.
-- has_closed: the last time, the broker closed the channel because of this message.  Then its error begins with a code.
CREATE OR REPLACE FUNCTION @schema@.take_outbox(
  p_broker text, p_token bigint, p_lease_ms bigint, p_held bigint[], p_most integer, p_bytes bigint, p_commit text)
RETURNS TABLE (
  id bigint, exchange text, routing_key bytea, properties text, body bytea, consumer text, parked bigint,
  attempts integer, reason text, detail text, queue text, parked_exchange bytea, parked_routing_key bytea,
  parked_properties bytea, body_size bigint, has_closed boolean, is_answer boolean, correlation_id bytea)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp
-- The index has the order, whatever the statistics of a table say that is empty at one time and full at another.
SET enable_seqscan = off SET enable_sort = off AS $$
#variable_conflict use_column
DECLARE
  c_looked_at CONSTANT integer := p_most + cardinality(p_held) + 1000;
BEGIN
  IF p_lease_ms = 0 OR NOT EXISTS (
    SELECT FROM @schema@.outbox o WHERE o.broker = p_broker AND o.next_at <= now()) THEN
    DELETE FROM @schema@.outbox_lease l WHERE l.broker = p_broker AND l.token = p_token;
    RETURN;
  END IF;
  INSERT INTO @schema@.outbox_lease AS l (broker, token, until)
  VALUES (p_broker, p_token, clock_timestamp() + p_lease_ms * interval '1 millisecond')
  ON CONFLICT (broker) DO UPDATE SET token = excluded.token, until = excluded.until
    WHERE l.token = excluded.token OR l.until < clock_timestamp();
  IF NOT FOUND THEN
    RETURN;
  END IF;
  FOR i IN 1 .. 10 LOOP
    EXIT WHEN NOT EXISTS (SELECT FROM @schema@.outbox o WHERE o.broker = p_broker AND o.order_key IS NOT NULL);
    UPDATE @schema@.outbox o SET next_at = now() + interval '5 minutes'
    WHERE o.id = ANY (ARRAY(
      SELECT x.id FROM (
        SELECT * FROM @schema@.outbox x
        WHERE x.broker = p_broker AND x.next_at <= now() ORDER BY x.next_at, x.id LIMIT c_looked_at) x
      WHERE x.order_key IS NOT NULL AND EXISTS (
        SELECT FROM @schema@.outbox e
        WHERE e.broker = x.broker AND e.order_key = x.order_key AND e.id < x.id)));
    EXIT WHEN NOT FOUND;
  END LOOP;
  RETURN QUERY
  SELECT o.id, o.exchange, o.routing_key, o.properties, o.body, o.consumer, o.parked, o.attempts, o.reason,
         o.detail, o.queue, o.parked_exchange, o.parked_routing_key, o.parked_properties, o.body_size, o.has_closed,
         o.is_answer, o.correlation_id
  FROM (
    SELECT o.id, o.exchange, o.properties::text, coalesce(o.body, p.body) AS body, o.is_answer, o.correlation_id,
           CASE WHEN o.is_answer THEN decode(o.routing_key, 'escape')
             ELSE convert_to(o.routing_key, 'UTF8') END AS routing_key,
           p.consumer_name AS consumer, o.parked, p.attempts, p.reason, p.detail, p.queue, p.exchange AS parked_exchange,
           p.routing_key AS parked_routing_key, p.properties AS parked_properties, p.body_size,
           o.error ~ '^[0-9]' AS has_closed,
           sum(octet_length(coalesce(o.body, p.body, ''))) OVER (
             ROWS BETWEEN UNBOUNDED PRECEDING AND 1 PRECEDING) AS before
    FROM (
      SELECT * FROM (
        SELECT * FROM @schema@.outbox x
        WHERE x.broker = p_broker AND x.next_at <= now() ORDER BY x.next_at, x.id LIMIT c_looked_at) x
      WHERE x.id NOT IN (SELECT unnest(p_held)) AND (
        x.order_key IS NULL OR NOT EXISTS (
          SELECT FROM @schema@.outbox e
          WHERE e.broker = x.broker AND e.order_key = x.order_key AND e.id < x.id))
      LIMIT p_most) o
    LEFT JOIN LATERAL (
      SELECT p.*, c.name AS consumer_name FROM @schema@.parked p JOIN @schema@.consumer c ON c.id = p.consumer
      WHERE p.id = o.parked OFFSET 0) p ON true) o
  WHERE coalesce(o.before, 0) < p_bytes;
  IF FOUND THEN
    PERFORM set_config('synchronous_commit', p_commit, true);
  END IF;
END $$;

-- Deletes messages that were published.  The next message with the same order_key is due now.
CREATE OR REPLACE FUNCTION @schema@.end_outbox(p_ids bigint[]) RETURNS void
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
  WITH published AS (DELETE FROM @schema@.outbox o WHERE o.id = ANY (p_ids) RETURNING o.*)
  UPDATE @schema@.outbox o SET next_at = now()
  WHERE o.id = ANY (ARRAY(
    SELECT (
      SELECT n.id FROM @schema@.outbox n
      WHERE n.broker = p.broker AND n.order_key = p.order_key AND n.id > p.id ORDER BY n.id LIMIT 1)
    FROM published p WHERE p.order_key IS NOT NULL))
$$;

-- A message that could not be published is due again after 1 s, then after twice as long each time, up to 5 min.
-- p_is_exchange: the exchange does not exist, so the same is true of all messages for it that are due.
-- Answers are dropped if the broker cannot read their address of direct reply-to: the sender of the request made it up.
CREATE OR REPLACE FUNCTION @schema@.postpone_outbox(p_id bigint, p_error text, p_is_exchange boolean) RETURNS void
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
  DELETE FROM @schema@.outbox o USING @schema@.outbox x
  WHERE p_error LIKE '541 %' AND x.id = p_id AND x.routing_key LIKE 'amq.rabbitmq.reply-to.%'
    AND o.is_answer AND o.routing_key = x.routing_key;
  UPDATE @schema@.outbox o
  SET attempts = o.attempts + 1, error = p_error,
      next_at = clock_timestamp() +
        least(300, 2 ^ least(o.attempts, 9)) * (0.8 + 0.4 * random()) * interval '1 second'
  WHERE o.id = ANY (CASE WHEN p_is_exchange THEN ARRAY(
      SELECT y.id FROM @schema@.outbox x JOIN @schema@.outbox y USING (broker, exchange)
      WHERE x.id = p_id AND y.next_at <= now())
    ELSE ARRAY[p_id] END)
$$;
