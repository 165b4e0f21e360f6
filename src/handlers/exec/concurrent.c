/* SPDX-License-Identifier: MIT */
/* Runs a long-running program with `outside` and `concurrency`.  Each line of input has the number
 * of a call.  The program answers in any order, and repeats the number. */
#include "exec.h"

#include "base/clock.h"
#include "base/fd.h"

#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <sys/epoll.h>
#include <sys/timerfd.h>
#include <uthash.h>

enum {
	END_MS = 3000,  /* Limits the wait for a program's exit after the end of its input. */
	TERM_MS = 1000, /* Limits the wait for a program's exit after SIGTERM. */
	TICK_MS = 50,   /* The time limits of calls are checked every TICK_MS. */
	MOST_READS = 64,
};

#define LATE "it has not answered a call within handler_timeout"
#define HELLO                                                      \
	"with `concurrency` the program must begin with the line " \
	"{\"inboxd\": \"hello\", \"protocol\": 2, \"concurrent\": true}"

struct pending {
	uint64_t number;
	/* Without a ticket, concurrent_perform waits for the answer. */
	struct inboxd_ticket *ticket;
	uint64_t until_ms;
	uint64_t offset;   /* Counts all bytes of the program's input before the call's line. */
	struct buf answer; /* The answer stays empty if the program exits without answering. */
	bool has_ended, was_sent;
	UT_hash_handle hh;
};

struct concurrent {
	int epoll_fd, timer_fd;
	struct pending *unanswered; /* The oldest call comes first. */
	size_t n_uncollected;       /* Counts the calls that the worker has not collected yet. */
	uint64_t last_number;
	uint64_t consumed; /* Counts the bytes that were removed from the input buffer. */
	bool is_ticking, awaits_room;
	bool has_stray_answer;
	char end[EXPLAIN_MAX]; /* Says why the program has ended, and is empty until then. */
};

/* ---- the program ----------------------------------------------------------------------------- */

static void listen_to(const struct concurrent *c, int operation, int fd, uint32_t events)
{
	(void)epoll_ctl(c->epoll_fd, operation, fd, &(struct epoll_event){.events = events});
}

static void set_ticking(struct concurrent *c, bool is_on)
{
	const struct timespec tick = {.tv_nsec = is_on ? TICK_MS * 1000000L : 0};
	if (is_on != c->is_ticking)
		(void)timerfd_settime(c->timer_fd, 0, &(struct itimerspec){tick, tick}, NULL);
	c->is_ticking = is_on;
}

static void write_input(struct exec *x)
{
	struct concurrent *c = x->concurrent;
	struct program *p = &x->program;
	program_write(p);
	if (p->written > p->input.size / 2) {
		c->consumed += p->written;
		buf_consume(&p->input, p->written);
		p->written = 0;
	}
	if (program_has_input(p) != c->awaits_room)
		listen_to(c, c->awaits_room ? EPOLL_CTL_DEL : EPOLL_CTL_ADD, p->input_fd, EPOLLOUT);
	c->awaits_room = program_has_input(p);
}

static void end_call(struct exec *x, struct pending *p)
{
	/* NOLINTNEXTLINE(clang-analyzer-core.NullDereference): the call is in the hash. */
	HASH_DEL(x->concurrent->unanswered, p);
	p->has_ended = true;
	x->host->complete(p->ticket);
}

static void take_line(struct exec *x, struct bytes with_end)
{
	const struct bytes line = bytes_of(with_end.data, with_end.size - 1);
	const struct answer answer = protocol_parse(line, true);
	struct pending *p = NULL;
	if (answer.kind == LINE_ANSWER)
		HASH_FIND(hh, x->concurrent->unanswered, &answer.call, sizeof answer.call, p);
	if (p != NULL) {
		buf_add(&p->answer, line.data, line.size);
		end_call(x, p);
	} else if (protocol_parse(line, false).kind == LINE_ANSWER) {
		x->concurrent->has_stray_answer = true;
		output_log(&x->output, STREAM_ERRORS,
			bytes_str("an answer is ignored: it has no member \"call\" that names a "
				  "call in flight\n"));
	} else if (answer.kind == LINE_OTHER || answer.kind == LINE_PUBLISH) {
		output_log(&x->output, STREAM_OUTPUT, with_end);
	}
	if (answer.kind == LINE_HELLO &&
		(answer.protocol != PROTOCOL_NEWEST || !answer.is_concurrent))
		x->handshake = HANDSHAKE_REFUSED;
	else if (answer.kind == LINE_HELLO && x->handshake != HANDSHAKE_READY)
		x->handshake = HANDSHAKE_HELLO;
	else if (answer.kind == LINE_READY && x->handshake == HANDSHAKE_HELLO)
		x->handshake = HANDSHAKE_READY;
}

