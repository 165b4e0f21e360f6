/* SPDX-License-Identifier: MIT */
/* Moves the bytes of all links, and begins and ends attempts. */
#include "relay/proxy/internal.h"

#include "base/base64.h"
#include "base/catalog.h"
#include "base/clock.h"
#include "base/fd.h"
#include "base/json.h"
#include "base/pg_port.h"

#include <poll.h>
#include <sys/epoll.h>
#include <sys/socket.h>

enum {
	READ_SIZE = 64 << 10, /* A read takes a whole record of TLS, so nothing stays in OpenSSL. */
	EVENTS_AT_ONCE = 32,
	CANCELLED_MS = 1000, /* Limits the wait for the end of cancelled statements. */
};

/* ---- endpoints ------------------------------------------------------------------------------- */

static void read_from(struct endpoint *e)
{
	struct buf *in = &e->in.queue.buf;
	const ssize_t n = socket_read(e->fd, e->ssl, buf_reserve(in, READ_SIZE), READ_SIZE);
	in->size += n > 0 ? (size_t)n : 0;
	e->is_closed |= n == 0;
}

/* After a failure the output is dropped.  The input may still hold data, and shows the end. */
static void write_to(struct endpoint *e)
{
	ssize_t n;
	while (queue_size(&e->out) != 0 &&
		(n = e->is_closed ? 0 : socket_write(e->fd, e->ssl, queue_bytes(&e->out))) >= 0)
		queue_take(&e->out, n != 0 ? (size_t)n : queue_size(&e->out));
}

/* A descriptor without events leaves epoll, which would go on reporting its end. */
static void watch(struct endpoint *e, bool reads)
{
	const uint32_t events = e->is_closed || e->fd < 0
		? 0
		: (reads ? EPOLLIN : 0U) | (queue_size(&e->out) != 0 ? EPOLLOUT : 0U);
	const int how = events == 0 ? EPOLL_CTL_DEL
		: e->events == 0    ? EPOLL_CTL_ADD
				    : EPOLL_CTL_MOD;
	if (events != e->events)
		(void)epoll_ctl(e->link->proxy->epoll_fd, how, e->fd,
			&(struct epoll_event){.events = events, .data.ptr = e});
	e->events = events;
}

static void endpoint_done(struct endpoint *e)
{
	e->is_closed = true;
	watch(e, false);
	buf_done(&e->in.queue.buf);
	buf_done(&e->out.buf);
}

/* ---- links ----------------------------------------------------------------------------------- */

static void report_transaction(struct link *l)
{
	struct relay_report *report = &l->proxy->report;
	report->has_left_open |= l->is_used && l->state == 'T' && l->transaction.has_written;
	report->has_left_failed |= l->is_used && l->state == 'E';
}

static void close_link(struct proxy *p, struct link *l)
{
	p->has_lost_answers |= l->is_used &&
		(server_of(l)->is_closed || (count_requests(l) != 0 && !l->is_copying));
	report_transaction(l);
	/* The Terminate of PQfinish must not become a part of a message that is half written. */
	if (queue_size(&l->servers[SIDE_SESSION].out) != 0)
		(void)shutdown(l->servers[SIDE_SESSION].fd, SHUT_RDWR);
	endpoint_done(&l->client);
	for (size_t i = 0; i < SIDES; i++)
		endpoint_done(&l->servers[i]);
	PQfinish(l->pg);
	held_release(l);
	if (l->servers[SIDE_RELAY].fd >= 0)
		(void)close(l->servers[SIDE_RELAY].fd);
	SSL_free(l->client.ssl);
	(void)close(l->client.fd);
	state_done(l);
	last_failure_done(&l->failed);
	buf_done(&l->requests.buf);
	buf_done(&l->tag);
	buf_done(&l->next_query);
	DL_DELETE(p->links, l);
	free(l);
}

static bool has_request(const struct link *l)
{
	struct message m;
	return wire_next(&l->client.in, l->pg != NULL ? "d" : NULL, &m) != WIRE_MORE;
}

static bool is_working(struct link *l)
{
	return has_request(l) || queue_size(&server_of(l)->out) != 0 ||
		(l->is_waiting && !l->is_copying);
}

/* As with any server, what a program has sent is still executed after it has closed its connection.
 */
static void run_link(struct proxy *p, struct link *l)
{
	size_t before;
	link_take_answers(l);
	l->is_over |= server_of(l)->is_closed;
	do {
		link_take_requests(l);
		if (l->is_used && !l->is_over && (p->is_finishing || l->client.is_closed))
			link_ask_if_written(l);
		before = queue_size(&server_of(l)->out);
		write_to(server_of(l));
	} while (before >= PROXY_OUT_MAX && queue_size(&server_of(l)->out) < PROXY_OUT_MAX);
	write_to(&l->client);
	l->is_over |= server_of(l)->is_closed || (l->client.is_closed && !is_working(l));
	if (l->is_over && queue_size(&l->client.out) == 0) {
		close_link(p, l);
		return;
	}
	watch(&l->client,
		!l->is_over &&
			(queue_size(&l->client.in.queue) < PROXY_OUT_MAX || !has_request(l)));
	watch(server_of(l), !l->is_over && queue_size(&l->client.out) < PROXY_OUT_MAX);
	watch(&l->servers[!l->side], false);
}

