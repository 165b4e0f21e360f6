/* SPDX-License-Identifier: MIT */
/* Fingerprints are stored, so each of their forms is checked against its description in key.h. */
#include "message/key.h"

#include "base/fd.h"
#include "maker.h"
#include "unit.h"

#define RAW(literal) {(const uint8_t *)(literal), sizeof(literal) - 1}
#define SIZE(last_byte) "\0\0\0\0\0\0\0" last_byte
#define BOM "\xef\xbb\xbf"

static struct maker maker;
static struct err err;

static const struct source_message *with_body(const char *body)
{
	maker_begin(&maker);
	maker_body(&maker, body);
	return maker_end(&maker);
}

static void add_hash(struct buf *out, struct bytes content, size_t size)
{
	uint8_t hash[HASH_SIZE];
	hash_sha256(content, hash);
	buf_add(out, hash, size);
}

START_TEST(a_fingerprint_is_the_hash_of_its_rule_its_content_and_its_decoded_content)
{
	static const struct {
		const char *rule, *body;
		struct bytes content, decoded;
	} cases[] = {
		{"body", "{}", RAW("{}")},
		{"body", BOM "{}", RAW(BOM "{}"), RAW("{}")},
		{"header:h,body", BOM "{}", RAW("\0\1" SIZE("\5") BOM "{}"),
			RAW("\0\1" SIZE("\2") "{}")},
		{"json:/a,json:/b", BOM "{\"a\": null, \"b\": \"\"}", RAW("\0\1" SIZE("\0"))},
		{"json:/a", "{\"a\": [ ]}", RAW("\2" SIZE("\5") "a\0\0\0\0")},
	};
	for (size_t i = 0; i < 2 * sizeof cases / sizeof cases[0]; i++) {
		AUTO(buf) struct buf got = {0}, wanted = {0};
		const __typeof__(*cases) *k = &cases[i / 2];
		struct key_rule rule;
		ck_assert(fingerprint_rule_of_text(k->rule, &rule));
		rule.has_first_form = i % 2 != 0;
		if (rule.has_first_form)
			buf_add_byte(&wanted, rule.n == 0 ? 1 : 2);
		add_hash(&wanted, bytes_str(k->rule), rule.has_first_form && rule.n == 0 ? 0 : 2);
		add_hash(&wanted, k->content, rule.has_first_form ? 16 : 15);
		if (k->decoded.size != 0)
			add_hash(&wanted, k->decoded, 8);
		ck_assert(fingerprint_compute(&rule, with_body(k->body), &got, &err));
		ck_assert_msg(bytes_equal(buf_bytes(&got), buf_bytes(&wanted)), "%s of %s", k->rule,
			k->body);
		key_rule_done(&rule);
	}
}
END_TEST

START_TEST(with_routes_even_the_fingerprint_none_ends_with_the_kind_of_the_message)
{
	static const char *const rules[] = {"body", "none"};
	static const uint8_t zeros[FINGERPRINT_SIZE];
	struct source kind;
	ck_assert_int_eq(source_parse("routing_key", &kind, &err), RC_OK);
	for (size_t i = 0, bad; i < 2; i++) {
		AUTO(buf) struct buf got = {0};
		struct key_rule rule;
		ck_assert_int_eq(fingerprint_rule_parse(&rules[i], 1, &rule, &bad, &err), RC_OK);
		rule.kind = &kind;
		ck_assert(fingerprint_compute(&rule, with_body("{}"), &got, &err));
		ck_assert_uint_eq(got.size, FINGERPRINT_SIZE + 4);
		ck_assert_int_eq(memcmp(got.data, zeros, sizeof zeros) == 0, rule.none);
		ck_assert_mem_eq(got.data + FINGERPRINT_SIZE, "\x18\x54\x8b\x3c", 4);
		key_rule_done(&rule);
	}
	source_done(&kind);
}
END_TEST

START_TEST(the_body_stands_for_the_fields_if_one_of_them_is_unusable)
{
	AUTO(buf) struct buf got = {0}, wanted = {0};
	struct key_rule rule;
	ck_assert(fingerprint_rule_of_text("json:/a,header:h", &rule));
	ck_assert(!fingerprint_compute(&rule, with_body("x"), &got, &err));
	fingerprint_of_unusable(&rule, with_body("x"), &got);
	add_hash(&wanted, bytes_str(rule.text), 2);
	add_hash(&wanted, (struct bytes)RAW("\1" SIZE("\1") "x"), 15);
	ck_assert(bytes_equal(buf_bytes(&got), buf_bytes(&wanted)));
	key_rule_done(&rule);
}
END_TEST

