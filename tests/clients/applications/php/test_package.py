# SPDX-License-Identifier: MIT
"""Tests the adapter as a package of Composer, and its types."""
import glob
import json
import os
import shutil

from php.application import ADAPTER, CONSOLE, HERE
from php.case import Case


class Package(Case):
    def test_composer_installs_the_archive_and_the_shop_runs_with_it(self):
        shop, build = self.scratch("shop"), self.scratch("build")
        shutil.copytree(f"{HERE}/shop", shop)
        self.stage.run("make", "-s", "-C", f"{HERE}/../../../..", "adapter-package-php", f"B={build}", MAKEFLAGS="")
        with open(f"{shop}/composer.json", "w", encoding="utf-8") as file:
            json.dump({"repositories": [{"type": "artifact", "url": f"{build}/adapters"}, {"packagist.org": False}],
                       "require": {"inboxd/inboxd": "*"}}, file)
        self.stage.run("composer", "install", "--no-interaction", cwd=shop, COMPOSER_HOME=self.scratch("composer"),
                       COMPOSER_DISABLE_NETWORK="1", COMPOSER_ALLOW_SUPERUSER="1")
        self.stage.environment.update(ADAPTER=f"{shop}/vendor/autoload.php", APP_CACHE_DIR=self.scratch("cache"))
        self.stage.deploy(self.application.consumer().replace(CONSOLE, f"{shop}/bin/console"))
        self.stage.run("php", "-r", 'require getenv("ADAPTER"); exit(function_exists("Inboxd\\serve") ? 0 : 1);')
        with open(self.scratch("ids.json"), "w", encoding="utf-8") as file:
            json.dump(["a", "a", "b"], file)
        self.stage.run("php", f"{shop}/bin/console", "shop:place", file.name)
        self.stage.start()
        self.stage.wait_for(lambda: self.stage.count("mails") == 2)
        self.assertEqual(self.orders(), ["a", "b"])

    def test_every_parameter_property_and_return_has_a_type(self):
        done = self.stage.run("php", "-d", "error_reporting=-1", f"{HERE}/types.php", ADAPTER)
        self.assertRegex(done.stdout, r"\A[1-9][0-9]+ functions\n\Z")
        for path in glob.glob(f"{ADAPTER}/**/*.php", recursive=True):
            with open(path, encoding="utf-8") as file:
                self.assertIn("declare(strict_types=1);", file.read(), os.path.basename(path))
