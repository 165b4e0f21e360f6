# SPDX-License-Identifier: MIT
"""Tests "Clusters" of docs/production.md: two daemons work while queue leaders, a daemon and the primary die."""
import json
import os
import signal
import sys
import time
import unittest

from cluster import Cluster
from harness import HttpServer, console, query
from load import CLEAN, Publisher, compare

NODES = ["rabbitmq", "rabbitmq-2", "rabbitmq-3"]
# The rates are in messages a second.  The consumer "outbox" publishes its messages to "relayed".
RATES = {"plain": 60, "ordered": 60, "outbox": 30, "http": 30}
CONSUMERS = [*RATES, "relayed"]
ORDERED = ["ordered", "outbox", "relayed"]
CONFIGURATION = """
x-unordered: &unordered
  topology: {type: quorum}
x-ordered: &ordered
  order: {entity: json:/account}
  topology: {type: quorum, arguments: {x-single-active-consumer: true}}
defaults: {workers: 2}
consumers:
  plain:
    <<: *unordered
    queue: plain
    dedup: ${DEDUP:-inbox}
    handler: sql
    options: {statement: "INSERT INTO effects VALUES ('plain', $1)", parameters: [json:/id]}
  ordered:
    <<: *ordered
    queue: ordered
    handler: sql
    options: {statement: "INSERT INTO effects VALUES ('ordered', $1)", parameters: [json:/id]}
  outbox:
    <<: *ordered
    queue: outbox
    outbox: true
    handler: sql
    options:
      parameters: [json:/id]
      statements:
        - INSERT INTO effects VALUES ('outbox', $1)
        - statement: SELECT messaging.publish('', 'relayed', $1::text, order_key => $2)
          parameters: [body, json:/account]
  relayed:
    <<: *ordered
    queue: relayed
    handler: sql
    options: {statement: "INSERT INTO effects VALUES ('relayed', $1)", parameters: [json:/id]}
  http:
    <<: *unordered
    queue: http
    handler: http
    handler_timeout: 15s
    options:
      url: ${ENDPOINT}
      reconcile: {url: "${ENDPOINT}{json:/id}"}
"""


def say(text):
    print(f"\n  {time.strftime('%H:%M:%S')} {text}", end=" ", file=sys.stderr, flush=True)


