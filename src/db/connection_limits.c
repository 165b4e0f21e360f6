/* SPDX-License-Identifier: MIT */
/* See connection_limits.h. */
#include "db/connection_limits.h"

#include "base/fd.h"
#include "base/utf8.h"

/* The server's own processes have no role or no database.  If the conninfo names the sessions, the
 * one that asks has that name, too. */
/* clang-format off */
static const char limit_sql[] =
	"SELECT l.name, l.most::bigint, count(a.pid), count(*) FILTER (WHERE a.usesysid = r.oid AND "
	"(a.application_name LIKE 'inboxd %' OR "
	"a.application_name = current_setting('application_name'))) "
	"FROM pg_roles r JOIN pg_database d ON d.datname = current_database() "
	"CROSS JOIN LATERAL (VALUES (1, 'max_connections', "
	"current_setting('max_connections')::integer - "
	"current_setting('superuser_reserved_connections')::integer - "
	"coalesce(current_setting('reserved_connections', true)::integer, 0)), "
	"(2, format('CONNECTION LIMIT of role %I', r.rolname), "
	"CASE WHEN NOT r.rolsuper THEN r.rolconnlimit END), "
	"(3, format('CONNECTION LIMIT of database %I', d.datname), d.datconnlimit)"
	") l (scope, name, most) "
	"LEFT JOIN pg_stat_get_activity(NULL) a ON a.leader_pid IS NULL AND a.datid IS NOT NULL "
	"AND CASE l.scope WHEN 1 THEN a.usesysid IS NOT NULL WHEN 2 THEN a.usesysid = r.oid "
	"ELSE a.usesysid IS NOT NULL AND a.datid = d.oid END "
	"WHERE r.rolname = session_user AND l.most >= 0 GROUP BY l.scope, 1, 2 "
	"ORDER BY max(l.most - (l.most + 9) / 10) - count(a.pid), l.scope LIMIT 1";
/* clang-format on */

enum rc db_read_connection_limit(
	struct db_conn *c, struct db_connection_limit *ret, struct err *err)
{
	AUTO(result) struct db_result *res = NULL;
	db_queue_own_limits(c);
	if (db_exec(c, limit_sql, 0, NULL, true, &res, err) != RC_OK)
		return err_ctx(err, "counting the connections");
	if (db_result_rows(res) != 1)
		return err_set(err, RC_UNAVAILABLE, "the role of this session no longer exists");
	utf8_clean(db_result_value(res, 0, 0), ret->name, sizeof ret->name);
	ret->most = (uint32_t)db_result_int(res, 0, 1);
	ret->reserve = (ret->most + 9) / 10;
	ret->used = (uint32_t)db_result_int(res, 0, 2);
	ret->of_inboxd = (uint32_t)db_result_int(res, 0, 3);
	return RC_OK;
}
