/* SPDX-License-Identifier: MIT */
/* Tests what routes inherit, which route a message gets, and which changes need consent. */
#include "fixture.h"
#include "unit.h"

#include "base/fd.h"
#include "config/route.h"
#include "config/route_keys.h"

#define COUNT(a) (sizeof(a) / sizeof(a)[0])

/* Returns a configuration, which has no routes if source is NULL. */
static char *text_with(const char *source, const char *routes)
{
	return source == NULL
		? xstrdup(CONSUMER(""))
		: xasprintf(CONSUMER("    route: %s\n    routes: {%s}\n"), source, routes);
}

static struct config *config_with(const char *source, const char *routes)
{
	AUTO(free) char *text = text_with(source, routes);
	return config_of(text);
}

static const struct config_route *route_by_key(const struct config *c, const char *key)
{
	AUTO(buf) struct buf value = {0};
	const struct message m = {.routing_key = bytes_str(key), .properties = bytes_of("\0\0", 2)};
	struct source_message sm;
	struct err err;
	source_message_init(&sm, &m);
	return route_find(c->consumers[0], &sm, &value, &err);
}

START_TEST(the_narrowest_route_takes_a_message_whatever_the_order_of_the_file)
{
	static const char *const files[] = {
		"'#': {}, 'a.#': {}, '#.z': {}, 'a.*': {}, 'a.*.z': {}, a.b: {}, '*': {}",
		"'*': {}, a.b: {}, 'a.*.z': {}, 'a.*': {}, '#.z': {}, 'a.#': {}, '#': {}"};
	static const char *const taken[][2] = {{"a.b", "a.b"}, {"a.c", "a.*"}, {"a.c.z", "a.*.z"},
		{"a.c.d", "a.#"}, {"b.z", "#.z"}, {"b", "*"}, {"b.c", "#"}, {"", "#"}};
	for (size_t i = 0; i < COUNT(files); i++) {
		struct config *c = config_with("routing_key", files[i]);
		for (size_t k = 0; k < COUNT(taken); k++)
			ck_assert_str_eq(route_by_key(c, taken[k][0])->name, taken[k][1]);
		config_free(c);
	}
	struct config *c = config_with("'first:routing_key|header:x'", "'a.*': {}");
	ck_assert_ptr_null(route_by_key(c, "a.b"));
	config_free(c);
}
END_TEST

static void check_inheritance(const struct config *config)
{
	const struct config_consumer *c = config->consumers[0];
	const struct config_route *a = route_named(c, bytes_str("App\\A: ${x}"));
	const struct config_route *b = route_named(c, bytes_str("b"));
	const struct config_route *p = route_named(c, bytes_str("p"));
	ck_assert_str_eq(yaml_find(a->options, "result")->text, "true");
	ck_assert_ptr_null(yaml_find(p->options, "result"));
	ck_assert_str_eq(a->key.text, "header:id");
	ck_assert_ptr_null(a->key.scope);
	ck_assert_str_eq(b->key.scope, "b");
	ck_assert_uint_eq(a->retry_immediate * 10 + b->retry_immediate, 51);
	ck_assert_uint_eq(b->n_retry_delays, 3);
	ck_assert_uint_eq(a->batch_max + p->batch_max, 101);
	ck_assert_uint_eq(a->plugin, b->plugin);
	ck_assert_uint_ne(a->file, p->file);
	ck_assert(route_named(c, bytes_str("q"))->is_ignored);
	ck_assert(c->outbox && c->identifies_by_body);
}

START_TEST(a_route_has_the_options_of_its_consumer_also_when_it_is_printed)
{
	AUTO(buf) struct buf printed = {0}, errors = {0};
	struct config *c = config_of(CONSUMER(
		"    route: property:type\n    key: header:id\n    retry: {immediate: 5}\n"
		"    options: {result: true}\n    routes:\n"
		"      'App\\A: ${x}':\n"
		"      b: {key: json:/id, retry: {immediate: 1}}\n"
		"      p: {handler: exec}\n      q: Ignore\n      r: {options: {publish: x}}\n"));
	check_inheritance(c);
	for (enum config_part part = CONFIG_FOR_PEOPLE; part <= CONFIG_FOR_WORKER; part += 2) {
		buf_clear(&printed);
		config_print(c, part, NULL, &printed);
		struct config *again = config_parse("printed", buf_bytes(&printed), &errors);
		ck_assert_msg(again != NULL, "%s", buf_str(&errors));
		check_inheritance(again);
		config_free(again);
	}
	config_free(c);
}
END_TEST