void proxy_run_links(struct proxy *p)
{
	struct link *l, *next;
	DL_FOREACH_SAFE (p->links, l, next) {
		run_link(p, l);
	}
}

void proxy_accept(struct proxy *p, int fd, SSL *ssl, struct bytes input)
{
	struct link *l = xmalloc(sizeof *l);
	*l = (struct link){.proxy = p,
		.client = {.link = l, .fd = fd, .ssl = ssl},
		.servers = {{.link = l, .fd = -1}, {.link = l, .fd = -1}},
		.state = 'I'};
	buf_add(&l->client.in.queue.buf, input.data, input.size);
	DL_APPEND(p->links, l);
	run_link(p, l);
}

size_t proxy_count(const struct proxy *p)
{
	const struct link *l;
	size_t n;
	DL_COUNT(p->links, l, n);
	return n;
}

void proxy_drop_connections(struct proxy *p)
{
	while (p->links != NULL)
		close_link(p, p->links);
}

int proxy_fd(const struct proxy *p)
{
	return p->epoll_fd;
}

void proxy_move(struct proxy *p)
{
	struct epoll_event events[EVENTS_AT_ONCE];
	bool has_input = false;
	const int n = epoll_wait(p->epoll_fd, events, EVENTS_AT_ONCE, 0);
	for (int i = 0; i < n; i++) {
		struct endpoint *e = events[i].data.ptr;
		if (events[i].events != EPOLLOUT)
			read_from(e);
		has_input |= e == &e->link->client;
	}
	p->is_moving = true;
	if (has_input && (p->cause != NULL || p->is_repeatable) && p->hooks.before_input != NULL)
		p->hooks.before_input(p->hooks.arg);
	p->is_moving = false;
	proxy_run_links(p);
}

/* An idle connection returns to its session at once, where notifications may arrive. */
void proxy_use_relay(struct proxy *p, bool is_on)
{
	struct link *l;
	p->side = is_on ? SIDE_RELAY : SIDE_SESSION;
	DL_FOREACH (p->links, l) {
		if (!is_on && l->side == SIDE_RELAY && l->state == 'I' && link_is_idle(l))
			state_hand_over(l);
	}
	proxy_run_links(p);
}

/* ---- the proxy ------------------------------------------------------------------------------- */

struct proxy *proxy_new(PGconn *conn, const char *schema, const struct proxy_hooks *hooks)
{
	PGresult *res = PQexec(conn,
		SQL_FOR_PRIMARY
		"SELECT pg_catalog.pg_backend_pid(), pg_catalog.current_setting('role'), "
		"pg_catalog.current_setting('inboxd.options', true), "
		"pg_catalog.current_setting('port'), pg_catalog.inet_client_port()");
	struct proxy *p = NULL;
	if (PQntuples(res) == 1) {
		p = xmalloc(sizeof *p);
		*p = (struct proxy){.hooks = *hooks,
			.schema = xstrdup(schema),
			.user = xstrdup(PQuser(conn)),
			.database = xstrdup(PQdb(conn)),
			.role = xstrdup(PQgetvalue(res, 0, 1)),
			.is_pooled = strtol(PQgetvalue(res, 0, 0), NULL, 10) != PQbackendPID(conn),
			.is_direct = pg_ports_are_direct(PQsocket(conn), PQport(conn),
				strtol(PQgetvalue(res, 0, 3), NULL, 10),
				strtol(PQgetvalue(res, 0, 4), NULL, 10)),
			.is_session_mode = strcmp(PQgetvalue(res, 0, 2), "lost") == 0,
			.epoll_fd = epoll_create1(EPOLL_CLOEXEC)};
		own_statements_init(p);
	}
	PQclear(res);
	return p;
}

void proxy_free(struct proxy *p)
{
	if (p == NULL)
		return;
	proxy_drop_connections(p);
	PQfinish(p->own);
	(void)close(p->epoll_fd);
	char *const texts[] = {p->schema, p->user, p->database, p->role, p->first_mark_sql,
		p->mark_sql, p->publish_sql};
	for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++)
		free(texts[i]);
	buf_done(&p->cause_base64);
	buf_done(&p->reason);
	buf_done(&p->failed_statement);
	buf_done(&p->failed_error);
	free(p);
}

bool proxy_is_pooled(const struct proxy *p)
{
	return p->is_pooled;
}

/* ---- an attempt ------------------------------------------------------------------------------ */

