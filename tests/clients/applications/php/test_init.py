# SPDX-License-Identifier: MIT
"""Tests `inboxctl init symfony`, and what the adapter tells `inboxd --check --connect`."""
import re
import shutil
from pathlib import Path

import yaml

import harness
from php.application import CONSOLE
from php.case import Case

SHOP = Path(CONSOLE).parents[1]
USUAL = "php bin/console messenger:consume async"
SCRIPT = f"""<?php
namespace Symfony\\Component\\Messenger;
require '{SHOP}/autoload.php';
$dsn = getenv('AMQP_URL') . '/' . getenv('QUEUE');
$transport = new Bridge\\Amqp\\Transport\\AmqpTransport(Bridge\\Amqp\\Transport\\Connection::fromDsn($dsn));
"""


class Init(Case):
    def init(self, command, status=0, cwd=SHOP, **variables):
        return harness.run([self.stage.build.inboxctl, "init", "symfony", "--one-at-a-time", "--timeout=15m", "--",
                            *command.split()], status, cwd=cwd, env=self.stage.environment | variables)

    def adopt(self, printed, **changes):
        config = yaml.safe_load(printed)
        for consumer in config["consumers"].values():
            consumer.update(changes)
        self.stage.configure(config)
        self.stage.ctl("migrate")

    def changed_shop(self, name, old, new):
        shop = Path(shutil.copytree(SHOP, self.scratch("shop")))
        (shop / name).write_text((shop / name).read_text().replace(old, new))
        self.stage.environment["APP_CACHE_DIR"] = self.scratch("cache")
        return shop

    def test_the_configuration_declares_its_queue_and_runs_messages_with_and_without_an_id(self):
        stage = self.stage
        self.application.publish(["old"])
        (_, _, body), = self.take(stage.queue, 1)
        stage.channel.queue_delete(stage.queue)
        printed = self.init(USUAL + " --time-limit=3600 -vv").stdout
        self.adopt(printed)
        done = stage.check()
        self.assertEqual(done.returncode, 0, done.stdout)
        self.assertNotRegex(done.stdout, "warning|CONTROL-C")
        self.assertEqual(harness.console(f'rabbit_amqqueue:list(<<"{stage.name}">>)'), "[]")
        stage.start(AMQP_URL="", QUEUE="").wait_until_ready()
        stage.publish("", body, exchange=stage.queue)
        self.application.publish(["a", "a", "b"])
        stage.wait_for(lambda: stage.count("mails") == 3)
        self.assertEqual((self.orders(), stage.parked()), (["a", "b", "old"], []))

    def test_the_route_of_the_page_makes_one_handler_atomic(self):
        self.stage.environment["APP_ENV"] = "trial"
        page = (harness.ROOT / "docs/symfony.md").read_text().replace(r"App\Message\BookPayment", r"Shop\Trial\Step")
        self.adopt(self.init("bin/console messenger:consume json").stdout,
                   **yaml.safe_load(re.search(r"```yaml\n(route:.*?)```", page, re.S)[1]))
        self.stage.run("php", CONSOLE, "trial:send", "json", "memory", "one")
        self.stage.start()
        self.stage.wait_for(lambda: "one" in self.orders())
        self.assertEqual((self.orders(), self.stage.count("messenger_messages")), (["one"], 1))

    def test_each_queue_gets_a_command_with_the_usual_options(self):
        printed = self.init("env APP_ENV=trial php -d memory_limit=1G ./bin/console messenger:consume json --limit 10 "
                            "topic --sleep 5 -m128M").stdout
        consumers = yaml.safe_load(printed)["consumers"].values()
        self.assertEqual({each["queue"]: " ".join(each["options"]["command"][1:]) for each in consumers}, {
            self.stage.queue + suffix: f"-d memory_limit=1G {CONSOLE} inboxd:consume {transport} --limit 10 -m128M"
            for suffix, transport in [("", "json"), (".topic", "topic")]})
        self.assertEqual({each["options"]["environment"]["APP_ENV"] for each in consumers}, {"trial"})
        self.assertEqual({each["shared_limit"] for each in consumers}, {1})
        for name, refusal in ("failed", "is not AMQP"), ("elsewhere", "is on another broker"):
            self.assertIn(f"{name} {refusal}",
                          self.init(f"bin/console messenger:consume json {name}", 78, APP_ENV="trial").stderr)
        self.assertFalse(Path(self.scratch("events")).exists())
        printed = self.init(f"symfony console messenger:consume json topic --queues={self.stage.queue}.topic",
                            APP_ENV="trial").stdout
        self.assertEqual([each["queue"] for each in yaml.safe_load(printed)["consumers"].values()],
                         [f"{self.stage.queue}.topic"])

    def test_a_script_with_pdo_runs_without_the_bundle(self):
        Path(self.scratch("worker.php")).write_text(SCRIPT + r"""
            \Inboxd\Symfony\Standalone::greet();
            $inboxd = new \Inboxd\Symfony\Standalone($db = new \PDO('pgsql:'));
            $handler = fn ($order) => $db->prepare('INSERT INTO orders VALUES (?)')->execute([$order->id]);
            $middleware = new Middleware\HandleMessageMiddleware(new Handler\HandlersLocator(['*' => [$handler]]));
            $events = new \Symfony\Component\EventDispatcher\EventDispatcher();
            $worker = new Worker(['a' => $inboxd->transport('a', $transport)], new MessageBus([$middleware]), $events);
            exit($inboxd->run($worker->run(...), $events));""")
        self.application.publish(["a", "a", "b"])
        self.adopt(self.init("php worker.php", cwd=self.stage.directory, **self.stage.libpq_variables()).stdout)
        self.stage.settle(self.stage.start(), self.stage.queue)
        self.assertEqual(self.orders(), ["a", "b"])

    def test_an_error_says_what_to_change_and_nothing_is_consumed(self):
        self.application.publish(["a"])
        shop = self.changed_shop("src/Kernel.php", ", new InboxdBundle()", "")
        (shop / "worker.php").write_text(SCRIPT + "(new Worker([$transport], new MessageBus()))->run();")
        (shop / "loop.php").write_text(SCRIPT + "foreach ($transport->get() as $each) { $transport->ack($each); }")
        for command, text in [(USUAL, "to bundles.php"), (USUAL + "x", '"asyncx" does not exist'),
                              ("php bin/console cache:clear", "give the worker's command"),
                              ("make worker", "'make' is not a PHP script"), ("php", "is not a PHP script"),
                              ("php worker.php", "Standalone"), ("php loop.php", "reads from its transport itself")]:
            with self.subTest(command):
                done = self.init(command, None, shop)
                self.assertEqual((done.returncode != 0, done.stdout), (True, ""))
                self.assertIn(text, done.stderr)
        self.assertFalse(self.take(self.stage.queue, 1)[0][0].redelivered)

    def test_the_check_notices_a_wrong_broker_missing_rights_and_a_queue_without_a_consumer(self):
        self.stage.deploy(self.application.consumer())
        self.assertIn('vhost "another"', self.stage.check(AMQP_OPTIONS="vhost=another").stdout)
        self.assertIn('.topic" has no consumer', self.stage.check(APP_ENV="trial").stdout)
        self.stage.sql("REVOKE ALL ON orders FROM CURRENT_USER")
        self.assertIn("DELETE ON orders TO", self.stage.check().stdout)

    def test_the_start_warns_about_a_version_that_check_frameworks_does_not_run(self):
        shop = self.changed_shop("autoload.php", "spl_autoload_register", r"""
            require_once 'Composer/InstalledVersions.php';
            $versions = ['symfony/messenger' => ['pretty_version' => 'v7.1.2', 'dev_requirement' => false]];
            Composer\InstalledVersions::reload(['root' => ['name' => 'shop'], 'versions' => $versions]);
            spl_autoload_register""")
        self.stage.deploy(self.application.consumer().replace(str(SHOP), str(shop)))
        framework = harness.ROOT / "tests/clients/frameworks/symfony/framework.py"
        lines = re.findall(r'"(\d+\.\d)[-\w]*": ', framework.read_text())
        self.assertRegex(self.stage.check().stdout, f"7.1.2 was not tested.*: {', '.join(sorted(set(lines)))}[^,]")
