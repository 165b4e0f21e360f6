/* SPDX-License-Identifier: MIT */
/* This handler calls the functions of ABI 1.2, and writes their results in its second call. */
#include <inboxd/handler.h>

#include <stdio.h>

static int32_t handle(const struct inboxd_host *host, struct inboxd_call *call)
{
	char text[32];
	if (host->isolation(call) == INBOXD_READ_COMMITTED)
		return host->repeat(call, INBOXD_SERIALIZABLE, "it needs another level");
	(void)snprintf(text, sizeof text, "%d %d %u", host->isolation(call), host->previous(call),
		host->attempt(call));
	const struct inboxd_value id = inboxd_text(text);
	host->warn(call, "it has run twice");
	if (host->unprotected(call, "it counts its calls") != INBOXD_DONE)
		return INBOXD_REJECT;
	return host->exec(call, "INSERT INTO effect (id) VALUES ($1)", 1, &id, NULL);
}

INBOXD_HANDLER(.flags = INBOXD_HOLDS_TRANSACTION, .handle = handle)
