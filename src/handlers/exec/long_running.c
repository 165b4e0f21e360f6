/* SPDX-License-Identifier: MIT */
/* One program for many messages: it gets a line of JSON for each, and answers with a line.  Its
 * connections, settings and prepared statements stay for as long as it runs. */
#include "exec.h"

#include "base/clock.h"
#include "base/fd.h"

#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <sys/epoll.h>
#include <sys/param.h>

enum {
	START_MS = 1000,  /* most programs that cannot run have ended by then */
	END_MS = 3000,    /* for a program to end after the end of its input */
	TERM_MS = 1000,   /* and after SIGTERM */
	RESTART_MS = 200, /* for one that is started anew, after the end of its input */
	SERVE_MS = 50,    /* between messages, in one call of idle */
	CHECK_MS = 5000,  /* for one that does not greet, to read its input in a check */
	READY_EVERY_MS = 20,
	/* A start is slow if it takes longer than both this time and this part of handler_timeout.
	 */
	SLOW_START_MS = 2000,
	SLOW_START_PART = 4,
};

/* ---- lines ----------------------------------------------------------------------------------- */

enum { MOST_PUBLISHED = 64 << 20 }; /* A handshake allows this many bytes beyond MOST_ANSWER. */

static bool has_greeted(const struct exec *x)
{
	return x->handshake != HANDSHAKE_NONE;
}

static void log_captured(struct exec *x)
{
	output_log(&x->output, STREAM_OUTPUT, buf_bytes(&x->captured));
	buf_clear(&x->captured);
}

static void take_greeting(struct exec *x, uint64_t protocol)
{
	x->greets = true;
	if (x->handshake == HANDSHAKE_NONE)
		x->handshake = HANDSHAKE_HELLO;
	if (protocol == PROTOCOL_NEWEST)
		return;
	AUTO(free) char *text = xasprintf("it greets with protocol %" PRIu64
					  ", and this inboxd has only %d: see INBOXD_PROTOCOL\n",
		protocol, PROTOCOL_NEWEST);
	output_log(&x->output, STREAM_ERRORS, bytes_str(text));
	program_signal(&x->program, SIGKILL);
}

static void take_ready(struct exec *x, const struct answer *ready)
{
	AUTO(buf) struct buf warning = protocol_text(&ready->warning);
	x->handshake = HANDSHAKE_READY;
	x->is_framework = ready->is_framework;
	if (ready->pid != 0)
		x->watched = (pid_t)ready->pid;
	if (warning.size != 0)
		x->host->log(x->call, INBOXD_LOG_WARNING, buf_str(&warning));
}

/* Takes the lines of x->captured up to the first answer.  That stays there, and *ret_size is the
 * size of its line, or 0. */
static struct answer find_answer(struct exec *x, size_t *ret_size)
{
	const uint8_t *end;
	size_t at = 0;
	*ret_size = 0;
	while (at < x->captured.size &&
		(end = memchr(x->captured.data + at, '\n', x->captured.size - at)) != NULL) {
		struct bytes line =
			bytes_of(x->captured.data + at, (size_t)(end - x->captured.data) - at);
		const struct answer answer = protocol_parse(line, has_greeted(x));
		if (answer.kind == LINE_ANSWER) {
			*ret_size = line.size + 1;
			if (at == 0)
				return answer;
			buf_consume(&x->captured, at);
			return protocol_parse(
				bytes_of(x->captured.data, line.size), has_greeted(x));
		}
		if (answer.kind == LINE_HELLO)
			take_greeting(x, answer.protocol);
		else if (answer.kind == LINE_READY)
			take_ready(x, &answer);
		else if (answer.kind == LINE_APPLICATION)
			x->host->attach(x->call, "application",
				(struct inboxd_value){(const char *)line.data, line.size});
		else if (answer.kind == LINE_REPEATABLE && x->may_publish)
			proxy_set_repeatable(x->sockets.proxy, answer.is_on);
		else if (answer.kind == LINE_ACKNOWLEDGE)
			exec_acknowledge(x, answer.waits);
		else if (answer.kind == LINE_PUBLISH && x->may_publish)
			(void)exec_publish(x, &answer);
		else if (answer.kind == LINE_PUBLISH)
			x->host->log(x->call, INBOXD_LOG_ERROR,
				"the program has published outside a message with `commit: real`; "
				"that is not sent");
		else
			output_log(&x->output, STREAM_OUTPUT, bytes_of(line.data, line.size + 1));
		at += line.size + 1;
	}
	buf_consume(&x->captured, at);
	return (struct answer){0};
}

