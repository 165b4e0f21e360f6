/* SPDX-License-Identifier: MIT */
/* This handler calls the function of ABI 1.12, which has no effect on a message that is done. */
#include <inboxd/handler.h>

static int32_t handle(const struct inboxd_host *host, struct inboxd_call *call)
{
	host->blame_handler(call);
	return host->exec(call, "INSERT INTO effect (id) VALUES ('done')", 0, NULL, NULL);
}

INBOXD_HANDLER(.handle = handle)
