/* SPDX-License-Identifier: MIT */
/* Tests routes: several kinds of messages in one queue, each with its handler. */
#include "endpoint.h"

#include "base/fd.h"

#include <signal.h>

#define COUNT(a) (sizeof(a) / sizeof(a)[0])
#define INTO(table) \
	"options: {statement: 'INSERT INTO " table " (key) VALUES ($1)', parameters: message_id}"
#define BY_C "handler: effect, options: {table: effect}"
#define BY_PROGRAM                                                                 \
	"handler: exec, options: {command: [/bin/sh, -c, 'psql -qc \"INSERT INTO " \
	"effect (key) VALUES ($INBOXD_KEY)\"']}"

static struct world w;
static struct daemon d;

/* `routes` is the text between the braces of the option routes. */
static void configure(const char *routes, const char *more)
{
	AUTO(free) char *text =
		xasprintf("    route: property:type\n    routes: {%s}\n%s", routes, more);
	config_handler(&w, "sql", text);
}

static void begin(const char *routes, const char *more)
{
	world_begin(&w, "routes");
	configure(routes, more);
}

static void send_act(const char *type, const char *id, const char *body, const char *act)
{
	amqp_table_entry_t header = entry_text("act", act != NULL ? act : "");
	const amqp_basic_properties_t properties = {._flags = AMQP_BASIC_HEADERS_FLAG |
			(type != NULL ? AMQP_BASIC_TYPE_FLAG : 0) |
			(id != NULL ? AMQP_BASIC_MESSAGE_ID_FLAG : 0),
		.type = amqp_cstring_bytes(type != NULL ? type : ""),
		.message_id = amqp_cstring_bytes(id != NULL ? id : ""),
		.headers = {act != NULL, &header}};
	publish(&w, w.queue, &(struct msg){.body = body, .properties = &properties});
}

static void send_one(const char *type, const char *id, const char *body)
{
	send_act(type, id, body, NULL);
	publish_confirm(&w);
}

/* Sends n messages with the ids 0, 1, …, whose types are taken from a list in turn. */
static void send_in_turn(int n, const char *const *types, size_t n_types)
{
	for (int i = 0; i < n; i++) {
		AUTO(free) char *id = xasprintf("%d", i);
		send_act(types[(size_t)i % n_types], id, "{}", NULL);
	}
	publish_confirm(&w);
}

static int64_t metric(const char *sample)
{
	inboxctl_ok(&w, ARGS("metrics"));
	const char *at = strstr(said, sample);
	return at != NULL ? strtoll(strstr(at, "} ") + 2, NULL, 10) : -1;
}

static int64_t counted(const char *outcome, const char *route)
{
	AUTO(free) char *sample = xasprintf("outcome=\"%s\",route=\"%s\"}", outcome, route);
	return metric(sample);
}

static bool is_in_order(void)
{
	return sql_int(&w,
		       "SELECT count(*) FROM (SELECT key::int < lag(key::int) OVER (ORDER BY seq) "
		       "AS "
		       "is_late FROM effect) e WHERE is_late") == 0;
}

static void reload(void)
{
	const int before = log_lines(&d, "event=consuming");
	ck_assert_int_eq(kill(d.pid, SIGHUP), 0);
	WAIT_FOR(log_lines(&d, "event=consuming") > before, 30);
}

START_TEST(each_kind_has_its_handler_and_all_keep_the_order_of_the_queue)
{
	static const char *const types[] = {"s", "c", "s", "ping", "p", "h", "hook", "c"};
	world_begin(&w, "routes");
	endpoint_start(&w, NULL);
	configure("s: {" INTO("effect") "}, c: {" BY_C "}, p: {" BY_PROGRAM "}, ping: ignore, "
					"hook: {handler: hook}, h: {handler: http, options: {url: "
					"'${ENDPOINT}/'}}",
		"");
	send_in_turn(40, types, COUNT(types));
	send_in_turn(40, types, COUNT(types));
	daemon_start_main(&w, &d);
	WAIT_FOR(counted("duplicate", "c") == 10 && is_settled(w.queue), 60);
	ck_assert_int_eq(effects(&w), 35);
	ck_assert_int_eq(inbox_rows(&w), 35);
	/* This statement deletes the effects of the endpoint. */
	sql(&w, "DELETE FROM effect WHERE key IS NULL OR key !~ '^[0-9]+$'");
	ck_assert(is_in_order());
	ck_assert_int_eq(counted("processed", "s"), 10);
	ck_assert_int_eq(counted("processed", "h"), 5);
	ck_assert_int_eq(counted("duplicate", "p"), 5);
	ck_assert_int_eq(counted("ignored", "ping"), 10);
	/* The handler hook logs a line in after_commit. */
	ck_assert_int_eq(log_lines(&d, "handler=hook key="), 5);
	nobody_was_blamed(&w, &d);
	world_end(&w);
}
END_TEST

