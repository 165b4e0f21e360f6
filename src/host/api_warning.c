/* SPDX-License-Identifier: MIT */
/* Messages that are done, but perhaps not as their user believes. */
#include "host/internal.h"

#include "base/utf8.h"

enum { WARNING_MAX = 400 };

static const char *copy_reason(struct inboxd_call *call, const char *reason)
{
	char text[WARNING_MAX];
	utf8_clean(bytes_str(reason != NULL ? reason : "the handler gave no reason"), text,
		sizeof text);
	return arena_printf(&call->host->calls.results, "%s", text);
}

int32_t lend_unprotected(struct inboxd_call *call, const char *reason)
{
	if (!call_has_message(call))
		return call_refuse(
			call, "unprotected needs a message; in handle_batch use batch_item");
	enum unprotected policy = call->host->consumer->unprotected;
	if (policy != UNPROTECTED_ALLOW)
		call->item->unprotected = copy_reason(call, reason);
	if (policy != UNPROTECTED_FAIL)
		return INBOXD_DONE;
	return lend_reject(call,
		arena_printf(&call->host->calls.results,
			"%s; it is not rolled back, so check "
			"it before a retry; if messages are skipped on purpose, `unprotected: "
			"fail` does not fit",
			call->item->unprotected));
}

void lend_warn(struct inboxd_call *call, const char *reason)
{
	call->item->warning = copy_reason(call, reason);
}

/* A message with a result is protected by storing that result, and a duplicate has no work. */
void host_check_protection(struct inboxd_call *call)
{
	const struct host *h = call->host;
	const struct host_item *item = call->item;
	if (call->statements == 0 && h->calls.whole.statements == 0 && call->mark == HOST_DONE &&
		!h->plugin->traits.has_perform && item->result.data == NULL && !item->is_duplicate)
		(void)lend_unprotected(call,
			"the handler was done without a statement through inboxd: what it did "
			"elsewhere may be done twice");
}
