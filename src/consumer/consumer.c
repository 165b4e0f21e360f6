/* SPDX-License-Identifier: MIT */
/* The loop of a consumer process.  Events only wake it.  Each time it runs one step, which does
 * everything that can be done now: read from the broker, give messages to workers, read their
 * outcomes, settle deliveries.
 * Only this file acts on connection, window and workers together.  The other files of the folder
 * change at most one of them, or make decisions from facts that this file collects. */
#include "consumer/consumer.h"

#include "base/clock.h"
#include "base/fault.h"
#include "base/fd.h"
#include "base/log.h"
#include "config/route.h"
#include "consumer/broker/connection.h"
#include "consumer/flow/worker_death.h"
#include "consumer/broker/incoming.h"
#include "consumer/broker/large_body.h"
#include "consumer/limits/pause.h"
#include "consumer/status.h"
#include "consumer/flow/schedule.h"
#include "consumer/broker/stream.h"
#include "consumer/limits/limits.h"
#include "consumer/timer.h"
#include "consumer/flow/window.h"
#include "consumer/workers/workers.h"
#include "ipc/control.h"

#include <stdio.h>
#include <sysexits.h>
#include <time.h>

enum {
	STEP_EVERY_MS = 1000,
	EVENTS_PER_STEP = 2000, /* read at most so many from the broker, then serve the workers */
	UNPACKED_PER_STEP = 16 << 20, /* the same for the bytes that compressed bodies give */
	READ_EVERY_MS = 2,            /* while no worker is free for new messages */
	HELD_SPARE = 10,              /* see consume */
};

struct consumer {
	const struct config_consumer *config;
	struct stats_slot *slot;
	sd_event *event;
	int control_fd;
	struct watch control;
	bool stop_requested; /* by a signal */

	struct connection connection;
	struct intake intake;
	struct large large;
	struct stream stream;
	struct window window;
	struct workers workers;
	struct schedule schedule;
	struct throttle throttle;
	struct pause pause;
	struct report report;

	uint64_t now_us; /* when the present step began */
	bool is_draining;
	uint64_t drain_until_ms;
	uint64_t drain_tag; /* deliveries from this one on have come during the drain */
	bool has_more;      /* the last step stopped reading at EVENTS_PER_STEP */
};

/* ---- from the broker ------------------------------------------------------------------------- */

/* All deliveries of a lost connection are void.  Workers finish theirs all the same; when the
 * broker delivers the messages again, they are found to be done. */
static void forget_if_connection_ended(struct consumer *c)
{
	if (c->connection.n_ended == c->window.generation)
		return;
	large_abort(&c->large);
	c->intake.receive.state = RECEIVE_NONE;
	throttle_connection_ended(&c->throttle, c->connection.has_internal_error, c->now_us / 1000);
	window_reset(&c->window, c->connection.n_ended);
}

/* A large message was not parked, and we do not have its body any more: the broker must deliver it
 * again.  It is given back after a while only, because a quorum queue counts each delivery and
 * drops the message past a limit. */
static void give_back_large(struct consumer *c, struct delivery *d)
{
	uint64_t wait_ms = backoff_next_ms(&c->large.backoff, random_u32());
	window_give_back(&c->window, d, clock_ms() + wait_ms);
	if (c->config->stream) /* it takes nothing back, but it can be read again */
		connection_close(&c->connection, wait_ms);
	else
		connection_reduce_prefetch(&c->connection);
	log_event(L_WARNING, "large_body_not_parked", LS("queue", c->config->queue),
		LU("held_for_ms", wait_ms), LS("next", "given back then, to come again"));
}

static void take_event(struct consumer *c, const struct mq_event *ev)
{
	enum stream_problem problem = STREAM_OK;
	if (ev->kind == MQ_BODY && c->intake.receive.state == RECEIVE_PASSING) {
		large_pass(&c->large, ev->piece);
	} else if (ev->kind == MQ_BODY) {
		problem = intake_piece(&c->intake, ev->piece, c->now_us);
	} else if (ev->tag == c->window.next_tag) {
		problem = intake_begin(&c->intake, ev, c->now_us);
	} else {
		char text[64];
		(void)snprintf(text, sizeof text, "delivery tag %llu is not the next one",
			(unsigned long long)ev->tag);
		connection_fail(&c->connection, text);
	}
	if (problem != STREAM_OK)
		stream_leave(&c->stream, problem, &c->connection);
}

