-- SPDX-License-Identifier: MIT
-- Before the first migration: the schema, and its table of migrations.
DO $$
BEGIN
  -- CREATE SCHEMA IF NOT EXISTS needs the right to create schemas even if the schema exists.
  IF to_regnamespace('@schema@') IS NULL THEN
    CREATE SCHEMA @schema@;
  ELSIF EXISTS (SELECT FROM pg_class WHERE relnamespace = to_regnamespace('@schema@'))
    AND NOT EXISTS (SELECT FROM pg_attribute
      WHERE attrelid = to_regclass('@schema@.migration') AND attname = 'sha256') THEN
    RAISE EXCEPTION 'it holds tables, and none of them are inboxd''s'
      USING ERRCODE = 'duplicate_schema',
            HINT = 'name a schema for inboxd alone: option "schema" of the database';
  END IF;
END $$;
CREATE TABLE IF NOT EXISTS @schema@.migration (
  version    integer PRIMARY KEY,
  name       text NOT NULL,
  sha256     bytea NOT NULL,
  program    text NOT NULL,
  applied_at timestamptz NOT NULL DEFAULT clock_timestamp(),
  applied_by text NOT NULL DEFAULT current_user
);
COMMENT ON TABLE @schema@.migration IS
  'versions of the schema that were applied, and by which program; 0: functions and views, as last created';
