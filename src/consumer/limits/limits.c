/* SPDX-License-Identifier: MIT */
/* Finds the strictest of all limits, and logs and counts the changes of their causes. */
#include "consumer/limits/limits.h"

#include "base/fd.h"
#include "base/log.h"

#include <stdio.h>
#include <sys/param.h>

enum { HOLD_LOG_EVERY_MS = 60000 }; /* A busy service could otherwise flood the log. */
enum { SEVERAL_GROUPS = 3 };

void limits_init(struct limits *t, const struct config_consumer *config, struct stats_slot *slot,
	uint64_t now_ms)
{
	const uint32_t failures = config->breaker_failures;
	*t = (struct limits){
		.config = config,
		.slot = slot,
		.pause = {.queue = config->queue, .slot = slot},
		.breaker = {.limit = failures != 0 ? failures : BREAKER_FAILURES,
			.crash_limit = BREAKER_FIRST_CRASHES,
			.pause_ms = config->breaker_pause_ms,
			.max_parked = config->parked_max},
		.backpressure = {.n_workers = config_side_by_side(config),
			.has_calls = config_is_concurrent(config),
			.cap_ms = config->breaker_pause_ms,
			.timeout_ms = config->broker->consumer_timeout_ms},
		.slow_start = {.prefetch = (uint16_t)config->prefetch,
			.n_workers = (uint16_t)config->workers,
			.keeps_order =
				config_side_by_side(config) == 1 || config_is_ordered(config),
			.started_ms = now_ms},
	};
	stats_set(slot, STATS_broken_since_ms, 0);
	rate_limit_init(&t->rate_limit, config->rate);
	pace_init(&t->pace, config);
}

void limits_done(struct limits *t)
{
	free(t->routes);
}

/* ---- the breakers of the routes -------------------------------------------------------------- */

static void try_routes_now(struct limits *t)
{
	for (size_t i = 0; t->routes != NULL && i < t->config->n_routes; i++)
		t->routes[i].breaker->try_at_ms = 0;
}

/* They stay open over a reload, which may not have fixed anything. */
void limits_watch_routes(struct limits *t, struct stats *stats)
{
	t->routes = xcalloc(t->config->n_routes, sizeof *t->routes);
	for (size_t i = 0; i < t->config->n_routes; i++)
		t->routes[i].breaker =
			stats_breaker_find(stats, t->slot, t->config->routes[i]->name);
	try_routes_now(t);
}

static void note_route(struct limits *t, struct route_watch *r, const char *name)
{
	const bool is_open = stats_breaker_is_open(r->breaker);
	if (is_open == r->is_open)
		return;
	r->is_open = is_open;
	if (is_open)
		log_event(L_WARNING, "breaker_open", LS("queue", t->config->queue),
			LS("route", name),
			LS("next", "failures do not count as attempts until a message is done"));
	else
		log_event(
			L_INFO, "breaker_closed", LS("queue", t->config->queue), LS("route", name));
}

static void update_routes(struct limits *t, uint64_t now_ms)
{
	AUTO(buf) struct buf names = {0};
	size_t n = 0;
	for (size_t i = 0; t->routes != NULL && i < t->config->n_routes; i++) {
		const char *name = t->config->routes[i]->name;
		note_route(t, &t->routes[i], name);
		if (!t->routes[i].is_open || now_ms >= t->routes[i].breaker->shown_until_ms)
			continue;
		if (name != NULL)
			buf_addf(&names, "%s \"%s\"", n == 0 ? "" : ",", name);
		n++;
	}
	t->open_routes[0] = '\0';
	if (n != 0)
		(void)snprintf(t->open_routes, sizeof t->open_routes,
			"the messages%s%.300s fail one after another, and wait without using "
			"attempts",
			names.size == 0  ? ""
				: n == 1 ? " of the route"
					 : " of the routes",
			buf_str(&names));
}

