/* SPDX-License-Identifier: MIT */
/* Lets a message run again without counting an attempt: at another isolation level, after a
 * conflict with other transactions, or after a long wait for a lock. */
#include "worker/features/features.h"

/* A shorter wait, as with NOWAIT, costs the other messages little. */
enum { LONG_WAIT_US = 1000000, LOCKED_MS = 1000 };

enum rc conflict_choose_level(struct worker *w, struct err *err)
{
	enum db_isolation former = w->session.inbox->isolation;
	w->session.inbox->isolation =
		has_real_commits(w, w->route) ? DB_READ_COMMITTED : host_isolation(w->host);
	if (!w->trial.is_on || w->trial.has_outcome || w->session.inbox->isolation == former)
		return RC_OK;
	/* A dry run is one transaction, which can be restarted until it holds an outcome. */
	db_conn_end_trial(w->session.db);
	return inbox_try(w->session.inbox, err);
}

static bool is_free(const struct config_route *route, const struct host_item *item)
{
	const struct err *err = &item->err;
	bool is_serialization_failure = db_error_is_snapshot_conflict(err->sqlstate) &&
		!err->is_raised &&
		db_error_class_of(route, err->sqlstate, RC_UNKNOWN) == RC_UNKNOWN;
	return item->outcome == HOST_RETRY && (item->is_repeated || is_serialization_failure);
}

void conflict_postpone(struct worker *w, struct job *job, const struct err *err)
{
	/* Hot rows may cause many conflicts, so the warnings become rarer. */
	bool is_warning = (w->postponed & (w->postponed + 1)) == 0;
	w->postponed++;
	job_log(is_warning ? L_WARNING : L_DEBUG, "conflict", job,
		"the message is run again, and this does not count as an attempt", err->text);
	stats_set_error(
		w->slot, "a transaction was in conflict with others many times; it is tried again");
	job_offer_again(job, OUTCOME_BUSY);
}

/* A single worker keeps the queue's order, also for messages parked near the delivery limit. */
static bool keeps_place(const struct config_consumer *c, const struct job *job)
{
	return config_side_by_side(c) == 1 && (c->stream || !config_is_ordered(c)) &&
		(job->row.id == 0 || job->is_in_queue_order);
}

bool conflict_may_cancel(const struct worker *w, const struct job *job)
{
	return !keeps_place(w->consumer, job) && !w->traits->uses_conn && !w->traits->has_perform &&
		!w->trial.is_on &&
		db_error_class_of(job->route, DB_LOCK_NOT_AVAILABLE, RC_UNKNOWN) == RC_UNKNOWN;
}

/* In the database the message takes up neither a worker nor the prefetch. */
static void park_locked(struct worker *w, struct job *job)
{
	struct park park = job_to_park(job);
	park.state = PARK_STATE_WAITING;
	park.reason = PARK_LOCKED;
	park.detail = w->slot->error;
	park.attempts = job->attempts - 1;
	park.delay_ms = LOCKED_MS;
	parking_store(w, job, &park);
	parking_refine(job, OUTCOME_SET_BACK);
}

static void note_lock_timeout(struct worker *w, struct job *job)
{
	/* When many retries wait for a lock, only a few warnings are logged. */
	bool is_warning = job->row.id == 0 || (w->busy_retries & (w->busy_retries + 1)) == 0;
	job_log(is_warning ? L_WARNING : L_DEBUG, "lock_timeout", job,
		"the message is run again, and this does not count as an attempt",
		job->run->err.text);
	if (w->slot->trouble[0] == '\0') /* Otherwise the error names the holder. */
		stats_set_error(
			w->slot, "a statement waited too long for a lock; it is tried again");
	const bool was_long = w->size.work_us >= LONG_WAIT_US ||
		(job->item.flags & ITEM_OFTEN_BUSY) != 0 ||
		(w->session.db != NULL && db_has_cancelled(w->session.db));
	const bool is_plain = !w->trial.is_on && job->call == NULL;
	if (is_plain && keeps_place(w->consumer, job) && (was_long || job->row.id == 0))
		job_offer_again(job, OUTCOME_LOCKED);
	else if (is_plain && was_long && job->row.id == 0)
		park_locked(w, job);
	else
		job_offer_again(job, OUTCOME_BUSY);
}

bool conflict_conclude(struct worker *w, struct job *job)
{
	if (job->wait_ms != 0) /* A message whose call has an unknown outcome must be parked. */
		return false;
	if (is_free(job->route, job->run))
		conflict_postpone(w, job, &job->run->err);
	else if (outcome_is_lock_wait(job->route, job->run))
		note_lock_timeout(w, job);
	else
		return false;
	return true;
}