/* Bounds the memory: of all messages held, and of a large body that passes through. */
static bool may_read(const struct consumer *c)
{
	switch (c->intake.receive.state) {
	case RECEIVE_HELD:
		return false;
	case RECEIVE_PASSING:
		return large_has_room(&c->large);
	case RECEIVE_DROPPING:
		return true;
	case RECEIVE_NONE:
	case RECEIVE_BODY:
		break;
	}
	/* One message is always allowed, whatever its size. */
	return c->window.bytes < c->config->prefetch_bytes || c->window.n_held == 0;
}

static struct schedule_facts schedule_facts_of(const struct consumer *c, enum batching batching)
{
	return (struct schedule_facts){
		.now_ms = c->now_us / 1000,
		.exact_us = clock_us(),
		.window = &c->window,
		.throttle = &c->throttle,
		.workers = workers_count(&c->workers),
		.batching = batching,
		.n_queued = connection_queue_depth(&c->connection),
		.may_read = may_read(c),
		.is_large_held = c->intake.receive.state == RECEIVE_HELD,
		.is_paused = pause_is_by_operator(&c->pause),
		.is_draining = c->is_draining,
		.drain_tag = c->drain_tag,
	};
}

/* The broker sends a few new messages for each ack.  While no worker needs them, reading waits a
 * moment: a hundred messages then cost as many system calls as five. */
static bool should_delay_reading(const struct consumer *c, uint64_t now_ms)
{
	if (c->connection.state != CONNECTION_CONSUMING ||
		c->intake.receive.state != RECEIVE_NONE || c->window.n_ready == 0 ||
		now_ms >= c->connection.last_read_ms + READ_EVERY_MS)
		return false;
	const struct schedule_facts facts = schedule_facts_of(c, BATCHING_TOGETHER);
	return !schedule_is_due(&c->schedule, &facts);
}

static void receive_messages(struct consumer *c, uint64_t now_ms)
{
	struct mq_event ev;
	c->has_more = false;
	if (should_delay_reading(c, now_ms)) {
		connection_stop_reading(&c->connection);
		return;
	}
	c->intake.receive.unpacked_bytes = 0;
	for (int n = 0; n < EVENTS_PER_STEP && c->intake.receive.unpacked_bytes < UNPACKED_PER_STEP;
		n++) {
		if (!may_read(c)) {
			connection_stop_reading(&c->connection);
			return;
		}
		if (!connection_read(&c->connection, &ev, now_ms))
			return;
		take_event(c, &ev);
	}
	c->has_more = true;
}

/* ---- whether to consume ---------------------------------------------------------------------- */

static size_t n_to_do(const struct consumer *c)
{
	return c->window.n_held - c->window.n_returning;
}

static uint64_t settle(struct consumer *c, uint64_t now_ms, uint64_t hold_ms);

/* Gives back all messages by closing the connection: the queue then has them in their old places.
 * After a nack, a quorum queue (RabbitMQ 3.10) puts them behind messages not delivered yet. */
static void give_back_all(struct consumer *c, uint64_t now_ms)
{
	if (!connection_is_open(&c->connection))
		return;
	(void)settle(c, now_ms, 0);
	size_t held = c->window.n_held;
	FAULT("before-give-back");
	connection_close(&c->connection, 0);
	FAULT("given-back");
	if (held != 0)
		log_event(L_INFO, "given_back", LU("deliveries", held),
			LS("queue", c->config->queue));
}

static struct pause_facts pause_facts_of(const struct consumer *c)
{
	const struct connection *connection = &c->connection;
	bool is_consuming = connection->state == CONNECTION_CONSUMING;
	return (struct pause_facts){
		.now_ms = c->now_us / 1000,
		.throttle = &c->throttle,
		.workers = workers_count(&c->workers),
		.trouble = workers_trouble(&c->workers),
		.has_summary = c->schedule.last_summary_ms != 0,
		.n_held = c->window.n_held,
		.n_to_do = n_to_do(c),
		.is_draining = c->is_draining,
		.is_open = connection_is_open(connection),
		.is_consuming = is_consuming,
		.is_accepted = connection->consuming_since_ms != 0,
		.error = connection->error,
		.patience_ms = is_consuming ? connection_patience_ms(connection) : 0,
	};
}

static void give_back_if_held_long(struct consumer *c, uint64_t now_ms)
{
	if (c->throttle.hold.room != 0 && c->window.n_held != 0 && c->window.n_running == 0 &&
		hold_gives_back(&c->throttle.hold, c->window.by_tag->received_at_us / 1000, now_ms))
		give_back_all(c, now_ms);
}

