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

/* Before ANALYZE the statistics are those of the shape before, or none. */
START_TEST(no_statement_reads_more_in_a_larger_backlog)
{
	static const char *const shapes[] = {
		"due", "refused", "one key", "old", "ordered", "delayed"};
	static const char analyze[] =
		"ANALYZE consumer, inbox, result, entity, action, started, witness, gap_key, "
		"in_progress, parked, parked_chunk, outbox, outbox_lease, outbox_delayed";
	const int sizes[] = {sized(1500, 10000), sized(7500, 100000)};
	const char *plans = sized(0, 1) == 0 ? "{generic}" : "{custom, generic}";
	begin("backlog");
	for (size_t i = 0; i < 2; i++) {
		sql(&w, "SELECT pg_temp.forget_statistics()");
		for (size_t k = 0; k < sizeof shapes / sizeof shapes[0]; k++) {
			sql(&w, "SELECT pg_temp.fill('%s', %d)", shapes[k], sizes[i]);
			sql(&w, "SELECT pg_temp.measure('%s, old statistics', %d, %d, '%s')",
				shapes[k], sizes[i], sizes[0], plans);
			sql(&w, "%s", analyze);
			sql(&w, "SELECT pg_temp.measure('%s, analyzed', %d, %d, '%s')", shapes[k],
				sizes[i], sizes[0], plans);
			sql(&w, "SELECT pg_temp.seem_empty()");
			sql(&w, "SELECT pg_temp.measure('%s, seems empty', %d, %d, '%s')",
				shapes[k], sizes[i], sizes[0], plans);
		}
	}
	is_empty("grown");
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(900, "integration/backlog", each_function_and_view_has_a_case,
	SLOW(no_statement_reads_more_in_a_larger_backlog))