static bool is_line_too_long(const struct exec *x)
{
	return x->captured.size > MOST_ANSWER + MOST_ESCAPED * x->result_max;
}

static void read_output(struct exec *x)
{
	AUTO(buf) struct buf errors = {0};
	if (output_read(x->program.errors_fd, &errors, OUTPUT_AT_ONCE))
		output_log(&x->output, STREAM_ERRORS, buf_bytes(&errors));
	for (int i = 0; i < MOST_READS && !is_line_too_long(x); i++) {
		size_t at = 0, searched = x->captured.size;
		if (!output_read(x->program.output_fd, &x->captured, OUTPUT_AT_ONCE))
			return;
		const uint8_t *data = x->captured.data, *end;
		while ((end = memchr(data + searched, '\n', x->captured.size - searched)) != NULL) {
			searched = (size_t)(end - data) + 1;
			take_line(x, bytes_of(data + at, searched - at));
			at = searched;
		}
		buf_consume(&x->captured, at);
	}
}

/* Ends the program and its calls.  `why` is NULL if the program has exited by itself.  Its output
 * may quote any message, so the output goes only to the log. */
static void end_program(struct exec *x, const char *why)
{
	struct concurrent *c = x->concurrent;
	const uint64_t sent = c->consumed + x->program.written;
	const int status = program_end(&x->program);
	read_output(x);
	output_end(&x->output);
	buf_clear(&x->captured);
	if (why != NULL)
		(void)snprintf(c->end, sizeof c->end, "the program was ended: %s", why);
	else
		explain_status(status,
			c->last_number != 0 ? "see its output in the log" : output_last(&x->output),
			false, c->end);
	while (c->unanswered != NULL) {
		c->unanswered->was_sent = c->unanswered->offset < sent;
		end_call(x, c->unanswered);
	}
}

/* Waits up to most_ms, and moves the available data.  A program that is late for one call is ended,
 * because it must not act after the lease of that call has expired. */
static void serve(struct exec *x, int most_ms)
{
	struct concurrent *c = x->concurrent;
	struct pollfd any = {.fd = c->epoll_fd, .events = POLLIN};
	uint64_t ticks;
	if (most_ms != 0)
		(void)poll(&any, 1, most_ms);
	(void)!read(c->timer_fd, &ticks, sizeof ticks);
	read_output(x);
	if (x->program.pid != 0) {
		struct pollfd end = {.fd = x->program.end_fd, .events = POLLIN};
		write_input(x);
		if (poll(&end, 1, 0) > 0)
			end_program(x, NULL);
		else if (is_line_too_long(x))
			end_program(x, "its answer is longer than max_result_bytes");
		else if (c->unanswered != NULL && clock_ms() >= c->unanswered->until_ms)
			end_program(x,
				c->has_stray_answer ? LATE
					"; it gave an answer without the number of a call, as in "
					"{\"call\": 1, \"outcome\": \"done\"}"
						    : LATE);
	}
	set_ticking(c, c->unanswered != NULL || x->program.pid == 0);
}

static void serve_until_end(struct exec *x, uint64_t ms)
{
	for (uint64_t until_ms = clock_ms() + ms; x->program.pid != 0 && clock_ms() < until_ms;)
		serve(x, TICK_MS);
}

/* ---- entries --------------------------------------------------------------------------------- */

/* Returns NULL, or the reason why the program is not ready. */
static const char *await_ready(struct exec *x)
{
	while (x->handshake != HANDSHAKE_READY && x->program.pid != 0 && clock_ms() < x->until_ms &&
		x->handshake != HANDSHAKE_REFUSED)
		serve(x, TICK_MS);
	if (x->program.pid == 0)
		return x->concurrent->end;
	if (x->handshake == HANDSHAKE_REFUSED)
		return HELLO;
	if (x->handshake == HANDSHAKE_NONE)
		return "no handshake arrived within handler_timeout: " HELLO ", and flush it";
	return x->handshake == HANDSHAKE_READY
		? NULL
		: "the program has begun the handshake, but was not ready within handler_timeout";
}

