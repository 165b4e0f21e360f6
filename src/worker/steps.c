/* SPDX-License-Identifier: MIT */
/* One function for each step. */
#include "worker/steps.h"

#include "worker/session.h"

/* If the session is lost, no message runs again.  If the handler has ended the batch, as it does
 * when its program has ended, it is not called again for this frame. */
static void prepare_again(struct batch *b, const struct tx_result *t)
{
	bool is_clean = session_clean(b->w);
	b->is_last = t->report.has_ended_batch;
	JOBS_EACH (job, b->jobs, b->n)
		job->is_left_out |= !is_clean || (b->is_last && !job->is_already_done);
	transact_prepare(b);
}

static void mark_done(struct batch *b, const struct tx_result *t)
{
	job_log(L_DEBUG, "already_done", b->first, "sql_error", t->err.text);
	b->first->is_already_done = true;
	prepare_again(b, t);
}

/* The consumer puts the messages behind the failed one into other batches: here each further
 * failure among them would undo the same work again. */
static void cut(struct batch *b, const struct tx_result *t, enum outcome of_culprit)
{
	bool is_found = false;
	JOBS_EACH (job, b->jobs, b->n) {
		bool is_culprit = job->run == tx_result_culprit(t);
		if (is_culprit && !job->is_left_out) /* conclude_ended may have parked it */
			job->outcome = of_culprit;
		is_found |= is_culprit;
		job->is_left_out |= is_found;
	}
	prepare_again(b, t);
}

static void give_back(struct batch *b, const struct tx_result *t)
{
	JOBS_EACH (job, b->jobs, b->n) {
		if (job->run != NULL && job->run == tx_result_culprit(t))
			job->outcome = OUTCOME_ALONE;
		job->is_left_out = true;
	}
	transact_prepare(b);
}

static bool reopen(struct batch *b)
{
	b->tries.is_reopened = true;
	return session_clean(b->w) && host_has_changed_types(b->w->host) &&
		session_reopen_handler(b->w);
}

bool step_take(struct batch *b, enum step step, const struct tx_result *t)
{
	b->tries.is_performing_again = step == STEP_PERFORM_AGAIN;
	b->tries.is_cut = step == STEP_CUT;
	switch (step) {
	case STEP_STOP:
		return false;
	case STEP_REPEAT:
		b->tries.repeats++;
		return session_clean(b->w);
	case STEP_PERFORM_AGAIN:
		return session_clean(b->w);
	case STEP_ONE_BY_ONE:
		b->tries.is_one_by_one = true;
		return session_clean(b->w);
	case STEP_REOPEN:
		return reopen(b);
	case STEP_MARK_DONE:
		mark_done(b, t);
		break;
	case STEP_CUT:
	case STEP_CUT_BLOCKED:
		cut(b, t, step == STEP_CUT ? OUTCOME_ALONE : OUTCOME_BLOCKED);
		break;
	case STEP_GIVE_BACK:
		give_back(b, t);
		break;
	}
	return true;
}
