/* SPDX-License-Identifier: MIT */
/* What an error's SQLSTATE means to us; pure. */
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

enum rc db_error_class(const char *state)
{
	/* A missing foreign key may still arrive; a limit that one statement ran into
	 * (temp_file_limit) stops no other. */
	if (starts_with_any(state, "23503 53400"))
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
	/* PL/pgSQL's RAISE, and what postgres_fdw and dblink pass on from other servers. */
	return source != NULL &&
		starts_with_any(source, "exec_stmt_raise pgfdw_report_error dblink_res_error");
}

enum rc db_error_class_of_statement(const char *state, const char *source)
{
	/* This session is logged in and connected: dblink, postgres_fdw or the like was not. */
	bool is_elsewhere = db_error_is_raised(source) || starts_with_any(state, "08 28 3D F0");
	enum rc rc = db_error_class(state);
	return rc == RC_UNAVAILABLE && is_elsewhere ? RC_RETRY : rc;
}

enum rc db_error_class_of(
	const struct config_consumer *consumer, const char *state, enum rc otherwise)
{
	const struct config_sqlstate *best = NULL;
	for (size_t i = 0; i < consumer->n_sqlstates; i++) {
		const struct config_sqlstate *s = &consumer->sqlstates[i];
		size_t n = strlen(s->state);
		if (strncmp(state, s->state, n) == 0 && (best == NULL || n > strlen(best->state)))
			best = s;
	}
	return best != NULL ? best->rc : otherwise;
}

bool db_error_is_refusal(const char *state)
{
	/* Role or password, database, the right to connect, a setting in the conninfo. */
	return starts_with_any(state, "28 3D 42 22");
}

bool db_error_is_serialization(const char *state)
{
	return starts_with_any(state, "40001 40P01 40003");
}

bool db_error_is_time_limit(const char *state)
{
	return starts_with_any(state, "55P03 57014");
}

bool db_error_ends_short_wait(const struct err *err, enum db_wait wait)
{
	if (wait == DB_WAIT_FULL || err->is_raised)
		return false;
	return starts_with_any(err->sqlstate, wait == DB_WAIT_SHORT ? "55P03" : "55P03 57014");
}

const char *db_error_name(const char *state)
{
	/* The first that fits counts, so codes stand before their class. */
	static const struct {
		const char *prefixes, *name;
	} names[] = {
		{"08", "connection failed"},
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
