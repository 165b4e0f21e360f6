/* SPDX-License-Identifier: MIT */
/* Reads the parts of a date, a time of day and a zone, and writes them in the form of ISO 8601. */
#include "host/values/times.h"

#include "base/timestamp.h"

#include <stdlib.h>
#include <strings.h>
#include <time.h>

#define DIGITS "0123456789"
#define CAPITALS "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
#define LETTERS CAPITALS "abcdefghijklmnopqrstuvwxyz"

enum { MOST_SIZE = 160, MOST_DIGITS = 8, MOST_OFFSET_H = 15 };

const char times_need_zone[] = "the time zone of the session is unknown";
const char times_need_order[] = "the order of day and month is unknown";
static const char unknown[] = "a value is no date or time in a known form: write it as ISO 8601";

enum zone { ZONE_NONE, ZONE_UTC, ZONE_OFFSET, ZONE_NAME };

struct moment {
	struct {
		int value;
		size_t size;
	} numbers[3]; /* They belong to the date, and are in the order in which they are written. */
	size_t n_numbers;
	int year, month, day, hour, minute, second, offset_s;
	char fraction[sizeof ".123456789"];
	char meridiem; /* It is 'a' or 'p', or else NUL. */
	bool has_clock, is_bc;
	bool is_counted; /* It is a count since 1970, so the writer's own day is unknown. */
	enum zone zone;
	struct bytes zone_name;
	const char *error;
};

static bool is_digit(int c)
{
	return c >= '0' && c <= '9';
}

/* ---- the usual form -------------------------------------------------------------------------- */

/* Returns whether the text has this pattern at `at`.  A 0 stands for any digit. */
static bool has_pattern(struct bytes text, size_t at, const char *pattern)
{
	for (; *pattern != '\0'; pattern++, at++)
		if (at >= text.size ||
			(*pattern == '0' ? !is_digit(text.data[at])
					 : text.data[at] != (uint8_t)*pattern))
			return false;
	return true;
}

/* Returns the size of the date and time with which the text begins, or 0. */
static size_t plain_size(struct bytes text)
{
	size_t at = strlen("2030-01-05");
	if (!has_pattern(text, 0, "0000-00-00"))
		return 0;
	if (!has_pattern(text, at, "T00:00:00") && !has_pattern(text, at, " 00:00:00"))
		return text.size == at ? at : 0;
	at += strlen("T14:00:00");
	if (has_pattern(text, at, ".0"))
		for (at++; at < text.size && is_digit(text.data[at]);)
			at++;
	return at;
}

/* Returns whether the text is in the usual form of ISO 8601, and needs no change for this form. */
static bool is_plain(struct bytes text, enum db_form form)
{
	const bool takes_zone = form == DB_FORM_TIMESTAMPTZ || form == DB_FORM_DATE;
	const size_t at = takes_zone || form == DB_FORM_TIMESTAMP ? plain_size(text) : 0;
	if (at == 0 || at == text.size || !takes_zone)
		return at != 0 && at == text.size;
	if (text.size == at + 1)
		return text.data[at] == 'Z';
	return text.size == at + strlen("+02:00") &&
		(has_pattern(text, at, "+00:00") || has_pattern(text, at, "-00:00"));
}

/* ---- parts ----------------------------------------------------------------------------------- */

/* Each read_ function returns the unread rest of p, or NULL if it refuses the text. */

static int number_at(const char *p, size_t n)
{
	int value = 0;
	while (n-- != 0)
		value = 10 * value + (*p++ - '0');
	return value;
}

static size_t n_date_parts(const struct moment *m)
{
	return m->n_numbers + (m->month != 0);
}

/* Reads 9, 9:05 or 9:05:30, also without the colons, into hours, minutes and seconds. */
static const char *read_sexagesimal(const char *p, int parts[3], size_t *ret_n)
{
	const size_t size = strspn(p, DIGITS);
	size_t n = 1;
	if (size == 0 || size > strlen("090530"))
		return NULL;
	parts[0] = number_at(p, 2 - size % 2);
	for (p += 2 - size % 2; n < 3; n++) {
		const char *next = p + (size <= 2 && *p == ':');
		if (!is_digit(next[0]) || !is_digit(next[1]))
			break;
		parts[n] = number_at(next, 2);
		p = next + 2;
	}
	*ret_n = n;
	return !is_digit(*p) && parts[1] < 60 && parts[2] <= 60 ? p : NULL;
}

