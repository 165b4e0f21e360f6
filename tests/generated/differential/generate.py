# SPDX-License-Identifier: MIT
"""Makes a case from a seed.

Each program takes a few features only, so that their statements meet often.  The seeds of one series share their
setup, and so a daemon.  Each backlog has a daemon of its own, because a daemon learns from its messages.
"""
import random
import re
from dataclasses import replace

from applications import JOINED, OF_MEANINGS, OF_TRANSACTIONS
from case import CAUGHT, LEVELS, Case, Group, Message, Setup, Step, as_options
from program import LAST_READ
from statements import COMMON, FEATURES, JOINABLE, READS, SETTINGS, VALUES, Phrase

SERIES = 10
BACKLOGS = {"backlog-plugin": 5, "backlog-sql": 3, "backlog-retry": 1, "backlog-batch": 1}  # each mode has a weight
MODES = ("each", "long", "batch", "once", "sql", "sql-batch", "sql-workers", "each-workers", "real-each", "real-long",
         "real-once", *BACKLOGS)
ROTATION = ("long", "batch", "sql-batch", "each", "once", "backlog", "real-long", "sql-workers", "sql", "batch", "long",
            "each", "sql-batch", "long", "batch", "each-workers", "once", "sql-batch", "batch", "long", "real-each",
            "long", "real-once", "batch", "sql")
SHAPES = ("savepoints", "together", "closing", "start-up", "threads", "overlap", "idle reader", "levels", "rejects",
          "many locks")
DEFAULTS = (("datestyle", "ISO, DMY"), ("datestyle", "ISO, YMD"), ("timezone", "Europe/Berlin"),
            ("search_path", "b,public"))


def tags(text):
    return frozenset(text.split())


def backlog_setup(seed, mode):
    rng = random.Random(f"backlog {seed}")
    chosen = rng.choices(list(BACKLOGS), BACKLOGS.values())[0]
    more = rng.choice((("timezone", "Europe/Berlin"), ("default_transaction_isolation", rng.choice(LEVELS[1:]))))
    return Setup(mode or chosen, (("datestyle", "ISO, MDY"), *[more] * (rng.random() < 0.2)))


def setup_of(seed, mode=None):
    series = seed // SERIES
    rng = random.Random(f"setup {series}")
    setup = Setup(mode or ROTATION[series % len(ROTATION)])
    if setup.mode == "backlog" or setup.is_backlog:
        return backlog_setup(seed, mode if setup.is_backlog else None)
    defaults = [rng.choice(DEFAULTS)] if rng.random() < 0.4 else []
    if (setup.is_sql or setup.is_plugin) and "datestyle" not in dict(defaults):
        defaults.append(("datestyle", "ISO, MDY"))  # Without a stated order, inboxd rejects 03.04.2026.
    level = rng.choices(LEVELS, (1, 1, 3) if setup.is_parallel else (8, 1, 1))[0]
    if level != LEVELS[0]:
        defaults.append(("default_transaction_isolation", level))
    return Setup(setup.mode, tuple(defaults), rng.random() < 0.3)


class Writer:
    """Turns phrases into steps."""

    def __init__(self, rng):
        self.rng = rng
        self.tags_used = 0
        self.settings = rng.sample(sorted(SETTINGS), 2)
        self.shares_names = rng.random() < 0.3

    def value(self, kind):
        if kind == "tag":
            self.tags_used += 1
            return f"r{self.tags_used}"
        return self.rng.choice(VALUES[kind])

    def steps(self, phrase, slot, how, text_rng=None):
        """Returns the steps of a phrase.  `text_rng` makes the choices that change a parameterised statement's text."""
        rng = text_rng or self.rng
        name = rng.choice(sorted(SETTINGS) if text_rng else self.settings)
        value = rng.choice(SETTINGS[name])
        chosen = {}
        text = re.sub(r"<([^<>]*\|[^<>]*)>",
                      lambda match: chosen.setdefault(match[1], rng.choice(match[1].split("|"))), phrase.text)
        text = text.format(name=name, value=value if name == "search_path" else f"'{value}'", key=10 + slot,
                           own="" if self.shares_names else slot)
        own_tags = tags(phrase.tags) | ({"shared_name"} if self.shares_names else set())
        return [self.step(Step(slot, sql, how, tags=own_tags), {"name": name, "value": value})
                for sql in text.split("; ")]

    def step(self, step, known):
        how = "extended" if step.how == "named" and ("unnamed" in step.tags or not is_plannable(step.sql)) else step.how
        if step.sql.startswith("COPY"):
            kinds = ("tag", "signed", "day") if "day" in step.sql else ("tag",)
            rows = "".join("\t".join(map(self.value, kinds)) + "\n" for _ in range(2))
            return Step(step.slot, step.sql, tags=step.tags, copy_data=rows if "STDIN" in step.sql else "")
        values = []

        def fill(match):
            value = known.get(match[1]) or self.value(match[1])
            if how == "simple" or not is_plannable(step.sql):
                return value if match[1] == "is_local" else f"'{value}'"
            values.append(value)
            return f"${len(values)}"
        sql = re.sub(r"\?(\w+)", fill, step.sql)
        return Step(step.slot, sql, how, tuple(values), step.tags)


