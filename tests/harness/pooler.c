/* SPDX-License-Identifier: MIT */
#include "pooler.h"

#include <arpa/inet.h>
#include <libpq-fe.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

/* With server_round_robin, each transaction gets another process than the last one. */
static pid_t run(const char *dir, const char *program, const char *settings, int port)
{
	char path[320], log[320];
	(void)snprintf(path, sizeof path, "%s/pgbouncer.ini", dir);
	(void)snprintf(log, sizeof log, "%s/pgbouncer.out", dir);
	FILE *f = fopen(path, "w");
	ck_assert_ptr_nonnull(f);
	(void)fprintf(f,
		"[databases]\ninboxd_test = host=127.0.0.1 port=%s dbname=inboxd_test user=inboxd "
		"password=%s\n[pgbouncer]\nlisten_addr = 127.0.0.1\nlisten_port = %d\n"
		"auth_type = any\nunix_socket_dir =\nserver_round_robin = 1\n"
		"server_login_retry = 0.2\n%s",
		environment("INBOXD_TEST_PGPORT"), environment("INBOXD_TEST_PGPASSWORD"), port,
		settings);
	(void)fclose(f);
	pid_t pid = fork();
	ck_assert_int_ge(pid, 0);
	if (pid == 0) {
		if (freopen(log, "w", stderr) == NULL || freopen(log, "a", stdout) == NULL)
			_exit(126);
		(void)close_range(3, ~0U, 0);
		if (geteuid() == 0)
			(void)execlp(program, "pgbouncer", "-u", "nobody", path, (char *)NULL);
		else
			(void)execlp(program, "pgbouncer", path, (char *)NULL);
		_exit(127);
	}
	return pid;
}

static PGconn *connect_to(int port)
{
	char conninfo[256];
	(void)snprintf(conninfo, sizeof conninfo,
		"host=127.0.0.1 port=%d dbname=inboxd_test user=inboxd "
		"application_name=application",
		port);
	return PQconnectdb(conninfo);
}

static bool answers(int port)
{
	PGconn *c = connect_to(port);
	bool is_up = PQstatus(c) == CONNECTION_OK;
	PQfinish(c);
	return is_up;
}

static int free_port(void)
{
	struct sockaddr_in a = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
	socklen_t size = sizeof a;
	int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
	ck_assert_int_eq(bind(fd, (struct sockaddr *)&a, size), 0);
	ck_assert_int_eq(getsockname(fd, (struct sockaddr *)&a, &size), 0);
	(void)close(fd);
	return ntohs(a.sin_port);
}

struct pooler pooler_start(struct world *w, const char *mode)
{
	char settings[160];
	struct pooler p = {.port = free_port()};
	(void)snprintf(settings, sizeof settings,
		"pool_mode = %s\ndefault_pool_size = %d\nignore_startup_parameters = options\n",
		mode, strcmp(mode, "transaction") == 0 ? 2 : 20);
	p.pid = run(w->dir, "/usr/sbin/pgbouncer", settings, p.port);
	WAIT_FOR(answers(p.port), 20);
	return p;
}

/* Looks at one session after the other, and ends when it finds something. */
static _Noreturn void run_application(int port)
{
	enum { PAUSE_US = 3000 };
	static char sql[4096];
	char path[320];
	(void)prctl(PR_SET_PDEATHSIG, SIGKILL);
	(void)close_range(3, ~0U, 0);
	(void)snprintf(
		path, sizeof path, "%s/harness/leftovers.sql", getenv("INBOXD_TEST_SOURCES"));
	FILE *f = fopen(path, "r");
	if (f == NULL || fread(sql, 1, sizeof sql - 1, f) == 0)
		_exit(2);
	for (PGconn *db = connect_to(port);; (void)usleep(PAUSE_US)) {
		if (PQstatus(db) != CONNECTION_OK)
			PQreset(db);
		PGresult *res = PQexec(db, sql);
		const char *state = PQresultErrorField(res, PG_DIAG_SQLSTATE);
		if (PQntuples(res) != 0 || (state != NULL && strncmp(state, "42", 2) == 0)) {
			(void)fprintf(stderr, "the application has found %s\n",
				state != NULL ? PQresultErrorMessage(res) : PQgetvalue(res, 0, 0));
			_exit(1);
		}
		PQclear(res);
	}
}

bool pooler_is_under_test(void)
{
	const char *program = getenv("INBOXD_TEST_POOLER");
	return program != NULL && program[0] != '\0';
}

void pooler_start_under_test(struct pooler *p, const char *dir, int size)
{
	char settings[160];
	p->port = p->port != 0 ? p->port : free_port();
	(void)snprintf(settings, sizeof settings,
		"pool_mode = transaction\ndefault_pool_size = %d\n", size);
	p->pid = run(dir, environment("INBOXD_TEST_POOLER"), settings, p->port);
	WAIT_FOR(answers(p->port), 20);
	p->application = fork();
	ck_assert_int_ge(p->application, 0);
	if (p->application == 0)
		run_application(p->port);
}

void pooler_stop(struct pooler *p)
{
	int status;
	if (p->application != 0) {
		ck_assert_int_eq(kill(p->application, SIGKILL), 0);
		ck_assert_int_eq(waitpid(p->application, &status, 0), p->application);
		ck_assert_msg(WIFSIGNALED(status), "inboxd has left something in a pooled session");
	}
	if (p->pid != 0) {
		ck_assert_int_eq(kill(p->pid, SIGKILL), 0);
		ck_assert_int_eq(waitpid(p->pid, &status, 0), p->pid);
	}
	p->pid = p->application = 0;
}
