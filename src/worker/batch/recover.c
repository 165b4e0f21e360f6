/* SPDX-License-Identifier: MIT */
/* The rules, in the order in which they apply. */
#include "worker/recover.h"

enum { MOST_TRIES = 5 }; /* of one message in conflict with other transactions; then it is busy */

static bool is_blocked(const struct tx_result *t)
{
	return t->n_runnable > 1 && t->has_given_up;
}

/* PostgreSQL could not serialise it with other transactions.  No message is to blame, and it will
 * probably succeed the next time.  But a handler may reject its message all the same. */
static bool is_conflict(const struct tx_result *t)
{
	const struct host_item *culprit = tx_result_culprit(t);
	const struct err *err =
		culprit != NULL && culprit->outcome == HOST_RETRY ? &culprit->err : &t->err;
	return db_error_is_serialization(err->sqlstate) || is_blocked(t);
}

/* The handler has called repeat. */
static bool is_repeated(const struct tx_result *t)
{
	const struct host_item *culprit = tx_result_culprit(t);
	return culprit != NULL && culprit->outcome == HOST_RETRY && culprit->is_repeated;
}

static bool can_cut(const struct tx_result *t)
{
	return t->n_runnable > 1 && tx_result_culprit(t) != NULL;
}

/* The first message ran alone, and failed by an error for which retry.sqlstates says done, perhaps
 * at COMMIT. */
static bool is_already_done(const struct config_route *route, const struct tx_result *t)
{
	bool was_alone = t->n_runnable == 1 ||
		(t->n_runnable > 1 && t->report.failed == 0 && t->report.has_ended_batch &&
			!t->was_one_call);
	return was_alone && t->items[0].outcome == HOST_DONE && !t->report.suspects_join &&
		db_error_class_of(route, t->err.sqlstate, RC_RETRY) == RC_OK;
}

/* The failure may be that of a call or a statement that several messages have shared. */
static bool is_shared_failure(const struct tx_result *t)
{
	return (t->n_runnable > 1 && t->was_one_call && tx_result_culprit(t) == NULL) ||
		(t->n_runnable != 0 && t->report.suspects_join);
}

static bool may_have_old_types(const struct tx_result *t)
{
	return t->n_runnable == 1 && tx_result_culprit(t) != NULL &&
		db_error_may_be_about_types(t->items[0].err.sqlstate);
}

static enum step step_of(
	const struct config_route *route, const struct tries *before, const struct tx_result *t)
{
	if (t->rc == RC_RETRY && t->n_runnable == 1 && t->items[0].is_again &&
		!before->is_performing_again)
		return STEP_PERFORM_AGAIN;
	if (t->awaits_lease || (t->rc != RC_RETRY && t->rc != RC_REJECT))
		return STEP_STOP;
	if (t->rc == RC_REJECT)
		return is_already_done(route, t) ? STEP_MARK_DONE : STEP_STOP;
	if (t->n_jobs > 1 && (is_repeated(t) || t->is_isolated))
		return STEP_GIVE_BACK;
	if (t->n_runnable > 1 && is_conflict(t)) /* it would happen again */
		return is_blocked(t) && can_cut(t) ? STEP_CUT_BLOCKED : STEP_STOP;
	if (is_conflict(t) || is_repeated(t))
		return before->repeats + 1 < MOST_TRIES ? STEP_REPEAT : STEP_STOP;
	if (is_already_done(route, t))
		return STEP_MARK_DONE;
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