static void update_probation(struct consumer *c, uint64_t now_ms)
{
	const struct probation_facts facts = {
		.now_ms = now_ms,
		.is_consuming = c->connection.consuming_since_ms != 0,
		.is_needless = c->config->stream || connection_is_old_classic(&c->connection),
		.n_to_do = n_to_do(c),
		.n_near_limit = c->window.n_near_limit,
		.has_free_worker =
			!c->throttle.probation.is_over && workers_count(&c->workers).free != 0,
	};
	probation_update(&c->throttle.probation, &facts);
}

/* To change the prefetch we must cancel, and do so only when others can overtake nothing that we
 * hold.  Each new consumer gets its whole prefetch from the broker, in addition to what we hold
 * already, so that must be little; HELD_SPARE lets a queue with a small prefetch go on beside a few
 * large bodies that cannot be parked. */
static void consume(struct consumer *c, const struct worker_counts *n, uint64_t now_ms)
{
	struct connection *connection = &c->connection;
	const struct throttle *t = &c->throttle;
	bool may_change = connection->state == CONNECTION_CONSUMING
		? n_to_do(c) == 0
		: c->window.n_held <= c->config->prefetch / 2 + HELD_SPARE;
	if (connection->state == CONNECTION_IDLE && !stream_begin(&c->stream, &connection->offset))
		return;
	if (t->probation.is_over && !t->breaker.is_open)
		connection_widen(connection, (uint16_t)c->config->prefetch, now_ms);
	bool can_park = n->free + n->summarizing != 0 || connection->state == CONNECTION_CONSUMING;
	uint16_t prefetch = throttle_prefetch(t, n_to_do(c), can_park, now_ms);
	if (may_change && connection_must_not_cancel(connection, prefetch))
		give_back_all(c, now_ms);
	else if (may_change)
		connection_consume(
			connection, prefetch, t->breaker.is_open || t->hold.has_given_back, now_ms);
}

static void consume_or_pause(struct consumer *c, uint64_t now_ms)
{
	const struct pause_facts facts = pause_facts_of(c);
	enum pause_action action = pause_update(&c->pause, &facts);
	if (action == PAUSE_ENDED)
		connection_log_consuming(&c->connection);
	if (action == PAUSE_GIVE_BACK)
		give_back_all(c, now_ms);
	else if (action != PAUSE_WAIT)
		consume(c, &facts.workers, now_ms);
}

/* ---- outcomes -------------------------------------------------------------------------------- */

/* cause: why the worker has lost its session, if it has; see window_outcome. */
static void note_outcome(struct consumer *c, const struct delivery_ref *ref, enum outcome v,
	const char *cause, uint64_t now_ms)
{
	struct delivery *d = window_find(&c->window, ref);
	if (v == OUTCOME_PARKED_DUE)
		c->schedule.has_older_retry = true;
	throttle_note_outcome(&c->throttle, d != NULL ? d->tag : 0, v, now_ms);
	if (d == NULL || d->state != DELIVERY_RUNNING) {
		stats_add(c->slot, STATS_dropped_outcomes, 1);
		return;
	}
	if (outcome_settles(v)) {
		probation_note_settled(&c->throttle.probation, now_ms);
		if (d->offsets.to > c->stream.settled)
			c->stream.settled = d->offsets.to;
		if (d->is_large)
			backoff_reset(&c->large.backoff);
		else
			stats_observe(
				c->slot, STATS_delivery_seconds, c->now_us - d->received_at_us);
	} else if (d->is_large) {
		give_back_large(c, d);
		return;
	}
	size_t copies = window_outcome(&c->window, d, v, cause, now_ms);
	stats_add(c->slot, STATS_duplicates_concurrent, copies);
}

static void note_progress(
	struct consumer *c, const struct worker_process *p, bool has_done, bool has_settled)
{
	if (has_done)
		stats_set(c->slot, STATS_processed_at_s, (uint64_t)time(NULL));
	throttle_check_parked(&c->throttle, PARKED_NOT_COUNTED);
	if (p->is_ready && has_settled) {
		c->pause.awaits_success = false;
		workers_forget_trouble(&c->workers);
	}
}

