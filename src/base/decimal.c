/* SPDX-License-Identifier: MIT */
/* Reads and writes decimals digit by digit, so that nothing passes through a double. */
#include "base/decimal.h"

#include <inttypes.h>
#include <stdckdint.h>

/* A larger exponent has the same effect as this one, because no text has so many digits. */
#define EXPONENT_MAX INT64_C(1000000000000)

static bool take(struct reader *r, uint8_t c)
{
	const bool is_next = r->p < r->end && *r->p == c;
	r->p += is_next;
	return is_next;
}

static bool is_at_digit(const struct reader *r)
{
	return r->p < r->end && *r->p >= '0' && *r->p <= '9';
}

/* Returns whether the sign is a minus. */
static bool take_sign(struct reader *r)
{
	return !take(r, '+') && take(r, '-');
}

/* The number is digits * 10^(zeros + exponent).  Zeros at its end are only counted, so that any
 * amount of them fits. */
struct number {
	uint64_t digits;
	int64_t zeros, exponent;
	bool has_digit, is_too_long;
};

static void multiply(struct number *n, int64_t tens)
{
	for (; tens > 0 && n->digits != 0 && !n->is_too_long; tens--)
		n->is_too_long = ckd_mul(&n->digits, n->digits, 10);
}

static void take_digits(struct reader *r, struct number *n, bool is_fraction)
{
	for (; is_at_digit(r); r->p++) {
		n->has_digit = true;
		n->exponent -= is_fraction;
		n->zeros++;
		if (*r->p == '0')
			continue;
		multiply(n, n->zeros);
		n->zeros = 0;
		n->is_too_long |= ckd_add(&n->digits, n->digits, *r->p - '0');
	}
}

static bool take_exponent(struct reader *r, struct number *n)
{
	const bool is_negative = take_sign(r), has_digit = is_at_digit(r);
	int64_t exponent = 0;
	for (; is_at_digit(r); r->p++)
		if (exponent < EXPONENT_MAX)
			exponent = exponent * 10 + (*r->p - '0');
	n->exponent += is_negative ? -exponent : exponent;
	return has_digit;
}

bool decimal_read(struct bytes text, unsigned scale, int64_t *ret)
{
	struct reader r = reader_of(text);
	struct number n = {.exponent = scale};
	const bool is_negative = take_sign(&r);
	take_digits(&r, &n, false);
	if (take(&r, '.'))
		take_digits(&r, &n, true);
	if (r.p < r.end && (take(&r, 'e') || take(&r, 'E')) && !take_exponent(&r, &n))
		return false;
	if (!n.has_digit || r.p != r.end || (n.digits != 0 && n.zeros + n.exponent < 0))
		return false;
	multiply(&n, n.zeros + n.exponent);
	if (n.is_too_long || n.digits > (uint64_t)INT64_MAX + is_negative)
		return false;
	*ret = (int64_t)(is_negative ? 0 - n.digits : n.digits);
	return true;
}

void decimal_add(struct buf *out, int64_t units, unsigned scale)
{
	const uint64_t size = units < 0 ? 0 - (uint64_t)units : (uint64_t)units;
	uint64_t one = 1;
	for (unsigned i = 0; i < scale; i++)
		one *= 10;
	buf_addf(out, "%s%" PRIu64, units < 0 ? "-" : "", size / one);
	if (scale != 0)
		buf_addf(out, ".%0*" PRIu64, (int)scale, size % one);
}
