/* SPDX-License-Identifier: MIT */
/* How many messages share a transaction. */
#ifndef INBOXD_WORKER_BATCH_SIZE_H
#define INBOXD_WORKER_BATCH_SIZE_H

#include "worker/internal.h"

/* How many of a frame's n messages may share a transaction.  It may ask the server, and lose the
 * session. */
size_t batch_size_for(struct worker *w, size_t n, bool follows_calls);

/* After the handler has run for n items without an error. */
void batch_size_note(struct worker *w, const struct host_item *items, size_t n,
	const struct host_report *report);
void batch_size_note_calls(struct worker *w, size_t n, uint64_t took_us);

#endif
