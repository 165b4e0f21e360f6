-- SPDX-License-Identifier: MIT
-- This function keeps the record of what operators do.

-- Records an action in the transaction that does it.  The setting inboxd.user names the person.
CREATE OR REPLACE FUNCTION @schema@.record_action(
  p_action text, p_consumer integer, p_key bytea DEFAULT NULL, p_parked bigint DEFAULT NULL, p_detail text DEFAULT NULL)
RETURNS void LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  INSERT INTO @schema@.action (person, action, consumer, key, parked, detail)
  VALUES (nullif(current_setting('inboxd.user', true), ''), p_action, p_consumer, p_key, p_parked, p_detail);
  PERFORM @schema@.leave_trace();
END $$;
