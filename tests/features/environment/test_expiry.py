# SPDX-License-Identifier: MIT
"""A queue with `expires` outlives an outage of the database."""
import time

from harness import console
from harness.consumers import Case
from harness.servers import administer

EXPIRES_MS = 8000
PAST_EXPIRY_S = 22  # A quorum queue looks at its time every 5 s.
QUORUM = {"x-queue-type": "quorum"}


class Expiry(Case):
    def prepare(self, arguments, may_configure=True, **options):
        self.site.channel.queue_delete("q")
        self.site.declare("q", **arguments)
        self.needs_real_consumer = QUORUM.items() <= arguments.items() and console(
            'element(2, application:get_key(rabbit, vsn)) >= "4"') == "true"
        vhost, user, rest = f'<<"{self.site.name}">>', '<<"inboxd">>', '<<".*">>' if may_configure else '<<"^$">>'
        self.expire = lambda: console(
            f'rabbit_auth_backend_internal:set_permissions({user}, {vhost}, {rest}, {rest}, <<".*">>, <<"test">>), '
            f'ok = rabbit_policy:set({vhost}, <<"p">>, <<"^q$">>, [{{<<"expires">>, {EXPIRES_MS}}}], 0, <<"queues">>, '
            '<<"test">>)')
        self.site.configure({"broker": {"heartbeat": "2s"}, "consumers": {"c": {
            "queue": "q", "handler": "sql", "options": {"statement": "INSERT INTO t (id, n) VALUES ($1, $2::integer)",
                                                        "parameters": ["json:/id", "json:/n"]}, **options}}},
                            role=self.role)

    def take_database_away(self):
        administer(f"ALTER ROLE {self.role} NOLOGIN")
        administer("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = %s", self.role)

    def assert_outlives(self):
        """The messages come now, so that none has been delivered to a daemon without a consumer."""
        self.send("a", range(50))
        self.expire()
        if self.needs_real_consumer:
            self.daemon.wait_for(lambda: "event=queue_may_expire" in self.daemon.log())
            return
        time.sleep(PAST_EXPIRY_S)
        self.assertNotIn("event=queue_gone", self.daemon.log())
        administer(f"ALTER ROLE {self.role} LOGIN")
        self.drained()
        self.assert_once(50)
        self.assertNotRegex(self.daemon.log(), "event=(broker_lost|queue_may_expire)")

    def start_in_outage(self):
        self.take_database_away()
        self.daemon = self.site.start()
        self.daemon.wait_for(lambda: "event=connected" in self.daemon.log())

    def test_a_classic_queue(self):
        self.prepare({}, may_configure=False)
        self.start_in_outage()
        self.assert_outlives()

    def test_a_quorum_queue_counts_no_delivery(self):
        """With this limit, the queue drops a message that comes back once."""
        self.prepare(QUORUM | {"x-delivery-limit": 0}, may_configure=False)
        self.start_in_outage()
        self.assert_outlives()

    def test_a_quorum_queue_with_a_high_limit_gets_a_consumer(self):
        limit = {"x-delivery-limit": 1000000}
        self.prepare(QUORUM | limit, topology={"type": "quorum", "arguments": limit})
        self.start_in_outage()
        self.needs_real_consumer = False
        self.assert_outlives()

    def lose_database(self, count=1):
        text = self.site.config.read_text()
        daemons = []
        for name in ("inboxd", "second")[:count]:
            config = self.site.configure({}, name=name)
            config.write_text(text.replace("inboxd.run", f"{name}.run"))
            daemons.append(self.site.start(config=config).wait_until_ready())
        self.daemon = daemons[0]
        self.take_database_away()
        self.daemon.wait_for(lambda: "event=paused" in self.daemon.log())
        self.needs_real_consumer = False  # It stays.
        self.assert_outlives()

    def test_a_quorum_queue_whose_single_active_consumer_loses_its_database(self):
        self.prepare(QUORUM | {"x-single-active-consumer": True})
        self.lose_database()

    def test_a_quorum_queue_whose_only_consumer_loses_its_database(self):
        self.prepare(QUORUM, topology={"type": "quorum"})
        self.lose_database()

    def test_a_quorum_queue_whose_two_consumers_lose_their_database(self):
        self.prepare(QUORUM)
        self.lose_database(2)

    def test_a_quorum_queue_with_an_order_and_a_standby(self):
        self.prepare(QUORUM, order={"entity": "json:/tenant"})
        self.lose_database(2)

    def test_a_queue_with_auto_delete_gets_no_consumer(self):
        self.prepare({})
        self.site.channel.queue_delete("q")
        self.site.channel.queue_declare("q", durable=True, auto_delete=True)
        self.start_in_outage()
        self.assert_outlives()
