/* SPDX-License-Identifier: MIT */
#include "consumer/flow/dispatch.h"

#include "unit.h"

static const struct dispatch_facts quiet = {.now_us = 1000000,
	.batching = BATCHING_TOGETHER,
	.n_free = 1,
	.n_ready = 40,
	.is_plain = true};

static struct dispatch dispatch_of(uint32_t limit)
{
	return (struct dispatch){.batch_max = 100,
		.batch_time_us = 100000,
		.prefetch = 400,
		.n_workers = 2,
		.limit = limit};
}

static void ends(struct dispatch *d, uint64_t since_us, uint64_t now_us, size_t n, bool failed,
	bool conflict)
{
	const struct dispatch_batch batch = {.batching = BATCHING_TOGETHER,
		.since_us = since_us,
		.now_us = now_us,
		.n = n,
		.has_failed = failed,
		.has_conflict = conflict};
	dispatch_ended(d, &batch);
}

START_TEST(batches_grow_from_one_to_the_most_and_halve)
{
	struct dispatch d = dispatch_of(1);
	int steps = 0;
	for (; d.limit < 100; steps++) {
		uint32_t before = d.limit;
		ends(&d, 0, 99999, 1, false, false);
		ck_assert_uint_gt(d.limit, before);
	}
	ck_assert_int_le(steps, 25);
	ends(&d, 0, 100000, 1, false, false);
	ck_assert_uint_eq(d.limit, 100);
	ends(&d, 0, 100001, 1, false, false);
	ck_assert_uint_eq(d.limit, 50);
	ends(&d, 0, 1, 1, true, false);
	ck_assert_uint_eq(d.limit, 25);
	d.limit = 1;
	ends(&d, 0, 1, 1, true, false);
	ck_assert_uint_eq(d.limit, 1);
}
END_TEST

START_TEST(a_message_goes_alone_where_several_would_be_wrong)
{
	const struct dispatch d = dispatch_of(50);
	struct dispatch_facts f = quiet;
	ck_assert_uint_eq(dispatch_batch_limit(&d, &f), 50);
	f.is_alone = true;
	ck_assert_uint_eq(dispatch_batch_limit(&d, &f), 1);
	f = quiet;
	f.batching = BATCHING_NONE;
	ck_assert_uint_eq(dispatch_batch_limit(&d, &f), 1);
}
END_TEST

START_TEST(a_series_leaves_free_workers_their_share)
{
	struct dispatch d = dispatch_of(16);
	struct dispatch_facts f = quiet;
	f.batching = BATCHING_SERIES;
	ck_assert_uint_eq(dispatch_batch_limit(&d, &f), 16);
	f.n_ready = 5;
	f.n_free = 2;
	ck_assert_uint_eq(dispatch_batch_limit(&d, &f), 3);
	d.prefetch = 4;
	ck_assert_uint_eq(dispatch_batch_limit(&d, &f), 1);
}
END_TEST

START_TEST(after_a_conflict_one_batch_at_a_time_and_then_one_message)
{
	struct dispatch d = dispatch_of(50);
	struct dispatch_facts f = quiet;
	f.n_several = 1;
	ck_assert(!dispatch_must_wait(&d, &f));
	ends(&d, 0, 1000000, 50, false, true); /* it took a second: the next 20 are careful */
	ends(&d, 0, 1000000, 50, false, true); /* the other side of the same conflict */
	ck_assert(dispatch_must_wait(&d, &f));
	f.n_several = 0;
	ck_assert(!dispatch_must_wait(&d, &f));
	ck_assert_uint_gt(dispatch_batch_limit(&d, &f), 1);
	ends(&d, 1000000, 2000000, 50, false, true);
	ck_assert_uint_eq(dispatch_batch_limit(&d, &f), 1);
	f.n_several = 1;
	ck_assert(!dispatch_must_wait(&d, &f));
	f.now_us = 1000000 + UINT64_C(41) * 1000000;
	ck_assert_uint_gt(dispatch_batch_limit(&d, &f), 1);
	ck_assert(!dispatch_must_wait(&d, &f));
}
END_TEST

START_TEST(a_batch_waits_to_become_full_shortly_after_a_full_one)
{
	struct dispatch d = dispatch_of(100);
	struct dispatch_facts f = quiet;
	ends(&d, 990000, 1000000, 99, false, false);
	ck_assert(!dispatch_must_wait(&d, &f));
	ends(&d, 990000, 1000000, 100, false, false);
	ck_assert(dispatch_must_wait(&d, &f));
	ck_assert_uint_eq(dispatch_next_ms(&d), 1004);
	f.now_us += 4000;
	ck_assert(!dispatch_must_wait(&d, &f));
	ck_assert_uint_eq(dispatch_next_ms(&d), UINT64_MAX);
	f.n_ready = 100;
	ck_assert(!dispatch_must_wait(&d, &f));
	f.n_ready = 99;
	ck_assert(dispatch_must_wait(&d, &f));
	f.now_us = 1100000;
	d.waiting_since_ms = 0;
	ck_assert(!dispatch_must_wait(&d, &f));
}
END_TEST

START_TEST(a_batch_waits_longer_while_the_broker_has_more_and_may_send_it)
{
	struct dispatch_facts backlog = quiet;
	backlog.n_queued = 100;
	backlog.n_unacked = 199;
	backlog.are_small = true;
	struct dispatch_facts f = backlog;
	struct dispatch d = dispatch_of(100);
	ck_assert(dispatch_must_wait(&d, &f));
	f.now_us += 24000;
	ck_assert(dispatch_must_wait(&d, &f));
	ck_assert_uint_eq(dispatch_next_ms(&d), 1025);
	f.now_us += 1000;
	ck_assert(!dispatch_must_wait(&d, &f));

	/* Each of these ends a wait at once. */
	struct dispatch_facts others[] = {backlog, backlog, backlog, backlog, backlog, backlog};
	others[0].n_queued = 99;
	others[1].n_unacked = 200;
	others[2].are_small = false;
	others[3].n_ready = 100;
	others[4].batching = BATCHING_SERIES;
	others[5].is_plain = false;
	for (size_t i = 0; i < sizeof others / sizeof others[0]; i++) {
		ck_assert(dispatch_must_wait(&d, &backlog));
		ck_assert_msg(!dispatch_must_wait(&d, &others[i]), "case %zu", i);
		ck_assert_uint_eq(dispatch_next_ms(&d), UINT64_MAX);
	}
}
END_TEST

START_TEST(a_batch_waits_no_longer_than_a_full_one_takes)
{
	struct dispatch d = dispatch_of(100);
	ends(&d, 999100, 1000000, 100, false, false);
	ck_assert(!dispatch_must_wait(&d, &quiet));
	ends(&d, 998000, 1000000, 100, false, false);
	ck_assert(dispatch_must_wait(&d, &quiet));
	ck_assert_uint_eq(dispatch_next_ms(&d), 1002);
}
END_TEST

UNIT_SUITE("consumer/dispatch", batches_grow_from_one_to_the_most_and_halve,
	a_message_goes_alone_where_several_would_be_wrong, a_series_leaves_free_workers_their_share,
	after_a_conflict_one_batch_at_a_time_and_then_one_message,
	a_batch_waits_to_become_full_shortly_after_a_full_one,
	a_batch_waits_longer_while_the_broker_has_more_and_may_send_it,
	a_batch_waits_no_longer_than_a_full_one_takes)
