/* SPDX-License-Identifier: MIT */
/* Collects the handled messages of a transaction, which its commit writes to the history. */
#ifndef INBOXD_INBOX_HISTORY_H
#define INBOXD_INBOX_HISTORY_H

#include "host/handlers.h"
#include "inbox/inbox.h"

struct handled {
	const struct config_route *route;
	struct message message;
	struct bytes key, terms, entity, group;
	bool has_omitted, is_stale;
	uint32_t attempts;
	uint64_t took_us;      /* Is 0 unless the attempt began before the transaction. */
	uint64_t parked_at_ms; /* Is 0 for a delivery. */
	const struct replayed *replay;
};

/* Holds the arrays for the SQL function record_handled, and starts zeroed. */
enum { HISTORY_BYTES = 9, HISTORY_ARRAYS = 16 };
struct history_rows {
	size_t n;
	struct array arrays[HISTORY_ARRAYS];
};

/* Copies a message. */
void history_rows_add(struct history_rows *rows, const struct handled *h);
void history_rows_free(struct history_rows *rows);

/* Stores rules.traits after rules_register, and creates the partitions that they need. */
enum rc history_register(struct inbox *x, const struct handlers *h, struct err *err) MUST_CHECK;

#endif
