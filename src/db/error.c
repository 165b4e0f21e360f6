/* SPDX-License-Identifier: MIT */
/* Turns a failed result or a lost session into an error whose text quotes no message. */
#include "db/internal.h"

#include "base/fd.h"

#include <stdio.h>

enum rc db_fail_with_text(struct err *err, enum rc rc, const char *text)
{
	AUTO(free) char *lines = xstrdup(text);
	AUTO(buf) struct buf flat = {0};
	char *rest = lines;
	for (char *line; (line = strsep(&rest, "\n")) != NULL;) {
		line += strspn(line, "\t");
		if (*line != '\0' && strncmp(line, "LOCATION:", 9) != 0)
			buf_addf(&flat, "%s%s", flat.size != 0 ? "; " : "", line);
	}
	return err_set(err, rc, "%s", buf_str(&flat));
}

static bool may_quote_message(const struct db_conn *c)
{
	return c->left.is_used || c->left.has_content;
}

enum rc db_lost(struct db_conn *c, struct err *err)
{
	const char *text =
		*PQerrorMessage(c->pg) != '\0' ? PQerrorMessage(c->pg) : "connection lost";
	db_note_loss(c);
	if (c->health == HEALTH_GIVEN_UP && c->tx.interruption == DB_INTERRUPTED_LOCK)
		return err_set(err, RC_UNAVAILABLE,
			"inboxd has ended the session, because its COMMIT waited for a lock");
	if (c->health == HEALTH_GIVEN_UP)
		return err_set(err, RC_UNAVAILABLE, "no answer for %u ms: the session is given up",
			c->patience_ms);
	/* The text of libpq repeats the last error of the server, which may quote a message. */
	if (!may_quote_message(c))
		return db_fail_with_text(err, RC_UNAVAILABLE, text);
	if (err != NULL)
		*err = (struct err){
			.rc = RC_UNAVAILABLE, .is_vague = true, .text = "the session was lost"};
	return RC_UNAVAILABLE;
}

/* Returns whether the error ends the session.  A pooler sends only the localized severity. */
static bool is_fatal(const PGresult *res)
{
	const char *severity = PQresultErrorField(res, PG_DIAG_SEVERITY_NONLOCALIZED);
	if (severity == NULL)
		severity = PQresultErrorField(res, PG_DIAG_SEVERITY);
	return db_severity_is_fatal(severity);
}

/* Appends the names of the objects that an error is about.  Names never quote a message. */
static void add_names(const PGresult *res, struct buf *out)
{
	static const struct {
		int field;
		const char *name;
	} names[] = {{PG_DIAG_TABLE_NAME, "table"}, {PG_DIAG_COLUMN_NAME, "column"},
		{PG_DIAG_CONSTRAINT_NAME, "constraint"}, {PG_DIAG_DATATYPE_NAME, "type"}};
	for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
		const char *value = PQresultErrorField(res, names[i].field);
		if (value != NULL)
			buf_addf(out, ", %s %s", names[i].name, value);
	}
}

/* Any statement may meet an outdated one, also within a function. */
static void note_for_statements(struct db_statements *all, const char *state)
{
	const bool is_outdated = db_error_cause(state) == DB_CAUSE_STALE_STATEMENT;
	if (is_outdated && all->state != STATEMENTS_OFF)
		all->state = STATEMENTS_REFUSED;
	all->n_errors += is_outdated || db_error_is_duplicate_statement(state);
}

enum rc db_failure(struct db_conn *c, const PGresult *res, struct err *err)
{
	const char *state = PQresultErrorField(res, PG_DIAG_SQLSTATE);
	const char *text = PQresultErrorField(res, PG_DIAG_MESSAGE_PRIMARY);
	const char *detail = PQresultErrorField(res, PG_DIAG_MESSAGE_DETAIL);
	const char *source = PQresultErrorField(res, PG_DIAG_SOURCE_FUNCTION);
	if (state == NULL || text == NULL)
		return db_lost(c, err);
	if (c->tx.interruption == DB_INTERRUPTED_LOCK && db_error_is_cancel(state)) {
		state = DB_LOCK_NOT_AVAILABLE;
		text = "inboxd has cancelled the wait for a lock";
	}
	/* The connection status decides, because a lost session may have a misleading SQLSTATE. */
	bool is_lost = PQstatus(c->pg) != CONNECTION_OK || is_fatal(res);
	if (is_lost)
		db_note_loss(c);
	note_for_statements(&c->statements, state);
	enum rc rc = is_lost ? RC_UNAVAILABLE : db_error_class_of_statement(state, source);
	(void)err_set(err, rc, "%s (SQLSTATE %s)%s%s", text, state, detail != NULL ? ": " : "",
		detail != NULL ? detail : "");
	/* The text may quote values, which came with a message. */
	if (may_quote_message(c) || db_error_quotes_values(state)) {
		AUTO(buf) struct buf names = {0};
		const struct err full = *err;
		add_names(res, &names);
		(void)err_set(
			err, rc, "%s, SQLSTATE %s%s", db_error_name(state), state, buf_str(&names));
		memcpy(err->said, full.text, sizeof err->said);
	}
	(void)snprintf(err->sqlstate, sizeof err->sqlstate, "%s", state);
	err->is_raised = db_error_is_raised(source);
	return rc;
}
