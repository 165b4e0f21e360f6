/* SPDX-License-Identifier: MIT */
/* Decides when a connection has proved itself. */
#include "consumer/limits/slow_start.h"

enum {
	FEW = 10,            /* deliveries, or two for each worker */
	QUIET_MS = 200,      /* without a delivery: then the queue has none for us */
	CONNECT_MS = 1000,   /* retries wait so long for the first connection */
	PATIENCE_MS = 5000,  /* for the first outcome */
	LASTING_MS = 10000,  /* a connection that ends sooner may have been ended by a message */
	BROKEN_IN_A_ROW = 2, /* after so many of these, each message is taken alone */
};

void probation_note_delivery(
	struct probation *p, bool is_returned, bool is_near_limit, uint64_t now_ms)
{
	p->has_delivery = true;
	p->is_returned = is_returned;
	p->is_near = is_near_limit;
	p->active_ms = p->asked_ms = now_ms;
}

void probation_note_risk(struct probation *p)
{
	p->is_at_risk = true;
}

void probation_note_settled(struct probation *p, uint64_t now_ms)
{
	p->has_settled = true;
	p->active_ms = now_ms;
}

void probation_connection_ended(struct probation *p, bool by_internal_error, uint64_t now_ms)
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

/* To ask for more we replace our consumer.  Where only one is active at a time, another daemon may
 * then go on, and must not overtake what we hold. */
static bool has_proved(const struct probation *p, const struct probation_facts *f)
{
	if (f->n_to_do == 0 && f->now_ms >= p->active_ms + QUIET_MS)
		return true;
	if (p->is_near || f->n_near_limit != 0 || (p->keeps_order && f->n_to_do != 0))
		return false;
	if (p->is_returned && !f->has_free_worker)
		return false;
	return p->has_settled || f->now_ms >= p->begun_ms + PATIENCE_MS;
}

void probation_update(struct probation *p, const struct probation_facts *f)
{
	if (f->is_consuming && p->begun_ms == 0)
		p->begun_ms = p->active_ms = f->now_ms;
	p->is_needless = f->is_needless;
	const bool is_proved = p->begun_ms != 0 && has_proved(p, f);
	const uint16_t before = probation_prefetch(p, true);
	const bool has_all = f->n_to_do >= before || f->now_ms >= p->asked_ms + QUIET_MS;
	p->has_gathered = p->has_gathered || (p->has_delivery && has_all);
	p->is_over = p->is_over || f->is_needless || is_proved;
	p->is_at_risk = p->is_at_risk && !is_proved;
	if (probation_prefetch(p, true) > before) {
		p->has_gathered = false;
		p->asked_ms = f->now_ms;
	}
}

static bool takes_all(const struct probation *p)
{
	return p->keeps_order && !p->is_at_risk;
}

/* The broker would drop all that we hold together with the message that it cannot deliver.  That is
 * worse than any order. */
static bool is_suspicious(const struct probation *p)
{
	return p->n_broken >= BROKEN_IN_A_ROW;
}

uint16_t probation_prefetch(const struct probation *p, bool can_park)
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

bool probation_needs_all(const struct probation *p)
{
	return takes_all(p) && !p->is_needless && p->begun_ms == 0 && !is_suspicious(p);
}

static uint64_t retries_at_ms(const struct probation *p)
{
	if (p->is_over || (p->has_delivery && !p->is_near))
		return 0;
	return p->begun_ms != 0 ? p->active_ms + QUIET_MS : p->started_ms + CONNECT_MS;
}

bool probation_holds_deliveries(const struct probation *p)
{
	return p->is_returned && !p->has_gathered;
}

bool probation_holds_retries(const struct probation *p, uint64_t now_ms)
{
	return now_ms < retries_at_ms(p) || probation_holds_deliveries(p);
}

uint64_t probation_next_ms(const struct probation *p, uint64_t now_ms)
{
	const uint64_t times[] = {retries_at_ms(p), p->active_ms + QUIET_MS};
	uint64_t next = probation_holds_deliveries(p) ? p->asked_ms + QUIET_MS : UINT64_MAX;
	for (size_t i = 0; i < sizeof times / sizeof times[0] && !p->is_over; i++)
		next = times[i] > now_ms && times[i] < next ? times[i] : next;
	return next;
}
