-- SPDX-License-Identifier: MIT
-- These functions find messages in the history, among the parked ones, and in the outbox.
--
-- A selection is a JSON object, and a message must match all its members:
--
-- values     an object with names of history.search and their values
-- key, consumer, route, outcome
-- build      the id or the version of the plugin that made the last attempt
-- since, until
-- text       occurs in the body; it needs since, and the caller should set statement_timeout
-- id         of a row of history
-- before     [at, id] of a timeline's oldest match, to get the matches before it
-- in_history true leaves out all other tables
-- erased     false leaves out erased messages

-- ---- terms

-- Returns the value of the term with this name.  Keys are readable already; other values are made so as keys are.
CREATE OR REPLACE FUNCTION @schema@.term_value(p_terms text[], p_name text) RETURNS text
LANGUAGE plpgsql STABLE STRICT SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  v_term  text;
  v_value bytea;
BEGIN
  FOREACH v_term IN ARRAY p_terms LOOP
    CONTINUE WHEN NOT starts_with(v_term, p_name || '=');
    v_value := decode(substr(v_term, length(p_name) + 2), 'escape');
    RETURN CASE WHEN starts_with(p_name, ':') THEN convert_from(v_value, 'UTF8') ELSE @schema@.value_text(v_value) END;
  END LOOP;
  RETURN NULL;
END $$;

-- Returns the values of history.search among the terms.
CREATE OR REPLACE FUNCTION @schema@.term_values(p_terms text[]) RETURNS jsonb
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  RETURN (SELECT coalesce(jsonb_object_agg(n, @schema@.term_value(ARRAY[t], n)), '{}')
    FROM unnest(p_terms) t, split_part(t, '=', 1) n WHERE NOT starts_with(t, ':'));
END $$;

-- Returns the terms of a selection's values, or NULL if it has none.
CREATE OR REPLACE FUNCTION @schema@.terms_of(p_selection jsonb) RETURNS text[]
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  RETURN (SELECT array_agg(@schema@.term(v.key, v.value)) FROM jsonb_each_text(p_selection -> 'values') v);
END $$;

-- Returns the present name of a consumer, and those that it had before.
CREATE OR REPLACE FUNCTION @schema@.names_of(p_consumer text) RETURNS text[]
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  RETURN p_consumer || ARRAY(
    SELECT substr(a.detail, length('it was ') + 1) FROM @schema@.action a JOIN @schema@.consumer c ON c.id = a.consumer
    WHERE a.action = 'rename' AND c.name = p_consumer);
END $$;

-- ---- views that the functions return

-- Lists the sources of history.search that daemons have or had.
CREATE OR REPLACE VIEW @schema@.search_view AS
  SELECT DISTINCT c.name AS consumer, s.key AS name, s.value AS source
  FROM @schema@.consumer c JOIN @schema@.rules r ON r.consumer = c.id, pg_catalog.jsonb_each(r.definition -> 'routes') t,
    pg_catalog.jsonb_each_text(t.value -> 'search') s;

-- Has the rows of history and parked in one form, for operators.  The function timeline adds the kinds inbox, outbox and
-- outbox_delayed.  A sent message has the state "outbox" until the broker has it.
CREATE OR REPLACE VIEW @schema@.timeline_view AS
  SELECT m.at, m.kind, m.id, (SELECT c.name FROM @schema@.consumer c WHERE c.id = m.consumer) AS consumer, m.route,
    @schema@.key_text(m.key) AS key, m.state, m.attempts, m.detail, @schema@.term_values(m.terms) AS search,
    @schema@.term_value(m.terms, ':from') COLLATE "default" AS cause_consumer,
    @schema@.term_value(m.terms, ':cause') COLLATE "default" AS cause_key,
    pg_catalog.encode(m.exchange, 'escape') AS exchange, pg_catalog.encode(m.routing_key, 'escape') AS routing_key,
    m.host, m.finished_at, m.next_at, m.replay, m.erased_at, true AS is_match,
    m.build COLLATE "default" AS build, m.version COLLATE "default" AS version
  FROM (
    SELECT h.at, 'history' AS kind, h.id, h.consumer, h.route, h.key,
      CASE WHEN o.next_at IS NULL THEN h.outcome ELSE 'outbox' END AS state, h.attempts, nullif(o.error, '') AS detail,
      h.terms, h.exchange, h.routing_key, h.host, h.finished_at, o.next_at, h.replay, h.erased_at,
      @schema@.term_value(h.terms, ':build') AS build, @schema@.term_value(h.terms, ':version') AS version
    FROM @schema@.history h LEFT JOIN LATERAL (
      SELECT x.next_at, x.error FROM @schema@.outbox x WHERE x.history = h.id UNION ALL
      SELECT x.due_at, '' FROM @schema@.outbox_delayed x WHERE x.history = h.id LIMIT 1) o ON true
    UNION ALL
    SELECT p.parked_at, 'parked', p.id, p.consumer, p.route, coalesce(p.original_key, p.key),
      CASE WHEN p.state = 'waiting' AND p.lane IN ('delayed', 'awaited') THEN 'delayed' ELSE p.state END, p.attempts,
      pg_catalog.concat_ws(': ', p.reason, nullif(p.detail, '')), p.terms, p.exchange, p.routing_key,
      p.last_attempts #>> '{0, host}', NULL, p.next_at, p.replay, NULL,
      p.last_attempts #>> '{0, build}', p.last_attempts #>> '{0, version}'
    FROM @schema@.parked p) m;

