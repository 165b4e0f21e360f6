-- SPDX-License-Identifier: MIT
-- These functions tell which parked messages a worker has taken in a batch: see scheduling/batches.sql.

-- Returns the batches of a consumer, by the index due_batch_taken.  No batch that still has a message was taken before
-- scan_floor, because that message was due then.  The planner inlines this function.
CREATE OR REPLACE FUNCTION @schema@.batches_of(p_consumer integer) RETURNS SETOF @schema@.due_batch
LANGUAGE sql STABLE BEGIN ATOMIC
  SELECT * FROM @schema@.due_batch b WHERE b.consumer @UNINDEXED_NUMBER@ = p_consumer AND b.taken_at >= @schema@.scan_floor();
END;

-- Returns the tokens of the messages that are in batches.
CREATE OR REPLACE FUNCTION @schema@.tokens_in_batches(p_consumer integer) RETURNS bigint[]
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp @BY_INDEX@ @NO_BITMAP@ AS $$
BEGIN
  RETURN ARRAY(SELECT unnest(b.tokens) FROM @schema@.batches_of(p_consumer) b WHERE b.until > now());
END $$;
