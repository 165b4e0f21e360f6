/* SPDX-License-Identifier: MIT */
/* Such a message is a retry that has had no attempt.  There may be very many, so those of a frame
 * share one commit where no order is to be kept. */
#include "worker/delay.h"

#include "base/clock.h"
#include "base/fd.h"
#include "worker/order.h"
#include "worker/parking.h"

/* A crash may have come before the wait, and so may a rejection without a key: see admit. */
bool delay_is_over(const struct due *due)
{
	const enum park_reason r = park_reason_of(due->reason);
	return r == PARK_NOT_BEFORE || r == PARK_BEHIND || r == PARK_RETRY || r == PARK_SQL_ERROR ||
		r == PARK_BROKEN || r == PARK_UNKNOWN || r == PARK_HELD_BACK ||
		(r == PARK_REJECTED && due->key.size != 0 && !key_is_preliminary(due->key));
}

bool delay_prepare(const struct config_consumer *c, struct job *job, struct err *err)
{
	return c->not_before.text == NULL || job->was_delayed ||
		order_delay(
			&c->not_before, &job->message, clock_unix_us() / 1000, &job->delay_ms, err);
}

static bool must_wait(const struct job *job)
{
	return job->delay_ms != 0 && !job->is_left_out;
}

static struct park park_of(const struct job *job)
{
	struct park park = job_to_park(job);
	park.state = PARK_STATE_WAITING;
	park.reason = PARK_NOT_BEFORE;
	park.detail = "its time has not come";
	park.attempts = job->attempts - 1;
	park.delay_ms = job->delay_ms;
	return park;
}

static void park_together(struct worker *w, struct job *jobs, size_t n)
{
	AUTO(free) struct job **waiting = xcalloc(n, sizeof(struct job *));
	AUTO(free) struct park *parks = xcalloc(n, sizeof *parks);
	size_t k = 0;
	for (struct job *job = jobs; job < jobs + n; job++) {
		if (!must_wait(job))
			continue;
		parks[k] = park_of(job);
		waiting[k++] = job;
	}
	if (parking_store_all(w, waiting, parks, k))
		for (size_t i = 0; i < k; i++)
			waiting[i]->is_left_out = true;
}

void delay_park(struct worker *w, struct job *jobs, size_t n)
{
	size_t n_waiting = 0;
	for (size_t i = 0; i < n; i++)
		n_waiting += must_wait(&jobs[i]);
	if (n_waiting == 0)
		return;
	if (n_waiting > 1 && w->session.db != NULL && !config_is_ordered(w->consumer))
		park_together(w, jobs, n);
	for (struct job *job = jobs; job < jobs + n; job++) {
		if (!must_wait(job))
			continue;
		const struct park park = park_of(job);
		job->outcome =
			order_is_early(jobs, job) ? OUTCOME_AGAIN : parking_store(w, job, &park);
		job->is_left_out = true;
	}
}
