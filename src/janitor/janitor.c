/* SPDX-License-Identifier: MIT */
/* Every few seconds it measures the tables and deletes what is old, in small transactions with
 * pauses between them. */
#include "janitor/janitor.h"

#include "base/backoff.h"
#include "base/clock.h"
#include "base/fd.h"
#include "base/log.h"
#include "db/migrate.h"
#include "inbox/array.h"
#include "inbox/lineage.h"
#include "inbox/rules.h"

#include <assert.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <sysexits.h>
#include <unistd.h>

enum {
	SWEEP_EVERY_MS = 15000,
	SHORTEST_PAUSE_MS = 20, /* between two steps */
	PAUSE_FACTOR = 8,       /* a pause is so many times as long as its step */
	STEP_KEYS = 100,        /* a message that meets the step on its core waits for 2 ms */
	MOST_STEP_KEYS = 500,   /* while new keys come fast */
	RATE_MS = 3000,         /* the server updates its statistics once a second */
	STEP_PAGES = 256,
	STEP_CONSUMERS = 64,
	SWEEP_PAGES = 1024,    /* at least; a smaller inbox is read whole in each sweep */
	STEP_LIMIT_MS = 10000, /* of one statement, enforced by the server */
	JUMP_MS = 3600000,     /* how long nothing is deleted after this host's clock has jumped */
	REPORTS_EVERY_MS = 1000, /* while other daemons may still report lost commits */
	STARTING_MS = 100,
	TICK_MS = 5000, /* the supervisor ends a janitor that makes no progress */
};

struct janitor {
	const struct config *config;
	const struct config_database *database;
	struct stats *stats;
	struct stats_slot *slot;
	uint64_t page;    /* of the inbox: where the next step begins */
	uint64_t step_ms; /* how long the last step took */
	struct {          /* rows inserted into the inbox, by anybody */
		int64_t total;
		uint64_t at_ms, per_s;
	} inserted;
	bool has_unserved;  /* it was logged */
	size_t n_abandoned; /* so many consumers were logged */
	struct lineage lineage;
	struct {
		int64_t boot_us;   /* when this host has booted, by its clock at the last sweep */
		int64_t jump_us;   /* by how much that clock has jumped ahead */
		uint64_t until_ms; /* the jump is believed from then on */
	} clock;
};

static const struct witness *own_witness; /* The handler of SIGTERM needs it. */

/* Connects, and checks the database. */
static enum rc log_in(
	const struct janitor *j, struct lineage *l, struct db_conn **ret, struct err *err)
{
	const struct db_limits limits = {.statement_ms = STEP_LIMIT_MS,
		.idle_ms = STEP_LIMIT_MS,
		.first_host = lineage_first_host(l)};
	const enum rc rc = db_conn_open(j->database, "inboxd janitor", limits, ret, err);
	stats_set(j->slot, STATS_database_up, rc == RC_OK);
	return rc == RC_OK && migrate_check(*ret, err) == RC_OK ? lineage_enter(l, *ret, err)
								: err->rc;
}

/* The transaction in progress is rolled back, or was committed: neither needs us.  But at the end
 * of the daemon, the janitor gets a moment to sign off. */
static void leave(int signal_number)
{
	if (signal_number == SIGALRM || !own_witness->seen.has_ended)
		_exit(EX_OK);
	(void)alarm(JANITOR_SIGN_OFF_MS / 1000);
}

static void sign_off_if_ended(const struct janitor *j)
{
	struct lineage l = {j->lineage.witness, j->stats, j->database, LINEAGE_JANITOR};
	struct db_conn *db = NULL;
	struct err err;
	if (!own_witness->seen.has_ended)
		return;
	if (log_in(j, &l, &db, &err) != RC_OK || lineage_sign_off(&l, db, &err) != RC_OK)
		log_event(L_INFO, "not_signed_off", LS("database", j->database->name),
			LS("error", err.text),
			LS("next", "a failover in the next minutes may report a gap"));
	db_conn_close(db);
	_exit(EX_OK);
}

