# SPDX-License-Identifier: MIT
"""Describes the cases: a schema, limits on the role, and rounds, in each of which a backlog meets a neighbour."""
import itertools
import math
import random
from dataclasses import dataclass
from typing import NamedTuple

MODES = {"one": {}, "four": {"workers": 4}, "order": {"workers": 4, "order": {"entity": "json:/entity"}}}
QUEUE_TYPES = "classic", "quorum"
# Four workers without `order` keep the order of two updates only if these are far apart: by so many messages, each of
# which takes so long.  That leaves a worker more than a second to fall behind.
FAR_APART, PACE_S = 200, 0.02
LOCKED_ROWS = 8  # That is more than there are workers.  Other rows lie between them.

TABLES = ("state", "entry", "audit", "purchase", "line", "note")  # These are compared, and so is the table done.
SCHEMA = f"""
CREATE TABLE done (n integer, value bigint, attempt integer, place serial);
CREATE TABLE state (id integer PRIMARY KEY, version integer DEFAULT 0, updates integer DEFAULT 0);
CREATE TABLE entry (n integer CHECK (n >= 0), author name DEFAULT current_user);
CREATE TABLE audit (n integer);
CREATE TABLE purchase (id integer PRIMARY KEY);
CREATE TABLE line (purchase integer REFERENCES purchase);
CREATE TABLE note (body text UNIQUE);
CREATE TABLE sensor AS SELECT id, id + 2 AS factor FROM generate_series(0, 15) id;
CREATE FUNCTION fail(code text) RETURNS void LANGUAGE plpgsql AS $$ BEGIN RAISE 'no' USING ERRCODE = code; END $$;
INSERT INTO state (id) SELECT generate_series(0, {FAR_APART - 1});
GRANT ALL ON ALL TABLES IN SCHEMA public TO PUBLIC;
GRANT ALL ON done_place_seq TO PUBLIC;
"""
TRIGGER = """CREATE FUNCTION audit() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN {}; RETURN NULL; END $$;
CREATE TRIGGER audit AFTER INSERT ON entry FOR EACH ROW EXECUTE FUNCTION audit();"""
# Nobody calls this function.  Extensions such as pg_partman have similar ones.
UNUSED = """CREATE FUNCTION unused() RETURNS void LANGUAGE plpgsql AS $$
BEGIN NULL; EXCEPTION WHEN query_canceled THEN NULL; END $$;"""

# Each condition catches these limits of a role.  A plain consumer loses rows then, too, so no case has such a pair.
CATCHES = {"OTHERS": ["lock_timeout"], "lock_not_available": ["lock_timeout"], "query_canceled": ["statement_timeout"]}
CODES = {"lock_not_available": "55P03", "query_canceled": "57014"}
CATCHERS = [*itertools.product(("trigger", "block"), CATCHES), *(("savepoint", name) for name in CODES)]
LIMITS = {"statement_timeout": "2s", "lock_timeout": "1s", "idle_in_transaction_session_timeout": "2s",
          "idle_session_timeout": "2s", "transaction_timeout": "3s"}

# ---- messages


class Message(NamedTuple):
    """A good message succeeds at once, an early one after a later message, and a bad one never."""
    kind: str
    steps: tuple = ()
    row: int = None  # Messages for the same row of the table state are an entity.  Any other one is its own.


REAL_ERRORS = {
    "21000": "SELECT (SELECT id FROM state)",
    "22012": "SELECT 1 / (random() * 0)::integer",
    "22P02": "SELECT md5(random()::text)::date",
    "23503": "INSERT INTO line VALUES (-1)",
    "23505": "INSERT INTO purchase VALUES (-1), (-1)",
    "23514": "INSERT INTO entry VALUES (-1)",
    "54000": "INSERT INTO note SELECT string_agg(md5(i::text), '') FROM generate_series(1, 200) i"}
CLASSES = [f"{name}000" for name in """01 02 03 08 09 0A 0B 0F 0L 0P 0Z 10 20 21 22 23 24 25 26 27 28 2B 2D 2F 34 38 39
    3B 3D 3F 40 42 44 53 54 55 57 58 72 F0 HV P0 XX ZZ""".split()]
# When the server reports these, they are about a lock, the schema or the session.  A function can raise them, too.
MISLEADING = "08006 25006 25P03 25P04 40001 40P01 42501 42P01 53100 55P03 57014 57P01 57P05".split()


def updates(rows):
    return [Message("good", row=row) for row in rows]


def raising(code, count):
    return [Message("bad", (("run", f"SELECT fail('{code}')"),))] * count


