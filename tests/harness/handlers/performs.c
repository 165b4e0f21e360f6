/* SPDX-License-Identifier: MIT */
/* Its effect is a log line, and handle writes what perform has passed to it.  The message's key
 * says what goes wrong. */
#include <inboxd/handler.h>

#include <signal.h>

static int32_t perform(const struct inboxd_host *host, struct inboxd_call *call)
{
	struct inboxd_value key = host->key(call), body = host->body(call);
	host->log(call, INBOXD_LOG_INFO, "called");
	if (inboxd_is(key, "crashes"))
		(void)raise(SIGKILL);
	if (inboxd_is(key, "statement"))
		return host->exec(call, "SELECT 1 / 0", 0, NULL, NULL);
	return host->set_result(call, body.data, body.size, NULL);
}

static int32_t reconcile(const struct inboxd_host *host, struct inboxd_call *call)
{
	return host->again(call);
}

static int32_t handle(const struct inboxd_host *host, struct inboxd_call *call)
{
	const struct inboxd_value args[] = {host->key(call), host->result(call)};
	return host->queue(call, "INSERT INTO effect (key, body) VALUES ($1, $2)", 2, args);
}

INBOXD_HANDLER(.handle = handle, .perform = perform, .reconcile = reconcile)
