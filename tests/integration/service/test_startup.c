/* SPDX-License-Identifier: MIT */
/* Tests the start of the daemon: how many processes it may have, and which failures are tried
 * again. */
#include "foreground.h"

#include "base/fd.h"
#include "stats/stats.h"

#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <sys/resource.h>
#include <sysexits.h>

static struct world w;
static struct daemon d;

/* Configures consumers that have n processes in all. */
static void configure_processes(const char *more, const char *options, int n)
{
	AUTO(buf) struct buf consumers = {0};
	for (int i = 0; n != 0; i++) {
		const int own = n <= 65 ? n : 60;
		buf_addf(&consumers,
			"  c%d: {queue: %s.%d, workers: %d, handler: sql, %s"
			"options: {statement: SELECT 1}}\n",
			i, w.queue, i, own - 1, options);
		n -= own;
	}
	config_write(&w, "inboxd", more, "%s", buf_str(&consumers));
}

START_TEST(the_check_counts_the_processes_of_all_roles)
{
	static const struct {
		const char *more, *options;
		int others; /* counts the supervisor, the janitors and so on */
	} cases[] = {
		{"", "", 3},
		{"web: {listen: 9419}\n", "", 4},
		{"traces: {endpoint: 'http://localhost:4318'}\n", "", 4},
		{"", "reply: true, ", 4},
		{"databases: {default: {}, b: {outbox: true}}\n", "", 6},
	};
	world_begin(&w, "processes");
	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		configure_processes(cases[i].more, cases[i].options, STATS_SLOTS - cases[i].others);
		ck_assert_msg(run_inboxd(&w, "inboxd", ARGS("--check")) == EX_OK, "%s", said);
		configure_processes(
			cases[i].more, cases[i].options, STATS_SLOTS - cases[i].others + 1);
		ck_assert_int_eq(run_inboxd(&w, "inboxd", ARGS("--check")), EX_CONFIG);
		HAS_SAID(".workers: the configuration needs 1025 processes, and a daemon has at "
			 "most 1024");
	}
	daemon_start(&w, "inboxd", &d);
	ck_assert_int_eq(daemon_wait(&d, 30), EX_CONFIG);
	world_end(&w);
}
END_TEST

START_TEST(the_check_explains_the_slips_in_addresses)
{
	static const struct {
		const char *more, *says;
		int code;
	} cases[] = {
		{"brokers: {b: {uri: 'amqp://localhost/?heartbeat=5'}}\n",
			"means the virtual host with the empty name", EX_OK},
		{"databases: {d: {conninfo: '${URL}'}}\n", "unknown parameter \"schema\"",
			EX_CONFIG},
	};
	world_begin(&w, "addresses");
	ck_assert_int_eq(setenv("URL", "postgresql://localhost/shop?schema=public", 1), 0);
	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		config_write(&w, "inboxd", cases[i].more,
			"  a: {queue: %s, handler: sql, options: {statement: SELECT 1}}\n",
			w.queue);
		ck_assert_int_eq(run_inboxd(&w, "inboxd", ARGS("--check")), cases[i].code);
		HAS_SAID(cases[i].says);
	}
	world_end(&w);
}
END_TEST

START_TEST(the_check_counts_the_parameters_of_each_statement)
{
	static const char *const places[][3] = {
		{"statement: SELECT 1, ", "", "options.parameters: has 1025 sources"},
		{"statements: [{statement: SELECT 1}, {statement: SELECT 2, ", "}]",
			"options.statements.1.parameters: has 1025 sources"}};
	AUTO(buf) struct buf sources = {0};
	world_begin(&w, "parameters");
	for (int i = 1; i < 1024; i++)
		buf_add_str(&sources, ", body");
	for (size_t i = 0; i < 2 * sizeof places / sizeof places[0]; i++) {
		const bool is_beyond = i % 2 != 0;
		config_write(&w, "inboxd", "",
			"  a: {queue: %s, handler: sql, options: {%sparameters: [body%s%s]%s}}\n",
			w.queue, places[i / 2][0], is_beyond ? ", body" : "", buf_str(&sources),
			places[i / 2][1]);
		ck_assert_int_eq(
			run_inboxd(&w, "inboxd", ARGS("--check")), is_beyond ? EX_CONFIG : EX_OK);
		HAS_SAID(is_beyond ? places[i / 2][2] : "ok");
	}
	world_end(&w);
}
END_TEST

