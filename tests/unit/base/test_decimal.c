/* SPDX-License-Identifier: MIT */
#include "base/decimal.h"

#include "base/fd.h"
#include "unit.h"

START_TEST(reads_each_spelling_of_a_number)
{
	static const struct {
		const char *text;
		unsigned scale;
		int64_t units;
	} cases[] = {{"0", 18, 0}, {"-0.000", 0, 0}, {"12.3", 2, 1230}, {"+12.300000", 2, 1230},
		{"1.0E7", 0, 10000000}, {"1230e-2", 1, 123}, {"007", 0, 7}, {".5", 1, 5},
		{"0e99999999999999999999", 0, 0}, {"100000000000000000000000e-22", 0, 10},
		{"0.000000000000000000000001e24", 0, 1}, {"9223372036854775807", 0, INT64_MAX},
		{"-92233720368547758.08", 2, INT64_MIN}};
	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		int64_t units = -1;
		ck_assert_msg(decimal_read(bytes_str(cases[i].text), cases[i].scale, &units), "%s",
			cases[i].text);
		ck_assert_int_eq(units, cases[i].units);
	}
}
END_TEST

START_TEST(neither_rounds_nor_overflows_nor_guesses)
{
	static const char *const texts[] = {"", "-", ".", "e1", "1e", "1e+", "+-1", "1 ", " 1",
		"1,5", "1.2.3", "0x10", "NaN", "Infinity", "1.005", "1e-3", "92233720368547758.08",
		"-92233720368547758.09", "184467440737095516.17", "1e17", "1e99999999999999999999",
		"1e-99999999999999999999"};
	for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
		int64_t units = 7;
		ck_assert_msg(!decimal_read(bytes_str(texts[i]), 2, &units), "took %s", texts[i]);
		ck_assert_int_eq(units, 7);
	}
}
END_TEST

START_TEST(reads_what_it_writes)
{
	static const int64_t all[] = {0, 1, -1, -5, 1230, 1000000, INT64_MAX, INT64_MIN};
	AUTO(buf) struct buf text = {0};
	decimal_add(&text, -5, 2);
	ck_assert_str_eq(buf_str(&text), "-0.05");
	for (size_t i = 0; i < sizeof all / sizeof all[0]; i++)
		for (unsigned scale = 0; scale <= DECIMAL_SCALE_MAX; scale++) {
			int64_t units;
			buf_clear(&text);
			decimal_add(&text, all[i], scale);
			ck_assert(decimal_read(buf_bytes(&text), scale, &units));
			ck_assert_int_eq(units, all[i]);
		}
}
END_TEST

UNIT_SUITE("base/decimal", reads_each_spelling_of_a_number,
	neither_rounds_nor_overflows_nor_guesses, reads_what_it_writes)
