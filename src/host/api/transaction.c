/* SPDX-License-Identifier: MIT */
/* Implements the handler API for the limits, the isolation level and the end of transactions. */
#include "host/internal.h"

_Static_assert((int)DB_REPEATABLE_READ == INBOXD_REPEATABLE_READ &&
		(int)DB_SERIALIZABLE == INBOXD_SERIALIZABLE,
	"enum db_isolation has the order of INBOXD_READ_COMMITTED and following");

enum { IDLE_MARGIN_MS = 60000 }; /* The idle timeout is the handlers' time plus this margin. */

struct db_limits host_limits(const struct host *h, uint32_t own_ms)
{
	const struct config_consumer *c = h->consumer;
	uint32_t entries = 1; /* Counts the handler callbacks that may run for one message. */
	bool has_user_forms = false, has_plain_forms = false;
	for (size_t i = 0; i < c->n_routes; i++)
		entries = h->of_routes[i].has_perform ? 2 : entries;
	for (size_t i = 0; i < h->n_plugins; i++) {
		const struct plugin *p = h->plugins[i];
		if (p == NULL)
			continue;
		has_user_forms |= (p->handler->flags & INBOXD_USER_FORMS) != 0;
		has_plain_forms |= (p->handler->flags & INBOXD_USER_FORMS) == 0;
	}
	return (struct db_limits){.statement_ms = own_ms,
		.idle_ms = entries * c->handler_timeout_ms + c->batch_time_ms + IDLE_MARGIN_MS,
		.is_for_programs = h->traits->holds_transaction,
		.is_for_handlers = true,
		.has_user_forms = has_user_forms,
		.has_both_forms = has_user_forms && has_plain_forms,
		.program_ms = c->handler_timeout_ms,
		.broker = c->broker_name};
}

int32_t lend_isolation(struct inboxd_call *call)
{
	const struct host *h = call->host;
	bool is_inside = h->entry.kind == ENTRY_HANDLE || h->entry.kind == ENTRY_BATCH;
	return (int32_t)(is_inside ? db_isolation(h->db) : host_isolation(h));
}

int32_t lend_repeat(struct inboxd_call *call, int32_t level, const char *reason)
{
	struct host *h = call->host;
	if (h->entry.kind != ENTRY_HANDLE || !h->traits->holds_transaction)
		return call_refuse(call,
			"repeat can be called only in handle, with the flag "
			"INBOXD_HOLDS_TRANSACTION");
	if (level < INBOXD_READ_COMMITTED || level > INBOXD_SERIALIZABLE)
		return call_refuse(call, "repeat got %d, which is not an isolation level", level);
	h->transactions.has_isolation = true;
	h->transactions.isolation = (enum db_isolation)level;
	call->item->is_repeated = !h->traits->has_perform;
	/* Unlike retry, repeat does not declare that the outside effect has not happened. */
	bool is_own_mark = call->is_own_mark;
	int32_t result = lend_retry(call, reason, 0);
	call->is_own_mark = is_own_mark;
	return result;
}

int32_t lend_is_batched(struct inboxd_call *call)
{
	return call->host->entry.kind == ENTRY_HANDLE && call->host->calls.n > 1;
}

/* This limit is for a handler that cannot tell a wait for a lock from slow SQL. */
uint32_t lend_short_wait(struct inboxd_call *call)
{
	struct host *h = call->host;
	if (!lend_is_batched(call) || !h->traits->holds_transaction)
		return 0;
	return call->index != 0 ? (db_harmless_wait_ms(h->db) + 1) / 2 : 0;
}

uint32_t lend_waited(struct inboxd_call *call, uint32_t waited_ms, int32_t is_answered)
{
	struct host *h = call->host;
	h->raw.is_reported = true;
	if (h->raw.lent == NULL)
		return UINT32_MAX;
	const enum db_interruption before = db_interruption(h->db);
	const uint32_t next_ms = db_note_wait(h->db, waited_ms, is_answered != 0);
	return db_interruption(h->db) != before ? 0 : next_ms;
}

bool host_reports_waits(const struct host *h)
{
	return h->raw.lent != NULL && h->raw.is_reported;
}

bool host_has_lease(const struct host *h)
{
	return h->entry.lease_until_ms != 0;
}

void host_extend_time(struct host *h, uint64_t more_ms)
{
	h->entry.until_ms += more_ms;
}

void host_note_end(struct host *h, bool is_committed)
{
	const int32_t end = !is_committed ? INBOXD_ROLLED_BACK
		: db_is_trial(h->db)      ? INBOXD_KEPT
					  : INBOXD_COMMITTED;
	for (size_t i = 0; i < h->n_plugins; i++) {
		struct plugin *p = h->plugins[i];
		if (p != NULL && p->has_run) {
			p->previous = end;
			p->has_run = false;
		}
	}
	counters_end_transaction(h, is_committed);
}

int32_t lend_previous(struct inboxd_call *call)
{
	return call->host->plugin->previous;
}
