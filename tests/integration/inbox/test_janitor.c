/* SPDX-License-Identifier: MIT */
/* Runs a janitor sweep by sweep, and tests whose rows it deletes, and under which clocks. */
#include "harness.h"

#include "base/clock.h"
#include "base/fd.h"
#include "config/config.h"
#include "stats/stats.h"
#include "supervisor/roles.h"

#include <fcntl.h>
#include <stdio.h>
#include <sys/socket.h>
#include <sys/wait.h>

enum { HOUR_S = 3600, DAY_S = 86400 };

static struct world w;
static struct daemon janitor;
static struct stats *stats;
static struct stats_slot *slot, *own_slot;
static int control_fd; /* See preload_sweeps.c. */
static int64_t jump_s; /* The same. */

_Noreturn static void become_janitor(int config_fd, int stats_fd, int test_fd)
{
	const int log_fd = open(janitor.log, O_WRONLY | O_CREAT | O_CLOEXEC, 0644);
	int fds[][2] = {{test_fd, STDIN_FILENO}, {log_fd, STDERR_FILENO},
		{config_fd, ROLE_CONFIG_FD}, {stats_fd, ROLE_STATS_FD}};
	for (size_t i = 0; i < 4; i++)
		fds[i][0] = fcntl(fds[i][0], F_DUPFD_CLOEXEC, ROLE_FD_END);
	for (size_t i = 0; i < 4; i++)
		(void)dup2(fds[i][0], fds[i][1]);
	(void)setenv("LD_PRELOAD", built("tests/handlers/preload_sweeps.so"), 1);
	(void)execl(built("inboxd"), "inboxd", "--role", "janitor", "--unit", "here", "--index",
		"0", NULL);
	_exit(127);
}

/* The janitor's clock runs ahead of ours. */
static struct stats_slot *take_caught_up(const char *consumer)
{
	struct stats_slot *taken = stats_slot_take(stats, STATS_CONSUMER, consumer, 0);
	stats_set(taken, STATS_caught_up_ms, INT64_MAX);
	return taken;
}

static void start_janitor(void)
{
	AUTO(fd) int config_fd = -1, stats_fd = -1;
	const char *conninfo = environment("INBOXD_TEST_CONNINFO");
	AUTO(free) char *config =
		xasprintf("databases:\n"
			  "  here: {conninfo: '%s', schema: %s}\n"
			  "  there: {conninfo: '%s', schema: there}\n"
			  "defaults: {handler: sql, database: here, retention: {keep: 1h}}\n"
			  "consumers:\n"
			  "  renamed: {queue: a, identity: own}\n"
			  "  forever: {queue: b, retention: {keep: forever}}\n"
			  "  kept: {queue: c}\n"
			  "  moved: {queue: d, database: there}\n",
			conninfo, w.name, conninfo);
	struct err err;
	int pair[2];
	ck_assert_int_eq(fd_memfd("config", bytes_str(config), &config_fd, &err), RC_OK);
	ck_assert_int_eq(stats_create(NULL, &stats_fd, &stats, &err), RC_OK);
	ck_assert_int_eq(socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, pair), 0);
	slot = stats_slot_take(stats, STATS_JANITOR, "here", 0);
	own_slot = take_caught_up("renamed");
	(void)take_caught_up("forever");
	(void)take_caught_up("kept");
	(void)snprintf(janitor.log, sizeof janitor.log, "%s/janitor.log", w.dir);
	janitor.pid = fork();
	if (janitor.pid == 0)
		become_janitor(config_fd, stats_fd, pair[1]);
	(void)close(pair[1]);
	control_fd = pair[0];
}

static void run_sweep(int64_t host_ahead_s, int64_t passed_s)
{
	const int64_t numbers[] = {host_ahead_s, passed_s, jump_s};
	char byte;
	ck_assert(fd_write_all(control_fd, numbers, sizeof numbers) &&
		read(control_fd, &byte, 1) == 1);
}

/* Another daemon runs `renamed`, and keeps the keys of `kept` for ever.  The function claim has
 * registered `claimed`. */
static void begin(void)
{
	world_begin(&w, "janitor");
	start_janitor();
	sql(&w,
		"INSERT INTO consumer (name, queue, keep_s, vhost, key_rule, fingerprint_rule) "
		"SELECT *, '/', 'message_id', 'body' FROM (VALUES ('own', 'a', 3600), "
		"('forever', 'b', 3600), ('kept', 'c', 0), ('moved', 'd', 3600), "
		"('renamed', 'e', 3600), ('claimed', '', 3600)) v");
}

static void end(void)
{
	(void)close(control_fd);
	ck_assert_int_eq(waitpid(janitor.pid, NULL, 0), janitor.pid);
	stats_unmap(stats);
	world_end(&w);
}

/* Returns the consumers that have lost a key in a table. */
static const char *lost(const char *table, const char *key)
{
	return sql_text(&w,
		"SELECT string_agg(name, ' ' ORDER BY id) FROM consumer "
		"WHERE id NOT IN (SELECT consumer FROM %s WHERE key = '%s')",
		table, key);
}

/* Gives all consumers the same two keys, sweeps once, and returns who has lost the old key. */
static const char *sweep(int64_t host_ahead_s, int64_t passed_s)
{
	sql(&w,
		"INSERT INTO inbox SELECT now() - age::interval, id, key::bytea, '' "
		"FROM consumer, (VALUES ('old', '2 h'), ('young', '50 min')) v (key, age) "
		"ON CONFLICT DO NOTHING; "
		"INSERT INTO started SELECT consumer, key, '', 1, 1, at FROM inbox "
		"ON CONFLICT DO NOTHING");
	run_sweep(host_ahead_s, passed_s);
	ck_assert_str_eq(lost("inbox", "young"), "");
	return lost("inbox", "old");
}

