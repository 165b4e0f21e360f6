# SPDX-License-Identifier: MIT
"""Describes a generated program as data, and turns it into operations for program.py or into readable text."""
import json
from dataclasses import dataclass

LEVELS = ("read committed", "repeatable read", "serializable")
RUN = "SELECT public.run($1, $2)"
CAUGHT = "INSERT INTO entry (n, tag) VALUES ($1, $2)"  # a plugin goes on if this violates a constraint


@dataclass(frozen=True)
class Step:
    """A step is a statement on connection `slot`.  `how` is simple, extended or named; close and drop disconnect.
    A plugin does not wait for a step that is queued.

    The tag "end" marks the end of a transaction; for the others see statements.py and refusals.py.
    """
    slot: int
    sql: str
    how: str = "simple"
    values: tuple = ()
    tags: frozenset = frozenset()
    copy_data: str = ""


@dataclass(frozen=True)
class Group:
    """A group holds steps and groups.  Any part of `body` may be left out, and the rest is still a valid program.

    kind      what it does
    turns     one step after the other
    query     all steps in one Query
    pipeline  all steps before one Sync
    threads   each part of the body in a thread
    repeat    head and body up to an error, then the tail; again after a conflict
    sql       the statements of the handler sql; the body is given to the function run(), if there is the tag "run"
    """
    kind: str
    head: tuple = ()
    body: tuple = ()
    tail: tuple = ()
    tags: frozenset = frozenset()

    @property
    def parts(self):
        return self.head + self.body + self.tail


@dataclass(frozen=True)
class Message:
    work: Group
    outcome: str = "ok"  # the outcome is ok or reject
    change: str = ""  # another session runs this first, when the earlier messages have their outcomes
    duplicates: tuple = ()  # the messages that are so many places before it are sent again, in front of it


@dataclass(frozen=True)
class Setup:
    """A setup is what the daemon is started with."""
    mode: str
    defaults: tuple = ()  # each default is the name and the value of a setting
    by_conninfo: bool = False  # the defaults stand in the connection string, not in the database

    @property
    def level(self):
        return dict(self.defaults).get("default_transaction_isolation", LEVELS[0])

    @property
    def is_long_running(self):
        return self.kind in ("long", "batch")

    @property
    def is_real(self):
        return self.mode.startswith("real-")

    @property
    def kind(self):
        """The kind is the mode without its way of committing."""
        return self.mode.removeprefix("real-")

    @property
    def is_parallel(self):
        return self.mode.endswith("-workers")

    @property
    def is_sql(self):
        """The handler runs a list of statements in the transaction of inboxd."""
        return self.mode.startswith("sql") or self.is_backlog

    @property
    def is_backlog(self):
        return self.mode.startswith("backlog-")

    @property
    def is_plugin(self):
        return self.is_backlog and self.mode != "backlog-sql"

    @property
    def asks_for_batches(self):
        return self.mode.endswith(("batch", "sql-workers"))


@dataclass(frozen=True)
class Case:
    seed: int
    setup: Setup
    startups: tuple  # the start-up parameters of each slot
    messages: tuple
    schema: str = ""  # a backlog has these objects besides those of schema.sql
    topic: str = ""  # see applications.py


def walk(node):
    """Yields a node and all nodes below it, in their order."""
    yield node
    for part in node.parts if isinstance(node, Group) else ():
        yield from walk(part)


def steps_of(node):
    return [part for part in walk(node) if isinstance(part, Step)]


def as_options(settings):
    """Formats pairs of name and value as the start-up parameter `options`."""
    return " ".join(f"-c {name}=" + value.replace(" ", "\\ ") for name, value in settings)


def statements_of(work):
    """Lists (sql, values) of each statement that the handler sql executes for a message."""
    run = [(RUN, (json.dumps([step.sql for step in work.body]), str("catches" in work.tags)))]
    return ([(step.sql, step.values) for step in work.head] + (run if "run" in work.tags else []) +
            [(step.sql, step.values) for step in work.tail])


def pipeline_of(steps):
    return ("pipeline", steps[0].slot, [(step.sql, step.values, step.how == "named") for step in steps])


