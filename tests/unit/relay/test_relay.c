/* SPDX-License-Identifier: MIT */
/* One connection, and several, message by message. */
#include "script.h"

#include "unit.h"

#include <stdio.h>

static struct relay_client *a, *b;

static void begin(bool has_deferrable)
{
	script_begin(has_deferrable);
	a = script_connect();
	b = script_connect();
}

static void set_encoding(struct relay_client *c, const char *encoding)
{
	char text[100];
	(void)snprintf(text, sizeof text, "Q SET client_encoding = %s", encoding);
	says(c, text);
	server_says("row client_encoding,UTF8 | ok | C SET | Z T");
	(void)snprintf(text, sizeof text, "row client_encoding,%s | Z T", encoding);
	server_says(text);
	hears(c, "C SET | S client_encoding | Z I");
	relay_wrote(relay, NULL, relay_output(relay, NULL).size);
}

/* ---- transactions ---------------------------------------------------------------------------- */

START_TEST(a_transaction_takes_as_many_trips_as_it_has_statements)
{
	begin(false);
	says(a, "Q BEGIN");
	server_hears("");
	hears(a, "C BEGIN | Z T");
	says(a, "Q INSERT INTO t VALUES (1)");
	server_hears("<savepoint> | Q INSERT INTO t VALUES (1)");
	server_says("ok | C INSERT 0 1 | Z T");
	hears(a, "C INSERT 0 1 | Z T");
	says(a, "Q COMMIT");
	server_hears("");
	hears(a, "C COMMIT | Z I");
	says(a, "Q SELECT 1");
	server_hears("<release> | <savepoint> | Q SELECT 1");
}
END_TEST

START_TEST(a_rollback_undoes_what_was_done_since_its_begin)
{
	begin(false);
	says(a, "Q BEGIN | Q INSERT INTO t VALUES (1)");
	server_says("ok | C INSERT 0 1 | Z T");
	says(a, "Q ROLLBACK");
	server_hears("<savepoint> | Q INSERT INTO t VALUES (1)");
	hears(a, "C BEGIN | Z T | C INSERT 0 1 | Z T | C ROLLBACK | Z I");
	says(a, "Q SELECT 1");
	server_hears("<undo> | Q SELECT 1");
}
END_TEST

START_TEST(each_statement_outside_a_transaction_stands_alone)
{
	begin(false);
	says(a, "Q SELECT 1/0");
	server_hears("<savepoint> | Q SELECT 1/0");
	server_says("ok | E 22012 | Z E");
	hears(a, "E 22012 | Z I");
	says(a, "Q SELECT 1");
	server_hears("<undo> | Q SELECT 1");
	server_says("ok | T | D one | C SELECT 1 | Z T");
	hears(a, "T | D one | C SELECT 1 | Z I");
}
END_TEST

START_TEST(a_failed_transaction_answers_nothing_until_it_ends)
{
	begin(false);
	says(a, "Q BEGIN | Q SELECT 1/0");
	server_says("ok | E 22012 | Z E");
	server_hears("<savepoint> | Q SELECT 1/0");
	says(a, "Q SELECT 2 | P - SELECT 3 | B - - | E - | S | Q COMMIT");
	hears(a,
		"C BEGIN | Z T | E 22012 | Z E | E 25P02 | Z E | E 25P02 | Z E | C ROLLBACK | Z I");
	server_hears("");
}
END_TEST

START_TEST(a_commit_runs_deferred_constraints_once_and_the_next_statement_defers_them)
{
	begin(true);
	says(a, "Q BEGIN | Q INSERT INTO t VALUES (1)");
	server_says("ok | C INSERT 0 1 | Z T");
	hears(a, "C BEGIN | Z T | C INSERT 0 1 | Z T");
	server_hears("<savepoint> | Q INSERT INTO t VALUES (1)");
	says(a, "Q COMMIT");
	server_hears("<immediate> | S");
	hears(a, "");
	server_says("ok | Z T");
	hears(a, "C COMMIT | Z I");
	says(a, "Q SELECT 1");
	server_hears("<release> | <defer> | <savepoint> | Q SELECT 1");
}
END_TEST

START_TEST(a_commit_that_violates_a_deferred_constraint_fails_and_ends_the_transaction)
{
	begin(true);
	says(a, "Q BEGIN | Q INSERT INTO t VALUES (1)");
	server_says("ok | C INSERT 0 1 | Z T");
	says(a, "Q COMMIT");
	server_says("2 | E 23503 | Z E");
	hears(a, "C BEGIN | Z T | C INSERT 0 1 | Z T | E 23503 | Z I");
	server_hears("<savepoint> | Q INSERT INTO t VALUES (1) | <immediate> | S");
	says(a, "Q SELECT 1");
	server_hears("<undo> | Q SELECT 1");
}
END_TEST

START_TEST(outside_a_transaction_deferred_constraints_cost_no_trip)
{
	begin(true);
	says(a, "Q INSERT INTO t VALUES (1)");
	server_hears("<savepoint> | Q INSERT INTO t VALUES (1) | <immediate> | S");
	server_says("ok | C INSERT 0 1 | Z T");
	hears(a, ""); /* as the server, which says so behind its commit */
	server_says("ok | Z T");
	hears(a, "C INSERT 0 1 | Z I");
	says(a, "P - INSERT INTO t VALUES (1) | B - - | E - | S");
	server_hears("<release> | <defer> | <savepoint> | P - INSERT INTO t VALUES (1) | B - - | "
		     "E - | <immediate> | S");
	server_says("ok | done | ok | 1 | 2 | E 23505 | Z E");
	hears(a, "1 | 2 | E 23505 | Z I");
}
END_TEST

