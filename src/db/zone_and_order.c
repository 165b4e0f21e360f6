/* SPDX-License-Identifier: MIT */
/* Finds out whether a session's zone is UTC, and whether the user has stated an order of dates. */
#include "db/internal.h"

#include "base/fd.h"

enum db_zone db_present_zone(const struct db_conn *c)
{
	static const char *const names[] = {"UTC", "GMT", "UCT", "Universal", "Zulu", "<+00>-00"};
	const char *zone = PQparameterStatus(c->pg, "TimeZone");
	if (zone != NULL && strncmp(zone, "Etc/", strlen("Etc/")) == 0)
		zone += strlen("Etc/");
	for (size_t i = 0; zone != NULL && i < sizeof names / sizeof names[0]; i++)
		if (strcmp(zone, names[i]) == 0)
			return DB_ZONE_UTC;
	return DB_ZONE_OTHER;
}

static enum db_date_order order_in(const char *style)
{
	if (style == NULL)
		return DB_ORDER_UNSTATED;
	if (strcasestr(style, "DMY") != NULL)
		return DB_ORDER_DMY;
	if (strcasestr(style, "YMD") != NULL)
		return DB_ORDER_YMD;
	return strcasestr(style, "MDY") != NULL ? DB_ORDER_MDY : DB_ORDER_UNSTATED;
}

void db_note_time_settings(struct db_conn *c)
{
	c->user.time_settings.zone = db_present_zone(c);
	c->user.first_order = order_in(PQparameterStatus(c->pg, "DateStyle"));
}

struct db_time_settings db_usual_time_settings(const struct db_conn *c)
{
	struct db_time_settings usual = c->user.time_settings;
	if (usual.zone != db_present_zone(c))
		usual.zone = DB_ZONE_UNKNOWN;
	if (usual.order > DB_ORDER_UNSTATED &&
		usual.order != order_in(PQparameterStatus(c->pg, "DateStyle")))
		usual.order = DB_ORDER_UNKNOWN;
	return usual;
}

/* initdb writes the style ISO and the order of its locale into the server's configuration, so that
 * is nobody's choice.  Behind a pooler, the source of each value is the session. */
enum rc db_ask_date_order(
	struct db_conn *c, bool is_clean, enum db_date_order *ret, struct err *err)
{
	enum { STYLE, SOURCE, IS_SET };
	static const char sql[] =
		"SELECT setting, source, EXISTS ("
		"SELECT FROM pg_catalog.pg_db_role_setting r, pg_catalog.unnest(r.setconfig) item "
		"WHERE r.setrole IN (0, (SELECT oid FROM pg_catalog.pg_roles "
		"WHERE rolname = session_user)) "
		"AND r.setdatabase IN (0, (SELECT oid FROM pg_catalog.pg_database "
		"WHERE datname = pg_catalog.current_database())) "
		"AND item ~* '^datestyle=.*(mdy|dmy|ymd|us|euro)') "
		"FROM pg_catalog.pg_settings WHERE name = 'DateStyle'";
	AUTO(result) struct db_result *res = NULL;
	if (db_exec(c, sql, 0, NULL, true, &res, err) != RC_OK)
		return err->rc;
	const enum db_date_order order = order_in(db_result_text(res, 0, STYLE));
	const char *source = db_result_text(res, 0, SOURCE);
	const bool is_of_session = strcmp(source, "session") == 0;
	const bool is_of_handler = is_of_session && !is_clean &&
		((!c->link.is_pooled && !c->link.is_shared) || order != c->user.first_order);
	const bool is_stated = is_of_handler || strcmp(source, "client") == 0 ||
		db_result_int(res, 0, IS_SET) != 0 || !c->user.has_iso_dates ||
		order_in(strcasestr(c->given_options, "datestyle")) == order;
	*ret = is_stated ? order : DB_ORDER_UNSTATED;
	if (is_clean || !is_of_session)
		c->user.time_settings.order = *ret;
	return RC_OK;
}
