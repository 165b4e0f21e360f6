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

-- Undoes what a message has left in the session, before the next one of its batch.  It has no search_path, because
-- PostgreSQL would restore the message's own at the end.
CREATE OR REPLACE FUNCTION @schema@.reset_session(p_sequences boolean) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
  RESET SESSION AUTHORIZATION;
  RESET ALL;
  EXECUTE 'CLOSE ALL';
  DISCARD TEMP;
  IF p_sequences THEN
    DISCARD SEQUENCES;
  END IF;
END $$;
