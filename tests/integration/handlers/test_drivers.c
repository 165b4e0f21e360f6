/* SPDX-License-Identifier: MIT */
/* Unmodified programs in the idioms of their drivers (tests/clients/drivers): what they do under
 * inboxd is what they do by themselves, except that nothing stays of one that fails.  With
 * INBOXD_TEST_DIRECT they run by themselves. */
#include "harness.h"

#include "base/buf.h"

#include <stdio.h>
#include <stdlib.h>

/* What a program is asked to do, and what the tables hold for its key afterwards: orders/their total, lines, kids,
 * notes. */
static const struct {
	const char *what;
	const char *alone;
	const char *held; /* where inboxd holds the transaction; NULL: the same */
} cases[] = {
	{"ok", "1/1 1 0 -", NULL},
	{"crash", "1/1 1 0 -", "0/0 0 0 -"}, /* it fails behind its COMMIT */
	{"redo", "1/2 1 0 -", NULL},         /* it rolls back, and writes something else */
	{"caught", "1/1 1 0 23505", NULL},   /* it goes on after an error, in autocommit */
	{"copy", "0/0 3 0 -", NULL},
	{"prepared", "0/0 2 0 -", NULL},
	{"own", "1/1 1 0 1", NULL},    /* it reads what it has written */
	{"second", "1/1 1 0 -", NULL}, /* another connection, inside the transaction of the first */
	{"pool", "0/0 3 0 -", NULL},
	{"lock", "0/0 1 0 -", NULL},
	{"settings", "0/0 0 0 Asia/Tokyo,é", NULL},
	{"vacuum", "0/0 0 0 done", "0/0 0 0 25001"},
	{"deferred", "0/0 0 0 23503", NULL}, /* a constraint fails at COMMIT */
	{"serializable", "1/1 1 0 -", NULL},
	{"readonly", "1/2 1 0 25006", NULL},
};
enum { N = sizeof cases / sizeof cases[0] };

static void make_tables(struct world *w)
{
	sql(w, "CREATE TABLE orders (id text PRIMARY KEY, total numeric); "
	       "CREATE TABLE lines (id text, item text); CREATE TABLE notes (id text, what text); "
	       "CREATE TABLE kids (id text, parent text REFERENCES orders DEFERRABLE INITIALLY DEFERRED); "
	       "GRANT ALL ON orders, lines, notes, kids TO inboxd");
	sql(w, "ALTER ROLE inboxd SET search_path = \"%s\"", w->name);
}

static const char *tables(struct world *w, const char *what)
{
	return sql_text(w,
		"SELECT concat_ws(' ', "
		"(SELECT count(*) || '/' || coalesce(sum(total), 0)::int FROM orders WHERE id = '%1$s'), "
		"(SELECT count(*) FROM lines WHERE id = '%1$s'), (SELECT count(*) FROM kids WHERE id = '%1$s'), "
		"(SELECT coalesce(string_agg(what, ',' ORDER BY what COLLATE \"C\"), '-') FROM notes "
		"WHERE id = '%1$s'))",
		what);
}

static void run_alone(struct world *w, const char *program)
{
	char script[1000];
	(void)snprintf(script, sizeof script,
		"export PGHOST='%s' PGPORT=%s PGUSER=inboxd PGDATABASE=inboxd_test\n"
		"printf '{\"id\": \"%%s\", \"do\": \"%%s\"}' \"$1\" \"$1\" | '%s' || true",
		environment("INBOXD_TEST_PGSOCKETS"), environment("INBOXD_TEST_PGPORT"), program);
	for (int i = 0; i < N; i++)
		run_shell(w, script, cases[i].what);
}

static void run_by_inboxd(struct world *w, const char *program, bool is_real)
{
	struct daemon d;
	char more[600], body[80];
	(void)snprintf(more, sizeof more,
		"    commit: %s\n"
		"    retry: {immediate: 0, delays: []}\n"
		"    options: {command: [\"%s\"]}\n",
		is_real ? "real" : "at_end", program);
	config_handler(w, "exec", more);
	daemon_start_main(w, &d);
	for (int i = 0; i < N; i++) {
		(void)snprintf(body, sizeof body, "{\"id\": \"%s\", \"do\": \"%s\"}", cases[i].what, cases[i].what);
		publish(w, w->queue, &(struct msg){.id = cases[i].what, .body = body});
	}
	WAIT_FOR(inbox_rows(w) + parked(w, NULL) == N, 60);
}

/* A script below tests/clients/drivers, or, without a dot in its name, one that its run.sh has
 * compiled. */
static void check_driver(const char *name, bool is_real)
{
	struct world w;
	char program[400];
	struct buf wrong = {0};
	bool is_alone = getenv("INBOXD_TEST_DIRECT") != NULL;
	if (strchr(name, '.') != NULL)
		(void)snprintf(program, sizeof program, "%s/clients/drivers/%s",
			environment("INBOXD_TEST_SOURCES"), name);
	else
		(void)snprintf(program, sizeof program, "%s/%s", built("tests/drivers"), name);
	world_begin(&w, "drivers");
	make_tables(&w);
	if (is_alone)
		run_alone(&w, program);
	else
		run_by_inboxd(&w, program, is_real);
	for (int i = 0; i < N; i++) {
		const char *wanted = is_alone || is_real || cases[i].held == NULL ? cases[i].alone : cases[i].held;
		const char *found = tables(&w, cases[i].what);
		if (strcmp(found, wanted) != 0)
			buf_addf(&wrong, "\n  %s: the tables hold %s, not %s", cases[i].what, found, wanted);
	}
	ck_assert_msg(wrong.size == 0, "%s%s", name, buf_str(&wrong));
	buf_done(&wrong);
	world_end(&w);
}

#define DRIVER(name, program)                 \
	START_TEST(name)                      \
	{                                     \
		check_driver(program, false); \
	}                                     \
	END_TEST                              \
	START_TEST(name##_real)               \
	{                                     \
		check_driver(program, true);  \
	}                                     \
	END_TEST

DRIVER(psql, "psql.sh")
DRIVER(psycopg2, "py-psycopg2.py")
DRIVER(psycopg3, "py-psycopg3.py")
DRIVER(asyncpg, "py-asyncpg.py")
DRIVER(sqlalchemy, "py-sqlalchemy.py")
DRIVER(node_pg, "node-pg.js")
DRIVER(knex, "node-knex.js")
DRIVER(php_pdo, "php-pdo.php")
DRIVER(php_pg, "php-pg.php")
DRIVER(pgx, "go-pgx")
DRIVER(lib_pq, "go-pq")
DRIVER(libpq, "c-libpq")
DRIVER(postgres_js, "node-postgres.js")
DRIVER(ruby_pg, "ruby-pg.rb")
DRIVER(perl_dbi, "perl-dbi.pl")

/* The others need more packages: make check-drivers installs them. */
__attribute__((constructor)) static void register_drivers(void)
{
	const TTest *const drivers[] = {psql, psycopg2, psycopg3, asyncpg, sqlalchemy, node_pg, knex, php_pdo,
		php_pg, pgx, lib_pq, libpq, postgres_js, ruby_pg, perl_dbi, psql_real, psycopg2_real, psycopg3_real,
		asyncpg_real, sqlalchemy_real, node_pg_real, knex_real, php_pdo_real, php_pg_real, pgx_real,
		lib_pq_real, libpq_real, postgres_js_real, ruby_pg_real, perl_dbi_real};
	const size_t n = getenv("INBOXD_TEST_DRIVERS") != NULL ? sizeof drivers / sizeof drivers[0] : 2;
	unit_register("integration/drivers", drivers, n, 120);
}
