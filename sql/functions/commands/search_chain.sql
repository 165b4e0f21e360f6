-- SPDX-License-Identifier: MIT
-- These functions find what has caused a message and what it has caused, for the web UI.

-- Returns the message that has sent m.  If m names only a key, that is its last original run before m.  Without a row, the
-- result has the state "unknown".
CREATE OR REPLACE FUNCTION @schema@.chain_cause(m @schema@.timeline_view) RETURNS jsonb
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp @NO_JIT@ AS $$
DECLARE
  c_selection CONSTANT jsonb := jsonb_build_object('key', m.cause_key, 'consumer', coalesce(
    (SELECT c.name FROM @schema@.consumer c WHERE c.name = m.cause_consumer),
    (SELECT min(c.name) FROM @schema@.consumer c WHERE m.cause_consumer = ANY (@schema@.names_of(c.name))), m.cause_consumer));
BEGIN
  RETURN coalesce((
    SELECT to_jsonb(c) FROM @schema@.select_messages(c_selection, 100, 0) c WHERE (c.uid <> m.cause_uid) IS NOT TRUE
    ORDER BY c.uid IS DISTINCT FROM m.cause_uid, c.at > m.at, c.state <> 'done', c.replay IS NOT NULL, c.at DESC LIMIT 1),
    c_selection || '{"state": "unknown"}');
END $$;

-- Returns up to p_most of the follow_ups of m, without the row of a sending if a consumer has a row for the same message.
-- Parked messages come first, so that the limit hides no failure.
CREATE OR REPLACE FUNCTION @schema@.chain_effects(m @schema@.timeline_view, p_most integer) RETURNS jsonb[]
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
BEGIN
  RETURN ARRAY(
    WITH caused AS MATERIALIZED ( -- The search runs once, for all three uses below.
      SELECT to_jsonb(f) AS json, f.attempts, convert_to(h.message_id, 'UTF8') AS message_id, coalesce(h.properties,
        (SELECT p.properties FROM @schema@.parked p WHERE f.kind = 'parked' AND p.id = f.id)) AS properties
      FROM @schema@.follow_ups(m, 50 * p_most) f
      LEFT JOIN LATERAL (SELECT * FROM @schema@.history x WHERE f.kind = 'history' AND x.id = f.id @FENCE@) h ON true)
    SELECT r.json FROM caused r WHERE r.attempts IS NOT NULL UNION ALL
    SELECT s.json FROM caused s WHERE s.attempts IS NULL AND NOT EXISTS ( -- AMQP puts a byte with the length before an id.
      SELECT FROM caused r WHERE position(set_byte('\x00', 0, length(s.message_id)) || s.message_id IN r.properties) > 0)
    LIMIT p_most);
END $$;

-- Returns {"causes": […], "nodes": […]} for a row of timeline_view, or NULL if there is none.  The causes begin with the
-- earliest.  The first node is the message itself, and each other node has the index of its `parent`.
--
-- A member `cut` says why the chain stops at a message: "repeated" (the message is in the chain already), "depth", or "width".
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
  v_name    jsonb := jsonb_build_array(m -> 'consumer', m -> 'key', m ->> 'uid');
  v_seen    jsonb[] := ARRAY[v_name];
  v_effects jsonb[];
  v_room    integer;
BEGIN
  IF m IS NULL THEN
    RETURN NULL;
  END IF;
  WHILE m ->> 'cause_key' IS NOT NULL AND m ->> 'cause_consumer' IS NOT NULL AND NOT m ? 'cut' LOOP
    m := @schema@.chain_cause(jsonb_populate_record(NULL::@schema@.timeline_view, m));
    v_name := jsonb_build_array(m -> 'consumer', m -> 'key', m ->> 'uid');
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
    CONTINUE WHEN coalesce(m ->> 'uid', m ->> 'key') IS NULL OR m ->> 'consumer' IS NULL;
    v_name := jsonb_build_array(m -> 'consumer', m -> 'key', m ->> 'uid');
    v_room := CASE WHEN v_name = ANY (v_seen) OR (m -> 'depth')::integer = c_depth THEN 0
      ELSE least(c_width, c_size - cardinality(v_nodes)) END;
    v_effects := @schema@.chain_effects(jsonb_populate_record(NULL::@schema@.timeline_view, m), v_room + 1);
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
