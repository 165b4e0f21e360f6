# SPDX-License-Identifier: MIT
"""This program is the handler under test.  It performs the operations of a message and notes what it has seen.

    program.py DIRECTORY once|long

DIRECTORY/script has the operations (see case.script_of), and each run of a message is appended to DIRECTORY/journal.
The body of a message is its number between two marks.  The direct run uses the class Program, too.
"""
import _thread
import marshal
import posix
import sys
import time

import wire

MARK = "@@"
LAST_READ = "<the value read last>"
CONFLICTS = ("40001", "40P01")
REPEATS_MAX = 200
EXIT_CODES = {"ok": 0, "reject": 65, "retry": 1}


class Program:
    """Holds the connections of one process.  Each is opened at its first use, and again after it was closed."""

    def __init__(self, path, login, startups):
        self.path, self.login, self.startups = path, login, startups
        self.connections = {}
        self.last_read = {}
        self.has_failed = set()

    def run(self, operations, stops_at_error=False):
        """Performs a message, and returns an answer for each operation."""
        answers = self.perform_all(operations, stops_at_error)
        if not stops_at_error:
            for slot in sorted(self.has_failed):
                self.go_on(slot)
        return answers

    def end(self):
        for slot in sorted(self.connections):
            self.connections.pop(slot).close()

    def perform_all(self, operations, stops_at_error=False):
        answers = []
        for kind, *arguments in operations:
            answers.append(getattr(self, kind)(*arguments))
            if stops_at_error and wire.errors_in(answers[-1]):
                break
        return answers

    def go_on(self, slot):
        """Shows that an error was caught: inboxd need not accept a program whose last statement has failed."""
        if slot in self.has_failed and slot in self.connections and self.connections[slot].status == "I":
            self.query(slot, "SELECT 1", "")
        self.has_failed.discard(slot)

    def talk(self, slot, send):
        answer = []
        try:
            if slot not in self.connections:
                parameters = {**self.login, **self.startups[slot]}
                if "options" in self.login and "options" in self.startups[slot]:
                    parameters["options"] = f"{self.login['options']} {parameters['options']}"
                self.connections[slot] = wire.Connection()
                answer += self.connections[slot].open(self.path, parameters)[:-1]
            answer += send(self.connections[slot])
        except OSError:
            self.connections.pop(slot).socket.close()
            answer.append(("error", wire.LOST))
        self.last_read[slot] = next((value[0] for kind, value in answer if kind == "row"), None)
        if wire.errors_in(answer):
            self.has_failed.add(slot)
        return answer

    # The following methods are the operations of a script.

    def query(self, slot, sql, copy_data):
        return self.talk(slot, lambda connection: connection.query(sql, copy_data))

    def pipeline(self, slot, statements):
        filled = [(sql, [self.last_read.get(slot) if value == LAST_READ else value for value in values], is_named)
                  for sql, values, is_named in statements]
        return self.talk(slot, lambda connection: connection.pipeline(filled))

    def catching(self, slot, statements):
        """Goes back to a savepoint if the statements violate a constraint."""
        self.query(slot, "SAVEPOINT own", "")
        answer = self.pipeline(slot, statements)
        is_caught = any(error.startswith("23") for error in wire.errors_in(answer))
        return self.query(slot, "ROLLBACK TO own", "") if is_caught else answer

    def finish(self, slot, operation):
        """Ends a transaction as a careful program does: by a rollback if it has caught an error in it."""
        if slot in self.connections and self.connections[slot].status == "E":
            return self.query(slot, "ROLLBACK", "")
        return self.perform_all([operation])[0]

    def close(self, slot, is_polite):
        self.go_on(slot)
        if slot in self.connections:
            self.connections.pop(slot).close(is_polite)
        return []

    def repeat(self, operations, endings):
        """Repeats work until it has no conflict.  Only other errors are noted: what it reads depends on chance."""
        for _ in range(REPEATS_MAX):
            answers = self.perform_all(operations, stops_at_error=True) + self.perform_all(endings)
            errors = [error for answer in answers for error in wire.errors_in(answer)]
            if not any(error in CONFLICTS for error in errors):
                break
        return [("error", error) for error in errors]

    def threads(self, lists):
        results = [[[("error", "the thread has failed")]] for _ in lists]
        locks = [_thread.allocate_lock() for _ in lists]

        def work(index):
            try:
                results[index] = self.perform_all(lists[index])
            finally:
                locks[index].release()

        for index, lock in enumerate(locks):
            lock.acquire()
            _thread.start_new_thread(work, (index,))
        for lock in locks:
            lock.acquire()
        return [pair for answers in results for answer in answers for pair in answer]


class Handler:
    """Runs the messages of one script after the other; a new script begins with new connections."""

    def __init__(self, directory):
        self.directory = directory
        self.process = f"{posix.getpid()}-{time.monotonic_ns()}"
        self.name = self.program = None
        host, port, user, database = (posix.environ[variable].decode()
                                      for variable in (b"PGHOST", b"PGPORT", b"PGUSER", b"PGDATABASE"))
        self.path, self.login = f"{host}/.s.PGSQL.{port}", {"user": user, "database": database}

    def greet(self):
        """Connects once.  inboxd waits a second for that before it gives a long-running program its first message."""
        connection = wire.Connection()
        connection.open(self.path, self.login)
        connection.close()

    def handle(self, text):
        index = int(text.split(MARK)[1])
        with open(f"{self.directory}/script", "rb") as file:
            name, startups, stops_at_error, messages = marshal.loads(file.read())
        if name != self.name:
            if self.program:
                self.program.end()
            self.name, self.program = name, Program(self.path, self.login, startups)
        operations, outcome = messages[index]
        answers = self.program.run(operations, stops_at_error)
        if stops_at_error and any(wire.errors_in(answer) for answer in answers):
            outcome = "retry"
        with open(f"{self.directory}/journal", "ab", buffering=0) as file:
            file.write(marshal.dumps((self.process, index, outcome, answers)))
        return outcome


def main(directory, kind):
    handler = Handler(directory)
    if kind == "once":
        return EXIT_CODES[handler.handle(sys.stdin.read())]
    handler.greet()
    for line in sys.stdin:
        outcome = handler.handle(line)
        print("ok" if outcome == "ok" else f'{{"outcome": "{outcome}", "reason": "as the script says"}}', flush=True)
    return 0


if __name__ == "__main__":
    posix._exit(main(*sys.argv[1:]))
