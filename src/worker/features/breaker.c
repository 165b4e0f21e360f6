/* SPDX-License-Identifier: MIT */
/* Saves the attempts of messages while their handler is broken: the circuit breaker is open, or a
 * statement does not fit the database. */
#include "worker/features/features.h"

#include <sys/param.h>

/* A route without retry.delays does not want its messages to wait. */
static bool saves_attempts(const struct worker *w, const struct config_route *route)
{
	return route->n_retry_delays != 0 && parking_is_breaker_open(w);
}

/* The route of an unknown message is the consumer's defaults, which may have no handler. */
static bool may_have_left_effect(const struct worker *w, const struct config_route *route)
{
	const struct handler_traits *traits = w->handlers.places[route->plugin].traits;
	return route->commit == COMMIT_REAL || traits == NULL || traits->has_perform;
}

static uint64_t last_delay_ms(const struct config_route *route)
{
	return route->n_retry_delays != 0 ? route->retry_delays_ms[route->n_retry_delays - 1] : 0;
}

/* Crashes, and the failures of a quiet queue or of few entities, use up attempts before the default
 * breaker opens.  So it suffices that further deliveries fail, if the route permits a pause. */
static bool others_fail_too(
	const struct worker *w, const struct config_route *route, uint64_t within_ms)
{
	return w->consumer->breaker_failures == 0 &&
		last_delay_ms(route) >= w->consumer->breaker_pause_ms &&
		parking_consumer_gauge(w, STATS_failed_in_row) > 1 &&
		clock_ms() < parking_consumer_gauge(w, STATS_failed_at_ms) + within_ms;
}

bool breaker_excuses_crash(const struct worker *w, const struct config_route *route)
{
	return !may_have_left_effect(w, route) &&
		(saves_attempts(w, route) ||
			others_fail_too(w, route, w->consumer->breaker_pause_ms));
}

/* Two failures in a row prevent a final one, and ten a long delay.  Messages that arrived together
 * still fail in the end, because their failures stop counting after half a delay. */
static bool saves_early(const struct worker *w, const struct job *job, const struct park *park)
{
	const bool are_many = parking_consumer_gauge(w, STATS_failed_in_row) >=
		config_breaker_failures(w->consumer);
	return others_fail_too(w, job->route, last_delay_ms(job->route) / 2) &&
		(job->attempts >= retry_attempts_max(job->route) ||
			(are_many && park->delay_ms > w->consumer->breaker_pause_ms));
}

static bool misses_object(const struct config_route *route, const struct err *err)
{
	return route->n_retry_delays != 0 && !err->is_raised &&
		db_error_is_missing_object(err->sqlstate) &&
		db_error_class_of(route, err->sqlstate, RC_UNKNOWN) == RC_UNKNOWN;
}

/* The first attempt stays counted, to show that the message has run.  A replay must be able to
 * fail, because that stops it. */
void breaker_dispose(const struct worker *w, const struct job *job, struct park *park)
{
	const struct config_route *route = job->route;
	const struct host_item *item = job->run;
	uint64_t delay_ms = w->consumer->breaker_pause_ms;
	if (item->outcome != HOST_RETRY || item->spares_breaker || job->wait_ms != 0 ||
		job->replay.id != 0 || w->trial.is_on)
		return;
	if (!saves_attempts(w, route) && !saves_early(w, job, park)) {
		if (!misses_object(route, &item->err))
			return;
		const size_t step = job->row.id == 0 ? 0 : route->n_retry_delays - 1;
		delay_ms = MIN(delay_ms, route->retry_delays_ms[step]);
	}
	park->state = PARK_STATE_WAITING;
	park->attempts = MAX(MIN(job->attempts, retry_attempts_max(route)) - 1, 1);
	park->delay_ms = MAX(delay_ms, MIN(item->delay_ms, OUTCOME_DELAY_MAX_MS));
}