void long_running_take_published(void *arg)
{
	struct exec *x = arg;
	size_t ignored;
	if (!has_greeted(x))
		return;
	(void)output_read(x->program.output_fd, &x->captured, MOST_PUBLISHED);
	(void)find_answer(x, &ignored);
	x->searched = 0;
}

/* Consumes the output of a program that has no message to answer.  A second answer may come so late
 * that it would count for the next message.  So a program that has answered twice gets all further
 * messages carefully: see send_line. */
static void drop_answers(struct exec *x)
{
	static const char event[] = "{\"inboxd\"";
	bool is_answer, has_answer = false;
	do {
		size_t size;
		is_answer = find_answer(x, &size).kind == LINE_ANSWER;
		has_answer = has_answer || is_answer;
		buf_consume(&x->captured, size);
	} while (is_answer);
	/* The end of the last line may not have come yet. */
	if (x->captured.size < MOST_ANSWER &&
		strncmp(buf_str(&x->captured), event, strlen(event)) == 0)
		return;
	has_answer |= protocol_parse(buf_bytes(&x->captured), has_greeted(x)).kind == LINE_ANSWER;
	log_captured(x);
	if (!has_answer || x->careful >= FIRST_CAREFUL)
		return;
	x->careful = UINT32_MAX;
	x->host->log(x->call, INBOXD_LOG_WARNING,
		"the program gives more than one answer to a message; only the first one counts "
		"(ok, done, retry or reject alone on a line of standard output is an answer)");
}

/* Sends the program's input and a newline.  If x->careful, the newline is sent after the program
 * has read the rest.  Until then all its output belongs to earlier messages. */
static void send_line(struct exec *x)
{
	struct program *p = &x->program;
	if (x->careful != 0) {
		program_write(p);
		while (!x->has_ended && !x->is_over && !program_has_read_all(p) &&
			clock_ms() < x->until_ms)
			(void)exec_serve(x, clock_ms() + 1);
		(void)exec_move(x, 0);
		drop_answers(x);
	}
	buf_add_str(&p->input, "\n");
	program_write(p);
}

/* Moves the line of an answer out of the way of further output. */
static void keep_answer(struct exec *x, size_t size)
{
	const struct buf all = x->captured;
	x->captured = x->answered;
	x->answered = all;
	buf_clear(&x->captured);
	buf_add(&x->captured, all.data + size, all.size - size);
}

/* Serves the program until it has answered or ended, or its time is over.  An answer is valid until
 * the next one. */
static struct answer await_answer(struct exec *x)
{
	x->searched = 0;
	for (bool goes_on = true;; goes_on = exec_serve(x, x->until_ms)) {
		struct answer answer = {0};
		size_t size = 0;
		if (x->captured.size != 0 && !program_has_read_all(&x->program))
			drop_answers(x);
		if (x->captured.size > x->searched &&
			memchr(x->captured.data + x->searched, '\n',
				x->captured.size - x->searched) != NULL)
			answer = find_answer(x, &size);
		if (answer.kind == LINE_ANSWER) {
			keep_answer(x, size);
			return answer;
		}
		bool is_long = x->captured.size > MOST_ANSWER + MOST_ESCAPED * x->result_max +
				(has_greeted(x) ? MOST_PUBLISHED : 0);
		x->is_answer_too_long = is_long && x->captured.data[0] == '{';
		if (!goes_on || x->is_answer_too_long)
			return answer;
		if (is_long)
			log_captured(x);
		x->searched = x->captured.size;
	}
}

