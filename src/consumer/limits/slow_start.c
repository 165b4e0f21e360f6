/* SPDX-License-Identifier: MIT */
/* Lets a new connection hold only a few deliveries at first.
 *
 * When a connection ends, a quorum queue counts a delivery for each message that the consumer held,
 * and drops a message past a limit.  Messages near that limit arrive first, and are parked.  With
 * few deliveries at a time, even a short-lived process parks the messages that it puts at risk.  So
 * the consumer asks for the whole prefetch only when no more such messages arrive, and some message
 * is settled.
 *
 * A consumer that keeps an order begins with its whole prefetch, and only holds its retries.  The
 * queue puts each returned message behind the messages that were returned before, so a consumer
 * that takes some of them and ends has changed their order.  But a loss is worse than another
 * order: if earlier processes ended before they could park so many, this consumer holds few, too.
 *
 * Returned messages need not arrive in the order of their counts, and only a free worker can park.
 * So no handler begins while returned messages are arriving for a new prefetch.  A handler that has
 * outlived its connection may keep them from being parked, by its worker or by its key.  So if a
 * connection ends with messages near the limit, the next one takes none until all handlers end. */
#include "consumer/limits/limits.h"

#include <sys/param.h>

enum {
	FEW = 10,            /* The first prefetch is FEW, or two per worker if that is more. */
	QUIET_MS = 200,      /* After QUIET_MS without a delivery, the queue counts as empty. */
	CONNECT_MS = 1000,   /* Limits how long retries wait for the first connection. */
	PATIENCE_MS = 5000,  /* Limits how long the slow start waits for an answer or outcome. */
	LASTING_MS = 10000,  /* An internal error within LASTING_MS may be caused by a message. */
	BROKEN_IN_A_ROW = 2, /* After BROKEN_IN_A_ROW early internal errors, the prefetch is 1. */
};

void slow_start_note_delivery(
	struct slow_start *p, bool is_returned, bool is_near_limit, uint64_t now_ms)
{
	p->has_delivery = true;
	p->is_returned = is_returned;
	p->is_near = is_near_limit;
	p->active_ms = p->asked_ms = now_ms;
}

/* A message that was parked at its first chance shows no risk. */
void slow_start_note_risk(struct slow_start *p, uint32_t deliveries, uint32_t limit)
{
	p->is_at_risk |= deliveries >= MAX(limit * 2 / 3, limit / 2 + 1);
}

void slow_start_note_settled(struct slow_start *p, uint64_t now_ms)
{
	p->has_settled = true;
	p->active_ms = now_ms;
}

void slow_start_connection_ended(struct slow_start *p, bool by_internal_error, uint64_t now_ms)
{
	if (p->begun_ms != 0) {
		bool is_broken = by_internal_error && now_ms - p->begun_ms < LASTING_MS;
		p->n_broken = is_broken ? p->n_broken + 1 : 0;
		p->has_lasted = p->has_lasted || p->is_over;
	}
	p->is_over = p->has_delivery = p->has_settled = p->is_near = false;
	p->is_returned = p->has_gathered = false;
	p->begun_ms = p->active_ms = 0;
}

/* A larger prefetch replaces our consumer at the broker.  With a single active consumer, another
 * daemon may then take over, and must not overtake the deliveries that we hold. */
static bool has_proved(const struct slow_start *p, const struct limit_facts *f)
{
	if (f->n_to_do == 0 && f->now_ms >= p->active_ms + QUIET_MS)
		return true;
	if (p->is_near || f->n_near_limit != 0 || (p->keeps_order && f->n_to_do != 0))
		return false;
	if (p->is_returned && (p->is_over || f->workers.free == 0))
		return false;
	return p->has_settled || f->now_ms >= p->begun_ms + PATIENCE_MS;
}

static bool takes_all(const struct slow_start *p)
{
	return p->keeps_order && !p->is_at_risk;
}

/* A message that the broker cannot deliver ends each connection, until the queue drops it together
 * with all messages that we hold.  That loss is worse than a change of order. */
static bool is_suspicious(const struct slow_start *p)
{
	return p->n_broken >= BROKEN_IN_A_ROW;
}

static uint16_t allowed_prefetch(const struct slow_start *p, bool can_park)
{
	unsigned few = 2u * p->n_workers > FEW ? 2u * p->n_workers : FEW;
	if (p->is_over)
		return p->prefetch;
	if (!can_park && (is_suspicious(p) || !p->has_lasted))
		return 0;
	if (is_suspicious(p))
		return 1;
	return !takes_all(p) && 2 * few <= p->prefetch ? (uint16_t)few : p->prefetch;
}

static bool is_idle(const struct worker_counts *n)
{
	return n->ready != 0 && n->busy == n->summarizing && n->calls == 0;
}

void slow_start_update(struct slow_start *p, const struct limit_facts *f)
{
	if (f->is_accepted && p->begun_ms == 0)
		p->begun_ms = p->active_ms = f->now_ms;
	if (p->begun_ms != 0) {
		p->n_unparked = f->n_near_limit;
	} else if (f->is_open && !f->is_consuming) {
		if (is_idle(&f->workers))
			p->n_unparked = 0;
		p->active_ms = f->now_ms;
	}
	const bool is_proved = p->begun_ms != 0 && has_proved(p, f);
	const uint16_t before = allowed_prefetch(p, true);
	const bool has_all = f->n_to_do >= before || f->now_ms >= p->asked_ms + QUIET_MS;
	p->has_gathered = p->has_gathered || (p->has_delivery && has_all);
	p->is_over = p->is_over || f->is_uncounted || is_proved;
	p->is_at_risk = p->is_at_risk && !is_proved;
	if (allowed_prefetch(p, true) > before) {
		p->has_gathered = false;
		p->asked_ms = f->now_ms;
	}
}

static uint64_t retries_at_ms(const struct slow_start *p, const struct limit_facts *f)
{
	if (p->is_over || (p->has_delivery && !p->is_near))
		return 0;
	if (p->begun_ms != 0)
		return p->active_ms + QUIET_MS;
	return f->is_consuming ? p->active_ms + PATIENCE_MS : p->started_ms + CONNECT_MS;
}

struct limit limit_of_slow_start(const struct slow_start *p, const struct limit_facts *f)
{
	struct limit l = NO_LIMIT;
	if (p->n_unparked != 0 && p->begun_ms == 0 && f->is_open) {
		l.prefetch = 0;
		l.holds_retries = true;
		l.reason = (struct limit_reason){CONSUMER_CONNECTING,
			"connections keep ending; messages near the delivery limit are taken again "
			"when no handler runs"};
		return l;
	}
	const bool can_park = f->workers.free + f->workers.summarizing != 0 || f->is_consuming;
	l.prefetch = allowed_prefetch(p, can_park);
	l.is_all_or_none =
		takes_all(p) && !f->is_uncounted && p->begun_ms == 0 && !is_suspicious(p);
	if (!p->is_over) {
		l.holds_widening = true;
		l.holds_retries = f->now_ms < retries_at_ms(p, f);
		l.until_ms = earlier(if_future(f->now_ms, retries_at_ms(p, f)),
			p->begun_ms != 0 ? if_future(f->now_ms, p->active_ms + QUIET_MS)
					 : UINT64_MAX);
	}
	if (p->is_returned && !p->has_gathered) {
		l.deliveries = ALLOW_LARGE;
		l.holds_retries = true;
		l.until_ms = earlier(l.until_ms, p->asked_ms + QUIET_MS);
	}
	return l;
}
