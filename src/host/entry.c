/* SPDX-License-Identifier: MIT */
/* Calls one entry of the handler, and cleans up after it. */
#include "host/internal.h"

#include "base/clock.h"

static void clear_outcome(struct host_item *item)
{
	item->outcome = HOST_NOT_RUN;
	item->err.text[0] = item->err.said[0] = item->err.sqlstate[0] = '\0';
	item->err.is_raised = false;
	item->is_duplicate = item->is_mismatch = item->is_again = item->is_repeated = false;
	item->is_held_back = item->is_least_delay = false;
	item->delay_ms = 0;
	item->result = bytes_of(NULL, 0);
	item->content_type = "";
	item->unprotected = item->warning = NULL;
}

/* Calls for n messages, and one that is for none of them alone. */
void entry_begin_calls(struct host *h, struct host_item *items, size_t n)
{
	arena_clear(&h->results);
	h->calls = arena_alloc(&h->results, n * sizeof *h->calls);
	h->items = items;
	h->n_calls = h->failed = n;
	for (size_t i = 0; i < n; i++) {
		h->calls[i] = (struct inboxd_call){.host = h, .item = &items[i], .index = i};
		clear_outcome(&items[i]);
	}
	h->whole = (struct inboxd_call){.host = h, .item = &h->no_item, .index = n};
	clear_outcome(&h->no_item);
}

void entry_begin_session(struct host *h)
{
	h->failure.is_set = false;
	h->has_left_transaction = false;
	h->is_last = false;
	buf_clear(&h->owners);
	h->owners_taken = 0;
	h->last_user = SIZE_MAX;
	h->is_shared = h->is_one_user = false;
	h->waiting.is_on = h->waiting.was_joined = false;
	h->waiting.n_joined = 0;
	join_rows_clear(&h->waiting.rows);
	sharing_begin(h);
	queue_note_owner(h, h->n_calls);
}

bool entry_announce(const struct host *h)
{
	return h->hooks.before_entry == NULL || h->hooks.before_entry(h->hooks.before_entry_arg);
}

/* Ends what the entry left open: a COPY, the use of the raw connection, rows. */
static void end_entry(struct host *h, struct inboxd_call *call)
{
	if (h->copying != NULL) {
		struct inboxd_call *owner = h->copying;
		(void)lend_copy_end(owner);
		(void)call_refuse(owner, "the handler returned between copy_begin and copy_end");
	}
	(void)conn_take_back(call);
	for (; h->rows != NULL; h->rows = h->rows->next)
		db_result_free(h->rows->result);
}

/* Calls an entry of the handler, and judges what it returned and what happened meanwhile. */
enum rc entry_run(struct host *h, enum entry entry, entry_fn *function, struct inboxd_call *call,
	struct err *err)
{
	h->entry = entry;
	h->until_ms = clock_ms() + h->consumer->handler_timeout_ms;
	if (h->lease_until_ms != 0 && h->lease_until_ms < h->until_ms)
		h->until_ms = h->lease_until_ms;
	buf_clear(&h->savepoints);
	int32_t result = call->returned = function(h->table, call);
	if (h->hooks.after_entry != NULL)
		h->hooks.after_entry(h->hooks.after_entry_arg);
	end_entry(h, call);
	enum rc rc = judge_session(h, err);
	if (rc == RC_OK)
		rc = entry == ENTRY_HANDLE     ? judge_one(call, result, err)
			: entry == ENTRY_BATCH ? judge_batch(h, result, err)
					       : judge_setup(call, result, err);
	call->body = inboxd_null();
	arena_clear(&h->arena);
	arena_clear(&h->bytes);
	if (h->first.hex.last != NULL)
		arena_clear(&h->first.hex);
	h->entry = ENTRY_NONE;
	return rc;
}

struct host_report entry_report(const struct host *h)
{
	return (struct host_report){.failed = h->failed,
		.has_ended_batch = h->is_last,
		.suspects_join = queue_suspects_join(h),
		.joined_rows = h->waiting.n_joined};
}
