/* SPDX-License-Identifier: MIT */
/* Adds one to the account that the body names, and goes on if that fails. */
#include <inboxd/handler.h>

static int32_t handle(const struct inboxd_host *host, struct inboxd_call *call)
{
	static const char update[] = "UPDATE account SET balance = balance + 1 WHERE id = $1";
	const struct inboxd_value account = host->body(call);
	const struct inboxd_value id = host->get(call, "message_id");
	(void)host->exec(call, "SAVEPOINT optional", 0, NULL, NULL);
	if (host->exec(call, update, 1, &account, NULL) != INBOXD_DONE)
		(void)host->exec(call, "ROLLBACK TO optional", 0, NULL, NULL);
	return host->exec(call, "INSERT INTO effect (key) VALUES ($1)", 1, &id, NULL);
}

INBOXD_HANDLER(.handle = handle)
