/* SPDX-License-Identifier: MIT */
/* Tests `protobuf:` sources on fields that are absent, and on lists. */
#include "message/key.h"

#include "base/fd.h"
#include "maker.h"
#include "unit.h"

#define COUNT(a) (sizeof(a) / sizeof(a)[0])
#define MISSING "(missing)"
#define FAILS "(fails)"

static struct maker mk;

/* The body is in hexadecimal digits. */
static void expect(const char *text, const char *body, enum source_use use, const char *expected)
{
	AUTO(buf) struct buf wire = {0}, out = {0};
	struct source s;
	struct err err;
	for (const char *p = body; *p != '\0'; p += p[2] == ' ' ? 3 : 2)
		buf_add_byte(&wire, (uint8_t)(hex_value(p[0]) * 16 + hex_value(p[1])));
	maker_begin(&mk);
	maker_header(&mk, "h", "header");
	mk.message.body = bytes_or_empty(buf_bytes(&wire));
	mk.message.body_size = wire.size;
	ck_assert_msg(source_parse(text, &s, &err) == RC_OK, "%s: %s", text, err.text);
	const enum source_result result = source_get(&s, maker_end(&mk), use, &out, &err);
	const char *found = result == SOURCE_PRESENT ? buf_str(&out)
		: result == SOURCE_MISSING           ? MISSING
						     : FAILS;
	source_done(&s);
	ck_assert_msg(strcmp(found, expected) == 0, "%s of %s as %d: %s", text, body, use, found);
}

START_TEST(first_passes_over_an_absent_field_of_each_type)
{
	static const char *const types[] = {"string", "bytes", "bool", "int32", "int64", "enum",
		"uint32", "uint64", "sint32", "sint64", "fixed32", "fixed64", "sfixed32",
		"sfixed64", "float", "double", "timestamp", "optional_int64", "implicit_int64"};
	for (size_t i = 0; i < COUNT(types); i++) {
		AUTO(free) char *field =
			xasprintf("first:protobuf:1:%s|protobuf:2:int64", types[i]);
		AUTO(free) char *inner = xasprintf("first:protobuf:3.1:%s|header:h", types[i]);
		AUTO(free) char *none =
			xasprintf("required:first:header:x|protobuf:1:%s", types[i]);
		for (enum source_use use = SOURCE_AS_VALUE; use <= SOURCE_AS_FINGERPRINT; use++) {
			expect(field, "1008", use, "8");
			expect(inner, "1a00", use, "header");
			expect(none, "1008", use, FAILS);
		}
	}
}
END_TEST

#define PEN_50 "1a070a0370656e1032 "
#define INK_0 "1a050a03696e6b "

static const struct {
	const char *source, *body, *value, *key, *fingerprint;
} cases[] = {
	{"required:first:protobuf:1:int64|protobuf:2:int64", "0800", "0", "0", "0"},
	{"required:first:protobuf:1:int64|protobuf:2:int64", "1000", "0", "0", "0"},
	{"first:protobuf:1:int64|protobuf:2:int64", "", "0", "0", "0"},
	{"first:protobuf:1:int64|header:x", "", MISSING, MISSING, MISSING},
	{"protobuf:1:implicit_int64", "", "0", "0", "0"},
	{"protobuf:3.1:string", PEN_50 INK_0, "ink", "ink", "ink"},
	{"protobuf:3.2:int64", PEN_50 INK_0, "0", FAILS, "50"},
	{"protobuf:3.2:int64", INK_0 PEN_50, "50", "50", "50"},
	{"protobuf:3.2:optional_int64", PEN_50 INK_0, MISSING, FAILS, "50"},
	{"required:protobuf:3.2:int64", PEN_50 INK_0, FAILS, FAILS, "50"},
	{"protobuf:3.2:int64", PEN_50 PEN_50 "2001 " INK_0, "0", FAILS, "50"},
	{"protobuf:3.1.1:int64", "1a040a020807 1a00", MISSING, FAILS, "7"},
	{"protobuf:3:timestamp", "1a0408011001 1a020802", "1970-01-01T00:00:02.000000000Z", FAILS,
		"1970-01-01T00:00:02.000000001Z"},
	/* Two messages that were joined are one message. */
	{"protobuf:3.2:int64", PEN_50 "2001 " INK_0 "2001", "50", "50", "50"},
};

START_TEST(an_item_of_a_list_has_nothing_of_the_one_before)
{
	for (size_t i = 0; i < COUNT(cases); i++) {
		expect(cases[i].source, cases[i].body, SOURCE_AS_VALUE, cases[i].value);
		expect(cases[i].source, cases[i].body, SOURCE_AS_KEY, cases[i].key);
		expect(cases[i].source, cases[i].body, SOURCE_AS_FINGERPRINT, cases[i].fingerprint);
	}
}
END_TEST

START_TEST(a_rule_has_another_text_only_if_it_makes_other_keys)
{
	static const char *const rules[][2] = {{"protobuf:1:implicit_int64", "protobuf:1:int64"},
		{"first:header:h|protobuf:1:int64", "first:header:h\\|protobuf:1:int64"},
		{"first:protobuf:1:string|header:h", "first:protobuf:1:string\\|header:h"},
		{"first:protobuf:1:optional_bool|header:h",
			"first:protobuf:1:optional_bool\\|header:h"},
		{"first:protobuf:1:bool|header:h", "first:protobuf:1:bool\\|header:h|absent=next"}};
	struct key_rule rule;
	struct err err;
	size_t bad;
	for (size_t i = 0; i < COUNT(rules); i++) {
		ck_assert_int_eq(
			key_rule_parse(rules[i], 1, ON_MISSING_KEY_PARK, &rule, &bad, &err), RC_OK);
		ck_assert_str_eq(rule.text, rules[i][1]);
		key_rule_done(&rule);
	}
	/* A fingerprint keeps its text, but is not compared with one that 0.4.0 has stored. */
	for (size_t i = 1; i <= 2; i++) {
		uint8_t stored[HASH_SIZE];
		ck_assert_int_eq(fingerprint_rule_parse(rules[i], 1, &rule, &bad, &err), RC_OK);
		ck_assert_str_eq(rule.text, rules[i][1]);
		hash_sha256(bytes_str(rule.text), stored);
		ck_assert_int_eq(memcmp(rule.hash, stored, sizeof rule.hash) == 0, i == 1);
		key_rule_done(&rule);
	}
}
END_TEST

UNIT_SUITE("message/source_protobuf", first_passes_over_an_absent_field_of_each_type,
	an_item_of_a_list_has_nothing_of_the_one_before,
	a_rule_has_another_text_only_if_it_makes_other_keys)