START_TEST(savepoints_of_the_program_need_no_trip)
{
	begin(false);
	says(a, "Q BEGIN | Q SAVEPOINT s | Q INSERT INTO t VALUES (1)");
	server_hears("<savepoint> | <savepoint> | Q INSERT INTO t VALUES (1)");
	server_says("ok | ok | E 23505 | Z E");
	says(a, "Q ROLLBACK TO s | Q RELEASE s | Q SAVEPOINT s | Q RELEASE s | Q ROLLBACK TO s");
	hears(a,
		"C BEGIN | Z T | C SAVEPOINT | Z T | E 23505 | Z E | C ROLLBACK | Z T | C RELEASE "
		"| Z T | "
		"C SAVEPOINT | Z T | C RELEASE | Z T | E 3B001 | Z E");
	server_hears("");
}
END_TEST

START_TEST(warnings_tell_what_is_out_of_place)
{
	begin(false);
	says(a, "Q COMMIT | Q BEGIN | Q BEGIN | Q COMMIT AND CHAIN | Q ROLLBACK | Q SAVEPOINT s");
	hears(a,
		"N 25P01 | C COMMIT | Z I | C BEGIN | Z T | N 25001 | C BEGIN | Z T | C COMMIT | Z "
		"T | C ROLLBACK | "
		"Z I | E 25P01 | Z I");
}
END_TEST

START_TEST(a_read_only_transaction_is_one)
{
	begin(false);
	says(a, "Q START TRANSACTION READ ONLY | Q SELECT 1");
	server_hears("<savepoint> | <read_only> | Q SELECT 1");
	server_says("ok | ok | C SELECT 1 | Z T");
	says(a, "Q COMMIT | Q SELECT 2");
	server_hears("<release> | <savepoint> | Q SELECT 2");
}
END_TEST

START_TEST(a_higher_isolation_level_waits_for_a_transaction_that_has_it)
{
	begin(false);
	says(a, "Q BEGIN ISOLATION LEVEL SERIALIZABLE | Q SELECT 1");
	hears(a, "C BEGIN | Z T");
	server_hears("");
	ck_assert(relay_is_stopped(relay) && relay_is_quiet(relay));
	ck_assert_int_eq(relay_report(relay)->isolation, ISOLATION_SERIALIZABLE);
	relay_end(relay);
	ck_assert(!relay_report(relay)->has_changed && !relay_report(relay)->has_left_open);
	relay_begin(
		relay, &(struct relay_loan){.transaction = 2, .isolation = ISOLATION_SERIALIZABLE});
	server_hears("<savepoint> | Q SELECT 1");
	server_says("ok | E 40001 | Z E");
	hears(a, ""); /* a retry of its own would have the same snapshot */
	ck_assert_int_eq(relay_report(relay)->state, RELAY_FAILED);
	ck_assert_str_eq(relay_report(relay)->sqlstate, "40001");
}
END_TEST

START_TEST(only_conflicts_that_the_loan_may_have_caused_are_kept_from_the_program)
{
	static const struct {
		struct relay_loan loan;
		bool is_cancelled;
		const char *error, *heard;
	} rows[] = {
		{{.may_repeat = true}, false, "ok | E 40P01", ""},
		{{.may_repeat = false}, false, "ok | E 40P01", "E 40P01"},
		{{.may_repeat = true}, false, "ok | E 40001", "E 40001"},
		{{.may_repeat = true}, false, "ok | E 55P03", "E 55P03"},
		{{.may_repeat = true, .is_batched = true}, false, "ok | E 55P03", ""},
		{{.may_repeat = true}, true, "ok | E 57014", ""},
		{{.may_repeat = true}, false, "ok | E 57014", "E 57014"},
	};
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		struct relay_loan loan = rows[i].loan;
		loan.transaction = 1;
		begin(false);
		relay_end(relay);
		relay_begin(relay, &loan);
		says(a, "P - SELECT 1 | H");
		ck_assert(relay_awaits_server(relay));
		if (rows[i].is_cancelled)
			relay_give_up_wait(relay);
		server_says(rows[i].error);
		hears(a, rows[i].heard);
		ck_assert(relay_is_stopped(relay) == (rows[i].heard[0] == '\0'));
	}
}
END_TEST

/* ---- a Query with several statements --------------------------------------------------------- */

START_TEST(statements_between_verbs_go_to_the_server_together)
{
	begin(false);
	says(a, "Q SELECT 1; SELECT 2; BEGIN; SELECT 3;COMMIT; SELECT 4");
	server_hears("<savepoint> | Q SELECT 1; SELECT 2");
	server_says("ok | C SELECT 1 | C SELECT 1 | Z T");
	server_hears("Q  SELECT 3");
	server_says("C SELECT 1 | Z T");
	server_hears("<release> | <savepoint> | Q  SELECT 4");
	server_says("ok | ok | C SELECT 1 | Z T");
	hears(a, "C SELECT 1 | C SELECT 1 | C BEGIN | C SELECT 1 | C COMMIT | C SELECT 1 | Z I");
}
END_TEST

