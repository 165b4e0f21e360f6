/* SPDX-License-Identifier: MIT */
/* Stands in for a consumer's process: starts its worker, and gives it one task at a time. */
#include "ctl/try/service.h"

#include "consumer/broker/receive.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <sys/param.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>

enum { WATCH_MS = 20, LEAST_HOLD_MS = 1000, STOP_MS = 5000 };

/* ---- the worker ------------------------------------------------------------------------------ */

/* What a handler prints must not get into the report. */
_Noreturn static void be_worker(const struct try_service *s, struct try_consumer *c, int channel_fd)
{
	(void)prctl(PR_SET_PDEATHSIG, SIGKILL);
	(void)setpgid(0, 0);
	(void)signal(SIGPIPE, SIG_IGN);
	(void)dup2(STDERR_FILENO, STDOUT_FILENO);
	crash_watch(c->report);
	const int code = worker_main(c->config, c->copies, NULL, channel_fd, -1, (struct spans){0},
		s->stats, c->slot, s->witness, &s->hooks);
	(void)fflush(NULL);
	_exit(code);
}

static bool has_input(const struct try_consumer *c, int timeout_ms)
{
	return poll(&(struct pollfd){c->channel.fd, POLLIN}, 1, timeout_ms) > 0;
}

/* The worker has so long to end by itself.  Returns its status. */
static int reap(struct try_consumer *c, uint32_t patience_ms)
{
	int status = 0;
	for (const uint64_t until_ms = clock_ms() + patience_ms;
		waitpid(c->pid, &status, WNOHANG) == 0;) {
		if (clock_ms() >= until_ms)
			(void)kill(c->pid, SIGKILL);
		(void)poll(NULL, 0, 1);
	}
	channel_done(&c->channel);
	c->pid = 0;
	return status;
}

void try_consumer_stop(struct try_consumer *c)
{
	if (c->pid == 0)
		return;
	(void)shutdown(c->channel.fd, SHUT_WR);
	(void)reap(c, STOP_MS);
}

static enum rc note_loss(
	struct try_service *s, struct try_consumer *c, bool is_late, struct err *err)
{
	const uint32_t patience_ms = !is_late ? STOP_MS
		: crash_interrupt(c->pid)     ? CRASH_INTERRUPT_MS
					      : 0;
	try_describe_loss(&s->end, c->report, reap(c, patience_ms), is_late, false);
	return err_set(err, RC_RETRY, "%s: %s", c->config->name, s->end.reason);
}

static enum rc next_notice(
	struct try_service *s, struct try_consumer *c, struct notice *ret, struct err *err)
{
	struct frame f;
	int got;
	if (channel_flush(&c->channel) != RC_OK && !has_input(c, 0))
		return note_loss(s, c, false, err);
	while ((got = channel_next(&c->channel, &f)) == 0) {
		const uint64_t until_ms = stats_get(c->slot, STATS_handler_until_ms);
		const bool is_readable = has_input(c, WATCH_MS);
		if (is_readable ? channel_fill(&c->channel) != RC_OK
				: until_ms != 0 && clock_ms() > until_ms &&
					until_ms == stats_get(c->slot, STATS_handler_until_ms))
			return note_loss(s, c, !is_readable, err);
	}
	return got == 1 && notice_decode(&f, ret)
		? RC_OK
		: err_set(err, RC_FATAL, "%s: the handler has written into inboxd's channel",
			  c->config->name);
}

/* Reads up to the notice of this type.  Whatever would stop a consumer in service is an error. */
static enum rc await(struct try_service *s, struct try_consumer *c, enum notice_type type,
	struct notice *ret, struct err *err)
{
	do {
		if (next_notice(s, c, ret, err) != RC_OK)
			return err->rc;
		const struct bytes trouble = ret->type == FROM_DOWN ? ret->down.text
			: ret->type == FROM_PAUSE                   ? ret->pause
								    : (struct bytes){};
		if (trouble.size != 0)
			return err_set(err, RC_FATAL, "%s: %.*s", c->config->name,
				(int)trouble.size - (trouble.data[trouble.size - 1] == '\n'),
				(const char *)trouble.data);
		if (ret->type == FROM_HELD_BACK)
			c->held_until_ms = clock_ms() + MAX(ret->held_back.least_ms, LEAST_HOLD_MS);
	} while (ret->type != type);
	return RC_OK;
}

