/* SPDX-License-Identifier: MIT */
/* Decides how many messages share a transaction, from the handler, the catalog and earlier
 * batches. */
#include "worker/batch/batch.h"

#include "base/catalog.h"

enum {
	/* A single message accepts older facts of the catalog, because only the caches of sequences
	 * matter for it. */
	SINGLE_FRESH_MS = 2000,
	BESIDE_CALLS_US = 1000000, /* Limits how long a transaction should delay other calls. */
};

static void note_reason(struct worker *w, const char *why)
{
	if (why != NULL && why != w->size.why_alone)
		log_event(L_INFO, "not_batched", LS("reason", why),
			LS("next", "each message has a transaction of its own"));
	w->size.why_alone = why;
}

size_t batch_size_for(struct worker *w, size_t n, bool follows_calls)
{
	struct err err;
	bool may_share = n > 1 && host_takes_batches(w->host, follows_calls);
	if (w->session.db != NULL && !w->traits->holds_transaction &&
		db_catalog_refresh(w->session.db, may_share ? CATALOG_FRESH_MS : SINGLE_FRESH_MS,
			&err) != RC_OK)
		session_lost(w, &err);
	if (w->session.db == NULL || !may_share)
		return 1;
	note_reason(w, host_why_alone(w->host));
	if (w->size.why_alone != NULL)
		return 1;
	n = n < w->route->batch_max ? n : w->route->batch_max;
	const size_t share = inbox_lock_share(w->session.inbox);
	n = n < share ? n : share;
	if (follows_calls && w->size.of_calls[w->route->plugin] < n)
		n = w->size.of_calls[w->route->plugin];
	return w->consumer->database->prepared_statements && w->size.most < n ? w->size.most : n;
}

/* A claim that is not handled is written and deleted for nothing.  So the size shrinks to the
 * number of messages that ran, and grows only if neither batch.time nor the handler has ended the
 * batch. */
void batch_size_note(
	struct worker *w, const struct host_item *items, size_t n, const struct host_report *report)
{
	size_t n_run = 0;
	while (n_run < n && (items[n_run].outcome != HOST_NOT_RUN || items[n_run].is_singled_out))
		n_run++;
	const size_t fit = n_run < n ? n_run : report->has_ended_batch ? w->size.most : UINT16_MAX;
	w->size.most = batch_size_next(w->size.most, fit);
}

/* Queued statements run only after the handler has returned, so batch.time cannot limit them.  A
 * route starts with one message per transaction, and gets more while its commits are quick. */
void batch_size_note_calls(struct worker *w, size_t n, uint64_t took_us)
{
	size_t *size = &w->size.of_calls[w->route->plugin];
	const size_t in_time = (size_t)(n * BESIDE_CALLS_US / (took_us + 1));
	const size_t proven = 2 * n > *size ? 2 * n : *size;
	*size = batch_size_next(*size, in_time < proven ? in_time : proven);
}
