# SPDX-License-Identifier: MIT
"""What a release knew of real commits still holds: committed work is repeated only if somebody asks for that."""
import witness
from stored_case import Base, cases, names, needs, queues
from witness import Message


class Commits(Base):
    """The effects of the recording are not restored, so each effect is a run after the migration."""

    def migrated(self, age="2 hours"):
        site = super().migrated(age)
        site.environment["ANSWERS"] = "yes"
        return site

    @needs("real")
    def test_committed_work_is_repeated_only_if_the_program_the_configuration_or_an_operator_asks(self):
        site = self.migrated()
        done, failed, retried, complete, incomplete, killed = site.apart("real")
        self.assertEqual(site.sql("SELECT DISTINCT effect, committed_at < now() FROM @.parked_view "
                                  "WHERE queue IN ('real', 'real_again')"), [("committed", True)])
        daemon = site.run(["real", "real_again"])
        self.await_done(site, daemon, [retried, killed])
        site.send(done, failed, complete, incomplete, retried)
        site.settle(daemon, "real")
        self.await_attempts(site, daemon, "real")
        self.assertEqual(self.states(site, "real"),
                         {failed.key: "failed", complete.key: "unresolved", incomplete.key: "unresolved"})
        self.assertCountEqual(site.effects(), names([retried, killed]))

        site.operate("parked", "retry", str(incomplete.parked), status=1)
        site.operate("parked", "retry", str(failed.parked))
        site.operate("parked", "resolve", "done", str(complete.parked))
        site.operate("parked", "resolve", "again", str(incomplete.parked))
        self.await_done(site, daemon, [failed, complete, incomplete])
        self.assertCountEqual(site.sql("SELECT name, idempotency_key FROM effect"), [
            (message.name, message.idempotency_key) for message in (retried, killed, failed, incomplete)])

    @needs("interrupted")
    def test_a_message_whose_daemon_has_died_is_unresolved_only_if_it_has_committed(self):
        site = self.migrated()
        marked, unmarked, undecided = messages = site.apart("interrupted")
        daemon = site.run(queues(messages))
        site.send(*messages, Message(marked.queue, "follower", {"entity": "e"}))
        site.settle(daemon, *queues(messages))
        self.assertEqual(site.effects(), [unmarked.name])
        self.assertEqual(self.states(site, *queues(messages)),
                         {marked.name: "unresolved", "follower": "waiting", undecided.name: "unresolved"})

    @needs("interrupted")
    def test_such_a_message_runs_again_if_the_configuration_says_so_when_it_comes_back(self):
        site = self.migrated()
        messages = site.apart("interrupted")
        daemon = site.run(queues(messages), interrupted="retry")
        site.send(*messages, *messages)
        site.settle(daemon, *queues(messages))
        self.await_attempts(site, daemon, *queues(messages))
        self.assertCountEqual(site.effects(), names(messages))

    @needs("jobs")
    def test_a_job_that_has_committed_needs_a_decision(self):
        site = self.migrated()

        def once(key, *flags, fingerprint="content"):
            return site.ctl("once", "--conninfo", site.conninfo(site.role_of["client"]), "--schema", site.schema,
                            "--consumer", "jobs", "--key", key, "--fingerprint", fingerprint, "--commit", "real",
                            *flags, "--", *witness.COMMITTER, status=None).returncode
        keys = "done", "fail", "kill", "hang", "early"
        self.assertEqual([once(key) for key in keys], [0, 1, 1, 1, 0])
        self.assertEqual(once("done", fingerprint="other"), 65)
        self.assertEqual(site.effects(), ["early"])
        self.assertEqual([once("fail", "--resolve", "again"), once("kill", "--resolve", "done"),
                          once("hang", "--interrupted", "retry"), *map(once, keys)], [0] * 8)
        self.assertEqual(site.effects(), ["early", "fail", "hang"])


def load_tests(_loader, _suite, _pattern):
    return cases(Commits)
