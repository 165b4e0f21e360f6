# SPDX-License-Identifier: MIT
"""Tests what `inboxctl init` and `inboxd --check --connect` make of an application's description."""
import itertools
import json
import re
import shlex

import yaml

import harness
import test_programs

DESCRIBE = "if json.loads(os.environ['INBOXD_CONSUMER'])['describe']: print(os.environ['DESCRIPTION'], flush=True)"
ODD = ["it's", 'say "x"', "${HOME}", "a: b # c", "a.b|c", "a_b|c", "a b|c", "123", "no", "ü*[", "x" * 200]


class Description(test_programs.Case):
    def describe(self, **members):
        line = {"inboxd": "application", "broker": self.site.uri, "tables": ["t"], "queues": ["q"], **members}
        self.site.environment.update(AT_START=DESCRIBE, DESCRIPTION=json.dumps(line))

    def check(self, status=0, **members):
        self.describe(**members)
        return harness.run([self.site.build.inboxd, "-c", self.site.config, "--check", "--connect"], status,
                           env=self.site.environment).stderr

    def init(self, script='echo noise; printf "%s\\n" "$DESCRIPTION"', choices=(), **options):
        interpreter = self.site.directory / "python-of-test"
        interpreter.write_text(f"#!/bin/sh\n{script}\n")
        interpreter.chmod(0o755)
        return self.site.ctl("init", "celery", *choices, "--", interpreter, "-m", "celery", **options)

    def test_the_check_waits_for_a_program_that_is_still_busy_starting(self):
        script = "while [ $SECONDS -lt 7 ]; do :; done; echo no such module >&2; exit 1"
        self.site.configure({"consumers": {"c": {"queue": "q", "handler": "exec", "options": {
            "command": ["bash", "-c", script], "long_running": True}}}})
        self.assertIn("no such module", self.check(78))

    def test_the_check_notices_another_broker(self):
        uri, other = self.site.uri, self.enterContext(harness.Site("other")).uri
        closed = re.sub(r":\d+/", f":{self.site.reserve_port()}/", uri)
        for same in uri, uri.replace("127.0.0.1", "localhost") + "?heartbeat=5", [closed, uri], None:
            self.assertEqual(self.check(broker=same), "")
        for wrong in other, closed, uri.replace("@", "sesame@"), "redis://":
            said = self.check(78, broker=wrong)
            self.assertIn("the application's broker is", said)
            self.assertNotIn("sesame", said)

    def test_the_check_notices_missing_rights_and_prints_the_grants(self):
        self.site.sql('CREATE TABLE "Order" (id serial)')
        self.configure(role=self.role)
        self.assertIn("lacks tables of the application: gone", self.check(78, tables=["gone"]))
        self.assertIn("lacks rights", self.check(78, tables=['"Order"']))
        for grant in re.findall("GRANT.*", self.check(tables=["t", '"Order"'])):
            self.site.sql(grant)
        self.assertEqual(self.check(tables=["t", '"Order"']), "")
        harness.query(self.site.connect(self.role), 'INSERT INTO "Order" DEFAULT VALUES')

    def test_the_check_notices_queues_that_nobody_consumes(self):
        self.site.declare("served")
        self.site.channel.basic_consume("served", print)
        said = self.check(queues=["q", "missing", "served", "out", *["q"] * 20000])
        self.assertEqual(re.findall('queue "(.*)" has no consumer', said), ["missing", "out"])

    def test_the_check_notices_a_misspelt_route(self):
        self.configure(route="header:task", routes={name: {"commit": "at_end"} for name in ("book", "bok", "#")})
        said = self.check(routes={"header:task": ["book"], "header:other": []})
        self.assertEqual(re.findall('has no handler for "(.*)"', said), ["bok"])

    def test_a_queue_may_be_missing_if_the_application_declares_it(self):
        self.configure(queue="new")
        self.assertIn("NOT_FOUND", self.check(78))
        self.check(declares=["new"])
        self.site.environment["AT_START"] = ("import pika; time.sleep(5); pika.BlockingConnection("
                                             f"pika.URLParameters({self.site.uri!r})).channel().queue_declare('new')")
        self.assertNotIn("queue_gone", self.site.start().wait_until_ready().log())

    def test_init_prints_a_configuration_and_commands_that_work_with_any_name(self):
        self.site.sql('CREATE SCHEMA "a.\'b"; CREATE TABLE "a.\'b".u (id serial)')
        tables = ['"a.\'b".u', "later"]
        options = {"command": [*test_programs.PROGRAM, "lines", *ODD], "environment": {"N": "1"}}
        self.describe(database=self.site.conninfo(), tables=tables, exchanges=["", *ODD],
                      notes=["a\nb: c\u2028d " * 30],
                      consumers=[{"queue": queue, "options": options} for queue in ODD])
        text = self.init(choices=["--timeout=1h", "--consumer-timeout=2h"]).stdout
        config = yaml.safe_load(text)
        self.assertEqual([(each["queue"].replace("$$", "$"), each["commit"]) for each in config["consumers"].values()],
                         [(queue, "real") for queue in ODD])
        commands = [shlex.split(line) for line in re.findall("^#   (.*)", text, re.M)]
        for pattern in commands[-1][-2:]:
            self.assertEqual([name for name in [*ODD, "a", "axb|c"] if re.search(pattern, name)], ODD)
        for command in commands:
            if command[:3] == ["psql", "-d", self.site.name]:
                self.site.sql(command[-1].replace("TO inboxd", f"TO {self.role}"))
        self.site.sql("CREATE TABLE later (id serial)")
        text = text.replace(" DESCRIPTION:", " COPIED:")
        self.site.config.write_text(text.replace(f"user={self.site.name}", f"user={self.role}") +
                                    f"handlers: {{directory: {self.site.build.handlers}}}\n")
        self.site.declare(*ODD)
        self.assertEqual(self.check(tables=tables, queues=ODD), "")

    def test_init_prints_a_file_only_when_all_is_chosen_and_its_example_is_enough(self):
        for shape, limits, choices in itertools.product(
                [{}, {"workers": 4}, {"workers": 99}, {"one_process": "x"}, {"one_process": "x", "not_serial": "y"}],
                [{}, {"unlimited": "z"}, {"time_limit_s": 3600}],
                [[], ["--one-at-a-time"], ["--processes=3", "--timeout=20m"]]):
            with self.subTest(**shape, **limits, choices=choices):
                self.describe(consumers=[{"queue": queue} for queue in "ab"], **shape, **limits)
                done = self.init(choices=choices, status=None)
                is_copied = "one_process" not in shape and shape.get("workers") != 99
                is_chosen = is_copied or (choices and "not_serial" not in shape)
                self.assertEqual(done.returncode, 0 if is_chosen and not limits and len(choices) < 2 else 64)
                if done.returncode != 0:
                    done = self.site.ctl(*shlex.split(done.stderr.splitlines()[-1])[1:])
                config = yaml.safe_load(done.stdout)
                own = shape.get("workers", 1) if is_copied and not choices else 1
                expected = (3, None) if len(choices) == 2 else (1, None) if "not_serial" in shape else (own, own)
                consumer = config["consumers"]["a"]
                self.assertEqual((consumer["workers"], consumer.get("shared_limit")), expected)
                self.assertEqual("consumer_timeout" in config["broker"], consumer["handler_timeout"] != "15m")

    def test_init_keeps_the_form_of_the_url_and_refuses_a_variable_that_a_program_cannot_have(self):
        self.describe(database=self.site.conninfo(), consumers=[{"queue": "q", "options": {
            "command": ["sh", "-c", "echo $DATABASE_URL"], "long_running": False}}])
        self.site.environment["DATABASE_URL"] = "postgresql+x://a:b@c/d?sslmode=require&schema=a%20b&options=-cx%3D1"
        self.site.config.write_text(self.init().stdout + f"handlers: {{directory: {self.site.build.handlers}}}\n")
        self.site.publish("q", "", message_id="a")
        daemon = self.site.start()
        daemon.wait_for(lambda: re.search(r"postgresql\+x://\S*@127.0.0.1:\d+/\w+\?schema=a%20b&options=-cx%3D1\b",
                                          daemon.log()), "the URL")
        self.site.environment["PGCHANNELBINDING"] = "prefer"
        self.assertIn("PGCHANNELBINDING would also apply", self.init(status=78).stderr)

    def test_init_prints_nothing_after_an_error(self):
        for script, error in ("echo broken >&2; echo x; exit 1", "broken"), ("echo x", "without reporting"):
            result = self.init(script, status=78)
            self.assertEqual((result.stdout, error in result.stderr), ("", True))
        self.assertIn("bin/console", self.site.ctl("init", "symfony", status=64).stderr)
        self.assertIn('did you mean "nestjs"', self.site.ctl("init", "nestj", "node", status=64).stderr)
