/* SPDX-License-Identifier: MIT */
/* Runs the choice of the number of workers on the recorded loads of traces.txt, in steps of a few
 * milliseconds, and on single periods. */
#include "consumer/flow/scaling.h"

#include "unit.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

enum { MOST = 32, START_MS = 250, SERIES_MS = 50, STEP_MS = 2, SAMPLES = 60, SEEDS = 5 };

/* A trace holds for one number of workers.  Its times are relative to their mean. */
struct trace {
	double workers, rate, locked, times[SAMPLES];
};

struct load {
	struct trace traces[8];
	size_t n;
};

static struct load load_of(const char *name)
{
	FILE *file = fopen("tests/unit/consumer/traces.txt", "r");
	struct load l = {0};
	char line[1024];
	ck_assert_ptr_nonnull(file);
	while (fgets(line, sizeof line, file) != NULL) {
		if (strncmp(line, name, strlen(name)) != 0)
			continue;
		struct trace *t = &l.traces[l.n++];
		char *at = line + strlen(name);
		double sum = 0;
		t->workers = strtod(at, &at);
		t->rate = strtod(at, &at);
		t->locked = strtod(at, &at);
		for (size_t i = 0; i < SAMPLES; i++)
			sum += t->times[i] = strtod(at, &at);
		for (size_t i = 0; i < SAMPLES; i++)
			t->times[i] *= SAMPLES / sum;
	}
	(void)fclose(file);
	ck_assert_uint_ne(l.n, 0);
	return l;
}

/* Interpolates between the two nearest traces, or the first one and no workers. */
static const struct trace *trace_at(const struct load *l, double n, double *rate, double *locked)
{
	static const struct trace none;
	const struct trace *more = l->traces;
	while (more->workers < n)
		more++;
	const struct trace *fewer = more != l->traces ? more - 1 : &none;
	const double share = (n - fewer->workers) / (more->workers - fewer->workers);
	*rate = fewer->rate + share * (more->rate - fewer->rate);
	*locked = fewer->locked + share * (more->locked - fewer->locked);
	return more;
}

static double best_of(const struct load *l)
{
	double best = 0;
	for (size_t i = 0; i < l->n; i++)
		best = MAX(best, l->traces[i].rate);
	return best;
}

