# SPDX-License-Identifier: MIT
"""Has fixed and generated histories in which commits are lost.  firm.py and trader.py explain the steps."""
import random
import sys

from harness import ROOT

sys.path.append(str(ROOT / "tests/generated/histories"))
from steps import Step, parse, step, text_of  # noqa: E402, F401

FIXED = {
    "a_timeout_has_fired": "start; cut; order 1; order 2; fire; failover; recover",
    "other_content_was_refused": "start; cut; order 1; order 1 amount=9999; failover; recover",
    "a_duplicate_differs": "start; cut; order 1; order 1 stamp=1; failover; recover",
    "a_newer_entry_is_in_the_queue": "start; entry 1; cut; entry 2; failover; entry 3; recover",
    "a_newer_version_is_in_the_queue": "start version=yes; entry 1; cut; entry 2; entry 3; failover; entry 4; recover",
    "the_host_dies_with_the_primary": "start; spare; entry 1; cut; entry 2; order 3; failover vanish; recover",
    "a_daemon_was_retired": "start; spare; cut; pay 1; pay 2; failover; recover",
    "a_postponement_is_lost": "start; pay 1; cut; pay 1 hours=2; failover; hour; recover",
    "a_draft_was_superseded": "start; price 1; cut; price 2; price 3; failover; recover; price 4",
    "a_customer_was_erased": "start; order 1; cut; order 2; erase 1; erase 2; failover; recover",
    "a_correction_had_failed": "start; close; order 1; cut; order 1 stamp=1; order 2; order 2; failover; recover",
    "only_a_vanished_daemon_knows_outcomes":
        "start; close; order 1; cut; order 1 stamp=1; price 2; pay 3; failover vanish; recover",
    "a_copy_had_restarted_a_correction":
        "start; close; order 1; order 1 amount=9999; cut; open; order 1; failover; recover",
    "a_receipt_overtakes_its_order": "start; cut; order 1; order 2; failover; receipt 1; recover",
    "a_receipt_comes_before_the_gap_is_found": "start; cut; order 1; replace; failover; receipt 1; recover",
    "an_order_had_failed": "start; cut; close; order 1; order 2; open; retry 2; failover; recover",

    # A loss must be noticed.
    "a_dump_is_restored_under_the_daemon": "start by=plain; pay 1; cut; hour; order 2; entry 3; restore; recover",
    "only_a_stopped_daemon_survives_a_dump": "start by=dump; spare; pay 1; cut; hour; entry 2; restore vanish; recover",
    "only_a_bystander_survives_a_dump": "start by=dump bystander=yes; entry 1; cut; entry 2; restore vanish; recover",
    "no_daemon_survives_a_backup": "start by=backup; entry 1; cut; entry 2; call 3; restore vanish; recover",
    "the_synchronous_standby_was_off": "start by=sync; entry 1; cut; entry 2; failover vanish; recover",

    # Nothing may act again.
    "the_host_dies_during_a_call": "start; cut; dial 1; failover vanish; recover",
    "a_large_discard_is_lost": "start; letters 1100; cut; shred; failover; hour; recover",
    "the_backup_is_from_a_replay":
        "start by=backup; call 1; call 2; call 3; call 4; call 5; replay; cut; restore vanish place=elsewhere; recover",

    # The recovery must repeat what has happened.
    "timeouts_become_due_in_the_recovery": "start; cut; order 1; order 2; receipt 1; failover; recover slowly",
    "a_receipt_was_too_late": "start; cut; order 1; order 2 due=1; fire; receipt 1; receipt 2; failover; recover",
    "a_receipt_was_too_late_for_an_older_order": "start; order 1; cut; fire; receipt 1; failover; recover",
    "two_queues_are_joined": "start; cut; receipt 1; pack 1; pack 2; receipt 2; failover; recover",
    "a_call_has_a_follow_up": "start; cut; charge 1; failover; recover",
    "the_gap_is_resolved_too_early": "start; cut; order 1; entry 2; failover; resolve; recover",
    "a_mail_was_sent_after_the_commit": "start; cut; mail 1; failover; recover",
    "an_erasure_is_lost_with_the_host": "start; cut; order 1; erase 1; failover vanish; recover",

    # Each message must come to the same end.
    "refunds_wait_across_the_loss":
        "start; refund 1; refund 2; cut; order 1; refund 3; order 3; refund 4; refund 5; failover; refund 6; order 4; "
        "recover; order 2; order 6",
    "a_refund_overtakes_its_lost_order": "start by=dump; cut; order 1; restore; refund 1; recover",
    "refunds_were_done_before_their_deadline":
        "start; order 1; refund 2 ttl=8; cut; order 2; refund 1 ttl=5; refund 3 ttl=5; order 3; failover; lapse; "
        "recover",
    "refunds_had_expired":
        "start; order 1; refund 2 ttl=5; cut; refund 1 ttl=0; refund 3 ttl=3; lapse; order 2; order 3; failover; "
        "recover",
    "only_a_vanished_daemon_knows_of_deadlines":
        "start; order 1; order 2; cut; refund 1 ttl=5; refund 2 ttl=0; lapse; failover vanish; recover",
    "imports_had_failed": "start; import 1; import 2 hours=1; cut; import 3; hour; failover; import 4; recover"}