START_TEST(a_notice_stands_where_the_server_gives_it)
{
	begin(true);
	says(a, "Q INSERT INTO t VALUES (1); SELECT f()");
	server_says("ok | C INSERT 0 1 | N 01000 | T | C SELECT 1 | Z T");
	server_says("2 | N 01000 | C OK | Z T");
	hears(a, "C INSERT 0 1 | N 01000 | T | N 01000 | C SELECT 1 | Z I");
}
END_TEST

START_TEST(the_first_error_ends_a_query)
{
	begin(false);
	says(a, "Q BEGIN; SELECT 1/0; COMMIT; SELECT 2");
	server_says("ok | E 22012 | Z E");
	hears(a, "C BEGIN | E 22012 | Z E");
	server_hears("<savepoint> | Q  SELECT 1/0");
	says(a, "Q ; ");
	hears(a, "I | Z E");
}
END_TEST

/* ---- the extended protocol ------------------------------------------------------------------- */

START_TEST(a_pipeline_from_begin_to_commit_needs_one_sync)
{
	begin(false);
	says(a,
		"P - BEGIN | B - - | E - | P - INSERT INTO t VALUES (1) | B - - | D P - | E - | P "
		"- COMMIT | "
		"B - - | E - | S");
	server_hears("<savepoint> | P - INSERT INTO t VALUES (1) | B - - | D P - | E - | S");
	hears(a, "1 | 2 | C BEGIN");
	server_says("ok | 1 | 2 | n | C INSERT 0 1 | Z T");
	hears(a, "1 | 2 | n | C INSERT 0 1 | 1 | 2 | C COMMIT | Z I");
	server_hears("");
}
END_TEST

START_TEST(an_error_skips_everything_up_to_the_sync)
{
	begin(false);
	says(a, "Q BEGIN | P - SELECT x | H");
	server_hears("<savepoint> | P - SELECT x | H");
	server_says("ok | E 42703");
	server_hears("S");
	server_says("Z E");
	says(a, "B - - | E - | P - COMMIT | B - - | E - | S");
	hears(a, "C BEGIN | Z T | E 42703 | Z E");
	server_hears("");
}
END_TEST

START_TEST(an_error_of_the_relay_comes_behind_earlier_answers)
{
	begin(false);
	set_encoding(a, "SJIS");
	says(a, "P one SELECT 1 | P two SELECT '\x95\\' | S");
	server_says("ok | ok | 1 | Z T");
	hears(a, "1 | E 0A000 | Z I");
}
END_TEST

START_TEST(prepared_commits_are_executed_many_times)
{
	begin(false);
	says(a, "P go COMMIT | D S go | S");
	hears(a, "1 | t | n | Z I");
	says(a, "Q BEGIN | B - go | E - | S | Q BEGIN | B - go | E - | C S go | S | B - go | S");
	hears(a, "C BEGIN | Z T | 2 | C COMMIT | Z I | C BEGIN | Z T | 2 | C COMMIT | 3 | Z I");
	server_hears("<savepoint> | B - go | S"); /* which may be one that SQL has prepared */
}
END_TEST

START_TEST(a_copy_swallows_the_sync_that_came_before_its_data)
{
	begin(true);
	says(a, "P - COPY t FROM STDIN | B - - | E - | S | d one | d two | c | S");
	server_hears("<savepoint> | P - COPY t FROM STDIN | B - - | E - | S");
	server_says("ok | 1 | 2 | G");
	server_hears("d | d | c | S");
	server_says("C COPY 2 | Z T");
	hears(a, "1 | 2 | G | C COPY 2");
	server_hears("<immediate> | S");
	server_says("ok | Z T");
	hears(a, "Z I");
}
END_TEST

START_TEST(a_copy_fails_that_its_message_does_not_end)
{
	begin(false);
	says(a, "Q COPY t FROM STDIN | d one");
	ck_assert(!relay_is_quiet(relay));
	server_says("ok | G");
	server_hears("<savepoint> | Q COPY t FROM STDIN | d");
	ck_assert(relay_is_quiet(relay));
	relay_end(relay);
	ck_assert(!relay_is_quiet(relay) && relay_report(relay)->has_left_open);
	server_hears("f");
	server_says("E 57014 | Z E");
	server_hears("<undo> | <release> | S");
	server_says("ok | ok | Z T");
	ck_assert(relay_is_quiet(relay));
	script_lend(2);
	hears(a, "G | E 57014 | Z I");
}
END_TEST

START_TEST(an_error_of_a_program_that_has_gone_is_no_failure_of_inboxd)
{
	begin(false);
	says(a, "Q BEGIN | Q COPY t FROM STDIN");
	server_hears("<savepoint> | Q COPY t FROM STDIN");
	relay_disconnect(a);
	relay_end(relay);
	server_says("ok | G");
	server_hears("f");
	server_says("E 57014 | Z E");
	server_hears("<undo> | S");
	server_says("ok | Z T");
	server_hears("<count> | <undo> | <release> | <count_again> | S");
	server_says("ok | ok | ok | ok | Z T");
	ck_assert(relay_is_quiet(relay) && relay_report(relay)->has_left_open);
	ck_assert_int_eq(relay_report(relay)->state, RELAY_RUNS);
}
END_TEST

