# SPDX-License-Identifier: MIT
"""What a release has stored of the origin of a parked message, and of the progress of a replay, keeps its meaning."""
from stored_case import Base, cases, names, needs, queues
from witness import Message


class Origins(Base):
    @needs("asked")
    def test_a_delay_that_the_handler_has_asked_for_holds_until_its_end(self):
        for age, left in ("0", ["waiting"]), ("2 hours", []):
            site = self.migrated(age)
            site.environment["ANSWERS"] = "1"
            queue, = queues(site.apart("asked"))
            daemon = site.run([queue])
            site.send(Message(queue, "new"))
            site.settle(daemon, queue)
            daemon.wait_for(lambda: [*self.states(site, queue).values()] == left, "the attempts that are due")

    @needs("refused")
    def test_a_refused_message_is_checked_again(self):
        site = self.migrated()
        message, = site.apart("refused")
        site.operate("parked", "retry", str(message.parked))
        self.await_attempts(site, site.run(["refused"]), "refused")
        self.assertEqual((site.parked()[message.parked], site.effects()), ("failed", []))

    @needs("corrected")
    def test_a_correction_runs_in_the_place_of_its_original(self):
        site = self.migrated("2 hours")
        _, follower, correction = site.apart("corrected")
        site.mend()
        self.await_done(site, site.run(["corrected"]), [correction, follower])
        self.assert_effects(site, [correction, follower])
        self.assertEqual(site.effects(), names([correction, follower]))

    @needs("edited")
    def test_an_edited_message_runs_and_is_erased_with_its_original(self):
        site = self.migrated()
        original, copy = site.apart("edited")
        site.mend()
        self.await_done(site, site.run(["edited"]), [copy])
        self.assert_effects(site, [copy])
        site.operate("erase", "--consumer", "edited", "--text", "edited", "--since", "1d", "--yes")
        self.assertNotIn(original.parked, site.parked())

    @needs("passed")
    def test_a_replay_goes_on_and_does_not_forget_what_it_has_left_behind(self):
        site = self.migrated("2 hours")
        site.mend()
        site.run(["passed"]).wait_for(lambda: site.sql(
            "SELECT FROM @.replay_view WHERE consumer = 'passed' AND state = 'finished'"), "its end")
        self.assertCountEqual(site.effects() + site.facts["passed_already"], names(site.apart("passed")))


def load_tests(_loader, _suite, _pattern):
    return cases(Origins)
