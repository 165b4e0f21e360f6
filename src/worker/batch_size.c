/* SPDX-License-Identifier: MIT */
/* How many messages share a transaction, by what the handler and the catalog allow. */
#include "worker/session.h"

enum {
	BATCH_FRESH_MS = 20,
	SINGLE_FRESH_MS = 2000, /* for a single message only the caches of sequences matter */
};

static void note_reason(struct worker *w, const char *why)
{
	if (why != NULL && why != w->why_alone)
		log_event(L_INFO, "not_batched", LS("reason", why),
			LS("next", "each message has a transaction of its own"));
	w->why_alone = why;
}

size_t batch_size_for(struct worker *w, size_t n)
{
	struct err err;
	bool may_share = n > 1 && host_takes_batches(w->host);
	if (w->db != NULL && !host_traits(w->host)->holds_transaction &&
		db_catalog_refresh(w->db, may_share ? BATCH_FRESH_MS : SINGLE_FRESH_MS, &err) !=
			RC_OK)
		worker_lost(w, &err);
	if (w->db == NULL || !may_share)
		return 1;
	note_reason(w, host_why_alone(w->host));
	if (w->why_alone != NULL)
		return 1;
	return w->consumer->database->prepared_statements && w->most_shared < n ? w->most_shared
										: n;
}
