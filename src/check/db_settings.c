/* SPDX-License-Identifier: MIT */
/* Says which of the user's settings inboxd overrides, and what can be done about it. */
#include "check/check.h"

static const char *advice_for(const char *name)
{
	static const char forms[] =
		"a handler with the flag INBOXD_USER_FORMS gets your value; see transactions.md";
	static const char limits[] = "inboxd's value follows from handler_timeout";
	static const struct {
		const char *name, *advice;
	} table[] = {
		{"datestyle", forms},
		{"intervalstyle", forms},
		{"bytea_output", forms},
		{"extra_float_digits", forms},
		{"idle_in_transaction_session_timeout", limits},
		{"standard_conforming_strings", "write strings with backslash escapes as E'...'"},
		{"array_nulls", "put the string NULL into double quotes in an array"},
		{"synchronous_commit",
			"inboxd's value is the database's option synchronous_commit"},
	};
	for (size_t i = 0; i < sizeof table / sizeof table[0]; i++)
		if (strcmp(name, table[i].name) == 0)
			return table[i].advice;
	return "nothing; the setting does not affect results";
}

static void note(void *findings, const char *name, const char *theirs, const char *ours)
{
	findings_add(findings, FINDING_NOTE, "settings",
		"%s is set to '%s', but the handler runs with '%s'" FINDING_NEXT "%s", name, theirs,
		ours, advice_for(name));
}

void check_db_settings(
	struct findings *f, const struct config_database *database, struct db_limits limits)
{
	struct err err;
	if (db_find_overrides(database, limits, note, f, &err) != RC_OK)
		findings_add(f, FINDING_SKIPPED, "settings", "the settings cannot be compared: %s",
			err.text);
}
