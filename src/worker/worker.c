/* SPDX-License-Identifier: MIT */
/* The loop of a worker: takes commands from the consumer, and keeps a session open. */
#include "worker/worker.h"

#include "base/fault.h"
#include "base/fd.h"
#include "worker/setup.h"
#include "worker/state/attempts.h"
#include "worker/state/plugins.h"
#include "worker/state/process_state.h"
#include "worker/state/report.h"
#include "worker/state/session.h"
#include "worker/state/waits.h"

#include <assert.h>
#include <poll.h>
#include <sysexits.h>

static void retry(struct worker *w, const struct command *m)
{
	if (config_is_concurrent(w->consumer))
		calls_retry(w, m);
	else
		retry_run(w, m);
}

static void (*const commands[])(struct worker *w, const struct command *m) = {
	[TO_ORIGIN] = session_set_broker,
	[TO_BATCH] = batch_run,
	[TO_PARK] = park_request_run,
	[TO_PARK_BEGIN] = large_body_begin,
	[TO_PARK_PIECE] = large_body_piece,
	[TO_PARK_END] = large_body_end,
	[TO_PARK_ABORT] = large_body_abort,
	[TO_RETRY] = retry,
	[TO_CRASHED] = retry_crashed,
	[TO_SUMMARIZE] = answer_summarize,
	[TO_CALLS] = calls_run,
};

static void wake_publisher(struct worker *w)
{
	const uint64_t one = 1;
	if (w->has_outbox_rows && process_state_has_wake(&w->process.state))
		(void)!write(w->process.state.wake.fd, &one, sizeof one);
	w->has_outbox_rows = false;
}

/* Sends what a command or the calls have left.  False: the consumer is gone. */
static bool answer(struct worker *w)
{
	wake_publisher(w);
	stats_add(w->slot, STATS_progress, 1);
	if (channel_flush(&w->report.channel) != RC_OK)
		return false;
	stats_set(w->slot, STATS_handler_ran, 0);
	keyless_note_report(w);
	FAULT("answered");
	spans_send(&w->jobs.spans);
	after_commit_run(w);
	wake_publisher(w);
	return true;
}

/* False: the consumer is gone, or this worker leaves. */
static bool take_commands(struct worker *w)
{
	struct frame f;
	struct err err;
	int got;
	if (channel_fill(&w->report.channel) != RC_OK)
		return false;
	while ((got = channel_next(&w->report.channel, &f)) == 1) {
		struct command m;
		const bool is_valid = command_decode(&f, &m);
		assert(is_valid); /* our own consumer encoded it */
		w->report.next_due_ms = UINT64_MAX;
		w->size.work_us = 0;
		if (lineage_is_alarmed(&w->session.lineage))
			session_watch(w);
		commands[f.type](w, &m);
		if (!answer(w) || w->leaving.is_announced)
			return false;
		session_watch(w);
		if (capacity_watch(w, &err) != RC_OK)
			session_lost(w, &err);
	}
	return got == 0;
}

static void advance_calls(struct worker *w)
{
	w->report.next_due_ms = UINT64_MAX;
	calls_advance(w);
	if (channel_pending(&w->report.channel) != 0)
		(void)answer(w);
}

static bool resume_retry(struct worker *w)
{
	w->report.next_due_ms = UINT64_MAX;
	calls_resume_retry(w);
	return answer(w) && !w->leaving.is_announced;
}

static void add_input(struct buf *fds, int fd)
{
	buf_add(fds, &(struct pollfd){.fd = fd, .events = POLLIN}, sizeof(struct pollfd));
}

/* Without a session only for the sake of calls, and not in the transaction of a large body. */
static bool may_idle(const struct worker *w)
{
	return (w->session.db != NULL || w->calls.n != 0) && !large_body_is_in_transaction(w);
}

static int earlier(int a_ms, int b_ms)
{
	return a_ms < 0 || (b_ms >= 0 && b_ms < a_ms) ? b_ms : a_ms;
}

enum { CHANNEL, SESSIONS };

/* Returns an array in `room`: the channel, the session of each host, what handlers watch, and
 * completed calls.  ret_woken: for each host, whether its handler watches a descriptor that is
 * readable. */
