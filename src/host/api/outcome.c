/* SPDX-License-Identifier: MIT */
/* Implements the handler API for the outcome of a message: retry, reject, result and warnings. */
#include "host/internal.h"

#include "base/fd.h"
#include "base/utf8.h"
#include "config/route.h"

enum { CONTENT_TYPE_MAX = 127 };

static int32_t mark_own(struct inboxd_call *call, enum host_outcome outcome, const char *reason)
{
	struct err *err = &call->item->err;
	if (call->is_final) {
		outcome = HOST_REJECT;
	} else if (reason != NULL) {
		/* The handler's reason may have any length, so only what fits is read. */
		utf8_clean(bytes_of(reason, strnlen(reason, sizeof err->text + 1)), err->text,
			sizeof err->text);
		err->said[0] = '\0';
		call->has_own_reason = true;
	}
	call->mark = outcome;
	call->item->waits &= reason == NULL; /* Without a reason, the earlier one holds. */
	call->is_marked_late |= !call->is_own_mark && call->host->calls.whole.statements != 0;
	call->is_own_mark = true;
	host_note_failure(call->host);
	return outcome;
}

int32_t lend_retry(struct inboxd_call *call, const char *reason, uint64_t delay_ms)
{
	call->item->delay_ms = delay_ms;
	call->item->is_least_delay = false;
	return mark_own(call, HOST_RETRY, reason);
}

int32_t lend_wait(struct inboxd_call *call, const char *name)
{
	const int32_t result = lend_retry(call, "the handler has asked to wait", 0);
	call->item->waits = true;
	call->item->wait_name = name != NULL && name[0] != '\0'
		? arena_printf(&call->host->calls.results, "%s", name)
		: NULL;
	return result;
}

int32_t lend_reject(struct inboxd_call *call, const char *reason)
{
	return mark_own(call, HOST_REJECT, reason);
}

int32_t lend_misuse(struct inboxd_call *call, const char *reason)
{
	return call_misuse(call, "%s", reason != NULL ? reason : "the handler gave no reason");
}

const char *lend_sqlstate(struct inboxd_call *call)
{
	const struct failure *f = &call->host->queue.failure;
	return f->is_set && f->index == call->index
		? call_copy(call, bytes_str(f->err.sqlstate)).data
		: "";
}

void lend_spare_breaker(struct inboxd_call *call)
{
	call->item->spares_breaker = true;
}

void lend_blame_handler(struct inboxd_call *call)
{
	call->item->blames_handler = true;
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
	const bool is_real = call->host->real.is_on;
	call->item->is_again = call->host->traits->has_perform || is_real;
	return mark_own(call, HOST_RETRY, is_real ? NULL : "the effect has not happened");
}

int32_t lend_is_failed(struct inboxd_call *call)
{
	return call_has_failed(call);
}

void lend_end_batch(struct inboxd_call *call)
{
	call->host->calls.has_ended_batch = true;
}

