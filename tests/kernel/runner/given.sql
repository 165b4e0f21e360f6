-- SPDX-License-Identifier: MIT
-- Makes the rows for the scripts in scripts/sql/, whose README explains how they are written.

-- `id` is the column that the word behind a table's name fills.
CREATE VIEW script.usual (name, id, words) AS VALUES
  ('parked', 'id', 'consumer=1 waiting reason=retry rules=1 fingerprint=A queue=q exchange=x routing_key=k redelivered=false
    properties= body=text body_size=4 parked_at=-10m changed_at=-10m'),
  ('inbox', 'key', 'consumer=1 fingerprint=A'),
  ('result', 'key', 'consumer=1 data=text'),
  ('started', 'key', 'consumer=1 fingerprint=A count=1 life=1'),
  ('in_progress', 'key', 'consumer=1 fingerprint=A token=1 until=-1m effect=unknown'),
  ('commit_mark', 'number', 'token=1 at=0m'),
  ('parked_chunk', 'data', 'parked=1'),
  ('due_batch', 'id', 'consumer=1 rules=1 taken_at=-1m until=5m'),
  ('group_limit', 'name', 'consumer=1'),
  ('group_turn', 'name', 'rules=1'),
  ('outbox', 'id', 'broker=main exchange= routing_key=k body=text next_at=-10m'),
  ('outbox_delayed', 'id', 'broker=main exchange= routing_key=k properties={} body=text due_at=-10m'),
  ('history', 'id', 'consumer=1 at=0m finished_at=0m expires_at=1d outcome=outbox terms={}'),
  ('replay', 'id', 'consumer=1 request= sends effects={}'),
  ('lineage', 'id', 'since=-9d port=1 database=1 database_name=d relation=1'),
  ('consumer', 'id', ''),
  ('rules', 'id', 'consumer=1 entry=c');

CREATE FUNCTION script.fingerprint(p_text text) RETURNS bytea LANGUAGE sql
RETURN ('r' || coalesce(substring(p_text, '@(.)'), '1') || repeat(left(p_text, 1), 15) ||
  coalesce(md5(substring(p_text, '\+.*')), ''))::bytea;

-- Returns properties that have one header, NAME:VALUE.
CREATE FUNCTION script.header(p_text text) RETURNS bytea LANGUAGE sql AS $$
  SELECT '\x2000' || int4send(length(n || v) + 6) || set_byte('0', 0, length(n)) || n || 'S' || int4send(length(v)) || v
  FROM (SELECT split_part(p_text, ':', 1)::bytea, split_part(p_text, ':', 2)::bytea) h (n, v)
$$;

CREATE FUNCTION script.columns_of(p_words text, p_id bigint DEFAULT NULL) RETURNS jsonb LANGUAGE plpgsql AS $$
DECLARE
  v_all  jsonb := '{}';
  v_word text;
  k      text;
  v      text;
BEGIN
  FOREACH v_word IN ARRAY array_remove(string_to_array(replace(p_words, E'\n', ' '), ' '), '') LOOP
    k := split_part(v_word, '=', 1);
    v := split_part(v_word, '=', 2);
    v_all := v_all || CASE
      WHEN k IN ('waiting', 'failed', 'mismatch', 'unresolved', 'discarded') THEN jsonb_build_object('state', k)
      WHEN k = 'copy' THEN script.columns_of('key=a fingerprint=A+' || p_id)
      WHEN k = 'correction' THEN script.columns_of('key=a fingerprint=B+' || p_id)
      WHEN k = 'running' THEN script.columns_of('run_token=' || 10 * p_id)
      WHEN k = 'asleep' THEN script.columns_of('entity=e next_at=null')
      WHEN k = 'debounced' THEN script.columns_of('entity=e debounce_until=-5m version=0')
      WHEN k IN ('definition', 'traits') OR k = 'properties' AND v LIKE '{%' THEN jsonb_build_object(k, v::jsonb)
      ELSE jsonb_build_object(k, CASE
        WHEN k = v_word THEN 'true'
        WHEN v = 'null' THEN NULL
        WHEN v LIKE '\\x%' THEN v
        WHEN k IN ('key', 'entity', 'group_name', 'name', 'original_key') THEN key_of(v)::text
        WHEN k = 'fingerprint' THEN script.fingerprint(v)::text
        WHEN k = 'properties' AND v <> '' THEN script.header(v)::text
        WHEN v ~ '^-?\d+[mhd]$' THEN (now() + v::interval)::text
        ELSE v END) END;
  END LOOP;
  RETURN v_all;
END $$;

-- Each EXECUTE of the scripts begins with a literal word.  Otherwise workers would take their careful way: see may_prepare.
CREATE FUNCTION script.update_without_triggers(p_rest text, p_columns jsonb) RETURNS void
LANGUAGE plpgsql SET session_replication_role = replica AS $$ BEGIN EXECUTE 'UPDATE ' || p_rest USING p_columns; END $$;

-- Inserts a row, or changes the one that has this id.
CREATE FUNCTION script.put_row(p_table text, p_id text, p_words text) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
  u        script.usual := (SELECT x FROM script.usual x WHERE x.name = p_table);
  c_id     CONSTANT bigint := CASE u.id WHEN 'id' THEN p_id END;
  v_row    jsonb := script.columns_of(p_words, c_id);
  v_exists boolean := false;
  v_names  text;
BEGIN
  IF p_table IN ('parked', 'consumer', 'rules') THEN
    EXECUTE format('SELECT EXISTS (SELECT FROM %I WHERE id = %s)', p_table, c_id) INTO v_exists;
  END IF;
  IF v_row ->> 'state' <> 'waiting' OR v_row ? 'replaced_by' THEN
    v_row := v_row || '{"next_at": null}';
  END IF;
  IF NOT v_exists THEN
    v_row := script.columns_of(format('%s=%s %s', u.id, p_id, u.words)) || CASE p_table WHEN 'parked' THEN
      jsonb_build_object('key', key_of(chr(96 + c_id::integer)), 'token', 10 * c_id, 'place', c_id,
        'next_at', now() - interval '10 min' + c_id * interval '1 ms') ELSE '{}' END || v_row;
  END IF;
  SELECT string_agg(quote_ident(k), ', ') INTO v_names FROM jsonb_object_keys(v_row) k;
  IF v_exists THEN
    PERFORM script.update_without_triggers(format(
      '%1$I SET (%2$s) = (SELECT %2$s FROM jsonb_populate_record(NULL::%1$I, $1)) WHERE id = %3$s',
      p_table, v_names, c_id), v_row);
  ELSE
    EXECUTE format('INSERT INTO %1$I (%2$s) OVERRIDING SYSTEM VALUE SELECT %2$s FROM jsonb_populate_record(NULL::%1$I, $1)',
      p_table, v_names) USING v_row;
  END IF;
END $$;

CREATE FUNCTION script.put_rows(p_rows text) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
  PERFORM script.put_row(coalesce(m[1], 'parked'), m[2], m[3])
  FROM string_to_table(p_rows, ';') r, regexp_match(r, '^\s*(?:([a-z_]+) )?(\S+)(.*)') m;
  PERFORM script.changes(p_is_quiet => true);
END $$;

CREATE FUNCTION script.restart_sequences() RETURNS void LANGUAGE sql AS $$
  SELECT setval('parked_id_seq', 49), setval('outbox_id_seq', 49), setval('consumer_id_seq', 49), setval('parked_token', 499)
$$;

CREATE OR REPLACE FUNCTION script.before_each() RETURNS void LANGUAGE sql AS $$
  DELETE FROM lineage;
  INSERT INTO consumer (id, name, vhost, queue, key_rule, fingerprint_rule, keep_s) OVERRIDING SYSTEM VALUE
  VALUES (1, 'c', '/', 'q', 'message_id', 'body', 3600), (2, 'another', '/', 'q2', 'message_id', 'body', 3600);
  INSERT INTO rules (consumer, entry, since, definition) VALUES
    (1, 'c', now() - interval '1 h', '{"by_inbox": true, "entity": "type"}'),
    (1, 'c', now() - interval '2 h', '{"by_inbox": false, "entity": "type"}'),
    (1, 'c', now() - interval '3 h', '{"by_inbox": true}');
  SELECT script.restart_sequences();
$$;

UPDATE script.watched SET usual = usual || '{"fingerprint": "r1AAAAAAAAAAAAAAA", "body": "text", "body_size": "4"}';

-- ---- arguments and locks

-- Returns a parked row as it would be with these words.
CREATE FUNCTION script.changed(p_id bigint, p_words text) RETURNS parked LANGUAGE sql STABLE AS $$
  SELECT jsonb_populate_record(p, script.columns_of(p_words, p_id)) FROM parked p WHERE p.id = p_id
$$;

-- Returns a message that is not stored.
CREATE FUNCTION script.message(p_words text) RETURNS parked LANGUAGE sql STABLE AS $$
  SELECT jsonb_populate_record(NULL::parked,
    script.columns_of(u.words || ' key=a parked_at=null attempts=0 crashes=0 detail= sqlstate= ' || p_words))
  FROM script.usual u WHERE u.name = 'parked'
$$;

CREATE FUNCTION script.tids(VARIADIC p_ids bigint[]) RETURNS tid[] LANGUAGE sql STABLE
RETURN ARRAY(SELECT p.ctid FROM parked p WHERE p.id = ANY (p_ids) ORDER BY array_position(p_ids, p.id));

CREATE FUNCTION script.lock_row(p_id bigint) RETURNS void
LANGUAGE plpgsql AS $$ BEGIN PERFORM FROM parked WHERE id = p_id FOR UPDATE; END $$;

CREATE FUNCTION script.lock_key(p_key text) RETURNS void LANGUAGE sql
RETURN pg_advisory_xact_lock(key_lock(1, key_of(p_key)));

-- Returns the first value of a query after some statements, and undoes them.
CREATE FUNCTION script.after(p_statements text, p_query text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
  v text;
BEGIN
  EXECUTE p_statements;
  EXECUTE p_query INTO v;
  RAISE SQLSTATE 'UNDO0';
EXCEPTION WHEN SQLSTATE 'UNDO0' THEN
  RETURN v;
END $$;

-- Returns the sorted names of the objects in a catalog, or "none".  Of another OID it returns "?", and of 0 "0".
CREATE FUNCTION script.names(p_catalog regclass, p_objects oid[]) RETURNS text LANGUAGE sql AS $$
  SELECT coalesce(string_agg(n, ' ' ORDER BY n COLLATE "C"), 'none') FROM unnest(p_objects) o, coalesce(
    regexp_replace((pg_identify_object(p_catalog, o, 0)).identity, '^scratch\.|\(.*|_\d+$', '', 'g'),
    CASE o WHEN 0 THEN '0' ELSE '?' END) n
$$;

-- Records a dependency.  An OID is unique only in its catalog, so this can imitate another object with the same OID.
CREATE FUNCTION script.depend(p_catalog regclass, p_object oid, p_on_catalog regclass, p_on oid, p_type "char") RETURNS void
LANGUAGE sql AS $$ INSERT INTO pg_depend VALUES (p_catalog, p_object, 0, p_on_catalog, p_on, 0, p_type) $$;
