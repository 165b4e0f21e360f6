/* SPDX-License-Identifier: MIT */
/* Tests `json:` sources on all shapes of JSON, and the sources that combine other sources. */
#include "message/key.h"

#include "base/fd.h"
#include "maker.h"
#include "unit.h"

#define COUNT(a) (sizeof(a) / sizeof(a)[0])
#define MISSING "(missing)"

static struct maker mk;
static struct err err;

static const struct source_message *with_body(const char *body)
{
	maker_begin(&mk);
	maker_text(&mk, PROP_CORRELATION_ID, "c-1");
	maker_header(&mk, "empty", "");
	maker_body(&mk, body);
	return maker_end(&mk);
}

/* `expected` is the value, MISSING, or "!" followed by a part of the error. */
static void expect(const char *source, const char *body, enum source_use use, const char *expected)
{
	AUTO(buf) struct buf out = {0};
	struct source s;
	ck_assert_msg(source_parse(source, &s, &err) == RC_OK, "%s: %s", source, err.text);
	const enum source_result result = source_get(&s, with_body(body), use, &out, &err);
	source_done(&s);
	const char *found = result == SOURCE_UNUSABLE ? err.text
		: result == SOURCE_MISSING            ? MISSING
						      : buf_str(&out);
	ck_assert_msg(expected[0] == '!'
			? result == SOURCE_UNUSABLE && strstr(found, expected + 1) != NULL
			: strcmp(found, expected) == 0,
		"%s of %s: %s", source, body, found);
}

static const struct {
	const char *source, *body, *value;
	const char *key; /* If key is NULL, reading the source as a key must also give `value`. */
} cases[] = {
	/* A wrong shape makes a value unusable.  A key is missing then, as stored keys assume. */
	{"json:/id", "\"{\\\"id\\\":\\\"a\\\"}\"", "!write json:~/id", MISSING},
	{"json:/id", "[{\"id\":\"b\"}]", "!its first element is json:/0", MISSING},
	{"json:/id", "[]", "!the body is an array", MISSING},
	{"json:/id", "17", "!the body is a number", MISSING},
	{"json:/id", "null", "!the body is null", MISSING},
	{"json:/a/id", "{\"a\":\"{}\"}", "!write json:/a~/id", MISSING},
	{"json:/a/b/id", "{\"a\":{\"b\":[1]}}", "!json:/a/b is an array", MISSING},
	{"json:/a/0/id", "{\"a\":[true]}", "!json:/a/0 is true or false", MISSING},
	{"json:/a/id", "{\"a\":null}", MISSING},
	{"json:/a/id", "{\"a\":[ ]}", MISSING},
	{"json:/a/id", "{\"a\":1,\"a\":{}}", MISSING},
	{"json:/a/1", "{\"a\":[1]}", MISSING},
	{"json:/a/id", "{}", MISSING},
	/* A flaw spoils only its own value. */
	{"json:/id", "{\"x\":NaN,\"id\":1,\"y\":[Infinity,-Infinity]}", "1"},
	{"json:/id", "{\"x\":\"\\ud83d\",\"\\udc00\":\"\xff\t\",\"id\":1}", "1"},
	{"json:/0/id", "[{\"x\":NaN,\"id\":1}]", "1"},
	{"json:/id", "{\"id\":NaN}", "!NaN or Infinity"},
	{"json:/id", "{\"id\":\"\\ud83d\"}", "!lone surrogate"},
	{"json:", "{\"x\":NaN}", "!NaN or Infinity", "!an object"},
	{"json:/id", "{\"x\":nan,\"id\":1}", "!the body is not JSON"},
	{"json:/id", "\x1f\x8b\x08", "!looks like gzip"},
	{"json:/id", "{\"id\":\"Gr\xfc\"}", "!or in body.encoding"},
	/* A pointer with "~" leads into a string that contains JSON. */
	{"json:~/id", "\"{\\\"id\\\":\\\"a\\\"}\"", "a"},
	{"json:~/id", "{\"id\":\"a\"}", "a"},
	{"json:/m~/a~/0", "{\"m\":\"{\\\"a\\\":\\\"[7]\\\"}\"}", "7"},
	{"json:/m~", "{\"m\":\"[7]\"}", "[7]", "!an array"},
	{"json:/m~0~/id", "{\"m~\":\"{\\\"id\\\":2}\"}", "2"},
	{"json:/m~/id", "{\"m\":null}", MISSING},
	{"json:/m~/id", "{\"m\":\"text\"}", "!the string at json:/m~ is not JSON"},
	{"json:/m~/id", "{\"m\":\"[1]\"}", "!json:/m~ is an array", MISSING},
	/* `first:` takes the first source that has a value. */
	{"first:json:/after/id|json:/before/id", "{\"after\":{\"id\":1},\"before\":{\"id\":2}}",
		"1"},
	{"first: json:/after/id | json:/before/id", "{\"after\":null,\"before\":{\"id\":2}}", "2"},
	{"first:json:/after/id|json:/before/id", "{}", MISSING},
	{"first:json:/id|json:/0/id", "[{\"id\":3}]", "3"},
	{"first:message_id|json:/id", "[{\"id\":3}]", "!an array", MISSING},
	{"first:header:empty|routing_key", "", "", "rk"},
	{"first:json:/id|routing_key", "text", "!not JSON"},
	{"required:json:/id", "{\"id\":0}", "0"},
	{"required:json:/id", "{\"id\":null}", "!json:/id is missing"},
	{"required:first:message_id|header:x", "", "!is missing"},
	{"unique:correlation_id", "", "c-1"},
};