/* It limits nothing here, because only a worker knows the route of a message. */
static struct limit limit_of_routes(const struct limits *t, const struct limit_facts *f)
{
	struct limit l = NO_LIMIT;
	if (t->open_routes[0] != '\0' && f->is_open)
		l.reason = (struct limit_reason){CONSUMER_BREAKER_OPEN, t->open_routes};
	return l;
}

/* ---- the other limits ------------------------------------------------------------------------ */

/* While the breaker is open, the consumer asks for one message at a time, so that the other
 * messages are not redelivered again and again.  A stream counts no deliveries.  The first attempt
 * of a delayed message is held back like a delivery.  Deliveries of groups are still parked, so
 * that a group that works gets its turn. */
static struct limit limit_of_breaker(const struct limits *t, const struct limit_facts *f)
{
	struct limit l = NO_LIMIT;
	if (!t->breaker.is_open)
		return l;
	const bool may_try = breaker_lets_through(&t->breaker, f->now_ms);
	l.last_lane = may_try ? LANE_DELAYED : LANE_RETRY;
	l.room = 1;
	if (!config_has_groups(t->config)) {
		l.deliveries = may_try ? ALLOW_ALL : ALLOW_NEAR_LIMIT;
		if (!t->config->stream)
			l.prefetch = may_try && f->n_to_do == 0 ? 1 : 0;
		l.is_tentative = l.holds_widening = true;
	}
	l.until_ms = if_future(f->now_ms, breaker_next_ms(&t->breaker));
	if (f->is_open)
		l.reason = (struct limit_reason){CONSUMER_BREAKER_OPEN,
			"messages were parked one after another, so one is tried at a time"};
	return l;
}

/* A worker has at most `concurrency` calls, whose messages take an eighth of worker.memory_max. */
static struct limit limit_of_concurrency(
	const struct config_consumer *c, const struct limit_facts *f)
{
	struct limit l = NO_LIMIT;
	if (f->calls != NULL)
		l.room = f->calls->bytes < c->memory_max / 8 ? c->concurrency - f->calls->n : 0;
	else if (config_is_concurrent(c))
		l.room = c->concurrency;
	if (l.room == 0)
		l.deliveries = ALLOW_WAITING;
	return l;
}

/* The janitor counts the messages that wait for their groups, and the consumer updates the count.
 */
static bool are_groups_full(const struct limits *t)
{
	const uint32_t most = t->config->group.max_waiting;
	return config_has_groups(t->config) &&
		stats_get(t->slot, STATS_group_waiting) >= (most != 0 ? most : GROUP_MAX_WAITING);
}

static struct limit limit_of_groups(const struct limits *t)
{
	struct limit l = NO_LIMIT;
	if (are_groups_full(t)) {
		l.deliveries = ALLOW_LARGE;
		l.reason = (struct limit_reason){CONSUMER_HELD_BACK,
			"group.max_waiting is reached, so new messages of all groups stay in the "
			"queue"};
	}
	return l;
}

struct limit limits_strictest(const struct limits *t, const struct limit_facts *f)
{
	/* The order of the limits matters: the status shows the first one that has a reason. */
	const struct limit all[] = {
		limit_of_operator(&t->pause, f),
		limit_of_gap(&t->pause, f),
		limit_of_parked_max(t->breaker.is_full, f),
		limit_of_outage(&t->pause, f),
		limit_of_breaker(t, f),
		limit_of_slow_start(&t->slow_start, f),
		limit_of_backpressure(&t->backpressure, f),
		limit_of_groups(t),
		limit_of_routes(t, f),
		limit_of_rate(&t->rate_limit, f),
		limit_of_concurrency(t->config, f),
		limit_of_pace(&t->pace, f),
	};
	struct limit l = NO_LIMIT;
	for (const struct limit *x = all; x < all + sizeof all / sizeof all[0]; x++) {
		l.deliveries = MIN(l.deliveries, x->deliveries);
		l.room = MIN(l.room, x->room);
		l.holds_retries |= x->holds_retries;
		l.last_lane = MIN(l.last_lane, x->last_lane);
		l.prefetch = MIN(l.prefetch, x->prefetch);
		l.cap = MIN(l.cap, x->cap);
		l.is_all_or_none |= x->is_all_or_none;
		l.holds_widening |= x->holds_widening;
		l.is_tentative |= x->is_tentative;
		l.until_ms = earlier(l.until_ms, x->until_ms);
		if (l.reason.text == NULL)
			l.reason = x->reason;
	}
	if (l.is_all_or_none && l.prefetch != 0)
		l.prefetch = (uint16_t)t->config->prefetch;
	return l;
}

