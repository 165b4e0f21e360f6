/* SPDX-License-Identifier: MIT */
/* Rules for attempts that failed. */
#include "worker/state/parking.h"

#include "ipc/protocol.h"

enum park_reason outcome_reason_of(const struct host_item *item)
{
	if (item->outcome == HOST_BROKEN)
		return PARK_BROKEN;
	if (item->is_too_large && item->outcome == HOST_REJECT)
		return PARK_TOO_LARGE;
	if (db_error_is_cancel(item->err.sqlstate))
		return PARK_TIMED_OUT;
	if (item->err.sqlstate[0] != '\0')
		return PARK_SQL_ERROR;
	return item->outcome == HOST_REJECT ? PARK_REJECTED : PARK_RETRY;
}

bool outcome_is_unruled(const struct config_route *route, const struct err *err)
{
	return !err->is_raised && db_error_class_of(route, err->sqlstate, RC_UNKNOWN) == RC_UNKNOWN;
}

bool outcome_is_lock_wait(const struct config_route *route, const struct host_item *item)
{
	return item->outcome == HOST_RETRY &&
		(item->is_lock_wait ||
			(db_error_is_lock_timeout(item->err.sqlstate) &&
				outcome_is_unruled(route, &item->err)));
}

bool outcome_misses_object(const struct config_route *route, const struct host_item *item)
{
	return item->outcome == HOST_RETRY && route->n_retry_delays != 0 &&
		db_error_is_missing_object(item->err.sqlstate) &&
		outcome_is_unruled(route, &item->err);
}

void outcome_dispose(const struct config_route *route, const struct host_item *item,
	uint32_t attempts, uint32_t random, struct park *park)
{
	bool may_wait = item->outcome == HOST_RETRY && attempts < retry_attempts_max(route);
	park->state = may_wait      ? PARK_STATE_WAITING
		: item->is_mismatch ? PARK_STATE_MISMATCH
				    : PARK_STATE_FAILED;
	park->reason = outcome_reason_of(item);
	park->detail = err_words(&item->err);
	park->summary = item->err.said[0] != '\0' ? item->err.text : NULL;
	park->sqlstate = item->err.sqlstate;
	park->attempts = attempts;
	park->delay_ms = 0;
	park->is_delay_asked = item->delay_ms != 0;
	if (may_wait)
		park->delay_ms = retry_delay_ms(route, attempts, random);
	if (may_wait && item->delay_ms > (item->is_least_delay ? park->delay_ms : 0))
		park->delay_ms = item->delay_ms;
	/* A handler may return any number, but timestamps of the server have an end. */
	if (park->delay_ms > OUTCOME_DELAY_MAX_MS)
		park->delay_ms = OUTCOME_DELAY_MAX_MS;
}

void outcome_dispose_crash(
	const struct config_route *route, uint32_t attempts, uint32_t random, struct park *park)
{
	bool may_wait = park->crashes < route->consumer->crash_limit &&
		attempts < retry_attempts_max(route);
	park->state = may_wait ? PARK_STATE_WAITING : PARK_STATE_FAILED;
	park->attempts = attempts;
	park->delay_ms = may_wait ? retry_delay_ms(route, attempts, random) : 0;
}

uint32_t outcome_losses_believed(const char *sqlstate)
{
	/* About ten minutes, once the back-off has reached its end. */
	enum { FEW = 5, MANY = 120 };
	if (db_error_is_handlers_loss(sqlstate))
		return 1;
	return sqlstate[0] == '\0' || db_error_is_intervention(sqlstate) ? FEW : MANY;
}

enum stats_counter outcome_duplicate_cause(uint8_t item_flags, bool redelivered)
{
	if ((item_flags & ITEM_CONCURRENT) != 0)
		return STATS_duplicates_concurrent;
	return redelivered ? STATS_duplicates_redelivered : STATS_duplicates_republished;
}
