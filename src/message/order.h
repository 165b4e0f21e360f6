/* SPDX-License-Identifier: MIT */
/* Where a message stands among others: its entity, its version, its time, its offset in a
 * stream.  Pure. */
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
/* A whole number, or a time (base/timestamp.h) as nanoseconds since 1970. */
bool order_version(const struct order_rule *rule, const struct source_message *sm, int64_t *ret,
	struct err *err);
/* Like strcmp.  Against a time, a whole number that looks like seconds, milliseconds or
 * microseconds since 1970 counts as those.  So do two such numbers within ten years. */
int order_compare(int64_t a, int64_t b);

/* The time of a message in ms since 1970; 0: it names none.  False with err: its value is no time,
 * or the message is_new and its time is implausibly far from now_ms. */
bool order_not_before(const struct source *not_before, const struct source_message *sm, bool is_new,
	uint64_t now_ms, uint64_t *ret_ms, struct err *err);
/* Does the same, but an error does not name the option. */
bool order_read_time(const struct source *source, const struct source_message *sm, bool is_new,
	uint64_t now_ms, uint64_t *ret_ms, struct err *err);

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
#define MARK_ANY UINT64_C(1) /* A message was committed there, but it has no hash. */
/* Where a stream begins while nothing of it is committed. */
struct stream_start {
	uint64_t time_s; /* 0: with its oldest message */
	bool is_end;     /* that time is now, so the end of the stream is more exact */
};
/* Of message id and body.  0 if the body is empty or not here. */
uint64_t order_mark(const struct message *m);

#endif
