-- SPDX-License-Identifier: MIT
-- These functions find what has caused a message and what it has caused, for the web UI.

-- Returns the message of this consumer and key that has sent another one before p_at.  A key may have several rows, and the
-- likely sender is the last original that was done by then.  Without a row, the result has the state "unknown".
CREATE OR REPLACE FUNCTION @schema@.chain_cause(p_consumer text, p_key text, p_at timestamptz) RETURNS jsonb
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp @NO_JIT@ AS $$
DECLARE
  c_selection CONSTANT jsonb := jsonb_build_object('key', p_key, 'consumer', coalesce(
    (SELECT c.name FROM @schema@.consumer c WHERE c.name = p_consumer),
    (SELECT min(c.name) FROM @schema@.consumer c WHERE p_consumer = ANY (@schema@.names_of(c.name))), p_consumer));
BEGIN
  RETURN coalesce((
    SELECT to_jsonb(m) FROM @schema@.select_messages(c_selection, 20, 0) m
    ORDER BY m.at > p_at, m.state <> 'done', m.replay IS NOT NULL, m.at DESC LIMIT 1), c_selection || '{"state": "unknown"}');
END $$;

-- Returns up to p_most messages that the handler of this key has sent.  Unlike follow_ups, it leaves out the row of a
-- sending if a consumer has a row for the same message.  Parked messages come first, so that the limit hides no failure.
CREATE OR REPLACE FUNCTION @schema@.chain_effects(p_consumer text, p_key text, p_most integer) RETURNS jsonb[]
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
DECLARE
  c_cause CONSTANT text[] := ARRAY[@schema@.term(':cause', p_key)];
  c_from  CONSTANT text[] := ARRAY(SELECT @schema@.term(':from', n) FROM unnest(@schema@.names_of(p_consumer)) n);
BEGIN
  RETURN ARRAY(
    WITH caused AS MATERIALIZED (
      SELECT 'parked' AS kind, p.id, p.terms, p.attempts, p.properties, NULL AS message_id FROM @schema@.parked p
      WHERE p.terms @> c_cause UNION ALL
      SELECT 'history', h.id, h.terms, h.attempts, h.properties, h.message_id FROM @schema@.history h
      WHERE h.terms @> c_cause LIMIT 10000),
    received AS MATERIALIZED (SELECT * FROM caused c WHERE c.terms && c_from AND c.attempts IS NOT NULL LIMIT p_most)
    SELECT (SELECT to_jsonb(v) FROM @schema@.timeline_row(m.kind, m.id) v) FROM (
      SELECT r.kind, r.id FROM received r UNION ALL
      SELECT s.kind, s.id FROM caused s, convert_to(s.message_id, 'UTF8') i
      WHERE s.terms && c_from AND s.attempts IS NULL AND NOT EXISTS ( -- AMQP puts a byte with the length before an id.
        SELECT FROM received r WHERE position(set_byte('\x00', 0, length(i)) || i IN r.properties) > 0)
      LIMIT p_most) m);
END $$;

-- Returns {"causes": […], "nodes": […]} for a row of timeline_view, or NULL if there is none.  The causes begin with the
-- earliest.  The first node is the message itself, and each other node has the index of its `parent`.
--
-- A member `cut` says why the chain stops at a message: "repeated" (the key is in the chain already), "depth", or "width".
-- The walk is breadth-first, so the limit of the size hides the most distant messages.
CREATE OR REPLACE FUNCTION @schema@.message_chain(p_kind text, p_id bigint) RETURNS jsonb
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp @NO_JIT@ AS $$
DECLARE
  c_depth   CONSTANT integer := 10;
  c_width   CONSTANT integer := 20;
  c_size    CONSTANT integer := 100;
  m         jsonb := (SELECT to_jsonb(v) || '{"depth": 0}' FROM @schema@.timeline_row(p_kind, p_id) v);
  v_nodes   jsonb[] := ARRAY[m];
  v_causes  jsonb[] := '{}';
  v_name    jsonb := jsonb_build_array(m -> 'consumer', m -> 'key');
  v_seen    jsonb[] := ARRAY[v_name];
  v_effects jsonb[];
  v_room    integer;
BEGIN
  IF m IS NULL THEN
    RETURN NULL;
  END IF;
  WHILE m ->> 'cause_key' IS NOT NULL AND m ->> 'cause_consumer' IS NOT NULL AND NOT m ? 'cut' LOOP
    m := @schema@.chain_cause(m ->> 'cause_consumer', m ->> 'cause_key', (m ->> 'at')::timestamptz);
    v_name := jsonb_build_array(m -> 'consumer', m -> 'key');
    IF v_name = ANY (v_seen) THEN
      m := m || '{"cut": "repeated"}';
    ELSIF cardinality(v_causes) + 1 = c_depth AND m ->> 'cause_key' IS NOT NULL THEN
      m := m || '{"cut": "depth"}';
    END IF;
    v_seen := v_seen || v_name;
    v_causes := m || v_causes;
  END LOOP;

  v_seen := '{}';
  FOR i IN 1 .. c_size LOOP
    m := v_nodes[i];
    CONTINUE WHEN m ->> 'key' IS NULL OR m ->> 'consumer' IS NULL;
    v_name := jsonb_build_array(m -> 'consumer', m -> 'key');
    v_room := CASE WHEN v_name = ANY (v_seen) OR (m -> 'depth')::integer = c_depth THEN 0
      ELSE least(c_width, c_size - cardinality(v_nodes)) END;
    v_effects := @schema@.chain_effects(m ->> 'consumer', m ->> 'key', v_room + 1);
    IF cardinality(v_effects) > v_room THEN
      v_nodes[i] := m || jsonb_build_object('cut',
        CASE WHEN v_name = ANY (v_seen) THEN 'repeated' WHEN v_room = 0 THEN 'depth' ELSE 'width' END);
    END IF;
    v_seen := v_seen || v_name;
    v_nodes := v_nodes || ARRAY(
      SELECT e || jsonb_build_object('parent', i - 1, 'depth', (m -> 'depth')::integer + 1)
      FROM unnest(v_effects[:v_room]) e ORDER BY (e ->> 'at')::timestamptz, e -> 'id');
  END LOOP;
  RETURN jsonb_build_object('causes', v_causes, 'nodes', v_nodes);
END $$;