static const char *read_clock(const char *p, struct moment *m)
{
	int parts[3] = {0};
	size_t n = 0;
	p = read_sexagesimal(p, parts, &n);
	if (p == NULL || m->has_clock || parts[0] > 24)
		return NULL;
	m->has_clock = true;
	m->hour = parts[0];
	m->minute = parts[1];
	m->second = parts[2];
	const size_t places = *p != '\0' ? strspn(p + 1, DIGITS) : 0;
	/* NServiceBus and Wolverine write a colon in front of the microseconds. */
	if (places == 0 || (*p != '.' && *p != ',' && (*p != ':' || places < 3)))
		return p;
	m->fraction[0] = '.';
	memcpy(m->fraction + 1, p + 1, places < 9 ? places : 9);
	return n == 3 ? p + 1 + places : NULL;
}

/* The sign is that of ISO 8601, also behind UTC.  Go writes some offsets twice. */
static const char *read_offset(const char *p, struct moment *m)
{
	int parts[3] = {0};
	size_t n;
	const char *rest = read_sexagesimal(p + 1, parts, &n);
	const int offset_s = (*p == '-' ? -1 : 1) * (parts[0] * 3600 + parts[1] * 60 + parts[2]);
	if ((!m->has_clock && n_date_parts(m) != 3) || parts[0] > MOST_OFFSET_H ||
		m->zone == ZONE_NAME || (m->zone == ZONE_OFFSET && m->offset_s != offset_s))
		return NULL;
	m->zone = ZONE_OFFSET;
	m->offset_s = offset_s;
	return rest;
}

static const char *skip_separator(const char *p, const struct moment *m)
{
	return p + (*p == '.' || (n_date_parts(m) < 3 && (*p == '-' || *p == '/')));
}

static const char *read_number(const char *p, struct moment *m)
{
	const size_t size = strspn(p, DIGITS);
	const bool is_whole_date = size == strlen("20300105") && n_date_parts(m) == 0;
	if (p[size] == ':' || n_date_parts(m) == 3)
		return read_clock(p, m);
	if (size >= MOST_DIGITS && !is_whole_date)
		return NULL;
	for (const char *end = p + size; p != end; m->n_numbers++) {
		const size_t n = !is_whole_date ? size : m->n_numbers == 0 ? 4 : 2;
		m->numbers[m->n_numbers].value = number_at(p, n);
		m->numbers[m->n_numbers].size = n;
		p += n;
	}
	return skip_separator(p, m);
}

/* Returns the place of a word in a list, from 1, or else 0.  A word with at least `least` letters
 * may be the beginning of one in the list. */
static int find_word(const char *p, size_t size, const char *list, size_t least)
{
	for (int place = 1; *list != '\0'; place++) {
		const size_t n = strcspn(list, " ");
		if ((size == n || (size < n && size >= least)) && strncasecmp(p, list, size) == 0)
			return place;
		list += n + (list[n] != '\0');
	}
	return 0;
}

/* Many abbreviations stand for several zones, such as CST, IST and PST. */
static const char *read_zone_name(const char *p, size_t size, struct moment *m)
{
	static const char clear[] = "WET WEST CET CEST EET EEST EST EDT MST MDT JST HKT NZST NZDT";
	const bool is_place = p[size] == '/';
	if (is_place)
		size = strspn(p, LETTERS DIGITS "/_+-");
	else if (strspn(p, CAPITALS) != size || size < 3 || !m->has_clock)
		return NULL;
	if (m->zone != ZONE_NONE)
		return m->zone == ZONE_OFFSET ? p + size : NULL;
	if (!is_place && find_word(p, size, clear, SIZE_MAX) == 0) {
		m->error = "a time has an abbreviation that may stand for several zones: write its "
			   "offset, as in +02:00";
		return NULL;
	}
	m->zone = ZONE_NAME;
	m->zone_name = bytes_of(p, size);
	return p + size;
}

