/* SPDX-License-Identifier: MIT */
/* Provides what all parts of the handler API need: refusing a call, and copying values. */
#include "host/internal.h"

#include "base/utf8.h"
#include "host/values/convert.h"
#include "plugin/crash.h"

#include <stdio.h>
#include <stdlib.h>

enum db_isolation host_isolation(const struct host *h)
{
	if (h->transactions.has_isolation)
		return h->transactions.isolation;
	return h->db != NULL ? db_default_isolation(h->db) : DB_READ_COMMITTED;
}

void host_note_failure(const struct host *h)
{
	const struct failure *f = &h->queue.failure;
	const struct inboxd_call *call = h->calls.each;
	if (h->entry.kind != ENTRY_HANDLE || h->calls.n != 1 || h->traits->has_perform)
		return;
	if (call->mark != HOST_DONE)
		crash_note_failure(
			&call->item->err, call->mark == HOST_RETRY ? RC_RETRY : RC_REJECT);
	else if (!f->is_set || f->err.rc == RC_OK)
		crash_forget_failure();
	else /* A joined statement may have failed only because its table has changed. */
		crash_note_failure(
			&f->err, f->err.rc == RC_REJECT && f->index != 0 ? RC_RETRY : f->err.rc);
}

/* Returns what the handler is told. */
static int32_t refuse(struct inboxd_call *call, const struct err *why, bool is_final)
{
	struct host *h = call->host;
	if (call->mark == HOST_DONE && call_has_failed(call)) {
		if (call->later_refusal == NULL)
			call->later_refusal =
				memcpy(arena_alloc(&h->entry.arena, sizeof *why), why, sizeof *why);
		return outcome_of(h->queue.failure.err.rc);
	}
	if (!(is_final ? call->is_final : call->has_own_reason))
		call->item->err = *why;
	call->mark = HOST_REJECT;
	call->is_final |= is_final;
	call->has_own_reason |= is_final;
	host_note_failure(h);
	return INBOXD_REJECT;
}

static int32_t refuse_with(struct inboxd_call *call, const char *text, bool is_final)
{
	struct err why;
	(void)err_set(&why, RC_REJECT, "%s", text);
	return refuse(call, &why, is_final);
}

int32_t call_refuse(struct inboxd_call *call, const char *fmt, ...)
{
	char text[sizeof call->item->err.text];
	FORMAT_ARGUMENTS(text, fmt);
	return refuse_with(call, text, false);
}

void call_refuse_finally(struct inboxd_call *call, const char *fmt, ...)
{
	char text[sizeof call->item->err.text];
	FORMAT_ARGUMENTS(text, fmt);
	(void)refuse_with(call, text, true);
}

int32_t call_refuse_value(struct inboxd_call *call, const struct err *why)
{
	if (!call_has_failed(call) && call->later_refusal == NULL)
		call_attach_backtrace(call);
	return call->mark == HOST_DONE ? refuse(call, why, true) : (int32_t)call->mark;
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
	return refuse_with(call, text, true);
}

struct inboxd_value call_copy(struct inboxd_call *call, struct bytes b)
{
	b = arena_copy(&call->host->entry.arena, b);
	return (struct inboxd_value){.data = (const char *)b.data, .size = b.size};
}

void call_note_bytes(struct inboxd_call *call, struct inboxd_value bytes)
{
	const struct bytes b = bytes_of_value(bytes);
	if (convert_looks_hexadecimal(b))
		buf_add(&call->host->entry.raw, &b, sizeof b);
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