START_TEST(a_message_without_a_route_is_parked_and_runs_after_a_reload_and_a_retry)
{
	static const char *const types[] = {"new"};
	begin("old: {" INTO("effect") "}", "    breaker: {failures: 2}\n");
	daemon_start_main(&w, &d);
	send_in_turn(5, types, 1);
	send_one(NULL, "no type", "{}");
	send_one("old", "9", "{}");
	WAIT_FOR(effects(&w) == 1 && parked(&w, "no_route") == 6, 30);
	ck_assert_int_eq(log_lines(&d, "breaker_open"), 0);
	ck_assert_int_eq(counted("rejected", ""), 6);
	inboxctl_ok(&w, ARGS("parked", "--group"));
	ck_assert_ptr_nonnull(strstr(said, "there is no route for its property:type"));
	ck_assert_ptr_nonnull(strstr(said, "  new    there is no route"));

	configure("old: {" INTO("effect") "}, new: {key: message_id, " BY_C "}", "");
	reload();
	inboxctl_ok(&w, ARGS("parked", "retry", "--route", "new", "--yes"));
	WAIT_FOR(effects(&w) == 6 && parked(&w, NULL) == 1, 30);
	send_in_turn(5, types, 1);
	WAIT_FOR(counted("duplicate", "new") == 5, 30);
	ck_assert_int_eq(counted("processed", "old"), 1);

	configure("old: {" INTO("effect") "}, new: {key: message_id, " BY_C "}, '#': ignore", "");
	reload();
	inboxctl_ok(&w, ARGS("parked", "retry", "--all", "--yes"));
	WAIT_FOR(parked(&w, NULL) == 0 && counted("ignored", "#") == 1, 30);
	ck_assert_int_eq(inbox_rows(&w), 6);
	world_end(&w);
}
END_TEST

START_TEST(the_copies_of_a_message_without_a_route_have_one_effect_in_each_mode)
{
	static const char *const modes[] = {"    dedup: inbox\n", "    dedup: none\n"};
	for (size_t i = 0; i < COUNT(modes); i++) {
		begin("old: {" INTO("effect") "}", modes[i]);
		send_one("old", "1", "{\"order\": 7}");
		for (int copy = 0; copy < 3; copy++)
			send_one("new", "1", "{\"order\": 7}");
		daemon_start_main(&w, &d);
		WAIT_FOR(counted("duplicate", "") == 2, 30);
		ck_assert_str_eq(parked_states(&w), "(no route) 1 failed");
		configure("old: {" INTO("effect") "}, new: {key: json:/order, " BY_C "}", modes[i]);
		reload();
		inboxctl_ok(&w, ARGS("parked", "retry", "--all", "--yes"));
		WAIT_FOR(parked(&w, NULL) == 0, 30);
		ck_assert_int_eq(effects(&w), 2);
		ck_assert_str_eq(
			sql_text(&w, "SELECT string_agg(key, '; ' ORDER BY key) FROM inbox_view"),
			i == 0 ? "1; new, 7" : "");
		world_end(&w);
	}
}
END_TEST

#define LONG_RUNNING(name)                                                            \
	"handler: exec, options: {long_running: true, command: [/bin/sh, -c, "        \
	"'echo " name " starts >&2; while read -r line; do echo ok; done; echo " name \
	" ends >&2']}"

