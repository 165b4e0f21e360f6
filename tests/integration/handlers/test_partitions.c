/* SPDX-License-Identifier: MIT */
/* A missing partition and a violated check have the same SQLSTATE. */
#include "harness.h"

#include "base/buf.h"
#include "base/fd.h"

#define BY_SQL "statement: 'INSERT INTO parts VALUES ($1)'"
#define BY_PROGRAM "command: [/bin/sh, -c, 'psql -X -c \"INSERT INTO parts VALUES ($(cat))\"']"

static struct world w;
static struct daemon d;

static void begin(const char *handler, const char *options, const char *retry)
{
	AUTO(free) char *more = xasprintf(
		"    options: {%s}\n    retry: {immediate: 0, delays: [1h]%s}\n", options, retry);
	world_begin(&w, "partitions");
	sql(&w,
		"CREATE TABLE parts (n integer CHECK (n <> 2)) PARTITION BY LIST (n); "
		"CREATE TABLE early PARTITION OF parts FOR VALUES IN (1, 2); "
		"GRANT ALL ON parts TO inboxd");
	config_handler(&w, handler, more);
	publish_text(&w, "good", "1");
	publish_text(&w, "bad", "2");
	publish_text(&w, "late", "3");
	daemon_start_main(&w, &d);
}

START_TEST(a_statement_waits_for_its_partition)
{
	begin("sql", BY_SQL, "");
	wait_for_parked_states(&w, "bad failed, late waiting");
	sql(&w, "CREATE TABLE late PARTITION OF parts FOR VALUES IN (3)");
	ck_assert_int_eq(daemon_stop(&d), 0);
	make_due(&w, "state = 'waiting'");
	daemon_start_main(&w, &d);
	WAIT_FOR(sql_int(&w, "SELECT sum(n) FROM parts") == 4, 15);
	world_end(&w);
}
END_TEST

START_TEST(a_program_waits_for_its_partition_unless_sqlstates_rejects)
{
	begin("exec", BY_PROGRAM, "");
	wait_for_parked_states(&w, "bad failed, late waiting");
	world_end(&w);
	begin("exec", BY_PROGRAM, ", sqlstates: {23514: reject}");
	wait_for_parked_states(&w, "bad failed, late failed");
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(60, "integration/partitions", a_statement_waits_for_its_partition,
	a_program_waits_for_its_partition_unless_sqlstates_rejects)
