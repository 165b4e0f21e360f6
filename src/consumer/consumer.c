/* SPDX-License-Identifier: MIT */
/* The loop of a consumer process.  Events only wake it.  Each time it runs one step, which does
 * everything that can be done now: read from the broker, give messages to workers, read their
 * outcomes, settle deliveries. */
#include "consumer/consumer.h"

#include "base/clock.h"
#include "base/fd.h"
#include "base/log.h"
#include "config/route.h"
#include "consumer/internal.h"
#include "stats/looks.h"

#include <errno.h>
#include <stdio.h>
#include <sys/param.h>
#include <sysexits.h>

enum {
	STEP_EVERY_MS = 1000,
	WAIT_LOG_EVERY_MS = 60000,
	NEW_WORKER_MS = 5000, /* A drain waits so long for a worker that can count a crash. */
	OUTCOME_MS =
		15000, /* Gives a worker time to end a late program and to store the outcome. */
};

/* The last program of a batch begins within batch.time. */
uint64_t consumer_overtime_ms(const struct config_consumer *config)
{
	const uint64_t batch_ms = (uint64_t)config->batch_time_ms + config->handler_timeout_ms;
	return config->has_real_commits ? batch_ms + OUTCOME_MS : 0;
}

/* ---- from the supervisor --------------------------------------------------------------------- */

static void begin_drain(struct consumer *c, uint64_t timeout_ms, uint64_t now_ms)
{
	if (c->is_draining)
		return;
	c->is_draining = true;
	c->drain_until_ms = now_ms + timeout_ms;
	c->drain_log_at_ms = now_ms + STEP_EVERY_MS;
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

/* One that was never ready has nothing to tell the database. */
static void spare_worker(struct consumer *c, const struct control *m)
{
	struct worker_process *p = workers_find(&c->workers, m->index, m->life);
	if (p == NULL || !p->is_alive)
		return;
	p->must_leave = true;
	p->trouble[0] = '\0';
	if (p->ready_life != p->life)
		workers_dismiss(p);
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
			if (with_fd < 0) /* The kernel drops it if we have no room. */
				log_lack_and_exit("talking to a worker", EMFILE);
			workers_connect(&c->workers, m.index, m.life, with_fd, c->event);
			break;
		case CONTROL_GONE:
			from_workers_note_death(c, &m, with_fd, now_ms);
			auto_fd(&with_fd);
			break;
		case CONTROL_DRAIN:
			begin_drain(c, m.timeout_ms, now_ms);
			break;
		case CONTROL_REPLACE:
			replace_worker(c, &m);
			break;
		case CONTROL_SPARE:
			spare_worker(c, &m);
			break;
		case CONTROL_TRY:
			limits_start_afresh(&c->limits);
			break;
		}
	}
	return got == 0;
}

/* ---- the loop -------------------------------------------------------------------------------- */

/* Returns how much longer the drain waits for workers that may be running a program with real
 * commits, or 0 if it waits for none. */
static uint64_t program_wait_ms(const struct consumer *c, uint64_t now_ms)
{
	const uint64_t overtime_ms = consumer_overtime_ms(c->config);
	const uint64_t until_ms = c->drain_until_ms + overtime_ms;
	if (overtime_ms == 0 || now_ms >= until_ms)
		return 0;
	for (uint32_t i = 0; i < c->workers.n; i++) {
		const struct worker_process *p = &c->workers.all[i];
		if (p->task == TASK_BATCH || p->task == TASK_RETRY)
			return until_ms - now_ms;
	}
	return 0;
}

static void log_wait(struct consumer *c, uint64_t now_ms)
{
	const uint64_t wait_ms = program_wait_ms(c, now_ms);
	if (wait_ms == 0 || now_ms < c->drain_log_at_ms)
		return;
	c->drain_log_at_ms = now_ms + WAIT_LOG_EVERY_MS;
	log_event(L_INFO, "waiting_for_programs", LU("timeout_ms", wait_ms),
		LS("next", "programs with commit: real finish first, within handler_timeout"));
}

