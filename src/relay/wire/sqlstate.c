/* SPDX-License-Identifier: MIT */
/* Classifies the server's errors.  No other file of the relay or its users compares an SQLSTATE. */
#include "relay/relay.h"
#include "relay/wire/wire.h"

enum relay_cause relay_cause_of(struct bytes sqlstate)
{
	static const struct {
		const char *sqlstate;
		enum relay_cause cause;
	} known[] = {
		{"23503", RELAY_FOREIGN_KEY},
		{"23505", RELAY_DUPLICATE_KEY},
		{"23P01", RELAY_EXCLUSION},
		{"25006", RELAY_READ_ONLY},
		{"25P02", RELAY_IN_FAILED_TRANSACTION},
		{"26000", RELAY_NO_STATEMENT},
		{"2D000", RELAY_NEEDS_NO_TRANSACTION},
		{"34000", RELAY_NO_CURSOR},
		{"40001", RELAY_SERIALIZATION},
		{"40P01", RELAY_DEADLOCK},
		{"42P03", RELAY_DUPLICATE_CURSOR},
		{"42P05", RELAY_DUPLICATE_STATEMENT},
		{"55006", RELAY_OBJECT_IN_USE},
		{RELAY_NO_LOCK_SQLSTATE, RELAY_NO_LOCK},
		{"55P04", RELAY_NEW_ENUM_VALUE},
	};
	if (sqlstate.size == 0)
		return RELAY_NO_ERROR;
	for (size_t i = 0; i < sizeof known / sizeof known[0]; i++)
		if (bytes_match(sqlstate, known[i].sqlstate))
			return known[i].cause;
	return RELAY_OTHER_ERROR;
}

static bool contains(struct bytes text, const char *part)
{
	return text.size != 0 && memmem(text.data, text.size, part, strlen(part)) != NULL;
}

/* A limit of one statement, such as temp_file_limit, stops no other statement. */
void relay_note_outage(struct relay_report *report, struct bytes sqlstate)
{
	if (sqlstate.size == sizeof report->outage - 1 &&
		((bytes_match(sqlstate, "53*") && !bytes_match(sqlstate, "53400")) ||
			bytes_match(sqlstate, "57P*") || bytes_match(sqlstate, "58030")))
		memcpy(report->outage, sqlstate.data, sqlstate.size);
}

void relay_note_error(struct relay_report *report, struct bytes body)
{
	const struct relay_error e = relay_error_of(body);
	const struct bytes routine = wire_error_field(body, 'R');
	if (!e.is_raised && e.cause != RELAY_LOCK_TABLE_FULL && !bytes_match(routine, "pgfdw_*") &&
		!bytes_match(routine, "dblink_*"))
		relay_note_outage(report, wire_error_field(body, 'C'));
}

struct relay_error relay_error_of(struct bytes body)
{
	const struct bytes sqlstate = wire_error_field(body, 'C');
	const struct bytes routine = wire_error_field(body, 'R');
	const struct bytes severity = wire_error_field(body, 'V');
	const struct bytes text = bytes_or_empty(wire_error_field(body, 'M'));
	struct relay_error e = {
		.cause = relay_cause_of(sqlstate),
		.is_raised = bytes_match(routine, "exec_stmt_raise") ||
			bytes_match(routine, "ExecWithCheckOptions"),
		.is_nested = wire_error_field(body, 'W').size != 0,
		.is_fatal = bytes_match(severity, "FATAL") || bytes_match(severity, "PANIC"),
	};
	if (bytes_match(sqlstate, "25001"))
		e.cause = contains(text, "VACUUM") ? RELAY_VACUUM : RELAY_NEEDS_NO_TRANSACTION;
	if (bytes_match(sqlstate, "55000") &&
		(bytes_match(routine, "lastval") || bytes_match(routine, "currval_oid")))
		e.cause = RELAY_NO_SEQUENCE_VALUE;
	if ((bytes_match(sqlstate, "55000") || bytes_match(sqlstate, "25000")) &&
		bytes_match(routine, "CopyFrom") && contains(text, "FREEZE"))
		e.cause = RELAY_NO_FREEZE;
	if (e.cause == RELAY_OBJECT_IN_USE &&
		(!bytes_match(routine, "CheckTableNotInUse") ||
			contains(text, "pending trigger events")))
		e.cause = RELAY_OTHER_ERROR;
	if (bytes_match(routine, "scanner_yyerror") && !e.is_nested)
		e.cause = RELAY_SYNTAX;
	if (bytes_match(sqlstate, "53200") &&
		contains(wire_error_field(body, 'H'), "max_locks_per_transaction"))
		e.cause = RELAY_LOCK_TABLE_FULL;
	return e;
}
