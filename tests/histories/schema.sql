-- SPDX-License-Identifier: MIT
-- The handler sql calls the function book, as the handler http calls the endpoint.

CREATE TABLE booking (content integer, kind text, at timestamptz DEFAULT clock_timestamp());
-- Each commit of program.py leaves a row with the number of its run.
CREATE TABLE work (run integer, at timestamptz DEFAULT clock_timestamp());
CREATE TABLE own (id text PRIMARY KEY, amount integer);
CREATE TABLE script (answers text[]);
-- No rollback undoes a step of a sequence, so failed attempts count, too.
CREATE SEQUENCE attempt;

CREATE FUNCTION book(content text, kind text, amount integer) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
  answer text := (SELECT answers[least(nextval('attempt'), cardinality(answers))] FROM script);
BEGIN
  IF answer = '402' THEN
    RAISE 'no funds' USING ERRCODE = 'check_violation';
  ELSIF answer <> '200' THEN
    RAISE 'try again';
  END IF;
  INSERT INTO booking VALUES (btrim(content, '<>')::integer, kind);
END $$;

-- Only the end of its session stops this function.
CREATE FUNCTION work_slowly(run integer) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
  PERFORM pg_sleep_until(statement_timestamp() + interval '3 s');
  INSERT INTO work VALUES (run);
EXCEPTION WHEN query_canceled THEN
  PERFORM work_slowly(run);
END $$;

-- Emptying the tables is much cheaper than a new database for each history.
CREATE PROCEDURE empty_tables() LANGUAGE plpgsql AS $$
BEGIN
  EXECUTE (SELECT 'TRUNCATE ' || string_agg(format('%I.%I', schemaname, tablename), ', ') FROM pg_tables
           WHERE schemaname IN ('messaging', 'public') AND tablename <> 'migration');
END $$;
