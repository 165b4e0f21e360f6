/* SPDX-License-Identifier: MIT */
/* Numbers are read digit by digit, because a double cannot hold nanoseconds since 1970. */
#include "base/timestamp.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#define DIGITS "0123456789"

enum { NS = 1000000000 };

/* ---- dates ----------------------------------------------------------------------------------- */

/* Each read_ function returns the unread rest of p, or NULL if p is invalid or NULL. */

static const char *read_fraction(const char *p, bool has_seconds, uint32_t *ret)
{
	/* NServiceBus and Wolverine write a colon in front of the microseconds. */
	const bool is_colon = p != NULL && *p == ':' && has_seconds && strspn(p + 1, DIGITS) >= 3;
	if (p == NULL || (*p != '.' && *p != ',' && !is_colon))
		return p;
	for (uint32_t unit = NS / 10; isdigit((uint8_t)*++p); unit /= 10)
		*ret += unit * (uint32_t)(*p - '0');
	return p;
}

static const char *read_first(const char *p, const char *const *forms, struct tm *tm)
{
	for (; p != NULL && *forms != NULL; forms++) {
		struct tm found = *tm;
		const char *rest = strptime(p, *forms, &found);
		if (rest != NULL) {
			*tm = found;
			return rest;
		}
	}
	return NULL;
}

static const char *read_zone(const char *p, long *ret_offset_s)
{
	struct tm zone = {0};
	if (p == NULL)
		return NULL;
	p += strspn(p, " ");
	if (*p == '\0' || strcmp(p, "z") == 0 || strcmp(p, "UTC") == 0 || strcmp(p, "GMT") == 0)
		return "";
	static const char *const offsets[] = {"%z", "GMT%z", "UTC%z", NULL};
	p = read_first(p, offsets, &zone);
	*ret_offset_s = zone.tm_gmtoff;
	/* A zone name after the offset, such as "[Europe/Paris]" or " CET", is ignored. */
	return p != NULL && (*p == '[' || (*p == ' ' && p[1] != '\0')) ? "" : p;
}

/* Parses .NET's "/Date(1769860800250+0100)/".  The milliseconds are UTC, whatever the offset is. */
static bool parse_dotnet(const char *text, struct timestamp *ret)
{
	enum { MOST_DIGITS = 15 };
	static const char head[] = "/Date(";
	if (strncmp(text, head, strlen(head)) != 0)
		return false;
	const char *number = text + strlen(head);
	const size_t n = strspn(number + (*number == '-'), DIGITS);
	char *rest = NULL;
	const int64_t ms = strtoll(number, &rest, 10);
	if ((*rest == '+' || *rest == '-') && strspn(rest + 1, DIGITS) == strlen("0100"))
		rest += strlen("+0100");
	if (n == 0 || n > MOST_DIGITS || strcmp(rest, ")/") != 0)
		return false;
	const int64_t fraction_ms = (ms % 1000 + 1000) % 1000;
	*ret = (struct timestamp){(ms - fraction_ms) / 1000, (uint32_t)fraction_ms * (NS / 1000)};
	return true;
}

/* Parses the format of asctime(3) and java.util.Date. */
static bool parse_year_last(const char *text, struct timestamp *ret)
{
	static const char *const years[] = {" UTC %Y", " GMT %Y", " %z %Y", " %Y", NULL};
	struct tm tm = {0};
	const char *p = read_first(strptime(text, "%a %b %d %H:%M:%S", &tm), years, &tm);
	const struct tm written = tm;
	if (p == NULL || *p != '\0' || tm.tm_year + 1900 < 1000)
		return false;
	const int64_t seconds = (int64_t)timegm(&tm) - written.tm_gmtoff;
	if (tm.tm_mday != written.tm_mday)
		return false;
	*ret = (struct timestamp){seconds, 0};
	return true;
}

