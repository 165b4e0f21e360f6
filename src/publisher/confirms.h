/* SPDX-License-Identifier: MIT */
/* Messages that were published, until the broker's answers are recorded.  Pure. */
#ifndef INBOXD_PUBLISHER_CONFIRMS_H
#define INBOXD_PUBLISHER_CONFIRMS_H

#include "base/bytes.h"
#include "stats/stats.h"
#include "ipc/span.h"
#include "publisher/destinations.h"

#include <stdbool.h>
#include <stdint.h>

struct confirm {
	int64_t id;             /* of its outbox row */
	uint64_t tag;           /* its number on the channel */
	uint64_t hash;          /* see confirm_hash */
	char *error;            /* owned; why it is not published; NULL: no reason is known */
	struct open_span *span; /* owned, and set by the caller; NULL: none */
	bool is_open;           /* the broker has not answered yet */
	struct destination to;  /* set by the caller */
};

struct confirms {
	struct confirm *items; /* owned; by tag */
	size_t n, room;
	size_t n_open;
	uint64_t tag; /* of the last message */
};

/* Finds a message that the broker returns.  A return has no tag, but exchange, routing key and
 * properties in wire form.  Messages that are equal in all three are routed alike. */
uint64_t confirm_hash(struct bytes exchange, struct bytes routing_key, struct bytes properties);

/* Adds a message.  error: why it could not be sent; NULL: it was sent. */
void confirms_add(struct confirms *c, int64_t id, uint64_t hash, const char *error);

/* The broker has answered for a tag, or for all tags up to it.  error: why it refused them; NULL:
 * it took them.  Returned messages have failed in any case. */
void confirms_settle(struct confirms *c, uint64_t tag, bool multiple, const char *error);

/* The broker has returned a message; its confirm follows.  If no message has that hash, all open
 * messages fail, so that none counts as published by mistake, and the result is false. */
bool confirms_return(struct confirms *c, uint64_t hash, const char *error);

/* The channel is closed: forgets the open messages, and tags begin at 1 again.  error: why it was
 * closed, if a message may be the cause.  If only one was open, that message has failed. */
void confirms_reset(struct confirms *c, const char *error);

/* Forgets the messages that the broker has answered for. */
void confirms_forget_answered(struct confirms *c);
/* The same among the first n items. */
void confirms_forget_first(struct confirms *c, size_t n);

void confirms_done(struct confirms *c);

#endif
