-- SPDX-License-Identifier: MIT
-- The handler sql calls the function book, as the handler http calls the endpoint.

-- A booking has the things that it has seen, and the content of its account that has last answered "wait".
CREATE TABLE booking (content integer, kind text, things integer[], last_waiter integer,
  xact xid8 DEFAULT pg_current_xact_id(), at timestamptz DEFAULT clock_timestamp());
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

-- A thing is what a content may wait for.  It has the account of the content that has given it.
CREATE TABLE thing (n integer, account text);
CREATE TABLE plan (content text, account text, needs integer, gives integer);
CREATE TABLE leftover (content text); -- The handler writes this before it answers "wait".
CREATE SEQUENCE last_waiter_x;
CREATE SEQUENCE last_waiter_y;
CREATE FUNCTION announce() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  PERFORM messaging.wake('thing ' || NEW.n);
  RETURN NULL;
END $$;
CREATE TRIGGER announce AFTER INSERT ON thing FOR EACH ROW EXECUTE FUNCTION announce();
CREATE FUNCTION missing(text) RETURNS integer LANGUAGE sql AS $$
  SELECT needs FROM plan WHERE content = $1 AND needs <> 0 AND needs NOT IN (SELECT n FROM thing) $$;
CREATE FUNCTION give(text) RETURNS void LANGUAGE sql AS $$
  INSERT INTO thing SELECT gives, account FROM plan WHERE content = $1 AND gives <> 0 $$;

-- The answer 200 books, 402 rejects, crash ends the session, and any other asks for a retry.  A content that lacks a
-- thing uses up no answer.  If its number is odd, it waits by an SQLSTATE, and otherwise by on_no_rows.
CREATE FUNCTION book(content text, kind text, amount integer) RETURNS boolean LANGUAGE plpgsql AS $$
DECLARE
  number integer := btrim(content, '<>');
  replay integer := nullif(current_setting('inboxd.cause', true), '')::jsonb ->> 'replay';
  waiter regclass := (SELECT 'last_waiter_' || p.account FROM plan p WHERE p.content = book.content);
  answer text;
BEGIN
  IF missing(content) IS NOT NULL THEN
    INSERT INTO leftover VALUES (content);
    PERFORM setval(waiter, number);
    IF number % 2 = 1 THEN
      RAISE 'not yet' USING ERRCODE = 'foreign_key_violation';
    END IF;
    RETURN false;
  END IF;
  answer := (SELECT answers[least(nextval('attempt'), cardinality(answers))] FROM script);
  PERFORM send(r.message) FROM resend r WHERE r.content = book.content;
  IF replay IS NOT NULL THEN
    INSERT INTO replayed VALUES (replay, number);
    RETURN true;
  ELSIF answer = '402' THEN
    RAISE 'no funds' USING ERRCODE = 'check_violation';
  ELSIF answer = 'crash' THEN
    PERFORM pg_terminate_backend(pg_backend_pid()), pg_sleep(1);
  ELSIF answer <> '200' THEN
    RAISE 'try again';
  END IF;
  PERFORM give(content);
  INSERT INTO booking VALUES (number, kind, ARRAY(SELECT n FROM thing), pg_sequence_last_value(waiter));
  RETURN true;
END $$;

-- This is the statement of on_failure.  The amount is BREAKING_AMOUNT of steps.py.
CREATE TABLE notice (content integer, reason text, amount integer, xact xid8 DEFAULT pg_current_xact_id());
CREATE FUNCTION note_failure(content text, reason text, amount integer) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO notice VALUES (btrim(content, '<>')::integer, reason, amount);
  IF amount = 13 THEN
    RAISE 'on_failure is broken';
  END IF;
END $$;

-- Snapshots miss short states, and show no transactions.  So this table has each write of a failed or discarded row.
CREATE TABLE change (n serial, id bigint, content integer, old text, new text, reason text, has_run boolean,
  is_replay boolean, by_daemon boolean, xact xid8 DEFAULT pg_current_xact_id());
CREATE FUNCTION note_change() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  IF ARRAY[OLD.state, NEW.state] && '{failed, discarded}' THEN
    INSERT INTO public.change VALUES (DEFAULT, NEW.id,
      substring(encode(NEW.properties, 'escape') FROM '<(\d+)>')::integer, OLD.state, NEW.state, NEW.reason,
      OLD.last_attempts IS DISTINCT FROM NEW.last_attempts, NEW.replay IS NOT NULL,
      current_setting('application_name') LIKE 'inboxd%');
  END IF;
  RETURN NULL;
END $$;
CREATE TRIGGER note_change AFTER INSERT OR UPDATE ON messaging.parked FOR EACH ROW EXECUTE FUNCTION note_change();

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