START_TEST(a_stored_rule_is_read_back_from_its_text)
{
	static const char *const unusable[] = {
		"none", "header:h,none", "unknown", ",,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,"};
	struct key_rule rule;
	for (size_t i = 0; i < sizeof unusable / sizeof unusable[0]; i++)
		ck_assert(!fingerprint_rule_of_text(unusable[i], &rule));
	ck_assert(fingerprint_rule_of_text("body,header:a\\,b\\\\,header:c\\", &rule));
	ck_assert_uint_eq(rule.n, 3);
	ck_assert_str_eq(rule.sources[1].text, "header:a,b\\");
	ck_assert_str_eq(rule.sources[2].text, "header:c\\");
	key_rule_done(&rule);
}
END_TEST

/* These stand for hashes of 15 bytes, and for the first 8 bytes of each. */
#define X "xxxxxxxxxxxxxxx"
#define Y "yyyyyyyyyyyyyyy"
#define X8 "xxxxxxxx"
#define Y8 "yyyyyyyy"

START_TEST(fingerprints_differ_only_if_they_prove_other_content)
{
	enum verdict { SAME, DIFFERENT, INCOMPARABLE };
	static const struct {
		const char *title;
		struct bytes a, b;
		enum verdict verdict;
	} cases[] = {
		{"the hashes are equal", RAW("rr" X), RAW("rr" X), SAME},
		{"the last byte differs", RAW("rr" X), RAW("rr" X8 "xxxxxxy"), DIFFERENT},
		{"the rules differ", RAW("rr" X), RAW("rs" Y), INCOMPARABLE},
		{"one is empty", RAW(""), RAW("rr" X), SAME},
		{"one has the rule none", RAW("\0\0" X "kaaa"), RAW("rr" Y "kaaa"), SAME},
		{"both are too short", RAW("rrrx" X8 "x"), RAW("rrry" Y8 "y"), SAME},
		{"both are too long", RAW("rrr" X X), RAW("rrr" Y Y), SAME},
		{"no form has their size", RAW("rrr" X), RAW("rrr" Y), SAME},
		{"bodies of the first form differ", RAW("\1x" X), RAW("\1y" X), DIFFERENT},
		{"fields of the first form differ", RAW("\2rr" X "x"), RAW("\2rr" X "y"),
			DIFFERENT},
		{"rules of the first form differ", RAW("\2rrx" X), RAW("\2rsy" Y), INCOMPARABLE},
		{"one is the other, encoded", RAW("rr" X), RAW("rr" Y X8), SAME},
		{"one content has two encodings", RAW("rr" X Y8), RAW("rr" Y Y8), SAME},
		{"one body has two labels", RAW("rr" X), RAW("rr" X Y8), SAME},
		{"the decoded bodies differ", RAW("rr" X Y8), RAW("rr" Y X8), DIFFERENT},
		{"a decoded body is no kind", RAW("rr" X "xxxxkaaa"), RAW("rr" X "xxxxkbbb"), SAME},
		{"the kinds differ", RAW("rr" X "kaaa"), RAW("rr" X Y8 "kaab"), DIFFERENT},
		{"the kinds have different sources", RAW("rr" X "kaaa"), RAW("rr" X "lbbb"), SAME},
		{"only one has a kind", RAW("rr" X "kaaa"), RAW("rr" X), SAME},
		{"only the kinds are equal", RAW("rr" X "kaaa"), RAW("rr" Y "kaaa"), DIFFERENT},
	};
	for (size_t i = 0; i < 2 * sizeof cases / sizeof cases[0]; i++) {
		const __typeof__(*cases) *k = &cases[i / 2];
		const struct bytes a = i % 2 != 0 ? k->a : k->b, b = i % 2 != 0 ? k->b : k->a;
		ck_assert_msg(
			fingerprints_differ(a, b) == (k->verdict == DIFFERENT), "%s", k->title);
		ck_assert_msg(fingerprints_are_comparable(a, b) == (k->verdict != INCOMPARABLE),
			"%s", k->title);
	}
}
END_TEST

UNIT_SUITE("message/fingerprint",
	a_fingerprint_is_the_hash_of_its_rule_its_content_and_its_decoded_content,
	with_routes_even_the_fingerprint_none_ends_with_the_kind_of_the_message,
	the_body_stands_for_the_fields_if_one_of_them_is_unusable,
	a_stored_rule_is_read_back_from_its_text,
	fingerprints_differ_only_if_they_prove_other_content)
