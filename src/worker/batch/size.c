/* SPDX-License-Identifier: MIT */
/* Decides how many messages share a transaction, and how many a worker takes at once, within the
 * rules of host/batch/together.c. */
#include "worker/batch/batch.h"

#include "base/catalog.h"
#include "base/fd.h"
#include "worker/state/session.h"

#include <sys/param.h>

enum {
	/* A single message accepts older facts of the catalog, because only the caches of sequences
	 * matter for it. */
	SINGLE_FRESH_MS = 2000,
	BESIDE_CALLS_US = 1000000, /* Limits how long a transaction should delay other calls. */
};

bool batch_may_share(const struct worker *w, const struct config_route *route, bool follows_calls)
{
	const enum sharing_rule rule = host_sharing_allowed(w->host, route, follows_calls);
	return rule == SHARING_ALL ||
		(rule == SHARING_JOINS && host_why_not_joined(w->host, route) == NULL);
}

static void note_reason(struct worker *w, const char *why)
{
	if (why != NULL && why != w->size.why_alone)
		log_event(L_INFO, "not_batched", LS("reason", why),
			LS("next", "each message has its own transaction"));
	w->size.why_alone = why;
}

/* The text of an error is not logged, because it may quote a statement with parts of a message. */
static void warn_of_time(struct worker *w)
{
	const char *use;
	struct err err;
	enum rc rc;
	while ((rc = host_next_time_use(w->host, w->route, &use, &err)) == RC_OK && use != NULL) {
		AUTO(free) char *reason = xasprintf(HOST_TIME_USE, use);
		log_event(L_WARNING, "batch_shares_time", LS("reason", reason),
			LS("next", HOST_TIME_USE_NEXT));
	}
	if (rc == RC_UNAVAILABLE && !db_conn_is_alive(w->session.db, false))
		session_lost(w, &err);
	else if (rc != RC_OK)
		log_event(L_INFO, "statement_not_examined", LS("sqlstate", err.sqlstate));
}

void batch_refresh(struct worker *w, bool may_share)
{
	struct db_conn *db = w->session.db;
	struct err err;
	stats_set(w->slot, STATS_could_batch, db != NULL && host_could_batch(w->host, w->route));
	if (db == NULL || w->traits->holds_transaction)
		return;
	if (db_catalog_refresh(db, may_share ? CATALOG_FRESH_MS : SINGLE_FRESH_MS, &err) != RC_OK ||
		db_guard_refresh(db, &err) != RC_OK)
		session_lost(w, &err);
	else if (may_share && host_sharing_allowed(w->host, w->route, true) != SHARING_NONE)
		note_reason(w, host_why_alone(w->host));
	if (!w->trial.is_on && host_sharing(w->host, w->route, true) == SHARING_ALL)
		warn_of_time(w);
}

/* ---- one transaction ------------------------------------------------------------------------- */

static size_t most_shared(const struct worker *w)
{
	const size_t most = MIN(w->route->batch_max, inbox_lock_share(w->session.inbox));
	return MIN(most, w->size.most);
}

size_t batch_size_beside_calls(const struct worker *w)
{
	return MIN(most_shared(w), w->size.of_calls[w->route->plugin]);
}

static enum sharing_rule rule_of(const struct worker *w, const struct job *job)
{
	return host_sharing(w->host, job->has_handler ? job->route : w->route, false);
}

/* Messages whose handler will not run join the transaction in front of them under every rule. */
size_t batch_size_for(const struct worker *w, struct job **jobs, size_t n, enum sharing_rule *ret)
{
	*ret = rule_of(w, jobs[0]);
	if (host_isolation(w->host) != DB_READ_COMMITTED)
		return 1;
	n = MIN(n, *ret != SHARING_NONE ? most_shared(w) : inbox_lock_share(w->session.inbox));
	size_t i = 1;
	while (i < n &&
		(!job_will_run(jobs[i]) ||
			(*ret != SHARING_NONE &&
				(jobs[i]->route == jobs[0]->route || rule_of(w, jobs[i]) == *ret))))
		i++;
	return i;
}

/* ---- adapting -------------------------------------------------------------------------------- */

/* A size grows by a quarter, but at most to `fit`.  A smaller `fit` takes effect at once. */
static size_t next_size(size_t size, size_t fit)
{
	return MAX(1, MIN(fit, size + size / 4 + 1));
}

/* A claim that is not handled is written and deleted for nothing.  So the size shrinks to the
 * number of messages that ran, and grows only if neither batch.time nor the handler has ended the
 * batch. */
void batch_size_note(
	struct worker *w, const struct host_item *items, size_t n, const struct host_report *report)
{
	size_t n_run = 0;
	while (n_run < n && items[n_run].outcome != HOST_NOT_RUN)
		n_run++;
	const size_t fit = n_run < n ? n_run : report->has_ended_batch ? w->size.most : UINT16_MAX;
	w->size.most = next_size(w->size.most, fit);
}

/* Returns the size after n messages have taken took_us.  It stays near what has been tried. */
static size_t size_in_time(size_t size, size_t n, uint64_t took_us, uint64_t limit_us)
{
	const size_t tried = MAX(2 * n, size - size / 4);
	return next_size(size, MIN(tried, (size_t)(n * limit_us / (took_us + 1))));
}

/* The wait for the disk is not counted, because a smaller size would not shorten it. */
void batch_size_adapt(const struct worker *w, size_t *size, size_t n_done, bool has_failed)
{
	const uint64_t limit_us = (uint64_t)w->consumer->batch_time_ms * 1000 * 3 / 4;
	*size = has_failed ? next_size(*size, *size / 2)
			   : size_in_time(*size, n_done, w->size.work_us, limit_us);
}

/* Queued statements run only after the handler has returned, so batch.time cannot limit them.  A
 * route starts with one message per transaction, and gets more while its commits are quick. */
void batch_size_note_calls(struct worker *w, size_t n, uint64_t took_us)
{
	size_t *size = &w->size.of_calls[w->route->plugin];
	*size = size_in_time(*size, n, took_us, BESIDE_CALLS_US);
}