static void note_outcomes(
	struct consumer *c, struct worker_process *p, struct reader *r, uint64_t now_ms)
{
	struct delivery_ref ref;
	enum outcome v;
	bool has_done = false, has_settled = false, has_failed = false, has_conflict = false;
	const char *cause = workers_cause_of_loss(p);
	size_t n_free = 0;
	FAULT("outcomes-read");
	uint32_t n = reader_u32(r);
	schedule_retry_in(&c->schedule, reader_u64(r), now_ms);
	for (; n != 0 && workers_next_outcome(r, &ref, &v); n--) {
		has_failed = has_failed || v == OUTCOME_ALONE || v == OUTCOME_BLOCKED;
		has_conflict = has_conflict || v == OUTCOME_CONFLICT || v == OUTCOME_BLOCKED;
		has_done = has_done || v == OUTCOME_DONE;
		has_settled = has_settled || outcome_settles(v);
		n_free += schedule_is_free(&c->schedule, v);
		note_outcome(c, &ref, v, cause, now_ms);
	}
	pace_give_back(&c->schedule.pace, p, n_free);
	if (has_settled)
		hold_answered(&c->throttle.hold, has_done, now_ms);
	schedule_end_batch(&c->schedule, p, has_failed, has_conflict, clock_us());
	note_progress(c, p, has_done, has_settled);
	workers_end_task(p);
}

/* Each call that is done lets one more begin after a hold, so their number doubles. */
static void note_calls(
	struct consumer *c, struct worker_process *p, struct reader *r, uint64_t now_ms)
{
	struct delivery_ref ref;
	enum outcome v;
	bool has_done = false, has_settled = false;
	const char *cause = workers_cause_of_loss(p);
	size_t n_free = 0;
	FAULT("outcomes-read");
	uint32_t n = reader_u32(r);
	schedule_retry_in(&c->schedule, reader_u64(r), now_ms);
	for (; n != 0 && workers_next_outcome(r, &ref, &v); n--) {
		const uint64_t since_us = in_flight_remove(&p->calls, &ref);
		has_done = has_done || v == OUTCOME_DONE;
		has_settled = has_settled || outcome_settles(v);
		n_free += p->task == TASK_CALLS && since_us == p->since_us &&
			schedule_is_free(&c->schedule, v);
		if (outcome_settles(v))
			hold_answered(&c->throttle.hold, v == OUTCOME_DONE, now_ms);
		note_outcome(c, &ref, v, cause, now_ms);
	}
	if (n_free != 0)
		pace_give_back(&c->schedule.pace, p, n_free);
	note_progress(c, p, has_done, has_settled);
}

static void note_retry_call(
	struct consumer *c, struct worker_process *p, struct reader *r, uint64_t now_ms)
{
	const int64_t parked_id = (int64_t)reader_u64(r);
	const int64_t token = (int64_t)reader_u64(r);
	const enum outcome v = (enum outcome)reader_u8(r);
	in_flight_remove_retry(&p->calls, token);
	note_progress(c, p, v == OUTCOME_DONE, false);
	throttle_note_answer(&c->throttle, true, v, now_ms);
	schedule_note_retry_call(&c->schedule, parked_id, token, v, now_ms);
}

static void note_position(struct consumer *c, struct reader *r)
{
	uint64_t offset = reader_u64(r);
	if (offset != 0)
		c->connection.start.time_s = 0;
	if (stream_note_stored(&c->stream, (struct position){offset, reader_u64(r)}))
		connection_close(&c->connection, 0);
}

/* What the database says of the consumer.  Returns in how many ms the next retry is due. */
static uint64_t note_summary(struct consumer *c, struct reader *r)
{
	uint64_t due_in_ms = reader_u64(r);
	uint32_t parked = reader_u32(r);
	uint8_t flags = reader_u8(r);
	uint32_t late_s = reader_u32(r);
	if (parked != UINT32_MAX) {
		schedule_note_summary(&c->schedule, flags, c->now_us / 1000);
		report_note_summary(&c->report, flags, late_s, c->now_us / 1000);
		throttle_check_parked(&c->throttle, parked);
		pause_note_operator(&c->pause, bytes_of(r->p, reader_left(r)), c->now_us / 1000);
	}
	return due_in_ms;
}

/* The answer to a retry, to the count of a crash, or to the request for a summary. */
static void note_answer(
	struct consumer *c, struct worker_process *p, struct reader *r, uint64_t now_ms)
{
	enum outcome v = (enum outcome)reader_u8(r);
	uint64_t due_in_ms = note_summary(c, r);
	FAULT("retry-answer-read");
	if (v == OUTCOME_DONE)
		stats_set(c->slot, STATS_processed_at_s, (uint64_t)time(NULL));
	if (v == OUTCOME_CALLING)
		in_flight_add_retry(&p->calls, p->token, p->since_us);
	else
		throttle_note_answer(&c->throttle, p->task == TASK_RETRY, v, now_ms);
	schedule_note_answer(&c->schedule, p, v, due_in_ms, now_ms);
	workers_end_task(p);
}

