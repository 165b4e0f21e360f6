/* SPDX-License-Identifier: MIT */
/* The handler for programs in any language: they connect to PostgreSQL as they always did, and what
 * they do there happens in the transaction that holds their message's key.
 *
 *     options:
 *       command: [/usr/bin/python3, /srv/shop/order.py]
 *
 * See inboxd-handler(7). */
#include "exec.h"

#include "base/clock.h"
#include "base/fd.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/wait.h>
#include <sysexits.h>
#include <unistd.h>

enum {
	CANCEL_AFTER_MS = 50, /* the statement that a failed program has left running */
	INPUT_FD = 1,         /* index in fds */
	OWN_FDS = 4,
	EVENTS_AT_ONCE = 16,
	MOST_MOVES = 100, /* a program may never pause */
	/* PostgreSQL caches 64 subtransactions of a transaction.  With more of them all other
	   sessions become slower. */
	MOST_SAVEPOINTS = 50,
	WATCH_LEAST_MS = 2, /* see watch_program */
	WATCH_MOST_MS = 100,
	WATCH_PART = 8,
	ALLOWED = 2,       /* as a value of the consumer's option unprotected */
	PATIENCE_PART = 8, /* of handler_timeout: see patience_of */
};

/* ---- the loop -------------------------------------------------------------------------------- */

static void take_output(struct exec *x, bool has_output, bool has_errors)
{
	AUTO(buf) struct buf text = {0};
	bool is_long_running = x->is_long_running;
	if (has_errors && output_read(x->program.errors_fd, &text, OUTPUT_AT_ONCE))
		output_log(&x->output, STREAM_ERRORS, buf_bytes(&text));
	x->has_written_errors |= text.size != 0;
	buf_clear(&text);
	if (has_output && (x->has_result || is_long_running))
		(void)output_read(x->program.output_fd, &x->captured,
			is_long_running ? OUTPUT_AT_ONCE : x->result_max);
	else if (has_output && output_read(x->program.output_fd, &text, OUTPUT_AT_ONCE))
		output_log(&x->output, STREAM_OUTPUT, buf_bytes(&text));
	if (!is_long_running && x->captured.size > x->result_max)
		x->captured.size = x->result_max + 1; /* too long, and the rest is not needed */
}

/* poll looks at each descriptor every time, and there are about seven.  all_fd has them all, but
 * can only wait until one of them is readable: so it serves when that is what is wanted of all, as
 * mostly.  Without a timeout the others are just passed over. */
static int wait_for_some(struct exec *x, size_t n, int timeout)
{
	struct epoll_event events[EVENTS_AT_ONCE];
	int n_ready = 0;
	bool is_plain = x->sockets.all_fd >= 0;
	for (size_t i = 0; i < n && is_plain; i++)
		is_plain = x->fds[i].fd < 0 ? i == INPUT_FD || timeout == 0
					    : x->fds[i].events == POLLIN;
	if (!is_plain)
		return poll(x->fds, n, timeout);
	int n_events = epoll_wait(x->sockets.all_fd, events, EVENTS_AT_ONCE, timeout);
	for (int e = 0; e < n_events; e++) {
		size_t i = 0;
		while (i < n && x->fds[i].fd != events[e].data.fd)
			i++;
		if (i == n)
			continue;
		x->fds[i].revents = (short)events[e].events; /* the numbers are the same */
		n_ready++;
	}
	return n_ready;
}

