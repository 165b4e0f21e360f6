-- SPDX-License-Identifier: MIT
-- No program after release 0.5.0 calls these functions.

-- Closes the guard, and no other cursor.  A program may have closed it already, by CLOSE ALL.
CREATE OR REPLACE FUNCTION @schema@.close_guard() RETURNS void LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  v_guard refcursor := 'inboxd_guard';
BEGIN
  CLOSE v_guard;
EXCEPTION WHEN invalid_cursor_name THEN
  RETURN;
END $$;
