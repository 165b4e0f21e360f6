/* SPDX-License-Identifier: MIT */
/* The list of all parts of the transaction. */
#include "inbox/part.h"

/* In the order of their statements, in the claim and in front of COMMIT. */
#define PARTS(X)                                                                               \
	X(stream_part)  /* stream.c: the offset */                                             \
	X(lock_part)    /* lock.c: one transaction at a time for a key */                      \
	X(keys_part)    /* keys.c: the inbox rows of `dedup: inbox` */                         \
	X(modes_part)   /* modes.c: in their place, for the other modes */                     \
	X(entity_part)  /* entity.c: `order`; behind the keys, to see what was parked there */ \
	X(retry_part)   /* retry.c: the row of a parked message */                             \
	X(lease_part)   /* lease.c: effects outside the database */                            \
	X(guard_part)   /* guard.c: no handler can commit */                                   \
	X(cause_part)   /* cause.c: for the ids of what a program publishes */                 \
	X(result_part)  /* result.c: stored results; behind the keys, to which they refer */   \
	X(answer_part)  /* answer.c: `reply`; behind the results, which it sends */            \
	X(started_part) /* start.c: attempts of redelivered messages */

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
