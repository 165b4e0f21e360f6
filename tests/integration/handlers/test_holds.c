/* SPDX-License-Identifier: MIT */
/* What a handler gets that holds the transaction and runs programs
 * (tests/harness/handlers/holds.c): the raw connection in shared transactions, a session of its
 * own, time between messages, a process to start from. */
#include "harness.h"

#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define ONE_WORKER "    workers: 1\n    batch: {max: 100}\n    retry: {immediate: 0, delays: []}\n"

static void send_to(struct world *w, const char *id, const char *act, const char *body)
{
	amqp_table_entry_t entry = entry_text("do", act != NULL ? act : "");
	const amqp_basic_properties_t p = {
		._flags = AMQP_BASIC_MESSAGE_ID_FLAG | (act != NULL ? AMQP_BASIC_HEADERS_FLAG : 0),
		.message_id = amqp_cstring_bytes(id),
		.headers = {1, &entry}};
	publish(w, w->queue, &(struct msg){.properties = &p, .body = body});
	publish_confirm(w);
}

/* What the message's body has returned. */
static const char *answer_of(struct world *w, const char *id)
{
	WAIT_FOR(sql_int(w, "SELECT count(*) FROM effect WHERE key = '%s'", id) == 1, 20);
	return sql_text(w, "SELECT convert_from(body, 'UTF8') FROM effect WHERE key = '%s'", id);
}

static const char *ask(struct world *w, const char *id, const char *act, const char *body)
{
	send_to(w, id, act, body);
	return answer_of(w, id);
}

/* ---- the transaction ----------------------------------------------------------------- */

START_TEST(messages_share_a_transaction_and_leave_nothing_to_each_other)
{
	enum { MESSAGES = 40 };
	struct world w;
	struct daemon d;
	char id[16];
	world_begin(&w, "holds");
	sql(&w, "ALTER ROLE inboxd SET datestyle = 'SQL, DMY'");
	config_handler(&w, "holds", ONE_WORKER);
	for (int i = 0; i < MESSAGES; i++) {
		(void)snprintf(id, sizeof id, "m%d", i);
		send_to(&w, id, NULL,
			"PREPARE mine AS SELECT 1; CREATE TEMP TABLE own (); "
			"SELECT concat_ws('|', current_setting('datestyle'), "
			"current_setting('client_min_messages'), current_setting('application_name'), "
			"set_config('application_name', 'left behind', false))");
	}
	daemon_start_main(&w, &d);
	all_once(&w, MESSAGES);
	ck_assert_str_eq(
		sql_text(&w, "SELECT string_agg(DISTINCT convert_from(body, 'UTF8'), ' ') FROM effect"),
		"SQL, DMY|notice|inboxd main|left behind");
	ck_assert_int_lt(sql_int(&w, "SELECT count(DISTINCT xmin::text) FROM effect"), MESSAGES / 2);
	nobody_was_blamed(&w, &d);
	world_end(&w);
}
END_TEST

START_TEST(a_commit_that_slips_through_costs_its_own_message)
{
	struct world w;
	struct daemon d;
	world_begin(&w, "slips");
	config_handler(&w, "holds", ONE_WORKER);
	send_to(&w, "before", NULL, "SELECT 1");
	send_to(&w, "commit", NULL, "CREATE TABLE stays (); COMMIT");
	send_to(&w, "behind", NULL, "SELECT 1");
	daemon_start_main(&w, &d);
	WAIT_FOR(parked(&w, "broken") == 1 && effects(&w) == 2 && is_settled(w.queue), 30);
	ck_assert_str_eq(sql_text(&w, "SELECT to_regclass('stays') IS NULL"), "t");
	ck_assert_str_eq(
		sql_text(&w, "SELECT key || ' ' || state FROM parked_view"), "commit failed");
	world_end(&w);
}
END_TEST