static void rest(const struct janitor *j, uint64_t ms)
{
	const uint64_t until_ms = clock_ms() + ms;
	for (uint64_t now = clock_ms(); now < until_ms; now = clock_ms()) {
		stats_add(j->slot, STATS_progress, 1);
		sign_off_if_ended(j);
		(void)poll(NULL, 0, until_ms - now < TICK_MS ? (int)(until_ms - now) : TICK_MS);
	}
	stats_add(j->slot, STATS_progress, 1);
}

/* ---- retention ----------------------------------------------------------------------------- */

/* Columns of the consumers whose old rows are deleted. */
enum { CONSUMER_ID, CONSUMER_NAME, INBOX_PAGES, ROUND_S };

/* Returns for how long a message may have been waiting in a queue of this identity, or UINT64_MAX
 * if that is not known. */
static uint64_t lag_ms(const struct janitor *j, const char *identity)
{
	const uint64_t now_ms = clock_ms();
	uint64_t most = 0;
	for (size_t i = 0; i < j->config->n_consumers; i++) {
		const struct config_consumer *c = j->config->consumers[i];
		if (c->database != j->database || strcmp(c->identity, identity) != 0)
			continue;
		const struct stats_slot *slot =
			stats_slot_find(j->stats, STATS_CONSUMER, c->name, 0);
		const uint64_t until_ms = slot != NULL ? stats_get(slot, STATS_caught_up_ms) : 0;
		most = MAX(most, until_ms != 0 ? now_ms - MIN(until_ms, now_ms) : UINT64_MAX);
	}
	return most;
}

/* A sweep may take long, and a consumer may be paused meanwhile.  Then no key is old enough. */
static void add_lag(struct array *out, const struct janitor *j, const char *identity)
{
	array_add_int8(out, (int64_t)MIN(lag_ms(j, identity), UINT64_C(1) << 41));
}

/* Consumers of the SQL function claim are in no configuration.  A round through the inbox should
 * take an eighth of the longest retention, and a day at most. */
static enum rc find_consumers(
	const struct janitor *j, struct db_conn *db, struct db_result **ret, struct err *err)
{
	static const char sql[] =
		"SELECT id, name, pg_catalog.pg_relation_size('@.inbox') / "
		"pg_catalog.current_setting('block_size')::bigint, (SELECT pg_catalog.max(least("
		"nullif(keep_s, 0) / 8 + 1, 86400)) FROM @.consumer) FROM @.consumer WHERE "
		"keep_s <> 0 AND (queue = '' OR name = ANY (pg_catalog.string_to_array($1, ' '))) "
		"ORDER BY id";
	AUTO(buf) struct buf names = {0};
	for (size_t i = 0; i < j->config->n_consumers; i++) {
		const struct config_consumer *c = j->config->consumers[i];
		if (c->keep_s != 0 && c->database == j->database)
			buf_addf(&names, "%s ", c->identity);
	}
	return db_exec(db, db_sql(db, sql), VALUES(value_text(buf_str(&names))), true, ret, err);
}

static uint64_t within(uint64_t n, uint64_t least, uint64_t most)
{
	n = n < most ? n : most;
	return n > least ? n : least;
}

static void note_inserted(struct janitor *j, int64_t total)
{
	const uint64_t now_ms = clock_ms(), passed_ms = now_ms - j->inserted.at_ms;
	if (j->inserted.at_ms != 0 && passed_ms < RATE_MS)
		return;
	if (j->inserted.at_ms != 0 && total >= j->inserted.total)
		j->inserted.per_s = (uint64_t)(total - j->inserted.total) * 1000 / passed_ms;
	j->inserted.total = total;
	j->inserted.at_ms = now_ms;
}

/* Steps are small and pauses long, to leave the server to the messages.  But old keys must go twice
 * as fast as new ones come: for that the pauses shrink first, and then the steps grow. */
static uint64_t step_keys(const struct janitor *j)
{
	return within(2 * j->inserted.per_s * (j->step_ms + SHORTEST_PAUSE_MS) / 1000, STEP_KEYS,
		MOST_STEP_KEYS);
}

static uint64_t pause_ms(const struct janitor *j)
{
	const uint64_t cycle_ms = STEP_KEYS * 1000 / (2 * j->inserted.per_s + 1);
	return within(cycle_ms > j->step_ms ? cycle_ms - j->step_ms : 0, SHORTEST_PAUSE_MS,
		PAUSE_FACTOR * j->step_ms);
}

