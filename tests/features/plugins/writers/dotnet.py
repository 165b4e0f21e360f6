# SPDX-License-Identifier: MIT
"""Writes times and durations in the documented formats of .NET.  test_times.py describes input and output."""
import json
import sys
from datetime import datetime
from zoneinfo import ZoneInfo

for n, line in enumerate(sys.stdin):
    seconds, nanos, zone, duration = line.split()
    t, ticks = datetime.fromtimestamp(int(seconds), ZoneInfo(zone)), int(seconds) * 10**7 + int(nanos) // 100
    local, offset = f"{t:%Y-%m-%dT%H:%M:%S}.{ticks % 10**7:07}", t.isoformat()[19:]
    whole, part = divmod(abs(int(duration)) // 100, 10**7)
    sign, days = "-" * (int(duration) < 0), whole // 86400
    clock = f"{whole // 3600 % 24:02}:{whole // 60 % 60:02}:{whole % 60:02}"
    for form in [
        ("instant", "us", "!round-trip", local + offset), ("local", "us", "!round-trip, unspecified", local),
        ("instant", "s", "MDY DateTimeOffset", f"{t:%m/%d/%Y %H:%M:%S} {offset}"),
        ("local", "s", "MDY en-US", f"{t:%-m/%-d/%Y %-I:%M:%S %p}"),
        ("epoch", "ms", "!Date", f"/Date({ticks // 10**4})/"),
        ("instant", "ms", "!Date with offset", f"/Date({ticks // 10**4}{t:%z})/"),
        ("instant", "us", "NServiceBus", f"{t:%Y-%m-%d %H:%M:%S}:{ticks % 10**7 // 10:06} {offset}"),
        ("epoch", "us", "Ticks", ticks + 621355968 * 10**9), ("epoch", "us", "FileTime", ticks + 116444736 * 10**9),
        ("duration", "us", "!TimeSpan", sign + f"{days}." * (days != 0) + clock + f".{part:07}" * (part != 0)),
        ("duration", "us", "!TimeSpan G", f"{sign}{days}:{clock}.{part:07}"),
        ("duration", "us", "!XmlConvert", f"{sign}P{days}DT{whole % 86400 // 60}M{whole % 60}.{part:07}S"),
        ("duration", "us", "TimeSpan.Ticks", int(duration) // 100),
    ]:
        print(n, *form[:3], json.dumps(form[3]), sep="\t")
