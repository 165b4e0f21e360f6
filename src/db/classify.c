/* SPDX-License-Identifier: MIT */
/* What the errors and notices of PostgreSQL and libpq mean to us; pure. */
#include "db/classify.h"

#include "db/db.h"

/* prefixes: words with blanks between them. */
static bool starts_with_any(const char *state, const char *prefixes)
{
	for (const char *p = prefixes; *p != '\0'; p += strspn(p, " ")) {
		size_t n = strcspn(p, " ");
		if (strncmp(state, p, n) == 0)
			return true;
		p += n;
	}
	return false;
}

enum db_cause db_error_cause(const char *state)
{
	static const char *const prefixes[] = {
		[DB_CAUSE_LOGIN_REFUSED] = "28",
		[DB_CAUSE_NO_PRIVILEGE] = "42501",
		[DB_CAUSE_NO_SCHEMA] = "3F000",
		[DB_CAUSE_NO_TABLE] = "42P01",
		[DB_CAUSE_NO_COLUMN] = "42703",
		[DB_CAUSE_NO_FUNCTION] = "42883",
		[DB_CAUSE_HAS_DEPENDENTS] = "2BP01",
		[DB_CAUSE_INVALID_SETTING] = "22023",
		[DB_CAUSE_STALE_STATEMENT] = "0A000 26000",
		[DB_CAUSE_SERIALIZATION] = "40001",
		[DB_CAUSE_IN_USE] = "55006",
		[DB_CAUSE_CANCELLED] = "57014",
		[DB_CAUSE_SERVER_CRASHED] = "57P02",
		[DB_CAUSE_CHAINED_TRIGGER] = DB_CHAINED_TRIGGER,
	};
	for (size_t i = DB_CAUSE_OTHER + 1; i < sizeof prefixes / sizeof prefixes[0]; i++)
		if (starts_with_any(state, prefixes[i]))
			return (enum db_cause)i;
	return DB_CAUSE_OTHER;
}

bool db_error_quotes_values(const char *state)
{
	return starts_with_any(state, "22 23");
}

bool db_severity_is_fatal(const char *severity)
{
	return severity != NULL &&
		(strcmp(severity, "FATAL") == 0 || strcmp(severity, "PANIC") == 0);
}

enum db_notice db_notice_of(const char *state, const char *source)
{
	if (state == NULL)
		return DB_NOTICE_OTHER;
	/* The warning "canceling wait for synchronous replication" has the SQLSTATE of any warning
	 * and may be translated, but the function that reports it always has this name. */
	if (strcmp(state, "01000") == 0 &&
		(source == NULL || strcmp(source, "SyncRepWaitForLSN") == 0))
		return DB_NOTICE_UNSAFE_COMMIT;
	/* Another session crashed, or the server is stopped at once.  A session that is ended alone
	 * gets an error, not a notice. */
	bool is_raised = source != NULL && strcmp(source, "exec_stmt_raise") == 0;
	return starts_with_any(state, "57P") && !is_raised ? DB_NOTICE_DISMISSED : DB_NOTICE_OTHER;
}

/* libpq says: "FATAL:  3D000: database "x" does not exist". */
static bool names_refusal(const char *text)
{
	char state[6] = "";
	for (const char *p = text; (p = strstr(p, ":  ")) != NULL;) {
		p += 3;
		if (sscanf(p, "%5[0-9A-Z]:", state) == 1 && strlen(state) == 5 &&
			db_error_is_refusal(state))
			return true;
	}
	return false;
}

struct db_login_failure db_login_failure_of(const char *text)
{
	return (struct db_login_failure){
		.is_refused = names_refusal(text),
		.is_wrong_password = strstr(text, "password authentication failed") != NULL,
		/* The name of a setting is the same in all languages of the server. */
		.is_about_client_check = strstr(text, DB_CLIENT_CHECK) != NULL,
		.is_about_options = strstr(text, "unsupported startup parameter") != NULL,
	};
}

enum rc db_error_class(const char *state)
{
	/* A missing foreign key may still arrive; an exhausted sequence fails good messages, too; a
	 * limit that one statement ran into (temp_file_limit) stops no other; a row version is
	 * invalid if the row is younger than the transaction. */
	if (starts_with_any(state, "23503 2200H 53400 2201H"))
		return RC_RETRY;
	/* The server or what it depends on, never the message: connection, resources, operator
	 * intervention (not a cancelled statement), read-only after a failover, I/O. */
	if (starts_with_any(state, "08 53 57P 25006 58 F0 28 3D"))
		return RC_UNAVAILABLE;
	/* The data itself. */
	return starts_with_any(state, "22 23") ? RC_REJECT : RC_RETRY;
}

bool db_error_is_raised(const char *source)
{
	/* RAISE, a policy, and what postgres_fdw and dblink pass on from other servers. */
	return source != NULL &&
		starts_with_any(source,
			"exec_stmt_raise ExecWithCheckOptions pgfdw_report_error dblink_res_error");
}