/* The clocks were compared when the sweep began, and on a busy inbox it hardly ends.  So each step
 * fails if the server's clock has jumped ahead since. */
static enum rc commit_in_time(const struct janitor *j, struct db_conn *db, struct err *err)
{
	const int64_t latest_us = j->clock.boot_us + (int64_t)clock_read_us(CLOCK_BOOTTIME) +
		j->lineage.skew_us + CLOCK_TOLERANCE_US;
	db_queue(db,
		"SELECT 1 / (pg_catalog.clock_timestamp() < "
		"pg_catalog.to_timestamp($1::bigint))::integer",
		VALUES(VALUE_INT(latest_us / 1000000)), true, NULL);
	if (db_exec(db, "COMMIT", 0, NULL, false, NULL, err) == RC_OK)
		return RC_OK;
	return db_error_is_division_by_zero(err->sqlstate)
		? err_set(err, RC_RETRY, "the server's clock has jumped ahead")
		: err->rc;
}

/* A transaction of its own, in one round trip, so that it is never idle.  A pause follows.  After a
 * failure the session cannot be used any more. */
static enum rc step(struct janitor *j, struct db_conn *db, const char *sql, size_t n,
	const struct db_value *args, struct db_result **ret, struct err *err)
{
	const uint64_t begun_ms = clock_ms();
	db_queue_begin(db);
	db_queue(db, db_sql(db, sql), n, args, true, ret);
	if (commit_in_time(j, db, err) != RC_OK)
		return err->rc;
	j->step_ms = clock_ms() - begun_ms;
	rest(j, pause_ms(j));
	return RC_OK;
}

/* A step goes through the consumers until one of them has had something to delete. */
static enum rc forget_messages(
	struct janitor *j, struct db_conn *db, const struct db_result *consumers, struct err *err)
{
	static const char sql[] =
		"SELECT f.*, c.n - 1 FROM ROWS FROM (pg_catalog.unnest("
		"$1::bigint[]), pg_catalog.unnest($2::bigint[])) "
		"WITH ORDINALITY c (id, lag, n), @.forget_messages(c.id, c.lag) f "
		"WHERE f.discarded > 0 OR f.has_more LIMIT 1";
	const size_t n = db_result_rows(consumers);
	AUTO(free) uint64_t *discarded = xcalloc(n + 1, sizeof *discarded);
	enum rc rc = RC_OK;
	for (size_t next = 0; next < n;) {
		AUTO(result) struct db_result *res = NULL;
		AUTO(array) struct array ids = {.type = ARRAY_INT8}, lags = {.type = ARRAY_INT8};
		for (size_t i = next; i < n && ids.n < STEP_CONSUMERS; i++) {
			array_add_int8(&ids, db_result_int(consumers, i, CONSUMER_ID));
			add_lag(&lags, j, db_result_text(consumers, i, CONSUMER_NAME));
		}
		rc = step(j, db, sql, VALUES(array_value(&ids), array_value(&lags)), &res, err);
		if (rc != RC_OK)
			break;
		next += db_result_rows(res) != 0 ? (size_t)db_result_int(res, 0, 2) : ids.n - 1;
		discarded[next] += (uint64_t)db_result_int(res, 0, 0);
		next += db_result_int(res, 0, 1) == 0;
	}
	for (size_t i = 0; i < n; i++)
		if (discarded[i] != 0)
			log_event(L_INFO, "discarded_deleted",
				LS("consumer", db_result_text(consumers, i, CONSUMER_NAME)),
				LU("messages", discarded[i]));
	return rc;
}

/* The counters of the first consumer that has this identity; NULL: this daemon has none. */
static struct stats_slot *slot_of(const struct janitor *j, const char *identity)
{
	for (size_t i = 0; i < j->config->n_consumers; i++) {
		const struct config_consumer *c = j->config->consumers[i];
		if (c->database == j->database && strcmp(c->identity, identity) == 0)
			return stats_slot_find(j->stats, STATS_CONSUMER, c->name, 0);
	}
	return NULL;
}

