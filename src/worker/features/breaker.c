/* SPDX-License-Identifier: MIT */
/* Keeps a circuit breaker for each route, in the memory that the workers of a consumer share.  It
 * opens when the first attempts of ten messages in a row have failed, and closes at a success.
 *
 * While it is open, failures use up no attempts.  Messages still run, because nothing else can show
 * whether the handler is broken or the messages were bad.  Only a route with outside calls is tried
 * once in each pause.  consumer/limits/breaker.h says when the whole queue pauses. */
#include "worker/features/stages.h"

#include "worker/state/parking.h"

#include <sys/param.h>

enum {
	/* Spaces the retries of an open breaker, so that many of them leave time for other work. */
	SPACING_MS = 20,
	SPACED_MOST = 10000,
	REFUSING_MS = 5000, /* A service that refuses for longer holds back only its own route. */
};

/* A number in breaker.failures asks for one breaker for the whole consumer. */
static struct stats_breaker *breaker_of(const struct worker *w, const struct config_route *route)
{
	return w->consumer->breaker_failures == 0 ? job_breaker(&w->jobs, route) : NULL;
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

static void note_sign(struct stats_breaker *b)
{
	if (b->signs++ == 0)
		b->since_ms = clock_ms();
	b->sign_at_ms = clock_ms();
}

void breaker_note_sign(const struct worker *w, const struct config_route *route)
{
	struct stats_breaker *b = breaker_of(w, route);
	if (b != NULL)
		note_sign(b);
}

/* The message in front of it may have any route. */
static void note_behind(const struct worker *w)
{
	for (size_t i = 0; i < w->consumer->n_routes; i++) {
		struct stats_breaker *b = breaker_of(w, w->consumer->routes[i]);
		if (b != NULL && b->in_row != 0)
			note_sign(b);
	}
}

/* Otherwise a few bad messages would open the breaker by their retries. */
static bool is_first_attempt(const struct job *job)
{
	return job->row.id == 0 || job->lane >= LANE_AWAITED ||
		(job->attempts == 1 && job->lane != LANE_URGENT && job->replay.id == 0);
}

void breaker_note(const struct worker *w, const struct job *job)
{
	struct stats_breaker *b = breaker_of(w, job->route);
	if (b == NULL || !job->has_handler)
		return;
	if (job->outcome == OUTCOME_DONE && (b->signs != 0 || b->in_row != 0)) {
		b->in_row = b->signs = 0;
	} else if (job->outcome == OUTCOME_BEHIND) {
		note_behind(w);
	} else if (job->outcome == OUTCOME_PARKED && !job->is_held && is_first_attempt(job)) {
		note_sign(b);
		if (++b->in_row == STATS_BREAKER_FAILURES)
			b->try_at_ms = clock_ms() + w->consumer->breaker_pause_ms;
	}
	/* A duplicate, or a message that waits for an older one, has not tried anything. */
	const struct outcome_traits *v = &outcome_traits[job->outcome];
	if (job->has_turn && (v->skips_handler || v->is_duplicate || v->is_no_attempt))
		b->try_at_ms = 0;
	if (stats_breaker_is_open(b) && (job->outcome == OUTCOME_PARKED || job->is_held))
		b->shown_until_ms = clock_ms() + 2 * spaced_ms(b, w->consumer->breaker_pause_ms);
}

/* ---- attempts -------------------------------------------------------------------------------- */

static bool is_paused(const struct worker *w)
{
	return consumer_gauge(w, STATS_broken_since_ms) != 0;
}

static uint64_t last_delay_ms(const struct config_route *route)
{
	return route->n_retry_delays != 0 ? route->retry_delays_ms[route->n_retry_delays - 1] : 0;
}

/* Crashes, and the failures of a quiet queue or of few entities, would use up all attempts before
 * the breaker opens.  So a message does not fail for good just after other ones have failed, too.
 * Messages that arrived together still fail in the end, because that lasts only for recent_ms. */
static bool has_signs(const struct worker *w, const struct config_route *route, uint64_t least,
	uint64_t recent_ms)
{
	const struct stats_breaker *b = breaker_of(w, route);
	return b != NULL && last_delay_ms(route) >= w->consumer->breaker_pause_ms &&
		b->signs >= least && clock_ms() < b->sign_at_ms + recent_ms;
}

/* A route without retry.delays does not want its messages to wait. */
static bool saves_attempts(const struct worker *w, const struct config_route *route)
{
	return route->n_retry_delays != 0 && (is_paused(w) || is_open(w, route));
}

/* The route of an unknown message is the consumer's defaults, which may have no handler. */
bool breaker_excuses_crash(const struct worker *w, const struct config_route *route)
{
	const struct handler_traits *traits = w->handlers.places[route->plugin].traits;
	if (route->commit == COMMIT_REAL || traits == NULL || traits->has_perform)
		return false; /* The attempt may have left an effect. */
	return saves_attempts(w, route) || has_signs(w, route, 2, w->consumer->breaker_pause_ms);
}

/* The first attempt stays counted, to show that the message has run.  A replay must be able to
 * fail, because that stops it. */
void breaker_at_failure(const struct worker *w, const struct job *job, struct park *park)
{
	const struct config_route *route = job->route;
	const struct host_item *item = job->run;
	const uint64_t pause_ms = w->consumer->breaker_pause_ms;
	const uint32_t attempts_max = retry_attempts_max(route);
	const uint64_t least_signs = job->attempts >= attempts_max ? 2
		: park->delay_ms > pause_ms                        ? STATS_BREAKER_FAILURES
								   : UINT64_MAX;
	if (item->outcome != HOST_RETRY || item->spares_breaker || job->wait_ms != 0 ||
		job->replay.id != 0)
		return;
	if (!saves_attempts(w, route) && !outcome_misses_object(route, item) &&
		!has_signs(w, route, least_signs, last_delay_ms(route) / 2))
		return;
	const uint32_t step = MAX(job->attempts, route->retry_immediate + 1);
	uint64_t delay_ms = MIN(pause_ms, retry_delay_ms(route, step, random_u32()));
	if (job->has_turn) /* The next turn goes to one of those that are held. */
		delay_ms = pause_ms + spaced_ms(breaker_of(w, route), 0);
	else if (is_paused(w))
		delay_ms = pause_ms;
	park->state = PARK_STATE_WAITING;
	park->attempts = MAX(MIN(job->attempts, attempts_max) - 1, 1);
	park->delay_ms = MAX(spaced_ms(breaker_of(w, route), delay_ms),
		MIN(item->delay_ms, OUTCOME_DELAY_MAX_MS));
}

void breaker_spare(const struct worker *w, struct job *job)
{
	const struct host_item *item = job->run;
	if (item->spares_breaker)
		parking_refine(job, OUTCOME_OWN_FAILURE);
	else if (item->outcome == HOST_REJECT && !item->blames_handler && job->wait_ms == 0)
		parking_refine(job, parking_outcome_of_bad_data(w));
}

/* ---- outside calls --------------------------------------------------------------------------- */

bool breaker_takes_refusal(const struct worker *w, const struct job *job, uint64_t least_ms)
{
	struct stats_breaker *b = breaker_of(w, job->route);
	if (b == NULL || w->consumer->n_routes < 2 || !traits_of(w, job)->has_perform)
		return false;
	note_sign(b);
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

/* Where no other route could flow meanwhile, the queue pauses as after so many failures. */
static void park_held(struct worker *w, struct job *job, uint64_t delay_ms)
{
	struct park park = job_to_park(job);
	park.state = PARK_STATE_WAITING;
	park.reason = PARK_BREAKER;
	park.detail = "the circuit breaker of its route is open";
	park.attempts = job->attempts - 1;
	park.delay_ms = delay_ms;
	parking_store(w, job, &park);
	if (w->consumer->n_routes > 1)
		parking_refine(job, OUTCOME_SET_BACK);
}

/* A message that has failed before keeps its reason, which says what is wrong. */
bool breaker_holds(struct worker *w, struct job **jobs, size_t i)
{
	struct job *job = jobs[i];
	struct stats_breaker *b = breaker_of(w, job->route);
	const bool is_asked_for =
		job->row.id != 0 && (job->lane == LANE_URGENT || job->replay.id != 0);
	if (!is_open(w, job->route) || !traits_of(w, job)->has_perform || job->is_left_out ||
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
	if (job->row.id != 0 && job->lane == LANE_RETRY) {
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
