/* SPDX-License-Identifier: MIT */
/* Moves bytes between the sockets and the relay, or hands connections to the proxy. */
#include "relay/sockets.h"

#include "base/clock.h"
#include "base/fd.h"
#include "base/pg_port.h"
#include "relay/wire/socket.h"
#include "relay/wire/wire.h"

#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/file.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>

static const char socket_name[] = ".s.PGSQL." SOCKETS_PORT;
static const char directory_prefix[] = "inboxd-exec-";
enum { MOST_BASE = 40, MOST_DIRECTORY_TRIES = 20, BACKLOG = 128 };

/* ---- the private socket ---------------------------------------------------------------------- */

/* The path must be short: the address of a socket has 107 bytes. */
static const char *base_directory(void)
{
	const char *runtime = getenv("RUNTIME_DIRECTORY");
	bool is_good = runtime != NULL && runtime[0] == '/' && strlen(runtime) <= MOST_BASE &&
		strchr(runtime, ':') == NULL && access(runtime, W_OK) == 0;
	return is_good ? runtime : "/tmp";
}

static void remove_directory(const char *directory)
{
	AUTO(free) char *pattern = xasprintf("%s/.s.PGSQL.*", directory);
	glob_t found = {0};
	(void)glob(pattern, GLOB_NOSORT, NULL, &found);
	for (size_t i = 0; i < found.gl_pathc; i++)
		(void)unlink(found.gl_pathv[i]);
	globfree(&found);
	(void)rmdir(directory);
}

