-- SPDX-License-Identifier: MIT
-- Functions: the record of what operators do, and their repairs of keys.  The repairs run with the owner's
-- rights, so that operators cannot make them without a record.

-- Records an action in the transaction that does it.  The setting inboxd.user names the person.
CREATE OR REPLACE FUNCTION @schema@.record_action(
  p_action text, p_consumer integer, p_key bytea DEFAULT NULL, p_parked bigint DEFAULT NULL, p_detail text DEFAULT NULL)
RETURNS void LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
  INSERT INTO @schema@.action (person, action, consumer, key, parked, detail)
  VALUES (nullif(current_setting('inboxd.user', true), ''), p_action, p_consumer, p_key, p_parked, p_detail);
  SELECT @schema@.leave_trace()
$$;

-- The key that key_text shows so, in a consumer's key_form.  A value that is too long for a key may also be given whole.
CREATE OR REPLACE FUNCTION @schema@.key_in_form(p_text text, p_form integer) RETURNS bytea
LANGUAGE plpgsql IMMUTABLE STRICT SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  v_hash  text[] := regexp_match(p_text COLLATE "C", '^(|list-|body-)sha256:([0-9a-f]{64})$');
  v_all   bytea[] := '{}';
  v_list  bytea;
  v_value bytea := '';
  v_piece text;
BEGIN
  IF v_hash IS NOT NULL THEN
    RETURN decode(CASE v_hash[1] WHEN '' THEN '03' WHEN 'list-' THEN '05' ELSE '06' END || v_hash[2], 'hex');
  ELSIF p_text !~ '\\|, ' THEN
    RETURN @schema@.key_of(nullif(p_text, ''));
  END IF;
  FOR v_piece IN SELECT m[1] FROM regexp_matches(p_text COLLATE "C", '\\x[0-9a-f]{2}|\\[\\,]|, |.', 'g') m LOOP
    IF v_piece = ', ' THEN
      v_all := v_all || v_value;
      v_value := '';
    ELSIF length(v_piece) = 4 THEN
      v_value := v_value || decode(right(v_piece, 2), 'hex');
    ELSE
      v_value := v_value || convert_to(right(v_piece, 1), 'UTF8');
    END IF;
  END LOOP;
  IF v_all = '{}' THEN
    RETURN CASE WHEN length(v_value) > 255 THEN '\x03' || sha256(v_value) ELSE '\x01' || v_value END;
  END IF;
  SELECT string_agg(CASE WHEN p_form <> 1 THEN int4send(length(v))
      WHEN length(v) < 65535 THEN substr(int4send(length(v)), 3)
      ELSE '\xffff' || int8send(length(v)) END || v, '' ORDER BY n)
  INTO v_list FROM unnest(v_all || v_value) WITH ORDINALITY t (v, n);
  RETURN CASE WHEN length(v_list) > 255 THEN '\x05' || sha256(v_list) ELSE '\x04' || v_list END;
END $$;

-- The same in the form of new consumers.
CREATE OR REPLACE FUNCTION @schema@.key_from_text(p_text text) RETURNS bytea
LANGUAGE sql IMMUTABLE STRICT SET search_path = pg_catalog, pg_temp AS $$ SELECT @schema@.key_in_form(p_text, 2) $$;

-- How the views may show that key, in any form.
CREATE OR REPLACE FUNCTION @schema@.key_texts(p_text text) RETURNS text[]
LANGUAGE plpgsql IMMUTABLE STRICT SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  RETURN ARRAY(SELECT @schema@.key_text(@schema@.key_in_form(p_text, form)) FROM generate_series(1, 2) form);
END $$;

-- Finds and locks a key for the next two functions.
CREATE OR REPLACE FUNCTION @schema@.lock_message(
  p_name text, p_key text, OUT refused text, OUT consumer integer, OUT key bytea)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  SELECT c.id, @schema@.key_in_form(p_key, c.key_form) INTO consumer, key
  FROM @schema@.consumer c WHERE c.name = @schema@.identity_of(p_name);
  IF consumer IS NULL THEN
    refused := format('there is no consumer "%s"', p_name);
  ELSIF key IS NULL THEN
    refused := 'the key is empty';
  ELSIF NOT pg_try_advisory_xact_lock(@schema@.key_lock(consumer, key)) THEN
    refused := 'a worker runs it at this moment: try again';
  END IF;
END $$;

-- Deletes the inbox row of a key, and its result.  Returns NULL, or the reason why it did nothing.
CREATE OR REPLACE FUNCTION @schema@.message_forget(p_name text, p_key text, p_reason text DEFAULT NULL) RETURNS text
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  m record := @schema@.lock_message(p_name, p_key);
BEGIN
  IF m.refused IS NOT NULL THEN
    RETURN m.refused;
  END IF;
  DELETE FROM @schema@.inbox x WHERE x.consumer = m.consumer AND x.key = m.key;
  IF NOT FOUND THEN
    RETURN 'the key is not known as done';
  END IF;
  PERFORM @schema@.record_action('forget', m.consumer, m.key, NULL, p_reason);
  RETURN NULL;
END $$;

-- Inserts the inbox row of a key without any work, for any content, and discards its parked messages.  Returns the same.
CREATE OR REPLACE FUNCTION @schema@.message_mark(p_name text, p_key text, p_reason text DEFAULT NULL) RETURNS text
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  m record := @schema@.lock_message(p_name, p_key);
  l record;
  p record;
BEGIN
  IF m.refused IS NOT NULL THEN
    RETURN m.refused;
  END IF;
  l := @schema@.lock_attempt(m.consumer, m.key);
  SELECT x.id, x.state, x.entity INTO p FROM @schema@.parked x
  WHERE x.consumer = m.consumer AND x.key = m.key AND x.state || '' <> 'mismatch'
  ORDER BY x.state <> 'failed' LIMIT 1;
  IF NOT l.is_locked OR (l.attempt).effect NOT IN ('denied', 'failed') THEN
    IF p.id IS NOT NULL THEN
      RETURN 'a call for this key is in progress or unresolved: see inboxctl parked resolve';
    ELSIF NOT l.is_locked OR (l.attempt).until > clock_timestamp() THEN
      RETURN 'a call for this key is in progress: try again when its lease is over; for a job, see inboxctl once --resolve';
    END IF;
  ELSIF p.state = 'failed' AND p.entity IS NOT NULL AND @schema@.lock_for('resolve', p.id) IS NULL THEN
    RETURN format('its program has committed work for an entity, and a mark records no version: '
      'use inboxctl parked resolve done %s', p.id);
  END IF;
  INSERT INTO @schema@.inbox (consumer, key, fingerprint) VALUES (m.consumer, m.key, '') ON CONFLICT (consumer, key) DO NOTHING;
  IF NOT FOUND THEN
    RETURN 'the key is known as done already';
  END IF;
  DELETE FROM @schema@.in_progress x WHERE x.consumer = m.consumer AND x.key = m.key;
  PERFORM @schema@.record_action('mark', m.consumer, m.key, NULL, p_reason);
  PERFORM @schema@.parked_discard(x.id) FROM @schema@.parked x WHERE x.consumer = m.consumer AND x.key = m.key;
  RETURN NULL;
END $$;

REVOKE ALL ON FUNCTION @schema@.message_forget, @schema@.message_mark FROM PUBLIC;