def violating(code, count):
    return [Message("bad", (("run", REAL_ERRORS[code]),))] * count


def calling(count):
    """These messages take a route whose endpoint is down."""
    return [Message("bad", (("call", ""),))] * count


def lines_before_their_order(purchase, count):
    need = "need", "SELECT id FROM purchase WHERE id = $1", purchase
    line, order = (("queue", f"INSERT INTO {table} VALUES ($1)", purchase) for table in ("line", "purchase"))
    return [Message("early", (need, line))] * count + [Message("good", (order,))]


def readings(sensors, count):
    return [Message("good", (("read once", "SELECT factor FROM sensor WHERE id = $1", sensor),))
            for sensor in sensors for _ in range(count)]


def between(runs, count):
    """Puts so many good messages behind each run.  They update no row, so their order does not matter."""
    return [message for run in runs for message in run + [Message("good")] * count]

# ---- neighbours


class Hold(NamedTuple):
    """A session runs `begin` before the backlog is published, and `end` so many seconds after that."""
    begin: str
    seconds: float
    end: str = "COMMIT"
    fails_statements: bool = False  # It causes other errors than the end of a wait, and these may use attempts.


def lock_rows(seconds):
    return Hold(f"BEGIN; UPDATE state SET updates = updates + 100 WHERE id % 2 = 1 AND id < {2 * LOCKED_ROWS}", seconds)


def lock_one_row(seconds):
    """Both updates of the row wait at once.  PostgreSQL keeps their order only if the row is unchanged."""
    return Hold("BEGIN; SELECT FROM state WHERE id = 1 FOR UPDATE", seconds)


def lock_table(seconds, table="entry"):
    return Hold(f"BEGIN; LOCK {table} IN EXCLUSIVE MODE", seconds)


def create_index(seconds):
    return Hold("BEGIN; CREATE INDEX ON audit (n)", seconds)


def add_column(seconds):
    return Hold("BEGIN; ALTER TABLE state ADD IF NOT EXISTS remark text", seconds)


def change_type(seconds):
    return Hold("BEGIN; ALTER TABLE state ALTER version TYPE bigint", seconds)


def swap(seconds=0.5):
    return Hold("CREATE TABLE new (LIKE state INCLUDING ALL); INSERT INTO new TABLE state; GRANT ALL ON new TO PUBLIC; "
                "ALTER TABLE state RENAME TO old", seconds, "ALTER TABLE new RENAME TO state; DROP TABLE old", True)


def deadlock(seconds=0.3):
    return Hold("BEGIN; LOCK entry IN EXCLUSIVE MODE", seconds, "LOCK state; COMMIT", True)


# ---- cases


class Round(NamedTuple):
    holds: list
    extra: list = []  # These messages stand between the first and the second update of each row.
    quiet_s: float = 0  # The queue is empty for so long before the round.

    @property
    def seconds(self):
        return max((hold.seconds for hold in self.holds), default=0)


