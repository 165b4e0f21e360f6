/* SPDX-License-Identifier: MIT */
/* Calls a handler's entries, and decides the outcome from what they return and what happened
 * meanwhile. */
#include "host/host_call.h"

#include "base/clock.h"
#include "base/fault.h"
#include "base/fd.h"
#include "base/log.h"
#include "base/utf8.h"
#include "message/key.h"

#include <assert.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>

enum { LOG_TEXT_MAX = 8192, CONTENT_TYPE_MAX = 127 };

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
static void begin_calls(struct host *h, struct host_item *items, size_t n)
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
	begin_calls(h, NULL, 0);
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

bool host_has_waiting(const struct host *h)
{
	return h->waiting.rows.n != 0;
}

bool host_take_dirty(struct host *h)
{
	bool was_dirty = h->is_dirty;
	h->is_dirty = false;
	return was_dirty;
}

/* ---- calls --------------------------------------------------------------------------- */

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
	b = arena_copy(&call->host->arena, b);
	return (struct inboxd_value){.data = (const char *)b.data, .size = b.size};
}

/* ---- functions for the handler ------------------------------------------------------- */

static int32_t mark_own(struct inboxd_call *call, enum host_outcome outcome, const char *reason)
{
	struct err *err = &call->item->err;
	if (reason != NULL) {
		/* A handler may pass any length; no more than fits is looked at. */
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
	call->item->is_again = true;
	return mark_own(call, HOST_RETRY, "the effect has not happened");
}

void lend_omit_entry(struct inboxd_call *call, const char *name)
{
	struct host *h = call->host;
	if (h->entry == ENTRY_CHECK && strcmp(name, "perform") == 0)
		h->traits.has_perform = false;
	else if (h->entry == ENTRY_CHECK && strcmp(name, "reconcile") == 0)
		h->traits.has_reconcile = false;
	else
		(void)call_refuse(call, "omit_entry is for check, and omits perform or reconcile");
}

struct inboxd_value lend_result(struct inboxd_call *call)
{
	return call_copy(call, call->item->result);
}

int32_t lend_is_failed(struct inboxd_call *call)
{
	const struct failure *f = &call->host->failure;
	return call->mark != HOST_DONE || (f->is_set && (f->is_final || f->index == call->index));
}

int32_t call_set_result(struct inboxd_call *call, struct inboxd_value result,
	const char *content_type, uint64_t max_bytes)
{
	struct arena *results = &call->host->results;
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

void lend_log(struct inboxd_call *call, int32_t level, const char *text)
{
	_Static_assert(
		(int)L_DEBUG == INBOXD_LOG_DEBUG, "enum log_level has the order of INBOXD_LOG_...");
	enum log_level l = level < INBOXD_LOG_ERROR ? L_ERROR
		: level > INBOXD_LOG_DEBUG          ? L_DEBUG
						    : (enum log_level)level;
	AUTO(buf) struct buf key = {0};
	struct field trace = {.kind = FIELD_ABSENT};
	if (!log_enabled(l))
		return;
	(void)props_header(&call->item->message->props, bytes_str("traceparent"), &trace);
	if (call->item->key.size != 0)
		key_text(call->item->key, &key);
	log_event(l, "handler_says", LB("text", bytes_of(text, strnlen(text, LOG_TEXT_MAX))),
		LS("handler", call->host->consumer->handler), LB("key", buf_bytes(&key)),
		LB("traceparent", trace.content));
}

uint64_t lend_time_left(struct inboxd_call *call)
{
	return (uint64_t)clock_left_ms(call->host->until_ms);
}

int32_t lend_watch(struct inboxd_call *call, int32_t fd, int32_t on)
{
	struct host *h = call->host;
	int *watched = (int *)(void *)h->watched.data;
	size_t n = h->watched.size / sizeof fd, i = 0;
	if (h->handler->idle == NULL || h->entry == ENTRY_CHECK || fd < 0)
		return INBOXD_REJECT;
	while (i < n && watched[i] != fd)
		i++;
	if (i == n && on != 0)
		buf_add(&h->watched, &fd, sizeof fd);
	if (i < n && on == 0) {
		watched[i] = watched[n - 1];
		h->watched.size -= sizeof fd;
	}
	return INBOXD_DONE;
}

const int *host_watched(const struct host *h, size_t *ret_n)
{
	*ret_n = h->watched.size / sizeof(int);
	return (const int *)(const void *)h->watched.data;
}

int32_t lend_trace(
	struct inboxd_call *call, struct inboxd_value statement, struct inboxd_value outcome)
{
	const struct host_hooks *hooks = &call->host->hooks;
	if (hooks->trace != NULL && statement.data != NULL) {
		struct inboxd_value text =
			call_copy(call, bytes_of(statement.data, statement.size));
		hooks->trace(hooks->trace_arg, text.data, 0, NULL);
	}
	if (hooks->trace_result != NULL && outcome.data != NULL) {
		struct err err;
		(void)err_set(&err, RC_OK, "%.*s", (int)outcome.size, outcome.data);
		hooks->trace_result(hooks->trace_arg, NULL, &err);
	}
	return hooks->trace != NULL;
}

int64_t lend_consumer_option(struct inboxd_call *call, const char *name)
{
	const struct config_consumer *c = call->host->consumer;
	_Static_assert((int)DEDUP_SHADOW == INBOXD_DEDUP_SHADOW,
		"enum dedup has the order of INBOXD_DEDUP_...");
	if (strcmp(name, "dedup") == 0)
		return c->dedup;
	if (strcmp(name, "unprotected") == 0)
		return c->unprotected;
	if (strcmp(name, "outbox") == 0)
		return c->outbox;
	return strcmp(name, "max_result_bytes") == 0 ? (int64_t)c->max_result_bytes : -1;
}

void lend_set_state(struct inboxd_call *call, void *state)
{
	call->host->state = state;
}

void *lend_state(struct inboxd_call *call)
{
	return call->host->state;
}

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

/* ---- outcomes ------------------------------------------------------------------------ */

static const char no_reason[] = "the handler gave no reason";
static const char ignored_error[] = "the handler returned done although a statement had failed: ";

enum host_outcome outcome_of(enum rc rc)
{
	return rc == RC_OK || rc == RC_REJECT ? HOST_REJECT : HOST_RETRY;
}

/* RC_UNAVAILABLE if the session is lost or the server lacks something: no message is to blame. */
static enum rc judge_session(const struct host *h, struct err *err)
{
	const struct failure *f = &h->failure;
	if (f->is_set && f->err.rc == RC_UNAVAILABLE)
		*err = f->err;
	else if (h->db != NULL && db_tx_state(h->db) == DB_TX_LOST)
		(void)err_set(err, RC_UNAVAILABLE, "the session was lost while the handler ran");
	else
		return RC_OK;
	return RC_UNAVAILABLE;
}

/* After an entry that runs outside a transaction.  err says which one failed, and why. */
static enum rc judge_setup(struct inboxd_call *call, int32_t result, struct err *err)
{
	static const char *const names[] = {[ENTRY_CHECK] = "check",
		[ENTRY_OPEN] = "open",
		[ENTRY_AFTER_COMMIT] = "after_commit",
		[ENTRY_IDLE] = "idle",
		[ENTRY_CLOSE] = "close"};
	const struct host *h = call->host;
	struct err *reason = &call->item->err;
	enum rc rc = RC_FATAL;
	if (result == INBOXD_DONE && h->wrong_options == 0 && call->mark == HOST_DONE) {
		if (!h->has_left_transaction)
			return RC_OK;
		rc = err_set(reason, RC_UNAVAILABLE, "it left a transaction open");
	} else if (result == INBOXD_RETRY && h->wrong_options == 0) {
		rc = RC_UNAVAILABLE;
	}
	if (reason->text[0] == '\0' && (uint32_t)result > INBOXD_REJECT)
		(void)err_set(reason, rc, "it returned %d, which is no result", result);
	else if (reason->text[0] == '\0')
		(void)err_set(reason, rc, "it refused without giving a reason");
	/* Not err_words: a server may quote rows, and err goes into the log. */
	return err_set(err, rc, "handler \"%s\", %s: %s", h->consumer->handler, names[h->entry],
		reason->text);
}

static bool has_left_transaction(const struct host *h)
{
	return h->has_left_transaction || db_tx_state(h->db) == DB_TX_NONE;
}

/* Fails the message whose statement failed.  `how` goes in front of the reason. */
static enum rc fail_by_statement(struct host *h, const char *how, struct err *err)
{
	const struct failure *f = &h->failure;
	char text[2 * sizeof err->text], said[2 * sizeof err->said];
	(void)snprintf(text, sizeof text, "%s%s", how, f->err.text);
	(void)snprintf(said, sizeof said, "%s%s", how, f->err.said);
	*err = f->err;
	utf8_clean(bytes_str(text), err->text, sizeof err->text);
	if (f->err.said[0] != '\0')
		utf8_clean(bytes_str(said), err->said, sizeof err->said);
	h->failed = f->index;
	if (f->index < h->n_calls) {
		h->items[f->index].outcome = f->err.rc == RC_OK ? HOST_DONE : outcome_of(f->err.rc);
		h->items[f->index].err = *err;
	}
	return err->rc = RC_RETRY;
}

/* A queued statement has failed after the entries returned. */
static enum rc judge_failure(struct host *h, struct err *err)
{
	enum rc rc = judge_session(h, err);
	return rc == RC_OK ? fail_by_statement(h, "", err) : rc;
}

/* Fails the message of a call for the reason that it has already, or else for this one. */
static enum rc fail_call(
	struct inboxd_call *call, enum host_outcome outcome, const char *otherwise, struct err *err)
{
	struct host_item *item = call->item;
	item->outcome = outcome;
	if (item->err.text[0] == '\0')
		(void)err_set(&item->err, RC_RETRY, "%s", otherwise);
	call->host->failed = call->index;
	return err_set(err, RC_RETRY, "%s", item->err.text);
}

/* After handle, for one message: RC_OK if it is done, RC_RETRY if something failed. */
static enum rc judge_one(struct inboxd_call *call, int32_t result, struct err *err)
{
	struct host *h = call->host;
	if (has_left_transaction(h)) {
		(void)err_set(&call->item->err, RC_RETRY, "the handler ended the transaction");
		return fail_call(call, HOST_BROKEN, "", err);
	}
	/* By retry.sqlstates the work is there already, and the handler returned what exec did. */
	bool is_there = h->failure.is_set && h->failure.err.rc == RC_OK &&
		result == INBOXD_REJECT && !call->is_own_mark;
	if (is_there || (h->failure.is_set && h->failure.is_final))
		return fail_by_statement(h, "", err);
	if (result == INBOXD_RETRY || result == INBOXD_REJECT)
		return fail_call(call, (enum host_outcome)result, no_reason, err);
	if (result != INBOXD_DONE) {
		(void)err_set(&call->item->err, RC_RETRY,
			"the handler returned %d, which is no result", result);
		return fail_call(call, HOST_BROKEN, "", err);
	}
	if (!h->failure.is_set)
		host_check_protection(call);
	if (call->mark != HOST_DONE)
		return fail_call(call, call->mark, no_reason, err);
	if (h->failure.is_set)
		return fail_by_statement(h, ignored_error, err);
	if (db_tx_state(h->db) == DB_TX_FAILED)
		return fail_call(call, HOST_RETRY,
			"the handler returned done although a statement on the raw connection had "
			"failed",
			err);
	call->item->outcome = HOST_DONE;
	return RC_OK;
}

static enum rc judge_batch(struct host *h, int32_t result, struct err *err)
{
	const struct failure *f = &h->failure;
	if (f->is_set)
		return fail_by_statement(
			h, f->is_final || result != INBOXD_DONE ? "" : ignored_error, err);
	if (has_left_transaction(h))
		return err_set(err, RC_RETRY, "the handler ended the transaction of a batch");
	for (size_t i = 0; i < h->n_calls; i++) {
		struct inboxd_call *call = &h->calls[i];
		if (result == INBOXD_DONE)
			host_check_protection(call);
		if (call->mark == HOST_DONE) {
			call->item->outcome = HOST_DONE;
			continue;
		}
		/* A message that failed may be left out if the handler knows it and wrote nothing
		 * for it: the rows of one message cannot be removed from a shared transaction, and
		 * a handler that did not notice the failure may have written some.  With order,
		 * younger messages must not overtake it. */
		(void)fail_call(call, call->mark, no_reason, err);
		if (!call->is_own_mark || call->statements != 0 || config_is_ordered(h->consumer))
			return err->rc;
	}
	h->failed = h->n_calls;
	if (result != INBOXD_DONE || h->whole.mark != HOST_DONE)
		return err_set(err, RC_RETRY, "handle_batch returned %d: %s", result,
			h->no_item.err.text[0] != '\0' ? h->no_item.err.text : no_reason);
	if (h->is_dirty && h->is_shared)
		return err_set(err, RC_RETRY,
			"a message left something in the session for others of its batch");
	return RC_OK;
}

/* ---- entries ------------------------------------------------------------------------- */

typedef int32_t entry_fn(const struct inboxd_host *host, struct inboxd_call *call);

/* Calls an entry of the handler, and judges what it returned and what happened meanwhile. */
static enum rc run_entry(struct host *h, enum entry entry, entry_fn *function,
	struct inboxd_call *call, struct err *err)
{
	h->entry = entry;
	h->until_ms = clock_ms() + h->consumer->handler_timeout_ms;
	if (h->lease_until_ms != 0 && h->lease_until_ms < h->until_ms)
		h->until_ms = h->lease_until_ms;
	buf_clear(&h->savepoints);
	int32_t result = call->returned = function(h->table, call);
	if (h->hooks.after_entry != NULL)
		h->hooks.after_entry(h->hooks.after_entry_arg);
	host_db_end_entry(h, call);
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

/* An entry without a message, outside a transaction.  function: NULL if the handler has none. */
static enum rc run_setup(
	struct host *h, enum entry entry, entry_fn *function, struct buf *errors, struct err *err)
{
	if (function == NULL)
		return RC_OK;
	h->errors = errors;
	h->wrong_options = 0;
	begin_calls(h, NULL, 0);
	if (h->db != NULL)
		host_db_begin(h);
	return run_entry(h, entry, function, &h->whole, err);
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
	begin_calls(h, item, 1);
	host_db_begin(h);
	return run_entry(h, ENTRY_AFTER_COMMIT, h->handler->after_commit, &h->calls[0], err);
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

static bool before_entry(const struct host *h)
{
	return h->hooks.before_entry == NULL || h->hooks.before_entry(h->hooks.before_entry_arg);
}

static struct host_report report_of(const struct host *h)
{
	return (struct host_report){.failed = h->failed,
		.has_ended_batch = h->is_last,
		.suspects_join = join_is_suspected(h),
		.joined_rows = h->waiting.n_joined};
}

enum rc host_handle(
	struct host *h, struct host_item *items, size_t n, struct host_report *ret, struct err *err)
{
	enum rc rc = RC_OK;
	assert(h->db != NULL && n > 0);
	begin_calls(h, items, n);
	host_db_begin(h);
	host_db_begin_joining(h);
	(void)before_entry(h);
	if (n > 1 && h->traits.has_batch && !h->hooks.is_one_by_one && sharing_allows_batch(h)) {
		rc = run_entry(h, ENTRY_BATCH, h->handler->handle_batch, &h->whole, err);
	} else {
		rc = run_entry(h, ENTRY_HANDLE, h->handler->handle, &h->calls[0], err);
		/* No message runs in a session with changes that db_queue_clean cannot undo. */
		for (size_t i = 1;
			i < n && rc == RC_OK && !h->is_dirty && !h->is_last && before_entry(h); i++)
			rc = run_entry(h, ENTRY_HANDLE, h->handler->handle, &h->calls[i], err);
	}
	if (rc == RC_OK && !host_db_end(h))
		rc = judge_failure(h, err);
	*ret = report_of(h);
	return rc;
}

/* The kernel kills this process at that time, even if it is stopped, or its supervisor is. */
static timer_t arm_deadline(uint64_t at_ms)
{
	struct sigevent event = {.sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGKILL};
	const struct itimerspec at = {
		.it_value = {(time_t)(at_ms / 1000), (long)(at_ms % 1000) * 1000000}};
	timer_t timer;
	if (timer_create(CLOCK_MONOTONIC, &event, &timer) != 0 ||
		timer_settime(timer, TIMER_ABSTIME, &at, NULL) != 0)
		abort(); /* out of memory; no call may begin without its deadline */
	return timer;
}

static enum rc run_perform(struct host *h, struct effect *effect, struct err *err)
{
	struct inboxd_call *call = &h->calls[0];
	timer_t timer = arm_deadline(effect->kill_at_ms); /* 0 arms nothing */
	effect->is_called = true;
	h->lease_until_ms = effect->until_ms;
	enum rc rc = run_entry(h, ENTRY_HANDLE, h->handler->perform, call, err);
	h->lease_until_ms = 0;
	(void)timer_delete(timer);
	FAULT("performed");
	/* A function of ours may have failed after the call.  So only the handler's own word says
	 * that nothing has happened. */
	bool is_denied = (call->returned == INBOXD_RETRY || call->returned == INBOXD_REJECT) &&
		!call->is_unknown && (call->is_own_mark || !lend_is_failed(call));
	effect->state = is_denied ? EFFECT_NONE : EFFECT_UNKNOWN;
	return rc;
}

static enum rc run_reconcile(struct host *h, struct effect *effect, struct err *err)
{
	struct inboxd_call *call = &h->calls[0];
	if (!h->traits.has_reconcile)
		return fail_call(call, HOST_REJECT,
			"an earlier attempt ended without an outcome, and the handler has no "
			"reconcile",
			err);
	enum rc rc = run_entry(h, ENTRY_HANDLE, h->handler->reconcile, call, err);
	FAULT("reconciled");
	if (call->item->is_again)
		effect->state = EFFECT_NONE;
	return rc;
}

enum rc host_perform(struct host *h, struct host_item *item, struct effect *effect,
	struct host_report *ret, struct err *err)
{
	enum rc rc = RC_OK;
	begin_calls(h, item, 1);
	host_db_begin(h);
	(void)before_entry(h);
	if (effect->state == EFFECT_NONE) {
		rc = run_perform(h, effect, err);
	} else if (effect->state == EFFECT_UNKNOWN) {
		rc = run_reconcile(h, effect, err);
	} else {
		item->result = buf_bytes(&effect->result);
		item->content_type = effect->content_type;
	}
	/* Writes of the entry itself would be missing if a later attempt ran handle only. */
	if (rc == RC_OK && effect->state != EFFECT_DONE && h->calls[0].statements == 0)
		effect_set_done(effect, item->result, item->content_type);
	if (rc == RC_OK) {
		(void)before_entry(h);
		rc = run_entry(h, ENTRY_HANDLE, h->handler->handle, &h->calls[0], err);
	}
	item->is_again = item->is_again && effect->state == EFFECT_NONE && !effect->is_called;
	*ret = report_of(h);
	return rc;
}

enum rc host_collect_results(struct host *h, struct host_report *ret, struct err *err)
{
	enum rc rc = host_take_queued(h) ? RC_OK : judge_failure(h, err);
	*ret = report_of(h);
	return rc;
}
