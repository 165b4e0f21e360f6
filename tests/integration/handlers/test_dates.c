/* SPDX-License-Identifier: MIT */
/* Tests parameters of the handler sql whose day and month can be swapped. */
#include "harness.h"

#include "base/buf.h"
#include "base/fd.h"

#include <stdio.h>

static struct world w;
static struct daemon d;

static void configure(const char *type)
{
	AUTO(free) char *more =
		xasprintf("    breaker: {failures: 1000}\n    options:\n"
			  "      statement: INSERT INTO effect (key) VALUES ($1::%s::text)\n",
			type);
	config_handler(&w, "sql", more);
}

static void expect_try(const char *body, const char *outcome)
{
	AUTO(free) char *path = xasprintf("%s/message", w.dir);
	FILE *file = fopen(path, "we");
	ck_assert_ptr_nonnull(file);
	(void)fprintf(file, "{\"properties\": {\"message_id\": \"a\"}, \"body\": \"%s\"}", body);
	ck_assert_int_eq(fclose(file), 0);
	const bool is_done = inboxctl(&w, "inboxd", ARGS("try", "main", path)) == 0;
	const char *seen = is_done ? "done" : "failed";
	if (!is_done && strstr(said, "SET datestyle") != NULL)
		seen = "refused";
	ck_assert_msg(strcmp(seen, outcome) == 0, "%s is %s: %.1000s", body, seen, said);
}

START_TEST(each_type_with_dates_is_checked)
{
	static const char *const cases[][3] = {
		{"date", "04.03.2026", "refused"},
		{"date", "04/03/2026", "refused"},
		{"timestamp", "4.3.2026 10:00", "refused"},
		{"date[]", "{2026-01-02,01/02/2026,04.03.2026}", "refused"},
		{"timestamptz[]", "{2026-01-02 03:04:05.06-07,2026-03-04}", "done"},
		{"birthday[]", "{04.03.2026}", "refused"},
		{"tsrange", "[2026-01-01 10:00,04.03.2026)", "refused"},
		{"datemultirange", "{[04.03.2026,)}", "refused"},
		{"stay", "(7,04.03.2026)", "refused"},
		{"stay", "(7,2026-03-04)", "done"},
		{"label", "04.03.2026", "done"},
	};
	world_begin(&w, "dates");
	sql(&w,
		"CREATE DOMAIN any_day date; CREATE DOMAIN birthday any_day; CREATE DOMAIN label "
		"text; "
		"CREATE TYPE stay AS (room integer, since date)");
	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		configure(cases[i][0]);
		expect_try(cases[i][1], cases[i][2]);
	}
	configure("date");
	sql(&w, "ALTER ROLE inboxd SET datestyle = 'ISO, DMY'");
	expect_try("04.03.2026", "done");
	sql(&w, "ALTER ROLE inboxd SET datestyle = 'ISO, MDY'");
	expect_try("04.03.2026", "done");
	world_end(&w);
}
END_TEST

/* The table sample gets texts that the server accepts, and whether the order changes them. */
static void make_samples(void)
{
	sql(&w,
		"CREATE FUNCTION read_as(t text, style text) RETURNS timestamptz LANGUAGE plpgsql "
		"SET datestyle = ISO AS $$ BEGIN PERFORM set_config('datestyle', style, true); "
		"RETURN t::timestamptz; EXCEPTION WHEN data_exception THEN RETURN NULL; END $$");
	sql(&w,
		"CREATE TABLE sample AS SELECT row_number() OVER () n, t, gap, "
		"read_as(t, 'MDY') <> read_as(t, 'DMY') differs "
		"FROM "
		"unnest('{04_03_2026,1_12_2026,05_05_2026,03_13_2026,2026_03_04,4_Mar_2005,Mar_4_"
		"2026}'"
		"::text[]) d, "
		"unnest(ARRAY['.', '. ', '/', '-', ' ']) gap, "
		"unnest(ARRAY['@', ' Wed, @ 01:02:03.04-05', '10:11 @']) form, "
		"replace(form, '@', replace(d, '_', gap)) t WHERE read_as(t, 'MDY') IS NOT NULL");
}

START_TEST(exactly_the_dates_that_depend_on_the_order_are_parked)
{
	world_begin(&w, "dates");
	make_samples();
	const int n = (int)sql_int(&w, "SELECT count(*) FROM sample");
	for (int i = 1; i <= n; i++) {
		AUTO(free) char *id = xasprintf("m%d", i);
		publish(&w, w.queue,
			&(struct msg){.id = id,
				.body = sql_text(&w, "SELECT t FROM sample WHERE n = %d", i)});
	}
	publish_confirm(&w);
	config_write(&w, "inboxd", "log: {level: debug}\n",
		"  main:\n    queue: %s\n    handler: sql\n    breaker: {failures: 1000}\n"
		"    options: {statement: 'INSERT INTO %s.effect (at) VALUES ($1)'}\n",
		w.queue, w.name);
	daemon_start_main(&w, &d);
	WAIT_FOR(effects(&w) + parked(&w, NULL) == n && is_settled(w.queue), 30);
	ck_assert_str_eq(
		sql_text(&w,
			"SELECT string_agg(t, ' | ') FROM sample WHERE (differs IS TRUE) <> "
			"(t::bytea IN (SELECT body FROM parked WHERE detail ~ 'datestyle'))"),
		"");
	ck_assert_int_eq(
		effects(&w), sql_int(&w, "SELECT count(*) FROM sample WHERE differs IS NOT TRUE"));
	ck_assert_int_gt(parked(&w, NULL), 0);
	ck_assert_int_eq(log_lines(&d, "04.03.2026") + log_lines(&d, "04/03/2026"), 0);
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(60, "integration/dates", each_type_with_dates_is_checked,
	exactly_the_dates_that_depend_on_the_order_are_parked)
