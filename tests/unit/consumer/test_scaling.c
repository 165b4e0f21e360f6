/* SPDX-License-Identifier: MIT */
/* Runs the choice of the number of workers on simulated loads, in steps of a millisecond. */
#include "consumer/flow/scaling.h"

#include "unit.h"

#include <stdlib.h>
#include <sys/param.h>

enum { MOST = 32, START_MS = 250, SERIES_MS = 50, SEEDS = 20 };

/* Returns the messages per second that n busy workers do together. */
typedef double load(double n);

static double distant(double n)
{
	return 40 * n / (1 + n * n / 200);
}

static double busy_row(double n)
{
	return 200 / (1 + n / 40);
}

static double saturated(double n)
{
	return 500 * MIN(n, 3) / (1 + n / 20);
}

static double slow_handler(double n)
{
	return 4 * n;
}

struct world {
	struct scaling scaling;
	uint64_t now_ms;
	unsigned short seed[3];
	uint32_t budget, wanted, most_wanted;
	double weather; /* The whole machine is faster or slower for a while. */
	struct {
		uint64_t ready_ms; /* Is 0 if the worker does not run. */
		uint64_t since_ms;
		double left; /* Counts the messages of its task, of `size`, that are not done. */
		uint32_t size;
	} workers[MOST];
};

static struct world world_of(unsigned seed, uint32_t least)
{
	struct world w = {.now_ms = 1000000, .seed = {1, 2, (unsigned short)seed}, .budget = MOST};
	scaling_init(&w.scaling, least, MOST, 1);
	w.wanted = least;
	return w;
}

/* The load is NULL if the queue is empty.  With `is_locked`, no task gets on. */
static double step(struct world *w, load *rate, bool is_locked)
{
	struct scaling_facts f = {.now_us = ++w->now_ms * 1000};
	const uint32_t granted = MIN(w->wanted, w->budget), busy = MAX(w->scaling.last.working, 1);
	const double each = rate != NULL ? rate(busy) / busy / 1000 : 1;
	double done = 0;
	if (w->now_ms % 500 == 0 || w->weather == 0)
		w->weather = 0.93 + 0.14 * erand48(w->seed);
	for (uint32_t i = 0; i < MOST; i++) {
		__typeof__(w->workers[0]) *p = &w->workers[i];
		if (p->size != 0 && !is_locked && (p->left -= each * w->weather) <= 0) {
			scaling_note(&w->scaling, p->since_ms * 1000, f.now_us, p->size);
			done += p->size;
			p->size = 0;
		}
		if (p->size == 0 && (i >= granted || p->ready_ms == 0))
			p->ready_ms = i >= granted ? 0 : w->now_ms + START_MS;
		const bool is_ready = p->ready_ms != 0 && p->ready_ms <= w->now_ms;
		if (is_ready && p->size == 0 && rate != NULL) {
			p->since_ms = w->now_ms;
			p->size = (uint32_t)MAX(each * SERIES_MS, 1);
			p->left = p->size * (0.7 + 0.6 * erand48(w->seed));
		}
		f.ready += is_ready;
		f.working += p->size != 0;
	}
	f.is_saturated = rate != NULL && f.ready != 0;
	w->wanted = scaling_decide(&w->scaling, &f);
	w->most_wanted = MAX(w->most_wanted, w->wanted);
	return done;
}

/* Returns the mean rate. */
static double run(struct world *w, load *rate, uint32_t seconds)
{
	double done = 0;
	for (uint32_t ms = 0; ms < seconds * 1000; ms++)
		done += step(w, rate, false);
	return done / seconds;
}

static double best_of(load *rate)
{
	double best = 0;
	for (int n = 1; n <= MOST; n++)
		best = MAX(best, rate(n));
	return best;
}

START_TEST(it_nears_the_best_number_in_ten_seconds_and_is_back_in_two_minutes)
{
	static load *const loads[] = {distant, busy_row, saturated, slow_handler};
	for (size_t i = 0; i < sizeof loads / sizeof loads[0]; i++)
		for (unsigned seed = 0; seed < SEEDS; seed++) {
			struct world w = world_of(seed, 1);
			(void)run(&w, loads[i], 10);
			const double share = run(&w, loads[i], 20) / best_of(loads[i]);
			ck_assert_msg(share >= 0.85, "load %zu, seed %u: %.2f", i, seed, share);
			(void)run(&w, NULL, 100);
			ck_assert_uint_eq(w.wanted, 1);
		}
}
END_TEST

START_TEST(workers_that_do_not_help_are_given_back)
{
	for (unsigned seed = 0; seed < SEEDS; seed++) {
		struct world w = world_of(seed, 1);
		uint32_t sum = 0;
		for (int second = 0; second < 100; second++) {
			(void)run(&w, busy_row, 1);
			sum += w.wanted;
		}
		ck_assert_msg(sum <= 200, "seed %u: %u", seed, sum);
	}
}
END_TEST

START_TEST(it_follows_a_load_that_changes)
{
	static load *const loads[] = {slow_handler, saturated, distant, busy_row, distant};
	for (unsigned seed = 0; seed < SEEDS; seed++) {
		struct world w = world_of(seed, 1);
		for (size_t i = 0; i < sizeof loads / sizeof loads[0]; i++) {
			(void)run(&w, loads[i], 40);
			const double share = run(&w, loads[i], 20) / best_of(loads[i]);
			ck_assert_msg(share >= 0.8, "load %zu, seed %u: %.2f", i, seed, share);
		}
	}
}
END_TEST

START_TEST(a_lock_adds_no_worker)
{
	struct world w = world_of(0, 2);
	for (int ms = 0; ms < 60000; ms++)
		(void)step(&w, distant, true);
	ck_assert_uint_eq(w.most_wanted, 2);
}
END_TEST

START_TEST(it_keeps_asking_for_what_the_budget_withholds)
{
	struct world w = world_of(0, 1);
	w.budget = 3;
	ck_assert(run(&w, slow_handler, 30) > 0.9 * slow_handler(3));
	ck_assert_uint_eq(w.wanted, 6);
	w.budget = MOST;
	(void)run(&w, slow_handler, 8);
	ck_assert_uint_eq(w.most_wanted, MOST);
	w.budget = 2;
	(void)run(&w, slow_handler, 5);
	w.budget = MOST;
	(void)run(&w, slow_handler, 10);
	ck_assert(run(&w, slow_handler, 10) > 0.85 * slow_handler(MOST));
}
END_TEST

UNIT_SUITE("consumer/scaling", it_nears_the_best_number_in_ten_seconds_and_is_back_in_two_minutes,
	workers_that_do_not_help_are_given_back, it_follows_a_load_that_changes,
	a_lock_adds_no_worker, it_keeps_asking_for_what_the_budget_withholds)
