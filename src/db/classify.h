/* SPDX-License-Identifier: MIT */
/* Classifies the notices and the texts of libpq that have no SQLSTATE of their own. */
#ifndef INBOXD_DB_CLASSIFY_H
#define INBOXD_DB_CLASSIFY_H

#include <stdbool.h>

/* PostgreSQL 13 lacks client_connection_check_interval, and on Windows it can only be off. */
#define DB_CLIENT_CHECK "client_connection_check_interval"

/* Returns whether the text of an error with this SQLSTATE may quote values, in any statement. */
bool db_error_quotes_values(const char *sqlstate);

/* Returns whether an error of this severity ends the session.  severity may be NULL. */
bool db_severity_is_fatal(const char *severity);

enum db_notice {
	DB_NOTICE_OTHER,
	DB_NOTICE_UNSAFE_COMMIT, /* COMMIT did not wait for the synchronous standbys. */
	DB_NOTICE_DISMISSED,     /* The server is ending all sessions. */
};
/* `source` is the server function that raised the notice.  Both arguments may be NULL. */
enum db_notice db_notice_of(const char *sqlstate, const char *source);

/* Describes a failed login by libpq's error text, which may cover several addresses. */
struct db_login_failure {
	bool is_refused;        /* The SQLSTATE in a verbose text satisfies db_error_is_refusal. */
	bool is_wrong_password; /* A wrong password is detected only in an English error text. */
	bool is_about_client_check;
	bool is_about_options; /* PgBouncer refuses them.  This only adds a hint to the error. */
};
struct db_login_failure db_login_failure_of(const char *text);

/* Returns whether an error about data may only mean that a row is younger than the transaction, so
 * that its period would end before it begins.  A new transaction has a later now(). */
struct err;
bool db_error_may_be_race(const struct err *err);

#endif
