/* SPDX-License-Identifier: MIT */
/* Strict reading of numbers: what two readers could understand in two ways is refused. */
#include "config/scalar.h"

#include "config/config.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdckdint.h>
#include <strings.h>

struct unit {
	const char *name;  /* as it is printed; NULL: it is only read */
	uint64_t factor;   /* 0 behind the last one */
	const char *names; /* all its names in small letters, with "|" between them */
};

static const struct {
	const char *hint;
	const char *not_whole; /* the hint for a fraction of the smallest unit */
	struct unit units[7];  /* the largest first */
} kinds[] = {
	[SCALAR_COUNT] = {"write decimal digits alone", "write a whole number", {{"", 1, ""}}},
	[SCALAR_PERCENT] = {"write a percent sign: 20%", "write a whole percentage: a half is 50%",
		{{"%", 1, "%"}}},
	[SCALAR_DURATION] = {"durations end in ms, s, m, h, d or w: 30s, 1h30m",
		"it is no whole number of milliseconds",
		{{NULL, 604800000, "w|week|weeks"}, {"d", 86400000, "d|day|days"},
			{"h", 3600000, "h|hr|hrs|hour|hours"},
			{"m", 60000, "m|min|mins|minute|minutes"},
			{"s", 1000, "s|sec|secs|second|seconds"},
			{"ms", 1, "ms|msec|millisecond|milliseconds"}}},
	[SCALAR_SIZE] = {"sizes end in B, kB, MB or GB, or in KiB, MiB or GiB: 16MiB",
		"it is no whole number of bytes; write it in a smaller unit",
		{{NULL, UINT64_C(1) << 40, "t|tb|ti|tib"}, {"GiB", 1 << 30, "g|gb|gi|gib"},
			{"MiB", 1 << 20, "m|mb|mi|mib"}, {"KiB", 1024, "k|kb|ki|kib"},
			{"B", 1, "b|byte|bytes|"}}},
};

static const char too_large[] = "it is beyond 64 bits";

/* Reads the leading digits; *ret_rest is what follows them.  Returns "" if there are none. */
static const char *read_digits(const char *text, uint64_t *ret, const char **ret_rest)
{
	static const char other_form[] = "write it out in decimal digits: 1e3 is 1000, 0x10 is 16";
	const char *p = text;
	uint64_t value = 0;
	if (*p == '-' && isdigit((unsigned char)p[1]) != 0)
		return "it cannot be negative";
	if (*p == '+' && isdigit((unsigned char)p[1]) != 0)
		return other_form;
	if (isdigit((unsigned char)*p) == 0)
		return "";
	if (*p == '0' && isdigit((unsigned char)p[1]) != 0)
		return "write it without the leading zero: nothing here is octal";
	for (; isdigit((unsigned char)*p) != 0; p++)
		if (ckd_mul(&value, value, 10) || ckd_add(&value, value, *p - '0'))
			return too_large;
	if (*p == '_' ||
		(*p != '\0' && strchr("eEx", *p) != NULL && isxdigit((unsigned char)p[1]) != 0))
		return other_form;
	*ret = value;
	*ret_rest = p;
	return NULL;
}

static bool is_fraction(const char *text)
{
	return text[0] == '.' && isdigit((unsigned char)text[1]) != 0;
}

/* NULL: there is none of this name. */
static const struct unit *find_unit(enum scalar_kind kind, const char *name, size_t size)
{
	for (const struct unit *unit = kinds[kind].units; unit->factor != 0; unit++)
		for (const char *p = unit->names;; p++) {
			const size_t n = strcspn(p, "|");
			if (n == size && strncasecmp(p, name, n) == 0)
				return unit;
			p += n;
			if (*p == '\0')
				break;
		}
	return NULL;
}

/* Multiplies the n digits behind a decimal point exactly; false if the product is not whole. */
static bool scale_fraction(const char *digits, size_t n, uint64_t factor, uint64_t *ret)
{
	uint64_t value = 0;
	while (n-- > 0) {
		value += (uint64_t)(digits[n] - '0') * factor;
		if (value % 10 != 0)
			return false;
		value /= 10;
	}
	*ret = value;
	return true;
}

/* What has been read of a text. */
struct sum {
	const char *rest;
	const struct unit *unit; /* of the last part; NULL: there is none yet */
	uint64_t value;
};

