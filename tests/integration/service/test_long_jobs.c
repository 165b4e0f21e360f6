/* SPDX-License-Identifier: MIT */
/* A program with `commit: real` finishes, and runs only once, whatever happens around its worker.
 */
#include "foreground.h"

#include "base/buf.h"
#include "base/fd.h"

#include <fcntl.h>
#include <signal.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <sysexits.h>

#define USUAL "workers: 2, handler_timeout: 10m"
#define WAITS "event=waiting_for_programs"

/* A job beats ten times a second.  Without real commits, a stop kills it within LONG_BEATS. */
enum { LONG_BEATS = 30 };

static struct world w;
static struct daemon d;
static bool is_long_running;

static const char *in_world(const char *name)
{
	static char path[400];
	(void)snprintf(path, sizeof path, "%s/%s", w.dir, name);
	return path;
}

/* The job commits a row, beats until the file `go` exists, and commits another row. */
static void write_program(void)
{
	FILE *f = fopen(in_world("program.sh"), "w");
	ck_assert_ptr_nonnull(f);
	(void)fprintf(f,
		"set -e; cd %s\n"
		"note() { psql -Xqc \"INSERT INTO %s.effect (key) VALUES ('$1')\"; }\n"
		"job() { note begun; until [ -e go ]; do touch beat; sleep 0.1; done; note ended; "
		"}\n"
		"%s\n",
		w.dir, w.name,
		is_long_running ? "while read -r _; do job; echo '{\"outcome\": \"done\"}'; done"
				: "job");
	ck_assert_int_eq(fclose(f), 0);
}

static void configure(const char *name, const char *options)
{
	AUTO(free) char *command = xasprintf("[/bin/sh, %s]", in_world("program.sh"));
	config_write(&w, "inboxd", "stop_timeout: 100ms\n",
		"  %s: {queue: %s, handler: exec, commit: real, %s,\n"
		"    options: {long_running: %s, command: %s}}\n",
		name, w.queue, options, is_long_running ? "true" : "false", command);
}

static void await_beats(int n)
{
	(void)unlink(in_world("beat"));
	for (int i = 0; i < n; i++)
		WAIT_FOR(unlink(in_world("beat")) == 0, 10);
}

static void start(const char *options)
{
	write_program();
	configure("main", options);
	daemon_start_main(&w, &d);
}

static void begin_job(void)
{
	publish_text(&w, "job", "x");
	await_beats(1);
	ck_assert_str_eq(effects_in_order(&w), "begun");
}

static void begin(const char *options)
{
	world_begin(&w, "long");
	start(options);
	begin_job();
}

static void signal_and_await(pid_t pid, int number, const char *event)
{
	const int before = log_lines(&d, event);
	ck_assert_int_ne(pid, 0);
	ck_assert_int_eq(kill(pid, number), 0);
	WAIT_FOR(log_lines(&d, event) > before, 20);
}

static void assert_done_once(void)
{
	ck_assert_str_eq(effects_in_order(&w), "begun ended");
	ck_assert_int_eq(inbox_rows(&w), 1);
	ck_assert_int_eq(log_lines(&d, "event=interrupted"), 0);
	nobody_was_blamed(&w, &d);
}

static void finish_and_exit(void)
{
	touch(in_world("go"));
	ck_assert_int_eq(daemon_wait(&d, 20), EX_OK);
	assert_done_once();
}

static void finish_and_go_on(void)
{
	await_beats(LONG_BEATS);
	touch(in_world("go"));
	WAIT_FOR(is_settled(w.queue), 30);
	assert_done_once();
	publish_text(&w, "next", "x");
	WAIT_FOR(inbox_rows(&w) == 2, 30);
}

/* ---- stop ------------------------------------------------------------------------------------ */

START_TEST(a_stop_waits_for_the_job_and_begins_no_other)
{
	begin(USUAL);
	signal_and_await(d.pid, SIGTERM, "event=draining");
	publish_text(&w, "next", "x");
	WAIT_FOR(log_lines(&d, WAITS) == 1, 10);
	finish_and_exit();
	WAIT_FOR(queue_state(w.queue).ready == 1, 10);
	world_end(&w);
}
END_TEST

/* A terminal signals the whole process group. */
START_TEST(ctrl_c_waits_for_a_long_running_program_while_the_outbox_works)
{
	is_long_running = true;
	begin(USUAL ", outbox: true");
	signal_and_await(-d.pid, SIGINT, WAITS);
	await_beats(LONG_BEATS);
	ck_assert_int_ne(role_pid(&d, "inboxd: publisher"), 0);
	finish_and_exit();
	world_end(&w);
}
END_TEST

static bool is_told(int fd, const char *beginning)
{
	char text[4096] = "";
	return recv(fd, text, sizeof text - 1, 0) > 0 && strstr(text, beginning) == text;
}

START_TEST(systemd_is_asked_to_wait_and_its_watchdog_is_served)
{
	struct sockaddr_un address = {.sun_family = AF_UNIX};
	world_begin(&w, "long");
	const int n = snprintf(address.sun_path, sizeof address.sun_path, "@%s", w.name);
	const socklen_t size = (socklen_t)(offsetof(struct sockaddr_un, sun_path) + (size_t)n);
	ck_assert_int_eq(setenv("NOTIFY_SOCKET", address.sun_path, 1), 0);
	ck_assert_int_eq(setenv("WATCHDOG_USEC", "30000000", 1), 0);
	start(USUAL);
	begin_job();
	signal_and_await(d.pid, SIGTERM, WAITS);
	/* The socket exists only while it is read, because a full socket blocks the daemon. */
	const int fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	address.sun_path[0] = '\0';
	ck_assert_int_eq(bind(fd, (struct sockaddr *)&address, size), 0);
	for (int i = 0; i < 3; i++) {
		WAIT_FOR(is_told(fd, "EXTEND_TIMEOUT_USEC=30100000"), 10);
		WAIT_FOR(is_told(fd, "WATCHDOG=1"), 10);
	}
	(void)close(fd);
	finish_and_exit();
	world_end(&w);
}
END_TEST

