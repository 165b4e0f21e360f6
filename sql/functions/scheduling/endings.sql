-- SPDX-License-Identifier: MIT
-- These functions end a message without its work: by its deadline, or by a failure that on_failure or its caller hears of.

-- Returns the positions of the late messages that must run all the same, because they may have had an effect.  The caller has
-- locked their keys.
CREATE OR REPLACE FUNCTION @schema@.spared_by_deadline(
  p_consumer integer, p_keys bytea[], p_are_redelivered bigint[], p_by_inbox boolean) RETURNS SETOF bigint
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
DECLARE
  c_had_gap CONSTANT boolean := (SELECT min(g.id) FROM @schema@.gap g) IS NOT NULL;
BEGIN
  RETURN QUERY SELECT t.n FROM unnest(p_keys, p_are_redelivered) WITH ORDINALITY t (key, is_redelivered, n)
  WHERE (@LOOKUP@ FROM @schema@.in_progress i WHERE i.consumer = p_consumer AND i.key = t.key) OR
    CASE WHEN c_had_gap THEN @schema@.was_done_in_gap(p_consumer, t.key, p_by_inbox, t.is_redelivered = 1) END;
END $$;

-- Stores why keys that the caller has inserted stand for no work.
CREATE OR REPLACE FUNCTION @schema@.store_error(p_consumer integer, p_keys bytea[], p_error text) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  INSERT INTO @schema@.result (consumer, key, data, error) SELECT p_consumer, unnest(p_keys), '', p_error;
END $$;

-- Returns whether a row's failure is still the end of its message.  An operator may have retried it, or another content of its
-- key may be done or about to run.
CREATE OR REPLACE FUNCTION @schema@.stands_failed(r @schema@.parked) RETURNS boolean
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
BEGIN
  RETURN r.state IN ('failed', 'discarded') AND @schema@.newer_content(r.id) IS NULL AND NOT (@schema@.is_by_inbox(r.rules) AND
    EXISTS (SELECT FROM @schema@.inbox i WHERE i.consumer = r.consumer AND i.key = r.key) AND
    NOT EXISTS (SELECT FROM @schema@.result s WHERE s.consumer = r.consumer AND s.key = r.key AND s.error IS NOT NULL));
END $$;

-- Answers a request that has just failed or become a mismatch, and discards it.  Its key is committed, so that a duplicate gets
-- the same reply.  Returns false, and does nothing, if an operator must look at the message, or a newer content will answer.
-- The caller has locked the row and the key.
CREATE OR REPLACE FUNCTION @schema@.answer_failure(
  p_parked bigint, p_cause jsonb, p_reply_to bytea, p_correlation_id bytea) RETURNS boolean
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  r       @schema@.parked;
  v_error text;
BEGIN
  SELECT * INTO STRICT r FROM @schema@.parked x WHERE x.id = p_parked;
  IF r.state NOT IN ('failed', 'mismatch') OR r.state = 'failed' AND (r.last_outcome = 'harmful' OR r.was_unknown OR
    EXISTS (SELECT FROM @schema@.in_progress i WHERE i.consumer = r.consumer AND i.key = r.key) OR
    @schema@.newer_content(r.id) IS NOT NULL) THEN
    RETURN false;
  END IF;
  v_error := CASE WHEN r.state = 'mismatch' THEN 'mismatch'
    WHEN r.admission <> 'passed' OR r.last_outcome = 'refused' OR left(r.sqlstate, 2) IN ('22', '23') THEN 'rejected'
    ELSE 'failed' END;
  IF r.state = 'failed' AND r.key IS NOT NULL AND NOT r.is_unread THEN
    IF NOT (@schema@.insert_key(r.consumer, r.key, @schema@.plain_fingerprint(r.fingerprint), r.labels)).is_new THEN
      RETURN false;
    END IF;
    PERFORM @schema@.store_error(r.consumer, ARRAY[r.key], v_error);
  END IF;
  PERFORM @schema@.stop_parked(ARRAY[r.id], 'discarded');
  PERFORM @schema@.write_answer(r.consumer, r.key, r.fingerprint, p_cause, p_reply_to, p_correlation_id, '', NULL, v_error, true);
  RETURN true;
END $$;

-- Locks and returns a message whose on_failure is overdue: it has had an error, or its commit was lost.  It waits while an
-- operator has paused the consumer, and until a recovery has brought back the rows that it may need.
CREATE OR REPLACE FUNCTION @schema@.take_overdue_failure(p_consumer integer, p_rules integer) RETURNS bigint
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ @NO_BITMAP@ AS $$
DECLARE
  r record;
BEGIN
  SELECT x.id, x.key INTO r FROM @schema@.parked x
  WHERE x.consumer = p_consumer AND x.on_failure_at <= now() AND x.rules @UNINDEXED_NUMBER@ = p_rules
  ORDER BY x.on_failure_at LIMIT 1 FOR UPDATE SKIP LOCKED;
  RETURN CASE WHEN FOUND AND
    NOT EXISTS (SELECT FROM @schema@.consumer c WHERE c.id = p_consumer AND c.paused_at IS NOT NULL) AND
    NOT EXISTS (SELECT FROM @schema@.gap g WHERE g.resolved_at IS NULL AND NOT g.is_recovered) AND
    pg_try_advisory_xact_lock(@schema@.key_lock(p_consumer, r.key)) IS NOT FALSE THEN r.id END;
END $$;
