/* SPDX-License-Identifier: MIT */
/* The struct of this handler ends before the field END, as it may in a binding for another
 * language. */
#include <inboxd/handler.h>

#ifndef END
#define END handle_batch
#endif
#ifndef MINOR
#define MINOR INBOXD_ABI_MINOR
#endif

static int32_t handle(const struct inboxd_host *host, struct inboxd_call *call)
{
	const struct inboxd_value id = host->get(call, "message_id");
	if (inboxd_is(id, "queue"))
		return host->queue(call, "INSERT INTO effect (id) VALUES ($1)", 1, &id);
	return host->exec(call, "INSERT INTO effect (id) VALUES ($1)", 1, &id, NULL);
}

INBOXD_EXPORT extern const struct inboxd_handler inboxd_handler;
const struct inboxd_handler inboxd_handler = {.abi_major = INBOXD_ABI_MAJOR,
	.abi_minor = MINOR,
	.size = offsetof(struct inboxd_handler, END),
	.handle = handle};
