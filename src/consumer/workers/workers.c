/* SPDX-License-Identifier: MIT */
/* The worker processes of a consumer. */
#include "consumer/workers/workers.h"

#include "base/clock.h"
#include "base/fault.h"
#include "base/log.h"
#include "plugin/crash.h"

#include <assert.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/socket.h>

enum {
	LOG_AGAIN_MS = 60000,
	CRASH_AGAIN_MS = 500, /* until a crash that could not be counted is tried again */
};

void workers_init(struct workers *w, uint32_t n, size_t max_deliveries)
{
	*w = (struct workers){.all = xcalloc(n, sizeof *w->all), .n = n};
	for (uint32_t i = 0; i < n; i++) {
		w->all[i].index = i;
		w->all[i].channel.fd = -1;
		w->all[i].deliveries = xcalloc(max_deliveries, sizeof(struct delivery_ref));
	}
}

void workers_disconnect(struct worker_process *p)
{
	struct delivery_ref ignored;
	while (in_flight_take(&p->calls, &ignored))
		;
	workers_end_task(p);
	watch_end(&p->watch);
	channel_done(&p->channel);
	buf_done(&p->report);
	p->is_alive = p->is_ready = p->must_leave = false;
	p->origin_number = 0;
}

void workers_done(struct workers *w)
{
	for (uint32_t i = 0; i < w->n; i++) {
		workers_disconnect(&w->all[i]);
		free(w->all[i].deliveries);
	}
	free(w->all);
}

void workers_connect(struct workers *w, uint32_t index, uint32_t life, int take_fd, sd_event *event)
{
	if (index >= w->n) {
		(void)close(take_fd);
		return;
	}
	struct worker_process *p = &w->all[index];
	workers_disconnect(p);
	(void)fcntl(take_fd, F_SETFL, fcntl(take_fd, F_GETFL) | O_NONBLOCK);
	channel_init(&p->channel, take_fd);
	watch_begin(&p->watch, event, take_fd);
	p->life = life;
	p->is_alive = true;
	FAULT("worker-met");
}

struct worker_process *workers_find(struct workers *w, uint32_t index, uint32_t life)
{
	return index < w->n && w->all[index].life == life ? &w->all[index] : NULL;
}

/* The worker sees end of file, closes its handlers and exits. */
void workers_dismiss(struct worker_process *p)
{
	(void)shutdown(p->channel.fd, SHUT_WR);
	p->is_ready = false;
}

bool workers_is_free(const struct worker_process *p)
{
	return p->is_ready && p->task == TASK_NONE;
}

struct worker_counts workers_count(const struct workers *w)
{
	struct worker_counts n = {0};
	for (uint32_t i = 0; i < w->n; i++) {
		const struct worker_process *p = &w->all[i];
		n.ready += p->is_ready;
		n.free += workers_is_free(p);
		n.busy += p->task != TASK_NONE;
		n.several += (p->task == TASK_BATCH && p->n_deliveries > 1) ||
			p->retry.parked_id == RETRY_BATCH;
		n.retrying += p->task == TASK_RETRY;
		n.looking += p->task == TASK_RETRY && p->retry.parked_id == 0;
		n.summarizing += p->task == TASK_SUMMARY;
		if (p->calls.n == 0 && p->task != TASK_CALLS)
			continue;
		n.starting += p->task == TASK_CALLS;
		n.calls += p->calls.n;
		n.retry_calls += p->calls.n_retries;
	}
	return n;
}

uint64_t workers_longest_task_us(const struct workers *w, uint64_t now_us)
{
	uint64_t since_us = now_us;
	for (const struct worker_process *p = w->all; p < w->all + w->n; p++)
		if (p->task != TASK_NONE && p->since_us < since_us)
			since_us = p->since_us;
	return now_us - since_us;
}

uint64_t workers_last_tag(const struct worker_process *p)
{
	return p->task != TASK_NONE && p->n_deliveries != 0 ? p->deliveries[p->n_deliveries - 1].tag
							    : 0;
}

