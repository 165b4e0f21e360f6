/* SPDX-License-Identifier: MIT */
/* Hides deadlocks, lock timeouts and serialization failures that inboxd may have caused. */
#include "relay/internal.h"

bool conflict_fails_message(const struct relay *r, struct relay_error e)
{
	if (!r->levels.may_write || e.is_raised)
		return false;
	if (e.cause == RELAY_SERIALIZATION)
		return r->loan.isolation != ISOLATION_READ_COMMITTED;
	if (!r->loan.may_repeat)
		return false;
	if (e.cause == RELAY_NO_LOCK)
		return r->loan.is_batched;
	/* A deadlock fails the message even in the program's first transaction, because the other
	 * session may be a worker. */
	return e.cause == RELAY_DEADLOCK;
}

bool relay_awaits_server(const struct relay *r)
{
	return server_is_awaited(r);
}

void relay_give_up_wait(struct relay *r)
{
	if (r->report.state != RELAY_RUNS)
		return;
	fail_message(r, "inboxd has cancelled the wait for a lock");
	memcpy(r->report.sqlstate, RELAY_NO_LOCK_SQLSTATE, sizeof r->report.sqlstate);
	r->report.cause = RELAY_NO_LOCK;
}
