/* SPDX-License-Identifier: MIT */
/* One round trip for each transaction of an operator. */
#include "inbox/action.h"

enum { MOST_ATTEMPTS = 5 };

enum rc action_run(struct db_conn *db, const char *person, uint32_t limit_ms, const char *sql,
	size_t n, const struct db_value *args, struct db_result **ret, struct err *err)
{
	static const char settings[] = "SELECT pg_catalog.set_config('inboxd.user', $1, true)";
	/* A daemon may have locked some of the rows and wait for others: then there is a deadlock,
	 * and the change is tried again. */
	for (int i = 0; i < MOST_ATTEMPTS; i++) {
		db_queue_begin(db); /* rolls back what has failed before */
		db_queue(db, settings, VALUES(value_text(person)), false, NULL);
		if (limit_ms != 0)
			db_queue(db, "SELECT pg_catalog.set_config('statement_timeout', $1, true)",
				VALUES(VALUE_INT(limit_ms)), false, NULL);
		db_queue(db, db_sql(db, sql), n, args, false, ret);
		db_queue(db, "COMMIT", 0, NULL, false, NULL); /* skipped after an error */
		if (db_run(db, err) == RC_OK)
			return RC_OK;
		if (!db_error_is_serialization(err->sqlstate))
			break;
	}
	return err->rc;
}
