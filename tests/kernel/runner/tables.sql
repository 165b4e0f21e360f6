-- SPDX-License-Identifier: MIT
-- Shows how the tables change while a script runs, and keeps a second consumer beside it: the neighbour.
--
-- The neighbour has the id 1000, and gets a twin of each row that appears, with the same key.  Ids of twins are 1000 higher.
-- So a statement that forgets its consumer finds too much, or changes a twin, which fails the script.

CREATE SCHEMA script AUTHORIZATION inboxd;
CREATE SCHEMA scratch AUTHORIZATION inboxd; -- What a case creates goes here, and is dropped behind it.
ALTER DEFAULT PRIVILEGES GRANT ALL ON TABLES TO inboxd;
ALTER DEFAULT PRIVILEGES GRANT ALL ON SEQUENCES TO inboxd;

CREATE TABLE script.effect (key text, n serial);
CREATE TABLE script.seen (name text, place text, id text, columns jsonb);

-- `id` names a row r.  `usual` has values that are not worth showing in a new row.
CREATE TABLE script.watched (name text, id text, usual jsonb DEFAULT '{}', has_twins boolean DEFAULT true, n serial);
INSERT INTO script.watched VALUES
  ('effect', 'r.key', '{"n": null, "key": null}', false),
  ('inbox', 'key_text(r.key)', '{"key": null, "at": "now", "fingerprint": null, "labels": null}', true),
  ('result', 'key_text(r.key)', '{"key": null, "at": "now"}', true),
  ('parked', 'r.id', '{"id": null, "token": null, "uid": "*", "parked_at": "now", "changed_at": "now", "queue": "q",
    "exchange": "x", "routing_key": "k", "rules": "1", "lane": "retry", "last_outcome": "none", "admission": "passed",
    "labels": null}', true),
  ('parked_chunk', 'r.parked || ''.'' || r.seq', '{"parked": null, "seq": null}', false),
  ('started', 'key_text(r.key)', '{"key": null, "at": "now", "life": null}', true),
  ('in_progress', 'key_text(r.key)', '{"key": null, "token": null, "labels": null}', true),
  ('commit_mark', 'r.number', '{"number": null}', false),
  ('entity', 'key_text(r.entity)', '{"entity": null, "rule": null, "place": null}', true),
  ('stream', 'r.queue', '{"queue": null}', true),
  ('due_batch', 'ARRAY(SELECT unnest(r.parked) ORDER BY 1)', '{"parked": null, "id": null, "rules": "1", "taken_at": "now"}', true),
  ('group_limit', 'key_text(r.name)', '{"name": null}', true),
  ('outbox', 'r.id', '{"id": null, "created_at": "now", "next_at": "now", "writer": null}', false),
  ('outbox_delayed', 'r.id', '{"id": null, "created_at": "now", "writer": null}', false);

DO $$ BEGIN
  EXECUTE (SELECT 'CREATE VIEW script.present (name, place, id, columns) AS ' || string_agg(format(
    'SELECT %L, r.ctid::text || r.xmin, (%s)::text, to_jsonb(r) - ''earlier_attempts'' FROM %1$I r', name, id), ' UNION ALL ') FROM script.watched);
END $$;

-- Writes a value so that it is the same in each run.  Times are rounded, and relative to now.
CREATE FUNCTION script.shown(p_column text, p_value jsonb) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
  v text := p_value #>> '{}';
  m numeric;
BEGIN
  IF v ~ '^\d{4}-\d\d-\d\dT' THEN
    m := round(extract(epoch FROM v::timestamptz - clock_timestamp()) / 60 + 0.1);
    RETURN CASE WHEN m = 0 THEN 'now' WHEN abs(m) > 600000 THEN left(v, 10)
      WHEN abs(m) >= 2880 THEN to_char(m / 1440, 'FMS999') || 'd' ELSE to_char(m, 'FMS9999') || 'm' END;
  ELSIF p_column = 'last_attempts' AND v IS NOT NULL THEN
    RETURN jsonb_array_length(p_value) || coalesce(':' || (SELECT string_agg(k, ',') FROM jsonb_object_keys(
      jsonb_strip_nulls(p_value -> 0) - '{at, host, attempt, reason, detail}'::text[]) k), '');
  ELSIF v IS NULL OR v = '\x' THEN
    RETURN CASE WHEN v IS NULL THEN 'null' ELSE '' END;
  ELSIF p_column IN ('token', 'run_token', 'tokens', 'backend', 'life', 'own_place') OR
    p_column IN ('uid', 'copy_uid', 'mark') AND length(v) > 6 THEN
    RETURN '*';
  ELSIF v LIKE '\\x%' THEN
    v := CASE WHEN p_column IN ('key', 'entity', 'group_name', 'original_key') THEN key_text(v::bytea)
      WHEN encode(v::bytea, 'escape') ~ '^[ -[\]-~]{1,40}$' THEN encode(v::bytea, 'escape') ELSE '#' || left(md5(v), 4) END;
  END IF;
  RETURN CASE WHEN v LIKE '% %' AND jsonb_typeof(p_value) = 'string' THEN '"' || v || '"' ELSE v END;
