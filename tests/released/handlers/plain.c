/* SPDX-License-Identifier: MIT */
/* This handler has no table of options, and passes bytea to a text. */
#include <inboxd/handler.h>

static int32_t handle(const struct inboxd_host *host, struct inboxd_call *call)
{
	const struct inboxd_value args[] = {host->bytea(call, host->get(call, "routing_key")),
		host->bytea(call, host->get(call, "message_id")),
		host->bytea(call, host->body(call))};
	return host->queue(
		call, "INSERT INTO effect (consumer, id, data) VALUES ($1, $2, $3)", 3, args);
}

INBOXD_HANDLER(.handle = handle)
