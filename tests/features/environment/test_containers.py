# SPDX-License-Identifier: MIT
"""Tests memory limits, the logs of programs, and the time of a check."""
import json
import subprocess
import unittest

from harness import ROOT, run
from harness.consumers import Case
from harness.processes import proportional_mib

# Only the started process sees this limit, and no kernel enforces it.
LIMITED = ["unshare", "--mount", "sh", "-c",
           'mount -t tmpfs tmpfs /sys/fs/cgroup && echo "$0" >/sys/fs/cgroup/memory.max && exec "$@"']
GROWS = """#include <inboxd/plugin.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
static int handle(inboxd_context *in)
{
    for (int mib = 1;; mib++, usleep(mib > 150 ? 50000 : 0))
        memset(malloc(1 << 20), 1, 1 << 20);
}
INBOXD_PLUGIN(.handle = handle)
"""
STAYS = """#include <inboxd/plugin.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
static int fill(inboxd_context *in)
{
    return memset(malloc(225 << 20), 1, 225 << 20) == NULL;
}
static int handle(inboxd_context *in)
{
    return usleep(700000);
}
INBOXD_PLUGIN(.open = fill, .handle = handle)
"""


@unittest.skipIf(run([*LIMITED, "max", "true"], None).returncode, "it needs a mount namespace")
class Memory(Case):
    def inboxd(self, limit, *arguments):
        return [*LIMITED, limit, self.site.build.inboxd, "-c", self.site.config, *arguments]

    def test_a_backlog_of_large_messages_fits_into_256_mib(self):
        self.configure(prefetch=400)  # RabbitMQ 4 begins a backlog with that many anyway.
        for first in range(0, 300, 50):
            self.send("a", range(first, first + 50), sleep=0.02, padding="x" * 2**20)
        daemon, sizes = self.site.spawn(*self.inboxd(256 << 20)), []
        daemon.wait_for(lambda: sizes.append(proportional_mib(daemon.pid)) or self.site.count("t") == 300)
        self.assertTrue(10 < max(sizes) < 128, max(sizes))

    def configure_plugin(self, source, **options):
        handlers = self.site.directory / "handlers"
        handlers.mkdir(mode=0o755)
        run(["cc", "-shared", "-fPIC", "-I", ROOT / "src/include", "-o", handlers / "p.so", "-xc", "-"], input=source)
        self.site.configure({"handlers": {"directory": handlers}, "consumers": {"c": {
            "queue": "q", "handler": "p", "crash_limit": 1, "retry": {"immediate": 0, "delays": []}, **options}}})

    def test_a_large_worker_that_does_not_grow_is_left_alone(self):
        self.configure_plugin(STAYS, worker={"memory_max": "400MiB"})
        self.send("a", range(3))
        daemon = self.site.spawn(*self.inboxd(256 << 20))
        daemon.wait_for(lambda: self.site.count("messaging.inbox") == 3 or "event=memory_low" in daemon.log())
        self.assertNotIn("event=memory_low", daemon.log())

    def assert_stopped_in_time(self, **options):
        self.configure_plugin(GROWS, **options)
        self.send("a")
        daemon, sizes = self.site.spawn(*self.inboxd(256 << 20)), []
        daemon.wait_for(lambda: sizes.append(proportional_mib(daemon.pid)) or "event=process_died" in daemon.log())
        self.assertTrue(192 < max(sizes) < 250, max(sizes))
        daemon.wait_for(lambda: self.site.count("messaging.parked WHERE detail ~ 'worker.memory_max'") == 1)

    def test_a_growing_worker_is_stopped_before_the_limit(self):
        self.assert_stopped_in_time()

    def test_that_holds_with_a_memory_max_above_the_limit(self):
        self.assert_stopped_in_time(worker={"memory_max": "400MiB"})

    def test_only_defaults_follow_the_limit(self):
        for limit, size in ("max", "256MiB"), (64 << 30, "256MiB"), (256 << 20, "32MiB"):
            self.assertIn(f"prefetch_bytes: {size}", run(self.inboxd(limit, "--print-config")).stdout)
        self.configure(prefetch_bytes="200MiB")
        self.assertIn("a backlog may take 200 MiB", run(self.inboxd(256 << 20, "--check")).stderr)

    def test_all_workers_share_one_budget(self):
        consumer = {"handler": "sql", "options": {"statement": "SELECT"}}
        for workers, size in ([1], "192MiB"), ([3], "64MiB"), ([1, 3], "48MiB"), ([20], "32MiB"):
            self.site.configure({"consumers": {f"c{n}": consumer | {"queue": f"q{n}", "workers": n} for n in workers}})
            printed = run(self.inboxd(256 << 20, "--print-config")).stdout
            self.assertEqual(printed.count(f"memory_max: {size}"), len(workers), printed)

    def test_the_check_warns_of_large_messages_and_refuses_nothing_more(self):
        for workers in 2, 4:
            self.configure(workers=workers)
            self.assertEqual("max_message_bytes" in run(self.inboxd(256 << 20, "--check")).stderr, workers == 4)
        self.site.configure({"consumers": {"c": {"queue": "q", "handler": "http", "concurrency": 100, "options": {
            "url": f"http://127.0.0.1:{self.site.reserve_port()}/", "result": True}}}})
        run(self.inboxd(256 << 20, "--check"))


class Programs(Case):
    def test_json_lines_stay_whole_in_a_shared_pipe(self):
        line = {"level": "info", "text": 'ü "quoted" ' * 2000}
        consumer = {"queue": "q", "handler": "exec", "workers": 3, "unprotected": "allow",
                    "options": {"command": ["sh", "-c", 'printf "%s\n" "$0" "$0" >&2', json.dumps(line)]}}
        for form in "json", "logfmt":
            self.site.configure({"log": {"format": form}, "consumers": {"c": consumer}})
            reader = self.site.spawn("cat", stdin=subprocess.PIPE)
            self.daemon = self.site.spawn(self.site.build.inboxd, "-c", self.site.config, stderr=reader.stdin)
            self.send([form], range(30))
            self.stored()
            self.daemon.stop()
            reader.communicate()
            objects = [json.loads(each) for each in reader.log().splitlines() if not each.startswith("time=")]
            self.assertEqual([each.get("json", each) for each in objects].count(line), 60)

    def test_a_check_starts_its_programs_side_by_side(self):
        script = """echo '{"inboxd": "hello", "protocol": 2}'; touch started.$$
            until [ "$(ls started.* | wc -l)" -ge 4 ]; do sleep 0.1; done
            [ "$0" != "$BROKEN" ] && echo '{"inboxd": "ready"}' && exec cat"""
        self.site.configure({"consumers": {name: {"queue": name, "topology": {}, "handler": "exec", "options": {
            "command": ["sh", "-c", script, name], "directory": self.site.directory, "long_running": True}}
            for name in "abcd"}})
        check = [self.site.build.inboxd, "-c", self.site.config, "--check", "--connect"]
        run(check)
        self.assertIn("consumers.c.options.command", run(["env", "BROKEN=c", *check], 78).stderr)
