/* SPDX-License-Identifier: MIT */
/* Tests YAML anchors, aliases and merges. */
#include "base/fd.h"
#include "fixture.h"
#include "unit.h"

#include <stdlib.h>

#define SECRET "Xy7Zq9Wk"
#define A(options_) "consumers:\n  a: {queue: q, handler: h, " options_ "}\n"

/* Appends the printed configuration and returns true, or appends the errors. */
static bool load(const char *text, enum config_part part, struct buf *out)
{
	struct config *c = config_parse("f", bytes_str(text), out);
	const bool is_good = c != NULL;
	if (is_good)
		config_print(c, part, NULL, out);
	config_free(c);
	return is_good;
}

START_TEST(an_alias_means_what_its_anchor_would_mean_in_its_place)
{
	static const char *const samples[][2] = {
		{"x-n: &n 4\n" A("workers: *n"), A("workers: 4")},
		{"x-n: &n 4\nx-m: &n 5\n" A("workers: *n"), A("workers: 5")},
		{"x-l: &l [1s, 2s]\n" A("retry: {delays: *l}"), A("retry: {delays: [1s, 2s]}")},
		{A("handler_timeout: &t 60s, options: {t: *t}"),
			A("handler_timeout: 1m, options: {t: 60s}")},
		{"x-v: &v '$${A}'\n" A("options: {a: *v, b: *v}"),
			A("options: {a: '$${A}', b: '$${A}'}")},
		{"x-unused: ${INBOXD_NO_SUCH_VARIABLE}\n" A("workers: 2"), A("workers: 2")},
		{"x-c: &c {queue: p, workers: 3}\n" A("<<: *c"), A("workers: 3")},
		{"x-c: &c {workers: 3}\n" A("<<: *c, workers: 2"), A("workers: 2")},
		{"x-c: &c {workers: 3}\nx-d: &d {workers: 4, reply: true}\n" A("<<: [*c, *d]"),
			A("workers: 3, reply: true")},
		{"x-c: &c {workers: 3}\nx-d: &d {<<: *c}\n" A("<<: *d"), A("workers: 3")},
		{"x-c: &c {batch: {max: 5}}\n" A("<<: *c, batch: {time: 1s}"),
			A("batch: {time: 1s}")},
		{"x-t: &t {log: {level: debug}}\n<<: *t\n" A(""), "log: {level: debug}\n" A("")},
		{A("options: {<<: {b: 1}}"), A("options: {'<<': {b: 1}}")},
	};
	for (size_t i = 0; i < sizeof samples / sizeof samples[0]; i++) {
		AUTO(buf) struct buf got = {0}, expected = {0};
		ck_assert_msg(load(samples[i][0], CONFIG_FOR_WORKER, &got), "%s", buf_str(&got));
		ck_assert(load(samples[i][1], CONFIG_FOR_WORKER, &expected));
		ck_assert_str_eq(buf_str(&got), buf_str(&expected));
	}
}
END_TEST

START_TEST(a_wrong_alias_is_named_at_its_place)
{
	static const char *const samples[][2] = {
		{"a: *b\nb: &b 1\n", "f:1:4: this alias has no anchor before it in this file\n"},
		{"x-a: &a 1\nx-b: &a [*a]\n", "f:2:10: this alias is inside its own anchor\n"},
		{"x-a: &a 1\nbroker: {<<: *a}\n", "f:2:14: only maps can be merged by \"<<\"\n"},
		{"x-a: &a {}\nbroker: {<<: [*a, 1]}\n", "f:2:19: only maps can be merged"},
		{"x-a: &a {}\nbroker: {<<: *a, <<: *a}\n", "f:2:18: \"<<\" is set twice\n"},
		{"broker: {<<: {user: a}}\n", "hint: \"<<\" takes an alias"},
		{"x-a: &a user\nbroker: {*a : b}\n",
			"f:2:10: a key must be a string, not an alias"},
		{"broker:\n  password: &a\n", "f:2:13: this anchor has no value\n"},
		{"x-a: &a many\n" A("workers: *a"), "f:3:38: consumers.a.workers must be"},
		{"x-a: &a\n  wokers: 1\n" A("<<: *a"), "f:2:3: unknown option \"wokers\" in consu"},
		{"broker: {x-a: 1}\n", "unknown option \"x-a\" in broker"},
	};
	for (size_t i = 0; i < sizeof samples / sizeof samples[0]; i++) {
		AUTO(buf) struct buf got = {0};
		ck_assert(!load(samples[i][0], CONFIG_FOR_PEOPLE, &got));
		ck_assert_msg(strstr(buf_str(&got), samples[i][1]) != NULL, "%s", buf_str(&got));
	}
}
END_TEST

