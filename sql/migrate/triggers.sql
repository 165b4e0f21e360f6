-- SPDX-License-Identifier: MIT
-- Before a migration, this script names the event triggers that run for each of its commands.
DO $$
DECLARE
  v_names CONSTANT text := (
    SELECT string_agg(quote_ident(t.evtname), ', ' ORDER BY t.evtname) FROM pg_event_trigger t
    WHERE t.evtevent IN ('ddl_command_start', 'ddl_command_end') AND t.evtenabled IN ('O', 'A') AND
      (t.evttags IS NULL OR t.evttags && '{CREATE FUNCTION, COMMENT}'));
BEGIN
  IF v_names IS NOT NULL THEN
    RAISE INFO 'the event triggers % run for each of up to 1200 commands, which can take minutes', v_names;
  END IF;
END $$;
