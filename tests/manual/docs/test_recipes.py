# SPDX-License-Identifier: MIT
"""Runs the recipes, and the commands and probes of the Kubernetes manifest, with real daemons."""
import http.client
import os
import re
import sys
import unittest

import yaml

from pages import ROOT, blocks

sys.path.append(str(ROOT / "tests"))
from harness import Site, run  # noqa: E402


class Recipes(unittest.TestCase):
    def test_a_list_is_split_and_its_end_is_announced_once(self):
        site, consumers = self.enterContext(Site("recipes")), {}
        for block in blocks(ROOT / "docs/outbox.md", "Split and join"):
            if block.language == "sql":
                site.sql(block.text)
            else:
                consumers |= yaml.safe_load(block.text)["consumers"]
        site.declare("lists", "records", "finished")
        site.configure({"consumers": consumers, "defaults": {"workers": 2}})
        site.ctl("migrate")
        lists = {"long": list(range(700)), "equal": [1, 1], "empty": [], "bad": [1, "free"]}
        for name, prices in [*lists.items()] * 2:
            site.publish("lists", {"records": [{"article": name, "price": each} for each in prices]}, message_id=name)
        daemon = site.start()
        daemon.wait_for(lambda: site.count("prices"), every_s=0.005)
        daemon.kill()
        daemon = site.start()

        def finished(count):
            daemon.wait_for(lambda: site.count("prices") == count and site.count("lists") == len(lists))
            # The outbox repeats what the killed daemon had sent, and a copy makes the bad record run again.
            daemon.wait_for(lambda: not site.count("messaging.outbox"))
            site.settle(daemon, "lists", "records")
            daemon.wait_for(lambda: not site.count("messaging.parked_view WHERE state <> 'failed'"))
            return sorted({each.message_id: body.decode() for _, each, body in site.take("finished")}.values())

        self.assertEqual(finished(703), ["empty", "equal", "long"])
        site.sql("ALTER TABLE prices ALTER price TYPE text")
        site.ctl("parked", "retry", site.value("SELECT min(id) FROM messaging.parked_view"))
        self.assertEqual(finished(704), ["bad"])
        site.publish("lists", {"records": [None, "a", {"article": "a", "price": 1}]}, message_id="odd")
        daemon.wait_for(lambda: site.count("prices") == 705 and site.count("messaging.parked_view") == 2)


class Switching(unittest.TestCase):
    KEYS = int(os.environ.get("SWITCHING_KEYS", 20000))

    def test_both_consumers_share_their_keys_and_the_way_back_loses_nothing(self):
        site = self.enterContext(Site("switch"))
        insert, share, bring, accept, give_back, leave = (each.text for each in blocks(ROOT / "docs/switching.md"))
        site.sql("CREATE TABLE processed (id text PRIMARY KEY); CREATE TABLE work (id text, n integer)")
        site.sql("INSERT INTO processed SELECT 'old-' || generate_series(1, %s)", self.KEYS)
        site.declare("orders")
        site.configure({"consumers": {"orders": {"queue": "orders", "handler": "sql", "options": {
            "statement": "INSERT INTO work VALUES ($1, 1 / $2::integer)", "parameters": ["message_id", "header:n"]},
            "order": {"entity": "header:e"}}}})
        site.ctl("migrate")

        def shell(text):
            run(["bash", "-euo", "pipefail", "-c", f'inboxctl() {{ "$0" -c {site.config} "$@"; }}\n{text}',
                 site.build.inboxctl], env=site.environment | site.libpq_variables())

        def send(*keys, n=1):
            for key in keys:
                site.publish("orders", "", message_id=key, headers={"n": n, "e": key[:3]})

        def old_consumer(messages):
            for key, n in messages:
                site.sql(f"WITH new AS ({insert.replace('$1', '%s')} RETURNING id) "
                         "INSERT INTO work SELECT id, %s FROM new", key, n)

        def queued():
            return [(properties.message_id, properties.headers["n"]) for _, properties, _ in site.take("orders")]

        site.sql(share)
        old_consumer([("early", 1), ("old-1", 1)])
        site.sql(bring)
        shell(accept)
        daemon, both = site.start(), [f"both-{n}" for n in range(200)]
        for key in both:
            send(key)
            old_consumer([(key, 1)])
        odd = ["DOM\\user", "a, b", "?x", "sha256:ab", "tab\tx", "ä", "6f9619ff-8b86-d011-b42d-00c04fc964ff"]
        send("early", "old-1", f"old-{self.KEYS}", "new", *odd)
        send("bad", n=0)
        send("bad-2", "bad-3")
        site.settle(daemon, "orders")
        old_consumer([("new", 1)])
        daemon.stop()
        shell(give_back)
        site.sql(leave)
        send("new", *both, *odd)
        messages = queued()
        self.assertEqual([key for key, _ in messages[:3]], ["bad", "bad-2", "bad-3"])
        old_consumer(messages)
        self.assertEqual(sorted(site.sql("SELECT * FROM work")), sorted([
            ("bad", 0), *((key, 1) for key in ["early", "new", "bad-2", "bad-3", *both, *odd])]))


class Kubernetes(unittest.TestCase):
    def test_the_pod_starts_answers_its_probes_keeps_its_state_and_stops_in_time(self):
        site = self.enterContext(Site("pod"))
        text, = [each.text for each in blocks(ROOT / "docs/install.md") if each.text.startswith("apiVersion")]
        port = site.reserve_port()
        text = re.sub("/etc/inboxd|/var/lib/inboxd", rf"{site.directory}\g<0>", text).replace("9419", str(port))
        spec = yaml.safe_load(text)["spec"]
        pod = spec["template"]["spec"]
        (migration,), (container,) = pod["initContainers"], pod["containers"]
        mounts = {each["name"]: site.directory / each["mountPath"] for each in container["volumeMounts"]}
        state = mounts[spec["volumeClaimTemplates"][0]["metadata"]["name"]]
        state.mkdir(parents=True)
        self.assertEqual(mounts[pod["volumes"][0]["name"]], site.directory / "etc/inboxd")
        site.configure({"web": {"listen": port}, "consumers": {"c": {
            "queue": "q", "handler": "sql", "options": {"statement": "SELECT"}}}})
        site.ctl(*migration["command"][1:])
        daemon = site.start(**{each["name"]: each["value"] for each in container["env"]})

        def passes(probe):
            connection = http.client.HTTPConnection("127.0.0.1", container[probe]["httpGet"]["port"])
            try:
                connection.request("GET", container[probe]["httpGet"]["path"])
                return connection.getresponse().status == 200
            except OSError:
                return False
            finally:
                connection.close()

        daemon.wait_for(lambda: passes("startupProbe") and passes("livenessProbe"))
        self.assertFalse(passes("readinessProbe"))
        site.declare("q")
        daemon.wait_for(lambda: passes("readinessProbe"))
        self.assertTrue((state / "witness.default").exists())
        printed = run([site.build.inboxd, "-c", site.config, "--print-config"]).stdout
        self.assertLess(int(re.search(r"stop_timeout: (\d+)s", printed)[1]), pod["terminationGracePeriodSeconds"])
        self.assertEqual(container["image"].rpartition(":")[2], run([site.build.inboxd, "-V"]).stdout.split()[1])
        daemon.stop()