/* ---- start and end --------------------------------------------------------------------------- */

/* Drivers send statements while they close, as PDO does DEALLOCATE, and would wait for ever. */
static void wait_for_end(struct exec *x, uint64_t ms)
{
	for (uint64_t until_ms = clock_ms() + ms; !x->has_ended && clock_ms() < until_ms;) {
		sockets_drop_waiting(&x->sockets);
		(void)exec_move(x, until_ms);
	}
}

/* The program cannot use the database any more. */
void long_running_close(struct exec *x)
{
	if (x->program.pid == 0)
		return;
	if (!x->is_checking) { /* there its input would end within a line */
		program_end_input(&x->program);
		wait_for_end(x, END_MS);
	}
	if (!x->has_ended)
		program_signal(&x->program, SIGTERM);
	wait_for_end(x, TERM_MS);
	(void)program_end(&x->program);
}

static bool start(struct exec *x, char ret_reason[EXPLAIN_MAX])
{
	x->careful = x->careful != UINT32_MAX ? FIRST_CAREFUL : x->careful;
	x->life = LIFE_RUNNING;
	x->handshake = HANDSHAKE_NONE;
	x->relies_on_commit = x->has_written_early = false;
	x->started_ms = clock_ms();
	if (!exec_start(x, "command", ret_reason))
		return false;
	sockets_watch(&x->sockets, x->program.end_fd);
	return true;
}

/* Without a message, programs may connect, read, and change their settings. */
static int32_t serve_without_message(struct exec *x)
{
	if (!relay_is_wanted(x->sockets.relay))
		return INBOXD_DONE;
	PGconn *conn = x->host->conn(x->call);
	if (conn == NULL)
		return INBOXD_RETRY;
	exec_take_session(x, conn);
	const int32_t result = exec_take_back(x, true);
	const char *error = relay_report(x->sockets.relay)->last_error;
	if (!x->has_written_early && relay_cause_of(bytes_str(error)) == RELAY_READ_ONLY) {
		x->has_written_early = true;
		x->host->log(x->call, INBOXD_LOG_WARNING,
			"a write of the program was refused, because it had no message: set "
			"`commit: real` to allow that");
	}
	return result;
}

/* A program that greets says when it is ready.  Nearly all others connect at once.  A check can
 * wait longer: until the program reads the first byte of a message that never comes. */
static bool has_started(const struct exec *x, uint64_t waited_ms)
{
	if (has_greeted(x))
		return x->handshake == HANDSHAKE_READY;
	if (x->is_checking && program_has_read_all(&x->program))
		return waited_ms >= START_MS;
	if (x->is_checking) /* On a loaded host, a program may still be starting. */
		return waited_ms >= CHECK_MS &&
			(clock_ms() >= x->until_ms || !program_is_busy(&x->program));
	return sockets_count(&x->sockets) != 0 || waited_ms >= START_MS;
}

/* A daemon tries again, but a check must refuse the reload. */
static int32_t say_not_started(struct exec *x, const char *reason)
{
	AUTO(free) char *text = xasprintf("%s%s",
		x->has_written_early ? "the program must not write before its first message, so "
				       "run migrations as a step of their own: "
				     : "",
		reason);
	return x->is_checking ? x->host->bad_option(x->call, "command", text)
			      : x->host->retry(x->call, text, 0);
}

/* So a program that cannot run is noticed before it gets a message. */
static int32_t await_start(struct exec *x)
{
	char reason[EXPLAIN_MAX];
	while (!x->has_ended && !has_started(x, clock_ms() - x->started_ms)) {
		if (has_greeted(x) && clock_ms() >= x->until_ms)
			return say_not_started(x,
				"the program has greeted, but was not ready within "
				"handler_timeout");
		if ((has_greeted(x) || x->is_checking) && serve_without_message(x) != INBOXD_DONE)
			return INBOXD_RETRY;
		(void)exec_move(x, clock_ms() + READY_EVERY_MS);
		drop_answers(x);
	}
	if (!x->has_ended)
		return INBOXD_DONE;
	(void)exec_reap(x, reason);
	return say_not_started(x, reason);
}

