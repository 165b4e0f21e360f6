/* SPDX-License-Identifier: MIT */
/* Gives back attempts that do not count, because an outage, a busy key or an orderly stop has ended
 * them. */
#include "worker/state/attempts.h"

#include "base/fault.h"
#include "base/fd.h"

#include <sys/param.h>

enum { BUSY_MS = 500, BUSY_SINGLE_CAP_MS = 4000, BUSY_SPACING_MS = 250 };
enum { ENTITY_FIRST_MS = 4, ENTITY_TIMES = 6 };

/* A retry that was busy, or has not got a lock, is delayed.  Many of them are spaced, so that they
 * leave time for other work.  But an entity is mostly locked by a later delivery, which only finds
 * that it must wait for this message. */
static uint64_t busy_delay_ms(struct worker *w, const struct job *job)
{
	if (job->entity != NULL && job->entity->state == ENTITY_BUSY &&
		w->busy_retries < ENTITY_TIMES)
		return (uint64_t)ENTITY_FIRST_MS << w->busy_retries++;
	const uint64_t now_ms = clock_ms();
	const uint64_t own_ms = (uint64_t)BUSY_MS * ++w->busy_retries;
	const uint64_t at_ms = MAX(
		now_ms + MIN(own_ms, BUSY_SINGLE_CAP_MS), w->last_busy_due_ms + BUSY_SPACING_MS);
	w->last_busy_due_ms = MIN(at_ms, now_ms + RETRY_BUSY_CAP_MS);
	return w->last_busy_due_ms - now_ms;
}

void retry_end(struct worker *w, const struct job *job, struct pending_retry *ret)
{
	const enum outcome v = job->outcome;
	if (v == OUTCOME_CRASHED)
		return;
	const bool was_shared = outcome_traits[v].fails_batch || outcome_traits[v].is_conflict;
	if (!outcome_traits[v].is_no_attempt && !was_shared) {
		w->busy_retries /= 2;
		return;
	}
	*ret = (struct pending_retry){.parked = job->row.id,
		.token = job->row.token,
		.how = was_shared           ? GIVE_BACK_ALONE
			: v == OUTCOME_LOST ? GIVE_BACK_LOST
					    : GIVE_BACK_PLAIN,
		.delay_ms = job->wait_ms != 0 ? job->wait_ms
			: v == OUTCOME_BUSY   ? busy_delay_ms(w, job)
			: v == OUTCOME_LOST   ? loss_delay_ms(job->item.losses + 1u)
					      : 0};
}

enum rc pending_write_retry(struct pending_retry *p, struct inbox *x, struct err *err)
{
	if (p->parked == 0)
		return RC_OK;
	FAULT("before-repay");
	const enum rc rc = p->parked == RETRY_BATCH
		? inbox_end_batch(x, p->token, NULL, err)
		: inbox_give_back(x, p->parked, p->token, p->delay_ms, p->how, err);
	if (rc != RC_OK)
		return rc;
	p->parked = 0;
	FAULT("repaid");
	return RC_OK;
}

enum rc pending_write(struct pending *p, struct inbox *x, struct err *err)
{
	for (struct lease *l; (l = p->lease) != NULL; lease_free(l)) {
		if ((l->since == 0 || l->since == x->lineage->since) &&
			inbox_end_leases(x, &l, 1, err) != RC_OK)
			return err->rc;
		p->lease = l->next;
	}
	return pending_write_retry(&p->retry, x, err);
}

/* ---- after a stop has killed a worker -------------------------------------------------------- */

enum { UNDO_MS = 3000 }; /* The supervisor waits at most UNDO_MS for attempts_undo. */

/* Terminates the killed worker's session, which may still lock the row that counts the attempt. */
static enum rc end_session(struct db_conn *db, uint64_t backend, struct err *err)
{
	static const char sql[] =
		"SELECT pg_catalog.pg_terminate_backend(a.pid) FROM pg_catalog.pg_stat_activity a "
		"WHERE a.pid = $1::integer AND a.usename = current_user";
	const struct db_value pid = VALUE_INT(backend);
	return db_exec(db, sql, 1, &pid, false, NULL, err);
}

void attempts_undo(const struct config_consumer *c, int64_t life, struct stats_slot *slot)
{
	const struct db_limits limits = {.statement_ms = UNDO_MS, .idle_ms = UNDO_MS};
	const uint64_t backend = stats_get(slot, STATS_counted_by);
	struct pending_retry retry = {.parked = (int64_t)stats_get(slot, STATS_retry),
		.token = (int64_t)stats_get(slot, STATS_retry_token)};
	AUTO(free) char *name = xasprintf("inboxd %s", c->name);
	struct db_conn *db = NULL;
	struct inbox inbox;
	struct err err;
	stats_set(slot, STATS_counted_by, 0);
	enum rc rc = db_conn_open(c->database, name, limits, &db, &err);
	if (rc == RC_OK) {
		inbox_init(&inbox, db, c);
		rc = end_session(db, backend, &err);
		if (rc == RC_OK)
			rc = pending_write_retry(&retry, &inbox, &err);
		if (rc == RC_OK)
			rc = inbox_take_back(&inbox, life, NULL, &err);
		db_conn_close(db);
	}
	if (rc != RC_OK)
		log_event(L_WARNING, "run_not_taken_back", LI("parked", retry.parked),
			LS("error", err.text),
			LS("next", "a retry runs again when its lease is over"));
}
