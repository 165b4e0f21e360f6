/* SPDX-License-Identifier: MIT */
/* What the relay knows of the database: what its functions may do, and which kinds of constraints
 * and sequences it has.  A table counts as a function that calls its triggers, and writes the
 * tables that a write to it may reach.   Pure; look.c asks the server. */
#ifndef INBOXD_RELAY_CATALOG_H
#define INBOXD_RELAY_CATALOG_H

#include "relay/effects.h"

/* When a function may run although the statement does not name it. */
enum use {
	USE_NAMED = 'n',    /* never */
	USE_TRIGGER = 't',  /* if a table is written that is not named */
	USE_DEFERRED = 'd', /* the same, and at a commit */
	USE_WRITES = 'w',   /* at any write: as a default or a constraint */
	USE_ALWAYS = 'a',   /* in a view, a policy, an operator or a cast */
};

struct catalog {
	/* They change with the functions, and with the facts below.  Then these are read again. */
	struct buf function_stamp, fact_stamp;
	bool needs_functions, needs_facts;

	struct function *functions; /* by name: those of one name count as one */
	struct effects triggers, deferred, writes, always; /* of the functions of each use */
	bool has_calls;                                    /* their calls are not followed yet */
	unsigned n_searches;

	bool has_deferred;          /* constraints that are INITIALLY DEFERRED */
	bool has_deferred_triggers; /* some of them run functions of the user */
	bool has_cached_sequences;
	bool has_immediate; /* deferrable constraints that are INITIALLY IMMEDIATE */
	bool is_ambiguous;  /* the name of one of these also means a deferred one */
};

void catalog_done(struct catalog *c);
void catalog_forget_functions(struct catalog *c);
void catalog_add_function(struct catalog *c, const char *name, enum use use, struct bytes source);

/* Adds to ret what a statement may do, with all functions that it may reach.  parameters: see
 * effects_add. */
void catalog_resolve(struct catalog *c, const struct effects *statement, struct bytes parameters,
	struct effects *ret);
/* The same for what may run at a commit. */
void catalog_resolve_commit(struct catalog *c, struct effects *ret);

#endif