static void set_attempt(struct proxy *p, const char *name, const char *cause)
{
	struct link *l;
	struct json member;
	p->is_finishing = p->is_repeatable = false;
	p->attempt = name;
	p->cause = cause;
	p->has_had_cause |= cause != NULL;
	p->withholds = cause != NULL && json_find(bytes_str(cause), "/withholds", &member) &&
		member.kind != JSON_ABSENT;
	buf_clear(&p->cause_base64);
	if (cause != NULL)
		base64_encode(bytes_str(cause), &p->cause_base64);
	DL_FOREACH (p->links, l) {
		l->has_served |= l->is_used && name == NULL;
		l->is_used = l->is_marked = l->has_cause = l->transaction.has_mark = false;
		l->transaction.is_older = l->state != 'I' || !link_is_idle(l);
	}
}

void proxy_begin(struct proxy *p, const char *name, const char *cause)
{
	struct link *l = p->links;
	set_attempt(p, name, cause);
	const bool is_unseen = p->report.outage[0] != '\0' && !p->has_seen_outage;
	p->report = (struct relay_report){0};
	if (is_unseen)
		strcpy(p->report.outage, RELAY_NO_CONNECTION_SQLSTATE);
	p->n_published = 0;
	p->has_lost_answers = false;
	buf_clear(&p->failed_error);
	/* The session that is likely to be used gets its cause while the program reads the message.
	 */
	if (l != NULL && l->has_served && l->state == 'I' && link_is_idle(l) &&
		!cause_for_session(l))
		run_link(p, l);
}

void link_await_answers(struct link *l, uint64_t until_ms)
{
	struct endpoint *e = server_of(l);
	while (count_requests(l) != 0 && !l->is_over) {
		write_to(e);
		struct pollfd fd = {.fd = e->fd,
			.events = queue_size(&e->out) != 0 ? POLLIN | POLLOUT : POLLIN};
		if (poll(&fd, 1, clock_left_ms(until_ms)) > 0)
			read_from(e);
		link_take_answers(l);
		l->is_over |= e->is_closed || clock_ms() >= until_ms;
	}
	if (l->is_over)
		proxy_fail(l->proxy, PUBLISHING, bytes_str(NULL),
			bytes_str("the session has not answered"));
}

void proxy_set_repeatable(struct proxy *p, bool is_on)
{
	p->is_repeatable = is_on;
}

/* A program may have stopped reading a result for good. */
bool proxy_is_quiet(const struct proxy *p)
{
	struct link *l;
	DL_FOREACH (p->links, l) {
		if (l->is_used && is_working(l) && queue_size(&l->client.out) < PROXY_OUT_MAX)
			return false;
	}
	return true;
}

static bool await_quiet(struct proxy *p, const struct proxy_ending *e, uint64_t until_ms)
{
	while (!proxy_is_quiet(p) && clock_ms() < until_ms && e->move(p->hooks.arg, until_ms))
		continue;
	return proxy_is_quiet(p);
}

static void end_statements(struct proxy *p, struct proxy_ending *e)
{
	struct link *l;
	p->is_finishing = true; /* Open transactions are now asked whether they have written. */
	proxy_move(p);
	e->is_late = !await_quiet(p, e, e->until_ms);
	if (!e->is_late)
		return;
	DL_FOREACH (p->links, l) {
		if (l->is_used)
			link_cancel(l);
	}
	(void)await_quiet(p, e, clock_ms() + CANCELLED_MS);
}

void proxy_end(struct proxy *p, struct proxy_ending *e)
{
	struct link *l, *next;
	end_statements(p, e);
	if (e->has_exited)
		proxy_drop_connections(p);
	if (e->trusts_program)
		p->report.has_left_open = false;
	DL_FOREACH (p->links, l) {
		report_transaction(l);
		held_release(l);
	}
	if (e->trusts_program)
		p->report.has_left_failed = false;
	const bool is_good =
		e->is_good && !e->is_late && p->report.reason == NULL && !p->report.has_left_open;
	DL_FOREACH_SAFE (p->links, l, next) {
		if (!is_good && l->is_used &&
			(!link_is_idle(l) || (l->state == 'T' && l->transaction.has_written))) {
			p->report.has_changed = true;
			close_link(p, l);
		}
	}
	/* The program may find out only in the next message that a session has ended. */
	p->has_seen_outage = p->report.outage[0] != '\0' &&
		(!is_good || strcmp(p->report.outage, RELAY_NO_CONNECTION_SQLSTATE) == 0);
	set_attempt(p, NULL, NULL);
	proxy_run_links(p);
	e->is_certain = !p->has_lost_answers;
}

const struct relay_report *proxy_report(const struct proxy *p)
{
	return &p->report;
}

bool proxy_last_failure(const struct proxy *p, struct bytes *ret_statement, struct bytes *ret_error)
{
	*ret_statement = buf_bytes(&p->failed_statement);
	*ret_error = buf_bytes(&p->failed_error);
	return p->failed_error.size != 0;
}