static void read_worker(struct consumer *c, struct worker_process *p, uint64_t now_ms)
{
	struct frame f;
	while (workers_next_frame(p, &f)) {
		struct reader r = reader_of(f.payload);
		switch (f.type) {
		case FROM_READY:
			p->batching = (enum batching)reader_u8(&r);
			p->is_ready = true;
			p->ready_life = p->life;
			log_event(L_DEBUG, "worker_ready", LU("worker", p->index + 1));
			schedule_retry_in(&c->schedule, note_summary(c, &r), now_ms);
			break;
		case FROM_DOWN:
			workers_note_trouble(&c->workers, p, &r, now_ms);
			stats_set_error(c->slot, "%s", p->trouble);
			break;
		case FROM_OUTCOMES:
			note_outcomes(c, p, &r, now_ms);
			break;
		case FROM_CALLING:
			workers_end_task(p);
			break;
		case FROM_CALLS:
			note_calls(c, p, &r, now_ms);
			break;
		case FROM_RETRY_CALL:
			note_retry_call(c, p, &r, now_ms);
			break;
		case FROM_TAKEN:
			p->parked_id = (int64_t)reader_u64(&r);
			p->token = (int64_t)reader_u64(&r);
			p->is_delayed = reader_u8(&r) >= LANE_AWAITED;
			if (p->is_delayed)
				breaker_try(&c->throttle.breaker);
			schedule_retry_in(&c->schedule, 0, now_ms); /* there may be more */
			FAULT("retry-noted");
			break;
		case FROM_DELAYED:
			throttle_note_delayed(&c->throttle, (enum outcome)reader_u8(&r), now_ms);
			break;
		case FROM_SUMMARY:
			note_answer(c, p, &r, now_ms);
			break;
		case FROM_PAUSE:
			pause_note_operator(&c->pause, f.payload, now_ms);
			break;
		case FROM_OFFSET:
			note_position(c, &r);
			break;
		case FROM_START:
			c->connection.start.time_s = reader_u64(&r);
			c->connection.start.is_end = reader_u8(&r) != 0;
			break;
		case FROM_AT_RISK:
			probation_note_risk(&c->throttle.probation);
			break;
		case FROM_HELD_BACK:
			throttle_note_refusal(&c->throttle, &r, now_ms);
			/* A retry that is refused would not hold back the deliveries. */
			c->schedule.was_retry = true;
			break;
		case FROM_LEAVING:
			p->is_ready = false;
			break;
		default:
			break;
		}
	}
}

static void read_workers(struct consumer *c, uint64_t now_ms)
{
	for (uint32_t i = 0; i < c->workers.n; i++) {
		struct worker_process *p = &c->workers.all[i];
		if (!p->is_alive || p->watch.noted == 0)
			continue;
		workers_serve(p);
		read_worker(c, p, now_ms);
	}
}

/* ---- from the supervisor --------------------------------------------------------------------- */

static void note_death(struct consumer *c, const struct control *m, uint64_t now_ms)
{
	struct worker_process *p = workers_find(&c->workers, m->index, m->life);
	if (p == NULL)
		return;
	FAULT("worker-gone");
	workers_read_rest(p);
	read_worker(c, p, now_ms);
	large_note_death(&c->large, p);
	if (p->is_delayed)
		throttle_note_delayed(&c->throttle, OUTCOME_CRASHED, now_ms);
	breaker_undecided(&c->throttle.breaker);
	const struct death death = death_of(p, m, c->config->handler_timeout_ms);
	schedule_end_batch(&c->schedule, p, true, false, clock_us());
	for (size_t i = 0; p->task != TASK_CALLS && i < p->n_deliveries; i++) {
		struct delivery *d = window_find(&c->window, &p->deliveries[i]);
		if (d == NULL || d->state != DELIVERY_RUNNING)
			continue;
		if (d->is_large)
			give_back_large(c, d);
		else
			death_charge(&death, &c->window, d, clock_ms());
	}
	schedule_note_death(&c->schedule, p, death.timed_out, death.detail, now_ms);
	for (struct delivery_ref ref; in_flight_take(&p->calls, &ref);) {
		struct delivery *d = window_find(&c->window, &ref);
		if (d != NULL && d->state == DELIVERY_RUNNING)
			window_call_lost(&c->window, d);
	}
	workers_disconnect(p);
}

