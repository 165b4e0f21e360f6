# SPDX-License-Identifier: MIT
"""`make screenshot`: screenshot_history.py FILE.  Takes a picture of the chain of one order."""
import contextlib
import sys

from orders import CONSUMERS, place_order
from shop import Browser, Shop

with contextlib.closing(Shop(CONSUMERS)) as shop, Browser() as browser:
    browser.device(1100, 700)
    place_order(shop)
    # The picture does not name the host that made it.
    shop.sql("UPDATE messaging.history SET host = 'app-1'")
    payment = shop.value("SELECT id FROM messaging.history_view WHERE consumer = 'payments'")
    browser.sign_in(f"{shop.url}#handled?id={payment}")
    browser.shows("shipping", "#chain")
    browser.execute_script("document.styleSheets[0].insertRule('header .quiet { visibility: hidden }')")
    bottom = browser.execute_script("return document.querySelector('#chain').getBoundingClientRect().bottom")
    browser.device(1100, int(bottom) + 14, scale=1)
    browser.save_screenshot(sys.argv[1])