static const char *read_word(const char *p, struct moment *m)
{
	static const char months[] = "january february march april may june july august september "
				     "october november december";
	static const char days[] = "monday tuesday wednesday thursday friday saturday sunday";
	const size_t size = strspn(p, LETTERS);
	const int month = find_word(p, size, months, 3);
	if (month != 0) {
		if (m->month != 0 || m->n_numbers == 3)
			return NULL;
		m->month = month;
		return skip_separator(p + size, m);
	}
	if (find_word(p, size, "t", SIZE_MAX) != 0)
		return read_clock(p + size, m);
	if (strncmp(p, "m=", 2) == 0) /* Go's monotonic clock follows. */
		return "";
	if (find_word(p, size, "am pm", SIZE_MAX) != 0)
		m->meridiem = (char)(*p | ' ');
	else if (find_word(p, size, "bc", SIZE_MAX) != 0)
		m->is_bc = true;
	else if (find_word(p, size, "z utc gmt ut", SIZE_MAX) != 0)
		m->zone = m->zone == ZONE_NONE ? ZONE_UTC : m->zone;
	else if (find_word(p, size, days, 3) == 0 &&
		find_word(p, size, "at on of st nd rd th ad", SIZE_MAX) == 0)
		return read_zone_name(p, size, m);
	return p + size;
}

static const char *read_part(const char *p, struct moment *m)
{
	if (strchr(" \t\r\n,", *p) != NULL)
		return p + 1;
	if (strncmp(p, "\xe2\x80\xaf", 3) == 0) /* ICU writes this narrow space before AM and PM. */
		return p + 3;
	if (is_digit(*p))
		return read_number(p, m);
	if (*p == '+' || *p == '-')
		return read_offset(p, m);
	if (*p == '[' || *p == '(') /* The name of the zone follows its offset. */
		return m->zone != ZONE_NONE && n_date_parts(m) == 3 ? "" : NULL;
	return strchr(LETTERS, *p) != NULL ? read_word(p, m) : NULL;
}

/* ---- the whole ------------------------------------------------------------------------------- */

static void set_time(struct moment *m, int64_t seconds)
{
	struct tm tm = {0};
	(void)gmtime_r(&(time_t){seconds}, &tm);
	m->is_bc = tm.tm_year + 1900 < 1;
	m->year = m->is_bc ? 1 - (tm.tm_year + 1900) : tm.tm_year + 1900;
	m->month = tm.tm_mon + 1;
	m->day = tm.tm_mday;
	m->hour = tm.tm_hour;
	m->minute = tm.tm_min;
	m->second = tm.tm_sec;
}

static void set_count(struct moment *m, struct timestamp t)
{
	set_time(m, t.seconds + m->offset_s);
	m->fraction[0] = '.';
	for (size_t i = 9; i != 0; i--, t.nanoseconds /= 10)
		m->fraction[i] = (char)('0' + t.nanoseconds % 10);
	m->is_counted = m->zone == ZONE_NONE;
	m->has_clock = true;
	m->zone = ZONE_OFFSET;
}

/* Only the size of a number shows its unit, and only from September 2001 on.  Smaller ones may also
 * be days, ticks of .NET, or seconds since 2001.  The last tick of .NET is a usual "never". */
static const char *take_count(const char *text, struct timestamp t, struct moment *m)
{
	if (t.seconds < 1000000000 || t.seconds >= 10000000000 ||
		strcmp(text, "3155378975999999999") == 0)
		return "a number is a time only with 10, 13, 16 or 19 digits: convert it in the "
		       "statement, as with to_timestamp";
	set_count(m, t);
	return NULL;
}