def is_plannable(sql):
    """Returns whether a statement takes parameters."""
    return sql.startswith(("SELECT", "INSERT", "UPDATE", "DELETE", "WITH"))


class Programs(Writer):
    """Makes the messages of a program for exec or once."""

    def __init__(self, rng, setup):
        super().__init__(rng)
        self.setup = setup
        self.features = rng.sample(sorted(FEATURES), rng.choice((1, 1, 2, 2, 3)))
        self.shapes = set(rng.sample(SHAPES, rng.choice((0, 1, 2, 2, 3))))
        if setup.mode == "once" and rng.random() < 0.7:
            # With an overlap, inboxctl once makes the second connection wait for seconds.
            self.shapes.discard("overlap")
        needs_two = self.shapes & {"threads", "overlap", "idle reader"}
        self.slots = range(rng.choice((2, 2, 3) if needs_two else (1, 1, 2, 2, 3)))
        self.protocols = rng.choice((("simple",), ("simple",), ("extended",), ("simple", "extended", "named")))

    def has(self, shape, chance):
        return shape in self.shapes and self.rng.random() < chance

    def startup(self):
        if not self.has("start-up", 0.8):
            return {}
        names = self.rng.sample(self.settings + ["search_path"], self.rng.choice((1, 1, 2)))
        settings = {name: self.rng.choice(SETTINGS[name]) for name in names}
        return {"options": as_options(settings.items())} if self.rng.random() < 0.7 else settings

    def phrase(self, slot, without, how=None):
        """Returns the steps of a phrase that has none of the tags `without`."""
        while True:
            pool = COMMON if self.rng.random() < 0.35 else FEATURES[self.rng.choice(self.features)]
            phrase = self.rng.choice(pool)
            if not tags(phrase.tags) & tags(without) and not (how and phrase.text.startswith("COPY")):
                return self.steps(phrase, slot, how or self.rng.choice(self.protocols))

    def phrases(self, slot, without, most, how=None):
        return tuple(step for _ in range(self.rng.randint(1, most)) for step in self.phrase(slot, without, how))

    def control(self, slot, sql, step_tags=""):
        how = "simple" if "simple" in self.protocols else "extended"
        return Step(slot, sql, how, tags=tags(step_tags))

    def begin(self, slot):
        if not self.has("levels", 0.5):
            return (self.control(slot, self.rng.choice(("BEGIN", "BEGIN", "START TRANSACTION"))),)
        if self.rng.random() < 0.15:
            return (self.control(slot, "BEGIN READ ONLY"),)
        level = self.rng.randrange(len(LEVELS))
        clause = f"ISOLATION LEVEL {LEVELS[level].upper()}"
        if self.rng.random() < 0.7:
            return (self.control(slot, f"BEGIN {clause}", f"level{level}"),)
        return (self.control(slot, "BEGIN"), self.control(slot, f"SET TRANSACTION {clause}", f"level{level}"))

    def end(self, slot):
        if "errors" in self.features and self.rng.random() < 0.1:
            return (self.control(slot, "COMMIT", "careless"),)
        return (self.control(slot, self.rng.choice(("COMMIT", "COMMIT", "COMMIT", "END", "ROLLBACK")), "end"),)

    def together(self, slot, without):
        """Returns statements in one Query, or in one pipeline."""
        kind, how = self.rng.choice((("query", "simple"), ("pipeline", "extended"), ("pipeline", "named")))
        return Group(kind, body=self.phrases(slot, f"{without} alone", 3, how))

    def inside(self, slot, without, depth=0):
        """Returns the statements between BEGIN and COMMIT."""
        body = []
        for _ in range(self.rng.randint(1, 3)):
            if depth < 2 and self.has("savepoints", 0.4):
                name = self.rng.choice(("s", f"s{depth}"))
                ending = self.rng.choice((["RELEASE"], ["ROLLBACK TO"], ["ROLLBACK TO", "RELEASE"]))
                opening = [f"SAVEPOINT {name}", *["SET TRANSACTION READ ONLY"] * self.has("levels", 0.2)]
                body.append(Group("turns", tuple(self.control(slot, each) for each in opening),
                                  self.inside(slot, without, depth + 1),
                                  tuple(self.control(slot, f"{verb} {name}") for verb in ending)))
            elif self.has("together", 0.25):
                body.append(self.together(slot, without))
            else:
                body += self.phrase(slot, f"{without} alone")
        return tuple(body)

    def transaction(self, slot):
        if self.has("together", 0.25):
            kind, how = self.rng.choice((("query", "simple"), ("pipeline", "extended")))
            whole = Group(kind, self.begin(slot), self.phrases(slot, "alone", 3, how), self.end(slot))
            return Group("turns", (), (whole,), (self.control(slot, "ROLLBACK"),))  # an error skips the COMMIT
        if self.has("closing", 0.1):
            return Group("turns", self.begin(slot), self.inside(slot, ""), (self.closing(slot),), tags("abandoned"))
        return Group("turns", self.begin(slot), self.inside(slot, ""), self.end(slot))

    def closing(self, slot):
        return Step(slot, "", self.rng.choice(("close", "close", "drop")))

    def overlap(self):
        """Returns a transaction that overlaps with another transaction, or with statements in autocommit."""
        first, second = self.rng.sample(self.slots, 2)
        is_both = self.rng.random() < 0.6
        head = self.begin(first) + (self.begin(second) if is_both else ())
        ends = [self.end(first), self.end(second) if is_both else ()]
        self.rng.shuffle(ends)
        body = [step for slot in (first, second, first, second)[:self.rng.randint(2, 4)]
                for step in self.phrases(slot, "waits alone" if is_both or slot == first else "waits alone block", 2)]
        return Group("turns", head, tuple(body), ends[0] + ends[1], tags("overlap"))

    def idle_reader(self):
        reader, writer = self.rng.sample(self.slots, 2)
        before, after = (self.steps(self.rng.choice(READS), reader, self.rng.choice(self.protocols)) for _ in range(2))
        work = Group("turns", (self.control(writer, "BEGIN"),), self.inside(writer, ""), self.end(writer))
        return Group("turns", (self.control(reader, "BEGIN"),), (*before, work, *after), self.end(reader),
                     tags("idle_reader"))

    def job(self, slot, kind):
        """Returns work for a thread.  Its effect is the same in every order."""
        def step(sql, step_tags="", *values):
            return Step(slot, sql, "extended" if values else "simple", values, tags(step_tags))
        begin, commit = step("BEGIN"), step("COMMIT", "end")
        read = f"SELECT n FROM counter WHERE name = '{kind}'"
        write = step(f"UPDATE counter SET n = $1::int + 1 WHERE name = '{kind}'", "write", LAST_READ)
        mutex = "lock advisory session_lock"
        *head, tail = {
            "row": (begin, step(f"{read} FOR UPDATE", "lock"), write, commit),
            "advisory": (begin, step("SELECT pg_advisory_xact_lock(50)", "lock advisory"), step(read), write, commit),
            "session": (step("SELECT pg_advisory_lock(51)", f"{mutex} released"), step(read), write,
                        step("SELECT pg_advisory_unlock(51)", f"{mutex} released")),
            "table": (begin, step("LOCK TABLE counter IN EXCLUSIVE MODE", "lock table_lock"), step(read), write,
                      commit),
            "level": (step("BEGIN ISOLATION LEVEL SERIALIZABLE", "level2"), step(read), write, commit),
            "atomic": (begin, step("UPDATE counter SET n = n + 1 WHERE name = 'atomic'", "write"), commit),
            "queue": (begin, step("SELECT id FROM job WHERE taken = 0 ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED",
                                  "lock"),
                      step("UPDATE job SET taken = taken + 1 WHERE id = $1", "write", LAST_READ), commit),
            "insert": (begin, step(f"SELECT put('{self.value('tag')}')", "write"),
                       step(self.rng.choice(("COMMIT", "ROLLBACK")), "end")),
        }[kind]
        return Group("repeat", tuple(head), (), (tail,))

    def threads(self):
        kinds = ["row", "row", "advisory", "session", "table", "atomic", "queue", "insert"]
        kinds = self.rng.sample(kinds + ["level"] * 4 * ("levels" in self.shapes), self.rng.choice((1, 1, 2)))
        return Group("threads", body=tuple(
            Group("turns", body=tuple(self.job(slot, self.rng.choice(kinds)) for _ in range(self.rng.randint(1, 3))))
            for slot in self.slots))

    def many_locks(self, slot):
        """Returns transactions whose locks together exceed the nominal size of the server's lock table."""
        return Group("turns", tuple(self.control(slot, f"SELECT public.take_locks({part})", "lock advisory many_locks")
                                    for part in range(42)))

    def part(self):
        slot = self.rng.choice(self.slots)
        if self.has("many locks", 0.05):
            return (self.many_locks(slot),)
        if self.has("threads", 0.3):
            return (self.threads(),)
        if self.has("overlap", 0.25):
            return (self.overlap(),)
        if self.has("idle reader", 0.3):
            return (self.idle_reader(),)
        if self.rng.random() < 0.55:
            work = (self.transaction(slot),)
        elif self.has("together", 0.5):
            work = (self.together(slot, "block"),)
        else:
            work = self.phrases(slot, "block", 2)
        return work + ((self.closing(slot),) if self.has("closing", 0.4) else ())

    def work(self, is_plain):
        if is_plain:
            return Group("turns", body=(self.transaction(self.rng.choice(self.slots)),))
        count = self.rng.randint(1, 3) if self.setup.is_long_running else self.rng.randint(2, 5)
        return Group("turns", body=sum((self.part() for _ in range(count)), ()))

    def messages(self):
        """Many long-running programs have one transaction for each message, or do the same for several.

        What one message leaves to the next shows best in those.
        """
        is_plain, repeats = (self.setup.is_long_running and self.rng.random() < chance for chance in (0.3, 0.5))
        works = []
        for _ in range(self.rng.randint(2, 6) if self.setup.is_long_running else self.rng.randint(1, 2)):
            works.append(self.rng.choice(works) if works and repeats and self.rng.random() < 0.5 else
                         self.work(is_plain))
        return tuple(Message(work, "reject" if self.has("rejects", 0.3) else "ok") for work in works)


