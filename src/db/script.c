/* SPDX-License-Identifier: MIT */
/* Scripts use the simple query protocol, because a pipeline takes only single statements. */
#include "db/script.h"

#include "base/clock.h"
#include "db/internal.h"

#include <poll.h>
#include <stdlib.h>
#include <string.h>

enum { SILENCE_MS = 1000, POLL_MS = 50 };

size_t script_line(const char *text, size_t character)
{
	size_t line = 1;
	for (size_t n = 1; *text != '\0' && n < character; text++) {
		line += *text == '\n';
		/* A byte of the form 10xxxxxx continues a character that is already counted. */
		n += (text[1] & 0xC0) != 0x80;
	}
	return line;
}

static enum rc describe(const PGresult *res, const char *sql, struct err *err)
{
	const char *text = PQresultErrorField(res, PG_DIAG_MESSAGE_PRIMARY);
	const char *position = PQresultErrorField(res, PG_DIAG_STATEMENT_POSITION);
	const char *detail = PQresultErrorField(res, PG_DIAG_MESSAGE_DETAIL);
	const char *hint = PQresultErrorField(res, PG_DIAG_MESSAGE_HINT);
	const char *sqlstate = PQresultErrorField(res, PG_DIAG_SQLSTATE);
	char where[40] = "";
	/* The server would advise CASCADE. */
	if (sqlstate != NULL && db_error_cause(sqlstate) == DB_CAUSE_HAS_DEPENDENTS)
		hint = "drop what depends on it, and create that again after the migration: see "
		       "UPGRADING in inboxd(8)";
	if (position != NULL)
		(void)snprintf(where, sizeof where, " (line %zu)",
			script_line(sql, strtoul(position, NULL, 10)));
	(void)err_set(err, RC_FATAL, "%s%s%s%s%s%s", text != NULL ? text : "unknown error", where,
		detail != NULL ? "; " : "", detail != NULL ? detail : "",
		hint != NULL ? "; hint: " : "", hint != NULL ? hint : "");
	(void)snprintf(
		err->sqlstate, sizeof err->sqlstate, "%.5s", sqlstate != NULL ? sqlstate : "");
	return RC_FATAL;
}

static void say(struct script_progress *progress, const char *lead, const char *text)
{
	progress->since_ms = clock_ms();
	if (progress->out != NULL)
		(void)fprintf(progress->out, "%s%s\n", lead, text);
}

static void receive_info(void *arg, const PGresult *res)
{
	const char *severity = PQresultErrorField(res, PG_DIAG_SEVERITY_NONLOCALIZED);
	const char *text = PQresultErrorField(res, PG_DIAG_MESSAGE_PRIMARY);
	if (severity != NULL && text != NULL && strcmp(severity, "INFO") == 0)
		say(arg, "", text);
}

/* Returns the last statement's result.  Waits are short, as poll does not see data in TLS
 * buffers. */
static PGresult *wait_for_end(PGconn *pg, const char *doing, struct script_progress *progress)
{
	PGresult *last = NULL;
	for (bool is_said = false;;) {
		struct pollfd fd = {.fd = PQsocket(pg), .events = POLLIN};
		if (!is_said && clock_ms() - progress->since_ms >= SILENCE_MS) {
			say(progress, "working on: ", doing);
			is_said = true;
		}
		if (PQisBusy(pg) != 0) {
			(void)poll(&fd, 1, POLL_MS);
			if (PQconsumeInput(pg) == 1)
				continue;
		}
		PGresult *res = PQgetResult(pg);
		if (res == NULL)
			return last;
		PQclear(last);
		last = res;
	}
}

enum rc script_run(struct db_conn *c, const char *sql, const char *doing,
	struct script_progress *progress, struct err *err)
{
	PGconn *raw = db_raw_begin(c);
	if (raw == NULL)
		return db_lost(c, err);
	PQnoticeReceiver usual = PQsetNoticeReceiver(raw, receive_info, progress);
	PGresult *res = PQsendQuery(raw, sql) == 1 ? wait_for_end(raw, doing, progress) : NULL;
	(void)PQsetNoticeReceiver(raw, usual, c);
	ExecStatusType status = PQresultStatus(res);
	enum rc rc = RC_OK;
	if (PQstatus(raw) != CONNECTION_OK)
		rc = db_lost(c, err);
	else if (status == PGRES_FATAL_ERROR)
		rc = describe(res, sql, err);
	PQclear(res);
	return db_raw_end_after(c, rc, err);
}
