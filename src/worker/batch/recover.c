/* SPDX-License-Identifier: MIT */
/* Recovers from a failed try of a batch: decides whether another try follows, and changes the batch
 * for it.  step_of has the rules in the order in which they apply. */
#include "worker/batch/batch.h"

#include "db/classify.h"
#include "worker/state/session.h"

/* A message is postponed after MOST_TRIES tries that conflicted with other transactions. */
enum { MOST_TRIES = 5 };

static bool is_blocked(const struct tx_result *t)
{
	return t->n_runnable > 1 && t->has_given_up;
}

/* Returns whether PostgreSQL could not serialise the batch with other transactions.  No message is
 * to blame for that, but a handler may reject its message all the same. */
static bool is_conflict(const struct tx_result *t)
{
	const struct host_item *culprit = tx_result_culprit(t);
	const struct err *err =
		culprit != NULL && culprit->outcome == HOST_RETRY ? &culprit->err : &t->err;
	return db_error_is_serialization(err->sqlstate) || is_blocked(t);
}

static bool is_repeated(const struct tx_result *t)
{
	const struct host_item *culprit = tx_result_culprit(t);
	return culprit != NULL && culprit->outcome == HOST_RETRY && culprit->is_repeated;
}

static bool can_cut(const struct tx_result *t)
{
	return t->n_runnable > 1 && tx_result_culprit(t) != NULL;
}

/* Returns whether the first message ran alone, and failed by an error for which retry.sqlstates
 * says done.  The error may be that of COMMIT. */
static bool is_already_done(const struct config_route *route, const struct tx_result *t)
{
	bool was_alone = t->n_runnable == 1 ||
		(t->n_runnable > 1 && t->report.failed == 0 && t->report.has_ended_batch &&
			!t->was_one_call);
	return was_alone && t->items[0].outcome == HOST_DONE && !t->report.suspects_join &&
		db_error_class_of(route, t->err.sqlstate, RC_RETRY) == RC_OK;
}

/* Returns whether a failure that cannot be cut off may come from handle_batch as a whole, or from
 * a joined INSERT. */
static bool is_shared_failure(const struct tx_result *t)
{
	return (t->n_runnable > 1 && t->was_one_call) ||
		(t->n_runnable != 0 && t->report.suspects_join);
}

static bool may_have_old_types(const struct tx_result *t)
{
	return t->n_runnable == 1 && tx_result_culprit(t) != NULL &&
		db_error_may_be_about_types(t->items[0].err.sqlstate);
}

/* Only a new transaction can tell such a race from bad data.  retry.sqlstates may decide instead.
 */
static bool may_be_race(
	const struct config_route *route, const struct tries *before, const struct tx_result *t)
{
	const struct host_item *culprit = tx_result_culprit(t);
	const struct err *err = culprit != NULL ? &culprit->err : &t->err;
	return t->n_runnable == 1 && !t->report.suspects_join && before->repeats + 1 < MOST_TRIES &&
		db_error_may_be_race(err) &&
		db_error_class_of(route, err->sqlstate, RC_UNKNOWN) == RC_UNKNOWN;
}

static enum step step_of(
	const struct config_route *route, const struct tries *before, const struct tx_result *t)
{
	if (t->was_outdated)
		return STEP_REPEAT;
	if (t->rc == RC_RETRY && t->n_runnable == 1 && t->items[0].is_again &&
		!before->is_performing_again)
		return STEP_PERFORM_AGAIN;
	if (t->must_wait || !is_rolled_back(t->rc))
		return STEP_STOP;
	if (may_be_race(route, before, t))
		return STEP_REPEAT;
	if (t->rc == RC_REJECT)
		return is_already_done(route, t) ? STEP_MARK_DONE : STEP_STOP;
	if (t->n_jobs > 1 && (is_repeated(t) || t->is_isolated))
		return STEP_GIVE_BACK;
	if (t->n_runnable > 1 && is_conflict(t)) /* The same batch would conflict again. */
		return is_blocked(t) && can_cut(t) ? STEP_CUT_BLOCKED : STEP_STOP;
	if (is_conflict(t) || is_repeated(t))
		return before->repeats + 1 < MOST_TRIES ? STEP_REPEAT : STEP_STOP;
	if (is_already_done(route, t))
		return STEP_MARK_DONE;
	if (t->look_ms != 0 && before->look_ms == 0)
		return STEP_WATCH;
	if (can_cut(t))
		return STEP_CUT;
	if (is_shared_failure(t) && !before->is_one_by_one)
		return STEP_ONE_BY_ONE;
	return may_have_old_types(t) && !before->is_reopened ? STEP_REOPEN : STEP_STOP;
}

static enum outcome outcome_of(const struct tx_result *t)
{
	if (t->rc == RC_OK)
		return OUTCOME_DONE;
	if (t->rc == RC_UNKNOWN || t->rc == RC_UNAVAILABLE)
		return OUTCOME_LOST;
	if (t->n_runnable == 1 || t->n_jobs == 1)
		return OUTCOME_PARKED;
	return is_conflict(t) ? OUTCOME_CONFLICT : OUTCOME_ALONE;
}

struct recovery recover_decide(
	const struct config_route *route, const struct tries *before, const struct tx_result *t)
{
	return (struct recovery){step_of(route, before, t), outcome_of(t)};
}

/* ---- the steps ------------------------------------------------------------------------------- */

/* If the session is lost, no message runs again.  If the handler has ended the batch, as it does
 * when its program has ended, it is not called again for this frame. */
static void prepare_again(struct batch *b, const struct tx_result *t)
{
	bool is_clean = session_clean(b->w);
	const bool has_ended = t->report.has_ended_batch;
	b->w->frame.has_handler_ended |= has_ended;
	JOBS_EACH (job, b->jobs, b->n)
		job->is_left_out |= !is_clean || (has_ended && !job->is_already_done);
	transact_prepare(b);
}

static void mark_done(struct batch *b, const struct tx_result *t)
{
	job_log(L_DEBUG, "already_done", b->first, "sql_error", t->err.text);
	b->first->is_already_done = true;
	prepare_again(b, t);
}

/* The messages after the failed one go back to the consumer.  If they stayed in the batch, each
 * further failure among them would roll back the same work again. */
static void cut(struct batch *b, const struct tx_result *t, enum outcome of_culprit)
{
	bool is_found = false;
	JOBS_EACH (job, b->jobs, b->n) {
		bool is_culprit = job->run == tx_result_culprit(t);
		if (is_culprit && !job->is_left_out) /* conclude_ended may have parked the job. */
			job_offer_again(job, of_culprit);
		is_found |= is_culprit;
		job->is_left_out |= is_found;
	}
	prepare_again(b, t);
}

static void give_back(struct batch *b, const struct tx_result *t)
{
	JOBS_EACH (job, b->jobs, b->n) {
		if (job->run != NULL && job->run == tx_result_culprit(t))
			job_offer_again(job, OUTCOME_ALONE);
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
	case STEP_WATCH:
		b->tries.look_ms = t->look_ms;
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