START_TEST(each_file_has_its_own_anchors)
{
	static const char own[] = "x-n: &n 3\ndefaults: {prefetch: *n}\n";
	static const char foreign[] = "defaults: {prefetch: *n}\n";
	struct fixture f;
	fixture_open(&f, "x-n: &n 2\n" A("workers: *n"));
	fixture_write(&f, "conf.d/b.yaml", own, strlen(own));
	fixture_load(&f);
	ck_assert_msg(f.config != NULL, "%s", buf_str(&f.errors));
	ck_assert_uint_eq(f.config->consumers[0]->workers, 2);
	ck_assert_uint_eq(f.config->consumers[0]->prefetch, 3);
	fixture_write(&f, "conf.d/b.yaml", foreign, strlen(foreign));
	fixture_load(&f);
	ck_assert_ptr_nonnull(strstr(buf_str(&f.errors), "b.yaml:1:22: this alias has no anchor"));
	fixture_done(&f);
}
END_TEST

START_TEST(an_expansion_without_end_is_refused_with_one_error)
{
	static const struct {
		int first_size;
		const char *next, *says; /* In `next`, "@" is an alias of the previous line. */
	} samples[] = {
		{1, "[@, @, @, @, @, @, @, @, @]", "more than 100000 values"},
		{1, "{a: {<<: [@, @, @]}, b: @, c: @}", "more than 100000 values"},
		{100000, "[@, @]", "more than 4 MiB"},
		{1, "[@]", "nested more than 32 deep"},
	};
	for (size_t i = 0; i < sizeof samples / sizeof samples[0]; i++) {
		AUTO(buf) struct buf text = {0}, got = {0};
		buf_addf(&text, "x-0: &a0 {v: %0*d}\n", samples[i].first_size, 1);
		for (int line = 1; line < 100; line++) {
			buf_addf(&text, "x-%d: &a%d ", line, line);
			for (const char *p = samples[i].next; *p != '\0'; p++)
				if (*p == '@')
					buf_addf(&text, "*a%d", line - 1);
				else
					buf_add_byte(&text, (uint8_t)*p);
			buf_add_byte(&text, '\n');
		}
		ck_assert(!load(buf_str(&text), CONFIG_FOR_PEOPLE, &got));
		ck_assert_msg(strstr(buf_str(&got), samples[i].says) != NULL, "%.300s", got.data);
		ck_assert_ptr_null(strstr(buf_str(&got), "\nf:"));
	}
}
END_TEST

/* Each text is printed, and then has an error in each line. */
START_TEST(no_alias_shows_a_secret)
{
	static const char *const samples[] = {
		"x-p: &p " SECRET "\nbroker: {password: *p}\n" A(""),
		"x-p: &p 12345\nbroker: {password: *p}\n" A(""),
		"x-p:\n  - &p\n    12345\nbroker: {password: *p}\n" A(""),
		"x-b: &b\n  uri: amqp://u:" SECRET "@localhost\nbroker: {<<: *b}\n" A(""),
		"x-h: &h {user: " SECRET "}\n" A("options: {headers: *h}"),
		"x-c: &c [/bin/send, " SECRET "]\n" A("options: {command: *c}"),
		"broker: {password: &p " SECRET "}\n" A("options: {parameters: [*p]}"),
		"broker: {password: &p 'a," SECRET "'}\n" A("options: {statement: *p}"),
		"broker:\n  user: &p " SECRET "\n  password: *p\n" A(""),
		"x-p: &p 12345\n" A("options: {token: *p, own: *p}"),
		A("options: {headers: {A: &p " SECRET "}, statement: *p}"),
		A("options: &o {command: &c [/bin/send, " SECRET "]}"),
		"defaults:\n  options:\n    environment:\n      A: &p |\n        # " SECRET
		"\n" A(""),
	};
	for (size_t i = 0; i < sizeof samples / sizeof samples[0]; i++) {
		AUTO(buf) struct buf got = {0};
		struct config *c = config_parse("f", bytes_str(samples[i]), &got);
		ck_assert_msg(c != NULL, "%s", buf_str(&got));
		config_print(c, CONFIG_FOR_PEOPLE, NULL, &got);
		for (uint32_t line = 1; line < 8; line++)
			diag_print((struct place){c->source->files, line, 1}, "wrong", &got);
		ck_assert_msg(strstr(buf_str(&got), SECRET) == NULL &&
				strstr(buf_str(&got), "12345") == NULL,
			"%s", samples[i]);
		config_free(c);
	}
	AUTO(buf) struct buf got = {0};
	ck_assert(!load("x-p: &p " SECRET "\nbroker: {password: *p}\n" A("workers: *p"),
		CONFIG_FOR_PEOPLE, &got));
	ck_assert_msg(strstr(buf_str(&got), SECRET) == NULL, "%s", buf_str(&got));
}
END_TEST

UNIT_SUITE("config/yaml_alias", an_alias_means_what_its_anchor_would_mean_in_its_place,
	a_wrong_alias_is_named_at_its_place, each_file_has_its_own_anchors,
	an_expansion_without_end_is_refused_with_one_error, no_alias_shows_a_secret)
