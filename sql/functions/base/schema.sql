-- SPDX-License-Identifier: MIT
-- Functions: whether programs fit this schema, who calls, and the guard of transactions.

-- Whether a daemon that knows schema version p_version may use this schema.  Any other one pauses, and says which release it
-- needs.  Raise the number when a migration drops what such daemons call.
CREATE OR REPLACE FUNCTION @schema@.schema_serves(p_version integer) RETURNS boolean
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$ SELECT p_version >= 20 $$;

-- Called by the guard of a transaction (SQL_GUARD) when anybody but the daemon commits it.
CREATE OR REPLACE FUNCTION @schema@.refuse_commit() RETURNS void LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  RAISE EXCEPTION 'only inboxd ends this transaction'
    USING ERRCODE = 'invalid_transaction_termination',
          HINT = 'return from the handler instead of calling COMMIT';
END $$;

-- A consumer with the option identity has two settings in its own transactions.  This one has its name.
CREATE OR REPLACE FUNCTION @schema@.own_entry() RETURNS text
LANGUAGE sql STABLE RETURN nullif(current_setting('inboxd.entry', true), '');

-- Returns the other entries of the caller's identity, whose messages the caller skips.
CREATE OR REPLACE FUNCTION @schema@.other_entries() RETURNS text[]
LANGUAGE sql STABLE
RETURN string_to_array(coalesce(current_setting('inboxd.other_entries', true), ''), ' ');

-- Returns the time at which scans for waiting messages begin.  src/inbox/floor.h explains it.
CREATE OR REPLACE FUNCTION @schema@.scan_floor() RETURNS timestamptz
LANGUAGE sql STABLE RETURN to_timestamp(
  coalesce(nullif(nullif(current_setting('inboxd.floor', true), ''), '0'), '-infinity')::float8 / 1000);

-- Returns the value of the setting inboxd.floor for a time.  An operator may have stored any time, also -infinity.
CREATE OR REPLACE FUNCTION @schema@.floor_at(p_at timestamptz) RETURNS bigint
LANGUAGE sql STABLE RETURN CASE WHEN p_at > '2000-01-01Z' THEN floor(extract(epoch FROM p_at) * 1000) - 1 ELSE 1 END;

-- Counts the entries of an index that this session has visited.  Only a difference within one transaction has a meaning.
CREATE OR REPLACE FUNCTION @schema@.visited(p_index text) RETURNS bigint
LANGUAGE sql STABLE RETURN coalesce(pg_stat_get_xact_tuples_returned(to_regclass('@schema@.' || p_index)), 0);
