/* SPDX-License-Identifier: MIT */
/* Runs scripts of several statements, and reports the progress of slow scripts. */
#ifndef INBOXD_DB_SCRIPT_H
#define INBOXD_DB_SCRIPT_H

#include "db/db.h"

#include <stdio.h>

/* All scripts of one migration share one script_progress. */
struct script_progress {
	FILE *out;         /* Receives the progress lines, and may be NULL. */
	uint64_t since_ms; /* Says when the work began, or the last progress line was written. */
};

/* Runs all statements of sql.  Writes their INFO messages to `progress`, and also `doing` after a
 * second without output.  An error names its line in sql.  Fails with RC_UNAVAILABLE if the session
 * is lost, and with RC_FATAL otherwise. */
enum rc script_run(struct db_conn *c, const char *sql, const char *doing,
	struct script_progress *progress, struct err *err) MUST_CHECK;

/* Returns the line of a character in UTF-8 text.  Both count from 1, as in PostgreSQL's errors. */
size_t script_line(const char *text, size_t character);

#endif
