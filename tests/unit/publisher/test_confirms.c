/* SPDX-License-Identifier: MIT */
#include "publisher/confirms.h"

#include "unit.h"

/* Ids 1 to n, each with itself as hash. */
static void publish(struct confirms *c, int n)
{
	for (int i = 1; i <= n; i++)
		confirms_add(c, i, (uint64_t)i, NULL);
}

/* One letter for each: open, done, failed. */
static void looks_like(const struct confirms *c, const char *states)
{
	ck_assert_uint_eq(c->n, strlen(states));
	for (size_t i = 0; i < c->n; i++) {
		const struct confirm *f = &c->items[i];
		ck_assert_int_eq(f->is_open ? 'o' : f->error != NULL ? 'f' : 'd', states[i]);
	}
}

START_TEST(answers_are_forgotten_step_by_step)
{
	struct confirms c = {0};
	publish(&c, 5);
	confirms_settle(&c, 2, false, NULL);
	confirms_settle(&c, 3, false, "full");
	confirms_settle(&c, 5, false, NULL);
	confirms_forget_first(&c, 2);
	looks_like(&c, "ofod");
	confirms_done(&c);
}
END_TEST

START_TEST(an_answer_is_for_one_or_for_all_before_it)
{
	struct confirms c = {0};
	publish(&c, 6);
	confirms_settle(&c, 2, false, NULL);
	looks_like(&c, "odoooo");
	confirms_settle(&c, 4, true, NULL);
	looks_like(&c, "ddddoo");
	confirms_settle(&c, 5, false, "full");
	confirms_settle(&c, 9, false, NULL);
	looks_like(&c, "ddddfo");
	ck_assert_str_eq(c.items[4].error, "full");
	ck_assert_uint_eq(c.n_open, 1);
	confirms_forget_answered(&c);
	looks_like(&c, "o");
	ck_assert_int_eq(c.items[0].id, 6);
	confirms_done(&c);
}
END_TEST

START_TEST(what_was_returned_has_failed_once_it_is_confirmed)
{
	struct confirms c = {0};
	publish(&c, 3);
	ck_assert(confirms_return(&c, 2, "NO_ROUTE"));
	looks_like(&c, "ooo");
	confirms_settle(&c, 3, true, NULL);
	looks_like(&c, "dfd");
	confirms_done(&c);
}
END_TEST

START_TEST(two_that_are_alike_are_returned_one_by_one)
{
	struct confirms c = {0};
	confirms_add(&c, 1, 7, NULL);
	confirms_add(&c, 2, 7, NULL);
	ck_assert(confirms_return(&c, 7, "a"));
	ck_assert(confirms_return(&c, 7, "b"));
	ck_assert(!confirms_return(&c, 7, "c"));
	confirms_settle(&c, 2, true, NULL);
	looks_like(&c, "ff");
	confirms_done(&c);
}
END_TEST

START_TEST(a_return_that_nobody_knows_leaves_none_for_published)
{
	struct confirms c = {0};
	publish(&c, 3);
	confirms_settle(&c, 1, false, NULL);
	ck_assert(!confirms_return(&c, 99, "NO_ROUTE"));
	confirms_settle(&c, 3, true, NULL);
	looks_like(&c, "dff");
	confirms_done(&c);
}
END_TEST

START_TEST(a_closed_channel_blames_only_what_was_open_alone)
{
	struct confirms c = {0};
	publish(&c, 3);
	confirms_settle(&c, 1, false, NULL);
	confirms_reset(&c, "404");
	looks_like(&c, "d");
	confirms_add(&c, 2, 2, NULL);
	ck_assert_uint_eq(c.items[1].tag, 1);
	confirms_reset(&c, "404");
	looks_like(&c, "df");
	ck_assert_str_eq(c.items[1].error, "404");
	ck_assert_uint_eq(c.n_open, 0);
	confirms_done(&c);
}
END_TEST

START_TEST(what_was_never_sent_has_failed_at_once)
{
	struct confirms c = {0};
	publish(&c, 1);
	confirms_add(&c, 2, 2, "too long");
	confirms_add(&c, 3, 3, NULL);
	looks_like(&c, "ofo");
	confirms_settle(&c, 2, true, NULL);
	looks_like(&c, "dfd");
	confirms_done(&c);
}
END_TEST

START_TEST(a_hash_keeps_apart_what_stands_side_by_side)
{
	struct bytes a = bytes_str("a"), ab = bytes_str("ab"), b = bytes_str("b"),
		     none = bytes_str("");
	ck_assert_uint_ne(confirm_hash(a, b, none), confirm_hash(ab, none, none));
	ck_assert_uint_ne(confirm_hash(a, b, none), confirm_hash(a, none, b));
	ck_assert_uint_eq(confirm_hash(a, b, ab), confirm_hash(a, b, ab));
}
END_TEST

START_TEST(the_tags_of_a_new_channel_name_no_message_of_the_old_one)
{
	struct confirms c = {0};
	publish(&c, 3);
	confirms_settle(&c, 2, true, "full");
	confirms_reset(&c, NULL);
	publish(&c, 2);
	confirms_settle(&c, 1, true, NULL);
	looks_like(&c, "ffdo");
	confirms_done(&c);
	ck_assert(c.items == NULL && c.n_open == 0);
}
END_TEST

START_TEST(each_of_many_messages_is_found_by_its_tag)
{
	struct confirms c = {0};
	publish(&c, 200);
	ck_assert_uint_ge(c.room, 200);
	for (size_t tag = 200; tag > 0; tag--) {
		confirms_settle(&c, tag, false, NULL);
		ck_assert(!c.items[tag - 1].is_open && c.n_open == tag - 1);
	}
	confirms_done(&c);
}
END_TEST

UNIT_SUITE("publisher/confirms", answers_are_forgotten_step_by_step,
	an_answer_is_for_one_or_for_all_before_it,
	what_was_returned_has_failed_once_it_is_confirmed,
	two_that_are_alike_are_returned_one_by_one,
	a_return_that_nobody_knows_leaves_none_for_published,
	a_closed_channel_blames_only_what_was_open_alone, what_was_never_sent_has_failed_at_once,
	a_hash_keeps_apart_what_stands_side_by_side,
	the_tags_of_a_new_channel_name_no_message_of_the_old_one,
	each_of_many_messages_is_found_by_its_tag)
