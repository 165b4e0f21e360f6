-- SPDX-License-Identifier: MIT
-- These functions run due messages together, as a batch.
--
-- A batch leaves its rows unchanged, and has one row in due_batch.  If a batch fails or its worker is lost, its messages run
-- singly, as deliveries do.  A batch only keeps other workers from wasting their time: the claim decides by the key, and by
-- the token of the row.

-- Returns how many of the first locked rows can run together, because take_row would have nothing to decide about them.
-- With p_may_follow, a message may run behind the one before it of its entity.  Returns NULL if the first message follows
-- one of a batch that has just been taken: that batch ends sooner than the followers could be parked behind it.
CREATE OR REPLACE FUNCTION @schema@.count_together(
  p_rows tid[], p_attempts_max integer, p_body_max bigint, p_bytes bigint, p_may_follow boolean) RETURNS integer
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ @NO_BITMAP@ @PLAN_ONCE@ AS $$
DECLARE
  r       record;
  v_older record;
  v_count integer := 0;
BEGIN
  FOR r IN
    SELECT x.* FROM unnest(p_rows) t (at), LATERAL (
      SELECT p.id, p.consumer, p.entity, p.place, p.body_size, p.debounce_until,
        -- A daemon must read it first.  For a replay without a known entity, see feed_replay.
        p.key IS NULL OR p.is_unread OR p.replay IS NOT NULL AND p.entity = @schema@.replay_key(p.replay, 0) OR
        -- It may end its batch, its session or its worker.
        p.runs_alone OR p.token = p.run_token OR p.crashes + p.losses + p.unanswered > 0 OR p.last_outcome = 'harmful' OR
        -- take_row rouses or fails it.
        p.is_asleep OR p.attempts >= p_attempts_max OR p.body_size > p_body_max OR
        -- take_parked must change its row.
        p.not_before > clock_timestamp() AND NOT p.is_released OR
        -- It replaces variants, or a later message of its entity replaces others.
        p.replaces > 0 AND p.debounce_until IS NULL OR p.entity IS NOT NULL AND (
          @LOOKUP@ FROM @schema@.parked w
          WHERE w.consumer = p.consumer AND w.entity = p.entity AND w.place > p.place AND w.replaces > 0 AND
            (w.debounce_until IS NOT NULL OR w.original IS NOT NULL) ORDER BY w.place LIMIT 1) OR
        -- It has variants.
        (@LOOKUP@ FROM @schema@.parked o WHERE o.consumer = p.consumer AND o.key = p.key AND o.id <> p.id LIMIT 1)
          AS is_special
      FROM @schema@.parked p WHERE p.ctid = t.at @FENCE@) x
  LOOP
    p_bytes := p_bytes - r.body_size;
    EXIT WHEN r.is_special OR p_bytes < 0;
    IF r.entity IS NOT NULL THEN -- A debounced message may also be replaced by a later one.
      SELECT p.ctid AS at, p.token INTO v_older FROM @schema@.parked p
      WHERE p.consumer = r.consumer AND p.entity = r.entity AND @IS_IN_ORDER@ AND p.id <> r.id AND
        p.place <= CASE WHEN r.debounce_until IS NULL THEN r.place ELSE 9223372036854775807 END
      ORDER BY p.place DESC LIMIT 1;
      IF FOUND AND NOT (p_may_follow AND r.debounce_until IS NULL AND v_older.at = ANY (p_rows[:v_count])) THEN
        RETURN CASE WHEN v_count > 0 OR NOT EXISTS (
          SELECT FROM @schema@.batches_of(r.consumer) b
          WHERE v_older.token = ANY (b.tokens) AND b.taken_at > now() - interval '500 ms')
          THEN v_count END;
      END IF;
    END IF;
    v_count := v_count + 1;
  END LOOP;
  RETURN v_count;
END $$;

-- Folds the series of the locked due rows p_rows, as take_row would one by one.  Returns the rows that are due then, locked:
-- each winner stands once, in the place of the first row that it replaces.
CREATE OR REPLACE FUNCTION @schema@.fold_due(p_rows tid[]) RETURNS tid[]
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
DECLARE
  r          @schema@.parked;
  v_winner   bigint;
  v_entities bytea[] := '{}';
  v_rows     tid[] := '{}';
