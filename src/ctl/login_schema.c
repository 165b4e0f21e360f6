/* SPDX-License-Identifier: MIT */
/* Compares what the configured inbox and the default inbox know of a command's subject. */
#include "ctl/login_schema.h"

#include "base/fd.h"
#include "ctl/ctl.h"
#include "db/migrations.h"

#include <string.h>

/* HIDDEN: the role lacks a privilege, or the schema lacks the object. */
enum answer { NO, YES, HIDDEN };

/* After the first failure, all answers are HIDDEN. */
struct inquiry {
	struct db_conn *db;
	const char *configured, *standard;
	struct err failure;
};

/* Runs a boolean query, whose @ stands for the schema, and rolls it back. */
static enum answer ask(struct inquiry *q, const char *schema, const char *query, size_t n,
	const struct db_value *args)
{
	AUTO(result) struct db_result *res = NULL;
	AUTO(buf) struct buf sql = {0};
	struct err err;
	if (q->failure.rc != RC_OK)
		return HIDDEN;
	for (const char *c = query; *c != '\0'; c++) {
		if (*c == '@')
			sql_add_identifier(&sql, schema);
		else
			buf_add_byte(&sql, (uint8_t)*c);
	}
	db_queue_begin(q->db);
	const enum rc rc = db_exec(q->db, buf_str(&sql), n, args, true, &res, &err);
	db_queue_rollback(q->db);
	if (db_run(q->db, &q->failure) != RC_OK)
		return HIDDEN;
	if (rc == RC_OK)
		return db_result_int(res, 0, 0) != 0 ? YES : NO;
	const enum db_cause cause = db_error_cause(err.sqlstate);
	if (cause == DB_CAUSE_IN_USE) /* claim() has found an attempt with real commits. */
		return YES;
	if (cause != DB_CAUSE_NO_PRIVILEGE && cause != DB_CAUSE_NO_SCHEMA &&
		cause != DB_CAUSE_NO_TABLE && cause != DB_CAUSE_NO_FUNCTION)
		q->failure = err;
	return HIDDEN;
}

/* An inbox that the role may not use cannot have the keys of its scripts. */
static bool has_inbox(struct inquiry *q, const char *schema)
{
	static const char sql[] =
		"SELECT pg_catalog.count(*) = 3 FROM pg_catalog.pg_namespace n "
		"JOIN pg_catalog.pg_class c ON c.relnamespace = n.oid WHERE n.nspname = $1 AND "
		"c.relname IN ('inbox', 'parked', 'migration') AND "
		"pg_catalog.has_schema_privilege(n.oid, 'USAGE')";
	return ask(q, schema, sql, VALUES(value_text(schema))) == YES;
}

/* Without a name, any consumer counts.  Operators have the view, and clients have the function. */
static enum answer has_consumer(struct inquiry *q, const char *schema, const char *name)
{
	const enum answer listed = ask(q, schema,
		"SELECT EXISTS (SELECT FROM @.consumer_view v WHERE $1::text IS NULL OR "
		"$1 IN (v.consumer, pg_catalog.to_jsonb(v) ->> 'entry'))",
		VALUES(value_text(name)));
	if (listed != HIDDEN || name == NULL)
		return listed;
	return ask(q, schema, "SELECT consumer IS NOT NULL FROM @.find_job($1, 'any')",
		VALUES(value_text(name)));
}

static enum answer has_daemons(struct inquiry *q, const char *schema)
{
	return ask(q, schema, "SELECT EXISTS (SELECT FROM @.consumer_view WHERE queue <> '')", 0,
		NULL);
}

/* Waits for a running job, as the job's own claim would. */
static enum answer has_key(struct inquiry *q, const char *schema, struct login_subject job)
{
	return ask(q, schema, "SELECT NOT @.claim($1, $2)",
		VALUES(value_text(job.consumer), value_text(job.key)));
}

static struct login_schema refuse(struct inquiry *q, const char *why)
{
	if (q->failure.rc == RC_OK)
		(void)err_set(&q->failure, RC_FATAL,
			"the configuration names the schema %s, but %s the default schema %s; "
			"nothing was done: add --schema %s or --schema %s",
			q->configured, why, q->standard, q->configured, q->standard);
	return (struct login_schema){0};
}

/* The default inbox may also belong to another installation, whose keys mean other work. */
static struct login_schema choose(struct inquiry *q, struct login_subject s)
{
	const struct login_schema certain = {q->configured, NULL};
	const struct login_schema configured = {q->configured, q->standard};
	const struct login_schema standard = {q->standard, q->configured};
	if (strcmp(q->configured, q->standard) == 0 || !has_inbox(q, q->standard))
		return certain;
	const bool has_both = has_inbox(q, q->configured);
	if (!has_both && !s.is_migration)
		return standard;
	const enum answer is_used = has_consumer(q, q->standard, s.consumer);
	if (is_used == NO || (is_used == HIDDEN && s.key == NULL))
		return certain;
	if (s.is_migration && has_both)
		return configured;
	if (s.is_migration)
		return has_daemons(q, q->standard) == NO ? standard
							 : refuse(q, "daemons have used");
	if (is_used == YES && has_consumer(q, q->configured, s.consumer) == NO)
		return s.consumer != NULL ? standard : refuse(q, "all consumers are in");
	if (s.key != NULL && has_key(q, q->standard, s) == YES &&
		has_key(q, q->configured, s) != YES)
		return refuse(q, "this key is known only in");
	return configured;
}

enum rc login_schema_choose(const struct config_database *login, struct login_subject subject,
	struct login_schema *ret, struct err *err)
{
	struct inquiry q = {.configured = login->schema, .failure.rc = RC_OK};
	struct config_database by_default = *login;
	by_default.schema = NULL;
	by_default.prepared_statements = false;
	if (db_conn_open(&by_default, "inboxctl", (struct db_limits){0}, &q.db, err) != RC_OK)
		return err->rc;
	const bool is_new = strcmp(db_conn_schema_name(q.db), CONFIG_SCHEMA) == 0;
	q.standard = is_new ? CONFIG_SCHEMA : CONFIG_OLD_SCHEMA;
	const struct login_schema choice = choose(&q, subject);
	db_conn_close(q.db);
	if (q.failure.rc == RC_OK)
		*ret = choice;
	else
		*err = q.failure;
	return q.failure.rc;
}
