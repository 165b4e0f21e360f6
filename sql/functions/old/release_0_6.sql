-- SPDX-License-Identifier: MIT
-- Daemons of release 0.6.0 call this function while the schema is upgraded under them.

CREATE OR REPLACE FUNCTION @schema@.note_standby(p_daemon bigint, p_synchronous_commit text) RETURNS void
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS '';
