/* SPDX-License-Identifier: MIT */
/* Chooses the most urgent trouble of a consumer from its counters, and the next step for it. */
#include "stats/advice.h"

#include "base/fd.h"
#include "stats/capacity.h"

#include <inttypes.h>
#include <string.h>
#include <sys/param.h>
#include <time.h>

enum { SLOW_MS = 2000, FRESH_S = 15 };

#define LOCK_NEXT "let that session finish, or end it by pg_terminate_backend"

static void advise_failing(struct advice *c)
{
	SAY(c->reason, "failing: the last %" PRIu64 " messages were parked",
		stats_get(c->slot, STATS_failed_in_row));
	SAY(c->next,
		"inboxctl parked list --consumer %s --group; if the messages are not to blame, "
		"fix the cause, and run the failed ones by inboxctl parked retry",
		c->slot->name);
}

static void advise_stalled(struct advice *c)
{
	if (c->lock == NULL && stats_is_failing(c->slot)) {
		advise_failing(c);
		return;
	}
	const char *cause = c->lock != NULL ? c->lock
		: stats_get(c->slot, STATS_batch_ms) >= SLOW_MS
		? "a slow message runs, at most until handler_timeout"
		: "messages fail or hang, or other sessions hold their keys";
	SAY(c->reason, "stalled: no message was done for %" PRIu64 " s; %.400s",
		stats_get(c->slot, STATS_stalled_s), cause);
	if (c->lock != NULL)
		SAY(c->next, LOCK_NEXT);
	else
		SAY(c->next,
			"see what \"inboxd %s\" waits for in pg_stat_activity; idle in transaction "
			"means the handler",
			c->slot->name);
}

/* The hint follows any other advice, because one parked message would otherwise hide it. */
static void advise_consuming(struct advice *c)
{
	uint64_t batch_ms = stats_get(c->slot, STATS_batch_ms);
	if (stats_get(c->slot, STATS_other_rules) != 0) {
		SAY(c->reason,
			"nothing runs here: parked messages have the keys or the order of another "
			"configuration");
		SAY(c->next, "%s",
			stats_get(c->slot, STATS_readmitting) != 0
				? "wait; they are being read again"
				: "give all daemons the same configuration, and reload them");
	} else if (stats_get(c->slot, STATS_stalled_s) != 0) {
		advise_stalled(c);
	} else if (stats_get(c->slot, STATS_late_s) >= LATE_S) {
		SAY(c->reason, "late: a parked message has been due for %" PRIu64 " s",
			stats_get(c->slot, STATS_late_s));
		SAY(c->next, "%s",
			stats_get(c->slot, STATS_late_elsewhere) != 0
				? "it is left to a daemon with another configuration: see its "
				  "status, or give all daemons the same one"
				: "raise workers, concurrency or rate; see inboxctl parked --state "
				  "late, and retry those that must go first");
	} else if (batch_ms >= SLOW_MS && c->lock != NULL) {
		SAY(c->reason, "slow: for %" PRIu64 " s, %.400s", batch_ms / 1000, c->lock);
		SAY(c->next, LOCK_NEXT);
	} else if (batch_ms >= SLOW_MS && stats_get(c->slot, STATS_in_flight) != 0) {
		SAY(c->reason, "slow: a batch takes %" PRIu64 " s or more", batch_ms / 1000);
		SAY(c->next,
			"if that is unusual, see what \"inboxd %s\" waits for in pg_stat_activity; "
			"idle in transaction means the handler",
			c->slot->name);
	} else if (stats_get(c->slot, STATS_withheld) != 0) {
		SAY(c->reason, "warning: " STATS_WITHHELD, stats_get(c->slot, STATS_withheld));
		SAY(c->next, STATS_WITHHELD_NEXT);
	} else if (stats_get(c->slot, STATS_skipped) != 0) {
		SAY(c->reason,
			"gap: up to %" PRIu64
			" messages of the stream were deleted unread, or are compressed",
			stats_get(c->slot, STATS_skipped));
		SAY(c->next,
			"see the event stream_gap in the log; get them from their publisher, make "
			"the stream's retention longer, and restart the service");
	} else if (c->n_unprotected != 0) {
		SAY(c->reason, STATS_UNPROTECTED, c->n_unprotected);
		SAY(c->next, STATS_UNPROTECTED_NEXT);
	} else if (stats_get(c->slot, STATS_parked_unresolved) != 0 &&
		stats_get(c->slot, STATS_parked) != 0) {
		SAY(c->next,
			"inboxctl parked list --state unresolved; find out whether their effects "
			"have happened, then inboxctl parked resolve done|again ID");
	} else if (stats_is_failing(c->slot)) {
		advise_failing(c);
	} else if (c->has_crashed && stats_get(c->slot, STATS_backlog_grows) != 0) {
		SAY(c->reason, "backlog: the queue grows, and messages crash their workers");
		SAY(c->next,
			"fix the handler, or use inboxctl rollback; then inboxctl parked retry "
			"--consumer %s --reason crashed",
			c->slot->name);
	} else if (c->could_batch && stats_get(c->slot, STATS_backlog_grows) != 0) {
		SAY(c->reason,
			"backlog: the queue grows, and each message has its own transaction");
		SAY(c->next,
			"raise workers, or set batch.max; the messages of a batch share now(), "
			"the transaction's id and their locks");
	} else if (stats_get(c->slot, STATS_parked) != 0) {
		SAY(c->next,
			"see why messages are parked: inboxctl parked list --consumer %s --group%s",
			c->slot->name,
			c->has_some_behind
				? "; inboxctl parked pass ID lets one that is behind go first"
				: "");
	}
}

