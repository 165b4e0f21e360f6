/* SPDX-License-Identifier: MIT */
/* Keeps a circuit breaker for each route, in the memory that the workers of a consumer share.  It
 * opens when the first attempts of ten messages in a row have failed, and closes at a success.
 *
 * While it is open, failures use up no attempts.  Messages still run, because nothing else can show
 * whether the handler is broken or the messages were bad.  Only a route with outside calls is tried
 * once in each pause.  The second level pauses the queue: see consumer/limits/breaker.h. */
#include "worker/features/stages.h"

#include "worker/state/parking.h"

#include <sys/param.h>

enum {
	/* Spaces the retries of an open breaker, so that many of them leave time for other work. */
	SPACING_MS = 20,
	SPACED_MOST = 10000,
	REFUSING_MS = 5000, /* A service that refuses for longer holds back only its own route. */
};

static struct stats_breaker *breaker_of(const struct worker *w, const struct config_route *route)
{
	return job_breaker(&w->jobs, route);
}

static bool is_open(const struct worker *w, const struct config_route *route)
{
	const struct stats_breaker *b = breaker_of(w, route);
	return b != NULL && stats_breaker_is_open(b);
}

static uint64_t spaced_ms(const struct stats_breaker *b, uint64_t delay_ms)
{
	return b != NULL ? MAX(delay_ms, MIN(b->in_row, SPACED_MOST) * SPACING_MS) : delay_ms;
}

/* ---- counting -------------------------------------------------------------------------------- */

/* Otherwise a few bad messages would open the breaker by their retries. */
static bool is_first_attempt(const struct job *job)
{
	return job->row.id == 0 ||
		(job->attempts == 1 && job->lane != LANE_URGENT && job->replay.id == 0);
}

static void note_trouble(struct stats_breaker *b)
{
	if (b->since_ms == 0)
		b->since_ms = clock_ms();
}

void breaker_note(const struct worker *w, const struct job *job)
{
	struct stats_breaker *b = breaker_of(w, job->route);
	if (b == NULL || !job->has_handler)
		return;
	const bool is_aside = job->outcome == OUTCOME_SET_BACK || job->outcome == OUTCOME_UNCOUNTED;
	const bool has_failed =
		job->outcome == OUTCOME_PARKED || (is_aside && stats_breaker_is_open(b));
	if (job->outcome == OUTCOME_DONE && (b->since_ms != 0 || b->in_row != 0)) {
		b->in_row = b->since_ms = 0;
	} else if (has_failed && !job->is_held && is_first_attempt(job)) {
		note_trouble(b);
		if (++b->in_row == STATS_BREAKER_FAILURES)
			b->try_at_ms = clock_ms() + w->consumer->breaker_pause_ms;
	}
	/* A duplicate, or a message that waits for an older one, has not tried anything. */
	const struct outcome_traits *v = &outcome_traits[job->outcome];
	if (job->has_turn && (v->skips_handler || v->is_duplicate || v->is_no_attempt))
		b->try_at_ms = 0;
	if (stats_breaker_is_open(b) && (has_failed || job->is_held))
		b->shown_until_ms = clock_ms() + 2 * spaced_ms(b, w->consumer->breaker_pause_ms);
}

/* ---- other routes ---------------------------------------------------------------------------- */

/* A message that waits for an open breaker must not stop routes that may work.  So it does not
 * count for the pause of the queue, and beyond half of parked.max not for that either. */
static bool is_set_aside(const struct worker *w, const struct config_route *route)
{
	const struct config_consumer *c = w->consumer;
	for (size_t i = 0; is_open(w, route) && i < c->n_routes; i++)
		if (!c->routes[i]->is_ignored && !is_open(w, c->routes[i]))
			return true;
	return false;
}

static bool is_uncounted(const struct worker *w, const struct config_route *route)
{
	const uint64_t n = consumer_gauge(w, STATS_parked); /* It lacks the present frame. */
	return is_set_aside(w, route) &&
		(n != STATS_UNKNOWN ? n : 0) + breaker_of(w, route)->in_row >=
		w->consumer->parked_max / 2;
}

void breaker_at_parking(const struct worker *w, const struct job *job, struct park *park)
{
	if (park->reason == PARK_BEHIND)
		park->is_uncounted = is_uncounted(w, job->route);
}

static void refine_waiting(const struct worker *w, struct job *job, const struct park *park)
{
	if (park->is_uncounted)
		parking_refine(job, OUTCOME_UNCOUNTED);
	else if (park->state == PARK_STATE_WAITING && is_set_aside(w, job->route))
		parking_refine(job, OUTCOME_SET_BACK);
}

/* ---- attempts -------------------------------------------------------------------------------- */

static bool is_paused(const struct worker *w)
{
	return consumer_gauge(w, STATS_broken_since_ms) != 0;
}

/* A route without retry.delays does not want its messages to wait. */
static bool saves_attempts(const struct worker *w, const struct config_route *route)
{
	return route->n_retry_delays != 0 && (is_paused(w) || is_open(w, route));
}

/* The route of an unknown message is the consumer's defaults, which may have no handler. */
bool breaker_excuses_crash(const struct worker *w, const struct config_route *route)
{
	const struct handler_traits *traits = handlers_traits(&w->handlers, route);
	if (route->commit == COMMIT_REAL || traits == NULL || traits->has_perform)
		return false; /* The attempt may have left an effect. */
	return saves_attempts(w, route);
}

