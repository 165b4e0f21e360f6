/* SPDX-License-Identifier: MIT */
/* The proxy's thread: moves bytes between pairs of sockets, looking at the messages in them. */
#include "proxy.h"

#include "wire.h"

#include <arpa/inet.h>
#include <assert.h>
#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <netinet/tcp.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>
#include <utlist.h>

enum { MOST_LINKS = 64, CHUNK = 65536 };

/* What one read has brought. */
struct piece {
	struct piece *prev, *next;
	int64_t due_us; /* when it may be passed on */
	size_t size, sent;
	uint8_t data[];
};

/* One direction of a connection. */
struct flow {
	int from, to;
	enum proxy_way way;
	struct wire wire;     /* what the protocol says of the bytes */
	struct piece *pieces; /* not yet passed on, oldest first */
	bool is_ended;        /* nothing more comes */
};

struct link {
	struct flow flow[2]; /* by enum proxy_way */
	SSL *tls;            /* of the client; NULL: none */
	bool is_over;
};

struct proxy {
	enum proxy_protocol protocol;
	uint16_t target, port;
	pthread_t thread;
	pthread_mutex_t lock; /* of all below; the thread holds it except while it polls */
	pthread_cond_t idle;
	int wake;
	uint64_t asked, done; /* commands; the thread has seen all up to done */
	int listener;         /* -1: refusing */
	bool is_stopping;
	struct link *links[MOST_LINKS];
	int n_links;
	struct {
		bool is_frozen;
		uint64_t left; /* bytes that pass before it is */
		int64_t delay_us;
		uint64_t bytes;
	} way[2];
	struct wire_watch watch;
	uint64_t accepted;
	SSL_CTX *tls;
	proxy_filter_fn *filter;
};

static int64_t clock_now_us(void)
{
	struct timespec t;
	(void)clock_gettime(CLOCK_MONOTONIC, &t);
	return (int64_t)t.tv_sec * 1000000 + t.tv_nsec / 1000;
}

/* ---- connections ----------------------------------------------------------------- */

