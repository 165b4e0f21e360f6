# SPDX-License-Identifier: MIT
"""Records what was done and seen in one history.  Times are seconds of this host's clock, which the database shares."""
import math
from dataclasses import dataclass, field

from states import Table
from steps import Content, Settings, Step


@dataclass(frozen=True)
class Row:
    """Holds a row of parked_view."""
    id: int
    content: Content
    state: str
    reason: str
    next_at: float | None
    changed_at: float
    phase: str  # docs/retries.md lists the phases
    effect: str
    committed_at: float | None
    waits_for: str | None
    attempts: int

    @property
    def is_open(self) -> bool:
        return self.state not in ("discarded", "mismatch")

    @property
    def awaits_its_time(self) -> bool:
        return self.waits_for == "time"

    @property
    def is_asleep(self) -> bool:
        """Returns whether its handler has answered "wait"."""
        return self.waits_for == "wake"

    @property
    def is_behind(self) -> bool:
        return self.state in ("waiting", "delayed") and self.next_at is None and self.waits_for not in ("newer", "wake")


@dataclass
class Snapshot:
    """Holds the log, the queue and the parked messages, read in this order between two times."""
    begun: float
    ended: float
    log: str  # has only the lines since the previous snapshot
    queued: int  # includes the resends that are on their way to the queue
    rows: list[Row]

    def rows_of(self, content: Content) -> list[Row]:
        return [row for row in self.rows if row.content == content]

    def is_open(self, content: Content) -> bool:
        return any(row.is_open for row in self.rows_of(content))


@dataclass
class Arrival:
    """A content was sent, moved back or made by an edit.  inboxd has taken it between the two times."""
    content: Content
    begun: float
    ended: float = math.inf
    replaces: Content | None = None
    is_ours: bool = False  # the message is a dead letter that inboxd has published
    is_resent: bool = False  # a handler has published the message


@dataclass
class Call:
    """A call is a request to the endpoint, or a committed call of the SQL function."""
    content: Content
    kind: str
    answer: int | str
    begun: float
    ended: float = math.inf
    is_booked: bool = False


@dataclass
class Booking(Call):
    """Holds a row of the table booking."""
    things: list[int] = field(default_factory=list)
    last_waiter: int | None = None
    xact: str = ""


@dataclass
class Run(Call):
    """Records an attempt of program.py.  It is booked if any of its commits has lasted.

    The answer is 200, fail, reject, retry, wait or busy once the program is about to report that, and else "killed".
    """
    number: int = 0
    plan: str = ""
    is_real: bool = False
    confirmed: int = 0                                  # the program has seen so many commits succeed
    commits: list[float] = field(default_factory=list)  # its rows in the table were written at these times

    @property
    def spares_breaker(self) -> bool:
        if self.answer == "wait":
            return not (self.is_real and self.is_booked)
        return self.answer == "busy" or (self.plan.endswith("-spare") and self.answer != "killed")


@dataclass
class Command:
    """Records a command of an operator.  `contents` are those for which it has reported success."""
    verb: str
    target: int | str
    before: Snapshot
    after: Snapshot
    contents: list[Content]
    refusals: dict[int, str] = field(default_factory=dict)  # maps the id of a row to the reason
    option: str = ""  # is --all, --state, --reason or --key, or empty if the command was given ids


@dataclass
class Erasure(Command):
    """Records inboxctl erase.  `contents` are those that it is meant to remove."""
    found: set[int] = field(default_factory=set)     # find has shown these parked rows just before
    erased: set[int] = field(default_factory=set)    # the actions say that these are erased
    timeouts: set[str] = field(default_factory=set)  # these still wait afterwards


@dataclass
class Period:
    """A daemon may have used these settings between the two times."""
    settings: Settings
    begun: float
    ended: float = math.inf
    is_standby: bool = False


@dataclass
class Replay:
    """Holds a row of replay_view at the end, and what the handler has booked for that replay."""
    state: str
    done: int
    started_at: float
    booked: list[Content]


@dataclass
class Change:
    """Says what one transaction has made of a parked row that was or became failed or discarded."""
    content: Content
    old: str | None
    new: str
    reason: str
    has_run: bool
    is_replay: bool
    by_daemon: bool
    xact: str


@dataclass
class Notice:
    """Holds what the statement of on_failure has committed."""
    content: Content | None
    reason: str
    amount: int | None
    xact: str


@dataclass
class Reply:
    content: Content
    error: str | None
    body: bytes


