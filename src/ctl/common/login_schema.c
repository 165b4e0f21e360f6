/* SPDX-License-Identifier: MIT */
/* Compares what the configured inbox and the default inbox know of a command's subject. */
#include "ctl/common/login_schema.h"

#include "base/fd.h"
#include "db/migrations.h"
#include "inbox/array.h"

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

#define INBOXES_SQL                                                                         \
	"SELECT n.nspname::text FROM pg_catalog.pg_namespace n JOIN pg_catalog.pg_class c " \
	"ON c.relnamespace = n.oid WHERE c.relname IN ('inbox', 'parked', 'migration') "    \
	"GROUP BY 1 HAVING pg_catalog.count(*) = 3 ORDER BY 1"

static bool has_inbox(struct inquiry *q, const char *schema)
{
	return ask(q, schema, "SELECT $1 IN (" INBOXES_SQL ")", VALUES(value_text(schema))) == YES;
}

/* A role that may not use the default inbox has no keys there.  NULL is the present role. */
static bool may_use_standard(struct inquiry *q, const char *role)
{
	static const char sql[] = "SELECT EXISTS (SELECT FROM pg_catalog.pg_roles r "
				  "WHERE r.rolname = coalesce($1, current_user) AND "
				  "pg_catalog.has_schema_privilege(r.oid, $2, 'USAGE'))";
	return ask(q, q->standard, sql, VALUES(value_text(role), value_text(q->standard))) == YES;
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

/* Only the default inbox exists.  A script may be repeating its migration, or a second installation
 * may be getting its first one. */
static struct login_schema choose_to_migrate(struct inquiry *q, struct login_subject s)
{
	if (has_daemons(q, q->standard) != NO)
		return refuse(q, "daemons have used");
	for (size_t i = 0; i < s.n_grants; i++)
		if (!may_use_standard(q, s.grants[i].role))
			return refuse(q, "a new role would get rights on the keys in");
	return (struct login_schema){q->standard, q->configured};
}

/* The default inbox may also belong to another installation, whose keys mean other work.  So if
 * both exist, only a job follows its consumer there. */
static struct login_schema choose(struct inquiry *q, struct login_subject s)
{
	const struct login_schema certain = {q->configured, NULL};
	const struct login_schema configured = {q->configured, q->standard};
	const struct login_schema standard = {q->standard, q->configured};
	if (strcmp(q->configured, q->standard) == 0 || !has_inbox(q, q->standard) ||
		!may_use_standard(q, NULL))
		return certain;
	const bool has_both = has_inbox(q, q->configured);
	if (!has_both && !s.is_migration)
		return standard;
	const enum answer is_used = has_consumer(q, q->standard, s.consumer);
	if (is_used == NO || (is_used == HIDDEN && s.key == NULL))
		return certain;
	if (s.is_migration)
		return has_both ? configured : choose_to_migrate(q, s);
	if (is_used == YES && has_consumer(q, q->configured, s.consumer) != YES) {
		if (s.key != NULL)
			return standard;
		return refuse(
			q, s.consumer != NULL ? "this consumer is in" : "all consumers are in");
	}
	if (s.key != NULL && has_key(q, q->standard, s) == YES &&
		has_key(q, q->configured, s) != YES)
		return refuse(q, "the job would run again there, because its key is only in");
	return configured;
}

static enum rc begin_inquiry(
	const struct config_database *login, struct inquiry *ret, struct err *err)
{
	struct config_database by_default = *login;
	by_default.schema = NULL;
	by_default.prepared_statements = false;
	*ret = (struct inquiry){.configured = login->schema, .failure.rc = RC_OK};
	if (db_conn_open(&by_default, "inboxctl", (struct db_limits){0}, &ret->db, err) != RC_OK)
		return err->rc;
	const bool is_new = strcmp(db_conn_schema_name(ret->db), CONFIG_SCHEMA) == 0;
	ret->standard = is_new ? CONFIG_SCHEMA : CONFIG_OLD_SCHEMA;
	return RC_OK;
}

static enum rc end_inquiry(struct inquiry *q, struct err *err)
{
	db_conn_close(q->db);
	if (q->failure.rc != RC_OK)
		*err = q->failure;
	return q->failure.rc;
}

enum rc login_schema_choose(const struct config_database *login, struct login_subject subject,
	struct login_schema *ret, struct err *err)
{
	struct inquiry q;
	if (begin_inquiry(login, &q, err) != RC_OK)
		return err->rc;
	*ret = choose(&q, subject);
	return end_inquiry(&q, err);
}

enum rc login_schema_find_other(
	const struct config_database *login, const char *consumer, struct buf *out, struct err *err)
{
	AUTO(result) struct db_result *res = NULL;
	struct inquiry q;
	if (begin_inquiry(login, &q, err) != RC_OK)
		return err->rc;
	if (db_exec(q.db, INBOXES_SQL, 0, NULL, true, &res, &q.failure) != RC_OK)
		return end_inquiry(&q, err);
	for (size_t i = 0; i < db_result_rows(res); i++) {
		const char *schema = db_result_text(res, i, 0);
		if (strcmp(schema, q.standard) != 0 && has_consumer(&q, schema, consumer) == YES) {
			buf_add_str(out, schema);
			break;
		}
	}
	return end_inquiry(&q, err);
}
