/* SPDX-License-Identifier: MIT */
/* Each check is one statement in a read-only transaction. */
#include "ctl/doctor/database.h"

#include "base/clock.h"
#include "base/fd.h"
#include "config/route.h"
#include "ctl/common/server_clock.h"
#include "ctl/doctor/lineage.h"
#include "ctl/doctor/size.h"
#include "db/migrate.h"
#include "inbox/array.h"
#include "mq/mq.h"
#include "publisher/publisher.h"

#include <inttypes.h>

enum { STATEMENT_MS = 10000 };

struct visit {
	struct findings *f;
	const struct config *config;
	const struct config_database *database;
	struct db_conn *db;
	bool is_neon;
};

/* The result is binary.  NULL: it has failed, which was reported. */
static struct db_result *query(const struct visit *v, const char *check, const char *sql, size_t n,
	const struct db_value *args)
{
	struct db_result *res = NULL;
	struct err err;
	if (db_exec(v->db, db_sql(v->db, sql), n, args, true, &res, &err) != RC_OK)
		findings_add(v->f, FINDING_SKIPPED, check, "%s", err.text);
	return res;
}

/* ---- indexes --------------------------------------------------------------------------------- */

/* A test compares the list with what the migrations make. */
static void check_missing_indexes(const struct visit *v)
{
	static const char sql[] =
		"SELECT name, name LIKE '%key' OR name = 'outbox_parked' FROM unnest('{action_pkey,"
		"consumer_entry_pkey,consumer_name_key,consumer_pkey,entity_pkey,in_progress_pkey,"
		"inbox_pkey,commit_mark_pkey,queue_lease_pkey,sent_id_pkey,sent_id_token,"
		"keyless_run_pkey,keyless_run_hash,"
		"migration_pkey,outbox_due,outbox_lease_pkey,outbox_order,outbox_parked,"
		"outbox_pkey,parked_chunk_pkey,parked_discarded,parked_due,parked_edited,"
		"parked_entity,parked_key,"
		"action_names,action_withdrawn,order_lock_pkey,outbox_refused,outbox_untried,"
		"outbox_delayed_pkey,parked_counted,parked_delayed,parked_contents,rules_pkey,"
		"rules_consumer,parked_group,parked_group_running,parked_replaced,due_batch_pkey,"
		"group_turn_due,group_turn_name,group_limit_pkey,outbox_delayed_name_key,"
		"history_pkey,history_at,history_terms,replay_pkey,replay_item_pkey,parked_terms,"
		"parked_replay,outbox_history,outbox_delayed_history,"
		"history_count_pkey,history_count_expiry,history_cursor_pkey,history_gap_pkey,"
		"daemon_pkey,gap_pkey,gap_key_pkey,lineage_pkey,original_queue_pkey,witness_pkey,"
		"parked_unread,parked_winners,replay_count_pkey,due_batch_taken,schedule_pkey,"
		"parked_held,outbox_delayed_held,outbox_broker_pkey,recovery_step_pkey,"
		"recovery_step_order,recovery_step_id,outside_call_pkey,action_parked,"
		"parked_asleep,parked_roused,parked_on_failure,parked_wait_pkey,parked_wait_name,"
		"wakeup_after,parked_behind,"
		"parked_never_run,parked_pkey,result_pkey,started_pkey,stream_pkey}'::text[]) name "
		"WHERE to_regclass('@.' || name) IS NULL";
	AUTO(result) struct db_result *res = query(v, "index", sql, 0, NULL);
	for (size_t i = 0; res != NULL && i < db_result_rows(res); i++) {
		bool is_unique = db_result_int(res, i, 1) != 0;
		findings_add(v->f, is_unique ? FINDING_ERROR : FINDING_WARNING, "index",
			"index %s is missing, so %s" FINDING_NEXT
			"create it with this name, as `inboxctl migrate --print --all` shows it",
			db_result_text(res, i, 0),
			is_unique ? "its table accepts duplicates" : "its table is read whole");
	}
}

/* Also of the handlers' tables: with own_key their unique index decides. */
static void check_invalid_indexes(const struct visit *v)
{
	static const char sql[] =
		"SELECT indexrelid::regclass::text, indisunique, format(CASE relkind WHEN 'I' THEN "
		"'ALTER INDEX %s ATTACH PARTITION for each partition' ELSE 'REINDEX INDEX "
		"CONCURRENTLY %s' END, indexrelid::regclass) FROM pg_index JOIN pg_class c ON "
		"c.oid = indexrelid WHERE NOT indisvalid AND has_table_privilege(indrelid, "
		"'INSERT')";
	AUTO(result) struct db_result *res = query(v, "index", sql, 0, NULL);
	for (size_t i = 0; res != NULL && i < db_result_rows(res); i++)
		findings_add(v->f, db_result_int(res, i, 1) != 0 ? FINDING_ERROR : FINDING_WARNING,
			"index",
			"index %s is invalid" FINDING_NEXT "unless it is being built now: %s",
			db_result_text(res, i, 0), db_result_text(res, i, 2));
}

