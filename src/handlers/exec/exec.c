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
#include "base/pg_port.h"

#include <stdlib.h>

static struct exec *enter(const struct inboxd_host *host, struct inboxd_call *call)
{
	struct exec *x = host->state(call);
	x->host = x->output.host = host;
	x->call = x->output.call = call;
	x->limit_ms = host->time_left(call);
	x->until_ms = clock_ms() + x->limit_ms;
	x->look_in_ms = host->waited(call, 0, true);
	return x;
}

/* The same for an entry that runs in or between the worker's transactions. */
static struct exec *enter_after_open(const struct inboxd_host *host, struct inboxd_call *call)
{
	struct exec *x = enter(host, call);
	if (!x->is_previous_due || host->transaction(call) == x->loan.transaction)
		return x;
	x->loan.previous = (enum previous)host->previous(call);
	if (x->relies_on_commit && x->loan.previous == PREVIOUS_ROLLED_BACK &&
		x->life != LIFE_RETIRED)
		x->life = LIFE_ROLLED_BACK;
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
	x->is_checking = host->consumer_option(call, "checking") == 1;
	x->result_max = (size_t)host->consumer_option(call, "max_result_bytes");
	x->loan = (struct relay_loan){
		.is_clean = !x->is_long_running, .patience_ms = RELAY_PATIENCE_MS};
	program_init(&x->program, !x->is_long_running);
	(void)enter(host, call);
	if (x->is_outside && host->consumer_option(call, "concurrency") > 1)
		return concurrent_open(x);
	PGconn *conn = host->conn(call);
	if (conn == NULL)
		return INBOXD_RETRY;
	const int64_t commits = host->consumer_option(call, "commit");
	x->sockets.has_proxy_only = commits == INBOXD_COMMIT_REAL;
	AUTO(free) char *error = sockets_open(&x->sockets, conn, x->is_long_running);
	if (error != NULL)
		return host->retry(call, error, 0);
	const struct proxy_hooks hooks = {
		real_open_session, x->is_long_running ? long_running_take_published : NULL, x};
	if (commits != INBOXD_COMMIT_AT_END &&
		!sockets_open_proxy(
			&x->sockets, conn, host->consumer_text(call, "schema").data, hooks))
		return host->retry(call, PQerrorMessage(conn), 0);
	if (!x->is_outside)
		relay_set_remedy(x->sockets.relay, RELAY_REMEDY("commit: real"));
	bypass_init(&x->bypass, PQsocket(conn), pg_port_of(PQport(conn)));
	x->is_watching = !x->is_outside && host->consumer_option(call, "unprotected") != ALLOWED;
	x->is_sampling = x->is_long_running && host->consumer_option(call, "unprotected") != FAILED;
	if (host->option_number(call, "tcp") == 1)
		sockets_open_loopback(&x->sockets);
	if (x->sockets.loopback != NULL && x->is_long_running)
		loopback_add_password(x->sockets.loopback, environment_generation());
	environment_init(&x->environment, host, call, conn, &x->sockets);
	return x->is_long_running ? long_running_open(x) : INBOXD_DONE;
}

static int32_t run_program(struct exec *x, int32_t (*run)(struct exec *x))
{
	output_forget(&x->output);
	relay_forget_failure(x->sockets.relay);
	const int32_t result = run(x);
	if (result != INBOXD_DONE)
		exec_attach(x);
	return result;
}

static int32_t run_message(struct exec *x)
{
	x->may_have_acted = false;
	int32_t result = run_program(x, x->is_long_running ? long_running_handle : once_handle);
	/* A retry would repeat that work, so a sample is not enough. */
	if (result != INBOXD_DONE && x->is_watching && x->program.pid != 0 && !x->has_bypassed)
		x->has_bypassed = bypass_find(&x->bypass, x->watched, x->sockets.directory);
	if (!x->has_bypassed)
		return result;
	int32_t said = x->host->bypassed(x->call,
		"the program has a connection of its own to PostgreSQL: "
		"what it did there may be done twice (let it connect by PGHOST or DATABASE_URL "
		"only; Laravel reads DB_URL, unless config/database.php names DATABASE_URL)");
	return said != INBOXD_DONE ? said : result;
}

