/* SPDX-License-Identifier: MIT */
/* Tests how the relay classifies the errors of PostgreSQL. */
#include "relay/relay.h"

#include "base/buf.h"
#include "base/fd.h"
#include "unit.h"

/* Parses an ErrorResponse.  Each of its fields begins with its letter and ends with "|". */
static struct relay_error error_of(const char *fields)
{
	AUTO(buf) struct buf body = {0};
	for (const char *p = fields; *p != '\0'; p++)
		buf_add_byte(&body, *p == '|' ? 0 : (uint8_t)*p);
	buf_add_byte(&body, 0);
	return relay_error_of(buf_bytes(&body));
}

START_TEST(sqlstate_routine_and_text_give_the_cause)
{
	static const struct {
		const char *fields;
		enum relay_cause cause;
	} rows[] = {
		{"Mno code|", RELAY_NO_ERROR},
		{"C22012|", RELAY_OTHER_ERROR},
		{"C25001|MCREATE INDEX CONCURRENTLY cannot run|", RELAY_NEEDS_NO_TRANSACTION},
		{"C25001|MVACUUM cannot run|", RELAY_VACUUM},
		{"C55000|Rlastval|", RELAY_NO_SEQUENCE_VALUE},
		{"C55000|Rcurrval_oid|", RELAY_NO_SEQUENCE_VALUE},
		{"C55000|Ranother|", RELAY_OTHER_ERROR},
		{"C23505|", RELAY_DUPLICATE_KEY},
		{"C25006|", RELAY_READ_ONLY},
		{"C25P02|", RELAY_IN_FAILED_TRANSACTION},
		{"C26000|", RELAY_NO_STATEMENT},
		{"C2D000|", RELAY_NEEDS_NO_TRANSACTION},
		{"C34000|", RELAY_NO_CURSOR},
		{"C40001|", RELAY_SERIALIZATION},
		{"C40P01|", RELAY_DEADLOCK},
		{"C55P03|", RELAY_NO_LOCK},
		{"C42P03|", RELAY_DUPLICATE_CURSOR},
		{"C42P05|", RELAY_DUPLICATE_STATEMENT},
		{"C55006|RCheckTableNotInUse|", RELAY_OBJECT_IN_USE},
		{"C55006|Mit has pending trigger events|RCheckTableNotInUse|", RELAY_OTHER_ERROR},
		{"C55006|RDropRole|", RELAY_OTHER_ERROR},
		{"C53200|HIncrease max_locks_per_transaction.|", RELAY_LOCK_TABLE_FULL},
		{"C53200|", RELAY_OTHER_ERROR},
		{"C55P04|", RELAY_NEW_ENUM_VALUE},
	};
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++)
		ck_assert_msg(
			error_of(rows[i].fields).cause == rows[i].cause, "%s", rows[i].fields);
}
END_TEST

START_TEST(severity_and_routine_say_who_has_failed)
{
	ck_assert(error_of("VFATAL|C57P01|").is_fatal && error_of("VPANIC|CXX000|").is_fatal);
	ck_assert(!error_of("VERROR|C57P01|").is_fatal);
	ck_assert(error_of("C40001|Rexec_stmt_raise|").is_raised);
	ck_assert(!error_of("C40001|RExecUpdate|").is_raised);
}
END_TEST

UNIT_SUITE("relay/sqlstate", sqlstate_routine_and_text_give_the_cause,
	severity_and_routine_say_who_has_failed)