bool exec_move(struct exec *x, uint64_t until_ms)
{
	const struct program *p = &x->program;
	uint64_t now_ms = clock_ms(), due_ms = sockets_deadline_ms(&x->sockets);
	until_ms = due_ms < until_ms ? due_ms : until_ms;
	int timeout = until_ms <= now_ms      ? 0
		: until_ms - now_ms > INT_MAX ? INT_MAX
					      : (int)(until_ms - now_ms);
	x->fds = xrealloc(x->fds, (OWN_FDS + 2 + x->sockets.n) * sizeof *x->fds);
	x->fds[0] = (struct pollfd){.fd = x->has_ended ? -1 : p->end_fd, .events = POLLIN};
	x->fds[INPUT_FD] =
		(struct pollfd){.fd = program_has_input(p) ? p->input_fd : -1, .events = POLLOUT};
	x->fds[2] = (struct pollfd){.fd = p->output_fd, .events = POLLIN};
	x->fds[3] = (struct pollfd){.fd = p->errors_fd, .events = POLLIN};
	sockets_write(&x->sockets);
	size_t n = OWN_FDS + sockets_poll(&x->sockets, x->fds + OWN_FDS);
	bool is_pending = sockets_has_pending(&x->sockets);
	int n_ready = wait_for_some(x, n, is_pending ? 0 : timeout);
	is_pending = is_pending || (n_ready <= 0 && due_ms <= clock_ms());
	if (n_ready <= 0 && !is_pending)
		return false;
	x->has_ended = x->has_ended || x->fds[0].revents != 0;
	if (x->fds[INPUT_FD].revents != 0)
		program_write(&x->program);
	take_output(x, x->fds[2].revents != 0, x->fds[3].revents != 0);
	sockets_move(&x->sockets, x->fds + OWN_FDS);
	return is_pending || n_ready > (x->fds[2].revents != 0) + (x->fds[3].revents != 0);
}

void exec_catch_up(struct exec *x)
{
	for (int moves = 0; moves < MOST_MOVES && exec_move(x, 0); moves++)
		continue;
}

/* ---- the program ----------------------------------------------------------------------------- */

bool exec_start(struct exec *x, const char *option, char ret_reason[EXPLAIN_MAX])
{
	uint32_t n = x->host->option_count(x->call, option);
	AUTO(free) const char **command = xcalloc(n + 1, sizeof *command);
	for (uint32_t i = 0; i < n; i++) {
		char path[32];
		(void)snprintf(path, sizeof path, "%s/%u", option, i);
		command[i] = x->host->option(x->call, path).data;
	}
	int error = program_start(&x->program, command, x->environment.entries,
		x->host->option(x->call, "directory").data);
	if (error != 0)
		explain_start(command[0], error, ret_reason);
	x->has_ended = false;
	return error == 0;
}

int exec_reap(struct exec *x, char ret_reason[EXPLAIN_MAX])
{
	int status = program_end(&x->program);
	exec_catch_up(x);
	if (x->is_long_running) { /* this was no answer */
		if (!x->is_answer_too_long)
			output_log(&x->output, STREAM_OUTPUT, buf_bytes(&x->captured));
		buf_clear(&x->captured);
	}
	output_end(&x->output);
	explain_status(
		status, output_last(&x->output), getenv("INVOCATION_ID") != NULL, ret_reason);
	return status;
}

/* ---- the session, for a message -------------------------------------------------------------- */

static void trace(void *arg, struct bytes statement, struct bytes outcome)
{
	const struct exec *x = arg;
	(void)x->host->trace(x->call,
		(struct inboxd_value){(const char *)statement.data, statement.size},
		(struct inboxd_value){(const char *)outcome.data, outcome.size});
}

/* An attempt may have failed because a thread was slow.  But it may also fail always, so only every
 * second one waits long. */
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
	struct relay_loan loan = x->loan;
	loan.patience_ms = patience_of(x);
	sockets_take(&x->sockets, conn, &loan);
	x->is_over = false;
}

bool exec_begin(struct exec *x)
{
	PGconn *conn = x->host->conn(x->call);
	if (conn == NULL)
		return false;
	bool is_watched = x->host->trace(x->call, inboxd_null(), inboxd_null()) != 0;
	relay_set_trace(x->sockets.relay, is_watched ? trace : NULL, x);
	exec_take_session(x, conn);
	x->begun_ms = clock_ms();
	/* A quick message is over before the first look, so now and then one begins with it. */
	bool is_due = x->is_long_running &&
		(x->has_bypassed || x->begun_ms >= x->watched_ms + WATCH_MOST_MS);
	x->watch_at_ms = x->begun_ms + (is_due ? 0 : WATCH_LEAST_MS);
	x->has_bypassed = false;
	return true;
}

/* Looks for a connection of the program's own, less often as its message takes longer.  Returns
 * when to do that again. */