START_TEST(a_low_soft_limit_of_open_files_holds_for_handlers_only)
{
	enum { FILES = 32, CONSUMERS = 8 };
	AUTO(buf) struct buf consumers = {0};
	struct rlimit given, low;
	world_begin(&w, "files");
	for (int i = 0; i < CONSUMERS; i++)
		buf_addf(&consumers,
			"  c%d: {queue: %s, identity: all, handler: effect, "
			"options: {table: %s.effect}}\n",
			i, w.queue, w.name);
	config_write(&w, "inboxd", "", "%s", buf_str(&consumers));
	ck_assert_int_eq(getrlimit(RLIMIT_NOFILE, &given), 0);
	low = (struct rlimit){FILES, given.rlim_max};
	ck_assert_int_eq(setrlimit(RLIMIT_NOFILE, &low), 0);
	daemon_start(&w, "inboxd", &d);
	ck_assert_int_eq(setrlimit(RLIMIT_NOFILE, &given), 0);
	WAIT_FOR(log_lines(&d, "event=consuming") == CONSUMERS || log_lines(&d, "level=error") != 0,
		60);
	ck_assert_int_eq(log_lines(&d, "level=error"), 0);
	ck_assert_int_eq(prlimit(role_pid(&d, "inboxd: worker c0"), RLIMIT_NOFILE, NULL, &low), 0);
	ck_assert_uint_eq(low.rlim_cur, FILES);
	world_end(&w);
}
END_TEST

/* Returns a child of the process, or 0 if it has none. */
static pid_t child_of(pid_t pid)
{
	char text[64] = "";
	AUTO(free) char *path = xasprintf("/proc/%d/task/%d/children", pid, pid);
	AUTO(fd) int fd = open(path, O_RDONLY | O_CLOEXEC);
	return fd >= 0 && read(fd, text, sizeof text - 1) > 0 ? (pid_t)strtol(text, NULL, 10) : 0;
}

START_TEST(a_start_whose_check_is_killed_may_be_tried_again)
{
	static const struct {
		/* The signal goes to the handler's process, not to the whole check. */
		bool is_handler;
		int signal, code;
	} cases[] = {{false, SIGKILL, EX_TEMPFAIL}, {true, SIGKILL, EX_TEMPFAIL},
		{true, SIGABRT, EX_CONFIG}};
	world_begin(&w, "killed");
	config_write(&w, "inboxd", "", "  main: {queue: %s, handler: check_hangs}\n", w.queue);
	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		pid_t check = 0, handler = 0;
		daemon_start(&w, "inboxd", &d);
		WAIT_FOR((check = child_of(d.pid)) != 0 && (handler = child_of(check)) != 0, 15);
		ck_assert_int_eq(kill(cases[i].is_handler ? handler : check, cases[i].signal), 0);
		ck_assert_int_eq(daemon_wait(&d, 30), cases[i].code);
	}
	world_end(&w);
}
END_TEST

START_TEST(a_start_before_a_secret_is_written_may_be_tried_again)
{
	static const struct {
		const char *options, *other;
		int code;
	} cases[] = {
		{"header_files: {file: '${DIR}/token'}", "", EX_TEMPFAIL},
		{"header_files: [{name: A, file: '${DIR}/token'}]", "", EX_TEMPFAIL},
		{"tls: {ca: '${DIR}/ca.pem'}", "", EX_TEMPFAIL},
		{"tls: {cert: '${DIR}/me.pem', key: '${DIR}/me.key'}", "", EX_TEMPFAIL},
		{"header_files: {file: token}", "", EX_CONFIG},
		{"method: SEND", "", EX_CONFIG},
		{"header_files: {file: '${DIR}/token'}", "  b: {queue: b, handler: sql}\n",
			EX_CONFIG},
	};
	world_begin(&w, "unwritten");
	ck_assert_int_eq(setenv("DIR", w.dir, 1), 0);
	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		config_write(&w, "inboxd", "",
			"  a: {queue: %s, handler: http, options: {url: 'https://localhost/', "
			"%s}}\n%s",
			w.queue, cases[i].options, cases[i].other);
		ck_assert_int_eq(run_inboxd(&w, "inboxd", ARGS("--check")), EX_CONFIG);
		daemon_start(&w, "inboxd", &d);
		ck_assert_msg(daemon_wait(&d, 30) == cases[i].code, "%s", cases[i].options);
	}
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(120, "integration/startup", the_check_counts_the_processes_of_all_roles,
	the_check_explains_the_slips_in_addresses,
	the_check_counts_the_parameters_of_each_statement,
	a_low_soft_limit_of_open_files_holds_for_handlers_only,
	a_start_whose_check_is_killed_may_be_tried_again,
	a_start_before_a_secret_is_written_may_be_tried_again)