def sql_messages(rng, series):
    """Returns messages for the handler sql.  Its statements depend on the series alone."""
    writer, series_rng = Writer(rng), random.Random(f"statements {series}")
    pool = [phrase for phrase in sum(FEATURES.values(), COMMON * 3) if is_fixed(phrase)]
    if series_rng.random() < 0.25:
        head, tail, runs = [series_rng.choices(JOINABLE, (3, 1, 1, 1))[0]], [], ""
    else:
        head, tail = (series_rng.sample(pool, series_rng.randint(0, 2)) for _ in range(2))
        runs = "run"
    features = rng.sample(sorted(FEATURES), rng.choice((1, 2, 2, 3)))
    brought = [phrase for phrase in sum((FEATURES[name] * 2 for name in features), COMMON)
               if "client" not in phrase.tags]
    messages = []
    for _ in range(rng.randint(3, 10)):
        text_rng = random.Random(f"texts {series}")
        first, last = (tuple(step for phrase in phrases for step in writer.steps(phrase, 0, "extended", text_rng))
                       for phrases in (head, tail))
        body = tuple(step for _ in range(rng.randint(1, 3) if runs else 0)
                     for step in writer.steps(rng.choice(brought), 0, "simple"))
        messages.append(Message(Group("sql", first, body, last, tags(runs + rng.choice(("", " catches"))))))
    return tuple(messages)


