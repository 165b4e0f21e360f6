/* SPDX-License-Identifier: MIT */
/* Every few seconds it measures the tables and deletes what is old, in small transactions with
 * pauses between them. */
#include "janitor/janitor.h"

#include "base/backoff.h"
#include "base/clock.h"
#include "base/fd.h"
#include "base/log.h"
#include "db/db.h"
#include "db/migrate.h"

#include <assert.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sysexits.h>
#include <unistd.h>

enum {
	SWEEP_EVERY_MS = 15000,
	SHORTEST_PAUSE_MS = 20, /* between two steps; otherwise as long as the step took */
	STEP_LIMIT_MS = 10000,  /* of one statement, enforced by the server */
	TICK_MS = 5000,         /* the supervisor ends a janitor that makes no progress */
};

struct janitor {
	const struct config *config;
	const struct config_database *database;
	struct stats *stats;
	struct stats_slot *slot;
	bool has_unserved; /* it was logged */
};

static void rest(const struct janitor *j, uint64_t ms)
{
	const uint64_t until_ms = clock_ms() + ms;
	for (uint64_t now = clock_ms(); now < until_ms; now = clock_ms()) {
		stats_add(j->slot, STATS_progress, 1);
		(void)poll(NULL, 0, until_ms - now < TICK_MS ? (int)(until_ms - now) : TICK_MS);
	}
	stats_add(j->slot, STATS_progress, 1);
}

/* ---- one consumer -------------------------------------------------------------------------- */

/* What a sweep has deleted, and the time from which the next step goes on; "" at the end. */
struct progress {
	uint64_t keys, discarded;
	char from[64];
};

/* A transaction of its own, in one round trip, so that it is never idle.  After a failure the
 * session cannot be used any more. */
static enum rc step(struct db_conn *db, const char *consumer, struct progress *p, struct err *err)
{
	AUTO(free) char *sql = xasprintf("SELECT f.forgotten, f.next_from::text, f.discarded "
					 "FROM %s.forget_old($1, $2::timestamptz) f",
		db_conn_schema(db));
	AUTO(result) struct db_result *res = NULL;
	const struct db_value args[] = {{.data = consumer, .size = strlen(consumer)},
		{.data = p->from, .size = strlen(p->from)}};

	db_queue_begin(db);
	db_queue(db, sql, 2, args, true, &res);
	if (db_exec(db, "COMMIT", 0, NULL, false, NULL, err) != RC_OK)
		return err->rc;
	const struct bytes next = db_result_value(res, 0, 1);
	p->keys += (uint64_t)db_result_int(res, 0, 0);
	p->discarded += (uint64_t)db_result_int(res, 0, 2);
	(void)snprintf(p->from, sizeof p->from, "%.*s", (int)next.size,
		next.data != NULL ? (const char *)next.data : "");
	return RC_OK;
}

/* If another janitor is at work in the schema, a step does nothing and is the last one. */
static enum rc sweep_consumer(
	const struct janitor *j, struct db_conn *db, const char *consumer, struct err *err)
{
	const uint64_t begun_ms = clock_ms();
	struct progress p = {.from = "-infinity"};
	enum rc rc = RC_OK;
	while (rc == RC_OK && p.from[0] != '\0') {
		const uint64_t step_ms = clock_ms(), keys = p.keys;
		rc = step(db, consumer, &p, err);
		struct stats_slot *slot = stats_slot_find(j->stats, STATS_CONSUMER, consumer, 0);
		if (slot != NULL)
			stats_add(slot, STATS_forgotten, p.keys - keys);
		const uint64_t took_ms = clock_ms() - step_ms;
		if (rc == RC_OK && p.from[0] != '\0')
			rest(j, took_ms > SHORTEST_PAUSE_MS ? took_ms : SHORTEST_PAUSE_MS);
	}
	if (p.keys != 0)
		log_event(L_INFO, "keys_forgotten", LS("consumer", consumer), LU("keys", p.keys),
			LU("took_ms", clock_ms() - begun_ms));
	if (p.discarded != 0)
		log_event(L_INFO, "discarded_deleted", LS("consumer", consumer),
			LU("messages", p.discarded));
	return rc;
}

/* Consumers of the SQL function claim are in no configuration. */
static enum rc sweep_without_queue(const struct janitor *j, struct db_conn *db, struct err *err)
{
	static const char sql[] = "SELECT name FROM @.consumer WHERE queue = '' AND keep_s <> 0";
	AUTO(result) struct db_result *names = NULL;
	enum rc rc = db_exec(db, db_sql(db, sql), 0, NULL, false, &names, err);
	for (size_t i = 0; rc == RC_OK && i < db_result_rows(names); i++)
		rc = sweep_consumer(j, db, db_result_text(names, i, 0), err);
	return rc;
}

/* ---- sizes --------------------------------------------------------------------------------- */

static enum rc query(struct db_conn *db, const char *view, struct db_result **ret, struct err *err)
{
	AUTO(free) char *sql = xasprintf("SELECT * FROM %s.%s", db_conn_schema(db), view);
	return db_exec(db, sql, 0, NULL, true, ret, err);
}

