# SPDX-License-Identifier: MIT
"""A broker with relaxed checks accepts a declaration that an existing quorum queue does not match."""
from harness import console, run
from harness.consumers import Case

LIMIT = {"x-delivery-limit": 1000000}


class RelaxedChecks(Case):
    def setUp(self):
        if '"3.' in console("rabbit_misc:version()"):
            self.skipTest("this RabbitMQ has no default delivery limit")
        super().setUp()
        console("application:set_env(rabbit, quorum_relaxed_checks_on_redeclaration, true)")
        self.addCleanup(console, "application:set_env(rabbit, quorum_relaxed_checks_on_redeclaration, false)")

    def warns(self, arguments, **topology):
        self.site.channel.queue_delete("q")
        self.site.declare("q", **{"x-queue-type": "quorum", **arguments})
        config = self.configure(topology={"arguments": LIMIT, **topology})
        return "may drop a message" in run([self.site.build.inboxd, "-c", config, "--check", "--connect"]).stderr

    def test_a_declared_limit_counts_only_if_the_queue_has_it(self):
        self.assertTrue(self.warns({}))
        self.assertTrue(self.warns({}, type="classic"))
        self.assertFalse(self.warns(LIMIT))
