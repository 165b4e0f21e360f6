/* SPDX-License-Identifier: MIT */
/* This handler reports a busy service for every 40th call, and for the call after it. */
#include <inboxd/handler.h>

static int32_t handle(const struct inboxd_host *host, struct inboxd_call *call)
{
	static unsigned calls;
	const struct inboxd_value key = host->key_value(call);
	if (++calls % 40 >= 38)
		return host->hold_back(call, "it is busy", 0);
	return host->queue(call, "INSERT INTO effect (key) VALUES ($1)", 1, &key);
}

INBOXD_HANDLER(.handle = handle)
