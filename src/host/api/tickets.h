/* SPDX-License-Identifier: MIT */
/* Tracks a worker's calls in flight and their deadlines.  Any thread may complete a call. */
#ifndef INBOXD_HOST_TICKETS_H
#define INBOXD_HOST_TICKETS_H

#include <stdbool.h>
#include <stdint.h>
#include <time.h>

struct tickets;

struct inboxd_ticket {
	struct tickets *all;
	void *owner;         /* tickets_take returns `owner` when the call is complete. */
	void *data;          /* Holds the pointer that the handler has passed to defer. */
	bool is_deferred;    /* The handler has called defer. */
	uint64_t kill_at_ms; /* Holds the call's deadline, as a value of clock_ms. */
	struct inboxd_ticket *prev, *next;
};

/* Creates a timer with which the kernel kills this process at at_ms, even if the process or its
 * supervisor is stopped.  With 0 the timer is not armed. */
timer_t kill_timer_new(uint64_t at_ms);

struct tickets *tickets_new(void);
/* Frees the tickets.  No handler may complete a ticket afterwards. */
void tickets_free(struct tickets *all);
/* Returns a descriptor that is readable while a completed ticket waits for tickets_take. */
int tickets_fd(const struct tickets *all);

/* Arms the ticket's deadline.  kill_at_ms must not be before the deadline of an earlier ticket. */
void ticket_begin(
	struct tickets *all, struct inboxd_ticket *ticket, void *owner, uint64_t kill_at_ms);
/* Cancelling or completing a ticket disarms its deadline.  ticket_complete is thread-safe, and
 * queues the ticket for tickets_take. */
void ticket_cancel(struct inboxd_ticket *ticket);
void ticket_complete(struct inboxd_ticket *ticket);
/* Removes the ticket that was completed first and returns its owner, or returns NULL. */
void *tickets_take(struct tickets *all);

#endif
