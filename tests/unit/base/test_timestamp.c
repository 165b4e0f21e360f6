/* SPDX-License-Identifier: MIT */
#include "unit.h"

#include "base/fd.h"
#include "base/timestamp.h"

#include <inttypes.h>
#include <stdlib.h>
#include <time.h>

#define NOON INT64_C(1769860800) /* 2026-01-31T12:00:00Z */

static void expect(const char *text, int64_t seconds, uint32_t nanoseconds)
{
	struct timestamp m = {0};
	ck_assert_msg(timestamp_parse(text, &m), "%s is refused", text);
	ck_assert_msg(m.seconds == seconds && m.nanoseconds == nanoseconds,
		"%s is %" PRId64 " s and %" PRIu32 " ns", text, m.seconds, m.nanoseconds);
}

START_TEST(each_form_gives_its_time_in_any_local_zone)
{
	static const struct {
		const char *text;
		int64_t seconds;
		uint32_t nanoseconds;
	} samples[] = {
		{"2026-01-31T12:00:00Z", NOON, 0},
		{"2026-01-31t12:00:00z", NOON, 0},
		{"2026-01-31T12:00:00", NOON, 0},
		{"2026-01-31 12:00", NOON, 0},
		{"2026-01-31", NOON - 43200, 0},
		{"2026-01-31T13:00:00.25+01:00", NOON, 250000000},
		{"2026-01-31T06:30:00,5-0530", NOON, 500000000},
		{"2026-01-31 14:00:00+02", NOON, 0},
		{"2026-01-31T12:00:00.1234567899Z", NOON, 123456789},
		{"2026-01-31 12:00:00 UTC", NOON, 0},
		{"2026-01-31 13:00:00 +0100 CET", NOON, 0},
		{"2026-01-31T13:00+01:00[Europe/Paris]", NOON, 0},
		{"20260131T120000Z", NOON, 0},
		{"20260131", NOON - 43200, 0},
		{"Sat, 31 Jan 2026 12:00:00 GMT", NOON, 0},
		{"Sat, 31 Jan 2026 13:00:00 +0100", NOON, 0},
		{"2026-01-31 12:00:00:123456 Z", NOON, 123456000},
		{"2026-01-31 13:00:00:250 +01:00", NOON, 250000000},
		{"2026-01-31T13:00:00.2500000+01:00", NOON, 250000000},
		{"2026-01-31 12:00:00.25 +0000 UTC m=+0.01", NOON, 250000000},
		{"2026/01/31 13:00:00 +0100", NOON, 0},
		{"31 Jan 2026 12:00:00 GMT", NOON, 0},
		{"Sat Jan 31 2026 13:00:00 GMT+0100 (Central European Standard Time)", NOON, 0},
		{"Sat Jan 31 12:00:00 UTC 2026", NOON, 0},
		{"Sat Jan 31 13:00:00 +0100 2026", NOON, 0},
		{"Sat Jan 31 12:00:00 2026", NOON, 0},
		{"/Date(1769860800000+0100)/", NOON, 0},
		{"/Date(1769860800250)/", NOON, 250000000},
		{"/Date(-1250)/", -2, 750000000},
		{"2024-02-29", 1709164800, 0},
		{"0001-01-01T00:00:00", INT64_C(-62135596800), 0},
		{"9999-12-31T23:59:59Z", INT64_C(253402300799), 0},
		{"0", 0, 0},
		{"-1.25", -2, 750000000},
		{"1769860800", NOON, 0},
		{"1769860800.25", NOON, 250000000},
		{"1.76986080025E9", NOON, 250000000},
		{"1.7698608e+12", NOON, 0},
		{"1769860800250", NOON, 250000000},
		{"1769860800250.5", NOON, 250500000},
		{"1769860800250001", NOON, 250001000},
		{"1769860800250000001", NOON, 250000001},
		{"0001769860800", NOON, 0},
		{"99999999999", INT64_C(99999999999), 0},
		{"100000000000", 100000000, 0},
	};
	ck_assert_int_eq(setenv("TZ", "EST5", 1), 0);
	tzset();
	for (size_t i = 0; i < sizeof samples / sizeof samples[0]; i++)
		expect(samples[i].text, samples[i].seconds, samples[i].nanoseconds);
}
END_TEST

START_TEST(what_could_be_misread_is_refused)
{
	static const char *const texts[] = {"", "-", ".5", "soon", "10m", "1e", "1e99", "0x10",
		"100000000000000000000", "12:00", "2026-01", "2026-02-29", "2026-13-01",
		"2026-01-31T", "2026-01-31T25:00", "2026-01-31T12:00:00Zx", "2026-01-31 12:00 CET",
		"2026-01-31 02:00:00 PM", "01/31/2026", "31-01-2026", "31-01-26", "01-02-03",
		"26-01-31T12:00:00Z", "Sat, 31 Jan 26 12:00:00 GMT", "2026-01-31 12:00:00:12",
		"2026-01-31 12:00:999", "01/02/03", "04/03/2026 12:00:00", "04.03.2026",
		"Sat Jan 31 12:00:00 CST 2026", "Sat Jan 31 12:00:00 26",
		"Tue Feb 31 12:00:00 2026", "/Date()/", "/Date(1", "/Date(1+1)/",
		"/Date(99999999999999999999)/"};
	struct timestamp m;
	for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++)
		ck_assert_msg(!timestamp_parse(texts[i], &m), "%s", texts[i]);
}
END_TEST

/* The days go up to 31 in each month, so some do not exist. */
START_TEST(random_dates_and_their_numbers_agree_with_timegm)
{
	srandom(1);
	for (int i = 0; i < 5000; i++) {
		struct tm tm = {.tm_year = 75 + (int)(random() % 3000),
			.tm_mon = (int)(random() % 12),
			.tm_mday = 1 + (int)(random() % 31),
			.tm_hour = (int)(random() % 24),
			.tm_min = (int)(random() % 60),
			.tm_sec = (int)(random() % 60)};
		const int day = tm.tm_mday, zone_min = 15 * (int)(random() % 105) - 720;
		const uint32_t ns = (uint32_t)(random() % 1000000000);
		AUTO(free) char *date = xasprintf("%d-%02d-%02dT%02d:%02d:%02d.%09u%c%02d:%02d",
			1900 + tm.tm_year, 1 + tm.tm_mon, day, tm.tm_hour, tm.tm_min, tm.tm_sec, ns,
			zone_min < 0 ? '-' : '+', abs(zone_min) / 60, abs(zone_min) % 60);
		const int64_t seconds = (int64_t)timegm(&tm) - 60 * zone_min;
		if (tm.tm_mday != day) {
			ck_assert_msg(!timestamp_parse(date, &(struct timestamp){0}), "%s", date);
			continue;
		}
		AUTO(free) char *fraction = xasprintf("%" PRId64 ".%09u", seconds, ns);
		AUTO(free) char *milli = xasprintf("%" PRId64 "%03u", seconds, ns / 1000000);
		AUTO(free) char *nano = xasprintf("%" PRId64 "%09u", seconds, ns);
		expect(date, seconds, ns);
		expect(fraction, seconds, ns);
		expect(milli, seconds, ns - ns % 1000000);
		expect(nano, seconds, ns);
	}
}
END_TEST

UNIT_SUITE("base/timestamp", each_form_gives_its_time_in_any_local_zone,
	what_could_be_misread_is_refused, random_dates_and_their_numbers_agree_with_timegm)
