# SPDX-License-Identifier: MIT
"""`make screenshot`: screenshot.py FILE.  Publishes for a minute, and takes a picture of the page."""
import contextlib
import math
import sys
import time

from shop import Browser, Shop

with contextlib.closing(Shop({"orders": {"workers": 2}, "payments": {}})) as shop, Browser() as browser:
    browser.device(1100, 700)
    browser.sign_in(shop.url)
    for tick in range(640):
        if 400 < tick < 520 and tick % 3 == 0:
            shop.send(f"wrong-{tick}", '{"total": "12,50"}', "payments")
        for consumer, size, period in ("orders", 60, 70), ("payments", 14, 45):
            keys = [f"{tick}-{n}" for n in range(int(size * (1.6 + 0.6 * math.sin(tick / period))))]
            for key in keys + keys[:size // 2 if 5 < tick / period < 6 else size // 12]:
                shop.send(key, consumer=consumer)
        time.sleep(0.09)
    # The picture does not name the host that made it.
    browser.execute_script("document.styleSheets[0].insertRule('header .quiet { visibility: hidden }')")
    browser.save_screenshot(sys.argv[1])