/* Whether the process may end: no worker has a task or a call, or the time of the drain is over. */
static bool is_drained(const struct consumer *c, uint64_t now_ms)
{
	if (!c->is_draining)
		return false;
	if (now_ms >= c->drain_until_ms)
		return program_wait_ms(c, now_ms) == 0;
	const struct task_facts facts = task_facts_of(c, NULL);
	if (facts.workers.busy + facts.workers.calls != 0 || tasks_must_park_in_drain(&facts))
		return false;
	/* Until its crash is counted, a retry keeps its lease, and its group or entity waits. */
	for (const struct crash *crash = c->tasks.crashes; crash != NULL; crash = crash->next)
		if (facts.workers.ready != 0 ||
			(workers_trouble(&c->workers) == NULL &&
				now_ms < crash->at_ms + NEW_WORKER_MS))
			return false;
	if (c->window.n_decided != 0 && c->window.entry > c->window.confirmed &&
		c->journal_state.trouble[0] == '\0')
		return false;
	bool is_arriving = c->incoming.receive.state != RECEIVE_NONE ||
		c->connection.state == CONNECTION_CANCELLING;
	return !is_arriving || !facts.may_read;
}

/* Returns how many workers wait for a lock.  The observer looks only while that is needed. */
static uint32_t count_locked(struct consumer *c, uint64_t now_ms, bool is_needed)
{
	const bool is_sampled = now_ms < stats_get(c->slot, STATS_sampled_until_ms);
	if (is_needed)
		stats_set(c->slot, STATS_sampled_until_ms, now_ms + 2 * (uint64_t)STEP_EVERY_MS);
	if (is_sampled)
		return (uint32_t)stats_get(c->slot, STATS_locked_workers);
	stats_set(c->slot, STATS_locked_workers, 0);
	for (size_t i = 0; is_needed && i < c->stats->n_slots; i++)
		if (c->stats->slot[i].role == STATS_OBSERVER) /* A consumer knows no database. */
			looks_ring(&c->stats->slot[i]);
	return 0;
}

/* A worker that waits for `rate`, a pause or a full batch is free, so then there is no backlog. The
 * supervisor looks at the counters after any signal of a child. */
static void choose_workers(
	struct consumer *c, const struct limit_facts *f, const struct limit *limit)
{
	const struct worker_counts *n = &f->workers;
	const bool has_work =
		c->window.ready != NULL || (c->tasks.is_behind && !limit->holds_retries);
	const bool is_full = config_is_concurrent(c->config)
		? n->free == 0 || n->calls >= n->ready * c->config->concurrency
		: n->free == 0;
	const bool is_saturated = has_work && is_full && n->ready != 0;
	const uint32_t locked = count_locked(c, f->now_ms, is_saturated && n->ready > 1);
	const uint32_t wanted = scaling_decide(&c->scaling,
		&(struct scaling_facts){.now_us = f->exact_us,
			.ready = n->ready,
			.working = workers_working(n),
			.locked = locked,
			.is_saturated = is_saturated});
	c->tasks.dispatch.n_workers = MAX(n->ready, 1);
	if (wanted == stats_get(c->slot, STATS_workers))
		return;
	log_event(L_DEBUG, "workers_wanted", LU("workers", wanted));
	stats_set(c->slot, STATS_workers, wanted);
	(void)kill(getppid(), SIGCHLD);
}

/* A consumer that no limit holds back, and that the broker has accepted, may still do no work. */
static struct limit_reason reason_to_show(
	const struct consumer *c, struct limit_reason of_limit, bool is_accepted)
{
	const bool is_idle = c->connection.state == CONNECTION_IDLE;
	if (of_limit.text == NULL && is_idle && c->standby.trouble != NULL)
		return (struct limit_reason){CONSUMER_CONNECTING, c->standby.trouble};
	if (of_limit.text == NULL && is_idle && c->standby.is_on)
		return (struct limit_reason){CONSUMER_STANDBY,
			"`order` allows one consumer, and the queue has another one"};
	if (of_limit.text != NULL || !is_accepted)
		return of_limit;
	if (c->journal_state.trouble[0] != '\0')
		return (struct limit_reason){CONSUMER_NO_WORKER, c->journal_state.trouble};
	const char *trouble = stream_trouble(&c->stream);
	return trouble != NULL ? (struct limit_reason){CONSUMER_CONNECTING, trouble} : of_limit;
}

