-- SPDX-License-Identifier: MIT
-- The handler sql calls the function book, as the handler http calls the endpoint.

CREATE TABLE booking (content integer, kind text, at timestamptz DEFAULT clock_timestamp());
-- Each commit of program.py leaves a row with the number of its run.
CREATE TABLE work (run integer, at timestamptz DEFAULT clock_timestamp());
CREATE TABLE progress (run integer); -- Its commits are repeatable, so they do not count as work.
CREATE TABLE replayed (replay integer, content integer, at timestamptz DEFAULT clock_timestamp());
CREATE TABLE own (id text PRIMARY KEY, amount integer);
CREATE TABLE script (answers text[]);
-- No rollback undoes a step of a sequence, so failed attempts count, too.
CREATE SEQUENCE attempt;

-- The handler of a content publishes this message, which has the form of docs/protocol.md.  It also sets a timeout
-- for the next generation, cancels that of its own, and notes the answers.  A replay must leave the timeouts alone.
CREATE TABLE resend (content text, message jsonb);
CREATE TABLE timeout_call (n serial, name text, sets boolean, answer boolean);
CREATE FUNCTION send(m jsonb) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
  new_name     text := m #>> '{properties, headers, content}';
  old_name     text := (SELECT content FROM resend WHERE message = m);
  is_cancelled boolean := messaging.cancel_timeout(old_name);
  is_replaced  boolean := messaging.set_timeout(new_name, '1 day', '', 'never', '');
BEGIN
  PERFORM messaging.publish(m ->> 'exchange', m ->> 'routing_key', decode(m ->> 'body_base64', 'base64'),
    m -> 'properties');
  IF nullif(current_setting('inboxd.cause', true), '')::jsonb -> 'replay' IS NULL THEN
    INSERT INTO timeout_call (name, sets, answer) VALUES (old_name, false, is_cancelled), (new_name, true, is_replaced);
  END IF;
END $$;

-- This table tells the driver what handlers have published.
CREATE TABLE published (headers jsonb);
CREATE FUNCTION note_published() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO public.published VALUES (NEW.properties -> 'headers');
  RETURN NULL;
END $$;
CREATE TRIGGER note_published AFTER INSERT ON messaging.outbox FOR EACH ROW WHEN (NEW.properties ->> 'type' <> 'tick')
  EXECUTE FUNCTION note_published();

CREATE FUNCTION book(content text, kind text, amount integer) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
  answer text := (SELECT answers[least(nextval('attempt'), cardinality(answers))] FROM script);
  replay integer := nullif(current_setting('inboxd.cause', true), '')::jsonb ->> 'replay';
BEGIN
  PERFORM send(r.message) FROM resend r WHERE r.content = book.content;
  IF replay IS NOT NULL THEN
    INSERT INTO replayed VALUES (replay, btrim(content, '<>')::integer);
    RETURN;
  ELSIF answer = '402' THEN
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