int32_t long_running_open(struct exec *x)
{
	char reason[EXPLAIN_MAX];
	x->host->keep_session(x->call);
	if (!start(x, reason))
		return say_not_started(x, reason);
	sockets_watch(&x->sockets, x->program.errors_fd);
	sockets_watch(&x->sockets, x->program.output_fd);
	if (x->is_checking)
		buf_add_str(&x->program.input, "{");
	const int32_t result = await_start(x);
	x->is_slow_to_start = has_greeted(x) &&
		clock_ms() - x->started_ms > MAX(SLOW_START_MS, x->limit_ms / SLOW_START_PART);
	return result == INBOXD_DONE ? x->host->watch(x->call, x->sockets.all_fd, 1) : result;
}

/* A program remembers what it has committed and answered, and does not know that a rollback has
 * undone it.  So it is started anew.  The session stays: the relay removes what closed connections
 * have left. */
static bool restart(struct exec *x, char ret_reason[EXPLAIN_MAX])
{
	x->host->log(x->call, INBOXD_LOG_INFO,
		x->life == LIFE_DISCONNECTED
			? "the program is restarted, because a message has failed with "
			  "uncommitted writes, a running statement or a lost session"
			: x->life == LIFE_RETIRED
			? "the program has exited normally between messages, and is restarted"
			: "the program is restarted, because a rollback has undone what it had "
			  "committed: a message has failed, perhaps in its batch, has met the "
			  "locks of others, or needs another isolation level");
	sockets_drop_connections(&x->sockets);
	program_end_input(&x->program);
	/* A framework may have error reports to send at its end, but a message may be waiting. */
	if (x->program.pid != 0)
		wait_for_end(x, has_greeted(x) ? MIN(END_MS, x->limit_ms / 4) : RESTART_MS);
	(void)exec_reap(x, ret_reason);
	sockets_drop_connections(&x->sockets);
	relay_forget_connections(x->sockets.relay);
	return start(x, ret_reason);
}

/* Frameworks end a worker after so many messages or seconds.  One that ends at once has a fault. */
static bool is_retirement(const struct exec *x, int status)
{
	return x->handshake == HANDSHAKE_READY && status == 0 && x->life != LIFE_AFTER_COMMIT &&
		(x->careful != FIRST_CAREFUL || clock_ms() - x->started_ms >= START_MS);
}

/* ---- a message ------------------------------------------------------------------------------- */

static int32_t finish(struct exec *x, const struct answer *answer)
{
	AUTO(buf) struct buf warning = protocol_text(&answer->warning);
	const bool publishes = protocol_publishes(answer);
	int32_t result = exec_check_work(x, answer->result == RESULT_DUPLICATE,
		publishes || answer->awaits_commit || x->life == LIFE_AFTER_COMMIT);
	if (result == INBOXD_DONE && publishes && !x->is_real)
		result = exec_publish(x, answer);
	if (warning.size != 0)
		x->host->warn(x->call, buf_str(&warning));
	return result == INBOXD_DONE ? exec_store_result(x, &answer->value) : result;
}

static int32_t conclude(struct exec *x, const struct answer *answer)
{
	int32_t result =
		answer->result == RESULT_DUPLICATE ? x->host->duplicate(x->call) : answer->result;
	int32_t ended = exec_end(x, result == INBOXD_DONE);
	x->may_have_acted = result == INBOXD_DONE ||
		(answer->invalid != NULL && !(answer->is_busy && x->greets));
	x->careful -= x->careful != 0 && x->careful != UINT32_MAX;
	const struct relay_report *report = relay_report(x->sockets.relay);
	x->relies_on_commit |= !x->is_real &&
		(result == INBOXD_DONE || report->has_changed || report->has_left_open ||
			relay_is_stopped(x->sockets.relay));
	if (ended == INBOXD_DONE)
		ended = result == INBOXD_DONE ? finish(x, answer) : exec_say_answer(x, answer);
	if (result == INBOXD_DONE && answer->awaits_commit && !x->is_real)
		x->life = LIFE_AWAITS_COMMIT;
	return ended;
}

