/* SPDX-License-Identifier: MIT */
/* What operators repair with inboxctl, and its record. */
#include "harness.h"

#include "base/buf.h"
#include "base/fd.h"

static struct world w;
static struct daemon d;

static void begin(const char *name, const char *more)
{
	world_begin(&w, name);
	config_main(&w, "    breaker: {failures: 100}\n%s", more);
	(void)setenv("SUDO_USER", "on-call", 1);
	daemon_start_main(&w, &d);
}

static void put(const char *id, const char *body, const char *act)
{
	publish(&w, w.queue, &(struct msg){.id = id, .body = body, .act = act});
}

/* In the script, `ctl` is inboxctl, and `edit ID SED` edits a message. */
static void operate(const char *script)
{
	AUTO(free) char *all = xasprintf(
		"ctl() { %s -c %s \"$@\"; }\n"
		"edit() { ctl parked show $1 --json | sed \"$2\" | ctl parked edit $1 -; }\n%s",
		built("inboxctl"), d.config, script);
	run_shell(&w, all, w.dir);
}

static void expect(int code, const char *text, const char *const arguments[])
{
	int got = inboxctl(&w, "inboxd", arguments);
	ck_assert_msg(got == code && strstr(said, text) != NULL, "%d: %.1000s", got, said);
}

static const char *actions(void)
{
	return sql_text(&w,
		"SELECT string_agg(concat_ws(' ', action, key), ', ' ORDER BY id) FROM action_view "
		"WHERE person = 'on-call'");
}

START_TEST(ten_parked_messages_of_three_kinds_are_mended_by_inboxctl_alone)
{
	begin("mended", "");
	sql(&w, "ALTER TABLE effect ADD CONSTRAINT closed CHECK (key !~ '^late')");
	for (int i = 0; i < 6; i++) {
		AUTO(free) char *id = xasprintf("%d", i);
		put(i < 3 ? id : NULL, id, i < 3 ? "reject" : NULL);
	}
	WAIT_FOR(parked(&w, NULL) == 6, 30);
	publish_many(&w, w.queue, "late", 4);
	WAIT_FOR(parked(&w, NULL) == 10, 30);
	sql(&w, "ALTER TABLE effect DROP CONSTRAINT closed");
	operate("ctl parked retry --reason sql_error --yes\n"
		"for i in 1 2 3; do edit $i 's/\"reject\"/\"ok\"/'; done\n"
		"for i in 4 5 6; do edit $i 's/\"properties\": {/&\"message_id\": \"new'$i'\", /'; "
		"done");
	WAIT_FOR(effect_keys(&w) == 10, 30);
	put("0", "0", "reject");
	WAIT_FOR(has_outcomes(&w, "duplicate", 1), 30);
	ck_assert_int_eq(effects(&w), 10);
	ck_assert_int_eq(sql_int(&w, "SELECT count(*) FROM parked WHERE state = 'discarded'"), 6);
	ck_assert_str_eq(actions(),
		"retry late0, retry late1, retry late2, retry late3, edit 0, edit 1, edit 2, edit, "
		"edit, edit");
	world_end(&w);
}
END_TEST

START_TEST(an_edited_message_keeps_its_place_and_cannot_be_edited_twice)
{
	begin("edited", "    order: {entity: routing_key}\n");
	sql(&w, "ALTER TABLE effect ADD CHECK (body <> 'bad')");
	put("a", "bad", NULL);
	put("b", "x", NULL);
	wait_for_parked_states(&w, "a failed, b waiting");
	operate("ctl parked show 2 --json | ctl parked edit 1 - 2>&1 | grep 'another parked'\n"
		"ctl parked edit 1 /dev/null --body 2>&1 | grep 'is empty'\n"
		"printf good | ctl parked edit 1 - --body");
	wait_for_parked_states(&w, "a discarded"); /* until then a worker may have the key */
	operate("printf twice | ctl parked edit 1 - --body 2>&1 | grep 'edited already'");
	ck_assert_str_eq(
		sql_text(&w,
			"SELECT string_agg(encode(body, 'escape'), ' ' ORDER BY seq) FROM effect"),
		"good x");
	expect(0, "bad", ARGS("parked", "show", "1", "--body"));
	world_end(&w);
}
END_TEST

