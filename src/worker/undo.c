/* SPDX-License-Identifier: MIT */
/* An orderly stop is no attempt. */
#include "worker/undo.h"

#include "base/fd.h"
#include "base/log.h"
#include "worker/pending.h"
#include "worker/redelivered.h"

#include <sysexits.h>

enum { UNDO_MS = 3000 }; /* the supervisor waits no longer */

/* The server may not have noticed yet that the worker is gone; its session still locks the row. */
static enum rc end_session(struct db_conn *db, uint64_t backend, struct err *err)
{
	static const char sql[] =
		"SELECT pg_catalog.pg_terminate_backend(a.pid) FROM pg_catalog.pg_stat_activity a "
		"WHERE a.pid = $1::integer AND a.usename = current_user";
	const struct db_value pid = VALUE_INT(backend);
	return db_exec(db, sql, 1, &pid, false, NULL, err);
}

int undo_main(const struct config_consumer *c, struct stats *stats, struct stats_slot *slot)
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
			rc = inbox_take_back(&inbox, redelivered_life(stats, c->name), NULL, &err);
		db_conn_close(db);
	}
	if (rc != RC_OK)
		log_event(L_WARNING, "run_not_taken_back", LI("parked", retry.parked),
			LS("error", err.text),
			LS("next", "a retry runs again when its lease is over"));
	return EX_OK;
}