CREATE OR REPLACE FUNCTION @schema@.timeline_row(p_kind text, p_id bigint) RETURNS SETOF @schema@.timeline_view
LANGUAGE plpgsql STABLE ROWS 1 SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
BEGIN
  RETURN QUERY SELECT * FROM @schema@.timeline_view v WHERE v.kind = p_kind AND v.id = p_id;
END $$;

-- For inboxctl doctor: returns the options of a consumer that have matched nothing in the newest records of its rules.
CREATE OR REPLACE FUNCTION @schema@.unmatched_sources(p_entry text) RETURNS TABLE (option text, records bigint)
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  c_rows CONSTANT integer := 5000;
BEGIN
  RETURN QUERY SELECT o.option, count(*)
  FROM (SELECT * FROM @schema@.rules x WHERE x.entry = p_entry ORDER BY x.since DESC LIMIT 1) r,
    (SELECT * FROM @schema@.history x ORDER BY x.id DESC LIMIT c_rows) h, LATERAL (
      SELECT 'history.omit', h.has_omitted WHERE r.traits -> coalesce(h.route, '') -> 'omits' = 'true' UNION ALL
      SELECT 'history.search.' || n, @schema@.term_value(h.terms, n) IS NOT NULL
      FROM jsonb_object_keys(r.definition -> 'routes' -> coalesce(h.route, '#') -> 'search') n) o (option, has_matched)
  WHERE h.rules = r.id AND h.outcome = 'done' AND h.erased_at IS NULL GROUP BY 1 HAVING NOT bool_or(o.has_matched) ORDER BY 1;
END $$;

-- ---- matches

-- Checks a selection, and returns its members with their types.  An unknown consumer has the id -1.  `entry` is set for a
-- consumer that shares the identity of another name.
CREATE OR REPLACE FUNCTION @schema@.read_selection(p_selection jsonb,
  OUT terms text[], OUT key_terms text[], OUT consumer integer, OUT route text, OUT outcome text, OUT since timestamptz,
  OUT until timestamptz, OUT text bytea, OUT id bigint, OUT before_at timestamptz, OUT before_id bigint, OUT entry text)
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  c_members CONSTANT text[] :=
    '{values, key, consumer, route, outcome, build, since, until, text, id, before, in_history, erased}';
