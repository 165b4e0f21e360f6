-- SPDX-License-Identifier: MIT
-- These functions do nothing.  They exist for programs of the last release, and the release after this one drops them.

-- Its daemons call this while the schema is upgraded under them.
CREATE OR REPLACE FUNCTION @schema@.note_standby(p_daemon bigint, p_synchronous_commit text) RETURNS void
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS '';

-- They call this, too.  The answer keeps the order between the rows of any two tables.
CREATE OR REPLACE FUNCTION @schema@.join_footprint(p_table oid, OUT changes oid[], OUT reads oid[])
LANGUAGE sql IMMUTABLE SET search_path = pg_catalog, pg_temp AS $$ SELECT '{0}'::oid[], '{}'::oid[] $$;

-- After a rollback, its `inboxctl migrate` with a --grant option recognizes a role by the right to call these names.
CREATE OR REPLACE FUNCTION @schema@.register(p_unused integer) RETURNS void
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS '';
CREATE OR REPLACE FUNCTION @schema@.park(p_unused integer) RETURNS void
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS '';
CREATE OR REPLACE FUNCTION @schema@.accept_consumer(p_unused integer) RETURNS void
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS '';
