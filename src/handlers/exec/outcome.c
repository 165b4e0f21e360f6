/* SPDX-License-Identifier: MIT */
/* Decides the outcome of a message from the program's exit status and the relay's report. */
#include "exec.h"

#include "base/fd.h"

#include <stdio.h>
#include <sys/wait.h>

/* Fails the message as its last SQL error demands.  Without an error the message is retried. */
static int32_t say_sql_failed(struct exec *x, const char *reason)
{
	const struct relay_report *report = exec_report(x);
	if (report->last_error[0] == '\0')
		return x->host->retry(x->call, reason, 0);
	if (report->is_error_raised)
		return x->host->raised(x->call, report->last_error, reason);
	return x->host->failed_in(x->call, report->last_error, report->routine, reason);
}

/* The program says that the message is done, but a statement has failed. */
static int32_t say_undone(struct exec *x)
{
	char reason[EXPLAIN_MAX];
	const char *last = output_last(&x->output);
	(void)snprintf(reason, sizeof reason,
		"a statement of the program failed, and the program neither rolled back nor failed "
		"itself (psql needs -v ON_ERROR_STOP=1)%s%s",
		last[0] != '\0' ? "; it last said: " : "", last);
	return say_sql_failed(x, reason);
}

bool exec_is_cancelled_for_isolation(const struct exec *x)
{
	const struct relay_report *report = relay_report(x->sockets.relay);
	return report->isolation > x->loan.isolation && strcmp(report->sqlstate, "57014") == 0;
}

int32_t exec_say_stopped(struct exec *x, bool was_impatient)
{
	const struct relay_report *report = exec_report(x);
	/* A function has executed DEALLOCATE ALL, perhaps for an earlier message: a new session is
	 * needed. */
	if (report->cause == RELAY_NO_STATEMENT)
		return x->host->lost(x->call, "57P01", report->reason);
	if (relay_is_conflict(report->cause))
		return x->host->failed(x->call, report->sqlstate, report->reason);
	/* Earlier messages have shortened the wait of one connection for another.  The current
	 * message may use threads and need the full wait, so it runs again. */
	if (report->reason != NULL && was_impatient && x->loan.may_repeat &&
		x->loan.transaction != 0)
		return x->host->repeat(x->call, (int32_t)x->loan.isolation, report->reason);
	if (report->reason != NULL && !exec_is_cancelled_for_isolation(x))
		return x->host->retry(x->call, report->reason, 0);
	return x->host->repeat(x->call, (int32_t)report->isolation,
		"the program asked for a higher isolation level than its message had begun with: "
		"set default_transaction_isolation");
}

int32_t exec_check_done(struct exec *x)
{
	const struct relay_report *report = exec_report(x);
	if (report->has_left_open)
		return x->host->retry(x->call, LEFT_OPEN, 0);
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
	/* A shell reports the signal that has killed its child as an exit code above 128. */
	x->is_interrupted |= x->is_long_running || !WIFEXITED(status) ||
		(result == RESULT_OPEN && WEXITSTATUS(status) > 128 &&
			WEXITSTATUS(status) < 128 + NSIG);
	x->asks_for_retry = result == INBOXD_RETRY && WIFEXITED(status) && !x->is_long_running;
	if (result == RESULT_OPEN) {
		result = say_sql_failed(x, reason);
		/* After a rollback of its own, or outside a transaction, the program may have
		 * caught the error and failed for another reason.  The explicit reject keeps
		 * retry.sqlstates from counting such a message as done. */
		return result == INBOXD_REJECT && !exec_report(x)->has_left_failed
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
	x->is_interrupted = true;
	(void)snprintf(reason, sizeof reason,
		"the program ran longer than %.1f s (handler_timeout) and was ended%s%s%s",
		(double)x->limit_ms / 1000, more, last[0] != '\0' ? "; it last said: " : "", last);
	return x->host->retry(x->call, reason, 0);
}

/* A library answers for a function that has returned, so that function has caught the error of an
 * autocommit statement.  An exit code does not show whether anybody has looked at the error. */
int32_t exec_check_work(struct exec *x, bool is_duplicate, bool has_other_work)
{
	const struct relay_report *report = exec_report(x);
	if (!is_duplicate && (report->has_left_failed || (report->is_error_last && !x->greets)))
		return say_undone(x);
	if (report->has_executed || x->is_outside || is_duplicate || has_other_work)
		return INBOXD_DONE;
	return x->host->unprotected(x->call,
		report->has_connected || sockets_count(&x->sockets) != 0
			? "the program succeeded without a statement through PGHOST or "
			  "DATABASE_URL: what it did elsewhere may be done twice"
			: "the program succeeded without connecting to PostgreSQL by PGHOST or "
			  "DATABASE_URL: what it did may be done twice (if the program sets its "
			  "own host, or reads DB_URL as Laravel does, use these variables "
			  "instead)");
}

/* The status shows the reason of hold_back to every user, so the program's reason is only logged.
 */
int32_t exec_say_busy(struct exec *x, const struct answer *answer)
{
	AUTO(buf) struct buf reason = protocol_text(&answer->reason);
	buf_add_str(&reason, "\n");
	output_log(&x->output, STREAM_ERRORS, buf_bytes(&reason));
	return x->host->hold_back(x->call, "the program says busy", answer->delay_ms);
}

static int32_t say_wait(struct exec *x, const struct json *member)
{
	AUTO(buf) struct buf name =
		member->kind != JSON_NULL ? protocol_text(member) : (struct buf){0};
	return x->host->wait(x->call, buf_str(&name));
}

int32_t exec_say_answer(struct exec *x, const struct answer *answer)
{
	AUTO(buf) struct buf reason = protocol_text(&answer->reason);
	if (answer->is_busy && x->greets) {
		x->asks_for_retry = true;
		return exec_say_busy(x, answer);
	}
	if (answer->spares_breaker)
		x->host->spare_breaker(x->call);
	if (answer->invalid != NULL)
		return x->host->retry(x->call, answer->invalid, 0);
	if (answer->result == RESULT_MISMATCH)
		return x->host->mismatch(x->call);
	if (answer->result == RESULT_WAIT)
		return say_wait(x, &answer->name);
	x->asks_for_retry = answer->result == INBOXD_RETRY && !answer->is_unexpected;
	if (reason.size == 0)
		buf_add_str(&reason, "the program gave no reason");
	return answer->result == INBOXD_REJECT
		? x->host->reject(x->call, buf_str(&reason))
		: x->host->retry(x->call, buf_str(&reason), answer->delay_ms);
}

int32_t exec_store_result(struct exec *x, const struct json *value)
{
	if (!x->has_result || value->kind == JSON_ABSENT)
		return INBOXD_DONE;
	AUTO(buf) struct buf text = protocol_text(value);
	return x->host->set_result(x->call, buf_str(&text), text.size,
		value->kind == JSON_STRING ? NULL : "application/json");
}
