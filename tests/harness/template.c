/* SPDX-License-Identifier: MIT */
/* Each test starts with a copy of a template database that has one migrated schema.  Copying the
 * database and renaming that schema is much cheaper than a migration and a DROP SCHEMA. */
#include "harness.h"

#include "internal.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#define SPARE "inboxd_spare_schema"

static void migrate(const char *database, const char *schema)
{
	char conninfo[512];
	(void)snprintf(conninfo, sizeof conninfo, "%s dbname=%s",
		environment("INBOXD_TEST_CONNINFO"), database);
	const char *const *argv =
		ARGS(built("inboxctl"), "migrate", "--conninfo", conninfo, "--schema", schema);
	char log[512];
	(void)snprintf(log, sizeof log, "%s/migrate.out", environment("INBOXD_TEST_DIR"));
	(void)unlink(log);
	const int code = run(log, argv);
	file_read(log, said, sizeof said);
	ck_assert_msg(code == 0, "%.2000s", said);
}

/* The template's comment is the pid of the test program.  Servers may outlive a program, and the
 * next one may have other migrations.  Programs with the same INBOXD_TEST_TEMPLATE share it. */
static void make_template(struct world *w)
{
	const char *shared = getenv("INBOXD_TEST_TEMPLATE");
	const int mark = shared != NULL ? -(int)strtol(shared, NULL, 10) : (int)getppid();
	if (sql_int(w,
		    "SELECT shobj_description(oid, 'pg_database') FROM pg_database "
		    "WHERE datname = 'inboxd_template'") == mark)
		return;
	sql(w, "DROP DATABASE IF EXISTS inboxd_template WITH (FORCE)");
	sql(w, "CREATE DATABASE inboxd_template OWNER inboxd");
	migrate("inboxd_template", SPARE);
	sql(w, "COMMENT ON DATABASE inboxd_template IS '%d'", mark);
}

void database_renew(struct world *w)
{
	make_template(w);
	sql(w, "DROP DATABASE IF EXISTS inboxd_test WITH (FORCE)");
	sql(w, "CREATE DATABASE inboxd_test OWNER inboxd TEMPLATE inboxd_template%s",
		PQserverVersion(w->db) >= 150000 ? " STRATEGY file_copy" : "");
}

void schema_create(PGconn *superuser, const char *name)
{
	struct world w = {.db = superuser};
	if (sql_text(&w, "SELECT to_regnamespace('" SPARE "')")[0] == '\0') {
		sql(&w, "DROP SCHEMA IF EXISTS \"%s\" CASCADE", name);
		migrate("inboxd_test", name);
		return;
	}
	/* Functions name their schema in their text, or in a constant of their parsed body. */
	sql(&w,
		"DO $$ DECLARE c_name text := '%s'; c_schema oid := '" SPARE "'::regnamespace; "
		"v_text text; BEGIN "
		"EXECUTE format('ALTER SCHEMA " SPARE " RENAME TO %%I', c_name); "
		"UPDATE pg_proc SET prosrc = replace(prosrc, '" SPARE "', c_name) "
		"WHERE pronamespace = c_schema AND prosqlbody IS NULL; "
		"FOR v_text IN SELECT pg_get_functiondef(oid) FROM pg_proc "
		"WHERE pronamespace = c_schema AND prosqlbody IS NOT NULL LOOP "
		"IF strpos(v_text, '" SPARE "') > 0 THEN "
		"EXECUTE replace(v_text, '" SPARE "', c_name); END IF; END LOOP; END $$",
		name);
}