START_TEST(the_end_of_a_program_leaves_those_of_other_routes_alone)
{
	static const char *const types[] = {"once", "a", "b"};
	begin("once: {" BY_PROGRAM "}, a: {" LONG_RUNNING("a") "}, b: {" LONG_RUNNING("b") "}",
		"    unprotected: allow\n");
	send_in_turn(15, types, COUNT(types));
	daemon_start_main(&w, &d);
	WAIT_FOR(inbox_rows(&w) == 15, 60);
	nobody_was_blamed(&w, &d);
	ck_assert_int_eq(daemon_stop(&d), 0);
	ck_assert_int_eq(log_lines(&d, "a starts") + log_lines(&d, "b starts"), 2);
	ck_assert_int_eq(log_lines(&d, "a ends") + log_lines(&d, "b ends"), 2);
	world_end(&w);
}
END_TEST

START_TEST(a_dead_letter_that_is_moved_back_has_its_first_route)
{
	world_begin(&w, "routes");
	AUTO(free) char *letters = xasprintf("%s.letters", w.name);
	AUTO(free) char *key = xasprintf("%s.placed", w.name);
	AUTO(free) char *more =
		xasprintf("    route: routing_key\n    max_message_bytes: 1KiB\n"
			  "    routes: {'*.placed': {" INTO(
				  "strict") "}, '#': ignore}\n"
					    "    dead_letter: {exchange: '', routing_key: %s}\n",
			letters);
	const amqp_basic_properties_t properties = {
		._flags = AMQP_BASIC_MESSAGE_ID_FLAG, .message_id = amqp_cstring_bytes("1")};
	static char large[2000];
	sql(&w, "CREATE TABLE strict (key text, n int NOT NULL); GRANT ALL ON strict TO inboxd");
	config_handler(&w, "sql", more);
	queue_declare(&w, letters, NULL);
	queue_bind(&w, w.queue, "amq.topic", key);
	daemon_start_main(&w, &d);
	amqp_basic_publish(w.broker, 2, amqp_cstring_bytes("amq.topic"), amqp_cstring_bytes(key), 0,
		0, &properties, amqp_cstring_bytes("{}"));
	WAIT_FOR(queue_state(letters).ready == 1, 30);
	sql(&w, "ALTER TABLE strict ALTER n SET DEFAULT 0");
	ck_assert_int_eq(move_messages(&w, letters, w.queue), 1);
	WAIT_FOR(inbox_rows(&w) == 1 && parked(&w, NULL) == 0, 30);
	amqp_basic_publish(w.broker, 2, amqp_cstring_bytes("amq.topic"), amqp_cstring_bytes(key), 0,
		0, &properties, (amqp_bytes_t){sizeof large, large});
	WAIT_FOR(parked(&w, "too_large") == 1, 30);
	ck_assert_str_eq(sql_text(&w, "SELECT route FROM parked"), "*.placed");
	queue_delete(&w, letters);
	world_end(&w);
}
END_TEST

START_TEST(a_message_whose_effect_may_have_happened_is_not_ignored)
{
	begin("a: {handler: exec, options: {outside: true, command: [/bin/sh, -c, 'kill -9 $$']}}",
		"");
	send_one("a", "1", "{}");
	daemon_start_main(&w, &d);
	wait_for_parked_states(&w, "1 unresolved");
	configure("a: ignore, b: {" BY_C "}", "");
	reload();
	inboxctl_ok(&w, ARGS("parked", "retry", "--state", "unresolved", "--yes"));
	WAIT_FOR(log_lines(&d, "its route is ignore now") == 1, 60);
	ck_assert_str_eq(parked_states(&w), "1 unresolved");
	world_end(&w);
}
END_TEST

