/* SPDX-License-Identifier: MIT */
/* Implements not_after.  A message that is late when its attempt begins takes no lease and starts
 * no program.  Its claim decides whether it expires, or is spared because it may have had an
 * effect. The database's clock counts. */
#include "worker/features/stages.h"

#include "worker/state/parking.h"
#include "worker/state/session.h"

#include <sys/param.h>

enum { CLOCK_EVERY_MS = 10000, CLOCK_LAG_MS = 100 };

void deadline_admit(struct worker *, struct job **jobs, size_t i, struct refusal *refusal)
{
	struct job *job = jobs[i];
	const struct source *not_after = &job->route->not_after;
	struct err err;
	if (job->has_handler && not_after->text != nullptr && job->replay.id == 0 &&
		job->stored_deadline_ms != DEADLINE_LIFTED &&
		!deadline_read(
			not_after, &job->message, clock_unix_us() / 1000, &job->deadline, &err))
		refusal_add(refusal, PARK_UNUSABLE_KEY, &err);
}

/* The result is never ahead of the database's clock, so no message expires early. */
static bool know_clock(struct worker *w)
{
	struct err err;
	uint64_t database_ms;
	if (w->session.db == nullptr || clock_ms() < w->clock.until_ms)
		return w->session.db != nullptr;
	if (inbox_now(w->session.inbox, &database_ms, &err) != RC_OK) {
		session_lost(w, &err);
		return false;
	}
	w->clock.offset_ms = database_ms - clock_ms();
	w->clock.until_ms = clock_ms() + CLOCK_EVERY_MS;
	return true;
}

static uint64_t not_after_of(const struct worker *w, const struct job *job)
{
	if (job->deadline.kind == DEADLINE_AT)
		return job->deadline.ms;
	if (job->row.id != 0)
		return job->stored_deadline_ms != 0 ? job->stored_deadline_ms
						    : job->parked_at_ms + job->deadline.ms;
	const uint64_t arrival_ms =
		job->item.received_at_us != 0 ? job->item.received_at_us / 1000 : clock_ms();
	return arrival_ms + w->clock.offset_ms + job->deadline.ms;
}

/* A program may have acknowledged a redelivered message without a key, which no claim shows. */
static bool may_have_effect(const struct job *job)
{
	return job->has_lease ||
		(job->route->commit == COMMIT_REAL && job->item.key.size == 0 &&
			job->item.message.redelivered);
}

void deadline_check(struct worker *w, struct job *job)
{
	if (job->deadline.kind == DEADLINE_NONE || job->is_left_out || may_have_effect(job) ||
		!know_clock(w))
		return;
	const uint64_t now_ms = clock_ms(), database_ms = now_ms + w->clock.offset_ms;
	job->not_after_ms = not_after_of(w, job);
	job->is_late = job->not_after_ms <= database_ms;
	job->late_at_ms = now_ms + (job->is_late ? 0 : job->not_after_ms - database_ms);
}

void deadline_before_run(struct worker *w, struct job **jobs, size_t n)
{
	JOBS_EACH (job, jobs, n)
		deadline_check(w, job);
}

void deadline_before_claim(struct worker *, struct job **jobs, size_t n, struct tx *)
{
	JOBS_EACH (job, jobs, n)
		if (job->claim != nullptr) {
			job->claim->is_late = job->is_late;
			job->claim->is_redelivered = job->item.message.redelivered;
		}
}

void deadline_after_claim(struct worker *, struct job **jobs, size_t n, struct tx *)
{
	JOBS_EACH (job, jobs, n)
		if (job_is_to_run(job))
			job_set_turn(job, job_turn_by_deadline(job));
}

/* As a parked message it can take a lease, and its row says that it has no deadline. */
static void spare(struct worker *w, struct job *job)
{
	struct park park = job_to_park(job);
	park.state = PARK_STATE_WAITING;
	park.reason = PARK_RETRY;
	park.detail = "it runs after its deadline, because it may have had an effect";
	park.attempts = job->attempts - 1;
	park.not_after_ms = DEADLINE_LIFTED;
	parking_store(w, job, &park);
	parking_refine(job, OUTCOME_PARKED_DUE);
}

void deadline_at_outcome(struct worker *w, struct job **jobs, size_t i)
{
	struct job *job = jobs[i];
	if (job->turn == TURN_EXPIRED) {
		job_count(&w->jobs, job->route, STATS_expired);
		job_log(L_INFO, "expired", job, "its deadline has passed", nullptr);
	} else if (job->turn == TURN_BUSY && job->is_late && job_is_new(job) &&
		job->claim->is_spared && !order_is_early(jobs, i)) {
		spare(w, job);
	}
	/* Its key may stand for an expiry, so a recovery must look at the deadline again. */
	if (job->is_late && job->outcome == OUTCOME_DUPLICATE)
		job->parked_as = PARKED_AS_LATE;
}

/* A message that would wait beyond its deadline is due then, so that its caller hears of it.  By
 * then each worker must know that it is late. */
void deadline_at_parking(const struct worker *, const struct job *job, struct park *park)
{
	if (job->late_at_ms != 0 && job->wait_ms == 0 && park->state == PARK_STATE_WAITING)
		park->delay_ms = MIN(
			park->delay_ms, (uint64_t)clock_left_ms(job->late_at_ms) + CLOCK_LAG_MS);
}
