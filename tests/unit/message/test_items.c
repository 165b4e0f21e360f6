/* SPDX-License-Identifier: MIT */
/* With an index, each source gives the same as without, and reading all items is linear. */
#include "message/items.h"

#include "base/fd.h"
#include "maker.h"
#include "unit.h"

#include <stdlib.h>
#include <time.h>

#define COUNT(a) (sizeof(a) / sizeof(a)[0])
#define ONE_OF(a) (a)[(size_t)rand_r(&seed) % COUNT(a)]

static unsigned seed = 1;
static struct maker mk;

static const struct source_message *with_body(const struct buf *body)
{
	mk.message.body = buf_bytes(body);
	mk.message.body_size = body->size;
	return maker_end(&mk);
}

/* Returns the result, with the value or the error. */
static char *describe(const char *text, const struct source_message *sm)
{
	AUTO(buf) struct buf out = {0};
	struct source s;
	struct err err;
	ck_assert_int_eq(source_parse(text, &s, &err), RC_OK);
	const enum source_result result = source_get(&s, sm, SOURCE_AS_VALUE, &out, &err);
	source_done(&s);
	return xasprintf("%d %s", result, result == SOURCE_UNUSABLE ? err.text : buf_str(&out));
}

/* ---- the same values ------------------------------------------------------------------------- */

static void add_json(struct buf *out, int depth)
{
	static const char *const scalars[] = {
		"1", "null", "\"\"", "\"x\"", "true", "NaN", "\"\\ud800\"", "[ ]", "{}", "]"};
	static const char *const names[] = {"a", "\\u0061", "b", "", "0", "1", "a/b", "~"};
	AUTO(buf) struct buf inner = {0};
	const int kind = depth == 0 ? 0 : rand_r(&seed) % 6;
	if (kind == 0) {
		buf_add_str(out, rand_r(&seed) % 8 == 0 ? ONE_OF(scalars) : "7");
	} else if (kind == 1) {
		add_json(&inner, depth - 1);
		json_add_string(out, buf_bytes(&inner));
	} else {
		buf_add_str(out, kind < 4 ? " [" : "{ ");
		for (int i = 0, n = 1 + rand_r(&seed) % 4; i < n; i++) {
			buf_add_str(out, i != 0 ? " , " : "");
			if (kind >= 4)
				buf_addf(out, "\"%s\" :", ONE_OF(names));
			add_json(out, depth - 1);
		}
		buf_add_str(out, kind < 4 ? " ]" : "} ");
	}
}

static void add_msgpack(struct buf *out, int depth)
{
	static const char *const scalars[] = {
		"\x07", "\xc0", "\xa0", "\xa1x", "\x90", "\x80", "\xc1"};
	static const char *const names[] = {"\xa1\x61", "\xc4\x01\x61", "\xa1\x62", "\xa0", "\x01",
		"\xa1\x31", "\x91\x01", "\xa1~"};
	const int kind = depth == 0 ? 0 : rand_r(&seed) % 5, n = 1 + rand_r(&seed) % 4;
	if (kind == 0) {
		buf_add_str(out, rand_r(&seed) % 8 == 0 ? ONE_OF(scalars) : "\x08");
		return;
	}
	buf_add_byte(out, (uint8_t)((kind < 3 ? 0x90 : 0x80) + n));
	for (int i = 0; i < n; i++) {
		buf_add_str(out, kind < 3 ? "" : ONE_OF(names));
		add_msgpack(out, depth - 1);
	}
}

static void compare_generated(bool is_json)
{
	static const char *const tokens[] = {"/a", "/a", "/b", "/", "/0", "/0", "/1", "/1", "/2",
		"/01", "/-", "/a~1b", "/~0", "/99999999999999999999"};
	size_t present = 0;
	for (int round = 0; round < 800; round++) {
		AUTO(buf) struct buf body = {0};
		struct arena memory = {0};
		(is_json ? add_json : add_msgpack)(&body, 3);
		maker_begin(&mk);
		if (!is_json && round % 2 == 0)
			maker_text(&mk, PROP_CONTENT_TYPE, "application/x; charset=latin1");
		const struct source_message *sm = with_body(&body);
		const struct source_message *indexed = source_message_indexed(sm, &memory);
		for (int i = 0; i < 60; i++) {
			AUTO(buf) struct buf text = {0};
			buf_add_str(&text, is_json ? "json:" : "msgpack:");
			for (int n = rand_r(&seed) % 4; n > 0; n--)
				buf_addf(&text, "%s%s", ONE_OF(tokens),
					is_json && rand_r(&seed) % 4 == 0 ? "~" : "");
			AUTO(free) char *plain = describe(buf_str(&text), sm);
			AUTO(free) char *quick = describe(buf_str(&text), indexed);
			if (strcmp(plain, quick) != 0)
				ck_abort_msg("%s of %s: %s, not %s", buf_str(&text), buf_str(&body),
					quick, plain);
			present += plain[0] == '0' && strchr(buf_str(&text), '/') != NULL;
		}
		arena_done(&memory);
	}
	ck_assert_uint_gt(present, 1000);
}

