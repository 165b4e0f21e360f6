/* SPDX-License-Identifier: MIT */
/* Finds the privileges that roles have on the schema, and the privileges that they lack. */
#include "db/grants.h"

#include <string.h>

static const struct {
	const char *template, *rights;
} parts[] = {
	[MIGRATE_RUN] = {"grants_run", "to work as the daemon"},
	[MIGRATE_OPERATOR] = {"grants_operator",
		"to read everything and to decide on parked messages"},
	[MIGRATE_READ] = {"grants_read", "to read the views"},
	[MIGRATE_CLIENT] = {"grants_client", "to call the functions publish and claim"},
	[MIGRATE_OTHER] = {"grants_other",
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
 * it had.  The numbers are those of enum migrate_part.  `within` lists the enclosing parts. */
static const char find_sql[] =
	"WITH held AS (SELECT a.grantee, array_agg(a.privilege_type || ' ' || o.name) AS rights "
	"FROM (SELECT relname, relnamespace, relowner, relacl FROM pg_class UNION ALL "
	"SELECT proname, pronamespace, proowner, proacl FROM pg_proc) o (name, schema, owner, acl) "
	"JOIN pg_namespace n ON n.oid = o.schema, aclexplode(o.acl) a "
	"WHERE n.nspname = $1 AND a.grantee NOT IN (0, o.owner) GROUP BY 1), "
	"parts (part, within, rights) AS (VALUES "
	"(0, '{}'::integer[], '{INSERT inbox, DELETE inbox, SELECT parked, UPDATE parked, "
	"INSERT consumer, EXECUTE register, EXECUTE park}'::text[]), "
	"(1, '{}', '{SELECT inbox, SELECT parked, SELECT parked_chunk, SELECT result, "
	"UPDATE consumer, EXECUTE accept_consumer, EXECUTE parked_retry, EXECUTE "
	"parked_discard}'), "
	"(2, '{0,1}', '{SELECT migration, SELECT consumer_view, SELECT inbox_view, "
	"SELECT parked_view, SELECT parked_group_view, EXECUTE schema_serves}'), "
	"(3, '{0}', '{EXECUTE publish, EXECUTE claim, EXECUTE set_result, EXECUTE result}')), "
	"found AS (SELECT p.part, p.within, h.grantee FROM held h JOIN parts p "
	"ON h.rights @> p.rights) "
	"SELECT coalesce(f.part, 4), pg_get_userbyid(h.grantee)::text "
	"FROM held h LEFT JOIN found f USING (grantee) WHERE NOT EXISTS ("
	"SELECT FROM found w WHERE w.grantee = f.grantee AND w.part = ANY (f.within)) AND "
	"'EXECUTE' = ANY (string_to_array(array_to_string(h.rights, ' '), ' ')) ORDER BY 1, 2";

enum rc grants_find(struct db_conn *c, const char *schema, struct db_result **ret, struct err *err)
{
	const struct db_value name = {.data = schema, .size = strlen(schema)};
	db_queue(c, "SET LOCAL search_path = pg_catalog, pg_temp", 0, NULL, false, NULL);
	if (db_exec(c, find_sql, 1, &name, true, ret, err) != RC_OK)
		return err_ctx(err, "looking for roles that use the schema");
	return RC_OK;
}

struct migrate_grant grants_at(const struct db_result *found, size_t row)
{
	return (struct migrate_grant){.part = (enum migrate_part)db_result_int(found, row, 0),
		.role = db_result_text(found, row, 1)};
}