END $$;

CREATE FUNCTION script.describe(p_old jsonb, p_new jsonb, p_usual jsonb) RETURNS text LANGUAGE plpgsql AS $$
BEGIN
  RETURN (
    SELECT string_agg(c.key || '=' || v, ' ' ORDER BY array_position('{key, state, reason, attempts}', c.key), c.key)
    FROM jsonb_each(p_new) c, script.shown(c.key, c.value) v
    WHERE CASE WHEN p_old IS NOT NULL THEN c.value <> p_old -> c.key AND
        (c.key, p_old -> c.key, c.value) <> ('admission', 'null', '"passed"')
      ELSE c.value NOT IN ('null', '0', 'false', '""', '"\\x"') AND (c.key, c.value) <> ('consumer', '1') END AND
      (p_old IS NOT NULL OR NOT p_usual ? c.key OR p_usual ->> c.key <> v));
END $$;

CREATE FUNCTION script.add_twin(p_table text, p_columns jsonb) RETURNS void
LANGUAGE plpgsql SET session_replication_role = replica AS $$
BEGIN
  SELECT p_columns || '{"consumer": 1000}' || coalesce(jsonb_object_agg(c.key, c.value::bigint + 1000), '{}') INTO p_columns
  FROM jsonb_each_text(p_columns) c
  WHERE p_table = 'parked' AND c.key IN ('id', 'token', 'run_token', 'replaced_by', 'original', 'rules', 'replay') AND
    c.value <> '0';
  EXECUTE format('WITH r AS (INSERT INTO %1$I (%2$s) OVERRIDING SYSTEM VALUE SELECT %2$s FROM jsonb_populate_record(NULL::%1$I, $1) '
    'ON CONFLICT DO NOTHING RETURNING ctid::text || xmin AS place) INSERT INTO script.seen SELECT %1$L, place, NULL, $1 FROM r',
    p_table, (SELECT string_agg(quote_ident(k), ', ') FROM jsonb_object_keys(p_columns - 'kind') k)) USING p_columns;
END $$;

-- The neighbour knows a key before it is delivered: as done, and as parked.
CREATE SEQUENCE script.twin_id START 2000;
CREATE FUNCTION script.expect(p_key bytea, p_fingerprint bytea) RETURNS void
LANGUAGE plpgsql SET session_replication_role = replica AS $$
BEGIN
  WITH i AS (
    INSERT INTO inbox (consumer, key, fingerprint) VALUES (1000, p_key, p_fingerprint) ON CONFLICT DO NOTHING
    RETURNING 'inbox'::text, ctid::text || xmin),
  p AS (
    INSERT INTO parked (id, consumer, state, reason, next_at, token, place, key, fingerprint, queue, exchange, routing_key,
      redelivered, properties, body_size) OVERRIDING SYSTEM VALUE
    VALUES (nextval('script.twin_id'), 1000, 'waiting', 'redelivered', now(), 0, 0, p_key, p_fingerprint, '', '', '', false, '', 0)
    ON CONFLICT DO NOTHING RETURNING 'parked'::text, ctid::text || xmin)
  INSERT INTO script.seen SELECT *, NULL, jsonb_build_object('consumer', 1000, 'key', p_key) FROM (TABLE i UNION ALL TABLE p) t;
END $$;

-- Returns the rows that were added (+), changed (~) or deleted (-) since the last call.
CREATE FUNCTION script.changes(p_is_quiet boolean DEFAULT false) RETURNS text
LANGUAGE plpgsql SET plan_cache_mode = force_generic_plan AS $$
DECLARE
  r      record;
  v_text text := '';
  v_last text;
