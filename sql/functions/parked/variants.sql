-- SPDX-License-Identifier: MIT
-- These functions find the variants of a parked message: its differing copies and its corrections.
--
-- Key and fingerprint say which messages are the same once work is committed.  Until then, a copy may be a correction
-- of any other part.  So it gets a row of its own, and its digest stands behind the fingerprint of that row.  Where
-- the inbox decides, only one fingerprint of a key can be committed, so all rows of the key are one message.  The row
-- with the highest id is the newest content, and only that one runs.

-- The whole body of a parked message.  Volatile, because it must see rows that take_messages has just changed in the
-- same statement.
CREATE OR REPLACE FUNCTION @schema@.parked_body(p_parked bigint) RETURNS bytea
LANGUAGE sql VOLATILE SET search_path = pg_catalog, pg_temp AS $$
  SELECT coalesce(x.body,
    (SELECT string_agg(c.data, ''::bytea ORDER BY c.seq)
     FROM @schema@.parked_chunk c WHERE c.parked = x.id), ''::bytea)
  FROM @schema@.parked x WHERE x.id = p_parked
$$;

-- Returns the value that parked.fingerprint has, or would have, for this message.  The row p_except is ignored.  The
-- caller has locked the key.
CREATE OR REPLACE FUNCTION @schema@.stored_fingerprint(
  p_consumer integer, p_key bytea, p_fingerprint bytea, p_exchange bytea, p_routing_key bytea, p_properties bytea,
  p_body bytea, p_except bigint) RETURNS bytea
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @NO_BITMAP@ AS $$
DECLARE
  r        @schema@.parked;
  v_digest bytea;
BEGIN
  IF NOT EXISTS (SELECT FROM @schema@.parked x WHERE x.consumer = p_consumer AND x.key = p_key) THEN
    RETURN p_fingerprint;
  END IF;
  v_digest := @schema@.message_digest(p_exchange, p_routing_key, p_properties, p_body);
  SELECT * INTO r FROM @schema@.parked x
  WHERE x.consumer = p_consumer AND x.key = p_key AND x.fingerprint = p_fingerprint || v_digest;
  IF NOT FOUND THEN
    SELECT * INTO r FROM @schema@.parked x
    WHERE x.consumer = p_consumer AND x.key = p_key AND x.fingerprint = p_fingerprint;
  END IF;
  IF r.fingerprint = p_fingerprint AND r.id IS DISTINCT FROM p_except AND
    @schema@.message_digest(r.exchange, r.routing_key, r.properties, @schema@.parked_body(r.id)) <> v_digest THEN
    RETURN p_fingerprint || v_digest;
  END IF;
  RETURN coalesce(r.fingerprint, p_fingerprint);
END $$;

-- Returns whether the inbox decides about duplicates under these rules, as with `dedup: inbox`.
CREATE OR REPLACE FUNCTION @schema@.is_by_inbox(p_rules integer) RETURNS boolean
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  RETURN EXISTS (SELECT FROM @schema@.rules r WHERE r.id = p_rules AND r.definition -> 'by_inbox' = 'true');
END $$;

-- Returns the row p_id and all rows with the same key, fingerprint and labels.
CREATE OR REPLACE FUNCTION @schema@.copies_of(p_id bigint) RETURNS TABLE (id bigint, state text, changed_at timestamptz)
LANGUAGE plpgsql ROWS 2 SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
DECLARE
  r record;
BEGIN
  SELECT x.consumer, x.key, @schema@.plain_fingerprint(x.fingerprint) AS fingerprint, x.labels, x.state, x.changed_at,
    x.stands_alone
  INTO r FROM @schema@.parked x WHERE x.id = p_id;
  RETURN QUERY VALUES (p_id, r.state, r.changed_at) UNION ALL
  SELECT x.id, x.state, x.changed_at FROM @schema@.parked x
  WHERE x.consumer = r.consumer AND x.key = r.key AND x.id <> p_id AND NOT (r.stands_alone OR x.stands_alone) AND
    x.fingerprint BETWEEN r.fingerprint AND r.fingerprint || decode(repeat('ff', 32), 'hex') AND
    @schema@.plain_fingerprint(x.fingerprint) = r.fingerprint AND NOT @schema@.labels_differ(x.labels, r.labels);
END $$;

-- Returns the copies of a row, and the older contents that would run if these copies were gone.
CREATE OR REPLACE FUNCTION @schema@.contents_up_to(p_id bigint) RETURNS TABLE (id bigint)
LANGUAGE plpgsql ROWS 2 SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
DECLARE
  r        record;
  v_copies CONSTANT bigint[] :=
    ARRAY(SELECT c.id FROM @schema@.copies_of(p_id) c WHERE c.state <> 'discarded' ORDER BY 1 DESC);
