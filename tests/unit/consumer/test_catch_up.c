/* SPDX-License-Identifier: MIT */
/* Simulates a queue, and compares the time that catch_up finds with its oldest message. */
#include "consumer/flow/catch_up.h"

#include "unit.h"

#include <stdlib.h>
#include <sys/param.h>

enum { STEP_MS = 100, STEPS = 6000, PREFETCH = 20, SHARED_MS = 20000, MOST = 20 * STEPS };

struct simulation {
	bool has_depth, is_shared;
	unsigned backlog; /* The publisher keeps so many messages in the queue. */
	bool has_trouble; /* Pauses, stalls and lost connections happen. */
};

static uint64_t published_ms[MOST], received_ms[MOST];

/* Messages below `settled` are done, those below `delivered` are held, and the others are ready.
 * Another consumer keeps one message for a while.  Returns how old the result was at the end. */
static uint64_t simulate(struct simulation s, unsigned seed)
{
	struct catch_up c = {0};
	struct catch_up_facts f = {.shared_ms = s.is_shared ? SHARED_MS : 0};
	size_t published = 0, delivered = 0, settled = 0;
	uint64_t elsewhere_ms = UINT64_MAX, back_at_ms = 0;
	int trouble = 0;
	for (f.now_ms = STEP_MS; f.now_ms < (uint64_t)STEPS * STEP_MS; f.now_ms += STEP_MS) {
		if (s.has_trouble && rand_r(&seed) % 100 == 0)
			trouble = rand_r(&seed) % 6;
		f.is_subscribed = trouble != 1;
		f.is_paused = trouble == 2;
		for (int n = rand_r(&seed) % 4; n > 0 || published < delivered + s.backlog; n--)
			published_ms[published++] = f.now_ms;
		if (!f.is_subscribed)
			delivered = settled;
		else if (trouble != 2 && trouble != 3)
			settled = MIN(settled + 5, delivered);
		if (f.now_ms >= back_at_ms)
			elsewhere_ms = UINT64_MAX;
		if (s.is_shared && elsewhere_ms == UINT64_MAX && settled < published) {
			elsewhere_ms = published_ms[settled];
			back_at_ms = f.now_ms + SHARED_MS - STEP_MS;
		}
		for (; f.is_subscribed && delivered < MIN(published, settled + PREFETCH);
			f.delivered++)
			received_ms[delivered++] = f.now_ms;
		f.n_queued = s.has_depth ? published - delivered : UINT64_MAX;
		f.has_room = delivered - settled <= PREFETCH / 2;
		f.oldest_ms = settled < delivered ? received_ms[settled] : UINT64_MAX;
		catch_up_step(&c, &f);
		ck_assert(settled == published || c.until_ms <= published_ms[settled]);
		ck_assert(c.until_ms <= elsewhere_ms);
		ck_assert(!c.is_current || (f.is_subscribed && !f.is_paused));
	}
	return c.is_current ? f.now_ms - c.until_ms : UINT64_MAX;
}

START_TEST(no_message_that_waits_is_older_than_the_result)
{
	for (unsigned seed = 0; seed < 16; seed++)
		(void)simulate(
			(struct simulation){seed & 1, seed & 2, (seed & 4) != 0 ? 200 : 0, true},
			seed);
}
END_TEST

START_TEST(the_result_follows_a_queue_that_keeps_up_but_is_never_empty)
{
	ck_assert_uint_lt(simulate((struct simulation){.has_depth = true}, 1), 3000);
	ck_assert_uint_lt(simulate((struct simulation){.has_depth = false}, 1), 3000);
	ck_assert_uint_lt(simulate((struct simulation){true, false, 200}, 1), 12000);
	ck_assert_uint_lt(simulate((struct simulation){true, true, 200}, 1), 4 * SHARED_MS);
}
END_TEST

START_TEST(without_the_depth_a_backlog_has_no_result)
{
	ck_assert_uint_eq(simulate((struct simulation){.backlog = 200}, 1), UINT64_MAX);
}
END_TEST

UNIT_SUITE("consumer/catch_up", no_message_that_waits_is_older_than_the_result,
	the_result_follows_a_queue_that_keeps_up_but_is_never_empty,
	without_the_depth_a_backlog_has_no_result)