START_TEST(a_second_signal_ends_the_wait)
{
	begin(USUAL);
	signal_and_await(d.pid, SIGTERM, WAITS);
	ck_assert_int_eq(daemon_stop(&d), EX_OK);
	daemon_start_main(&w, &d);
	wait_for_parked_states(&w, "job unresolved");
	world_end(&w);
}
END_TEST

START_TEST(handler_timeout_ends_the_wait)
{
	begin("handler_timeout: 6s");
	signal_and_await(d.pid, SIGTERM, WAITS);
	ck_assert_int_eq(daemon_wait(&d, 20), EX_OK);
	ck_assert_str_eq(parked_states(&w), "job unresolved");
	world_end(&w);
}
END_TEST

/* ---- reload and restart ---------------------------------------------------------------------- */

START_TEST(reloads_wait_with_the_time_limit_that_the_job_began_with)
{
	begin(USUAL);
	configure("main", "handler_timeout: 100ms");
	signal_and_await(d.pid, SIGHUP, WAITS);
	config_main(&w, "    workers: 1\n"); /* This configuration has another handler. */
	signal_and_await(d.pid, SIGHUP, "event=reloaded");
	finish_and_go_on();
	ck_assert_str_eq(effects_in_order(&w), "begun ended next");
	world_end(&w);
}
END_TEST

START_TEST(the_job_of_a_removed_consumer_finishes_even_during_a_stop)
{
	begin(USUAL);
	configure("other", USUAL);
	signal_and_await(d.pid, SIGHUP, WAITS);
	signal_and_await(d.pid, SIGTERM, "event=stopping");
	await_beats(LONG_BEATS);
	finish_and_exit();
	world_end(&w);
}
END_TEST

static bool has_restart_said(const char *text)
{
	file_read(in_world("restart.out"), said, sizeof said);
	return strstr(said, text) != NULL;
}

START_TEST(a_restart_says_that_it_waits)
{
	int status = 0;
	is_long_running = true;
	begin(USUAL);
	AUTO(fd) int out = open(in_world("restart.out"), O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
	const pid_t pid = fork();
	if (pid == 0) {
		(void)dup2(out, STDOUT_FILENO);
		(void)dup2(out, STDERR_FILENO);
		(void)execl(built("inboxctl"), "inboxctl", "-c", d.config, "restart", "main", NULL);
		_exit(EX_OSERR);
	}
	WAIT_FOR(has_restart_said("to finish its message"), 20);
	finish_and_go_on();
	ck_assert_int_eq(waitpid(pid, &status, 0), pid);
	ck_assert_int_eq(status, 0);
	world_end(&w);
}
END_TEST

START_TEST(a_worker_is_recycled_after_its_job)
{
	is_long_running = true;
	begin(USUAL ", worker: {recycle_after: 1}");
	finish_and_go_on();
	WAIT_FOR(log_lines(&d, "reason=recycle_after") != 0, 10);
	world_end(&w);
}
END_TEST

/* ---- failures -------------------------------------------------------------------------------- */

START_TEST(the_job_outlives_connections_to_the_broker)
{
	begin(USUAL ", interrupted: retry");
	for (int i = 0; i < 4; i++) {
		const int before = log_lines(&d, "event=consuming");
		close_consuming_connection(w.queue);
		WAIT_FOR(log_lines(&d, "event=consuming") > before, 30);
		await_beats(3);
	}
	finish_and_go_on();
	world_end(&w);
}
END_TEST

START_TEST(the_job_outlives_the_consumer_timeout_of_the_broker)
{
	world_begin(&w, "long");
	(void)broker_eval("application:set_env(rabbit, consumer_timeout, 2000), "
			  "application:set_env(rabbit, channel_tick_interval, 500)");
	start(USUAL);
	begin_job();
	WAIT_FOR(log_lines(&d, "PRECONDITION_FAILED") != 0, 20);
	finish_and_go_on();
	world_end(&w);
}
END_TEST

START_TEST(the_job_outlives_its_consumer_process)
{
	begin(USUAL);
	signal_and_await(role_pid(&d, "inboxd: consumer main"), SIGKILL, WAITS);
	finish_and_go_on();
	world_end(&w);
}
END_TEST

START_TEST(the_job_outlives_its_consumer_process_during_a_stop)
{
	begin(USUAL);
	signal_and_await(d.pid, SIGTERM, WAITS);
	role_kill(&d, "inboxd: consumer main");
	await_beats(LONG_BEATS);
	finish_and_exit();
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(120, "integration/long_jobs", a_stop_waits_for_the_job_and_begins_no_other,
	SLOW(ctrl_c_waits_for_a_long_running_program_while_the_outbox_works),
	SLOW(systemd_is_asked_to_wait_and_its_watchdog_is_served),
	SLOW(a_second_signal_ends_the_wait), SLOW(handler_timeout_ends_the_wait),
	SLOW(reloads_wait_with_the_time_limit_that_the_job_began_with),
	SLOW(the_job_of_a_removed_consumer_finishes_even_during_a_stop),
	SLOW(a_restart_says_that_it_waits), SLOW(a_worker_is_recycled_after_its_job),
	SLOW(the_job_outlives_connections_to_the_broker),
	SLOW(the_job_outlives_the_consumer_timeout_of_the_broker),
	SLOW(the_job_outlives_its_consumer_process),
	SLOW(the_job_outlives_its_consumer_process_during_a_stop))
