/* SPDX-License-Identifier: MIT */
/* The member `publish` of a program's answer. */
#ifndef INBOXD_HANDLERS_EXEC_PUBLISH_H
#define INBOXD_HANDLERS_EXEC_PUBLISH_H

#include <inboxd/handler.h>

#include "base/json.h"

/* Writes the messages of an array to the outbox.  Returns INBOXD_DONE, or what the entry returns.
 */
int32_t publish_all(
	const struct inboxd_host *host, struct inboxd_call *call, const struct json *messages);

#endif
