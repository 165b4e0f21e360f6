/* SPDX-License-Identifier: MIT */
#include "consumer/limits/limits.h"

#include "unit.h"

enum { BEGUN = 1000, WHOLE = 400 };

static struct slow_start begun(bool keeps_order)
{
	struct slow_start p = {.prefetch = WHOLE, .n_workers = 1, .keeps_order = keeps_order};
	slow_start_update(&p, &(struct limit_facts){.now_ms = BEGUN, .is_accepted = true});
	return p;
}

static struct limit limit_at(const struct slow_start *p, uint64_t now_ms)
{
	return limit_of_slow_start(p, &(struct limit_facts){.now_ms = now_ms, .workers.free = 1});
}

START_TEST(the_whole_prefetch_comes_with_a_proof)
{
	static const struct {
		bool keeps_order, is_near, has_settled;
		size_t n_to_do;
		uint64_t after_ms;
		bool is_over;
	} cases[] = {
		{false, false, false, 0, 100, false},
		{false, false, false, 0, 200, true}, /* The queue has no more messages. */
		{false, false, false, 10, 4000, false},
		{false, false, false, 10, 5000, true},
		{false, false, true, 9, 1, true},
		{false, true, true, 0, 1, false}, /* More messages near the limit may come. */
		{false, true, true, 1, 60000, false},
		{false, true, true, 0, 200, true},
		{true, false, true, 9, 60000, false}, /* Another daemon would overtake ours. */
		{true, false, true, 0, 1, true},
	};
	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		struct slow_start p = begun(cases[i].keeps_order);
		slow_start_note_delivery(&p, cases[i].is_near, cases[i].is_near, BEGUN);
		if (cases[i].has_settled)
			slow_start_note_settled(&p, BEGUN);
		slow_start_update(&p,
			&(struct limit_facts){.now_ms = BEGUN + cases[i].after_ms,
				.is_accepted = true,
				.n_to_do = cases[i].n_to_do});
		ck_assert_msg(p.is_over == cases[i].is_over, "case %zu", i);
		ck_assert_uint_eq(limit_at(&p, 0).prefetch,
			cases[i].is_over || cases[i].keeps_order ? WHOLE : 10);
	}
}
END_TEST

START_TEST(retries_wait_while_messages_near_the_limit_may_come)
{
	struct slow_start p = {.prefetch = WHOLE, .n_workers = 1, .started_ms = 500};
	ck_assert(limit_at(&p, 1400).holds_retries);
	ck_assert(!limit_at(&p, 1500).holds_retries); /* The broker is unreachable. */
	ck_assert_uint_eq(limit_of_slow_start(&p, &(struct limit_facts){0}).prefetch, 0);
	p = begun(true);
	ck_assert(limit_at(&p, BEGUN + 199).holds_retries);
	slow_start_note_delivery(&p, true, true, BEGUN + 150);
	ck_assert(limit_at(&p, BEGUN + 349).holds_retries);
	ck_assert_uint_eq(limit_at(&p, BEGUN + 300).until_ms, BEGUN + 350);
	slow_start_note_delivery(&p, false, false, BEGUN + 160);
	ck_assert(!limit_at(&p, BEGUN + 160).holds_retries);
}
END_TEST

START_TEST(retries_wait_for_the_answer_to_a_late_request_but_not_for_ever)
{
	struct slow_start p = {.prefetch = WHOLE, .n_workers = 1};
	struct limit_facts f = {.now_ms = 60000, .is_open = true, .workers.free = 1};
	slow_start_update(&p, &f);
	ck_assert(!limit_of_slow_start(&p, &f).holds_retries);
	for (f.is_consuming = true; f.now_ms < 65000; f.now_ms += 1000) {
		slow_start_update(&p, &f);
		ck_assert(limit_of_slow_start(&p, &f).holds_retries);
		ck_assert_uint_eq(limit_of_slow_start(&p, &f).until_ms, 65000);
	}
	ck_assert(!limit_of_slow_start(&p, &f).holds_retries);
}
END_TEST

START_TEST(messages_that_could_not_be_parked_are_taken_again_when_no_handler_runs)
{
	static const struct {
		size_t n_near_limit;
		struct worker_counts workers;
		bool waits;
	} cases[] = {
		{0, {.ready = 2, .free = 1, .busy = 1}, false},
		{1, {.ready = 2, .free = 1, .busy = 1}, true},
		{1, {.ready = 1, .free = 1, .calls = 1}, true},
		{1, {.ready = 0}, true},
		{1, {.ready = 1, .busy = 1, .summarizing = 1}, false},
		{1, {.ready = 2, .free = 2}, false},
	};
	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		struct slow_start p = begun(true);
		struct limit_facts f = {.now_ms = 60000, .n_near_limit = cases[i].n_near_limit};
		slow_start_update(&p, &f);
		slow_start_connection_ended(&p, false, f.now_ms);
		f = (struct limit_facts){.now_ms = 61000, .workers = cases[i].workers};
		slow_start_update(&p, &f);
		ck_assert(!limit_of_slow_start(&p, &f).holds_retries); /* The broker is away. */
		f.is_open = true;
		slow_start_update(&p, &f);
		const struct limit l = limit_of_slow_start(&p, &f);
		ck_assert_msg(l.prefetch == (cases[i].waits ? 0 : WHOLE), "case %zu", i);
		ck_assert_msg(l.holds_retries == cases[i].waits, "case %zu", i);
	}
}
END_TEST