@dataclass
class Record:
    transitions: Table = field(default_factory=dict)
    steps: list[Step] = field(default_factory=list)
    contents: dict[int, Content] = field(default_factory=dict)
    due_at: dict[Content, float] = field(default_factory=dict)
    deadlines: dict[Content, float] = field(default_factory=dict)
    periods: list[Period] = field(default_factory=list)
    arrivals: list[Arrival] = field(default_factory=list)
    calls: list[Call] = field(default_factory=list)
    commands: list[Command] = field(default_factory=list)
    snapshots: list[Snapshot] = field(default_factory=list)
    kills: list[float] = field(default_factory=list)
    hidden_late: list[Row] = field(default_factory=list)  # these rows were late, and inboxctl did not say so
    hidden_backlog: list[Row] = field(default_factory=list)  # these rows lost their consumer without a warning
    is_replay_stuck: bool = False                         # a replay did not go on without its command
    falsely_sent: int = 0                                 # the history has so many timeouts of tomorrow as sent
    keys: list[str] = field(default_factory=list)         # inbox_view has these keys at the end
    skipped: int | None = None                            # the daemon counted so many as duplicate, stale or ignored
    interrupted: int | None = None                        # the daemon counted so many interrupted attempts
    handled: list[Content | None] = field(default_factory=list)  # the history has these as done; None is erased
    replays: list[Replay] = field(default_factory=list)
    timeout_calls: list[tuple] = field(default_factory=list)  # the committed rows of timeout_call, in their order
    timeouts: set[str] = field(default_factory=set)           # timeout_view has these names at the end
    ticks: list[int] = field(default_factory=list)            # the schedule has published these Unix times
    ticks_due: range = range(0)                               # it was in force during these
    stalls: list[tuple[str, Content]] = field(default_factory=list)  # stalls.py has found these for too long
    provided_at: dict[int, float] = field(default_factory=dict)      # each thing has existed since this time
    leftovers: list[Content] = field(default_factory=list)           # their work has outlasted the answer "wait"
    expired: list[str] = field(default_factory=list)                 # the history has these keys as expired
    changes: list[Change] = field(default_factory=list)
    notices: list[Notice] = field(default_factory=list)
    is_error_hidden: bool = False                                    # status has not shown an error of on_failure
    replies: list[Reply] = field(default_factory=list)
    dead_letters: list[Content] = field(default_factory=list)        # the queue "dead" has these at the end
    notes: list[tuple[float, str]] = field(default_factory=list)

    def has_step(self, verbs: str) -> bool:
        return any(each.verb in verbs.split() for each in self.steps)

    def has_failing_answers(self) -> bool:
        return any(answer != 200 for each in self.steps if each.verb == "answer" for answer in each.arguments)

    def refused(self) -> list[Content]:
        """Returns the requests whose callers were told of a final failure."""
        return [each.content for each in self.replies if each.error in ("rejected", "failed")]

    def erasures(self) -> list[Erasure]:
        return [command for command in self.commands if isinstance(command, Erasure)]

    def runs(self, content: Content | None = None) -> list[Run]:
        """Returns the attempts of programs: all, or those for any content of the same message."""
        return [call for call in self.calls
                if isinstance(call, Run) and (not content or call.content.message == content.message)]

    def log(self, begun: float = 0) -> str:
        return "".join(each.log for each in self.snapshots if each.begun > begun)

    def before(self, time: float) -> Snapshot:
        return next((each for each in reversed(self.snapshots) if each.ended <= time), self.snapshots[0])

    def after(self, time: float) -> Snapshot:
        return next((each for each in self.snapshots if each.begun >= time), self.snapshots[-1])

    def settings(self, begun: float = 0, ended: float = math.inf) -> list[Settings]:
        """Returns all settings that any daemon may have used between the two times."""
        return [period.settings for period in self.periods if period.begun <= ended and period.ended >= begun]

    def arrivals_of(self, content: Content) -> list[Arrival]:
        return [arrival for arrival in self.arrivals if arrival.content == content]

    def first_sent(self, content: Content) -> float:
        return self.arrivals_of(content)[0].begun

    def may_have_arrived(self, content: Content, begun: float, ended: float) -> bool:
        return any(arrival.begun <= ended and arrival.ended > begun for arrival in self.arrivals_of(content))

    def commands_on(self, content: Content, verbs: str, begun: float = 0, ended: float = math.inf) -> list[Command]:
        """Returns the commands that succeeded for any content of the same message, possibly between the two times."""
        return [command for command in self.commands
                if command.verb in verbs.split() and command.before.ended <= ended and command.after.begun >= begun
                and any(other.message == content.message for other in command.contents)]

    def timeline(self) -> str:
        lines, shown = list(self.notes), ""
        for call in self.calls:
            plan = f" ({call.plan}, {'real' if call.is_real else 'at_end'})" if isinstance(call, Run) else ""
            lines.append((call.begun, f"    content {call.content.number} runs{plan}: {call.answer}"))
            if call.is_booked:
                lines.append((call.ended, f"    content {call.content.number} is BOOKED"))
        for snapshot in self.snapshots:
            text = ", ".join(f"{row.content.number} {row.state} ({row.reason})" for row in snapshot.rows)
            if text != shown:
                lines.append((snapshot.ended, f"    parked: {(shown := text) or 'nothing'}"))
        lines.sort(key=lambda line: line[0])
        ends = [f"on_failure: content {each.content and each.content.number} ({each.reason})" for each in self.notices]
        ends += [f"reply: content {each.content.number} ({each.error or 'done'})" for each in self.replies]
        lines += [(lines[-1][0], f"    {text}") for text in ends]
        return "".join(f"{time - lines[0][0]:6.2f}  {text}\n" for time, text in lines)