/* ---- events ---------------------------------------------------------------------------------- */

enum pause_action limits_update(struct limits *t, const struct limit_facts *f, bool is_draining)
{
	slow_start_update(&t->slow_start, f);
	update_routes(t, f->now_ms);
	/* A drain does not cancel the consumer: the next single active consumer would begin before
	 * the queue has our messages back.  Closing the connection does both at once. */
	const enum pause_action action =
		is_draining ? PAUSE_WAIT : pause_update(&t->pause, t->breaker.is_full, f);
	/* Deliveries that cannot be parked would meet the broker's timeout again and again. */
	return action == PAUSE_NONE && !f->is_consuming && are_groups_full(t) ? PAUSE_WAIT : action;
}

static void note_done(struct limits *t, uint64_t tag)
{
	stats_set(t->slot, STATS_failed_in_row, 0);
	if (!breaker_succeeded(&t->breaker, tag))
		return;
	log_event(L_INFO, "breaker_closed", LS("queue", t->config->queue));
	stats_set(t->slot, STATS_broken_since_ms, 0);
}

void limits_start_afresh(struct limits *t)
{
	try_routes_now(t);
	breaker_reset(&t->breaker);
	stats_set(t->slot, STATS_broken_since_ms, 0);
}

/* Only an operator may shorten the delays of the messages that have failed meanwhile. */
void limits_note_resumed(struct limits *t, int64_t resumed_at, bool is_first)
{
	uint64_t since_ms = t->breaker.is_open ? t->breaker.since_ms : UINT64_MAX;
	const bool is_new = resumed_at != t->resumed_at && !is_first;
	t->resumed_at = resumed_at;
	if (!is_new)
		return;
	for (size_t i = 0; t->routes != NULL && i < t->config->n_routes; i++)
		if (t->routes[i].is_open)
			since_ms = MIN(since_ms, t->routes[i].breaker->since_ms);
	t->wake_since_ms = since_ms != UINT64_MAX ? since_ms : 0;
	limits_start_afresh(t);
}

void limits_note_delivery_task(struct limits *t)
{
	if (!config_has_groups(t->config))
		breaker_try(&t->breaker);
}

static bool delays_on_purpose(const struct config_consumer *c)
{
	for (size_t i = 0; i < c->n_routes; i++)
		if (c->routes[i]->not_before.text != NULL || c->routes[i]->debounce.quiet_ms != 0)
			return true;
	return false;
}

/* The status also calls a consumer failing whose messages only wait behind those that fail, or
 * meet a locked table. */
static void count_failures(struct limits *t, enum outcome v)
{
	const bool is_stuck =
		v == OUTCOME_BEHIND && (t->breaker.in_row != 0 || !delays_on_purpose(t->config));
	if (is_stuck || outcome_traits[v].is_failure || v == OUTCOME_OWN_FAILURE ||
		v == OUTCOME_SET_BACK || v == OUTCOME_UNCOUNTED)
		stats_add(t->slot, STATS_failed_in_row, 1);
}

