/* SPDX-License-Identifier: MIT */
/* Runs libcurl's multi interface on epoll, in a thread of its own. */
#include "pool.h"

#include "base/clock.h"

#include <pthread.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <unistd.h>
#include <utlist.h>

enum {
	MOST_EVENTS = 256,
	MOST_RESOLVING = 4, /* Each DNS lookup has a thread, whose stack counts as memory. */
	STACK_BYTES = 1 << 20,
};

struct pool {
	const struct inboxd_host *host;
	int epoll_fd, wake_fd;
	pthread_t thread;
	bool has_thread;

	/* Only the worker's thread uses `all` and `spare`. */
	struct buf all; /* Holds an owning pointer to each request. */
	struct request *spare;

	pthread_mutex_t lock; /* The lock protects `handed` and must_end. */
	struct request *handed;
	bool must_end;

	/* Only the pool's thread uses `multi`, `peers`, `waiting` and timer_ms. */
	CURLM *multi;
	struct request_peers peers;
	struct request *waiting;
	uint64_t timer_ms; /* Says when libcurl must be called next; UINT64_MAX means never. */
};

/* ---- the thread ------------------------------------------------------------------------------ */

static int on_interest(CURL *curl, curl_socket_t fd, int what, void *arg, void *is_known)
{
	struct pool *p = arg;
	struct epoll_event event = {.data = {.fd = fd},
		.events = ((what & CURL_POLL_IN) != 0 ? EPOLLIN : 0u) |
			((what & CURL_POLL_OUT) != 0 ? EPOLLOUT : 0u)};
	(void)curl, (void)is_known;
	/* If a socket cannot be watched, its request ends by its time limit. */
	if (what == CURL_POLL_REMOVE)
		(void)epoll_ctl(p->epoll_fd, EPOLL_CTL_DEL, fd, NULL);
	else if (epoll_ctl(p->epoll_fd, EPOLL_CTL_ADD, fd, &event) != 0)
		(void)epoll_ctl(p->epoll_fd, EPOLL_CTL_MOD, fd, &event);
	return 0;
}

/* libcurl drops the fraction of a millisecond, and so does our clock. */
static int on_timer(CURLM *multi, long in_ms, void *arg)
{
	struct pool *p = arg;
	(void)multi;
	p->timer_ms = in_ms < 0 ? UINT64_MAX : clock_ms() + (uint64_t)in_ms + (in_ms != 0);
	return 0;
}

static void act(struct pool *p, curl_socket_t fd, int events)
{
	int ignored;
	(void)curl_multi_socket_action(p->multi, fd, events, &ignored);
}

static void end_request(struct pool *p, struct request *r, CURLcode code)
{
	request_end(r, code);
	(void)curl_multi_remove_handle(p->multi, r->curl);
	p->host->complete(r->ticket);
}

static void end_finished(struct pool *p)
{
	int ignored;
	for (const CURLMsg *m; (m = curl_multi_info_read(p->multi, &ignored)) != NULL;) {
		char *r = NULL;
		(void)curl_easy_getinfo(m->easy_handle, CURLINFO_PRIVATE, &r);
		end_request(p, (struct request *)(void *)r, m->data.result);
	}
}

/* Begins waiting requests while DNS lookups are free, and ends those whose time is over. */
static void begin_waiting(struct pool *p)
{
	struct request *r;
	while ((r = p->waiting) != NULL &&
		(p->peers.n_resolving < MOST_RESOLVING || clock_ms() >= r->until_ms)) {
		DL_DELETE(p->waiting, r);
		request_begin(r);
		if (clock_ms() >= r->until_ms)
			end_request(p, r, CURLE_OPERATION_TIMEDOUT);
		else if (curl_multi_add_handle(p->multi, r->curl) != CURLM_OK)
			end_request(p, r, CURLE_OUT_OF_MEMORY);
		else
			act(p, CURL_SOCKET_TIMEOUT, 0);
	}
}

/* Takes the new requests from the worker.  Returns false if the thread must end. */
static bool take_handed(struct pool *p)
{
	eventfd_t ignored;
	(void)eventfd_read(p->wake_fd, &ignored);
	(void)pthread_mutex_lock(&p->lock);
	DL_CONCAT(p->waiting, p->handed);
	p->handed = NULL;
	const bool goes_on = !p->must_end;
	(void)pthread_mutex_unlock(&p->lock);
	return goes_on;
}

static int wait_ms(const struct pool *p)
{
	uint64_t until_ms = p->timer_ms;
	if (p->waiting != NULL && p->peers.n_resolving < MOST_RESOLVING)
		return 0;
	if (p->waiting != NULL && p->waiting->until_ms < until_ms)
		until_ms = p->waiting->until_ms;
	return until_ms != UINT64_MAX ? clock_left_ms(until_ms) : -1;
}