START_TEST(show_says_how_a_key_of_several_values_is_written)
{
	begin("parts", "    key: [message_id, json:/n]\n");
	put("a", "{\"n\": \"x\"}", NULL);
	WAIT_FOR(effects(&w) == 1, 20);
	expect(1, "has 2 values (", ARGS("message", "show", "main", "a"));
	expect(0, "done", ARGS("message", "show", "main", "a, x"));
	world_end(&w);
}
END_TEST

START_TEST(forget_and_mark_say_what_follows_and_do_it_only_after_a_yes)
{
	begin("forget", "");
	put("a", "x", NULL);
	put("b", "x", "reject");
	wait_for_parked_states(&w, "b failed");
	expect(1, "a second time", ARGS("message", "forget", "main", "a"));
	expect(1, "never happens", ARGS("message", "mark", "main", "b"));
	expect(0, "done", ARGS("message", "show", "main", "a"));
	expect(0, "1 failed", ARGS("message", "show", "main", "b"));
	expect(1, "not known as done", ARGS("message", "forget", "main", "b", "--yes"));
	expect(1, "no consumer", ARGS("message", "mark", "other", "b", "--yes"));
	expect(0, "unknown",
		ARGS("message", "forget", "main", "a", "--yes", "--reason", "refunded"));
	expect(0, "1 discarded", ARGS("message", "mark", "main", "b", "--yes"));
	put("b", "other", NULL);
	put("a", "x", NULL);
	WAIT_FOR(has_outcomes(&w, "duplicate", 1) && effects(&w) == 2, 30);
	ck_assert_str_eq(effects_in_order(&w), "a a");
	operate("ctl pause main; ctl pause main; ctl resume main; ctl parked restore 1");
	ck_assert_str_eq(actions(), "forget a, mark b, discard b, pause, resume, restore b");
	expect(0, "refunded", ARGS("actions", "--key", "a", "--since", "1h"));
	ck_assert_ptr_null(strstr(said, "mark"));
	world_end(&w);
}
END_TEST

START_TEST(parked_messages_are_selected_by_key_and_by_time)
{
	begin("selected", "");
	put("a,b", "x", "reject");
	put("c", "x", "reject");
	put("d", "x", "reject");
	WAIT_FOR(parked(&w, NULL) == 3, 30);
	sql(&w, "UPDATE parked SET parked_at = '2020-01-31 12:00Z' WHERE id = 2");
	expect(0, "retry: 1;", ARGS("parked", "retry", "--dry-run", "--key", "a,b"));
	expect(0, "retry: 2;", ARGS("parked", "retry", "--dry-run", "--since", "30m"));
	expect(0, "retry: 2;", ARGS("parked", "retry", "--dry-run", "--since", "1h 30min"));
	expect(0, "retry: 1;", ARGS("parked", "retry", "--dry-run", "--until", "2020-01-31T12:01"));
	expect(0, "retry: 0;",
		ARGS("parked", "retry", "--dry-run", "--until", "2020-01-31T12:01+01:00"));
	expect(0, "\"messages\": 2,", ARGS("parked", "--group", "--json", "--since", "2020-02-01"));
	expect(64, "is no time", ARGS("parked", "--since", "2020-13-01"));
	expect(64, "is no time", ARGS("parked", "--since", "5"));
	world_end(&w);
}
END_TEST

