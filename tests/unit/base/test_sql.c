/* SPDX-License-Identifier: MIT */
#include "base/sql.h"

#include "unit.h"

#include <stdlib.h>
#include <time.h>

#include "base/buf.h"

/* The statements of a text with | between them. */
static void cuts(const char *text, bool is_standard, const char *wanted)
{
	struct buf got = {0};
	struct sql_statement s;
	struct sql_cursor c = {.text = bytes_str(text), .is_standard = is_standard};
	while (sql_next(&c, &s)) {
		if (got.size != 0)
			buf_add_byte(&got, '|');
		buf_add(&got, text + s.begin, s.end - s.begin);
	}
	ck_assert_str_eq(buf_str(&got), wanted);
	buf_done(&got);
}

START_TEST(semicolons_end_statements)
{
	cuts("", true, "");
	cuts(" ; -- no;thing\n;/* ; */", true, "");
	cuts("a;b", true, "a|b");
	cuts(";; /* x */ a ; ;b;", true, " /* x */ a |b");
	cuts("CREATE RULE r AS ON INSERT TO t DO (a; b); c", true,
		"CREATE RULE r AS ON INSERT TO t DO (a; b)| c");
	cuts("a); b", true, "a)| b");
}
END_TEST

START_TEST(quotes_hide_semicolons)
{
	cuts("a ';'';' ;b", true, "a ';'';' |b");
	cuts("a \";\"\";\";b", true, "a \";\"\";\"|b");
	cuts("$$;$a$;$$;$a$;$$;$b$a$;b", true, "$$;$a$;$$|$a$;$$;$b$a$|b");
	cuts("a$$;b$$", true, "a$$|b$$"); /* names may have dollar signs */
	cuts("$1$$;$$;$1a;b", true, "$1$$;$$|$1a|b");
	cuts("U&';\\';U&\";\";b", true, "U&';\\'|U&\";\"|b");
	cuts("';", true, "';");
	cuts("$a$;", true, "$a$;");
}
END_TEST

START_TEST(a_backslash_hides_a_quote_where_it_escapes)
{
	cuts("'\\';b'", true, "'\\'|b'");
	cuts("'\\';b'", false, "'\\';b'");
	cuts("E'\\';b'", true, "E'\\';b'");
	cuts("se'\\';b'", true, "se'\\'|b'");
	cuts("1e'\\';b'", true, "1e'\\';b'");
	cuts("b'\\';b'", false, "b'\\'|b'");
	cuts("E'\\", true, "E'\\");
}
END_TEST

START_TEST(a_literal_goes_on_behind_a_newline)
{
	cuts("E'a' -- ';\n '\\';';b", true, "E'a' -- ';\n '\\';'|b");
	cuts("E'a' '\\';b'", true, "E'a' '\\'|b'");
	cuts("E'a' /*\n*/ '\\';b'", true, "E'a' /*\n*/ '\\'|b'");
}
END_TEST

START_TEST(the_body_of_a_routine_is_one_statement)
{
	cuts("CREATE FUNCTION f() RETURNS int BEGIN ATOMIC SELECT CASE WHEN a THEN 1 END; SELECT 2 "
	     "AS end, "
	     "t.case; END; b",
		true,
		"CREATE FUNCTION f() RETURNS int BEGIN ATOMIC SELECT CASE WHEN a THEN 1 END; "
		"SELECT 2 AS end, "
		"t.case; END| b");
	cuts("create or replace procedure p() begin atomic; end; b", true,
		"create or replace procedure p() begin atomic; end| b");
	/* Other uses of these words hide nothing. */
	cuts("CREATE FUNCTION begin() AS $$$$; COMMIT", true,
		"CREATE FUNCTION begin() AS $$$$| COMMIT");
	cuts("SELECT FROM begin atomic; COMMIT", true, "SELECT FROM begin atomic| COMMIT");
}
END_TEST

static struct sql_statement first(const char *text)
{
	struct sql_statement s;
	struct sql_cursor c = {.text = bytes_str(text), .is_standard = true};
	ck_assert(sql_next(&c, &s));
	return s;
}

START_TEST(words_stand_as_written)
{
	static const char *const wanted[] = {"Set", "\"a;\"\"\"", ".", "b", "TO", "E'\\''", ",",
		"12", ",", "$$x$$", ",", "$", "1"};
	struct sql_statement s = first("Set \"a;\"\"\".b /* why */ TO E'\\'',12, $$x$$, $1;");
	ck_assert_uint_eq(s.n_words, sizeof wanted / sizeof wanted[0]);
	for (size_t i = 0; i < s.n_words; i++)
		ck_assert(bytes_equal(s.words[i], bytes_str(wanted[i])));
}
END_TEST

