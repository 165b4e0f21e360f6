/* SPDX-License-Identifier: MIT */
/* Finds the privileges that roles have on the schema, and the privileges that they lack. */
#include "db/grants.h"

#include "base/fd.h"
#include "db/internal.h"

#include <string.h>

static const struct {
	const char *template, *rights;
} parts[] = {
	[MIGRATE_RUN] = {"grants/run", "to work as the daemon"},
	[MIGRATE_OPERATOR] = {"grants/operator",
		"to read everything and to decide on parked messages"},
	[MIGRATE_READ] = {"grants/read", "to read the views"},
	[MIGRATE_CLIENT] = {"grants/client",
		"to call the functions publish, claim, wake, set_timeout and cancel_timeout"},
	[MIGRATE_OTHER] = {"grants/other",
		"to call new functions with its own rights; if it needs more, give it a --grant "
		"option"},
};

const char *grants_template(enum migrate_part part)
{
	return parts[part].template;
}

const char *grants_rights(enum migrate_part part)
{
	return parts[part].rights;
}

/* Grants are not recorded, so this query infers them from the privileges of each role.  A role has
 * a part only if it directly holds the widest privileges of that part, so no role gains more than
 * it had.  Internal functions do not count, because a release may drop them.
 * The numbers are those of enum migrate_part.  `within` lists the enclosing parts.
 * MIGRATE_OTHER is for a role without a part, and for a daemon or an operator that was trimmed by
 * hand, which may still have the parts of a reader and a client. */
static const char find_sql[] =
	"WITH held AS (SELECT a.grantee, array_agg(a.privilege_type || ' ' || o.name) AS rights "
	"FROM (SELECT relname, relnamespace, relowner, relacl FROM pg_class UNION ALL "
	"SELECT proname, pronamespace, proowner, proacl FROM pg_proc) o (name, schema, owner, acl) "
	"JOIN pg_namespace n ON n.oid = o.schema, aclexplode(o.acl) a "
	"WHERE n.nspname = $1 AND a.grantee NOT IN (0, o.owner) GROUP BY 1), "
	"parts (part, within, rights) AS (VALUES "
	"(0, '{}'::integer[], '{INSERT inbox, DELETE inbox, SELECT parked, UPDATE parked, "
	"INSERT parked, DELETE parked, INSERT consumer}'::text[]), "
	"(1, '{}', '{SELECT inbox, SELECT parked, SELECT parked_chunk, SELECT result, "
	"UPDATE consumer, EXECUTE parked_retry, EXECUTE parked_discard}'), "
	"(2, '{0,1}', '{SELECT migration, SELECT consumer_view, SELECT inbox_view, "
	"SELECT parked_view, SELECT parked_group_view, EXECUTE schema_serves}'), "
	"(3, '{0}', '{EXECUTE publish, EXECUTE claim, EXECUTE set_result, EXECUTE result}'), "
	"(4, '{0}', '{INSERT parked}'), (4, '{0}', '{INSERT outbox_lease}'), "
	"(4, '{0,1}', '{EXECUTE parked_retry}'), (4, '{0,1}', '{EXECUTE parked_discard}')), "
	"found AS (SELECT DISTINCT p.part, p.within, h.grantee FROM held h JOIN parts p "
	"ON h.rights @> p.rights) "
	"SELECT coalesce(f.part, 4), pg_get_userbyid(h.grantee)::text "
	"FROM held h LEFT JOIN found f USING (grantee) WHERE NOT EXISTS ("
	"SELECT FROM found w WHERE w.grantee = f.grantee AND w.part = ANY (f.within)) AND "
	"'EXECUTE' = ANY (string_to_array(array_to_string(h.rights, ' '), ' ')) ORDER BY 1, 2";

enum rc grants_find(struct db_conn *c, const char *schema, struct db_result **ret, struct err *err)
{
	const struct db_value name = {.data = schema, .size = strlen(schema)};
	if (db_exec(c, find_sql, 1, &name, true, ret, err) != RC_OK)
		return err_ctx(err, "looking for roles that use the schema");
	return RC_OK;
}

struct migrate_grant grants_at(const struct db_result *found, size_t row)
{
	return (struct migrate_grant){.part = (enum migrate_part)db_result_int(found, row, 0),
		.role = db_result_text(found, row, 1)};
}

/* ---- missing privileges ---------------------------------------------------------------------- */

/* clang-format off */