START_TEST(each_source_gives_its_value_or_says_why_not)
{
	for (size_t i = 0; i < COUNT(cases); i++) {
		expect(cases[i].source, cases[i].body, SOURCE_AS_VALUE, cases[i].value);
		expect(cases[i].source, cases[i].body, SOURCE_AS_KEY,
			cases[i].key != NULL ? cases[i].key : cases[i].value);
	}
}
END_TEST

START_TEST(wrong_texts_are_refused_as_keys)
{
	static const char *const refused[][2] = {{"first:json:/id", "needs several"},
		{"first:message_id|nonsense", "no source"},
		{"first:message_id|body", "cannot stand"},
		{"first:message_id|property:timestamp", "is a time"},
		{"unique:property:timestamp", "only needed for correlation_id"},
		{"property:correlation_id", "write unique:correlation_id"},
		{"json:/a~/b~2", "is written ~0"}, {"required:", "empty"}};
	struct key_rule rule;
	size_t bad;
	for (size_t i = 0; i < COUNT(refused); i++) {
		ck_assert_int_eq(
			key_rule_parse(refused[i], 1, ON_MISSING_KEY_PARK, &rule, &bad, &err),
			RC_FATAL);
		ck_assert_msg(strstr(err.text, refused[i][1]) != NULL, "%s", err.text);
	}
}
END_TEST

static void add_fingerprint(const char *source, const char *body, struct buf *ret)
{
	struct key_rule rule;
	size_t bad;
	ck_assert_int_eq(fingerprint_rule_parse(&source, 1, &rule, &bad, &err), RC_OK);
	ck_assert_msg(fingerprint_compute(&rule, with_body(body), ret, &err), "%s", err.text);
	key_rule_done(&rule);
}

#define LONG "\"0123456789012345678901234567890123456789012345678901234567890123456789\""

START_TEST(the_fingerprint_of_a_structure_is_that_of_its_content)
{
	/* The JSON texts of one group have the same content, which no other group has. */
	static const char *const groups[][4] = {
		{"{\"a\":1,\"b\":[2,{\"c\":\"ü\",\"d\":null}]}",
			" { \"b\" : [ 2 , {\"d\":null,\"\\u0063\":\"\\u00fc\"} ] ,\n\"a\":1 }",
			"{\"a\":0,\"b\":[2,{\"c\":\"ü\",\"d\":null}],\"a\":1}"},
		{"{\"a\":1,\"b\":[{\"c\":\"ü\",\"d\":null},2]}"},
		{"{\"a\":\"1\",\"b\":[2,{\"c\":\"ü\",\"d\":null}]}"},
		{"{\"x\":{\"a\":" LONG ",\"b\":NaN}}", "{\"x\":{\"b\":NaN,\"a\":" LONG "}}"},
		{"{\"x\":{\"a\":" LONG ",\"b\":1}}"},
		{"{}", "{ }"},
		{"[]", "[ ]"},
		{"\"{}\""},
		{"[\"a\",\"b\"]"},
		{"{\"a\":\"b\"}"},
		{"[\"ab\"]"},
		{"[[],[]]"},
		{"[[[]]]"},
	};
	for (size_t a = 0; a < 4 * COUNT(groups); a++) {
		for (size_t b = 0; b < 4 * COUNT(groups); b++) {
			AUTO(buf) struct buf x = {0}, y = {0};
			if (groups[a / 4][a % 4] == NULL || groups[b / 4][b % 4] == NULL)
				continue;
			add_fingerprint("json:", groups[a / 4][a % 4], &x);
			add_fingerprint("json:", groups[b / 4][b % 4], &y);
			ck_assert_msg(fingerprints_differ(buf_bytes(&x), buf_bytes(&y)) ==
					(a / 4 != b / 4),
				"%s and %s", groups[a / 4][a % 4], groups[b / 4][b % 4]);
		}
	}
}
END_TEST

static const char *key_of_event(const char *type, enum on_missing_key on_missing)
{
	static struct buf text;
	AUTO(buf) struct buf key = {0};
	const char *source = "cloudevents";
	struct key_rule rule;
	size_t bad;
	ck_assert_int_eq(key_rule_parse(&source, 1, on_missing, &rule, &bad, &err), RC_OK);
	(void)with_body("{\"specversion\":\"1.0\",\"source\":\"/shop\",\"id\":\"e1\"}");
	maker_text(&mk, PROP_CONTENT_TYPE, type);
	ck_assert_int_eq(key_extract(&rule, maker_end(&mk), &key, &err), KEY_OK);
	key_rule_done(&rule);
	buf_clear(&text);
	key_text(buf_bytes(&key), &text);
	return buf_str(&text);
}

START_TEST(an_event_is_known_by_its_specversion)
{
	static const char *const types[] = {
		NULL, "application/json", "text/plain", "application/cloudevents+json"};
	for (size_t i = 0; i < COUNT(types); i++)
		ck_assert_str_eq(key_of_event(types[i], ON_MISSING_KEY_PARK), "/shop, e1");
	expect("cloudevents", "{\"source\":\"/shop\",\"id\":\"e1\"}", SOURCE_AS_KEY, MISSING);
	/* With ON_MISSING_KEY_BODY, the keys that are already stored are hashes of the body. */
	ck_assert_ptr_nonnull(strstr(key_of_event(NULL, ON_MISSING_KEY_BODY), "body-sha256:"));
}
END_TEST

UNIT_SUITE("message/source_json", each_source_gives_its_value_or_says_why_not,
	wrong_texts_are_refused_as_keys, the_fingerprint_of_a_structure_is_that_of_its_content,
	an_event_is_known_by_its_specversion)
