# SPDX-License-Identifier: MIT
"""Runs directly on PostgreSQL what inboxd has committed, and compares the two.

Each message is either done, with the answers and the tables of the direct run, or it has failed with a reason and has
left nothing.  With `commit: real` each message runs once, is never refused, and keeps its commits.  Unless the setup
asks for batches, only the last message of a transaction may do more than plain INSERTs.
"""
import re
from typing import NamedTuple

from case import lines_of, operations_of, statements_of, steps_of
from program import Program
from refusals import excuses
from wire import LOST, errors_in

# These are the errors, and classes of errors, that generated statements get from PostgreSQL.
OWN_ERRORS = ("22", "23", "25", "26", "34", "3B", "3F", "40001", "42", "55000", "55006", "55P03")
NO_REFUSALS = ("crashed", "timed_out", "broken", "daemon_crashed")
FOR_SESSION = re.compile(r"(?:SET |set_config\(')(timezone|datestyle)(?: = |', )'?([\w/]+)(?![^;]*, true\))")
PLAIN_INSERT = re.compile(r"INSERT INTO [\w (),]+ VALUES \([$\d, ]+\)( ON CONFLICT.* DO NOTHING)?")


class Difference(Exception):
    """Shrinking preserves `kind`.  `place` tells similar differences apart, and `text` is printed in the report."""

    def __init__(self, kind, place, text):
        super().__init__(kind, place, text)
        self.kind, self.place, self.text = kind, place, text


class Refusal(NamedTuple):
    excuse: str
    reason: str


def compare(case, result, direct):
    """Raises the first Difference between the Result of inboxd and the database `direct`.  Returns the refusals."""
    direct.start_over(case.schema)
    if case.setup.is_sql:
        compare_errors(result, run_statements(case, direct))
        compare_tables(result.rows, direct.rows())
        check_sharing(case, result)
        return []
    check_journal(case, result)
    answers = replay(case, result, direct)
    compare_tables(result.rows, direct.rows())
    if not case.setup.is_parallel:
        for run, expected in answers:
            compare_answers(case, run, expected)
    refusals = [check_refusal(case, index, failure) for index, failure in enumerate(result.failures) if failure]
    return list(filter(None, refusals))


def reason_of(failure):
    """Returns the reason of a failure without what differs from case to case."""
    return re.sub(r"case\d+-\d+|differential_\w+", "...", f"{failure.sqlstate} {failure.detail}".strip())[:200]


def committed_runs(result):
    """Returns where the committed runs are in the journal.  Each message that is done has committed its last run."""
    return set({run.index: place for place, run in enumerate(result.runs) if not result.failures[run.index]}.values())


def check_journal(case, result):
    outcomes = {run.index: run.outcome for run in result.runs}
    for index, failure in enumerate(result.failures):
        if not failure and outcomes.get(index) != "ok":
            raise Difference("done without ok", "", f"message {index + 1} is done, but its last run has not said so")
    if case.setup.is_real and sorted(run.index for run in result.runs) != list(range(len(case.messages))):
        raise Difference("not run once", "", f"these messages have run: {[run.index + 1 for run in result.runs]}")
    answered = set()
    for run in result.runs:
        if (run.process, run.index) in answered:
            raise Difference("given again", "", f"a process has answered message {run.index + 1} with ok, "
                             "and has got it again")
        if run.outcome == "ok":
            answered.add((run.process, run.index))


def replay(case, result, direct):
    """Performs the runs of each process up to its last committed one.  Returns (run, answers) for the committed."""
    committed = set(range(len(result.runs))) if case.setup.is_real else committed_runs(result)
    last_of = {result.runs[place].process: place for place in sorted(committed)}
    answers, program = [], None
    try:
        for place, run in enumerate(result.runs):
            if place > last_of.get(run.process, -1):
                continue
            program = program or Program(direct.socket_path, direct.login, case.startups)
            operations = operations_of(case.messages[run.index].work)
            if place in committed:
                answers.append((run, program.run(operations)))
                if any(LOST in errors_in(answer) for answer in answers[-1][1]):
                    raise Difference("error of the test", "", f"message {run.index + 1} hangs on PostgreSQL itself")
            else:
                replay_uncommitted(program, operations, run, direct)
            if place == last_of[run.process]:
                program.end()
                program = None
    finally:
        if program:
            program.end()
    return answers