/* Adds one number with its unit.  Returns NULL or a hint. */
static const char *read_part(enum scalar_kind kind, struct sum *sum)
{
	const char *p, *hint;
	uint64_t whole, fraction;
	if ((hint = read_digits(sum->rest, &whole, &p)) != NULL)
		return hint[0] != '\0' ? hint : kinds[kind].hint;
	if (is_fraction(p) && (kind == SCALAR_COUNT || kind == SCALAR_PERCENT))
		return kinds[kind].not_whole;
	const char *digits = p + is_fraction(p), *end = digits + strspn(digits, "0123456789");
	const char *name = end + strspn(end, " ");
	const size_t size = strspn(name, SCALAR_LETTERS "%");
	const struct unit *unit = find_unit(kind, name, size);
	if (unit == NULL || (size == 0 && name != end))
		return kinds[kind].hint;
	if (kind == SCALAR_DURATION && size == 1 && *name == 'M')
		return "write m or min for minutes: M could be months, which are no unit here";
	if (sum->unit != NULL && unit <= sum->unit)
		return "write each unit once, the largest first: 1h30m";
	if (!scale_fraction(digits, (size_t)(end - digits), unit->factor, &fraction))
		return kinds[kind].not_whole;
	if (ckd_mul(&whole, whole, unit->factor) || ckd_add(&whole, whole, fraction) ||
		ckd_add(&sum->value, sum->value, whole))
		return too_large;
	sum->rest = name + size;
	sum->unit = unit;
	return NULL;
}

const char *scalar_read(enum scalar_kind kind, const char *text, uint64_t *ret)
{
	struct sum sum = {.rest = text};
	const char *hint;
	while ((hint = read_part(kind, &sum)) == NULL && *sum.rest != '\0') {
		sum.rest += strspn(sum.rest, " ");
		if (kind != SCALAR_DURATION || isdigit((unsigned char)*sum.rest) == 0)
			return kinds[kind].hint;
		while (sum.rest[0] == '0' && isdigit((unsigned char)sum.rest[1]) != 0)
			sum.rest++; /* 1m05s */
	}
	if (hint == NULL)
		*ret = sum.value;
	return hint;
}

bool scalar_is_plain(enum scalar_kind kind, const char *text)
{
	const char *name = text + strspn(text, "0123456789");
	const struct unit *unit = find_unit(kind, name, strlen(name));
	return name != text && unit != NULL &&
		(*name == '\0' || (unit->name != NULL && strcmp(unit->name, name) == 0));
}

void scalar_add_units(struct buf *out, enum scalar_kind kind)
{
	for (const struct unit *unit = kinds[kind].units; unit->factor != 0; unit++)
		buf_addf(out, "%s%s", unit != kinds[kind].units ? "|" : "", unit->names);
}

const char *scalar_integer(const char *text, int64_t *ret)
{
	bool is_negative = *text == '-';
	const char *rest, *hint;
	uint64_t value;
	if ((hint = read_digits(text + is_negative, &value, &rest)) != NULL)
		return hint;
	if (*rest != '\0')
		return is_fraction(rest) ? kinds[SCALAR_COUNT].not_whole : "";
	if (value > (uint64_t)INT64_MAX + is_negative)
		return too_large;
	*ret = is_negative ? (int64_t)(0 - value) : (int64_t)value;
	return NULL;
}

void scalar_add(struct buf *out, enum scalar_kind kind, uint64_t value)
{
	const struct unit *unit = kinds[kind].units;
	while (unit->name == NULL || (value == 0 ? unit->factor != 1 : value % unit->factor != 0))
		unit++;
	buf_addf(out, "%" PRIu64 "%s", value / unit->factor, unit->name);
}

bool scalar_is_name(const char *text)
{
	const size_t n = strspn(text, SCALAR_LETTERS "0123456789_.-");
	return n > 0 && n <= CONFIG_NAME_MAX && text[n] == '\0';
}

bool scalar_boolean(const char *text, bool *ret)
{
	static const char *const words[] = {"false", "true", "no", "yes", "off", "on"};
	for (size_t i = 0; i < sizeof words / sizeof words[0]; i++) {
		if (strcasecmp(text, words[i]) != 0)
			continue;
		*ret = i % 2 == 1;
		return true;
	}
	return false;
}

bool scalar_is_word_of_yaml(const char *text)
{
	static const char *const words[] = {
		"null", "true", "false", "yes", "no", "on", "off", "y", "n"};
	for (size_t i = 0; i < sizeof words / sizeof words[0]; i++)
		if (strcasecmp(text, words[i]) == 0)
			return true;
	return false;
}
