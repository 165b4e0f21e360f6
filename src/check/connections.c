/* SPDX-License-Identifier: MIT */
/* Adds up the connections that a configuration needs, and warns if they do not fit. */
#include "check/check.h"

#include "config/route.h"
#include "db/connection_limits.h"
#include "publisher/publisher.h"

#include <inttypes.h>
#include <sys/param.h>

enum { STATEMENT_MS = 10000 };

/* Each program has a session of its own.  So may a handler in C, which is not loaded here. */
static uint32_t sessions_of_worker(const struct config_consumer *c)
{
	uint32_t n_programs = 0;
	bool has_others = false;
	for (size_t i = 0; i < c->n_routes; i++) {
		if (!c->routes[i]->owns_plugin)
			continue;
		if (strcmp(c->routes[i]->handler, "exec") == 0)
			n_programs++;
		else
			has_others = true;
	}
	return n_programs + has_others;
}

struct need {
	int64_t first;   /* Counts the sessions of one worker for each consumer. */
	int64_t workers; /* Counts those of the least numbers of workers. */
	int64_t most;    /* Counts those of the greatest numbers. */
	int64_t others;  /* Counts those of the janitor, the observer, the publishers and the page.
			  */
};

static struct need need_of(const struct config *config, const struct config_database *database)
{
	struct need n = {.others = 2};
	for (size_t i = 0; i < config->n_consumers; i++) {
		const struct config_consumer *c = config->consumers[i];
		const int64_t each = c->database == database ? sessions_of_worker(c) : 0;
		n.first += each;
		n.workers += each * config_least_workers(c);
		n.most += each * c->workers;
	}
	for (size_t i = 0; i < config->n_brokers; i++)
		n.others += publisher_is_wanted(config, config->brokers[i], database);
	n.others += config->web.database == database && !config_is_for_page_only(config, database);
	return n;
}

/* Sessions of this daemon look like those of another one.  So as many as it may have count as its
 * own. */
static void compare(struct findings *f, struct need n, const struct db_connection_limit *limit)
{
	const int64_t own = MIN(limit->of_inboxd - 1, n.most + n.others);
	const int64_t others = limit->used - 1 - own, room = limit->most - others - n.others;
	const bool has_first = n.first <= room;
	if (has_first && (n.workers == n.first || n.workers <= room - limit->reserve))
		return;
	findings_add(f, FINDING_WARNING, "connections",
		"inboxd needs %" PRId64 " connections, but %s allows %" PRIu32
		", and others use %" PRId64 "; %s" FINDING_NEXT "raise that limit, or %s",
		n.workers + n.others, limit->name, limit->most, others,
		has_first ? "consumers get fewer workers, so that a tenth stays free"
			  : "some consumers cannot run",
		has_first ? "set workers: auto" : "connect through a pooler");
}

/* Other checks report a database that cannot be reached. */
static void check_database(
	struct findings *f, const struct config *config, const struct config_database *database)
{
	const struct need n = need_of(config, database);
	struct db_connection_limit limit;
	struct db_conn *db = NULL;
	struct err err;
	findings_about(f, "database", database->name);
	if (database->max_connections != 0 && n.workers + n.others > database->max_connections)
		findings_add(f, FINDING_WARNING, "connections",
			"inboxd needs %" PRId64 " connections, but max_connections is %" PRIu32
			"; each consumer still gets one worker" FINDING_NEXT
			"raise that option, or set workers: auto",
			n.workers + n.others, database->max_connections);
	if (findings_is_away(f, database) || f->lacks_secrets ||
		db_conn_open(database, "inboxd --check",
			(struct db_limits){.statement_ms = STATEMENT_MS, .is_check = true}, &db,
			&err) != RC_OK)
		return;
	if (db_read_connection_limit(db, &limit, &err) != RC_OK)
		findings_add(f, FINDING_SKIPPED, "connections", "%s", err.text);
	else if (!link_is_shared(db_link(db))) /* A pool may need fewer. */
		compare(f, n, &limit);
	db_conn_close(db);
}

void check_connections(struct findings *f, const struct config *config)
{
	for (size_t i = 0; i < config->n_databases; i++)
		check_database(f, config, config->databases[i]);
}
