/* SPDX-License-Identifier: MIT */
/* A handler passes on that the other side wants to be left alone for some time. */
#include "host/internal.h"

#include "base/utf8.h"

enum { MOST_HOLD_MS = 24 * 3600 * 1000 };

int32_t lend_retry_after(struct inboxd_call *call, const char *reason, uint64_t least_ms)
{
	int32_t result = lend_retry(call, reason, least_ms);
	call->item->is_least_delay = true;
	return result;
}

int32_t lend_hold_back(struct inboxd_call *call, const char *reason, uint64_t least_ms)
{
	struct host *h = call->host;
	least_ms = least_ms < MOST_HOLD_MS ? least_ms : MOST_HOLD_MS;
	int32_t result = lend_retry_after(call, reason, least_ms);
	if (h->entry.kind != ENTRY_HANDLE && h->entry.kind != ENTRY_BATCH &&
		h->entry.kind != ENTRY_CALL)
		return result;
	call->item->is_held_back = true;
	if (!h->hold.is_set || least_ms > h->hold.request.least_ms)
		h->hold.request.least_ms = least_ms;
	h->hold.is_set = true;
	/* The reason in item->err is not used, because it may quote the message. */
	utf8_clean(bytes_str(reason != NULL ? reason : "the handler gave no reason"),
		h->hold.request.reason, sizeof h->hold.request.reason);
	return result;
}

const struct host_hold *host_take_hold(struct host *h)
{
	if (!h->hold.is_set)
		return NULL;
	h->hold.is_set = false;
	return &h->hold.request;
}
