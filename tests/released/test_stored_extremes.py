# SPDX-License-Identifier: MIT
"""A new check never refuses what a release has stored: messages with extreme values run as they did in that release."""
import json

import extremes
import harness
import release
import stored
from stored_case import Base, cases, in_each_turn, needs, only_for_older_releases

# Releases up to 0.6.0 have guessed how these bodies of record_extremes.py are encoded.  The changelog has their step.
UNREADABLE = {"utf-16", "utf-32", "latin-1", "labelled-celery", "labelled-binary", "encoding-gzip", "encoding-br",
              "encoding-base64", "charset-utf-16", "charset-utf-7", "charset-iso-2022-jp", "charset-IBM037",
              "charset-no//such"}
READ_BY_LABEL = {"charset-latin1", "shift-jis"}


def name_of(line):
    return line.rpartition(" ")[0]


def is_one_of(name, documents):
    consumer, _, rest = name.partition(".")
    return consumer in ("json", "decoded") and rest.rpartition(".")[0] in documents


def unreadable(site):
    """Returns the properties and the body of the parked messages of UNREADABLE, by their ids."""
    rows = site.sql("SELECT id, properties, body FROM @.parked WHERE queue IN ('json', 'decoded')")
    return {id: (bytes(properties), bytes(body)) for id, properties, body in rows
            if any(f"{consumer}.{case}.".encode() in bytes(properties)
                   for consumer in ("json", "decoded") for case in UNREADABLE)}


class Extremes(Base):
    """Uses the folder extremes/ of a release."""

    def restored(self, age="0"):
        site = self.enterContext(stored.Site(self.folder / extremes.FOLDER))
        site.restore(age)
        self.expected = json.loads((site.folder / "expected.json").read_text())
        return site

    def start(self, site):
        site.mend()
        site.collect(extremes.EXCHANGE)
        site.collect("letters")
        return site.run(options["queue"] for options in site.consumers.values())

    def assert_all_run(self, site, daemon):
        stored_unreadable = unreadable(site)
        got = extremes.run_all(site, daemon, site.facts, site.operate)
        # What the release has refused may run now, and that also decides about the message after it.
        effects, expected = ([line for line in each["effects"]
                              if name_of(line).removeprefix("after-") not in self.expected["refused"] and
                              not is_one_of(name_of(line), UNREADABLE)]
                             for each in (got, self.expected))
        effects, expected = ([name_of(line) + " -" if is_one_of(name_of(line), READ_BY_LABEL) else line
                              for line in each] for each in (effects, expected))
        self.assertEqual(unreadable(site), stored_unreadable)
        self.assertEqual(site.sql("SELECT id, state, detail FROM @.parked_view WHERE id = ANY (%s) AND "
                                  "(state <> 'failed' OR detail !~ 'body.encoding|compress')", list(stored_unreadable)),
                         [])
        missing = list(set(map(name_of, expected)) - set(map(name_of, effects)))
        self.assertEqual(site.sql("SELECT key, reason, detail FROM @.parked_view WHERE key = ANY (%s)", missing), [])
        self.assertCountEqual(effects, expected)
        self.assertEqual(set(self.expected["published"]) - set(got["published"]), set())
        self.assertEqual(len(set(got["published"])), len(got["published"]))
        self.assertEqual(daemon.stop(), 0)
        self.assertNotIn("level=error", daemon.log())

    @in_each_turn
    def test_they_run_when_they_are_due_replayed_restored_retried_or_released(self):
        site = self.migrated("2 hours")
        not_due = "SELECT id FROM @.parked_view WHERE state IN ('failed', 'discarded') OR next_at > now() + '1 hour'"
        before = set(site.sql(not_due))
        daemon = self.start(site)
        extremes.await_due(site, daemon, site.schema)
        self.assertEqual(site.sql("SELECT key, reason, detail FROM @.parked_view WHERE state = 'failed' AND id <> ALL "
                                  "(%s)", [id for id, in before] + list(unreadable(site))), [])
        self.assertEqual(set(site.sql(not_due)), before | {(id,) for id in unreadable(site)})
        daemon.wait_for(lambda: site.queued("letters") >= site.facts["letters"], "the dead letters")
        self.assert_all_run(site, daemon)

        for consumer, key in site.facts.get("claims", ()):
            self.assertEqual(site.ask("client", "SELECT @.claim(%s, %s, ''), @.result(%s, %s)", *[consumer, key] * 2),
                             [(False, "")])
        for name in site.facts.get("timeouts", ()):
            self.assertEqual(site.ask("client", "SELECT @.cancel_timeout(%s)", name), [(True,)])

    @in_each_turn
    @only_for_older_releases
    @needs("delayed")
    def test_they_run_after_the_daemon_of_the_last_release_has_read_them(self):
        site, last = self.restored(), release.built(release.last().name)
        harness.run([last.inboxctl, "migrate", "--conninfo", site.conninfo()])
        site.collect(extremes.EXCHANGE)
        daemon = site.run(["times"], last)
        daemon.wait_for(lambda: "event=consuming" in daemon.log(), "its start")
        daemon.wait_for(lambda: not site.sql("SELECT FROM @.parked WHERE queue = 'times' AND rules = 0"), "the rules")
        self.assertEqual(daemon.stop(), 0)
        site.migrate()
        self.assert_all_run(site, self.start(site))

    @needs("real")
    def test_what_the_release_has_refused_as_doubtful_stays_refused(self):
        site = self.migrated()
        site.mend()
        refused = "SELECT id, reason FROM @.parked_view WHERE state = 'failed' AND " \
                  "detail ~ '100 years ahead|not a duration|a dead letter without'"
        before = site.sql(refused)
        self.assertEqual({reason for _, reason in before}, {"unusable_key", "rejected"})
        site.operate("parked", "retry", *(str(id) for id, _ in before))
        site.run(["times", "shapes"]).wait_for(lambda: "waiting" not in map(site.parked().get, dict(before)), "retries")
        self.assertCountEqual(site.sql(refused), before)

    @needs("delayed")
    def test_a_trial_refuses_only_what_the_release_has_refused(self):
        site = self.migrated()
        site.mend()
        config = site.configure_consumers(["times"], name="try")
        for key in "times.duration.failed", "times.year-2999.failed":
            parked = site.value("SELECT id FROM @.parked_view WHERE key = %s", key)
            done = site.ctl("try", "--parked", parked, config=config, status=None)
            self.assertEqual(done.returncode, int(key in self.expected["refused"]), done.stdout + done.stderr)


def load_tests(_loader, _suite, _pattern):
    return cases(Extremes)
