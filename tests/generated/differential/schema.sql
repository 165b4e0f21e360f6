-- SPDX-License-Identifier: MIT
-- Creates the tables and functions that generated programs use.

CREATE SCHEMA a;
CREATE SCHEMA b;

CREATE FUNCTION tenant() RETURNS text LANGUAGE sql STABLE RETURN nullif(current_setting('app.tenant', true), '');

-- A row of item shows the settings with which it was written; its schema shows the search path.
CREATE TABLE item (tag text, n int CHECK (n >= 0), day date, at timestamptz,
                   tenant text DEFAULT tenant(), who text DEFAULT current_user);
CREATE TABLE a.item (LIKE item INCLUDING ALL);
CREATE TABLE b.item (LIKE item INCLUDING ALL);
-- The handler sql may join the INSERTs of several messages into plain.
CREATE TABLE plain (tag text, n int CHECK (n >= 0), day date UNIQUE, at timestamptz);
CREATE TABLE stock (id int PRIMARY KEY, units int NOT NULL);
-- Temporary tables shadow shelf.
CREATE TABLE shelf (tag text, n int);

CREATE TABLE private (tag text, tenant text DEFAULT tenant(), who text DEFAULT current_user);
ALTER TABLE private ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
CREATE POLICY own ON private USING (tenant = tenant() OR who = current_user) WITH CHECK (tenant() IS DISTINCT FROM 't3');

CREATE TABLE parent (id int PRIMARY KEY);
CREATE TABLE child (tag text, parent int REFERENCES parent DEFERRABLE INITIALLY DEFERRED);
CREATE TABLE place (tag text, n int CONSTRAINT one_place UNIQUE DEFERRABLE INITIALLY IMMEDIATE);
CREATE TABLE account (id int PRIMARY KEY, balance int NOT NULL);
CREATE TABLE audited_late (tag text);
CREATE TABLE audited_soon (tag text);
CREATE TABLE audit (tag text, items bigint, tenant text DEFAULT tenant(), who text DEFAULT current_user);

CREATE FUNCTION check_balance() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  IF (SELECT balance FROM public.account WHERE id = NEW.id) < 0 THEN
    RAISE check_violation;
  END IF;
  RETURN NULL;
END $$;
CREATE CONSTRAINT TRIGGER covered AFTER UPDATE ON account INITIALLY DEFERRED
  FOR EACH ROW EXECUTE FUNCTION check_balance();

-- The number of items shows when the trigger has run.
CREATE FUNCTION write_audit() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO public.audit (tag, items) SELECT NEW.tag, count(*) FROM public.item;
  RETURN NULL;
END $$;
CREATE CONSTRAINT TRIGGER late AFTER INSERT ON audited_late INITIALLY DEFERRED
  FOR EACH ROW EXECUTE FUNCTION write_audit();
CREATE CONSTRAINT TRIGGER soon AFTER INSERT ON audited_soon DEFERRABLE INITIALLY IMMEDIATE
  FOR EACH ROW EXECUTE FUNCTION write_audit();

-- At a commit, what a deferred trigger sets off waits until that trigger has ended.  The kind of an order says what
-- its trigger sets off.
CREATE TABLE orders (tag text, kind text);
CREATE TABLE line (tag text, amount int);
CREATE TABLE invoice (tag text PRIMARY KEY, total bigint);
CREATE TABLE rank (n int UNIQUE INITIALLY DEFERRED);
CREATE FUNCTION fill_order() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  CASE NEW.kind
  WHEN 'trigger' THEN
    INSERT INTO public.line VALUES (NEW.tag, 100);
    INSERT INTO public.line VALUES (NEW.tag, 19);
  WHEN 'itself' THEN
    INSERT INTO public.orders VALUES (NEW.tag, 'nothing');
    INSERT INTO public.item (tag) VALUES (NEW.tag);
  WHEN 'early child' THEN
    INSERT INTO public.child VALUES (NEW.tag, 4);
    INSERT INTO public.parent VALUES (4) ON CONFLICT DO NOTHING;
  WHEN 'caught' THEN
    BEGIN
      INSERT INTO public.rank VALUES (1), (1);
      DELETE FROM public.rank;
    EXCEPTION WHEN unique_violation THEN
      INSERT INTO public.audit (tag) VALUES (NEW.tag);
    END;
  WHEN 'child' THEN
    INSERT INTO public.child VALUES (NEW.tag, 1);
  WHEN 'nothing' THEN
    UPDATE public.orders SET kind = (SELECT count(*) FROM public.item) WHERE tag = NEW.tag;
  END CASE;
  RETURN NULL;
