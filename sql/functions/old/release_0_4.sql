-- SPDX-License-Identifier: MIT
-- No program after release 0.4.0 calls these functions.

-- Calls finish_job for a delivery whose program has ended well.  Returns false, and changes nothing, unless the attempt is open
-- and nothing else is known of the key.  p_lock is its key_lock.
CREATE OR REPLACE FUNCTION @schema@.finish_delivery(p_consumer integer, p_key bytea, p_token bigint, p_lock bigint)
RETURNS boolean LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ @PLAN_ONCE@ AS $$
BEGIN
  IF NOT pg_try_advisory_xact_lock(p_lock) THEN
    RETURN false;
  ELSIF EXISTS (SELECT FROM @schema@.inbox x WHERE x.consumer = p_consumer AND x.key = p_key) OR
    EXISTS (SELECT FROM @schema@.parked x WHERE x.consumer = p_consumer AND x.key = p_key) THEN
    RETURN false;
  END IF;
  RETURN @schema@.finish_job(p_consumer, p_key, p_token, true);
END $$;

-- Calls enter_database for a daemon that does not say its addresses.
CREATE OR REPLACE FUNCTION @schema@.enter_lineage(p_since timestamptz, p_contact timestamptz,
  OUT refused text, OUT kinship text, OUT must_be_whole boolean, OUT since timestamptz)
LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
  SELECT e.refused, e.kinship, e.must_be_whole, e.since FROM @schema@.enter_database(p_since, p_contact, NULL, '{}') e
$$;

REVOKE ALL ON FUNCTION @schema@.enter_lineage FROM PUBLIC;
