-- SPDX-License-Identifier: MIT
-- Functions: the inbox for anybody's own transactions.  The callers need no rights on the tables.

-- Inserts the inbox row of a key in the caller's transaction.  True: do the work.  False: it is committed already.
-- Waits for a transaction that holds the key, and raises an error if the key is known with another fingerprint.
--
-- A new consumer is registered without a queue, and its keys are kept for ever.  The fingerprint is made like that of a
-- body, so a daemon and other programs can share a consumer.
CREATE OR REPLACE FUNCTION @schema@.claim(consumer text, key text, fingerprint text DEFAULT NULL) RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  v_key         bytea := @schema@.key_of(nullif(key, ''));
  v_hash        bytea := sha256(convert_to(fingerprint, 'UTF8'));
  v_fingerprint bytea;
  v_consumer    integer;
  v_queue       text;
  v_known       bytea;
  v_command     cid;
BEGIN
  IF v_key IS NULL THEN
    RAISE EXCEPTION 'the key must not be NULL or empty' USING ERRCODE = 'invalid_parameter_value';
  END IF;
  LOOP
    SELECT c.id, c.queue, coalesce(CASE c.key_form WHEN 1 THEN '\x01' || substr(v_hash, 1, 16)
      ELSE substr(sha256('body'), 1, 2) || substr(v_hash, 1, 15) END, '')
    INTO v_consumer, v_queue, v_fingerprint FROM @schema@.consumer c WHERE c.name = claim.consumer;
    EXIT WHEN FOUND;
    IF (consumer COLLATE "C" ~ '^[A-Za-z0-9_.-]{1,63}$') IS NOT TRUE THEN
      RAISE EXCEPTION 'the name of a consumer has 1 to 63 letters, digits, "_", "." and "-"'
        USING ERRCODE = 'invalid_parameter_value';
    END IF;
    INSERT INTO @schema@.consumer (name, vhost, queue, key_rule, fingerprint_rule, keep_s)
    VALUES (consumer, '', '', 'claim()', 'body', 0) ON CONFLICT (name) DO NOTHING;
  END LOOP;
  -- A daemon should find the key busy, and not wait for it.  But a load may claim more keys than the server has locks.
  -- The insert decides in any case.
  IF v_queue <> '' AND NOT @schema@.has_many_locks() THEN
    PERFORM pg_advisory_xact_lock(@schema@.key_lock(v_consumer, v_key));
  END IF;
  LOOP
    v_command := (@schema@.insert_key(v_consumer, v_key, v_fingerprint)).command;
    EXIT WHEN v_command IS NOT NULL;
    SELECT i.fingerprint INTO v_known FROM @schema@.inbox i WHERE i.consumer = v_consumer AND i.key = v_key;
    EXIT WHEN FOUND; -- otherwise it was old, and has just been deleted
  END LOOP;
  IF v_queue <> '' THEN
    PERFORM @schema@.count_lock(v_command);
  END IF;
  -- A daemon commits that row, then inserts the inbox row, and then calls.  So no call begins after our insert.
  IF EXISTS (SELECT FROM @schema@.in_progress i WHERE i.consumer = v_consumer AND i.key = v_key) THEN
    DELETE FROM @schema@.in_progress i -- A job with real commits may run again.
    WHERE i.consumer = v_consumer AND i.key = v_key AND i.kind <> 'call' AND i.backend IS NULL AND i.effect = 'denied';
    IF NOT FOUND THEN
      RAISE EXCEPTION 'consumer "%" has the key "%" in progress', consumer, @schema@.key_text(v_key)
        USING ERRCODE = 'object_in_use', HINT = 'its effect may have happened; try again later';
    END IF;
  END IF;
  IF v_command IS NOT NULL THEN
    RETURN true;
  END IF;
  IF @schema@.fingerprints_differ(v_known, v_fingerprint) THEN
    RAISE EXCEPTION 'consumer "%" knows the key "%" with other content', consumer, @schema@.key_text(v_key)
      USING ERRCODE = 'integrity_constraint_violation', HINT = 'other content needs a key of its own';
  END IF;
  -- The earlier commit may not be on the disk or on the standbys yet.  Now the caller's COMMIT waits for both.
  PERFORM pg_logical_emit_message(true, 'inboxd', '');
  RETURN false;
END $$;

-- Stores the result for a key that this transaction has claimed, in place of an earlier one.
CREATE OR REPLACE FUNCTION @schema@.set_result(consumer text, key text, result text, content_type text DEFAULT '')
RETURNS void LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  IF (octet_length(result) <= 1048576 AND octet_length(content_type) <= 127) IS NOT TRUE THEN
    RAISE EXCEPTION 'a result has at most 1 MiB, its content type at most 127 bytes, and neither is NULL'
      USING ERRCODE = 'invalid_parameter_value';
  END IF;
  INSERT INTO @schema@.result (consumer, key, content_type, data)
  SELECT i.consumer, i.key, set_result.content_type, convert_to(set_result.result, 'UTF8')
  FROM @schema@.consumer c JOIN @schema@.inbox i ON i.consumer = c.id
  WHERE c.name = set_result.consumer AND i.key = @schema@.key_of(set_result.key) AND i.at = now()
  ON CONFLICT ON CONSTRAINT result_pkey DO UPDATE SET content_type = excluded.content_type, data = excluded.data;
  IF NOT FOUND THEN
    RAISE EXCEPTION 'this transaction has not claimed that key of consumer "%"', consumer
      USING ERRCODE = 'object_not_in_prerequisite_state', HINT = 'call claim first, in the same transaction';
  END IF;
END $$;

-- The stored result; NULL: there is none.  Volatile, so that it sees the commit that a claim in the same statement has
-- waited for.
CREATE OR REPLACE FUNCTION @schema@.result(consumer text, key text) RETURNS text
LANGUAGE plpgsql VOLATILE SECURITY DEFINER SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
DECLARE
  c_key CONSTANT bytea := @schema@.key_of($2);
BEGIN
  RETURN (
    SELECT convert_from(r.data, 'UTF8') FROM @schema@.result r
    WHERE r.consumer = (SELECT c.id FROM @schema@.consumer c WHERE c.name = $1) AND r.key = c_key);
END $$;

-- For operators: how long the keys of a consumer without a queue are known; NULL: for ever.
CREATE OR REPLACE FUNCTION @schema@.keep_keys(consumer text, keep interval) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  IF keep NOT BETWEEN '1 minute' AND '100 years' THEN
    RAISE EXCEPTION 'keys are kept from 1 minute to 100 years, or with NULL for ever'
      USING ERRCODE = 'invalid_parameter_value';
  END IF;
  UPDATE @schema@.consumer c SET keep_s = coalesce(extract(epoch FROM keep), 0)
  WHERE c.name = keep_keys.consumer AND c.queue = '';
  IF NOT FOUND THEN
    RAISE EXCEPTION 'there is no consumer "%" without a queue', consumer USING ERRCODE = 'undefined_object',
      HINT = 'its first claim registers it; a consumer of a daemon has the option retention.keep';
  END IF;
  PERFORM @schema@.record_action('keep_keys', c.id, p_detail => coalesce(keep::text, 'forever'))
  FROM @schema@.consumer c WHERE c.name = keep_keys.consumer;
END $$;

-- Everybody may call a new function unless this is revoked, and some run with their owner's rights.
REVOKE ALL ON FUNCTION
  @schema@.claim, @schema@.set_result, @schema@.result, @schema@.publish(text, text, bytea, jsonb, text, text)
  FROM PUBLIC;