struct world {
	struct scaling scaling;
	uint64_t now_ms;
	unsigned short seed[3];
	uint32_t budget, wanted, most_wanted, locked;
	uint64_t changed_ms; /* Says when the number of ready workers has last changed. */
	uint32_t cold_ms; /* For so long after that, a third fewer are seen to wait for a lock. */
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
static double step(struct world *w, const struct load *l, bool is_locked)
{
	struct scaling_facts f = {.now_us = (w->now_ms += STEP_MS) * 1000};
	const uint32_t granted = MIN(w->wanted, w->budget), busy = MAX(w->scaling.last.working, 1);
	double rate = 1000, locked = 0, done = 0;
	const struct trace *t = l != NULL ? trace_at(l, busy, &rate, &locked) : NULL;
	const double each = rate / busy / 1000;
	if (w->now_ms < w->changed_ms + w->cold_ms)
		locked *= 2.0 / 3;
	if (w->now_ms % 100 == 0) /* The observer takes a sample. */
		w->locked = is_locked ? busy : (uint32_t)(locked + erand48(w->seed));
	for (uint32_t i = 0; i < MOST; i++) {
		__typeof__(w->workers[0]) *p = &w->workers[i];
		if (p->size != 0 && !is_locked && (p->left -= each * STEP_MS) <= 0) {
			scaling_note(&w->scaling, p->since_ms * 1000, f.now_us, p->size);
			done += p->size;
			p->size = 0;
		}
		if (p->size == 0 && (i >= granted || p->ready_ms == 0))
			p->ready_ms = i >= granted ? 0 : w->now_ms + START_MS;
		const bool is_ready = p->ready_ms != 0 && p->ready_ms <= w->now_ms;
		if (is_ready && p->size == 0 && t != NULL) {
			p->since_ms = w->now_ms;
			p->size = (uint32_t)MAX(each * SERIES_MS, 1);
			for (uint32_t k = 0; k < p->size; k++)
				p->left += t->times[nrand48(w->seed) % SAMPLES];
		}
		f.ready += is_ready;
		f.working += p->size != 0;
	}
	if (f.ready != w->scaling.last.ready)
		w->changed_ms = w->now_ms;
	f.locked = w->locked;
	f.is_saturated = l != NULL && f.ready != 0;
	w->wanted = scaling_decide(&w->scaling, &f);
	w->most_wanted = MAX(w->most_wanted, w->wanted);
	return done;
}

/* Returns the mean rate. */
static double run(struct world *w, const struct load *l, uint32_t seconds)
{
	double done = 0;
	for (uint32_t ms = 0; ms < seconds * 1000; ms += STEP_MS)
		done += step(w, l, false);
	return done / seconds;
}

START_TEST(it_nears_the_best_number_and_is_back_in_two_minutes)
{
	static const struct {
		const char *name;
		uint32_t start_s, then_s;
	} loads[] = {{"distant", 10, 60}, {"processor", 10, 60}, {"busy_row", 10, 60},
		{"ten_rows", 20, 60}, {"uneven_jobs", 90, 300}};
	for (size_t i = 0; i < sizeof loads / sizeof loads[0]; i++) {
		const struct load l = load_of(loads[i].name);
		for (unsigned seed = 0; seed < SEEDS; seed++) {
			struct world w = world_of(seed, 1);
			(void)run(&w, &l, loads[i].start_s);
			const double share = run(&w, &l, loads[i].then_s) / best_of(&l);
			ck_assert_msg(
				share >= 0.85, "%s, seed %u: %.2f", loads[i].name, seed, share);
			(void)run(&w, NULL, 110);
			ck_assert_uint_eq(w.wanted, 1);
		}
	}
}
END_TEST

START_TEST(on_a_busy_row_it_stays_within_twice_its_least)
{
	const struct load l = load_of("busy_row");
	for (uint32_t least = 1; least <= 8; least *= 2)
		for (unsigned seed = 0; seed < SEEDS; seed++) {
			struct world w = world_of(seed, least);
			(void)run(&w, &l, 60);
			ck_assert_msg(w.most_wanted <= 2 * least, "seed %u: %u for %u", seed,
				w.most_wanted, least);
		}
}
END_TEST

/* On a loaded machine, new sessions need seconds until they all wait for the row. */
START_TEST(slow_sessions_do_not_hide_a_busy_row)
{
	const struct load l = load_of("busy_row");
	for (unsigned seed = 0; seed < 10 * SEEDS; seed++) {
		struct world w = world_of(seed, 8);
		w.cold_ms = 1500;
		(void)run(&w, &l, 20);
		ck_assert_msg(w.most_wanted <= 16, "seed %u: %u", seed, w.most_wanted);
	}
}
END_TEST

START_TEST(it_follows_a_load_that_changes)
{
	static const char *const names[] = {"distant", "busy_row", "processor", "ten_rows"};
	for (unsigned seed = 0; seed < SEEDS; seed++) {
		struct world w = world_of(seed, 1);
		for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
			const struct load l = load_of(names[i]);
			(void)run(&w, &l, 60);
			const double share = run(&w, &l, 20) / best_of(&l);
			ck_assert_msg(share >= 0.75, "load %zu, seed %u: %.2f", i, seed, share);
			ck_assert(strcmp(names[i], "busy_row") != 0 || w.wanted <= 2);
		}
	}
}
END_TEST

START_TEST(a_locked_table_adds_few_workers)
{
	const struct load l = load_of("distant");
	struct world w = world_of(0, 1);
	for (int ms = 0; ms < 60000; ms += STEP_MS)
		(void)step(&w, &l, true);
	ck_assert_uint_eq(w.most_wanted, 4);
}
END_TEST

