/* SPDX-License-Identifier: MIT */
/* Writes one row for each message.  Its after_commit logs, and then does what the message's id
 * says. */
#include <inboxd/handler.h>

#include <signal.h>
#include <unistd.h>

static const char insert[] = "INSERT INTO effect (key) VALUES ($1)";

static int32_t handle(const struct inboxd_host *host, struct inboxd_call *call)
{
	struct inboxd_value id = host->key(call);
	if (inboxd_is(id, "rejected"))
		return host->reject(call, "no");
	if (inboxd_is(id, "retried") && host->attempt(call) == 0)
		return host->retry(call, "later", 1);
	return host->queue(call, insert, 1, &id);
}

static int32_t after_commit(const struct inboxd_host *host, struct inboxd_call *call)
{
	struct inboxd_value id = host->key(call);
	host->log(call, INBOXD_LOG_INFO, host->body(call).data);
	if (inboxd_is(id, "crashes"))
		(void)raise(SIGKILL);
	while (inboxd_is(id, "hangs"))
		(void)pause();
	return inboxd_is(id, "writes") ? host->exec(call, insert, 1, &id, NULL) : INBOXD_DONE;
}

INBOXD_HANDLER(.handle = handle, .after_commit = after_commit)