static void begin_drain(struct consumer *c, uint64_t timeout_ms, uint64_t now_ms)
{
	if (c->is_draining)
		return;
	c->is_draining = true;
	c->drain_until_ms = now_ms + timeout_ms;
	c->drain_tag = c->window.next_tag;
	log_event(L_INFO, "draining", LU("held", c->window.n_held),
		LU("running", c->window.n_running), LU("timeout_ms", timeout_ms));
}

/* Only a worker that is ready is ended.  Another one may still have to tell the database that an
 * attempt did not count. */
static void replace_worker(struct consumer *c, const struct control *m)
{
	struct worker_process *p = &c->workers.all[m->index];
	struct control_answer answer = {.index = m->index, .life = m->life};
	p->must_leave = p->is_alive && p->life == m->life;
	if (p->ready_life > m->life)
		answer.progress = CONTROL_REPLACED;
	else if (p->down_life > m->life)
		answer.progress = CONTROL_FAILED;
	else if (p->task != TASK_NONE || p->calls.n != 0)
		answer.progress = CONTROL_BUSY;
	else if (c->connection.origin_number == 0 && c->connection.error[0] != '\0')
		answer.progress = CONTROL_NO_BROKER;
	(void)snprintf(answer.trouble, sizeof answer.trouble, "%.*s",
		(int)sizeof answer.trouble - 1,
		answer.progress == CONTROL_NO_BROKER ? c->connection.error : p->trouble);
	(void)control_send_answer(c->control_fd, &answer);
}

/* False: the supervisor is gone. */
static bool read_supervisor(struct consumer *c, uint64_t now_ms)
{
	struct control m;
	int with_fd, got = 0;
	/* The supervisor did not send this signal, and will start us again. */
	if (c->stop_requested)
		begin_drain(c, 10000, now_ms);
	if (watch_take(&c->control) == 0)
		return true;
	while ((got = control_receive(c->control_fd, &m, &with_fd)) == 1) {
		switch ((enum control_kind)m.kind) {
		case CONTROL_WORKER:
			workers_connect(&c->workers, m.index, m.life, with_fd, c->event);
			break;
		case CONTROL_GONE:
			note_death(c, &m, now_ms);
			break;
		case CONTROL_DRAIN:
			begin_drain(c, m.timeout_ms, now_ms);
			break;
		case CONTROL_REPLACE:
			replace_worker(c, &m);
			break;
		}
	}
	return got == 0;
}

/* ---- to the workers -------------------------------------------------------------------------- */

/* Messages of one entity stay together, so that other entities are left for other workers.  Those
 * near the limit are parked, and their acks must not wait for a handler. */
static void give_batch(
	struct consumer *c, struct worker_process *p, struct delivery *d, uint32_t limit)
{
	uint64_t bytes = 0;
	const uint8_t near_limit = d->flags & ITEM_NEAR_LIMIT;
	workers_begin_batch(p);
	do {
		const struct item item = window_item(&c->window, d);
		bytes += d->item.size;
		workers_add_item(p, &item, buf_bytes(&d->item));
		window_take(&c->window, d);
		d = window_follower(d);
		d = d != NULL ? d : c->window.ready;
	} while (d != NULL && p->n_deliveries < limit && !d->must_park &&
		(d->flags & (ITEM_ALONE | ITEM_NEAR_LIMIT)) == near_limit &&
		bytes + d->item.size <= c->config->batch_bytes);
	workers_end_batch(p);
}

/* Of an entity only the oldest message is ready, and no follower goes with it. */
static void give_calls(struct consumer *c, struct worker_process *p, uint32_t limit)
{
	struct delivery *d = c->window.ready;
	uint64_t bytes = 0;
	workers_begin_calls(p);
	do {
		const struct item item = window_item(&c->window, d);
		bytes += d->item.size;
		workers_add_call(p, &item, buf_bytes(&d->item));
		window_take(&c->window, d);
		d = c->window.ready;
	} while (d != NULL && p->n_deliveries < limit && !d->must_park &&
		(d->flags & (ITEM_SOLO | ITEM_NEAR_LIMIT)) == 0 &&
		bytes + d->item.size <= c->config->batch_bytes);
	workers_end_calls(p);
}