END $$;
CREATE CONSTRAINT TRIGGER fill AFTER INSERT ON orders INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION fill_order();
CREATE FUNCTION write_invoice() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO public.invoice SELECT NEW.tag, sum(amount) FROM public.line WHERE tag = NEW.tag ON CONFLICT DO NOTHING;
  RETURN NULL;
END $$;
CREATE CONSTRAINT TRIGGER bill AFTER INSERT ON line INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION write_invoice();

-- These triggers write to their own table, but do not set themselves off.
CREATE TABLE priced (tag text, n int, total int, author text);
CREATE FUNCTION set_total() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  UPDATE public.priced SET total = coalesce(total, 0) + n * 2,
    author = concat(current_user, current_setting('app.tenant', true)) WHERE tag = NEW.tag;
  RETURN NULL;
END $$;
CREATE CONSTRAINT TRIGGER by_column AFTER INSERT OR UPDATE OF n ON priced INITIALLY DEFERRED
  FOR EACH ROW EXECUTE FUNCTION set_total();
CREATE CONSTRAINT TRIGGER by_condition AFTER INSERT OR UPDATE ON priced INITIALLY DEFERRED
  FOR EACH ROW WHEN (NEW.total IS NULL) EXECUTE FUNCTION set_total();

-- Takes a fortieth of the server's lock table, and returns whether the session's locks still fit into that table.
CREATE FUNCTION take_locks(part int) RETURNS boolean LANGUAGE plpgsql AS $$
DECLARE
  size int := current_setting('max_locks_per_transaction')::int * current_setting('max_connections')::int;
BEGIN
  PERFORM pg_advisory_xact_lock_shared(part, n) FROM generate_series(1, size / 40) n;
  RETURN part < 40 OR (SELECT count(*) < size FROM pg_locks WHERE pid = pg_backend_pid());
END $$;

-- The two sequences have no value in common, so a value names its row.
CREATE SEQUENCE low;
CREATE SEQUENCE high START 1000000000000 CACHE 5;
CREATE TABLE numbered (id bigint DEFAULT nextval('low'), tag text);

CREATE FUNCTION enter(t text) RETURNS text LANGUAGE sql AS $$ SELECT set_config('app.tenant', t, true) $$;
CREATE FUNCTION stay(t text) RETURNS text LANGUAGE sql AS $$ SELECT set_config('app.tenant', t, false) $$;
CREATE FUNCTION enter_nested(t text) RETURNS text LANGUAGE plpgsql AS $$ BEGIN RETURN public.enter(t); END $$;
CREATE FUNCTION stay_nested(t text) RETURNS text LANGUAGE plpgsql AS $$ BEGIN RETURN public.stay(t); END $$;
CREATE FUNCTION enter_schema() RETURNS void LANGUAGE plpgsql AS $$ BEGIN SET LOCAL search_path = a, public; END $$;
CREATE FUNCTION stay_in_schema() RETURNS void LANGUAGE plpgsql AS $$ BEGIN SET search_path = b, public; END $$;
CREATE FUNCTION enter_role() RETURNS void LANGUAGE plpgsql AS $$ BEGIN SET LOCAL ROLE differential_ann; END $$;
CREATE FUNCTION set_computed(name text, value text, is_local boolean) RETURNS text LANGUAGE plpgsql AS $$
BEGIN
  EXECUTE format('SET %s %s = %L', CASE WHEN is_local THEN 'LOCAL' END, name, value);
  RETURN value;
END $$;

CREATE TABLE entrance (tenant text);
CREATE FUNCTION enter_by_trigger() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  PERFORM set_config('app.tenant', NEW.tenant, true);
  RETURN NEW;
END $$;
CREATE TRIGGER enter BEFORE INSERT ON entrance FOR EACH ROW EXECUTE FUNCTION enter_by_trigger();

CREATE FUNCTION put(t text) RETURNS text LANGUAGE sql AS $$ INSERT INTO item (tag) VALUES (t) RETURNING tag $$;
CREATE FUNCTION put_in_tokyo(t text) RETURNS text LANGUAGE sql SET timezone = 'Asia/Tokyo'
  AS $$ INSERT INTO public.item (tag, tenant) VALUES (t, current_setting('timezone')) RETURNING tag $$;
CREATE FUNCTION put_as_owner(t text) RETURNS text LANGUAGE sql SECURITY DEFINER AS $$ SELECT public.put(t) $$;
CREATE FUNCTION put_or_catch(t text, v int) RETURNS text LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO item (tag, n) VALUES (t, 0), (t, v);
  RETURN 'put';
EXCEPTION WHEN check_violation THEN
  RETURN SQLSTATE;
END $$;

