/* SPDX-License-Identifier: MIT */
/* The calls that a worker has in flight, and their deadline.  Threads of handlers complete them. */
#ifndef INBOXD_HOST_TICKETS_H
#define INBOXD_HOST_TICKETS_H

#include <stdbool.h>
#include <stdint.h>
#include <time.h>

struct tickets;

struct inboxd_ticket {
	struct tickets *all;
	void *owner;         /* the worker's */
	void *data;          /* the handler's */
	bool is_deferred;    /* by the handler */
	uint64_t kill_at_ms; /* by clock_ms */
	struct inboxd_ticket *prev, *next;
};

/* The kernel kills this process at that time, even if it is stopped, or its supervisor is.  0 arms
 * nothing. */
timer_t kill_timer_new(uint64_t at_ms);

struct tickets *tickets_new(void);
/* When no handler can complete a ticket any more. */
void tickets_free(struct tickets *all);
/* Readable while tickets_take has one to return. */
int tickets_fd(const struct tickets *all);

/* From now on the process is killed at kill_at_ms, which is not before that of earlier tickets. */
void ticket_begin(
	struct tickets *all, struct inboxd_ticket *ticket, void *owner, uint64_t kill_at_ms);
/* Each of these ends that.  After the second, which any thread may call, tickets_take returns it.
 */
void ticket_cancel(struct inboxd_ticket *ticket);
void ticket_complete(struct inboxd_ticket *ticket);
/* The owner of the ticket that was completed first; NULL: there is none. */
void *tickets_take(struct tickets *all);

#endif
