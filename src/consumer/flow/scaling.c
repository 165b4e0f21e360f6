/* SPDX-License-Identifier: MIT */
/* See scaling.h. */
#include "consumer/flow/scaling.h"

#include <sys/param.h>

enum {
	WARM_UP_US = 200000, /* A new session fills its caches first. */
	PERIOD_US = 600000,
	LONG_PERIOD_US = 1500000, /* After so long, few messages are enough. */
	ENOUGH_MESSAGES = 20,
	FIRST_REST_US = 4000000,
	LONGEST_REST_US = 30000000,
	SPARE_US =
		15000000, /* Without a backlog for so long, half of the workers are given back. */
};
#define BACKLOG 0.8 /* This share of a period is saturated in a backlog. */
#define CHANGE 1.5  /* If the rate changes by this factor, the load is another one. */
#define GAIN 0.1    /* Twice the workers must raise the rate by this share. */

void scaling_init(struct scaling *s, uint32_t least, uint32_t most, uint32_t calls_each)
{
	*s = (struct scaling){
		.least = least, .most = most, .calls_each = calls_each, .wanted = least};
}

/* ---- measuring ------------------------------------------------------------------------------- */

void scaling_note(struct scaling *s, uint64_t since_us, uint64_t now_us, uint32_t done)
{
	if (since_us < s->period.since_us)
		return;
	s->period.tasks++;
	s->period.done += done;
	s->period.tasks_us += now_us - since_us;
}

static void integrate(struct scaling *s, const struct scaling_facts *f)
{
	const uint64_t from_us = MAX(s->last.now_us, s->period.since_us);
	const uint64_t us = f->now_us - MIN(from_us, f->now_us);
	s->period.saturated_us += s->last.is_saturated ? us : 0;
	s->period.working_us += s->last.working * us;
	if (f->ready != s->last.ready)
		s->period = (struct scaling_period){.since_us = f->now_us + WARM_UP_US};
	s->last = *f;
}

/* While all workers wait for a lock, no task ends, and so no period does. */
static bool is_complete(const struct scaling_period *p, const struct scaling_facts *f)
{
	if (f->now_us < p->since_us + PERIOD_US)
		return false;
	const bool has_enough =
		p->done >= ENOUGH_MESSAGES || f->now_us >= p->since_us + LONG_PERIOD_US;
	return f->working == 0 || (has_enough && p->tasks >= f->working);
}

/* This is Little's law.  A plain count would depend on where the period cuts long tasks. */
static double rate_of(const struct scaling_period *p, double working)
{
	return p->tasks_us != 0 ? working * (double)p->done / (double)p->tasks_us : 0;
}

/* ---- deciding -------------------------------------------------------------------------------- */

static bool is_worth_it(struct scaling_point more, struct scaling_point fewer)
{
	return more.rate > fewer.rate * (1 + GAIN * (more.workers - fewer.workers) / fewer.workers);
}

static void begin_experiment(struct scaling *s, struct scaling_point now)
{
	const uint32_t n = MAX(now.workers, s->least);
	s->tries_fewer = n > s->least && (s->tries_fewer || n >= s->most);
	s->before = now;
	s->wanted = s->tries_fewer ? MAX(n - (n + 2) / 3, s->least)
				   : MIN(n + (s->is_near ? (n + 1) / 2 : n), s->most);
}

/* Returns whether the next experiment follows at once, in the same direction. */
static bool end_experiment(struct scaling *s, struct scaling_point now, uint64_t now_us)
{
	const struct scaling_point before = s->before;
	const bool is_more = now.workers > before.workers;
	s->before.workers = 0;
	if (is_more ? is_worth_it(now, before) : !is_worth_it(before, now)) {
		s->rest_us = 0;
		return is_more ? now.workers < s->most : now.workers > s->least;
	}
	s->wanted = MAX(before.workers, s->least);
	s->kept_rate = before.rate;
	s->tries_fewer = is_more;
	s->is_near = true;
	s->rest_us = MIN(MAX(2 * s->rest_us, FIRST_REST_US), LONGEST_REST_US);
	s->try_at_us = now_us + s->rest_us;
	return false;
}

static void give_back_spare(struct scaling *s, double working, uint64_t now_us)
{
	const uint32_t needed = (uint32_t)(1.5 * working / s->calls_each + 0.9);
	if (s->before.workers != 0) /* The budget has not allowed that experiment. */
		s->wanted = MAX(MIN(s->wanted, s->before.workers), s->least);
	s->before.workers = 0;
	if (needed >= s->wanted)
		s->needed_us = now_us;
	if (now_us < s->needed_us + SPARE_US)
		return;
	s->wanted = MAX(MAX(s->wanted / 2, needed), s->least);
	s->needed_us = now_us;
	s->tries_fewer = s->is_near = false;
	s->rest_us = s->try_at_us = 0;
}

uint32_t scaling_decide(struct scaling *s, const struct scaling_facts *f)
{
	integrate(s, f);
	if (s->least == s->most || !is_complete(&s->period, f))
		return s->wanted;
	const struct scaling_period p = s->period;
	const double us = (double)(f->now_us - p.since_us), working = (double)p.working_us / us;
	const struct scaling_point now = {f->ready, rate_of(&p, working)};
	s->period = (struct scaling_period){.since_us = f->now_us};
	if (s->before.workers != 0 && now.workers != 0 && now.workers != s->before.workers) {
		s->needed_us = f->now_us;
		if (!end_experiment(s, now, f->now_us))
			return s->wanted;
	}
	if ((double)p.saturated_us < BACKLOG * us || p.done == 0) {
		give_back_spare(s, p.done != 0 ? working : 0, f->now_us);
		return s->wanted;
	}
	s->needed_us = f->now_us;
	if (now.rate > CHANGE * s->kept_rate || CHANGE * now.rate < s->kept_rate)
		s->rest_us = s->try_at_us = 0;
	if (f->now_us >= s->try_at_us)
		begin_experiment(s, now);
	return s->wanted;
}