/* The guard is a cursor. */
START_TEST(a_commit_behind_close_all_is_told_for_each_message_that_it_took)
{
	enum { MESSAGES = 12 };
	struct world w;
	struct daemon d;
	char id[16];
	world_begin(&w, "closes");
	config_handler(&w, "holds", ONE_WORKER);
	for (int i = 0; i < MESSAGES; i++) {
		(void)snprintf(id, sizeof id, "m%d", i);
		send_to(&w, id, NULL, i == 5 ? "CLOSE ALL; COMMIT" : "SELECT 1");
	}
	daemon_start_main(&w, &d);
	WAIT_FOR(is_settled(w.queue) && parked(&w, "broken") != 0, 30);
	ck_assert_int_eq(sql_int(&w, "SELECT count(DISTINCT key) FROM (SELECT key FROM effect UNION "
				     "SELECT key FROM parked_view) k"), MESSAGES);
	ck_assert_int_eq(effect_keys(&w), effects(&w));
	/* No message has run again after it was parked. */
	ck_assert_int_eq(inboxctl(&w, "inboxd", ARGS("metrics")), 0);
	ck_assert_ptr_nonnull(strstr(said, "outcome=\"duplicate\"} 0\n"));
	world_end(&w);
}
END_TEST

START_TEST(a_program_that_takes_too_long_is_ended_by_its_handler)
{
	struct world w;
	struct daemon d;
	world_begin(&w, "late");
	config_handler(&w, "holds", ONE_WORKER "    handler_timeout: 1s\n");
	send_to(&w, "late", "late", "");
	daemon_start_main(&w, &d);
	WAIT_FOR(parked(&w, NULL) == 1, 20);
	ck_assert_str_eq(sql_text(&w, "SELECT concat_ws('|', state, reason, detail, crashes) FROM parked_view"),
		"failed|retry|it took too long|0");
	ck_assert_int_eq(log_lines(&d, "event=process_died"), 0);
	world_end(&w);
}
END_TEST

START_TEST(a_repeated_message_runs_alone_at_its_level_which_the_worker_keeps)
{
	static const char level[] = "SHOW transaction_isolation";
	struct world w;
	struct daemon d;
	world_begin(&w, "repeat");
	config_handler(&w, "holds", ONE_WORKER);
	send_to(&w, "before", NULL, level);
	send_to(&w, "high", "level:2", level);
	send_to(&w, "behind", NULL, level);
	send_to(&w, "last", NULL, level);
	daemon_start_main(&w, &d);
	all_once(&w, 4);
	ck_assert_str_eq(effects_in_order(&w), "before high behind last");
	ck_assert_str_eq(answer_of(&w, "high"), "serializable");
	ck_assert_int_eq(sql_int(&w, "SELECT count(DISTINCT xmin::text) FROM effect"), 4);
	sql(&w, "SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_activity "
		"WHERE application_name = 'inboxd main'");
	ck_assert_str_eq(ask(&w, "new session", NULL, level), "serializable");
	ck_assert_str_eq(ask(&w, "lower", "level:1", level), "repeatable read");
	ck_assert_str_eq(ask(&w, "lowest", "level:0", level), "read committed");

	sql(&w, "CREATE SEQUENCE runs; GRANT ALL ON runs TO inboxd");
	ck_assert_str_eq(ask(&w, "often", "repeat", "SELECT nextval('runs') < 8"), "f");
	ck_assert_int_eq(log_lines(&d, "event=conflict"), 1);
	nobody_was_blamed(&w, &d);
	world_end(&w);
}
END_TEST

START_TEST(a_handler_learns_what_became_of_its_last_transaction)
{
	struct world w;
	struct daemon d;
	world_begin(&w, "previous");
	config_handler(&w, "holds", ONE_WORKER);
	daemon_start_main(&w, &d);
	ck_assert_str_eq(ask(&w, "first", "previous", ""), "0");
	send_to(&w, "bad", NULL, "SELECT 1/0");
	WAIT_FOR(parked(&w, NULL) == 1, 20);
	/* Neither the parking nor a duplicate counts. */
	send_to(&w, "first", "previous", "");
	WAIT_FOR(has_outcomes(&w, "duplicate", 1), 20);
	ck_assert_str_eq(ask(&w, "second", "previous", ""), "1");
	ck_assert_str_eq(ask(&w, "third", "previous", ""), "0");
	world_end(&w);
}
END_TEST

