/* SPDX-License-Identifier: MIT */
/* The work of a function or view depends neither on a backlog nor on statistics.  backlog.sql has a
 * statement for each; this compares the buffers that it reads in small and in large tables. */
#include "harness.h"

#include "base/buf.h"
#include "base/fd.h"

static struct world w;

static void begin(const char *name)
{
	static char script[1 << 16];
	AUTO(free) char *path =
		xasprintf("%s/integration/inbox/backlog.sql", environment("INBOXD_TEST_SOURCES"));
	world_begin(&w, name);
	file_read(path, script, sizeof script);
	sql(&w, "SET client_min_messages = warning; SET jit = off; %s", script);
}

/* Fails with the rows of the view, if it has any. */
static void is_empty(const char *view)
{
	AUTO(buf) struct buf lines = {0};
	AUTO(free) char *statement = xasprintf("TABLE %s", view);
	PGresult *res = PQexec(w.db, statement);
	ck_assert_int_eq(PQresultStatus(res), PGRES_TUPLES_OK);
	for (int i = 0; i < PQntuples(res); i++)
		buf_addf(&lines, "\n%s", PQgetvalue(res, i, 0));
	PQclear(res);
	ck_assert_msg(lines.size == 0, "%s in backlog.sql:%.3500s", view, buf_str(&lines));
}

START_TEST(each_function_and_view_has_a_case)
{
	begin("cases");
	is_empty("missing");
	world_end(&w);
}
END_TEST

static void measure(const char *shape, const char *statistics, int size, int small, bool may_grow)
{
	sql(&w, "SELECT pg_temp.measure('%s, %s', %d, %d, '%s', '%d')", shape, statistics, size,
		small, sized(0, 1) == 0 ? "{generic}" : "{custom, generic}", may_grow);
}

/* Before ANALYZE the statistics are those of the shape before, or none. */
static void compare(int small, int large, bool may_grow)
{
	static const char *const shapes[] = {
		"due", "refused", "one key", "old", "ordered", "delayed"};
	static const char analyze[] =
		"ANALYZE consumer, inbox, result, entity, action, started, witness, gap_key, "
		"in_progress, parked, parked_chunk, parked_wait, wakeup, "
		"outside_call, outbox, outbox_lease, outbox_delayed";
	const int sizes[] = {small, large};
	for (size_t i = 0; i < 2; i++) {
		sql(&w, "SELECT pg_temp.forget_statistics()");
		for (size_t k = 0; k < sizeof shapes / sizeof shapes[0]; k++) {
			sql(&w, "SELECT pg_temp.fill('%s', %d)", shapes[k], sizes[i]);
			measure(shapes[k], "old statistics", sizes[i], small, may_grow);
			sql(&w, "%s", analyze);
			measure(shapes[k], "analyzed", sizes[i], small, may_grow);
			sql(&w, "SELECT pg_temp.seem_empty()");
			measure(shapes[k], "seems empty", sizes[i], small, may_grow);
		}
	}
	is_empty("grown");
}

START_TEST(no_statement_reads_more_in_a_larger_backlog)
{
	begin("backlog");
	compare(sized(1500, 10000), sized(7500, 100000), false);
	world_end(&w);
}
END_TEST

START_TEST(a_statement_about_all_rows_grows_no_faster_than_they)
{
	begin("linear");
	compare(sized(400, 1000), sized(2000, 5000), true);
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(3600, "integration/backlog", each_function_and_view_has_a_case,
	SLOW(no_statement_reads_more_in_a_larger_backlog),
	SLOW(a_statement_about_all_rows_grows_no_faster_than_they))
