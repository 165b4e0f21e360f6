/* SPDX-License-Identifier: MIT */
/* Runs the entries whose effect no rollback undoes, and notes what is known of that effect. */
#include "host/internal.h"

#include "base/fault.h"
#include "base/fd.h"

#include <inttypes.h>
#include <stdlib.h>

/* ---- what an entry says of the effect -------------------------------------------------------- */

static void note_performed(struct inboxd_call *call, struct effect *effect)
{
	FAULT("performed");
	/* A function of the API may have failed after the outside call.  So the effect counts as
	 * absent only if the handler itself has chosen retry or reject. */
	bool is_denied = (call->returned == INBOXD_RETRY || call->returned == INBOXD_REJECT) &&
		!call->is_unknown && (call->is_own_mark || !lend_is_failed(call));
	effect->state = is_denied ? EFFECT_NONE : EFFECT_UNKNOWN;
	effect->may_repeat = call->is_unknown && call->item->is_held_back && call->item->is_again;
}

static void note_reconciled(const struct inboxd_call *call, struct effect *effect)
{
	FAULT("reconciled");
	if (call->item->is_again)
		effect->state = EFFECT_NONE;
}

static enum rc fail_unasked(struct inboxd_call *call, struct err *err)
{
	return entry_fail_call(call, HOST_REJECT,
		"an earlier attempt ended without an outcome, and the handler has no reconcile",
		err);
}

static bool may_perform_again(const struct host_item *item, const struct effect *effect)
{
	return item->is_again && effect->state == EFFECT_NONE && !effect->is_called;
}

/* ---- inside the transaction ------------------------------------------------------------------ */

static enum rc run_perform(struct host *h, struct effect *effect, struct err *err)
{
	struct inboxd_call *call = &h->calls.each[0];
	timer_t timer = kill_timer_new(effect->kill_at_ms);
	effect->is_called = true;
	h->entry.lease_until_ms = effect->until_ms;
	enum rc rc = entry_run(h, ENTRY_HANDLE,
		entry_outside(h, h->plugin->handler->perform, INBOXD_HAS_PERFORM), call, err);
	h->entry.lease_until_ms = 0;
	(void)timer_delete(timer);
	note_performed(call, effect);
	return rc;
}

static enum rc run_reconcile(struct host *h, struct effect *effect, struct err *err)
{
	struct inboxd_call *call = &h->calls.each[0];
	if (!h->traits->has_reconcile)
		return fail_unasked(call, err);
	enum rc rc = entry_run(h, ENTRY_HANDLE,
		entry_outside(h, h->plugin->handler->reconcile, INBOXD_HAS_RECONCILE), call, err);
	note_reconciled(call, effect);
	return rc;
}

enum rc host_perform(struct host *h, struct host_item *item, const struct host_try *how,
	struct host_report *ret, struct err *err)
{
	struct effect *effect = item->effect;
	enum rc rc = RC_OK;
	entry_begin_calls(h, item, 1);
	h->calls.how = *how;
	(void)entry_announce(h);
	h->effect = effect;
	if (effect->state == EFFECT_NONE) {
		rc = run_perform(h, effect, err);
	} else if (effect->state == EFFECT_UNKNOWN) {
		rc = run_reconcile(h, effect, err);
	} else {
		item->result = buf_bytes(&effect->result);
		item->content_type = effect->content_type;
	}
	h->effect = NULL;
	/* Once the effect is noted as done, a later attempt runs only handle.  So it is not noted
	 * if perform or reconcile has run statements, which that attempt would lack. */
	if (rc == RC_OK && effect->state != EFFECT_DONE && h->calls.each[0].statements == 0)
		effect_set_done(effect, item->result, item->content_type);
	if (rc == RC_OK) {
		(void)entry_announce(h);
		rc = entry_run(h, ENTRY_HANDLE, h->plugin->handler->handle, &h->calls.each[0], err);
	}
	item->is_again = may_perform_again(item, effect);
	*ret = entry_report(h);
	return rc;
}

/* ---- without a transaction ------------------------------------------------------------------- */

/* Hides the session, so that the entry cannot use it, and its state cannot affect the outcome. */
static enum rc run_without_session(
	struct host *h, entry_fn *function, struct host_call *c, struct effect *effect)
{
	struct db_conn *db = h->db;
	struct err ignored; /* The reason of a failure is also in c->item. */
	h->db = NULL;
	h->queue.failure.is_set = false;
	h->entry.ticket = &c->ticket;
	h->effect = effect;
	entry_begin_calls(h, &c->item, 1);
	enum rc rc = function != NULL
		? entry_run(h, ENTRY_CALL, function, &h->calls.each[0], &ignored)
		: fail_unasked(&h->calls.each[0], &ignored);
	h->entry.ticket = NULL;
	h->effect = NULL;
	h->db = db;
	return rc;
}

