-- SPDX-License-Identifier: MIT
-- These functions remove the content of selected messages from all tables, and keep their keys.

-- Returns the waiting rows whose newest content is p_id.
CREATE OR REPLACE FUNCTION @schema@.corrected_by(p_id bigint) RETURNS TABLE (id bigint)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
BEGIN
  RETURN QUERY SELECT x.id FROM @schema@.parked r, LATERAL (
    SELECT * FROM @schema@.parked p WHERE p.consumer = r.consumer AND p.key = r.key @FENCE@) x
  WHERE r.id = p_id AND x.state = 'waiting' AND NOT x.stands_alone AND @schema@.newer_content(x.id) = p_id;
END $$;

-- Deletes a parked message with its attempts and its dead letter.  Returns NULL, or why it did nothing.  When no variant is left
-- to run, its key and fingerprint are committed, so that a copy is a duplicate and other content a mismatch.
--
-- Erasing starts no work.  Content that the message has corrected fails.  What it has replaced by debounce may be selected,
-- too, so that waits until the command has had the time to reach it.
CREATE OR REPLACE FUNCTION @schema@.erase_parked(p_id bigint, p_is_by_value boolean) RETURNS text
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  r        record;
  v_folded bigint[];
BEGIN
  SELECT x.consumer, x.key, x.fingerprint, x.rules, x.state, x.is_unread, x.replaces INTO r
  FROM @schema@.parked x WHERE x.id = p_id FOR UPDATE SKIP LOCKED;
  IF NOT FOUND OR NOT pg_try_advisory_xact_lock(@schema@.key_lock(r.consumer, r.key)) OR EXISTS (
    SELECT FROM unnest(ARRAY[r.key, '\xfd' || int8send(p_id)]) k WHERE (
      SELECT i.until > clock_timestamp() OR i.backend IS NOT NULL FROM @schema@.in_progress i
      WHERE i.consumer = r.consumer AND i.key = k)) THEN
    RETURN 'it is running: repeat the command';
  ELSIF r.is_unread AND r.state = 'waiting' AND p_is_by_value THEN
    RETURN 'it was edited, and may have other values now: repeat the command when a daemon has read it, or discard it first';
  END IF;
  v_folded := CASE WHEN r.replaces > 0 THEN @schema@.folded_into(p_id) END;
  PERFORM @schema@.stop_parked(array_agg(x.id), 'failed', 'superseded', 'its newer content was erased')
  FROM @schema@.corrected_by(p_id) x;
  PERFORM @schema@.stop_parked(ARRAY[p_id], 'discarded'); -- Else its variants would be treated as done.
  PERFORM @schema@.delete_parked(ARRAY[p_id]);
  PERFORM @schema@.postpone_parked(ARRAY[x.id], greatest(x.next_at, clock_timestamp() + (100 + r.replaces) * interval '50 ms'))
  FROM @schema@.parked x WHERE x.id = ANY (v_folded);
  IF r.key IS NOT NULL AND r.state <> 'mismatch' AND @schema@.newest_of_key(r.consumer, r.key) IS NULL THEN
    DELETE FROM @schema@.in_progress i WHERE i.consumer = r.consumer AND i.key = r.key;
    PERFORM @schema@.insert_key(r.consumer, r.key, @schema@.plain_fingerprint(r.fingerprint))
    WHERE r.rules = 0 OR @schema@.is_by_inbox(r.rules);
  END IF;
  DELETE FROM @schema@.outside_call c WHERE c.consumer = r.consumer AND c.key = r.key AND r.state <> 'mismatch';
  PERFORM @schema@.record_action('erase', r.consumer, r.key, p_id, 'it was ' || r.state);
  RETURN NULL;
END $$;

-- Deletes the unsent messages among p_rows, unless p_is_dry, and counts them.  A publisher may have given some of them to the
-- broker already: those are `unconfirmed`.
CREATE OR REPLACE FUNCTION @schema@.erase_unsent(p_rows @schema@.timeline_view[], p_is_dry boolean, OUT messages bigint,
  OUT unconfirmed bigint)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  c_records CONSTANT bigint[] := ARRAY(SELECT m.id FROM unnest(p_rows) m WHERE m.kind = 'history' AND m.state = 'outbox');
  v_table   text;
  r         record;
