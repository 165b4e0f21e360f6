/* SPDX-License-Identifier: MIT */
/* Decides when a connection has proved itself. */
#include "consumer/probation.h"

enum {
	FEW = 10,           /* deliveries, or two for each worker */
	QUIET_MS = 200,     /* without a delivery: then the queue has none for us */
	CONNECT_MS = 1000,  /* retries wait so long for the first connection */
	ACKS_MS = 1000,     /* acks wait no longer for a slow message */
	PATIENCE_MS = 5000, /* for the first outcome */
	LASTING_MS = 10000, /* a connection that ends sooner may have been ended by a message */
	SHORT_IN_A_ROW = 2, /* after so many of these, each message is taken alone */
};

void probation_note_delivery(struct probation *p, bool is_near_limit, uint64_t now_ms)
{
	p->has_delivery = true;
	p->is_near = is_near_limit;
	p->active_ms = now_ms;
}

void probation_note_settled(struct probation *p, uint64_t now_ms)
{
	p->has_settled = true;
	p->active_ms = now_ms;
}

void probation_connection_ended(struct probation *p, uint64_t now_ms)
{
	if (p->begun_ms != 0) {
		p->n_short = now_ms - p->begun_ms < LASTING_MS ? p->n_short + 1 : 0;
		p->has_lasted = p->has_lasted || p->is_over;
	}
	p->is_over = p->has_delivery = p->has_settled = p->is_near = false;
	p->begun_ms = p->active_ms = p->acks_since_ms = 0;
}

/* To ask for more we replace our consumer.  Where only one is active at a time, another daemon may
 * then go on, and must not overtake what we hold. */
static bool has_proved(const struct probation *p, const struct probation_facts *f)
{
	if (f->n_to_do == 0 && f->now_ms >= p->active_ms + QUIET_MS)
		return true;
	if (p->is_near || f->n_near_limit != 0)
		return false;
	if (p->has_settled && (f->n_to_do == 0 || !p->keeps_order))
		return true;
	return f->now_ms >= p->begun_ms + PATIENCE_MS && (!p->keeps_order || f->is_sole);
}

void probation_update(struct probation *p, const struct probation_facts *f)
{
	if (f->is_consuming && p->begun_ms == 0)
		p->begun_ms = p->active_ms = f->now_ms;
	p->is_over = p->is_over || f->is_needless || (p->begun_ms != 0 && has_proved(p, f));
	if (p->is_over || p->is_near || f->n_to_do == 0 || f->n_decided == 0)
		p->acks_since_ms = 0;
	else if (p->acks_since_ms == 0)
		p->acks_since_ms = f->now_ms;
}

uint16_t probation_prefetch(const struct probation *p, bool can_park)
{
	bool is_suspicious = p->n_short >= SHORT_IN_A_ROW;
	unsigned few = is_suspicious ? 1 : 2u * p->n_workers > FEW ? 2u * p->n_workers : FEW;
	if (p->is_over)
		return p->prefetch;
	if (!can_park && (is_suspicious || !p->has_lasted))
		return 0;
	return 2 * few <= p->prefetch ? (uint16_t)few : p->prefetch;
}

static uint64_t retries_at_ms(const struct probation *p)
{
	if (p->is_over || (p->has_delivery && !p->is_near))
		return 0;
	return p->begun_ms != 0 ? p->active_ms + QUIET_MS : p->started_ms + CONNECT_MS;
}

bool probation_holds_retries(const struct probation *p, uint64_t now_ms)
{
	return now_ms < retries_at_ms(p);
}

bool probation_holds_acks(const struct probation *p, uint64_t now_ms)
{
	return p->acks_since_ms != 0 && now_ms < p->acks_since_ms + ACKS_MS;
}

uint64_t probation_next_ms(const struct probation *p, uint64_t now_ms)
{
	const uint64_t times[] = {
		retries_at_ms(p), p->active_ms + QUIET_MS, p->acks_since_ms + ACKS_MS};
	uint64_t next = UINT64_MAX;
	for (size_t i = 0; i < sizeof times / sizeof times[0] && !p->is_over; i++)
		next = times[i] > now_ms && times[i] < next ? times[i] : next;
	return next;
}
