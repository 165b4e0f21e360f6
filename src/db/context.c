/* SPDX-License-Identifier: MIT */
/* Gives inboxd's own statements a safe search path and the role of the login, in a session that has
 * the user's path, and in which a handler may have taken another role.
 *
 * Whoever may create objects in a schema of the path can replace built-in operators and functions.
 * So a statement takes the session over, unless it is marked as qualified.  The session is handed
 * back before anything of the handler runs, also a deferred trigger. */
#include "db/internal.h"

#include "base/fd.h"

#define SET(name, value) "pg_catalog.set_config('" name "', " value ", true)"
#define GET(name) "pg_catalog.current_setting('" name "')"
#define SAVE(name) SET("inboxd.handler_" name, GET(name)) ", "
#define SAVED(name) GET("inboxd.handler_" name)

/* PostgreSQL evaluates the arguments of concat in their order.  A new user resets the role. */
/* clang-format off */
#define TAKE_PATH SET("search_path", "'" DB_SAFE_PATH "'")
#define TAKE_ALL \
	"pg_catalog.concat(" SAVE("search_path") SAVE("session_authorization") SAVE("role") \
	TAKE_PATH ", " SET("session_authorization", "NULL") ", " SET("role", "NULL") ")"
static const char hand_back_sql[] =
	"SELECT WHERE pg_catalog.concat(CASE WHEN pg_catalog.textne("
	GET("session_authorization") ", " SAVED("session_authorization") ") THEN "
	SET("session_authorization", SAVED("session_authorization")) " END, "
	SET("role", SAVED("role")) ", " SET("search_path", SAVED("search_path")) ") IS NULL";
/* clang-format on */

static bool has_mark(const char *sql, const char *mark)
{
	return sql[0] == '/' && strncmp(sql, mark, strlen(mark)) == 0;
}

/* These look up no name by the path, and some of them must not follow a query. */
static bool is_utility(const char *sql)
{
	static const char *const verbs[] = {"BEGIN", "COMMIT", "ROLLBACK", "SAVEPOINT", "RELEASE",
		"SET", "RESET", "SHOW", "CLOSE", "DISCARD"};
	for (size_t i = 0; i < sizeof verbs / sizeof verbs[0]; i++)
		if (sql[0] == verbs[i][0] && strncmp(sql, verbs[i], strlen(verbs[i])) == 0)
			return true;
	return false;
}

bool db_takes_over(const char *sql)
{
	return !has_mark(sql, DB_QUALIFIED) && !is_utility(sql);
}

void db_context_end(struct db_conn *c)
{
	if (c->context == CONTEXT_TAKEN)
		c->context = CONTEXT_OF_USER;
}

const char *db_context_leave(struct db_conn *c)
{
	const bool was_taken = c->context == CONTEXT_TAKEN;
	db_context_end(c);
	return was_taken && db_is_for_handlers(c->limits) ? hand_back_sql : NULL;
}

const char *db_context_enter(struct db_conn *c, const char **sql, struct buf *memory)
{
	if (!db_takes_over(*sql)) {
		*sql += has_mark(*sql, DB_QUALIFIED) ? strlen(DB_QUALIFIED) : 0;
		return db_context_leave(c);
	}
	const bool can_take = has_mark(*sql, DB_TAKING_OVER);
	*sql += can_take ? strlen(DB_TAKING_OVER) : 0;
	if (c->context != CONTEXT_OF_USER)
		return NULL;
	c->context = CONTEXT_TAKEN;
	/* Outside a transaction, a shared session has none of our settings. */
	if (c->link.is_shared && !db_is_for_handlers(c->limits) &&
		PQtransactionStatus(c->pg) != PQTRANS_INTRANS)
		return buf_str(&c->settings);
	if (!can_take)
		return db_is_for_handlers(c->limits) ? "SELECT WHERE " TAKE_ALL " IS NULL"
						     : "SELECT " TAKE_PATH;
	buf_add_str(memory, *sql);
	buf_add_str(
		memory, db_is_for_handlers(c->limits) ? ", " TAKE_ALL " IS NULL" : ", " TAKE_PATH);
	*sql = buf_str(memory);
	return NULL;
}