enum rc db_error_class_of_statement(const char *state, const char *source)
{
	/* A missing partition has the SQLSTATE of a violated check, but may still be created. */
	if (source != NULL && strcmp(source, "ExecFindPartition") == 0 &&
		starts_with_any(state, "23514"))
		return RC_RETRY;
	/* This session is logged in and connected: dblink, postgres_fdw or the like was not. */
	bool is_elsewhere = db_error_is_raised(source) || starts_with_any(state, "08 28 3D F0");
	enum rc rc = db_error_class(state);
	return rc == RC_UNAVAILABLE && is_elsewhere ? RC_RETRY : rc;
}

static const struct config_sqlstate *rule_of(const struct config_route *route, const char *state)
{
	const struct config_sqlstate *best = NULL;
	for (size_t i = 0; i < route->n_sqlstates; i++) {
		const struct config_sqlstate *s = &route->sqlstates[i];
		size_t n = strlen(s->state);
		if (strncmp(state, s->state, n) == 0 && (best == NULL || n > strlen(best->state)))
			best = s;
	}
	return best;
}

enum rc db_error_class_of(const struct config_route *route, const char *state, enum rc otherwise)
{
	const struct config_sqlstate *rule = rule_of(route, state);
	return rule != NULL ? rule->rc : otherwise;
}

bool db_error_means_wait(const struct config_route *route, const char *state)
{
	const struct config_sqlstate *rule = rule_of(route, state);
	return rule != NULL && rule->waits;
}

bool db_error_is_refusal(const char *state)
{
	/* Role or password, database, the right to connect, a setting in the conninfo. */
	return starts_with_any(state, "28 3D 42 22");
}

bool db_error_is_serialization(const char *state)
{
	return starts_with_any(state, "40001 40P01 40003 2201H");
}

static size_t count_times(const char *text)
{
	size_t n = 0;
	for (int end; (text = strchr(text, ':')) != NULL; text += 1 + end) {
		end = 0;
		(void)sscanf(text + 1, "%*2[0-9]:%*2[0-9]%n", &end);
		n += end != 0;
	}
	return n;
}

/* PostgreSQL's range types and the extension temporal_tables say no more than 22000.  The error of
 * a constraint quotes the row, which then has the two times. */
bool db_error_may_be_race(const struct err *err)
{
	if (starts_with_any(err->sqlstate, "22000") && !err->is_raised)
		return true;
	return starts_with_any(err->sqlstate, "22000 23514 23P01") && count_times(err->said) > 1;
}

bool db_error_is_snapshot_conflict(const char *state)
{
	return starts_with_any(state, "40001");
}

bool db_error_is_lock_timeout(const char *state)
{
	return starts_with_any(state, "55P03");
}

bool db_error_is_cancel(const char *state)
{
	return starts_with_any(state, "57014");
}

bool db_error_is_intervention(const char *state)
{
	return starts_with_any(state, "57P");
}

bool db_error_is_full_disk(const char *state)
{
	return starts_with_any(state, "53100");
}

bool db_error_is_missing_object(const char *state)
{
	return starts_with_any(state, "42P01 42703 42883 42704 3F000 42501");
}

bool db_error_is_handlers_loss(const char *state)
{
	/* A server becomes read-only (25006) only in a failover, and ends an idle (25P03) or long
	 * (25P04) transaction only if the handler idles or has set a limit. */
	return starts_with_any(state, "25006 25P0");
}

bool db_error_may_be_about_types(const char *state)
{
	return starts_with_any(state, "22 42 08P01 XX000");
}

bool db_error_is_bad_value(const char *state)
{
	return starts_with_any(state, "22");
}

bool db_error_is_duplicate_statement(const char *state)
{
	return starts_with_any(state, "42P05");
}

bool db_error_is_time_limit(const char *state)
{
	return starts_with_any(state, "55P03 57014");
}

const char *db_error_name(const char *state)
{
	/* The first that fits counts, so codes stand before their class. */
	static const struct {
		const char *prefixes, *name;
	} names[] = {
		{"08", "connection failed"},
		{"2200H", "sequence is exhausted"},
		{"2201H", "row was changed after the transaction began"},
		{"22IB1", "an earlier attempt has used this id: give each message a message_id"},
		{"22", "invalid value"},
		{"23502", "value is null"},
		{"23503", "foreign key violated"},
		{"23505", "duplicate key"},
		{"23", "constraint violated"},
		{"25006", "database is read-only"},
		{"40", "conflict with another transaction"},
		{"42501", "permission denied"},
		{"42703", "column does not exist"},
		{"42883", "function or operator does not exist"},
		{"42P01", "table does not exist"},
		{"42", "invalid statement"},
		{"53100", "disk is full"},
		{"53200", "out of memory"},
		{"53 54", "limit reached"},
		{"55P03", "lock not available"},
		{"57014", "statement cancelled or timed out"},
		{"57P", "session ended by the server"},
		{"58 XX", "server failed"},
		{"P0", "error raised by a function"},
	};
	for (size_t i = 0; i < sizeof names / sizeof names[0]; i++)
		if (starts_with_any(state, names[i].prefixes))
			return names[i].name;
	return "statement failed";
}

bool db_error_is_division_by_zero(const char *state)
{
	return starts_with_any(state, "22012");
}

bool db_error_is_invalid_statement(const char *state)
{
	return starts_with_any(state, "42");
}
