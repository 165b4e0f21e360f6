/* SPDX-License-Identifier: MIT */
/* Sizes of batches. */
#include "consumer/flow/dispatch.h"

#include <sys/param.h>

enum {
	BURST_US = 100000,    /* for so long after a full batch, more messages are expected, */
	BURST_WAIT_MS = 4,    /* and a free worker waits for them so long at most */
	BACKLOG_WAIT_MS = 25, /* the same while the broker reports a backlog */
	AVOID_TIMES = 20,     /* conflicts are avoided for 20 times as long as the last one took */
	SERIES_MAX = 32,      /* messages in a series, unless batch.max is larger */
};

size_t dispatch_largest_batch(uint32_t batch_max)
{
	return batch_max > SERIES_MAX ? batch_max : SERIES_MAX;
}

/* The messages of a series have a transaction each and share one wait for the disk.  Free workers
 * share the ready messages evenly. */
static uint32_t series_limit(const struct dispatch *d, const struct dispatch_facts *f)
{
	uint32_t share = (uint32_t)(f->n_ready + f->n_free - 1) / f->n_free;
	uint32_t half = d->prefetch / 2 / d->n_workers; /* so the broker can send more meanwhile */
	return MIN(MIN(share, half), (uint32_t)dispatch_largest_batch(d->batch_max));
}

uint32_t dispatch_batch_limit(const struct dispatch *d, const struct dispatch_facts *f)
{
	if (f->batching == BATCHING_NONE || f->is_alone || f->now_us < d->singly_until_us)
		return 1;
	const uint32_t most = f->batching == BATCHING_SERIES ? series_limit(d, f) : d->batch_max;
	return MAX(MIN(most, f->size), 1);
}

uint32_t dispatch_retry_limit(const struct dispatch *d, const struct dispatch_facts *f)
{
	if (f->batching == BATCHING_NONE || f->now_us < d->singly_until_us ||
		(f->now_us < d->in_turn_until_us && f->n_several != 0))
		return 1;
	return f->batching == BATCHING_SERIES ? (uint32_t)dispatch_largest_batch(d->batch_max)
					      : d->batch_max;
}

/* How long a batch may wait to become full, which costs all three parties less for each message.
 * Behind a backlog the wait delays nothing, as long as the broker can go on sending.  Before the
 * broker reports a backlog, a full batch is the only sign of one. */
static uint64_t wait_ms(const struct dispatch *d, const struct dispatch_facts *f)
{
	if (f->batching != BATCHING_TOGETHER || !f->is_plain || f->n_ready == 0 ||
		f->n_ready >= dispatch_batch_limit(d, f))
		return 0;
	if (f->n_queued >= d->batch_max && f->are_small && f->n_unacked < d->prefetch / 2)
		return BACKLOG_WAIT_MS;
	return f->now_us < d->burst_until_us ? d->burst_wait_ms : 0;
}

bool dispatch_is_worth_waiting(const struct dispatch *d, const struct dispatch_facts *f)
{
	return wait_ms(d, f) != 0;
}

bool dispatch_must_wait(struct dispatch *d, const struct dispatch_facts *f)
{
	bool must_take_turn = f->now_us < d->in_turn_until_us && dispatch_batch_limit(d, f) > 1;
	if (must_take_turn && f->n_several != 0)
		return true;
	uint64_t now_ms = f->now_us / 1000;
	if (d->waiting_since_ms == 0)
		d->waiting_since_ms = now_ms;
	d->waiting_until_ms = d->waiting_since_ms + wait_ms(d, f);
	if (now_ms < d->waiting_until_ms)
		return true;
	d->waiting_since_ms = 0;
	return false;
}

uint64_t dispatch_next_ms(const struct dispatch *d)
{
	return d->waiting_since_ms != 0 ? d->waiting_until_ms : UINT64_MAX;
}

/* Batches lock many rows in any order.  If two batches update the same rows, each deadlock costs
 * the server's deadlock_timeout, and several workers would be slower than one. */
void dispatch_avoid_conflict(struct dispatch *d, const struct dispatch_batch *batch)
{
	uint64_t until_us = batch->now_us + (batch->now_us - batch->since_us) * AVOID_TIMES;
	bool was_in_turn = batch->n > 1 && batch->since_us >= d->in_turn_since_us &&
		batch->since_us < d->in_turn_until_us;
	uint64_t *until = was_in_turn ? &d->singly_until_us : &d->in_turn_until_us;
	if (batch->now_us >= d->in_turn_until_us)
		d->in_turn_since_us = batch->now_us;
	*until = *until > until_us ? *until : until_us;
}

void dispatch_ended(struct dispatch *d, const struct dispatch_batch *batch)
{
	uint64_t took_us = batch->now_us - batch->since_us;
	if (batch->batching == BATCHING_TOGETHER && batch->n == d->batch_max) {
		d->burst_until_us = batch->now_us + BURST_US;
		/* Never longer than the batch itself would take. */
		d->burst_wait_ms = took_us / 1000 < BURST_WAIT_MS ? took_us / 1000 : BURST_WAIT_MS;
	}
	if (batch->has_conflict)
		dispatch_avoid_conflict(d, batch);
}
