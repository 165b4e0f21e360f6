-- SPDX-License-Identifier: MIT
-- These functions count the history for the charts of the web UI.
--
-- A cursor follows the ids.  Transactions do not commit in the order of their ids, so the ids that the cursor has missed
-- are stored as a gap.  A gap is counted when all transactions that could fill it have ended.  So each row is counted
-- once, and a long transaction does not stop the cursor.

-- Returns the open transactions that have taken an id.  nextval keeps its lock until the end of the transaction.
CREATE OR REPLACE FUNCTION @schema@.history_writers() RETURNS text[]
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  RETURN ARRAY(
    SELECT l.virtualtransaction FROM pg_locks l
    WHERE l.relation = '@schema@.history_id'::regclass AND l.mode = 'RowExclusiveLock' AND
      l.database = (SELECT d.oid FROM pg_database d WHERE d.datname = current_database()));
END $$;

-- Adds the committed rows among p_ids to the counts, and returns their ids.  Minutes and hours are kept only for as long
-- as history_chart reads them.
CREATE OR REPLACE FUNCTION @schema@.add_history_counts(p_ids int8multirange) RETURNS int8multirange
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  v_counted int8multirange;
BEGIN
  WITH minutes AS (
    SELECT h.consumer, date_bin('1 min', h.at, 'epoch') AS at, max(h.expires_at) AS expires_at,
      count(*) FILTER (WHERE h.outcome = 'done') AS done,
      count(*) FILTER (WHERE h.outcome IN ('stale', 'superseded', 'expired')) AS skipped,
      count(*) FILTER (WHERE h.outcome = 'done' AND h.attempts > 1) AS retried,
      count(*) FILTER (WHERE h.outcome IN ('outbox', 'sent', 'unconfirmed', 'cancelled')) AS sent,
      coalesce(sum(h.finished_at - h.at) FILTER (WHERE h.outcome = 'done'), '0') AS took,
      range_agg(int8range(h.id, h.id + 1)) AS ids
    FROM unnest(p_ids) r, LATERAL (
      SELECT x.id, x.consumer, x.at, x.finished_at, x.expires_at, x.outcome, x.attempts FROM @schema@.history x
      WHERE x.id >= lower(r) AND x.id < upper(r) @FENCE@) h
    GROUP BY 1, 2),
  added AS (
    INSERT INTO @schema@.history_count AS c (step_s, consumer, at, expires_at, done, skipped, retried, sent, took)
    SELECT l.step_s, m.consumer, b.at, max(least(m.expires_at, b.at + l.keep)), sum(m.done), sum(m.skipped), sum(m.retried),
      sum(m.sent), sum(m.took)
    FROM minutes m, (VALUES (60, interval '2 days'), (3600, '46 days'), (86400, NULL)) l (step_s, keep),
      date_bin(l.step_s * interval '1 s', m.at, 'epoch') b (at)
    GROUP BY 1, 2, 3
    ON CONFLICT (step_s, at, consumer) DO UPDATE SET expires_at = greatest(c.expires_at, excluded.expires_at),
      done = c.done + excluded.done, skipped = c.skipped + excluded.skipped, retried = c.retried + excluded.retried,
      sent = c.sent + excluded.sent, took = c.took + excluded.took)
  SELECT range_agg(r) INTO v_counted FROM minutes m, unnest(m.ids) r;
  RETURN coalesce(v_counted, '{}');
END $$;

-- Counts up to p_most new rows and one gap, and deletes up to p_most expired counts.  Returns whether to call it again.
-- It does nothing while another janitor counts.  It needs READ COMMITTED, to see the rows of writers that have just ended.
CREATE OR REPLACE FUNCTION @schema@.count_history(p_most bigint) RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp @IN_INDEX_ORDER@ AS $$
DECLARE
  v_after bigint;
  v_first bigint;
  v_last  bigint;
  v_ids   int8multirange;
  v_more  boolean := false;
