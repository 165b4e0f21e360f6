/* SPDX-License-Identifier: MIT */
#include "config/scalar.h"

#include "unit.h"

struct sample {
	const char *text;
	const char *hint; /* its beginning; NULL: the text is right */
	uint64_t value;
};

static void check_samples(const struct sample *samples, size_t n, enum scalar_kind kind)
{
	for (size_t i = 0; i < n; i++) {
		const struct sample *s = &samples[i];
		uint64_t value = 4711;
		const char *hint = scalar_read(kind, s->text, &value);
		ck_assert_msg(hint == NULL
				? s->hint == NULL
				: s->hint != NULL && strncmp(hint, s->hint, strlen(s->hint)) == 0,
			"\"%s\" gives %s", s->text, hint);
		ck_assert_msg(value == (hint == NULL ? s->value : 4711), "\"%s\" is %llu", s->text,
			(unsigned long long)value);
	}
}

#define CHECK(kind_, ...)                                                          \
	do {                                                                       \
		const struct sample samples[] = {__VA_ARGS__};                     \
		check_samples(samples, sizeof samples / sizeof samples[0], kind_); \
	} while (0)

#define DIGITS "write decimal digits alone"
#define OTHER_FORM "write it out in decimal digits"
#define TOO_LARGE "it is beyond 64 bits"
#define NEGATIVE "it cannot be negative"
#define ZERO "write it without the leading zero"
#define FRACTION "write a whole number"
#define NOT_WHOLE "it is no whole number of"
#define ORDER "write each unit once"
#define DURATIONS "durations end in"
#define SIZES "sizes end in"
#define PERCENT "write a percent sign"

START_TEST(takes_counts_in_decimal_digits_and_nothing_else)
{
	CHECK(SCALAR_COUNT, {"0", NULL, 0}, {"7", NULL, 7},
		{"18446744073709551615", NULL, UINT64_MAX}, {"18446744073709551616", TOO_LARGE},
		{"99999999999999999999999", TOO_LARGE}, {"-1", NEGATIVE}, {"-0", NEGATIVE},
		{"+1", OTHER_FORM}, {"0123", ZERO}, {"00", ZERO}, {"0x10", OTHER_FORM},
		{"1e3", OTHER_FORM}, {"1_000", OTHER_FORM}, {"1.5", FRACTION}, {"1,000", DIGITS},
		{"", DIGITS}, {"-", DIGITS}, {" 1", DIGITS}, {"1 ", DIGITS}, {"no", DIGITS},
		{"5s", DIGITS});
}
END_TEST

START_TEST(takes_durations_as_people_type_them)
{
	CHECK(SCALAR_DURATION, {"1ms", NULL, 1}, {"10s", NULL, 10000}, {"2m", NULL, 120000},
		{"1h", NULL, 3600000}, {"7d", NULL, 604800000}, {"0s", NULL, 0}, {"10", DURATIONS},
		{"10 s", NULL, 10000}, {"10S", NULL, 10000}, {"10sec", NULL, 10000},
		{"1h30m", NULL, 5400000}, {"1h 30m", NULL, 5400000}, {"1.5h", NULL, 5400000},
		{"1 Hour 30 minutes", NULL, 5400000}, {"1m05s", NULL, 65000},
		{"5min", NULL, 300000}, {"2 days", NULL, 172800000}, {"1w", NULL, 604800000},
		{"0.001s", NULL, 1}, {"0.2500000000000000000000000s", NULL, 250},
		{"0.5ms", NOT_WHOLE}, {"1.0001s", NOT_WHOLE}, {"1h30", DURATIONS}, {"30m1h", ORDER},
		{"1m1m", ORDER}, {"1M", "write m or min"}, {"1 month", DURATIONS},
		{"1,5h", DURATIONS}, {"1.h", DURATIONS}, {"1s ", DURATIONS}, {"1h-5m", DURATIONS},
		{"-1s", NEGATIVE}, {"s", DURATIONS}, {"", DURATIONS}, {"1e3s", OTHER_FORM},
		{"213503982334d", NULL, UINT64_C(18446744073657600000)},
		{"213503982334d 23h", TOO_LARGE}, {"213503982334.9d", TOO_LARGE},
		{"213503982335d", TOO_LARGE}, {"18446744073709551615s", TOO_LARGE}, {"010s", ZERO});
}
END_TEST

