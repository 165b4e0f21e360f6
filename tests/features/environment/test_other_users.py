# SPDX-License-Identifier: MIT
"""Another user of the host reads neither content nor secrets."""
import json
import os
import stat
import unittest
import urllib.request
from pathlib import Path

from harness import Site, run

MARKER = "s3cret"
# It gives the body as its reason for holding back, as a careless plugin may.
PLUGIN = """#include <inboxd/handler.h>
static int32_t handle(const struct inboxd_host *host, struct inboxd_call *call)
{
        return host->hold_back(call, host->body(call).data, 60000);
}
INBOXD_HANDLER(.handle = handle)
"""
APPLICATION = """#!/bin/sh
    echo '{"inboxd": "application", "framework": "Celery", "broker": "amqp://a:%s@localhost", "consumers": []}'"""


def open_to_others(directory):
    """Lists the files and sockets below a directory that any user may read or connect to."""
    for path in directory.iterdir():
        mode = path.lstat().st_mode
        if stat.S_ISDIR(mode) and mode & stat.S_IXOTH:
            yield from open_to_others(path)
        elif not stat.S_ISDIR(mode) and mode & stat.S_IRWXO:
            yield path


class OtherUsers(unittest.TestCase):
    def setUp(self):
        self.addCleanup(os.umask, os.umask(0o022))
        self.site = self.enterContext(Site("others"))

    def test_a_daemon_opens_none_of_its_files_to_them_and_its_port_shows_no_text_of_a_handler(self):
        site, port = self.site, self.site.reserve_port()
        (state := site.directory / "state").mkdir()
        site.declare("q")
        run(["cc", "-shared", "-fPIC", "-I", site.build.source / "src/include", "-x", "c", "-", "-o",
             site.directory / "busy.so"], input=PLUGIN)
        site.configure({"state_directory": state, "web": {"listen": port}, "handlers": {"directory": site.directory},
                        "consumers": {"c": {"queue": "q", "handler": "busy"}}})
        site.ctl("migrate")
        daemon = site.start().wait_until_ready()
        site.publish("q", MARKER, message_id="1")
        daemon.wait_for(lambda: MARKER in site.ctl("status", status=None).stdout, "the reason in the status")
        self.assertEqual([*open_to_others(state), *open_to_others(site.directory / "inboxd.run")], [])
        for path, body in ("api/status", b"{}"), ("metrics", None), ("readyz", None):
            request = urllib.request.Request(f"http://127.0.0.1:{port}/{path}", body,
                                             {"Content-Type": "application/json"})
            with urllib.request.urlopen(request) as answer:
                self.assertNotIn(MARKER, answer.read().decode())

    def test_the_web_ui_needs_a_token_for_content_also_on_loopback(self):
        config = self.site.configure({"web": {"listen": 9419, "database": "default"}, "consumers": {"c": {
            "queue": "q", "handler": "sql", "options": {"statement": "SELECT 1"}}}})
        self.assertIn("set web.token_file", run([self.site.build.inboxd, "-c", config, "--check"], os.EX_CONFIG).stderr)

    def test_the_command_line_of_inboxctl_has_no_password_and_no_value(self):
        site = self.site
        site.ctl("migrate", "--conninfo", site.conninfo())
        started = site.directory / "started"
        job = site.spawn(site.build.inboxctl, "once", "--conninfo", site.conninfo(), "--consumer", "jobs",
                         "--key", MARKER, "--", "/bin/sh", "-c", 'touch "$0"; exec sleep 600', started)
        job.wait_for(started.exists, "its program")
        self.assertEqual(Path(f"/proc/{job.pid}/cmdline").read_text().strip("\0"), str(site.build.inboxctl))

    def test_init_closes_the_files_that_have_secrets(self):
        site, config = self.site, self.site.directory / "printed.yaml"
        (interpreter := site.directory / "python3").write_text(APPLICATION % MARKER)
        interpreter.chmod(0o755)
        run(["sh", "-c", '"$0" init celery -- "$1" >"$2"', site.build.inboxctl, interpreter, config])
        self.assertEqual((MARKER in config.read_text(), stat.S_IMODE(config.stat().st_mode)), (True, 0o600))
        tokens = []
        for name in "a", "b":
            files = json.loads(site.ctl("--json", "init", "c", site.directory / name).stdout)["files"]
            closed, = set(map(Path, files)) - set(open_to_others(site.directory / name))
            tokens.append(closed.read_text())
        self.assertRegex(tokens[0], r"^developer:[0-9a-f]{32}\n$")
        self.assertNotEqual(*tokens)
