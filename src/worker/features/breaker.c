/* SPDX-License-Identifier: MIT */
/* Saves the attempts of messages while their handler is broken: the circuit breaker is open, or a
 * statement does not fit the database. */
#include "worker/features/stages.h"

#include <sys/param.h>

/* Returns a value of the consumer's process, or 0 if there is none. */
static uint64_t consumer_gauge(const struct worker *w, enum stats_counter gauge)
{
	const struct stats_slot *slot = w->trial.is_on
		? NULL
		: stats_slot_find(w->stats, STATS_CONSUMER, w->consumer->name, 0);
	return slot != NULL ? stats_get(slot, gauge) : 0;
}

static bool is_open(const struct worker *w)
{
	return consumer_gauge(w, STATS_broken_since_ms) != 0;
}

/* A route without retry.delays does not want its messages to wait. */
static bool saves_attempts(const struct worker *w, const struct config_route *route)
{
	return route->n_retry_delays != 0 && is_open(w);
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
		consumer_gauge(w, STATS_failed_in_row) > 1 &&
		clock_ms() < consumer_gauge(w, STATS_failed_at_ms) + within_ms;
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
	const bool are_many =
		consumer_gauge(w, STATS_failed_in_row) >= config_breaker_failures(w->consumer);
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
void breaker_at_failure(const struct worker *w, const struct job *job, struct park *park)
{
	const struct config_route *route = job->route;
	const struct host_item *item = job->run;
	uint64_t delay_ms = w->consumer->breaker_pause_ms;
	if (item->outcome != HOST_RETRY || item->spares_breaker || job->wait_ms != 0 ||
		job->replay.id != 0)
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

/* A missing column often concerns all messages, and then only so many leave the queue. */
static bool may_concern_some(const struct worker *w, const char *sqlstate)
{
	enum { MISSING_MOST = 1000 };
	return db_error_may_be_about_data(sqlstate) ||
		(db_error_is_missing_object(sqlstate) &&
			consumer_gauge(w, STATS_failed_in_row) <= MISSING_MOST);
}

/* Some errors come from bad data as well as from a broken handler.  They open the breaker, which
 * saves the attempts, but then the next message is tried without a pause. */
void breaker_spare(const struct worker *w, struct job *job)
{
	const struct host_item *item = job->run;
	const bool is_final =
		item->outcome == HOST_REJECT && !item->blames_handler && job->wait_ms == 0;
	if (item->spares_breaker && !w->trial.is_on)
		parking_refine(job, OUTCOME_OWN_FAILURE);
	else if (is_final ||
		(may_concern_some(w, item->err.sqlstate) && job->route->n_retry_delays != 0 &&
			is_open(w)))
		parking_refine(job, parking_outcome_of_bad_data(w));
}