static uint64_t watch_program(struct exec *x)
{
	if (!x->is_watching || x->has_bypassed || x->has_ended)
		return UINT64_MAX;
	uint64_t now_ms = clock_ms(), rest_ms = (now_ms - x->begun_ms) / WATCH_PART;
	if (now_ms < x->watch_at_ms)
		return x->watch_at_ms;
	x->watched_ms = now_ms;
	x->has_bypassed = bypass_find(&x->bypass, x->program.pid, x->sockets.directory);
	rest_ms = rest_ms < WATCH_MOST_MS ? rest_ms : WATCH_MOST_MS;
	return x->watch_at_ms = clock_ms() + (rest_ms > WATCH_LEAST_MS ? rest_ms : WATCH_LEAST_MS);
}

bool exec_serve(struct exec *x, uint64_t until_ms)
{
	uint64_t watch_ms = watch_program(x);
	if (!x->has_ended && !x->is_over)
		(void)exec_move(x, watch_ms < until_ms ? watch_ms : until_ms);
	x->is_over = x->sockets.is_lost || relay_is_stopped(x->sockets.relay);
	return !x->has_ended && !x->is_over && clock_ms() < until_ms;
}

static bool is_broken(const struct exec *x)
{
	enum relay_state state = relay_report(x->sockets.relay)->state;
	return x->sockets.is_lost || state == RELAY_LOST || state == RELAY_ENDED;
}

/* Executes what the program has sent, as any server does, even if the connection is closed now.
 * False: the time was over, and the running statement was cancelled. */
static bool finish_statements(struct exec *x, bool is_good)
{
	struct relay *relay = x->sockets.relay;
	uint64_t until_ms = is_good ? x->until_ms : clock_ms() + CANCEL_AFTER_MS;
	bool has_more = true; /* perhaps in the sockets */
	while (!is_broken(x) && (has_more || !relay_is_quiet(relay)) && clock_ms() < until_ms)
		has_more = exec_move(x, relay_is_quiet(relay) ? 0 : until_ms);
	if (x->program.pid == 0)
		sockets_drop_connections(&x->sockets);
	while (!is_broken(x) && !relay_is_quiet(relay) && clock_ms() < until_ms)
		(void)exec_move(x, until_ms);
	if (!is_broken(x) && !relay_is_quiet(relay))
		sockets_cancel(&x->sockets);
	return is_broken(x) || (!has_more && relay_is_quiet(relay));
}

/* The session or its transaction has ended. */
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
	sockets_drop_connections(&x->sockets); /* else a program waits for an answer for ever */
	sockets_release(&x->sockets);
	return x->host->lost(
		x->call, report->sqlstate[0] != '\0' ? report->sqlstate : NULL, report->reason);
}

/* The message failed: as its last SQL error says, or else to be tried again. */
static int32_t say_sql_failed(struct exec *x, const char *reason)
{
	const char *sqlstate = relay_report(x->sockets.relay)->last_error;
	return sqlstate[0] != '\0' ? x->host->failed(x->call, sqlstate, reason)
				   : x->host->retry(x->call, reason, 0);
}

/* The program says that the message is done, but its transaction failed and was undone. */
static int32_t say_undone(struct exec *x)
{
	char reason[EXPLAIN_MAX];
	const char *last = output_last(&x->output);
	(void)snprintf(reason, sizeof reason,
		"a statement of the program failed, and it neither rolled back nor failed "
		"itself%s%s",
		last[0] != '\0' ? "; it last said: " : "", last);
	return say_sql_failed(x, reason);
}

/* The relay has stopped the program, whatever that says itself. */
static int32_t say_stopped(struct exec *x, bool was_impatient)
{
	const struct relay_report *report = relay_report(x->sockets.relay);
	/* A function has executed DEALLOCATE ALL, perhaps for an earlier message: a new session is
	 * needed. */
	if (strcmp(report->sqlstate, "26000") == 0)
		return x->host->lost(x->call, "57P01", report->reason);
	if (strcmp(report->sqlstate, "40001") == 0)
		return x->host->failed(x->call, report->sqlstate, report->reason);
	/* The relay has learnt from earlier messages not to wait, but this one may have threads. */
	if (report->reason != NULL && was_impatient && x->loan.may_repeat &&
		x->loan.transaction != 0)
		return x->host->repeat(x->call, (int32_t)x->loan.isolation, report->reason);
	if (report->reason != NULL)
		return x->host->retry(x->call, report->reason, 0);
	return x->host->repeat(x->call, (int32_t)report->isolation,
		"the program asked for a higher isolation level than its message had begun with: "
		"set default_transaction_isolation");
}

