/* SPDX-License-Identifier: MIT */
#include "consumer/flow/dispatch.h"

#include "unit.h"

static const struct dispatch_facts quiet = {.now_us = 1000000,
	.batching = BATCHING_TOGETHER,
	.size = 100,
	.n_free = 1,
	.n_ready = 40,
	.is_plain = true};
static const struct dispatch usual = {.batch_max = 100, .prefetch = 400, .n_workers = 2};

static void ends(struct dispatch *d, uint64_t since_us, uint64_t now_us, size_t n, bool conflict)
{
	const struct dispatch_batch batch = {.batching = BATCHING_TOGETHER,
		.since_us = since_us,
		.now_us = now_us,
		.n = n,
		.has_conflict = conflict};
	dispatch_ended(d, &batch);
}

START_TEST(a_worker_gets_what_it_wishes_for_up_to_the_most)
{
	/* The columns are batching, batch.max, the wish, and the result. */
	static const uint32_t rows[][4] = {{BATCHING_TOGETHER, 100, 7, 7},
		{BATCHING_TOGETHER, 5, 7, 5}, {BATCHING_TOGETHER, 100, 0, 1},
		{BATCHING_SERIES, 1, 90, 32}, {BATCHING_SERIES, 60, 90, 60}};
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		struct dispatch d = usual;
		struct dispatch_facts f = quiet;
		f.n_ready = 400;
		f.batching = (enum batching)rows[i][0];
		d.batch_max = rows[i][1];
		f.size = rows[i][2];
		ck_assert_uint_eq(dispatch_batch_limit(&d, &f), rows[i][3]);
	}
}
END_TEST

START_TEST(a_message_goes_alone_where_several_would_be_wrong)
{
	const struct dispatch d = usual;
	struct dispatch_facts f = quiet;
	ck_assert_uint_eq(dispatch_batch_limit(&d, &f), 100);
	f.is_alone = true;
	ck_assert_uint_eq(dispatch_batch_limit(&d, &f), 1);
	f = quiet;
	f.batching = BATCHING_NONE;
	ck_assert_uint_eq(dispatch_batch_limit(&d, &f), 1);
}
END_TEST

START_TEST(a_series_leaves_free_workers_their_share)
{
	struct dispatch d = usual;
	struct dispatch_facts f = quiet;
	f.batching = BATCHING_SERIES;
	ck_assert_uint_eq(dispatch_batch_limit(&d, &f), 40);
	f.n_ready = 5;
	f.n_free = 2;
	ck_assert_uint_eq(dispatch_batch_limit(&d, &f), 3);
	d.prefetch = 4;
	ck_assert_uint_eq(dispatch_batch_limit(&d, &f), 1);
}
END_TEST

START_TEST(after_a_conflict_one_batch_at_a_time_and_then_one_message)
{
	struct dispatch d = usual;
	struct dispatch_facts f = quiet;
	f.n_several = 1;
	ck_assert(!dispatch_must_wait(&d, &f));
	ends(&d, 0, 1000000, 50, true); /* it took a second: the next 20 are careful */
	ends(&d, 0, 1000000, 50, true); /* the other side of the same conflict */
	ck_assert(dispatch_must_wait(&d, &f));
	f.n_several = 0;
	ck_assert(!dispatch_must_wait(&d, &f));
	ck_assert_uint_gt(dispatch_batch_limit(&d, &f), 1);
	ends(&d, 1000000, 2000000, 50, true);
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
	struct dispatch d = usual;
	struct dispatch_facts f = quiet;
	ends(&d, 990000, 1000000, 99, false);
	ck_assert(!dispatch_must_wait(&d, &f));
	ends(&d, 990000, 1000000, 100, false);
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
	struct dispatch d = usual;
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
	struct dispatch d = usual;
	ends(&d, 999100, 1000000, 100, false);
	ck_assert(!dispatch_must_wait(&d, &quiet));
	ends(&d, 998000, 1000000, 100, false);
	ck_assert(dispatch_must_wait(&d, &quiet));
	ck_assert_uint_eq(dispatch_next_ms(&d), 1002);
}
END_TEST

UNIT_SUITE("consumer/dispatch", a_worker_gets_what_it_wishes_for_up_to_the_most,
	a_message_goes_alone_where_several_would_be_wrong, a_series_leaves_free_workers_their_share,
	after_a_conflict_one_batch_at_a_time_and_then_one_message,
	a_batch_waits_to_become_full_shortly_after_a_full_one,
	a_batch_waits_longer_while_the_broker_has_more_and_may_send_it,
	a_batch_waits_no_longer_than_a_full_one_takes)
