/* SPDX-License-Identifier: MIT */
/* A handler with the functions of ABI 1.3 to 1.5.  It writes what they said in its third call. */
#include <inboxd/handler.h>

#include <stdio.h>

static int32_t handle(const struct inboxd_host *host, struct inboxd_call *call)
{
	static int calls;
	char text[64];
	if (++calls == 1)
		return host->hold_back(call, "it is busy", 10);
	host->suspend(call);
	host->complete(host->defer(call, host->deferred(call))); /* nothing, in handle */
	host->attach(call, "output", inboxd_text("a trace"));
	if (calls == 2 || host->consumer_text(call, "queue").data == NULL ||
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