void lend_suspend(struct inboxd_call *call)
{
	const struct host *h = call->host;
	if (h->entry.kind != ENTRY_HANDLE || h->plugin->handler->resume == NULL) {
		(void)call_refuse(call,
			"suspend can be called only in handle, and needs the callback resume");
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

/* ---- backoff that a called service asks for -------------------------------------------------- */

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
	if (call->is_final ||
		(h->entry.kind != ENTRY_HANDLE && h->entry.kind != ENTRY_BATCH &&
			h->entry.kind != ENTRY_CALL))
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

/* ---- warnings about messages that are done --------------------------------------------------- */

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
	lend_blame_handler(call);
	return lend_reject(call,
		arena_printf(&call->host->calls.results,
			"%s; that work is not rolled back, so check it before a retry; if messages "
			"are skipped on purpose, do not use `unprotected: fail`",
			call->item->unprotected));
}

int32_t lend_bypassed(struct inboxd_call *call, const char *reason)
{
	const enum unprotected policy = call->host->consumer->unprotected;
	if (!call_has_message(call) || policy == UNPROTECTED_WARN || policy == UNPROTECTED_ALLOW)
		return lend_unprotected(call, reason);
	call->item->unprotected = copy_reason(call, reason);
	call->item->has_bypassed = true;
	return lend_reject(call,
		arena_printf(&call->host->calls.results,
			"%s; that work is not rolled back, so check it before a retry",
			call->item->unprotected));
}

void lend_warn(struct inboxd_call *call, const char *reason)
{
	const struct host *h = call->host;
	const char *text = call->item->warning = copy_reason(call, reason);
	if (h->entry.kind != ENTRY_OPEN || h->hooks.warnings == NULL || text == NULL)
		return;
	if (config_has_routes(h->consumer))
		buf_addf(h->hooks.warnings, "route \"%s\": ", h->route->name);
	buf_add(h->hooks.warnings, text, strlen(text) + 1);
}

/* Reports a handler that was done without any statement in our transaction.  Exempt are a message
 * with a result, which is stored in that transaction, and a duplicate.  So is a plugin that cannot
 * have a connection of its own, unless `unprotected: fail` is set: it has usually ignored its
 * message on purpose. */
void host_check_protection(struct inboxd_call *call)
{
	const struct host *h = call->host;
	const struct host_item *item = call->item;
	if (!h->traits->may_bypass && h->consumer->unprotected != UNPROTECTED_FAIL)
		return;
	if (call->statements == 0 && h->calls.whole.statements == 0 && call->mark == HOST_DONE &&
		!h->traits->has_perform && item->result.data == NULL && !item->is_duplicate)
		(void)lend_unprotected(call,
			"the handler was done without a statement through inboxd: what it did "
			"elsewhere may be done twice");
}

/* ---- texts that are stored with a failed attempt --------------------------------------------- */

/* Returns at most the last `most` bytes of text, starting at a character boundary. */
static struct bytes end_of(struct bytes text, size_t most)
{
	size_t at = text.size > most ? text.size - most : 0;
	while (at != 0 && at < text.size && (text.data[at] & 0xc0) == 0x80)
		at++;
	return bytes_of(text.data + at, text.size - at);
}

static const char *copy_output(struct host *h, struct bytes text)
{
	static const char ellipsis[] = "…";
	AUTO(buf) struct buf lines = {0}, clean = {0};
	const struct bytes end = end_of(text, ATTACHED_OUTPUT_MAX);
	for (size_t i = 0; i < end.size; i++)
		if (end.data[i] != '\r')
			buf_add_byte(&lines, end.data[i]);
	while (lines.size != 0 && lines.data[lines.size - 1] == '\n')
		lines.size--;
	if (lines.size == 0)
		return NULL;
	const size_t room = (lines.size + 1) * sizeof UTF8_REPLACEMENT;
	char *all = (char *)buf_reserve(&clean, room);
	utf8_clean(buf_bytes(&lines), all, room);
	const char *kept =
		(const char *)end_of(bytes_str(all), ATTACHED_OUTPUT_MAX - strlen(ellipsis)).data;
	return arena_printf(&h->calls.attached, "%s%s",
		kept != all || end.size != text.size ? ellipsis : "", kept);
}

void lend_attach(struct inboxd_call *call, const char *name, struct inboxd_value text)
{
	struct attached *to = &call->item->attached;
	const struct bytes b = bytes_of(text.data, text.size);
	if (call->host->hooks.application != NULL && strcmp(name, "application") == 0) {
		buf_clear(call->host->hooks.application);
		buf_add(call->host->hooks.application, b.data, b.size);
	}
	if (!call_has_message(call) || b.data == NULL || b.size == 0)
		return;
	if (strcmp(name, "output") == 0)
		to->output = copy_output(call->host, b);
	else if (strcmp(name, "statement") == 0)
		to->statement = attached_copy(call->host, b);
	else if (strcmp(name, "error") == 0)
		to->error = attached_copy(call->host, b);
	else if (strcmp(name, "backtrace") == 0)
		to->backtrace = attached_copy(call->host, b);
}

void lend_backtrace(struct inboxd_call *call)
{
	call_attach_backtrace(call);
}

static void log_line(void *call, const char *line)
{
	lend_log(call, INBOXD_LOG_INFO, line);
}

void call_take_output(struct inboxd_call *call)
{
	const struct bytes tail = capture_take(call->host->hooks.output, log_line, call);
	if (tail.size != 0 && call_has_message(call) && call->item->attached.output == NULL &&
		call->host->calls.n == 1)
		call->item->attached.output = copy_output(call->host, tail);
}

/* ---- calls whose outcome comes after their entry has returned -------------------------------- */

struct inboxd_ticket *lend_defer(struct inboxd_call *call, void *data)
{
	struct inboxd_ticket *ticket = call->host->entry.ticket;
	if (ticket == NULL || ticket->is_deferred)
		return NULL;
	ticket->is_deferred = true;
	ticket->data = data;
	return ticket;
}

void lend_complete(struct inboxd_ticket *ticket)
{
	if (ticket != NULL)
		ticket_complete(ticket);
}

void *lend_deferred(struct inboxd_call *call)
{
	const struct inboxd_ticket *ticket = call->host->entry.ticket;
	return ticket != NULL ? ticket->data : NULL;
}