/* Missing privileges are read from the catalog, because an error names only the first one, in the
 * server's language.  This text precedes each query; $1 is the schema.  `owners` lists the roles
 * that own objects in the schema and whose privileges we lack.  Nobody is advised to join a
 * superuser's role, and nobody can join a role that is a member of their own. */
static const char facts[] =
	"WITH me AS (SELECT oid, rolname, rolinherit FROM pg_roles WHERE rolname = current_user), "
	"s AS (SELECT n.oid, n.nspowner, c.oid AS migration, c.relowner FROM pg_namespace n "
	"LEFT JOIN pg_class c ON c.relnamespace = n.oid AND c.relname = 'migration' AND "
	"EXISTS (SELECT FROM pg_attribute a WHERE a.attrelid = c.oid AND a.attname = 'sha256') "
	"WHERE n.nspname = $1::text), "
	"owners AS (SELECT r.oid, r.rolname, "
	"NOT r.rolsuper AND NOT pg_has_role(r.oid, me.oid, 'MEMBER') AS can_join "
	"FROM pg_roles r, me, s WHERE s.migration IS NOT NULL AND "
	"NOT pg_has_role(r.oid, 'USAGE') AND r.oid IN ("
	"SELECT c.relowner FROM pg_class c WHERE c.relnamespace = s.oid UNION "
	"SELECT p.proowner FROM pg_proc p WHERE p.pronamespace = s.oid)), "
	"joins_schema AS (SELECT FROM owners o, s WHERE o.can_join AND o.oid = s.nspowner) ";

static const char create_schema[] =
	"SELECT format('GRANT CREATE ON DATABASE %I TO %I;', current_database(), current_user) "
	"WHERE NOT EXISTS (SELECT FROM s) AND "
	"NOT has_database_privilege(current_database(), 'CREATE')";

static const char create_in_schema[] =
	"SELECT format('GRANT USAGE, CREATE ON SCHEMA %I TO %I;', $1, current_user) FROM s "
	"WHERE NOT EXISTS (SELECT FROM joins_schema) AND "
	"NOT (has_schema_privilege(s.oid, 'USAGE') AND has_schema_privilege(s.oid, 'CREATE'))";

static const char join_owners[] =
	"SELECT format('GRANT %I TO %I%s', o.rolname, me.rolname, CASE "
	"WHEN current_setting('server_version_num')::integer >= 160000 THEN ' WITH INHERIT TRUE;' "
	"WHEN me.rolinherit THEN ';' ELSE format('; ALTER ROLE %I INHERIT;', me.rolname) END) "
	"FROM owners o, me WHERE o.can_join ORDER BY 1";

/* Tables come first, as their sequences follow them.  No role name may end the dollar quote. */
static const char take_over[] =
	"SELECT format('DO %1$s DECLARE o text; BEGIN FOR o IN SELECT x FROM ("
	"SELECT ''TABLE '' || oid::regclass, relkind = ''S'', relnamespace, relowner "
	"FROM pg_class WHERE relkind IN (''r'', ''v'', ''S'') UNION ALL "
	"SELECT ''ROUTINE '' || oid::regprocedure, false, pronamespace, proowner FROM pg_proc) "
	"t (x, late, n, r) WHERE n = %2$L::regnamespace AND r = %3$L::regrole ORDER BY late "
	"LOOP EXECUTE format(''ALTER %%s OWNER TO %%I'', o, %4$L); END LOOP; END %1$s;', "
	"CASE WHEN strpos(o.rolname || current_user, '$') = 0 THEN '$$' "
	"ELSE '$d' || replace(gen_random_uuid()::text, '-', '') || '$' END, "
	"quote_ident($1), quote_ident(o.rolname), current_user) "
	"FROM owners o WHERE NOT o.can_join";

/* New tables and functions are given to the owner of the existing ones. */
static const char give_to_owner[] =
	"SELECT format('GRANT USAGE, CREATE ON SCHEMA %I TO %I;', $1, pg_get_userbyid(s.relowner)) "
	"FROM s, me WHERE s.relowner <> me.oid AND "
	"NOT has_schema_privilege(s.relowner, s.oid, 'CREATE') AND "
	"s.relowner NOT IN (SELECT oid FROM owners WHERE NOT can_join)";

static const char use_languages[] =
	"SELECT format('GRANT USAGE ON LANGUAGE %I TO %I;', lanname, current_user) "
	"FROM pg_language WHERE lanname IN ('sql', 'plpgsql') AND "
	"NOT has_language_privilege(oid, 'USAGE') ORDER BY 1";

