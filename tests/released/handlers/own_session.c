/* SPDX-License-Identifier: MIT */
/* This handler calls the functions of ABI 1.9.  It gets no session without `commit: real`. */
#include <inboxd/handler.h>

static int32_t handle(const struct inboxd_host *host, struct inboxd_call *call)
{
	const char *const parameters[] = {NULL};
	host->spare_breaker(call);
	if (host->open_session(call, parameters) != NULL)
		return host->reject(call, "it has got a session");
	return host->exec(call, "INSERT INTO effect (id) VALUES ('refused')", 0, NULL, NULL);
}

INBOXD_HANDLER(.handle = handle)