START_TEST(it_keeps_asking_for_what_the_budget_withholds)
{
	const struct load l = load_of("distant");
	struct world w = world_of(0, 1);
	w.budget = 3;
	ck_assert(run(&w, &l, 30) > 1.3 * l.traces[1].rate);
	ck_assert_uint_eq(w.wanted, 6);
	w.budget = MOST;
	(void)run(&w, &l, 10);
	ck_assert_uint_eq(w.most_wanted, MOST);
	w.budget = 2;
	(void)run(&w, &l, 5);
	w.budget = MOST;
	(void)run(&w, &l, 20);
	ck_assert(run(&w, &l, 10) > 0.85 * best_of(&l));
}
END_TEST

/* ---- single periods -------------------------------------------------------------------------- */

#define SECOND UINT64_C(1000000)

static struct scaling scaling_at(uint32_t wanted)
{
	struct scaling s;
	scaling_init(&s, 1, MOST, 1);
	s.wanted = wanted;
	s.last.now_us = s.period.since_us = 1000 * SECOND;
	return s;
}

/* Lets the facts hold for some time behind the warm-up.  Then the tasks end, which have done so
 * many messages together. */
static uint32_t pass(
	struct scaling *s, struct scaling_facts f, uint32_t ms, uint32_t tasks, uint32_t done)
{
	f.now_us = s->last.now_us;
	(void)scaling_decide(s, &f);
	const uint64_t since_us = MAX(f.now_us, s->period.since_us);
	f.now_us = since_us + ms * UINT64_C(1000);
	for (uint32_t i = 0; i < tasks; i++)
		scaling_note(s, since_us, f.now_us, (done + i) / tasks);
	return scaling_decide(s, &f);
}

static struct scaling_facts backlog(uint32_t workers)
{
	return (struct scaling_facts){.ready = workers, .working = workers, .is_saturated = true};
}

/* These two let a second pass, with and without a backlog.  Many tasks make the rate exact. */
static uint32_t busy(struct scaling *s, uint32_t workers, uint32_t rate)
{
	return pass(s, backlog(workers), 1000, 100 * workers, 100 * rate);
}

static uint32_t calm(struct scaling *s, uint32_t workers, uint32_t working)
{
	return pass(s, (struct scaling_facts){0, workers, working}, 1000, working, 100 * working);
}

/* Expects that the number stays for so many seconds, and then becomes `next`.  Without a rate,
 * there is no backlog. */
static void expect_change(
	struct scaling *s, uint32_t working, uint32_t rate, uint32_t seconds, uint32_t next)
{
	const uint32_t n = s->wanted;
	for (uint32_t i = 1; i <= seconds; i++) {
		const uint32_t wanted = rate != 0 ? busy(s, n, rate) : calm(s, n, working);
		ck_assert_msg(wanted == (i < seconds ? n : next), "%u after %u s of %u, from %u",
			wanted, i, seconds, n);
	}
}

/* Returns a state in which two workers do 200 messages, and four have just failed to do more. */
static struct scaling after_failure(void)
{
	struct scaling s = scaling_at(2);
	ck_assert_uint_eq(busy(&s, 2, 200), 4);
	ck_assert_uint_eq(busy(&s, 4, 219), 2);
	return s;
}

START_TEST(experiments_go_on_in_one_direction_and_pause_at_its_end)
{
	struct scaling s = scaling_at(1);
	for (uint32_t n = 1; n < MOST; n *= 2)
		ck_assert_uint_eq(busy(&s, n, 100 * n), 2 * n);
	expect_change(&s, 0, 100 * MOST, 9, 21);
	static const uint32_t fewer[] = {14, 9, 6, 4, 2, 1};
	for (size_t i = 0; i < sizeof fewer / sizeof fewer[0]; i++)
		expect_change(&s, 0, 100 * MOST, 1, fewer[i]);
	expect_change(&s, 0, 100 * MOST, 2, 2);
}
END_TEST

