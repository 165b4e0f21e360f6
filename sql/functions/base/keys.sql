-- SPDX-License-Identifier: MIT
-- Only these functions and the claim of a worker (src/inbox/dedup.c) write the table inbox.  Others decide, and call them.
--
-- A row says that the work of its key is done, or must never be done.  So it is committed with that work or that decision.  It is
-- never changed, and once it is deleted, a copy of its message runs again.

-- Inserts the row of a key unless it exists, and waits for a transaction that is inserting it.  `command` is its cmin.
CREATE OR REPLACE FUNCTION @schema@.insert_key(
  p_consumer integer, p_key bytea, p_fingerprint bytea, p_labels bytea DEFAULT NULL, OUT is_new boolean, OUT command cid)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  INSERT INTO @schema@.inbox (consumer, key, fingerprint, labels) VALUES (p_consumer, p_key, p_fingerprint, p_labels)
  ON CONFLICT (consumer, key) DO NOTHING RETURNING cmin INTO command;
  is_new := FOUND;
END $$;

-- Deletes the row of a key with its result.  Returns its fingerprint, or NULL if there was none.
CREATE OR REPLACE FUNCTION @schema@.delete_key(p_consumer integer, p_key bytea) RETURNS bytea
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  v_fingerprint bytea;
BEGIN
  DELETE FROM @schema@.inbox x WHERE x.consumer = p_consumer AND x.key = p_key RETURNING x.fingerprint INTO v_fingerprint;
  RETURN v_fingerprint;
END $$;

-- Deletes rows by their places, and returns the consumer of each.  A vacuum may have given a place to a row of another consumer,
-- which stays.
CREATE OR REPLACE FUNCTION @schema@.delete_keys(p_consumers bigint[], p_rows tid[]) RETURNS SETOF integer
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
BEGIN
  RETURN QUERY DELETE FROM @schema@.inbox x WHERE x.ctid = ANY (p_rows) AND x.consumer @UNINDEXED_NUMBER@ = ANY (p_consumers)
  RETURNING x.consumer;
END $$;

-- Where the key ends with a count of retries, as in Celery, the first try is done although its retry has failed.  Whoever sends
-- the message again wants it to run.  So the first try gets a type that no message has, and that one is parked as a mismatch.
CREATE OR REPLACE FUNCTION @schema@.doubt_first_try(p_consumer integer, p_key bytea) RETURNS void
LANGUAGE plpgsql STRICT SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  c_first CONSTANT bytea := (
    SELECT @schema@.key_in_form(regexp_replace(@schema@.key_text(p_key), '[0-9]+$', '0'), c.key_form) FROM @schema@.consumer c
    WHERE c.id = p_consumer AND c.key_rule ~ ',header:retries($|[|])' AND get_byte(p_key, 0) = 4);
BEGIN
  IF c_first <> p_key THEN
    UPDATE @schema@.inbox i SET labels = '\x00000000' WHERE i.consumer = p_consumer AND i.key = c_first;
  END IF;
END $$;

-- Returns the key under which a replay runs a row of the history.
CREATE OR REPLACE FUNCTION @schema@.replay_key(p_replay integer, p_history bigint) RETURNS bytea
LANGUAGE sql STABLE
RETURN '\x01' || convert_to(format('(replay %s of history %s)', p_replay, p_history), 'UTF8');
