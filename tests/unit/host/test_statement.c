/* SPDX-License-Identifier: MIT */
#include "host/session/statement.h"

#include "unit.h"

static void is(const char *sql, enum sql_verb verb, const char *name)
{
	struct statement s = statement_parse(sql);
	ck_assert_msg(s.verb == verb, "%s is %d", sql, (int)s.verb);
	ck_assert_str_eq(s.name, name);
}

enum treatment { PLAIN, STATE, CONTROL, EMPTY };

static enum treatment treatment_of(const char *sql)
{
	struct statement s = statement_parse(sql);
	if (s.error != NULL)
		return strstr(s.error, "the transaction belongs to inboxd") != NULL ? CONTROL
										    : EMPTY;
	return s.leaves_state ? STATE : PLAIN;
}

static void all_are(enum treatment wanted, const char *const *texts, size_t n)
{
	for (size_t i = 0; i < n; i++)
		ck_assert_msg(treatment_of(texts[i]) == wanted, "\"%s\" is taken for %d, not %d",
			texts[i], (int)treatment_of(texts[i]), (int)wanted);
}
#define ALL_ARE(treatment, ...)                                               \
	do {                                                                  \
		static const char *const texts_[] = {__VA_ARGS__};            \
		all_are(treatment, texts_, sizeof texts_ / sizeof texts_[0]); \
	} while (0)

START_TEST(whatever_ends_or_begins_a_transaction_is_refused)
{
	ALL_ARE(CONTROL, "BEGIN", "begin", "BeGiN;", "BEGIN WORK", "START TRANSACTION", "COMMIT",
		"commit and chain", "COMMIT PREPARED 'x'", "END", "end;", "ABORT", "ROLLBACK",
		"rollback work", "ROLLBACK TRANSACTION", "ROLLBACK AND CHAIN",
		"ROLLBACK PREPARED 'x'", "PREPARE TRANSACTION 'x'", "prepare\ttransaction'x'");
}
END_TEST

START_TEST(nothing_hides_a_verb)
{
	ALL_ARE(CONTROL, "  \t\r\n\f COMMIT", ";COMMIT", " ; ;; commit", "-- why\nCOMMIT",
		"-- why\rCOMMIT", "-- one\n-- two\n  COMMIT", "/* why */COMMIT", "/**/COMMIT",
		"/* a /* b */ c */ COMMIT", "/*/**/*/COMMIT", "/***/ COMMIT", "/* -- */ COMMIT",
		"-- /*\nCOMMIT", "ROLLBACK/**/;", "ROLLBACK -- to savepoint a\n", "COMMIT/* to */",
		"PREPARE /* x */ TRANSACTION 'x'", "--\nCOMMIT");
}
END_TEST

START_TEST(a_comment_hides_what_is_inside_it)
{
	ALL_ARE(PLAIN, "/* COMMIT */ SELECT 1", "-- COMMIT\nSELECT 1",
		"/* /* */ COMMIT */ SELECT 1", "/", "-");
	ALL_ARE(EMPTY, "/* COMMIT", "-- COMMIT", "/* /* COMMIT */", "", " ", ";", "--", "/*",
		" -- nothing\n/* at /* all */ */ ;");
}
END_TEST

START_TEST(a_word_that_only_begins_like_a_verb_is_none)
{
	ALL_ARE(PLAIN, "beginning", "begin_work()", "commits", "COMMIT2", "ending", "end_1",
		"aborted", "starting", "settings", "rollbacks", "prepared", "calls", "doing",
		"loader", "resets", "END\xc3\xa9");
}
END_TEST

START_TEST(savepoints_are_the_handlers_own)
{
	ALL_ARE(PLAIN, "SAVEPOINT a", "RELEASE a", "RELEASE SAVEPOINT a", "ROLLBACK TO a",
		"rollback to savepoint a", "ROLLBACK WORK TO SAVEPOINT a",
		"ROLLBACK TRANSACTION TO a", "ROLLBACK/* all of it */TO a",
		"ROLLBACK -- work\nTO a");
	ALL_ARE(CONTROL, "ROLLBACK TOMORROW", "ROLLBACK TRANSACTION WORK TO a");
}
END_TEST

START_TEST(plain_statements_leave_nothing_behind)
{
	ALL_ARE(PLAIN, "SELECT 1", "INSERT INTO t VALUES ($1)", "UPDATE t SET a = 1",
		"WITH x AS (SELECT 1) INSERT INTO t SELECT * FROM x",
		"WITH commit AS (DELETE FROM t RETURNING *) SELECT * FROM commit",
		"(SELECT 1) UNION (SELECT 2)", "VALUES (1)", "TABLE t",
		"MERGE INTO t USING s ON true WHEN MATCHED THEN DELETE", "CREATE TABLE t (a int)",
		"NOTIFY c, 'x'", "LOCK TABLE t", "TRUNCATE t", "SELECT 'x'; -- COMMIT");
}
END_TEST

START_TEST(what_is_undone_between_any_two_messages_is_plain)
{
	ALL_ARE(PLAIN, "SET LOCAL work_mem = '1GB'", "set local statement_timeout to 0",
		"SET/**/LOCAL lock_timeout = 1", "SET LOCAL role x",
		"SET LOCAL transactional.x = 1", "SET work_mem = '1GB'", "SET TIME ZONE 'UTC'",
		"SET search_path = x", "SET ROLE x", "SET SESSION AUTHORIZATION x", "RESET ALL",
		"SET LOCALE = 1", "CREATE TEMP TABLE t (a int)", "SELECT pg_advisory_lock(1)",
		"SELECT set_config('a.b', 'c', false)", "DO $$ BEGIN END $$", "CALL p()");
}
END_TEST

