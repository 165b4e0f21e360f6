/* SPDX-License-Identifier: MIT */
/* One start of the program for each message: the body is on standard input, and the exit code is
 * the outcome. */
#include "exec.h"

#include "base/clock.h"

#include <signal.h>
#include <stdio.h>
#include <sys/wait.h>
#include <sysexits.h>

enum { MOST_MARGIN_MS = 1000 };

static void set_message(struct exec *x)
{
	struct inboxd_value body = x->host->body(x->call);
	buf_add(&x->program.input, body.data, body.size);
	output_forget(&x->output);
	x->has_written_errors = false;
	buf_clear(&x->captured);
}

/* Serves the program until it ends.  False: its time is over.  It got SIGTERM shortly before. */
static bool run(struct exec *x)
{
	uint64_t margin_ms = x->limit_ms / 10 < MOST_MARGIN_MS ? x->limit_ms / 10 : MOST_MARGIN_MS;
	while (exec_serve(x, x->until_ms - margin_ms))
		;
	if (x->has_ended || x->is_over)
		return true;
	program_signal(&x->program, SIGTERM);
	while (!x->has_ended && clock_ms() < x->until_ms)
		(void)exec_move(x, x->until_ms);
	return false;
}

/* INBOXD_DONE if the program runs; otherwise what the entry returns. */
static int32_t start(struct exec *x, const char *option)
{
	char reason[EXPLAIN_MAX];
	if (!environment_set_message(&x->environment, x->host, x->call))
		return INBOXD_REJECT;
	if (!exec_begin(x))
		return INBOXD_RETRY;
	set_message(x);
	if (exec_start(x, option, reason))
		return INBOXD_DONE;
	int32_t ended = exec_end(x, false);
	return ended != INBOXD_DONE ? ended : x->host->retry(x->call, reason, 0);
}

static int32_t store_result(struct exec *x)
{
	if (!x->has_result)
		return INBOXD_DONE;
	return x->host->set_result(x->call, buf_str(&x->captured), x->captured.size, NULL);
}

int32_t once_handle(struct exec *x)
{
	char reason[EXPLAIN_MAX];
	int32_t started = start(x, "command");
	if (started != INBOXD_DONE)
		return started;
	bool is_in_time = run(x);
	int status = exec_reap(x, reason);
	/* Many programs exit with 0 after SIGTERM, although their work is not done. */
	int32_t result = is_in_time && WIFEXITED(status) && x->unwinds_until_ms == 0
		? options_result(x->host, x->call, WEXITSTATUS(status))
		: RESULT_OPEN;
	bool is_duplicate = result == RESULT_DUPLICATE;
	if (is_duplicate)
		result = x->host->duplicate(x->call);
	x->may_have_acted = result == INBOXD_DONE || result == RESULT_OPEN;
	int32_t ended = exec_end(x, result == INBOXD_DONE);
	if (ended != INBOXD_DONE)
		return ended;
	if (result == RESULT_MISMATCH)
		return x->host->mismatch(x->call);
	if (result == RESULT_WAIT)
		return x->host->wait(x->call, NULL);
	if (result != INBOXD_DONE)
		return is_in_time ? exec_say_failed(x, status, reason)
				  : exec_say_late(x, "; raise the limit if it needs more time");
	result = exec_check_work(x, is_duplicate, false);
	return result == INBOXD_DONE ? store_result(x) : result;
}

int32_t once_reconcile(struct exec *x)
{
	char reason[EXPLAIN_MAX], text[sizeof "reconcile: " + EXPLAIN_MAX];
	int32_t started = start(x, "reconcile");
	if (started != INBOXD_DONE)
		return started;
	bool is_in_time = run(x);
	int status = exec_reap(x, reason);
	int code = is_in_time && WIFEXITED(status) ? WEXITSTATUS(status) : EX_TEMPFAIL;
	int32_t ended = exec_end(x, code == 0);
	if (ended != INBOXD_DONE)
		return ended;
	if (code == 0)
		return store_result(x);
	/* Many languages exit with 1 after an uncaught exception, but not in silence. */
	if (code == 1 && !x->has_written_errors)
		return x->host->again(x->call);
	(void)snprintf(text, sizeof text, "reconcile: %s", reason);
	return code == EX_TEMPFAIL ? x->host->retry(x->call, text, 0)
				   : x->host->reject(x->call, text);
}
