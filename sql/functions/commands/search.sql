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
-- among      the ids of the only rows that may match, for each table: see erase_steps
-- in_history true leaves out all other tables
-- erased     false leaves out erased messages
-- sources    [name, source] of history.search in other databases, by which messages in the outbox match, too
-- with_values, with_text  the ids of the rows in which src/inbox/search.c has found them, for each table.  Without these, as
--            for a caller in SQL, only stored search values, plain sources and the stored bytes of bodies are compared.
-- causes     the uids of messages, also of other databases, whose follow-ups belong to the matches
-- unreplayed  for select_replayable: leaves out the messages of the replays with these requests
-- outbox_rows  so many rows of each table of the outbox are read; 0 means all, and the default is 5000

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

-- Returns a regular expression for a text as JSON may escape it, also in a nested string.  It is for encode(body, 'escape').
-- The shifts and masks decode a character from UTF-8, and split one above U+FFFF into the surrogate pair of its \u escape.
CREATE OR REPLACE FUNCTION @schema@.escaped_pattern(p_text text) RETURNS text
LANGUAGE sql STABLE STRICT SET search_path = pg_catalog, pg_temp AS $$
  SELECT string_agg(format('(?:%s|%s%s)', regexp_replace(encode(u.bytes, 'escape'), '[^0-9A-Za-z]', '\\\&', 'g'),
    (SELECT string_agg('\\+u' || format('(?:%s|%s)', x, upper(x)), '')
     FROM unnest(CASE WHEN u.code < 65536 THEN ARRAY[u.code] ELSE ARRAY[55232 + (u.code >> 10), 56320 + (u.code & 1023)] END) n,
       lpad(to_hex(n), 4, '0') x),
    '|\\+' || substr('"/\btnfr', nullif(strpos(E'"/\\\b\t\n\f\r', c.c), 0), 1) || CASE c.c WHEN '\' THEN '\' ELSE '' END), ''
    ORDER BY c.n)
  FROM regexp_split_to_table(p_text, '') WITH ORDINALITY c (c, n), LATERAL (
    SELECT b AS bytes, CASE length(b) WHEN 1 THEN get_byte(b, 0) ELSE (
      SELECT sum((get_byte(b, i) & CASE i WHEN 0 THEN 127 >> length(b) ELSE 63 END) << 6 * (length(b) - 1 - i))::integer
      FROM generate_series(0, length(b) - 1) i) END AS code
    FROM convert_to(c.c, 'UTF8') b) u
$$;

-- Returns whether a body has a text, as it is or escaped.  The planner inlines this function.
CREATE OR REPLACE FUNCTION @schema@.has_text(p_body bytea, p_text bytea, p_pattern text) RETURNS boolean
LANGUAGE sql IMMUTABLE
RETURN position(p_text IN p_body) > 0 OR
  position('\x5c'::bytea IN p_body) > 0 AND encode(p_body, 'escape') COLLATE "C" ~ p_pattern;

-- Returns the present name of a consumer, those that it had before, and those of the shards whose keys it has got.
CREATE OR REPLACE FUNCTION @schema@.names_of(p_consumer text) RETURNS text[]
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  RETURN p_consumer || ARRAY(
    SELECT substr(a.detail, length('it was ') + 1) FROM @schema@.action a JOIN @schema@.consumer c ON c.id = a.consumer
    WHERE a.action = 'rename' AND c.name = p_consumer UNION ALL
    SELECT jsonb_path_query(c.copied_from, '$.*.names[*]') #>> '{}' FROM @schema@.consumer c WHERE c.name = p_consumer);
END $$;

-- ---- views that the functions return

-- Lists the sources of history.search that daemons have or had.
CREATE OR REPLACE VIEW @schema@.search_view AS
  SELECT DISTINCT c.name AS consumer, s.key AS name, s.value AS source
  FROM @schema@.consumer c JOIN @schema@.rules r ON r.consumer = c.id, pg_catalog.jsonb_each(r.definition -> 'routes') t,
    pg_catalog.jsonb_each_text(t.value -> 'search') s;

-- Has the rows of history and parked in one form, for operators.  The function timeline adds the kinds inbox, outbox and
-- outbox_delayed.  A sent message has the state "outbox" until the broker has it, and "cancelled" if its row has vanished.
CREATE OR REPLACE VIEW @schema@.timeline_view AS
  SELECT m.at, m.kind, m.id, (SELECT c.name FROM @schema@.consumer c WHERE c.id = m.consumer) AS consumer, m.route,
    @schema@.key_text(m.key) AS key, m.state, m.attempts, m.detail, @schema@.term_values(m.terms) AS search,
    @schema@.term_value(m.terms, ':from') COLLATE "default" AS cause_consumer,
    @schema@.term_value(m.terms, ':cause') COLLATE "default" AS cause_key,
    pg_catalog.encode(m.exchange, 'escape') AS exchange, pg_catalog.encode(m.routing_key, 'escape') AS routing_key,
    m.host, m.finished_at, m.next_at, m.replay, m.erased_at, true AS is_match,
    m.build COLLATE "default" AS build, m.version COLLATE "default" AS version, pg_catalog.to_hex(m.uid) AS uid,
    @schema@.term_value(m.terms, ':of') COLLATE "default" AS cause_uid
  FROM (
    SELECT h.at, 'history' AS kind, h.id, h.consumer, h.route, h.key,
      CASE WHEN o.next_at IS NOT NULL THEN 'outbox' WHEN h.outcome = 'outbox' THEN 'cancelled' ELSE h.outcome END AS state,
      h.attempts, nullif(o.error, '') AS detail, h.terms,
      h.exchange, h.routing_key, h.host, h.finished_at, o.next_at, h.replay, h.erased_at,
      @schema@.term_value(h.terms, ':build') AS build, @schema@.term_value(h.terms, ':version') AS version, h.uid
    FROM @schema@.history h LEFT JOIN LATERAL (
      SELECT x.next_at, x.error FROM @schema@.outbox x WHERE x.history = h.id UNION ALL
      SELECT x.due_at, '' FROM @schema@.outbox_delayed x WHERE x.history = h.id LIMIT 1) o ON true
    UNION ALL
    SELECT p.parked_at, 'parked', p.id, p.consumer, p.route, coalesce(p.original_key, p.key),
      CASE WHEN p.state = 'waiting' AND p.lane NOT IN ('urgent', 'retry') THEN 'delayed' ELSE p.state END, p.attempts,
      pg_catalog.concat_ws(': ', p.reason, nullif(p.detail, '')), p.terms, p.exchange, p.routing_key,
      p.last_attempts #>> '{0, host}', NULL, p.next_at, p.replay, NULL,
      p.last_attempts #>> '{0, build}', p.last_attempts #>> '{0, version}', p.uid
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
  OUT until timestamptz, OUT text bytea, OUT id bigint, OUT before_at timestamptz, OUT before_id bigint, OUT entry text,
  OUT pattern text, OUT outbox_rows bigint)
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  c_members CONSTANT text[] :=
    '{values, key, consumer, route, outcome, build, since, until, text, id, before, in_history, erased, outbox_rows, among, sources,
      with_values, with_text, causes, unreplayed}';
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
  pattern := @schema@.escaped_pattern(p_selection ->> 'text');
  outbox_rows := nullif(coalesce(p_selection ->> 'outbox_rows', '5000')::bigint, 0);
  id := p_selection ->> 'id';
  before_at := coalesce(p_selection #>> '{before, 0}', 'infinity');
  before_id := coalesce(p_selection #>> '{before, 1}', '0');
END $$;

-- Returns the ids to which the member `among` limits the matches in a table, or NULL.  Such rows are fetched by their ids alone.
CREATE OR REPLACE FUNCTION @schema@.among(p_selection jsonb, p_table text) RETURNS bigint[]
LANGUAGE sql STABLE RETURN (p_selection -> 'among' ->> p_table)::bigint[];

-- Returns the newest p_most matching rows of history; NULL means all.  The planner believes that any term is frequent,
-- and would read the table by time to find it.  The fence prevents that.
CREATE OR REPLACE FUNCTION @schema@.select_history(p_selection jsonb, p_most bigint)
RETURNS TABLE (id bigint, at timestamptz, consumer integer, route text, outcome text, replay integer, has_omitted boolean,
  erased_at timestamptz, rules integer, terms text[], uid bigint, is_withdrawn boolean)
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp @BY_INDEX@ @NO_PARALLEL@ AS $$
DECLARE
  s CONSTANT record := @schema@.read_selection(p_selection);
BEGIN
  RETURN QUERY EXECUTE format($sql$
    SELECT h.id, h.at, h.consumer, h.route, h.outcome, h.replay, h.has_omitted, h.erased_at, h.rules, h.terms, h.uid,
      h.is_withdrawn
    FROM (
      SELECT * FROM %s x
      WHERE ($1 IS NULL OR x.terms @> $1 OR x.id = ANY ($18)) AND ($19 IS NULL OR x.id = ANY ($19)) AND
        ($2 IS NULL OR x.terms && $2) AND ($9 IS NULL OR x.id = $9) AND
        ($15 IS NULL OR x.attempts > 0 AND x.terms && ARRAY[@schema@.term(':build', $15), @schema@.term(':version', $15)]) AND
        ($5 IS DISTINCT FROM 'outbox' OR x.id = ANY (ARRAY(
          SELECT o.history FROM @schema@.outbox o WHERE o.history IS NOT NULL UNION ALL
          SELECT o.history FROM @schema@.outbox_delayed o WHERE o.history IS NOT NULL))) %s) h
    WHERE ($3 IS NULL OR h.consumer = $3) AND ($4 IS NULL OR h.route = $4) AND
      ($5 IS NULL OR $5 = 'outbox' OR CASE h.outcome WHEN 'outbox' THEN 'cancelled' ELSE h.outcome END = $5 AND
        $5 IN ('done', 'stale', 'superseded', 'expired', 'sent', 'unconfirmed', 'cancelled', 'withheld')) AND
      h.at >= $6 AND h.at < $7 AND ($8 IS NULL OR $19 IS NOT NULL OR @schema@.has_text(h.body, $8, $16)) AND
      (h.at, h.id) < ($10, $11) AND ($12 OR h.erased_at IS NULL) AND
      ($14 IS NULL OR h.rules = ANY (ARRAY(SELECT r.id FROM @schema@.rules r WHERE r.consumer = $3 AND r.entry = $14))) AND
      (($5 IN ('sent', 'cancelled')) IS NOT TRUE OR NOT EXISTS (SELECT FROM @schema@.outbox o WHERE o.history = h.id) AND
        NOT EXISTS (SELECT FROM @schema@.outbox_delayed o WHERE o.history = h.id))
    ORDER BY h.at DESC, h.id DESC LIMIT $13 $sql$,
    CASE WHEN p_selection ? 'among' THEN '(SELECT * FROM @schema@.history WHERE id = ANY ($17) @FENCE@)'
      ELSE '@schema@.history' END,
    CASE WHEN p_selection ?| '{key, id}' OR s.terms IS NOT NULL OR s.outcome = 'outbox' THEN '@FENCE@' END)
  USING s.terms, s.key_terms, s.consumer, s.route, s.outcome, s.since, s.until, s.text, s.id, s.before_at, s.before_id,
    NOT p_selection @> '{"erased": false}', p_most, s.entry, p_selection ->> 'build', s.pattern,
    @schema@.among(p_selection, 'history'), nullif(p_selection #>> '{with_values, history}', '{}')::bigint[],
    (p_selection #>> '{with_text, history}')::bigint[];
END $$;

-- Does the same for parked messages.  They are found by their key also without the option history.
CREATE OR REPLACE FUNCTION @schema@.select_parked(p_selection jsonb, p_most bigint) RETURNS TABLE (id bigint, at timestamptz)
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp @BY_INDEX@ @NO_PARALLEL@ @PLAN_EACH_CALL@ AS $$
DECLARE
  s        CONSTANT record := @schema@.read_selection(p_selection);
  c_among  CONSTANT bigint[] := @schema@.among(p_selection, 'parked');
  c_of_key CONSTANT bigint[] := ARRAY(
    SELECT p.id FROM @schema@.consumer c, @schema@.key_in_form(p_selection ->> 'key', c.key_form) k,
      LATERAL (SELECT x.id FROM @schema@.parked x WHERE x.consumer = c.id AND x.key = k @FENCE@) p);
  c_texts  CONSTANT bigint[] := p_selection #>> '{with_text, parked}';
  -- An edited message still has the terms of its original.
  c_others CONSTANT bigint[] := coalesce((p_selection #>> '{with_values, parked}')::bigint[], ARRAY(
    SELECT p.id FROM @schema@.parked p WHERE p.is_unread AND s.terms IS NOT NULL AND cardinality(s.terms) = (
      SELECT count(DISTINCT x.name) FROM @schema@.search_view x
      WHERE @schema@.has_value(x.source, p_selection -> 'values' ->> x.name, encode(p.routing_key, 'escape'), '{}', p.body) OR
        EXISTS (
          SELECT FROM @schema@.read_properties(p.properties) h
          WHERE h.value = convert_to(p_selection -> 'values' ->> x.name, 'UTF8') AND h.name = CASE
            WHEN x.source LIKE 'header:%' THEN substr(x.source, length('header:') + 1)
            ELSE 'inboxd-' || replace(regexp_replace(x.source, '^property:', ''), '_', '-') END))));
BEGIN
  RETURN QUERY SELECT p.id, p.parked_at FROM (
    SELECT * FROM (
      SELECT * FROM @schema@.parked a WHERE c_among IS NULL UNION ALL
      (SELECT * FROM @schema@.parked a WHERE a.id = ANY (c_among) @FENCE@)) x
    WHERE (s.terms IS NULL OR x.terms @> s.terms OR x.id = ANY (c_others)) AND (c_texts IS NULL OR x.id = ANY (c_texts)) AND
      (s.key_terms IS NULL OR x.terms && s.key_terms OR x.id = ANY (c_of_key))
    @FENCE@) p
  WHERE (s.consumer IS NULL OR p.consumer = s.consumer) AND (s.route IS NULL OR p.route = s.route) AND
    (s.entry IS NULL OR p.entry = s.entry) AND
    (NOT p_selection ? 'build' OR
      p_selection ->> 'build' IN (p.last_attempts #>> '{0, build}', p.last_attempts #>> '{0, version}')) AND
    (s.outcome IS NULL OR
      s.outcome = CASE WHEN p.state = 'waiting' AND p.lane NOT IN ('urgent', 'retry') THEN 'delayed' ELSE p.state END) AND
    p.parked_at >= s.since AND p.parked_at < s.until AND (p.parked_at, p.id) < (s.before_at, s.before_id) AND
    (s.text IS NULL OR c_texts IS NOT NULL OR @schema@.has_text(p.body, s.text, s.pattern) OR p.body IS NULL AND (
      @LOOKUP@ FROM @schema@.parked_chunk c WHERE c.parked = p.id AND @schema@.has_text(c.data || coalesce(
        (SELECT substr(n.data, 1, 12 * length(s.text)) FROM @schema@.parked_chunk n
          WHERE n.parked = p.id AND n.seq = c.seq + 1), ''),
        s.text, s.pattern) LIMIT 1))
  ORDER BY p.parked_at DESC, p.id DESC LIMIT p_most;
END $$;

-- Returns whether a source finds this value in a message of the outbox.  It knows the plain sources only.
CREATE OR REPLACE FUNCTION @schema@.has_value(p_source text, p_value text, p_routing_key text, p_properties jsonb, p_body bytea)
RETURNS boolean LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  c_argument CONSTANT text := substr(p_source, strpos(p_source, ':') + 1);
BEGIN
  RETURN p_value = CASE split_part(p_source, ':', 1)
    WHEN 'json' THEN convert_from(p_body, 'UTF8')::json #>> ARRAY(
      SELECT replace(replace(s, '~1', '/'), '~0', '~') FROM unnest((string_to_array(c_argument, '/'))[2:]) s)
    WHEN 'header' THEN p_properties -> 'headers' ->> c_argument
    WHEN 'routing_key' THEN p_routing_key
    ELSE p_properties ->> c_argument END;
EXCEPTION WHEN data_exception OR statement_too_complex THEN
  RETURN false;
END $$;

-- Returns the first p_most rows of each table of the outbox.  A dead letter has the body of its parked message, and is left out.
CREATE OR REPLACE FUNCTION @schema@.outbox_rows(p_most bigint)
RETURNS TABLE (at timestamptz, kind text, id bigint, error text, exchange text, routing_key text, next_at timestamptz,
  properties jsonb, body bytea, history bigint, cause_terms text[])
LANGUAGE sql STABLE BEGIN ATOMIC
  (SELECT x.created_at, 'outbox', x.id, nullif(x.error, ''), x.exchange, x.routing_key, x.next_at, x.properties, x.body,
    x.history, x.cause_terms FROM @schema@.outbox x WHERE x.body IS NOT NULL LIMIT p_most)
  UNION ALL
  (SELECT x.due_at, 'outbox_delayed', x.id, NULL, x.exchange, x.routing_key, x.due_at, x.properties, x.body, x.history,
    x.cause_terms FROM @schema@.outbox_delayed x LIMIT p_most);
END;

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
  c_texts CONSTANT bigint[] := p_selection #>> '{with_text, outbox}';
  c_delayed_texts  CONSTANT bigint[] := p_selection #>> '{with_text, outbox_delayed}';
  c_values         CONSTANT bigint[] := p_selection #>> '{with_values, outbox}';
  c_delayed_values CONSTANT bigint[] := p_selection #>> '{with_values, outbox_delayed}';
  r       @schema@.timeline_view;
  v_match record;
BEGIN
  IF p_selection ?| '{key, id, consumer, route, build, in_history}' OR s.outcome <> 'outbox' THEN
    RETURN;
  END IF;
  r.state := 'outbox';
  r.search := coalesce(p_selection -> 'values', '{}');
  r.is_match := false;
  FOR v_match IN
    WITH sources AS MATERIALIZED ( -- The sources are read once, and not for each message.
      SELECT x.name, x.source FROM @schema@.search_view x UNION
      SELECT x ->> 0, x ->> 1 FROM jsonb_array_elements(p_selection -> 'sources') x)
    SELECT o.at, o.kind, o.id, o.error, o.exchange, o.routing_key, o.next_at FROM @schema@.outbox_rows(p_most) o
    WHERE o.at >= s.since AND o.at < s.until AND
      CASE WHEN c_texts IS NULL THEN s.text IS NULL OR @schema@.has_text(o.body, s.text, s.pattern)
        WHEN o.kind = 'outbox' THEN o.id = ANY (c_texts) ELSE o.id = ANY (c_delayed_texts) END AND
      CASE WHEN p_selection ?| '{values, text}' THEN (o.history = ANY (p_known)) IS NOT TRUE
        ELSE (@LOOKUP@ FROM @schema@.history h WHERE h.id = o.history) IS NULL END AND
      CASE WHEN c_plain IS NULL THEN true
        WHEN c_values IS NOT NULL THEN CASE o.kind WHEN 'outbox' THEN o.id = ANY (c_values) ELSE o.id = ANY (c_delayed_values) END
        WHEN position(c_plain::bytea IN o.body) + strpos(o.routing_key || o.properties::text, c_plain) > 0 THEN (
          SELECT count(DISTINCT x.name) = cardinality(s.terms) FROM sources x
          WHERE r.search ? x.name AND @schema@.has_value(x.source, r.search ->> x.name, o.routing_key, o.properties, o.body))
      END
  LOOP
    r.at := v_match.at;
    r.kind := v_match.kind;
    r.id := v_match.id;
    r.detail := v_match.error;
    r.exchange := v_match.exchange;
    r.routing_key := v_match.routing_key;
    r.next_at := v_match.next_at;
    RETURN NEXT r;
  END LOOP;
END $$;

-- ---- timelines

-- Returns at most p_most rows about the messages that a handler has sent for p_cause: their sending, and what consumers have
-- made of them.  A cause without an id stands for all messages with its key.
--
-- Messages of a consumer without a history, or of release 0.3.0, name only the key of their cause.  They do not belong to a run
-- if another run of the key lies between the two.
CREATE OR REPLACE FUNCTION @schema@.follow_ups(p_cause @schema@.timeline_view, p_most bigint)
RETURNS SETOF @schema@.timeline_view
LANGUAGE plpgsql STABLE ROWS 3 SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
DECLARE
  c_own   CONSTANT text := @schema@.term(':of', p_cause.uid);
  c_terms CONSTANT text[] := array_remove(ARRAY[c_own, @schema@.term(':cause', p_cause.key)], NULL);
BEGIN
  RETURN QUERY SELECT v.* FROM (
    SELECT 'parked' AS kind, p.id, p.parked_at AS at, p.terms FROM @schema@.parked p WHERE p.terms && c_terms UNION ALL
    SELECT 'history', h.id, h.at, h.terms FROM @schema@.history h WHERE h.terms && c_terms @FENCE@) m,
    @schema@.timeline_row(m.kind, m.id) v
  WHERE c_terms <> '{}' AND (c_own = ANY (m.terms) OR
    @schema@.term_value(m.terms, ':from') = ANY ((SELECT @schema@.names_of(p_cause.consumer))::text[]) AND (p_cause.id IS NULL OR
      @schema@.term_value(m.terms, ':of') IS NULL AND p_cause.state NOT IN ('mismatch', 'discarded') AND m.at <@ (
        SELECT tstzrange(max(o.finished_at) FILTER (WHERE o.finished_at < p_cause.at),
          min(o.at) FILTER (WHERE o.at > p_cause.finished_at))
        FROM (SELECT * FROM @schema@.history x WHERE x.terms @> ARRAY[@schema@.term(':key', p_cause.key)] @FENCE@) o
        WHERE o.replay IS NULL AND o.consumer = (SELECT c.id FROM @schema@.consumer c WHERE c.name = p_cause.consumer))))
  LIMIT p_most;
END $$;

-- Returns the rows that have the content of a message, too: its first run and all replays, or what it was edited from.
CREATE OR REPLACE FUNCTION @schema@.same_content(p_kind text, p_id bigint) RETURNS SETOF @schema@.timeline_view
LANGUAGE plpgsql STABLE ROWS 1 SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
DECLARE
  c_first CONSTANT bigint := CASE WHEN NOT EXISTS (SELECT FROM @schema@.replay) THEN NULL
    WHEN p_kind = 'history' THEN (SELECT coalesce(h.replay_of, h.id) FROM @schema@.history h WHERE h.id = p_id)
    WHEN p_kind = 'parked' THEN (SELECT p.replay_of FROM @schema@.parked p WHERE p.id = p_id) END;
BEGIN
  RETURN QUERY SELECT v.* FROM (
    SELECT 'history', c_first UNION ALL
    SELECT 'history', h.id FROM @schema@.history h
    WHERE c_first IS NOT NULL AND h.terms @> ARRAY[':replays=' || c_first] UNION ALL
    SELECT 'parked', p.id FROM @schema@.parked p
    WHERE p.replay = ANY (ARRAY(SELECT r.id FROM @schema@.replay r)) AND p.replay_of = c_first UNION ALL
    SELECT 'parked', p.original FROM @schema@.parked p WHERE p_kind = 'parked' AND p.id = p_id UNION ALL
    SELECT 'parked', p.id FROM @schema@.parked p
    WHERE p_kind = 'history' AND p.copy_uid = (SELECT h.uid FROM @schema@.history h WHERE h.id = p_id) @FENCE@) m (kind, id),
    @schema@.timeline_row(m.kind, m.id) v
  WHERE m.id IS NOT NULL AND (m.kind, m.id) <> (p_kind, p_id);
END $$;

-- Returns whether a body has all the values of a selection as text, although the message has none of them as a search value.
-- That is so if the body is damaged.
CREATE OR REPLACE FUNCTION @schema@.is_unsearchable_with(p_terms text[], p_body bytea, p_values jsonb) RETURNS boolean
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
  SELECT CASE WHEN NOT @schema@.term_values(p_terms) ?| ARRAY(SELECT jsonb_object_keys(p_values)) THEN (
    SELECT bool_and(@schema@.has_text(p_body, convert_to(v.value, 'UTF8'), @schema@.escaped_pattern(v.value)))
    FROM jsonb_each_text(p_values) v) END
$$;

-- Returns such parked messages with the key of a match, as after a publisher has sent a correction.
CREATE OR REPLACE FUNCTION @schema@.damaged_copies(p_match @schema@.timeline_view, p_values jsonb)
RETURNS SETOF @schema@.timeline_view
LANGUAGE plpgsql STABLE ROWS 1 SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
BEGIN
  RETURN QUERY SELECT v.* FROM (
    SELECT h.consumer, h.key FROM @schema@.history h WHERE p_match.kind = 'history' AND h.id = p_match.id UNION ALL
    SELECT p.consumer, p.key FROM @schema@.parked p WHERE p_match.kind = 'parked' AND p.id = p_match.id @FENCE@) m, LATERAL (
    SELECT p.id FROM (SELECT * FROM @schema@.parked x WHERE x.consumer = m.consumer AND x.key = m.key @FENCE@) p
    WHERE @schema@.is_unsearchable_with(p.terms, p.body, p_values) @FENCE@) d, @schema@.timeline_row('parked', d.id) v;
END $$;

-- Returns the ids of such messages that have failed or were discarded.  Only a person can tell whether they are meant.
CREATE OR REPLACE FUNCTION @schema@.unsearchable_with(p_selection jsonb) RETURNS SETOF bigint
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
BEGIN
  RETURN QUERY SELECT p.id FROM @schema@.consumer c, LATERAL (
    SELECT x.id, x.terms, x.body FROM @schema@.parked x
    WHERE x.consumer = c.id AND x.state <> 'discarded' AND x.state <> 'waiting' UNION ALL
    SELECT x.id, x.terms, x.body FROM @schema@.parked x WHERE x.consumer = c.id AND x.state = 'discarded' @FENCE@) p
  WHERE c.name IN (SELECT s.consumer FROM @schema@.search_view s WHERE p_selection -> 'values' ? s.name) AND
    c.name = coalesce(@schema@.identity_of(p_selection ->> 'consumer'), c.name) AND
    @schema@.is_unsearchable_with(p.terms, p.body, p_selection -> 'values') ORDER BY 1;
END $$;

-- Returns the unsent messages of p_causes, and of messages with the search values p_terms, among p_most rows of each table of the
-- outbox.  Inherited values count, too.  It finds them without a record in the history, which may have expired.
CREATE OR REPLACE FUNCTION @schema@.unsent_of(p_causes @schema@.timeline_view[], p_terms text[], p_most bigint, p_known bigint[])
RETURNS SETOF @schema@.timeline_view
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp @NO_JIT@ @PLAN_EACH_CALL@ AS $$
DECLARE
  c_hashes CONSTANT text[] := (SELECT array_agg(@schema@.hash_term(t)) FROM unnest(p_terms) t);
  c_salted CONSTANT text[] := ARRAY( -- A timeout that has moved to this shard has the salt of the old one.
    SELECT @schema@.salt_term(t, s.salt) FROM unnest(c_hashes) t, @schema@.consumer c,
      LATERAL (SELECT c.salt UNION SELECT (jsonb_path_query(c.copied_from, '$.*.salts[*]') #>> '{}')::uuid) s);
  c_names  CONSTANT text[] := ARRAY(
    SELECT concat_ws(' ', n, c.key, u) FROM unnest(p_causes) c, unnest(@schema@.names_of(c.consumer)) n,
      unnest(ARRAY[c.uid, CASE WHEN c.id IS NULL THEN '*' WHEN c.state NOT IN ('mismatch', 'discarded') THEN '-' END]) u
    WHERE u IS NOT NULL AND (c.key IS NOT NULL OR u = c.uid));
  r        @schema@.timeline_view;
  v_match  record;
BEGIN
  r.state := 'outbox';
  r.search := '{}';
  r.is_match := false;
  FOR v_match IN
    SELECT o.at, o.kind, o.id, o.error, o.exchange, o.routing_key, o.next_at, h.consumer, h.key, h.uid
    FROM @schema@.outbox_rows(p_most) o, LATERAL (SELECT o.properties #>> '{headers, inboxd-consumer}' AS consumer,
      o.properties #>> '{headers, inboxd-key}' AS key, o.properties #>> '{headers, inboxd-cause}' AS uid,
      string_to_array(o.properties #>> '{headers, inboxd-about}', ' ') AS about) h
    WHERE (c_hashes IS NOT NULL OR c_names <> '{}') AND (o.cause_terms @> c_hashes OR h.about && c_salted AND
      cardinality(c_hashes) = (SELECT count(*) FROM unnest(h.about) t WHERE t = ANY (c_salted)) OR c_names <> '{}' AND (
      concat_ws(' ', h.consumer, h.key, coalesce(h.uid, '-')) = ANY (c_names) OR
      concat_ws(' ', h.consumer, h.key, '*') = ANY (c_names))) AND (o.history = ANY (p_known)) IS NOT TRUE
  LOOP
    r.at := v_match.at;
    r.kind := v_match.kind;
    r.id := v_match.id;
    r.detail := v_match.error;
    r.exchange := v_match.exchange;
    r.routing_key := v_match.routing_key;
    r.next_at := v_match.next_at;
    r.cause_consumer := v_match.consumer;
    r.cause_key := v_match.key;
    r.cause_uid := v_match.uid;
    RETURN NEXT r;
  END LOOP;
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

-- Returns the newest p_most matches, and up to p_most_related rows that belong to them.  Erase removes exactly these rows.
--
-- For values or a key, these are their follow-ups, and the follow-ups of those.  The other members of the selection narrow this
-- list, so a follow-up may be returned without its cause.  Every message also brings the rows with the same content, and what it
-- has sent that is still in the outbox.  A row that has such a value of its own matches by itself, or is about something else.
CREATE OR REPLACE FUNCTION @schema@.select_messages(p_selection jsonb, p_most bigint, p_most_related bigint)
RETURNS SETOF @schema@.timeline_view LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp @NO_JIT@ AS $$
DECLARE
  s         CONSTANT record := @schema@.read_selection(p_selection);
  c_names   CONSTANT text[] := ARRAY(SELECT jsonb_object_keys(p_selection -> 'values'));
  c_all     CONSTANT boolean := NOT p_selection ? 'in_history';
  c_follows CONSTANT boolean := p_selection ?| '{values, key}';
  c_is_wide CONSTANT boolean := c_follows AND NOT p_selection ?| '{before, text, id}';
  -- The same key of another consumer is another message.  An erased message has kept its key, and no value.
  c_wider   CONSTANT jsonb := p_selection - '{route, outcome, build, since}'::text[] -
    CASE WHEN p_selection ? 'key' THEN 'erased' ELSE 'consumer' END;
  c_causes  CONSTANT integer := 1000;
  v_rows    @schema@.timeline_view[] := ARRAY(SELECT m FROM @schema@.select_matches(p_selection, p_most) m);
  v_causes  @schema@.timeline_view[] := '{}';
  v_related @schema@.timeline_view[];
  v_key     record;
  r         @schema@.timeline_view;
BEGIN
  RETURN QUERY SELECT * FROM unnest(v_rows);
  FOR v_key IN
    SELECT c.name AS consumer, k AS key, (SELECT x.at FROM @schema@.inbox x WHERE x.consumer = c.id AND x.key = k) AS at,
      (SELECT x.error FROM @schema@.result x WHERE x.consumer = c.id AND x.key = k)
    FROM @schema@.consumer c, @schema@.key_in_form(p_selection ->> 'key', c.key_form) k
    WHERE c_is_wide AND k IS NOT NULL AND s.terms IS NULL AND c.id = coalesce(s.consumer, c.id)
  LOOP
    r.at := v_key.at;
    r.consumer := v_key.consumer;
    r.key := @schema@.key_text(v_key.key);
    r.kind := 'inbox';
    r.state := coalesce(v_key.error, 'done');
    r.search := '{}';
    r.is_match := false;
    v_causes := v_causes || r;
    IF c_all AND NOT p_selection ?| '{route, build}' AND coalesce(s.outcome, r.state) = r.state AND r.at >= s.since AND
      r.at < s.until AND NOT EXISTS (SELECT FROM @schema@.select_history(
        p_selection - '{since, until, outcome}'::text[] || jsonb_build_object('consumer', r.consumer), 1)) THEN
      RETURN NEXT r; -- The inbox knows a key that is done without a history.
    END IF;
  END LOOP;
  FOR v_key IN -- The result of a message may have the text, although the message has not or is gone.
    SELECT c.name AS consumer, @schema@.key_text(x.key) AS key, x.at
    FROM unnest((p_selection #>> '{with_text, result}')::text[]) i, LATERAL (
      SELECT * FROM @schema@.result y
      WHERE y.consumer = split_part(i, ':', 1)::integer AND y.key = decode(split_part(i, ':', 2), 'hex') @FENCE@) x
    JOIN @schema@.consumer c ON c.id = x.consumer WHERE c_all AND NOT p_selection ? 'before' ORDER BY 3 DESC LIMIT p_most_related
  LOOP
    CONTINUE WHEN EXISTS (
      SELECT FROM unnest(v_rows) m WHERE m.kind = 'history' AND (m.consumer, m.key) = (v_key.consumer, v_key.key));
    r.at := v_key.at;
    r.consumer := v_key.consumer;
    r.key := v_key.key;
    r.kind := 'inbox';
    r.state := 'done';
    r.search := '{}';
    r.is_match := false;
    RETURN NEXT r;
  END LOOP;
  IF c_is_wide AND s.terms IS NOT NULL AND c_wider <> p_selection THEN
    v_causes := ARRAY(SELECT m FROM @schema@.select_matches(c_wider, c_causes) m);
  END IF;
  v_causes := v_causes || ARRAY(
    SELECT jsonb_populate_record(NULL::@schema@.timeline_view, jsonb_build_object('uid', u))
    FROM jsonb_array_elements(p_selection -> 'causes') u);

  v_related := ARRAY(
    WITH RECURSIVE related AS (
      SELECT f.* FROM unnest(v_rows || v_causes) m, @schema@.follow_ups(m, p_most_related) f
      WHERE c_follows AND NOT f.search ?| c_names
      UNION
      SELECT f.* FROM related m, @schema@.follow_ups(m, p_most_related) f WHERE NOT f.search ?| c_names)
    SELECT f::@schema@.timeline_view FROM related f
    WHERE f.at >= s.since AND f.at < s.until AND (s.route IS NULL OR f.route = s.route) AND
      (s.outcome IS NULL OR f.state = s.outcome) AND
      (NOT p_selection ? 'build' OR p_selection ->> 'build' IN (f.build, f.version)) AND
      (s.consumer IS NULL OR f.consumer = (SELECT c.name FROM @schema@.consumer c WHERE c.id = s.consumer))
    LIMIT p_most_related);
  IF c_is_wide AND s.terms IS NOT NULL AND NOT p_selection ?| '{outcome, build}' THEN
    v_related := v_related || ARRAY(
      SELECT f FROM unnest(v_rows) m, @schema@.damaged_copies(m, p_selection -> 'values') f LIMIT p_most_related);
  END IF;
  v_related := v_related || ARRAY(
    WITH RECURSIVE same AS (
      SELECT f.* FROM unnest(v_rows || v_related) m, @schema@.same_content(m.kind, m.id) f
      WHERE NOT f.search ?| c_names OR f.replay > 0 OR m.replay > 0
      UNION
      SELECT f.* FROM same m, @schema@.same_content(m.kind, m.id) f
      WHERE m.kind = 'parked' AND m.replay IS NULL AND NOT f.search ?| c_names)
    SELECT f::@schema@.timeline_view FROM same f LIMIT p_most_related);
  IF c_all AND p_most_related IS DISTINCT FROM 0 THEN
    v_related := v_related || ARRAY(
      SELECT f FROM unnest(v_rows || v_related) m, @schema@.follow_ups(m, NULL) f WHERE f.state = 'outbox' LIMIT p_most_related);
    v_related := v_related || ARRAY(
      SELECT o FROM @schema@.unsent_of(
        ARRAY(SELECT m FROM unnest(v_rows || v_related || v_causes) m
          WHERE m.kind = 'parked' AND m.attempts > 0 OR m.kind = 'inbox' AND coalesce(s.outcome, 'outbox') IN ('outbox', 'done')),
        CASE WHEN c_is_wide AND NOT p_selection ?| '{key, route, build, until}' AND
          coalesce(s.outcome, 'outbox') = 'outbox' THEN s.terms END,
        s.outbox_rows, ARRAY(SELECT m.id FROM unnest(v_rows || v_related) m WHERE m.kind = 'history')) o
      WHERE s.consumer IS NULL OR
        o.cause_consumer IN (SELECT unnest(@schema@.names_of(c.name)) FROM @schema@.consumer c WHERE c.id = s.consumer)
      LIMIT p_most_related);
  END IF;
  FOR r IN
    SELECT DISTINCT ON (f.kind, f.id) * FROM unnest(v_related) f
    WHERE (c_all OR f.kind = 'history') AND
      (f.erased_at IS NULL OR f.state = 'outbox' OR NOT p_selection @> '{"erased": false}') AND
      (f.kind, f.id) NOT IN (SELECT m.kind, m.id FROM unnest(v_rows) m)
    LIMIT p_most_related
  LOOP
    r.is_match := false;
    RETURN NEXT r;
  END LOOP;
END $$;

-- Returns the matches in the outbox that do not belong to the rows p_found.
CREATE OR REPLACE FUNCTION @schema@.select_unrelated(p_selection jsonb, p_found @schema@.timeline_view[])
RETURNS SETOF @schema@.timeline_view LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp @NO_JIT@ AS $$
  SELECT * FROM @schema@.select_outbox(p_selection, (@schema@.read_selection(p_selection)).outbox_rows,
    ARRAY(SELECT f.id FROM unnest(p_found) f WHERE f.kind = 'history')) o
  WHERE (o.kind, o.id) NOT IN (SELECT f.kind, f.id FROM unnest(p_found) f WHERE f.id IS NOT NULL)
$$;

-- Returns everything about the newest `most` matches of a selection, the oldest row first.
CREATE OR REPLACE FUNCTION @schema@.timeline(selection jsonb, most bigint DEFAULT 100) RETURNS SETOF @schema@.timeline_view
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp @NO_JIT@ AS $$
DECLARE
  c_found CONSTANT @schema@.timeline_view[] := ARRAY(SELECT m FROM @schema@.select_messages(selection, most, 10 * most) m);
BEGIN
  RETURN QUERY SELECT * FROM unnest(c_found) UNION ALL (
    SELECT * FROM @schema@.select_unrelated(selection, c_found) WHERE NOT selection ? 'before' LIMIT most)
  ORDER BY 1, 3;
END $$;
