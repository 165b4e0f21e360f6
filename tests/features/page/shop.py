# SPDX-License-Identifier: MIT
"""An inboxd that books orders, and a browser that looks at its page."""
import os
import unittest
import urllib.request

from selenium import webdriver
from selenium.common.exceptions import NoSuchElementException, StaleElementReferenceException
from selenium.webdriver.chrome.service import Service

import harness

DIRECTORY = os.environ["INBOXD_TEST_DIR"]
TOKEN = os.urandom(16).hex()
HOSTILE = "</pre></textarea><img src=x onerror=alert(1)><script>alert(2)</script>'&lt;"


def wait_for(read, wanted=...):
    """Waits until `read` returns what is wanted, or anything true."""
    got = None

    def is_there():
        nonlocal got
        try:
            got = read()
        except (OSError, NoSuchElementException, StaleElementReferenceException) as error:
            got = error
            return False
        return got if wanted is ... else got == wanted
    harness.wait_for(is_there, repr(wanted), lambda: f"still {got!r}")
    return got


def write_secret(path, text):
    with open(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600), "w", encoding="utf-8") as f:
        f.write(text)


class Shop(harness.Site):
    """consumers: further options by name.  web: changes to the options of a page that may write; None removes one."""

    def __init__(self, consumers=None, **web):
        super().__init__("shop")
        consumers = consumers or {"orders": {}}
        self.operator = self.role("_page")
        self.expected_deaths = 0
        self.sql("CREATE TABLE orders (id text, total numeric); CREATE TABLE shipments (postcode text NOT NULL)")
        port = self.reserve_port()
        self.url = f"http://127.0.0.1:{port}/"
        web = {"listen": port, "database": "page", "token_file": "tokens", "write": True, **web}
        databases = {"default": {"conninfo": self.conninfo()}}
        if web["database"]:
            databases["page"] = {"conninfo": self.conninfo(self.operator)}
        usual = {"topology": {}, "breaker": {"failures": 100000}, "handler": "sql", "options": {
            "statement": "INSERT INTO orders VALUES ($1, $2)", "parameters": ["message_id", "json:/total"]}}
        write_secret(self.directory / "tokens", f"on-call:{TOKEN}\n")
        self.configure({
            "database": None, "databases": databases,
            "web": {name: value for name, value in web.items() if value is not None},
            "consumers": {name: {option: value for option, value in {"queue": name, **usual, **own}.items()
                                 if value is not None} for name, own in consumers.items()}})
        self.ctl("migrate", "--grant-operator", self.operator)
        self.process = self.start()
        wait_for(lambda: self.metric("inboxd_consumer_up"), len(consumers))

    def close(self):
        self.process.stop()
        super().close()
        assert self.log().count("process_died") == self.expected_deaths

    def metric(self, name, label=""):
        with urllib.request.urlopen(f"{self.url}metrics") as answer:
            lines = answer.read().decode().splitlines()
        return sum(int(line.split()[-1]) for line in lines if line.startswith(name + "{") and label in line)

    def send(self, key, body='{"total": 1}', consumer="orders", **properties):
        self.publish(consumer, body, message_id=key, **properties)

    def wait_for_parked(self, n, states="'failed', 'mismatch'"):
        wait_for(lambda: self.sql(f"SELECT count(*) FROM messaging.parked WHERE state IN ({states})"), [(n,)])


class Browser(webdriver.Chrome):
    def __init__(self):
        options = webdriver.ChromeOptions()
        for argument in ("--headless", "--disable-dev-shm-usage", "--no-proxy-server", "--hide-scrollbars",
                         "--disable-background-networking", "--disable-component-update",
                         "--host-resolver-rules=MAP *.example 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"):
            options.add_argument(argument)
        if os.geteuid() == 0:
            options.add_argument("--no-sandbox")
        options.set_capability("goog:loggingPrefs", {"browser": "ALL"})
        super().__init__(service=Service("/usr/bin/chromedriver"), options=options)

    def device(self, width=1200, height=800, scheme="light", scale=1.5):
        self.execute_cdp_cmd("Emulation.setDeviceMetricsOverride",
                             {"width": width, "height": height, "deviceScaleFactor": scale, "mobile": width < 600})
        self.execute_cdp_cmd("Emulation.setEmulatedMedia", {"features": [{"name": "prefers-color-scheme", "value": scheme}]})

    def texts(self, selector):
        return self.execute_script("return [...document.querySelectorAll(arguments[0])].map(e => e.textContent)", selector)

    def shows(self, text, selector="body"):
        wait_for(lambda: text in "".join(self.texts(selector)) or self.texts("body"), True)

    def click(self, text, inside="body"):
        path = f"//{inside}//*[self::a or self::button][starts-with(., '{text}')]"
        wait_for(lambda: self.find_element("xpath", path).click(), None)

    def fill(self, name, text):
        field = wait_for(lambda: self.find_element("name", name))
        field.clear()
        field.send_keys(text)

    def sign_in(self, url):
        self.get(url)
        self.fill("token", TOKEN + "\n")
        self.shows("on-call", "header")


class Case(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.browser = Browser()
        cls.addClassCleanup(cls.browser.quit)

    def begin(self, *consumers, **web):
        self.shop = Shop(*consumers, **web)
        self.addCleanup(self.shop.close)
        self.browser.device()
        (self.browser.get if "token_file" in web else self.browser.sign_in)(self.shop.url)
        return self.shop, self.browser

    def tearDown(self):
        """No script has failed, and the content security policy had nothing to refuse."""
        self.browser.get("about:blank")
        self.assertEqual([line for line in self.browser.get_log("browser")
                          if line["level"] == "SEVERE" and line["source"] != "network"], [])

    def column(self, name):
        return self.browser.texts(f'td[data-name="{name}"]')