@dataclass
class Case:
    mode: str
    rounds: list
    catcher: tuple = (None, None)  # It says where an exception is caught, and the condition.
    limits: tuple = ()
    has_unused_catcher: bool = False
    has_listener: bool = False
    sets_role: bool = False
    publishes: bool = False
    queues: bool = True  # The plugin does not wait for the INSERT into the table entry.
    pace_s: float = 0
    has_updates: bool = True
    daemons: int = 1  # They start at the same time, and have the same configuration.
    queue_type: str = "classic"
    pause_s: int = 30  # This is breaker.pause.
    parked_max: int = 10000

    def __post_init__(self):
        self.options = {**MODES[self.mode], "breaker": {"pause": f"{self.pause_s}s"},
                        "parked": {"max": self.parked_max}}
        self.workers = self.options.get("workers", 1)
        self.pace_s = self.pace_s or (PACE_S if self.mode == "four" else 0)

    def __str__(self):
        lines = [", ".join(f"{name}={value}" for name, value in vars(self).items() if value and name != "rounds")]
        for number, each in enumerate(self.rounds, 1):
            runs = [f"{len(list(run))} times {message.steps}" for message, run in itertools.groupby(each.extra)]
            lines += [f"round {number}: {hold.begin}; after {hold.seconds} s {hold.end}" for hold in each.holds]
            lines += [f"round {number}: {text}" for text in runs[:6] + ["..."] * (len(runs) > 6)]
        return "\n".join(lines)

    def pauses_s(self):
        """Returns for how long the pauses of the queue may delay a good message.  Each doubles the tries."""
        runs = (len(list(run)) for each in self.rounds
                for kind, run in itertools.groupby(message.kind for message in each.extra) if kind == "bad")
        return self.pause_s * sum(math.ceil(math.log2(max(count - 998, 1))) for count in runs)

    def catching(self, statement):
        return f"BEGIN {statement}; EXCEPTION WHEN {self.catcher[1]} THEN NULL; END"

    def schema(self):
        insert = "INSERT INTO audit VALUES (NEW.n)"
        triggers = {None: TRIGGER.format(insert), "trigger": TRIGGER.format(self.catching(insert))}
        return SCHEMA + triggers.get(self.catcher[0], "") + (UNUSED if self.has_unused_catcher else "")

    def steps_of_update(self, n, row, role):
        place, condition = self.catcher
        audit = f"INSERT INTO audit VALUES ({n})"
        update = f"UPDATE state SET version = $1, updates = updates + 1 WHERE id = $1 % {FAR_APART} RETURNING version"
        return [step for step in [
            self.sets_role and n % 3 and ("run", f"SET LOCAL ROLE {role}"),
            self.pace_s and ("run", f"SELECT pg_sleep({self.pace_s})"),
            ("read", update, n * FAR_APART + row),
            ("queue", "INSERT INTO entry VALUES ($1)", n) if self.queues else ("run", f"INSERT INTO entry SELECT {n}"),
            place == "block" and ("run", f"DO $$ {self.catching(audit)} $$"),
            place == "savepoint" and ("catch", audit, CODES[condition]),
            place == "savepoint" and ("catch", f"SELECT 1 / {n % 3}", "22012"),
            self.publishes and ("publish", "")] if step]

    def backlogs(self, role):
        """Returns (round, bodies) for each round.  One more comes first, in which the consumers prepare statements."""
        rows = range(0 if not self.has_updates else FAR_APART if self.mode == "four" else 20)
        numbers, result = itertools.count(1), []
        for each in [None, *self.rounds]:
            messages = updates(rows) + each.extra + updates(rows) if each else updates(rows[:20]) or [Message("good")]
            if each and self.daemons > 1:  # A broker serves consumers in turn, so an odd number splits each entity.
                messages += updates(rows[:19]) * 10
            result.append((each or Round([]), [
                {"n": n, "kind": kind, "entity": f"message {n}" if row is None else f"row {row}",
                 "steps": steps if row is None else self.steps_of_update(n, row, role)}
                for (kind, steps, row), n in zip(messages, numbers)]))
        return result


def beside(*holds, **more):
    return {"rounds": [Round(list(holds))], **more}


def flowing(messages, **more):
    return {"rounds": [Round([], messages)], "has_updates": False, **more}


# Each of these runs in all modes, unless it names some.
FIXED = {
    "trigger_catches_others": beside(create_index(35), catcher=("trigger", "OTHERS")),
    "trigger_catches_cancel": beside(create_index(35), catcher=("trigger", "query_canceled")),
    "block_catches_lock": beside(create_index(17), catcher=("block", "lock_not_available")),
    "savepoint_catches_lock": beside(create_index(17), catcher=("savepoint", "lock_not_available")),
    "savepoint_catches_cancel": beside(create_index(8), catcher=("savepoint", "query_canceled")),
    "trigger_and_unused_function": beside(create_index(35), catcher=("trigger", "OTHERS"), has_unused_catcher=True),
    "rows_and_unused_function": beside(lock_rows(25), has_unused_catcher=True),
    "one_row_is_locked": beside(lock_one_row(20)),
    "rows_are_locked_for_long": beside(lock_rows(40)),
    "rows_are_locked_after_quick_messages": {  # Then each worker gets many messages at once.
        "rounds": [Round([], readings(range(2), 150)), Round([lock_rows(40)])], "modes": ["four"]},
    "three_tables_are_locked_in_turn": beside(lock_table(12, "state"), lock_table(24), lock_table(36, "audit"),
                                              queues=False),
    "slow_statements_follow_a_lock": beside(lock_table(5), pace_s=0.15, modes=["four"]),
    "deadlock": beside(deadlock()),
    "alter_table": beside(add_column(15)),
    "changed_column_type": beside(change_type(2)),
    "swapped_table": beside(swap()),
    **{name: {"rounds": [Round([lock_rows(17)], quiet_s=3)], "limits": (name,)} for name in LIMITS},
    "role_is_set": beside(lock_rows(5), sets_role=True, publishes=True),
    "lines_before_their_order": flowing(between([lines_before_their_order(1, 30)], 20)),
    "foreign_keys_are_missing": flowing(between([[], *[violating("23503", 12)] * 5], 200)),
    "values_are_too_long": flowing(between([violating("54000", 40)], 20)),
    "function_raises_its_own_code": flowing(between([raising("ZZ001", 40)], 20)),
    "real_errors": flowing(between([violating(code, 12) for code in REAL_ERRORS], 5)),
    "every_class_is_raised": flowing(between([raising(code, 12) for code in CLASSES], 2)),
    "misleading_codes_are_raised": flowing(between([raising(code, 12) for code in MISLEADING], 2)),
    "long_run_of_failures": flowing(between([raising("P0001", 900)], 20), modes=["one"]),
    "longer_run_of_invalid_messages": flowing(between([violating("23514", 1100)], 50), pause_s=1, modes=["one"]),
    "bursts_come_before_their_customer": {
        "rounds": [Round([], between([violating("23503", 12)], 30), quiet_s=3)] * 7, "has_updates": False},
    "endpoint_of_one_route_is_down": flowing(between([calling(12)] * 3, 20)),
    "one_route_exceeds_parked_max": flowing(between([calling(250)] * 2, 20), parked_max=200),
    "listener_hears_a_backlog": flowing(between([[]], 1500), has_listener=True),
    "cached_lookup": flowing(readings(range(4), 1500)),
    **{f"two_daemons_on_a_{kind}_queue": beside(lock_rows(17), daemons=2, queue_type=kind, modes=["order"])
       for kind in QUEUE_TYPES},
}