def operation_of(step):
    if step.how in ("close", "drop"):
        return ("close", step.slot, step.how == "close")
    operation = ("query", step.slot, step.sql, step.copy_data) if step.how == "simple" else pipeline_of([step])
    return ("finish", step.slot, operation) if "end" in step.tags else operation


def operations_of(*nodes):
    """Each operation is the name of a method of program.Program, and its arguments."""
    operations = []
    for node in nodes:
        if isinstance(node, Step):
            operations.append(operation_of(node))
        elif node.kind == "turns":
            operations += operations_of(*node.parts)
        elif node.kind == "threads":
            operations.append(("threads", [operations_of(part) for part in node.body]))
        elif node.kind == "repeat":
            operations.append(("repeat", operations_of(*node.head, *node.body), operations_of(*node.tail)))
        elif node.kind == "sql":
            operations += [("catching" if sql == CAUGHT else "pipeline", 0, [(sql, values, False)])
                           for sql, values in statements_of(node)]
        elif steps := steps_of(node):
            operations.append(pipeline_of(steps) if node.kind == "pipeline" else
                              ("query", steps[0].slot, "; ".join(step.sql for step in steps), ""))
    return operations


def script_of(case, name):
    """Returns the script for program.py.  With several workers a program catches no errors, so inboxd repeats it."""
    messages = [(operations_of(message.work), message.outcome) for message in case.messages]
    return name, case.startups, case.setup.is_parallel, messages


def lines_of(operation):
    """Formats an operation as readable lines.  Connections are called A, B and C."""
    kind, *arguments = operation
    if kind == "threads":
        return [line for number, operations in enumerate(arguments[0], 1)
                for line in [f"-- thread {number}", *(f"  {line}" for part in operations for line in lines_of(part))]]
    if kind == "repeat":
        return [line for part in arguments[0] + arguments[1] for line in lines_of(part)]
    if kind == "finish":
        return [line if "ROLLBACK" in line else f"{line}  -- or ROLLBACK after an error"
                for line in lines_of(arguments[1])]
    name = "ABC"[arguments[0]]
    if kind == "close":
        return [f"{name}: -- closes" + ("" if arguments[1] else " without Terminate")]
    if kind == "query":
        return [f"{name}: {arguments[1]};" + (f"  -- data {arguments[2]!r}" if arguments[2] else "")]
    lines = [f"{name}: {sql};  -- {'prepared' if is_named else 'extended'}" + (f" {list(values)}" if values else "")
             for sql, values, is_named in arguments[1]]
    return [f"{line}, no Sync" for line in lines[:-1]] + lines[-1:]


def lines_of_message(work):
    if work.kind != "sql":
        return [line for operation in operations_of(work) for line in lines_of(operation)]
    head, tail = ([f"{step.sql};" + (f"  -- {list(step.values)}" if step.values else "") +
                   "  -- queued" * (step.how == "queued") + "  -- caught" * (step.sql == CAUGHT) for step in steps]
                  for steps in (work.head, work.tail))
    note = "in the function run()" + (", which catches errors" if "catches" in work.tags else "")
    return head + [f"{step.sql};  -- {note}" for step in work.body] + tail


def text_of(case):
    """Formats a case as readable text."""
    place = "in the options of conninfo" if case.setup.by_conninfo else "by ALTER DATABASE"
    lines = [f"-- {name} = '{value}', {place}" for name, value in case.setup.defaults]
    slots = {step.slot for message in case.messages for step in steps_of(message.work)}
    lines += [f"-- {'ABC'[slot]} connects with {case.startups[slot]}" for slot in sorted(slots) if case.startups[slot]]
    lines += case.schema.splitlines()
    for number, message in enumerate(case.messages, 1):
        lines += [f"{message.change};  -- in another session"] if message.change else []
        lines += [f"-- message {number - back} again" for back in message.duplicates if back < number]
        lines.append(f"-- message {number}" + (", which the program rejects" if message.outcome == "reject" else ""))
        lines += [f"  {line}" for line in lines_of_message(message.work)]
    return "\n".join(lines)
