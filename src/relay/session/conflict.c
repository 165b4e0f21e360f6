/* SPDX-License-Identifier: MIT */
/* Hides deadlocks, lock timeouts and serialization failures that inboxd may have caused. */
#include "relay/internal.h"

/* Returns whether the worker's lock_timeout has ended the wait.  The relay does not see a
 * lock_timeout of the role or of a function, and recognizes it by the shorter wait. */
static bool is_our_limit(const struct relay *r)
{
	const uint32_t least_ms = r->loan.lock_ms - r->loan.lock_ms / 8;
	return least_ms != 0 && r->now_ms - r->server_active_ms >= least_ms &&
		(r->turn == NULL ||
			dict_get(&r->turn->transaction.settings.current, "lock_timeout") == NULL);
}

bool conflict_fails_message(const struct relay *r, struct relay_error e)
{
	if (!r->levels.may_write || e.is_raised)
		return false;
	if (e.cause == RELAY_SERIALIZATION)
		return r->loan.isolation != ISOLATION_READ_COMMITTED;
	if (!r->loan.may_repeat)
		return false;
	if (e.cause == RELAY_NO_LOCK)
		return r->loan.is_batched || is_our_limit(r);
	/* A deadlock fails the message even in the program's first transaction, because the other
	 * session may be a worker. */
	return e.cause == RELAY_DEADLOCK;
}

/* The relay times short_wait_ms itself, because programs change lock_timeout, and functions catch
 * its error. */
uint64_t conflict_deadline_ms(const struct relay *r)
{
	const bool waits = r->loan.short_wait_ms != 0 && r->report.state == RELAY_RUNS &&
		!r->is_ending && server_is_awaited(r);
	return waits ? r->server_active_ms + r->loan.short_wait_ms : UINT64_MAX;
}

void conflict_give_up(struct relay *r)
{
	fail_message(
		r, "a statement took too long for a message that is not the first of its batch");
	memcpy(r->report.sqlstate, RELAY_NO_LOCK_SQLSTATE, sizeof r->report.sqlstate);
	r->report.cause = RELAY_NO_LOCK;
}
