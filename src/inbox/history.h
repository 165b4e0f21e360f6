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
	struct bytes past; /* Is absent for a plain message; see handled_past in sql/. */
	int64_t uid;
	bool has_omitted, is_stale, is_expired;
	bool is_duplicate; /* It gets no record, and only a replay counts it. */
	uint32_t attempts;
	uint64_t took_us;      /* Is 0 unless the attempt began before the transaction. */
	uint64_t parked_at_ms; /* Is 0 for a delivery. */
	const struct replayed *replay;
};

/* Holds the arrays for the SQL function record_handled, and starts zeroed. */
enum { HISTORY_BYTES = 9, HISTORY_ARRAYS = 17 };
struct history_rows {
	size_t n;
	struct array arrays[HISTORY_ARRAYS], pasts;
};

/* Copies a message. */
void history_rows_add(struct history_rows *rows, const struct handled *h);

/* Appends the value of rules.traits.  Without `h`, it has only the options of the history. */
void history_add_traits(struct buf *out, const struct config_consumer *c, const struct handlers *h);
/* Stores rules.traits after rules_register, and creates the partitions that they need. */
enum rc history_register(struct inbox *x, const struct handlers *h, struct err *err) MUST_CHECK;

#endif
