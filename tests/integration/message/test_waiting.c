/* SPDX-License-Identifier: MIT */
/* Tests what docs/retries.md promises beyond the rules of tests/generated/histories: which daemon
 * runs a message, which one goes first, and what operators are told. */
#include "endpoint.h"

#include "base/buf.h"
#include "base/fd.h"

#define NOT_BEFORE "    not_before: json:/at\n"
#define LATER "\"at\": \"2099-01-01\""

static struct world w;
static struct daemon d;

static bool shows(const char *const arguments[], const char *text)
{
	(void)inboxctl(&w, "inboxd", arguments);
	return strstr(said, text) != NULL;
}

static void delay_many(int n)
{
	for (int i = 0; i < n; i++) {
		AUTO(free) char *id = xasprintf("%d", i);
		publish(&w, w.queue, &(struct msg){.id = id, .body = "{" LATER "}"});
	}
	publish_confirm(&w);
}

static void accept_and_restart(void)
{
	ck_assert_int_eq(daemon_stop(&d), 0);
	inboxctl_ok(&w, ARGS("consumers", "accept", "main"));
	daemon_start_main(&w, &d);
}

START_TEST(a_backlog_shows_as_late_and_an_operators_retry_passes_it)
{
	world_begin(&w, "late");
	config_main(&w, NOT_BEFORE "    rate: 1/s\n");
	delay_many(100);
	daemon_start_main(&w, &d);
	WAIT_FOR(parked(&w, NULL) == 100, 60);
	sql(&w, "UPDATE parked SET next_at = now() - interval '2h' + id * interval '1ms'");
	inboxctl_ok(&w, ARGS("parked", "retry", "100"));
	WAIT_FOR(sql_int(&w, "SELECT count(*) FROM effect WHERE key = '99'") == 1, 30);
	WAIT_FOR(shows(ARGS("status"), "late: a parked message has been due for 72"), 30);
	ck_assert(shows(ARGS("metrics"), "inboxd_late_seconds{consumer=\"main\"} 72"));
	ck_assert(shows(ARGS("parked", "show", "99", "--json"), "\"phase\": \"late\""));
	ck_assert(shows(ARGS("parked", "--state", "late"), "not_before"));
	world_end(&w);
}
END_TEST

START_TEST(a_delayed_message_runs_although_those_behind_it_have_reached_parked_max)
{
	world_begin(&w, "awaited");
	config_main(&w, NOT_BEFORE "    order: {entity: json:/e}\n    parked: {max: 2}\n");
	publish_text(&w, "1", "{\"e\": 1, " LATER "}");
	publish_text(&w, "2", "{\"e\": 1, " LATER "}");
	publish_text(&w, "3", "{\"e\": 1}");
	publish_text(&w, "4", "{\"e\": 1}");
	daemon_start_main(&w, &d);
	WAIT_FOR(log_lines(&d, "parked_full") == 1, 30);
	ck_assert(shows(ARGS("parked", "retry", "3"), "it waits behind an older message"));
	make_due(&w, "id <= 2");
	all_once(&w, 4);
	ck_assert_str_eq(effects_in_order(&w), "1 2 3 4");
	world_end(&w);
}
END_TEST

START_TEST(waiting_messages_get_the_time_of_a_new_rule_or_keep_theirs)
{
	world_begin(&w, "retimed");
	config_main(&w, NOT_BEFORE);
	publish_text(&w, "earlier", "{" LATER ", \"new\": \"2002-01-01\"}");
	publish_text(&w, "later", "{" LATER ", \"new\": \"2100-01-01\"}");
	publish_text(&w, "none", "{" LATER "}");
	daemon_start_main(&w, &d);
	WAIT_FOR(parked(&w, NULL) == 3, 30);
	config_main(&w, "    not_before: json:/new\n");
	accept_and_restart();
	WAIT_FOR(effects(&w) == 1, 30);
	ck_assert_str_eq(sql_text(&w,
				 "SELECT string_agg(concat(key, ' ', extract(year FROM next_at + "
				 "'1 day')), ', ' ORDER BY id) FROM parked_view"),
		"later 2100, none 2099");
	world_end(&w);
}
END_TEST