def is_fixed(phrase):
    """Returns whether a phrase fits the configuration: its text is the same for all messages, and can be prepared."""
    takes_values = all(is_plannable(sql) or "?" not in sql for sql in phrase.text.split("; "))
    needs_more = re.search(r"\{own\}|kept|emptied|dropped|1 / 0", phrase.text)
    return takes_values and not needs_more and not tags(phrase.tags) & {"client", "unnamed"}


def parallel_messages(rng, setup, series):
    """Returns messages for several workers.  At this isolation level their effect is the same in every order."""
    texts = ["SELECT count_up(true)", "INSERT INTO item (tag, n) VALUES (?tag, ?n)"]
    if setup.level != LEVELS[0]:
        texts = ["SELECT count_up(false)"] * 2 + texts
    elif setup.is_sql:  # These rows are joined, and some of them fail.
        texts += ["INSERT INTO plain (tag, n) VALUES (?tag, ?signed)"] * 2
    if setup.level == LEVELS[2]:
        texts = ["SELECT book(?id)"] * 8 + texts
    phrase = Phrase(random.Random(f"statements {series}").choice(texts), "write")
    writer, messages = Writer(rng), []
    for _ in range(rng.randint(4, 10) if setup.is_sql else rng.randint(3, 5)):
        steps = tuple(writer.steps(phrase, 0, "extended"))
        messages.append(Message(Group("sql", steps) if setup.is_sql else
                                Group("turns", (Step(0, "BEGIN"),), steps, (Step(0, "COMMIT"),))))
    return tuple(messages)