START_TEST(copy_data_without_a_copy_is_ignored)
{
	begin(false);
	says(a, "d x | c | P - SELECT 1 | d x | f | S");
	server_hears("<savepoint> | P - SELECT 1 | S");
	server_says("ok | 1 | Z T");
	hears(a, "1 | Z I");
}
END_TEST

/* ---- several connections --------------------------------------------------------------------- */

START_TEST(a_transaction_that_only_reads_does_not_stand_below_others)
{
	begin(false);
	says(a, "Q BEGIN | Q SELECT 1");
	server_says("ok | C SELECT 1 | Z T");
	says(b, "Q INSERT INTO t VALUES (1)");
	server_hears("<savepoint> | Q SELECT 1 | <footprint> | S");
	server_says("done | Z T");
	server_hears("<release> | <savepoint> | Q INSERT INTO t VALUES (1)");
	server_says("ok | ok | C INSERT 0 1 | Z T");
	says(a, "Q ROLLBACK");
	relay_end(relay);
	server_hears("");
	ck_assert_ptr_null(relay_report(relay)->reason);
	ck_assert(!relay_report(relay)->has_left_open);
}
END_TEST

START_TEST(one_connection_waits_while_another_has_the_turn)
{
	begin(false);
	says(a, "Q SELECT 1");
	says(b, "Q SELECT 2 | Q SELECT 3");
	server_hears("<savepoint> | Q SELECT 1");
	says(a, "Q SELECT 4");
	server_hears("");
	server_says("ok | C SELECT 1 | Z T");
	server_hears("<release> | <savepoint> | Q SELECT 2");
	server_says("ok | ok | C SELECT 1 | Z T");
	server_hears("<release> | <savepoint> | Q SELECT 4");
	hears(a, "C SELECT 1 | Z I");
	hears(b, "C SELECT 1 | Z I");
}
END_TEST

START_TEST(a_series_left_open_by_a_flush_keeps_nobody_waiting)
{
	begin(false);
	says(a, "P one SELECT 1 | H");
	server_says("ok | 1");
	says(b, "Q SELECT 2");
	server_hears("<savepoint> | P one SELECT 1 | H | <release> | <savepoint> | Q SELECT 2");
	server_says("ok | ok | C SELECT 1 | Z T");
	hears(b, "C SELECT 1 | Z I");
	says(a, "S");
	hears(a, "1 | Z I");
}
END_TEST

START_TEST(a_series_left_open_without_a_flush_does_neither)
{
	begin(false);
	says(a, "P one SELECT 1 | B - one");
	says(b, "Q SELECT 2");
	server_hears("<savepoint> | P one SELECT 1 | B - one | H");
	server_says("ok | 1 | 2");
	server_hears("<release> | <savepoint> | Q SELECT 2");
	server_says("ok | ok | C SELECT 1 | Z T");
	hears(b, "C SELECT 1 | Z I");
	says(a, "E - | S"); /* its unnamed portal is gone */
	server_says("Z T");
	hears(a, "1 | 2 | E 34000 | Z I");
}
END_TEST

START_TEST(a_connection_waits_for_a_transaction_until_that_ends_or_stays_idle)
{
	begin(false);
	says(a, "Q BEGIN | Q INSERT INTO t VALUES (1)");
	server_says("ok | C INSERT 0 1 | Z T");
	says(b, "Q INSERT INTO t VALUES (2)");
	server_says("done | Z T");
	server_hears("<savepoint> | Q INSERT INTO t VALUES (1) | <footprint> | S");
	ck_assert(!relay_is_quiet(relay));
	ck_assert_uint_eq(relay_deadline_ms(relay), 100);
	says(a, "Q COMMIT");
	server_hears("<release> | <savepoint> | Q INSERT INTO t VALUES (2)");

	begin(false);
	says(a, "Q BEGIN | Q INSERT INTO t VALUES (1)");
	server_says("ok | C INSERT 0 1 | Z T");
	says(b, "Q INSERT INTO t VALUES (2)");
	server_says("done | Z T");
	server_hears("<savepoint> | Q INSERT INTO t VALUES (1) | <footprint> | S");
	relay_tick(relay, 99);
	server_hears("");
	relay_tick(relay, 100);
	server_says("ok | C INSERT 0 1 | Z T");
	server_says("done | Z T");
	server_hears("<savepoint> | Q INSERT INTO t VALUES (2) | <footprint> | S");
	ck_assert_uint_lt(relay_report(relay)->patience_ms, 100);
	ck_assert_ptr_null(relay_report(relay)->reason);
	says(a, "Q ROLLBACK");
	ck_assert_ptr_nonnull(relay_report(relay)->reason);
}
END_TEST

START_TEST(equal_names_on_two_connections_do_not_meet)
{
	begin(false);
	says(a, "P x SELECT 1 | S");
	server_hears("<savepoint> | P x SELECT 1 | S");
	server_says("ok | 1 | Z T");
	says(b, "P x SELECT 2 | B - x | E - | S");
	server_hears("<release> | <savepoint> | P inboxd_1_renamed SELECT 2 | B - inboxd_1_renamed "
		     "| E - | S");
	server_says("ok | ok | 1 | 2 | C SELECT 1 | Z T");
	says(b, "X");
	says(a, "B - x | S");
	server_hears("<release> | C S inboxd_1_renamed | <reset> | <savepoint> | B - x | S");
}
END_TEST

