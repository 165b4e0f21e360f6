/* SPDX-License-Identifier: MIT */
/* One program for many messages: it gets a line of JSON for each, and answers with a line.  Its
 * connections, settings and prepared statements stay for as long as it runs. */
#include "exec.h"
#include "line.h"

#include "base/clock.h"
#include "base/fd.h"
#include "base/json.h"

#include <signal.h>
#include <stdio.h>
#include <strings.h>
#include <sys/epoll.h>

enum {
	START_MS = 1000,       /* most programs that cannot run have ended by then */
	END_MS = 3000,         /* for a program to end after the end of its input */
	TERM_MS = 1000,        /* and after SIGTERM */
	RESTART_MS = 200,      /* for one that is started anew, after the end of its input */
	SERVE_MS = 50,         /* between messages, in one call of idle */
	MOST_ANSWER = 1 << 20, /* without its result */
	MOST_ESCAPED = 6,      /* bytes of JSON for one of a result: \u0001 */
	FIRST_CAREFUL = 3,     /* messages after the start, which show whether it answers twice */
};

/* ---- start and end --------------------------------------------------------------------------- */

static void wait_for_end(struct exec *x, uint64_t ms)
{
	for (uint64_t until_ms = clock_ms() + ms; !x->has_ended && clock_ms() < until_ms;)
		(void)exec_move(x, until_ms);
}

/* The program cannot use the database any more. */
void long_running_close(struct exec *x)
{
	if (x->program.pid == 0)
		return;
	program_end_input(&x->program);
	wait_for_end(x, END_MS);
	if (!x->has_ended)
		program_signal(&x->program, SIGTERM);
	wait_for_end(x, TERM_MS);
	(void)program_end(&x->program);
}

static bool start(struct exec *x, char ret_reason[EXPLAIN_MAX])
{
	x->careful = x->careful != UINT32_MAX ? FIRST_CAREFUL : x->careful;
	x->must_restart = x->relies_on_commit = false;
	if (!exec_start(x, "command", ret_reason))
		return false;
	sockets_watch(&x->sockets, x->program.end_fd);
	return true;
}

/* Waits for its first connection, because nearly all programs connect at once.  So a program that
 * cannot run is noticed before it gets a message. */
int32_t long_running_open(struct exec *x)
{
	char reason[EXPLAIN_MAX];
	uint64_t until_ms = clock_ms() + START_MS;
	x->host->keep_session(x->call);
	if (!start(x, reason))
		return x->host->retry(x->call, reason, 0);
	sockets_watch(&x->sockets, x->program.errors_fd);
	sockets_watch(&x->sockets, x->program.output_fd);
	while (!x->has_ended && x->sockets.n == 0 && clock_ms() < until_ms)
		(void)exec_move(x, until_ms);
	if (!x->has_ended)
		return x->host->watch(x->call, x->sockets.all_fd, 1);
	(void)exec_reap(x, reason);
	return x->host->retry(x->call, reason, 0);
}

/* A program remembers what it has committed and answered, and does not know that a rollback has
 * undone it.  So it is started anew.  The session stays: the relay removes what closed connections
 * have left. */
static bool restart(struct exec *x, char ret_reason[EXPLAIN_MAX])
{
	x->host->log(x->call, INBOXD_LOG_INFO,
		"the program is started anew, because a rollback has undone what it had committed, "
		"or its message needs another isolation level");
	sockets_drop_connections(&x->sockets);
	program_end_input(&x->program);
	if (x->program.pid != 0)
		wait_for_end(x, RESTART_MS);
	(void)exec_reap(x, ret_reason);
	sockets_drop_connections(&x->sockets);
	relay_forget_connections(x->sockets.relay);
	return start(x, ret_reason);
}

/* ---- a message ------------------------------------------------------------------------------- */

struct answer {
	bool is_there;
	bool is_invalid; /* its outcome is none of ours */
	size_t size;     /* of the lines of x->captured up to and with it */
	int32_t result;
	struct bytes reason, value; /* JSON, borrowed, or absent */
};

static struct bytes member(struct bytes line, const char *pointer)
{
	struct json v;
	bool is_there = json_find(line, pointer, &v) && v.kind != JSON_NULL;
	return is_there ? v.raw : bytes_of(NULL, 0);
}

/* An answer is one of these words, or an object with one of them as its outcome.  Other lines are
 * for the log. */
