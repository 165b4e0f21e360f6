# SPDX-License-Identifier: MIT
"""Tests what the build with the oldest libraries does in another way."""
import re
import unittest

from harness import HttpServer, Site, present, run


class Oldest(unittest.TestCase):
    def test_the_programs_need_no_newer_glibc_and_use_the_old_curl(self):
        for file in present().inboxd, present().inboxctl, *present().handlers.glob("*.so"):
            versions = re.findall(r"GLIBC_2\.(\d+)", run(["objdump", "-p", file]).stdout)
            self.assertLessEqual(max(map(int, versions), default=0), 34, file)
        self.assertIn("libcurl-7.76", str((present().directory / "root/lib/libcurl.so.4").resolve()))
        self.assertIn("root/lib/libcurl.so.4", run(["ldd", present().inboxd]).stdout)

    def test_no_request_is_sent_twice_and_only_one_that_was_sent_is_unresolved(self):
        def respond(request):
            return None if request.body == b"lost" else 200

        for more in {}, {"concurrency": 2}:
            server = HttpServer(respond, keeps_alive=True, keeps_requests=True)
            with self.subTest(more), Site("oldest") as site, server:
                self.site = site
                urls = {"open": server.url + "/", "closed": f"http://127.0.0.1:{site.reserve_port()}/"}
                site.declare(*urls)
                site.configure({"consumers": {name: {
                    "queue": name, "handler": "http", "options": {"url": url}, **more,
                    "retry": {"immediate": 0, "delays": ["1h"]}} for name, url in urls.items()}})
                site.ctl("migrate")
                daemon = site.start().wait_until_ready()
                for queue, body in ("open", "first"), ("open", "lost"), ("open", "last"), ("closed", "unsent"):
                    site.publish(queue, body, message_id=body)
                    site.settle(daemon, queue)
                self.assertEqual([request.body for request in server.requests], [b"first", b"lost", b"last"])
                self.assertEqual(site.sql("SELECT key, state FROM messaging.parked_view ORDER BY id"),
                                 [("lost", "unresolved"), ("unsent", "waiting")])
