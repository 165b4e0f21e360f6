/* SPDX-License-Identifier: MIT */
/* Looks for inboxes in the catalog. */
#include "db/other_inbox.h"

#include "base/fd.h"
#include "db/internal.h"

#include <string.h>

/* Tests whether the schema n has a table with this column.  to_regclass would need privileges. */
#define HAS(table, column)                                                                 \
	"EXISTS (SELECT FROM pg_catalog.pg_class c JOIN pg_catalog.pg_attribute a ON "     \
	"a.attrelid = c.oid WHERE c.relnamespace = n.oid AND c.relname = '" table "' AND " \
	"a.attname = '" column "')"
/* Columns are tested, because other programs may also have tables named migration and inbox. */
#define HAS_INBOX HAS("migration", "sha256") " AND " HAS("inbox", "fingerprint")
#define INBOXES "pg_catalog.pg_namespace n WHERE " HAS_INBOX
#define FORMER_DEFAULT_SQL "SELECT FROM " INBOXES " AND n.nspname = 'inboxd'"
#define NAME_THE_SCHEMA                                                                        \
	"schema inboxd has an inbox, but the default is " CONFIG_SCHEMA ": to keep its keys, " \
	"set `schema: inboxd` for the database, or add --schema inboxd"

const char db_check_default_schema_sql[] = "DO $$ BEGIN IF EXISTS (" FORMER_DEFAULT_SQL ") THEN\n"
					   "  RAISE EXCEPTION '" NAME_THE_SCHEMA "';\n"
					   "END IF; END $$;\n";

enum rc db_check_default_schema(struct db_conn *c, struct err *err)
{
	AUTO(result) struct db_result *res = NULL;
	if (db_exec(c, FORMER_DEFAULT_SQL, 0, NULL, true, &res, err) != RC_OK) {
		err->rc = RC_UNAVAILABLE;
		return err_ctx(err, "looking for the schema");
	}
	return db_result_rows(res) == 0 ? RC_OK : err_set(err, RC_FATAL, NAME_THE_SCHEMA);
}

enum rc db_check_only_inbox(struct db_conn *c, bool only_if_new, struct err *err)
{
	static const char sql[] = "SELECT n.nspname::text FROM " INBOXES " AND (n.nspname = $1 OR "
				  "pg_catalog.has_schema_privilege(n.oid, 'USAGE')) ORDER BY 1";
	const char *own = c->schema_name, *other = NULL;
	const struct db_value name = {.data = own, .size = strlen(own)};
	AUTO(result) struct db_result *res = NULL;
	if (db_exec(c, sql, 1, &name, false, &res, err) != RC_OK)
		return err_ctx(err, "looking for inboxes");
	for (size_t i = 0; i < db_result_rows(res); i++) {
		const char *schema = db_result_text(res, i, 0);
		if (strcmp(schema, own) != 0)
			other = schema;
		else if (only_if_new)
			return RC_OK;
	}
	if (other == NULL)
		return RC_OK;
	return err_set(err, RC_FATAL,
		"schema %s has an inbox, whose keys would not count in schema %s; nothing was "
		"done: add --schema %s or --schema %s",
		other, own, other, own);
}
