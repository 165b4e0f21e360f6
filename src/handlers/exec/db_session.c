/* SPDX-License-Identifier: MIT */
/* Lends the worker's session to the program for one message, and takes it back. */
#include "exec.h"

#include "base/clock.h"

#include <sysexits.h>
#include <sys/param.h>
#include <unistd.h>

enum {
	CANCEL_AFTER_MS = 50, /* Delays the cancellation of a failed program's statement. */
	/* PostgreSQL caches 64 subtransactions of a transaction.  With more of them all other
	   sessions become slower. */
	MOST_SAVEPOINTS = 64,
	SPARE_SAVEPOINTS = 14, /* The next message may need so many, whatever the others did. */
	WATCH_LEAST_MS = 2,
	WATCH_MOST_MS = 100,
	WATCH_PART = 8,
	PATIENCE_PART = 8, /* A long wait for another connection is handler_timeout / 8. */
};

static void trace(void *arg, struct bytes statement, struct bytes outcome)
{
	const struct exec *x = arg;
	(void)x->host->trace(x->call,
		(struct inboxd_value){(const char *)statement.data, statement.size},
		(struct inboxd_value){(const char *)outcome.data, outcome.size});
}

/* Returns how long a connection waits for another one.  An attempt may have failed because a thread
 * was slow, but waiting may also be useless, so only every second attempt waits long. */
static uint32_t patience_of(const struct exec *x)
{
	uint64_t long_ms = x->limit_ms / PATIENCE_PART;
	return x->host->attempt(x->call) % 2 == 1 && long_ms > x->loan.patience_ms
		? (uint32_t)long_ms
		: x->loan.patience_ms;
}

void exec_take_session(struct exec *x, PGconn *conn)
{
	_Static_assert((int)ISOLATION_SERIALIZABLE == INBOXD_SERIALIZABLE &&
			(int)PREVIOUS_KEPT == INBOXD_KEPT,
		"the relay's enums have the order of those of the header");
	x->loan.transaction = x->host->transaction(x->call);
	x->loan.isolation = (enum isolation)x->host->isolation(x->call);
	x->is_previous_due = x->loan.transaction != 0;
	x->loan.may_repeat = !x->is_outside && x->life != LIFE_AFTER_COMMIT;
	struct relay_loan loan = x->loan;
	loan.is_batched = x->host->is_batched(x->call) != 0;
	loan.patience_ms = patience_of(x);
	sockets_take(&x->sockets, conn, &loan);
	x->look_in_ms = x->host->waited(x->call, 0, true);
	x->is_over = false;
	x->unwinds_until_ms = 0;
}

static bool lend_for_message(struct exec *x)
{
	PGconn *conn = x->host->conn(x->call);
	if (conn == NULL)
		return false;
	bool is_watched = x->host->trace(x->call, inboxd_null(), inboxd_null()) != 0;
	relay_set_trace(x->sockets.relay, is_watched ? trace : NULL, x);
	exec_take_session(x, conn);
	return true;
}

bool exec_begin(struct exec *x)
{
	if (x->is_real)
		real_begin(x);
	else if (!lend_for_message(x))
		return false;
	x->begun_ms = clock_ms();
	/* A quick message ends before the first check for connections that bypass the relay, so
	 * some messages begin with that check. */
	bool is_due = x->is_long_running &&
		(x->has_bypassed || x->begun_ms >= x->watched_ms + WATCH_MOST_MS);
	x->watch_at_ms = is_due  ? x->begun_ms
		: x->is_sampling ? x->watched_ms + WATCH_MOST_MS
				 : x->begun_ms + WATCH_LEAST_MS;
	x->has_bypassed = false;
	return true;
}

/* Checks whether the program bypasses the relay, less often as its message takes longer.  Returns
 * the time of the next check. */
static uint64_t watch_program(struct exec *x)
{
	if (!x->is_watching || x->has_bypassed || x->has_ended)
		return UINT64_MAX;
	uint64_t now_ms = clock_ms(), rest_ms = (now_ms - x->begun_ms) / WATCH_PART;
	if (now_ms < x->watch_at_ms)
		return x->watch_at_ms;
	x->watched_ms = now_ms;
	x->has_bypassed = bypass_find(&x->bypass, x->watched, x->sockets.directory);
	rest_ms = rest_ms < WATCH_MOST_MS ? rest_ms : WATCH_MOST_MS;
	return x->watch_at_ms = clock_ms() + (rest_ms > WATCH_LEAST_MS ? rest_ms : WATCH_LEAST_MS);
}

/* Serves a program that the relay has stopped, so that it can release what it holds outside the
 * database before its message runs again.  Returns the same as exec_serve. */
static bool unwind(struct exec *x, uint64_t until_ms)
{
	if (x->unwinds_until_ms == 0) {
		x->unwinds_until_ms = clock_ms() + RELAY_UNWIND_MS;
		/* The end of its input tells an adapter not to report the failure to anybody. */
		if (x->handshake != HANDSHAKE_NONE)
			program_end_input(&x->program);
		relay_unwind(x->sockets.relay);
		return true;
	}
	until_ms = x->unwinds_until_ms < until_ms ? x->unwinds_until_ms : until_ms;
	(void)exec_move(x, until_ms);
	return !x->has_ended && clock_ms() < until_ms;
}