/* The program says that the message is done. */
static int32_t judge(struct exec *x)
{
	const struct relay_report *report = relay_report(x->sockets.relay);
	if (report->has_left_open)
		return x->host->retry(x->call,
			"the program left a transaction open in which it, or a function that it "
			"called, had written: it must commit or roll back before it says that the "
			"message is done",
			0);
	if (report->has_left_failed)
		return say_undone(x);
	if (x->loan.may_repeat && report->has_waited_below && report->isolation < x->loan.isolation)
		return x->host->repeat(x->call, (int32_t)report->isolation,
			"the program asked for a lower isolation level than its message had begun "
			"with");
	return INBOXD_DONE;
}

int32_t exec_say_failed(struct exec *x, int status, const char *reason)
{
	int32_t result = WIFEXITED(status) ? options_result(x->host, x->call, WEXITSTATUS(status))
					   : INBOXD_RETRY;
	if (result == RESULT_OPEN) {
		result = say_sql_failed(x, reason);
		/* After a rollback of its own, or outside a transaction, the program may have
		 * caught the error, and failed for another reason.  Then retry.sqlstates cannot
		 * make it done: reject is the handler's own word. */
		return result == INBOXD_REJECT && !relay_report(x->sockets.relay)->has_left_failed
			? x->host->reject(x->call, NULL)
			: result;
	}
	/* A long-running program may have ended without having read this message. */
	return result == INBOXD_REJECT && !x->is_long_running ? x->host->reject(x->call, reason)
							      : x->host->retry(x->call, reason, 0);
}

int32_t exec_say_late(struct exec *x, const char *more)
{
	char reason[EXPLAIN_MAX];
	const char *last = output_last(&x->output);
	(void)snprintf(reason, sizeof reason,
		"the program ran longer than %.1f s (handler_timeout) and was ended%s%s%s",
		(double)x->limit_ms / 1000, more, last[0] != '\0' ? "; it last said: " : "", last);
	return x->host->retry(x->call, reason, 0);
}

int32_t exec_check_work(struct exec *x, bool is_duplicate)
{
	const struct relay_report *report = relay_report(x->sockets.relay);
	char reason[200];
	if (report->is_error_last) {
		(void)snprintf(reason, sizeof reason,
			"the program's last statement failed (SQLSTATE %s), but it said that the "
			"message is done; psql needs -v ON_ERROR_STOP=1",
			report->last_error);
		x->host->warn(x->call, reason);
	}
	if (report->has_executed || x->is_outside || is_duplicate)
		return INBOXD_DONE;
	return x->host->unprotected(x->call,
		report->has_connected || x->sockets.n != 0
			? "the program succeeded without a statement through PGHOST or "
			  "DATABASE_URL: what it did elsewhere may be done twice"
			: "the program succeeded without connecting to PostgreSQL by PGHOST or "
			  "DATABASE_URL: what it did may be done twice (if it names a host of its "
			  "own, let it use these)");
}

