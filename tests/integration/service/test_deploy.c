/* SPDX-License-Identifier: MIT */
/* After SIGHUP or inboxctl restart, either the new code of a long-running program runs, or the old
 * code goes on. */
#include "foreground.h"

#include "base/buf.h"
#include "base/fd.h"

#include <fcntl.h>
#include <signal.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <sysexits.h>

#define DIES "echo 'a module is missing' >&2; exit 1"
/* This command waits until the test creates the file `go`. */
#define WAITS "touch waits; until [ -e go ]; do sleep 0.05; done"

static struct world w;
static struct daemon d;

static const char *in_world(const char *name)
{
	static char path[400];
	(void)snprintf(path, sizeof path, "%s/%s", w.dir, name);
	return path;
}

/* Installs a program that runs `start`, and then writes its version as the size of each effect. */
static void deploy(int version, const char *start)
{
	AUTO(free) char *next = xasprintf("%s.new", in_world("program.sh"));
	FILE *f = fopen(next, "w");
	ck_assert_ptr_nonnull(f);
	(void)fprintf(f,
		"cd %s; echo '{\"inboxd\": \"hello\", \"protocol\": 2}'\n%s\n"
		"echo '{\"inboxd\": \"ready\"}'\n"
		"while read -r line; do\n"
		"key=${line#*'\"key\":'}; key=${key#*'\"'}; key=${key%%%%'\"'*}\n"
		"psql -XqAtc \"INSERT INTO %s.effect (key, size) VALUES ('$key', %d)\"\n"
		"echo '{\"outcome\": \"done\"}'; done\n",
		w.dir, start, w.name, version);
	ck_assert_int_eq(fclose(f), 0);
	ck_assert_int_eq(rename(next, in_world("program.sh")), 0);
}

static void configure(int workers)
{
	config_write(&w, "inboxd", "",
		"  main:\n    queue: %s\n    handler: exec\n    workers: %d\n    batch: {max: 2}\n"
		"    options: {long_running: true, command: [/bin/sh, %s]}\n",
		w.queue, workers, in_world("program.sh"));
}

static void begin(int workers)
{
	world_begin(&w, "deploy");
	deploy(1, "");
	configure(workers);
	daemon_start_main(&w, &d);
}

static int64_t version_of_next_message(void)
{
	static int n;
	AUTO(free) char *key = xasprintf("next%d", n++);
	publish_text(&w, key, "x");
	WAIT_FOR(sql_int(&w, "SELECT count(*) FROM effect WHERE key = '%s'", key) == 1, 30);
	return sql_int(&w, "SELECT size FROM effect WHERE key = '%s'", key);
}

static void reload(const char *event)
{
	const int before = log_lines(&d, event);
	ck_assert_int_eq(kill(d.pid, SIGHUP), 0);
	WAIT_FOR(log_lines(&d, event) > before, 60);
}

static void restart(int code, const char *says)
{
	ck_assert_msg(inboxctl(&w, "inboxd", ARGS("restart", "main")) == code, "%.2000s", said);
	HAS_SAID(says);
}

static pid_t begin_restart(void)
{
	const pid_t pid = fork();
	if (pid == 0) {
		const int out = open(in_world("restart.out"), O_WRONLY | O_CREAT | O_APPEND, 0600);
		(void)dup2(out, STDOUT_FILENO);
		(void)dup2(out, STDERR_FILENO);
		(void)execl(built("inboxctl"), "inboxctl", "-c", d.config, "restart", "main", NULL);
		_exit(EX_OSERR);
	}
	return pid;
}

static void end_restart(pid_t pid, int code, const char *says)
{
	int status = 0;
	ck_assert_int_eq(waitpid(pid, &status, 0), pid);
	file_read(in_world("restart.out"), said, sizeof said);
	ck_assert_msg(WIFEXITED(status) && WEXITSTATUS(status) == code, "%.2000s", said);
	HAS_SAID(says);
}

static void await_waiting_program(void)
{
	WAIT_FOR(unlink(in_world("waits")) == 0, 30);
}

/* ---- reload ---------------------------------------------------------------------------------- */

START_TEST(a_reload_whose_program_dies_changes_nothing)
{
	begin(1);
	const pid_t worker = role_pid(&d, "inboxd: worker main 1");
	deploy(2, DIES);
	reload("event=reloaded"); /* the consumer is unchanged, so its program is not tried */
	configure(2);
	reload("event=reload_refused");
	ck_assert_int_eq(log_lines(&d, "event=program_failed"), 1);
	ck_assert_int_eq(version_of_next_message(), 1);
	ck_assert_int_eq(role_pid(&d, "inboxd: worker main 1"), worker);
	deploy(3, "");
	reload("event=reloaded");
	WAIT_FOR(role_pid(&d, "inboxd: worker main 2") != 0, 30);
	ck_assert_int_eq(version_of_next_message(), 3);
	world_end(&w);
}
END_TEST

