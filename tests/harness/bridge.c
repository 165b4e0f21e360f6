/* SPDX-License-Identifier: MIT */
#include "bridge.h"

#include "base/clock.h"
#include "relay/relay.h"

#include <err.h>
#include <errno.h>
#include <libpq-fe.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

enum { MOST_CLIENTS = 64 };

/* ---- the process ----------------------------------------------------------------------------- */

static PGconn *db;
static struct relay *relay;
static int control, listener;
static struct {
	int fd;
	struct relay_client *client;
} clients[MOST_CLIENTS];
static size_t n_clients;

static void query(const char *sql)
{
	PGresult *res = PQexec(db, sql);
	if (PQresultStatus(res) != PGRES_COMMAND_OK && PQresultStatus(res) != PGRES_TUPLES_OK)
		errx(1, "%s: %s", sql, PQerrorMessage(db));
	PQclear(res);
}

static void prepare_session(const char *conninfo)
{
	static const char *const reported[] = {"server_version", "server_encoding",
		"client_encoding", "application_name", "default_transaction_read_only",
		"in_hot_standby", "is_superuser", "session_authorization", "DateStyle",
		"IntervalStyle", "TimeZone", "integer_datetimes", "standard_conforming_strings"};
	db = PQconnectdb(conninfo);
	if (PQstatus(db) != CONNECTION_OK)
		errx(1, "%s", PQerrorMessage(db));
	query("SET client_min_messages = warning");
	query("DROP SCHEMA IF EXISTS bridge CASCADE");
	query("CREATE SCHEMA bridge");
	query("CREATE FUNCTION bridge.refuse_commit() RETURNS void LANGUAGE plpgsql AS $$BEGIN "
	      "RAISE 'only inboxd ends this transaction'; END$$");
	query("RESET client_min_messages");
	query("SET default_transaction_read_only = on");
	for (const struct relay_operation *o = relay_operations; o->name != NULL; o++)
		PQclear(PQprepare(db, o->name, o->sql, 0, NULL));
	relay = relay_new(PQuser(db), PQdb(db), ISOLATION_READ_COMMITTED);
	for (size_t i = 0; i < sizeof reported / sizeof reported[0]; i++)
		relay_set_parameter(relay, reported[i], PQparameterStatus(db, reported[i]));
}

static void cancel(void)
{
	char why[256];
	PGcancel *c = PQgetCancel(db);
	(void)PQcancel(c, why, sizeof why);
	PQfreeCancel(c);
}

static void move_server(short events)
{
	static char buffer[65536];
	struct bytes out = relay_output(relay, NULL);
	if (out.size != 0) {
		ssize_t n = send(PQsocket(db), out.data, out.size, MSG_NOSIGNAL | MSG_DONTWAIT);
		if (n > 0)
			relay_wrote(relay, NULL, (size_t)n);
	}
	if (events & (POLLIN | POLLHUP)) {
		ssize_t n = recv(PQsocket(db), buffer, sizeof buffer, MSG_DONTWAIT);
		if (n == 0)
			errx(1, "the server has gone");
		if (n > 0)
			relay_receive(relay, NULL, bytes_of(buffer, (size_t)n));
		if (relay_report(relay)->state > RELAY_FAILED)
			errx(1, "the session has ended: state %d, SQLSTATE %s",
				relay_report(relay)->state, relay_report(relay)->sqlstate);
	}
}

static void move_client(size_t i, short events)
{
	static char buffer[65536];
	struct relay_client *c = clients[i].client;
	struct bytes out = relay_output(relay, c);
	ssize_t n = 1;
	if (out.size != 0) {
		n = send(clients[i].fd, out.data, out.size, MSG_NOSIGNAL | MSG_DONTWAIT);
		if (n > 0)
			relay_wrote(relay, c, (size_t)n);
	}
	bool is_broken = n < 0 && errno != EAGAIN;
	if (!is_broken && (events & (POLLIN | POLLHUP)) && relay_reads(relay, c)) {
		n = recv(clients[i].fd, buffer, sizeof buffer, MSG_DONTWAIT);
		if (n > 0)
			relay_receive(relay, c, bytes_of(buffer, (size_t)n));
		is_broken = n == 0 || (n < 0 && errno != EAGAIN);
	}
	if (is_broken || (relay_is_over(c) && relay_output(relay, c).size == 0)) {
		relay_disconnect(c);
		(void)close(clients[i].fd);
		clients[i] = clients[--n_clients];
	}
}

