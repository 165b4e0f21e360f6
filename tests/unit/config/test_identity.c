/* SPDX-License-Identifier: MIT */
/* Tests what consumers with one identity must agree on, and what their workers are told. */
#include "base/fd.h"
#include "fixture.h"
#include "unit.h"

#include <string.h>

#define SECOND "  returns:\n    queue: returns\n    handler: sql\n"

static void expect_error(const char *text, const char *error)
{
	struct fixture f;
	fixture_open(&f, text);
	ck_assert_ptr_null(f.config);
	ck_assert_msg(strstr(buf_str(&f.errors), error) != NULL, "%s", buf_str(&f.errors));
	fixture_done(&f);
}

START_TEST(consumers_that_share_keys_must_make_and_keep_them_alike)
{
	static const char *const options[][2] = {{"key", "header:id"}, {"on_missing_key", "body"},
		{"fingerprint", "none"}, {"dedup", "shadow"}, {"order", "{entity: header:e}"},
		{"retention", "{keep: 8d}"}};
	for (size_t i = 0; i < sizeof options / sizeof options[0]; i++) {
		AUTO(free)
		char *alone =
			xasprintf(CONSUMER("") SECOND "    %s: %s\n", options[i][0], options[i][1]);
		AUTO(free) char *shared = xasprintf("%s    identity: orders\n", alone);
		AUTO(free)
		char *error = xasprintf("inboxd.yaml:9:15: consumers.returns shares the identity "
					"\"orders\" with consumers.orders, but not its %s\n",
			options[i][0]);
		config_free(config_of(alone));
		expect_error(shared, error);
	}
}
END_TEST

START_TEST(two_streams_of_one_name_cannot_share_an_identity)
{
	expect_error(CONSUMER("    stream: true\n") "  copy: {queue: orders, handler: sql, "
						    "stream: true, identity: orders}\n",
		"would share the offset");
}
END_TEST

START_TEST(another_database_has_other_keys)
{
	struct config *c = config_of("databases: {default: {}, far: {}}\n" CONSUMER("") SECOND
		"    identity: orders\n    database: far\n    key: body\n");
	ck_assert_ptr_null(c->consumers[0]->other_entries);
	config_free(c);
}
END_TEST

START_TEST(only_the_roles_know_the_other_entries)
{
	AUTO(buf) struct buf text = {0}, errors = {0};
	struct config *c = config_of(CONSUMER("") SECOND
		"    identity: orders\n  third: {queue: q, handler: sql, identity: orders}\n");
	config_print(c, CONFIG_FOR_WORKER, "returns", &text);
	struct config *role = config_parse("role", buf_bytes(&text), &errors);
	ck_assert_msg(role != NULL, "%s", buf_str(&errors));
	ck_assert_str_eq(role->consumers[0]->identity, "orders");
	ck_assert_str_eq(role->consumers[0]->other_entries, "orders third");
	buf_clear(&text);
	config_print(c, CONFIG_FOR_PEOPLE, NULL, &text);
	config_free(config_of(buf_str(&text)));
	expect_error(CONSUMER("    other_entries: x\n"), "unknown option \"other_entries\"");
	config_free(role);
	config_free(c);
}
END_TEST

UNIT_SUITE("config/identity", consumers_that_share_keys_must_make_and_keep_them_alike,
	two_streams_of_one_name_cannot_share_an_identity, another_database_has_other_keys,
	only_the_roles_know_the_other_entries)
