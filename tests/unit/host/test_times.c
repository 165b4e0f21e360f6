/* SPDX-License-Identifier: MIT */
/* Tests each rule for times and durations.  tests/features/plugins/test_times.py compares the
 * stored values with what writers have meant. */
#include "host/values/times.h"

#include "base/fd.h"
#include "unit.h"

#define DATE DB_FORM_DATE
#define TIME DB_FORM_TIME
#define LOCAL DB_FORM_TIMESTAMP
#define INSTANT DB_FORM_TIMESTAMPTZ

/* An expected text begins with "!" for a refusal. */
static void expect(const char *given, const char *error, struct buf *got, const char *expected)
{
	ck_assert_msg(expected[0] == '!' ? error != NULL && strstr(error, expected + 1) != NULL
					 : error == NULL && strcmp(buf_str(got), expected) == 0,
		"%s: %s, expected %s", given, error != NULL ? error : buf_str(got), expected);
}

START_TEST(each_time_is_written_in_one_form_or_refused)
{
	static const struct {
		const char *given;
		enum db_form form;
		const char *expected;
		struct db_time_settings settings;
	} rows[] = {
		{"2030-01-05T14:00:00.25+02:00", INSTANT, "2030-01-05T14:00:00.25+02:00"},
		{"2030-01-05T23:00:00-05:00", DATE, "2030-01-05T23:00:00-05:00"},
		{"2030-01-05 14:00 UTC+2", INSTANT, "2030-01-05 14:00:00+02:00:00"},
		{"2030-01-05 14:00 +0545 +0545", INSTANT, "2030-01-05 14:00:00+05:45:00"},
		{"2030-01-05 14:00 +0545 +02", INSTANT, "!known form"},
		{"2030-01-05 14:00 Europe/Paris", INSTANT, "2030-01-05 14:00:00 Europe/Paris"},
		{"Sat Jan 05 14:00:00 CET 2030", INSTANT, "2030-01-05 14:00:00 CET"},
		{"Sat Jan 05 14:00:00 CST 2030", INSTANT, "!several zones"},
		{"2030-01-05 14:00 EST5EDT", INSTANT, "!known form"},
		{"0044-03-15 12:19:32+00:19:32 BC", INSTANT, "0044-03-15 12:19:32+00:19:32 BC"},
		{"+10000-01-01T00:00:00Z", INSTANT, "10000-01-01 00:00:00+00:00:00"},
		{"5-Jan-2030 12:30 AM", LOCAL, "2030-01-05 00:30:00"},
		{"5 Jan 2030 13:30 PM", LOCAL, "!known form"},
		{"5 Jan 30", DATE, "!no century"},
		{"Jan 2030", DATE, "!known form"},
		{"14:00", DATE, "!known form"},
		{"2030-01-05", TIME, "!known form"},
		{"14:00.5", TIME, "!known form"},
		{" tomorrow 10:00 ", LOCAL, "tomorrow 10:00"},
		{"tomorrow 10:00 +02", LOCAL, "!known form"},
		{"-infinity", DATE, "-infinity"},
		{"[2030, 1, 5]", DATE, "2030-01-05"},
		{"[2030,12,25]", DATE, "2030-12-25"},
		{"[2030, 12, 25]", DATE, "2030-12-25"},
		{"[2030,1,5,14]", LOCAL, "!known form"},

		{"20300105", INSTANT, "2030-01-05 00:00:00"},
		{"1893461201", INSTANT, "2030-01-01 01:26:41.000000000+00:00:00"},
		{"1.8934612015E12", INSTANT, "2030-01-01 01:26:41.500000000+00:00:00"},
		{"999999999", INSTANT, "!10, 13, 16 or 19 digits"},
		{"253402300799", INSTANT, "!10, 13, 16 or 19 digits"},
		{"3155378975999999999", INSTANT, "!10, 13, 16 or 19 digits"},
		{"1400", TIME, "!10, 13, 16 or 19 digits"},
		{"1893461201", DATE, "2030-01-01", {DB_ZONE_UTC}},
		{"1893461201", DATE, "!AT TIME ZONE", {DB_ZONE_OTHER}},
		{"/Date(1893461201000-0500)/", DATE, "2029-12-31"},

		{"2030-01-05T14:00:00Z", LOCAL, "!zone of the session is unknown"},
		{"2030-01-05T14:00:00Z", LOCAL, "2030-01-05T14:00:00Z", {DB_ZONE_UTC}},
		{"2030-01-05T14:00:00Z", LOCAL, "!AT TIME ZONE", {DB_ZONE_OTHER}},
		{"2030-01-01T01:00:00.5+02:00", LOCAL, "2029-12-31 23:00:00.5", {DB_ZONE_UTC}},
		{"2030-02-29T01:00:00+02:00", LOCAL, "!known form", {DB_ZONE_UTC}},
		{"2032-02-29T03:00:00+02:00", LOCAL, "2032-02-29 01:00:00", {DB_ZONE_UTC}},
		{"2030-01-05 14:00 CET", LOCAL, "!AT TIME ZONE", {DB_ZONE_UTC}},
		{"01:00+02", TIME, "23:00:00", {DB_ZONE_UTC}},
		{"01:00+02", DB_FORM_TIMETZ, "01:00:00+02:00:00"},

		{"04/03/2026", DATE, "!order of day and month is unknown"},
		{"04/03/2026", DATE, "!can be swapped", {.order = DB_ORDER_UNSTATED}},
		{"04.03.2026", DATE, "2026-03-04", {.order = DB_ORDER_DMY}},
		{"04.03.2026", DATE, "2026-04-03", {.order = DB_ORDER_MDY}},
		{"04.03.2026", DATE, "2026-04-00", {.order = DB_ORDER_YMD}},
		{"13.03.2026", DATE, "2026-13-03", {.order = DB_ORDER_MDY}},
		{"13.03.2026", DATE, "2026-03-13", {.order = DB_ORDER_UNSTATED}},
		{"03/13/2026", DATE, "2026-03-13", {.order = DB_ORDER_UNSTATED}},
		{"5. 5. 2026", DATE, "2026-05-05"},
	};
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		AUTO(buf) struct buf out = {0};
		expect(rows[i].given,
			times_add(&out, bytes_str(rows[i].given), rows[i].form, rows[i].settings),
			&out, rows[i].expected);
	}
}
END_TEST

