/* SPDX-License-Identifier: MIT */
/* A float of 32 bits reaches a handler with its value, and a key with its stored text. */
#include "message/source.h"

#include "base/fd.h"
#include "maker.h"
#include "unit.h"

START_TEST(a_large_single_float_is_exact_in_values_and_unchanged_in_keys)
{
	static const struct {
		const char *source, *body;
		size_t size;
		enum source_use use;
		const char *expected;
	} cases[] = {
		{"msgpack:/0", "\x91\xca\x4f\0\0\0", 6, SOURCE_AS_VALUE, "2147483648"},
		{"msgpack:/0", "\x91\xca\xcf\0\0\0", 6, SOURCE_AS_TYPED, "-2147483648"},
		{"msgpack:", "\x91\xca\x4f\0\0\0", 6, SOURCE_AS_TYPED, "[2147483648]"},
		{"msgpack:/0", "\x91\xca\x3d\xcc\xcc\xcd", 6, SOURCE_AS_VALUE, "0.1"},
		{"protobuf:1:float", "\x0d\0\0\0\x4f", 5, SOURCE_AS_VALUE, "2147483648"},
		{"msgpack:/0", "\x91\xca\x4f\0\0\0", 6, SOURCE_AS_KEY, "2147483600"},
		{"msgpack:/0", "\x91\xca\x4f\0\0\0", 6, SOURCE_AS_FINGERPRINT, "2147483600"},
		{"protobuf:1:float", "\x0d\0\0\0\x4f", 5, SOURCE_AS_KEY, "2147483600"},
		{"protobuf:1:float", "\x0d\0\0\0\x4f", 5, SOURCE_AS_FINGERPRINT, "2147483600"},
	};
	static struct maker mk;
	for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
		AUTO(buf) struct buf out = {0};
		struct source s;
		struct err err;
		mk.message.body = bytes_of((const uint8_t *)cases[i].body, cases[i].size);
		mk.message.body_size = cases[i].size;
		ck_assert_int_eq(source_parse(cases[i].source, &s, &err), RC_OK);
		(void)source_get(&s, maker_end(&mk), cases[i].use, &out, &err);
		source_done(&s);
		ck_assert_str_eq(buf_str(&out), cases[i].expected);
	}
}
END_TEST

UNIT_SUITE("message/binary_text", a_large_single_float_is_exact_in_values_and_unchanged_in_keys)
