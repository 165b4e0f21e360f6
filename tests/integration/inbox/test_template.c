/* SPDX-License-Identifier: MIT */
/* The other tests work with a copy of the schema, so that copy must equal a migrated schema. */
#include "harness.h"

START_TEST(the_copied_schema_is_what_migrate_makes)
{
	static const char dump[] =
		"cd \"$1\"; test ! -e new || mv new old; "
		"pg_dump --schema-only -T '*.effect*' \"$INBOXD_TEST_ADMIN_CONNINFO\" "
		"| grep -v restrict >new; grep -q key_lock new; test ! -e old || diff old new";
	struct world w;
	world_begin(&w, "copied");
	run_shell(&w, dump, w.dir);
	sql(&w, "DROP SCHEMA %s CASCADE", w.name);
	inboxctl_ok(&w, ARGS("migrate"));
	run_shell(&w, dump, w.dir);
	world_end(&w);
}
END_TEST

UNIT_SUITE("integration/template", the_copied_schema_is_what_migrate_makes)