/* Copies the texts that the item borrows from the host, because the next entry frees them. */
static void keep_texts(struct host_call *c)
{
	struct host_item *item = &c->item;
	const char **texts[] = {&item->unprotected, &item->warning, &item->wait_name,
		&item->attached.output, &item->attached.statement, &item->attached.error,
		&item->attached.backtrace};
	_Static_assert(sizeof texts == sizeof c->texts, "each text has a copy");
	host_call_done(c);
	for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++)
		*texts[i] = c->texts[i] = *texts[i] != NULL ? xstrdup(*texts[i]) : NULL;
}

static void note_end(struct host *h, struct host_call *c, struct effect *effect, enum rc rc)
{
	struct host_item *item = &c->item;
	if (effect->is_called)
		note_performed(&h->calls.each[0], effect);
	else
		note_reconciled(&h->calls.each[0], effect);
	if (rc == RC_OK)
		effect_set_done(effect, item->result, item->content_type);
	item->result = bytes_of(NULL, 0);
	item->content_type = "";
	item->is_again = may_perform_again(item, effect);
	keep_texts(c);
}

bool host_call_begin(struct host *h, struct tickets *all, struct host_call *c,
	struct effect *effect, void *owner)
{
	const struct inboxd_handler *handler = h->plugin->handler;
	effect->is_called = effect->state == EFFECT_NONE;
	entry_fn *function = effect->is_called ? handler->perform
		: h->traits->has_reconcile     ? handler->reconcile
					       : NULL;
	ticket_begin(all, &c->ticket, owner, effect->kill_at_ms);
	h->entry.lease_until_ms = effect->until_ms;
	enum rc rc = run_without_session(h, function, c, effect);
	h->entry.lease_until_ms = 0;
	if (c->ticket.is_deferred) {
		h->plugin->n_deferred++;
		return true;
	}
	ticket_cancel(&c->ticket);
	note_end(h, c, effect, rc);
	return false;
}

void host_call_collect(struct host *h, struct host_call *c, struct effect *effect)
{
	h->plugin->n_deferred--;
	note_end(h, c, effect, run_without_session(h, h->plugin->handler->collect, c, effect));
}

void host_call_done(struct host_call *c)
{
	for (size_t i = 0; i < sizeof c->texts / sizeof c->texts[0]; i++)
		free(c->texts[i]);
}

/* ---- with real commits ----------------------------------------------------------------------- */

const char *host_ending_name(enum host_ending ending)
{
	static const char *const names[] = {"again", "failed", "rejected", "interrupted"};
	return names[ending];
}

static enum host_ending ending_of(const struct inboxd_call *call)
{
	if (call->is_unknown)
		return ENDING_INTERRUPTED;
	if (call->item->outcome == HOST_REJECT ||
		call->item->waits) /* Commits must not be repeated. */
		return ENDING_REJECTED;
	return call->item->is_again ? ENDING_AGAIN : ENDING_FAILED;
}

int32_t lend_acknowledge(struct inboxd_call *call)
{
	const struct host_call *c = call->host->real.call;
	return c != NULL && c->acknowledge(c->arg);
}

enum rc host_run_real(struct host *h, struct host_call *c, const char *attempt, int64_t token,
	enum host_ending *ret, struct err *err)
{
	struct host_item *item = &c->item;
	AUTO(buf) struct buf cause = {0};
	if (h->consumer->outbox || item->replay != NULL) {
		host_add_first_cause(&cause, h->consumer, item);
		cause.size--;
		buf_addf(&cause, ", \"token\": %" PRId64 "}", token);
	}
	choose_route(h, item->route);
	entry_begin_calls(h, item, 1);
	struct inboxd_call *call = &h->calls.each[0];
	timer_t timer = kill_timer_new(item->effect->kill_at_ms);
	h->real = (struct real_attempt){true, attempt, cause.size != 0 ? buf_str(&cause) : NULL, c};
	h->entry.lease_until_ms = item->effect->until_ms;
	enum rc rc = entry_run(h, ENTRY_CALL, h->plugin->handler->handle, call, err);
	h->entry.lease_until_ms = 0;
	h->real = (struct real_attempt){0};
	(void)timer_delete(timer);
	if (rc == RC_RETRY && h->queue.failure.is_set && h->queue.failure.err.rc == RC_OK &&
		!call->is_own_mark) { /* retry.sqlstates says that the error means done. */
		item->outcome = HOST_DONE;
		item->is_duplicate = h->consumer->dedup == DEDUP_OWN_KEY;
		rc = RC_OK;
	}
	*ret = ending_of(call);
	keep_texts(c);
	return rc;
}