/* The first attempt stays counted, to show that the message has run.  It keeps its whole delay, so
 * no message fails for good before retry.delays have passed.  A replay must be able to fail,
 * because that stops it. */
void breaker_at_failure(const struct worker *w, const struct job *job, struct park *park)
{
	const struct config_route *route = job->route;
	const struct host_item *item = job->run;
	const uint64_t pause_ms = w->consumer->breaker_pause_ms;
	if (item->outcome != HOST_RETRY || item->spares_breaker || job->wait_ms != 0 ||
		job->replay.id != 0 ||
		!(saves_attempts(w, route) || outcome_misses_object(route, item)))
		return;
	const uint64_t counted_ms = job->attempts == 1 ? park->delay_ms : 0;
	const uint32_t step = MAX(job->attempts, route->retry_immediate + 1);
	uint64_t delay_ms = MIN(pause_ms, retry_delay_ms(route, step, random_u32()));
	if (job->has_turn) /* The next turn goes to one of those that are held. */
		delay_ms = pause_ms + spaced_ms(breaker_of(w, route), 0);
	else if (is_paused(w))
		delay_ms = pause_ms;
	delay_ms = spaced_ms(breaker_of(w, route), delay_ms);
	if (!outcome_misses_object(route, item))
		delay_ms = MAX(delay_ms, counted_ms);
	park->state = PARK_STATE_WAITING;
	park->attempts = MAX(MIN(job->attempts, retry_attempts_max(route)) - 1, 1);
	park->delay_ms = MAX(delay_ms, MIN(item->delay_ms, OUTCOME_DELAY_MAX_MS));
	park->is_uncounted = is_uncounted(w, route);
}

void breaker_refine(const struct worker *w, struct job *job, const struct park *park)
{
	const struct host_item *item = job->run;
	if (item->spares_breaker)
		parking_refine(job, OUTCOME_OWN_FAILURE);
	else if (item->outcome == HOST_REJECT && !item->blames_handler && job->wait_ms == 0)
		parking_refine(job, OUTCOME_INVALID);
	else
		refine_waiting(w, job, park);
}

/* ---- outside calls --------------------------------------------------------------------------- */

bool breaker_takes_refusal(const struct worker *w, const struct job *job, uint64_t least_ms)
{
	struct stats_breaker *b = breaker_of(w, job->route);
	if (b == NULL || w->consumer->n_routes < 2 || !traits_of(w, job)->has_perform)
		return false;
	note_trouble(b);
	if (!stats_breaker_is_open(b) && clock_ms() + least_ms < b->since_ms + REFUSING_MS)
		return false;
	const uint64_t for_ms = least_ms != 0 ? least_ms : w->consumer->breaker_pause_ms;
	b->in_row = MAX(b->in_row, STATS_BREAKER_FAILURES);
	b->try_at_ms = clock_ms() + for_ms;
	b->shown_until_ms = b->try_at_ms + w->consumer->breaker_pause_ms;
	return true;
}

/* Returns whether this worker is the one that makes the call of the present pause. */
static bool take_turn(const struct worker *w, struct stats_breaker *b)
{
	uint64_t at_ms = b->try_at_ms;
	return clock_ms() >= at_ms &&
		atomic_compare_exchange_strong(
			&b->try_at_ms, &at_ms, clock_ms() + w->consumer->breaker_pause_ms);
}

static void park_held(struct worker *w, struct job *job, uint64_t delay_ms)
{
	struct park park = job_to_park(job);
	park.state = PARK_STATE_WAITING;
	park.reason = PARK_BREAKER;
	park.detail = "the circuit breaker of its route is open";
	park.attempts = job->attempts - 1;
	park.delay_ms = delay_ms;
	park.is_uncounted = is_uncounted(w, job->route);
	parking_store(w, job, &park);
	refine_waiting(w, job, &park);
}

/* A message that has failed before keeps its reason, which says what is wrong. */
bool breaker_holds(struct worker *w, struct job **jobs, size_t i)
{
	struct job *job = jobs[i];
	struct stats_breaker *b = breaker_of(w, job->route);
	const bool is_asked_for =
		job->row.id != 0 && (job->lane == LANE_URGENT || job->replay.id != 0);
	if (!is_open(w, job->route) || !traits_of(w, job)->has_perform || !job_needs_handler(job) ||
		is_asked_for)
		return false;
	job->has_turn = take_turn(w, b);
	if (job->has_turn)
		return false;
	/* Those that were never tried come first, because the others may just be bad messages. */
	const uint64_t half_ms = spaced_ms(b, 0) / 2;
	const uint64_t delay_ms = (uint64_t)clock_left_ms(b->try_at_ms) +
		(job->attempts > 1 ? half_ms : 0) + random_u32() % (half_ms + 1);
	job->is_held = job->is_left_out = true;
	if (job->row.id != 0 && (job->lane == LANE_RETRY || job->attempts > 1 || job->was_held)) {
		job->wait_ms = delay_ms + 1;
		job_offer_again(job, OUTCOME_BUSY);
	} else if (!order_is_early(jobs, i)) {
		b->in_row++;
		park_held(w, job, delay_ms);
	}
	return true;
}

void breaker_before_run(struct worker *w, struct job **jobs, size_t n)
{
	for (size_t i = 0; i < n; i++)
		(void)breaker_holds(w, jobs, i);
}
