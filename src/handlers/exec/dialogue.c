/* SPDX-License-Identifier: MIT */
/* Sends a line to a long-running program, and finds its answer among all that it writes. */
#include "exec.h"

#include "base/clock.h"
#include "base/fd.h"

#include <inttypes.h>
#include <signal.h>

enum { MOST_PUBLISHED = 64 << 20 }; /* bytes beyond MOST_ANSWER, after a greeting */

static void log_captured(struct exec *x)
{
	output_log(&x->output, STREAM_OUTPUT, buf_bytes(&x->captured));
	buf_clear(&x->captured);
}

static void take_greeting(struct exec *x, uint64_t protocol)
{
	x->has_greeted = x->greets = true;
	if (protocol == PROTOCOL_NEWEST)
		return;
	AUTO(free) char *text = xasprintf("it greets with protocol %" PRIu64
					  ", and this inboxd has only %d: see INBOXD_PROTOCOL\n",
		protocol, PROTOCOL_NEWEST);
	output_log(&x->output, STREAM_ERRORS, bytes_str(text));
	program_signal(&x->program, SIGKILL);
}

/* The first answer in x->captured.  Lines before it are logged.  *ret_size: of the lines up to and
 * with it. */
static struct answer find_answer(struct exec *x, size_t *ret_size)
{
	struct answer answer = {0};
	size_t at = 0;
	const uint8_t *end;
	while (answer.kind != LINE_ANSWER && at < x->captured.size &&
		(end = memchr(x->captured.data + at, '\n', x->captured.size - at)) != NULL) {
		struct bytes line =
			bytes_of(x->captured.data + at, (size_t)(end - x->captured.data) - at);
		answer = answer_of(line, x->has_greeted);
		if (answer.kind == LINE_OTHER)
			output_log(&x->output, STREAM_OUTPUT, bytes_of(line.data, line.size + 1));
		else if (answer.kind == LINE_HELLO)
			take_greeting(x, answer.protocol);
		x->is_ready |= answer.kind == LINE_READY;
		at += line.size + 1;
	}
	*ret_size = at;
	return answer;
}

/* A program that answers twice may give its second answer a moment later, when it would count for
 * the next message.  So such a program gets all further messages with care. */
void dialogue_drop_answers(struct exec *x)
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
	if (x->captured.size < OUTPUT_LINE_MAX &&
		strncmp(buf_str(&x->captured), event, strlen(event)) == 0)
		return;
	has_answer |= answer_of(buf_bytes(&x->captured), x->has_greeted).kind == LINE_ANSWER;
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
void dialogue_send(struct exec *x)
{
	struct program *p = &x->program;
	if (x->careful != 0) {
		program_write(p);
		while (!x->has_ended && !x->is_over && !program_has_read_all(p) &&
			clock_ms() < x->until_ms)
			(void)exec_serve(x, clock_ms() + 1);
		(void)exec_move(x, 0);
		dialogue_drop_answers(x);
	}
	buf_add_str(&p->input, "\n");
	program_write(p);
}

struct answer dialogue_await(struct exec *x, size_t *ret_size)
{
	size_t searched = 0; /* bytes of x->captured that have no end of a line */
	for (bool goes_on = true;; goes_on = exec_serve(x, x->until_ms)) {
		struct answer answer = {0};
		*ret_size = 0;
		if (x->captured.size != 0 && !program_has_read_all(&x->program))
			dialogue_drop_answers(x);
		if (x->captured.size > searched &&
			memchr(x->captured.data + searched, '\n', x->captured.size - searched) !=
				NULL)
			answer = find_answer(x, ret_size);
		if (answer.kind == LINE_ANSWER)
			return answer;
		buf_consume(&x->captured, *ret_size);
		bool is_long = x->captured.size > MOST_ANSWER + MOST_ESCAPED * x->result_max +
				(x->has_greeted ? MOST_PUBLISHED : 0);
		x->is_answer_too_long = is_long && x->captured.data[0] == '{';
		if (!goes_on || x->is_answer_too_long)
			return answer;
		if (is_long)
			log_captured(x);
		searched = x->captured.size;
	}
}
