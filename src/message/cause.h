/* SPDX-License-Identifier: MIT */
/* The cause of an outbox message: the message whose handler published it, or that it answers.
 * Pure. */
#ifndef INBOXD_MESSAGE_CAUSE_H
#define INBOXD_MESSAGE_CAUSE_H

#include "message/props.h"

/* Sets the cause, which is $1, until the end of the transaction. */
#define CAUSE_SQL "SELECT pg_catalog.set_config('inboxd.cause', $1, true) IS NULL"

/* Describes a message that an operator runs again.  It is zeroed for any other message. */
struct replayed {
	int32_t id;
	bool withholds;       /* What the handler publishes is dropped. */
	bool runs_stale;      /* It runs although its entity has a newer version. */
	int64_t history;      /* Names the original's row. */
	struct bytes key;     /* Holds the original's key, if it has one. */
	struct bytes effects; /* Holds replay.effects, each between line feeds. */
};

struct cause {
	const char *consumer, *broker; /* their names */
	struct bytes key;              /* empty: none, and ids are random */
	struct bytes present_key;      /* See resend_add_header. */
	struct bytes entity;           /* See resend_add_entity. */
	struct bytes routing_key; /* Its timeouts follow this to a new shard.  It may be empty. */
	const struct props *props;
	const char *step;   /* ids of different steps are different; NULL: they are random */
	bool may_resend;    /* The messages get the header of message/resend.h. */
	uint32_t history_s; /* The history keeps a record of the messages so long. */
	int64_t uid;        /* With a history, they name their cause by it, unless it is 0. */
	struct bytes terms; /* Has the search values, as terms_add_hashed writes them. */
	const struct replayed *replay; /* NULL: it is not replayed */
};

/* Appends it as the JSON object that sql/functions/records/outbox.sql reads: "broker", "seed" for
 * derived ids, "headers" to pass on, "resend" with headers that replace a message's own, "history",
 * "terms", "routing_key" in Base64, "replay" and "withholds". */
void cause_add_json(struct buf *out, const struct cause *c);

#endif
