/* SPDX-License-Identifier: MIT */
/* Pauses the consumer for an operator, for a gap, at parked.max, and while no worker can work. */
#include "consumer/limits/limits.h"

#include "base/log.h"

#include <stdio.h>

enum {
	PAUSE_AFTER_MS = 2000, /* The pause is delayed, so that a worker's restart causes none. */
	/* Without a worker, an operator's pause is shown only for BELIEVED_MS after it was read.
	 * The pause may be over by then, and must not hide the outage. */
	BELIEVED_MS = 15000,
};

static const char parked_full[] = "parked.max is reached: see inboxctl parked";

/* ---- by an operator -------------------------------------------------------------------------- */

static bool is_by_operator(const struct pause *p)
{
	return p->by_operator[0] != '\0';
}

void pause_note_operator(struct pause *p, struct bytes text, uint64_t now_ms)
{
	bool was_paused = is_by_operator(p);
	p->read_at_ms = now_ms;
	(void)snprintf(p->by_operator, sizeof p->by_operator, "%.*s", (int)text.size,
		(const char *)text.data);
	if (was_paused && !is_by_operator(p))
		log_event(L_INFO, "resumed_by_operator", LS("queue", p->queue));
	else if (!was_paused && is_by_operator(p))
		log_event(L_WARNING, "paused_by_operator", LS("queue", p->queue),
			LS("reason", p->by_operator), LS("next", "waiting for inboxctl resume"));
}

struct limit limit_of_operator(const struct pause *p, const struct limit_facts *f)
{
	struct limit l = NO_LIMIT;
	if (!is_by_operator(p))
		return l;
	l.deliveries = ALLOW_LARGE;
	l.holds_retries = true;
	l.reason.state =
		workers_working(&f->workers) != 0 ? CONSUMER_PAUSING : CONSUMER_PAUSED_BY_OPERATOR;
	if (p->no_worker_since_ms == 0 || f->now_ms < p->read_at_ms + BELIEVED_MS)
		l.reason.text = p->by_operator;
	return l;
}

/* ---- for the recovery of lost commits -------------------------------------------------------- */

struct limit limit_of_gap(const struct pause *p, const struct limit_facts *f)
{
	struct limit l = NO_LIMIT;
	if ((p->flags & SUMMARY_GAP_HOLDS_ALL) != 0) {
		l.deliveries = ALLOW_LARGE;
		l.reason = (struct limit_reason){CONSUMER_NO_WORKER,
			"the database may have lost messages that come first in the order, or a "
			"change of the shards: see inboxctl database, and run inboxctl recover"};
	} else if ((p->flags & (SUMMARY_GAP_HOLDS_PARKED | SUMMARY_GAP_HOLDS_SOME)) != 0) {
		l.reason = (struct limit_reason){CONSUMER_HELD_BACK, STATS_HELD_BY_GAP};
	}
	l.holds_retries = (p->flags & (SUMMARY_GAP_HOLDS_ALL | SUMMARY_GAP_HOLDS_PARKED)) != 0;
	if (f->workers.ready == 0) /* The outage must not be hidden. */
		l.reason.text = NULL;
	return l;
}

/* ---- because no work is possible ------------------------------------------------------------- */

static const char *workers_reason(const struct limit_facts *f)
{
	if (f->trouble != NULL)
		return f->trouble;
	return f->workers.calls != 0 ? "a worker finishes its calls, and is replaced then"
				     : "no worker is running";
}

/* Returns why no work is possible now, or NULL if it is possible. */
static const char *reason_to_pause(const struct pause *p, bool is_full, const struct limit_facts *f)
{
	if (p->no_worker_since_ms != 0 &&
		(!f->is_consuming || f->now_ms - p->no_worker_since_ms >= PAUSE_AFTER_MS))
		return workers_reason(f);
	if (is_full)
		return parked_full;
	/* A worker that has just connected may still be unable to write.  The messages that we hold
	 * test the worker, before we ask for more. */
	return p->awaits_success && f->n_to_do != 0 ? workers_reason(f) : NULL;
}

/* We keep the messages that we hold, and the broker keeps our consumer; it sends no more than the
 * prefetch.  If we cancelled, the next single active consumer would overtake the messages we hold.
 * If we gave them back, each would come nearer to the queue's x-delivery-limit.
 * Without a worker for long, we do give them back: other daemons may still have a database.
 * We take them again only when a worker has shown that it can park. */
static enum pause_action pause_consuming(
	struct pause *p, const struct limit_facts *f, const char *why)
{
	if (!p->is_on) {
		p->is_on = true;
		p->awaits_success = f->workers.ready == 0;
		stats_add(p->slot, STATS_pauses, 1);
		log_event(L_WARNING, "paused", LS("queue", p->queue), LS("reason", why),
			LU("held", f->n_held), LS("next", "resuming when the cause is gone"));
	}
	bool is_long =
		p->no_worker_since_ms != 0 && f->now_ms >= p->no_worker_since_ms + f->patience_ms;
	return is_long && f->workers.busy == 0 ? PAUSE_GIVE_BACK : PAUSE_WAIT;
}

enum pause_action pause_update(struct pause *p, bool is_full, const struct limit_facts *f)
{
	if (f->workers.ready != 0)
		p->no_worker_since_ms = 0;
	else if (p->no_worker_since_ms == 0)
		p->no_worker_since_ms = f->now_ms;
	if (is_by_operator(p) || (p->flags & SUMMARY_GAP_HOLDS_ALL) != 0)
		return PAUSE_WAIT;
	const char *why = reason_to_pause(p, is_full, f);
	if (why != NULL)
		return f->is_consuming ? pause_consuming(p, f, why) : PAUSE_WAIT;
	bool was_on = p->is_on;
	p->is_on = p->awaits_success = false;
	return was_on && f->is_consuming ? PAUSE_ENDED : PAUSE_NONE;
}

struct limit limit_of_parked_max(bool is_full, const struct limit_facts *f)
{
	struct limit l = NO_LIMIT;
	if (!is_full)
		return l;
	l.deliveries = ALLOW_NEAR_LIMIT;
	l.last_lane = LANE_AWAITED;
	if (f->is_open)
		l.reason = (struct limit_reason){CONSUMER_PARKED_FULL, parked_full};
	return l;
}

/* An outage forbids no task, because the first task of a new worker shows that the outage is over.
 * Status shows an error of the connection rather than the lack of a worker. */
struct limit limit_of_outage(const struct pause *p, const struct limit_facts *f)
{
	struct limit l = NO_LIMIT;
	const bool has_no_worker = p->no_worker_since_ms != 0;
	const bool is_shown = f->is_open ? p->is_on || (has_no_worker && !f->is_consuming)
					 : p->is_on && f->error[0] == '\0';
	if (has_no_worker)
		l.until_ms = if_future(f->now_ms, p->no_worker_since_ms + PAUSE_AFTER_MS);
	if (f->is_open && !f->has_summary && f->trouble == NULL)
		l.reason = (struct limit_reason){CONSUMER_STARTING, ""};
	else if (is_shown)
		l.reason = (struct limit_reason){CONSUMER_NO_WORKER, workers_reason(f)};
	return l;
}