static void give_parking(struct consumer *c, struct worker_process *p, struct delivery *d)
{
	const struct item item = window_item(&c->window, d);
	workers_park(p, &item, buf_bytes(&d->item), d->park_reason, d->park_detail);
	window_take(&c->window, d);
	if (d->is_large)
		large_begin(&c->large, p);
}

static void give_task(struct consumer *c, struct worker_process *p)
{
	struct schedule_facts facts = schedule_facts_of(c, p->batching);
	facts.calls = p->calls.n != 0 ? &p->calls : NULL;
	const struct assignment a = schedule_next(&c->schedule, &facts);
	if (a.first != NULL)
		breaker_try(&c->throttle.breaker);
	switch (a.task) {
	case TASK_NONE:
		return;
	case TASK_BATCH:
		give_batch(c, p, a.first, a.limit);
		break;
	case TASK_CALLS:
		give_calls(c, p, a.limit);
		break;
	case TASK_PARK:
		give_parking(c, p, a.first);
		break;
	case TASK_RETRY:
		workers_retry(p, a.last);
		break;
	case TASK_CRASH:
		workers_count_crash(p, a.crash);
		break;
	case TASK_SUMMARY:
		workers_summarize(p, c->window.n_held != 0);
		break;
	}
	schedule_note_given(&c->schedule, p, &a, facts.exact_us);
	workers_send(p);
	FAULT("work-sent");
}

/* Returns when to call it again, if no event comes before. */
static uint64_t give_work(struct consumer *c, uint64_t now_ms)
{
	uint64_t next = window_wake(&c->window, now_ms);
	for (uint32_t i = 0; i < c->workers.n; i++) {
		struct worker_process *p = &c->workers.all[i];
		workers_send_origin(p, c->connection.origin_number, &c->connection.origin);
		if (workers_is_free(p) && !p->must_leave)
			give_task(c, p);
		else if (workers_is_free(p) && p->calls.n == 0)
			workers_dismiss(p);
	}
	if (workers_count(&c->workers).free == 0)
		return next;
	return earlier(next, schedule_next_ms(&c->schedule, now_ms));
}

/* ---- back to the broker ---------------------------------------------------------------------- */

static uint64_t settle(struct consumer *c, uint64_t now_ms, uint64_t hold_ms)
{
	enum settlement how;
	uint64_t tag, wait_ms, before = c->window.n_decided;
	bool multiple;
	while (window_next_settlement(
		&c->window, now_ms, hold_ms, &how, &tag, &multiple, &wait_ms)) {
		if (how == SETTLEMENT_ACK)
			connection_ack(&c->connection, tag, multiple);
		else if (how == SETTLEMENT_NACK)
			connection_nack(&c->connection, tag);
		else
			connection_reject(&c->connection, tag);
	}
	stats_add(c->slot, STATS_acked, before - c->window.n_decided);
	return wait_ms != UINT64_MAX ? now_ms + wait_ms : UINT64_MAX;
}

/* ---- the loop -------------------------------------------------------------------------------- */

static void report(struct consumer *c)
{
	const struct pause_facts state = pause_facts_of(c);
	const struct report_facts facts = {
		.n_queued = connection_queue_depth(&c->connection),
		.running_us = workers_longest_task_us(&c->workers, c->now_us),
		.last_batch_us = c->schedule.last_batch_us,
	};
	report_step(&c->report, &c->pause, &state, &facts);
}

/* Whether the process may end: no worker has a task or a call, or the time of the drain is over. */
static bool is_drained(const struct consumer *c, uint64_t now_ms)
{
	if (!c->is_draining)
		return false;
	if (now_ms >= c->drain_until_ms)
		return true;
	const struct schedule_facts facts = schedule_facts_of(c, BATCHING_TOGETHER);
	if (facts.workers.busy + facts.workers.calls != 0 || schedule_must_park_in_drain(&facts))
		return false;
	bool is_arriving = c->intake.receive.state != RECEIVE_NONE ||
		c->connection.state == CONNECTION_CANCELLING;
	return !is_arriving || !may_read(c);
}

static uint64_t next_step_ms(const struct consumer *c, uint64_t now_ms)
{
	uint64_t next = now_ms + STEP_EVERY_MS;
	if (c->has_more)
		return now_ms;
	if (should_delay_reading(c, now_ms))
		next = c->connection.last_read_ms + READ_EVERY_MS;
	next = earlier(next, pause_next_ms(&c->pause, now_ms));
	next = earlier(next, throttle_next_ms(&c->throttle, now_ms));
	return earlier(next, connection_next_ms(&c->connection, now_ms));
}