static int32_t run_with_real_commits(struct exec *x)
{
	x->is_real = true;
	x->is_interrupted = x->asks_for_retry = x->has_acknowledged = false;
	const int32_t result = run_message(x);
	x->is_real = false;
	if (x->is_unacknowledged) {
		x->is_unacknowledged = false;
		return x->host->lost(x->call, RELAY_NO_CONNECTION_SQLSTATE,
			"inboxd could not record that the program begins");
	}
	if (result != INBOXD_DONE && x->is_interrupted)
		(void)x->host->unknown(x->call, NULL);
	if (result == INBOXD_RETRY && x->asks_for_retry)
		(void)x->host->again(x->call);
	return result;
}

/* However the program has reported its failure, the error of the server decides. */
static int32_t say_outage(struct exec *x, const struct relay_report *report, int32_t result)
{
	return result != INBOXD_DONE && report->outage[0] != '\0'
		? x->host->lost(
			  x->call, report->outage, "the server has refused the program's work")
		: result;
}

static int32_t handle(const struct inboxd_host *host, struct inboxd_call *call)
{
	struct exec *x = enter_after_open(host, call);
	if (x->sockets.proxy != NULL && host->consumer_option(call, "commit") == INBOXD_COMMIT_REAL)
		return say_outage(x, proxy_report(x->sockets.proxy), run_with_real_commits(x));
	const int32_t result = x->is_outside ? INBOXD_DONE : run_message(x);
	if (result == INBOXD_DONE && x->life == LIFE_AWAITS_COMMIT)
		host->suspend(call);
	return x->sockets.relay != NULL ? say_outage(x, relay_report(x->sockets.relay), result)
					: result;
}

static int32_t perform(const struct inboxd_host *host, struct inboxd_call *call)
{
	struct exec *x = enter_after_open(host, call);
	if (x->concurrent != NULL)
		return concurrent_perform(x);
	int32_t result = run_message(x);
	if (result == INBOXD_DONE)
		return result;
	if (x->may_have_acted)
		return host->unknown(call, NULL);
	return result == INBOXD_REJECT ? host->reject(call, NULL) : host->retry(call, NULL, 0);
}

static int32_t reconcile(const struct inboxd_host *host, struct inboxd_call *call)
{
	if (host->option_count(call, "reconcile") == 0) /* it is idempotent */
		return host->again(call);
	return run_program(enter_after_open(host, call), once_reconcile);
}

static int32_t collect(const struct inboxd_host *host, struct inboxd_call *call)
{
	return concurrent_collect(enter(host, call));
}

static int32_t resume(const struct inboxd_host *host, struct inboxd_call *call)
{
	return long_running_resume(enter_after_open(host, call));
}

static int32_t idle(const struct inboxd_host *host, struct inboxd_call *call)
{
	struct exec *x = enter_after_open(host, call);
	return x->concurrent != NULL ? concurrent_idle(x) : long_running_idle(x);
}

static void close_all(const struct inboxd_host *host, struct inboxd_call *call)
{
	struct exec *x = enter(host, call);
	if (x->concurrent != NULL)
		concurrent_close(x);
	else if (x->is_long_running)
		long_running_close(x);
	sockets_close(&x->sockets);
	program_done(&x->program);
	bypass_done(&x->bypass);
	environment_done(&x->environment);
	output_done(&x->output);
	buf_done(&x->captured);
	buf_done(&x->answered);
	free(x->fds);
	free(x);
}

INBOXD_HANDLER(.flags = INBOXD_HOLDS_TRANSACTION | INBOXD_JOIN_INSERTS, .options = options_table,
	.check = options_check, .open = open_all, .handle = handle, .idle = idle,
	.close = close_all, .perform = perform, .reconcile = reconcile, .resume = resume,
	.collect = collect)
