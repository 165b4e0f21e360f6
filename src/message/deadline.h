/* SPDX-License-Identifier: MIT */
/* Reads the deadline of a message.  Pure. */
#ifndef INBOXD_MESSAGE_DEADLINE_H
#define INBOXD_MESSAGE_DEADLINE_H

#include "message/source.h"

struct deadline {
	enum { DEADLINE_NONE, DEADLINE_AT, DEADLINE_AFTER_ARRIVAL } kind;
	uint64_t ms; /* since 1970, or since the arrival */
};

/* Returns false if the value is no time.  property:expiration counts from the end of the second
 * that the property timestamp names, or else from the arrival. */
bool deadline_read(const struct source *not_after, const struct source_message *sm, uint64_t now_ms,
	struct deadline *ret, struct err *err);

#endif
