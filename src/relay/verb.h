/* SPDX-License-Identifier: MIT */
/* What a statement means to the relay. */
#ifndef INBOXD_RELAY_VERB_H
#define INBOXD_RELAY_VERB_H

#include "base/sql.h"
#include "relay/relay.h"

/* An error of the relay's own. */
struct refusal {
	const char *sqlstate, *text;
};

enum access { ACCESS_DEFAULT, ACCESS_READ_ONLY, ACCESS_READ_WRITE };

struct verb {
	enum sql_verb kind;
	bool is_ours;         /* the relay executes it, not the server */
	bool is_exit;         /* works in a failed transaction, too */
	bool is_query;        /* it may read or write rows, or call functions */
	bool is_declaration;  /* it calls no function, and creates nothing but functions */
	bool unlocks_all;     /* it is SELECT pg_advisory_unlock_all(), and no more */
	bool uses_cursor;     /* FETCH, MOVE and CLOSE: that of `name` */
	bool drops_temporary; /* DISCARD TEMP */
	bool has_chain;       /* COMMIT AND CHAIN */
	bool is_held;         /* of a cursor: WITH HOLD */
	bool is_default;      /* SET_TRANSACTION for the later transactions of the session */
	bool is_local;        /* of is_default: SET LOCAL */
	bool is_reset;        /* likewise: RESET, or SET … TO DEFAULT */
	bool has_isolation;
	enum isolation isolation;
	enum access access;
	const struct refusal *refusal; /* what it asks for is not available; NULL: it is */
	const char *tag;               /* what the relay answers */
	char name[SQL_NAME_MAX];       /* "": none, or ALL */
};

struct verb verb_of(const struct sql_statement *s);

/* Whether the command tag of a statement shows that it has written. */
bool verb_tag_writes(struct bytes tag);

#endif