static const struct pollfd *wait_for_input(
	struct worker *w, bool takes_commands, struct buf *room, bool *ret_woken)
{
	const int tidy_ms = earlier(waits_tidy(w), keyless_tidy(w));
	const size_t n_hosts = w->handlers.n_hosts;
	const bool may_wake = may_idle(w);
	size_t n;
	buf_clear(room);
	add_input(room, takes_commands ? w->report.channel.fd : -1);
	for (size_t i = 0; i < n_hosts; i++)
		add_input(room, w->session.db != NULL ? db_conn_fd(w->session.all[i].db) : -1);
	for (size_t i = 0; i < n_hosts; i++) {
		const int *watched = host_watched(w->handlers.hosts[i], &n);
		for (size_t k = 0; k < n; k++)
			add_input(room, may_wake ? watched[k] : -1);
	}
	if (w->calls.n != 0 && may_wake)
		add_input(room, tickets_fd(w->calls.tickets));
	const bool has_work =
		(w->calls.n != 0 && calls_can_advance(w)) || calls_can_resume_retry(w);
	struct pollfd *fds = (struct pollfd *)(void *)room->data;
	stats_set(w->slot, STATS_doing, DOING_NOTHING);
	stats_set(w->slot, STATS_route, 0);
	(void)poll(fds, room->size / sizeof *fds,
		has_work                        ? 0
			: w->session.db != NULL ? tidy_ms
						: session_wait_ms(&w->session));
	stats_set(w->slot, STATS_doing, DOING_OWN_WORK);
	const struct pollfd *fd = fds + SESSIONS + n_hosts;
	for (size_t i = 0; i < n_hosts; i++) {
		(void)host_watched(w->handlers.hosts[i], &n);
		for (ret_woken[i] = false; n != 0; n--)
			ret_woken[i] |= fd++->revents != 0;
	}
	return fds;
}

static void run_idle(struct worker *w, const struct config_route *route)
{
	struct err err;
	session_choose(w, route);
	process_check_enter(w);
	enum rc rc = host_idle(w->host, &err);
	process_check_leave(w);
	if (rc != RC_OK)
		session_lost(w, &err);
}

static int loop(struct worker *w)
{
	AUTO(buf) struct buf room = {0};
	AUTO(free) bool *is_woken = xcalloc(w->handlers.n_hosts, sizeof *is_woken);
	/* Without commands it still finishes its calls, for as long as the supervisor lets it. */
	for (bool takes_commands = true; takes_commands || w->calls.n != 0;) {
		const struct pollfd *fds = wait_for_input(w, takes_commands, &room, is_woken);
		/* Before the next command, so that no message goes to a program that has ended. */
		bool has_idled = false;
		for (size_t i = 0; i < w->handlers.n_hosts && may_idle(w); i++) {
			if (is_woken[i])
				run_idle(w, host_route(w->handlers.hosts[i]));
			has_idled |= is_woken[i];
		}
		if (has_idled)
			session_connect_if_due(w);
		if (fds[CHANNEL].revents != 0)
			takes_commands = take_commands(w);
		else if (calls_can_resume_retry(w))
			takes_commands = resume_retry(w);
		if (w->calls.n != 0)
			advance_calls(w);
		if (!takes_commands && w->calls.n == 0)
			break;
		for (size_t i = 0; i < w->handlers.n_hosts; i++)
			session_notice_end(w, i, fds[SESSIONS + i].revents != 0);
		session_connect_if_due(w);
		takes_commands &= channel_flush(&w->report.channel) == RC_OK;
	}
	return EX_OK;
}

int worker_main(const struct config_consumer *consumer, struct handler_copies *copies,
	struct capture *output, int channel_fd, int wake_fd, struct spans spans,
	struct stats *stats, struct stats_slot *slot, struct witness *witness,
	const struct worker_hooks *hooks)
{
	struct worker w;
	struct err err;
	AUTO(buf) struct buf errors = {0};
	int code = EX_CONFIG;

	if (stats_get(slot, STATS_counted_by) != 0) {
		handler_copies_done(copies);
		attempts_undo(consumer, redelivered_life(stats, consumer->name), slot);
		return EX_OK;
	}
	stats_set(slot, STATS_retry, 0);
	if (consumer->unprotected == UNPROTECTED_ALLOW) /* counters go on over a reload */
		stats_set(slot, STATS_unprotected, 0);
	memory_keep();
	const enum rc rc =
		worker_begin(&w, consumer, copies, channel_fd, false, slot, &errors, &err);
	stats_set(slot, STATS_secrets, config_secrets_stamp(consumer));
	if (rc == RC_OK) {
		process_state_set_wake(&w.process.state, wake_fd);
		w.stats = stats;
		w.hooks = hooks;
		plugins_begin(&w, output);
		session_set_witness(&w, witness);
		w.jobs.spans = spans;
		job_context_count(&w.jobs, stats);
		if (w.jobs.consumer_slot != NULL)
			slot->look.consumer = (uint32_t)(w.jobs.consumer_slot - stats->slot);
		w.activity = activity_open(slot, consumer->concurrency + BATCH_SHOWN_MAX);
		code = loop(&w);
		activity_close(w.activity);
		redelivered_take_back(&w);
		keyless_done(&w);
	} else {
		if (errors.size != 0)
			(void)err_set(&err, RC_FATAL, "handler refuses its options: %s",
				buf_str(&errors));
		plugins_note_refusal(&w, w.route, &err);
		report_down(&w, &err);
		(void)!channel_flush(&w.report.channel);
	}
	worker_end(&w);
	handler_copies_done(copies);
	return code;
}
