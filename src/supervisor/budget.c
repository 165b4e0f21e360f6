/* SPDX-License-Identifier: MIT */
/* See budget.h. */
#include "supervisor/budget.h"

#include "base/fd.h"

#include <sys/param.h>

enum {
	ROUND_MS = 3000,  /* A round waits no longer for its logins. */
	FRESH_MS = 1500,  /* Only a newer capacity admits further workers. */
	STALE_MS = 10000, /* An older capacity counts as unknown. */
	YIELD_MS = 6000,  /* Another daemon notices within this time that it must yield. */
	CALM_MS = 5000,
	BLIND_WORKERS = 4, /* So many first workers log in while the capacity is unknown. */
	POOL_MOST = 8,
	ROUND_PART = 3, /* A round takes a third of what is free. */
};
#define PLENTY INT64_C(1000000000)

/* Divides sessions evenly, but gives nobody more than it wants, or less than one worker. */
static void divide(const struct claimant *all, size_t n, int64_t sessions, uint32_t *ret)
{
	for (size_t i = 0; i < n; i++) {
		ret[i] = 1;
		sessions -= all[i].cost;
	}
	for (bool has_given = true; has_given;) {
		has_given = false;
		for (size_t i = 0; i < n; i++) {
			if (ret[i] >= all[i].wanted || sessions < all[i].cost)
				continue;
			ret[i]++;
			sessions -= all[i].cost;
			has_given = true;
		}
	}
}

static int64_t sessions_in_use(const struct budget_facts *f, const struct claimant *all, size_t n)
{
	int64_t sessions = f->draining;
	for (const struct claimant *c = all; c < all + n; c++)
		sessions += (int64_t)MAX(c->granted, c->running) * c->cost;
	return sessions;
}

static bool is_known(const struct budget_facts *f)
{
	return f->capacity.at_ms != 0 && f->now_ms < f->capacity.at_ms + STALE_MS;
}

/* Returns the sessions that all workers may have, with `leeway` more of the server's. */
static int64_t level_of(const struct budget_facts *f, int64_t leeway)
{
	const struct capacity *c = &f->capacity;
	const int64_t level = is_known(f) && !c->is_unlimited
		? (int64_t)c->sessions - c->reserve - f->occasional + leeway
		: PLENTY;
	return f->most != 0 ? MIN(level, (int64_t)f->most - f->occasional) : level;
}

static uint32_t workers_in_use(const struct claimant *c)
{
	return MAX(MAX(c->granted, c->running), c->least);
}

/* Lowers what ranges want beyond their least numbers, so that each has an even share.  One that
 * gets more waits until the workers of the others have ended. */
static void spare_pool(struct claimant *all, size_t n)
{
	AUTO(free) struct claimant *beyond = xcalloc(n, sizeof *beyond);
	AUTO(free) uint32_t *share = xcalloc(n, sizeof *share);
	int64_t sessions = POOL_MOST, left = POOL_MOST;
	for (size_t i = 0; i < n; i++) {
		beyond[i] = (struct claimant){.wanted = 1 + all[i].wanted - all[i].least,
			.cost = all[i].cost + all[i].has_programs};
		sessions += beyond[i].cost;
		left -= (int64_t)(workers_in_use(&all[i]) - all[i].least) * beyond[i].cost;
	}
	divide(beyond, n, sessions, share);
	for (size_t i = 0; i < n; i++) {
		const uint32_t most = all[i].least + share[i] - 1;
		all[i].wanted = MIN(most, workers_in_use(&all[i]));
		for (; all[i].wanted < most && left >= beyond[i].cost; left -= beyond[i].cost)
			all[i].wanted++;
	}
}

bool budget_allows(const struct budget_facts *f, int64_t sessions)
{
	return sessions <= level_of(f, f->capacity.unsure);
}

