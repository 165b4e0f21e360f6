/* SPDX-License-Identifier: MIT */
/* Decides when a message of a program is written to the outbox.
 *
 * A message that is sent in a transaction that has written becomes a part of its commit.  Usually
 * it is written at once, and a rollback takes it back.  One that must outlast a rollback is held
 * instead. */
#include "relay/proxy/internal.h"

/* Drivers open a transaction for a read, and roll it back later, so that gets no message. */
static bool give_to_transaction(
	struct link *l, struct bytes envelope, struct bytes body, enum joining how)
{
	struct proxy *p = l->proxy;
	if (how == JOINS_COMMIT) {
		link_ask_if_written(l);
		link_await_answers(l, p->send_until_ms);
		if (l->is_over ||
			!(l->state == 'E' || l->transaction.has_written || l->held.list != NULL))
			return false;
		held_add(l, envelope, body);
		return true;
	}
	p->has_published = false;
	if (l->state == 'T') {
		outbox_write(l, p->n_published, envelope, body, OWNER_PUBLISH);
		link_send(l, 'S', bytes_str(""), OWNER_QUIET);
		link_await_answers(l, p->send_until_ms);
	}
	return p->has_published;
}

/* The sender's connection is the one that was used last.  But no message passes a held one. */
static struct link *link_of_sender(struct proxy *p, enum joining how)
{
	struct link *l;
	DL_FOREACH (p->links, l) {
		if (how == JOINS_COMMIT && l->held.list != NULL)
			return l;
	}
	return p->links;
}

void proxy_publish(struct proxy *p, struct bytes envelope, struct bytes body, enum joining how,
	uint64_t until_ms)
{
	struct link *l = link_of_sender(p, how);
	const bool may_join = how != JOINS_NOTHING && l != NULL && l->is_used && l->state != 'I' &&
		l->transaction.has_work && link_is_idle(l) && outbox_can_write(l);
	p->send_until_ms = until_ms;
	if (!(may_join && give_to_transaction(l, envelope, body, how)) && p->report.reason == NULL)
		outbox_commit(p, envelope, body);
	p->n_published++;
	p->report.has_executed = true;
	if (!p->is_moving)
		proxy_run_links(p);
}
