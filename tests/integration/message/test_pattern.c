/* SPDX-License-Identifier: MIT */
/* Requirements of inboxd(7) that no other suite shows from end to end. */
#include "harness.h"

static struct world w;
static struct daemon d;

START_TEST(the_manual_names_only_tests_that_exist)
{
	world_begin(&w, "manual");
	run_shell(&w,
		"test $(grep -c '^- Test: ' $1) -gt 20\n"
		"for name in $(sed -n 's/^- Test: `\\(.*\\)`$/\\1/p' $1); do\n"
		"echo $name; grep -rqF \"($name\" tests; done",
		"docs/inboxd.7.md");
	world_end(&w);
}
END_TEST

START_TEST(each_consumer_has_its_own_effect_of_a_key)
{
	world_begin(&w, "identity");
	config_main(&w,
		"  other:\n    queue: %s-other\n    topology: {}\n    handler: effect\n    "
		"options: {table: %s.effect}\n",
		w.queue, w.name);
	daemon_start_main(&w, &d);
	WAIT_FOR(log_lines(&d, "event=consuming") == 2, 30);
	publish_text(&w, "k", "x");
	publish(&w, sql_text(&w, "SELECT queue FROM consumer WHERE name = 'other'"),
		&(struct msg){.id = "k"});
	WAIT_FOR(effects(&w) == 2, 30);
	world_end(&w);
}
END_TEST

START_TEST(a_failed_write_undoes_the_others_and_is_logged_with_its_ids)
{
	amqp_table_entry_t trace = entry_text("traceparent", "t");
	const amqp_basic_properties_t properties = {._flags = AMQP_BASIC_MESSAGE_ID_FLAG |
			AMQP_BASIC_CORRELATION_ID_FLAG | AMQP_BASIC_HEADERS_FLAG,
		.message_id = amqp_cstring_bytes("k"),
		.correlation_id = amqp_cstring_bytes("c"),
		.headers = {1, &trace}};
	world_begin(&w, "writes");
	config_handler(&w, "sql",
		"    options:\n      parameters: [body]\n      statements: [INSERT INTO effect "
		"(key) VALUES ($1), INSERT INTO effect (size) VALUES ($1)]\n");
	daemon_start_main(&w, &d);
	publish(&w, w.queue, &(struct msg){.body = "no number", .properties = &properties});
	WAIT_FOR(log_lines(&d, "key=k message_id=k correlation_id=c traceparent=t") == 1, 30);
	ck_assert_int_eq(effects(&w) + inbox_rows(&w), 0);
	publish_text(&w, "k", "1");
	WAIT_FOR(effects(&w) == 2, 30);
	world_end(&w);
}
END_TEST

START_TEST(duplicates_are_counted_by_their_cause)
{
	world_begin(&w, "causes");
	config_main(&w, "%s", "");
	daemon_start_main(&w, &d);
	publish_many(&w, w.queue, "k", 3);
	all_once(&w, 3);
	ck_assert_int_eq(daemon_stop(&d), 0);
	publish_many(&w, w.queue, "k", 2);
	ck_assert_int_eq(requeue_messages(&w, w.queue), 2);
	publish_text(&w, "k2", "2");
	daemon_start_main(&w, &d);
	WAIT_FOR(has_outcomes(&w, "duplicate", 3), 30);
	inboxctl_ok(&w, ARGS("metrics"));
	ck_assert_ptr_nonnull(strstr(said, "cause=\"redelivered\"} 2\n"));
	ck_assert_ptr_nonnull(strstr(said, "cause=\"republished\"} 1\n"));
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(300, "integration/pattern", the_manual_names_only_tests_that_exist,
	each_consumer_has_its_own_effect_of_a_key,
	a_failed_write_undoes_the_others_and_is_logged_with_its_ids,
	duplicates_are_counted_by_their_cause)