/* The occasional sessions that are open have been counted for others. */
static void take_back(
	struct budget *b, const struct budget_facts *f, struct claimant *all, size_t n)
{
	AUTO(free) uint32_t *share = xcalloc(n, sizeof *share);
	const int64_t level = level_of(f, f->capacity.unsure + f->occasional);
	int64_t granted = 0;
	bool has_taken = false;
	divide(all, n, level, share);
	for (size_t i = 0; i < n; i++) {
		all[i].granted = MIN(all[i].granted, all[i].wanted);
		granted += (int64_t)all[i].granted * all[i].cost;
		has_taken |= all[i].granted > share[i];
		all[i].granted = MIN(all[i].granted, share[i]);
	}
	if (has_taken && granted > level)
		b->calm_until_ms = f->now_ms + CALM_MS;
}

static int64_t part_of(int64_t free_sessions)
{
	return free_sessions > 0 ? (free_sessions + ROUND_PART - 1) / ROUND_PART : 0;
}

/* First workers may use half of the reserve, which makes other daemons yield.  They wait for that
 * only for a while.  Returns whether any was without a grant. */
static bool admit_first(struct budget *b, const struct budget_facts *f, struct claimant *all,
	size_t n, bool is_round_over)
{
	const struct capacity *c = &f->capacity;
	size_t i = 0;
	while (i < n && all[i].granted != 0)
		i++;
	b->held_ms = i == n ? 0 : b->held_ms != 0 ? b->held_ms : f->now_ms;
	if (i == n)
		return false;
	int64_t room = !is_round_over ? 0
		: !is_known(f)        ? BLIND_WORKERS
		: c->is_unlimited
		? PLENTY
		: part_of((int64_t)c->sessions - c->reserve / 2 - sessions_in_use(f, all, n));
	if (f->now_ms >= b->held_ms + (is_known(f) ? YIELD_MS : ROUND_MS))
		room = PLENTY;
	for (; i < n && room > 0; i++) {
		if (all[i].granted != 0)
			continue;
		all[i].granted = 1;
		room -= all[i].cost;
		b->round_ms = b->held_ms = f->now_ms;
	}
	return true;
}

/* The consumer with the fewest workers is served first.  Another daemon may not see our slow logins
 * yet, so they count as part of this round, and their consumers wait for them. */
static void admit_further(struct budget *b, const struct budget_facts *f, struct claimant *all,
	size_t n, int64_t most)
{
	AUTO(free) uint32_t *share = xcalloc(n, sizeof *share);
	int64_t left = level_of(f, 0) - sessions_in_use(f, all, n), unseen = 0;
	for (const struct claimant *c = all; c < all + n; c++)
		unseen += (int64_t)c->logging_in * c->cost;
	int64_t room = MIN(most, f->capacity.is_unlimited ? left : part_of(left + unseen) - unseen);
	divide(all, n, level_of(f, 0), share);
	while (room > 0) {
		struct claimant *next = NULL;
		for (size_t i = 0; i < n; i++)
			if (all[i].granted < share[i] && all[i].cost <= left &&
				all[i].logging_in == 0 &&
				(next == NULL || all[i].granted < next->granted))
				next = &all[i];
		if (next == NULL)
			return;
		next->granted++;
		room -= next->cost;
		left -= next->cost;
		b->round_ms = f->now_ms;
	}
}

bool budget_decide(struct budget *b, const struct budget_facts *f, struct claimant *all, size_t n)
{
	const bool is_round_over = !f->is_logging_in || f->now_ms >= b->round_ms + ROUND_MS;
	if (f->capacity.is_indirect && f->most == 0)
		spare_pool(all, n);
	take_back(b, f, all, n);
	if (admit_first(b, f, all, n, is_round_over))
		return true;
	const uint64_t at_ms = f->capacity.at_ms;
	if (!is_round_over || at_ms == 0 || f->now_ms < b->calm_until_ms)
		return !is_round_over;
	if (f->capacity.is_unlimited ? is_known(f)
				     : at_ms >= b->round_ms && f->now_ms < at_ms + FRESH_MS) {
		admit_further(b, f, all, n, PLENTY);
	} else if (at_ms >= b->round_ms && f->logged_in >= sessions_in_use(f, all, n)) {
		/* All workers are too busy to measure.  One more fits by the last numbers, and
		 * will. */
		struct budget_facts last = *f;
		last.capacity.at_ms = f->now_ms;
		admit_further(b, &last, all, n, 1);
	}
	return b->round_ms == f->now_ms;
}
