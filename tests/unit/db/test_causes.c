/* SPDX-License-Identifier: MIT */
/* Tests how inboxd classifies the errors, notices and texts of libpq. */
#include "db/classify.h"
#include "db/db.h"

#include "unit.h"

START_TEST(an_sqlstate_has_one_cause)
{
	static const struct {
		const char *state;
		enum db_cause cause;
	} rows[] = {
		{"", DB_CAUSE_OTHER},
		{"0A000", DB_CAUSE_STALE_STATEMENT},
		{"22012", DB_CAUSE_OTHER},
		{"22023", DB_CAUSE_INVALID_SETTING},
		{"26000", DB_CAUSE_STALE_STATEMENT},
		{"28000", DB_CAUSE_LOGIN_REFUSED},
		{"28P01", DB_CAUSE_LOGIN_REFUSED},
		{"2BP01", DB_CAUSE_HAS_DEPENDENTS},
		{"3F000", DB_CAUSE_NO_SCHEMA},
		{"40001", DB_CAUSE_SERIALIZATION},
		{"40P01", DB_CAUSE_OTHER},
		{"42501", DB_CAUSE_NO_PRIVILEGE},
		{"42601", DB_CAUSE_OTHER},
		{"42703", DB_CAUSE_NO_COLUMN},
		{"42883", DB_CAUSE_NO_FUNCTION},
		{"42P01", DB_CAUSE_NO_TABLE},
		{"57014", DB_CAUSE_CANCELLED},
		{"57P01", DB_CAUSE_OTHER},
		{"57P02", DB_CAUSE_SERVER_CRASHED},
	};
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++)
		ck_assert_msg(db_error_cause(rows[i].state) == rows[i].cause, "%s", rows[i].state);
}
END_TEST

START_TEST(data_errors_quote_values_and_two_severities_end_the_session)
{
	ck_assert(db_error_quotes_values("22P02") && db_error_quotes_values("23505"));
	ck_assert(!db_error_quotes_values("42P01") && !db_error_quotes_values(""));
	ck_assert(db_severity_is_fatal("FATAL") && db_severity_is_fatal("PANIC"));
	ck_assert(!db_severity_is_fatal("ERROR") && !db_severity_is_fatal(NULL));
}
END_TEST

START_TEST(a_notice_counts_unless_a_function_has_raised_it)
{
	static const struct {
		const char *state, *source;
		enum db_notice notice;
	} rows[] = {
		{"01000", "SyncRepWaitForLSN", DB_NOTICE_UNSAFE_COMMIT},
		{"01000", NULL, DB_NOTICE_UNSAFE_COMMIT},
		{"01000", "exec_stmt_raise", DB_NOTICE_OTHER},
		{"57P02", "quickdie", DB_NOTICE_DISMISSED},
		{"57P01", NULL, DB_NOTICE_DISMISSED},
		{"57P02", "exec_stmt_raise", DB_NOTICE_OTHER},
		{"00000", NULL, DB_NOTICE_OTHER},
		{NULL, NULL, DB_NOTICE_OTHER},
	};
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++)
		ck_assert_msg(db_notice_of(rows[i].state, rows[i].source) == rows[i].notice,
			"row %zu", i);
}
END_TEST

START_TEST(the_text_of_a_failed_login_says_what_to_change)
{
	static const struct {
		const char *text;
		struct db_login_failure failure;
	} rows[] = {
		{"failed: Connection refused", {0}},
		{"failed: FATAL:  57P03: the database system is starting up", {0}},
		{"failed: FATAL:  3D000: database \"x\" does not exist", {.is_refused = true}},
		{"FATAL:  53300: too many clients\nFATAL:  28000: no role", {.is_refused = true}},
		{"FATAL:  password authentication failed for user", {.is_wrong_password = true}},
		{"FATAL:  28P01: password authentication failed for user",
			{.is_refused = true, .is_wrong_password = true}},
		{"FATAL:  invalid value for parameter \"client_connection_check_interval\"",
			{.is_about_client_check = true}},
	};
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		const struct db_login_failure found = db_login_failure_of(rows[i].text);
		ck_assert_msg(
			memcmp(&found, &rows[i].failure, sizeof found) == 0, "%s", rows[i].text);
	}
}
END_TEST

UNIT_SUITE("db/causes", an_sqlstate_has_one_cause,
	data_errors_quote_values_and_two_severities_end_the_session,
	a_notice_counts_unless_a_function_has_raised_it,
	the_text_of_a_failed_login_says_what_to_change)
