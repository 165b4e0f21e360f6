/* SPDX-License-Identifier: MIT */
/* See scaling.h. */
#include "consumer/flow/scaling.h"

#include <sys/param.h>

enum {
	WARM_UP_US = 200000, /* A new session fills its caches first. */
	PERIOD_US = 600000,
	LONG_PERIOD_US = 1500000, /* After so long, few messages are enough. */
	ENOUGH_MESSAGES = 20,
	ENOUGH_TIMES = 4, /* With so many times the tasks of `before`, more would tell little. */
	STALL_US = 1000000,
	STALL_TIMES = 3, /* A task is slow if it takes so many times as long as usual. */
	MOST_LOCKED = 4, /* If so many wait for a lock, the next one would probably wait, too. */
	REST_TIMES = 8,  /* A rest is at least so many times as long as the experiment before it. */
	FIRST_REST_US = 4000000,
	LONGEST_REST_US = 30000000,
	SPARE_US =
		15000000, /* Without a backlog for so long, half of the workers are given back. */
};
#define BACKLOG 0.8 /* This share of a period is saturated in a backlog. */
#define CHANGE 1.5  /* If the rate changes by this factor, the load is another one. */
#define UNEVEN 0.25 /* This relative variance of tasks is assumed until several have ended. */
#define GAIN 0.1    /* Twice the workers must raise the rate by this share. */
#define MANY_LOCKED 0.5

void scaling_init(struct scaling *s, uint32_t least, uint32_t most, uint32_t calls_each)
{
	*s = (struct scaling){
		.least = least, .most = most, .calls_each = calls_each, .wanted = least};
}

/* ---- measuring ------------------------------------------------------------------------------- */

void scaling_note(struct scaling *s, uint64_t since_us, uint64_t now_us, uint32_t done)
{
	const uint64_t us = now_us - since_us;
	struct scaling_period *p = &s->period;
	s->usual_us = s->usual_us != 0 ? (7 * s->usual_us + us) / 8 : us;
	s->moved_us = now_us;
	s->stalls = 0;
	p->ended += now_us >= p->since_us ? done : 0;
	if (since_us < p->since_us)
		return;
	p->tasks++;
	p->done += done;
	p->tasks_us += us;
	p->us_us += (double)us * (double)us;
	p->us_done += (double)us * done;
	p->done_done += (double)done * done;
}

