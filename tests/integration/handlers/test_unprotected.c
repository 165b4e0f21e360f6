/* SPDX-License-Identifier: MIT */
/* Tests work that goes around the message's transaction. */
#include "harness.h"

#include "base/buf.h"
#include "base/fd.h"

#include <errno.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

static struct world w;
static struct daemon d;

/* The id of a message says how it writes.  A connection of its own stays open for a while, as that
 * of an application does. */
static const char program[] =
	"import json, os, sys, time, psycopg2\n"
	"def do(act):\n"
	"  if 'relay' in act: relay.cursor().execute('SELECT 1'); relay.commit()\n"
	"  if 'tcp' in act or 'unix' in act:\n"
	"    own = psycopg2.connect(os.environ['TCP' if 'tcp' in act else 'UNIX'])\n"
	"    time.sleep(0.5)\n"
	"    own.close()\n"
	"  if 'raises' in act: sys.exit(1)\n"
	"relay = psycopg2.connect('')\n"
	"if 'INBOXD_MESSAGE_ID' in os.environ: do(os.environ['INBOXD_MESSAGE_ID'])\n"
	"else:\n"
	"  for line in sys.stdin:\n"
	"    do(json.loads(line)['message']['properties']['message_id'])\n"
	"    print('ok', flush=True)\n";

static void write_file(const char *name, const char *text)
{
	AUTO(free) char *path = xasprintf("%s/%s", w.dir, name);
	FILE *f = fopen(path, "we");
	ck_assert(f != NULL && fputs(text, f) >= 0 && fclose(f) == 0);
}

static void configure(const char *more, bool is_long_running)
{
	AUTO(free) char *lines = xasprintf(
		"%s    retry: {immediate: 0, delays: []}\n"
		"    options: {command: [/usr/bin/python3, %s/program.py], long_running: %s}\n",
		more, w.dir, is_long_running ? "true" : "false");
	write_file("program.py", program);
	ck_assert_int_eq(setenv("TCP", environment("INBOXD_TEST_CONNINFO"), 1), 0);
	ck_assert_int_eq(setenv("UNIX", environment("INBOXD_TEST_ADMIN_CONNINFO"), 1), 0);
	config_handler(&w, "exec", lines);
}

static bool says(const char *text, const char *const arguments[])
{
	(void)inboxctl(&w, "inboxd", arguments);
	return strstr(said, text) != NULL;
}

static void run(const char *id)
{
	int64_t before = inbox_rows(&w) + parked(&w, NULL);
	publish_text(&w, id, "x");
	WAIT_FOR(inbox_rows(&w) + parked(&w, NULL) == before + 1, 30);
}

START_TEST(it_shows_everywhere_until_it_is_allowed)
{
	world_begin(&w, "shows");
	configure("    unprotected: warn\n", false);
	daemon_start_main(&w, &d);
	run("relay");
	ck_assert(!says("unprotected", ARGS("status")));
	ck_assert(!says("did not go through", ARGS("doctor")));
	run("nothing");
	run("relay tcp");
	WAIT_FOR(says("inboxd_unprotected_total{consumer=\"main\"} 2\n", ARGS("metrics")), 10);
	ck_assert(says("reason: unprotected: the work of 2 messages", ARGS("status")));
	ck_assert(says("the work of 2 messages did not go through", ARGS("doctor")));
	ck_assert_int_eq(log_lines(&d, "level=warning event=unprotected"), 1);

	configure("    unprotected: allow\n", false);
	ck_assert_int_eq(kill(d.pid, SIGHUP), 0);
	WAIT_FOR(!says("unprotected", ARGS("status")), 30);
	run("tcp");
	ck_assert(says("inboxd_unprotected_total{consumer=\"main\"} 0\n", ARGS("metrics")));
	world_end(&w);
}
END_TEST

