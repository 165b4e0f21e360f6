/* SPDX-License-Identifier: MIT */
/* Runs scripts of several statements, and says what takes long. */
#ifndef INBOXD_DB_SCRIPT_H
#define INBOXD_DB_SCRIPT_H

#include "db/db.h"

#include <stdio.h>

/* The scripts of one piece of work share this. */
struct script_progress {
	FILE *out;         /* NULL: nothing is said */
	uint64_t since_ms; /* when the work began, or the last line was written */
};

/* Runs all statements of sql.  `progress` gets what they raise as INFO, and `doing` if it has had
 * no line for a second.  An error says the line of sql.  RC_UNAVAILABLE if the session is lost,
 * else RC_FATAL. */
enum rc script_run(struct db_conn *c, const char *sql, const char *doing,
	struct script_progress *progress, struct err *err) MUST_CHECK;

/* Line (from 1) of the character (from 1, as PostgreSQL counts them) in UTF-8 text.  Pure. */
size_t script_line(const char *text, size_t character);

#endif
