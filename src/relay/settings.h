/* SPDX-License-Identifier: MIT */
/* The settings of one connection, as far as they may differ from those of the worker's session.
 * Pure.  The relay keeps them, and gives them to the server when the connection uses it. */
#ifndef INBOXD_RELAY_SETTINGS_H
#define INBOXD_RELAY_SETTINGS_H

#include "relay/effects.h"

struct settings {
	struct pairs current;
	struct pairs session; /* those that hold after a commit */
	struct pairs doubts;  /* names of which nobody knows whether they hold after a commit */
	/* The server may have settings whose names are not known. */
	bool has_unknown_local, has_unknown_session;
};

void settings_copy(struct settings *to, const struct settings *from);
void settings_done(struct settings *s);

/* Sets one for the session, or only until the transaction ends.  NULL removes it. */
void settings_set(struct settings *s, const char *name, const char *value, bool is_local);
/* After a statement that may have changed a setting as these letters SETS_… say, the server has
 * this value.  otherwise: the value of a connection that has not set it. */
void settings_note(struct settings *s, const char *name, const char *letters, const char *value,
	const char *otherwise);
/* The server has this value of a setting that nobody has named so far. */
void settings_adopt(struct settings *s, const char *name, const char *value);
/* The server never gets a connection's value of these: they guard the worker's session. */
bool settings_is_guard(const char *name);
/* RESET ALL, which leaves the role alone. */
void settings_reset(struct settings *s, const struct pairs *startup);

/* Whether two values of a setting are the same; the encoding 'utf-8' is the same as UTF8. */
bool settings_are_alike(const char *name, const char *a, const char *b);
/* Adds a ParameterStatus. */
void settings_report(struct buf *b, const char *name, const char *value);

#endif