MESSAGES = {"order": 8, "copy": 6, "entry": 7, "pay": 4, "correct": 5, "receipt": 6, "pack": 5, "call": 2, "charge": 2}
FIRM = {"close": 1, "open": 3, "fire": 3, "price": 3, "mail": 2, "rush": 2}
COMMANDS = {"erase": 2, "retry": 1, "discard": 1, "letters": 1, "shred": 3}


class Business(random.Random):
    """Each subject has a number of its own, and few enough of them exist that the steps meet each other."""

    def __init__(self, seed: int):
        super().__init__(seed)
        self.number, self.amounts = 0, [10, 9999]
        self.orders: list[int] = []
        self.unpaid: list[int] = []
        self.unpacked: list[int] = []
        self.fired: set[int] = set()  # The timeouts of these orders have fired.
        self.payments: list[int] = []
        self.calls: list[int] = []
        self.has_letters = False

    def new(self, *lists: list[int]) -> int:
        self.number += 1
        for each in lists:
            each.append(self.number)
        return self.number

    def take(self, numbers: list[int]) -> int:
        return numbers.pop(self.randrange(len(numbers)))

    def next_step(self, weights: dict[str, int]) -> Step:
        needs = {"copy": self.orders, "erase": self.orders, "retry": self.orders, "receipt": self.unpaid,
                 "pack": self.unpacked, "correct": self.payments, "discard": self.payments,
                 "letters": not self.has_letters, "shred": self.has_letters}
        weights = {verb: weight for verb, weight in weights.items() if needs.get(verb, True)}
        verb, = self.choices(list(weights), list(weights.values()))
        match verb:
            case "order":
                return step(verb, self.new(self.orders, self.unpaid, self.unpacked))
            case "rush":
                self.fired.add(self.new(self.orders, self.unpaid, self.unpacked))
                return step("order", self.number, due=1)
            case "copy":
                return step("order", self.choice(self.orders), amount=self.choice(self.amounts),
                            stamp=self.randrange(2))
            case "receipt" | "pack":
                return step(verb, self.take(needs[verb]))
            case "entry":
                return step(verb, self.new(), account=self.choice("xxy"))
            case "price" | "charge" | "mail":
                return step(verb, self.new())
            case "call":
                return step(verb, self.new(self.calls))
            case "pay" | "correct":
                return step("pay", self.new(self.payments) if verb == "pay" else self.choice(self.payments),
                            hours=self.choice([1, 1, 2]), amount=self.randrange(100))
            case "erase" | "retry" | "discard":
                return step(verb, self.choice(needs[verb]))
            case "letters":
                self.has_letters = True
                return step(verb, self.choice([3, 3, 3, 1100]))
            case "fire":
                self.fired.update(self.orders)
        return step(verb)

    def some_steps(self, weights: dict[str, int], least: int, most: int) -> list[Step]:
        return [self.next_step(weights) for _ in range(self.randint(least, most))]


