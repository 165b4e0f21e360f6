/* SPDX-License-Identifier: MIT */
#include "pooler.h"

#include <arpa/inet.h>
#include <libpq-fe.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

static pid_t run(struct world *w, const char *mode, int port)
{
	char path[320], log[320];
	(void)snprintf(path, sizeof path, "%s/pgbouncer.ini", w->dir);
	(void)snprintf(log, sizeof log, "%s/pgbouncer.out", w->dir);
	FILE *f = fopen(path, "w");
	ck_assert_ptr_nonnull(f);
	(void)fprintf(f,
		"[databases]\ninboxd_test = host=127.0.0.1 port=%s dbname=inboxd_test user=inboxd "
		"password=%s\n[pgbouncer]\nlisten_addr = 127.0.0.1\nlisten_port = %d\nauth_type = "
		"any\n"
		"pool_mode = %s\ndefault_pool_size = %d\nunix_socket_dir =\n"
		"ignore_startup_parameters = extra_float_digits,options\nmax_client_conn = 100\n",
		environment("INBOXD_TEST_PGPORT"), environment("INBOXD_TEST_PGPASSWORD"), port,
		mode, strcmp(mode, "transaction") == 0 ? 2 : 20);
	(void)fclose(f);
	pid_t pid = fork();
	ck_assert_int_ge(pid, 0);
	if (pid == 0) {
		if (freopen(log, "w", stderr) == NULL || freopen(log, "a", stdout) == NULL)
			_exit(126);
		if (geteuid() == 0)
			(void)execlp("/usr/sbin/pgbouncer", "pgbouncer", "-u", "nobody", path,
				(char *)NULL);
		else
			(void)execlp("/usr/sbin/pgbouncer", "pgbouncer", path, (char *)NULL);
		_exit(127);
	}
	return pid;
}

static bool answers(int port)
{
	char conninfo[256];
	(void)snprintf(conninfo, sizeof conninfo,
		"host=127.0.0.1 port=%d dbname=inboxd_test user=inboxd", port);
	PGconn *c = PQconnectdb(conninfo);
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
	struct pooler p = {.port = free_port()};
	p.pid = run(w, mode, p.port);
	WAIT_FOR(answers(p.port), 20);
	return p;
}

void pooler_stop(const struct pooler *p)
{
	int status;
	ck_assert_int_eq(kill(p->pid, SIGINT), 0);
	ck_assert_int_eq(waitpid(p->pid, &status, 0), p->pid);
}
