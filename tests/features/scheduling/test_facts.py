# SPDX-License-Identifier: MIT
"""Tests that a parked message keeps its admission, its time and its place, whatever happens to it while it waits."""
import json

from harness.consumers import SQL, Case

ORDER = {"entity": "json:/tenant"}
ROUTE = {"handler": "sql", "options": SQL}
FAR = "2099-01-01T00:00:00Z"
KINDS = ["placed", "paid", "shipped"]


class Facts(Case):
    def rows(self):
        self.stored()
        self.until("NOT EXISTS (SELECT FROM messaging.parked WHERE next_at < now() + '1 h')")
        return self.site.sql("SELECT state, reason FROM messaging.parked_view WHERE state <> 'discarded' ORDER BY id")

    def restart(self, **options):
        self.daemon.stop()
        self.site.ctl("consumers", "accept", "c", "--conninfo", self.site.conninfo(),
                      config=self.configure(**options))
        self.start(**options)

    def edit(self, **more):
        file = self.site.directory / "edited"
        file.write_text(json.dumps({"id": "a:0", "tenant": "a", "n": 1, "sleep": 0, **more}))
        self.site.ctl("parked", "edit", str(self.site.value("SELECT max(id) FROM messaging.parked")), file, "--body")

    def test_a_refused_message_is_checked_again_after_it_has_waited_behind_another_one(self):
        for group in None, {"by": "json:/tenant"}:
            self.start(order=ORDER, not_before="json:/at", group=group, batch={"max": 1})
            tenant = "b" if group else "a"
            self.send(tenant, [-1])
            self.send(tenant, [1], at="9999-01-01T00:00:00Z")
            self.assertEqual(self.rows(), [("failed", "sql_error"), ("failed", "unusable_key")])
            self.site.ctl("parked", "retry", "--key", f"{tenant}:1", "--yes")
            self.rows()
            self.site.ctl("parked", "discard", "--key", f"{tenant}:-1", "--yes")
            self.assertEqual(self.rows(), [("failed", "unusable_key")])
            self.site.ctl("parked", "discard", "--all", "--yes")
            self.daemon.stop()

    def test_an_edit_keeps_a_time_that_the_configuration_no_longer_reads(self):
        self.start(not_before="json:/at")
        self.send("a", at=FAR)
        self.stored()
        self.daemon.stop()
        self.edit(at=FAR)
        self.edit(at=FAR)
        self.start()
        self.assertEqual(self.rows(), [("delayed", "not_before")])
        self.edit(at=FAR)
        self.assertEqual((self.rows(), self.done()), ([("delayed", "not_before")], []))
        self.restart(not_before="json:/at")
        self.edit()
        self.assertEqual((self.rows(), self.done()), ([], ["a:0"]))

    def test_so_does_the_edit_of_a_message_without_a_key(self):
        self.start(not_before="json:/at", on_missing_key="process")
        self.site.publish("q", json.dumps({"at": FAR}))
        self.stored()
        self.restart(on_missing_key="process")
        self.edit(at=FAR)
        self.assertEqual((self.rows(), self.done()), ([("delayed", "not_before")], []))

    def send_kinds(self):
        for kind, key in zip(KINDS, "aba"):
            self.site.publish("q", json.dumps({"id": kind, "tenant": "a", "n": 0, "sleep": 0}), message_id=key)
        self.rows()

    def routes(self, *kinds):
        return {"handler": None, "options": None, "order": ORDER, "route": "json:/id",
                "routes": {kind: ROUTE | {"key": "message_id"} for kind in ("other", *kinds)}}

    def test_kinds_that_shared_a_key_without_a_route_run_in_their_order(self):
        self.start(**self.routes())
        self.send_kinds()
        self.restart(**self.routes(*KINDS))
        self.site.ctl("parked", "retry", "--all", "--yes")
        self.assertEqual((self.rows(), self.done()), ([], KINDS))

    def test_also_if_they_get_their_routes_one_by_one(self):
        self.start(**self.routes())
        self.send_kinds()
        for count in 1, 2, 3:
            self.restart(**self.routes(*KINDS[-count:]))
            self.site.ctl("parked", "retry", "--all", "--yes", status=None)
            self.rows()
        self.assertEqual(self.done(), KINDS)

    def test_also_if_a_new_key_rule_tells_them_apart(self):
        self.site.sql("ALTER TABLE t ADD CONSTRAINT bug CHECK (false)")
        self.start(order=ORDER)
        self.send_kinds()
        self.site.sql("ALTER TABLE t DROP CONSTRAINT bug")
        self.restart(order=ORDER, key="json:/id")
        self.site.ctl("parked", "retry", "--all", "--yes", status=None)
        self.assertEqual((self.rows(), self.done()), ([], KINDS))