/* Removes the directories of workers that were killed: nobody holds a lock on them. */
static void remove_stale(const char *base)
{
	AUTO(free) char *pattern = xasprintf("%s/%s*", base, directory_prefix);
	glob_t found = {0};
	struct stat st;
	(void)glob(pattern, GLOB_NOSORT, NULL, &found);
	for (size_t i = 0; i < found.gl_pathc; i++) {
		const char *path = found.gl_pathv[i];
		AUTO(fd) int fd = open(path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
		if (fd >= 0 && fstat(fd, &st) == 0 && st.st_uid == geteuid() &&
			flock(fd, LOCK_EX | LOCK_NB) == 0)
			remove_directory(path);
	}
	globfree(&found);
}

static bool listen_there(struct sockets *s)
{
	struct sockaddr_un address = {.sun_family = AF_UNIX};
	(void)snprintf(
		address.sun_path, sizeof address.sun_path, "%s/%s", s->directory, socket_name);
	s->listener = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	return s->listener >= 0 &&
		bind(s->listener, (struct sockaddr *)&address, sizeof address) == 0 &&
		listen(s->listener, BACKLOG) == 0;
}

static void close_directory(struct sockets *s)
{
	if (s->listener >= 0)
		(void)close(s->listener);
	if (s->directory[0] != '\0')
		remove_directory(s->directory);
	if (s->lock_fd >= 0)
		(void)close(s->lock_fd);
	s->listener = s->lock_fd = -1;
	s->directory[0] = '\0';
}

static bool open_directory(struct sockets *s)
{
	const char *base = base_directory();
	remove_stale(base);
	for (int i = 0; i < MOST_DIRECTORY_TRIES; i++) {
		(void)snprintf(
			s->directory, sizeof s->directory, "%s/%sXXXXXX", base, directory_prefix);
		if (mkdtemp(s->directory) == NULL) {
			s->directory[0] = '\0';
			return false;
		}
		s->lock_fd = open(s->directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
		/* Another worker may have removed it as stale before it was locked. */
		if (s->lock_fd >= 0 && flock(s->lock_fd, LOCK_EX | LOCK_NB) == 0 && listen_there(s))
			return true;
		close_directory(s);
	}
	return false;
}

/* Programs often keep the port of the server when they give up its host. */
void sockets_listen_on_port(const struct sockets *s, const char *port)
{
	char name[32];
	(void)snprintf(
		name, sizeof name, ".s.PGSQL.%lu", strtoul(port != NULL ? port : "", NULL, 10));
	(void)!linkat(s->lock_fd, socket_name, s->lock_fd, name, 0);
}

/* Only the first form is read by all frameworks.  Of those for a Unix socket, the second one works
 * with all drivers. */
char *sockets_url_variable(const struct sockets *s)
{
	const char *user = (const char *)s->user.data, *database = (const char *)s->database.data;
	if (s->loopback != NULL)
		return xasprintf("DATABASE_URL=postgresql://%s:%s@127.0.0.1:%u/%s", user,
			loopback_password(s->loopback), loopback_port(s->loopback), database);
	return xasprintf("DATABASE_URL=postgresql:///%s?host=%s&port=" SOCKETS_PORT "&user=%s",
		database, s->directory, user);
}

char *sockets_jdbc_variable(const struct sockets *s)
{
	if (s->loopback == NULL)
		return NULL;
	return xasprintf("JDBC_DATABASE_URL=jdbc:postgresql://127.0.0.1:%u/%s?user=%s&password=%s",
		loopback_port(s->loopback), (const char *)s->database.data,
		(const char *)s->user.data, loopback_password(s->loopback));
}

/* ---- life ------------------------------------------------------------------------------------ */

static bool prepare(PGconn *conn, enum isolation *ret_isolation)
{
	bool is_good = true;
	for (const struct relay_operation *o = relay_operations; o->name != NULL && is_good; o++) {
		PGresult *prepared = PQprepare(conn, o->name, o->sql, 0, NULL);
		is_good = PQresultStatus(prepared) == PGRES_COMMAND_OK;
		PQclear(prepared);
	}
	PGresult *found = is_good ? PQexec(conn, "SHOW default_transaction_isolation") : NULL;
	is_good = PQntuples(found) == 1;
	if (is_good)
		*ret_isolation = relay_isolation_of(PQgetvalue(found, 0, 0));
	PQclear(found);
	return is_good;
}

static void tell_parameters(struct sockets *s, PGconn *conn)
{
	for (const char *const *name = wire_reported_settings; *name != NULL; name++)
		relay_set_parameter(s->relay, *name, PQparameterStatus(conn, *name));
}

void sockets_watch(struct sockets *s, int fd)
{
	struct epoll_event event = {.events = EPOLLIN, .data.fd = fd};
	if (s->all_fd >= 0)
		(void)epoll_ctl(s->all_fd, EPOLL_CTL_ADD, fd, &event);
}

char *sockets_open(struct sockets *s, PGconn *conn, bool has_all_fd)
{
	enum isolation isolation = ISOLATION_READ_COMMITTED;
	const bool is_lent = !s->has_proxy_only;
	s->all_fd = has_all_fd ? epoll_create1(EPOLL_CLOEXEC) : -1;
	if (is_lent && PQgssEncInUse(conn))
		return xstrdup("programs cannot use a session encrypted by GSSAPI: add "
			       "gssencmode=disable to conninfo");
	if (is_lent && !prepare(conn, &isolation))
		return xstrdup(PQerrorMessage(conn));
	if (!open_directory(s))
		return xasprintf(
			"no private socket below %s: %s", base_directory(), strerror(errno));
	sockets_listen_on_port(s, pg_port_of(PQport(conn)));
	s->relay = relay_new(PQuser(conn), PQdb(conn), isolation);
	buf_add_percent_encoded(&s->user, bytes_str(PQuser(conn)));
	buf_add_percent_encoded(&s->database, bytes_str(PQdb(conn)));
	(void)buf_str(&s->user);
	(void)buf_str(&s->database);
	tell_parameters(s, conn);
	sockets_watch(s, s->listener);
	if (is_lent)
		sockets_watch(s, PQsocket(conn));
	return NULL;
}

void sockets_open_loopback(struct sockets *s)
{
	s->loopback = loopback_open();
	if (s->loopback != NULL)
		sockets_watch(s, loopback_fd(s->loopback));
}

void sockets_change_password(struct sockets *s)
{
	if (s->loopback != NULL)
		loopback_change_password(s->loopback);
}

static int port_fd(const struct sockets *s)
{
	return s->loopback != NULL ? loopback_fd(s->loopback) : -1;
}

/* A connection that cannot be accepted must not wake the worker again and again. */
static void set_full(struct sockets *s, bool is_full)
{
	const int fds[] = {s->listener, port_fd(s)};
	for (size_t i = 0; i < 2 && s->all_fd >= 0 && is_full != s->is_full; i++)
		(void)epoll_ctl(s->all_fd, EPOLL_CTL_MOD, fds[i],
			&(struct epoll_event){.events = is_full ? 0 : EPOLLIN, .data.fd = fds[i]});
	s->is_full = is_full;
}

static void drop(struct sockets *s, size_t i)
{
	relay_disconnect(s->connections[i].client);
	SSL_free(s->connections[i].ssl);
	(void)close(s->connections[i].fd);
	s->connections[i] = s->connections[--s->n];
	set_full(s, false);
}

void sockets_drop_connections(struct sockets *s)
{
	if (s->proxy != NULL)
		proxy_drop_connections(s->proxy);
	while (s->n != 0)
		drop(s, s->n - 1);
}

void sockets_drop_waiting(struct sockets *s)
{
	for (size_t i = s->n; i-- != 0;)
		if (relay_is_wanted_by(s->connections[i].client))
			drop(s, i);
}

void sockets_close(struct sockets *s)
{
	sockets_drop_connections(s);
	close_directory(s);
	if (s->all_fd >= 0)
		(void)close(s->all_fd);
	loopback_close(s->loopback);
	buf_done(&s->user);
	buf_done(&s->database);
	proxy_free(s->proxy);
	relay_free(s->relay);
	free(s->connections);
}

void sockets_take(struct sockets *s, PGconn *conn, const struct relay_loan *loan)
{
	s->conn = conn;
	s->server.fd = PQsocket(conn);
	s->server.ssl = PQsslInUse(conn) ? PQsslStruct(conn, "OpenSSL") : NULL;
	s->is_lost = false;
	relay_tick(s->relay, clock_ms());
	relay_begin(s->relay, loan);
	if (s->proxy != NULL && loan->transaction != 0)
		proxy_use_relay(s->proxy, true);
}

void sockets_release(struct sockets *s)
{
	if (s->user_timeout != 0)
		(void)setsockopt(
			s->server.fd, IPPROTO_TCP, TCP_USER_TIMEOUT, &s->user_timeout, sizeof(int));
	s->user_timeout = 0;
	s->n_sent = 0;
	s->conn = NULL;
	sockets_write(s); /* closes ended connections, which would wake the worker for ever */
	if (s->proxy != NULL)
		proxy_use_relay(s->proxy, false);
}

/* ---- bytes ----------------------------------------------------------------------------------- */

/* False: the connection has ended. */
static bool read_some(struct sockets *s, const struct connection *c)
{
	ssize_t n = SOCKETS_READ_SIZE;
	while (relay_reads(s->relay, c->client) &&
		(n == SOCKETS_READ_SIZE || (c->ssl != NULL && n > 0))) {
		n = socket_read(c->fd, c->ssl, s->buffer, sizeof s->buffer);
		if (n > 0)
			relay_receive(s->relay, c->client, bytes_of(s->buffer, (size_t)n));
	}
	return n != 0;
}

/* A server that waits for a lock reads nothing.  If its buffer fills up, tcp_user_timeout would
 * take it for dead. */
static void count_sent(struct sockets *s, size_t n)
{
	if (s->n_sent <= SOCKETS_READ_SIZE && s->n_sent + n > SOCKETS_READ_SIZE &&
		getsockopt(s->server.fd, IPPROTO_TCP, TCP_USER_TIMEOUT, &s->user_timeout,
			&(socklen_t){sizeof(int)}) == 0)
		(void)setsockopt(
			s->server.fd, IPPROTO_TCP, TCP_USER_TIMEOUT, &(int){0}, sizeof(int));
	s->n_sent += n;
}

/* False: the connection has ended. */
static bool write_some(struct sockets *s, const struct connection *c)
{
	struct bytes out;
	while ((out = relay_output(s->relay, c->client)).size != 0) {
		const ssize_t n = socket_write(c->fd, c->ssl, out);
		if (n <= 0)
			return n < 0;
		if (c == &s->server)
			count_sent(s, (size_t)n);
		relay_wrote(s->relay, c->client, (size_t)n);
	}
	return true;
}

static struct relay_client *add_connection(struct sockets *s, int fd, SSL *ssl)
{
	s->connections = xrealloc(s->connections, (s->n + 1) * sizeof *s->connections);
	s->connections[s->n] = (struct connection){fd, ssl, relay_connect(s->relay)};
	sockets_watch(s, fd);
	return s->connections[s->n++].client;
}

static int open_relay(void *s)
{
	int pair[2];
	if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0, pair) != 0)
		return -1;
	(void)add_connection(s, pair[0], NULL);
	return pair[1];
}

