/* SPDX-License-Identifier: MIT */
/* Calls the functions for jobs in sql/functions/records/real_commits.sql, each in its own
 * transaction. */
#include "ctl/once/attempt.h"

#include "base/backoff.h"
#include "base/fd.h"

#define OF_JOB " FROM @.find_job($1, $2) j"
#define JOB(a) value_text((a)->consumer), value_text((a)->key)

static void send_call(struct once_attempt *a, const char *sql, size_t n,
	const struct db_value *args, struct db_result **ret)
{
	db_queue_begin(a->db);
	db_queue(a->db,
		"SELECT pg_catalog.set_config('synchronous_commit', $1, true), "
		"pg_catalog.set_config('inboxd.user', $2, true)",
		VALUES(value_text(a->synchronous_commit), value_text(a->person)), true, NULL);
	db_queue(a->db, db_sql(a->db, sql), n, args, true, ret);
	db_queue_commit(a->db);
	db_sync(a->db);
}

enum rc once_await(struct once_attempt *a, struct err *err)
{
	const enum rc rc = db_sync_end(a->db, err);
	if (db_tx_state(a->db) == DB_TX_FAILED) {
		db_queue_rollback(a->db);
		(void)!db_run(a->db, &(struct err){0});
	}
	return rc;
}

static enum rc call(struct once_attempt *a, const char *sql, size_t n, const struct db_value *args,
	struct db_result **ret, struct err *err)
{
	send_call(a, sql, n, args, ret);
	return once_await(a, err);
}

enum rc once_review(struct once_attempt *a, struct err *err)
{
	AUTO(result) struct db_result *res = NULL;
	if (call(a,
		    "SELECT r.*" OF_JOB ", @.review_attempt(j.consumer, j.key, '', $3) r "
		    "WHERE NOT j.is_outside_call",
		    VALUES(JOB(a), VALUE_INT(a->repeats)), &res, err) != RC_OK)
		return err->rc;
	a->review.verdict = REVIEW_NOTHING;
	if (db_result_rows(res) != 0)
		inbox_read_review(res, 0, &a->review);
	return RC_OK;
}

enum rc once_begin(struct once_attempt *a, int backend, struct err *err)
{
	AUTO(result) struct db_result *res = NULL;
	const int64_t token = (int64_t)(random_u64() >> 1 | 1);
	if (call(a, "SELECT @.begin_job($1, $2, $3, $4, $5, $6)",
		    VALUES(JOB(a), value_text(a->fingerprint), VALUE_INT(token),
			    VALUE_INT(ONCE_LEASE_MS), VALUE_INT(backend)),
		    &res, err) != RC_OK)
		return err->rc;
	a->token = token;
	a->name =
		db_result_value(res, 0, 0).data != NULL ? xstrdup(db_result_text(res, 0, 0)) : NULL;
	return RC_OK;
}

void once_extend(struct once_attempt *a)
{
	send_call(a, "SELECT @.extend_job($1, $2)",
		VALUES(VALUE_INT(a->token), VALUE_INT(ONCE_LEASE_MS)), NULL);
}

enum rc once_end(struct once_attempt *a, enum host_ending ending, struct err *err)
{
	if (call(a, "SELECT @.end_attempt(j.consumer, j.key, $3, $4)" OF_JOB,
		    VALUES(JOB(a), VALUE_INT(a->token), value_text(host_ending_name(ending))), NULL,
		    err) != RC_OK)
		return err->rc;
	return once_review(a, err);
}

enum rc once_finish(struct once_attempt *a, bool is_done, struct err *err)
{
	AUTO(result) struct db_result *res = NULL;
	if (call(a,
		    "SELECT @.finish_job(j.consumer, j.key, nullif($3::bigint, 0::bigint), "
		    "$4)" OF_JOB,
		    VALUES(JOB(a), VALUE_INT(a->token), VALUE_INT(is_done)), &res, err) != RC_OK)
		return err->rc;
	if (db_result_int(res, 0, 0) != 0)
		return RC_OK;
	return err_set(err, RC_RETRY,
		a->token != 0 ? "another run has marked this job as lost; start the job again with "
				"the same key"
			      : "the key belongs to a message of a daemon: see inboxctl parked");
}
