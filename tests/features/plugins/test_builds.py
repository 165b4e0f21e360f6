# SPDX-License-Identifier: MIT
"""Each build of a plugin is known, and a bad one costs little."""
import hashlib
import os
import re
import shutil
import signal
from datetime import datetime

from author import Author, booking, plugin
from harness import Daemon, query, run

OTHER = {"other": {"queue": "other", "handler": "sql",
                   "options": {"statement": "INSERT INTO booked VALUES ($1, 0)", "parameters": ["message_id"]}}}


def at(callback, body):
    return booking(9, "bad", f"static int f(inboxd_context *in) {{ {body} }}", f".{callback} = f")


BAD = {
    "no object": None,
    "an unknown symbol": booking("missing()", "bad", "long missing(void);"),
    "a crash while it is loaded": booking(9, "bad", "__attribute__((constructor)) static void f(void) { abort(); }"),
    "a crash in check": at("check", "abort();"),
    "a refusal in check": at("check", 'return inboxd_reject(in, "no");'),
    "a crash in open": at("open", "abort();"),
    "a wrong statement": booking(9, "bad", 'static const char *const s[] = {"SELECT x FROM booked", 0};',
                                 ".statements = s"),
    "no outbox": booking(9, "bad", "", ".flags = INBOXD_PUBLISHES"),
}


class Builds(Author):
    def ship(self, source):
        """Returns the id of the build."""
        path = self.compile(source or plugin(""))
        if source is None:
            path.write_text("not an object")
        return hashlib.sha256(path.read_bytes()).hexdigest()[:12]

    def release(self, source):
        build, known = self.ship(source), len(self.events("handler_loaded"))
        self.assertTrue(self.daemon.reload())
        self.daemon.wait_for(lambda: len(self.events("handler_loaded")) > known)
        return build

    def shown(self):
        return [(b["build"], b["version"], b["state"]) for b in self.json("status", status=None)["builds"]]

    def await_kept(self, builds):
        """The supervisor stores a build when it next sees that a worker has opened it."""
        self.daemon.wait_for(lambda: [b["build"] for b in self.json("builds")] == builds, f"the builds {builds}")

    def restart(self):
        self.daemon.stop()
        self.start()