static void cancel_relay(void *arg)
{
	struct sockets *s = arg;
	if (s->conn != NULL && !relay_is_quiet(s->relay))
		sockets_cancel(s);
}

bool sockets_open_proxy(
	struct sockets *s, PGconn *conn, const char *schema, struct proxy_hooks hooks)
{
	hooks.open_relay = s->has_proxy_only ? NULL : open_relay;
	hooks.cancel_relay = cancel_relay;
	hooks.relay_arg = s;
	s->proxy = proxy_new(conn, schema, &hooks);
	if (s->proxy != NULL)
		sockets_watch(s, proxy_fd(s->proxy));
	return s->proxy != NULL;
}

size_t sockets_count(const struct sockets *s)
{
	return s->proxy != NULL ? proxy_count(s->proxy) : s->n;
}

static void take_connection(struct sockets *s, int fd, SSL *ssl, struct bytes input)
{
	if (s->proxy != NULL)
		proxy_accept(s->proxy, fd, ssl, input);
	else
		relay_receive(s->relay, add_connection(s, fd, ssl), input);
}

static void accept_all(struct sockets *s)
{
	int fd;
	while ((fd = accept4(s->listener, NULL, NULL, SOCK_CLOEXEC | SOCK_NONBLOCK)) >= 0)
		take_connection(s, fd, NULL, bytes_str(""));
	set_full(s, errno == EMFILE || errno == ENFILE);
}

