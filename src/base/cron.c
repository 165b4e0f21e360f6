/* SPDX-License-Identifier: MIT */
/* Compiles a cron expression to bits, and searches local time for its ticks. */
#include "base/cron.h"

#include "base/fd.h"

#include <ctype.h>
#include <strings.h>
#include <time.h>

enum { MINUTE_S = 60, HOUR_S = 3600, DAY_S = 86400, ALL_HOURS = (1 << 24) - 1 };
/* Within this time, each date falls on each weekday. */
#define HORIZON_S (INT64_C(41) * 366 * DAY_S)
#define BLANKS " \t\r\n"

/* ---- local time, counted as if it were UTC --------------------------------------------------- */

static bool allows(const struct cron *c, int field, int value)
{
	return (c->allowed[field] >> value & 1) != 0;
}

static bool allows_date(const struct cron *c, int64_t local_s)
{
	struct tm today, tomorrow;
	(void)gmtime_r(&(time_t){local_s}, &today);
	(void)gmtime_r(&(time_t){local_s + DAY_S}, &tomorrow);
	const bool day = allows(c, CRON_DAY, today.tm_mday) ||
		(tomorrow.tm_mday == 1 && allows(c, CRON_DAY, 0));
	const bool weekday = allows(c, CRON_WEEKDAY, today.tm_wday);
	return allows(c, CRON_MONTH, today.tm_mon + 1) &&
		(c->takes_either_day ? day || weekday : day && weekday);
}

/* Returns the first matching time from from_s on, or one beyond the horizon. */
static int64_t first_match(const struct cron *c, int64_t from_s)
{
	int64_t t = from_s;
	while (t < from_s + HORIZON_S) {
		const int of_day = (int)((t % DAY_S + DAY_S) % DAY_S);
		if (!allows_date(c, t))
			t += DAY_S - of_day;
		else if (!allows(c, CRON_HOUR, of_day / HOUR_S))
			t += HOUR_S - of_day % HOUR_S;
		else if (!allows(c, CRON_MINUTE, of_day % HOUR_S / MINUTE_S))
			t += MINUTE_S - of_day % MINUTE_S;
		else if (!allows(c, CRON_SECOND, of_day % MINUTE_S))
			t++;
		else
			break;
	}
	return t;
}

/* ---- the time zone --------------------------------------------------------------------------- */

static int64_t offset_at(int64_t at_s)
{
	struct tm t;
	return localtime_r(&(time_t){at_s}, &t) != NULL ? t.tm_gmtoff : 0;
}

/* Returns the first time up to until_s with another offset than from_s, or 0. */
static int64_t first_change(int64_t from_s, int64_t until_s)
{
	const int64_t offset_s = offset_at(from_s);
	for (int64_t step_s = 1 << 16; step_s != 0; step_s /= 2)
		while (from_s < until_s && offset_at(from_s + step_s) == offset_s)
			from_s += step_s;
	return from_s < until_s ? from_s + 1 : 0;
}

static bool is_repeated(int64_t at_s)
{
	const int64_t earlier_s = offset_at(at_s - DAY_S), back_s = earlier_s - offset_at(at_s);
	return back_s > 0 && offset_at(at_s - back_s) == earlier_s;
}

int64_t cron_next(const struct cron *c, int64_t after_s)
{
	const bool has_hours = c->allowed[CRON_HOUR] != ALL_HOURS;
	for (int64_t t = after_s + 1;;) {
		const int64_t offset_s = offset_at(t);
		if (has_hours && first_match(c, t + offset_at(t - 1)) < t + offset_s)
			return t;
		const int64_t tick_s = first_match(c, t + offset_s) - offset_s;
		const int64_t change_s = first_change(t, tick_s);
		if (change_s == 0 && !(has_hours && is_repeated(tick_s)))
			return tick_s;
		t = change_s != 0 ? change_s : tick_s + 1;
	}
}

/* Finds the latest time whose next tick is early enough, by bisection. */
int64_t cron_last(const struct cron *c, int64_t until_s)
{
	int64_t step_s = 1;
	while (cron_next(c, until_s - step_s) > until_s)
		step_s *= 2;
	int64_t before_s = until_s - step_s;
	while ((step_s /= 2) != 0)
		before_s += cron_next(c, before_s + step_s) <= until_s ? step_s : 0;
	return before_s + 1;
}

/* ---- expressions ----------------------------------------------------------------------------- */

static const struct field {
	const char *name;
	long least, most;
	const char *words; /* Holds the format of strptime for the names of the values, or NULL. */
} fields[CRON_FIELDS] = {{"second", 0, 59}, {"minute", 0, 59}, {"hour", 0, 23}, {"day", 1, 31},
	{"month", 1, 12, "%b"}, {"weekday", 0, 7, "%a"}};

/* Returns -1 if the text does not begin with a value. */
static long take_value(const struct field *f, char **text)
{
	struct tm named = {0};
	if (isdigit((unsigned char)**text))
		return strtol(*text, text, 10);
	char *end = f->words != NULL ? strptime(*text, f->words, &named) : NULL;
	if (end == NULL)
		return -1;
	*text = end;
	return f == &fields[CRON_MONTH] ? named.tm_mon + 1 : named.tm_wday;
}

