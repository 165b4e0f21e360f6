/* SPDX-License-Identifier: MIT */
/* If a role lacks rights, the error names the statements that grant them.  After these statements
 * the same command succeeds. */
#include "foreground.h"

#include "base/buf.h"
#include "base/fd.h"

/* All names need quotes. */
#define DB "\"Rights \"\"db\""
#define ME "\"Rights \"\"m'e$$\""
#define OWNER "\"Rights owner\""
#define APP "\"Rights app\""
#define SCHEMA "\"Rights inbox\""
#define AS_ME "user='Rights \"m\\'e$$' password=secret"
#define AS_OWNER "user='Rights owner' password=secret"
#define MAY_CREATE(role) "GRANT CREATE ON DATABASE " DB " TO " role ";"
#define HAS_SCHEMA(role) "CREATE SCHEMA " SCHEMA "; GRANT ALL ON SCHEMA " SCHEMA " TO " role ";"
/* An upgrade is due, and it adds a view. */
#define OLDER "DELETE FROM " SCHEMA ".migration WHERE version = 0; DROP VIEW " SCHEMA ".size_view;"

enum maker { NOBODY, THE_OWNER, A_SUPERUSER };

static const struct row {
	const char *first; /* an administrator runs this SQL first */
	enum maker maker;  /* this role migrates next */
	const char *then;  /* an administrator runs this SQL last */
	const char *option, *role;
	const char *advice;
} rows[] = {
	{"", NOBODY, "", NULL, NULL, "GRANT CREATE ON DATABASE " DB " TO " ME ";"},
	{MAY_CREATE(ME) "REVOKE CONNECT ON DATABASE " DB " FROM PUBLIC", NOBODY, "", NULL, NULL,
		"GRANT CONNECT ON DATABASE " DB " TO " ME ";"},
	{MAY_CREATE(ME) "ALTER ROLE " ME " NOLOGIN", NOBODY, "", NULL, NULL, " LOGIN;"},
	{MAY_CREATE(ME) "REVOKE USAGE ON LANGUAGE plpgsql FROM PUBLIC", NOBODY, "", NULL, NULL,
		"ON LANGUAGE plpgsql"},
	{HAS_SCHEMA(OWNER), NOBODY, "", NULL, NULL, "GRANT USAGE, CREATE ON SCHEMA " SCHEMA},
	{HAS_SCHEMA(OWNER), NOBODY, "", "--grant-client", "Rights new", "CREATE ROLE"},
	{HAS_SCHEMA(ME), NOBODY, "", "--grant-run", "Rights app", "SCHEMA " SCHEMA " TO " APP},
	{HAS_SCHEMA(ME), NOBODY, "", "--grant-read", "Rights app", "SCHEMA " SCHEMA " TO " APP},
	{MAY_CREATE(ME), NOBODY, "", "--grant-operator", "Rights new",
		"CREATE ROLE \"Rights new\" LOGIN;"},
	{MAY_CREATE(OWNER), THE_OWNER, OLDER, "--grant-run", "Rights app",
		"GRANT " OWNER " TO " ME},
	{MAY_CREATE(OWNER), THE_OWNER, "ALTER ROLE " ME " NOINHERIT", NULL, NULL, "INHERIT"},
	{MAY_CREATE(OWNER), THE_OWNER, OLDER "GRANT " ME " TO " OWNER, NULL, NULL, "OWNER TO"},
	{HAS_SCHEMA(OWNER), THE_OWNER, OLDER "REVOKE CREATE ON SCHEMA " SCHEMA " FROM " OWNER, NULL,
		NULL, "CREATE ON SCHEMA " SCHEMA " TO " OWNER},
	{"", A_SUPERUSER, OLDER, "--grant-operator", "Rights app", "OWNER TO"},
	{"", A_SUPERUSER, "", "--print", NULL, "GRANT SELECT ON " SCHEMA ".migration"},
};

static struct world w;

static void remove_all(void)
{
	sql(&w, "SET client_min_messages = warning");
	sql(&w, "DROP DATABASE IF EXISTS " DB " WITH (FORCE)");
	if (sql_int(&w, "SELECT count(to_regrole('" OWNER "'))") != 0)
		sql(&w, "DROP OWNED BY " OWNER);
	sql(&w, "DROP ROLE IF EXISTS " ME ", " OWNER ", " APP ", \"Rights new\"");
}

