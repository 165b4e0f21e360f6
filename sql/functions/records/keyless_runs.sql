-- SPDX-License-Identifier: MIT
-- Keeps a message without a key from running again after its program has acknowledged it: see
-- src/worker/features/keyless_runs.c.  Equal messages may be separate events, so each run bars one message.

CREATE OR REPLACE FUNCTION @schema@.begin_keyless_run(
  p_consumer integer, p_backend integer, p_lease_ms bigint, p_hash bytea, p_connection bigint, p_tag bigint, p_token bigint)
RETURNS void LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  INSERT INTO @schema@.keyless_run (token, consumer, backend, connection, tag, at, until, hash)
  VALUES (p_token, p_consumer, p_backend, p_connection, p_tag, clock_timestamp(),
    clock_timestamp() + p_lease_ms * interval '1 ms', p_hash);
END $$;

-- Returns whether no worker will end this run.  Only the login role sees when its sessions began.
CREATE OR REPLACE FUNCTION @schema@.is_abandoned_run(r @schema@.keyless_run) RETURNS boolean
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp SET role = 'none' AS $$
BEGIN
  RETURN r.backend IS NULL OR r.until <= clock_timestamp() OR r.backend <> 0 AND NOT EXISTS (
    SELECT FROM pg_stat_get_activity(r.backend) a WHERE @schema@.session_since(a.backend_start, a.query_start) <= r.at);
END $$;

-- Returns a row for each message that must not run now, with its position n.  With a token, it has run before, and the caller
-- has taken that run over.  Without one, an equal message of another connection is not settled yet, and may be this one.
--
-- p_are_back says which messages another connection may have had.  The caller's connections up to p_lost are lost.
CREATE OR REPLACE FUNCTION @schema@.review_keyless_runs(p_consumer integer, p_backend integer, p_lease_ms bigint,
  p_hashes bytea[], p_connections bigint[], p_tags bigint[], p_are_back bigint[], p_lost bigint)
RETURNS TABLE (n bigint, token bigint) LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
BEGIN
  FOR i IN 1 .. cardinality(p_hashes) LOOP
    n := i;
    UPDATE @schema@.keyless_run x
    SET backend = p_backend, connection = p_connections[i], tag = p_tags[i], at = clock_timestamp(),
        until = clock_timestamp() + p_lease_ms * interval '1 ms'
    WHERE x.token = (
      SELECT r.token FROM @schema@.keyless_run r
      WHERE r.consumer = p_consumer AND r.hash = p_hashes[i] AND CASE
        WHEN r.connection = p_connections[i] THEN r.tag = p_tags[i]
        WHEN p_are_back[i] = 1 THEN r.connection BETWEEN p_lost >> 32 << 32 | 1 AND p_lost OR @schema@.is_abandoned_run(r) END
      ORDER BY r.connection <> p_connections[i], r.at DESC LIMIT 1 FOR UPDATE SKIP LOCKED)
    RETURNING x.token INTO token;
    IF FOUND OR p_are_back[i] = 1 AND p_connections[i] <> 0 AND EXISTS (
      SELECT FROM @schema@.keyless_run r
      WHERE r.consumer = p_consumer AND r.hash = p_hashes[i] AND r.connection NOT IN (0, p_connections[i]))
    THEN
      RETURN NEXT;
    END IF;
  END LOOP;
END $$;

-- Deletes the settled runs of a worker, and abandons the lost ones, unless others have taken them over.  Each has its
-- connection in p_connections.  Where no message waits, abandoned runs have been acknowledged after all.
CREATE OR REPLACE FUNCTION @schema@.end_keyless_runs(
  p_consumer integer, p_tokens bigint[], p_connections bigint[], p_are_lost bigint[], p_is_idle boolean)
RETURNS void LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
BEGIN
  FOR i IN 1 .. cardinality(p_tokens) LOOP
    IF p_are_lost[i] = 1 THEN
      UPDATE @schema@.keyless_run x SET backend = NULL WHERE x.token = p_tokens[i] AND x.connection = p_connections[i];
    ELSE
      DELETE FROM @schema@.keyless_run x WHERE x.token = p_tokens[i] AND x.connection = p_connections[i];
    END IF;
  END LOOP;
  IF p_is_idle THEN
    DELETE FROM @schema@.keyless_run x WHERE x.consumer = p_consumer AND x.until < now();
  END IF;
END $$;
