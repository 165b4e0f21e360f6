/* SPDX-License-Identifier: MIT */
#include "db/db.h"

#include "unit.h"

static void classes_are(enum rc rc, const char *const *states, size_t n)
{
	for (size_t i = 0; i < n; i++)
		ck_assert_msg(db_error_class(states[i]) == rc, "%s is %s, not %s", states[i],
			rc_name(db_error_class(states[i])), rc_name(rc));
}
#define CLASSES_ARE(rc, ...)                                                  \
	do {                                                                  \
		static const char *const states_[] = {__VA_ARGS__};           \
		classes_are(rc, states_, sizeof states_ / sizeof states_[0]); \
	} while (0)

START_TEST(data_errors_reject_the_message)
{
	CLASSES_ARE(RC_REJECT, "22001", "22003", "22007", "22012", "22021", "22P02", "22P05",
		"23000", "23001", "23502", "23505", "23514", "23P01");
}
END_TEST

START_TEST(a_missing_foreign_key_may_still_arrive)
{
	CLASSES_ARE(RC_RETRY, "23503");
}
END_TEST

START_TEST(an_exhausted_sequence_is_not_the_messages_fault)
{
	CLASSES_ARE(RC_RETRY, "2200H");
}
END_TEST

START_TEST(a_server_that_lacks_something_is_not_the_messages_fault)
{
	CLASSES_ARE(RC_UNAVAILABLE, "08000", "08001", "08003", "08006", "08P01", "53000", "53100",
		"53200", "53300", "57P01", "57P02", "57P03", "57P04", "57P05", "25006", "58000",
		"58030", "F0000", "28000", "28P01", "3D000");
}
END_TEST

START_TEST(everything_else_is_tried_again)
{
	CLASSES_ARE(RC_RETRY, "40001", "40P01", "57014", "57000", "42P01", "42501", "42601",
		"P0001", "XX000", "25P02", "25001", "2D000", "54000", "55P03", "0A000", "",
		"99999");
}
END_TEST

START_TEST(a_statement_that_is_too_greedy_stops_no_other)
{
	CLASSES_ARE(RC_RETRY, "53400");
}
END_TEST

/* RAISE lends any code to anybody, and dblink speaks of the server it talked to. */
START_TEST(only_what_the_server_says_of_itself_is_believed_of_it)
{
	static const char *const its_own[] = {"53100", "53200", "25006", "58030", "57P01"};
	static const char *const elsewhere[] = {"08001", "08006", "28P01", "3D000", "F0000"};
	for (size_t i = 0; i < 5; i++) {
		ck_assert_int_eq(
			db_error_class_of_statement(its_own[i], "mdextend"), RC_UNAVAILABLE);
		ck_assert_int_eq(db_error_class_of_statement(its_own[i], NULL), RC_UNAVAILABLE);
		ck_assert_int_eq(
			db_error_class_of_statement(its_own[i], "exec_stmt_raise"), RC_RETRY);
		ck_assert_int_eq(
			db_error_class_of_statement(elsewhere[i], "dblink_connect"), RC_RETRY);
	}
	ck_assert_int_eq(db_error_class_of_statement("22000", "exec_stmt_raise"), RC_REJECT);
}
END_TEST

START_TEST(the_configuration_has_the_first_word_and_the_whole_code_before_its_class)
{
	struct config_sqlstate some[] = {{"23", RC_RETRY}, {"23505", RC_REJECT}, {"P0", RC_REJECT},
		{"P0002", RC_RETRY}, {"53100", RC_RETRY}, {"23P01", RC_OK}};
	const struct config_route with = {.sqlstates = some, .n_sqlstates = 6}, without = {0};
	static const struct {
		const char *state;
		enum rc with, without;
	} states[] = {
		{"23505", RC_REJECT, RC_REJECT},
		{"23502", RC_RETRY, RC_REJECT},
		{"23P01", RC_OK, RC_REJECT},
		{"23503", RC_RETRY, RC_RETRY},
		{"P0001", RC_REJECT, RC_RETRY},
		{"P0002", RC_RETRY, RC_RETRY},
		{"53100", RC_RETRY, RC_UNAVAILABLE},
		{"53200", RC_UNAVAILABLE, RC_UNAVAILABLE},
		{"22012", RC_REJECT, RC_REJECT},
		{"", RC_RETRY, RC_RETRY},
	};
	for (size_t i = 0; i < sizeof states / sizeof states[0]; i++) {
		ck_assert_msg(db_error_class_of(&with, states[i].state,
				      db_error_class(states[i].state)) == states[i].with,
			"%s", states[i].state);
		ck_assert_msg(db_error_class_of(&without, states[i].state,
				      db_error_class(states[i].state)) == states[i].without,
			"%s", states[i].state);
	}
}
END_TEST

START_TEST(only_conflicts_between_transactions_run_again_at_once)
{
	ck_assert(db_error_is_serialization("40001"));
	ck_assert(db_error_is_serialization("40P01"));
	ck_assert(!db_error_is_serialization("40002"));
	ck_assert(!db_error_is_serialization("57014"));
	ck_assert(!db_error_is_serialization("55P03"));
	ck_assert(db_error_is_time_limit("57014") && db_error_is_time_limit("55P03"));
	ck_assert(!db_error_is_time_limit("40P01") && !db_error_is_time_limit(""));
	ck_assert(!db_error_is_serialization(""));
}
END_TEST

START_TEST(a_division_by_zero_and_an_invalid_statement_differ_from_wrong_values)
{
	ck_assert(db_error_is_division_by_zero("22012"));
	ck_assert(!db_error_is_division_by_zero("22003") && !db_error_is_division_by_zero(""));
	ck_assert(db_error_is_invalid_statement("42703") && db_error_is_invalid_statement("42P01"));
	ck_assert(!db_error_is_invalid_statement("22P02") && !db_error_is_invalid_statement(""));
}
END_TEST

START_TEST(a_login_is_refused_for_good_by_what_an_edit_mends)
{
	static const char *const for_good[] = {
		"28P01", "28000", "3D000", "42501", "42704", "22023"};
	static const char *const for_now[] = {"57P03", "53300", "08P01", "58000", "XX000", ""};
	for (size_t i = 0; i < sizeof for_good / sizeof for_good[0]; i++)
		ck_assert_msg(db_error_is_refusal(for_good[i]), "%s", for_good[i]);
	for (size_t i = 0; i < sizeof for_now / sizeof for_now[0]; i++)
		ck_assert_msg(!db_error_is_refusal(for_now[i]), "%s", for_now[i]);
}
END_TEST

UNIT_SUITE("db/classify", a_login_is_refused_for_good_by_what_an_edit_mends,
	data_errors_reject_the_message, a_missing_foreign_key_may_still_arrive,
	an_exhausted_sequence_is_not_the_messages_fault,
	a_server_that_lacks_something_is_not_the_messages_fault, everything_else_is_tried_again,
	a_statement_that_is_too_greedy_stops_no_other,
	only_what_the_server_says_of_itself_is_believed_of_it,
	the_configuration_has_the_first_word_and_the_whole_code_before_its_class,
	a_division_by_zero_and_an_invalid_statement_differ_from_wrong_values,
	only_conflicts_between_transactions_run_again_at_once)
