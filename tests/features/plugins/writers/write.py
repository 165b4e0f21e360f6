# SPDX-License-Identifier: MIT
"""Writes times and durations as Python does.  test_times.py describes input and output."""
import email.utils
import json
import sys
from datetime import datetime, timedelta, timezone
from zoneinfo import ZoneInfo

for n, line in enumerate(sys.stdin):
    seconds, nanos, zone, duration = line.split()
    utc = datetime.fromtimestamp(int(seconds), timezone.utc) + timedelta(microseconds=int(nanos) // 1000)
    t, d = utc.astimezone(ZoneInfo(zone)), timedelta(microseconds=int(duration) // 1000)
    naive = t.replace(tzinfo=None)
    for form in [
        ("instant", "us", "!isoformat", t.isoformat()), ("instant", "us", "!str", str(t)),
        ("utc", "us", "!isoformat in UTC", utc.isoformat()), ("local", "us", "!naive", naive.isoformat()),
        ("local", "m", "!minutes", naive.isoformat(timespec="minutes")),
        ("local", "h", "hours", naive.isoformat(timespec="hours")), ("local", "s", "!ctime", t.ctime()),
        ("instant", "s", "!email", email.utils.format_datetime(t)),
        ("utc", "s", "!HTTP", email.utils.format_datetime(utc, True)),
        ("instant", "s", "!basic", t.strftime("%Y%m%dT%H%M%S%z")), ("local", "s", "digits", t.strftime("%Y%m%d%H%M%S")),
        ("instant", "s", "%Z", t.strftime("%Y-%m-%d %H:%M:%S %Z")), ("instant", "us", "tzname", f"{naive} {zone}"),
        ("instant", "us", "fixed tzname", f"{naive} {timezone(t.utcoffset())}"),
        ("local", "us", "logging", naive.isoformat(" ", "microseconds").replace(".", ",")),
        ("epoch", "us", "timestamp", t.timestamp()), ("epoch", "s", "int", int(seconds)),
        ("epoch", "s", "int as str", seconds), ("epoch", "us", "time_ns", int(seconds) * 10**9 + int(nanos)),
        ("day", "s", "!date", t.date().isoformat()), ("day", "s", "!basic date", int(t.strftime("%Y%m%d"))),
        ("day", "s", "week", t.strftime("%G-W%V-%u")), ("day", "s", "ordinal", t.strftime("%Y-%j")),
        ("day", "s", "toordinal", t.toordinal()), ("day", "s", "MDY %x", t.strftime("%x")),
        ("day", "s", "YMD short", t.strftime("%y-%m-%d")), ("day", "s", "DMY dots", t.strftime("%d.%m.%Y")),
        ("clock", "us", "!time", t.time().isoformat()), ("clock", "m", "!%p", t.strftime("%I:%M %p")),
        ("zoned clock", "us", "timetz", t.astimezone(timezone(t.utcoffset())).timetz().isoformat()),
        ("duration", "us", "!timedelta", str(d)), ("duration", "us", "total_seconds", d.total_seconds()),
        ("duration", "us", "Django", f"{d.days} {timedelta(0, d.seconds, d.microseconds)}"),
    ]:
        print(n, *form[:3], json.dumps(form[3]), sep="\t")
