/* SPDX-License-Identifier: MIT */
/* Defines the parts of the transaction, for the files of src/inbox/ only.
 *
 * Each feature adds its statements to the two round trips of a transaction: to the claim, and in
 * front of COMMIT.  A new feature needs a struct tx_part, and a line in parts.c. */
#ifndef INBOXD_INBOX_PART_H
#define INBOXD_INBOX_PART_H

#include "base/fd.h"
#include "inbox/sql.h"
#include "inbox/tx.h"

/* Queues statements, and waits for nothing.  One of them may put its result into *ret. */
typedef void tx_queue_fn(struct inbox *x, struct tx *tx, struct db_result **ret);
/* Reads the result that tx_queue_fn has asked for, after a successful round trip. */
typedef void tx_read_fn(struct inbox *x, struct tx *tx, const struct db_result *res);

/* Holds the callbacks of one feature.  Each may be NULL, and returns at once if it has no work. */
struct tx_part {
	/* If is_needed is NULL, every consumer uses the part. */
	bool (*is_needed)(const struct config_consumer *c, const struct handler_traits *handler);
	tx_queue_fn *queue_claim;
	tx_read_fn *read_claim;
	/* Runs when all parts have read their claims, and may wait for the server.  After a failure
	 * no transaction is open. */
	enum rc (*after_claim)(struct inbox *x, struct tx *tx, struct err *err);
	tx_queue_fn *queue_commit;
	tx_read_fn *read_commit;
};

/* Only a delivery whose key exists may turn out to be a duplicate.  The SQL function park_row
 * decides about a retry. */
static inline bool tx_may_be_duplicate(const struct tx *tx, const struct claim *c)
{
	return c->state == CLAIM_EXISTS && !tx->retry.is_on;
}

/* Counts the claims without a key.  They come first, because claims are sorted by key. */
static inline size_t tx_count_unkeyed(const struct tx *tx)
{
	size_t n = 0;
	while (n < tx->n && tx->claims[n].key.size == 0)
		n++;
	return n;
}

/* Queues a statement about the claims that `is` selects, unless there are none.  Its parameters are
 * the first n_args of consumer, keys, fingerprints and labels.  It is inline so that `is` costs no
 * call. */
static inline void tx_queue_for_some(struct inbox *x, const struct tx *tx, const char *sql,
	size_t n_args, bool (*is)(const struct tx *tx, const struct claim *c),
	struct db_result **ret)
{
	AUTO(array) struct array keys = {.type = ARRAY_BYTEA};
	AUTO(array) struct array fingerprints = {.type = ARRAY_BYTEA};
	AUTO(array) struct array labels = {.type = ARRAY_BYTEA};
	for (const struct claim *c = tx->claims; c < tx->claims + tx->n; c++) {
		if (!is(tx, c))
			continue;
		array_add_bytea(&keys, c->key.size != 0 ? c->key : c->started);
		array_add_bytea(&fingerprints, c->fingerprint);
		if (n_args > 3)
			array_add_bytea(&labels, c->labels);
	}
	if (keys.n == 0)
		return;
	const struct db_value args[] = {VALUE_INT(x->id), array_value(&keys),
		array_value(&fingerprints), array_value(&labels)};
	inbox_queue(x, sql, n_args, args, ret);
}

/* ---- what parts offer to other files of this folder ------------------------------------------ */

/* Above READ COMMITTED, key and entity are locked before the transaction takes its snapshot. */
struct early_lock {
	const struct claim *claim; /* `claim` is NULL if no early lock is needed. */
	struct db_result *taken, *converted;
};

/* Queues BEGIN at x->isolation, with the early locks if they are needed. */
void early_lock_queue_begin(
	struct inbox *x, const struct claim *claims, size_t n, struct early_lock *ret);
/* Returns true if another session has locked key or entity.  The claim's results are then void. */
bool early_lock_is_refused(const struct early_lock *lock);
/* Rolls back, and releases the locks that an error has left with the session. */
void early_lock_abandon(struct inbox *x, const struct early_lock *lock);
void early_lock_done(struct early_lock *lock);

/* Sets is_known of the claims before the commit does.  That takes a round trip if one of them may
 * be a duplicate.  After a failure no transaction is open. */
enum rc dedup_find_known(struct inbox *x, struct tx *tx, struct err *err) MUST_CHECK;

/* Notes a transaction that has been committed. */
void notes_add_transaction(struct inbox *x, const struct tx *tx);

/* Advances the offset of a stream in the open transaction that has parked one of its messages.  If
 * the stored offset does not match the message, it rolls back and changes *outcome. */
enum rc inbox_move_offset(struct inbox *x, const struct park *p, enum inbox_end end,
	enum park_outcome *outcome, struct err *err) MUST_CHECK;

#endif