static void *serve(void *arg)
{
	struct pool *p = arg;
	struct epoll_event events[MOST_EVENTS];
	for (;;) {
		const int n = epoll_wait(p->epoll_fd, events, MOST_EVENTS, wait_ms(p));
		for (const struct epoll_event *e = events; e < events + (n > 0 ? n : 0); e++) {
			if (e->data.fd != p->wake_fd)
				act(p, e->data.fd,
					((e->events & EPOLLIN) != 0 ? CURL_CSELECT_IN : 0) |
						((e->events & EPOLLOUT) != 0 ? CURL_CSELECT_OUT
									     : 0));
			else if (!take_handed(p))
				return NULL;
		}
		if (clock_ms() >= p->timer_ms) {
			p->timer_ms = UINT64_MAX;
			act(p, CURL_SOCKET_TIMEOUT, 0);
		}
		begin_waiting(p);
		end_finished(p);
	}
}

/* ---- the worker ------------------------------------------------------------------------------ */

/* Signals stay with the worker's own thread. */
static bool start_thread(struct pool *p)
{
	pthread_attr_t attributes;
	sigset_t all, before;
	(void)sigfillset(&all);
	(void)pthread_attr_init(&attributes);
	(void)pthread_attr_setstacksize(&attributes, STACK_BYTES);
	(void)pthread_sigmask(SIG_SETMASK, &all, &before);
	p->has_thread = pthread_create(&p->thread, &attributes, serve, p) == 0;
	(void)pthread_sigmask(SIG_SETMASK, &before, NULL);
	(void)pthread_attr_destroy(&attributes);
	return p->has_thread;
}

struct pool *pool_new(const struct inboxd_host *host, long most)
{
	struct pool *p = xmalloc(sizeof *p);
	*p = (struct pool){.host = host,
		.epoll_fd = epoll_create1(EPOLL_CLOEXEC),
		.wake_fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK),
		.lock = PTHREAD_MUTEX_INITIALIZER,
		.multi = curl_multi_init(),
		.peers = {.is_pool = true},
		.timer_ms = UINT64_MAX};
	struct epoll_event woken = {.events = EPOLLIN, .data = {.fd = p->wake_fd}};
	if (p->multi != NULL && epoll_ctl(p->epoll_fd, EPOLL_CTL_ADD, p->wake_fd, &woken) == 0) {
		(void)curl_multi_setopt(p->multi, CURLMOPT_SOCKETFUNCTION, on_interest);
		(void)curl_multi_setopt(p->multi, CURLMOPT_SOCKETDATA, p);
		(void)curl_multi_setopt(p->multi, CURLMOPT_TIMERFUNCTION, on_timer);
		(void)curl_multi_setopt(p->multi, CURLMOPT_TIMERDATA, p);
		(void)curl_multi_setopt(p->multi, CURLMOPT_MAXCONNECTS, most);
		if (start_thread(p))
			return p;
	}
	pool_free(p);
	return NULL;
}

void pool_free(struct pool *p)
{
	if (p == NULL)
		return;
	if (p->has_thread) {
		(void)pthread_mutex_lock(&p->lock);
		p->must_end = true;
		(void)pthread_mutex_unlock(&p->lock);
		(void)eventfd_write(p->wake_fd, 1);
		(void)pthread_join(p->thread, NULL);
	}
	struct request **all = (struct request **)(void *)p->all.data;
	for (size_t i = 0; i < p->all.size / sizeof(struct request *); i++) {
		request_close(all[i]);
		free(all[i]);
	}
	buf_done(&p->all);
	(void)curl_multi_cleanup(p->multi);
	(void)close(p->epoll_fd);
	(void)close(p->wake_fd);
	free(p);
}

struct request *pool_take(struct pool *p, struct inboxd_call *call)
{
	struct request *r = p->spare;
	if (r != NULL) {
		p->spare = r->next;
		return r;
	}
	r = xcalloc(1, sizeof *r);
	buf_add(&p->all, (const void *)&r, sizeof(struct request *));
	return request_open(r, &p->peers, p->host, call) == INBOXD_DONE ? r : NULL;
}

void pool_send(struct pool *p, struct request *take, struct inboxd_ticket *ticket)
{
	take->ticket = ticket;
	(void)pthread_mutex_lock(&p->lock);
	const bool is_first = p->handed == NULL;
	DL_APPEND(p->handed, take);
	(void)pthread_mutex_unlock(&p->lock);
	if (is_first)
		(void)eventfd_write(p->wake_fd, 1);
}

void pool_put(struct pool *p, struct request *take)
{
	request_forget(take);
	take->next = p->spare;
	p->spare = take;
}