class Reload(Builds):
    def reload_unchecked(self, status):
        return self.site.ctl("reload", "--runtime-directory", self.site.directory / "inboxd.run", status=status).stderr

    def test_the_command_waits_for_the_new_build_and_says_why_it_refuses_one(self):
        self.ship(booking(1, "1"))
        self.start()
        self.assertEqual(self.json("reload"), {"reloaded": True, "started": 0})
        for name, cause in {"no object": "p.so", "a crash in open": "signal 6", "a wrong statement": '"x"'}.items():
            with self.subTest(name):
                self.ship(BAD[name])
                self.assertIn("stays in force", self.site.ctl("reload", status=78).stderr)
                self.assertRegex(self.reload_unchecked(78), f"(?s){cause}.*stays in force")
                self.assertRegex(self.site.ctl("status", status=None).stdout, f"reload_refused.*\n.*{cause}")
        self.assertEqual(self.booked(), 1)
        self.ship(booking(2, "2", "#include <unistd.h>\nstatic int f(inboxd_context *in) { sleep(1); return 0; }",
                          ".open = f"))
        self.assertEqual(self.json("reload"), {"reloaded": True, "started": 1})
        self.assertEqual(self.json("status")["builds"][0]["version"], "2")
        self.assertEqual([(b["version"], b["state"]) for b in self.json("builds")], [("2", "running"), ("1", "kept")])
        self.ship(booking(3, "3"))
        self.assertRegex(self.site.ctl("reload").stdout, r'^c: p has the build \w+ "3", in place of \w+ "2"\n')
        self.assertEqual(self.json("builds")[0]["version"], "3")
        self.site.ctl("rollback", "p")
        self.assertEqual(self.json("status")["builds"][0]["version"], "2")

    def test_only_consumers_that_would_change_are_checked(self):
        """The plugin notes each time that it is checked."""
        notes, more = self.site.directory / "checked", {"d": {"queue": "d", "handler": "p"}}

        def checks():
            notes.write_text("")
            run([self.site.build.inboxd, "-c", self.site.config, "--check", "--reload"],
                env=os.environ | {"NOTES": str(notes)})
            return len(notes.read_text())

        def ship(version):
            # The daemon's workers call check, too, and may start after a reload has returned.
            self.ship(booking(1, version, 'static int f(inboxd_context *in) { if (!getenv("NOTES")) return 0; '
                                          'FILE *out = fopen(getenv("NOTES"), "a"); '
                                          "fputc('x', out); return fclose(out); }", ".check = f"))
        ship("1")
        self.configure(more)
        of_both = checks()
        self.start()
        self.site.ctl("reload")
        self.assertEqual(2 * checks(), of_both)  # The first consumer stands for its servers.
        self.configure({"d": more["d"] | {"workers": 2}})
        self.assertEqual(checks(), of_both)
        self.site.ctl("reload")
        self.assertEqual(2 * checks(), of_both)
        ship("2")
        self.assertEqual(checks(), of_both)

    def test_a_plugin_that_crashes_and_then_cannot_open_does_not_delay_its_replacement(self):
        flag = self.site.directory / "crashed"
        self.ship(booking(f'(creat("{flag}", 0600), abort(), 1)', "1", "#include <fcntl.h>\n#include <unistd.h>\n"
                          f'static int f(inboxd_context *in) {{ if (!access("{flag}", 0)) abort(); return 0; }}',
                          ".open = f"))
        self.configure(group={"by": "message_id"})
        self.start()
        self.send()
        self.daemon.wait_for(lambda: len(self.events("process_died")) >= 2)
        self.ship(booking(2, "2"))
        self.site.ctl("reload")
        began, ended = (datetime.fromisoformat(re.match(r"time=(\S+)", self.events(name)[0])[1])
                        for name in ("draining", "stopped"))
        self.assertLess((ended - began).total_seconds(), 15)

    def test_a_consumer_that_cannot_work_and_a_wrong_file(self):
        self.ship(booking(1, "1"))
        self.start()
        for change in {"key": "json:/id"}, {"handler": "sql", "options": {"statement": "TABLE missing"}}:
            self.configure(**change)
            self.assertIn("stays in force", self.site.ctl("reload", status=78).stderr)
        self.assertEqual(self.booked(), 1)
        self.configure(OTHER)
        self.site.channel.queue_delete("other")
        for _ in range(2):
            self.assertRegex(self.reload_unchecked(69), 'in force, but consumer "other" .*queue')
        self.configure(worker=4)
        for said in self.site.ctl("reload", status=78).stderr, self.reload_unchecked(78):
            self.assertIn("consumers.c.worker", said)


