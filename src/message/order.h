/* SPDX-License-Identifier: MIT */
/* Where a message stands among others: its entity, its version, its offset in a stream.  Pure. */
#ifndef INBOXD_MESSAGE_ORDER_H
#define INBOXD_MESSAGE_ORDER_H

#include "message/source.h"

#define VERSION_NONE INT64_MIN /* older than any version */

/* The text of a source is NULL if it is not configured. */
struct order_rule {
	struct source entity, version;
	char *text; /* owned; of both, and NULL without a version */
};
void order_rule_done(struct order_rule *rule);

/* Appends the entity, which has the form of a key.  False with err: it is missing or unusable. */
bool order_entity(const struct order_rule *rule, const struct source_message *sm, struct buf *ret,
	struct err *err);
/* A whole number, or a time of RFC 3339 as nanoseconds since 1970. */
bool order_version(const struct order_rule *rule, const struct source_message *sm, int64_t *ret,
	struct err *err);

/* A message of a stream moves the stream's offset to `to`, which is its own offset + 1.  `from` is
 * `to` of the message before, because offsets may have gaps.  to 0: it is not from a stream. */
struct offsets {
	uint64_t from, to;
};
#define OFFSET_UNKNOWN UINT64_MAX

/* Where a stream goes on, and a hash of the message before that; mark 0: it is not known. */
struct position {
	uint64_t offset, mark;
};
/* Of message id and body.  0 if the body is empty or not here. */
uint64_t order_mark(const struct message *m);

#endif