enum rc try_consumer_start(struct try_service *s, struct try_consumer *c, struct err *err)
{
	struct notice ready = {};
	int ends[2];
	if (channel_pair(SOCK_STREAM, ends, err) != RC_OK)
		return err->rc;
	stats_set(c->slot, STATS_leaving, 0);
	ctl_flush();
	const pid_t pid = fork();
	if (pid < 0)
		return err_set(err, RC_FATAL, "cannot fork: %s", strerror(errno));
	if (pid == 0)
		be_worker(s, c, ends[1]);
	c->pid = pid;
	(void)close(ends[1]);
	channel_init(&c->channel, ends[0]);
	command_encode(&c->channel,
		(struct command){TO_ORIGIN, .origin = {c->config->broker->name, "try", "/"}});
	return await(s, c, FROM_READY, &ready, err);
}

/* ---- deliveries ------------------------------------------------------------------------------ */

void try_consumer_add(struct try_consumer *c, const struct message *m)
{
	struct receive r = {.config = c->config};
	if (!receive_begin(&r, m))
		(void)receive_piece(&r, m->body);
	struct delivery *d = r.must_park
		? window_add_parking(&c->window, &r.item, r.park_reason, r.why.text)
		: window_add(&c->window, &r.item, r.key_size, 0);
	if (c->config->stream) {
		d->flags |= ITEM_OF_STREAM;
		d->offsets = (struct offsets){d->tag - 1, d->tag};
		window_keep_order(&c->window, d, bytes_str("all"));
	} else if (r.entity.size != 0) {
		window_keep_order(&c->window, d, buf_bytes(&r.entity));
	}
	receive_done(&r);
}

static enum rc deliver(
	struct try_service *s, struct try_consumer *c, struct delivery *d, struct err *err)
{
	const struct item item = window_item(&c->window, d);
	const char *detail = d->park_detail != NULL ? d->park_detail : "";
	struct notice answer = {};
	if (d->is_large)
		return err_set(err, RC_FATAL, "%s: %s", c->config->name, detail);
	const size_t at = command_encode(&c->channel,
		d->must_park
			? (struct command){TO_PARK, .park = {d->park_reason, bytes_str(detail)}}
			: (struct command){TO_BATCH, .batch.n = 1});
	item_encode_head(&c->channel.out, &item);
	buf_add(&c->channel.out, d->item.data, d->item.size);
	channel_end(&c->channel, at);
	window_take(&c->window, d);
	if (await(s, c, FROM_OUTCOMES, &answer, err) != RC_OK)
		return err->rc;
	struct reader entries = reader_of(answer.outcomes.entries);
	(void)window_outcome(
		&c->window, d, outcome_entry_decode(&entries).outcome, NULL, clock_ms());
	return RC_OK;
}

/* ---- parked messages ------------------------------------------------------------------------- */

static enum rc retry(
	struct try_service *s, struct try_consumer *c, bool *ret_has_run, struct err *err)
{
	struct notice m = {};
	command_encode(&c->channel, (struct command){TO_RETRY, .retry = {LANE_DELAYED, 1}});
	if (await(s, c, FROM_SUMMARY, &m, err) != RC_OK)
		return err->rc;
	const struct summary *summary = &m.answer.summary;
	*ret_has_run |= m.answer.outcome != OUTCOME_AGAIN;
	c->due_at_ms =
		summary->next_due_ms != UINT64_MAX ? clock_ms() + summary->next_due_ms : UINT64_MAX;
	return summary->pause.size == 0
		? RC_OK
		: err_set(err, RC_FATAL, "%s is paused: %.*s", c->config->name,
			  (int)summary->pause.size, (const char *)summary->pause.data);
}

enum rc try_consumer_step(
	struct try_service *s, struct try_consumer *c, bool *ret_has_run, struct err *err)
{
	if (clock_ms() < c->held_until_ms)
		return RC_OK;
	(void)window_wake(&c->window, clock_ms());
	struct delivery *d = c->window.ready;
	*ret_has_run |= d != NULL;
	const enum rc rc = d != NULL ? deliver(s, c, d, err) : retry(s, c, ret_has_run, err);
	s->answered(s->arg);
	if (rc != RC_OK || stats_get(c->slot, STATS_leaving) == 0)
		return rc;
	try_consumer_stop(c);
	return try_consumer_start(s, c, err);
}
