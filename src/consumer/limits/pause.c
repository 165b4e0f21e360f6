/* SPDX-License-Identifier: MIT */
/* Decides on pauses and on the state of the consumer. */
#include "consumer/limits/pause.h"

#include "base/log.h"
#include "consumer/timer.h"

#include <stdio.h>

enum {
	PAUSE_AFTER_MS = 2000, /* without any worker; a restart takes less */
	/* Without a worker: a pause that may be over must not hide an outage. */
	BELIEVED_MS = 15000,
};

static const char parked_full[] = "parked.max is reached: see inboxctl parked";

/* ---- by an operator -------------------------------------------------------------------------- */

bool pause_is_by_operator(const struct pause *p)
{
	return p->by_operator[0] != '\0';
}

void pause_note_operator(struct pause *p, struct bytes text, uint64_t now_ms)
{
	bool was_paused = pause_is_by_operator(p);
	p->read_at_ms = now_ms;
	(void)snprintf(p->by_operator, sizeof p->by_operator, "%.*s", (int)text.size,
		(const char *)text.data);
	if (was_paused && !pause_is_by_operator(p))
		log_event(L_INFO, "resumed_by_operator", LS("queue", p->queue));
	else if (!was_paused && pause_is_by_operator(p))
		log_event(L_WARNING, "paused_by_operator", LS("queue", p->queue),
			LS("reason", p->by_operator), LS("next", "waiting for inboxctl resume"));
}

/* ---- because no work is possible ------------------------------------------------------------- */

static const char *workers_reason(const struct pause_facts *f)
{
	if (f->trouble != NULL)
		return f->trouble;
	return f->workers.calls != 0 ? "a worker finishes its calls, and is replaced then"
				     : "no worker is running";
}

/* Returns why no work is possible now, or NULL if it is possible. */
static const char *reason_to_pause(const struct pause *p, const struct pause_facts *f)
{
	if (p->no_worker_since_ms != 0 &&
		(!f->is_consuming || f->now_ms - p->no_worker_since_ms >= PAUSE_AFTER_MS))
		return workers_reason(f);
	if (f->throttle->breaker.is_full)
		return parked_full;
	/* A worker that has just connected may still be unable to write.  The messages that we hold
	 * will show it, before we ask for more. */
	return p->awaits_success && f->n_to_do != 0 ? workers_reason(f) : NULL;
}

/* We keep the messages that we hold, and the broker keeps our consumer; it sends no more than the
 * prefetch.  If we cancelled, the next single active consumer would overtake the messages we hold.
 * If we gave them back, each would come nearer to the queue's x-delivery-limit.
 * Without a worker for long, we do give them back: other daemons may still have a database. */
static enum pause_action pause_consuming(
	struct pause *p, const struct pause_facts *f, const char *why)
{
	if (!p->is_on) {
		p->is_on = true;
		p->awaits_success = f->workers.ready == 0;
		stats_add(p->slot, STATS_pauses, 1);
		log_event(L_WARNING, "paused", LS("queue", p->queue), LS("reason", why),
			LU("held", f->n_held), LS("next", "going on when that is over"));
	}
	bool is_long =
		p->no_worker_since_ms != 0 && f->now_ms >= p->no_worker_since_ms + f->patience_ms;
	return is_long && f->workers.busy == 0 ? PAUSE_GIVE_BACK : PAUSE_WAIT;
}

enum pause_action pause_update(struct pause *p, const struct pause_facts *f)
{
	if (f->workers.ready != 0)
		p->no_worker_since_ms = 0;
	else if (p->no_worker_since_ms == 0)
		p->no_worker_since_ms = f->now_ms;
	if (pause_is_by_operator(p))
		return PAUSE_WAIT;
	const char *why = reason_to_pause(p, f);
	if (why != NULL)
		return f->is_consuming ? pause_consuming(p, f, why) : PAUSE_WAIT;
	bool was_on = p->is_on;
	p->is_on = p->awaits_success = false;
	return was_on && f->is_consuming ? PAUSE_ENDED : PAUSE_NONE;
}

uint64_t pause_next_ms(const struct pause *p, uint64_t now_ms)
{
	if (p->no_worker_since_ms == 0)
		return UINT64_MAX;
	return if_future(now_ms, p->no_worker_since_ms + PAUSE_AFTER_MS);
}

/* ---- the state ------------------------------------------------------------------------------- */

/* An error of the connection goes before the lack of a worker. */
static bool shows_no_worker(const struct pause *p, const struct pause_facts *f)
{
	if (!f->is_open)
		return p->is_on && f->error[0] == '\0';
	return p->is_on || (p->no_worker_since_ms != 0 && !f->is_consuming);
}

struct shown_state pause_state(const struct pause *p, const struct pause_facts *f)
{
	const struct throttle *t = f->throttle;
	const uint32_t n_working = workers_working(&f->workers);
	if (f->is_draining)
		return (struct shown_state){CONSUMER_DRAINING, ""};
	if (pause_is_by_operator(p) &&
		(p->no_worker_since_ms == 0 || f->now_ms < p->read_at_ms + BELIEVED_MS))
		return (struct shown_state){
			n_working != 0 ? CONSUMER_PAUSING : CONSUMER_PAUSED_BY_OPERATOR,
			p->by_operator};
	if (f->is_open && t->breaker.is_full)
		return (struct shown_state){CONSUMER_PARKED_FULL, parked_full};
	if (f->is_open && !f->has_summary && f->trouble == NULL)
		return (struct shown_state){CONSUMER_STARTING, ""};
	if (shows_no_worker(p, f))
		return (struct shown_state){CONSUMER_NO_WORKER, workers_reason(f)};
	if (f->is_open && t->breaker.is_open)
		return (struct shown_state){CONSUMER_BREAKER_OPEN,
			"messages were parked one after another, so one is tried at a time"};
	if (f->is_open && t->hold.room != 0 && hold_is_shown(&t->hold, n_working, f->now_ms))
		return (struct shown_state){CONSUMER_HELD_BACK, t->hold_reason};
	return (struct shown_state){
		f->is_accepted ? CONSUMER_CONSUMING : CONSUMER_CONNECTING, f->error};
}