static bool holds_at(struct slow_start *p, uint64_t after_ms, size_t n_to_do, bool has_free_worker)
{
	slow_start_update(p,
		&(struct limit_facts){.now_ms = BEGUN + after_ms,
			.is_accepted = true,
			.n_to_do = n_to_do,
			.workers.free = has_free_worker});
	return limit_at(p, BEGUN + after_ms).deliveries != ALLOW_ALL;
}

START_TEST(no_handler_begins_while_returned_messages_arrive)
{
	struct slow_start p = begun(false);
	slow_start_note_delivery(&p, true, false, BEGUN);
	ck_assert(holds_at(&p, 1, 9, true));
	ck_assert(limit_at(&p, BEGUN + 1).holds_retries);
	ck_assert(!holds_at(&p, 2, 10, true));
	slow_start_note_settled(&p, BEGUN + 300);
	ck_assert(!holds_at(&p, 6000, 9, false));
	ck_assert_uint_eq(limit_at(&p, 0).prefetch, 10); /* No worker is free to park messages. */
	ck_assert(holds_at(&p, 6001, 9, true));
	ck_assert_uint_eq(limit_at(&p, 0).prefetch, WHOLE);
	slow_start_note_delivery(&p, true, false, BEGUN + 6100);
	ck_assert(holds_at(&p, 6299, 20, true));
	ck_assert_uint_eq(limit_at(&p, BEGUN + 6299).until_ms, BEGUN + 6300);
	ck_assert(!holds_at(&p, 6300, 20, true));
	slow_start_note_delivery(&p, true, false, BEGUN + 7000);
	ck_assert(!holds_at(&p, 7000, 1, true));

	p = begun(true);
	slow_start_note_delivery(&p, true, false, BEGUN);
	ck_assert(holds_at(&p, 1, 10, true));
	/* New messages follow returned ones. */
	slow_start_note_delivery(&p, false, false, BEGUN + 2);
	ck_assert(!holds_at(&p, 2, 11, true));
}
END_TEST

START_TEST(only_connections_that_a_message_may_have_ended_make_it_take_each_alone)
{
	static const struct {
		uint64_t lasts_ms;
		bool by_internal_error, is_alone;
	} connections[] = {{50, false, false}, {50, false, false}, {50, true, false},
		{50, true, true}, {9000, true, true}, {10000, true, false}};
	struct slow_start p = {.prefetch = WHOLE, .n_workers = 1, .keeps_order = true};
	uint64_t now_ms = BEGUN;
	for (size_t i = 0; i < sizeof connections / sizeof connections[0]; i++) {
		slow_start_update(&p, &(struct limit_facts){.now_ms = now_ms, .is_accepted = true});
		ck_assert(!limit_at(&p, 0).is_all_or_none);
		slow_start_connection_ended(
			&p, connections[i].by_internal_error, now_ms += connections[i].lasts_ms);
		ck_assert_uint_eq(limit_at(&p, 0).prefetch, connections[i].is_alone ? 1 : WHOLE);
		ck_assert(limit_at(&p, 0).is_all_or_none == !connections[i].is_alone);
	}
}
END_TEST

START_TEST(a_risk_goes_before_the_order_until_the_queue_has_no_more)
{
	struct slow_start p = {.prefetch = WHOLE, .n_workers = 1, .keeps_order = true};
	slow_start_note_risk(&p, 12, 20);
	slow_start_note_risk(&p, 2, 4);
	ck_assert(!p.is_at_risk);
	slow_start_note_risk(&p, 3, 4);
	slow_start_update(&p, &(struct limit_facts){.is_uncounted = true});
	slow_start_update(&p, &(struct limit_facts){.is_uncounted = false});
	/* The queue was not a classic queue after all. */
	slow_start_connection_ended(&p, false, 0);
	ck_assert_uint_eq(limit_at(&p, 0).prefetch, 10);
	ck_assert(!limit_at(&p, 0).is_all_or_none);
	slow_start_update(&p, &(struct limit_facts){.now_ms = BEGUN, .is_accepted = true});
	slow_start_update(&p, &(struct limit_facts){.now_ms = BEGUN + 200});
	slow_start_connection_ended(&p, false, BEGUN + 300);
	ck_assert_uint_eq(limit_at(&p, 0).prefetch, WHOLE);
}
END_TEST

UNIT_SUITE("consumer/slow_start", a_risk_goes_before_the_order_until_the_queue_has_no_more,
	the_whole_prefetch_comes_with_a_proof, retries_wait_while_messages_near_the_limit_may_come,
	retries_wait_for_the_answer_to_a_late_request_but_not_for_ever,
	messages_that_could_not_be_parked_are_taken_again_when_no_handler_runs,
	no_handler_begins_while_returned_messages_arrive,
	only_connections_that_a_message_may_have_ended_make_it_take_each_alone)