/* A key that also has a generated value is unique without its time. */
static void check_keys_over_time(const struct visit *v)
{
	static const char sql[] =
		"SELECT i.indexrelid::regclass::text, i.indrelid::regclass::text, "
		"min(quote_ident(a.attname)) FILTER (WHERE is_now) "
		"FROM pg_index i JOIN pg_class t ON t.oid = i.indrelid AND NOT t.relispartition "
		"JOIN pg_attribute a ON a.attrelid = t.oid AND a.attnum > 0 AND (a.attnum = ANY "
		"((i.indkey::smallint[])[0:i.indnkeyatts - 1]) OR "
		"i.indexprs::text ~ format(':varattno %s ', a.attnum)) "
		"JOIN pg_type y ON y.oid = a.atttypid "
		"LEFT JOIN pg_attrdef d ON d.adrelid = t.oid AND d.adnum = a.attnum, "
		"coalesce(pg_get_expr(d.adbin, t.oid), y.typdefault, '') given, "
		"LATERAL (SELECT given ~* '\\m(now\\(|transaction_timestamp\\(|current_timestamp|"
		"localtimestamp)' AND y.oid <> 'date'::regtype) n (is_now) "
		"WHERE i.indisunique AND has_any_column_privilege(t.oid, 'INSERT') "
		"GROUP BY i.indexrelid, i.indrelid HAVING bool_or(is_now) AND NOT "
		"bool_or(a.attidentity <> '' OR given ~ "
		"'nextval|random|uuid.*\\(|clock_timestamp') "
		"ORDER BY 1";
	AUTO(result) struct db_result *res = query(v, "batches", sql, 0, NULL);
	for (size_t i = 0; res != NULL && i < db_result_rows(res); i++)
		findings_add(v->f, FINDING_WARNING, "batches",
			"unique index %s of table %s has the column %s, whose default is the time "
			"of "
			"the transaction; messages of one batch get the same" FINDING_NEXT
			"make clock_timestamp() the default, or set batch.max to 1",
			db_result_text(res, i, 0), db_result_text(res, i, 1),
			db_result_text(res, i, 2));
}

/* ---- the server ------------------------------------------------------------------------------ */

static bool is_neon(const struct visit *v)
{
	AUTO(result) struct db_result *res = query(v, "database",
		"SELECT coalesce(current_setting('neon.timeline_id', true), '') <> ''", 0, NULL);
	return res != NULL && db_result_int(res, 0, 0) != 0;
}

static void check_setting(
	const struct visit *v, const char *name, enum finding_level level, const char *effect)
{
	AUTO(result) struct db_result *res = query(
		v, "database", "SELECT current_setting($1) = 'off'", VALUES(value_text(name)));
	if (res != NULL && db_result_int(res, 0, 0) != 0)
		findings_add(v->f, level, "database",
			"%s is off, so %s" FINDING_NEXT "ALTER SYSTEM SET %s = on, and reload",
			name, effect, name);
}

/* Neon runs without fsync.  Its storage acts as a synchronous standby, and makes commits durable.
 */
static void check_settings(const struct visit *v)
{
	if (!v->is_neon)
		check_setting(v, "fsync", FINDING_ERROR,
			"a power failure loses the work of acknowledged messages");
	else if (strcmp(v->database->synchronous_commit, "local") == 0)
		findings_add(v->f, FINDING_ERROR, "database",
			"on Neon a local commit is not durable, so a crash loses the work of "
			"acknowledged messages" FINDING_NEXT
			"remove the option synchronous_commit");
	check_setting(
		v, "autovacuum", FINDING_WARNING, "the space of deleted rows is never used again");
}

static void check_clock(const struct visit *v)
{
	const uint64_t asked_us = clock_unix_us();
	AUTO(result) struct db_result *res = query(v, "clock", SERVER_CLOCK_SQL, 0, NULL);
	const int64_t ahead_s =
		res != NULL ? server_clock_ahead_s(db_result_int(res, 0, 0), asked_us) : 0;
	if (ahead_s != 0)
		findings_add(v->f, FINDING_WARNING, "clock",
			"its clock is %s %s this host's; from 5 minutes on, nothing old is "
			"deleted" FINDING_NEXT "synchronize both clocks by NTP",
			DURATION(llabs(ahead_s) * 1000), ahead_s > 0 ? "ahead of" : "behind");
}

