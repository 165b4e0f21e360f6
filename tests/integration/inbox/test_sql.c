/* SPDX-License-Identifier: MIT */
/* Whether inboxd cuts SQL as the server does: random texts full of quotes, comments and semicolons.
 */
#include "harness.h"

#include "base/buf.h"
#include "base/sql.h"

#include <stdio.h>
#include <stdlib.h>

#define SEED 7

static const char *one(const char *const *of, size_t n)
{
	return of[(size_t)random() % n];
}
#define ONE(...)                                \
	one((const char *const[]){__VA_ARGS__}, \
		sizeof(const char *const[]){__VA_ARGS__} / sizeof(char *))

static void add_gap(struct buf *b)
{
	buf_add_str(b, ONE(" ", " ", "\n", "/* ; ' */", "/* /* ; */ $$ */", "-- ; '\n"));
}

/* In these quotes, whatever it does to them. */
static void add_quoted(struct buf *b, const char *quote)
{
	bool is_name = quote[0] == '"';
	buf_add_str(b, quote);
	for (long n = random() % 7; n > 0; n--)
		buf_add_str(b,
			ONE(";", "COMMIT", " ", "a", "--", "/*", "*/", "$$", "$a$", "\\", "\\\\",
				"\n", "e", "(", ")", "é", is_name ? "\"\"" : "''",
				is_name ? "'" : "\"", is_name ? "x" : "\\'"));
	buf_add_str(b, quote);
}

static void add_select(struct buf *b)
{
	buf_add_str(b, "SELECT");
	add_gap(b);
	switch (random() % 9) {
	case 0:
		buf_add_str(b, "E");
		add_quoted(b, "'");
		buf_add_str(b, ONE("", " ", "\n", "\n ", "/*\n*/", " -- ;'\n"));
		add_quoted(b, "'");
		break;
	case 1:
		buf_add_str(b, ONE("E", "U&", "b", "N", "x"));
		add_quoted(b, "'");
		break;
	case 2:
		add_quoted(b, ONE("$$", "$a$", "$_1$"));
		break;
	case 3:
		buf_add_str(b, ONE("1 AS ", "1 AS U&", "1"));
		add_quoted(b, "\"");
		break;
	case 4:
		buf_add_str(b, ONE("(1)", "(1+1)", "(1 /* ); */)"));
		break;
	case 5:
		buf_add_str(b, "e1$ FROM (SELECT 1 AS e1$) q");
		break;
	default:
		add_quoted(b, "'");
	}
	add_gap(b);
}

static void add_statement(struct buf *b)
{
	if (random() % 16 != 0) {
		add_select(b);
		return;
	}
	buf_add_str(b, "CREATE OR REPLACE FUNCTION pg_temp.");
	buf_add_str(b, ONE("f", "begin"));
	buf_add_str(b, "() RETURNS text ");
	if (random() % 2 != 0) {
		buf_add_str(b, "LANGUAGE sql AS 'SELECT 1; SELECT 2'");
		return;
	}
	buf_add_str(b, "BEGIN ATOMIC ");
	add_select(b);
	buf_add_str(b,
		ONE(";", "; SELECT CASE WHEN true THEN 1 END;", "; SELECT 1 AS end, 2 AS case;"));
	buf_add_str(b, "SELECT ''; END");
}

/* How many statements of the text have run; 0: it was refused as a whole. */
static int run_all(PGconn *db, const char *text)
{
	int n = 0;
	bool is_refused = false;
	PGresult *res;
	ck_assert_int_eq(PQsendQuery(db, text), 1);
	while ((res = PQgetResult(db)) != NULL) {
		ExecStatusType status = PQresultStatus(res);
		n += status == PGRES_TUPLES_OK || status == PGRES_COMMAND_OK;
		is_refused |= status == PGRES_FATAL_ERROR;
		PQclear(res);
	}
	return is_refused ? 0 : n;
}

/* The extended protocol takes one statement at a time. */
static bool is_one_statement(PGconn *db, const char *text, const struct sql_statement *s)
{
	char *one_text = xstrndup(text + s->begin, s->end - s->begin);
	PGresult *res = PQexecParams(db, one_text, 0, NULL, NULL, NULL, NULL, 0);
	bool is_good =
		PQresultStatus(res) == PGRES_TUPLES_OK || PQresultStatus(res) == PGRES_COMMAND_OK;
	PQclear(res);
	free(one_text);
	return is_good;
}

static int compare(struct world *w, bool is_standard, int n)
{
	struct buf text = {0};
	int valid = 0;
	sql(w, "SET standard_conforming_strings = %s", is_standard ? "on" : "off");
	for (int i = 0; i < n; i++) {
		buf_clear(&text);
		add_gap(&text);
		do {
			add_statement(&text);
			buf_add_str(&text, ONE(";", ";;", "; /* */;"));
		} while (random() % 3 != 0);
		int wanted = run_all(w->db, buf_str(&text)), got = 0;
		if (wanted == 0)
			continue;
		struct sql_statement s;
		struct sql_cursor c = {.text = buf_bytes(&text), .is_standard = is_standard};
		for (; sql_next(&c, &s); got++)
			ck_assert_msg(is_one_statement(w->db, buf_str(&text), &s),
				"bytes %zu to %zu are not one statement of: %s", s.begin, s.end,
				buf_str(&text));
		ck_assert_msg(
			got == wanted, "%d statements, not %d: %s", got, wanted, buf_str(&text));
		valid++;
	}
	buf_done(&text);
	return valid;
}

START_TEST(statements_end_where_the_server_says)
{
	struct world w;
	int n = how_many(sized(600, 2000));
	world_begin(&w, "sql");
	sql(&w,
		"SET backslash_quote = on; SET escape_string_warning = off; SET "
		"client_min_messages = error");
	srandom(SEED);
	int valid = compare(&w, true, n / 2) + compare(&w, false, n / 2);
	printf("seed %d: %d valid texts of %d\n", SEED, valid, n);
	ck_assert_int_gt(valid, n / 4);
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(180, "integration/sql", statements_end_where_the_server_says)