START_TEST(a_trial_changes_its_level_and_keeps_its_transaction)
{
	struct world w;
	char path[300];
	world_begin(&w, "tried");
	config_handler(&w, "holds", ONE_WORKER);
	(void)snprintf(path, sizeof path, "%s/messages.json", w.dir);
	FILE *file = fopen(path, "we");
	ck_assert_ptr_nonnull(file);
	(void)fputs("[{\"properties\": {\"message_id\": \"a\"}, \"headers\": {\"do\": \"level:2\"}, "
		    "\"body\": \"SHOW transaction_isolation\"}, "
		    "{\"properties\": {\"message_id\": \"b\"}, \"headers\": {\"do\": \"previous\"}}]",
		file);
	(void)fclose(file);
	inboxctl_ok(&w, ARGS("try", "main", path, "--query",
		"SELECT string_agg(convert_from(body, 'UTF8'), ' ' ORDER BY key) FROM effect",
		"--value", "serializable 2"));
	world_end(&w);
}
END_TEST

/* ---- the session --------------------------------------------------------------------- */

START_TEST(a_kept_session_has_what_was_set_and_prepared_and_our_statements_do_not_mind)
{
	struct world w;
	struct daemon d;
	world_begin(&w, "kept");
	sql(&w, "GRANT pg_monitor TO inboxd; GRANT USAGE ON SCHEMA %s TO pg_monitor; "
		"GRANT ALL ON effect, effect_seq_seq TO pg_monitor", w.name);
	config_handler(&w, "holds", ONE_WORKER "    options: {keep: true}\n");
	daemon_start_main(&w, &d);
	(void)ask(&w, "set", NULL,
		"SET statement_timeout = '7s'; SET datestyle = 'German'; SET bytea_output = 'escape'; "
		"SET client_min_messages = error; SET default_transaction_isolation = 'serializable'; "
		"PREPARE own AS SELECT 'own'; SET ROLE pg_monitor");
	static const char look[] =
		"SELECT concat_ws('|', current_setting('statement_timeout'), current_setting('datestyle'), "
		"current_user, current_setting('transaction_isolation'))";
	ck_assert_str_eq(ask(&w, "look", NULL, look), "7s|German, DMY|pg_monitor|read committed");
	ck_assert_str_eq(ask(&w, "kept", NULL, "EXECUTE kept"), "kept");
	/* A transaction that is rolled back, a message that is parked. */
	send_to(&w, "bad", NULL, "SELECT 1/0");
	WAIT_FOR(parked(&w, NULL) == 1, 20);
	ck_assert_str_eq(ask(&w, "again", NULL, look), "7s|German, DMY|pg_monitor|read committed");
	ck_assert_str_eq(ask(&w, "own", NULL, "EXECUTE own"), "own");
	/* A limit that is too short for our claim, which waits for a lock. */
	(void)ask(&w, "short", NULL, "SET statement_timeout = '1s'");
	sql(&w, "BEGIN; LOCK TABLE inbox IN EXCLUSIVE MODE");
	send_to(&w, "waits", NULL, "SET statement_timeout = 0");
	WAIT_FOR(sql_int(&w, "SELECT count(*) FROM pg_locks WHERE NOT granted") != 0, 20);
	sleep_past_time_limit(1500);
	sql(&w, "COMMIT");
	WAIT_FOR(effects(&w) == 7 && is_settled(w.queue), 20);
	ck_assert_int_eq(log_lines(&d, "event=worker_down"), 0);
	sql(&w, "REVOKE pg_monitor FROM inboxd");
	world_end(&w);
}
END_TEST

START_TEST(a_kept_session_keeps_its_cursors_and_may_close_all)
{
	struct world w;
	struct daemon d;
	world_begin(&w, "cursors");
	config_handler(&w, "holds", ONE_WORKER "    options: {keep: true}\n");
	daemon_start_main(&w, &d);
	(void)ask(&w, "declare", NULL, "DECLARE own CURSOR WITH HOLD FOR SELECT 'held'");
	ck_assert_str_eq(ask(&w, "fetch", NULL, "FETCH own"), "held");
	(void)ask(&w, "close", NULL, "CLOSE ALL");
	nobody_was_blamed(&w, &d);
	world_end(&w);
}
END_TEST

/* ---- between messages ---------------------------------------------------------------- */

static void write_line(const char *path, const char *text)
{
	int fd = open(path, O_WRONLY | O_CLOEXEC);
	ck_assert_int_ge(fd, 0);
	ck_assert_int_eq(write(fd, text, strlen(text)), (ssize_t)strlen(text));
	(void)close(fd);
}