START_TEST(while_a_reload_waits_for_a_program_the_supervisor_goes_on)
{
	begin(1);
	deploy(2, WAITS);
	configure(2);
	ck_assert_int_eq(kill(d.pid, SIGHUP), 0);
	await_waiting_program();
	deploy(3, "");
	role_kill(&d, "inboxd: worker main 1");
	ck_assert_int_eq(version_of_next_message(), 3);
	ck_assert_int_eq(log_lines(&d, "event=reload"), 0);
	reload("event=reloaded"); /* this reload replaces the one that waits */
	deploy(4, WAITS);
	configure(1);
	ck_assert_int_eq(kill(d.pid, SIGHUP), 0);
	await_waiting_program();
	ck_assert_int_eq(daemon_stop(&d), 0);
	ck_assert_int_eq(log_lines(&d, "event=reload"), 1);
	world_end(&w);
}
END_TEST

START_TEST(a_database_that_is_away_refuses_a_restart_but_no_reload)
{
	begin(1);
	postgres_stop(&w, "fast");
	restart(EX_UNAVAILABLE, "no worker was stopped");
	configure(2);
	reload("event=reloaded");
	ck_assert_int_eq(log_lines(&d, "event=program_not_checked"), 1);
	postgres_start(&w);
	ck_assert_int_eq(version_of_next_message(), 1);
	world_end(&w);
}
END_TEST

START_TEST(a_daemon_starts_although_its_program_dies_and_takes_the_repair)
{
	world_begin(&w, "deploy");
	deploy(1, DIES);
	configure(2);
	daemon_start(&w, "inboxd", &d);
	WAIT_FOR(log_lines(&d, "event=worker_down") != 0, 30);
	deploy(2, "");
	restart(EX_OK, "is restarted");
	ck_assert_int_eq(version_of_next_message(), 2);
	world_end(&w);
}
END_TEST

/* ---- restart --------------------------------------------------------------------------------- */

START_TEST(restarts_under_load_lose_and_blame_no_message)
{
	enum { N = 300 };
	begin(2);
	publish_many(&w, w.queue, "m", N);
	WAIT_FOR(effects(&w) != 0, 30);
	deploy(2, "");
	restart(EX_OK, "worker 2 of 2 is ready");
	const int64_t old = sql_int(&w, "SELECT count(*) FROM effect WHERE size = 1");
	restart(EX_OK, "is restarted");
	all_once(&w, N);
	ck_assert_int_lt(old, N);
	ck_assert_int_eq(sql_int(&w, "SELECT count(*) FROM effect WHERE size = 1"), old);
	ck_assert_int_eq(log_lines(&d, "reason=restart"), 4);
	ck_assert_int_eq(log_lines(&d, "event=process_died"), 0);
	ck_assert_int_eq(log_lines(&d, "event=given_back"), 0);
	nobody_was_blamed(&w, &d);
	world_end(&w);
}
END_TEST

START_TEST(messages_wait_for_the_slow_start_of_the_only_worker)
{
	enum { N = 20 };
	begin(1);
	deploy(2, "mkdir once || { " WAITS "; }");
	const pid_t pid = begin_restart();
	await_waiting_program();
	publish_many(&w, w.queue, "m", N);
	WAIT_FOR(log_lines(&d, "event=paused") == 1, 30);
	touch(in_world("go"));
	end_restart(pid, EX_OK, "is restarted");
	all_once(&w, N);
	nobody_was_blamed(&w, &d);
	world_end(&w);
}
END_TEST

START_TEST(code_that_does_not_start_stops_not_even_the_only_worker)
{
	begin(1);
	deploy(2, DIES);
	restart(1, "a module is missing");
	ck_assert_ptr_null(strstr(said, "inherited"));
	ck_assert_int_eq(version_of_next_message(), 1);
	ck_assert_int_eq(log_lines(&d, "event=worker_recycled"), 0);
	world_end(&w);
}
END_TEST

START_TEST(code_that_starts_only_on_trial_costs_one_worker)
{
	begin(3);
	restart(EX_OK, "is restarted"); /* all three workers are ready after this */
	deploy(2, "mkdir once || { " DIES "; }");
	restart(1, "a module is missing");
	HAS_SAID("2 of 3 workers were not stopped");
	ck_assert_int_eq(version_of_next_message(), 1);
	world_end(&w);
}
END_TEST