BEGIN
  messages := 0;
  unconfirmed := 0;
  FOREACH v_table IN ARRAY '{outbox_delayed, outbox}'::text[] LOOP -- A message moves in this order, so none is missed.
    -- The subqueries hide from the planner that the arrays may be empty, for which it would choose any index.
    FOR r IN EXECUTE format($sql$
      WITH o AS (%s FROM @schema@.%I x WHERE x.history = ANY ((SELECT $1)::bigint[]) OR x.id = ANY ((SELECT $2)::bigint[]) %s)
      SELECT $3 AND (EXISTS (SELECT FROM @schema@.outbox_lease l WHERE l.broker = o.broker) OR
        to_jsonb(o) ->> 'error' LIKE 'no confirm%%') AS may_be_sent, count(*), array_agg(o.history) AS records
      FROM o GROUP BY 1 $sql$,
      CASE WHEN p_is_dry THEN 'SELECT *' ELSE 'DELETE' END, v_table, CASE WHEN NOT p_is_dry THEN 'RETURNING *' END)
      USING c_records, ARRAY(SELECT m.id FROM unnest(p_rows) m WHERE m.kind = v_table), v_table = 'outbox'
    LOOP
      messages := messages + r.count;
      unconfirmed := unconfirmed + r.count * r.may_be_sent::integer;
      PERFORM @schema@.end_sending(r.records, CASE WHEN r.may_be_sent THEN 'unconfirmed' ELSE 'cancelled' END),
        @schema@.erase_records(r.records) WHERE NOT p_is_dry;
    END LOOP;
  END LOOP;
END $$;

-- Erases the newest matches of a selection with the rows that belong to them; with p_is_dry it only counts.  `unhandled` counts
-- the parked messages that could still have run.  `refused` has a line for each message that stays.  Unless `next` is NULL,
-- it is the selection for another call.  `failed` has a line for each other message that fails, because its correction is erased.
--
-- Dry calls may count a row that belongs to several matches again.  So `counted` names the rows, each in a word that begins with
-- the position of its count.  The word of a result goes on as CONSUMER:KEY:TIME.
CREATE OR REPLACE FUNCTION @schema@.erase(p_selection jsonb, p_is_dry boolean, p_reason text DEFAULT NULL,
  OUT history bigint, OUT parked bigint, OUT unhandled bigint, OUT results bigint, OUT outbox bigint, OUT refused text,
  OUT next jsonb, OUT unconfirmed bigint, OUT failed text, OUT counted text)
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  c_step    CONSTANT integer := 200;
  v_rows    @schema@.timeline_view[];
  v_history bigint[];
  v_results tid[];
  v_refused text;
  v_failed  text;
  v_delayed jsonb; -- Maps the id of each delayed message to its row in the history.
  r         record;
