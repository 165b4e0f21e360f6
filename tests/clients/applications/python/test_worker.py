# SPDX-License-Identifier: MIT
"""Tests what Celery's own worker has no counterpart for: init, the check, and several programs that restart."""
import contextlib
import os
import signal
import socket

import yaml

from harness.processes import children, run
from harness.servers import console
from python.application import ADAPTER, HERE, PYTHON
from python.test_celery import Case


class Moving(Case):
    def init(self, *command, status=0):
        return self.stage.ctl("init", "celery", "--", *command, cwd=HERE, status=status)

    def ask(self, *arguments, status=64):
        return self.init(PYTHON, "-m", "celery", "-Ashop", "worker", *arguments, status=status).stderr

    def test_the_configuration_runs_without_the_users_variables(self):
        stage, script = self.stage, self.stage.directory / "celery"
        script.write_text(f"#!{PYTHON}\n")
        script.chmod(0o755)
        self.set(CELERY_TASK_ROUTES={"shop.tasks.mail": "mail"}, CELERY_TASK_TIME_LIMIT=1200,
                 CELERY_TASK_REJECT_ON_WORKER_LOST=True)
        stage.environment.update(READ_LATE="live", SSH_AUTH_SOCK="/of/the/login")
        command = "env", "URL_IN=DIRECT_URL", script, "--app=shop", "worker", "-c2", "-Ofair"
        text = stage.init("celery", *command, cwd=HERE)
        self.assertEqual(list(yaml.safe_load(text)["consumers"]), [stage.queue])
        self.assertIn("does not consume mail", text)
        config = yaml.safe_load(stage.init("celery", *command, "-Q", f"{stage.queue},mail", cwd=HERE))
        self.assertEqual(config["consumers"]["mail"]["options"]["environment"].keys() & {"READ_LATE", "SSH_AUTH_SOCK"},
                         {"READ_LATE"})
        self.assertEqual([(each["queue"], each["handler_timeout"], each["workers"], each["shared_limit"])
                          for each in config["consumers"].values()],
                         [(stage.queue, "21m", 2, 2), ("mail", "21m", 2, 2)])
        self.assertEqual(config["broker"]["consumer_timeout"], "42m")
        self.app.publish(["a", "a", "b"])
        stage.environment = dict(os.environ)
        stage.configure(config)
        stage.ctl("migrate")
        checked = stage.check()
        self.assertEqual(checked.returncode, 0, checked.stdout)
        stage.start()
        self.assertEqual(self.mails(2), ["a", "b"])

    def test_init_asks_where_it_cannot_copy_the_worker(self):
        for arguments, question in [(["-c100"], "has 100 processes"), (["-c9", "-Pthreads"], "9 tasks at once"),
                                    (["-c1", "-Qa,b"], "serves 2 queues"), (["-c2"], "no time limit for tasks such as"),
                                    (["-c2", "--time-limit=3600"], "consumer_timeout = 7320000")]:
            self.assertIn(question, self.ask(*arguments))
        self.assertEqual(self.ask("-c2", "--time-limit=60", status=0), "")

    def test_init_refuses_what_no_choice_mends(self):
        (self.stage.directory / "more.py").write_text("""
import celery, kombu.common, os
if os.environ["MORE"] == "broadcast":
    celery.current_app.amqp.queues.add(kombu.common.Broadcast("all"))
celery.signals.worker_ready.connect(lambda **_: 0, weak=False)""")
        self.set(CELERY_IMPORTS=["more"])
        for arguments, variables, refusal in [
                (["--uid=65534"], {}, "cannot copy --uid"), (["--purge"], {}, "cannot copy --purge"),
                ([], {"MORE": "broadcast"}, "Broadcast queue all"), (["-Psolo"], {}, "use the pool prefork"),
                ([], {"URL_IN": "DIRECT_URL", "DATABASE_URL": "postgresql://a@b/c"}, "DATABASE_URL names a@b:5432/c")]:
            self.stage.environment.update({"MORE": "", "PYTHONPATH": str(self.stage.directory), **variables})
            self.assertIn(refusal, self.ask(*arguments, status=78))

    def test_init_names_what_is_wrong(self):
        for command, hint in [(["celery", "-A", "shop", "beat"], "command line of one worker"),
                              (["airflow", "celery", "worker"], "name its Celery application with -A"),
                              ([PYTHON, "-m", "celery", "worker"], "has no tasks"),
                              (["venv/bin/celery -A shop worker"], "venv/bin/celery is not found"),
                              ([PYTHON, "-m", "celery", "-A", "gone", "worker"], "No module named 'gone'")]:
            done = self.init(*command, status=None)
            self.assertEqual((bool(done.returncode), done.stdout), (True, ""))
            self.assertIn(hint, done.stderr)

    def test_the_check_finds_a_queue_a_table_and_a_version(self):
        (self.stage.directory / "future.py").write_text("import celery\ncelery.VERSION = 6, 0\n")
        self.set(CELERY_TASK_ROUTES={"shop.tasks.mail": "forgotten"}, CELERY_IMPORTS=["future"])
        self.stage.deploy(self.app.consumer().replace(ADAPTER, f"'{ADAPTER}:{self.stage.directory}'"))
        self.stage.sql("REVOKE ALL ON orders FROM current_user")
        output = self.stage.check().stdout
        for part in "forgotten", "orders", "is tested with Celery":
            self.assertIn(part, output)

    def test_the_check_finds_a_route_a_key_and_a_result_backend(self):
        self.set(CELERY_RESULT_BACKEND=f"redis+socket://{self.stage.directory}/missing")
        self.stage.deploy(self.app.consumer().replace("first:header:inboxd-id|", "") + "route: header:task\n"
                          "routes: {shop.task.mail: {commit: at_end}, '#': {commit: real}}\n")
        output = self.stage.check().stdout
        for part in "shop.task.mail", "resets its count", "cannot read its result_backend":
            self.assertIn(part, output)

    def test_the_check_names_a_missing_variable_and_a_wrong_address(self):
        self.stage.deploy(self.app.consumer("--database", "shop@127.0.0.1:5432/misspelt"))
        with self.subTest("address"):
            self.assertRegex(self.stage.check(URL_IN="DIRECT_URL").stdout, f"--database.*/{self.stage.name}")
        del self.stage.environment["QUEUE"]
        self.assertIn("needs the variable QUEUE", self.stage.check().stdout)

    def test_both_drivers_are_redirected_only_from_the_given_address(self):
        stage = self.stage
        other = stage.create_database("_other")
        address = "{PGUSER}@{PGHOST}:{PGPORT}/old".format(**stage.libpq_variables())
        code = (f"import psycopg, psycopg2, inboxd.celery.database as database\ndatabase.redirect({address!r})\n"
                f"for driver in psycopg, psycopg2:\n  for name in 'old', {other!r}:\n"
                f"    with driver.connect({stage.conninfo()!r}, dbname=name) as db: print(db.info.dbname)")
        self.assertEqual(stage.run(PYTHON, "-c", code, PYTHONPATH=ADAPTER).stdout.split(), [stage.name, other] * 2)