START_TEST(a_route_has_its_own_key_fingerprint_and_retries)
{
	begin("placed: {key: json:/order, " BY_C "}, "
	      "paid: {key: json:/order, fingerprint: json:/sum, " BY_C "}, "
	      "once: {retry: {immediate: 0, delays: []}, " BY_C "}, "
	      "often: {retry: {immediate: 9, delays: []}, " BY_C "}",
		"    retry: {immediate: 1, delays: []}\n");
	send_one("placed", "1", "{\"order\": 7}");
	send_one("paid", "2", "{\"order\": 7, \"sum\": 1}");
	send_one("paid", "3", "{\"order\": 7, \"sum\": 1, \"try\": 2}");
	send_one("placed", "4", "{\"order\": 7, \"try\": 2}");
	send_act("once", "5", "{}", "retry:1");
	send_act("often", "6", "{}", "retry:5");
	publish_confirm(&w);
	daemon_start_main(&w, &d);
	WAIT_FOR(effects(&w) == 3 && parked(&w, NULL) == 2, 30);
	ck_assert_str_eq(effects_in_order(&w), "1 2 6");
	ck_assert_str_eq(sql_text(&w,
				 "SELECT string_agg((key, state, route)::text, '' ORDER BY id) "
				 "FROM parked_view"),
		"(\"placed, 7\",mismatch,placed)(5,failed,once)");
	world_end(&w);
}
END_TEST

START_TEST(another_kind_of_message_with_a_known_key_is_a_mismatch)
{
	begin("a: {" INTO("effect") "}, b: {" BY_C "}", "    fingerprint: none\n");
	send_one("a", "1", "{}");
	send_one("b", "1", "{}");
	send_one("a", "1", "{}");
	daemon_start_main(&w, &d);
	wait_for_parked_states(&w, "1 mismatch");
	WAIT_FOR(counted("duplicate", "a") == 1, 30);
	ck_assert_int_eq(effects(&w), 1);
	world_end(&w);
}
END_TEST

START_TEST(routes_that_give_done_messages_other_keys_need_consent)
{
	world_begin(&w, "routes");
	config_handler(&w, "sql", "    " INTO("effect") "\n");
	send_one("a", "1", "{\"order\": 7}");
	daemon_start_main(&w, &d);
	all_once(&w, 1);
	configure("a: {" INTO("effect") "}, b: {" BY_C "}", "");
	reload();
	send_one("a", "1", "{\"order\": 7}");
	WAIT_FOR(counted("duplicate", "a") == 1, 30);
	ck_assert_int_eq(daemon_stop(&d), 0);

	configure("a: {key: json:/order, " INTO("effect") "}", "");
	send_one("a", "2", "{\"order\": 8}");
	daemon_start(&w, "inboxd", &d);
	WAIT_FOR(log_lines(&d, "as the own key of the route") != 0, 30);
	ck_assert_int_eq(effects(&w), 1);
	inboxctl_ok(&w, ARGS("consumers"));
	ck_assert_ptr_nonnull(strstr(said, "differs"));
	inboxctl_ok(&w, ARGS("consumers", "accept", "main"));
	ck_assert_ptr_nonnull(strstr(said, "routes"));
	WAIT_FOR(effects(&w) == 2, 30);
	ck_assert_int_eq(daemon_stop(&d), 0);

	config_handler(&w, "sql", "    " INTO("effect") "\n");
	inboxctl_ok(&w, ARGS("consumers"));
	ck_assert_ptr_nonnull(strstr(said, "differs"));
	world_end(&w);
}
END_TEST

START_TEST(an_entity_waits_behind_its_message_without_a_route)
{
	static const char order[] = "    order: {entity: json:/e}\n    workers: 2\n";
	begin("a: {" INTO("effect") "}, ping: ignore", order);
	send_one("a", "1", "{\"e\": 1}");
	send_one("b", "2", "{\"e\": 1}");
	send_one("ping", NULL, "no JSON");
	send_one("a", "3", "{\"e\": 1}");
	send_one("a", "other", "{\"e\": 2}");
	daemon_start_main(&w, &d);
	WAIT_FOR(effects(&w) == 2 && parked(&w, "behind") == 1 && parked(&w, NULL) == 2, 30);
	configure("a: {" INTO("effect") "}, b: {" BY_PROGRAM "}", order);
	reload();
	inboxctl_ok(&w, ARGS("parked", "retry", "--reason", "no_route", "--yes"));
	WAIT_FOR(effects(&w) == 4, 30);
	sql(&w, "DELETE FROM effect WHERE key = 'other'");
	ck_assert_str_eq(effects_in_order(&w), "1 2 3");
	world_end(&w);
}
END_TEST

