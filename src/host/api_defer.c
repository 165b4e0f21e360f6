/* SPDX-License-Identifier: MIT */
/* Functions for handlers: calls that go on after their entry has returned. */
#include "host/internal.h"

struct inboxd_ticket *lend_defer(struct inboxd_call *call, void *data)
{
	struct inboxd_ticket *ticket = call->host->entry.ticket;
	if (ticket == NULL || ticket->is_deferred)
		return NULL;
	ticket->is_deferred = true;
	ticket->data = data;
	return ticket;
}

void lend_complete(struct inboxd_ticket *ticket)
{
	if (ticket != NULL)
		ticket_complete(ticket);
}

void *lend_deferred(struct inboxd_call *call)
{
	const struct inboxd_ticket *ticket = call->host->entry.ticket;
	return ticket != NULL ? ticket->data : NULL;
}