static void count_forgotten(const struct janitor *j, const struct db_result *consumers,
	const struct db_result *res, uint64_t *totals)
{
	for (size_t i = 0; i < db_result_rows(res); i++) {
		const uint64_t n = (uint64_t)db_result_int(res, i, 0);
		struct stats_slot *slot = slot_of(j, db_result_text(consumers, i, CONSUMER_NAME));
		if (slot != NULL)
			stats_add(slot, STATS_forgotten, n);
		totals[i] += n;
	}
}

/* Goes on round the inbox, page by page, and at most once round.  Pages with many old rows are not
 * counted against the share of one sweep: there it goes on until the old rows end.  If another
 * janitor works for the same consumers, a step does nothing and is the last one. */
static enum rc forget_keys(
	struct janitor *j, struct db_conn *db, const struct db_result *consumers, struct err *err)
{
	static const char sql[] =
		"SELECT *, pg_catalog.pg_stat_get_tuples_inserted('@.inbox'::pg_catalog.regclass) "
		"FROM @.forget_keys($1, $2, $3, $4, $5)";
	const size_t n = db_result_rows(consumers);
	const uint64_t begun_ms = clock_ms(), pages = db_result_int(consumers, 0, INBOX_PAGES);
	uint64_t share = pages * SWEEP_EVERY_MS / 1000 / db_result_int(consumers, 0, ROUND_S);
	AUTO(array) struct array ids = {.type = ARRAY_INT8};
	AUTO(free) uint64_t *totals = xcalloc(n, sizeof *totals);
	enum rc rc = RC_OK;
	for (size_t i = 0; i < n; i++)
		array_add_int8(&ids, db_result_int(consumers, i, CONSUMER_ID));
	share = share > SWEEP_PAGES ? share : SWEEP_PAGES;
	for (uint64_t passed = 0, sparse = 0; passed < pages && sparse < share;) {
		AUTO(result) struct db_result *res = NULL;
		AUTO(array) struct array lags = {.type = ARRAY_INT8};
		for (size_t i = 0; i < n; i++)
			add_lag(&lags, j, db_result_text(consumers, i, CONSUMER_NAME));
		const uint64_t from = j->page % pages;
		const uint64_t most = pages - from < STEP_PAGES ? pages - from : STEP_PAGES;
		rc = step(j, db, sql,
			VALUES(array_value(&ids), VALUE_INT(from), VALUE_INT(most),
				VALUE_INT(step_keys(j)), array_value(&lags)),
			&res, err);
		if (rc != RC_OK || db_result_rows(res) == 0)
			break;
		count_forgotten(j, consumers, res, totals);
		note_inserted(j, db_result_int(res, 0, 2));
		const uint64_t next = (uint64_t)db_result_int(res, 0, 1);
		passed += next - from;
		sparse += next - from == most ? most : 0;
		j->page = next % pages;
	}
	for (size_t i = 0; i < n; i++)
		if (totals[i] != 0)
			log_event(L_INFO, "keys_forgotten",
				LS("consumer", db_result_text(consumers, i, CONSUMER_NAME)),
				LU("keys", totals[i]), LU("took_ms", clock_ms() - begun_ms));
	return rc;
}

static enum rc forget_history(struct janitor *j, struct db_conn *db, struct err *err)
{
	enum rc rc = step(j, db, "SELECT @.create_partitions()", 0, NULL, NULL, err);
	for (bool has_more = rc == RC_OK; has_more;) {
		AUTO(result) struct db_result *res = NULL;
		rc = step(j, db, "SELECT * FROM @.forget_history()", 0, NULL, &res, err);
		if (rc == RC_OK && db_result_value(res, 0, 0).data != NULL)
			log_event(
				L_INFO, "history_dropped", LS("table", db_result_text(res, 0, 0)));
		has_more = rc == RC_OK && db_result_int(res, 0, 1) != 0;
	}
	return rc;
}

static enum rc forget(struct janitor *j, struct db_conn *db, struct err *err)
{
	AUTO(result) struct db_result *consumers = NULL;
	enum rc rc = find_consumers(j, db, &consumers, err);
	if (rc == RC_OK)
		rc = forget_messages(j, db, consumers, err);
	if (rc == RC_OK && db_result_rows(consumers) != 0)
		rc = forget_keys(j, db, consumers, err);
	return rc;
}

/* ---- counts of the history ----------------------------------------------------------------- */

enum { COUNT_STEP_ROWS = 5000 };