START_TEST(each_field_of_a_duration_gets_its_sign)
{
	static const char *const rows[][2] = {
		{"PT-1H-2M", "PT-1H-2M"},
		{"-P1DT2H-3,5S", "P-1DT-2H3.5S"},
		{"-P0001-02-03", "!known form"},
		{"-1.02:03:04.5", "-1 days -02:03:04.5"},
		{"1:02:03:04", "+1 days +02:03:04"},
		{"-02:03:04", "-02:03:04"},
		{"1.02:03", "!known form"},
		{"@ -1:02:03:04", "!known form"},
		{"-1h2m3.5s", "-1 h -2 m -3.5 s"},
		{"1.5\xc2\xb5s", "+1.5 us"},
		{"2500ns", "+2 us"},
		{"-1 day, 23:00:00", "-1 day +23:00:00"},
		{"-1 days +23:00:00", "-1 days +23:00:00"},
		{"-1 23:00:00", "!one field or for all"},
		{"-1 day 2 hours", "!one field or for all"},
		{"1 year -2 mons 3 days", "+1 year -2 mons +3 days"},
		{"@ 1 day -2 hours ago", "+1 day -2 hours ago"},
		{"1-2 3 4:05:06", "+1-2 +3 +4:05:06"},
		{"0", "+0"},
		{"90", "!without a unit"},
		{"1h30", "!without a unit"},
		{"1,5 hours", "!without a unit"},
		{"5m", "+5 m"},
		{"1H5M", "+1 H +5 M"},
		{"5M", "!months or minutes"},
		{"1y2m", "!months or minutes"},
		{"2m 3d", "!months or minutes"},
		{"3/4 hour", "!no duration"},
		{"1 / 2 day", "!no duration"},
		{"2-3 days", "!no duration"},
		{"1h~2h", "!no duration"},
		{"infinity", "infinity"},
	};
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		AUTO(buf) struct buf out = {0};
		expect(rows[i][0], times_add_duration(&out, bytes_str(rows[i][0])), &out,
			rows[i][1]);
	}
}
END_TEST

UNIT_SUITE("host/times", each_time_is_written_in_one_form_or_refused,
	each_field_of_a_duration_gets_its_sign)