START_TEST(each_mistake_has_one_error)
{
	static const char *const cases[][2] = {
		{"handler: sql, route: routing_key", "orders.route needs routes"},
		{"routes: {a: {handler: sql}}", "orders.routes needs route"},
		{"route: routing_key, routes: {a: {}}", "routes.a.handler is missing"},
		{"route: routing_key, routes: {a: sql}", "routes.a must be ignore, or a map"},
		{"route: routing_key, routes: {a: ignore}", "ignores every message"},
		{"route: routing_key, routes: [a]", "must be a map of 1 to 500 names"},
		{"handler: sql, route: cloudevents, routes: {a: {}}", "such as json:/type"},
		{"handler: sql, route: type, routes: {a: {}}", "orders.route: "},
		{"handler: sql, route: routing_key, routes: {'': {}}", "has a name of 0 bytes"},
		{"handler: sql, route: routing_key, routes: {a: {workers: 2}}",
			"only a consumer has workers"},
		{"handler: sql, route: routing_key, routes: {a: {body: {encoding: x}}}",
			"only a consumer has body.encoding"},
		{"handler: sql, topology: {bindings: [{exchange: x, type: topic}]}",
			"declares no exchange"},
		{"handler: sql, route: routing_key, routes: {a: {key: id}}", "routes.a.key: "},
		{"handler: sql, route: routing_key, key: id, routes: {a: {}}", "orders.key: "},
		{"handler: sql, route: routing_key, routes: {a: {batch: {max: 101}}}",
			"more than the consumer's"},
		{"handler: sql, route: routing_key, routes: {a: {retry: {delays: [9d]}}}",
			"is too short"},
	};
	for (size_t i = 0; i < COUNT(cases); i++) {
		struct fixture f;
		AUTO(free) char *text =
			xasprintf("consumers:\n  orders: {queue: q, %s}\n", cases[i][0]);
		fixture_open(&f, text);
		const char *errors = buf_str(&f.errors);
		ck_assert_msg(strstr(errors, cases[i][1]) != NULL &&
				strstr(errors + 1, "inboxd.yaml:") == NULL,
			"%s: %s", cases[i][0], errors);
		fixture_done(&f);
	}
}
END_TEST

START_TEST(a_pattern_without_quotes_is_explained)
{
	struct fixture f;
	fixture_open(&f,
		CONSUMER("    topology:\n      bindings:\n        - exchange: x\n          "
			 "routing_key: #\n"));
	ck_assert_msg(
		strstr(buf_str(&f.errors), "# begins a comment") != NULL, "%s", buf_str(&f.errors));
	fixture_done(&f);
}
END_TEST

static void add_record(const char *source, const char *routes, struct buf *out)
{
	struct config *c = config_with(source, routes);
	route_keys_add(c->consumers[0], out);
	config_free(c);
}

#define KEY "routing_key"
#define OWN "{key: json:/id}"

START_TEST(routes_need_consent_if_a_message_may_get_another_key)
{
	static const struct {
		const char *old_source, *old, *source, *routes;
		bool needs_consent;
	} cases[] = {
		{NULL, NULL, KEY, "a: {}, b: ignore", false},
		{NULL, NULL, KEY, "a: " OWN, true},
		{KEY, "a: " OWN, NULL, NULL, true},
		{KEY, "a: {}", "header:t", "b: {}", false},
		{KEY, "a: " OWN, "header:t", "a: " OWN ", b: {}", true},
		{KEY, "a: {}", KEY, "a: " OWN, true},
		{KEY, "a: {}", KEY, "a: {on_missing_key: body}", true},
		{KEY, "a: {}", KEY, "a: {fingerprint: json:/n}", true},
		{KEY, "a: " OWN, KEY, "a: " OWN ", b: " OWN ", '#': {}", false},
		{KEY, "a: " OWN ", '#': {}", KEY, "'#': {}", true},
		{KEY, "a: " OWN ", '#': {}", KEY, "a: ignore, '#': {}", false},
		{KEY, "'#': {}", KEY, "a: " OWN ", '#': {}", true},
		{KEY, "'a.*': " OWN, KEY, "'a.*': " OWN ", 'b.#': " OWN, false},
		{KEY, "'a.#': " OWN, KEY, "'a.#': " OWN ", '#.b.c': " OWN, true},
		{"header:t", "'a.*': {}", "header:t", "a.b: " OWN, false},
	};
	for (size_t i = 0; i < COUNT(cases); i++) {
		AUTO(buf) struct buf old = {0}, new = {0}, merged = {0}, was = {0}, is = {0};
		add_record(cases[i].old_source, cases[i].old, &old);
		add_record(cases[i].source, cases[i].routes, &new);
		ck_assert_msg(route_keys_differ(buf_bytes(&old), buf_bytes(&new), &was, &is) ==
				cases[i].needs_consent,
			"case %zu: %s", i, buf_str(&is));
		route_keys_merge(buf_bytes(&old), buf_bytes(&new), &merged);
		ck_assert(cases[i].needs_consent ||
			!route_keys_differ(buf_bytes(&merged), buf_bytes(&new), &was, &is));
	}
}
END_TEST

START_TEST(a_route_that_was_removed_is_remembered)
{
	AUTO(buf) struct buf first = {0}, second = {0}, third = {0}, merged = {0}, was = {0},
			     is = {0};
	add_record(KEY, "a: " OWN, &first);
	add_record(KEY, "b: {}", &second);
	add_record(KEY, "b: {}, '#': {}", &third);
	route_keys_merge(buf_bytes(&first), buf_bytes(&second), &merged);
	ck_assert(route_keys_differ(buf_bytes(&merged), buf_bytes(&third), &was, &is));
	ck_assert_str_eq(buf_str(&was),
		"'json:/id' with the fingerprint 'body' as the own key of the route \"a\" of "
		"routing_key");
}
END_TEST

UNIT_SUITE("config/routes", the_narrowest_route_takes_a_message_whatever_the_order_of_the_file,
	a_route_has_the_options_of_its_consumer_also_when_it_is_printed, each_mistake_has_one_error,
	a_pattern_without_quotes_is_explained, routes_need_consent_if_a_message_may_get_another_key,
	a_route_that_was_removed_is_remembered)