static struct sockaddr_in loopback(uint16_t port)
{
	return (struct sockaddr_in){.sin_family = AF_INET,
		.sin_port = htons(port),
		.sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
}

static void set_immediate(int fd)
{
	(void)setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
	(void)fcntl(fd, F_SETFL, fcntl(fd, F_GETFL) | O_NONBLOCK);
}

static void flow_init(struct proxy *p, struct link *l, enum proxy_way way, int from, int to)
{
	struct flow *f = &l->flow[way];
	f->from = from;
	f->to = to;
	f->way = way;
	wire_init(&f->wire, p->protocol, way, &l->flow[PROXY_TO_CLIENT].wire);
}

/* Blocks the proxy until the client has finished its handshake or given up. */
static bool shake_hands(SSL *tls, int client)
{
	char ignored[4096];
	struct pollfd input = {.fd = client, .events = POLLIN};
	if (SSL_set_fd(tls, client) == 1 && SSL_accept(tls) == 1)
		return true;
	/* Unread data would make the close a reset, and the client would lose the alert. */
	(void)shutdown(client, SHUT_WR);
	while (poll(&input, 1, 1000) == 1 && read(client, ignored, sizeof ignored) > 0)
		continue;
	return false;
}

static void link_open(struct proxy *p, int client)
{
	struct sockaddr_in address = loopback(p->target);
	int server = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
	SSL *tls = p->tls != NULL ? SSL_new(p->tls) : NULL;
	if (p->n_links == MOST_LINKS || (tls != NULL && !shake_hands(tls, client)) ||
		connect(server, (struct sockaddr *)&address, sizeof address) != 0) {
		SSL_free(tls);
		(void)close(server);
		(void)close(client);
		return;
	}
	set_immediate(client);
	set_immediate(server);
	struct link *l = calloc(1, sizeof *l);
	assert(l != NULL);
	l->tls = tls;
	flow_init(p, l, PROXY_TO_SERVER, client, server);
	flow_init(p, l, PROXY_TO_CLIENT, server, client);
	p->links[p->n_links++] = l;
	p->accepted++;
}

static void drop_piece(struct flow *f)
{
	struct piece *first = f->pieces;
	DL_DELETE(f->pieces, first);
	free(first);
}

static void link_close(struct link *l, bool is_reset)
{
	const struct linger now = {.l_onoff = 1, .l_linger = 0};
	for (int i = 0; i < 2; i++) {
		if (is_reset)
			(void)setsockopt(l->flow[i].from, SOL_SOCKET, SO_LINGER, &now, sizeof now);
		(void)close(l->flow[i].from);
		while (l->flow[i].pieces != NULL)
			drop_piece(&l->flow[i]);
	}
	SSL_free(l->tls);
	free(l);
}

static int close_all(struct proxy *p, bool is_reset)
{
	int n = p->n_links;
	for (int i = 0; i < n; i++)
		link_close(p->links[i], is_reset);
	p->n_links = 0;
	return n;
}

static void close_ended(struct proxy *p)
{
	int kept = 0;
	for (int i = 0; i < p->n_links; i++) {
		if (p->links[i]->is_over)
			link_close(p->links[i], false);
		else
			p->links[kept++] = p->links[i];
	}
	p->n_links = kept;
}

/* ---- bytes ----------------------------------------------------------------------- */

static bool is_frozen(const struct proxy *p, const struct flow *f)
{
	return p->way[f->way].is_frozen && p->way[f->way].left == 0;
}

static bool is_due(const struct flow *f, int64_t now_us)
{
	return f->pieces != NULL && now_us >= f->pieces->due_us;
}

/* How many bytes may be read or passed on before the freeze. */
static size_t allowed(const struct proxy *p, const struct flow *f, size_t size)
{
	uint64_t left = p->way[f->way].left;
	return p->way[f->way].is_frozen && left < size ? (size_t)left : size;
}

/* Turns the result of SSL_read or SSL_write into that of read or send. */
static ssize_t tls_result(const SSL *tls, int n)
{
	const int error = SSL_get_error(tls, n);
	ERR_clear_error();
	errno = error == SSL_ERROR_WANT_READ || error == SSL_ERROR_WANT_WRITE ? EAGAIN : EPIPE;
	return n > 0 ? n : -1;
}

/* A chunk holds a whole record of TLS, so nothing stays in OpenSSL that poll would not see. */
static void take(struct proxy *p, struct link *l, struct flow *f)
{
	uint8_t data[CHUNK];
	ssize_t n = l->tls != NULL && f->way == PROXY_TO_SERVER
		? tls_result(l->tls, SSL_read(l->tls, data, sizeof data))
		: read(f->from, data, sizeof data);
	if (n < 0 && (errno == EAGAIN || errno == EINTR))
		return;
	if (n <= 0 ||
		(p->filter != NULL &&
			!p->filter(l->flow[PROXY_TO_CLIENT].to, f->way, data, (size_t)n))) {
		f->is_ended = true;
		return;
	}
	struct piece *piece = calloc(1, sizeof *piece + (size_t)n + WIRE_HEAD);
	assert(piece != NULL);
	piece->due_us = clock_now_us() + p->way[f->way].delay_us;
	if (wire_pass(&f->wire, &p->watch, data, (size_t)n, piece->data, &piece->size) == WIRE_CUT)
		l->is_over = true;
	DL_APPEND(f->pieces, piece);
}

/* Passes on the pieces that are due, as far as the receiver takes them. */
static void give(struct proxy *p, struct link *l, struct flow *f, int64_t now_us)
{
	for (; is_due(f, now_us) && !is_frozen(p, f); drop_piece(f)) {
		struct piece *first = f->pieces;
		const uint8_t *data = first->data + first->sent;
		size_t size = allowed(p, f, first->size - first->sent);
		if (size == 0) /* all of it was swallowed */
			continue;
		ssize_t n = l->tls != NULL && f->way == PROXY_TO_CLIENT
			? tls_result(l->tls, SSL_write(l->tls, data, (int)size))
			: send(f->to, data, size, MSG_NOSIGNAL);
		if (n < 0) {
			l->is_over |= errno != EAGAIN && errno != EINTR;
			return;
		}
		first->sent += (size_t)n;
		p->way[f->way].bytes += (uint64_t)n;
		if (p->way[f->way].is_frozen)
			p->way[f->way].left -= (uint64_t)n;
		if (first->sent < first->size)
			return;
	}
}

/* An end passes on when all before it has. */
static void move(struct proxy *p, struct link *l, struct flow *f, const struct pollfd *polled)
{
	if (is_frozen(p, f) || l->is_over)
		return;
	if (polled->events == POLLIN && polled->revents != 0)
		take(p, l, f);
	give(p, l, f, clock_now_us());
	if (f->is_ended && f->pieces == NULL)
		l->is_over = true;
}

/* What was read before a cut arrives. */
static void flush_all(struct proxy *p)
{
	for (int i = 0; i < p->n_links; i++)
		for (int way = 0; way < 2; way++)
			give(p, p->links[i], &p->links[i]->flow[way], INT64_MAX);
}

/* ---- the thread ------------------------------------------------------------------ */

/* A descriptor that is not to be looked at is negative: even its end would not be waited for. */
static struct pollfd interest(
	const struct proxy *p, const struct flow *f, int64_t now_us, int64_t *wait_us)
{
	if (is_frozen(p, f))
		return (struct pollfd){.fd = -1};
	if (is_due(f, now_us))
		return (struct pollfd){.fd = f->to, .events = POLLOUT};
	if (f->pieces != NULL && (*wait_us < 0 || f->pieces->due_us - now_us < *wait_us))
		*wait_us = f->pieces->due_us - now_us;
	return (struct pollfd){.fd = f->is_ended ? -1 : f->from, .events = POLLIN};
}

static void step(struct proxy *p)
{
	struct pollfd fds[2 + 2 * MOST_LINKS] = {
		{.fd = p->wake, .events = POLLIN}, {.fd = p->listener, .events = POLLIN}};
	int n = p->n_links;
	int64_t now = clock_now_us(), wait_us = -1;
	for (int i = 0; i < 2 * n; i++)
		fds[2 + i] = interest(p, &p->links[i / 2]->flow[i % 2], now, &wait_us);
	const struct timespec wait = {wait_us / 1000000, wait_us % 1000000 * 1000};
	(void)pthread_mutex_unlock(&p->lock);
	(void)ppoll(fds, 2 + 2 * (nfds_t)n, wait_us < 0 ? NULL : &wait, NULL);
	(void)pthread_mutex_lock(&p->lock);
	if (fds[0].revents != 0) {
		uint64_t ignored;
		(void)!read(p->wake, &ignored, sizeof ignored);
	}
	/* A command may have closed what was polled: then everything is looked at anew. */
	if (p->done != p->asked) {
		p->done = p->asked;
		(void)pthread_cond_broadcast(&p->idle);
		return;
	}
	if (fds[1].revents != 0 && p->listener >= 0) {
		int client = accept4(p->listener, NULL, NULL, SOCK_CLOEXEC);
		if (client >= 0)
			link_open(p, client);
	}
	for (int i = 0; i < 2 * n; i++)
		move(p, p->links[i / 2], &p->links[i / 2]->flow[i % 2], &fds[2 + i]);
	close_ended(p);
}

static void *run(void *arg)
{
	struct proxy *p = arg;
	(void)pthread_mutex_lock(&p->lock);
	while (!p->is_stopping)
		step(p);
	(void)close_all(p, false);
	(void)pthread_mutex_unlock(&p->lock);
	return NULL;
}

/* Commands change the state under the lock, then wait until the thread has looked at it. */
static void command_begin(struct proxy *p)
{
	(void)pthread_mutex_lock(&p->lock);
}

static void command_end(struct proxy *p)
{
	uint64_t mine = ++p->asked;
	(void)eventfd_write(p->wake, 1);
	while (p->done < mine)
		(void)pthread_cond_wait(&p->idle, &p->lock);
	(void)pthread_mutex_unlock(&p->lock);
}

static uint64_t look(struct proxy *p, const uint64_t *value)
{
	(void)pthread_mutex_lock(&p->lock);
	uint64_t v = *value;
	(void)pthread_mutex_unlock(&p->lock);
	return v;
}

/* ---- made and ended -------------------------------------------------------------- */

/* The port stays the same after the first time. */
static void start_listening(struct proxy *p)
{
	struct sockaddr_in address = loopback(p->port);
	socklen_t size = sizeof address;
	const int on = 1;
	int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	(void)setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
	if (bind(fd, (struct sockaddr *)&address, sizeof address) != 0 || listen(fd, 64) != 0 ||
		getsockname(fd, (struct sockaddr *)&address, &size) != 0)
		err(1, "the proxy cannot listen");
	p->port = ntohs(address.sin_port);
	p->listener = fd;
}

struct proxy *proxy_start(enum proxy_protocol protocol, uint16_t target)
{
	struct proxy *p = calloc(1, sizeof *p);
	assert(p != NULL);
	p->protocol = protocol;
	p->target = target;
	(void)pthread_mutex_init(&p->lock, NULL);
	(void)pthread_cond_init(&p->idle, NULL);
	p->wake = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	start_listening(p);
	if (pthread_create(&p->thread, NULL, run, p) != 0)
		errx(1, "the proxy cannot start its thread");
	return p;
}

void proxy_stop(struct proxy *p)
{
	if (p == NULL)
		return;
	command_begin(p);
	p->is_stopping = true;
	command_end(p);
	(void)pthread_join(p->thread, NULL);
	if (p->listener >= 0)
		(void)close(p->listener);
	(void)close(p->wake);
	SSL_CTX_free(p->tls);
	free(p);
}

uint16_t proxy_port(const struct proxy *p)
{
	return p->port;
}

/* ---- commands -------------------------------------------------------------------- */

int proxy_cut(struct proxy *p)
{
	command_begin(p);
	flush_all(p);
	int n = close_all(p, false);
	command_end(p);
	return n;
}

int proxy_reset(struct proxy *p)
{
	command_begin(p);
	int n = close_all(p, true);
	command_end(p);
	return n;
}

void proxy_refuse(struct proxy *p, bool on)
{
	command_begin(p);
	if (on && p->listener >= 0) {
		(void)close(p->listener);
		p->listener = -1;
	} else if (!on && p->listener < 0) {
		start_listening(p);
	}
	command_end(p);
}

static void freeze_way(struct proxy *p, enum proxy_way way, uint64_t after_bytes)
{
	p->way[way].is_frozen = true;
	p->way[way].left = after_bytes;
}

void proxy_freeze(struct proxy *p, enum proxy_way way, uint64_t after_bytes)
{
	command_begin(p);
	if (way != PROXY_TO_CLIENT)
		freeze_way(p, PROXY_TO_SERVER, after_bytes);
	if (way != PROXY_TO_SERVER)
		freeze_way(p, PROXY_TO_CLIENT, after_bytes);
	command_end(p);
}

void proxy_thaw(struct proxy *p)
{
	command_begin(p);
	p->way[PROXY_TO_SERVER].is_frozen = p->way[PROXY_TO_CLIENT].is_frozen = false;
	command_end(p);
}

void proxy_delay(struct proxy *p, enum proxy_way way, double ms)
{
	command_begin(p);
	if (way != PROXY_TO_CLIENT)
		p->way[PROXY_TO_SERVER].delay_us = (int64_t)(ms * 1000 + 0.5);
	if (way != PROXY_TO_SERVER)
		p->way[PROXY_TO_CLIENT].delay_us = (int64_t)(ms * 1000 + 0.5);
	command_end(p);
}

void proxy_take_tls(struct proxy *p, SSL_CTX *context)
{
	(void)signal(SIGPIPE, SIG_IGN); /* OpenSSL writes without MSG_NOSIGNAL */
	command_begin(p);
	p->tls = context;
	command_end(p);
}

void proxy_filter(struct proxy *p, proxy_filter_fn *filter)
{
	command_begin(p);
	p->filter = filter;
	command_end(p);
}

void proxy_drop_commits(struct proxy *p, int n)
{
	assert(p->protocol == PROXY_POSTGRES);
	command_begin(p);
	p->watch.drops = n;
	command_end(p);
}

void proxy_cut_behind_commits(struct proxy *p, int n)
{
	assert(p->protocol == PROXY_POSTGRES);
	command_begin(p);
	p->watch.cuts = n;
	command_end(p);
}

void proxy_drop_method(struct proxy *p, uint16_t class_id, uint16_t method_id, int n)
{
	assert(p->protocol == PROXY_AMQP);
	command_begin(p);
	p->watch.class_id = class_id;
	p->watch.method_id = method_id;
	p->watch.drops = n;
	command_end(p);
}

void proxy_spoil_properties(struct proxy *p, int n)
{
	assert(p->protocol == PROXY_AMQP);
	command_begin(p);
	p->watch.spoils = n;
	command_end(p);
}

int proxy_drops_left(struct proxy *p)
{
	(void)pthread_mutex_lock(&p->lock);
	int n = p->watch.drops + p->watch.cuts;
	(void)pthread_mutex_unlock(&p->lock);
	return n;
}

/* ---- what has passed ------------------------------------------------------------- */

uint64_t proxy_methods(struct proxy *p, uint16_t class_id, uint16_t method_id)
{
	assert(method_id < WIRE_METHODS);
	return class_id == WIRE_BASIC ? look(p, &p->watch.methods[method_id]) : 0;
}

uint64_t proxy_commits(struct proxy *p)
{
	return look(p, &p->watch.commits);
}

uint64_t proxy_bytes(struct proxy *p, enum proxy_way way)
{
	assert(way != PROXY_BOTH);
	return look(p, &p->way[way].bytes);
}

uint64_t proxy_accepted(struct proxy *p)
{
	return look(p, &p->accepted);
}

int proxy_open(struct proxy *p)
{
	(void)pthread_mutex_lock(&p->lock);
	int n = p->n_links;
	(void)pthread_mutex_unlock(&p->lock);
	return n;
}