static struct answer read_answer(struct bytes line)
{
	static const struct {
		const char *word;
		int32_t result;
	} words[] = {{"ok", INBOXD_DONE}, {"done", INBOXD_DONE}, {"retry", INBOXD_RETRY},
		{"reject", INBOXD_REJECT}};
	struct answer answer = {.result = INBOXD_RETRY};
	while (line.size != 0 &&
		(line.data[line.size - 1] == '\r' || line.data[line.size - 1] == ' '))
		line.size--;
	struct bytes word = line;
	if (line.size != 0 && line.data[0] == '{') {
		word = member(line, "/outcome");
		answer.is_there = word.data != NULL;
		answer.reason = member(line, "/reason");
		answer.value = member(line, "/result");
		if (word.size >= 2 && word.data[0] == '"')
			word = bytes_of(word.data + 1, word.size - 2);
	}
	for (size_t i = 0; i < sizeof words / sizeof words[0]; i++) {
		if (word.size == strlen(words[i].word) &&
			strncasecmp((const char *)word.data, words[i].word, word.size) == 0) {
			answer.result = words[i].result;
			answer.is_there = true;
			return answer;
		}
	}
	/* Not as bare words: a program may print these for people. */
	if (answer.is_there && bytes_equal(word, bytes_str("duplicate")))
		answer.result = RESULT_DUPLICATE;
	if (answer.is_there && bytes_equal(word, bytes_str("mismatch")))
		answer.result = RESULT_MISMATCH;
	answer.is_invalid = answer.result == INBOXD_RETRY;
	answer.reason =
		bytes_str("\"the program's answer has an outcome that is none of done, retry, "
			  "reject, duplicate and mismatch\"");
	return answer;
}

static void log_captured(struct exec *x)
{
	output_log(&x->output, STREAM_OUTPUT, buf_bytes(&x->captured));
	buf_clear(&x->captured);
}

/* The first answer in x->captured.  Lines before it are logged. */
static struct answer find_answer(struct exec *x)
{
	struct answer answer = {0};
	size_t at = 0;
	const uint8_t *end;
	while (!answer.is_there && at < x->captured.size &&
		(end = memchr(x->captured.data + at, '\n', x->captured.size - at)) != NULL) {
		struct bytes line =
			bytes_of(x->captured.data + at, (size_t)(end - x->captured.data) - at);
		answer = read_answer(line);
		if (!answer.is_there)
			output_log(&x->output, STREAM_OUTPUT, bytes_of(line.data, line.size + 1));
		at += line.size + 1;
	}
	answer.size = at;
	return answer;
}

/* Drops answers that came before the program had read a message.  A program that answers twice may
 * give its second answer a moment later, when it would count for the next message.  So such a
 * program gets all further messages with care. */
static void drop_answers(struct exec *x)
{
	bool is_answer, has_answer = false;
	do {
		struct answer answer = find_answer(x);
		is_answer = answer.is_there;
		has_answer = has_answer || is_answer;
		buf_consume(&x->captured, answer.size);
	} while (is_answer);
	/* The end of the last line may not have come yet. */
	has_answer = has_answer || read_answer(buf_bytes(&x->captured)).is_there;
	log_captured(x);
	if (!has_answer || x->careful >= FIRST_CAREFUL)
		return;
	x->careful = UINT32_MAX;
	x->host->log(x->call, INBOXD_LOG_WARNING,
		"the program gives more than one answer to a message; only the first one counts "
		"(ok, done, retry or reject alone on a line of standard output is an answer)");
}

/* With care: the end of the line is sent after the program has read the rest of it.  Until then all
 * its output belongs to earlier messages. */
static void send_message(struct exec *x)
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

/* Serves the program until it has answered or ended, or its time is over. */
static struct answer wait_for_answer(struct exec *x)
{
	size_t most = MOST_ANSWER + MOST_ESCAPED * x->result_max;
	size_t searched = 0; /* bytes of x->captured that have no end of a line */
	for (bool goes_on = true;; goes_on = exec_serve(x, x->until_ms)) {
		struct answer answer = {0};
		if (x->captured.size != 0 && !program_has_read_all(&x->program))
			drop_answers(x);
		if (x->captured.size > searched &&
			memchr(x->captured.data + searched, '\n', x->captured.size - searched) !=
				NULL)
			answer = find_answer(x);
		if (answer.is_there)
			return answer;
		buf_consume(&x->captured, answer.size);
		bool is_long = x->captured.size > most;
		x->is_answer_too_long = is_long && x->captured.data[0] == '{';
		if (!goes_on || x->is_answer_too_long)
			return answer;
		if (is_long)
			log_captured(x);
		searched = x->captured.size;
	}
}

/* A string, or any other value as it is written. */
static struct buf text_of(struct bytes json)
{
	struct buf text = {0};
	if (json.size != 0 && json.data[0] == '"')
		json_unescape(json, &text);
	else
		buf_add(&text, json.data, json.size);
	return text;
}

