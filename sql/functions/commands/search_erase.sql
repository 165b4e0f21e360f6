-- SPDX-License-Identifier: MIT
-- These functions remove the content of selected messages from all tables, and keep their keys.

-- Returns the parked rows that have the content of this one: itself, the originals that it was edited from, and the other
-- contents of a message that may still run.
CREATE OR REPLACE FUNCTION @schema@.rows_to_erase(p_id bigint) RETURNS SETOF bigint
LANGUAGE plpgsql STABLE ROWS 2 SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  r record;
BEGIN
  SELECT x.consumer, x.key, x.state, x.rules, x.original INTO r FROM @schema@.parked x WHERE x.id = p_id;
  IF FOUND THEN
    RETURN QUERY SELECT p_id UNION ALL SELECT * FROM @schema@.rows_to_erase(r.original) UNION ALL
    SELECT x.id FROM @schema@.parked x
    WHERE r.state NOT IN ('mismatch', 'discarded') AND @schema@.is_by_inbox(r.rules) AND
      x.consumer = r.consumer AND x.key = r.key AND x.state || '' <> 'mismatch';
  END IF;
END $$;

-- Deletes a parked message with its attempts and its dead letter.  Returns NULL, or why it did nothing.  When no content of
-- the key is left to run, the key is committed for any content, so that no copy runs or is stored as a mismatch.
CREATE OR REPLACE FUNCTION @schema@.erase_parked(p_id bigint) RETURNS text
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  r record;
BEGIN
  SELECT x.consumer, x.key, x.rules, x.state, x.replay INTO r FROM @schema@.parked x WHERE x.id = p_id FOR UPDATE SKIP LOCKED;
  IF NOT FOUND OR NOT pg_try_advisory_xact_lock(@schema@.key_lock(r.consumer, r.key)) OR EXISTS (
    SELECT FROM @schema@.in_progress i
    WHERE i.consumer = r.consumer AND i.key = coalesce(r.key, '\xfd' || int8send(p_id)) AND
      (i.until > clock_timestamp() OR i.backend IS NOT NULL)) THEN
    RETURN 'it is running: repeat the command';
  END IF;
  DELETE FROM @schema@.parked x WHERE x.id = p_id;
  UPDATE @schema@.replay x SET skipped = x.skipped + 1 WHERE x.id = r.replay;
  IF r.key IS NOT NULL AND @schema@.newest_of_key(r.consumer, r.key) IS NULL THEN
    DELETE FROM @schema@.in_progress i WHERE i.consumer = r.consumer AND i.key = r.key;
    INSERT INTO @schema@.inbox (consumer, key, fingerprint)
    SELECT r.consumer, r.key, '' WHERE r.rules = 0 OR @schema@.is_by_inbox(r.rules)
    ON CONFLICT (consumer, key) DO UPDATE SET fingerprint = '';
  END IF;
  PERFORM @schema@.record_action('erase', r.consumer, r.key, p_id, 'it was ' || r.state);
  RETURN NULL;
END $$;

-- Counts the unpublished messages that are among p_history, or that p_causes have sent, and deletes them unless p_is_dry.  A
-- cause is a consumer, a space and a key.  Delayed messages may be millions, so they are all read only with p_reads_all.
CREATE OR REPLACE FUNCTION @schema@.erase_sent(p_history bigint[], p_causes text[], p_reads_all boolean, p_is_dry boolean)
RETURNS bigint LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @NO_JIT@ @PLAN_EACH_CALL@ AS $$
DECLARE
  v_table text;
  v_rows  bigint[];
  v_count bigint := 0;
