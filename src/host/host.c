/* SPDX-License-Identifier: MIT */
/* Makes a handler's host, and runs its entries for setup and for messages. */
#include "host/internal.h"

#include <assert.h>
#include <stdlib.h>

#define FIELD(name) .name = lend_##name,
const struct inboxd_host host_table = {.abi_major = INBOXD_ABI_MAJOR,
	.abi_minor = INBOXD_ABI_MINOR,
	.size = sizeof(struct inboxd_host),
	LENT_FUNCTIONS(FIELD)};

#define NUMBER(name) NUMBER_OF_##name,
enum { LENT_FUNCTIONS(NUMBER) N_FUNCTIONS };
_Static_assert(sizeof host_table ==
		offsetof(struct inboxd_host, get) + N_FUNCTIONS * sizeof host_table.get,
	"LENT_FUNCTIONS lacks a function");

/* ---- the host -------------------------------------------------------------------------------- */

static const struct message nothing;
static const struct source_message no_message = {.message = &nothing};

static struct handler_traits traits_of(
	const struct inboxd_handler *handler, const struct config_consumer *consumer)
{
	bool keeps_order =
		!config_is_ordered(consumer) || (handler->flags & INBOXD_BATCH_IN_ORDER) != 0;
	return (struct handler_traits){
		.has_batch = handler->handle_batch != NULL && keeps_order,
		.has_perform = handler->perform != NULL,
		.has_reconcile = handler->reconcile != NULL,
		.has_after_commit = handler->after_commit != NULL,
		.uses_conn = (handler->flags & (INBOXD_USES_CONN | INBOXD_HOLDS_TRANSACTION)) != 0,
		.holds_transaction = (handler->flags & INBOXD_HOLDS_TRANSACTION) != 0,
	};
}

struct host *host_new(const struct inboxd_handler *handler, const struct config_consumer *consumer)
{
	struct host *h = xcalloc(1, sizeof *h);
	h->handler = handler;
	h->table = &host_table;
	h->consumer = consumer;
	first_abi_adapt(h);
	h->traits = traits_of(h->handler, consumer);
	h->no_item.message = &no_message;
	entry_begin_calls(h, NULL, 0);
	return h;
}

void host_free(struct host *h)
{
	if (h == NULL)
		return;
	host_close(h);
	known_forget(&h->sources);
	known_forget(&h->statements);
	arena_done(&h->arena);
	arena_done(&h->bytes);
	arena_done(&h->first.hex);
	arena_done(&h->results);
	buf_done(&h->savepoints);
	buf_done(&h->scratch);
	buf_done(&h->owners);
	join_rows_done(&h->waiting.rows);
	buf_done(&h->watched);
	free(h);
}

struct host_hooks *host_hooks(struct host *h)
{
	return &h->hooks;
}

const struct handler_traits *host_traits(const struct host *h)
{
	return &h->traits;
}

bool host_takes_batches(const struct host *h)
{
	return h->consumer->batch_max > 1 && !h->traits.has_perform &&
		(!h->traits.uses_conn || h->traits.holds_transaction) &&
		host_isolation(h) == DB_READ_COMMITTED;
}

/* ---- entries outside a transaction ----------------------------------------------------------- */

/* An entry without a message, outside a transaction.  function: NULL if the handler has none. */
static enum rc run_setup(
	struct host *h, enum entry entry, entry_fn *function, struct buf *errors, struct err *err)
{
	if (function == NULL)
		return RC_OK;
	h->errors = errors;
	h->wrong_options = 0;
	entry_begin_calls(h, NULL, 0);
	if (h->db != NULL)
		entry_begin_session(h);
	return entry_run(h, entry, function, &h->whole, err);
}

enum rc host_check(struct host *h, struct buf *errors)
{
	struct err err;
	if (!h->has_free_options && !host_read_options(h, errors))
		return RC_FATAL;
	if (h->traits.holds_transaction && !h->consumer->database->prepared_statements) {
		config_option_error(h->consumer, "",
			"this handler needs sessions of its own, which a pooler in transaction "
			"mode does not give: connect directly or in session mode, without "
			"`prepared_statements: false`",
			errors);
		return RC_FATAL;
	}
	if (run_setup(h, ENTRY_CHECK, h->handler->check, errors, &err) == RC_OK)
		return RC_OK;
	if (h->wrong_options == 0)
		config_option_error(h->consumer, "", h->no_item.err.text, errors);
	return RC_FATAL;
}

enum rc host_open(struct host *h, struct db_conn *db, struct buf *errors, struct err *err)
{
	assert(h->db == NULL);
	h->db = db;
	h->state = NULL;
	h->previous = INBOXD_COMMITTED;
	return run_setup(h, ENTRY_OPEN, h->handler->open, errors, err);
}

enum rc host_idle(struct host *h, struct err *err)
{
	return run_setup(h, ENTRY_IDLE, h->handler->idle, NULL, err);
}

enum rc host_after_commit(struct host *h, struct host_item *item, struct err *err)
{
	h->errors = NULL;
	h->wrong_options = 0;
	entry_begin_calls(h, item, 1);
	entry_begin_session(h);
	return entry_run(h, ENTRY_AFTER_COMMIT, h->handler->after_commit, &h->calls[0], err);
}

static int32_t close_session(const struct inboxd_host *host, struct inboxd_call *call)
{
	call->host->handler->close(host, call);
	return INBOXD_DONE;
}

void host_close(struct host *h)
{
	struct err ignored;
	if (h->db != NULL && h->handler->close != NULL)
		(void)!run_setup(h, ENTRY_CLOSE, close_session, NULL, &ignored);
	buf_clear(&h->watched);
	h->db = NULL;
}

/* ---- messages -------------------------------------------------------------------------------- */

enum rc host_handle(
	struct host *h, struct host_item *items, size_t n, struct host_report *ret, struct err *err)
{
	enum rc rc = RC_OK;
	assert(h->db != NULL && n > 0);
	entry_begin_calls(h, items, n);
	entry_begin_session(h);
	join_buffer_enable(h);
	(void)entry_announce(h);
	if (n > 1 && h->traits.has_batch && !h->hooks.is_one_by_one && sharing_allows_batch(h)) {
		rc = entry_run(h, ENTRY_BATCH, h->handler->handle_batch, &h->whole, err);
	} else {
		rc = entry_run(h, ENTRY_HANDLE, h->handler->handle, &h->calls[0], err);
		/* No message runs in a session with changes that db_queue_clean cannot undo. */
		for (size_t i = 1;
			i < n && rc == RC_OK && !h->is_dirty && !h->is_last && entry_announce(h);
			i++)
			rc = entry_run(h, ENTRY_HANDLE, h->handler->handle, &h->calls[i], err);
	}
	if (rc == RC_OK) {
		join_buffer_send(h, SIZE_MAX);
		handover_end(h);
		rc = h->failure.is_set ? judge_failure(h, err) : RC_OK;
	}
	*ret = entry_report(h);
	return rc;
}

enum rc host_collect_results(struct host *h, struct host_report *ret, struct err *err)
{
	enum rc rc = queue_take_results(h) ? RC_OK : judge_failure(h, err);
	*ret = entry_report(h);
	return rc;
}
