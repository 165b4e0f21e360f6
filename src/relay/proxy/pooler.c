/* SPDX-License-Identifier: MIT */
/* Makes a program's startup settings behind a pooler, which would drop them, or refuses them. */
#include "relay/proxy/internal.h"

#include "base/catalog.h"
#include "base/fd.h"

#include <strings.h>

/* A pooler in transaction mode gives these to each session that its client gets. */
static bool is_kept_by_pooler(const char *name)
{
	return strcasecmp(name, "DateStyle") == 0 || strcasecmp(name, "TimeZone") == 0 ||
		strcasecmp(name, "standard_conforming_strings") == 0;
}

/* Many drivers set extra_float_digits, whose positive values all mean the same.  ALTER ROLE puts a
 * blank behind each comma of a list. */
static bool is_same(const char *name, const char *a, const char *b)
{
	if (strcasecmp(name, "extra_float_digits") == 0 && strtol(a, NULL, 10) > 0)
		return strtol(b, NULL, 10) > 0;
	while (*a != '\0' && *a == *b) {
		a += *a == ',' ? strspn(a, ", ") : 1;
		b += *b == ',' ? strspn(b, ", ") : 1;
	}
	return *a == *b;
}

/* A pooler drops `options`, so a statement makes the setting, or finds that it changes nothing. */
static void make_setting(struct link *l, struct dict_entry p)
{
	const bool lasts = l->proxy->is_session_mode || is_kept_by_pooler(p.name);
	PGresult *res = PQexecParams(l->pg,
		"SELECT pg_catalog.current_setting($1, true), pg_catalog.set_config($1, $2, $3)", 3,
		NULL, (const char *[]){p.name, p.value, lasts ? "f" : "t"}, NULL, NULL, 0);
	const char *sqlstate = PQresultErrorField(res, PG_DIAG_SQLSTATE);
	if (PQntuples(res) != 1) {
		link_refuse(l, sqlstate != NULL ? sqlstate : RELAY_NO_CONNECTION_SQLSTATE,
			sqlstate != NULL ? PQresultErrorField(res, PG_DIAG_MESSAGE_PRIMARY)
					 : PQerrorMessage(l->pg));
	} else if (lasts) {
		dict_put(&l->startup, p.name, p.value);
	} else if (!is_same(p.name, PQgetvalue(res, 0, 0), PQgetvalue(res, 0, 1))) {
		AUTO(free) char *text =
			xasprintf("a pooler in transaction mode would lose the startup setting %s: "
				  "give it to the role with ALTER ROLE, or use session mode",
				p.name);
		link_refuse(l, "0A000", text);
	}
	PQclear(res);
}

void pooler_make_settings(struct link *l, struct startup *s)
{
	if (s->switches.size != 0) {
		AUTO(free) char *text = xasprintf(
			"behind a pooler, `options` may have only -c NAME=VALUE, not \"%s\"",
			buf_str(&s->switches));
		link_refuse(l, "0A000", text);
	} else if (l->proxy->is_session_mode) { /* The role may be read-only for inboxd's sake. */
		make_setting(l, (struct dict_entry){"default_transaction_read_only", "off"});
	}
	AUTO(startup) struct startup configured = {0};
	startup_read_options(&configured, PQoptions(l->pg));
	DICT_EACH (&configured.settings, p) {
		if (dict_get(&s->settings, p.name) == NULL)
			dict_add(&s->settings, p.name, p.value);
	}
	DICT_EACH (&s->settings, p) {
		if (!l->is_over && !startup_is_parameter(p.name))
			make_setting(l, p);
	}
}

/* Returns whether a statement may give the setting the default of the role. */
static bool resets(const struct sql_statement *s, const char *text, const char *name)
{
	const bool is_named = strcasestr(text, name) != NULL ||
		(strcasecmp(name, "TimeZone") == 0 && sql_has(s, "TIME ZONE"));
	if (s->verb == SQL_VERB_OTHER)
		return is_named && strcasestr(text, "set_config") != NULL &&
			strcasestr(text, "null") != NULL;
	return sql_has(s, "RESET ALL") || sql_has(s, "DISCARD ALL") ||
		(is_named && (sql_has(s, "RESET") || sql_has(s, "DEFAULT")));
}

/* No statement of the proxy fits into a query string.  Drivers clean a session with one. */
void pooler_note_statement(struct link *l, const struct sql_statement *s, const char *text)
{
	if (l->has_lost_setting && l->side == SIDE_SESSION && !l->is_over &&
		s->verb == SQL_VERB_OTHER && !sql_has(s, "CLOSE") && !verb_of(s).unlocks_all) {
		proxy_fail(l->proxy,
			"restore a startup setting within a query string or pipeline behind a "
			"pooler: send RESET alone",
			bytes_str("0A000"), bytes_str(""));
		link_refuse(l, "0A000", l->proxy->report.reason);
	}
	DICT_EACH (&l->startup, p) {
		if (resets(s, text, p.name)) {
			l->was_reset = true;
			l->has_lost_setting |=
				!settings_is_guard(p.name) && !is_kept_by_pooler(p.name);
		}
	}
}

/* pg_settings lacks `role` and the settings that no module defines. */
void pooler_restore_settings(struct link *l)
{
	l->was_reset = l->has_lost_setting = false;
	DICT_EACH (&l->startup, p) {
		link_execute(l,
			"SELECT pg_catalog.set_config($1, $2, false) WHERE coalesce("
			"(SELECT source" SQL_NE "'session' FROM pg_catalog.pg_settings "
			"WHERE pg_catalog.lower(name)" SQL_EQ "pg_catalog.lower($1)), "
			"pg_catalog.current_setting($1)" SQL_EQ "ANY ('{\"\", none}'))",
			2, (struct bytes[]){bytes_str(p.name), bytes_str(p.value)}, OWNER_QUIET);
	}
	if (!dict_is_empty(&l->startup))
		link_send(l, 'S', bytes_str(""), OWNER_QUIET);
}