BEGIN
  FOREACH v_table IN ARRAY '{outbox_delayed, outbox}'::text[] LOOP -- Messages move in this direction.
    EXECUTE format($sql$
      WITH o AS (%s FROM @schema@.%I x WHERE x.history = ANY ($1) OR $3 AND x.history IS NULL AND
        (x.properties #>> '{headers, inboxd-consumer}') || ' ' || (x.properties #>> '{headers, inboxd-key}') = ANY ($2) %s)
      SELECT ARRAY(SELECT o.history FROM o) $sql$,
      CASE WHEN p_is_dry THEN 'SELECT x.history' ELSE 'DELETE' END, v_table, CASE WHEN NOT p_is_dry THEN 'RETURNING x.history' END)
    INTO v_rows USING p_history, p_causes, p_causes <> '{}' AND (p_reads_all OR v_table = 'outbox');
    UPDATE @schema@.history h SET outcome = 'cancelled' WHERE h.id = ANY (v_rows) AND NOT p_is_dry;
    v_count := v_count + cardinality(v_rows);
  END LOOP;
  RETURN v_count;
END $$;

-- Erases the newest matches of a selection with all that belongs to them; with p_is_dry it only counts.  `unhandled` counts
-- the parked messages that could still have run.  `refused` has a line for each message that stays.  Unless `next` is NULL,
-- it is the selection for another call.
CREATE OR REPLACE FUNCTION @schema@.erase(p_selection jsonb, p_is_dry boolean, p_reason text DEFAULT NULL,
  OUT history bigint, OUT parked bigint, OUT unhandled bigint, OUT results bigint, OUT outbox bigint, OUT refused text,
  OUT next jsonb)
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  c_step    CONSTANT integer := 200;
  c_all     CONSTANT boolean := NOT p_selection ? 'in_history';
  v_rows    @schema@.timeline_view[];
  v_history bigint[];
  v_results tid[];
  v_refused text;
  r         record;
BEGIN
  PERFORM FROM @schema@.replay x WHERE NOT p_is_dry ORDER BY x.id FOR NO KEY UPDATE; -- feed_replay copies content.
  v_rows := ARRAY(SELECT m FROM @schema@.select_messages(p_selection || '{"erased": false}', c_step, NULL) m);
  SELECT p_selection || jsonb_build_object('before', jsonb_build_array(m.at, m.id)) INTO next
  FROM unnest(v_rows) m WHERE m.is_match ORDER BY m.at DESC, m.id DESC OFFSET c_step - 1;
  -- Whatever has selected a message, its replays and the records of what it has sent go with it.
  v_rows := ARRAY(
    SELECT DISTINCT ON (x.kind, x.id, x.consumer) x::@schema@.timeline_view FROM (
      SELECT * FROM unnest(v_rows) UNION ALL
      SELECT f.* FROM unnest(v_rows) m, @schema@.follow_ups(m, NULL) f WHERE f.attempts IS NULL UNION ALL
      SELECT f.* FROM unnest(v_rows) m, @schema@.other_runs(m.kind, m.id) f WHERE EXISTS (SELECT FROM @schema@.replay)) x);
  v_history := ARRAY(SELECT m.id FROM unnest(v_rows) m WHERE m.kind = 'history');
  SELECT count(*), 0, 0, 0, 0 INTO history, parked, unhandled, results, outbox
  FROM unnest(v_rows) m WHERE m.kind = 'history' AND m.attempts IS NOT NULL AND m.erased_at IS NULL;

  FOR r IN
    SELECT v.* FROM (SELECT DISTINCT @schema@.rows_to_erase(m.id) AS id FROM unnest(v_rows) m WHERE m.kind = 'parked') p,
      @schema@.timeline_row('parked', p.id) v WHERE c_all ORDER BY v.id
  LOOP
    v_refused := CASE WHEN NOT p_is_dry THEN @schema@.erase_parked(r.id) END;
    refused := nullif(concat_ws(E'\n', refused,
      format('parked message %s of %s with the key %s: ', r.id, r.consumer, r.key) || v_refused), '');
    parked := parked + (v_refused IS NULL)::integer;
    unhandled := unhandled + (v_refused IS NULL AND r.state <> 'discarded')::integer;
  END LOOP;

  IF refused IS NOT NULL THEN -- A follow-up is found again only while its cause has its values.
    refused := concat_ws(E'\n', refused, nullif(history, 0) || ' in the history, until that is done');
    history := 0;
    RETURN;
  ELSIF c_all THEN
    v_results := ARRAY(
      SELECT DISTINCT x.at FROM (
        SELECT h.consumer, CASE WHEN h.replay IS NULL THEN h.key ELSE @schema@.replay_key(h.replay, h.replay_of) END
        FROM @schema@.history h WHERE h.id = ANY (v_history) UNION ALL
        SELECT c.id, @schema@.key_in_form(m.key, c.key_form)
        FROM unnest(v_rows) m JOIN @schema@.consumer c ON c.name = m.consumer WHERE m.kind = 'inbox') k (consumer, key),
        LATERAL (SELECT s.ctid AS at FROM @schema@.result s WHERE s.consumer = k.consumer AND s.key = k.key OFFSET 0) x);
    results := cardinality(v_results);
    outbox := @schema@.erase_sent(v_history,
      ARRAY(SELECT unnest(@schema@.names_of(m.consumer)) || ' ' || m.key FROM unnest(v_rows) m
        WHERE m.key IS NOT NULL AND m.state NOT IN ('mismatch', 'discarded')),
      EXISTS (SELECT FROM unnest(v_rows) m WHERE m.kind <> 'history'), p_is_dry);
  END IF;
  IF p_is_dry OR parked + results + outbox = 0 AND
    NOT EXISTS (SELECT FROM unnest(v_rows) m WHERE m.kind = 'history' AND m.erased_at IS NULL) THEN
    RETURN;
  END IF;

  DELETE FROM @schema@.result s WHERE s.ctid = ANY (v_results);
  UPDATE @schema@.history h
  SET erased_at = clock_timestamp(), message_id = NULL, entity = NULL, group_name = NULL, routing_key = NULL,
    properties = NULL, body = NULL, terms = ARRAY(SELECT t FROM unnest(h.terms) t WHERE starts_with(t, ':'))
  WHERE h.id = ANY (v_history) AND h.erased_at IS NULL;
  PERFORM @schema@.record_action('erase', coalesce(c.id, 0), p_detail => concat_ws('; ', 'rows of the timeline: ' || count(*), p_reason))
  FROM unnest(v_rows) m LEFT JOIN @schema@.consumer c ON c.name = m.consumer GROUP BY c.id;
END $$;

-- Returns the original and all replays of a message in history or parked.
CREATE OR REPLACE FUNCTION @schema@.other_runs(p_kind text, p_id bigint) RETURNS SETOF @schema@.timeline_view
LANGUAGE plpgsql STABLE ROWS 1 SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
DECLARE
  c_first CONSTANT bigint := CASE p_kind
    WHEN 'history' THEN (SELECT coalesce(h.replay_of, h.id) FROM @schema@.history h WHERE h.id = p_id)
    WHEN 'parked' THEN (SELECT p.replay_of FROM @schema@.parked p WHERE p.id = p_id) END;
BEGIN
  RETURN QUERY SELECT v.* FROM (
    SELECT 'history', c_first UNION ALL
    SELECT 'history', h.id FROM @schema@.history h WHERE h.terms @> ARRAY[':replays=' || c_first] UNION ALL
    SELECT 'parked', p.id FROM @schema@.parked p
    WHERE p.replay = ANY (ARRAY(SELECT r.id FROM @schema@.replay r)) AND p.replay_of = c_first) m (kind, id),
    @schema@.timeline_row(m.kind, m.id) v;
END $$;

-- Deletes the matches of select_outbox, and returns their number.
CREATE OR REPLACE FUNCTION @schema@.erase_outbox(p_selection jsonb, p_reason text DEFAULT NULL) RETURNS bigint
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp @NO_JIT@ AS $$
DECLARE
  v_rows bigint[];
BEGIN
  WITH found AS (SELECT * FROM @schema@.select_outbox(p_selection, NULL, '{}')),
  due AS (DELETE FROM @schema@.outbox o USING found f WHERE f.kind = 'outbox' AND f.id = o.id RETURNING o.history),
  delayed AS (DELETE FROM @schema@.outbox_delayed o USING found f WHERE f.kind <> 'outbox' AND f.id = o.id RETURNING o.history)
  SELECT ARRAY(TABLE due UNION ALL TABLE delayed) INTO v_rows;
  UPDATE @schema@.history h SET outcome = 'cancelled', erased_at = clock_timestamp(), message_id = NULL, routing_key = NULL
  WHERE h.id = ANY (v_rows);
  PERFORM @schema@.record_action('erase', 0, p_detail => concat_ws('; ', 'outbox messages: ' || cardinality(v_rows), p_reason))
  WHERE v_rows <> '{}';
  RETURN cardinality(v_rows);
END $$;

REVOKE ALL ON FUNCTION @schema@.erase, @schema@.erase_outbox FROM PUBLIC;
