/* SPDX-License-Identifier: MIT */
/* Chooses between the old and the new default schema.  The view is_default marks the old one. */
#include "db/default_schema.h"

#include "base/fd.h"

#include <string.h>

#define NEW CONFIG_SCHEMA
#define OLD CONFIG_OLD_SCHEMA

/* Tests for a table or view that has the given column.  to_regclass would need privileges. */
#define HAS(schema, table, column)                                                           \
	"EXISTS (SELECT FROM pg_catalog.pg_namespace n JOIN pg_catalog.pg_class c ON "       \
	"c.relnamespace = n.oid JOIN pg_catalog.pg_attribute a ON a.attrelid = c.oid WHERE " \
	"n.nspname = '" schema "' AND c.relname = '" table "' AND a.attname = '" column "')"
/* Columns are tested, because other programs may also have tables named migration and inbox. */
#define HAS_INBOX(schema) \
	"(" HAS(schema, "migration", "sha256") " AND " HAS(schema, "inbox", "fingerprint") ")"
/* These statements of PL/pgSQL give the view to the owner of the tables, whoever runs them. */
#define MARK                                                                                 \
	"CREATE OR REPLACE VIEW " OLD ".is_default AS SELECT true AS is_default;\n"          \
	"  EXECUTE 'ALTER VIEW " OLD ".is_default OWNER TO ' || (SELECT relowner::regrole\n" \
	"    FROM pg_catalog.pg_class WHERE oid = '" OLD ".migration'::regclass);"

enum fact { HAS_OLD, HAS_NEW, IS_MARKED, OLD_IS_FIRST, FACT_COUNT };

static enum rc read_facts(struct db_conn *c, bool ret[FACT_COUNT], struct err *err)
{
	/* clang-format off */
	static const char sql[] = "SELECT " HAS_INBOX(OLD) ", " HAS_INBOX(NEW) ", "
		HAS(OLD, "is_default", "is_default") ", " HAS(OLD, "consumer", "identity");
	/* clang-format on */
	AUTO(result) struct db_result *res = NULL;
	if (db_exec(c, sql, 0, NULL, true, &res, err) != RC_OK)
		return err_ctx(err, "looking for the schema");
	for (size_t i = 0; i < FACT_COUNT; i++)
		ret[i] = db_result_int(res, 0, i) != 0;
	return RC_OK;
}

enum rc db_schema_find(struct db_conn *c, const char **ret, struct err *err)
{
	bool facts[FACT_COUNT] = {false};
	if (read_facts(c, facts, err) != RC_OK)
		return err->rc;
	*ret = facts[HAS_OLD] && (!facts[HAS_NEW] || facts[IS_MARKED]) ? OLD : NEW;
	return RC_OK;
}

/* ---- both schemas hold an inbox -------------------------------------------------------------- */

/* Runs a boolean query.  A missing privilege or table yields false: the inbox is not ours. */
static enum rc ask(struct db_conn *c, const char *sql, bool *ret, struct err *err)
{
	AUTO(result) struct db_result *res = NULL;
	enum rc rc = db_exec(c, sql, 0, NULL, true, &res, err);
	*ret = rc == RC_OK && db_result_int(res, 0, 0) != 0;
	if (rc == RC_OK || db_error_cause(err->sqlstate) == DB_CAUSE_NO_PRIVILEGE ||
		db_error_cause(err->sqlstate) == DB_CAUSE_NO_TABLE)
		return RC_OK;
	return err_ctx(err, "comparing the schemas " OLD " and " NEW);
}

static const char new_is_unused_sql[] = "SELECT NOT EXISTS (SELECT FROM " NEW ".consumer) AND "
					"NOT (SELECT is_called FROM " NEW ".outbox_id_seq)";

/* The old inbox is in use if it has keys, and the new inbox is empty or got its first consumer
 * before the last old key.  The index of the first schema finds the latest key of each consumer. */
static const char old_is_in_use_sql[] =
	"SELECT coalesce(pg_catalog.max((SELECT pg_catalog.max(i.at) FROM " OLD ".inbox i "
	"WHERE i.consumer = c.id)) > CASE WHEN EXISTS (SELECT FROM " NEW ".inbox) OR "
	"EXISTS (SELECT FROM " NEW ".parked) THEN (SELECT pg_catalog.min(registered_at) "
	"FROM " NEW ".consumer) ELSE '-infinity' END, false) FROM " OLD ".consumer c";

/* Checks that the old inbox is no longer in use, before the new schema is chosen. */
static enum rc check_old_is_over(struct db_conn *c, struct db_schema_choice *ret, struct err *err)
{
	bool is_in_use = false;
	if (ask(c, old_is_in_use_sql, &is_in_use, err) != RC_OK)
		return err->rc;
	if (is_in_use)
		return err_set(err, RC_FATAL,
			"the schemas " OLD " and " NEW " both hold an inbox in use, and neither "
			"knows the keys of the other: set the option \"schema\" of the database "
			"to the one that your daemons are to use, and run this again");
	ret->note = "schema " OLD " holds an older inbox, whose keys are not used; to use that "
		    "one, set the option \"schema\" of the database";
	return RC_OK;
}

/* ---- the choice ------------------------------------------------------------------------------ */

/* Without a connection, the printed script must check the schemas when it runs. */
static void choose_blindly(const char *given, struct db_schema_choice *ret)
{
	/* clang-format off */
	static const char mark_if_alone[] =
		"DO $$ BEGIN IF NOT " HAS_INBOX(NEW) " THEN " MARK " END IF; END $$;\n";
	static const char refuse_beside_old[] =
		"DO $$ BEGIN IF " HAS_INBOX(OLD) " THEN\n"
		"  RAISE EXCEPTION 'schema " OLD " holds an inbox already' USING HINT =\n"
		"    'print this script without --all, or name a schema by --schema';\n"
		"END IF; END $$;\n";
	/* clang-format on */
	if (given == NULL)
		ret->script = refuse_beside_old;
	else if (strcmp(given, OLD) == 0)
		ret->script = mark_if_alone;
}

enum rc db_schema_choose(
	struct db_conn *c, const char *given, struct db_schema_choice *ret, struct err *err)
{
	bool facts[FACT_COUNT] = {false};
	*ret = (struct db_schema_choice){.name = given != NULL ? given : NEW};
	if (c == NULL)
		choose_blindly(given, ret);
	if (c == NULL || (given != NULL && strcmp(given, OLD) != 0))
		return RC_OK;
	if (read_facts(c, facts, err) != RC_OK)
		return err->rc;
	if (given == NULL && !facts[HAS_OLD])
		return RC_OK;
	bool is_default = facts[IS_MARKED] || !facts[HAS_NEW];
	if (!is_default && (given == NULL || facts[OLD_IS_FIRST]) &&
		ask(c, new_is_unused_sql, &is_default, err) != RC_OK)
		return err->rc;
	if (is_default) {
		ret->name = OLD;
		ret->script = facts[IS_MARKED] ? NULL : "DO $$ BEGIN " MARK " END $$;\n";
	}
	return !is_default && given == NULL && facts[OLD_IS_FIRST] ? check_old_is_over(c, ret, err)
								   : RC_OK;
}
