/* SPDX-License-Identifier: MIT */
/* The line of JSON that a long-running program gets for a message. */
#ifndef INBOXD_HANDLERS_EXEC_LINE_H
#define INBOXD_HANDLERS_EXEC_LINE_H

#include <inboxd/handler.h>

#include "base/buf.h"

/* Appends it, without the end of the line.  Only a program that greets gets newer members,
 * which a strict parser would refuse.  False: a value does not fit, and the message is rejected. */
bool line_write(
	const struct inboxd_host *host, struct inboxd_call *call, bool greets, struct buf *line);

#endif