BEGIN
  PERFORM FROM @schema@.replay x WHERE NOT p_is_dry ORDER BY x.id FOR NO KEY UPDATE; -- Else feed_replay could copy content now.
  v_rows := ARRAY(SELECT m FROM @schema@.select_messages(p_selection || '{"erased": false, "outbox_rows": 0}', c_step, NULL) m);
  SELECT p_selection - 'causes' || jsonb_build_object('before', jsonb_build_array(m.at, m.id)) INTO next
  FROM unnest(v_rows) m WHERE m.is_match ORDER BY m.at DESC, m.id DESC OFFSET c_step - 1;
  -- The record of a sent message has no content, but its routing key may have a part of it.
  v_history := ARRAY(SELECT m.id FROM unnest(v_rows) m WHERE m.kind = 'history' AND m.erased_at IS NULL UNION
    SELECT f.id FROM unnest(v_rows) m, @schema@.follow_ups(m, NULL) f WHERE f.attempts IS NULL AND f.erased_at IS NULL);
  history := (SELECT count(*) FROM unnest(v_rows) m WHERE m.kind = 'history' AND m.attempts IS NOT NULL AND m.erased_at IS NULL);
  parked := 0;
  unhandled := 0;
  results := 0;
  outbox := 0;
  unconfirmed := 0;

  FOR r IN SELECT * FROM unnest(v_rows) m WHERE m.kind = 'parked' ORDER BY m.id LOOP
    SELECT string_agg(format('parked message %s of %s with the key %s', x.id, r.consumer, r.key), E'\n' ORDER BY x.id)
    INTO v_failed FROM @schema@.corrected_by(r.id) x
    WHERE x.id NOT IN (SELECT m.id FROM unnest(v_rows) m WHERE m.kind = 'parked') AND
      x.id NOT IN (SELECT p.id FROM @schema@.select_parked(jsonb_build_object('key', r.key) || (p_selection - 'among'), NULL) p);
    v_refused := CASE WHEN NOT p_is_dry THEN @schema@.erase_parked(r.id, p_selection ? 'values') END;
    refused := nullif(concat_ws(E'\n', refused,
      format('parked message %s of %s with the key %s: ', r.id, r.consumer, r.key) || v_refused), '');
    failed := nullif(concat_ws(E'\n', failed, CASE WHEN v_refused IS NULL THEN v_failed END), '');
    parked := parked + (v_refused IS NULL)::integer;
    unhandled := unhandled + (v_refused IS NULL AND r.state <> 'discarded')::integer;
  END LOOP;

  IF NOT p_selection ? 'in_history' THEN
    SELECT e.messages, e.unconfirmed INTO outbox, unconfirmed FROM @schema@.erase_unsent(v_rows, p_is_dry) e;
  END IF;
  IF refused IS NOT NULL THEN -- A follow-up is found again only while its cause has its values.
    refused := concat_ws(E'\n', refused, nullif(history, 0) || ' in the history, until that is done');
    history := 0;
    RETURN;
  ELSIF NOT p_selection ? 'in_history' THEN
    v_results := ARRAY(
      SELECT DISTINCT x.at FROM (
        SELECT h.consumer, CASE WHEN h.replay IS NULL THEN h.key ELSE @schema@.replay_key(h.replay, h.replay_of) END
        FROM @schema@.history h WHERE h.id = ANY (v_history) UNION ALL
        SELECT c.id, @schema@.key_in_form(m.key, c.key_form)
        FROM unnest(v_rows) m JOIN @schema@.consumer c ON c.name = m.consumer WHERE m.kind = 'inbox') k (consumer, key),
        LATERAL (SELECT s.ctid AS at, s.error FROM @schema@.result s WHERE s.consumer = k.consumer AND s.key = k.key @FENCE@) x
      WHERE x.error IS NULL); -- An error has no content, and a duplicate must not take it for a success.
    results := cardinality(v_results);
  END IF;
  SELECT jsonb_object_agg(o.id, o.history) INTO v_delayed FROM @schema@.outbox_delayed o
  WHERE p_is_dry AND EXISTS (SELECT FROM unnest(v_rows) m WHERE m.kind = 'outbox_delayed') AND o.history IS NOT NULL AND
    (o.id IN (SELECT m.id FROM unnest(v_rows) m WHERE m.kind = 'outbox_delayed')) IS TRUE;
  SELECT string_agg(w.word, ' ') INTO counted FROM (
    SELECT concat(c.n - 1, coalesce('history' || CASE m.kind
      WHEN 'outbox' THEN (SELECT o.history FROM @schema@.outbox o WHERE o.id = m.id)
      WHEN 'outbox_delayed' THEN (v_delayed ->> m.id::text)::bigint END, m.kind || m.id))
    FROM unnest(v_rows) m, unnest(ARRAY[
      m.kind = 'history' AND m.attempts IS NOT NULL AND m.erased_at IS NULL, m.kind = 'parked',
      m.kind = 'parked' AND m.state <> 'discarded', false, m.state = 'outbox' AND outbox > 0]) WITH ORDINALITY c (counts, n)
    WHERE c.counts UNION ALL
    SELECT format('3%s:%s:%s', s.consumer, encode(s.key, 'hex'), extract(epoch FROM s.at))
    FROM @schema@.result s WHERE s.ctid = ANY (v_results)) w (word) WHERE p_is_dry;
  IF p_is_dry OR parked + results + outbox = 0 AND v_history = '{}' THEN
    RETURN;
  END IF;

  DELETE FROM @schema@.result s WHERE s.ctid = ANY (v_results);
  PERFORM @schema@.record_action('erase', h.consumer, h.key, p_detail => 'a journal has a copy') -- find_lacking reads this.
  FROM @schema@.history h JOIN @schema@.consumer c ON c.id = h.consumer
  WHERE h.id = ANY (v_history) AND h.attempts IS NOT NULL AND h.at > now() - c.journal_s * interval '1 second';
  PERFORM @schema@.erase_records(v_history);
  PERFORM @schema@.record_action('erase', coalesce(c.id, 0),
    p_detail => concat_ws('; ', 'rows of the timeline: ' || count(*), p_reason))
  FROM unnest(v_rows) m LEFT JOIN @schema@.consumer c ON c.name = m.consumer GROUP BY c.id;
