-- SPDX-License-Identifier: MIT
-- These functions lease a key for a job of `inboxctl once` with real commits.

CREATE OR REPLACE FUNCTION @schema@.find_job(p_name text, p_key text,
  OUT consumer integer, OUT key bytea, OUT is_outside_call boolean)
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
BEGIN
  SELECT c.id, @schema@.key_of(p_key) INTO consumer, key FROM @schema@.consumer c WHERE c.name = p_name;
  is_outside_call := EXISTS (
    SELECT FROM @schema@.in_progress x WHERE x.consumer = find_job.consumer AND x.key = find_job.key AND x.kind = 'call');
END $$;

-- Opens an attempt for a job, and returns its name, or NULL if the job is done.  It waits and fails like claim.  Behind a
-- pooler the lease lasts for p_lease_ms, and otherwise as long as the caller's session.
CREATE OR REPLACE FUNCTION @schema@.begin_job(
  p_name text, p_key text, p_fingerprint text, p_token bigint, p_lease_ms bigint, p_backend integer) RETURNS text
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  j    record := @schema@.find_job(p_name, p_key);
  v_at timestamptz := (SELECT x.committed_at FROM @schema@.in_progress x WHERE x.consumer = j.consumer AND x.key = j.key);
BEGIN
  IF NOT @schema@.claim(p_name, p_key, p_fingerprint) THEN
    RETURN NULL;
  END IF;
  PERFORM set_config('idle_session_timeout', '0', false) WHERE p_backend <> 0;
  j := @schema@.find_job(p_name, p_key);
  INSERT INTO @schema@.in_progress (consumer, key, fingerprint, token, effect, began_at, backend, committed_at, until)
  SELECT j.consumer, j.key, c.fingerprint, p_token, 'none', now(), p_backend, v_at,
    clock_timestamp() + CASE p_backend WHEN 0 THEN p_lease_ms * interval '1 ms' ELSE interval '1 year' END
  FROM @schema@.delete_key(j.consumer, j.key) c (fingerprint);
  RETURN concat_ws(':', j.consumer, p_token, encode(j.key, 'hex'));
END $$;

-- Extends a lease.  A change of in_progress itself would make marks fail above READ COMMITTED.
CREATE OR REPLACE FUNCTION @schema@.extend_job(p_token bigint, p_lease_ms bigint) RETURNS void
LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
  INSERT INTO @schema@.commit_mark (token, number, at) VALUES (p_token, 0, clock_timestamp() + p_lease_ms * interval '1 ms')
  ON CONFLICT (token, number) DO UPDATE SET at = excluded.at
$$;

-- Makes a job done, or lets it run again, and returns whether its attempt was found.  Without p_token, a person decides
-- about a closed attempt that has no parked message.
CREATE OR REPLACE FUNCTION @schema@.finish_job(p_consumer integer, p_key bytea, p_token bigint, p_is_done boolean)
RETURNS boolean LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp @BY_INDEX@
AS $$
DECLARE
  r @schema@.in_progress;
BEGIN
  SELECT * INTO r FROM @schema@.in_progress x
  WHERE x.consumer = p_consumer AND x.key = p_key AND x.kind <> 'call' AND CASE
    WHEN p_token IS NOT NULL THEN x.token = p_token AND x.effect = 'none'
    ELSE x.backend IS NULL AND NOT EXISTS (SELECT FROM @schema@.parked p WHERE p.consumer = p_consumer AND p.key = p_key) END
  FOR UPDATE;
  IF NOT FOUND THEN
    RETURN false;
  END IF;
  PERFORM @schema@.insert_key(p_consumer, p_key, r.fingerprint) WHERE p_is_done;
  PERFORM @schema@.complete_leases(p_consumer, ARRAY[p_key], '{}');
  PERFORM @schema@.record_action('resolve', p_consumer, p_key, NULL, CASE WHEN p_is_done THEN 'done' ELSE 'again' END)
  WHERE p_token IS NULL;
  RETURN true;
END $$;

REVOKE ALL ON FUNCTION @schema@.find_job, @schema@.begin_job, @schema@.extend_job, @schema@.finish_job FROM PUBLIC;