class Failover(unittest.TestCase):
    def respond(self, request):
        """The endpoint ignores the idempotency key, so a repeated call is a repeated effect."""
        if request.method == "GET":
            return 200 if int(request.path[1:]) in self.calls else 404
        self.calls.append(json.loads(request.body)["id"])
        return 200

    def begin(self, name, nodes, is_synchronous, configuration=CONFIGURATION, **variables):
        self.cluster = cluster = Cluster(self, name)
        for node in nodes[1:]:
            cluster.join(node)
        cluster.sql("CREATE TABLE effects (consumer text, number integer, place bigserial)")
        self.calls = []
        endpoint = self.enterContext(HttpServer(self.respond, ("GET", "POST")))
        cluster.environment.update(variables, ENDPOINT=endpoint.url + "/")

        # The standby must not connect anew while the replication is held.  It is copied before the second setting, so
        # it needs no standby of its own when it is promoted.
        self.as_admin("ALTER SYSTEM SET wal_receiver_timeout = 0")
        cluster.servers.control("copy")
        self.as_admin(f"ALTER SYSTEM SET synchronous_standby_names = '{'*' * is_synchronous}'")
        self.as_admin("SELECT pg_reload_conf()")
        cluster.wait_for(lambda: self.as_admin("SELECT state, sync_state FROM pg_stat_replication")
                         == [("streaming", "sync" if is_synchronous else "async")])

        # The standby is the first host, and must be passed over.
        ports = ",".join(map(cluster.servers.port, ("standby", "postgres")))
        cluster.configure({"broker": {"uri": list(cluster.urls.values())}, "runtime_directory": None,
                           "database": {"conninfo": cluster.conninfo(host="127.0.0.1,127.0.0.1", port=ports)}},
                          text=configuration)
        cluster.ctl("migrate")
        self.daemons = {}
        for daemon in ("first", "second"):  # the first daemon is the single active consumer
            self.start_daemon(daemon)

        self.publishers = {queue: Publisher(cluster.urls.values(), rate, queue=queue) for queue, rate in RATES.items()}
        for publisher in self.publishers.values():
            self.addCleanup(publisher.abandon)
            publisher.start()
        self.wait_for_new_work()

    def as_admin(self, statement):
        return query(self.cluster.admin, statement)

    def start_daemon(self, name):
        os.makedirs(self.directory_of(name), exist_ok=True)
        self.daemons[name] = self.cluster.start(RUNTIME_DIRECTORY=self.directory_of(name))
        self.wait_until_consuming(name)

    def directory_of(self, daemon):
        return os.path.join(self.cluster.directory, daemon)

    def wait_until_consuming(self, daemon):
        directory = self.directory_of(daemon)
        self.cluster.wait_for(lambda: self.cluster.states(directory) == ["consuming"] * len(CONSUMERS))

    def effects(self, consumer):
        if consumer == "http":
            return list(self.calls)
        return [row[0] for row in self.cluster.sql("SELECT number FROM effects WHERE consumer = %s ORDER BY place",
                                                   consumer)]

    def published(self, consumer):
        return self.publishers["outbox" if consumer == "relayed" else consumer].count

    def wait_for_new_work(self, failure=lambda: None):
        """Causes a failure, and waits until each consumer has handled a later message.  Says how long each took."""
        begun, seconds = time.monotonic(), {}
        failure()
        numbers = {consumer: self.published(consumer) + 10 for consumer in CONSUMERS}

        def all_have_worked():
            for consumer in numbers.keys() - seconds.keys():
                if max(self.effects(consumer), default=0) >= numbers[consumer]:
                    seconds[consumer] = time.monotonic() - begun
            return len(seconds) == len(numbers)

        self.cluster.wait_for(all_have_worked)
        times = ", ".join(f"{consumer} {seconds[consumer]:.1f} s" for consumer in CONSUMERS)
        return f"new work after: {times}; load average {os.getloadavg()[0]:.1f}"

    def leader_of(self, queue):
        """Returns the node that says that it leads the queue, provided that all three nodes are members."""
        for node in NODES:
            if console(f'{{ok, Q}} = rabbit_amqqueue:lookup(rabbit_misc:r(<<"/">>, queue, <<"{queue}">>)), '
                       "case ra:members({element(1, amqqueue:get_pid(Q)), node()}) of "
                       "{ok, [_, _, _], {_, Leader}} -> Leader =:= node(); _ -> false end",
                       node, check=False) == "true":
                return node
        return None

    def leaders(self):
        leaders = {}
        self.cluster.wait_for(lambda: leaders.update({queue: self.leader_of(queue) for queue in CONSUMERS})
                              or all(leaders.values()))
        return leaders

    def kill_leaders(self):
        """Each queue loses its leader at least once, and each node dies at least once."""
        queues, nodes = list(CONSUMERS), list(NODES)
        while queues or nodes:
            leaders = self.leaders()
            node = leaders[queues[0]] if queues else nodes[0]
            times = self.wait_for_new_work(lambda: self.cluster.servers.control("end", node, "KILL"))
            led = [queue for queue in CONSUMERS if leaders[queue] == node]
            say(f"killed {node}, leader of {', '.join(led) or 'none'}; {times}")
            self.cluster.servers.control("begin", node)
            self.wait_for_new_work()
            queues = [queue for queue in queues if queue not in led]
            nodes = [each for each in nodes if each != node]

    def kill_daemon(self, name):
        say(f"killed the {name} daemon; {self.wait_for_new_work(self.daemons[name].kill)}")
        self.start_daemon(name)

    def waiting_commits(self):
        return set(self.as_admin("SELECT pid, backend_xid::text FROM pg_stat_activity WHERE wait_event = 'SyncRep'"))

    def hold_replication(self):
        """From now on the primary has commits that the standby will never get."""
        [(sender,)] = self.as_admin("SELECT pid FROM pg_stat_replication")
        os.kill(sender, signal.SIGSTOP)

    def end_waiting_commits(self):
        """Ends the commits that wait for the standby.

        Their keys become visible on the primary alone, so the next attempt must not acknowledge at once.
        """
        for how in ("cancel", "terminate"):
            ended = self.wait_for_waiting_commits()
            self.as_admin(f"SELECT pg_{how}_backend(pid) FROM unnest(ARRAY{[pid for pid, _ in ended]}) pid")
            self.cluster.wait_for(lambda: not ended & self.waiting_commits())
        self.wait_for_waiting_commits()

    def wait_for_waiting_commits(self):
        """Waits until each consumer that the publishers feed has a commit that waits for the standby."""
        self.cluster.wait_for(lambda: {(f"inboxd {consumer}",) for consumer in RATES} <= set(self.as_admin(
            "SELECT application_name FROM pg_stat_activity WHERE wait_event = 'SyncRep'")))
        return self.waiting_commits()

    def promote(self):
        cluster = self.cluster
        cluster.servers.control("end", "postgres", "QUIT")
        cluster.admin = cluster.connect("postgres", port=cluster.servers.port("standby"))
        self.assertEqual([(True,)], self.as_admin("SELECT pg_promote(wait_seconds => 180)"))
        cluster.connection = cluster.connect(port=cluster.servers.port("standby"))
        say(f"promoted the standby; {self.wait_for_new_work()}")

    def is_at_rest(self):
        """Looks for messages in the order in which they travel, so that none is missed between two places."""
        cluster = self.cluster
        return (all(cluster.is_empty(queue) for queue in RATES)
                and cluster.count("messaging.parked WHERE state = 'waiting'") == 0
                and cluster.count("messaging.outbox") == 0 and cluster.is_empty("relayed")
                and cluster.count("messaging.parked WHERE state = 'waiting'") == 0)

    def finish(self):
        for publisher in self.publishers.values():
            publisher.finish()
        self.cluster.wait_for(self.is_at_rest)
        findings = {consumer: compare(self.published(consumer), self.effects(consumer), consumer in ORDERED)
                    for consumer in CONSUMERS}
        for consumer in CONSUMERS:
            say(f"{consumer}: {self.published(consumer)} messages, {findings[consumer]}")
        return findings

    def test_nothing_is_lost_doubled_or_out_of_order(self):
        self.begin("failover", NODES, is_synchronous=True)
        say(f"no failure; {self.wait_for_new_work()}")
        self.kill_daemon("first")
        self.kill_daemon("second")  # By now it has the lease of the outbox, whichever daemon had it before.
        self.kill_leaders()
        self.hold_replication()
        self.end_waiting_commits()
        self.promote()
        self.assertEqual(dict.fromkeys(CONSUMERS, CLEAN), self.finish())
        self.assertEqual([], self.cluster.sql("SELECT state, reason, detail FROM messaging.parked_view"))
        for daemon in self.daemons:
            self.wait_until_consuming(daemon)

    def test_control_an_asynchronous_standby_loses_no_inbox_doubles_and_no_order_mixes(self):
        unordered = CONFIGURATION.replace("*ordered\n    queue: ordered", "*unordered\n    queue: ordered")
        self.begin("control", NODES[:1], is_synchronous=False, configuration=unordered, DEDUP="none")
        self.hold_replication()
        self.wait_for_new_work()
        self.wait_for_new_work()
        self.promote()
        findings = self.finish()
        for consumer in ("plain", "ordered", "outbox", "relayed"):
            self.assertTrue(findings[consumer].lost, consumer)
        self.assertTrue(self.cluster.count("messaging.gap_view"))
        self.assertTrue(findings["plain"].doubled)
        self.assertTrue(findings["ordered"].out_of_order)
