-- SPDX-License-Identifier: MIT
-- These functions are the operators' repairs of keys.  They run with the owner's rights, so that each leaves a record.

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

-- Deletes the inbox row of a key, and its result, and takes its runs out of replays.  Returns NULL, or why it did nothing.
CREATE OR REPLACE FUNCTION @schema@.message_forget(p_name text, p_key text, p_reason text DEFAULT NULL) RETURNS text
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  m      record := @schema@.lock_message(p_name, p_key);
  v_rows bigint[];
BEGIN
  IF m.refused IS NOT NULL THEN
    RETURN m.refused;
  END IF;
  PERFORM FROM @schema@.replay x WHERE x.consumer = m.consumer ORDER BY x.id FOR NO KEY UPDATE; -- This waits for feed_replay.
  v_rows := ARRAY(
    SELECT p.id FROM (
      SELECT * FROM @schema@.parked x WHERE x.terms @> ARRAY[@schema@.term(':key', @schema@.key_text(m.key))] @FENCE@) p
    WHERE p.consumer = m.consumer AND p.replay IS NOT NULL AND p.state <> 'discarded');
  IF EXISTS (SELECT FROM unnest(v_rows) t (id) WHERE @schema@.lock_for('discard', t.id) IS NOT NULL) THEN
    RETURN 'a replay runs it at this moment: try again';
  END IF;
  IF @schema@.delete_key(m.consumer, m.key) IS NULL THEN
    RETURN 'the key is not known as done';
  END IF;
  PERFORM @schema@.withdraw_runs(m.consumer, m.key);
  PERFORM @schema@.parked_discard(t.id) FROM unnest(v_rows) t (id);
  PERFORM @schema@.record_action('forget', m.consumer, m.key, NULL, p_reason);
  RETURN NULL;
END $$;

-- Returns the debounced messages that the row p_id would supersede: the older ones of its series that have had no effect.
CREATE OR REPLACE FUNCTION @schema@.older_in_series(p_id bigint) RETURNS bigint[]
LANGUAGE plpgsql STRICT SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ AS $$
DECLARE
  r     @schema@.parked;
  n     record;
  v_ids bigint[] := '{}';
BEGIN
  SELECT * INTO r FROM @schema@.parked x WHERE x.id = p_id AND x.debounce_until IS NOT NULL AND
    x.replaced_by @UNINDEXED_NUMBER@ IS NULL;
  FOR n IN
    SELECT p.id, p.place, p.version, p.debounce_until IS NOT NULL AND p.route IS NOT DISTINCT FROM r.route AND
      (SELECT true FROM @schema@.in_progress i WHERE i.consumer = p.consumer AND i.key = p.key) IS NULL AS may_fold
    FROM @schema@.parked p WHERE p.consumer = r.consumer AND p.entity = r.entity AND @IS_IN_ORDER@ AND p.place <> r.place
    ORDER BY p.place
  LOOP
    IF NOT n.may_fold THEN
      EXIT WHEN n.place > r.place;
      v_ids := '{}';
    ELSIF (@schema@.compare_versions(n.version, r.version), n.place) < (0, r.place) THEN
      v_ids := v_ids || n.id;
    END IF;
  END LOOP;
  RETURN v_ids;
END $$;

-- Inserts the inbox row of a key without any work, for any content, and discards its parked messages.  Returns the same.
-- The debounced messages that these supersede are discarded with them, because they would bring back an older state.
CREATE OR REPLACE FUNCTION @schema@.message_mark(p_name text, p_key text, p_reason text DEFAULT NULL) RETURNS text
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  m record := @schema@.lock_message(p_name, p_key);
  l record;
  p record;
  v_newest bigint;
  v_older  bigint[];
BEGIN
  IF m.refused IS NOT NULL THEN
    RETURN m.refused;
  END IF;
  l := @schema@.lock_attempt(m.consumer, m.key);
  SELECT x.id, x.state, x.entity INTO p FROM @schema@.parked x
  WHERE x.consumer = m.consumer AND x.key = m.key AND x.state @UNINDEXED@ <> 'mismatch'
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
  v_newest := @schema@.newest_of_key(m.consumer, m.key);
  v_older := @schema@.older_in_series(v_newest);
  IF v_older <> '{}' AND
    EXISTS (SELECT FROM unnest(v_older || v_newest) t (id) WHERE @schema@.lock_for('discard', t.id) IS NOT NULL) THEN
    RETURN 'a worker runs a message of its entity at this moment: try again';
  END IF;
  IF NOT (@schema@.insert_key(m.consumer, m.key, '')).is_new THEN
    RETURN 'the key is known as done already';
  END IF;
  DELETE FROM @schema@.in_progress x WHERE x.consumer = m.consumer AND x.key = m.key;
  PERFORM @schema@.record_action('mark', m.consumer, m.key, NULL, p_reason);
  PERFORM @schema@.replace_parked(v_older, v_newest, NULL) WHERE v_older <> '{}';
  PERFORM @schema@.parked_discard(x.id) FROM @schema@.parked x WHERE x.consumer = m.consumer AND x.key = m.key;
  RETURN NULL;
END $$;

REVOKE ALL ON FUNCTION @schema@.message_forget, @schema@.message_mark FROM PUBLIC;
