/* SPDX-License-Identifier: MIT */
#include "consumer/probation.h"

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
		bool keeps_order, is_near, has_settled, is_sole;
		size_t n_to_do;
		uint64_t after_ms;
		bool is_over;
	} cases[] = {
		{true, false, false, true, 0, 100, false},
		{true, false, false, false, 0, 200, true}, /* the queue has no more */
		{true, false, false, true, 10, 4000, false},
		{true, false, false, true, 10, 5000, true},
		{true, false, false, false, 10, 60000, false}, /* another daemon would overtake */
		{false, false, false, false, 10, 5000, true},
		{true, false, true, false, 9, 1, false},
		{true, false, true, false, 0, 1, true},
		{false, false, true, false, 9, 1, true},
		{false, true, true, true, 0, 1, false}, /* more of these may come */
		{false, true, true, true, 1, 60000, false},
		{true, true, true, false, 0, 200, true},
	};
	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		struct probation p = begun(cases[i].keeps_order);
		probation_note_delivery(&p, cases[i].is_near, BEGUN);
		if (cases[i].has_settled)
			probation_note_settled(&p, BEGUN);
		probation_update(&p,
			&(struct probation_facts){.now_ms = BEGUN + cases[i].after_ms,
				.is_consuming = true,
				.is_sole = cases[i].is_sole,
				.n_to_do = cases[i].n_to_do});
		ck_assert_msg(probation_prefetch(&p, true) == (cases[i].is_over ? WHOLE : 10),
			"case %zu", i);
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
	probation_note_delivery(&p, true, BEGUN + 150);
	ck_assert(probation_holds_retries(&p, BEGUN + 349));
	ck_assert_uint_eq(probation_next_ms(&p, BEGUN + 300), BEGUN + 350);
	probation_note_delivery(&p, false, BEGUN + 160);
	ck_assert(!probation_holds_retries(&p, BEGUN + 160));
}
END_TEST

START_TEST(acks_wait_for_the_other_messages_but_not_long)
{
	struct probation p = begun(true);
	struct probation_facts f = {
		.now_ms = BEGUN + 10, .is_consuming = true, .n_to_do = 9, .n_decided = 1};
	probation_note_settled(&p, f.now_ms);
	probation_update(&p, &f);
	ck_assert(probation_holds_acks(&p, BEGUN + 1009));
	ck_assert(!probation_holds_acks(&p, BEGUN + 1010));
	probation_note_delivery(&p, true, f.now_ms);
	probation_update(&p, &f);
	ck_assert(!probation_holds_acks(&p, f.now_ms));
}
END_TEST

START_TEST(after_short_connections_in_a_row_each_message_is_taken_alone)
{
	static const struct {
		uint64_t lasts_ms;
		uint16_t next;
	} connections[] = {{50, 10}, {50, 1}, {9000, 1}, {10000, 10}};
	struct probation p = {.prefetch = WHOLE, .n_workers = 4};
	uint64_t now_ms = BEGUN;
	for (size_t i = 0; i < sizeof connections / sizeof connections[0]; i++) {
		probation_update(
			&p, &(struct probation_facts){.now_ms = now_ms, .is_consuming = true});
		probation_connection_ended(&p, now_ms += connections[i].lasts_ms);
		ck_assert_uint_eq(probation_prefetch(&p, true), connections[i].next);
	}
}
END_TEST

UNIT_SUITE("consumer/probation", the_whole_prefetch_comes_with_a_proof,
	retries_wait_while_messages_near_the_limit_may_come,
	acks_wait_for_the_other_messages_but_not_long,
	after_short_connections_in_a_row_each_message_is_taken_alone)