START_TEST(the_programs_of_routes_are_restarted_and_a_pause_holds)
{
	world_begin(&w, "deploy");
	deploy(1, "");
	config_write(&w, "inboxd", "",
		"  main:\n    queue: %s\n    route: message_id\n    routes:\n      other: ignore\n"
		"      third: {handler: sql, options: {statement: SELECT 1}}\n"
		"      \"#\": {handler: exec, options: {long_running: true, command: [/bin/sh, "
		"%s]}}\n",
		w.queue, in_world("program.sh"));
	daemon_start_main(&w, &d);
	inboxctl_ok(&w, ARGS("pause", "main"));
	WAIT_FOR(log_lines(&d, "event=paused_by_operator") == 1, 30);
	publish_text(&w, "paused", "x");
	deploy(2, DIES);
	restart(1, "a module is missing");
	deploy(3, "");
	restart(EX_OK, "is restarted");
	ck_assert_int_eq(effects(&w), 0);
	inboxctl_ok(&w, ARGS("resume", "main"));
	WAIT_FOR(sql_int(&w, "SELECT count(*) FROM effect WHERE size = 3") == 1, 30);
	world_end(&w);
}
END_TEST

START_TEST(a_second_restart_waits_for_the_first_and_takes_the_newer_code)
{
	begin(2);
	deploy(2, WAITS);
	const pid_t first = begin_restart();
	await_waiting_program();
	deploy(3, "");
	const pid_t second = begin_restart();
	ck_assert_int_eq(version_of_next_message(), 1);
	touch(in_world("go"));
	end_restart(first, EX_OK, "is restarted");
	end_restart(second, EX_OK, "is restarted");
	ck_assert_int_eq(log_lines(&d, "reason=restart"), 4);
	ck_assert_int_eq(version_of_next_message(), 3);
	world_end(&w);
}
END_TEST

START_TEST(a_restart_follows_a_reload_and_ends_with_its_consumer_or_the_daemon)
{
	begin(1);
	deploy(2, WAITS);
	pid_t pid = begin_restart();
	await_waiting_program();
	deploy(3, "");
	configure(2);
	reload("event=reloaded");
	end_restart(pid, EX_OK, "beginning again");
	deploy(4, WAITS);
	pid = begin_restart();
	await_waiting_program();
	config_write(&w, "inboxd", "",
		"  other: {queue: %s, handler: sql, options: {statement: SELECT 1}}\n", w.queue);
	reload("event=reloaded");
	end_restart(pid, 1, "a reload has removed the consumer");
	deploy(5, "");
	configure(1);
	reload("event=reloaded");
	deploy(6, WAITS);
	const int before = log_lines(&d, "event=restarting");
	pid = begin_restart();
	WAIT_FOR(log_lines(&d, "event=restarting") > before, 30);
	ck_assert_int_eq(kill(d.pid, SIGTERM), 0);
	end_restart(pid, EX_UNAVAILABLE, "inboxd is stopping");
	touch(in_world("go"));
	world_end(&w);
}
END_TEST

START_TEST(a_restart_says_what_it_lacks)
{
	struct stat st;
	begin(1);
	ck_assert_int_eq(inboxctl(&w, "inboxd", ARGS("restart")), EX_USAGE);
	ck_assert_int_eq(inboxctl(&w, "inboxd", ARGS("restart", "main", "mian")), EX_CONFIG);
	HAS_SAID("consumer \"main\" is restarted");
	HAS_SAID("no consumer \"mian\", only: main");
	inboxctl_ok(&w, ARGS("complete", "--", "restart", "m"));
	HAS_SAID("main\t");
	ck_assert_int_eq(stat(in_world("inboxd.run/control"), &st), 0);
	ck_assert_int_eq(st.st_mode & 0777, 0600);
	if (geteuid() != 0) {
		ck_assert_int_eq(chmod(in_world("inboxd.run/control"), 0), 0);
		restart(EX_NOPERM, "run this as root, or as the user of inboxd");
	}
	ck_assert_int_eq(daemon_stop(&d), 0);
	restart(EX_UNAVAILABLE, "no inboxd runs");
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(180, "integration/deploy", a_reload_whose_program_dies_changes_nothing,
	SLOW(while_a_reload_waits_for_a_program_the_supervisor_goes_on),
	a_database_that_is_away_refuses_a_restart_but_no_reload,
	a_daemon_starts_although_its_program_dies_and_takes_the_repair,
	SLOW(restarts_under_load_lose_and_blame_no_message),
	SLOW(messages_wait_for_the_slow_start_of_the_only_worker),
	code_that_does_not_start_stops_not_even_the_only_worker,
	code_that_starts_only_on_trial_costs_one_worker,
	SLOW(the_programs_of_routes_are_restarted_and_a_pause_holds),
	a_second_restart_waits_for_the_first_and_takes_the_newer_code,
	SLOW(a_restart_follows_a_reload_and_ends_with_its_consumer_or_the_daemon),
	a_restart_says_what_it_lacks)
