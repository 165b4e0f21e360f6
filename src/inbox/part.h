/* SPDX-License-Identifier: MIT */
/* A part of the transaction; private to src/inbox/.
 *
 * Each feature adds its statements to the two round trips of a transaction: to the claim, and in
 * front of COMMIT.  A new one needs a file with a struct tx_part, and a line in parts.c. */
#ifndef INBOXD_INBOX_PART_H
#define INBOXD_INBOX_PART_H

#include "base/fd.h"
#include "inbox/sql.h"
#include "inbox/tx.h"

/* Queues statements, and waits for nothing.  One of them may put its result into *ret. */
typedef void tx_queue_fn(struct inbox *x, struct tx *tx, struct db_result **ret);
/* Called with that result, if there is one and the round trip has succeeded. */
typedef void tx_read_fn(struct inbox *x, struct tx *tx, const struct db_result *res);

/* Each member may be NULL.  A part that has nothing to do in a transaction returns at once. */
struct tx_part {
	/* Asked once for a session; NULL: always. */
	bool (*is_needed)(const struct config_consumer *c, const struct handler_traits *handler);
	tx_queue_fn *queue_claim;
	tx_read_fn *read_claim;
	/* When all parts have read their claims; it may wait.  After a failure no transaction is
	 * open. */
	enum rc (*after_claim)(struct inbox *x, struct tx *tx, struct err *err);
	tx_queue_fn *queue_commit;
	tx_read_fn *read_commit;
};

/* Whether a claim is a delivery whose key exists.  Only these may turn out to be duplicates; the
 * function park_message decides about a retry. */
static inline bool tx_may_be_duplicate(const struct tx *tx, const struct claim *c)
{
	return c->state == CLAIM_EXISTS && tx->retry.id == 0;
}

/* The number of claims without a key.  They stand in front, because claims are sorted. */
static inline size_t tx_count_unkeyed(const struct tx *tx)
{
	size_t n = 0;
	while (n < tx->n && tx->claims[n].key.size == 0)
		n++;
	return n;
}

/* Queues a statement about the claims that `is` selects, unless there are none.  n_args: 2 for the
 * consumer and the keys, 3 for the fingerprints, too.  Inline, so that `is` costs no call. */
static inline void tx_queue_for_some(struct inbox *x, const struct tx *tx, const char *sql,
	size_t n_args, bool (*is)(const struct tx *tx, const struct claim *c),
	struct db_result **ret)
{
	AUTO(array) struct array keys = {.type = ARRAY_BYTEA};
	AUTO(array) struct array fingerprints = {.type = ARRAY_BYTEA};
	for (const struct claim *c = tx->claims; c < tx->claims + tx->n; c++) {
		if (!is(tx, c))
			continue;
		array_add_bytea(&keys, c->key.size != 0 ? c->key : c->started);
		array_add_bytea(&fingerprints, c->fingerprint);
	}
	if (keys.n == 0)
		return;
	const struct db_value args[] = {
		VALUE_INT(x->id), array_value(&keys), array_value(&fingerprints)};
	inbox_queue(x, sql, n_args, args, ret);
}

#endif
