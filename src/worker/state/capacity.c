/* SPDX-License-Identifier: MIT */
/* Measures how many sessions the server leaves to this daemon: see stats/capacity.h. */
#include "stats/capacity.h"
#include "db/connection_limits.h"
#include "worker/state/session.h"

#include <sys/param.h>

enum { MEASURE_EVERY_MS = 1000 };

static enum rc ask_server(struct worker *w, struct capacity *ret, struct err *err)
{
	const char *database = w->consumer->database->name;
	const struct holdings before = capacity_holdings(w->stats, database);
	struct db_connection_limit limit;
	if (db_read_connection_limit(w->session.db, &limit, err) != RC_OK)
		return err->rc;
	const struct holdings after = capacity_holdings(w->stats, database);
	const uint32_t own = MIN(before.sessions, after.sessions);
	/* Behind a pooler, the server may have fewer sessions than the workers. */
	*ret = (struct capacity){.sessions = limit.most + own - MIN(limit.used, limit.most + own),
		.reserve = limit.reserve,
		.unsure =
			MAX(before.sessions + before.logins, after.sessions + after.logins) - own};
	return RC_OK;
}

/* A role that may not read the catalog of sessions has no budget, and doctor says so. */
enum rc capacity_measure(struct worker *w, struct err *err)
{
	struct capacity capacity = {.is_unlimited = true};
	if (ask_server(w, &capacity, err) != RC_OK && !db_error_is_invalid_statement(err->sqlstate))
		return err->rc;
	capacity.at_ms = clock_ms();
	capacity.is_indirect = db_link(w->session.db) != LINK_DIRECT;
	capacity_store(w->slot, capacity);
	return RC_OK;
}

/* Only consumers that may have further workers need the numbers, and one measures for all. */
enum rc capacity_watch(struct worker *w, struct err *err)
{
	struct session *s = &w->session;
	const uint64_t now_ms = clock_ms();
	if (w->consumer->workers == 1 || now_ms < s->capacity_due_ms || s->db == NULL ||
		db_tx_state(s->db) != DB_TX_NONE)
		return RC_OK;
	s->capacity_due_ms = capacity_holdings(w->stats, w->consumer->database->name).newest.at_ms +
		MEASURE_EVERY_MS;
	return now_ms >= s->capacity_due_ms ? capacity_measure(w, err) : RC_OK;
}