bool exec_serve(struct exec *x, uint64_t until_ms)
{
	const uint64_t watch_ms = watch_program(x), former_ms = x->until_ms;
	if (!x->has_ended && !x->is_over)
		(void)exec_move(x, watch_ms < until_ms ? watch_ms : until_ms);
	until_ms += x->until_ms - former_ms; /* A wait for a lock does not count. */
	x->is_over = !x->is_real && (x->sockets.is_lost || relay_is_stopped(x->sockets.relay));
	if (x->is_over && !x->has_ended && !x->sockets.is_lost &&
		relay_report(x->sockets.relay)->state <= RELAY_FAILED)
		return unwind(x, until_ms);
	return !x->has_ended && !x->is_over && clock_ms() < until_ms;
}

static bool is_broken(const struct exec *x)
{
	enum relay_state state = relay_report(x->sockets.relay)->state;
	return x->sockets.is_lost || state == RELAY_LOST || state == RELAY_ENDED;
}

/* Executes what the program has sent, as any server does, even if the connection is closed now.
 * Returns false if the time ran out, and then cancels the running statement. */
static bool finish_statements(struct exec *x, bool is_good)
{
	struct relay *relay = x->sockets.relay;
	const uint64_t cancel_ms = clock_ms() + CANCEL_AFTER_MS;
	const uint64_t *until_ms = is_good ? &x->until_ms : &cancel_ms; /* Locks move the first. */
	bool has_more = true; /* The sockets may hold more data. */
	while (!is_broken(x) && (has_more || !relay_is_quiet(relay)) && clock_ms() < *until_ms)
		has_more = exec_move(x, relay_is_quiet(relay) ? 0 : *until_ms);
	if (x->program.pid == 0)
		sockets_drop_connections(&x->sockets);
	while (!is_broken(x) && !relay_is_quiet(relay) && clock_ms() < *until_ms)
		(void)exec_move(x, *until_ms);
	if (!is_broken(x) && !relay_is_quiet(relay))
		sockets_cancel(&x->sockets);
	return is_broken(x) || (!has_more && relay_is_quiet(relay));
}

/* Reports that the session is lost, or exits if the worker's transaction was ended. */
static int32_t say_broken(struct exec *x)
{
	const struct relay_report *report = relay_report(x->sockets.relay);
	if (report->state == RELAY_ENDED) {
		x->host->log(x->call, INBOXD_LOG_ERROR,
			report->reason != NULL
				? report->reason
				: "the transaction was ended; this worker ends, too");
		program_end(&x->program);
		_exit(EX_SOFTWARE);
	}
	/* A program whose connections stayed open would wait forever for the lost session. */
	sockets_drop_connections(&x->sockets);
	sockets_release(&x->sockets);
	return x->host->lost(
		x->call, report->sqlstate[0] != '\0' ? report->sqlstate : NULL, report->reason);
}

/* Returns whether the transaction has room for the subtransactions of one more message like its
 * largest. */
static bool has_room_for_next(struct exec *x, unsigned total)
{
	if (x->savepoints.transaction != x->loan.transaction || total < x->savepoints.total)
		x->savepoints.total = x->savepoints.most = 0;
	x->savepoints.transaction = x->loan.transaction;
	x->savepoints.most = MAX(x->savepoints.most, total - x->savepoints.total);
	x->savepoints.total = total;
	return total + MAX(x->savepoints.most, SPARE_SAVEPOINTS) < MOST_SAVEPOINTS;
}

int32_t exec_take_back(struct exec *x, bool is_good)
{
	struct relay *relay = x->sockets.relay;
	bool is_late = !finish_statements(x, is_good) && is_good;
	relay_end(relay);
	while (!is_broken(x) && !relay_is_quiet(relay)) {
		/* After the program has ended, the wait for the server has no time limit.  The
		 * supervisor ends a worker that waits too long. */
		if (x->program.pid == 0 || clock_ms() < x->until_ms) {
			(void)exec_move(x, x->program.pid != 0 ? x->until_ms : UINT64_MAX);
			continue;
		}
		is_late = true;
		(void)program_end(&x->program);
		sockets_drop_connections(&x->sockets);
	}
	if (is_broken(x))
		return say_broken(x);
	if (x->program.pid == 0)
		sockets_drop_connections(&x->sockets);
	sockets_release(&x->sockets);
	const struct relay_report *report = relay_report(relay);
	bool was_impatient = patience_of(x) < RELAY_PATIENCE_MS;
	x->loan.patience_ms = report->reason == NULL && report->patience_ms < RELAY_PATIENCE_MS
		? report->patience_ms
		: RELAY_PATIENCE_MS;
	if (report->has_settings)
		x->host->changed_limits(x->call);
	if (!has_room_for_next(x, report->savepoints) || (x->is_long_running && report->has_traces))
		x->host->end_batch(x->call);
	if (relay_is_stopped(relay))
		return exec_say_stopped(x, was_impatient);
	if (is_late)
		return exec_say_late(x, "");
	return INBOXD_DONE;
}

int32_t exec_end(struct exec *x, bool is_good)
{
	if (x->is_real)
		return real_end(x, is_good);
	const int32_t result = exec_take_back(x, is_good);
	return result == INBOXD_DONE && is_good ? exec_check_done(x) : result;
}
