/* SPDX-License-Identifier: MIT */
/* Tracks calls in flight.  One timer has the deadline of the oldest running call.  A completed
 * call has no deadline, so a worker is not killed while it waits for its database. */
#include "host/api/tickets.h"

#include "base/buf.h"
#include "base/clock.h"
#include "base/log.h"

#include <errno.h>
#include <pthread.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/eventfd.h>
#include <unistd.h>
#include <utlist.h>

struct tickets {
	pthread_mutex_t lock;
	struct inboxd_ticket *running, *completed; /* Each list starts with its oldest ticket. */
	timer_t timer;
	uint64_t armed_ms;
	int fd;
};

static void arm(timer_t timer, uint64_t at_ms)
{
	const struct itimerspec at = {.it_value = clock_for_kernel(at_ms)};
	if (timer_settime(timer, TIMER_ABSTIME, &at, NULL) != 0)
		abort(); /* No call may begin without its deadline. */
}

timer_t kill_timer_new(uint64_t at_ms)
{
	struct sigevent event = {.sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGKILL};
	timer_t timer;
	if (timer_create(CLOCK_MONOTONIC, &event, &timer) != 0)
		log_lack_and_exit("limiting the time of calls", errno);
	arm(timer, at_ms);
	return timer;
}

struct tickets *tickets_new(void)
{
	struct tickets *all = xcalloc(1, sizeof *all);
	all->timer = kill_timer_new(0);
	all->fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	if (all->fd < 0 || pthread_mutex_init(&all->lock, NULL) != 0)
		log_lack_and_exit("waiting for calls", errno);
	return all;
}

void tickets_free(struct tickets *all)
{
	if (all == NULL)
		return;
	(void)timer_delete(all->timer);
	(void)close(all->fd);
	(void)pthread_mutex_destroy(&all->lock);
	free(all);
}

int tickets_fd(const struct tickets *all)
{
	return all->fd;
}

static void follow_oldest(struct tickets *all)
{
	const uint64_t at_ms = all->running != NULL ? all->running->kill_at_ms : 0;
	if (at_ms != all->armed_ms)
		arm(all->timer, all->armed_ms = at_ms);
}

void ticket_begin(
	struct tickets *all, struct inboxd_ticket *ticket, void *owner, uint64_t kill_at_ms)
{
	*ticket = (struct inboxd_ticket){.all = all, .owner = owner, .kill_at_ms = kill_at_ms};
	(void)pthread_mutex_lock(&all->lock);
	DL_APPEND(all->running, ticket);
	follow_oldest(all);
	(void)pthread_mutex_unlock(&all->lock);
}

static void end(struct inboxd_ticket *ticket, bool is_completed)
{
	struct tickets *all = ticket->all;
	(void)pthread_mutex_lock(&all->lock);
	DL_DELETE(all->running, ticket);
	follow_oldest(all);
	if (is_completed && all->completed == NULL)
		(void)eventfd_write(all->fd, 1);
	if (is_completed)
		DL_APPEND(all->completed, ticket);
	(void)pthread_mutex_unlock(&all->lock);
}

void ticket_cancel(struct inboxd_ticket *ticket)
{
	end(ticket, false);
}

void ticket_complete(struct inboxd_ticket *ticket)
{
	end(ticket, true);
}

void *tickets_take(struct tickets *all)
{
	eventfd_t ignored;
	(void)pthread_mutex_lock(&all->lock);
	struct inboxd_ticket *ticket = all->completed;
	if (ticket != NULL)
		DL_DELETE(all->completed, ticket);
	if (ticket != NULL && all->completed == NULL)
		(void)eventfd_read(all->fd, &ignored);
	(void)pthread_mutex_unlock(&all->lock);
	return ticket != NULL ? ticket->owner : NULL;
}