START_TEST(only_old_rows_of_its_own_consumers_go_and_none_after_an_error)
{
	begin();
	ck_assert_str_eq(sweep(0, 0), "own claimed");
	ck_assert_str_eq(lost("started", "old"), "own claimed");

	sql(&w, "UPDATE consumer SET keep_s = 0");
	ck_assert_str_eq(sweep(0, 0), "");
	sql(&w, "UPDATE consumer SET keep_s = 3600 WHERE name = 'own'");
	sql(&w, "ALTER FUNCTION forget_messages RENAME TO away");
	ck_assert_str_eq(sweep(0, 0), "");
	sql(&w, "ALTER FUNCTION away RENAME TO forget_messages");
	ck_assert_str_eq(sweep(0, 0), "own");
	sql(&w, "ALTER TABLE consumer RENAME keep_s TO away");
	ck_assert_str_eq(sweep(0, 0), "");
	sql(&w, "ALTER TABLE consumer RENAME away TO keep_s");
	ck_assert_str_eq(sweep(0, 0), "own");
	ck_assert_int_eq(log_lines(&janitor, "event=retention_failed"), 2);
	ck_assert_int_eq(log_lines(&janitor, "forget_messages"), 1);
	end();
}
END_TEST

START_TEST(no_key_goes_while_its_copy_may_wait_in_the_queue)
{
	begin();
	stats_set(own_slot, STATS_caught_up_ms, 0);
	ck_assert_str_eq(sweep(0, 0), "claimed");
	stats_set(own_slot, STATS_caught_up_ms, clock_ms());
	ck_assert_str_eq(sweep(0, HOUR_S * 3 / 2), "claimed");
	stats_set(own_slot, STATS_caught_up_ms, clock_ms() + UINT64_C(1000) * HOUR_S * 5 / 4);
	ck_assert_str_eq(sweep(0, 0), "own claimed");
	end();
}
END_TEST

START_TEST(keys_are_left_to_another_janitor_that_works_for_the_same_consumers)
{
	begin();
	sql(&w,
		"INSERT INTO inbox SELECT now() - interval '2 h', id, int4send(i), '' "
		"FROM consumer, generate_series(1, 20) i WHERE name = 'own'");
	sql(&w, "BEGIN");
	sql(&w,
		"SELECT forget_keys(array_agg(id ORDER BY id), p_most => 5) FROM consumer "
		"WHERE name IN ('own', 'claimed')");
	run_sweep(0, 0);
	ck_assert_int_eq(inbox_rows(&w), 15);
	ck_assert_int_eq(log_lines(&janitor, "event=keys_forgotten"), 0);
	sql(&w, "ROLLBACK");
	run_sweep(0, 0);
	ck_assert_int_eq(inbox_rows(&w), 0);
	ck_assert_int_eq(log_lines(&janitor, "consumer=own keys=20"), 1);
	ck_assert_int_eq(log_lines(&janitor, "event=retention_failed"), 0);
	end();
}
END_TEST

START_TEST(nothing_goes_while_the_clocks_differ_or_for_an_hour_after_a_jump_ahead)
{
	static const struct {
		const char *title;
		int64_t host_ahead_s, passed_s;
		bool deletes;
		int n_warnings;
	} steps[] = {
		{"the server is ahead", -DAY_S, 0, false, 1},
		{"it is still ahead after an hour", -DAY_S, HOUR_S, false, 1},
		{"the host jumps to the time of the server", 0, 0, false, 1},
		{"the jump is 50 minutes old", 0, HOUR_S - 600, false, 1},
		{"the jump is an hour old", 0, 600, true, 1},
		{"the clocks differ by four minutes", 240, 0, true, 1},
		{"the host drifts further ahead", 480, 0, false, 2},
		{"the host jumps ahead", DAY_S, 0, false, 2},
		{"the host jumps back", 0, 0, true, 2},
	};
	begin();
	for (size_t i = 0; i < sizeof steps / sizeof steps[0]; i++) {
		const char *losers = sweep(steps[i].host_ahead_s, steps[i].passed_s);
		ck_assert_msg(strcmp(losers, steps[i].deletes ? "own claimed" : "") == 0,
			"%s: \"%s\"", steps[i].title, losers);
		ck_assert_str_eq(lost("started", "old"), losers);
		ck_assert_int_eq(stats_get(slot, STATS_clock_differs_s) == 0, steps[i].deletes);
		ck_assert_int_eq(log_lines(&janitor, "event=clock_differs"), steps[i].n_warnings);
	}
	ck_assert_int_eq(log_lines(&janitor, "event=retention_failed"), 0);
	end();
}
END_TEST

START_TEST(nothing_goes_after_a_jump_of_the_servers_clock_in_the_middle_of_a_sweep)
{
	begin();
	jump_s = 600;
	ck_assert_str_eq(sweep(0, 0), "");
	jump_s = 0;
	ck_assert_str_eq(sweep(0, 0), "own claimed");
	ck_assert_int_eq(log_lines(&janitor, "the server's clock has jumped ahead"), 1);
	end();
}
END_TEST

UNIT_SUITE_TIMEOUT(120, "integration/janitor",
	only_old_rows_of_its_own_consumers_go_and_none_after_an_error,
	no_key_goes_while_its_copy_may_wait_in_the_queue,
	keys_are_left_to_another_janitor_that_works_for_the_same_consumers,
	nothing_goes_while_the_clocks_differ_or_for_an_hour_after_a_jump_ahead,
	nothing_goes_after_a_jump_of_the_servers_clock_in_the_middle_of_a_sweep)
