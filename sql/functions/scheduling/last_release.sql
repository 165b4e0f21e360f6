-- SPDX-License-Identifier: MIT
-- This function exists for daemons of the last release, and the release after this one drops it.

-- They call this in place of finish_batch.
CREATE OR REPLACE FUNCTION @schema@.finish_claimed(p_ids bigint[]) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  PERFORM @schema@.finish_batch(p_ids, NULL);
END $$;
