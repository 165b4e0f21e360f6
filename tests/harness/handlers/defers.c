/* SPDX-License-Identifier: MIT */
/* The calls of this handler are log lines, and end with the next tick of a timer, without a thread.
 * handle writes what collect has passed to it.  The message's key says what goes wrong, or its
 * header "act": reject, or retry:1. */
#include <inboxd/handler.h>

#include <signal.h>
#include <stdio.h>
#include <sys/timerfd.h>
#include <unistd.h>

enum { MOST = 1000, TICK_NS = 20000000 };

static struct inboxd_ticket *tickets[MOST];
static size_t n_tickets;
static int timer;

static int32_t answer(const struct inboxd_host *host, struct inboxd_call *call)
{
	struct inboxd_value body = host->body(call), act = host->get(call, "header:act");
	if (inboxd_is(act, "reject"))
		return host->reject(call, "never");
	if (inboxd_is(act, "retry:1") && host->attempt(call) == 0)
		return host->retry(call, "not yet", 0);
	return host->set_result(call, body.data, body.size, NULL);
}

static int32_t perform(const struct inboxd_host *host, struct inboxd_call *call)
{
	struct inboxd_value key = host->key(call);
	host->log(call, INBOXD_LOG_INFO, "called");
	if (inboxd_is(key, "crashes"))
		(void)raise(SIGKILL);
	if (inboxd_is(key, "statement"))
		return host->exec(call, "SELECT 1", 0, NULL, NULL);
	if (inboxd_is(key, "quick"))
		return answer(host, call);
	struct inboxd_ticket *ticket = host->defer(call, &timer);
	while (ticket == NULL && inboxd_is(key, "hangs"))
		(void)pause();
	if (ticket == NULL)
		return answer(host, call);
	if (!inboxd_is(key, "hangs"))
		tickets[n_tickets++] = ticket;
	return INBOXD_DONE;
}

static int32_t idle(const struct inboxd_host *host, struct inboxd_call *call)
{
	uint64_t ticks;
	(void)call;
	(void)!read(timer, &ticks, sizeof ticks);
	while (n_tickets != 0)
		host->complete(tickets[--n_tickets]);
	return INBOXD_DONE;
}

static int32_t collect(const struct inboxd_host *host, struct inboxd_call *call)
{
	return host->deferred(call) == &timer ? answer(host, call) : INBOXD_REJECT;
}

static int32_t reconcile(const struct inboxd_host *host, struct inboxd_call *call)
{
	return host->again(call);
}

static int32_t handle(const struct inboxd_host *host, struct inboxd_call *call)
{
	const struct inboxd_value args[] = {host->key(call), host->result(call)};
	char sql[256];
	(void)snprintf(sql, sizeof sql, "INSERT INTO %s (key, body) VALUES ($1, $2)",
		host->option(call, "table").data);
	return host->queue(call, sql, 2, args);
}

static int32_t open_timer(const struct inboxd_host *host, struct inboxd_call *call)
{
	const struct itimerspec every = {{0, TICK_NS}, {0, TICK_NS}};
	timer = timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC | TFD_NONBLOCK);
	return timerfd_settime(timer, 0, &every, NULL) == 0 ? host->watch(call, timer, 1)
							    : INBOXD_RETRY;
}

static void close_timer(const struct inboxd_host *host, struct inboxd_call *call)
{
	(void)host, (void)call;
	(void)close(timer);
}

static const struct inboxd_option options[] = {
	{.name = "table", .type = INBOXD_TEXT, .def = "effect", .help = "where effects go"},
	{.name = NULL}};

INBOXD_HANDLER(.options = options, .open = open_timer, .handle = handle, .idle = idle,
	.close = close_timer, .perform = perform, .reconcile = reconcile, .collect = collect,
	.flags = INBOXD_JOIN_INSERTS)