/* A driver learns from that error that it must prepare its statement again. */
START_TEST(a_name_that_only_another_connection_has_does_not_exist)
{
	static const char *const uses[][2] = {{"B - x | E - | S", "E 26000 | Z I"},
		{"D S x | S", "E 26000 | Z I"}, {"Q EXECUTE x", "E 26000 | Z I"},
		{"D P c | S", "E 34000 | Z I"}, {"E c | S", "E 34000 | Z I"},
		{"Q FETCH c", "E 34000 | Z I"}};
	for (size_t i = 0; i < sizeof uses / sizeof uses[0]; i++) {
		begin(false);
		says(a, "Q BEGIN");
		says(a, "P x SELECT 1 | B c x | S");
		server_says("ok | 1 | 2 | Z T");
		says(b, uses[i][0]);
		hears(b, uses[i][1]);
	}
}
END_TEST

START_TEST(execute_does_not_run_the_statement_of_another_connection_with_the_same_name)
{
	begin(false);
	says(a, "P x SELECT 1 | S");
	server_says("ok | 1 | Z T");
	says(b, "P x SELECT 2 | S");
	server_says("ok | ok | 1 | Z T");
	says(b, "Q EXECUTE x");
	ck_assert_ptr_nonnull(relay_report(relay)->reason);
	ck_assert_ptr_nonnull(strstr(relay_report(relay)->reason, "the same name"));
}
END_TEST

START_TEST(the_unnamed_statement_is_sent_again_when_another_took_its_place)
{
	begin(false);
	says(a, "P - SELECT 1 | S");
	server_says("ok | 1 | Z T");
	says(b, "Q SELECT 2");
	server_says("ok | ok | C SELECT 1 | Z T");
	hears(a, "1 | Z I");
	server_hears("<savepoint> | P - SELECT 1 | S | <release> | <savepoint> | Q SELECT 2");
	says(a, "B - - | E - | S");
	server_hears("<release> | <savepoint> | P - SELECT 1 | B - - | E - | S");
	server_says("ok | ok | 1 | 2 | C SELECT 1 | Z T");
	hears(a, "2 | C SELECT 1 | Z I");
}
END_TEST

START_TEST(the_unnamed_statement_is_sent_again_when_an_error_or_a_message_has_come_between)
{
	begin(false);
	says(a, "P - SELECT 1 | S");
	server_says("ok | 1 | Z T");
	says(b, "P - SELECT 2 | S");
	server_says("ok | ok | 1 | Z T");
	says(a, "B - missing | B - - | E - | S");
	server_says("ok | ok | E 26000 | Z E"); /* what stands behind it is skipped */
	hears(a, "1 | Z I | E 26000 | Z I");
	relay_wrote(relay, NULL, relay_output(relay, NULL).size);
	says(a, "B - - | S");
	server_hears("<undo> | P - SELECT 1 | B - - | S");
	server_says("ok | 1 | 2 | Z T");
	relay_end(relay);
	script_lend(3);
	says(a, "B - - | S");
	server_hears("<savepoint> | P - SELECT 1 | B - - | S");
}
END_TEST

/* ---- the end --------------------------------------------------------------------------------- */

START_TEST(a_connection_that_ends_inside_a_transaction_is_reported_if_it_has_written)
{
	begin(false);
	says(a, "Q BEGIN | Q SELECT 1");
	server_says("ok | C SELECT 1 | Z T");
	says(a, "X");
	ck_assert(relay_is_over(a));
	ck_assert(!relay_report(relay)->has_left_open);
	says(b, "Q BEGIN | Q INSERT INTO t VALUES (1)");
	server_says("ok | ok | ok | ok | done | done | ok | C INSERT 0 1 | Z T");
	ck_assert(!relay_report(relay)->has_left_open);
	relay_disconnect(b);
	ck_assert(relay_report(relay)->has_left_open);
}
END_TEST

/* Behind a SELECT; each savepoint that has written is a row. */
START_TEST(what_functions_wrote_in_a_transaction_left_open_is_asked_of_the_server)
{
	begin(false);
	says(a, "Q BEGIN; SELECT book(1)");
	server_hears("<savepoint> | Q  SELECT book(1)");
	server_says("ok | C SELECT 1 | Z T");
	relay_disconnect(a);
	relay_end(relay);
	server_hears("<count> | <undo> | <release> | <count_again> | S");
	ck_assert(!relay_is_quiet(relay));
	server_says("2 | C SELECT 2 | ok | ok | 2 | C SELECT 1 | Z T");
	ck_assert(relay_is_quiet(relay) && relay_report(relay)->has_left_open);

	script_lend(2);
	says(b, "Q BEGIN; SELECT 1");
	server_hears("<reset> | <savepoint> | Q  SELECT 1");
	server_says("done | ok | C SELECT 1 | Z T");
	relay_end(relay);
	server_hears("<count> | <release> | <count_again> | S");
	server_says("2 | C SELECT 1 | ok | 2 | C SELECT 1 | Z T");
	ck_assert(relay_is_quiet(relay) && !relay_report(relay)->has_left_open);
}
END_TEST

START_TEST(what_a_savepoint_has_undone_is_not_left_open)
{
	begin(false);
	says(a, "Q BEGIN; SELECT 1; SAVEPOINT s; INSERT INTO t VALUES (1)");
	server_hears("<savepoint> | Q  SELECT 1");
	server_says("ok | C SELECT 1 | Z T");
	server_hears("<savepoint> | Q  INSERT INTO t VALUES (1)");
	server_says("ok | E 23505 | Z E");
	says(a, "Q ROLLBACK TO s");
	relay_end(relay);
	server_hears("<undo> | <count_tables> | <release> | <release> | <count_again> | S");
}
END_TEST

