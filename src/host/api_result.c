/* SPDX-License-Identifier: MIT */
/* Implements the handler API for the outcome of a message: retry, reject, result and warnings. */
#include "host/internal.h"

#include "base/utf8.h"

enum { CONTENT_TYPE_MAX = 127 };

static int32_t mark_own(struct inboxd_call *call, enum host_outcome outcome, const char *reason)
{
	struct err *err = &call->item->err;
	if (reason != NULL) {
		/* The reason may have any length, so only the part that fits is read. */
		utf8_clean(bytes_of(reason, strnlen(reason, sizeof err->text + 1)), err->text,
			sizeof err->text);
		err->said[0] = '\0';
		call->has_own_reason = true;
	}
	call->mark = outcome;
	call->is_own_mark = true;
	return outcome;
}

int32_t lend_retry(struct inboxd_call *call, const char *reason, uint64_t delay_ms)
{
	call->item->delay_ms = delay_ms;
	call->item->is_least_delay = false;
	return mark_own(call, HOST_RETRY, reason);
}

int32_t lend_reject(struct inboxd_call *call, const char *reason)
{
	return mark_own(call, HOST_REJECT, reason);
}

int32_t lend_duplicate(struct inboxd_call *call)
{
	call->item->is_duplicate = true;
	return INBOXD_DONE;
}

int32_t lend_mismatch(struct inboxd_call *call)
{
	call->item->is_mismatch = true;
	return mark_own(call, HOST_REJECT, "the key is known with other content");
}

int32_t lend_unknown(struct inboxd_call *call, const char *reason)
{
	call->is_unknown = true;
	return mark_own(call, HOST_RETRY, reason);
}

int32_t lend_again(struct inboxd_call *call)
{
	call->item->is_again = call->host->plugin->traits.has_perform;
	return mark_own(call, HOST_RETRY, "the effect has not happened");
}

int32_t lend_is_failed(struct inboxd_call *call)
{
	const struct failure *f = &call->host->queue.failure;
	return call->mark != HOST_DONE || (f->is_set && (f->is_final || f->index == call->index));
}

void lend_end_batch(struct inboxd_call *call)
{
	call->host->calls.has_ended_batch = true;
}

void lend_suspend(struct inboxd_call *call)
{
	const struct host *h = call->host;
	if (h->entry.kind != ENTRY_HANDLE || h->plugin->handler->resume == NULL) {
		(void)call_refuse(call, "suspend is for handle, and needs the entry resume");
		return;
	}
	call->item->is_suspended = true;
	lend_end_batch(call);
}

int32_t call_set_result(struct inboxd_call *call, struct inboxd_value result,
	const char *content_type, uint64_t max_bytes)
{
	struct arena *results = &call->host->calls.results;
	if (!call_has_message(call))
		return call_refuse(
			call, "a result belongs to a message; in handle_batch use batch_item");
	if (content_type != NULL && strlen(content_type) > CONTENT_TYPE_MAX)
		return call_refuse(call, "the result's content type is longer than %d bytes",
			CONTENT_TYPE_MAX);
	if (result.size > max_bytes)
		return call_refuse(call, "the result is larger than max_result_bytes = %llu",
			(unsigned long long)max_bytes);
	call->item->result = arena_copy(
		results, result.size != 0 ? bytes_of(result.data, result.size) : bytes_str(""));
	call->item->content_type =
		arena_printf(results, "%s", content_type != NULL ? content_type : "");
	return INBOXD_DONE;
}

int32_t lend_set_result(
	struct inboxd_call *call, const char *data, size_t size, const char *content_type)
{
	return call_set_result(call, (struct inboxd_value){data, size}, content_type,
		call->host->consumer->max_result_bytes);
}

struct inboxd_value lend_result(struct inboxd_call *call)
{
	return call_copy(call, call->item->result);
}
