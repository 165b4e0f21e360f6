/* SPDX-License-Identifier: MIT */
/* The prepared statements, or the portals, of one connection. */
#ifndef INBOXD_RELAY_NAMES_H
#define INBOXD_RELAY_NAMES_H

#include "relay/effects.h"
#include "relay/verb.h"

#include <uthash.h>

struct name {
	char *wire; /* the name at the server, which differs if two connections use one name */
	struct verb verb;       /* of the statement, or of the one that a portal was bound to */
	struct effects effects; /* of the statement alone; of a portal, with its functions */
	/* Of a cursor WITH HOLD whose transaction has ended, but not the worker's: the settings at
	 * that commit, where PostgreSQL computes its rows. */
	bool is_committed, is_computed;
	struct pairs settings;
	bool is_listed; /* by the server, as a cursor */
	struct buf parse;     /* body of its Parse */
	unsigned long number; /* of its Parse, counted for the connection */
	UT_hash_handle hh;
	size_t size;
	uint8_t own[]; /* the name that the program uses */
};

/* NULL: there is none. */
struct name *names_find(const struct name *names, struct bytes own);
/* Adds the name if there is none, and sets its verb.  It has no effects then. */
struct name *names_put(struct name **names, struct bytes own, const struct verb *v);
void names_remove(struct name **names, struct name *n);
void names_forget(struct name **names, struct bytes own); /* if there is one */

#endif