START_TEST(what_the_transaction_is_cannot_be_set_by_any_spelling)
{
	ALL_ARE(CONTROL, "SET TRANSACTION READ ONLY",
		"set transaction isolation level serializable", "SET LOCAL TRANSACTION READ ONLY",
		"SET SESSION TRANSACTION READ WRITE",
		"SET SESSION CHARACTERISTICS AS TRANSACTION READ WRITE",
		"SET LOCAL SESSION CHARACTERISTICS AS TRANSACTION READ WRITE",
		"SET transaction_read_only = on", "SET LOCAL transaction_read_only TO on",
		"SET LOCAL \"transaction_read_only\" TO on",
		"SET transaction_isolation = 'serializable'",
		"SET SESSION transaction_deferrable = on", "SET -- local\nTRANSACTION READ ONLY");
}
END_TEST

START_TEST(what_is_not_is_noticed)
{
	ALL_ARE(STATE, "DISCARD ALL", "LISTEN c", "UNLISTEN *", "PREPARE p AS SELECT 1",
		"DEALLOCATE p", "DECLARE c CURSOR WITH HOLD FOR SELECT 1", "LOAD 'x'",
		"SET CONSTRAINTS ALL DEFERRED", "set constraints a, b immediate");
}
END_TEST

START_TEST(copy_has_a_way_of_its_own)
{
	is("\n copy t FROM STDIN", SQL_VERB_COPY, "");
	ck_assert(strstr(statement_parse("COPY t FROM STDIN").error, "copy_begin") != NULL);
	is("copyright()", SQL_VERB_OTHER, "");
}
END_TEST

START_TEST(takes_the_names_of_savepoints_as_postgresql_does)
{
	is("SAVEPOINT Here", SQL_VERB_SAVEPOINT, "here");
	is("savepoint \"He\"\"re\"", SQL_VERB_SAVEPOINT, "He\"re");
	is("RELEASE here;", SQL_VERB_RELEASE, "here");
	is("RELEASE SAVEPOINT here", SQL_VERB_RELEASE, "here");
	is("ROLLBACK TO here", SQL_VERB_ROLLBACK_TO, "here");
	is("ROLLBACK WORK TO SAVEPOINT here", SQL_VERB_ROLLBACK_TO, "here");
	is("rollback transaction/**/to/**/savepoint/**/here", SQL_VERB_ROLLBACK_TO, "here");
	is("SAVEPOINT a234567890b234567890c234567890d234567890e234567890f234567890g234567890",
		SQL_VERB_SAVEPOINT,
		"a234567890b234567890c234567890d234567890e234567890f234567890g23");
}
END_TEST

static bool allows(struct buf *s, const char *sql)
{
	struct statement statement = statement_parse(sql);
	if (!savepoints_allow(s, &statement))
		return false;
	savepoints_note(s, &statement);
	return true;
}

START_TEST(goes_back_to_own_savepoints_only)
{
	struct buf s = {0};
	ck_assert(!allows(&s, "ROLLBACK TO a"));
	ck_assert(allows(&s, "SAVEPOINT a"));
	ck_assert(allows(&s, "ROLLBACK TO a"));
	ck_assert(allows(&s, "ROLLBACK TO a"));
	ck_assert(!allows(&s, "ROLLBACK TO \"A\""));
	ck_assert(allows(&s, "SAVEPOINT b"));
	ck_assert(allows(&s, "SAVEPOINT c"));
	/* Going back undoes those behind. */
	ck_assert(allows(&s, "ROLLBACK TO b"));
	ck_assert(!allows(&s, "RELEASE c"));
	ck_assert(allows(&s, "RELEASE a"));
	ck_assert(!allows(&s, "ROLLBACK TO b"));
	/* The message before had one: the next has not. */
	ck_assert(allows(&s, "SAVEPOINT a"));
	buf_clear(&s);
	ck_assert(!allows(&s, "RELEASE a"));
	buf_done(&s);
}
END_TEST

START_TEST(a_savepoint_hides_an_older_one_of_its_name)
{
	struct buf s = {0};
	ck_assert(allows(&s, "SAVEPOINT a"));
	ck_assert(allows(&s, "SAVEPOINT a"));
	ck_assert(allows(&s, "RELEASE a"));
	ck_assert(allows(&s, "RELEASE a"));
	ck_assert(!allows(&s, "RELEASE a"));
	buf_done(&s);
}
END_TEST

UNIT_SUITE("host/statement", whatever_ends_or_begins_a_transaction_is_refused, nothing_hides_a_verb,
	a_comment_hides_what_is_inside_it, a_word_that_only_begins_like_a_verb_is_none,
	savepoints_are_the_handlers_own, plain_statements_leave_nothing_behind,
	what_is_undone_between_any_two_messages_is_plain,
	what_the_transaction_is_cannot_be_set_by_any_spelling, what_is_not_is_noticed,
	copy_has_a_way_of_its_own, takes_the_names_of_savepoints_as_postgresql_does,
	goes_back_to_own_savepoints_only, a_savepoint_hides_an_older_one_of_its_name)
