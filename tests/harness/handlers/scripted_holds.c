/* SPDX-License-Identifier: MIT */
/* scripted_conn.c as a handler that holds the transaction, as one that runs programs does. */
#define HOLDS_TRANSACTION
#include "scripted_conn.c" /* NOLINT(bugprone-suspicious-include) */

static int32_t keep_session(host_t *host, struct inboxd_call *call)
{
	host->keep_session(call);
	return INBOXD_DONE;
}

INBOXD_HANDLER(.open = keep_session, .handle = handle, .flags = INBOXD_HOLDS_TRANSACTION)