START_TEST(a_stream_passes_messages_that_are_ignored_or_have_no_route)
{
	static const char *const types[] = {"a", "ping", "p", "none", "ping"};
	begin("a: {" INTO("effect") "}, p: {" BY_PROGRAM "}, ping: ignore",
		"    stream: true\n    reply: true\n    order: {entity: routing_key, version: "
		"message_id}\n");
	queue_delete(&w, w.queue);
	queue_declare(&w, w.queue, "stream");
	send_in_turn(20, types, COUNT(types));
	daemon_start_main(&w, &d);
	WAIT_FOR(sql_int(&w, "SELECT next_offset FROM stream") == 20, 30);
	ck_assert_int_eq(effects(&w), 8);
	ck_assert(is_in_order());
	ck_assert_int_eq(parked(&w, "no_route"), 4);
	WAIT_FOR(counted("ignored", "ping") == 8, 30);
	send_one("p", "20", "{}");
	WAIT_FOR(effects(&w) == 9, 30);
	send_in_turn(1000, &types[1], 1);
	WAIT_FOR(counted("ignored", "ping") == 1008, 30);
	ck_assert_int_lt(metric("inboxd_batch_messages_count{"), 500);
	world_end(&w);
}
END_TEST

START_TEST(a_failure_or_a_crash_in_a_mixed_batch_is_that_of_one_message)
{
	static const char *const types[] = {"s", "c", "p"};
	begin("s: {" INTO("effect") "}, c: {retry: {immediate: 0, delays: []}, " BY_C "}, "
				    "p: {" BY_PROGRAM
				    "}, bad: {retry: {sqlstates: {23502: done}}, " INTO(
					    "strict") "}",
		"    batch: {max: 100}\n");
	sql(&w, "CREATE TABLE strict (key text, n int NOT NULL); GRANT ALL ON strict TO inboxd");
	send_act("c", "crashes", "{}", "crash");
	send_act("s", "-1", "{}", NULL);
	send_act("bad", "is done", "{}", NULL);
	send_act("c", "rejected", "{}", "reject");
	send_in_turn(30, types, COUNT(types));
	daemon_start_main(&w, &d);
	wait_for_parked_states(&w, "crashes failed, rejected failed");
	WAIT_FOR(inbox_rows(&w) == 32, 30);
	ck_assert_int_eq(effects(&w), 31);
	ck_assert_int_eq(counted("crashed", "c"), 1);
	ck_assert_str_eq(sql_text(&w, "SELECT string_agg(route, '') FROM parked"), "cc");
	world_end(&w);
}
END_TEST

START_TEST(the_loss_of_a_session_that_is_not_in_use_is_noticed)
{
	begin("s: {" INTO("effect") "}, p: {" BY_PROGRAM "}", "");
	daemon_start_main(&w, &d);
	for (int i = 0; i < 2; i++) {
		AUTO(free) char *id = xasprintf("%d", i);
		const char *sessions =
			"FROM pg_stat_activity WHERE application_name = 'inboxd main'";
		const int64_t pid = sql_int(
			&w, "SELECT pid %s ORDER BY backend_start OFFSET %d LIMIT 1", sessions, i);
		sql(&w, "SELECT pg_terminate_backend(%d)", (int)pid);
		WAIT_FOR(sql_int(&w, "SELECT count(*) %s AND pid > %d AND state = 'idle'", sessions,
				 (int)pid) == 2,
			30);
		send_one(i == 0 ? "p" : "s", id, "{}");
		all_once(&w, i + 1);
	}
	nobody_was_blamed(&w, &d);
	world_end(&w);
}
END_TEST

/* The tables share a sequence, whose numbers show the order of the rows. */
START_TEST(successive_inserts_of_a_route_are_joined_and_do_not_overtake_those_of_another)
{
	enum { N = 600 };
	static const char *const types[] = {"a", "a", "b", "b"};
	begin("a: {" INTO("a") "}, b: {" INTO("b") "}", "    batch: {max: 100, time: 10s}\n");
	sql(&w,
		"CREATE TABLE a (key text, n serial); CREATE TABLE b (LIKE a INCLUDING DEFAULTS); "
		"GRANT ALL ON a, b, a_n_seq TO inboxd");
	send_in_turn(N, types, COUNT(types));
	daemon_start_main(&w, &d);
	WAIT_FOR(inbox_rows(&w) == N && is_settled(w.queue), 60);
	ck_assert_int_gt(metric("inboxd_joined_rows_total{"), N / 2);
	ck_assert_int_lt(metric("inboxd_batch_messages_count{"), N / 4);
	ck_assert_int_eq(sql_int(&w, "SELECT count(*) FROM a WHERE n = key::int + 1"), N / 2);
	ck_assert_int_eq(sql_int(&w, "SELECT count(*) FROM b WHERE n = key::int + 1"), N / 2);
	world_end(&w);
}
END_TEST