static const char *take_day_and_month(struct moment *m, enum db_date_order order)
{
	const int first = m->numbers[0].value, second = m->numbers[1].value;
	const bool is_stated = order > DB_ORDER_UNSTATED;
	const bool is_day_first = is_stated ? order == DB_ORDER_DMY : first > 12;
	if (first != second && order == DB_ORDER_UNKNOWN)
		return times_need_order;
	if (first != second && !is_stated && first <= 12 && second <= 12)
		return "a date's day and month can be swapped: state the order with ALTER ROLE ... "
		       "SET datestyle = 'ISO, DMY' or 'ISO, MDY', and restart inboxd";
	m->day = is_day_first ? first : second;
	m->month = is_day_first ? second : first;
	if (order == DB_ORDER_YMD && first != second) /* In that order there is no such date. */
		m->day = 0;
	return NULL;
}

static bool is_day(const struct moment *m)
{
	static const int days[] = {31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31};
	const int year = m->year - m->is_bc;
	const bool is_leap = year % 4 == 0 && (year % 100 != 0 || year % 400 == 0);
	return m->month >= 1 && m->month <= 12 && m->day >= 1 &&
		m->day <= days[m->month - 1] + (m->month == 2 && is_leap);
}

/* The server refuses a day that does not exist. */
static const char *take_date(struct moment *m, enum db_date_order order)
{
	const size_t last = m->n_numbers - 1;
	const char *error = NULL;
	if (n_date_parts(m) != 3)
		return unknown;
	const bool is_year_first = m->numbers[0].size >= 4;
	if (!is_year_first && m->numbers[last].size < 4)
		return "a date has no century: write its year with four digits";
	m->year = m->numbers[is_year_first ? 0 : last].value;
	m->day = m->numbers[is_year_first ? last : 0].value;
	if (m->year == 0)
		return unknown;
	if (m->month == 0 && is_year_first)
		m->month = m->numbers[1].value;
	else if (m->month == 0)
		error = take_day_and_month(m, order);
	return error;
}

static const char *parse(const char *text, enum db_date_order order, struct moment *m)
{
	struct timestamp t;
	if (strncmp(text, "/Date(", strlen("/Date(")) == 0 && timestamp_parse_date(text, &t)) {
		const char *offset = strpbrk(text + strlen("/Date(-"), "+-");
		m->has_clock = true;
		if (offset != NULL && read_offset(offset, m) == NULL)
			return unknown;
		set_count(m, t);
		return NULL;
	}
	const bool is_basic_date =
		strlen(text) == MOST_DIGITS && strspn(text, DIGITS) == MOST_DIGITS;
	if (timestamp_parse_number(text, &t) && (!is_basic_date || text[0] > '2'))
		return take_count(text, t, m);
	/* ISO 8601 puts a plus in front of a year with five digits. */
	for (const char *p = text + (*text == '+'); *p != '\0';)
		if ((p = read_part(p, m)) == NULL)
			return m->error != NULL ? m->error : unknown;
	if (m->meridiem != '\0' && (!m->has_clock || m->hour > 12))
		return unknown;
	if (m->meridiem != '\0')
		m->hour = m->hour % 12 + (m->meridiem == 'p' ? 12 : 0);
	return n_date_parts(m) != 0 ? take_date(m, order) : NULL;
}

/* A column without a zone holds either UTC or the session's time, and nothing says which. */
static const char *move_to_utc(struct moment *m, enum db_zone zone)
{
	const bool has_date = m->year != 0;
	struct tm tm = {.tm_year = (m->is_bc ? 1 - m->year : m->year) - 1900,
		.tm_mon = m->month - 1,
		.tm_mday = m->day,
		.tm_hour = m->hour,
		.tm_min = m->minute,
		.tm_sec = m->second};
	if (has_date && !is_day(m)) /* timegm would turn February 31 into a day in March. */
		return unknown;
	if (zone == DB_ZONE_UNKNOWN)
		return times_need_zone;
	if (zone != DB_ZONE_UTC || m->zone == ZONE_NAME)
		return "a time has a zone, and its type has none: cast the parameter to "
		       "timestamptz "
		       "or timetz, and choose a zone with AT TIME ZONE";
	set_time(m, (int64_t)timegm(&tm) - m->offset_s);
	m->year = has_date ? m->year : 0;
	m->zone = ZONE_NONE;
	return NULL;
}

