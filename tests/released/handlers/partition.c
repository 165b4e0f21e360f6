/* SPDX-License-Identifier: MIT */
/* This handler calls the function of ABI 1.8.  Its first attempt finds no partition. */
#include <inboxd/handler.h>

static int32_t handle(const struct inboxd_host *host, struct inboxd_call *call)
{
	if (host->attempt(call) == 0)
		return host->failed_in(call, "23514", "ExecFindPartition", "there is no partition");
	return host->exec(call, "INSERT INTO effect (id) VALUES ('retried')", 0, NULL, NULL);
}

INBOXD_HANDLER(.handle = handle)