/* Returns when to run the next step, if no event comes before. */
static uint64_t step(struct consumer *c, uint64_t now_ms)
{
	read_workers(c, now_ms);
	if (!c->is_draining)
		connection_open(&c->connection, now_ms);
	receive_messages(c, now_ms);
	stream_expect_mark(&c->stream, &c->connection, now_ms);
	give_back_if_held_long(c, now_ms);
	update_probation(c, now_ms);
	/* While draining we do not cancel: the next single active consumer would begin before the
	 * queue has our messages back.  Closing the connection does both at once. */
	if (!c->is_draining)
		consume_or_pause(c, now_ms);
	connection_check(&c->connection, c->window.n_held == 0, now_ms);
	forget_if_connection_ended(c);
	uint64_t next = give_work(c, now_ms);
	uint64_t hold_ms = c->is_draining ? 0 : window_ack_hold_ms(&c->window, c->config->prefetch);
	next = earlier(next, settle(c, now_ms, hold_ms));
	report(c);
	return earlier(next, next_step_ms(c, now_ms));
}

static int run(struct consumer *c)
{
	for (;;) {
		uint64_t now = (c->now_us = clock_us()) / 1000;
		if (!read_supervisor(c, now))
			return EX_UNAVAILABLE;
		uint64_t next = step(c, now);
		if (is_drained(c, now))
			return EX_OK;
		if (sd_event_run(c->event, next > now ? (next - now) * 1000 : 0) < 0)
			return EX_OSERR;
	}
}

static int on_signal(sd_event_source *source, const struct signalfd_siginfo *si, void *arg)
{
	struct consumer *c = arg;
	(void)source;
	(void)si;
	c->stop_requested = true;
	return 0;
}

static bool begin(struct consumer *c)
{
	const struct config_consumer *config = c->config;
	sigset_t signals;
	(void)sigemptyset(&signals);
	(void)sigaddset(&signals, SIGTERM);
	(void)sigaddset(&signals, SIGINT);
	(void)sigprocmask(SIG_BLOCK, &signals, NULL);
	memory_keep();
	stats_set(c->slot, STATS_parked, STATS_UNKNOWN);
	bool needs_copies = config->reply || config->stream || config->is_traced ||
		config->dedup != DEDUP_INBOX || config_has_routes(config) ||
		config->reads_routing_key;
	window_init(&c->window, needs_copies ? NULL : &config->defaults.fingerprint);
	throttle_init(&c->throttle, config, c->slot, clock_ms());
	schedule_init(&c->schedule, config);
	large_init(&c->large, &c->intake.receive, config->broker);
	workers_init(
		&c->workers, config->workers, dispatch_largest_batch(config->defaults.batch_max));
	if (sd_event_new(&c->event) < 0 ||
		sd_event_add_signal(c->event, NULL, SIGTERM, on_signal, c) < 0 ||
		sd_event_add_signal(c->event, NULL, SIGINT, on_signal, c) < 0)
		return false;
	watch_begin(&c->control, c->event, c->control_fd);
	connection_init(&c->connection, config, c->slot, c->event);
	return true;
}

static void end(struct consumer *c)
{
	watch_end(&c->control);
	workers_done(&c->workers);
	schedule_done(&c->schedule);
	window_done(&c->window);
	receive_done(&c->intake.receive);
	c->event = sd_event_unref(c->event);
	(void)close(c->control_fd);
}

int consumer_main(const struct config_consumer *config, int control_fd, struct stats_slot *slot)
{
	struct consumer c = {
		.config = config,
		.slot = slot,
		.control_fd = control_fd,
		.intake = {.config = config,
			.slot = slot,
			.window = &c.window,
			.stream = &c.stream,
			.probation = &c.throttle.probation,
			.receive = {.config = config}},
		.stream = {.queue = config->queue, .slot = slot},
		.pause = {.queue = config->queue, .slot = slot},
		.report = {.config = config, .slot = slot},
	};
	int code = begin(&c) ? run(&c) : EX_OSERR;
	give_back_all(&c, clock_ms());
	log_event(L_INFO, "stopped", LU("delivered", stats_get(slot, STATS_delivered)),
		LU("acked", stats_get(slot, STATS_acked)));
	if (!connection_done(&c.connection))
		_exit(code);
	end(&c);
	return code;
}