static void add_moment(struct buf *out, const struct moment *m, enum db_form form)
{
	const bool has_date = m->year != 0 && form != DB_FORM_TIME;
	const int offset_s = abs(m->offset_s);
	if (has_date)
		buf_addf(out, "%04d-%02d-%02d", m->year, m->month, m->day);
	if (form != DB_FORM_DATE)
		buf_addf(out, "%s%02d:%02d:%02d%s", has_date ? " " : "", m->hour, m->minute,
			m->second, m->fraction);
	if (form != DB_FORM_DATE && m->zone == ZONE_NAME)
		buf_addf(out, " %.*s", (int)m->zone_name.size, (const char *)m->zone_name.data);
	else if (form != DB_FORM_DATE && m->zone != ZONE_NONE)
		buf_addf(out, "%c%02d:%02d:%02d", m->offset_s < 0 ? '-' : '+', offset_s / 3600,
			offset_s / 60 % 60, offset_s % 60);
	if (has_date && m->is_bc)
		buf_add_str(out, " BC");
}

/* Returns whether the server knows the text as a word, such as "infinity" or "tomorrow 10:00", or
 * else refuses it itself. */
static bool is_special(const char *text)
{
	const size_t size = strspn(text, LETTERS);
	return strpbrk(text, DIGITS) == NULL ||
		(find_word(text, size, "today tomorrow yesterday", SIZE_MAX) != 0 &&
			text[size + strspn(text + size, DIGITS " :")] == '\0');
}

/* Jackson writes a date as [2030,1,5]. */
static bool copy_bare(struct bytes text, char *ret)
{
	while (text.size != 0 && text.data[0] == ' ')
		text = bytes_of(text.data + 1, text.size - 1);
	while (text.size != 0 && text.data[text.size - 1] == ' ')
		text.size--;
	if (text.size >= MOST_SIZE || memchr(text.data, 0, text.size) != NULL)
		return false;
	const size_t n = text.size != 0 && text.data[0] == '[' && text.data[text.size - 1] == ']';
	memcpy(ret, text.data + n, text.size - 2 * n);
	ret[text.size - 2 * n] = '\0';
	size_t commas = 0;
	for (size_t i = 0; i < text.size; i++)
		commas += text.data[i] == ',';
	return n == 0 || (commas == 2 && has_pattern(text, 0, "[0000,"));
}

const char *times_add(
	struct buf *out, struct bytes text, enum db_form form, struct db_time_settings settings)
{
	const bool is_clock = form == DB_FORM_TIME || form == DB_FORM_TIMETZ;
	const bool is_plain_utc = form == DB_FORM_TIMESTAMP && text.size > 1 &&
		plain_size(text) == text.size - 1 && text.data[text.size - 1] == 'Z';
	char bare[MOST_SIZE];
	struct moment m = {0};
	if (is_plain_utc && settings.zone == DB_ZONE_UNKNOWN)
		return times_need_zone;
	if (is_plain(text, form) || (is_plain_utc && settings.zone == DB_ZONE_UTC)) {
		buf_add(out, text.data, text.size);
		return NULL;
	}
	if (!copy_bare(text, bare))
		return unknown;
	if (is_special(bare)) {
		buf_add_str(out, bare);
		return NULL;
	}
	const char *error = parse(bare, settings.order, &m);
	if (error == NULL && (is_clock ? !m.has_clock : m.year == 0))
		return unknown;
	const bool drops_zone = form == DB_FORM_TIMESTAMP || form == DB_FORM_TIME ||
		(form == DB_FORM_DATE && m.is_counted);
	/* A date without a time stays that day, whatever its zone is. */
	if (drops_zone && !m.has_clock)
		m.zone = ZONE_NONE;
	if (error == NULL && drops_zone && m.zone != ZONE_NONE)
		error = move_to_utc(&m, settings.zone);
	if (error == NULL)
		add_moment(out, &m, form);
	return error;
}