-- This table stays in a worker's session.  So no other statement has its name: a new session would not have it.
CREATE FUNCTION stage(v int) RETURNS bigint LANGUAGE plpgsql AS $$
BEGIN
  CREATE TEMP TABLE IF NOT EXISTS staged (tag text, n int) ON COMMIT DELETE ROWS;
  INSERT INTO staged (n) VALUES (v);
  RETURN (SELECT sum(n) FROM staged);
END $$;
CREATE FUNCTION scratch(v int) RETURNS bigint LANGUAGE plpgsql AS $$
BEGIN
  CREATE TEMP TABLE dropped ON COMMIT DROP AS SELECT 'scratch' AS tag, v AS n;
  RETURN (SELECT sum(n) FROM dropped);
END $$;

CREATE FUNCTION open_items(c refcursor) RETURNS refcursor LANGUAGE plpgsql AS $$
BEGIN
  OPEN c FOR SELECT tag FROM public.item ORDER BY tag;
  RETURN c;
END $$;

-- Threads and parallel workers use the following tables, whose rows do not show who wrote first.
CREATE TABLE counter (name text PRIMARY KEY, n int NOT NULL);
CREATE TABLE job (id int PRIMARY KEY, taken int NOT NULL);
CREATE TABLE booking (seat int);

-- The pause stands for work between the read and the write.
CREATE FUNCTION book(s int) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
  IF NOT EXISTS (SELECT FROM public.booking WHERE seat = s) THEN
    PERFORM pg_sleep(0.005);
    INSERT INTO public.booking VALUES (s);
  END IF;
END $$;
CREATE FUNCTION count_up(is_locked boolean) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
  seen int;
BEGIN
  IF is_locked THEN
    PERFORM FROM public.counter WHERE name = 'row' FOR UPDATE;
  END IF;
  SELECT n INTO seen FROM public.counter WHERE name = 'row';
  PERFORM pg_sleep(0.002);
  UPDATE public.counter SET n = seen + 1 WHERE name = 'row';
END $$;

-- The statements of the handler sql are fixed, so a message brings further ones to run().  It notes what they
-- read, and the errors that it catches.
CREATE TABLE seen (statement text, value text);
CREATE FUNCTION run_one(statement text) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
  found_row record;
BEGIN
  IF statement !~ '^(SELECT|WITH|FETCH)' THEN
    EXECUTE statement;
    RETURN;
  END IF;
  FOR found_row IN EXECUTE statement LOOP
    INSERT INTO public.seen VALUES (statement, found_row::text);
  END LOOP;
END $$;
CREATE FUNCTION run(statements json, catches boolean) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
  statement text;
BEGIN
  FOR statement IN SELECT json_array_elements_text(statements) LOOP
    IF NOT catches THEN
      PERFORM public.run_one(statement);
      CONTINUE;
    END IF;
    BEGIN
      PERFORM public.run_one(statement);
    EXCEPTION WHEN OTHERS THEN
      INSERT INTO public.seen VALUES (statement, SQLSTATE);
    END;
  END LOOP;
END $$;

GRANT USAGE ON SCHEMA public, a, b TO PUBLIC;
GRANT ALL ON ALL TABLES IN SCHEMA public, a, b TO PUBLIC;
GRANT ALL ON ALL SEQUENCES IN SCHEMA public TO PUBLIC;

-- The other roles have no rights on ledger.
CREATE TABLE ledger (tag text);

-- The following objects are for the test itself, which uses them as a superuser.
DO $$
DECLARE
  tables text[] := ARRAY(SELECT oid::regclass::text FROM pg_class
    WHERE relkind = 'r' AND relnamespace::regnamespace::text IN ('public', 'a', 'b'));
BEGIN
  EXECUTE format('CREATE VIEW all_rows (name, content) AS %s', (
    SELECT string_agg(format('SELECT %L, %s::text FROM %s t', name,
      CASE name WHEN 'numbered' THEN 't.tag' WHEN 'job' THEN 't.taken' ELSE 't' END, name), ' UNION ALL ')
    FROM unnest(tables) name));
  EXECUTE format($f$CREATE PROCEDURE start_over() LANGUAGE plpgsql AS $p$
    BEGIN
      %s
      INSERT INTO parent VALUES (1);
      INSERT INTO stock VALUES (1, 0), (2, 0), (3, 0);
      INSERT INTO account VALUES (1, 0), (2, 1), (3, 5);
      INSERT INTO counter SELECT unnest('{row,advisory,session,table,level,atomic}'::text[]), 0;
      INSERT INTO job SELECT generate_series(1, 12), 0;
    END $p$ $f$, (SELECT string_agg(format('DELETE FROM %s;', name), ' ') FROM unnest(tables) name));
END $$;