START_TEST(nothing_is_asked_where_nothing_can_be_left)
{
	static const char *const texts[] = {"Q SELECT book(1)", "Q BEGIN; SELECT book(1); COMMIT",
		"Q BEGIN; SELECT book(1); ROLLBACK", "Q BEGIN; SET a.b = 'c'",
		"Q BEGIN READ ONLY; SELECT 1"};
	for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
		begin(false);
		says(a, texts[i]);
		server_says(i < 4 ? "ok | C SELECT 1 | Z T" : "ok | ok | C SELECT 1 | Z T");
		relay_wrote(relay, NULL, relay_output(relay, NULL).size);
		relay_end(relay);
		ck_assert_ptr_null(memmem(relay_output(relay, NULL).data,
			relay_output(relay, NULL).size, "count", 5));
	}
}
END_TEST

START_TEST(what_was_sent_before_the_end_is_done)
{
	begin(false);
	says(a, "Q INSERT INTO t VALUES (1) | Q INSERT INTO t VALUES (2) | X");
	relay_disconnect(a);
	server_hears("<savepoint> | Q INSERT INTO t VALUES (1)");
	ck_assert(!relay_is_quiet(relay));
	server_says("ok | C INSERT 0 1 | Z T");
	server_hears("<release> | <savepoint> | Q INSERT INTO t VALUES (2)");
	server_says("ok | ok | C INSERT 0 1 | Z T");
	ck_assert(relay_is_quiet(relay));
	ck_assert(!relay_report(relay)->has_left_open);
}
END_TEST

START_TEST(a_message_ends_without_a_trip_unless_something_must_be_undone)
{
	begin(false);
	says(a, "Q INSERT INTO t VALUES (1)");
	server_hears("<savepoint> | Q INSERT INTO t VALUES (1)");
	server_says("ok | C INSERT 0 1 | Z T");
	relay_end(relay);
	ck_assert(relay_is_quiet(relay));
	script_lend(1);
	says(a, "Q SELECT 1/0");
	server_hears("<release> | <savepoint> | Q SELECT 1/0");
	server_says("ok | ok | E 22012 | Z E");
	relay_end(relay);
	server_hears("<undo> | <release> | S");
	server_says("ok | ok | Z T");
	script_lend(2);
	says(a, "Q SELECT 1");
	server_hears("<savepoint> | Q SELECT 1");
}
END_TEST

/* The worker has to write there. */
START_TEST(no_message_leaves_the_transaction_read_only)
{
	begin(false);
	says(a, "Q BEGIN READ ONLY | Q SELECT 1");
	server_hears("<savepoint> | <read_only> | Q SELECT 1");
	server_says("ok | ok | C SELECT 1 | Z T");
	relay_end(relay);
	server_hears("<release> | S");
}
END_TEST

START_TEST(settings_that_a_rollback_changes_are_known_before_anything_else)
{
	begin(false);
	says(a, "Q BEGIN | Q SET standard_conforming_strings = off");
	server_says("row standard_conforming_strings,on | ok | C SET | Z T");
	server_says("row standard_conforming_strings,off | Z T");
	hears(a, "C BEGIN | Z T | C SET | S standard_conforming_strings | Z T");
	server_hears("<get> | <savepoint> | Q SET standard_conforming_strings = off | <get> | S");
	says(a, "Q ROLLBACK | Q SELECT 'a\\'; COMMIT; --'");
	hears(a, "C ROLLBACK | S standard_conforming_strings | Z I");
	server_hears("<undo> | <release> | <set> | <savepoint> | Q SELECT 'a\\'");
}
END_TEST

START_TEST(settings_that_libpq_relies_on_are_put_back_and_come_again)
{
	begin(false);
	set_encoding(a, "LATIN1");
	hears(b, "");
	relay_end(relay);
	server_hears("<release> | <set> | S");
	server_says("ok | done | S client_encoding UTF8 | Z T");
	hears(a, "");
	ck_assert(relay_is_quiet(relay) && relay_report(relay)->has_settings);
	script_lend(2);
	says(a, "Q SELECT 1");
	server_hears("<set> | <savepoint> | Q SELECT 1");
}
END_TEST

START_TEST(the_client_encoding_of_one_program_does_not_reach_the_next)
{
	begin(false);
	set_encoding(a, "LATIN1");
	relay_disconnect(a);
	says(b, "Q SELECT 1");
	server_hears("<release> | <reset> | <set> | <savepoint> | Q SELECT 1");
	hears(b, "");
}
END_TEST

static struct relay_client *start_with(const char *options)
{
	return script_start((const char *const[]){
		"user", "shop", "database", "shopdb", "options", options, NULL});
}

START_TEST(a_start_may_say_what_transactions_are_like)
{
	begin(false);
	struct relay_client *c = start_with("-c default_transaction_read_only=1");
	server_hears("<savepoint> | <force> | <get> | <undo> | <release> | S");
	server_says("ok | done | row default_transaction_read_only,on | ok | ok | Z T");
	says(c, "Q SELECT 1");
	server_hears("<savepoint> | <read_only> | Q SELECT 1");
}
END_TEST