START_TEST(failed_experiments_alternate_and_become_rarer)
{
	static const uint32_t rests[] = {8, 8, 16, 30, 30};
	struct scaling s = after_failure();
	for (size_t i = 0; i < sizeof rests / sizeof rests[0]; i++) {
		expect_change(&s, 0, 200, rests[i], i % 2 == 0 ? 1 : 3);
		expect_change(&s, 0, i % 2 == 0 ? 100 : 200, 1, 2);
	}
	/* A success ends that. */
	expect_change(&s, 0, 200, 30, 3);
	expect_change(&s, 0, 250, 1, 5);
	expect_change(&s, 0, 250, 1, 3);
	expect_change(&s, 0, 250, 8, 2);
}
END_TEST

START_TEST(another_load_ends_the_rest)
{
	struct scaling faster = after_failure(), slower = after_failure();
	ck_assert_uint_eq(busy(&faster, 2, 299), 2);
	ck_assert_uint_eq(busy(&faster, 2, 301), 1);
	ck_assert_uint_eq(busy(&slower, 2, 134), 2);
	ck_assert_uint_eq(busy(&slower, 2, 133), 1);
}
END_TEST

START_TEST(spare_workers_are_given_back_by_halves)
{
	struct scaling s = scaling_at(MOST);
	ck_assert_uint_eq(calm(&s, MOST, MOST), MOST);
	expect_change(&s, 4, 0, 15, 16);
	expect_change(&s, 4, 0, 15, 8);
	expect_change(&s, 4, 0, 15, 6);
	for (int second = 0; second < 20; second++)
		ck_assert_uint_eq(calm(&s, 6, 4), 6);
	s.calls_each = 4;
	expect_change(&s, 4, 0, 15, 3);

	/* A backlog needs all workers, also in a rest. */
	s = after_failure();
	expect_change(&s, 0, 0, 15, 1);
	s = after_failure();
	ck_assert_uint_eq(busy(&s, 2, 200), 2);
	expect_change(&s, 0, 0, 15, 1);
}
END_TEST

START_TEST(after_that_the_next_backlog_begins_anew)
{
	struct scaling s = scaling_at(8);
	s.tries_fewer = s.is_near = true;
	s.kept_rate = 200.0 / SECOND;
	s.rest_us = 30 * SECOND;
	s.try_at_us = s.last.now_us + s.rest_us;
	ck_assert_uint_eq(calm(&s, 8, 0), 4);
	ck_assert_uint_eq(busy(&s, 4, 200), 8);
}
END_TEST

START_TEST(an_experiment_without_its_workers_or_its_work_is_given_up)
{
	for (uint32_t ready = 0; ready <= 2; ready += 2) {
		struct scaling s = scaling_at(2);
		ck_assert_uint_eq(busy(&s, 2, 200), 4);
		ck_assert_uint_eq(calm(&s, ready, 0), 2);
		ck_assert_uint_eq(busy(&s, 1, 100), 2);
		ck_assert_uint_eq(busy(&s, 2, 200), 4);
	}
	struct scaling s = scaling_at(MOST);
	ck_assert_uint_eq(busy(&s, MOST, 200), 21);
	ck_assert_uint_eq(calm(&s, 21, 0), MOST);
}
END_TEST

START_TEST(workers_that_finish_no_message_are_spare)
{
	struct scaling s = scaling_at(8);
	ck_assert_uint_eq(busy(&s, 8, 0), 8);
	ck_assert_uint_eq(busy(&s, 8, 0), 4);
}
END_TEST

START_TEST(few_tasks_do_not_refute_more_workers)
{
	struct scaling s = scaling_at(2);
	ck_assert_uint_eq(pass(&s, backlog(2), 2000, 2, 2), 4);
	ck_assert_uint_eq(pass(&s, backlog(4), 2500, 4, 2), 4);
}
END_TEST