BEGIN
  SELECT x.consumer, x.key, x.state <> 'mismatch' AND @schema@.is_by_inbox(x.rules) AS has_older INTO r
  FROM @schema@.parked x WHERE x.id = p_id;
  RETURN QUERY SELECT unnest(v_copies) UNION
  SELECT x.id FROM @schema@.parked x
  WHERE r.has_older AND x.consumer = r.consumer AND x.key = r.key AND x.id @UNINDEXED_NUMBER@ < v_copies[1] AND
    x.state @UNINDEXED@ = 'waiting';
END $$;

-- Returns the last row of a key that may still run.  BETWEEN keeps the planner from reading the primary key backwards.
CREATE OR REPLACE FUNCTION @schema@.newest_of_key(p_consumer integer, p_key bytea) RETURNS bigint
LANGUAGE plpgsql STRICT SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ @PLAN_ONCE@ AS $$
BEGIN
  RETURN (
    SELECT x.id FROM @schema@.parked x
    WHERE x.consumer = p_consumer AND x.key BETWEEN p_key AND p_key AND x.state NOT IN ('mismatch', 'discarded')
    ORDER BY x.key DESC, x.id DESC LIMIT 1);
END $$;

-- Returns the row with the newest content of a message, or NULL if that is p_id.  If the outside call of p_id may have
-- had an effect, only a copy with the same fingerprint can replace it.  If the effect is done, no row can.
CREATE OR REPLACE FUNCTION @schema@.newer_content(p_id bigint) RETURNS bigint
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ AS $$
DECLARE
  r        record;
  v_id     bigint;
  v_effect text;
BEGIN
  SELECT x.consumer, x.key, x.fingerprint, x.labels, x.rules INTO r FROM @schema@.parked x WHERE x.id = p_id;
  v_id := @schema@.newest_of_key(r.consumer, r.key);
  IF v_id IS NULL OR v_id <= p_id THEN
    RETURN NULL;
  END IF;
  SELECT CASE WHEN x.effect <> 'denied' OR x.was_unknown THEN x.effect END INTO v_effect FROM @schema@.in_progress x
  WHERE x.consumer = r.consumer AND x.key = r.key AND NOT @schema@.fingerprints_differ(x.fingerprint, r.fingerprint) AND
    NOT @schema@.labels_differ(x.labels, r.labels);
  IF v_effect = 'done' THEN
    RETURN NULL;
  ELSIF v_effect IS NULL AND @schema@.is_by_inbox(r.rules) THEN
    RETURN v_id;
  END IF;
  RETURN (SELECT max(c.id) FROM @schema@.copies_of(p_id) c WHERE c.id > p_id AND c.state NOT IN ('mismatch', 'discarded'));
END $$;

-- Returns whether a message was parked before an operator accepted other rules, so that its key may now belong to another
-- message.  A message whose outside effect may have happened keeps the key that the called service knows.
CREATE OR REPLACE FUNCTION @schema@.has_old_key(p_consumer integer, p_key bytea, p_parked_at timestamptz) RETURNS boolean
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
BEGIN
  RETURN EXISTS (SELECT FROM @schema@.consumer c WHERE c.id = p_consumer AND c.rekeyed_at > p_parked_at) AND
    NOT EXISTS (SELECT FROM @schema@.in_progress x WHERE x.consumer = p_consumer AND x.key = p_key);
END $$;

-- Returns the row that runs in place of p_id, as a newer variant or by debounce, or NULL.
CREATE OR REPLACE FUNCTION @schema@.winner_of(p_id bigint) RETURNS bigint
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
BEGIN
  RETURN nullif(@schema@.root_of(
    coalesce((SELECT x.replaced_by FROM @schema@.parked x WHERE x.id = p_id), @schema@.newer_content(p_id))), p_id);
END $$;

-- Returns the debounced messages of other keys that p_id or its variants have replaced directly.
CREATE OR REPLACE FUNCTION @schema@.folded_into(p_id bigint) RETURNS bigint[]
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
BEGIN
  RETURN ARRAY(
    SELECT x.id FROM @schema@.parked w, @schema@.contents_up_to(p_id) c, LATERAL (
      SELECT l.id, l.key FROM @schema@.parked l WHERE l.replaced_by = c.id @FENCE@) x
    WHERE w.id = p_id AND w.replaces > 0 AND (x.key = w.key) IS NOT TRUE);
END $$;

-- Undoes what debounce has decided about r, whose message gets another entity, route or version.  It decides again when the
-- rows are taken.  What r has replaced stays so if r may have had its effect.
CREATE OR REPLACE FUNCTION @schema@.unfold(r @schema@.parked) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
BEGIN
  PERFORM @schema@.separate_parked(ARRAY[r.id]) WHERE r.debounce_until IS NOT NULL;
  PERFORM @schema@.separate_parked(@schema@.folded_into(r.id))
  WHERE NOT EXISTS (SELECT FROM @schema@.in_progress i WHERE i.consumer = r.consumer AND i.key = r.key);
END $$;