static void check_snapshot(const struct visit *v)
{
	AUTO(result) struct db_result *res =
		query(v, "snapshot", "SELECT * FROM @.old_snapshot()", 0, NULL);
	if (res != NULL && db_result_rows(res) != 0)
		findings_add(v->f, FINDING_NOTE, "snapshot", "%s" FINDING_NEXT STATS_SNAPSHOT_NEXT,
			db_result_text(res, 0, 0));
}

/* ---- consumers ------------------------------------------------------------------------------- */

static void check_time_limits(const struct visit *v, const struct config_consumer *c)
{
	static const char sql[] = "SELECT max(setting::bigint) FROM pg_settings "
				  "WHERE name = 'transaction_timeout' AND vartype = 'integer'";
	AUTO(result) struct db_result *res = query(v, "time_limits", sql, 0, NULL);
	if (res == NULL)
		return;
	int64_t transaction_ms = db_result_int(res, 0, 0);
	if (transaction_ms != 0 && transaction_ms <= c->handler_timeout_ms + c->batch_time_ms)
		findings_add(v->f, FINDING_WARNING, "time_limits",
			"the server ends a session whose transaction takes %s, but handler_timeout "
			"is %s" FINDING_NEXT "raise transaction_timeout for inboxd's role",
			DURATION(transaction_ms), DURATION(c->handler_timeout_ms));
}

/* Keys go on being forgotten during a pause, while their copies wait in the queue. */
static void check_pause(const struct visit *v, const struct config_consumer *c)
{
	static const char sql[] = "SELECT extract(epoch FROM date_trunc('minute', now() - "
				  "paused_at))::bigint, keep_s "
				  "FROM @.consumer WHERE name = $1 AND keep_s <> 0 AND "
				  "now() - paused_at > keep_s / 2 * interval '1 second'";
	AUTO(result) struct db_result *res =
		query(v, "retention", sql, VALUES(value_text(c->identity)));
	if (res != NULL && db_result_rows(res) != 0 && c->dedup == DEDUP_INBOX)
		findings_add(v->f, FINDING_WARNING, "retention",
			"it has been paused for %s, and keys are forgotten after %s; then copies "
			"in "
			"the queue run again" FINDING_NEXT
			"resume it, or make retention.keep longer",
			DURATION(db_result_int(res, 0, 0) * 1000),
			DURATION(db_result_int(res, 0, 1) * 1000));
}

/* Lists keys that no parked message shows.  The message of a lease that has only just ended is
 * probably about to run. */
static void check_unresolved(const struct visit *v, const struct config_consumer *c)
{
	static const char sql[] =
		"SELECT @.key_text(i.key) FROM @.in_progress i "
		"JOIN @.consumer c ON c.id = i.consumer WHERE c.name = $1 AND "
		"i.kind IN ('call', 'program') AND i.effect IN ('none', 'unknown', 'failed') AND "
		"(i.is_undecided AND i.effect = 'unknown' OR "
		"i.until < now() - interval '1 minute') AND NOT EXISTS (SELECT FROM @.parked p "
		"WHERE p.consumer = c.id AND p.key = i.key AND p.state <> 'mismatch') "
		"ORDER BY i.until LIMIT 20";
	AUTO(result) struct db_result *res =
		query(v, "unresolved", sql, VALUES(value_text(c->identity)));
	for (size_t i = 0; res != NULL && i < db_result_rows(res); i++)
		findings_add(v->f, FINDING_WARNING, "unresolved",
			"the work for key \"%s\" may be partly done, and its message has not come "
			"back" FINDING_NEXT
			"unless it is still in the queue, publish it again, or complete the work "
			"and run: inboxctl message mark %s KEY",
			db_result_text(res, i, 0), c->name);
}

/* Daemons know of each other only by what they have registered.  An entry of this configuration is
 * left out: check_config has compared it. */
