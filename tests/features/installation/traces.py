# SPDX-License-Identifier: MIT
"""Has the loads that the choice of `workers: auto` is tested on.  Each is a trigger on the table `done`."""

TRIGGER = """CREATE TABLE account AS SELECT generate_series(0, 9) AS id, 0 AS balance;
CREATE FUNCTION work() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN {}; RETURN NULL; END $$;
CREATE TRIGGER work AFTER INSERT ON done FOR EACH ROW EXECUTE FUNCTION work()"""
HOLD = "UPDATE account SET balance = balance + 1 WHERE id = (SELECT {}); PERFORM pg_sleep(0.05)"
LOADS = {name: TRIGGER.format(work) for name, work in {
    "distant": "PERFORM pg_sleep(0.02)",
    "processor": "PERFORM count(*) FROM generate_series(1, 40000)",
    "busy_row": HOLD.format("0"),
    "ten_rows": HOLD.format("floor(10 * random())"),
    "uneven_jobs": "PERFORM pg_sleep(2 + 10 * random())"}.items()}