class Known(Builds):
    def test_a_bad_build_is_rolled_back_and_its_messages_run_again(self):
        good = self.ship(booking(1, "1.0"))
        self.start()
        self.send(count=2)
        bad = self.release(booking('inboxd_has(inboxd_body(in), "crash") ? (abort(), 0) : 2', "2.0"))
        self.assertEqual(self.shown(), [(bad, "2.0", "current")])
        self.assertIn(f'inboxd_handler_info{{consumer="c",handler="p",build="{bad}",version="2.0"}} 1',
                      self.site.ctl("metrics").stdout)
        self.send(count=2)
        number = self.parked(self.send({"crash": 1}))["id"]

        def keys(build):
            return sorted(row["key"] for row in self.json("find", "--build", build))
        self.assertEqual([keys(good), keys("1.0"), keys(bad)], [["m1", "m2"]] * 2 + [["m3", "m4", "m5"]])
        self.assertEqual(self.site.sql("SELECT build FROM messaging.history_view ORDER BY id"),
                         [(good,), (good,), (bad,), (bad,)])

        self.assertEqual(self.json("rollback", "p"),
                         [{"consumer": "c", "handler": "p", "build": good, "version": "1.0"}])
        self.assertEqual([(b["build"], b["state"]) for b in self.json("builds")],
                         [(bad, "withdrawn"), (good, "running")])
        self.assertEqual(self.booked(), 1)
        self.assertIn("abort", self.site.ctl("try", "--parked", number, "--build", "2.0", status=1).stdout)
        self.site.ctl("parked", "retry", "--build", good, "--yes", status=None)
        self.assertEqual(self.site.count("messaging.parked_view WHERE state <> 'retry'"), 1)
        self.site.ctl("parked", "retry", "--build", bad, "--yes")
        self.site.ctl("replay", "--consumer", "c", "--build", bad, "--yes")
        self.daemon.wait_for(lambda: self.site.count("booked") == 8)
        self.assertEqual(self.site.sql("SELECT id FROM booked WHERE value = 1 ORDER BY 1"),
                         [(f"m{n}",) for n in range(1, 7)])
        self.assertEqual(keys(bad), ["m3", "m3", "m4", "m4"])  # Each is shown with its replay.

    def test_find_and_replay_say_what_the_history_lacks(self):
        self.compile(booking("inboxd_get(in, \"json:/crash\").data ? (abort(), 0) : 1", "1"))
        self.configure({"other": {"queue": "other", "handler": "sql", "options": {"statement": "SELECT"}}},
                       history={"keep": "off"})
        self.start()
        self.send()
        self.parked(self.send({"crash": 1}))
        for command, status, names in [("find --build 1", 1, "c"), ("find --consumer c --build 1", 1, "c"),
                                       ("replay --consumer c --build 1 --yes", 1, "c"),
                                       ("find --since 1h", 0, "c, other"),
                                       ("find --build 1 --outcome failed", 0, None), ("find --key m1", 0, None)]:
            with self.subTest(command):
                said = self.site.ctl(*command.split(), status=status).stderr
                self.assertEqual(re.findall("no history to search for (.*?):", said), [names] if names else [])
        self.configure()
        self.assertTrue(self.daemon.reload())
        self.daemon.wait_for(lambda: self.site.count("messaging.rules") == 3)
        self.send()
        self.assertRegex(self.site.ctl("find", "--build", "1").stderr, r"\Athe history of c begins at 2.*\n\Z")

    def test_a_rollback_holds_until_another_file_is_installed(self):
        first = self.ship(booking(1, "1"))
        self.start()
        self.assertIn("no earlier build", self.site.ctl("rollback", "p", status=1).stderr)
        second = self.release(booking(2, "2"))
        self.release(booking(3, "3"))
        for wrong in ["q"], ["sql"], ["p", "--to", "4"]:
            self.assertIn("nothing was rolled back", self.site.ctl("rollback", *wrong, status=1).stderr)
        self.site.ctl("rollback", "p")
        self.site.ctl("rollback", "p")
        self.assertEqual((self.booked(), self.shown()), (1, [(first, "1", "rolled back")]))
        self.site.ctl("rollback", "p", "--to", second)
        self.assertTrue(self.daemon.reload())
        self.assertEqual(self.booked(), 2)
        self.restart()
        self.assertEqual(self.booked(), 2)
        fourth = self.release(booking(4, "4"))
        self.assertEqual((self.booked(), self.shown()), (4, [(fourth, "4", "current")]))

    def test_commands_say_if_the_installed_file_is_not_what_runs(self):
        """Two routes have a copy of the plugin each."""
        def build(n):
            table = 'static const struct inboxd_option o[] = {{"n", INBOXD_NUMBER, .help = "any"}, {0}};'
            return booking(n, str(n), table, ".options = o")

        self.configure(route="routing_key", routes={"c": {}, "d": {"options": {"n": 1}}})
        first = self.ship(build(1))
        self.start()
        self.send()
        file = self.handlers / "p.so"
        rehearse = ["rehearse", "--consumer", "c", "--new-handler", file]

        def named():
            said = [self.attempt({}, *options)["stderr"] for options in ([], ["--build", "1"], ["--handler", file])]
            said.append(self.site.ctl(*rehearse).stderr)
            return [re.findall(r"warning: .* build (\w+).* build (\w+).* add (.*)", text) for text in said]

        def is_reload_advised():
            return "is not loaded" in self.site.ctl("doctor", status=None).stdout

        self.assertEqual((named(), is_reload_advised()), ([[]] * 4, False))
        second = self.ship(build(2))
        warned = [[(second, first, f"--build {first}")], [], [], [(second, first, f"--against {first}")]]
        self.assertEqual(named(), warned)
        self.daemon.wait_for(is_reload_advised)
        self.release(build(2))
        self.assertEqual((named(), is_reload_advised()), ([[]] * 4, False))
        self.site.ctl("rollback", "p")
        self.assertEqual((named(), is_reload_advised()), (warned, False))
        compared = self.site.ctl(*rehearse, "--against", first, status=1)
        self.assertRegex(compared.stdout, r"value +1 -> 2")
        self.assertNotIn("warning", compared.stderr)
        self.assertIn("names no build", self.site.ctl(*rehearse, "--against", "3", status=1).stderr)
        self.daemon.stop()
        self.assertEqual(named(), [[]] * 4)

    def test_a_rollback_also_holds_against_a_file_that_was_never_loaded(self):
        """Two routes have a copy of the plugin each."""
        table = 'static const struct inboxd_option o[] = {{"n", INBOXD_NUMBER, .help = "any"}, {0}};'
        self.configure(route="routing_key", routes={"c": {}, "d": {"options": {"n": 1}}})
        first = self.ship(booking(1, "1", table, ".options = o"))
        self.start()
        self.release(booking(2, "2", table, ".options = o"))
        third = self.ship(booking(3, "3", table, ".options = o"))
        self.site.ctl("rollback", "p")
        self.site.ctl("reload")
        self.restart()
        self.assertEqual((self.booked(), self.shown()), (1, [(first, "1", "rolled back")]))
        self.site.ctl("rollback", "p", "--to", third)
        self.assertEqual(self.booked(), 3)

    def test_a_second_rollback_skips_the_build_of_the_first(self):
        self.ship(booking(1, "1"))
        self.start()
        for version in 2, 3:
            self.release(booking(version, version))
            self.site.ctl("rollback", "p")
            self.assertEqual(self.booked(), 1)
        self.ship(booking(3, 3))
        self.assertTrue(self.daemon.reload())
        self.assertEqual((self.booked(), self.shown()[0][1:]), (1, ("1", "rolled back")))

    def test_a_rollback_holds_for_new_consumers(self):
        more = {name: {"queue": name, "handler": "p"} for name in "de"}
        self.ship(booking(1, "1"))
        self.start()
        self.configure({"d": more["d"]})
        self.release(booking(2, "2"))
        self.assertEqual([self.booked(name) for name in "cd"], [2, 2])
        self.site.ctl("rollback", "p")
        self.configure(more)
        self.assertTrue(self.daemon.reload())
        self.assertEqual([self.booked(name) for name in "cde"], [1, 1, 1])

    def test_a_rollback_right_after_a_reload_skips_no_build(self):
        self.ship(booking(1, "1"))
        self.start()
        self.release(booking(2, "2"))
        holder = self.site.connect()
        query(holder, "BEGIN; LOCK booked")
        self.site.publish("c", "{}", message_id="keeps the old worker")
        self.daemon.wait_for(lambda: self.site.sql("SELECT FROM pg_locks WHERE relation = 'booked'::regclass "
                                                   "AND NOT granted"))
        self.ship(booking(3, "3"))
        self.assertTrue(self.daemon.reload())
        self.assertIn("has not begun to run", self.site.ctl("rollback", "p", status=1).stderr)
        query(holder, "COMMIT")
        self.assertEqual(self.booked(), 3)
        self.site.ctl("rollback", "p")
        self.assertEqual(self.booked(), 2)

    def test_a_rollback_that_is_not_stored_says_so(self):
        self.ship(booking(1, "1"))
        self.start()
        self.release(booking(2, "2"))
        self.assertEqual(self.booked(), 2)
        (self.site.directory / "state/builds/c.accepted.new").mkdir()
        self.assertIn("ends this rollback", self.site.ctl("rollback", "p", status=os.EX_CANTCREAT).stderr)
        self.assertEqual(self.booked(), 1)

    def test_a_reload_restores_a_removed_copy(self):
        self.ship(booking(1, "1"))
        self.start()
        shutil.rmtree(self.site.directory / "state/builds")
        os.kill(self.daemon.pids("worker")[0], signal.SIGKILL)
        self.daemon.wait_for(lambda: "was removed: reload" in self.daemon.log())
        self.assertTrue(self.daemon.reload())
        self.assertEqual(self.booked(), 1)

    def test_a_rollback_is_checked_first(self):
        self.ship(booking(1, "1", 'static const char *const s[] = {"SELECT n FROM seen", 0};', ".statements = s"))
        self.start()
        self.release(booking(2, "2"))
        self.site.sql("DROP TABLE seen")
        self.assertIn('"seen"', self.site.ctl("rollback", "p", status=1).stderr)
        self.assertEqual(self.booked(), 2)

    def test_ten_are_kept(self):
        self.ship(booking(0, "0"))
        self.start()
        builds = [self.release(booking(n, n)) for n in range(1, 13)]
        self.await_kept(builds[:1:-1])
        self.assertEqual(len(list((self.site.directory / "state/builds").glob("p-*"))), 10)

    def test_dev_loads_a_rebuilt_file(self):
        self.ship(booking(1, "1"))
        self.daemon = self.site.spawn(self.site.build.inboxd, "--dev", "-c", self.site.config, kind=Daemon)
        self.assertEqual(self.booked(), 1)
        build = self.ship(booking(2, "2"))
        self.daemon.wait_for(lambda: self.shown() == [(build, "2", "current")])
        self.assertEqual(self.booked(), 2)