int32_t exec_end(struct exec *x, bool is_good)
{
	struct relay *relay = x->sockets.relay;
	bool is_late = !finish_statements(x, is_good) && is_good;
	relay_end(relay);
	while (!is_broken(x) && !relay_is_quiet(relay)) {
		/* Without a program only the server must answer.  The supervisor ends this process
		 * if that takes too long. */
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
	if (report->savepoints >= MOST_SAVEPOINTS || (x->is_long_running && report->has_traces))
		x->host->end_batch(x->call);
	if (relay_is_stopped(relay))
		return say_stopped(x, was_impatient);
	if (is_late)
		return exec_say_late(x, "");
	return is_good ? judge(x) : INBOXD_DONE;
}

/* ---- entries --------------------------------------------------------------------------------- */

static struct exec *enter(const struct inboxd_host *host, struct inboxd_call *call)
{
	struct exec *x = host->state(call);
	x->host = x->output.host = host;
	x->call = x->output.call = call;
	x->limit_ms = host->time_left(call);
	x->until_ms = clock_ms() + x->limit_ms;
	return x;
}

/* The same for an entry that runs in or between the worker's transactions. */
static struct exec *enter_after_open(const struct inboxd_host *host, struct inboxd_call *call)
{
	struct exec *x = enter(host, call);
	if (!x->is_previous_due || host->transaction(call) == x->loan.transaction)
		return x;
	x->loan.previous = (enum previous)host->previous(call);
	x->must_restart |= x->relies_on_commit && x->loan.previous == PREVIOUS_ROLLED_BACK;
	x->is_previous_due = x->relies_on_commit = false;
	return x;
}

static int32_t open_all(const struct inboxd_host *host, struct inboxd_call *call)
{
	struct exec *x = xcalloc(1, sizeof *x);
	x->sockets.listener = x->sockets.lock_fd = x->sockets.all_fd = -1;
	host->set_state(call, x);
	x->is_long_running = host->option_number(call, "long_running") == 1;
	x->has_result = host->option_number(call, "result") == 1;
	x->is_outside = host->option_number(call, "outside") == 1;
	x->result_max = (size_t)host->consumer_option(call, "max_result_bytes");
	x->loan = (struct relay_loan){.is_clean = !x->is_long_running,
		.may_repeat = !x->is_outside,
		.patience_ms = RELAY_PATIENCE_MS};
	program_init(&x->program, !x->is_long_running);
	(void)enter(host, call);
	PGconn *conn = host->conn(call);
	if (conn == NULL)
		return INBOXD_RETRY;
	AUTO(free) char *error = sockets_open(&x->sockets, conn, x->is_long_running);
	if (error != NULL)
		return host->retry(call, error, 0);
	bypass_init(&x->bypass, PQsocket(conn), PQport(conn));
	x->is_watching = !x->is_outside && host->consumer_option(call, "unprotected") != ALLOWED;
	environment_init(&x->environment, host, call, conn, x->sockets.directory);
	return x->is_long_running ? long_running_open(x) : INBOXD_DONE;
}

static int32_t run_message(struct exec *x)
{
	x->may_have_acted = false;
	int32_t result = x->is_long_running ? long_running_handle(x) : once_handle(x);
	bool is_reported = result == INBOXD_DONE && !relay_report(x->sockets.relay)->has_executed;
	if (!x->has_bypassed || is_reported)
		return result;
	/* Also after a failure: a retry would repeat that work. */
	int32_t said = x->host->unprotected(x->call,
		"the program has a connection of its own to PostgreSQL: "
		"what it did there may be done twice (let it connect by PGHOST or DATABASE_URL "
		"only)");
	return said != INBOXD_DONE ? said : result;
}

static int32_t handle(const struct inboxd_host *host, struct inboxd_call *call)
{
	struct exec *x = enter_after_open(host, call);
	return x->is_outside ? INBOXD_DONE : run_message(x);
}

static int32_t perform(const struct inboxd_host *host, struct inboxd_call *call)
{
	struct exec *x = enter_after_open(host, call);
	int32_t result = run_message(x);
	if (result == INBOXD_DONE)
		return result;
	if (x->may_have_acted)
		return host->unknown(call, NULL);
	return result == INBOXD_REJECT ? host->reject(call, NULL) : host->retry(call, NULL, 0);
}

static int32_t reconcile(const struct inboxd_host *host, struct inboxd_call *call)
{
	return once_reconcile(enter_after_open(host, call));
}

static int32_t idle(const struct inboxd_host *host, struct inboxd_call *call)
{
	return long_running_idle(enter_after_open(host, call));
}

static void close_all(const struct inboxd_host *host, struct inboxd_call *call)
{
	struct exec *x = enter(host, call);
	if (x->is_long_running)
		long_running_close(x);
	sockets_close(&x->sockets);
	program_done(&x->program);
	bypass_done(&x->bypass);
	environment_done(&x->environment);
	output_done(&x->output);
	buf_done(&x->captured);
	free(x->fds);
	free(x);
}

INBOXD_HANDLER(.flags = INBOXD_HOLDS_TRANSACTION, .options = options_table, .check = options_check,
	.open = open_all, .handle = handle, .idle = idle, .close = close_all, .perform = perform,
	.reconcile = reconcile)
