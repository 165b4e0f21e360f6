/* SPDX-License-Identifier: MIT */
/* Lets a message run again without counting an attempt: at another isolation level, after a
 * conflict with other transactions, after a wait for a lock, or during a migration. */
#include "worker/features/features.h"

#include "worker/state/parking.h"

enum { LOCKED_MS = 1000 }; /* A message that is parked for a lock is due again after this. */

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
	bool is_serialization_failure =
		db_error_is_snapshot_conflict(err->sqlstate) && outcome_is_unruled(route, err);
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

/* `order` asks that other entities go on.  Calls in flight cannot wait for their
 * worker. */
static bool lets_others_pass(const struct config_consumer *c)
{
	return (config_is_ordered(c) && !c->stream) || config_is_concurrent(c);
}

/* Without `order`, nothing but its place in the queue keeps a message ahead of later ones.  A
 * message that was parked near the delivery limit still has that place. */
static bool keeps_place(const struct worker *w, const struct job *job)
{
	return !lets_others_pass(w->consumer) &&
		(job_is_delivery(w, job) || job->is_in_queue_order);
}

/* A retry has no place, but it waits, too: to end its wait would repeat all that it has done.  A
 * trial does not, because it keeps rows locked for work that is rolled back. */
enum lock_rule conflict_lock_rule(const struct worker *w, const struct job *job)
{
	const struct config_consumer *c = w->consumer;
	if (w->trial.is_on)
		return LOCK_LET_PASS;
	return keeps_place(w, job) || !(lets_others_pass(c) || config_has_groups(c))
		? LOCK_KEEP_PLACE
		: LOCK_LET_PASS;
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

void conflict_conclude_lock(struct worker *w, struct job *job, const struct err *err, bool was_long)
{
	/* When many retries wait for a lock, only a few warnings are logged. */
	bool is_warning = job->row.id == 0 || (w->busy_retries & (w->busy_retries + 1)) == 0;
	job_log(is_warning ? L_WARNING : L_DEBUG, "lock_timeout", job,
		"the message is run again, and this does not count as an attempt", err->text);
	if (w->slot->trouble[0] == '\0') /* Otherwise the error names the holder. */
		stats_set_error(
			w->slot, "a statement waited too long for a lock; it is tried again");
	was_long = was_long || (job->item.flags & ITEM_OFTEN_BUSY) != 0;
	if (keeps_place(w, job) && (was_long || job->row.id == 0))
		job_offer_again(job, OUTCOME_LOCKED);
	else if (was_long && job_is_delivery(w, job) && job->call == NULL)
		park_locked(w, job);
	else
		job_offer_again(job, OUTCOME_BUSY);
}

/* A migration may leave a table missing for a moment, as between two RENAMEs.  Parking would cost a
 * whole retry delay, also with `order`.  If the table stays missing, the messages of the route are
 * parked, and do not wait again while that goes on. */
static bool may_be_migration(const struct worker *w, const struct job *job)
{
	enum { MOMENT_MS = 5000, NEXT_TRY_MS = 2000, OVER_MS = 60000 };
	struct stats_breaker *b = job_breaker(&w->jobs, job->route);
	if (b == NULL)
		return false;
	const uint64_t now_ms = clock_ms(), last_ms = b->missing_at_ms;
	const bool was_moment = last_ms < b->missing_since_ms + MOMENT_MS;
	if (now_ms > last_ms + (was_moment ? NEXT_TRY_MS : OVER_MS)) {
		b->missing_since_ms = now_ms;
		job_log(L_WARNING, "object_missing", job,
			"the message keeps its place for some seconds", job->run->err.text);
		stats_set_error(w->slot, "%s", job->run->err.text);
	}
	b->missing_at_ms = now_ms;
	return now_ms < b->missing_since_ms + MOMENT_MS;
}

bool conflict_conclude(struct worker *w, struct job *job)
{
	if (job->wait_ms != 0) /* A message whose call has an unknown outcome must be parked. */
		return false;
	if (is_free(job->route, job->run))
		conflict_postpone(w, job, &job->run->err);
	else if (outcome_is_lock_wait(job->route, job->run))
		conflict_conclude_lock(w, job, &job->run->err, job->run->is_lock_wait);
	else if (outcome_misses_object(job->route, job->run) && job_is_delivery(w, job) &&
		!config_is_concurrent(w->consumer) && may_be_migration(w, job))
		job_offer_again(job, OUTCOME_LOCKED);
	else
		return false;
	return true;
}