START_TEST(takes_sizes_in_powers_of_1024_or_plain_bytes)
{
	CHECK(SCALAR_SIZE, {"1000", NULL, 1000}, {"1000B", NULL, 1000}, {"4KiB", NULL, 4096},
		{"16MiB", NULL, 16777216}, {"2GiB", NULL, UINT64_C(2147483648)},
		{"512MB", NULL, 512 << 20}, {"512M", NULL, 512 << 20}, {"512mb", NULL, 512 << 20},
		{"512Mi", NULL, 512 << 20}, {"1.5GiB", NULL, 1536 << 20}, {"64 kB", NULL, 65536},
		{"4k", NULL, 4096}, {"9 bytes", NULL, 9}, {"1TB", NULL, UINT64_C(1) << 40},
		{"1.5", NOT_WHOLE}, {"0.1MB", NOT_WHOLE}, {"1M 1K", SIZES}, {"4 ", SIZES},
		{"4Mbit", SIZES}, {"1,024", SIZES}, {"17179869184GiB", TOO_LARGE});
}
END_TEST

START_TEST(takes_percentages_with_their_sign)
{
	CHECK(SCALAR_PERCENT, {"20%", NULL, 20}, {"0%", NULL, 0}, {"20", PERCENT},
		{"20 %", NULL, 20}, {"0.2", "write a whole percentage"});
}
END_TEST

START_TEST(tells_integers_from_texts_by_their_form)
{
	int64_t value = 4711;
	ck_assert_ptr_null(scalar_integer("-9223372036854775808", &value));
	ck_assert_int_eq(value, INT64_MIN);
	ck_assert_ptr_null(scalar_integer("9223372036854775807", &value));
	ck_assert_int_eq(value, INT64_MAX);
	ck_assert_ptr_null(scalar_integer("0", &value));
	ck_assert_int_eq(value, 0);
	value = 4711;
	ck_assert_str_eq(scalar_integer("9223372036854775808", &value), TOO_LARGE);
	ck_assert_str_eq(scalar_integer("-9223372036854775809", &value), TOO_LARGE);
	ck_assert_str_eq(scalar_integer("--1", &value), NEGATIVE);
	ck_assert_str_ne(scalar_integer("007", &value), "");
	ck_assert_str_eq(scalar_integer("1a", &value), "");
	ck_assert_int_eq(value, 4711);
}
END_TEST

START_TEST(writes_what_it_would_read)
{
	const uint64_t values[] = {
		0, 1, 100, 999, 1000, 1500, 60000, 90000, 3600000, 86400000, 5400000, 1 << 20};
	for (size_t i = 0; i < sizeof values / sizeof values[0]; i++) {
		for (enum scalar_kind kind = SCALAR_COUNT; kind <= SCALAR_SIZE; kind++) {
			struct buf text = {0};
			uint64_t value;
			scalar_add(&text, kind, values[i]);
			ck_assert_ptr_null(scalar_read(kind, buf_str(&text), &value));
			ck_assert_uint_eq(value, values[i]);
			buf_done(&text);
		}
	}
	struct buf text = {0};
	scalar_add(&text, SCALAR_DURATION, 90000);
	scalar_add(&text, SCALAR_SIZE, 4096);
	scalar_add(&text, SCALAR_PERCENT, 5);
	ck_assert_str_eq(buf_str(&text), "90s4KiB5%");
	buf_done(&text);
}
END_TEST

UNIT_SUITE("config/scalar", takes_counts_in_decimal_digits_and_nothing_else,
	takes_durations_as_people_type_them, takes_sizes_in_powers_of_1024_or_plain_bytes,
	takes_percentages_with_their_sign, tells_integers_from_texts_by_their_form,
	writes_what_it_would_read)