BEGIN
  FOR r IN
    WITH places AS MATERIALIZED (SELECT name, place FROM script.present),
    gone AS (DELETE FROM script.seen WHERE (name, place) NOT IN (TABLE places) RETURNING *),
    come AS (
      INSERT INTO script.seen SELECT * FROM script.present WHERE (name, place) NOT IN (SELECT name, place FROM script.seen)
      RETURNING *)
    SELECT c.*, w.usual, w.has_twins
    FROM (SELECT name, id, g.columns AS old, n.columns AS new FROM gone g FULL JOIN come n USING (name, id)) c
    JOIN script.watched w USING (name)
    ORDER BY w.n, c.new -> 'n', length(c.id), c.id, coalesce(c.new, c.old) -> 'fingerprint'
  LOOP
    IF coalesce(r.old, r.new) -> 'consumer' = '1000' THEN
      RAISE 'a row of the neighbour in % has changed: %', r.name, script.describe(NULL, coalesce(r.old, r.new), '{}');
    END IF;
    PERFORM script.add_twin(r.name, r.new) WHERE r.has_twins AND r.old IS NULL;
    CONTINUE WHEN p_is_quiet;
    r.name := CASE WHEN r.old IS NULL THEN '+ ' WHEN r.new IS NULL THEN '- ' ELSE '~ ' END || r.name;
    r.id := concat_ws(': ', r.id, script.describe(r.old, r.new, r.usual));
    v_text := v_text || CASE WHEN r.name = v_last AND r.id !~ ': ' THEN ' ' ELSE E'\n' || r.name || ' ' END || r.id;
    v_last := CASE WHEN r.id !~ ': ' THEN r.name END;
  END LOOP;
  RETURN v_text;
END $$;

-- A script may replace this function, which prepares each of its cases.
CREATE FUNCTION script.before_each() RETURNS void LANGUAGE sql AS '';

CREATE FUNCTION script.reset() RETURNS void LANGUAGE plpgsql AS $$
DECLARE
  r record;
BEGIN
  IF EXISTS (SELECT FROM pg_depend WHERE refclassid = 'pg_namespace'::regclass AND refobjid = 'scratch'::regnamespace) THEN
    DROP SCHEMA scratch CASCADE;
    CREATE SCHEMA scratch AUTHORIZATION inboxd;
  END IF;
  SET LOCAL session_replication_role = replica;
  FOR r IN
    SELECT c.oid::regclass AS name, c.relkind FROM pg_class c
    WHERE c.relnamespace IN ('messaging'::regnamespace, 'script'::regnamespace) AND c.relkind IN ('r', 'S') AND
      c.relname !~ '^(migration|lineage|history_cursor|watched|twin_id)' AND pg_relation_size(c.oid) > 0
  LOOP
    IF r.relkind = 'r' THEN
      EXECUTE format('DELETE FROM %s', r.name);
    ELSE
      PERFORM setval(r.name, 1, false);
    END IF;
  END LOOP;
  RESET session_replication_role;
  INSERT INTO consumer (id, name, vhost, queue, key_rule, fingerprint_rule, keep_s) OVERRIDING SYSTEM VALUE
  VALUES (1000, 'neighbour', '/', 'elsewhere', 'message_id', 'body', 1);
  PERFORM script.before_each();
  PERFORM script.changes();
END $$;

-- Says what has become of all messages.  A fault may change the way there, but not this.
CREATE FUNCTION script.ending() RETURNS text LANGUAGE sql AS $$
  SELECT string_agg(t, ', ' ORDER BY t) FROM (
    SELECT 'effect ' || key FROM effect UNION ALL
    SELECT 'inbox ' || key_text(key) FROM inbox WHERE consumer <> 1000 UNION ALL
    SELECT 'offset ' || next_offset FROM stream WHERE consumer <> 1000 UNION ALL
    SELECT DISTINCT concat_ws(' ', state, key_text(key), left(md5(properties || parked_body(id)), 4))
    FROM parked WHERE consumer <> 1000) u (t)
$$;

-- Ends every wait, as if its time had passed.  Returns whether a message waits.
CREATE FUNCTION script.let_time_pass() RETURNS boolean LANGUAGE sql AS $$
  UPDATE parked SET next_at = now() - interval '1 s' + id * interval '1 ms', is_released = is_released OR not_before IS NOT NULL
  WHERE consumer <> 1000 AND next_at IS NOT NULL;
  UPDATE in_progress SET until = now() WHERE consumer <> 1000 AND until > now();
  UPDATE due_batch SET until = now() WHERE consumer <> 1000;
  UPDATE group_limit SET free_at = now() WHERE consumer <> 1000;
  SELECT EXISTS (SELECT FROM parked WHERE consumer <> 1000 AND next_at IS NOT NULL)
$$;

-- Handlers fail by this function.
CREATE FUNCTION script.raise(p_sqlstate text) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
  RAISE 'as the script says' USING ERRCODE = p_sqlstate;
END $$;