static int32_t say_answer(struct exec *x, const struct answer *answer)
{
	AUTO(buf) struct buf reason = text_of(answer->reason);
	if (answer->result == RESULT_MISMATCH)
		return x->host->mismatch(x->call);
	if (reason.size == 0)
		buf_add_str(&reason, "the program gave no reason");
	return answer->result == INBOXD_REJECT ? x->host->reject(x->call, buf_str(&reason))
					       : x->host->retry(x->call, buf_str(&reason), 0);
}

static int32_t store_result(struct exec *x, struct bytes value)
{
	if (!x->has_result || value.data == NULL)
		return INBOXD_DONE;
	AUTO(buf) struct buf text = text_of(value);
	return x->host->set_result(x->call, buf_str(&text), text.size,
		value.data[0] == '"' ? NULL : "application/json");
}

static int32_t conclude(struct exec *x, const struct answer *answer)
{
	int32_t result =
		answer->result == RESULT_DUPLICATE ? x->host->duplicate(x->call) : answer->result;
	int32_t ended = exec_end(x, result == INBOXD_DONE);
	x->may_have_acted = result == INBOXD_DONE || answer->is_invalid;
	x->careful -= x->careful != 0 && x->careful != UINT32_MAX;
	const struct relay_report *report = relay_report(x->sockets.relay);
	x->relies_on_commit |= result == INBOXD_DONE || report->has_changed ||
		report->has_left_open || relay_is_stopped(x->sockets.relay);
	if (ended != INBOXD_DONE)
		return ended;
	if (result != INBOXD_DONE)
		return say_answer(x, answer);
	result = exec_check_work(x, answer->result == RESULT_DUPLICATE);
	return result == INBOXD_DONE ? store_result(x, answer->value) : result;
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
		(report->cause == RELAY_NO_ERROR || report->cause == RELAY_SERIALIZATION);
}

/* There is no answer.  A descriptor that is always ready makes the worker call idle, which starts a
 * new program in a new session. */
static int32_t give_up(struct exec *x)
{
	char reason[EXPLAIN_MAX];
	bool has_ended = x->has_ended,
	     has_read = !has_ended || !program_has_read_nothing(&x->program);
	int status = exec_reap(x, reason);
	int32_t ended = exec_end(x, false);
	x->may_have_acted = has_read;
	x->must_restart = was_stopped(x);
	if (x->must_restart)
		return ended;
	x->host->end_batch(x->call);
	(void)epoll_ctl(x->sockets.all_fd, EPOLL_CTL_ADD, x->program.output_end,
		&(struct epoll_event){.events = EPOLLOUT});
	if (ended != INBOXD_DONE)
		return ended;
	if (x->is_answer_too_long)
		return x->host->reject(
			x->call, "the program's answer is longer than max_result_bytes");
	if (!has_read)
		return start_anew(x, without_output(x, status, reason));
	return has_ended
		? exec_say_failed(x, status, reason)
		: exec_say_late(x, "; it answered nothing (does it flush standard output?)");
}

int32_t long_running_handle(struct exec *x)
{
	char reason[EXPLAIN_MAX];
	if (x->must_restart && !restart(x, reason))
		return start_anew(x, reason);
	exec_catch_up(x);
	if (x->program.pid == 0 || x->has_ended)
		return start_anew(x, "the program has ended");
	drop_answers(x);
	output_forget(&x->output);
	buf_clear(&x->program.input);
	x->program.written = 0;
	if (!line_write(x->host, x->call, &x->program.input))
		return INBOXD_REJECT;
	if (!exec_begin(x)) {
		buf_clear(&x->program.input);
		return INBOXD_RETRY;
	}
	send_message(x);
	struct answer answer = wait_for_answer(x);
	if (!answer.is_there)
		return give_up(x);
	int32_t result = conclude(x, &answer);
	buf_consume(&x->captured, answer.size);
	return result;
}

/* ---- between messages ------------------------------------------------------------------------ */

/* Programs may connect and change their settings while there is no message. */
int32_t long_running_idle(struct exec *x)
{
	char reason[EXPLAIN_MAX];
	uint64_t until_ms = clock_ms() + SERVE_MS;
	if (x->must_restart && !restart(x, reason))
		return x->host->retry(x->call, reason, 0);
	while (clock_ms() < until_ms && exec_move(x, 0))
		;
	drop_answers(x);
	if (x->program.pid == 0)
		return x->host->retry(x->call,
			"the program ended during the last message, and is started anew", 0);
	if (x->has_ended)
		return x->host->retry(x->call, without_output(x, exec_reap(x, reason), reason), 0);
	if (!relay_is_wanted(x->sockets.relay))
		return INBOXD_DONE;
	PGconn *conn = x->host->conn(x->call);
	if (conn == NULL)
		return INBOXD_RETRY;
	exec_take_session(x, conn);
	return exec_end(x, true);
}