class Refused(Builds):
    def setUp(self):
        super().setUp()
        self.configure(OTHER)

    def test_files_leave_the_last_build_running(self):
        good = self.ship(booking(1, "1"))
        self.start()
        for name, source in BAD.items():
            with self.subTest(name):
                self.ship(source)
                self.assertFalse(self.daemon.reload())
                self.daemon.wait_for(lambda: re.search("warning: handler p", self.site.ctl("status").stdout))
                self.restart()
                self.daemon.wait_for(lambda: self.shown() == [(good, "1", "fallback")])
                self.assertEqual((self.booked(), self.booked("other")), (1, 0))
                self.assertRegex(self.site.ctl("status").stdout, r"is refused, so.*\n +reason:? +\S")
                self.assertIn('inboxd_handler_refused{consumer="c",handler="p"} 1', self.site.ctl("metrics").stdout)
        fixed = self.release(booking(2, "2"))
        self.assertEqual((self.booked(), self.shown()), (2, [(fixed, "2", "current")]))
        self.await_kept([fixed, good])

    def test_files_without_an_earlier_build_stop_no_other_consumer(self):
        self.site.publish("c", "{}", message_id="waits")
        for name, source in BAD.items():
            with self.subTest(name):
                self.ship(source)
                self.daemon = self.site.start()
                self.assertEqual(self.booked("other"), 0)
                self.daemon.wait_for(lambda: self.events("handler_refused"))
                self.site.ctl("status", status=1)
                self.assertEqual((self.site.queued("c"), self.site.count("messaging.parked")), (1, 0))
                if name != list(BAD)[-1]:
                    self.daemon.stop()
        self.release(booking(1, "1"))
        self.daemon.wait_for(lambda: self.site.count("booked WHERE id = 'waits'"))

    def test_a_file_that_leaves_nothing_to_run_ends_the_start(self):
        self.configure()
        self.ship(None)
        self.assertEqual(self.site.start().wait(60), os.EX_CONFIG)
