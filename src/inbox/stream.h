/* SPDX-License-Identifier: MIT */
/* The offset of a stream, for messages that are parked; private to src/inbox/. */
#ifndef INBOXD_INBOX_STREAM_H
#define INBOXD_INBOX_STREAM_H

#include "inbox/sql.h"

/* In the open transaction that has parked a message of a stream: compares and moves the offset, or
 * rolls back and changes the outcome. */
enum rc inbox_move_offset(struct inbox *x, const struct park *p, enum inbox_end end,
	enum park_outcome *outcome, struct err *err) MUST_CHECK;

#endif