const struct worker_process *workers_youngest(const struct workers *w)
{
	const struct worker_process *youngest = w->all;
	for (const struct worker_process *p = w->all; p < w->all + w->n; p++)
		if (youngest->task == TASK_NONE || workers_last_tag(p) > workers_last_tag(youngest))
			youngest = p;
	return youngest;
}

const char *workers_trouble(const struct workers *w)
{
	for (uint32_t i = 0; i < w->n; i++)
		if (w->all[i].trouble[0] != '\0')
			return w->all[i].trouble;
	return NULL;
}

/* ---- from a worker --------------------------------------------------------------------------- */

void workers_serve(struct worker_process *p)
{
	uint32_t events = watch_take(&p->watch);
	if ((events & EPOLLOUT) != 0)
		workers_send(p);
	if ((events & ~(uint32_t)EPOLLOUT) != 0 && channel_fill(&p->channel) != RC_OK) {
		p->is_ready = false;
		watch_end(&p->watch);
	}
}

static size_t unread(const struct worker_process *p)
{
	return p->channel.in.size - p->channel.in_used;
}

void workers_read_rest(struct worker_process *p)
{
	size_t before = SIZE_MAX;
	while (p->is_alive && unread(p) != before) {
		before = unread(p);
		if (channel_fill(&p->channel) != RC_OK)
			break;
	}
}

void workers_read_report(struct worker_process *p, int fd)
{
	struct crash_report *r = crash_report_map(fd);
	if (r == NULL)
		return;
	short_encode(&p->report, crash_backtrace(r));
	short_encode(&p->report, capture_tail(&r->output));
	short_encode(&p->report, crash_failure(r));
	short_encode(&p->report, crash_steps(r));
	crash_report_free(r);
}

/* Each worker tries again every few seconds.  The same reason is logged once for all workers, and
 * again after a minute. */
static bool is_news(struct workers *w, const char *text, uint64_t now_ms)
{
	enum { PLACES = sizeof w->logged / sizeof w->logged[0] };
	for (uint32_t i = 0; i < w->n; i++)
		if (strcmp(text, w->all[i].trouble) == 0)
			return false;
	for (unsigned i = 0; i < PLACES; i++)
		if (now_ms - w->logged[i].at_ms < LOG_AGAIN_MS &&
			strcmp(text, w->logged[i].text) == 0)
			return false;
	unsigned place = w->n_logged++ % PLACES;
	(void)snprintf(w->logged[place].text, sizeof w->logged[place].text, "%s", text);
	w->logged[place].at_ms = now_ms;
	return true;
}

void workers_note_trouble(
	struct workers *w, struct worker_process *p, const struct notice *m, uint64_t now_ms)
{
	enum rc rc = m->down.rc;
	p->is_trouble_vague = m->down.is_vague;
	char text[sizeof p->trouble];
	(void)snprintf(
		text, sizeof text, "%.*s", (int)m->down.text.size, (const char *)m->down.text.data);
	if (is_news(w, text, now_ms))
		log_event(rc == RC_FATAL ? L_ERROR : L_WARNING, "worker_down",
			LU("worker", p->index + 1), LS("error", text),
			LS("next", "the worker takes no messages until it recovers"));
	(void)snprintf(p->trouble, sizeof p->trouble, "%s", text);
	p->down_life = p->life;
	p->is_ready = false;
}

const char *workers_cause_of_loss(const struct worker_process *p)
{
	return p->trouble[0] != '\0' && !p->is_trouble_vague ? p->trouble : NULL;
}

bool workers_next_notice(struct worker_process *p, struct notice *ret)
{
	struct frame f;
	int got = channel_next(&p->channel, &f);
	if (got == 0 || (got == 1 && notice_decode(&f, ret)))
		return got == 1;
	/* A handler has written into the channel.  The worker sees end of file and exits. */
	log_event(L_ERROR, "worker_channel_damaged", LU("worker", p->index + 1),
		LS("next", "ending it"));
	(void)shutdown(p->channel.fd, SHUT_RDWR);
	p->is_ready = false;
	watch_end(&p->watch);
	return false;
}

void workers_end_task(struct worker_process *p)
{
	p->task = TASK_NONE;
	p->n_deliveries = 0;
	p->retry = (struct retry_ref){0};
	p->is_delayed = p->is_success = false;
	if (p->crash != NULL)
		p->crash->count_at_ms = clock_ms() + CRASH_AGAIN_MS;
	p->crash = NULL;
}

