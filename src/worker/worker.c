/* SPDX-License-Identifier: MIT */
/* The loop of a worker: takes commands from the consumer, and keeps a session open. */
#include "worker/worker.h"

#include "base/fault.h"
#include "base/fd.h"
#include "worker/after_commit.h"
#include "worker/answer.h"
#include "worker/batch.h"
#include "worker/large.h"
#include "worker/life.h"
#include "worker/park_request.h"
#include "worker/process_check.h"
#include "worker/redelivered.h"
#include "worker/retry.h"
#include "worker/session.h"
#include "worker/undo.h"

#include <assert.h>
#include <poll.h>
#include <sysexits.h>

static void (*const commands[])(struct worker *w, struct bytes payload) = {
	[TO_ORIGIN] = session_set_origin,
	[TO_BATCH] = batch_run,
	[TO_PARK] = park_request_run,
	[TO_PARK_BEGIN] = large_body_begin,
	[TO_PARK_PIECE] = large_body_piece,
	[TO_PARK_END] = large_body_end,
	[TO_PARK_ABORT] = large_body_abort,
	[TO_RETRY] = retry_run,
	[TO_CRASHED] = retry_crashed,
	[TO_SUMMARIZE] = answer_summarize,
};

static void wake_publisher(struct worker *w)
{
	const uint64_t one = 1;
	if (w->has_outbox_rows && process_state_has_wake(&w->process.state))
		(void)!write(w->process.state.wake.fd, &one, sizeof one);
	w->has_outbox_rows = false;
}

/* False: the consumer is gone, or this worker leaves. */
static bool take_commands(struct worker *w)
{
	struct frame f;
	int got;
	if (channel_fill(&w->report.channel) != RC_OK)
		return false;
	while ((got = channel_next(&w->report.channel, &f)) == 1) {
		assert(f.type < sizeof commands / sizeof commands[0] && commands[f.type] != NULL);
		w->report.next_due_ms = UINT64_MAX;
		commands[f.type](w, f.payload);
		wake_publisher(w);
		stats_add(w->slot, STATS_progress, 1);
		if (channel_flush(&w->report.channel) != RC_OK)
			return false;
		stats_set(w->slot, STATS_handler_ran, 0);
		FAULT("answered");
		spans_send(&w->jobs.spans);
		after_commit_run(w);
		if (w->leaving.is_announced)
			return false;
	}
	return got == 0;
}

enum { CHANNEL, SESSION, WATCHED };

/* Returns an array by the enum above, in `room`.  *ret_is_watched: the handler watches a descriptor
 * that is readable. */
static const struct pollfd *wait_for_input(struct worker *w, struct buf *room, bool *ret_is_watched)
{
	size_t n;
	const int *watched = host_watched(w->host, &n);
	if (large_body_is_in_transaction(w))
		n = 0; /* idle must not run in it */
	struct pollfd *fds =
		(struct pollfd *)(void *)buf_reserve(room, (WATCHED + n) * sizeof *fds);
	fds[CHANNEL] = (struct pollfd){.fd = w->report.channel.fd, .events = POLLIN};
	fds[SESSION] = (struct pollfd){
		.fd = w->session.db != NULL ? db_conn_fd(w->session.db) : -1, .events = POLLIN};
	for (size_t i = 0; i < n; i++)
		fds[WATCHED + i] = (struct pollfd){.fd = watched[i], .events = POLLIN};
	int n_readable = poll(fds, WATCHED + n, session_wait_ms(&w->session));
	*ret_is_watched = n_readable > (fds[CHANNEL].revents != 0) + (fds[SESSION].revents != 0);
	return fds;
}

static void run_idle(struct worker *w)
{
	struct err err;
	process_check_enter(w);
	enum rc rc = host_idle(w->host, &err);
	process_check_leave(w);
	if (rc != RC_OK)
		session_lost(w, &err);
	session_connect_if_due(w);
}

static int loop(struct worker *w)
{
	AUTO(buf) struct buf room = {0};
	for (;;) {
		bool is_watched;
		const struct pollfd *fds = wait_for_input(w, &room, &is_watched);
		/* Before the next command, so that no message goes to a program that has ended. */
		if (is_watched)
			run_idle(w);
		if (fds[CHANNEL].revents != 0 && !take_commands(w))
			return EX_OK;
		session_notice_end(w, fds[SESSION].revents != 0);
		session_connect_if_due(w);
		if (channel_flush(&w->report.channel) != RC_OK)
			return EX_OK;
	}
}

int worker_main(const struct config_consumer *consumer, struct handler_copy *handler,
	int channel_fd, int wake_fd, struct spans spans, struct stats *stats,
	struct stats_slot *slot)
{
	struct worker w;
	struct err err;
	AUTO(buf) struct buf errors = {0};
	int code = EX_CONFIG;

	if (stats_get(slot, STATS_counted_by) != 0) {
		handler_copy_done(handler);
		return undo_main(consumer, stats, slot);
	}
	stats_set(slot, STATS_retry, 0);
	if (consumer->unprotected == UNPROTECTED_ALLOW) /* counters go on over a reload */
		stats_set(slot, STATS_unprotected, 0);
	memory_keep();
	if (worker_begin(&w, consumer, handler, channel_fd, slot, &errors, &err) == RC_OK) {
		process_state_set_wake(&w.process.state, wake_fd);
		w.stats = stats;
		w.jobs.spans = spans;
		code = loop(&w);
		redelivered_take_back(&w);
	} else {
		if (errors.size != 0)
			(void)err_set(&err, RC_FATAL, "handler refuses its options: %s",
				buf_str(&errors));
		report_down(&w.report, &err);
		(void)!channel_flush(&w.report.channel);
	}
	worker_end(&w);
	return code;
}