BEGIN
  IF jsonb_typeof(p_selection) IS DISTINCT FROM 'object' OR p_selection - c_members <> '{}' OR
    p_selection <> jsonb_strip_nulls(p_selection) THEN
    RAISE EXCEPTION 'a selection is a JSON object without nulls, and may have the members %', array_to_string(c_members, ', ')
      USING ERRCODE = 'invalid_parameter_value';
  ELSIF p_selection ? 'text' AND NOT p_selection ? 'since' THEN
    RAISE EXCEPTION 'a search in the text of bodies needs a time range: add since' USING ERRCODE = 'invalid_parameter_value';
  END IF;
  terms := @schema@.terms_of(p_selection);
  key_terms := (SELECT array_agg(DISTINCT @schema@.term(':key', k)) FROM unnest(@schema@.key_texts(p_selection ->> 'key')) k);
  consumer := CASE WHEN p_selection ? 'consumer' THEN coalesce(
    (SELECT c.id FROM @schema@.consumer c WHERE c.name = @schema@.identity_of(p_selection ->> 'consumer')), -1) END;
  entry := nullif(p_selection ->> 'consumer', @schema@.identity_of(p_selection ->> 'consumer'));
  route := p_selection ->> 'route';
  outcome := p_selection ->> 'outcome';
  since := coalesce(p_selection ->> 'since', '-infinity');
  until := coalesce(p_selection ->> 'until', 'infinity');
  text := convert_to(p_selection ->> 'text', 'UTF8');
  id := p_selection ->> 'id';
  before_at := coalesce(p_selection #>> '{before, 0}', 'infinity');
  before_id := coalesce(p_selection #>> '{before, 1}', '0');
END $$;

-- Returns the newest p_most matching rows of history; NULL means all.  The planner believes that any term is frequent,
-- and would read the table by time to find it.  OFFSET 0 prevents that.
CREATE OR REPLACE FUNCTION @schema@.select_history(p_selection jsonb, p_most bigint)
RETURNS TABLE (id bigint, at timestamptz, consumer integer, route text, outcome text, replay integer, has_omitted boolean,
  erased_at timestamptz, rules integer, terms text[])
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp @BY_INDEX@ @NO_PARALLEL@ AS $$
DECLARE
  s CONSTANT record := @schema@.read_selection(p_selection);
BEGIN
  RETURN QUERY EXECUTE format($sql$
    SELECT h.id, h.at, h.consumer, h.route, h.outcome, h.replay, h.has_omitted, h.erased_at, h.rules, h.terms
    FROM (
      SELECT * FROM @schema@.history x
      WHERE ($1 IS NULL OR x.terms @> $1) AND ($2 IS NULL OR x.terms && $2) AND ($9 IS NULL OR x.id = $9) AND
        ($15 IS NULL OR x.attempts > 0 AND x.terms && ARRAY[@schema@.term(':build', $15), @schema@.term(':version', $15)]) AND
        ($5 IS DISTINCT FROM 'outbox' OR x.id = ANY (ARRAY(
          SELECT o.history FROM @schema@.outbox o WHERE o.history IS NOT NULL UNION ALL
          SELECT o.history FROM @schema@.outbox_delayed o WHERE o.history IS NOT NULL))) %s) h
    WHERE ($3 IS NULL OR h.consumer = $3) AND ($4 IS NULL OR h.route = $4) AND
      ($5 IS NULL OR $5 = 'outbox' OR h.outcome = $5 AND $5 IN ('done', 'stale', 'superseded', 'sent', 'cancelled', 'withheld'))
      AND h.at >= $6 AND h.at < $7 AND ($8 IS NULL OR position($8 IN h.body) > 0) AND (h.at, h.id) < ($10, $11) AND
      ($12 OR h.erased_at IS NULL) AND
      ($14 IS NULL OR h.rules = ANY (ARRAY(SELECT r.id FROM @schema@.rules r WHERE r.consumer = $3 AND r.entry = $14))) AND
      ($5 IS DISTINCT FROM 'sent' OR NOT EXISTS (SELECT FROM @schema@.outbox o WHERE o.history = h.id) AND
        NOT EXISTS (SELECT FROM @schema@.outbox_delayed o WHERE o.history = h.id))
    ORDER BY h.at DESC, h.id DESC LIMIT $13 $sql$,
    CASE WHEN p_selection ?| '{key, id}' OR s.terms IS NOT NULL OR s.outcome = 'outbox' THEN 'OFFSET 0' END)
  USING s.terms, s.key_terms, s.consumer, s.route, s.outcome, s.since, s.until, s.text, s.id, s.before_at, s.before_id,
    NOT p_selection @> '{"erased": false}', p_most, s.entry, p_selection ->> 'build';
END $$;

-- Does the same for parked messages.  They are found by their key also without the option history.
CREATE OR REPLACE FUNCTION @schema@.select_parked(p_selection jsonb, p_most bigint) RETURNS TABLE (id bigint, at timestamptz)
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp @BY_INDEX@ @NO_PARALLEL@ @PLAN_EACH_CALL@ AS $$
DECLARE
  s        CONSTANT record := @schema@.read_selection(p_selection);
  c_of_key CONSTANT bigint[] := ARRAY(
    SELECT p.id FROM @schema@.consumer c, @schema@.key_in_form(p_selection ->> 'key', c.key_form) k,
      LATERAL (SELECT x.id FROM @schema@.parked x WHERE x.consumer = c.id AND x.key = k OFFSET 0) p);
BEGIN
  RETURN QUERY SELECT p.id, p.parked_at FROM (
    SELECT * FROM @schema@.parked x
    WHERE (s.terms IS NULL OR x.terms @> s.terms) AND (s.key_terms IS NULL OR x.terms && s.key_terms OR x.id = ANY (c_of_key))
    OFFSET 0) p
  WHERE (s.consumer IS NULL OR p.consumer = s.consumer) AND (s.route IS NULL OR p.route = s.route) AND
    (s.entry IS NULL OR p.entry = s.entry) AND
    (NOT p_selection ? 'build' OR
      p_selection ->> 'build' IN (p.last_attempts #>> '{0, build}', p.last_attempts #>> '{0, version}')) AND
    (s.outcome IS NULL OR
      s.outcome = CASE WHEN p.state = 'waiting' AND p.lane IN ('delayed', 'awaited') THEN 'delayed' ELSE p.state END) AND
    p.parked_at >= s.since AND p.parked_at < s.until AND (p.parked_at, p.id) < (s.before_at, s.before_id) AND
    (s.text IS NULL OR position(s.text IN p.body) > 0 OR p.body IS NULL AND
      (SELECT true FROM @schema@.parked_chunk c WHERE c.parked = p.id AND position(s.text IN c.data) > 0 LIMIT 1))
  ORDER BY p.parked_at DESC, p.id DESC LIMIT p_most;
END $$;

-- Returns whether a source finds this value in a message of the outbox.  It knows the plain sources only.
CREATE OR REPLACE FUNCTION @schema@.has_value(p_source text, p_value text, p_routing_key text, p_properties jsonb, p_body bytea)
RETURNS boolean LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  c_argument CONSTANT text := substr(p_source, strpos(p_source, ':') + 1);
BEGIN
  RETURN p_value = CASE split_part(p_source, ':', 1)
    WHEN 'json' THEN convert_from(p_body, 'UTF8')::json #>> (string_to_array(c_argument, '/'))[2:]
    WHEN 'header' THEN p_properties -> 'headers' ->> c_argument
    WHEN 'routing_key' THEN p_routing_key
    ELSE p_properties ->> c_argument END;
EXCEPTION WHEN data_exception OR statement_too_complex THEN
  RETURN false;
END $$;

-- Returns matches among p_most rows of each table of the outbox, but for those that the history knows as p_known.  No
-- consumer has read these messages, so the sources of all consumers are tried.
CREATE OR REPLACE FUNCTION @schema@.select_outbox(p_selection jsonb, p_most bigint, p_known bigint[])
RETURNS SETOF @schema@.timeline_view
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp @NO_JIT@ @PLAN_EACH_CALL@ AS $$
DECLARE
  s       CONSTANT record := @schema@.read_selection(p_selection);
  -- JSON may escape other characters than these.
  c_plain CONSTANT text := (
    SELECT max(substring(v.value COLLATE "C" FROM '[0-9A-Za-z_.-]*')) FROM jsonb_each_text(p_selection -> 'values') v);
  r       @schema@.timeline_view;
BEGIN
  IF p_selection ?| '{key, id, consumer, route, build, in_history}' OR s.outcome <> 'outbox' THEN
    RETURN;
  END IF;
  SELECT 'outbox', coalesce(p_selection -> 'values', '{}'), false INTO r.state, r.search, r.is_match;
  FOR r.at, r.kind, r.id, r.detail, r.exchange, r.routing_key, r.next_at IN
    WITH sources AS MATERIALIZED (SELECT DISTINCT x.name, x.source FROM @schema@.search_view x)
    SELECT o.at, o.kind, o.id, nullif(o.error, ''), o.exchange, o.routing_key, o.next_at FROM (
      (SELECT x.created_at, 'outbox', x.id, x.error, x.exchange, x.routing_key, x.next_at, x.properties, x.body, x.history
       FROM @schema@.outbox x LIMIT p_most)
      UNION ALL
      (SELECT x.due_at, 'outbox_delayed', x.id, '', x.exchange, x.routing_key, x.due_at, x.properties, x.body, x.history
       FROM @schema@.outbox_delayed x LIMIT p_most)
    ) o (at, kind, id, error, exchange, routing_key, next_at, properties, body, history)
    WHERE o.body IS NOT NULL AND -- A dead letter has the body of its parked message.
      o.at >= s.since AND o.at < s.until AND (s.text IS NULL OR position(s.text IN o.body) > 0) AND
      (o.history IS NULL OR p_selection ?| '{values, text}' AND o.history <> ALL (p_known)) AND
      CASE WHEN c_plain IS NULL THEN true
        WHEN position(c_plain::bytea IN o.body) + strpos(o.routing_key || o.properties::text, c_plain) > 0 THEN (
          SELECT count(DISTINCT x.name) = cardinality(s.terms) FROM sources x
          WHERE r.search ? x.name AND @schema@.has_value(x.source, r.search ->> x.name, o.routing_key, o.properties, o.body))
      END
  LOOP
    RETURN NEXT r;
  END LOOP;
END $$;

-- ---- timelines

-- Returns at most p_most rows about the messages that a handler has sent for p_cause: their sending, and what consumers with
-- a history have made of them.  They name only the key of their cause, so if a key was used again, their time decides.
CREATE OR REPLACE FUNCTION @schema@.follow_ups(p_cause @schema@.timeline_view, p_most bigint)
RETURNS SETOF @schema@.timeline_view
LANGUAGE plpgsql STABLE ROWS 3 SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
DECLARE
  c_cause CONSTANT text[] := ARRAY[@schema@.term(':cause', p_cause.key)];
  c_key   CONSTANT text[] := ARRAY[@schema@.term(':key', p_cause.key)];
BEGIN
  IF p_cause.key IS NULL OR p_cause.state IN ('mismatch', 'discarded') THEN
    RETURN;
  END IF;
  RETURN QUERY SELECT v.* FROM (
    SELECT 'history' AS kind, h.id, h.at, h.terms FROM @schema@.history h WHERE h.terms @> c_cause UNION ALL
    SELECT 'parked', p.id, p.parked_at, p.terms FROM @schema@.parked p WHERE p.terms @> c_cause OFFSET 0) m,
    @schema@.timeline_row(m.kind, m.id) v
  WHERE @schema@.term_value(m.terms, ':from') = ANY ((SELECT @schema@.names_of(p_cause.consumer))::text[]) AND m.at <@ (
    SELECT tstzrange(max(o.finished_at) FILTER (WHERE o.finished_at < p_cause.at),
      min(o.at) FILTER (WHERE o.at > p_cause.finished_at))
    FROM (SELECT * FROM @schema@.history x WHERE x.terms @> c_key OFFSET 0) o
    WHERE o.replay IS NULL AND o.consumer = (SELECT c.id FROM @schema@.consumer c WHERE c.name = p_cause.consumer))
  LIMIT p_most;
END $$;

-- Returns the newest p_most matches in history and parked.
CREATE OR REPLACE FUNCTION @schema@.select_matches(p_selection jsonb, p_most bigint) RETURNS SETOF @schema@.timeline_view
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp @NO_JIT@ AS $$
BEGIN
  RETURN QUERY SELECT v.* FROM (
    SELECT 'history' AS kind, h.id, h.at FROM @schema@.select_history(p_selection, p_most) h UNION ALL
    SELECT 'parked', p.id, p.at FROM @schema@.select_parked(p_selection, p_most) p WHERE NOT p_selection ?| '{id, in_history}'
    ORDER BY 3 DESC, 2 DESC LIMIT p_most) m, @schema@.timeline_row(m.kind, m.id) v;
END $$;

-- Returns the newest p_most matches, and for values or a key up to p_most_related of their follow-ups, and of theirs.  A
-- follow-up with such a value of its own matches by itself, or is about something else.  The other members of the selection
-- narrow this list, so a follow-up may be returned without its cause.
CREATE OR REPLACE FUNCTION @schema@.select_messages(p_selection jsonb, p_most bigint, p_most_related bigint)
RETURNS SETOF @schema@.timeline_view LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp @NO_JIT@ AS $$
DECLARE
  s         CONSTANT record := @schema@.read_selection(p_selection);
  c_names   CONSTANT text[] := ARRAY(SELECT jsonb_object_keys(p_selection -> 'values'));
  c_all     CONSTANT boolean := NOT p_selection ?| '{id, in_history}';
  c_follows CONSTANT boolean := p_selection ?| '{values, key}';
  -- The same key of another consumer is another message.  An erased message has kept its key, and no value.
  c_wider   CONSTANT jsonb := p_selection - '{route, outcome, build, since}'::text[] -
    CASE WHEN p_selection ? 'key' THEN 'erased' ELSE 'consumer' END;
  c_causes  CONSTANT integer := 1000;
  v_rows    @schema@.timeline_view[] := ARRAY(SELECT m FROM @schema@.select_matches(p_selection, p_most) m);
  v_hidden  @schema@.timeline_view[];
  r         @schema@.timeline_view;
BEGIN
  RETURN QUERY SELECT * FROM unnest(v_rows);
  IF c_follows AND c_wider <> p_selection AND NOT p_selection ?| '{before, text}' THEN
    v_hidden := ARRAY(
      SELECT m FROM @schema@.select_matches(c_wider, c_causes) m
      WHERE m.kind = 'parked' OR m.id NOT IN (SELECT h.id FROM @schema@.select_history(p_selection, c_causes) h));
  END IF;
  FOR r IN
    WITH RECURSIVE related AS (
      SELECT f.* FROM unnest(v_rows || v_hidden) m, @schema@.follow_ups(m, p_most_related) f
      WHERE c_follows AND NOT f.search ?| c_names
      UNION
      SELECT f.* FROM related m, @schema@.follow_ups(m, p_most_related) f WHERE NOT f.search ?| c_names)
    SELECT * FROM related f
    WHERE f.at >= s.since AND f.at < s.until AND (c_all OR f.kind = 'history') AND
      (s.route IS NULL OR f.route = s.route) AND (s.outcome IS NULL OR f.state = s.outcome) AND
      (NOT p_selection ? 'build' OR p_selection ->> 'build' IN (f.build, f.version)) AND
      (s.consumer IS NULL OR f.consumer = (SELECT c.name FROM @schema@.consumer c WHERE c.id = s.consumer)) AND
      (f.erased_at IS NULL OR f.state = 'outbox' OR NOT p_selection @> '{"erased": false}') AND
      (f.kind, f.id) NOT IN (SELECT m.kind, m.id FROM unnest(v_rows) m)
    LIMIT p_most_related
  LOOP
    r.is_match := false;
    RETURN NEXT r;
  END LOOP;

  r := NULL; -- The inbox knows a key that is done without a history.
  FOR r.at, r.kind, r.consumer, r.key, r.state, r.search, r.is_match IN
    SELECT i.at, 'inbox', c.name, @schema@.key_text(k), 'done', '{}', false
    FROM @schema@.consumer c, @schema@.key_in_form(p_selection ->> 'key', c.key_form) k,
      LATERAL (SELECT x.at FROM @schema@.inbox x WHERE x.consumer = c.id AND x.key = k OFFSET 0) i
    WHERE c_all AND NOT p_selection ?| '{values, route, build, text, before}' AND coalesce(s.outcome, 'done') = 'done' AND
      c.id = coalesce(s.consumer, c.id) AND i.at >= s.since AND i.at < s.until AND NOT EXISTS (
        SELECT FROM @schema@.select_history(p_selection - '{since, until, outcome}'::text[] ||
          jsonb_build_object('consumer', c.name), 1))
  LOOP
    RETURN NEXT r;
  END LOOP;
END $$;

-- Returns everything about the newest `most` matches of a selection, the oldest row first.
CREATE OR REPLACE FUNCTION @schema@.timeline(selection jsonb, most bigint DEFAULT 100) RETURNS SETOF @schema@.timeline_view
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp @NO_JIT@ AS $$
DECLARE
  c_outbox_rows CONSTANT integer := 5000;
BEGIN
  RETURN QUERY WITH found AS (SELECT * FROM @schema@.select_messages(selection, most, 10 * most))
  SELECT * FROM found UNION ALL (
    SELECT * FROM @schema@.select_outbox(selection, c_outbox_rows, ARRAY(SELECT f.id FROM found f WHERE f.kind = 'history'))
    WHERE NOT selection ? 'before' LIMIT most)
  ORDER BY 1, 3;
END $$;
