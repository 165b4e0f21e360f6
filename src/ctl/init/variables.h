/* SPDX-License-Identifier: MIT */
/* Finds what an application's worker takes from the user's environment, which a service lacks. */
#ifndef INBOXD_CTL_INIT_VARIABLES_H
#define INBOXD_CTL_INIT_VARIABLES_H

#include "relay/sql/sql.h"

struct init_variables {
	struct buf conninfo; /* Has also what libpq would take from variables and from the home. */
	struct dict variables;   /* These go to options.environment. */
	struct buf notes;        /* Lists what cannot be carried over, each with a NUL. */
	bool has_other_database; /* libpq's variables name another database than `conninfo`. */
};

/* Reads the environment of this process into s, which is zero. */
void init_variables_find(struct init_variables *s, const char *conninfo);
void auto_init_variables(struct init_variables *s);

#endif
