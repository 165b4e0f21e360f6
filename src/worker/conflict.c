/* SPDX-License-Identifier: MIT */
/* Transactions that run again without costing an attempt: at another isolation level, or after a
 * conflict with other transactions. */
#include "worker/session.h"

enum rc conflict_choose_level(struct worker *w, struct err *err)
{
	enum db_isolation former = w->inbox.isolation;
	w->inbox.isolation = host_isolation(w->host);
	if (!w->is_trial || w->has_tried || w->inbox.isolation == former)
		return RC_OK;
	/* A trial is one transaction, which can begin anew while it has nothing to lose. */
	db_conn_end_trial(w->db);
	return inbox_try(&w->inbox, err);
}

bool conflict_is_free(const struct config_consumer *c, const struct host_item *item)
{
	const struct err *err = &item->err;
	bool is_serialization_failure = strcmp(err->sqlstate, "40001") == 0 && !err->is_raised &&
		db_error_class_of(c, err->sqlstate, RC_UNKNOWN) == RC_UNKNOWN;
	return item->outcome == HOST_RETRY && (item->is_repeated || is_serialization_failure);
}

void conflict_put_off(struct worker *w, struct job *job, const struct err *err)
{
	/* Hot rows may cause many, so warnings become rarer. */
	bool is_warning = (w->put_off & (w->put_off + 1)) == 0;
	w->put_off++;
	worker_log(is_warning ? L_WARNING : L_DEBUG, "conflict", job->item.key, &job->item.message,
		job->attempts, "the message is run again, and this was no attempt", err->text);
	stats_set_error(
		w->slot, "a transaction was in conflict with others many times; it is tried again");
	job->outcome = OUTCOME_BUSY;
}