static void advise(struct advice *c)
{
	switch (c->state) {
	case CONSUMER_CONSUMING:
	case CONSUMER_STANDBY: /* It runs parked messages, too. */
		advise_consuming(c);
		break;
	case CONSUMER_CONNECTING:
	case CONSUMER_NO_WORKER:
		SAY(c->next, "fix the cause; inboxd keeps trying");
		break;
	case CONSUMER_BREAKER_OPEN:
		SAY(c->next,
			"inboxctl parked list --consumer %s --group; fix the cause; waiting "
			"messages then run by themselves, or at once after inboxctl resume %s",
			c->slot->name, c->slot->name);
		break;
	case CONSUMER_PARKED_FULL:
		SAY(c->next,
			"inboxctl parked list --consumer %s --group; fix the cause, then retry or "
			"discard them",
			c->slot->name);
		break;
	case CONSUMER_HELD_BACK:
		if (strcmp(c->reason, STATS_HELD_BY_GAP) == 0) {
			SAY(c->next,
				"new messages go on; for the held ones, see inboxctl database");
			break;
		}
		if (stats_get(c->slot, STATS_group_waiting) != 0) {
			SAY(c->next,
				"it goes on by itself, and no message loses an attempt; if this "
				"lasts, "
				"look at the view group_view, the endpoint and the options of "
				"group");
			break;
		}
		SAY(c->next,
			"it goes on by itself, and no message loses an attempt; if this lasts, "
			"look at the endpoint; a restart of the service ends the wait");
		break;
	case CONSUMER_PAUSING:
		SAY(c->next, "wait for the messages that still run");
		break;
	case CONSUMER_PAUSED_BY_OPERATOR:
		SAY(c->next, "inboxctl resume %s", c->slot->name);
		break;
	case CONSUMER_STARTING:
	case CONSUMER_DRAINING:
	case CONSUMER_NOT_RUNNING:
		SAY(c->next, "%s",
			c->state == CONSUMER_NOT_RUNNING && c->reason[0] != '\0'
				? "fix the cause, and reload the service"
				: "if this lasts, read the log");
		break;
	}
}

static enum severity severity_of(const struct advice *c)
{
	if (!stats_state_is_well(c->state) || stats_get(c->slot, STATS_stalled_s) != 0)
		return SEVERITY_ERROR;
	if (c->state == CONSUMER_PAUSING || c->state == CONSUMER_PAUSED_BY_OPERATOR)
		return SEVERITY_PAUSED;
	if (stats_is_failing(c->slot) || stats_get(c->slot, STATS_other_rules) != 0)
		return SEVERITY_ERROR;
	return c->next[0] != '\0' ? SEVERITY_WARNING : SEVERITY_NONE;
}

/* Each database has a janitor with its name.  Returns NULL if the slot is no worker's. */
static const char *database_of(const struct stats *s, const struct stats_slot *worker)
{
	for (const struct stats_slot *slot = s->slot; slot < s->slot + s->n_slots; slot++)
		if (atomic_load(&slot->role) == STATS_JANITOR && capacity_is_of(worker, slot->name))
			return slot->name;
	return NULL;
}

struct advice advice_for(const struct stats *s, const struct stats_slot *slot)
{
	struct advice c = {.slot = slot, .failed = slot, .state = stats_state(slot)};
	for (const struct stats_slot *other = s->slot; other < s->slot + s->n_slots; other++) {
		if (!stats_belongs_to(other, slot))
			continue;
		if (c.database == NULL)
			c.database = database_of(s, other);
		c.sessions += (unsigned)stats_get(other, STATS_sessions);
		c.workers_alive += other != slot && stats_is_alive(other);
		if (other != slot && other->trouble[0] != '\0')
			c.lock = other->trouble;
		if (stats_is_alive(other))
			c.link = MAX(c.link, (enum link_kind)stats_get(other, STATS_link));
		c.could_batch |= stats_get(other, STATS_could_batch) != 0;
		if (stats_get(other, STATS_error_at_s) > c.error_at_s) {
			c.error_at_s = stats_get(other, STATS_error_at_s);
			c.failed = other;
		}
	}
	c.workers = (unsigned)stats_get(slot, STATS_workers);
	memcpy(c.reason, slot->trouble, sizeof c.reason - 1);
	c.n_unprotected = stats_sum(s, slot, STATS_BIT(unprotected));
	c.has_some_behind = stats_sum(s, slot, STATS_BIT(behind)) != 0;
	c.has_crashed = stats_sum(s, slot, STATS_BIT(crashed)) != 0 &&
		c.error_at_s + FRESH_S >= (uint64_t)time(NULL);
	advise(&c);
	c.severity = severity_of(&c);
	return c;
}
