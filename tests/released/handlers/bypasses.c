/* SPDX-License-Identifier: MIT */
/* This handler calls the functions of ABI 1.15.  Only `commit: real` lets it acknowledge. */
#include <inboxd/handler.h>

static int32_t handle(const struct inboxd_host *host, struct inboxd_call *call)
{
	if (host->acknowledge(call) != 0)
		return host->reject(call, "it has acknowledged");
	static int calls;
	if (++calls == 1) /* A message that begins to wait for a name runs once more. */
		return host->wait(call, "something");
	const int32_t result =
		host->exec(call, "INSERT INTO effect (id) VALUES ('allowed')", 0, NULL, NULL);
	return result != INBOXD_DONE ? result : host->bypassed(call, "it has another connection");
}

INBOXD_HANDLER(.handle = handle)
