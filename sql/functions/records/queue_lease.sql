-- SPDX-License-Identifier: MIT
-- Lets one daemon at a time subscribe to a queue; see src/consumer/broker/standby.h.

-- Returns whether the caller, identified by p_token, has the lease for p_lease_ms.  0 ends its lease.
CREATE OR REPLACE FUNCTION @schema@.lease_queue(p_queue text, p_token bigint, p_lease_ms bigint) RETURNS boolean
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp @BY_INDEX@ AS $$
BEGIN
  IF p_lease_ms = 0 THEN
    DELETE FROM @schema@.queue_lease l WHERE l.queue = p_queue AND l.token = p_token;
    RETURN false;
  END IF;
  -- A lease that ends much later than a new one was given before the clock was set back.
  INSERT INTO @schema@.queue_lease AS l (queue, token, until)
  VALUES (p_queue, p_token, clock_timestamp() + p_lease_ms * interval '1 ms')
  ON CONFLICT (queue) DO UPDATE SET token = excluded.token, until = clock_timestamp() + p_lease_ms * interval '1 ms'
    WHERE l.token = excluded.token OR l.until NOT BETWEEN clock_timestamp() AND clock_timestamp() + 2 * p_lease_ms * interval '1 ms';
  RETURN FOUND;
END $$;