BEGIN
  IF NOT pg_try_advisory_xact_lock('@schema@.history_cursor'::regclass::integer, 0) THEN
    RETURN false;
  END IF;
  v_after := coalesce((SELECT c.id FROM @schema@.history_cursor c), 0);
  v_first := (SELECT h.id FROM @schema@.history h WHERE h.id > v_after ORDER BY h.id LIMIT 1);
  IF v_first IS NOT NULL THEN
    v_ids := @schema@.add_history_counts(int8multirange(int8range(v_first, v_first + p_most)));
    v_last := coalesce(upper(v_ids) - 1, v_first);
    v_ids := int8multirange(int8range(v_after, v_last, '(]')) - v_ids;
    INSERT INTO @schema@.history_gap SELECT v_after, v_ids, @schema@.history_writers() WHERE NOT isempty(v_ids);
    INSERT INTO @schema@.history_cursor (id) VALUES (v_last) ON CONFLICT (is_only) DO UPDATE SET id = excluded.id;
    v_more := (SELECT h.id FROM @schema@.history h ORDER BY h.id DESC LIMIT 1) >= v_first + p_most;
  END IF;

  DELETE FROM @schema@.history_gap g WHERE g.after = (
    SELECT x.after FROM @schema@.history_gap x WHERE NOT x.writers && (SELECT @schema@.history_writers())
    ORDER BY x.after LIMIT 1)
  RETURNING g.ids INTO v_ids;
  IF FOUND THEN
    PERFORM @schema@.add_history_counts(v_ids);
    -- Under load each step leaves a gap, so only older gaps are a reason for another step.
    v_more := v_more OR EXISTS (SELECT FROM @schema@.history_gap g WHERE g.after < v_after);
  END IF;

  DELETE FROM @schema@.history_count c WHERE c.ctid = ANY (ARRAY(
    SELECT x.ctid FROM @schema@.history_count x WHERE x.expires_at < now() ORDER BY x.expires_at LIMIT p_most));
  RETURN v_more IS TRUE OR FOUND;
END $$;

-- Returns the counts of the last p_range_s seconds, or with NULL of the whole history, in about 60 to 180 steps.  A point
-- is [step, done, skipped, retried, sent, mean duration in ms], and steps without messages have no point.
-- uncounted_since is set if the janitor is more than a minute behind.
CREATE OR REPLACE FUNCTION @schema@.history_chart(p_range_s integer) RETURNS json
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
DECLARE
  c_steps   CONSTANT integer := 180;
  c_range_s CONSTANT bigint := greatest(3600, coalesce(p_range_s,
    ceil(extract(epoch FROM now() - (SELECT h.at FROM @schema@.history h ORDER BY h.at LIMIT 1)))));
  c_step_s  CONSTANT integer := coalesce(
    (SELECT min(s) FROM unnest('{60, 300, 900, 3600, 21600}'::integer[]) s WHERE s * c_steps >= c_range_s),
    86400 * ceil(c_range_s / 86400.0 / c_steps));
  c_read_s  CONSTANT integer := CASE WHEN c_step_s < 3600 THEN 60 WHEN c_step_s < 86400 THEN 3600 ELSE 86400 END;
  c_since   CONSTANT timestamptz := date_bin(c_step_s * interval '1 s', now() - c_range_s * interval '1 s', 'epoch');
  c_after   CONSTANT bigint := coalesce((SELECT c.id FROM @schema@.history_cursor c), 0);
BEGIN
  RETURN json_build_object('since', c_since, 'step_s', c_step_s,
    'steps', floor(extract(epoch FROM now() - c_since) / c_step_s) + 1,
    'uncounted_since', (
      SELECT CASE WHEN h.finished_at < now() - interval '1 min' THEN h.finished_at END FROM @schema@.history h
      WHERE h.id > c_after ORDER BY h.id LIMIT 1),
    'consumers', ARRAY(
      WITH point AS (
        SELECT n.consumer, floor(date_part('epoch', n.at - c_since) / c_step_s) AS step, sum(n.done) AS done,
          sum(n.skipped) AS skipped, sum(n.retried) AS retried, sum(n.sent) AS sent, extract(epoch FROM sum(n.took)) AS took_s
        FROM @schema@.history_count n WHERE n.step_s = c_read_s AND n.at BETWEEN c_since AND now() GROUP BY 1, 2),
      line AS (
        SELECT p.consumer, json_agg(json_build_array(p.step, p.done, p.skipped, p.retried, p.sent,
          round(1000 * p.took_s / nullif(p.done, 0), 2)) ORDER BY p.step) AS points
        FROM point p GROUP BY 1)
      SELECT json_build_object('consumer', c.name, 'points', l.points)
      FROM line l JOIN @schema@.consumer c ON c.id = l.consumer ORDER BY c.name));
END $$;

REVOKE ALL ON FUNCTION @schema@.count_history FROM PUBLIC;
