/* SPDX-License-Identifier: MIT */
/* Reads the server's errors for the relay and its users; no other file of theirs compares an
 * SQLSTATE. Pure. */
#ifndef INBOXD_RELAY_CLASSIFY_H
#define INBOXD_RELAY_CLASSIFY_H

#include "base/bytes.h"

enum relay_cause {
	RELAY_NO_ERROR, /* there is no SQLSTATE */
	RELAY_OTHER_ERROR,
	/* A procedure that commits, or CREATE INDEX CONCURRENTLY; not VACUUM. */
	RELAY_NEEDS_NO_TRANSACTION,
	RELAY_NEW_ENUM_VALUE, /* it is used before its commit */
	RELAY_READ_ONLY,
	RELAY_NO_SEQUENCE_VALUE, /* for lastval or currval */
	RELAY_DUPLICATE_CURSOR,
	RELAY_DUPLICATE_STATEMENT,
	RELAY_NO_CURSOR,
	RELAY_NO_STATEMENT,
	RELAY_OBJECT_IN_USE,
	RELAY_DUPLICATE_KEY,
	RELAY_SERIALIZATION,
	RELAY_DEADLOCK,
	RELAY_NO_LOCK, /* after lock_timeout, or with NOWAIT */
	RELAY_IN_FAILED_TRANSACTION,
};

#define RELAY_NO_LOCK_SQLSTATE "55P03"

/* Whether the cause lies in other transactions. */
static inline bool relay_is_conflict(enum relay_cause cause)
{
	return cause == RELAY_SERIALIZATION || cause == RELAY_DEADLOCK || cause == RELAY_NO_LOCK;
}

struct relay_error {
	enum relay_cause cause;
	bool is_raised; /* by RAISE in a function, which may name any SQLSTATE */
	bool is_fatal;  /* the session ends */
};

/* body: of an ErrorResponse. */
struct relay_error relay_error_of(struct bytes body);

/* The cause as far as the SQLSTATE alone tells it. */
enum relay_cause relay_cause_of(struct bytes sqlstate);

#endif