/* One round; true: nothing happened for timeout_ms. */
static bool move(bool is_lent, bool is_controlled, int timeout_ms)
{
	struct pollfd p[MOST_CLIENTS + 3] = {
		{.fd = n_clients < MOST_CLIENTS ? listener : -1, .events = POLLIN},
		{.fd = is_lent ? PQsocket(db) : -1,
			.events = (short)((relay_reads(relay, NULL) ? POLLIN : 0) |
				(relay_output(relay, NULL).size != 0 ? POLLOUT : 0))},
		{.fd = is_controlled ? control : -1, .events = POLLIN}};
	size_t n = n_clients;
	for (size_t i = 0; i < n; i++)
		p[3 + i] = (struct pollfd){.fd = clients[i].fd,
			.events = (short)((relay_reads(relay, clients[i].client) ? POLLIN : 0) |
				(relay_output(relay, clients[i].client).size != 0 ? POLLOUT : 0))};
	uint64_t due_ms = relay_deadline_ms(relay);
	int got = poll(p, 3 + n, due_ms != UINT64_MAX ? (int)clock_left_ms(due_ms) : timeout_ms);
	relay_tick(relay, clock_ms());
	if (got < 0 && errno != EINTR)
		err(1, "poll");
	if (p[0].revents != 0) {
		int fd = accept4(listener, NULL, NULL, SOCK_CLOEXEC);
		if (fd >= 0) {
			clients[n_clients].fd = fd;
			clients[n_clients++].client = relay_connect(relay);
		}
	}
	if (p[1].revents != 0)
		move_server(p[1].revents);
	for (size_t i = n; i-- > 0;)
		if (p[3 + i].revents != 0 || relay_is_over(clients[i].client))
			move_client(i, p[3 + i].revents);
	if (relay_take_cancel(relay))
		cancel();
	/* A worker ends the program. */
	while (relay_is_stopped(relay) && relay_is_quiet(relay) && n_clients != 0) {
		relay_disconnect(clients[--n_clients].client);
		(void)close(clients[n_clients].fd);
	}
	return got == 0;
}

static void serve(bool is_message)
{
	const struct relay_report *report = relay_report(relay);
	static uint64_t n;
	char answer[512], c;
	static enum previous previous;
	if (is_message)
		query("BEGIN READ WRITE; DECLARE inboxd_guard CURSOR WITH HOLD FOR SELECT "
		      "bridge.refuse_commit()");
	relay_tick(relay, clock_ms());
	relay_begin(relay,
		&(struct relay_loan){.transaction = is_message ? ++n : 0,
			.previous = previous,
			.patience_ms = 20});
	if (write(control, "", 1) != 1)
		exit(0);
	while (recv(control, &c, 1, MSG_DONTWAIT) < 0)
		(void)move(true, true, -1);
	while (!move(true, false, 20) || !relay_is_quiet(relay))
		continue;
	relay_end(relay);
	while (!relay_is_quiet(relay))
		(void)move(true, false, -1);
	if (PQconsumeInput(db) != 1 || PQisBusy(db))
		errx(1, "libpq cannot go on: %s", PQerrorMessage(db));
	const char *why = report->reason != NULL ? report->reason
		: report->has_left_open          ? "left a transaction open"
						 : NULL;
	(void)snprintf(answer, sizeof answer, "%s%s",
		why == NULL ? "COMMIT" : "ROLLBACK: ", why != NULL ? why : "");
	previous = why != NULL ? PREVIOUS_ROLLED_BACK : PREVIOUS_COMMITTED;
	if (!is_message) {
		answer[0] = '\0';
	} else if (why != NULL) {
		query("ROLLBACK");
	} else {
		query("CLOSE inboxd_guard");
		PGresult *res = PQexec(db, "COMMIT");
		if (PQresultStatus(res) != PGRES_COMMAND_OK ||
			strcmp(PQcmdStatus(res), "COMMIT") != 0)
			(void)snprintf(
				answer, sizeof answer, "ROLLBACK: %s", PQresultErrorMessage(res));
		PQclear(res);
	}
	if (write(control, answer, strlen(answer) + 1) < 0)
		exit(0);
}

static void run(const char *dir, const char *conninfo)
{
	struct sockaddr_un address = {.sun_family = AF_UNIX};
	char c;
	(void)snprintf(address.sun_path, sizeof address.sun_path, "%s/.s.PGSQL.5432", dir);
	listener = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
	if (bind(listener, (struct sockaddr *)&address, sizeof address) != 0 ||
		listen(listener, 64) != 0)
		err(1, "%s", address.sun_path);
	prepare_session(conninfo);
	while (read(control, &c, 1) == 1 && c != 'X')
		serve(c == 'B');
	query("SET default_transaction_read_only = off; SET client_min_messages = warning");
	query("DROP SCHEMA bridge CASCADE");
	PQfinish(db);
	relay_free(relay);
	(void)unlink(address.sun_path);
	(void)rmdir(dir);
	exit(0);
}

/* ---- its caller ------------------------------------------------------------------------------ */

void bridge_start(struct bridge *b, const char *conninfo)
{
	int pair[2];
	(void)snprintf(b->dir, sizeof b->dir, "/tmp/inboxd-bridge-XXXXXX");
	if (mkdtemp(b->dir) == NULL ||
		socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, pair) != 0)
		err(1, "bridge");
	b->control = pair[0];
	b->pid = fork();
	if (b->pid == 0) {
		(void)prctl(PR_SET_PDEATHSIG, SIGKILL);
		(void)close(pair[0]);
		control = pair[1];
		run(b->dir, conninfo);
	}
	(void)close(pair[1]);
}

static const char *ask(struct bridge *b, char what)
{
	static char answer[512];
	size_t n = 0;
	if (write(b->control, &what, 1) != 1)
		errx(1, "the bridge has ended");
	do {
		if (read(b->control, answer + n, 1) != 1)
			errx(1, "the bridge has ended");
	} while (answer[n++] != '\0');
	return answer;
}

void bridge_begin(struct bridge *b)
{
	(void)ask(b, 'B');
}

void bridge_lend(struct bridge *b)
{
	(void)ask(b, 'L');
}

const char *bridge_end(struct bridge *b)
{
	return ask(b, 'E');
}

void bridge_stop(struct bridge *b)
{
	(void)!write(b->control, "X", 1);
	(void)waitpid(b->pid, NULL, 0);
	(void)close(b->control);
}