START_TEST(remembered_keys_are_compared_by_the_rule_that_made_their_fingerprints)
{
	world_begin(&w, "former");
	config_main(&w, "    fingerprint: ['json:/a,b', 'first:json:/x|json:/v']\n");
	publish_text(&w, "k", "{\"v\": 10}");
	daemon_start_main(&w, &d);
	all_once(&w, 1);
	config_main(&w, "    fingerprint: body\n");
	accept_and_restart();
	publish_text(&w, "k", "{\"v\": 10, \"sent\": 2}");
	publish_text(&w, "k", "{\"v\": 77}");
	WAIT_FOR(has_outcomes(&w, "duplicate", 1) && parked(&w, "mismatch") == 1, 30);
	ck_assert_str_eq(sql_text(&w, "SELECT encode(body, 'escape') FROM parked"), "{\"v\": 77}");
	world_end(&w);
}
END_TEST

START_TEST(an_unknown_call_keeps_its_idempotency_key_when_the_key_rule_changes)
{
#define IDEMPOTENT "    options: {url: \"${ENDPOINT}/\", idempotent: true}\n"
	const struct msg first = {.id = "1", .body = "drop work", .act = "order"};
	world_begin(&w, "called");
	endpoint_start(&w, NULL);
	config_handler(&w, "http", IDEMPOTENT);
	publish(&w, w.queue, &first);
	daemon_start_main(&w, &d);
	wait_for_parked_states(&w, "1 waiting");
	ck_assert(shows(ARGS("parked", "discard", "1"), "its call is running"));
	sql(&w, "UPDATE in_progress SET until = now()");
	config_handler(&w, "http", IDEMPOTENT "    key: header:act\n");
	accept_and_restart();
	publish(&w, w.queue, &(struct msg){.id = "2", .body = first.body, .act = first.act});
	all_once(&w, 1);
	ck_assert_str_eq(sql_text(&w,
				 "SELECT (count(*), count(DISTINCT headers -> 'Idempotency-Key'), "
				 "(SELECT count(*) FROM in_progress)) FROM request"),
		"(2,1,0)");
	world_end(&w);
}
END_TEST

START_TEST(an_edit_is_refused_after_an_unknown_call)
{
	world_begin(&w, "edited");
	endpoint_start(&w, NULL);
	config_handler(&w, "http", IDEMPOTENT "    key: body\n");
	publish_text(&w, "1", "drop status:400");
	daemon_start_main(&w, &d);
	WAIT_FOR(parked(&w, "unknown") == 1, 30);
	sql(&w, "UPDATE in_progress SET until = now(); UPDATE parked SET next_at = now()");
	WAIT_FOR(parked(&w, "rejected") == 1, 30);
	ck_assert(strstr(sql_text(&w, "SELECT refused FROM parked_edit(1, 'work')"),
		"may have happened with the old content"));
	ck_assert_int_eq(parked(&w, "rejected"), 1);
	ck_assert_int_eq(
		sql_int(&w, "SELECT count(DISTINCT headers -> 'Idempotency-Key') FROM request"), 1);
	world_end(&w);
}
END_TEST

START_TEST(an_edit_back_to_an_earlier_content_is_the_newest)
{
	world_begin(&w, "back");
	config_main(&w, "%s", "");
	sql(&w, "ALTER TABLE effect ADD CONSTRAINT closed CHECK (false)");
	publish_text(&w, "k", "a");
	publish_text(&w, "k", "b");
	publish_text(&w, "k", "c");
	daemon_start_main(&w, &d);
	wait_for_parked_states(&w, "k failed, k failed, k failed");
	sql(&w, "ALTER TABLE effect DROP CONSTRAINT closed; SELECT parked_edit(3, 'a')");
	WAIT_FOR(effects(&w) == 1, 30);
	ck_assert_str_eq(sql_text(&w, "SELECT encode(body, 'escape') FROM effect"), "a");
	world_end(&w);
}
END_TEST