/* Counting must keep up with the workers, so a pause is only as long as its step.  A backlog is
 * spread over several sweeps, because measuring and retention must go on. */
static enum rc count_history(const struct janitor *j, struct db_conn *db, struct err *err)
{
	const uint64_t until_ms = clock_ms() + SWEEP_EVERY_MS;
	for (uint64_t begun_ms = clock_ms(); begun_ms < until_ms; begun_ms = clock_ms()) {
		AUTO(result) struct db_result *res = NULL;
		db_queue_begin(db);
		db_queue(db, db_sql(db, "SELECT @.count_history($1)"),
			VALUES(VALUE_INT(COUNT_STEP_ROWS)), true, &res);
		if (commit_in_time(j, db, err) != RC_OK)
			return err_ctx(err, "counting the history");
		if (db_result_int(res, 0, 0) == 0)
			break;
		rest(j, clock_ms() - begun_ms);
	}
	return RC_OK;
}

/* ---- sizes --------------------------------------------------------------------------------- */

/* For the next statement.  Compiling the counts would take much longer than counting. */
static void queue_no_jit(struct db_conn *db)
{
	db_queue(db, "SELECT pg_catalog.set_config('jit', 'off', true)", 0, NULL, true, NULL);
}

static enum rc query(struct db_conn *db, const char *view, struct db_result **ret, struct err *err)
{
	AUTO(free) char *sql = xasprintf("SELECT * FROM %s.%s", db_conn_schema(db), view);
	queue_no_jit(db);
	return db_exec(db, sql, 0, NULL, true, ret, err);
}

static enum rc measure_groups(const struct config_consumer *c, struct stats_slot *slot,
	struct db_conn *db, struct err *err)
{
	static const char sql[] =
		"SELECT pg_catalog.left(group_name, 40), waiting, "
		"extract(epoch FROM pg_catalog.now() - since)::bigint, held_until IS NOT NULL, "
		"(pg_catalog.sum(waiting) OVER ())::bigint FROM @.group_view "
		"WHERE consumer = $1::text AND $2::boolean ORDER BY since LIMIT 5";
	AUTO(result) struct db_result *res = NULL;
	AUTO(buf) struct buf text = {0};
	if (!config_has_groups(c) && slot->groups[0] == '\0')
		return RC_OK;
	queue_no_jit(db);
	if (db_exec(db, db_sql(db, sql),
		    VALUES(value_text(c->identity), VALUE_INT(config_has_groups(c))), true, &res,
		    err) != RC_OK)
		return err->rc;
	for (size_t i = 0; i < db_result_rows(res) && text.size < STATS_TEXT_MAX / 2; i++) {
		const char *name = db_result_text(res, i, 0);
		buf_addf(&text, "%s%s (%lld for %lld s%s)", i != 0 ? ", " : "",
			name[0] != '\0' ? name : "no value for group.by",
			(long long)db_result_int(res, i, 1), (long long)db_result_int(res, i, 2),
			db_result_int(res, i, 3) != 0 ? ", held back" : "");
	}
	stats_set_groups(slot, buf_str(&text));
	stats_set(slot, STATS_group_wait_s, (uint64_t)db_result_int(res, 0, 2));
	stats_set(slot, STATS_group_waiting, (uint64_t)db_result_int(res, 0, 4));
	return RC_OK;
}