START_TEST(between_messages_programs_may_read)
{
	begin(false);
	relay_end(relay);
	ck_assert(relay_is_quiet(relay) && !relay_is_wanted(relay));
	says(a, "Q SELECT 1");
	ck_assert(relay_is_wanted(relay));
	script_lend(0);
	server_hears("<begin> | <savepoint> | <read_only> | Q SELECT 1");
	server_says("ok | ok | ok | C SELECT 1 | Z T");
	hears(a, "C SELECT 1 | Z I");
	server_hears("<release> | <commit> | S");
	ck_assert(!relay_is_quiet(relay));
	server_says("ok | ok | Z I");
	ck_assert(relay_is_quiet(relay));
	ck_assert_int_eq(relay_report(relay)->state, RELAY_RUNS);
	relay_end(relay);
	ck_assert(!relay_is_wanted(relay));
	relay_disconnect(a);
	ck_assert(relay_is_wanted(relay));
}
END_TEST

/* ---- what goes wrong ------------------------------------------------------------------------- */

START_TEST(an_operation_that_fails_fails_the_message)
{
	begin(false);
	says(a, "Q INSERT INTO t VALUES (1)");
	server_hears("<savepoint> | Q INSERT INTO t VALUES (1)");
	server_says("2 | E 57014");
	server_hears("S");
	ck_assert_int_eq(relay_report(relay)->state, RELAY_FAILED);
	ck_assert_str_eq(relay_report(relay)->sqlstate, "57014");
	relay_end(relay);
	ck_assert(!relay_is_quiet(relay));
	server_says("Z E");
	ck_assert(relay_is_quiet(relay));
}
END_TEST

START_TEST(the_end_of_the_session_keeps_its_sqlstate)
{
	begin(false);
	says(a, "Q SELECT 1");
	server_says("ok | E!57P01");
	ck_assert_int_eq(relay_report(relay)->state, RELAY_LOST);
	ck_assert_str_eq(relay_report(relay)->sqlstate, "57P01");
	ck_assert_ptr_nonnull(relay_report(relay)->reason);
}
END_TEST

START_TEST(the_last_error_stays_until_something_else_succeeds)
{
	begin(false);
	says(a, "Q BEGIN | Q INSERT INTO t VALUES (1)");
	server_says("ok | E 23505 | Z E");
	says(a, "Q SELECT 1 | Q ROLLBACK");
	ck_assert_str_eq(relay_report(relay)->last_error, "23505");
	says(b, "Q SELECT 1");
	server_says("ok | C SELECT 1 | Z T");
	ck_assert_str_eq(relay_report(relay)->last_error, "");
	relay_end(relay);
	ck_assert(!relay_report(relay)->has_left_failed);
}
END_TEST

START_TEST(a_failed_transaction_that_nobody_ends_is_reported)
{
	begin(false);
	says(a, "Q BEGIN | Q INSERT INTO t VALUES (1)");
	server_says("ok | E 23505 | Z E");
	says(a, "X");
	relay_end(relay);
	ck_assert(relay_report(relay)->has_left_failed);
}
END_TEST

START_TEST(a_commit_of_a_failed_transaction_is_reported)
{
	begin(false);
	says(a, "Q BEGIN | Q INSERT INTO t VALUES (1)");
	server_says("ok | E 23505 | Z E");
	says(a, "Q COMMIT | X");
	relay_end(relay);
	ck_assert(relay_report(relay)->has_left_failed);
	ck_assert_str_eq(relay_report(relay)->last_error, "23505");
}
END_TEST

START_TEST(a_transaction_that_something_ended_is_noticed)
{
	begin(false);
	says(a, "Q SELECT 1");
	server_says("ok | C SELECT 1 | Z I");
	ck_assert_int_eq(relay_report(relay)->state, RELAY_ENDED);
}
END_TEST

static void add_event(void *arg, struct bytes statement, struct bytes outcome)
{
	buf_add_str(arg, outcome.data != NULL ? " -> " : "\n");
	buf_add(arg, statement.data, statement.size);
	buf_add(arg, outcome.data, outcome.size);
}

START_TEST(whoever_watches_hears_of_statements_and_then_of_their_outcome)
{
	struct buf told = {0};
	begin(true);
	relay_set_trace(relay, add_event, &told);
	says(a,
		"Q BEGIN; INSERT INTO t VALUES (1) | P - COMMIT | B - - | E - | S | Q ROLLBACK TO "
		"s");
	server_says("ok | C INSERT 0 1 | Z T");
	server_says("ok | Z T");
	ck_assert_str_eq(buf_str(&told),
		"\nBEGIN -> BEGIN\n INSERT INTO t VALUES (1) -> INSERT 0 1\nCOMMIT -> COMMIT"
		"\nROLLBACK TO s -> 25P01 ROLLBACK TO SAVEPOINT can only be used in "
		"transaction "
		"blocks");
	buf_done(&told);
}
END_TEST

START_TEST(no_program_executes_the_statements_of_inboxd)
{
	begin(false);
	says(a,
		"Q EXECUTE inboxd_commit | Q execute \"inboxd_1\"(2) | Q PREPARE inboxd_1 AS "
		"SELECT 1");
	hears(a, "E 42939 | Z I | E 42939 | Z I | E 42939 | Z I");
	server_hears("");
	says(a, "Q EXECUTE mine");
	server_hears("<savepoint> | Q EXECUTE mine");
}
END_TEST

