/* SPDX-License-Identifier: MIT */
/* Starts and ends the program, and moves data between it, its connections and the server. */
#include "exec.h"

#include "base/clock.h"
#include "base/fd.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/param.h>

enum {
	INPUT_FD = 1, /* The names that end with _FD are indexes into exec.fds. */
	OWN_FDS = 4,
	SERVER_FD = OWN_FDS + 1,
	PORT_FD,
	PROXY_FD,
	EVENTS_AT_ONCE = 16,
	MOST_MOVES = 100, /* Limits the reading from a program that never stops writing. */
};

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
		/* One extra byte marks a result as too long. */
		x->captured.size = x->result_max + 1;
}

/* Uses epoll when all descriptors wait for input, which is the usual case: poll would look at each
 * of about seven descriptors every time.  With a timeout of 0, those that are not polled are
 * skipped. */
static int wait_for_some(struct exec *x, size_t n, int timeout)
{
	struct epoll_event events[EVENTS_AT_ONCE];
	int n_ready = 0;
	bool is_plain = x->sockets.all_fd >= 0;
	for (size_t i = 0; i < n && is_plain; i++)
		is_plain = x->fds[i].fd < 0 ? i == INPUT_FD || i == PROXY_FD || timeout == 0 ||
				(i == SERVER_FD && x->sockets.has_proxy_only) ||
				(i == PORT_FD && x->sockets.loopback == NULL)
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
		x->fds[i].revents = (short)events[e].events; /* epoll and poll use the same bits. */
		n_ready++;
	}
	return n_ready;
}

/* The host finds out whether the session waits for a lock, and may end that wait. */
static void note_wait(struct exec *x, uint64_t since_ms, bool is_answered)
{
	x->look_in_ms = x->host->waited(x->call, (uint32_t)(clock_ms() - since_ms), is_answered);
	if (x->look_in_ms == 0)
		relay_give_up_wait(x->sockets.relay);
	if (!is_answered)
		x->until_ms = MAX(x->until_ms, clock_ms() + x->host->time_left(x->call));
}

bool exec_move(struct exec *x, uint64_t until_ms)
{
	const struct program *p = &x->program;
	uint64_t now_ms = clock_ms(), due_ms = sockets_deadline_ms(&x->sockets);
	const bool awaits = x->sockets.conn != NULL && relay_awaits_server(x->sockets.relay);
	until_ms = MIN(MIN(until_ms, due_ms), awaits ? now_ms + x->look_in_ms : UINT64_MAX);
	int timeout = until_ms <= now_ms      ? 0
		: until_ms - now_ms > INT_MAX ? INT_MAX
					      : (int)(until_ms - now_ms);
	x->fds = xrealloc(x->fds, (OWN_FDS + SOCKETS_FDS + x->sockets.n) * sizeof *x->fds);
	x->fds[0] = (struct pollfd){.fd = x->has_ended ? -1 : p->end_fd, .events = POLLIN};
	x->fds[INPUT_FD] =
		(struct pollfd){.fd = program_has_input(p) ? p->input_fd : -1, .events = POLLOUT};
	x->fds[2] = (struct pollfd){.fd = p->output_fd, .events = POLLIN};
	x->fds[3] = (struct pollfd){.fd = p->errors_fd, .events = POLLIN};
	sockets_write(&x->sockets);
	size_t n = OWN_FDS + sockets_poll(&x->sockets, x->fds + OWN_FDS);
	bool is_pending = sockets_has_pending(&x->sockets);
	int n_ready = wait_for_some(x, n, is_pending ? 0 : timeout);
	if (awaits)
		note_wait(x, now_ms, is_pending || x->fds[SERVER_FD].revents != 0);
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

static void attach(const struct exec *x, const char *name, struct bytes text)
{
	x->host->attach(x->call, name, (struct inboxd_value){(const char *)text.data, text.size});
}

void exec_attach(struct exec *x)
{
	struct bytes statement, error;
	/* The program may have written a stack trace to standard error just before its answer. */
	take_output(x, false, true);
	attach(x, "output", output_tail(&x->output));
	if (!(x->is_real ? proxy_last_failure(x->sockets.proxy, &statement, &error)
			 : relay_last_failure(x->sockets.relay, &statement, &error)))
		return;
	attach(x, "statement", statement);
	attach(x, "error", error);
}

bool exec_start(struct exec *x, const char *option, char ret_reason[EXPLAIN_MAX])
{
	uint32_t n = x->host->option_count(x->call, option);
	AUTO(free) const char **command = xcalloc(n + 1, sizeof *command);
	for (uint32_t i = 0; i < n; i++) {
		char path[32];
		(void)snprintf(path, sizeof path, "%s/%u", option, i);
		command[i] = x->host->option(x->call, path).data;
	}
	if (x->concurrent == NULL) {
		sockets_change_password(&x->sockets);
		environment_set_urls(&x->environment, &x->sockets);
	}
	int error = program_start(&x->program, command, x->environment.entries,
		x->host->option(x->call, "directory").data);
	if (error != 0)
		explain_start(command[0], error, ret_reason);
	x->has_ended = false;
	x->watched = x->program.pid;
	return error == 0;
}

int exec_reap(struct exec *x, char ret_reason[EXPLAIN_MAX])
{
	int status = program_end(&x->program);
	exec_catch_up(x);
	if (x->is_long_running) { /* The remaining output is not an answer. */
		if (!x->is_answer_too_long)
			output_log(&x->output, STREAM_OUTPUT, buf_bytes(&x->captured));
		buf_clear(&x->captured);
	}
	output_end(&x->output);
	explain_status(
		status, output_last(&x->output), getenv("INVOCATION_ID") != NULL, ret_reason);
	return status;
}