START_TEST(each_key_is_found_by_its_text)
{
	world_begin(&w, "keytexts");
	ck_assert_str_eq(sql_text(&w,
				 "WITH v (v) AS (SELECT sha256(int4send(i)) FROM "
				 "generate_series(1, 200) i UNION ALL "
				 "SELECT convert_to(unnest(ARRAY['a, b', ' a ', 'a\\', '\\x41', "
				 "'?', 'ä€', 'sha256:' || repeat('0', 64)]), 'UTF8')) "
				 "SELECT min(key_text(k)) FROM v, LATERAL (SELECT "
				 "int4send(length(v)) || v) e (e), "
				 "unnest(ARRAY['\\x01' || v, '\\x02' || substr(sha256(v), 17), "
				 "'\\x03' || sha256(v), '\\x04' || e || e, "
				 "'\\x05' || sha256(v), '\\x06' || sha256(v)]) k WHERE "
				 "key_from_text(key_text(k)) IS DISTINCT FROM k"),
		"");
	world_end(&w);
}
END_TEST

START_TEST(errors_that_differ_only_in_the_values_of_messages_are_one_group)
{
	static const char *const details[][2] = {
		{"invalid input syntax for type numeric: \"a1b\" (SQLSTATE 22P02)",
			"invalid input syntax for type numeric: \"...\" (SQLSTATE 22P02)"},
		{"violates \"pk\" (SQLSTATE 23505): Key (id)=(abc) already exists.",
			"violates \"pk\" (SQLSTATE 23505): Key (id)=(...)"},
		{"null value in column \"a\" (SQLSTATE 23502): Failing row contains (x, null).",
			"null value in column \"a\" (SQLSTATE 23502): Failing row contains (...)"},
		{"order 0af76519-16cd-43dd-8448-eb211c80319c, line 17: status 404",
			"order N, line N: status 404"},
		{"HTTP 500 after 31 ms", "HTTP 500 after N ms"},
	};
	world_begin(&w, "patterns");
	for (size_t i = 0; i < sizeof details / sizeof details[0]; i++)
		ck_assert_str_eq(
			sql_text(&w, "SELECT error_pattern('%s')", details[i][0]), details[i][1]);
	world_end(&w);
}
END_TEST

START_TEST(an_operator_repairs_and_cannot_change_the_record)
{
	begin("record", "");
	put("a", "x", "reject");
	wait_for_parked_states(&w, "a failed");
	sql(&w, "CREATE ROLE %s", w.name);
	ck_assert_str_eq(
		sql_text(&w,
			"SELECT bool_or(has_function_privilege('%s', oid, 'EXECUTE')) FROM pg_proc "
			"WHERE prosecdef AND pronamespace = '%s'::regnamespace",
			w.name, w.name),
		"f");
	inboxctl_ok(&w, ARGS("migrate", "--grant-operator", w.name));
	sql(&w, "SET SESSION AUTHORIZATION %s", w.name);
	sql(&w,
		"SELECT parked_discard(1), parked_restore(1), parked_edit(1, 'y'), "
		"message_mark('main', 'b'), message_forget('main', 'b')");
	ck_assert_int_eq(sql_int(&w, "SELECT count(*) FROM action WHERE role = '%s'", w.name), 5);
	ck_assert_str_eq(sql_text(&w,
				 "SELECT has_table_privilege('action', 'UPDATE, DELETE') OR "
				 "has_column_privilege('action', 'role', 'INSERT')"),
		"f");
	sql(&w, "RESET SESSION AUTHORIZATION; DROP OWNED BY %s; DROP ROLE %s", w.name, w.name);
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(300, "integration/repair",
	ten_parked_messages_of_three_kinds_are_mended_by_inboxctl_alone,
	an_edited_message_keeps_its_place_and_cannot_be_edited_twice,
	show_says_how_a_key_of_several_values_is_written,
	forget_and_mark_say_what_follows_and_do_it_only_after_a_yes,
	parked_messages_are_selected_by_key_and_by_time, each_key_is_found_by_its_text,
	errors_that_differ_only_in_the_values_of_messages_are_one_group,
	an_operator_repairs_and_cannot_change_the_record)