void workers_forget_trouble(struct workers *w)
{
	for (uint32_t i = 0; i < w->n; i++)
		if (w->all[i].is_ready)
			w->all[i].trouble[0] = '\0';
}

/* ---- to a worker ----------------------------------------------------------------------------- */

static void begin_task(struct worker_process *p, enum task task)
{
	p->task = task;
	p->since_us = clock_us();
}

void workers_send_origin(struct worker_process *p, uint32_t number, const struct mq_place *origin)
{
	if (!p->is_alive || p->origin_number == number)
		return;
	const struct command m = {
		TO_ORIGIN, .origin = {origin->cluster, origin->places, origin->vhost}};
	command_encode(&p->channel, m);
	p->origin_number = number;
	workers_send(p);
}

void workers_begin_batch(struct worker_process *p, enum task task)
{
	assert(p->task == TASK_NONE);
	begin_task(p, task);
	p->frame = command_encode(
		&p->channel, (struct command){task == TASK_CALLS ? TO_CALLS : TO_BATCH});
}

void workers_add_item(struct worker_process *p, const struct item *item, struct bytes encoded)
{
	item_encode_head(&p->channel.out, item);
	buf_add(&p->channel.out, encoded.data, encoded.size);
	p->deliveries[p->n_deliveries++] = item->ref;
	if (p->task == TASK_CALLS)
		in_flight_add(&p->calls, &item->ref, encoded.size, p->since_us);
}

bool workers_remove_item(struct worker_process *p, const struct delivery_ref *ref)
{
	for (size_t i = p->n_deliveries; i-- != 0;) {
		if (p->deliveries[i].tag != ref->tag ||
			p->deliveries[i].generation != ref->generation)
			continue;
		p->deliveries[i] = p->deliveries[--p->n_deliveries];
		return true;
	}
	return false;
}

void workers_end_batch(struct worker_process *p)
{
	command_end_batch(&p->channel, p->frame, (uint32_t)p->n_deliveries);
	FAULT("batch-formed");
}

void workers_park(struct worker_process *p, const struct item *item, struct bytes encoded,
	enum park_reason reason, const char *detail, struct bytes report)
{
	bool is_large = reason == PARK_TOO_LARGE;
	const struct command m = {is_large ? TO_PARK_BEGIN : TO_PARK,
		.park = {reason, bytes_str(detail != NULL ? detail : ""), .report = report}};
	size_t at = command_encode(&p->channel, m);
	workers_add_item(p, item, encoded);
	channel_end(&p->channel, at);
	begin_task(p, TASK_PARK);
	FAULT(is_large ? "large-formed" : "parking-formed");
}

void workers_summarize(
	struct worker_process *p, bool has_deliveries, uint64_t wake_ms, struct lease_request lease)
{
	command_encode(&p->channel,
		(struct command){TO_SUMMARIZE, .summarize = {has_deliveries, wake_ms, lease}});
	begin_task(p, TASK_SUMMARY);
}

void workers_retry(struct worker_process *p, enum lane last, uint32_t most)
{
	command_encode(&p->channel, (struct command){TO_RETRY, .retry = {last, most}});
	begin_task(p, TASK_RETRY);
	FAULT("retry-formed");
}

void workers_count_crash(struct worker_process *p, struct crash *crash)
{
	const struct command m = {TO_CRASHED,
		.crashed = {crash->retry, crash->timed_out, bytes_str(crash->detail),
			bytes_of(crash->report, crash->report_size)}};
	command_encode(&p->channel, m);
	crash->count_at_ms = UINT64_MAX;
	p->crash = crash;
	begin_task(p, TASK_CRASH);
	FAULT("crash-formed");
}

void workers_send(struct worker_process *p)
{
	/* If it fails, the worker is dying, and the supervisor reports that. */
	if (p->is_alive && channel_flush(&p->channel) == RC_OK)
		watch_for(&p->watch, EPOLLIN | (channel_pending(&p->channel) != 0 ? EPOLLOUT : 0u));
}