static void check_queue_of(const struct visit *v, const struct config_consumer *c,
	const struct mq_place *place, const char *configured)
{
	static const char sql[] =
		"SELECT c.name FROM @.entry_view e JOIN @.consumer c ON c.id = e.consumer "
		"WHERE e.vhost = $1 AND e.queue = $2 AND c.name IS DISTINCT FROM $3 AND NOT "
		"@.is_other_broker(e.cluster, e.places, nullif($4, ''), string_to_array($5, ' ')) "
		"AND c.name || '/' || e.entry <> ALL (string_to_array($6, ' ')) GROUP BY 1 "
		"ORDER BY 1";
	AUTO(result) struct db_result *res = query(v, "shared_queue", sql,
		VALUES(value_text(place->vhost), value_text(c->queue),
			value_text(c->database == v->database ? c->identity : NULL),
			value_text(place->cluster), value_text(place->places),
			value_text(configured)));
	findings_about(v->f, "consumer", c->name);
	for (size_t i = 0; res != NULL && i < db_result_rows(res); i++)
		findings_add(v->f, FINDING_WARNING, "shared_queue",
			"database \"%s\" knows consumer \"%s\" with the same queue; if another "
			"daemon runs it, each gets a part of the messages, and a copy takes effect "
			"again" FINDING_NEXT
			"if that is this consumer's old name, `identity: %s` gives it those keys "
			"and parked messages; if another daemon runs it, give each a queue of its "
			"own; if it is gone for good: inboxctl consumers remove %s",
			v->database->name, db_result_text(res, i, 0), db_result_text(res, i, 0),
			db_result_text(res, i, 0));
}

/* False if the broker does not answer, which another check reports. */
static bool find_place(const struct visit *v, const struct config_broker *b, struct mq_place *ret)
{
	struct mq_conn *mq = NULL;
	struct err ignored;
	for (size_t i = 0; !findings_is_away(v->f, b) && i < b->uris.n; i++) {
		if (mq_conn_open(b, i, "inboxctl doctor", -1, &mq, ret, &ignored) == RC_OK) {
			mq_conn_close(mq, true);
			return true;
		}
	}
	return false;
}

/* Also for consumers of other databases.  Each consumer of a stream reads all its messages. */
static void check_queues(const struct visit *v)
{
	const struct config *config = v->config;
	AUTO(buf) struct buf configured = {0};
	for (size_t i = 0; i < config->n_consumers; i++)
		buf_addf(&configured, "%s/%s ", config->consumers[i]->identity,
			config->consumers[i]->name);
	for (size_t b = 0; b < config->n_brokers; b++) {
		struct mq_place place;
		bool is_found = find_place(v, config->brokers[b], &place);
		for (size_t i = 0; is_found && i < config->n_consumers; i++) {
			const struct config_consumer *c = config->consumers[i];
			if (c->broker == config->brokers[b] && !c->stream)
				check_queue_of(v, c, &place, buf_str(&configured));
		}
	}
}

/* A misspelt source finds nothing, so erase would miss messages, or a secret would be kept. */
static void check_history(const struct visit *v, const struct config_consumer *c)
{
	static const char sql[] = "SELECT option, records FROM @.unmatched_sources($1)";
	AUTO(result) struct db_result *res = query(v, "history", sql, VALUES(value_text(c->name)));
	for (size_t i = 0; res != NULL && i < db_result_rows(res); i++)
		findings_add(v->f, FINDING_NOTE, "history",
			"%s has matched nothing in the last %d records" FINDING_NEXT
			"compare its source with a message, as `inboxctl history ID` shows it",
			db_result_text(res, i, 0), (int)db_result_int(res, i, 1));
}

/* With `group` or `debounce` the queue is empty, and its backlog is in the database. */
static void check_abandoned(const struct visit *v)
{
	static const char sql[] =
		"SELECT n.consumer, n.waiting + n.delayed, r.id, r.unparked "
		"FROM @.parked_count_view n JOIN @.consumer c ON c.name = n.consumer LEFT JOIN "
		"@.replay r ON r.consumer = c.id AND r.stopped_at IS NULL AND r.unparked > 0 "
		"WHERE CASE WHEN (n.waiting + n.delayed > 0 OR r.id IS NOT NULL) AND "
		"c.name <> ALL (string_to_array($1, ' ')) THEN @.why_running(c.id) IS NULL END "
		"ORDER BY 1";
	AUTO(buf) struct buf own = {0};
	for (size_t i = 0; i < v->config->n_consumers; i++)
		if (v->config->consumers[i]->database == v->database)
			buf_addf(&own, "%s ", v->config->consumers[i]->identity);
	AUTO(result) struct db_result *res =
		query(v, "abandoned", sql, VALUES(value_text(buf_str(&own))));
	for (size_t i = 0; res != NULL && i < db_result_rows(res); i++) {
		if (db_result_int(res, i, 2) != 0)
			findings_add(v->f, FINDING_WARNING, "abandoned",
				"consumer \"%s\" has %lld messages to replay, but no daemon runs "
				"it" FINDING_NEXT
				"configure it again, or run inboxctl replay --stop %d",
				db_result_text(res, i, 0), (long long)db_result_int(res, i, 3),
				(int)db_result_int(res, i, 2));
		if (db_result_int(res, i, 1) != 0)
			findings_add(v->f, FINDING_WARNING, "abandoned",
				"consumer \"%s\" has %lld parked messages that wait, but no daemon "
				"runs it" FINDING_NEXT
				"configure it again, or see them: inboxctl parked "
				"--consumer %s --state delayed",
				db_result_text(res, i, 0), (long long)db_result_int(res, i, 1),
				db_result_text(res, i, 0));
	}
}

