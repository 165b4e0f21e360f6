/* SPDX-License-Identifier: MIT */
/* Private to src/db/: reads notices and the texts of libpq, which have no code of their own.  Pure.
 */
#ifndef INBOXD_DB_CLASSIFY_H
#define INBOXD_DB_CLASSIFY_H

#include <stdbool.h>

/* PostgreSQL 13 does not know this setting, and on Windows it can only be off. */
#define DB_CLIENT_CHECK "client_connection_check_interval"

/* Whether the text of such an error may quote values, whoever has sent the statement. */
bool db_error_quotes_values(const char *sqlstate);

/* Whether the session ends with an error of this severity, which may be NULL. */
bool db_severity_is_fatal(const char *severity);

enum db_notice {
	DB_NOTICE_OTHER,
	DB_NOTICE_UNSAFE_COMMIT, /* COMMIT did not wait for the synchronous standbys */
	DB_NOTICE_DISMISSED,     /* the server ends all sessions */
};
/* source: the server's function that reported it.  Both may be NULL. */
enum db_notice db_notice_of(const char *sqlstate, const char *source);

/* What libpq's text says of a failed login.  It may speak of several addresses. */
struct db_login_failure {
	bool is_refused;        /* see db_error_is_refusal; only a verbose text tells */
	bool is_wrong_password; /* only a server that speaks English tells */
	bool is_about_client_check;
	bool pooler_refuses_options;
	bool proxy_refuses_options;
};
struct db_login_failure db_login_failure_of(const char *text);

#endif
