/* SPDX-License-Identifier: MIT */
#include "unit.h"

#include "base/clock.h"
#include "base/cron.h"
#include "base/fd.h"
#include "base/timestamp.h"

#include <time.h>

static struct cron parsed(const char *text, const char *zone)
{
	struct cron c;
	struct err err;
	(void)setenv("TZ", zone, 1);
	tzset();
	ck_assert_msg(cron_parse(text, &c, &err) == RC_OK, "%s: %s", text, err.text);
	return c;
}

static int64_t time_of(const char *text)
{
	struct timestamp t;
	ck_assert_msg(timestamp_parse(text, &t), "%s", text);
	return t.seconds;
}

/* These rules need no files of tzdata.  The second zone moves its clocks by half an hour, and the
 * third one at midnight. */
#define BERLIN "CET-1CEST,M3.5.0,M10.5.0/3"
static const char *const zones[] = {
	BERLIN, "<+1030>-10:30<+11>-11,M10.1.0,M4.1.0", "CST5CDT,M3.2.0/0,M11.1.0/1"};

START_TEST(each_tick_follows_the_one_before)
{
	static const char *const samples[][6] = {
		{"*/20 9-10 * * *", "UTC", "2026-01-01 10:20", "2026-01-01 10:40",
			"2026-01-02 09:00"},
		{" 30\t4 * * Monday-FRI\r\n", "UTC", "2026-01-02 04:30", "2026-01-05 04:30"},
		{"0 0 * * sat-sun", "UTC", "2026-01-03", "2026-01-04", "2026-01-10"},
		{"0 0 13 * 5", "UTC", "2026-01-09", "2026-01-13", "2026-01-16"},
		{"0 0 * * mon#1", "UTC", "2026-01-05", "2026-02-02", "2026-03-02"},
		{"0 0 ? * 5#5", "UTC", "2026-01-30", "2026-05-29", "2026-07-31"},
		{"0 0 L * *", "UTC", "2028-01-31", "2028-02-29", "2028-03-31"},
		{"0 0 29 feb *", "UTC", "2096-02-29", "2104-02-29"},
		{"10,50 * * * * ?", "UTC", "2026-01-01 00:00:50", "2026-01-01 00:01:10"},
		{"@weekly", "UTC", "2026-01-04", "2026-01-11"},
		{"30 2 * * *", BERLIN, "2026-03-28 02:30+01", "2026-03-29 03:00+02",
			"2026-03-30 02:30+02"},
		{"0,30 2,3 * * *", BERLIN, "2026-03-28 03:30+01", "2026-03-29 03:00+02",
			"2026-03-29 03:30+02"},
		{"30 2 * * *", BERLIN, "2026-10-24 02:30+02", "2026-10-25 02:30+02",
			"2026-10-26 02:30+01"},
		{"30 * * * *", BERLIN, "2026-10-25 02:30+02", "2026-10-25 02:30+01",
			"2026-10-25 03:30+01"},
		{"30 * * * *", BERLIN, "2026-03-29 01:30+01", "2026-03-29 03:30+02"},
	};
	for (size_t i = 0; i < sizeof samples / sizeof samples[0]; i++) {
		const struct cron c = parsed(samples[i][0], samples[i][1]);
		for (const char *const *tick = samples[i] + 3; *tick != NULL; tick++) {
			const int64_t before = time_of(tick[-1]), at = time_of(*tick);
			ck_assert_msg(cron_next(&c, before) == at && cron_next(&c, at - 1) == at &&
					cron_last(&c, at - 1) == before && cron_last(&c, at) == at,
				"%s: %s, not %s", samples[i][0],
				clock_text((uint64_t)cron_next(&c, before)).s, *tick);
		}
	}
}
END_TEST

START_TEST(a_daily_schedule_has_one_tick_on_each_local_day)
{
	for (size_t zone = 0; zone < sizeof zones / sizeof zones[0]; zone++) {
		for (int minutes = 0; minutes < 24 * 60; minutes += 15) {
			AUTO(free) char *text =
				xasprintf("%d %d * * *", minutes % 60, minutes / 60);
			const struct cron c = parsed(text, zones[zone]);
			time_t at =
				mktime(&(struct tm){.tm_year = 126, .tm_mday = 1, .tm_isdst = -1}) -
				1;
			for (int day = 0; day < 365; day++) {
				at = cron_next(&c, at);
				if (localtime(&at)->tm_yday != day)
					ck_abort_msg("%s in %s, day %d", text, zones[zone], day);
			}
		}
	}
}
END_TEST

START_TEST(a_wrong_expression_is_explained)
{
	static const char *const samples[][2] = {{"", "five fields"}, {"* * * *", "five fields"},
		{"0 0 0 * * * 2027", "five fields"}, {"@reboot", "five fields"},
		{"60 * * * *", "minute"}, {"*/0 * * * *", "minute"}, {"*/90 * * * *", "minute"},
		{"1, * * * *", "minute"}, {"0 22-2 * * *", "hour"}, {"0 0 0 * *", "day"},
		{"0 12 * * ? *", "six fields begin"}, {"0 0 * 13 *", "month"},
		{"0 0 * * 5#6", "weekday"}, {"0 0 1 * 5#2", "weekday"},
		{"0 0 * * 1,5#2", "weekday"}, {"0 0 30 2 *", "such a day"},
		{"99999999999999999999 * * * *", "minute"}};
	for (size_t i = 0; i < sizeof samples / sizeof samples[0]; i++) {
		struct cron c;
		struct err err;
		ck_assert_msg(cron_parse(samples[i][0], &c, &err) != RC_OK &&
				strstr(err.text, samples[i][1]) != NULL,
			"%s", samples[i][0]);
	}
}
END_TEST

UNIT_SUITE_TIMEOUT(120, "base/cron", each_tick_follows_the_one_before,
	a_daily_schedule_has_one_tick_on_each_local_day, a_wrong_expression_is_explained)
