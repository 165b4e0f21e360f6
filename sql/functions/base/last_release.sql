-- SPDX-License-Identifier: MIT
-- These functions do nothing.  They exist for programs of the last release, and the release after this one drops them.

-- Its daemons call this while the schema is upgraded under them.
CREATE OR REPLACE FUNCTION @schema@.note_standby(p_daemon bigint, p_synchronous_commit text) RETURNS void
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS '';

-- After a rollback, its `inboxctl migrate` with a --grant option recognizes a role by the right to call these names.
CREATE OR REPLACE FUNCTION @schema@.register(p_unused integer) RETURNS void
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS '';
CREATE OR REPLACE FUNCTION @schema@.park(p_unused integer) RETURNS void
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS '';
CREATE OR REPLACE FUNCTION @schema@.accept_consumer(p_unused integer) RETURNS void
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS '';