START_TEST(each_handler_of_a_session_has_the_forms_of_values_that_it_asks_for)
{
	static const char *const types[] = {"s", "c"};
	begin("s: {" INTO("effect") "}, c: {" BY_C "}", "");
	sql(&w,
		"ALTER TABLE effect ADD style text DEFAULT current_setting('intervalstyle'); "
		"ALTER ROLE inboxd SET intervalstyle = iso_8601");
	send_in_turn(100, types, COUNT(types));
	daemon_start_main(&w, &d);
	all_once(&w, 100);
	ck_assert_str_eq(
		sql_text(&w, "SELECT string_agg(DISTINCT key::int %% 2 || style, ' ') FROM effect"),
		"0iso_8601 1postgres");
	world_end(&w);
}
END_TEST

START_TEST(try_runs_each_message_by_its_route)
{
	begin("s: {" INTO("effect") "}, p: {" BY_PROGRAM "}, ping: ignore, "
				    "t: {not_before: 'required:header:at', " BY_C "}, "
				    "h: {handler: http, options: {url: 'http://127.0.0.1:9/'}}",
		"");
	AUTO(free) char *path = xasprintf("%s/messages.json", w.dir);
	run_shell(&w,
		"m() { echo \"{\\\"message\\\": {\\\"properties\\\": {\\\"type\\\": \\\"$1\\\", "
		"\\\"message_id\\\": \\\"$2\\\"}}, \\\"expect\\\": \\\"$3\\\"}\"; }; "
		"echo \"[$(m s 1 done), $(m s 1 duplicate), $(m ping 2 ignored), $(m x 3 "
		"no_route), "
		"$(m t 6 reject), $(m p 4 done), $(m s 1 done)]\" >\"$1\"; m h 5 done >\"$1.h\"",
		path);
	inboxctl_ok(&w, ARGS("try", "main", path));
	ck_assert_ptr_nonnull(strstr(said, "the messages before it are rolled back"));
	ck_assert_ptr_nonnull(strstr(said, "no_route: there is no route for its property:type"));
	ck_assert_ptr_nonnull(strstr(said, "unusable_key: not_before: "));
	ck_assert_int_eq(effects(&w) + inbox_rows(&w) + parked(&w, NULL), 0);
	AUTO(free) char *outside = xasprintf("%s.h", path);
	ck_assert_int_ne(inboxctl(&w, "inboxd", ARGS("try", "main", outside)), 0);
	ck_assert_ptr_nonnull(strstr(said, "add --outside"));
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(180, "integration/routes",
	each_kind_has_its_handler_and_all_keep_the_order_of_the_queue,
	a_message_without_a_route_is_parked_and_runs_after_a_reload_and_a_retry,
	SLOW(the_copies_of_a_message_without_a_route_have_one_effect_in_each_mode),
	the_end_of_a_program_leaves_those_of_other_routes_alone,
	a_dead_letter_that_is_moved_back_has_its_first_route,
	a_message_whose_effect_may_have_happened_is_not_ignored,
	a_route_has_its_own_key_fingerprint_and_retries,
	another_kind_of_message_with_a_known_key_is_a_mismatch,
	routes_that_give_done_messages_other_keys_need_consent,
	SLOW(an_entity_waits_behind_its_message_without_a_route),
	a_stream_passes_messages_that_are_ignored_or_have_no_route,
	a_failure_or_a_crash_in_a_mixed_batch_is_that_of_one_message,
	the_loss_of_a_session_that_is_not_in_use_is_noticed,
	successive_inserts_of_a_route_are_joined_and_do_not_overtake_those_of_another,
	each_handler_of_a_session_has_the_forms_of_values_that_it_asks_for,
	try_runs_each_message_by_its_route)
