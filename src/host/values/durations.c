/* SPDX-License-Identifier: MIT */
/* Writes a duration with a sign in front of each field, which every IntervalStyle reads alike. */
#include "host/values/times.h"

#include "base/fd.h"

#include <ctype.h>
#include <stdlib.h>
#include <strings.h>

#define DIGITS "0123456789"
#define BETWEEN " \t\r\n,"

static const char unknown[] = "a value is no duration in a known form: write it as ISO 8601";

/* The server knows neither a sign in front of the P, nor a decimal comma. */
static const char *add_iso(struct buf *out, const char *p)
{
	const bool is_negative = *p == '-';
	p += *p != 'P';
	if (is_negative && strchr("YMWDHS", p[strlen(p) - 1]) == NULL)
		return unknown;
	for (; *p != '\0'; p++) {
		buf_add_byte(out, *p == ',' ? '.' : (uint8_t)*p);
		if (!is_negative || strchr("PTYMWDH", *p) == NULL || p[1] == 'T' || p[1] == '\0')
			continue;
		if (p[1] == '-')
			p++;
		else
			buf_add_byte(out, '-');
	}
	return NULL;
}

/* .NET writes a TimeSpan as -1.02:03:04.5 or -1:02:03:04.5.  Returns false for any other text. */
static bool add_time_span(struct buf *out, const char *p)
{
	const char sign = *p == '-' ? '-' : '+';
	p += *p == '-';
	const size_t n = strspn(p, DIGITS);
	if (n == 0 || (p[n] != '.' && p[n] != ':'))
		return false;
	const char *clock = p + n + 1, *minutes = clock + strspn(clock, DIGITS);
	if (*minutes != ':' || minutes[1 + strspn(minutes + 1, DIGITS)] != ':' ||
		clock[strspn(clock, DIGITS ":.")] != '\0')
		return false;
	buf_addf(out, "%c%.*s days %c%s", sign, (int)n, p, sign, clock);
	return true;
}

/* Holds a number with its unit, or a group such as 2:03:04 or 1-6, which needs none. */
struct amount {
	char sign; /* It is NUL if none is written. */
	const char *number, *unit, *end;
	size_t number_size, unit_size;
	bool is_clock;
};

static bool read_field(const char *p, struct amount *f)
{
	*f = (struct amount){.sign = *p == '-' || *p == '+' ? *p : '\0'};
	f->number = p + (f->sign != '\0');
	f->number_size = strspn(f->number, DIGITS ".:");
	const char *behind = f->number + f->number_size;
	if (*behind == '-' && strspn(behind + 1, DIGITS) != 0)
		f->number_size += 1 + strspn(behind + 1, DIGITS);
	size_t n_colons = 0;
	for (size_t i = 0; i < f->number_size; i++)
		n_colons += f->number[i] == ':';
	f->is_clock = n_colons != 0;
	f->unit = f->number + f->number_size;
	f->unit += strspn(f->unit, " ");
	f->unit_size = strcasecmp(f->unit, "ago") != 0 ? strcspn(f->unit, DIGITS BETWEEN "+-.") : 0;
	f->end = f->unit + f->unit_size;
	const char *point = memchr(f->number, '.', f->number_size);
	return f->number_size != 0 && n_colons <= 2 &&
		(!f->is_clock ||
			(f->unit_size == 0 &&
				(point == NULL || point[1 + strspn(point + 1, DIGITS)] != ':')));
}

static bool has_unit(const struct amount *f, const char *unit)
{
	return bytes_equal(bytes_of(f->unit, f->unit_size), bytes_str(unit));
}

/* The server takes m and M for minutes.  Others write 1y2m, 2m3d or 2M for months. */
static bool may_be_months(const struct amount *before, const struct amount *f, const char *next)
{
	struct amount after;
	const int earlier = before->unit_size != 0 ? before->unit[0] | ' ' : 0;
	if (!has_unit(f, "m") && !has_unit(f, "M"))
		return false;
	return earlier == 'y' || (has_unit(f, "M") && earlier != 'h') ||
		(read_field(next, &after) && after.unit_size != 0 &&
			strchr("dw", after.unit[0] | ' ') != NULL);
}

