/* SPDX-License-Identifier: MIT */
/* An outage or a busy key is no attempt. */
#include "worker/retry_end.h"

enum {
	/* Delay of a retry that was busy or waited too long for a lock.  It grows with each, so
	 * that many of them use no more of the worker's time than one. */
	BUSY_MS = 500,
	BUSY_CAP_MS = 30000,
};

static uint64_t busy_delay_ms(struct worker *w)
{
	uint64_t delay_ms = (uint64_t)BUSY_MS * ++w->busy_retries;
	return delay_ms < BUSY_CAP_MS ? delay_ms : BUSY_CAP_MS;
}

void retry_end(struct worker *w, const struct job *job, struct pending_retry *ret)
{
	const enum outcome v = job->outcome;
	if (v == OUTCOME_CRASHED)
		return;
	if (!outcome_traits[v].is_no_attempt) {
		w->busy_retries /= 2;
		return;
	}
	*ret = (struct pending_retry){.parked = job->parked,
		.token = job->parked_token,
		.is_lost = v == OUTCOME_LOST,
		.delay_ms = job->wait_ms != 0 ? job->wait_ms
			: v == OUTCOME_BUSY   ? busy_delay_ms(w)
			: v == OUTCOME_LOST   ? loss_delay_ms(job->item.losses + 1u)
					      : 0};
}
