# SPDX-License-Identifier: MIT
"""A plugin's secret is rotated and checked like inboxd's own."""
import os
import shutil
import unittest

from author import Author, booking, plugin
from harness import ROOT, run

OPTION = 'static const struct inboxd_option o[] = {{"token", INBOXD_SECRET, .help = "", %s}, {0}};'
TOKEN = 'atol(inboxd_string(inboxd_options(in), "token"))'
OPEN = f'static int start(inboxd_context *in) {{ return {TOKEN} == 13 ? inboxd_reject(in, "no") : INBOXD_DONE; }}'
# Only the started process sees these directories.
ON_HOST = ["unshare", "--mount", "sh", "-ec", 'mount --bind "$0/etc" /etc; mount --bind "$0/run" /run; exec "$@"']


class Rotation(Author):
    def rotate(self, token):
        new = self.site.directory / "new"
        new.touch(mode=0o600)
        new.write_text(f"{token}\n")
        new.replace(self.site.directory / "token")

    def test_a_reload_reads_a_replaced_secret_and_restarts_nothing_else(self):
        for default, options in ("", {"token": "token"}), ('.def = "token"', {}):
            with self.subTest(default):
                self.compile(booking(TOKEN, "1", OPTION % default + OPEN, ".options = o, .open = start"))
                self.configure(options=options, workers=2)
                self.rotate(1)
                self.start()
                self.assertEqual(self.booked(), 1)
                workers = self.daemon.pids("worker")
                self.assertTrue(self.daemon.reload())
                self.assertEqual((self.booked(), self.daemon.pids("worker")), (1, workers))
                self.rotate(2)
                self.assertTrue(self.daemon.reload())
                self.daemon.wait_for(lambda: not set(workers) & set(self.daemon.pids("worker")))
                self.assertEqual(self.booked(), 2)
                (self.site.directory / "token").write_text("3\n")
                workers = self.daemon.pids("worker")
                self.assertTrue(self.daemon.reload())
                self.daemon.wait_for(lambda: not set(workers) & set(self.daemon.pids("worker")))
                self.assertEqual(self.booked(), 3)
                for refused in "13", "":
                    self.rotate(refused)
                    self.assertFalse(self.daemon.reload())
                    self.assertEqual(self.booked(), 3)
                self.daemon.stop()


@unittest.skipIf(run(["unshare", "--mount", "true"], None).returncode, "it needs a mount namespace")
class Service(Author):
    """Runs `inboxd --check` as root, on a host with the real units."""

    def setUp(self):
        super().setUp()
        self.host = self.site.directory / "host"
        self.write("etc/passwd", "root:x:0:0::/:/bin/sh\ninboxd:x:65534:65534::/:/bin/sh\n")
        self.write("run/.empty", "")
        shutil.copy("/etc/ld.so.cache", self.host / "etc")
        for unit in "inboxd.service", "inboxd@.service":
            self.write(f"etc/systemd/system/{unit}", (ROOT / "systemd" / unit).read_text())
        shutil.copy(self.compile(plugin("", OPTION % '.def = "usual"', ".options = o")), self.host / "etc")

    def write(self, name, text, mode=0o644):
        path = self.host / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        path.chmod(mode)

    def check(self, status=0, options="token: partner", place="etc/inboxd", **variables):
        self.write(f"{place}/inboxd.yaml",
                   'broker: {uri: "amqp://localhost"}\ndatabase: {}\nhandlers: {directory: /etc}\n'
                   f"consumers: {{c: {{queue: c, handler: p, options: {{{options}}}}}}}\n")
        return run([*ON_HOST, self.host, self.site.build.inboxd, "-c", f"/{place}/inboxd.yaml", "--check"], status,
                   env=os.environ | variables).stderr

    def drop_in(self, line, unit="inboxd"):
        self.write(f"etc/systemd/system/{unit}.service.d/partner.conf", f"[Service]\n{line}\n")

    def test_the_check_has_the_credentials_of_the_unit_and_no_others(self):
        for name in "credstore/inboxd.partner", "credstore/partner", "elsewhere/file":
            self.write(f"etc/{name}", "sesame", 0o600)
        for line, error in [("", "add LoadCredential="),
                            ("#LoadCredential=partner:inboxd.partner", "add LoadCredential="),
                            ("LoadCredential=other:inboxd.partner", "add LoadCredential="),
                            ("LoadCredential=partner:inboxd.partner\nLoadCredential=", "add LoadCredential="),
                            ("LoadCredential=partner:inboxd.misspelt", "the service has not got it"),
                            ("LoadCredential=partner:inboxd.partner", ""), (" LoadCredential = partner ", ""),
                            ("LoadCredential=partner:/etc/elsewhere/file", ""), ("ImportCredential=part*", "")]:
            with self.subTest(line):
                self.drop_in(line)
                said = self.check(os.EX_CONFIG if error else 0)
                self.assertIn(error, said)
                self.assertNotIn("warning", said)

    def test_also_for_a_default_an_instance_and_an_encrypted_credential(self):
        self.write("etc/credstore/inboxd-pay.usual", "sesame", 0o600)
        self.drop_in("LoadCredential=usual:inboxd-%i.usual", "inboxd@")
        self.assertEqual(self.check(options="", place="etc/inboxd/pay"), "")
        self.drop_in("LoadCredentialEncrypted=partner")
        self.write("run/credentials/inboxd.service/partner", "sesame", 0o400)
        self.assertEqual(self.check(), "")

    def test_the_check_says_that_a_new_credential_needs_a_restart(self):
        self.write("etc/credstore/inboxd.partner", "new", 0o600)
        self.drop_in("LoadCredential=partner:inboxd.partner")
        self.write("run/credentials/inboxd.service/other", "other", 0o400)
        self.assertRegex(self.check(), "inboxd.partner: the running service has no copy.*restart")
        self.assertIn("restart", self.check(os.EX_CONFIG, CREDENTIALS_DIRECTORY="/run/credentials/inboxd.service"))
        self.write("run/credentials/inboxd.service/partner", "old", 0o400)
        self.assertRegex(self.check(), "inboxd.partner: the running service has an older copy.*restart")
        self.write("run/credentials/inboxd.service/partner", "new", 0o400)
        self.assertEqual(self.check(), "")

    def test_only_a_secret_that_all_may_read_draws_that_warning(self):
        self.write("etc/inboxd/partner", "sesame")
        self.assertIn("/etc/inboxd/partner: every user of this host may read this secret", self.check())
        self.assertIn("inboxd.yaml:4: every user", self.check(os.EX_CONFIG, "token: sesame"))
