/* SPDX-License-Identifier: MIT */
/* This handler has the flag of ABI 1.13.  Its query must get its row all the same. */
#include <inboxd/handler.h>

static int32_t handle(const struct inboxd_host *host, struct inboxd_call *call)
{
	struct inboxd_rows *rows;
	if (host->exec(call, "SELECT 'done'", 0, NULL, &rows) != INBOXD_DONE)
		return INBOXD_REJECT;
	const struct inboxd_value id = host->rows_value(rows, 0, 0);
	return host->queue(call, "INSERT INTO effect (id) VALUES ($1)", 1, &id);
}

INBOXD_HANDLER(.flags = INBOXD_JOIN_INSERTS, .handle = handle)