static const char use_schema[] =
	"SELECT format('GRANT USAGE ON SCHEMA %I TO %I;', $1, current_user) FROM s "
	"WHERE NOT has_schema_privilege(s.oid, 'USAGE')";

static const char read_versions[] =
	"SELECT format('GRANT SELECT ON %I.migration TO %I;', $1, current_user) FROM s "
	"WHERE NOT has_table_privilege(s.migration, 'SELECT')";

/* In the next two queries, $2 is the role of a --grant option. */
static const char create_role[] =
	"SELECT format('CREATE ROLE %I LOGIN;', $2::text) "
	"WHERE $2 NOT IN ('public', 'none', '') AND to_regrole(quote_ident($2)) IS NULL";

static const char pass_on_usage[] =
	"SELECT format('GRANT USAGE ON SCHEMA %I TO %I;', $1, $2::text) FROM s "
	"WHERE NOT has_schema_privilege(s.oid, 'USAGE WITH GRANT OPTION') AND "
	"NOT EXISTS (SELECT FROM joins_schema) AND NOT EXISTS (SELECT FROM pg_roles r "
	"WHERE r.rolname = $2 AND has_schema_privilege(r.oid, s.oid, 'USAGE'))";

/* clang-format on */

static const char *const to_apply[] = {create_schema, create_in_schema, join_owners, take_over,
	give_to_owner, use_languages, NULL};
static const char *const to_print[] = {use_schema, read_versions, NULL};
static const char *const to_grant[] = {create_role, pass_on_usage, NULL};

static enum rc add_lines(struct db_conn *c, const char *const *questions, const char *schema,
	const char *role, struct buf *ret, struct err *err)
{
	const struct db_value args[] = {{.data = schema, .size = strlen(schema)},
		{.data = role, .size = role != NULL ? strlen(role) : 0}};
	for (const char *const *question = questions; *question != NULL; question++) {
		AUTO(free) char *sql = xasprintf("%s%s", facts, *question);
		AUTO(result) struct db_result *res = NULL;
		if (db_exec(c, sql, role != NULL ? 2 : 1, args, false, &res, err) != RC_OK)
			return err->rc;
		for (size_t i = 0; i < db_result_rows(res); i++) {
			AUTO(free) char *line = xasprintf("%s\n", db_result_text(res, i, 0));
			if (strstr(buf_str(ret), line) == NULL)
				buf_add_str(ret, line);
		}
	}
	return RC_OK;
}

enum rc grants_find_missing(struct db_conn *c, const char *schema,
	const struct migrate_grant *grants, size_t n_grants, bool is_printing, struct buf *ret,
	struct err *err)
{
	db_queue_begin(c);
	enum rc rc = add_lines(c, is_printing ? to_print : to_apply, schema, NULL, ret, err);
	for (size_t i = 0; rc == RC_OK && !is_printing && i < n_grants; i++)
		rc = add_lines(c, to_grant, schema, grants[i].role, ret, err);
	db_queue_rollback(c);
	return rc;
}

enum rc grants_check_usage(struct db_conn *c, const char *schema, const char *role, struct err *err)
{
	static const char sql[] =
		"SELECT pg_catalog.has_schema_privilege($1::name, $2::text, 'USAGE')";
	const struct db_value args[] = {
		{.data = role, .size = strlen(role)}, {.data = schema, .size = strlen(schema)}};
	AUTO(result) struct db_result *res = NULL;
	const enum rc rc = db_exec(c, sql, 2, args, true, &res, err);
	if (rc != RC_OK || db_result_int(res, 0, 0) != 0)
		return rc;
	(void)err_set(err, RC_FATAL, "only the owner of the schema can let role %s use it", role);
	memcpy(err->sqlstate, "42501", sizeof err->sqlstate);
	return RC_FATAL;
}

enum rc grants_advise_daemon(struct db_conn *c, struct err *err)
{
	if (db_error_cause(err->sqlstate) != DB_CAUSE_NO_PRIVILEGE)
		return err->rc;
	const struct err before = *err;
	(void)err_set(err, before.rc,
		"%s; run inboxctl migrate --grant-run ROLE as the owner of schema %s; "
		"the role is %s",
		before.text, db_conn_schema(c), PQuser(c->pg));
	memcpy(err->sqlstate, before.sqlstate, sizeof err->sqlstate);
	return err->rc;
}