class Backlogs(Writer):
    """Makes so many similar messages that inboxd joins their INSERTs, or keeps their statements prepared."""

    def __init__(self, rng, setup, application):
        super().__init__(rng)
        self.setup, self.application = setup, application
        self.text_seed = rng.random()
        self.how = "queued" if setup.is_plugin and (application is JOINED or rng.random() < 0.8) else "extended"
        self.catches = setup.is_plugin and application is not JOINED and rng.random() < 0.3
        # Retries are all due at once, so no other session gets between them.
        by_messages = setup.mode == "backlog-retry" or rng.random() < 0.4
        self.changes = () if by_messages else application.changes
        self.rare = [text for text in application.rare + (application.changes if by_messages else ())
                     if can_run(setup, text)]

    def statements(self, text, text_rng=None):
        return tuple(self.steps(Phrase(text), 0, "extended" if "?last_read" in text else self.how, text_rng))

    def written_out(self, texts):
        return tuple(self.steps(Phrase(self.rng.choice(texts)), 0, "simple")) if texts else ()

    def work(self, is_rare):
        usual = self.statements(self.application.usual, random.Random(self.text_seed))
        if not self.setup.is_plugin:
            return Group("sql", (), self.written_out(self.rare * is_rare), usual, tags("run" if self.rare else ""))
        if self.catches:
            usual += (Step(0, CAUGHT, self.how, (self.value("signed"), self.value("tag"))),)
        if not is_rare:
            return Group("sql", usual)
        rare = self.statements(self.rng.choice(self.rare)) if self.rare else ()
        return Group("sql", self.rng.choice((rare + usual, rare + usual, usual + rare, rare)))

    def message(self, is_rare, has_duplicates):
        change = "; ".join(step.sql for step in self.written_out(self.changes * is_rare))
        duplicates = tuple(self.rng.randint(1, 40) for _ in range(self.rng.randint(1, 3) * has_duplicates))
        return Message(self.work(is_rare), change=change, duplicates=duplicates)

    def messages(self):
        """The first rare message mostly comes after inboxd has begun to join."""
        first = self.rng.randint(50, 70) if self.rng.random() < 0.8 else self.rng.randint(0, 30)
        count, duplicates = max(first, 40) + 20, self.rng.choice((0, 0.1, 0.3))
        rare = {first, *self.rng.sample(range(first, count), self.rng.choice((0, 2, 5)))}
        return tuple(self.message(index in rare, self.rng.random() < duplicates) for index in range(count))


def can_run(setup, text):
    """The plugin asks for joined INSERTs, which xmin shows to the last message of their transaction."""
    return ("WHERE xmin" if setup.is_plugin else "?last_read") not in text


def backlog_of(seed, rng, setup):
    """The first backlog of each series can be joined.  Who asks for batches accepts one time and id for each batch."""
    topics = OF_MEANINGS if setup.asks_for_batches else OF_TRANSACTIONS | OF_MEANINGS
    topic = sorted(topics)[seed % len(topics)]
    application = rng.choice([each for each in topics[topic] if can_run(setup, each.usual)])
    if seed % SERIES == 0:
        topic, application, setup = "joins", JOINED, replace(setup, defaults=())
    return Case(seed, setup, ({},), Backlogs(rng, setup, application).messages(), application.schema, topic)


def case_of(seed, mode=None):
    """Returns the case of a seed; without `mode` the seed chooses one."""
    rng, setup = random.Random(seed), setup_of(seed, mode)
    if setup.is_backlog:
        return backlog_of(seed, rng, setup)
    if setup.is_parallel:
        return Case(seed, setup, ({},), parallel_messages(rng, setup, seed // SERIES))
    if setup.is_sql:
        return Case(seed, setup, ({},), sql_messages(rng, seed // SERIES))
    programs = Programs(rng, setup)
    return Case(seed, setup, tuple(programs.startup() for _ in programs.slots), programs.messages())