START_TEST(finds_what_a_transaction_is_to_be)
{
	struct sql_statement s = first("begin /**/ isolation level repeatable  read, read only");
	ck_assert(sql_has(&s, "ISOLATION LEVEL REPEATABLE READ"));
	ck_assert(sql_has(&s, "READ ONLY"));
	ck_assert(!sql_has(&s, "READ WRITE"));
	s = first("COMMIT AND NO CHAIN");
	ck_assert(!sql_has(&s, "AND CHAIN"));
}
END_TEST

static void is(const char *text, enum sql_verb verb, const char *name)
{
	char got[SQL_NAME_MAX];
	struct sql_statement s = first(text);
	ck_assert_msg(s.verb == verb, "%s is %d", text, (int)s.verb);
	sql_name(s.name, got);
	ck_assert_str_eq(got, name);
}

START_TEST(names_are_taken_as_postgresql_does)
{
	is("PREPARE Abc AS SELECT 1", SQL_VERB_PREPARE, "abc");
	is("EXECUTE \"A\"\"b\" (1)", SQL_VERB_EXECUTE, "A\"b");
	is("DEALLOCATE PREPARE a", SQL_VERB_DEALLOCATE, "a");
	is("DEALLOCATE prepare", SQL_VERB_DEALLOCATE, "prepare");
	is("DEALLOCATE PREPARE ALL", SQL_VERB_DEALLOCATE, "");
	is("DEALLOCATE \"ALL\"", SQL_VERB_DEALLOCATE, "ALL");
	is("DECLARE c NO SCROLL CURSOR FOR SELECT 1", SQL_VERB_DECLARE, "c");
	is("SET LOCAL Work_Mem TO '1MB'", SQL_VERB_SET, "work_mem");
	is("RESET ALL", SQL_VERB_RESET, "");
	is("RESET a", SQL_VERB_RESET, "a");
	is("SAVEPOINT U&\"\\0061\"", SQL_VERB_SAVEPOINT, "U&\"\\0061\"");
	is("SAVEPOINT a123456789b123456789c123456789d123456789e123456789f123456789g1\xc3\xa9",
		SQL_VERB_SAVEPOINT,
		"a123456789b123456789c123456789d123456789e123456789f123456789g1");
	is("SAVEPOINT", SQL_VERB_SAVEPOINT, "");
}
END_TEST

#ifdef __SANITIZE_ADDRESS__
enum { MOMENT_S = 20, REPEATS = 50000 }; /* it looks at each byte of memmem */
#else
enum { MOMENT_S = 1, REPEATS = 1000000 };
#endif

/* Twice the text, twice the time: a million of anything is done in a moment. */
START_TEST(no_text_takes_long)
{
	static const char *const units[] = {"(", "/*", "*/", "'", "\"", "$", "$a", "$a$", "$a$b",
		";", "--", "--\n", "'\n", "''\n", "E'\\", "a ", "U&", "CASE ", "1e'", "/*--\n"};
	for (size_t i = 0; i < sizeof units / sizeof units[0]; i++) {
		struct buf b = {0};
		struct sql_statement s;
		for (size_t n = 0; n < REPEATS; n++)
			buf_add_str(&b, units[i]);
		clock_t start = clock();
		struct sql_cursor c = {.text = buf_bytes(&b), .is_standard = true};
		while (sql_next(&c, &s))
			;
		ck_assert_msg(clock() - start < MOMENT_S * CLOCKS_PER_SEC, "\"%s\" takes %ld ms",
			units[i], (long)((clock() - start) * 1000 / CLOCKS_PER_SEC));
		buf_done(&b);
	}
}
END_TEST

START_TEST(no_spelling_hides_the_present)
{
	static const char *const present[] = {"'now'", "' Today 10:00'", "$a$tomorrow$a$",
		"'YESTERDAY'", "E'n\\157w'", "E'no\\w'", "U&'n!006fw' UESCAPE '!'", "'no'\n'w'",
		"'no' --\r'w'", "'[n\"o\"w,)'", "'{\"now\"}'"};
	static const char *const others[] = {
		"now()", "'known'", "'yesterdays'", "''", "$1", "\"now\"", "'a',\n'b'"};
	for (size_t i = 0; i < sizeof present / sizeof present[0]; i++)
		ck_assert_msg(sql_has_present_literal(present[i]), "%s", present[i]);
	for (size_t i = 0; i < sizeof others / sizeof others[0]; i++)
		ck_assert_msg(!sql_has_present_literal(others[i]), "%s", others[i]);
}
END_TEST

UNIT_SUITE_TIMEOUT(120, "base/sql", no_spelling_hides_the_present, semicolons_end_statements,
	quotes_hide_semicolons, a_backslash_hides_a_quote_where_it_escapes,
	a_literal_goes_on_behind_a_newline, the_body_of_a_routine_is_one_statement,
	words_stand_as_written, finds_what_a_transaction_is_to_be,
	names_are_taken_as_postgresql_does, no_text_takes_long)