static void expect_failures(bool is_long_running)
{
	static const char *const cases[][2] = {{"nothing", "without a statement through PGHOST"},
		{"relay tcp", "a connection of its own"}, {"relay", NULL},
		{"tcp raises", "check it before a retry"}};
	world_begin(&w, "fails");
	configure("    unprotected: fail\n", is_long_running);
	daemon_start_main(&w, &d);
	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		run(cases[i][0]);
		const char *detail = sql_text(&w,
			"SELECT state || ': ' || detail FROM parked WHERE key = key_of('%s')",
			cases[i][0]);
		/* A long-running program that ends is interrupted. */
		const char *state = is_long_running && i == 3 ? "unresolved" : "failed";
		ck_assert_msg(cases[i][1] != NULL ? strstr(detail, state) == detail &&
					strstr(detail, cases[i][1]) != NULL
						  : detail[0] == '\0',
			"%s: %s", cases[i][0], detail);
		(void)inboxctl(&w, "inboxd", ARGS("resume", "main"));
	}
	world_end(&w);
}

START_TEST(it_can_fail_the_message)
{
	expect_failures(false);
}
END_TEST

START_TEST(it_can_fail_the_message_of_a_long_running_program)
{
	expect_failures(true);
}
END_TEST

START_TEST(a_trial_does_not_call_it_done)
{
	world_begin(&w, "trial");
	configure("    unprotected: warn\n", false);
	write_file("body", "x");
	AUTO(free) char *body = xasprintf("%s/body", w.dir);
	ck_assert_int_eq(
		inboxctl(&w, "inboxd", ARGS("try", "main", body, "--body", "--id", "relay")), 0);
	ck_assert_int_eq(
		inboxctl(&w, "inboxd", ARGS("try", "main", body, "--body", "--id", "relay tcp")),
		0);
	ck_assert_ptr_nonnull(strstr(said, "outcome      unprotected"));
	configure("    unprotected: fail\n", false);
	ck_assert_int_eq(
		inboxctl(&w, "inboxd", ARGS("try", "main", body, "--body", "--id", "none")), 1);
	ck_assert_ptr_nonnull(strstr(said, "all else was rolled back"));
	config_handler(&w, "exec",
		"    options: {command: [/bin/true], environment: {DATABASE_URL: "
		"'postgresql:///x'}}\n");
	ck_assert(says("replaces DATABASE_URL", ARGS("doctor")));
	world_end(&w);
}
END_TEST

START_TEST(a_unix_socket_is_seen_where_the_system_allows_it)
{
	AUTO(fd) int self = (int)syscall(SYS_pidfd_open, getpid(), 0);
	AUTO(fd) int copy = (int)syscall(SYS_pidfd_getfd, self, self, 0);
	SKIP_UNLESS(copy >= 0, "pidfd_getfd");
	world_begin(&w, "unix");
	configure("    unprotected: fail\n", false);
	daemon_start_main(&w, &d);
	run("relay unix");
	ck_assert_ptr_nonnull(strstr(sql_text(&w, "SELECT detail FROM parked"), "of its own"));
	world_end(&w);
}
END_TEST

/* Forbids this process and its children to copy the descriptors of other processes, as the systemd
 * unit does. */
static bool forbid_copies_of_descriptors(void)
{
	struct sock_filter steps[] = {
		BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
		BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_pidfd_getfd, 0, 1),
		BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | EPERM),
		BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
	};
	const struct sock_fprog filter = {sizeof steps / sizeof steps[0], steps};
	return prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 &&
		prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter) == 0;
}

START_TEST(a_tcp_socket_is_seen_in_a_sandbox_too)
{
	SKIP_UNLESS(forbid_copies_of_descriptors(), "seccomp");
	expect_failures(false);
}
END_TEST

UNIT_SUITE_TIMEOUT(120, "integration/unprotected", a_unix_socket_is_seen_where_the_system_allows_it,
	a_tcp_socket_is_seen_in_a_sandbox_too, SLOW(it_shows_everywhere_until_it_is_allowed),
	it_can_fail_the_message, it_can_fail_the_message_of_a_long_running_program,
	a_trial_does_not_call_it_done)