START_TEST(an_original_that_was_replaced_holds_nothing_back_under_other_rules)
{
#define ORDERED "    dedup: none\n    order: {entity: json:/e}\n"
	world_begin(&w, "replaced");
	config_main(&w, ORDERED);
	publish(&w, w.queue, &(struct msg){.id = "1", .body = "{\"e\":1}", .act = "reject"});
	publish_text(&w, "1", "{\"e\": 1}");
	daemon_start_main(&w, &d);
	WAIT_FOR(effects(&w) == 1, 30);
	config_main(&w, ORDERED NOT_BEFORE);
	accept_and_restart();
	publish_text(&w, "2", "{\"e\": 1}");
	WAIT_FOR(effects(&w) == 2, 30);
	world_end(&w);
}
END_TEST

START_TEST(a_command_names_the_other_contents_that_it_changes_or_leaves)
{
	world_begin(&w, "contents");
	config_main(&w, NOT_BEFORE "    fingerprint: json:/v\n");
	publish_text(&w, "k", "{" LATER ", \"v\": 1}");
	publish_text(&w, "k", "{" LATER ", \"v\": 1, \"sent\": 2}");
	publish_text(&w, "k", "{" LATER ", \"v\": 2}");
	daemon_start_main(&w, &d);
	WAIT_FOR(parked(&w, NULL) == 3, 30);
	ck_assert(shows(ARGS("parked", "discard", "1"),
		"1: discarded with it, as the same message: 2; message 3 has its key"));
	ck_assert(shows(ARGS("parked", "restore", "1", "2"), "restored 2\n"));
	ck_assert(shows(ARGS("parked", "discard", "3"), "as the same message: 1, 2\n"));
	ck_assert(shows(ARGS("parked", "restore", "--all", "--yes"), "restored 3\n"));
	ck_assert(shows(ARGS("parked", "discard", "--key", "k", "--dry-run"), "to discard: 3;"));
	ck_assert(shows(ARGS("parked", "retry", "1"), "runs in its place: message 3\n"));
	WAIT_FOR(effects(&w) == 1, 30);
	ck_assert_int_eq(sql_int(&w, "SELECT encode(body, 'escape')::json -> 'v' FROM effect"), 2);
	world_end(&w);
}
END_TEST

START_TEST(commands_in_one_statement_do_not_count_for_each_other)
{
	world_begin(&w, "script");
	config_main(&w, NOT_BEFORE);
	delay_many(3);
	daemon_start_main(&w, &d);
	WAIT_FOR(parked(&w, NULL) == 3, 30);
	ck_assert_int_eq(daemon_stop(&d), 0);
	sql(&w,
		"SELECT parked_retry(1), parked_discard(2), parked_discard(1), parked_restore(2), "
		"retry_message(3, false), parked_retry(2)");
	ck_assert_str_eq(sql_text(&w, "SELECT string_agg(phase, ' ' ORDER BY id) FROM parked_view"),
		"discarded waiting delayed");
	world_end(&w);
}
END_TEST

START_TEST(a_message_without_origin_is_neither_ignored_nor_a_duplicate_in_silence)
{
	world_begin(&w, "origin");
	config_main(&w, "    route: routing_key\n    routes: {order: {}, '#': ignore}\n");
	publish_text(&w, "1", "x");
	daemon_start_main(&w, &d);
	WAIT_FOR(parked(&w, "no_route") == 1, 30);
	ck_assert(shows(ARGS("parked", "list"), "its first routing key is not known"));
	config_main(&w, "    key: [routing_key, message_id]\n");
	accept_and_restart();
	publish_text(&w, "2", "x");
	publish_text(&w, "2", "x");
	WAIT_FOR(log_lines(&d, "it counts as a duplicate") == 1, 30);
	world_end(&w);
}
END_TEST