BEGIN
  FOR r IN SELECT x.* FROM unnest(p_rows) t (at), LATERAL (SELECT * FROM @schema@.parked p WHERE p.ctid = t.at @FENCE@) x LOOP
    CONTINUE WHEN r.entity = ANY (v_entities);
    v_winner := CASE WHEN r.debounce_until IS NOT NULL AND NOT r.is_asleep THEN @schema@.fold_entity(r) END;
    v_entities := v_entities || CASE WHEN v_winner IS NOT NULL THEN ARRAY[r.entity] END;
    v_rows := v_rows || CASE WHEN v_winner IS NOT NULL THEN @schema@.lock_winner(r, v_winner)
      ELSE (SELECT x.ctid FROM @schema@.parked x WHERE x.id = r.id) END;
  END LOOP;
  RETURN array_remove(v_rows, NULL);
END $$;

-- Locks and returns up to p_most rows that sleep behind each of the due rows p_rows.  They can join its batch without being
-- woken, and so stay as they are if it fails.  count_together sees whether one is missing in between.
CREATE OR REPLACE FUNCTION @schema@.lock_followers(p_rows tid[], p_most integer) RETURNS tid[]
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ @NO_BITMAP@ @PLAN_ONCE@ AS $$
BEGIN
  RETURN ARRAY(
    SELECT f.ctid FROM unnest(p_rows) t (at), LATERAL (
      SELECT x.consumer, x.entity, x.place, x.rules, x.lane FROM @schema@.parked x
      WHERE x.ctid = t.at AND x.entity IS NOT NULL AND x.debounce_until IS NULL AND x.last_outcome = 'none' @FENCE@) r, LATERAL (
      SELECT p.ctid, p.state, p.next_at, p.rules, p.lane FROM @schema@.parked p
      WHERE p.consumer = r.consumer AND p.entity = r.entity AND @IS_IN_ORDER@ AND p.place > r.place ORDER BY p.place LIMIT p_most) f
    WHERE CASE WHEN f.state = 'waiting' AND f.next_at IS NULL AND (f.rules, f.lane) = (r.rules, r.lane) THEN
      (@LOOKUP@ FROM @schema@.parked l WHERE l.ctid = f.ctid FOR UPDATE SKIP LOCKED) END);
END $$;

-- Returns count_together for the rows that take_messages has locked, or 0 where that cannot matter.  Only a batch under rules
-- with an order may have several messages of an entity.
CREATE OR REPLACE FUNCTION @schema@.batch_size(p_consumer integer, p_rules integer, p_rows tid[], p_most integer,
  p_attempts_max integer, p_body_max bigint, p_bytes bigint, p_batch bigint) RETURNS integer
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  IF p_rows <> '{}' AND (p_most > 1 OR @schema@.tokens_in_batches(p_consumer) <> '{}') THEN
    RETURN @schema@.count_together(p_rows, p_attempts_max, p_body_max, p_bytes,
      p_batch IS NOT NULL AND (SELECT u.definition ? 'entity' FROM @schema@.rules u WHERE u.id = p_rules));
  END IF;
  RETURN 0;
END $$;

-- Takes locked rows as the batch p_batch, and returns them in their order.
CREATE OR REPLACE FUNCTION @schema@.take_batch(p_rows tid[], p_batch bigint, p_lease_ms bigint) RETURNS SETOF @schema@.parked
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
BEGIN
  INSERT INTO @schema@.due_batch (consumer, id, rules, taken_at, until, parked, tokens, groups)
  SELECT min(x.consumer), p_batch, min(x.rules), clock_timestamp(), clock_timestamp() + p_lease_ms * interval '1 ms',
    array_agg(x.id), array_agg(x.token), array_agg(DISTINCT x.group_name) FILTER (WHERE x.group_name IS NOT NULL)
  FROM @schema@.parked x WHERE x.ctid = ANY (p_rows);
  RETURN QUERY SELECT x.* FROM unnest(p_rows) t (at), LATERAL (SELECT * FROM @schema@.parked p WHERE p.ctid = t.at @FENCE@) x;
END $$;

