/* SPDX-License-Identifier: MIT */
/* Tells what a worker would make of a message, without a handler and without a database. */
#ifndef INBOXD_WORKER_IDENTIFY_H
#define INBOXD_WORKER_IDENTIFY_H

#include "config/config.h"
#include "ipc/protocol.h"

struct identity {
	struct message message; /* Has the first exchange and routing key, and borrows its bytes. */
	struct buf key;         /* The key is empty if the message has none. */
	struct buf fingerprint;
	struct buf entity;      /* The entity is empty without `order`. */
	const char *route;      /* NULL if the consumer has none for the message */
	uint64_t not_before_ms; /* Holds a Unix time, or 0. */
	bool is_ignored;
	bool is_debounced;
	enum park_reason refusal; /* PARK_NO_REASON means that the message can run. */
	struct err why;
};

/* message/resend.h explains `shards`. */
void identify(const struct config_consumer *c, enum key_form form, struct bytes shards,
	const struct message *m, struct identity *ret);
void identity_done(struct identity *id);

#endif