int32_t concurrent_open(struct exec *x)
{
	struct concurrent *c = x->concurrent = xcalloc(1, sizeof *c);
	c->epoll_fd = epoll_create1(EPOLL_CLOEXEC);
	c->timer_fd = timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC | TFD_NONBLOCK);
	if (c->epoll_fd < 0 || c->timer_fd < 0)
		return x->host->retry(x->call, "no descriptors are left; raise LimitNOFILE", 0);
	environment_init(&x->environment, x->host, x->call, NULL, NULL);
	const char *error = c->end;
	if (exec_start(x, "command", c->end)) {
		const int fds[] = {
			c->timer_fd, x->program.end_fd, x->program.output_fd, x->program.errors_fd};
		for (size_t i = 0; i < sizeof fds / sizeof fds[0]; i++)
			listen_to(c, EPOLL_CTL_ADD, fds[i], EPOLLIN);
		error = await_ready(x);
	}
	if (error == NULL)
		return x->host->watch(x->call, c->epoll_fd, 1);
	/* If the program fails to start, a worker tries again, but a configuration check fails. */
	return x->is_checking ? x->host->bad_option(x->call, "command", error)
			      : x->host->retry(x->call, error, 0);
}

static int32_t say_answer(struct exec *x, const struct answer *a)
{
	AUTO(buf) struct buf reason = protocol_text(&a->reason);
	AUTO(buf) struct buf warning = protocol_text(&a->warning);
	if (a->is_unknown)
		return x->host->unknown(x->call,
			reason.size != 0 ? buf_str(&reason) : "the program gave no reason");
	if (a->is_busy)
		return exec_say_busy(x, a);
	if (!a->has_outcome)
		return x->host->unknown(x->call,
			"the program's answer has an outcome other than done, retry, wait, reject, "
			"duplicate, mismatch, busy and unknown");
	if (a->invalid != NULL)
		return x->host->unknown(x->call, a->invalid);
	if (a->result != INBOXD_DONE && a->result != RESULT_DUPLICATE)
		return exec_say_answer(x, a);
	if (protocol_publishes(a) || a->awaits_commit)
		return x->host->unknown(x->call,
			"the program's answer has publish or after_commit, which `concurrency` "
			"does not allow");
	if (a->result == RESULT_DUPLICATE)
		(void)x->host->duplicate(x->call);
	if (warning.size != 0)
		x->host->warn(x->call, buf_str(&warning));
	return exec_store_result(x, &a->value);
}

static int32_t conclude(struct exec *x, struct pending *take)
{
	struct concurrent *c = x->concurrent;
	const struct answer answer = protocol_parse(buf_bytes(&take->answer), true);
	const int32_t result = answer.kind == LINE_ANSWER ? say_answer(x, &answer)
		: take->was_sent                          ? x->host->unknown(x->call, c->end)
							  : x->host->retry(x->call, c->end, 0);
	c->n_uncollected--;
	buf_done(&take->answer);
	free(take);
	return result;
}

int32_t concurrent_perform(struct exec *x)
{
	struct concurrent *c = x->concurrent;
	struct buf *input = &x->program.input;
	const uint64_t offset = c->consumed + input->size;
	if (x->program.pid == 0)
		return x->host->hold_back(x->call, "the program has ended, and is restarted", 0);
	if (!protocol_add_message(x->host, x->call, x->greets, input))
		return x->host->reject(x->call, NULL);
	struct pending *p = xmalloc(sizeof *p);
	*p = (struct pending){.number = ++c->last_number,
		.ticket = x->host->defer(x->call, p),
		.until_ms = x->until_ms,
		.offset = offset};
	input->size--; /* Removes the closing brace, to add two members to the JSON object. */
	buf_addf(input, ", \"call\": %" PRIu64 ", \"time_left_ms\": %" PRIu64 "}\n", p->number,
		x->limit_ms);
	HASH_ADD(hh, c->unanswered, number, sizeof p->number, p);
	c->n_uncollected++;
	write_input(x);
	set_ticking(c, true);
	if (p->ticket != NULL)
		return INBOXD_DONE;
	while (!p->has_ended)
		serve(x, TICK_MS);
	return conclude(x, p);
}

int32_t concurrent_collect(struct exec *x)
{
	return conclude(x, x->host->deferred(x->call));
}

/* A failure makes the worker close and open this handler, once all its calls are collected. */
int32_t concurrent_idle(struct exec *x)
{
	const struct concurrent *c = x->concurrent;
	serve(x, 0);
	return x->program.pid == 0 && c->n_uncollected == 0 ? x->host->retry(x->call, c->end, 0)
							    : INBOXD_DONE;
}

void concurrent_close(struct exec *x)
{
	struct concurrent *c = x->concurrent;
	c->awaits_room = false;
	program_end_input(&x->program);
	serve_until_end(x, END_MS);
	program_signal(&x->program, SIGTERM);
	serve_until_end(x, TERM_MS);
	(void)program_end(&x->program);
	HASH_CLEAR(hh, c->unanswered); /* Calls are left only if the worker is exiting. */
	(void)close(c->epoll_fd);
	(void)close(c->timer_fd);
	free(c);
}
