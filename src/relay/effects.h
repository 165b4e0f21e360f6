/* SPDX-License-Identifier: MIT */
/* What a statement, or the source of a function, may do beside reading.  Pure.
 *
 * PostgreSQL does not tell which custom settings exist, how long a setting holds, or what a commit
 * does to a temporary table.  So the whole text is read for these.  The result says what to ask the
 * server afterwards, and errs on the side of too much. */
#ifndef INBOXD_RELAY_EFFECTS_H
#define INBOXD_RELAY_EFFECTS_H

#include "relay/pairs.h"

enum effect {
	EFFECT_WRITES = 1 << 0, /* rows, or a sequence */
	EFFECT_DEFINES =
		1 << 1, /* changes tables as a whole, or other objects; not temporary ones */
	EFFECT_CREATES =
		1 << 2, /* or drops: perhaps a function, a constraint or a temporary table */
	EFFECT_LOCKS_ROWS = 1 << 3, /* by FOR UPDATE and the like */
	EFFECT_LOCKS_TABLE = 1 << 4,
	EFFECT_XACT_LOCK = 1 << 5, /* advisory locks */
	EFFECT_SESSION_LOCK = 1 << 6,
	EFFECT_UNLOCKS = 1 << 7,
	EFFECT_CURSORS = 1 << 8,     /* opens or closes one */
	EFFECT_CONSTRAINTS = 1 << 9, /* SET CONSTRAINTS */
	EFFECT_NOTIFIES = 1 << 10,
	EFFECT_LASTVAL = 1 << 11,    /* or currval */
	EFFECT_RUNS_TEXT = 1 << 12,  /* a function executes a statement that it has put together */
	EFFECT_WRITES_ANY = 1 << 13, /* a table that it does not name */
	EFFECT_UNCOUNTED = 1 << 14,  /* reads by ctid, which the server counts as no scan */
	EFFECT_MANY_CALLS = 1 << 15  /* more than `calls` holds */
};
#define EFFECTS_ADVISORY (EFFECT_XACT_LOCK | EFFECT_SESSION_LOCK | EFFECT_UNLOCKS)

/* Letters for what is done to a setting. */
#define SETS_LOCAL "l"
#define SETS_SESSION "s"
#define SETS_SURELY "!"  /* by the statement itself, not by a function that it may call */
#define SETS_DEFAULT "d" /* as by RESET */

/* Letters for what a commit does to a temporary table. */
#define ON_COMMIT_PRESERVE "p"
#define ON_COMMIT_DELETE "d"
#define ON_COMMIT_DROP "x"

#define EFFECTS_TABLE "table "

/* Names of functions and tables have only their ASCII bytes, which are the same in each encoding.
 */
void effects_keep_ascii(char *name);

/* The name "" stands for those that are computed when the text runs. */
struct effects {
	unsigned flags;        /* enum effect */
	bool is_conditional;   /* so a call in it may not happen */
	struct pairs settings; /* with letters SETS_… */
	struct pairs tables;   /* that it creates, with letters ON_COMMIT_… */
	struct pairs calls;    /* names of functions; EFFECTS_TABLE and its name for a table that it
				  writes */
	struct pairs bound;    /* name and scope of a set_config, of which one is like "$1" */
};

/* These add to e.  is_standard: standard_conforming_strings. */
void effects_of_statement(struct effects *e, struct bytes text, bool is_standard);
void effects_of_function(struct effects *e, struct bytes source);

/* Adds what `from` does itself, without its calls.  parameters: a Bind from behind its two names;
 * absent if there is none. */
void effects_add(struct effects *e, const struct effects *from, struct bytes parameters);
void effects_copy(struct effects *to, const struct effects *from);
void effects_done(struct effects *e); /* it is empty, and can be used again */

static inline void auto_effects(struct effects *e)
{
	effects_done(e);
}

#endif
