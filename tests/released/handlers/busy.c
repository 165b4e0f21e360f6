/* SPDX-License-Identifier: MIT */
/* This handler calls the functions of ABI 1.3 to 1.7, and writes their results in its fourth
 * call. */
#include <inboxd/handler.h>

#include <stdio.h>

static int32_t handle(const struct inboxd_host *host, struct inboxd_call *call)
{
	static int calls;
	char text[64];
	if (++calls == 1)
		return host->hold_back(call, "it is busy", 10);
	if (calls == 2 || host->is_batched(call) != 0 || host->short_wait(call) != 0)
		return host->raised(call, "40001", "it runs again at once");
	host->suspend(call);
	/* These functions do nothing in the entry handle. */
	host->complete(host->defer(call, host->deferred(call)));
	host->attach(call, "output", inboxd_text("a trace"));
	if (calls == 3 || host->consumer_text(call, "queue").data == NULL ||
		host->body_label(call, "compression").data != NULL)
		return host->retry_after(call, "it has failed", 10);
	(void)snprintf(text, sizeof text, "%s %u", host->key_value(call).data, host->attempt(call));
	const struct inboxd_value id = inboxd_text(text);
	return host->exec(call, "INSERT INTO effect (id) VALUES ($1)", 1, &id, NULL);
}

static int32_t resume(const struct inboxd_host *host, struct inboxd_call *call)
{
	return host->exec(call, "SELECT 1", 0, NULL, NULL);
}

INBOXD_HANDLER(.handle = handle, .resume = resume)