static void integrate(struct scaling *s, const struct scaling_facts *f)
{
	const uint64_t from_us = MAX(s->last.now_us, s->period.since_us);
	const uint64_t us = f->now_us - MIN(from_us, f->now_us);
	s->period.saturated_us += s->last.is_saturated ? us : 0;
	s->period.working_us += s->last.working * us;
	s->period.locked_us += MIN(s->last.locked, s->last.working) * us;
	if (f->working > s->last.working || f->working == 0)
		s->moved_us = f->now_us;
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

/* The rate is the smaller of two.  A plain count is too high if the period begins when long tasks
 * are nearly done.  Little's law is too high if short tasks overtake others, as at a locked row. */
static struct scaling_point point_of(const struct scaling_period *p, const struct scaling_facts *f)
{
	const double us = (double)(f->now_us - p->since_us), tasks = (double)p->tasks;
	const double working = (double)p->working_us / us, locked = (double)p->locked_us / us;
	struct scaling_point point = {f->ready, p->tasks, .variance = UNEVEN};
	if (p->done == 0 || p->tasks_us == 0)
		return point;
	const double each_us = (double)p->tasks_us / (double)p->done;
	const double task_us = (double)p->tasks_us / tasks;
	const double squares =
		p->us_us - 2 * each_us * p->us_done + each_us * each_us * p->done_done;
	point.rate = MIN(working / each_us, (double)p->ended / us);
	point.variance = (squares / (task_us * task_us) + UNEVEN) / (tasks * tasks);
	point.locked = working > 1.5 ? locked / (working - 1) : 0;
	return point;
}

/* By Amdahl's law, twice the workers gain less than GAIN if only a share of 2 * GAIN of those
 * beyond the first gets on. */
static bool is_crowded(struct scaling_point point)
{
	return point.locked > 1 - 2 * GAIN;
}

/* ---- deciding -------------------------------------------------------------------------------- */

enum verdict { VERDICT_OPEN, VERDICT_MORE, VERDICT_FEWER };

/* More workers win if their gain exceeds its error.  Fewer win only if the error is so small that
 * the full gain would have shown.  `is_final` says that no further task will be measured. */
static enum verdict judge(struct scaling_point more, struct scaling_point fewer, bool is_final)
{
	if (more.rate == 0 || fewer.rate == 0)
		return more.rate > fewer.rate ? VERDICT_MORE : VERDICT_FEWER;
	const double full = (double)(more.workers - fewer.workers) / more.workers;
	const double gain = 1 - fewer.rate / more.rate - GAIN * full / (1 - full + GAIN * full);
	const double variance = more.variance + fewer.variance;
	const bool is_clear = gain * gain > variance, is_exact = full * full > 4 * variance;
	if (is_clear && gain > 0)
		return VERDICT_MORE;
	if (is_crowded(more) || (is_clear && is_exact))
		return VERDICT_FEWER;
	if (!is_final)
		return VERDICT_OPEN;
	return gain > 0 || !is_exact ? VERDICT_MORE : VERDICT_FEWER;
}

static enum verdict judge_experiment(struct scaling_point before, struct scaling_point now)
{
	const bool is_final = now.tasks >= ENOUGH_TIMES * before.tasks;
	return now.workers > before.workers ? judge(now, before, is_final)
					    : judge(before, now, is_final);
}

static void begin_experiment(struct scaling *s, struct scaling_point now)
{
	const uint32_t n = MAX(now.workers, s->least);
	s->tries_fewer = n > s->least && (s->tries_fewer || is_crowded(now) || n >= s->most);
	if (is_crowded(now) && !s->tries_fewer)
		return;
	s->before = now;
	s->wanted = s->tries_fewer ? MAX(n - (n + 2) / 3, s->least)
				   : MIN(n + (s->is_near ? (n + 1) / 2 : n), s->most);
}

/* Returns whether the next experiment follows at once, in the same direction.  New sessions may be
 * too slow to reach a lock, so where many wait already, the next period counts them again. */
static bool end_experiment(struct scaling *s, struct scaling_point now, enum verdict verdict,
	uint64_t took_us, uint64_t now_us)
{
	const struct scaling_point before = s->before;
	const bool is_more = now.workers > before.workers;
	s->before.workers = 0;
	if (is_more == (verdict == VERDICT_MORE)) {
		s->rest_us = 0;
		s->try_at_us = now.workers < s->most ? 0 : now_us + REST_TIMES * took_us;
		s->kept_rate = now.rate;
		return is_more ? now.workers < s->most && now.locked < MANY_LOCKED
			       : now.workers > s->least;
	}
	s->wanted = MAX(before.workers, s->least);
	s->kept_rate = before.rate;
	s->tries_fewer = is_more;
	s->is_near = true;
	s->rest_us = MIN(MAX(2 * s->rest_us, FIRST_REST_US), LONGEST_REST_US);
	s->try_at_us = now_us + MAX(s->rest_us, REST_TIMES * took_us);
	return false;
}

/* Each further worker comes later, because slow messages may be competing for a processor. */
static void relieve_stall(struct scaling *s, const struct scaling_facts *f)
{
	const uint64_t slow_us = MAX(STALL_US, STALL_TIMES * s->usual_us) * (1 + s->stalls);
	if (!f->is_saturated || f->now_us < s->moved_us + slow_us || f->locked >= MOST_LOCKED ||
		s->wanted > f->ready || f->ready >= s->most)
		return;
	s->wanted = f->ready + 1;
	s->before.workers = 0;
	s->needed_us = f->now_us;
	s->stalls++;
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
	relieve_stall(s, f);
	if (s->least == s->most || !is_complete(&s->period, f))
		return s->wanted;
	const struct scaling_period p = s->period;
	const double us = (double)(f->now_us - p.since_us), working = (double)p.working_us / us;
	const struct scaling_point now = point_of(&p, f);
	const bool is_experiment =
		s->before.workers != 0 && now.workers != 0 && now.workers != s->before.workers;
	const enum verdict verdict =
		is_experiment ? judge_experiment(s->before, now) : VERDICT_OPEN;
	if (is_experiment && verdict == VERDICT_OPEN && (double)p.saturated_us >= BACKLOG * us)
		return s->wanted;
	s->period = (struct scaling_period){.since_us = f->now_us};
	if (is_experiment) {
		s->needed_us = f->now_us;
		if (!end_experiment(s, now, verdict, f->now_us - p.since_us, f->now_us))
			return s->wanted;
	}
	if ((double)p.saturated_us < BACKLOG * us || p.done == 0) {
		give_back_spare(s, p.done != 0 ? working : 0, f->now_us);
		return s->wanted;
	}
	s->needed_us = f->now_us;
	if (p.done >= ENOUGH_MESSAGES &&
		(now.rate > CHANGE * s->kept_rate || CHANGE * now.rate < s->kept_rate))
		s->rest_us = s->try_at_us = 0;
	if (f->now_us >= s->try_at_us)
		begin_experiment(s, now);
	return s->wanted;
}
