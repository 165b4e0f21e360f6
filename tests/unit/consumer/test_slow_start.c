/* SPDX-License-Identifier: MIT */
#include "consumer/limits/slow_start.h"

#include "unit.h"

enum { BEGUN = 1000, WHOLE = 400 };

static struct probation begun(bool keeps_order)
{
	struct probation p = {.prefetch = WHOLE, .n_workers = 1, .keeps_order = keeps_order};
	probation_update(&p, &(struct probation_facts){.now_ms = BEGUN, .is_consuming = true});
	return p;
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
		{false, false, false, 0, 200, true}, /* the queue has no more */
		{false, false, false, 10, 4000, false},
		{false, false, false, 10, 5000, true},
		{false, false, true, 9, 1, true},
		{false, true, true, 0, 1, false}, /* more of these may come */
		{false, true, true, 1, 60000, false},
		{false, true, true, 0, 200, true},
		{true, false, true, 9, 60000, false}, /* another daemon would overtake */
		{true, false, true, 0, 1, true},
	};
	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		struct probation p = begun(cases[i].keeps_order);
		probation_note_delivery(&p, cases[i].is_near, cases[i].is_near, BEGUN);
		if (cases[i].has_settled)
			probation_note_settled(&p, BEGUN);
		probation_update(&p,
			&(struct probation_facts){.now_ms = BEGUN + cases[i].after_ms,
				.is_consuming = true,
				.n_to_do = cases[i].n_to_do});
		ck_assert_msg(p.is_over == cases[i].is_over, "case %zu", i);
		ck_assert_uint_eq(probation_prefetch(&p, true),
			cases[i].is_over || cases[i].keeps_order ? WHOLE : 10);
	}
}
END_TEST

START_TEST(retries_wait_while_messages_near_the_limit_may_come)
{
	struct probation p = {.prefetch = WHOLE, .n_workers = 1, .started_ms = 500};
	ck_assert(probation_holds_retries(&p, 1400));
	ck_assert(!probation_holds_retries(&p, 1500)); /* the broker is away */
	ck_assert_uint_eq(probation_prefetch(&p, false), 0);
	p = begun(true);
	ck_assert(probation_holds_retries(&p, BEGUN + 199));
	probation_note_delivery(&p, true, true, BEGUN + 150);
	ck_assert(probation_holds_retries(&p, BEGUN + 349));
	ck_assert_uint_eq(probation_next_ms(&p, BEGUN + 300), BEGUN + 350);
	probation_note_delivery(&p, false, false, BEGUN + 160);
	ck_assert(!probation_holds_retries(&p, BEGUN + 160));
}
END_TEST

static bool holds_at(struct probation *p, uint64_t after_ms, size_t n_to_do, bool has_free_worker)
{
	probation_update(p,
		&(struct probation_facts){.now_ms = BEGUN + after_ms,
			.is_consuming = true,
			.n_to_do = n_to_do,
			.has_free_worker = has_free_worker});
	return probation_holds_deliveries(p);
}

START_TEST(no_handler_begins_while_returned_messages_arrive)
{
	struct probation p = begun(false);
	probation_note_delivery(&p, true, false, BEGUN);
	ck_assert(holds_at(&p, 1, 9, true));
	ck_assert(probation_holds_retries(&p, BEGUN + 1));
	ck_assert(!holds_at(&p, 2, 10, true));
	probation_note_settled(&p, BEGUN + 300);
	ck_assert(!holds_at(&p, 6000, 9, false));
	ck_assert_uint_eq(probation_prefetch(&p, true), 10); /* nobody could park the others */
	ck_assert(holds_at(&p, 6001, 9, true));
	ck_assert_uint_eq(probation_prefetch(&p, true), WHOLE);
	probation_note_delivery(&p, true, false, BEGUN + 6100);
	ck_assert(holds_at(&p, 6299, 20, true));
	ck_assert_uint_eq(probation_next_ms(&p, BEGUN + 6299), BEGUN + 6300);
	ck_assert(!holds_at(&p, 6300, 20, true));
	probation_note_delivery(&p, true, false, BEGUN + 7000);
	ck_assert(!holds_at(&p, 7000, 1, true));

	p = begun(true);
	probation_note_delivery(&p, true, false, BEGUN);
	ck_assert(holds_at(&p, 1, 10, true));
	probation_note_delivery(&p, false, false, BEGUN + 2); /* new ones come last */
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
	struct probation p = {.prefetch = WHOLE, .n_workers = 1, .keeps_order = true};
	uint64_t now_ms = BEGUN;
	for (size_t i = 0; i < sizeof connections / sizeof connections[0]; i++) {
		probation_update(
			&p, &(struct probation_facts){.now_ms = now_ms, .is_consuming = true});
		ck_assert(!probation_needs_all(&p));
		probation_connection_ended(
			&p, connections[i].by_internal_error, now_ms += connections[i].lasts_ms);
		ck_assert_uint_eq(
			probation_prefetch(&p, true), connections[i].is_alone ? 1 : WHOLE);
		ck_assert(probation_needs_all(&p) == !connections[i].is_alone);
	}
}
END_TEST

START_TEST(a_risk_goes_before_the_order_until_the_queue_has_no_more)
{
	struct probation p = {.prefetch = WHOLE, .n_workers = 1, .keeps_order = true};
	probation_note_risk(&p);
	probation_update(&p, &(struct probation_facts){.is_needless = true});
	probation_update(&p, &(struct probation_facts){.is_needless = false});
	probation_connection_ended(&p, false, 0); /* it was no classic queue */
	ck_assert_uint_eq(probation_prefetch(&p, true), 10);
	ck_assert(!probation_needs_all(&p));
	probation_update(&p, &(struct probation_facts){.now_ms = BEGUN, .is_consuming = true});
	probation_update(&p, &(struct probation_facts){.now_ms = BEGUN + 200});
	probation_connection_ended(&p, false, BEGUN + 300);
	ck_assert_uint_eq(probation_prefetch(&p, true), WHOLE);
}
END_TEST

UNIT_SUITE("consumer/slow_start", a_risk_goes_before_the_order_until_the_queue_has_no_more,
	the_whole_prefetch_comes_with_a_proof, retries_wait_while_messages_near_the_limit_may_come,
	no_handler_begins_while_returned_messages_arrive,
	only_connections_that_a_message_may_have_ended_make_it_take_each_alone)