START_TEST(an_unknown_message_ends_its_connection_alone)
{
	begin(false);
	says(a, "y what | Q SELECT 1");
	hears(a, "E 08P01");
	ck_assert(relay_is_over(a));
	says(b, "Q BEGIN");
	hears(b, "C BEGIN | Z T");
	relay_receive(relay, b, bytes_of("Q\xff\xff\xff\xff", 5));
	hears(b, "E 08P01");
	ck_assert(relay_is_over(b));
}
END_TEST

START_TEST(whoever_asks_for_a_newer_protocol_is_told_which_one_is_spoken)
{
	static const char startup[] = "\0\0\0\x23\0\x03\0\x02user\0shop\0database\0shopdb\0";
	static const char answer[] = "v\0\0\0\x0c\0\x03\0\0\0\0\0\0R";
	script_begin(false);
	a = relay_connect(relay);
	relay_receive(relay, a, bytes_of(startup, sizeof startup));
	ck_assert_uint_gt(relay_output(relay, a).size, sizeof answer);
	ck_assert_mem_eq(relay_output(relay, a).data, answer, sizeof answer - 1);
}
END_TEST

START_TEST(a_program_that_does_not_read_stops_the_server)
{
	static char row[100000];
	begin(false);
	says(a, "Q SELECT 1");
	memset(row, 'x', sizeof row - 1);
	row[0] = 'D';
	row[1] = ' ';
	server_says("ok | T");
	for (int i = 0; i < 10; i++)
		server_says(row);
	ck_assert(relay_reads(relay, NULL));
	for (int i = 0; i < 2; i++)
		server_says(row);
	ck_assert(!relay_reads(relay, NULL));
	relay_wrote(relay, a, relay_output(relay, a).size);
	ck_assert(relay_reads(relay, NULL));
}
END_TEST

UNIT_SUITE("relay/relay", whoever_asks_for_a_newer_protocol_is_told_which_one_is_spoken,
	whoever_watches_hears_of_statements_and_then_of_their_outcome,
	a_transaction_takes_as_many_trips_as_it_has_statements,
	a_rollback_undoes_what_was_done_since_its_begin,
	each_statement_outside_a_transaction_stands_alone,
	a_failed_transaction_answers_nothing_until_it_ends,
	a_commit_runs_deferred_constraints_once_and_the_next_statement_defers_them,
	a_commit_that_violates_a_deferred_constraint_fails_and_ends_the_transaction,
	outside_a_transaction_deferred_constraints_cost_no_trip,
	savepoints_of_the_program_need_no_trip, warnings_tell_what_is_out_of_place,
	a_read_only_transaction_is_one,
	a_higher_isolation_level_waits_for_a_transaction_that_has_it,
	only_conflicts_that_the_loan_may_have_caused_are_kept_from_the_program,
	statements_between_verbs_go_to_the_server_together,
	a_notice_stands_where_the_server_gives_it, the_first_error_ends_a_query,
	a_pipeline_from_begin_to_commit_needs_one_sync, an_error_skips_everything_up_to_the_sync,
	prepared_commits_are_executed_many_times,
	an_error_of_the_relay_comes_behind_earlier_answers,
	a_copy_swallows_the_sync_that_came_before_its_data,
	a_copy_fails_that_its_message_does_not_end, a_start_may_say_what_transactions_are_like,
	copy_data_without_a_copy_is_ignored,
	an_error_of_a_program_that_has_gone_is_no_failure_of_inboxd,
	a_transaction_that_only_reads_does_not_stand_below_others,
	one_connection_waits_while_another_has_the_turn,
	a_series_left_open_by_a_flush_keeps_nobody_waiting,
	a_series_left_open_without_a_flush_does_neither,
	a_connection_waits_for_a_transaction_until_that_ends_or_stays_idle,
	equal_names_on_two_connections_do_not_meet,
	a_name_that_only_another_connection_has_does_not_exist,
	execute_does_not_run_the_statement_of_another_connection_with_the_same_name,
	the_unnamed_statement_is_sent_again_when_another_took_its_place,
	the_unnamed_statement_is_sent_again_when_an_error_or_a_message_has_come_between,
	a_connection_that_ends_inside_a_transaction_is_reported_if_it_has_written,
	what_functions_wrote_in_a_transaction_left_open_is_asked_of_the_server,
	what_a_savepoint_has_undone_is_not_left_open, nothing_is_asked_where_nothing_can_be_left,
	what_was_sent_before_the_end_is_done,
	a_message_ends_without_a_trip_unless_something_must_be_undone,
	no_message_leaves_the_transaction_read_only,
	settings_that_a_rollback_changes_are_known_before_anything_else,
	settings_that_libpq_relies_on_are_put_back_and_come_again,
	the_client_encoding_of_one_program_does_not_reach_the_next,
	between_messages_programs_may_read, an_operation_that_fails_fails_the_message,
	the_end_of_the_session_keeps_its_sqlstate, a_transaction_that_something_ended_is_noticed,
	no_program_executes_the_statements_of_inboxd,
	the_last_error_stays_until_something_else_succeeds,
	a_failed_transaction_that_nobody_ends_is_reported,
	a_commit_of_a_failed_transaction_is_reported, an_unknown_message_ends_its_connection_alone,
	a_program_that_does_not_read_stops_the_server)