static enum rc measure_parked(const struct janitor *j, struct db_conn *db, struct err *err)
{
	static const enum stats_counter states[] = {STATS_parked_waiting, STATS_parked_failed,
		STATS_parked_mismatch, STATS_parked_unresolved};
	AUTO(result) struct db_result *res = NULL;
	if (query(db, "parked_count_view", &res, err) != RC_OK)
		return err->rc;
	for (size_t row = 0; row < db_result_rows(res); row++) {
		struct bytes consumer = db_result_value(res, row, 0);
		AUTO(free) char *name = xstrndup((const char *)consumer.data, consumer.size);
		const struct config_consumer *c = config_find_consumer(j->config, name);
		if (c == NULL || c->database != j->database)
			continue; /* another daemon's */
		struct stats_slot *slot = stats_slot_find(j->stats, STATS_CONSUMER, name, 0);
		for (size_t i = 0; slot != NULL && i < sizeof states / sizeof states[0]; i++)
			stats_set(slot, states[i], (uint64_t)db_result_int(res, row, i + 1));
	}
	return RC_OK;
}

static enum rc measure(const struct janitor *j, struct db_conn *db, struct err *err)
{
	static const enum stats_counter sizes[] = {
		STATS_inbox_rows, STATS_inbox_bytes, STATS_outbox_rows, STATS_outbox_since_s};
	AUTO(result) struct db_result *res = NULL;
	if (measure_parked(j, db, err) != RC_OK || query(db, "size_view", &res, err) != RC_OK)
		return err->rc;
	for (size_t i = 0; i < sizeof sizes / sizeof sizes[0]; i++)
		stats_set(j->slot, sizes[i], (uint64_t)db_result_int(res, 0, i));
	return RC_OK;
}

/* Warns of outbox messages that no publisher has tried, if this daemon has none for them. */
static enum rc find_unserved(struct janitor *j, struct db_conn *db, struct err *err)
{
	static const char sql[] =
		"SELECT DISTINCT o.broker FROM (SELECT * FROM @.outbox ORDER BY id LIMIT 1000) o "
		"WHERE o.broker IS NOT NULL AND o.attempts = 0 AND o.next_at < pg_catalog.now() - "
		"interval '15 seconds'";
	AUTO(result) struct db_result *res = NULL;
	const char *broker = NULL;
	if (db_exec(db, db_sql(db, sql), 0, NULL, false, &res, err) != RC_OK)
		return err->rc;
	for (size_t i = 0; i < db_result_rows(res); i++) {
		AUTO(free) char *pair =
			xasprintf("%s/%s", db_result_text(res, i, 0), j->database->name);
		if (stats_slot_find(j->stats, STATS_PUBLISHER, pair, 0) == NULL)
			broker = db_result_text(res, i, 0);
	}
	if (broker != NULL && !j->has_unserved)
		log_event(L_WARNING, "outbox_not_served", LS("database", j->database->name),
			LS("broker", broker),
			LS("next",
				"messages wait: set `outbox: true`, and check the broker's name"));
	j->has_unserved = broker != NULL;
	return RC_OK;
}

/* ---- the whole ----------------------------------------------------------------------------- */

/* Connected only as long as it works. */
static enum rc sweep(struct janitor *j, struct err *err)
{
	const struct db_limits limits = {.statement_ms = STEP_LIMIT_MS, .idle_ms = STEP_LIMIT_MS};
	struct db_conn *db = NULL;
	enum rc rc = db_conn_open(j->database, "inboxd janitor", limits, &db, err);
	stats_set(j->slot, STATS_database_up, rc == RC_OK);
	if (rc == RC_OK)
		rc = migrate_check(db, err);
	if (rc == RC_OK)
		rc = measure(j, db, err);
	if (rc == RC_OK)
		rc = find_unserved(j, db, err);
	for (size_t i = 0; rc == RC_OK && i < j->config->n_consumers; i++) {
		const struct config_consumer *c = j->config->consumers[i];
		if (c->keep_s != 0 && c->database == j->database)
			rc = sweep_consumer(j, db, c->name, err);
	}
	if (rc == RC_OK)
		rc = sweep_without_queue(j, db, err);
	db_conn_close(db);
	return rc;
}

/* The transaction in progress is rolled back, or was committed: neither needs us. */
static void leave(int signal_number)
{
	(void)signal_number;
	_exit(EX_OK);
}

_Noreturn void janitor_main(
	const struct config *config, struct stats *stats, struct stats_slot *slot)
{
	struct janitor j = {.config = config, .stats = stats, .slot = slot};
	struct backoff backoff = {.first_ms = 1000, .cap_ms = SWEEP_EVERY_MS};
	bool was_failing = false;
	for (size_t i = 0; i < config->n_databases; i++)
		if (strcmp(config->databases[i]->name, slot->name) == 0)
			j.database = config->databases[i];
	assert(j.database != NULL);
	(void)signal(SIGTERM, leave);
	for (;;) {
		struct err err;
		bool is_failing = sweep(&j, &err) != RC_OK;
		if (is_failing && !was_failing)
			log_event(L_WARNING, "retention_failed", LS("database", j.database->name),
				LS("error", err.text),
				LS("next", "old keys stay until a later try succeeds"));
		if (!is_failing && was_failing)
			log_event(L_INFO, "retention_resumed", LS("database", j.database->name));
		if (!is_failing)
			backoff_reset(&backoff);
		rest(&j,
			is_failing ? backoff_next_ms(&backoff, random_u32())
				   : jitter(SWEEP_EVERY_MS, 10, random_u32()));
		was_failing = is_failing;
	}
}