static enum rc measure_parked(const struct janitor *j, struct db_conn *db, struct err *err)
{
	static const enum stats_counter states[] = {STATS_parked_waiting, STATS_parked_failed,
		STATS_parked_mismatch, STATS_parked_unresolved, STATS_parked_delayed,
		STATS_parked_due, STATS_parked_queued, STATS_parked_asleep};
	AUTO(result) struct db_result *res = NULL;
	if (query(db, "parked_count_view", &res, err) != RC_OK)
		return err->rc;
	for (size_t k = 0; k < j->config->n_consumers; k++) {
		const struct config_consumer *c = j->config->consumers[k];
		size_t row = 0;
		while (row < db_result_rows(res) &&
			strcmp(db_result_text(res, row, 0), c->identity) != 0)
			row++;
		if (row == db_result_rows(res) || c->database != j->database)
			continue;
		struct stats_slot *slot = stats_slot_find(j->stats, STATS_CONSUMER, c->name, 0);
		for (size_t i = 0; slot != NULL && i < sizeof states / sizeof states[0]; i++)
			stats_set(slot, states[i], (uint64_t)db_result_int(res, row, i + 1));
		if (slot != NULL && measure_groups(c, slot, db, err) != RC_OK)
			return err->rc;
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
	static const char sql[] = "SELECT * FROM @.unserved_outbox()";
	uint64_t n = 0;
	AUTO(result) struct db_result *res = NULL;
	const char *broker = NULL;
	if (db_exec(db, db_sql(db, sql), 0, NULL, false, &res, err) != RC_OK)
		return err->rc;
	for (size_t i = 0; i < db_result_rows(res); i++) {
		AUTO(free) char *pair =
			xasprintf("%s/%s", db_result_text(res, i, 0), j->database->name);
		if (stats_slot_find(j->stats, STATS_PUBLISHER, pair, 0) == NULL) {
			broker = db_result_text(res, i, 0);
			n++;
		}
	}
	stats_set(j->slot, STATS_unserved, n);
	if (broker != NULL && !j->has_unserved)
		log_event(L_WARNING, "outbox_not_served", LS("database", j->database->name),
			LS("broker", broker),
			LS("next",
				"messages wait: set `outbox: true`, and check the broker's name"));
	j->has_unserved = broker != NULL;
	return RC_OK;
}

/* Warns of a backlog whose consumer was taken out of the configuration. */
static enum rc find_abandoned(struct janitor *j, struct db_conn *db, struct err *err)
{
	static const char sql[] = "SELECT * FROM @.unserved_consumers(" RULES_DAEMON_SQL(
		"$1", "$2") ", pg_catalog.string_to_array($3, ' '))";
	AUTO(result) struct db_result *res = NULL;
	AUTO(buf) struct buf own = {0};
	uint64_t n = 0;
	for (size_t i = 0; i < j->config->n_consumers; i++)
		if (j->config->consumers[i]->database == j->database)
			buf_addf(&own, "%s ", j->config->consumers[i]->identity);
	db_queue_begin(db); /* The question to another daemon is a write. */
	db_queue(db, db_sql(db, sql),
		VALUES(inbox_host_name(), value_bytea(bytes_str(j->stats->config)),
			value_text(buf_str(&own))),
		true, &res);
	if (db_exec(db, "COMMIT", 0, NULL, false, NULL, err) != RC_OK)
		return err->rc;
	for (size_t i = 0; i < db_result_rows(res); i++) {
		n += (uint64_t)db_result_int(res, i, 1);
		if (db_result_rows(res) > j->n_abandoned)
			log_event(L_WARNING, "backlog_abandoned",
				LS("consumer", db_result_text(res, i, 0)),
				LI("messages", db_result_int(res, i, 1)),
				LS("next",
					"they wait for a consumer that no daemon runs: configure "
					"it again, or discard them and stop its replay"));
	}
	j->n_abandoned = db_result_rows(res);
	stats_set(j->slot, STATS_abandoned, n);
	return RC_OK;
}

static enum rc find_snapshot(const struct janitor *j, struct db_conn *db, struct err *err)
{
	AUTO(result) struct db_result *res = NULL;
	if (db_exec(db, db_sql(db, "SELECT * FROM @.old_snapshot()"), 0, NULL, true, &res, err) !=
		RC_OK)
		return err->rc;
	stats_set_snapshot(j->slot, db_result_rows(res) != 0 ? db_result_text(res, 0, 0) : "");
	stats_set(j->slot, STATS_snapshot_age, (uint64_t)db_result_int(res, 0, 1));
	return RC_OK;
}

/* ---- the whole ----------------------------------------------------------------------------- */

/* Server and daemon may share a clock, so a jump of this host's clock is a reason for doubt, too.
 */
static bool trusts_clock(struct janitor *j)
{
	const int64_t boot_us = (int64_t)(clock_unix_us() - clock_read_us(CLOCK_BOOTTIME));
	if (j->clock.boot_us != 0 && llabs(boot_us - j->clock.boot_us) > CLOCK_TOLERANCE_US) {
		j->clock.jump_us += boot_us - j->clock.boot_us;
		j->clock.until_ms = clock_ms() + JUMP_MS;
	}
	j->clock.boot_us = boot_us;
	if (clock_ms() >= j->clock.until_ms)
		j->clock.jump_us = 0;
	const int64_t wrong_us = llabs(j->lineage.skew_us) > CLOCK_TOLERANCE_US
		? llabs(j->lineage.skew_us)
		: j->clock.jump_us;
	const uint64_t wrong_s = wrong_us > CLOCK_TOLERANCE_US ? (uint64_t)wrong_us / 1000000 : 0;
	if (wrong_s != 0 && stats_get(j->slot, STATS_clock_differs_s) == 0)
		log_event(L_WARNING, "clock_differs", LS("database", j->database->name),
			LI("server_ahead_s", j->lineage.skew_us / 1000000),
			LI("host_jumped_s", j->clock.jump_us / 1000000),
			LS("next",
				"nothing old is deleted until the clocks agree, or for an hour "
				"after a jump of this host's; synchronize both"));
	stats_set(j->slot, STATS_clock_differs_s, wrong_s);
	return wrong_s == 0;
}

static enum rc work_by_clock(struct janitor *j, struct db_conn *db, struct err *err)
{
	enum rc rc = forget(j, db, err);
	if (rc == RC_OK)
		rc = step(j, db, "SELECT @.mend_times()", 0, NULL, NULL, err);
	for (bool has_more = rc == RC_OK; has_more;) {
		AUTO(result) struct db_result *res = NULL;
		rc = step(j, db, "SELECT @.forget_witnesses()", 0, NULL, &res, err);
		has_more = rc == RC_OK && db_result_int(res, 0, 0) != 0;
	}
	if (rc == RC_OK)
		rc = forget_history(j, db, err);
	return rc == RC_OK ? count_history(j, db, err) : rc;
}

/* Connected only as long as it works. */
static enum rc sweep(struct janitor *j, struct err *err)
{
	struct db_conn *db = NULL;
	enum rc rc = log_in(j, &j->lineage, &db, err);
	if (rc == RC_OK)
		rc = measure(j, db, err);
	if (rc == RC_OK)
		rc = find_unserved(j, db, err);
	if (rc == RC_OK)
		rc = find_abandoned(j, db, err);
	if (rc == RC_OK && trusts_clock(j))
		rc = work_by_clock(j, db, err);
	if (rc == RC_OK)
		rc = find_snapshot(j, db, err);
	db_conn_close(db);
	return rc;
}

/* No key expires in the first sweep, because the consumers have not seen their queues yet.  So the
 * second one follows as soon as they have. */
static void rest_after_start(const struct janitor *j, uint64_t ms)
{
	const uint64_t until_ms = clock_ms() + ms;
	for (size_t i = 0; i < j->config->n_consumers && clock_ms() < until_ms;)
		if (lag_ms(j, j->config->consumers[i]->identity) == UINT64_MAX)
			rest(j, STARTING_MS);
		else
			i++;
}

_Noreturn void janitor_main(const struct config *config, struct stats *stats,
	struct stats_slot *slot, struct witness *witness)
{
	/* It begins anywhere, so that frequent restarts leave out no part of the inbox. */
	struct janitor j = {.config = config, .stats = stats, .slot = slot, .page = random_u32()};
	struct backoff backoff = {.first_ms = 1000, .cap_ms = SWEEP_EVERY_MS};
	bool was_failing = false;
	for (size_t i = 0; i < config->n_databases; i++)
		if (strcmp(config->databases[i]->name, slot->name) == 0)
			j.database = config->databases[i];
	assert(j.database != NULL);
	j.lineage = (struct lineage){witness, stats, j.database, LINEAGE_JANITOR};
	own_witness = witness;
	(void)signal(SIGALRM, leave);
	(void)signal(SIGTERM, leave);
	for (bool is_first = true;; is_first = false) {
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
		const uint32_t every_ms =
			j.lineage.awaits_reports ? REPORTS_EVERY_MS : SWEEP_EVERY_MS;
		if (is_failing)
			rest(&j, backoff_next_ms(&backoff, random_u32()));
		else if (is_first)
			rest_after_start(&j, every_ms);
		else
			rest(&j, jitter(every_ms, 10, random_u32()));
		was_failing = is_failing;
	}
}