static void admit_all(struct sockets *s)
{
	struct admitted c;
	enum loopback_result result;
	while ((result = loopback_next(s->loopback, &c)) == LOOPBACK_ADMITTED) {
		take_connection(s, c.fd, c.ssl, buf_bytes(&c.input));
		buf_done(&c.input);
	}
	set_full(s, result == LOOPBACK_FULL);
}

/* The socket of a session that has ended is always readable: it must not be polled. */
static bool is_served(const struct sockets *s)
{
	return s->conn != NULL && !s->is_lost && relay_report(s->relay)->state < RELAY_LOST;
}

bool sockets_has_pending(const struct sockets *s)
{
	return is_served(s) && s->server.ssl != NULL && SSL_pending(s->server.ssl) > 0 &&
		relay_reads(s->relay, NULL);
}

uint64_t sockets_deadline_ms(const struct sockets *s)
{
	return is_served(s) ? relay_deadline_ms(s->relay) : UINT64_MAX;
}

/* Without events poll would still report the end of a connection: -1 prevents that. */
static struct pollfd wish(const struct sockets *s, const struct connection *c)
{
	short events = (short)((relay_reads(s->relay, c->client) ? POLLIN : 0) |
		(relay_output(s->relay, c->client).size != 0 ? POLLOUT : 0));
	return (struct pollfd){.fd = events != 0 ? c->fd : -1, .events = events};
}

size_t sockets_poll(const struct sockets *s, struct pollfd *ret)
{
	ret[0] = (struct pollfd){.fd = s->is_full ? -1 : s->listener, .events = POLLIN};
	ret[1] = is_served(s) ? wish(s, &s->server) : (struct pollfd){.fd = -1};
	ret[2] = (struct pollfd){.fd = s->is_full ? -1 : port_fd(s), .events = POLLIN};
	ret[3] =
		(struct pollfd){.fd = s->proxy != NULL ? proxy_fd(s->proxy) : -1, .events = POLLIN};
	for (size_t i = 0; i < s->n; i++)
		ret[SOCKETS_FDS + i] = wish(s, &s->connections[i]);
	return SOCKETS_FDS + s->n;
}

void sockets_write(struct sockets *s)
{
	if (is_served(s))
		(void)write_some(s, &s->server); /* read_some notices its end, and the reason */
	for (size_t i = s->n; i-- != 0;)         /* the last one takes the place of a dropped one */
		if (!write_some(s, &s->connections[i]) ||
			(relay_is_over(s->connections[i].client) &&
				relay_output(s->relay, s->connections[i].client).size == 0))
			drop(s, i);
}

void sockets_move(struct sockets *s, const struct pollfd *fds)
{
	if (s->relay != NULL)
		relay_tick(s->relay, clock_ms());
	for (size_t i = s->n; i-- != 0;)
		if ((fds[SOCKETS_FDS + i].revents & ~POLLOUT) != 0 &&
			!read_some(s, &s->connections[i]))
			drop(s, i);
	if (fds[3].revents != 0) {
		proxy_move(s->proxy);
		set_full(s, false);
	}
	if (fds[0].revents != 0)
		accept_all(s);
	if (fds[2].revents != 0)
		admit_all(s);
	if (is_served(s) && ((fds[1].revents & ~POLLOUT) != 0 || sockets_has_pending(s)))
		s->is_lost = !read_some(s, &s->server);
	sockets_write(s);
	if (s->conn != NULL && relay_take_cancel(s->relay))
		sockets_cancel(s);
}

void sockets_cancel(struct sockets *s)
{
	socket_cancel(s->conn);
}