def fixed():
    return {f"{name}_{mode}": Case(mode, **{key: value for key, value in case.items() if key != "modes"})
            for name, case in FIXED.items() for mode in case.get("modes", MODES)}


def generated(seed):
    """Returns a case of up to three rounds, whose neighbours take at most 40 s in all."""
    if seed % 5 == 4:
        return outage(seed)
    draw = random.Random(seed)
    catcher = draw.choice([(None, None), *CATCHERS])
    limits = [name for name in LIMITS if name not in CATCHES.get(catcher[1], ()) and draw.random() < 0.25]
    rounds = []
    for number, seconds in enumerate(draw.choice([[33], [17, 4], [0.3, 17, 2], [1.5, 8, 4], [2, 33]]), 1):
        hold = draw.choice([lock_rows, lock_table, create_index, create_index, add_column, change_type])(seconds)
        hold = draw.choice([hold, swap(), deadlock()]) if seconds < 5 else hold
        runs = [raising(draw.choice(CLASSES + MISLEADING), draw.randint(1, 40)),
                violating(draw.choice([*REAL_ERRORS]), draw.randint(1, 40)),
                lines_before_their_order(number, draw.randint(1, 30)), readings(draw.sample(range(16), 2), 150)]
        quiet_s = 3 if "idle_session_timeout" in limits and number == 1 else 0
        rounds.append(Round([hold], sum(draw.sample(runs, draw.randint(0, 2)), []), quiet_s))
    mode = [*MODES][seed % len(MODES)]
    return Case(mode, rounds, catcher, tuple(limits), sets_role=draw.random() < 0.3,
                queues=draw.random() < 0.5, has_unused_catcher=draw.random() < 0.2,
                daemons=2 if mode == "order" and draw.random() < 0.7 else 1, queue_type=draw.choice(QUEUE_TYPES),
                has_listener=draw.random() < 0.5)


def outage(seed):
    """Returns a case in which bursts of any length fail, on one route or on two, and good messages follow each."""
    draw = random.Random(seed)
    has_calls = draw.random() < 0.5
    lengths = [draw.randint(1, 40) for _ in range(draw.randint(3, 7))]
    lengths.append(draw.choice([150, 600, draw.randint(990, 1300)]))
    rounds = []
    for count in draw.sample(lengths, len(lengths)):
        bursts = [violating("23503", count), raising("P0001", count)]
        if has_calls:  # Messages may exceed parked.max only while another route works.
            bursts = [calling(count)] * 2 + (bursts if count <= 40 else [])
        else:
            bursts.append(violating("23514", count))
        rounds.append(Round([], between([draw.choice(bursts)], draw.randint(1, 30)), quiet_s=draw.choice([0, 1, 3])))
    return Case([*MODES][seed % len(MODES)], rounds, has_updates=False, queue_type=draw.choice(QUEUE_TYPES),
                pause_s=draw.choice([1, 2]), parked_max=500 if has_calls else 10000)
