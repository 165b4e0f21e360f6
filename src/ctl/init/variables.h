/* SPDX-License-Identifier: MIT */
/* Finds what an application's worker takes from the user's environment, which a service lacks. */
#ifndef INBOXD_CTL_INIT_VARIABLES_H
#define INBOXD_CTL_INIT_VARIABLES_H

#include "base/err.h"
#include "base/json.h"
#include "relay/sql/sql.h"

struct init_variables {
	struct buf conninfo; /* Has also what libpq would take from variables and from the home. */
	struct dict variables;             /* These go to options.environment. */
	char *url_scheme, *url_parameters; /* Are the options of exec; each may be NULL. */
	bool has_service;
	bool has_other_database; /* libpq's variables name another database than `conninfo`. */
};

/* Reads the environment of this process into s, which is zero.  Refuses what a program cannot get.
 */
enum rc init_variables_find(
	struct init_variables *s, struct json application, struct err *err) MUST_CHECK;
void auto_init_variables(struct init_variables *s);

#endif