class Programs(Case):
    def start_ready(self, options):
        self.start(options=options)
        return self.stage.processes[-1].wait_until_ready()

    def test_revocations_before_and_during_a_restart_hold(self):
        daemon = self.start_ready("commit: real\n")
        self.send("record", "ready")
        self.mails(1)
        self.app.call("app.control.revoke('before', reply=True, limit=1, timeout=60)")
        (worker,), (program,) = daemon.pids("worker"), daemon.programs()
        os.kill(worker, signal.SIGSTOP)
        os.killpg(program, signal.SIGKILL)
        self.app.call("app.control.revoke('during')\nfor each in 'before', 'during', 'never':\n"
                      "  app.send_task('shop.cases.record', [each], task_id=each)")
        os.kill(worker, signal.SIGCONT)
        self.stage.wait_for(lambda: self.stage.count("messaging.inbox") == 4)
        self.assertEqual(self.mails(2), ["('never',)", "('ready',)"])

    def test_workers_have_their_own_names_and_one_rate_limit(self):
        self.start_ready("commit: real\nworkers: 2\n")
        names = self.app.call("while len(nodes := app.control.inspect(limit=2, timeout=3).ping() or ()) < 2: pass\n"
                              "print(*sorted(nodes))\nfor _ in range(9): app.send_task('shop.cases.limited')")
        self.assertEqual(names.split(), [f"{name}@{socket.gethostname()}" for name in ("celery-app-1", "celery")])
        self.stage.wait_for(lambda: self.stage.count("orders") == 9)
        self.assertGreater(self.stage.value("SELECT max(total) - min(total) FROM orders"), 1.6)

    def start_three(self, code):
        """The application may still be loading: a program that has not greeted within a second counts as started."""
        (self.stage.directory / "more.py").write_text(code)
        self.set(CELERY_IMPORTS=["more"])
        self.stage.deploy(self.app.consumer().replace(ADAPTER, f"'{ADAPTER}:{self.stage.directory}'") +
                          "commit: real\nworkers: 3\n")
        return self.stage.start().wait_until_ready()

    def test_the_signals_of_the_start_and_of_the_end_come_once_as_in_celery(self):
        for more, count in ([], 1), (["worker_ready"], 3):
            file = self.stage.directory / f"signals{count}"
            file.touch()
            names = ["worker_init", "worker_shutting_down", "worker_shutdown", *more]
            daemon = self.start_three(f"""from celery import signals
for name in {names}:
    getattr(signals, name).connect(lambda signal, **_: print(signal.name, file=open({str(file)!r}, "a")), weak=False)
""")
            daemon.wait_for(lambda: len(file.read_text().split()) >= count + len(more), "the signals of the start")
            daemon.stop()
            self.assertCountEqual(file.read_text().split(), names + ["worker_init"] * (count - 1))
            self.assertEqual("cannot share" in daemon.log(), count == 3)

    def test_a_port_of_worker_init_is_open_after_a_restart(self):
        address = "127.0.0.1", self.stage.reserve_port()
        daemon = self.start_three(f"""import socket, celery.signals
@celery.signals.worker_init.connect
def listen(sender, **_):
    sender.metrics = socket.create_server({address})
""")

        def is_open():
            with socket.socket() as probe:
                return probe.connect_ex(address) == 0

        def restart_meets_the_old_port():
            daemon.wait_for(is_open, "the port")
            self.stage.ctl("restart", "app")
            return "Address already in use" in daemon.log()

        daemon.wait_for(restart_meets_the_old_port, "a restart that meets the old port")
        daemon.wait_for(is_open, "the port after the restart")

    def test_workers_share_the_application_until_a_restart(self):
        loads = self.stage.directory / "loads"
        daemon = self.start_three(f"print(1, file=open({str(loads)!r}, 'a'))")

        def templates():
            found = [daemon.pid]
            for pid in found:
                found += children(pid)
            return [pid for pid in found if run(["cat", f"/proc/{pid}/comm"], None).stdout == "inboxd-template\n"]

        def nodes():
            """The template also adopts the children of a killed node, but these lead no process group."""
            found = set()
            for pid in children(template):
                with contextlib.suppress(ProcessLookupError):
                    found |= {pid} & {os.getpgid(pid)}
            return found

        template, = daemon.wait_for(templates)
        for victim in *daemon.programs(), *daemon.pids("worker"):
            before = daemon.wait_for(lambda: len(found := nodes()) == 3 and found)
            os.kill(victim, signal.SIGKILL)
            daemon.wait_for(lambda: len(found := nodes()) == 3 and len(before - found) == 1)
        self.assertEqual(loads.read_text(), "1\n")
        self.stage.ctl("restart", "app")
        template, = daemon.wait_for(lambda: template not in templates() and templates())
        self.set()
        self.app.publish(["a"])
        self.assertEqual(self.mails(1), ["a"])
        os.kill(daemon.pid, signal.SIGKILL)
        self.stage.wait_for(lambda: not os.path.exists(f"/proc/{template}/cwd"))

    def test_a_task_that_has_stored_only_its_start_runs_again_after_a_kill(self):
        self.use_django(CELERY_TASK_TRACK_STARTED=True, CELERY_TASK_ACKS_LATE=True)
        daemon = self.start_ready("commit: real\n")
        self.send("endless")
        started = "SELECT max(date_done) FROM django_celery_results_taskresult WHERE status = 'STARTED'"
        first = daemon.wait_for(lambda: self.stage.value(started))
        os.killpg(daemon.programs()[0], signal.SIGKILL)
        daemon.wait_for(lambda: self.stage.value(started) != first)

    def test_a_task_at_handler_timeout_gets_its_errback(self):
        self.start_ready("commit: real\nhandler_timeout: 15s\n")
        self.app.call("app.send_task('shop.cases.endless', link_error=app.tasks['shop.cases.record'].si('errback'))")
        self.assertIn("shortly before handler_timeout", self.failed()[0])
        self.assertEqual(set(self.mails(1)), {"('errback',)"})

    def test_tasks_and_commands_go_on_after_a_lost_connection(self):
        daemon = self.start_ready("commit: real\n")
        ping = "while not app.control.ping(limit=1): pass"
        self.app.call(ping)
        programs = daemon.programs()
        console('[rabbit_networking:close_connection(P, "test") || '
                f'C <- rabbit_connection_tracking:list(<<"{self.stage.name}">>), P <- tuple_to_list(C), is_pid(P)]')
        daemon.wait_for(lambda: "Connection to broker lost" in daemon.log())
        self.app.call(ping)
        self.assertIn("is refused", self.app.call(
            "print(app.control.add_consumer('other', reply=True, limit=1, timeout=60))"))
        self.send("stuck")
        self.assertIn("exceeded its time_limit", self.failed()[0])
        self.assertEqual(daemon.programs(), programs)
