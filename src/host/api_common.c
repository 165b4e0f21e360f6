/* SPDX-License-Identifier: MIT */
/* Provides what all parts of the handler API need: refusing a call, and copying values. */
#include "host/internal.h"

#include "base/log.h"
#include "base/utf8.h"
#include "config/route.h"

#include <stdio.h>
#include <stdlib.h>

int32_t call_refuse(struct inboxd_call *call, const char *fmt, ...)
{
	char text[sizeof call->item->err.text];
	FORMAT_ARGUMENTS(text, fmt);
	if (!call->has_own_reason)
		(void)err_set(&call->item->err, RC_REJECT, "%s", text);
	call->mark = HOST_REJECT;
	return INBOXD_REJECT;
}

void call_refuse_finally(struct inboxd_call *call, const char *fmt, ...)
{
	char text[sizeof call->item->err.text];
	FORMAT_ARGUMENTS(text, fmt);
	if (!call->is_final)
		(void)err_set(&call->item->err, RC_REJECT, "%s", text);
	call->mark = HOST_REJECT;
	call->is_final = call->has_own_reason = true;
}

void call_refuse_read(struct inboxd_call *call, const struct err *why)
{
	call_refuse_finally(call, "%s", why->text);
	memcpy(call->item->err.said, why->said, sizeof why->said);
}

void call_attach_backtrace(struct inboxd_call *call)
{
	struct host *h = call->host;
	if (!call_has_message(call) || h->calls.n != 1)
		return;
	struct stack *stack = xcalloc(1, sizeof *stack);
	stack_record(stack, NULL);
	stack_drop_own_frames(stack);
	if (h->trace.stack == NULL || memcmp(stack, h->trace.stack, sizeof *stack) != 0) {
		buf_clear(&h->trace.text);
		backtrace_describe(stack, &h->trace.text, NULL);
	}
	free(h->trace.stack);
	h->trace.stack = stack;
	call->item->attached.backtrace = attached_copy(h, bytes_str(buf_str(&h->trace.text)));
}

int32_t call_misuse(struct inboxd_call *call, const char *fmt, ...)
{
	char text[sizeof call->item->err.text];
	FORMAT_ARGUMENTS(text, fmt);
	if (!call->is_final)
		call_attach_backtrace(call);
	call_refuse_finally(call, "%s", text);
	return INBOXD_REJECT;
}

void call_doubt(struct inboxd_call *call, bool is_misuse, const char *fmt, ...)
{
	struct host *h = call->host;
	char text[256], clean[sizeof text];
	FORMAT_ARGUMENTS(text, fmt);
	if (is_misuse && h->plugin->handler->abi_minor >= ABI_MINOR_STRICT) {
		(void)call_misuse(call, "%s", text);
		return;
	}
	utf8_clean(bytes_str(text), clean, sizeof clean);
	memcpy(h->doubt.text, clean, sizeof h->doubt.text);
	h->doubt.is_new |= !config_is_shipped(h->route->handler);
	if (call_has_message(call))
		call->item->warning = arena_printf(&h->calls.results, "%s", clean);
	else if (!h->plugin->has_doubt)
		log_event(L_WARNING, "handler_misuse", LS("handler", h->route->handler),
			LS("error", clean), LS("next", "the handler gets no value"));
	h->plugin->has_doubt |= !call_has_message(call);
}

const char *host_take_doubt(struct host *h)
{
	const bool is_new = h->doubt.is_new;
	h->doubt.is_new = false;
	return is_new ? h->doubt.text : NULL;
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