/* Has the worker open a new session, and with it start a new program.  This costs the message no
 * attempt, as if an administrator had ended the session. */
static int32_t start_anew(struct exec *x, const char *reason)
{
	static const char admin_shutdown[] = "57P01";
	return x->host->lost(x->call, admin_shutdown, reason);
}

/* An end that belongs to no message is shown by inboxctl status, to every user.  The program's last
 * line may quote an earlier message, so it stays in the log. */
static const char *without_output(const struct exec *x, int status, char reason[EXPLAIN_MAX])
{
	if (x->careful != FIRST_CAREFUL) /* it has had a message */
		explain_status(status, "see its output in the log", false, reason);
	return reason;
}

/* Whether the relay has stopped the program, and nothing is wrong with the session. */
static bool was_stopped(const struct exec *x)
{
	const struct relay_report *report = relay_report(x->sockets.relay);
	return x->is_over && !x->sockets.is_lost && report->state <= RELAY_FAILED &&
		(report->cause == RELAY_NO_ERROR || relay_is_conflict(report->cause) ||
			exec_is_cancelled_for_isolation(x));
}

/* There is no answer.  A descriptor that is always ready makes the worker call idle, which starts a
 * new program in a new session. */
static int32_t give_up(struct exec *x)
{
	char reason[EXPLAIN_MAX];
	bool has_ended = x->has_ended,
	     has_read = !has_ended || !program_has_read_nothing(&x->program);
	const bool is_at_server =
		!(x->is_real ? proxy_is_quiet(x->sockets.proxy) : relay_is_quiet(x->sockets.relay));
	int status = exec_reap(x, reason);
	int32_t ended = exec_end(x, false);
	x->may_have_acted = has_read;
	if (!has_read && ended == INBOXD_DONE && is_retirement(x, status)) {
		x->life = LIFE_RETIRED;
		return INBOXD_RETRY;
	}
	x->life = was_stopped(x) ? LIFE_ROLLED_BACK : LIFE_RUNNING;
	if (x->life == LIFE_ROLLED_BACK)
		return ended;
	x->host->end_batch(x->call);
	(void)epoll_ctl(x->sockets.all_fd, EPOLL_CTL_ADD, x->program.output_end,
		&(struct epoll_event){.events = EPOLLOUT});
	if (ended != INBOXD_DONE)
		return ended;
	if (x->is_answer_too_long)
		return x->host->reject(x->call,
			has_greeted(x)
				? "the program's answer is longer than max_result_bytes and 64 MiB"
				: "the program's answer is longer than max_result_bytes");
	if (!has_read)
		return start_anew(x, without_output(x, status, reason));
	if (has_ended)
		return exec_say_failed(x, status, reason);
	return exec_say_late(x,
		is_at_server ? "; a statement was still running, or waiting for a lock"
			     : "; it answered nothing (does it flush standard output?)");
}

#define COMMITTED "{\"inboxd\": \"committed\"}"

/* With real commits, the messages of an answer are sent at once, and hooks need not wait.  Returns
 * false if the program has not answered after its hooks. */
static bool follow_answer(struct exec *x, const struct answer *answer)
{
	if (protocol_publishes(answer))
		(void)exec_publish(x, answer);
	if (!answer->awaits_commit)
		return true;
	const struct buf first = x->answered;
	x->answered = (struct buf){0};
	buf_add_str(&x->program.input, COMMITTED);
	send_line(x);
	const struct answer second = await_answer(x);
	AUTO(buf) struct buf warning = protocol_text(&second.warning);
	if (second.kind == LINE_ANSWER && second.result == INBOXD_DONE &&
		protocol_publishes(&second))
		(void)exec_publish(x, &second);
	if (second.result != INBOXD_DONE || warning.size != 0)
		x->host->warn(x->call,
			warning.size != 0 ? buf_str(&warning)
					  : "a hook after the commit has failed");
	buf_done(&x->answered);
	x->answered = first;
	return second.kind == LINE_ANSWER;
}