def replay_uncommitted(program, operations, run, direct):
    """Replays a run that was rolled back.  Its process has lived on, so only its changes of the sessions stay."""
    def as_it_went(operation, answer):
        errors = errors_in(answer)
        if operation[0] == "threads" or all(error.startswith(OWN_ERRORS) for error in errors):
            return operation
        return ("close", operation[1], False) if LOST in errors else ("query", operation[1], "SELECT 1 / 0", "")

    before = direct.rows()
    program.run(list(map(as_it_went, operations, run.answers)))
    if direct.rows() != before:
        raise Difference("lives on after a lost commit", "", f"message {run.index + 1} was rolled back after the "
                         "program had committed a part of it, and the same process has done later messages")


def run_statements(case, direct):
    """Gives each message a transaction and a fresh session.  Returns the SQLSTATE of each, or None."""
    program, errors = Program(direct.socket_path, direct.login, case.startups), []
    try:
        for message in case.messages:
            direct.change(message.change)
            answers = program.run([("query", 0, "BEGIN", ""), *operations_of(message.work)], stops_at_error=True)
            answers.append(program.query(0, "COMMIT", ""))
            errors.append(next((error for answer in answers for error in errors_in(answer)), None))
            program.query(0, "DISCARD ALL", "")
    finally:
        program.end()
    return errors


def compare_errors(result, errors):
    for number, (failure, error) in enumerate(zip(result.failures, errors), 1):
        if (failure.sqlstate if failure else None) != error:
            got = f"fails: {failure.reason} {reason_of(failure)}" if failure else "is done"
            raise Difference("outcomes differ" if error else "refused", error or reason_of(failure),
                             f"message {number}\n  PostgreSQL: {f'fails with {error}' if error else 'is done'}\n"
                             f"  inboxd:     {got}")


def check_sharing(case, result):
    for indexes in () if case.setup.asks_for_batches else result.batches:
        texts = {sql for index in indexes[:-1] for sql, _ in statements_of(case.messages[index].work)}
        if not all(map(PLAIN_INSERT.fullmatch, texts)):
            raise Difference("shared transaction", "", f"messages {[index + 1 for index in indexes]} have shared one")


def compare_tables(got, expected):
    if got == expected:
        return
    lines = [f"  only {side}: {table} {row}" + (f", {count} times" if count > 1 else "")
             for side, rows in (("on PostgreSQL", expected - got), ("under inboxd ", got - expected))
             for (table, row), count in sorted(rows.items(), key=str)[:8]]
    tables = sorted({table for table, _ in (expected - got) + (got - expected)})
    raise Difference("tables differ", " ".join(tables), "\n".join(["rows", *lines]))


def settings_in_doubt(work):
    """Returns the names that a function sets for the session, to the value that an earlier step has set locally."""
    steps, names = steps_of(work), set()
    for position, step in enumerate(steps):
        found = "stays" in step.tags and FOR_SESSION.search(step.sql)
        if found and any(found[1] in each.sql.lower() and found[2] in f"{each.sql} {each.values}"
                         for each in steps[:position]):
            names.add(found[1])
    return names


def without_last_reports(answers, names):
    return [*answers[:-1], [(kind, value) for kind, value in answers[-1]
                            if kind != "setting" or value.partition("=")[0].lower() not in names]]


def compare_answers(case, run, answers):
    work, given = case.messages[run.index].work, run.answers
    # A function may set for the session what is set locally already.  inboxd cannot see that, so the report of the
    # commit may be wrong.  It refuses any further statement.
    if (names := settings_in_doubt(work)) and ("tag", "COMMIT") in answers[-1]:
        given, answers = without_last_reports(given, names), without_last_reports(answers, names)
    for operation, got, expected in zip(operations_of(work), given, answers):
        if got != expected:
            lines = lines_of(operation)
            place = " instead of ".join(" ".join(errors_in(answer)) or "no error" for answer in (got, expected))
            raise Difference("answers differ", place if errors_in(got) != errors_in(expected) else "values", "\n".join([
                f"in message {run.index + 1}", *(f"  {line}" for line in lines),
                f"  PostgreSQL: {text_of(expected)}", f"  inboxd:     {text_of(got)}"]))


def text_of(answer):
    return ", ".join(f"{kind} {value}" for kind, value in answer)


def check_refusal(case, index, failure):
    """Returns the Refusal, or None if the program itself has rejected the message."""
    text = f"message {index + 1} has failed: {failure.reason} {failure.sqlstate} {failure.detail}"
    if failure.reason in NO_REFUSALS or not failure.detail:
        raise Difference("failed without a reason", failure.reason, text)
    if case.messages[index].outcome == "reject":
        return None
    allowed = excuses(case, index, failure.detail)
    if not allowed:
        raise Difference("refused", reason_of(failure), f"{text}\n  it is of a kind that inboxd must give")
    return Refusal(min(allowed), reason_of(failure))