/* Each step starts a daemon with the rules a (one route), b (one more) or e (those of b, and an
 * entity).  The step "--" makes all daemons that were asked seem silent for long.  `needs` has
 * three results of need_to_readmit: of a for the messages of b, of b for those of a, and of e for
 * those of b. */
static const struct {
	const char *steps, *needs;
} rollouts[] = {
	{"1a 1b", "010"},
	{"1a 2a 1b", "010"},
	{"1a 2a 1b 2a", "010"},
	{"1a 1b 1a", "100"},
	{"1a 1b 2b 1a", "000"},
	{"1b 2a", "000"},
	{"1a 2b 3a", "010"},
	{"1a 2b 3a --", "110"},
	{"1a 1b 2e", "003"},
	{"1a 1b 1e", "004"},
	{"1a 1e 1b 2e", "012"},
	{"1a 1e 1b 2e --", "114"},
};

static const char *needs(void)
{
	return sql_text(&w,
		"SELECT string_agg(need_to_readmit((SELECT id FROM rules WHERE definition = "
		"named(left(p, 1))), (SELECT id FROM rules WHERE definition = named(right(p, 1))), "
		"600000)::text, '') FROM unnest('{ab, ba, eb}'::text[]) p");
}

START_TEST(the_newest_rules_that_are_in_use_take_over_the_messages_of_others)
{
	world_begin(&w, "rollouts");
	sql(&w,
		"SELECT register_entry('c', 'c', NULL, NULL, '/', 'q', 'id', 'body', 60, NULL, "
		"NULL, NULL); "
		"CREATE FUNCTION named(text) RETURNS jsonb RETURN '{\"a\": {\"routes\": {\"x\": "
		"1}}, "
		"\"b\": {\"routes\": {\"x\": 1, \"y\": 1}}, "
		"\"e\": {\"routes\": {\"x\": 1, \"y\": 1}, \"entity\": \"e\"}}'::jsonb -> $1");
	for (size_t i = 0; i < sizeof rollouts / sizeof rollouts[0]; i++) {
		const char *steps = rollouts[i].steps;
		sql(&w, "DELETE FROM rules");
		for (const char *s = steps; s < strchr(steps, '\0'); s += s[2] != '\0' ? 3 : 2) {
			(void)needs();
			if (s[0] == '-')
				sql(&w, "UPDATE rules SET asked_at = asked_at - interval '1 day'");
			else
				sql(&w, "SELECT register_rules(1, 'c', '%c', named('%c'))", s[0],
					s[1]);
		}
		const char *found = needs();
		ck_assert_msg(strcmp(found, rollouts[i].needs) == 0, "%s: %s", steps, found);
	}
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(200, "integration/waiting",
	a_backlog_shows_as_late_and_an_operators_retry_passes_it,
	a_delayed_message_runs_although_those_behind_it_have_reached_parked_max,
	waiting_messages_get_the_time_of_a_new_rule_or_keep_theirs,
	remembered_keys_are_compared_by_the_rule_that_made_their_fingerprints,
	an_unknown_call_keeps_its_idempotency_key_when_the_key_rule_changes,
	SLOW(an_edit_is_refused_after_an_unknown_call),
	an_edit_back_to_an_earlier_content_is_the_newest,
	an_original_that_was_replaced_holds_nothing_back_under_other_rules,
	a_command_names_the_other_contents_that_it_changes_or_leaves,
	commands_in_one_statement_do_not_count_for_each_other,
	a_message_without_origin_is_neither_ignored_nor_a_duplicate_in_silence,
	the_newest_rules_that_are_in_use_take_over_the_messages_of_others)