/* Sends the program's input as a line, and takes its answer. */
static int32_t converse(struct exec *x)
{
	if (!exec_begin(x)) {
		buf_clear(&x->program.input);
		return INBOXD_RETRY;
	}
	send_line(x);
	const struct answer answer = await_answer(x);
	if (answer.kind != LINE_ANSWER || x->unwinds_until_ms != 0)
		return give_up(x);
	const bool is_done = answer.result == INBOXD_DONE || answer.result == RESULT_DUPLICATE;
	if (x->is_real && is_done && !follow_answer(x, &answer))
		return give_up(x);
	return conclude(x, &answer);
}

static void begin_input(struct exec *x)
{
	drop_answers(x);
	output_forget(&x->output);
	buf_clear(&x->program.input);
	x->program.written = 0;
}

/* A program that still awaits a commit will hear of none, as in a trial. */
static bool must_restart(const struct exec *x)
{
	return x->life != LIFE_RUNNING;
}

/* A slow start would take the message's time, so it is left to the next open, which has its own.
 * But open would forget why the relay has stopped a first message, and that would happen again. */
static bool must_reopen(const struct exec *x)
{
	return must_restart(x) && x->is_slow_to_start &&
		!(x->life == LIFE_ROLLED_BACK && x->careful == FIRST_CAREFUL);
}

static int32_t offer(struct exec *x)
{
	char reason[EXPLAIN_MAX];
	if (must_restart(x) && !restart(x, reason))
		return start_anew(x, reason);
	exec_catch_up(x);
	if (x->program.pid == 0 || (x->has_ended && x->handshake != HANDSHAKE_READY))
		return start_anew(x, "the program has ended");
	begin_input(x);
	if (!protocol_add_message(x->host, x->call, x->greets, &x->program.input))
		return INBOXD_REJECT;
	return converse(x);
}

int32_t long_running_handle(struct exec *x)
{
	for (int i = 0; i < 2; i++) {
		if (must_reopen(x))
			return start_anew(x, "the program is restarted, which takes long");
		const int32_t result = offer(x);
		if (x->life != LIFE_RETIRED)
			return result;
	}
	return start_anew(x, "the program ends without reading a message");
}

int32_t long_running_resume(struct exec *x)
{
	const enum life next = x->life == LIFE_AWAITS_COMMIT ? LIFE_RUNNING : x->life;
	begin_input(x);
	buf_add_str(&x->program.input, COMMITTED);
	x->life = LIFE_AFTER_COMMIT;
	const int32_t result = converse(x);
	if (x->life == LIFE_AFTER_COMMIT)
		x->life = next;
	return result;
}

/* ---- between messages ------------------------------------------------------------------------ */

static int32_t restart_between_messages(struct exec *x)
{
	char reason[EXPLAIN_MAX];
	if (!restart(x, reason))
		return x->host->retry(x->call, reason, 0);
	return x->is_slow_to_start ? await_start(x) : INBOXD_DONE;
}

int32_t long_running_idle(struct exec *x)
{
	char reason[EXPLAIN_MAX];
	uint64_t until_ms = clock_ms() + SERVE_MS;
	if (must_restart(x) && restart_between_messages(x) != INBOXD_DONE)
		return INBOXD_RETRY;
	while (clock_ms() < until_ms && exec_move(x, 0))
		;
	drop_answers(x);
	if (x->program.pid == 0)
		return x->host->retry(x->call, "the program ended during the last message", 0);
	if (!x->has_ended)
		return serve_without_message(x);
	const int status = exec_reap(x, reason);
	if (!is_retirement(x, status))
		return x->host->retry(x->call, without_output(x, status, reason), 0);
	x->life = LIFE_RETIRED;
	return restart_between_messages(x);
}
