# SPDX-License-Identifier: MIT
"""Tests the move of a Nest application: `inboxctl init`, the check, and the process that keeps serving HTTP."""
import http.client
import json
import re
from pathlib import Path

import yaml

import harness

from .application import ADAPTER, LAUNCHER, consumer, project
from .common import Case


class Move(Case):
    def setUp(self):
        super().setUp()
        self.main, self.port = f"{project()}/dist/cases/hybrid.js", self.stage.reserve_port()
        self.stage.environment.update(PORT=str(self.port), UNRELATED="a secret")
        del self.stage.environment["DATABASE_URL"]

    def init(self, *command, status=0, options=("--processes=1", "--timeout=15m")):
        return harness.run([self.stage.build.inboxctl, "init", "nestjs", *options, "--", *command], status,
                           env=self.stage.environment, cwd=self.stage.directory)

    def queues(self):
        return harness.console(f'rabbit_amqqueue:list_names(<<"{self.stage.name}">>)')

    def test_a_hybrid_application_moves_without_a_change(self):
        stage = self.stage
        (stage.directory / "package.json").write_text(json.dumps({"scripts": {"start": f"A=b node {self.main}"}}))
        text = self.init("npm", "start").stdout
        config = yaml.safe_load(text)
        self.assertIn("--no-consume", text)
        self.assertEqual(config["consumers"]["second"]["options"]["environment"].keys() &
                         {"A", "DIRECT_URL", "UNRELATED", "PATH", "HOME"}, {"A", "DIRECT_URL", "UNRELATED", "PATH"})
        self.assertEqual(config["consumers"]["first"]["unprotected"], "allow")
        self.assertEqual(config["consumers"]["first"]["fingerprint"], ["json:/pattern", "json:/data"])
        self.assertEqual(stage.count("mails"), 0)
        self.assertNotIn("first", self.queues())

        web = stage.spawn("node", LAUNCHER, "--no-consume", self.main)
        web.wait_for(lambda: "is listening" in web.log())
        browser = http.client.HTTPConnection("127.0.0.1", self.port)
        self.addCleanup(browser.close)
        browser.request("GET", "/")
        self.assertEqual(browser.getresponse().status, 200)
        (_, properties, body), = stage.take("first")

        stage.configure(config)
        stage.ctl("migrate")
        del stage.environment["DIRECT_URL"]
        daemon = stage.start()
        daemon.wait_for(lambda: "second" in self.queues(), "the queues", every_s=0.3)
        for number in "12":
            stage.publish("first", body, message_id=properties.message_id)
            stage.publish("second", {"pattern": "visit", "data": "no id"})
            stage.publish("second", {"pattern": "visit", "data": number}, message_id="not unique")
        stage.settle(daemon, "first", "second")
        self.assertEqual(self.column("SELECT id FROM orders"), ["1", "no id", "no id", "page"])
        self.assertEqual(stage.sql("SELECT key, state FROM messaging.parked_view"), [("not unique", "mismatch")])

    def test_messages_without_a_pattern_are_compared_in_full_and_interruptions_are_not_repeated(self):
        options = yaml.safe_load(self.init("node", self.main, "foreign").stdout)["consumers"]["second"]
        self.assertEqual(options.keys() & {"key", "fingerprint", "interrupted"}, set())

    def test_the_check_of_the_database_certificate_is_kept(self):
        (self.stage.directory / "ca.pem").write_text("-----BEGIN CERTIFICATE-----\n")
        for ssl, expected in [
                ("connectionString: 'postgres://h/d?sslmode=verify-full&sslrootcert=ca.pem'", r"full \S+=/.*/ca.pem"),
                ("ssl: true", "verify-full sslrootcert=/"), ("ssl: {rejectUnauthorized: false}", "sslmode=require "),
                ("ssl: {ca: 'a text'}", "verify-full .*Save the TLS option"), ("ssl: {crl: 'x'}", "with your crl")]:
            code = f"""const login = require('{ADAPTER}/lib/login.js'), notes = [];
                login.watchCertificates();
                const client = new (require('module').createRequire('{self.main}')('pg').Client)({{{ssl}}});
                console.log(login.conninfoOf(client, notes), notes.join())"""
            self.assertRegex(self.stage.run("node", "-e", code, cwd=self.stage.directory, check=False).stdout, expected)

    def test_one_message_asks_for_all_choices(self):
        done = self.init("node", self.main, status=64, options=())
        self.assertRegex(done.stderr,
                         "(?s)several messages at once.*the queue second, HTTP.*--processes N.*no time limit")
        self.assertEqual((done.stdout, done.stderr.splitlines()[-1]),
                         ("", f"  inboxctl init nestjs --one-at-a-time --timeout 15m -- node {self.main}"))

    def test_a_redirect_without_a_user_leads_one_and_fails_on_a_second(self):
        stage = self.stage
        url = stage.environment["DIRECT_URL"]
        code = f"""process.argv[1] = '{self.main}';
            require('{ADAPTER}/lib/redirect.js').redirectDatabase(process.env.LOGIN);
            const pg = require('module').createRequire('{self.main}')('pg');
            (async () => {{ for (const url of process.env.URLS.split(' ')) {{
              const client = new pg.Client(url); await client.connect();
              console.log((await client.query('SELECT current_user AS u')).rows[0].u); await client.end(); }} }})()"""
        led, second = stage.role("_led"), stage.role("_second")
        variables = {"DATABASE_URL": url.replace(f"//{stage.name}:", f"//{led}:"),
                     "URLS": f"{url} {url.replace(f'//{stage.name}:', f'//{second}:')}"}
        address = url.partition("@")[2]
        self.assertEqual(stage.run("node", "-e", code, LOGIN=f"{stage.name}@{address}", **variables).stdout.split(),
                         [led, second])
        self.assertRegex(stage.run("node", "-e", code, LOGIN=address, check=False, **variables).stdout,
                         f"^{led}\n.*both log in")

    def test_the_queue_of_a_client_is_lost_as_by_a_restart_of_the_broker(self):
        stage = self.stage
        config = yaml.safe_load(self.init("node", self.main).stdout)
        stage.configure(config | {"consumers": {"first": config["consumers"]["first"] | {"workers": 1}}})
        stage.ctl("migrate")
        daemon = stage.start()
        daemon.wait_for(lambda: "second" in self.queues(), "the queues", every_s=0.3)

        def report(text):
            stage.publish("first", {"pattern": "report", "data": text})
            stage.settle(daemon, "first")
        report("before")
        daemon.wait_for(lambda: stage.take("reports"))
        stage.channel.queue_delete("reports")
        report("after")
        daemon.wait_for(lambda: stage.count("messaging.outbox WHERE attempts = 0") == 0)
        self.assertEqual(stage.count("messaging.outbox"), 1)
        harness.console(f"""[rabbit_networking:close_connection(P, "test") || P <- rabbit_networking:connections(),
            [{{_, <<"{stage.name}">>}}, {{_, C}}] <- [catch rabbit_reader:info(P, [vhost, client_properties])],
            {{_, _, <<"amqplib">>}} <- C]""".replace("\n", ""))
        daemon.wait_for(lambda: report("later") or "reports" in self.queues(), every_s=1)

    def test_the_check_finds_a_forgotten_queue_and_missing_rights_and_declares_nothing(self):
        stage = self.stage
        config = yaml.safe_load(self.init("node", self.main).stdout)
        del config["consumers"]["second"]
        stage.configure(config)
        stage.ctl("migrate")
        harness.administer('CREATE TABLE "Visit" ()', dbname=stage.name)
        output = stage.check().stdout
        self.assertRegex(output, "queue.*second")
        self.assertIn("Visit", output)
        self.assertNotIn("first", self.queues())

    def test_a_wrong_broker_is_reported_by_the_check_and_at_the_start(self):
        stage = self.stage
        stage.environment["AMQP_URL"] = f"amqp://127.0.0.1:{self.port}/other"
        stage.deploy(consumer(LAUNCHER, "dist/shop/main.js", options="handler_timeout: 2m\n"))
        self.assertRegex(stage.check().stdout, "broker.*other|virtual host.*other")
        self.send({"pattern": "order.placed", "data": {"id": "a", "total": 1}})
        stage.start().wait_for(lambda: stage.count("mails") == 1)
        self.assertRegex(stage.log(), "warning.*were not declared.*ECONNREFUSED")

    def test_handlers_of_golevelup_are_refused_by_name(self):
        self.stage.deploy(consumer(LAUNCHER, self.main, "golevelup"))
        self.assert_refused("handlers of @golevelup/nestjs-rabbitmq are not supported")

    def test_the_computed_ids_of_the_manual_leave_other_messages_distinct(self):
        page = (Path(__file__).parents[4] / "docs/nestjs.md").read_text()
        example = re.search(r"messageIds\(\(.*\)", page)[0]
        others = [{"pattern": {"cmd": "count"}, "data": {}}, {"pattern": "order.get", "data": {"id": 7}},
                  {"pattern": "order.placed", "data": {}}]
        packets = 2 * [{"pattern": "order.placed", "data": {"id": 7}}, *others]
        done = self.stage.run("node", "-p", f"const ids = require('inboxd/nestjs').{example}; {json.dumps(packets)}"
                              ".map(packet => ids.serialize(packet).options.messageId).join('\\n')", cwd=project())
        ids = done.stdout.splitlines()
        self.assertEqual([ids.count(each) for each in ids], 2 * [2, 1, 1, 1], ids)

    def test_an_error_says_what_to_do(self):
        for command, text in [("node dist/main", "build the application first"), ("nest start", 'run "nest build"'),
                              ("npm run worker", 'no script "worker"'), ("pm2 start", "name the compiled main file")]:
            self.assertIn(text, self.init(*command.split(), status=78).stderr)

    def test_the_usual_command_lines_are_understood(self):
        scripts = {"start": "nest start --watch", "dev": "nest start mail --env-file .e -- x",
                   "prod": "npm run migrate && cross-env A='b c' node -r dotenv/config dist/main | pino-pretty",
                   "outer": "export A=${UNSET:-1}; yarn start"}
        files = {"package.json": {"scripts": scripts}, "nest-cli.json": {"projects": {"mail": {"root": "apps/mail"}}},
                 "dist/src/main.js": 0, "dist/apps/mail/main.js": 0}
        for name, content in files.items():
            (self.stage.directory / name).parent.mkdir(parents=True, exist_ok=True)
            (self.stage.directory / name).write_text(json.dumps(content))
        lines = {"pnpm outer": [[], "dist/src/main.js", [], {"A": "1"}],
                 "yarn run dev": [["--env-file=.e"], "dist/apps/mail/main.js", ["x"], {}],
                 "npm run prod -- -v": [["-r", "dotenv/config"], "dist/main", ["-v"], {"A": "b c"}],
                 "npx ts-node src/main.ts": [["-r", "ts-node/register"], "src/main.ts", [], {}],
                 "/bin/node --inspect=1 --no-warnings a b": [["--no-warnings"], "a", ["b"], {}]}
        done = self.stage.run("node", "-p", "JSON.stringify(process.argv.slice(1).map(line => Object.values("
                              f"require('{ADAPTER}/lib/command.js').parseCommand(line.split(' ')))))", *lines,
                              cwd=self.stage.directory)
        self.assertEqual(dict(zip(lines, json.loads(done.stdout))), lines)