static bool has_punctuation(const struct amount *f)
{
	for (size_t i = 0; i < f->unit_size; i++)
		if (ispunct((unsigned char)f->unit[i]))
			return true;
	return false;
}

static const char *check_field(
	const struct amount *before, const struct amount *f, const char *next)
{
	struct amount after;
	const bool is_zero = strspn(f->number, "0.") >= f->number_size;
	const bool is_group = f->is_clock || memchr(f->number, '-', f->number_size) != NULL;
	const bool is_days = read_field(next, &after) && after.is_clock;
	/* The server would read 2-3 days as years and months, and 1/2 hour as a day and hours. */
	if (f->unit_size != 0 && (is_group || has_punctuation(f)))
		return unknown;
	if (f->unit_size == 0 && !is_zero && !is_group && !is_days)
		return "a duration has a number without a unit: multiply it in the statement, as "
		       "in "
		       "$1 * interval '1 second'";
	return may_be_months(before, f, next)
		? "a duration has an m that may stand for months or minutes: write it as ISO 8601"
		: NULL;
}

static void add_field(struct buf *out, const struct amount *f, char sign)
{
	const bool is_micro = has_unit(f, "\xc2\xb5s") || has_unit(f, "\xce\xbcs");
	buf_addf(out, "%c%s%.*s", sign, *f->number == '.' ? "0" : "", (int)f->number_size,
		f->number);
	if (is_micro)
		buf_add_str(out, " us");
	else if (f->unit_size != 0)
		buf_addf(out, " %.*s", (int)f->unit_size, f->unit);
}

/* In Go's -1h2m the sign counts for all fields, and in Python's "-1 day, 23:00:00" only for the
 * first.  Elsewhere writers differ, as in "-1 23:00:00". */
static const char *add_fields(struct buf *out, const char *p)
{
	const bool is_compact = strpbrk(p, BETWEEN) == NULL, is_verbose = *p == '@';
	struct amount before = {0}, f;
	char sign = '+';
	p += is_verbose + strspn(p + is_verbose, BETWEEN);
	for (size_t i = 0; *p != '\0' && strcasecmp(p, "ago") != 0; i++, before = f) {
		if (!read_field(p, &f))
			return unknown;
		const char *next = f.end + strspn(f.end, BETWEEN);
		const char *error = check_field(&before, &f, next);
		const bool is_python = i == 1 && f.is_clock && *before.end == ',';
		if (error != NULL || (*f.end == ',' && f.unit_size == 0))
			return error != NULL ? error : unknown;
		if (i == 1 && before.sign == '-' && f.sign == '\0' && !is_compact && !is_python &&
			!is_verbose)
			return "a duration's minus may count for one field or for all: write it as "
			       "ISO 8601";
		sign = f.sign != '\0' ? f.sign : is_compact ? sign : '+';
		buf_add(out, " ", i != 0);
		if (has_unit(&f, "ns")) /* The server lacks this unit. */
			buf_addf(out, "%c%lld us", sign, strtoll(f.number, NULL, 10) / 1000);
		else
			add_field(out, &f, sign);
		p = next;
	}
	buf_add_str(out, *p != '\0' ? " ago" : "");
	return before.number != NULL ? NULL : unknown;
}

const char *times_add_duration(struct buf *out, struct bytes text)
{
	AUTO(buf) struct buf copy = {0};
	while (text.size != 0 && text.data[text.size - 1] == ' ')
		text.size--;
	buf_add(&copy, text.data, text.size);
	const char *p = buf_str(&copy);
	if (strlen(p) != text.size)
		return unknown;
	p += strspn(p, " ");
	const char *behind_sign = p + (*p == '-' || *p == '+');
	if (strpbrk(p, DIGITS) == NULL) { /* The server reads infinity, and refuses the rest. */
		buf_add_str(out, p);
		return NULL;
	}
	if (*behind_sign == 'P')
		return add_iso(out, p);
	return add_time_span(out, p) ? NULL : add_fields(out, p);
}
