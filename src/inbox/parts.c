/* SPDX-License-Identifier: MIT */
/* Lists the parts of the transaction, and chooses those that a consumer needs. */
#include "inbox/part.h"

/* The statements of the parts are sent in this order, in the claim and in front of COMMIT.
 * Entities follow the keys, to see what was parked until the keys were locked.  Results refer to
 * the inbox rows, and answers send the results.  The history reads the description of a call,
 * which is deleted with its lease. */
#define PARTS(X)             \
	X(stream_part)       \
	X(lock_part)         \
	X(dedup_part)        \
	X(other_dedup_part)  \
	X(entity_part)       \
	X(place_part)        \
	X(retry_part)        \
	X(real_commits_part) \
	X(deadline_part)     \
	X(cause_part)        \
	X(result_part)       \
	X(answer_part)       \
	X(history_part)      \
	X(lease_part)        \
	X(started_part)      \
	X(proof_part)        \
	X(guard_part)

#define DECLARE(name) extern const struct tx_part name;
#define ADDRESS(name) &(name),
PARTS(DECLARE)
static const struct tx_part *const all[] = {PARTS(ADDRESS)};

_Static_assert(sizeof all / sizeof all[0] <= TX_PARTS_MAX, "raise TX_PARTS_MAX");

void inbox_choose_parts(struct inbox *x, const struct handler_traits *handler)
{
	size_t n = 0;
	for (size_t i = 0; i < sizeof all / sizeof all[0]; i++)
		if (all[i]->is_needed == NULL || all[i]->is_needed(x->consumer, handler))
			x->parts[n++] = all[i];
	x->parts[n] = NULL;
}