/* Another daemon may publish them, so a message counts only when it is overdue. */
static void check_unpublished(const struct visit *v)
{
	static const char sql[] =
		"SELECT broker, count(*) FROM (SELECT broker, next_at FROM @.outbox UNION ALL "
		"SELECT broker, due_at FROM @.outbox_delayed) m WHERE next_at < now() - interval "
		"'1 minute' AND broker <> ALL (string_to_array($1, ' ')) AND broker IS NOT NULL "
		"GROUP BY 1 ORDER BY 1";
	AUTO(buf) struct buf own = {0};
	for (size_t i = 0; i < v->config->n_brokers; i++)
		if (publisher_is_wanted(v->config, v->config->brokers[i], v->database))
			buf_addf(&own, "%s ", v->config->brokers[i]->name);
	AUTO(result) struct db_result *res =
		query(v, "abandoned", sql, VALUES(value_text(buf_str(&own))));
	for (size_t i = 0; res != NULL && i < db_result_rows(res); i++)
		findings_add(v->f, FINDING_WARNING, "abandoned",
			"the outbox has messages that are overdue (%lld), but this configuration "
			"publishes none to the broker \"%s\"" FINDING_NEXT
			"set `outbox: true` for the database, and keep that broker configured",
			(long long)db_result_int(res, i, 1), db_result_text(res, i, 0));
}

/* Whether check_config has logged in to it, and has reported what is wrong. */
static bool was_checked(const struct visit *v)
{
	for (size_t i = 0; i < v->config->n_consumers; i++)
		if (v->config->consumers[i]->database == v->database)
			return v->f->n[FINDING_ERROR] != 0;
	return v->config->web.database == v->database;
}

void doctor_check_database(
	struct findings *f, const struct config *config, const struct config_database *database)
{
	const struct db_limits limits = {.statement_ms = STATEMENT_MS, .idle_ms = STATEMENT_MS};
	struct visit v = {.f = f, .config = config, .database = database};
	struct err err = {.text = "it does not answer"};
	findings_about(f, "database", database->name);
	bool is_open = !findings_is_away(f, database) &&
		db_conn_open(database, "inboxctl doctor", limits, &v.db, &err) == RC_OK;
	const bool is_for_page = config_is_for_page_only(config, database);
	bool has_schema = is_open && !is_for_page && migrate_check(v.db, &err) == RC_OK;
	if (!is_open || (!has_schema && !is_for_page))
		findings_add(f, was_checked(&v) ? FINDING_SKIPPED : FINDING_ERROR, "database",
			"%s cannot be checked: %s", is_open ? "its indexes" : "it", err.text);
	if (!is_open)
		return;
	check_clock(&v);
	v.is_neon = is_neon(&v);
	if (!is_for_page)
		check_settings(&v);
	if (has_schema) {
		check_missing_indexes(&v);
		check_invalid_indexes(&v);
		if (!v.is_neon) /* Its users cannot change the settings that this would advise. */
			doctor_check_size(f, v.db);
		doctor_check_lineage(f, config, database, v.db);
		check_abandoned(&v);
		check_unpublished(&v);
		check_snapshot(&v);
	}
	if (findings_has_batches(f, database))
		check_keys_over_time(&v);
	for (size_t i = 0; i < config->n_consumers; i++) {
		if (config->consumers[i]->database != database)
			continue;
		findings_about(f, "consumer", config->consumers[i]->name);
		check_time_limits(&v, config->consumers[i]);
		if (has_schema)
			check_pause(&v, config->consumers[i]);
		if (has_schema && config->consumers[i]->dedup == DEDUP_INBOX)
			check_unresolved(&v, config->consumers[i]);
		if (has_schema && config->consumers[i]->has_history)
			check_history(&v, config->consumers[i]);
	}
	if (has_schema)
		check_queues(&v);
	db_conn_close(v.db);
}
