/* SPDX-License-Identifier: MIT */
/* The labels of a message tell it from another one with the same key and body.  Pure.
 *
 * They are its type, its user_id, the routing key that its publisher has used, and headers that
 * name a caller.  A copy may lose some of them on its way, so they are not part of the fingerprint.
 * Each has a byte for its name and three for the hash of its value.  The SQL function labels_differ
 * compares those that two messages both have. */
#ifndef INBOXD_MESSAGE_LABELS_H
#define INBOXD_MESSAGE_LABELS_H

#include "message/message.h"
#include "message/props.h"

/* Appends type, user_id and routing key.  m is the message as it was delivered, and `consumer` is
 * for origin_restore. */
void labels_add(
	struct buf *out, const struct message *m, const struct props *props, const char *consumer);

/* Appends a header, or that it is absent.  Appends nothing for a time, or for the id of a trace or
 * request, because true copies differ in those. */
void labels_add_header(struct buf *out, const struct props *props, const char *name);

#endif