static bool parse_date_first(const char *text, struct timestamp *ret)
{
	static const char *const dates[] = {
		"%Y-%m-%d", "%Y/%m/%d", "%a, %d %b %Y", "%d %b %Y", "%a %b %d %Y", NULL};
	static const char *const basic_date[] = {"%Y%m%d", NULL};
	static const char *const times[] = {"%H:%M:%S", "%H:%M", NULL};
	static const char *const basic_time[] = {"%H%M%S", NULL};
	const bool is_basic = strspn(text, DIGITS) == strlen("20260131");
	struct tm tm = {0};
	uint32_t nanoseconds = 0;
	long offset_s = 0;
	const char *p = read_first(text, is_basic ? basic_date : dates, &tm);
	/* strptime takes "31-01-26" for a day in the year 31. */
	if (p == NULL || (tm.tm_year + 1900 < 1000 && strspn(text, DIGITS) < strlen("0001")))
		return false;
	if (*p != '\0') {
		p = strchr("Tt ", *p) != NULL ? p + 1 : NULL;
		const char *begin = p;
		p = read_first(p, is_basic ? basic_time : times, &tm);
		const bool has_seconds = p != NULL && (size_t)(p - begin) == strlen("12:00:00");
		p = read_zone(read_fraction(p, has_seconds, &nanoseconds), &offset_s);
	}
	const int day = tm.tm_mday; /* timegm would turn February 31 into a day in March. */
	const int64_t seconds = (int64_t)timegm(&tm) - offset_s;
	if (p == NULL || *p != '\0' || tm.tm_mday != day)
		return false;
	*ret = (struct timestamp){seconds, nanoseconds};
	return true;
}

bool timestamp_parse_date(const char *text, struct timestamp *ret)
{
	return parse_date_first(text, ret) || parse_year_last(text, ret) || parse_dotnet(text, ret);
}

/* ---- numbers --------------------------------------------------------------------------------- */

/* Holds the digits before and after the decimal point of a number. */
struct digits {
	const char *whole, *fraction;
	long n_whole, n_fraction;
};

static int digit_at(const struct digits *d, long i)
{
	if (i < 0 || i >= d->n_whole + d->n_fraction)
		return 0;
	return (i < d->n_whole ? d->whole[i] : d->fraction[i - d->n_whole]) - '0';
}

bool timestamp_parse_number(const char *text, struct timestamp *ret)
{
	enum { SECONDS_DIGITS = 11, MOST_DIGITS = 20, MOST_EXPONENT = 30 };
	const bool is_negative = *text == '-';
	struct digits d = {.whole = text + is_negative};
	d.n_whole = (long)strspn(d.whole, DIGITS);
	d.fraction = d.whole + d.n_whole + (d.whole[d.n_whole] == '.');
	d.n_fraction = (long)strspn(d.fraction, DIGITS);
	char *end = NULL;
	const char *rest = d.fraction + d.n_fraction;
	long exponent = 0, first = 0;
	if ((*rest == 'e' || *rest == 'E') && rest[1] != '\0') {
		exponent = strtol(rest + 1, &end, 10);
		rest = end;
	}
	if (d.n_whole == 0 || *rest != '\0' || exponent > MOST_EXPONENT ||
		exponent < -MOST_EXPONENT)
		return false;
	long point = d.n_whole + exponent;
	while (first < point && digit_at(&d, first) == 0)
		first++;
	if (point - first > MOST_DIGITS)
		return false;
	while (point - first > SECONDS_DIGITS)
		point -= 3;
	*ret = (struct timestamp){0};
	for (long i = first; i < point; i++)
		ret->seconds = 10 * ret->seconds + digit_at(&d, i);
	for (long i = point; i < point + 9; i++)
		ret->nanoseconds = 10 * ret->nanoseconds + (uint32_t)digit_at(&d, i);
	if (is_negative)
		*ret = (struct timestamp){
			-ret->seconds - (ret->nanoseconds != 0), (NS - ret->nanoseconds) % NS};
	return true;
}
