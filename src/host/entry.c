/* SPDX-License-Identifier: MIT */
/* Calls one entry (callback) of a handler, cleans up after it, and decides the outcome. */
#include "host/internal.h"

#include "base/clock.h"

static void clear_outcome(struct host_item *item)
{
	item->outcome = HOST_NOT_RUN;
	item->err.text[0] = item->err.said[0] = item->err.sqlstate[0] = '\0';
	item->err.is_raised = false;
	item->is_duplicate = item->is_mismatch = item->is_again = item->is_repeated = false;
	item->is_held_back = item->is_least_delay = item->is_too_large = item->is_suspended = false;
	item->delay_ms = 0;
	item->result = bytes_of(NULL, 0);
	item->content_type = "";
	item->unprotected = item->warning = NULL;
	item->attached = (struct attached){0};
}

static void begin_transaction(struct host *h)
{
	h->raw.has_left_transaction = false;
	join_buffer_reset(&h->join);
	handover_begin(&h->handover);
	sharing_begin(h);
	queue_begin_transaction(h);
}

void entry_begin_calls(struct host *h, struct host_item *items, size_t n)
{
	arena_clear(&h->calls.results);
	if (n != 0 && h->calls.attached.last != NULL)
		arena_clear(&h->calls.attached);
	h->calls.each = arena_alloc(&h->calls.results, n * sizeof *h->calls.each);
	h->calls.items = items;
	h->calls.how = (struct host_try){0};
	h->calls.has_ended_batch = false;
	h->calls.n = h->calls.failed = n;
	for (size_t i = 0; i < n; i++) {
		h->calls.each[i] = (struct inboxd_call){.host = h, .item = &items[i], .index = i};
		clear_outcome(&items[i]);
	}
	h->calls.whole = (struct inboxd_call){.host = h, .item = &h->calls.no_item, .index = n};
	clear_outcome(&h->calls.no_item);
	if (h->db != NULL)
		begin_transaction(h);
}

bool entry_announce(const struct host *h)
{
	return h->calls.how.before_entry == NULL || h->calls.how.before_entry(h->calls.how.arg);
}

/* Ends what the entry left open: a COPY, the use of the raw connection, rows. */
static void end_entry(struct host *h, struct inboxd_call *call)
{
	if (h->sql.copying != NULL) {
		struct inboxd_call *owner = h->sql.copying;
		(void)lend_copy_end(owner);
		(void)call_refuse(owner, "the handler returned between copy_begin and copy_end");
	}
	(void)conn_take_back(call);
	for (; h->sql.rows != NULL; h->sql.rows = h->sql.rows->next)
		db_result_free(h->sql.rows->result);
}

enum rc entry_run(struct host *h, enum entry_kind kind, entry_fn *function,
	struct inboxd_call *call, struct err *err)
{
	h->entry.kind = kind;
	h->entry.until_ms = clock_ms() + h->consumer->handler_timeout_ms;
	if (h->entry.lease_until_ms != 0 && h->entry.lease_until_ms < h->entry.until_ms)
		h->entry.until_ms = h->entry.lease_until_ms;
	buf_clear(&h->sql.savepoints);
	h->plugin->has_run = kind == ENTRY_HANDLE || kind == ENTRY_BATCH;
	call->returned = function(h->plugin->table, call);
	if (h->hooks.after_entry != NULL)
		h->hooks.after_entry(h->hooks.after_entry_arg);
	end_entry(h, call);
	enum rc rc = judge_entry(call, err);
	call->body = inboxd_null();
	arena_clear(&h->entry.arena);
	arena_clear(&h->entry.bytes);
	if (h->hex.last != NULL)
		arena_clear(&h->hex);
	h->entry.kind = ENTRY_NONE;
	return rc;
}

struct host_report entry_report(const struct host *h)
{
	return (struct host_report){.failed = h->calls.failed,
		.has_ended_batch = h->calls.has_ended_batch,
		.suspects_join = queue_suspects_join(h),
		.joined_rows = h->join.n_joined};
}
