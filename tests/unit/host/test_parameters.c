/* SPDX-License-Identifier: MIT */
/* Tests the parameters that need no server.  tests/kernel/scripts/worker/types.txt has the others.
 */
#include "host/internal.h"

#include "base/fd.h"
#include "host/values/tree.h"
#include "unit.h"

enum { BYTEA = 17, INTEGER = 23, TEXT = 25 };

static struct inboxd_handler handler;
static struct config *config;
static struct host *host;
static struct host_item item;

static struct inboxd_call *begin(void)
{
	AUTO(buf) struct buf errors = {0};
	config = config_parse("test.yaml",
		bytes_str("database: {conninfo: dbname=x}\nbroker: {uri: amqp://localhost}\n"
			  "consumers: {main: {queue: q, handler: any}}\n"),
		&errors);
	ck_assert_msg(config != NULL, "%s", buf_str(&errors));
	host = host_new(&handler, &config->consumers[0]->defaults);
	item = (struct host_item){0};
	host->calls.whole.item = &item;
	return &host->calls.whole;
}

static void end(void)
{
	host_free(host);
	config_free(config);
}

static struct inboxd_value in_arena(struct arena *arena, struct bytes text)
{
	return value_of_bytes(arena_copy(arena, text));
}

START_TEST(a_text_gets_a_nul_behind_it_and_may_have_none_inside)
{
	struct inboxd_call *call = begin();
	const struct inboxd_value texts[] = {{"abc", 2}, {0},
		in_arena(&host->entry.arena, bytes_str("lent")),
		in_arena(&host->entry.bytes, bytes_of("a\0b", 3)), {"a\0b", 3}};
	struct db_value got[5] = {0};
	bool needs_types = true;
	ck_assert_int_eq(parameters_bind(call, &(struct arguments){4, texts}, got, &needs_types),
		INBOXD_DONE);
	ck_assert(!needs_types && !got[0].binary && got[1].data == NULL);
	ck_assert_str_eq(got[0].data, "ab");
	ck_assert_ptr_eq(got[2].data, texts[2].data);
	ck_assert(got[3].binary && got[3].size == 3 && got[4].data == NULL);
	ck_assert_int_ne(parameters_bind(call, &(struct arguments){5, texts}, got, &needs_types),
		INBOXD_DONE);
	end();
}
END_TEST

START_TEST(only_values_that_depend_on_their_types_are_converted)
{
	struct inboxd_call *call = begin();
	const struct inboxd_tree values[] = {{.kind = INBOXD_IS_NULL}, {.kind = INBOXD_OWN_TEXT},
		{.text = {"abc", 2}, .kind = INBOXD_OWN_TEXT},
		{.text = {"3.0", 3}, .kind = INBOXD_IS_NUMBER},
		{.text = {"4.0", 3}, .kind = INBOXD_IS_NUMBER}};
	struct arguments a = {3, .values = values};
	struct db_value got[5] = {{"old"}};
	bool needs_types;
	ck_assert_int_eq(parameters_bind(call, &a, got, &needs_types), INBOXD_DONE);
	ck_assert(!needs_types && got[0].data == NULL);
	ck_assert_str_eq(got[1].data, "");
	a.n = 5;
	ck_assert_int_eq(parameters_bind(call, &a, got, &needs_types), INBOXD_DONE);
	ck_assert(needs_types);

	/* The statement has no fifth parameter. */
	uint32_t types[] = {TEXT, TEXT, BYTEA, INTEGER, INTEGER};
	const struct buf oids = {.data = (uint8_t *)types, .size = 4 * sizeof *types};
	struct err refusal = {.rc = RC_RETRY};
	ck_assert_int_eq(parameters_convert(call, &a, &oids, true, got, &refusal), INBOXD_DONE);
	ck_assert(refusal.rc == RC_OK && !got[2].binary);
	ck_assert_str_eq(got[2].data, "ab");
	ck_assert_str_eq(got[3].data, "3");
	ck_assert_str_eq(got[4].data, "4.0");
	end();
}
END_TEST

START_TEST(the_first_value_that_does_not_fit_is_named)
{
	struct inboxd_call *call = begin();
	const struct inboxd_tree bad = {.text = {"a\0b", 3}, .kind = INBOXD_IS_STRING};
	const struct inboxd_tree values[] = {bad, bad, bad};
	uint32_t types[] = {BYTEA, TEXT, TEXT};
	const struct buf oids = {.data = (uint8_t *)types, .size = sizeof types};
	struct db_value got[3];
	struct err refusal;
	ck_assert_int_eq(parameters_convert(call, &(struct arguments){3, .values = values}, &oids,
				 true, got, &refusal),
		INBOXD_DONE);
	ck_assert_int_eq(refusal.rc, RC_REJECT);
	ck_assert_str_eq(refusal.text,
		"parameter $2: a value has a NUL inside, which only a bytea can hold");
	end();
}
END_TEST

UNIT_SUITE("host/parameters", a_text_gets_a_nul_behind_it_and_may_have_none_inside,
	only_values_that_depend_on_their_types_are_converted,
	the_first_value_that_does_not_fit_is_named)
