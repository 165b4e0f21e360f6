-- SPDX-License-Identifier: MIT
-- These functions implement the option debounce.  Each message is parked, and supersedes the older ones of its entity and
-- route in the same commit.  So at any time the newest one is stored.

-- Commits the keys of all debounced messages of an entity and route but the newest, and deletes their rows.  Returns these
-- with the state "debounced".  A message stays if it is running or may have had an effect.  The newest message inherits the
-- earliest end of a wait.
CREATE OR REPLACE FUNCTION @schema@.supersede(p_rules integer, p_entity bytea, p_route text) RETURNS SETOF @schema@.parked
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @NO_BITMAP@ @PLAN_ONCE@ AS $$
DECLARE
  r        @schema@.parked;
  v_newest bigint;
  v_key    bytea;
  v_until  timestamptz;
BEGIN
  FOR r IN
    SELECT * FROM @schema@.parked x
    WHERE x.rules = p_rules AND x.entity = p_entity AND x.debounce_until IS NOT NULL AND x.state IN ('waiting', 'failed') AND
      x.route IS NOT DISTINCT FROM p_route
    ORDER BY x.version DESC, x.place DESC, x.id DESC LIMIT 200 FOR UPDATE SKIP LOCKED
  LOOP
    CONTINUE WHEN r.key = v_key OR @schema@.newer_content(r.id) IS NOT NULL OR
      EXISTS (SELECT FROM @schema@.inbox i WHERE i.consumer = r.consumer AND i.key = r.key);
    IF v_newest IS NULL THEN
      SELECT r.id, r.key INTO v_newest, v_key WHERE r.state = 'waiting';
      CONTINUE;
    END IF;
    CONTINUE WHEN r.token = r.run_token AND r.next_at > clock_timestamp() OR
      r.token = ANY (@schema@.tokens_in_batches(r.consumer)) OR
      NOT pg_try_advisory_xact_lock(@schema@.key_lock(r.consumer, r.key));
    CONTINUE WHEN EXISTS (SELECT FROM @schema@.in_progress i WHERE i.consumer = r.consumer AND i.key = r.key);
    INSERT INTO @schema@.inbox (consumer, key, fingerprint)
    SELECT r.consumer, r.key, @schema@.plain_fingerprint(r.fingerprint) WHERE r.key IS NOT NULL
    ON CONFLICT (consumer, key) DO NOTHING;
    IF r.state = 'failed' THEN -- finish_parked takes only waiting rows.
      UPDATE @schema@.parked x SET state = 'waiting', next_at = clock_timestamp() WHERE x.id = r.id;
    ELSIF r.last_outcome = 'none' THEN
      v_until := least(v_until, r.debounce_until);
    END IF;
    PERFORM @schema@.record_superseded(r) WHERE r.terms IS NOT NULL;
    r.state := 'debounced';
    r.body := NULL;
    FOR r.id IN SELECT @schema@.finish_parked(r.id, r.token) LOOP
      RETURN NEXT r;
    END LOOP;
  END LOOP;
  UPDATE @schema@.parked x SET debounce_until = v_until, next_at = least(x.next_at, greatest(v_until, x.not_before))
  WHERE x.id = v_newest AND x.debounce_until > v_until AND x.run_token IS NULL AND x.last_outcome = 'none';
END $$;

-- Debounces a delivery for which park_message has just answered p_outcome.  Returns the keys that are superseded, which may
-- include its own.
CREATE OR REPLACE FUNCTION @schema@.debounce(p_id bigint, p_outcome text, p_max_wait_ms bigint, p_version bigint)
RETURNS SETOF bytea LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  r record;
BEGIN
  UPDATE @schema@.parked x SET debounce_until = clock_timestamp() + p_max_wait_ms * interval '1 ms', version = p_version
  WHERE x.id = p_id AND p_outcome = 'parked' RETURNING x.rules, x.entity, x.route INTO r;
  IF FOUND THEN
    RETURN QUERY SELECT coalesce(s.key, '') FROM @schema@.supersede(r.rules, r.entity, r.route) s;
  END IF;
END $$;