/* If login is NULL, the conninfo is that of the superuser. */
static char *conninfo_of(const char *login)
{
	return xasprintf("%s dbname='Rights \"db' %s",
		environment(login != NULL ? "INBOXD_TEST_CONNINFO" : "INBOXD_TEST_ADMIN_CONNINFO"),
		login != NULL ? login : "");
}

static void administer(const char *statements)
{
	AUTO(free) char *conninfo = conninfo_of(NULL);
	PGconn *db = PQconnectdb(conninfo);
	PGresult *res = PQexec(db, statements);
	ck_assert_msg(
		PQresultStatus(res) != PGRES_FATAL_ERROR, "%s: %s", statements, PQerrorMessage(db));
	PQclear(res);
	PQfinish(db);
}

static int migrate(const char *login, const char *option, const char *role)
{
	AUTO(free) char *conninfo = conninfo_of(login);
	return inboxctl(&w, "inboxd",
		ARGS("migrate", "--conninfo", conninfo, "--schema", "Rights inbox", option, role));
}

static void follow_advice(const struct row *row)
{
	ck_assert_msg(migrate(AS_ME, row->option, row->role) != 0, "%s", row->advice);
	HAS_SAID(row->advice);
	const char *lines = strstr(said, "again:\n"), *one = strstr(said, "permit it: ");
	ck_assert_msg(lines != NULL || one != NULL, "%.2000s", said);
	administer(strchr(lines != NULL ? lines : one, ':') + 1);
	ck_assert_msg(
		migrate(AS_ME, row->option, row->role) == 0, "%s: %.2000s", row->advice, said);
	if (row->role != NULL) {
		AUTO(free) char *use = xasprintf(
			"SET ROLE \"%s\"; SELECT to_regclass('" SCHEMA ".inbox')", row->role);
		administer(use);
	}
}

START_TEST(migrate_succeeds_after_the_statements_that_it_has_printed)
{
	world_begin(&w, "rights");
	for (const struct row *row = rows; row < rows + sizeof rows / sizeof rows[0]; row++) {
		remove_all();
		sql(&w, "CREATE DATABASE " DB);
		sql(&w,
			"CREATE ROLE " ME " LOGIN PASSWORD 'secret'; CREATE ROLE " APP ";"
			"CREATE ROLE " OWNER " LOGIN PASSWORD 'secret'");
		administer(row->first);
		if (row->maker != NOBODY)
			ck_assert_msg(
				migrate(row->maker == THE_OWNER ? AS_OWNER : NULL, NULL, NULL) == 0,
				"%.2000s", said);
		administer(row->then);
		follow_advice(row);
	}
	remove_all();
	world_end(&w);
}
END_TEST

START_TEST(a_check_names_the_remedy_for_a_role_that_may_only_read)
{
	world_begin(&w, "reads");
	remove_all();
	sql(&w, "CREATE ROLE " OWNER " LOGIN PASSWORD 'secret'");
	config_main(&w, "%s", "");
	inboxctl_ok(&w, ARGS("migrate", "--grant-read", "Rights owner"));
	AUTO(free) char *database =
		xasprintf("databases: {default: {conninfo: \"%s " AS_OWNER "\", schema: %s}}\n",
			environment("INBOXD_TEST_CONNINFO"), w.name);
	config_write(&w, "reader", database,
		"  main: {queue: %s, handler: sql, options: {statement: SELECT 1}}\n", w.queue);
	ck_assert_int_ne(run_inboxd(&w, "reader", ARGS("--check", "--connect")), 0);
	HAS_SAID("--grant-run ROLE");
	HAS_SAID("the role is Rights owner");
	struct daemon d;
	daemon_start(&w, "reader", &d);
	WAIT_FOR(log_lines(&d, "the role is Rights owner") != 0, 30);
	ck_assert_int_eq(daemon_stop(&d), 0);
	inboxctl_ok(&w, ARGS("migrate", "--grant-run", "Rights owner"));
	ck_assert_msg(run_inboxd(&w, "reader", ARGS("--check", "--connect")) == 0, "%.2000s", said);
	remove_all();
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(300, "integration/rights",
	SLOW(migrate_succeeds_after_the_statements_that_it_has_printed),
	a_check_names_the_remedy_for_a_role_that_may_only_read)