-- Ends a batch.  The messages that it has left unchanged are due again, in their old places.  Those of p_alone, or all if
-- that is NULL, run singly from now on.  While a lost session still locks a row, the batch stays, for take_messages to end.
CREATE OR REPLACE FUNCTION @schema@.end_batch(p_consumer integer, p_batch bigint, p_alone bigint[]) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @NO_BITMAP@ @PLAN_ONCE@ AS $$
DECLARE
  b @schema@.due_batch;
  r @schema@.parked;
BEGIN
  SELECT * INTO b FROM @schema@.due_batch x WHERE x.consumer = p_consumer AND x.id = p_batch FOR UPDATE SKIP LOCKED;
  IF NOT FOUND THEN
    RETURN;
  ELSIF b.spacing IS NOT NULL AND p_alone IS NOT NULL THEN
    PERFORM @schema@.refund_rate(b);
  END IF;
  IF p_alone IS DISTINCT FROM '{}' THEN
    FOR r IN
      SELECT * FROM @schema@.parked p WHERE p.id = ANY (coalesce(p_alone, b.parked)) AND p.token = ANY (b.tokens)
      FOR UPDATE SKIP LOCKED
    LOOP
      PERFORM @schema@.isolate_parked(r);
    END LOOP;
    IF p_alone IS NULL AND EXISTS (SELECT FROM @schema@.parked p WHERE p.id = ANY (b.parked) AND p.token = ANY (b.tokens)) THEN
      UPDATE @schema@.due_batch x SET until = least(x.until, now()) WHERE x.consumer = p_consumer AND x.id = p_batch;
      RETURN;
    END IF;
  END IF;
  DELETE FROM @schema@.due_batch x WHERE x.consumer = b.consumer AND x.id = b.id;
  IF b.groups IS NOT NULL THEN
    PERFORM @schema@.wake_groups_of(b);
  END IF;
END $$;

-- Locks the rows of several messages in their claim, and those that they replace.  Returns the positions of those that cannot
-- run: a row is locked or changed, or another content of the key has been parked since it was taken.
CREATE OR REPLACE FUNCTION @schema@.claim_parked(p_ids bigint[], p_tokens bigint[]) RETURNS SETOF bigint
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @NO_BITMAP@ @PLAN_ONCE@ AS $$
BEGIN
  RETURN QUERY SELECT t.n FROM unnest(p_ids, p_tokens) WITH ORDINALITY t (id, token, n) WHERE (
    SELECT (@LOOKUP@ FROM @schema@.parked o WHERE o.consumer = p.consumer AND o.key = p.key AND o.id <> p.id LIMIT 1) IS NULL AND
      (p.replaces = 0 OR p.debounce_until IS NOT NULL AND (
        WITH RECURSIVE tree AS (
          SELECT p.id, p.replaces UNION ALL
          SELECT x.* FROM tree e, LATERAL (SELECT f.id, f.replaces FROM @schema@.parked f WHERE f.replaced_by = e.id @FENCE@) x
          WHERE e.replaces > 0)
        SELECT every((@LOOKUP@ FROM @schema@.parked l WHERE l.id = e.id FOR UPDATE SKIP LOCKED) IS TRUE) FROM tree e))
    FROM @schema@.parked p WHERE p.id = t.id AND p.token = t.token AND p.state @UNINDEXED@ = 'waiting'
    FOR UPDATE SKIP LOCKED) IS NOT TRUE;
END $$;

-- Deletes rows that claim_parked has locked, with the commit of their work.  Returns the keys that each has superseded.
-- p_traits is as for finish_row.
CREATE OR REPLACE FUNCTION @schema@.finish_batch(p_ids bigint[], p_traits jsonb)
RETURNS TABLE (id bigint, superseded bytea)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
DECLARE
  w record;
BEGIN
  SELECT array_agg(x.id) AS ids, min(x.rules) AS rules INTO w FROM @schema@.parked x WHERE x.id = ANY (p_ids) AND x.replaces > 0;
  IF w.ids IS NOT NULL THEN
    RETURN QUERY SELECT * FROM @schema@.finish_folded(w.ids, NULL, w.rules, p_traits);
  END IF;
  PERFORM @schema@.delete_parked(p_ids);
END $$;