START_TEST(a_watched_descriptor_wakes_the_handler_outside_any_transaction)
{
	struct world w;
	struct daemon d;
	char path[300], more[500];
	world_begin(&w, "idle");
	(void)snprintf(path, sizeof path, "%s/fifo", w.dir);
	ck_assert_int_eq(mkfifo(path, 0600), 0);
	(void)snprintf(more, sizeof more, ONE_WORKER "    options: {keep: true, fifo: \"%s\"}\n", path);
	config_handler(&w, "holds", more);
	daemon_start_main(&w, &d);
	write_line(path, "SELECT 'idle in ' || current_setting('application_name')");
	WAIT_FOR(log_lines(&d, "idle in inboxd main") == 1, 20);
	write_line(path, "CREATE TABLE outside ()");
	WAIT_FOR(log_lines(&d, "read-only transaction") == 1, 20);
	ck_assert_str_eq(ask(&w, "between", NULL, "SELECT 'a message'"), "a message");
	/* What is left open is ended with the session. */
	write_line(path, "BEGIN; SET application_name = 'forgotten'");
	WAIT_FOR(log_lines(&d, "left a transaction open") >= 1, 20);
	ck_assert_str_eq(ask(&w, "behind", NULL, "SHOW application_name"), "inboxd main");
	write_line(path, "SELECT 'idle again'");
	WAIT_FOR(log_lines(&d, "idle again") == 1, 20);
	nobody_was_blamed(&w, &d);
	world_end(&w);
}
END_TEST

/* ---- programs ------------------------------------------------------------------------ */

START_TEST(a_program_gets_no_descriptor_of_ours_and_the_default_signals)
{
	struct world w;
	struct daemon d;
	world_begin(&w, "program");
	config_handler(&w, "holds", ONE_WORKER);
	daemon_start_main(&w, &d);
	/* Signals 32 and 33 belong to the C library. */
	ck_assert_str_eq(ask(&w, "signals", "program",
				 "while read -r name mask; do case $name in SigBlk:|SigIgn:) "
				 "echo \"$name $((0x$mask & 0x7fffffff))\";; esac; done < /proc/self/status"),
		"SigBlk: 0\nSigIgn: 0\n");
	ck_assert_str_eq(ask(&w, "descriptors", "program",
				 "for fd in $(seq 0 40); do [ -e /proc/$$/fd/$fd ] && echo $fd; done"),
		"0\n1\n2\n");
	world_end(&w);
}
END_TEST

START_TEST(a_programs_own_group_ends_with_the_worker)
{
	struct world w;
	struct daemon d;
	char script[1200], path[300], text[32] = "";
	world_begin(&w, "group");
	(void)snprintf(path, sizeof path, "%s/pid", w.dir);
	(void)snprintf(script, sizeof script, "sleep 600 & sleep 600 & echo $$ > %s.new; mv %s.new %s; wait",
		path, path, path);
	config_handler(&w, "holds", ONE_WORKER);
	daemon_start_main(&w, &d);
	(void)ask(&w, "leaves", "leave", script);
	WAIT_FOR(access(path, F_OK) == 0, 20);
	file_read(path, text, sizeof text);
	pid_t group = (pid_t)strtol(text, NULL, 10);
	ck_assert_int_gt(group, 1);
	ck_assert_int_eq(kill(-group, 0), 0);
	role_kill(&d, "inboxd: worker");
	WAIT_FOR(kill(-group, 0) != 0, 10);
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(90, "integration/holds",
	messages_share_a_transaction_and_leave_nothing_to_each_other,
	a_commit_that_slips_through_costs_its_own_message,
	a_commit_behind_close_all_is_told_for_each_message_that_it_took,
	a_program_that_takes_too_long_is_ended_by_its_handler,
	a_repeated_message_runs_alone_at_its_level_which_the_worker_keeps,
	a_handler_learns_what_became_of_its_last_transaction,
	a_trial_changes_its_level_and_keeps_its_transaction,
	a_kept_session_has_what_was_set_and_prepared_and_our_statements_do_not_mind,
	a_kept_session_keeps_its_cursors_and_may_close_all,
	a_watched_descriptor_wakes_the_handler_outside_any_transaction,
	a_program_gets_no_descriptor_of_ours_and_the_default_signals,
	a_programs_own_group_ends_with_the_worker)
