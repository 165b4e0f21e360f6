/* SPDX-License-Identifier: MIT */
/* Holds the transaction (INBOXD_HOLDS_TRANSACTION): runs the message's body as SQL on the raw connection, and
 * inserts what it returned into effect (key, body).  The message's header `do` may ask for something else:
 *
 *   program        the body is a script of the shell, what it prints is the row's body
 *   leave          the same, without waiting for it, in a process group of its own
 *   late           waits until its time is over, then says so
 *   level:N        has the message repeated until it runs at that isolation level
 *   repeat         has it repeated as long as the body returns true
 *   previous       the row's body is the result of that function
 *   lost:SQLSTATE  says that the session has ended with that
 *
 * Option keep: keeps the session, with a statement prepared under the name "kept".
 * Option fifo: each line that is written there is SQL, run between messages; "exec:SQL" by inboxd's exec.  */
#include <inboxd/handler.h>

#include <fcntl.h>
#include <libpq-fe.h>
#include <poll.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

extern char **environ;

static int fifo = -1;

/* ---- SQL ----------------------------------------------------------------------------- */

/* First value of what it returned, or the error; 1 if it was good. */
static int run_sql(PGconn *pg, const char *sql, char *ret, size_t size)
{
	PGresult *res = PQexec(pg, sql);
	ExecStatusType status = PQresultStatus(res);
	int is_good = status == PGRES_COMMAND_OK || status == PGRES_TUPLES_OK;
	(void)snprintf(ret, size, "%s",
		!is_good                 ? PQresultErrorMessage(res)
			: PQntuples(res) ? PQgetvalue(res, 0, 0)
					 : "");
	PQclear(res);
	return is_good;
}

/* ---- programs ------------------------------------------------------------------------ */

static pid_t start(const char *script, int output, int has_own_group)
{
	char *argv[] = {(char *)"sh", (char *)"-c", (char *)script, NULL};
	posix_spawn_file_actions_t actions;
	posix_spawnattr_t attributes;
	pid_t pid = -1;
	(void)posix_spawn_file_actions_init(&actions);
	(void)posix_spawnattr_init(&attributes);
	if (output >= 0)
		(void)posix_spawn_file_actions_adddup2(&actions, output, STDOUT_FILENO);
	if (has_own_group)
		(void)posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETPGROUP);
	(void)posix_spawn(&pid, "/bin/sh", &actions, &attributes, argv, environ);
	(void)posix_spawnattr_destroy(&attributes);
	(void)posix_spawn_file_actions_destroy(&actions);
	return pid;
}

static void run_program(const char *script, char *ret, size_t size)
{
	int ends[2];
	size_t used = 0;
	ssize_t n;
	if (pipe2(ends, O_CLOEXEC) != 0)
		return;
	pid_t pid = start(script, ends[1], 0);
	(void)close(ends[1]);
	while (used + 1 < size && (n = read(ends[0], ret + used, size - used - 1)) > 0)
		used += (size_t)n;
	ret[used] = '\0';
	(void)close(ends[0]);
	(void)waitpid(pid, NULL, 0);
}

/* ---- entries ------------------------------------------------------------------------- */

static int32_t handle(const struct inboxd_host *host, struct inboxd_call *call)
{
	char result[4096] = "";
	const char *body = host->body(call).data;
	struct inboxd_value act = host->get(call, "header:do");
	if (inboxd_is(act, "program")) {
		run_program(body, result, sizeof result);
	} else if (inboxd_is(act, "leave")) {
		(void)start(body, -1, 1);
	} else if (inboxd_is(act, "late")) {
		while (host->time_left(call) != 0)
			(void)poll(NULL, 0, 10);
		return host->retry(call, "it took too long", 0);
	} else if (act.data != NULL && strncmp(act.data, "lost:", 5) == 0) {
		(void)host->conn(call);
		return host->lost(call, act.data + 5, "terminating connection");
	} else if (act.data != NULL && strncmp(act.data, "level:", 6) == 0 &&
		host->isolation(call) != act.data[6] - '0') {
		return host->repeat(call, act.data[6] - '0', "it needs another level");
	} else if (inboxd_is(act, "previous")) {
		(void)snprintf(result, sizeof result, "%d", host->previous(call));
	} else if (!run_sql(host->conn(call), body, result, sizeof result)) {
		return host->reject(call, result);
	} else if (inboxd_is(act, "repeat") && strcmp(result, "t") == 0) {
		return host->repeat(call, host->isolation(call), "once more");
	}
	host->changed_limits(call);
	const struct inboxd_value args[] = {
		host->get(call, "message_id"), host->bytea(call, inboxd_text(result))};
	return host->exec(call, "INSERT INTO effect (key, body) VALUES ($1, $2)", 2, args, NULL);
}

static int32_t idle(const struct inboxd_host *host, struct inboxd_call *call)
{
	char sql[1000], result[1000];
	ssize_t n = read(fifo, sql, sizeof sql - 1);
	if (n <= 0)
		return INBOXD_DONE;
	sql[n] = '\0';
	if (strncmp(sql, "exec:", 5) == 0)
		return host->exec(call, sql + 5, 0, NULL, NULL);
	(void)run_sql(host->conn(call), sql, result, sizeof result);
	host->log(call, INBOXD_LOG_INFO, result);
	return INBOXD_DONE;
}

static int32_t open_session(const struct inboxd_host *host, struct inboxd_call *call)
{
	struct inboxd_value path = host->option(call, "fifo");
	if (host->option_number(call, "keep") == 1) {
		host->keep_session(call);
		PQclear(PQprepare(host->conn(call), "kept", "SELECT 'kept'", 0, NULL));
	}
	if (path.data == NULL)
		return INBOXD_DONE;
	fifo = open(path.data, O_RDWR | O_NONBLOCK | O_CLOEXEC);
	return host->watch(call, fifo, 1);
}

static void close_session(const struct inboxd_host *host, struct inboxd_call *call)
{
	(void)host;
	(void)call;
	if (fifo >= 0)
		(void)close(fifo);
	fifo = -1;
}

static const struct inboxd_option options[] = {
	{.name = "keep", .type = INBOXD_BOOLEAN, .def = "false", .help = "the session's state"},
	{.name = "fifo", .type = INBOXD_TEXT, .help = "statements to run between messages"},
	{.name = NULL},
};

INBOXD_HANDLER(.flags = INBOXD_HOLDS_TRANSACTION, .open = open_session, .handle = handle, .idle = idle,
	.close = close_session, .options = options)
