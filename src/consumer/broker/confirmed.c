/* SPDX-License-Identifier: MIT */
/* See confirmed.h. */
#include "consumer/broker/confirmed.h"

#include "base/clock.h"

#include <sys/param.h>

enum { MOMENT_MS = 20 };

void confirmed_begin(struct stats_slot *slot)
{
	const uint64_t process = (uint64_t)(random_u32() >> 1 | 1) << 32;
	stats_set(slot, STATS_confirmed_ms, 0);
	stats_set(slot, STATS_lost_connection, process);
	stats_set(slot, STATS_connection, process + 1);
}

void confirmed_update(
	struct confirmed *k, const struct connection *c, size_t n_decided, uint64_t now_ms)
{
	if (c->mq == NULL)
		return;
	const uint64_t acked = stats_get(c->slot, STATS_acked), answers = mq_depth_answers(c->mq);
	k->heard_ms = answers != k->depth_answers ? now_ms : MAX(k->heard_ms, c->received_at_ms);
	k->depth_answers = answers;
	if (k->sent_ms != 0 && k->heard_ms >= k->sent_ms + MOMENT_MS) {
		stats_set(c->slot, STATS_confirmed_ms, k->noted_ms - MOMENT_MS);
		k->noted_ms = k->sent_ms = 0;
	}
	if (k->noted_ms == 0) {
		k->noted_ms = now_ms;
		k->acked = acked + n_decided;
	}
	if (k->sent_ms == 0 && acked >= k->acked)
		k->sent_ms = now_ms;
}

void confirmed_note_end(struct confirmed *k, const struct connection *c, bool is_orderly)
{
	const uint64_t process = stats_get(c->slot, STATS_connection) & ~(uint64_t)UINT32_MAX;
	*k = (struct confirmed){0};
	if (!is_orderly)
		atomic_store(&c->slot->counter[STATS_lost_connection], process + c->n_ended);
	atomic_store(&c->slot->counter[STATS_connection], process + c->n_ended + 1);
}
