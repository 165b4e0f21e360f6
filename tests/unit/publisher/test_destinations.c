/* SPDX-License-Identifier: MIT */
#include "publisher/destinations.h"

#include "unit.h"

static const struct destination first = {1, 11}, sibling = {1, 12}, other = {2, 21};

static enum sending choose(const struct destinations *d, struct destination to, uint64_t now_ms)
{
	const char *error = NULL;
	enum sending sending = destinations_choose(d, to, REFUSAL_NONE, now_ms, &error);
	ck_assert((sending == SEND_NOT) == (error != NULL));
	return sending;
}

START_TEST(only_the_first_message_of_an_exchange_and_those_that_were_refused_go_alone)
{
	struct destinations d = {0};
	const char *error;
	ck_assert_int_eq(choose(&d, first, 0), SEND_ALONE);
	destinations_note_taken(&d, first);
	ck_assert_int_eq(choose(&d, sibling, 0), SEND_TOGETHER);
	ck_assert_int_eq(choose(&d, other, 0), SEND_ALONE);
	ck_assert_int_eq(destinations_choose(&d, first, REFUSAL_MESSAGE, 0, &error), SEND_ALONE);
	ck_assert_int_eq(
		destinations_choose(&d, sibling, REFUSAL_ROUTING_KEY, 0, &error), SEND_ALONE);
	ck_assert_int_eq(
		destinations_choose(&d, first, REFUSAL_ROUTING_KEY, 0, &error), SEND_TOGETHER);
	ck_assert_int_eq(
		destinations_choose(&d, sibling, REFUSAL_EXCHANGE, 0, &error), SEND_TOGETHER);
	destinations_done(&d);
	ck_assert_int_eq(choose(&d, first, 0), SEND_ALONE);
}
END_TEST

START_TEST(a_refusal_holds_for_a_moment_and_as_far_as_its_cause_goes)
{
	static const struct {
		const char *error;
		enum sending first, sibling;
	} cases[] = {{"404 NOT_FOUND", SEND_NOT, SEND_NOT},
		{"403 ACCESS_REFUSED - access to topic 'k'", SEND_NOT, SEND_ALONE},
		{"406 PRECONDITION_FAILED", SEND_ALONE, SEND_ALONE}};
	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		struct destinations d = {0};
		destinations_note_taken(&d, first);
		destinations_note_taken(&d, other);
		destinations_note_refused(&d, first, cases[i].error, 1000);
		ck_assert_int_eq(choose(&d, first, 1000), cases[i].first);
		ck_assert_int_eq(choose(&d, sibling, 1000), cases[i].sibling);
		ck_assert_int_eq(choose(&d, other, 1000), SEND_TOGETHER);
		destinations_note_taken(&d, sibling);
		ck_assert_int_eq(choose(&d, first, 1000 + DESTINATION_REFUSED_MS), SEND_ALONE);
		destinations_note_taken(&d, first);
		ck_assert_int_eq(choose(&d, first, 1000), SEND_TOGETHER);
		destinations_done(&d);
	}
}
END_TEST

START_TEST(old_destinations_are_forgotten_when_there_are_too_many)
{
	struct destinations d = {0};
	destinations_note_taken(&d, first);
	for (uint64_t i = 100; i < 100000; i += 2)
		destinations_note_taken(&d, (struct destination){i, i + 1});
	ck_assert_int_eq(choose(&d, first, 0), SEND_ALONE);
	destinations_done(&d);
}
END_TEST

UNIT_SUITE("publisher/destinations",
	only_the_first_message_of_an_exchange_and_those_that_were_refused_go_alone,
	a_refusal_holds_for_a_moment_and_as_far_as_its_cause_goes,
	old_destinations_are_forgotten_when_there_are_too_many)