/* Returns the bits of one item of a list, or 0 if it is invalid. */
static uint64_t parse_item(int field, char *text)
{
	const struct field *f = &fields[field];
	long first = f->least, last = f->most, step = 1;
	uint64_t bits = 0;
	if (field == CRON_DAY && strcasecmp(text, "L") == 0)
		return 1;
	if (*text == '*' || (*text == '?' && (field == CRON_DAY || field == CRON_WEEKDAY))) {
		text++;
	} else {
		first = take_value(f, &text);
		last = *text == '/' ? f->most : first;
		if (*text == '-') {
			text++;
			last = take_value(f, &text);
		}
	}
	if (*text == '/')
		step = strtol(text + 1, &text, 10);
	if (field == CRON_WEEKDAY && first > 0 && last == 0) /* Sunday ends a range, too. */
		last = 7;
	if (*text != '\0' || first < 0 || first < f->least || last > f->most || step < 1 ||
		step > f->most + 1)
		return 0;
	for (long value = first; value <= last; value += step)
		bits |= UINT64_C(1) << (field == CRON_WEEKDAY ? value % 7 : value);
	return bits;
}

/* Reads an item such as mon#2, the second Monday, which limits the days to those of one week. */
static uint64_t parse_nth_weekday(char *item, struct cron *c)
{
	const long day = take_value(&fields[CRON_WEEKDAY], &item);
	if (day < 0 || day > 7 || item[0] != '#' || item[1] < '1' || item[1] > '5' ||
		item[2] != '\0' || c->takes_either_day)
		return 0;
	c->allowed[CRON_DAY] &= UINT64_C(0xfe) << 7 * (item[1] - '1');
	return UINT64_C(1) << day % 7;
}

static enum rc parse_field(int field, char *list, struct cron *c, struct err *err)
{
	const struct field *f = &fields[field];
	if ((field == CRON_DAY || field == CRON_WEEKDAY) && (*list == '*' || *list == '?'))
		c->takes_either_day = false;
	if (field == CRON_WEEKDAY && strchr(list, '#') != NULL)
		return (c->allowed[field] = parse_nth_weekday(list, c)) != 0
			? RC_OK
			: err_set(err, RC_FATAL,
				  "a weekday with #1 to #5 stands alone, and needs * as the day");
	for (char *item; (item = strsep(&list, ",")) != NULL;) {
		const uint64_t bits = parse_item(field, item);
		if (bits == 0)
			return err_set(err, RC_FATAL,
				"the %s \"%.20s\" is not a value, a rising range or a step within "
				"%ld to %ld",
				f->name, item, f->least, f->most);
		c->allowed[field] |= bits;
	}
	return RC_OK;
}

/* A number after / or # is no weekday. */
static bool has_numbered_day(const char *list)
{
	for (const char *at = list; *at != '\0'; at++)
		if (isdigit((unsigned char)*at) && (at == list || at[-1] == ',' || at[-1] == '-'))
			return true;
	return false;
}

enum rc cron_parse(const char *text, struct cron *ret, struct err *err)
{
	static const char *const names[][2] = {{"@yearly", "0 0 1 1 *"}, {"@annually", "0 0 1 1 *"},
		{"@monthly", "0 0 1 * *"}, {"@weekly", "0 0 * * 0"}, {"@daily", "0 0 * * *"},
		{"@midnight", "0 0 * * *"}, {"@hourly", "0 * * * *"}};
	AUTO(free) char *copy = xstrdup(text);
	char *words[CRON_FIELDS + 1], *rest;
	int n = 0;
	while (n <= CRON_FIELDS &&
		(words[n] = strtok_r(n == 0 ? copy : NULL, BLANKS, &rest)) != NULL)
		n++;
	for (size_t i = 0; n == 1 && i < sizeof names / sizeof names[0]; i++)
		if (strcasecmp(words[0], names[i][0]) == 0)
			return cron_parse(names[i][1], ret, err);
	if (n != CRON_FIELDS && n != CRON_FIELDS - 1)
		return err_set(err, RC_FATAL,
			"it needs five fields, six with the second in front, or @hourly, @daily, "
			"@weekly, @monthly or @yearly");
	struct cron c = {.allowed[CRON_SECOND] = n < CRON_FIELDS, .takes_either_day = true};
	c.may_be_quartz = strpbrk(text, "?#") != NULL && has_numbered_day(words[n - 1]);
	for (int i = 0; i < n; i++)
		if (parse_field(CRON_FIELDS - n + i, words[i], &c, err) != RC_OK)
			return n < CRON_FIELDS ? err->rc
					       : err_ctx(err, "six fields begin with the second");
	if (first_match(&c, 0) >= HORIZON_S)
		return err_set(err, RC_FATAL, "none of these months has such a day");
	*ret = c;
	return RC_OK;
}