START_TEST(an_index_changes_no_value_and_no_error)
{
	compare_generated(true);
	compare_generated(false);
}
END_TEST

static void compare_headers(bool are_malformed)
{
	static const char *const sources[] = {"header:a", "header:b", "header:t", "header:c"};
	struct arena memory = {0};
	struct field plain, quick;
	maker_begin(&mk);
	maker_header(&mk, "b", "1");
	maker_header(&mk, "a", "2");
	maker_header_raw(&mk, "t", "F\0\0\0\0", 5);
	maker_header(&mk, "b", "3");
	if (are_malformed)
		maker_header_raw(&mk, "broken", "?", 1);
	const struct source_message *sm = maker_end(&mk);
	const struct source_message *indexed = source_message_indexed(sm, &memory);
	for (size_t i = 0; i < 2 * COUNT(sources); i++) {
		AUTO(free) char *expected = describe(sources[i % COUNT(sources)], sm);
		AUTO(free) char *found = describe(sources[i % COUNT(sources)], indexed);
		ck_assert_str_eq(found, expected);
		ck_assert_int_eq(source_header_at(sm, i, &plain), i < 4);
		ck_assert_int_eq(source_header_at(indexed, i, &quick), i < 4);
		ck_assert(i >= 4 ||
			(plain.name.data == quick.name.data &&
				plain.content.data == quick.content.data));
	}
	arena_done(&memory);
}

START_TEST(an_index_changes_no_header)
{
	compare_headers(false);
	compare_headers(true);
}
END_TEST

/* ---- linear time ----------------------------------------------------------------------------- */

/* Each item has the value 7.  %d stands for its number, and "nnnn" for the number of items. */
static const struct shape {
	const char *source, *begin, *item, *end, *content_type;
} shapes[] = {
	{"json:/lines/%05d", "{\"lines\": {", "\"%05d\": 7,", "\"\": NaN}}"},
	{"json:/lines/%d/n", "{\"lines\": [", "{\"n\": 7},", "0]}"},
	{"json:/%d", "[", "7,", "0]"},
	{"json:/text~/%d", "{\"text\": \"[", "\\\"7\\\",", "0]\"}"},
	{"json:/%d", "[\"\xe4\",", "7,", "0]", "application/json; charset=latin1"},
	{"first:json:/%1$d/a/b|json:/%1$d/n", "[", "{\"a\": null, \"n\": 7},", "0]"},
	{"msgpack:/%d", "\xddnnnn", "\x07", ""},
	{"msgpack:/%d", "\xddnnnn", "\x07", "", "application/x; charset=latin1"},
	{"msgpack:/l/%05d", "\x81\xa1l\xdfnnnn", "\xa5%05d\x07", ""},
	{"header:%05d", "", "", ""},
};

static double seconds_to_read(const struct shape *shape, int n)
{
	AUTO(buf) struct buf body = {0};
	struct arena memory = {0};
	maker_begin(&mk);
	maker_text(&mk, PROP_CONTENT_TYPE, shape->content_type);
	buf_add_str(&body, shape->begin);
	if (strstr(shape->begin, "nnnn") != NULL)
		buf_put_number(&body, body.size - 4, (uint64_t)n, 4);
#pragma GCC diagnostic ignored "-Wformat-nonliteral"
	for (int i = 0; i < n; i++) {
		AUTO(free) char *name = xasprintf("%05d", i);
		buf_addf(&body, shape->item, i);
		if (shape->item[0] == '\0')
			maker_header(&mk, name, "7");
	}
	buf_add_str(&body, shape->end);
	const struct source_message *sm = source_message_indexed(with_body(&body), &memory);
	const clock_t begun = clock();
	for (int i = n - 1; i > 0; i--) {
		AUTO(free) char *text = xasprintf(shape->source, i);
		AUTO(buf) struct buf out = {0};
		struct source s;
		struct field f;
		struct err err;
		if (source_parse(text, &s, &err) != RC_OK ||
			source_get(&s, sm, SOURCE_AS_VALUE, &out, &err) != SOURCE_PRESENT ||
			strcmp(buf_str(&out), "7") != 0 ||
			source_header_at(sm, (size_t)i, &f) != (shape->item[0] == '\0'))
			ck_abort_msg("%s is \"%s\"", text, buf_str(&out));
		source_done(&s);
	}
	arena_done(&memory);
	return (double)(clock() - begun) / CLOCKS_PER_SEC;
}

/* 32 times as many items would take 1024 times as long if each read went through the message. */
START_TEST(reading_each_item_takes_linear_time)
{
	for (const struct shape *s = shapes; s < shapes + COUNT(shapes); s++) {
		const double few = seconds_to_read(s, 500), many = seconds_to_read(s, 32 * 500);
		ck_assert_msg(many < 200 * few + 0.1, "%s: %f s, and %f s", s->source, few, many);
	}
}
END_TEST

UNIT_SUITE_TIMEOUT(120, "message/items", an_index_changes_no_value_and_no_error,
	an_index_changes_no_header, reading_each_item_takes_linear_time)
