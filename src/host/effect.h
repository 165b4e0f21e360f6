/* SPDX-License-Identifier: MIT */
/* What is known of a message's effect outside the transaction. */
#ifndef INBOXD_HOST_EFFECT_H
#define INBOXD_HOST_EFFECT_H

#include "base/buf.h"

enum effect_state { EFFECT_UNKNOWN, EFFECT_NONE, EFFECT_DONE };

struct effect {
	enum effect_state state;
	struct buf result;  /* of EFFECT_DONE; data NULL: none */
	char *content_type; /* owned; of result */
	int64_t revision;   /* of the idempotency key; see revise_lease in sql/ */
	/* Has a line for each idempotency key that a plugin has got, or is NULL.  It is owned.
	 * sql/functions/records/calls.sql reads these lines. */
	char *steps;

	bool is_called;  /* perform has begun in this attempt */
	bool may_repeat; /* it has no outcome, but the next call need not wait for its lease */
	/* By clock_ms: when perform must have returned, and when its process is killed otherwise.
	 * 0: the message has no lease. */
	uint64_t until_ms, kill_at_ms;
};

/* Copies the result, which may be absent. */
void effect_set_done(struct effect *e, struct bytes result, const char *content_type);
/* Frees what it owns; then it is zero. */
void effect_clear(struct effect *e);

#endif
