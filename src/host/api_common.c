/* SPDX-License-Identifier: MIT */
/* Provides what all parts of the handler API need: refusing a call, and copying values. */
#include "host/internal.h"

#include "base/utf8.h"

#include <stdio.h>

int32_t call_refuse(struct inboxd_call *call, const char *fmt, ...)
{
	char text[sizeof call->item->err.text];
	FORMAT_ARGUMENTS(text, fmt);
	if (!call->has_own_reason)
		(void)err_set(&call->item->err, RC_REJECT, "%s", text);
	call->mark = HOST_REJECT;
	return INBOXD_REJECT;
}

struct inboxd_value call_copy(struct inboxd_call *call, struct bytes b)
{
	b = arena_copy(&call->host->entry.arena, b);
	return (struct inboxd_value){.data = (const char *)b.data, .size = b.size};
}

enum host_outcome outcome_of(enum rc rc)
{
	return rc == RC_OK || rc == RC_REJECT ? HOST_REJECT : HOST_RETRY;
}

const char *attached_copy(struct host *h, struct bytes text)
{
	char clean[ATTACHED_TEXT_MAX];
	utf8_clean(text, clean, sizeof clean);
	return (const char *)arena_copy(&h->calls.attached, bytes_str(clean)).data;
}