/* Both periods end 100 messages in five seconds.  Most of the sixteen workers wait throughout, and
 * the others finish quickly. */
START_TEST(tasks_that_overtake_others_do_not_raise_the_rate)
{
	struct scaling s = scaling_at(8);
	for (uint32_t workers = 8; workers <= 16; workers *= 2) {
		(void)pass(&s, backlog(workers), 0, 0, 0);
		struct scaling_facts f = backlog(workers);
		f.now_us = s.last.now_us + 5 * SECOND;
		for (int i = 0; i < 100; i++)
			scaling_note(&s, f.now_us - 2 * SECOND / 5, f.now_us, 1);
		ck_assert_uint_eq(scaling_decide(&s, &f), workers == 8 ? 16 : 8);
	}
}
END_TEST

START_TEST(each_further_worker_for_slow_messages_comes_later)
{
	struct scaling s = scaling_at(1);
	for (uint32_t n = 1; n <= 5; n++) {
		ck_assert_uint_eq(pass(&s, backlog(n), 1000 * n - 300, 0, 0), n);
		ck_assert_uint_eq(pass(&s, backlog(n), 300, 0, 0), n + 1);
	}
}
END_TEST

START_TEST(a_fixed_number_never_changes)
{
	struct scaling s;
	scaling_init(&s, 2, 2, 1);
	ck_assert_uint_eq(busy(&s, 8, 200), 2);
}
END_TEST

START_TEST(a_period_needs_time_messages_and_a_task_of_each_worker)
{
	static const struct {
		uint32_t ms, tasks, done, wanted;
	} cases[] = {{600, 2, 20, 4}, {599, 2, 20, 2}, {1499, 2, 19, 2}, {1500, 2, 1, 4},
		{9000, 1, 20, 2}};
	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		struct scaling s = scaling_at(2);
		ck_assert_msg(pass(&s, backlog(2), cases[i].ms, cases[i].tasks, cases[i].done) ==
				cases[i].wanted,
			"case %zu", i);
	}
	/* A task from the warm-up does not count. */
	struct scaling s = scaling_at(2);
	const uint64_t begun_us = s.last.now_us;
	ck_assert_uint_eq(pass(&s, backlog(2), 1000, 1, 20), 2);
	scaling_note(&s, begun_us, s.last.now_us, 20);
	ck_assert_uint_eq(pass(&s, backlog(2), 1, 0, 0), 2);
}
END_TEST

START_TEST(a_backlog_fills_most_of_a_period)
{
	for (uint32_t ms = 790; ms <= 810; ms += 20) {
		struct scaling s = scaling_at(2);
		(void)pass(&s, backlog(2), ms, 0, 0);
		ck_assert_uint_eq(pass(&s, (struct scaling_facts){0, 2, 2}, 1000 - ms, 2, 100),
			ms > 800 ? 4 : 2);
	}
}
END_TEST

UNIT_SUITE("consumer/scaling", it_nears_the_best_number_and_is_back_in_two_minutes,
	on_a_busy_row_it_stays_within_twice_its_least, slow_sessions_do_not_hide_a_busy_row,
	it_follows_a_load_that_changes, a_locked_table_adds_few_workers,
	it_keeps_asking_for_what_the_budget_withholds,
	experiments_go_on_in_one_direction_and_pause_at_its_end,
	failed_experiments_alternate_and_become_rarer, another_load_ends_the_rest,
	spare_workers_are_given_back_by_halves, after_that_the_next_backlog_begins_anew,
	an_experiment_without_its_workers_or_its_work_is_given_up,
	workers_that_finish_no_message_are_spare, a_fixed_number_never_changes,
	few_tasks_do_not_refute_more_workers, tasks_that_overtake_others_do_not_raise_the_rate,
	each_further_worker_for_slow_messages_comes_later,
	a_period_needs_time_messages_and_a_task_of_each_worker, a_backlog_fills_most_of_a_period)