END $$;

-- Divides the matches of a selection into selections for erase, the newest first.  Each names its rows, so that the matches
-- are searched once, and not in each step.
CREATE OR REPLACE FUNCTION @schema@.erase_steps(p_selection jsonb) RETURNS SETOF jsonb
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp @NO_JIT@ AS $$
  SELECT jsonb_set(p_selection, '{with_text, history}', s.among -> 'history') || jsonb_build_object('among', s.among)
  FROM (SELECT n.step, jsonb_build_object(
    'history', coalesce(array_agg(n.id) FILTER (WHERE NOT n.is_parked), '{}')::text,
    'parked', coalesce(array_agg(n.id) FILTER (WHERE n.is_parked), '{}')::text) AS among
  FROM (
    SELECT m.*, (row_number() OVER (ORDER BY m.at DESC, m.id DESC) - 1) / 200 AS step FROM (
      SELECT h.id, h.at, false AS is_parked FROM @schema@.select_history(p_selection || '{"erased": false}', NULL) h UNION ALL
      SELECT p.id, p.at, true FROM @schema@.select_parked(p_selection, NULL) p WHERE NOT p_selection ?| '{id, in_history}') m) n
  GROUP BY n.step) s ORDER BY s.step
$$;

-- Deletes the matches of select_outbox.  Returns their number, and how many of them may have been sent.
CREATE OR REPLACE FUNCTION @schema@.erase_unrelated(p_selection jsonb, p_reason text, OUT messages bigint, OUT unconfirmed bigint)
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp @NO_JIT@ AS $$
BEGIN
  SELECT e.messages, e.unconfirmed INTO messages, unconfirmed
  FROM @schema@.erase_unsent(ARRAY(SELECT o FROM @schema@.select_outbox(p_selection, NULL, '{}') o), false) e;
  PERFORM @schema@.record_action('erase', 0, p_detail => concat_ws('; ', 'outbox messages: ' || messages, p_reason))
  WHERE messages > 0;
END $$;

-- Deletes the copies that a new shard has of the results of other databases, unless p_is_dry, and counts them.  A copy has the
-- key and the time of its original.  p_results has a word DATABASE:CONSUMER:KEY:TIME for each selected result.  Those of this
-- database, p_database, are left to erase.
CREATE OR REPLACE FUNCTION @schema@.erase_copied_results(p_results text, p_database text, p_is_dry boolean, p_reason text)
RETURNS bigint LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  c_copies CONSTANT tid[] := ARRAY(
    SELECT x.ctid FROM (
      SELECT decode(w[3], 'hex') AS key, w[4]::numeric AS at
      FROM string_to_table(trim(p_results), ' ') t, string_to_array(t, ':') w
      GROUP BY 1, 2 HAVING bool_and(w[1] <> p_database)) o,
      @schema@.consumer c,
      LATERAL (SELECT s.ctid, s.at FROM @schema@.result s WHERE s.consumer = c.id AND s.key = o.key @FENCE@) x
    WHERE extract(epoch FROM x.at) = o.at);
BEGIN
  IF NOT p_is_dry AND c_copies <> '{}' THEN
    DELETE FROM @schema@.result s WHERE s.ctid = ANY (c_copies);
    PERFORM @schema@.record_action('erase', 0,
      p_detail => concat_ws('; ', 'results from other shards: ' || cardinality(c_copies), p_reason));
  END IF;
  RETURN cardinality(c_copies);
END $$;

REVOKE ALL ON FUNCTION @schema@.erase, @schema@.erase_copied_results, @schema@.erase_unrelated FROM PUBLIC;
