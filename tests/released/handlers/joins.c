/* SPDX-License-Identifier: MIT */
/* This handler has the flag and the function of ABI 1.13.  Its query must still get its row. */
#include <inboxd/handler.h>

static int32_t handle(const struct inboxd_host *host, struct inboxd_call *call)
{
	struct inboxd_rows *rows;
	if (host->waited(call, 0, 1) == 0)
		return host->reject(call, "nothing was cancelled");
	if (host->exec(call, "SELECT 'done'", 0, NULL, &rows) != INBOXD_DONE)
		return INBOXD_REJECT;
	const struct inboxd_value id = host->rows_value(rows, 0, 0);
	return host->queue(call, "INSERT INTO effect (id) VALUES ($1)", 1, &id);
}

INBOXD_HANDLER(.flags = INBOXD_JOIN_INSERTS, .handle = handle)