/* Returns when to run the next step, if no event comes before. */
static uint64_t step(struct consumer *c, uint64_t now_ms)
{
	from_workers_read(c, now_ms);
	if (c->is_draining)
		log_wait(c, now_ms);
	else
		connection_open(&c->connection, now_ms);
	deliveries_receive(c, now_ms);
	stream_expect_mark(&c->stream, &c->connection, now_ms);
	if (c->config->stream)
		stream_watch_growth(&c->stream, &c->connection, c->window.n_held == 0, now_ms);
	deliveries_request(c, now_ms);
	connection_check(&c->connection, c->window.n_held == 0, now_ms);
	deliveries_forget_if_lost(c);
	uint64_t next = to_workers_give_tasks(c, now_ms);
	uint64_t hold_ms =
		c->is_draining ? 0 : window_ack_hold_ms(&c->window, c->tasks.dispatch.prefetch);
	if (c->journal != NULL) {
		if (workers_count(&c->workers).ready != 0)
			journal_allow(c->journal);
		journal_step(c->journal, &c->journal_state);
		c->window.confirmed = c->journal_state.confirmed;
	}
	if (!c->resize.holds_acks)
		next = earlier(next, deliveries_settle(c, now_ms, hold_ms));
	next = earlier(next, if_future(now_ms, c->resize.next_ms));
	next = earlier(next, if_future(now_ms, c->standby.next_ms));

	const struct limit_facts facts = limit_facts_of(c);
	const struct limit limit = limits_strictest(&c->limits, &facts);
	if (config_least_workers(c->config) != c->config->workers)
		choose_workers(c, &facts, &limit);
	const struct status_facts shown = {
		.reason = reason_to_show(c, limit.reason, facts.is_accepted),
		.is_draining = c->is_draining,
		.n_queued = connection_queue_depth(&c->connection),
		.running_us = workers_longest_task_us(&c->workers, c->now_us),
		.last_batch_us = c->tasks.last_batch_us,
		.oldest_ms = c->window.by_tag != NULL ? c->window.by_tag->received_at_us / 1000
						      : UINT64_MAX,
		.has_room = c->window.n_held <= c->tasks.dispatch.prefetch / 2 &&
			c->window.bytes <= c->config->prefetch_bytes / 2,
		.is_shared = !c->config->stream && c->connection.mq != NULL &&
			mq_consumers(c->connection.mq) > 1,
	};
	status_update(&c->status, &facts, &shown);

	next = earlier(next, limit.until_ms);
	next = earlier(next, deliveries_next_ms(c, now_ms));
	next = earlier(next, connection_next_ms(&c->connection, now_ms));
	return earlier(next, now_ms + STEP_EVERY_MS);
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

static void begin(struct consumer *c, struct witness *witness)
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
	limits_init(&c->limits, config, c->slot, clock_ms());
	tasks_init(&c->tasks, config);
	scaling_init(&c->scaling, config_least_workers(config), config->workers,
		config_is_concurrent(config) ? config->concurrency : 1);
	large_init(&c->large, &c->incoming.receive, config->broker);
	workers_init(
		&c->workers, config->workers, dispatch_largest_batch(config->defaults.batch_max));
	if (sd_event_new(&c->event) < 0 ||
		sd_event_add_signal(c->event, NULL, SIGTERM, on_signal, c) < 0 ||
		sd_event_add_signal(c->event, NULL, SIGINT, on_signal, c) < 0)
		log_lack_and_exit("waiting for events", errno);
	watch_begin(&c->control, c->event, c->control_fd);
	connection_init(&c->connection, config, c->slot, c->event);
	c->journal = journal_begin(config, witness, c->event);
}

static void end(struct consumer *c)
{
	watch_end(&c->control);
	workers_done(&c->workers);
	tasks_done(&c->tasks);
	limits_done(&c->limits);
	window_done(&c->window);
	receive_done(&c->incoming.receive);
	c->event = sd_event_unref(c->event);
	(void)close(c->control_fd);
}

int consumer_main(const struct config_consumer *config, int control_fd, struct stats *stats,
	struct stats_slot *slot, struct witness *witness)
{
	struct consumer c = {
		.config = config,
		.stats = stats,
		.slot = slot,
		.control_fd = control_fd,
		.incoming = {.config = config,
			.slot = slot,
			.window = &c.window,
			.stream = &c.stream,
			.slow_start = &c.limits.slow_start,
			.delivery_limit = &c.connection.limit.deliveries,
			.receive = {.config = config}},
		.stream = {.queue = config->queue, .slot = slot},
		.status = {.config = config, .slot = slot},
	};
	begin(&c, witness);
	limits_watch_routes(&c.limits, stats);
	confirmed_begin(c.slot);
	const int code = run(&c);
	deliveries_give_back(&c, clock_ms());
	deliveries_forget_if_lost(&c);
	for (const struct crash *crash = c.tasks.crashes; crash != NULL; crash = crash->next)
		log_event(L_WARNING, "crash_not_counted", LS("detail", crash->detail),
			LS("next", "the message and its group wait until its lease is over"));
	log_event(L_INFO, "stopped", LU("delivered", stats_get(slot, STATS_delivered)),
		LU("acked", stats_get(slot, STATS_acked)));
	if (!connection_done(&c.connection) || !journal_end(c.journal))
		_exit(code);
	end(&c);
	return code;
}
