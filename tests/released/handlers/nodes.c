/* SPDX-License-Identifier: MIT */
/* This handler calls the functions of ABI 1.14. */
#include <inboxd/handler.h>

static int32_t handle(const struct inboxd_host *host, struct inboxd_call *call)
{
	struct inboxd_rows *rows;
	if (host->exec_values(call, "SELECT 'done' WHERE jsonb_typeof($1) = 'string'", 1,
		    host->get_node(call, "message_id"), &rows) != INBOXD_DONE)
		return INBOXD_REJECT;
	const struct inboxd_value id = host->rows_value(rows, 0, 0);
	return host->queue(call, "INSERT INTO effect (id) VALUES ($1)", 1, &id);
}

INBOXD_HANDLER(.handle = handle)
