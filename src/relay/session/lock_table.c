/* SPDX-License-Identifier: MIT */
/* Fails a message before the locks of its committed transactions fill the server's lock table.
 *
 * The locks are counted between transactions, and only after some work, because a count reads the
 * whole table.  Work is measured in plain transactions. */
#include "relay/internal.h"

enum {
	HEAVY_WORK = 8, /* A transaction with EFFECTS_HEAVY counts as so many plain ones. */
	FIRST_WORK = 2 * HEAVY_WORK,
	MOST_WORK = 8 * HEAVY_WORK,
	LOCKS_PER_WORK = 8, /* More own locks cost more to count, and are counted less often. */
	/* A session is not blamed for up to so many times max_locks_per_transaction. */
	HARMLESS_SHARES = 4,
};

#define EFFECTS_HEAVY                                                               \
	(EFFECT_XACT_LOCK | EFFECT_SESSION_LOCK | EFFECT_CREATES | EFFECT_DEFINES | \
		EFFECT_LOCKS_TABLE | EFFECT_RUNS_TEXT)

const char lock_table_is_full[] =
	"the locks of the program's transactions add up until it ends, and would fill the server's "
	"lock table: split the work, or raise max_locks_per_transaction";

void lock_table_note(struct relay_client *c, unsigned effects)
{
	if ((effects & EFFECTS_HEAVY) != 0 && (c->transaction.deeds.effects & EFFECTS_HEAVY) == 0)
		c->relay->lock_table.work += HEAVY_WORK - 1;
}

void lock_table_ask_for_count(struct relay_client *c)
{
	struct lock_table *t = &c->relay->lock_table;
	if (c->transaction.has_levels || t->work < (t->most_work != 0 ? t->most_work : FIRST_WORK))
		return;
	t->is_due = true;
	t->most_work = UINT64_MAX; /* The answer sets the next limit. */
}

/* The next count comes when half of the room would be used up at the present rate. */
void lock_table_judge(struct relay *r, const struct lock_counts *now)
{
	struct lock_table *t = &r->lock_table;
	const uint64_t most = now->size - now->size / 4;
	const uint64_t room = most > now->n_all ? most - now->n_all : 0;
	const uint64_t growth = now->n_own > t->n_own ? now->n_own - t->n_own : 0;
	if (room == 0 && growth != 0 && now->n_own > HARMLESS_SHARES * now->share)
		fail_message(r, lock_table_is_full);
	const uint64_t longest = MOST_WORK + now->n_own / LOCKS_PER_WORK;
	const uint64_t work = growth != 0 ? 1 + room * t->work / (2 * growth) : longest;
	*t = (struct lock_table){.n_own = now->n_own, .most_work = work < longest ? work : longest};
}