class Generator(Business):
    def __init__(self, seed: int):
        super().__init__(seed)
        self.has_endings = seed % 2 == 1

    def steps(self) -> list[Step]:
        steps = self.steps_of_a_loss()
        return self.with_endings(steps) if self.has_endings else steps

    def with_endings(self, steps: list[Step]) -> list[Step]:
        """Puts refunds and imports between the steps.  A refund may come before or after its order."""
        verbs = [each.verb for each in steps]
        lost = range(verbs.index("restore" if "restore" in verbs else "failover") + 1, verbs.index("recover") + 1)
        places = [place for place in range(1, len(steps))
                  if verbs[place - 1] not in ("dial", "replay", "resolve") and verbs[place] != "resolve"]
        added = [(self.choice(places), [step("import", self.new())]) for _ in range(2)]
        for number in self.sample(self.orders, min(len(self.orders), 4)):
            place = self.choice(places)
            # A refund may rightly expire while its order is lost.  No other step may race with a deadline.
            ttl = None if place in lost else self.choice([None, None, 0, 5])
            added.append((place, [step("refund", number, **{} if ttl is None else {"ttl": ttl})] +
                          [step("lapse")] * bool(ttl)))
        for place, more in sorted(added, key=lambda each: -each[0]):
            steps[place:place] = more
        return steps

    def steps_of_a_loss(self) -> list[Step]:
        way = self.choice(["standby", "standby", "standby", "sync", "backup", "backup", "dump", "plain"])
        fate = self.choice(["", "", "crash", "vanish", "vanish", "replace"])
        place = {} if way in ("standby", "sync") else {"place": self.choice(["same", "elsewhere"])}
        has_bystander = fate == "vanish" and place.get("place") != "elsewhere" and self.randrange(3) == 0
        is_heard = fate in ("", "crash")
        steps = [step("start", by=way, version=self.choice(["no", "yes"]), group=self.choice(["no", "yes"]),
                      **{"bystander": "yes"} if has_bystander else {})]
        hosts = {} if has_bystander else {"spare": 3, "replace": 2}
        steps += [self.next_step({"order": 1, "entry": 1, "call": 1})]
        steps += self.some_steps(MESSAGES | FIRM | COMMANDS | hosts | {"hour": 1}, 0, 8)
        steps += [step("replay")] * (bool(self.calls) and self.randrange(2))
        first, fired_before = len(steps), set(self.fired)
        # Nobody knows of the simulated hours that only a vanished daemon has seen.
        steps += [step("cut"), *self.some_steps(
            MESSAGES | FIRM | COMMANDS | ({"hour": 1, "kill": 1} if is_heard else {}), 1, 12)]
        if fate == "replace":
            steps += [step("replace")]
        elif self.randrange(4) == 0:
            steps += [step("dial", self.new())]
        steps += [step("restore" if place else "failover", *[fate] * (fate in ("crash", "vanish")), **place)]
        self.amounts = [5555]  # A copy with the same amount would rightly take the place of a lost order.
        # A timeout that a simulated day has fired in the gap is not due in the database, so it is not doubted.
        self.unpaid = [number for number in self.unpaid if number not in self.fired - fired_before]
        if self.randrange(8) == 0:  # That gives up the order of lost and new messages, so none comes between.
            steps += [step("resolve")]
        else:
            steps += self.some_steps(MESSAGES | {"entry": 15, "kill": 1}, 0, 4) + [step("hour")] * self.randrange(2)
        last = dict(MESSAGES)
        if step("hour") in steps[first:]:  # A simulated hour has not passed for a payment that comes back.
            del last["correct"]
        return steps + [step("recover", *["slowly"] * (self.randrange(3) == 0)), self.next_step(last)]