void limits_note_outcome(struct limits *t, uint64_t tag, enum outcome v, uint64_t now_ms)
{
	count_failures(t, v);
	if (v == OUTCOME_DONE) {
		note_done(t, tag);
	} else if (!outcome_traits[v].is_failure) {
		t->breaker.parked += outcome_traits[v].adds_parked;
		/* With groups, only parked messages test the breaker. */
		if (tag == 0 || !config_has_groups(t->config))
			breaker_undecided(&t->breaker);
		if (v == OUTCOME_QUEUED)
			stats_add(t->slot, STATS_group_waiting, 1);
	} else if (breaker_parked(&t->breaker, tag, now_ms)) {
		stats_set(t->slot, STATS_broken_since_ms, t->breaker.since_ms);
		stats_add(t->slot, STATS_pauses, 1);
		log_event(L_ERROR, "breaker_open", LS("queue", t->config->queue),
			LU("parked_in_a_row", t->breaker.in_row),
			LU("try_every_ms", t->breaker.pause_ms),
			LS("next", "paused; twice as many messages are tried after each pause"));
	}
}

void limits_note_delayed(struct limits *t, enum outcome v, uint64_t now_ms)
{
	const uint64_t n_waiting = stats_get(t->slot, STATS_group_waiting);
	if (n_waiting != 0 && outcome_traits[v].settles)
		stats_set(t->slot, STATS_group_waiting, n_waiting - 1);
	t->breaker.crashes += v == OUTCOME_CRASHED;
	limits_note_outcome(t, 0, v == OUTCOME_CRASHED ? OUTCOME_PARKED : v, now_ms);
	limits_check_parked(t, PARKED_NOT_COUNTED);
}

void limits_note_answer(struct limits *t, bool is_retry, enum outcome v, uint64_t now_ms)
{
	if (is_retry && v != OUTCOME_AGAIN)
		backpressure_answered(&t->backpressure, v == OUTCOME_DONE, now_ms);
	if (v == OUTCOME_DONE) {
		t->refused_groups = 0;
		note_done(t, 0);
	}
}

void limits_check_parked(struct limits *t, uint32_t counted)
{
	struct breaker *b = &t->breaker;
	if (counted != PARKED_NOT_COUNTED)
		b->parked = counted;
	stats_set(t->slot, STATS_parked, b->parked);
	if (!breaker_check_full(b))
		return;
	if (b->is_full)
		log_event(L_ERROR, "parked_full", LS("queue", t->config->queue),
			LU("parked", b->parked), LU("max", b->max_parked),
			LS("next",
				"paused until some parked messages are done, discarded or "
				"deleted"));
	else
		log_event(L_INFO, "parked_room", LS("queue", t->config->queue),
			LU("parked", b->parked), LU("max", b->max_parked));
}

void limits_note_refusal(struct limits *t, const struct notice *m, uint64_t now_ms)
{
	struct backpressure *h = &t->backpressure;
	const uint64_t until_ms =
		backpressure_refused(h, m->held_back.least_ms, m->held_back.is_repeated, now_ms);
	const uint64_t for_ms = until_ms - now_ms;
	(void)snprintf(h->reason, sizeof h->reason, "%.*s", (int)m->held_back.reason.size,
		(const char *)m->held_back.reason.data);
	stats_add(t->slot, STATS_held_back, 1);
	bool is_warning = now_ms >= t->hold_log_at_ms || for_ms >= HOLD_LOG_EVERY_MS;
	if (is_warning)
		t->hold_log_at_ms = now_ms + HOLD_LOG_EVERY_MS;
	log_event(is_warning ? L_WARNING : L_DEBUG, "held_back", LS("queue", t->config->queue),
		LS("reason", h->reason), LU("for_ms", for_ms),
		LS("next",
			"one message is tried after the backoff; this does not count as an "
			"attempt"));
}

void limits_note_group_refusal(struct limits *t, const struct notice *m, uint64_t now_ms)
{
	if (!m->held_back.is_repeated && ++t->refused_groups >= SEVERAL_GROUPS)
		limits_note_refusal(t, m, now_ms);
	else
		stats_add(t->slot, STATS_held_back, 1);
}

void limits_connection_ended(struct limits *t, bool by_internal_error, uint64_t now_ms)
{
	breaker_connection_lost(&t->breaker);
	slow_start_connection_ended(&t->slow_start, by_internal_error, now_ms);
}
